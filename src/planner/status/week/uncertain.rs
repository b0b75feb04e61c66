//! What may keep a host on for a time that nobody knows: signals, prices, backups, upkeep, blocks
//! and hooks. These are worked out only for a forecast, and not in every turn.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_messages::{BlockCode, ReasonCode, phrase};
use spot_model::{BackupRun, BackupStage, HostName};
use spot_policy::calendar::Opening;
use spot_policy::{BusyWhen, ForBackups, Policy, Rule, Serves, stretches};

use super::WeekPeriod;
use super::claims::OnClaim;
use crate::ledger::upkeep::Chore;
use crate::ledger::{NOTICE_BEFORE_SLEEP, OnKind, SHORTEST_SLEEP};
use crate::plan::outlook::own_hours::{Wakes, own_reasons, without};
use crate::plan::outlook::settings::{ScheduleTerms, WindowCertainty};
use crate::plan::outlook::{ForeseenStay, HostOutlook, StaySource, Trust};
use crate::plan::{SHORTEST_VOTE_TURN, SleepVerdict};
use crate::reasons::upkeep::wake_for_next_renewal;
use crate::status::backup_runs::{ASSUMED_BACKUP, for_backups, with_later_runs};
use crate::status::{BlockView, HostView, Published, StateCode, Status};

pub(super) const KEPT_BY_MIN_ON: &str = "its `min_on` keeps it on";

/// A day, also one on which the clocks change.
const POSSIBLE_BACKUP_EVERY: Duration = Duration::from_hours(23);
const SHORTEST_BACKUP: Duration = Duration::from_mins(1);
/// PVE's timers for scrubs and renewals have done their work this long after midnight.
const UPKEEP_NIGHT: Duration = Duration::from_mins(6 * 60 + 15);
/// The most backups, or windows that depend on a signal or on prices, that are shown for one rule.
const STAYS_AT_MOST: usize = 1_000;

/// Adds the stays and waits of `host` that follow from its schedules and from PVE's `backups`.
pub(super) fn add_from_policy(
    outlook: &mut HostOutlook,
    policy: &Policy,
    host: &HostName,
    backups: &[BackupRun],
    times: &Range<Timestamp>,
) {
    let times = &(times.start..times.end.checked_add(outlook.foresight()).unwrap_or(times.end));
    for rule in policy.rules_with_upkeep().filter(|rule| rule.hosts.contains(host)) {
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
            let mut stays =
                backup_windows(policy, rule, jobs, &BackupRun::needing(host, &runs), times);
            if policy.leaves_to_upkeep(host, &jobs.storage) {
                stays.extend(possible_backups(outlook, rule, host, &runs));
            }
            outlook.stays.extend(stays.into_iter().map(|stay| ForeseenStay { lead, ..stay }));
        }
    }

    if outlook.has_unknown_upkeep {
        outlook.stays.extend(possible_upkeep(outlook, policy, host, times));
    }
    outlook.stays.extend(waits_for_backups(outlook, policy, host, backups, times));
    outlook.stays.extend(waits_for_guests(outlook, policy, times));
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

/// The nights in which a host may need upkeep, once it has been on and has told what is due.
fn possible_upkeep(
    outlook: &HostOutlook,
    policy: &Policy,
    host: &HostName,
    times: &Range<Timestamp>,
) -> Vec<ForeseenStay> {
    let first_wake = own_reasons(policy, host, Some(outlook), times.clone())
        .map(|reason| reason.stated_times().start)
        .min();
    let Some(known_from) = outlook.is_on.then_some(times.start).or(first_wake) else {
        return Vec::new();
    };

    let zone = policy.zone().cloned().unwrap_or(TimeZone::UTC);
    let today = known_from.max(times.start).to_zoned(zone).start_of_day().ok();
    std::iter::successors(today, |day| day.tomorrow().ok())
        .map(|day| day.timestamp())
        .take_while(|midnight| *midnight < times.end)
        .map(|midnight| {
            // Quiet hours postpone a renewal.
            let quiet = policy.host(host).and_then(|settings| {
                stretches::between(&settings.quiet, midnight, midnight + UPKEEP_NIGHT)
                    .last()?
                    .closes
            });
            (midnight, quiet.unwrap_or(midnight))
        })
        .filter(|(_, begins)| known_from < *begins + UPKEEP_NIGHT)
        .map(|(midnight, begins)| ForeseenStay {
            latest_end: begins.max(known_from) + UPKEEP_NIGHT,
            ..upkeep_from(midnight.max(known_from), "upkeep may be due")
        })
        .collect()
}

