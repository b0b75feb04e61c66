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
                    phrase!(
                        ADVISE,
                        "line/played",
                        hours = host.hours,
                        off = played.hours_off.round(),
                        watts
                    )
                }
                None => phrase!(ADVISE, "line/host", hours = host.hours),
            };
            rows.push((
                may_sleep.then(|| ScreenLine::Host(host.name.clone())),
                host.name.to_string(),
                sentence,
            ));
            for guest in summary.guests.iter().filter(|guest| guest.host == host.name) {
                let line = advice
                    .guests
                    .iter()
                    .find(|it| it.vmid == guest.vmid)
                    .map(|it| ScreenLine::Guest(it.vmid));
                rows.push((line, format!("  {}", guest.label), guest.sentence.clone()));
            }
        }
        for storage in &summary.storages {
            let sentence = match storage.guest {
                Some(vmid) => phrase!(ADVISE, "line/served", guest = home.label(vmid)),
                None => phrase!(ADVISE, "line/not_served", server = storage.server),
            };
            rows.push((
                Some(ScreenLine::Storage(storage.name.clone())),
                storage.name.clone(),
                sentence,
            ));
        }
        let price = match tariff.price {
            Some(_) => phrase!(ADVISE, "line/price", price = tariff.price_text()),
            None => phrase!(ADVISE, "line/price/assumed", price = tariff.price_text()),
        };
        rows.push((Some(ScreenLine::Price), phrase!(ADVISE, "line/price/subject"), price));
        if review.lets_a_host_sleep() && spot_advise::upkeep::matters(home) {
            let woken = advice.policy.hosts().iter().filter(|(_, settings)| settings.upkeep);
            let sentence = match list(woken.map(|(host, _)| host)).as_str() {
                "" => phrase!(ADVISE, "line/upkeep/off"),
                hosts => phrase!(ADVISE, "line/upkeep", hosts),
            };
            rows.push((Some(ScreenLine::Upkeep), phrase!(ADVISE, "line/upkeep/subject"), sentence));
        }
        rows.push((None, "time zone".into(), describe_zone(home)));
        let sleepers = summary.hosts.iter().filter(|host| host.can_sleep).map(|host| &host.name);
        let without_mac =
            list(sleepers.filter(|host| {
                advice.policy.host(host).is_some_and(|settings| !settings.can_wake())
            }));
        let result = match review.lets_a_host_sleep() {
            true if !without_mac.is_empty() => phrase!(ADVISE, "saves/no_mac", hosts = without_mac),
            true => phrase!(ADVISE, "saves", saving = review.savings.a_year),
            false => phrase!(ADVISE, "saves/nothing"),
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
        title(console, &phrase!(ADVISE, "title/summary"))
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
        Some(of_hosts) if of_hosts == zone => format!("is {zone}, as on your hosts"),
        Some(of_hosts) => {
            format!("is {zone}, as `timezone` in your policy says; your hosts are in {of_hosts}")
        }
        None => format!("is {zone}; the time zone of your hosts could not be read"),
    }
}

/// What the owner should know before they accept.
fn remarks(console: &Console, home: &Home, review: &Review) -> Vec<String> {
    let (advice, week) = (&review.advice, &review.savings.week);
    let mut remarks = review.summary.obstacles.clone();
    if advice.votes.may_sleep.is_empty() {
        remarks.extend(advice.votes.sentences.iter().cloned());
    }
    if let Some(votes) = votes::spare_for_ha(home) {
        remarks.push(phrase!(ADVISE, "spare/risk") + " " + &phrase!(ADVISE, "spare/remedy", votes));
    } else if home.policy.quorum().spare > 0 {
        remarks.push(phrase!(ADVISE, "spare/kept", votes = home.policy.quorum().spare));
    }
    let can_sleep = |host: &&PlayedHost| {
        review.summary.hosts.iter().any(|it| it.name == host.name && it.can_sleep)
    };
    for PlayedHost { name: host, blocked_by, hours_off, .. } in week.hosts.iter().filter(can_sleep)
    {
        match blocked_by {
            Some(block) => remarks.push(phrase!(
                ADVISE,
                "saves/blocked",
                host,
                block = console.localised(block)
            )),
            None if *hours_off == 0.0 && !review.lets_a_host_sleep() => {
                remarks.push(phrase!(ADVISE, "obstacle/hours", host))
            }
            None => {}
        }
    }
    let missed = std::collections::BTreeSet::from_iter(week.missed.iter().map(|it| it.guest));
    if !missed.is_empty() {
        remarks.push(phrase!(
            ADVISE,
            "missed/short",
            guests = list(missed.into_iter().map(|it| home.label(it)))
        ));
    }
    remarks.extend(
        (week.failed_backups > 0)
            .then(|| phrase!(ADVISE, "saves/backups", count = week.failed_backups)),
    );
    remarks.extend((!advice.doors.is_empty()).then(|| phrase!(ADVISE, "door/capability")));
    remarks.extend(advice.proposal.iter().flat_map(|proposal| proposal.notes.iter().cloned()));
    remarks.extend(home.may_save().err().filter(|_| advice.proposal.is_some()));
    remarks
}
