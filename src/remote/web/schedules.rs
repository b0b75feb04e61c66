//! The card "Hours" on the page of a host: its schedules in words, and how to change them.

use std::collections::BTreeSet;

use maud::{Markup, html};
use spot_planner::status::{HostView, escaped};

use super::page::PageContext;
use super::policy_editing::how_to_change;

pub(super) fn card(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    html! {
        section.card id="schedules" aria-labelledby="schedules-title" {
            h2 id="schedules-title" { "Hours" }
            (schedules(ctx, host))
            (how_to_change(ctx, "the hours"))
        }
    }
}

fn schedules(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let Some(policy) = &ctx.published.policy else {
        return html! { p { "No valid policy is loaded." } };
    };
    let now = ctx.local.at(ctx.status().at);
    let rules: Vec<_> =
        policy.rules().iter().filter(|rule| rule.hosts.contains(&host.name)).collect();
    // If there are several files, `spot edit` asks for one.
    let files = &policy.rule_files.0;
    let has_several_files = files.values().collect::<BTreeSet<_>>().len() > 1;

    html! {
        @if host.tier.is_none() {
            p { "It is not in the policy, so spot does not switch it." }
        } @else if host.always_on() {
            p { "It is always on." }
        } @else if rules.is_empty() {
            p { "It has no schedule, and is on only when it is requested or needed." }
        }
        @if !rules.is_empty() {
            dl { @for rule in rules {
                dt {
                    (escaped(&rule.name))
                    @if has_several_files && let Some(file) = files.get(&rule.name) {
                        br; span.small { "in " (escaped(file)) }
                    }
                }
                dd { @for phrase in rule.in_words(&now) { p { (ctx.words(&phrase)) } } }
            } }
        }
    }
}
