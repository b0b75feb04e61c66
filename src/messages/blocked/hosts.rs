//! Hosts that are lost, not ready, busy, frozen or drained.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "frozen_unknown",
        "no host is named {host} any more; its freeze has no effect",
        "freeze it under its new name, then [spot unfreeze {host}]",
    ),
    (
        "unknown_host",
        "the policy names {host}, but the cluster has no such host",
        "use the host's node name in PVE, or set `node:` for it; a machine goes under `machines:` in spot.yaml",
    ),
    (
        "no_url",
        "{host} is in the cluster and missing in spot.yaml, so nothing is powered off",
        "`spot setup` adds it; or add `{host}: { url: \"https://{address}:8006\" }` under `hosts:` of spot.yaml, with the `pins` that `spot doctor` shows, and reload spot",
    ),
    (
        "host_frozen",
        "nothing needs {host}, but it is frozen and stays on",
        "[spot unfreeze {host}]",
    ),
    (
        "host_frozen/off",
        "{host} is needed, but it is frozen and stays off",
        "[spot unfreeze {host}]",
    ),
    (
        "drained_long",
        "{host} has been drained for {length}",
        "to let guests return: [spot undrain {host}]",
    ),
    (
        "outside",
        "{host} is on, but outside the cluster: its API answers, and the other hosts do not see it",
        "at its console: `systemctl restart corosync pve-cluster`, then `pvecm status`; else check its network",
    ),
    (
        "low_absent",
        "{host} is off, although it should always be on (tier low)",
        "switch {host} on, unless it is rebooting",
    ),
    (
        "low_absent/here",
        "{host}, on which spot runs, has booted and has not joined the cluster yet",
        "wait a minute; after that, `pvecm status` on {host} shows what is missing",
    ),
    (
        "not_ready",
        "{host} is on but not ready: {why}",
        "check the API of {host}, its quorum (`pvecm status`) and its storages (`pvesm status`)",
    ),
    (
        "not_ready/standalone",
        "{host} is on but not ready: {why}",
        "check the API of {host} and its storages (`pvesm status`)",
    ),
    (
        "not_ready/api",
        "{host} is on, but its API does not answer: {why}",
        "`spot doctor` checks the connection to {host} and its certificate, and says what to fix",
    ),
    (
        "host_not_ready",
        "{host} should be on, but is not ready{cause}",
        "check {host}; `spot why {host}` shows what spot waits for",
    ),
    (
        "reboot_loop",
        "{host} has rebooted at least {times} times within an hour",
        "`journalctl -b -1 -e` on {host} shows how its previous boot ended; also check its power supply and its watchdog",
    ),
    (
        "reboot_stuck",
        "{host} has not come back since it shut down for the program of `spot drain`",
        "check the console of {host}; if it has powered off, [spot up {host}]",
    ),
    ("busy", "{host} stays on for now: {with}", "spot continues when that is over"),
    ("busy/starting", "{host} is on, and not ready yet: {why}", "spot keeps checking"),
    (
        "busy/user_first",
        "{host} turns off after {user}, because {user} uses a storage or guest on {host}",
        "",
    ),
    (
        "busy/user_stays",
        "{host} turns off after {user}, which needs it and cannot turn off yet",
        "`spot why {user}` shows what keeps it on",
    ),
    ("busy/shut", "{host} is being shut down or rebooted manually", ""),
    ("busy/leaving", "{host} is needed, but {with}", "spot continues when it is off"),
    (
        "host_missing",
        "{host} stopped responding; spot does not start its guests elsewhere",
        "check {host}; press its power button, or wake it from here: [spot up {host}]",
    ),
    (
        "host_missing/drained",
        "{host} stopped responding while it was drained",
        "if you have cut its power, nothing is wrong; when your work is done: [spot undrain {host}]",
    ),
    (
        "host_missing/here",
        "{host}, on which spot runs, has booted and has not joined the cluster yet",
        "wait a minute; after that, `pvecm status` on {host} shows what is missing",
    ),
    (
        "host_missing/standalone",
        "{host} does not answer: it was shut down manually, has crashed or lost its network",
        "check {host}; press its power button, or wake it from here: [spot up {host}]",
    ),
    (
        "maintenance",
        "{host} is in PVE's maintenance mode; spot changes nothing there",
        "`ha-manager crm-command node-maintenance disable {node}`",
    ),
    (
        "hook_failed",
        "{host} stays on, because its hook {hook} failed: {why}",
        "remove the cause; to try again at once: [spot down {host}]",
    ),
    (
        "hook_failed/after_on",
        "hook {hook} of {host} failed {times}: {why}",
        "remove the cause; to run the hook again: [spot up {host}]",
    ),
];
