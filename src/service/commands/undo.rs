//! `spot undo` takes back the user's commands for a host. After a `down`, the leases that it ended
//! stand again, and so does the pause that it replaced.
//!
//! What it took away is kept in memory: an undo is offered only for the minutes in which a host is
//! on its way off, and after a restart in these its user keeps the host on with a new lease.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_messages::text;
use spot_model::HostName;
use spot_planner::ledger::{Entry, Lease, LeaseOrigin, Ledger, Pause};
use spot_planner::reasons::paused;

use super::{Accepted, CommandContext, CommandReply, ReleaseScope, Requester};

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

    pub(super) fn undo(
        &self,
        host: &HostName,
        asker: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let Some(taken) = self.downs.undoable(host, self.ledger) else {
            return self.release(host, asker, ReleaseScope::Undo);
        };
        self.known_host(host)?;
        self.unfrozen(host)?;
        let lasts = |until: Option<Timestamp>| until.is_none_or(|until| self.now.civil < until);
        let why = format!("{by} undid the power-off", by = asker.by);
        let mut granted = Accepted::default();
        granted.entries.push(Entry::ScheduleResumed { host: host.clone(), why });
        match taken.pause.as_ref().filter(|pause| lasts(pause.until)) {
            Some(Pause { by, until, .. }) => granted.add(Accepted::one(
                Entry::pause(host, by.clone(), *until, None),
                text!(REPLIES, "undo/pause", host),
            )),
            None => granted.sentences.push(text!(REPLIES, "release/pause", host)),
        }
        let own = self.ledger.host(host).leases.iter().filter(|lease| lease.by == asker.by);
        for lease in own {
            granted.add(Accepted::one(
                self.end_lease(host, lease, asker.by),
                text!(REPLIES, "release/lease", host),
            ));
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
