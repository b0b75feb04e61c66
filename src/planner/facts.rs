//! Facts: what follows from the policy, the observation and the ledger, for the whole planner.
//!
//! Nothing here decides whether a host is on, or what happens next. Each module answers one kind of
//! question, and the later ones in this list build on the earlier ones:
//!
//! | module | subject |
//! |---|---|
//! | [`input`] | [`Facts`] and [`Guest`], which nearly every function takes, and the graph of needs |
//! | `blocked` | how any check says no, with its cause and its remedy |
//! | [`priority`] | pauses and outages, and what takes priority over what |
//! | [`hosts`] | what a host costs, and whether it can be woken |
//! | [`guests`] | what ties a guest to its host |
//! | [`storages`] | what the storages of a server mean for it |
//! | [`leases`] | which requests are in force |
//! | [`usage`] | whether a guest is in use, and how long `spot` waits for it |
//! | [`windows`] | the hours of guests, and the cheapest hours of a window |
//! | [`backups`] | what a backup needs |
//! | `power_cycle` | how long a host takes to go off and to come back |
//! | [`doors`] | connections and wake-up packets for guests |

pub mod backups;
mod blocked;
pub mod doors;
pub mod guests;
pub mod hosts;
pub mod input;
pub mod leases;
pub(crate) mod power_cycle;
pub mod priority;
pub mod storages;
pub mod usage;
pub mod windows;

pub use blocked::{Blocked, Blocker, Nuance, PlanResult};
pub use input::guest_phase::GuestPhase;
pub use input::view::{Facts, Guest};

pub use crate::blocked;
