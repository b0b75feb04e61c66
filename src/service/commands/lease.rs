//! `spot up`: a lease, now or later.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{Text, exactly, text};
use spot_model::{HostName, Tier, Vmid};
use spot_planner::ledger::{CommandTag, Entry, Lease, Presence, SHORT_STAY};
use spot_planner::reasons::outage::{self, Outage};
use spot_planner::reasons::{ActivePause, pauses};
use spot_policy::{Host, LONGEST_LEASE};

use super::progress::up_id;
use super::{Accepted, CommandContext, CommandReply, LeaseRequest};

/// A later lease that begins within this time is asked about in an outage, like one for now.
const BEGINS_SOON: Duration = Duration::from_mins(30);
/// How far ahead a booking may begin.
const BOOKING_HORIZON: Duration = Duration::from_hours(366 * 24);

impl CommandContext<'_> {
    /// The end of a lease, if the command gives one.
    pub(super) fn end(
        &self,
        from: Option<Timestamp>,
        until: Option<Timestamp>,
        seconds: Option<u64>,
    ) -> Result<Option<Timestamp>, CommandReply> {
        let now = from.unwrap_or(self.now.civil);
        if now > self.now.civil + BOOKING_HORIZON {
            return Err(CommandReply::refused(
                "a booking can begin within a year at most",
                "write its date into a policy",
            ));
        }
        let end = match (until, seconds) {
            (None, None) => return Ok(None),
            (Some(_), Some(_)) => {
                return Err(CommandReply::refused(
                    "both an end and a length were given",
                    "give one: --for 4h or --until 18:00",
                ));
            }
            (Some(until), None) => Some(until),
            (None, Some(seconds)) => now.checked_add(Duration::from_secs(seconds)).ok(),
        };
        match end {
            Some(end) if end <= now && from.is_some() => {
                Err(refused!("up/before", from = format!("{now:.0}")))
            }
            Some(end) if end <= now => Err(refused!("past", until = end)),
            Some(end) if end.duration_since(now).unsigned_abs() <= LONGEST_LEASE => Ok(Some(end)),
            Some(_) | None => Err(CommandReply::refused(
                "that is longer than a year",
                "give a shorter time, such as --for 30d",
            )),
        }
    }

    pub(super) fn up(
        &self,
        name: &HostName,
        host: &Host,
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
        host: &Host,
        lease_request: &LeaseRequest<'_>,
        guest: Option<spot_model::Vmid>,
    ) -> Result<Accepted, CommandReply> {
        self.unfrozen(name)?;
        let record = self.ledger.host(name);
        let was_seen_on = record.presence() == Presence::On && self.ledger.unseen_since().is_none();
        let on = self.seen.is_member(name) || was_seen_on;
        if !host.can_wake() && !on {
            return Err(refused!("no_address", host = name));
        }
        let now = self.now.civil;
        let until = match lease_request.end {
            Some(end) => end,
            None => self.end(lease_request.from, None, Some(host.lease.as_secs()))?.unwrap_or(now),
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
        if let Some(from) = lease_request.from {
            let soon = from <= now + BEGINS_SOON;
            let waits = self.facts().is_some_and(|facts| outage::keeps_off(&facts, name));
            let confirmed = lease_request.confirmed || waits;
            let warning = soon.then(|| self.despite_outage(name, guest, confirmed)).transpose()?;
            let warning = waits
                .then(|| {
                    Text::from(format!(
                        "{name} is woken for a later lease only when the power is back"
                    ))
                })
                .or(warning.flatten());
            let mut booked = self.book_on(name, lease)?;
            booked.sentences.splice(..0, warning);
            return Ok(booked);
        }
        let mut granted = Accepted::default();
        granted.sentences.extend(self.despite_outage(name, guest, lease_request.confirmed)?);
        if self.ledger.test_wakes.contains_key(name) {
            granted.add(self.cancel_test_wake(name, lease_request.by));
        }
        let short = until <= now + SHORT_STAY;
        let guests = if record.drained().is_some() {
            text!(REPLIES, "up/drained", host = name)
        } else if guest.is_some() || self.seen.is_machine(name) {
            Text::default()
        } else if lease_request.alone {
            Text::from(", without its guests")
        } else if short {
            Text::from(", with the guests that are on it; no guest moves there")
        } else {
            Text::from(", and guests that prefer it move there")
        };
        let length = exactly(until.duration_since(now).unsigned_abs());
        let until_shown = format!("{until:.0}");
        granted.sentences.push(match host.tier {
            Tier::Low => Text::from(format!("{name} is always on")),
            Tier::Medium | Tier::High => {
                text!(REPLIES, "up", host = name, length, until = until_shown, guests)
            }
        });
        // A new lease does not shorten an earlier one of the same holder.
        let own = |lease: &&Lease| lease.by == lease_request.by && lease.origin.asked();
        let longer = self.active_leases(name).into_iter().filter(|lease| own(&lease));
        let longer = longer.filter_map(|lease| lease.until).max().filter(|longer| *longer > until);
        if let Some(longer) = longer {
            let longer = format!("{longer:.0}");
            granted.sentences.push(text!(REPLIES, "up/longer", host = name, until = longer));
        }
        if let Some(until) = self.paused_until(name, until) {
            granted.sentences.push(text!(REPLIES, "up/paused", host = name, until));
        }
        let mut entry = lease.granted(name);
        if let Entry::LeaseOrPause { longer: outlasted_until, .. } = &mut entry {
            *outlasted_until = longer;
        }
        granted.entries.push(entry);
        Ok(granted.followed(up_id(name, guest, lease_request.by)))
    }

    /// In an outage a lease needs a confirmation, and is refused if the policy overrides leases.
    pub(super) fn despite_outage(
        &self,
        host: &HostName,
        guest: Option<Vmid>,
        confirmed: bool,
    ) -> Result<Option<Text>, CommandReply> {
        let facts = self.facts();
        let of =
            |facts| outage::against_use(facts, host, guest.and_then(|guest| facts.guest(guest)));
        let Some(Outage { policy, condition, over_leases }) = facts.as_ref().and_then(of) else {
            return Ok(None);
        };
        if over_leases {
            return Err(refused!("outage/refused", host, condition, policy));
        }
        let sentence = text!(REPLIES, "outage", host, condition, policy);
        if confirmed {
            Ok(Some(sentence))
        } else {
            Err(CommandReply::Confirm { sentence: sentence.into() })
        }
    }

    /// The end of a `spot down` that continues after a lease until `end`.
    fn paused_until(&self, name: &HostName, end: Timestamp) -> Option<String> {
        let facts = self.facts()?;
        let paused = pauses(&facts, name).into_iter().find(ActivePause::asked)?;
        let paused = Some(paused).filter(|paused| paused.until.is_none_or(|until| until > end))?;
        Some(paused.until.map_or(String::new(), |until| format!(" until {until:.0}")))
    }
}
