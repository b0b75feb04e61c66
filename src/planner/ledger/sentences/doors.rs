//! Sentences about doors and their clients.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::time::Duration;

use spot_messages::{about, list};
use spot_model::HostName;
use spot_model::door::Caller;

use super::prefixed;

pub(super) fn called(door: &str, caller: Caller) -> String {
    let Caller { client, port } = caller;
    match port {
        Some(port) => format!("{client} connected to port {port} at the address of {door}"),
        None => format!("{client} sent a request to {door}"),
    }
}

pub(super) fn unanswered(door: &str, address: Option<IpAddr>) -> String {
    match address {
        Some(address) => {
            format!("the guest or machine of {door} is on, but does not answer at {address}")
        }
        None => format!("the guest or machine of {door} answers at its address again"),
    }
}

pub(super) fn reconnecting(door: &str, clients: &BTreeSet<IpAddr>) -> String {
    if clients.is_empty() {
        return format!(
            "{door} no longer ignores the clients that connected right after a shutdown"
        );
    }

    let clients = list(clients);
    format!(
        "{door} ignores {clients} for now, because requests right after a shutdown \
         may be automatic"
    )
}

pub(super) fn quiet(
    door: &str,
    seconds: Option<u64>,
    host: Option<&HostName>,
    battery: bool,
) -> String {
    if battery {
        let host = prefixed("", host);
        return format!("{door} no longer keeps {host} on: the UPS is on battery");
    }
    let Some(seconds) = seconds else {
        return format!("{door} is no longer in spot.yaml, or leads elsewhere now");
    };

    let idle = about(Duration::from_secs(seconds));
    match host {
        Some(host) => {
            format!("{door} has not been used for {idle}; {host} no longer stays on for it")
        }
        None => format!("{door} has not been used for {idle}; its host may sleep"),
    }
}
