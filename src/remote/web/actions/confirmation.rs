//! The page that shows the effects of an action, with the button that confirms them.

use axum::response::Response;
use maud::{Markup, html};
use spot_planner::status::{
    BlockView, CommandPreview, DoorView, ModeCode, MoveView, ServiceTrouble, escaped,
};
use spot_service::CommandReply;

use super::form::{Action, ActionForm};
use super::keep_on::LaterEnds;
use crate::web::auth::Session;
use crate::web::buttons::{HostAction, encoded};
use crate::web::page::{PageContext, host_path};
use crate::web::{bookings, door_page};

/// The durations offered, in hours.
const HOURS: [(&str, &str); 6] =
    [("1", "1 h"), ("2", "2 h"), ("4", "4 h"), ("8", "8 h"), ("24", "1 day"), ("72", "3 days")];

/// The answer of the service to a request for a preview.
pub(super) type PreviewResult = Result<CommandReply, ServiceTrouble>;

/// Whether the action would now affect other people, or end an instruction, in a way that the page
/// with the button did not show.
pub(super) fn ends_more_than_was_shown(
    action: &Action,
    given: &ActionForm,
    preview: &PreviewResult,
) -> bool {
    let others = reasons_of_others(preview);
    if !others.is_empty() && others != given.others {
        return true;
    }

    // A booking replaces only its user's booking for the same time, as a double click does.
    if matches!(action, Action::Book(..)) || !given.from.is_empty() {
        return false;
    }

    let Some(shown_names) = &given.ends else { return false };
    let was_shown = |name: &str| shown_names.split_whitespace().any(|known| known == name);
    !ended_instructions(preview).split_whitespace().all(was_shown)
}

/// The reasons of other people who need the host, as the hidden field `others` has them.
pub(super) fn reasons_of_others(preview: &PreviewResult) -> String {
    match preview {
        Ok(CommandReply::Preview { others, .. }) => others.join("; "),
        _ => String::new(),
    }
}

/// The names of the instructions that an action would end, as the hidden field `ends` has them.
fn ended_instructions(preview: &PreviewResult) -> String {
    match preview {
        Ok(CommandReply::Preview { ends, .. }) => {
            ends.iter().cloned().collect::<Vec<_>>().join(" ")
        }
        _ => String::new(),
    }
}

/// The effects, and the button that confirms them.
pub(super) fn page(
    ctx: &PageContext<'_>,
    session: &Session,
    action: &Action,
    given: &ActionForm,
    preview: &PreviewResult,
) -> Response {
    let is_up = matches!(action, Action::Host(HostAction::Up, _) | Action::Start(_));
    let is_down = matches!(action, Action::Host(HostAction::Down, _));
    let is_booking = matches!(action, Action::Book(..));
    let host = action.host();
    let door = if is_up && host.is_some() { given.door(ctx) } else { None };
    let title = match door {
        Some(door) => format!("Start {}", door_page::name_of(ctx, door)),
        None => escaped(&action.title(ctx)),
    };

    let is_possible = matches!(preview, Ok(CommandReply::Preview { .. }));
    // If the action has a time, the button stays enabled after a refusal: the user may correct it.
    let has_time = is_booking || !given.from.is_empty() || !given.until.is_empty();
    let later_ends = LaterEnds::of(ctx, action, given);

    let body = html! {
        nav.crumbs aria-label="Breadcrumb" {
            a href="/" { "Overview" }
            @if let Some(host) = host { " / " a href=(host_path(&host.name)) { (escaped(host.name.as_str())) } }
        }
        h1 { (title) "?" }
        form.card.ask method="post" {
            @if is_booking { (bookings::fields(ctx, &given.from, &given.until)) }
            (effects_section(ctx, action, given, preview, door))
            div.fields {
                @if let Some(ends) = &later_ends { (ends.links(ctx, given)) }
                @else if is_possible && door.is_none() && (is_up || is_down) { (duration_links(given)) }
                @if door.is_none() && is_up && (is_possible || has_time) {
                    (end_field(given))
                    @if later_ends.is_none() { (start_later_field(given)) }
                }
                @if is_down && (is_possible || has_time) { (return_date_field(ctx, given)) }
                input type="hidden" name="door" value=(given.door);
                input type="hidden" name="form" value=(session.form);
                input type="hidden" name="hours" value=(given.hours);
                @if let Some(at) = given.begins { input type="hidden" name="begins" value=(at.to_string()); }
                @if let Some(key) = &given.key { input type="hidden" name="key" value=(key); }
                @if is_possible && is_up {
                    label for="because" { "Reason (optional)" }
                    input id="because" name="because" type="text" maxlength="200" value=(given.because);
                }
                p.choice {
                    button.primary type="submit" disabled[!is_possible && !has_time] {
                        @if is_booking { "Save booking" }
                        @else if is_down && has_to_wait(preview) { "Turn off when possible" }
                        @else { (title) }
                    }
                    a.button href=(action.result_page()) { "Back" }
                }
            }
        }
    };
    ctx.draw(&title, "/ask", &body)
}

