//! Compares the hours that the agenda and the week foretell with those that then come
//! (docs/contributing/testing.md).
//!
//! `tests/run forecast` passes its options on as `SPOT_FORECAST_FROM` and `_SEEDS`. A home that
//! goes wrong leaves its log in `target/tmp/forecast`.

mod cases;
mod draw;
mod pairs;
mod quiet_home;
mod stated_times;

use std::fs;
use std::path::Path;
use std::time::Duration;

use jiff::Timestamp;
use libtest_mimic::{Failed, Trial};
use serde::Deserialize;
use serde_json::{Value, json};
use spot_planner::status::week::{DAYS, OnTimes, Week};
use spot_planner::status::{Agenda, Published};
use spot_story::Story;
use spot_testkit::sample;

use crate::diary::{Diary, Subject, host_named};
use crate::home::Host;
use crate::house::story_with;
use crate::periods::{NEVER, Period, hours, instant, length, minutes, overlap, widened, without};
use crate::run::{Household, LeftAlone};
use crate::seeds;

const JUDGED_FOR: Duration = hours(72);
/// A host may come up or go down this much before or after the foretold time.
const TOLERANCE: Duration = minutes(15);
/// The longest `ahead` of these homes, and the time in which PVE starts their guests.
const WOKEN_AHEAD_AT_MOST: Duration = minutes(90);
/// So many of a hundred homes must be right …
const RIGHT_PERCENT: usize = 95;
/// … with at most this share of their hours left open.
const OPEN_SHARE_AT_MOST: f64 = 0.1;

/// A period as a reader of the JSON gets it.
#[derive(Deserialize)]
struct ShownPeriod {
    from: Timestamp,
    until: Timestamp,
    sentence: String,
    #[serde(default)]
    open: bool,
}

/// What is foretold of one host. At all other times it is off.
#[derive(Default)]
struct Forecast {
    on: Vec<Period>,
    open: Vec<Period>,
}

#[derive(Default)]
struct Verdict {
    is_right: bool,
    /// Broken safety rules and false statements.
    promises_broken: usize,
    /// The hours of all hosts that may sleep, and the part of them that was left open.
    judged: Duration,
    open: Duration,
}

impl Verdict {
    fn panicked() -> Verdict {
        Verdict { promises_broken: 1, ..Verdict::default() }
    }

    fn has_passed(&self) -> bool {
        self.is_right && self.promises_broken == 0
    }
}

/// The tests in homes where nothing happens, and where every certain time must hold.
pub fn without_excuses(threads: usize) -> Vec<Trial> {
    let mut trials = cases::trials();
    trials.push(Trial::test("forecasts hold for pairs of keys", move || pairs::of_keys(threads)));
    trials.push(Trial::test("forecasts hold for pairs of commands", move || {
        pairs::of_commands(threads)
    }));
    trials
}

pub fn forecasts_come_true(threads: usize) -> Result<(), Failed> {
    let from = sample::size("SPOT_FORECAST_FROM", 1, 1);
    let seeds = from..from + sample::size("SPOT_FORECAST_SEEDS", 1, 5);
    let verdicts = seeds::play_each(seeds, threads, play, Verdict::panicked);

    let (mut figures, result) = sum_up(&verdicts);
    figures["from"] = from.into();
    println!("\n{figures}");
    result
}

pub fn a_false_statement_fails() -> Result<(), Failed> {
    let (household, _) = draw::household(1);
    let mut played = household.play_and_leave_alone(Duration::ZERO, Duration::ZERO);
    played.diary.promises_broken.push((Duration::ZERO, "a planted false statement".into()));

    let promises_broken = note_broken_promises("planted", &household, &mut played);
    let otherwise_right =
        Verdict { is_right: true, promises_broken, judged: JUDGED_FOR, open: Duration::ZERO };
    match sum_up(&[otherwise_right]) {
        (_, Ok(())) => Err("it was not noticed".into()),
        (_, Err(_)) => Ok(()),
    }
}

fn open_share(verdicts: &[Verdict]) -> f64 {
    let open: Duration = verdicts.iter().map(|verdict| verdict.open).sum();
    let judged: Duration = verdicts.iter().map(|verdict| verdict.judged).sum();
    (open.div_duration_f64(judged) * 1000.0).round() / 1000.0
}

