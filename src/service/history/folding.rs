//! The rows of `spot history` and of the web UI's history: one for each event.
//!
//! Steps are left out, and the entries of one command, wake or power-off share a row. An entry
//! whose beginning is not among the given ones keeps its own row, so any part of the journal can be
//! folded.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_messages::{BlockCode, EntryKind, purpose};
use spot_model::operation::{OperationEvent, OperationId, OperationStage, RequestId};
use spot_model::quorum::QuorumCheck;
use spot_model::request::{Move, Request};
use spot_model::{HostName, Vmid};
use spot_planner::ledger::{BlockKey, BootCause, Entry, LeaveCause, StopCause};
use spot_planner::status::EntryView;

use super::steps::{is_step, why_failed};

/// What follows later than this after a command or a block gets a row of its own.
const SAME_EVENT_WITHIN: Duration = Duration::from_mins(10);
/// A block that is lifted this soon has delayed nothing that anybody would notice.
const BRIEF_BLOCK: Duration = Duration::from_mins(1);

/// The rows for `entries`, which may be in any order. The oldest row comes first.
pub fn events(entries: &[EntryView]) -> Vec<EntryView> {
    let mut in_order: Vec<_> = entries.iter().collect();
    in_order.sort_by_key(|view| view.seq);

    let mut folding = Folding::default();
    for written_together in in_order.chunk_by(|view, next| view.at == next.at) {
        for view in written_together {
            match view.source.as_deref() {
                Some(entry) if is_ending(entry) && has_command_for(view, written_together) => {}
                Some(entry) if is_cause_of_postponement(entry, written_together) => {}
                Some(entry) => folding.take(view, entry),
                None => folding.keep(view),
            }
        }
    }
    folding.rows.into_values().collect()
}

#[derive(Default)]
struct Folding<'e> {
    /// By the number of the entry with which each row began.
    rows: BTreeMap<u64, EntryView>,
    /// The operations that have not ended.
    operations: BTreeMap<OperationId, OpenOperation<'e>>,
    /// The last wake of each host, if it was cancelled.
    cancelled_wakes: BTreeMap<HostName, OpenOperation<'e>>,
    requests: BTreeMap<RequestId, &'e Request>,
    /// The failures that have a row. A request is often repeated with the same result.
    failures: BTreeSet<(OperationId, Option<Vmid>, String)>,
    /// The last command for each guest, until it is carried out.
    guest_commands: BTreeMap<Vmid, &'e EntryView>,
    /// The last report of each block that has not been lifted.
    blocks: BTreeMap<BlockKey, &'e EntryView>,
    /// The blocks that are shown as delaying the power-off of each host, since it last went off.
    power_off_waits: BTreeMap<HostName, Vec<&'e EntryView>>,
}

#[derive(Clone, Copy)]
struct OpenOperation<'e> {
    begun: &'e EntryView,
    purpose: &'e Move,
    because: &'e str,
    quorum: Option<QuorumCheck>,
}

impl OpenOperation<'_> {
    /// `action`, followed by its reason and the votes.
    fn sentence(&self, action: &str) -> String {
        let mut sentence = action.to_owned();
        if !self.because.is_empty() {
            sentence += &format!(": {}", self.because);
        }
        if let Some(quorum) = self.quorum {
            sentence += &format!("; {quorum}");
        }
        sentence
    }

    /// Its sentence for as long as it has not been seen to succeed.
    fn unfinished(&self) -> String {
        self.sentence(&format!("began to {}", self.goal()))
    }

    fn goal(&self) -> String {
        purpose(&self.purpose.to_string())
    }
}

