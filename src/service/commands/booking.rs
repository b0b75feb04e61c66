//! Bookings: `spot up --from` and `spot down --from`, and how one of them is cancelled.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{Text, exactly, list, text};
use spot_model::{HostName, Mode, Vmid};
use spot_planner::facts::hosts::sender;
use spot_planner::facts::priority::pause::down_or_idle;
use spot_planner::ledger::{Entry, Lease, OffBooking, Wants};
use spot_planner::status::{BookingView, settled_end};
use spot_policy::Policy;

use super::instructions::describe_pause;
use super::{Accepted, CommandContext, CommandReply, Requester};

/// How many bookings of each kind a host may have.
pub(super) const BOOKINGS: usize = 50;
/// Times are typed to the minute, so the present minute is not in the past.
const A_MINUTE: Duration = Duration::from_mins(1);
const REPLACED: &str = "a new booking replaces it";

/// A booking, with the entries that would end it.
struct Booking {
    view: BookingView,
    ending: Vec<Entry>,
}

/// The sentence that says what `booking` does to `hosts`.
fn announcement(booking: &BookingView, hosts: impl Display) -> String {
    let BookingView { from, until, .. } = booking;
    let state = booking.state();
    let length = exactly(until.duration_since(*from).unsigned_abs());
    format!("this books {hosts} to be {state} from {from:.0} until {until:.0} ({length})")
}

