//! The answers to requests: what will be done, or why not, and the remedy.

use super::Row;

pub const ROWS: &[Row] = &[
    // Done.
    ("up", "{host} will be on for {length}{end}{guests}", ""),
    ("up/covered", "{host} will be on anyway{end}{guests}; your request ends at {until}", ""),
    (
        "up/asked_earlier",
        "{host} will be on anyway{end} because of your earlier request{guests}",
        "",
    ),
    ("up/end_both", "to end both this and your earlier request: [spot release {host}]", ""),
    ("up/longer", "to keep {host} on for {length} more: [spot up {host} --until {end}{alone}]", ""),
    (
        "up/idle",
        "your request ends at {until}; if {host} is idle, it will turn off at {off} or later",
        "",
    ),
    (
        "up/earlier",
        "your earlier request for {host} lasts until {end}; to end both: [spot release {host}]",
        "",
    ),
    ("up/drained", ", drained [until spot undrain {host}]", ""),
    (
        "up/drained_off",
        "after that {host} turns off again, and stays off [until spot undrain {host}]",
        "",
    ),
    ("down", "{host} will {first}stay off until {until}", ""),
    ("down/again", "{host} will {first}be on again at {time}", ""),
    (
        "down/voter",
        "{host} can provide the vote that the quorum needs from {voter}: [spot up {host}]",
        "",
    ),
    ("down/drained", "{host} is drained, and will {first}stay off [until spot undrain {host}]", ""),
    (
        "down/no_spare_vote",
        "while {host} is off, no vote is spare. If {voter} reboots or fails, the HA watchdog resets the remaining hosts",
        "",
    ),
    ("down/mount", "{by} has mounted {storage}, and cannot use it while {host} is off", ""),
    ("down/unknown", "spot cannot tell whether {host} is on; `spot doctor` shows why", ""),
    ("down/ends", "your request to keep {host} off ends at {until}", ""),
    (
        "down/applies_again",
        "the earlier request to turn {host} off then applies again: it turns off as soon as it can",
        "",
    ),
    ("down/then", "after that, {off}", ""),
    ("down/open", "{host} will {first}stay off until you wake it: [spot up {host}]", ""),
    ("others/end", "this ends {leases}", ""),
    ("others/stand", "{host} stays on because of {leases}", ""),
    ("replaces", "this replaces {earlier}", ""),
    ("undo/lease", "{host} stays on because of {lease}", ""),
    ("undo/lease_overruled", "{lease} does not come back, because {pause} came later", ""),
    (
        "undo/lease_lost",
        "{lease} does not come back, because {host} has not stayed on. To ask again: [spot up {host}]",
        "",
    ),
    ("drain", "{host} will be drained, and stay on [until spot undrain {host}]", ""),
    (
        "drain/off",
        "{host} is off and stays off; no guest is moved to it [until spot undrain {host}]",
        "",
    ),
    (
        "drain/quorum",
        "without {host} the cluster has {votes} and loses its quorum (it needs {needed}): {wake}",
        "",
    ),
    ("drain/own", "spot itself runs in {kind} {guest} and does not move it; move it yourself", ""),
    ("undrain", "{host} will take guests again", ""),
    ("release/pause", "{host} will follow its schedule again", ""),
    (
        "freeze",
        "{host} and its guests will stay exactly as they are [until spot unfreeze {host}]",
        "",
    ),
    (
        "prove",
        "{host} will be powered off and woken once; if no packet wakes it, switch it on manually",
        "",
    ),
    (
        "prove/off",
        "{host} is off, and will be woken once; if no packet wakes it, switch it on manually",
        "",
    ),
    (
        "dry/acts",
        "this command is real, even in dry-run mode. In a dry run, only spot up wakes a host again",
        "",
    ),
    // Where a guest will run.
    ("guest/resumes", "guest {guest} has suspended itself on {to}, and is resumed", ""),
    ("guest/runs", "guest {guest} runs on {to}", ""),
    ("guest/starts", "guest {guest} starts on {to}{when}", ""),
    (
        "guest/stays_behind",
        "guest {guest} will start on {to}, because it cannot move to {preferred} once {to} is off",
        "",
    ),
    ("guest/moves", "guest {guest} runs on {from} and moves to {to}{when}", ""),
    (
        "guest/moves_and_starts",
        "guest {guest} moves from {from} to {to} and starts there{when}",
        "",
    ),
    // Refused.
    (
        "no_policy",
        "there is no valid policy, so spot knows no host",
        "spot check shows what is wrong with the policy files",
    ),
    ("is_frozen", "{host} is frozen by {by}; spot changes nothing there", "[spot unfreeze {host}]"),
    (
        "is_low",
        "{host} is of tier low, so it is always on",
        "to move its guests away: [spot drain {host}]; to let it sleep, give it another tier in its policy",
    ),
    (
        "own_host",
        "spot itself runs on {host}",
        "to move its guests away: [spot drain {host}]; to let it sleep, move spot to a host that is always on",
    ),
    (
        "no_window",
        "{host} has no window to skip{when}",
        "to turn it off now: [spot down {host}]; spot agenda shows its windows",
    ),
    ("booking/cancel", "to take this back: [spot undo {host} --from {from}]", ""),
    ("booking/cancel/all", "to take this back: spot undo {hosts} --from {from}", ""),
    ("booking/stays", "{booking} stays; to take it back: [spot undo {host} --from {from}]", ""),
    (
        "booking/not_yours",
        "{booking} is not yours",
        "to cancel it anyway: [spot undo {host} --from {from} --yes]",
    ),
    (
        "booking/unproven",
        "{host} stays on, because spot may be unable to wake it; [spot test-wake {host}] first",
        "",
    ),
    (
        "door/booked",
        "{by} booked {host} to be off until {until}",
        "[spot up {host}], or [spot undo {host} --from now]",
    ),
    ("past", "{until} is in the past", "give a later end, or a length: --for 4h"),
    (
        "no_address",
        "{host} cannot be woken, because its MAC address is not configured",
        "add `mac:` for {host} to its policy, then run spot check",
    ),
    (
        "not_yours",
        "the drain, time off or test wake of {host} was not begun by {by}",
        "to end it anyway: [spot undo {host} --yes]",
    ),
    (
        "not_yours/shutdown",
        "{host} was shut down manually, and not by a command of {by}",
        "to let it follow its schedule again: [spot undo {host} --yes]",
    ),
    (
        "only_others",
        "{host} has no request of yours, only {leases}",
        "to end that anyway: [spot undo {host} --yes]",
    ),
    ("in_use", "{host} is on because of {leases}", "[spot release {host}] first"),
    ("in_use/others", "{host} is on because of {leases}", "[spot release {host} --yes] first"),
    ("in_use/drained", "{host} is drained", "[spot undrain {host}] first"),
    (
        "job/unchecked",
        "{host} is not on and drained, so spot cannot check whether it may reboot",
        "spot status shows its state",
    ),
    (
        "no_guest",
        "there is no guest {guest}, or spot's API token cannot see it",
        "give its number: PVE shows no guest names for a host that is off; spot status lists the guests",
    ),
    ("guest/needs", "guest {guest} starts when the guests that it needs are ready: {needed}", ""),
    ("guest/not_stopped", "{remedy}; to only take back your request: [spot undo {host}]", ""),
    ("guest/locked", "guest {guest} is locked ({lock}), so spot waits until that is over", ""),
    (
        "lies_off",
        "guest {guest} is stopped on {host}, which is off, so it cannot migrate",
        "[spot up {host}] first, and ask again when it is on",
    ),
    ("lies_frozen", "guest {guest} is on {host}, which is frozen", "[spot unfreeze {host}]"),
    (
        "odd_state",
        "guest {guest} is {state} on {host}",
        "resume or stop guest {guest} in PVE first, then run spot up --guest {guest}",
    ),
    ("cannot_move", "guest {guest} is on {host} and cannot move to {to}: it {why}", "{remedy}"),
    (
        "drained",
        "{host} is drained by {by}, so guest {guest} cannot run there",
        "[spot undrain {host}]",
    ),
    // Why a host gets no other hour.
    (
        "hour/paused",
        "somebody has switched {host} off on purpose",
        "to override that: [spot up {host}]",
    ),
    // Why a door stays closed.
    (
        "door/ended",
        "its host was switched off or released manually while in use. The door works again after {idle} without a request",
        "to start it at once: [spot up {host}]",
    ),
    (
        "door/ended/guest",
        "its guest or host was stopped or released manually while in use. The door works again after {idle} without a request",
        "spot up --guest {guest} starts it at once",
    ),
    (
        "door/by_hand",
        "{host} was shut down manually and stays off until {until}",
        "to wake it sooner: [spot up {host}]",
    ),
    (
        "door/paused",
        "{by} switched {host} off until {until}",
        "[spot undo {host}], or [spot up {host}]",
    ),
];
