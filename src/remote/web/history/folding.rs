//! Which entries get a row in the history. A command or a visit at a door has one row, as long as
//! it is carried out soon and without a failure.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_model::operation::{OperationEvent, OperationStage, Outcome};
use spot_model::request::{Move, RequestResult};
use spot_planner::ledger::{Entry, Wants};
use spot_planner::status::{EntryKind, EntryView};

/// What is done later than this after a command gets a row of its own.
const CARRIED_OUT_WITHIN: Duration = Duration::from_mins(10);

/// The numbers of the entries that get a row: all but the successful steps and the entries that are
/// folded into the row of a command. `entries` has the newest first.
pub(super) fn events(entries: &[EntryView]) -> BTreeSet<u64> {
    let mut events = BTreeSet::new();
    for entry in entries {
        if !EntryKind::STEPS.contains(&entry.kind) || is_failure(entry) {
            events.insert(entry.seq);
        }
    }

    for command in entries.iter().filter(|entry| EntryKind::COMMANDS.contains(&entry.kind)) {
        for part in parts_of(command, entries) {
            events.remove(&part.seq);
        }
    }
    events
}

/// Whether the entry is a step of an operation that went wrong.
pub(super) fn is_failure(entry: &EntryView) -> bool {
    let Some(Entry::Progress { event, .. }) = entry.source.as_deref() else { return false };
    match event {
        OperationEvent::Intended { .. } => false,
        OperationEvent::Answered { answer, .. } => {
            matches!(answer, RequestResult::Refused { .. } | RequestResult::Undelivered { .. })
        }
        OperationEvent::Settled { outcome, .. } => *outcome != Outcome::Effective,
        OperationEvent::Ended { stage, .. } => *stage == OperationStage::Failed,
    }
}

/// The request for which a door has taken this lease. It is shown in the lease's row.
pub(super) fn visit_of<'e>(lease: &EntryView, entries: &'e [EntryView]) -> Option<&'e EntryView> {
    if lease.kind != EntryKind::LeaseGranted {
        return None;
    }
    entries.iter().find(|entry| {
        entry.seq + 1 == lease.seq
            && entry.at == lease.at
            && matches!(entry.source.as_deref(), Some(Entry::DoorCalled { .. }))
    })
}

/// The entries that are folded into the row of a command: the ends of what it replaces, the request
/// at a door, and the wake and the guest's start or stop if these follow soon and succeed.
fn parts_of<'e>(command: &EntryView, entries: &'e [EntryView]) -> Vec<&'e EntryView> {
    let mut parts: Vec<_> = entries.iter().filter(|entry| is_ended_by(entry, command)).collect();
    parts.extend(visit_of(command, entries));

    let soon = command.at..command.at + CARRIED_OUT_WITHIN;
    let first_after = |earlier: &EntryView, is_wanted: &dyn Fn(&EntryView) -> bool| {
        entries
            .iter()
            .rev()
            .filter(|entry| entry.seq > earlier.seq)
            .find(|entry| soon.contains(&entry.at) && is_wanted(entry))
    };
    if let Some(wake) = first_after(command, &|entry| begins_wake_for(entry, command))
        && !has_failed(wake, entries)
    {
        parts.push(wake);
    }

    let outcome = if command.kind == EntryKind::GuestStopRequested {
        EntryKind::GuestLeftAlone
    } else {
        EntryKind::GuestBack
    };
    if let Some(begun) = first_after(command, &|entry| begins_guest_move_for(entry, command))
        && !has_failed(begun, entries)
    {
        parts.push(begun);
        parts.extend(first_after(begun, &|entry| {
            entry.kind == outcome && entry.guest == command.guest
        }));
    }

    parts
}

/// Whether the entry is the end of an earlier instruction, which the command replaces.
fn is_ended_by(entry: &EntryView, command: &EntryView) -> bool {
    let is_of_guest = entry.guest.is_some() && entry.guest == command.guest;
    EntryKind::ENDINGS.contains(&entry.kind)
        && entry.at == command.at
        && (entry.host == command.host || is_of_guest)
}

fn begins_wake_for(entry: &EntryView, command: &EntryView) -> bool {
    let is_pause =
        matches!(command.source.as_deref(), Some(Entry::LeaseOrPause { wants: Wants::Off, .. }));
    command.kind == EntryKind::LeaseGranted
        && !is_pause
        && matches!(entry.begun_move(), Some(Move::Wake(_)))
        && entry.host == command.host
}

