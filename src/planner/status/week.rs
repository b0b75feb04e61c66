//! Where the hours went: for what each host was on in the past seven days, what is planned for the
//! next seven, and which one change would save most.

mod backups;
mod cause;
mod past;
mod skipped;
mod use_end;

use std::collections::BTreeMap;
use std::time::Duration;

pub(super) use backups::wakes as backup_wakes;
pub use backups::with_whole_backups;
pub use cause::{cause_for_block, cause_for_reason, on_cause};
use jiff::{SignedDuration, Timestamp};
use past::OnTime;
pub use past::OnTimes;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
pub(super) use skipped::{is_paused, with_pauses};
use spot_messages::Text;
use spot_model::{HostName, Vmid};
pub use use_end::HoursAfterUse;

use super::{Published, VERSION};
use crate::ledger::{OnCause, OnKind};
pub use crate::plan::timeline::{HostHours, PowerOffTime, Timeline, WeekPeriod, time_words};

/// How many days the report covers before now, and how many after.
pub const DAYS: u32 = 7;
const LENGTH: SignedDuration = SignedDuration::from_hours(24 * DAYS as i64);
/// The cause of a host is journaled again at this interval, so that a reader of the last days finds
/// it.
pub const CAUSE_JOURNAL_INTERVAL: Duration = Duration::from_hours(23);
/// A cause that took less of the week is not worth a change.
const WORTH_A_CHANGE_SECONDS: u64 = 3600;

/// The time up to which a forecast that is made `now` reaches.
pub fn forecast_end(now: Timestamp) -> Timestamp {
    now.checked_add(LENGTH).unwrap_or(Timestamp::MAX)
}

/// `spot history --week`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Week {
    pub version: u32,
    pub cluster: Option<String>,
    pub at: Timestamp,
    pub from: Timestamp,
    pub until: Timestamp,
    pub hosts: Vec<HostWeek>,
    /// The past times in which the service did not run; absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unobserved: Vec<UnobservedTime>,
    /// Null if no host that may sleep was on for long.
    pub saves_most: Option<BestChange>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HostWeek {
    pub host: HostName,
    pub past: Vec<WeekPeriod>,
    pub planned: Vec<WeekPeriod>,
    /// The sums of `past`, the longest first.
    pub causes: Vec<CauseTotal>,
    /// Why it is woken for the backup at each of these times. Only the web UI uses this.
    #[serde(skip)]
    pub backup_reasons: BTreeMap<Timestamp, String>,
}

/// A time for which it is unknown whether hosts were on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnobservedTime {
    pub from: Timestamp,
    pub until: Timestamp,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CauseTotal {
    pub kind: OnKind,
    pub code: String,
    pub guest: Option<Vmid>,
    pub sentence: String,
    pub remedy: Text,
    pub seconds: u64,
    /// Null if it is not known what the host draws.
    pub watt_hours: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BestChange {
    pub host: HostName,
    pub sentence: String,
    pub remedy: Text,
}

impl Week {
    /// From when on the journal must be read for the week before `now`.
    pub fn journal_since(now: Timestamp) -> Timestamp {
        now.checked_sub(LENGTH + SignedDuration::from_hours(24)).unwrap_or(Timestamp::MIN)
    }

    /// The week of one host, or of all.
    pub fn of(published: &Published, times: &OnTimes, only: Option<&HostName>) -> Week {
        let status = &published.status;
        let from = status.at.checked_sub(LENGTH).unwrap_or(Timestamp::MIN);
        let until = forecast_end(status.at);

        let timeline = published.timeline(DAYS);
        let hosts: Vec<HostWeek> = status
            .hosts
            .iter()
            .filter(|host| only.is_none_or(|only| host.name == *only))
            .map(|host| {
                let times = times.hosts.get(&host.name).map(Vec::as_slice).unwrap_or_default();
                let (past, causes) = past_periods_and_totals(times, from, status.at);
                let hours = timeline.as_ref().map(|timeline| timeline.hours(&host.name));
                let planned = hours.map(|hours| hours.periods).unwrap_or_default();
                let backup_reasons = timeline
                    .iter()
                    .flat_map(Timeline::backup_wakes)
                    .filter(|wake| wake.host == host.name)
                    .filter_map(|wake| Some((wake.at, wake.reason.clone()?)))
                    .collect();
                HostWeek { host: host.name.clone(), past, planned, causes, backup_reasons }
            })
            .collect();

        let cluster = status.cluster.clone();
        let saves_most = best_change(&hosts);
        let at = status.at;
        let unobserved = times
            .unobserved
            .iter()
            .map(|time| UnobservedTime { from: time.start.max(from), until: time.end.min(at) })
            .filter(|time| time.from < time.until)
            .collect();

        Week { version: VERSION, cluster, at, from, until, hosts, unobserved, saves_most }
    }

    /// Whether the week says if a host is on at this time.
    pub fn covers(&self, at: Timestamp) -> bool {
        (self.from..self.until).contains(&at)
            && !self.unobserved.iter().any(|time| (time.from..time.until).contains(&at))
    }

    /// The kinds that occur, for the legend.
    pub fn kinds(&self) -> std::collections::BTreeSet<OnKind> {
        self.hosts
            .iter()
            .flat_map(|host| host.past.iter().chain(&host.planned))
            .map(|period| period.kind)
            .collect()
    }
}

/// The time and the energy that one cause has taken so far.
struct CauseSum<'a> {
    /// The latest record of this cause, whose sentence is shown.
    cause: &'a OnCause,
    seconds: u64,
    watt_seconds: Option<u64>,
}

