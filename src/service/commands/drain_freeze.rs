//! The commands `drain` and `freeze`, and those that end them.

use std::collections::BTreeSet;

use spot_messages::{Text, text};
use spot_model::quorum::votes;
use spot_model::{Here, HostName, ObservedHost};
use spot_planner::ledger::{Entry, Pause, Presence};
use spot_planner::status::CommandWant;

use super::instructions::Instruction;
use super::progress::host_id;
use super::{Accepted, CommandContext, CommandReply, Requester};

impl CommandContext<'_> {
    pub(super) fn drain(
        &self,
        name: &HostName,
        asker: Requester<'_>,
        leave_others: bool,
    ) -> Result<Accepted, CommandReply> {
        self.known_host(name)?;
        self.unfrozen(name)?;
        let record = self.ledger.host(name);
        let id = host_id(CommandWant::Drain, name);
        let command = Some(self.new_number());
        let asked = Entry::DrainRequested { host: name.clone(), by: asker.by.to_owned(), command };
        if record.drained().is_some() {
            let mut granted = Accepted::said(format!("{name} is already drained").into());
            // Unless it is a repetition, the next undo must find this command and no earlier one.
            let latest = self.latest_command(name, asker.by);
            if !record.drain_commands().iter().any(|drain| Some(drain.number) == latest) {
                granted.entries.push(asked);
            }
            return Ok(granted.followed(id));
        }
        // Guests that were started manually are not named: their user is probably the one who
        // drains.
        let (others, described) = self.others(name, asker.by, false);
        let described = text!(REPLIES, "others/drain", leases = described);
        if !others.is_empty() && !asker.confirmed && !leave_others {
            return Err(CommandReply::Confirm { sentence: described.into() });
        }
        let leaves = self.ledger.power_off_progress(name).is_requested();
        let off = leaves || record.presence() != Presence::On;
        let said = if off {
            text!(REPLIES, "drain/off", host = name)
        } else {
            text!(REPLIES, "drain", host = name)
        };
        let mut granted = Accepted::one(asked, said);
        if !others.is_empty() {
            granted.names(described);
        }
        granted.sentences.extend(self.needed_by_quorum(name));
        if let Here::Guest(own) = self.here
            && let Some(guest) = self.seen.guests.get(own).filter(|guest| guest.host == *name)
        {
            granted.sentences.push(text!(REPLIES, "drain/own", kind = guest.kind, guest = own));
        }
        Ok(granted.followed(id))
    }

    /// A warning if the cluster would lose quorum without the host: after a drain its owner
    /// switches it off, without a check by the gate.
    fn needed_by_quorum(&self, name: &HostName) -> Option<Text> {
        let seen = self.seen;
        if seen.quorate != Some(true) || !seen.members().contains(name) {
            return None;
        }
        let goes = |host: &HostName| host == name || self.ledger.host(host).drained().is_some();
        let stay: BTreeSet<HostName> =
            seen.members().into_iter().filter(|host| !goes(host)).collect();
        let count = self.ledger.vote_count(&stay, true).filter(|it| it.present < it.needed)?;
        let off = |(host, look): &(&HostName, &ObservedHost)| {
            let known = self.policy.is_some_and(|policy| policy.host(host).is_some());
            look.listed && look.member == Some(false) && known
        };
        let suffices = |(host, _): &(&HostName, &ObservedHost)| {
            let with = stay.iter().chain([*host]).cloned().collect();
            self.ledger.vote_count(&with, true).is_some_and(|it| it.present >= it.needed)
        };
        let wake = match seen.hosts.iter().filter(off).find(suffices) {
            Some((host, _)) => text!(CAUSES, "remedy/up_first", host),
            None => text!(CAUSES, "remedy/leave_on"),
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

    /// Possible for a host that no policy names any more. `may_end` says whose pause may end too.
    pub(super) fn undrain(
        &self,
        name: &HostName,
        by: &str,
        may_end: impl Fn(&Pause) -> bool,
    ) -> Result<Accepted, CommandReply> {
        let record = self.ledger.host(name);
        if record.drained().is_some() {
            let ended = Entry::DrainReleased { host: name.clone(), by: by.to_owned(), only: None };
            let mut granted = Accepted::one(ended, text!(REPLIES, "undrain", host = name));
            for drain in record.drain_commands().into_iter().filter(|drain| drain.by != by) {
                let drain = Instruction::Drain(drain).describe(name, by);
                granted.sentences.push(text!(REPLIES, "others/end", leases = drain));
            }
            granted.sentences.dedup();
            // The host is back in service, so a `spot down` for the same work ends too.
            let ends = |pause: &Pause| pause.asked() && may_end(pause);
            granted.add(self.end_pauses(name, by, ends));
            if !record.pauses.is_empty() && record.pauses.iter().all(ends) {
                granted.sentences.push(text!(REPLIES, "release/pause", host = name));
            }
            return Ok(granted);
        }
        self.known_host(name)?;
        Ok(Accepted::said(Text::from(format!("{name} is not drained"))))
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
        let mut granted = Accepted::default();
        for drain in drains {
            let described = Instruction::Drain(drain.clone()).describe(host, by);
            if drain.by == by {
                let only = Some(drain.number);
                let ended = Entry::DrainReleased { host: host.clone(), by: by.to_owned(), only };
                granted.add(Accepted::one(ended, text!(REPLIES, "others/end", leases = described)));
            } else {
                granted.sentences.push(format!("{described} still applies").into());
            }
        }
        Ok(granted)
    }

    pub(super) fn freeze(&self, name: &HostName, by: &str) -> Result<Accepted, CommandReply> {
        self.known_host(name)?;
        let record = self.ledger.host(name);
        if let Some(mark) = record.frozen() {
            let already = Text::from(format!("{name} is already frozen, by {by}", by = mark.by));
            return Ok(Accepted::said(already));
        }
        let frozen = Entry::Frozen { host: name.clone(), by: by.to_owned(), keeps_drain: true };
        let mut granted = Accepted::one(frozen, text!(REPLIES, "freeze", host = name));
        granted.sentences.extend(record.drained().map(|_| Text::from("it also stays drained")));
        Ok(granted)
    }

    /// Also possible for a host that is no longer in any policy; otherwise it would stay frozen
    /// forever.
    pub(super) fn unfreeze(&self, name: &HostName, by: &str) -> Result<Accepted, CommandReply> {
        if self.ledger.host(name).frozen().is_some() {
            let unfrozen = Entry::Unfrozen { host: name.clone(), by: by.to_owned() };
            return Ok(Accepted::one(unfrozen, Text::from(format!("{name} is no longer frozen"))));
        }
        self.known_host(name)?;
        Ok(Accepted::said(Text::from(format!("{name} is not frozen"))))
    }
}
