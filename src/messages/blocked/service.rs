//! Problems of the service itself: its access to PVE, its clock and its notifications.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "unseen",
        "{what}; nothing is moved or powered off",
        "spot continues when everything answers again; `spot doctor` shows what is missing",
    ),
    (
        "pool_hidden",
        "spot's API token cannot see the guests of pool {pool}; nothing is moved or powered off",
        "`spot doctor` names the missing permission",
    ),
    (
        "pool_hidden/unread",
        "spot could not check which guests are in pool {pool}; nothing is moved or powered off",
        "spot asks again; `spot doctor` checks the connection and the API token",
    ),
    (
        "clock_unsure",
        "the clock may be wrong; spot starts hosts and guests, but stops nothing, even on battery",
        "start time synchronisation (chrony) where spot runs; `timedatectl` shows whether it works",
    ),
    (
        "another_spot",
        "another spot seems to manage the same hosts ({what}); nothing is moved or powered off",
        "stop the other spot, or give it its own API token; this one continues 30 min after the last sign of it",
    ),
    (
        "another_spot/earlier",
        "spot's API token was used just before this service started ({what}). The journal has no record of that, so nothing is moved or powered off for 30 min",
        "this is normal with a restored or new journal; if another spot uses the token, stop that one",
    ),
    ("right_missing", "spot's API token lacks {privilege} on {path}, needed {what}", "{grant}"),
    (
        "right_missing/read_only",
        "spot's API token can only read",
        "before `mode: act`: `spot rights {hosts}`",
    ),
    (
        "token_expires",
        "the API token {token} expires on {date}. After that, spot has no access to PVE",
        "`spot setup` renews it",
    ),
    (
        "channel_failing",
        "notifications cannot be sent via {channel}: {why}",
        "check its server, and its settings under `notices` in spot.yaml; `spot notify` sends a test",
    ),
    (
        "dead_man_failing",
        "the URL of `dead_man` cannot be reached: {why}",
        "check the monitor, and `dead_man` in spot.yaml",
    ),
    (
        "mqtt_login_refused",
        "Home Assistant's MQTT broker refuses spot's login",
        "check `user` and `password` under `home_assistant` in spot.yaml, and that the broker has this user; then restart the service: `systemctl restart spot`",
    ),
    (
        "mqtt_unreachable",
        "Home Assistant's MQTT broker cannot be reached: {why}",
        "this is normal while the broker's host is off; otherwise check the broker, and `home_assistant` in spot.yaml",
    ),
    (
        "service_crashing",
        "the service has crashed or was killed {times} times in a row",
        "`journalctl -u spot` shows why; this is over when the service has run for an hour",
    ),
    ("not_listening", "{why}", ""),
];
