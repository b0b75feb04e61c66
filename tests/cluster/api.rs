//! The test's own, read-only view of the cluster.
//!
//! It shares only the HTTP and TLS setup with `spot`, so that a response which `spot` misreads is
//! not misread here too.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use jiff::Timestamp;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use spot_io::http::{self, Proxy};
use spot_net::{Trust, tls_config};
use tokio::runtime::{Builder, Runtime};

use crate::description::Description;

/// Long enough for the system report of a slow host.
const REQUEST_TIMEOUT: Duration = Duration::from_mins(2);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

pub struct Api<'a> {
    cluster: &'a Description,
    authorization: String,
    clients: BTreeMap<&'a str, reqwest::Client>,
    runtime: Runtime,
}

/// The cluster as one of its nodes sees it.
pub struct Membership {
    pub cluster_name: String,
    pub quorate: bool,
    /// The node that has responded.
    pub local: String,
    pub online: Vec<String>,
    pub offline: Vec<String>,
}

#[derive(Deserialize)]
pub struct Guest {
    pub vmid: u64,
    #[serde(rename = "type")]
    pub kind: String,
    pub node: String,
}

#[derive(Debug, Deserialize)]
pub struct Task {
    pub upid: String,
    pub status: Option<String>,
    pub endtime: Option<i64>,
}

#[derive(Deserialize)]
struct Response<T> {
    data: T,
}

#[derive(Deserialize)]
struct StatusEntry {
    #[serde(rename = "type")]
    kind: String,
    name: String,
    quorate: Option<u8>,
    online: Option<u8>,
    local: Option<u8>,
}

impl<'a> Api<'a> {
    pub fn new(cluster: &'a Description) -> Result<Api<'a>> {
        let mut clients = BTreeMap::new();
        for (name, host) in &cluster.hosts {
            let client = client(&host.pins).with_context(|| format!("the `pins` of {name}"))?;
            clients.insert(name.as_str(), client);
        }

        let authorization = format!("PVEAPIToken={}={}", cluster.token.id, cluster.token.secret()?);
        let runtime = Builder::new_current_thread().enable_all().build()?;
        Ok(Api { cluster, authorization, clients, runtime })
    }

    /// Sends a request to the address of `host`.
    pub fn get<T: DeserializeOwned>(&self, host: &str, path: &str) -> Result<T> {
        let base = self.cluster.hosts[host].url.trim_end_matches('/');
        let request = self.clients[host]
            .get(format!("{base}/api2/json{path}"))
            .header("Authorization", &self.authorization);

        let exchange = async {
            let response = request.send().await?;
            let status = response.status();
            let body = response.text().await?;
            ensure!(status.is_success(), "{status} {}", body.trim());
            Ok(serde_json::from_str::<Response<T>>(&body)?.data)
        };
        self.runtime.block_on(exchange).with_context(|| format!("GET {path} on {host}"))
    }

    /// Reads a path below `/nodes/HOST` from that host itself.
    pub fn node<T: DeserializeOwned>(&self, host: &str, path: &str) -> Result<T> {
        self.get(host, &format!("/nodes/{host}/{path}"))
    }

    pub fn membership(&self, host: &str) -> Result<Membership> {
        let entries: Vec<StatusEntry> = self.get(host, "/cluster/status")?;
        let cluster = entries
            .iter()
            .find(|entry| entry.kind == "cluster")
            .with_context(|| format!("{host} is not in a cluster"))?;
        let local = entries
            .iter()
            .find(|entry| entry.local == Some(1))
            .with_context(|| format!("{host} does not say which node it is"))?;
        let nodes = |online: bool| {
            entries
                .iter()
                .filter(|entry| entry.kind == "node" && (entry.online == Some(1)) == online)
                .map(|entry| entry.name.clone())
                .collect()
        };

        Ok(Membership {
            cluster_name: cluster.name.clone(),
            quorate: cluster.quorate == Some(1),
            local: local.name.clone(),
            online: nodes(true),
            offline: nodes(false),
        })
    }

    /// Whether a host responds, and is part of the quorate cluster.
    pub fn is_on(&self, host: &str) -> bool {
        self.membership(host).is_ok_and(|membership| membership.quorate)
    }

    /// Whether a host has left the cluster, and no longer responds.
    pub fn is_off(&self, host: &str) -> Result<bool> {
        let offline = self.membership(&self.cluster.always_on)?.offline;
        Ok(offline.iter().any(|node| node == host) && self.membership(host).is_err())
    }

    /// The cluster's time, which is not this machine's if the cluster is simulated.
    pub fn now(&self) -> Result<Timestamp> {
        let clock: Value = self.node(&self.cluster.always_on, "time")?;
        Ok(Timestamp::from_second(clock["time"].as_i64().context("the response has no time")?)?)
    }

    /// The time is read before the uptime, so that a delay cannot make an old boot look new.
    pub fn has_booted_since(&self, host: &str, since: Timestamp) -> Result<bool> {
        let now = self.now()?;
        let status: Value = self.node(host, "status")?;
        let uptime = status["uptime"].as_u64().context("the response has no uptime")?;
        Ok(now - Duration::from_secs(uptime) > since)
    }

    pub fn guests(&self) -> Result<Vec<Guest>> {
        self.get(&self.cluster.always_on, "/cluster/resources?type=vm")
    }

    /// Whether the test VM runs on `host`, and is not locked by a migration.
    pub fn vm_runs_on(&self, host: &str) -> Result<bool> {
        let vms: Vec<Value> = self.node(host, "qemu")?;
        Ok(vms.iter().any(|vm| {
            vm["vmid"] == self.cluster.vm && vm["status"] == "running" && vm["lock"].is_null()
        }))
    }

    /// The latest migrations away from `host`, including one in progress.
    pub fn migrations_from(&self, host: &str) -> Result<Vec<Task>> {
        self.node(host, "tasks?source=all&typefilter=qmigrate")
    }
}

fn client(pins: &[String]) -> Result<reqwest::Client> {
    let tls = pins
        .iter()
        .map(|pin| pin.parse())
        .collect::<Result<_, _>>()
        .and_then(|pins| tls_config(&Trust::Pins(pins)))
        .map_err(anyhow::Error::msg)?;

    // The runtime stands still between requests, and would not notice that PVE closes a connection.
    let builder = http::client(Proxy::Never)
        .pool_max_idle_per_host(0)
        .tls_backend_preconfigured(tls)
        .connect_timeout(CONNECT_TIMEOUT)
        .timeout(REQUEST_TIMEOUT);
    Ok(builder.build()?)
}
