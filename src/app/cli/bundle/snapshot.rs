//! The cluster of a bundle: its simulated copy, and the state that the observation does not
//! contain.

use serde_json::Value;
use spot_model::{Door, HostName, Observation, ObservedGuest};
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
    found: &BundleInput<'_>,
    policy: Option<&Policy>,
    names: &mut Anonymiser,
) -> Value {
    let BundleInput { seen, ledger, versions, .. } = found;
    let original = Original {
        seen,
        ledger,
        policy,
        versions,
        votes: ledger.votes.as_ref().map(|(_, votes)| votes.clone()).unwrap_or_default(),
        device_votes: ledger.device.map_or(0, |(_, votes, _)| votes),
        backups: &ledger.backups.jobs,
        at: found.at(),
    };
    let mut world = copy::world(&original, &mut |kind, name| names.of(kind, name));
    world["cluster"] = "bundle".into();
    world
}

/// Replaces information that only the real names contain: PVE's name of a host from `spot.yaml`,
/// and the guests that match a pattern.
pub(super) fn spell_out(file: &mut Value, seen: &Observation) {
    let hosts = file.get_mut("hosts").and_then(Value::as_object_mut);
    for (name, host) in hosts.into_iter().flatten() {
        let look = seen.hosts.get(&HostName::from(name.as_str()));
        let node = look.map(|look| &look.node).filter(|node| *node != name);
        if let (Some(node), Some(host)) = (node, host.as_object_mut()) {
            host.entry("node").or_insert_with(|| node.as_str().into());
        }
    }
    let rules = file.get_mut("guests").and_then(Value::as_array_mut);
    let matches = rules.into_iter().flatten().filter_map(|rule| rule.get_mut("match"));
    for traits in matches.filter_map(Value::as_object_mut) {
        let pattern = traits.get("name").and_then(Value::as_str).filter(|name| name.contains('*'));
        let Some(pattern) = pattern.map(str::to_owned) else { continue };
        let fits = |look: &&ObservedGuest| {
            look.name.as_ref().is_some_and(|name| spot_policy::matches_pattern(&pattern, name))
        };
        let given = traits.get("vmid").map(|given| match given {
            Value::Array(all) => all.clone(),
            single => vec![single.clone()],
        });
        let keep_known = seen.guests.iter().filter(|(_, look)| fits(look));
        let keep_known = keep_known.map(|(vmid, _)| Value::from(vmid.0));
        let mut vmids: Vec<Value> =
            keep_known.filter(|vmid| given.as_ref().is_none_or(|all| all.contains(vmid))).collect();
        if vmids.is_empty() {
            vmids.push(NO_GUEST.into());
        }
        traits.remove("name");
        traits.insert("vmid".into(), vmids.into());
    }
}

/// The leases and pauses of all hosts.
fn leases(ledger: &Ledger, names: &mut Anonymiser) -> Vec<BundleLease> {
    let mut all = Vec::new();
    for (host, record) in &ledger.hosts {
        let host = HostName::new(names.of(NameKind::Host, host.as_str()));
        for lease in &record.leases {
            let Lease { until, guest, origin, .. } = *lease;
            let is_of_door = origin == LeaseOrigin::Door;
            let door = is_of_door.then(|| names.of(NameKind::Door, Door::name(&lease.by)));
            let host = host.clone();
            all.push(BundleLease { host, wants: Wants::On, until, guest, origin, door });
        }
        let pause = record.pauses.iter().map(|pause| pause.until).max();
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

fn bookings(ledger: &Ledger, names: &mut Anonymiser) -> Vec<BundleBooking> {
    let mut all = Vec::new();
    for BookingView { host, wants, from, until, guest, .. } in BookingView::all(ledger) {
        let mut booked = ledger.host(&host).bookings.iter();
        let alone = booked.any(|lease| lease.since == from && lease.alone);
        let host = HostName::new(names.of(NameKind::Host, host.as_str()));
        all.push(BundleBooking { host, wants, from, until, guest, alone });
    }
    all
}

pub(super) fn bundle_state(found: &BundleInput<'_>, names: &mut Anonymiser) -> BundleState {
    let BundleInput { seen, ledger, .. } = found;
    let leases = leases(ledger, names);
    let bookings = bookings(ledger, names);
    let mut all = |hosts: Vec<&HostName>| -> Vec<HostName> {
        hosts
            .iter()
            .map(|host| HostName::from(names.of(NameKind::Host, host.as_str()).as_str()))
            .collect()
    };
    let member = |host: &&HostName| {
        seen.hosts.get(*host).is_some_and(|look| look.listed && look.member == Some(true))
    };
    let parked = ledger.guests.iter().filter_map(|(vmid, record)| {
        let (last, how) = record.stopped()?;
        Some((*vmid, record.kind.or(seen.guests.get(vmid).map(|look| look.kind))?, last, how))
    });
    let parked: Vec<_> = parked.filter(|(vmid, ..)| seen.guests.contains_key(vmid)).collect();
    let places = all(parked.iter().map(|(_, _, last, _)| &last.host).collect());
    let parked = parked.into_iter().zip(places);
    let parked =
        parked.map(|((guest, kind, _, how), host)| BundleStoppedGuest { guest, kind, host, how });
    let missing = ledger.hosts.iter().filter(|(_, record)| record.presence() == Presence::Lost);
    let failed = ledger.hosts.iter();
    let failed =
        failed.filter_map(|(host, record)| Some((host, record.failure(AttemptKind::Wake)?)));
    let failed: Vec<_> = failed.map(|(host, failure)| (host, failure.times)).collect();
    let unwakeable = all(failed.iter().map(|(host, _)| *host).collect());
    let proven = ledger.hosts.iter().filter(|(_, record)| record.proof.is_some());
    let ours = ledger.hosts.iter().filter_map(|(host, record)| Some((host, record.came_up?)));
    let (ours, came_up): (Vec<_>, Vec<_>) = ours.filter(|(host, _)| member(host)).unzip();
    let ours = all(ours);
    BundleState {
        leases,
        bookings,
        frozen: all(ledger.frozen().collect()),
        emptying: all(ledger.drained().collect()),
        proven: all(proven.map(|(host, _)| host).collect()),
        came_up: ours.iter().cloned().zip(came_up).collect(),
        ours,
        missing: all(missing.map(|(host, _)| host).filter(|host| !member(host)).collect()),
        parked: parked.collect(),
        failed_wakes: unwakeable.into_iter().zip(failed.iter().map(|(_, times)| *times)).collect(),
        awake: all(seen.hosts.keys().filter(member).collect()),
    }
}
