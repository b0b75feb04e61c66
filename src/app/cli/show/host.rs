//! The state of one host and its reasons: briefly for tables, and in full for `spot why`.

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode, Text, phrase, with_capital};
use spot_planner::ledger::{OnKind, Wants};
use spot_planner::status::week::DAYS;
use spot_planner::status::{
    BlockPlace, BlockView, HostView, ModeCode, NextSwitch, Problem, ReasonView, StageCode,
    StateCode, Status, WhyView, WindowView,
};

use super::sections::{
    blocks, bookings, hosts_kept_on, in_progress, never_idle, problems_to_accept,
    unreadable_histories,
};
use super::{screen, section};
use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{Console, Style, escaped};

/// All details of one host.
pub fn why(console: &Console, status: &Status, why: &WhyView) -> String {
    let host = &why.host;
    let problems: Vec<_> = why.problems.iter().filter(|problem| !problem.accepted).collect();
    let is_listed = |block: &&BlockView| match block.place(Some(host), &problems) {
        BlockPlace::Blocks => true,
        // `spot plan` has the limits of the whole cluster.
        BlockPlace::Limits => block.host.is_some(),
        BlockPlace::Problems | BlockPlace::Host => false,
    };
    let other_blocks: Vec<_> =
        host.holds.iter().chain(&why.holds).filter(is_listed).cloned().collect();

    screen(&[
        console.paragraph("", "", &headline(console, why)),
        section(console, "REASONS", &reasons(console, status, why, &problems)),
        facts(console, why, &problems),
        in_progress(console, &why.operations, std::slice::from_ref(host)),
        problems_to_accept(console, &why.problems),
        never_idle(console, status, |guest| guest.host == host.name),
        unreadable_histories(console, status, |guest| guest.host == host.name),
        blocks(console, &other_blocks),
        bookings(console, &why.bookings),
        hosts_kept_on(console, &status.staying_guests(host)),
        remedies(console, status, why, &problems),
    ])
}

/// `host2 has been on since 07:58. It will turn off at 00:30.`
fn headline(console: &Console, why: &WhyView) -> String {
    let host = &why.host;
    let name = console.style(Style::Bold, host.name.as_str());
    let state = state(console, host);
    let present = match host.since {
        Some(at) => format!("has been {state} since {}", console.when(at)),
        None => format!("is {state}"),
    };
    let but = if host.should_be_off() && !host.is_on_for_others() {
        ", but should be off"
    } else if host.should_be_on() {
        ", but should be on"
    } else {
        ""
    };
    let next = next_switch_sentence(console, host, &why.mode, "It").unwrap_or_default();
    let stays = match host.next_switch {
        Some(NextSwitch::StaysOn) => format!("No power-off is planned in the next {DAYS} days."),
        Some(NextSwitch::StaysOff) if host.is_off_until_undrained() => {
            format!("It stays {}.", off_until_undrained(host))
        }
        Some(NextSwitch::StaysOff) => format!("No wake is planned in the next {DAYS} days."),
        _ => String::new(),
    };
    let wake = host.early_wake().map_or(String::new(), |wake| format!(" {}.", with_capital(&wake)));
    format!("{name} {present}{but}. {next}{wake}{stays}")
}

fn off_until_undrained(host: &HostView) -> String {
    adapt_commands(&format!("off until `spot undrain {}`", escaped(host.name.as_str())))
}

/// `It will turn off at 00:30.`, with `subject` for the host; `None` if no time is known.
pub fn next_switch_sentence(
    console: &Console,
    host: &HostView,
    mode: &ModeCode,
    subject: &str,
) -> Option<String> {
    let (will, condition) = match mode {
        ModeCode::DryRun => ("would", " if this were not a dry run"),
        _ => ("will", ""),
    };
    match host.next_switch.as_ref()? {
        NextSwitch::Off { at, certain } => {
            let earliest = if *certain { "" } else { " at the earliest" };
            Some(format!(
                "{subject} {will} turn off at {}{earliest}{condition}.",
                console.when(*at)
            ))
        }
        NextSwitch::On { at, certain, because } => {
            let will = if *certain { will } else { "may" };
            let at = console.when(*at);
            let because = console.localised(&escaped(because));
            let unless = unless_rebooting(host);
            Some(format!("{subject} {will} be on again at {at} ({because}){condition}{unless}."))
        }
        NextSwitch::StaysOn | NextSwitch::StaysOff => None,
    }
}

