//! Wakes a host by `spot`'s own packets, and by PVE's packet sent by a relay.
//!
//! A relay is another host, for example on the target's switch when `spot` is not. It gets `POST
//! /nodes/{target}/wakeonlan` at *its own* address, because the queried PVE node sends the packet.
//! PVE takes the hardware address from the cluster's files, where the owner must have set it
//! (`pvenode config set --wakeonlan`), and sends one packet. A relay therefore only adds to
//! `spot`'s own packets. If it fails, the wake continues and the answer says so.

use std::collections::BTreeSet;

use spot_model::request::RequestResult;
use spot_model::{HostName, Mac, WolTarget};

use super::{JobContext, PveBackend};

impl PveBackend {
    /// Sends one round of packets to `host`.
    pub(super) async fn wake(&self, host: &HostName, targets: &[WolTarget]) -> RequestResult {
        let (mut packets, mut via, mut failures) =
            match self.context.waker.send_wake_packets(targets).await {
                Ok(sent) => (sent.count, sent.interfaces, Vec::new()),
                Err(why) => (0, Vec::new(), vec![why]),
            };

        let relays: BTreeSet<&HostName> =
            targets.iter().filter_map(|target| target.relay.as_ref()).collect();
        // With `wake_only`, packets may go only to the named addresses. A relay would send to the
        // real network, so none is asked.
        if !self.context.waker.has_wake_only() {
            for relay in relays {
                let macs: Vec<Mac> = targets.iter().map(|target| target.mac).collect();
                match self.context.wake_by_relay(relay, host, &macs).await {
                    Ok(()) => {
                        packets += 1;
                        via.push(format!("{relay} as relay"));
                    }
                    Err(why) => failures.push(format!("the relay {relay} sent none: {why}")),
                }
            }
        }

        match packets {
            0 => RequestResult::Undelivered { sentence: failures.join("; ") },
            1.. => RequestResult::Sent { packets, via, failures },
        }
    }
}

impl JobContext {
    /// Asks `relay` to send PVE's packet to `host`.
    async fn wake_by_relay(
        &self,
        relay: &HostName,
        host: &HostName,
        macs: &[Mac],
    ) -> Result<(), String> {
        if !self.endpoints().has_url(relay) {
            return Err("spot.yaml names no address for it; add its URL under `hosts`".into());
        }
        // Skip a relay that is off: its connection timeout would cost seconds of the turn.
        if self.cache.borrow().listed.is_some() && !self.cache.borrow().online.contains(relay) {
            return Err("it is not up".into());
        }

        let node = self.endpoints().plain_node(host)?.to_owned();
        let remedy = macs
            .first()
            .map(|mac| format!("pvenode config set --wakeonlan {mac}"))
            .unwrap_or_default();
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
