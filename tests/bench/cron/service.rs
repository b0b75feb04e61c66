//! Four weeks of a home under the real service, with the people who help it as they would help cron.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::rc::Rc;
use std::time::Duration;

use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan, civil};
use serde::Serialize;
use serde_json::json;
use spot_advise::doors::ProposedDoor;
use spot_advise::trial::{Trial, WARM_UP};
use spot_model::{HostName, Vmid};
use spot_planner::status::Severity;
use spot_policy::Policy;
use spot_service::Command;
use spot_service::outbox::Outbox;
use spot_sim::{MissedUse, Scripted, World};
use spot_story::play::{self, CompletedTurn, Hooks, Pace, ScenarioEvent, Simulation};
use spot_story::{STRIDE, block_on_local};

use crate::Figures;
use crate::home::{Activity, Home, windows};
use crate::times::{LENGTH, Period, in_hours, total, weeks};

/// The guests change in the first window after this time, which is in the second week.
const CHANGES_AFTER: Duration = Duration::from_hours(8 * 24);
const OWNER_ANSWERS_AT: civil::Time = civil::time(8, 0, 0, 0);
/// A client tries its door once a minute, for this many minutes.
const CLIENT_TRIES: u64 = 10;
/// A guest that is away for longer than this has cut off what it was doing. A migration takes less.
const CUT_AFTER: Duration = Duration::from_mins(1);

/// How the weeks differ from the ordinary ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    None,
    /// A noisy container is added, and another guest becomes noisier. The owner follows each warning
    /// on the next morning.
    NoisierAndAnswered,
    NoisierAndIgnored,
    /// Nobody wakes a host by hand: each guest that people use has a door.
    Doors,
}

/// How long people have waited for a guest that was off.
#[derive(Serialize)]
pub struct Waits {
    count: usize,
    median_seconds: u64,
    longest_seconds: u64,
}

pub fn play(home: &Home, life: &[Activity], policy: &Policy, change: Change) -> Figures {
    let mut world = home.world(weeks().start - WARM_UP);
    if matches!(change, Change::NoisierAndAnswered | Change::NoisierAndIgnored) {
        make_noisier(home, policy, &mut world);
    }

    let uses = life.iter().filter(|activity| activity.is_person);
    let (doors, events) = if change == Change::Doors {
        let doors =
            uses.clone().map(|used| door(used.guest)).map(|door| (door.name.clone(), door.door()));
        (doors.collect(), uses.flat_map(visits).collect())
    } else {
        ([].into(), by_hand(home, policy, uses))
    };

    let observer = Rc::new(Observer::new(home, change));
    let trial = Trial { world, policy: policy.clone(), here: home.here(), doors, events };
    let simulation = block_on_local(play::play(trial.scenario(LENGTH), &observer));

    let world = simulation.world();
    let tally = world.tally();
    assert!(tally.promises_broken.is_empty(), "{}: {:?}", home.name, tally.promises_broken);
    assert_eq!(tally.backups_failed, 0, "a backup has failed in {} with {change:?}", home.name);

    let seen = observer.seen.borrow();
    let mut figures = Figures {
        hours_on: in_hours(seen.time_on),
        warnings: Some(seen.warnings),
        waits: (change == Change::Doors).then(|| waits(life, world.missed_use())),
        ..Figures::default()
    };
    for activity in life {
        let Period { start, end } = activity.period;
        let is_cut = world.missed_use().iter().any(|missed| {
            let is_long = missed.from + CUT_AFTER < missed.until.min(end);
            missed.guest == activity.guest && start < missed.from && is_long
        });
        figures.count(activity, is_cut);
    }
    figures
}

/// The time since the start of the service.
fn after(at: Timestamp) -> Duration {
    at.duration_since(weeks().start - WARM_UP).unsigned_abs()
}

fn command(ask: Command, by: &str) -> ScenarioEvent {
    ScenarioEvent::Command { ask, by: by.into(), confirmed: true }
}

/// For a use that begins outside the hours, the person asks for the guest, and takes that back when
/// the use is over.
fn by_hand<'a>(
    home: &Home,
    policy: &Policy,
    uses: impl Iterator<Item = &'a Activity> + Clone,
) -> Vec<(Duration, ScenarioEvent)> {
    let mut events = Vec::new();
    for host in home.sleeping_hosts() {
        let windows = windows(policy, &host);
        let is_outside = |used: &&Activity| {
            used.host == host && !windows.iter().any(|window| window.contains(&used.period.start))
        };

        for used in uses.clone().filter(is_outside) {
            let person = format!("user-of-{}", used.guest);
            let up = Command::Up {
                hosts: Vec::new(),
                guest: Some(used.guest.into()),
                from: None,
                until: None,
                for_seconds: None,
                because: None,
                alone: false,
            };
            let release = Command::ReleaseOwn { host: host.clone(), repeatable: true };
            events.push((after(used.period.start), command(up, &person)));
            events.push((after(used.period.end), command(release, &person)));
        }
    }
    events
}

fn door(guest: Vmid) -> ProposedDoor {
    let [_, _, high, low] = guest.0.to_be_bytes();
    let address = Ipv4Addr::new(10, 2, high, low);
    ProposedDoor { name: format!("guest-{guest}"), guest, address, ports: vec!["443".into()] }
}

