//! What each choice costs, for guests that are alike. The costs come from formulas; nothing is
//! simulated.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use spot_model::{GuestKind, HostName, Vmid};
use spot_policy::Policy;

use super::answers::{ChoiceKind, Tariff};
use super::choices::{GIB, StuckGuest, target};
use super::home::Home;
use super::needs::HostNeeds;
use super::votes;

/// What a network of 1 Gbit/s carries.
const LINK_BYTES_PER_SECOND: u64 = 110_000_000;
/// The shutdown and the start of a container.
const RESTART_SECONDS: u64 = 30;
const HOURS_A_WEEK: f64 = 168.0;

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
    for guest in all {
        groups.entry(key(guest)).or_default().push(guest);
    }
    groups.into_values().collect()
}

/// When a guest was in use, according to its history.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum InUse {
    Never,
    AtTimes,
    NearlyAlways,
}

fn in_use(home: &Home, vmid: Vmid) -> InUse {
    let usage = &home.uses[&vmid];
    if usage.is_always_busy() {
        InUse::NearlyAlways
    } else if usage.is_used_at_times() {
        InUse::AtTimes
    } else {
        InUse::Never
    }
}

/// The number of a guest's rule, its kind and its use. The guests of a group have these in common.
fn likeness(home: &Home, guest: &StuckGuest) -> (Option<usize>, GuestKind, InUse) {
    let kind = home.findings.seen.guests[&guest.vmid].kind;
    let rule = home.rule(guest.vmid).map(|rule| home.policy.rule_number(rule));
    (rule, kind, in_use(home, guest.vmid))
}

/// What the history says about the use of a guest, and which role the guest seems to have.
fn describe_usage(home: &Home, guest: &StuckGuest) -> String {
    let usage = if home.has_history(guest.vmid) {
        match in_use(home, guest.vmid) {
            InUse::NearlyAlways => "The history shows use nearly all the time.",
            InUse::AtTimes => "The history shows use at some hours only.",
            InUse::Never => {
                "The history shows only its idle load. A service such as DNS may still be needed \
                 all the time."
            }
        }
    } else {
        "There is too little history to tell the hours of use."
    };
    match guest.role() {
        Some(role) => format!("{usage} It looks like {}.", role.described()),
        None => usage.to_owned(),
    }
}

