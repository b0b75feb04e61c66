//! When each host is needed: the use of its guests, PVE's jobs, and the windows of its hours.

use std::collections::BTreeSet;
use std::time::Duration;

use schemars::JsonSchema;
use serde::Serialize;
use spot_messages::{exactly, list, phrase};
use spot_model::{HostName, Vmid};
use spot_policy::GuestRule;
use spot_pve::SurveyedJob;

use super::answers::{Answers, HostHours, HourRange};
use super::home::{ENOUGH_HISTORY, Home};
use super::jobs::weekly_runs;
use super::roles::EssentialRole;
use super::usage::{Activity, GuestUse, HALF_HOUR, RunPattern};
use super::week::{DAY, DAYS, HalfHours, WEEK, WeeklyUse, half_hour};
pub use super::weekdays::WindowText;
use super::windows;

/// A job that runs more often in a week is not shown in the picture of the week.
const RUNS_AT_MOST: usize = 14;
/// A guest that was used this often outside the windows counts as irregular: no hours fit it.
const IRREGULAR_FROM: usize = 3;
/// A shorter history cannot tell a habit from a single use.
const HABITS_SHOW_AFTER: Duration = Duration::from_hours(14 * 24);

/// The week of a host that may sleep.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct HostNeeds {
    pub name: HostName,
    /// How far the history of its guests reaches back.
    pub history_days: u64,
    /// Without it no hours are suggested.
    pub enough_history: bool,
    /// Whether the proposal replaces the windows that the host has now.
    pub renewed: bool,
    /// From Monday, one sign for each half hour: `#` regular use, `+` use now and then, `j` a job,
    /// `.` nothing.
    pub week: Vec<DayPicture>,
    /// The windows that the proposal gives it.
    pub windows: Vec<WindowText>,
    pub hours_a_week: f64,
    /// What stands out, one sentence each.
    pub notes: Vec<String>,
    #[serde(skip)]
    pub hours: HostHours,
    /// The guests that were often used outside the windows.
    #[serde(skip)]
    pub irregular: BTreeSet<Vmid>,
    /// These, and the guests whose history is too short to show whether their windows will fit.
    #[serde(skip)]
    pub worth_a_door: BTreeSet<Vmid>,
}

impl HostNeeds {
    /// Whether the history or the owner has given it hours in which its guests run.
    pub fn has_hours(&self) -> bool {
        !self.windows.is_empty() || (self.hours == HostHours::Unchanged && self.hours_a_week > 0.0)
    }

    /// Whether the owner wants it off until it is requested.
    pub fn is_on_demand(&self) -> bool {
        self.hours == HostHours::OnDemand
    }
}

#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct DayPicture {
    pub day: &'static str,
    pub half_hours: String,
}

/// The needs of every host that may sleep, without the guests that are `moved` away for good.
pub(super) fn of(home: &Home, moved: &BTreeSet<Vmid>) -> Vec<HostNeeds> {
    home.sleepers().into_iter().map(|host| of_host(home, host, moved)).collect()
}

/// The windows for the regular use of a host's guests, without those that are `moved` away for
/// good. `None` if the history is too short to tell.
pub(super) fn regular_hours(
    home: &Home,
    host: &HostName,
    moved: &BTreeSet<Vmid>,
) -> Option<Vec<HourRange>> {
    let guests = HostGuests::of(home, host, moved);
    guests.enough_history.then(|| windows::covering(&HostWeek::of(home, host, &guests).needed))
}

/// A note if the typed hours leave times that get no window, because they are too short.
pub(super) fn short_windows_note(
    home: &Home,
    answers: &Answers,
    host: &HostName,
) -> Option<String> {
    let hours = answers.hours.get(host)?;
    let HostHours::Off { days, from, until } = *hours else { return None };
    let count = |shortest| days.windows_around(from, until, shortest).0.len();
    let min_on = home.min_on(host);
    (count(min_on) < count(Duration::ZERO)).then(|| {
        format!(
            "{host} also stays off in the gaps of {hours} that are shorter than its `min_on` of {}.",
            exactly(min_on)
        )
    })
}

