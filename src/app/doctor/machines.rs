//! Machines beside the cluster, and ways: whether each answers, may be shut down and was seen to
//! wake; and which servers of storages could be machines. Nothing is switched.

use std::os::unix::fs::MetadataExt;
use std::path::Path;

use nix::unistd::{Uid, User};
use spot_io::address::host_of;
use spot_io::machines::{
    self, HttpEndpoint, MachineConfig, MachineProbe, Permission, PowerAction, ProbeResult, RealLink,
};
use spot_messages::{BlockCode, list, remedied, row};
use spot_model::{HostName, PowerDeviceKind};
use spot_planner::facts::input::storage_servers::StorageServers;
use spot_planner::plan::unknown_ways;
use spot_service::journal::Journal;

use super::{CheckRecorder, DoctorContext, DoctorFindings, FindingState, candidates};
use crate::connect;

pub(super) async fn machines(
    doctor: &DoctorContext<'_>,
    findings: &mut DoctorFindings,
) -> anyhow::Result<()> {
    let config = &doctor.config.machines;
    let link = RealLink::new(config).map_err(anyhow::Error::msg)?;
    for (name, machine) in &config.machines {
        check_machine(doctor, &link, name, machine, findings).await;
    }
    for name in config.ways.keys() {
        check_way(doctor, &link, name, findings).await;
    }
    check_past_wakes(doctor, findings);

    let apis = doctor.config.access.addresses.values().map(|api| host_of(&api.url));
    let devices = config.addresses().into_iter().map(|(_, address)| address);
    let in_config: Vec<String> = apis.chain(devices).collect();
    let servers = StorageServers::find(doctor.policy, &doctor.seen, &doctor.ledger);

    for offer in candidates::offers(&doctor.seen, &servers, &in_config) {
        findings.start_with(row!(MACHINES, "machine_offer/how")).add(FindingState::Good, offer);
    }
    Ok(())
}

async fn check_machine(
    doctor: &DoctorContext<'_>,
    link: &RealLink,
    host: &HostName,
    machine: &MachineConfig,
    findings: &mut DoctorFindings,
) {
    let mut results = findings.start_with(row!(MACHINES, "machine/how", host));
    if !doctor.seen.is_machine(host) {
        results.record(FindingState::Fault, row!(MACHINES, "machine/host", host));
        return;
    }
    if doctor.policy.is_some_and(|policy| policy.host(host).is_none()) {
        results.record(FindingState::Warning, row!(MACHINES, "machine/unmanaged", host));
    }
    if !machine.seen().stoppable && doctor.may_sleep(host) {
        results.record(FindingState::Warning, row!(MACHINES, "no_off", host));
    }
    if let Some(PowerAction::Run(words)) = &machine.off
        && let Some(program) = words.first().filter(|program| !Path::new(program).is_file())
    {
        results.record(FindingState::Fault, row!(MACHINES, "machine/no_program", host, program));
    }

    match machines::probe_machine(link, host, machine).await {
        ProbeResult::Serves(_) => {
            results.record(FindingState::Good, row!(MACHINES, "machine/serves", host))
        }
        ProbeResult::Silent(why) => {
            return results
                .record(FindingState::Unknown, row!(MACHINES, "machine/silent", host, why));
        }
        ProbeResult::Stranger(why) => {
            results.record(FindingState::Fault, row!(MACHINES, "machine/stranger", why));
            return;
        }
    }

    if let Some(PowerAction::Run(words)) = &machine.off
        && let Some(login) = machines::ssh_login(words)
    {
        check_ssh_login(&doctor.config.state, link, host, login, &mut results).await;
    }

    if let MachineProbe::Pbs(api) = &machine.probe {
        check_backup_server(link, host, machine, api, &mut results).await;
    }
}

/// Names each permission that the token lacks, and reads the tasks if it may.
async fn check_backup_server(
    link: &RealLink,
    host: &HostName,
    machine: &MachineConfig,
    api: &HttpEndpoint,
    results: &mut CheckRecorder<'_>,
) {
    let missing = match machines::missing_permissions(link, host.as_str(), api).await {
        Ok(missing) => missing,
        Err(why) => {
            results.record(FindingState::Fault, row!(MACHINES, "machine_tasks/unread", host, why));
            return results.covers((BlockCode::RightMissing, host));
        }
    };

    for permission in &missing {
        let Permission { privilege, path, role } = permission;
        let finding = if !permission.is_for_shutdown() {
            row!(MACHINES, "machine_tasks/permission", host, privilege, path, role)
        } else if machine.off.is_none() {
            row!(MACHINES, "machine_off", host, privilege, path, role)
        } else {
            continue;
        };
        results.record(FindingState::Fault, finding);
        results.covers((BlockCode::RightMissing, host));
    }
    if missing.iter().any(|permission| !permission.is_for_shutdown()) {
        return;
    }

    match machines::work(link, host.as_str(), api).await {
        Ok(work) => {
            let count = work.running.len();
            results.record(FindingState::Good, row!(MACHINES, "machine_tasks", host, count));
        }
        Err(why) => {
            results.record(FindingState::Fault, row!(MACHINES, "machine_tasks/unread", host, why));
        }
    }
}

