//! Settings of the cluster that do not fit the policy or each other. `spot doctor` runs the same
//! checks, so the service notices what it would show.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_messages::{BlockCode, list};
use spot_model::quorum::disorder::{OpenQuestion, recognise};
use spot_model::{Answer, Door, DoorTarget, Evidence, HostName, Observation, Question};
use spot_policy::{EvidencePolicy, Policy};

use crate::facts::guests::pve_settings::startup_changes;
use crate::facts::input::identity::{guest_named, name_of};
use crate::facts::storages::awaits_hook;
use crate::facts::usage::activity::use_matters;
use crate::facts::usage::settings::use_settings;
use crate::facts::{Blocked, Facts, Guest, blocked};
use crate::plan::context::PlanContext;

/// How often a member's report is read while its votes are in disorder.
const DISORDER_READ_INTERVAL: Duration = Duration::from_mins(9);

pub(in crate::plan) fn report(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let mut found = policies_without_job(ctx.policy, ctx.seen);
    found.extend(mismatched_needs(ctx));

    let doors = ctx.seen.doors.iter().map(|(holder, door)| (Door::name(holder), &door.behind));
    found.extend(doors.filter_map(|(door, target)| door_without_target(ctx, door, target)));
    let judged = ctx.guests().filter(|guest| is_judged_by_load(ctx, *guest));
    found.extend(judged.filter_map(|guest| uncounted_traffic(ctx.seen, guest)));
    found
}

/// Votes that forbid every power-off, by the newest report that was read for any purpose.
pub(in crate::plan) fn votes_in_disorder(ctx: &PlanContext<'_>) -> Option<Blocked> {
    if ctx.policy.quorum().evidence != EvidencePolicy::Runtime {
        return None;
    }

    let standing =
        ctx.ledger.blocked.iter().find(|(key, _)| key.code == BlockCode::VotesInDisorder);
    if standing.is_some()
        && let Some(host) = &ctx.seen.seen_from
    {
        ctx.ask_every(Question::Evidence(host.clone()), DISORDER_READ_INTERVAL);
    }

    let reports = ctx.seen.hosts.keys().filter_map(|host| {
        let read = ctx.seen.answers.get(&Question::Evidence(host.clone()))?;
        let Ok(Answer::Evidence(evidence)) = &read.answer else { return None };
        Some((read.asked, host, &**evidence))
    });
    let Some((_, host, evidence)) = reports.clone().max_by_key(|(asked, ..)| *asked) else {
        // Only a report that can be read shows that the votes are in order again.
        let (_, record) = standing?;
        let sentence = record.sentence.clone();
        return Some(Blocked { sentence, ..blocked!("votes_in_disorder", why = "") });
    };

    let newest = disorder_in(ctx, host, evidence)?;
    let Some((_, record)) = standing else { return Some(newest) };
    let wordings = reports.filter_map(|(_, host, evidence)| disorder_in(ctx, host, evidence));
    Some(worded_as_before(&record.sentence, wordings).unwrap_or(newest))
}

/// The wording of a fault that the owner has been told, if a member still reports it. Each member
/// words the same fault with its own name, and another wording would be sent as news. The journal
/// keeps only the sentence of a block, so it is recognised by that.
fn worded_as_before(told: &str, mut wordings: impl Iterator<Item = Blocked>) -> Option<Blocked> {
    wordings.find(|wording| wording.sentence == told)
}

fn disorder_in(ctx: &PlanContext<'_>, host: &HostName, evidence: &Evidence) -> Option<Blocked> {
    let node = |host: &HostName| {
        ctx.seen.hosts.get(host).map_or_else(|| host.to_string(), |seen| seen.node.clone())
    };
    let why = recognise(&BTreeMap::from([(host.clone(), evidence)]), &node)
        .into_iter()
        .find(|fault| matches!(fault.about(), OpenQuestion::File | OpenQuestion::Return))?;
    Some(blocked!("votes_in_disorder", why).remedy(why.remedy()))
}

