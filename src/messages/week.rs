//! Where the hours of a week went: the causes for which hosts were on, and what would save them.

use super::Row;

pub const ROWS: &[Row] = &[
    // The kinds, as the legend of the calendar names them.
    ("kind/always_on", "always on", ""),
    ("kind/schedule", "schedule", ""),
    ("kind/person", "asked for", ""),
    ("kind/in_use", "in use", ""),
    ("kind/guests", "for guests", ""),
    ("kind/vote", "vote", ""),
    ("kind/blocked", "blocked", ""),
    ("kind/left_alone", "left alone", ""),
    ("kind/switching", "switching", ""),
    // Causes whose reasons have a sentence that changes from minute to minute, or none.
    ("signal", "a signal in its policy keeps it on", ""),
    ("door", "one of its doors gets requests", ""),
    ("in_use", "it or one of its guests is in use", ""),
    ("vote", "the cluster needs its vote", ""),
    ("switching", "it is about to be powered off", ""),
    ("dry_run", "spot is in a dry run", ""),
    // What would save the hours.
    (
        "change/schedule",
        "shorten its windows; `spot advise` shows the hours in which it was used",
        "",
    ),
    ("change/person", "ask for less time with `--for`, or set a shorter `lease:` for {host}", ""),
    (
        "change/in_use",
        "if nobody used it then, raise the thresholds of `in_use`, or add a client to a door's `ignore`",
        "",
    ),
    ("change/guests", "`spot plan` shows what would let {host} sleep", ""),
    (
        "change/vote",
        "a QDevice lets more hosts sleep; `spot quorum --advise` shows the choices",
        "",
    ),
    ("change/dry_run", "set `mode: act` in spot.yaml", ""),
    (
        "agenda/other_reason",
        "on outside its windows, for example because the quorum needs its vote",
        "",
    ),
    ("entry", "{host} is on: {why}", ""),
    ("saves_most", "{host} was on for {hours}{energy}: {why}", ""),
    ("saves_most/title", "Where you could save most", ""),
    (
        "nothing_to_save",
        "Apart from the always-on hosts, no host was on for more than an hour.",
        "",
    ),
    ("unknown", "No hours are known yet. They are counted while the service runs.", ""),
    ("estimate", "Energy is estimated from what each host usually draws while it is on.", ""),
];