/// Keys and known hosts are those of a user, so the login is tried as the one that the service runs
/// as: the owner of the `state` folder.
async fn check_ssh_login(
    state: &Path,
    link: &RealLink,
    host: &HostName,
    login: &[String],
    results: &mut CheckRecorder<'_>,
) {
    let current_user = Uid::effective();
    let owner = state.metadata().map_or(current_user, |folder| Uid::from_raw(folder.uid()));
    let known = User::from_uid(owner).ok().flatten();
    let user = known.as_ref().map_or_else(|| owner.to_string(), |user| user.name.clone());
    let (as_user, sudo) = match known {
        _ if owner == current_user => (Vec::new(), String::new()),
        Some(User { gid, .. }) if current_user.is_root() => {
            let words = format!("setpriv --reuid={owner} --regid={gid} --init-groups");
            (words.split(' ').map(str::to_owned).collect(), format!("runuser -u {user} -- "))
        }
        Some(_) | None => {
            results
                .record(FindingState::Unknown, row!(MACHINES, "machine_login/untried", host, user));
            return;
        }
    };

    match machines::try_login(link, host.as_str(), &as_user, login).await {
        Ok(()) => results.record(FindingState::Good, row!(MACHINES, "machine_login", host, user)),
        Err(why) => {
            let command = format!("{sudo}{} -N", login.join(" "));
            results.record(
                FindingState::Fault,
                row!(MACHINES, "machine_login/failed", host, user, why, command),
            );
        }
    }
}

async fn check_way(
    doctor: &DoctorContext<'_>,
    link: &RealLink,
    way: &str,
    findings: &mut DoctorFindings,
) {
    let mut results = findings.start_with(row!(MACHINES, "way/how", way));
    let seen = doctor.seen.ways[way];
    if seen.kind == PowerDeviceKind::Plug && !seen.sees_off {
        results.record(FindingState::Warning, row!(MACHINES, "way/blind", way));
    }
    if let Some(program) = doctor.config.machines.ways[way].program()
        && !Path::new(program).is_file()
    {
        results.record(FindingState::Fault, row!(MACHINES, "way/no_program", way, program));
        return;
    }
    if !doctor.config.machines.ways[way].is_readable() {
        results.record(FindingState::Unknown, row!(MACHINES, "way/unread", way));
        return;
    }

    match machines::read(link, &doctor.config.machines, way).await {
        Ok(reading) => {
            let state =
                reading.off.map(|off| format!("its machine {}", if off { "off" } else { "on" }));
            let watts =
                reading.milliwatts.map(|milliwatts| format!("{} W", (milliwatts + 500) / 1_000));
            results.record(
                FindingState::Good,
                match list(state.into_iter().chain(watts)) {
                    what if what.is_empty() => row!(MACHINES, "way/answers", way),
                    what => row!(MACHINES, "way/shows", way, what),
                },
            );
        }
        Err(why) => results.record(FindingState::Fault, row!(MACHINES, "way/silent", way, why)),
    }
}

/// What the journal knows about the wakes of machines, and of each way of a host.
fn check_past_wakes(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let Some(policy) = doctor.policy else { return };
    for (_, unknown) in unknown_ways(policy, &doctor.seen) {
        findings
            .start_with(row!(MACHINES, "way_unknown/how"))
            .add_block(FindingState::Fault, unknown);
    }

    let journal = Journal::read_only(&connect::journal_path(doctor.config));
    let ledger = journal.and_then(|journal| journal.replay()).unwrap_or_default();
    for (host, settings) in policy.hosts().iter().filter(|(host, _)| doctor.may_sleep(host)) {
        let mut results = findings.start_with(row!(MACHINES, "wake_proven/how", host));
        let record = ledger.host(host);
        for way in &settings.wake.by {
            match record.ways.get(way).map(|tried| tried.woke) {
                Some(true) => {
                    results.record(FindingState::Good, row!(MACHINES, "way/woke", host, way))
                }
                Some(false) => {
                    results.record(FindingState::Warning, row!(MACHINES, "way/in_vain", host, way))
                }
                None => {
                    results.record(FindingState::Warning, row!(MACHINES, "way/untried", host, way))
                }
            }
        }

        if !doctor.seen.is_machine(host) || !settings.wake.by.is_empty() {
            continue;
        }
        match &record.proof {
            _ if !settings.can_wake() => {
                results.record(FindingState::Fault, row!(BLOCKED, "no_mac", host));
                results.covers((BlockCode::NoMac, host));
            }
            Some(fingerprint) if *fingerprint == settings.wake_fingerprint() => {
                results.record(FindingState::Good, row!(MACHINES, "wake_proven", host))
            }
            None if settings.wake.proven && record.unproven_because.is_none() => {
                results.record(FindingState::Good, row!(MACHINES, "wake_proven", host));
            }
            Some(_) | None => {
                let (code, sentence, remedy) = remedied!(BLOCKED, "unproven", host);
                results.record(FindingState::Warning, (code, sentence, remedy.into()));
                results.covers((BlockCode::Unproven, host));
            }
        }
    }
}
