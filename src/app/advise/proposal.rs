//! The proposed policy: the owner's own, with the rules of their choices, windows from the history,
//! and the backups that would otherwise be missed.

use std::collections::{BTreeMap, BTreeSet};

use serde_yaml::{Mapping, Value};
use spot_messages::{list, phrase};
use spot_model::{BackupJob, HostName, Observation, Tier};
use spot_planner::plan::{missed, plan_without_journal};
use spot_policy::{BusyWhen, Policy, PowerModel, Serves};

use super::choices::{self, StuckGuest};
use super::draft::{Draft, DraftEntry, single};
use super::home::Home;
use super::needs::{HostNeeds, WindowText};
use super::savings::Tariff;

pub struct Proposal {
    pub text: String,
    pub policy: Policy,
    /// What differs from the owner's policy beyond what was added, one sentence each.
    pub notes: Vec<String>,
}

pub fn of(
    home: &Home,
    needs: &[HostNeeds],
    stuck: &[StuckGuest],
    tariff: &Tariff,
) -> Result<Proposal, String> {
    let (mut draft, mut notes) = (home.draft.clone(), Vec::new());
    for (host, settings) in home.policy.hosts() {
        let Some(entry) = draft.host(host) else { continue };
        if remove_proof(&mut entry.keys) {
            notes.push(phrase!(ADVISE, "changed/proven", host));
        }
        if let Some(watts) = tariff.watts.get(host) {
            let figure =
                if watts.fract() == 0.0 { (*watts as u64).into() } else { (*watts).into() };
            // The figures or the meter that the policy names stay.
            if settings.watts == PowerModel::default() {
                entry.keys.insert("watts".into(), figure);
            }
        }
        entry.comment = match settings.tier {
            Tier::Low => phrase!(ADVISE, "host/always_on", host),
            _ if !settings.can_wake() => phrase!(ADVISE, "host/no_mac", host),
            Tier::Medium | Tier::High => String::new(),
        };
    }
    notes.extend(choices::overfull(home, stuck));
    draft.guests.splice(0..0, choices::rules(home, stuck));
    let renewed: Vec<&HostNeeds> = needs.iter().filter(|it| it.renewed).collect();
    let mut holidays = BTreeMap::new();
    let mut replaced: BTreeMap<String, Vec<&HostName>> = BTreeMap::new();
    for HostNeeds { name: host, .. } in &renewed {
        let (policies, mut dates): (Vec<_>, Vec<_>) =
            draft.remove_windows(host).into_iter().unzip();
        policies.into_iter().for_each(|policy| replaced.entry(policy).or_default().push(host));
        dates.dedup();
        match dates.as_slice() {
            [] | [None] => {}
            [Some(same)] => drop(holidays.insert(host, same.clone())),
            _ => notes.push(phrase!(ADVISE, "changed/holidays", host)),
        }
    }
    for (policy, hosts) in replaced {
        notes.push(phrase!(ADVISE, "changed/windows", hosts = list(hosts), policy));
    }
    let backups = backups(home, &draft.policy()?, &after_choices(home, stuck));
    for one in renewed {
        add_windows(&mut draft, one, holidays.remove(&one.name));
    }
    for (storage, hosts) in backups {
        let hosts = Vec::from_iter(hosts.iter().map(HostName::as_str));
        let name = draft.free_name(&format!("backups-to-{storage}"));
        let keys = [
            ("name", name.into()),
            ("hosts", hosts.into()),
            ("for_backups", single("storage", storage)),
        ];
        draft.policies.push(DraftEntry::new(phrase!(ADVISE, "policy/backups"), keys));
    }
    let date = home.now().to_zoned(home.zone.clone()).date();
    let text = format!("# {}\n\n{}", phrase!(ADVISE, "policy/title", date), draft.text());
    Ok(Proposal { text, policy: draft.policy()?, notes })
}

/// The cluster on an ordinary day, after the owner has run the commands of their choices.
pub(super) fn after_choices(home: &Home, stuck: &[StuckGuest]) -> Observation {
    let mut seen = home.awake();
    choices::carry_out(home, stuck, &mut seen);
    seen
}

/// Only a test wake, or the owner's own hand, may say that a host wakes.
fn remove_proof(host: &mut Mapping) -> bool {
    let Some(wake) = host.get_mut("wake").and_then(Value::as_mapping_mut) else { return false };
    let was_proven = wake.shift_remove("proven").is_some_and(|it| it != false);
    if wake.is_empty() {
        host.shift_remove("wake");
    }
    was_proven
}

fn add_windows(draft: &mut Draft, needs: &HostNeeds, holidays: Option<Value>) {
    let host = &needs.name;
    if needs.windows.is_empty() {
        let entry = draft.host(host).filter(|entry| entry.comment.is_empty());
        entry.into_iter().for_each(|it| it.comment = phrase!(ADVISE, "host/on_demand", host));
        return;
    }
    let window = |WindowText { from, length }: &WindowText| {
        let keys = [("from", from.as_str().into()), ("for", length.as_str().into())];
        Value::from(DraftEntry::new(String::new(), keys).keys)
    };
    let run = Vec::from_iter(needs.windows.iter().map(window));
    let name = draft.free_name(&format!("{host}-in-use"));
    let comment = phrase!(ADVISE, "policy/windows", host, hours = needs.hours_a_week);
    let keys = [("name", name.into()), ("hosts", vec![host.as_str()].into()), ("run", run.into())];
    let mut entry = DraftEntry::new(comment, keys);
    entry.keys.extend(holidays.map(|dates| ("except".into(), dates)));
    draft.policies.push(entry);
}

/// For each storage, the hosts that its backups would miss, or that serve it.
fn backups(
    home: &Home,
    policy: &Policy,
    seen: &Observation,
) -> BTreeMap<String, BTreeSet<HostName>> {
    let mut found: BTreeMap<String, BTreeSet<HostName>> = BTreeMap::new();
    for job in home.findings.backups() {
        let BackupJob { storage: Some(storage), .. } = &job else { continue };
        let jobs = std::slice::from_ref(&job);
        let skipped = plan_without_journal(policy, seen, |ctx| missed(ctx, jobs, &BTreeMap::new()));
        let served = Serves::Storage { name: storage.clone(), busy_when: BusyWhen::Backups };
        for (host, settings) in policy.hosts().iter().filter(|(_, it)| it.tier != Tier::Low) {
            let serves = settings.serves.contains(&served);
            let waits = policy.backups(host).any(|(_, it)| it.storage == *storage);
            if !waits && (serves || skipped.iter().any(|it| it.host.as_ref() == Some(host))) {
                found.entry(storage.clone()).or_default().insert(host.clone());
            }
        }
    }
    found
}
