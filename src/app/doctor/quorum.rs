//! The votes: the members' own view of them, what the policies require, the QDevice, and unequal
//! votes with shared storage. For a standalone host: whether it really has none.

use std::collections::{BTreeMap, BTreeSet};

use spot_messages::{BlockCode, list};
use spot_model::quorum::disorder::{OpenQuestion, recognise, written_device_votes};
use spot_model::quorum::not_taken_over;
use spot_model::{Answer, Evidence, Here, HostName, Question};
use spot_policy::votes::{Votes, never_off};

use super::{DoctorContext, DoctorFindings, FindingState, answer};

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
                let mut by = checks.by(told!("evidence", host, node));
                by.fault(told!("evidence/none", why, host));
            }
        }
    }
    members(visit, &evidence, checks);
    votes(visit, &evidence, checks);
    uneven(visit, &evidence, checks);
}

fn standalone(visit: &DoctorContext<'_>, host: &HostName, checks: &mut DoctorFindings) {
    let mut by = checks.by(told!("standalone", host));
    if visit.sleeps(host) && matches!(visit.config.here, Here::Host(_) | Here::Guest(_)) {
        by.warning(told!("standalone/inside", host));
    }
    // A host that does not answer has been reported already.
    if !visit.awake.contains_key(host) {
        return;
    }
    match answer(&visit.seen, &Question::OtherNodes(host.clone())) {
        Some(Ok(Answer::OtherNodes(others))) if others.is_empty() => {
            by.good(told!("standalone/alone", host));
        }
        Some(Ok(Answer::OtherNodes(others))) => {
            by.fault(told!("standalone/member", host, others = list(others)));
        }
        Some(Err(why)) => by.fault(told!("standalone/unread", host, why)),
        Some(Ok(_)) | None => by.fault(told!("standalone/unread", host, why = "no answer in time")),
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
    let mut by = checks.by(told!("quorum"));
    for one in &found {
        by.code = one.code();
        let state = match one.about() {
            OpenQuestion::Views
            | OpenQuestion::Quorate
            | OpenQuestion::File
            | OpenQuestion::Return
            | OpenQuestion::Device => FindingState::Fault,
            OpenQuestion::Remark => FindingState::Warning,
        };
        by.add(state, (one.to_string(), one.remedy()));
        by.covers(BlockCode::from(one.code()));
        if matches!(one.about(), OpenQuestion::File | OpenQuestion::Return) {
            by.covers(BlockCode::VotesInDisorder);
        }
    }
    let waits = evidence.values().any(|one| one.flags.contains("WaitForAll"));
    if waits && matches!(visit.config.here, Here::Guest(_)) {
        by.warning(told!("wait_for_all/guest"));
    }
    // Without quorum PVE starts no guest, so a `spot` in a guest could not wake any host either.
    let device = shown.device_votes.unwrap_or(0);
    let mut votes = shown.members.values().map(|member| member.votes.saturating_add(device));
    let alone = votes.any(|votes| votes >= shown.quorum);
    if !waits && !alone && matches!(visit.config.here, Here::Guest(_)) {
        by.warning(told!("here_without_quorum/guest"));
    }
    if found.is_empty() {
        let needed = &shown.quorum;
        by.good(told!("quorum/good", total = shown.total, expected = shown.expected, needed));
    }
    match (&shown.conf.device, shown.device_votes) {
        (Some(_), Some(cast))
            if cast > 0 && found.iter().all(|one| one.about() != OpenQuestion::Device) =>
        {
            by.good(told!("qdevice/votes"));
        }
        // Problems of the QDevice have been reported already; without one there is nothing to
        // report.
        (Some(_) | None, _) => {}
    }
}

/// The votes of the QDevice by corosync.conf, 0 without one.
fn of_device(evidence: &BTreeMap<&HostName, &Evidence>) -> u32 {
    evidence.values().map(|one| written_device_votes(&one.conf)).max().unwrap_or(0)
}

/// What the policies require of the votes.
fn votes(
    visit: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    checks: &mut DoctorFindings,
) {
    let mut by = checks.by(told!("votes"));
    let Some(policy) = visit.policy else { return };
    let file = match answer(&visit.seen, &Question::ConfiguredVotes) {
        Some(Ok(Answer::ConfiguredVotes(file))) => file,
        Some(Err(why)) => {
            return by.unknown(told!("votes/unknown", why = visit.because(&why)));
        }
        Some(Ok(_)) | None => return,
    };
    if let Some(runs) = visit.seen.config_version.filter(|runs| *runs < file.config_version) {
        let (why, remedy) = not_taken_over("corosync.conf", file.config_version, runs);
        return by.fault(told!("votes/old_file", why, remedy));
    }
    // A QDevice that does not vote now has been reported already. Here it counts as in the file, as
    // for the service and `spot check --live`.
    let votes = Votes { hosts: file.hosts.clone(), device: of_device(evidence) };
    let found = never_off(policy, &votes, crate::now());
    if found.is_empty() {
        by.good(told!("votes/enough"));
    }
    for one in found {
        // If each of them can sleep while another is on, the cluster works as PVE installs it.
        if one.hosts.len() > 1 {
            by.good(told!("votes/shared", why = one.sentence()));
        } else {
            by.warning(told!("votes/short", why = one.sentence()));
            by.covers(BlockCode::NeverTogether);
        }
    }
}

/// One host that is quorate alone, and storages that others write to as well.
fn uneven(
    visit: &DoctorContext<'_>,
    evidence: &BTreeMap<&HostName, &Evidence>,
    checks: &mut DoctorFindings,
) {
    let mut by = checks.by(told!("uneven_votes"));
    let Some(Ok(Answer::ConfiguredVotes(file))) = answer(&visit.seen, &Question::ConfiguredVotes)
    else {
        return;
    };
    let votes = &file.hosts;
    let all = votes.values().sum::<u32>() + of_device(evidence);
    let alone = votes.iter().find(|(_, votes)| **votes > all / 2);
    let Some((host, _)) = alone.filter(|_| votes.len() > 1) else { return };
    let shared = visit.seen.storages.iter().filter(|store| store.shared);
    let shared: BTreeSet<&str> = shared.map(|store| store.name.as_str()).collect();
    if shared.is_empty() {
        by.warning(told!("uneven_votes/alone", host));
    } else {
        by.warning(told!("uneven_votes/shared", host, storages = list(shared)));
    }
}