/// The reasons of a host, the one for its present state first.
fn reasons(console: &Console, status: &Status, why: &WhyView, problems: &[&Problem]) -> String {
    let host = &why.host;
    let mut lines = Vec::new();
    let named = host.reasons.iter().filter(|reason| !host.has_longer_request(reason));
    let own = named.map(|shown| {
        // No window wakes a drained host, so the end of its `spot down` changes nothing.
        let has_no_end =
            host.is_off_until_undrained() || (host.draining && host.is_overruled(shown));
        let words = if has_no_end {
            console.localised(&escaped(&shown.sentence))
        } else {
            reason(console, host, shown)
        };
        if !host.is_overruled(shown) {
            words
        } else if host.stays_on_for_vote() {
            format!("it turns off once the quorum no longer needs it: {words}")
        } else {
            format!("after that it stays off: {words}")
        }
    });

    match obstacle(console, host, problems) {
        Some(obstacle) if host.is_on_for_others() => lines.push(obstacle),
        // A reason to be off does not explain why a host is on, so it is introduced.
        Some(obstacle) => {
            lines.push(obstacle);
            lines.extend(own.map(|reason| format!("it should be off, because {reason}")));
        }
        None => lines.extend(own),
    }

    if let Some(next) = &host.next_reason
        && (next.kind != OnKind::Guests || status.staying_guests(host).is_empty())
        && !host.reasons.iter().any(|reason| reason.explains(next))
    {
        let sentence = console.localised(&escaped(&next.sentence));
        lines.push(format!("from {}, {sentence}", console.when(next.from)));
    }

    let guests = status.guests.iter().filter(|guest| guest.host == host.name);
    lines.extend(guests.filter_map(|guest| {
        Some(format!("{} {}", console.guest(guest.vmid), guest.use_evidence()?))
    }));
    lines.iter().map(|line| console.paragraph("  ", "    ", line)).collect()
}

/// The guests of the host, the progress of its wake, its next window, and a missing test wake.
fn facts(console: &Console, why: &WhyView, problems: &[&Problem]) -> String {
    let host = &why.host;
    let mut lines = Vec::new();

    // PVE does not know the state of the guests on a host that is off.
    if !host.guests.is_empty() && !is_before_boot(host) {
        let guests: Vec<_> = host.guests.iter().map(|guest| console.guest(*guest)).collect();
        lines.push(format!("Guests: {}", guests.join(", ")));
    }
    lines.extend(host.serves.iter().map(|sentence| console.localised(&escaped(sentence))));

    if let Some(wake) = host.wake.as_ref().filter(|wake| wake.wake_rounds > 0) {
        let failed = match wake.failed_rounds {
            0 => String::new(),
            rounds => format!(" ({rounds} could not be sent)"),
        };
        lines.push(format!("Rounds of wake-up packets sent: {}{failed}", wake.sent_rounds()));
    }

    if let Some(window) = why.next_window.iter().flat_map(WindowView::listed).next()
    // The headline has that time already.
    && !matches!(host.next_switch, Some(NextSwitch::On { at, .. }) if at == window.opens)
        && host.may_sleep()
    {
        let from = console.when(window.opens);
        let until = window.closes.map(|at| format!(" until {}", console.when(at)));
        let name = escaped(&window.named());
        lines.push(format!("Next window: {name}, from {from}{}", until.unwrap_or_default()));
    }

    if let Some(at) = next_try(host, problems) {
        lines.push(format!("Next try: {}", console.when(at)));
    }

    let is_about_waking =
        |block: &BlockView| matches!(block.code, BlockCode::Unproven | BlockCode::WakeFailing);
    let is_said_elsewhere = host.holds.iter().any(is_about_waking) || will_stay_on_untested(host);
    let is_sent_off = host.state == StateCode::On
        && host.reasons.iter().any(|reason| reason.code == ReasonCode::LeaseRest);
    if host.may_sleep() && !host.proven && !is_said_elsewhere && !is_sent_off {
        lines.push(adapt_commands(&format!(
            "Waking it has not been tested, so spot will not power it off by itself. To test it, \
             run `spot test-wake {}`.",
            host.name
        )));
    }

    lines.iter().map(|line| console.paragraph("", "  ", line)).collect()
}

