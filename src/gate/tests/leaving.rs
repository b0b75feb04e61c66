//! When a host that is still a member no longer counts as staying.

use super::*;

#[test]
fn a_leaving_host_in_maintenance_is_named_in_the_remedy() {
    let mut world = power_off();
    world.bounds.spare = 1;
    world.seen.in_maintenance = [host("host2")].into();

    let refusal = &world.ruling(&|_| true).refusals[0];
    assert_eq!(refusal.clause, "votes");
    assert!(refusal.remedy.contains("node-maintenance disable host2"), "{}", refusal.remedy);
}

#[test]
fn a_host_that_is_shut_down_manually_counts_as_off() {
    // Three equal votes: host2 is being shut down manually, so host3 must stay on.
    let mut world = power_off();
    world.each_evidence(|view| {
        view.members.get_mut(&host("host1")).unwrap().votes = 1;
        view.conf.votes.insert("host1".into(), 1);
        view.expected = 3;
        view.total = 3;
        view.quorum = 2;
    });
    assert_eq!(world.verdict(), "cleared");

    world.seen.tasks.push(ObservedTask {
        upid: "UPID:host2:1".into(),
        host: host("host2"),
        starter: TaskStarter::System,
        kind: TaskKind::StopAll,
        guest: None,
        ha: false,
        label: "stopall of root@pam".into(),
        started: at(NOW - 5).civil,
        exit_status: None,
        ended_at: None,
    });
    assert_eq!(world.verdict(), "votes");

    // Without guests that task ends within a second, and the host is on for minutes after it.
    let last = world.seen.tasks.len() - 1;
    world.seen.tasks[last].exit_status = Some("OK".into());
    assert_eq!(world.verdict(), "votes");

    // Other work proves nothing, but the start of its guests after a boot does.
    for (kind, verdict) in [(TaskKind::Console, "votes"), (TaskKind::StartAll, "cleared")] {
        let mut goes_on = world.clone();
        goes_on.seen.tasks.push(task(kind, "host2", NOW - 2, Some(NOW - 1)));
        assert_eq!(goes_on.verdict(), verdict, "{kind:?}");
    }

    // A Bulk Shutdown that has ended leaves the host on.
    let mut bulk = world.clone();
    bulk.seen.tasks[last].starter = TaskStarter::Person;
    assert_eq!(bulk.verdict(), "cleared");

    // A shutdown before the last boot, or long ago, does not count.
    for began in [NOW - 4_500, NOW - 1_000] {
        world.seen.tasks[last].started = at(began).civil;
        assert_eq!(world.verdict(), "cleared", "{began}");
    }
}

/// With `shutdown_policy=migrate` the HA manager moves guests away after `stopall`, which may take
/// long.
#[test]
fn a_host_whose_shutdown_waits_for_migrations_counts_as_leaving() {
    // Three of five votes are needed, plus one to spare: host1 and host2 have four.
    let mut world = changed(power_off(), |w| w.bounds.spare = 1);
    world.seen.tasks.push(task(TaskKind::StopAll, "host2", NOW - 1500, Some(NOW - 1499)));
    assert_eq!(world.verdict(), "cleared", "hours ago, and it is still there");

    world.seen.tasks.push(task(TaskKind::Migrate, "host2", NOW - 1400, Some(NOW - 60)));
    assert_eq!(world.verdict(), "votes");

    let mut world = migrate(Migration::Live);
    *world.seen.tasks = vec![
        task(TaskKind::StopAll, "host3", NOW - 20, Some(NOW - 19)),
        task(TaskKind::Migrate, "host3", NOW - 10, Some(NOW - 5)),
    ];
    assert_eq!(world.verdict(), "hosts_up", "no guest is sent there");

    world.seen.tasks.push(task(TaskKind::Other, "host3", NOW - 3, None));
    assert_eq!(world.verdict(), "hosts_up", "other work does not end a shutdown");
}

#[test]
fn a_host_without_a_report_since_its_shutdown_is_not_said_to_shut_down() {
    let sentence = |world: &World| world.ruling(&|_| true).refusals[0].sentence.to_string();
    let mut world = migrate(Migration::Live);
    *world.seen.tasks = vec![task(TaskKind::StopAll, "host3", NOW - 200, Some(NOW - 199))];

    world.look("host3").uptime_seconds = Some(3_600);
    assert_eq!(sentence(&world), "host3 is shutting down");

    world.look("host3").uptime_seconds = None;
    assert_eq!(
        sentence(&world),
        "spot waits for the first report of host3 since its last shutdown"
    );
}

#[test]
fn a_later_stop_of_a_guest_does_not_prolong_a_shutdown_that_never_came() {
    for (starter, began) in [(TaskStarter::Us, NOW - 700), (TaskStarter::Person, NOW - 60)] {
        let mut world = changed(power_off(), |w| w.bounds.spare = 1);
        *world.seen.tasks = vec![
            task(TaskKind::StopAll, "host2", NOW - 1500, Some(NOW - 1499)),
            ObservedTask { starter, ..task(TaskKind::Stop, "host2", began, Some(began + 5)) },
        ];
        assert_eq!(world.verdict(), "cleared", "{starter:?}");
    }
}

#[test]
fn a_host_in_maintenance_does_not_count_as_staying() {
    let mut world = changed(power_off(), |w| w.bounds.spare = 1);
    assert_eq!(world.verdict(), "cleared");
    world.seen.in_maintenance.insert(host("host2"));
    assert_eq!(world.verdict(), "votes");
}
