//! `spot skip`: finds the windows that are meant, and books the host off for each.

use std::cmp::Reverse;
use std::ops::Range;

use jiff::Timestamp;
use spot_messages::text;
use spot_model::HostName;
use spot_planner::status::{Agenda, BookingView, settled_end};

use super::booking::BOOKINGS;
use super::{Accepted, CommandContext, CommandReply};

/// How many days are searched for the next window. Most schedules need only the short search.
const SEARCHED_DAYS: [u32; 2] = [8, 366];
/// An agenda of this many times 24 hours also covers a day on which the clocks go back.
const DAYS_COVERING_A_DAY: u32 = 2;

impl CommandContext<'_> {
    pub(super) fn skip(
        &self,
        host: &HostName,
        day: Option<&Range<Timestamp>>,
        by: &str,
    ) -> Result<Accepted, CommandReply> {
        self.ensure_not_low(host, self.known_host(host)?)?;
        self.ensure_not_frozen(host)?;

        let windows = match day {
            Some(day) => self.windows_of_day(host, day)?,
            None => vec![self.next_window(host)?],
        };

        let mut accepted = Accepted::default();
        for window in windows {
            // The earlier bookings count towards the limit, and have taken their numbers.
            let ledger =
                self.ledger_after(&accepted.entries).expect("a booking concerns no operation");
            let context = CommandContext { ledger: &ledger, ..*self };
            accepted.add(context.skip_window(host, window, by)?);
        }
        accepted.drop_repeated_sentences();
        Ok(accepted)
    }

    fn next_window(&self, host: &HostName) -> Result<Range<Timestamp>, CommandReply> {
        SEARCHED_DAYS
            .into_iter()
            .find_map(|days| self.coming_windows(host, self.now.civil, days).into_iter().next())
            .ok_or_else(|| refused!("no_window", host, when = ""))
    }

    fn windows_of_day(
        &self,
        host: &HostName,
        day: &Range<Timestamp>,
    ) -> Result<Vec<Range<Timestamp>>, CommandReply> {
        self.ensure_within_booking_horizon(day.start)?;
        let from = day.start.max(self.now.civil);
        let mut windows = self.coming_windows(host, from, DAYS_COVERING_A_DAY);
        windows.retain(|window| day.contains(&window.start));
        // A window that lies inside another needs no booking of its own.
        windows.dedup_by(|later, earlier| later.end <= earlier.end);

        if windows.is_empty() {
            let is_today = day.contains(&self.now.civil);
            let when = if is_today { " that begins later today" } else { " on that day" };
            return Err(refused!("no_window", host, when));
        }
        if windows.len() > BOOKINGS {
            return Err(CommandReply::refused(
                format!("{host} has more than {BOOKINGS} windows on that day"),
                format!("book the whole day: spot down {host} --from DAY --for 1d"),
            ));
        }
        Ok(windows)
    }

    /// The windows of the schedules that have not begun, in order; of two that open together, the
    /// longer one first. Wakes for backups and upkeep are not among them.
    fn coming_windows(&self, host: &HostName, from: Timestamp, days: u32) -> Vec<Range<Timestamp>> {
        let Some(policy) = self.policy else { return Vec::new() };
        let mut windows: Vec<_> = Agenda::of(policy, &[], None, from, days)
            .windows
            .into_iter()
            .filter(|window| window.host == *host && self.now.civil < window.opens)
            .filter_map(|window| Some(window.opens..window.closes?))
            .collect();
        windows.sort_by_key(|window| (window.start, Reverse(window.end)));
        windows
    }

    /// Books the host off for one window, unless a booking of the same user covers that already.
    fn skip_window(
        &self,
        host: &HostName,
        window: Range<Timestamp>,
        by: &str,
    ) -> Result<Accepted, CommandReply> {
        let Range { start, end } = window;
        let needed_until =
            self.facts().map_or(end, |facts| settled_end(facts, host, start, end).min(end));
        let covering = self.ledger.host(host).off_bookings.iter().find(|booking| {
            booking.by == by && booking.from <= start && needed_until <= booking.until
        });
        let Some(covering) = covering else {
            return self.book_off(std::slice::from_ref(host), start, Some(end), None, by);
        };

        let sentence = format!(
            "you have already booked {host} to be off from {:.0} until {:.0}",
            covering.from, covering.until
        );
        let from = self.typed_beginning(&BookingView::off(host, covering));
        let mut accepted = Accepted::saying(sentence.into());
        accepted.afterwards.push(text!(REPLIES, "booking/cancel", host, from));
        Ok(accepted)
    }
}
