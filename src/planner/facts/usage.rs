//! Whether a guest is in use, and how long `spot` waits for it.

pub mod activity;
pub mod idle_level;
pub mod idle_watch;
pub mod load;
pub(crate) mod peaks;
pub mod settings;
pub mod thresholds;
pub mod waits;
