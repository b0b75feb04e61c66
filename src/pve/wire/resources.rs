//! `GET /cluster/resources`: hosts, guests and storages in one reply, the main part of the basic
//! poll.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::Deserialize;
use serde::de::{self, Deserializer, SeqAccess, Visitor};
use spot_model::{CowArc, Cpu, RunState, StorageContent, USUAL_ARCHITECTURE};

use super::{Scalar, amount, data, flag, number, text, vmid};

/// `GET /cluster/resources`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Resources {
    pub nodes: Vec<NodeResource>,
    pub guests: Vec<GuestResource>,
    pub storages: Vec<StorageResource>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeResource {
    pub node: String,
    /// `online`, `offline`, `unknown`.
    pub status: String,
    pub uptime_seconds: Option<u64>,
    pub memory_total_bytes: Option<u64>,
    pub memory_used_bytes: Option<u64>,
    pub cpu: Option<Cpu>,
    /// The HA manager's maintenance mode.
    pub maintenance: bool,
    /// `None` until the host has broadcast it.
    pub architecture: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuestResource {
    pub vmid: u32,
    pub container: bool,
    pub node: String,
    pub name: Option<String>,
    pub status: RunState,
    pub template: bool,
    pub tags: CowArc<BTreeSet<String>>,
    pub pool: Option<String>,
    pub lock: Option<String>,
    pub memory_bytes: Option<u64>,
    pub used_bytes: Option<u64>,
    pub cpu: Option<Cpu>,
    pub ha: Option<String>,
    pub uptime_seconds: Option<u64>,
    /// What its network cards and disks have carried since it started.
    pub carried_bytes: Option<u64>,
    /// The part of that which it has sent over the network.
    pub sent_bytes: u64,
    /// The part which it has received.
    pub received_bytes: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StorageResource {
    pub node: String,
    pub storage: String,
    pub kind: Option<String>,
    pub shared: bool,
    pub content: StorageContent,
    pub available: bool,
    pub free_bytes: Option<u64>,
}

pub fn resources(body: &[u8]) -> Result<Resources, String> {
    data(body)
}

impl<'de> Deserialize<'de> for Resources {
    /// Takes one entry after the other, because there may be thousands.
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Resources, D::Error> {
        struct Entries;

        impl<'de> Visitor<'de> for Entries {
            type Value = Resources;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a sequence")
            }

            fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<Resources, A::Error> {
                let mut seen = Resources::default();
                let mut tags = BTreeMap::new();
                while let Some(entry) = seq.next_element()? {
                    seen.add(entry, &mut tags).map_err(de::Error::custom)?;
                }
                Ok(seen)
            }
        }

        deserializer.deserialize_seq(Entries)
    }
}

#[derive(Deserialize)]
struct ResourceEntry<'a> {
    #[serde(borrow, default, rename = "type", deserialize_with = "text")]
    kind: Option<Cow<'a, str>>,
    #[serde(borrow, default, deserialize_with = "text")]
    id: Option<Cow<'a, str>>,
    #[serde(borrow, default, deserialize_with = "text")]
    node: Option<Cow<'a, str>>,
    #[serde(borrow, default, deserialize_with = "text")]
    status: Option<Cow<'a, str>>,
    #[serde(default, deserialize_with = "super::uptime")]
    uptime: Option<u64>,
    #[serde(default, deserialize_with = "amount")]
    mem: Option<u64>,
    #[serde(default, deserialize_with = "amount")]
    maxmem: Option<u64>,
    #[serde(default, deserialize_with = "amount")]
    memhost: Option<u64>,
    #[serde(default)]
    cpu: Scalar,
    #[serde(default)]
    maxcpu: Scalar,
    #[serde(default, rename = "host-arch", deserialize_with = "text")]
    host_arch: Option<String>,
    #[serde(default, rename = "cgroup-mode", deserialize_with = "number")]
    cgroup_mode: Option<u64>,
    #[serde(default, deserialize_with = "amount")]
    disk: Option<u64>,
    #[serde(default, deserialize_with = "amount")]
    maxdisk: Option<u64>,
    #[serde(default, deserialize_with = "amount")]
    netin: Option<u64>,
    #[serde(default, deserialize_with = "amount")]
    netout: Option<u64>,
    #[serde(default, deserialize_with = "amount")]
    diskread: Option<u64>,
    #[serde(default, deserialize_with = "amount")]
    diskwrite: Option<u64>,
    #[serde(default, deserialize_with = "number")]
    vmid: Option<u64>,
    #[serde(default, deserialize_with = "text")]
    name: Option<String>,
    #[serde(default, deserialize_with = "flag")]
    template: Option<bool>,
    #[serde(borrow, default, deserialize_with = "text")]
    tags: Option<Cow<'a, str>>,
    #[serde(borrow, default, deserialize_with = "text")]
    pool: Option<Cow<'a, str>>,
    #[serde(borrow, default, deserialize_with = "text")]
    lock: Option<Cow<'a, str>>,
    #[serde(borrow, default, deserialize_with = "text")]
    hastate: Option<Cow<'a, str>>,
    #[serde(default, deserialize_with = "text")]
    storage: Option<String>,
    #[serde(default, deserialize_with = "flag")]
    shared: Option<bool>,
    #[serde(borrow, default, deserialize_with = "text")]
    plugintype: Option<Cow<'a, str>>,
    #[serde(borrow, default, deserialize_with = "text")]
    content: Option<Cow<'a, str>>,
}

