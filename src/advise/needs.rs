//! When each host is needed: by the use of its guests, and by PVE's backup and replication jobs.

use std::collections::BTreeSet;
use std::time::Duration;

use schemars::JsonSchema;
use serde::Serialize;
use spot_messages::{exactly, list, phrase};
use spot_model::{HostName, Vmid};
use spot_planner::plan::ImmobileGuest;
use spot_policy::GuestRule;
use spot_pve::SurveyedJob;

use super::answers::{Answers, HostHours};
use super::home::{ENOUGH_HISTORY, Home};
use super::jobs::weekly_runs;
use super::usage::{GuestUse, HALF_HOUR, RunPattern};
use super::week::{self, DAY, DAYS, HalfHours, WEEK, WeeklyUse, WeeklyWindow, half_hour};
pub use super::weekdays::WindowText;

/// A job that runs more often in a week is not worth a window for each run.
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
    /// Without it no hours are proposed.
    pub enough_history: bool,
    /// Whether the proposal replaces the windows that the host has now.
    pub renewed: bool,
    /// From Monday, one sign for each half hour: `#` regular use, `+` use now and then, `j` a job,
    /// `.` nothing.
    pub week: Vec<DayPicture>,
    /// The windows that cover the regular use.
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
pub fn of(home: &Home, answers: &Answers, moved: &BTreeSet<Vmid>) -> Vec<HostNeeds> {
    home.sleepers().into_iter().map(|host| of_host(home, answers, host, moved)).collect()
}

/// The name of the policy with the hours that the owner has given a host.
pub(super) fn fixed_hours_policy_name(host: &HostName) -> String {
    format!("{host}-hours")
}

/// Whether the hours of a host stay unless the owner gives it others.
pub fn has_fixed_hours(home: &Home, host: &HostName) -> bool {
    home.settled_hosts.contains(host)
        || home.is_by_request(host)
        || home.policy.rules().iter().any(|rule| rule.name == fixed_hours_policy_name(host))
}

fn min_on(home: &Home, host: &HostName) -> Duration {
    home.policy.host(host).map(|settings| settings.min_on).unwrap_or_default()
}

/// The hours that the owner has given a host. If they leave no time that is worth a boot, the host
/// is on demand.
pub(super) fn answered_hours(home: &Home, answers: &Answers, host: &HostName) -> Option<HostHours> {
    let hours = answers.hours.get(host)?.clone();
    let HostHours::Off { days, from, until } = hours else { return Some(hours) };
    let (windows, _) = days.windows_around(from, until, min_on(home, host));
    Some(if windows.is_empty() { HostHours::OnDemand } else { hours })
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
    let min_on = min_on(home, host);
    (count(min_on) < count(Duration::ZERO)).then(|| {
        format!(
            "{host} also stays off in the gaps of {hours} that are shorter than its `min_on` of {}.",
            exactly(min_on)
        )
    })
}

