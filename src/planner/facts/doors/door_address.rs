//! Doors at the address of their guest or machine: where that is in the network, and whether it is
//! known to be off.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::list;
use spot_model::door::{OwnAddress, Sleeper};
use spot_model::{Door, DoorTarget, GuestConfiguration, HostName, Mac, Observation, Tier, Vmid};
use spot_policy::Policy;

use crate::blocked;
use crate::facts::usage::activity::use_matters;
use crate::facts::{Blocked, Facts, GuestPhase};
use crate::ledger::{Ledger, Presence, WakesInVain};

/// A client is reported after this many of its wakes in a row were not followed by any use.
const MIN_REPORTED_UNUSED_WAKES: u32 = 3;
/// Such a client is no longer reported once it has woken nothing for this long.
const NEEDLESS_WAKE_RETENTION: Duration = Duration::from_hours(7 * 24);

/// A door at the address of its guest or machine, as all interfaces show it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DoorAddressView {
    /// `null` until it is known.
    pub address: Option<Ipv4Addr>,
    pub ports: Vec<String>,
    /// Whether `spot` answers for the address now.
    pub standing_in: bool,
    /// Clients that called right after a shutdown, and wake nothing until they have been silent.
    pub reconnecting: BTreeSet<IpAddr>,
}

/// What is known of the guest or machine behind a door that is not open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sleep {
    Off,
    /// Its host answers, and it is not known to be stopped.
    MayRun,
    /// Its host is lost. Only the network can tell whether it still runs.
    Lost,
    /// Its host was not seen.
    Unknown,
}

pub fn sleep(door: &Door, seen: &Observation, ledger: &Ledger) -> Sleep {
    let guest = door.guest().and_then(|guest| seen.guests.get(&guest));
    let host = match (&door.behind, guest) {
        (DoorTarget::Host(machine), _) => machine,
        (DoorTarget::Guest(_), Some(guest)) => &guest.host,
        (DoorTarget::Guest(_) | DoorTarget::GuestNamed(_), _) => return Sleep::Unknown,
    };

    if seen.is_member(host) {
        let phase = door.guest().and_then(|guest| GuestPhase::find(guest, seen, ledger));
        let is_off =
            phase.is_some_and(|phase| phase.is_stopped() || phase == GuestPhase::Suspended);
        return if is_off { Sleep::Off } else { Sleep::MayRun };
    }

    match ledger.host(host).presence() {
        Presence::Off | Presence::Unseen if seen.is_absent(host) => Sleep::Off,
        Presence::Lost => Sleep::Lost,
        Presence::Off | Presence::Unseen | Presence::On => Sleep::Unknown,
    }
}

/// The address and the card that a door stands in for. `Ok(None)`: its guest is not seen, or its
/// configuration is about to be read.
pub fn sleeper(
    name: &str,
    (door, configured): (&Door, &OwnAddress),
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
) -> Result<Option<Sleeper>, Blocked> {
    let network = match &door.behind {
        DoorTarget::Guest(guest) => guest_network(name, configured, *guest, seen, ledger)?,
        DoorTarget::GuestNamed(_) => None,
        DoorTarget::Host(machine) => machine_network(name, machine, policy, seen)?,
    };
    let Some(Network { mut cards, addresses }) = network else { return Ok(None) };

    if let Some(mac) = configured.mac
        && door.guest().is_some()
    {
        let possible = match configured.address.and_then(|address| addresses.get(&address)) {
            Some(card_with_address) => BTreeSet::from([*card_with_address]),
            None => cards.clone(),
        };
        if !possible.is_empty() && !possible.contains(&mac) {
            return Err(blocked!(
                "door_unusable/wrong_mac",
                door = name,
                mac,
                cards = list(possible)
            ));
        }
    }

    let on_named_card =
        addresses.iter().filter(|(_, card)| configured.mac.is_none_or(|mac| mac == **card));
    let machine_address = machine_address(door, seen);
    let address =
        configured.address.or(machine_address).or(only(on_named_card.map(|(address, _)| *address)));
    let address = address.ok_or_else(|| blocked!("door_unusable/address", door = name))?;

    let mac = configured.mac.or(addresses.get(&address).copied()).or(only(cards.iter().copied()));
    let mac = mac.ok_or_else(|| blocked!("door_unusable/mac", door = name, address))?;
    cards.insert(mac);
    Ok(Some(Sleeper { address, mac, cards }))
}

