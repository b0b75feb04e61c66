//! The advice on one screen: a line for each host and guest, and the saving.

use std::collections::BTreeSet;

use spot_advise::answers::{Answers, Tariff};
use spot_advise::last_rule::LastRule;
use spot_advise::summary::{GuestFate, GuestSummary, HostSummary};
use spot_advise::trial::{OnFor, PlayedHost};
use spot_advise::{Home, time_zone, votes};
use spot_messages::{list, phrase};
use spot_model::{HostName, Vmid};

use super::drawing::{items, text, title};
use super::quorum_line;
use super::review::{QNETD_HINT, Review};
use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{Console, escaped, table};

/// A host that was on for a cause for so many hours of the simulated week gets a remark about it.
const NOTABLE_HOURS: f64 = 2.0;

/// A line that the owner can change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScreenLine {
    Host(HostName),
    Guest(Vmid),
    LastRule,
    Storage(String),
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
            remarks: remarks(console, home, review, answers, line_numbers),
        };

        screen.add_hosts_and_guests(home, review);
        screen.add_last_rule(home, review);
        screen.add_storages(home, review);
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
    fn add_hosts_and_guests(&mut self, home: &Home, review: &Review) {
        for host in &review.summary.hosts {
            let name = &host.name;
            let is_adjustable = home.adjustable_hosts().contains(&name) || home.has_new_hours(name);
            let line = is_adjustable.then(|| ScreenLine::Host(name.clone()));
            let row_of_host = self.rows.len();
            self.add(line, name.as_str(), host.sentence.clone());

            let with_choice =
                review.summary.guests.iter().filter(|guest| {
                    guest.host == *name && review.advice.guest(guest.vmid).is_some()
                });
            for guest in with_choice {
                self.add_guest(guest);
            }

            if let Some(remedy) = self.how_to_free(host, review) {
                self.rows[row_of_host].sentence += &format!(" {remedy}");
            }
        }
    }

    /// The lines or the options with which guests would no longer keep `host` on.
    fn how_to_free(&self, host: &HostSummary, review: &Review) -> Option<String> {
        if self.line_numbers == LineNumbers::Hidden {
            return options_that_free(host).filter(|_| review.advice.proposal.is_some());
        }

        let lines = self.lines();
        let number = |vmid| lines.iter().position(|line| *line == ScreenLine::Guest(vmid));
        let numbers = list(host.holders.iter().filter_map(|(vmid, _)| Some(number(*vmid)? + 1)));
        (!numbers.is_empty()).then(|| format!("To change that, type {numbers}."))
    }

    /// The owner can add or take back only a last rule that the present policy lacks.
    fn add_last_rule(&mut self, home: &Home, review: &Review) {
        if !home.sleepers().is_empty() {
            let line = LastRule::offered(home).map(|_| ScreenLine::LastRule);
            self.add(line, "New guests", LastRule::effect_in(&review.advice.policy).to_owned());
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

    fn add_quorum(&mut self, home: &Home, review: &Review, answers: &Answers) {
        let number = self.next_number();
        let Some(sentence) = quorum_line::sentence(home, review, answers, number) else { return };

        for host in review.summary.hosts.iter().filter(|host| host.is_on_for_vote) {
            self.refer_to_next_line(&host.name);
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

/// The options with which guests would no longer keep `host` on, as a sentence.
pub(super) fn options_that_free(host: &HostSummary) -> Option<String> {
    let options: Vec<_> =
        host.holders.iter().map(|(vmid, choice)| format!("--choose {vmid}={choice}")).collect();
    (!options.is_empty())
        .then(|| format!("To let {} sleep, add `{}`.", host.name, options.join(" ")))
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
fn remarks(
    console: &Console,
    home: &Home,
    review: &Review,
    answers: &Answers,
    numbers: LineNumbers,
) -> Vec<String> {
    let advice = &review.advice;
    let mut remarks = review.summary.obstacles.clone();
    if numbers == LineNumbers::Shown {
        remarks.extend(emptied_hosts_remark(review));
    }

    for vmid in answers.choices.keys().filter(|vmid| advice.guest(**vmid).is_none()) {
        let host = &home.findings.seen.guests[vmid].host;
        let guest = home.label(*vmid);
        remarks
            .push(format!("Your choice for {guest} has no effect, because {host} is always on."));
    }

    if review.lets_a_host_sleep() && home.is_first_run {
        remarks.push(
            "At first, running hosts stay on for four hours, or for as long as a guest is in \
             use. spot may notify you of that."
                .to_owned(),
        );
    }

    if review.summary.voters_rotate {
        remarks.push(
            "Hosts take turns at staying on for the quorum. Until the first of their windows \
             starts, a different host may be the one that stays on."
                .to_owned(),
        );
    }
    let has_quorum_line = review.savings.cost_of_quorum.is_some();
    if home.sleepers().is_empty() && numbers == LineNumbers::Hidden {
        remarks.push("To let a host sleep, give it hours with `--off HOST=HOURS`.".to_owned());
    } else if advice.votes.may_sleep.is_empty() && !home.sleepers().is_empty() && !has_quorum_line {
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

/// Names the guests for which `host` was on, because no always-on host takes them.
fn lack_of_room_remark(review: &Review, host: &HostName) -> Option<String> {
    let has_no_target = |guest: &&GuestSummary| {
        guest.fate == GuestFate::Migrates
            && review.advice.guest(guest.vmid).is_some_and(|guest| guest.live_target.is_none())
    };
    let guests = list(review.summary.guests.iter().filter(has_no_target).map(|guest| &guest.label));
    (!guests.is_empty()).then(|| {
        format!(
            "{host} is also on because no always-on host has room for {guests}. To change that, \
             choose `shutdown` in the line of the guest, or with `--choose`."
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
    for played in week.hosts.iter().filter(can_sleep) {
        let host = &played.name;
        if let Some(block) = &played.blocked_by {
            let remedy = played.remedy.iter().map(|remedy| format!(" To change that, {remedy}."));
            let remedy: String = remedy.collect();
            let remark = format!("{host} stayed on longest for this reason: {block}.{remedy}");
            remarks.push(console.localised(&remark).to_string());
        }
        if played.hours_on_for.get(&OnFor::Room).is_some_and(|hours| *hours >= NOTABLE_HOURS) {
            remarks.extend(lack_of_room_remark(review, host));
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
