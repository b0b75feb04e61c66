//! The state of this machine: `spot.yaml`, policies, journal, the service, the clock.

use spot_backend::RealClock;
use spot_io::policy_source::PolicyOrigin;
use spot_messages::{BlockCode, about};
use spot_model::{ClockState, Mode};
use spot_planner::status::{ServiceTrouble, Status};
use spot_policy::{Policy, zones};
use spot_remote::control::{ControlClient, ControlError, Query};
use spot_service::journal::Journal;

use super::{CheckRecorder, DoctorFindings, FindingState};
use crate::config::Config;
use crate::terminal::output::plain;
use crate::{check, client, connect};

/// Runs the same check as the packaged service's user, who gets the token's secret only from
/// systemd.
const AS_SERVICE: &str = "systemd-run --pipe --uid=spot -p ProtectHome=yes \
    -p LoadCredential=credentials:/etc/spot/credentials spot doctor";

/// Returns the policies in force and, if a running service cannot see the cluster at all, its
/// error.
pub(super) async fn installation(
    config: &Config,
    checks: &mut DoctorFindings,
) -> (Option<Policy>, Option<String>) {
    let mut by = checks.by(told!("config"));
    by.good(told!("config/valid"));
    for warning in &config.warnings {
        by.add(FindingState::Warning, warning.clone());
    }
    mode(config, checks);
    let policy = policies(config, checks);
    repository(config, checks).await;
    zones(config, checks);
    let blind = service(config, checks).await;
    alarms(config, checks);
    journal(config, checks);
    clock(config, checks).await;
    (policy, blind)
}

fn mode(config: &Config, checks: &mut DoctorFindings) {
    let mut by = checks.by(told!("mode"));
    match config.mode {
        Mode::Act => by.good(told!("mode/act")),
        Mode::DryRun => by.warning(told!("mode/dry")),
    }
}

fn policies(config: &Config, checks: &mut DoctorFindings) -> Option<Policy> {
    let place = plain(&config.policies.to_string());
    let mut by = checks.by(told!("policies", place));
    match check::current_policy(config) {
        Ok(policy) => {
            by.good(told!("policies/valid", place));
            for one in config.policies.in_force(&config.state).read().faults {
                let sentence = format!("{}:{}: {}", one.file, one.line, one.message);
                by.add(FindingState::Warning, (plain(&sentence), plain(&one.help)));
            }
            Some(policy)
        }
        Err(error) => {
            let why = format!("{error:#}");
            by.fault(match &config.policies {
                PolicyOrigin::Folder(_) => told!("policies/invalid", place, why),
                PolicyOrigin::Branch(_) => told!("policies/unfetched", why),
            });
            None
        }
    }
}

/// Whether the branch of policies can be fetched, and from where.
async fn repository(config: &Config, checks: &mut DoctorFindings) {
    let PolicyOrigin::Branch(branch) = &config.policies else { return };
    let place = plain(&branch.to_string());
    let mut by = checks.by(told!("repository", place));
    match branch.check_remote().await {
        Ok(()) => by.good(told!("repository/reached", place)),
        Err(trouble) => match trouble.split_once("; ") {
            Some((why, remedy)) => by.fault(told!("repository/unreached", why, remedy, place)),
            None => by.fault(told!("repository/unreached/untold", why = trouble, place)),
        },
    }
    if branch.transport().is_insecure() && branch.signers.is_none() {
        by.warning(told!("repository/open"));
    }
    if let Some(key) = branch.key.as_ref().filter(|key| !key.is_file()) {
        by.fault(told!("repository/key", key = plain(&key.display().to_string())));
    }
    let asked: Option<Status> = client::query_service(config, Query::Status).await.ok().flatten();
    let Some(policy) = asked.map(|status| status.policy) else { return };
    if let Some(unreached) = policy.unreached {
        by.warning(told!("repository/service", why = plain(&unreached), command = AS_SERVICE));
    } else if let Some(reached) = policy.reached {
        let age = crate::now().duration_since(reached).unsigned_abs();
        by.good(told!("repository/fetched", age = about(age)));
    }
    if let Some(refused) = policy.refused {
        by.warning(told!("repository/refused", why = plain(&refused)));
    }
}

/// The time zone rules in use, and whether those of this machine differ.
fn zones(config: &Config, checks: &mut DoctorFindings) {
    let marks = config.policies.in_force(&config.state).read().marks;
    let differences = check::zones::differences(&marks, crate::now());
    let mut by = checks.by(told!("zones"));
    if differences.is_empty() {
        by.good(told!("zones/same", edition = zones::zone_rules()));
    }
    for one in differences {
        by.add(FindingState::Warning, (one.message, one.help));
    }
}

