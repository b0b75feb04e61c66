//! Gives the leases of a person's command their number, and notes which earlier leases they replace.

use spot_messages::text;
use spot_model::HostName;
use spot_planner::ledger::{CommandNumber, Entry, Lease, Replaced, Wants};

use super::instructions::{Term, describe_lease};
use super::{Accepted, CommandContext};

impl CommandContext<'_> {
    /// Numbers the leases of a person's command. The leases of doors, wake-up packets and renewed
    /// jobs do not pass through here.
    pub(super) fn with_command_number(&self, mut accepted: Accepted) -> Accepted {
        let mut hosts = Vec::new();
        for entry in &mut accepted.entries {
            match entry {
                Entry::LeaseBooked { lease, .. } => lease.tag.command = Some(self.new_number()),
                Entry::LeaseOrPause { host, .. } if !hosts.contains(host) => {
                    hosts.push(host.clone())
                }
                _ => {}
            }
        }

        for host in &hosts {
            self.number_leases_of(host, &mut accepted);
        }
        accepted
    }

    /// One command can take two leases of a host: for the host itself, and for a guest.
    fn number_leases_of(&self, host: &HostName, accepted: &mut Accepted) {
        let entries = accepted.entries.iter().filter(|entry| is_lease_of(host, entry));
        let new: Vec<_> = entries.clone().filter_map(|entry| entry.lease(self.now.civil)).collect();
        let after = self.ledger_after(entries).expect("a lease concerns no operation");
        let (number, mut replaced) = match self.repeated_command(host, &new) {
            Some(number) => (number, self.ledger.host(host).undo_log.replaced_by(number)),
            None => (self.new_number(), Replaced::default()),
        };

        replaced.drop_expired(self.now.civil);
        for lease in self.active_leases(host) {
            let is_replaced = self.ledger.host(host).leases.contains(&lease)
                && !after.host(host).leases.contains(&lease);
            if is_replaced && lease.number() != number {
                let earlier = describe_lease(host, &lease, &lease.by);
                accepted.sentences.push(text!(REPLIES, "replaces", earlier));
                replaced.leases.push(lease);
            }
        }

        for entry in accepted.entries.iter_mut().filter(|entry| is_lease_of(host, entry)) {
            if let Entry::LeaseOrPause { tag, replaces, .. } = entry {
                tag.command = Some(number);
                **replaces = replaced.clone();
            }
        }
    }

    /// The user's latest command for `host`, if the `new` leases ask for the same again.
    fn repeated_command(&self, host: &HostName, new: &[Lease]) -> Option<CommandNumber> {
        let user = &new.first()?.by;
        let latest = self.latest_command(host, user)?;
        let earlier: Vec<_> =
            self.unexpired_leases(host).filter(|lease| lease.tag.command == Some(latest)).collect();

        let is_repeated = |old: &&Lease| new.iter().any(|lease| repeats(lease, old));
        let is_repetition = |lease: &Lease| earlier.iter().any(|old| repeats(lease, old));
        (earlier.iter().all(is_repeated) && new.iter().all(is_repetition)).then_some(latest)
    }
}

fn is_lease_of(host: &HostName, entry: &Entry) -> bool {
    matches!(entry, Entry::LeaseOrPause { host: leased, wants: Wants::On, .. } if leased == host)
}

fn repeats(new: &Lease, old: &Lease) -> bool {
    let term = |lease: &Lease| Term { since: lease.since, until: lease.until };
    (new.origin, new.guest, new.alone) == (old.origin, old.guest, old.alone)
        && term(new).is_same_as(&term(old))
        && old.tag.booked_from.is_none()
        && !old.tag.is_restored
}
