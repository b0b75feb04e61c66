//! The action that a URL names, the form that goes with it, and the command that both result in.

use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::DateTime;
use serde::Deserialize;
use spot_messages::{list, with_capital};
use spot_model::outside_time::{time_of_day, without_hour_24};
use spot_model::{HostName, Vmid};
use spot_planner::ledger::Wants;
use spot_planner::status::{DoorView, HostView};
use spot_service::{Command, CommandReply, GuestRef};
use url::form_urlencoded;

use crate::web::buttons::HostAction;
use crate::web::page::{PageContext, host_path};

/// A time in this year or a later one may be more than a [`Timestamp`] can hold.
const LAST_YEAR: u32 = 9999;

impl HostAction {
    fn command(self, ctx: &PageContext<'_>, host: &HostName, given: &ActionForm) -> Command {
        let host = host.clone();
        match self {
            // Starting a refused door anyway starts only the door's guest or host, for as long as
            // one request would have kept it on.
            HostAction::Up if let Some(door) = given.door(ctx) => Command::Up {
                hosts: if door.guest.is_none() { vec![host] } else { Vec::new() },
                guest: door.guest.map(Into::into),
                from: None,
                until: None,
                for_seconds: Some(door.idle_seconds),
                because: given.because().or_else(|| Some(format!("door {}", door.name))),
                alone: true,
            },
            HostAction::Up => given.lease(ctx, vec![host], None),
            HostAction::Down => {
                let until = local_time(ctx, &given.until);
                let for_seconds = given.seconds();
                Command::Down { hosts: vec![host], until, for_seconds, leave_others: false }
            }
            HostAction::Drain => Command::Drain { host, leave_others: false },
            HostAction::Undrain => Command::Undrain { host },
            HostAction::Release => Command::Release { host },
            HostAction::TestWake => Command::TestWake { host },
            HostAction::Freeze => Command::Freeze { host },
            HostAction::Unfreeze => Command::Unfreeze { host },
            HostAction::Undo => Command::UndoDown { host },
        }
    }
}

/// What a URL below `/ask` asks for.
pub(super) enum Action {
    Host(HostAction, Box<HostView>),
    Start(GuestRef),
    ReleaseGuest(Vmid),
    StopGuest(Vmid),
    Learn(Vmid),
    ForgetIdleLoad(Vmid),
    Book(Wants, Box<HostView>),
    /// Has only the name, because the host may have been renamed or removed since it was booked.
    CancelBooking(HostName),
}

impl Action {
    /// The action of `/ask/VERB/TARGET`; `None` for an unknown verb or host. The name of a guest is
    /// checked later, by the service.
    pub fn parse(ctx: &PageContext<'_>, verb: &str, target: &str) -> Option<Action> {
        let status = ctx.status();
        let host =
            status.hosts.iter().find(|host| host.name.as_str() == target).cloned().map(Box::new);
        let vmid = target.parse().ok().map(Vmid);

        Some(match verb {
            "release-guest" => Action::ReleaseGuest(vmid?),
            "stop-guest" => Action::StopGuest(vmid?),
            "learn" => Action::Learn(vmid?),
            "forget" => Action::ForgetIdleLoad(vmid?),
            "guest" => match vmid {
                Some(vmid) => Action::Start(GuestRef::Number(vmid)),
                None => Action::Start(GuestRef::Name(target.to_owned())),
            },
            "cancel" => {
                let is_booked =
                    status.bookings.iter().any(|booking| booking.host.as_str() == target);
                if !is_booked && host.is_none() {
                    return None;
                }
                Action::CancelBooking(HostName::new(target.to_owned()))
            }
            "up" => {
                // "Keep on" offers times after the planned power-off.
                let mut host = host?;
                ctx.published.add_forecast(std::slice::from_mut(&mut *host));
                Action::Host(HostAction::Up, host)
            }
            "book-on" => Action::Book(Wants::On, host?),
            "book-off" => Action::Book(Wants::Off, host?),
            _ => Action::Host(HostAction::all().find(|action| action.url_name() == verb)?, host?),
        })
    }

