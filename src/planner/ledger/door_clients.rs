//! The clients of doors: which one woke a guest, and which ones keep reconnecting.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::Vmid;
use spot_model::door::Caller;

use super::entry::Entry;

/// Wakes in vain are counted for this many clients of a door; the oldest count is forgotten.
const COUNTED_CLIENTS: usize = 8;

/// By the holder of the door's lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct DoorClients(BTreeMap<String, ClientsOfDoor>);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ClientsOfDoor {
    /// The last wake, until it is known whether it was of use.
    unproven_wake: Option<(IpAddr, Vmid)>,
    /// The request that opened the door, while it is in use.
    pub opened_by: Option<Caller>,
    /// The oldest first.
    pub in_vain: Vec<WakesInVain>,
    /// They called right after a shutdown, and have not been silent since.
    pub reconnecting: BTreeSet<IpAddr>,
}

/// The wakes of one client, in a row, after which the guest was stopped without having been in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WakesInVain {
    pub client: IpAddr,
    pub count: u32,
    pub last: Timestamp,
}

impl DoorClients {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn of(&self, holder: &str) -> Option<&ClientsOfDoor> {
        self.0.get(holder)
    }

    pub(super) fn apply(&mut self, at: Timestamp, entry: &Entry) {
        if let Entry::DoorCalled { door, caller, guest, .. } = entry {
            let clients = self.0.entry(door.clone()).or_default();
            clients.opened_by = Some(*caller);
            // Other doors see the use themselves, as requests.
            let at_own_address = guest.filter(|_| caller.port.is_some());
            clients.unproven_wake = at_own_address.map(|guest| (caller.client, guest));
        }
        if let Entry::DoorReconnecting { door, clients } = entry {
            self.0.entry(door.clone()).or_default().reconnecting.clone_from(clients);
        }
        if let Entry::DoorQuiet { door, .. } = entry
            && let Some(clients) = self.0.get_mut(door)
        {
            clients.opened_by = None;
        }
        if let Entry::GuestInUse { guest, .. }
        | Entry::UseChanged { guest: Some(guest), quiet_since: None, .. } = entry
        {
            self.0.values_mut().for_each(|clients| _ = clients.end_wake(*guest));
        }
        if let Entry::GuestStopped { guest, .. } = entry {
            self.0.values_mut().for_each(|clients| clients.count_in_vain(*guest, at));
        }
    }
}

impl ClientsOfDoor {
    /// Forgets the client that woke `guest`; returns it with its wakes in vain before this one.
    fn end_wake(&mut self, guest: Vmid) -> Option<(IpAddr, u32)> {
        let (client, _) = self.unproven_wake.take_if(|(_, woken)| *woken == guest)?;
        let earlier = self.in_vain.extract_if(.., |wakes| wakes.client == client);
        Some((client, earlier.map(|wakes| wakes.count).sum()))
    }

    fn count_in_vain(&mut self, guest: Vmid, last: Timestamp) {
        let Some((client, earlier)) = self.end_wake(guest) else { return };
        self.in_vain.push(WakesInVain { client, count: earlier.saturating_add(1), last });
        if self.in_vain.len() > COUNTED_CLIENTS {
            self.in_vain.remove(0);
        }
    }
}
