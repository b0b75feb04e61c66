//! `spot skip`: finds the windows that are meant, and books the host off for each.
//!
//! Hours that depend on prices still to come, or on a condition, are not booked. Their whole window
//! might hold a backup or another schedule, so the reply leaves the choice to the user.

use std::cmp::Reverse;
use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{Text, text};
use spot_model::HostName;
use spot_planner::ledger::OffBooking;
use spot_planner::status::{Agenda, BookingView, WindowView, settled_end};
use spot_policy::{Policy, Rule, stretches};

use super::booking::{BOOKINGS, ensure_room_for_bookings};
use super::{Accepted, CommandContext, CommandReply};

const A_DAY: Duration = Duration::from_hours(24);
/// How many days are searched for the next window. Most schedules need only the short search.
const SEARCHED_DAYS: [u32; 2] = [8, 366];
/// An agenda of this many times 24 hours covers the day before, and a day on which the clocks go
/// back.
const DAYS_COVERING_A_DAY: u32 = 3;

/// A window of a schedule that has not begun.
struct ComingWindow {
    policy: String,
    /// Its hours, or the whole window if they are not chosen yet.
    times: Range<Timestamp>,
    /// Later than the beginning of `times` if its hours are not chosen yet.
    latest_start: Timestamp,
    /// Its hours are the cheapest ones, so new prices may move them.
    depends_on_prices: bool,
}

/// Why a window is not skipped, and what the user can do instead.
type Omission = (String, String);

impl ComingWindow {
    fn of(policy: &Policy, window: WindowView) -> Option<ComingWindow> {
        let hours = window.opens..window.closes?;
        let length = hours.end.duration_since(hours.start);
        let times = policy.window_without_prices(&window.policy, hours.start).unwrap_or(hours);
        let depends_on_prices = window.cheapest.is_some();
        Some(ComingWindow {
            policy: window.policy,
            depends_on_prices,
            latest_start: times.end - length,
            times,
        })
    }

    fn is_chosen(&self) -> bool {
        self.latest_start == self.times.start
    }

    fn may_begin_in(&self, period: &Range<Timestamp>) -> bool {
        period.start <= self.latest_start && self.times.start < period.end
    }

    fn caution(&self) -> Option<Text> {
        let policy = &self.policy;
        (self.depends_on_prices && self.is_chosen()).then(|| {
            format!(
                "new prices may move the schedule {policy} to other hours, which are not skipped"
            )
            .into()
        })
    }

    fn not_chosen(&self, host: &HostName) -> Omission {
        let ComingWindow { policy, times: Range { start, end }, .. } = self;
        (
            format!(
                "the hours of the schedule {policy} between {start:.0} and {end:.0} are not \
                 chosen yet"
            ),
            format!(
                "skip them once the prices are known, or book the time yourself: {}",
                booking_command(host)
            ),
        )
    }
}