    pub fn command(&self, ctx: &PageContext<'_>, given: &ActionForm) -> Command {
        match self {
            Action::Host(action, host) => action.command(ctx, &host.name, given),
            Action::Start(guest) => given.lease(ctx, Vec::new(), Some(guest.clone())),
            Action::ReleaseGuest(guest) => Command::ReleaseGuest { guest: *guest },
            Action::StopGuest(guest) => Command::StopGuest { guest: (*guest).into() },
            Action::Learn(guest) => Command::Learn { guest: (*guest).into() },
            Action::ForgetIdleLoad(guest) => Command::ForgetIdleLoad { guest: (*guest).into() },
            Action::Book(wants, host) => given.booking(ctx, *wants, &host.name),
            Action::CancelBooking(host) => given.cancellation(host),
        }
    }

    pub fn host(&self) -> Option<&HostView> {
        match self {
            Action::Host(_, host) | Action::Book(_, host) => Some(host),
            Action::Start(_)
            | Action::ReleaseGuest(_)
            | Action::StopGuest(_)
            | Action::Learn(_)
            | Action::ForgetIdleLoad(_)
            | Action::CancelBooking(_) => None,
        }
    }

    /// Whether the action only ends an earlier instruction, such as a lease or a drain.
    pub fn only_ends_instruction(&self) -> bool {
        use HostAction::{Release, Undo, Undrain, Unfreeze};
        matches!(
            self,
            Action::Host(Undo | Release | Undrain | Unfreeze, _)
                | Action::ReleaseGuest(_)
                | Action::CancelBooking(_)
        )
    }

    /// The page that shows the result of the action.
    pub fn result_page(&self) -> String {
        match self {
            Action::Host(_, host) => host_path(&host.name),
            Action::Book(..) | Action::CancelBooking(_) => "/week".to_owned(),
            Action::Start(_)
            | Action::ReleaseGuest(_)
            | Action::StopGuest(_)
            | Action::Learn(_)
            | Action::ForgetIdleLoad(_) => "/".to_owned(),
        }
    }

    /// The heading of the confirmation page.
    pub fn title(&self, ctx: &PageContext<'_>, given: &ActionForm) -> String {
        match self {
            Action::Book(Wants::Off, _) if given.all => match given.all_hosts(ctx).as_str() {
                "" => "When should all hosts be off".to_owned(),
                hosts => format!("When should {hosts} be off"),
            },
            Action::Book(Wants::Off, host) if given.skip => {
                format!("Skip a window of {}", host.name)
            }
            Action::Start(GuestRef::Name(guest)) => format!("Start {guest}"),
            Action::Start(GuestRef::Number(vmid)) => format!("Start {}", ctx.guest(*vmid)),
            Action::StopGuest(vmid) => format!("Stop {}", ctx.guest(*vmid)),
            Action::Learn(vmid) => format!("Treat the load of {} as idle", ctx.guest(*vmid)),
            Action::ForgetIdleLoad(vmid) => format!("Forget the idle load of {}", ctx.guest(*vmid)),
            Action::ReleaseGuest(vmid) => format!("End your request for {}", ctx.guest(*vmid)),
            Action::Book(Wants::On, host) => format!("When should {} be on", host.name),
            Action::Book(Wants::Off, host) => format!("When should {} be off", host.name),
            Action::CancelBooking(_) => "Cancel this booking".to_owned(),
            Action::Host(action, host) => with_capital(&action.phrase(host)),
        }
    }
}

