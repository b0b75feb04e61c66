//! The guests that keep a host on, and what their owner can do about each.
//!
//! The planner is asked about every choice, with the rule that it would write. So a choice is
//! offered only if the service would carry it out. Its price is calculated, not played.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

use serde::Serialize;
use serde_yaml::Value;
use spot_messages::{list, phrase};
use spot_model::{GuestKind, Here, HostName, Observation, Vmid};
use spot_planner::plan::Forecast;
use spot_policy::{GuestRule, LocalDisks, Otherwise, Policy};

use super::draft::{DraftEntry, single};
use super::home::{Home, forecasts, set_facts};
use super::needs::{ENOUGH_HISTORY, HostNeeds};
use super::savings::Tariff;
use super::votes;

/// What a network of 1 Gbit/s carries.
const LINK_BYTES_PER_SECOND: u64 = 110_000_000;
/// The shutdown and the start of a container.
const RESTART_SECONDS: u64 = 30;
const GIB: u64 = 1 << 30;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ChoiceKind {
    /// A VM migrates with its disks.
    Move,
    Replicate,
    /// A container is restarted on another host.
    Restart,
    Stop,
    MoveOnce,
    Keep,
}

impl ChoiceKind {
    const WORDS: [(&str, ChoiceKind); 6] = [
        ("move", ChoiceKind::Move),
        ("replicate", ChoiceKind::Replicate),
        ("restart", ChoiceKind::Restart),
        ("stop", ChoiceKind::Stop),
        ("move-once", ChoiceKind::MoveOnce),
        ("keep", ChoiceKind::Keep),
    ];
}

impl fmt::Display for ChoiceKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = ChoiceKind::WORDS.iter().find(|(_, kind)| kind == self);
        f.write_str(word.map_or("", |(word, _)| word))
    }
}

impl FromStr for ChoiceKind {
    type Err = String;

    fn from_str(text: &str) -> Result<ChoiceKind, String> {
        let found = ChoiceKind::WORDS.iter().find(|(word, _)| text.eq_ignore_ascii_case(word));
        let known = ChoiceKind::WORDS.map(|(word, _)| word).join(", ");
        found.map(|(_, kind)| *kind).ok_or_else(|| phrase!(ADVISE, "choice/unknown", text, known))
    }
}

/// A guest that keeps its host on under the present policy.
#[derive(Clone, Debug)]
pub struct StuckGuest {
    pub vmid: Vmid,
    pub host: HostName,
    /// A predicate: `has a PCI device (hostpci0)`.
    why: String,
    pub possible: Vec<ChoiceKind>,
    /// Those of them that apply only if the guest is named: they would override what its rule says,
    /// or stop it for good or while it is in use.
    pub delicate: Vec<ChoiceKind>,
    pub chosen: ChoiceKind,
}

/// Guests that are alike, and what each choice costs for all of them together.
#[derive(Clone, Debug, Serialize)]
pub struct GuestGroup {
    pub host: HostName,
    pub guests: Vec<GroupMember>,
    /// How they were used.
    pub usage: String,
    pub choices: Vec<Choice>,
    pub chosen: ChoiceKind,
}

#[derive(Clone, Debug, Serialize)]
pub struct GroupMember {
    pub vmid: Vmid,
    pub label: String,
    pub why: String,
}

#[derive(Clone, Debug, Serialize)]
pub struct Choice {
    pub kind: ChoiceKind,
    /// What happens, and its price.
    pub sentence: String,
    /// What is copied each time, or once.
    pub gib: Option<u64>,
    pub minutes: Option<u64>,
    /// What the owner must run first.
    pub commands: Vec<String>,
}

