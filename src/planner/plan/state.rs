//! Where each host stands between on and off: one value, read by everything that shows a host.
//!
//! Most of it follows from the observation and the ledger. The plan adds only what it has
//! decided for hosts that are on, as [`Transitions`].

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{StageCode, StateCode};
use spot_model::request::Request;
use spot_model::{Answer, HostName, Observation, Question};

use crate::ledger::{Ledger, Presence};

/// A host that joined this recently and is not ready yet is still coming up.
const BOOT_GRACE: Duration = Duration::from_secs(900);
/// For this long after it became ready, a host counts as settling while guests are on their way to
/// it. Later arrivals have nothing to do with its wake.
const SETTLING_TIME: Duration = Duration::from_secs(1800);
/// How long an answer on whether a host is up is valid.
const MAX_UP_ANSWER_AGE: Duration = Duration::from_secs(90);

/// What a plan has decided for hosts that are on.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Transitions {
    /// The hosts that are on their way off.
    pub sleeping: BTreeSet<HostName>,
    /// The hosts to which guests are on their way.
    pub filling: BTreeSet<HostName>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HostState {
    /// A member of the cluster.
    On,
    /// Nothing needs it, and `spot` is switching it off.
    ShuttingDown(PowerOffStage),
    /// A person or another program is shutting it down.
    ShutByOthers,
    /// Off after an orderly shutdown.
    Off,
    /// `spot` wakes it, or it is up and not ready yet.
    Waking(WakeStage),
    /// It left the cluster without a shutdown.
    Lost,
    Unknown,
}

/// How far a host is on its way off. While it only waits it keeps its stage, and guests that were
/// stopped for it stay down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PowerOffStage {
    /// Whether it may go off is judged before any guest is touched.
    Checking,
    /// Its guests leave.
    Draining,
    /// No guest runs there any more, and the checks are repeated before the power-off.
    Confirming,
    /// The power-off was requested.
    PoweringOff,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WakeStage {
    /// Packets are being sent.
    SendingPackets,
    /// It is up, and not ready yet.
    Booting,
    /// It is ready, and its guests are on their way.
    Settling,
}

impl HostState {
    /// The name of this state in JSON.
    pub fn code(self) -> StateCode {
        match self {
            HostState::ShuttingDown(PowerOffStage::PoweringOff) | HostState::ShutByOthers => {
                StateCode::ShuttingDown
            }
            HostState::Waking(WakeStage::SendingPackets | WakeStage::Booting) => {
                StateCode::Starting
            }
            HostState::On | HostState::Waking(WakeStage::Settling) | HostState::ShuttingDown(_) => {
                StateCode::On
            }
            HostState::Off => StateCode::Off,
            HostState::Lost => StateCode::Lost,
            HostState::Unknown => StateCode::Unknown,
        }
    }

    /// The stage in JSON, which is more detailed than [`HostState::code`].
    pub fn stage(self) -> StageCode {
        match self {
            HostState::On => StageCode::On,
            HostState::ShuttingDown(PowerOffStage::Checking) => StageCode::Checking,
            HostState::ShuttingDown(PowerOffStage::Draining) => StageCode::Draining,
            HostState::ShuttingDown(PowerOffStage::Confirming) => StageCode::Confirming,
            HostState::ShuttingDown(PowerOffStage::PoweringOff) => StageCode::PoweringOff,
            HostState::ShutByOthers => StageCode::ShutByOthers,
            HostState::Off => StageCode::Off,
            HostState::Waking(WakeStage::SendingPackets) => StageCode::Calling,
            HostState::Waking(WakeStage::Booting) => StageCode::Booting,
            HostState::Waking(WakeStage::Settling) => StageCode::Settling,
            HostState::Lost => StageCode::Lost,
            HostState::Unknown => StageCode::Unknown,
        }
    }

    /// Whether guests can run, start and arrive there.
    pub fn serves(self) -> bool {
        self.code() == StateCode::On
    }

    /// Whether it does not serve, and its state is not just unknown.
    pub fn is_known_not_to_serve(self) -> bool {
        self != HostState::Unknown && !self.serves()
    }

    /// Whether it is coming up or going down at this moment.
    pub fn in_transition(self) -> bool {
        self.code().is_in_transition()
    }
}

/// The state as the journal has it, for when the cluster cannot be observed.
impl From<Presence> for HostState {
    fn from(presence: Presence) -> HostState {
        match presence {
            Presence::On => HostState::On,
            Presence::Off => HostState::Off,
            Presence::Lost => HostState::Lost,
            Presence::Unseen => HostState::Unknown,
        }
    }
}

impl Transitions {
    pub fn states<'h>(
        &self,
        hosts: impl Iterator<Item = &'h HostName>,
        seen: &Observation,
        ledger: &Ledger,
        now: Timestamp,
    ) -> BTreeMap<HostName, HostState> {
        hosts.map(|host| (host.clone(), self.state(host, seen, ledger, now))).collect()
    }

    fn state(
        &self,
        host: &HostName,
        seen: &Observation,
        ledger: &Ledger,
        now: Timestamp,
    ) -> HostState {
        let Some(observed) = seen.hosts.get(host) else { return HostState::Unknown };
        let Some(is_member) = observed.member else { return HostState::Unknown };
        if !is_member {
            return state_of_absent_host(host, seen, ledger);
        }

        let record = ledger.host(host);
        let has_just_booted = record.since.is_none_or(|since| now < since + BOOT_GRACE)
            && observed.uptime_seconds.is_none_or(|uptime| uptime <= BOOT_GRACE.as_secs());
        let is_newly_ready = record.ready.is_some_and(|ready| now < ready + SETTLING_TIME);

        if ledger.is_powering_off(host) {
            HostState::ShuttingDown(PowerOffStage::PoweringOff)
        } else if ledger.shows_shutdown(host, &seen.tasks, now) {
            HostState::ShutByOthers
        } else if has_just_booted && record.ready.is_none() {
            HostState::Waking(WakeStage::Booting)
        } else if self.sleeping.contains(host) {
            HostState::ShuttingDown(stage_before_power_off(host, seen, ledger))
        } else if is_newly_ready && self.filling.contains(host) {
            HostState::Waking(WakeStage::Settling)
        } else {
            HostState::On
        }
    }
}

