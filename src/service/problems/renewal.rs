//! Raises the warning that a host stays on again when its cause has changed. The owner has removed
//! the first cause, and would otherwise believe the matter settled.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::BlockCode;
use spot_planner::status::{Problem, ProblemKey};

/// A new cause is reported once it has lasted this long. A host whose last obstacle was removed is
/// off sooner.
pub(super) const NEW_CAUSE_LASTS: Duration = Duration::from_mins(45);
/// Further causes are named only in the weekly message.
const CAUSES_AT_MOST: usize = 4;

/// The causes of one problem that have been reported to the owner, each identified by its remedy.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct ReportedCauses {
    remedies: Vec<String>,
    /// The remedy of the last turn, if it is not in `remedies`, and since when the remedies have
    /// been unreported ones.
    #[serde(skip)]
    unreported: Option<(String, Timestamp)>,
    /// Since when a `stays_on` that is not raised yet has had its present cause.
    #[serde(skip)]
    present_since: Option<Timestamp>,
}

impl ReportedCauses {
    /// Follows a problem that is found in this turn, and returns whether to raise it again.
    pub(super) fn has_new_cause(
        &mut self,
        problem: &Problem,
        cause: Option<&ProblemKey>,
        now: Timestamp,
    ) -> bool {
        if !matches!(problem.code, BlockCode::StaysOn | BlockCode::StaysOnDaily) {
            return false;
        }

        // The remedies for a use and for a lack of room have measured figures, which differ from
        // night to night.
        let remedy = match cause {
            Some(ProblemKey { code: BlockCode::GuestInUse, guest, .. }) => match guest {
                Some(guest) => format!("the use of {guest}"),
                None => "the use of the host".to_owned(),
            },
            Some(ProblemKey { code: BlockCode::GuestStays, guest: None, .. }) => {
                "a lack of room".to_owned()
            }
            Some(_) | None => problem.remedy.to_string(),
        };
        if problem.raised.is_none() {
            if problem.code == BlockCode::StaysOn && !self.remedies.contains(&remedy) {
                self.present_since = Some(now);
            }
            self.remedies = vec![remedy];
            return false;
        }

        let unreported = self.unreported.take();
        if self.remedies.contains(&remedy) || self.remedies.len() >= CAUSES_AT_MOST {
            return false;
        }

        let is_steady = unreported.as_ref().is_some_and(|(last, _)| *last == remedy);
        let since = unreported.map_or(now, |(_, since)| since);
        if !is_steady || now < since + NEW_CAUSE_LASTS {
            self.unreported = Some((remedy, since));
            return false;
        }

        self.remedies.push(remedy);
        true
    }

    pub(super) fn present_since(&self) -> Option<Timestamp> {
        self.present_since
    }

    /// The problem was not found in this turn, so a new cause has not lasted.
    pub(super) fn interrupt(&mut self) {
        self.unreported = None;
    }
}
