//! The clients of doors: which one woke a guest, and which ones keep reconnecting.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::Vmid;
use spot_model::door::Caller;

use super::entry::Entry;

/// Wakes after which the guest was not used are counted for this many clients of a door. The oldest
/// count is forgotten.
const COUNTED_CLIENTS: usize = 8;
/// A client counts as a mounted share for this long after it last reconnected.
const SHARE_KNOWN_FOR: Duration = Duration::from_hours(30 * 24);
/// The most clients that are remembered as mounted shares. Beyond that, the one that has been
/// silent for longest is forgotten.
const SHARES_AT_MOST: usize = 32;
/// Use of the guest normally shows that the client that woke it is no mounted share. But a guest
/// that is busy after every start seems to be used each time, so after this many wakes in a row by
/// reconnecting clients, use no longer clears the client.
const RECONNECT_WAKES_IN_A_ROW: u32 = 3;

/// The clients of each door, keyed by the name under which the door holds its lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct DoorClients(BTreeMap<String, ClientsOfDoor>);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ClientsOfDoor {
    /// The client that last woke a guest, and that guest, until the guest is used or stops unused.
    unproven_wake: Option<(IpAddr, Vmid)>,
    /// The request that opened the door, while it is in use.
    pub opened_by: Option<Caller>,
    /// The clients whose wakes were not followed by any use, the oldest first.
    pub in_vain: Vec<WakesInVain>,
    /// The clients that connected right after a shutdown, and have kept trying since.
    pub reconnecting: BTreeSet<IpAddr>,
    /// The clients that woke the guest by reconnecting and have not used it, each with the time at
    /// which it last reconnected.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    shares: BTreeMap<IpAddr, Timestamp>,
    /// The guest that only reconnecting clients have started lately, and how often in a row.
    #[serde(skip_serializing_if = "Option::is_none")]
    reconnect_wakes: Option<(Vmid, u32)>,
    /// The address at which the guest did not answer while it ran.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unanswered: Option<IpAddr>,
}

/// The wakes of one client, in a row, after which the guest was stopped without having been in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WakesInVain {
    pub client: IpAddr,
    pub count: u32,
    pub last: Timestamp,
}

/// A wake whose guest has since been used, or has stopped unused.
struct EndedWake {
    client: IpAddr,
    /// How many wakes of this client in a row were not followed by use, before this one.
    unused_before: u32,
}

impl DoorClients {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn of(&self, holder: &str) -> Option<&ClientsOfDoor> {
        self.0.get(holder)
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "no other entry concerns these clients")]
    pub(super) fn apply(&mut self, at: Timestamp, entry: &Entry) {
        match entry {
            Entry::DoorCalled { door, caller, guest, reconnects, .. } => {
                self.clients_mut(door).note_call(at, *caller, *guest, *reconnects);
            }
            Entry::DoorUnanswered { door, address } => self.clients_mut(door).unanswered = *address,
            Entry::DoorReconnecting { door, clients } => {
                self.clients_mut(door).set_reconnecting(clients, at);
            }
            Entry::DoorQuiet { door, .. } => {
                if let Some(clients) = self.0.get_mut(door) {
                    clients.opened_by = None;
                }
            }
            Entry::UseChanged { guest: Some(guest), quiet_since: None, .. } => {
                for clients in self.0.values_mut() {
                    clients.note_use(*guest);
                }
            }
            Entry::GuestRunning { guest, .. } => {
                for clients in self.0.values_mut().filter(|clients| clients.opened_by.is_none()) {
                    clients.reconnect_wakes.take_if(|(woken, _)| woken == guest);
                }
            }
            Entry::GuestStopped { guest, .. } => {
                for clients in self.0.values_mut() {
                    clients.count_unused_wake(*guest, at);
                }
            }
            _others => {}
        }
    }

    fn clients_mut(&mut self, door: &str) -> &mut ClientsOfDoor {
        self.0.entry(door.to_owned()).or_default()
    }
}

impl ClientsOfDoor {
    /// Whether a client is known to reconnect without using the guest, as a mounted share does.
    pub fn is_share(&self, client: IpAddr, now: Timestamp) -> bool {
        self.shares.get(&client).is_some_and(|last| {
            now < *last + SHARE_KNOWN_FOR || self.reconnecting.contains(&client)
        })
    }

