//! What is wrong with the ZFS pools of a host.

use spot_messages::list;
use spot_model::HostName;

use crate::facts::{Blocked, blocked};
use crate::ledger::upkeep::HostHealth;

/// Names the suspended pools of `host`. The same block keeps the host on when it is due to sleep.
pub fn suspension_warning(host: &HostName, health: &HostHealth) -> Option<Blocked> {
    let pools = list(health.suspended_pools());
    (!pools.is_empty()).then(|| blocked!("zfs_suspended", host, pools))
}
