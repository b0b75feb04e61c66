//! Which of PVE's tasks belong to this `spot`, so that those of another one stand out.
//!
//! Two `spot`s on one cluster would undo each other's work. They share only the cluster, so the
//! other one shows as tasks of the same API token that this one did not request. A task belongs to
//! this one if its UPID is in an answer of PVE; while an answer is missing, any task for the same
//! guest may belong to it.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::operation::{Operation, OperationEvent};
use spot_model::request::RequestResult;
use spot_model::{CLOCK_SKEW, ObservedTask, TaskKind, TaskStarter};

/// Older tasks are ignored: a journal may have been lost since.
const MAX_TASK_AGE: Duration = Duration::from_secs(600);
/// Our own tasks are remembered for longer than [`MAX_TASK_AGE`], to allow for clock differences
/// and late answers.
const RETENTION: Duration = Duration::from_secs(7200);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownTasks {
    by_upid: BTreeMap<String, Timestamp>,
    /// The guests with a request whose answer is missing or unclear, by VMID, each with the time of
    /// that request.
    unclear: BTreeMap<String, Timestamp>,
    /// Guests whose request was settled without a clear answer, each with the period in which its
    /// task may have begun.
    #[serde(default)]
    settled: BTreeMap<String, (Timestamp, Timestamp)>,
}

impl KnownTasks {
    pub(super) fn remember(&mut self, at: Timestamp, upid: &str) {
        self.by_upid.insert(upid.to_owned(), at);
        self.by_upid.retain(|_, since| *since + RETENTION >= at);
    }

    /// Learns from an event of an operation which tasks are ours.
    pub(super) fn follow(&mut self, at: Timestamp, before: &Operation, event: &OperationEvent) {
        match event {
            OperationEvent::Intended { request, .. } => {
                if let Some(guest) = request.guest() {
                    self.unclear.insert(guest.to_string(), at);
                }
                self.unclear.retain(|_, since| *since + RETENTION >= at);
            }
            OperationEvent::Answered { request_id, answer } => {
                let guest = before.in_flight.get(request_id).and_then(|sent| sent.request.guest());
                match answer {
                    RequestResult::Accepted { task: Some(upid) } => self.remember(at, upid),
                    RequestResult::Refused { .. } | RequestResult::Undelivered { .. } => {}
                    RequestResult::Accepted { task: None }
                    | RequestResult::Ambiguous { .. }
                    | RequestResult::Sent { .. } => return,
                }

                if let Some(guest) = guest {
                    self.unclear.remove(&guest.to_string());
                }
            }
            OperationEvent::Settled { request_id, .. } => {
                let Some(sent) = before.in_flight.get(request_id) else { return };
                let is_unclear = sent.upid().is_none() && !sent.was_refused();
                if is_unclear && let Some(guest) = sent.request.guest() {
                    self.unclear.remove(&guest.to_string());
                    self.settled.insert(guest.to_string(), (sent.requested_at, at));
                }

                self.settled.retain(|_, (_, until)| *until + RETENTION >= at);
            }
            OperationEvent::Ended { .. } => {}
        }
    }

    /// Whether a request of `spot` started this task, or may have because its answer is missing.
    pub fn may_be_ours(&self, task: &ObservedTask) -> bool {
        let guest = task.guest.map(|guest| guest.to_string()).unwrap_or_default();
        let began_after = |requested: &Timestamp| task.started + CLOCK_SKEW >= *requested;
        let began_within =
            |(from, until): &(Timestamp, Timestamp)| began_after(from) && task.started <= *until;

        self.by_upid.contains_key(&task.upid)
            || self.unclear.get(&guest).is_some_and(began_after)
            || self.settled.get(&guest).is_some_and(began_within)
    }

    /// Whether `task` began recently with the API token of `spot`, but not at its request.
    pub fn is_from_other_instance(&self, task: &ObservedTask, now: Timestamp) -> bool {
        let is_kind_that_spot_starts = match task.kind {
            TaskKind::Start | TaskKind::Stop | TaskKind::Hibernate | TaskKind::Migrate => true,
            TaskKind::Restart
            | TaskKind::Delete
            | TaskKind::Backup
            | TaskKind::StartAll
            | TaskKind::StopAll
            | TaskKind::Console
            | TaskKind::Restore
            | TaskKind::Snapshot
            | TaskKind::Other => false,
        };

        task.starter == TaskStarter::Us
            && is_kind_that_spot_starts
            && task.started + MAX_TASK_AGE >= now
            && !self.may_be_ours(task)
    }
}

