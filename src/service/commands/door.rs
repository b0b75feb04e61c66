//! A request at a door: it acts like `spot up` for the host or guest behind the door, unless a
//! user's command forbids that.
//!
//! If a user shut down the host or guest, or ended its lease, while the door was in use, further
//! requests do not undo that. The door must first have been idle.

use jiff::Timestamp;
use spot_messages::about;
use spot_model::{Door, DoorTarget, HostName, RunState, Vmid};
use spot_planner::ledger::{Entry, Lease, LeaseOrigin, PausedBy};
use spot_planner::plan::constraints::unstartable::why_unstartable;
use spot_planner::reasons::identity::guest_named;
use spot_planner::reasons::order::Wish;
use spot_planner::reasons::pause::pause_against;
use spot_planner::reasons::{Blocked, blocked};

use super::{CommandContext, CommandReply, GuestRef, LeaseRequest};

impl CommandContext<'_> {
    /// The door with the number of its guest in place of a name. While the name cannot be seen, a
    /// door that is in use keeps its guest.
    pub(crate) fn numbered(&self, holder: &str, door: &Door) -> Door {
        let DoorTarget::GuestNamed(name) = &door.behind else { return door.clone() };
        let held = || self.ledger.door_lease(holder)?.1.guest;
        let guest = guest_named(self.seen, self.ledger, name).or_else(held);
        let behind = guest.map_or_else(|| door.behind.clone(), DoorTarget::Guest);
        Door { behind, ..door.clone() }
    }

    /// The entries that open a door (none if it is open already), or why it stays closed.
    pub(crate) fn visit(&self, holder: &str, door: &Door) -> Result<Vec<Entry>, Blocked> {
        if self.ledger.door_lease(holder).is_none()
            && let Some(cause) = door.guest().and_then(|guest| self.wake_in_vain(guest))
        {
            let (door, why) = (Door::name(holder), cause.sentence);
            return Err(blocked!("door_unusable/cannot_start", door, why).remedy(cause.remedy));
        }
        self.opened(holder, door).map_err(|said| {
            let (why, remedy) = match said {
                CommandReply::Refused { sentence, remedy } => (sentence, remedy),
                CommandReply::Confirm { sentence } => (sentence, Default::default()),
                CommandReply::Accepted { .. } | CommandReply::Preview { .. } => Default::default(),
            };
            let ended = self.ended(holder, door, self.ledger.door_lease(holder).map(|(_, it)| it));
            let until = ended.and_then(|_| door.in_use_until());
            let blocked = blocked!("door", door = holder, why).remedy(remedy).until(until);
            match &door.behind {
                DoorTarget::Guest(guest) => blocked.guest(*guest),
                DoorTarget::GuestNamed(_) => blocked,
                DoorTarget::Host(host) => blocked.host(host),
            }
        })
    }

    /// Why a guest whose host is off would not start there, if that is known.
    pub(super) fn wake_in_vain(&self, vmid: Vmid) -> Option<Blocked> {
        self.seen.guests.get(&vmid).filter(|guest| !self.seen.is_member(&guest.host))?;
        let facts = self.facts()?;
        why_unstartable(&facts, facts.guest(vmid)?)
    }

    /// Whether a closed door opens again as soon as its requests have paused.
    pub(crate) fn only_awaits_silence(&self, holder: &str, door: &Door) -> bool {
        let host = match &door.behind {
            DoorTarget::Guest(guest) => self.seen.guests.get(guest).map(|guest| &guest.host),
            DoorTarget::GuestNamed(_) => None,
            DoorTarget::Host(host) => Some(host),
        };
        let lease = self.ledger.door_lease(holder).map(|(_, lease)| lease);
        self.ended(holder, door, lease).is_some()
            && host.is_some_and(|host| self.may_wake(door, host).is_ok())
    }

    fn opened(&self, holder: &str, door: &Door) -> Result<Vec<Entry>, CommandReply> {
        let held = self.ledger.door_lease(holder);
        let runs_on = door.guest().and_then(|guest| self.runs_on(guest));
        let granted = match (held, runs_on) {
            // The lease is for the host where the guest runs now, even if the guest has moved.
            (Some((host, lease)), runs_on) if runs_on.is_none_or(|runs_on| runs_on == host) => {
                self.may_wake(door, host)?;
                self.not_ended(door, self.ended(holder, door, Some(lease)), host)?;
                return Ok(Vec::new());
            }
            (_, Some(host)) => self.lease_where_it_runs(holder, door, host),
            (_, None) => self.lease_to_open(holder, door)?,
        };
        let mut entries = Vec::new();
        if let (Some((from, lease)), Some(to)) = (held, runs_on) {
            let guest = lease.guest.map_or(String::new(), |guest| guest.to_string());
            let why = format!("guest {guest} runs on {to} now");
            entries.push(lease.ended(from, why, None));
        }
        for mut entry in granted {
            // This skips the end of a test wake, which continues beside the door.
            let Entry::LeaseOrPause { host, until, origin, .. } = &mut entry else { continue };
            (*until, *origin) = (None, LeaseOrigin::Door);
            self.may_wake(door, host)?;
            if held.is_none() {
                self.not_ended(door, self.ended(holder, door, None), host)?;
            }
            if let (None, None, Some(caller)) = (held, runs_on, door.first_caller) {
                let (host, guest) = (host.clone(), door.guest());
                entries.push(Entry::DoorCalled {
                    door: holder.to_owned(),
                    caller,
                    host,
                    guest,
                    reconnects: false,
                });
            }
            entries.push(entry);
        }
        Ok(entries)
    }

    /// The guest runs already: its host stays on for it, if `spot` controls that host.
    fn lease_where_it_runs(&self, holder: &str, door: &Door, host: &HostName) -> Vec<Entry> {
        let settings = self.policy.and_then(|policy| policy.host(host));
        let lease_request = lease_request(holder);
        let lease =
            settings.map(|settings| self.lease(host, settings, &lease_request, door.guest()));
        lease.and_then(Result::ok).map(|granted| granted.entries).unwrap_or_default()
    }

    fn lease_to_open(&self, holder: &str, door: &Door) -> Result<Vec<Entry>, CommandReply> {
        let lease_request = lease_request(holder);
        let granted = match &door.behind {
            DoorTarget::Guest(guest) => self.up_guest(*guest, &lease_request)?,
            DoorTarget::GuestNamed(name) => {
                self.up_guest(self.number(&GuestRef::Name(name.clone()))?, &lease_request)?
            }
            DoorTarget::Host(host) => {
                self.lease(host, self.known_host(host)?, &lease_request, None)?
            }
        };
        Ok(granted.entries)
    }

    /// When a user ended the lease or shut down the guest while the door was in use.
    fn ended(&self, holder: &str, door: &Door, held: Option<&Lease>) -> Option<Timestamp> {
        let Some(lease) = held else { return self.ledger.in_use.ended(holder) };
        self.ledger.guest(door.guest()?).shut_since(lease.since)
    }

    /// Refuses to undo a user's command, unless the host or guest was started again since.
    fn not_ended(
        &self,
        door: &Door,
        ended: Option<Timestamp>,
        host: &HostName,
    ) -> Result<(), CommandReply> {
        let Some(ended) = ended else { return Ok(()) };
        let on_since = match door.guest() {
            Some(guest) => self.ledger.guest(guest).runs().map(|last| last.at),
            None => self.ledger.host(host).came_up,
        };
        let anew = |lease: &Lease| lease.since > ended && lease.guest == door.guest();
        if on_since > Some(ended) || self.asked_for(host).any(|lease| anew(&lease)) {
            return Ok(());
        }
        let idle = about(door.idle);
        Err(match &door.behind {
            DoorTarget::Guest(guest) => refused!("door/ended/guest", idle, guest),
            DoorTarget::GuestNamed(guest) => refused!("door/ended/guest", idle, guest),
            DoorTarget::Host(host) => refused!("door/ended", idle, host),
        })
    }

    /// Whether a request at a door may have a host on.
    fn may_wake(&self, door: &Door, host: &HostName) -> Result<(), CommandReply> {
        if self.despite_outage(host, door.guest(), false).is_err() {
            return Err(CommandReply::refused(
                format!("the UPS of {host} is on battery"),
                "the door works again when the power is back",
            ));
        }
        let record = self.ledger.host(host);
        if record.member || self.asked_for(host).next().is_some() {
            return Ok(());
        }
        let wish = Wish::demand(self.now.civil);
        let Some(paused) = self.facts().and_then(|facts| pause_against(&facts, host, wish)) else {
            return Ok(());
        };
        let until = paused.until.map_or(String::new(), |until| format!("{until:.0}"));
        Err(match &paused.by {
            PausedBy::Booking(by) => refused!("door/booked", host, by, until),
            PausedBy::Command(by) => refused!("door/paused", host, by, until),
            PausedBy::Shutdown | PausedBy::Idleness => refused!("door/by_hand", host, until),
        })
    }

    /// The leases that users asked for. With such a lease the host starts anyway, so the door waits
    /// for it.
    fn asked_for(&self, host: &HostName) -> impl Iterator<Item = Lease> {
        self.active_leases(host).into_iter().filter(|lease| lease.origin.asked())
    }

    fn runs_on(&self, guest: Vmid) -> Option<&HostName> {
        let seen = self.seen.guests.get(&guest)?;
        let runs = seen.status == RunState::Running && self.seen.is_member(&seen.host);
        runs.then_some(&seen.host)
    }
}

fn lease_request(by: &str) -> LeaseRequest<'_> {
    // `may_wake` closes the door in an outage.
    let (origin, confirmed) = (LeaseOrigin::Requested, true);
    LeaseRequest { end: None, because: None, alone: true, by, origin, from: None, confirmed }
}
