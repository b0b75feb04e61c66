//! What is in progress or blocked, and what comes next.
//!
//! In a small cluster, what blocks a single host is on its card and its page, and this part shows
//! only the rest. In a large one it shows all blocks, and groups similar ones.

use std::collections::BTreeMap;

use maud::{Markup, html};
use spot_messages::problems::Flag;
use spot_planner::status::{BlockView, ClusterHistory, ModeCode, MoveView, OperationView, escaped};

use super::page::{CARDS, PageContext};
use super::under_way;

/// How many items of a kind are visible before the group is opened.
const SHOWN_PER_KIND: usize = 1;
/// How many operations and moves are shown.
const SHOWN: usize = 12;

pub(super) fn now(ctx: &PageContext<'_>, past: &ClusterHistory) -> Markup {
    let status = ctx.status();
    // Only in a small cluster does each card have room for the blocks of its host.
    let has_large_cards = status.hosts.len() <= CARDS;
    let is_shown_elsewhere = |block: &&BlockView| {
        let is_of_host = status.hosts.iter().any(|host| block.host.as_ref() == Some(&host.name));
        block.code.has(Flag::Event) || (has_large_cards && is_of_host)
    };
    let blocks: Vec<&BlockView> =
        status.current_blocks().filter(|block| !is_shown_elsewhere(block)).collect();

    let open: Vec<&OperationView> = status.operations.iter().collect();
    let begun = |planned: &&MoveView| {
        status.operations.iter().any(|operation| operation.purpose == planned.purpose)
    };
    let planned: Vec<&MoveView> =
        ctx.published.plan.moves.iter().filter(|planned| !begun(planned)).collect();

    html! {
        // Always present, so that live updates can fill it.
        div.pair id="present" data-live {
            @if !blocks.is_empty() {
                section.card aria-labelledby="blocked-title" {
                    h2 id="blocked-title" {
                        @if has_large_cards && !status.standalone { "Blocked for the whole cluster " } @else { "Blocked " }
                        span.count { (blocks.len()) }
                    }
                    (blocked(ctx, &blocks))
                }
            }
            @if !open.is_empty() {
                section.card aria-labelledby="under-way-title" {
                    h2 id="under-way-title" { "In progress" }
                    ul.plain {
                        @for operation in open.iter().take(SHOWN) {
                            (under_way::row(ctx, operation, past))
                        }
                    }
                    (more(open.len()))
                }
            }
            @if !planned.is_empty() {
                section.card aria-labelledby="next-title" {
                    h2 id="next-title" {
                        @if status.mode == ModeCode::Act { "Next" }
                        @else { "Next, if this were not a dry run" }
                    }
                    ul.plain {
                        @for step in planned.iter().take(SHOWN) {
                            li.move {
                                (ctx.purpose(&step.purpose)) ": " (ctx.words(&step.because)) "."
                            }
                        }
                    }
                    (more(planned.len()))
                }
            }
        }
    }
}

fn more(all: usize) -> Markup {
    html! { @if all > SHOWN { p.small { "And " (all - SHOWN) " more." } } }
}

/// The first item of each kind, with the others collapsed behind it.
fn blocked(ctx: &PageContext<'_>, blocks: &[&BlockView]) -> Markup {
    let mut kinds: BTreeMap<_, Vec<&BlockView>> = BTreeMap::new();
    for block in blocks {
        // What is wrong comes first.
        kinds.entry((!ctx.is_fault(block), &block.code)).or_default().push(block);
    }

    html! {
        @for ((_, code), blocks) in &kinds {
            @let (first, more) = blocks.split_at(SHOWN_PER_KIND.min(blocks.len()));
            ul.plain { @for block in first { (ctx.blocked(block)) } }
            @if !more.is_empty() {
                details.more id={ "held-" (escaped(code.as_str())) } {
                    summary { (more.len()) " more like this" }
                    ul.plain { @for block in more { (ctx.blocked(block)) } }
                }
            }
        }
    }
}
