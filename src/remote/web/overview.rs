//! `GET /`: the whole home at a glance. The most important parts come first: open problems, hosts
//! with their buttons and guests, what is in progress, then the summary.

use std::time::Duration;

use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use maud::{Markup, html};
use spot_messages::BlockCode;
use spot_messages::problems::Flag;
use spot_planner::status::week::DAYS;
use spot_planner::status::{
    HereCode, ServiceTrouble, StateCode, Status, VotesView, about, escaped,
};

use super::headline::{headline, next_change};
use super::page::{PageContext, percent};
use super::{Web, card, guests, login, now, savings};

pub(super) async fn page(State(web): State<Web>, headers: HeaderMap) -> Response {
    if !web.may_read(&headers) {
        return login::login_required(&web);
    }
    draw(&web, &headers).await
}

async fn draw(web: &Web, headers: &HeaderMap) -> Response {
    let ctx = PageContext::new(web, headers);
    let (past, trouble) = match web.past(ctx.status().at).await {
        Ok(past) => (past, None),
        Err(trouble) => (Default::default(), Some(trouble)),
    };

    let mut hosts = ctx.status().hosts.clone();
    let timeline = ctx.published.timeline(DAYS);
    if let Some(timeline) = &timeline {
        timeline.add_next_switches(&mut hosts, ctx.status().at);
    }
    let next = timeline.as_ref().and_then(|timeline| next_change(ctx.status(), timeline));

    let body = html! {
        (headline(&ctx, next))
        (alarms(&ctx, trouble.as_ref()))
        (warnings(&ctx))
        section id="hosts" data-live aria-labelledby="hosts-title" {
            h2.unseen id="hosts-title" { "Hosts" }
            @if hosts.is_empty() { p.card.empty { "No hosts yet: spot has not seen the cluster, and the policy names no host." } } @else {
                (card::cards(&ctx, &hosts, timeline.as_ref()))
            }
        }
        (now::now(&ctx, &past))
        (gaps(&ctx))
        (ctx.visitor())
        (guests::start_by_name(&ctx))
        section.summary id="summary" data-live aria-label="Figures" {
            (savings::tile(&ctx))
            (quorum(&ctx))
        }
        (footer(&ctx))
    };
    ctx.draw("Overview", "/", &body)
}

/// Faults that stop everything, shown above the hosts. `unread` is why the journal could not be
/// read.
fn alarms(ctx: &PageContext<'_>, unread: Option<&ServiceTrouble>) -> Markup {
    let status = ctx.status();
    let unlisted =
        if status.has_problem(BlockCode::Trouble) { None } else { status.trouble.as_ref() };
    html! {
        div.notes id="alarms" data-live {
            @if status.quorate == Some(false) {
                p.note.bad role="alert" { "Until more hosts are back, no guest can start or move, \
                                           and no host is powered off." }
            }
            @for trouble in unlisted.into_iter().chain(unread) {
                p.note.bad role="alert" {
                    strong { (ctx.sentence(&trouble.sentence)) } " " (ctx.sentence(&trouble.remedy))
                }
            }
        }
    }
}

/// What is wrong and is not on the list of problems, or not yet.
fn warnings(ctx: &PageContext<'_>) -> Markup {
    let status = ctx.status();
    html! {
        div.notes id="notes" data-live {
            @if let Some(refused) = &status.policy.refused && !status.has_problem(BlockCode::PolicyRefused) {
                p.note.bad {
                    strong { "The newest policy is invalid; spot keeps using the previous one." " " }
                    (ctx.sentence(refused))
                }
            }
            @if let Some(unreached) = &status.policy.unreached && !status.has_problem(BlockCode::PolicyUnreached) {
                p.note.warn {
                    strong { "The policy repository cannot be reached; spot keeps using the last \
                              policy." " " }
                    (ctx.sentence(unreached))
                }
            }
            // The owner is notified of these, but they never join the list.
            @for event in status.holds.iter().filter(|block| block.code.has(Flag::Event)) {
                div.note.warn { p { (ctx.sentence_of_block(event)) } (ctx.remedy(&event.remedy)) }
            }
            @if status.here.is_none() {
                p.note.warn {
                    "spot does not know which host it runs on, so it does not power off any host. Set "
                    code { "here:" } " in spot.yaml."
                }
            }
        }
    }
}

/// What the last poll could not read. That is usual while a host starts or shuts down.
fn gaps(ctx: &PageContext<'_>) -> Markup {
    let status = ctx.status();
    html! {
        div.notes id="unread" data-live {
            @if !status.gaps.is_empty() {
                details.note id="gaps" {
                    summary {
                        @match status.gaps.as_slice() {
                            [gap] => (ctx.sentence(gap)),
                            many => (format!("spot could not read {} items from PVE, \
                                and keeps hosts on until it can.", many.len())),
                        }
                    }
                    ul { @for gap in &status.gaps { li { (ctx.sentence(gap)) } } }
                }
            }
        }
    }
}

