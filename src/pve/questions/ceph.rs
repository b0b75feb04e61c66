//! Reads which Ceph daemons run on a host, and whether Ceph can do without them.

use spot_model::{Answer, HostName, ObservedCeph};

use super::ApiJob;
use crate::client::ReadError;
use crate::wire::CephDaemon;

/// A daemon that Ceph's `cmd-safety` can judge: a monitor, an OSD or a metadata server.
struct CheckedDaemon {
    service: &'static str,
    id: String,
}

impl CheckedDaemon {
    fn name(&self) -> String {
        format!("{}.{}", self.service, self.id)
    }
}

impl ApiJob<'_> {
    pub(super) async fn ceph(&mut self, host: &HostName) -> Result<Answer, String> {
        let to = self.context.entry_host(host);
        let node = self.context.endpoints().node(host).to_owned();
        let client = &self.context.client;
        let Some(monitors) = self.at(&to, client.ceph_monitors(&to, &node)).await? else {
            return Ok(Answer::Ceph(ObservedCeph::default()));
        };

        let daemons = self.checked_daemons(&to, &node, monitors).await?;
        let managers = self.at(&to, client.ceph_daemons(&to, &node, "mgr")).await?;
        let (local_managers, other_managers): (Vec<_>, Vec<_>) =
            managers.into_iter().partition(|manager| manager.node == node);

        let mut ceph = ObservedCeph {
            daemons: daemons.iter().map(CheckedDaemon::name).collect(),
            ..ObservedCeph::default()
        };
        ceph.daemons.extend(local_managers.iter().map(|manager| format!("mgr.{}", manager.name)));

        // `cmd-safety` does not know managers, so the last one is recognised here.
        if !self.is_any_online(&other_managers)
            && let Some(last) = local_managers.first()
        {
            ceph.needed = Some((format!("mgr.{}", last.name), "no other manager runs".into()));
        }

        if daemons.is_empty() {
            return Ok(Answer::Ceph(ceph));
        }

        ceph.noout = self.at(&to, client.ceph_noout(&to)).await?;
        for daemon in &daemons {
            let call = client.ceph_safety(&to, &node, daemon.service, &daemon.id);
            if let Some(objection) = self.at(&to, call).await? {
                ceph.needed = Some((daemon.name(), objection));
                break;
            }
        }
        Ok(Answer::Ceph(ceph))
    }

    /// The monitors, OSDs and metadata servers on `node`. `monitors` are those of the cluster.
    async fn checked_daemons(
        &mut self,
        to: &HostName,
        node: &str,
        monitors: Vec<CephDaemon>,
    ) -> Result<Vec<CheckedDaemon>, ReadError> {
        let client = &self.context.client;
        let mut daemons = Vec::new();
        for monitor in monitors.into_iter().filter(|monitor| monitor.node == node) {
            daemons.push(CheckedDaemon { service: "mon", id: monitor.name });
        }
        for number in self.at(to, client.ceph_disks(to, node)).await? {
            daemons.push(CheckedDaemon { service: "osd", id: number.to_string() });
        }
        let servers = self.at(to, client.ceph_daemons(to, node, "mds")).await?;
        for server in servers.into_iter().filter(|server| server.node == node) {
            daemons.push(CheckedDaemon { service: "mds", id: server.name });
        }
        Ok(daemons)
    }

    /// Whether the last poll saw the host of one of these daemons online.
    fn is_any_online(&self, daemons: &[CephDaemon]) -> bool {
        let endpoints = self.context.endpoints();
        let cache = self.context.cache.borrow();
        daemons.iter().any(|daemon| cache.online.contains(&endpoints.host(&daemon.node)))
    }
}
