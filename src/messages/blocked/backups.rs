//! Backups that keep a host on, are at risk, or have failed.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "backups_unseen",
        "{host} stays on for {schedule}, because the backup jobs cannot be read ({why})",
        "spot asks again; `spot doctor` checks the connection and the API token",
    ),
    (
        "backups_unseen/off",
        "{schedule} may not wake {host} in time: the backup jobs cannot be read ({why})",
        "spot asks again; `spot doctor` checks the connection and the API token",
    ),
    (
        "backups_unseen/untimed",
        "{host} stays on for {schedule}, because PVE shows no next run for job {id}",
        "open {id} under Datacenter → Backup, check its schedule, and save it",
    ),
    (
        "backup_lost",
        "backup job {job} failed on {host}, where it covers {guests} ({time}): {status}",
        "read the log of that task in PVE, then repeat the backup",
    ),
    (
        "backup_lost/sleeper",
        "backup job {job} failed on {host}, where it covers {guests} ({time}): {status}",
        "PVE shows the log of that task only while {host} is on, so wake it if it sleeps; then repeat the backup",
    ),
    (
        "backup_lost/server",
        "backup job {job}, whose storage needs {host}, failed on {on} ({time}): {status}",
        "repeat the backup in PVE; if {host} was not ready in time, raise its `ahead`",
    ),
    (
        "backup_lost/guest",
        "backup job {job}, whose storage needs guest {guest}, failed on {on} ({time}): {status}",
        "start that guest, or raise its startup delay if it was booting; then repeat the backup in PVE",
    ),
    (
        "backup_lost/repeated",
        "backup job {job} failed on {host} ({time}): {status}. PVE repeated it when {host} booted. Its storage needs {server}, which was off",
        "repeat the backup in PVE while both are on",
    ),
    (
        "backup_lost/deleted",
        "backup job {job} failed on {host} ({time}). It lists {guests}, which spot does not find in PVE",
        "remove deleted guests from the job under Datacenter → Backup",
    ),
    (
        "backup_lost/unfinished",
        "backup job {job} did not begin on {host}, or was interrupted there ({time})",
        "repeat the backup in PVE; if {host} was still starting at that time, raise its `ahead`",
    ),
    (
        "backup_lost/skipped",
        "backup job {job} left out the guests of {host}, which was off at that time ({time})",
        "repeat the backup in PVE while {host} is on",
    ),
    (
        "no_backup_job",
        "no backup job writes to `{storage}`, so policy {policy} wakes no host for one",
        "PVE's backup jobs write to {storages}",
    ),
    (
        "no_backup_job/none",
        "no backup job writes to `{storage}`, so policy {policy} wakes no host for one",
        "no backup job is enabled: add one under Datacenter → Backup",
    ),
    (
        "backup_running",
        "a backup runs on {host}",
        "wait until it has finished, or set `inhibit: {backups: false}` for {host}",
    ),
    (
        "backup_stuck",
        "a backup on {host} has been running since {since}, for more than 24 hours",
        "read the log of that task in PVE and check its storage; if it hangs, stop the task",
    ),
    (
        "backup_soon",
        "a backup of guests on {host} starts soon ({job}, at {at})",
        "wait until it has finished, or set `inhibit: {backups: false}` for {host}",
    ),
    (
        "backup_missed",
        "no schedule keeps {host} on when backup job {job} runs ({at}). If it is off then, PVE does not back up {guests}",
        "move {job} to a time at which {host} is on, under Datacenter → Backup",
    ),
    (
        "backup_missed/repeated",
        "no schedule keeps {host} on when backup job {job} runs ({time}). PVE repeats it when {host} boots. Its storage needs {server}, which may be off then, so PVE may never back up {guests}",
        "move {job} to a time at which {host} is on, under Datacenter → Backup",
    ),
    (
        "backup_missed/stopped",
        "guest {guest} on {host} serves {storage}, but it is stopped. Nothing will start it for backup job {job} ({time})",
        "start that guest in PVE and leave it running, or give it `run` hours that include the job",
    ),
    (
        "backup_missed/disks",
        "{host} serves {served}, and no schedule keeps it on when backup job {job} runs ({time}). If it is off then, PVE cannot read the disks of guest {stopped}",
        "move {job} to a time at which {host} is on, under Datacenter → Backup",
    ),
    (
        "backup_missed/node",
        "backup job {job} runs only on {host}. It skips {guests} after a migration to another host ({time})",
        "under Datacenter → Backup, set the node of {job} to All",
    ),
    (
        "backup_missed/disabled",
        "storage {storage} is disabled, so backup job {job} fails unless a hook script enables it",
        "run `pvesm set {storage} --disable 0`, or give {job} another storage",
    ),
    (
        "backup_missed/hours",
        "guest {guest} on {host} serves {storage}, and is off when backup job {job} runs ({time})",
        "give that guest a window for the job, or run the job at another time",
    ),
    (
        "backup_missed/quiet",
        "backup job {job} ({time}) needs {host}, and its `quiet` hours prevent the wake for that job",
        "shorten `quiet` of {host} so that it can boot before the job, or run the job at another time",
    ),
    (
        "backup_missed/untimed",
        "PVE shows no next run for backup job {job}, so no host is kept on or woken for it",
        "open {job} under Datacenter → Backup and save it once; that converts a job from before PVE 7.1",
    ),
    (
        "backup_held_off/paused",
        "backup job {job} ({time}) needs {host}, which is to stay off at that time",
        "to let it be woken for the backup: [spot undo {host}]",
    ),
    (
        "backup_held_off/booked",
        "backup job {job} ({time}) needs {host}, which is booked to be off at that time",
        "if you need this backup, cancel that booking",
    ),
    (
        "backup_held_off/rested",
        "backup job {job} ({time}) needs {host}, which stays off while {condition}",
        "to wake it anyway: [spot up {host}]",
    ),
    (
        "backup_held_off/frozen",
        "backup job {job} ({time}) needs {host}, which is frozen and off",
        "[spot unfreeze {host}]",
    ),
    (
        "backup_held_off/drained",
        "backup job {job} ({time}) needs {host}, which stays off while it is drained",
        "[spot undrain {host}]",
    ),
    (
        "backup_held_off/stopped",
        "backup job {job} ({time}) needs guest {guest}, which was stopped manually or has crashed",
        "start it before then, in PVE or with `spot up --guest {guest}`",
    ),
    (
        "backup_held_off/server",
        "backup job {job} ({time}) needs guest {guest}, which is stopped while {host} is drained",
        "[spot undrain {host}]",
    ),
    (
        "backup_failed",
        "backup job {job} did not back up all its guests, because {host} was off ({time})",
        "[spot up {host}]{server}, then in PVE: Datacenter → Backup → Run now",
    ),
    (
        "backup_failed/drained",
        "backup job {job} did not back up all its guests, because {host} was off ({time})",
        "when your work on {host} is done: [spot undrain {host}]; [spot up {host}]{server}, then in PVE: Datacenter → Backup → Run now",
    ),
    (
        "backup_failed/lost",
        "backup job {job} has probably missed some guests, because {host} did not respond ({time})",
        "[spot up {host}]{server}, then in PVE: Datacenter → Backup → Run now",
    ),
    (
        "backup_failed/outage",
        "backup job {job} did not back up all its guests, because {host} was off ({time})",
        "after the outage, wake the hosts that the job needs. Then in PVE: Datacenter → Backup → Run now",
    ),
    (
        "backup_failed/frozen",
        "backup job {job} did not back up all its guests, because {host} was off ({time})",
        "[spot unfreeze {host}] first; [spot up {host}]{server}, then in PVE: Datacenter → Backup → Run now",
    ),
    (
        "backup_hibernated/manually",
        "backup job {job} ({time}) cannot back up guest {guest}. It was hibernated manually on {host}",
        "resume that guest in PVE before the job, or shut it down instead of hibernating it",
    ),
    (
        "backup_hibernated/stop_mode",
        "backup job {job} ({time}) cannot back up guest {guest}, which is hibernated on {host}. It is not resumed, because job {stopper} has mode stop and would close its open work",
        "under Datacenter → Backup, give {stopper} the mode Snapshot; or schedule it for a time when that guest runs",
    ),
    (
        "backup_hibernated/catch_up",
        "backup job {job} ({time}) cannot back up guest {guest}, which is hibernated on {host}. PVE repeats the job right after the next boot, before spot can resume the guest",
        "let a policy with `for_backups` wake {host} for this job",
    ),
    (
        "backup_hibernated/hours",
        "backup job {job} ({time}) cannot back up guest {guest}, which is hibernated on {host}. It is outside its own `run` hours",
        "give that guest a window for the job, or run the job at another time",
    ),
    (
        "backup_hibernated",
        "backup job {job} ({time}) cannot back up guest {guest}, which is hibernated on {host}. It is not resumed, because {why}",
        "resume that guest in PVE before the job, or repeat the backup once it runs again",
    ),
    (
        "backup_hibernated/failed",
        "backup job {job} did not back up guest {guest} ({time}), which was hibernated on {host}",
        "repeat the backup in PVE once that guest runs again",
    ),
    (
        "backup_stops_guest",
        "backup job {job} ({time}) will close the open work of hibernated guest {guest}. It has mode stop, and PVE resumes that guest when {host} boots",
        "under Datacenter → Backup, give {job} the mode Snapshot; or turn off \"Start at boot\" for that guest",
    ),
    (
        "backup_wake",
        "{host} was shut down manually, but spot wakes it at {at} for a backup ({schedule})",
        "to keep it off, for example while you work on it: [spot drain {host}]",
    ),
];
