//! The purposes of operations, by the first word of their code in JSON.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Row, codes, fill};

codes! {
    /// The kind of a move.
    PurposeCode {
        Wake "wake"
        Empty "empty"
        Rest "rest"
        Place "place"
        Stop "stop"
    }
}

/// A move as the JSON has it: its kind, then its host or guest, such as `wake host3`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Purpose(pub String);

impl Purpose {
    pub fn code(&self) -> PurposeCode {
        self.0.split(' ').next().unwrap_or_default().into()
    }
}

/// The displayed purpose of an operation: `rest host2` is to power off host2.
pub fn purpose(code: &str) -> String {
    let (verb, what) = code.split_once(' ').unwrap_or((code, ""));
    ROWS.iter()
        .find(|(name, ..)| *name == verb)
        .map_or_else(|| code.to_owned(), |row| fill(*row, &[("what", &what)]).1)
}

pub const ROWS: &[Row] = &[
    ("wake", "wake {what}", ""),
    ("empty", "stop or move the guests of {what}", ""),
    ("rest", "power off {what}", ""),
    ("place", "run {what}", ""),
    ("stop", "stop {what}", ""),
];
