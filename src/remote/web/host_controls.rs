//! The controls of a host on its card and its page: its buttons, and the commands given for it.

use maud::{Markup, html};
use spot_messages::{BlockCode, Text};
use spot_planner::status::{CommandState, CommandView, CommandWant, HostView, escaped};

use super::bookings;
use super::buttons::{HostAction, address};
use super::page::PageContext;

/// The buttons on the card of a host, or why it has none. Without a login they lead to the login.
pub(super) fn main_buttons(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let actions = main_actions(ctx, host);
    html! {
        @for (action, class) in actions.iter().zip(["switch", "keep"]) {
            @let (title, meaning) = action.label_and_description(host);
            a class={ "button " (class) } href=(address(*action, host)) title=(meaning) {
                (title) span.unseen { " " (escaped(host.name.as_str())) }
            }
        }
        // An always-on host needs no such label: the reason on its card says so already.
        @if actions.is_empty() && host.tier.is_none() { span.fixed { "Not managed" } }
    }
}

fn main_actions(ctx: &PageContext<'_>, host: &HostView) -> Vec<HostAction> {
    if ctx.offers_actions() { HostAction::main(ctx.status(), host) } else { Vec::new() }
}

/// `remedy`, or nothing if it consists of one of the host's main buttons.
pub(super) fn unless_main_button(ctx: &PageContext<'_>, host: &HostView, remedy: &Text) -> Text {
    let main = main_actions(ctx, host);
    let is_main_button = remedy.pieces().into_iter().all(|(words, offer)| match offer {
        Some(offer) => main.iter().any(|action| action.is_meant_by(offer, host)),
        None => words.is_empty(),
    });
    if is_main_button { Text::default() } else { remedy.clone() }
}

/// The commands for a host that are under way, late, refused or cancelled.
pub(super) fn commands(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let of_host =
        || ctx.status().commands.iter().flatten().filter(|command| command.host == host.name);
    let matters = |command: &&CommandView| match command.state {
        CommandState::Done => false,
        // The command that replaced it says what happens now.
        CommandState::Cancelled => !of_host().any(|other| other.since > command.since),
        CommandState::UnderWay | CommandState::Refused | CommandState::Late => true,
    };
    let is_on_card = |code: &BlockCode| host.holds.iter().any(|block| block.code == *code);
    let listed: Vec<&CommandView> = of_host().filter(matters).collect();

    html! {
        @if !listed.is_empty() {
            ul.plain aria-label={ "Commands for " (escaped(host.name.as_str())) } {
                @for command in listed {
                    li.move {
                        // The card shows a block by itself, with its remedy.
                        @let is_blocked = command.hold.iter().any(is_on_card);
                        p {
                            @if is_blocked { (what_waits(command.want)) " has to wait for now." }
                            @else { (ctx.sentence(&command.sentence)) }
                            span.dim {
                                " Requested"
                                @if let Some(by) = &command.by { " by " (ctx.localise(by)) }
                                " at " (ctx.when(command.since)) "."
                            }
                        }
                        @let is_cancelled = command.state == CommandState::Cancelled;
                        @if !is_blocked && !is_cancelled { (ctx.remedy(&command.remedy)) }
                    }
                }
            }
        }
    }
}

fn what_waits(want: CommandWant) -> &'static str {
    match want {
        CommandWant::Up => "The start",
        CommandWant::Down => "The turn-off",
        CommandWant::Drain => "The drain",
        CommandWant::TestWake => "The test wake",
        CommandWant::StopGuest => "The stop of the guest",
    }
}

/// The actions on a host beside its main buttons, with descriptions.
pub(super) fn more_actions(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let main = main_actions(ctx, host);
    let mut others: Vec<HostAction> = Vec::new();
    if ctx.offers_actions() {
        others.extend(
            HostAction::all()
                .filter(|action| action.applies_to(ctx.status(), host) && !main.contains(action)),
        );
    }
    let offers_bookings = ctx.offers_actions() && host.switchable();

    html! {
        section.card id="actions" data-live aria-labelledby="actions-title" {
            h2 id="actions-title" { "More actions" }
            (bookings::buttons(ctx, host))
            @if others.is_empty() && !offers_bookings {
                p.empty { "No other action is available." }
            }
            ul.actions {
                @for action in others {
                    @let (title, meaning) = action.label_and_description(host);
                    li {
                        a.button href=(address(action, host)) {
                            (title) span.unseen { " " (escaped(host.name.as_str())) }
                        }
                        span.dim { (meaning) }
                    }
                }
            }
        }
    }
}