/// Whether only the missing test wake will keep the host on after its main reason.
fn will_stay_on_untested(host: &HostView) -> bool {
    !host.proven && host.next_reason.as_ref().is_some_and(|next| next.kind == OnKind::Blocked)
}

/// Whether the host is off, or is being woken and has not appeared yet.
pub(super) fn is_before_boot(host: &HostView) -> bool {
    host.state == StateCode::Off || (host.stage == StageCode::Calling && !host.out_of_reach)
}

/// When `spot` next tries what has failed for `host`. Blocks that are listed as such show that time
/// themselves, and so do some sentences.
fn next_try(host: &HostView, problems: &[&Problem]) -> Option<Timestamp> {
    host.holds
        .iter()
        .filter(|block| block.code.is_retried())
        .filter_map(|block| {
            let at = block.until?;
            let is_missing = match block.place(Some(host), problems) {
                BlockPlace::Problems => true,
                BlockPlace::Host => !Text::from(block.sentence.as_str()).names_time(at),
                BlockPlace::Limits | BlockPlace::Blocks => false,
            };
            is_missing.then_some(at)
        })
        .min()
}

/// What would change the state of the host.
fn remedies(console: &Console, status: &Status, why: &WhyView, problems: &[&Problem]) -> String {
    let host = &why.host;
    let is_wanted_on = host.state == StateCode::On && host.desired == Some(Wants::On);
    let mut remedies = match host.kept_on_by() {
        // Its remedy is listed with the problem.
        Some(_) if is_kept_on_by_problem(host, problems) => Vec::new(),
        Some(obstacle) => vec![obstacle.remedy.clone()],
        // Whatever keeps it off is listed with its remedy, and ending a reason would not help.
        None if host.should_be_on() => Vec::new(),
        // The headline has the command.
        None if host.is_off_until_undrained() => Vec::new(),
        None => host.remedies(),
    };

    match host.next_reason.as_ref().map(|next| next.kind) {
        Some(OnKind::Vote) => {
            // No other remedy helps before another host has the vote.
            remedies = with_first_step(status.vote_remedy(&host.name), &remedies);
        }
        Some(_) if will_stay_on_untested(host) => {
            let or = if remedies.iter().all(|remedy| remedy.is_empty()) { "" } else { "or " };
            let test = format!("spot test-wake {}", host.name);
            remedies
                .push(format!("{or}let spot turn it off by itself from then on: {test}").into());
        }
        _ if is_wanted_on && status.has_staying_guest(host) => {
            // No command turns it off before these guests, listed with their remedies, can stop.
            remedies.clear();
        }
        _ => {}
    }
    remedies.extend(how_to_add(status, host));
    remedies.retain(|remedy| !remedy.is_empty());

    let is_unneeded = host.reasons.iter().all(|reason| reason.code == ReasonCode::Nothing);
    let title = if host.state == StateCode::Off && host.switchable() && is_unneeded {
        remedies.push(format!("spot up {}", host.name).into());
        "TO TURN IT ON NOW"
    } else if host.kept_on_by().is_some() {
        "WHAT YOU CAN DO"
    } else if is_wanted_on && host.switchable() && !host.reasons.iter().any(is_instruction) {
        "TO TURN IT OFF SOONER"
    } else {
        "TO CHANGE THAT"
    };

    let lines: String = remedies
        .iter()
        .map(|remedy| console.paragraph("  ", "    ", &console.text(remedy)))
        .collect();
    section(console, title, &lines)
}

/// How to add a host of the cluster that no policy names. If `spot.yaml` lacks it too, the block
/// for that says the same.
pub(super) fn how_to_add(status: &Status, host: &HostView) -> Option<Text> {
    let is_left_out = status.policy.commit.is_some() && host.node.is_some() && host.tier.is_none();
    let lacks_address = host.holds.iter().any(|block| block.code == BlockCode::NoUrl);
    (is_left_out && !lacks_address).then(|| "`spot setup` adds it to the policy".into())
}

