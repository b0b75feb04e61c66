//! Replication jobs, their logs, and a host before its first report, as recorded from a second
//! cluster of PVE 9.2. `spot` must find the same cause in the recorded and the simulated logs.

use serde_json::Value;
use spot_model::Vmid;
use spot_sim::{ApiRequest, Event, World, answer};

use super::{apply_event, compare, pass, recording, text};

const VERSION: &str = "9.2.11";
const OUT_OF_SPACE: &str = "cannot receive incremental stream: out of space";

/// VM 202 and container 203 are on `source`, and both have the keys in `more`.
fn world(source: &str, more: &str) -> World {
    let guest = format!("host: {source}, disks: [{{ storage: tank }}], {more}");
    World::read(&format!(
        "
hosts:
  - {{ name: host1, votes: 3, address: 10.77.0.11, version: {VERSION} }}
  - {{ name: host2, address: 10.77.0.12, version: {VERSION}, startall_seconds: 30 }}
storages: [{{ name: tank, kind: zfspool }}]
guests: [{{ vmid: 202, kind: vm, {guest} }}, {{ vmid: 203, kind: ct, {guest} }}]
tokens: [{{ id: 'root@pam!full', secret: s }}]
"
    ))
    .expect("a world")
}

fn request(world: &mut World, method: &str, path: &str, form: &[(&str, &str)]) -> Value {
    let request = ApiRequest {
        method: method.into(),
        path: path.into(),
        query: Vec::new(),
        form: form.iter().map(|(key, value)| ((*key).into(), (*value).into())).collect(),
        authorization: Some("PVEAPIToken=root@pam!full=s".into()),
    };
    let response = answer(world, &"host1".into(), &request);
    assert_eq!(response.status, 200, "{path}: {}", response.reason);

    let body: Value = serde_json::from_slice(&response.body).expect("JSON");
    body["data"].clone()
}

/// The recorded and the simulated data for the exchange with this index.
fn both(world: &mut World, situation: &str, index: usize) -> [Value; 2] {
    let exchange = &recording(VERSION, situation).expect("a recording")["exchanges"][index];
    let simulated = request(world, "GET", text(&exchange["request"], "path"), &[]);
    [exchange["body"]["data"].clone(), simulated]
}

/// Checks that the job of VM 202 has the recorded fields, the recorded direction, and an error that
/// begins like the recorded one.
fn assert_job_as_recorded(world: &mut World, situation: &str, index: usize) {
    let [recorded, simulated] = both(world, situation, index).map(|jobs| {
        let mut job = jobs[0].clone();
        // The recorded jobs had other options.
        let fields = job.as_object_mut().expect("a job");
        fields.retain(|name, _| name != "rate" && name != "schedule");
        job
    });

    let mut differences = Vec::new();
    compare(situation, "", &recorded, &simulated, &mut differences);
    assert!(differences.is_empty(), "{differences:#?}");

    let facts = |job: &Value| {
        let error: String = text(job, "error").chars().take(60).collect();
        (job["source"].clone(), job["target"].clone(), job["next_sync"] == 0, error)
    };
    assert_eq!(facts(&simulated), facts(&recorded), "{situation}");
}

fn lines(log: &Value) -> Vec<String> {
    log.as_array().expect("a list").iter().map(|line| text(line, "t").to_owned()).collect()
}

fn migrate_vm_to_host1(world: &mut World) {
    let form = [("target", "host1"), ("online", "1"), ("with-local-disks", "1")];
    request(world, "POST", "/nodes/host2/qemu/202/migrate", &form);
}

#[test]
fn a_job_is_listed_by_the_host_of_its_guest_alone() {
    let world = &mut world("host2", "replicated_to: [host1]");
    assert_job_as_recorded(world, "replication-new-job", 1);
    assert_job_as_recorded(world, "replication-new-job", 4);

    let [recorded, simulated] = both(world, "replication-new-job", 2);
    assert_eq!(simulated, recorded);
}