async fn service(config: &Config, checks: &mut DoctorFindings) -> Option<String> {
    let mut by = checks.by(told!("service", socket = config.socket.display()));
    match client::connect_service(config).await {
        Ok(Some(client)) => {
            by.good(told!("service/runs"));
            match check_service(client, &mut by).await {
                Ok(gap) => return gap,
                Err(error) => by.add(FindingState::Fault, (format!("{error:#}"), error.remedy())),
            }
        }
        Ok(None) => match client::unresponsive_service(config) {
            Some((why, remedy)) => by.add(FindingState::Fault, (why, remedy.to_owned())),
            None => match sleeping_hosts(config).filter(|_| config.mode == Mode::Act) {
                Some(hosts) => by.fault(told!("service/off/armed", hosts)),
                None => by.warning(told!("service/off")),
            },
        },
        Err(error) => by.fault(told!("service/unasked", why = format!("{error:#}"))),
    }
    None
}

/// The hosts that were off when the service last looked, if any were.
fn sleeping_hosts(config: &Config) -> Option<String> {
    let ledger = Journal::read_only(&connect::journal_path(config)).ok()?.replay().ok()?;
    let off = ledger.hosts.iter().filter(|(_, record)| !record.member && record.off.is_some());
    Some(spot_messages::list(off.map(|(host, _)| host))).filter(|hosts| !hosts.is_empty())
}

/// Whether the owner would hear of a problem.
fn alarms(config: &Config, checks: &mut DoctorFindings) {
    if config.notices.is_empty() && config.dead_man.is_none() {
        checks.by(told!("alarms")).warning(told!("alarms/none"));
    }
}

/// Whether a running service trusts the clock, because it has seen it synchronised in this boot.
async fn service_trusts_clock(config: &Config) -> bool {
    let status: Option<Status> = client::query_service(config, Query::Status).await.ok().flatten();
    status.is_some_and(|status| {
        status.trouble.is_none() && !status.holds.iter().any(|hold| hold.code.blocks_all())
    })
}

/// Checks the service itself. It may run with an older spot.yaml than the present one, or fail to
/// see a cluster that this command sees. Returns its error if it cannot see the cluster at all.
async fn check_service(
    mut client: ControlClient,
    by: &mut CheckRecorder<'_>,
) -> Result<Option<String>, ControlError> {
    let strange = |why: serde_json::Error| ControlError::Unexpected(why.to_string());
    let status = client.query(Query::Status).await?;
    let status: Status = serde_json::from_value(status).map_err(strange)?;
    let settings = client.query(Query::Settings).await?;
    let outdated: Option<ServiceTrouble> = serde_json::from_value(settings).map_err(strange)?;
    for ServiceTrouble { sentence, remedy } in status.trouble.into_iter().chain(outdated) {
        by.fault(told!("service/trouble", why = plain(&sentence), remedy));
        by.covers(BlockCode::Trouble);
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
pub(super) fn blind(gap: Option<String>, sees: bool, checks: &mut DoctorFindings) {
    let Some(gap) = gap else { return };
    let mut by = checks.by(told!("service/sight"));
    if sees {
        by.fault(told!("service/blind", why = plain(&gap), command = AS_SERVICE))
    } else {
        by.unknown(told!("service/blind/too"))
    }
}

fn journal(config: &Config, checks: &mut DoctorFindings) {
    let place = connect::journal_path(config);
    let mut by = checks.by(told!("journal", place = place.display()));
    let replayed = Journal::read_only(&place).and_then(|journal| journal.replay());
    match replayed {
        Ok(_) => by.good(told!("journal/read", place = place.display())),
        Err(fault @ spot_service::journal::JournalError::Absent { .. }) => {
            by.add(FindingState::Warning, (fault.sentence(), fault.remedy()));
        }
        Err(fault) => by.add(FindingState::Fault, (fault.sentence(), fault.remedy())),
    }
}

async fn clock(config: &Config, checks: &mut DoctorFindings) {
    if config.clock_trusted {
        return checks.by(told!("clock/trust")).good(told!("clock/trusted"));
    }
    let mut by = checks.by(told!("clock"));
    match RealClock::new(false).ask_state().await {
        ClockState::Synchronised | ClockState::Vouched => return by.good(told!("clock/right")),
        ClockState::Unsynchronised if service_trusts_clock(config).await => {
            by.warning(told!("clock/earlier"))
        }
        ClockState::Unsynchronised => by.fault(told!("clock/unsynchronised")),
        ClockState::Unknown => by.fault(told!("clock/unknown")),
    }
    by.covers(BlockCode::ClockUnsure);
}
