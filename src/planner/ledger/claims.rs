//! Leases, counted independently for the safety check.
//!
//! The plan uses the leases in a host's record. So that the safety check does not repeat the plan's
//! mistakes, it keeps its own tally of how long each person or program wants a host on, taken
//! directly from commands and observations, without reading any record.
//!
//! **Does not know:** records, reasons, policies.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Vmid};

use super::entry::{Entry, LeaveCause, Wants};

/// By host and holder: until when the host must stay on. (`None`: until the holder ends it.)
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct LeaseTally(BTreeMap<HostName, BTreeMap<String, Option<Timestamp>>>);

/// The holder of a claim that is always over. It marks a host that was shut down manually.
const SHUT: &str = "";
/// The same, which keeps when the host booted that was switched on manually.
const SWITCHED_ON: &str = "\n";
/// A boot this close to the end of an outage was not manual.
const NEAR_AN_OUTAGE: Duration = Duration::from_secs(600);

impl LeaseTally {
    /// Whether any claim to `host` is in force at `now`, other than those that ask for one of the
    /// `suspended` guests.
    pub fn any_in_force(&self, host: &HostName, now: Timestamp, suspended: &[Vmid]) -> bool {
        let stands = |(holder, until): (&String, &Option<Timestamp>)| {
            let asks = |guest: &Vmid| {
                holder.strip_suffix(&key("", Some(*guest))).is_some_and(|by| by != super::BY_HAND)
            };
            until.is_none_or(|until| now < until) && !suspended.iter().any(asks)
        };
        self.0
            .get(host)
            .is_some_and(|claims| !claims.contains_key(SHUT) && claims.iter().any(stands))
    }

    /// Follows the end of a lease that has moved with a correction of the clock.
    pub(super) fn move_end(
        &mut self,
        host: &HostName,
        from: Option<Timestamp>,
        to: Option<Timestamp>,
    ) {
        let ends = self.0.get_mut(host).into_iter().flat_map(BTreeMap::values_mut);
        ends.filter(|end| **end == from).for_each(|end| *end = to);
    }

    pub(super) fn apply(&mut self, entry: &Entry) {
        if let Entry::LeaseOrPause {
            host,
            wants: Wants::On,
            by,
            guest,
            until,
            restored_since,
            ..
        } = entry
        {
            let claims = self.0.entry(host.clone()).or_default();
            // A manual shutdown has ended the holder's earlier claim.
            let shut = claims.contains_key(SHUT) && restored_since.is_none();
            let held = claims.entry(key(by, *guest)).or_insert(*until);
            let longest = held.zip(*until).map(|(held, until)| held.max(until));
            *held = if shut { *until } else { longest };
        }
        if let Entry::LeaseExtended { host, by, guest, until } = entry {
            self.0.entry(host.clone()).or_default().insert(key(by, *guest), Some(*until));
        }
        if let Entry::HostUp { host, booted, until, .. } = entry {
            let claims = self.0.entry(host.clone()).or_default();
            claims.remove(SHUT);
            if until.is_some() {
                claims.insert(key(super::BY_HAND, None), *until);
                claims.insert(SWITCHED_ON.to_owned(), Some(*booted));
            }
        }
        if let Entry::LeaseEnded { host, by, guest, .. } = entry
            && let Some(claims) = self.0.get_mut(host)
        {
            let ended = guest.map_or(String::new(), |guest| guest.to_string());
            claims.retain(|holder, _| match (by, guest) {
                (None, None) => false,
                (Some(by), _) => *holder != key(by, *guest),
                (None, Some(_)) => !holder.ends_with(&format!("\n{ended}")),
            });
        }
        if let Entry::DoorQuiet { door, guest, .. } = entry {
            for claims in self.0.values_mut() {
                claims.remove(&key(door, *guest));
            }
        }
        // When a manually started guest moves, its claim moves with it and keeps the new host on.
        if let Entry::GuestMoved { guest, from, to, .. }
        | Entry::GuestMovedAway { guest, from, to, .. } = entry
            && let Some(claims) = self.0.get_mut(from)
            && let Some(claim) = claims.remove_entry(&key(super::BY_HAND, Some(*guest)))
        {
            self.0.entry(to.clone()).or_default().extend([claim]);
        }
        if let Entry::GuestGone { guest } = entry {
            for claims in self.0.values_mut() {
                claims.retain(|holder, _| !holder.ends_with(&format!("\n{guest}")));
            }
        }
        // A host that came up when the power returned was not switched on manually.
        if let Entry::PowerWasOut { until, .. } = entry {
            for claims in self.0.values_mut() {
                let booted = claims.get(SWITCHED_ON).copied().flatten();
                let apart = booted.map(|booted| booted.duration_since(*until).unsigned_abs());
                if apart.is_none_or(|apart| apart <= NEAR_AN_OUTAGE) {
                    claims.remove(&key(super::BY_HAND, None));
                }
                claims.remove(SHUT);
            }
        }
        // Each claim that a manual shutdown ends has an entry of its own. If a UPS shut the host
        // down, the claims stand.
        if let Entry::HostLeft { host, leaving: LeaveCause::ByOthers, .. } = entry {
            let over = (SHUT.to_owned(), Some(Timestamp::UNIX_EPOCH));
            self.0.entry(host.clone()).or_default().extend([over]);
        }
    }
}

fn key(by: &str, guest: Option<Vmid>) -> String {
    guest.map_or_else(|| by.to_owned(), |guest| format!("{by}\n{guest}"))
}
