//! `spot` powers off the hosts of a Proxmox VE cluster while they are not needed.
//!
//! This crate puts the program together: `cli` parses and prints, `config` reads `spot.yaml`,
//! `daemon` starts the service, `doctor` checks an installation, and `setup` makes one. The control
//! loop is in `spot_service`. `docs/architecture.md` is the map of all crates.

pub mod cli;
pub mod config;
mod connect;
mod daemon;
mod doctor;
mod local_machine;
mod setup;
