//! The states through which PVE 9.2 shows a VM during a backup, a hibernation, a resume and a live
//! migration of its local disk, and how those tasks end.

use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::Value;
use spot_model::Vmid;
use spot_sim::{ApiRequest, Event, World, answer};

use super::{apply_event, pass, recorded_home, recording, text};

const VERSION: &str = "9.2.11";
/// A stopped VM on pve1, with a local disk.
const VM: Vmid = Vmid(101);
/// Each host reports its guests this often.
const REPORT_SECONDS: u64 = 10;

/// A VM in `/cluster/resources`.
#[derive(Debug, PartialEq, Eq)]
struct Shown {
    node: String,
    status: String,
    lock: String,
}

impl Shown {
    fn find(resources: &Value, vmid: Vmid) -> Shown {
        let entries = resources.as_array().expect("a list");
        let entry = entries.iter().find(|entry| entry["vmid"] == vmid.0).expect("the VM");
        let [node, status, lock] =
            ["node", "status", "lock"].map(|key| text(entry, key).to_owned());
        Shown { node, status, lock }
    }
}

/// The data of the recorded responses for the paths with this `ending`.
fn recorded(situation: &str, ending: &str) -> Vec<Value> {
    let recording = recording(VERSION, situation).expect("a recording");
    recording["exchanges"]
        .as_array()
        .expect("a list")
        .iter()
        .filter(|exchange| text(&exchange["request"], "path").ends_with(ending))
        .map(|exchange| exchange["body"]["data"].clone())
        .collect()
}

fn recorded_states(situation: &str, vmid: Vmid) -> Vec<Shown> {
    let mut states: Vec<Shown> = recorded(situation, "/cluster/resources")
        .iter()
        .map(|resources| Shown::find(resources, vmid))
        .collect();
    states.dedup();
    states
}

/// The simulated cluster, and each state in which it has shown the VM.
struct Trial {
    world: World,
    states: Vec<Shown>,
}

impl Trial {
    fn with_stopped_vm() -> Trial {
        Trial { world: recorded_home(VERSION, true), states: Vec::new() }
    }

    fn with_running_vm() -> Trial {
        let mut trial = Trial::with_stopped_vm();
        trial.post("status/start", &[]);
        pass(&mut trial.world, 20);
        trial
    }

    fn request(&mut self, method: &str, path: &str, form: &[(&str, &str)]) -> Value {
        let request = ApiRequest {
            method: method.into(),
            path: path.into(),
            query: Vec::new(),
            form: form.iter().map(|(key, value)| ((*key).into(), (*value).into())).collect(),
            authorization: Some("PVEAPIToken=root@pam!full=s".into()),
        };
        let response = answer(&mut self.world, &"pve1".into(), &request);
        assert_eq!(response.status, 200, "{path}: {}", response.reason);

        let body: Value = serde_json::from_slice(&response.body).expect("JSON");
        body["data"].clone()
    }

    fn get(&mut self, path: &str) -> Value {
        self.request("GET", path, &[])
    }

    fn post(&mut self, action: &str, form: &[(&str, &str)]) {
        self.request("POST", &format!("/nodes/pve1/qemu/{VM}/{action}"), form);
    }

    fn hibernate(&mut self) {
        self.post("status/suspend", &[("todisk", "1")]);
    }

    fn back_up(&mut self) {
        let backup = Event::Backup {
            host: "pve1".into(),
            mode: Default::default(),
            guests: BTreeSet::from([VM]),
            lasting: serde_json::from_value("31s".into()).expect("a duration"),
        };
        apply_event(&mut self.world, backup);
    }

    fn watch(&mut self, seconds: u64) {
        for _ in 0..seconds * 2 {
            let resources = self.get("/cluster/resources");
            self.states.push(Shown::find(&resources, VM));
            self.world.advance_to(self.world.now() + Duration::from_millis(500));
        }
        self.states.dedup();
    }

    /// How the last task of this `kind` has ended.
    fn exit_status(&mut self, kind: &str) -> Value {
        let tasks = self.get("/nodes/pve1/tasks");
        let task = tasks.as_array().expect("a list").iter().find(|task| task["type"] == kind);
        task.expect("such a task")["status"].clone()
    }
}