/// `first`, followed by the remedies that help only after it.
fn with_first_step(first: Text, remedies: &[Text]) -> Vec<Text> {
    let later = remedies
        .iter()
        .filter(|remedy| !remedy.is_empty() && **remedy != first)
        .map(|remedy| Text::from(format!("after that: {remedy}")));
    std::iter::once(first.clone()).chain(later).collect()
}

/// `host3 is on (its strongest reason).`
pub fn host_briefly(console: &Console, host: &HostView, mode: &ModeCode) -> String {
    let why = why_briefly(console, host, mode, &[]);
    let why = if why.is_empty() { why } else { format!(" ({why})") };
    let name = escaped(host.name.as_str());
    format!("{name} is {}{}{why}.", state(console, host), desired_suffix(host))
}

pub(super) fn state(console: &Console, host: &HostView) -> String {
    let style = match &host.state {
        StateCode::On => Style::Green,
        StateCode::Off => Style::Dim,
        state if state.is_in_transition() => Style::Yellow,
        _ => Style::Red,
    };
    console.style(style, host.state.word())
}

/// The desired state of a host, if it differs from the present one.
pub(super) fn desired_suffix(host: &HostView) -> &'static str {
    if host.should_be_off() && !host.is_on_for_others() {
        ", should be off"
    } else if host.should_be_on() {
        ", should be on"
    } else {
        ""
    }
}

/// The main reason and what follows it, the instructions in force, and the next switch. `problems`
/// are those on the same screen.
pub(super) fn why_briefly(
    console: &Console,
    host: &HostView,
    mode: &ModeCode,
    problems: &[&Problem],
) -> String {
    let first = host.relevant_reasons().next();
    if host.is_off_until_undrained()
        && let Some(drain) = first
    {
        return format!("{}; {}", reason(console, host, drain), off_until_undrained(host));
    }

    let brief = |shown: &ReasonView| match host.effect_of(shown) {
        Some(effect) => console.localised(&escaped(&effect)),
        // While a host is still on, the end of its time off would be taken for its power-off.
        None if shown.code == ReasonCode::LeaseRest && host.state == StateCode::On => {
            console.localised(&escaped(&shown.sentence))
        }
        None if shown.code == ReasonCode::FoundOn => {
            let end = match shown.until {
                Some(at) if !is_end_shown_as_switch(host, shown) => {
                    format!(", until {}", console.when(at))
                }
                Some(_) | None => String::new(),
            };
            phrase!(REASONS, "found_on/brief") + &end
        }
        None => reason(console, host, shown),
    };
    let later = host
        .next_reason
        .as_ref()
        .and_then(|next| host.reasons.iter().find(|reason| reason.explains(next)));

    let mut main = first.map(brief);
    if let Some(obstacle) = obstacle(console, host, problems) {
        main =
            Some(main.map_or(obstacle.clone(), |to_go_off| format!("{to_go_off}, but {obstacle}")));
    }
    if let Some((main, next)) = main.as_mut().zip(host.next_reason.as_ref())
        && !first.is_some_and(|reason| reason.explains(next))
    {
        *main += &match next.kind {
            OnKind::Vote => "; then on for the quorum".to_owned(),
            _ if let Some(effect) = later.and_then(|reason| host.effect_of(reason)) => {
                format!("; then {}", console.localised(&escaped(&effect)))
            }
            _ => format!("; after that, {}", console.localised(&escaped(&next.sentence))),
        };
    }

    let mut parts: Vec<_> = main.into_iter().collect();
    let instructions: Vec<_> =
        host.relevant_reasons().skip(1).filter(|other| is_instruction(other)).collect();
    parts.extend(instructions.iter().copied().map(brief));
    if host.testing_wake && first.is_none_or(|reason| reason.code != ReasonCode::Proving) {
        parts.push("its test wake is in progress".to_owned());
    }

    if let Some(at) = next_try(host, problems) {
        parts.push(format!("next try at {}", console.when(at)));
    }
    if let Some(at) = host.skips_window_at {
        parts.push(format!("it skips its window at {}", console.when(at)));
    }
    let mut shown = first.into_iter().chain(later).chain(instructions);
    if *mode == ModeCode::DryRun || !shown.any(|shown| host.effect_names_next_switch(shown)) {
        parts.extend(next_switch(console, host, mode).map(|(_, words)| words));
    }

    parts.join("; ")
}