/// The sets of tags parsed so far, by their text. Many guests have the same, and share one set.
type TagCache<'a> = BTreeMap<Cow<'a, str>, CowArc<BTreeSet<String>>>;

impl Resources {
    fn add<'a>(
        &mut self,
        mut entry: ResourceEntry<'a>,
        tag_cache: &mut TagCache<'a>,
    ) -> Result<(), String> {
        // The entry may be a guest, and an omitted guest would count as gone.
        let kind = entry.kind.take().ok_or("an entry of the resources has no `type`")?;
        let label = entry.id.take().unwrap_or_else(|| format!("an entry of type `{kind}`").into());

        match &*kind {
            "node" => self.nodes.push(NodeResource {
                node: required_node(entry.node, &label)?,
                status: entry.status.unwrap_or_default().into_owned(),
                uptime_seconds: entry.uptime,
                memory_total_bytes: entry.maxmem,
                memory_used_bytes: entry.mem,
                cpu: cpu(&entry.cpu, &entry.maxcpu),
                maintenance: entry.hastate.as_deref() == Some("maintenance"),
                // A host broadcasts `cgroup-mode` and `host-arch` together, but omits the usual
                // architecture. So `cgroup-mode` alone means the usual one.
                architecture: entry
                    .host_arch
                    .or(entry.cgroup_mode.map(|_| USUAL_ARCHITECTURE.into())),
            }),
            "qemu" | "lxc" => self.guests.push(guest(entry, &kind, &label, tag_cache)?),
            "storage" => self.storages.push(StorageResource {
                node: required_node(entry.node, &label)?,
                storage: entry.storage.ok_or_else(|| format!("{label} has no name"))?,
                kind: entry.plugintype.map(Cow::into_owned),
                shared: entry.shared == Some(true),
                content: StorageContent::parse(entry.content.as_deref()),
                available: entry.status.as_deref() == Some("available"),
                free_bytes: free(entry.disk, entry.maxdisk),
            }),
            // Pools, networks, SDN zones, and types added by later versions.
            _ => {}
        }
        Ok(())
    }
}

