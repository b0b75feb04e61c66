//! Types for hosts: name, tier, hardware address, and observed state.

use std::fmt;
use std::net::Ipv4Addr;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::CpuModel;

/// The owner's name for a host. PVE's *node* name is the same unless a policy says otherwise.
// Copies share the text, because a plan for a thousand guests copies it a hundred thousand times.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, JsonSchema)]
pub struct HostName(Arc<str>);

impl HostName {
    pub fn new(name: impl Into<String>) -> HostName {
        HostName(name.into().into())
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for HostName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.0)
    }
}

impl From<&str> for HostName {
    fn from(name: &str) -> HostName {
        HostName(name.into())
    }
}

impl Serialize for HostName {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for HostName {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<HostName, D::Error> {
        String::deserialize(from).map(HostName::new)
    }
}

/// How expensive a host is to run.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "lowercase")]
pub enum Tier {
    /// Always on; never powered off by `spot`.
    Low,
    Medium,
    High,
}

impl fmt::Display for Tier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Tier::Low => "low",
            Tier::Medium => "medium",
            Tier::High => "high",
        })
    }
}

/// A unicast hardware address.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Mac(pub [u8; 6]);

impl FromStr for Mac {
    type Err = String;

    /// Accepts twelve hexadecimal digits in the notations of labels, systems and switches:
    /// `a8:a1:59:00:00:03`, `A8-A1-59-00-00-03`, `a8a1.5900.0003`, `a8a159000003`. Group addresses
    /// and all zeroes are rejected, because no network card has one.
    fn from_str(text: &str) -> Result<Mac, String> {
        let parts: Vec<&str> = text.trim().split([':', '-', '.', ' ']).collect();
        let digits: String = match parts.len() {
            6 if is_padded_consistently(&parts) => {
                parts.iter().map(|part| format!("{part:0>2}")).collect()
            }
            1..=3 if parts.iter().all(|part| part.len() == parts[0].len()) => parts.concat(),
            _ => String::new(),
        };
        let mut bytes = [0u8; 6];
        if hex::decode_to_slice(digits, &mut bytes).is_err() {
            return Err(format!(
                "`{text}` is not a MAC address: six pairs of hexadecimal digits such as a8:a1:59:00:00:03"
            ));
        }

        if bytes == [0; 6] {
            return Err(format!("`{text}` is all zeroes, which no network card has"));
        }
        if bytes[0] & 1 == 1 {
            return Err(format!(
                "`{text}` is a group (multicast) address, which no network card has"
            ));
        }

        Ok(Mac(bytes))
    }
}

/// Whether the parts of a MAC address have all their leading zeroes, or none. Some systems omit
/// them all; if only some are missing, a digit was probably lost.
fn is_padded_consistently(parts: &[&str]) -> bool {
    if parts.iter().all(|part| part.len() == 2) {
        return true;
    }
    let is_padded = |part: &str| part.len() == 2 && part.starts_with('0');
    parts.iter().all(|part| !part.is_empty() && !is_padded(part))
}

impl TryFrom<String> for Mac {
    type Error = String;
    fn try_from(text: String) -> Result<Mac, String> {
        text.parse()
    }
}

impl From<Mac> for String {
    fn from(mac: Mac) -> String {
        mac.to_string()
    }
}

impl fmt::Display for Mac {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [a, b, c, d, e, g] = self.0;
        write!(f, "{a:02x}:{b:02x}:{c:02x}:{d:02x}:{e:02x}:{g:02x}")
    }
}

impl fmt::Debug for Mac {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// One way to send a magic packet to a host.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct WolTarget {
    pub mac: Mac,
    /// Directed broadcast address; by default that of each local interface.
    pub broadcast: Option<Ipv4Addr>,
    /// Send through this interface only.
    pub interface: Option<String>,
    /// Name of the credential with the SecureOn password; never the password itself.
    #[serde(rename = "password")]
    pub password_credential: Option<String>,
    /// A host that is asked to send PVE's own packet as well.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub relay: Option<HostName>,
}

impl WolTarget {
    /// Identifies all ways of a host. A test wake remains valid while this value stays the same.
    pub fn fingerprint(targets: &[WolTarget]) -> String {
        let mut fingerprint = String::new();
        for WolTarget { mac, broadcast, interface, password_credential, relay } in targets {
            let broadcast = broadcast.map(|address| address.to_string()).unwrap_or_default();
            let interface = interface.as_deref().unwrap_or_default();
            let password = password_credential.as_deref().unwrap_or_default();
            fingerprint += &format!("{mac}/{broadcast}/{interface}/{password}");
            // Keeps the value for ways without a relay, so that older test wakes stay valid.
            if let Some(relay) = relay {
                fingerprint += &format!("/{relay}");
            }
            fingerprint.push(';');
        }
        fingerprint
    }
}

