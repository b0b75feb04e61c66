//! Sentences about why hosts are needed: capacity, use and signals.

use jiff::Timestamp;
use spot_model::{HostName, Hours, Vmid};

use crate::ledger::{ConfirmedLevel, IdleLevel, OnCause};

pub(super) fn on_for(host: &HostName, cause: &OnCause) -> String {
    // Many blocks are whole sentences about the host.
    let begins_with_host = cause.sentence.split(' ').next() == Some(host.as_str());
    if begins_with_host {
        return cause.sentence.clone();
    }
    format!("{host} is on: {}", cause.sentence)
}

pub(super) fn pool_needs(host: &HostName) -> String {
    format!("{host} is needed for guests that no other host can take")
}

pub(super) fn pool_spares(host: &HostName) -> String {
    format!("{host} is no longer needed for guests")
}

pub(super) fn use_changed(
    host: &HostName,
    guest: Option<Vmid>,
    quiet_since: Option<Timestamp>,
) -> String {
    let who = guest.map_or_else(|| host.to_string(), |guest| format!("guest {guest}"));
    match quiet_since {
        Some(since) => {
            format!("{who} has been idle since {since:.0}")
        }
        None => format!("{who} is in use"),
    }
}

pub(super) fn idle_level(guest: Vmid, level: &IdleLevel, ends_use: bool) -> String {
    let load = level.load();
    if ends_use {
        return format!(
            "guest {guest} has had the same load for about a week, so that no longer counts as \
             use: {load}"
        );
    }
    format!(
        "at its quietest, guest {guest} uses {} % CPU, sends {} kB/s and receives {} kB/s",
        level.cpu_percent,
        level.sent_per_second / 1_000,
        level.received_per_second / 1_000,
    )
}

pub(super) fn idle_load_confirmed(guest: Vmid, level: &ConfirmedLevel, by: &str) -> String {
    format!("{by} set the idle load of guest {guest} to {}", level.load())
}

pub(super) fn idle_load_forgotten(guest: Vmid, by: &str) -> String {
    format!("{by} removed the idle load that was set for guest {guest}")
}

pub(super) fn sleep_postponed(
    host: &HostName,
    guest: Vmid,
    is_in_use: bool,
    until: Option<Timestamp>,
) -> String {
    if is_in_use {
        let limit = until.map_or(String::new(), |at| format!(", until {at:.0} at the latest"));
        format!("{host} stays on while guest {guest} is in use{limit}")
    } else {
        format!("{host} stays on for some minutes, to see whether its guests are in use")
    }
}

pub(super) fn postponement_ended(host: &HostName, stays_on: bool) -> String {
    if stays_on {
        format!("{host} now has another reason to be on, so its power-off is no longer due")
    } else {
        format!("the power-off of {host} no longer waits for anybody")
    }
}

pub(super) fn condition_changed(condition: &str, counts: bool, reading: &str) -> String {
    let signal = condition.split(' ').next().unwrap_or_default();
    if counts {
        format!("{signal} is {reading}: `{condition}` applies from now on")
    } else {
        format!("{signal} is {reading}: `{condition}` no longer applies")
    }
}

pub(super) fn hours_chosen(hours: &Hours) -> String {
    let Hours { policy, from, until, price, .. } = hours;
    match price {
        Some(price) => format!(
            "schedule {policy} takes the cheapest hours: {from:.0} to {until:.0}, at {price}"
        ),
        None => format!(
            "schedule {policy} has no prices, and keeps its hosts on from {from:.0} to {until:.0}"
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::facts::blocked;
    use crate::ledger::OnKind;

    #[test]
    fn the_cause_of_a_blocked_host_names_it_once() {
        let host = HostName::from("host2");

        for block in [blocked!("min_on", host), blocked!("unproven", host)] {
            let cause = OnCause {
                kind: OnKind::Blocked,
                code: block.code.as_str().into(),
                guest: None,
                sentence: block.sentence,
                remedy: block.remedy,
            };

            let sentence = on_for(&host, &cause);
            assert_eq!(sentence.matches("host2").count(), 1, "{sentence}");
        }
    }
}
