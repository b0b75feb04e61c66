//! The advice on one screen: a line for each host and guest, and the saving.

use std::collections::BTreeSet;

use spot_advise::answers::{Answers, HostHours};
use spot_advise::savings::Tariff;
use spot_advise::sleep_offer::SleepOffer;
use spot_advise::summary::{GuestFate, GuestSummary};
use spot_advise::trial::PlayedHost;
use spot_advise::{Home, STOP_TAG, time_zone, votes};
use spot_messages::{list, phrase};
use spot_model::{HostName, Vmid};

use super::drawing::{items, text, title};
use super::review::{QNETD_HINT, Review};
use super::{offer_line, quorum_line};
use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{Console, escaped, table};

/// A line that the owner can change.
#[derive(Clone, Debug)]
pub enum ScreenLine {
    Host(HostName),
    Guest(Vmid),
    Storage(String),
    Offer(SleepOffer),
    Quorum,
    Qnetd,
    Electricity,
}

/// One line of the screen.
struct Row {
    /// What the owner changes by choosing this line; `None` if it only informs.
    line: Option<ScreenLine>,
    subject: String,
    sentence: String,
}

/// Whether the lines that can be changed get numbers, by which the owner chooses one. Without
/// them, the screen names the options that do the same.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum LineNumbers {
    Shown,
    Hidden,
}

pub struct AdviceScreen {
    rows: Vec<Row>,
    line_numbers: LineNumbers,
    /// The sentence about the saving, below the rows.
    saving: String,
    remarks: Vec<String>,
}

impl AdviceScreen {
    pub fn of(
        console: &Console,
        home: &Home,
        review: &Review,
        answers: &Answers,
        line_numbers: LineNumbers,
    ) -> AdviceScreen {
        let mut screen = AdviceScreen {
            rows: Vec::new(),
            line_numbers,
            saving: saving_sentence(home, review, "This"),
            remarks: remarks(console, home, review, line_numbers),
        };

        screen.add_hosts_and_guests(home, review, answers);
        screen.add_storages(home, review);
        screen.add_offers(review, answers);
        screen.add_quorum(home, review, answers);
        screen.add_qnetd(home, answers);
        let electricity = electricity(home, &answers.tariff);
        screen.add(Some(ScreenLine::Electricity), "Electricity", electricity);
        screen.add_extra_wakes(review);
        screen.add(None, "Time zone", describe_zone(home));
        screen
    }

    /// The lines that can be changed, in the order of their numbers.
    pub fn lines(&self) -> Vec<ScreenLine> {
        self.rows.iter().filter_map(|row| row.line.clone()).collect()
    }

    pub fn draw(&self, console: &Console) -> String {
        title(console, "What will happen")
            + &table(console, &self.cells())
            + "\n"
            + &text(console, "  ", &self.saving)
            + &items(console, &self.remarks)
    }

    /// What differs from the screen `before`, and the saving. If lines have come or gone, the
    /// numbers may have moved, so the whole screen is drawn.
    pub fn draw_changes(&self, console: &Console, before: &AdviceScreen) -> String {
        let mut rows = self.cells();
        let old_rows = before.cells();
        if !rows.iter().map(|row| &row[0]).eq(old_rows.iter().map(|row| &row[0])) {
            return self.draw(console);
        }

        rows.retain(|row| !old_rows.contains(row));
        if rows.is_empty() && self.saving == before.saving && self.remarks == before.remarks {
            return format!("\n{}", text(console, "", "The lines of the proposal are unchanged."));
        }

        let new_remarks: Vec<String> = self
            .remarks
            .iter()
            .filter(|remark| !before.remarks.contains(remark))
            .cloned()
            .collect();
        title(console, "What has changed")
            + &table(console, &rows)
            + "\n"
            + &text(console, "  ", &self.saving)
            + &items(console, &new_remarks)
    }

