//! `spot advise`: a policy from the owner's answers, and what it would save.
//!
//! `reading` asks the cluster and changes nothing. Everything after it is calculated from that and
//! from the owner's `answers`, some of which change the home itself (`answered`). `usage` finds when
//! each guest was in use, and `week`, `windows` and `suggestion` make hours of that. `deciding` says
//! what happens to each guest, and `votes` which hosts may be off together. `proposal` writes the
//! policy, `whole` puts these steps together, `summary` tells the result, and `trial` lets the real
//! service run it for a week on a simulated copy of the cluster.

mod answered;
pub mod answers;
pub mod choices;
mod deciding;
pub mod dependencies;
pub mod doors;
mod draft;
mod home;
pub mod hosts;
mod hours;
mod jobs;
pub mod last_rule;
pub mod needs;
pub mod prices;
pub mod proposal;
pub mod reading;
pub mod replication;
pub mod roles;
mod room;
mod rules;
mod saved_hours;
pub mod savings;
pub mod suggestion;
pub mod summary;
pub mod time_zone;
pub mod trial;
mod typed_hours;
mod usage;
pub mod votes;
mod week;
mod weekdays;
mod whole;
mod windows;

pub use home::{Home, Setting};
pub use hours::described as hours_in_words;
pub use whole::WholeAdvice;
