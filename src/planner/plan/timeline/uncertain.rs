//! What may keep a host on for a time that nobody knows: signals, prices, backups and hooks. These
//! are worked out only for a timeline, and not in every turn.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::{BackupRun, BackupStage, HostName};
use spot_policy::calendar::Opening;
use spot_policy::{BusyWhen, Policy, Rule, Serves, stretches};

use super::claims::OnClaim;
use super::host::HostOutlook;
use super::hours::WeekPeriod;
use super::own_hours::Wakes;
use super::settings::{ScheduleTerms, WindowCertainty};
use super::stay::{ForeseenStay, StaySource, Trust};
use super::votes::Outlook;
use crate::facts::input::later_backups::with_later_runs;
use crate::facts::input::own_times::without;
use crate::ledger::{NOTICE_BEFORE_SLEEP, OnKind, SHORTEST_SLEEP};
use crate::plan::placement::pool::stay::SHORTEST_VOTE_TURN;

pub const KEPT_BY_MIN_ON: &str = "`min_on` in the policy keeps it on for a while after each boot";

/// How long a backup is assumed to take until one has been observed.
pub const ASSUMED_BACKUP: Duration = Duration::from_hours(1);
const SHORTEST_BACKUP: Duration = Duration::from_mins(1);
/// The most backups, or windows that depend on a signal or on prices, that are shown for one rule.
const STAYS_AT_MOST: usize = 1_000;

/// The outlook with the stays and waits that follow from the schedules and from PVE's `backups`.
pub(super) fn with_schedules(
    outlook: &Outlook,
    policy: &Policy,
    backups: &[BackupRun],
    times: &Range<Timestamp>,
) -> Outlook {
    let mut outlook = outlook.clone();
    for (host, settings) in policy.hosts() {
        let of_host =
            outlook.hosts.entry(host.clone()).or_insert_with(|| HostOutlook::by_policy(settings));
        add_schedules(of_host, policy, host, backups, times);
    }
    outlook
}

fn add_schedules(
    outlook: &mut HostOutlook,
    policy: &Policy,
    host: &HostName,
    backups: &[BackupRun],
    times: &Range<Timestamp>,
) {
    let times = &(times.start..times.end.checked_add(outlook.foresight()).unwrap_or(times.end));
    for rule in policy.rules().iter().filter(|rule| rule.hosts.contains(host)) {
        let terms = ScheduleTerms::of(rule);
        match terms.windows {
            WindowCertainty::Certain => {}
            WindowCertainty::DependsOnSignal => {
                outlook.stays.extend(signalled_windows(rule, times))
            }
            WindowCertainty::OncePriced => {
                for stay in unpriced_windows(rule, times) {
                    outlook.unpriced.push((rule.name.clone(), stay.from..stay.latest_end));
                    outlook.stays.push(stay);
                }
            }
        }

        if let Some(jobs) = terms.backups {
            let lead = outlook.backup_leads.get(&rule.name).copied();
            let runs = with_later_runs(policy, backups, times.start, times.end);
            let windows = jobs.windows(&BackupRun::needing(host, &runs), times.start, times.end);
            outlook.stays.extend(windows.into_iter().take(STAYS_AT_MOST).map(|window| {
                let begins = window.opens + jobs.before;
                let open = ForeseenStay { lead, ..open_window(rule, window.opens) };
                for_backup(open, begins, window.closes, times.start)
            }));
        }
    }

    outlook.stays.extend(waits_for_backups(outlook, policy, host, backups, times));
    outlook.stays.extend(waits_for_guests(outlook, policy, times));
}

/// Makes `stay` last until a backup that `begins` at that time has ended.
pub(super) fn for_backup(
    stay: ForeseenStay,
    begins: Timestamp,
    ended: Option<Timestamp>,
    now: Timestamp,
) -> ForeseenStay {
    ForeseenStay {
        ends_with_backup: ended.is_none(),
        earliest_end: ended.unwrap_or(begins + SHORTEST_BACKUP),
        latest_end: ended.unwrap_or(now.max(begins) + ASSUMED_BACKUP),
        source: StaySource::Schedule,
        trust: Trust::KeepsVote,
        is_use: false,
        ..stay
    }
}

/// The plan knows only the wait for the next backup of the host's guests. This adds the later runs
/// of those jobs, and the backups to a storage that the host serves.
fn waits_for_backups(
    outlook: &HostOutlook,
    policy: &Policy,
    host: &HostName,
    backups: &[BackupRun],
    times: &Range<Timestamp>,
) -> Vec<ForeseenStay> {
    let is_awaited = |run: &&BackupRun| {
        let storage = Serves::Storage { name: run.storage.clone(), busy_when: BusyWhen::Backups };
        policy.host(host).is_some_and(|settings| settings.serves.contains(&storage))
            || outlook.waits_for_backups.iter().any(|wait| run.stage == BackupStage::Due(wait.end))
    };
    let awaited: Vec<_> = backups.iter().filter(is_awaited).cloned().collect();

    let mut waits = outlook.waits_for_backups.clone();
    for run in with_later_runs(policy, &awaited, times.start, times.end) {
        if let BackupStage::Due(at) = run.stage {
            waits.push(at - SHORTEST_SLEEP..at);
        }
    }
    waits
        .into_iter()
        .map(|wait| delay(wait.start..wait.end + ASSUMED_BACKUP, "it waits for a backup"))
        .collect()
}

