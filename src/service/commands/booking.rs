//! Bookings: `spot up --from` and `spot down --from`, and how one of them is cancelled.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{Text, exactly, list, text};
use spot_model::{HostName, Mode};
use spot_planner::ledger::{Entry, Lease, OffBooking};
use spot_planner::status::{BookingView, settled_end};
use spot_policy::Policy;

use super::{Accepted, CommandContext, CommandReply, Requester};

/// How many bookings of each kind a host may have.
const BOOKINGS: usize = 50;
/// Times are typed to the minute, so the present minute is not in the past.
const A_MINUTE: Duration = Duration::from_mins(1);
const REPLACED: &str = "a new booking replaces it";

impl CommandContext<'_> {
    /// Notes a lease that begins later. It replaces one of the same user for the same time.
    pub(super) fn book_on(&self, host: &HostName, lease: Lease) -> Result<Accepted, CommandReply> {
        let mut granted = self.book(&BookingView::on(host, &lease))?;
        granted.entries.push(Entry::LeaseBooked { host: host.clone(), lease });
        Ok(granted)
    }

    pub(super) fn book_off(
        &self,
        hosts: &[HostName],
        from: Timestamp,
        (until, for_seconds): (Option<Timestamp>, Option<u64>),
        by: &str,
    ) -> Result<Accepted, CommandReply> {
        if from < self.now.civil - A_MINUTE {
            let sentence = format!("{from:.0} is in the past");
            return Err(CommandReply::Refused { sentence, remedy: "choose a later time".into() });
        }
        let until =
            self.end(Some(from), until, for_seconds)?.ok_or_else(|| CommandReply::Refused {
                sentence: "a booking to be off needs an end".into(),
                remedy: "give one: --for 24h or --until 18:00".into(),
            })?;
        self.each(hosts, |host, settings| {
            self.not_low(host, settings)?;
            self.unfrozen(host)?;
            self.not_here(host)?;
            let until = self.facts().map_or(until, |facts| settled_end(&facts, host, from, until));
            let booking =
                OffBooking { by: by.to_owned(), from, until, command: Some(self.new_number()) };
            let mut granted = self.book(&BookingView::off(host, &booking))?;
            granted.entries.push(Entry::OffBooked { host: host.clone(), booking });
            if self.mode == Mode::DryRun {
                granted.sentences.push("in a dry run, spot powers no host off for this".into());
            } else if self.seen.is_member(host) && !self.facts().is_some_and(|it| it.proven(host)) {
                granted.sentences.push(text!(REPLIES, "booking/unproven", host));
            }
            Ok(granted)
        })
    }

    /// The reply to a new booking, and the end of the one that it replaces.
    fn book(&self, new: &BookingView) -> Result<Accepted, CommandReply> {
        let (BookingView { host, from, until, .. }, state) = (new, new.state());
        let mut alike = self.bookings(host, REPLACED);
        alike.retain(|(known, _)| known.wants == new.wants);
        if alike.len() >= BOOKINGS {
            return Err(CommandReply::refused(
                format!("{host} already has {BOOKINGS} bookings"),
                "cancel one; spot status lists them",
            ));
        }
        alike.retain(|(known, _)| known.from == *from && known.key() == new.key());
        let length = exactly(until.duration_since(*from).unsigned_abs());
        let sentence =
            format!("this books {host} to be {state} from {from:.0} until {until:.0} ({length})");
        let mut sentences = vec![Text::from(sentence)];
        for (earlier, _) in alike.iter().filter(|(known, _)| known != new) {
            sentences.push(text!(REPLIES, "replaces", earlier = earlier.describe()));
        }
        Ok(Accepted {
            sentences,
            entries: alike.into_iter().flat_map(|(_, ending)| ending).collect(),
            afterwards: vec![text!(
                REPLIES,
                "booking/cancel",
                host,
                from = self.typed_beginning(new)
            )],
            ..Accepted::default()
        })
    }

    pub(super) fn cancel_booking(
        &self,
        host: &HostName,
        from: Option<Timestamp>,
        key: Option<&str>,
        asker: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let mut all = self.bookings(host, &format!("{} cancelled it", asker.by));
        // Without a time, it is the booking to be off that is meant.
        if from.is_some() || !all.iter().any(|(booking, _)| booking.from <= self.now.civil) {
            all.extend(self.begun_bookings(host, asker.by));
        }
        let is_meant = |booking: &BookingView| {
            let is_then = match from {
                Some(from) => from.as_second() / 60 == booking.from.as_second() / 60,
                None => booking.from <= self.now.civil,
            };
            is_then && key.is_none_or(|key| key == booking.key())
        };
        let meant = all.iter().filter(|(booking, _)| is_meant(booking));
        let own = Vec::from_iter(meant.clone().filter(|(booking, _)| booking.by == asker.by));
        if from.is_some() && own.len() > 1 {
            return cancel_together(&own, asker);
        }
        let Some((booking, ended)) = meant.min_by_key(|(booking, _)| booking.by != asker.by) else {
            self.known_host(host)?;
            let sentence = match from {
                Some(from) => format!("{host} has no booking that begins at {from:.0}"),
                None => format!("{host} has no booking that has begun"),
            };
            let beginnings = Vec::from_iter(all.iter().map(|(it, _)| self.typed_beginning(it)));
            let remedy = match beginnings.is_empty() {
                true => "it has no other booking either".into(),
                false => format!("its bookings begin at {}", beginnings.join(", ")).into(),
            };
            return Err(CommandReply::Refused { sentence, remedy });
        };
        let is_own = booking.by == asker.by;
        if !is_own && !asker.confirmed {
            let from = self.typed_beginning(booking);
            return Err(refused!("booking/not_yours", booking = booking.describe(), host, from));
        }
        let sentence = Text::from(format!("this cancels {}", booking.describe()));
        let others = Vec::from_iter((!is_own).then(|| sentence.clone()));
        Ok(Accepted { others, entries: ended.clone(), ..Accepted::said(sentence) })
    }

    /// For a command that takes other things back: the bookings that it leaves standing.
    pub(super) fn standing_bookings(&self, host: &HostName) -> Vec<Text> {
        let all = BookingView::all(self.ledger).into_iter().filter(|it| it.host == *host);
        all.map(|booking| {
            let from = self.typed_beginning(&booking);
            text!(REPLIES, "booking/stays", booking = booking.describe(), host, from)
        })
        .collect()
    }

    /// The bookings of a host, each with the entries that would end it.
    fn bookings(&self, host: &HostName, why: &str) -> Vec<(BookingView, Vec<Entry>)> {
        let record = self.ledger.host(host);
        let on = record.bookings.iter().map(|lease| {
            (BookingView::on(host, lease), vec![lease.unbooked(host, why.to_owned())])
        });
        let off = record.off_bookings.iter().map(|off| {
            let (booking, why) = (off.clone(), why.to_owned());
            (
                BookingView::off(host, off),
                vec![Entry::OffBookingEnded { host: host.clone(), booking, why }],
            )
        });
        let mut all = Vec::from_iter(on.chain(off));
        all.sort_by_key(|(booking, _)| booking.from);
        all
    }

    /// The same for the bookings to be on that have become leases.
    fn begun_bookings(&self, host: &HostName, by: &str) -> Vec<(BookingView, Vec<Entry>)> {
        let begun = self.unexpired_leases(host).filter(|lease| lease.tag.booked_from.is_some());
        let with_ending = |lease: &Lease| {
            let ending = self.end_only(host, std::slice::from_ref(lease), by).entries;
            (BookingView::on(host, lease), ending)
        };
        begun.map(with_ending).collect()
    }

    fn typed_beginning(&self, booking: &BookingView) -> String {
        booking.typed_beginning(self.policy.and_then(Policy::zone))
    }
}

/// A time cannot tell bookings apart that begin in the same minute, so the user is asked first.
fn cancel_together(
    bookings: &[&(BookingView, Vec<Entry>)],
    asker: Requester<'_>,
) -> Result<Accepted, CommandReply> {
    let sentence =
        format!("this cancels {}", list(bookings.iter().map(|(booking, _)| booking.describe())));
    if !asker.confirmed {
        return Err(CommandReply::Confirm { sentence });
    }
    let entries = bookings.iter().flat_map(|(_, ending)| ending.clone()).collect();
    Ok(Accepted { entries, ..Accepted::said(sentence.into()) })
}
