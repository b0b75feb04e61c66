//! `spot` powers off the hosts of a Proxmox VE cluster while they are not needed.
//!
//! This crate puts the program together. `cli` has the grammar and the small commands, and no other
//! module imports it. `daemon` starts the service, `doctor` checks an installation, and `setup`
//! makes one. The control loop is in `spot_service`. `docs/contributing/architecture.md` is the map
//! of all crates.

mod advise;
mod check;
pub mod cli;
mod client;
pub mod config;
mod config_path;
mod connect;
mod daemon;
mod doctor;
mod files;
mod init;
mod local_machine;
mod logging;
mod notify;
mod quorum;
mod setup;
mod terminal;

use jiff::Timestamp;

/// The present time for short-lived commands: the wall clock, shifted to the service's clock if the
/// two differ. Long-running commands take their time from a backend.
#[expect(clippy::disallowed_methods, reason = "commands that end at once have no site to ask")]
fn now() -> Timestamp {
    Timestamp::now() + client::service_view::clock_offset()
}
