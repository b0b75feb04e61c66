//! A door: a guest or a host that is on while requests or connections for it arrive.

mod ignore;
mod own_address;
pub mod reading;

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

pub use ignore::{AddressRange, Ignored};
use jiff::Timestamp;
pub use own_address::{
    ArpProxyOrder, ArpProxyReport, Caller, Duty, Gateway, OwnAddress, Port, PortRange, Protocol,
    Sleeper,
};

use super::{HostName, Vmid};

/// The guest or host that a door starts; no other is affected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DoorTarget {
    Guest(Vmid),
    /// A guest by its name in PVE. In an observation it means that no single guest has that name.
    GuestNamed(String),
    Host(HostName),
}

/// Where a door listens itself, and where it passes connections on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DoorForward {
    pub listen: SocketAddr,
    /// `HOST:PORT`
    pub to: String,
}

/// What must respond before a door counts as open.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DoorCheck {
    Url(String),
    /// `HOST:PORT`
    Port(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Door {
    pub behind: DoorTarget,
    /// The door closes after this time without a request.
    pub idle: Duration,
    /// The time of the last request.
    pub asked: Option<Timestamp>,
    /// The sender of the first request since the door was last idle, if that is known.
    pub first_caller: Option<Caller>,
    pub ignored: Ignored,
    /// Set if it listens at the address of its guest or machine while that is off.
    pub own_address: Option<OwnAddress>,
}

impl Door {
    /// The `idle` of a door for which `spot.yaml` names none.
    pub const USUAL_IDLE: Duration = Duration::from_mins(20);

    pub fn new(behind: DoorTarget, idle: Duration) -> Door {
        let ignored = Ignored::default();
        Door { behind, idle, asked: None, first_caller: None, ignored, own_address: None }
    }

    /// A request of `client`: at the first port of the guest's own address, if the door has one.
    pub fn caller(&self, client: IpAddr) -> Caller {
        let ports = self.own_address.as_ref().and_then(|address| address.ports.first());
        Caller { client, port: ports.map(PortRange::first_port) }
    }

    /// The guest behind it, if it is one.
    pub fn guest(&self) -> Option<Vmid> {
        match self.behind {
            DoorTarget::Guest(guest) => Some(guest),
            DoorTarget::GuestNamed(_) | DoorTarget::Host(_) => None,
        }
    }

    /// Until when the door counts as in use.
    pub fn in_use_until(&self) -> Option<Timestamp> {
        self.asked.map(|asked| asked + self.idle)
    }

    /// The name of the door whose lease has this holder.
    pub fn name(holder: &str) -> &str {
        holder.strip_prefix("door ").unwrap_or(holder)
    }

    /// The holder of this door's leases. No user name has this form.
    pub fn holder(name: &str) -> String {
        format!("door {name}")
    }
}
