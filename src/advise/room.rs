//! What the always-on hosts can still take, and which VMs can migrate there.

use std::collections::BTreeMap;

use spot_model::{GuestKind, HostName, RunState, Vmid};
use spot_planner::facts::input::graph::Graph;
use spot_planner::plan::placement::immobile_guests::migrates_to;
use spot_planner::plan::plan_without_journal;
use spot_policy::Policy;

use super::answers::ChoiceKind;
use super::choices::{self, StuckGuest};
use super::dependencies::DeclaredNeeds;
use super::home::Home;

/// The proposal fills the memory and the storages of an always-on host up to this share.
const FILLS_AT_MOST: f64 = 0.9;

/// The free bytes of the always-on hosts.
#[derive(Clone)]
pub(super) struct Room {
    memory: BTreeMap<HostName, u64>,
    storages: BTreeMap<(HostName, String), u64>,
}

impl Room {
    /// What is left beside those of `guests` that are known to move.
    pub fn beside(home: &Home, guests: &[StuckGuest]) -> Room {
        let seen = &home.findings.seen;
        let memory = home.always_on().into_iter().filter_map(|host| {
            let memory = seen.hosts[host].memory?;
            Some((host.clone(), usable(memory.total_bytes).saturating_sub(memory.used_bytes)))
        });
        let storages = seen.storages.iter().filter_map(|storage| {
            Some(((storage.host.clone(), storage.name.clone()), usable(storage.free_bytes?)))
        });
        let mut room = Room { memory: memory.collect(), storages: storages.collect() };

        for guest in guests {
            if guest.chosen == ChoiceKind::MoveOnce {
                room.reserve_for_good(home, guest.vmid);
            } else if let Some(host) = &guest.live_target {
                room.reserve_memory(home, guest.vmid, host);
            }
        }
        room
    }

    /// Reserves memory and disk space on [`choices::target`], and returns whether the guest fits.
    pub fn reserve_for_good(&mut self, home: &Home, vmid: Vmid) -> bool {
        let Some(host) = choices::target(home) else { return false };
        let facts = home.findings.seen.guest_facts(vmid);
        let volumes = facts.map(|facts| facts.copied_volumes(Some(host))).unwrap_or_default();

        let has_space = volumes.iter().all(|(name, bytes)| {
            self.storages.get(&(host.clone(), name.clone())).is_none_or(|free| free >= bytes)
        });
        if !has_space || !self.reserve_memory(home, vmid, host) {
            return false;
        }

        for (name, bytes) in volumes {
            self.storages.entry((host.clone(), name)).and_modify(|free| *free -= bytes);
        }
        true
    }

    /// Returns whether the guest fits on `host`. The planner has checked its cores already.
    fn reserve_memory(&mut self, home: &Home, vmid: Vmid, host: &HostName) -> bool {
        let needed = home.memory_of(vmid);
        match self.memory.get_mut(host) {
            Some(free) if *free >= needed => {
                *free -= needed;
                true
            }
            Some(_) | None => false,
        }
    }
}

fn usable(bytes: u64) -> u64 {
    (bytes as f64 * FILLS_AT_MOST) as u64
}

/// Sets the `live_target` of those `guests` that migrate, or whose fate is open. Guests that must
/// stay reachable get their room first.
pub(super) fn find_live_targets(home: &Home, needs: &DeclaredNeeds, guests: &mut [StuckGuest]) {
    let targets = possible_targets(home, needs, guests);
    let mut room = Room::beside(home, guests);

    let mut candidates: Vec<_> = guests
        .iter_mut()
        .filter(|guest| guest.is_open || guest.chosen == ChoiceKind::Move)
        .filter(|guest| !home.is_usually_stopped(guest.vmid))
        .collect();
    candidates.sort_by_key(|guest| !guest.looks_essential());

    for guest in candidates {
        let mut hosts = targets.get(&guest.vmid).into_iter().flatten();
        guest.live_target = hosts.find(|host| room.reserve_memory(home, guest.vmid, host)).cloned();
        if guest.live_target.is_none() && guest.looks_essential() && guest.may_move_for_good(home) {
            room.reserve_for_good(home, guest.vmid);
        }
    }
}

/// The always-on hosts to which each VM could migrate without a rule. A VM that needs a server on
/// a host that may sleep has none, because it would keep that host on from there.
fn possible_targets(
    home: &Home,
    needs: &DeclaredNeeds,
    guests: &[StuckGuest],
) -> BTreeMap<Vmid, Vec<HostName>> {
    let mut seen = home.awake();
    let sleepers = home.sleepers();
    let graph = Graph::of(&home.policy, &seen, &home.setting.ledger);
    let needs_sleeper = |vmid: Vmid| {
        let is_on_sleeper = |server| sleepers.contains(&&seen.guests[&server].host);
        graph.edges_of(vmid).any(|edge| edge.keeps_on() && sleepers.contains(&&edge.to))
            || needs.servers_of(home, vmid).any(is_on_sleeper)
    };
    let vms: Vec<Vmid> = guests
        .iter()
        .map(|guest| guest.vmid)
        .filter(|vmid| seen.guests[vmid].kind == GuestKind::Vm && !needs_sleeper(*vmid))
        .collect();

    for guest in seen.guests.values_mut().filter(|guest| !guest.template) {
        guest.status = RunState::Running;
    }
    let always_on = home.always_on();
    let without_rules = Policy { guests: Vec::new(), ..home.policy.clone() };
    plan_without_journal(&without_rules, &seen, |ctx| {
        let with_targets = |vmid: &Vmid| {
            let guest = ctx.guest(*vmid)?;
            let hosts = always_on.iter().copied().filter(|host| migrates_to(ctx, guest, host));
            Some((*vmid, hosts.cloned().collect()))
        };
        vms.iter().filter_map(with_targets).collect()
    })
}
