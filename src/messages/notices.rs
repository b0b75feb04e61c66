//! The sentences of notifications, except those in `blocked`.

use super::Row;

pub const ROWS: &[Row] = &[
    (
        "quorate",
        "the cluster is not quorate: nothing can be started or changed",
        "spot quorum shows whose votes are missing",
    ),
    (
        "refused",
        "a newer policy was refused, the last valid one stays: {why}",
        "spot check shows every fault with its line",
    ),
    (
        "unreached",
        "{why}; the policy in force stays",
        "spot doctor shows what is asked, and what it answers",
    ),
    ("missing", "{host} went off unexpectedly", "check {host}; switch it on, or spot up {host}"),
    ("missing/always_on", "{host} went off unexpectedly", "check {host}, and switch it on"),
    ("rescue", "{host} is woken: {why}", ""),
    (
        "sleeps",
        "{host} goes off at {until}; it is on because {why}",
        "spot up {host} keeps it on, spot freeze {host} leaves it as it is",
    ),
    (
        "found_on",
        "{host} stays on until {until}: {why}",
        "spot up {host} keeps it on, spot freeze {host} leaves it as it is",
    ),
    (
        "came_back",
        "{host} stays on until {until}: {why}",
        "if it was not switched on manually, check its firmware's wake-up and power-loss settings",
    ),
    (
        "lease_ended",
        "{ended_by} ended the lease of {by} for {host}",
        "spot up {host} takes a new one",
    ),
    (
        "lease_ended/shut",
        "{host} was shut down manually, which ended the lease of {by}",
        "spot up {host} takes a new one",
    ),
    ("taken", "\"{subject}\" by {author} is in force: {changes}", ""),
];
