//! What `spot` can ask of the cluster: a [`Request`], the [`Move`] it serves, and the answer.
//!
//! A request is plain data and contains everything its sender needs (a wake includes its
//! addresses), so that the sender never reads a policy.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{GuestKind, HostName, PACKET, TaskKind, Vmid, WolTarget};

/// A state that the plan wants to reach. It may take several requests to get there.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Move {
    /// The host is on and ready.
    Wake(HostName),
    /// No guest runs on the host.
    #[serde(rename = "empty")]
    Drain(HostName),
    /// The host is off after an orderly shutdown.
    #[serde(rename = "rest")]
    PowerOff(HostName),
    /// The guest runs on the host.
    Place(Vmid, HostName),
    /// The guest is shut down there, because a policy wants it down.
    Stop(Vmid, HostName),
}

impl Move {
    /// The host concerned.
    pub fn host(&self) -> &HostName {
        match self {
            Move::Wake(host)
            | Move::Drain(host)
            | Move::PowerOff(host)
            | Move::Place(_, host)
            | Move::Stop(_, host) => host,
        }
    }

    /// The guest concerned, if it is about one.
    pub fn guest(&self) -> Option<Vmid> {
        match self {
            Move::Place(guest, _) | Move::Stop(guest, _) => Some(*guest),
            Move::Wake(_) | Move::Drain(_) | Move::PowerOff(_) => None,
        }
    }
}

impl fmt::Display for Move {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Move::Wake(host) => write!(f, "wake {host}"),
            Move::Drain(host) => write!(f, "empty {host}"),
            Move::PowerOff(host) => write!(f, "rest {host}"),
            Move::Place(guest, host) => write!(f, "place guest {guest} on {host}"),
            Move::Stop(guest, host) => write!(f, "stop guest {guest} on {host}"),
        }
    }
}

/// How a guest migrates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Migration {
    /// A running VM, without interruption.
    Live,
    /// A running container: stop, move, start.
    Restart,
    /// A stopped guest.
    Offline,
}

/// One step of a wake whose policy names its ways (`wake: { by: … }`).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct WakeStep {
    /// `packet`, or the name of a way in `spot.yaml`.
    pub way: String,
    /// Switches a plug off, so that its machine starts when it is switched on again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub cut: bool,
    /// The fingerprint of all wake settings of the host.
    #[serde(rename = "print")]
    pub fingerprint: String,
}

impl WakeStep {
    /// Whether a BMC, a plug or a URL is asked, and no packet is sent.
    pub fn uses_power_device(&self) -> bool {
        self.way != PACKET
    }
}

/// One request to the cluster.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(tag = "ask", rename_all = "snake_case")]
pub enum Request {
    /// Magic packets, sent once to every target; or the step that `step` names.
    Wake {
        host: HostName,
        #[serde(rename = "ways")]
        targets: Vec<WolTarget>,
        #[serde(rename = "by", default, skip_serializing_if = "Option::is_none")]
        step: Option<WakeStep>,
    },
    Migrate {
        guest: Vmid,
        kind: GuestKind,
        from: HostName,
        to: HostName,
        how: Migration,
        /// Copies local disks along (live migration only).
        local_disks: bool,
        /// The maximum bytes per second; `None` for no limit.
        #[serde(default)]
        bandwidth: Option<u64>,
        /// How long PVE waits for a container to stop if it migrates by a restart. PVE then gives
        /// up, and the container keeps running.
        #[serde(default)]
        timeout_seconds: Option<u32>,
    },
    /// Suspends the guest to disk.
    Hibernate {
        guest: Vmid,
        host: HostName,
    },
    /// Asks the guest to shut down; never forced.
    ShutDownGuest {
        guest: Vmid,
        kind: GuestKind,
        host: HostName,
        /// How long PVE waits before it gives up; the guest then keeps running.
        timeout_seconds: u32,
    },
    StartGuest {
        guest: Vmid,
        kind: GuestKind,
        host: HostName,
    },
    /// Wakes a VM that has suspended itself.
    ResumeGuest {
        guest: Vmid,
        host: HostName,
    },
    PowerOff {
        host: HostName,
    },
}

impl Request {
    /// Gives the plug `way` of `host` its power back. It belongs to no wake that was planned, so
    /// it has no fingerprint.
    pub fn restore_power(host: &HostName, way: &str) -> Request {
        let step = WakeStep { way: way.to_owned(), cut: false, fingerprint: String::new() };
        Request::Wake { host: host.clone(), targets: Vec::new(), step: Some(step) }
    }

    /// Whether it gives a plug its power back, which needs no intent and no clearance.
    pub fn restores_power(&self) -> bool {
        matches!(self, Request::Wake { step: Some(step), .. }
            if !step.cut && step.fingerprint.is_empty())
    }

