//! `GET /host/NAME`: all details of one host, and all actions on it.

use axum::extract::{Path, RawQuery, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use maud::{Markup, html};
use spot_messages::{BlockCode, Text, text, with_capital};
use spot_model::{HostName, Tier};
use spot_planner::ledger::{OnKind, Wants};
use spot_planner::status::week::DAYS;
use spot_planner::status::{
    BlockView, ClusterHistory, HostView, NextSwitch, QuietView, StateCode, Usage, WhyView,
    WindowView, escaped,
};
use spot_service::HistorySearch;

use super::buttons::HostAction;
use super::card::{self, framed, is_hint};
use super::page::{PageContext, encoded, refusal};
use super::{
    Web, another_hour, bookings, guests, history, host_controls, login, problems, schedules,
    under_way, week, windows,
};

/// How many journal entries the page shows.
const ENTRIES: usize = 50;
/// How many operations the page shows.
const OPERATIONS: usize = 12;

pub(super) async fn page(
    State(web): State<Web>,
    headers: HeaderMap,
    Path(name): Path<String>,
    RawQuery(query): RawQuery,
) -> Response {
    if !web.may_read(&headers) {
        return login::login_required(&web);
    }

    let ctx = PageContext::new(&web, &headers);
    let name = HostName::new(name);
    let Some(mut why) = ctx.published.why(&name) else {
        return refusal(
            StatusCode::NOT_FOUND,
            &format!("No host is named {name}."),
            "It is neither in the policy nor in the cluster.",
        );
    };
    ctx.published.add_forecast(std::slice::from_mut(&mut why.host));

    let past = web.past(ctx.status().at).await.unwrap_or_default();
    let search =
        HistorySearch { host: Some(name.clone()), limit: ENTRIES, ..HistorySearch::default() };
    let found = history::newest_first(&web, search).await;

    let host = &why.host;
    let name = escaped(name.as_str());
    // A problem that is also a block of this host is left out, because the card shows it.
    let host_problems = ctx.status().problems.iter().filter(|problem| {
        problem.host.as_ref() == Some(&host.name)
            && host.holds.iter().all(|block| block.code != problem.code)
    });

    let body = html! {
        nav.crumbs aria-label="Breadcrumb" { a href="/" { "Overview" } " / " (name) }
        h1.unseen { (name) }
        (another_hour::confirmation(&ctx, host, query.as_deref()))
        (problems::list(&ctx, host_problems, None))
        h2.unseen { "State" }
        div.pair {
            section.whole id="hosts" data-live { (framed(&ctx, host, &details(&ctx, host, &past), &Markup::default())) }
            (host_controls::more_actions(&ctx, host))
        }
        (bookings::list(&ctx, Some(&host.name)))
        (guests::section(&ctx, host))
        (cluster_blocks_hours_and_facts(&ctx, &why))
        (ctx.visitor())
        (week::of_host(&ctx, &past, host))
        section.card id="events" data-live aria-labelledby="events-title" {
            h2 id="events-title" { "History" }
            (history::list(&ctx, &found, history::Detail::EventsOnly))
            (history::demo_start(&ctx))
            p { a href={ "/history?host=" (encoded(why.host.name.as_str())) } { "Full history of " (name) } }
        }
    };
    ctx.draw(&name, "/host", &body)
}

fn cluster_blocks_hours_and_facts(ctx: &PageContext<'_>, why: &WhyView) -> Markup {
    let blocks: Vec<_> = why.holds.iter().filter(|block| !block.code.is_limit()).collect();
    html! {
        div.pair id="why" data-live {
            @if !blocks.is_empty() {
                section.card aria-labelledby="why-title" {
                    h2 id="why-title" {
                        @if ctx.status().standalone { "Blocked" } @else { "Blocked for the whole cluster" }
                    }
                    ul.plain { @for block in blocks { (ctx.blocked(block)) } }
                }
            }
            (schedules::card(ctx, &why.host))
            section.card id="facts" aria-labelledby="facts-title" {
                h2 id="facts-title" { "Details" }
                (facts(ctx, &why.host, why.next_window.as_ref().map(WindowView::listed).unwrap_or_default().first()))
            }
        }
    }
}

/// What is wrong, the forecast, the reasons, what is in progress, and then the rest.
fn details(ctx: &PageContext<'_>, host: &HostView, past: &ClusterHistory) -> Markup {
    let own_blocks = blocks_without_repeats(ctx, host);
    let (faults, others): (Vec<&BlockView>, Vec<&BlockView>) =
        own_blocks.iter().partition(|block| ctx.is_fault(block));
    let (hints, blocks): (Vec<&BlockView>, Vec<&BlockView>) =
        others.into_iter().partition(|block| is_hint(block));
    let listed = |blocks: &[&BlockView]| {
        html! {
            @if !blocks.is_empty() { ul.plain { @for block in blocks { (ctx.blocked_with(block, &acceptance(ctx, block))) } } }
        }
    };

    let open: Vec<_> = ctx
        .status()
        .operations
        .iter()
        .filter(|operation| operation.host == host.name)
        .take(OPERATIONS)
        .collect();
    let staying = ctx.status().staying_guests(host);
    let next = ctx
        .published
        .hours_after_use(host)
        .and_then(|after_use| card::forecast_if_idle(ctx, &after_use))
        .or_else(|| card::forecast_beside(ctx, host, host.relevant_reasons().next()));

    html! {
        @if faults.is_empty() && let Some(fault) = ctx.fault(host) {
            p.fault { (ctx.sentence(&fault)) }
        }
        (listed(&faults))
        @if let Some(next) = next {
            p {
                strong { (next) }
                @if let Some(wake) = host.early_wake() { " " span.dim { (ctx.sentence(&wake)) } }
            }
        }
        div.why {
            @for reason in host.relevant_reasons() { p { (card::reason(ctx, host, reason)) } }
            @if let Some(down) = ctx.published.down_after_requests(host) {
                p {
                    "After that it is kept off"
                    @if let Some(until) = down.until { " until " (ctx.when(until)) }
                    " (" (ctx.words(&down.sentence)) ")."
                }
            }
            @if let Some(later) = &host.next_reason
                && (later.kind != OnKind::Guests || staying.is_empty())
                && !host.reasons.iter().any(|reason| reason.explains(later)) {
                p { span.dim { "Afterwards: " } (ctx.sentence(&later.sentence)) }
            }
            @for remedy in host.remedies().iter().filter(|remedy| is_worth_showing(ctx, host, remedy)) {
                div.small { (ctx.remedy(remedy)) }
            }
        }
        @if !staying.is_empty() {
            ul.plain { @for cause in &staying {
                li.hold { p { (ctx.sentence(&cause.sentence)) } (ctx.remedy(&cause.remedy.as_str().into())) }
            } }
        }
        (shell_advice(ctx, host))
        (host_controls::commands(ctx, host))
        @if !open.is_empty() {
            ul.plain { @for operation in &open { (under_way::row(ctx, operation, past)) } }
        }
        (listed(&blocks))
        (usage(&host.usage))
        (listed(&hints))
    }
}

/// The blocks of a host, without what its forecast and its main buttons say already.
fn blocks_without_repeats(ctx: &PageContext<'_>, host: &HostView) -> Vec<BlockView> {
    host.holds
        .iter()
        .filter(|block| block.code != BlockCode::OffWhileEmptied || !card::stays_off_drained(host))
        .map(|block| BlockView {
            remedy: host_controls::unless_main_button(ctx, host, &block.remedy),
            ..block.clone()
        })
        .collect()
}

/// Whether the remedy of a reason has a button that the main button of the host does not replace.
fn is_worth_showing(ctx: &PageContext<'_>, host: &HostView, remedy: &Text) -> bool {
    let main = HostAction::main(ctx.status(), host).first().copied();
    // For a frozen host only the main button, which unfreezes it, has an effect.
    !host.frozen && offered_actions(remedy).iter().any(|action| Some(*action) != main)
}

fn offered_actions(remedy: &Text) -> Vec<HostAction> {
    remedy
        .pieces()
        .into_iter()
        .filter_map(|(_, offer)| offer)
        .filter_map(|offer| HostAction::of(offer.verb))
        .collect()
}

/// The remedies that need a shell or an editor. They are folded, because a phone has neither.
fn shell_advice(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let mut remedies = host.remedies();
    remedies.retain(|remedy| offered_actions(remedy).is_empty());
    html! {
        @if !remedies.is_empty() {
            details.more id="shell-advice" {
                summary { "How to change this" }
                @for remedy in &remedies { (ctx.remedy(remedy)) }
            }
        }
    }
}

/// The line that accepts a block, if it counts as a problem.
fn acceptance(ctx: &PageContext<'_>, block: &BlockView) -> Markup {
    let problem = ctx.status().problems.iter().find(|problem| {
        (&problem.code, &problem.host, problem.guest, &problem.part)
            == (&block.code, &block.host, block.guest, &block.part)
    });
    problem.map(|problem| ctx.acceptance(problem)).unwrap_or_default()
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
                    li { "Memory " (used.div_ceil(GIB)) " of " (total.div_ceil(GIB)) " GiB" }
                }
                @if let Some(watts) = usage.watts {
                    @if usage.measured { li title="measured" { (watts) " W" } } @else {
                        li title="estimated from `watts` in the policy and the CPU load" { "≈ " (watts) " W" }
                    }
                }
            }
        }
    }
}

