//! Plays ordinary life in drawn homes, and judges what the household gets
//! (docs/contributing/testing.md).
//!
//! `tests/run household` passes its options on as `SPOT_HOUSEHOLD_FROM`, `_SEEDS`, `_DAYS` and
//! `_SHRINK`. A home that goes wrong leaves its log and a story in `target/tmp/household`. The long
//! play of `--year` always leaves its notifications there.

mod chores;
mod costs;
mod diary;
mod exceptions;
mod family;
mod forecast;
mod hardware;
mod hibernation;
mod home;
mod house;
mod idle_guests;
mod inbox;
mod judge;
mod life;
mod members;
mod needs;
mod noisy;
mod owner;
mod periods;
#[path = "../../remedies/reading.rs"]
mod remedies;
mod run;
mod seeds;
mod setup;
mod shrink;
mod undeclared;
mod verdict;

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::{fs, thread};

use costs::Meter;
use diary::Subject;
use exceptions::{COUNTS, Count};
use home::{Home, Shape};
use house::{read_story, story_with};
use inbox::Inbox;
use judge::Finding;
use libtest_mimic::{Arguments, Failed, Trial};
use run::{Household, Outcome};
use serde_json::{Value, json};
use shrink::Case;
use spot_testkit::statements::ClaimCounts;
use spot_testkit::{files, sample};
use verdict::FIXED_SEEDS;

/// Later findings in one home mostly repeat the first ones.
const FINDINGS_SHOWN: usize = 8;

fn main() {
    let mut arguments = Arguments::from_args();
    let cores = thread::available_parallelism().map_or(1, usize::from);
    // The memory of the process can be measured only while nothing else runs.
    let threads = arguments.test_threads.replace(1).unwrap_or(cores);

    let mut trials = vec![
        Trial::test("each exception rests on the manual", exceptions_rest_on_the_manual),
        Trial::test("a quiet turn has three requests", quiet_turns_are_cheap),
        Trial::test("the cost of a day does not grow", costs_do_not_grow),
        Trial::test("households get what they want", move || households_are_served(threads)),
        Trial::test(
            "only noisy guests beyond the limits keep hosts on, and are reported",
            move || noisy::only_missed_sleeps_are_reported(chosen_seeds(), threads),
        ),
        Trial::test("households lose no disk to an undeclared server", move || {
            undeclared::no_guest_loses_its_disk(chosen_seeds(), days(2, 5), threads)
        }),
        Trial::test("households with random needs get them met", move || {
            needs::are_met(chosen_seeds(), days(2, 3), threads)
        }),
        Trial::test("a lost backup fails a fixed seed", verdict::a_lost_backup_fails_a_fixed_seed),
        Trial::test("forecasts come true", move || forecast::forecasts_come_true(threads)),
        Trial::test("forecasts fail by a false statement", forecast::a_false_statement_fails),
    ];
    trials.extend(forecast::without_excuses(threads));
    // A few days cannot show growth.
    let trials = sample::of(&arguments, trials, |_, name| !name.contains("grow"));

    let conclusion = libtest_mimic::run(&arguments, trials);
    ClaimCounts::print_total();
    conclusion.exit();
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join("household")
}

fn first_seed() -> u64 {
    sample::size("SPOT_HOUSEHOLD_FROM", 1, 1)
}

fn chosen_seeds() -> Range<u64> {
    first_seed()..first_seed() + sample::size("SPOT_HOUSEHOLD_SEEDS", 2, FIXED_SEEDS)
}

fn days(sample: u64, full: u64) -> u32 {
    u32::try_from(sample::size("SPOT_HOUSEHOLD_DAYS", sample, full)).expect("a number of days")
}

fn exceptions_rest_on_the_manual() -> Result<(), Failed> {
    let mut missing = Vec::new();
    for exception in exceptions::ALL {
        let page = fs::read_to_string(spot_testkit::root().join("docs").join(exception.page))?;
        let text = page.split_whitespace().collect::<Vec<_>>().join(" ");
        if !text.contains(exception.words) {
            missing.push(format!("docs/{} no longer says: {}", exception.page, exception.words));
        }
    }
    if missing.is_empty() { Ok(()) } else { Err(missing.join("\n").into()) }
}

fn quiet_turns_are_cheap() -> Result<(), Failed> {
    let home = Rc::new(Home::bare(Shape::Reference, &mut fastrand::Rng::with_seed(1)));
    let meter = Rc::new(Meter::new(false));
    Household { home, episodes: Vec::new(), days: 2 }.play(Some(meter.clone()));
    Ok(meter.check_quiet_turns()?)
}