#[derive(Debug, Default, Deserialize)]
pub(super) struct ActionForm {
    /// The CSRF token, which every form of the session repeats.
    #[serde(default)]
    pub form: String,
    /// The chosen duration; empty for the default.
    #[serde(default)]
    pub hours: String,
    /// When the lease begins, in the zone of the page; empty for now.
    #[serde(default)]
    pub from: String,
    /// The beginning for which the effects were shown.
    #[serde(default)]
    pub shown_from: String,
    /// When the command ends, in the zone of the page: a day, a time of day, or both.
    #[serde(default)]
    pub until: String,
    /// The day of the end, if that was entered apart from its time.
    #[serde(default)]
    pub until_day: String,
    /// The user has typed the end, so the script no longer moves it with the start.
    #[serde(default)]
    pub end_typed: bool,
    /// A booking to be off is for all hosts that may sleep.
    #[serde(default)]
    pub all: bool,
    /// A booking to be off comes from the Skip button of a window.
    #[serde(default)]
    pub skip: bool,
    /// The hosts that `all` stood for when the effects were shown.
    #[serde(default)]
    pub shown_hosts: String,
    /// The end for which the effects were shown.
    #[serde(default)]
    pub shown_until: String,
    #[serde(default)]
    pub because: String,
    /// The reasons of other people who need the host, as the preview has shown them.
    #[serde(default)]
    pub others: String,
    /// The harm that the preview has shown, separated by semicolons.
    #[serde(default)]
    pub harm: String,
    /// The refused door that is started anyway.
    #[serde(default)]
    pub door: String,
    /// The beginning and the key of the booking that is cancelled.
    pub begins: Option<Timestamp>,
    pub key: Option<String>,
    /// The other hosts for which that booking is cancelled, separated by commas.
    pub with: Option<String>,
    /// The names of the instructions that the preview has shown to end, separated by spaces.
    pub ends: Option<String>,
}

impl ActionForm {
    /// Adds the day to an end that is only a time of day, and turns `24:00` into the next day.
    pub fn complete_end(&mut self, ctx: &PageContext<'_>) {
        self.from = without_hour_24(&self.from);

        let day = std::mem::take(&mut self.until_day);
        if self.until.is_empty() {
            self.until = day;
        } else if !day.is_empty() {
            self.until = format!("{day}T{}", self.until);
        } else if let Some(end) = self.first_after_start(ctx, &self.until) {
            self.until = end.strftime("%Y-%m-%dT%H:%M").to_string();
        }
        self.until = without_hour_24(&self.until);
    }

    /// The query that shows the form again with all that was entered or chosen.
    pub fn entered(&self) -> String {
        let fields = [
            ("from", self.from.clone()),
            ("until", self.until.clone()),
            ("until_day", self.until_day.clone()),
            ("end_typed", self.end_typed.to_string()),
            ("hours", self.hours.clone()),
            ("because", self.because.clone()),
            ("all", self.all.to_string()),
            ("skip", if self.skip { "true".to_owned() } else { String::new() }),
            ("door", self.door.clone()),
            ("begins", self.begins.map(|at| at.to_string()).unwrap_or_default()),
            ("key", self.key.clone().unwrap_or_default()),
            ("with", self.with.clone().unwrap_or_default()),
        ];

        let filled = fields.into_iter().filter(|(_, value)| !value.is_empty());
        form_urlencoded::Serializer::new(String::new()).extend_pairs(filled).finish()
    }

    /// When the action begins, on the clock of the page.
    pub fn start(&self, ctx: &PageContext<'_>) -> DateTime {
        self.from.parse().unwrap_or_else(|_| ctx.local.at(ctx.status().at).datetime())
    }

    /// When the clock first shows a time such as `23:00` after the action has begun.
    fn first_after_start(&self, ctx: &PageContext<'_>, time: &str) -> Option<DateTime> {
        let start = self.start(ctx);
        let same_day = start.date().to_datetime(time_of_day(time)?);
        if start < same_day { Some(same_day) } else { same_day.tomorrow().ok() }
    }

    /// The hosts that `all` stands for, as the field `shown_hosts` has them.
    pub fn all_hosts(&self, ctx: &PageContext<'_>) -> String {
        if self.all { list(ctx.status().sleepers().hosts) } else { String::new() }
    }

    /// The chosen duration, unless an end was entered in its place.
    pub fn seconds(&self) -> Option<u64> {
        if !self.until.is_empty() {
            return None;
        }
        self.hours.parse().ok().map(|hours: u64| hours.saturating_mul(3600))
    }

