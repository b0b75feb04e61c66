//! What people do in each week of a demo. The hosts are chosen by the policies, so that any home can
//! be shown.

use std::time::Duration;

use jiff::civil::Time;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};
use spot_model::{Here, HostName, Tier};
use spot_policy::Policy;
use spot_service::Command;
use spot_sim::{Scripted, World};

pub const USER: &str = "anna";
/// When the user requests the strongest host on each day of a week, and for how many hours. If the
/// demo begins on a Monday, that is for work on two days, and for games on three.
const REQUESTS: [Option<(Time, u64)>; 7] = [
    Some((Time::constant(9, 10, 0, 0), 4)),
    None,
    Some((Time::constant(19, 30, 0, 0), 3)),
    Some((Time::constant(9, 0, 0, 0), 8)),
    Some((Time::constant(20, 0, 0, 0), 5)),
    Some((Time::constant(13, 0, 0, 0), 7)),
    None,
];
/// A backup of that host begins shortly before the first request ends.
const BACKUP_AT: Time = Time::constant(12, 55, 0, 0);
const BACKUP_LASTS: &str = "40m";
/// On the first night, the user turns off the host that then has the second vote.
const DOWN_AT: Time = Time::constant(23, 30, 0, 0);
const DOWN_HOURS: u64 = 2;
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
            start: world.start(),
            here: of_tier(Tier::Low).map_or(Here::Outside, Here::Host),
            zone: zone.cloned().unwrap_or(TimeZone::UTC),
        }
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

    /// The events in the simulated cluster: a backup that `spot` has to wait for.
    pub fn cluster_events(&self) -> anyhow::Result<Vec<Scripted>> {
        let at = self.up(0).and(self.on_day(0, BACKUP_AT));
        let (Some(host), Some(at)) = (&self.strongest, at) else { return Ok(Vec::new()) };

        let backup = serde_json::json!({ "host": host, "kind": "vzdump", "for": BACKUP_LASTS });
        Ok(serde_json::from_value(serde_json::json!([{ "at": at, "task": backup }]))?)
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
        let (time, hours) = REQUESTS[usize::from(day) % REQUESTS.len()]?;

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

    fn down(&self) -> Option<UserCommand> {
        let host = self.voter.as_ref()?;

        let hosts = vec![host.clone()];
        let command = Command::Down {
            hosts,
            until: None,
            for_seconds: Some(DOWN_HOURS * 3600),
            leave_others: false,
        };
        let typed = format!("spot down {host} --for {DOWN_HOURS}h");
        Some(UserCommand { at: self.on_day(0, DOWN_AT)?, command, typed })
    }
}
