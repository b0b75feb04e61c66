//! The top of the overview. Its title is the most urgent fault, or else the state of all hosts in
//! one sentence. Below it stand the next change and the other open problems.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use maud::{Markup, html};
use spot_messages::problems::Flag;
use spot_messages::{BlockCode, list, phrase};
use spot_planner::status::week::Timeline;
use spot_planner::status::{BlockView, HostView, ModeCode, Problem, StateCode, Status, escaped};

use super::buttons::turning_off_since;
use super::card::{holds_up_drain, is_hint};
use super::page::{CARDS, PageContext, counted, host_path, is_skipped_backup};
use super::{problem_titles, problems};

/// More hosts than this are counted instead of named. It also limits the faults below the title.
const NAMED_AT_MOST: usize = 3;

/// States that take precedence over all others.
const PRESSING: [StateCode; 3] = [StateCode::Lost, StateCode::Starting, StateCode::ShuttingDown];

/// What the title is about.
enum Lead<'s> {
    Problem(&'s Problem),
    /// The loss of quorum or a fault of the service, before it is on the list of problems.
    Standstill,
    /// A fault that is not on the list of problems, such as a stale status.
    UnlistedFault(String),
    AllIsWell,
}

/// Chooses the most urgent fault. If that is one of `unlisted`, it is removed from there, so that
/// it is not shown twice.
fn lead<'s>(status: &'s Status, unlisted: &mut Vec<String>) -> Lead<'s> {
    let mut faults = status.problems.iter().filter(|problem| problem.fault);
    if status.trouble.is_some() || status.quorate == Some(false) {
        let code = if status.trouble.is_some() { BlockCode::Trouble } else { BlockCode::NoQuorum };
        return faults.find(|problem| problem.code == code).map_or(Lead::Standstill, Lead::Problem);
    }
    match faults.next() {
        Some(problem) => Lead::Problem(problem),
        None if unlisted.is_empty() => Lead::AllIsWell,
        None => Lead::UnlistedFault(unlisted.remove(0)),
    }
}

pub(super) fn headline(ctx: &PageContext<'_>, next: Option<NextChange>) -> Markup {
    let status = ctx.status();
    let mut unlisted = ctx.unlisted_faults();
    let lead = lead(status, &mut unlisted);
    let is_bad = !matches!(lead, Lead::AllIsWell);
    let below = status.problems.iter().filter(
        |problem| !matches!(lead, Lead::Problem(in_title) if std::ptr::eq(in_title, *problem)),
    );

    html! {
        header id="headline" data-live {
            div.headline.bad[is_bad] {
                @match &lead {
                    Lead::Problem(problem) => {
                        h1 { (problem_titles::title(ctx, problem)) }
                        p.cause { (ctx.sentence(&problem.sentence)) }
                        (ctx.remedy(&problem.remedy))
                        (ctx.acceptance(problem))
                    },
                    Lead::UnlistedFault(fault) => h1 { (ctx.title(fault)) },
                    Lead::Standstill | Lead::AllIsWell => h1 { (state_sentence(status)) },
                }
                @for fault in unlisted.iter().take(NAMED_AT_MOST) { p.fault { (ctx.sentence(fault)) } }
            }
            p.next {
                @if status.mode != ModeCode::Act { "Dry run: only manual commands are carried out." " " }
                // They would include the fault that the title has just named.
                @if !is_bad { (blocked_actions(status)) }
                @if let Some(change) = next {
                    "Next: " (change.description) " at " (ctx.when(change.at)) "."
                }
            }
        }
        (problems::list(ctx, below, status.unsent_warnings_note().as_deref()))
    }
}

/// What cannot be done for now, with links to the places that say why. A wait that ends by itself,
/// a hint, a problem that is listed below and what the owner has asked for are not counted.
fn blocked_actions(status: &Status) -> Markup {
    let is_counted = |block: &&BlockView| {
        let is_no_action = block.code.is_need() || block.code.has(Flag::Event) || is_hint(block);
        let is_intended = is_skipped_backup(block) || is_purpose_of_drain(status, block);
        !is_no_action && !is_intended && block.end().is_none()
    };
    let blocks: Vec<_> = status.current_blocks().filter(is_counted).collect();
    let hosts: BTreeSet<_> = blocks.iter().map(|block| block.host.as_ref()).collect();

    html! {
        @if !blocks.is_empty() {
            (counted(blocks.len(), "action")) @if blocks.len() == 1 { " is" } @else { " are" }
            " blocked for "
            @if hosts.len() > NAMED_AT_MOST && status.hosts.len() > CARDS {
                a href="#present" { "several hosts" }
            } @else {
                @for (place, host) in hosts.iter().enumerate() {
                    @if place > 0 { @if place + 1 == hosts.len() { " and " } @else { ", " } }
                    @match host {
                        Some(host) => a href=(host_path(host)) { (escaped(host.as_str())) },
                        None => a href="#present" { "the whole cluster" }
                    }
                }
            }
            ". "
        }
    }
}

