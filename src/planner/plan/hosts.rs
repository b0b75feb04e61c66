//! The stages that switch hosts on and off.

pub mod ahead;
mod ceph_order;
pub mod coming_sleeps;
pub(super) mod hooks;
mod hourly_limit;
pub(super) mod power_off;
pub(super) mod questions;
pub(super) mod refusal_facts;
mod servers_last;
mod silent;
pub(super) mod test_wake;
pub(super) mod undone;
mod unresponsive;
pub(super) mod wake;
pub(super) mod warnings;
pub(super) mod ways;