/// The guests that keep one of `hosts` on. Nothing is chosen yet, so each keeps doing that.
pub fn stuck(home: &Home, needs: &[HostNeeds], hosts: &[HostName]) -> Vec<StuckGuest> {
    let seen = home.awake();
    let keeps_on = |it: &&Forecast| !it.stops && hosts.contains(&it.host);
    let found = home.immobile.values().filter(keeps_on).cloned();
    let mut all: Vec<StuckGuest> = found
        .map(|Forecast { guest: vmid, host, why, .. }| {
            let is_read = home.findings.seen.guest_facts(vmid).is_some();
            let why = if is_read { why } else { phrase!(ADVISE, "guest/unread") };
            let (possible, delicate) = Default::default();
            StuckGuest { vmid, host, why, possible, delicate, chosen: ChoiceKind::Keep }
        })
        .collect();
    for (_, kind) in ChoiceKind::WORDS {
        let tried = all.iter().map(|one| StuckGuest { chosen: kind, ..one.clone() });
        let tried: Vec<StuckGuest> = tried.filter(|one| applies(home, needs, one)).collect();
        let mut draft = home.draft.clone();
        draft.guests.splice(0..0, tried.iter().map(|one| trial_rule(home, one)));
        let Ok(policy) = draft.policy() else { continue };
        let mut seen = seen.clone();
        replicate(home, &tried, &mut seen);
        let after = forecasts(&policy, &seen);
        for one in all.iter_mut().filter(|one| tried.iter().any(|it| it.vmid == one.vmid)) {
            let works = match (kind, after.get(&one.vmid)) {
                (ChoiceKind::Keep, _) => true,
                (ChoiceKind::Stop, forecast) => forecast.is_some_and(|it| it.stops),
                (_, forecast) => forecast.is_none(),
            };
            one.possible.extend(works.then_some(kind));
            one.delicate.extend(is_delicate(home, needs, one, kind).then_some(kind));
        }
    }
    all
}

/// Whether a choice makes sense for a guest, before the planner is asked.
fn applies(home: &Home, needs: &[HostNeeds], one: &StuckGuest) -> bool {
    let seen = &home.findings.seen;
    let (look, facts) = (&seen.guests[&one.vmid], seen.guest_facts(one.vmid));
    let on_target = |name: &str| {
        seen.storages.iter().find(|it| it.name == name && Some(&it.host) == target(home))
    };
    let volumes = facts.map(|it| it.copied_volumes(target(home))).unwrap_or_default();
    let has_space = volumes.iter().all(|(name, bytes)| {
        on_target(name).is_some_and(|it| it.free_bytes.is_none_or(|free| free >= *bytes))
    });
    let is_zfs =
        |name: &String| on_target(name).is_some_and(|it| it.kind.as_deref() == Some("zfspool"));
    let memory = target(home).and_then(|host| seen.hosts[host].memory);
    let has_memory =
        memory.is_some_and(|it| it.used_bytes + memory_of(home, one.vmid) <= it.total_bytes);
    match one.chosen {
        ChoiceKind::Move => look.kind == GuestKind::Vm && has_space,
        ChoiceKind::Restart => look.kind == GuestKind::Ct && has_space,
        ChoiceKind::Replicate => !volumes.is_empty() && volumes.keys().all(is_zfs) && has_space,
        // Its hours must be known, and `spot` must not run in it.
        ChoiceKind::Stop => {
            needs.iter().any(|it| it.name == one.host && it.enough_history)
                && home.uses[&one.vmid].known_for() >= ENOUGH_HISTORY
                && home.setting.here != Here::Guest(one.vmid)
        }
        ChoiceKind::MoveOnce => has_space && has_memory,
        ChoiceKind::Keep => true,
    }
}

fn is_delicate(home: &Home, needs: &[HostNeeds], one: &StuckGuest, kind: ChoiceKind) -> bool {
    let rule_says = |said: fn(&GuestRule) -> bool| home.rule(one.vmid).is_some_and(said);
    let has_hours = needs.iter().any(|it| it.name == one.host && !it.windows.is_empty());
    match kind {
        ChoiceKind::Keep => false,
        _ if rule_says(|rule| rule.otherwise == Otherwise::KeepAwake) => true,
        ChoiceKind::Stop => !has_hours || home.uses[&one.vmid].is_always_busy(),
        ChoiceKind::Move | ChoiceKind::Replicate | ChoiceKind::Restart | ChoiceKind::MoveOnce => {
            rule_says(|rule| rule.pinned || rule.local_disks == LocalDisks::Stay)
        }
    }
}

