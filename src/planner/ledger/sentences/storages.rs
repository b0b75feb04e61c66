//! The sentences about storages and their servers.

use spot_messages::list;
use spot_model::Vmid;

use crate::ledger::{Experience, Server, StartNeeds};

pub(super) fn start_needs(guest: Vmid, needs: &StartNeeds) -> String {
    let starts = if needs.onboot { "starts at boot and " } else { "" };
    if needs.storages.is_empty() {
        format!("guest {guest} {starts}needs no network storage")
    } else {
        format!("guest {guest} {starts}needs the network storage {}", list(&needs.storages))
    }
}

pub(super) fn experience(storage: &str, server: &Server, experience: Experience) -> String {
    match experience {
        Experience::Suspected => {
            format!(
                "storage {storage} failed when {server} went to sleep, so spot undoes that sleep"
            )
        }
        Experience::Confirmed => {
            format!("storage {storage} came back with {server}, which now counts as its server")
        }
        Experience::Refuted => format!("{server} turned out not to serve storage {storage}"),
    }
}
