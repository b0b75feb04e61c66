//! Tests every pair of one fault and one command at chosen decision points of a short day, and
//! checks all safety rules after every turn. One day has uneven votes and two windows. One is on a
//! stock cluster, where the vote passes to another host and back. The third is that of a host in no
//! cluster. The change of the voter is also disturbed at all of its points ([`handover`]).
//!
//! Storms choose randomly; this test is complete for its points, so it finds a pair that breaks a
//! rule only at the worst of them. The cost grows with the square of their number, so ten are
//! spread evenly over the three days, unless `--points` asks for more. Decision points are the
//! turns of the undisturbed day in which a request was sent, the voters changed, or a host came up,
//! became ready or left. Equal states are continued only once. A fault without an effect (a crash
//! of a host that is off) is skipped.
//!
//! Prints one line of JSON for each home: `{home, points, faults, commands, states, merged, turns,
//! seconds, broken}`, and `{handover_points, days, broken}` for the change of the voter.

mod day;
mod handover;
mod homes;

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Condvar, Mutex};
use std::time::{Duration, Instant};

use day::{Day, State};
use homes::{Home, REFERENCE, SINGLE, STOCK};
use libtest_mimic::{Arguments, Failed, Trial};
use serde_json::json;
use spot_service::Command;
use spot_sim::Scripted;
use spot_sim::script::When;
use spot_testkit::sample;

/// The most decision points of all days together; `SPOT_EXHAUSTIVE_POINTS` overrides it.
const POINTS: u64 = 10;
/// Turns before this time are skipped, because the first observation is not a decision.
const DAWN: Duration = Duration::from_secs(5 * 60);
/// Decisions within this time count as one point.
const APART: Duration = Duration::from_secs(15);

/// A state on its way to the next point.
#[derive(Clone)]
struct Path {
    state: State,
    /// The point that it has reached.
    point: usize,
    fault: Option<(usize, usize)>,
    command: Option<(usize, usize)>,
}

#[derive(Default)]
struct Found {
    states: BTreeSet<(usize, u64, u64)>,
    merged: usize,
    turns: usize,
    broken: Vec<String>,
}

#[derive(Default)]
struct Search {
    open: Vec<Path>,
    at_work: usize,
    found: Found,
}

fn main() {
    let arguments = Arguments::from_args();
    let points = sample::size("SPOT_EXHAUSTIVE_POINTS", 1, POINTS);

    let trial = |(home, most): (Home, u64)| {
        let name = format!("{}: no pair of a fault and a command breaks a promise", home.name);
        Trial::test(name, move || search(&home, most.max(1))).with_ignored_flag(most == 0)
    };
    let homes = [(STOCK, points.div_ceil(3)), (REFERENCE, points / 3), (SINGLE, (points + 1) / 3)];
    let mut trials: Vec<Trial> = homes.into_iter().map(trial).collect();
    trials.push(Trial::test("the voter changes whatever happens at any moment", handovers));

    let trials = sample::of(&arguments, trials, |_, name| !name.starts_with("the voter"));
    libtest_mimic::run(&arguments, trials).exit();
}

fn handovers() -> Result<(), Failed> {
    let undisturbed = STOCK.day().live(STOCK.morning(), None, STOCK.lasts);
    let points = points(&undisturbed.decisive, usize::MAX);
    let (days, broken) = handover::disturb(&points);

    println!(
        "{}",
        json!({ "handover_points": points.len(), "days": days, "broken": broken.len() })
    );
    if broken.is_empty() { Ok(()) } else { Err(broken.join("\n").into()) }
}

fn search(home: &Home, most: u64) -> Result<(), Failed> {
    #[expect(clippy::disallowed_methods, reason = "it measures how long the search really takes")]
    let began = Instant::now();

    let day = home.day();
    let morning = home.morning();
    let undisturbed = day.live(morning.clone(), None, home.lasts);
    let points = points(&undisturbed.decisive, usize::try_from(most)?);
    let dawn = day.live(morning, None, points[0]);

    let path = Path { state: dawn.state, point: 0, fault: None, command: None };
    let search = Mutex::new(Search { open: vec![path], ..Search::default() });
    let changed = Condvar::new();
    let searchers = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        for _ in 0..searchers {
            scope.spawn(|| walk(home, &day, &points, &search, &changed));
        }
    });

    let Found { states, merged, turns, broken } = search.into_inner().expect("not poisoned").found;
    println!(
        "{}",
        json!({
            "home": home.name,
            "points": points.len(),
            "faults": (home.faults)().len(),
            "commands": (home.commands)().len(),
            "states": states.len(),
            "merged": merged,
            "turns": turns,
            "seconds": began.elapsed().as_secs(),
            "broken": broken.len(),
        })
    );
    if broken.is_empty() { Ok(()) } else { Err(broken.join("\n").into()) }
}