impl<'e> Folding<'e> {
    fn take(&mut self, view: &'e EntryView, entry: &'e Entry) {
        if !is_step(entry) {
            self.keep(view);
        }
        if let Entry::HostLeft { host, .. } = entry {
            self.power_off_waits.remove(host);
        }

        match entry {
            _ if is_command(entry) => self.command(view),

            Entry::Begun { id, purpose, because } => {
                let operation = OpenOperation { begun: view, purpose, because, quorum: None };
                self.reword(view, operation.unfinished());
                self.operations.insert(*id, operation);
                if let Move::Wake(host) = purpose {
                    self.wake_begun(host);
                }
            }
            Entry::QuorumChecked { id, quorum, .. } => self.quorum_checked(view, *id, *quorum),
            Entry::Progress { id, event } => self.progress(view, *id, event),
            // A host boots even if its wake is cancelled after the first packet.
            Entry::HostUp { host, how: BootCause::Woken, .. } if !self.is_being_woken(host) => {
                match self.cancelled_wakes.remove(host) {
                    Some(wake) => {
                        self.merge(view, wake.begun, wake.sentence(&format!("woke {host}")))
                    }
                    None => self.keep(view),
                }
            }
            Entry::HostReady { host, boot_seconds: Some(seconds) } => {
                self.host_ready(view, host, *seconds);
            }
            Entry::HostLeft { host, leaving: LeaveCause::BySpot, .. } => self.host_off(view, host),

            Entry::GuestMoved { guest, from, to, .. } => {
                self.reword(view, format!("migrated guest {guest} from {from} to {to}"));
            }
            Entry::GuestRunning { guest, host: Some(host), by_others: false, .. } => {
                self.guest_started(view, *guest, host);
            }
            Entry::GuestLeftAlone { guest, .. } => self.guest_stopped(view, *guest, "shut down"),
            Entry::GuestStopped { guest, how: StopCause::Hibernated, .. } => {
                self.guest_stopped(view, *guest, "hibernated");
            }
            Entry::GuestStopped {
                guest, how: StopCause::ShutDown | StopCause::ByPolicy, ..
            } => {
                self.guest_stopped(view, *guest, "shut down");
            }

            Entry::Blocked { code, host, sentence, for_seconds: None, .. } => {
                if let Some(host) = host
                    && code.keeps_on()
                    && !self.is_being_woken(host)
                {
                    self.reword(view, format!("the power-off of {host} waits: {sentence}"));
                    self.power_off_waits.entry(host.clone()).or_default().push(view);
                }
                self.blocks.insert(block_key(code, view), view);
            }
            Entry::Refused { request, clause, .. } => {
                self.blocks.insert(BlockKey::of(clause.clone(), request), view);
            }
            Entry::BlockLifted { code, .. } => {
                let was_brief = self.drop_block(code, view, BRIEF_BLOCK);
                // No later row would show that a backup is no longer at risk.
                if !was_brief && code.is_missed_backup() {
                    self.keep(view);
                }
            }
            Entry::ProblemRaised { code, .. } => {
                self.drop_block(code, view, SAME_EVENT_WITHIN);
            }
            _ => {}
        }
    }

    fn keep(&mut self, view: &EntryView) {
        self.rows.insert(view.seq, view.clone());
    }

    /// Changes the row of `view`, if it has one.
    fn reword(&mut self, view: &EntryView, sentence: String) {
        if let Some(row) = self.rows.get_mut(&view.seq) {
            row.sentence = sentence;
        }
    }

    /// Removes the row of `part`, and lets that of `whole` tell both with `sentence`.
    fn merge(&mut self, part: &EntryView, whole: &EntryView, sentence: String) {
        self.rows.remove(&part.seq);
        self.reword(whole, sentence);
    }

