//! Where each host stands between on and off: one value, read by everything that shows a host.
//!
//! Most of it follows from the observation and the ledger. Whether a host without a reason to be on
//! is on its way off is decided by `power_off`; how far it has come is decided here.
//!
//! **Does not know:** its reasons to be on.

use std::time::Duration;

use crate::cluster::{Answer, HostName, Question, shutting_down};
use crate::ledger::Presence;
use crate::reasons::Facts;
use crate::words::{StageCode, StateCode};

/// A host that joined this recently and is not ready yet is still coming up.
const BOOTS_WITHIN: Duration = Duration::from_secs(900);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HostState {
    /// A member of the cluster.
    On,
    /// Nothing needs it, and `spot` is switching it off.
    Sleeping(Sleep),
    /// A person or another program is shutting it down.
    ShutByOthers,
    /// Off after an orderly shutdown.
    Off,
    /// `spot` wakes it, or it is up and not ready yet.
    Waking(Wake),
    /// It left the cluster without a shutdown.
    Lost,
    Unknown,
}

/// How far a host is on its way off. While it only waits it keeps its stage, and guests that were
/// stopped for it stay down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Sleep {
    /// Whether it may go off is judged before any guest is touched.
    Checking,
    /// Its guests leave.
    Draining,
    /// It is empty, and judged again.
    Confirming,
    /// The power-off was requested.
    PoweringOff,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Wake {
    /// Packets are being sent.
    Calling,
    /// It is up, and not ready yet.
    Booting,
    /// It is ready, and its guests are on their way.
    Settling,
}

impl HostState {
    /// Its name in JSON.
    pub fn code(self) -> StateCode {
        match self {
            HostState::Sleeping(Sleep::PoweringOff) | HostState::ShutByOthers => {
                StateCode::ShuttingDown
            }
            HostState::Waking(Wake::Calling | Wake::Booting) => StateCode::Starting,
            HostState::On | HostState::Waking(Wake::Settling) | HostState::Sleeping(_) => {
                StateCode::On
            }
            HostState::Off => StateCode::Off,
            HostState::Lost => StateCode::Lost,
            HostState::Unknown => StateCode::Unknown,
        }
    }

    /// Its stage in JSON, more exactly than its name.
    pub fn stage(self) -> StageCode {
        match self {
            HostState::On => StageCode::On,
            HostState::Sleeping(Sleep::Checking) => StageCode::Checking,
            HostState::Sleeping(Sleep::Draining) => StageCode::Draining,
            HostState::Sleeping(Sleep::Confirming) => StageCode::Confirming,
            HostState::Sleeping(Sleep::PoweringOff) => StageCode::PoweringOff,
            HostState::ShutByOthers => StageCode::ShutByOthers,
            HostState::Off => StageCode::Off,
            HostState::Waking(Wake::Calling) => StageCode::Calling,
            HostState::Waking(Wake::Booting) => StageCode::Booting,
            HostState::Waking(Wake::Settling) => StageCode::Settling,
            HostState::Lost => StageCode::Lost,
            HostState::Unknown => StageCode::Unknown,
        }
    }

    /// Whether guests can run, start and arrive there.
    pub fn serves(self) -> bool {
        self.code() == StateCode::On
    }

    /// Whether it is coming up or going down at this moment.
    pub fn passes(self) -> bool {
        self.code().passes()
    }
}

pub fn state(facts: &Facts<'_>, host: &HostName) -> HostState {
    let record = facts.ledger.host(host);
    let look = facts.seen.hosts.get(host);
    let wake = facts.ledger.waking(host);
    let called = wake.is_some_and(|wake| wake.wake_rounds > 0);
    match look.and_then(|look| look.member) {
        None => HostState::Unknown,
        Some(true) if facts.ledger.stopping().contains(host) => {
            HostState::Sleeping(Sleep::PoweringOff)
        }
        Some(true) if shut_by_others(facts, host) => HostState::ShutByOthers,
        Some(true) => {
            let young = record.since.is_none_or(|since| facts.now < since + BOOTS_WITHIN);
            let uptime = look.and_then(|look| look.uptime_seconds);
            let long_up = uptime.is_some_and(|uptime| Duration::from_secs(uptime) > BOOTS_WITHIN);
            let waking = record.ready.is_none() && young && !long_up;
            if waking { HostState::Waking(Wake::Booting) } else { HostState::On }
        }
        Some(false) if is_outside(facts, host) => HostState::Waking(Wake::Booting),
        Some(false) if called => HostState::Waking(Wake::Calling),
        Some(false) => match record.presence() {
            Presence::Lost => HostState::Lost,
            // It left, and the journal does not know how. Only a power-off by `spot` is certain.
            Presence::On if !facts.ledger.stopping().contains(host) => HostState::Lost,
            Presence::Off | Presence::On | Presence::Unseen => HostState::Off,
        },
    }
}

/// How far a host is on its way off.
pub fn sleeping(facts: &Facts<'_>, host: &HostName) -> HostState {
    HostState::Sleeping(if facts.ledger.stopping().contains(host) {
        Sleep::PoweringOff
    } else if facts.empty(host) {
        Sleep::Confirming
    } else if under_way(facts, host) {
        Sleep::Draining
    } else {
        Sleep::Checking
    })
}

/// Whether guests leave a host for its power-off, or were stopped for it and are still down.
pub fn under_way(facts: &Facts<'_>, host: &HostName) -> bool {
    facts.ledger.emptying(host) || facts.ledger.stopped_for_power_off(host).is_some()
}

/// How long an answer on whether a host is up is valid.
const UP_FOR: Duration = Duration::from_secs(90);

/// Whether a host is on but not a member: its own API answers, and the others do not see it.
pub fn is_outside(facts: &Facts<'_>, host: &HostName) -> bool {
    let up = facts.seen.answer(&Question::Up(host.clone()), UP_FOR);
    facts.seen.is_absent(host) && up == Some(&Answer::Up(true))
}

fn shut_by_others(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    let up_since = record.booted.or(record.since);
    shutting_down(&facts.seen.tasks, host, up_since, facts.now)
}
