//! The advice on one screen: a line for each host and guest, and the saving.

use spot_advise::savings::Tariff;
use spot_advise::trial::PlayedHost;
use spot_advise::{Home, time_zone, votes};
use spot_messages::{list, phrase};
use spot_model::{HostName, Vmid};

use super::drawing::{items, text, title};
use super::review::Review;
use crate::terminal::output::{Console, plain, table};

/// A line that the owner can change.
#[derive(Clone, Debug)]
pub enum ScreenLine {
    Host(HostName),
    Guest(Vmid),
    Storage(String),
    Price,
    Upkeep,
}

pub struct AdviceScreen {
    /// The subject and the text of each line, and what a change of it is about.
    rows: Vec<(Option<ScreenLine>, String, String)>,
    /// What stands below the lines.
    result: String,
    remarks: Vec<String>,
}

impl AdviceScreen {
    pub fn of(console: &Console, home: &Home, review: &Review, tariff: &Tariff) -> AdviceScreen {
        let (advice, summary) = (&review.advice, &review.summary);
        let mut rows = Vec::new();
        for host in &summary.hosts {
            let may_sleep = advice.votes.may_sleep.contains(&host.name);
            let played = review.savings.week.hosts.iter().find(|it| it.name == host.name);
            let sentence = match played.filter(|_| host.can_sleep) {
                Some(played) => {
                    let watts = tariff.saved_watts(&advice.policy, &host.name);
                    format!(
                        "It is {hours}. Last week it would have been off for {off} h, at {watts} \
                         W.",
                        hours = host.hours,
                        off = played.hours_off.round()
                    )
                }
                None => format!("It is {hours}.", hours = host.hours),
            };
            rows.push((
                may_sleep.then(|| ScreenLine::Host(host.name.clone())),
                host.name.to_string(),
                sentence,
            ));
            for guest in summary.guests.iter().filter(|guest| guest.host == host.name) {
                let line = advice.guest(guest.vmid).map(|it| ScreenLine::Guest(it.vmid));
                rows.push((line, format!("  {}", guest.label), guest.sentence.clone()));
            }
        }
        for storage in &summary.storages {
            let sentence = match storage.guest {
                Some(vmid) => {
                    format!("This storage is served by {guest}.", guest = home.label(vmid))
                }
                None => format!(
                    "This storage is served by {server}, which is not a guest of this cluster.",
                    server = storage.server
                ),
            };
            rows.push((
                Some(ScreenLine::Storage(storage.name.clone())),
                storage.name.clone(),
                sentence,
            ));
        }
        let sleepers = summary.hosts.iter().filter(|host| host.can_sleep).map(|host| &host.name);
        let woken = list(sleepers.clone().filter(|it| advice.policy.backups(it).next().is_some()));
        if !woken.is_empty() {
            let sentence = format!("spot also wakes {woken} for the backup jobs of PVE.");
            rows.push((None, "backups".into(), sentence));
        }
        let price = match tariff.price {
            Some(_) => format!("A kWh costs {price}.", price = tariff.price_text()),
            None => format!("A kWh is assumed to cost {price}.", price = tariff.price_text()),
        };
        rows.push((Some(ScreenLine::Price), "price".to_owned(), price));
        if review.lets_a_host_sleep() && spot_advise::upkeep::matters(home) {
            let woken = advice.policy.hosts().iter().filter(|(_, settings)| settings.upkeep);
            let sentence = match list(woken.map(|(host, _)| host)).as_str() {
                "" => {
                    "no host is woken for a ZFS scrub or a certificate; spot only warns".to_owned()
                }
                hosts => format!(
                    "spot wakes {hosts} at 00:14 for the monthly ZFS scrub, and at 00:50 to renew \
                     certificates."
                ),
            };
            rows.push((Some(ScreenLine::Upkeep), "upkeep".to_owned(), sentence));
        }
        rows.push((None, "time zone".into(), describe_zone(home)));
        let without_mac =
            list(sleepers.filter(|host| {
                advice.policy.host(host).is_some_and(|settings| !settings.can_wake())
            }));
        let result = match review.lets_a_host_sleep() {
            true if !without_mac.is_empty() => format!(
                "The saving is not known yet: spot has no MAC address to wake {without_mac}. A \
                 host stays on until it has one."
            ),
            true => format!(
                "That saves {saving} a year, compared with hosts that are always on.",
                saving = review.savings.a_year
            ),
            false => "No host can sleep, so this saves nothing.".to_owned(),
        };
        AdviceScreen { rows, result, remarks: remarks(console, home, review) }
    }

