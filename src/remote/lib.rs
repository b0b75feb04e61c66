//! How people and programs reach the running service, and how it reaches them: the control socket
//! of the command line, the web UI with its API, notification channels, and Home Assistant.
//!
//! All of them show the status that the service publishes, and hand commands to its inbox. None
//! talks to PVE.

pub mod control;
pub mod home_assistant;
pub mod notify;
pub mod web;
