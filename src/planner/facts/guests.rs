//! What ties a guest to its host, to a storage or to other guests.

pub(crate) mod hook_scripts;
pub mod obstacle;
pub mod originals;
pub mod own_rule;
pub mod pci_mappings;
pub mod pve_settings;
pub mod start_at_boot;
pub mod state_storage;