#[test]
fn a_running_job_has_a_pid() {
    let world = &mut world("host1", "replicated_to: [host2]");
    let lasting = serde_json::from_value("2m".into()).expect("a duration");
    apply_event(world, Event::Replicate { guest: Vmid(202), to: "host2".into(), lasting });

    assert_job_as_recorded(world, "replication-running", 0);
}

#[test]
fn a_migration_runs_the_job_and_reverses_it() {
    let world = &mut world("host2", "replicated_to: [host1], replication_seconds: 8");
    migrate_vm_to_host1(world);
    pass(world, 3);
    assert_job_as_recorded(world, "replication-during-migration", 0);

    pass(world, 120);
    assert_job_as_recorded(world, "replication-reversed", 0);
    assert_job_as_recorded(world, "replication-reversed", 1);

    apply_event(world, Event::Cut("host2".into()));
    pass(world, 60);
    assert_job_as_recorded(world, "replication-reversed", 2);
    for log in both(world, "replication-reversed", 3) {
        let cause = "ssh: connect to host 10.77.0.12 port 22: No route to host";
        assert!(lines(&log).iter().any(|line| line.ends_with(cause)), "{log:#}");
    }
}

#[test]
fn only_the_log_of_a_failed_job_has_the_cause() {
    let failing = format!("replicated_to: [host1], replication_error: '{OUT_OF_SPACE}'");
    let world = &mut world("host2", &failing);
    assert_job_as_recorded(world, "replication-failing", 0);

    for log in both(world, "replication-failing", 1) {
        assert!(lines(&log).iter().any(|line| line.ends_with(OUT_OF_SPACE)), "{log:#}");
    }
}

#[test]
fn the_cause_of_a_failed_migration_is_found_before_the_failed_command() {
    let failing = format!("replicated_to: [host1], replication_error: '{OUT_OF_SPACE}'");
    let world = &mut world("host2", &failing);
    let form = [("target", "host1"), ("restart", "1")];
    let upid = request(world, "POST", "/nodes/host2/lxc/203/migrate", &form);
    pass(world, 120);

    let path = format!("/nodes/host2/tasks/{}/log", upid.as_str().expect("a UPID"));
    let simulated = request(world, "GET", &path, &[]);
    let recording = recording(VERSION, "replication-failing").expect("a recording");
    for log in [&recording["exchanges"][2]["body"]["data"], &simulated] {
        let lines = lines(log);
        assert_eq!(lines.last().expect("a line"), "TASK ERROR: migration aborted");

        let expected = format!("its replication failed: {OUT_OF_SPACE}");
        assert_eq!(spot_pve::tasks::reason(&lines), Some(expected));
    }
}

#[test]
fn a_host_answers_before_its_first_report_with_the_stopall_of_its_last_boot() {
    let world = &mut world("host1", "onboot: false");
    apply_event(world, Event::Press("host2".into()));
    pass(world, 360);
    apply_event(world, Event::Press("host2".into()));
    while world.api_state(&"host2".into()) != spot_sim::ApiState::Answers {
        pass(world, 1);
    }

    pass(world, 25);
    let [recorded, simulated] = both(world, "wake-before-startall", 0).map(|resources| {
        let entries = resources.as_array().expect("a list");
        entries.iter().find(|entry| entry["id"] == "node/host2").cloned().expect("host2")
    });
    for key in ["status", "uptime"] {
        assert_eq!(simulated.get(key), recorded.get(key), "{key}");
    }

    // The recording was made in the second in which `startall` began.
    let [recorded, simulated] = both(world, "wake-before-startall", 1).map(|tasks| {
        let tasks = tasks.as_array().expect("a list");
        let last_ended = tasks.iter().find(|task| task["node"] == "host2" && task["saved"] == "1");
        last_ended.expect("a task")["type"].clone()
    });
    assert_eq!(simulated, recorded);
}
