//! Why a host that should be off stays on.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "min_on",
        "{host} came up a moment ago, and stays on so that it is not switched too often",
        "wait, or [spot down {host}]. `min_on` in the policy sets how long it stays on",
    ),
    (
        "power_offs_an_hour",
        "{host} stays on for now, because it was powered off {most} times within an hour",
        "`spot history` shows what wakes it; wait, or [spot down {host}]",
    ),
    (
        "stop_failing",
        "{host} did not power off when asked; spot tries again",
        "check the console of {host}",
    ),
    (
        "rest_in_vain",
        "the last power-off of {host} was abandoned: {why}",
        "remove the cause; to try again at once: [spot down {host}]",
    ),
    (
        "stays_on",
        "{host} stayed on for more than 6 hours although it should have been off{cause}",
        "`spot why {host}` shows what keeps it on",
    ),
    (
        "stays_on/possible_use",
        "{host} stayed on for more than 24 hours in which no schedule or request needed it{cause}",
        "`spot why {host}` shows what keeps it on",
    ),
    (
        "stays_on_daily",
        "{host} stayed on for more than an hour too long on three days in a row{cause}",
        "`spot history --week` shows what kept it on",
    ),
    (
        "stays_on_daily/sleeps",
        "{host} has missed its sleep three times in a row{cause}",
        "`spot history --week` shows what kept it on",
    ),
    (
        "stays_on_daily/use",
        "{host} has been waiting to sleep since {since}{cause}",
        "`spot why {host}` shows what keeps it on",
    ),
    (
        "stays_on_daily/waits",
        "{host} has waited over an hour for guests in use on five days in a row. The last one was guest {vmid}",
        "if that is real work, nothing needs changing. Otherwise move the guest's scheduled jobs to hours in which {host} is on anyway. Or limit the wait with `in_use.at_most`. You then get a warning each time before that limit interrupts the guest",
    ),
    (
        "stays_on_daily/room",
        "for six days, {guests} kept {host} or another host on, because no always-on host has room",
        "`spot plan` shows what would let {host} sleep",
    ),
    (
        "stays_on_daily/guest",
        "{host} has not slept for three days: guest {guest} keeps being started, and is then idle",
        "let whatever starts that guest also shut it down, or give the guest `run` hours in its rule",
    ),
    (
        "sleep_undone",
        "spot stops moving guests off {host} for a day: guest {guest} came back three times",
        "find out what moves or starts guest {guest}, such as the HA manager or a script; to try again at once: [spot down {host}]",
    ),
    (
        "sleep_undone/drains",
        "{host} stays on, because its power-off was cancelled {times} times after guests had left. The last cause was: {why}",
        "remove that cause; spot tries again when the next window ends, after a day at the latest. To try now: [spot down {host}]",
    ),
    (
        "slow_stop",
        "{host} has been shutting down since {since}",
        "check the console of {host} to see what delays the shutdown",
    ),
    (
        "pool_exchange",
        "{host} will hand its guests over and go off: spot is about to wake the cheaper {others}",
        "to keep the guests where they are: [spot up {host}]",
    ),
    (
        "replication_running",
        "guest {guest} is being replicated from {from} to {to}",
        "wait until it has finished, or set `inhibit: {replication: false}` for {host}",
    ),
    (
        "replication_running/migration",
        "guest {guest} is being migrated from {from} to {to}",
        "wait until the migration has finished",
    ),
    (
        "task_running",
        "a task runs on {host}: {task}",
        "wait until it has finished, or set `inhibit: {tasks: false}` for {host}",
    ),
    (
        "task_running/console",
        "a console of PVE's web interface is open on {host} ({task})",
        "close that console if nothing runs in it, or stop its task in PVE",
    ),
    (
        "task_running/guest_console",
        "the console of guest {number} on {host} is open in PVE's web interface ({task})",
        "close that console if nothing runs in it, or stop its task in PVE",
    ),
    (
        "task_running/login",
        "somebody is logged in to {host}; spot waits for that until {until} at the latest",
        "log out there, or [spot down {host}]; to ignore logins, set `inhibit: {logins: false}` for {host}",
    ),
    (
        "task_running/traffic",
        "{host} itself is sending or receiving data, for example for a share. That keeps it on until {until} at the latest",
        "wait, or [spot down {host}]; to ignore such traffic, set `inhibit: {traffic: false}` for {host}",
    ),
    (
        "ha",
        "the HA manager still counts {sids} as active on {host}; at a shutdown ({policy}) {what}",
        "`ha-manager status` shows their state; migrate them, or `ha-manager set {sid} --state ignored`",
    ),
    (
        "ha/armed",
        "the HA watchdog of {host} stays armed for 10 min after its last service has left",
        "wait, or set `inhibit: {ha: false}` for {host}",
    ),
    (
        "ha/stopped",
        "stopped HA guest {guest} cannot leave {host}, which PVE would fence once it is off",
        "migrate it to another host, or `ha-manager set {sid} --state ignored`",
    ),
    (
        "ha/kept_armed",
        "the HA watchdog of {host} stays armed as long as HA guest {guest} is configured there",
        "migrate it to another host, or `ha-manager set {sid} --state ignored`",
    ),
    (
        "ha/disarmed",
        "the HA manager is disarmed ({mode}) and moves none of its guests off {host}: {sids}",
        "`ha-manager crm-command arm-ha` arms it again; with `inhibit: {ha: false}` for {host}, spot skips this check",
    ),
    (
        "spot_stay",
        "guest {guest} on {host} has the tag `spot-stay`",
        "remove the tag from guest {guest}, or set `inhibit: {stay_tag: false}` for {host}",
    ),
    (
        "busy_while",
        "{host} is in use, according to check {check}",
        "spot continues when check {check} of spot.yaml reports {host} as idle",
    ),
    (
        "unread",
        "{host} stays on, because spot cannot read {what}: {why}",
        "spot asks again; `spot doctor` shows what does not answer",
    ),
];
