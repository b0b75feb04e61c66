//! The state of this machine: `spot.yaml`, policies, journal, the service, the clock.

use super::super::output::plain;
use super::super::{check, live, look};
use super::{Checking, Checks, State};
use spot_model::ClockState;
use crate::config::Config;
use crate::control::{Client, ControlError, Look};
use spot_model::Mode;
use crate::journal::Journal;
use spot_policy::{Policy, zones};
use spot_backend::RealClock;
use crate::io::policy_source::Origin;
use spot_planner::status::{Status, Trouble};
use spot_messages::about;

/// Runs the same check as the packaged service's user, who gets the token's secret only from
/// systemd.
const AS_SERVICE: &str = "systemd-run --pipe --uid=spot -p ProtectHome=yes \
    -p LoadCredential=credentials:/etc/spot/credentials spot doctor";

/// Returns the policies in force and, if a running service cannot see the cluster at all, its
/// error.
pub(super) async fn installation(
    config: &Config,
    checks: &mut Checks,
) -> (Option<Policy>, Option<String>) {
    let mut by = checks.by(told!("config"));
    by.good(told!("config/valid"));
    for warning in &config.warnings {
        by.add(State::Warning, warning.clone());
    }
    mode(config, checks);
    let policy = policies(config, checks);
    repository(config, checks).await;
    zones(config, checks);
    let blind = service(config, checks).await;
    journal(config, checks);
    clock(config, checks).await;
    (policy, blind)
}

fn mode(config: &Config, checks: &mut Checks) {
    let mut by = checks.by(told!("mode"));
    match config.mode {
        Mode::Act => by.good(told!("mode/act")),
        Mode::DryRun => by.warning(told!("mode/dry")),
    }
}

fn policies(config: &Config, checks: &mut Checks) -> Option<Policy> {
    let place = plain(&config.policies.to_string());
    let mut by = checks.by(told!("policies", place));
    match check::in_force(config) {
        Ok(policy) => {
            by.good(told!("policies/valid", place));
            for one in config.policies.in_force(&config.state).read().faults {
                let sentence = format!("{}:{}: {}", one.file, one.line, one.message);
                by.add(State::Warning, (plain(&sentence), plain(&one.help)));
            }
            Some(policy)
        }
        Err(error) => {
            let why = format!("{error:#}");
            by.fault(match &config.policies {
                Origin::Folder(_) => told!("policies/invalid", place, why),
                Origin::Branch(_) => told!("policies/unfetched", why),
            });
            None
        }
    }
}

/// Whether the branch of policies can be fetched, and from where.
async fn repository(config: &Config, checks: &mut Checks) {
    let Origin::Branch(branch) = &config.policies else { return };
    let place = plain(&branch.to_string());
    let mut by = checks.by(told!("repository", place));
    match branch.visit().await {
        Ok(()) => by.good(told!("repository/reached", place)),
        Err(trouble) => match trouble.split_once("; ") {
            Some((why, remedy)) => by.fault(told!("repository/unreached", why, remedy, place)),
            None => by.fault(told!("repository/unreached/untold", why = trouble, place)),
        },
    }
    if branch.transport().open() && branch.signers.is_none() {
        by.warning(told!("repository/open"));
    }
    if let Some(key) = branch.key.as_ref().filter(|key| !key.is_file()) {
        by.fault(told!("repository/key", key = plain(&key.display().to_string())));
    }
    let asked: Option<Status> = look::ask(config, Look::Status).await.ok().flatten();
    let Some(policy) = asked.map(|status| status.policy) else { return };
    if let Some(unreached) = policy.unreached {
        by.warning(told!("repository/service", why = plain(&unreached), command = AS_SERVICE));
    } else if let Some(reached) = policy.reached {
        let age = super::super::now().duration_since(reached).unsigned_abs();
        by.good(told!("repository/fetched", age = about(age)));
    }
    if let Some(refused) = policy.refused {
        by.warning(told!("repository/refused", why = plain(&refused)));
    }
}