    /// The lines that can be changed, in the order of their numbers.
    pub fn lines(&self) -> Vec<ScreenLine> {
        self.rows.iter().filter_map(|(line, ..)| line.clone()).collect()
    }

    pub fn drawn(&self, console: &Console, with_numbers: bool) -> String {
        let mut numbers = 1..;
        let rows = self.rows.iter().map(|(line, subject, sentence)| {
            let number = line.as_ref().filter(|_| with_numbers).and_then(|_| numbers.next());
            let number = number.map(|number: usize| number.to_string()).unwrap_or_default();
            let lead = if with_numbers { format!("{number:>3} ") } else { " ".into() };
            vec![format!("{lead} {}", plain(subject)), plain(sentence)]
        });
        title(console, "What will happen")
            + &table(console, &Vec::from_iter(rows))
            + "\n"
            + &text(console, "  ", &self.result)
            + &items(console, &self.remarks)
    }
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
    let (advice, week) = (&review.advice, &review.savings.week);
    let mut remarks = review.summary.obstacles.clone();
    remarks.extend((review.lets_a_host_sleep() && !home.was_advised).then(|| {
        "After its first start, spot leaves running hosts on for four hours, and for up to 24 \
         while one of their guests is in use. It may send you a warning when that time begins and \
         before it ends."
            .to_owned()
    }));
    remarks.extend(review.summary.voters_rotate.then(|| {
        "Hosts take turns at staying on for the quorum. The hours above apply once the first of \
         their windows has opened; before that, a different host may be the one that stays on."
            .to_owned()
    }));
    if advice.votes.may_sleep.is_empty() {
        remarks.extend(advice.votes.sentences.iter().cloned());
    }
    if let Some(votes) = votes::spare_for_ha(home) {
        remarks.push(
            phrase!(ADVISE, "spare/risk")
                + " "
                + &format!(
                    "Run `spot up --all` before every reboot, or keep a spare vote with `--spare \
                     {votes}`."
                ),
        );
    } else if home.policy.quorum().spare > 0 {
        remarks.push(format!(
            "Votes kept above the quorum: {votes}. With `--spare 0` more hosts may sleep, but HA \
             may reset a host when another reboots.",
            votes = home.policy.quorum().spare
        ));
    }
    let can_sleep = |host: &&PlayedHost| {
        review.summary.hosts.iter().any(|it| it.name == host.name && it.can_sleep)
    };
    for PlayedHost { name: host, blocked_by, hours_off, .. } in week.hosts.iter().filter(can_sleep)
    {
        match blocked_by {
            Some(block) => remarks.push(format!(
                "{host} stayed on longest for this reason: {block}.",
                block = console.localised(block)
            )),
            None if *hours_off == 0.0 && !review.lets_a_host_sleep() => remarks.push(format!(
                "{host} is needed at all hours. `--off {host}=01:00-07:00` gives it hours in \
                 which it may be off."
            )),
            None => {}
        }
    }
    let missed = std::collections::BTreeSet::from_iter(week.missed.iter().map(|it| it.guest));
    if !missed.is_empty() {
        remarks.push(format!(
            "In the last week, {guests} would have been off at times of use.",
            guests = list(missed.into_iter().map(|it| home.label(it)))
        ));
    }
    remarks.extend((week.failed_backups > 0).then(|| {
        format!(
            "{count} backups would have failed, because their storage was off.",
            count = week.failed_backups
        )
    }));
    remarks.extend((!advice.doors.is_empty()).then(|| {
        "For a door the service needs the capability CAP_NET_RAW. With that it could read all \
         traffic of its machine. `--door GUEST=none` declines a door."
            .to_owned()
    }));
    remarks.extend(advice.proposal.iter().flat_map(|proposal| proposal.notes.iter().cloned()));
    remarks.extend(home.may_save().err().filter(|_| advice.proposal.is_some()));
    remarks
}
