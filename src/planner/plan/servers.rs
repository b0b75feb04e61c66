//! The stage that keeps the servers of storages on for the hosts that are to be on.

use crate::plan::context::PlanDraft;
use crate::reasons::storage;

/// Gives each storage server the reasons that follow from those that its users have so far. A
/// second call adds only what is new.
pub fn add_reasons(draft: &mut PlanDraft<'_>) {
    for server in draft.policy.hosts().keys() {
        if draft.desired_state(server).is_none_or(|desired| desired.off_for_test_wake) {
            continue;
        }

        for reason in storage::reasons(draft, server, &draft.desired) {
            if !draft.reasons(server).contains(&reason) {
                draft.add_reason(server, reason);
            }
        }
    }
}
