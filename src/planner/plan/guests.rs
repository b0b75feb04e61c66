//! The stages that move, start and stop guests.

pub(super) mod after_backup;
pub(super) mod drain;
mod due;
pub(super) mod needs;
pub(super) mod pacing;
pub(super) mod place;
pub(super) mod preempt;
mod resume;
pub(super) mod servers;
pub(super) mod start;
pub(super) mod stopping;
pub(super) mod timed;
pub mod transfers;
pub(super) mod undo;
