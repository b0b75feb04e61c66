//! Actions on a host or a guest: a page with the effects, and the button that confirms them.
//!
//! The button is only on the page that shows the plan, so no action happens without it. The
//! request goes into the same mailbox as those of the command line.
//!
//! **Does not know:** whether a request is possible; the plan and the safety check decide.

use std::time::Duration;

use axum::Router;
use axum::extract::{Form, Path, Query, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::get;
use jiff::Timestamp;
use maud::{Markup, html};
use serde::Deserialize;
use spot_messages::{BlockCode, advice};
use spot_model::{HostName, Vmid};
use spot_planner::ledger::Wants;
use spot_planner::status::{
    BlockView, CommandPreview, CommandState, CommandView, DoorView, HostView, ModeCode, MoveView,
    ServiceTrouble, plain,
};
use spot_service::{Command, CommandReply, GuestRef, Submission};
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::oneshot;

use super::auth::{Session, is_same_origin};
use super::buttons::{HostAction, address, encoded, start_guest};
use super::page::{PageContext, host_path, refusal, refusal_with};
use super::prose::with_capital;
use super::{Web, bookings, door_page, guests, login};

/// Longer than a request may wait for its turn.
const TURN_WITHIN: Duration = Duration::from_secs(40);
/// How often the preview is repeated while `spot` still has to read the configuration of guests.
const READINGS: usize = 2;
/// The durations offered, in hours.
const HOURS: [(&str, &str); 6] =
    [("1", "1 h"), ("2", "2 h"), ("4", "4 h"), ("8", "8 h"), ("24", "1 day"), ("72", "3 days")];

impl HostAction {
    fn ask(self, ctx: &PageContext<'_>, host: &HostName, given: &ActionForm) -> Command {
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
                // A date replaces the duration that was chosen before.
                let until = local_time(ctx, &given.until);
                let for_seconds = if until.is_some() { None } else { given.seconds() };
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

/// What an address asks for.
enum Action {
    Host(HostAction, Box<HostView>),
    Start(GuestRef),
    ReleaseGuest(Vmid),
    StopGuest(Vmid),
    Book(Wants, Box<HostView>),
    /// The host may have been renamed or removed since it was booked.
    CancelBooking(HostName),
}

impl Action {
    fn command(&self, ctx: &PageContext<'_>, given: &ActionForm) -> Command {
        match self {
            Action::Host(want, host) => want.ask(ctx, &host.name, given),
            Action::Start(guest) => given.lease(ctx, Vec::new(), Some(guest.clone())),
            Action::ReleaseGuest(guest) => Command::ReleaseGuest { guest: *guest },
            Action::StopGuest(guest) => Command::StopGuest { guest: (*guest).into() },
            Action::Book(wants, host) => given.booking(ctx, *wants, &host.name),
            Action::CancelBooking(host) => Command::CancelBooking {
                host: host.clone(),
                from: given.begins,
                key: given.key.clone(),
            },
        }
    }

    fn host(&self) -> Option<&HostView> {
        match self {
            Action::Host(_, host) | Action::Book(_, host) => Some(host),
            Action::Start(_)
            | Action::ReleaseGuest(_)
            | Action::StopGuest(_)
            | Action::CancelBooking(_) => None,
        }
    }

    /// Whether all it does is to end an instruction.
    fn takes_back(&self) -> bool {
        use HostAction::{Release, Undo, Undrain, Unfreeze};
        matches!(
            self,
            Action::Host(Undo | Release | Undrain | Unfreeze, _)
                | Action::ReleaseGuest(_)
                | Action::CancelBooking(_)
        )
    }

    /// The page that shows its result.
    fn result_page(&self) -> String {
        match self {
            Action::Host(_, host) => host_path(&host.name),
            Action::Book(..) | Action::CancelBooking(_) => "/week".to_owned(),
            Action::Start(_) | Action::ReleaseGuest(_) | Action::StopGuest(_) => {
                guests::ADDRESS.to_owned()
            }
        }
    }

    /// The heading of its page.
    fn title(&self, ctx: &PageContext<'_>) -> String {
        match self {
            Action::Start(GuestRef::Name(guest)) => format!("Start {guest}"),
            Action::Start(GuestRef::Number(vmid)) => format!("Start {}", ctx.guest(*vmid)),
            Action::StopGuest(vmid) => format!("Stop {}", ctx.guest(*vmid)),
            Action::ReleaseGuest(vmid) => format!("End your request for {}", ctx.guest(*vmid)),
            Action::Book(Wants::On, host) => format!("When should {} be on", host.name),
            Action::Book(Wants::Off, host) => format!("When should {} be off", host.name),
            Action::CancelBooking(_) => "Cancel this booking".to_owned(),
            Action::Host(want, host) => with_capital(&want.phrase(host)),
        }
    }
}

#[derive(Debug, Default, Deserialize)]
struct ActionForm {
    /// The CSRF token, which every form of the session repeats.
    #[serde(default)]
    form: String,
    #[serde(default)]
    hours: String,
    /// When the lease begins, in the zone of the page; empty for now.
    #[serde(default)]
    from: String,
    /// The beginning for which the effects were shown.
    #[serde(default)]
    shown_from: String,
    /// The day on which a host that is turned off follows its schedule again.
    #[serde(default)]
    until: String,
    /// The day for which the effects were shown.
    #[serde(default)]
    shown_until: String,
    #[serde(default)]
    because: String,
    /// The shown reasons of other people who need the host.
    #[serde(default)]
    others: String,
    /// The refused door that is started anyway.
    #[serde(default)]
    door: String,
    /// The beginning and the key of the booking that is cancelled.
    begins: Option<Timestamp>,
    key: Option<String>,
    /// The names of the instructions that the preview has shown to end, separated by spaces.
    ends: Option<String>,
}

impl ActionForm {
    fn seconds(&self) -> Option<u64> {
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
            until: None,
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
                hosts,
                from: from.unwrap_or(ctx.status().at),
                until,
                for_seconds: None,
            },
        }
    }

    /// Refuses what is not a valid future time, so that it is not taken for an empty field.
    fn mistimed(&self, ctx: &PageContext<'_>, action: &Action) -> Option<CommandReply> {
        let from = local_time(ctx, &self.from);
        let until = local_time(ctx, &self.until);
        let needs_both = matches!(action, Action::Book(..));
        let is_unread = |field: &str, time: Option<Timestamp>| {
            time.is_none() && (needs_both || !field.is_empty())
        };
        let now = ctx.status().at;
        let (sentence, remedy) = if is_unread(&self.from, from) || is_unread(&self.until, until) {
            ("A date is missing or incomplete", "Enter all of it.")
        } else if from.is_some_and(|from| from <= now - Duration::from_mins(1)) {
            ("The beginning is in the past", "Choose a later one.")
        } else if until.is_some_and(|until| until <= now) {
            ("The end is in the past", "Choose a later one.")
        } else if until.is_some() && until <= from {
            ("The end is not after the beginning", "Choose a later end.")
        } else {
            return None;
        };
        Some(CommandReply::Refused { sentence: sentence.to_owned(), remedy: remedy.into() })
    }

    fn times_were_shown(&self) -> bool {
        self.from == self.shown_from && self.until == self.shown_until
    }

    fn door<'s>(&self, ctx: &'s PageContext<'_>) -> Option<&'s DoorView> {
        ctx.status().doors.iter().find(|door| door.name == self.door)
    }
}

/// The time in a field, in the zone of the page. A date stands for its midnight.
fn local_time(ctx: &PageContext<'_>, field: &str) -> Option<Timestamp> {
    ctx.local.zone.to_timestamp(field.parse().ok()?).ok()
}

pub(super) fn routes() -> Router<Web> {
    Router::new().route("/ask/{want}/{host}", get(show).post(ask)).route("/ask/guest", get(typed))
}

#[derive(Deserialize)]
struct TypedGuest {
    #[serde(default)]
    name: String,
}

/// A form cannot put what was typed into a path by itself.
async fn typed(Query(TypedGuest { name }): Query<TypedGuest>) -> Redirect {
    match name.trim() {
        "" => Redirect::to("/"),
        name => Redirect::to(&start_guest(name)),
    }
}

/// The main button of a host, or why it has none. Without a login it leads to the login first.
pub(super) fn switch(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    html! {
        @if ctx.offers_actions() && let Some(want) = HostAction::primary(ctx.status(), host) {
            @let (title, meaning) = want.label_and_description(host);
            a.button.switch href=(address(want, host)) data-want=(want.url_name()) title=(meaning) {
                (title) span.unseen { " " (plain(host.name.as_str())) }
            }
        } @else if host.tier.is_none() {
            // An always-on host needs no such label: the reason on its card says so already.
            span.fixed { "Not managed" }
        }
    }
}

/// What was asked of a host and is not done, or no longer.
pub(super) fn commands(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let of_host =
        || ctx.status().commands.iter().flatten().filter(|command| command.host == host.name);
    let matters = |command: &&CommandView| match command.state {
        CommandState::Done => false,
        // The command that replaced it says what happens now.
        CommandState::Cancelled => !of_host().any(|other| other.since > command.since),
        CommandState::UnderWay | CommandState::Refused | CommandState::Late => true,
    };
    let is_on_card = |code: &BlockCode| host.holds.iter().any(|hold| hold.code == *code);
    let listed: Vec<&CommandView> = of_host().filter(matters).collect();
    html! {
        @if !listed.is_empty() {
            ul.plain aria-label={ "Commands for " (plain(host.name.as_str())) } {
                @for command in listed {
                    li.move {
                        // The card shows a block by itself, with its remedy.
                        @let is_blocked = command.hold.iter().any(is_on_card);
                        p {
                            @if is_blocked { "The command is waiting." }
                            @else { (ctx.sentence(&command.sentence)) }
                            span.dim {
                                " Requested"
                                @if let Some(by) = &command.by { " by " (ctx.localise(by)) }
                                " at " (ctx.when(command.since)) "."
                            }
                        }
                        @let is_cancelled = command.state == CommandState::Cancelled;
                        @if !is_blocked && !is_cancelled { (ctx.remedy(&command.remedy)) }
                    }
                }
            }
        }
    }
}

/// The actions on a host beside its main button, with descriptions.
pub(super) fn actions(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let main = HostAction::primary(ctx.status(), host);
    let mut fitting: Vec<HostAction> = Vec::new();
    if ctx.offers_actions() {
        fitting
            .extend(HostAction::all().filter(|want| want.applies_to(host) && Some(*want) != main));
    }
    html! {
        section.card id="actions" data-live aria-labelledby="actions-title" {
            h2 id="actions-title" { "More actions" }
            (bookings::buttons(ctx, host))
            @if fitting.is_empty() && !(ctx.offers_actions() && host.switchable()) {
                p.empty { "No other action is available." }
            }
            ul.actions {
                @for want in fitting {
                    @let (title, meaning) = want.label_and_description(host);
                    li {
                        a.button href=(address(want, host)) {
                            (title) span.unseen { " " (plain(host.name.as_str())) }
                        }
                        span.dim { (meaning) }
                    }
                }
            }
        }
    }
}

/// The action in a URL, if it and its host exist. The service judges the name of a guest.
fn named(ctx: &PageContext<'_>, want: &str, host: &str) -> Option<Action> {
    if want == "release-guest" {
        return Some(Action::ReleaseGuest(Vmid(host.parse().ok()?)));
    }
    if want == "stop-guest" {
        return Some(Action::StopGuest(Vmid(host.parse().ok()?)));
    }
    if want == "cancel" {
        let is_booked = ctx.status().bookings.iter().any(|booking| booking.host.as_str() == host);
        let is_known = ctx.status().hosts.iter().any(|known| known.name.as_str() == host);
        return (is_booked || is_known)
            .then(|| Action::CancelBooking(HostName::new(host.to_owned())));
    }
    if want == "guest" {
        let number = host.parse().ok().map(|number| GuestRef::Number(Vmid(number)));
        return Some(Action::Start(number.unwrap_or_else(|| GuestRef::Name(host.to_owned()))));
    }
    let host = ctx.status().hosts.iter().find(|known| known.name.as_str() == host)?;
    let host = Box::new(host.clone());
    Some(match want {
        "book-on" => Action::Book(Wants::On, host),
        "book-off" => Action::Book(Wants::Off, host),
        _ => Action::Host(HostAction::all().find(|action| action.url_name() == want)?, host),
    })
}

pub(super) fn nothing_there() -> Response {
    let sentence = "No such host, or no such action.";
    let remedy = "The overview shows every host and what can be done with it.";
    refusal(StatusCode::NOT_FOUND, sentence, remedy)
}

async fn show(
    State(web): State<Web>,
    headers: HeaderMap,
    Path((want, host)): Path<(String, String)>,
    Query(given): Query<ActionForm>,
) -> Response {
    let ctx = PageContext::new(&web, &headers);
    let Some(session) = &ctx.session else { return unknown_asker(&web) };
    let Some(action) = named(&ctx, &want, &host) else { return nothing_there() };
    if let Some(refused) = given.mistimed(&ctx, &action) {
        let page = confirmation(&ctx, session, &action, &given, &Ok(refused));
        return (StatusCode::BAD_REQUEST, page).into_response();
    }
    let shown = preview(&web, action.command(&ctx, &given), &session.by).await;
    confirmation(&ctx, session, &action, &given, &shown)
}

async fn ask(
    State(web): State<Web>,
    headers: HeaderMap,
    Path((want, host)): Path<(String, String)>,
    Form(given): Form<ActionForm>,
) -> Response {
    let ctx = PageContext::new(&web, &headers);
    let Some(session) = &ctx.session else { return unknown_asker(&web) };
    if !is_same_origin(&headers) || !session.has_token(&given.form) {
        return login::invalid_form();
    }
    let Some(action) = named(&ctx, &want, &host) else { return nothing_there() };
    if let Some(refused) = given.mistimed(&ctx, &action) {
        let page = confirmation(&ctx, session, &action, &given, &Ok(refused));
        return (StatusCode::BAD_REQUEST, page).into_response();
    }
    let mut command = action.command(&ctx, &given);
    if action.takes_back()
        && let Some(ends) = &given.ends
    {
        let shown = ends.split_whitespace().map(str::to_owned).collect();
        command = Command::EndOnly { command: Box::new(command), shown };
    } else {
        // The button confirms the effect only on the people and for the time listed beside it.
        let shown = preview(&web, command.clone(), &session.by).await;
        if ends_more_than_was_shown(&action, &given, &shown) || !given.times_were_shown() {
            return confirmation(&ctx, session, &action, &given, &shown);
        }
        if others(&shown).is_empty() {
            command = command.clone().leaving_others().unwrap_or(command);
        }
    }
    match put(&web, command, &session.by).await {
        Ok(CommandReply::Accepted { .. }) => Redirect::to(&action.result_page()).into_response(),
        Ok(CommandReply::Refused { sentence, remedy }) => {
            refusal_with(StatusCode::CONFLICT, &ctx.title(&sentence), &ctx.text(&remedy))
        }
        Ok(CommandReply::Confirm { sentence }) => {
            refusal(StatusCode::CONFLICT, &ctx.title(&sentence), "Use the command line for this.")
        }
        Ok(CommandReply::Preview { .. }) => refusal(StatusCode::CONFLICT, "Nothing was done.", ""),
        Err(trouble) => {
            refusal(StatusCode::SERVICE_UNAVAILABLE, &trouble.sentence, &trouble.remedy)
        }
    }
}

pub(super) fn unknown_asker(web: &Web) -> Response {
    match web.0.settings.password {
        Some(_) => {
            login::login_required(Some("Log in to start guests, and to turn hosts on and off."))
        }
        None => login::read_only(),
    }
}

/// Previews the effects. `spot` reads missing guest configurations before the next preview.
async fn preview(web: &Web, of: Command, by: &str) -> Result<CommandReply, ServiceTrouble> {
    let ask = Command::Preview { of: Box::new(of) };
    let unread = |shown: &Result<CommandReply, ServiceTrouble>| match shown {
        Ok(CommandReply::Preview { effects, .. }) => effects.iter().any(CommandPreview::unknown),
        _ => false,
    };
    let mut shown = put(web, ask.clone(), by).await;
    for _ in 0..READINGS {
        if !unread(&shown) {
            break;
        }
        shown = put(web, ask.clone(), by).await;
    }
    shown
}

/// Sends a request to the service and waits for the answer.
pub(super) async fn put(web: &Web, ask: Command, by: &str) -> Result<CommandReply, ServiceTrouble> {
    let trouble = |(sentence, remedy)| ServiceTrouble { sentence, remedy };
    let (answer, answered) = oneshot::channel();
    // The page with the button was the confirmation.
    let asking =
        Submission { command: ask, by: by.to_owned(), confirmed: true, reply_to: Some(answer) };
    match web.0.feed.mailbox.try_send(asking) {
        Ok(()) => {}
        Err(TrySendError::Closed(_)) => return Err(trouble(advice!(PAGE, "stopping"))),
        Err(TrySendError::Full(_)) => {
            return Err(trouble((
                "spot has too many requests to answer".to_owned(),
                "Wait a few seconds and try again.".to_owned(),
            )));
        }
    }
    match tokio::time::timeout(TURN_WITHIN, answered).await {
        Ok(Ok(asked)) => Ok(asked),
        Ok(Err(_dropped)) => Err(trouble(advice!(PAGE, "stopping"))),
        Err(_late) => Err(trouble((
            "spot is busy and may still carry out your command".to_owned(),
            "The history shows whether it did.".to_owned(),
        ))),
    }
}

/// Whether the action would now affect other people, or end an instruction, in a way that the page
/// with the button did not show.
fn ends_more_than_was_shown(
    action: &Action,
    given: &ActionForm,
    preview: &Result<CommandReply, ServiceTrouble>,
) -> bool {
    let others = others(preview);
    if !others.is_empty() && others != given.others {
        return true;
    }
    // A booking replaces only its user's booking for the same time, as a double click does.
    if matches!(action, Action::Book(..)) || !given.from.is_empty() {
        return false;
    }
    let Some(shown) = &given.ends else { return false };
    let was_shown = |name: &str| shown.split_whitespace().any(|known| known == name);
    !ends(preview).split_whitespace().all(was_shown)
}

/// The reasons of other people who need the host.
fn others(shown: &Result<CommandReply, ServiceTrouble>) -> String {
    match shown {
        Ok(CommandReply::Preview { others, .. }) => others.join("; "),
        _ => String::new(),
    }
}

/// The names of the instructions that an action would end.
fn ends(shown: &Result<CommandReply, ServiceTrouble>) -> String {
    match shown {
        Ok(CommandReply::Preview { ends, .. }) => Vec::from_iter(ends.iter().cloned()).join(" "),
        _ => String::new(),
    }
}

/// The effects, and the button that confirms them.
fn confirmation(
    ctx: &PageContext<'_>,
    session: &Session,
    asked: &Action,
    given: &ActionForm,
    shown: &Result<CommandReply, ServiceTrouble>,
) -> Response {
    let is_up = matches!(asked, Action::Host(HostAction::Up, _) | Action::Start(_));
    let is_down = matches!(asked, Action::Host(HostAction::Down, _));
    let is_booking = matches!(asked, Action::Book(..));
    let host = asked.host();
    let door = if is_up && host.is_some() { given.door(ctx) } else { None };
    let action = match door {
        Some(door) => format!("Start {}", door_page::name_of(ctx, door)),
        None => plain(&asked.title(ctx)),
    };
    let possible = matches!(shown, Ok(CommandReply::Preview { .. }));
    // Another time may make it possible.
    let has_time = is_booking || !given.from.is_empty() || !given.until.is_empty();
    let body = html! {
        nav.crumbs aria-label="Breadcrumb" {
            a href="/" { "Overview" }
            @if let Some(host) = host { " / " a href=(host_path(&host.name)) { (plain(host.name.as_str())) } }
        }
        h1 { (action) "?" }
        form.card.ask method="post" {
            @if is_booking { (bookings::fields(ctx, &given.from, &given.until)) }
            (effects_section(ctx, asked, given, shown, door))
            div.fields {
                @if possible && door.is_none() && (is_up || is_down) { (lengths(is_up, given)) }
                @if door.is_none() && is_up { (later(given)) }
                @if is_down && (possible || has_time) { (return_date(ctx, given)) }
                input type="hidden" name="door" value=(given.door);
                input type="hidden" name="form" value=(session.form);
                input type="hidden" name="hours" value=(given.hours);
                @if let Some(at) = given.begins { input type="hidden" name="begins" value=(at.to_string()); }
                @if let Some(key) = &given.key { input type="hidden" name="key" value=(key); }
                @if possible && is_up {
                    label for="because" { "Reason (optional)" }
                    input id="because" name="because" type="text" maxlength="200" value=(given.because);
                }
                p.choice {
                    button.primary type="submit" disabled[!possible && !has_time] {
                        @if is_booking { "Save booking" } @else { (action) }
                    }
                    a.button href=(asked.result_page()) { "Back" }
                }
            }
        }
    };
    ctx.draw(&action, "/ask", &body)
}

/// The part of the form that the script replaces when a time is changed. Its hidden fields repeat
/// what it shows, so that the button confirms only that.
fn effects_section(
    ctx: &PageContext<'_>,
    asked: &Action,
    given: &ActionForm,
    shown: &Result<CommandReply, ServiceTrouble>,
    door: Option<&DoorView>,
) -> Markup {
    let possible = matches!(shown, Ok(CommandReply::Preview { .. }));
    let is_booking = matches!(asked, Action::Book(..));
    html! {
        div id="effects" aria-live="polite" {
            @if let Some(why) = door.and_then(|door| door.why.as_ref()) {
                p.note.warn { (ctx.sentence(why)) }
            }
            @if possible && !given.form.is_empty() && !given.times_were_shown() {
                p.note role="status" {
                    "Nothing has been done yet. This preview now uses the time you entered. "
                    "Check it, and confirm."
                }
            } @else if !given.form.is_empty() && ends_more_than_was_shown(asked, given, shown) {
                p.note role="status" {
                    "Nothing has been done yet, because something has changed since the page was "
                    "shown. Check the new preview, and confirm."
                }
            }
            (what_happens(ctx, asked, shown))
            @if possible && !is_booking && ctx.status().mode == ModeCode::DryRun {
                p.note.warn { "This action is really carried out, although spot is in dry-run mode." }
            }
            input type="hidden" name="shown_from" value=(given.from);
            input type="hidden" name="shown_until" value=(given.until);
            input type="hidden" name="others" value=(others(shown));
            input type="hidden" name="ends" value=(ends(shown));
        }
    }
}

fn later(given: &ActionForm) -> Markup {
    html! {
        details.more open[!given.from.is_empty()] {
            summary { "Start later" }
            label for="from" { "From " }
            input id="from" name="from" type="datetime-local" value=(given.from);
        }
    }
}

fn return_date(ctx: &PageContext<'_>, given: &ActionForm) -> Markup {
    let tomorrow = ctx.local.at(ctx.status().at).date().tomorrow().ok();
    let label = "Or until a date, for example the end of a holiday";
    let meaning = "The host follows its schedule again from the start of that day.";
    html! {
        label for="until" { (label) }
        input id="until" name="until" type="date" min=[tomorrow] value=(given.until)
            aria-describedby="until-help";
        p.small id="until-help" { (meaning) }
    }
}

/// Links, so that the effects are shown for the chosen duration before it is confirmed.
fn lengths(is_up: bool, given: &ActionForm) -> Markup {
    let usual = if is_up { "As its policy says" } else { "Until its next window" };
    let all = std::iter::once(("", usual)).chain(HOURS);
    let from = match given.from.as_str() {
        "" => String::new(),
        from => format!("&from={}", encoded(from)),
    };
    html! {
        p.label id="length" { "For how long" }
        ul.lengths aria-labelledby="length" {
            @for (hours, name) in all {
                @let current = (hours == given.hours && given.until.is_empty()).then_some("true");
                li { a href={ "?hours=" (hours) (from) } aria-current=[current] { (name) } }
            }
        }
    }
}

fn what_happens(
    ctx: &PageContext<'_>,
    action: &Action,
    shown: &Result<CommandReply, ServiceTrouble>,
) -> Markup {
    let refused = |sentence: &str, remedy: Markup| {
        html! { p.note.bad { strong { (ctx.sentence(sentence)) } " " (remedy) } }
    };
    let (sentences, others, effects, plan) = match shown {
        Ok(CommandReply::Preview { sentences, others, effects, plan, .. }) => {
            (sentences, others, effects, plan)
        }
        Ok(CommandReply::Refused { sentence, remedy }) => {
            return refused(sentence, ctx.text(remedy));
        }
        Err(ServiceTrouble { sentence, remedy }) => return refused(sentence, ctx.sentence(remedy)),
        Ok(CommandReply::Accepted { .. } | CommandReply::Confirm { .. }) => {
            return html! { p.note.bad { "No preview is available for this action." } };
        }
    };
    // What is blocked or planned now says nothing about a later time.
    let is_for_now = !matches!(action, Action::Book(..) | Action::CancelBooking(_));
    let is_relevant = |hold: &&BlockView| match (&hold.host, action.host()) {
        (None, _) => !hold.code.is_limit(),
        (Some(at), Some(host)) => *at == host.name,
        // The service chooses the host of a guest, so what the start adds is shown.
        (Some(_), None) => !ctx.status().holds.contains(hold),
    };
    let holds: Vec<&BlockView> = plan.holds.iter().filter(is_relevant).collect();
    // Blocked actions are listed below with their remedies.
    let stays_on = Vec::from_iter(effects.iter().flat_map(|effect| &effect.reasons));
    let effects = effects.iter().filter_map(CommandPreview::of_guests);
    let not_about_others = sentences.iter().filter(|sentence| !others.contains(sentence));
    html! {
        @if !stays_on.is_empty() {
            div.note.warn id="stays-on" {
                @for reason in stays_on { p { strong { (ctx.sentence(reason)) } } }
                p { "You can still confirm. spot then powers the host off as soon as it is no \
                     longer needed." }
            }
        }
        @for sentence in others { p.note.warn { (ctx.text(sentence)) } }
        ul.plain {
            @for sentence in not_about_others { li.move { (ctx.text(sentence)) } }
            @for sentence in effects { li.move { (ctx.sentence(&sentence)) } }
        }
        @if is_for_now && !holds.is_empty() {
            h2 { "Blocked for now" }
            ul.plain { @for hold in holds { (ctx.blocked(hold)) } }
        }
        @if is_for_now && !plan.moves.is_empty() { (next_steps(ctx, &plan.moves)) }
    }
}

fn next_steps(ctx: &PageContext<'_>, moves: &[MoveView]) -> Markup {
    html! {
        details.more {
            summary { "The next steps" }
            ul.plain { @for planned in moves { li.move {
                p { (ctx.purpose(&planned.purpose)) ": " (ctx.words(&planned.because)) "." }
                @for request in &planned.requests { p.small { (ctx.sentence(request)) } }
            } } }
        }
    }
}