impl CommandContext<'_> {
    /// Books a lease that begins later. An earlier booking of the same user for the same time is
    /// replaced.
    pub(super) fn book_on(&self, host: &HostName, lease: Lease) -> Result<Accepted, CommandReply> {
        let woken = self.host_of_booking(lease.guest, Some(lease.since)).unwrap_or(host);
        let mut accepted = self.book(&BookingView::on(host, &lease), woken)?;
        accepted.sentences.extend(self.overridden_times_off(woken, &lease));
        accepted.entries.push(Entry::LeaseBooked { host: host.clone(), lease });
        Ok(accepted)
    }

    /// The host that the forecast has on for the booking of a guest, if that booking can move.
    pub(super) fn host_of_booking(
        &self,
        guest: Option<Vmid>,
        from: Option<Timestamp>,
    ) -> Option<&HostName> {
        self.forecast?.host_of_booking(guest?, from?)
    }

    /// One sentence for each request to keep `host` off in the time of a new `booking`.
    fn overridden_times_off(&self, host: &HostName, booking: &Lease) -> Vec<Text> {
        let Some(facts) = self.facts() else { return Vec::new() };
        let downs = self
            .ledger
            .host(host)
            .downs()
            .filter(|down| {
                down_or_idle(&facts, host, down).is_some_and(|down| booking.since < down.end())
            })
            .map(|down| overrides(describe_pause(host, down, &booking.by)));

        downs.chain(self.overridden_bookings(host, booking)).collect()
    }

    /// One sentence for each booking to keep `host` off in the time of a new `lease`.
    pub(super) fn overridden_bookings(&self, host: &HostName, lease: &Lease) -> Vec<Text> {
        self.ledger
            .host(host)
            .off_bookings
            .iter()
            .filter(|off| lease.since < off.until)
            .filter(|off| lease.until.is_some_and(|until| off.from < until))
            .map(|off| overrides(BookingView::off(host, off).describe()))
            .collect()
    }

    pub(super) fn book_off(
        &self,
        hosts: &[HostName],
        from: Timestamp,
        until: Option<Timestamp>,
        for_seconds: Option<u64>,
        by: &str,
    ) -> Result<Accepted, CommandReply> {
        if from < self.now.civil - A_MINUTE {
            let sentence = format!("{from:.0} is in the past");
            return Err(CommandReply::refused(sentence, "choose a later time"));
        }
        let Some(until) = self.requested_end(Some(from), until, for_seconds)? else {
            return Err(CommandReply::refused(
                "a booking to be off needs an end",
                "give one: --for 24h or --until 18:00",
            ));
        };

        self.for_each_host(hosts, |host, settings| {
            self.ensure_not_low(host, settings)?;
            self.ensure_not_frozen(host)?;
            self.ensure_not_own_host(host)?;

            let until = self.facts().map_or(until, |facts| settled_end(facts, host, from, until));
            let booking =
                OffBooking { by: by.to_owned(), from, until, command: Some(self.new_number()) };
            let mut accepted = self.book(&BookingView::off(host, &booking), host)?;
            accepted.entries.push(Entry::OffBooked { host: host.clone(), booking });

            if self.mode == Mode::DryRun {
                accepted.sentences.push("in a dry run, spot powers no host off for this".into());
            } else if let Some(problem) =
                self.facts().and_then(|facts| sender::problem(&facts, host))
            {
                accepted.sentences.push(format!("for now, {}", problem.sentence).into());
            } else if self.seen.is_member(host)
                && !self.facts().is_some_and(|facts| facts.proven(host))
            {
                accepted.sentences.push(text!(REPLIES, "booking/unproven", host));
            }
            Ok(accepted)
        })
    }

    /// Words the bookings of several hosts as one: those with the same end share a sentence, and one
    /// command cancels them all.
    pub(super) fn as_one_booking(&self, mut accepted: Accepted) -> Accepted {
        let bookings: Vec<BookingView> = accepted
            .entries
            .iter()
            .filter_map(|entry| match entry {
                Entry::OffBooked { host, booking } => Some(BookingView::off(host, booking)),
                _ => None,
            })
            .collect();
        let [first, _, ..] = &bookings[..] else { return accepted };

        for booking in &bookings {
            let alike = bookings.iter().filter(|other| other.until == booking.until);
            let together = announcement(booking, list(alike.map(|other| &other.host)));
            let alone = announcement(booking, &booking.host);
            if let Some(sentence) = accepted.sentences.iter_mut().find(|said| **said == alone) {
                *sentence = together.into();
            }
        }
        accepted.drop_repeated_sentences();

        let hosts: Vec<&str> = bookings.iter().map(|booking| booking.host.as_str()).collect();
        let from = self.typed_beginning(first);
        accepted.afterwards =
            vec![text!(REPLIES, "booking/cancel/all", hosts = hosts.join(" "), from)];
        accepted
    }

    /// The reply to a new booking, and the end of the one that it replaces. `switched` is the host
    /// that will hold the booking when it begins.
    fn book(&self, new: &BookingView, switched: &HostName) -> Result<Accepted, CommandReply> {
        let BookingView { host, from, .. } = new;
        let mut same_kind = self.bookings(host, REPLACED);
        same_kind.retain(|booking| booking.view.wants == new.wants);
        let (replaced, others): (Vec<_>, Vec<_>) = same_kind
            .into_iter()
            .partition(|booking| booking.view.from == *from && booking.view.key() == new.key());
        ensure_room_for_bookings(host, others.len(), 1)?;

        let mut sentence = announcement(new, switched);
        if new.wants == Wants::On && self.ledger.host(switched).drained().is_some() {
            sentence += ", but does not wake it while it is drained";
        }
        let mut accepted = Accepted::saying(sentence.into());

        for Booking { view: earlier, ending } in replaced {
            accepted.entries.extend(ending);
            if earlier != *new {
                accepted.sentences.push(text!(REPLIES, "replaces", earlier = earlier.describe()));
            }
        }

        let from = self.typed_beginning(new);
        accepted.afterwards.push(text!(REPLIES, "booking/cancel", host, from));
        Ok(accepted)
    }

    pub(super) fn cancel_booking(
        &self,
        host: &HostName,
        from: Option<Timestamp>,
        key: Option<&str>,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let has_begun = |booking: &Booking| booking.view.from <= self.now.civil;
        let mut bookings = self.bookings(host, &format!("{} cancelled it", requester.by));
        // A booking to be on that has begun is a lease by now. Without a time, such leases are
        // considered only if no other booking has begun.
        if from.is_some() || !bookings.iter().any(has_begun) {
            bookings.extend(self.begun_bookings(host, requester.by));
        }

        let is_meant = |booking: &&Booking| {
            let begins_then = match from {
                Some(from) => from.as_second() / 60 == booking.view.from.as_second() / 60,
                None => has_begun(booking),
            };
            begins_then && key.is_none_or(|key| key == booking.view.key())
        };
        let (of_user, of_others): (Vec<&Booking>, Vec<&Booking>) =
            bookings.iter().filter(is_meant).partition(|booking| booking.view.by == requester.by);
        if from.is_some() && of_user.len() > 1 {
            return cancel_together(&of_user, requester);
        }

        let Some(Booking { view, ending }) = of_user.first().or(of_others.first()).copied() else {
            self.known_host(host)?;
            return Err(self.no_such_booking(host, from, &bookings));
        };
        self.cancel(view, &view.describe(), ending.clone(), requester)
    }

    /// Cancels a booking for those of `hosts` that still have it.
    pub(super) fn cancel_shared_booking(
        &self,
        hosts: &BTreeSet<HostName>,
        from: Timestamp,
        key: &str,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let why = format!("{} cancelled it", requester.by);
        let booking_of = |host: &HostName| {
            let mut all = self
                .bookings(host, &why)
                .into_iter()
                .chain(self.begun_bookings(host, requester.by));
            all.find(|Booking { view, .. }| {
                view.host == *host && view.from == from && view.key() == key
            })
        };

        let bookings: Vec<Booking> = hosts.iter().filter_map(booking_of).collect();
        let Some(Booking { view, .. }) = bookings.first() else {
            let sentence = "that booking has ended or was cancelled";
            return Err(CommandReply::refused(sentence, "spot status lists those that remain"));
        };

        let description = list(
            bookings.chunk_by(|booked, next| booked.view.until == next.view.until).map(|alike| {
                alike[0].view.describe_for(list(alike.iter().map(|booked| &booked.view.host)))
            }),
        );
        let entries = bookings.iter().flat_map(|booking| booking.ending.clone()).collect();
        self.cancel(view, &description, entries, requester)
    }

    /// Accepts the `entries` that end a booking. That of somebody else needs a confirmation.
    fn cancel(
        &self,
        view: &BookingView,
        description: &str,
        entries: Vec<Entry>,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let is_own = view.by == requester.by;
        if !is_own && !requester.confirmed {
            let (host, from) = (&view.host, self.typed_beginning(view));
            return Err(refused!("booking/not_yours", booking = description, host, from));
        }

        let sentence = Text::from(format!("this cancels {description}"));
        let mut accepted = Accepted { entries, ..Accepted::default() };
        if is_own {
            accepted.sentences.push(sentence);
        } else {
            accepted.mention_others(sentence);
        }
        Ok(accepted)
    }

    fn no_such_booking(
        &self,
        host: &HostName,
        from: Option<Timestamp>,
        bookings: &[Booking],
    ) -> CommandReply {
        let sentence = match from {
            Some(from) => format!("{host} has no booking that begins at {from:.0}"),
            None => format!("{host} has no booking that has begun"),
        };
        if bookings.is_empty() {
            return CommandReply::refused(sentence, "it has no other booking either");
        }
        let beginnings: Vec<String> =
            bookings.iter().map(|booking| self.typed_beginning(&booking.view)).collect();
        CommandReply::refused(sentence, format!("its bookings begin at {}", beginnings.join(", ")))
    }

    /// One sentence for each booking of a host, for the reply to an `undo` or `release`, which
    /// leaves the bookings in place.
    pub(super) fn standing_bookings(&self, host: &HostName) -> Vec<Text> {
        let mut sentences = Vec::new();
        for view in BookingView::all(self.ledger).into_iter().filter(|view| view.host == *host) {
            let from = self.typed_beginning(&view);
            sentences.push(text!(REPLIES, "booking/stays", booking = view.describe(), host, from));
        }
        sentences
    }

    /// The bookings of a host, the earliest first. `why` goes into the entries that end them.
    fn bookings(&self, host: &HostName, why: &str) -> Vec<Booking> {
        let record = self.ledger.host(host);
        let mut bookings = Vec::new();
        for (holder, lease) in self.booked_leases(host) {
            let ending = vec![lease.unbooked(holder, why.to_owned())];
            bookings.push(Booking { view: BookingView::on(holder, lease), ending });
        }
        for booking in &record.off_bookings {
            let ending = vec![Entry::OffBookingEnded {
                host: host.clone(),
                booking: booking.clone(),
                why: why.to_owned(),
            }];
            bookings.push(Booking { view: BookingView::off(host, booking), ending });
        }
        bookings.sort_by_key(|booking| booking.view.from);
        bookings
    }

    /// The bookings to be on that have become leases.
    fn begun_bookings(&self, host: &HostName, by: &str) -> Vec<Booking> {
        self.unexpired_leases(host)
            .map(|lease| (host, lease))
            .chain(self.moved_leases(host, by))
            .filter(|(_, lease)| lease.tag.booked_from.is_some())
            .map(|(holder, lease)| {
                let ending = self.end_only(holder, std::slice::from_ref(lease), by).entries;
                Booking { view: BookingView::on(holder, lease), ending }
            })
            .collect()
    }

    pub(super) fn typed_beginning(&self, booking: &BookingView) -> String {
        booking.typed_beginning(self.policy.and_then(Policy::zone))
    }
}

