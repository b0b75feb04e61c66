//! What the page says: the buttons with what they do, and the sentences between its figures.
//!
//! A button's remedy is what it does.

use super::Row;

pub const ROWS: &[Row] = &[
    // Buttons.
    ("up", "Turn on", "It starts and stays on for a while; its guests move there."),
    ("up/on", "Keep on", "It stays on for as long as you choose."),
    (
        "down",
        "Turn off",
        "Its guests move, hibernate or stop by their rules, then it is powered off.",
    ),
    (
        "empty",
        "Drain",
        "Its guests are moved away or stopped, and no others move to it. It stays on until you undrain it.",
    ),
    ("release", "End lease", "It turns off when no other reason keeps it on."),
    ("release/drain", "Undrain", "Guests may run there again."),
    ("release/test", "Cancel test wake", "The test is cancelled."),
    ("release/pause", "Resume schedule", "Its windows turn it on again."),
    ("prove", "Test wake", "It is powered off and woken once, to see whether Wake-on-LAN works."),
    ("freeze", "Freeze", "It and its guests stay exactly as they are until you unfreeze it."),
    ("thaw", "Unfreeze", "spot manages it again."),
    ("undo", "Undo", "Its leases and its schedule are restored."),
    ("undo/title", "Undo turning off {host}", ""),
    ("start", "Start", "It runs on the first host that its rule prefers, which is woken for it."),
    ("start/title", "Start {guest}", ""),
    ("start/other", "Start a guest by its name or number", ""),
    ("stopped", "Other stopped guests", ""),
    ("hour", "Another hour", "It stays on for one more hour."),
    (
        "hour/question",
        "Another hour for {host}?",
        "It stays on for one more hour, or is woken for it.",
    ),
    ("hour/given", "Done: {host} stays on until {until}.", ""),
    ("hour/by", "the notification link", ""),
    (
        "demo/commands",
        "Commands work too, in another terminal:\n    SPOT_URL={place} SPOT_API_TOKEN={token} {program} history --week",
        "",
    ),
    ("start_anyway", "Start anyway", ""),
    ("until_pressed", "until you press", ""),
    ("untested", "not tested yet: [spot test-wake {host}]", ""),
    ("waits", "the command waits", ""),
    ("turning_off", "turning off", ""),
    // Answers.
    (
        "nothing_there",
        "No such host, or no such action.",
        "The overview shows every host and what can be done with it.",
    ),
    (
        "mistimed",
        "That time is not in the future.",
        "Go back and choose a later time, or leave it empty to begin now.",
    ),
    ("confirm", "{question}", "Use the command line for this."),
    ("undone", "Nothing was done.", ""),
    ("stopping", "spot is stopping", "Try again when it runs."),
    ("too_many", "spot has too many requests to answer", "Wait a few seconds and try again."),
    ("busy", "spot is busy and may still do this", "The history shows whether it did."),
    ("unforeseen", "spot did not say what would happen.", ""),
    ("dry/ask", "In a dry run, too, your commands are carried out.", ""),
    // Monitors.
    ("ok/host", "{host} is {state}{why}", ""),
    ("ok/unknown", "no host is named {host}; spot knows {known}", ""),
    ("stale", "spot has not looked at the cluster for {age}", ""),
    // Doors.
    ("door/waiting", "waiting for {door}", ""),
    ("door/dry_run", "{what} is off, and in a dry run a door starts nothing", ""),
    ("door/ignored", "{door} is off, and its door ignores this request", ""),
    ("door/silent", "{what} runs, and its service does not answer yet: {why}", ""),
    ("door/stands_in", "door {door} now answers at the address of its guest or machine", ""),
    (
        "door/falls_silent",
        "door {door} no longer answers at the address of its guest or machine",
        "",
    ),
    ("door/listens", "door {door} listens at {listen} and leads to {to}", ""),
    (
        "door/unbound",
        "door {door} cannot listen at {listen}: {fault}",
        "give it another `listen` in spot.yaml, or stop what listens there",
    ),
    (
        "door/full",
        "door {door} refuses connections: its own {own} and the {shared} shared ones are all in use",
        "",
    ),
    ("door/dropped", "door {door} closed a connection of {from}: {why}", ""),
    ("door/left", "the client had closed its side, and the service did not answer soon after", ""),
    ("door/late", "it did not open within {time}; `spot status` says why", ""),
    // Logging in.
    ("log_in", "Log in to turn hosts on and off.", ""),
    (
        "read_only",
        "This page is read-only: it has no password.",
        "To turn hosts on and off here, set `page: { password: { file: page-password } }` in spot.yaml and reload spot.",
    ),
    (
        "strange_form",
        "This form has expired, or it came from another site. Nothing was done.",
        "Go back, reload the page and try again.",
    ),
    ("wrong_password", "The password is wrong.", ""),
    ("wrong_password/wait", "Too many wrong passwords. Try again in {seconds} s.", ""),
    ("bearer/missing", "the page is private: give its password or an API token as bearer", ""),
    (
        "bearer/wrong",
        "the page is private, and this bearer is neither its password nor an API token",
        "",
    ),
    (
        "bearer/wait",
        "a client at {from} gave too many wrong passwords, so none is checked for {seconds} s",
        "correct the password in that client, or use an API token, which is never locked out",
    ),
    ("bearer/logged", "{from} gave a wrong password as bearer; after five, it has to wait", ""),
    // The headline.
    ("trouble", "spot is not switching any hosts at the moment", ""),
    ("quorum/lost", "The cluster has lost its quorum", ""),
    ("quorum/unseen", "spot cannot see the cluster", ""),
    ("on/both", "Both hosts are on", ""),
    ("on/all", "All {all} hosts are on", ""),
    ("on/one", "1 of {all} hosts is on", ""),
    ("on/some", "{on} of {all} hosts are on", ""),
    ("dry", "Dry run: only manual commands are carried out.", ""),
    // The overview.
    ("no_hosts", "No hosts yet: spot has not seen the cluster, and no policy names a host.", ""),
    (
        "no_quorum",
        "Until more hosts are back, no guest can start or move, and no host is powered off.",
        "",
    ),
    ("refused", "The newest policy is invalid; the one before stays in force.", ""),
    ("unreached", "The policy repository does not answer; the last policy stays in force.", ""),
    ("gaps", "{many} things could not be read; until they can, hosts stay on", ""),
    ("saved/nothing", "all hosts together were off for less than an hour", ""),
    ("standalone", "Standalone", ""),
    ("standalone/label", "the host is in no cluster and needs no quorum", ""),
    ("votes/unknown", "the votes are not known", ""),
    ("votes/edge", "if one more host fails, the cluster loses quorum", ""),
    ("votes/kept", "spot keeps the hosts on that are needed", ""),
    // What the status says of hosts and votes.
    (
        "evidence/configured",
        "with `quorum: {evidence: configured}`, votes changed at run time and a silent QDevice go unseen",
        "",
    ),
    ("ahead", "wakes at {wakes} to be ready by {ready} ({takes})", ""),
    ("ahead/begun", "has been waking since {wakes} to be ready by {ready} ({takes})", ""),
    (
        "ahead/quiet",
        "would wake at {wakes} to be ready by {ready}, but has quiet hours until {until} ({takes})",
        "",
    ),
    ("ahead/late", "{takes}, {late} s because it was late before", ""),
];
