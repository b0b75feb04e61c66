//! Stops the service at every request of some stories and restarts it with its journal. It stops at
//! three points: before the intent is on disk, after that but before the request, and after the
//! request but before its answer is on disk.
//!
//! Each run must end like the undisturbed one, without a broken safety rule. No request that moves
//! a guest or powers a host off may be repeated more often than without the stop. Wake-up packets
//! may, because they are harmless; only the first round of each wake is interrupted.
//!
//! Some storms of random faults are also stopped at some of their requests. Their end is not
//! reproducible, so only the safety rules are checked, and that the service settles. Last comes the
//! real process (`kills`).
//!
//! Prints one line of JSON at the end: `{kills, promises_broken, journal_errors, asked_twice,
//! wakes, power_offs}`.

mod kills;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use libtest_mimic::{Arguments, Failed, Trial};
use spot_story::play::Pace;
use spot_testkit::files::File;
use spot_testkit::home::{Halt, Played, Stop};
use spot_testkit::statements::ClaimCounts;
use spot_testkit::{files, home, log, pace, sample, storm};

/// How many storms of each home are tested, and at how many of their requests each is stopped.
const STORMS: [(&str, usize); 5] =
    [("stock", 2), ("single", 2), ("reference", 2), ("pair", 1), ("equals", 1)];
const STOPS_OF_A_STORM: usize = 4;
/// How often the real process is killed in the default run, in all homes together.
const KILLS: u64 = 15;

/// At how many of its requests any other story can be stopped: it must still end as expected. One
/// run takes one of these places in each story, unless `SPOT_CRASH_STOPS` asks for more.
const STOPS_OF_A_STORY: usize = 3;

/// Stories that are stopped at each of their requests, three on each of `reference`, `single` and
/// `stock`. Together they contain every kind of request.
const STORIES: [&str; 9] = [
    "a-container-arrives-as-its-host-leaves",
    "drained-for-an-upgrade",
    "guests-asked-for-by-number",
    "standalone-first-night-off",
    "standalone-guest-rules-by-tag-while-off",
    "standalone-leases-at-night",
    "votes-a-resting-voter-is-relieved",
    "votes-a-turn-moves-local-disks",
    "votes-a-turn-on-a-stock-cluster",
];

/// The events of these stories aim at the 15 s in which a smart plug is off. An earlier stop moves
/// that time, so after a stop only the safety rules apply, and not the expectations.
const TIMED_TO_THE_SECOND: [&str; 4] = [
    "machine-plug-comes-back-by-its-own-timer",
    "machine-plug-comes-back-despite-a-freeze",
    "machine-plug-that-comes-back-late-is-no-power-button",
    "machine-plug-that-is-unavailable-is-named",
];

fn main() {
    let arguments = Arguments::from_args();

    let trial = |file: File| {
        if STORIES.contains(&file.name.as_str()) {
            Trial::test(file.name.clone(), move || {
                pace::check(&file, |pace| survives_every_stop(&file, pace))
            })
        } else {
            Trial::test(file.name.clone(), move || {
                pace::check(&file, |pace| ends_as_expected(&file, pace))
            })
        }
    };
    let mut trials: Vec<Trial> =
        files::all().into_iter().filter(|file| !file.pending).map(trial).collect();

    let seeds = STORMS.into_iter().flat_map(|(home, storms)| {
        (1..).filter(move |seed| storm::shape(*seed) == home).take(storms)
    });
    trials.extend(seeds.map(|seed| {
        Trial::test(format!("a storm of seed {seed}"), move || survives_stops_in_a_storm(seed))
    }));

    let figures = Arc::new(Mutex::new(None));
    let noted = figures.clone();
    trials.push(Trial::test("the real process is killed at any moment", move || {
        let kills = u32::try_from(sample::size("SPOT_CRASH_KILLS", 2, KILLS))?;
        let found = kills::kill(kills, setting("SPOT_CRASH_SEED").unwrap_or(1));
        let faults: Vec<&String> = found
            .promises_broken
            .iter()
            .chain(&found.journal_errors)
            .chain(&found.asked_twice)
            .collect();
        let verdict = if faults.is_empty() { Ok(()) } else { Err(format!("{faults:#?}").into()) };
        *noted.lock().expect("counting does not panic") = Some(found);
        verdict
    }));

    let trials = sample::of(&arguments, trials, |_, name| name.starts_with("the real process"));
    let conclusion = libtest_mimic::run(&arguments, trials);
    ClaimCounts::print_total();
    if let Some(figures) = &*figures.lock().expect("counting does not panic") {
        println!("{}", figures.line());
    }
    conclusion.exit();
}

fn setting(name: &str) -> Option<u64> {
    let text = std::env::var_os(name)?;
    Some(text.to_str().and_then(|text| text.parse().ok()).expect("a whole number"))
}

