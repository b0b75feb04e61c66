//! Typed calls of PVE's API over any [`Transport`], and the meaning of its errors.
//!
//! PVE reports errors in many places: an empty body with a reason phrase (401, 595 to 599, every
//! error up to 8.3), a `message`, or named parameters. Here each becomes one sentence with its
//! remedy. For a request that changes something, the outcome says whether it *may have been carried
//! out*: refused, never delivered, or ambiguous and to be looked up.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

use jiff::Timestamp;
use spot_backend::{Call, Method, Reply, Stopwatch, Transport, TransportError};
use spot_model::request::RequestResult;
use spot_model::{
    BackupDefaults, CephPool, CephStatus, DeviceLink, HostName, Mac, StorageContent, rights,
};

use super::wire;

/// A quick read: PVE answers these in well under a second, a refused token after 3.
pub const READ_LIMIT: Duration = Duration::from_secs(4);
/// The time limit of an optional read before a request, such as whether a migration can keep
/// connections. It is short, because the request is delayed by it.
const BEFORE_REQUEST_LIMIT: Duration = Duration::from_secs(2);
/// Lines read from the end of a task's log; the cause of a failure is near the end.
const LOG_LINES: usize = 60;
/// `GET /nodes/{n}/storage` probes every storage; a storage server that is off slows it down.
pub const STORAGE_LIMIT: Duration = Duration::from_secs(25);
/// PVE gives up on Ceph after 5 s, and says so. A Ceph that is merely slow is no timeout.
const CEPH_LIMIT: Duration = Duration::from_secs(10);
/// A report takes 6 to 11 s on real servers, and longer when a storage hangs.
pub const REPORT_LIMIT: Duration = Duration::from_secs(45);
/// For a request that changes something; without a reply by then its outcome is ambiguous.
pub const REQUEST_LIMIT: Duration = Duration::from_secs(10);

/// Why a read failed. Its text is one clause that names the host.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// Never delivered to PVE. A proxy in front of it may have answered.
    #[error("{0}")]
    Unreached(String),
    /// The certificate is not the expected one.
    #[error("{0}")]
    Untrusted(String),
    /// Sent, but without a complete reply.
    #[error("{0}")]
    Lost(String),
    /// The host replied with an error.
    #[error("{sentence}")]
    Refused { status: u16, sentence: String },
    /// The reply could not be parsed.
    #[error("{0}")]
    Unreadable(String),
}

impl ReadError {
    /// This error with the request that caused it, for a caller that makes several.
    pub(crate) fn with_request(self, path: &str) -> String {
        match self {
            ReadError::Refused { status, sentence } => {
                format!("GET {path} failed with status {status} ({sentence})")
            }
            ReadError::Unreached(why) | ReadError::Lost(why) => {
                format!("GET {path} failed ({why})")
            }
            // The first concerns every request, and the second names its path already.
            ReadError::Untrusted(why) | ReadError::Unreadable(why) => why,
        }
    }

    /// Whether the same read may work a few seconds later: the connection failed, or the host could
    /// not reach its own daemon (595 to 599) or the cluster's files (500).
    pub fn is_transient(&self) -> bool {
        match self {
            ReadError::Unreached(_) | ReadError::Lost(_) => true,
            ReadError::Refused { status, .. } => matches!(status, 500 | 595..=599),
            ReadError::Untrusted(_) | ReadError::Unreadable(_) => false,
        }
    }

    /// Whether a request about Ceph has failed because the host has none. Only these texts say so
    /// (`pve-manager`, `Ceph/Tools.pm`), or a version of PVE that lacks the call.
    pub(crate) fn says_no_ceph(&self) -> bool {
        let ReadError::Refused { status, sentence } = self else { return false };
        let is_missing =
            sentence.contains("binary not installed") || sentence.contains("not initialized");
        *status == 501 || (*status == 500 && is_missing)
    }
}

/// For callers that only show the error.
impl From<ReadError> for String {
    fn from(error: ReadError) -> String {
        error.to_string()
    }
}

/// The API as one token may use it.
#[derive(Clone)]
pub struct Client {
    transport: Rc<dyn Transport>,
    /// `user@realm!name`, for messages; the transport holds the secret.
    pub(crate) token: String,
    /// `spot.yaml` says that the host is in no cluster.
    pub standalone: Cell<bool>,
    /// The caller sends no requests, so a guest may be judged by its configuration if the token may
    /// not read the migration precondition.
    pub only_reads: Cell<bool>,
}