    fn operation(&self, is_wanted: impl Fn(&Move) -> bool) -> Option<OpenOperation<'e>> {
        self.operations.values().rfind(|operation| is_wanted(operation.purpose)).copied()
    }

    fn wake_begun(&mut self, host: &HostName) {
        self.cancelled_wakes.remove(host);

        // The host was off, so these blocks have delayed its wake and not a power-off.
        for block in self.power_off_waits.remove(host).unwrap_or_default() {
            self.reword(block, block.sentence.clone());
        }
    }

    fn is_being_woken(&self, host: &HostName) -> bool {
        self.operation(|purpose| *purpose == Move::Wake(host.clone())).is_some()
    }

    /// The row of a command includes the connection that has caused it.
    fn command(&mut self, command: &'e EntryView) {
        let previous = command.seq.checked_sub(1).and_then(|seq| self.rows.get(&seq)).cloned();
        if let Some(visit) = previous
            && visit.at == command.at
            && matches!(visit.source.as_deref(), Some(Entry::DoorCalled { .. }))
        {
            self.merge(&visit, command, format!("{}; {}", visit.sentence, command.sentence));
        }

        if let Some(guest) = command.guest {
            self.guest_commands.insert(guest, command);
        }
    }

    fn quorum_checked(&mut self, view: &EntryView, id: OperationId, quorum: QuorumCheck) {
        let Some(operation) = self.operations.get_mut(&id) else { return };
        operation.quorum = Some(quorum);

        let power_off = *operation;
        self.merge(view, power_off.begun, power_off.unfinished());
    }

    fn host_ready(&mut self, view: &EntryView, host: &HostName, seconds: u64) {
        if let Some(wake) = self.operation(|purpose| *purpose == Move::Wake(host.clone())) {
            let woke = wake.sentence(&format!("woke {host}"));
            self.merge(view, wake.begun, format!("{woke}; ready after {seconds} s"));
        }
    }

    fn host_off(&mut self, view: &EntryView, host: &HostName) {
        if let Some(off) = self.operation(|purpose| *purpose == Move::PowerOff(host.clone())) {
            self.merge(view, off.begun, off.sentence(&format!("powered off {host}")));
        }
    }

    fn guest_started(&mut self, view: &EntryView, guest: Vmid, host: &HostName) {
        let is_start = |purpose: &Move| *purpose == Move::Place(guest, host.clone());
        let Some(start) = self.operation(is_start) else { return };

        self.reword(view, start.sentence(&format!("started guest {guest} on {host}")));
        self.merge_into_command(view, guest, &EntryKind::LeaseGranted, "started");
    }

    fn guest_stopped(&mut self, view: &EntryView, guest: Vmid, verb: &str) {
        let is_stop = |purpose: &Move| matches!(purpose, Move::Stop(vmid, _) if *vmid == guest);
        let Some(stop) = self.operation(is_stop) else { return };

        let host = stop.purpose.host();
        self.reword(view, stop.sentence(&format!("{verb} guest {guest} on {host}")));
        self.merge_into_command(view, guest, &EntryKind::GuestStopRequested, verb);
    }

    /// Adds an outcome to the row of the recent command of this `kind` that has asked for it.
    fn merge_into_command(&mut self, view: &EntryView, guest: Vmid, kind: &EntryKind, verb: &str) {
        let Some(command) = self.guest_commands.remove(&guest) else { return };
        if command.kind != *kind || !follows_within(view, command, SAME_EVENT_WITHIN) {
            return;
        }

        let seconds = view.at.duration_since(command.at).as_secs();
        let asked = &self.rows[&command.seq].sentence;
        self.merge(view, command, format!("{asked}; {verb} after {seconds} s"));
    }

    fn progress(&mut self, view: &EntryView, id: OperationId, event: &'e OperationEvent) {
        let attempt = match event {
            OperationEvent::Intended { request_id, request, .. } => {
                self.requests.insert(*request_id, request);
                return;
            }
            OperationEvent::Answered { request_id, .. }
            | OperationEvent::Settled { request_id, .. } => {
                self.requests.get(request_id).map(ToString::to_string)
            }
            OperationEvent::Ended { stage, .. } => {
                let Some(ended) = self.operations.remove(&id) else { return };
                if *stage == OperationStage::Dropped {
                    self.reword(ended.begun, format!("{}; {event}", ended.unfinished()));
                    if let Move::Wake(host) = ended.purpose {
                        self.cancelled_wakes.insert(host.clone(), ended);
                    }
                }
                Some(ended.goal())
            }
        };

        if let Some((attempt, why)) = attempt.zip(why_failed(event)) {
            self.failure(view, id, &attempt, why);
        }
    }

    fn failure(&mut self, view: &EntryView, id: OperationId, attempt: &str, why: String) {
        // A later success must appear below this row, not in that of the command above it.
        if let Some(guest) = view.guest {
            self.guest_commands.remove(&guest);
        }

        self.reword(view, format!("could not {attempt}: {why}"));
        if !self.failures.insert((id, view.guest, why.clone())) {
            self.rows.remove(&view.seq);
        }
        // The end of the operation, which names no guest, may give the same cause again.
        self.failures.insert((id, None, why));
    }

    /// Removes the row of the block that `view` is about, if that is at most this old. Returns
    /// whether it was.
    fn drop_block(&mut self, code: &BlockCode, view: &EntryView, age: Duration) -> bool {
        self.blocks
            .remove(&block_key(code, view))
            .filter(|block| follows_within(view, block, age))
            .is_some_and(|block| self.rows.remove(&block.seq).is_some())
    }
}

fn block_key(code: &BlockCode, view: &EntryView) -> BlockKey {
    BlockKey { code: code.clone(), host: view.host.clone(), guest: view.guest }
}

fn follows_within(later: &EntryView, earlier: &EntryView, length: Duration) -> bool {
    (earlier.at..=earlier.at + length).contains(&later.at)
}

/// Whether one of `others` is a command that replaces the request whose `ending` this is.
fn has_command_for(ending: &EntryView, others: &[&EntryView]) -> bool {
    others.iter().filter(|other| other.source.as_deref().is_some_and(is_command)).any(|command| {
        command.host == ending.host || (command.guest.is_some() && command.guest == ending.guest)
    })
}

/// Whether `entry` is a refusal that one of `others` quotes as the cause of a postponed power-off.
fn is_cause_of_postponement(entry: &Entry, others: &[&EntryView]) -> bool {
    let (Entry::Refused { sentence, .. } | Entry::Blocked { sentence, .. }) = entry else {
        return false;
    };
    others.iter().filter_map(|other| other.source.as_deref()).any(|other| {
        matches!(other, Entry::PowerOffDeclined { declined, .. } if declined.why == *sentence)
    })
}

/// Whether this is a command that may end earlier requests. A lease that an undo restores is none.
fn is_command(entry: &Entry) -> bool {
    matches!(
        entry,
        Entry::LeaseOrPause { restored_since: None, .. }
            | Entry::DrainRequested { .. }
            | Entry::GuestStopRequested { .. }
    )
}

fn is_ending(entry: &Entry) -> bool {
    matches!(
        entry,
        Entry::LeaseEnded { .. }
            | Entry::BookingEnded { .. }
            | Entry::ScheduleResumed { .. }
            | Entry::ShutdownEnded { .. }
    )
}
