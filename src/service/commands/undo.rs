//! `spot undo` takes back one command: it ends what that command began, and brings back what it
//! replaced.

use spot_messages::{ReasonCode, remedy_for_reason, text};
use spot_model::HostName;
use spot_planner::facts::GuestPhase;
use spot_planner::facts::priority::pause::down_or_idle;
use spot_planner::ledger::{CommandNumber, Entry, Lease, LeaseOrigin, Pause};

use super::instructions::{Instruction, describe_lease, describe_pause, still_applies};
use super::{Accepted, CommandContext, CommandReply, Requester};

impl CommandContext<'_> {
    pub(super) fn undo(
        &self,
        host: &HostName,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let instructions = self.instructions(host, requester.by);
        let own_latest = self.latest_command(host, requester.by);
        let moved = self
            .moved_leases(host, requester.by)
            .into_iter()
            .filter(|(_, lease)| own_latest.is_none_or(|latest| lease.number() >= latest))
            .max_by_key(|(_, lease)| lease.number());
        // One command can lease both a host and a guest that has left it since.
        let latest = self
            .instruction_to_undo(host, &instructions, requester)
            .filter(|latest| moved.is_none_or(|(_, lease)| lease.number() == latest.number()));

        let mut accepted = match latest {
            Some(Instruction::Lease(lease)) => self.undo_up(host, lease, requester.by)?,
            Some(Instruction::Pause(pause)) => self.undo_pause(host, pause, requester)?,
            Some(Instruction::Drain(drain)) => self.end_drain_command(host, drain, requester.by),
            Some(Instruction::TestWake { .. }) => self.cancel_test_wake(host, requester.by),
            Some(Instruction::ManualShutdown(_)) => self.end_manual_shutdown(host, requester.by),
            None if moved.is_some() => Accepted::default(),
            None => return Err(self.nothing_to_end(host, requester.by)),
        };
        if let Some((holder, lease)) = moved {
            accepted.add(self.undo_up(holder, lease, requester.by)?);
        }

        for instruction in instructions.iter().rev() {
            if latest.is_none_or(|latest| !is_same_command(instruction, latest)) {
                accepted.sentences.push(still_applies(&instruction.describe(host, requester.by)));
            }
        }
        accepted.sentences.extend(self.standing_bookings(host));
        Ok(accepted)
    }

    /// The user's latest instruction, or else a `spot down` that anybody may undo, or else, after a
    /// confirmation, the latest instruction of anybody.
    fn instruction_to_undo<'i>(
        &self,
        host: &HostName,
        instructions: &'i [Instruction],
        requester: Requester<'_>,
    ) -> Option<&'i Instruction> {
        let of_user = instructions.iter().rfind(|instruction| instruction.is_of(requester.by));
        let of_anybody = if requester.confirmed { instructions.last() } else { None };
        of_user.or_else(|| self.pending_down(host, instructions)).or(of_anybody)
    }

    /// Takes back the `spot down` of a host that is still on, and never any other command.
    pub(super) fn undo_down(
        &self,
        host: &HostName,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        match self.pending_down(host, &self.instructions(host, requester.by)) {
            Some(Instruction::Pause(pause)) => self.undo_pause(host, pause, requester),
            _ if !self.seen.is_member(host)
                && self.standing_pauses(host).any(Pause::is_command) =>
            {
                Err(CommandReply::refused(
                    format!("{host} is already off"),
                    remedy_for_reason(&ReasonCode::LeaseRest, host),
                ))
            }
            _ => Err(CommandReply::refused(
                format!("{host} is not being turned off, so there is nothing to undo"),
                format!("spot why {host} shows what keeps it on or off"),
            )),
        }
    }

    /// The latest `spot down` that anybody may undo, because its host is still on.
    fn pending_down<'i>(
        &self,
        host: &HostName,
        instructions: &'i [Instruction],
    ) -> Option<&'i Instruction> {
        instructions.iter().rfind(|instruction| {
            let Instruction::Pause(pause) = instruction else { return false };
            pause.is_command() && self.ledger.host(host).has_stayed_on_since(pause)
        })
    }

    fn undo_up(&self, host: &HostName, latest: &Lease, by: &str) -> Result<Accepted, CommandReply> {
        // A second undo is more often a slip than a wish to power the host off after all.
        if latest.tag.is_restored {
            let lease = describe_lease(host, latest, by);
            let confirmation = if latest.by == by { "" } else { " --yes" };
            return Err(CommandReply::refused(
                format!("an earlier undo has brought back {lease}, so this one changes nothing"),
                format!("to end that: spot release {host}{confirmation}"),
            ));
        }

        let undone = self.leases_of_command(host, latest);
        let mut accepted = self.end_only(host, &undone, by);
        if let Some(command) = latest.tag.command {
            for lease in self.restorable_leases(host, command) {
                accepted.add(restore_lease(host, lease, by));
            }
        }
        Ok(accepted)
    }

    /// All leases that the command behind `lease` has granted: one command can lease both a host
    /// and a guest on it.
    fn leases_of_command(&self, host: &HostName, lease: &Lease) -> Vec<Lease> {
        self.unexpired_leases(host)
            .filter(|other| {
                other.tag.command.is_some()
                    && other.tag.command == lease.tag.command
                    && *other != lease
            })
            .chain([lease])
            .cloned()
            .collect()
    }

    /// Takes these leases back, and no others. An entry ends all leases of a holder for one guest,
    /// so the holder's other ones are granted again.
    pub(super) fn end_only(&self, host: &HostName, leases: &[Lease], by: &str) -> Accepted {
        let mut accepted = Accepted::default();
        for lease in leases {
            let mut entry = self.end_lease(host, lease, by);
            if let Entry::LeaseEnded { undone, .. } = &mut entry {
                *undone = true;
            }
            accepted.entries.push(entry);
            let ended = text!(REPLIES, "others/end", leases = describe_lease(host, lease, by));
            if lease.by == by {
                accepted.sentences.push(ended);
            } else {
                accepted.mention_others(ended);
            }
        }

        let is_ended_too = |other: &&Lease| {
            !leases.contains(other)
                && leases.iter().any(|lease| (&lease.by, lease.guest) == (&other.by, other.guest))
        };
        let spared = self.unexpired_leases(host).filter(is_ended_too);
        accepted.entries.extend(spared.map(|lease| lease.clone().restored(host)));
        accepted
    }

    /// The leases that `command` replaced, without those that have run out since.
    fn restorable_leases(&self, host: &HostName, command: CommandNumber) -> Vec<Lease> {
        let mut replaced = self.ledger.host(host).undo_log.replaced_by(command);
        replaced.drop_expired(self.now.civil);
        replaced.leases.retain(|lease| !self.was_stopped_again(lease));
        replaced.leases
    }

    /// Whether a person has started the guest of this lease and stopped it again. Granted anew,
    /// the lease would count as a request to start it.
    fn was_stopped_again(&self, lease: &Lease) -> bool {
        let Some(guest) = lease.guest else { return false };
        let runs = GuestPhase::find(guest, self.seen, self.ledger)
            .is_some_and(|phase| !phase.is_stopped());
        lease.origin == LeaseOrigin::Start && !runs && !self.ledger.guest(guest).should_run()
    }

    fn undo_pause(
        &self,
        host: &HostName,
        pause: &Pause,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let record = self.ledger.host(host);
        let is_still_on = pause.is_command() && record.has_stayed_on_since(pause);
        let why = if is_still_on {
            self.known_host(host)?;
            self.ensure_not_frozen(host)?;
            format!("{} undid the power-off", requester.by)
        } else {
            format!("{} ended it", requester.by)
        };

        let ended = describe_pause(host, pause, requester.by);
        let mut accepted = Accepted::saying(text!(REPLIES, "others/end", leases = ended));
        accepted.entries = record.end_pauses(host, &why, |other| other == pause);

        let is_set_aside = record.drained().is_some() || record.manual_shutdown().is_some();
        if let Some(earlier) = self.pause_replaced_by(host, pause) {
            let sentence =
                format!("{} applies again", describe_pause(host, &earlier, requester.by));
            accepted.add(Accepted::recording(earlier.restored(host), sentence.into()));
        } else if !is_set_aside && self.standing_pauses(host).all(|other| other == pause) {
            accepted.sentences.push(text!(REPLIES, "release/pause", host));
        }

        // A later `spot down` of another user would have ended the same leases.
        let later_down = self
            .standing_pauses(host)
            .find(|other| other.is_command() && other.since > pause.since);
        for mut lease in self.restorable_leases(host, pause.number()) {
            if let Some(later_down) = later_down {
                let lease = describe_lease(host, &lease, requester.by);
                let pause = describe_pause(host, later_down, requester.by);
                accepted.sentences.push(text!(REPLIES, "undo/lease_overruled", lease, pause));
            } else if is_still_on {
                let warning = self.outage_warning(host, lease.guest, requester.confirmed)?;
                accepted.sentences.extend(warning);
                lease.tag.is_restored = true;
                accepted.add(restore_lease(host, lease, requester.by));
            } else {
                let lease = describe_lease(host, &lease, requester.by);
                accepted.sentences.push(text!(REPLIES, "undo/lease_lost", lease, host));
            }
        }
        Ok(accepted)
    }

    fn pause_replaced_by(&self, host: &HostName, pause: &Pause) -> Option<Pause> {
        let earlier = self.ledger.host(host).undo_log.replaced_by(pause.number()).pause?;
        down_or_idle(&self.facts()?, host, &earlier)?;
        Some(earlier)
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
    let sentence = text!(REPLIES, "undo/lease", host, lease = describe_lease(host, &lease, reader));
    Accepted::recording(lease.restored(host), sentence)
}
