//! Guests that wait, keep running or depend on each other.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "started_in_drain",
        "guest {guest} was started on {host}, but spot stops it again, because {host} is drained",
        "to let guests run there again: [spot undrain {host}]",
    ),
    (
        "traffic_uncounted",
        "guest {guest} has only passed-through cards, so spot cannot see its network traffic",
        "set `in_use.when` in its rule to a signal that says when the guest is in use",
    ),
    (
        "needs_mismatch/startup",
        "on {host}, the start order of guest {guest} does not fit how the guests need each other",
        "on {host}: `{command}`",
    ),
    (
        "needs_mismatch/no_storage",
        "guest {guest} serves storage {storage} by its rule, but PVE has no such storage enabled",
        "correct `serves` in its rule; `pvesm status` lists the storages",
    ),
    (
        "guest_runs_on",
        "guest {guest} should be stopped but is still running: {why}",
        "shut it down yourself",
    ),
    ("guest_stays", "guest {guest} keeps {host} on: {why}", ""),
    (
        "guest_waits",
        "guest {guest} waits: {why}",
        "spot tries again; remove the cause, or move or start guest {guest} yourself",
    ),
    (
        "guest_waits/replicating",
        "PVE is replicating its disks",
        "wait until the replication has finished",
    ),
    (
        "guest_waits/down",
        "guest {guest} should run on {host}, but does not{cause}",
        "`spot why {guest}` shows what it waits for; you can also start guest {guest} yourself",
    ),
    (
        "guest_waits/harmed",
        "the move of guest {guest} to {to} failed: {why}",
        "spot does not try that move again before {at}; if you have removed the cause: {command}",
    ),
    (
        "guest_waits/interrupted",
        "the move of guest {guest} failed{because}, so spot leaves it alone for {pause}",
        "after that, its rule decides whether it moves to another host, stops or stays",
    ),
    (
        "guest_waits/harmed_twice",
        "spot no longer moves guest {guest} to {to}, because that failed twice: {why}",
        "remove the cause, then {command}; a change of the guest's configuration or an update of PVE allows another try too",
    ),
    (
        "guest_waits/mac",
        "guest {guest} is not started, because guest {other} runs with the same MAC address",
        "stop guest {other}, or give one of them another MAC address in PVE",
    ),
    ("guest_needed", "guest {guest} keeps {host} on, because it {why}", ""),
    ("still_needed", "guest {guest} is not shut down yet, because it {why}", ""),
    ("runs_without", "guest {guest} runs, but {why}", ""),
    (
        "needed_not_ready",
        "guest {guest} waits for guest {needed}, which is not ready after 10 min: {missing}",
        "check guest {needed} and the `ready_when` of its rule; spot goes on waiting",
    ),
    (
        "needs_circle",
        "guests {guests} need each other, so spot neither starts nor stops them",
        "remove one of them from `needs`, or move its disks off the storage that another one serves",
    ),
    (
        "needs_unknown",
        "guest {guest} needs guest {needed}, which spot does not know, so it is not started",
        "correct `needs` in its rule; PVE shows the name of a guest only while its host is on",
    ),
    (
        "needs_unknown/ambiguous",
        "guest {guest} is not started: it needs {needed}, but guests {guests} have that name",
        "write the VMID of the right guest in the policy instead of its name, or rename the others",
    ),
    (
        "guest_copy",
        "guest {guest} stays off, because it has the name of guest {other} and may be a copy",
        "if you want it to run, start it yourself once",
    ),
    (
        "guest_copy/mac",
        "guest {guest} stays off, because it has the same MAC address as guest {other}",
        "give one of them another MAC address in PVE, or start guest {guest} yourself",
    ),
    (
        "host_fenced",
        "the HA manager fenced {fenced} while it slept, and moved guest {guest} to {to}",
        "check the guest's disks, because local ones stay behind; wake a host before you add its guests to HA",
    ),
    ("guest_cannot_come", "guest {guest} cannot move to {host}: it {why}", ""),
    (
        "guest_cannot_come/short",
        "guest {guest} does not move to {host}, which stays on for less than half an hour",
        "run `spot up {host} --for 2h`, or write a longer window",
    ),
    (
        "guest_in_use/stays",
        "guest {guest} keeps running on {host} while it is in use",
        "spot stops or moves it once it is idle",
    ),
    (
        "guest_in_use/checked",
        "guest {guest} keeps running on {host} while spot checks whether it is in use",
        "wait; the check takes a few minutes",
    ),
    (
        "guest_in_use",
        "guest {guest} is not restarted on {host} while it is or may be in use",
        "it moves once it is idle; `in_use` in its rule says what counts as use",
    ),
    (
        "guest_locked",
        "guest {guest} on {host} is locked ({lock})",
        "wait until the lock is released; if no task of guest {guest} runs any more: {unlock}",
    ),
    (
        "guest_locked/hibernation",
        "guest {guest} on {host} is still locked after a failed hibernation ({why})",
        "free some space if that storage is full, and then unlock the guest: {unlock}",
    ),
    (
        "guest_locked/backup",
        "guest {guest} on {host} is being backed up",
        "wait until the backup has finished",
    ),
    (
        "guest_off",
        "guest {guest} has been off since {since}. It was shut down or has crashed, so spot starts it only on demand",
        "start it in PVE, or run spot up --guest {guest}",
    ),
    (
        "guest_left_paused",
        "guest {guest} has been {state} on {host} since its migration",
        "`qm resume {guest}` resumes it; the log of its migration shows what went wrong",
    ),
    (
        "guest_left_paused/resume",
        "guest {guest} did not resume from hibernation on {host}, and its saved state is lost",
        "restart it with `qm stop {guest} && qm start {guest}` on {host}; the log of its start task shows the error",
    ),
];
