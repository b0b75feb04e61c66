//! One host as all interfaces show it: its state, the reasons and their end, and the progress of a
//! wake.

use std::time::Duration;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{PurposeCode, ReasonCode, StageCode, StateCode, Text, takes, text};
use spot_model::request::Move;
use spot_model::{HostName, Mode, Observation, Tier, Vmid};
use spot_policy::Policy;

use super::week::WeekPeriod;
use super::{
    BlockView, NextSwitch, OperationView, Price, Problem, ReasonView, Savings, Usage, WindowView,
    power_draw,
};
use crate::facts::Blocked;
use crate::facts::GuestPhase;
use crate::facts::input::own_times::is_on_within;
use crate::facts::input::watts;
use crate::ledger::{AttemptKind, EndedLease, HostRecord, Lease, Ledger, SHORTEST_SLEEP, Wants};
use crate::plan::hosts::ahead::{WakeDelay, WakeEstimate};
use crate::plan::{HostState, MainReason, Plan, WakeStage, is_own_host_joining};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HostView {
    pub name: HostName,
    /// The name of its PVE node; `null` for a machine beside the cluster.
    pub node: Option<String>,
    /// `null` if no policy names it.
    pub tier: Option<Tier>,
    /// A host that is out of reach stays lost during a wake, because nothing shows that it was off
    /// and is starting now. `stage` has the progress of that wake.
    pub state: StateCode,
    pub stage: StageCode,
    /// `null` if the host is left alone.
    pub desired: Option<Wants>,
    /// Since when it has been in this state. A time in which it was out of reach and kept running
    /// counts as on.
    pub since: Option<Timestamp>,
    /// It has left the cluster without a shutdown, and may still be running.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub out_of_reach: bool,
    /// Why it is on: the first of its `reasons`, or else what keeps it from going off. Absent if it
    /// is not on, or nothing keeps it on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub main_reason: Option<ReasonView>,
    pub reasons: Vec<ReasonView>,
    pub holds: Vec<BlockView>,
    /// The position in `holds` of the block that is its main reason; absent if none is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub main_hold: Option<usize>,
    /// The storages that it and its guests serve, and how spot knows; one sentence each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub serves: Vec<String>,
    /// The leases, the last to end first, followed by the pauses of its schedule as `wants: rest`.
    pub leases: Vec<LeaseView>,
    /// The last leases that other people ended.
    pub ended: Vec<EndedLease>,
    /// A person has asked for it or its guests since its last sleep. Only notifications use this.
    #[serde(skip)]
    pub was_asked_for: bool,
    /// When its power returned, if it is on and the cluster has just recovered from that power cut
    /// without an alarm. The service sets this, and only notifications use it.
    #[serde(skip)]
    pub power_back: Option<Timestamp>,
    /// It is a machine that `spot` leaves on, because its use cannot be seen. Only notifications
    /// use this.
    #[serde(skip)]
    pub may_be_in_use_unnoticed: bool,
    /// It was shut down manually so recently that this may be a reboot.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_be_rebooting: bool,
    /// Guests that run on it.
    pub guests: Vec<Vmid>,
    pub frozen: bool,
    #[serde(rename = "emptying")]
    pub draining: bool,
    #[serde(rename = "proving")]
    pub testing_wake: bool,
    /// A test wake succeeded, or the policy says that it wakes.
    pub proven: bool,
    /// Since when its API has answered and reported quorum.
    pub answering: Option<Timestamp>,
    /// Since when it can take guests.
    pub ready: Option<Timestamp>,
    /// The wake in progress.
    pub wake: Option<WakeView>,
    /// The wake planned for its next window.
    pub ahead: Option<WakeAheadView>,
    /// When it next goes off or comes on; absent if that is not known, or spot does not switch it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_switch: Option<NextSwitch>,
    /// What keeps it on after its main reason has ended; absent if nothing does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_reason: Option<WeekPeriod>,
    /// The first period in which neither a schedule nor a person keeps it on, if it stays on all
    /// week although its main reason ends. Only its card in the web UI uses this.
    #[serde(skip)]
    pub stays_on_for: Option<WeekPeriod>,
    /// The opening of a window that is skipped because it follows a `spot down` too closely; absent
    /// if there is none, or once it has closed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub skips_window_at: Option<Timestamp>,
    /// What it has saved by being off.
    pub savings: Savings,
    /// Its load and approximate power draw.
    pub usage: Usage,
}