/// The time of the host's next switch, and a table cell such as `off at 00:30`.
pub(super) fn next_switch(
    console: &Console,
    host: &HostView,
    mode: &ModeCode,
) -> Option<(Timestamp, String)> {
    let would = if *mode == ModeCode::DryRun { "would be " } else { "" };
    let unless = unless_rebooting(host);
    let (at, before, after) = match host.next_switch.as_ref()? {
        NextSwitch::Off { at, certain: true } => (at, format!("{would}off at"), ""),
        NextSwitch::Off { at, certain: false } => (at, format!("{would}off at"), " or later"),
        NextSwitch::On { at, certain: true, .. } => (at, format!("{would}on at"), unless),
        NextSwitch::On { at, certain: false, .. } => (at, "may be on at".to_owned(), unless),
        NextSwitch::StaysOn | NextSwitch::StaysOff => return None,
    };
    Some((*at, format!("{before} {}{after}", console.when(*at))))
}

/// The words after the time of a wake, if the host may come back by itself long before that.
fn unless_rebooting(host: &HostView) -> &'static str {
    if host.may_be_rebooting { ", unless it is rebooting" } else { "" }
}

/// What keeps a host on that should be off. A problem on the same screen is only referred to.
fn obstacle(console: &Console, host: &HostView, problems: &[&Problem]) -> Option<String> {
    let obstacle = host.kept_on_by()?;
    Some(if is_kept_on_by_problem(host, problems) {
        "a problem keeps it on (see PROBLEMS)".to_owned()
    } else {
        reason(console, host, obstacle)
    })
}

fn is_kept_on_by_problem(host: &HostView, problems: &[&Problem]) -> bool {
    host.main_block().is_some_and(|block| block.place(None, problems) == BlockPlace::Problems)
}

/// Whether `reason` is a person's instruction to keep a host off, drained or frozen.
fn is_instruction(reason: &ReasonView) -> bool {
    use ReasonCode::{BookedOff, Emptying, Frozen, LeaseRest, ShutByHand};
    matches!(reason.code, BookedOff | Emptying | Frozen | LeaseRest | ShutByHand)
}

/// The instructions for a host that last until a person ends them, or that make it skip a window
/// which has just opened or is about to. The row of a host that is off for its drain has the command.
pub(super) fn instructions_to_end(host: &HostView) -> impl Iterator<Item = &ReasonView> {
    let reasons = if host.is_off_until_undrained() { &[] } else { host.reasons.as_slice() };
    reasons
        .iter()
        .filter(|reason| is_instruction(reason) && !host.is_overruled(reason))
        .filter(|reason| reason.until.is_none() || host.skips_window_at.is_some())
}

/// Whether the host's next switch has the time at which `reason` ends, if only as the earliest one.
fn is_end_shown_as_switch(host: &HostView, reason: &ReasonView) -> bool {
    host.switches_at_end_of(reason)
        || matches!(host.next_switch, Some(NextSwitch::Off { at, .. }) if reason.until == Some(at))
}

/// A reason with its end, unless the sentence or the host's next switch has that time.
fn reason(console: &Console, host: &HostView, reason: &ReasonView) -> String {
    use ReasonCode::{ByHand, CameBack, FoundOn, GuestByHand, Knock};
    let sentence = Text::from(reason.sentence.as_str());
    let time = match (reason.since, host.shown_end(reason)) {
        (Some(at), _) if reason.code == ReasonCode::Ahead => format!(", at {}", console.when(at)),
        (_, Some(at)) if is_end_shown_as_switch(host, reason) || sentence.names_time(at) => {
            String::new()
        }
        // These sentences are about a past event, which has no end itself.
        (_, Some(at))
            if matches!(reason.code, ByHand | CameBack | FoundOn | GuestByHand | Knock) =>
        {
            format!(", which keeps it on until {}", console.when(at))
        }
        (_, Some(at)) => format!(", until {}", console.when(at)),
        (_, None) => String::new(),
    };
    format!("{}{time}", console.localised(&escaped(&reason.sentence)))
}
