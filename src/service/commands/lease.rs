//! `spot up`: a lease, now or later.

use std::time::Duration;

use jiff::{Timestamp, Unit};
use spot_messages::{Text, exactly, text};
use spot_model::{HostName, Mode, Tier, Vmid};
use spot_planner::detect::SILENT_FOR;
use spot_planner::facts::hosts::sender;
use spot_planner::facts::priority::outage::{self, Outage};
use spot_planner::facts::priority::pause::{ActivePause, pauses};
use spot_planner::ledger::{CommandTag, Entry, Lease, Presence, SHORT_STAY};
use spot_planner::reasons::idle;
use spot_planner::status::typed_time;
use spot_policy::{HostSettings, LONGEST_LEASE, Policy};

use super::instructions::until_phrase;
use super::progress::up_id;
use super::times::{TimeOff, TimeOn, WithoutRequest, extends_nothing};
use super::{Accepted, CommandContext, CommandReply, GuestRef, LeaseRequest};

/// During a power outage, a booking that begins within this time needs a confirmation, like a lease
/// that begins now.
const BEGINS_SOON: Duration = Duration::from_mins(30);
/// How far ahead a booking may begin.
const BOOKING_HORIZON: Duration = Duration::from_hours(366 * 24);

impl CommandContext<'_> {
    /// The end of a lease, if the command gives one.
    pub(super) fn requested_end(
        &self,
        from: Option<Timestamp>,
        until: Option<Timestamp>,
        seconds: Option<u64>,
    ) -> Result<Option<Timestamp>, CommandReply> {
        let begins = from.unwrap_or(self.now.civil);
        self.ensure_within_booking_horizon(begins)?;

        let end = match (until, seconds) {
            (None, None) => return Ok(None),
            (Some(_), Some(_)) => {
                return Err(CommandReply::refused(
                    "both an end and a length were given",
                    "give one: --for 4h or --until 18:00",
                ));
            }
            (Some(until), None) => Some(until),
            (None, Some(seconds)) => begins.checked_add(Duration::from_secs(seconds)).ok(),
        };

        match end {
            Some(end) if end <= begins && from.is_some() => {
                let sentence = format!("that would end before it begins ({begins:.0})");
                Err(CommandReply::refused(sentence, "name a later end"))
            }
            Some(end) if end <= begins => Err(refused!("past", until = end)),
            Some(end) if end.duration_since(begins).unsigned_abs() <= LONGEST_LEASE => {
                Ok(Some(end))
            }
            Some(_) | None => {
                Err(CommandReply::refused("that is longer than a year", "choose an earlier end"))
            }
        }
    }

    pub(super) fn ensure_within_booking_horizon(
        &self,
        begins: Timestamp,
    ) -> Result<(), CommandReply> {
        if begins > self.now.civil + BOOKING_HORIZON {
            return Err(CommandReply::refused(
                "a booking can begin within a year at most",
                "write its date into a policy",
            ));
        }
        Ok(())
    }

    /// `spot up` for a guest, for hosts, or for both.
    pub(super) fn up_command(
        &self,
        hosts: &[HostName],
        guest: Option<&GuestRef>,
        lease_request: &LeaseRequest<'_>,
    ) -> Result<Accepted, CommandReply> {
        let Some(guest) = guest else { return self.lease_all(hosts, None, lease_request) };
        self.ensure_guests_are_seen()?;
        let guest = self.guest_number(guest)?;

        let entries = self.gather_requests(guest, &self.host_for_guest(guest)?, lease_request);
        let ledger = self.ledger_after(&entries).expect("a lease concerns no operation");
        let context = CommandContext { ledger: &ledger, ..*self };
        let mut accepted = Accepted { entries, ..Accepted::default() };
        accepted.add(context.lease_all(hosts, Some(guest), lease_request)?);
        Ok(accepted)
    }

    fn lease_all(
        &self,
        hosts: &[HostName],
        guest: Option<Vmid>,
        lease_request: &LeaseRequest<'_>,
    ) -> Result<Accepted, CommandReply> {
        let mut accepted = Accepted::default();
        if let Some(guest) = guest {
            accepted.add(self.ask_for_guest(guest, lease_request)?);
        }
        if !hosts.is_empty() || guest.is_none() {
            accepted.add(self.for_each_host(hosts, |name, host| {
                let is_always_on = host.tier == Tier::Low && self.seen.is_member(name);
                match self.up_with_hooks(name, host, lease_request) {
                    // A host that is on anyway does not keep the others from being woken.
                    Err(_) if is_always_on && hosts.len() > 1 => {
                        Ok(Accepted::saying(format!("{name} is always on").into()))
                    }
                    judged => judged,
                }
            })?);
        }
        Ok(self.with_command_number(accepted))
    }

    pub(super) fn up(
        &self,
        name: &HostName,
        host: &HostSettings,
        lease_request: &LeaseRequest<'_>,
    ) -> Result<Accepted, CommandReply> {
        if self.seen.is_member(name) && host.tier == Tier::Low {
            return Err(CommandReply::refused(
                format!("{name} is of tier low, so it is always on"),
                "spot status shows it",
            ));
        }
        self.lease(name, host, lease_request, None)
    }

    /// Adds a lease for `name`; if `guest` is given, for that guest only.
    pub(super) fn lease(
        &self,
        name: &HostName,
        host: &HostSettings,
        lease_request: &LeaseRequest<'_>,
        guest: Option<Vmid>,
    ) -> Result<Accepted, CommandReply> {
        self.ensure_not_frozen(name)?;
        let record = self.ledger.host(name);
        let was_seen_on = record.presence() == Presence::On && self.ledger.unseen_since().is_none();
        let is_on = self.seen.is_member(name) || was_seen_on;
        if !host.can_wake() && !is_on {
            return Err(refused!("no_address", host = name));
        }

        let now = self.now.civil;
        let until = match lease_request.end {
            Some(end) => end,
            None => self
                .requested_end(lease_request.from, None, Some(host.lease.as_secs()))?
                .unwrap_or(now),
        };
        let lease = Lease {
            by: lease_request.by.to_owned(),
            origin: lease_request.origin,
            since: lease_request.from.unwrap_or(now),
            until: Some(until),
            because: lease_request.because.clone(),
            guest,
            alone: lease_request.alone,
            tag: CommandTag::default(),
        };

        if lease_request.from.is_some() {
            self.book_lease(name, lease, lease_request.confirmed)
        } else {
            self.grant_lease(name, host, lease, until, lease_request)
        }
    }

    /// Accepts a lease that begins later.
    fn book_lease(
        &self,
        name: &HostName,
        lease: Lease,
        confirmed: bool,
    ) -> Result<Accepted, CommandReply> {
        let waits_for_power = self.facts().is_some_and(|facts| outage::keeps_off(&facts, name));
        let mut warning = if lease.since <= self.now.civil + BEGINS_SOON {
            self.outage_warning(name, lease.guest, confirmed || waits_for_power)?
        } else {
            None
        };
        if waits_for_power {
            let sentence = format!("{name} is woken for a booking only when the power is back");
            warning = Some(sentence.into());
        }

        let mut accepted = self.book_on(name, lease)?;
        if let Some(warning) = warning {
            accepted.sentences.insert(0, warning);
        }
        accepted.sentences.extend(self.sender_warning(name));
        Ok(accepted)
    }

    /// The warning for a host that is off, and that `spot` has no means to wake.
    fn sender_warning(&self, name: &HostName) -> Option<Text> {
        if self.seen.is_member(name) {
            return None;
        }

        let why = sender::why_unreachable(&self.facts()?, name)?;
        Some(Text::from(format!(
            "no wake-up packet can be sent to {name} ({why}); it stays off until that is fixed, or \
             until you switch it on manually"
        )))
    }

    /// Accepts a lease that begins now and ends at `until`.
    fn grant_lease(
        &self,
        name: &HostName,
        host: &HostSettings,
        lease: Lease,
        until: Timestamp,
        lease_request: &LeaseRequest<'_>,
    ) -> Result<Accepted, CommandReply> {
        let confirmed = lease_request.confirmed;
        let mut accepted = Accepted::default();
        accepted.warn(self.outage_warning(name, lease.guest, confirmed)?);
        if self.ledger.test_wakes.contains_key(name) {
            accepted.add(self.cancel_test_wake(name, &lease.by));
        }
        let sender_warning = self.sender_warning(name);
        accepted.add(match host.tier {
            Tier::Low => Accepted::saying(format!("{name} is always on").into()),
            Tier::Medium | Tier::High if sender_warning.is_some() => {
                Accepted::saying(format!("this requests {name} until {until:.0}").into())
            }
            Tier::Medium | Tier::High => self.describe_time_on(name, &lease, until),
        });
        accepted.sentences.extend(sender_warning);
        if host.tier != Tier::Low && lease_request.is_for_length {
            accepted.afterwards.extend(self.how_to_extend(name, &lease, until));
        }

        // A new lease does not shorten an earlier one of the same holder.
        let later_end = self.last_requested_end(name, &lease.by).filter(|end| *end > until);
        if let Some(end) = later_end {
            let is_named = accepted.sentences.iter().any(|sentence| sentence.names_time(end));
            accepted.sentences.push(if is_named {
                text!(REPLIES, "up/end_both", host = name)
            } else {
                text!(REPLIES, "up/earlier", host = name, end)
            });
        }
        accepted.sentences.extend(self.overridden_bookings(name, &lease));
        let afterwards =
            self.untested_wake(name, host).or_else(|| self.pause_after_lease(name, until));
        accepted.sentences.extend(afterwards);

        let id = up_id(name, lease.guest, &lease.by);
        let mut entry = lease.granted(name);
        if let Entry::LeaseOrPause { longer, .. } = &mut entry {
            *longer = later_end;
        }
        accepted.entries.push(entry);
        Ok(accepted.with_follow_id(id))
    }

    /// How long a host is on after a new lease, and what that means for guests.
    fn describe_time_on(&self, name: &HostName, lease: &Lease, until: Timestamp) -> Accepted {
        let now = self.now.civil;
        let guests = if self.ledger.host(name).drained().is_some() {
            text!(REPLIES, "up/drained", host = name)
        } else if lease.guest.is_some() || self.seen.is_machine(name) {
            Text::default()
        } else if lease.alone {
            Text::from(", without its guests")
        } else if !self.is_preferred_by_guest_elsewhere(name) {
            Text::default()
        } else if until <= now + SHORT_STAY {
            Text::from(", with the guests that are on it; no guest moves there")
        } else {
            Text::from(", and guests that prefer it move there")
        };
        let length = exactly(until.duration_since(now).unsigned_abs());

        if let Some(off) = self.power_off_if_idle(name, lease).filter(|off| *off < until) {
            let end = " unless it is idle";
            let mut accepted =
                Accepted::saying(text!(REPLIES, "up", host = name, length, end, guests));
            accepted.sentences.push(text!(REPLIES, "up/idle", host = name, until, off));
            return accepted;
        }

        let earlier_end = self.last_requested_end(name, &lease.by);
        let TimeOn { end, without_request } = self
            .forecast
            .and_then(|forecast| forecast.time_on(name, until, earlier_end))
            .unwrap_or_else(|| TimeOn::until(until, false));
        Accepted::saying(match without_request {
            WithoutRequest::OffSooner => text!(REPLIES, "up", host = name, length, end, guests),
            WithoutRequest::OnAnyway => {
                text!(REPLIES, "up/covered", host = name, end, guests, until)
            }
            WithoutRequest::OnAsAskedEarlier => {
                text!(REPLIES, "up/asked_earlier", host = name, end, guests)
            }
        })
    }

    /// For a lease that extends nothing: the command that adds its length to the host's time on.
    fn how_to_extend(&self, name: &HostName, lease: &Lease, until: Timestamp) -> Option<Text> {
        // A request for a guest has its use also on a host that is on anyway.
        if lease.guest.is_some() {
            return None;
        }

        let now = self.now.civil;
        let present_end = match self.forecast {
            Some(forecast) => forecast.unextended_end(name, until)?,
            None => self
                .last_requested_end(name, &lease.by)
                .filter(|end| extends_nothing(now, *end, until))?,
        };

        let length = until.duration_since(now).unsigned_abs();
        let later = present_end.checked_add(length).ok()?.round(Unit::Minute).ok()?;
        let end = typed_time(later, self.policy.and_then(Policy::zone));
        let alone = if lease.alone { " --alone" } else { "" };
        Some(text!(REPLIES, "up/longer", host = name, length = exactly(length), end, alone))
    }

    /// When a host goes off at the earliest, if idleness can end its new `lease`.
    fn power_off_if_idle(&self, name: &HostName, lease: &Lease) -> Option<Timestamp> {
        let end = idle::earliest_end(&self.facts()?, name, lease)?;
        self.forecast.map_or(Some(end), |forecast| forecast.earliest_power_off(name, end))
    }

    /// Whether a guest on another host prefers this one to that.
    fn is_preferred_by_guest_elsewhere(&self, name: &HostName) -> bool {
        let Some(facts) = self.facts() else { return false };
        facts.guests().any(|guest| {
            let mut better = guest.preferred_hosts().iter().take_while(|host| **host != guest.host);
            better.any(|host| host == name)
        })
    }

    /// When the last lease of a host ends that `by` has asked for.
    fn last_requested_end(&self, name: &HostName, by: &str) -> Option<Timestamp> {
        self.active_leases(name)
            .into_iter()
            .filter(|lease| lease.by == by && lease.origin.is_requested())
            .filter_map(|lease| lease.until)
            .max()
    }

    /// Whether a power outage speaks against a new lease, so that it would be refused or need a
    /// confirmation.
    pub(super) fn is_in_outage(&self, host: &HostName, guest: Option<Vmid>) -> bool {
        let confirmed = false;
        self.outage_warning(host, guest, confirmed).is_err()
    }

    /// In an outage a lease needs a confirmation, and is refused if the policy overrides leases.
    pub(super) fn outage_warning(
        &self,
        host: &HostName,
        guest: Option<Vmid>,
        confirmed: bool,
    ) -> Result<Option<Text>, CommandReply> {
        let Some(facts) = self.facts() else { return Ok(None) };
        let guest = guest.and_then(|guest| facts.guest(guest));
        let Some(outage) = outage::against_use(&facts, host, guest) else { return Ok(None) };

        let Outage { policy, condition, over_leases } = outage;
        if over_leases {
            return Err(CommandReply::refused(
                format!("nothing is started on {host} while {condition} (policy {policy})"),
                "wait until that is over, or remove `over_leases` from the policy",
            ));
        }
        let sentence = format!("{condition} (policy {policy}), and {host} will use the battery");
        if confirmed { Ok(Some(sentence.into())) } else { Err(CommandReply::Confirm { sentence }) }
    }

    /// The sentence for a host that will not go off after its lease, because it has no test wake.
    /// One that has been off for a while passes the test by this very wake.
    fn untested_wake(&self, name: &HostName, host: &HostSettings) -> Option<Text> {
        let record = self.ledger.host(name);
        let stays_untested = if self.seen.is_member(name) {
            record.down_since().is_none() || !record.is_sent_off_since_boot()
        } else {
            record.off.is_some_and(|off| self.now.civil < off.at + SILENT_FOR)
        };
        let may_sleep = host.tier != Tier::Low && self.mode == Mode::Act;

        (may_sleep && stays_untested && !self.facts()?.proven(name))
            .then(|| format!("after that {name} stays on until it has passed a test wake").into())
    }

    /// The sentence about a `spot down` that outlasts a lease which ends at `lease_end`, if it
    /// changes the hours of the host. A host that the quorum needs does not stay off.
    fn pause_after_lease(&self, name: &HostName, lease_end: Timestamp) -> Option<Text> {
        let forecast = self.forecast?;
        let pause = pauses(&self.facts()?, name).into_iter().find(ActivePause::is_command)?;
        if pause.end() <= lease_end
            || forecast.may_stay_on_for_vote(name, lease_end)
            || !forecast.depends_on_pause(name)
        {
            return None;
        }

        let TimeOff::Planned { wake, .. } = forecast.time_off(name, lease_end)? else {
            return None;
        };
        // No window wakes a drained host.
        if self.ledger.host(name).drained().is_some() {
            return Some(text!(REPLIES, "up/drained_off", host = name));
        }

        let until =
            wake.map_or_else(|| until_phrase(pause.until), |wake| format!(" until {}", wake.words));
        let sentence = format!(
            "after that {name} stays off{until}, because the earlier request to turn it off still \
             applies"
        );
        Some(sentence.into())
    }
}
