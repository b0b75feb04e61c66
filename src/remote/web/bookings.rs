//! Bookings on the pages: the buttons that make or cancel one, and their list.

use std::time::Duration;

use jiff::{Timestamp, ToSpan, Zoned};
use maud::{Markup, html};
use spot_model::HostName;
use spot_planner::ledger::Wants;
use spot_planner::status::{BookingView, HostView, escaped};

use super::buttons::HostAction;
use super::page::{PageContext, encoded, host_path};

/// The length that the form proposes for a booking to be on.
const PROPOSED_LENGTH: Duration = Duration::from_hours(4);
/// The bookings of one command end less than this apart: a host stays off to the end of a window
/// that crosses the last midnight.
const SHARED_ENDS_WITHIN: Duration = Duration::from_hours(24);

/// The address of the form for a booking, with these times filled in.
pub(super) fn address(
    ctx: &PageContext<'_>,
    wants: Wants,
    host: &HostName,
    (from, until): (Timestamp, Timestamp),
) -> String {
    let action = match wants {
        Wants::On => "book-on",
        Wants::Off => "book-off",
    };

    // The fields have no seconds, so the end is rounded up.
    let until = until.checked_add(Duration::from_secs(59)).unwrap_or(until);
    let [from, until] =
        [from, until].map(|at| ctx.local.at(at).strftime("%Y-%m-%dT%H:%M").to_string());
    format!("/ask/{action}/{}?from={from}&until={until}", encoded(host.as_str()))
}

/// Whether the host can be booked to be on or off.
pub(super) fn is_possible(ctx: &PageContext<'_>, wants: Wants, host: &HostView) -> bool {
    let action = match wants {
        Wants::On => HostAction::Up,
        Wants::Off => HostAction::Down,
    };
    host.may_sleep() && !action.is_refused(ctx.status(), host)
}

/// The buttons of a host. Their forms propose tomorrow: its morning to be on, all of it to be off.
pub(super) fn buttons(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let proposals = || {
        let tomorrow = start_of_tomorrow(ctx)?;
        let morning = tomorrow.with().hour(9).build().ok()?.timestamp();
        Some([
            ("Turn on later", Wants::On, (morning, morning + PROPOSED_LENGTH)),
            (
                "Turn off later",
                Wants::Off,
                (tomorrow.timestamp(), tomorrow.tomorrow().ok()?.timestamp()),
            ),
        ])
    };

    html! {
        @if ctx.offers_actions() && host.switchable() && let Some(proposals) = proposals() {
            p.book {
                @for (label, wants, times) in proposals {
                    @if is_possible(ctx, wants, host) {
                        a.button href=(address(ctx, wants, &host.name, times)) {
                            span.unseen { (escaped(host.name.as_str())) ": " } (label)
                        }
                    }
                }
            }
        }
    }
}

/// The button for a holiday, if more than one host can be turned off. Its form proposes a week from
/// tomorrow.
pub(super) fn all_off_button(ctx: &PageContext<'_>) -> Markup {
    let proposal = || {
        let hosts = ctx.status().sleepers().hosts;
        let [first, _, ..] = &hosts[..] else { return None };
        let from = start_of_tomorrow(ctx)?;
        let until = from.checked_add(1.week()).ok()?;
        Some(address(ctx, Wants::Off, first, (from.timestamp(), until.timestamp())) + "&all=true")
    };

    html! {
        @if ctx.offers_actions() && let Some(address) = proposal() {
            a.button id="all-off" href=(address) title="For example, for a holiday." {
                "Turn all hosts off later"
            }
        }
    }
}

fn start_of_tomorrow(ctx: &PageContext<'_>) -> Option<Zoned> {
    ctx.local.at(ctx.status().at).tomorrow().ok()?.start_of_day().ok()
}

/// The present or next booking of a host, for its card.
pub(super) fn next(ctx: &PageContext<'_>, host: &HostName) -> Markup {
    let mut bookings = ctx.status().bookings.iter().filter(|booking| booking.host == *host);
    let Some(booking) = bookings.next() else { return Markup::default() };
    let later = bookings.count();

    html! {
        div.booking {
            p {
                "Booked " (booking.state()) " "
                span.hours { (ctx.period(booking.from, booking.until)) }
                @if let Some(guest) = booking.guest { " for " (ctx.guest(guest)) }
                @if later > 0 { " " a.small href={ (host_path(host)) "#bookings" } { "and " (later) " more" } }
            }
            (cancel_button(ctx, &SharedBooking::of_one_host(booking)))
        }
    }
}