fn figures(verdicts: &[Verdict]) -> Value {
    json!({
        "homes": verdicts.len(),
        "right": verdicts.iter().filter(|verdict| verdict.is_right).count(),
        "open_share": open_share(verdicts),
        "promises_broken": verdicts.iter().map(|verdict| verdict.promises_broken).sum::<usize>(),
    })
}

/// The figures, and whether they are good enough.
fn sum_up(verdicts: &[Verdict]) -> (Value, Result<(), Failed>) {
    let homes = verdicts.len();
    let right = verdicts.iter().filter(|verdict| verdict.is_right).count();

    let result = if verdicts.iter().any(|verdict| verdict.promises_broken > 0) {
        Err("a promise was broken".into())
    } else if right * 100 < homes * RIGHT_PERCENT {
        Err(format!("only {right} of {homes} forecasts came true").into())
    } else if open_share(verdicts) > OPEN_SHARE_AT_MOST {
        Err("too many hours were left open".into())
    } else {
        Ok(())
    };

    (figures(verdicts), result)
}

fn play(seed: u64) -> Verdict {
    let (household, left_alone) = draw::household(seed);
    let mut played = household.play_and_leave_alone(left_alone, JUDGED_FOR);
    let promises_broken = note_broken_promises(&seed.to_string(), &household, &mut played);

    let (taken, published) = played.snapshot;
    let whole = taken..taken + JUDGED_FOR;
    let story = story_with(&household.home.story, &[]);
    let name = format!("seed {seed} ({:?})", household.home.shape);
    let compared = compare(&name, &story, &published, &whole, &played.diary, &mut played.log);

    let verdict = Verdict { promises_broken, ..compared };
    if !verdict.has_passed() {
        write_log(&seed.to_string(), &household.home.story, &story, played.log);
    }
    verdict
}

/// Compares the forecast that was `published` at the beginning of `whole` with the `diary`.
fn compare(
    name: &str,
    story: &Story,
    published: &Published,
    whole: &Period,
    diary: &Diary,
    log: &mut Vec<(Duration, String)>,
) -> Verdict {
    let taken = whole.start;
    let times = &story.times;
    let shown = |period: &Period| {
        format!("from {} to {}", times.shown(period.start), times.shown(period.end))
    };
    let since_start = |at: Timestamp| taken + at.duration_since(published.status.at).unsigned_abs();

    let mut verdict = Verdict { is_right: true, ..Verdict::default() };
    for (host, may_sleep, periods) in shown_hours(published) {
        let mut forecast = Forecast::default();
        for ShownPeriod { from, until, sentence, open } in periods {
            let period = since_start(from)..since_start(until);
            let state = if open { "may be on" } else { "is on" };
            let line = format!("FORECAST: {host} {state} {}: {sentence}", shown(&period));
            if period.start < whole.end {
                log.push((taken, line));
            }
            if open {
                forecast.open.push(period);
            } else {
                forecast.on.push(period);
            }
        }

        if may_sleep {
            let known = without([whole.clone()], forecast.open.clone());
            verdict.judged += length(whole);
            verdict.open += length(whole) - known.iter().map(length).sum::<Duration>();
        }

        let up: Vec<_> = diary.times_up(Subject::Host(host)).collect();
        if let Some((period, state)) = forecast.first_error(&up, whole) {
            let line = format!("{host} was {state} {}, against the forecast", shown(&period));
            eprintln!("{name}, {}: {line}", times.shown(taken));
            log.push((period.start, format!("WRONG: {line}")));
            verdict.is_right = false;
        }
    }

    if let Some((at, line)) = wrong_backup_wake(published, whole, diary, log) {
        eprintln!("{name}, {}: {line} at {}", times.shown(taken), times.shown(at));
        log.push((at, format!("WRONG: {line}")));
        verdict.is_right = false;
    }
    verdict
}

