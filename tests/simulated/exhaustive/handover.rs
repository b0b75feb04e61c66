//! The change of the voter on a stock cluster, disturbed at each of its decision points: either
//! host crashes, a host does not wake, or `spot` is killed.
//!
//! Beside the safety rules, only a crash may cost the quorum, and the vote must be back with the
//! cheaper host in the end.

use std::time::Duration;

use spot_model::HostName;
use spot_sim::script::When;
use spot_sim::{Event, Phase, Scripted};

use crate::day::{Day, State};
use crate::homes::STOCK;

/// The owner restarts a crashed host after this time.
const CRASHED_FOR: Duration = Duration::from_mins(4);
/// `spot` is away for longer than a handover takes.
const KILLED_FOR: Duration = Duration::from_mins(10);
/// A host does not wake for longer than `spot` waits for it.
const DEAF_FOR: Duration = Duration::from_mins(20);

#[derive(Clone, Copy, Debug)]
enum Trouble {
    Crashes(&'static str),
    DoesNotWake(&'static str),
    SpotIsKilled,
}

const TROUBLES: [Trouble; 5] = [
    Trouble::Crashes("host2"),
    Trouble::Crashes("host3"),
    Trouble::DoesNotWake("host2"),
    Trouble::DoesNotWake("host3"),
    Trouble::SpotIsKilled,
];

/// How many disturbed days were played, and what went wrong in them.
pub fn disturb(points: &[Duration]) -> (usize, Vec<String>) {
    let day = STOCK.day();
    let mut days = 0;
    let mut broken = Vec::new();
    for at in points {
        let before = day.live(STOCK.morning(), None, *at).state;
        for trouble in TROUBLES {
            let Some(state) = trouble.strike(before.clone()) else { continue };
            days += 1;
            let faults = trouble.outcome(&day, state);
            broken.extend(faults.iter().map(|fault| format!("{trouble:?} after {at:?}: {fault}")));
        }
    }
    (days, broken)
}

impl Trouble {
    /// The state with this trouble; `None` if it would change nothing now.
    fn strike(self, mut state: State) -> Option<State> {
        let now = state.world.now();
        let line = |at, event| Scripted { when: When::At(at), event };
        let script = match self {
            Trouble::Crashes(host) if phase(&state, host) != Phase::Off => {
                // A host that boots or shuts down loses its power instead.
                let up = phase(&state, host) == Phase::Up;
                let crash = if up { Event::Crash(host.into()) } else { Event::Cut(host.into()) };
                vec![line(now, crash), line(now + CRASHED_FOR, Event::SwitchOn(host.into()))]
            }
            Trouble::DoesNotWake(host) if phase(&state, host) != Phase::Up => {
                // Its next wake may be hours away.
                let lose = |packets| Event::LosePackets { host: host.into(), packets };
                let repaired = state.world.start() + STOCK.lasts.max(state.at + DEAF_FOR);
                vec![line(now, lose(u32::MAX)), line(repaired, lose(0))]
            }
            Trouble::Crashes(_) | Trouble::DoesNotWake(_) => return None,
            Trouble::SpotIsKilled => {
                state.at += KILLED_FOR;
                Vec::new()
            }
        };

        state.world.add_script(script);
        state.world.advance_to(state.world.start() + state.at);
        Some(state)
    }

    /// Plays the rest of the day, and returns what went wrong.
    fn outcome(self, day: &Day, state: State) -> Vec<String> {
        let lived = day.live(state, None, STOCK.lasts);
        let lived = if lived.broken.is_empty() { day.calm(lived.state) } else { lived };
        let state = lived.state;

        let mut faults = lived.broken;
        let without = state.world.without_quorum();
        if !matches!(self, Trouble::Crashes(_)) && !without.is_zero() {
            faults.push(format!("the cluster had no quorum for {without:?}"));
        }
        let end = (phase(&state, "host2"), phase(&state, "host3"));
        if end != (Phase::Up, Phase::Off) {
            faults.push(format!("host2 and host3 end as {end:?}"));
        }
        faults
    }
}

fn phase(state: &State, host: &str) -> Phase {
    state.world.host(&HostName::from(host)).expect("a host of the home").phase
}
