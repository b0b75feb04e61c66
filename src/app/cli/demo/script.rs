//! What people do in each week of a demo. The hosts are chosen by the policies, so that any home can
//! be shown.

use std::ops::Range;
use std::time::Duration;

use jiff::civil::Time;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};
use serde_json::json;
use spot_model::{Here, HostName, Tier, Vmid};
use spot_policy::Policy;
use spot_service::Command;
use spot_sim::{Scripted, World};

pub const USER: &str = "anna";
const BACKUP_LASTS: &str = "40m";
const DOWN_HOURS: u64 = 2;
const FILM_BEGINS: Time = Time::constant(21, 30, 0, 0);
const FILM_ENDS: Time = Time::constant(23, 30, 0, 0);
/// The guest of the README's home that streams films.
const JELLYFIN: Vmid = Vmid(201);
const DAY: Duration = Duration::from_hours(24);

/// What the user does. Day 0 is the first, which in the built-in homes is a Monday.
#[derive(Clone, Copy)]
pub struct Routine {
    /// When the user requests the strongest host on each day of a week, and for how many hours.
    requests: [Option<(Time, u64)>; 7],
    /// When a backup of that host begins on the first day.
    backup_at: Option<Time>,
    /// The day and time at which the user turns off the host that then has the second vote.
    down_at: Option<(u16, Time)>,
    /// The days of a week with a film.
    film_days: &'static [u16],
}

impl Routine {
    /// Work on two days, and games on three. The backup begins shortly before the first request
    /// ends.
    const OF_ANY_HOME: Routine = Routine {
        requests: [
            Some((Time::constant(9, 10, 0, 0), 4)),
            None,
            Some((Time::constant(19, 30, 0, 0), 3)),
            Some((Time::constant(9, 0, 0, 0), 8)),
            Some((Time::constant(20, 0, 0, 0), 5)),
            Some((Time::constant(13, 0, 0, 0), 7)),
            None,
        ],
        backup_at: Some(Time::constant(12, 55, 0, 0)),
        down_at: Some((0, Time::constant(23, 30, 0, 0))),
        film_days: &[],
    };

    /// This home begins in the afternoon, so the first request comes a day later.
    pub const OF_README: Routine = {
        let mut requests = Routine::OF_ANY_HOME.requests;
        requests.swap(0, 1);
        Routine { requests, backup_at: None, down_at: None, film_days: &[0, 5] }
    };

    /// The user also tries to turn off host2, which is still on after the film.
    pub const WITH_DEFAULT_VOTES: Routine =
        Routine { down_at: Some((1, Time::constant(0, 30, 0, 0))), ..Routine::OF_README };
}

/// A command of the user.
#[derive(Clone)]
pub struct UserCommand {
    pub at: Timestamp,
    pub command: Command,
    /// The command as the user would type it.
    typed: String,
}

impl UserCommand {
    /// The line that reports it.
    pub fn describe(&self) -> String {
        format!("{USER} runs `{}`", self.typed)
    }
}

pub struct Script {
    /// The strongest host that may sleep.
    strongest: Option<HostName>,
    /// A cheaper host that may sleep.
    voter: Option<HostName>,
    routine: Routine,
    start: Timestamp,
    pub here: Here,
    pub zone: TimeZone,
}

impl Script {
    pub fn new(policy: &Policy, world: &World) -> Script {
        let of_tier = |tier: Tier| {
            policy
                .hosts()
                .iter()
                .filter(|(_, host)| host.tier == tier)
                .map(|(name, _)| name)
                .find(|name| world.host(name).is_some())
                .cloned()
        };
        let zone = policy
            .rules()
            .iter()
            .flat_map(|rule| &rule.run)
            .map(|window| window.zone())
            .min_by_key(|zone| zone.iana_name());
        let mut may_sleep = [Tier::High, Tier::Medium].into_iter().filter_map(of_tier);

        Script {
            strongest: may_sleep.next(),
            voter: may_sleep.next(),
            routine: Routine::OF_ANY_HOME,
            start: world.start(),
            here: of_tier(Tier::Low).map_or(Here::Outside, Here::Host),
            zone: zone.cloned().unwrap_or(TimeZone::UTC),
        }
    }

    pub fn with_routine(self, routine: Routine) -> Script {
        Script { routine, ..self }
    }

    /// A script in which nobody does anything.
    pub fn without_people(self, here: Here) -> Script {
        Script { strongest: None, voter: None, here, ..self }
    }

    /// `time` on the given day, where the first is 0; `None` if the demo begins after it.
    fn on_day(&self, day: u16, time: Time) -> Option<Timestamp> {
        let first = self.start.to_zoned(self.zone.clone()).date();
        let date = first.checked_add(i32::from(day).days()).ok()?;
        self.zone.to_timestamp(date.to_datetime(time)).ok().filter(|at| self.start <= *at)
    }

    /// The events in the simulated cluster: the backup and the films that `spot` has to wait for.
    pub fn cluster_events(&self, days: u16) -> anyhow::Result<Vec<Scripted>> {
        let mut events = Vec::new();

        let backup_at = self.up(0).and(self.routine.backup_at).and_then(|at| self.on_day(0, at));
        if let Some((host, at)) = self.strongest.as_ref().zip(backup_at) {
            let backup = json!({ "host": host, "kind": "vzdump", "for": BACKUP_LASTS });
            events.push(json!({ "at": at, "task": backup }));
        }

        for film in self.films(days) {
            let streaming = json!({ "guest": JELLYFIN, "cpu": "40%", "network": "2 MB/s" });
            let idle = json!({ "guest": JELLYFIN, "cpu": "1%", "network": "0 MB/s" });
            events.push(json!({ "at": film.start, "load": streaming }));
            events.push(json!({ "at": film.end, "load": idle }));
        }

        Ok(serde_json::from_value(events.into())?)
    }

    /// When the user watches a film in the first `days` days.
    pub fn films(&self, days: u16) -> Vec<Range<Timestamp>> {
        (0..days)
            .filter(|day| self.routine.film_days.contains(&(day % 7)))
            .filter_map(|day| Some(self.on_day(day, FILM_BEGINS)?..self.on_day(day, FILM_ENDS)?))
            .collect()
    }

    /// The commands of the first `days` days, in order of time.
    pub fn commands(&self, days: u16) -> Vec<UserCommand> {
        let end = self.start + DAY * u32::from(days);
        let mut commands: Vec<_> = (0..=days)
            .filter_map(|day| self.up(day))
            .chain(self.down())
            .filter(|command| command.at < end)
            .collect();
        commands.sort_by_key(|command| command.at);
        commands
    }

    fn up(&self, day: u16) -> Option<UserCommand> {
        let host = self.strongest.as_ref()?;
        let (time, hours) = self.routine.requests[usize::from(day % 7)]?;

        let command = Command::Up {
            from: None,
            hosts: vec![host.clone()],
            guest: None,
            until: None,
            for_seconds: Some(hours * 3600),
            because: None,
            alone: false,
        };
        let typed = format!("spot up {host} --for {hours}h");
        Some(UserCommand { at: self.on_day(day, time)?, command, typed })
    }

    pub fn down(&self) -> Option<UserCommand> {
        let host = self.voter.as_ref()?;
        let (day, time) = self.routine.down_at?;

        let hosts = vec![host.clone()];
        let command = Command::Down {
            hosts,
            until: None,
            for_seconds: Some(DOWN_HOURS * 3600),
            leave_others: false,
        };
        let typed = format!("spot down {host} --for {DOWN_HOURS}h");
        Some(UserCommand { at: self.on_day(day, time)?, command, typed })
    }
}
