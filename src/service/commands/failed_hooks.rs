//! `spot up` also runs the hooks of `after_on` again that have failed, as `spot down` does for
//! those of `before_off`. A door or a packet does not, because the cause is still there then.

use spot_messages::list;
use spot_model::{HostName, Tier};
use spot_planner::ledger::Entry;
use spot_policy::HostSettings;

use super::{Accepted, CommandContext, CommandReply, LeaseRequest};

impl CommandContext<'_> {
    pub(super) fn up_with_hooks(
        &self,
        name: &HostName,
        host: &HostSettings,
        lease_request: &LeaseRequest<'_>,
    ) -> Result<Accepted, CommandReply> {
        let is_booking = lease_request.from.is_some();
        let hooks = match self.ledger.host(name).hooks.to_try_again() {
            Some(hooks) if !is_booking => hooks,
            Some(_) | None => return self.up(name, host, lease_request),
        };

        self.ensure_not_frozen(name)?;
        let mut accepted = match host.tier {
            // A host of tier low is always on, and takes no lease.
            Tier::Low => Accepted::default(),
            Tier::Medium | Tier::High => self.up(name, host, lease_request)?,
        };

        let sentence =
            format!("these hooks of {name} run now, because one has failed: {}", list(&hooks));
        let due = Entry::HooksDue { host: name.clone(), hooks, given_up: false };
        accepted.add(Accepted::recording(due, sentence.into()));
        Ok(accepted)
    }
}
