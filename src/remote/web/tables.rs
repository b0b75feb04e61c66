//! The coming windows as a table, and the doors that can wake a host in between.

use jiff::Timestamp;
use maud::{Markup, html};
use spot_model::HostName;
use spot_planner::status::{WindowView, plain};

use super::buttons::start_anyway;
use super::page::{PageContext, host_path};

/// How many windows the list below the calendars shows.
const COMING: usize = 12;
/// How many hosts of one window are named.
const HOSTS: usize = 4;

/// The coming windows; hosts that share a window share a row.
pub(super) fn coming(ctx: &PageContext<'_>, windows: &[WindowView]) -> Markup {
    let now = ctx.status().at;
    let mut rows: Vec<(&WindowView, Vec<&HostName>)> = Vec::new();
    for one in windows.iter().filter(|one| one.closes.is_none_or(|closes| closes > now)) {
        let alike = |(other, _): &&mut (&WindowView, Vec<&HostName>)| {
            (&other.policy, other.opens, other.closes) == (&one.policy, one.opens, one.closes)
        };
        // Windows are ordered by opening, so a matching row is near the end.
        let together = rows.iter_mut().rev().take_while(|(other, _)| other.opens == one.opens);
        match together.into_iter().find(alike) {
            Some((_, hosts)) => hosts.push(&one.host),
            None => rows.push((one, vec![&one.host])),
        }
    }
    for (_, hosts) in &mut rows {
        hosts.sort_by_key(|host| ctx.place_of(host));
    }
    html! {
        section.card id="coming" data-live aria-labelledby="coming-title" {
            h2 id="coming-title" { "Next windows" }
            @if rows.is_empty() { p.empty { "No policy has a window in the next 7 days." } } @else {
                div.scroll tabindex="0" role="region" aria-label="Table of the next windows" { table {
                    thead { tr { th scope="col" { "When" } th scope="col" { "Hosts" }
                        th scope="col" { "Policy" } } }
                    tbody { @for (one, hosts) in rows.iter().take(COMING) {
                        tr.open[one.opens <= now] {
                            td { (stretch(ctx, one, now)) }
                            td {
                                @for (place, host) in hosts.iter().take(HOSTS).enumerate() {
                                    @if place > 0 { ", " }
                                    a href=(host_path(host)) { (plain(host.as_str())) }
                                }
                                @if hosts.len() > HOSTS { " and " (hosts.len() - HOSTS) " more" }
                            }
                            td { (plain(&one.named())) }
                        }
                    } }
                } }
            }
            @for door in &ctx.status().doors {
                p.small {
                    (ctx.localise(&door.describe())) "."
                    @for sentence in door.describe_address() { br; (sentence) "." }
                    @if let Some(address) = start_anyway(door).filter(|_| ctx.offers_actions()) {
                        " It does not wake anything at the moment. "
                        a href=(address) { "Start anyway" }
                    }
                }
            }
        }
    }
}

/// `open until 18:00`, `Tue 08:00 – 18:00`, `Sat 09:00 – Sun 23:00`
fn stretch(ctx: &PageContext<'_>, one: &WindowView, now: Timestamp) -> Markup {
    let local = &ctx.local;
    let until = one.closes.map(|closes| {
        let same_day = local.at(closes).date() == local.at(one.opens).date();
        let clock = || local.at(closes).strftime("%H:%M").to_string();
        if same_day { clock() } else { local.when(closes) }
    });
    html! {
        @if one.opens <= now {
            "open" @if let Some(until) = &until { " until " (until) }
        } @else {
            (ctx.when(one.opens)) @if let Some(until) = &until { " – " (until) }
        }
    }
}
