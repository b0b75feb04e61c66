//! The hosts that stay on for guests when all windows and leases have ended.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{BlockCode, ReasonCode, list, phrase};
use spot_model::{HostName, Tier, Vmid};
use spot_policy::GuestTraits;

use super::hosts::StatusInputs;
use super::{HostView, ImmobileGuestView, Status};
use crate::plan::Carrier;
use crate::reasons::CarriedGuests;

/// With more guests than this, a line gives only their number. `spot why` names them all.
const MOST_GUESTS_IN_A_LINE: usize = 8;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CarrierView {
    pub host: HostName,
    /// The guests that have no other place.
    pub guests: Vec<Vmid>,
    pub sentence: String,
    /// What would let it sleep.
    pub remedy: String,
}

impl CarrierView {
    /// One guest that keeps `host` on. `why` has no subject.
    pub(super) fn of_guest(host: &HostName, guest: Vmid, why: &str, remedy: &str) -> CarrierView {
        CarrierView {
            host: host.clone(),
            guests: vec![guest],
            sentence: format!("guest {guest} keeps {host} on, because it {why}"),
            remedy: remedy.to_owned(),
        }
    }

    pub(super) fn of(carrier: &Carrier, inputs: &StatusInputs<'_>) -> CarrierView {
        let Carrier { host, carries, obstacle } = carrier;
        let remedy = match obstacle {
            Some((_, block)) => block.remedy.to_string(),
            None => remedy(carries, inputs),
        };
        let sentence = carrier.sentence(inputs.seen);
        CarrierView { host: host.clone(), guests: carries.guests.clone(), sentence, remedy }
    }
}

impl Status {
    /// The guests that keep `host` on because they have no rule, each with its fix.
    pub fn guests_without_rule<'s>(
        &'s self,
        host: &'s HostView,
    ) -> impl Iterator<Item = (&'s ImmobileGuestView, &'s str)> {
        self.forecasts
            .iter()
            .filter(|forecast| forecast.host == host.name && host.switchable())
            .filter_map(|forecast| Some((forecast, forecast.remedy.as_deref()?)))
    }

    /// The guests that keep `host` on for another cause than a missing rule.
    fn other_causes<'s>(&'s self, host: &'s HostView) -> impl Iterator<Item = &'s CarrierView> {
        self.forecasts
            .iter()
            .filter_map(|forecast| forecast.keeps_on.as_ref())
            .filter(|cause| cause.host == host.name && host.switchable())
    }

    /// Whether a guest keeps `host` on, whatever room the other hosts have.
    pub fn has_staying_guest(&self, host: &HostView) -> bool {
        self.guests_without_rule(host).next().is_some() || self.other_causes(host).next().is_some()
    }

    /// One line that names every guest that keeps `host` on, for screens without room for the
    /// remedy of each. `None` if tags would do, or if the reason of the host names its only such
    /// guest.
    pub fn all_staying_guests(&self, host: &HostView) -> Option<String> {
        let mut guests: Vec<Vmid> =
            self.other_causes(host).flat_map(|cause| &cause.guests).copied().collect();
        if guests.is_empty() {
            return None;
        }
        guests.extend(self.guests_without_rule(host).map(|(forecast, _)| forecast.guest));
        guests.sort();

        let is_on_for_vote = host.why().is_some_and(|reason| reason.code == ReasonCode::Votes);
        let keep = match guests.len() {
            1 if !is_on_for_vote => return None,
            1 => "keeps",
            _ => "keep",
        };
        let guests = if guests.len() > MOST_GUESTS_IN_A_LINE {
            format!("{} guests", guests.len())
        } else {
            list(guests.iter().map(|guest| format!("guest {guest}")))
        };
        let name = &host.name;
        Some(format!("{guests} {keep} {name} on; `spot why {name}` shows what would let it sleep"))
    }

    /// The short remedy for the guests that keep `host` on.
    pub fn remedy_for_staying_guests(&self, host: &HostView) -> Option<String> {
        self.all_staying_guests(host)
            .or_else(|| self.guests_without_rule(host).next().map(|(_, remedy)| remedy.to_owned()))
    }

    /// Why guests keep `host` on after all its other reasons, apart from what a block or a problem
    /// says already.
    pub fn staying_guests(&self, host: &HostView) -> Vec<CarrierView> {
        let without_rule = self.guests_without_rule(host).map(|(forecast, remedy)| {
            CarrierView::of_guest(&host.name, forecast.guest, &forecast.why, remedy)
        });
        // The outlook for the night has the more exact remedy, so it precedes the other causes.
        let at_night = self.night.iter().filter(|carrier| carrier.host == host.name);

        let mut causes: Vec<CarrierView> = Vec::new();
        for cause in without_rule.chain(at_night.chain(self.other_causes(host)).cloned()) {
            let is_named = |guest: &Vmid| {
                self.reports_staying(*guest)
                    || causes.iter().any(|named| named.guests.contains(guest))
            };
            if !cause.guests.iter().all(is_named) {
                causes.push(cause);
            }
        }
        causes
    }

    /// Whether a block or a problem says that `guest` keeps its host on. That one has the remedy,
    /// so a screen need not repeat it.
    pub fn reports_staying(&self, guest: Vmid) -> bool {
        let blocks = self.holds.iter().map(|block| (&block.code, block.guest));
        let problems = self.problems.iter().map(|problem| (&problem.code, problem.guest));
        blocks.chain(problems).any(|(code, about)| {
            matches!(code, BlockCode::GuestStays | BlockCode::GuestNeeded) && about == Some(guest)
        })
    }
}