/// The windows of guests that may not be stopped before those close.
fn waits_for_guests(
    outlook: &HostOutlook,
    policy: &Policy,
    times: &Range<Timestamp>,
) -> Vec<ForeseenStay> {
    outlook
        .guest_schedules
        .iter()
        .filter_map(|number| policy.guest_rules().get(*number))
        .flat_map(|rule| stretches::between(&rule.run, times.start, times.end).take(STAYS_AT_MOST))
        .map(|window| {
            let closes = window.closes.unwrap_or(Timestamp::MAX);
            delay(window.opens..closes, "one of its guests runs in its own window")
        })
        .collect()
}

/// A time in which a host may be unable to go off. A voter then keeps its vote.
fn delay(times: Range<Timestamp>, sentence: &str) -> ForeseenStay {
    ForeseenStay {
        latest_end: times.end,
        source: StaySource::Delay,
        trust: Trust::KeepsVote,
        ..ForeseenStay::open(times.start, OnKind::Blocked, sentence.to_owned())
    }
}

/// The times by which hooks and checks may delay the power-off after each of these `claims`.
pub(super) fn overruns(
    outlook: &HostOutlook,
    claims: &[OnClaim],
    times: &Range<Timestamp>,
) -> Vec<OnClaim> {
    let Some(overrun) = outlook.terms.overrun else { return Vec::new() };
    claims
        .iter()
        .map(|claim| claim.times.end)
        .chain([times.start])
        .map(|due| {
            let until = due.checked_add(overrun.at_most).unwrap_or(Timestamp::MAX);
            OnClaim::new(due..until, OnKind::Blocked, overrun.sentence, Wakes::Never)
        })
        .collect()
}

/// A host may be woken at any moment of an uncertain turn with the vote, and then stays on for its
/// `min_on`. This adds those times up to `end`, where they are longer than the usual notice.
pub(super) fn add_min_on_after_votes(
    periods: &mut Vec<WeekPeriod>,
    outlook: &HostOutlook,
    end: Timestamp,
) {
    let min_on = outlook.terms.min_on;
    if min_on <= NOTICE_BEFORE_SLEEP {
        return;
    }

    let latest_wakes: Vec<_> = periods
        .iter()
        .filter(|period| period.open && period.kind == OnKind::Vote)
        .map(|period| period.until)
        .collect();
    for woken in latest_wakes {
        let on: Vec<_> = periods.iter().map(|period| period.from..period.until).collect();
        let gaps = without(woken..end.min(woken + min_on), &on);
        periods.extend(gaps.into_iter().map(|gap| WeekPeriod {
            from: gap.start,
            until: gap.end,
            kind: OnKind::Blocked,
            sentence: KEPT_BY_MIN_ON.to_owned(),
            open: true,
            ends_with_backup: false,
        }));
    }
    periods.sort_by_key(|period| period.from);
}

fn open_window(rule: &Rule, opens: Timestamp) -> ForeseenStay {
    let sentence = phrase!(REASONS, "window", policy = rule.name);
    ForeseenStay {
        source: StaySource::Schedule,
        ..ForeseenStay::open(opens, OnKind::Schedule, sentence)
    }
}

/// The windows of a rule with `cheapest:` in which any hours may still be chosen.
fn unpriced_windows(rule: &Rule, times: &Range<Timestamp>) -> Vec<ForeseenStay> {
    let stay = |window: Opening| {
        let needs = rule.needs(window)?;
        let latest_end = window.closes?;
        let is_priced = rule.chosen(window).is_some_and(|hours| hours.price.is_some());
        let has_begun = rule.within(window).opens <= times.start;
        let trust = if needs < SHORTEST_VOTE_TURN { Trust::KeepsVote } else { Trust::AT_ONCE };
        (!is_priced && !has_begun).then(|| ForeseenStay {
            latest_end,
            trust,
            ..open_window(rule, window.opens)
        })
    };

    stretches::between(&rule.run, times.start, times.end)
        .take(STAYS_AT_MOST)
        .filter_map(stay)
        .collect()
}

/// The windows of a rule with `when:`.
fn signalled_windows(rule: &Rule, times: &Range<Timestamp>) -> Vec<ForeseenStay> {
    let stay = |Opening { opens, closes }| ForeseenStay {
        latest_end: closes.unwrap_or(Timestamp::MAX),
        source: StaySource::Demand,
        // The condition may have held for hours when the window opens.
        trust: Trust::AT_ONCE,
        ..open_window(rule, opens)
    };
    stretches::between(&rule.run, times.start, times.end).take(STAYS_AT_MOST).map(stay).collect()
}
