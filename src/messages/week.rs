//! Where the hours of a week went: the causes for which hosts were on, and what would save them.

use super::Row;

pub const ROWS: &[Row] = &[
    (
        "backup_wakes",
        "A host is not woken for a backup if it has not been used since its last one. The exception is a host that another one needs.",
        "",
    ),
    // What would save the hours.
    (
        "change/in_use",
        "if nobody used it then, raise the thresholds of `in_use`, or add a client to a door's `ignore`",
        "",
    ),
    (
        "change/guest_in_use",
        "if nobody used it then, raise its thresholds under `in_use`. `spot why {guest}` shows its load",
        "",
    ),
    ("change/own_load", "if that is no real work, raise `idle.below` of {host}", ""),
    ("change/dry_run", "set `mode: act` in spot.yaml", ""),
    ("saves_most/title", "Where you could save most", ""),
    (
        "nothing_to_save",
        "Apart from the always-on hosts, no host was on for more than an hour.",
        "",
    ),
    ("unknown", "No hours are known yet. They are counted while the service runs.", ""),
];
