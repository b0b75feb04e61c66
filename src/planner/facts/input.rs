//! The input of every rule, and what is worked out from it once in each turn.

pub mod foreign_backups;
pub mod graph;
pub(crate) mod guest_phase;
pub mod guest_storages;
pub mod host_mounts;
pub mod identity;
mod job_storages;
pub(crate) mod later_backups;
pub mod own_times;
pub mod repeated_runs;
pub mod server_lookups;
pub mod storage_links;
pub mod storage_servers;
pub(crate) mod upkeep_runs;
pub(crate) mod view;
pub mod watts;
