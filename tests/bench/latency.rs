//! How long an owner waits, and how much of it `spot` causes: a morning in the reference home on
//! the simulated clock, with reports that take 8 s as on real hosts.
//!
//! The physical part of a wait cannot be shortened: copying guests, PVE's own delay until a guest
//! shows up on its new host, and the report that must be newer than the last migration. Prints one
//! line of JSON at the end: for each wait its seconds, its physical part and their ratio, and the
//! cost of the first plan after the first start.

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use spot_backend::{Call, Clock};
use spot_model::request::{Request, RequestResult};
use spot_policy::text::{PolicyFile, render};
use spot_service::Submission;
use spot_sim::LeapClock;
use spot_story::play::{CompletedTurn, Hooks, Simulation};
use spot_story::{LogLine, Story, block_on_local, no_bundles, record_beside};

/// How long the report of one host takes.
const REPORT: f64 = 8.0;

/// host2 has a window from 8 to 10. host3 is switched on manually and has no guests when it is
/// released. The second time, a stopped guest that the token cannot see blocks it, until the owner
/// grants the right.
const MORNING: &str = r#"
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100, 109] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * *", for: 2h }] }
begins: Mon 07:30
events:
  - { at: "Mon 11:00", up: host3, for: 3h, by: anna }
  - { at: "Mon 12:00", release: host3, by: anna }
  - { at: "Mon 13:00", up: host3, for: 3h, by: anna }
  - { at: "Mon 13:30", create_guest: { vmid: 109, kind: vm, name: secret, host: host3, state: stopped, hidden: true, disks: [{ storage: nas }] } }
  - { at: "Mon 14:00", release: host3, by: anna }
  - { at: "Mon 14:07:13", show: 109 }
ends: Mon 14:30
expect: []
"#;
const RELEASED: f64 = 4.5 * 3600.0;
const SHOWN: f64 = 6.0 * 3600.0 + 37.0 * 60.0 + 13.0;

/// Records the requests to the cluster and their times.
#[derive(Default)]
struct Recorder {
    clock: OnceCell<LeapClock>,
    asked: RefCell<Vec<(f64, Request)>>,
    calls: Cell<usize>,
    /// When the first complete plan was ready, and the number of API calls until then.
    planned: Cell<Option<(f64, usize)>>,
}

impl Recorder {
    fn now(&self) -> f64 {
        self.clock.get().map_or(0.0, |clock| clock.now().monotonic.as_secs_f64())
    }

    /// The first such request from `since` on.
    fn first(&self, since: f64, wanted: impl Fn(&Request) -> bool) -> f64 {
        self.asked
            .borrow()
            .iter()
            .find(|(at, request)| *at >= since && wanted(request))
            .map_or(f64::NAN, |(at, _)| *at)
    }
}

impl Hooks for Recorder {
    fn before_call(&self, _call: &Call) {
        self.calls.set(self.calls.get() + 1);
    }

    async fn on_request(
        &self,
        request: &Request,
        asked: impl Future<Output = RequestResult>,
    ) -> RequestResult {
        self.asked.borrow_mut().push((self.now(), request.clone()));
        asked.await
    }

    fn before_turn(&self, simulation: &Simulation, _submissions: &[Submission]) {
        let _known = self.clock.set(simulation.clock.clone());
    }

    fn after_turn(
        &self,
        _simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        // A plan that needs more data causes another turn at once.
        let rests = turn.report.revisit.monotonic.as_secs_f64() > self.now();
        if self.planned.get().is_none() && rests {
            self.planned.set(Some((self.now(), self.calls.get())));
        }
        lasts
    }
}

fn main() {
    let file = PolicyFile { name: "latency".into(), text: MORNING.into() };
    let reading = Story::read(&file, &no_bundles);
    let story = reading.story.unwrap_or_else(|| panic!("{}", render(&reading.faults, &[file])));

    let recorder = Rc::new(Recorder::default());
    let (record, _) = block_on_local(record_beside(&story, &recorder));
    if std::env::var_os("SPOT_LATENCY_LOG").is_some() {
        for line in &record.lines {
            eprintln!("{:9.2}  {:8} {}", line.at.as_secs_f64(), line.who, line.what);
        }
        for (at, request) in recorder.asked.borrow().iter() {
            eprintln!("{at:9.2}  {request}");
        }
    }

    let happened = |who: &str, what: &str, since: f64| {
        record
            .lines
            .iter()
            .filter(|line| {
                line.entry.is_none() && line.at.as_secs_f64() >= since && line.who == who
            })
            .find(|line| line.what.contains(what))
            .map_or(f64::NAN, |line| line.at.as_secs_f64())
    };
    let off = |host: &str, since: f64| {
        recorder.first(
            since,
            |request| matches!(request, Request::PowerOff { host: target } if *target == host.into()),
        )
    };

    let ready = happened("host2", "its API answers", 0.0);
    let moves = recorder.first(ready, |request| matches!(request, Request::Migrate { .. }));
    let closes = 2.5 * 3600.0;
    let host2_off = off("host2", closes);

    let gone = |line: &&LogLine| {
        let at = line.at.as_secs_f64();
        line.entry.is_none() && (closes..host2_off).contains(&at) && line.what.starts_with("moved ")
    };
    // `moved host2 → host1 (live, 39.2 s)`
    let copied = |line: &LogLine| {
        let seconds = line.what.rsplit(", ").next().and_then(|rest| rest.strip_suffix(" s)"));
        let at = line.at.as_secs_f64();
        (at - seconds.and_then(|text| text.parse().ok()).unwrap_or(0.0), at)
    };
    let mut copies: Vec<(f64, f64)> = record.lines.iter().filter(gone).map(copied).collect();
    copies.sort_by(|copy, other| copy.0.total_cmp(&other.0));
    let last_gone = copies.iter().map(|copy| copy.1).fold(closes, f64::max);
    let covered = |(sum, until): (f64, f64), (from, to): &(f64, f64)| {
        (sum + (to - from.max(until)).max(0.0), until.max(*to))
    };
    let (copying, _) = copies.iter().fold((0.0, closes), covered);

    let rounded = |figure: f64| (figure * 100.0).round() / 100.0;
    let wait = |name: &str, seconds: f64, physical: f64| {
        let ratio = if physical > 0.0 { Some(rounded(seconds / physical)) } else { None };
        (
            name.to_owned(),
            serde_json::json!({
                "seconds": rounded(seconds), "physical": rounded(physical), "ratio": ratio,
            }),
        )
    };
    let waits: serde_json::Map<String, serde_json::Value> = [
        wait("api_ready_to_first_move", moves - ready, 0.0),
        wait("window_end_to_power_off", host2_off - closes, copying + REPORT),
        wait("last_guest_gone_to_power_off", host2_off - last_gone, REPORT),
        wait("released_to_power_off", off("host3", RELEASED) - RELEASED, REPORT),
        wait("refusal_resolved_to_power_off", off("host3", SHOWN) - SHOWN, REPORT),
    ]
    .into_iter()
    .collect();

    let (planned, first_calls) = recorder.planned.get().unwrap_or((f64::NAN, 0));
    println!(
        "{}",
        serde_json::json!({
            "bench": "latency",
            "waits": waits,
            "first_plan": { "seconds": rounded(planned), "requests": first_calls },
            "requests": recorder.calls.get(),
        })
    );
}
