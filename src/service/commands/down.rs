//! `spot down`: ends the leases of a host, and pauses its schedule.

use jiff::Timestamp;
use spot_messages::{Text, text};
use spot_model::{HostName, Mode};
use spot_planner::facts::hosts::sender;
use spot_planner::facts::priority::pause::window_after;
use spot_planner::ledger::{Lease, LeaseOrigin, Pause, PausedBy, Replaced};
use spot_planner::plan::no_spare_vote_without;
use spot_planner::reasons::schedule::time_off::delayed_window;
use spot_planner::reasons::votes::stand_in;
use spot_planner::status::CommandWant;
use spot_planner::status::week::time_words;
use spot_policy::HostSettings;

use super::instructions::{
    Term, describe_lease, describe_leases, describe_pause, longest_requests, still_applies,
};
use super::progress::host_id;
use super::times::TimeOff;
use super::{Accepted, CommandContext, CommandReply, Requester};

/// How long a host stays off after a `spot down`.
struct EndOfDown {
    /// The sentence of the reply that says so.
    sentence: Text,
    /// The end that this sentence names.
    time: Option<Timestamp>,
}

impl CommandContext<'_> {
    pub(super) fn down(
        &self,
        name: &HostName,
        host: &HostSettings,
        until: Option<Timestamp>,
        requester: Requester<'_>,
        leave_others: bool,
    ) -> Result<Accepted, CommandReply> {
        self.ensure_not_low(name, host)?;
        self.ensure_not_frozen(name)?;
        self.ensure_not_own_host(name)?;

        let by = requester.by;
        let others = self.leases_of_others(name, by);
        let descriptions = describe_leases(name, &others, by);
        if !others.is_empty() && !requester.confirmed && !leave_others {
            let sentence = text!(REPLIES, "others/end", leases = descriptions).into();
            return Err(CommandReply::Confirm { sentence });
        }

        let spares_others = leave_others && !others.is_empty();
        // An entry ends all leases of a holder for one guest. So a lease that has run out must be
        // spared too if its holder has another one that is spared.
        let is_ended = |lease: &Lease| {
            let has_its_holder =
                |other: &Lease| (&other.by, other.guest) == (&lease.by, lease.guest);
            !(spares_others && others.iter().any(has_its_holder))
        };
        let dependent = self.dependent_leases(name);
        let leases =
            self.ledger.host(name).leases.iter().chain(dependent.iter().map(|(_, lease)| lease));
        let mut accepted = Accepted::default();
        for lease in leases.filter(|lease| is_ended(lease)) {
            accepted.entries.push(self.end_lease(name, lease, by));
        }
        let ended: Vec<_> = self.active_leases(name).into_iter().filter(is_ended).collect();

        let EndOfDown { sentence: stays_off, time } = self.end_of_down(name, until);
        if spares_others {
            accepted.mention_others(text!(
                REPLIES,
                "others/stand",
                host = name,
                leases = descriptions
            ));
            accepted.sentences.push(text!(REPLIES, "down/then", off = stays_off));
        } else {
            accepted.sentences.push(stays_off);
        }
        if let Some(until) = until.filter(|until| time != Some(*until)) {
            accepted.sentences.push(text!(REPLIES, "down/ends", host = name, until));
        }

        // Nobody has asked for the time that a host gets when it is found running.
        let was_found =
            |lease: &Lease| matches!(lease.origin, LeaseOrigin::Found | LeaseOrigin::CameBack);
        let named = longest_requests(&ended).into_iter();
        for lease in named.filter(|lease| !others.contains(lease) && !was_found(lease)) {
            let lease = describe_lease(name, lease, by);
            accepted.sentences.push(text!(REPLIES, "others/end", leases = lease));
        }
        if !others.is_empty() && !spares_others {
            accepted.mention_others(text!(REPLIES, "others/end", leases = descriptions));
        }

        let next_window = self.window_after_down(name);
        accepted.add(self.begin_pause(name, by, until, next_window, ended));
        accepted.warn(self.zfs_warnings(name));
        accepted.sentences.extend(self.consequences_of_down(name, until, next_window));
        accepted.warn(self.wake_warning(name));
        Ok(accepted.with_follow_id(host_id(CommandWant::Down, name)))
    }

    /// When the window opens that ends a `spot down` without a time. No window wakes a drained host.
    fn window_after_down(&self, host: &HostName) -> Option<Timestamp> {
        let (_, window) = window_after(&self.facts()?, host, self.now.civil)?;
        self.ledger.host(host).drained().is_none().then_some(window.opens)
    }

    fn end_of_down(&self, host: &HostName, until: Option<Timestamp>) -> EndOfDown {
        let without_time = |sentence| EndOfDown { sentence, time: None };
        let when_possible = self.when_power_off_is_possible(host);
        let time_off = self.forecast.and_then(|forecast| forecast.time_off(host, self.now.civil));
        let first = match &time_off {
            Some(TimeOff::Planned { begins: Some(time), .. }) => {
                format!("turn off at {time}, and ")
            }
            Some(_) | None if self.seen.is_member(host) || self.is_state_unknown(host) => {
                format!("turn off {when_possible}, and ")
            }
            Some(_) | None => String::new(),
        };
        if self.ledger.host(host).drained().is_some() {
            return without_time(text!(REPLIES, "down/drained", host, first));
        }

        let (time, words) = match (time_off, until) {
            (Some(TimeOff::NotInSight), _) => {
                return without_time(format!("{host} will turn off {when_possible}").into());
            }
            // Unless the command's own end holds it back, a host is woken some minutes earlier.
            (Some(TimeOff::Planned { wake: Some(wake), .. }), _) if until != Some(wake.at) => {
                let first = if first.is_empty() { "stay off, and " } else { &first };
                let sentence = text!(REPLIES, "down/again", host, first, time = wake.words);
                return EndOfDown { sentence, time: Some(wake.at) };
            }
            (Some(TimeOff::Planned { wake: Some(wake), .. }), _) => (Some(wake.at), wake.words),
            (Some(_) | None, Some(until)) => {
                let stays_off_longer =
                    self.forecast.is_some_and(|forecast| forecast.reaches(until));
                (Some(until), time_words(until, !stays_off_longer))
            }
            (Some(_) | None, None) => {
                if self.mode == Mode::DryRun || self.window_after_down(host).is_none() {
                    return without_time(text!(REPLIES, "down/open", host, first));
                }
                (None, "its next window".to_owned())
            }
        };
        EndOfDown { sentence: text!(REPLIES, "down", host, first, until = words), time }
    }

    fn is_state_unknown(&self, host: &HostName) -> bool {
        self.seen.hosts.get(host).is_some_and(|observed| observed.member.is_none())
    }

    fn when_power_off_is_possible(&self, host: &HostName) -> &'static str {
        if self.facts().is_some_and(|facts| stand_in(&facts, host).is_some()) {
            "once another host is on"
        } else {
            "as soon as it can"
        }
    }

    /// Begins the pause of a `spot down`, and records the `ended` leases for an undo. The pause
    /// replaces an earlier one of the same user; those of other users remain.
    fn begin_pause(
        &self,
        host: &HostName,
        by: &str,
        until: Option<Timestamp>,
        next_window: Option<Timestamp>,
        ended: Vec<Lease>,
    ) -> Accepted {
        let mut accepted = Accepted::default();
        let earlier = self.standing_pauses(host).find(|pause| pause.is_of(by));
        let repeated = earlier.filter(|earlier| self.is_repeated(host, earlier, until, &ended));
        let (number, mut replaced) = match repeated {
            Some(first) => (first.number(), self.taken_over_from(host, first)),
            None => (self.new_number(), Replaced { leases: Vec::new(), pause: earlier.cloned() }),
        };
        replaced.leases.extend(ended);

        if let Some(earlier) = earlier
            && repeated.is_none()
        {
            let earlier = describe_pause(host, earlier, by);
            accepted.sentences.push(text!(REPLIES, "replaces", earlier));
        }
        for other in
            self.standing_pauses(host).filter(|pause| pause.is_command() && !pause.is_of(by))
        {
            accepted.sentences.push(still_applies(&describe_pause(host, other, by)));
        }

        let by = PausedBy::Command(by.to_owned());
        let pause = Pause { by, since: self.now.civil, until, command: Some(number) };
        accepted.entries.push(pause.begun(host, next_window, replaced));
        accepted
    }

    /// Whether a `spot down` only repeats `first`: that is still the user's latest command, has the
    /// same end or length, and is newer than all leases that end now.
    fn is_repeated(
        &self,
        host: &HostName,
        first: &Pause,
        until: Option<Timestamp>,
        ended: &[Lease],
    ) -> bool {
        let first_term = Term { since: first.since, until: first.until };
        self.latest_command(host, &String::from(first.by.clone())) == Some(first.number())
            && first_term.is_same_as(&Term { since: self.now.civil, until })
            && ended.iter().all(|lease| lease.number() < first.number())
    }

    /// What an undo brings back after `first` was repeated.
    fn taken_over_from(&self, host: &HostName, first: &Pause) -> Replaced {
        let record = self.ledger.host(host);
        let mut replaced = record.undo_log.replaced_by(first.number());
        if !record.has_stayed_on_since(first) {
            replaced.leases.clear();
        }
        replaced
    }

    fn consequences_of_down(
        &self,
        host: &HostName,
        until: Option<Timestamp>,
        next_window: Option<Timestamp>,
    ) -> Vec<Text> {
        let mut sentences = Vec::new();
        let bookings = &self.ledger.host(host).bookings;
        let off_until = until.or(next_window).or(bookings.iter().map(|booked| booked.since).min());
        for booked in
            bookings.iter().filter(|booked| off_until.is_some_and(|end| booked.since <= end))
        {
            let booking = format!("the booking by {} from {:.0}", booked.by, booked.since);
            let sentence = if self.ledger.host(host).drained().is_some() {
                format!("{booking} waits while {host} is drained")
            } else {
                format!("{booking} takes priority, and wakes {host} then")
            };
            sentences.push(sentence.into());
        }

        if self.is_state_unknown(host) {
            sentences.push(text!(REPLIES, "down/unknown", host));
        }
        if self.seen.is_member(host) && !self.seen.clock_is_trusted() {
            sentences
                .push(format!("{host} stays on for as long as spot's clock may be wrong").into());
        }

        let Some(facts) = self.facts() else { return sentences };
        if let Some(delay) = until.and_then(|until| delayed_window(&facts, host, until)) {
            sentences.push(delay.sentence(host).into());
        }
        if let Some(successor) = stand_in(&facts, host) {
            sentences.push(text!(REPLIES, "down/voter", voter = host, host = successor));
        }
        sentences.extend(no_spare_vote_without(&facts, host));
        sentences
    }

    fn wake_warning(&self, host: &HostName) -> Option<Text> {
        let facts = self.facts()?;
        let cause = match sender::why_unreachable(&facts, host) {
            Some(why) => format!("no wake-up packet can be sent to {host} ({why})"),
            None if facts.proven(host) => return None,
            None => format!("{host} has not passed a test wake"),
        };
        Some(format!("{cause}; you may have to switch it on manually").into())
    }
}