/// Where the hours of a host come from. Those that the owner gave an earlier advice stay.
fn hours_of(home: &Home, answers: &Answers, host: &HostName, enough_history: bool) -> HostHours {
    let has_windows = home.has_windows(host);
    match answered_hours(home, answers, host) {
        None | Some(HostHours::Unchanged) if home.is_by_request(host) && !has_windows => {
            HostHours::OnDemand
        }
        Some(hours) => hours,
        None if has_fixed_hours(home, host) => HostHours::Unchanged,
        None if enough_history || !answers.takes_proposal => HostHours::History,
        None if has_windows => HostHours::Unchanged,
        None => HostHours::AT_NIGHT,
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
            let weekly = WeeklyUse::of(&usage.half_hours, &home.zone, is_waited_for(home, **vmid));
            host_week.needed.extend(weekly.needed());
            if guests.enough_history {
                host_week.regular.extend(weekly.regular());
            }
            host_week.ever.extend(weekly.ever());
        }

        let backups = backup_runs(home, host, &guests.all);
        let jobs_that_need_window = replication_runs(home, host);
        host_week.jobs = &backups | &jobs_that_need_window;
        host_week.needed.extend(week::with_margins(&jobs_that_need_window));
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

fn of_host(home: &Home, answers: &Answers, host: &HostName, moved: &BTreeSet<Vmid>) -> HostNeeds {
    let guests = HostGuests::of(home, host, moved);
    let enough_history = guests.enough_history;
    let host_week = HostWeek::of(home, host, &guests);
    let hours = hours_of(home, answers, host, enough_history);
    let (windows, open) = windows_for(home, host, &hours, enough_history, &host_week.needed);

    let mut notes = old_replica_notes(home, host, !open.is_empty());
    let mut irregular = BTreeSet::new();
    let mut unconfirmed = BTreeSet::new();
    if enough_history {
        for (vmid, usage) in &guests.timed {
            if usage.known_for() < HABITS_SHOW_AFTER && usage.periods().next().is_some() {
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

    let exposed = exposed_guests(home, host, moved, !windows.is_empty());
    let follows_history = enough_history && hours == HostHours::History;
    let gains_windows = !windows.is_empty() && present_windows(home, host).is_empty();
    let harms_nobody = exposed.is_empty() || gains_windows;
    let renewed = match hours {
        HostHours::History => enough_history && harms_nobody,
        HostHours::Off { .. } | HostHours::On(_) | HostHours::OnDemand => true,
        HostHours::Unchanged | HostHours::AlwaysOn => false,
    };
    if follows_history && !renewed {
        notes.push(format!(
            "Its present windows stay, because your rules stop {} whenever it sleeps.",
            list(exposed)
        ));
    }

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
    match hours {
        HostHours::History if enough_history => {
            let windows = week::windows(needed);
            let texts = windows
                .iter()
                .map(|window| WindowText { from: window.from(), length: window.length() })
                .collect();
            (texts, windows.iter().flat_map(WeeklyWindow::half_hours).collect())
        }
        HostHours::History | HostHours::OnDemand | HostHours::AlwaysOn => {
            (Vec::new(), HalfHours::new())
        }
        HostHours::Unchanged => (Vec::new(), present_windows(home, host)),
        HostHours::On(ranges) => {
            let (windows, open): (Vec<_>, Vec<_>) = ranges
                .iter()
                .map(|range| range.days.window_between(range.from, range.until))
                .unzip();
            (windows, open.into_iter().flatten().collect())
        }
        &HostHours::Off { days, from, until } => {
            days.windows_around(from, until, min_on(home, host))
        }
    }
}

fn irregular_use_note(guest: &str, times: usize) -> String {
    format!(
        "{guest} was used {times} times outside the regular hours. A door at its address starts it \
         when somebody connects. With `knock: true` in its rule, a wake-up packet starts it."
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
            "PVE has {history_days} days of history for its guests, which is less than a week. No \
             hours are proposed, and its schedule stays as it is. To choose when it is off, use \
             for example `--off 01:00-07:00`."
        )
    };
    Some(note)
}

/// The labels of the guests that the owner's rules stop with `host`, and whose use does not show in
/// its windows.
fn exposed_guests(
    home: &Home,
    host: &HostName,
    moved: &BTreeSet<Vmid>,
    has_windows: bool,
) -> Vec<String> {
    let is_exposed = |forecast: &&ImmobileGuest| {
        let guest = forecast.guest;
        let stops = forecast.stops && forecast.host == *host && !moved.contains(&guest);
        if home.is_usually_stopped(guest) || !stops {
            return false;
        }
        !has_windows || home.uses[&guest].is_always_busy()
    };
    home.immobile.values().filter(is_exposed).map(|forecast| home.label(forecast.guest)).collect()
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
    home.uses[&vmid].periods().filter(is_outside).count()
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

/// The runs of a job, if they are few enough to get a window each.
fn rare_runs(home: &Home, job: &SurveyedJob) -> Option<HalfHours> {
    runs(home, &job.schedule).filter(|runs| runs.len() <= RUNS_AT_MOST)
}
