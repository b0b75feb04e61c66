//! `spot` powers off the hosts of a Proxmox VE cluster while they are not needed.
//!
//! This crate is the program: the service, its journal, and everything through which people and
//! devices reach it. The decisions are in `spot_planner` and the safety check is in `spot_gate`.
//! `docs/architecture.md` is the map of all crates.

pub mod advise;
pub mod cli;
pub mod config;
pub mod control;
pub mod copy;
pub mod home_assistant;
pub mod io;
pub mod journal;
pub mod notify;
pub mod service;
pub mod story;
pub mod web;
