//! Three typical homes, whose owners give their hours and press Enter for the rest.

use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;
use std::time::Duration;

use jiff::{Timestamp, civil};
use spot_advise::answers::{Answers, HostHours, Mover};
use spot_advise::suggestion::Suggestion;
use spot_advise::trial::{Trial, WARM_UP};
use spot_advise::{Home, WholeAdvice};
use spot_model::{HostName, Vmid};
use spot_policy::text::PolicyFile;
use spot_sim::World;
use spot_story::block_on_local;
use spot_story::play::{CompletedTurn, Hooks, Pace, Simulation, play};

use super::{here_in, read_home};

/// A Thursday noon in Berlin. The Sunday after it is that of the monthly scrub.
const NOW: &str = "2026-06-11T10:00:00Z";
const DAYS_PLAYED: u64 = 5;
/// A host is woken this long before it is needed.
const BOOT: Duration = Duration::from_mins(15);
/// After a use it waits for the guest to stay idle, and then shuts down.
const WAIT: Duration = Duration::from_mins(45);
const EVENINGS: &str = "Mon-Fri 17:00-24:00, Sat,Sun 09:00-24:00";

struct TypicalHome {
    world: &'static str,
    answers: &'static [(&'static str, &'static str)],
    /// When its backup begins, as a day and a time, and how many minutes it takes.
    backup: (Option<civil::Weekday>, civil::Time, u64),
    scrub_hours: u64,
}

const TOWER: TypicalHome = TypicalHome {
    world: include_str!("tower.yaml"),
    answers: &[("host1", EVENINGS)],
    backup: (Some(civil::Weekday::Sunday), civil::time(1, 0, 0, 0), 40),
    scrub_hours: 5,
};
const MEDIA: TypicalHome = TypicalHome {
    world: include_str!("media.yaml"),
    answers: &[("host2", "always on"), ("host3", EVENINGS)],
    backup: (None, civil::time(2, 30, 0, 0), 45),
    scrub_hours: 6,
};
const POOL: TypicalHome = TypicalHome {
    world: include_str!("pool.yaml"),
    answers: &[("host2", "Mon-Fri 08:00-17:00"), ("host3", "on demand")],
    backup: (None, civil::time(3, 0, 0, 0), 15),
    scrub_hours: 0,
};

fn now() -> Timestamp {
    NOW.parse().unwrap()
}

fn enter() -> Answers {
    Answers { takes_proposal: true, mover: Mover::Spot, ..Answers::default() }
}

impl TypicalHome {
    fn world(&self, start: Timestamp) -> World {
        World::read(&format!("start: {start}\n{}", self.world)).unwrap()
    }

    fn home(&self, files: &[PolicyFile]) -> Home {
        read_home(self.world(now()), files)
    }

    fn advice(&self) -> WholeAdvice {
        let mut answers = enter();
        for (host, hours) in self.answers {
            answers.hours.insert((*host).into(), HostHours::from_answer(hours).unwrap());
        }
        WholeAdvice::proposing(&self.home(&[]), &answers).unwrap().1
    }

    /// The times of backups and of the scrub.
    fn upkeep(&self, world: &World) -> Vec<Range<Timestamp>> {
        let (weekday, time, minutes) = self.backup;
        let first = world.zone().to_datetime(now()).date();
        let at = |day: civil::Date, time| world.zone().to_timestamp(day.to_datetime(time)).unwrap();

        let mut times = Vec::new();
        for day in first.series(jiff::Span::new().days(1)).take(DAYS_PLAYED as usize + 1) {
            if weekday.is_none_or(|weekday| weekday == day.weekday()) {
                times.push(at(day, time)..at(day, time) + Duration::from_mins(minutes));
            }
            if day.weekday() == civil::Weekday::Sunday && self.scrub_hours > 0 {
                let begins = at(day, civil::time(0, 24, 0, 0));
                times.push(begins..begins + Duration::from_hours(self.scrub_hours));
            }
        }
        times
    }