fn costs_do_not_grow() -> Result<(), Failed> {
    let household = Household::draw(first_seed(), days(28, 28).max(28));
    let meter = Rc::new(Meter::new(true));
    let path = folder().join(format!("{}-notifications.tsv", first_seed()));
    let inbox = Inbox::create(&path, &household.home);

    let outcome = household.play_with(Some(meter.clone()), Some(inbox));
    eprintln!("The notifications are in {}.", path.display());
    print_findings(first_seed(), &household, &outcome);

    let (costs, grown) = meter.growth();
    let mut figures = figures(&[outcome], household.days);
    figures["costs"] = costs;
    println!("\n{figures}");
    if grown.is_empty() { Ok(()) } else { Err(format!("these have grown: {grown:?}").into()) }
}

fn households_are_served(threads: usize) -> Result<(), Failed> {
    let seeds = chosen_seeds();
    let days = days(3, 14);
    let outcomes = seeds::play_each(seeds.clone(), threads, |seed| play(seed, days), panicked);
    println!("\n{}", figures(&outcomes, days));

    let failures: Vec<_> = seeds
        .zip(&outcomes)
        .flat_map(|(seed, outcome)| verdict::failures(seed, &outcome.findings))
        .collect();
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n").into()) }
}

fn right(outcomes: &[Outcome]) -> usize {
    outcomes.iter().filter(|outcome| outcome.findings.is_empty()).count()
}

fn total(outcomes: &[Outcome], count: Count) -> usize {
    outcomes
        .iter()
        .flat_map(|outcome| &outcome.findings)
        .filter(|finding| finding.count == count)
        .count()
}

fn figures(outcomes: &[Outcome], days: u32) -> Value {
    let counts = COUNTS.map(|count| (count, total(outcomes, count)));
    let mut figures = json!(std::collections::BTreeMap::from(counts));
    let others = json!({
        "from": first_seed(), "days": days, "homes": outcomes.len(), "right": right(outcomes),
        "uses": outcomes.iter().map(|outcome| outcome.uses).sum::<usize>(),
        "turns": outcomes.iter().map(|outcome| outcome.turns).sum::<usize>(),
    });
    remedies::merge(&mut figures, &others);
    figures
}

/// A panic fails the test as a broken promise does.
fn panicked() -> Outcome {
    let count = Count::PromisesBroken;
    let subject = Subject::Home;
    let finding = Finding { count, subject, period: Default::default(), what: "a panic".into() };
    Outcome { findings: vec![finding], ..Outcome::default() }
}

fn play(seed: u64, days: u32) -> Outcome {
    let household = Household::draw(seed, days);
    let mut outcome = household.play(None);
    print_findings(seed, &household, &outcome);

    if let Some(finding) = outcome.findings.first().cloned() {
        let mut case = Case { household, finding };
        if sample::size("SPOT_HOUSEHOLD_SHRINK", 0, 0) == 0 {
            write_files(seed, &case, &mut outcome);
        } else {
            case.shrink();
            let story = read_story(write_files(seed, &case, &mut case.household.play(None)));
            let record = spot_story::block_on_local(spot_story::record(&story));
            match files::failed(&spot_story::judge(&story, &record)).first() {
                Some(failure) => eprintln!("  The story fails too: {failure}"),
                None => eprintln!("  The story's expectation does not show it; read the log."),
            }
        }
    }

    Outcome { events: Vec::new(), log: Vec::new(), ..outcome }
}

fn print_findings(seed: u64, household: &Household, outcome: &Outcome) {
    let times = story_with(&household.home.story, &[]).times;
    let mut seen = std::collections::BTreeSet::new();
    let different = outcome.findings.iter().filter(|finding| seen.insert(&finding.what));
    for finding in different.take(FINDINGS_SHOWN) {
        let shape = household.home.shape;
        let at = times.shown(finding.period.start);
        let lasted = match periods::length(&finding.period).as_secs() / 60 {
            0 => String::new(),
            minutes => format!(" ({minutes} min)"),
        };
        eprintln!("seed {seed} ({shape:?}), {at}: {}{lasted}", finding.what);
    }
}

/// Writes the log and the story of a case, and returns the story.
fn write_files(seed: u64, case: &Case, outcome: &mut Outcome) -> String {
    let folder = folder();
    let times = story_with(&case.household.home.story, &[]).times;

    for finding in &outcome.findings {
        outcome.log.push((finding.period.start, format!("WRONG: {}", finding.what)));
    }
    outcome.log.sort_by_key(|(at, _)| *at);
    let log: String =
        outcome.log.iter().map(|(at, line)| format!("{} {line}\n", times.shown(*at))).collect();

    let story = case.story(&outcome.events);
    let path = folder.join(format!("{seed}.yaml"));
    fs::create_dir_all(&folder)
        .and_then(|()| fs::write(path.with_extension("log"), log))
        .and_then(|()| fs::write(&path, &story))
        .expect("the target folder can be written");

    eprintln!("  See {} and the log beside it.", path.display());
    story
}
