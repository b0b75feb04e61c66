//! What the owner can do about the mounts that keep a NAS guest running.

use spot_model::HostName;
use spot_planner::facts::Facts;
use spot_planner::facts::guests::pve_settings::restrict_storage;
use spot_planner::facts::storages::mounts::{hosts_that_need, step_before_unmount};

/// A storage whose server is to stop, and which other hosts mount.
pub struct OtherMounts {
    pub storage: String,
    pub server_host: HostName,
    pub fix: MountFix,
}

pub enum MountFix {
    /// `command` leaves the storage on these `hosts` only.
    Restrict { hosts: Vec<HostName>, command: String },
    /// An always-on host cannot do without it until the owner has taken this `step`.
    Needed { step: String },
}

impl OtherMounts {
    /// `None` if all other hosts that mount `storage` need it, and may sleep too.
    pub(super) fn of(
        facts: &Facts<'_>,
        storage: &str,
        server_host: &HostName,
    ) -> Option<OtherMounts> {
        let needing = hosts_that_need(facts, storage, server_host);
        let lasting_need = needing
            .iter()
            .filter(|host| facts.is_always_on(host))
            .find_map(|host| step_before_unmount(facts, storage, host));
        let has_idle_mount = facts
            .seen
            .storages
            .iter()
            .any(|listed| listed.name == storage && !needing.contains(&&listed.host));

        let fix = match lasting_need {
            Some(step) => MountFix::Needed { step },
            None if has_idle_mount => MountFix::Restrict {
                command: restrict_storage(facts.seen, storage, needing.iter().copied()),
                hosts: needing.into_iter().cloned().collect(),
            },
            None => return None,
        };
        Some(OtherMounts { storage: storage.to_owned(), server_host: server_host.clone(), fix })
    }
}
