//! Why the service's journal or socket cannot be used, and what helps.

use super::Row;

pub const ROWS: &[Row] = &[
    (
        "busy",
        "the service is busy; it may still do what you asked",
        "see `spot history` in a moment",
    ),
    ("no_host", "there is no host {host}", "known hosts: {known}"),
    (
        "not_understood",
        "the request is not understood: {why}",
        "use the `spot` command, or the HTTP API",
    ),
];