/// How early a host is woken for its next window, and why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WakeAheadView {
    pub host: HostName,
    pub policy: String,
    pub wakes_at: Timestamp,
    pub serves_at: Timestamp,
    pub boot_seconds: u64,
    /// The time allowed for its `after_on` hooks.
    pub hook_seconds: u64,
    /// How many guests will move to it.
    pub guests: u32,
    pub move_seconds: u64,
    /// Added because recent wakes were later than estimated.
    pub late_seconds: u64,
    pub sentence: String,
}

impl HostView {
    /// Whether the host has `tier: low`, and so is meant to be on all the time.
    pub fn always_on(&self) -> bool {
        self.tier == Some(Tier::Low)
    }

    /// Whether the policy allows it to be off.
    pub fn may_sleep(&self) -> bool {
        matches!(self.tier, Some(Tier::Medium | Tier::High))
    }

    /// Whether it may be switched on or off now.
    pub fn switchable(&self) -> bool {
        self.may_sleep() && !self.frozen
    }

    /// Whether it is coming up or going down. That includes the wake of a lost host.
    pub fn is_in_transition(&self) -> bool {
        self.state.is_in_transition()
            || matches!(self.stage, StageCode::Calling | StageCode::Booting)
    }

    /// Whether it is still on although it should be off: its reasons then say why it goes off.
    pub fn should_be_off(&self) -> bool {
        self.state == StateCode::On && self.desired == Some(Wants::Off)
    }

    /// Whether it has no reason of its own, and is on because other hosts or their guests use it.
    /// Screens then say neither that nothing needs it, nor that it should be off.
    pub fn is_on_for_others(&self) -> bool {
        self.reasons.iter().all(|reason| reason.code == ReasonCode::Nothing)
            && self.main_block().is_some_and(|block| block.code.serves_others())
    }

    /// Whether it is off or lost although it should be on, and is not being woken.
    pub fn should_be_on(&self) -> bool {
        self.state.is_down() && !self.is_in_transition() && self.desired == Some(Wants::On)
    }

    /// The one reason to show for its state.
    pub fn why(&self) -> Option<&ReasonView> {
        self.main_reason.as_ref().or(self.reasons.first())
    }

    /// The main reason of the host, if that is a block or a dry run and not one of its `reasons`.
    pub fn kept_on_by(&self) -> Option<&ReasonView> {
        self.main_reason.as_ref().filter(|main| !self.reasons.contains(main))
    }

    /// The block that is its main reason.
    pub fn main_block(&self) -> Option<&BlockView> {
        self.holds.get(self.main_hold?)
    }

    /// Whether `block`, which may be one of the whole cluster, is its main reason.
    fn is_kept_on_by(&self, block: &BlockView) -> bool {
        match block.host {
            Some(_) => self.main_block() == Some(block),
            None => self.kept_on_by().is_some_and(|main| main.code.as_str() == block.code.as_str()),
        }
    }

    /// Whether this operation is its present wake or power-off.
    pub fn is_switched_by(&self, operation: &OperationView) -> bool {
        operation.host == self.name
            && matches!(
                (&self.state, operation.purpose.code()),
                (StateCode::Starting | StateCode::Lost, PurposeCode::Wake)
                    | (StateCode::ShuttingDown, PurposeCode::Rest)
            )
    }

    /// When the last of its reasons to be on ends; `None` if one has no end.
    pub fn reasons_end(&self) -> Option<Timestamp> {
        let ends: Option<Vec<Timestamp>> = self
            .reasons
            .iter()
            .filter(|reason| !reason.keeps_off())
            .map(|reason| reason.until)
            .collect();
        ends?.into_iter().max()
    }

    /// One sentence for each reason that says how it ends.
    pub fn ends(&self) -> impl Iterator<Item = Text> {
        self.deciding_reasons().filter_map(ReasonView::end)
    }