/// Refuses to add so many bookings to the `present` ones of their kind if that exceeds the limit.
pub(super) fn ensure_room_for_bookings(
    host: &HostName,
    present: usize,
    added: usize,
) -> Result<(), CommandReply> {
    let excess = (present + added).saturating_sub(BOOKINGS);
    if excess == 0 {
        return Ok(());
    }

    let sentence = if present >= BOOKINGS {
        format!("{host} already has {BOOKINGS} bookings")
    } else {
        format!(
            "{host} can have {BOOKINGS} bookings; it has {present}, and this needs {added} more"
        )
    };
    let excess = if excess == 1 { "one".to_owned() } else { excess.to_string() };
    Err(CommandReply::refused(sentence, format!("cancel {excess}; spot status lists them")))
}

fn overrides(time_off: impl Display) -> Text {
    format!("for that time, this overrides {time_off}").into()
}

/// Cancels several bookings that begin in the same minute. The user may have meant only one of
/// them, so this needs a confirmation.
fn cancel_together(
    bookings: &[&Booking],
    requester: Requester<'_>,
) -> Result<Accepted, CommandReply> {
    let descriptions = list(bookings.iter().map(|booking| booking.view.describe()));
    let sentence = format!("this cancels {descriptions}");
    if !requester.confirmed {
        return Err(CommandReply::Confirm { sentence });
    }
    let entries = bookings.iter().flat_map(|booking| booking.ending.clone()).collect();
    Ok(Accepted { entries, ..Accepted::saying(sentence.into()) })
}