    /// Lives some days on the home itself, and returns when a host was on without a cause.
    fn needless_times_on(&self) -> Vec<String> {
        let mut policy = self.advice().policy;
        policy.hosts.values_mut().for_each(|host| host.wake.proven = true);
        let world = self.world(now() - WARM_UP);
        let until = now() + Duration::from_hours(24 * DAYS_PLAYED);

        let causes_of = |host: &HostName| {
            let guests: Vec<Vmid> = world
                .guests()
                .filter(|guest| guest.host == *host)
                .map(|guest| guest.vmid)
                .collect();
            let uses = guests.into_iter().flat_map(|guest| world.uses_of(guest, now(), until));
            uses.chain(self.upkeep(&world)).collect::<Vec<_>>()
        };
        let sleepers = self.answers.iter().filter(|(_, hours)| *hours != "always on");
        let sleepers: Vec<_> =
            sleepers.map(|(host, _)| (HostName::new(*host), causes_of(&(*host).into()))).collect();

        let watch = Rc::new(PowerWatch::default());
        let here = here_in(&world);
        let trial = Trial { world, policy: policy.clone(), here, doors: [].into(), events: vec![] };
        block_on_local(play(trial.scenario(Duration::from_hours(24 * DAYS_PLAYED)), &watch));

        let mut needless = Vec::new();
        for (host, causes) in &sleepers {
            let is_explained = |at: Timestamp| {
                [at - WAIT, at, at + BOOT].iter().any(|at| policy.opening(host, *at, &[]).is_some())
                    || causes.iter().any(|cause| cause.start - BOOT <= at && at <= cause.end + WAIT)
            };
            let seen_on = watch.seen_on.borrow();
            assert!(seen_on.iter().any(|(on, _)| on == host), "{host} was never on");

            let times = seen_on.iter().filter(|(on, at)| on == host && *at >= now());
            let times = times.filter(|(_, at)| !is_explained(*at));
            needless.extend(times.map(|(_, at)| format!("{host} at {at:.0}")));
        }
        needless
    }
}

/// Notes after each turn which hosts draw power in the simulated cluster.
#[derive(Default)]
struct PowerWatch {
    seen_on: RefCell<Vec<(HostName, Timestamp)>>,
}

impl Hooks for PowerWatch {
    fn turn_interval(&self) -> Option<Duration> {
        Some(Duration::from_mins(15))
    }

    fn pace(&self) -> Pace {
        Pace::InHaste
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        _: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let world = simulation.world();
        let on = world.hosts().filter(|host| host.phase.draws_power());
        self.seen_on.borrow_mut().extend(on.map(|host| (host.name.clone(), world.now())));
        lasts
    }
}

#[test]
#[ignore = "slow; tests/run proposals runs it"]
fn outside_its_hours_a_host_is_on_only_for_a_use_a_job_a_backup_or_a_scrub() {
    for home in [TOWER, MEDIA, POOL] {
        assert_eq!(home.needless_times_on(), [""; 0], "{}", home.advice().proposal.unwrap().text);
    }
}

#[test]
fn the_policy_is_short_and_enter_changes_nothing_in_a_second_run() {
    for home in [TOWER, MEDIA, POOL] {
        let text = home.advice().proposal.unwrap().text;
        let is_content = |line: &&str| !line.is_empty() && !line.trim_start().starts_with('#');
        assert!(text.lines().filter(is_content).count() <= 13, "{text}");
        assert!(text.contains("- { match: { any: true }, otherwise: shutdown }"), "{text}");
        for needless in ["cpu:", "traffic:", "sent:", "needs:", "tag:"] {
            assert!(!text.contains(needless), "{needless} {text}");
        }

        let saved = [PolicyFile { name: "home.yaml".into(), text: text.clone() }];
        let (_, again) = WholeAdvice::proposing(&home.home(&saved), &enter()).unwrap();
        assert_eq!(again.proposal.unwrap().text, text);
    }
}

#[test]
fn only_the_vm_that_fits_on_the_always_on_host_migrates() {
    let rules = POOL.advice().policy.guests;
    let [forgejo, _last] = &rules[..] else { panic!("{rules:?}") };
    assert_eq!(forgejo.matches.vmids, Some([Vmid(201)].into()));
    assert_eq!(forgejo.prefer, ["host2", "host1"].map(HostName::new));
}

#[test]
fn the_suggestion_has_no_window_for_maintenance_at_night() {
    let home = TOWER.home(&[]);
    let HostHours::On(windows) = Suggestion::of(&home, &enter(), &"host1".into()).hours else {
        panic!("the weekend has other hours than the working days");
    };

    assert_eq!(windows.len(), 2, "{windows:?}");
    for window in windows {
        let ends_by_one = window.from < window.until || window.until.hour() < 1;
        assert!(window.from.hour() >= 6 && ends_by_one, "{window}");
    }
}

#[test]
fn a_script_shuts_a_nas_down_only_with_a_host_that_it_names() {
    let (_, advice) = WholeAdvice::proposing(&TOWER.home(&[]), &enter()).unwrap();
    let text = advice.proposal.unwrap().text;
    assert!(text.contains("{ match: { vmid: [100] }, otherwise: keep-awake }"), "{text}");
}
