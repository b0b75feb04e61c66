//! The votes: the members' own view of them, what the policies require, the QDevice, and unequal
//! votes with shared storage. For a standalone host: whether it really has none.

use std::collections::{BTreeMap, BTreeSet};

use spot_messages::{BlockCode, advice, list};
use spot_model::quorum::disorder::{OpenQuestion, recognise, written_device_votes};
use spot_model::quorum::not_taken_over;
use spot_model::{Answer, Evidence, Here, HostName, Question};
use spot_policy::votes::{Votes, never_off};

use super::{CheckRecorder, DoctorContext, DoctorFindings, FindingState, answer};
use crate::quorum::two_node_remark;

pub(super) const HOW_VOTES_ARE_READ: &str =
    "pvecm status and corosync.conf in every member's own report";

pub(super) fn quorum(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    if let Some(only) = &visit.seen.standalone {
        return standalone(visit, &only.host, checks);
    }
    let mut evidence: BTreeMap<&HostName, &Evidence> = BTreeMap::new();
    for (host, report) in &visit.reports {
        let node = &visit.awake[host];
        match report.as_ref().map(|report| report.evidence.as_ref()) {
            Ok(Ok(found)) => {
                evidence.insert(host, found);
            }
            Ok(Err(why)) | Err(why) => {
                let mut results =
                    checks.start("evidence", format!("GET /nodes/{node}/report of {host}"));
                results.fault(
                    "evidence",
                    format!("{host} does not report its votes, so nothing is powered off: {why}"),
                    format!("ssh root@{host} pvecm status"),
                );
            }
        }
    }
    members(visit, &evidence, checks);
    votes(visit, &evidence, checks);
    uneven(visit, &evidence, checks);
}

fn standalone(visit: &DoctorContext<'_>, host: &HostName, checks: &mut DoctorFindings) {
    let mut results = checks.start("standalone", format!("GET /cluster/config/join of {host}"));
    if visit.sleeps(host) && matches!(visit.config.here, Here::Host(_) | Here::Guest(_)) {
        results.warning(
            "standalone",
            format!("spot does not run outside {host}, so it never powers {host} off"),
            "run spot on another machine, with `here: outside` in spot.yaml",
        );
    }
    // A host that does not answer has been reported already.
    if !visit.awake.contains_key(host) {
        return;
    }
    match answer(&visit.seen, &Question::OtherNodes(host.clone())) {
        Some(Ok(Answer::OtherNodes(others))) if others.is_empty() => {
            results.good(
                "standalone",
                format!("{host} is in no cluster, so it has no quorum to keep"),
            );
        }
        Some(Ok(Answer::OtherNodes(others))) => results.add(
            FindingState::Fault,
            advice!(REFUSALS, "in_no_cluster", host, others = list(others)),
        ),
        unanswered => {
            let why =
                unanswered.and_then(Result::err).unwrap_or_else(|| "no answer in time".into());
            results.fault(
                "standalone",
                format!("it is not known whether {host} is in a cluster, so it stays on: {why}"),
                format!("`pvesh get /cluster/config/join` on {host} shows what PVE answers"),
            );
        }
    }
}

/// The members' view of the votes, and its irregularities.
fn members(
    visit: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    checks: &mut DoctorFindings,
) {
    let Some(shown) = evidence.values().next() else { return };
    let views = evidence.iter().map(|(host, view)| ((*host).clone(), *view)).collect();
    let node = |host: &HostName| {
        visit.seen.hosts.get(host).map_or(host.to_string(), |look| look.node.clone())
    };
    let found = recognise(&views, &node);
    let mut results = checks.start("quorum", HOW_VOTES_ARE_READ);
    for disorder in &found {
        results.code = disorder.code();
        let state = match disorder.about() {
            OpenQuestion::Views
            | OpenQuestion::Quorate
            | OpenQuestion::File
            | OpenQuestion::Return
            | OpenQuestion::Device => FindingState::Fault,
            OpenQuestion::Remark => FindingState::Warning,
        };
        results.add(state, (disorder.to_string(), disorder.remedy()));
        results.covers(BlockCode::from(disorder.code()));
        if matches!(disorder.about(), OpenQuestion::File | OpenQuestion::Return) {
            results.covers(BlockCode::VotesInDisorder);
        }
    }
    power_cut_risks(visit, evidence, shown, &mut results);
    if let Some(remark) = two_node_remark(shown) {
        results.record(FindingState::Warning, remark);
    } else if found.is_empty() {
        let needed = &shown.quorum;
        results.good(
            "quorum",
            format!(
                "{} of {} votes are present and {needed} are needed, as every member shows",
                shown.total, shown.expected
            ),
        );
    }
    match (&shown.conf.device, shown.device_votes) {
        (Some(_), Some(cast))
            if cast > 0
                && found.iter().all(|disorder| disorder.about() != OpenQuestion::Device) =>
        {
            results.good("qdevice", "the QDevice votes for every member");
        }
        // Problems of the QDevice have been reported already; without one there is nothing to
        // report.
        (Some(_) | None, _) => {}
    }
}