impl Client {
    pub fn new(transport: impl Transport, token: String) -> Client {
        let transport: Rc<dyn Transport> = Rc::new(transport);
        Client { transport, token, standalone: Cell::new(false), only_reads: Cell::new(false) }
    }

    pub(crate) fn transport(&self) -> &dyn Transport {
        &*self.transport
    }

    /// Sends a call, and writes it to the debug log.
    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        if !tracing::enabled!(tracing::Level::DEBUG) {
            return self.transport.send(call).await;
        }

        let request = format!("request to {}: {} {}", call.to, call.method.as_str(), call.path);
        let took = Stopwatch::start();
        let reply = self.transport.send(call).await;

        let line = match &reply {
            Ok(reply) => format!("{request}: status {} after {took}", reply.status),
            Err(why) => format!("{request}: failed after {took}: {why}"),
        };
        tracing::debug!("{}", line.replace(char::is_control, " "));
        reply
    }

    /// A GET whose reply is read by `parse`; any status but 200 is an error.
    pub async fn get<R>(
        &self,
        to: &HostName,
        path: String,
        params: &[(&str, &str)],
        limit: Duration,
        parse: impl FnOnce(&[u8]) -> Result<R, String>,
    ) -> Result<R, ReadError> {
        let params = params.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect();
        self.call(Method::Get, to, path, params, limit, parse).await
    }

    /// Any call that returns data and does no harm if it is carried out and the reply is lost.
    async fn call<R>(
        &self,
        method: Method,
        to: &HostName,
        path: String,
        params: Vec<(String, String)>,
        limit: Duration,
        parse: impl FnOnce(&[u8]) -> Result<R, String>,
    ) -> Result<R, ReadError> {
        let call = Call { to: to.clone(), method, path: path.clone(), params, limit };
        let reply = self.send(call).await.map_err(|error| match error {
            TransportError::Unreached(why) => ReadError::Unreached(why),
            TransportError::Untrusted(why) => ReadError::Untrusted(why),
            TransportError::Lost(why) => ReadError::Lost(why),
        })?;

        if !is_from_pve(&reply) {
            return Err(ReadError::Unreached(foreign_reply(to, &reply)));
        }
        if reply.status != 200 {
            let sentence = refusal(to, &self.token, &path, &reply);
            return Err(ReadError::Refused { status: reply.status, sentence });
        }

        parse(&reply.body).map_err(|why| ReadError::Unreadable(format!("{to}: {path}: {why}")))
    }

    /// A POST: accepted, refused, never delivered, or ambiguous.
    pub async fn post(
        &self,
        to: &HostName,
        path: String,
        params: Vec<(String, String)>,
    ) -> RequestResult {
        let call = Call {
            to: to.clone(),
            method: Method::Post,
            path: path.clone(),
            params,
            limit: REQUEST_LIMIT,
        };
        let reply = match self.send(call).await {
            Ok(reply) => reply,
            Err(TransportError::Unreached(sentence) | TransportError::Untrusted(sentence)) => {
                return RequestResult::Undelivered { sentence };
            }
            Err(TransportError::Lost(sentence)) => return RequestResult::Ambiguous { sentence },
        };

        match reply.status {
            200 => match wire::upid(&reply.body) {
                Ok(task) => RequestResult::Accepted { task },
                Err(why) => RequestResult::Ambiguous { sentence: format!("{to}: {path}: {why}") },
            },
            // The queried node could not connect to the node that the call is for.
            595 => RequestResult::Undelivered { sentence: refusal(to, &self.token, &path, &reply) },
            // A proxy in front of PVE may have passed the call on before it lost the host.
            502 | 504 if !is_from_pve(&reply) => {
                RequestResult::Ambiguous { sentence: foreign_reply(to, &reply) }
            }
            // The connection broke while the call was forwarded; it may have been carried out.
            596..=599 => {
                RequestResult::Ambiguous { sentence: refusal(to, &self.token, &path, &reply) }
            }
            // Other 1xx and 2xx codes have no meaning here, and only a clear refusal counts as one.
            0..=299 => {
                RequestResult::Ambiguous { sentence: refusal(to, &self.token, &path, &reply) }
            }
            300.. => RequestResult::Refused { sentence: refusal(to, &self.token, &path, &reply) },
        }
    }

    /// Makes the node `to` send PVE's own wake-up packet to `node`; returns the hardware address it
    /// was sent to.
    ///
    /// It is safe to repeat, like any packet, and a late answer is of no use.
    pub async fn wake_by_relay(&self, to: &HostName, node: &str) -> Result<String, ReadError> {
        let path = format!("/nodes/{node}/wakeonlan");
        self.call(Method::Post, to, path, Vec::new(), READ_LIMIT, wire::word).await
    }

    pub async fn cluster_status(&self, to: &HostName) -> Result<wire::ClusterStatus, ReadError> {
        let parse =
            if self.standalone.get() { wire::standalone_status } else { wire::cluster_status };
        self.get(to, "/cluster/status".into(), &[], READ_LIMIT, parse).await
    }

    /// Whether the host is quorate at this moment. A standalone host has no quorum to lose.
    pub async fn live_quorum(&self, to: &HostName, limit: Duration) -> Result<bool, ReadError> {
        if self.standalone.get() {
            return Ok(true);
        }

        let path = "/cluster/ha/status/manager_status".into();
        self.get(to, path, &[], limit, wire::live_quorum).await
    }

    /// The nodes besides `node` that the host's corosync.conf names. Without that file PVE answers
    /// 424 (`pve-cluster`, `ClusterConfig.pm`).
    pub async fn other_nodes(
        &self,
        to: &HostName,
        node: &str,
    ) -> Result<BTreeSet<String>, ReadError> {
        let path = "/cluster/config/join".into();
        match self.get(to, path, &[], READ_LIMIT, wire::joined_nodes).await {
            Ok(nodes) => Ok(nodes.into_iter().filter(|other| other != node).collect()),
            Err(ReadError::Refused { status: 424, .. }) => Ok(BTreeSet::new()),
            Err(error) => Err(error),
        }
    }

    pub async fn resources(&self, to: &HostName) -> Result<wire::Resources, ReadError> {
        self.get(to, "/cluster/resources".into(), &[], READ_LIMIT, wire::resources).await
    }

    /// `read` gets the body as it came, because most answers are the same as the last one.
    pub async fn cluster_tasks<R>(
        &self,
        to: &HostName,
        limit: Duration,
        read: impl FnOnce(&[u8]) -> Result<R, String>,
    ) -> Result<R, ReadError> {
        self.get(to, "/cluster/tasks".into(), &[], limit, read).await
    }

    pub async fn configured_votes(
        &self,
        to: &HostName,
    ) -> Result<BTreeMap<String, u32>, ReadError> {
        let path = "/cluster/config/nodes".into();
        self.get(to, path, &[], READ_LIMIT, wire::configured_votes).await
    }

    /// The version in the file corosync.conf; `/cluster/status` shows only the active one.
    pub async fn config_version(&self, to: &HostName) -> Result<u64, ReadError> {
        self.get(to, "/cluster/config/totem".into(), &[], READ_LIMIT, wire::config_version).await
    }

    pub async fn backup_jobs(&self, to: &HostName) -> Result<Vec<wire::BackupEntry>, ReadError> {
        self.get(to, "/cluster/backup".into(), &[], READ_LIMIT, wire::backup_jobs).await
    }

    pub async fn backup_defaults(
        &self,
        to: &HostName,
        node: &str,
        storage: Option<&str>,
    ) -> Result<BackupDefaults, ReadError> {
        let path = format!("/nodes/{node}/vzdump/defaults");
        let storage = storage.map(|name| ("storage", name));
        self.get(to, path, storage.as_slice(), READ_LIMIT, wire::backup_defaults).await
    }

    pub async fn wake_address(&self, to: &HostName, node: &str) -> Result<Option<Mac>, ReadError> {
        let path = format!("/nodes/{node}/config");
        self.get(to, path, &[("property", "wakeonlan")], READ_LIMIT, wire::wake_address).await
    }

    pub async fn device_link(&self, to: &HostName) -> Result<DeviceLink, ReadError> {
        let path = "/cluster/config/qdevice".into();
        self.get(to, path, &[], READ_LIMIT, wire::device_link).await
    }

    pub async fn permissions(
        &self,
        to: &HostName,
    ) -> Result<BTreeMap<String, BTreeMap<String, bool>>, ReadError> {
        self.get(to, "/access/permissions".into(), &[], READ_LIMIT, wire::permissions).await
    }

    /// When the token or its user expires. Without `Sys.Audit` on `/access/groups`, PVE lists no
    /// user.
    pub async fn token_expiry(&self, to: &HostName) -> Result<Option<Timestamp>, ReadError> {
        let parse = |body: &[u8]| wire::token_expiry(body, &self.token);
        self.get(to, "/access/users".into(), &[("full", "1")], READ_LIMIT, parse).await
    }

    pub async fn report(&self, to: &HostName, node: &str) -> Result<String, ReadError> {
        self.get(to, format!("/nodes/{node}/report"), &[], REPORT_LIMIT, wire::report).await
    }

    /// Seconds since the boot, CPU and memory.
    pub async fn node_status(
        &self,
        to: &HostName,
        node: &str,
    ) -> Result<wire::NodeStatus, ReadError> {
        let path = format!("/nodes/{node}/status");
        self.get(to, path, &[], READ_LIMIT, wire::node_status).await
    }

    /// Whether the service pvescheduler runs.
    pub async fn scheduler_runs(&self, to: &HostName, node: &str) -> Result<bool, ReadError> {
        let path = format!("/nodes/{node}/services/pvescheduler/state");
        self.get(to, path, &[], READ_LIMIT, wire::service_runs).await
    }

    /// The host's own time, in seconds since 1970.
    pub async fn node_time(&self, to: &HostName, node: &str) -> Result<i64, ReadError> {
        let path = format!("/nodes/{node}/time");
        self.get(to, path, &[], READ_LIMIT, wire::node_time).await
    }

    /// The host's own time, in its time zone.
    pub async fn node_local_time(
        &self,
        to: &HostName,
        node: &str,
    ) -> Result<jiff::Zoned, ReadError> {
        let path = format!("/nodes/{node}/time");
        self.get(to, path, &[], READ_LIMIT, wire::node_local_time).await
    }

    /// `has_volume_types` says that a storage of the cluster has a content type of PVE 9.3.
    pub async fn storages_missing(
        &self,
        to: &HostName,
        node: &str,
        has_volume_types: bool,
    ) -> Result<Vec<String>, ReadError> {
        // Without a content filter PVE probes every storage in turn, and a backup server that is
        // off takes 10 s.
        let read = async |filter: String| {
            let path = format!("/nodes/{node}/storage");
            let params = [("content", filter.as_str())];
            self.get(to, path, &params, STORAGE_LIMIT, wire::storages_missing).await
        };

        if has_volume_types {
            match read(StorageContent::full_filter()).await {
                // This host has not been upgraded yet.
                Err(ReadError::Refused { status: 400, .. }) => {}
                result => return result,
            }
        }
        read(StorageContent::classic_filter()).await
    }

    /// `kind` is `qemu` or `lxc`.
    pub async fn guests(
        &self,
        to: &HostName,
        node: &str,
        kind: &str,
    ) -> Result<Vec<wire::GuestEntry>, ReadError> {
        self.get(to, format!("/nodes/{node}/{kind}"), &[], READ_LIMIT, wire::guests).await
    }

    /// The configuration as the guest runs now. Without `current`, PVE includes changes that apply
    /// only at the next start. A VM whose CPU type was just corrected would then migrate with the
    /// old type and crash.
    pub async fn guest_config(
        &self,
        to: &HostName,
        guest_path: &str,
    ) -> Result<BTreeMap<String, String>, ReadError> {
        let path = format!("{guest_path}/config");
        self.get(to, path, &[("current", "1")], READ_LIMIT, wire::guest_config).await
    }

    /// `None` if this version of PVE lacks the call (containers before 9.0).
    pub async fn precondition(
        &self,
        to: &HostName,
        guest_path: &str,
    ) -> Result<Option<wire::Precondition>, ReadError> {
        let path = format!("{guest_path}/migrate");
        match self.get(to, path, &[], READ_LIMIT, wire::precondition).await {
            Ok(seen) => Ok(Some(seen)),
            Err(ReadError::Refused { status: 501, .. }) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// PVE lists only the mappings on which the token has `Mapping.Audit`, without an error.
    pub async fn pci_mappings(
        &self,
        to: &HostName,
    ) -> Result<BTreeMap<String, Vec<String>>, ReadError> {
        self.get(to, "/cluster/mapping/pci".into(), &[], READ_LIMIT, wire::pci_mappings).await
    }

    pub async fn running_machine(
        &self,
        to: &HostName,
        guest_path: &str,
    ) -> Result<Option<String>, ReadError> {
        let path = format!("{guest_path}/status/current");
        self.get(to, path, &[], BEFORE_REQUEST_LIMIT, wire::running_machine).await
    }

    pub async fn qemu_machines(
        &self,
        to: &HostName,
        node: &str,
    ) -> Result<BTreeSet<String>, ReadError> {
        let path = format!("/nodes/{node}/capabilities/qemu/machines");
        self.get(to, path, &[], READ_LIMIT, wire::qemu_machines).await
    }

    /// The snippets on a storage of `node`. Without `Datastore.Allocate` the list is empty.
    pub async fn snippets(
        &self,
        to: &HostName,
        node: &str,
        storage: &str,
    ) -> Result<Vec<String>, ReadError> {
        let path = format!("/nodes/{node}/storage/{storage}/content");
        self.get(to, path, &[("content", "snippets")], READ_LIMIT, wire::volumes).await
    }

    /// Whether `node` takes over the firewall's state of a VM's connections (PVE 9).
    pub async fn takes_connections(&self, to: &HostName, node: &str) -> Result<bool, ReadError> {
        let path = format!("/nodes/{node}/capabilities/qemu/migration");
        self.get(to, path, &[], BEFORE_REQUEST_LIMIT, wire::takes_connections).await
    }

    /// Replication jobs of the guests on a node, or only those of `guest`.
    pub async fn replications(
        &self,
        to: &HostName,
        node: &str,
        guest: Option<&str>,
    ) -> Result<Vec<wire::Replication>, ReadError> {
        let params: Vec<(&str, &str)> = guest.map(|guest| ("guest", guest)).into_iter().collect();
        let path = format!("/nodes/{node}/replication");
        self.get(to, path, &params, READ_LIMIT, wire::replications).await
    }

    pub async fn manager_status(&self, to: &HostName) -> Result<wire::HighAvailability, ReadError> {
        let path = "/cluster/ha/status/manager_status".into();
        self.get(to, path, &[], READ_LIMIT, wire::manager_status).await
    }

    pub async fn ha_resources(&self, to: &HostName) -> Result<Vec<wire::HaResource>, ReadError> {
        self.get(to, "/cluster/ha/resources".into(), &[], READ_LIMIT, wire::ha_resources).await
    }

    /// `None` if this version of PVE has groups instead of rules (before 9.0).
    pub async fn ha_rules(
        &self,
        to: &HostName,
    ) -> Result<Option<Vec<wire::HaAffinity>>, ReadError> {
        let path = "/cluster/ha/rules".into();
        match self.get(to, path, &[], READ_LIMIT, wire::ha_rules).await {
            Ok(rules) => Ok(Some(rules)),
            Err(ReadError::Refused { status: 501, .. }) => Ok(None),
            Err(error) => Err(error),
        }
    }

    pub async fn ha_groups(&self, to: &HostName) -> Result<Vec<wire::HaAffinity>, ReadError> {
        self.get(to, "/cluster/ha/groups".into(), &[], READ_LIMIT, wire::ha_groups).await
    }

    pub async fn shutdown_policy(&self, to: &HostName) -> Result<Option<String>, ReadError> {
        self.get(to, "/cluster/options".into(), &[], READ_LIMIT, wire::shutdown_policy).await
    }

    pub async fn storages(&self, to: &HostName) -> Result<Vec<wire::StorageEntry>, ReadError> {
        self.get(to, "/storage".into(), &[], READ_LIMIT, wire::storages).await
    }

    /// `None` if Ceph is not in use.
    pub async fn ceph_monitors(
        &self,
        to: &HostName,
        node: &str,
    ) -> Result<Option<Vec<wire::CephDaemon>>, ReadError> {
        let path = format!("/nodes/{node}/ceph/mon");
        match self.get(to, path, &[], READ_LIMIT, wire::ceph_monitors).await {
            Ok(monitors) => Ok(Some(monitors)),
            Err(error) if error.says_no_ceph() => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// `kind` is `mgr` or `mds`.
    pub async fn ceph_daemons(
        &self,
        to: &HostName,
        node: &str,
        kind: &str,
    ) -> Result<Vec<wire::CephDaemon>, ReadError> {
        self.get(to, format!("/nodes/{node}/ceph/{kind}"), &[], READ_LIMIT, wire::ceph_daemons)
            .await
    }

    pub async fn ceph_disks(
        &self,
        to: &HostName,
        node: &str,
    ) -> Result<Vec<wire::CephDaemon>, ReadError> {
        let path = format!("/nodes/{node}/ceph/osd");
        self.get(to, path, &[], READ_LIMIT, wire::ceph_disks).await
    }

    pub async fn ceph_pools(&self, to: &HostName, node: &str) -> Result<Vec<CephPool>, ReadError> {
        self.get(to, format!("/nodes/{node}/ceph/pool"), &[], CEPH_LIMIT, wire::ceph_pools).await
    }

    pub async fn crush_rules(
        &self,
        to: &HostName,
        node: &str,
    ) -> Result<wire::CrushRules, ReadError> {
        self.get(to, format!("/nodes/{node}/ceph/crush"), &[], CEPH_LIMIT, wire::crush_rules).await
    }

    pub async fn ceph_status(&self, to: &HostName) -> Result<CephStatus, ReadError> {
        self.get(to, "/cluster/ceph/status".into(), &[], CEPH_LIMIT, wire::ceph_status).await
    }

    pub async fn ceph_noout(&self, to: &HostName) -> Result<bool, ReadError> {
        self.get(to, "/cluster/ceph/flags".into(), &[], READ_LIMIT, wire::ceph_noout).await
    }

    /// Ceph's objection to stopping a daemon, if any.
    pub async fn ceph_safety(
        &self,
        to: &HostName,
        node: &str,
        service: &str,
        id: &str,
    ) -> Result<Option<String>, ReadError> {
        let path = format!("/nodes/{node}/ceph/cmd-safety");
        let params = [("service", service), ("id", id), ("action", "stop")];
        self.get(to, path, &params, READ_LIMIT, wire::ceph_safety).await
    }

    /// `None` if the host does not list the task.
    pub async fn task(
        &self,
        to: &HostName,
        node: &str,
        upid: &str,
    ) -> Result<Option<wire::TaskEntry>, ReadError> {
        let path = format!("/nodes/{node}/tasks/{upid}/status");
        match self.get(to, path, &[], READ_LIMIT, wire::task_status).await {
            Ok(task) => Ok(Some(task)),
            Err(ReadError::Refused { status: 400, sentence })
                if sentence.contains("no such task") =>
            {
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    /// The last lines of a task's log.
    pub async fn task_log_end(
        &self,
        to: &HostName,
        node: &str,
        upid: &str,
    ) -> Result<Vec<String>, ReadError> {
        self.log_end(to, format!("/nodes/{node}/tasks/{upid}/log")).await
    }

    /// The last lines of the log of a replication job's last run.
    pub async fn replication_log_end(
        &self,
        to: &HostName,
        node: &str,
        job: &str,
    ) -> Result<Vec<String>, ReadError> {
        self.log_end(to, format!("/nodes/{node}/replication/{job}/log")).await
    }

    /// PVE counts the lines of a log from its start, so its length is read first.
    async fn log_end(&self, to: &HostName, path: String) -> Result<Vec<String>, ReadError> {
        let first = [("limit", "1")];
        let total =
            self.get(to, path.clone(), &first, READ_LIMIT, wire::task_log).await?.total_lines;

        let start = total.saturating_sub(LOG_LINES).to_string();
        let limit = LOG_LINES.to_string();
        let last = [("start", start.as_str()), ("limit", limit.as_str())];
        Ok(self.get(to, path, &last, READ_LIMIT, wire::task_log).await?.lines)
    }

    /// Running and finished tasks of a node.
    pub async fn node_tasks(
        &self,
        to: &HostName,
        node: &str,
        filter: &[(&str, &str)],
    ) -> Result<Vec<wire::TaskEntry>, ReadError> {
        let mut params = vec![("source", "all")];
        params.extend_from_slice(filter);
        let path = format!("/nodes/{node}/tasks");
        self.get(to, path, &params, READ_LIMIT, wire::tasks).await
    }
}

/// Whether a reply may be PVE's own. A reverse proxy also answers while the host is off.
fn is_from_pve(reply: &Reply) -> bool {
    let body = reply.body.trim_ascii_start();
    let is_web_page = body.starts_with(b"<");
    let is_status_of_pve =
        matches!(reply.status, 200 | 400 | 401 | 403 | 424 | 500 | 501 | 595..=599);
    let has_envelope = || body.starts_with(b"{") && body.windows(6).any(|key| key == b"\"data\"");
    !is_web_page && (is_status_of_pve || has_envelope())
}

/// One clause for a reply that is not PVE's.
fn foreign_reply(to: &HostName, reply: &Reply) -> String {
    let answer = format!("{} {}", reply.status, reply.reason.trim());
    let answer = answer.trim_end();
    if (300..400).contains(&reply.status) {
        format!("{to} redirects elsewhere ({answer}); its URL must name PVE's own port 8006")
    } else {
        format!("{to} cannot be reached: a proxy or another server answers in its place ({answer})")
    }
}

/// One clause for a reply other than 200: host, request, reason, and the remedy if it is known.
fn refusal(to: &HostName, token: &str, path: &str, reply: &Reply) -> String {
    let text = wire::error_text(&reply.body).unwrap_or_else(|| reply.reason.trim().to_owned());
    let text = if text.is_empty() { format!("status {}", reply.status) } else { text };

    match reply.status {
        401 => unauthorised(to, token, &text),
        403 => forbidden(to, token, &text),
        301 | 302 | 307 | 308 => foreign_reply(to, reply),
        501 => format!("{to} does not know this call: {text}"),
        595 => format!("{to} could not connect to the host it should forward to: {text}"),
        // The host runs the report itself and gives up after 30 s without output.
        596..=599 if path.ends_with("/report") => format!(
            "{to} did not finish its report in 30 s ({text}); `pvereport` there shows which command \
             hangs"
        ),
        596..=599 => format!("{to} lost the host it forwarded to: {text}"),
        _ => format!("{to} answered: {text}"),
    }
}

/// PVE returns `Authentication failed!` for a wrong secret and for an unknown, expired or disabled
/// token. While pmxcfs restarts, it may do so for a valid token.
fn unauthorised(to: &HostName, token: &str, text: &str) -> String {
    format!(
        "{to} does not accept the token {token}: {text} (it is missing or expired, or its secret is \
         wrong; `spot setup` repairs that. To replace it yourself, also grant its ACLs again with \
         `spot rights`, write the secret where `token` in spot.yaml points, and restart the \
         service, because a reload keeps the old secret)"
    )
}

/// For `Permission check failed (/vms/100, VM.Migrate)`: the missing privilege, its path, and the
/// command that grants it.
fn forbidden(to: &HostName, token: &str, text: &str) -> String {
    let named = text
        .split_once('(')
        .and_then(|(_, rest)| rest.split_once(')'))
        .and_then(|(inside, _)| inside.split_once(','));
    let Some((path, right)) = named else {
        return format!("{to} does not let the token {token} do this: {text}");
    };

    let path = path.trim();
    let right = right.trim();
    // Grant it on all guests; otherwise the next guest would lack it again.
    let at = if path.starts_with("/vms/") { "/vms" } else { path };
    let grant = rights::grant(token, at, right);
    format!("the token {token} lacks {right} on {path}: {grant}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reply(status: u16, reason: &str, body: &str) -> Reply {
        Reply { status, reason: reason.into(), date: None, body: body.into() }
    }

    fn said(status: u16, reason: &str, body: &str) -> String {
        refusal(&"host1".into(), "spot@pve!spot", "/cluster/status", &reply(status, reason, body))
    }

    #[test]
    fn a_refused_token_is_reported_with_its_remedy() {
        let sentence = said(401, "Authentication failed!", "");
        assert!(
            sentence.starts_with("host1 does not accept the token spot@pve!spot: Authentication")
        );
        for step in ["`spot setup`", "ACLs", "`token` in spot.yaml", "restart"] {
            assert!(sentence.contains(step), "{step}: {sentence}");
        }
    }

    #[test]
    fn a_missing_privilege_names_its_path_and_command() {
        let body = r#"{"data":null,"message":"Permission check failed (/vms/100, VM.Migrate)\n"}"#;
        let sentence = said(403, "Permission check failed (/vms/100, VM.Migrate)", body);
        assert!(sentence.contains("lacks VM.Migrate on /vms/100"), "{sentence}");
        assert!(
            sentence.contains("pveum acl modify /vms --roles SpotGuest --tokens 'spot@pve!spot'")
        );

        let power = said(403, "Permission check failed (/nodes/pve3, Sys.PowerMgmt)", "");
        assert!(power.contains("acl modify /nodes/pve3 --roles SpotNode"), "{power}");

        let root = said(403, "Permission check failed (user != root@pam)", "");
        assert!(root.contains("user != root@pam"));
    }

    #[test]
    fn the_reason_phrase_is_used_if_the_body_is_empty() {
        assert_eq!(
            said(500, "VM is locked (backup)", r#"{"data":null}"#),
            "host1 answered: VM is locked (backup)"
        );
        assert!(said(595, "No route to host", "").ends_with("forward to: No route to host"));
        assert_eq!(said(500, "", ""), "host1 answered: status 500");
    }

    #[derive(Clone)]
    struct Says(Result<Reply, TransportError>);

    #[spot_backend::async_trait(?Send)]
    impl Transport for Says {
        async fn send(&self, _: Call) -> Result<Reply, TransportError> {
            self.0.clone()
        }
    }

    #[tokio::test]
    async fn a_host_counts_as_reached_only_if_pve_answers() {
        let cases = [
            (reply(502, "Bad Gateway", "<html><title>502 Bad Gateway</title></html>"), false),
            (reply(502, "Bad Gateway", ""), false),
            (reply(503, "Service Unavailable", "no available server"), false),
            (reply(404, "Not Found", "404 page not found"), false),
            (reply(302, "Found", ""), false),
            (reply(200, "OK", "\n<!DOCTYPE html>"), false),
            (reply(401, "Authentication failed!", ""), true),
            (reply(595, "Connection refused", ""), true),
            (reply(503, "Service Unavailable", r#"{"data":null}"#), true),
        ];

        for (reply, is_reached) in cases {
            let client = Client::new(Says(Ok(reply.clone())), "spot@pve!spot".into());
            let error = client.cluster_status(&"host1".into()).await.err();
            assert_eq!(!matches!(error, Some(ReadError::Unreached(_))), is_reached, "{reply:?}");
        }
    }

    #[tokio::test]
    async fn every_reply_to_a_post_is_success_failure_or_unclear() {
        let upid = "UPID:pve1:00000600:0008360B:6B03C034:qmigrate:100:root@pam!full:";
        let accepted = reply(200, "OK", &format!(r#"{{"data":"{upid}"}}"#));
        let cases = [
            (Ok(accepted), "accepted"),
            (Ok(reply(200, "OK", r#"{"data":null}"#)), "accepted"),
            (Ok(reply(200, "OK", r#"{"da"#)), "ambiguous"),
            (Ok(reply(500, "VM is locked (migrate)", "")), "refused"),
            (Ok(reply(403, "Permission check failed", "")), "refused"),
            (Ok(reply(401, "No ticket", "")), "refused"),
            (Ok(reply(501, "Method not implemented", "")), "refused"),
            (Ok(reply(595, "Connection refused", "")), "undelivered"),
            (Ok(reply(596, "Connection timed out", "")), "ambiguous"),
            (Ok(reply(502, "Bad Gateway", "<html>")), "ambiguous"),
            (Ok(reply(599, "Too many redirections", "")), "ambiguous"),
            (Err(TransportError::Unreached("refused".into())), "undelivered"),
            (Err(TransportError::Untrusted("other".into())), "undelivered"),
            (Err(TransportError::Lost("timed out".into())), "ambiguous"),
        ];

        for (answer, meant) in cases {
            let client = Client::new(Says(answer.clone()), "spot@pve!spot".into());
            let answered = client.post(&"host1".into(), "/x".into(), Vec::new()).await;
            let got = match &answered {
                RequestResult::Accepted { .. } => "accepted",
                RequestResult::Sent { .. } => "sent",
                RequestResult::Refused { .. } => "refused",
                RequestResult::Undelivered { .. } => "undelivered",
                RequestResult::Ambiguous { .. } => "ambiguous",
            };
            assert_eq!(got, meant, "{answer:?}");
        }
    }
}
