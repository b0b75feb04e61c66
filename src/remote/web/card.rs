//! A host as a card: its state, what is wrong with it, one line of why, and its buttons.

use jiff::Timestamp;
use maud::{Markup, html};
use spot_messages::{BlockCode, ReasonCode};
use spot_planner::ledger::Wants;
use spot_planner::status::{
    BlockView, HostView, ModeCode, NextSwitch, ReasonView, StateCode, WindowView, escaped,
};

use super::page::{PageContext, host_path};
use super::{another_hour, buttons, host_controls};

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
    let name = escaped(host.name.as_str());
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
            div.switches { (host_controls::main_button(ctx, host)) (host_controls::keep_on(ctx, host)) }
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
    // The card shows the host's fault above this line, so it is not repeated here.
    let fault = ctx.fault(host);
    if let Some(main) = host.kept_on_by()
        && fault.as_ref() != Some(&main.sentence)
    {
        return reason_with_forecast(ctx, host, main);
    }
    if let Some(hold) = block_against_wake(ctx, host) {
        return with_end(ctx, &hold.sentence, hold.until_label(), hold.until);
    }
    if let Some(down) = buttons::turning_off(ctx.status(), host) {
        return ctx.sentence(&down.sentence);
    }
    let first = host.reasons.first();
    let wakes_at = host.ahead.as_ref().map(|ahead| ahead.wakes_at);
    match (next_window(ctx, host, windows), first) {
        (Some(next), _) if is_off_by_schedule(host) => next,
        // The pause ends with the next wake, so its own end would only repeat that time.
        (Some(next), Some(pause)) if wakes_at.is_some() && pause.until == wakes_at => {
            html! { (ctx.sentence(&pause.sentence)) " " span.dim { (next) } }
        }
        (_, Some(first)) => reason_with_forecast(ctx, host, first),
        (next, None) => next.unwrap_or_default(),
    }
}

/// A sentence, followed by the time at which it ends if that is known.
fn with_end(ctx: &PageContext<'_>, sentence: &str, label: &str, end: Option<Timestamp>) -> Markup {
    html! {
        (ctx.sentence(sentence))
        @if let Some(end) = end { (ctx.time_note(label, end)) }
    }
}

/// The first block of a host that is down but should be on, apart from faults and hints.
fn block_against_wake<'h>(ctx: &PageContext<'_>, host: &'h HostView) -> Option<&'h BlockView> {
    let should_wake = host.state.is_down() && host.desired == Some(Wants::On);
    if !should_wake {
        return None;
    }
    host.holds.iter().find(|hold| !ctx.is_fault(hold) && !is_hint(hold))
}

/// Whether the host is off without a freeze, a drain or a first reason that has an end.
fn is_off_by_schedule(host: &HostView) -> bool {
    if host.state != StateCode::Off || host.frozen || host.draining {
        return false;
    }
    host.reasons.first().is_none_or(|reason| reason.until.is_none())
}

/// A reason with its own end, after which another reason may keep the host on.
pub(super) fn reason(ctx: &PageContext<'_>, reason: &ReasonView) -> Markup {
    html! {
        (reason_sentence(ctx, reason))
        @if let Some(until) = reason.until { (ctx.time_note("until", until)) }
    }
}

fn reason_sentence(ctx: &PageContext<'_>, reason: &ReasonView) -> Markup {
    html! {
        // The sentence of a window is only the name of its policy.
        @if reason.code == ReasonCode::Window {
            "Scheduled by " (ctx.words(&reason.sentence)) "."
        } @else { (ctx.sentence(&reason.sentence)) }
    }
}

/// A reason, and when the host really turns off. Without a forecast it has its own end instead.
fn reason_with_forecast(ctx: &PageContext<'_>, host: &HostView, main: &ReasonView) -> Markup {
    match power_off_forecast(ctx, host) {
        Some(power_off) => html! { (reason_sentence(ctx, main)) " " span.dim { (power_off) } },
        None => reason(ctx, main),
    }
}

/// When a host that is on will turn off, as far as the forecast knows.
pub(super) fn power_off_forecast(ctx: &PageContext<'_>, host: &HostView) -> Option<Markup> {
    let (turns, stays) = match ctx.status().mode {
        ModeCode::Act => ("Turns", "Stays"),
        _ => ("Would turn", "Would stay"),
    };
    Some(match host.next_switch.as_ref()? {
        NextSwitch::Off { at, certain: true } => html! { (turns) " off at " (ctx.when(*at)) "." },
        NextSwitch::Off { at, certain: false } => {
            html! { (stays) " on until at least " (ctx.when(*at)) "." }
        }
        NextSwitch::StaysOn => html! {
            (stays) " on all week"
            @if let Some(next) = &host.next_reason { ": " (ctx.words(&next.sentence)) }
            "."
        },
        NextSwitch::On { .. } | NextSwitch::StaysOff => return None,
    })
}

/// The next window, if the host is not already meant to be on. A wake is promised only if one is
/// planned, because quiet hours, a signal or a dry run may keep the host off.
fn next_window(ctx: &PageContext<'_>, host: &HostView, windows: &[WindowView]) -> Option<Markup> {
    let now = ctx.status().at;
    if host.desired == Some(Wants::On) {
        return None;
    }
    let next = windows
        .iter()
        .find(|window| window.host == host.name && window.opens > now && !window.paused)?;
    let (wakes, name_prefix) = if ctx.published.upkeep.contains(next) {
        (Some(next.opens), "")
    } else {
        let ahead = host.ahead.as_ref().filter(|ahead| ahead.serves_at == next.opens);
        let name_prefix = if host.booked == Some(next.opens) { "the " } else { "policy " };
        (ahead.map(|ahead| ahead.wakes_at.max(now)), name_prefix)
    };
    Some(html! {
        @if ctx.status().mode == ModeCode::Act && let Some(wakes) = wakes {
            "Turns on at " (ctx.when(wakes))
            @if wakes < next.opens { " to be ready by " (ctx.when(next.opens)) }
        } @else {
            "Next window at " (ctx.when(next.opens))
        }
        " for " (name_prefix) (ctx.localise(&next.named())) "."
    })
}