/// A guest whose `kind` is `qemu` or `lxc`; `label` names its entry in errors.
fn guest<'a>(
    entry: ResourceEntry<'a>,
    kind: &str,
    label: &str,
    tag_cache: &mut TagCache<'a>,
) -> Result<GuestResource, String> {
    Ok(GuestResource {
        vmid: vmid(entry.vmid).ok_or_else(|| format!("{label} has no VMID"))?,
        container: kind == "lxc",
        node: required_node(entry.node, label)?,
        name: entry.name,
        status: RunState::parse(&entry.status.unwrap_or_default()),
        template: entry.template == Some(true),
        tags: tag_cache
            .entry(entry.tags.unwrap_or_default())
            .or_insert_with_key(|text| tags(text).into())
            .clone(),
        pool: entry.pool.filter(|pool| !pool.is_empty()).map(Cow::into_owned),
        lock: entry.lock.filter(|lock| !lock.is_empty()).map(Cow::into_owned),
        memory_bytes: entry.maxmem,
        // PVE takes `mem` from the guest itself if its balloon driver reports, and shows 0
        // as long as it knows nothing.
        used_bytes: entry.mem.max(entry.memhost).filter(|bytes| *bytes > 0),
        cpu: cpu(&entry.cpu, &entry.maxcpu),
        // `ignored`: HA lists the guest but does not manage it.
        ha: entry.hastate.filter(|state| !matches!(&**state, "" | "ignored")).map(Cow::into_owned),
        uptime_seconds: entry.uptime,
        sent_bytes: entry.netout.unwrap_or(0),
        received_bytes: entry.netin.unwrap_or(0),
        carried_bytes: [entry.netin, entry.netout, entry.diskread, entry.diskwrite]
            .into_iter()
            .flatten()
            .reduce(u64::saturating_add),
    })
}

fn required_node(node: Option<Cow<'_, str>>, label: &str) -> Result<String, String> {
    node.map(Cow::into_owned).ok_or_else(|| format!("{label} names no host"))
}

/// PVE writes `;`, but commas and blanks also occur in edited files.
fn tags(text: &str) -> BTreeSet<String> {
    text.split([';', ',', ' ']).filter(|tag| !tag.is_empty()).map(str::to_owned).collect()
}

/// PVE reports the load as a fraction of all cores. A container with `cpulimit: 0.5` and without
/// `cores` has half a core.
fn cpu(share: &Scalar, cores: &Scalar) -> Option<Cpu> {
    let share = share.real()?;
    let cores = u32::try_from(Scalar::<&str>::Real(cores.real()?.ceil()).number()?).ok()?;
    // Every real load is within this range, so the cast cannot overflow.
    let used_millicores = (share.clamp(0.0, 1000.0) * f64::from(cores) * 1000.0).round() as u64;
    Some(Cpu { cores, used_millicores })
}

fn free(used: Option<u64>, total: Option<u64>) -> Option<u64> {
    // An unavailable storage is listed without any values.
    Some(total.filter(|total| *total > 0)?.saturating_sub(used?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn figures_with_a_fraction_are_read() {
        let body = br#"{"data":[{"type":"lxc","vmid":201,"node":"pve2","status":"running",
            "cpu":0.95,"maxcpu":0.5,"mem":1024.4,"netin":"10.6","netout":1}]}"#;
        let guest = resources(body).unwrap().guests.remove(0);
        assert_eq!(guest.cpu, Some(Cpu { cores: 1, used_millicores: 950 }));
        assert_eq!((guest.used_bytes, guest.carried_bytes), (Some(1024), Some(12)));
        assert_eq!(guest.sent_bytes, 1);
    }

    #[test]
    fn the_architecture_is_the_usual_one_only_if_the_host_has_broadcast() {
        let body = br#"{"data":[{"type":"node","node":"a","cgroup-mode":2,"host-arch":"aarch64"},
            {"type":"node","node":"b","cgroup-mode":2},{"type":"node","node":"c"}]}"#;
        let nodes = resources(body).unwrap().nodes;
        let found: Vec<_> = nodes.iter().map(|node| node.architecture.as_deref()).collect();
        assert_eq!(found, [Some("aarch64"), Some("x86_64"), None]);
    }
}
