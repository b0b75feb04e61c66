//! What `spot init` and `spot doctor` read of a cluster beyond what decisions need: names,
//! addresses and certificates of every host, versions, clocks, hardware addresses, scheduled jobs.
//!
//! Each reading is one call at one host's own address. It is parsed leniently, and a failure is
//! described in one clause. No power-off is based on anything here.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde_json::Value;
use spot_backend::Transport;
use spot_model::{DeviceLink, Evidence, HostName, Mac, Permissions, WakeCard};

use super::client::{Client, READ_LIMIT, REPORT_LIMIT, ReadError};
use super::interfaces::{Nic, nics};
use super::wire::{self, Scalar, WakeProperty, wake_property};
use super::{Fingerprint, evidence};

/// The API calls of `spot init` and `spot doctor`.
pub struct Survey {
    pub(crate) client: Client,
}

/// One node as the queried host lists it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SurveyedNode {
    pub node: String,
    /// Its number in corosync.conf.
    pub number: u64,
    pub online: bool,
    /// Whether this is the queried host.
    pub local: bool,
    pub address: Option<String>,
    pub fingerprint: Option<Fingerprint>,
    pub votes: Option<u64>,
    pub memory_bytes: Option<u64>,
    pub cores: Option<u64>,
}

/// The cluster as one host sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SurveyedCluster {
    pub name: Option<String>,
    pub quorate: bool,
    pub nodes: Vec<SurveyedNode>,
}

/// Further facts of a host's report, beside its evidence.
#[derive(Clone, Debug, PartialEq)]
pub struct ReportFacts {
    pub nics: Vec<Nic>,
    pub cards: Vec<WakeCard>,
    /// The hardware addresses of its guests, with the guests' numbers.
    pub guest_nics: BTreeMap<Mac, u32>,
    pub evidence: Result<Evidence, String>,
    pub equipment: spot_model::Equipment,
}

impl ReportFacts {
    /// Reads the report of `node`. `host` translates node names.
    pub fn read(report: &str, node: &str, host: impl Fn(&str) -> HostName) -> ReportFacts {
        ReportFacts {
            nics: nics(report),
            cards: crate::wake_cards::read(report),
            guest_nics: guest_nics(report),
            evidence: evidence::read(report, node, host).map_err(|why| why.to_string()),
            equipment: crate::equipment::read(report),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HaOptions {
    /// `None` if it is not set.
    pub shutdown_policy: Option<String>,
    /// HA moves guests automatically to balance the load (`crs: ha-auto-rebalance=1`).
    pub rebalances: bool,
}

/// A replication job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SurveyedJob {
    pub id: String,
    /// A systemd calendar event, as written.
    pub schedule: String,
    pub enabled: bool,
    /// Its target.
    pub node: Option<String>,
    pub guest: Option<String>,
    /// Only the host of its guest reports this.
    pub failure: Option<ReplicationFailure>,
}

/// The last runs of a replication job have failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicationFailure {
    pub runs: u64,
    pub last_try: Timestamp,
    pub error: String,
}

impl SurveyedJob {
    /// PVE's schedule for a job that names none.
    pub const DEFAULT_SCHEDULE: &str = "*/15";

    pub fn vmid(&self) -> Option<spot_model::Vmid> {
        self.guest.as_ref()?.parse().ok().map(spot_model::Vmid)
    }

    pub fn target<'a>(&self, seen: &'a spot_model::Observation) -> Option<&'a HostName> {
        let node = self.node.as_ref()?;
        seen.hosts.iter().find(|(_, observed)| observed.node == *node).map(|(host, _)| host)
    }

    /// The job's guest, if the HA manager would start it from an old replica after a failure. The
    /// replica grows old if no window ever wakes the target of the job.
    pub fn ha_guest_with_old_replica(
        &self,
        seen: &spot_model::Observation,
        target_has_windows: bool,
    ) -> Option<spot_model::Vmid> {
        if target_has_windows {
            return None;
        }
        let vmid = self.vmid()?;
        let state = seen.guests.get(&vmid)?.ha.as_deref()?;
        (state != "ignored").then_some(vmid)
    }
}

type SurveyResult<R> = Result<R, String>;

impl Survey {
    pub fn new(transport: impl Transport, token: String) -> Survey {
        Survey { client: Client::new(transport, token) }
    }

    pub(crate) async fn data(&self, to: &HostName, path: String) -> SurveyResult<Value> {
        let read = |body: &[u8]| {
            let mut whole: Value = serde_json::from_slice(body).map_err(|why| why.to_string())?;
            Ok(whole.get_mut("data").map(Value::take).unwrap_or_default())
        };
        self.client.get(to, path, &[], READ_LIMIT, read).await.map_err(|why| why.to_string())
    }