    /// What would end its reasons. One command may end several of them.
    pub fn remedies(&self) -> Vec<Text> {
        let mut remedies = Vec::new();
        let in_effect = self
            .deciding_reasons()
            .filter(|reason| !self.is_overruled(reason) && !self.is_hidden_by_drain(reason));
        for ReasonView { remedy, .. } in in_effect {
            if !remedy.is_empty() && !remedies.contains(remedy) {
                remedies.push(remedy.clone());
            }
        }
        remedies
    }

    /// Whether `reason` is a `spot down` that has no effect while a lease keeps the host on.
    pub fn is_overruled(&self, reason: &ReasonView) -> bool {
        reason.code == ReasonCode::LeaseRest
            && self.reasons.iter().any(|other| other.code == ReasonCode::LeaseAwake)
    }

    /// For a frozen host only the freeze counts, because the end of another reason changes nothing.
    fn deciding_reasons(&self) -> impl Iterator<Item = &ReasonView> {
        self.reasons.iter().filter(|reason| !self.frozen || reason.code == ReasonCode::Frozen)
    }
}

/// The fields `state` and `since` of a [`HostView`].
pub fn state_and_since(
    ledger: &Ledger,
    host: &HostName,
    state: HostState,
    is_out_of_reach: bool,
) -> (StateCode, Option<Timestamp>) {
    let record = ledger.host(host);
    let begun = |purpose: Move| ledger.operation(&purpose).map(|operation| operation.since);

    match state.code() {
        StateCode::Starting if is_out_of_reach => (StateCode::Lost, record.since),
        StateCode::Starting => {
            // A host that spot did not wake is first seen when it joins.
            let joined = if state.stage() == StageCode::Booting { record.since } else { None };
            (StateCode::Starting, begun(Move::Wake(host.clone())).or(joined))
        }
        StateCode::ShuttingDown => (StateCode::ShuttingDown, begun(Move::PowerOff(host.clone()))),
        steady => (steady, record.kept_running_since().or(record.since)),
    }
}

/// The one part of a screen that shows a block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BlockPlace {
    /// It has become a problem.
    Problems,
    /// It is the reason why its host is on.
    Host,
    /// It is a permanent limit of the cluster.
    Limits,
    Blocks,
}

impl BlockView {
    /// Where it belongs on a screen that shows these `problems` and the main reason of its `host`.
    ///
    /// Code and subject do not identify the problem of a block: several blocks can share them, and
    /// a problem may word its block differently. So the sentences are compared.
    pub fn place(&self, host: Option<&HostView>, problems: &[&Problem]) -> BlockPlace {
        if problems.iter().any(|problem| problem.sentence == self.sentence) {
            BlockPlace::Problems
        } else if host.is_some_and(|host| host.is_kept_on_by(self)) {
            BlockPlace::Host
        } else if self.code.is_limit() {
            BlockPlace::Limits
        } else {
            BlockPlace::Blocks
        }
    }

    /// When the block ends, if that is known.
    pub fn end(&self) -> Option<Timestamp> {
        if self.code.is_retried() { None } else { self.until }
    }

    /// The words that stand before the time of `until`.
    pub fn until_label(&self) -> &'static str {
        if self.code.is_retried() { "next try at" } else { "until" }
    }
}

