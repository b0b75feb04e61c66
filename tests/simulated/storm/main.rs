//! Plays random homes, requests and faults, and checks the safety rules after every turn.
//!
//! The same seed and commit always give the same storm. All faults end; some hours later everything
//! wanted must be done, or blocked with a reason. `tests/run storm --from 17 --seeds 1` repeats one
//! seed, and `tests/run storm single` plays only the seeds of that home. A failing seed prints the
//! shortest script that still fails, which can become a story.
//!
//! Prints one line of JSON at the end: `{seeds, turns, turns_per_second, broken, bad_luck,
//! unsettled}`; `broken` counts by safety rule.

mod cut;
mod retries;

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex};
use std::time::Instant;

use libtest_mimic::{Arguments, Failed, Trial};
use spot_testkit::home::Played;
use spot_testkit::storm::{Drawn, Features, Row};
use spot_testkit::{sample, storm};

/// How many seeds the default run plays.
const SEEDS: u64 = 300;

/// The totals of a run.
#[derive(Default)]
struct Figures {
    seeds: u64,
    turns: usize,
    broken: BTreeMap<String, u32>,
    bad_luck: u32,
    unsettled: usize,
}

fn main() {
    let arguments = Arguments::from_args();
    let from = setting("SPOT_STORM_FROM").unwrap_or(1);
    let seeds = sample::size("SPOT_STORM_SEEDS", 1, SEEDS);
    let figures = Arc::new(Mutex::new(Figures::default()));

    let trial = |seed: u64| {
        let figures = figures.clone();
        Trial::test(format!("seed {seed} over {}", storm::shape(seed)), move || {
            survives(seed, &figures)
        })
    };
    let listed = sample::size("SPOT_STORM_SEEDS", SEEDS, SEEDS);
    let mut trials: Vec<Trial> = (from..from + listed)
        .map(|seed| trial(seed).with_ignored_flag(seed >= from + seeds))
        .collect();
    trials.push(Trial::test("a script is cut to the rows that matter", || {
        is_cut_to_the_rows_that_matter();
        Ok(())
    }));
    trials.push(Trial::test("retries are told from a loop", || {
        retries::are_told_from_a_loop();
        Ok(())
    }));
    let hanging = Trial::test("machines that hang for good settle", || {
        survives(retries::TWO_MACHINES_HANG, &Mutex::default())
    });
    // It is a long storm, so the sample leaves it out.
    trials.push(hanging.with_ignored_flag(seeds == 1));
    trials.push(Trial::test("every kind of fault is drawn", every_kind_of_fault_is_drawn));
    trials.push(Trial::test("every two features meet", every_two_features_meet));

    #[expect(clippy::disallowed_methods, reason = "it measures how fast the storms really pass")]
    let began = Instant::now();
    let conclusion = libtest_mimic::run(&arguments, trials);

    let figures = figures.lock().expect("counting does not panic");
    let Figures { seeds, turns, broken, bad_luck, unsettled } = &*figures;
    if *seeds > 0 {
        #[expect(clippy::cast_precision_loss, reason = "a figure for people")]
        let turns_per_second = (*turns as f64 / began.elapsed().as_secs_f64()).round();
        println!(
            "{}",
            serde_json::json!({
                "seeds": seeds,
                "turns": turns,
                "turns_per_second": turns_per_second,
                "broken": broken,
                "bad_luck": bad_luck,
                "unsettled": unsettled,
            })
        );
    }
    conclusion.exit();
}

fn setting(name: &str) -> Option<u64> {
    let text = std::env::var_os(name)?;
    Some(text.to_str().and_then(|text| text.parse().ok()).expect("a seed is a whole number"))
}

/// How a storm can fail.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Failing {
    /// These safety rules were broken.
    Broken(Vec<String>),
    /// The home did not settle after the faults.
    Unrest,
    /// Something is wanted but not done, without a reason.
    Undone,
    /// An operation has not ended although nothing blocks it.
    Unended,
    /// The program panicked.
    Panic,
}

/// The result of a storm: its failure if there is one, with a description, and its log.
struct Passed {
    played: Option<Played>,
    failing: Option<(Failing, String)>,
}

/// All kinds of rows; every one of them must be drawn sometimes.
const KINDS: [&str; 56] = [
    // Hosts, their power, and their owner's actions.
    "press",
    "crash",
    "cut",
    "mains_back",
    "boot_slow",
    "no_boot",
    "boot_twice",
    "comes_back",
    "hang_in_shutdown",
    "lose_packets",
    // The state of the cluster.
    "partition",
    "heal",
    "qdevice",
    "qdevice_daemon",
    "expected_votes",
    "raise_config",
    "edit_votes",
    "maintenance",
    "clock_step",
    "clock_state",
    // The answers of the API.
    "api_hang",
    "api_down",
    "answers 595",
    "answers 596",
    "answers 599",
    "answers 401",
    "answers 500",
    "answers empty",
    "answers half",
    "answers types",
    "answers reason",
    "answers hang",
    "answers act_then_time_out",
    "token_expires",
    "figures_freeze",
    "tasks_freeze",
    // Tasks, and guests managed by others.
    "task_vanishes",
    "task_idle",
    "forget_tasks",
    "hibernation_fails",
    "migration_aborted",
    "storage",
    "lock_guest",
    "hide",
    "create_guest",
    "delete_guest",
    "move_guest",
    "migrate",
    "relocate",
    "token_starts_guest",
    // The owner, and the service's own disk.
    "policy",
    "disk_refuses",
    "service_down",
    "asks release",
    // Visitors of a host.
    "knock",
    "load",
];