/// Policies that wait for backups that no job makes. The `part` of a block is the policy's name.
pub fn policies_without_job(policy: &Policy, seen: &Observation) -> Vec<Blocked> {
    let Some(Answer::BackupJobs(jobs)) = seen.last_answer(&Question::BackupJobs) else {
        return Vec::new();
    };
    let storages: BTreeSet<&str> =
        jobs.iter().filter(|job| job.enabled).filter_map(|job| job.storage.as_deref()).collect();

    let mut found = Vec::new();
    for rule in policy.rules() {
        let Some(backups) = &rule.for_backups else { continue };
        let storage = &backups.storage;
        if storages.contains(storage.as_str()) {
            continue;
        }

        let policy = &rule.name;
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
    if ctx.graph.has_no_needed_guest() {
        return Vec::new();
    }

    let orders = startup_changes(&ctx.graph, ctx.seen).into_iter().map(|change| {
        let guest = change.guest;
        let host = change.host;
        let command = change.command;
        blocked!("needs_mismatch/startup", guest, host, command)
    });
    ctx.guests().flat_map(|server| missing_storages(ctx, server)).chain(orders).collect()
}

/// The storages that `server` serves by its rule, and that PVE does not have.
fn missing_storages(ctx: &PlanContext<'_>, server: Guest<'_>) -> Vec<Blocked> {
    let guest = server.vmid;
    let is_listed = |storage: &str| ctx.seen.storages.iter().any(|listed| listed.name == storage);
    let declared = server.rule.into_iter().flat_map(|rule| &rule.serves);
    declared
        .filter(|storage| !is_listed(storage) && !awaits_hook(ctx, storage))
        .map(|storage| blocked!("needs_mismatch/no_storage", guest, storage).part(storage))
        .collect()
}

/// A door that can wake nothing, because its guest or host is unknown or never runs.
pub fn door_without_target(facts: &Facts<'_>, door: &str, target: &DoorTarget) -> Option<Blocked> {
    let seen = facts.seen;
    let ledger = facts.ledger;
    // Nothing is known of a standalone host that was never seen on.
    let are_listed = seen.is_complete() && !(seen.standalone_is_off() && seen.guests.is_empty());

    match target {
        DoorTarget::Host(name) => {
            let is_unknown = facts.policy.host(name).is_none();
            is_unknown.then(|| blocked!("door_without_target/host", door, name))
        }
        DoorTarget::Guest(name) => match seen.guests.get(name) {
            Some(guest) => {
                guest.template.then(|| blocked!("door_without_target/template", door, name))
            }
            None => are_listed.then(|| blocked!("door_without_target", door, name)),
        },
        DoorTarget::GuestNamed(name) if guest_named(seen, ledger, name).is_some() => None,
        DoorTarget::GuestNamed(name) => {
            let names = seen
                .guests
                .iter()
                .map(|(vmid, guest)| (guest, name_of(guest, ledger.guest(*vmid))));
            // PVE shows no names for the guests of a host that is off.
            let all_are_known =
                are_listed && names.clone().all(|(guest, known)| known.is_some() || guest.template);
            let namesakes: Vec<_> =
                names.filter(|(_, known)| *known == Some(name.as_str())).collect();
            if namesakes.is_empty() {
                all_are_known.then(|| blocked!("door_without_target", door, name))
            } else if namesakes.iter().all(|(guest, _)| guest.template) {
                Some(blocked!("door_without_target/template", door, name))
            } else {
                Some(blocked!("door_without_target/ambiguous", door, name))
            }
        }
    }
}

/// Whether only the load that PVE reports tells when a guest is in use.
pub fn is_judged_by_load(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    use_matters(facts, guest) && use_settings(guest).is_some_and(|settings| settings.when.is_none())
}

/// The finding for a guest that is judged by its load, although its last known configuration has
/// only passed-through network cards, whose traffic PVE does not count.
pub fn uncounted_traffic(seen: &Observation, guest: Guest<'_>) -> Option<Blocked> {
    let config = seen.guest_facts(guest.vmid)?;
    let is_uncounted = config.macs.is_empty() && config.has_cards();
    is_uncounted.then(|| blocked!("traffic_uncounted", guest = guest.vmid))
}
