//! What the log of a story must say, and must not say. A story itself expects only outcomes.

use libtest_mimic::{Failed, Trial};
use spot_story::{block_on_local, record};
use spot_testkit::files;

struct Case {
    story: &'static str,
    says: &'static [&'static str],
    never_says: &'static [&'static str],
}

const CASES: &[Case] = &[
    Case {
        story: "a-needed-container-that-prefers-another-host-is-not-told-to-restart",
        says: &["is needed by guest 130"],
        never_says: &["restart"],
    },
    Case {
        story: "an-unknown-server-under-a-vm-is-brought-back",
        says: &[
            "guest 210 and guest 211. One of them may be",
            "→ run `spot up host2` now, because guest 110",
        ],
        never_says: &[],
    },
    Case {
        story: "a-report-that-times-out-names-the-offline-storage",
        says: &["while storage tank is offline"],
        never_says: &[],
    },
    Case {
        story: "a-stop-that-took-a-disk-away-is-undone-and-not-repeated",
        says: &["spot undoes that sleep", "now counts as its server"],
        never_says: &[],
    },
    Case {
        story: "an-unknown-server-is-a-machine",
        says: &["had stopped filer. That may be", "→ if filer serves it, "],
        never_says: &[],
    },
    Case {
        story: "an-unknown-server-is-declared-as-advised",
        says: &["(over) storage tank became inactive"],
        never_says: &[],
    },
    Case {
        story: "a-storage-that-returns-by-itself-clears-the-stop",
        says: &["(over) storage tank became inactive"],
        never_says: &[],
    },
    Case {
        story: "a-repeated-backup-would-find-its-server-asleep",
        says: &["Its storage needs archive", "set `upkeep: true` for host2"],
        never_says: &[],
    },
    Case {
        story: "no-sender-does-not-count-on-battery",
        says: &["power off host2"],
        never_says: &["may not be powered off now"],
    },
    Case {
        story: "a-backup-of-seconds-keeps-its-host-on-until-all-have-begun",
        says: &["power off host2"],
        never_says: &["may not be powered off now"],
    },
    Case {
        story: "an-announced-power-off-allows-for-the-watchdog",
        says: &["host2 will be powered off at", " or later"],
        never_says: &[],
    },
    Case {
        story: "a-pinned-guest-with-hours-keeps-its-backup-wake",
        says: &["these backup jobs need host3"],
        never_says: &["no longer needs a wake"],
    },
    Case {
        story: "a-backup-server-needs-the-nas",
        says: &["a backup needs it"],
        never_says: &["it was requested"],
    },
    Case {
        story: "a-host-that-is-found-on-stays-on-for-four-hours",
        says: &["host3 is on: spot found it running"],
        never_says: &["no longer needed"],
    },
    Case {
        story: "the-next-window-overtakes-a-power-off",
        says: &["host3 will be powered off at", " or later"],
        never_says: &[],
    },
    Case {
        story: "a-pc-switched-on-again-stays-on",
        says: &["stays on until you run spot down studio", "`busy_while`"],
        never_says: &["studio stays on at least until"],
    },
    Case {
        story: "a-long-repair-is-warned-of-a-day-before-the-backup",
        says: &["spot undrain host2"],
        never_says: &["write a policy"],
    },
    Case {
        story: "a-lost-host-asks-for-no-backup-policy",
        says: &["host2 stopped responding"],
        never_says: &["PVE does not back up"],
    },
    Case {
        story: "a-dead-always-on-host-is-named",
        says: &["(urgent) host1 has not responded since a power cut", "the network"],
        never_says: &[],
    },
    Case {
        story: "a-later-power-cut-does-not-hide-failed-wakes",
        says: &["host2 stopped responding"],
        never_says: &["there was a power cut, and host2"],
    },
    Case {
        story: "no-reboot-is-seen-in-a-clock-step-or-a-bulk-start",
        says: &["it was shut down from inside"],
        never_says: &["was lost"],
    },
    Case {
        story: "the-button-during-a-retry-does-not-prove-the-wake",
        says: &["host2 is ready"],
        never_says: &["after spot began to wake it", "verified that it can wake host2"],
    },
    Case {
        story: "a-guest-that-has-just-started-may-delay-the-power-off",
        says: &["or later. It is on because it was requested"],
        never_says: &[],
    },
    Case {
        story: "a-forgotten-console-is-reported",
        says: &["more than 6 hours", "close that console"],
        never_says: &[],
    },
    Case {
        story: "a-sleep-does-not-wait-for-a-guest-that-a-hook-script-starts",
        says: &[
            "the hook script of guest 310 started it",
            "guest 311 shut down on host3; it stays off",
        ],
        never_says: &["started manually"],
    },
    Case {
        story: "a-down-works-after-three-cancelled-power-offs",
        says: &["cancelled 3 times", "The last cause was: guest 311"],
        never_says: &[],
    },
    Case {
        story: "a-failing-request-of-a-starting-host-is-shown",
        says: &["not ready yet: GET /nodes/host3/storage failed with status 500", "host3 is ready"],
        never_says: &[],
    },
    Case {
        story: "a-forgotten-login-is-reported-after-a-day",
        says: &["needed it; host2 is in use, according to check logins"],
        never_says: &[],
    },
    Case {
        story: "a-workstation-in-use-is-no-warning",
        says: &["studio stays on"],
        never_says: &["(remark)", "powered off at"],
    },
    Case {
        story: "a-hook-of-spot-enables-the-backup-storage",
        says: &["hook attach"],
        never_says: &["so backup job weekly fails", "--disable 0"],
    },
    Case {
        story: "a-failed-wake-names-its-own-method",
        says: &["check that plug-host2 can switch it on"],
        never_says: &["`mac:`", "Wake-on-LAN in its firmware"],
    },
    Case {
        story: "the-notice-does-not-ask-for-in-use-where-spot-waits-anyway",
        says: &["(remark) host3 will be powered off at", "to keep it on longer, run spot up host3"],
        never_says: &["`in_use"],
    },
    Case {
        story: "somebody-types-in-an-idle-desktop",
        says: &["(warning) host3 will be powered off at"],
        never_says: &[],
    },
    Case {
        story: "started-for-the-evening-in-the-window",
        says: &["(warning) host3 will be powered off at"],
        never_says: &[],
    },
    Case {
        story: "a-window-cut-short",
        says: &["(remark) host2 is no longer needed and will be powered off at"],
        never_says: &[],
    },
    Case {
        story: "a-power-off-that-was-called-off-is-announced-anew",
        says: &["(remark) host1 is no longer needed and will be powered off at"],
        never_says: &[],
    },
    Case {
        story: "a-hibernation-onto-a-full-storage",
        says: &[
            "failed hibernation (its memory could not be saved to storage small",
            "which reports 232 GiB free",
            "qm unlock 141",
        ],
        never_says: &[],
    },
    Case {
        story: "an-inverter-sleeps-every-night",
        says: &["accept: [{ problem: signal_unread, of: host3 }]"],
        never_says: &[],
    },
    Case {
        story: "standalone-reboot-raises-an-alarm",
        says: &["new demand such as a door"],
        never_says: &["quorum"],
    },
    Case {
        story: "standalone-crash-is-told",
        says: &["could not see host1"],
        never_says: &["cluster status", "it left the cluster"],
    },
    Case {
        story: "a-job-that-lists-a-deleted-guest-fails",
        says: &["lists guest 999"],
        never_says: &[],
    },
    Case {
        story: "all-hosts-are-frozen-for-electrical-work",
        says: &["host2 has 1 vote, but is frozen", "switch host3 on, or spot unfreeze host3"],
        never_says: &["spot wakes it again", "spot tries to wake", "cannot wake any host"],
    },
    Case {
        story: "a-storage-wakes-a-host-under-repair",
        says: &["tank is not active on host2, because host3 is not on", "spot why host3"],
        never_says: &["start guest 121 yourself"],
    },
    Case {
        story: "the-window-closes-while-spot-is-stopped-during-a-wake",
        says: &["cancelled: host2 has come up, but is not needed any more"],
        never_says: &["cancelled: host2 stays on"],
    },
    Case {
        story: "an-undrain-during-the-shutdown-brings-the-guests-back",
        says: &["host2 is needed, but it is shutting down"],
        never_says: &["spot has not tried to start it"],
    },
];

pub fn trials() -> Vec<Trial> {
    CASES
        .iter()
        .map(|case| Trial::test(format!("sentences/{}", case.story), move || check(case)))
        .collect()
}

fn check(case: &Case) -> Result<(), Failed> {
    let story = files::all()
        .into_iter()
        .find(|file| file.name == case.story)
        .ok_or("there is no such story")?
        .read()?;
    let recording = block_on_local(record(&story));
    let log = recording.lines.iter().map(|line| line.what.as_str()).collect::<Vec<_>>().join("\n");

    if let Some(missing) = case.says.iter().find(|words| !log.contains(**words)) {
        return Err(format!("the log lacks `{missing}`:\n{log}").into());
    }
    if let Some(untrue) = case.never_says.iter().find(|words| log.contains(**words)) {
        return Err(format!("the log says `{untrue}`:\n{log}").into());
    }
    Ok(())
}
