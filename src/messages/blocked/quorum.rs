//! Problems with the quorum, the QDevice and corosync.conf.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "rescue_impossible",
        "the cluster has too few votes, and spot cannot wake any host that has a vote",
        "switch on a host that has votes; `spot quorum` lists them",
    ),
    (
        "rescue_impossible/by_hand",
        "the cluster has too few votes; {host} has {votes}, and was shut down or rebooted manually",
        "unless it is rebooting, press its power button, or wake it from here: [spot up {host}]",
    ),
    (
        "rescue_impossible/frozen",
        "the cluster has too few votes; {host} has {votes}, but is frozen and stays off",
        "switch it on, or [spot unfreeze {host}]",
    ),
    (
        "rescue_told",
        "the cluster has too few votes; waking {host} would add some",
        "[spot up {host}], or set `quorum: {rescue: wake}`",
    ),
    (
        "ha_no_spare_vote",
        "the cluster has HA guests, and no vote to spare while a host sleeps. If {voter} reboots or fails then, the quorum is lost. After a minute, the HA watchdog resets the remaining hosts with all their guests",
        "keep more hosts on with `quorum: { spare: {spare} }` in a policy; or run `spot up --all` before every reboot",
    ),
    (
        "watchdog_reset",
        "{host} was probably reset by its HA watchdog at {at}. Another host or the QDevice had gone down, which left the cluster without quorum",
        "check the guests of {host}, which were not shut down; `spot quorum` shows which hosts must be on before one of them reboots",
    ),
    (
        "device_silent",
        "{host} reports that the QDevice does not vote; fewer hosts may be off",
        "check corosync-qnetd on the QDevice's machine; `spot quorum` shows the votes",
    ),
    (
        "never_together",
        "{sentence}",
        "spot keeps enough hosts on by itself; `spot quorum --advise` shows whether more can sleep",
    ),
    ("votes_in_disorder", "no host can be powered off: {why}", ""),
    (
        "votes_short",
        "without {hosts} the cluster would have {remaining}, but it needs {needed}",
        "wake another host first; `spot quorum` shows which hosts may be off together",
    ),
    (
        "votes_short/drain",
        "the drain is not held up, but do not shut {host} down or reboot it. Without {hosts} the cluster would have {remaining}, but it needs {needed}",
        "wake another host first; `spot quorum` shows which hosts may be off together",
    ),
    (
        "config_rose",
        "corosync.conf changed while {host} was off ({then} → {now}); {host} needs a copy to rejoin",
        "when {host} is on, at its console: `scp MEMBER:/etc/pve/corosync.conf /etc/corosync/corosync.conf && systemctl restart corosync`, where MEMBER is a host that stayed on",
    ),
    (
        "serves_qnetd",
        "{host} runs the QDevice's server, which is always needed",
        "move corosync-qnetd to a machine that is always on",
    ),
];
