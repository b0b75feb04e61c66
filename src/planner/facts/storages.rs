//! Which hosts and guests depend on the server of a storage.

pub mod mounts;
pub mod served;
pub mod undeclared;
