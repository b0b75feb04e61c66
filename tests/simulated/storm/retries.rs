//! The check that a home settles accepts the retries of a failed wake, but no loop.

use std::time::Duration;

use spot_messages::BlockCode;
use spot_model::request::Move;
use spot_model::{HostName, Vmid};
use spot_planner::ledger::Entry;
use spot_testkit::retries::WakeRetries;

/// In this storm two machines never come back, and their retries leave no quiet minutes.
pub const TWO_MACHINES_HANG: u64 = 22_000_140;

pub fn are_told_from_a_loop() {
    let host = HostName::from("filer");
    let failed = Entry::WakeFailed { host: host.clone(), attempts: 4, no_sender: false };
    let wake = |id| Entry::Begun { id, purpose: Move::Wake(host.clone()), because: String::new() };
    let joined = Entry::HostJoined { host: host.clone(), first_look: false, same_boot: false };
    let guest_waits_on = |host: &str| Entry::Blocked {
        code: BlockCode::GuestWaits,
        host: Some(host.into()),
        guest: Some(Vmid(101)),
        sentence: String::new(),
        for_seconds: None,
    };

    for (what, entries, is_accepted) in [
        ("after the pause", vec![(0, failed.clone()), (30, wake(1))], true),
        ("its failure", vec![(0, failed.clone()), (30, wake(1)), (40, failed.clone())], true),
        (
            "its guest",
            vec![(0, failed.clone()), (30, wake(1)), (41, guest_waits_on("filer"))],
            true,
        ),
        (
            "another guest",
            vec![(0, failed.clone()), (30, wake(1)), (41, guest_waits_on("host2"))],
            false,
        ),
        ("too soon", vec![(0, failed.clone()), (20, wake(1))], false),
        ("never failed", vec![(30, wake(1))], false),
        ("was on since", vec![(0, failed.clone()), (9, joined), (30, wake(1))], false),
        ("begun again", vec![(0, failed.clone()), (30, wake(1)), (31, wake(2))], false),
        ("too long", vec![(0, failed.clone()), (30, wake(1)), (90, failed.clone())], false),
    ] {
        let mut retries = WakeRetries::default();
        let mut is_explained = false;
        for (minute, entry) in &entries {
            let now = Duration::from_mins(*minute);
            retries.note([entry].into_iter(), now);
            is_explained = retries.explains(entry, now);
        }
        assert_eq!(is_explained, is_accepted, "{what}");
    }
}
