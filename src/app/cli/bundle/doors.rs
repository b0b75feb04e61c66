//! The doors of a bundle: what each one starts and for how long, without tokens and addresses.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::door::{OwnAddress, PortRange};
use spot_model::{Door, DoorTarget, HostName, Vmid};
use spot_story::copy::NameKind;

use super::shapes::Anonymiser;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct BundleDoor {
    name: String,
    behind: BundleTarget,
    idle_seconds: u32,
    /// The last request.
    pub asked: Option<Timestamp>,
    /// `None` unless the door listens at the address of its guest or machine.
    ports: Option<Vec<String>>,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum BundleTarget {
    Guest(Vmid),
    GuestNamed(String),
    Host(HostName),
}

impl BundleDoor {
    pub(super) fn new(name: &str, door: &Door, anonymiser: &mut Anonymiser) -> BundleDoor {
        let behind = match &door.behind {
            DoorTarget::Guest(guest) => BundleTarget::Guest(*guest),
            DoorTarget::GuestNamed(guest) => {
                BundleTarget::GuestNamed(anonymiser.alias(NameKind::Guest, guest))
            }
            DoorTarget::Host(host) => BundleTarget::Host(anonymiser.host_alias(host)),
        };
        let ports = |address: &OwnAddress| address.ports.iter().map(ToString::to_string).collect();
        BundleDoor {
            name: anonymiser.alias(NameKind::Door, name),
            behind,
            idle_seconds: u32::try_from(door.idle.as_secs()).unwrap_or(u32::MAX),
            asked: door.asked,
            ports: door.own_address.as_ref().map(ports),
        }
    }

    /// The door of a replay. Its address is `198.51.100.number`, in a range reserved for
    /// documentation.
    fn replayed(&self, number: u8) -> Door {
        let behind = match &self.behind {
            BundleTarget::Guest(guest) => DoorTarget::Guest(*guest),
            BundleTarget::GuestNamed(guest) => DoorTarget::GuestNamed(guest.clone()),
            BundleTarget::Host(host) => DoorTarget::Host(host.clone()),
        };
        let own_address = self.ports.as_ref().map(|ports| OwnAddress {
            address: Some([198, 51, 100, number].into()),
            ports: ports.iter().filter_map(|ports| PortRange::parse(ports)).collect(),
            ..OwnAddress::default()
        });
        let idle = Duration::from_secs(self.idle_seconds.into());
        Door { asked: self.asked, own_address, ..Door::new(behind, idle) }
    }
}

/// The doors of a replay, by their names.
pub(super) fn replayed(doors: &[BundleDoor]) -> BTreeMap<String, Door> {
    doors
        .iter()
        .zip((1..u8::MAX).cycle())
        .map(|(door, number)| (door.name.clone(), door.replayed(number)))
        .collect()
}
