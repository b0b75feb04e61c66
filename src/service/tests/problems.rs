//! Faults of the service's own parts are on the list of problems.

use spot_messages::BlockCode;
use spot_planner::status::Problem;

use super::*;

#[tokio::test]
async fn a_door_that_cannot_listen_is_a_warning_after_ten_minutes_and_until_it_can() {
    let mut home = Try::begun(Mode::Act).await;
    let published = home.service.published();
    let is_deaf = |problem: &Problem| problem.code == BlockCode::NotListening;
    let trouble = ServiceTrouble { sentence: "its port is taken".into(), remedy: "free it".into() };
    let fault = home.service.listener_faults().report(Some("films"), trouble);
    for (seconds, is_listed) in [(0, false), (30, false), (600, true)] {
        home.later(seconds).await;
        assert_eq!(published.borrow().status.warnings().any(is_deaf), is_listed, "{seconds} s");
    }
    assert!(crate::problems::remembered(home.service.store().journal()).iter().any(is_deaf));
    drop(fault);
    home.later(30).await;
    assert!(published.borrow().status.solved.iter().any(is_deaf));
}
