//! DNS and TLS for the connections that `spot` opens, to PVE and to everything else.
//!
//! **Does not know:** what is sent over a connection.

mod resolver;
pub mod tls;

pub use resolver::Resolver;
pub use tls::{Fingerprint, Trust, tls_config, unpinned};