/// Where the hours of a host come from.
fn hours_of(home: &Home, host: &HostName) -> HostHours {
    match home.new_hours.get(host) {
        Some(hours) => hours.clone(),
        None if home.is_by_request(host) && !home.has_windows(host) => HostHours::OnDemand,
        None => HostHours::Unchanged,
    }
}

/// The half hours of the coming week in which the present policy has a window open for `host`.
fn present_windows(home: &Home, host: &HostName) -> HalfHours {
    std::iter::successors(Some(home.now()), |at| Some(*at + HALF_HOUR))
        .take(WEEK)
        .filter(|at| home.policy.opening(host, *at, &[]).is_some())
        .map(|at| half_hour(at, &home.zone))
        .collect()
}

/// The guests of a host, and how well their use is known.
struct HostGuests<'a> {
    all: Vec<(&'a Vmid, &'a GuestUse)>,
    /// Of the guests that ever run, those that are in use nearly all the time.
    always_busy: Vec<(&'a Vmid, &'a GuestUse)>,
    /// The other guests that ever run.
    timed: Vec<(&'a Vmid, &'a GuestUse)>,
    history_days: u64,
    enough_history: bool,
    /// Whether the history of one of them could not be read.
    has_unread_history: bool,
}

impl<'a> HostGuests<'a> {
    fn of(home: &'a Home, host: &HostName, moved: &BTreeSet<Vmid>) -> HostGuests<'a> {
        let stays_here = |vmid: Vmid| home.host_of(vmid) == Some(host) && !moved.contains(&vmid);
        let all: Vec<_> = home.uses.iter().filter(|(vmid, _)| stays_here(**vmid)).collect();
        let guests: Vec<_> =
            all.iter().copied().filter(|(_, usage)| usage.runs != RunPattern::Never).collect();

        // The length of the history is judged by the guests that ever run, or else by all guests of
        // the host, or else by all guests of the cluster.
        let witnesses = if !guests.is_empty() {
            guests.clone()
        } else if !all.is_empty() {
            all.clone()
        } else {
            home.uses.iter().collect()
        };
        let known = witnesses.iter().map(|(_, usage)| usage.known_for()).max().unwrap_or_default();
        let has_unread_history =
            all.iter().any(|(vmid, _)| !home.findings.histories.contains_key(vmid));
        let enough_history = known >= ENOUGH_HISTORY && !has_unread_history;
        // Six hours are added for the step that PVE has not finished yet.
        let history_days = (known + HALF_HOUR * 12).as_secs() / 86_400;

        let (always_busy, timed) =
            guests.into_iter().partition(|(_, usage)| usage.is_always_busy());
        HostGuests { all, always_busy, timed, history_days, enough_history, has_unread_history }
    }
}

/// The half hours of the week in which a host is used, by the kind of use.
#[derive(Default)]
struct HostWeek {
    regular: HalfHours,
    ever: HalfHours,
    jobs: HalfHours,
    /// What the windows must cover.
    needed: HalfHours,
}

impl HostWeek {
    fn of(home: &Home, host: &HostName, guests: &HostGuests<'_>) -> HostWeek {
        let mut host_week = HostWeek::default();
        for (vmid, usage) in &guests.timed {
            let uses = usage.when(Activity::is_use);
            let weekly = WeeklyUse::of(&uses, &home.zone, is_waited_for(home, **vmid));
            // No window is any good for a guest that is needed day and night.
            let role = EssentialRole::of(&home.findings.seen.guests[vmid]);
            if role.is_none_or(EssentialRole::is_storage_server) {
                host_week.needed.extend(weekly.needed());
            }
            if guests.enough_history {
                host_week.regular.extend(weekly.regular());
            }
            host_week.ever.extend(weekly.ever());
        }

        host_week.jobs = &backup_runs(home, host, &guests.all) | &replication_runs(home, host);
        host_week
    }

