//! Which hosts and guests depend on the server of a storage.

pub mod boot_order;
pub mod served;