/// The votes as cells, with a line at the majority.
fn quorum(ctx: &PageContext<'_>) -> Markup {
    let status = ctx.status();
    if status.standalone {
        return html! {
            div.tile {
                span.figure.word { "Standalone" }
                span.label { "The host is not part of a cluster, so it needs no quorum." }
            }
        };
    }

    let (word, bad) = match status.quorate {
        Some(true) => ("The cluster has quorum", false),
        Some(false) => ("No quorum", true),
        None => ("Quorum unknown", true),
    };
    let VotesView {
        expected: Some(expected), present: Some(present), needed: Some(needed), ..
    } = status.votes
    else {
        return html! {
            div.tile {
                span.figure.word.bad-text[bad] { (word) }
                span.label { "The votes are unknown." }
                (quorum_details(ctx))
            }
        };
    };

    let caption = format!("{present} of {expected} votes, {needed} needed");
    // Clusters have a handful of votes; hundreds of cells would be unreadable.
    let cells = expected.clamp(1, 64);
    let width = 100.0 / f64::from(cells);

    html! {
        div.tile {
            span.figure.word.bad-text[bad] { (word) }
            svg.votes role="img" aria-label=(caption) width="100%" height="20" {
                title { (caption) }
                @for cell in 0..cells {
                    rect.cast[cell < present].spare[cell < present && cell >= needed]
                        x=(percent(f64::from(cell) * width + 0.5)) y="4"
                        width=(percent(width - 1.0)) height="12" rx="3" {}
                }
                line.majority x1=(percent(f64::from(needed.min(cells)) * width))
                    x2=(percent(f64::from(needed.min(cells)) * width)) y1="0" y2="20" {}
            }
            span.label { (caption) @if let Some(spare) = spare(status) { " · " (spare) } }
            (quorum_details(ctx))
        }
    }
}

/// The limits that follow from the votes and the policy. They never change, so they are folded.
fn quorum_details(ctx: &PageContext<'_>) -> Markup {
    let status = ctx.status();
    let limits: Vec<_> = status.holds.iter().filter(|block| block.code.is_limit()).collect();
    html! {
        @if !limits.is_empty() || status.evidence_weaker.is_some() {
            details.more id="quorum-details" {
                summary { "Quorum details" }
                ul.plain {
                    @for limit in limits { (ctx.blocked(limit)) }
                    @if let Some(weaker) = &status.evidence_weaker {
                        li.hold { (ctx.sentence(weaker)) }
                    }
                }
            }
        }
    }
}

/// How many votes the quorum can lose. Zero is normal while all other hosts are off, because `spot`
/// keeps the needed ones on; it becomes a danger once one of them is lost.
fn spare(status: &Status) -> Option<String> {
    let lost = status.hosts.iter().any(|host| host.state == StateCode::Lost);
    Some(match status.votes.spare? {
        0 if lost => "if one more host fails, the cluster loses quorum".to_owned(),
        0 => "spot keeps enough hosts on for quorum".to_owned(),
        spare @ 1.. => format!("{spare} to spare"),
        short => format!("{} short", -short),
    })
}

fn footer(ctx: &PageContext<'_>) -> Markup {
    let status = ctx.status();
    let age = status.policy.age.map(Duration::from_secs).map(about);
    html! {
        footer id="foot" data-live {
            @match &status.policy.commit {
                Some(commit) => {
                    span { "Policy " code { (escaped(&commit.chars().take(12).collect::<String>())) }
                        @if let Some(subject) = &status.policy.subject { " " (escaped(subject)) }
                        @if let Some(author) = &status.policy.author { " by " (escaped(author)) }
                        @if let Some(taken) = status.policy.taken { ", active since " (ctx.when(taken)) }
                        @else if let Some(age) = age { ", active for " (age) } }
                },
                None => span { "No policy is loaded" }
            }
            span { "Updated " time datetime=(status.at.to_string()) { (ctx.local.stamp(status.at)) }
                " " (ctx.local.at(status.at).strftime("%Z").to_string()) }
            @match &status.here {
                None => {},
                Some(HereCode::Outside) if status.standalone => span { "spot runs on another machine" },
                Some(HereCode::Outside) => span { "spot runs outside the cluster" },
                Some(here) => span { "spot runs on " (escaped(here.as_str())) }
            }
            span { "spot " (env!("CARGO_PKG_VERSION")) }
        }
    }
}

#[cfg(test)]
mod tests;
