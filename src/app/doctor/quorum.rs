//! The votes: the members' own view of them, what the policies require, the QDevice, and unequal
//! votes with shared storage. For a standalone host: whether it really has none.

use std::collections::BTreeMap;

use spot_messages::{BlockCode, advice, list};
use spot_model::quorum::advise::risk_of_uneven_votes;
use spot_model::quorum::conf_not_loaded;
use spot_model::quorum::disorder::{OpenQuestion, recognise, written_device_votes};
use spot_model::{Answer, Evidence, Here, HostName, Question};
use spot_planner::plan::no_spare_vote_without_journal;
use spot_policy::votes::{Votes, never_off};

use super::{CheckRecorder, DoctorContext, DoctorFindings, FindingState, answer_to};
use crate::quorum::two_node_remark;

pub(super) const HOW_VOTES_ARE_READ: &str =
    "pvecm status and corosync.conf in every member's own report";

pub(super) fn quorum(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    if let Some(only) = &doctor.seen.standalone {
        return standalone(doctor, &only.host, findings);
    }

    let mut evidence: BTreeMap<&HostName, &Evidence> = BTreeMap::new();
    for (host, report) in &doctor.reports {
        let node = &doctor.awake[host];
        match report.as_ref().map(|report| report.evidence.as_ref()) {
            Ok(Ok(found)) => {
                evidence.insert(host, found);
            }
            Ok(Err(why)) | Err(why) => {
                let mut results =
                    findings.start("evidence", format!("GET /nodes/{node}/report of {host}"));
                results.fault(
                    format!("{host} does not report its votes, so nothing is powered off: {why}"),
                    format!("ssh root@{node} pvecm status"),
                );
            }
        }
    }

    members(doctor, &evidence, findings);
    votes(doctor, &evidence, findings);
    uneven_votes(doctor, &evidence, findings);
    spare_vote(doctor, &evidence, findings);
}

/// Warns if the HA watchdog would reset hosts after a single failure while others sleep.
fn spare_vote(
    doctor: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    findings: &mut DoctorFindings,
) {
    let Some(policy) = doctor.policy else { return };
    let report = evidence.values().next().copied();
    if let Some(risk) = no_spare_vote_without_journal(policy, &doctor.seen, report) {
        findings
            .start("ha_no_spare_vote", "GET /cluster/config/nodes and GET /cluster/resources")
            .add_block(FindingState::Warning, risk);
    }
}

fn standalone(doctor: &DoctorContext<'_>, host: &HostName, findings: &mut DoctorFindings) {
    let mut results = findings.start("standalone", format!("GET /cluster/config/join of {host}"));
    if doctor.may_sleep(host) && matches!(doctor.config.here, Here::Host(_) | Here::Guest(_)) {
        results.warning(
            format!("spot does not run outside {host}, so it never powers {host} off"),
            "run spot on another machine, with `here: outside` in spot.yaml",
        );
    }

    // A host that does not answer has been reported already.
    if !doctor.awake.contains_key(host) {
        return;
    }
    match answer_to(&doctor.seen, &Question::OtherNodes(host.clone())) {
        Some(Ok(Answer::OtherNodes(others))) if others.is_empty() => {
            results.good(format!("{host} is in no cluster, so it has no quorum to keep"));
        }
        Some(Ok(Answer::OtherNodes(others))) => results.add(
            FindingState::Fault,
            advice!(REFUSALS, "in_no_cluster", host, others = list(others)),
        ),
        unanswered => {
            let why =
                unanswered.and_then(Result::err).unwrap_or_else(|| "no response in time".into());
            results.fault(
                format!("it is not known whether {host} is in a cluster, so it stays on: {why}"),
                format!("`pvesh get /cluster/config/join` on {host} shows what PVE answers"),
            );
        }
    }
}

/// The members' view of the votes, and its irregularities.
fn members(
    doctor: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    findings: &mut DoctorFindings,
) {
    let Some(any_view) = evidence.values().next() else { return };
    let views = evidence.iter().map(|(host, view)| ((*host).clone(), *view)).collect();
    let node = |host: &HostName| {
        doctor.seen.hosts.get(host).map_or(host.to_string(), |observed| observed.node.clone())
    };
    let disorders = recognise(&views, &node);

    let mut results = findings.start("quorum", HOW_VOTES_ARE_READ);
    for disorder in &disorders {
        let state = match disorder.about() {
            OpenQuestion::Views
            | OpenQuestion::Quorate
            | OpenQuestion::File
            | OpenQuestion::Return
            | OpenQuestion::Device => FindingState::Fault,
            OpenQuestion::Remark => FindingState::Warning,
        };
        results.record(state, (disorder.code(), disorder.to_string(), disorder.remedy()));
        results.covers(BlockCode::from(disorder.code()));
        if matches!(disorder.about(), OpenQuestion::File | OpenQuestion::Return) {
            results.covers(BlockCode::VotesInDisorder);
        }
    }

    power_cut_risks(doctor, evidence, any_view, &mut results);
    if let Some(remark) = two_node_remark(any_view) {
        results.record(FindingState::Warning, remark);
    } else if disorders.is_empty() {
        let needed = &any_view.quorum;
        results.with_code("quorum").good(format!(
            "{} of {} votes are present and {needed} are needed, as every member shows",
            any_view.total, any_view.expected
        ));
    }

    let qdevice_is_voting =
        any_view.conf.device.is_some() && any_view.device_votes.is_some_and(|votes| votes > 0);
    let has_qdevice_problem =
        disorders.iter().any(|disorder| disorder.about() == OpenQuestion::Device);
    if qdevice_is_voting && !has_qdevice_problem {
        results.with_code("qdevice").good("the QDevice votes for every member");
    }
}

