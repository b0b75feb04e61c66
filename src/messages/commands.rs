//! What the commands say: how far something is, how it ended, and how things stand.
//!
//! **Does not know:** colours, columns, time zones.

use super::Row;

pub const ROWS: &[Row] = &[
    ("reports", "Reading a report from every host; that takes up to 11 seconds.", ""),
    // How far a command is.
    ("waking", "waking {host}{usual}", ""),
    ("step/usual", "{step}, until about {at}", ""),
    ("step/late", "{step}; that takes longer than usual", ""),
    ("step/limit", "{step}; spot tries until {at}", ""),
    ("leaving", "{host} is shutting down", ""),
    ("missing", "{host} is lost: it left without a shutdown", ""),
    ("step/guests", "{host} is on, and its guests follow", ""),
    ("step/boots", "{host} is on, and not ready yet", ""),
    ("step/checks", "{host} is checked before any guest leaves", ""),
    ("step/confirms", "{host} has no guests, and is checked before its power-off", ""),
    ("step/leaves", "guests leave {host}", ""),
    ("step/unseen", "{host} cannot be seen now", ""),
    ("waits", "it waits until {until}: {why}", ""),
    ("waits/again", "{why}; the next try is at {at}", ""),
    ("waits/limit", "{why}; the command waits until {at}", ""),
    ("waits/off", "{host} goes off at {until}: {why}", ""),
    // How it ended.
    ("reached/runs", "{guest} runs on {host}", ""),
    ("reached/serves", "{host} is on and ready", ""),
    ("reached/serves/guests", "{host} is on and ready, with {guests}", ""),
    ("reached/rests", "{host} is off", ""),
    ("reached/empty", "{host} has no guests and stays on until spot undrain {host}", ""),
    ("reached/empty/off", "{host} is off, and drained until spot undrain {host}", ""),
    ("reached/proven", "{host} woke by packet: the test wake has passed", ""),
    ("missed/stays", "{host} stays on: {why}", ""),
    ("missed/late", "{host} took longer than {longest}", ""),
    ("ended/by", "{by} has since switched {host} {state}", ""),
    ("ended", "it was cancelled, or is over", ""),
    ("ended/down", "[spot down {host}] ends that lease", ""),
    ("ended/see", "spot history --host {host} shows what happened", ""),
    ("not_done", "Not done: {why}", ""),
    ("not_done/yet", "Not done yet: {why}", ""),
    ("goes_on", "The service carries on: see spot status. To undo it: {undo}", ""),
    ("unconfirmed", "you did not confirm it", "to confirm it in advance, add --yes"),
    ("meanwhile", "That has changed while the question stood:", ""),
    ("no_terminal", "{question} No terminal to ask at; confirm it with --yes", ""),
    (
        "stopped",
        "The service has stopped. This command waits until {until} for it to start again: systemctl start spot",
        "",
    ),
    ("stopped/long", "the service has not started again; it carries on with this when it does", ""),
    // Tokens.
    (
        "rights/later",
        "`spot doctor` confirms that the token can only read. Before `mode: act`, the lines of `spot rights HOST…` add the other rights to the same token.",
        "",
    ),
    (
        "rights/again",
        "If the user or the token exists already, PVE says so and the other lines still apply.",
        "",
    ),
    (
        "rights/read_only",
        "the API token can only read; before `mode: act`, `spot rights {hosts}` adds the other rights",
        "",
    ),
    // The demo.
    ("demo/page", "The page is at {place} while the demo runs.", ""),
    ("demo/next", "What to try next", ""),
    ("demo/next/page", "watch the page, slowly, and press its buttons", ""),
    ("demo/next/faults", "the same day with random faults", ""),
    ("demo/next/story", "play an evening of your own (`--help` shows how)", ""),
    ("demo/next/rights", "a token for your cluster that cannot act", ""),
    ("demo/next/init", "a dry run on your cluster", ""),
    // How things stand.
    ("demo/quiet", "({now} in the simulated cluster, and nothing happens)", ""),
    (
        "dry",
        "Dry run: only manual commands are carried out. `mode: act` in spot.yaml arms spot.",
        "",
    ),
    ("ends", "{why}: {remedy}", ""),
    ("ends/at", "until {until}: {why}", ""),
    ("ends/sooner", "until {until}: {why}; sooner: {remedy}", ""),
    ("no_moves", "Nothing to do.", ""),
    ("no_plan", "Nothing can be planned: no service runs.", ""),
    ("packets", "wake-up packets since {since}: {packets}", ""),
    ("proving", "its test wake is under way", ""),
    ("proven", "it can be woken", ""),
    (
        "unproven",
        "its wake is not proven, so spot does not power it off itself; {test} proves it",
        "",
    ),
];
