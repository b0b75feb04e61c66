//! A door: a guest or a host that is on while requests or connections for it arrive.

use std::net::SocketAddr;
use std::time::Duration;

use jiff::Timestamp;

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
}

impl Door {
    pub fn new(behind: DoorTarget, idle: Duration) -> Door {
        Door { behind, idle, asked: None }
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