    async fn list(&self, to: &HostName, path: &str) -> SurveyResult<Vec<Value>> {
        match self.data(to, path.to_owned()).await? {
            Value::Array(entries) => Ok(entries),
            _ => Err(format!("{to}: {path} gave no list")),
        }
    }

    /// Every node with its address, its certificate and its votes.
    pub async fn cluster(&self, to: &HostName) -> SurveyResult<SurveyedCluster> {
        let status = self.list(to, "/cluster/status").await?;
        let mut found = SurveyedCluster::default();
        for entry in &status {
            match text(entry, "type").as_deref() {
                Some("cluster") => {
                    found.name = text(entry, "name");
                    let live = self.client.live_quorum(to, READ_LIMIT).await;
                    found.quorate = live.unwrap_or_else(|_| flag(entry, "quorate"));
                }
                Some("node") => found.nodes.push(SurveyedNode {
                    node: text(entry, "name").unwrap_or_default(),
                    number: number(entry, "nodeid").unwrap_or_default(),
                    online: flag(entry, "online"),
                    local: flag(entry, "local"),
                    address: text(entry, "ip"),
                    ..SurveyedNode::default()
                }),
                Some(_) | None => {}
            }
        }

        for entry in self.list(to, "/nodes").await? {
            let Some(node) = found.node(text(&entry, "node")) else { continue };
            node.fingerprint = text(&entry, "ssl_fingerprint").and_then(|text| text.parse().ok());
            node.memory_bytes = number(&entry, "maxmem");
            node.cores = number(&entry, "maxcpu");
        }

        // A standalone host has no such list.
        for entry in self.list(to, "/cluster/config/nodes").await.unwrap_or_default() {
            let Some(node) = found.node(text(&entry, "node")) else { continue };
            node.votes = Some(number(&entry, "quorum_votes").unwrap_or(1));
            if node.address.is_none() {
                node.address = text(&entry, "ring0_addr");
            }
        }

        found.nodes.sort_by_key(|node| node.number);
        Ok(found)
    }

    /// The nodes besides `node` that the host's corosync.conf names; none if it is standalone.
    pub async fn other_nodes(&self, to: &HostName, node: &str) -> SurveyResult<BTreeSet<String>> {
        self.client.other_nodes(to, node).await.map_err(|why| why.to_string())
    }

    /// The certificate (PEM) of the cluster's CA, from the public list of the host's certificates.
    pub async fn authority(&self, to: &HostName, node: &str) -> SurveyResult<Option<String>> {
        let entries = self.list(to, &format!("/nodes/{node}/certificates/info")).await?;
        Ok(entries
            .iter()
            .find(|entry| {
                text(entry, "filename").is_some_and(|name| name.ends_with("pve-root-ca.pem"))
            })
            .and_then(|entry| text(entry, "pem")))
    }

    /// A user's permissions; PVE shows them only to tokens that may see its accounts.
    pub async fn rights_of(&self, to: &HostName, user: &str) -> SurveyResult<Permissions> {
        let path = "/access/permissions".to_owned();
        let asked = [("userid", user)];
        let by_path = self.client.get(to, path, &asked, READ_LIMIT, wire::permissions).await?;
        Ok(Permissions { token: user.to_owned(), by_path, expires: None })
    }

    /// Whether a QDevice's daemon runs on the host.
    pub async fn has_qdevice(&self, to: &HostName) -> bool {
        self.client.device_link(to).await.is_ok_and(|link| link != DeviceLink::NoDaemon)
    }

    /// `9.2.11`
    pub async fn version(&self, to: &HostName) -> SurveyResult<String> {
        let found = self.data(to, "/version".into()).await?;
        text(&found, "version").ok_or_else(|| format!("{to} does not say its version"))
    }

    /// Whether the host rejects the API token.
    pub async fn refuses_the_token(&self, to: &HostName) -> bool {
        let asked = self.client.get(to, "/version".into(), &[], READ_LIMIT, |_| Ok(())).await;
        matches!(asked, Err(ReadError::Refused { status: 401, .. }))
    }

    /// The `wakeonlan` option of `node`, asked at `to`. PVE answers only while `node` is running.
    pub async fn wake_property(
        &self,
        to: &HostName,
        node: &str,
    ) -> SurveyResult<Option<WakeProperty>> {
        let found = self.data(to, format!("/nodes/{node}/config")).await?;
        Ok(text(&found, "wakeonlan").as_deref().and_then(wake_property))
    }

