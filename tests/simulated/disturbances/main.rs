//! The README's home runs for a month without harm or a warning, a harmless disturbance does not
//! change its day, and a failure causes one true alarm or none (docs/contributing/testing.md).
//!
//! `tests/run disturbances` passes its options on as `SPOT_DISTURBANCES_FROM` and `_SEEDS`. A case
//! that fails leaves its story and its log in `target/tmp/disturbances`.

mod alarms;
mod disturbance;
mod failure;
mod home;
mod judge;
mod life;
mod phase;
mod polls;
mod run;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use alarms::{Aftermath, DEAD_HOST_REPORTED_WITHIN};
use disturbance::{Disturbance, Kind};
use failure::{Failure, FailureKind, HOSTS, unlock_as_told};
use fastrand::Rng;
use home::Home;
use judge::Comparison;
use libtest_mimic::{Arguments, Failed, Trial};
use life::FilmEnd;
use phase::Phase;
use polls::{ALWAYS, NEVER};
use run::Run;
use spot_testkit::sample;

const MONTH_DAYS: u64 = 30;
/// The sample has this many days of the month …
const SAMPLE_DAYS: u64 = 3;
/// … and one in this many disturbed days, which covers each kind of disturbance.
const SAMPLE_EVERY: usize = 6;
/// `spot` may need this long to see that a disturbance is over.
const RECOVERY: Duration = Duration::from_mins(1);
/// No poll is skipped during a disturbance, and for this long after it.
const WATCHED_FOR: Duration = Duration::from_mins(5);

fn main() {
    let arguments = Arguments::from_args();
    let first = sample::size("SPOT_DISTURBANCES_FROM", 1, 1);
    let seeds = first..first + sample::size("SPOT_DISTURBANCES_SEEDS", 1, 6);

    let mut trials = vec![month(first), month(first + 1)];
    trials.extend(seeds.flat_map(disturbed_days));

    let trials = sample::of(&arguments, trials, |index, name| {
        name.starts_with("month") || index.is_multiple_of(SAMPLE_EVERY)
    });
    libtest_mimic::run(&arguments, trials).exit();
}

fn month(seed: u64) -> Trial {
    let name = format!("month-{seed}");
    let days = sample::size("SPOT_DISTURBANCES_DAYS", SAMPLE_DAYS, MONTH_DAYS);
    Trial::test(name.clone(), move || {
        let mut home = Home::generate(seed, days);
        // Many warnings are sent only after half an hour, so a short backup would hide them.
        home.backup_lasts = "60m";
        let run = Run::of(&home, &[], NEVER);
        verdict(&name, &run, &judge::undisturbed(&home, &run))
    })
}

/// The day of a seed without a disturbance, and then with each kind in each phase, and with each
/// failure.
fn disturbed_days(seed: u64) -> Vec<Trial> {
    let day = Arc::new(Day { home: Home::generate(seed, 1), undisturbed: OnceLock::new() });
    let name = format!("day-{seed}/undisturbed");
    let mut trials = vec![Trial::test(name.clone(), {
        let day = day.clone();
        move || verdict(&name, day.undisturbed(), &judge::undisturbed(&day.home, day.undisturbed()))
    })];

    let has_late_film = FilmEnd::of(seed, 0) != FilmEnd::InWindow;
    let phases =
        Phase::ALL.into_iter().filter(|phase| has_late_film || *phase != Phase::KeptOnByUse);
    let mut rng = Rng::with_seed(seed);
    for phase in phases.clone() {
        for kind in Kind::ALL {
            let name = format!("day-{seed}/{phase:?}/{kind:?}");
            let (day, mut rng) = (day.clone(), rng.fork());
            trials.push(Trial::test(name.clone(), move || {
                let placed =
                    Disturbance::place(kind, phase, &day.home, day.undisturbed(), &mut rng);
                day.check(&name, &placed)
            }));
        }
    }

    let of_one_host = [FailureKind::DeadAfterPowerCut, FailureKind::Hang, FailureKind::Reboot]
        .into_iter()
        .flat_map(|kind| HOSTS.map(|(host, _)| kind(host)));
    let after_boots = [FailureKind::RepeatedPowerCuts, FailureKind::PowerCutAfterWake];
    for kind in phases.map(FailureKind::PowerCut).chain(of_one_host).chain(after_boots) {
        let name = format!("day-{seed}/{}", kind.name());
        let (day, mut rng) = (day.clone(), rng.fork());
        trials.push(Trial::test(name.clone(), move || {
            let placed = Failure::place(kind, &day.home, day.undisturbed(), &mut rng);
            day.check_failure(&name, &placed)
        }));
    }
    trials
}

struct Day {
    home: Home,
    undisturbed: OnceLock<Run>,
}

impl Day {
    fn undisturbed(&self) -> &Run {
        self.undisturbed.get_or_init(|| Run::of(&self.home, &[], NEVER))
    }

    fn check(&self, name: &str, disturbance: &Disturbance) -> Result<(), Failed> {
        let Disturbance { period, events, .. } = disturbance;
        let with = &Run::of(&self.home, events, period.start..period.end + WATCHED_FOR);

        // A request that the disturbance hits may be refused. The day must then go as if nobody
        // had made it.
        let hit = period.start..period.end + RECOVERY;
        let mut home = self.home.clone();
        let without = if with.has_refusal(&hit) {
            home.uses.retain(|used| used.request.as_ref().is_none_or(|(at, _)| !hit.contains(at)));
            &Run::of(&home, &[], NEVER)
        } else {
            self.undisturbed()
        };

        let comparison = Comparison { home: &home, disturbance, with, without };
        if !comparison.findings().is_empty() || comparison.early_stops().is_empty() {
            return report(name, &comparison);
        }

        // Skipped polls may have delayed the stop in the undisturbed run.
        let with = &Run::of(&self.home, events, ALWAYS);
        let without = &Run::of(&home, &[], ALWAYS);
        report(name, &Comparison { with, without, ..comparison })
    }

    fn check_failure(&self, name: &str, failure: &Failure) -> Result<(), Failed> {
        let Failure { home, period, awaited_from, events, .. } = failure;
        let watched = period.start..*awaited_from + DEAD_HOST_REPORTED_WITHIN;
        let mut run = Run::of(home, events, watched.clone());
        if let Some(unlock) = unlock_as_told(&run) {
            run = Run::of(home, &[events.as_slice(), &[unlock]].concat(), watched);
        }

        let with = &run;
        let without = self.undisturbed();

        let mut findings = Aftermath { failure, with, without }.findings();
        if !findings.is_empty() {
            without.save(&format!("{name}-without"));
            findings.push(format!("The failure began {}.", with.times.shown(period.start)));
        }
        verdict(name, with, &findings)
    }
}

fn report(name: &str, comparison: &Comparison<'_>) -> Result<(), Failed> {
    let Comparison { disturbance, with, without, .. } = comparison;
    let mut findings = [comparison.findings(), comparison.early_stops()].concat();
    if !findings.is_empty() {
        without.save(&format!("{name}-without"));
        let began = with.times.shown(disturbance.period.start);
        findings.push(format!("The disturbance began {began}."));
    }
    verdict(name, with, &findings)
}

fn verdict(name: &str, run: &Run, findings: &[String]) -> Result<(), Failed> {
    if findings.is_empty() {
        return Ok(());
    }
    let path = run.save(name);
    Err(format!("{}\nSee {} and the log beside it.", findings.join("\n"), path.display()).into())
}