/// Whether the block only says that a drain keeps guests stopped, or its host as it is.
fn is_purpose_of_drain(status: &Status, block: &BlockView) -> bool {
    let is_its_drained_host =
        |host: &&HostView| host.draining && block.host.as_ref() == Some(&host.name);
    let Some(host) = status.hosts.iter().find(is_its_drained_host) else { return false };

    match block.code {
        BlockCode::GuestWaits => !holds_up_drain(host, block),
        BlockCode::VotesShort => !host.should_be_off(),
        BlockCode::OffWhileEmptied => true,
        _ => false,
    }
}

/// The most urgent state; if there is none, which hosts are on.
pub(super) fn state_sentence(status: &Status) -> String {
    if status.trouble.is_some() {
        return "spot is not switching any hosts at the moment".to_owned();
    }
    match status.quorate {
        Some(true) => {}
        Some(false) => return "The cluster has lost its quorum".to_owned(),
        None => return phrase!(PAGE, "quorum/unseen"),
    }

    let hosts_in = |state: &StateCode| -> Vec<&HostView> {
        status.hosts.iter().filter(|host| host.state == *state).collect()
    };
    let are = |hosts: &[&HostView], state: &str| {
        let verb = if hosts.len() == 1 { "is" } else { "are" };
        format!("{} {verb} {state}", names_or_count(hosts))
    };

    let pressing = PRESSING.map(|state| (hosts_in(&state), state));
    if let Some((hosts, state)) = pressing.into_iter().find(|(hosts, _)| !hosts.is_empty()) {
        return are(&hosts, state.word());
    }

    let turning_off_hosts: Vec<&HostView> =
        status.hosts.iter().filter(|host| turning_off_since(status, host).is_some()).collect();
    if !turning_off_hosts.is_empty() {
        return are(&turning_off_hosts, "turning off");
    }

    let on = hosts_in(&StateCode::On);
    let off = hosts_in(&StateCode::Off);
    let all = status.hosts.len();
    let can_name_all =
        on.len() + off.len() == all && on.len() <= NAMED_AT_MOST && off.len() <= NAMED_AT_MOST;
    match (on.len(), off.len()) {
        (1, 0) if all == 1 => are(&on, StateCode::On.word()),
        (0, 1) if all == 1 => are(&off, StateCode::Off.word()),
        (2, 0) if all == 2 => "Both hosts are on".to_owned(),
        (many, 0) if many == all && many > 1 => format!("All {all} hosts are on"),
        (1.., 1..) if can_name_all => {
            format!("{}; {}", are(&on, StateCode::On.word()), are(&off, StateCode::Off.word()))
        }
        (1, _) => format!("1 of {all} hosts is on"),
        (many, _) => format!("{many} of {all} hosts are on"),
    }
}

/// `host1, host2 and host3`, or their number.
fn names_or_count(hosts: &[&HostView]) -> String {
    let names: Vec<String> = hosts.iter().map(|host| escaped(host.name.as_str())).collect();
    if names.len() <= NAMED_AT_MOST { list(names) } else { format!("{} hosts", names.len()) }
}

/// The next time at which hosts are on or off.
pub(super) struct NextChange {
    pub at: Timestamp,
    /// `host2 and host3 on`
    pub description: String,
}

/// The next change that depends only on the time. It is read from the same hours as `/week` shows.
pub(super) fn next_change(status: &Status, timeline: &Timeline) -> Option<NextChange> {
    // Nothing is switched as planned without data or quorum.
    if status.quorate != Some(true)
        || status.trouble.is_some()
        || status.has_problem(BlockCode::Unseen)
    {
        return None;
    }

    // The hosts that change at each time, by whether they are on afterwards.
    let mut ahead: BTreeMap<(Timestamp, bool), Vec<&HostView>> = BTreeMap::new();
    for host in
        status.hosts.iter().filter(|host| host.switchable() && host.state != StateCode::Lost)
    {
        let change = timeline.hours(&host.name).next_change(status.at);
        if let Some(change) = change.filter(|(at, is_on)| *is_on || *at < timeline.end()) {
            ahead.entry(change).or_default().push(host);
        }
    }

    let ((at, on), hosts) = ahead.pop_first()?;
    let would = if status.mode == ModeCode::Act { "" } else { " would be" };
    let state = if on { "on" } else { "off" };
    Some(NextChange { at, description: format!("{}{would} {state}", names_or_count(&hosts)) })
}
