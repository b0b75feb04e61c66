//! `spot advise`: a policy from the cluster's own history, and what it would save.
//!
//! `reading` asks the cluster and changes nothing. Everything after it is calculated: `usage` finds
//! when each guest was in use, `week` and `needs` make windows of that, `votes` says which hosts
//! may sleep, and `choices` asks the planner what keeps each on. `proposal` writes the policy, and
//! `trial` lets the real service play it for a week on a simulated copy of the cluster.

pub mod choices;
mod draft;
mod home;
pub mod hosts;
pub mod needs;
pub mod proposal;
pub mod reading;
pub mod savings;
pub mod trial;
mod usage;
pub mod votes;
mod week;

pub use home::{Home, Setting};