/// The decision points, evenly reduced to at most `most`.
fn points(decisive: &[Duration], most: usize) -> Vec<Duration> {
    let mut all: Vec<Duration> = Vec::new();
    for at in decisive.iter().filter(|at| **at >= DAWN) {
        if all.last().is_none_or(|last| *at >= *last + APART) {
            all.push(*at);
        }
    }

    let count = all.len().min(most);
    (0..count).map(|place| all[place * all.len() / count]).collect()
}

/// Processes open paths until none are left and no thread can add more.
fn walk(home: &Home, day: &Day, points: &[Duration], search: &Mutex<Search>, changed: &Condvar) {
    let lock = || search.lock().expect("not poisoned");
    loop {
        let path = {
            let mut search = lock();
            loop {
                if let Some(path) = search.open.pop() {
                    search.at_work += 1;
                    break path;
                }
                if search.at_work == 0 {
                    return;
                }
                search = changed.wait(search).expect("not poisoned");
            }
        };

        for (path, command) in branches(home, &path) {
            follow(home, day, points, path, command.as_ref(), search);
            changed.notify_all();
        }

        lock().at_work -= 1;
        changed.notify_all();
    }
}

/// Every combination at this point: nothing, a fault, a command, or both.
fn branches(home: &Home, path: &Path) -> Vec<(Path, Option<Command>)> {
    let mut worlds = vec![path.clone()];
    if path.fault.is_none() {
        let before = path.state.world.state();
        for (number, (event, repair)) in (home.faults)().into_iter().enumerate() {
            let mut struck = path.clone();
            let now = struck.state.world.now();
            let line = |at, event| Scripted { when: When::At(at), event };
            struck.state.world.add_script(vec![line(now, event)]);
            struck.state.world.advance_to(now);
            if struck.state.world.state() == before {
                continue;
            }

            let repair = repair.map(|(after, event)| line(now + after, event));
            struck.state.world.add_script(repair.into_iter().collect());
            struck.fault = Some((number, path.point));
            worlds.push(struck);
        }
    }

    let mut all: Vec<(Path, Option<Command>)> =
        worlds.iter().map(|world| (world.clone(), None)).collect();
    if path.command.is_none() {
        for world in worlds {
            all.extend((home.commands)().into_iter().enumerate().map(|(number, ask)| {
                let command = Some((number, path.point));
                (Path { command, ..world.clone() }, Some(ask))
            }));
        }
    }
    all
}

/// Continues to the next point, or to the end of the day.
fn follow(
    home: &Home,
    day: &Day,
    points: &[Duration],
    path: Path,
    command: Option<&Command>,
    search: &Mutex<Search>,
) {
    let last = path.point + 1 == points.len();
    let next = path.point + 1;
    // A command at the last point is sent before the calm phase begins.
    let until = if last { path.state.at } else { points[next] };
    let lived = day.live(path.state.clone(), command, until);
    let mut path = Path { state: lived.state, point: next, ..path };

    let (high, low) = fingerprint(&path.state, path.fault.is_some(), path.command.is_some());
    let fresh = {
        let mut search = search.lock().expect("not poisoned");
        search.found.turns += lived.turns;
        let fresh = search.found.states.insert((next, high, low));
        search.found.merged += usize::from(!fresh);
        fresh
    };

    let mut broken = lived.broken;
    if fresh && last && broken.is_empty() {
        let calm = day.calm(path.state.clone());
        search.lock().expect("not poisoned").found.turns += calm.turns;
        path.state = calm.state;
        broken = calm.broken;
    }

    let mut search = search.lock().expect("not poisoned");
    if !broken.is_empty() {
        let told = describe(home, &path, points);
        search.found.broken.push(format!("{told}: {}", broken.join("; ")));
    } else if fresh && !last {
        search.open.push(path);
    }
}

/// A hash of a state: equal hashes mean the same future.
fn fingerprint(state: &State, struck: bool, asked: bool) -> (u64, u64) {
    let mut ledger = state.ledger.clone();
    // Leaves out pure counters and the savings.
    if ledger.operations.is_empty() {
        ledger.last_operation = 0;
        ledger.last_request = 0;
    }
    ledger
        .hosts
        .values_mut()
        .for_each(|record| record.off_times = spot_planner::ledger::OffTimes::default());

    let ledger = serde_json::to_string(&ledger).expect("a ledger is always JSON");
    let text = (state.world.state(), ledger, struck, asked);
    let half = |salt: u8| {
        let mut hasher = DefaultHasher::new();
        (salt, &text).hash(&mut hasher);
        hasher.finish()
    };
    (half(0), half(1))
}

/// The fault and the command of a path, as lines of a script.
fn describe(home: &Home, path: &Path, points: &[Duration]) -> String {
    let fault = path.fault.map(|(number, point)| {
        let (event, _) = (home.faults)().swap_remove(number);
        Scripted::after(points[point], event).to_string()
    });
    let command = path.command.map(|(number, point)| {
        let ask = (home.commands)().swap_remove(number);
        json!({ "after": format!("{}s", points[point].as_secs()), "ask": ask }).to_string()
    });
    fault.into_iter().chain(command).collect::<Vec<_>>().join(" and ")
}
