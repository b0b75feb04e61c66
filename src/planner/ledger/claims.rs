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
use super::lease::BY_HAND;

/// For each host and each holder of a lease: until when the host must stay on. `None` means until
/// the holder ends the lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct LeaseTally(BTreeMap<HostName, BTreeMap<String, Option<Timestamp>>>);

/// A marker among the holders of a host: the host was shut down manually, so none of its claims
/// counts. Its time is long past and means nothing. Both markers are stored in snapshots, under
/// keys that no holder can have.
const SHUT_DOWN_MARKER: &str = "";
/// A marker among the holders of a host: the host was switched on manually. Its time is that of the
/// boot, which `power_returned` compares with the end of an outage.
const SWITCHED_ON_MARKER: &str = "\n";
/// A boot this close to the end of an outage was not manual.
const NEAR_AN_OUTAGE: Duration = Duration::from_secs(600);

impl LeaseTally {
    /// Whether any claim to `host` is in force at `now`, other than those that ask for one of the
    /// `suspended` guests.
    pub fn any_in_force(&self, host: &HostName, now: Timestamp, suspended: &[Vmid]) -> bool {
        let Some(claims) = self.0.get(host) else { return false };
        if claims.contains_key(SHUT_DOWN_MARKER) {
            return false;
        }

        claims.iter().any(|(key, until)| {
            until.is_none_or(|until| now < until)
                && !suspended.iter().any(|guest| is_request_for(key, *guest))
        })
    }

    /// Changes the claims on `host` that end at `from` to end at `to`, after a correction of the
    /// clock has shifted their lease.
    pub(super) fn move_end(
        &mut self,
        host: &HostName,
        from: Option<Timestamp>,
        to: Option<Timestamp>,
    ) {
        let Some(claims) = self.0.get_mut(host) else { return };
        for end in claims.values_mut().filter(|end| **end == from) {
            *end = to;
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "no other entry concerns a claim")]
    pub(super) fn apply(&mut self, entry: &Entry) {
        match entry {
            Entry::LeaseOrPause {
                host,
                wants: Wants::On,
                by,
                guest,
                until,
                restored_since,
                ..
            } => {
                self.add(host, claim_key(by, *guest), *until, restored_since.is_some());
            }
            Entry::LeaseExtended { host, by, guest, until } => {
                self.claims_mut(host).insert(claim_key(by, *guest), Some(*until));
            }
            Entry::HostUp { host, booted, until, .. } => {
                let claims = self.claims_mut(host);
                claims.remove(SHUT_DOWN_MARKER);
                if until.is_some() {
                    claims.insert(claim_key(BY_HAND, None), *until);
                    claims.insert(SWITCHED_ON_MARKER.to_owned(), Some(*booted));
                }
            }
            Entry::LeaseEnded { host, by, guest, .. } => self.end(host, by.as_deref(), *guest),
            Entry::DoorQuiet { door, guest, .. } => {
                for claims in self.0.values_mut() {
                    claims.remove(&claim_key(door, *guest));
                }
            }
            Entry::GuestMoved { guest, from, to, .. }
            | Entry::GuestMovedAway { guest, from, to, .. } => self.follow_guest(*guest, from, to),
            Entry::RequestMoved { guest, by, from, to, booked_from: None } => {
                let key = claim_key(by, Some(*guest));
                if let Some(until) = self.claims_mut(from).remove(&key) {
                    self.add(to, key, until, true);
                }
            }
            Entry::GuestGone { guest } => {
                for claims in self.0.values_mut() {
                    claims.retain(|key, _| holder_for_guest(key, *guest).is_none());
                }
            }
            Entry::PowerWasOut { until, .. } => self.power_returned(*until),
            // The claims are only suspended here; each one that the manual shutdown ends gets a
            // `LeaseEnded` entry. If a UPS shut the host down, the claims stay in force.
            Entry::HostLeft { host, leaving: LeaveCause::ByOthers, .. } => {
                self.claims_mut(host)
                    .insert(SHUT_DOWN_MARKER.to_owned(), Some(Timestamp::UNIX_EPOCH));
            }
            _others => {}
        }
    }

    fn claims_mut(&mut self, host: &HostName) -> &mut BTreeMap<String, Option<Timestamp>> {
        self.0.entry(host.clone()).or_default()
    }

    /// A new claim does not shorten the holder's earlier one, unless a manual shutdown has
    /// ended that.
    fn add(&mut self, host: &HostName, key: String, until: Option<Timestamp>, is_restored: bool) {
        let claims = self.claims_mut(host);
        let earlier_has_ended = claims.contains_key(SHUT_DOWN_MARKER) && !is_restored;
        let end = claims.entry(key).or_insert(until);
        let later_end = end.zip(until).map(|(earlier, new)| earlier.max(new));
        *end = if earlier_has_ended { until } else { later_end };
    }

    fn end(&mut self, host: &HostName, holder: Option<&str>, guest: Option<Vmid>) {
        let Some(claims) = self.0.get_mut(host) else { return };
        match (holder, guest) {
            (Some(holder), _) => {
                claims.remove(&claim_key(holder, guest));
            }
            (None, Some(guest)) => claims.retain(|key, _| holder_for_guest(key, guest).is_none()),
            (None, None) => claims.clear(),
        }
    }

    /// When a manually started guest moves, its claim moves with it and keeps the new host on.
    fn follow_guest(&mut self, guest: Vmid, from: &HostName, to: &HostName) {
        let key = claim_key(BY_HAND, Some(guest));
        if let Some(claims) = self.0.get_mut(from)
            && let Some(until) = claims.remove(&key)
        {
            self.claims_mut(to).insert(key, until);
        }
    }

    /// Drops the claim for being switched on manually of each host that booted when the power
    /// returned. Shutdowns before the outage no longer count as manual either.
    fn power_returned(&mut self, at: Timestamp) {
        for claims in self.0.values_mut() {
            let booted = claims.get(SWITCHED_ON_MARKER).copied().flatten();
            let apart = booted.map(|booted| booted.duration_since(at).unsigned_abs());
            if apart.is_none_or(|apart| apart <= NEAR_AN_OUTAGE) {
                claims.remove(&claim_key(BY_HAND, None));
            }
            claims.remove(SHUT_DOWN_MARKER);
        }
    }
}

/// The key of a claim is its holder, followed by a line with its guest if it has one.
fn claim_key(holder: &str, guest: Option<Vmid>) -> String {
    match guest {
        Some(guest) => format!("{holder}\n{guest}"),
        None => holder.to_owned(),
    }
}

/// The holder of the claim with this key, if that claim is for `guest`.
fn holder_for_guest(key: &str, guest: Vmid) -> Option<&str> {
    key.strip_suffix(&format!("\n{guest}"))
}

/// Whether somebody has asked for `guest` with this claim. A manual start is no such request.
fn is_request_for(key: &str, guest: Vmid) -> bool {
    holder_for_guest(key, guest).is_some_and(|holder| holder != BY_HAND)
}
