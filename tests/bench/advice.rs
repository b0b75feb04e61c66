//! How good the advice is, on homes that are drawn from a seed.
//!
//! Each home is advised on one month, and then lives another week of the same habits: once under
//! the advice, and once under a policy that is written from the true habits. Its owner has run the
//! test wakes, lets guests be shut down, and with irregular habits says where the proposed doors
//! are. The `houses` live four weeks under the proposal as it is.
//!
//! `SPOT_ADVICE_REGULAR`, `SPOT_ADVICE_IRREGULAR` and `SPOT_ADVICE_HOUSES` set how many of each
//! kind are played, `SPOT_ADVICE_FIRST` the lowest seed, and `SPOT_ADVICE_WEEKS` the weeks of a
//! house. The CPU time of the advice is measured for 30 guests, and for `SPOT_ADVICE_GUESTS`;
//! `SPOT_ADVICE_LARGE=0` leaves that out.
//!
//! Prints a line for each home to standard error, and ends standard output with one line of JSON.

#[path = "advice/homes.rs"]
mod homes;
#[path = "advice/houses.rs"]
mod houses;

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use homes::DrawnHome;
use houses::{House, HouseOutcome};
use jiff::Timestamp;
use serde_json::{Value, json};
use spot_advise::answers::{Answers, ChoiceKind, DoorAnswer, HostHours};
use spot_advise::doors::ProposedDoor;
use spot_advise::trial::{PlayedWeek, Trial, WARM_UP};
use spot_advise::{Home, Setting, WholeAdvice, reading};
use spot_model::Here;
use spot_policy::text::must_read;
use spot_policy::{Policy, Qnetd};
use spot_sim::World;
use spot_story::block_on_local;
use spot_story::play::ScenarioEvent;
use spot_testkit::sample::size;

const REGULAR_HOMES: u64 = 12;
const IRREGULAR_HOMES: u64 = 8;
const MORE_GUESTS: u64 = 300;
const HOUSES: u64 = 4;
const WEEKS_OF_A_HOUSE: u64 = 4;
/// When the advice is given; the week that is lived follows at once.
const NOW: &str = "2026-06-08T04:00:00Z";
const WEEK: Duration = Duration::from_hours(7 * 24);
/// A user whose guest is off tries again this often.
const TRIES_AGAIN: Duration = Duration::from_mins(5);
/// A user who waits for longer has waited for more than one boot of the slowest host.
const ONE_BOOT: Duration = Duration::from_mins(5);
/// A monitor that the doors are told to ignore, and a client that has mounted a share.
const MONITOR: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 168, 1, 5));
const MOUNTING_CLIENT: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 168, 1, 6));

/// What became of one home.
struct Outcome {
    regular: bool,
    old_pve: bool,
    /// In watt-hours a week.
    forecast: f64,
    saved: f64,
    hours_off: f64,
    best_hours_off: f64,
    hours_in_use: f64,
    hours_missed: f64,
    /// For each use of a guest with a door: how long its user waited.
    waits: Vec<Duration>,
    /// What a monitor and a mounted share at each door cost.
    hours_off_lost: f64,
}