/// A warning if the guests that are moved for good do not fit their new host together.
pub(super) fn overfull(home: &Home, all: &[StuckGuest]) -> Option<String> {
    let (target, needed) = (target(home)?, moved(all).into_iter().map(|it| memory_of(home, it)));
    let memory = home.findings.seen.hosts[target].memory?;
    let lacking = (memory.used_bytes + needed.sum::<u64>()).saturating_sub(memory.total_bytes);
    (lacking > 0).then(|| phrase!(ADVISE, "changed/overfull", target, gib = lacking.div_ceil(GIB)))
}

/// The host that takes replicas, and guests that are moved once.
fn target(home: &Home) -> Option<&HostName> {
    home.always_on().first().copied()
}

fn memory_of(home: &Home, vmid: Vmid) -> u64 {
    let look = &home.findings.seen.guests[&vmid];
    look.used_bytes.filter(|it| *it > 0).or(look.memory_bytes).unwrap_or_default()
}

/// Gives the guests that are to be replicated their replica.
fn replicate(home: &Home, all: &[StuckGuest], seen: &mut Observation) {
    for one in all.iter().filter(|one| one.chosen == ChoiceKind::Replicate) {
        let Some(mut facts) = seen.guest_facts(one.vmid).cloned() else { continue };
        facts.replicated_to.extend(target(home).cloned());
        facts.replication_targets.extend(target(home).cloned());
        set_facts(seen, one.vmid, facts);
    }
}

/// The cluster after the owner has run the commands of these choices.
pub(super) fn carry_out(home: &Home, all: &[StuckGuest], seen: &mut Observation) {
    replicate(home, all, seen);
    for vmid in moved(all) {
        if let (Some(look), Some(host)) = (seen.guests.get_mut(&vmid), target(home)) {
            look.host = host.clone();
        }
    }
}

/// The guests that leave their host for good.
pub fn moved(all: &[StuckGuest]) -> BTreeSet<Vmid> {
    all.iter().filter(|one| one.chosen == ChoiceKind::MoveOnce).map(|one| one.vmid).collect()
}

/// The rule by which a choice is tried. A move for good must reach the host that is always on.
fn trial_rule(home: &Home, one: &StuckGuest) -> DraftEntry {
    if one.chosen != ChoiceKind::MoveOnce {
        return rule(home, &[one]).unwrap_or_else(|| matching(&[one]));
    }
    let mut entry = matching(&[one]);
    let prefer = Vec::from_iter(target(home).map(HostName::as_str));
    entry.keys.insert("prefer".into(), prefer.into());
    entry.keys.insert("otherwise".into(), "keep-awake".into());
    entry.keys.insert("local_disks".into(), "move".into());
    if home.findings.seen.guests[&one.vmid].kind == GuestKind::Ct {
        entry.keys.insert("restart".into(), true.into());
    }
    entry
}

fn matching(guests: &[&StuckGuest]) -> DraftEntry {
    let vmids = Vec::from_iter(guests.iter().map(|one| one.vmid.0));
    DraftEntry::new(String::new(), [("match", single("vmid", vmids))])
}

