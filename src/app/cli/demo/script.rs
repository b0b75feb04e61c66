//! What people do on each day of a demo. The hosts are chosen by the policies, so that any home can
//! be shown.

use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::Time;
use jiff::tz::TimeZone;
use spot_model::{Here, HostName, Tier};
use spot_policy::Policy;
use spot_service::Command;
use spot_sim::{Scripted, World};

pub const USER: &str = "anna";
/// A backup begins on the strongest host, if that is in one of its windows then.
const BACKUP_AT: Time = Time::constant(8, 10, 0, 0);
const BACKUP_LASTS: &str = "40m";
/// The user asks for that host …
const UP_AT: Time = Time::constant(10, 15, 0, 0);
/// … and in the evening turns off the host that then has the second vote.
const DOWN_AT: Time = Time::constant(19, 0, 0, 0);
/// Both commands are for this long.
const HOURS: u64 = 2;
const DAY: Duration = Duration::from_hours(24);

/// A command of the user.
#[derive(Clone)]
pub struct UserCommand {
    pub at: Timestamp,
    pub command: Command,
    /// The command as the user would type it.
    pub typed: String,
}

pub struct Script {
    /// The strongest host that may sleep.
    strongest: Option<HostName>,
    /// A cheaper host that may sleep.
    voter: Option<HostName>,
    start: Timestamp,
    pub here: Here,
    pub zone: TimeZone,
}

impl Script {
    pub fn new(policy: &Policy, world: &World) -> Script {
        let of_tier = |tier: Tier| {
            let hosts = policy.hosts().iter().filter(move |(_, host)| host.tier == tier);
            hosts.map(|(name, _)| name).find(|name| world.host(name).is_some()).cloned()
        };
        let windows = policy.rules().iter().flat_map(|rule| &rule.run);
        let zone = windows.map(|window| window.zone()).min_by_key(|zone| zone.iana_name());
        let mut may_sleep = [Tier::High, Tier::Medium].into_iter().filter_map(of_tier);
        Script {
            strongest: may_sleep.next(),
            voter: may_sleep.next(),
            start: world.start(),
            here: of_tier(Tier::Low).map_or(Here::Outside, Here::Host),
            zone: zone.cloned().unwrap_or(TimeZone::UTC),
        }
    }

    /// A script in which nobody does anything.
    pub fn without_people(self, here: Here) -> Script {
        Script { strongest: None, voter: None, here, ..self }
    }

    /// `time` on the first day; `None` if the demo begins after it.
    fn on_first_day(&self, time: Time) -> Option<Timestamp> {
        let day = self.start.to_zoned(self.zone.clone()).date();
        self.zone.to_timestamp(day.to_datetime(time)).ok().filter(|at| self.start <= *at)
    }

    /// The events in the simulated cluster: a backup that `spot` has to wait for.
    pub fn cluster_events(&self, policy: &Policy) -> anyhow::Result<Vec<Scripted>> {
        let (Some(host), Some(at)) = (&self.strongest, self.on_first_day(BACKUP_AT)) else {
            return Ok(Vec::new());
        };
        if policy.scheduled(host, at, &[]).next().is_none() {
            return Ok(Vec::new());
        }
        let backup = serde_json::json!({ "host": host, "kind": "vzdump", "for": BACKUP_LASTS });
        Ok(serde_json::from_value(serde_json::json!([{ "at": at, "task": backup }]))?)
    }

    /// The commands in order of time, the same every day.
    pub fn commands(&self, days: u16) -> Vec<UserCommand> {
        let first_day = Vec::from_iter(self.up().into_iter().chain(self.down()));
        let mut commands = Vec::new();
        for day in 0..u32::from(days) {
            for daily in &first_day {
                commands.push(UserCommand { at: daily.at + DAY * day, ..daily.clone() });
            }
        }
        commands
    }

    fn up(&self) -> Option<UserCommand> {
        let host = self.strongest.as_ref()?;
        let command = Command::Up {
            from: None,
            hosts: vec![host.clone()],
            guest: None,
            until: None,
            for_seconds: Some(HOURS * 3600),
            because: None,
            alone: false,
        };
        let typed = format!("spot up {host} --for {HOURS}h");
        Some(UserCommand { at: self.on_first_day(UP_AT)?, command, typed })
    }

    fn down(&self) -> Option<UserCommand> {
        let host = self.voter.as_ref()?;
        let hosts = vec![host.clone()];
        let command = Command::Down {
            hosts,
            until: None,
            for_seconds: Some(HOURS * 3600),
            leave_others: false,
        };
        let typed = format!("spot down {host} --for {HOURS}h");
        Some(UserCommand { at: self.on_first_day(DOWN_AT)?, command, typed })
    }
}