impl WakeAheadView {
    fn of(host: &HostName, estimate: &WakeEstimate) -> WakeAheadView {
        let mut takes = takes(estimate.boot_seconds, estimate.guests, estimate.move_seconds);
        if estimate.hook_seconds > 0 {
            takes = format!("{takes}, hooks {} s", estimate.hook_seconds);
        }
        if estimate.late_seconds > 0 {
            let late = estimate.late_seconds;
            takes = format!("{takes}, plus {late} s because an earlier wake finished late");
        }

        let wakes = estimate.due_at();
        let ready = estimate.opens;
        let sentence = match (estimate.delay, estimate.begun) {
            (Some((WakeDelay::MinOff, until)), _) => format!(
                "would wake at {wakes} to be ready by {ready}, but its `min_off` keeps it off \
                 until {until} ({takes})"
            ),
            (Some((WakeDelay::QuietHours, until)), _) => format!(
                "would wake at {wakes} to be ready by {ready}, but has quiet hours until {until} \
                 ({takes})"
            ),
            (Some((WakeDelay::TimeOff, until)), _) => {
                format!("wakes at {until}, because it was told to stay off until then ({takes})")
            }
            (None, Some(_)) => {
                format!("has been waking since {wakes} to be ready by {ready} ({takes})")
            }
            (None, None) => format!("on at {ready}; its wake starts earlier ({takes})"),
        };

        WakeAheadView {
            host: host.clone(),
            policy: estimate.policy.clone(),
            wakes_at: estimate.wakes_at(),
            serves_at: estimate.opens,
            boot_seconds: estimate.boot_seconds,
            hook_seconds: estimate.hook_seconds,
            guests: estimate.guests,
            move_seconds: estimate.move_seconds,
            late_seconds: estimate.late_seconds,
            sentence,
        }
    }
}

/// The progress of a wake, as far as it can be known before the host appears.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WakeView {
    pub since: Timestamp,
    #[serde(rename = "volleys")]
    pub wake_rounds: u32,
    /// How many of those rounds could not be sent.
    pub failed_rounds: u32,
    #[serde(rename = "last_volley")]
    pub last_wake_round: Option<Timestamp>,
    /// When the wake counts as failed.
    pub until: Option<Timestamp>,
    /// The slowest of the measured boots.
    pub usual_seconds: Option<u64>,
    /// An earlier wake has failed, and the host has not been ready since. Only Home Assistant's
    /// entities use this.
    #[serde(skip)]
    pub follows_failure: bool,
}

impl WakeView {
    pub fn sent_rounds(&self) -> u32 {
        self.wake_rounds.saturating_sub(self.failed_rounds)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LeaseView {
    pub wants: Wants,
    pub until: Option<Timestamp>,
    pub because: Option<String>,
    pub by: String,
    /// The guest that the lease is for.
    pub guest: Option<Vmid>,
    /// The beginning of the booking that has become this lease.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub booked_from: Option<Timestamp>,
    /// The host that was first chosen for the guest, if another one holds the request now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub asked_on: Option<HostName>,
}

/// The leases that others ended, unless `spot undo` has brought them back.
fn ended_leases(record: &HostRecord) -> Vec<EndedLease> {
    let is_back = |ended: &EndedLease| {
        record.leases.iter().any(|lease| lease.by == ended.by && lease.tag.is_restored)
    };
    record.ended.iter().filter(|ended| !is_back(ended)).cloned().collect()
}

impl LeaseView {
    /// Those of `leases` that were asked for, the last to end first, followed by the pauses.
    pub fn all(leases: &[Lease], record: &HostRecord) -> Vec<LeaseView> {
        let mut leases: Vec<&Lease> =
            leases.iter().filter(|lease| lease.origin.is_requested()).collect();
        leases.sort_by_key(|lease| std::cmp::Reverse(lease.until.unwrap_or(Timestamp::MAX)));
        let lease = |lease: &Lease| LeaseView {
            wants: Wants::On,
            until: lease.until,
            because: lease.because.clone(),
            by: lease.by.clone(),
            guest: lease.guest,
            booked_from: lease.tag.booked_from,
            asked_on: lease.tag.asked_on.clone(),
        };

        let mut pauses: Vec<_> = record.pauses.iter().collect();
        pauses.sort_by_key(|pause| std::cmp::Reverse(pause.until));
        let pauses = pauses.into_iter().map(|pause| LeaseView {
            wants: Wants::Off,
            until: pause.until,
            because: None,
            by: pause.by.clone().into(),
            guest: None,
            booked_from: None,
            asked_on: None,
        });

        leases.into_iter().map(lease).chain(pauses).collect()
    }
}

pub(super) struct StatusInputs<'a> {
    pub(super) policy: Option<&'a Policy>,
    pub(super) seen: &'a Observation,
    pub(super) ledger: &'a Ledger,
    pub(super) plan: &'a Plan,
    pub(super) price: Option<&'a Price>,
}

impl StatusInputs<'_> {
    /// A power-off is not tried again at a time at which its host is wanted, so that is not named.
    pub(super) fn block(&self, block: &Blocked) -> BlockView {
        let is_wanted_at = |at: &mut Timestamp| {
            let Some((policy, host)) = self.policy.zip(block.host.as_ref()) else { return false };
            let is_retried_sleep = block.code.is_retried()
                && self.seen.is_member(host)
                && self.plan.desired.get(host).is_some_and(|desired| !desired.wanted());
            is_retried_sleep && is_on_within(policy, self.ledger, host, *at..*at + SHORTEST_SLEEP)
        };

        let mut view = BlockView::from(block);
        view.until.take_if(is_wanted_at);
        view
    }