/// The part of the form that the script replaces when a time is changed. Its hidden fields repeat
/// what it shows, so that the button confirms only that.
fn effects_section(
    ctx: &PageContext<'_>,
    action: &Action,
    given: &ActionForm,
    preview: &PreviewResult,
    door: Option<&DoorView>,
) -> Markup {
    let is_possible = matches!(preview, Ok(CommandReply::Preview { .. }));
    let is_booking = matches!(action, Action::Book(..));
    // Only a submitted form has the CSRF token; a link to this page has none.
    let was_submitted = !given.form.is_empty();

    html! {
        div id="effects" aria-live="polite" {
            @if let Some(why) = door.and_then(|door| door.why.as_ref()) {
                p.note.warn { (ctx.sentence(why)) }
            }
            @if is_possible && was_submitted && !given.times_were_shown() {
                p.note role="status" {
                    "Nothing has been done yet. This preview now uses the time you entered. "
                    "Check it, and confirm."
                }
            } @else if was_submitted && ends_more_than_was_shown(action, given, preview) {
                p.note role="status" {
                    "Nothing has been done yet, because something has changed since the page was "
                    "shown. Check the new preview, and confirm."
                }
            }
            (what_happens(ctx, action, preview))
            @if is_possible && !is_booking && ctx.status().mode == ModeCode::DryRun {
                p.note.warn { "This action is really carried out, although spot is in dry-run mode." }
            }
            input type="hidden" name="shown_from" value=(given.from);
            input type="hidden" name="shown_until" value=(given.until);
            input type="hidden" name="others" value=(reasons_of_others(preview));
            input type="hidden" name="ends" value=(ended_instructions(preview));
        }
    }
}

fn end_field(given: &ActionForm) -> Markup {
    html! {
        label for="until" { "Or until a time of your choice" }
        input id="until" name="until" type="datetime-local" value=(given.until);
    }
}

fn start_later_field(given: &ActionForm) -> Markup {
    html! {
        details.more open[!given.from.is_empty()] {
            summary { "Start later" }
            label for="from" { "From " }
            input id="from" name="from" type="datetime-local" value=(given.from);
        }
    }
}