/// The rule for like guests, if their choice needs one. It keeps the keys of their present rule.
fn rule(home: &Home, guests: &[&StuckGuest]) -> Option<DraftEntry> {
    let StuckGuest { vmid, host, chosen, .. } = guests.first()?;
    let mut entry = matching(guests);
    let present = home.rule(*vmid).map(|it| &home.draft.guests[home.policy.rule_number(it)].keys);
    let kept = present.into_iter().flatten().filter(|(key, _)| **key != "match");
    entry.keys.extend(kept.map(|(key, value)| (key.clone(), value.clone())));
    let keys = &mut entry.keys;
    let names = list(guests.iter().map(|one| home.label(one.vmid)));
    entry.comment = match chosen {
        ChoiceKind::Keep => return None,
        // Its present rule must not send it back.
        ChoiceKind::MoveOnce => {
            keys.shift_remove("prefer")?;
            phrase!(ADVISE, "rule/move_once", names)
        }
        ChoiceKind::Stop => {
            keys.insert("otherwise".into(), "shutdown".into());
            phrase!(ADVISE, "rule/stop", names, host)
        }
        ChoiceKind::Move | ChoiceKind::Replicate | ChoiceKind::Restart => {
            for key in ["pinned", "otherwise", "local_disks"] {
                keys.shift_remove(key);
            }
            keys.entry("prefer".into()).or_insert(Value::from(vec![host.as_str()]));
            if home.findings.seen.guests[vmid].kind == GuestKind::Ct {
                keys.insert("restart".into(), true.into());
            }
            if *chosen != ChoiceKind::Replicate && disk_bytes(home, guests) > 0 {
                keys.insert("local_disks".into(), "move".into());
            }
            phrase!(ADVISE, "rule/move", names, host)
        }
    };
    Some(entry)
}

/// The rules that these choices need.
pub(super) fn rules(home: &Home, all: &[StuckGuest]) -> Vec<DraftEntry> {
    let key = |one: &StuckGuest| {
        let (rule, kind, ..) = likeness(home, one);
        (one.host.clone(), one.chosen, rule, (one.chosen != ChoiceKind::Stop).then_some(kind))
    };
    grouped(all, key).iter().filter_map(|guests| rule(home, guests)).collect()
}

fn grouped<K: Ord>(all: &[StuckGuest], key: impl Fn(&StuckGuest) -> K) -> Vec<Vec<&StuckGuest>> {
    let mut groups: BTreeMap<K, Vec<&StuckGuest>> = BTreeMap::new();
    all.iter().for_each(|one| groups.entry(key(one)).or_default().push(one));
    groups.into_values().collect()
}

/// A guest's rule and kind, and whether it was ever and always in use.
fn likeness(home: &Home, one: &StuckGuest) -> (Option<usize>, GuestKind, bool, bool) {
    let (usage, look) = (&home.uses[&one.vmid], &home.findings.seen.guests[&one.vmid]);
    let rule = home.rule(one.vmid).map(|rule| home.policy.rule_number(rule));
    (rule, look.kind, usage.share() > 0.0, usage.is_always_busy())
}

/// Like guests together, with the price of each choice.
pub fn groups(
    home: &Home,
    needs: &[HostNeeds],
    tariff: &Tariff,
    all: &[StuckGuest],
) -> Vec<GuestGroup> {
    let key = |one: &StuckGuest| {
        (one.host.clone(), likeness(home, one), one.possible.clone(), one.chosen)
    };
    let group = |guests: Vec<&StuckGuest>| {
        let first = guests[0];
        let member = |one: &&StuckGuest| GroupMember {
            vmid: one.vmid,
            label: home.label(one.vmid),
            why: one.why.clone(),
        };
        let its = needs.iter().find(|it| it.name == first.host);
        let usage = match likeness(home, first) {
            _ if home.uses[&first.vmid].known_for() < ENOUGH_HISTORY => {
                phrase!(ADVISE, "group/unknown")
            }
            (.., true) => phrase!(ADVISE, "group/always"),
            (.., true, false) => phrase!(ADVISE, "group/sometimes"),
            (.., false, false) => phrase!(ADVISE, "group/never"),
        };
        let hours_off = 168.0 - its.map_or(0.0, |it| it.hours_a_week);
        let priced = |kind: &ChoiceKind| priced(home, tariff, &guests, *kind, hours_off);
        GuestGroup {
            host: first.host.clone(),
            guests: guests.iter().map(member).collect(),
            usage,
            choices: first.possible.iter().map(priced).collect(),
            chosen: first.chosen,
        }
    };
    grouped(all, key).into_iter().map(group).collect()
}

