//! What the owner can do about a guest whose idle load counts as use.

use super::Row;

pub const ROWS: &[Row] = &[
    (
        "learn",
        "if that is real work, nothing needs changing. If it is idle load: [spot learn {guest}]",
        "",
    ),
    (
        "learn/week",
        "spot waits for about a week for such a load, and then treats it as idle. To end the wait now: [spot learn {guest}]",
        "",
    ),
];
