//! `spot down --guest`: shuts down a guest that `spot` has started on request.

use spot_messages::{list, text};
use spot_model::{Here, Vmid};
use spot_planner::facts::usage::activity::use_state;
use spot_planner::facts::{Facts, Guest};
use spot_planner::ledger::{Entry, Lease, LeaseOrigin, RunOrigin};
use spot_policy::Qnetd;

use super::instructions::describe_lease;
use super::progress::stop_id;
use super::{Accepted, CommandContext, CommandReply, Requester};

impl CommandContext<'_> {
    pub(super) fn stop_guest(
        &self,
        vmid: Vmid,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let facts = self.facts().ok_or_else(|| refused!("no_policy"))?;
        let guest = facts.guest(vmid).ok_or_else(|| refused!("no_guest", guest = vmid))?;
        let host = &guest.host;
        let by = requester.by;
        let runs = (guest.record.runs().is_some() || guest.status.can_shut_down())
            && !self.seen.is_absent(host);
        if !runs && self.ledger.has_request_for(vmid) {
            let sentence = format!("guest {vmid} is just being started");
            return Err(CommandReply::refused(sentence, "try again when it runs"));
        }

        let mut accepted = if runs {
            self.ensure_may_stop(&facts, guest, by)?;
            shut_down(&facts, guest, by).with_follow_id(stop_id(vmid))
        } else {
            Accepted::saying(format!("guest {vmid} is not running").into())
        };
        if runs && use_state(&facts, guest).is_in_use() {
            accepted.mention_others(format!("guest {vmid} is in use").into());
        }

        let is_request =
            |lease: &Lease| lease.guest == Some(vmid) && lease.origin != LeaseOrigin::Start;
        for (host, lease) in self.ledger.leases().filter(|(_, lease)| is_request(lease)) {
            accepted.entries.push(self.end_lease(host, lease, by));
            let sentence = text!(REPLIES, "others/end", leases = describe_lease(host, lease, by));
            if lease.by == by {
                accepted.sentences.push(sentence);
            } else {
                accepted.mention_others(sentence);
            }
        }
        accepted.sentences.dedup();
        accepted.sentences.extend(self.pauses_in_force_again(&accepted.entries));

        if !accepted.others.is_empty() && !requester.confirmed {
            return Err(CommandReply::Confirm { sentence: accepted.others.join(", and ") });
        }
        Ok(accepted)
    }

    /// Refuses to stop a guest that something depends on, or that `spot` did not start on request.
    /// A confirmation does not override this, and the plan and the gate check the guest again.
    pub(super) fn ensure_may_stop(
        &self,
        facts: &Facts<'_>,
        guest: Guest<'_>,
        by: &str,
    ) -> Result<(), CommandReply> {
        const IN_PVE: &str = "if you are sure, shut it down in PVE";
        self.ensure_not_frozen(&guest.host)?;

        let vmid = guest.vmid;
        let users = list(
            facts
                .graph
                .users_of(vmid)
                .filter(|user| self.ledger.guest(*user).runs().is_some())
                .map(|user| format!("guest {user}")),
        );

        let (why, remedy) = if *self.here == Here::Guest(vmid) {
            ("spot itself runs in it".into(), IN_PVE)
        } else if facts.policy.quorum().qnetd == Some(Qnetd::Guest(vmid)) {
            ("the server of the QDevice runs in it".into(), IN_PVE)
        } else if guest.ha.is_some() {
            ("the HA manager controls it".into(), IN_PVE)
        } else if let Some(storage) = facts.storage_servers.in_guest(vmid).next() {
            (format!("it serves the storage {storage}"), IN_PVE)
        } else if !users.is_empty() {
            (format!("it is needed by {users}"), "first stop the guests that need it")
        } else if !guest.record.started_on_request || guest.record.runs().is_none() {
            let why = "spot did not start it on request, but it came up with its host, by a policy \
                       or in PVE";
            (why.into(), "shut it down in PVE")
        } else if facts.is_always_on(&guest.host)
            && self.seen.guest_facts(vmid).is_some_and(|config| config.onboot)
        {
            ("it starts at boot on a host that is always on".into(), IN_PVE)
        } else if let Some(lock) = guest.busy_lock() {
            (format!("it is locked ({lock})"), "try again when that task has ended")
        } else if !guest.status.can_shut_down() {
            (format!("its state is {}", guest.status), "check it in PVE")
        } else if !self.seen.clock_is_trusted() {
            ("spot stops nothing while its clock may be wrong".into(), "shut it down in PVE")
        } else {
            return Ok(());
        };

        let sentence = format!("guest {vmid} is not shut down, because {why}");
        let own_request =
            self.ledger.leases().find(|(_, lease)| lease.guest == Some(vmid) && lease.by == by);
        let remedy = match own_request {
            Some((host, _)) => text!(REPLIES, "guest/not_stopped", remedy, host),
            None => remedy.into(),
        };
        Err(CommandReply::Refused { sentence, remedy })
    }
}

/// Shuts the guest down, and says when it runs again. It keeps the hours that it had before.
fn shut_down(facts: &Facts<'_>, guest: Guest<'_>, by: &str) -> Accepted {
    let vmid = guest.vmid;
    let host = &guest.host;
    let returns = guest.record.run_origin == Some(RunOrigin::DueBack)
        && !guest.has_schedule()
        && !facts.is_always_on(host);
    let starts_at_boot = facts.seen.guest_facts(vmid).map(|config| config.onboot);
    let afterwards = if starts_at_boot == Some(true) && !guest.has_schedule() {
        format!("PVE starts it again when {host} next boots, because it has \"Start at boot\"")
    } else if returns {
        format!("runs again in the next window of {host}, or when you next ask for {host}")
    } else if guest.has_schedule() {
        "runs again in its next window".to_owned()
    } else if starts_at_boot.is_none() {
        "then stays off, unless it has \"Start at boot\"".to_owned()
    } else {
        "then stays off".to_owned()
    };

    let entry =
        Entry::GuestStopRequested { guest: vmid, host: host.clone(), by: by.to_owned(), returns };
    Accepted::recording(
        entry,
        format!("guest {vmid} will be shut down on {host}, and {afterwards}").into(),
    )
}
