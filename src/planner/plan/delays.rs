//! What a finished plan adds to its outlook: upkeep, the guests that keep a host on at night, and all
//! that is known to delay a power-off.

use jiff::Timestamp;
use spot_messages::problems::Flag;
use spot_messages::{BlockCode, ReasonCode, StateCode};
use spot_model::{HostName, Mode, Observation};
use spot_policy::Policy;

use super::timeline::{ASSUMED_BACKUP, ForeseenStay, HostOutlook, Outlook, StaySource};
use super::{MainReason, Plan, SleepVerdict};
use crate::facts::Blocked;
use crate::ledger::OnKind;
use crate::ledger::upkeep::Chore;
use crate::reasons::ReasonText;
use crate::reasons::upkeep::wake_for_next_renewal;

/// One host after a plan, and after the safety check of that plan.
struct Planned<'p> {
    plan: &'p Plan,
    policy: &'p Policy,
    seen: &'p Observation,
    mode: Mode,
    host: &'p HostName,
    reasons: Vec<ReasonText>,
}

impl Plan {
    /// What a timeline is worked out from.
    pub fn outlook(&self, policy: &Policy, seen: &Observation, mode: Mode) -> Outlook {
        let mut outlook = self.reports.outlook.clone();
        for carrier in &self.carried_over.pool.night {
            outlook.keep_on(&carrier.host, carrier.sentence(seen));
        }

        for (host, desired) in &self.desired {
            if let Some(of_host) = outlook.hosts.get_mut(host) {
                let reasons = desired.texts();
                Planned { plan: self, policy, seen, mode, host, reasons }.add_to(of_host);
            } else if policy.host(host).is_none() && seen.is_member(host) {
                // A host that is in no policy stays as it is.
                let set_aside = desired.left_alone.as_ref().map(|cause| cause.sentence.clone());
                outlook.hosts.insert(host.clone(), HostOutlook { set_aside, ..Default::default() });
            }
        }
        outlook
    }
}

