//! A host as a card: its state, what is wrong with it, one line of why, and one button.

use maud::{Markup, html};
use spot_messages::{BlockCode, ReasonCode};
use spot_planner::ledger::Wants;
use spot_planner::status::{
    BlockView, HostView, ModeCode, ReasonView, StateCode, WindowView, plain,
};

use super::page::{PageContext, host_path};
use super::{actions, another_hour, buttons};

/// The card of the overview; the host's page has the rest.
pub(super) fn card(ctx: &PageContext<'_>, host: &HostView, windows: &[WindowView]) -> Markup {
    let body = html! {
        @if let Some(fault) = ctx.fault(host) { p.fault { (ctx.sentence(&fault)) } }
        p.why { (why(ctx, host, windows)) }
    };
    framed(ctx, host, &body)
}

/// The name, the state and the main button of a host, with `body` below them.
pub(super) fn framed(ctx: &PageContext<'_>, host: &HostView, body: &Markup) -> Markup {
    let name = plain(host.name.as_str());
    let status = ctx.status();
    let down = buttons::turning_off(status, host);
    let (word, since) = match down {
        Some(down) => ("turning off".to_owned(), Some(down.since)),
        None => (host.state.word().to_owned(), host.state_since(&status.operations)),
    };
    html! {
        article.host data-state=(host.state) data-going[down.is_some()]
            data-fault[ctx.fault(host).is_some()] data-host=(name) {
            header {
                h3 { a href=(host_path(&host.name)) { (name) } }
                p.standing {
                    span.state { (word) }
                    @if let Some(since) = since { span.since { " since " (ctx.when(since)) } }
                }
            }
            div.lines { (body) (another_hour::button(ctx, host)) }
            (actions::switch(ctx, host))
        }
    }
}

/// Whether the block only suggests something, and nothing that was asked for waits for it.
pub(super) fn is_hint(hold: &BlockView) -> bool {
    matches!(hold.code, BlockCode::Unproven | BlockCode::DrainedLong)
}

/// The main reason of a host that is on. For one that is off: what keeps it from waking, or its
/// pause, or its next window.
fn why(ctx: &PageContext<'_>, host: &HostView, windows: &[WindowView]) -> Markup {
    // What is wrong stands above this line already.
    let fault = ctx.fault(host);
    let obstacle = host.kept_on_by().filter(|main| fault.as_ref() != Some(&main.sentence));
    let should_wake = host.state.is_down() && host.desired == Some(Wants::On);
    let hold = host.holds.iter().find(|hold| should_wake && !ctx.is_fault(hold) && !is_hint(hold));
    let obstacle = obstacle.map(|main| (&main.sentence, "until", main.until));
    let hold = hold.map(|hold| (&hold.sentence, hold.until_label(), hold.until));
    if let Some((sentence, label, until)) = obstacle.or(hold) {
        return html! {
            (ctx.sentence(sentence))
            @if let Some(until) = until { (ctx.time_note(label, until)) }
        };
    }
    if let Some(down) = buttons::turning_off(ctx.status(), host) {
        return ctx.sentence(&down.sentence);
    }
    let first = host.reasons.first();
    let by_schedule = host.state == StateCode::Off && !host.frozen && !host.draining;
    let by_schedule = by_schedule && first.is_none_or(|reason| reason.until.is_none());
    let wakes_at = host.ahead.as_ref().map(|ahead| ahead.wakes_at);
    match (next(ctx, host, windows), first) {
        (Some(next), _) if by_schedule => next,
        (Some(next), Some(pause)) if wakes_at.is_some() && pause.until == wakes_at => {
            html! { (ctx.sentence(&pause.sentence)) " " span.dim { (next) } }
        }
        (_, Some(first)) => reason(ctx, host, first),
        (next, None) => next.unwrap_or_default(),
    }
}

pub(super) fn reason(ctx: &PageContext<'_>, host: &HostView, reason: &ReasonView) -> Markup {
    let is_last_to_end = last_to_end(host).is_some_and(|last| std::ptr::eq(last, reason));
    let keeps_on = host.state == StateCode::On && is_last_to_end;
    html! {
        // The sentence of a window is only the name of its policy.
        @if reason.code == ReasonCode::Window {
            "Scheduled by " (ctx.words(&reason.sentence)) "."
        } @else { (ctx.sentence(&reason.sentence)) }
        @if let Some(until) = reason.until {
            (ctx.time_note(if keeps_on { "kept on until" } else { "until" }, until))
        }
    }
}

/// Of the reasons to be on that have an end, the first of those that last longest.
fn last_to_end(host: &HostView) -> Option<&ReasonView> {
    let to_be_on = host.reasons.iter().rev().filter(|reason| !reason.keeps_off());
    to_be_on.max_by_key(|reason| reason.until)
}

/// The next window, if the host is not already meant to be on. A wake is promised only if one is
/// planned, because quiet hours, a signal or a dry run may keep the host off.
fn next(ctx: &PageContext<'_>, host: &HostView, windows: &[WindowView]) -> Option<Markup> {
    let now = ctx.status().at;
    if host.desired == Some(Wants::On) {
        return None;
    }
    let next = windows
        .iter()
        .find(|window| window.host == host.name && window.opens > now && !window.paused)?;
    let (wakes, kind) = if ctx.published.upkeep.contains(next) {
        (Some(next.opens), "")
    } else {
        let ahead = host.ahead.as_ref().filter(|ahead| ahead.serves_at == next.opens);
        let kind = if host.booked == Some(next.opens) { "the " } else { "policy " };
        (ahead.map(|ahead| ahead.wakes_at.max(now)), kind)
    };
    Some(html! {
        @if ctx.status().mode == ModeCode::Act && let Some(wakes) = wakes {
            "Turns on at " (ctx.when(wakes))
            @if wakes < next.opens { " to be ready by " (ctx.when(next.opens)) }
        } @else {
            "Next window at " (ctx.when(next.opens))
        }
        " for " (kind) (ctx.localise(&next.named())) "."
    })
}
