//! What a BMC, a plug or a meter shows of its machine.

/// One reading of a BMC, plug or meter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PowerReading {
    /// Whether its machine is off; `None` if the way cannot tell.
    pub off: Option<bool>,
    pub milliwatts: Option<u64>,
}
