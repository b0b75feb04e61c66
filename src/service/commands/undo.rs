//! `spot undo` takes back the user's last command for a host. After a `down`, the leases that it
//! ended stand again, and so does the pause that it replaced.
//!
//! What it took away is kept in memory: an undo is offered only for the minutes in which a host is
//! on its way off, and after a restart in these its user keeps the host on with a new lease.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_messages::text;
use spot_model::HostName;
use spot_planner::ledger::{Entry, Lease, LeaseOrigin, Ledger, Pause};
use spot_planner::reasons::paused;

use super::{Accepted, BY_HAND, CommandContext, CommandReply, ReleaseScope, Requester};

/// What `spot undo` can take back. Of two with the same time, the lower one counts as the newer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Undoable {
    ManualShutdown,
    Drain,
    Pause,
    TestWake,
    Leases,
}

impl Undoable {
    fn noun(self) -> &'static str {
        match self {
            Undoable::ManualShutdown => "manual shutdown",
            Undoable::Drain => "drain",
            Undoable::Pause => "pause",
            Undoable::TestWake => "test wake",
            Undoable::Leases => "lease",
        }
    }
}

/// What a `down` took away from its host.
#[derive(Clone, Debug)]
pub(crate) struct UndoRecord {
    at: Timestamp,
    by: String,
    leases: Vec<Lease>,
    pause: Option<Pause>,
}

/// The last `down` of each host.
#[derive(Debug, Default)]
pub(crate) struct UndoLog(BTreeMap<HostName, UndoRecord>);

impl UndoLog {
    pub fn extend(&mut self, more: UndoLog) {
        self.0.extend(more.0);
    }

    /// The `down` that can be undone: its pause is still in force, and the host has stayed on
    /// since.
    pub(super) fn undoable(&self, host: &HostName, ledger: &Ledger) -> Option<&UndoRecord> {
        let (taken, record) = (self.0.get(host)?, ledger.host(host));
        let stands = record.pause.as_ref().is_some_and(|it| it.asked() && it.since <= taken.at);
        (stands && record.member && record.since <= Some(taken.at)).then_some(taken)
    }
}

impl CommandContext<'_> {
    /// Records what a `down` removes (these leases and the present pause), so that it can be
    /// undone.
    pub(super) fn undo_record(&self, name: &HostName, leases: Vec<Lease>, by: &str) -> UndoLog {
        let at = self.now.civil;
        let taken = match self.downs.undoable(name, self.ledger) {
            // A repeated `down` is undone together with the first.
            Some(first) if leases.is_empty() => UndoRecord { at, ..first.clone() },
            // So is one that ends the leases of others, which the same user had spared at first.
            Some(first)
                if first.by == by
                    && leases.iter().all(|it| it.by != by && it.since <= first.at) =>
            {
                UndoRecord { at, leases: [first.leases.clone(), leases].concat(), ..first.clone() }
            }
            Some(_) | None => {
                let holds = self.facts().is_some_and(|facts| paused(&facts, name).is_some());
                UndoRecord {
                    at,
                    by: by.to_owned(),
                    leases,
                    pause: self.ledger.host(name).pause.clone().filter(|_| holds),
                }
            }
        };
        UndoLog([(name.clone(), taken)].into())
    }

    /// Whether a person has started the guest of this lease and stopped it again. Granted anew,
    /// the lease would count as a request to start it.
    fn is_spent(&self, lease: &Lease) -> bool {
        let started = lease.guest.filter(|_| lease.origin == LeaseOrigin::Start);
        started.is_some_and(|guest| {
            let runs = self.seen.guests.get(&guest).is_some_and(|seen| seen.status.may_run());
            !runs && !self.ledger.guest(guest).should_run()
        })
    }

    /// What the user may take back, the newest last: their own, and all after a confirmation.
    fn undoables(&self, host: &HostName, asker: Requester<'_>) -> Vec<Undoable> {
        let record = self.ledger.host(host);
        let (others, _) = self.others(host, asker.by, true);
        let leases = record.leases.iter().filter(|lease| lease.by == asker.by).chain(&others);
        let mut all = Vec::from_iter(leases.map(|it| (it.since, Undoable::Leases, it.by.clone())));
        all.extend(
            record.pause.iter().map(|it| (it.since, Undoable::Pause, String::from(it.by.clone()))),
        );
        all.extend(record.drained().map(|it| (it.since, Undoable::Drain, it.by.clone())));
        all.extend(
            record.manual_shutdown().map(|at| (at, Undoable::ManualShutdown, BY_HAND.to_owned())),
        );
        let tester = record.tested_by.clone().unwrap_or_default();
        all.extend(self.ledger.test_wakes.get(host).map(|at| (*at, Undoable::TestWake, tester)));
        all.retain(|(.., by)| asker.confirmed || by == asker.by);
        all.sort();
        all.into_iter().map(|(_, what, _)| what).collect()
    }

    pub(super) fn undo(
        &self,
        host: &HostName,
        asker: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let own = self.undoables(host, Requester { confirmed: false, ..asker });
        let has_later_command =
            own.contains(&Undoable::Leases) || own.ends_with(&[Undoable::Pause, Undoable::Drain]);
        if !has_later_command && let Some(taken) = self.downs.undoable(host, self.ledger) {
            return self.undo_down(host, taken, asker);
        }
        let all = self.undoables(host, asker);
        let newest = all.last().copied();
        let mut granted = self.release(host, asker, ReleaseScope::Undo(newest))?;
        if let Some(earlier) = all.into_iter().rfind(|what| Some(*what) != newest) {
            let what = earlier.noun();
            let stays = format!("the earlier {what} of {host} still applies");
            granted.sentences.push(format!("{stays}; a further undo ends that too").into());
        }
        Ok(granted)
    }

    fn undo_down(
        &self,
        host: &HostName,
        taken: &UndoRecord,
        asker: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        self.known_host(host)?;
        self.unfrozen(host)?;
        let lasts = |until: Option<Timestamp>| until.is_none_or(|until| self.now.civil < until);
        let why = format!("{by} undid the power-off", by = asker.by);
        let mut granted = Accepted::default();
        granted.entries.push(Entry::ScheduleResumed { host: host.clone(), why });
        match taken.pause.as_ref().filter(|pause| lasts(pause.until)) {
            Some(Pause { by, until, .. }) => granted.add(Accepted::one(
                Entry::pause(host, by.clone(), *until, None),
                format!("the schedule of {host} is paused as it was before").into(),
            )),
            None => granted.sentences.push(text!(REPLIES, "release/pause", host)),
        }
        for lease in taken.leases.iter().filter(|lease| lasts(lease.until) && !self.is_spent(lease))
        {
            granted.sentences.extend(self.despite_outage(host, lease.guest, asker.confirmed)?);
            let said = text!(REPLIES, "undo/lease", host, lease = super::described(host, lease));
            granted.add(Accepted::one(lease.clone().granted(host), said));
        }
        Ok(granted)
    }
}