fn main() {
    let setting = |variable: &str, usual: u64| size(variable, usual, usual);
    let first = setting("SPOT_ADVICE_FIRST", 1);
    let more_guests = setting("SPOT_ADVICE_GUESTS", MORE_GUESTS) as usize;
    let large = (setting("SPOT_ADVICE_LARGE", 1) > 0)
        .then(|| (cpu_seconds_of_advice(30), cpu_seconds_of_advice(more_guests)));

    let seeds = |regular: bool, count: u64| {
        (first..).filter(move |seed| DrawnHome::of(*seed).regular == regular).take(count as usize)
    };
    let homes = seeds(true, setting("SPOT_ADVICE_REGULAR", REGULAR_HOMES))
        .chain(seeds(false, setting("SPOT_ADVICE_IRREGULAR", IRREGULAR_HOMES)));
    let outcomes = on_all_cores(homes, |seed| block_on_local(lived(seed)));

    let weeks = setting("SPOT_ADVICE_WEEKS", WEEKS_OF_A_HOUSE) as u32;
    let houses = on_all_cores(first..first + setting("SPOT_ADVICE_HOUSES", HOUSES), |seed| {
        let outcome = block_on_local(House::of(seed).lived(weeks));
        let HouseOutcome { hours_off, best_hours_off, uses_cut_off, uses, guests_harmed, .. } =
            outcome;
        eprintln!(
            "house {seed}: off {hours_off:.0} h of {best_hours_off:.0}, {uses_cut_off} of {uses} \
             uses cut off, {} begun while off, {guests_harmed} guests harmed",
            outcome.uses_begun_while_off
        );
        outcome
    });

    let of = |is: fn(&Outcome) -> bool| {
        let selected: Vec<_> = outcomes.iter().filter(|outcome| is(outcome)).collect();
        summary(&selected)
    };
    let line = json!({
        "regular": of(|outcome| outcome.regular),
        "regular_on_pve_9": of(|outcome| outcome.regular && !outcome.old_pve),
        "regular_on_pve_8": of(|outcome| outcome.regular && outcome.old_pve),
        "irregular": of(|outcome| !outcome.regular),
        "doors": summary_of_doors(&outcomes),
        "houses": summary_of_houses(&houses),
        "cpu_seconds_for_30_guests": large.map(|(usual, _)| rounded(usual)),
        "more_guests": more_guests,
        "cpu_ratio_for_more_guests": large.map(|(usual, larger)| rounded(larger / usual)),
    });
    println!("{line}");
}

fn on_all_cores<T: Send>(
    seeds: impl Iterator<Item = u64>,
    outcome: impl Fn(u64) -> T + Sync,
) -> Vec<T> {
    let seeds: Vec<_> = seeds.collect();
    let next = AtomicUsize::new(0);
    let work = || {
        std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed))
            .map_while(|at| seeds.get(at).copied())
            .map(&outcome)
            .collect::<Vec<_>>()
    };

    std::thread::scope(|scope| {
        let threads = std::thread::available_parallelism().map_or(1, usize::from);
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        workers.into_iter().flat_map(|thread| thread.join().expect("no home panics")).collect()
    })
}

fn cpu_seconds_of_advice(guests: usize) -> f64 {
    let before = cpu_time();
    block_on_local(advised(&DrawnHome::large(guests)));
    (cpu_time() - before).as_secs_f64()
}

/// The CPU time of this thread.
fn cpu_time() -> Duration {
    let text = std::fs::read_to_string("/proc/thread-self/schedstat").expect("Linux has it");
    Duration::from_nanos(
        text.split(' ').next().and_then(|nanos| nanos.parse().ok()).expect("a number"),
    )
}

fn rounded(figure: f64) -> f64 {
    (figure * 10.0).round() / 10.0
}

fn now() -> Timestamp {
    NOW.parse().expect("an instant")
}

fn here(home: &DrawnHome) -> Here {
    if home.is_standalone() { Here::Outside } else { Here::Host("host1".into()) }
}

async fn read_home(world: World, here: Here) -> Home {
    let zone = world.zone().clone();
    let setting = Setting { here, doors: BTreeMap::new(), ledger: Default::default(), zone };
    let findings = reading::read_simulated(world, None, &|_| {}).await.expect("the hosts answer");
    assert_eq!(findings.gaps, [""; 0]);
    Home::new(findings, &[], setting).expect("a first policy")
}

