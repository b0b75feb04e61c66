//! Tells the retries of a failed wake from a loop.
//!
//! A host that hangs for good is woken again for as long as it is needed, so its home never comes
//! to rest. That is right as long as the attempts keep the pace that `docs/reference/limits.md`
//! names.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_messages::BlockCode;
use spot_model::HostName;
use spot_model::operation::OperationId;
use spot_model::request::Move;
use spot_planner::ledger::Entry;

/// The pause after several failed wakes. The shorter first pauses are over before a storm ends.
const PAUSE: Duration = Duration::from_mins(30);
/// The end of a turn comes this much after its entries at most.
const LONGEST_TURN: Duration = Duration::from_secs(30);
/// No host of a storm has more than three wake methods, each of which gets ten minutes.
const LONGEST_ATTEMPT: Duration = Duration::from_mins(35);

/// The hosts whose last wake has failed. All times are those of the monotonic clock.
#[derive(Default)]
pub struct WakeRetries(BTreeMap<HostName, Failing>);

#[derive(Default)]
struct Failing {
    /// `None` once the next attempt has begun.
    failed_at: Option<Duration>,
    /// The latest attempt and its beginning, if it has waited for the whole pause.
    retry: Option<(OperationId, Duration)>,
}

impl WakeRetries {
    /// Takes in the entries of the turn that has ended `now`.
    pub fn note<'e>(&mut self, entries: impl Iterator<Item = &'e Entry>, now: Duration) {
        for entry in entries {
            match entry {
                Entry::WakeFailed { host, .. } => {
                    self.0.entry(host.clone()).or_default().failed_at = Some(now);
                }
                Entry::HostJoined { host, .. } => _ = self.0.remove(host),
                Entry::Begun { id, purpose: Move::Wake(host), .. } => {
                    let Some(failing) = self.0.get_mut(host) else { continue };
                    // Each failure allows one retry.
                    let failed_at = failing.failed_at.take();
                    let has_waited = failed_at.is_some_and(|at| at + PAUSE <= now + LONGEST_TURN);
                    failing.retry = has_waited.then_some((*id, now));
                }
                _ => {}
            }
        }
    }

    /// The hosts whose wake is being retried at the right pace.
    pub fn hosts(&self, now: Duration) -> impl Iterator<Item = &HostName> {
        self.retries(now).map(|(host, _)| host)
    }

    /// Whether `entry` is a step of such a retry.
    pub fn explains(&self, entry: &Entry, now: Duration) -> bool {
        self.retries(now).any(|(retried, operation)| match entry {
            Entry::Begun { id, .. } | Entry::Progress { id, .. } => *id == operation,
            Entry::WakeFailed { host, .. } | Entry::PlugRestored { host, .. } => host == retried,
            // A guest that is stuck on the host is blocked between the attempts too.
            Entry::Blocked { code, host: Some(host), .. }
            | Entry::BlockLifted { code, host: Some(host), .. } => {
                host == retried && matches!(code, BlockCode::WakeFailing | BlockCode::GuestWaits)
            }
            _ => false,
        })
    }

    fn retries(&self, now: Duration) -> impl Iterator<Item = (&HostName, OperationId)> {
        self.0.iter().filter_map(move |(host, failing)| {
            let (operation, began) = failing.retry?;
            (now <= began + LONGEST_ATTEMPT).then_some((host, operation))
        })
    }
}