    fn picture(&self) -> Vec<DayPicture> {
        let sign = |at: usize| {
            let signs = [(&self.regular, '#'), (&self.jobs, 'j'), (&self.ever, '+')];
            signs.into_iter().find(|(set, _)| set.contains(&at)).map_or('.', |(_, sign)| sign)
        };
        let picture = |(day, first): (&'static str, usize)| DayPicture {
            day,
            half_hours: (first..first + DAY).map(sign).collect(),
        };
        DAYS.into_iter().zip((0..WEEK).step_by(DAY)).map(picture).collect()
    }
}

fn of_host(home: &Home, host: &HostName, moved: &BTreeSet<Vmid>) -> HostNeeds {
    let guests = HostGuests::of(home, host, moved);
    let enough_history = guests.enough_history;
    let host_week = HostWeek::of(home, host, &guests);
    let hours = hours_of(home, host);
    let (windows, open) = windows_for(home, host, &hours, enough_history, &host_week.needed);

    let mut notes = old_replica_notes(home, host, !open.is_empty());
    let mut irregular = BTreeSet::new();
    let mut unconfirmed = BTreeSet::new();
    if enough_history {
        for (vmid, usage) in &guests.timed {
            if usage.known_for() < HABITS_SHOW_AFTER
                && usage.periods(Activity::is_use).next().is_some()
            {
                unconfirmed.insert(**vmid);
            }
            let times = uses_outside(home, **vmid, &open);
            if times >= IRREGULAR_FROM {
                irregular.insert(**vmid);
                notes.push(irregular_use_note(&home.label(**vmid), times));
            }
        }
    }

    notes.extend(history_note(&guests, &hours));
    if !guests.always_busy.is_empty() {
        let busy = list(guests.always_busy.iter().map(|(vmid, _)| home.label(**vmid)));
        notes.push(format!("In use nearly all the time, and so not shown in the chart: {busy}."));
    }

    // If the history shows no hours, the present windows stay. Otherwise the guests that are shut
    // down with the host would never run again.
    let renewed = home.has_new_hours(host) && (hours != HostHours::History || !windows.is_empty());

    HostNeeds {
        name: host.clone(),
        history_days: guests.history_days,
        enough_history,
        renewed,
        week: host_week.picture(),
        windows,
        hours_a_week: open.len() as f64 / 2.0,
        notes,
        hours,
        worth_a_door: &irregular | &unconfirmed,
        irregular,
    }
}

/// The windows that give a host its `hours`, and the half hours in which one of them is open.
fn windows_for(
    home: &Home,
    host: &HostName,
    hours: &HostHours,
    enough_history: bool,
    needed: &HalfHours,
) -> (Vec<WindowText>, HalfHours) {
    let of_ranges = |ranges: &[HourRange]| {
        let text = |range: &HourRange| range.days.window_between(range.from, range.until).0;
        (ranges.iter().map(text).collect(), windows::half_hours(ranges))
    };

    match hours {
        HostHours::History if enough_history && !needed.is_empty() => {
            of_ranges(&windows::covering(needed))
        }
        HostHours::History | HostHours::Unchanged => (Vec::new(), present_windows(home, host)),
        HostHours::OnDemand | HostHours::AlwaysOn => (Vec::new(), HalfHours::new()),
        HostHours::On(ranges) => of_ranges(ranges),
        &HostHours::Off { days, from, until } => {
            days.windows_around(from, until, home.min_on(host))
        }
    }
}

fn irregular_use_note(guest: &str, times: usize) -> String {
    format!(
        "{guest} was used {times} times outside these hours. To have it started on demand, give it \
         a door at its address, or `knock: true` in its rule for wake-up packets."
    )
}

/// A note if the history is too short or too coarse to give exact hours.
fn history_note(guests: &HostGuests<'_>, hours: &HostHours) -> Option<String> {
    if guests.enough_history {
        let is_coarse = guests.timed.iter().any(|(_, usage)| usage.step > HALF_HOUR);
        return is_coarse.then(|| {
            "This version of PVE keeps one week in steps of three hours, so the hours are rough. A \
             guest that ran for less than 90 minutes does not show."
                .to_owned()
        });
    }

    let note = if *hours != HostHours::History {
        "PVE has less than a week of history for its guests, so the hours are not based on usage."
            .to_owned()
    } else if guests.has_unread_history {
        "The history of some of its guests could not be read, so no hours are proposed.".to_owned()
    } else {
        let history_days = guests.history_days;
        format!(
            "PVE has {history_days} days of history for its guests, which is less than a week. So \
             its schedule stays as it is. To choose when it is off, use \
             for example `--off 01:00-07:00`."
        )
    };
    Some(note)
}

/// Whether the service keeps the host on beyond its window while this guest is in use. That does
/// not work for a guest that its owner starts, because such a guest may be in use without any load.
fn is_waited_for(home: &Home, vmid: Vmid) -> bool {
    home.uses[&vmid].runs == RunPattern::WithItsHost
        && !home.rule(vmid).is_some_and(GuestRule::ignores_load)
}

/// How often a guest would have been off for a use, if its host were on in these half hours.
fn uses_outside(home: &Home, vmid: Vmid, open: &HalfHours) -> usize {
    // A use that the service waits for only has to begin in a window; any other must lie within
    // one.
    let half_hours_to_cover = if is_waited_for(home, vmid) { 1 } else { usize::MAX };
    let is_outside = |(from, until): &(jiff::Timestamp, jiff::Timestamp)| {
        std::iter::successors(Some(*from), |at| Some(*at + HALF_HOUR))
            .take_while(|at| at < until)
            .take(half_hours_to_cover)
            .any(|at| !open.contains(&half_hour(at, &home.zone)))
    };
    home.uses[&vmid].periods(Activity::is_use).filter(is_outside).count()
}

fn runs(home: &Home, schedule: &str) -> Option<HalfHours> {
    let runs = weekly_runs(schedule, &home.zone, home.now())?;
    Some(runs.into_iter().map(|at| half_hour(at, &home.zone)).collect())
}

/// The half hours in which backups of a host's guests begin.
fn backup_runs(home: &Home, host: &HostName, guests: &[(&Vmid, &GuestUse)]) -> HalfHours {
    let mut all = HalfHours::new();
    let pool = |vmid: &Vmid| home.findings.seen.guests.get(vmid)?.pool.as_deref();
    for job in home.findings.backups() {
        let here = job.node.as_ref().is_none_or(|node| node == host);
        if !here || !guests.iter().any(|(vmid, _)| job.whose.includes(**vmid, pool(vmid))) {
            continue;
        }

        let next = job.next_run.map(|at| half_hour(at, &home.zone));
        all.extend(runs(home, &job.schedule).unwrap_or_else(|| next.into_iter().collect()));
    }
    all
}

/// When rare replications need `host` as their source or target.
fn replication_runs(home: &Home, host: &HostName) -> HalfHours {
    let mut needed = HalfHours::new();
    for job in home.findings.replications.iter().filter(|job| job.enabled) {
        let is_source = job.vmid().and_then(|guest| home.host_of(guest)) == Some(host);
        if is_source || job.target(&home.findings.seen) == Some(host) {
            needed.extend(rare_runs(home, job).into_iter().flatten());
        }
    }
    needed
}

/// The HA guests whose replica on `host` grows old, because no window wakes that host.
fn old_replica_notes(home: &Home, host: &HostName, has_windows: bool) -> Vec<String> {
    let seen = &home.findings.seen;
    home.findings
        .replications
        .iter()
        .filter(|job| job.enabled && job.target(seen) == Some(host))
        .filter_map(|job| job.ha_guest_with_old_replica(seen, has_windows))
        .map(|guest| {
            let risk = phrase!(ADVISE, "old_replica", guest, host);
            let remedy = phrase!(ADVISE, "old_replica/remedy", host);
            format!("{risk}. To avoid that, {remedy}.")
        })
        .collect()
}

/// The runs of a job, if they are few enough to be shown.
fn rare_runs(home: &Home, job: &SurveyedJob) -> Option<HalfHours> {
    runs(home, &job.schedule).filter(|runs| runs.len() <= RUNS_AT_MOST)
}