    /// The number and subject, and the sentence of each row.
    fn cells(&self) -> Vec<Vec<String>> {
        let with_numbers = self.line_numbers == LineNumbers::Shown;
        let mut numbers = 1..;
        self.rows
            .iter()
            .map(|Row { line, subject, sentence }| {
                let number = if with_numbers && line.is_some() { numbers.next() } else { None };
                let number = number.map(|number: usize| number.to_string()).unwrap_or_default();
                let lead = if with_numbers { format!("{number:>3} ") } else { " ".into() };
                vec![format!("{lead} {}", escaped(subject)), escaped(&adapt_commands(sentence))]
            })
            .collect()
    }

    fn add(&mut self, line: Option<ScreenLine>, subject: &str, sentence: String) {
        self.rows.push(Row { line, subject: subject.to_owned(), sentence });
    }

    /// The number of the next line that can be changed, if numbers are shown.
    fn next_number(&self) -> Option<usize> {
        (self.line_numbers == LineNumbers::Shown).then(|| self.lines().len() + 1)
    }

    /// Each host, followed by those of its guests for which there is a choice.
    fn add_hosts_and_guests(&mut self, home: &Home, review: &Review, answers: &Answers) {
        for host in &review.summary.hosts {
            let name = &host.name;
            let is_adjustable = home.adjustable_hosts().contains(&name)
                || answers.hours.get(name) == Some(&HostHours::AlwaysOn);
            let line = is_adjustable.then(|| ScreenLine::Host(name.clone()));
            self.add(line, name.as_str(), host.sentence.clone());
            let with_choice =
                review.summary.guests.iter().filter(|guest| {
                    guest.host == *name && review.advice.guest(guest.vmid).is_some()
                });
            for guest in with_choice {
                self.add_guest(guest);
            }
        }
    }

    fn add_guest(&mut self, guest: &GuestSummary) {
        let GuestSummary { vmid, label, sentence, .. } = guest;
        let door = match self.next_number() {
            _ if !guest.lacks_door => String::new(),
            Some(number) => format!(" Type {number} to have it start when somebody connects."),
            None => format!(" `--door {vmid}=ADDRESS:PORTS` starts it when somebody connects."),
        };
        self.add(
            Some(ScreenLine::Guest(*vmid)),
            &format!("  {label}"),
            format!("{sentence}{door}"),
        );
    }

    fn add_storages(&mut self, home: &Home, review: &Review) {
        for storage in &review.summary.storages {
            let sentence = match storage.guest {
                Some(vmid) => format!("Storage served by {}.", home.label(vmid)),
                None => format!("Storage served by {}, outside this cluster.", storage.server),
            };
            self.add(Some(ScreenLine::Storage(storage.name.clone())), &storage.name, sentence);
        }
    }

    fn add_offers(&mut self, review: &Review, answers: &Answers) {
        for replayed in &review.offers {
            let offer = &replayed.offer;
            let sentence = offer_line::sentence(replayed, review, answers, self.next_number());

            self.refer_to_next_line(&offer.host);
            let subject = format!("Let {} sleep", offer.host);
            self.add(Some(ScreenLine::Offer(offer.clone())), &subject, sentence);
        }
    }

    fn add_quorum(&mut self, home: &Home, review: &Review, answers: &Answers) {
        let number = self.next_number();
        let Some(sentence) = quorum_line::sentence(home, review, answers, number) else { return };

        for host in review.summary.hosts.iter().filter(|host| host.is_on_for_vote) {
            if review.offers.iter().all(|replayed| replayed.offer.host != host.name) {
                self.refer_to_next_line(&host.name);
            }
        }
        self.add(Some(ScreenLine::Quorum), "Quorum", sentence);
    }

