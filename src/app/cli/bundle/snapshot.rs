//! The cluster of a bundle: its simulated copy, and the state that the observation does not
//! contain.

use std::collections::BTreeMap;

use serde_json::{Map, Value};
use spot_model::{Door, HostName, Observation};
use spot_planner::ledger::{AttemptKind, Lease, LeaseOrigin, Ledger, Presence, Wants};
use spot_planner::status::BookingView;
use spot_policy::Policy;
use spot_story::copy::{self, NameKind, Original};

use super::shapes::Anonymiser;
use super::{BundleBooking, BundleInput, BundleLease, BundleState, BundleStoppedGuest};

/// PVE's highest VMID, used as a number that no guest has.
const NO_GUEST: u32 = 999_999_999;

/// The simulated cluster that is closest to the observed one.
pub(super) fn world(
    input: &BundleInput<'_>,
    policy: Option<&Policy>,
    anonymiser: &mut Anonymiser,
) -> Value {
    let BundleInput { seen, ledger, versions, .. } = input;
    let original = Original {
        seen,
        ledger,
        policy,
        versions,
        votes: ledger.votes.as_ref().map(|(_, votes)| votes.clone()).unwrap_or_default(),
        device_votes: ledger.device.map_or(0, |device| device.votes),
        backups: &ledger.backups.jobs,
        at: input.at(),
    };

    let mut world = copy::world(&original, &mut |kind, name| anonymiser.alias(kind, name));
    world["cluster"] = "bundle".into();
    world
}

/// Rewrites what works only with the real names, before a policy `file` is anonymised: each host
/// gets PVE's name for it, and a pattern of guest names becomes a list of VMIDs.
pub(super) fn resolve_names(file: &mut Value, seen: &Observation) {
    let hosts = file.get_mut("hosts").and_then(Value::as_object_mut);
    for (name, host) in hosts.into_iter().flatten() {
        let observed = seen.hosts.get(&HostName::from(name.as_str()));
        let node = observed.map(|observed| &observed.node).filter(|node| *node != name);
        if let (Some(node), Some(host)) = (node, host.as_object_mut()) {
            host.entry("node").or_insert_with(|| node.as_str().into());
        }
    }

    let rules = file.get_mut("guests").and_then(Value::as_array_mut);
    let matches = rules.into_iter().flatten().filter_map(|rule| rule.get_mut("match"));
    for criteria in matches.filter_map(Value::as_object_mut) {
        resolve_name_pattern(criteria, seen);
    }
}

/// Replaces a `name` with `*` in the `match` of a guest rule by the VMIDs of the guests that it
/// matches. If the rule lists VMIDs too, only those remain that meet both criteria.
fn resolve_name_pattern(criteria: &mut Map<String, Value>, seen: &Observation) {
    let Some(pattern) = criteria.get("name").and_then(Value::as_str) else { return };
    if !pattern.contains('*') {
        return;
    }

    let mut vmids = Vec::new();
    for (vmid, guest) in &seen.guests {
        if guest.name.as_ref().is_some_and(|name| spot_policy::matches_pattern(pattern, name)) {
            vmids.push(Value::from(vmid.0));
        }
    }
    match criteria.get("vmid") {
        Some(Value::Array(listed)) => vmids.retain(|vmid| listed.contains(vmid)),
        Some(single) => vmids.retain(|vmid| vmid == single),
        None => {}
    }
    if vmids.is_empty() {
        vmids.push(NO_GUEST.into());
    }

    criteria.remove("name");
    criteria.insert("vmid".into(), vmids.into());
}