/// Stops a story at some of its requests, evenly distributed: its expectations must still be met.
fn ends_as_expected(file: &File, pace: Pace) -> Result<(), Failed> {
    let story = file.read()?;
    let undisturbed = home::check_story(&story, pace)?;
    if !is_chosen_for_a_stop(&file.name) {
        return Ok(());
    }

    let worth = worth_stopping_at(&undisturbed);
    let step = worth.len().div_ceil(STOPS_OF_A_STORY).max(1);
    // `Unmeant` is left out: without its journal entry, a host may stay on for half an hour after a
    // reason that ended unnoticed.
    let places = [Stop::Unasked, Stop::Unanswered].into_iter().cycle();
    let mut stops: Vec<_> = worth.into_iter().step_by(step).zip(places).collect();
    // The name decides, so that the stories together have early, middle and late stops.
    let first = file.name.len() % stops.len().max(1);
    stops.rotate_left(first);
    stops.truncate(usize::try_from(setting("SPOT_CRASH_STOPS").unwrap_or(1))?);

    for ((request, words, _), stop) in stops {
        let (played, verdicts) = home::interrupt_story(&story, pace, Halt { request, stop });
        let timed = TIMED_TO_THE_SECOND.contains(&file.name.as_str());
        let mut faults = if timed { Vec::new() } else { files::failed(&verdicts) };
        faults.extend(played.kept_its_promises().err());
        if !faults.is_empty() {
            let what = format!("stopped at request {request} ({words}), {stop:?}");
            return Err(format!("{what}: {}\n{}", faults.join("; "), played.log()).into());
        }
    }
    Ok(())
}

/// With `SPOT_CRASH_EVERY=N`, one story in N is stopped. The name decides, so that new stories do
/// not change the choice.
fn is_chosen_for_a_stop(name: &str) -> bool {
    let every = setting("SPOT_CRASH_EVERY").unwrap_or(1).max(1);
    name.bytes().map(u64::from).sum::<u64>() % every == 1 % every
}

/// Stops a storm at some of its requests, evenly distributed, each at one of the three points.
fn survives_stops_in_a_storm(seed: u64) -> Result<(), Failed> {
    let drawn = storm::drawn(seed);
    let undisturbed = drawn.play(&drawn.rows, None);
    let worth = worth_stopping_at(&undisturbed);
    let step = worth.len().div_ceil(STOPS_OF_A_STORM).max(1);
    let places = [Stop::Unasked, Stop::Unanswered, Stop::Unmeant].iter().cycle();

    for ((request, words, first), stop) in worth.into_iter().step_by(step).zip(places) {
        let stop = if *stop == Stop::Unmeant && !first { Stop::Unasked } else { *stop };
        let played = drawn.play(&drawn.rows, Some(Halt { request, stop }));

        let told = |fault: String| {
            let log = played.log();
            format!("stopped at request {request} ({words}), {stop:?}: {fault}\n{log}")
        };
        played.kept_its_promises().map_err(told)?;
        played.settled().map_err(told)?;
        let undone = played.left_undone();
        if !undone.is_empty() {
            return Err(told(undone.join("; ")).into());
        }
    }
    Ok(())
}

fn survives_every_stop(file: &File, pace: Pace) -> Result<(), Failed> {
    let story = file.read()?;
    let undisturbed = home::check_story(&story, pace)?;

    let mut faults = Vec::new();
    for (request, words, first) in worth_stopping_at(&undisturbed) {
        for stop in [Stop::Unmeant, Stop::Unasked, Stop::Unanswered] {
            // All intents of a turn are written together, so they are also lost together.
            if stop == Stop::Unmeant && !first {
                continue;
            }
            let (played, _) = home::interrupt_story(&story, pace, Halt { request, stop });
            if let Err(fault) = same_end(&undisturbed, &played) {
                faults.push(format!("stopped at request {request} ({words}), {stop:?}: {fault}"));
            }
        }
    }

    if faults.is_empty() { Ok(()) } else { Err(faults.join("\n").into()) }
}

/// Each request once, but only the first of several rounds of packets to one host; with whether it
/// was the first of its turn.
fn worth_stopping_at(played: &Played) -> Vec<(usize, String, bool)> {
    let mut last_wake = None;
    let mut chosen = Vec::new();
    for (number, asked) in played.asked.iter().enumerate() {
        let wake = asked.packets.then(|| asked.words.clone());
        if wake.is_none() || wake != last_wake {
            chosen.push((number, asked.words.clone(), asked.first_of_turn));
        }
        last_wake = wake;
    }
    chosen
}

fn same_end(undisturbed: &Played, played: &Played) -> Result<(), String> {
    if !played.halted {
        return Err("the request was never reached".into());
    }
    played.kept_its_promises()?;
    played.settled()?;
    if played.end != undisturbed.end {
        let difference = log::difference(&undisturbed.end, &played.end);
        return Err(format!("the world ends otherwise {difference}\n{}", played.log()));
    }

    let before = posts(undisturbed);
    for (post, times) in posts(played) {
        let allowed = before.get(&post).copied().unwrap_or(0);
        if times > allowed {
            return Err(format!("asked {times} times instead of {allowed}: {post}"));
        }
    }
    Ok(())
}

/// The requests to the API, and how often each was sent.
fn posts(played: &Played) -> BTreeMap<String, usize> {
    let mut posts = BTreeMap::new();
    for post in &played.posts {
        *posts.entry(post.clone()).or_default() += 1;
    }
    posts
}
