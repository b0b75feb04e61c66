//! The steps of the acceptance test. Each begins in the state that the one before has left.

use std::time::Duration;

use anyhow::{Result, bail, ensure};
use jiff::Unit;
use serde_json::Value;

use crate::api::Task;
use crate::description::Roles;
use crate::session::Session;

pub type Step = (&'static str, fn(&mut Session) -> Result<()>);

pub const ALL: &[Step] = &[
    ("test wakes", test_wakes),
    ("a pushed policy", pushed_policy),
    ("a power-off", power_off),
    ("a refusal for the quorum", quorum_refusal),
    ("spot up", up),
    ("a kill during a drain", kill_during_drain),
    ("a window", window),
];

/// Long enough for a host to leave the cluster if it were powered off despite the refusal.
const REFUSAL_WATCHED_FOR: Duration = Duration::from_mins(2);
/// A small VM can finish its migration between two polls.
const KILL_ATTEMPTS: usize = 3;
const WINDOW_OPENS_IN: Duration = Duration::from_mins(5);
/// Guests migrate only to a host that stays on for more than half an hour after its boot.
const WINDOW_LENGTH: Duration = Duration::from_mins(40);
/// Ample for a migration and a shutdown, but less than the extra half hour of an unannounced end.
const OFF_WITHIN: Duration = Duration::from_mins(25);
/// How far the clock of `spot` may be ahead of the cluster's.
const CLOCK_TOLERANCE: Duration = Duration::from_mins(1);

fn test_wakes(session: &mut Session) -> Result<()> {
    let Roles { always_on, voter, sleeper } = session.roles;

    for host in [voter, sleeper] {
        let began = session.api.now()?;
        session.check_wake(host, session.run(&["test-wake", host]))?;

        ensure!(session.api.is_on(host), "{host} is not in the cluster after its test wake");
        ensure!(session.api.has_booted_since(host, began)?, "{host} was never off");
    }
    session.wait_for_vm_on(always_on)
}

fn pushed_policy(session: &mut Session) -> Result<()> {
    let Roles { always_on, sleeper, .. } = session.roles;

    session.policy.prefer = vec![sleeper, always_on];
    session.push_policy()?;
    session.wait_for_vm_on(sleeper)
}

pub fn power_off(session: &mut Session) -> Result<()> {
    let Roles { always_on, sleeper, .. } = session.roles;

    session.run(&["down", sleeper])?;

    ensure!(session.api.is_off(sleeper)?, "{sleeper} is still on after `spot down`");
    ensure!(session.api.vm_runs_on(always_on)?, "the VM does not run on {always_on}");
    Ok(())
}

fn quorum_refusal(session: &mut Session) -> Result<()> {
    let voter = session.roles.voter;

    session.run_expecting(1, &["down", voter])?;

    let status = session.spot.status()?;
    let is_on_for_votes = items(&status["hosts"])
        .any(|host| host["name"] == voter && host["main_reason"]["code"] == "votes");
    ensure!(is_on_for_votes, "{voter} stays on, but not for the quorum: {}", status["commands"]);

    let end = session.api.now()? + REFUSAL_WATCHED_FOR;
    session.holds_until(end, &format!("{voter} stays on"), || Ok(!session.api.is_off(voter)?))?;

    // Otherwise the host would go off as soon as its vote is no longer needed.
    session.run(&["release", voter])
}

fn up(session: &mut Session) -> Result<()> {
    let sleeper = session.roles.sleeper;

    session.check_wake(sleeper, session.run(&["up", sleeper]))?;

    ensure!(session.api.is_on(sleeper), "{sleeper} is not in the cluster after `spot up`");
    session.wait_for_vm_on(sleeper)
}

fn kill_during_drain(session: &mut Session) -> Result<()> {
    let sleeper = session.roles.sleeper;

    for _ in 0..KILL_ATTEMPTS {
        let was_migrating = drain_with_kill(session)?;
        session.run(&["undrain", sleeper])?;
        session.wait_for_vm_on(sleeper)?;
        if was_migrating {
            return Ok(());
        }
    }
    bail!("each migration was over before the kill; give the VM more memory or a local disk")
}

/// Checks that a restarted service finishes the drain without repeating the migration. Returns
/// whether the migration was still in progress after the kill.
fn drain_with_kill(session: &Session) -> Result<bool> {
    let Roles { always_on, sleeper, .. } = session.roles;
    let earlier = session.api.migrations_from(sleeper)?;
    let new_migrations = || -> Result<Vec<Task>> {
        let mut tasks = session.api.migrations_from(sleeper)?;
        tasks.retain(|task| earlier.iter().all(|old| old.upid != task.upid));
        Ok(tasks)
    };
    let is_migrating = || anyhow::Ok(new_migrations()?.iter().any(|task| task.endtime.is_none()));

    session.run(&["drain", sleeper, "--no-wait"])?;
    session.wait_until("the migration has begun", || Ok(!new_migrations()?.is_empty()))?;
    session.kill_service();
    let was_migrating = is_migrating()?;

    session.start_service()?;
    session.wait_until("the drain is done", || {
        let status = session.spot.status()?;
        let is_done = items(&status["commands"])
            .any(|command| command["want"] == "drain" && command["state"] == "done");
        Ok(is_done && !is_migrating()?)
    })?;

    let migrations = new_migrations()?;
    ensure!(
        matches!(&migrations[..], [only] if only.status.as_deref() == Some("OK")),
        "expected one successful migration, but found {migrations:?}"
    );
    ensure!(session.api.vm_runs_on(always_on)?, "the VM does not run on {always_on}");
    ensure!(session.api.is_on(sleeper), "the drained {sleeper} did not stay on");
    Ok(was_migrating)
}

fn window(session: &mut Session) -> Result<()> {
    let Roles { always_on, sleeper, .. } = session.roles;
    power_off(session)?;

    let opens = (session.api.now()? + WINDOW_OPENS_IN).round(Unit::Minute)?;
    let closes = opens + WINDOW_LENGTH;
    session.policy.sleeper_window = opens..closes;
    session.push_policy()?;
    // No window wakes a host within half an hour of a `spot down` that still applies.
    session.run(&["release", sleeper])?;

    let wake = session.wait_until(&format!("{sleeper} is on"), || Ok(session.api.is_on(sleeper)));
    session.check_wake(sleeper, wake)?;
    session.wait_for_vm_on(sleeper)?;

    eprintln!("waiting for the end of the window at {}", closes.strftime("%T"));
    let claim = format!("the VM runs on {sleeper}");
    session.holds_until(closes - CLOCK_TOLERANCE, &claim, || session.api.vm_runs_on(sleeper))?;

    session.wait_until(&format!("{sleeper} is off"), || session.api.is_off(sleeper))?;
    let now = session.api.now()?;
    ensure!(now < closes + OFF_WITHIN, "{sleeper} stayed on until {now}, long after {closes}");
    ensure!(session.api.vm_runs_on(always_on)?, "the VM has not returned to {always_on}");
    Ok(())
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}
