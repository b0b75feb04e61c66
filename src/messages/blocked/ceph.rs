//! Hosts that Ceph needs.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "ceph",
        "Ceph needs {daemon} on {host}: {words}",
        "wait until Ceph is healthy (`ceph -s`), move its daemons off {host}, or set `inhibit: {ceph: false}` for {host}",
    ),
    (
        "ceph/off",
        "Ceph needs {daemon} on {host} while it lacks {others}",
        "give the Ceph hosts different hours to be off",
    ),
    (
        "ceph/copies",
        "Ceph is healthy, but would block reads and writes without {host}, because {cause}",
        "give each pool a size above its min_size, such as 3 and 2; `ceph osd pool ls detail` shows both",
    ),
    (
        "ceph/domain",
        "Ceph may keep several copies on {host}, because the rule of pool {pool} allows that",
        "give the pool a CRUSH rule with the failure domain host and a single `step emit`; `ceph osd crush rule dump` shows the rules",
    ),
    (
        "ceph/daemon",
        "Ceph is healthy, but cannot do without {daemon} on {host}: {words}",
        "create such a daemon on a further host",
    ),
    (
        "ceph/flag",
        "{host} runs {daemons} of Ceph, and the flag noout is not set for it",
        "run `ceph osd set-group noout {node}` once, and leave it set; Ceph then always shows HEALTH_WARN",
    ),
    (
        "ceph/trouble",
        "{host} stays on for Ceph, because {why}",
        "`ceph health detail` shows what Ceph lacks",
    ),
    (
        "ceph_recovery",
        "{host} stays on until Ceph has finished its recovery, for {limit} at most",
        "wait, or [spot down {host}]; Ceph continues after the next boot",
    ),
    (
        "ceph_trouble",
        "Ceph needs {host} to be on, because {why} while {host} was off",
        "look for a failed disk or host with `ceph health detail`",
    ),
    (
        "ceph_trouble/off",
        "Ceph may need {host}, because {why}. spot does not wake it, because {cause}",
        "check `ceph health detail`, and switch {host} on if Ceph needs it",
    ),
    (
        "ceph_unread",
        "spot cannot see whether Ceph needs {host}: {why}",
        "remove that cause, and check `ceph -s` yourself until then",
    ),
];