/// A warning if the address of a door seems not to be that of its guest. The door listens all the
/// same, because a guest can have further addresses that PVE does not know.
pub fn wrong_address(
    name: &str,
    door: &Door,
    sleeper: &Sleeper,
    seen: &Observation,
    ledger: &Ledger,
) -> Option<Blocked> {
    let address = sleeper.address;
    let own_address = door.own_address.as_ref()?;

    if let Some(guest) = door.guest()
        && let Ok(Some(network)) = guest_network(name, own_address, guest, seen, ledger)
        && let Some((configured, _)) = network
            .addresses
            .iter()
            .find(|(other, card)| **card == sleeper.mac && **other != address)
    {
        let configured = *configured;
        return Some(blocked!("door_address_wrong", door = name, address, configured));
    }

    let unanswered = ledger.door_clients.of(&Door::holder(name))?.unanswered?;
    (unanswered == address).then(|| blocked!("door_address_wrong/unanswered", door = name, address))
}

/// The network cards of a guest. PVE does not know the MAC address of a passed-through card, so a
/// guest with such devices is believed to have the `mac` of its door.
pub(crate) fn cards_of(
    seen: &Observation,
    guest: Vmid,
    config: &GuestConfiguration,
) -> BTreeSet<Mac> {
    let mut cards = config.macs.clone();
    if !config.devices.is_empty() {
        let doors = seen.doors.values().filter(|door| door.guest() == Some(guest));
        cards.extend(doors.filter_map(|door| door.own_address.as_ref()?.mac));
    }
    cards
}

/// The network cards of a guest or machine, and the fixed addresses that they are known to have.
struct Network {
    cards: BTreeSet<Mac>,
    addresses: BTreeMap<Ipv4Addr, Mac>,
}

fn guest_network(
    door: &str,
    configured: &OwnAddress,
    guest: Vmid,
    seen: &Observation,
    ledger: &Ledger,
) -> Result<Option<Network>, Blocked> {
    let Some(host) = seen.guests.get(&guest).map(|guest| &guest.host) else { return Ok(None) };
    if let Some(config) = seen.guest_facts(guest) {
        return Ok(Some(Network {
            cards: cards_of(seen, guest, config),
            addresses: config.addresses.clone(),
        }));
    }

    let record = ledger.guest(guest);
    let is_fully_configured = configured.mac.is_some() && configured.address.is_some();
    if !record.macs.is_empty() || is_fully_configured {
        let addresses = record.addresses.clone();
        return Ok(Some(Network { cards: record.macs.clone(), addresses }));
    }

    if seen.is_absent(host) {
        return Err(blocked!("door_unusable/unread", door, number = guest, on = host));
    }
    Ok(None)
}

fn machine_network(
    door: &str,
    machine: &HostName,
    policy: &Policy,
    seen: &Observation,
) -> Result<Option<Network>, Blocked> {
    let (Some(settings), Some(info)) = (policy.host(machine), seen.machines.get(machine)) else {
        return Ok(None);
    };

    let may_sleep = settings.tier != Tier::Low && info.stoppable;
    if may_sleep && settings.busy_while.is_empty() && !info.lists_tasks {
        return Err(blocked!("door_unusable/use_unseen", door, machine));
    }

    let cards = settings.macs.iter().copied().collect();
    Ok(Some(Network { cards, addresses: BTreeMap::new() }))
}

fn machine_address(door: &Door, seen: &Observation) -> Option<Ipv4Addr> {
    let DoorTarget::Host(machine) = &door.behind else { return None };
    seen.machines.get(machine)?.address.parse().ok()
}

/// The one element, if there is exactly one.
fn only<T>(mut elements: impl Iterator<Item = T>) -> Option<T> {
    let first = elements.next()?;
    elements.next().is_none().then_some(first)
}

/// The clients that keep waking the guest of a door, which is then not used. Nobody is named if
/// the use of that guest is not watched.
pub fn woken_in_vain(
    holder: &str,
    door: &Door,
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    now: Timestamp,
) -> Vec<Blocked> {
    let (Some(number), Some(clients)) = (door.guest(), ledger.door_clients.of(holder)) else {
        return Vec::new();
    };

    let is_worth_reporting = |wakes: &&WakesInVain| {
        let is_recent = now < wakes.last + NEEDLESS_WAKE_RETENTION;
        wakes.count >= MIN_REPORTED_UNUSED_WAKES
            && is_recent
            && !door.ignored.has_client(wakes.client)
    };
    let reported: Vec<&WakesInVain> = clients.in_vain.iter().filter(is_worth_reporting).collect();
    // `Facts` are costly to build, and most doors have nothing to report.
    if reported.is_empty() {
        return Vec::new();
    }

    let facts = Facts::new(policy, seen, ledger, now);
    if facts.guest(number).is_some_and(|guest| !use_matters(&facts, guest)) {
        return Vec::new();
    }
    reported
        .into_iter()
        .map(|wakes: &WakesInVain| {
            blocked!("door_in_vain", client = wakes.client, number, door = Door::name(holder))
        })
        .collect()
}