fn visits(used: &Activity) -> impl Iterator<Item = (Duration, ScenarioEvent)> {
    (0..CLIENT_TRIES).map(|minute| {
        let at = after(used.period.start) + Duration::from_mins(minute);
        (at, ScenarioEvent::Visit(door(used.guest).name))
    })
}

fn waits(life: &[Activity], missed: &[MissedUse]) -> Waits {
    let wait = |used: &Activity| {
        let start = used.period.start;
        let gap = missed
            .iter()
            .find(|gap| gap.guest == used.guest && (gap.from..gap.until).contains(&start))?;
        Some(gap.until.duration_since(start).unsigned_abs().as_secs())
    };
    let mut seconds: Vec<u64> =
        life.iter().filter(|used| used.is_person).filter_map(wait).collect();
    seconds.sort_unstable();

    Waits {
        count: seconds.len(),
        median_seconds: seconds.get(seconds.len() / 2).copied().unwrap_or(0),
        longest_seconds: seconds.last().copied().unwrap_or(0),
    }
}

/// Both loads are above the default thresholds, and within the limits of an idle level.
fn make_noisier(home: &Home, policy: &Policy, world: &mut World) {
    let host = home.sleeping_hosts().next().expect("a host sleeps");
    let container = json!({ "create_guest": {
        "vmid": 900, "kind": "ct", "name": "new-app", "host": host, "cores": 2, "onboot": true,
        "disks": [{ "storage": home.disk_storage() }], "idle_load": { "cpu": "15%" },
    } });
    let noisier = json!({ "idle_load": { "guest": home.noisy_guest, "network": "80 kB/s" } });

    let mut windows = windows(policy, &host).into_iter();
    let window = windows.find(|window| window.start > weeks().start + CHANGES_AFTER);
    let at = after(window.expect("the host has windows").start) + Duration::from_hours(1);
    let script = [container, noisier]
        .map(|event| Scripted::after(at, serde_json::from_value(event).expect("an event")));
    world.add_script(script.into());
}

/// Counts the time on and the warnings, and answers those as the owner.
struct Observer {
    hosts: Vec<HostName>,
    answers: bool,
    seen: RefCell<Seen>,
}

struct Seen {
    outbox: Outbox,
    last_turn: Timestamp,
    hosts_on: u32,
    time_on: Duration,
    warnings: usize,
    /// When the owner will run `spot learn` for which guest.
    answers: BTreeSet<(Duration, Vmid)>,
}

impl Observer {
    fn new(home: &Home, change: Change) -> Observer {
        let seen = Seen {
            outbox: Outbox::for_all(Severity::Warning, TimeZone::UTC),
            last_turn: weeks().start,
            hosts_on: 0,
            time_on: Duration::ZERO,
            warnings: 0,
            answers: BTreeSet::new(),
        };
        Observer {
            hosts: home.sleeping_hosts().collect(),
            answers: change == Change::NoisierAndAnswered,
            seen: RefCell::new(seen),
        }
    }
}

impl Hooks for Observer {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn pace(&self) -> Pace {
        Pace::OnChange
    }

    fn reactions(&self, simulation: &Simulation) -> Vec<ScenarioEvent> {
        let now = after(simulation.world().now());
        let mut seen = self.seen.borrow_mut();
        let due = seen.answers.extract_if(.., |(at, _)| *at <= now);
        due.map(|(_, guest)| command(Command::Learn { guest: guest.into() }, "owner")).collect()
    }

    fn next_reaction(&self) -> Duration {
        self.seen.borrow().answers.first().map_or(Duration::MAX, |(at, _)| *at)
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let world = simulation.world();
        let now = world.now();
        let seen = &mut *self.seen.borrow_mut();

        seen.time_on += total(&[seen.last_turn..now]) * seen.hosts_on;
        seen.last_turn = now;
        let on = world
            .hosts()
            .filter(|host| self.hosts.contains(&host.name) && host.phase.draws_power());
        seen.hosts_on = on.map(|_| 1).sum();

        let notices = seen.outbox.contents(turn.report.status());
        for warning in notices.into_iter().flat_map(|notice| notice.alerts) {
            eprintln!("{now:.0}: {} → {}", warning.sentence, warning.remedy);
            seen.warnings += 1;

            if self.answers {
                let morning = after(next_morning(world.zone(), now));
                seen.answers.extend(never_idle(&warning.sentence).map(|vmid| (morning, vmid)));
            }
        }
        lasts
    }
}

/// The guests for which a warning leads to `spot learn`: directly for one, and through `spot why`
/// for several.
fn never_idle(warning: &str) -> impl Iterator<Item = Vmid> {
    let (cause, _) = warning.split_once("never idle").unwrap_or_default();
    cause.split("guest ").skip(1).filter_map(|rest| rest.split(' ').next()?.parse().ok().map(Vmid))
}

fn next_morning(zone: &TimeZone, now: Timestamp) -> Timestamp {
    let mornings =
        zone.to_datetime(now).date().series(1.day()).map(|day| day.to_datetime(OWNER_ANSWERS_AT));
    mornings
        .filter_map(|morning| zone.to_timestamp(morning).ok())
        .find(|at| *at > now)
        .expect("a day follows")
}