impl Planned<'_> {
    fn now(&self) -> Timestamp {
        self.seen.at.civil
    }

    fn add_to(&self, outlook: &mut HostOutlook) {
        outlook.stays.extend(self.upkeep());

        // A host that a person has sent off goes off even if its next wake is in doubt.
        if self.down_outlasts_reasons() {
            outlook.obstacle.take_if(|(kind, _)| *kind == OnKind::Blocked);
        }

        if let Some(blocked) = self.blocked_sleep() {
            if !self.has_guest_in_use() {
                attribute_to_block(&mut outlook.stays, &blocked);
            }
            outlook.stays.push(blocked);
        }
        outlook.stays.extend(self.blocked_power_offs());
        outlook.stays.extend(self.inhibited_sleep());
        outlook.stays.extend(self.time_not_ready());

        if outlook.has_running_backup {
            let stay =
                ForeseenStay::open(self.now(), OnKind::Blocked, "a backup is running".into());
            outlook.stays.push(ForeseenStay { latest_end: self.now() + ASSUMED_BACKUP, ..stay });
        }
    }

    /// The stays for a scrub or a renewal.
    fn upkeep(&self) -> Vec<ForeseenStay> {
        let mut stays = Vec::new();
        for window in self.plan.reports.upkeep.iter().filter(|window| window.host == *self.host) {
            // PVE's timer may have fired before the renewal was due. It is then tried in the next
            // night.
            let may_be_repeated = window.opens <= self.now() && window.chore == Chore::Renewal;
            let again =
                may_be_repeated.then(|| wake_for_next_renewal(self.policy, self.host, self.now()));

            for opens in [window.opens].into_iter().chain(again.flatten()) {
                stays.push(ForeseenStay {
                    source: StaySource::Demand,
                    // Its window includes the time for the boot.
                    lead: Some(std::time::Duration::ZERO),
                    ..ForeseenStay::open(opens, OnKind::Upkeep, window.coded().1)
                });
            }
        }
        stays
    }

    /// When its last reason to be on ends; `None` if one has no end.
    fn reasons_end(&self) -> Option<Timestamp> {
        let to_be_on = self.reasons.iter().filter(|reason| !reason.code.keeps_off());
        to_be_on.map(|reason| reason.until).collect::<Option<Vec<_>>>()?.into_iter().max()
    }

    /// Whether a `spot down` will still apply when its reasons to be on have ended.
    fn down_outlasts_reasons(&self) -> bool {
        let (downs, others): (Vec<_>, Vec<_>) =
            self.reasons.iter().partition(|reason| reason.code == ReasonCode::LeaseRest);
        let last_end = others.iter().filter_map(|reason| reason.until).max();
        downs.iter().any(|down| down.until.is_none() || down.until > last_end)
    }

    fn has_guest_in_use(&self) -> bool {
        let mut guests = self.seen.guests_on(self.host);
        guests.any(|(vmid, _)| self.plan.reports.in_use.contains_key(vmid))
    }

    /// A host that should be off stays on for as long as something blocks its sleep.
    fn blocked_sleep(&self) -> Option<ForeseenStay> {
        let MainReason::Blocked(main) = self.plan.main_reason(self.host, self.mode) else {
            return None;
        };
        let block = self
            .plan
            .blocked
            .iter()
            .find(|block| block.code == main.code && block.host.as_ref() == Some(self.host))?;

        let stay = until_lifted(self.now(), main);
        let assumed_end = if block.code.is_lasting() { Timestamp::MAX } else { stay.latest_end };
        let latest_end = block.end().unwrap_or(assumed_end).max(block.until.unwrap_or(self.now()));
        self.seen.is_member(self.host).then_some(ForeseenStay { latest_end, ..stay })
    }

    /// The stay after its reasons end, while a block stops all power-offs in the cluster. Nobody
    /// knows whether the block will be lifted by then.
    fn blocked_power_offs(&self) -> Option<ForeseenStay> {
        let stops_all = |code: &BlockCode| code.blocks_all() || code.stops_all_power_offs();
        let block = self.plan.blocked.iter().find(|block| stops_all(&block.code))?;
        let end =
            self.reasons_end().filter(|end| block.end().is_none_or(|lifted| *end < lifted))?;

        (self.plan.state(self.host).code() == StateCode::On).then(|| until_lifted(end, block))
    }

    /// A host whose API does not answer can neither pass on its vote nor be powered off.
    fn time_not_ready(&self) -> Option<ForeseenStay> {
        let block = self.plan.blocked.iter().find(|block| {
            block.code == BlockCode::NotReady && block.host.as_ref() == Some(self.host)
        })?;
        let stay = ForeseenStay::open(self.reasons_end()?, OnKind::Blocked, block.sentence.clone());
        self.seen.is_member(self.host).then_some(stay)
    }

    /// The stay of a host whose coming power-off is known to be blocked.
    fn inhibited_sleep(&self) -> Option<ForeseenStay> {
        let sleep = self.plan.carried_over.coming_sleeps.get(self.host)?;
        let SleepVerdict::Inhibited(block) = &sleep.verdict else { return None };
        Some(until_lifted(self.reasons_end()?, block))
    }
}

/// A stay that may end at any moment, and at the latest with `block`.
fn until_lifted(from: Timestamp, block: &Blocked) -> ForeseenStay {
    let stay = ForeseenStay::open(from, OnKind::Blocked, block.sentence.clone());
    let latest_end = block.end().unwrap_or(stay.latest_end);
    ForeseenStay { latest_end, is_use: block.code.has(Flag::Use), ..stay }
}

/// Guests whose load is only being measured are not why a host is on while its sleep is `blocked`.
fn attribute_to_block(stays: &mut [ForeseenStay], blocked: &ForeseenStay) {
    for stay in stays.iter_mut().filter(|stay| stay.kind == OnKind::InUse) {
        stay.kind = blocked.kind;
        stay.sentence.clone_from(&blocked.sentence);
    }
}
