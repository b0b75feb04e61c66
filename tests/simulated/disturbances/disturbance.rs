//! The harmless disturbances, and the moments at which they come.

use std::time::Duration;

use fastrand::Rng;
use serde_json::json;
use spot_model::{HostName, Vmid};
use spot_sim::guests::GuestRunState;

use crate::home::Home;
use crate::life::{Event, Period, Use, within};
use crate::phase::Phase;
use crate::run::Run;

/// A disturbance that is aimed at a decision point begins this long after it at the latest.
const JUST_AFTER: Duration = Duration::from_secs(15);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    NetworkBreak,
    ApiAway,
    Restart,
    Reload,
    Snapshot,
}

impl Kind {
    pub const ALL: [Kind; 5] =
        [Kind::NetworkBreak, Kind::ApiAway, Kind::Restart, Kind::Reload, Kind::Snapshot];

    fn lasts(self) -> Duration {
        Duration::from_secs(match self {
            Kind::NetworkBreak | Kind::Snapshot => 60,
            Kind::ApiAway => 120,
            Kind::Restart => 10,
            Kind::Reload => 1,
        })
    }

    /// Whether a warning with this code is about the disturbance itself.
    pub fn explains(self, code: &str) -> bool {
        match self {
            Kind::NetworkBreak => code == "host_lost",
            Kind::ApiAway => code == "unseen",
            Kind::Restart | Kind::Reload | Kind::Snapshot => false,
        }
    }
}

pub struct Disturbance {
    pub kind: Kind,
    pub period: Period,
    pub events: Vec<Event>,
}

impl Disturbance {
    /// A disturbance in this phase of the `undisturbed` run.
    pub fn place(kind: Kind, phase: Phase, home: &Home, undisturbed: &Run, rng: &mut Rng) -> Self {
        let (host, period) =
            rng.choice(phase.periods(home, undisturbed)).expect("the day has this phase");
        let start = moment_in(period, kind.lasts(), home, undisturbed, rng);

        let period = start..start + kind.lasts();
        let length = format!("{}s", kind.lasts().as_secs());
        let events = match kind {
            Kind::NetworkBreak => network_break(&period, &length, rng),
            Kind::ApiAway => {
                let choices = [vec![host.as_str()], vec!["host1"], vec!["host1", "host2", "host3"]];
                choices[rng.usize(..choices.len())]
                    .iter()
                    .map(|host| (start, json!({ "api_down": { "host": host, "for": length } })))
                    .collect()
            }
            Kind::Restart => vec![(start, json!({ "service_down": length }))],
            Kind::Reload => vec![(start, json!({ "policy": {} }))],
            Kind::Snapshot => {
                let guest = running_guest(&host, start, undisturbed, rng);
                vec![(start, json!({ "snapshot": { "guest": guest, "for": length } }))]
            }
        };
        Disturbance { kind, period, events }
    }
}

/// A moment for a disturbance in `period`. Two of three are at a decision point, where races are, or
/// up to `lead` before it.
pub fn moment_in(
    period: Period,
    lead: Duration,
    home: &Home,
    run: &Run,
    rng: &mut Rng,
) -> Duration {
    if rng.u8(..3) == 0 {
        return within(period, rng);
    }

    let point = rng.choice(decision_points(&period, home, run)).expect("a period has two ends");
    within(point - lead..(point + JUST_AFTER).min(period.end), rng)
}

/// The ends of `period`, and the moments in it at which `spot` or a person did something.
fn decision_points(period: &Period, home: &Home, run: &Run) -> Vec<Duration> {
    let of_spot = run.recording.requests.iter().map(|(at, _)| *at);
    let of_people = home.uses.iter().flat_map(Use::events).map(|(at, _)| at);
    let mut points: Vec<_> = of_spot.chain(of_people).filter(|at| period.contains(at)).collect();
    points.dedup();
    points.extend([period.start, period.end]);
    points
}

/// A switch restarts. It carries either only corosync, or also the API and the wake-up packets.
fn network_break(period: &Period, length: &str, rng: &mut Rng) -> Vec<Event> {
    let mut events = vec![
        (period.start, json!({ "partition": [["host1"], ["host2"], ["host3"]] })),
        (period.end, json!({ "heal": true })),
    ];
    if rng.bool() {
        return events;
    }

    for host in ["host2", "host3"] {
        let lose = |packets: u32| json!({ "lose_packets": { "host": host, "packets": packets } });
        events.extend([
            (period.start, json!({ "api_hang": { "host": host, "for": length } })),
            (period.start, lose(u32::MAX)),
            (period.end, lose(0)),
        ]);
    }
    events
}

/// A guest that runs on `host`, or on another host if there is none.
fn running_guest(host: &HostName, at: Duration, run: &Run, rng: &mut Rng) -> Vmid {
    let (here, elsewhere): (Vec<_>, Vec<_>) = run
        .state_at(at)
        .guests
        .iter()
        .filter(|guest| guest.run == GuestRunState::Running)
        .partition(|guest| guest.host == *host);
    rng.choice(here).or_else(|| rng.choice(elsewhere)).expect("host1 runs guests").vmid
}
