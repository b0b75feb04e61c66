//! The leases of a program that runs at the caller.

use super::*;

fn job(step: JobStep) -> Command {
    Command::Job { number: 7, step }
}

#[tokio::test]
async fn a_lease_lasts_while_it_is_extended_and_is_taken_again_if_it_only_ran_out() {
    let mut home = Fixture::started(Mode::Act).await;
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
    assert_eq!(home.holders(), [""; 0]);

    home.ask(job(JobStep::Extend)).await;
    assert_eq!(home.holders(), ["anna (job 7)"]);

    home.later(3600).await;
    home.ask_as(down("host3"), true).await;
    home.ask(job(JobStep::Extend)).await;
    assert_eq!(home.holders(), [""; 0]);
}

#[tokio::test]
async fn a_job_learns_that_one_of_its_leases_was_ended() {
    let ids = |(reply, _)| match reply {
        CommandReply::Accepted { follow, .. } => follow,
        other => panic!("{other:?}"),
    };
    let mut home = Fixture::started(Mode::Act).await;
    let hosts = vec!["host2".into(), "host3".into()];
    let lease = JobStep::Lease { hosts, guest: None, because: None, alone: false };
    let both = ids(home.ask(job(lease)).await);
    assert_eq!(ids(home.ask(job(JobStep::Extend)).await), both);

    home.ask_as(down("host3"), true).await;
    assert_eq!(ids(home.ask(job(JobStep::Extend)).await), both[..1]);
}

fn lease_of_host3() -> JobStep {
    let hosts = vec!["host3".into()];
    let because = Some("update".to_owned());
    JobStep::Lease { hosts, guest: None, because, alone: true }
}

impl Fixture {
    /// host3 is on, and job 7 has a lease for it.
    async fn with_job() -> Fixture {
        let mut home = Fixture::started(Mode::Act).await;
        home.ask(job(lease_of_host3())).await;
        home.host3_boots(start().civil).await;
        home
    }

    async fn host3_boots(&mut self, booted: jiff::Timestamp) {
        self.service.backend.members.borrow_mut().insert("host3", true);
        self.later(60).await;
        let host = HostName::from("host3");
        self.happened(&[
            Entry::HostUp { host: host.clone(), booted, how: BootCause::Woken, until: None },
            Entry::HostReady { host, boot_seconds: None },
        ]);
    }

    fn host3_shuts_down(&mut self) {
        self.service.backend.members.borrow_mut().insert("host3", false);
        self.happened(&[Entry::HostLeft {
            host: "host3".into(),
            leaving: LeaveCause::ByOthers,
            config_version: None,
            seconds: None,
            began: None,
            gone: None,
        }]);
    }

    /// The codes of all notifications about host3 in the next half hour.
    async fn notifications(&mut self) -> Vec<String> {
        let mut codes = std::collections::BTreeSet::new();
        for _ in 0..30 {
            self.service.backend.pass(60);
            let published = self.service.turn(Inbox::default()).await.published;
            let open = published.status.tracked.iter().filter(|(problem, phase)| {
                *phase == spot_planner::status::Phase::Open && problem.host == Some("host3".into())
            });
            codes.extend(open.map(|(problem, _)| problem.code.to_string()));
        }
        codes.into_iter().collect()
    }
}

#[tokio::test]
async fn a_reboot_that_hangs_is_reported_but_not_a_shutdown_after_the_job_has_ended() {
    for (has_ended, expected) in [(false, &["reboot_stuck"][..]), (true, &[])] {
        let mut home = Fixture::with_job().await;
        home.ask_as(drain("host3"), true).await;
        home.ask(job(JobStep::ExpectReboot("host3".into()))).await;
        if has_ended {
            home.ask(job(JobStep::End)).await;
        }
        home.host3_shuts_down();
        assert_eq!(home.notifications().await, expected);
    }
}

#[tokio::test]
async fn a_job_keeps_its_lease_during_a_reboot_and_ends_it_without_a_notification() {
    let mut home = Fixture::with_job().await;
    home.host3_shuts_down();
    let (reply, _) = home.ask(job(JobStep::Extend)).await;
    assert!(matches!(&reply, CommandReply::Accepted { follow, .. } if follow.len() == 1));

    home.ask(job(JobStep::End)).await;
    assert_eq!(home.holders(), [""; 0]);
    assert_eq!(home.notifications().await, [""; 0]);
}

#[tokio::test]
async fn a_member_whose_own_api_is_silent_is_not_back() {
    let mut home = Fixture::with_job().await;
    let reply = reply_text(home.ask(job(JobStep::CheckApi("host3".into()))).await.0);
    assert!(reply.starts_with("refused: the API of host3 does not answer"), "{reply}");
}

#[tokio::test]
async fn a_second_attempt_ends_the_lease_of_a_job_that_a_restart_has_killed() {
    for is_alive in [false, true] {
        let (backend, store) = Fixture::with_job().await.service.into_parts();
        let mut home = Fixture { service: Service::new(backend, store, settings(Mode::Act)) };
        home.policy(POLICY, "abc").await;
        if is_alive {
            home.ask(job(JobStep::Extend)).await;
        }
        home.later(60).await;

        home.ask(Command::Job { number: 8, step: lease_of_host3() }).await;
        home.ask_as(drain("host3"), true).await;
        let check = Command::Job { number: 8, step: JobStep::CheckReboot("host3".into()) };
        let reply = reply_text(home.ask(check).await.0);
        assert_eq!(reply.contains("anna (job 7) is using host3"), is_alive, "{reply}");
    }
}

#[tokio::test]
async fn up_wakes_a_drained_host_that_has_powered_off_instead_of_rebooting() {
    let mut home = Fixture::with_job().await;
    home.ask_as(drain("host3"), true).await;
    home.ask(job(JobStep::ExpectReboot("host3".into()))).await;
    home.host3_shuts_down();
    home.service.backend.asked.take();
    assert_eq!(home.notifications().await, ["reboot_stuck"]);
    assert!(home.service.backend.asked.take().is_empty());
    let shown = format!("{:?}", home.service.turn(Inbox::default()).await.status().hosts);
    assert!(
        shown.contains("it shut down for the program") && !shown.contains("manually"),
        "{shown}"
    );

    home.ask(up("host3")).await;
    let sent = home.service.backend.asked.take();
    assert!(matches!(&sent[..], [Request::Wake { host, .. }] if host.as_str() == "host3"));
    home.host3_boots(home.service.backend.now().civil).await;
    home.later(600).await;
    assert!(!home.notifications().await.contains(&"reboot_stuck".to_owned()));
}

#[tokio::test]
async fn undoing_a_down_restores_the_lease_of_a_job_only_while_it_runs() {
    for (has_ended, expected) in [(false, &["anna (job 7)"][..]), (true, &[])] {
        let mut home = Fixture::with_job().await;
        home.ask_as(down("host3"), true).await;
        if has_ended {
            home.ask(job(JobStep::End)).await;
        }

        let reply = reply_text(home.ask(Command::Undo { host: "host3".into() }).await.0);
        assert!(reply.starts_with("taken"), "{reply}");
        assert_eq!(home.holders(), expected);
    }
}
