//! How good the advice is, on homes that are drawn from a seed.
//!
//! Each home is advised on one month, and then lives another week of the same habits: once under
//! the advice, and once under a policy that is written from the true habits. Its owner has run the
//! test wakes, and lets guests be shut down. `SPOT_ADVICE_HOMES` sets the number of homes.
//!
//! Prints a line for each home to standard error, and ends standard output with one line of JSON.

#[path = "advice/homes.rs"]
mod homes;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use homes::DrawnHome;
use jiff::Timestamp;
use serde_json::{Value, json};
use spot::advise::choices::{self, ChoiceKind};
use spot::advise::savings::Tariff;
use spot::advise::trial::{PlayedWeek, Trial, WARM_UP};
use spot::advise::{Home, Setting, needs, proposal, reading, votes};
use spot::story::block_on_local;
use spot_model::Here;
use spot_policy::text::must_read;
use spot_policy::{Policy, Qnetd};

const HOMES: u64 = 100;
/// When the advice is given; the week that is lived follows at once.
const NOW: &str = "2026-06-08T04:00:00Z";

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
}

fn main() {
    let count = spot_testkit::sample::size("SPOT_ADVICE_HOMES", HOMES, HOMES);
    let before = cpu_time();
    block_on_local(advised(&DrawnHome::large()));
    let large = cpu_time() - before;
    eprintln!("three hosts and 30 guests: {large:.1?} of CPU time");
    let next = AtomicU64::new(1);
    let work = || {
        let seeds = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        Vec::from_iter(
            seeds.take_while(|seed| *seed <= count).map(|seed| block_on_local(lived(seed))),
        )
    };
    let outcomes: Vec<Outcome> = std::thread::scope(|scope| {
        let threads = std::thread::available_parallelism().map_or(1, usize::from);
        let all = Vec::from_iter((0..threads).map(|_| scope.spawn(work)));
        all.into_iter().flat_map(|thread| thread.join().expect("no home panics")).collect()
    });
    let of =
        |is: fn(&Outcome) -> bool| summary(&Vec::from_iter(outcomes.iter().filter(|it| is(it))));
    let line = json!({
        "regular": of(|it| it.regular),
        "regular_on_pve_9": of(|it| it.regular && !it.old_pve),
        "regular_on_pve_8": of(|it| it.regular && it.old_pve),
        "irregular": of(|it| !it.regular),
        "cpu_seconds_for_30_guests": rounded(large.as_secs_f64()),
    });
    println!("{line}");
}

/// The CPU time of this thread.
fn cpu_time() -> Duration {
    let text = std::fs::read_to_string("/proc/thread-self/schedstat").expect("Linux has it");
    Duration::from_nanos(text.split(' ').next().and_then(|it| it.parse().ok()).expect("a number"))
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

/// The proposed policy, and its forecast.
async fn advised(drawn: &DrawnHome) -> (Policy, PlayedWeek) {
    let world = drawn.world(now());
    let setting = Setting {
        here: here(drawn),
        doors: BTreeMap::new(),
        ledger: Default::default(),
        zone: world.zone().clone(),
    };
    let findings = reading::read_simulated(world, None, &|_| {}).await.expect("the hosts answer");
    assert_eq!(findings.gaps, [""; 0]);
    let home = Home::new(findings, &[], setting).expect("a first policy");
    let needs = needs::of(&home, &Default::default());
    let mut stuck = choices::stuck(&home, &needs, &votes::of(&home).may_sleep);
    for guest in stuck.iter_mut().filter(|it| it.possible.contains(&ChoiceKind::Stop)) {
        guest.chosen = ChoiceKind::Stop;
    }
    let policy =
        proposal::of(&home, &needs, &stuck, &Tariff::default()).expect("a proposal").policy;
    let (trial, _) = Trial::of(&home, &policy, &stuck).expect("a copy");
    (policy, trial.play(|_| {}).await)
}

/// The week after the advice, on the home itself.
async fn live(drawn: &DrawnHome, mut policy: Policy) -> PlayedWeek {
    policy.hosts.values_mut().for_each(|host| host.wake.proven = true);
    policy.quorum.qnetd = Some(Qnetd::Outside);
    let (world, here) = (drawn.world(now() - WARM_UP), here(drawn));
    Trial { world, policy, here, doors: BTreeMap::new(), visits: Vec::new() }.play(|_| {}).await
}

async fn lived(seed: u64) -> Outcome {
    let drawn = DrawnHome::of(seed);
    let (policy, forecast) = advised(&drawn).await;
    let week = live(&drawn, policy).await;
    let hours_off = |week: &PlayedWeek| week.hosts.iter().map(|it| it.hours_off).sum::<f64>();
    let saved =
        |week: &PlayedWeek| week.hosts.iter().map(|it| it.hours_off * drawn.watts(&it.name)).sum();
    let best_hours_off = match drawn.regular {
        true => hours_off(&live(&drawn, must_read(&drawn.true_policy())).await),
        false => 0.0,
    };
    let missed =
        week.missed.iter().map(|it| it.until.duration_since(it.from).as_secs_f64() / 3600.0);
    let outcome = Outcome {
        regular: drawn.regular,
        old_pve: drawn.old_pve,
        forecast: saved(&forecast),
        saved: saved(&week),
        hours_off: hours_off(&week),
        best_hours_off,
        hours_in_use: week.hours_in_use,
        hours_missed: missed.sum(),
    };
    let Outcome { forecast, saved, hours_off, hours_in_use, hours_missed, .. } = outcome;
    eprintln!(
        "home {seed} ({drawn}): off {hours_off:.0} h of {best_hours_off:.0}, saved {saved:.0} Wh of \
         {forecast:.0} forecast, missed {hours_missed:.1} h of {hours_in_use:.0} in use"
    );
    outcome
}

fn summary(all: &[&Outcome]) -> Value {
    let sum = |of: fn(&Outcome) -> f64| all.iter().map(|it| of(it)).sum::<f64>();
    let count = |is: fn(&Outcome) -> bool| all.iter().filter(|it| is(it)).count();
    let percent = |part: f64, whole: f64| (whole > 0.0).then(|| rounded(part * 100.0 / whole));
    let (in_use, best) = (sum(|it| it.hours_in_use), sum(|it| it.best_hours_off));
    json!({
        "homes": all.len(),
        "homes_that_save": count(|it| it.saved > 0.0),
        "hours_off_percent_of_true_habits": percent(sum(|it| it.hours_off), best),
        "homes_below_80_percent": count(|it| it.hours_off < 0.8 * it.best_hours_off),
        "on_percent_of_use": percent(in_use - sum(|it| it.hours_missed), in_use),
        "homes_below_99_percent": count(|it| it.hours_missed > 0.01 * it.hours_in_use),
        "forecasts_off_by_more_than_15_percent": count(|it| (it.forecast - it.saved).abs() > 0.15 * it.saved),
    })
}