/// The periods between `from` and `now`, and their sums.
fn past_periods_and_totals(
    times: &[OnTime],
    from: Timestamp,
    now: Timestamp,
) -> (Vec<WeekPeriod>, Vec<CauseTotal>) {
    let mut periods = Vec::new();
    let mut sums: Vec<CauseSum<'_>> = Vec::new();
    for OnTime { from: began, until, cause, watts } in times {
        let from = from.max(*began);
        let until = until.unwrap_or(now).min(now);
        let seconds = u64::try_from(until.duration_since(from).as_secs()).unwrap_or(0);
        if seconds == 0 {
            continue;
        }

        let sentence = cause.sentence.clone();
        WeekPeriod {
            from,
            until,
            kind: cause.shown_kind(),
            sentence,
            open: false,
            ends_with_backup: false,
        }
        .append_to(&mut periods);

        let watt_seconds = watts.map(|watts| u64::from(watts) * seconds);
        match sums.iter_mut().find(|sum| sum.cause.is_same_as(cause)) {
            Some(sum) => {
                sum.cause = cause;
                sum.seconds += seconds;
                if let Some(more) = watt_seconds {
                    sum.watt_seconds = Some(sum.watt_seconds.unwrap_or(0).saturating_add(more));
                }
            }
            None => sums.push(CauseSum { cause, seconds, watt_seconds }),
        }
    }

    sums.sort_by_key(|sum| std::cmp::Reverse(sum.seconds));
    let totals = sums.into_iter().map(|CauseSum { cause, seconds, watt_seconds }| {
        let kind = cause.shown_kind();
        let OnCause { code, guest, sentence, remedy, .. } = cause.clone();
        let watt_hours = watt_seconds.map(|watt_seconds| watt_seconds / 3600);
        CauseTotal { kind, code, guest, sentence, remedy, seconds, watt_hours }
    });
    (periods, totals.collect())
}

/// The change that would save most: the largest cause that the owner has not asked for, or else the
/// largest one that they can shorten. Causes are compared by energy if that is known for all of
/// them, and by hours otherwise.
fn best_change(hosts: &[HostWeek]) -> Option<BestChange> {
    let changeable: Vec<(&HostName, &CauseTotal)> = hosts
        .iter()
        .flat_map(|week| week.causes.iter().map(|total| (&week.host, total)))
        .filter(|(_, total)| total.seconds >= WORTH_A_CHANGE_SECONDS && !total.remedy.is_empty())
        .collect();

    let by_energy = changeable.iter().all(|(_, total)| total.watt_hours.is_some());
    let (host, total) = changeable.into_iter().max_by_key(|(_, total)| {
        let is_unrequested = !matches!(
            total.kind,
            OnKind::Schedule | OnKind::Upkeep | OnKind::Person | OnKind::InUse
        );
        let watt_hours = if by_energy { total.watt_hours } else { None };
        (is_unrequested, watt_hours, total.seconds)
    })?;

    let energy = total.energy().map_or(String::new(), |energy| format!(" ({energy})"));
    let sentence = format!("{host} was on for {}{energy}: {}", total.hours(), total.sentence);
    Some(BestChange { host: host.clone(), sentence, remedy: total.remedy.clone() })
}

impl CauseTotal {
    /// `31 h`, `2.5 h`, `12 min`.
    pub fn hours(&self) -> String {
        let tenths = (self.seconds + 180) / 360;
        match tenths {
            0..10 => format!("{} min", self.seconds.div_ceil(60)),
            10..100 => format!("{}.{} h", tenths / 10, tenths % 10),
            _ => format!("{} h", (tenths + 5) / 10),
        }
    }

    /// `1.4 kWh`.
    pub fn energy(&self) -> Option<String> {
        let tenths = (self.watt_hours? + 50) / 100;
        Some(format!("{}.{} kWh", tenths / 10, tenths % 10))
    }
}

/// What the legend calls a kind.
pub fn kind_name(kind: OnKind) -> String {
    match kind {
        OnKind::AlwaysOn => "always on".to_owned(),
        OnKind::Schedule => "schedule".to_owned(),
        OnKind::Upkeep => "backup or upkeep".to_owned(),
        OnKind::Person => "requested or manual".to_owned(),
        OnKind::InUse => "in use".to_owned(),
        // This includes the hours in which Ceph needs a host.
        OnKind::Guests => "for guests or storage".to_owned(),
        OnKind::Vote => "quorum".to_owned(),
        OnKind::Blocked => "power-off blocked".to_owned(),
        OnKind::LeftAlone => "not switched by spot".to_owned(),
        OnKind::Switching => "switching".to_owned(),
    }
}

/// The local days from `from` to `until`: each date, with its first instant and that of the next.
pub fn days(week: &Week, zone: &jiff::tz::TimeZone) -> Vec<(jiff::Zoned, Timestamp)> {
    let first = week.from.to_zoned(zone.clone()).start_of_day().ok();
    let next = |day: &jiff::Zoned| day.tomorrow().and_then(|day| day.start_of_day()).ok();

    std::iter::successors(first, next)
        .take_while(|day| day.timestamp() < week.until)
        .filter_map(|day| Some((day.clone(), next(&day)?.timestamp())))
        .collect()
}
