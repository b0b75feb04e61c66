//! Homes whose guests are not perfectly idle. Their host must sleep every night, and cut no late
//! film. Only a guest beyond the limits of an idle level may keep it on, and must then be reported
//! after a day. The warning must blame no other guest or film.
//!
//! The homes are drawn like the others, but nobody follows a remedy, and nothing breaks. The judge
//! knows only the windows, when each host was really up, and the notifications.

use std::ops::Range;
use std::rc::Rc;
use std::time::Duration;

use fastrand::Rng;
use libtest_mimic::Failed;
use serde_json::{Value, json};
use spot_model::Vmid;

use crate::diary::{Diary, Subject, Warning};
use crate::hibernation::DESKTOP;
use crate::home::{Home, Host, Shape, chance, pick};
use crate::house::story_with;
use crate::idle_guests::{self, BUSY_AT_TIMES, NEVER_IDLE, NOISY, PEAKING, QUIET};
use crate::owner::LEASE;
use crate::periods::{hours, minutes};
use crate::run::{Household, LeftAlone};
use crate::{folder, seeds};

const WARNING: &str = "stays_on_daily";
/// The manual says that the warning comes this long after the sleep was first due.
const WHOLE_DAY: Duration = hours(24);
/// If a guest is idle at times, the warning may come only with the third missed sleep.
const THREE_SLEEPS: Duration = hours(3 * 24);
/// A guest is stopped some minutes before its host goes off.
const TOLERANCE: Duration = minutes(10);
const WARNED_WITHIN: Duration = hours(1);
/// The owner has tested the wakes by this time on Monday, and does nothing afterwards.
const MOVED_IN: Duration = hours(12);
/// The run ends on Friday morning.
const DAYS: u32 = 4;
const LASTS: Duration = hours(4 * 24 + 9);
const FIRST_VMID: u32 = 300;
const FILM_BEGINS_BEFORE: Duration = minutes(30);
/// After a film, this allows for its quiet time, and for a backup that comes too soon for a sleep.
const SLEEPS_WITHIN: Duration = hours(2);

/// A warning may name this guest, but need not, because it has a lull every day.
const NOT_ALWAYS_NOTICED: &str = "qbittorrent";