/// The bookings of one host, or of all. The element is there even without any, so that live
/// updates can fill it.
pub(super) fn list(ctx: &PageContext<'_>, only: Option<&HostName>) -> Markup {
    let is_shown = |booking: &&BookingView| only.is_none_or(|host| booking.host == *host);
    let bookings = ctx.status().bookings_with_begun();
    let shown = SharedBooking::group(bookings.iter().filter(is_shown));
    html! {
        div.notes id="bookings" data-live {
            @if !shown.is_empty() {
                section.card aria-labelledby="bookings-title" {
                    h2 id="bookings-title" { "Bookings" }
                    ul.rows { @for booking in &shown { (row(ctx, booking)) } }
                }
            }
        }
    }
}

/// A booking, and those that the same person has made for other hosts and the same time.
struct SharedBooking<'b> {
    booking: &'b BookingView,
    others: Vec<&'b BookingView>,
}

impl<'b> SharedBooking<'b> {
    fn of_one_host(booking: &'b BookingView) -> SharedBooking<'b> {
        SharedBooking { booking, others: Vec::new() }
    }

    fn group(bookings: impl Iterator<Item = &'b BookingView>) -> Vec<SharedBooking<'b>> {
        let mut groups: Vec<SharedBooking<'b>> = Vec::new();
        for booking in bookings {
            match groups.iter_mut().find(|group| group.admits(booking)) {
                Some(group) => group.others.push(booking),
                None => groups.push(SharedBooking::of_one_host(booking)),
            }
        }
        groups
    }

    fn admits(&self, other: &BookingView) -> bool {
        let first = self.booking;
        (first.from, first.key()) == (other.from, other.key())
            && first.until.duration_since(other.until).unsigned_abs() < SHARED_ENDS_WITHIN
    }

    fn all(&self) -> impl Iterator<Item = &'b BookingView> {
        [self.booking].into_iter().chain(self.others.iter().copied())
    }

    /// `host2 and host3 off`
    fn subject(&self) -> String {
        let hosts = self.all().map(|booking| &booking.host);
        format!("{} {}", escaped(&spot_messages::list(hosts)), self.booking.state())
    }

    fn cancel_address(&self) -> String {
        let BookingView { host, from, .. } = self.booking;
        let (host, key) = (encoded(host.as_str()), encoded(&self.booking.key()));
        let address = format!("/ask/cancel/{host}?begins={from}&key={key}");

        let others: Vec<_> = self.others.iter().map(|other| encoded(other.host.as_str())).collect();
        if others.is_empty() { address } else { format!("{address}&with={}", others.join(",")) }
    }
}

fn row(ctx: &PageContext<'_>, shared: &SharedBooking<'_>) -> Markup {
    let booking = shared.booking;
    html! {
        li {
            p {
                strong { (shared.subject()) } " "
                span.hours { (ctx.period(booking.from, booking.until)) } " "
                @for other in shared.others.iter().filter(|other| other.until != booking.until) {
                    span.hours { "(" (escaped(other.host.as_str())) " until " (ctx.when(other.until)) ")" } " "
                }
                span.small {
                    "Booked by " (ctx.localise(&booking.by))
                    @if let Some(guest) = booking.guest { " for " (ctx.guest(guest)) }
                }
                @for why in shared.all().filter_map(|booking| ctx.published.against_booking(booking)) {
                    " " span.small { (ctx.sentence(&why)) }
                }
            }
            (cancel_button(ctx, shared))
        }
    }
}

fn cancel_button(ctx: &PageContext<'_>, shared: &SharedBooking<'_>) -> Markup {
    let times = ctx.period(shared.booking.from, shared.booking.until);
    html! {
        @if ctx.offers_actions() {
            a.button href=(shared.cancel_address()) {
                "Cancel" span.unseen { " " (shared.subject()) " " (times) }
            }
        }
    }
}
