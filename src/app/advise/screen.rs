//! The advice on one screen: a line for each host and guest, and the saving.

use spot_advise::savings::Tariff;
use spot_advise::trial::PlayedHost;
use spot_advise::{Home, time_zone, votes};
use spot_messages::{list, phrase};
use spot_model::{HostName, Vmid};

use super::drawing::{items, text, title};
use super::review::Review;
use crate::terminal::output::{Console, escaped, table};

/// A line that the owner can change.
#[derive(Clone, Debug)]
pub enum ScreenLine {
    Host(HostName),
    Guest(Vmid),
    Storage(String),
    Price,
    Upkeep,
}

/// One line of the screen.
struct Row {
    /// What the owner changes by choosing this line; `None` if it only informs.
    line: Option<ScreenLine>,
    subject: String,
    sentence: String,
}

/// Whether the lines that can be changed get numbers, by which the owner chooses one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum LineNumbers {
    Shown,
    Hidden,
}

pub struct AdviceScreen {
    rows: Vec<Row>,
    /// The sentence about the saving, below the rows.
    saving: String,
    remarks: Vec<String>,
}

impl AdviceScreen {
    pub fn of(console: &Console, home: &Home, review: &Review, tariff: &Tariff) -> AdviceScreen {
        let mut rows = host_and_guest_rows(review, tariff);
        rows.extend(storage_rows(home, review));
        rows.extend(backup_row(review));
        let price = match tariff.price {
            Some(_) => format!("A kWh costs {}.", tariff.price_text()),
            None => format!("A kWh is assumed to cost {}.", tariff.price_text()),
        };
        rows.push(Row {
            line: Some(ScreenLine::Price),
            subject: "price".to_owned(),
            sentence: price,
        });
        if review.lets_a_host_sleep() && spot_advise::upkeep::matters(home) {
            rows.push(upkeep_row(review));
        }
        rows.push(Row { line: None, subject: "time zone".into(), sentence: describe_zone(home) });
        AdviceScreen {
            rows,
            saving: saving_sentence(review),
            remarks: remarks(console, home, review),
        }
    }

    /// The lines that can be changed, in the order of their numbers.
    pub fn lines(&self) -> Vec<ScreenLine> {
        self.rows.iter().filter_map(|row| row.line.clone()).collect()
    }

    pub fn draw(&self, console: &Console, line_numbers: LineNumbers) -> String {
        let with_numbers = line_numbers == LineNumbers::Shown;
        let mut numbers = 1..;
        let rows = self.rows.iter().map(|Row { line, subject, sentence }| {
            let number = if with_numbers && line.is_some() { numbers.next() } else { None };
            let number = number.map(|number: usize| number.to_string()).unwrap_or_default();
            let lead = if with_numbers { format!("{number:>3} ") } else { " ".into() };
            vec![format!("{lead} {}", escaped(subject)), escaped(sentence)]
        });
        title(console, "What will happen")
            + &table(console, &Vec::from_iter(rows))
            + "\n"
            + &text(console, "  ", &self.saving)
            + &items(console, &self.remarks)
    }
}

/// Each host, followed by its guests.
fn host_and_guest_rows(review: &Review, tariff: &Tariff) -> Vec<Row> {
    let advice = &review.advice;
    let summary = &review.summary;
    let mut rows = Vec::new();
    for host in &summary.hosts {
        let may_sleep = advice.votes.may_sleep.contains(&host.name);
        let played = review.savings.week.hosts.iter().find(|played| played.name == host.name);
        let sentence = match played {
            Some(played) if host.can_sleep => {
                let watts = tariff.saved_watts(&advice.policy, &host.name);
                format!(
                    "It is {}. Last week it would have been off for {} h, at {watts} W.",
                    host.hours,
                    played.hours_off.round()
                )
            }
            _ => format!("It is {}.", host.hours),
        };
        rows.push(Row {
            line: may_sleep.then(|| ScreenLine::Host(host.name.clone())),
            subject: host.name.to_string(),
            sentence,
        });
        for guest in summary.guests.iter().filter(|guest| guest.host == host.name) {
            let line = advice.guest(guest.vmid).map(|stuck| ScreenLine::Guest(stuck.vmid));
            rows.push(Row {
                line,
                subject: format!("  {}", guest.label),
                sentence: guest.sentence.clone(),
            });
        }
    }
    rows
}

fn storage_rows(home: &Home, review: &Review) -> Vec<Row> {
    let mut rows = Vec::new();
    for storage in &review.summary.storages {
        let sentence = match storage.guest {
            Some(vmid) => {
                format!("This storage is served by {}.", home.label(vmid))
            }
            None => format!(
                "This storage is served by {}, which is not a guest of this cluster.",
                storage.server
            ),
        };
        rows.push(Row {
            line: Some(ScreenLine::Storage(storage.name.clone())),
            subject: storage.name.clone(),
            sentence,
        });
    }
    rows
}

fn sleepers(review: &Review) -> impl Iterator<Item = &HostName> {
    review.summary.hosts.iter().filter(|host| host.can_sleep).map(|host| &host.name)
}

fn backup_row(review: &Review) -> Option<Row> {
    let policy = &review.advice.policy;
    let woken = list(sleepers(review).filter(|host| policy.backups(host).next().is_some()));
    if woken.is_empty() {
        return None;
    }
    let sentence = format!("spot also wakes {woken} for the backup jobs of PVE.");
    Some(Row { line: None, subject: "backups".into(), sentence })
}

