//! The `rrddata` of a real PVE 9.3 for a host and a container under a known load. The client must
//! find that load in it, and the simulated cluster must leave out the same values.

use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::{Value, json};
use spot_backend::{Backend, Call, Reply, Transport, TransportError};
use spot_model::{Answer, Question, Vmid};
use spot_planner::facts::usage::idle_level;
use spot_pve::PveBackend;
use spot_sim::{ApiRequest, World, answer};
use spot_story::block_on_local;
use spot_story::play::Simulation;

use super::{recording, text};

const WORLD: &str = "
hosts: [{ name: pve1, version: 9.3.1 }]
guests:
  - { vmid: 100, kind: ct, host: pve1 }
  - { vmid: 101, kind: ct, host: pve1, state: stopped }
  - { vmid: 999, kind: ct, host: pve1 }
tokens: [{ id: 'root@pam!full', secret: s }]
";

/// The recorded exchanges whose path ends like this, for averages in this time frame.
fn exchanges(path: &str, timeframe: &str) -> Vec<Value> {
    let recording = recording("9.3.1", "rrddata").expect("it is recorded");
    let is_wanted = |exchange: &&Value| {
        let request = &exchange["request"];
        text(request, "path").ends_with(path)
            && request["query"] == json!({ "timeframe": timeframe, "cf": "AVERAGE" })
    };
    recording["exchanges"].as_array().unwrap().iter().filter(is_wanted).cloned().collect()
}

/// Answers `rrddata` from the recording, and everything else from the simulated cluster.
#[derive(Clone)]
struct RecordedHistory<T>(T);

#[spot_backend::async_trait(?Send)]
impl<T: Transport> Transport for RecordedHistory<T> {
    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        if !call.path.ends_with("rrddata") {
            return self.0.send(call).await;
        }

        // The recorded month was cut to three days, so it serves as a week too.
        let is_hour = call.params.iter().any(|(_, value)| value == "hour");
        let found = exchanges(&call.path, if is_hour { "hour" } else { "month" });
        let without_file = || exchanges("999/rrddata", "hour").remove(0);
        let exchange = found.into_iter().next().unwrap_or_else(without_file);

        Ok(Reply {
            status: exchange["status"].as_u64().unwrap().try_into().unwrap(),
            reason: text(&exchange, "reason").to_owned(),
            date: None,
            body: exchange["body"].to_string().into_bytes(),
        })
    }
}

fn ask(question: &Question) -> Answer {
    block_on_local(async {
        let cluster = Simulation::new(World::read(WORLD).unwrap(), None);
        let transport = RecordedHistory(cluster.transport());
        let mut backend =
            PveBackend::new(transport, cluster.waker(), cluster.clock.clone(), cluster.endpoints());

        backend.observe(&[]).await;
        let seen =
            backend.observe_once(std::slice::from_ref(question), Duration::from_secs(30)).await;
        seen.answers[question].answer.clone().unwrap()
    })
}

#[test]
fn only_what_the_host_itself_has_sent_is_left_without_its_guests() {
    let Answer::HostTraffic(traffic) = ask(&Question::HostTraffic("pve1".into())) else { panic!() };

    let busy = traffic.minutes.iter().filter(|minute| minute.bytes_per_second > 1_000);
    let busy: Vec<_> =
        busy.map(|minute| (minute.until.as_second(), minute.bytes_per_second / 100_000)).collect();
    assert_eq!(busy, [(1_799_461_800, 9), (1_799_461_860, 9), (1_799_461_920, 9)]);
}

#[test]
fn the_idle_level_of_the_container_is_found_between_its_uses_and_breaks() {
    let Answer::GuestHistory(history) = ask(&Question::GuestHistory(Vmid(100))) else { panic!() };

    let summary = idle_level::summary(&history.steps).filter(|summary| summary.has_whole_day);
    let level = summary.expect("it has run for a whole day").level;
    let rounded = [level.cpu * 100.0, level.sent_per_second / 1e3, level.received_per_second / 1e3];
    assert_eq!((history.cores, rounded.map(f64::round)), (Some(1), [1.0; 3]));
}

#[test]
fn a_guest_without_a_file_has_an_empty_history() {
    assert_eq!(ask(&Question::GuestHistory(Vmid(999))), Answer::GuestHistory(Default::default()));
}

#[test]
fn the_simulated_rows_have_the_values_of_the_recorded_ones() {
    let read_names = |row: &Value| -> BTreeSet<String> {
        let read = ["time", "maxcpu", "cpu", "mem", "netin", "netout", "diskread", "diskwrite"];
        read.into_iter().filter(|name| row[name].is_number()).map(str::to_owned).collect()
    };
    let mut world = World::read(WORLD).unwrap();
    world.advance_to(world.now() + Duration::from_secs(630));

    let [running, stopped, ..] = &exchanges("100/rrddata", "hour")[..] else { panic!() };
    let host = &exchanges("pve1/rrddata", "hour")[0];
    for (path, recorded) in [("/lxc/100", running), ("/lxc/101", stopped), ("", host)] {
        let request = ApiRequest {
            method: "GET".into(),
            path: format!("/nodes/pve1{path}/rrddata"),
            query: vec![("timeframe".into(), "hour".into())],
            form: Vec::new(),
            authorization: Some("PVEAPIToken=root@pam!full=s".into()),
        };
        let body: Value =
            serde_json::from_slice(&answer(&mut world, &"pve1".into(), &request).body).unwrap();

        let newest = |body: &Value| read_names(body["data"].as_array().unwrap().last().unwrap());
        assert_eq!(newest(&body), newest(&recorded["body"]), "{path}");
    }
}