fn disk_bytes(home: &Home, guests: &[&StuckGuest]) -> u64 {
    let facts = guests.iter().filter_map(|one| home.findings.seen.guest_facts(one.vmid));
    facts.flat_map(|facts| &facts.local).filter_map(|volume| volume.bytes).sum()
}

/// The speed of migrations in bytes per second.
pub(super) fn link_speed(policy: &Policy) -> u64 {
    policy
        .migrations()
        .bandwidth
        .map_or(LINK_BYTES_PER_SECOND, |it| it.clamp(1, LINK_BYTES_PER_SECOND))
}

fn priced(
    home: &Home,
    tariff: &Tariff,
    guests: &[&StuckGuest],
    kind: ChoiceKind,
    hours: f64,
) -> Choice {
    let (seen, host) = (&home.findings.seen, &guests[0].host);
    let is_vm = seen.guests[&guests[0].vmid].kind == GuestKind::Vm;
    let disks = disk_bytes(home, guests);
    let memory: u64 = guests.iter().map(|one| memory_of(home, one.vmid)).sum();
    let minutes_for = |disks: u64| {
        let seconds = (disks + if is_vm { memory } else { 0 }) / link_speed(&home.policy);
        (seconds + if is_vm { 0 } else { RESTART_SECONDS * guests.len() as u64 })
            .div_ceil(60)
            .max(1)
    };
    let (gib, minutes) = (disks.div_ceil(GIB), minutes_for(disks));
    let target = target(home).unwrap_or(host);
    let node = &seen.hosts[target].node;
    let each =
        |command: &dyn Fn(Vmid) -> String| Vec::from_iter(guests.iter().map(|it| command(it.vmid)));
    let copies = |sentence, minutes, commands| Choice {
        kind,
        sentence,
        gib: Some(gib),
        minutes: Some(minutes),
        commands,
    };
    let free = |sentence| Choice { kind, sentence, gib: None, minutes: None, commands: Vec::new() };
    match kind {
        ChoiceKind::Move => {
            copies(phrase!(ADVISE, "choice/move", gib, minutes), minutes, Vec::new())
        }
        ChoiceKind::Restart if disks == 0 => {
            copies(phrase!(ADVISE, "choice/restart", minutes), minutes, Vec::new())
        }
        ChoiceKind::Restart => {
            copies(phrase!(ADVISE, "choice/restart/disks", gib, minutes), minutes, Vec::new())
        }
        ChoiceKind::Replicate => {
            let minutes = minutes_for(0);
            let jobs =
                |vmid: Vmid| seen.guest_facts(vmid).map_or(0, |it| it.replication_targets.len());
            let commands =
                each(&|vmid| format!("pvesr create-local-job {vmid}-{} {node}", jobs(vmid)));
            copies(phrase!(ADVISE, "choice/replicate", target, gib, minutes), minutes, commands)
        }
        ChoiceKind::MoveOnce => {
            let commands = each(&|vmid| match is_vm {
                true => format!("qm migrate {vmid} {node} --online --with-local-disks"),
                false => format!("pct migrate {vmid} {node} --restart"),
            });
            let memory = format!("{:.1}", memory as f64 / GIB as f64);
            copies(phrase!(ADVISE, "choice/move_once", target, gib, memory), minutes, commands)
        }
        ChoiceKind::Stop => free(phrase!(ADVISE, "choice/stop", host, hours = hours.round())),
        ChoiceKind::Keep if votes::usual_voters(home).contains(host) => {
            free(phrase!(ADVISE, "choice/keep/voter", host))
        }
        ChoiceKind::Keep => {
            let cost = tariff.yearly(hours * tariff.saved_watts(&home.policy, host));
            free(phrase!(ADVISE, "choice/keep", host, cost))
        }
    }
}