/// The state of a host that is not a member of the cluster.
fn state_of_absent_host(host: &HostName, seen: &Observation, ledger: &Ledger) -> HostState {
    if is_outside(seen, ledger, host) {
        return HostState::Waking(WakeStage::Booting);
    }
    if ledger.waking(host).is_some_and(|wake| wake.wake_rounds > 0) {
        return HostState::Waking(WakeStage::SendingPackets);
    }

    match ledger.host(host).presence() {
        Presence::Lost => HostState::Lost,
        // The journal does not know how it left. Only a power-off by `spot` is certain.
        Presence::On if !ledger.is_powering_off(host) => HostState::Lost,
        Presence::Off | Presence::On | Presence::Unseen => HostState::Off,
    }
}

/// How far a host has come that is on its way off, but whose power-off is not requested yet.
fn stage_before_power_off(host: &HostName, seen: &Observation, ledger: &Ledger) -> PowerOffStage {
    // PVE lists a guest at its target before it has arrived, so the requests count too.
    let is_for_guest_here =
        |request: &Request| request.guest().is_some() && request.hosts()[0] == host;
    let has_guests = ledger.requested().any(is_for_guest_here)
        || seen.guests_on(host).any(|(_, guest)| !guest.template && guest.status.may_run());
    if !has_guests {
        PowerOffStage::Confirming
    } else if ledger.has_begun_power_off(host) {
        PowerOffStage::Draining
    } else {
        PowerOffStage::Checking
    }
}

/// Whether a host is on but not a member: its own API answers, and the others do not see it.
pub fn is_outside(seen: &Observation, ledger: &Ledger, host: &HostName) -> bool {
    let question = Question::Up(host.clone());
    seen.is_absent(host)
        && seen.answer(&question, MAX_UP_ANSWER_AGE) == Some(&Answer::Up(true))
        // An older answer belongs to an earlier absence.
        && ledger.host(host).since.is_none_or(|left| seen.was_asked_since(&question, left))
}

/// Whether `spot` runs on `host`, which has just booted and is not a member yet. The service starts
/// before PVE does, so neither the API of that host nor the other hosts show that it is on.
pub fn is_own_host_joining(seen: &Observation, host: &HostName) -> bool {
    seen.own_host.as_ref() == Some(host)
        && seen.is_absent(host)
        && seen.own_boot.is_some_and(|booted| seen.at.civil < booted + BOOT_GRACE)
}

#[cfg(test)]
mod tests {
    use spot_model::operation::{OperationEvent, Outcome};
    use spot_model::request::Move;
    use spot_model::{Moment, ObservedHost, StampedAnswer, Vmid};

    use super::*;
    use crate::ledger::Entry;

    #[test]
    fn an_answer_from_before_a_power_off_does_not_show_the_host_as_running() {
        let host = HostName::from("host3");
        let moment = |seconds| {
            let monotonic = Duration::from_secs(seconds);
            Moment { civil: Timestamp::UNIX_EPOCH + monotonic, monotonic }
        };
        let mut seen = Observation::blank(moment(60));
        seen.hosts.insert(host.clone(), ObservedHost::plain("host3", Some(false)));
        let mut ledger = Ledger::default();
        ledger.hosts.entry(host.clone()).or_default().since = Some(moment(40).civil);

        for (asked, expected) in [(10, false), (50, true)] {
            let answer = StampedAnswer { asked: moment(asked), answer: Ok(Answer::Up(true)) };
            seen.answers.insert(Question::Up(host.clone()), answer);
            assert_eq!(is_outside(&seen, &ledger, &host), expected);
        }
    }

    #[test]
    fn a_host_is_empty_only_when_the_request_for_its_last_guest_has_ended() {
        let host = HostName::from("host3");
        let at = Timestamp::UNIX_EPOCH;
        let mut seen = Observation::blank(Moment { civil: at, monotonic: Duration::ZERO });
        seen.hosts.insert(host.clone(), ObservedHost::plain("host3", Some(true)));
        let transitions = Transitions { sleeping: [host.clone()].into(), ..Transitions::default() };
        let mut ledger = Ledger::default();
        let mut after = |entry| {
            ledger.write(at, &entry, &[]).unwrap();
            transitions.state(&host, &seen, &ledger, at)
        };

        after(Entry::HostReady { host: host.clone(), boot_seconds: None });
        after(Entry::Begun { id: 1, purpose: Move::Drain(host.clone()), because: String::new() });
        let request = Request::Hibernate { guest: Vmid(202), host: host.clone() };

        for (event, stage) in [
            (
                OperationEvent::Intended { request_id: 1, request, at, by_configured_votes: false },
                PowerOffStage::Draining,
            ),
            (
                OperationEvent::Settled { request_id: 1, outcome: Outcome::Effective },
                PowerOffStage::Confirming,
            ),
        ] {
            assert_eq!(after(Entry::Progress { id: 1, event }), HostState::ShuttingDown(stage));
        }
    }
}
