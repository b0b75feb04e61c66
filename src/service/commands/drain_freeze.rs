//! The commands `drain` and `freeze`, and those that end them.

use std::collections::BTreeSet;

use spot_messages::{Text, text};
use spot_model::quorum::votes;
use spot_model::{Here, HostName};
use spot_planner::ledger::{CountQDevice, DrainCommand, Entry, LeaseOrigin, Pause, Presence};
use spot_planner::status::CommandWant;

use super::instructions::{describe_drain, describe_leases, still_applies};
use super::progress::host_id;
use super::{Accepted, CommandContext, CommandReply, Requester};

/// The warning about the quorum assumes that the QDevice votes, whatever was last seen of it.
const QDEVICE_VOTES: CountQDevice = CountQDevice::Always;

impl CommandContext<'_> {
    pub(super) fn drain(
        &self,
        name: &HostName,
        requester: Requester<'_>,
        leave_others: bool,
    ) -> Result<Accepted, CommandReply> {
        self.known_host(name)?;
        self.ensure_not_frozen(name)?;

        let record = self.ledger.host(name);
        let id = host_id(CommandWant::Drain, name);
        let command = Some(self.new_number());
        let entry =
            Entry::DrainRequested { host: name.clone(), by: requester.by.to_owned(), command };
        if record.drained().is_some() {
            let has_guests = self.seen.guests_on(name).any(|(_, guest)| guest.status.may_run());
            let state =
                if has_guests && self.seen.is_member(name) { "being drained" } else { "drained" };
            let mut accepted = Accepted::saying(format!("{name} is already {state}").into());
            // The drain is journaled again so that the user's next undo takes back this command and
            // not an earlier one. That is not needed if their latest command was a drain already.
            let latest = self.latest_command(name, requester.by);
            if !record.drain_commands().iter().any(|drain| Some(drain.number) == latest) {
                accepted.entries.push(entry);
            }
            return Ok(accepted.with_follow_id(id));
        }

        // Guests that were started manually are not named: their user is probably the one who
        // drains.
        let mut others = self.leases_of_others(name, requester.by);
        others.retain(|lease| lease.origin != LeaseOrigin::Start);
        let described =
            format!("this also affects {}", describe_leases(name, &others, requester.by));
        if !others.is_empty() && !requester.confirmed && !leave_others {
            return Err(CommandReply::Confirm { sentence: described });
        }

        let is_powering_off = self.ledger.is_powering_off(name);
        let is_off = is_powering_off || record.presence() != Presence::On;
        let sentence = if is_off {
            text!(REPLIES, "drain/off", host = name)
        } else {
            text!(REPLIES, "drain", host = name)
        };
        let mut accepted = Accepted::recording(entry, sentence);

        if !others.is_empty() {
            accepted.mention_others(described.into());
        }
        accepted.sentences.extend(self.needed_by_quorum(name));
        if let Here::Guest(own_guest) = self.here
            && let Some(guest) = self.seen.guests.get(own_guest).filter(|guest| guest.host == *name)
        {
            accepted.sentences.push(text!(
                REPLIES,
                "drain/own",
                kind = guest.kind,
                guest = own_guest
            ));
        }
        Ok(accepted.with_follow_id(id))
    }

    /// A warning if the cluster would lose quorum without the host: after a drain its owner
    /// switches it off, without a check by the gate.
    fn needed_by_quorum(&self, name: &HostName) -> Option<Text> {
        let seen = self.seen;
        if seen.quorate != Some(true) || !seen.members().contains(name) {
            return None;
        }

        let mut staying = seen.members();
        staying.retain(|host| host != name && self.ledger.host(host).drained().is_none());
        let count = self.ledger.vote_count(&staying, QDEVICE_VOTES)?;
        if count.present >= count.needed {
            return None;
        }

        let wake = match self.host_to_restore_quorum(&staying) {
            Some(host) => Text::from(format!("leave it on until {host} is on")),
            None => Text::from("leave it on"),
        };
        Some(text!(
            REPLIES,
            "drain/quorum",
            host = name,
            votes = votes(count.present),
            needed = count.needed,
            wake
        ))
    }

    /// A host of the policy that is off, and with which the `staying` hosts would have the quorum.
    fn host_to_restore_quorum(&self, staying: &BTreeSet<HostName>) -> Option<&HostName> {
        let policy = self.policy?;
        for (host, observed) in self.seen.hosts.iter() {
            let is_off = observed.listed && observed.member == Some(false);
            if !is_off || policy.host(host).is_none() {
                continue;
            }

            let mut members = staying.clone();
            members.insert(host.clone());
            let count = self.ledger.vote_count(&members, QDEVICE_VOTES);
            if count.is_some_and(|count| count.present >= count.needed) {
                return Some(host);
            }
        }
        None
    }

    /// Ends all drains of a host, even of one that no policy names any more. `may_end` says whose
    /// pause may end too.
    pub(super) fn undrain(
        &self,
        name: &HostName,
        by: &str,
        may_end: impl Fn(&Pause) -> bool,
    ) -> Result<Accepted, CommandReply> {
        let record = self.ledger.host(name);
        if record.drained().is_none() {
            self.known_host(name)?;
            return Ok(Accepted::saying(format!("{name} is not drained").into()));
        }

        let entry = Entry::DrainReleased { host: name.clone(), by: by.to_owned(), only: None };
        let mut accepted = Accepted::recording(entry, text!(REPLIES, "undrain", host = name));
        for drain in record.drain_commands().iter() {
            let leases = describe_drain(name, drain, by);
            accepted.sentences.push(text!(REPLIES, "others/end", leases));
        }
        accepted.sentences.dedup();

        // The host is back in service, so a `spot down` for the same work ends too.
        let ends = |pause: &Pause| pause.is_command() && may_end(pause);
        accepted.add(self.end_pauses(name, by, ends));
        if !record.pauses.is_empty() && record.pauses.iter().all(ends) {
            accepted.sentences.push(text!(REPLIES, "release/pause", host = name));
        }
        Ok(accepted)
    }

    /// Ends the drain of `by`. If somebody else has drained the host too, it stays drained.
    pub(super) fn end_own_drain(
        &self,
        host: &HostName,
        by: &str,
        may_end: impl Fn(&Pause) -> bool,
    ) -> Result<Accepted, CommandReply> {
        let drains = self.ledger.host(host).drain_commands();
        if drains.iter().all(|drain| drain.by == by) {
            return self.undrain(host, by, may_end);
        }

        let mut accepted = Accepted::default();
        for drain in &drains {
            if drain.by == by {
                accepted.add(self.end_drain_command(host, drain, by));
            } else {
                accepted.sentences.push(still_applies(&describe_drain(host, drain, by)));
            }
        }
        Ok(accepted)
    }

    /// Ends one `spot drain`. The host stays drained if there are others.
    pub(super) fn end_drain_command(
        &self,
        host: &HostName,
        drain: &DrainCommand,
        by: &str,
    ) -> Accepted {
        let is_the_only_one = self.ledger.host(host).drain_commands().len() == 1;
        let only = if is_the_only_one { None } else { Some(drain.number) };
        let entry = Entry::DrainReleased { host: host.clone(), by: by.to_owned(), only };
        let leases = describe_drain(host, drain, by);
        let mut accepted = Accepted::recording(entry, text!(REPLIES, "others/end", leases));
        if is_the_only_one {
            accepted.sentences.push(text!(REPLIES, "undrain", host));
        }
        accepted
    }

    pub(super) fn freeze(&self, name: &HostName, by: &str) -> Result<Accepted, CommandReply> {
        self.known_host(name)?;
        let record = self.ledger.host(name);
        if let Some(freeze) = record.frozen() {
            let sentence = format!("{name} is already frozen, by {}", freeze.by);
            return Ok(Accepted::saying(sentence.into()));
        }

        let entry = Entry::Frozen { host: name.clone(), by: by.to_owned() };
        let mut accepted = Accepted::recording(entry, text!(REPLIES, "freeze", host = name));
        if record.drained().is_some() {
            accepted.sentences.push("it also stays drained".into());
        }
        Ok(accepted)
    }

    /// Ends a freeze, even of a host that is no longer in any policy, which would otherwise stay
    /// frozen forever.
    pub(super) fn unfreeze(&self, name: &HostName, by: &str) -> Result<Accepted, CommandReply> {
        if self.ledger.host(name).is_frozen() {
            let entry = Entry::Unfrozen { host: name.clone(), by: by.to_owned() };
            return Ok(Accepted::recording(
                entry,
                Text::from(format!("this ends the freeze of {name}")),
            ));
        }
        self.known_host(name)?;
        Ok(Accepted::saying(Text::from(format!("{name} is not frozen"))))
    }
}