    fn note_call(&mut self, at: Timestamp, caller: Caller, guest: Option<Vmid>, reconnects: bool) {
        self.opened_by = Some(caller);

        // Only a door at the guest's own address has to wait for a sign of use, because it no
        // longer gets the requests once the guest runs. Any other door sees the use itself, as
        // further requests.
        let is_at_own_address = caller.port.is_some();
        self.unproven_wake =
            if is_at_own_address { guest.map(|guest| (caller.client, guest)) } else { None };

        let earlier_wakes = self.reconnect_wakes.take().map_or(0, |(_, count)| count);
        if reconnects {
            self.reconnect_wakes = guest.map(|guest| (guest, earlier_wakes.saturating_add(1)));
            self.add_share(caller.client, at);
        }
    }

    fn add_share(&mut self, client: IpAddr, at: Timestamp) {
        self.shares.insert(client, at);
        if self.shares.len() > SHARES_AT_MOST
            && let Some((&oldest, _)) = self.shares.iter().min_by_key(|(_, last)| **last)
        {
            self.shares.remove(&oldest);
        }
    }

    fn set_reconnecting(&mut self, clients: &BTreeSet<IpAddr>, at: Timestamp) {
        let before = std::mem::replace(&mut self.reconnecting, clients.clone());
        self.shares.retain(|client, last| {
            let is_known = before.contains(client) || at < *last + SHARE_KNOWN_FOR;
            if before.contains(client) || clients.contains(client) {
                *last = at;
            }
            is_known
        });
    }

    fn note_use(&mut self, guest: Vmid) {
        let Some(EndedWake { client, .. }) = self.end_wake(guest) else { return };
        if self.reconnect_wakes.is_none_or(|(_, count)| count < RECONNECT_WAKES_IN_A_ROW) {
            self.shares.remove(&client);
        }
    }

    /// Forgets which client woke `guest`, and removes that client's count of unused wakes.
    fn end_wake(&mut self, guest: Vmid) -> Option<EndedWake> {
        let (client, _) = self.unproven_wake.take_if(|(_, woken)| *woken == guest)?;
        let earlier = self.in_vain.extract_if(.., |wakes| wakes.client == client);
        Some(EndedWake { client, unused_before: earlier.map(|wakes| wakes.count).sum() })
    }

    /// Counts it against the client that woke `guest` that the guest has stopped without any use.
    fn count_unused_wake(&mut self, guest: Vmid, last: Timestamp) {
        let Some(EndedWake { client, unused_before }) = self.end_wake(guest) else { return };
        self.in_vain.push(WakesInVain { client, count: unused_before.saturating_add(1), last });
        if self.in_vain.len() > COUNTED_CLIENTS {
            self.in_vain.remove(0);
        }
    }
}

#[cfg(test)]
mod tests {
    use spot_model::door::{Port, Protocol};

    use super::*;

    const CLIENT: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(192, 0, 2, 7));

    fn day(number: u64) -> Timestamp {
        Timestamp::UNIX_EPOCH + Duration::from_hours(24 * number)
    }

    /// One event a day: `W` is a wake by reconnecting, `w` another wake, and `u` a use. The client
    /// reconnects from `(` until `)`.
    fn is_share_after(events: &str, days_later: u64) -> bool {
        let mut clients = DoorClients::default();
        let port = Some(Port { protocol: Protocol::Tcp, number: 445 });
        let caller = Caller { client: CLIENT, port };
        let guest = Some(Vmid(200));

        for (event, number) in events.chars().zip(1..) {
            let door = "files".to_owned();
            let host = "host3".into();
            let entry = match event {
                '(' => Entry::DoorReconnecting { door, clients: [CLIENT].into() },
                ')' => Entry::DoorReconnecting { door, clients: [].into() },
                'u' => Entry::UseChanged { host, guest, quiet_since: None },
                wake => Entry::DoorCalled { door, caller, host, guest, reconnects: wake == 'W' },
            };
            clients.apply(day(number), &entry);
        }

        clients.of("files").unwrap().is_share(CLIENT, day(events.len() as u64 + days_later))
    }

    #[test]
    fn a_client_is_a_share_from_its_wake_in_vain_until_it_uses_the_guest_or_stays_away() {
        for (events, days_later, expected) in [
            ("()w", 0, false),
            ("W", 29, true),
            ("W", 30, false),
            ("W()()", 29, true),
            ("W(", 90, true),
            ("Wu", 0, false),
            ("Wwu", 0, false),
            ("WuWu", 0, false),
            ("WuWuWu", 0, true),
        ] {
            assert_eq!(is_share_after(events, days_later), expected, "{events} {days_later}");
        }
    }
}
