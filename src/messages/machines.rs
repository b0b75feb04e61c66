//! Machines beside the cluster, the ways to switch something on, and measured power.

use super::Row;

pub const ROWS: &[Row] = &[
    // Blocks.
    (
        "no_off",
        "{host} stays on, because spot.yaml does not say how to shut it down",
        "add `off:` to {host} under `machines:` in spot.yaml",
    ),
    (
        "unwatched",
        "{host} stays on: spot did not wake it, and cannot tell whether it is in use",
        "[spot down {host}]; with `busy_while:` in its policy it goes off when it is unused",
    ),
    (
        "busy/needed",
        "{host} waits for guest {needed}, which it needs when it boots",
        "spot wakes {host} as soon as guest {needed} is ready",
    ),
    (
        "busy/storage",
        "{host} waits for {machine}, which serves its storage",
        "spot wakes {host} as soon as {machine} is ready",
    ),
    (
        "right_missing/machine",
        "spot cannot power off {host}: {why}",
        "correct the token in spot.yaml, or its permissions on {host}; `spot doctor` shows what is missing",
    ),
    ("task_running", "{host} stays on, because {task}", "wait; spot checks again every minute"),
    (
        "host_missing",
        "{host} stopped answering while it was needed",
        "check {host}; press its power button, or wake it from here: [spot up {host}]",
    ),
    (
        "backup_missed",
        "no schedule keeps {host} on when backup job {job} writes to its storage {storage} ({time})",
        "move {job} to a time at which {host} is on, under Datacenter → Backup",
    ),
    (
        "not_sent/unseen",
        "{host} is not switched on by {way}: it may be running, and the button would switch it off",
        "if {host} is off, switch it on yourself",
    ),
    (
        "way_unknown",
        "{host} cannot be woken by {way}: `ways:` in spot.yaml has no power switch of that name",
        "add {way} under `ways:` in spot.yaml and reload spot; or correct `wake.by`",
    ),
    (
        "way_unknown/meter",
        "{host} is not measured by {way}: `ways:` in spot.yaml has no such entry with a power meter",
        "add {way} under `ways:` in spot.yaml and reload spot; or correct `watts.from`",
    ),
    (
        "not_sent",
        "{host} cannot be switched on by {way}: {why}",
        "`spot doctor` checks address, certificate and credential of {way}",
    ),
    (
        "stop_failing",
        "{host} did not shut down: {why}",
        "`spot doctor` checks the login and its permissions; to try again at once: [spot down {host}]",
    ),
    // Refusals of the safety check.
    (
        "proven_off",
        "smart plug {way} stays on until {host} is confirmed to have been off for a minute",
        "give {way} a `bmc:`, or `off_below:` for its meter, in spot.yaml",
    ),
    (
        "machine_answers",
        "{host} does not answer, or no policy names it",
        "spot checks again at its next poll",
    ),
    (
        "no_backup_to_it",
        "a backup runs on {on}, and may write to storage {storage} of {host}",
        "wait until it has finished",
    ),
    (
        "no_device_server",
        "the server of the cluster's QDevice runs on {host}",
        "move it to a machine that is always on, or give {host} `tier: low`",
    ),
    (
        "no_device_server/unknown",
        "the server of the cluster's QDevice may run on {host}",
        "if it runs elsewhere, write `quorum: { qnetd: outside }` in a policy",
    ),
    (
        "storage_unused/absent",
        "{user} is not known to be off, and may use storage {storage} of {host}",
        "bring it back into the cluster: `spot why {user}`",
    ),
    (
        "storage_unused/guest",
        "guest {guest} is in use, with a disk on storage {storage} of {host}",
        "shut guest {guest} down, or move its disk",
    ),
    (
        "storage_unused/unseen",
        "{host} serves storage {storage}, which PVE does not show to spot's API token",
        "correct `serves:` of {host}, or grant Datastore.Audit on /storage/{storage}",
    ),
    (
        "nobody_uses_it",
        "{host} is in use, according to check {check}",
        "wait until that use has ended",
    ),
    // The journal, and the results of commands.
    ("way/woke", "{host} woke by {way}", ""),
    (
        "tested/partly",
        "{host} woke by {ways}, but not by {failed}",
        "check {failed}, or remove it from `wake.by` of {host}",
    ),
    // `spot doctor`.
    ("machine/how", "contacting {host} as configured under `machines:` in spot.yaml", ""),
    ("machine/serves", "{host} is on and answers", ""),
    ("machine/silent", "{host} is off, or its address is wrong: {why}", ""),
    (
        "machine/stranger",
        "{why}",
        "pin a fingerprint only after comparing it with the one that the machine itself shows",
    ),
    (
        "machine/host",
        "machine {host} has the name or address of a host of the cluster",
        "remove it from `machines:`, and give that host `serves:` in its policy",
    ),
    (
        "machine/unmanaged",
        "no policy names {host}, so spot leaves it alone",
        "add {host} under `hosts:` of a policy",
    ),
    (
        "way/no_program",
        "the program {program} of wake method {way} does not exist",
        "install it, or correct `on.run` of {way} in spot.yaml",
    ),
    (
        "machine/no_program",
        "{program}, which should shut {host} down, does not exist",
        "install it, or correct `off.run` of {host} in spot.yaml",
    ),
    ("machine_login", "the user {user} can log in to {host} by ssh; no command was run", ""),
    (
        "machine_login/failed",
        "the user {user} cannot log in to {host} by ssh: {why}",
        "give {user} a key that {host} accepts, and confirm the host key once: `{command}`",
    ),
    (
        "machine_login/untried",
        "the login to {host} by ssh was not tried, because the service runs as {user}",
        "run spot doctor as root",
    ),
    ("machine_tasks", "spot can read the tasks of {host}; running now: {count}", ""),
    (
        "machine_tasks/unread",
        "{host} stays on, because its tasks cannot be read: {why}",
        "check its `pbs` and `token` under `machines:` in spot.yaml",
    ),
    (
        "machine_tasks/permission",
        "the token of {host} lacks {privilege} on {path}, which is needed to see its tasks",
        "on {host}, for the token and its user: `proxmox-backup-manager acl update {path} {role} --auth-id ID`",
    ),
    (
        "machine_off",
        "the token of {host} lacks {privilege} on {path}",
        "on {host}, for the token and its user: `proxmox-backup-manager acl update {path} {role} --auth-id ID`",
    ),
    ("machine_offer/how", "the servers of PVE's storages", ""),
    ("way/how", "reading the state of {way}, without switching it", ""),
    ("way/shows", "{way} shows {what}", ""),
    ("way/answers", "{way} answers", ""),
    ("way/silent", "{way} cannot be read: {why}", "check {way} under `ways:` in spot.yaml"),
    ("way/unread", "{way} reports no state, so only a test wake shows that it works", ""),
    (
        "way/blind",
        "smart plug {way} is never switched off, because spot cannot tell when its machine is off",
        "give {way} a `bmc:`, or `off_below:` for its meter, in spot.yaml",
    ),
    (
        "way/in_vain",
        "{host} did not wake by {way} when that was last tried",
        "check {way}, then spot test-wake {host}",
    ),
    ("way/untried", "{host} was never woken by {way}", "spot test-wake {host}"),
    (
        "way_unknown/how",
        "the plugs and BMCs that the policies name, compared with `ways:` in spot.yaml",
        "",
    ),
    ("wake_proven", "{host} was seen to wake, or its policy says that it does", ""),
    ("wake_proven/how", "the wakes of {host} in spot's history", ""),
];
