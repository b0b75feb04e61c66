//! `spot release` ends a drain or, if there is none, the pauses, a test wake and the user's leases.

use spot_messages::{Text, text};
use spot_model::HostName;
use spot_planner::ledger::{Entry, Pause};

use super::instructions::{describe_lease, describe_pause};
use super::{Accepted, CommandContext, CommandReply, Requester};

/// Whose drain, pause and test wake a `release` ends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ReleaseScope {
    All,
    Own { repeatable: bool },
}

impl CommandContext<'_> {
    /// Leases of others end only after a confirmation.
    pub(super) fn release(
        &self,
        host: &HostName,
        asker: Requester<'_>,
        scope: ReleaseScope,
    ) -> Result<Accepted, CommandReply> {
        let record = self.ledger.host(host);
        let by = asker.by;
        let may_end_pause = |pause: &Pause| scope == ReleaseScope::All || pause.is_of(by);
        if record.drained().is_some() && scope == ReleaseScope::All {
            return self.undrain(host, by, may_end_pause);
        }
        if record.drain_commands().iter().any(|drain| drain.by == by) {
            return self.end_own_drain(host, by, may_end_pause);
        }
        let mut granted = self.end_pauses(host, by, may_end_pause);
        let is_resumed = !record.pauses.is_empty() && record.pauses.iter().all(may_end_pause);
        if is_resumed && record.drained().is_none() {
            granted.sentences.push(text!(REPLIES, "release/pause", host));
        }
        if record.manual_shutdown().is_some() && scope == ReleaseScope::All {
            granted.add(self.end_manual_shutdown(host, by));
            granted.sentences.dedup();
        }
        let may_end_test = scope == ReleaseScope::All || record.tested_by.as_deref() == Some(by);
        if self.ledger.test_wakes.contains_key(host) && may_end_test {
            granted.add(self.cancel_test_wake(host, by));
        }
        for lease in record.leases.iter().filter(|lease| lease.by == by) {
            granted.entries.push(self.end_lease(host, lease, by));
        }
        for lease in self.unexpired_leases(host).filter(|lease| lease.by == by) {
            let lease = describe_lease(host, lease, by);
            granted.sentences.push(text!(REPLIES, "others/end", leases = lease));
        }
        if granted.entries.is_empty() && scope == (ReleaseScope::Own { repeatable: true }) {
            self.known_host(host)?;
            return Ok(Accepted::said(Text::from(format!(
                "{by} has no lease of {host} now, and has neither paused nor drained it"
            ))));
        }
        let (others, descriptions) = self.others(host, by, true);
        if granted.entries.is_empty() && !record.bookings.is_empty() {
            let has_own = record.bookings.iter().any(|booking| booking.by == by);
            if has_own || others.is_empty() {
                return self.cancel_later_leases(host, asker, has_own);
            }
        }
        granted.sentences.extend(self.standing_bookings(host));
        if !others.is_empty() && asker.confirmed {
            granted.entries.extend(others.iter().map(|lease| self.end_lease(host, lease, by)));
            granted.names(text!(REPLIES, "others/end", leases = descriptions));
        } else if !others.is_empty() {
            granted.names(text!(REPLIES, "others/stand", host, leases = descriptions));
        }
        if granted.entries.is_empty() {
            return Err(self.nothing_to_end(host, by));
        }
        Ok(granted)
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
        let mut granted = Accepted { entries, ..Accepted::default() };
        if granted.entries.is_empty() {
            return granted;
        }
        for pause in &record.pauses {
            let described = describe_pause(host, pause, by);
            granted.sentences.push(if ends(pause) {
                text!(REPLIES, "others/end", leases = described)
            } else {
                format!("{described} still applies").into()
            });
        }
        granted
    }

    pub(super) fn end_manual_shutdown(&self, host: &HostName, by: &str) -> Accepted {
        let ended = Entry::ShutdownEnded { host: host.clone(), why: format!("{by} ended it") };
        Accepted::one(ended, text!(REPLIES, "release/pause", host))
    }

    pub(super) fn cancel_test_wake(&self, host: &HostName, by: &str) -> Accepted {
        let ended = Entry::TestWakeEnded { host: host.clone(), why: format!("{by} ended it") };
        Accepted::one(ended, format!("the test wake of {host} is cancelled").into())
    }

    /// Why `undo` or `release` finds nothing that the user may end.
    pub(super) fn nothing_to_end(&self, host: &HostName, by: &str) -> CommandReply {
        let (others, descriptions) = self.others(host, by, true);
        if !others.is_empty() {
            return refused!("only_others", host, leases = descriptions);
        }
        if let Err(refusal) = self.known_host(host).and_then(|_| self.unfrozen(host)) {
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
            format!(
                "{host} has no lease of yours, its schedule is not paused, and it is not drained"
            ),
            format!("spot why {host} shows what keeps it on or off"),
        )
    }

    /// Ends the leases that begin later: the user's `own`, or after a confirmation those of others.
    fn cancel_later_leases(
        &self,
        host: &HostName,
        asker: Requester<'_>,
        own: bool,
    ) -> Result<Accepted, CommandReply> {
        let mut granted = Accepted::default();
        let bookings = self.ledger.host(host).bookings.iter();
        for booked in bookings.filter(|booking| !own || booking.by == asker.by) {
            let by = &booked.by;
            let from = format!("{:.0}", booked.since);
            if !own && !asker.confirmed {
                let leases = text!(REPLIES, "others/later", by, host, from);
                return Err(refused!("only_others", host, leases));
            }
            let ended = booked.unbooked(host, format!("{} ended it", asker.by));
            let said = text!(REPLIES, "release/booking", by, host, from);
            if !own {
                granted.others.push(said.clone());
            }
            granted.add(Accepted::one(ended, said));
        }
        Ok(granted)
    }
}
