//! The page that shows the effects of an action, with the button that confirms them.

use axum::response::Response;
use maud::{Markup, html};
use spot_messages::{BlockCode, list};
use spot_planner::status::{
    BlockView, CommandPreview, DoorView, GuestPreview, ModeCode, MoveView, ServiceTrouble,
    StateCode, escaped,
};
use spot_service::CommandReply;

use super::form::{Action, ActionForm};
use super::keep_on::LaterEnds;
use super::{durations, time_fields};
use crate::web::auth::Session;
use crate::web::buttons::HostAction;
use crate::web::door_page;
use crate::web::page::{PageContext, host_path, is_skipped_backup};

/// The answer of the service to a request for a preview.
pub(super) type PreviewResult = Result<CommandReply, ServiceTrouble>;

/// Whether the action would now do harm, affect other people, or end an instruction, in a way that
/// the page with the button did not show.
pub(super) fn does_more_than_was_shown(
    action: &Action,
    given: &ActionForm,
    preview: &PreviewResult,
) -> bool {
    let is_known = |harm: &String| given.harm.split(';').any(|shown| shown == harm);
    if !harm(preview).iter().all(is_known) {
        return true;
    }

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

fn harm(preview: &PreviewResult) -> Vec<String> {
    preview.iter().flat_map(CommandReply::harm).collect()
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
    // A drained host stays off until it is undrained, so no end would bring it back.
    let is_timed_down = is_down && action.host().is_some_and(|host| !host.draining);
    let is_booking = matches!(action, Action::Book(..));
    let host = action.host().filter(|_| !given.all);
    let door = if is_up && host.is_some() { given.door(ctx) } else { None };
    let title = match door {
        Some(door) => format!("Start {}", door_page::name_of(ctx, door)),
        None => escaped(&action.title(ctx, given)),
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
            @if is_booking { (time_fields::booking(ctx, given)) }
            (effects_section(ctx, action, given, preview, door))
            div.fields {
                @if let Some(ends) = &later_ends { (ends.links(ctx, given)) }
                @else if is_possible && door.is_none() && (is_up || is_timed_down) { (durations::links(ctx, action, given)) }
                @if door.is_none() && is_up && (is_possible || has_time) {
                    (time_fields::end(ctx, given))
                    @if later_ends.is_none() { (time_fields::start_later(given)) }
                }
                @if is_timed_down && (is_possible || has_time) {
                    (time_fields::end(ctx, given))
                    p.small { "A day without a time means the start of that day." }
                }
                input type="hidden" name="door" value=(given.door);
                input type="hidden" name="form" value=(session.form);
                input type="hidden" name="hours" value=(given.hours);
                input type="hidden" name="end_typed" value=(given.end_typed);
                @if given.all { input type="hidden" name="all" value="true"; }
                @if given.skip { input type="hidden" name="skip" value="true"; }
                @if let Some(at) = given.begins { input type="hidden" name="begins" value=(at.to_string()); }
                @if let Some(key) = &given.key { input type="hidden" name="key" value=(key); }
                @if let Some(hosts) = &given.with { input type="hidden" name="with" value=(hosts); }
                @if is_up && (is_possible || has_time) {
                    label for="because" { "Reason (optional)" }
                    input id="because" name="because" type="text" maxlength="200" value=(given.because);
                }
                p.choice {
                    button.primary type="submit" disabled[!is_possible && !has_time] {
                        @if given.skip { "Skip" }
                        @else if is_booking { "Save booking" }
                        @else if is_down && has_to_wait(preview) { "Turn off when possible" }
                        @else { (title) }
                    }
                    a.button.back href=(action.result_page()) { "Back" }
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
            @if is_possible && was_submitted && !given.was_previewed(ctx) {
                p.note role="status" {
                    "Nothing has been done yet. This preview now uses what you entered. "
                    "Check it, and confirm."
                }
            } @else if was_submitted && does_more_than_was_shown(action, given, preview) {
                p.note role="status" {
                    "Nothing has been done yet, because something has changed since the page was "
                    "shown. Check the new preview, and confirm."
                }
            }
            (what_happens(ctx, action, preview))
            @if given.all { (hosts_left_out(ctx)) }
            @if is_possible && !is_booking && ctx.status().mode == ModeCode::DryRun {
                p.note.warn { "This action is really carried out, although spot is in dry-run mode." }
            }
            input type="hidden" name="shown_from" value=(given.from);
            input type="hidden" name="shown_until" value=(given.until);
            input type="hidden" name="shown_hosts" value=(given.all_hosts(ctx));
            input type="hidden" name="others" value=(reasons_of_others(preview));
            input type="hidden" name="harm" value=(harm(preview).join(";"));
            input type="hidden" name="ends" value=(ended_instructions(preview));
        }
    }
}

/// The hosts that a booking for all of them does not turn off.
fn hosts_left_out(ctx: &PageContext<'_>) -> Markup {
    let status = ctx.status();
    let always_on: Vec<_> =
        status.hosts.iter().filter(|host| host.always_on()).map(|host| &host.name).collect();

    html! {
        @for sentence in status.sleepers().left_out { p.note { (ctx.sentence(&sentence)) } }
        @if !always_on.is_empty() {
            @let are = if always_on.len() == 1 { "is" } else { "are" };
            p.small { (escaped(&list(always_on))) " " (are) " always on." }
        }
    }
}

fn what_happens(ctx: &PageContext<'_>, action: &Action, preview: &PreviewResult) -> Markup {
    let refused = |sentence: &str, remedy: Markup| {
        html! { p.note.bad { strong { (ctx.text(&sentence.into())) } " " (remedy) } }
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
    let is_for_now = !matches!(
        action,
        Action::Book(..) | Action::CancelBooking(_) | Action::Learn(_) | Action::ForgetIdleLoad(_)
    );
    let is_drain = matches!(action, Action::Host(HostAction::Drain, _));
    let is_undrain = matches!(action, Action::Host(HostAction::Undrain | HostAction::Release, host) if host.draining);
    let is_explained = |block: &BlockView| {
        let mut guests = effects.iter().flat_map(|effect| &effect.guests);
        guests.any(|guest| guest.explains_wait(&block.code, block.guest))
    };
    let is_relevant = |block: &&BlockView| match (&block.host, action.host()) {
        _ if is_explained(block) => false,
        // Missing votes do not hold up a drain. Its sentences warn of what they mean for a reboot.
        _ if is_drain && block.code == BlockCode::VotesShort => false,
        // The guests of a drained host are overdue only because of the drain that ends now.
        (_, Some(host))
            if is_undrain && host.state != StateCode::On && block.code == BlockCode::GuestWaits =>
        {
            false
        }
        (None, _) => !block.code.is_limit(),
        (Some(at), Some(host)) => *at == host.name,
        // That the host stays on afterwards does not hold up the guest.
        (Some(_), None) if let Action::StopGuest(guest) | Action::ReleaseGuest(guest) = action => {
            block.guest == Some(*guest)
        }
        // The service chooses the host of a guest, so what the start adds is shown.
        (Some(_), None) => !ctx.status().holds.contains(block),
    };
    let (mut skipped, blocks): (Vec<&BlockView>, Vec<&BlockView>) =
        plan.holds.iter().filter(is_relevant).partition(|block| is_skipped_backup(block));
    // Only a backup that this action costs belongs here. The reply to `down` names those of its host.
    let is_down = matches!(action, Action::Host(HostAction::Down, _));
    skipped.retain(|backup| is_for_now && !is_down && !ctx.status().holds.contains(backup));

    // Blocked actions are listed below with their remedies.
    let stays_on = reasons_to_stay_on(preview);
    let not_about_others = sentences.iter().filter(|sentence| !others.contains(sentence));

    html! {
        @for effect in effects { (guests_in_use(ctx, effect)) }
        @if !stays_on.is_empty() {
            div.note.warn id="stays-on" {
                @for reason in stays_on { p { strong { (ctx.sentence(reason)) } } }
            }
        }
        @for sentence in others { p.note.warn { (ctx.text(sentence)) } }
        ul.plain {
            @for sentence in not_about_others { li.move { (ctx.text(sentence)) } }
            @for backup in skipped { li.move { (ctx.sentence_of_block(backup)) } }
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

/// A warning for each guest that somebody is using, with what will happen to it.
fn guests_in_use(ctx: &PageContext<'_>, effect: &CommandPreview) -> Markup {
    let subject = if effect.later_guests.is_empty() { "It" } else { "When its host turns off, it" };
    html! {
        @for guest in effect.guests.iter().chain(&effect.later_guests).filter(|guest| guest.in_use) {
            @let outcome = GuestPreview { in_use: false, ..guest.clone() }.what_will_happen();
            p.note.warn {
                strong { (ctx.title(&ctx.guest(guest.guest))) " is in use." }
                " " (subject) " " (ctx.words(&outcome)) "."
            }
        }
    }
}

/// What will happen to each idle guest of a host, now or when it can turn off.
fn guests(ctx: &PageContext<'_>, effect: &CommandPreview) -> Markup {
    let (heading, guests) = match effect.later_guests.as_slice() {
        [] => ("Guests", effect.guests.as_slice()),
        later => ("When it turns off", later),
    };
    let guests: Vec<_> = guests.iter().filter(|guest| !guest.in_use).collect();
    html! {
        @if !guests.is_empty() {
            h2 { (heading) }
            dl { @for guest in guests {
                dt { (ctx.guest(guest.guest)) } " "
                dd { (ctx.words(&guest.what_will_happen())) }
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
