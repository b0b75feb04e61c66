//! The real client and planner with ten states of a real Ceph (`tests/recorded/ceph`). The
//! simulated cluster answers all requests that are not about Ceph.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use serde_json::{Value, json};
use spot_backend::{Backend, Call, Reply, Transport, TransportError};
use spot_model::{HostName, Observation, Question};
use spot_planner::detect;
use spot_planner::ledger::{Entry, Ledger};
use spot_planner::plan::{CephVerdict, ceph_verdict};
use spot_policy::text::must_read;
use spot_pve::PveBackend;
use spot_sim::World;
use spot_story::block_on_local;
use spot_story::play::Simulation;

use super::POLICY;

const POLL_INTERVAL: Duration = Duration::from_secs(30);
const CRUSH_RULES: &str = "
rule replicated_rule {
    id 0
    type replicated
    step take default
    step chooseleaf firstn 0 type host
    step emit
}
rule by_osd {
    id 1
    type replicated
    step take default
    step choose firstn 0 type osd
    step emit
}
";

#[derive(Clone)]
struct RecordedCeph<T> {
    state: Value,
    cluster: T,
    requests: Rc<Cell<u32>>,
}

#[spot_backend::async_trait(?Send)]
impl<T: Transport> Transport for RecordedCeph<T> {
    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        let Some((_, route)) = call.path.split_once("/ceph/") else {
            return self.cluster.send(call).await;
        };
        self.requests.set(self.requests.get() + 1);

        let params: BTreeMap<_, _> = call.params.iter().cloned().collect();
        let data = match route {
            "cmd-safety" => &self.state[route][format!("{}.{}", params["service"], params["id"])],
            _ => &self.state[route],
        };
        let (status, reason) = match data {
            Value::Null => (500, self.state["error"].as_str().unwrap_or("not recorded")),
            _ => (200, "OK"),
        };

        let body = json!({ "data": data }).to_string().into_bytes();
        Ok(Reply { status, reason: reason.to_owned(), date: None, body })
    }
}

/// Three hosts, of which host3 is `on` or `off`.
fn cluster(host3: &str, further_lines: &str) -> Simulation {
    let hosts =
        format!("[{{ name: host1 }}, {{ name: host2 }}, {{ name: host3, state: {host3} }}]");
    Simulation::new(World::read(&format!("hosts: {hosts}\n{further_lines}")).unwrap(), None)
}

/// The recordings lack the pool and the CRUSH map, so these are added as the `state` had them.
fn add_pool(recording: &mut Value, state: &str) {
    let size = if state == "size2-min2" { 2 } else { 3 };
    let rule = u8::from(state == "failure-domain-osd");
    recording["pool"] =
        json!([{ "pool_name": "guests", "size": size, "min_size": 2, "crush_rule": rule }]);
    recording["crush"] = CRUSH_RULES.into();
}

/// A backend for the recorded `state`, and the count of its requests about Ceph.
fn backend(state: &str, host3: &str) -> (PveBackend, Rc<Cell<u32>>) {
    let path = spot_testkit::root().join(format!("tests/recorded/ceph/ceph-{state}.json"));
    let mut recording = serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
    add_pool(&mut recording, state);

    let cluster = cluster(host3, "");
    let requests = Rc::default();
    let transport = RecordedCeph {
        state: recording,
        cluster: cluster.transport(),
        requests: Rc::clone(&requests),
    };
    (
        PveBackend::new(transport, cluster.waker(), cluster.clock.clone(), cluster.endpoints()),
        requests,
    )
}

/// What is read before `host` sleeps.
fn observe(state: &str, host: &HostName) -> Observation {
    block_on_local(async {
        let (mut backend, _) = backend(state, if state.contains("asleep") { "off" } else { "on" });
        backend.observe(&[]).await;
        backend.observe_once(&[Question::Ceph(host.clone())], POLL_INTERVAL).await
    })
}

