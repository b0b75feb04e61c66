//! Decides when the hooks of a host begin, and what follows from their ends.
//!
//! A hook runs only after its start is in the journal, and one at a time for each host. A hook of
//! `before_off` begins only in a turn in which the safety check has cleared it. One that was cut
//! off with the service counts as not run, and so may run twice.

use jiff::Timestamp;
use spot_gate::Ruling;
use spot_model::{HookPoint, HostName, Mode, Observation, Question};
use spot_planner::facts::blocked;
use spot_planner::ledger::{DeclinedPowerOff, Entry, Ledger};
use spot_planner::plan::Plan;
use spot_policy::Policy;

/// Makes the hooks of `after_on` due for the hosts that `news` report as ready. In a dry run that
/// applies only to hosts that `spot` has woken, or whose `before_off` must be undone.
pub(super) fn due_after_boot(
    policy: &Policy,
    ledger: &Ledger,
    news: &[Entry],
    mode: Mode,
) -> Vec<Entry> {
    let mut entries = Vec::new();
    for entry in news {
        let Entry::HostReady { host, .. } = entry else { continue };
        let has_hooks = policy.host(host).is_some_and(|settings| !settings.after_on.is_empty());
        let is_wanted = has_hooks && (mode == Mode::Act || ledger.waking(host).is_some());
        let hooks = &ledger.host(host).hooks;
        let is_owed = hooks.prepared.is_some() || !hooks.owed.is_empty();
        if is_wanted || is_owed {
            entries.push(after_on_due(policy, ledger, host, DueAfter::Boot));
        }
    }
    entries
}

/// The ends of running hooks. A failure of `before_off` also ends the sleep.
pub(super) fn ended(
    policy: &Policy,
    ledger: &Ledger,
    seen: &Observation,
    now: Timestamp,
) -> Vec<Entry> {
    let mut entries = Vec::new();
    for (host, record) in &ledger.hosts {
        let Some(run) = &record.hooks.running else { continue };
        let Some(end) = seen.answers.get(&Question::Hook(run.clone())) else { continue };
        let hook = &run.hook;
        let failure = end.answer.as_ref().err().map(|gap| &gap.why);
        entries.push(Entry::HookEnded {
            host: host.clone(),
            hook: hook.clone(),
            failure: failure.cloned(),
        });

        let prepares_sleep = run.point == HookPoint::BeforeOff && record.hooks.prepared.is_some();
        if let Some(why) = failure
            && prepares_sleep
            && record.member
        {
            let blocked = blocked!("hook_failed", host, hook, why);
            let declined = DeclinedPowerOff {
                code: blocked.code,
                why: blocked.sentence,
                remedy: blocked.remedy,
                ..DeclinedPowerOff::after(record.declined.as_ref(), now)
            };
            entries.push(Entry::PowerOffDeclined { host: host.clone(), declined });
            entries.push(after_on_due(policy, ledger, host, DueAfter::AbandonedSleep));
        }
    }
    entries
}

/// Begins the next hook of `after_on` for each host that is ready for it.
pub(super) fn next_after_on(ledger: &Ledger, seen: &Observation, now: Timestamp) -> Vec<Entry> {
    let mut entries = Vec::new();
    for (host, record) in &ledger.hosts {
        let hooks = &record.hooks;
        let awaits_retry = hooks.failure.is_some() && hooks.next_try().is_none_or(|at| now < at);
        let is_left_alone = record.is_frozen() || ledger.is_powering_off(host);
        if let Some(hook) = hooks.due.first()
            && hooks.running.is_none()
            && !awaits_retry
            && !is_left_alone
            && record.ready.is_some()
            && seen.is_member(host)
        {
            entries.push(started(host, hook, HookPoint::AfterOn, &[]));
        }
    }
    entries
}

/// Begins the hooks of `before_off` that the safety check has cleared, and makes `after_on` due
/// where the plan has given a sleep up.
pub(super) fn follow_power_offs(
    policy: &Policy,
    plan: &Plan,
    ruling: &Ruling,
    seen: &Observation,
    ledger: &Ledger,
) -> Vec<Entry> {
    let mut entries = Vec::new();
    for (host, record) in &ledger.hosts {
        let sleeps = plan.transitions.sleeping.contains(host) || ledger.is_powering_off(host);
        if !sleeps && record.prepares_sleep() && seen.is_complete() && seen.is_member(host) {
            entries.push(after_on_due(policy, ledger, host, DueAfter::AbandonedSleep));
        } else if ruling.hooks_cleared.contains(host) && record.hooks.running.is_none() {
            let Some(settings) = policy.host(host) else { continue };
            if let Some(hook) = record.hooks.next_before_off(&settings.before_off) {
                entries.push(started(host, hook, HookPoint::BeforeOff, &settings.after_on));
            }
        }
    }
    entries
}

fn started(host: &HostName, hook: &str, point: HookPoint, after_on: &[String]) -> Entry {
    Entry::HookStarted {
        host: host.clone(),
        hook: hook.to_owned(),
        point,
        after_on: after_on.to_vec(),
    }
}

/// Why the hooks of `after_on` are due.
#[derive(Clone, Copy, PartialEq, Eq)]
enum DueAfter {
    Boot,
    /// The host stays on after all, so what its `before_off` did must be undone.
    AbandonedSleep,
}

fn after_on_due(policy: &Policy, ledger: &Ledger, host: &HostName, cause: DueAfter) -> Entry {
    let settings = policy.host(host);
    let after_on = settings.map_or(&[][..], |settings| &settings.after_on);
    let record = &ledger.host(host).hooks;

    Entry::HooksDue {
        host: host.clone(),
        hooks: record.owed_and(after_on),
        given_up: cause == DueAfter::AbandonedSleep,
    }
}
