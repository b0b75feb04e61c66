//! What is wrong, or else the state of the whole home in one sentence; the next change; and
//! below these the other open problems.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use maud::{Markup, html};
use spot_messages::{list, phrase};
use spot_planner::status::week::Outlook;
use spot_planner::status::{HostView, ModeCode, Published, StateCode, Status, plain};

use super::buttons::turning_off;
use super::page::PageContext;
use super::{guests, problems};

/// More hosts than this are counted in place of being named.
const NAMED: usize = 3;
/// The next change is looked for within so many days.
const DAYS_AHEAD: u32 = 7;

/// States that take precedence over all others.
const PRESSING: [StateCode; 3] = [StateCode::Lost, StateCode::Starting, StateCode::ShuttingDown];

pub(super) fn headline(ctx: &PageContext<'_>) -> Markup {
    let status = ctx.status();
    let mut faults = ctx.faults();
    if status.trouble.is_some() || status.quorate == Some(false) {
        // Its cause and its remedy stand right below.
        faults.insert(0, whole(status));
    }
    let worst = faults.first();
    let (in_title, below): (Vec<_>, Vec<_>) =
        status.problems.iter().partition(|problem| Some(&problem.sentence) == worst);
    // That the status is stale, for example, is on no list of the service.
    let unlisted = faults
        .iter()
        .skip(1)
        .filter(|fault| status.problems.iter().all(|problem| problem.sentence != **fault));
    html! {
        header.headline.bad[worst.is_some()] id="headline" data-live {
            h1 { @if let Some(fault) = worst { (ctx.words(fault)) } @else { (whole(status)) } }
            @for problem in in_title { (ctx.remedy(&problem.remedy)) (ctx.acceptance(problem)) }
            @for fault in unlisted.take(NAMED) { p.fault { (ctx.words(fault)) } }
            (guests::shortcut(ctx))
            p.next {
                @if status.mode != ModeCode::Act { "Dry run: only manual commands are carried out." " " }
                @match status.blocked_actions() {
                    0 => {},
                    // The count would include the fault that the title has just named.
                    _ if worst.is_some() => {},
                    1 => "1 action is blocked. ",
                    many => { (many) " actions are blocked. " }
                }
                @if let Some((at, what)) = next(&ctx.published) {
                    "Next: " (what) " at " (ctx.when(at)) "."
                }
            }
        }
        (problems::list(ctx, below.into_iter()))
    }
}

/// The most urgent state; if there is none, which hosts are on.
pub(super) fn whole(status: &Status) -> String {
    if status.trouble.is_some() {
        return "spot is not switching any hosts at the moment".to_owned();
    }
    match status.quorate {
        Some(true) => {}
        Some(false) => return "The cluster has lost its quorum".to_owned(),
        None => return phrase!(PAGE, "quorum/unseen"),
    }
    let of = |state: &StateCode| -> Vec<&HostView> {
        status.hosts.iter().filter(|host| host.state == *state).collect()
    };
    let are = |hosts: &[&HostView], state: &str| {
        let verb = if hosts.len() == 1 { "is" } else { "are" };
        format!("{} {verb} {state}", named(hosts))
    };
    let pressing = PRESSING.map(|state| (of(&state), state));
    if let Some((hosts, state)) = pressing.into_iter().find(|(hosts, _)| !hosts.is_empty()) {
        return are(&hosts, state.word());
    }
    let going = status.hosts.iter().filter(|host| turning_off(status, host).is_some());
    let going: Vec<&HostView> = going.collect();
    if !going.is_empty() {
        return are(&going, "turning off");
    }
    let (on, off, all) = (of(&StateCode::On), of(&StateCode::Off), status.hosts.len());
    match (on.len(), off.len()) {
        (1, 0) if all == 1 => are(&on, StateCode::On.word()),
        (0, 1) if all == 1 => are(&off, StateCode::Off.word()),
        (2, 0) if all == 2 => "Both hosts are on".to_owned(),
        (many, 0) if many == all && many > 1 => format!("All {all} hosts are on"),
        (1.., 1..) if on.len() + off.len() == all && on.len() <= NAMED && off.len() <= NAMED => {
            format!("{}, {}", are(&on, StateCode::On.word()), are(&off, StateCode::Off.word()))
        }
        (1, _) => format!("1 of {all} hosts is on"),
        (many, _) => format!("{many} of {all} hosts are on"),
    }
}

/// `host1, host2 and host3`, or their number.
fn named(hosts: &[&HostView]) -> String {
    let names: Vec<String> = hosts.iter().map(|host| plain(host.name.as_str())).collect();
    if names.len() <= NAMED { list(names) } else { format!("{} hosts", names.len()) }
}

/// The next change that depends only on the time, by the same hours as Week shows.
pub(super) fn next(published: &Published) -> Option<(Timestamp, String)> {
    let (status, outlook) = (&published.status, Outlook::of(published, DAYS_AHEAD)?);
    let horizon = status.at + Duration::from_hours(24) * DAYS_AHEAD;
    let mut ahead: BTreeMap<(Timestamp, bool), Vec<&HostView>> = BTreeMap::new();
    for host in
        status.hosts.iter().filter(|host| host.switchable() && host.state != StateCode::Lost)
    {
        let change = outlook.hours(host).next_change(status.at);
        if let Some(change) = change.filter(|(at, is_on)| *is_on || *at < horizon) {
            ahead.entry(change).or_default().push(host);
        }
    }
    let ((at, on), hosts) = ahead.pop_first()?;
    let would = if status.mode == ModeCode::Act { "" } else { " would be" };
    Some((at, format!("{}{would} {}", named(&hosts), if on { "ready" } else { "off" })))
}
