//! The stages that switch hosts on and off.

pub mod ahead;
pub(super) mod grounds;
pub(super) mod power_off;
pub(super) mod questions;
pub(super) mod wake;
pub(super) mod warnings;
pub(super) mod ways;
