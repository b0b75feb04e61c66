//! Switches on again every plug that a wake has switched off.
//!
//! This needs no wake, no policy, no journal that can be written and no sound wall clock, and the
//! safety check is not asked: giving power back harms nothing.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_backend::Backend;
use spot_model::machine::PLUG_OFF_DURATION;
use spot_model::operation::RequestId;
use spot_model::{HostName, Observation};
use spot_planner::ledger::Entry;
use spot_planner::reasons::{Blocked, blocked};
use spot_planner::status::plain;

use super::turn::TurnResult;
use super::{Service, execute};

/// Home Assistant may show the new state a moment late, so the first failure is no fault yet.
const FIRST_RETRY_DELAY: Duration = Duration::from_secs(3);
/// The pause after every further failure. The attempts never stop.
const RETRY_DELAY: Duration = Duration::from_secs(15);

/// The plugs that must be switched on again, by the request that switched each off.
#[derive(Default)]
pub(super) struct OwedPlugs(BTreeMap<RequestId, OwedPlug>);

struct OwedPlug {
    host: HostName,
    way: String,
    /// The monotonic time of the next attempt.
    due: Duration,
    stage: Restoring,
    /// Its host came up before the plug was tried, so the host has another supply.
    fed_otherwise: bool,
}

#[derive(PartialEq, Eq)]
enum Restoring {
    Untried,
    FailedOnce,
    Failing(String),
    /// It is on, and the journal does not say so yet.
    Done,
}

impl OwedPlugs {
    /// The entries for those that are on again.
    pub fn restored(&self) -> Vec<Entry> {
        let done = self.0.values().filter(|owed| owed.stage == Restoring::Done);
        done.map(|owed| Entry::PlugRestored { host: owed.host.clone(), way: owed.way.clone() })
            .collect()
    }
}

impl<S: Backend> Service<S> {
    /// Begins a turn. A plug that an earlier service has left off is due at once.
    pub(super) async fn restore_due_plugs(&mut self) {
        self.note_cut_plugs(Duration::ZERO);
        self.restore_plugs(self.backend.now().monotonic).await;
    }

    /// Switches all plugs on now, due or not: before the service stops, or before a reload changes
    /// the ways to switch them.
    pub(super) async fn restore_all_plugs(&mut self) {
        self.note_cut_plugs(Duration::ZERO);
        for _attempt in 0..2 {
            self.restore_plugs(Duration::MAX).await;
        }
    }

    /// Ends a turn: the time without power counts from the plug's answer, which has come by now.
    /// Every plug that should be on and is not is named first in the status.
    pub(super) fn await_plugs(&mut self, seen: &Observation, turn: &mut TurnResult) {
        self.note_cut_plugs(PLUG_OFF_DURATION);
        let now = self.backend.now().monotonic;
        for owed in self.plugs.0.values().filter(|owed| owed.stage != Restoring::Done) {
            turn.pace = turn.pace.min(owed.due.saturating_sub(now));
            if let Restoring::Failing(why) = &owed.stage {
                let blocked = blocked!("socket_off", host = owed.host, way = owed.way, why);
                // The blocks of a host that is no longer known would be shown nowhere.
                let host = blocked.host.clone().filter(|host| seen.hosts.contains_key(host));
                turn.plan.blocked.insert(0, Blocked { host, ..blocked });
            }
        }
    }

    /// Follows the ledger; a plug that is new in it is due `after` this time.
    fn note_cut_plugs(&mut self, after: Duration) {
        let ledger = self.store.ledger();
        self.plugs.0.retain(|request, owed| {
            if ledger.cut_plugs.iter().any(|(_, plug)| plug.cut_by == *request) {
                return true;
            }
            let is_barely_tried = matches!(owed.stage, Restoring::Untried | Restoring::FailedOnce);
            if is_barely_tried && ledger.host(&owed.host).member {
                owed.fed_otherwise = true;
            }
            owed.fed_otherwise && owed.stage != Restoring::Done
        });
        for (way, plug) in ledger.cut_plugs.iter() {
            self.plugs.0.entry(plug.cut_by).or_insert_with(|| OwedPlug {
                host: plug.host.clone(),
                way: way.clone(),
                due: self.backend.now().monotonic + after,
                stage: Restoring::Untried,
                fed_otherwise: false,
            });
        }
    }

    async fn restore_plugs(&mut self, due_by: Duration) {
        let waiting = self.plugs.0.values_mut().filter(|owed| owed.stage != Restoring::Done);
        for owed in waiting.filter(|owed| owed.due <= due_by) {
            let restored = execute::restore_power(&owed.host, &owed.way, &self.backend).await;
            let (stage, pause) = match restored {
                Ok(()) => (Restoring::Done, Duration::ZERO),
                Err(_) if owed.stage == Restoring::Untried => {
                    (Restoring::FailedOnce, FIRST_RETRY_DELAY)
                }
                Err(why) => (Restoring::Failing(why), RETRY_DELAY),
            };
            if let Restoring::Failing(why) = &stage
                && stage != owed.stage
            {
                let blocked = blocked!("socket_off", host = owed.host, way = owed.way, why);
                tracing::error!("{}", plain(&blocked.sentence));
            }
            owed.stage = stage;
            owed.due = self.backend.now().monotonic + pause;
        }
    }
}
