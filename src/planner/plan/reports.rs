//! What the owner is told about the plan. Nothing here requests anything.

pub(super) mod ceph;
pub mod checks;
pub(super) mod guest_use;
pub mod hibernated_backups;
pub mod learning;
pub(super) mod lost_backups;
pub(super) mod missed_backups;
pub mod never_idle;
pub(super) mod outage;
pub(super) mod outcome;
pub(super) mod overdue;
pub(super) mod returning_guests;
pub mod rule_effects;
pub(super) mod stuck_voters;
pub mod token;
pub mod upkeep;
pub(super) mod watchdog;
