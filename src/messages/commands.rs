//! What the commands say: how far something is, how it ended, and how things stand.

use super::Row;

pub const ROWS: &[Row] = &[
    ("reports", "Reading a report from every host; that can take a while.", ""),
    // How far a command is.
    ("missing", "{host} is lost: it stopped responding, and no shutdown was seen", ""),
    ("step/guests", "{host} is on; spot waits for its guests to run there", ""),
    ("step/alone", "{host} is on; spot makes the last checks", ""),
    (
        "step/confirms",
        "{host} runs no guests; spot makes the last checks before it powers the host off",
        "",
    ),
    ("step/unseen", "spot cannot read the state of {host} at the moment", ""),
    ("waits/limit", "{why}; the command waits until {at}", ""),
    // How it ended.
    ("reached/serves", "{host} is on and ready", ""),
    ("ended", "the command was cancelled, or its time has run out", ""),
    ("ended/down", "to end that: [spot down {host}]", ""),
    ("ended/see", "spot history --host {host} shows what happened", ""),
    (
        "job/no_service",
        "to run a program, spot needs its service, which is not running: systemctl start spot",
        "",
    ),
    ("unconfirmed", "you did not confirm it", "to confirm it in advance, add --yes"),
    (
        "stopped/long",
        "the service has not started again; once it does, it carries on with your command",
        "",
    ),
    // Tokens.
    (
        "rights/read_only",
        "the API token can only read; before `mode: act`, `spot rights {hosts}` adds the other permissions",
        "",
    ),
    // How things stand.
    ("ends", "{why}: {remedy}", ""),
    ("ends/at", "until {until}: {why}", ""),
    ("ends/sooner", "until {until}: {why}; sooner: {remedy}", ""),
];