    /// The host's own time, in seconds since 1970.
    pub async fn clock_seconds(&self, to: &HostName, node: &str) -> SurveyResult<u64> {
        let found = self.data(to, format!("/nodes/{node}/time")).await?;
        number(&found, "time").ok_or_else(|| format!("{to} does not say its time"))
    }

    /// The name of the host's time zone, such as `Europe/Berlin`.
    pub async fn time_zone(&self, to: &HostName, node: &str) -> SurveyResult<String> {
        let found = self.data(to, format!("/nodes/{node}/time")).await?;
        text(&found, "timezone").ok_or_else(|| format!("{node} does not report its time zone"))
    }

    /// Running services of the host.
    pub async fn services(&self, to: &HostName, node: &str) -> SurveyResult<BTreeSet<String>> {
        let entries = self.list(to, &format!("/nodes/{node}/services")).await?;
        Ok(entries
            .iter()
            .filter(|entry| text(entry, "state").as_deref() == Some("running"))
            .filter_map(|entry| text(entry, "service"))
            .collect())
    }

    /// Cluster-wide options that govern how HA treats guests.
    pub async fn ha_options(&self, to: &HostName) -> SurveyResult<HaOptions> {
        let found = self.data(to, "/cluster/options".into()).await?;
        let rebalances = part(&found, "crs", "ha-auto-rebalance");
        Ok(HaOptions {
            shutdown_policy: part(&found, "ha", "shutdown_policy"),
            rebalances: matches!(rebalances.as_deref(), Some("1" | "yes" | "on" | "true")),
        })
    }

    /// Guests managed by HA, by their service ID: `vm:100`.
    pub async fn ha_services(&self, to: &HostName) -> SurveyResult<Vec<String>> {
        let entries = self.list(to, "/cluster/ha/resources").await?;
        Ok(entries.iter().filter_map(|entry| text(entry, "sid")).collect())
    }

    pub async fn replications(&self, to: &HostName) -> SurveyResult<Vec<SurveyedJob>> {
        Ok(self.list(to, "/cluster/replication").await?.iter().map(job).collect())
    }

    /// The replication jobs of the guests on one node, with their failures. The cause of each is
    /// taken from the job's log, if that can be read.
    pub async fn replications_of(
        &self,
        to: &HostName,
        node: &str,
    ) -> SurveyResult<Vec<SurveyedJob>> {
        let entries = self.list(to, &format!("/nodes/{node}/replication")).await?;
        let mut jobs: Vec<_> = entries.iter().map(job).collect();

        for SurveyedJob { id, failure, .. } in &mut jobs {
            let Some(failure) = failure else { continue };
            let log = self.client.replication_log_end(to, node, id).await.unwrap_or_default();
            failure.error = crate::failed_commands::explained(&failure.error, &log);
        }
        Ok(jobs)
    }

    /// Hardware addresses of a guest's network cards.
    pub async fn guest_macs(&self, to: &HostName, guest_path: &str) -> SurveyResult<Vec<Mac>> {
        let path = format!("{guest_path}/config");
        let config = self.client.get(to, path, &[], READ_LIMIT, wire::guest_config).await?;

        Ok(config
            .iter()
            .filter(|(key, _)| key.starts_with("net"))
            .flat_map(|(_, value)| value.split(','))
            .filter_map(|part| part.split_once('=')?.1.parse().ok())
            .collect())
    }

    /// Guests of one node: number, API path (`/nodes/…/qemu/100`), and whether each is running.
    pub async fn guests(
        &self,
        to: &HostName,
        node: &str,
    ) -> SurveyResult<Vec<(u32, String, bool)>> {
        let mut found = Vec::new();
        for kind in ["qemu", "lxc"] {
            for guest in self.client.guests(to, node, kind).await? {
                let path = format!("/nodes/{node}/{kind}/{}", guest.vmid);
                found.push((guest.vmid, path, guest.status == "running"));
            }
        }
        Ok(found)
    }

    /// Reads the host's report, which takes 6 to 11 s on real servers. `host` translates node
    /// names.
    pub async fn report(
        &self,
        to: &HostName,
        node: &str,
        host: impl Fn(&str) -> HostName,
    ) -> SurveyResult<ReportFacts> {
        let path = format!("/nodes/{node}/report");
        let report = self.client.get(to, path, &[], REPORT_LIMIT, wire::report).await?;
        Ok(ReportFacts::read(&report, node, host))
    }
}