/// What would let a host sleep. `otherwise: shutdown` is proposed only for guests that lack it, and
/// never for those of the HA manager or on a host that is always on.
fn remedy(carries: &CarriedGuests, inputs: &StatusInputs<'_>) -> String {
    let StatusInputs { policy, seen, ledger, .. } = inputs;
    let mut without_shutdown = Vec::new();
    let mut any_may_be_stopped = false;
    let mut remedies = Vec::new();
    for vmid in &carries.guests {
        let Some((policy, guest)) = policy.zip(seen.guests.get(vmid)) else { continue };
        if policy.host(&guest.host).is_some_and(|host| host.tier == Tier::Low) {
            continue;
        }

        let traits =
            GuestTraits::of(*vmid, guest).or_known_name(|| ledger.guest(*vmid).name.as_deref());
        let rule = policy.guest_rule(&traits);
        let may_be_stopped = rule.is_some_and(|rule| rule.otherwise.interrupts());
        if guest.ha.is_some() {
            if may_be_stopped && rule.is_some_and(|rule| !rule.pinned) {
                remedies.push(phrase!(CAUSES, "remedy/ha", vmid = *vmid));
            }
            continue;
        }

        any_may_be_stopped |= may_be_stopped;
        if !rule.is_some_and(|rule| rule.otherwise.shuts_down()) {
            without_shutdown.push(*vmid);
        }
    }

    // Unless the policy says where the QDevice runs, any guest may be running it, so even a guest
    // whose rule allows a stop is kept on.
    let has_voting_qdevice = ledger.device.is_some_and(|device| device.votes > 0);
    if any_may_be_stopped
        && has_voting_qdevice
        && policy.is_some_and(|policy| !policy.locates_qnetd())
    {
        return "any guest may run the QDevice; if none does, set `quorum: { qnetd: outside }` in \
                a policy"
            .to_owned();
    }

    let proposes_shutdown = !without_shutdown.is_empty();
    let guests = CarriedGuests { guests: without_shutdown, ..carries.clone() }.named();
    let missing_gib = carries.bytes.div_ceil(1 << 30);
    if missing_gib > 0 {
        let hosts = list(carries.full.first());
        remedies.push(format!("add {missing_gib} GiB of memory to {hosts}"));
    }
    if proposes_shutdown {
        remedies.push(format!("set `otherwise: shutdown` for {guests}"));
    }

    if remedies.is_empty() {
        return format!("stop or migrate {}", carries.named());
    }
    remedies.join(", or ")
}

#[cfg(test)]
mod tests {
    use spot_model::{GuestKind, Moment, Observation, ObservedGuest, RunState};
    use spot_policy::text::{PolicyFile, read};

    use super::*;
    use crate::ledger::Ledger;
    use crate::plan::Plan;

    #[test]
    fn a_shutdown_is_not_proposed_for_a_guest_of_a_host_that_is_always_on() {
        let text = "hosts: { small: { tier: low }, big: { tier: high, mac: 'a8:a1:59:00:00:01' } }";
        let policy = read(&[PolicyFile { name: "home.yaml".into(), text: text.into() }]).policy;
        let now = Moment { civil: jiff::Timestamp::UNIX_EPOCH, monotonic: Default::default() };
        let mut seen = Observation::blank(now);
        for (vmid, host) in [(153, "small"), (201, "big")] {
            let guest = ObservedGuest::plain(GuestKind::Vm, host.into(), RunState::Running);
            seen.guests.insert(Vmid(vmid), guest);
        }
        let policy = policy.unwrap();
        let ledger = &Ledger::default();
        let plan = &Plan::default();
        let inputs = StatusInputs { policy: Some(&policy), seen: &seen, ledger, plan, price: None };
        let carries = CarriedGuests {
            guests: vec![Vmid(153), Vmid(201)],
            full: vec![],
            bytes: 0,
            stay_because_of_ha: false,
        };

        assert_eq!(remedy(&carries, &inputs), "set `otherwise: shutdown` for guest 201");
    }
}
