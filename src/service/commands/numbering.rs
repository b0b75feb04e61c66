//! Gives the leases of a person's command their number, and notes which earlier leases they replace.

use spot_messages::text;
use spot_model::HostName;
use spot_planner::detect;
use spot_planner::ledger::{CommandNumber, Entry, Lease, Replaced, Wants};

use super::instructions::{describe_lease, has_same_term};
use super::{Accepted, CommandContext};

impl CommandContext<'_> {
    /// Doors, knocks and the renewals of jobs are no commands, and do not pass through here.
    pub(super) fn with_command_number(&self, mut granted: Accepted) -> Accepted {
        let mut hosts = Vec::new();
        for entry in &mut granted.entries {
            match entry {
                Entry::LeaseBooked { lease, .. } => lease.tag.command = Some(self.new_number()),
                Entry::LeaseOrPause { host, .. } if !hosts.contains(host) => {
                    hosts.push(host.clone())
                }
                _ => {}
            }
        }
        for host in &hosts {
            self.number_leases_of(host, &mut granted);
        }
        granted
    }

    /// One command can take two leases of a host: for the host itself, and for a guest.
    fn number_leases_of(&self, host: &HostName, granted: &mut Accepted) {
        let entries = granted.entries.iter().filter(|entry| is_lease_of(host, entry));
        let new = Vec::from_iter(entries.clone().filter_map(|entry| entry.lease(self.now.civil)));
        let mut after = self.ledger.clone();
        for entry in entries {
            detect::apply(&mut after, self.now.civil, entry)
                .expect("a lease concerns no operation");
        }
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
                granted.sentences.push(text!(REPLIES, "replaces", earlier));
                replaced.leases.push(lease);
            }
        }
        for entry in granted.entries.iter_mut().filter(|entry| is_lease_of(host, entry)) {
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
        let earlier = self.unexpired_leases(host).filter(|lease| lease.tag.command == Some(latest));
        let earlier = Vec::from_iter(earlier);
        let is_repeated = |old: &&Lease| new.iter().any(|lease| repeats(lease, old));
        let repeats_one = |lease: &Lease| earlier.iter().any(|old| repeats(lease, old));
        (earlier.iter().all(is_repeated) && new.iter().all(repeats_one)).then_some(latest)
    }
}

fn is_lease_of(host: &HostName, entry: &Entry) -> bool {
    matches!(entry, Entry::LeaseOrPause { host: leased, wants: Wants::On, .. } if leased == host)
}

fn repeats(new: &Lease, old: &Lease) -> bool {
    (new.origin, new.guest, new.alone) == (old.origin, old.guest, old.alone)
        && has_same_term((old.since, old.until), (new.since, new.until))
        && old.tag.booked_from.is_none()
        && !old.tag.is_restored
}
