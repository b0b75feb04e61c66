//! What is sent and what is not if time passes between the gate's clearance and the request.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use spot_model::{HostName, Observation, Question, SendErrors, WolTargets};

use super::*;
use crate::journal::{HistoryFilter, Journal};

/// A backend that records its requests, next to a slow disk.
struct SlowDiskBackend {
    disk_takes: Duration,
    looked: Moment,
    written: Journal,
    asked: RefCell<Vec<String>>,
}

#[spot_backend::async_trait(?Send)]
impl Backend for SlowDiskBackend {
    /// No time has passed before the first write.
    fn now(&self) -> Moment {
        if self.written.history(&HistoryFilter::default()).unwrap().is_empty() {
            self.looked
        } else {
            self.looked.plus(self.disk_takes)
        }
    }

    async fn wait_until(&self, _at: Moment) {}

    fn name_nodes(&mut self, _nodes: &BTreeMap<HostName, String>) {}

    fn check_senders(&self, _targets: &WolTargets) -> SendErrors {
        SendErrors::new()
    }

    async fn observe(&mut self, _questions: &[Question]) -> Observation {
        Observation::blank(self.looked)
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        self.asked.borrow_mut().push(request.to_string());
        RequestResult::Accepted { task: None }
    }
}

const WAKE: &str = "send a wake-up packet to host3";

/// The requests sent, and the answers in the journal.
async fn sent(disk_takes: u64) -> (Vec<String>, Vec<String>) {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("spot.sqlite");
    let mut store = Journal::open(&path, "home", "host1").unwrap();
    let (looked, cleared) = spot_gate::test_support::cleared();
    let backend = SlowDiskBackend {
        disk_takes: Duration::from_secs(disk_takes),
        looked,
        written: Journal::read_only(&path).unwrap(),
        asked: RefCell::default(),
    };

    send_cleared(cleared, &BTreeMap::new(), &mut store, &backend).await.unwrap();

    let kept = backend.written.history(&HistoryFilter::default()).unwrap();
    let journaled = kept.iter().map(|kept| kept.entry.to_string()).collect();
    (backend.asked.into_inner(), journaled)
}

#[tokio::test]
async fn requests_are_sent_if_the_journal_is_written_in_time() {
    let (asked, _) = sent(1).await;
    assert_eq!(asked, ["power off host3", WAKE]);
}

#[tokio::test]
async fn after_a_slow_journal_write_a_power_off_is_dropped_and_a_wake_is_sent() {
    let (asked, journaled) = sent(40).await;
    assert_eq!(asked, [WAKE]);
    let journaled = journaled.join("\n");
    assert!(journaled.contains("not delivered: 40 s passed since the last look"), "{journaled}");
}