fn upkeep_from(opens: Timestamp, sentence: &str) -> ForeseenStay {
    ForeseenStay {
        source: StaySource::Demand,
        // Its window includes the time for the boot.
        lead: Some(Duration::ZERO),
        ..ForeseenStay::open(opens, OnKind::Schedule, sentence.to_owned())
    }
}

/// Adds the stays of `host` for upkeep, and for what blocks its power-off now.
pub(super) fn add_from_status(outlook: &mut HostOutlook, host: &HostView, published: &Published) {
    let Published { status, upkeep, .. } = published;
    for window in upkeep.iter().filter(|window| window.host == host.name) {
        outlook.stays.push(upkeep_from(window.opens, &window.policy));
        // PVE's timer may have fired before the renewal was due. It is then tried in the next night.
        if window.opens <= status.at && window.chore == Some(Chore::Renewal) {
            let again = published
                .policy
                .as_ref()
                .and_then(|policy| wake_for_next_renewal(policy, &host.name, status.at));
            outlook.stays.extend(again.map(|opens| upkeep_from(opens, &window.policy)));
        }
    }

    // A host that a person has sent off goes off even if its next wake is in doubt.
    if down_outlasts_reasons(host) {
        outlook.obstacle.take_if(|(kind, _)| *kind == OnKind::Blocked);
    }

    if let Some(blocked) = blocked_sleep(host, status.at) {
        if !status.guests.iter().any(|guest| guest.host == host.name && guest.in_use.is_some()) {
            attribute_to_block(&mut outlook.stays, &blocked);
        }
        outlook.stays.push(blocked);
    }
    outlook.stays.extend(blocked_power_offs(host, status));
    outlook.stays.extend(inhibited_sleep(host, status));
    if outlook.has_running_backup {
        outlook.stays.push(running_backup(status.at));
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

/// The runs for which `upkeep` wakes `host` only if it, or a host that it serves, is used before.
/// Those are the first after each of its foreseen stays, and otherwise one a day.
fn possible_backups(
    outlook: &HostOutlook,
    rule: &Rule,
    host: &HostName,
    runs: &[BackupRun],
) -> Vec<ForeseenStay> {
    let storage = rule.for_backups.as_ref().map(|jobs| &jobs.storage);
    let mut due: Vec<(Timestamp, bool)> = runs
        .iter()
        .filter(|run| Some(&run.storage) == storage && run.upkeep_for.contains_key(host))
        .filter_map(|run| match run.stage {
            BackupStage::Due(at) => Some((at, run.spares.contains(host))),
            BackupStage::Running { .. } | BackupStage::Ended { .. } => None,
        })
        .collect();
    due.sort();

    let mut stays = Vec::new();
    let mut last_shown: Option<Timestamp> = None;
    let mut previous = Timestamp::MIN;
    for (at, is_spared) in due {
        let follows_stay =
            outlook.stays.iter().any(|stay| stay.from <= at && previous < stay.latest_end);
        let is_first_of_day = last_shown.is_none_or(|shown| shown + POSSIBLE_BACKUP_EVERY <= at);
        previous = at;

        if !is_spared {
            last_shown = Some(at);
        } else if follows_stay || is_first_of_day {
            last_shown = Some(at);
            stays.push(ForeseenStay {
                latest_end: at + ASSUMED_BACKUP,
                sentence: rule.name.clone(),
                trust: Trust::KeepsVote,
                ..open_window(rule, at)
            });
        }
    }
    stays
}

/// The windows of a rule that end with a backup.
fn backup_windows(
    policy: &Policy,
    rule: &Rule,
    jobs: &ForBackups,
    runs: &[BackupRun],
    times: &Range<Timestamp>,
) -> Vec<ForeseenStay> {
    let stay = |Opening { opens, closes }| ForeseenStay {
        sentence: policy.title_of(&rule.name),
        ends_with_backup: closes.is_none(),
        earliest_end: closes.unwrap_or(opens + jobs.before + SHORTEST_BACKUP),
        latest_end: closes.unwrap_or(times.start.max(opens + jobs.before) + ASSUMED_BACKUP),
        trust: Trust::KeepsVote,
        ..open_window(rule, opens)
    };

    for_backups(jobs, runs, times.start, times.end)
        .into_iter()
        .take(STAYS_AT_MOST)
        .map(stay)
        .collect()
}

/// The uncertain stay of a host after its reasons end, while a block stops all power-offs in the
/// cluster. Nobody knows whether the block will be lifted by then.
fn blocked_power_offs(host: &HostView, status: &Status) -> Option<ForeseenStay> {
    let stops_all = |code: &BlockCode| code.blocks_all() || code.stops_all_power_offs();
    let block = status.holds.iter().find(|block| stops_all(&block.code))?;
    let end = host.reasons_end().filter(|end| block.end().is_none_or(|lifted| *end < lifted))?;

    let stay = ForeseenStay::open(end, OnKind::Blocked, block.sentence.clone());
    let latest_end = block.end().unwrap_or(stay.latest_end);
    (host.state == StateCode::On).then_some(ForeseenStay { latest_end, ..stay })
}

/// The uncertain stay of a host whose coming power-off is known to be blocked.
fn inhibited_sleep(host: &HostView, status: &Status) -> Option<ForeseenStay> {
    let SleepVerdict::Inhibited(block) = &status.coming_sleeps.get(&host.name)?.verdict else {
        return None;
    };
    let stay = ForeseenStay::open(host.reasons_end()?, OnKind::Blocked, block.sentence.clone());
    let latest_end = BlockView::from(block).end().unwrap_or(stay.latest_end);
    Some(ForeseenStay { latest_end, ..stay })
}

fn running_backup(now: Timestamp) -> ForeseenStay {
    let stay = ForeseenStay::open(now, OnKind::Blocked, "a backup is running".to_owned());
    ForeseenStay { latest_end: now + ASSUMED_BACKUP, ..stay }
}

/// Whether a `spot down` will still apply when the host's reasons to be on have ended.
fn down_outlasts_reasons(host: &HostView) -> bool {
    let (downs, others): (Vec<_>, Vec<_>) =
        host.reasons.iter().partition(|reason| reason.code == ReasonCode::LeaseRest);
    let last_end = others.iter().filter_map(|reason| reason.until).max();
    downs.iter().any(|down| down.until.is_none() || down.until > last_end)
}

/// A host that should be off stays on for as long as something blocks its sleep.
fn blocked_sleep(host: &HostView, now: Timestamp) -> Option<ForeseenStay> {
    let reason = host.kept_on_by()?;
    let block = host.holds.iter().find(|block| block.code.as_str() == reason.code.as_str())?;
    let stay = ForeseenStay::open(now, OnKind::Blocked, reason.sentence.clone());
    let assumed_end = if block.code.is_lasting() { Timestamp::MAX } else { stay.latest_end };
    let latest_end = block.end().unwrap_or(assumed_end).max(block.until.unwrap_or(now));
    Some(ForeseenStay { latest_end, ..stay })
}

/// Guests whose load is only being measured are not why a host is on while its sleep is `blocked`.
fn attribute_to_block(stays: &mut [ForeseenStay], blocked: &ForeseenStay) {
    for stay in stays.iter_mut().filter(|stay| stay.kind == OnKind::InUse) {
        stay.kind = blocked.kind;
        stay.sentence.clone_from(&blocked.sentence);
    }
}