impl CommandContext<'_> {
    pub(super) fn skip(
        &self,
        host: &HostName,
        day: Option<&Range<Timestamp>>,
        by: &str,
    ) -> Result<Accepted, CommandReply> {
        self.ensure_not_low(host, self.known_host(host)?)?;
        self.ensure_not_frozen(host)?;

        let (windows, searched) = match day {
            Some(day) => (self.windows_of_day(host, day)?, day.clone()),
            None => self.next_window(host),
        };
        let (mut skipped, unchosen): (Vec<_>, Vec<_>) = windows.into_iter().partition(|window| {
            window.is_chosen() || self.covering_booking(host, &window.times, by).is_some()
        });
        // A window that lies inside another needs no booking of its own.
        skipped.dedup_by(|later, earlier| later.times.end <= earlier.times.end);
        let cautions: Vec<_> = skipped.iter().filter_map(ComingWindow::caution).collect();
        let skipped: Vec<_> = skipped.into_iter().map(|window| window.times).collect();

        let mut omissions: Vec<_> = unchosen
            .iter()
            .filter(|window| !lies_in_one_of(&window.times, &skipped))
            .map(|window| window.not_chosen(host))
            .collect();
        omissions.extend(self.conditional_schedules(host, &searched, &skipped));
        if skipped.is_empty() {
            return Err(self.nothing_to_skip(host, day, omissions));
        }

        let mut accepted = self.skip_windows(host, skipped, by)?;
        accepted.afterwards.extend(cautions);
        for (sentence, remedy) in omissions {
            accepted.sentences.push(sentence.into());
            accepted.afterwards.push(remedy.into());
        }
        accepted.drop_repeated_sentences();
        Ok(accepted)
    }

    /// The next window, if there is one, and the time until then.
    fn next_window(&self, host: &HostName) -> (Vec<ComingWindow>, Range<Timestamp>) {
        let now = self.now.civil;
        let next = SEARCHED_DAYS
            .into_iter()
            .find_map(|days| self.coming_windows(host, now, days).into_iter().next());

        let [_, most_days] = SEARCHED_DAYS;
        let end = next.as_ref().map_or(now + A_DAY * most_days, |window| window.times.start);
        (next.into_iter().collect(), now..end)
    }

    fn windows_of_day(
        &self,
        host: &HostName,
        day: &Range<Timestamp>,
    ) -> Result<Vec<ComingWindow>, CommandReply> {
        if day.end <= self.now.civil {
            return Err(CommandReply::refused("that day has passed", "name today or a later day"));
        }
        self.ensure_within_booking_horizon(day.start)?;

        // The cheapest hours of a window that opens on the day before may begin after midnight.
        let from = (day.start - A_DAY).max(self.now.civil);
        let mut windows = self.coming_windows(host, from, DAYS_COVERING_A_DAY);
        windows.retain(|window| window.may_begin_in(day));
        Ok(windows)
    }

    /// The windows of the schedules that have not begun, in order; of two that open together, the
    /// longer one first. Wakes for backups and upkeep are not among them.
    fn coming_windows(&self, host: &HostName, from: Timestamp, days: u32) -> Vec<ComingWindow> {
        let Some(policy) = self.policy else { return Vec::new() };
        let mut windows: Vec<_> = Agenda::of(policy, &[], None, from, days)
            .windows
            .into_iter()
            .filter(|window| window.host == *host && self.now.civil < window.opens)
            .filter_map(|window| ComingWindow::of(policy, window))
            .collect();
        windows.sort_by_key(|window| (window.times.start, Reverse(window.times.end)));
        windows
    }

    /// The schedules with `when:` that have a window still to open in the `searched` time, outside
    /// the `skipped` ones.
    fn conditional_schedules(
        &self,
        host: &HostName,
        searched: &Range<Timestamp>,
        skipped: &[Range<Timestamp>],
    ) -> Vec<Omission> {
        let from = searched.start.max(self.now.civil);
        let is_passed_over = |rule: &&Rule| {
            stretches::between(&rule.run, from, searched.end)
                .map(|window| window.opens..window.closes.unwrap_or(Timestamp::MAX))
                .any(|window| from <= window.start && !lies_in_one_of(&window, skipped))
        };

        self.policy
            .into_iter()
            .flat_map(|policy| policy.rules().iter())
            .filter(|rule| rule.hosts.contains(host) && rule.when.is_some())
            .filter(is_passed_over)
            .filter_map(|rule| {
                let (policy, condition) = (&rule.name, rule.when.as_ref()?);
                let sentence = format!(
                    "the schedule {policy} is not skipped, because it runs only when {condition}"
                );
                Some((sentence, format!("to keep {host} off then: {}", booking_command(host))))
            })
            .collect()
    }

    fn nothing_to_skip(
        &self,
        host: &HostName,
        day: Option<&Range<Timestamp>>,
        omissions: Vec<Omission>,
    ) -> CommandReply {
        let (sentences, remedies): (Vec<_>, Vec<_>) = omissions.into_iter().unzip();
        if let Some(remedy) = remedies.into_iter().next() {
            return CommandReply::refused(sentences.join("; "), remedy);
        }

        let when = match day {
            None => "",
            Some(day) if day.contains(&self.now.civil) => " that begins later today",
            Some(_) => " on that day",
        };
        refused!("no_window", host, when)
    }

    /// Books the host off for all of these windows, or for none.
    fn skip_windows(
        &self,
        host: &HostName,
        windows: Vec<Range<Timestamp>>,
        by: &str,
    ) -> Result<Accepted, CommandReply> {
        if windows.len() > BOOKINGS {
            return Err(CommandReply::refused(
                format!("{host} has more than {BOOKINGS} windows on that day"),
                format!("book the whole day: spot down {host} --from DAY --for 1d"),
            ));
        }

        let bookings = &self.ledger.host(host).off_bookings;
        let adds_a_booking = |window: &&Range<Timestamp>| {
            let replaces = bookings.iter().any(|old| old.by == by && old.from == window.start);
            !replaces && self.covering_booking(host, window, by).is_none()
        };
        ensure_room_for_bookings(
            host,
            bookings.len(),
            windows.iter().filter(adds_a_booking).count(),
        )?;

        let mut accepted = Accepted::default();
        for window in windows {
            // The earlier bookings have taken their numbers.
            let ledger =
                self.ledger_after(&accepted.entries).expect("a booking concerns no operation");
            let context = CommandContext { ledger: &ledger, ..*self };
            accepted.add(context.skip_window(host, window, by)?);
        }
        Ok(accepted)
    }

    /// Books the host off for one window, unless a booking of the same user covers that already.
    fn skip_window(
        &self,
        host: &HostName,
        window: Range<Timestamp>,
        by: &str,
    ) -> Result<Accepted, CommandReply> {
        let Some(covering) = self.covering_booking(host, &window, by) else {
            let hosts = std::slice::from_ref(host);
            return self.book_off(hosts, window.start, Some(window.end), None, by);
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

    fn covering_booking(
        &self,
        host: &HostName,
        window: &Range<Timestamp>,
        by: &str,
    ) -> Option<&OffBooking> {
        let Range { start, end } = *window;
        let needed_until =
            self.facts().map_or(end, |facts| settled_end(facts, host, start, end).min(end));
        self.ledger.host(host).off_bookings.iter().find(|booking| {
            booking.by == by && booking.from <= start && needed_until <= booking.until
        })
    }
}

fn booking_command(host: &HostName) -> String {
    format!("spot down {host} --from TIME --until TIME")
}

fn lies_in_one_of(window: &Range<Timestamp>, others: &[Range<Timestamp>]) -> bool {
    others.iter().any(|other| other.start <= window.start && window.end <= other.end)
}
