//! Whose word on the quorum and on the QDevice can be trusted?

use spot_model::{HostName, Observation};

use crate::ledger::Ledger;

/// Whether the quorum that PVE caches may be out of date. PVE renews it when a host joins or leaves,
/// which is enough only while the members have a majority of unchanged votes.
pub fn needs_live_quorum(ledger: &Ledger) -> bool {
    let (Some((_, votes)), Some(device)) = (&ledger.votes, ledger.device) else { return true };
    let may_have_qdevice = device.votes > 0 || Some(device.version) != ledger.config_version;

    // The first poll records the members and the file at the same time, which is no edit.
    let members_changed = votes.keys().filter_map(|host| ledger.host(host).since).max();
    let was_edited =
        ledger.config_changed.is_some_and(|at| members_changed.is_none_or(|changed| at > changed));

    let present: u32 =
        votes.iter().filter(|(host, _)| ledger.host(host).member).map(|(_, votes)| votes).sum();
    let has_majority = present > votes.values().sum::<u32>() / 2;

    may_have_qdevice || was_edited || !has_majority
}

/// The host that is asked whether the QDevice votes: the polled one, or else another that stays on.
/// A host that shuts down stops its QDevice daemon long before its API.
pub fn qdevice_witness<'a>(ledger: &Ledger, seen: &'a Observation) -> Option<&'a HostName> {
    let polled = seen.seen_from.as_ref()?;
    let ready_members = seen
        .hosts
        .iter()
        .filter(|(host, observed)| observed.has_url && !seen.is_machine(host))
        .map(|(host, _)| host)
        .filter(|host| seen.is_member(host) && ledger.host(host).ready.is_some());

    let stopping = ledger.stopping();
    std::iter::once(polled).chain(ready_members).find(|host| {
        !stopping.contains(*host) && !ledger.shows_shutdown(host, &seen.tasks, seen.at.civil)
    })
}
