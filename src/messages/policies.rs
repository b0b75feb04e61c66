//! What a changed policy means, and what the calendar makes of a window.
//!
//! **Does not know:** what any policy says.

use super::Row;

/// For commits that change only comments or notation.
pub const NOTHING: &str = "no effective change";

pub const ROWS: &[Row] = &[
    ("nothing", NOTHING, ""),
    ("more", "and {more} more", ""),
    // Hosts.
    ("host/new", "{host} is new, tier {tier}", ""),
    ("host/gone", "{host} is no longer in the policy; spot leaves it alone", ""),
    ("host", "{of}: {key} {from} → {to}", ""),
    ("host/wake", "{of}: its wake settings change; test its wake again", ""),
    ("host/proven/true", "{of}: its wake counts as proven (wake.proven)", ""),
    ("host/proven/false", "{of}: its wake no longer counts as proven (wake.proven)", ""),
    ("host/enforce/true", "{of}: switching it on manually no longer keeps it on (enforce)", ""),
    ("host/enforce/false", "{of}: switching it on manually keeps it on again (enforce)", ""),
    ("host/knock/true", "{of}: a magic packet for it keeps it on (knock)", ""),
    ("host/knock/false", "{of}: a magic packet for it no longer keeps it on (knock)", ""),
    ("host/quiet", "{of}: its quiet hours change", ""),
    ("host/inhibit", "{of}: inhibit off for {from} → {to}", ""),
    ("host/serves", "{of}: what it serves changes", ""),
    ("host/watts", "{of}: its watts change", ""),
    // Policies by their names.
    ("policy/new", "policy {policy} is new", ""),
    ("policy/gone", "policy {policy} is removed", ""),
    ("policy", "policy {of}: {key} {from} → {to}", ""),
    ("policy/hosts", "policy {of} is for {to}, not {from}", ""),
    ("policy/for_backups", "policy {of} opens {to}", ""),
    ("policy/for_backups/none", "policy {of} no longer opens for backups", ""),
    ("policy/when_full", "policy {of} opens when {to}", ""),
    ("policy/when_full/none", "policy {of} no longer opens for full hosts", ""),
    ("policy/later", "policy {policy}: its windows change, but not in the next 7 days", ""),
    ("policy/once", "policy {policy} opens once, at {opens}, for {length}", ""),
    ("policy/once/gone", "policy {policy} no longer has its window of {opens}", ""),
    ("policy/needs", "policy {policy} needs {to} of its window, not {from}", ""),
    // When hosts are on.
    ("window/none", "{host} has no window in the next 7 days any more", ""),
    ("window/hours/new", "{host} is scheduled for {hours} of the next 7 days", ""),
    ("window/hours", "{host} is scheduled for {hours} of the next 7 days, not {before}", ""),
    ("window/days/lost", "{host} no longer runs on {days}", ""),
    ("window/days/won", "{host} also runs on {days}", ""),
    ("window/dates/lost", "{host} has no window on {days}", ""),
    ("window/dates/won", "{host} has an additional window on {days}", ""),
    (
        "window/ends",
        "{host} has no open window now; without another reason it goes off in half an hour",
        "",
    ),
    ("window/opens", "{host} has an open window now", ""),
    ("window/opens/until", "{host} has an open window now, until {until}", ""),
    ("window/next", "the next window of {host} opens {shift}", ""),
    ("window/off", "the next window of {host} closes {shift}", ""),
    // Guests.
    ("guests/new", "{guests}: a new rule, {rule}", ""),
    ("guests/gone", "{guests}: their rule is removed", ""),
    ("guests/rule", "{guests}: {changes}", ""),
    ("guests/order", "the guest rules have another order; the first that matches counts", ""),
    ("guest", "{key} {to}, not {from}", ""),
    ("guest/run", "other hours", ""),
    ("guest/pinned/true", "pinned to their host", ""),
    ("guest/pinned/false", "no longer pinned", ""),
    ("guest/restart/true", "may move by a restart", ""),
    ("guest/restart/false", "may not move by a restart", ""),
    ("guest/local_disks", "local disks: {to}", ""),
    ("guest/apart", "kept apart as {to}", ""),
    ("guest/apart/nothing", "no longer kept apart", ""),
    ("guest/knock/true", "started by a magic packet", ""),
    ("guest/knock/false", "no longer started by a magic packet", ""),
    ("guest/idle", "their host may sleep {to} after they stop, not {from}", ""),
    ("guest/preemptible/true", "preemptible", ""),
    ("guest/preemptible/false", "no longer preemptible", ""),
    // The cluster.
    ("quorum", "quorum: {key} {from} → {to}", ""),
    ("quorum/spare", "spare votes {from} → {to}", ""),
    ("quorum/evidence/runtime", "quorum is judged by runtime evidence", ""),
    ("quorum/evidence/configured", "quorum is judged by configured votes only", ""),
    ("quorum/rescue/wake", "hosts are woken when the quorum is in danger", ""),
    ("quorum/rescue/tell", "hosts are no longer woken when the quorum is in danger", ""),
    ("quorum/qnetd", "the QDevice's server runs in guest {to}", ""),
    ("quorum/qnetd/none", "the place of the QDevice's server is no longer given", ""),
    ("quorum/qnetd/outside", "the QDevice's server runs outside the cluster", ""),
    ("migrations", "migrations: {key} {from} → {to}", ""),
    ("migrations/per_host", "migrations at once per host {from} → {to}", ""),
    ("migrations/bandwidth", "migration bandwidth {from} → {to}", ""),
    // What the calendar makes of a window.
    (
        "ahead/overlaps",
        "clocks change on {day}: this window opens at {opens}, before it has closed at {closes}",
        "`for` is elapsed time; write `to` with the time that the clock shows, or leave it: the two are then one opening",
    ),
    (
        "ahead/skipped",
        "clocks change on {day} and never show {time}, so this window does not open then",
        "move it out of the hour that is left out, or write `for`, which is elapsed time",
    ),
    (
        "ahead/excepted",
        "this window never opens in the {days} days from {from}: `except` leaves no date {next}",
        "shorten `except`, or remove the window",
    ),
    (
        "ahead/excepted/once",
        "this window does not open: `except` leaves out {day}",
        "move it to a policy of its own, which has no `except`",
    ),
    ("ahead/past", "this window of {day} is over", "remove it, or correct its year"),
    (
        "window/week",
        "in some months the day of `to` comes before that of `from`, and the window stays open for {longest}",
        "leave out the `#` in `to`: the first such day after `from` closes it",
    ),
    (
        "ahead/far",
        "this window does not open in the {days} days from {from} on, nor {next}",
        "remove it, unless you mean to wait so long",
    ),
    (
        "ahead/short",
        "this window lasts at most half an hour, so it brings no guests to {host}",
        "make it longer, unless only the host itself is needed",
    ),
    (
        "ahead/quiet",
        "{host} is quiet whenever this window of `{policy}` is open",
        "move the window, or shorten the host's `quiet`",
    ),
    (
        "ahead/quiet/some",
        "{host} is quiet during {some} of {openings} openings of this window of `{policy}`, first on {day}",
        "move the window, or shorten the host's `quiet`",
    ),
    (
        "ahead/late",
        "{host} is quiet {when} this window of `{policy}` opens; it is woken on {woken} instead of {opens}",
        "move the window, or shorten the host's `quiet`",
    ),
    (
        "ahead/unwoken",
        "no policy ever wakes {host}, which is preferred here",
        "name it in a policy, or wake it by `spot up` when you want it",
    ),
    (
        "ahead/unwoken/all",
        "no policy ever wakes {host} or another host preferred here",
        "name it in a policy, or wake it by `spot up` when you want it",
    ),
];