    /// Ends the line of `host` with the number of the line that is added next.
    fn refer_to_next_line(&mut self, host: &HostName) {
        let Some(number) = self.next_number() else { return };
        for row in &mut self.rows {
            if matches!(&row.line, Some(ScreenLine::Host(other)) if other == host) {
                row.sentence = format!("{} (see {number}).", row.sentence.trim_end_matches('.'));
            }
        }
    }

    /// Shows where the QDevice runs, if that has been asked.
    fn add_qnetd(&mut self, home: &Home, answers: &Answers) {
        if let Some(place) = &answers.qnetd {
            let sentence = format!("Its server runs {}.", home.describe_place(place));
            self.add(Some(ScreenLine::Qnetd), "QDevice", sentence);
        }
    }

    /// What wakes hosts outside their hours.
    fn add_extra_wakes(&mut self, review: &Review) {
        let policy = &review.advice.policy;
        let has_upkeep =
            |host: &&HostName| policy.host(host).is_some_and(|settings| settings.upkeep);
        let woken = list(sleepers(review).filter(has_upkeep));
        if review.lets_a_host_sleep() && !woken.is_empty() {
            let sentence =
                format!("Backups, ZFS scrubs and certificate renewals wake {woken} when needed.");
            self.add(None, "Extra wakes", sentence);
        }
    }
}

fn sleepers(review: &Review) -> impl Iterator<Item = &HostName> {
    review.summary.hosts.iter().filter(|host| host.can_sleep).map(|host| &host.name)
}

/// `0.30 EUR per kWh, 40 W for host2 and 80 W for host3, all assumed.`
fn electricity(home: &Home, tariff: &Tariff) -> String {
    let price = (format!("{} per kWh", tariff.price_text()), tariff.price.is_none());
    let watts = home.sleepers().into_iter().map(|host| {
        let watts = tariff.saved_watts(&home.policy, host);
        (format!("{watts} W for {host}"), tariff.assumes_watts(home, host))
    });
    let figures: Vec<_> = [price].into_iter().chain(watts).collect();

    if figures.len() > 1 && figures.iter().all(|(_, is_assumed)| *is_assumed) {
        let all = if figures.len() == 2 { "both" } else { "all" };
        return format!("{}, {all} assumed.", list(figures.iter().map(|(figure, _)| figure)));
    }

    let marked =
        figures.into_iter().map(
            |(figure, is_assumed)| {
                if is_assumed { format!("{figure} (assumed)") } else { figure }
            },
        );
    format!("{}.", list(marked))
}

