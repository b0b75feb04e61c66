//! How far the hooks of a host have got.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HookPoint, HookRun};

use super::failure::{AttemptKind, Failure};

/// How often a hook of `after_on` is tried. After that it is only reported.
pub const AFTER_ON_TRIES: u32 = 3;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct HookRecord {
    pub running: Option<HookRun>,
    /// The hooks of `before_off` that have succeeded. It is set from the start of the first one
    /// until `after_on` is due, so also while the host is off.
    pub prepared: Option<Vec<String>>,
    /// The hooks of `after_on` that are still to run, in order.
    pub due: Vec<String>,
    /// The failures of the first of them.
    pub failure: Option<Failure>,
    /// When the last hook ended. What was read before may no longer be true.
    pub ended_at: Option<Timestamp>,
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
        let failure = self.failure.as_ref().filter(|it| it.times < AFTER_ON_TRIES)?;
        Some(failure.until(AttemptKind::Drain))
    }

    pub(super) fn started(&mut self, run: HookRun) {
        if run.point == HookPoint::BeforeOff {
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
            // The record of the declined power-off has its cause.
            (HookPoint::BeforeOff, Some(_)) => {}
            (HookPoint::AfterOn, None) => {
                self.due.retain(|hook| *hook != run.hook);
                self.failure = None;
            }
            (HookPoint::AfterOn, Some(why)) => {
                self.failure = Some(Failure::again(self.failure.as_ref(), at, Some(why.clone())));
            }
        }
    }

    pub(super) fn became_due(&mut self, hooks: &[String]) {
        (self.prepared, self.due, self.failure) = (None, hooks.to_vec(), None);
    }

    pub(super) fn drop_due(&mut self) {
        (self.due, self.failure) = (Vec::new(), None);
    }
}
