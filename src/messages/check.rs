//! What `spot check` finds where policies, cluster and machine disagree.

use super::Row;

pub const ROWS: &[Row] = &[
    ("no_path", "there is no {path}", ""),
    ("invalid", "the policies in {place} are not valid; see {show}", ""),
    ("unnamed", "which policies? There is no {config} and no ./{here}: name a file or folder", ""),
    ("config/valid", "{path}: valid (its secrets were not read)", ""),
    ("against", "Compared with {revision}:", ""),
    ("against/failed", "{path} cannot be compared with {revision}: {why}", ""),
    ("against/unknown", "git knows no such commit; check the name, or fetch it first", ""),
    (
        "against/no_folder",
        "--against compares policies in a git checkout; name their folder, as in `spot check --against main policies`",
        "",
    ),
    ("against/first", "everything is new, because {revision} has no policies here", ""),
    (
        "against/invalid",
        "the changes cannot be listed, because the policies of {revision} are not valid",
        "",
    ),
    ("config/live", "--live is for policies; `spot doctor` compares {path} with the cluster", ""),
    // The cluster.
    ("asks", "Asking the cluster about its hosts and guests; that takes up to 11 seconds.", ""),
    ("silent", "no member of the cluster could be asked: {why}", ""),
    (
        "silent/standalone",
        "{host} is off or does not answer, and there is no other host; spot up {host} --for 1h",
        "",
    ),
    ("guest_late", "the configuration of guest {guest} could not be read in time", ""),
    (
        "host/unknown",
        "the cluster has no node named `{node}`",
        "its hosts are {known}; set `node` to its node name in PVE",
    ),
    (
        "host/unmanaged",
        "the cluster has a host {host} that no policy describes",
        "describe it under `hosts`; until then it is left as it is",
    ),
    (
        "guests/none",
        "no guest of the cluster matches this rule",
        "check its `match`, and whether earlier rules already match those guests",
    ),
    (
        "guests/none/demo",
        "No guest of the simulated cluster matches {rules} of the policies.",
        "`--bundle` simulates your own cluster, and `--world` any other.",
    ),
    (
        "votes",
        "{why}",
        "spot keeps enough hosts on by itself; a QDevice would let more of them sleep",
    ),
    (
        "makers",
        "{host} has a CPU from {maker}, {other} one from {another}; live migration may crash a VM",
        "try it with a VM you can spare: `qm migrate VMID {other} --online`; if it crashes, give VMs the lowest type that both have (`x86-64-v2-AES`), or their rules `otherwise: shutdown`",
    ),
    (
        "mac/gap",
        "could not compare the MAC address of {host} with PVE's setting, because {host} is not on",
        "",
    ),
    (
        "mac/none",
        "{host} has no `mac`, and PVE would wake it at {mac}",
        "write `mac: \"{mac}\"`; without it {host} cannot be woken",
    ),
    (
        "mac/differs",
        "{host} is woken at {macs}{whose}, and PVE would wake it at {mac}",
        "write `mac: \"{mac}\"`, or correct PVE: `pvesh set /nodes/{node}/config --wakeonlan {first}`",
    ),
    (
        "hibernation",
        "guests are hibernated by this rule, and the API token lacks {right} on {path} ({what})",
        "{grant}",
    ),
    // This machine, and spot.yaml.
    (
        "zone",
        "this machine reads {zone} with different time zone rules than spot",
        "from {at} on spot reads {ours} and this machine {theirs}; update the system's tzdata, or spot",
    ),
    (
        "signal/unknown",
        "spot.yaml names no signal `{signal}`, so `{condition}` is never true",
        "add `{signal}` under `signals:` in spot.yaml",
    ),
    (
        "signal/misspelt",
        "spot.yaml names no signal `{signal}`, so `{condition}` is never true",
        "did you mean `{near}`?",
    ),
    ("signal/never", "`{condition}` is never true", "{signal} is {values}"),
    (
        "signal/no_list",
        "spot.yaml has no signal {signal} with a `list`, so policy {policy} finds no prices",
        "copy the lines for your tariff from docs/prices.md",
    ),
];
