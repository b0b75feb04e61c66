//! The leases of a program that runs at the caller.

use super::*;

fn job(step: JobStep) -> Command {
    Command::Job { number: 7, step }
}

#[tokio::test]
async fn a_lease_lasts_while_it_is_extended_and_then_runs_out_for_good() {
    let mut home = Try::begun(Mode::Act).await;
    let hosts = vec!["host3".into()];
    home.ask(job(JobStep::Lease { hosts, guest: None, because: None, alone: false })).await;
    let since = home.host3().leases[0].since;
    for _ in 0..6 {
        home.later(20 * 60).await;
        home.ask(job(JobStep::Extend)).await;
    }
    home.later(59 * 60).await;
    assert_eq!(home.host3().leases[0].since, since);
    let now = home.service.backend.now().civil;
    assert!(home.service.store.ledger().claims.any_in_force(&"host3".into(), now, &[]));
    home.later(60).await;
    home.ask(job(JobStep::Extend)).await;
    assert_eq!(home.holders(), [""; 0]);
}

#[tokio::test]
async fn a_job_learns_that_one_of_its_leases_was_ended() {
    let ids = |(reply, _)| match reply {
        CommandReply::Accepted { follow, .. } => follow,
        other => panic!("{other:?}"),
    };
    let mut home = Try::begun(Mode::Act).await;
    let hosts = vec!["host2".into(), "host3".into()];
    let lease = JobStep::Lease { hosts, guest: None, because: None, alone: false };
    let both = ids(home.ask(job(lease)).await);
    assert_eq!(ids(home.ask(job(JobStep::Extend)).await), both);
    home.ask_as(down("host3"), true).await;
    assert_eq!(ids(home.ask(job(JobStep::Extend)).await), both[..1]);
}
