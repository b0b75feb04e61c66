//! The sentences of notifications, except those in `blocked`.

use super::Row;

pub const ROWS: &[Row] = &[
    (
        "quorate",
        "the cluster has lost its quorum, so no guest can be started or changed",
        "spot quorum shows whose votes are missing",
    ),
    ("quorate/cause", "{sentence}; {hosts} went down just before", ""),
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
    ("missing", "{host} went off unexpectedly", "check {host}; switch it on, or spot up {host}"),
    ("missing/always_on", "{host} went off unexpectedly", "check {host}, and switch it on"),
    (
        "missing/power_cut",
        "there was a power cut, and {host} has not come back on by itself",
        "spot tries to wake {host} if it is needed; if it stays off, switch it on",
    ),
    ("rescue", "spot is waking {host}, because {why}", ""),
    (
        "sleeps",
        "{host} will be powered off at {until}. Until then it is on for this reason: {why}",
        "to keep it on longer, run spot up {host}",
    ),
    (
        "sleeps/guests",
        "with `in_use: wait` in its rule, a guest is not stopped while it is in use",
        "",
    ),
    (
        "sleeps/not",
        "{host} is due to be powered off at {until}, but {why}",
        "to let {host} sleep, shut that guest down; `spot why {host}` shows the other remedies",
    ),
    (
        "sleeps/use_limit",
        "guest {guest} on {host} is still in use, but spot waits for it only until {until}",
        "to keep it running, run spot up --guest {guest}; `at_most` under `in_use` sets this limit",
    ),
    (
        "sleeps/unneeded",
        "{host} is no longer needed and will be powered off at {until}",
        "to keep it on longer, run spot up {host}",
    ),
    (
        "found_on",
        "{host} stays on at least until {until}, because {why}",
        "to keep it on longer, run spot up {host}; after spot freeze {host}, spot leaves it alone",
    ),
    (
        "came_back",
        "{host} stays on at least until {until}, because {why}",
        "if it was not switched on manually, check its firmware's wake-up and power-loss settings",
    ),
    (
        "lease_ended",
        "{ended_by} ended the lease of {by} for {host}",
        "if it is still needed, run spot up {host}",
    ),
    (
        "lease_ended/shut",
        "{host} was shut down manually, which ended the lease of {by}",
        "if it is still needed, run spot up {host}",
    ),
    ("still_open", "still open since {since}: {sentence}", ""),
    ("hour/keep", "Keep {host} on for another hour", ""),
    ("hour/wake", "Wake {host} for an hour", ""),
    ("hour/log", "a notification about {host} is sent without its link: {why}", ""),
    ("taken", "the commit \"{subject}\" by {author} is in force: {changes}", ""),
];
