//! The version of QEMU on a host, and the machine versions that follow from it.

use std::fmt;

use serde::{Deserialize, Serialize};

/// `"9.2"`. A VM keeps the version of the host on which it was started.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(try_from = "String", into = "String")]
pub struct QemuVersion(u8, u8);

/// QEMU has three releases a year, from `.0` to `.2`.
const LAST_MINOR: u8 = 2;
const OLDEST_MAJOR: u8 = 6;

impl QemuVersion {
    pub(crate) fn machine(self) -> String {
        format!("pc-i440fx-{self}")
    }

    /// This version, and the older ones whose machines it can run.
    pub(crate) fn and_older(self) -> impl Iterator<Item = QemuVersion> {
        let of_year = |major| (0..=LAST_MINOR).map(move |minor| QemuVersion(major, minor));
        (OLDEST_MAJOR..=self.0).flat_map(of_year).filter(move |version| *version <= self)
    }
}

impl Default for QemuVersion {
    fn default() -> QemuVersion {
        QemuVersion(9, 2)
    }
}

impl fmt::Display for QemuVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.0, self.1)
    }
}

impl TryFrom<String> for QemuVersion {
    type Error = String;

    fn try_from(text: String) -> Result<QemuVersion, String> {
        match text.split_once('.').map(|(major, minor)| (major.parse(), minor.parse())) {
            Some((Ok(major @ OLDEST_MAJOR..), Ok(minor @ ..=LAST_MINOR))) => {
                Ok(QemuVersion(major, minor))
            }
            _ => Err(format!("`{text}` is not a version of QEMU; write one such as \"9.2\"")),
        }
    }
}

impl From<QemuVersion> for String {
    fn from(version: QemuVersion) -> String {
        version.to_string()
    }
}