impl SurveyedCluster {
    fn node(&mut self, name: Option<String>) -> Option<&mut SurveyedNode> {
        let name = name?;
        self.nodes.iter_mut().find(|node| node.node == name)
    }
}

fn scalar(entry: &Value, key: &str) -> Option<Scalar> {
    serde_json::from_value(entry.get(key)?.clone()).ok()
}

fn text(entry: &Value, key: &str) -> Option<String> {
    scalar(entry, key)?.text()
}

/// One part of an option. Older versions return the option as its unparsed line.
fn part(options: &Value, option: &str, key: &str) -> Option<String> {
    match options.get(option)? {
        Value::String(line) => line
            .split(',')
            .filter_map(|part| part.trim().split_once('='))
            .find(|(name, _)| *name == key)
            .map(|(_, value)| value.to_owned()),
        parts => text(parts, key),
    }
}

fn number(entry: &Value, key: &str) -> Option<u64> {
    scalar(entry, key)?.number()
}

fn flag(entry: &Value, key: &str) -> bool {
    scalar(entry, key).and_then(|value| value.flag()).unwrap_or(false)
}

fn job(entry: &Value) -> SurveyedJob {
    let disabled = flag(entry, "disable");
    let enabled = scalar(entry, "enabled").and_then(|value| value.flag()).unwrap_or(true);
    SurveyedJob {
        id: text(entry, "id").unwrap_or_default(),
        schedule: text(entry, "schedule").unwrap_or_else(|| SurveyedJob::DEFAULT_SCHEDULE.into()),
        enabled: enabled && !disabled,
        node: text(entry, "target"),
        guest: text(entry, "guest"),
        failure: replication_failure(entry),
    }
}

fn replication_failure(entry: &Value) -> Option<ReplicationFailure> {
    Some(ReplicationFailure {
        runs: number(entry, "fail_count").filter(|runs| *runs > 0)?,
        last_try: Timestamp::from_second(number(entry, "last_try")?.try_into().ok()?).ok()?,
        error: text(entry, "error")?.trim().to_owned(),
    })
}

/// `net0: virtio=BC:24:11:00:00:01,bridge=vmbr0`, and `hwaddr=` in a container's.
fn guest_nics(report: &str) -> BTreeMap<Mac, u32> {
    let mut found = BTreeMap::new();
    let mut guest = None;
    for line in report.lines() {
        if let Some(command) = line.strip_prefix("# ") {
            guest = command
                .strip_prefix("cat /etc/pve/")
                .and_then(|file| {
                    file.strip_prefix("qemu-server/").or_else(|| file.strip_prefix("lxc/"))
                })
                .and_then(|file| file.strip_suffix(".conf")?.parse().ok());
        } else if let (Some(guest), Some((key, value))) = (guest, line.split_once(": "))
            && key.starts_with("net")
        {
            let macs = value.split(',').filter_map(|part| part.split_once('=')?.1.parse().ok());
            found.extend(macs.map(|mac: Mac| (mac, guest)));
        }
    }
    found
}

