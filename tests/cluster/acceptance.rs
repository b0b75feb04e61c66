//! One run of the test: the preflight checks, the steps, and switching all hosts back on.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};

use crate::api::Api;
use crate::description::Description;
use crate::policy::Policy;
use crate::preflight;
use crate::session::{Pace, Session, WakeFailed};
use crate::steps::Step;

pub fn run(
    cluster: &Description,
    confirmed: Option<&str>,
    program: &Path,
    pace: Pace,
    steps: &[Step],
) -> Result<()> {
    let api = Api::new(cluster)?;
    let spare_votes = preflight::check(&api, cluster, confirmed)
        .and_then(|()| preflight::spare_votes(&api, cluster.roles()))
        .context("refusing to test this cluster")?;

    let policy = Policy::new(cluster, spare_votes, api.now()?);
    let mut session = Session::new(cluster, api, policy, program, pace)?;
    eprintln!("the logs of spot are in {}", session.spot.path().display());
    session.start_service()?;

    let mut problems = Vec::new();
    if let Err(error) = run_steps(&mut session, steps) {
        problems.push(format!("{error:#}"));
        if !error.is::<WakeFailed>()
            && let Err(error) = recover(&mut session)
        {
            problems.push(format!("cannot switch all hosts back on: {error:#}"));
        }
    }
    session.kill_service();

    let left_off = cluster
        .hosts
        .keys()
        .filter(|host| session.api.membership(host).is_err())
        .map(|host| format!("{host} is off; switch it on manually"));
    problems.extend(left_off);
    if problems.is_empty() {
        return Ok(());
    }

    session.spot.keep_files();
    bail!(Failure { problems, logs: session.spot.path().to_owned() })
}

/// A run that failed after `spot` had started.
#[derive(Debug, thiserror::Error)]
#[error("{}\nthe logs of spot are in {}", problems.join("\n"), logs.display())]
pub struct Failure {
    pub problems: Vec<String>,
    pub logs: PathBuf,
}

fn run_steps(session: &mut Session, steps: &[Step]) -> Result<()> {
    let began = session.api.now()?;
    for (name, step) in steps {
        eprintln!("{} {name}", session.api.now()?.strftime("%T"));
        step(session).with_context(|| format!("the step \"{name}\" failed"))?;
    }
    switch_all_on(session)?;

    let always_on = session.roles.always_on;
    ensure!(!session.api.has_booted_since(always_on, began)?, "{always_on} has rebooted");
    Ok(())
}

/// Restarts the service first, because the failure or Ctrl-C may have ended it.
fn recover(session: &mut Session) -> Result<()> {
    session.requires_quorum = false;
    session.kill_service();
    session.start_service()?;
    switch_all_on(session)
}

/// Includes the hosts that still respond, because they may be shutting down.
fn switch_all_on(session: &Session) -> Result<()> {
    eprintln!("switching all hosts on");
    for host in [session.roles.voter, session.roles.sleeper] {
        session.check_wake(host, session.run(&["up", host, "--alone"]))?;
    }
    Ok(())
}