    pub(super) fn host(&self, name: &HostName, mode: Mode) -> HostView {
        let settings = self.policy.and_then(|policy| policy.host(name));
        let observed = self.seen.hosts.get(name);
        let record = self.ledger.host(name);
        let desired = self.plan.desired.get(name);
        let leases = desired.map_or(&record.leases, |desired| &desired.leases);
        let leases = LeaseView::all(leases, record);

        let state = match self.plan.state(name) {
            HostState::Off | HostState::Lost if is_own_host_joining(self.seen, name) => {
                HostState::Waking(WakeStage::Booting)
            }
            _ if self.boots_without_wake(name) => HostState::Waking(WakeStage::SendingPackets),
            state => state,
        };
        let out_of_reach = record.is_out_of_reach() && !is_own_host_joining(self.seen, name);
        let (code, since) = state_and_since(self.ledger, name, state, out_of_reach);

        let watts = settings.and_then(|host| watts::known_watts(host, record));
        let draw =
            settings.and_then(|host| power_draw(name, state, host, (self.seen, self.ledger)));
        let blocks = self.plan.blocked.iter().filter(|block| block.host.as_ref() == Some(name));
        let main_hold = match self.plan.main_reason(name, mode) {
            MainReason::Blocked(main) if self.seen.is_member(name) => {
                blocks.clone().position(|block| block == main)
            }
            _ => None,
        };
        let running = self.seen.guests_on(name).filter(|(vmid, guest)| {
            let phase = GuestPhase::of(**vmid, guest, self.ledger.guest(**vmid), self.seen);
            !guest.template && !phase.is_stopped()
        });

        HostView {
            name: name.clone(),
            node: self.node(name),
            tier: settings.map(|host| host.tier),
            state: code,
            stage: state.stage(),
            desired: desired.and_then(|desired| desired.wants(record)),
            since,
            out_of_reach,
            main_reason: self.main_reason(name, mode),
            reasons: desired
                .iter()
                .flat_map(|desired| desired.texts())
                .map(|text| self.explain_pause(name, ReasonView::of(name, text)))
                .collect(),
            holds: blocks.map(|block| self.block(block)).collect(),
            main_hold,
            serves: self
                .plan
                .reports
                .storage_servers
                .at(self.seen, name)
                .map(ToString::to_string)
                .collect(),
            leases,
            ended: ended_leases(record),
            was_asked_for: record.was_asked_for,
            power_back: None,
            may_be_in_use_unnoticed: desired.is_some_and(|desired| desired.may_be_in_use_unnoticed),
            may_be_rebooting: desired.is_some_and(|desired| desired.may_be_rebooting),
            guests: running.map(|(vmid, _)| *vmid).collect(),
            frozen: record.is_frozen(),
            draining: record.drained().is_some(),
            testing_wake: self.ledger.test_wakes.contains_key(name),
            proven: settings
                .is_some_and(|host| record.proven(&host.wake_fingerprint(), host.wake.proven)),
            answering: record.answering,
            ready: record.ready,
            wake: self.wake(name, settings.map(|host| host.boot_within)),
            ahead: self
                .plan
                .reports
                .ahead
                .get(name)
                .map(|estimate| WakeAheadView::of(name, estimate)),
            next_switch: None,
            next_reason: None,
            stays_on_for: None,
            skips_window_at: None,
            savings: Savings::of(&record.off_times, watts.as_ref(), self.price, self.seen.at.civil),
            usage: Usage::of(observed, draw),
        }
    }

