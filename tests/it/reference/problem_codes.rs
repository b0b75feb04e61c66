//! Writes the page that lists every problem code.

use spot_messages::problems::Severity;
use spot_messages::{BLOCKED, BlockCode, MACHINES, REFUSALS, exactly};

const INTRODUCTION: &str = "# Problem codes

This page is generated from the program. The codes appear in `spot status --json` and in the metrics, and
[`accept`](policy.md#accepted-problems) silences one. Each is shown with its main message, whose capitals stand for names and causes.
A problem is reported once it has lasted for its delay. [Problems](problems.md) says when one counts.
For a host that is on and should be off, a longer delay is cut to 6 hours, except that of `unwatched`.
`spot status` and the notification show the remedy for your case.
";

const SILENT_CODES: &str = "
## Codes without a notification

These only appear in the status and the history.

| code | message |
|---|---|
";

/// The codes whose message the service composes, or whose main message says too little alone.
const DESCRIBED: [(BlockCode, &str); 22] = [
    (BlockCode::Evidence, "the votes that corosync counts cannot be read or trusted"),
    (BlockCode::GuestCannotCome, "a guest cannot move to HOST"),
    (
        BlockCode::GuestLeftPaused,
        "a VM is paused after its migration, or did not resume from hibernation",
    ),
    (BlockCode::GuestNeeded, "a guest keeps HOST on, because something else needs it"),
    (BlockCode::GuestWaits, "a guest should run, but does not"),
    (BlockCode::HostLost, "HOST has left the cluster without a shutdown"),
    (BlockCode::NeverTogether, "the votes do not let all hosts that may sleep be off together"),
    (BlockCode::NoQuorum, "the cluster has lost its quorum"),
    (BlockCode::NotListening, "the web UI or a door cannot listen at its address"),
    (BlockCode::Obstacle, "a guest cannot migrate"),
    (BlockCode::PolicyRefused, "the policy has an error, so the last valid one stays in force"),
    (BlockCode::PolicyUnreached, "the policy cannot be fetched, so the last one stays in force"),
    (
        BlockCode::PowerOffsAnHour,
        "HOST stays on for now, because it was powered off too often within an hour",
    ),
    (BlockCode::Rescue, "HOST is woken because the cluster is short of votes"),
    (BlockCode::RightMissing, "spot's API token lacks a permission"),
    (BlockCode::RunsWithout, "a guest runs without one that it needs"),
    (BlockCode::ServesBackups, "HOST serves a storage that another host's backup may use"),
    (BlockCode::ServesGuests, "HOST serves a storage that a guest on another host uses"),
    (
        BlockCode::SleepUndone,
        "HOST stays on: three times, a guest came back or its power-off was cancelled",
    ),
    (BlockCode::StillNeeded, "a guest is not shut down yet, because something else needs it"),
    (BlockCode::Trouble, "spot switches nothing, for example because it cannot write its journal"),
    (BlockCode::Unseen, "spot cannot read part of the cluster, so nothing is moved or powered off"),
];

/// The delays that the service decides by conditions of its own, and not by the definition.
const OWN_DELAYS: [(BlockCode, &str); 26] = [
    (BlockCode::BackupFailed, "the end of the job"),
    (BlockCode::BackupHibernated, "10 minutes, from a day before the job"),
    (BlockCode::BackupLost, "the end of the job"),
    (BlockCode::BackupMissed, "an hour"),
    (BlockCode::BackupStopsGuest, "10 minutes, from a day before the job"),
    (BlockCode::BackupStuck, "24 hours"),
    (BlockCode::BackupWake, "the time allowed for a reboot, from 12 hours before the wake"),
    (BlockCode::ChannelFailing, "a refusal, or three minutes of retries"),
    (BlockCode::DeadManFailing, "10 minutes"),
    (BlockCode::DoorUnused, "six such wakes in a day"),
    (BlockCode::DoorWithoutTarget, "10 minutes"),
    (BlockCode::GuestLeftPaused, "none; 2 minutes after a resume"),
    (BlockCode::GuestWaits, "30 minutes; 24 hours if its move waits for a backup"),
    (
        BlockCode::HostLost,
        "a minute; five minutes for a standalone host, which may be rebooting; [`boot_within` \
         after a power cut](../outage.md#what-you-are-told)",
    ),
    (
        BlockCode::HostNotReady,
        "`boot_within` plus two minutes, or plus up to an hour while a wake goes on",
    ),
    (BlockCode::MqttLoginRefused, "none"),
    (BlockCode::NotListening, "10 minutes"),
    (BlockCode::NotReady, "`boot_within` plus 10 minutes; 10 minutes if its API stops responding"),
    (BlockCode::RebootLoop, "five reboots in an hour, unless the host is drained or frozen"),
    (BlockCode::RebootStuck, "`boot_within`"),
    (
        BlockCode::ServiceCrashing,
        "three times, each within an hour of the last; a power cut or reboot does not count",
    ),
    (BlockCode::SleepUndone, "three times"),
    (BlockCode::StartedInDrain, "the first such stop of each drain"),
    (
        BlockCode::StaysOn,
        "6 needless hours since it was last off; 24 hours if it [may be in \
         use](problems.md#when-you-are-warned)",
    ),
    (
        BlockCode::StaysOnDaily,
        "[a day of waiting for a guest, or several missed sleeps](problems.md#missed-sleeps)",
    ),
    (BlockCode::WakeFailing, "`boot_within`"),
];

/// What to do about each urgent problem. The program's own remedy names the host and the cause.
const REMEDIES: [(BlockCode, &str); 10] = [
    (
        BlockCode::AnotherSpot,
        "Stop the other `spot`, or give it its own API token. This one continues 30 minutes after \
         the last sign of it. After you have restored or replaced the journal, just wait that long.",
    ),
    (
        BlockCode::ConfigRose,
        "Switch the host on, and [copy corosync.conf to it](../troubleshooting.md#a-host-cannot-rejoin-the-cluster) \
         from a host that stayed on.",
    ),
    (
        BlockCode::GuestLeftPaused,
        "After a migration, run `qm resume VMID`. After a hibernation the saved state is lost, so \
         run `qm stop VMID && qm start VMID`. The log of the task in PVE shows the cause.",
    ),
    (
        BlockCode::HostLost,
        "Check the host's power, network cable and console, and restart it if it hangs. Do not \
         start its guests elsewhere until you know that it is off, because they may still run.",
    ),
    (
        BlockCode::NoQuorum,
        "`spot quorum` shows whose votes are missing. Switch those hosts on, or repair their \
         network. There are separate [steps for a dead host with the majority](../quorum.md#uneven-votes).",
    ),
    (
        BlockCode::OutageHeld,
        "`spot why HOST` shows what keeps the host on. End that, or shut the host down yourself \
         before the battery is empty.",
    ),
    (
        BlockCode::RescueImpossible,
        "Switch on a host that has votes; `spot quorum` lists them. If you have shut it down or \
         frozen it, `spot up HOST` or `spot unfreeze HOST` lets `spot` wake it.",
    ),
    (
        BlockCode::RescueReported,
        "Run `spot up HOST`. With `quorum: { rescue: wake }` in the policy, `spot` wakes such a \
         host by itself.",
    ),
    (
        BlockCode::PlugOff,
        "Switch the plug on by its button or its app. `spot` keeps trying until the host has power.",
    ),
    (
        BlockCode::Trouble,
        "`spot status` and `journalctl -u spot` show the cause. If the journal cannot be written, \
         free some space on its disk, and check the permissions of the state directory.",
    ),
];

pub fn page() -> String {
    let sections = [
        (Severity::Urgent, "Urgent", "| code | message | delay | remedy |\n|---|---|---|---|"),
        (Severity::Warning, "Warnings", "| code | message | delay |\n|---|---|---|"),
        (Severity::Remark, "Remarks", "| code | message | delay |\n|---|---|---|"),
    ];

    let mut page = INTRODUCTION.to_owned();
    for (severity, heading, columns) in sections {
        let mut rows: Vec<_> = BlockCode::shown().filter_map(|code| row(code, severity)).collect();
        rows.sort();
        page += &format!("\n## {heading}\n\n{columns}\n{}", rows.concat());
    }
    page += "\nA refusal of the [safety check](../safety.md) also becomes a remark after a day, with its own code.\n";

    let silent: Vec<_> = BlockCode::shown()
        .filter(|code| code.definition().alert.is_none())
        .map(|code| format!("| `{}` | {} |\n", code.as_str(), message(code)))
        .collect();
    page + SILENT_CODES + &silent.concat()
}

fn row(code: &BlockCode, severity: Severity) -> Option<String> {
    let alert = code.definition().alert.filter(|alert| alert.severity == severity)?;
    let delay = if let Some((_, delay)) = OWN_DELAYS.iter().find(|(own, _)| own == code) {
        (*delay).to_owned()
    } else if alert.after.is_zero() {
        "none".to_owned()
    } else {
        exactly(alert.after)
    };

    let remedy =
        if severity == Severity::Urgent { format!(" {} |", remedy(code)) } else { String::new() };

    Some(format!("| `{}` | {} | {delay} |{remedy}\n", code.as_str(), message(code)))
}

fn remedy(code: &BlockCode) -> &'static str {
    let (_, remedy) = REMEDIES
        .iter()
        .find(|(urgent, _)| urgent == code)
        .unwrap_or_else(|| panic!("{} is urgent, and needs a line in REMEDIES", code.as_str()));
    remedy
}

fn message(code: &BlockCode) -> String {
    if let Some((_, description)) = DESCRIBED.iter().find(|(described, _)| described == code) {
        return (*description).to_owned();
    }

    let (_, sentence, _) = [BLOCKED, MACHINES, REFUSALS]
        .into_iter()
        .flatten()
        .filter(|(name, ..)| name.split('/').next() == Some(code.as_str()))
        .min_by_key(|(name, ..)| name.contains('/'))
        .unwrap_or_else(|| panic!("{} needs a line in DESCRIBED", code.as_str()));

    // An optional cause is appended without a blank. Every second part is the name of a field.
    sentence
        .trim_end_matches("{cause}")
        .trim_end_matches([':', ' '])
        .split(['{', '}'])
        .enumerate()
        .map(|(index, part)| if index % 2 == 1 { part.to_uppercase() } else { part.to_owned() })
        .collect()
}
