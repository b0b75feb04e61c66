//! Types for CPUs, as hosts report them.
//!
//! PVE reports the model and the flags of `/proc/cpuinfo`, and since version 9 also the vendor
//! (recorded).

use std::collections::BTreeSet;
use std::fmt;

use serde::{Deserialize, Serialize};

/// A host's CPU, from its own `/nodes/{n}/status`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CpuModel {
    /// The model name: `Intel(R) N100`.
    pub model: String,
    /// `GenuineIntel`, `AuthenticAMD`; missing in PVE 8.
    #[serde(default)]
    pub vendor: Option<String>,
    /// The CPU features that the kernel lists: `avx2`, `aes`, …
    #[serde(default)]
    pub flags: BTreeSet<String>,
}

/// The CPU's manufacturer, as far as it matters to guests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CpuVendor {
    Intel,
    Amd,
}

impl fmt::Display for CpuVendor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            CpuVendor::Intel => "Intel",
            CpuVendor::Amd => "AMD",
        })
    }
}

impl CpuModel {
    /// The manufacturer, taken from the model name if no vendor is reported.
    pub fn maker(&self) -> Option<CpuVendor> {
        match self.vendor.as_deref() {
            Some("GenuineIntel") => Some(CpuVendor::Intel),
            Some("AuthenticAMD") => Some(CpuVendor::Amd),
            Some(_) => None,
            None if self.model.contains("Intel") => Some(CpuVendor::Intel),
            None if self.model.contains("AMD") => Some(CpuVendor::Amd),
            None => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manufacturer_is_known_by_vendor_or_model() {
        let processor = |vendor: Option<&str>, model: &str| CpuModel {
            model: model.into(),
            vendor: vendor.map(str::to_owned),
            ..CpuModel::default()
        };
        let makers = [
            (processor(None, "Intel(R) N100"), Some(CpuVendor::Intel)),
            (processor(None, "AMD Ryzen 7 5700G with Radeon Graphics"), Some(CpuVendor::Amd)),
            (processor(Some("AuthenticAMD"), "Example CPU"), Some(CpuVendor::Amd)),
            (processor(Some("HygonGenuine"), "Hygon C86"), None),
            (processor(None, "Example CPU"), None),
        ];

        for (processor, maker) in makers {
            assert_eq!(processor.maker(), maker, "{}", processor.model);
        }
    }
}
