//! Judges in advance the starts and stops of guests for which the web UI has buttons. The checks are
//! those of the commands themselves.

use spot_planner::status::{GuestRefusal, GuestRefusals, GuestView, Published, RunCode};

use super::CommandContext;
use crate::CommandReply;

impl CommandContext<'_> {
    pub(crate) fn guest_refusals(&self, published: &Published) -> GuestRefusals {
        let Published { status, stopped, .. } = published;
        let is_any_host_set_aside = status.hosts.iter().any(|host| host.frozen || host.draining);
        // This runs in every turn, so the usual case of a guest on a host of its rule is left out.
        let is_doubtful = |guest: &&GuestView| match guest.status {
            RunCode::Running => guest.started_on_request,
            RunCode::Other(_) => is_any_host_set_aside || is_on_foreign_host(guest),
        };
        let doubtful: Vec<_> = status.guests.iter().chain(stopped).filter(is_doubtful).collect();

        let mut refusals = GuestRefusals::default();
        if doubtful.is_empty() {
            return refusals;
        }
        let Some(facts) = self.facts() else { return refusals };

        for view in doubtful {
            let Some(guest) = facts.guest(view.vmid) else { continue };
            let (verdict, refused) = if view.status == RunCode::Running {
                // Only the remedy depends on the user, who is not known yet.
                (self.ensure_may_stop(&facts, guest, ""), &mut refusals.stops)
            } else {
                (self.ensure_may_start(guest), &mut refusals.starts)
            };
            if let Err(CommandReply::Refused { sentence, remedy }) = verdict {
                refused.insert(view.vmid, GuestRefusal { sentence, remedy });
            }
        }
        refusals
    }
}

/// Whether the rule of a guest names hosts, but not the one that the guest is on.
fn is_on_foreign_host(guest: &GuestView) -> bool {
    guest
        .rule
        .as_ref()
        .is_some_and(|rule| !rule.prefer.is_empty() && !rule.prefer.contains(&guest.host))
}
