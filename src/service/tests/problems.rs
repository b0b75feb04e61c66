//! Faults of the service's own parts are on the list of problems.

use spot_messages::BlockCode;
use spot_planner::status::Problem;

use super::*;

#[tokio::test]
async fn a_door_that_cannot_listen_is_a_warning_after_ten_minutes_and_until_it_can() {
    let mut home = Fixture::started(Mode::Act).await;
    let published = home.service.published();
    let is_deaf = |problem: &Problem| problem.code == BlockCode::NotListening;
    let trouble = ServiceTrouble { sentence: "its port is taken".into(), remedy: "free it".into() };
    let fault = home.service.task_faults().report(Some("films"), trouble);

    for (seconds, is_listed) in [(0, false), (30, false), (600, true)] {
        home.later(seconds).await;
        assert_eq!(published.borrow().status.warnings().any(is_deaf), is_listed, "{seconds} s");
    }
    assert!(crate::problems::remembered(home.service.store().journal()).iter().any(is_deaf));

    drop(fault);
    home.later(30).await;
    assert!(published.borrow().status.solved.iter().any(is_deaf));
}

#[tokio::test]
async fn a_port_for_knocks_that_is_taken_is_a_warning_until_it_is_free() {
    let mut home = Fixture::started(Mode::Act).await;
    let published = home.service.published();
    let is_deaf = |problem: &Problem| problem.code == BlockCode::KnockDeaf;

    home.service.listen_error().send_replace(Some("port 9 is in use".into()));
    for (seconds, is_listed) in [(0, false), (600, true)] {
        home.later(seconds).await;
        assert_eq!(published.borrow().status.warnings().any(is_deaf), is_listed, "{seconds} s");
    }

    home.service.listen_error().send_replace(None);
    home.later(30).await;
    assert!(published.borrow().status.solved.iter().any(is_deaf));
}

#[tokio::test]
async fn repeated_crashes_are_a_fault_until_the_service_has_run_for_an_hour() {
    let is_crashing = |home: &Fixture| {
        let problems = home.service.published().borrow().status.problems.clone();
        problems.iter().any(|problem| problem.code == BlockCode::ServiceCrashing && problem.fault)
    };
    for (last_entries, is_fault) in [(&[Entry::Stopped][..], false), (&[], true)] {
        let mut home = Fixture::started(Mode::Act).await;
        for _ in 0..3 {
            home.happened(last_entries);
            let (backend, store) = home.service.into_parts();
            home.service = Service::new(backend, store.reopened().unwrap(), settings(Mode::Act));
            home.policy(POLICY, "abc").await;
        }

        home.later(3_500).await;
        assert_eq!(is_crashing(&home), is_fault);

        home.later(200).await;
        assert!(!is_crashing(&home));
    }
}

#[tokio::test]
async fn the_host_of_the_service_is_starting_until_it_has_joined_the_cluster() {
    let mut home = Fixture::started(Mode::Act).await;
    home.service.backend.pass(120);
    home.service.backend.booted.set(Some(home.service.backend.now().civil));
    home.service.backend.members.borrow_mut().insert("host1", false);
    home.later(20).await;

    let status = home.service.published().borrow().status.clone();
    let host1 = &status.hosts[0];
    assert_eq!(host1.state, spot_messages::StateCode::Starting);
    assert!(!host1.holds.is_empty());
    for block in &host1.holds {
        assert!(!block.remedy.contains("switch"), "{block:?}");
    }
}

#[tokio::test]
async fn a_problem_that_was_solved_just_before_a_crash_stays_solved() {
    let mut home = Fixture::started(Mode::Act).await;
    let is_deaf = |problem: &Problem| problem.code == BlockCode::KnockDeaf;
    home.service.listen_error().send_replace(Some("port 9 is in use".into()));
    for seconds in [0, 600] {
        home.later(seconds).await;
    }
    home.service.listen_error().send_replace(None);
    home.later(30).await;

    // This is what the next service lists until its first complete observation.
    assert!(!crate::problems::remembered(home.service.store().journal()).iter().any(is_deaf));

    let (backend, store) = home.service.into_parts();
    backend.pass(300);
    home.service = Service::new(backend, store.reopened().unwrap(), settings(Mode::Act));
    home.policy(POLICY, "abc").await;

    // The channels still have to send its all-clear.
    let status = home.service.published().borrow().status.clone();
    assert!(!status.problems.iter().any(is_deaf) && status.solved.iter().any(is_deaf));
}
