//! Why the safety check refuses a request, and the remedy.

use super::Row;

pub const ROWS: &[Row] = &[
    (
        "known_host",
        "{host} is not in this cluster",
        "set `node:` of {host} in the policy to its node name in PVE",
    ),
    (
        "known_host/localhost",
        "in PVE's API, `{node}` means whichever host is asked, not {host}",
        "use the host's node name in PVE",
    ),
    (
        "known_host/unlisted",
        "PVE does not list {host} in this cluster",
        "set `node:` of {host} in the policy to its node name in PVE",
    ),
    ("frozen", "{host} is frozen; spot changes nothing there", "[spot unfreeze {host}]"),
    (
        "rehearsal",
        "dry run: spot would {request} now",
        "set `mode: act` in spot.yaml to allow this",
    ),
    (
        "whole_look",
        "{why}",
        "spot continues when everything answers again; `spot doctor` shows what is missing",
    ),
    (
        "quorate_now",
        "the cluster has no quorum, so nothing is moved, stopped or started",
        "switch on more hosts; `pvecm status` on each shows what it sees",
    ),
    (
        "clock",
        "the clock is not synchronised, has jumped, or is behind the last entry of spot's history",
        "start time synchronisation (chrony) where spot runs, then `timedatectl` shows it",
    ),
    (
        "member",
        "{host} is still a member of the cluster",
        "spot sends wake-up packets once it has left the cluster",
    ),
    ("tier_low", "{host} is of tier low, which is always on", "nothing to do"),
    ("not_here", "spot itself runs on {host}", "run spot on the always-on host"),
    (
        "not_here/guest",
        "spot itself runs in guest {here}, on {host}",
        "move that guest, or run spot on the always-on host",
    ),
    (
        "not_here/guest_unseen",
        "spot runs in guest {here}, which is not seen on any host",
        "correct `here:` in spot.yaml",
    ),
    (
        "not_here/unknown",
        "spot does not know where it runs, so it powers nothing off",
        "write `here: HOST`, `here: { vmid: N }` or `here: outside` into spot.yaml",
    ),
    (
        "may_rest",
        "{host} may not be powered off now: it is needed, not managed, or has passed no test wake",
        "spot why {host}",
    ),
    (
        "no_address",
        "spot.yaml has no address for {host}, which PVE lists, so nothing is powered off",
        "`spot setup` adds it; or add {host} with its url under `hosts:` in spot.yaml",
    ),
    (
        "one_at_a_time",
        "{other} is shutting down, and only one host does so at a time",
        "spot continues when {other} is off",
    ),
    ("under_way", "another request is still running: {other}", "spot continues when that is over"),
    ("no_task", "a task runs on {host}: {label}", "spot continues when the task has ended"),
    ("no_lock", "guest {vmid} on {host} is locked ({lock})", "{remedy}"),
    (
        "arriving",
        "guest {vmid} is moving away from {there}, perhaps to {host}",
        "spot continues when that migration is over",
    ),
    (
        "arriving/died",
        "guest {vmid} on {there} is locked (migrate) without a task: its migration may have died",
        "once `ps` on {there} and {host} shows no migration, and it runs on one host at most: {unlock}",
    ),
    (
        "arriving/task",
        "{guest} is moving away from {from}, perhaps to {host}",
        "spot continues when that migration is over",
    ),
    (
        "no_guest",
        "guest {vmid} on {host} is {status}",
        "spot continues when guest {vmid} has moved or stopped",
    ),
    (
        "config_settles",
        "{host} can go off from {at}, after spot has watched corosync.conf for 10 minutes",
        "wait: spot makes sure that corosync.conf does not change while a host is off",
    ),
    (
        "sees_every_guest",
        "spot's API token lacks VM.Audit on {path}, so it may not see every guest",
        "{remedy}",
    ),
    ("evidence", "{why}", "{remedy}"),
    (
        "in_no_cluster",
        "{host} is standalone according to spot.yaml, but is in a cluster with {others}",
        "remove `standalone: true` from spot.yaml, and name every host of the cluster there",
    ),
    (
        "guest_list",
        "the list of all guests on {host} could not be read: {why}",
        "`qm list` and `pct list` on {host} must answer",
    ),
    (
        "hidden_guest",
        "spot's API token cannot see guest {vmid} on {host}",
        "give the token VM.Audit on /vms/{vmid} (a deeper ACL replaces what it inherits)",
    ),
    (
        "no_guest/reported",
        "guest {vmid} runs on {host}, according to the host itself",
        "spot continues when guest {vmid} has moved or stopped",
    ),
    (
        "no_lock/reported",
        "guest {vmid} on {host} is locked ({lock}), according to the host itself",
        "{remedy}",
    ),
    (
        "no_guest/listed",
        "guest {vmid} runs on {host} (its own list says {status})",
        "spot continues when guest {vmid} has moved or stopped",
    ),
    (
        "guest_busy",
        "another request for that guest is still running: {other}",
        "spot continues when that is over",
    ),
    ("guest/gone", "the guest no longer exists", "nothing to do"),
    ("guest/elsewhere", "guest {vmid} is on {there}, not on {host}", "spot plans again"),
    ("guest/template", "guest {vmid} is a template", "nothing to do"),
    ("no_lock/guest", "guest {vmid} is locked ({lock})", "{remedy}"),
    ("guest/state", "guest {vmid} is {status}, not {wanted}", "spot plans again"),
    ("hosts_up", "{host} is not up", "[spot up {host}]"),
    ("hosts_up/leaving", "{host} is shutting down", "spot continues when it is off"),
    (
        "hosts_up/unreported",
        "spot waits for the first report of {host} since its last shutdown",
        "that takes about half a minute after a boot",
    ),
    (
        "may_stop_guest",
        "no rule lets spot interrupt guest {vmid}",
        "set `restart: true` or another `otherwise:` in the rule of guest {vmid}",
    ),
    (
        "qnetd/unsaid",
        "a host is shutting down, and the QDevice's votes may be needed when it has left",
        "wait until that host is off; or say in a policy where corosync-qnetd runs: `quorum: { qnetd: outside }`, or its guest's VMID",
    ),
    (
        "qnetd/guest",
        "the QDevice's server runs in guest {guest}, so it is not interrupted",
        "move corosync-qnetd to a machine outside the cluster",
    ),
    (
        "qnetd/any",
        "the QDevice's votes are needed now, and its server may run in guest {guest}",
        "say in a policy where corosync-qnetd runs: `quorum: { qnetd: outside }`, or its guest's VMID",
    ),
    ("own_guest", "spot itself runs in that guest", "run spot on the always-on host"),
    (
        "no_fence",
        "the HA manager would fence {host} once it is off, because {sid} is configured there",
        "migrate {sid} to another host, or `ha-manager set {sid} --state ignored`",
    ),
    (
        "ha_stop",
        "the HA manager runs that guest, so spot does not stop it",
        "let it migrate, or take it out of HA",
    ),
    ("live_container", "a running container cannot move live", "give its rule `restart: true`"),
    (
        "may_start_guest",
        "spot did not stop that guest, so it does not start it",
        "start it yourself, or spot up --guest VMID",
    ),
    ("votes", "{why}", "{remedy}"),
    (
        "device_unknown",
        "whether the cluster has a QDevice is not known yet, so its votes cannot be counted",
        "spot continues as soon as a host has reported it",
    ),
    (
        "config_differs",
        "corosync on {host} runs with corosync.conf version {there}, and on {from} with {here}",
        "`journalctl -u pve-cluster -u corosync` shows why; `corosync-cfgtool -R` on one host makes all hosts reload it",
    ),
    (
        "view_changed",
        "{host} reports a different cluster state than a moment ago",
        "spot continues when all members agree again",
    ),
    (
        "qnetd/interrupted",
        "without {host} the QDevice is needed. Its server may run in guest {guest}, which is being stopped or moved",
        "spot continues when that is over; or say in a policy where corosync-qnetd runs: `quorum: { qnetd: outside }`",
    ),
    (
        "qnetd/outside",
        "{host} is up outside the cluster, and the QDevice may vote for it",
        "see why it cannot join (`journalctl -u corosync` there), or shut it down",
    ),
    (
        "never_fits",
        "the hosts' own reports and PVE's API have disagreed about the cluster for {length}",
        "compare the members in `pvecm status` on every host with those PVE shows; where they differ, `systemctl restart pve-cluster`",
    ),
];