fn upkeep_row(review: &Review) -> Row {
    let woken = review.advice.policy.hosts().iter().filter(|(_, settings)| settings.upkeep);
    let hosts = list(woken.map(|(host, _)| host));
    let sentence = if hosts.is_empty() {
        "no host is woken for a ZFS scrub or a certificate; spot only warns".to_owned()
    } else {
        format!(
            "spot wakes {hosts} at 00:14 for the monthly ZFS scrub, and at 00:50 to renew \
             certificates."
        )
    };
    Row { line: Some(ScreenLine::Upkeep), subject: "upkeep".to_owned(), sentence }
}

fn saving_sentence(review: &Review) -> String {
    if !review.lets_a_host_sleep() {
        return "No host can sleep, so this saves nothing.".to_owned();
    }
    let policy = &review.advice.policy;
    let without_mac = list(
        sleepers(review)
            .filter(|host| policy.host(host).is_some_and(|settings| !settings.can_wake())),
    );
    if !without_mac.is_empty() {
        return format!(
            "The saving is not known yet: spot has no MAC address to wake {without_mac}. A host \
             stays on until it has one."
        );
    }
    format!("That saves {} a year, compared with hosts that are always on.", review.savings.a_year)
}

/// The time zone of all hours on the screen, compared with that of the hosts.
fn describe_zone(home: &Home) -> String {
    let zone = time_zone::name(&home.zone);
    match home.findings.zone.as_ref().map(time_zone::name) {
        Some(of_hosts) if of_hosts == zone => format!("It is {zone}, as on your hosts."),
        Some(of_hosts) => {
            format!(
                "It is {zone}, as `timezone` in your policy says; your hosts are in {of_hosts}."
            )
        }
        None => format!("It is {zone}; the time zone of your hosts could not be read."),
    }
}

/// What the owner should know before they accept.
fn remarks(console: &Console, home: &Home, review: &Review) -> Vec<String> {
    let advice = &review.advice;
    let mut remarks = review.summary.obstacles.clone();
    if review.lets_a_host_sleep() && !home.was_advised {
        remarks.push(
            "After its first start, spot leaves running hosts on for four hours, and for up to 24 \
             while one of their guests is in use. It may send you a warning when that time begins \
             and before it ends."
                .to_owned(),
        );
    }
    if review.summary.voters_rotate {
        remarks.push(
            "Hosts take turns at staying on for the quorum. The hours above apply once the first \
             of their windows has opened; before that, a different host may be the one that stays \
             on."
            .to_owned(),
        );
    }
    if advice.votes.may_sleep.is_empty() {
        remarks.extend(advice.votes.sentences.iter().cloned());
    }
    remarks.extend(spare_vote_remark(home));
    remarks.extend(trial_remarks(console, home, review));
    if !advice.doors.is_empty() {
        remarks.push(
            "For a door the service needs the capability CAP_NET_RAW. With that it could read all \
             traffic of its machine. `--door GUEST=none` declines a door."
                .to_owned(),
        );
    }
    if let Some(proposal) = &advice.proposal {
        remarks.extend(proposal.notes.iter().cloned());
        remarks.extend(home.may_save().err());
    }
    remarks
}

fn spare_vote_remark(home: &Home) -> Option<String> {
    if let Some(votes) = votes::spare_for_ha(home) {
        let risk = phrase!(ADVISE, "spare/risk");
        return Some(format!(
            "{risk} Run `spot up --all` before every reboot, or keep a spare vote with `--spare \
             {votes}`."
        ));
    }
    let votes = home.policy.quorum().spare;
    (votes > 0).then(|| {
        format!(
            "Votes kept above the quorum: {votes}. With `--spare 0` more hosts may sleep, but HA \
             may reset a host when another reboots."
        )
    })
}

/// What went wrong in the simulated week.
fn trial_remarks(console: &Console, home: &Home, review: &Review) -> Vec<String> {
    let week = &review.savings.week;
    let mut remarks = Vec::new();
    let can_sleep = |host: &&PlayedHost| {
        review.summary.hosts.iter().any(|summary| summary.name == host.name && summary.can_sleep)
    };
    for PlayedHost { name: host, blocked_by, hours_off, .. } in week.hosts.iter().filter(can_sleep)
    {
        match blocked_by {
            Some(block) => remarks.push(format!(
                "{host} stayed on longest for this reason: {}.",
                console.localised(block)
            )),
            None if *hours_off == 0.0 && !review.lets_a_host_sleep() => remarks.push(format!(
                "{host} is needed at all hours. `--off {host}=01:00-07:00` gives it hours in which \
                 it may be off."
            )),
            None => {}
        }
    }
    let missed =
        std::collections::BTreeSet::from_iter(week.missed.iter().map(|missed| missed.guest));
    if !missed.is_empty() {
        remarks.push(format!(
            "In the last week, {} would have been off at times of use.",
            list(missed.into_iter().map(|vmid| home.label(vmid)))
        ));
    }
    if week.failed_backups > 0 {
        remarks.push(format!(
            "{} backups would have failed, because their storage was off.",
            week.failed_backups
        ));
    }
    remarks
}
