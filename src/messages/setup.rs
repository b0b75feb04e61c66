//! What `spot setup` says and asks, in the order of its steps.

use super::Row;

pub const ROWS: &[Row] = &[
    ("goes_on", "Run `spot setup` again to continue from this step.", ""),
    (
        "token_policy",
        "If PVE's token policy requires an expiry date, add `--expire $(date -d '+30 days' +%s)` to `pveum user token add`.",
        "",
    ),
    ("run_there", "Run these commands as root on any host of the cluster:", ""),
    (
        "exists_already",
        "If PVE reports that a role or the user exists already, you can ignore that message.",
        "",
    ),
    // Connecting.
    (
        "standalone",
        "{host} is the only host, and spot could not wake it while running on it. Install spot on another machine, such as a Raspberry Pi, and run `spot setup` there. Nothing was changed.",
        "",
    ),
    ("pve/no_cluster", "{node} has not joined its cluster; `pvecm status` shows what is wrong", ""),
    // The service.
    (
        "service/silent",
        "the service does not run with this spot.yaml; to find the cause: journalctl -u spot",
        "",
    ),
    // Arming.
    ("page/unknown", "spot finds no address for the web UI; give one with --page", ""),
    ("edit", "This changes {file}, and keeps a copy of it:", ""),
];
