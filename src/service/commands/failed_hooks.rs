//! `spot up` also runs the hooks of `after_on` again that have failed, as `spot down` does for
//! those of `before_off`. A door or a packet does not, because the cause is still there then.

use spot_messages::{list, text};
use spot_model::{HostName, Tier};
use spot_planner::ledger::Entry;
use spot_policy::Host;

use super::{Accepted, CommandContext, CommandReply, LeaseRequest};

impl CommandContext<'_> {
    pub(super) fn up_with_hooks(
        &self,
        name: &HostName,
        host: &Host,
        lease_request: &LeaseRequest<'_>,
    ) -> Result<Accepted, CommandReply> {
        let again = self.ledger.host(name).hooks.to_try_again();
        let Some(hooks) = again.filter(|_| lease_request.from.is_none()) else {
            return self.up(name, host, lease_request);
        };
        self.unfrozen(name)?;
        let mut granted = match host.tier {
            // It is on anyway, and takes no lease.
            Tier::Low => Accepted::default(),
            Tier::Medium | Tier::High => self.up(name, host, lease_request)?,
        };
        let said = text!(REPLIES, "up/hooks", host = name, hooks = list(&hooks));
        let due = Entry::HooksDue { host: name.clone(), hooks, given_up: false };
        granted.add(Accepted::one(due, said));
        Ok(granted)
    }
}
