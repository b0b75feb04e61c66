//! Unreadable signals, missed cheapest hours, and outages.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "signal_unread",
        "signal {signal} cannot be read, so its last value still applies to {host}: {why}",
        "spot doctor reads each signal of spot.yaml and shows the error; if this is normal, as for an inverter at night, add `accept: [{ problem: signal_unread, of: {host} }]` to the policy",
    ),
    (
        "signal_unread/guest",
        "signal {signal} cannot be read, so guest {guest} counts as in use on {host}: {why}",
        "spot doctor reads each signal of spot.yaml and shows the error",
    ),
    (
        "signal_unread/odd",
        "signal {signal} is {reading}, which does not fit the condition `{condition}` for {host}",
        "correct the policy, or the signal in spot.yaml",
    ),
    (
        "signal_asleep",
        "{signals} cannot be read since a host went off, so the last value still applies to {host}",
        "this is normal if the source runs on that host; otherwise spot doctor shows the error",
    ),
    (
        "lease_suspended",
        "the request by {by} for {host} is suspended while {condition}",
        "the request continues afterwards, unless it has expired by then",
    ),
    (
        "hours_lost",
        "{host} misses the cheapest hours of schedule {policy} while {condition}",
        "the missed hours are not repeated; request {host} later to let it do its work",
    ),
    (
        "hours_lost/down",
        "{host} has missed the cheapest hours of schedule {policy}, because spot was not running",
        "the missed hours are not repeated; request {host} later to let it do its work",
    ),
    (
        "hours_lost/quiet",
        "the quiet hours of {host} leave no time for the cheapest hours of schedule {policy}",
        "shorten the quiet hours of {host}, or lengthen the window of {policy}",
    ),
    (
        "off_on_battery/waits",
        "{host} is not woken while its UPS reports an outage",
        "wait, or [spot up {host}]",
    ),
    (
        "off_on_battery",
        "{host} was shut down on battery, and stays off until the outage is over",
        "[spot up {host}]",
    ),
    ("outage_held", "{host} stays on although {condition}: {why}", ""),
    (
        "no_prices",
        "signal {signal} has no prices for schedule {policy}, so its hosts are on from {from}",
        "spot doctor reads the signal and shows its list",
    ),
];