/// What another `spot` did, in words.
pub fn describe(task: &ObservedTask) -> String {
    match task.guest {
        Some(guest) => format!("{} for guest {guest} on {}", task.label, task.host),
        None => format!("{} on {}", task.label, task.host),
    }
}

#[cfg(test)]
mod tests {
    use spot_model::request::{Move, Request};
    use spot_model::{GuestKind, Vmid};

    use super::*;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(1_800_000_000 + second).unwrap()
    }

    fn task(upid: &str, guest: &str, second: i64) -> ObservedTask {
        ObservedTask {
            upid: upid.into(),
            host: "host2".into(),
            starter: TaskStarter::Us,
            kind: TaskKind::Start,
            guest: guest.parse().ok().map(Vmid),
            ha: false,
            label: String::new(),
            started: at(second),
            exit_status: None,
            ended_at: None,
        }
    }

    fn answered(answer: RequestResult) -> KnownTasks {
        let mut tasks = KnownTasks::default();
        let before = Operation::begun(1, Move::PowerOff("host2".into()), at(0));
        let guest = Vmid(100);
        let request = Request::StartGuest { guest, kind: GuestKind::Vm, host: "host2".into() };
        let intended = OperationEvent::Intended {
            request_id: 1,
            request,
            at: at(0),
            by_configured_votes: false,
        };

        tasks.follow(at(0), &before, &intended);
        let before = before.after(&intended).unwrap();
        tasks.follow(at(1), &before, &OperationEvent::Answered { request_id: 1, answer });
        tasks
    }

    #[test]
    fn an_unrequested_task_of_the_token_belongs_to_another_instance() {
        let accepted = answered(RequestResult::Accepted { task: Some("UPID:a".into()) });
        let is_foreign =
            |tasks: &KnownTasks, task: ObservedTask| tasks.is_from_other_instance(&task, at(60));

        assert!(!is_foreign(&accepted, task("UPID:a", "100", 1)), "ours");
        assert!(
            is_foreign(&accepted, task("UPID:b", "100", 2)),
            "the same guest, and not our task"
        );
        assert!(is_foreign(&accepted, task("UPID:c", "101", 2)));
        let others = ObservedTask { starter: TaskStarter::Program, ..task("UPID:c", "101", 2) };
        assert!(!is_foreign(&accepted, others));
        assert!(!is_foreign(&accepted, task("UPID:c", "101", -600)), "long ago");

        let lost = answered(RequestResult::Ambiguous { sentence: "timed out".into() });
        assert!(!is_foreign(&lost, task("UPID:b", "100", 2)), "it may be ours");
        assert!(lost.may_be_ours(&task("UPID:b", "100", 2)), "for any requester");
        assert!(!accepted.may_be_ours(&task("UPID:b", "100", 2)));
        assert!(is_foreign(&lost, task("UPID:c", "101", 2)));

        // Its answer never came and it is settled; the next request for that guest was answered.
        let mut settled = KnownTasks::default();
        let before = Operation::begun(1, Move::PowerOff("host2".into()), at(0));
        let guest = Vmid(100);
        let request = Request::StartGuest { guest, kind: GuestKind::Vm, host: "host2".into() };
        let intended = |request_id| {
            let request = request.clone();
            let at = at(0);
            OperationEvent::Intended { request_id, request, at, by_configured_votes: false }
        };
        let outcome = spot_model::operation::Outcome::Effective;
        let task_known = RequestResult::Accepted { task: Some("UPID:next".into()) };
        let events = [
            (0, intended(1)),
            (20, OperationEvent::Settled { request_id: 1, outcome }),
            (21, intended(2)),
            (22, OperationEvent::Answered { request_id: 2, answer: task_known }),
        ];

        events.into_iter().fold(before, |before, (second, event)| {
            settled.follow(at(second), &before, &event);
            before.after(&event).unwrap()
        });

        assert!(!is_foreign(&settled, task("UPID:b", "100", 2)), "it may be the unanswered one's");
        assert!(is_foreign(&settled, task("UPID:b", "100", 40)), "begun when that was over");

        let refused = answered(RequestResult::Refused { sentence: "locked".into() });
        assert!(is_foreign(&refused, task("UPID:b", "100", 2)), "ours never began");
    }
}