    pub fn guest(&self) -> Option<Vmid> {
        match self {
            Request::Wake { .. } | Request::PowerOff { .. } => None,
            Request::Migrate { guest, .. }
            | Request::Hibernate { guest, .. }
            | Request::ShutDownGuest { guest, .. }
            | Request::ResumeGuest { guest, .. }
            | Request::StartGuest { guest, .. } => Some(*guest),
        }
    }

    /// Whether it stops a guest.
    pub fn stops_guest(&self) -> bool {
        matches!(self, Request::Hibernate { .. } | Request::ShutDownGuest { .. })
    }

    /// The guest that it brings to a host, by a migration or a start, and that host.
    pub fn guest_and_destination(&self) -> Option<(Vmid, &HostName)> {
        match self {
            Request::Migrate { guest, to: host, .. } | Request::StartGuest { guest, host, .. } => {
                Some((*guest, host))
            }
            _ => None,
        }
    }

    /// The kind of task that PVE begins for it.
    pub fn task(&self) -> Option<TaskKind> {
        match self {
            Request::Migrate { .. } => Some(TaskKind::Migrate),
            Request::Hibernate { .. } => Some(TaskKind::Hibernate),
            Request::ShutDownGuest { .. } => Some(TaskKind::Stop),
            Request::StartGuest { .. } | Request::ResumeGuest { .. } => Some(TaskKind::Start),
            Request::Wake { .. } | Request::PowerOff { .. } => None,
        }
    }

    pub fn migrates(&self) -> bool {
        matches!(self, Request::Migrate { .. })
    }

    /// Every host concerned.
    pub fn hosts(&self) -> Vec<&HostName> {
        match self {
            Request::Migrate { from, to, .. } => vec![from, to],
            Request::Wake { host, .. }
            | Request::Hibernate { host, .. }
            | Request::ShutDownGuest { host, .. }
            | Request::StartGuest { host, .. }
            | Request::ResumeGuest { host, .. }
            | Request::PowerOff { host } => vec![host],
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Wake { host, step: Some(WakeStep { way, cut: true, .. }), .. } => {
                write!(f, "switch socket {way} of {host} off for a moment")
            }
            Request::Wake { host, step: Some(step), .. } if step.uses_power_device() => {
                write!(f, "switch {host} on by {}", step.way)
            }
            Request::Wake { host, .. } => write!(f, "send a wake-up packet to {host}"),
            Request::Migrate { guest, kind, from, to, how, .. } => match how {
                Migration::Live => write!(f, "migrate {kind} {guest} live from {from} to {to}"),
                Migration::Restart => {
                    write!(f, "migrate {kind} {guest} by a restart from {from} to {to}")
                }
                Migration::Offline => {
                    write!(f, "migrate stopped {kind} {guest} from {from} to {to}")
                }
            },
            Request::Hibernate { guest, host } => write!(f, "hibernate vm {guest} on {host}"),
            Request::ShutDownGuest { guest, kind, host, .. } => {
                write!(f, "shut down {kind} {guest} on {host}")
            }
            Request::StartGuest { guest, kind, host } => {
                write!(f, "start {kind} {guest} on {host}")
            }
            Request::ResumeGuest { guest, host } => write!(f, "resume vm {guest} on {host}"),
            Request::PowerOff { host } => write!(f, "power off {host}"),
        }
    }
}

/// The immediate answer. Whether the request *worked* is observed later, never read from here.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "said", rename_all = "snake_case")]
pub enum RequestResult {
    /// Accepted, with PVE's task if there is one.
    Accepted { task: Option<String> },
    /// The packets were handed to the kernel; nothing more is known. `failures` names what
    /// failed, one clause each. Without packets, the BMC or plug in `via` accepted it.
    Sent {
        packets: u32,
        #[serde(rename = "by")]
        via: Vec<String>,
        #[serde(rename = "but", default, skip_serializing_if = "Vec::is_empty")]
        failures: Vec<String>,
    },
    /// Refused, with PVE's own words; nothing was done.
    Refused { sentence: String },
    /// Never delivered (connection refused, name unknown); nothing was done.
    Undelivered { sentence: String },
    /// Timed out or interrupted: it may have been carried out. It is looked up, never simply
    /// repeated.
    Ambiguous { sentence: String },
}

impl fmt::Display for RequestResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RequestResult::Accepted { .. } => f.write_str("accepted"),
            RequestResult::Sent { packets: 0, via, .. } => {
                write!(f, "accepted by {}", via.join(", "))
            }
            RequestResult::Sent { packets, via, failures } => {
                let s = if *packets == 1 { "" } else { "s" };
                write!(f, "{packets} packet{s} sent by {}", via.join(", "))?;
                if failures.is_empty() {
                    Ok(())
                } else {
                    write!(f, "; but {}", failures.join("; "))
                }
            }
            RequestResult::Refused { sentence } => write!(f, "refused: {sentence}"),
            RequestResult::Undelivered { sentence } => write!(f, "not delivered: {sentence}"),
            RequestResult::Ambiguous { sentence } => {
                write!(f, "no clear response ({sentence}); what became of it will be looked up")
            }
        }
    }
}
