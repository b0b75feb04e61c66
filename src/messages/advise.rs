//! What `spot advise` finds, asks and proposes.

use super::Row;

pub const ROWS: &[Row] = &[
    // Which hosts may sleep.
    (
        "spare/risk",
        "HA manages guests here, and the cluster has no vote to spare while hosts sleep. If one more host reboots or fails then, HA resets every host that runs its guests.",
        "",
    ),
    (
        "votes/ha",
        "While HA has guests, its watchdog resets a host that is without quorum for a minute. That crashes the guests of the host. With more votes for one host, a reboot of that host would reset the others. With a QDevice, a reboot of the QDevice could do so while hosts sleep. So neither is recommended as a way to save power.",
        "",
    ),
    // What keeps each on.
    ("guest", "{guest} on {host} {why}.", ""),
    ("option/one_guest", "`{text}` does not name exactly one guest; write its number", ""),
    (
        "hours/odd",
        "`{text}` names no hours; write them like `on 17:00-23:00`, `on Mon-Fri 19:00-01:00, Sat,Sun 09:00-24:00` or `off 01:00-07:00`, or write `on demand` or `always on`",
        "",
    ),
    // The policy.
    (
        "policy/title",
        "Proposed by `spot advise` on {date}, from PVE's history. Change what does not fit.",
        "",
    ),
    ("policy/windows", "{host} is on for the regular use of its guests, {hours} h a week.", ""),
    ("host/always_on", "{host} is always on.", ""),
    (
        "host/no_mac",
        "{host} cannot be woken yet: add `mac:` with the address of its network card.",
        "",
    ),
    // A later advice finds the owner's choice by this comment, so its words must not change.
    (
        "host/by_request",
        "{host} is off until it is requested. `spot advise` keeps it so while this comment is here.",
        "",
    ),
    // The same holds for this one.
    (
        "rule/keep_for_vote",
        "Left where it is for as long as the quorum keeps its host on anyway: {names}.",
        "",
    ),
    ("rule/stop", "Shut down when {host} sleeps, and started again with it: {names}.", ""),
    ("rule/move", "Moved away when {host} sleeps, and back for its next window: {names}.", ""),
    ("rule/move_once", "Moved once to the host that is always on: {names}.", ""),
    ("rule/keep", "The host stays on while this runs: {names}.", ""),
    ("rule/for", "The rule for {names}.", ""),
    ("rule/last", "Every other guest is shut down when its host sleeps, and started with it.", ""),
    (
        "rule/last_ct",
        "Every other container is shut down when its host sleeps, and started with it.",
        "",
    ),
    ("policy/own_hours_on", "{host} is on from {from} to {until}, as you chose.", ""),
    ("policy/own_windows", "{host} is on in these windows, as you chose.", ""),
    ("policy/own_hours", "{host} is off from {from} to {until}, unless something keeps it on.", ""),
    (
        "old_replica",
        "{host} has no window, so its replica of HA guest {guest} grows old while it sleeps. After a failure, the HA manager may start that guest with this old data",
        "",
    ),
    (
        "old_replica/remedy",
        "give {host} a daily window, or replicate to a host that is always on",
        "",
    ),
];
