//! What `/ok/GUEST` answers in each turn of a story.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use spot_messages::BlockCode;
use spot_model::Vmid;
use spot_planner::status::Status;
use spot_policy::text::PolicyFile;
use spot_service::problems::guest_fault;
use spot_story::play::{CompletedTurn, Hooks, Simulation};
use spot_story::{STRIDE, Story, block_on_local, no_bundles, record_beside};

const GUEST: Vmid = Vmid(131);

#[derive(Default)]
struct Monitor(RefCell<Vec<Status>>);

impl Hooks for Monitor {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn after_turn(
        &self,
        _simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        self.0.borrow_mut().push(turn.report.status().clone());
        lasts
    }
}

fn statuses(story: &str) -> Vec<Status> {
    let text = std::fs::read_to_string(spot_testkit::files::path(story)).expect("the story exists");
    let reading = Story::read(&PolicyFile { name: "day.yaml".into(), text }, &no_bundles);
    let monitor = Rc::new(Monitor::default());
    block_on_local(record_beside(&reading.story.expect("valid"), &monitor));
    monitor.0.take()
}

fn fault(status: &Status) -> Option<String> {
    guest_fault(status.guests.iter().find(|guest| guest.vmid == GUEST)?, status)
}

#[test]
fn a_guest_that_waits_for_a_startup_delay_has_no_fault() {
    let statuses = statuses("a-startup-delay-alarms-no-monitor");
    let has_waited = statuses
        .iter()
        .flat_map(|status| &status.holds)
        .any(|block| block.code == BlockCode::GuestWaits && block.guest == Some(GUEST));
    assert!(has_waited);
    assert_eq!(statuses.iter().find_map(fault), None);
}

#[test]
fn the_fault_of_a_broken_guest_lasts_through_each_try() {
    let statuses = statuses("a-broken-guest-alarms-its-monitor-without-a-break");
    let first = statuses.iter().position(|status| fault(status).is_some()).expect("a fault");
    let recovery = statuses[first..].iter().find(|status| fault(status).is_none());
    assert_eq!(recovery.map(|status| status.at), None);
}

#[test]
fn the_failed_wake_of_a_lost_host_stays_listed_although_it_is_not_sent() {
    let statuses = statuses("a-lease-ends-between-two-tries-of-a-wake");
    let problems = &statuses.last().expect("there are turns").problems;
    let failed_wake = problems.iter().find(|problem| problem.code == BlockCode::WakeFailing);
    assert!(failed_wake.is_some_and(|problem| problem.raised.is_none()), "{problems:?}");
}
