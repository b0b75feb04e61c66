//! Whether a guest is in use, and how long `spot` waits for it.

pub mod activity;
pub mod idle_level;
pub mod load;
pub mod waits;