/// The advice, and its forecast.
async fn advised(drawn: &DrawnHome) -> (WholeAdvice, PlayedWeek) {
    let home = read_home(drawn.world(now()), here(drawn)).await;
    let hours = home.sleepers().into_iter().map(|host| (host.clone(), HostHours::History));
    let mut answers = Answers { hours: hours.collect(), ..Answers::default() };
    let (_, unanswered) = WholeAdvice::proposing(&home, &answers).expect("a proposal");

    let stuck = unanswered.guests.iter().filter(|guest| guest.why.is_some());
    for guest in stuck.filter(|guest| guest.possible.contains(&ChoiceKind::Stop)) {
        answers.choices.insert(guest.vmid, ChoiceKind::Stop);
        if !drawn.regular
            && unanswered.needs.iter().any(|host| host.worth_a_door.contains(&guest.vmid))
        {
            let address = Some(Ipv4Addr::new(192, 168, 1, guest.vmid.0 as u8));
            answers
                .doors
                .insert(guest.vmid, Some(DoorAnswer { address, ports: vec!["445".into()] }));
        }
    }

    let (home, advice) = WholeAdvice::proposing(&home, &answers).expect("a proposal");
    let (trial, _) = Trial::of(&home, &advice).expect("a copy");
    (advice, trial.play(|_| {}).await)
}

/// Who calls at the doors.
#[derive(Clone, Copy, PartialEq)]
enum Callers {
    Users,
    UsersMonitorAndMount,
}

/// The week after the advice, on the home itself.
async fn live(
    drawn: &DrawnHome,
    mut policy: Policy,
    proposed: &[ProposedDoor],
    callers: Callers,
) -> PlayedWeek {
    policy.hosts.values_mut().for_each(|host| host.wake.proven = true);
    policy.quorum.qnetd = Some(Qnetd::Outside);
    let world = drawn.world(now() - WARM_UP);
    let here = here(drawn);

    let mut doors = BTreeMap::new();
    let mut events = Vec::new();
    for proposal in proposed {
        let mut door = proposal.door();
        door.ignored.clients.push(MONITOR.into());
        for used in world.uses_of(proposal.guest, now(), now() + WEEK) {
            let visits =
                std::iter::successors(Some(used.start.max(now())), |at| Some(*at + TRIES_AGAIN))
                    .take_while(|at| *at < used.end)
                    .map(|at| at.duration_since(world.now()).unsigned_abs())
                    .map(|after| (after, ScenarioEvent::Visit(proposal.name.clone())));
            events.extend(visits);
        }

        if callers != Callers::Users {
            for client in [MONITOR, MOUNTING_CLIENT] {
                events.push((
                    Duration::ZERO,
                    ScenarioEvent::Mount(proposal.name.clone(), door.caller(client)),
                ));
            }
        }
        doors.insert(proposal.name.clone(), door);
    }

    Trial { world, policy, here, doors, events }.play(|_| {}).await
}

/// For each use of a guest with a door, the time for which the guest was not there.
fn waits(drawn: &DrawnHome, doors: &[ProposedDoor], week: &PlayedWeek) -> Vec<Duration> {
    let world = drawn.world(now());
    let mut waits = Vec::new();
    for door in doors {
        for used in world.uses_of(door.guest, now(), now() + WEEK) {
            let wait = week
                .missed
                .iter()
                .filter(|gap| gap.guest == door.guest && used.contains(&gap.from))
                .map(|gap| gap.until.duration_since(gap.from).unsigned_abs())
                .sum();
            waits.push(wait);
        }
    }
    waits
}