/// Groups the guests that are alike, and prices each choice for each group.
pub fn groups(
    home: &Home,
    needs: &[HostNeeds],
    tariff: &Tariff,
    all: &[StuckGuest],
) -> Vec<GuestGroup> {
    let key = |guest: &StuckGuest| {
        (
            guest.host.clone(),
            likeness(home, guest),
            guest.possible.clone(),
            guest.chosen,
            guest.care,
        )
    };
    let kept_on: Vec<_> = all
        .iter()
        .filter(|guest| guest.chosen == ChoiceKind::Keep)
        .map(|guest| &guest.host)
        .collect();

    let group = |guests: Vec<&StuckGuest>| {
        let first = guests[0];
        let member = |guest: &&StuckGuest| GroupMember {
            vmid: guest.vmid,
            label: home.label(guest.vmid),
            why: guest.why.clone().unwrap_or_else(|| "can migrate as it is".to_owned()),
        };
        let host_needs = needs.iter().find(|host| host.name == first.host);
        let hours_off = HOURS_A_WEEK - host_needs.map_or(0.0, |host| host.hours_a_week);
        let priced = |kind: &ChoiceKind| priced(home, tariff, &guests, *kind, hours_off, &kept_on);
        GuestGroup {
            host: first.host.clone(),
            guests: guests.iter().map(member).collect(),
            usage: describe_usage(home, first),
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
        .map_or(LINK_BYTES_PER_SECOND, |limit| limit.clamp(1, LINK_BYTES_PER_SECOND))
}

/// The price of one choice for a group. `hours_off` is how long their host could be off in a week,
/// and `kept_on` lists the hosts that stay on for a guest.
fn priced(
    home: &Home,
    tariff: &Tariff,
    guests: &[&StuckGuest],
    kind: ChoiceKind,
    hours_off: f64,
    kept_on: &[&HostName],
) -> Choice {
    let host = &guests[0].host;
    let without_transfer =
        |sentence| Choice { kind, sentence, gib: None, minutes: None, commands: Vec::new() };
    let mut choice = match kind {
        ChoiceKind::Move => Transfer::of(home, guests).by_migration(),
        ChoiceKind::Restart => Transfer::of(home, guests).by_restart(),
        ChoiceKind::Replicate => Transfer::of(home, guests).by_replication(),
        ChoiceKind::MoveOnce => Transfer::of(home, guests).once(),
        ChoiceKind::Stop => without_transfer(format!(
            "Shut it down with {host}, and start it again afterwards. It is off for up to {} h a \
             week.",
            hours_off.round()
        )),
        ChoiceKind::Keep => {
            let cost = tariff.yearly(hours_off * tariff.saved_watts(&home.policy, host));
            let less = if votes::is_on_for_vote(home, host, kept_on) {
                format!(" It costs less if {host} is often on anyway for the quorum.")
            } else {
                String::new()
            };
            without_transfer(format!("Keep {host} on for it: up to {cost} a year.{less}"))
        }
    };

    if !matches!(kind, ChoiceKind::Stop | ChoiceKind::Keep) {
        let devices = guests.iter().filter_map(|guest| home.devices_left_behind(guest.vmid));
        choice.sentence.extend(devices.map(|sentence| format!(" {sentence}")));
    }
    choice
}

/// A group of guests that leave their host together. Each way to leave has a method that prices it.
struct Transfer<'a> {
    home: &'a Home,
    vmids: Vec<Vmid>,
    target: &'a HostName,
    is_vm: bool,
    disk_bytes: u64,
    memory_bytes: u64,
}

impl<'a> Transfer<'a> {
    fn of(home: &'a Home, guests: &[&'a StuckGuest]) -> Transfer<'a> {
        let first = guests[0];
        Transfer {
            home,
            vmids: guests.iter().map(|guest| guest.vmid).collect(),
            target: target(home).unwrap_or(&first.host),
            is_vm: home.findings.seen.guests[&first.vmid].kind == GuestKind::Vm,
            disk_bytes: guests.iter().map(|guest| home.disk_bytes(guest.vmid)).sum(),
            memory_bytes: guests.iter().map(|guest| home.memory_of(guest.vmid)).sum(),
        }
    }

    fn gib(&self) -> u64 {
        self.disk_bytes.div_ceil(GIB)
    }

    /// How long one way takes if `disk_bytes` are copied.
    fn minutes(&self, disk_bytes: u64) -> u64 {
        let speed = link_speed(&self.home.policy);
        let seconds = if self.is_vm {
            (disk_bytes + self.memory_bytes) / speed
        } else {
            disk_bytes / speed + RESTART_SECONDS * self.vmids.len() as u64
        };
        seconds.div_ceil(60).max(1)
    }

    fn choice(
        &self,
        kind: ChoiceKind,
        sentence: String,
        minutes: u64,
        commands: Vec<String>,
    ) -> Choice {
        Choice { kind, sentence, gib: Some(self.gib()), minutes: Some(minutes), commands }
    }

    fn by_migration(&self) -> Choice {
        let gib = self.gib();
        let minutes = self.minutes(self.disk_bytes);
        let sentence =
            format!("Move it with its disks: {gib} GiB and about {minutes} min each way.");
        self.choice(ChoiceKind::Move, sentence, minutes, Vec::new())
    }

    fn by_restart(&self) -> Choice {
        let gib = self.gib();
        let minutes = self.minutes(self.disk_bytes);
        let sentence = if self.disk_bytes == 0 {
            format!("Restart it on another host: it is down for about {minutes} min each way.")
        } else {
            format!(
                "Restart it on another host with its disks: {gib} GiB, and down for about \
                 {minutes} min. That happens on the way there and back."
            )
        };
        self.choice(ChoiceKind::Restart, sentence, minutes, Vec::new())
    }

    fn by_replication(&self) -> Choice {
        let seen = &self.home.findings.seen;
        let target = self.target;
        let node = &seen.hosts[target].node;
        let commands = self.vmids.iter().map(|vmid| {
            let id = super::choices::new_replication(self.home, *vmid).id;
            format!("pvesr create-local-job {id} {node}")
        });

        let gib = self.gib();
        let minutes = self.minutes(0);
        let sentence = format!(
            "Replicate it to {target}: {gib} GiB there, and then about {minutes} min each way. \
             The job needs a schedule in which both hosts are on."
        );
        self.choice(ChoiceKind::Replicate, sentence, minutes, commands.collect())
    }

    fn once(&self) -> Choice {
        let target = self.target;
        let node = &self.home.findings.seen.hosts[target].node;
        let commands = self.vmids.iter().map(|vmid| {
            if self.is_vm {
                format!("qm migrate {vmid} {node} --online --with-local-disks")
            } else {
                format!("pct migrate {vmid} {node} --restart")
            }
        });

        let gib = self.gib();
        let memory = format!("{:.1}", self.memory_bytes as f64 / GIB as f64);
        let sentence = format!(
            "Move it to {target} once: {gib} GiB of disk and {memory} GiB of memory there."
        );
        let minutes = self.minutes(self.disk_bytes);
        self.choice(ChoiceKind::MoveOnce, sentence, minutes, commands.collect())
    }
}
