//! The forecast: when each host will be on in the coming days, and how certain that is.
//!
//! Each plan notes a few facts here. `status/week` turns them into hours when somebody asks, because
//! that is too slow for every turn. The terms:
//!
//! - A *stay* ([`ForeseenStay`]) is a time in which a host has one reason to be on, such as a
//!   request or a film. Its *trust* ([`Trust`]) says whether the choice of voters may rely on it.
//! - A host's *own hours* (`own_hours`) follow from its windows and its stays. They leave out its
//!   vote and the needs of other hosts, which are its *users* (`users`).
//! - An *assumption* ([`Assumption`]) answers all that is unknown about one host, such as when a
//!   film ends. A *course* ([`Course`]) is one way in which the days may go, with an assumption for
//!   every host. A time is certain only if all courses agree on it.
//! - A *voter* is on because the quorum relies on its vote (`votes`). A *stand-in* is a voter in
//!   place of a cheaper host.

mod host;
pub(crate) mod own_hours;
pub(crate) mod settings;
pub(crate) mod users;
mod votes;

pub(super) use self::host::awaited_guests;
pub use self::host::{
    Assumption, Ending, ForeseenStay, HostOutlook, StaySource, Trust, USE_KNOWN_WITHIN,
};
pub(crate) use self::votes::Course;
pub use self::votes::VoteOutlook;