    fn because(&self) -> Option<String> {
        (!self.because.trim().is_empty()).then(|| self.because.clone())
    }

    fn lease(
        &self,
        ctx: &PageContext<'_>,
        hosts: Vec<HostName>,
        guest: Option<GuestRef>,
    ) -> Command {
        Command::Up {
            hosts,
            guest,
            from: local_time(ctx, &self.from),
            until: local_time(ctx, &self.until),
            for_seconds: self.seconds(),
            because: self.because(),
            alone: false,
        }
    }

    fn booking(&self, ctx: &PageContext<'_>, wants: Wants, host: &HostName) -> Command {
        let from = local_time(ctx, &self.from);
        let until = local_time(ctx, &self.until);
        let hosts = vec![host.clone()];

        match wants {
            Wants::On => Command::Up {
                hosts,
                guest: None,
                from,
                until,
                for_seconds: None,
                because: None,
                alone: false,
            },
            Wants::Off => Command::BookOff {
                hosts: if self.all { ctx.status().sleepers().hosts } else { hosts },
                from: from.unwrap_or(ctx.status().at),
                until,
                for_seconds: None,
            },
        }
    }

    fn cancellation(&self, host: &HostName) -> Command {
        match (&self.with, self.begins, self.key.clone()) {
            (Some(others), Some(from), Some(key)) => {
                let others = others.split(',').map(|other| HostName::new(other.to_owned()));
                let hosts = others.chain([host.clone()]).collect();
                Command::CancelSharedBooking { hosts, from, key }
            }
            (_, from, key) => Command::CancelBooking { host: host.clone(), from, key },
        }
    }

    /// The refusal for times that are invalid, past or in the wrong order. Without this check, an
    /// invalid time would count as an empty field.
    pub fn time_refusal(&self, ctx: &PageContext<'_>, action: &Action) -> Option<CommandReply> {
        let from = local_time(ctx, &self.from);
        let until = local_time(ctx, &self.until);
        let needs_both = matches!(action, Action::Book(..));
        let is_invalid = |field: &str, time: Option<Timestamp>| {
            time.is_none() && (needs_both || !field.is_empty())
        };
        let now = ctx.status().at;
        let is_out_of_range = |field: &str| {
            let (year, _) = field.split_once('-').unwrap_or_default();
            year.parse().is_ok_and(|year: u32| year >= LAST_YEAR)
        };

        let (sentence, remedy) = if is_out_of_range(&self.from) || is_out_of_range(&self.until) {
            ("That is too far ahead", "Check the year.")
        } else if is_invalid(&self.from, from) || is_invalid(&self.until, until) {
            let needed = if needs_both {
                "The start and the end each need a day and a time."
            } else {
                "A start needs a day and a time, and an end needs at least one of them."
            };
            ("A time is missing or invalid", needed)
        } else if from.is_some_and(|from| from <= now - Duration::from_mins(1)) {
            ("The start is in the past", "Choose a later one.")
        } else if until.is_some_and(|until| until <= now) {
            ("The end is in the past", "Choose a later one.")
        } else if until.is_some() && until <= from {
            ("The end is not after the start", "Choose a later end.")
        } else {
            return None;
        };
        Some(CommandReply::Refused { sentence: sentence.to_owned(), remedy: remedy.into() })
    }

    /// Whether the times and the hosts are still those for which the preview was made.
    pub fn was_previewed(&self, ctx: &PageContext<'_>) -> bool {
        self.from == self.shown_from
            && self.until == self.shown_until
            && self.all_hosts(ctx) == self.shown_hosts
    }

    pub fn door<'s>(&self, ctx: &'s PageContext<'_>) -> Option<&'s DoorView> {
        ctx.status().doors.iter().find(|door| door.name == self.door)
    }
}

/// The time in a field, in the zone of the page. A date stands for its midnight.
pub(super) fn local_time(ctx: &PageContext<'_>, field: &str) -> Option<Timestamp> {
    ctx.local.zone.to_timestamp(field.parse().ok()?).ok()
}
