//! Where guests fit, and which hosts must be on to carry them.

pub mod assignment;
pub(super) mod capacity;
pub(super) mod demand;
pub(super) mod evacuation;
pub mod immobile_guests;
pub(super) mod pool;
pub(super) mod postponement;
pub(super) mod relief;
pub(super) mod staying;
