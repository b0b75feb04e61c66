//! What a changed policy means, and what the calendar makes of a window.

use super::Row;

/// For commits that change only comments or notation.
pub const NOTHING: &str = "no effective change";

pub const ROWS: &[Row] = &[
    ("nothing", NOTHING, ""),
    // Hosts.
    ("host", "{of}: {key} {from} → {to}", ""),
    ("host/proven/true", "{of}: its wake counts as tested (wake.proven)", ""),
    ("host/proven/false", "{of}: its wake no longer counts as tested (wake.proven)", ""),
    ("host/enforce/true", "{of}: switching it on manually no longer keeps it on (enforce)", ""),
    ("host/enforce/false", "{of}: switching it on manually keeps it on again (enforce)", ""),
    ("host/knock/true", "{of}: a wake-up packet for it keeps it on (knock)", ""),
    ("host/knock/false", "{of}: a wake-up packet for it no longer keeps it on (knock)", ""),
    ("host/quiet", "{of}: its quiet hours are now {to}", ""),
    ("host/quiet/none", "{of} no longer has quiet hours", ""),
    ("host/inhibit", "{of}: inhibit off for {from} → {to}", ""),
    // Policies by their names.
    ("policy", "policy {of}: {key} {from} → {to}", ""),
    ("policy/for_backups", "policy {of} now keeps hosts on for {to}", ""),
    ("policy/for_backups/none", "policy {of} no longer keeps hosts on for backups", ""),
    ("policy/when_full", "the schedule {of} starts when {to}", ""),
    ("policy/when_full/none", "policy {of} no longer wakes hosts when others are full", ""),
    // Guests.
    ("guest", "{key} {to}, not {from}", ""),
    ("guest/run", "run {to} (no host is woken for these hours)", ""),
    ("guest/run/none", "`run` is removed", ""),
    ("guest/in_use", "while in use: {to}", ""),
    ("guest/in_use/ignore", "the load of these guests no longer counts as use", ""),
    ("guest/pinned/true", "pinned to their host", ""),
    ("guest/pinned/false", "no longer pinned", ""),
    ("guest/restart/true", "may move by a restart", ""),
    ("guest/restart/false", "may not move by a restart", ""),
    ("guest/local_disks", "local disks: {to}", ""),
    ("guest/apart", "kept apart as {to}", ""),
    ("guest/apart/nothing", "no longer kept apart", ""),
    ("guest/knock/true", "started by a wake-up packet", ""),
    ("guest/knock/false", "no longer started by a wake-up packet", ""),
    (
        "guest/idle",
        "after these guests stop, their host now waits {to} before it sleeps, instead of {from}",
        "",
    ),
    ("guest/preemptible/true", "preemptible", ""),
    ("guest/preemptible/false", "no longer preemptible", ""),
    // The cluster.
    ("quorum", "quorum: {key} {from} → {to}", ""),
    ("quorum/spare", "spare votes {from} → {to}", ""),
    ("quorum/evidence/runtime", "quorum is judged by the votes that corosync reports", ""),
    ("quorum/evidence/configured", "quorum is judged by configured votes only", ""),
    ("quorum/rescue/wake", "hosts are woken when the quorum is in danger", ""),
    ("quorum/rescue/tell", "hosts are no longer woken when the quorum is in danger", ""),
    ("quorum/qnetd", "the QDevice's server runs in guest {to}", ""),
    ("quorum/qnetd/none", "the place of the QDevice's server is no longer given", ""),
    ("quorum/qnetd/outside", "the QDevice's server runs outside the cluster", ""),
    ("migrations", "migrations: {key} {from} → {to}", ""),
    ("migrations/per_host", "migrations at once per host {from} → {to}", ""),
    ("migrations/bandwidth", "migration bandwidth {from} → {to}", ""),
];
