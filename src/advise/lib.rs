//! `spot advise`: a policy from the cluster's own history, and what it would save.
//!
//! `reading` asks the cluster and changes nothing. Everything after it is calculated from that and
//! from the owner's `answers`, some of which change the home itself (`answered`). `usage` finds when
//! each guest was in use, `week` and `needs` make windows of that, `votes` says which hosts may
//! sleep, and `deciding` what happens to each guest. `proposal` writes the policy, `whole` puts
//! these steps together, `summary` tells the result, and `trial` lets the real service run it for a
//! week on a simulated copy of the cluster. `sleep_offer` finds what would let a host sleep that
//! the proposal leaves on.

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
pub mod needs;
pub mod prices;
pub mod proposal;
pub mod reading;
pub mod replication;
pub mod roles;
mod rules;
mod saved_hours;
pub mod savings;
pub mod sleep_offer;
pub mod summary;
pub mod time_zone;
pub mod trial;
mod typed_hours;
mod usage;
pub mod votes;
mod week;
mod weekdays;
mod whole;

pub use home::{Home, MOVE_TAG, Setting};
pub use hours::described as hours_in_words;
pub use spot_policy::STOP_TAG;
pub use whole::WholeAdvice;
