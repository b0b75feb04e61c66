//! A host as a card: its state, what is wrong with it, its next switch, and its buttons. On the
//! overview it also has its next 24 hours, its guests and its next booking.

use jiff::Timestamp;
use maud::{Markup, html};
use spot_messages::{BlockCode, ReasonCode, list, phrase};
use spot_planner::ledger::{OnKind, Wants};
use spot_planner::status::week::{HostHours, HoursAfterUse, Timeline};
use spot_planner::status::{
    BlockView, HostView, ModeCode, NextSwitch, ReasonView, StateCode, escaped,
};
use spot_service::problems::listed_fault;

use super::page::{CARDS, PageContext, host_path, is_skipped_backup};
use super::{
    another_hour, bookings, buttons, day_bar, guests, host_controls, idle_load, problem_titles,
    state_badge,
};

/// The cards of the overview, and the legend of their bars. The host's page has the rest.
pub(super) fn cards(
    ctx: &PageContext<'_>,
    hosts: &[HostView],
    timeline: Option<&Timeline>,
) -> Markup {
    let mut cards = Vec::new();
    let mut bars = Vec::new();
    for host in hosts {
        let after_use = ctx.published.hours_after_use(host);
        let if_idle = after_use.as_ref().and_then(|after_use| forecast_if_idle(ctx, after_use));
        let hours = match after_use {
            Some(after_use) => Some(after_use.hours),
            None => {
                timeline.filter(|_| host.may_sleep()).map(|timeline| timeline.hours(&host.name))
            }
        };
        cards.push(card(ctx, host, if_idle, hours.as_ref()));
        bars.extend(hours);
    }

    html! {
        div.hosts.many[hosts.len() > CARDS] { @for card in cards { (card) } }
        @if !bars.is_empty() { (day_bar::legend(ctx, &bars)) }
    }
}

/// `if_idle` is the host's [`forecast_if_idle`], which takes the place of its reason.
fn card(
    ctx: &PageContext<'_>,
    host: &HostView,
    if_idle: Option<Markup>,
    hours: Option<&HostHours>,
) -> Markup {
    let body = html! {
        @if let Some(fault) = short_fault(ctx, host) { p.fault { (ctx.sentence(&fault)) } }
        p.why { (if_idle.unwrap_or_else(|| why(ctx, host))) }
        @if let Some(block) = host.holds.iter().find(|block| holds_up_drain(host, block)) && host.kept_on_by().is_none() {
            p { (ctx.sentence(&block.sentence)) }
        }
        @if let Some(remedy) = ctx.status().remedy_for_staying_guests(host) {
            div.small { (ctx.remedy(&remedy.into())) }
        }
    };
    let below = html! {
        @if let Some(hours) = hours { (day_bar::bar(ctx, hours)) }
        (guests::on_card(ctx, host))
        (bookings::next(ctx, &host.name))
    };
    framed(ctx, host, &body, &below)
}

/// A fault that is listed above the cards needs only its title here.
fn short_fault(ctx: &PageContext<'_>, host: &HostView) -> Option<String> {
    match listed_fault(host, ctx.status()) {
        Some(problem) => Some(problem_titles::title(ctx, problem)),
        None => ctx.fault(host),
    }
}

/// The name, the state and the main buttons of a host, followed by `body`, the button for another
/// hour, and what goes `below` that.
pub(super) fn framed(
    ctx: &PageContext<'_>,
    host: &HostView,
    body: &Markup,
    below: &Markup,
) -> Markup {
    let name = escaped(host.name.as_str());
    let status = ctx.status();
    let is_turning_off = buttons::turning_off_since(status, host).is_some();

    html! {
        article.host data-state=(host.state) data-going[is_turning_off]
            data-fault[ctx.fault(host).is_some()] data-host=(name) {
            header {
                h3 { a href=(host_path(&host.name)) { (name) } }
                p.standing {
                    (state_badge::badges(status, host))
                    (state_badge::since(ctx, host))
                }
            }
            div.switches { (host_controls::main_buttons(ctx, host)) }
            div.lines {
                (body) (idle_load::offers(ctx, host)) (another_hour::button(ctx, host)) (below)
            }
        }
    }
}