/// Whether a `spot` in a guest would start again after a power cut. `any_view` is the view of any
/// member.
fn power_cut_risks(
    doctor: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    any_view: &Evidence,
    results: &mut CheckRecorder<'_>,
) {
    if !matches!(doctor.config.here, Here::Guest(_)) {
        return;
    }
    if evidence.values().any(|view| view.flags.contains("WaitForAll")) {
        results.with_code("wait_for_all").warning(
            "spot runs in a guest, which wait_for_all lets start only once all hosts are on. So \
             spot cannot wake them after a power cut",
            "run spot on the always-on host itself, or do without wait_for_all (`two_node` turns \
             it on)",
        );
        return;
    }

    // Without quorum PVE starts no guest, so a `spot` in a guest could not wake any host either.
    let device = any_view.device_votes.unwrap_or(0);
    let one_host_suffices = any_view
        .members
        .values()
        .any(|member| member.votes.saturating_add(device) >= any_view.quorum);
    if !one_host_suffices {
        results.with_code("here_without_quorum").warning(
            "spot runs in a guest, which starts after a power cut only when enough other hosts are \
             on",
            "run spot on a host or outside the cluster, or let every host start when power returns",
        );
    }
}

/// The votes of the QDevice by corosync.conf, 0 without one.
fn qdevice_votes(evidence: &BTreeMap<&HostName, &Evidence>) -> u32 {
    evidence.values().map(|view| written_device_votes(&view.conf)).max().unwrap_or(0)
}

/// What the policies require of the votes.
fn votes(
    doctor: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    findings: &mut DoctorFindings,
) {
    let mut results =
        findings.start("votes", "GET /cluster/config/nodes, against the windows of the policies");
    let Some(policy) = doctor.policy else { return };
    let file = match answer_to(&doctor.seen, &Question::ConfiguredVotes) {
        Some(Ok(Answer::ConfiguredVotes(file))) => file,
        Some(Err(why)) => {
            results.unknown(
                format!("the configured votes are not known{}", doctor.cause_suffix(&why)),
                "fix the problem above first, and try again",
            );
            return;
        }
        Some(Ok(_)) | None => return,
    };

    if let Some(running_version) =
        doctor.seen.config_version.filter(|running_version| *running_version < file.config_version)
    {
        let (why, remedy) = conf_not_loaded("corosync.conf", file.config_version, running_version);
        results.fault(format!("{why}, so no host is powered off"), remedy.to_string());
        return;
    }

    // A QDevice that does not vote now has been reported already. Here it counts as in the file, as
    // for the service and `spot check --live`.
    let votes = Votes {
        hosts: file.hosts.clone(),
        device: qdevice_votes(evidence),
        has_ha: doctor.seen.has_ha_guests(),
    };
    let found = never_off(policy, &votes, crate::now());
    if found.is_empty() {
        results.good("the votes allow every power-off that the policies plan");
    }
    for group in found {
        // If each of them can sleep while another is on, the cluster works as PVE installs it.
        if group.hosts.len() > 1 {
            results.good(format!("{}, so spot keeps one of them on", group.sentence()));
        } else {
            results.warning(group.sentence(), "spot quorum --advise");
            results.covers(BlockCode::NeverTogether);
        }
    }
}

/// Warns of uneven votes where `spot quorum --advise` takes them back: with guest disks on shared
/// storage, or with HA.
fn uneven_votes(
    doctor: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    findings: &mut DoctorFindings,
) {
    let mut results =
        findings.start("uneven_votes", "GET /cluster/config/nodes and GET /cluster/resources");
    let Some(Ok(Answer::ConfiguredVotes(file))) =
        answer_to(&doctor.seen, &Question::ConfiguredVotes)
    else {
        return;
    };

    let votes = &file.hosts;
    let shared = doctor.seen.shared_disk_storages();
    let risk = risk_of_uneven_votes(votes, !shared.is_empty(), doctor.seen.has_ha_guests());
    if let Some((_, mut sentence, remedy)) = risk {
        if !shared.is_empty() {
            sentence += &format!(" (shared storage: {})", list(shared));
        }
        results.warning(sentence, format!("{remedy}; `spot quorum --advise` shows how"));
        return;
    }

    let all = votes.values().sum::<u32>() + qdevice_votes(evidence);
    if votes.len() > 1
        && let Some((host, _)) = votes.iter().find(|(_, votes)| **votes > all / 2)
    {
        results.good(format!(
            "{host} has quorum alone, so the other hosts can sleep; while it is down, no guest can \
             be started"
        ));
    }
}