fn facts(ctx: &PageContext<'_>, host: &HostView, next: Option<&WindowView>) -> Markup {
    let row = |name: &str, value: Markup| html! { dt { (name) } dd { (value) } };
    let tier = match host.tier {
        Some(Tier::Low) => "Low: always on",
        Some(Tier::Medium) => "Medium",
        Some(Tier::High) => "High",
        None => "None: it is not in the policy",
    };
    let is_on_card = |time| {
        matches!(host.next_switch, Some(NextSwitch::On { at, .. }) if at == time)
            && host.state == StateCode::Off
    };

    html! { dl {
        @if let Some(node) = &host.node { (row("PVE node", html! { (escaped(node)) })) }
        (row("Tier", html! { (tier) }))
        @if !host.always_on() {
            (row("Wake-on-LAN", html! {
                @if host.proven { "Tested" } @else {
                    (ctx.text(&text!(PAGE, "untested", host = host.name)))
                }
            }))
        }
        @if host.ready.is_none() && let Some(at) = host.answering {
            (row("API reachable since", ctx.when(at)))
        }
        // The reasons above name the requests that count now.
        @for lease in host.leases.iter().filter(|lease| lease.wants == Wants::On && host.desired != Some(Wants::On)) {
            (row(
                "Requested by",
                html! {
                    (ctx.localise(&lease.by))
                    @if let Some(guest) = lease.guest { " for " (ctx.guest(guest)) }
                    @if let Some(until) = lease.until { " until " (ctx.when(until)) }
                    @if let Some(because) = &lease.because { ": " (escaped(because)) }
                },
            ))
        }
        @if let Some(next) = next && !is_on_card(next.opens) && !card::stays_off_drained(host) {
            (row("Next window", next_window(ctx, next)))
        }
        @if let Some(ahead) = &host.ahead && !is_on_card(ahead.serves_at) {
            (row("Next wake", ctx.sentence(&ahead.sentence)))
        }
        @if let Some(quiet) = next_quiet_hours(ctx, host) {
            (row("Quiet hours", html! {
                @match quiet.until {
                    Some(until) => (with_capital(&ctx.period(quiet.from, until))),
                    None => { "From " (ctx.when(quiet.from)) }
                }
            }))
        }
    } }
}

fn next_window(ctx: &PageContext<'_>, window: &WindowView) -> Markup {
    let name = ctx.localise(&window.policy);
    html! {
        @if window.paused && windows::is_for_backups(ctx, window) {
            "The wake for the backup at " (ctx.when(window.opens)) " is skipped."
        } @else if window.paused {
            "The window at " (ctx.when(window.opens)) " (" (name) ") is skipped."
        } @else {
            @match window.closes {
                Some(closes) => (with_capital(&ctx.period(window.opens, closes))),
                None => { "From " (ctx.when(window.opens)) }
            }
            " (" (name) @if let Some(price) = &window.cheapest { ", " (escaped(price)) } ")"
            @if !window.remaining.is_empty() { ". The rest of it is skipped." }
        }
    }
}

fn next_quiet_hours(ctx: &PageContext<'_>, host: &HostView) -> Option<QuietView> {
    QuietView::between(ctx.published.policy.as_deref()?, ctx.status().at, DAYS)
        .into_iter()
        .find(|quiet| quiet.host == host.name)
}