fn return_date_field(ctx: &PageContext<'_>, given: &ActionForm) -> Markup {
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

/// The choice of durations. They are links, so that choosing one loads the preview for it.
fn duration_links(given: &ActionForm) -> Markup {
    let all = std::iter::once(("", "Default")).chain(HOURS);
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

fn what_happens(ctx: &PageContext<'_>, action: &Action, preview: &PreviewResult) -> Markup {
    let refused = |sentence: &str, remedy: Markup| {
        html! { p.note.bad { strong { (ctx.sentence(sentence)) } " " (remedy) } }
    };
    let (sentences, others, effects, plan) = match preview {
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
    let is_relevant = |block: &&BlockView| match (&block.host, action.host()) {
        (None, _) => !block.code.is_limit(),
        (Some(at), Some(host)) => *at == host.name,
        // That the host stays on afterwards does not hold up the guest.
        (Some(_), None) if let Action::StopGuest(guest) | Action::ReleaseGuest(guest) = action => {
            block.guest == Some(*guest)
        }
        // The service chooses the host of a guest, so what the start adds is shown.
        (Some(_), None) => !ctx.status().holds.contains(block),
    };
    let blocks: Vec<&BlockView> = plan.holds.iter().filter(is_relevant).collect();

    // Blocked actions are listed below with their remedies.
    let stays_on = reasons_to_stay_on(preview);
    let not_about_others = sentences.iter().filter(|sentence| !others.contains(sentence));

    html! {
        @if !stays_on.is_empty() {
            div.note.warn id="stays-on" {
                @for reason in stays_on { p { strong { (ctx.sentence(reason)) } } }
            }
        }
        @for sentence in others { p.note.warn { (ctx.text(sentence)) } }
        ul.plain {
            @for sentence in not_about_others { li.move { (ctx.text(sentence)) } }
        }
        @if is_for_now && !blocks.is_empty() {
            h2 { "Blocked for now" }
            ul.plain { @for block in blocks { (ctx.blocked(block)) } }
        }
        @for effect in effects { (guests(ctx, effect)) }
        // The effects on the guests already say what the next steps would.
        @if is_for_now && effects.is_empty() { (next_steps(ctx, &plan.moves)) }
    }
}

/// Whether a reason or a block keeps the host on for now.
fn has_to_wait(preview: &PreviewResult) -> bool {
    let Ok(CommandReply::Preview { effects, plan, .. }) = preview else { return false };
    effects.iter().any(|effect| {
        let keeps_on =
            |block: &BlockView| block.code.keeps_on() && block.host.as_ref() == Some(&effect.host);
        !effect.reasons.is_empty() || plan.holds.iter().any(keeps_on)
    })
}

/// Why the host cannot turn off yet, apart from blocks.
fn reasons_to_stay_on(preview: &PreviewResult) -> Vec<&String> {
    match preview {
        Ok(CommandReply::Preview { effects, .. }) => {
            effects.iter().flat_map(|effect| &effect.reasons).collect()
        }
        _ => Vec::new(),
    }
}

/// What will happen to each guest of a host, now or when it can turn off.
fn guests(ctx: &PageContext<'_>, effect: &CommandPreview) -> Markup {
    let (heading, guests) = match effect.later_guests.as_slice() {
        [] => ("Guests", effect.guests.as_slice()),
        later => ("When it turns off", later),
    };
    html! {
        @if !guests.is_empty() {
            h2 { (heading) }
            dl { @for guest in guests {
                dt { (ctx.guest(guest.guest)) } " "
                dd { (ctx.localise(&guest.what_will_happen())) }
            } }
        }
    }
}

/// The moves that the action adds to those that are planned or in progress anyway.
fn next_steps(ctx: &PageContext<'_>, moves: &[MoveView]) -> Markup {
    let planned = ctx.published.plan.moves.iter().map(|step| &step.purpose);
    let begun = ctx.status().operations.iter().map(|operation| &operation.purpose);
    let known: Vec<_> = planned.chain(begun).collect();
    let added: Vec<_> = moves.iter().filter(|step| !known.contains(&&step.purpose)).collect();

    html! {
        @if !added.is_empty() {
            details.more {
                summary { "What spot will do first" }
                ul.plain { @for step in added {
                    @if step.requests.is_empty() { li.move { (ctx.purpose(&step.purpose)) "." } }
                    @for request in &step.requests { li.move { (ctx.sentence(request)) } }
                } }
            }
        }
    }
}
