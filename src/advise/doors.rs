//! Doors at their own addresses, for guests that may well be used while they are off.

use std::net::Ipv4Addr;

use schemars::JsonSchema;
use serde::Serialize;
use spot_model::door::{OwnAddress, PortRange};
use spot_model::{Door, DoorTarget, Vmid};

use super::answers::{Answers, ChoiceKind, DoorAnswer, HostHours};
use super::choices::StuckGuest;
use super::home::Home;
use super::needs::HostNeeds;
use super::roles::usual_port;

/// A door that `spot.yaml` is to get.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ProposedDoor {
    pub name: String,
    pub guest: Vmid,
    pub address: Ipv4Addr,
    pub ports: Vec<String>,
}

impl ProposedDoor {
    /// Its keys under `doors:`, on one line.
    pub fn keys(&self) -> String {
        let ProposedDoor { guest, address, ports, .. } = self;
        format!("{{ guest: {guest}, address: {address}, ports: [{}] }}", ports.join(", "))
    }

    pub fn door(&self) -> Door {
        let ports = self.ports.iter().filter_map(|port| PortRange::parse(port)).collect();
        let own_address =
            Some(OwnAddress { address: Some(self.address), ports, ..OwnAddress::default() });
        Door { own_address, ..Door::new(DoorTarget::Guest(self.guest), Door::USUAL_IDLE) }
    }
}

pub fn has_door_or_knock(home: &Home, vmid: Vmid) -> bool {
    let name = home.findings.seen.guests[&vmid].name.as_ref();
    let has_door = home.setting.doors.values().any(|door| match &door.behind {
        DoorTarget::Guest(guest) => *guest == vmid,
        DoorTarget::GuestNamed(guest) => Some(guest) == name,
        DoorTarget::Host(_) => false,
    });
    has_door || home.rule(vmid).is_some_and(|rule| rule.knock)
}

/// The address in a guest's configuration, if it has exactly one.
pub fn known_address(home: &Home, vmid: Vmid) -> Option<Ipv4Addr> {
    let addresses = &home.findings.seen.guest_facts(vmid)?.addresses;
    if addresses.len() == 1 { addresses.keys().next().copied() } else { None }
}

/// The door of a guest, if its address and its ports are known and the owner has not declined it.
pub fn possible(home: &Home, answers: &Answers, vmid: Vmid) -> Option<ProposedDoor> {
    let observed = &home.findings.seen.guests[&vmid];
    let DoorAnswer { address, ports } = match answers.doors.get(&vmid) {
        Some(answer) => answer.clone()?,
        None => DoorAnswer { address: None, ports: vec![usual_port(observed)?.into()] },
    };
    let address = address.or_else(|| known_address(home, vmid))?;

    let is_usable = |name: &String| {
        let is_word = name.starts_with(char::is_alphabetic)
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
        is_word && !home.setting.doors.contains_key(name) && home.guests_called(name).len() == 1
    };
    let name = observed.name.clone().filter(is_usable).unwrap_or_else(|| format!("guest-{vmid}"));
    Some(ProposedDoor { name, guest: vmid, address, ports })
}

/// Whether a guest is shut down with a host that has just become on demand, and has clients that
/// would find it off.
pub fn is_offered(home: &Home, guest: &StuckGuest) -> bool {
    let vmid = guest.vmid;
    let has_clients =
        home.uses[&vmid].has_clients || usual_port(&home.findings.seen.guests[&vmid]).is_some();
    guest.chosen == ChoiceKind::Stop
        && home.new_hours.get(&guest.host) == Some(&HostHours::OnDemand)
        && has_clients
        && !has_door_or_knock(home, vmid)
}

/// The doors that the owner has asked for, and those that are proposed.
pub(super) fn proposed(
    home: &Home,
    answers: &Answers,
    needs: &[HostNeeds],
    guests: &[StuckGuest],
) -> Result<Vec<ProposedDoor>, String> {
    let mut wanted: Vec<_> =
        answers.doors.iter().filter(|(_, door)| door.is_some()).map(|(vmid, _)| *vmid).collect();
    if let Some(vmid) = wanted.iter().find(|vmid| possible(home, answers, **vmid).is_none()) {
        return Err(format!(
            "PVE does not know the address of {}; write `--door {vmid}=ADDRESS:PORTS`",
            home.label(*vmid)
        ));
    }

    if answers.takes_proposal {
        for guest in guests {
            let is_new = guest.chosen != guest.present || home.has_new_hours(&guest.host);
            let stops = guest.chosen == ChoiceKind::Stop && is_new;
            let is_answered = answers.doors.contains_key(&guest.vmid);
            let is_worth_a_door = needs.iter().any(|host| host.worth_a_door.contains(&guest.vmid));
            if !is_answered && ((stops && is_worth_a_door) || is_offered(home, guest)) {
                wanted.push(guest.vmid);
            }
        }
    }

    wanted.retain(|vmid| !has_door_or_knock(home, *vmid));
    Ok(wanted.into_iter().filter_map(|vmid| possible(home, answers, vmid)).collect())
}