fn every_kind_of_fault_is_drawn() -> Result<(), Failed> {
    let kinds: BTreeSet<String> =
        (1..=SEEDS).flat_map(|seed| storm::drawn(seed).rows).map(|row| row.kind()).collect();
    let missing: Vec<&str> = KINDS.into_iter().filter(|kind| !kinds.contains(*kind)).collect();
    if missing.is_empty() { Ok(()) } else { Err(format!("never drawn: {missing:?}").into()) }
}

fn every_two_features_meet() -> Result<(), Failed> {
    let storms: Vec<Features> = (1..=SEEDS).map(Features::of).collect();
    let pairs = Features::common().flat_map(|a| Features::common().map(move |b| (a, b)));
    let apart: Vec<_> =
        pairs.filter(|(a, b)| !storms.iter().any(|storm| storm.has(*a) && storm.has(*b))).collect();
    if apart.is_empty() { Ok(()) } else { Err(format!("never together: {apart:?}").into()) }
}

fn pass(drawn: &Drawn, rows: &[Row]) -> Passed {
    let Ok(played) = catch_unwind(AssertUnwindSafe(|| drawn.play(rows, None))) else {
        let failing = Some((Failing::Panic, "it panicked (see above)".to_owned()));
        return Passed { played: None, failing };
    };
    let failing = beside(drawn, rows, &played).or_else(|| failing(&played));
    Passed { played: Some(played), failing }
}

/// Failures that only a storm can detect.
fn beside(drawn: &Drawn, rows: &[Row], played: &Played) -> Option<(Failing, String)> {
    let broken = |promise: &str, what: &str| {
        Some((Failing::Broken(vec![promise.to_owned()]), format!("{promise}: {what}")))
    };
    // Another program with the same token may repeat a request that is in progress.
    let alone = !rows.iter().any(|row| row.kind() == "token_starts_guest");
    match (played.asked.first(), played.tally.asked_twice.first()) {
        (Some(asked), _) if drawn.is_dry_run() => broken("armed", &asked.words),
        (_, Some(twice)) if alone => broken("twice", twice),
        (Some(_) | None, _) => None,
    }
}

fn failing(played: &Played) -> Option<(Failing, String)> {
    if let Err(fault) = played.kept_its_promises() {
        return Some((Failing::Broken(played.broken().into_keys().collect()), fault));
    }
    if let Err(fault) = played.settled() {
        return Some((Failing::Unrest, fault));
    }

    let undone = played.left_undone();
    let open = played.never_ended();
    match (undone.is_empty(), open.is_empty()) {
        (false, _) => Some((Failing::Undone, undone.join("; "))),
        (true, false) => Some((Failing::Unended, open.join("; "))),
        (true, true) => None,
    }
}

fn survives(seed: u64, figures: &Mutex<Figures>) -> Result<(), Failed> {
    let drawn = storm::drawn(seed);
    let Passed { played, failing } = pass(&drawn, &drawn.rows);

    {
        let mut figures = figures.lock().expect("counting does not panic");
        figures.seeds += 1;
        if let Some(played) = &played {
            figures.turns += played.turns;
            figures.bad_luck += played.tally.bad_luck;
            for (promise, times) in played.broken() {
                *figures.broken.entry(promise).or_default() += times;
            }
        }
        let settled = matches!(failing, None | Some((Failing::Broken(_), _)));
        figures.unsettled += usize::from(!settled);
    }

    let Some((how, sentence)) = failing else { return Ok(()) };
    let same = |rows: &[Row]| pass(&drawn, rows).failing.is_some_and(|(again, _)| again == how);
    // Cutting can take many minutes, so the failure is shown first.
    eprintln!("seed {seed}: {sentence}");
    let rows = if sample::is_set("SPOT_STORM_UNCUT") {
        drawn.rows.clone()
    } else {
        cut::shortest(&drawn.rows, same)
    };

    let shown = pass(&drawn, &rows);
    let log = shown.played.map(|played| played.log()).unwrap_or_default();
    let script: String = rows.iter().map(|row| format!("{row}\n")).collect();
    let all = drawn.rows.len();
    let left = rows.len();
    let sentence = shown.failing.map_or(sentence, |(_, sentence)| sentence);
    let cut = format!("{:?}, cut from {all} rows to {left}", drawn.features);
    Err(format!("seed {seed}: {sentence}\n{cut}:\n{script}{log}").into())
}

fn is_cut_to_the_rows_that_matter() {
    let rows: Vec<u32> = (0..40).collect();
    let fails = |rows: &[u32]| rows.contains(&7) && rows.contains(&23) && rows.contains(&24);
    assert_eq!(cut::shortest(&rows, fails), [7, 23, 24]);
    assert!(cut::shortest(&rows, |_| true).is_empty());
    assert_eq!(cut::shortest(&rows, |rows| rows.len() == 40), rows);
}
