//! Why the service's journal or socket cannot be used, and what helps.

use super::Row;

pub const ROWS: &[Row] = &[
    (
        "journal/held",
        "another spot{what} uses the journal {place}",
        "stop the other one first: systemctl stop spot (other commands work while it runs)",
    ),
    (
        "journal/absent",
        "there is no journal {place}",
        "start the service (spot run), or set `state:` in spot.yaml to its folder",
    ),
    (
        "journal/closed",
        "this user may not read the journal {place}",
        "run the command as root, or as the service's user",
    ),
    (
        "journal/newer",
        "{place} was written by a newer spot ({what})",
        "install the newer spot again, or restore the copy in the folder before-VERSION beside it",
    ),
    (
        "journal/foreign",
        "{place} is not a journal of spot",
        "set `state:` in spot.yaml to another folder, or move {place} away",
    ),
    (
        "journal/full",
        "the disk with {place} is full",
        "free some space; a running spot continues by itself",
    ),
    (
        "journal/read_only",
        "{place} cannot be written",
        "make the state folder writable for spot's user; a running spot then continues by itself",
    ),
    (
        "journal/gone",
        "{place} was moved or deleted while it was in use",
        "put it back, or restart spot, which then begins a new journal",
    ),
    (
        "journal/damaged",
        "{place} is damaged: {what}",
        "stop spot, move {place} with its -wal and -shm files away and start it again; it then begins a new journal",
    ),
    (
        "journal/unusable",
        "the journal {place} cannot be used",
        "check the disk (journalctl -k); a running spot continues by itself when it can write",
    ),
    (
        "config/changed",
        "{place} has changed ({keys}), and the service still runs on the old one",
        "systemctl reload spot",
    ),
    (
        "config/restart",
        "{place} has a change that needs a restart ({keys})",
        "systemctl restart spot",
    ),
    (
        "config/faulty",
        "the service still runs on the old {place}, because the new one has a fault: {why}",
        "correct it before the next restart; `spot check {place}` shows every fault",
    ),
    ("config/unbound", "spot cannot listen at {address} (`{key}`): {fault}", ""),
    (
        "config/refused",
        "the service still runs on the old {place}, because it refused the new one: {why}",
        "correct it, and then: systemctl reload spot",
    ),
    (
        "config/cluster",
        "the hosts in spot.yaml belong to the cluster `{other}`, but spot's data is for `{cluster}`",
        "",
    ),
    (
        "config/silent",
        "no host answers at the new addresses, so they may not belong to the cluster `{cluster}`",
        "",
    ),
    (
        "config/ignores_subnet",
        "door {door} ignores every client in the subnet {subnet}, not only {address}",
        "write {address} alone for that one device, or the first address of the subnet for all",
    ),
    (
        "config/token_gone",
        "the service finds no file for the API token `{name}`, so that token does not work",
        "remove it from `page.tokens`, or write its file; for a new credential: systemctl restart spot",
    ),
    (
        "config/withdrawn",
        "the new spot.yaml is refused, but secrets whose files were deleted or changed are revoked",
        "",
    ),
    ("config/reloaded", "The service has reloaded spot.yaml, and reads the policies again.", ""),
    (
        "config/not_running",
        "no service runs, so there is nothing to reload",
        "systemctl start spot",
    ),
    (
        "upkeep/remote",
        "this request is accepted only at the service's local socket, not over HTTP",
        "run it on the machine where the service runs",
    ),
    (
        "upkeep/unknown",
        "the spot.yaml that the service runs with does not have `{name}`",
        "systemctl reload spot",
    ),
    ("config/hangup", "SIGHUP: spot.yaml and the policies are read again", ""),
    (
        "config/unquoted",
        "This message does not quote the file, which may hold secrets. `spot check {place}` shows the full error.",
        "",
    ),
    (
        "config/salvaged",
        "{place} has faults (see `spot check {place}`); the command still goes to the running service.",
        "",
    ),
    (
        "config/credential",
        "there is no credential `{name}` among those that the service got at its start",
        "write it to {path} (mode 0600), and then: systemctl restart spot",
    ),
    (
        "config/no_credentials",
        "systemd gave the service no credentials, so `{name}` is missing. The LXC images of linuxcontainers.org clear `LoadCredential` in every unit",
        "set it again with the lines `[Service]` and `LoadCredential=credentials:{folder}` in a drop-in whose name sorts last, such as `/etc/systemd/system/spot.service.d/zzzz-credentials.conf`",
    ),
    (
        "socket/no_socket",
        "{path} is in the way: it is not a socket",
        "give another path as `socket:` in spot.yaml, or move that file away",
    ),
    ("socket/taken", "another service answers at {path}", "stop it first: systemctl stop spot"),
    (
        "socket/unopened",
        "cannot open the socket {path}: {why}",
        "make sure that {folder} exists and spot may write there",
    ),
    ("too_long", "the request is longer than {most} KiB", "send one short JSON line per request"),
    ("follow", "`follow` can only be true", "close the connection to stop following"),
    ("too_many", "too many requests at once", "wait a few seconds and ask again"),
    (
        "busy",
        "the service is busy; it may still do what you asked",
        "see `spot history` in a moment",
    ),
    ("stopping", "the service is stopping", "ask again when it runs: systemctl status spot"),
    ("no_host", "there is no host {host}", "known hosts: {known}"),
    (
        "no_agenda",
        "there is no valid policy yet, so there is no agenda",
        "spot check shows what is wrong with the policy files",
    ),
    (
        "not_understood",
        "the request is not understood: {why}",
        r#"one JSON line such as {"v":1,"look":{"at":"status"}}"#,
    ),
    ("implausible_time", "there is no agenda for {time}", "name a time in the years 1970 to 8999"),
    (
        "version",
        "this service speaks version {ours}, not {theirs}",
        "use the `spot` command of the service's own version, or restart the service",
    ),
    (
        "full",
        "{peers} connections to the service are open already",
        "close one, or try again in a moment",
    ),
];
