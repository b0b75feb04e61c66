//! Reads which Ceph daemons run where, whether Ceph can do without those of a host, and its status.

use spot_model::{Answer, CephLayout, CephPool, CephReading, HostName, ObservedCeph};

use super::ApiJob;
use crate::client::ReadError;
use crate::wire::{CephDaemon, FailureDomain};

/// A daemon that Ceph's `cmd-safety` can judge: a monitor, an OSD or a metadata server.
struct CheckedDaemon {
    service: &'static str,
    id: String,
    node: String,
}

impl CheckedDaemon {
    fn all(service: &'static str, daemons: Vec<CephDaemon>) -> impl Iterator<Item = CheckedDaemon> {
        daemons.into_iter().map(move |CephDaemon { name, node }| CheckedDaemon {
            service,
            id: name,
            node,
        })
    }

    fn name(&self) -> String {
        format!("{}.{}", self.service, self.id)
    }
}

impl ApiJob<'_> {
    pub(super) async fn ceph(&mut self, host: &HostName) -> Result<ObservedCeph, String> {
        let to = self.context.entry_host(host);
        let node = self.context.endpoints().node(host).to_owned();
        let client = &self.context.client;
        let Some(mut daemons) = self.monitors_and_osds(&to, &node).await? else {
            return Ok(ObservedCeph::default());
        };
        let layout = self.layout_of(&daemons);

        let servers = self.at(&to, client.ceph_daemons(&to, &node, "mds")).await?;
        daemons.extend(CheckedDaemon::all("mds", servers));
        daemons.retain(|daemon| daemon.node == node);

        let managers = self.at(&to, client.ceph_daemons(&to, &node, "mgr")).await?;
        let (local_managers, other_managers): (Vec<_>, Vec<_>) =
            managers.into_iter().partition(|manager| manager.node == node);

        let mut ceph = ObservedCeph {
            daemons: daemons.iter().map(CheckedDaemon::name).collect(),
            layout,
            ..ObservedCeph::default()
        };
        ceph.daemons.extend(local_managers.iter().map(|manager| format!("mgr.{}", manager.name)));
        if ceph.daemons.is_empty() {
            return Ok(ceph);
        }

        // `cmd-safety` does not know managers, so the last one is recognised here.
        if !self.is_any_online(&other_managers)
            && let Some(last) = local_managers.first()
        {
            ceph.needed = Some((format!("mgr.{}", last.name), "no other manager runs".into()));
        }

        ceph.status = self.at(&to, client.ceph_status(&to)).await?;
        if ceph.has_osds() {
            let flagged = &ceph.status.noout_for;
            let has_own_flag =
                flagged.contains(&node) || ceph.osds().all(|osd| flagged.contains(osd));
            ceph.noout = has_own_flag || self.at(&to, client.ceph_noout(&to)).await?;
        }

        if ceph.osds().count() > 1 {
            ceph.pool_by_osd = self.pool_by_osd(&to, &node).await?;
        }

        for daemon in &daemons {
            let call = client.ceph_safety(&to, &node, daemon.service, &daemon.id);
            if let Some(objection) = self.at(&to, call).await? {
                ceph.needed = Some((daemon.name(), objection));
                if daemon.service == "osd" && ceph.status.is_healthy {
                    ceph.pool_without_spare = self.pool_without_spare(&to, &node).await;
                }
                break;
            }
        }
        Ok(ceph)
    }

    pub(super) async fn ceph_layout(&mut self) -> Result<Answer, String> {
        let endpoints = self.context.endpoints();
        let mut failure = None;
        for host in self.hosts_to_ask_about_ceph()? {
            match self.monitors_and_osds(&host, endpoints.node(&host)).await {
                Ok(Some(daemons)) => return Ok(Answer::CephLayout(self.layout_of(&daemons))),
                Ok(None) => {}
                Err(error) => failure = Some(error.to_string()),
            }
        }
        failure.map_or(Ok(Answer::CephLayout(CephLayout::new())), Err)
    }

    /// Takes one request, unless the host that answered last time no longer does.
    pub(super) async fn ceph_status(&mut self) -> Result<CephReading, String> {
        let client = &self.context.client;
        let mut failure = None;
        for host in self.hosts_to_ask_about_ceph()? {
            match self.at(&host, client.ceph_status(&host)).await {
                Ok(status) => {
                    self.context.cache.borrow_mut().ceph_entry = Some(host);
                    return Ok(CephReading::Status(status));
                }
                Err(error) if error.says_no_ceph() => {}
                // The other hosts would refuse the token too.
                Err(error @ ReadError::Refused { status: 403, .. }) => return Err(error.into()),
                Err(error) => {
                    if self.is_timeout_of_ceph(&host, &error).await {
                        return Ok(CephReading::TimedOut);
                    }
                    failure = Some(error.to_string());
                }
            }
        }
        failure.map_or(Ok(CephReading::NotInstalled), Err)
    }

    /// Whether it was Ceph that did not respond, and not the API of `host` as a whole.
    async fn is_timeout_of_ceph(&mut self, host: &HostName, error: &ReadError) -> bool {
        match error {
            ReadError::Refused { status: 500, sentence } => {
                sentence.contains("timeout") || sentence.contains("timed out")
            }
            ReadError::Lost(_) | ReadError::Refused { status: 596, .. } => {
                self.at(host, self.context.client.cluster_status(host)).await.is_ok()
            }
            ReadError::Refused { .. }
            | ReadError::Unreached(_)
            | ReadError::Untrusted(_)
            | ReadError::Unreadable(_) => false,
        }
    }

    /// The hosts that are on. Not all of them need have Ceph installed.
    fn hosts_to_ask_about_ceph(&self) -> Result<Vec<HostName>, String> {
        let mut hosts = self.context.hosts_to_ask(self.now());
        let cache = self.context.cache.borrow();
        hosts.retain(|host| cache.online.contains(host));
        hosts.sort_by_key(|host| cache.ceph_entry.as_ref() != Some(host));

        if hosts.is_empty() { Err("no host with an address is on".to_owned()) } else { Ok(hosts) }
    }

    /// The monitors and OSDs of the cluster; `None` if `node` has no Ceph.
    async fn monitors_and_osds(
        &mut self,
        to: &HostName,
        node: &str,
    ) -> Result<Option<Vec<CheckedDaemon>>, ReadError> {
        let client = &self.context.client;
        let Some(monitors) = self.at(to, client.ceph_monitors(to, node)).await? else {
            return Ok(None);
        };

        let osds = self.at(to, client.ceph_disks(to, node)).await?;
        Ok(Some(
            CheckedDaemon::all("mon", monitors).chain(CheckedDaemon::all("osd", osds)).collect(),
        ))
    }

    fn layout_of(&self, daemons: &[CheckedDaemon]) -> CephLayout {
        let endpoints = self.context.endpoints();
        let mut layout = CephLayout::new();
        for daemon in daemons {
            layout.entry(endpoints.host(&daemon.node)).or_default().push(daemon.name());
        }
        layout
    }

    /// The name of a pool whose rule can put several copies on one host.
    async fn pool_by_osd(&mut self, to: &HostName, node: &str) -> Result<Option<String>, String> {
        let client = &self.context.client;
        let pools = self.at(to, client.ceph_pools(to, node)).await?;
        let rules = self.at(to, client.crush_rules(to, node)).await?;

        for pool in pools {
            match pool.crush_rule.and_then(|id| rules.get(&id)) {
                Some(FailureDomain::HostOrLarger) => {}
                Some(FailureDomain::Osd) => return Ok(Some(pool.name)),
                None => return Err(format!("the CRUSH map has no rule for pool {}", pool.name)),
            }
        }
        Ok(None)
    }

    /// This only explains an objection of Ceph, so a failed read must not hide that objection.
    async fn pool_without_spare(&mut self, to: &HostName, node: &str) -> Option<CephPool> {
        let pools = self.at(to, self.context.client.ceph_pools(to, node)).await.ok()?;
        pools.into_iter().find(|pool| pool.size <= pool.min_size)
    }

    /// Whether the last poll saw the host of one of these daemons online.
    fn is_any_online(&self, daemons: &[CephDaemon]) -> bool {
        let endpoints = self.context.endpoints();
        let cache = self.context.cache.borrow();
        daemons.iter().any(|daemon| cache.online.contains(&endpoints.host(&daemon.node)))
    }
}
