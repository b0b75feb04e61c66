//! Wakes a host by all its ways: `spot`'s own packets, and PVE's packet sent by a relay.
//!
//! A relay is another host, for example on the target's switch when `spot` is not. It gets `POST
//! /nodes/{target}/wakeonlan` at *its own* address, because the queried PVE node sends the packet.
//! PVE takes the hardware address from the cluster's files, where the owner must have set it
//! (`pvenode config set --wakeonlan`), and sends one packet. A relay therefore only adds to
//! `spot`'s own packets. If it fails, the wake continues and the answer says so.

use std::collections::BTreeSet;

use spot_backend::{Clock, Transport, Waker};
use spot_model::request::RequestResult;
use spot_model::{HostName, Mac, WolTarget};

use super::{JobContext, PveBackend};

impl<T: Transport, W: Waker, C: Clock> PveBackend<T, W, C> {
    /// Sends one round of packets to `host`.
    pub(super) async fn wake(&self, host: &HostName, ways: &[WolTarget]) -> RequestResult {
        let (mut packets, mut by, mut but) = match self.waker.send_wake_packets(ways).await {
            Ok((packets, by)) => (packets, by, Vec::new()),
            Err(why) => (0, Vec::new(), vec![why]),
        };
        let relays: BTreeSet<&HostName> =
            ways.iter().filter_map(|way| way.relay.as_ref()).collect();
        // `spot`'s confined packets go only to named addresses; PVE's would reach the real network.
        for relay in relays.into_iter().filter(|_| !self.waker.confined()) {
            let macs: Vec<Mac> = ways.iter().map(|way| way.mac).collect();
            match self.core.relayed(relay, host, &macs).await {
                Ok(()) => {
                    packets += 1;
                    by.push(format!("{relay} as relay"));
                }
                Err(why) => but.push(format!("the relay {relay} sent none: {why}")),
            }
        }
        match packets {
            0 => RequestResult::Undelivered { sentence: but.join("; ") },
            1.. => RequestResult::Sent { packets, by, but },
        }
    }
}

impl<T: Transport, C: Clock> JobContext<T, C> {
    /// Asks `relay` to send PVE's packet to `host`.
    async fn relayed(&self, relay: &HostName, host: &HostName, macs: &[Mac]) -> Result<(), String> {
        if !self.endpoints().addressed(relay) {
            return Err("spot.yaml names no address for it; add its URL under `hosts`".into());
        }
        // Skip a relay that is off: its connection timeout would cost seconds of the turn.
        if self.board.borrow().listed.is_some() && !self.board.borrow().online.contains(relay) {
            return Err("it is not up".into());
        }
        let node = self.endpoints().plain_node(host)?.to_owned();
        let mend = |mac: &Mac| format!("pvenode config set --wakeonlan {mac}");
        let remedy = macs.first().map(mend).unwrap_or_default();
        let sent_to =
            self.client.wake_by_relay(relay, &node).await.map_err(|why| match why.to_string() {
                text if text.contains("No wake on LAN MAC") => {
                    format!("{text} (on {host}, while it is up: `{remedy}`)")
                }
                text => text,
            })?;
        match sent_to.parse::<Mac>() {
            Ok(mac) if macs.contains(&mac) => Ok(()),
            Ok(_) | Err(_) => Err(format!(
                "PVE knows {host} by the address `{sent_to}`, which its policy does not name (on \
                 {host}: `{remedy}`)"
            )),
        }
    }
}
