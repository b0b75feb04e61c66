//! What a host costs, whether it is ready, and whether it can be woken.

pub mod cost;
pub(crate) mod logins;
pub mod pools;
pub mod readiness;
pub mod sender;
pub mod spare;
pub mod traffic;
pub mod wake_card;
pub mod ways;