/// Whether the block only suggests something, and nothing that was asked for waits for it.
pub(super) fn is_hint(block: &BlockView) -> bool {
    matches!(block.code, BlockCode::Unproven | BlockCode::DrainedLong)
}

/// Whether the block is about a guest that still runs on a host which a person has drained.
pub(super) fn holds_up_drain(host: &HostView, block: &BlockView) -> bool {
    host.draining
        && host.state == StateCode::On
        && !block.code.is_missed_backup()
        && block.guest.is_some_and(|guest| host.guests.contains(&guest))
}

/// The main reason of a host that is on. For one that is off: what keeps it from waking, or its
/// pause, or its next wake.
fn why(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    // The card shows the host's fault above this line, so it is not repeated here.
    let fault = listed_fault(host, ctx.status());
    if let Some(main) = host.kept_on_by()
        && fault.is_none_or(|fault| fault.code.as_str() != main.code.as_str())
    {
        return reason_with_forecast(ctx, host, main);
    }
    if let Some(block) = block_against_wake(ctx, host) {
        return with_end(ctx, &block.sentence, block.until_label(), block.until);
    }
    if let Some(down) = buttons::turning_off(ctx.status(), host) {
        return ctx.sentence(&down.sentence);
    }

    match (forecast(ctx, host), host.deciding_reason()) {
        (Some(next), _) if is_off_by_schedule(host) => next,
        (_, Some(first)) => reason_with_forecast(ctx, host, first),
        (next, None) => next.unwrap_or_default(),
    }
}

/// A sentence, followed by the time at which it ends if that is known.
fn with_end(ctx: &PageContext<'_>, sentence: &str, label: &str, end: Option<Timestamp>) -> Markup {
    html! {
        (ctx.sentence(sentence))
        @if let Some(end) = end { (ctx.time_note_after(sentence, label, end)) }
    }
}

/// The first block of a host that is down but should be on, apart from faults and hints.
fn block_against_wake<'h>(ctx: &PageContext<'_>, host: &'h HostView) -> Option<&'h BlockView> {
    let should_wake = host.state.is_down() && host.desired == Some(Wants::On);
    if !should_wake || stays_off_drained(host) {
        return None;
    }
    host.holds
        .iter()
        .find(|block| !ctx.is_fault(block) && !is_hint(block) && !is_skipped_backup(block))
}

/// Whether the forecast says that a drain keeps the host off. Its blocks would only repeat that.
pub(super) fn stays_off_drained(host: &HostView) -> bool {
    host.draining && host.next_switch == Some(NextSwitch::StaysOff)
}

/// Whether the host is off without a freeze, a drain or a first reason that has an end.
fn is_off_by_schedule(host: &HostView) -> bool {
    if host.state != StateCode::Off || host.frozen || host.draining {
        return false;
    }
    host.reasons.first().is_none_or(|reason| reason.until.is_none())
}

/// A reason with its own end, unless the forecast already has the host turn off then.
pub(super) fn reason(ctx: &PageContext<'_>, host: &HostView, reason: &ReasonView) -> Markup {
    let turns_off_at =
        |end| matches!(host.next_switch, Some(NextSwitch::Off { at, .. }) if at == end);
    html! {
        (reason_sentence(ctx, host, reason))
        @if let Some(until) = host.shown_end(reason) && !turns_off_at(until) && host.effect_of(reason).is_none() {
            (ctx.time_note_after(&reason.sentence, "until", until))
        }
    }
}

fn reason_sentence(ctx: &PageContext<'_>, host: &HostView, reason: &ReasonView) -> Markup {
    html! {
        @if reason.code == ReasonCode::Window && let Some(name) = &reason.schedule {
            "Schedule “" (escaped(name)) "”."
        } @else if reason.code == ReasonCode::FoundOn {
            (ctx.sentence(&phrase!(REASONS, "found_on/brief")))
        } @else if let Some(effect) = host.effect_of(reason) {
            (ctx.sentence(&effect))
        } @else { (ctx.sentence(&reason.sentence)) }
    }
}

