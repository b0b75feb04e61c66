//! Sentences about hosts that come up and go off, and their hooks.

use jiff::Timestamp;
use spot_messages::list;
use spot_model::{HookPoint, HostName, Vmid};

use crate::ledger::{BootCause, DeclinedPowerOff, LeaveCause};

pub(super) fn joined(host: &HostName, first_look: bool, same_boot: bool) -> String {
    if first_look {
        format!("{host} was on when spot began to watch it")
    } else if same_boot {
        format!("{host} is back")
    } else {
        format!("{host} is up")
    }
}

pub(super) fn booted(host: &HostName, how: BootCause, stays_on_until: Option<Timestamp>) -> String {
    match (how, stays_on_until) {
        (BootCause::Woken, _) => format!("{host} booted after spot woke it"),
        (BootCause::Reboot, None) => format!("{host} is back after an interruption"),
        (BootCause::Reboot, Some(until)) => format!(
            "{host} is back after an interruption; it now stays on at least until {until:.0}"
        ),
        (BootCause::Watchdog, _) => {
            format!("{host} is back, probably after a reset by its HA watchdog")
        }
        (BootCause::PowerBack, None) => format!("{host} is back after the power outage"),
        (BootCause::PowerBack, Some(until)) => format!(
            "{host} is back after the power outage; it now stays on at least until {until:.0}"
        ),
        (BootCause::Found, None) => format!("{host} booted"),
        (BootCause::Found, Some(until)) => {
            format!("{host} was on when spot first looked; it stays on at least until {until:.0}")
        }
        (BootCause::ByHand, Some(until)) => {
            format!("{host} was switched on manually; it stays on at least until {until:.0}")
        }
        (BootCause::CameBack, Some(until)) => {
            format!(
                "{host} came up within 10 min of its power-off; it stays on at least until {until:.0}"
            )
        }
        (BootCause::ByHand | BootCause::CameBack, None) => format!(
            "{host} was switched on manually, but `enforce` or a later `spot down` overrides that"
        ),
    }
}

pub(super) fn answered(host: &HostName) -> String {
    format!("{host} answers")
}

pub(super) fn ready(host: &HostName, boot_seconds: Option<u64>) -> String {
    match boot_seconds {
        Some(boot_seconds) => {
            format!("{host} is ready, {boot_seconds} s after spot began to wake it")
        }
        None => format!("{host} is ready"),
    }
}

pub(super) fn left(host: &HostName, leaving: LeaveCause, began: Option<Timestamp>) -> String {
    match leaving {
        LeaveCause::BySpot => format!("{host} is off"),
        LeaveCause::Vanished if began.is_none() => {
            format!("{host} was lost: it stopped responding, and no shutdown was seen")
        }
        LeaveCause::ByOthers | LeaveCause::Vanished => {
            format!("{host} was shut down or rebooted, but not by spot")
        }
        LeaveCause::OnBattery => {
            format!("{host} was shut down while the UPS was on battery")
        }
        LeaveCause::BeforeFirstLook => {
            format!("{host} was off when spot began to watch it")
        }
    }
}

pub(super) fn fenced(host: &HostName, guest: Vmid) -> String {
    format!("the HA manager fenced {host} while it was off, to move guest {guest} away")
}

pub(super) fn outage(from: Timestamp, until: Timestamp) -> String {
    if from < until {
        format!("the power failed after {from:.0} and was back by {until:.0}")
    } else {
        format!("the power was out until {until:.0}")
    }
}

pub(super) fn off_failed(host: &HostName, sentence: &str) -> String {
    format!("{host} did not power off: {sentence}")
}

pub(super) fn off_declined(host: &HostName, declined: &DeclinedPowerOff) -> String {
    let DeclinedPowerOff { again, why, .. } = declined;
    format!("the power-off of {host} is postponed, with the next try at {again:.0}: {why}")
}

pub(super) fn drain_abandoned(host: &HostName, why: &str) -> String {
    format!("the guests of {host} return, because its power-off was cancelled: {why}")
}

pub(super) fn hook_started(host: &HostName, hook: &str, point: HookPoint) -> String {
    format!("hook {hook} of {host} begins ({point})")
}

pub(super) fn hook_ended(host: &HostName, hook: &str, failure: Option<&str>) -> String {
    match failure {
        None => format!("hook {hook} of {host} has succeeded"),
        Some(why) => format!("hook {hook} of {host} failed: {why}"),
    }
}

pub(super) fn hooks_due(host: &HostName, hooks: &[String], given_up: bool) -> String {
    let hooks = if hooks.is_empty() { "none".to_owned() } else { list(hooks) };
    if given_up {
        format!(
            "{host} stays on although its before_off hooks ran, so these hooks run next: {hooks}"
        )
    } else {
        format!("{host} is ready, so these hooks run next: {hooks}")
    }
}
