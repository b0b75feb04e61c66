//! The value `quorate` of `/cluster/status`, which can be out of date.
//!
//! Each API worker of PVE keeps it until the members or the version of corosync.conf change. It
//! therefore misses the loss and the return of a QDevice, and `pvecm expected`. A real worker is
//! replaced after some requests; a simulated one never is.

use spot_model::HostName;

use crate::power::CachedQuorum;
use crate::world::World;

impl World {
    /// Whether `/cluster/status` of `host` shows a quorum.
    pub(crate) fn shows_quorum(&self, host: &HostName) -> bool {
        self.valid_quorum_cache(host).map_or_else(|| self.quorate(host), |cached| cached.quorate)
    }

    pub(crate) fn refresh_quorum_cache(&mut self, host: &HostName) {
        if self.valid_quorum_cache(host).is_some() {
            return;
        }

        let cached = CachedQuorum {
            members: self.members_seen_by(host).cloned().collect(),
            config_version: self.hardware.config_version(host),
            quorate: self.quorate(host),
        };
        self.host_mut(host).cached_quorum = Some(cached);
    }

    fn valid_quorum_cache(&self, host: &HostName) -> Option<&CachedQuorum> {
        self.hosts[host].cached_quorum.as_ref().filter(|cached| {
            self.members_seen_by(host).eq(&cached.members)
                && cached.config_version == self.hardware.config_version(host)
        })
    }

    fn members_seen_by(&self, host: &HostName) -> impl Iterator<Item = &HostName> {
        self.hosts.keys().filter(move |other| self.sees(host, other))
    }
}