/// The first difference between the wakes for backups that Week lists, and those in the `log`.
fn wrong_backup_wake(
    published: &Published,
    whole: &Period,
    diary: &Diary,
    log: &[(Duration, String)],
) -> Option<(Duration, String)> {
    let policy = published.policy.as_deref().expect("a policy is in force");
    let now = published.status.at;
    let windows =
        Agenda::of(policy, &published.backups, None, now, DAYS).with_hours(published).windows;
    let listed: Vec<_> = windows
        .iter()
        .filter(|window| window.upkeep && !window.paused)
        .map(|wake| (whole.start + wake.opens.max(now).duration_since(now).unsigned_abs(), wake))
        .collect();

    let stayed_off = listed.iter().find(|(at, wake)| {
        let around = widened(&instant(*at), Duration::ZERO, TOLERANCE);
        let mut up = diary.times_up(Subject::Host(host_named(wake.host.as_str())));
        let is_judged = !wake.open && whole.start < *at && around.end < whole.end;
        is_judged && up.all(|up| overlap(&up, &around).is_empty())
    });
    if let Some((at, wake)) = stayed_off {
        return Some((*at, format!("{} was off for its listed {}", wake.host, wake.policy)));
    }

    let is_listed = |woken: Duration, line: &str| {
        listed.iter().any(|(at, wake)| {
            line.contains(&format!("wake {}: ", wake.host))
                && widened(&instant(*at), WOKEN_AHEAD_AT_MOST, TOLERANCE).contains(&woken)
        })
    };
    let mut wakes = log.iter().filter(|(at, line)| {
        whole.contains(at) && line.contains("wake host") && line.contains("backup job")
    });
    let (at, line) =
        wakes.find(|(at, line)| !line.starts_with("WRONG") && !is_listed(*at, line))?;
    Some((*at, format!("Week has not listed this: {line}")))
}

/// Prints and logs the broken safety rules and false statements, and returns their number.
fn note_broken_promises(seed: &str, household: &Household, played: &mut LeftAlone) -> usize {
    let times = story_with(&household.home.story, &[]).times;
    for (at, what) in &played.diary.promises_broken {
        eprintln!("seed {seed} ({:?}), {}: {what}", household.home.shape, times.shown(*at));
        played.log.push((*at, format!("WRONG: {what}")));
    }
    played.diary.promises_broken.len()
}

/// Each host, whether it may sleep, and its periods in the week, with which the agenda must agree.
fn shown_hours(published: &Published) -> Vec<(Host, bool, Vec<ShownPeriod>)> {
    let policy = published.policy.as_deref().expect("a policy is in force");
    let agenda = Agenda::of(policy, &published.backups, None, published.status.at, DAYS)
        .with_hours(published);

    let mut shown = Vec::new();
    for week in Week::of(published, &OnTimes::default(), None).hosts {
        let listed = agenda.hours_of(&week.host);
        assert!(listed.is_none_or(|hours| hours.periods == week.planned), "the agenda differs");
        let periods = serde_json::from_value(json!(week.planned)).expect("these are periods");
        shown.push((host_named(week.host.as_str()), listed.is_some(), periods));
    }
    shown
}

impl Forecast {
    /// The first time within `whole` in which a host that was `up` in these periods was not as
    /// foretold, and how it was.
    fn first_error(&self, up: &[Period], whole: &Period) -> Option<(Period, &'static str)> {
        let outside = [Duration::ZERO..whole.start, whole.end..NEVER];
        let not_on = without(std::iter::once(Duration::ZERO..NEVER), self.on.clone());
        let margins: Vec<_> = not_on
            .iter()
            .chain(&self.open)
            .flat_map(|period| [period.start, period.end])
            .chain([whole.start])
            .map(|at| widened(&instant(at), TOLERANCE, TOLERANCE))
            .collect();

        let on = without(up.to_vec(), [&self.on[..], &self.open, &outside].concat());
        let off = without([whole.clone()], [up, &not_on].concat());
        on.into_iter()
            .map(|period| (period, "on"))
            .chain(off.into_iter().map(|period| (period, "off")))
            .filter(|(period, _)| {
                length(period) > TOLERANCE || !without([period.clone()], margins.clone()).is_empty()
            })
            .min_by_key(|(period, _)| period.start)
    }
}

fn write_log(name: &str, written: &Value, story: &Story, mut log: Vec<(Duration, String)>) {
    log.sort_by_key(|(at, _)| *at);
    let lines: String =
        log.iter().map(|(at, line)| format!("{} {line}\n", story.times.shown(*at))).collect();
    let text = format!("{written}\n{lines}");

    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("forecast");
    fs::create_dir_all(&folder)
        .and_then(|()| fs::write(folder.join(format!("{name}.log")), text))
        .expect("the target folder can be written");
}