/// What a policy saves; `subject` is what the sentence calls it.
pub(super) fn saving_sentence(home: &Home, review: &Review, subject: &str) -> String {
    if !review.lets_a_host_sleep() {
        return format!("{subject} saves nothing, because no host can sleep.");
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

    let saving = format!("{subject} saves about {} a year", review.savings.a_year);
    if home.lacks_qnetd() {
        return format!("{saving}, but only once spot knows where the QDevice runs. {QNETD_HINT}");
    }
    format!("{saving}, compared with hosts that are always on.")
}

/// The time zone of all hours on the screen, compared with that of the hosts.
fn describe_zone(home: &Home) -> String {
    let zone = time_zone::name(&home.zone);
    match home.findings.zone.as_ref().map(time_zone::name) {
        Some(of_hosts) if of_hosts == zone => format!("{zone}, as on your hosts."),
        Some(of_hosts) => {
            format!("{zone}, as `timezone` in your policy says. Your hosts are in {of_hosts}.")
        }
        None => format!("{zone}. The time zone of your hosts could not be read."),
    }
}

/// An owner who gives a host hours rarely expects all its guests to leave it.
fn emptied_hosts_remark(review: &Review) -> Option<String> {
    let is_emptied = |host: &&HostName| {
        let mut guests =
            review.summary.guests.iter().filter(|guest| guest.host == **host).peekable();
        guests.peek().is_some() && guests.all(|guest| guest.fate == GuestFate::MovedOnce)
    };
    let hosts = list(sleepers(review).filter(is_emptied));
    (!hosts.is_empty()).then(|| {
        format!(
            "No guest will stay on {hosts}. To keep one there, type its number and choose \
             `shutdown`."
        )
    })
}

/// What the owner should know before they accept.
fn remarks(console: &Console, home: &Home, review: &Review, numbers: LineNumbers) -> Vec<String> {
    let advice = &review.advice;
    let mut remarks = review.summary.obstacles.clone();
    if numbers == LineNumbers::Shown {
        remarks.extend(emptied_hosts_remark(review));
    }

    if review.lets_a_host_sleep() && !home.was_advised {
        remarks.push(
            "At first, running hosts stay on for four hours, or for as long as a guest is in \
             use. spot may notify you of that."
                .to_owned(),
        );
    }
    if review.lets_a_host_sleep() && advice.policy.has_stop_tag_rule() && !has_rule_for_all(review)
    {
        remarks.push(format!(
            "A new guest with a local disk keeps its host on while it runs. To have it shut down \
             with its host, give it the tag `{STOP_TAG}` in PVE."
        ));
    }

    if review.summary.voters_rotate {
        remarks.push(
            "Hosts take turns at staying on for the quorum. Until the first of their windows \
             starts, a different host may be the one that stays on."
                .to_owned(),
        );
    }
    let has_remedy = review.savings.cost_of_quorum.is_some() || !review.offers.is_empty();
    if advice.votes.may_sleep.is_empty() && !has_remedy {
        remarks.extend(advice.votes.sentences.first().cloned());
    }
    remarks.extend(spare_vote_remark(home));
    remarks.extend(review.summary.replications.iter().map(|conflict| {
        let sentence = spot_messages::with_capital(&conflict.sentence);
        format!("{sentence}. To avoid that, {}.", conflict.remedy())
    }));

    remarks.extend(trial_remarks(console, home, review));
    if !advice.doors.is_empty() {
        let decline = match numbers {
            LineNumbers::Shown => "To decline that, change the line of the guest.",
            LineNumbers::Hidden => "`--door GUEST=none` declines that.",
        };
        remarks.push(format!(
            "To start a guest when somebody connects, spot needs the capability CAP_NET_RAW, with \
             which it could read all traffic of its machine. {decline}"
        ));
    }

    if let Some(proposal) = &advice.proposal {
        remarks.extend(proposal.notes.iter().cloned());
        remarks.extend(home.may_save().err());
    }
    remarks
}

fn has_rule_for_all(review: &Review) -> bool {
    review.advice.policy.guest_rules().iter().any(|rule| rule.matches.any)
}

fn spare_vote_remark(home: &Home) -> Option<String> {
    if let Some(votes) = votes::missing_spare_for_ha(home) {
        let risk = phrase!(ADVISE, "spare/risk");
        return Some(format!(
            "{risk} Run `spot up --all` before every reboot, or keep a spare vote with `--spare \
             {votes}`."
        ));
    }
    let votes = votes::spare(home);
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
    for PlayedHost { name: host, blocked_by, .. } in week.hosts.iter().filter(can_sleep) {
        if let Some(block) = blocked_by {
            let block = console.localised(block);
            remarks.push(format!("{host} stayed on longest for this reason: {block}."));
        }
    }

    let mut missed: BTreeSet<_> = week.missed.iter().map(|missed| missed.guest).collect();
    // Whoever requests a guest knows that its host has to boot first.
    let requested = review.advice.requested_guests(home);
    missed.retain(|guest| !requested.contains(guest));
    if !missed.is_empty() {
        remarks.push(format!(
            "In the last week, {} would have been off at times of use.",
            list(missed.into_iter().map(|vmid| home.label(vmid)))
        ));
    }

    if week.failed_backups > 0 {
        remarks.push(format!(
            "{} backups would have failed, because their storage was off or is not set up for their host.",
            week.failed_backups
        ));
    }
    remarks
}
