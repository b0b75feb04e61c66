//! What backup jobs need of the hosts that may sleep. The wakes for backups follow from this, and the
//! reports about backups read it.

pub(super) mod hosts;
pub(super) mod quiet_hours;
pub(super) mod repeated;
pub(super) mod wakes;
