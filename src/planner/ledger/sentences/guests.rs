//! Sentences about guests: their starts and stops, and what is known of them.

use std::collections::BTreeSet;

use spot_messages::list;
use spot_model::{HostName, Mac, Neighbours, Vmid};

use super::prefixed;
use crate::ledger::{NotMoved, StopCause};

pub(super) fn running(guest: Vmid, why: &str, host: Option<&HostName>) -> String {
    let on = prefixed(" on ", host);
    match why {
        "" => format!("guest {guest} runs{on}"),
        why => format!("guest {guest} runs{on}: {why}"),
    }
}

pub(super) fn started_by_script(guest: Vmid, host: &HostName, script_of: Vmid) -> String {
    format!(
        "guest {guest} does not keep {host} on, because the hook script of guest {script_of} \
         started it"
    )
}

pub(super) fn start_failed(guest: Vmid, host: &HostName, why: &str) -> String {
    format!(
        "guest {guest} did not start with {host} ({why}); it is started once its \
         storage is active"
    )
}

pub(super) fn stopped(
    guest: Vmid,
    host: &HostName,
    how: StopCause,
    not_moved: Option<&NotMoved>,
    stays_off: bool,
) -> String {
    let stopped = if how == StopCause::Hibernated { "hibernated" } else { "shut down" };
    if stays_off {
        return format!(
            "guest {guest} {stopped} on {host}; it stays off, because it only ran for a request \
             or a hook script"
        );
    }

    match not_moved {
        Some(NotMoved::NoOtherHost) => {
            return format!("guest {guest} {stopped} on {host}; it will start again with {host}");
        }
        Some(why) => {
            return format!(
                "guest {guest} {stopped} on {host}, because it {why}; it will be started again"
            );
        }
        None => {}
    }

    match how {
        StopCause::Hibernated | StopCause::ShutDown => {
            format!("guest {guest} {stopped} on {host}; it will be started again")
        }
        StopCause::ByPolicy => {
            format!("guest {guest} shut down on {host}; it runs again when its policy allows")
        }
        StopCause::Died => format!(
            "guest {guest} stopped during its migration to {host}; it will be started again"
        ),
        StopCause::WithHost => {
            format!("guest {guest} stopped with {host}; it will be started again")
        }
    }
}

pub(super) fn left_alone(guest: Vmid, why: &str) -> String {
    format!("guest {guest} stays off: {why}")
}

pub(super) fn maintenance_began(guest: Vmid) -> String {
    format!("guest {guest} was started during a backup or maintenance of its host")
}

pub(super) fn maintenance_ended(guest: Vmid, host: &HostName) -> String {
    format!("guest {guest} was stopped within an hour, so it still returns with {host}")
}

pub(super) fn gone(guest: Vmid) -> String {
    format!("guest {guest} was deleted, or its number belongs to another guest now")
}

pub(super) fn known(guest: Vmid, name: Option<&str>) -> String {
    match name {
        Some(name) => format!("the guest with ID {guest} is called {name}"),
        None => format!("guest {guest} has no name"),
    }
}

pub(super) fn templates(templates: &BTreeSet<Vmid>) -> String {
    if templates.is_empty() {
        return "no guest is a template".to_owned();
    }
    format!("these guests are templates: {}", list(templates))
}

pub(super) fn name_decided(guest: Vmid, means: Option<Vmid>) -> String {
    match means {
        Some(other) => format!(
            "guests {guest} and {other} have the same name; spot takes it to mean guest {other}"
        ),
        None => {
            format!("rules and doors that use the name of guest {guest} now apply to this guest")
        }
    }
}

pub(super) fn state_storage(guest: Vmid, storage: Option<&str>) -> String {
    match storage {
        Some(storage) => {
            format!("PVE uses storage {storage} for the saved memory of guest {guest}")
        }
        None => format!("guest {guest} has a device that prevents its hibernation"),
    }
}

pub(super) fn mac_addresses(guest: Vmid, macs: &BTreeSet<Mac>, answered: &Neighbours) -> String {
    let sentence = format!("guest {guest} has the MAC address {}", list(macs));
    if answered.is_empty() {
        return sentence;
    }
    format!("{sentence}, and serves storage at {}", list(answered.keys()))
}