/// Checks that `steps` show the recorded states in their order, and that their tasks end as recorded.
/// Which states are seen depends on when the host reports, so each second of its cycle is tried.
fn assert_follows(situation: &str, prepare: fn() -> Trial, steps: fn(&mut Trial)) {
    let expected = recorded_states(situation, Vmid(100));

    let mut differing = Vec::new();
    for delay in 0..REPORT_SECONDS {
        let mut trial = prepare();
        pass(&mut trial.world, delay);
        steps(&mut trial);

        for task in recorded(situation, ":/status") {
            assert_eq!(trial.exit_status(text(&task, "type")), task["exitstatus"]);
        }
        if trial.states == expected {
            return;
        }
        differing.push(trial.states);
    }

    panic!("recorded: {expected:?}\nsimulated: {differing:?}");
}

/// Checks the state in which the last task has left the VM for good.
fn assert_ends_as_recorded(mut trial: Trial, situation: &str, recorded_vm: Vmid) {
    pass(&mut trial.world, 300);

    let task = &recorded(situation, "/tasks")[0][0];
    assert_eq!(trial.exit_status(text(task, "type")), task["status"]);

    let expected = &recorded_states(situation, recorded_vm)[0];
    let shown = Shown::find(&trial.get("/cluster/resources"), VM);
    assert_eq!((&shown.status, &shown.lock), (&expected.status, &expected.lock));

    let expected = &recorded(situation, "/config")[0];
    let config = trial.get(&format!("/nodes/pve1/qemu/{VM}/config"));
    for key in ["lock", "vmstate"] {
        assert_eq!(config[key], expected[key], "{key}");
    }
}

#[test]
fn a_stopped_vm_is_in_prelaunch_during_its_backup_and_shortly_after() {
    assert_follows("backup-stopped-vm", Trial::with_stopped_vm, |trial| {
        trial.back_up();
        trial.watch(50);
    });
}

#[test]
fn its_host_lists_a_stopped_vm_as_running_during_its_backup() {
    let mut trial = Trial::with_stopped_vm();
    trial.back_up();
    pass(&mut trial.world, 15);

    let expected = &recorded("backup-stopped-vm", "/status/current")[0];
    let current = trial.get(&format!("/nodes/pve1/qemu/{VM}/status/current"));
    for key in ["status", "qmpstatus", "lock"] {
        assert_eq!(current[key], expected[key], "{key}");
    }

    let expected = Shown::find(&recorded("backup-stopped-vm", "/qemu")[0], Vmid(100));
    assert_eq!(Shown::find(&trial.get("/nodes/pve1/qemu"), VM), expected);
}

#[test]
fn a_vm_that_is_started_during_its_backup_keeps_running_and_cannot_hibernate() {
    assert_follows("backup-stopped-vm-started", Trial::with_stopped_vm, |trial| {
        trial.back_up();
        trial.watch(12);
        trial.post("status/start", &[]);
        trial.watch(2);
        trial.hibernate();
        trial.watch(40);
    });
}

#[test]
fn a_hibernated_vm_fails_its_backup_and_resumes_with_a_start() {
    assert_follows("hibernation-finished", Trial::with_running_vm, |trial| {
        trial.hibernate();
        pass(&mut trial.world, 1);
        trial.watch(13);
        trial.back_up();
        trial.watch(1);
        trial.post("status/start", &[]);
        trial.watch(15);
    });
}

#[test]
fn a_failed_resume_ends_with_ok_and_leaves_the_vm_in_prelaunch() {
    let mut trial = Trial::with_running_vm();
    trial.hibernate();
    pass(&mut trial.world, 20);
    apply_event(&mut trial.world, Event::ResumeFails(VM));
    trial.post("status/start", &[]);

    assert_ends_as_recorded(trial, "hibernation-resume-fails", Vmid(143));
}

#[test]
fn a_hibernation_to_a_full_storage_leaves_the_vm_running_and_locked() {
    let mut trial = Trial::with_running_vm();
    apply_event(&mut trial.world, Event::StateStorageFull(VM));
    trial.hibernate();

    assert_ends_as_recorded(trial, "hibernation-storage-full", Vmid(141));
}

#[test]
fn a_vm_is_shown_as_paused_for_a_moment_after_the_migration_of_its_disk() {
    assert_follows("migration-local-disk", Trial::with_running_vm, |trial| {
        trial.post("migrate", &[("target", "pve2"), ("online", "1"), ("with-local-disks", "1")]);
        trial.watch(60);

        // The recording ends before the next report.
        let last = trial.states.pop().expect("a state");
        assert_eq!((last.node.as_str(), last.status.as_str()), ("pve2", "running"));
    });
}