/// The leases and pauses of all hosts.
fn leases(ledger: &Ledger, anonymiser: &mut Anonymiser) -> Vec<BundleLease> {
    let mut all = Vec::new();
    for (host, record) in &ledger.hosts {
        let host = anonymiser.host_alias(host);
        for lease in &record.leases {
            let Lease { until, guest, origin, .. } = *lease;
            let is_of_door = origin == LeaseOrigin::Door;
            let door = is_of_door.then(|| anonymiser.alias(NameKind::Door, Door::name(&lease.by)));
            let host = host.clone();
            all.push(BundleLease { host, wants: Wants::On, until, guest, origin, door });
        }

        let pause = record.pauses.iter().map(|pause| pause.until).max();
        // A manual shutdown becomes a pause without an end.
        if let Some(until) = pause.or(record.manual_shutdown().map(|_| None)) {
            let origin = LeaseOrigin::Requested;
            all.push(BundleLease {
                host,
                wants: Wants::Off,
                until,
                guest: None,
                origin,
                door: None,
            });
        }
    }
    all
}

fn bookings(ledger: &Ledger, anonymiser: &mut Anonymiser) -> Vec<BundleBooking> {
    let mut all = Vec::new();
    for BookingView { host, wants, from, until, guest, .. } in BookingView::all(ledger) {
        let alone =
            ledger.host(&host).bookings.iter().any(|lease| lease.since == from && lease.alone);
        let host = anonymiser.host_alias(&host);
        all.push(BundleBooking { host, wants, from, until, guest, alone });
    }
    all
}

/// The guests that `spot` has stopped, as far as they still exist.
fn stopped_guests(
    ledger: &Ledger,
    seen: &Observation,
    anonymiser: &mut Anonymiser,
) -> Vec<BundleStoppedGuest> {
    let mut all = Vec::new();
    for (vmid, record) in &ledger.guests {
        let Some((last, how)) = record.stopped() else { continue };
        let Some(observed) = seen.guests.get(vmid) else { continue };
        let kind = record.kind.unwrap_or(observed.kind);
        all.push(BundleStoppedGuest {
            guest: *vmid,
            kind,
            host: anonymiser.host_alias(&last.host),
            how,
        });
    }
    all
}

fn is_member(seen: &Observation, host: &HostName) -> bool {
    seen.hosts.get(host).is_some_and(|observed| observed.listed && observed.member == Some(true))
}

fn host_aliases<'a>(
    hosts: impl Iterator<Item = &'a HostName>,
    anonymiser: &mut Anonymiser,
) -> Vec<HostName> {
    hosts.map(|host| anonymiser.host_alias(host)).collect()
}

pub(super) fn bundle_state(input: &BundleInput<'_>, anonymiser: &mut Anonymiser) -> BundleState {
    let BundleInput { seen, ledger, .. } = input;
    let leases = leases(ledger, anonymiser);
    let bookings = bookings(ledger, anonymiser);
    let stopped_guests = stopped_guests(ledger, seen, anonymiser);

    let mut failed_wakes = BTreeMap::new();
    for (host, record) in &ledger.hosts {
        if let Some(failure) = record.failure(AttemptKind::Wake) {
            failed_wakes.insert(anonymiser.host_alias(host), failure.times);
        }
    }

    let mut with_known_boot = Vec::new();
    let mut came_up = BTreeMap::new();
    for (host, record) in &ledger.hosts {
        if let Some(at) = record.came_up
            && is_member(seen, host)
        {
            let alias = anonymiser.host_alias(host);
            with_known_boot.push(alias.clone());
            came_up.insert(alias, at);
        }
    }

    let proven =
        ledger.hosts.iter().filter(|(_, record)| record.proof.is_some()).map(|(host, _)| host);
    let missing = ledger
        .hosts
        .iter()
        .filter(|(host, record)| record.presence() == Presence::Lost && !is_member(seen, host))
        .map(|(host, _)| host);
    BundleState {
        leases,
        bookings,
        frozen: host_aliases(ledger.frozen(), anonymiser),
        draining: host_aliases(ledger.drained(), anonymiser),
        proven: host_aliases(proven, anonymiser),
        with_known_boot,
        came_up,
        missing: host_aliases(missing, anonymiser),
        stopped_guests,
        failed_wakes,
        awake: host_aliases(seen.hosts.keys().filter(|host| is_member(seen, host)), anonymiser),
    }
}
