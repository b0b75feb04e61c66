//! Reads what runs on a ZFS pool from the free text that PVE takes from `zpool status`.
//!
//! PVE joins its lines with blanks. Its dates are in the host's time zone, and name none.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use spot_model::upkeep::{PoolScan, ScanKind};

/// The most important work on a pool. `section` returns a part of its status by the heading.
pub(crate) fn of_pool(section: impl Fn(&str) -> String, zone: &TimeZone) -> PoolScan {
    let scan = read(&section("scan"), zone);
    if matches!(scan, PoolScan::Running { kind: ScanKind::Resilver, .. }) {
        return scan;
    }

    // ZFS prints a `scan` for each rebuilt vdev, and PVE keeps only the last, which may have ended.
    if section("status").contains("currently being resilvered") {
        return PoolScan::Running { kind: ScanKind::Resilver, since: None };
    }

    for (heading, kind) in [("expand", ScanKind::Expansion), ("remove", ScanKind::Removal)] {
        if let Some((_, rest)) = section(heading).split_once(" in progress since") {
            let words: Vec<_> = rest.split_whitespace().collect();
            return PoolScan::Running { kind, since: date(&words, zone) };
        }
    }
    scan
}

fn read(scan: &str, zone: &TimeZone) -> PoolScan {
    let words: Vec<_> = scan.split_whitespace().skip_while(|word| *word == "thorough").collect();
    let running = |kind, rest: &[&str]| PoolScan::Running { kind, since: date(rest, zone) };

    match words.as_slice() {
        ["scrub", "in", "progress", "since", rest @ ..] => running(ScanKind::Scrub, rest),
        // A sequential resilver names its vdev.
        ["resilver", "in", "progress", "since", rest @ ..]
        | ["resilver", _, "in", "progress", "since", rest @ ..] => {
            running(ScanKind::Resilver, rest)
        }
        ["scrub", "repaired", rest @ ..] => {
            let ended = rest.split(|word| *word == "on").nth(1).and_then(|rest| date(rest, zone));
            ended.map_or(PoolScan::Idle, PoolScan::Scrubbed)
        }
        _ => PoolScan::Idle,
    }
}

/// `Sun Feb  8 00:24:01 2026`, and whatever follows it.
fn date(words: &[&str], zone: &TimeZone) -> Option<Timestamp> {
    let local = DateTime::strptime("%b %d %H:%M:%S %Y", words.get(1..5)?.join(" ")).ok()?;
    let seconds = zone.to_timestamp(local).ok()?.as_second();
    spot_model::outside_time::from_seconds(seconds)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_wordings_of_openzfs_2_1_to_2_4_are_understood() {
        let at: Timestamp = "2026-02-07T23:24:01Z".parse().unwrap();
        let scrub = PoolScan::Running { kind: ScanKind::Scrub, since: Some(at) };
        let resilver = PoolScan::Running { kind: ScanKind::Resilver, since: Some(at) };
        let done = PoolScan::Scrubbed(at);
        let idle = PoolScan::Idle;
        let until_2_1 = "1.2T scanned at 1G/s, 600G issued at 500M/s, 3T total 0B repaired";
        let since_2_2 = "1.2T / 3T scanned at 1G/s, 600G / 3T issued at 500M/s 0B repaired";

        for (wording, expected) in [
            ("scrub in progress since DATE FIGURES, 19.53% done, 01:22:24 to go", scrub),
            ("resilver in progress since DATE FIGURES, no estimated completion time", resilver),
            ("resilver (mirror-0) in progress since DATE FIGURES", resilver),
            ("resilver (draid1:4d:11c:1s-0) in progress since DATE FIGURES", resilver),
            ("scrub repaired 0B in 00:12:41 with 0 errors on DATE", done),
            ("scrub repaired 1.50M in 1 days 02:12:41 with 3 errors on DATE", done),
            ("scrub repaired 0B in 00:00:01 with 0 errors on DATE scan warning: skipped", done),
            ("scrub paused since DATE scrub started on DATE FIGURES", idle),
            ("scrub canceled on DATE", idle),
            ("resilvered 1.2T in 05:00:00 with 0 errors on DATE", idle),
            ("resilvered (mirror-0) 1.2T in 05:00:00 with 0 errors on DATE", idle),
            ("resilver (mirror-0) canceled on DATE", idle),
            // Since 2.2. It reads only the blocks that are known to be damaged.
            ("error scrub in progress since DATE 10.00% done", idle),
            ("scrubbed 3 error blocks in 0 days 00:00:01 on DATE", idle),
            // After 2.4.
            ("thorough scrub in progress since DATE FIGURES", scrub),
            ("thorough scrub repaired 0B in 00:12:41 with 0 errors on DATE", done),
            ("none requested", idle),
            ("", idle),
            ("scrub repaired 0B in 00:12:41 with 0 errors on Sunday", idle),
            ("scrub in progress since", PoolScan::Running { kind: ScanKind::Scrub, since: None }),
        ] {
            for figures in [until_2_1, since_2_2] {
                let scan =
                    wording.replace("DATE", "Sun Feb  8 00:24:01 2026").replace("FIGURES", figures);
                assert_eq!(
                    read(&scan, &TimeZone::get("Europe/Berlin").unwrap()),
                    expected,
                    "{scan}"
                );
            }
        }
    }
}