    /// Whether `host` is expected to boot although its wake was called off. A packet cannot be taken
    /// back. After a failed wake, it is no sign of a boot.
    fn boots_without_wake(&self, host: &HostName) -> bool {
        let record = self.ledger.host(host);
        let settings = self.policy.and_then(|policy| policy.host(host));
        let Some((since, settings)) = record.ended_wakes.called_off_since().zip(settings) else {
            return false;
        };
        self.plan.state(host) == HostState::Off
            && self.seen.at.civil < since + settings.boot_within
            && record.failure(AttemptKind::Wake).is_none()
    }

    /// The name of its PVE node as observed, or else by the policy. A machine has none.
    fn node(&self, host: &HostName) -> Option<String> {
        if self.seen.is_machine(host) {
            return None;
        }
        match self.seen.hosts.get(host) {
            Some(observed) => Some(observed.node.clone()),
            None => self.policy?.host(host).map(|settings| settings.node.clone()),
        }
    }

    /// Refines the sentence of a reason to be off: it says if the program of `spot drain` shut the
    /// host down, if the host boots anyway, and if upkeep or a booking will wake it in between.
    fn explain_pause(&self, host: &HostName, mut reason: ReasonView) -> ReasonView {
        if reason.code == ReasonCode::ShutByHand && self.ledger.host(host).rebooted_by.is_some() {
            reason.sentence = "it shut down for the program of `spot drain`".to_owned();
        }

        if reason.code == ReasonCode::Nothing && self.boots_without_wake(host) {
            reason.sentence = "it was woken a moment ago, and is no longer needed".to_owned();
        }

        if !reason.keeps_off() {
            return reason;
        }
        let Some(end) = reason.until else { return reason };

        let within = self.seen.at.civil..end;
        let upkeep = self
            .plan
            .reports
            .upkeep
            .iter()
            .map(WindowView::from)
            .find(|window| window.host == *host && within.contains(&window.opens));
        if let Some(WindowView { policy, opens, .. }) = upkeep {
            reason.sentence += &format!(", except for {policy} at {opens:.0}");
        }

        let first_booking = self
            .ledger
            .host(host)
            .bookings
            .iter()
            .filter(|booked| within.contains(&booked.since))
            .min_by_key(|booked| booked.since);
        if let Some(Lease { by, since, .. }) = first_booking {
            reason.sentence += &format!(", but {by} has booked it from {since:.0}");
        }

        reason
    }

    fn main_reason(&self, host: &HostName, mode: Mode) -> Option<ReasonView> {
        if !self.seen.is_member(host) {
            return None;
        }

        let (code, sentence, remedy, until) = match self.plan.main_reason(host, mode) {
            MainReason::SetAside(cause) => return Some(ReasonView::of(host, cause.clone())),
            MainReason::Needed(reason) => return Some(ReasonView::of(host, reason.into())),
            MainReason::GoingOff => return None,
            MainReason::DryRun => {
                ("dry_run", "spot is in a dry run".to_owned(), text!(WEEK, "change/dry_run"), None)
            }
            MainReason::Blocked(block) => {
                (block.code.as_str(), block.sentence.clone(), block.remedy.clone(), block.end())
            }
        };
        Some(ReasonView { code: code.into(), sentence, since: None, until, schedule: None, remedy })
    }

    fn wake(&self, name: &HostName, boot_within: Option<Duration>) -> Option<WakeView> {
        let purpose = Move::Wake(name.clone());
        let operation = self.ledger.operation(&purpose)?;
        Some(WakeView {
            since: operation.since,
            wake_rounds: operation.wake_rounds,
            failed_rounds: operation.failed_rounds,
            last_wake_round: operation.last_wake_round,
            until: boot_within.map(|limit| {
                operation.ways.last().map_or(operation.since, |tried| tried.since) + limit
            }),
            usual_seconds: self.ledger.host(name).boot_seconds(),
            follows_failure: self.ledger.host(name).failure(AttemptKind::Wake).is_some(),
        })
    }
}