/// Whether a `spot` in a guest would start again after a power cut. `shown` is the view of any
/// member.
fn power_cut_risks(
    visit: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    shown: &Evidence,
    results: &mut CheckRecorder<'_>,
) {
    if !matches!(visit.config.here, Here::Guest(_)) {
        return;
    }
    if evidence.values().any(|view| view.flags.contains("WaitForAll")) {
        return results.warning(
            "wait_for_all",
            "spot runs in a guest, which wait_for_all lets start only once all hosts are on. So \
             spot cannot wake them after a power cut",
            "run spot on the always-on host itself, or do without wait_for_all (`two_node` turns \
             it on)",
        );
    }
    // Without quorum PVE starts no guest, so a `spot` in a guest could not wake any host either.
    let device = shown.device_votes.unwrap_or(0);
    let mut votes = shown.members.values().map(|member| member.votes.saturating_add(device));
    if !votes.any(|votes| votes >= shown.quorum) {
        results.warning(
            "here_without_quorum",
            "spot runs in a guest, which starts after a power cut only when enough other hosts are \
             on",
            "run spot on a host or outside the cluster, or let every host start when power returns",
        );
    }
}

/// The votes of the QDevice by corosync.conf, 0 without one.
fn of_device(evidence: &BTreeMap<&HostName, &Evidence>) -> u32 {
    evidence.values().map(|view| written_device_votes(&view.conf)).max().unwrap_or(0)
}

/// What the policies require of the votes.
fn votes(
    visit: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    checks: &mut DoctorFindings,
) {
    let mut results =
        checks.start("votes", "GET /cluster/config/nodes, against the windows of the policies");
    let Some(policy) = visit.policy else { return };
    let file = match answer(&visit.seen, &Question::ConfiguredVotes) {
        Some(Ok(Answer::ConfiguredVotes(file))) => file,
        Some(Err(why)) => {
            return results.unknown(
                "votes",
                format!("the configured votes are not known{}", visit.because(&why)),
                "fix the problem above first, and try again",
            );
        }
        Some(Ok(_)) | None => return,
    };
    if let Some(runs) = visit.seen.config_version.filter(|runs| *runs < file.config_version) {
        let (why, remedy) = not_taken_over("corosync.conf", file.config_version, runs);
        return results.fault(
            "votes",
            format!("{why}, so no host is powered off"),
            remedy.to_string(),
        );
    }
    // A QDevice that does not vote now has been reported already. Here it counts as in the file, as
    // for the service and `spot check --live`.
    let votes = Votes { hosts: file.hosts.clone(), device: of_device(evidence) };
    let found = never_off(policy, &votes, crate::now());
    if found.is_empty() {
        results.good("votes", "the votes allow every power-off that the policies plan");
    }
    for group in found {
        // If each of them can sleep while another is on, the cluster works as PVE installs it.
        if group.hosts.len() > 1 {
            results.good("votes", format!("{}, so spot keeps one of them on", group.sentence()));
        } else {
            results.warning("votes", group.sentence(), "spot quorum --advise");
            results.covers(BlockCode::NeverTogether);
        }
    }
}

/// One host that is quorate alone, and storages that others write to as well.
fn uneven(
    visit: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    checks: &mut DoctorFindings,
) {
    let mut results =
        checks.start("uneven_votes", "GET /cluster/config/nodes and GET /cluster/resources");
    let Some(Ok(Answer::ConfiguredVotes(file))) = answer(&visit.seen, &Question::ConfiguredVotes)
    else {
        return;
    };
    let votes = &file.hosts;
    let all = votes.values().sum::<u32>() + of_device(evidence);
    if votes.len() <= 1 {
        return;
    }
    let Some((host, _)) = votes.iter().find(|(_, votes)| **votes > all / 2) else { return };
    let shared = visit.seen.storages.iter().filter(|store| store.shared);
    let shared: BTreeSet<&str> = shared.map(|store| store.name.as_str()).collect();
    if shared.is_empty() {
        results.warning(
            "uneven_votes",
            format!(
                "{host} alone has the majority of votes, so the cluster stops when {host} fails"
            ),
            "spot quorum --advise (a QDevice is the real solution)",
        );
    } else {
        results.warning(
            "uneven_votes",
            format!(
                "{host} alone has most votes; cut off from the others, it still writes to shared \
                 {}",
                list(shared)
            ),
            "spot quorum --advise (a QDevice is the real solution); never add high availability \
             to it",
        );
    }
}
