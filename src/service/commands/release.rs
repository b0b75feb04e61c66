//! `spot release` ends a drain or, if there is none, the pauses, a test wake and the user's leases.

use spot_messages::{Text, text};
use spot_model::HostName;
use spot_planner::ledger::{Entry, Lease, Pause};

use super::instructions::{
    describe_lease, describe_leases, describe_pause, longest_requests, still_applies,
};
use super::{Accepted, CommandContext, CommandReply, Requester};

/// Whose drain, pause and test wake a `release` ends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ReleaseScope {
    All,
    Own { repeatable: bool },
}

impl ReleaseScope {
    fn covers(self, pause: &Pause, user: &str) -> bool {
        self == ReleaseScope::All || pause.is_of(user)
    }
}

impl CommandContext<'_> {
    /// Carries out `spot release`. The leases of other users end only after a confirmation.
    pub(super) fn release(
        &self,
        host: &HostName,
        requester: Requester<'_>,
        scope: ReleaseScope,
    ) -> Result<Accepted, CommandReply> {
        let record = self.ledger.host(host);
        let by = requester.by;
        let may_end_pause = |pause: &Pause| scope.covers(pause, by);
        if record.drained().is_some() && scope == ReleaseScope::All {
            return self.undrain(host, by, may_end_pause);
        }
        if record.drain_commands().iter().any(|drain| drain.by == by) {
            return self.end_own_drain(host, by, may_end_pause);
        }

        let mut accepted = self.end_without_confirmation(host, by, scope);
        let has_ended_nothing = accepted.entries.is_empty();
        if has_ended_nothing && scope == (ReleaseScope::Own { repeatable: true }) {
            self.known_host(host)?;
            return Ok(Accepted::saying(Text::from(format!(
                "{by} has no request for {host} now, and has not drained it"
            ))));
        }

        let others = self.leases_of_others(host, by);
        if has_ended_nothing && !self.booked_leases(host).is_empty() {
            let has_own_booking = self.has_booking_by(host, by);
            if has_own_booking || others.is_empty() {
                return self.cancel_later_leases(host, requester);
            }
        }

        accepted.sentences.extend(self.standing_bookings(host));
        if !others.is_empty() {
            let leases = describe_leases(host, &others, by);
            if requester.confirmed {
                accepted.entries.extend(others.iter().map(|lease| self.end_lease(host, lease, by)));
                accepted.mention_others(text!(REPLIES, "others/end", leases));
            } else {
                accepted.mention_others(text!(REPLIES, "others/stand", host, leases));
            }
        }

        if accepted.entries.is_empty() {
            return Err(self.nothing_to_end(host, by));
        }
        Ok(accepted)
    }

    /// Ends the pauses and the test wake that `scope` covers, and the leases of the user.
    fn end_without_confirmation(&self, host: &HostName, by: &str, scope: ReleaseScope) -> Accepted {
        let record = self.ledger.host(host);
        let may_end_pause = |pause: &Pause| scope.covers(pause, by);
        let mut accepted = self.end_pauses(host, by, may_end_pause);
        let is_resumed = !record.pauses.is_empty() && record.pauses.iter().all(may_end_pause);
        if is_resumed && record.drained().is_none() {
            accepted.sentences.push(text!(REPLIES, "release/pause", host));
        }
        if record.manual_shutdown().is_some() && scope == ReleaseScope::All {
            accepted.add(self.end_manual_shutdown(host, by));
            accepted.sentences.dedup();
        }

        let may_end_test = scope == ReleaseScope::All || record.tested_by.as_deref() == Some(by);
        if self.ledger.test_wakes.contains_key(host) && may_end_test {
            accepted.add(self.cancel_test_wake(host, by));
        }

        for lease in record.leases.iter().filter(|lease| lease.by == by) {
            accepted.entries.push(self.end_lease(host, lease, by));
        }
        let own: Vec<_> =
            self.unexpired_leases(host).filter(|lease| lease.by == by).cloned().collect();
        for lease in longest_requests(&own) {
            let lease = describe_lease(host, lease, by);
            accepted.sentences.push(text!(REPLIES, "others/end", leases = lease));
        }
        for (holder, lease) in self.moved_leases(host, by) {
            accepted.add(self.end_moved_lease(holder, lease, by));
        }
        accepted.sentences.dedup();
        accepted
    }

    /// Ends a lease that has moved to `holder`. The entry ends all leases that the user has there
    /// for the same guest, so the reply names each of them.
    fn end_moved_lease(&self, holder: &HostName, moved: &Lease, by: &str) -> Accepted {
        let ends = |lease: &&Lease| lease.by == by && lease.guest == moved.guest;
        let leases: Vec<_> = self.unexpired_leases(holder).filter(ends).cloned().collect();
        let sentence = text!(REPLIES, "others/end", leases = describe_leases(holder, &leases, by));
        Accepted::recording(self.end_lease(holder, moved, by), sentence)
    }

    /// Ends the pauses for which `ends` is true, and names each of them.
    pub(super) fn end_pauses(
        &self,
        host: &HostName,
        by: &str,
        ends: impl Fn(&Pause) -> bool,
    ) -> Accepted {
        let record = self.ledger.host(host);
        let entries = record.end_pauses(host, &format!("{by} ended it"), &ends);
        let mut accepted = Accepted { entries, ..Accepted::default() };
        if accepted.entries.is_empty() {
            return accepted;
        }

        for pause in &record.pauses {
            let described = describe_pause(host, pause, by);
            accepted.sentences.push(if ends(pause) {
                text!(REPLIES, "others/end", leases = described)
            } else {
                still_applies(&described)
            });
        }
        accepted
    }

    pub(super) fn end_manual_shutdown(&self, host: &HostName, by: &str) -> Accepted {
        let ended = Entry::ShutdownEnded { host: host.clone(), why: format!("{by} ended it") };
        Accepted::recording(ended, text!(REPLIES, "release/pause", host))
    }

    pub(super) fn cancel_test_wake(&self, host: &HostName, by: &str) -> Accepted {
        let ended = Entry::TestWakeEnded { host: host.clone(), why: format!("{by} ended it") };
        Accepted::recording(ended, format!("spot cancels the test wake of {host}").into())
    }

    /// Why `undo` or `release` finds nothing that the user may end.
    pub(super) fn nothing_to_end(&self, host: &HostName, by: &str) -> CommandReply {
        let others = self.leases_of_others(host, by);
        if !others.is_empty() {
            return refused!("only_others", host, leases = describe_leases(host, &others, by));
        }
        if let Err(refusal) = self.known_host(host).and_then(|_| self.ensure_not_frozen(host)) {
            return refusal;
        }

        let record = self.ledger.host(host);
        let is_testing = self.ledger.test_wakes.contains_key(host);
        if record.drained().is_some() || !record.pauses.is_empty() || is_testing {
            return refused!("not_yours", by, host);
        }
        if record.manual_shutdown().is_some() {
            return refused!("not_yours/shutdown", by, host);
        }
        if let Some(remedy) = self.standing_bookings(host).into_iter().next() {
            let sentence = format!(
                "{host} has only bookings, which are cancelled one by one; spot status lists them"
            );
            return CommandReply::Refused { sentence, remedy };
        }
        CommandReply::refused(
            format!("{host} has no request of yours, and is neither kept off nor drained"),
            format!("spot why {host} shows what keeps it on or off"),
        )
    }

    /// Ends the leases that begin later: those of the user if there are any, or else, after a
    /// confirmation, those of others.
    fn cancel_later_leases(
        &self,
        host: &HostName,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let has_own_booking = self.has_booking_by(host, requester.by);
        let mut accepted = Accepted::default();
        let mut bookings = self.booked_leases(host);
        bookings.retain(|(_, booking)| !has_own_booking || booking.by == requester.by);

        for (holder, booking) in bookings {
            let Lease { by, since, .. } = booking;
            if !has_own_booking && !requester.confirmed {
                return Err(CommandReply::refused(
                    format!("the booking by {by} for {host} from {since:.0} is not yours"),
                    format!("to cancel it anyway: spot release {host} --yes"),
                ));
            }

            accepted.entries.push(booking.unbooked(holder, format!("{} ended it", requester.by)));
            let sentence = format!("this cancels the booking by {by} for {host} from {since:.0}");
            if has_own_booking {
                accepted.sentences.push(sentence.into());
                let caution = format!("this cancels your booking for {host} from {since:.0}");
                accepted.caution.push(caution.into());
            } else {
                accepted.mention_others(sentence.into());
            }
        }
        Ok(accepted)
    }

    fn has_booking_by(&self, host: &HostName, user: &str) -> bool {
        self.booked_leases(host).iter().any(|(_, booking)| booking.by == user)
    }
}