fn begins_guest_move_for(entry: &EntryView, command: &EntryView) -> bool {
    let is_stop = command.kind == EntryKind::GuestStopRequested;
    match entry.begun_move() {
        Some(Move::Stop(guest, _)) => is_stop && command.guest == Some(*guest),
        Some(Move::Place(guest, _)) => !is_stop && command.guest == Some(*guest),
        Some(_) | None => false,
    }
}

fn has_failed(begun: &EntryView, entries: &[EntryView]) -> bool {
    entries.iter().any(|entry| entry.operation == begun.operation && is_failure(entry))
}

#[cfg(test)]
mod tests {
    use spot_model::Vmid;
    use spot_model::door::Caller;

    use super::*;

    const GUEST: Vmid = Vmid(301);

    fn entry(time: &str, kind: &str) -> EntryView {
        serde_json::from_value(serde_json::json!({ "seq": 0, "who": "guest 301", "kind": kind,
            "at": format!("2026-11-23T{time}Z"), "sentence": "", "host": "host3", "guest": GUEST }))
        .unwrap()
    }

    fn begun(time: &str, operation: u64, purpose: Move) -> EntryView {
        let source =
            Some(Box::new(Entry::Begun { id: operation, purpose, because: String::new() }));
        EntryView { source, operation: Some(operation), ..entry(time, "begun") }
    }

    /// The entries as a search returns them.
    fn journal(mut entries: Vec<EntryView>) -> Vec<EntryView> {
        for (seq, entry) in (0..).zip(&mut entries) {
            entry.seq = seq;
        }
        entries.reverse();
        entries
    }

    #[test]
    fn a_stop_is_one_row_and_a_later_stop_in_pve_another() {
        let entries = journal(vec![
            entry("10:00:00", "guest_stop_requested"),
            entry("10:00:00", "lease_ended"),
            begun("10:00:01", 1, Move::Stop(GUEST, "host3".into())),
            entry("10:00:20", "guest_left_alone"),
            entry("15:00:00", "guest_left_alone"),
        ]);
        assert_eq!(events(&entries), BTreeSet::from([0, 4]));
    }

    #[test]
    fn a_start_is_one_row_and_a_later_start_in_pve_another() {
        let entries = journal(vec![
            entry("10:00:00", "lease_granted"),
            begun("10:00:00.1", 1, Move::Wake("host3".into())),
            begun("10:02:00", 2, Move::Place(GUEST, "host3".into())),
            entry("10:02:03", "guest_back"),
            entry("10:05:00", "guest_back"),
        ]);
        assert_eq!(events(&entries), BTreeSet::from([0, 4]));
    }

    #[test]
    fn a_visit_at_a_door_is_one_row_that_names_the_client() {
        let called = Entry::DoorCalled {
            door: "door play".into(),
            caller: Caller { client: [192, 0, 2, 5].into(), port: None },
            host: "host3".into(),
            guest: Some(GUEST),
            reconnects: false,
        };
        let entries = journal(vec![
            EntryView { source: Some(Box::new(called)), ..entry("10:00:00", "door_called") },
            entry("10:00:00", "lease_granted"),
            begun("10:00:01", 1, Move::Place(GUEST, "host3".into())),
            entry("10:00:04", "guest_back"),
        ]);
        assert_eq!(events(&entries), BTreeSet::from([1]));
        assert_eq!(visit_of(&entries[2], &entries), Some(&entries[3]));
    }

    #[test]
    fn a_start_that_fails_shows_the_attempt_and_its_failure() {
        let outcome = Outcome::Failed { sentence: "out of memory".into() };
        let event = OperationEvent::Settled { request_id: 1, outcome };
        let source = Some(Box::new(Entry::Progress { id: 1, event }));
        let entries = journal(vec![
            entry("10:00:00", "lease_granted"),
            begun("10:00:01", 1, Move::Place(GUEST, "host3".into())),
            EntryView { operation: Some(1), ..entry("10:00:01", "progress") },
            EntryView { operation: Some(1), source, ..entry("10:00:04", "progress") },
            entry("10:03:00", "guest_back"),
        ]);
        assert_eq!(events(&entries), BTreeSet::from([0, 1, 3, 4]));
    }
}