/// The physical cards behind `address` that a magic packet can reach: the card with the address
/// itself, or the cards of its bridge or bond.
pub fn nics_behind<'a>(nics: &'a [Nic], address: &str) -> Vec<&'a Nic> {
    /// A VLAN on a bridge on a bond of cards.
    const DEEPEST: usize = 4;

    // In a routed mesh, several cards have the same address.
    let mut found: Vec<&Nic> = nics
        .iter()
        .filter(|nic| nic.addresses.iter().any(|assigned| assigned == address))
        .collect();
    let Some(&top) = found.first() else { return Vec::new() };

    let below = |top: &Nic| -> Vec<&'a Nic> {
        // Linux shows the cards of all bridges of Open vSwitch under one master.
        let master = if top.is_ovs { "ovs-system" } else { &top.name };
        let ports = nics.iter().filter(|nic| nic.master.as_deref() == Some(master));
        let carrier = nics.iter().filter(|nic| top.carrier.as_ref() == Some(&nic.name));
        ports.chain(carrier).collect()
    };

    for _ in 0..DEEPEST {
        found = found
            .into_iter()
            .flat_map(|nic| if nic.made { below(nic) } else { vec![nic] })
            .collect();
    }
    found.retain(|nic| !nic.made && nic.mac.is_some());

    // A virtual interface with nothing below it, such as the veth of a container, stands for the
    // card.
    if found.is_empty() && top.mac.is_some() && !top.is_ovs && below(top).is_empty() {
        found.push(top);
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    const REPORT: &str = "\
==== info about network ====
# ip -details -statistics address
1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue state UNKNOWN group default qlen 1000
    link/loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00 promiscuity 0
    inet 127.0.0.1/8 scope host lo
2: enp1s0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc pfifo_fast master vmbr0 state UP
    link/ether a8:a1:59:00:00:02 brd ff:ff:ff:ff:ff:ff promiscuity 1 permaddr a8:a1:59:00:00:22
    bridge_slave state forwarding priority 32
    RX:  bytes packets errors dropped  missed   mcast
3: wlp2s0: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN
    link/ether a8:a1:59:00:00:99 brd ff:ff:ff:ff:ff:ff promiscuity 0
4: vmbr0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP group default
    link/ether a8:a1:59:00:00:02 brd ff:ff:ff:ff:ff:ff promiscuity 0
    bridge forward_delay 0 hello_time 200 max_age 2000
    inet 192.168.1.12/24 scope global vmbr0
       valid_lft forever preferred_lft forever
    inet6 fe80::aaa1:59ff:fe00:2/64 scope link
5: tap100i0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc fq_codel master vmbr0 state UP
    link/ether 3e:11:22:33:44:55 brd ff:ff:ff:ff:ff:ff promiscuity 2
    tun type tap pi off vnet_hdr on persist off
# ip -details -4 route show
6: no: <X> card
";

    #[test]
    fn wol_uses_the_nic_behind_a_bridge() {
        let nics = nics(REPORT);
        assert_eq!(nics.len(), 5);

        let behind = nics_behind(&nics, "192.168.1.12");
        assert_eq!(behind.len(), 1);
        assert_eq!(behind[0].name, "enp1s0");
        assert_eq!(behind[0].mac.unwrap().to_string(), "a8:a1:59:00:00:02");
        assert_eq!(behind[0].own_mac.unwrap().to_string(), "a8:a1:59:00:00:22");

        assert!(nics_behind(&nics, "192.168.1.13").is_empty());
        assert!(super::nics("nothing of the kind").is_empty());
    }

    #[test]
    fn wol_uses_the_nic_behind_an_internal_port_of_open_vswitch() {
        let report = REPORT.replace("master vmbr0", "master ovs-system");
        let nics = nics(&report.replace("bridge forward_delay", "openvswitch numtxqueues"));
        let behind = nics_behind(&nics, "192.168.1.12");
        let names: Vec<_> = behind.iter().map(|nic| nic.name.as_str()).collect();
        assert_eq!(names, ["enp1s0"]);
    }

    #[test]
    fn wol_uses_the_nic_behind_a_vlan_of_any_name() {
        for vlan in ["vlan10@vmbr0", "vmbr0.10@vmbr0", "management@enp1s0"] {
            let lines = format!(
                "6: {vlan}: <BROADCAST,UP> mtu 1500\n    link/ether a8:a1:59:00:00:02\n    \
                 inet 10.0.10.12/24\n# ip -details -4"
            );
            let nics = nics(&REPORT.replace("# ip -details -4", &lines));
            let behind = nics_behind(&nics, "10.0.10.12");
            let names: Vec<_> = behind.iter().map(|nic| nic.name.as_str()).collect();
            assert_eq!(names, ["enp1s0"]);
        }
    }

    #[test]
    fn a_guest_is_recognised_by_its_nics() {
        let report = "\
# cat /etc/pve/qemu-server/105.conf
name: spot
net0: virtio=BC:24:11:00:01:05,bridge=vmbr0
# pct list
net0: virtio=BC:24:11:00:01:09
# cat /etc/pve/lxc/203.conf
net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:02:03,type=veth
";
        let nics = guest_nics(report);
        assert_eq!(nics.into_values().collect::<Vec<_>>(), [105, 203]);
    }

    #[test]
    fn every_form_of_the_wakeonlan_option_is_parsed() {
        for (line, interface) in [
            ("A8:A1:59:00:00:03", None),
            ("mac=a8:a1:59:00:00:03", None),
            ("bind-interface=vmbr0,mac=a8:a1:59:00:00:03", Some("vmbr0")),
            ("a8:a1:59:00:00:03,bind-interface=vmbr0,broadcast-address=10.0.0.255", Some("vmbr0")),
        ] {
            let found = wake_property(line).unwrap();
            assert_eq!(found.mac.to_string(), "a8:a1:59:00:00:03");
            assert_eq!(found.interface.as_deref(), interface);
        }
        assert_eq!(wake_property("ff:ff:ff:ff:ff:ff"), None);
        assert_eq!(wake_property(""), None);
    }
}
