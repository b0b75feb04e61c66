//! What each choice costs, for guests that are alike. It is calculated, not played.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use spot_model::{GuestKind, HostName, Vmid};
use spot_policy::Policy;

use super::answers::ChoiceKind;
use super::choices::{Care, GIB, StuckGuest, target};
use super::home::Home;
use super::needs::HostNeeds;
use super::savings::Tariff;
use super::votes;

/// What a network of 1 Gbit/s carries.
const LINK_BYTES_PER_SECOND: u64 = 110_000_000;
/// The shutdown and the start of a container.
const RESTART_SECONDS: u64 = 30;

/// Guests that are alike, and what each choice costs for all of them together.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct GuestGroup {
    pub host: HostName,
    pub guests: Vec<GroupMember>,
    /// How they were used.
    pub usage: String,
    pub choices: Vec<Choice>,
    pub chosen: ChoiceKind,
}

#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct GroupMember {
    pub vmid: Vmid,
    pub label: String,
    pub why: String,
}

#[derive(Clone, Debug, Serialize, JsonSchema)]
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
        (one.host.clone(), likeness(home, one), one.possible.clone(), one.chosen, one.care)
    };
    let holders = all.iter().filter(|guest| guest.chosen == ChoiceKind::Keep);
    let kept_on = Vec::from_iter(holders.map(|guest| &guest.host));
    let group = |guests: Vec<&StuckGuest>| {
        let first = guests[0];
        let member = |one: &&StuckGuest| GroupMember {
            vmid: one.vmid,
            label: home.label(one.vmid),
            why: one.why.clone().unwrap_or_else(|| "can migrate as it is".to_owned()),
        };
        let its = needs.iter().find(|it| it.name == first.host);
        let usage = match likeness(home, first) {
            _ if !home.has_history(first.vmid) => {
                "There is too little history to tell the hours of use.".to_owned()
            }
            (.., true) => "The history shows use nearly all the time.".to_owned(),
            (.., true, false) => "The history shows use at some hours only.".to_owned(),
            (.., false, false) => "The history shows no load. A quiet service such as DNS may \
                                   still be needed all the time."
                .to_owned(),
        };
        let care = first
            .care
            .and_then(Care::role)
            .map(|role| format!("It looks like {role}.", role = role.described()));
        let usage = Vec::from_iter([usage].into_iter().chain(care)).join(" ");
        let hours_off = 168.0 - its.map_or(0.0, |it| it.hours_a_week);
        let priced = |kind: &ChoiceKind| priced(home, tariff, &guests, *kind, hours_off, &kept_on);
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
    kept_on: &[&HostName],
) -> Choice {
    let (seen, host) = (&home.findings.seen, &guests[0].host);
    let is_vm = seen.guests[&guests[0].vmid].kind == GuestKind::Vm;
    let disks = guests.iter().map(|one| home.disk_bytes(one.vmid)).sum::<u64>();
    let memory: u64 = guests.iter().map(|one| home.memory_of(one.vmid)).sum();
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
    let mut choice = match kind {
        ChoiceKind::Move => copies(
            format!("Move it with its disks: {gib} GiB and about {minutes} min each way."),
            minutes,
            Vec::new(),
        ),
        ChoiceKind::Restart if disks == 0 => copies(
            format!("Restart it on another host: it is down for about {minutes} min each way."),
            minutes,
            Vec::new(),
        ),
        ChoiceKind::Restart => copies(
            format!(
                "Restart it on another host with its disks: {gib} GiB, and down for about \
                 {minutes} min. That happens on the way there and back."
            ),
            minutes,
            Vec::new(),
        ),
        ChoiceKind::Replicate => {
            let minutes = minutes_for(0);
            let jobs =
                |vmid: Vmid| seen.guest_facts(vmid).map_or(0, |it| it.replication_targets.len());
            let commands =
                each(&|vmid| format!("pvesr create-local-job {vmid}-{} {node}", jobs(vmid)));
            copies(
                format!(
                    "Replicate it to {target}: {gib} GiB there, and then about {minutes} min each \
                     way. While it runs there, PVE reports that the replication job fails."
                ),
                minutes,
                commands,
            )
        }
        ChoiceKind::MoveOnce => {
            let commands = each(&|vmid| match is_vm {
                true => format!("qm migrate {vmid} {node} --online --with-local-disks"),
                false => format!("pct migrate {vmid} {node} --restart"),
            });
            let memory = format!("{:.1}", memory as f64 / GIB as f64);
            copies(
                format!(
                    "Move it to {target} once: {gib} GiB of disk and {memory} GiB of memory there."
                ),
                minutes,
                commands,
            )
        }
        ChoiceKind::Stop => free(format!(
            "Shut it down with {host}, and start it again afterwards. It is off for up to {hours} \
             h a week.",
            hours = hours.round()
        )),
        ChoiceKind::Keep => {
            let cost = tariff.yearly(hours * tariff.saved_watts(&home.policy, host));
            let less = match votes::is_on_for_vote(home, host, kept_on) {
                true => format!(" It costs less if {host} is often on anyway for the quorum."),
                false => String::new(),
            };
            free(format!("Keep {host} on for it: up to {cost} a year.{less}"))
        }
    };
    if !matches!(kind, ChoiceKind::Stop | ChoiceKind::Keep) {
        let devices = guests.iter().filter_map(|one| home.devices_left_behind(one.vmid));
        choice.sentence.extend(devices.map(|sentence| format!(" {sentence}")));
    }
    choice
}
