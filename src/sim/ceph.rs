//! Ceph with one replicated pool, whose copies lie on different hosts or OSDs. Every combination of
//! those shares some placement group, and Ceph never moves a copy elsewhere.
//!
//! Without a pool, Ceph neither stalls nor objects unless an event says so.

use std::collections::BTreeSet;

use spot_model::HostName;

use super::ceph_state::{Ceph, CephPoolFile, FailureDomain};
use super::file::WorldFile;
use super::power::Host;
use super::world::World;

/// PVE's default, which a home gets if enough of its hosts have OSDs.
const DEFAULT_POOL: CephPoolFile =
    CephPoolFile { size: 3, min_size: 2, failure_domain: FailureDomain::Host };

impl Ceph {
    pub fn new(file: &WorldFile) -> Ceph {
        let osd_hosts =
            file.hosts.iter().filter(|host| host.ceph.iter().any(|daemon| is_osd(daemon))).count();

        Ceph {
            pool: file.ceph_pool.or((osd_hosts >= DEFAULT_POOL.size).then_some(DEFAULT_POOL)),
            noout: file.noout,
            noout_for: file
                .hosts
                .iter()
                .filter(|host| host.noout)
                .map(|host| host.name.clone())
                .collect(),
            needs_all: file.ceph_needed,
            ..Ceph::default()
        }
    }
}

fn is_osd(daemon: &str) -> bool {
    daemon.parse::<u32>().is_ok()
}

impl Host {
    pub(crate) fn has_ceph_daemon(&self, name: &str) -> bool {
        self.ceph.iter().any(|daemon| daemon == name)
    }

    pub(crate) fn osds(&self) -> impl Iterator<Item = &String> {
        self.ceph.iter().filter(|daemon| is_osd(daemon))
    }
}

impl World {
    /// The hosts that run any daemon of Ceph.
    pub fn ceph_hosts(&self) -> BTreeSet<HostName> {
        self.hosts
            .values()
            .filter(|host| !host.ceph.is_empty())
            .map(|host| host.name.clone())
            .collect()
    }

    pub(crate) fn ceph_responds(&self) -> bool {
        !self.ceph.times_out && (self.ceph.pool.is_none() || self.monitors_have_quorum(None))
    }

    pub(crate) fn has_osd_down(&self, host: &Host) -> bool {
        host.osds().next().is_some()
            && (!host.phase.in_cluster() || self.ceph.failed_disks.contains(&host.name))
    }

    /// The state of the placement groups that have the fewest copies.
    pub(crate) fn worst_pg_state(&self) -> &'static str {
        if !self.has_enough_copies(None) {
            "undersized+degraded+peered"
        } else if self.ceph.is_recovering {
            "active+recovery_wait+degraded"
        } else if self.ceph.needs_all || self.hosts.values().any(|host| self.has_osd_down(host)) {
            "active+undersized+degraded"
        } else {
            "active+clean"
        }
    }

    /// What `ceph SERVICE ok-to-stop ID` objects. It lets an OSD stop that is still catching up.
    pub(crate) fn ceph_objection(&self, service: &str, id: &str) -> Option<String> {
        if self.ceph.needs_all {
            return Some(format!(
                "stopping {service}.{id} would leave too few copies of some data"
            ));
        }
        self.ceph.pool?;

        let (is_safe, objection) = match service {
            "osd" => (self.has_enough_copies(Some(id)), "unsafe to stop osd(s) at this time"),
            "mon" => {
                (self.monitors_have_quorum(Some(id)), "not enough monitors would be available")
            }
            _ => (self.running_daemons("mds", Some(id)) > 0, "insufficient standby MDS daemons"),
        };
        (!is_safe).then(|| objection.to_owned())
    }

    fn has_enough_copies(&self, without_osd: Option<&str>) -> bool {
        let Some(pool) = self.ceph.pool else { return true };

        // How many of these OSDs of one host can have a copy of the same data.
        let places = |osds: usize| match pool.failure_domain {
            FailureDomain::Host => osds.min(1),
            FailureDomain::Osd => osds,
        };
        let missing_osds = |host: &Host| {
            let is_stopped = without_osd.is_some_and(|osd| host.has_ceph_daemon(osd));
            if host.phase.in_cluster() {
                usize::from(self.has_osd_down(host)) + usize::from(is_stopped)
            } else {
                host.osds().count()
            }
        };

        let copies =
            pool.size.min(self.hosts.values().map(|host| places(host.osds().count())).sum());
        let missing = self.hosts.values().map(|host| places(missing_osds(host))).sum();
        copies.saturating_sub(missing) >= pool.min_size
    }

    /// A home that names no monitor has them elsewhere.
    fn monitors_have_quorum(&self, without_node: Option<&str>) -> bool {
        let all = self.hosts.values().filter(|host| host.has_ceph_daemon("mon")).count();
        all == 0 || self.running_daemons("mon", without_node) > all / 2
    }

    fn running_daemons(&self, kind: &str, without_node: Option<&str>) -> usize {
        self.hosts
            .values()
            .filter(|host| host.has_ceph_daemon(kind) && host.phase.in_cluster())
            .filter(|host| without_node != Some(host.node.as_str()))
            .count()
    }
}
