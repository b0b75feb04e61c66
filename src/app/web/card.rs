//! A host as a card: its state, the reasons, its load, and its main button.

use maud::{Markup, html};
use spot_messages::phrase;
use spot_planner::ledger::Wants;
use spot_planner::status::{ClusterHistory, HostView, ReasonView, Usage, WindowView, plain};

use super::page::{PageContext, counted, host_path};
use super::{actions, buttons, under_way};

/// How many guests a card names; the others are only counted.
const GUESTS: usize = 8;
/// How many undertakings a card shows.
const OPEN: usize = 4;
/// How many reasons a card shows; the host's page has all.
const REASONS: usize = 3;

pub(super) fn card(
    sheet: &PageContext<'_>,
    host: &HostView,
    past: &ClusterHistory,
    windows: &[WindowView],
) -> Markup {
    let open = sheet.status().undertakings.iter().filter(|one| one.host == host.name);
    let open: Vec<_> = open.collect();
    let going = buttons::turning_off(sheet.status(), host).is_some();
    html! {
        article.host data-state=(host.state) data-going[going]
            data-host=(plain(host.name.as_str())) {
            (head(sheet, host))
            div.why {
                @for one in host.reasons.iter().take(REASONS) { p { (reason(sheet, one)) } }
                @if let Some(next) = next(sheet, host, windows) { p { (next) } }
            }
            (actions::end_lease(sheet, host))
            (actions::commands(sheet, host))
            (usage(&host.usage))
            @if !open.is_empty() {
                ul.plain {
                    @for one in open.iter().take(OPEN) { (under_way::row(sheet, one, past)) }
                }
            }
            @if !host.holds.is_empty() {
                ul.plain { @for hold in &host.holds { (sheet.blocked(hold)) } }
            }
            (guests(sheet, host))
        }
    }
}

/// A short entry for clusters with many hosts; the host's page has the details.
pub(super) fn briefly(sheet: &PageContext<'_>, host: &HostView, windows: &[WindowView]) -> Markup {
    html! {
        li data-state=(host.state) data-host=(plain(host.name.as_str())) {
            (head(sheet, host))
            p.small {
                @match host.reasons.first() {
                    Some(first) => (reason(sheet, first)),
                    None => (next(sheet, host, windows).unwrap_or_default())
                }
            }
            p.small {
                (counted(host.guests.len(), "guest"))
                @if !host.holds.is_empty() { " · " (host.holds.len()) " blocked" }
            }
        }
    }
}

/// Name, state and main button.
fn head(sheet: &PageContext<'_>, host: &HostView) -> Markup {
    let name = plain(host.name.as_str());
    let status = sheet.status();
    let (word, since) = if let Some(down) = buttons::turning_off(status, host) {
        (phrase!(PAGE, "turning_off"), Some(down.since))
    } else {
        (host.state.word().to_owned(), host.state_since(&status.undertakings))
    };
    html! {
        header {
            div.grow {
                h3 { a href=(host_path(&host.name)) { (name) } }
                p.standing {
                    span.dot aria-hidden="true" {}
                    span.state { (word) }
                    @if let Some(since) = since { span.dim { " since " (sheet.when(since)) } }
                }
            }
            (actions::switch(sheet, host))
        }
    }
}

pub(super) fn reason(sheet: &PageContext<'_>, reason: &ReasonView) -> Markup {
    html! {
        (sheet.words(&reason.sentence))
        @if let Some(until) = reason.until { span.dim { " until " (sheet.when(until)) } }
    }
}

/// The next window, if the host is not already meant to be on.
fn next(sheet: &PageContext<'_>, host: &HostView, windows: &[WindowView]) -> Option<Markup> {
    let now = sheet.status().at;
    if host.desired == Some(Wants::On) {
        return None;
    }
    let next = windows.iter().find(|one| one.host == host.name && one.opens > now)?;
    let wakes = host.ahead.as_ref().map_or(next.opens, |ahead| ahead.wakes_at.max(now));
    let kind = if host.booked == Some(next.opens) { "the " } else { "policy " };
    Some(html! {
        span.dim { "next on " (sheet.when(wakes)) " for " (kind) (plain(&next.named())) }
    })
}

/// CPU, memory and power, as far as known.
fn usage(usage: &Usage) -> Markup {
    const GIB: u64 = 1 << 30;
    let memory = usage.memory_used_bytes.zip(usage.memory_total_bytes);
    html! {
        @if usage.cpu_percent.is_some() || memory.is_some() || usage.watts.is_some() {
            ul.usage aria-label="Load" {
                @if let Some(percent) = usage.cpu_percent { li { "CPU " (percent) " %" } }
                @if let Some((used, total)) = memory {
                    li { "memory " (used.div_ceil(GIB)) " of " (total.div_ceil(GIB)) " GiB" }
                }
                @if let Some(watts) = usage.watts {
                    @if usage.measured { li title="measured" { (watts) " W" } } @else {
                        li title="worked out from `watts` in the policy and the CPU load" { "≈ " (watts) " W" }
                    }
                }
            }
        }
    }
}

fn guests(sheet: &PageContext<'_>, host: &HostView) -> Markup {
    let guests = &sheet.status().guests;
    let name = |vmid| {
        let known = guests.iter().find(|guest| guest.vmid == vmid);
        known.and_then(|guest| guest.name.clone()).unwrap_or_default()
    };
    // Guests that spot stopped are listed separately, with the method and the time.
    let stopped = |vmid| guests.iter().any(|one| one.vmid == vmid && one.put_away.is_some());
    let here: Vec<_> = host.guests.iter().copied().filter(|vmid| !stopped(*vmid)).collect();
    html! {
        @if !here.is_empty() {
            ul.chips aria-label={ "Guests on " (plain(host.name.as_str())) } {
                @for vmid in here.iter().take(GUESTS) {
                    li { span.vmid { (vmid.to_string()) } " " (plain(&name(*vmid))) }
                }
                @if here.len() > GUESTS { li { "and " (here.len() - GUESTS) " more" } }
            }
        }
    }
}