struct NoisyHome {
    home: Rc<Home>,
    /// The host with the added guests.
    host: Host,
    /// Those that may keep it on.
    noisy: Vec<(&'static str, Vmid)>,
    /// The others, including the one that plays late films.
    harmless: Vec<(&'static str, Vmid)>,
    /// How long a film goes on after the window has closed.
    film_runs_over: Duration,
}

#[derive(Default)]
struct Verdict {
    was_kept_on: bool,
    failures: Vec<String>,
}

pub fn only_missed_sleeps_are_reported(seeds: Range<u64>, threads: usize) -> Result<(), Failed> {
    let panicked = || Verdict { failures: vec!["a panic".into()], ..Verdict::default() };
    let verdicts = seeds::play_each(seeds.clone(), threads, play, panicked);

    let kept_on = verdicts.iter().filter(|verdict| verdict.was_kept_on).count();
    let right = verdicts.iter().filter(|verdict| verdict.failures.is_empty()).count();
    println!("\n{right} of {} homes are right; {kept_on} had a host kept on", verdicts.len());

    let mut failures: Vec<_> = verdicts.into_iter().flat_map(|verdict| verdict.failures).collect();
    if seeds.contains(&1) && kept_on == 0 {
        failures.push("no host was kept on, so the warning was not tested".into());
    }
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n").into()) }
}

fn play(seed: u64) -> Verdict {
    let drawn = NoisyHome::draw(seed);
    let household = Household { home: drawn.home.clone(), episodes: Vec::new(), days: DAYS };
    let LeftAlone { diary, mut log, .. } =
        household.play_and_leave_alone(MOVED_IN, LASTS - MOVED_IN);

    let deadline = drawn.deadline(&diary);
    let failures: Vec<_> = drawn
        .false_warnings(&diary)
        .into_iter()
        .chain(deadline.and_then(|at| drawn.missing_warning(&diary, at)))
        .chain(drawn.bad_nights(&diary))
        .chain(diary.promises_broken.iter().map(|(_, what)| what.clone()))
        .map(|what| format!("seed {seed} ({:?}, {:?}): {what}", drawn.home.shape, drawn.noisy))
        .collect();

    if !failures.is_empty() {
        log.sort_by_key(|(at, _)| *at);
        write_log(&format!("noisy-{seed}"), &drawn.home, &log);
    }
    Verdict { was_kept_on: deadline.is_some(), failures }
}

impl NoisyHome {
    /// An odd seed has one or two guests that are never idle. In every home, the guest that plays the
    /// films is noisy itself.
    fn draw(seed: u64) -> NoisyHome {
        let random = &mut Rng::with_seed(seed);
        let (mut home, host) = std::iter::repeat_with(|| Home::draw(&mut random.fork()))
            .find_map(|home| host_that_sleeps_by_its_window(&home).map(|host| (home, host)))
            .expect("homes are drawn until one fits");

        let mut noisy = Vec::new();
        if seed % 2 == 1 {
            let count = random.usize(1..=2);
            noisy = random.choose_multiple(NEVER_IDLE.iter().copied(), count);
            noisy.extend(chance(random, 30).then(|| pick(random, BUSY_AT_TIMES)));
        }
        let peaking = (noisy.is_empty() && chance(random, 50)).then(|| pick(random, PEAKING));
        let others = [pick(random, QUIET), pick(random, NOISY)].into_iter().chain(peaking);

        let film_runs_over = minutes(random.u64(70..170));
        let mut cinema = idle_guests::keys(pick(random, NOISY));
        cinema["habits"] = late_films(home.windows[host].to_hour, film_runs_over);

        let profiles = noisy.iter().copied().chain(others);
        let guests = profiles.map(|profile| (profile.0, idle_guests::keys(profile)));
        let mut added = Vec::new();
        for ((name, keys), vmid) in guests.chain([("cinema", cinema)]).zip((FIRST_VMID..).map(Vmid))
        {
            idle_guests::add(&mut home, (vmid, name, host), &keys);
            added.push((name, vmid));
        }

        let harmless = added.split_off(noisy.len());
        NoisyHome { home: Rc::new(home), host, noisy: added, harmless, film_runs_over }
    }

    /// The nights in which a film was cut, or the host did not sleep although nothing kept it on.
    fn bad_nights(&self, diary: &Diary) -> Vec<String> {
        let &(_, cinema) = self.harmless.last().expect("every home has a cinema");
        let is_up = |subject, from: Duration, until: Duration| {
            diary.times_up(subject).any(|up| up.start <= from && until <= up.end)
        };

        let mut found = Vec::new();
        for day in 0..DAYS {
            let Some(window) = self.home.windows[self.host].on(day) else { continue };
            let film_ends = window.end + self.film_runs_over;
            if !is_up(Subject::Guest(cinema), window.end - FILM_BEGINS_BEFORE, film_ends) {
                found.push(format!("the film of day {day} was cut"));
            }

            let must_sleep = self.noisy.is_empty();
            if must_sleep && is_up(Subject::Host(self.host), film_ends, film_ends + SLEEPS_WITHIN) {
                found.push(format!("{} did not sleep after the film of day {day}", self.host));
            }
        }
        found
    }

    /// The noisy guests that `spot` cannot overlook.
    fn noticed(&self) -> impl Iterator<Item = &(&'static str, Vmid)> {
        self.noisy.iter().filter(|(name, _)| *name != NOT_ALWAYS_NOTICED)
    }

    /// When the host has been kept on for so long that the warning is due, if it has.
    fn deadline(&self, diary: &Diary) -> Option<Duration> {
        let has_no_pause = self.noticed().any(|(name, _)| is_never_idle(name));
        let length = if has_no_pause { WHOLE_DAY } else { THREE_SLEEPS };

        let due = window_ends(diary, self.host).filter(|end| *end > MOVED_IN);
        kept_on_for(length, diary, self.host, due).filter(|at| *at + WARNED_WITHIN < LASTS)
    }

    fn false_warnings(&self, diary: &Diary) -> Vec<String> {
        let falsehood = |sent: &Warning| {
            let what = self.what_is_false(diary, sent)?;
            Some(format!("a warning {what}: {}", sent.sentence))
        };
        diary.warnings.iter().filter(|sent| sent.code == WARNING).filter_map(falsehood).collect()
    }

    fn what_is_false(&self, diary: &Diary, sent: &Warning) -> Option<String> {
        if self.is_kept_on_for_storage(diary, sent) {
            return None;
        }
        if self.noisy.is_empty() || sent.host != Some(self.host) {
            return Some("is about a host without a noisy guest".to_owned());
        }

        // Every host is on when the story begins, so a sleep is also due after its first lease.
        let due = std::iter::once(LEASE).chain(window_ends(diary, self.host));
        let overdue = kept_on_for(WHOLE_DAY, diary, self.host, due);
        if overdue.is_none_or(|at| sent.at + TOLERANCE < at) {
            return Some("came before a sleep had waited for a day".to_owned());
        }

        let is_named = |vmid: &Vmid| diary.is_about(sent, Subject::Guest(*vmid));
        if let Some((name, _)) = self.harmless.iter().find(|(_, vmid)| is_named(vmid)) {
            return Some(format!("blames {name}"));
        }

        self.noticed().find_map(|(name, vmid)| {
            let is_called_so = is_named(vmid) && sent.sentence.contains("never idle");
            match (is_never_idle(name), is_called_so) {
                (true, false) => Some(format!("does not say that {name} is never idle")),
                (false, true) => Some(format!("says that {name} is never idle")),
                (true, true) | (false, false) => None,
            }
        })
    }

    /// Whether a warning rightly says that the server of the desktop's disk misses its sleep too,
    /// because the desktop runs on beside a noisy guest.
    fn is_kept_on_for_storage(&self, diary: &Diary, sent: &Warning) -> bool {
        let server = self.home.desktop.and_then(|desktop| desktop.storage_host);
        let Some(server) = server.filter(|server| sent.host == Some(*server)) else { return false };

        let has_stayed_up = |subject| {
            diary.times_up(subject).any(|up| up.start + WHOLE_DAY <= sent.at && sent.at <= up.end)
        };
        !self.noisy.is_empty()
            && diary.is_about(sent, Subject::Guest(DESKTOP))
            && [Subject::Host(server), Subject::Host(self.host), Subject::Guest(DESKTOP)]
                .into_iter()
                .all(has_stayed_up)
    }

    /// What is wrong with how the owner was warned, which was due at the `deadline`.
    fn missing_warning(&self, diary: &Diary, deadline: Duration) -> Option<String> {
        let host = self.host;
        let is_about_host = |sent: &&Warning| sent.code == WARNING && sent.host == Some(host);
        let warnings: Vec<_> = diary.warnings.iter().filter(is_about_host).collect();

        let fault = match warnings[..] {
            [] => "was not reported".to_owned(),
            [only] if only.at > deadline + WARNED_WITHIN => "was reported late".to_owned(),
            [only] if only.over.is_some() => "its warning was called over".to_owned(),
            [only]
                if !self
                    .noisy
                    .iter()
                    .any(|(_, vmid)| diary.is_about(only, Subject::Guest(*vmid))) =>
            {
                format!("its warning names no noisy guest: {}", only.sentence)
            }
            [_] => return None,
            _ => "was reported more than once".to_owned(),
        };
        Some(format!("{host} was kept on, and {fault}"))
    }
}

fn is_never_idle(name: &str) -> bool {
    NEVER_IDLE.iter().any(|(known, _)| *known == name)
}

/// A host with a window that neither the quorum nor another host keeps on.
fn host_that_sleeps_by_its_window(home: &Home) -> Option<Host> {
    let storage_host = home.desktop.and_then(|desktop| desktop.storage_host);
    home.sleepers.iter().copied().find(|host| {
        let is_voter = home.shape == Shape::Stock && *host == "host2";
        home.windows.contains_key(host) && !is_voter && storage_host != Some(host)
    })
}

/// Every evening a film begins shortly before the window closes, and `runs_over` its end.
fn late_films(closing_hour: u64, runs_over: Duration) -> Value {
    let from = format!("{:02}:30", (closing_hour - 1) % 24);
    let length = format!("{}s", (FILM_BEGINS_BEFORE + runs_over).as_secs());
    json!([{ "from": from, "for": length, "cpu": "3%", "network": "300 kB/s" }])
}

fn window_ends(diary: &Diary, host: Host) -> impl Iterator<Item = Duration> {
    diary.open_windows(host, 0..DAYS).into_iter().map(|open| open.end)
}

/// When `host` had first stayed up for this `length` after one of the times at which its sleep was
/// `due`.
fn kept_on_for(
    length: Duration,
    diary: &Diary,
    host: Host,
    due: impl Iterator<Item = Duration>,
) -> Option<Duration> {
    let has_stayed_up = |due: &Duration| {
        diary.times_up(Subject::Host(host)).any(|up| up.start <= *due && *due + length <= up.end)
    };
    due.filter(has_stayed_up).min().map(|due| due + length)
}

pub fn write_log(name: &str, home: &Home, log: &[(Duration, String)]) {
    let times = story_with(&home.story, &[]).times;
    let lines: String =
        log.iter().map(|(at, line)| format!("{} {line}\n", times.shown(*at))).collect();

    let path = folder().join(format!("{name}.log"));
    std::fs::create_dir_all(folder())
        .and_then(|()| std::fs::write(&path, format!("{}\n{lines}", home.story)))
        .expect("the target folder can be written");
    eprintln!("  See {}.", path.display());
}