/// Polls for ten minutes while host3 is off. Returns the minute in which it is to be woken.
async fn minute_of_wake(backend: &mut PveBackend) -> Option<u64> {
    let policy = must_read(POLICY);
    let mut ledger = Ledger::default();
    ledger.ceph.hosts = policy.hosts().keys().cloned().collect();

    let began = backend.now();
    for _ in 0..20 {
        let seen = backend.observe(&[Question::CephStatus]).await;
        assert!(backend.now().since(seen.turn_began).as_secs() < 1, "the poll has waited");

        let now = seen.at.civil;
        for entry in detect::changes(Some(&policy), &ledger, &seen, now, &mut BTreeMap::new()) {
            if matches!(entry, Entry::CephRescueBegan { .. }) {
                return Some(seen.at.since(began).as_secs() / 60);
            }
            detect::apply(&mut ledger, now, &entry).unwrap();
        }
        backend.wait_until(backend.now().plus(POLL_INTERVAL)).await;
    }
    None
}

#[test]
fn each_state_lets_a_host_sleep_or_names_the_cause() {
    for (state, host, expected) in [
        ("healthy", "host3", "keeps on: host3 runs osd.5 and osd.4 of Ceph, and the flag noout"),
        ("noout-on-host3-only", "host3", "spares"),
        ("noout-on-host3-only", "host2", "`ceph osd set-group noout host2`"),
        ("noout-cleared-before-osds-are-up", "host3", "`ceph osd set-group noout host3`"),
        ("noout-cleared-before-osds-are-up", "host2", "wait until Ceph is healthy"),
        ("host3-asleep", "host2", "for now: Ceph needs mon.host2 on host2 while it lacks host3"),
        ("host3-awake-still-recovering", "host2", "for now: Ceph needs osd.3"),
        ("one-mds", "host3", "keeps on: Ceph is healthy, but cannot do without mds.host3"),
        ("size2-min2", "host3", "size 2 and min_size 2; give each pool a size above"),
        // Ceph refuses these OSDs only together, which PVE cannot ask.
        ("failure-domain-osd", "host3", "keeps on: Ceph may keep several copies on host3"),
    ] {
        let host = HostName::from(host);
        let verdict = match ceph_verdict(&must_read(POLICY), &observe(state, &host), &host).unwrap()
        {
            CephVerdict::Spares => "spares".to_owned(),
            CephVerdict::NeedsForNow(block) => format!("for now: {}", block.sentence),
            CephVerdict::KeepsOn(block) => {
                format!("keeps on: {}; {}", block.sentence, block.remedy)
            }
        };
        assert!(verdict.contains(expected), "{state}, {host}: {verdict}");
    }
}

#[test]
fn degraded_data_alone_is_no_recovery() {
    let host = HostName::from("host2");
    for (state, recovering) in [
        ("host3-awake-still-recovering", 32),
        ("noout-cleared-before-osds-are-up", 0),
        ("host3-asleep", 0),
    ] {
        assert_eq!(observe(state, &host).ceph(&host).unwrap().status.recovering_pgs, recovering);
    }
}

#[test]
fn only_the_states_that_stop_writes_wake_a_host() {
    for (state, minute, expected_requests) in [
        ("host3-asleep", None, 10),
        ("host3-asleep-and-one-disk-of-host2-dead", Some(2), 3),
        ("host3-asleep-and-host2-lost", Some(3), 4),
    ] {
        block_on_local(async {
            let (mut backend, requests) = backend(state, "off");
            assert_eq!(minute_of_wake(&mut backend).await, minute, "{state}");
            assert_eq!(requests.get(), expected_requests, "{state}");
        });
    }
}

#[test]
fn a_status_that_hangs_is_a_timeout_and_holds_up_no_poll() {
    let hangs = "script: [{ after: 0s, answers: { path: /ceph/status, times: 100, how: hang } }]";
    block_on_local(async {
        let cluster = cluster("off", hangs);
        let clock = cluster.clock.clone();
        let mut backend =
            PveBackend::new(cluster.transport(), cluster.waker(), clock, cluster.endpoints());
        assert_eq!(minute_of_wake(&mut backend).await, Some(3));
    });
}
