//! Settings of the cluster that do not fit the policy or each other. `spot doctor` runs the same
//! checks, so the service notices what it would show.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_messages::{BlockCode, list};
use spot_model::quorum::disorder::{OpenQuestion, recognise};
use spot_model::{Answer, Evidence, HostName, Observation, Question};
use spot_policy::{EvidencePolicy, Policy};

use crate::plan::context::PlanContext;
use crate::reasons::dependencies::are_declared;
use crate::reasons::pve_settings::{restrict_storage, startup_changes};
use crate::reasons::storage::{is_mounted, served_by_guest};
use crate::reasons::{Blocked, Guest, blocked};

/// How often a member's report is read while its votes are in disorder.
const DISORDER_AGAIN: Duration = Duration::from_mins(9);

pub(in crate::plan) fn report(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let mut found = policies_without_job(ctx.policy, ctx.seen);
    found.extend(mismatched_needs(ctx));
    found
}

/// Votes that forbid every power-off, by the newest report that was read for any purpose.
pub(in crate::plan) fn votes_in_disorder(ctx: &PlanContext<'_>) -> Option<Blocked> {
    if ctx.policy.quorum().evidence != EvidencePolicy::Runtime {
        return None;
    }
    let reported =
        ctx.ledger.blocked.iter().find(|(key, _)| key.code == BlockCode::VotesInDisorder);
    if let Some(host) = ctx.seen.seen_from.as_ref().filter(|_| reported.is_some()) {
        ctx.ask_every(Question::Evidence(host.clone()), DISORDER_AGAIN);
    }
    let reports = ctx.seen.hosts.keys().filter_map(|host| {
        let read = ctx.seen.answers.get(&Question::Evidence(host.clone()))?;
        let Ok(Answer::Evidence(evidence)) = &read.answer else { return None };
        Some((read.asked, host, &**evidence))
    });
    let Some((_, host, evidence)) = reports.clone().max_by_key(|(asked, ..)| *asked) else {
        // Only a report that can be read shows that the votes are in order again.
        let sentence = reported?.1.sentence.clone();
        return Some(Blocked { sentence, ..blocked!("votes_in_disorder", why = "") });
    };
    let newest = disorder_in(ctx, host, evidence)?;
    // Each member words the same fault with its own name, which is no news.
    let mut all = reports.filter_map(|(_, host, evidence)| disorder_in(ctx, host, evidence));
    reported
        .and_then(|(_, known)| all.find(|found| found.sentence == known.sentence))
        .or(Some(newest))
}

fn disorder_in(ctx: &PlanContext<'_>, host: &HostName, evidence: &Evidence) -> Option<Blocked> {
    let node = |host: &HostName| {
        ctx.seen.hosts.get(host).map_or_else(|| host.to_string(), |seen| seen.node.clone())
    };
    let mut found = recognise(&BTreeMap::from([(host.clone(), evidence)]), &node).into_iter();
    let why =
        found.find(|fault| matches!(fault.about(), OpenQuestion::File | OpenQuestion::Return))?;
    Some(blocked!("votes_in_disorder", why).remedy(why.remedy()))
}

/// Policies that wait for backups that no job makes, each with its name as the part.
pub fn policies_without_job(policy: &Policy, seen: &Observation) -> Vec<Blocked> {
    let Some(Answer::BackupJobs(jobs)) = seen.last_answer(&Question::BackupJobs) else {
        return Vec::new();
    };
    let enabled = jobs.iter().filter(|job| job.enabled);
    let storages: BTreeSet<&str> = enabled.filter_map(|job| job.storage.as_deref()).collect();
    let waiting = policy
        .rules()
        .iter()
        .filter_map(|rule| Some((&rule.name, &rule.for_backups.as_ref()?.storage)));
    let mut found = Vec::new();
    for (policy, storage) in waiting.filter(|(_, storage)| !storages.contains(storage.as_str())) {
        let finding = if storages.is_empty() {
            blocked!("no_backup_job/none", storage, policy)
        } else {
            blocked!("no_backup_job", storage, policy, storages = list(&storages))
        };
        found.push(finding.part(policy));
    }
    found
}

/// The storages and start orders of PVE that do not fit `needs` and `serves`.
pub fn mismatched_needs(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    if !are_declared(ctx.policy) {
        return Vec::new();
    }
    let orders = startup_changes(&ctx.dependencies, ctx.seen).into_iter().map(|change| {
        let (guest, host, command) = (change.guest, change.host, change.command);
        blocked!("needs_mismatch/startup", guest, host, command)
    });
    ctx.guests().flat_map(|server| mismatched_storages(ctx, server)).chain(orders).collect()
}

fn mismatched_storages(ctx: &PlanContext<'_>, server: Guest<'_>) -> Vec<Blocked> {
    let (guest, host) = (server.vmid, &server.host);
    let may_be_stopped = server.has_schedule()
        || (!ctx.is_always_on(host) && server.rule.is_some_and(|rule| rule.otherwise.interrupts()));
    let mut found = Vec::new();
    for storage in server.served_storages() {
        let listed =
            Vec::from_iter(served_by_guest(ctx, server).filter(|listed| listed.name == *storage));
        let mounts = listed.iter().filter(|mount| is_mounted(mount) && mount.host != *host);
        let hosts = list(mounts.map(|mount| &mount.host));
        if listed.is_empty() {
            found.push(blocked!("needs_mismatch/no_storage", guest, storage).part(storage));
        } else if may_be_stopped && !hosts.is_empty() {
            let command = restrict_storage(ctx.seen, storage, host);
            found.push(
                blocked!("needs_mismatch/mounted", guest, storage, hosts, command).part(storage),
            );
        }
    }
    found
}
