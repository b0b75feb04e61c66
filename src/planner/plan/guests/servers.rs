//! The stage that keeps the servers of storages on for the hosts that are to be on.

use super::due::will_use_storages;
use crate::plan::context::PlanDraft;
use crate::reasons::storage;

/// Gives each storage server the reasons that follow from those that its users have so far, through
/// any number of servers. A second call adds only what is new.
pub fn add_reasons(draft: &mut PlanDraft<'_>) {
    while add_direct_reasons(draft) {}
}

/// Returns whether any reason was new.
fn add_direct_reasons(draft: &mut PlanDraft<'_>) -> bool {
    let mut has_added = false;
    for server in draft.policy.hosts().keys() {
        if draft.desired_state(server).is_none_or(|desired| desired.off_for_test_wake) {
            continue;
        }

        let ctx = &draft.context();
        let reasons =
            storage::reasons(ctx, server, &ctx.desired, &|guest| will_use_storages(ctx, guest));
        for reason in reasons {
            if !draft.reasons(server).contains(&reason) {
                draft.add_reason(server, reason);
                has_added = true;
            }
        }
    }
    has_added
}