/// When the host really turns off or on, and a reason. Without a forecast that has its own end.
fn reason_with_forecast(ctx: &PageContext<'_>, host: &HostView, main: &ReasonView) -> Markup {
    match forecast_beside(ctx, host, Some(main)) {
        Some(next) => html! { (next) " " span.dim { (reason_sentence(ctx, host, main)) } },
        None => reason(ctx, host, main),
    }
}

/// The forecast, unless the words for the `main` reason say the same.
pub(super) fn forecast_beside(
    ctx: &PageContext<'_>,
    host: &HostView,
    main: Option<&ReasonView>,
) -> Option<Markup> {
    let is_repeated = ctx.status().mode == ModeCode::Act
        && main.is_some_and(|main| host.effect_names_next_switch(main));
    if is_repeated { None } else { forecast(ctx, host) }
}

/// When the host will next turn off or on, as far as the forecast knows.
pub(super) fn forecast(ctx: &PageContext<'_>, host: &HostView) -> Option<Markup> {
    let (turns, stays, next) = match ctx.status().mode {
        ModeCode::Act => ("Turns", "Stays", "Next"),
        _ => ("Would turn", "Would stay", "Would next be"),
    };

    Some(match host.next_switch.as_ref()? {
        NextSwitch::Off { at, certain: true } => html! { (turns) " off at " (ctx.when(*at)) "." },
        NextSwitch::Off { at, certain: false } => {
            html! { (stays) " on until at least " (ctx.when(*at)) "." }
        }
        NextSwitch::StaysOn if host.draining => html! { (stays) " on until it is undrained." },
        NextSwitch::StaysOn => html! {
            (stays) " on all week"
            @if let Some(cause) = &host.stays_on_for {
                @match cause.kind {
                    OnKind::Vote => " for the quorum",
                    OnKind::Guests => { " for " (carried_guests(ctx, host)) }
                    _ if !host.proven => ", because waking it has not been tested yet",
                    _ => { ": " (ctx.words(&cause.sentence)) }
                }
            }
            "."
        },
        // A host that is lost, or has yet to turn off, is promised no wake.
        _ if !matches!(host.state, StateCode::Off | StateCode::ShuttingDown) => return None,
        NextSwitch::On { at, certain, because } => html! {
            @if *certain { (next) } @else { "May be" }
            " on at " (ctx.when(*at)) " (" (ctx.words(because)) ")."
        },
        NextSwitch::StaysOff if host.draining => html! { (stays) " off until it is undrained." },
        NextSwitch::StaysOff => html! { "No wake is planned this week." },
    })
}

/// When a host turns off whose guests were in use until a moment ago.
pub(super) fn forecast_if_idle(ctx: &PageContext<'_>, after_use: &HoursAfterUse) -> Option<Markup> {
    let off = after_use.power_off?;
    let stay = match after_use.idle_guests[..] {
        [] => return None,
        [_] => "stays",
        _ => "stay",
    };
    let turns = if ctx.status().mode == ModeCode::Act { "Turns" } else { "Would turn" };
    let guests = list(after_use.idle_guests.iter().map(|guest| ctx.guest(*guest)));

    Some(html! {
        (turns) " off at " (ctx.when(off.earliest))
        @if !off.is_certain() { " or later" }
        " if " (guests) " " (stay) " idle."
    })
}

/// The name of the guest for which a host stays on, or `guests` if there are several.
fn carried_guests(ctx: &PageContext<'_>, host: &HostView) -> String {
    let guests: Vec<_> =
        ctx.status().staying_guests(host).into_iter().flat_map(|cause| cause.guests).collect();
    match guests[..] {
        [only] => ctx.guest(only),
        _ => "guests".to_owned(),
    }
}
