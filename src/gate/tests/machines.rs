//! What keeps a machine beside the cluster on, and what is harmless.

use super::*;

/// Guest 201 is stopped, and has a disk on the machine that is to go off.
fn with_stopped_user() -> World {
    changed(machine_off(), |w| {
        let facts = GuestConfiguration {
            storages: ["tank".to_owned()].into(),
            attached: ["tank".to_owned()].into(),
            ..GuestConfiguration::default()
        };
        w.answer(Question::Guest(Vmid(201)), Answer::Guest(facts.into()));
        w.guest(201).status = RunState::Stopped;
        host_lists_user_as(w, RunState::Stopped);
    })
}

fn host_lists_user_as(world: &mut World, status: RunState) {
    let guest = spot_model::LiveGuest {
        kind: GuestKind::Vm,
        status,
        memory_bytes: None,
        lock: None,
        template: false,
    };
    world.answer(
        Question::LiveGuests(host("host2")),
        Answer::LiveGuests([(Vmid(201), guest)].into()),
    );
}

#[test]
fn a_guest_counts_as_stopped_only_if_its_own_host_says_so() {
    let mut world = with_stopped_user();
    host_lists_user_as(&mut world, RunState::Running);
    assert_eq!(world.verdict(), "storage_unused");

    let question = Question::LiveGuests(host("host2"));
    world.seen.answers.remove(&question);
    assert_eq!(world.questions(), [question].into());
}

#[test]
fn in_a_dry_run_a_machine_is_woken_only_for_a_commanded_host_that_uses_it() {
    let mut world = machine_off();
    world.request = Request::Wake { host: host("filer"), targets: vec![], step: None };
    world.look("filer").member = Some(false);
    world.bounds.mode = Mode::DryRun;
    let storage = |name: &str, on: &str| spot_model::ObservedStorage {
        host: host(on),
        name: name.to_owned(),
        kind: None,
        shared: true,
        content: spot_model::StorageContent::ANY,
        available: false,
        free_bytes: None,
    };
    world.seen.storages = vec![storage("local", "host1"), storage("tank", "host2")].into();

    world.bounds.commanded = [host("host1")].into();
    assert_eq!(world.verdict(), "rehearsal");

    world.bounds.commanded = [host("host2")].into();
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn the_power_off_of_a_machine_delays_no_host_and_is_not_sent_twice() {
    let mut world = machine_off();
    world.under_way(Move::PowerOff(host("filer")), machine_off().request);
    assert_eq!(world.verdict(), "one_at_a_time");

    world.request = power_off().request;
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn an_ended_backup_and_other_tasks_do_not_keep_a_backup_server_on() {
    let mut world = machine_off();
    world.seen.tasks.push(task(TaskKind::Backup, "host1", NOW - 60, Some(NOW - 30)));
    world.seen.tasks.push(task(TaskKind::Other, "host1", NOW - 10, None));
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn a_machine_needs_no_evidence_in_a_cluster_without_a_qdevice() {
    let mut world = machine_off();
    let evidence = Question::Evidence(host("host1"));
    world.seen.answers.remove(&evidence);
    assert_eq!(world.verdict(), "cleared");

    world.bounds.device_votes = None;
    assert_eq!(world.questions(), [evidence].into());
}

#[test]
fn a_machine_stays_on_if_corosync_conf_names_it_as_the_server_of_the_qdevice() {
    for (name, verdict) in [("filer", "no_device_server"), ("elsewhere", "cleared")] {
        let mut world = changed(machine_off(), |w| w.bounds.device_votes = Some(1));
        let algorithm = DeviceAlgorithm::Lms;
        let server = Some(name.to_owned());
        world.evidence("host1").conf.device =
            Some(DeviceConf { algorithm, votes: Some(1), server });
        assert_eq!(world.verdict(), verdict, "{name}");
    }
}

#[test]
fn a_disabled_storage_is_not_mounted() {
    let mut world = machine_off();
    let tank = StorageConfig { disabled: true, ..StorageConfig::plain("nfs") };
    world.answer(Question::Storages, Answer::Storages([("tank".to_owned(), tank)].into()));
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn a_stopped_guest_uses_its_storage_only_while_it_is_locked_or_being_started() {
    assert_eq!(with_stopped_user().verdict(), "cleared");

    let locked = changed(with_stopped_user(), |w| w.guest(201).lock = Some("clone".into()));
    assert_eq!(locked.verdict(), "storage_unused");

    let mut starting = with_stopped_user();
    let start = Request::StartGuest { guest: Vmid(201), kind: GuestKind::Vm, host: host("host2") };
    starting.under_way(Move::Place(Vmid(201), host("host2")), start);
    assert_eq!(starting.verdict(), "storage_unused");
}

#[test]
fn an_absent_host_may_use_its_storage_unless_it_is_known_to_stay_off() {
    let mut world = changed(machine_off(), |w| w.look("host2").member = Some(false));
    assert_eq!(world.verdict(), "storage_unused");

    world.bounds.known_off.insert(host("host2"));
    assert_eq!(world.verdict(), "cleared");

    let wake = Request::Wake { host: host("host2"), targets: vec![], step: None };
    world.under_way(Move::Wake(host("host2")), wake);
    assert_eq!(world.verdict(), "storage_unused");
}

#[test]
fn a_storage_counts_as_unused_only_if_spot_sees_every_guest() {
    let mut world = machine_off();
    world.seen.answers.remove(&Question::Permissions);
    assert_eq!(world.questions(), [Question::Permissions].into());
}

#[test]
fn a_policy_may_ignore_the_tasks_of_a_machine() {
    let mut world = changed(machine_off(), |w| w.bounds.tasks_ignored = [host("filer")].into());
    let tasks = Answer::MachineTasks(vec!["verify".into()]);
    world.answer(Question::MachineTasks(host("filer")), tasks);
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn a_mount_that_no_guest_uses_keeps_no_machine_on() {
    assert_eq!(changed(machine_off(), |w| w.tank("nfs")).verdict(), "cleared");
}