async fn lived(seed: u64) -> Outcome {
    let drawn = DrawnHome::of(seed);
    let (WholeAdvice { policy, doors, .. }, forecast) = advised(&drawn).await;
    let week = live(&drawn, policy.clone(), &doors, Callers::Users).await;

    let hours_off = |week: &PlayedWeek| week.hosts.iter().map(|host| host.hours_off).sum::<f64>();
    let saved = |week: &PlayedWeek| {
        week.hosts.iter().map(|host| host.hours_off * drawn.watts(&host.name)).sum()
    };
    let best_hours_off = if drawn.regular {
        hours_off(&live(&drawn, must_read(&drawn.true_policy()), &[], Callers::Users).await)
    } else {
        0.0
    };
    let hours_off_lost = if doors.is_empty() {
        0.0
    } else {
        hours_off(&week)
            - hours_off(&live(&drawn, policy, &doors, Callers::UsersMonitorAndMount).await)
    };

    let missed =
        week.missed.iter().map(|gap| gap.until.duration_since(gap.from).as_secs_f64() / 3600.0);
    let outcome = Outcome {
        regular: drawn.regular,
        old_pve: drawn.old_pve,
        forecast: saved(&forecast),
        saved: saved(&week),
        hours_off: hours_off(&week),
        best_hours_off,
        hours_in_use: week.hours_in_use,
        hours_missed: missed.sum(),
        waits: waits(&drawn, &doors, &week),
        hours_off_lost,
    };

    let Outcome { forecast, saved, hours_off, hours_in_use, hours_missed, .. } = outcome;
    eprintln!(
        "home {seed} ({drawn}): off {hours_off:.0} h of {best_hours_off:.0}, saved {saved:.0} Wh of \
         {forecast:.0} forecast, missed {hours_missed:.1} h of {hours_in_use:.0} in use, {} doors, \
         longest wait {} s, {hours_off_lost:.1} h lost to monitors and mounts",
        doors.len(),
        outcome.waits.iter().max().map_or(0, Duration::as_secs)
    );
    outcome
}

fn summary(all: &[&Outcome]) -> Value {
    let sum = |of: fn(&Outcome) -> f64| all.iter().map(|outcome| of(outcome)).sum::<f64>();
    let count = |is: fn(&Outcome) -> bool| all.iter().filter(|outcome| is(outcome)).count();
    let percent = |part: f64, whole: f64| (whole > 0.0).then(|| rounded(part * 100.0 / whole));
    let in_use = sum(|outcome| outcome.hours_in_use);
    let best = sum(|outcome| outcome.best_hours_off);

    json!({
        "homes": all.len(),
        "homes_that_save": count(|outcome| outcome.saved > 0.0),
        "hours_off_percent_of_true_habits": percent(sum(|outcome| outcome.hours_off), best),
        "homes_below_80_percent": count(|outcome| outcome.hours_off < 0.8 * outcome.best_hours_off),
        "on_percent_of_use": percent(in_use - sum(|outcome| outcome.hours_missed), in_use),
        "homes_below_99_percent": count(|outcome| outcome.hours_missed > 0.01 * outcome.hours_in_use),
        "forecasts_off_by_more_than_15_percent": count(|outcome| (outcome.forecast - outcome.saved).abs() > 0.15 * outcome.saved),
    })
}

fn summary_of_doors(all: &[Outcome]) -> Value {
    let mut waits: Vec<_> = all.iter().flat_map(|home| &home.waits).collect();
    let uses = waits.len();
    waits.retain(|wait| !wait.is_zero());
    waits.sort();

    json!({
        "uses": uses,
        "uses_that_waited": waits.len(),
        "median_wait_seconds": waits.get(waits.len() / 2).map(|wait| wait.as_secs()),
        "longest_wait_seconds": waits.last().map(|wait| wait.as_secs()),
        "uses_not_served_after_one_boot": waits.iter().filter(|wait| ***wait > ONE_BOOT).count(),
        "hours_off_lost_to_monitors_and_mounts": rounded(all.iter().map(|outcome| outcome.hours_off_lost).sum()),
    })
}

fn summary_of_houses(all: &[HouseOutcome]) -> Value {
    let best: f64 = all.iter().map(|house| house.best_hours_off).sum();
    let hours_off: f64 = all.iter().map(|house| house.hours_off).sum();
    json!({
        "houses": all.len(),
        "uses": all.iter().map(|house| house.uses).sum::<usize>(),
        "uses_cut_off": all.iter().map(|house| house.uses_cut_off).sum::<usize>(),
        "uses_begun_while_off": all.iter().map(|house| house.uses_begun_while_off).sum::<usize>(),
        "guests_stranded_or_without_a_needed_one": all.iter().map(|house| house.guests_harmed).sum::<usize>(),
        "hours_off_percent_of_true_habits": (best > 0.0).then(|| rounded(hours_off * 100.0 / best)),
        "requests_of_a_quiet_turn": all.iter().map(|house| house.requests_of_a_quiet_turn).max(),
    })
}
