//! The sentences of notifications, except those in `blocked`.

use super::Row;

pub const ROWS: &[Row] = &[
    (
        "refused",
        "a newer policy was refused, the last valid one stays: {why}",
        "spot check shows every error with its line",
    ),
    (
        "unreached",
        "{why}; the policy in force stays",
        "spot doctor tries to fetch the policies and shows the error",
    ),
];