/// The time zone rules in use, and whether those of this machine differ.
fn zones(config: &Config, checks: &mut Checks) {
    let marks = config.policies.in_force(&config.state).read().marks;
    let differences = check::zones::differences(&marks, super::super::now());
    let mut by = checks.by(told!("zones"));
    if differences.is_empty() {
        by.good(told!("zones/same", edition = zones::zone_rules()));
    }
    for one in differences {
        by.add(State::Warning, (one.message, one.help));
    }
}

async fn service(config: &Config, checks: &mut Checks) -> Option<String> {
    let mut by = checks.by(told!("service", socket = config.socket.display()));
    match look::service(config).await {
        Ok(Some(client)) => {
            by.good(told!("service/runs"));
            match check_service(client, &mut by).await {
                Ok(gap) => return gap,
                Err(error) => by.add(State::Fault, (format!("{error:#}"), error.remedy())),
            }
        }
        Ok(None) => match look::unanswered(config) {
            Some((why, remedy)) => by.add(State::Fault, (why, remedy.to_owned())),
            None => by.warning(told!("service/off")),
        },
        Err(error) => by.fault(told!("service/unasked", why = format!("{error:#}"))),
    }
    None
}

/// Checks the service itself. It may run with an older spot.yaml than the present one, or fail to
/// see a cluster that this command sees. Returns its error if it cannot see the cluster at all.
async fn check_service(
    mut client: Client,
    by: &mut Checking<'_>,
) -> Result<Option<String>, ControlError> {
    let strange = |why: serde_json::Error| ControlError::Strange(why.to_string());
    let status = client.look(Look::Status).await?;
    let status: Status = serde_json::from_value(status).map_err(strange)?;
    let settings = client.look(Look::Settings).await?;
    let outdated: Option<Trouble> = serde_json::from_value(settings).map_err(strange)?;
    for Trouble { sentence, remedy } in status.trouble.into_iter().chain(outdated) {
        by.fault(told!("service/trouble", why = plain(&sentence), remedy));
    }
    // A service that cannot see the cluster lacks all other data too, so only one fault is
    // reported.
    if status.quorate.is_none() {
        return Ok(status.gaps.into_iter().next());
    }
    for gap in status.gaps {
        by.warning(told!("service/gap", why = plain(&gap)));
    }
    Ok(None)
}

/// Reports a service that cannot see the cluster. If this command cannot see it either, the cause
/// is reported with the hosts.
pub(super) fn blind(gap: Option<String>, sees: bool, checks: &mut Checks) {
    let Some(gap) = gap else { return };
    let mut by = checks.by(told!("service/sight"));
    if sees {
        by.fault(told!("service/blind", why = plain(&gap), command = AS_SERVICE))
    } else {
        by.unknown(told!("service/blind/too"))
    }
}

fn journal(config: &Config, checks: &mut Checks) {
    let place = live::journal(config);
    let mut by = checks.by(told!("journal", place = place.display()));
    let replayed = Journal::read_only(&place).and_then(|journal| journal.replay());
    match replayed {
        Ok(_) => by.good(told!("journal/read", place = place.display())),
        Err(fault @ crate::journal::Fault::Absent { .. }) => {
            by.add(State::Warning, (fault.sentence(), fault.remedy()));
        }
        Err(fault) => by.add(State::Fault, (fault.sentence(), fault.remedy())),
    }
}

async fn clock(config: &Config, checks: &mut Checks) {
    if config.clock_trusted {
        return checks.by(told!("clock/trust")).good(told!("clock/trusted"));
    }
    let mut by = checks.by(told!("clock"));
    match RealClock::new(false).ask_state().await {
        ClockState::Synchronised | ClockState::Vouched => by.good(told!("clock/right")),
        ClockState::Unsynchronised => by.fault(told!("clock/unsynchronised")),
        ClockState::Unknown => by.fault(told!("clock/unknown")),
    }
}