/// Bytes of main memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Memory {
    pub total_bytes: u64,
    pub used_bytes: u64,
}

/// CPU cores and their load (up to 10 s old). The load is in whole thousandths of a core, because
/// integers compare and store without rounding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cpu {
    /// A container that is limited to a fraction of a core counts as having the whole core, of
    /// which it uses the same share.
    pub cores: u32,
    pub used_millicores: u64,
}

/// A host's entry in `/cluster/resources`: its last broadcast, up to 5 minutes old.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportedStatus {
    Online,
    Offline,
    /// A member without a broadcast yet, which is normal for 10 to 20 s after it joined.
    Unknown,
}

/// One host in the basic poll.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObservedHost {
    /// PVE's node name.
    pub node: String,
    /// Whether it is a member in the queried host's view; `None` if that view is a gap, or if PVE
    /// does not list the host at all.
    pub member: Option<bool>,
    /// Whether PVE lists it (in corosync.conf).
    pub listed: bool,
    /// `spot.yaml` names an address for it.
    pub has_url: bool,
    /// Its IP address, as the cluster knows it.
    pub address: Option<String>,
    pub reported: ReportedStatus,
    /// Seconds since its boot, from its last broadcast (up to 10 s late).
    pub uptime_seconds: Option<u64>,
    pub memory: Option<Memory>,
    pub cpu: Option<Cpu>,
}

impl ObservedHost {
    /// A host with an address, of which PVE reports no uptime or load.
    pub fn plain(node: &str, member: Option<bool>) -> ObservedHost {
        ObservedHost {
            node: node.into(),
            member,
            listed: true,
            has_url: true,
            address: None,
            reported: ReportedStatus::Online,
            uptime_seconds: None,
            memory: None,
            cpu: None,
        }
    }

    /// When it booted, as PVE last reported it.
    pub fn up_since(&self, now: Timestamp) -> Option<Timestamp> {
        now.checked_sub(Duration::from_secs(self.uptime_seconds?)).ok()
    }
}

/// How far a host has booted, as reported by the host itself.
///
/// PVE lists a host as a member 7 to 14 s before its API answers (recorded), so membership alone
/// does not mean that it is ready.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Readiness {
    /// Its API answers.
    pub api: bool,
    /// The host itself sees a quorate cluster.
    pub quorate: bool,
    /// From its own `/nodes/{n}/status`: exact, and small after a reboot.
    pub uptime_seconds: u64,
    /// Enabled storages that are not active on it.
    pub storages_missing: Vec<String>,
    /// Whether PVE has finished starting `onboot` guests; `None` if unknown.
    pub startall_done: Option<bool>,
    /// From the same reply as the uptime; `None` if it is missing there.
    pub processor: Option<CpuModel>,
    /// From the same reply, and thus available seconds before the host's first broadcast.
    pub memory: Option<Memory>,
}

impl Readiness {
    /// Ready to take guests: the API answers, the host is quorate, its storages are active.
    pub fn ready(&self) -> bool {
        self.api && self.quorate && self.storages_missing.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mac_has_six_bytes_and_is_unicast() {
        assert_eq!("A8:a1:59:00:00:03".parse::<Mac>().unwrap().to_string(), "a8:a1:59:00:00:03");
        for other in [
            "a8-a1-59-00-00-03",
            "a8a159000003",
            "a8a1.5900.0003",
            "A8A159-000003",
            "a8 a1 59 00 00 03",
            "a8:a1:59:0:0:3",
        ] {
            assert_eq!(other.parse(), Ok(Mac([0xa8, 0xa1, 0x59, 0, 0, 3])), "{other}");
        }

        for bad in [
            "",
            "a8:a1:59:00:00",
            "01:00:5e:00:00:01",
            "00:00:00:00:00:00",
            "a8a15900000",
            "a8:a1:59:00:00:",
            "a8a1-59-000003",
            "a8:a1:59:00:00:0g",
            "a8:a1:59:00:00:+3",
        ] {
            assert!(bad.parse::<Mac>().is_err(), "{bad}");
        }
    }
}
