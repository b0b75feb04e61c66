//! `spot undo` takes back one command: it ends what that command began, and brings back what it
//! replaced.

use spot_messages::{Text, text};
use spot_model::HostName;
use spot_planner::ledger::{CommandNumber, DrainCommand, Entry, Lease, LeaseOrigin, Pause};
use spot_planner::reasons::pause::down_or_idle;

use super::instructions::{Instruction, describe_lease, describe_pause};
use super::{Accepted, CommandContext, CommandReply, Requester};

impl CommandContext<'_> {
    pub(super) fn undo(
        &self,
        host: &HostName,
        asker: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let all = self.instructions(host, asker.by);
        let own = all.iter().rfind(|instruction| instruction.is_of(asker.by));
        let of_others = self.pending_down(host, &all).or(all.last().filter(|_| asker.confirmed));
        let Some(latest) = own.or(of_others) else {
            return Err(self.nothing_to_end(host, asker.by));
        };
        let mut granted = match latest {
            Instruction::Lease(lease) => self.undo_up(host, lease, asker.by)?,
            Instruction::Pause(pause) => self.undo_pause(host, pause, asker)?,
            Instruction::Drain(drain) => self.undo_drain(host, drain, asker.by),
            Instruction::TestWake { .. } => self.cancel_test_wake(host, asker.by),
            Instruction::ManualShutdown(_) => self.end_manual_shutdown(host, asker.by),
        };
        let remaining = all.iter().filter(|instruction| !is_same_command(instruction, latest));
        granted.sentences.extend(still_standing(host, remaining, asker.by));
        granted.sentences.extend(self.standing_bookings(host));
        Ok(granted)
    }

    /// Takes back the `spot down` of a host that is still on, and never any other command.
    pub(super) fn undo_down(
        &self,
        host: &HostName,
        asker: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        match self.pending_down(host, &self.instructions(host, asker.by)) {
            Some(Instruction::Pause(pause)) => self.undo_pause(host, pause, asker),
            _ => Err(CommandReply::refused(
                format!("{host} is not being turned off, so there is nothing to undo"),
                format!("spot why {host} shows what keeps it on or off"),
            )),
        }
    }

    /// The latest `spot down` that anybody may undo, because its host is still on.
    fn pending_down<'i>(&self, host: &HostName, all: &'i [Instruction]) -> Option<&'i Instruction> {
        let record = self.ledger.host(host);
        all.iter().rfind(|instruction| {
            matches!(instruction, Instruction::Pause(down) if down.asked() && record.has_stayed_on_since(down))
        })
    }

    fn undo_up(&self, host: &HostName, latest: &Lease, by: &str) -> Result<Accepted, CommandReply> {
        // A second undo is more often a slip than a wish to power the host off after all.
        if latest.tag.is_restored {
            let lease = describe_lease(host, latest, by);
            let confirmation = if latest.by == by { "" } else { " --yes" };
            return Err(CommandReply::refused(
                format!("an earlier undo has brought back {lease}, so this one changes nothing"),
                format!("to end that lease: spot release {host}{confirmation}"),
            ));
        }
        let undone = self.leases_of_command(host, latest);
        let replaced = latest.tag.command.map(|command| self.restorable_leases(host, command));
        let mut granted = self.end_only(host, &undone, by);
        for lease in replaced.unwrap_or_default() {
            granted.add(restore_lease(host, lease, by));
        }
        Ok(granted)
    }

    /// `lease`, and the other one that its command may have taken.
    fn leases_of_command(&self, host: &HostName, lease: &Lease) -> Vec<Lease> {
        let leases = self.unexpired_leases(host).filter(|other| {
            other.tag.command.is_some() && other.tag.command == lease.tag.command && *other != lease
        });
        leases.chain([lease]).cloned().collect()
    }

    /// Takes these leases back, and no others. An entry ends all leases of a holder for one guest, so the
    /// holder's other ones are granted again.
    pub(super) fn end_only(&self, host: &HostName, leases: &[Lease], by: &str) -> Accepted {
        let mut granted = Accepted::default();
        for lease in leases {
            let mut entry = self.end_lease(host, lease, by);
            if let Entry::LeaseEnded { undone, .. } = &mut entry {
                *undone = true;
            }
            granted.entries.push(entry);
            let ended = text!(REPLIES, "others/end", leases = describe_lease(host, lease, by));
            if lease.by == by {
                granted.sentences.push(ended);
            } else {
                granted.names(ended);
            }
        }
        let is_ended_too = |other: &&Lease| {
            !leases.contains(other)
                && leases.iter().any(|lease| (&lease.by, lease.guest) == (&other.by, other.guest))
        };
        let spared = self.unexpired_leases(host).filter(is_ended_too);
        granted.entries.extend(spared.map(|lease| lease.clone().restored(host)));
        granted
    }

    /// The leases that `command` replaced, without those that have run out since.
    fn restorable_leases(&self, host: &HostName, command: CommandNumber) -> Vec<Lease> {
        let mut replaced = self.ledger.host(host).undo_log.replaced_by(command);
        replaced.drop_expired(self.now.civil);
        replaced.leases.retain(|lease| !self.is_spent(lease));
        replaced.leases
    }

    /// Whether a person has started the guest of this lease and stopped it again. Granted anew,
    /// the lease would count as a request to start it.
    fn is_spent(&self, lease: &Lease) -> bool {
        let started = lease.guest.filter(|_| lease.origin == LeaseOrigin::Start);
        started.is_some_and(|guest| {
            let runs = self.seen.guests.get(&guest).is_some_and(|seen| seen.status.may_run());
            !runs && !self.ledger.guest(guest).should_run()
        })
    }

    fn undo_pause(
        &self,
        host: &HostName,
        pause: &Pause,
        asker: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let record = self.ledger.host(host);
        let is_still_on = pause.asked() && record.has_stayed_on_since(pause);
        let why = if is_still_on {
            self.known_host(host)?;
            self.unfrozen(host)?;
            format!("{} undid the power-off", asker.by)
        } else {
            format!("{} ended it", asker.by)
        };
        let ended = describe_pause(host, pause, asker.by);
        let mut granted = Accepted::said(text!(REPLIES, "others/end", leases = ended));
        granted.entries = record.end_pauses(host, &why, |other| other == pause);
        let is_set_aside = record.drained().is_some() || record.manual_shutdown().is_some();
        if let Some(earlier) = self.pause_replaced_by(host, pause) {
            let said = format!("{} applies again", describe_pause(host, &earlier, asker.by));
            granted.add(Accepted::one(earlier.restored(host), said.into()));
        } else if !is_set_aside && self.standing_pauses(host).all(|other| other == pause) {
            granted.sentences.push(text!(REPLIES, "release/pause", host));
        }
        for mut lease in self.restorable_leases(host, pause.number()) {
            if is_still_on {
                granted.sentences.extend(self.despite_outage(
                    host,
                    lease.guest,
                    asker.confirmed,
                )?);
                lease.tag.is_restored = true;
                granted.add(restore_lease(host, lease, asker.by));
            } else {
                let lease = describe_lease(host, &lease, asker.by);
                granted.sentences.push(text!(REPLIES, "undo/lease_lost", lease, host));
            }
        }
        Ok(granted)
    }

    fn pause_replaced_by(&self, host: &HostName, pause: &Pause) -> Option<Pause> {
        let earlier = self.ledger.host(host).undo_log.replaced_by(pause.number()).pause?;
        down_or_idle(&self.facts()?, host, &earlier)?;
        Some(earlier)
    }

    fn undo_drain(&self, host: &HostName, drain: &DrainCommand, by: &str) -> Accepted {
        let is_the_only_one = self.ledger.host(host).drain_commands().len() == 1;
        let only = (!is_the_only_one).then_some(drain.number);
        let ended = Entry::DrainReleased { host: host.clone(), by: by.to_owned(), only };
        let drain = Instruction::Drain(drain.clone()).describe(host, by);
        let mut granted = Accepted::one(ended, text!(REPLIES, "others/end", leases = drain));
        if is_the_only_one {
            granted.sentences.push(text!(REPLIES, "undrain", host));
        }
        granted
    }
}

fn is_same_command(instruction: &Instruction, other: &Instruction) -> bool {
    match (instruction, other) {
        (Instruction::Lease(lease), Instruction::Lease(other)) if lease.tag.command.is_some() => {
            lease.tag.command == other.tag.command
        }
        _ => instruction == other,
    }
}

fn restore_lease(host: &HostName, lease: Lease, reader: &str) -> Accepted {
    let said = text!(REPLIES, "undo/lease", host, lease = describe_lease(host, &lease, reader));
    Accepted::one(lease.restored(host), said)
}

fn still_standing<'i>(
    host: &HostName,
    instructions: impl DoubleEndedIterator<Item = &'i Instruction>,
    reader: &str,
) -> Vec<Text> {
    let sentence = |instruction: &Instruction| {
        Text::from(format!("{} still applies", instruction.describe(host, reader)))
    };
    instructions.rev().map(sentence).collect()
}
