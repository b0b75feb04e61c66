//! How far the hooks of a host have got.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HookPoint, HookRun};

use super::failure::{AttemptKind, Failure};
use super::learned::keep_sample;

/// How often a hook of `after_on` is tried. After that it is reported, and the next one runs.
pub const AFTER_ON_TRIES: u32 = 3;
/// No hook may run for longer, so a longer time comes from a step of the clock.
const LONGEST_RUN: Duration = Duration::from_mins(30);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct HookRecord {
    pub running: Option<HookRun>,
    /// The hooks of `before_off` that have succeeded. It is set from the start of the first one
    /// until `after_on` is due, so also while the host is off.
    pub prepared: Option<Vec<String>>,
    /// The hooks of `after_on` that are still to run, in order.
    pub due: Vec<String>,
    /// The failures of the first hook in `due`.
    pub failure: Option<Failure>,
    /// The hooks of `after_on` that were given up, each with its failures.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub failed: Vec<(String, Failure)>,
    /// The hooks of `after_on` that undo a `before_off` which has begun. They run even if the
    /// policy no longer names them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub owed: Vec<String>,
    /// When the last hook ended. A hook may change the host, so older observations may be out of
    /// date.
    pub ended_at: Option<Timestamp>,
    /// How long the latest successful runs of each hook of `after_on` took; the newest last.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub run_seconds: BTreeMap<String, VecDeque<u64>>,
}

impl HookRecord {
    pub fn is_empty(&self) -> bool {
        *self == HookRecord::default()
    }

    /// The first of `hooks` that has not succeeded for this sleep.
    pub fn next_before_off<'h>(&self, hooks: &'h [String]) -> Option<&'h String> {
        hooks.iter().find(|hook| !self.prepared.iter().flatten().any(|done| done == *hook))
    }

    /// When a failed hook of `after_on` is tried again, if it is.
    pub fn next_try(&self) -> Option<Timestamp> {
        let failure = self.failure.as_ref().filter(|failure| failure.times < AFTER_ON_TRIES)?;
        Some(failure.until(AttemptKind::Drain))
    }

    /// The owed hooks of `after_on` that are no longer `named`, followed by all `named` ones.
    pub fn owed_and(&self, named: &[String]) -> Vec<String> {
        let dropped = self.owed.iter().filter(|hook| !named.contains(hook));
        dropped.chain(named).cloned().collect()
    }

    /// The hooks of `after_on` that have not succeeded, if one of them has failed.
    pub fn to_try_again(&self) -> Option<Vec<String>> {
        let failed = self.failed.iter().map(|(hook, _)| hook);
        let has_failed = !self.failed.is_empty() || self.failure.is_some();
        has_failed.then(|| failed.chain(&self.due).cloned().collect())
    }

    /// How long `hook` has taken at most in its latest runs after a boot; `None` if it had none.
    pub fn longest_run(&self, hook: &str) -> Option<Duration> {
        self.run_seconds.get(hook)?.iter().copied().max().map(Duration::from_secs)
    }

    pub(super) fn started(&mut self, run: HookRun, after_on: &[String]) {
        if run.point == HookPoint::BeforeOff {
            self.owed = self.owed_and(after_on);
            self.prepared.get_or_insert_default();
            self.drop_due();
        }
        self.running = Some(run);
    }

    pub(super) fn ended(&mut self, at: Timestamp, failure: Option<&String>) {
        let Some(run) = self.running.take() else { return };
        self.ended_at = Some(at);

        match (run.point, failure) {
            (HookPoint::BeforeOff, None) => {
                if let Some(done) = &mut self.prepared {
                    done.push(run.hook);
                }
            }
            // Nothing is kept here: the failure declines the power-off, and that record names the
            // cause.
            (HookPoint::BeforeOff, Some(_)) => {}
            (HookPoint::AfterOn, None) => {
                self.settle(&run.hook);
                let seconds = u64::try_from(at.duration_since(run.since).as_secs()).unwrap_or(0);
                let seconds = seconds.min(LONGEST_RUN.as_secs());
                keep_sample(self.run_seconds.entry(run.hook).or_default(), seconds);
            }
            // Other hooks became due ahead of this one while it ran. Its failure is not counted,
            // because `failure` belongs to the first due hook; it runs again after them.
            (HookPoint::AfterOn, Some(_)) if self.due.first() != Some(&run.hook) => {}
            (HookPoint::AfterOn, Some(why)) => {
                let failure = Failure::again(self.failure.as_ref(), at, Some(why.clone()));
                if failure.times < AFTER_ON_TRIES {
                    self.failure = Some(failure);
                } else {
                    self.settle(&run.hook);
                    self.failed.push((run.hook, failure));
                }
            }
        }
    }

    /// A hook of `after_on` has succeeded, or is given up.
    fn settle(&mut self, hook: &str) {
        self.due.retain(|due| due != hook);
        self.owed.retain(|owed| owed != hook);
        self.failure = None;
    }

    pub(super) fn became_due(&mut self, hooks: &[String]) {
        self.drop_due();
        self.prepared = None;
        self.due = hooks.to_vec();
    }

    pub(super) fn drop_due(&mut self) {
        self.due.clear();
        self.failure = None;
        self.failed.clear();
    }
}
