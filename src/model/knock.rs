//! A magic packet received from another sender.

use jiff::Timestamp;

use super::Mac;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Knock {
    /// The network card it is addressed to.
    pub mac: Mac,
    /// The sender: an IP address, or a hardware address if the packet came without IP.
    pub from: String,
    /// Whether the sender is this machine.
    pub from_here: bool,
    pub at: Timestamp,
}
