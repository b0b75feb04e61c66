//! The hosts that stay on for guests when all windows and leases have ended.

use serde::{Deserialize, Serialize};
use spot_messages::{list, reason};
use spot_model::{HostName, Tier, Vmid};
use spot_policy::GuestTraits;

use super::hosts::StatusInputs;
use crate::plan::Carrier;
use crate::reasons::CarriedGuests;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CarrierView {
    pub host: HostName,
    /// The guests that have no other place.
    pub guests: Vec<Vmid>,
    pub sentence: String,
    /// What would let it sleep.
    pub remedy: String,
}

impl CarrierView {
    pub(super) fn of(
        Carrier { host, carries }: &Carrier,
        inputs: &StatusInputs<'_>,
    ) -> CarrierView {
        let sentence = reason!("night", host, why = carries.coded().1);
        let remedy = remedy(host, carries, inputs);
        CarrierView { host: host.clone(), guests: carries.guests.clone(), sentence, remedy }
    }
}

/// `otherwise: shutdown` is proposed only for guests that lack it, and never for those on a host
/// that is always on.
fn remedy(host: &HostName, carries: &CarriedGuests, inputs: &StatusInputs<'_>) -> String {
    let StatusInputs { policy, seen, ledger, .. } = inputs;
    let (mut lacking, mut has_it) = (Vec::new(), false);
    for vmid in &carries.guests {
        let Some((policy, guest)) = policy.zip(seen.guests.get(vmid)) else { continue };
        if policy.host(&guest.host).is_some_and(|host| host.tier == Tier::Low) {
            continue;
        }
        let traits = GuestTraits::of(*vmid, guest, || ledger.guest(*vmid).name.as_deref());
        if !policy.guest_rule(&traits).is_some_and(|rule| rule.otherwise.interrupts()) {
            lacking.push(*vmid);
        } else if guest.ha.is_none() {
            has_it = true;
        }
    }
    let has_device = matches!(ledger.device, Some((_, 1.., _)));
    if has_it && has_device && policy.is_some_and(|policy| !policy.locates_qnetd()) {
        return reason!("night/qnetd");
    }
    let stops = !lacking.is_empty();
    let guests = CarriedGuests { guests: lacking, ..carries.clone() }.named();
    let hosts = list(carries.full.first());
    match (carries.bytes.div_ceil(1 << 30), stops) {
        (0, true) => reason!("night/stop", guests),
        (0, false) => reason!("night/see", host),
        (gib, true) => reason!("night/memory", gib, hosts, guests),
        (gib, false) => reason!("night/only_memory", gib, hosts),
    }
}
