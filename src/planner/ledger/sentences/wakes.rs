//! Sentences about wakes and their tests.

use spot_messages::{phrase, takes};
use spot_model::{HostName, WolState};

pub(super) fn test_requested(host: &HostName, by: &str) -> String {
    format!("{by} started a test wake of {host}")
}

pub(super) fn test_ended(host: &HostName, why: &str) -> String {
    format!("the test wake of {host} ended: {why}")
}

pub(super) fn estimated(
    host: &HostName,
    policy: &str,
    boot_seconds: u64,
    guests: u32,
    move_seconds: u64,
) -> String {
    let takes = takes(boot_seconds, guests, move_seconds);
    // The policies that `upkeep` implies are named after their jobs.
    let is_upkeep = policy.starts_with(&phrase!(REASONS, "window/upkeep", job = ""));
    let kind = if is_upkeep { "" } else { "schedule " };
    format!("{host} wakes in time for the {kind}{policy} ({takes})")
}

pub(super) fn served(host: &HostName, expected_seconds: u64, took_seconds: u64) -> String {
    format!(
        "{host} was ready for its window after {took_seconds} s ({expected_seconds} s expected)"
    )
}

pub(super) fn startup_measured(host: &HostName, seconds: u64) -> String {
    format!("PVE took {seconds} s for the \"Start at boot\" guests of {host}")
}

pub(super) fn plug_restored(host: &HostName, way: &str) -> String {
    format!("smart plug {way} of {host} is switched on again")
}

pub(super) fn method_tried(host: &HostName, way: &str, woke: bool) -> String {
    if woke {
        phrase!(MACHINES, "way/woke", host, way)
    } else {
        format!("{host} did not wake by {way}")
    }
}

pub(super) fn proven(host: &HostName) -> String {
    format!("spot has verified that it can wake {host}")
}

pub(super) fn unproven(host: &HostName, why: &str) -> String {
    format!("waking {host} has to be tested again: {why}")
}

pub(super) fn vouched(host: &HostName) -> String {
    format!("{host} can be woken, according to its policy")
}

pub(super) fn failed(host: &HostName, attempts: u32) -> String {
    format!("{host} was not seen to wake (attempt {attempts})")
}

pub(super) fn not_sent(host: &HostName) -> String {
    format!("{host} was not woken, because no packet could be sent")
}

pub(super) fn sender_restored(host: &HostName) -> String {
    format!("wake-up packets can be sent to {host} again")
}

pub(super) fn card_seen(host: &HostName, card: &str, wol: WolState) -> String {
    match wol {
        WolState::Armed => format!("Wake-on-LAN is enabled on NIC {card} of {host}"),
        WolState::Disarmed => format!("Wake-on-LAN is disabled on NIC {card} of {host}"),
        WolState::Missing => {
            format!("no network card of {host} has the MAC address of its policy")
        }
        WolState::Unplugged => format!("NIC {card} of {host} has no link"),
        WolState::Unshown | WolState::Unsupported => {
            format!("NIC {card} of {host} does not support Wake-on-LAN")
        }
        WolState::Unknown => {
            format!("NIC {card} of {host} has the MAC address of its policy")
        }
    }
}
