//! The record of the votes with which the safety check has allowed a power-off.

use std::fmt;

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuorumCheck {
    /// The votes without this host and all others that may be leaving, including `from_qdevice`.
    pub remaining: u32,
    pub from_qdevice: u32,
    /// The votes of the whole cluster.
    pub expected: u32,
    pub needed: u32,
    /// The votes that the policy keeps above the `needed` ones.
    pub spare: u32,
    /// The figures come from corosync.conf, not from the running corosync.
    pub by_configured_votes: bool,
}

impl fmt::Display for QuorumCheck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let QuorumCheck { remaining, from_qdevice, expected, needed, spare, .. } = *self;

        write!(f, "{remaining} of {expected} votes remain")?;
        if from_qdevice > 0 {
            write!(f, " ({from_qdevice} from the QDevice)")?;
        }

        write!(f, ", and {needed} {} needed", if needed == 1 { "is" } else { "are" })?;
        if spare > 0 {
            write!(f, ", plus {spare} to spare")?;
        }
        if self.by_configured_votes {
            f.write_str(" (according to corosync.conf, with `evidence: configured`)")?;
        }
        Ok(())
    }
}
