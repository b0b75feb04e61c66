//! The sections that several screens share. A section without content is an empty string.

use spot_messages::{BlockCode, Text};
use spot_planner::plan::reports::never_idle;
use spot_planner::status::{
    BlockView, BookingView, CarrierView, GuestView, HostView, ImmobileGuestView, OperationView,
    OtherwiseCode, Problem, Purpose, PurposeCode, Status, VoterView,
};

use super::section;
use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{Console, Style, escaped, table};

/// The operations in progress, except those that the state of one of the `hosts` stands for.
pub fn in_progress(console: &Console, operations: &[OperationView], hosts: &[HostView]) -> String {
    let mut rows = Vec::new();
    for operation in operations {
        if hosts.iter().any(|host| host.is_switched_by(operation)) {
            continue;
        }

        let requests: &[String] =
            if is_single_request(&operation.purpose) { &[] } else { &operation.requests };
        let migrations = operation
            .migrations
            .iter()
            .map(|migration| format!("guest {}: {}", migration.guest, migration.describe()));
        let steps: Vec<_> = requests.iter().cloned().chain(migrations).collect();
        rows.push(vec![
            format!("  {}", purpose(console, &operation.purpose)),
            format!("since {}", console.when(operation.since)),
            console.localised(&escaped(&steps.join("; "))),
        ]);
    }
    section(console, "IN PROGRESS", &table(console, &rows))
}

/// Whether the request of such an operation says nothing beyond its purpose.
pub(super) fn is_single_request(purpose: &Purpose) -> bool {
    matches!(purpose.code(), PurposeCode::Rest | PurposeCode::Stop)
}

/// The purpose of an operation, with the guest's name.
pub(super) fn purpose(console: &Console, purpose: &Purpose) -> String {
    console.localised(&escaped(&spot_messages::purpose(&purpose.0)))
}

/// Each booking, with the command that cancels it.
pub fn bookings(console: &Console, bookings: &[BookingView]) -> String {
    let mut out = String::new();
    for booking in bookings {
        let BookingView { host, by, from, until, .. } = booking;
        let state = booking.state();
        let guest = booking.guest.map_or(String::new(), |guest| format!(" for guest {guest}"));
        let line = format!("{host} {state}{guest} from {from:.0} until {until:.0}, booked by {by}");
        let beginning = booking.typed_beginning(Some(console.local(*from).time_zone()));
        let cancel = adapt_commands(&format!("to cancel: spot undo {host} --from {beginning}"));
        out += &console.wrapped("  ", "    ", &console.localised(&escaped(&line)));
        out += &format!("\n    {}\n", console.style(Style::Dim, &cancel));
    }
    section(console, "BOOKINGS", &out)
}

/// The problems that are not accepted, each with its remedy and the line that accepts it. That
/// line is never wrapped, so that it can be copied.
pub fn problems_to_accept(console: &Console, problems: &[Problem]) -> String {
    let mut out = String::new();
    for problem in problems.iter().filter(|problem| !problem.accepted) {
        out += &console.wrapped("  ", "  ", &console.text(&problem.sentence.as_str().into()));
        out += &format!("\n{}", remedy_line(console, &problem.remedy));
        for detail in &problem.details {
            out +=
                &console.paragraph("    ", "    ", &console.text(&detail.sentence.as_str().into()));
            out += &remedy_line(console, &detail.remedy);
        }
        let how = format!("To stop its notifications, {}:", Problem::HOW_TO_ACCEPT);
        out += &console.wrapped("    ", "    ", &how);
        out += &format!("\n      {}\n", escaped(&problem.accept_line()));
    }
    section(console, "PROBLEMS", &out)
}

/// Those of the `wanted` guests that are never idle, each with its remedy. Once their host has missed
/// its sleep, that problem has the remedies instead.
pub fn never_idle(
    console: &Console,
    status: &Status,
    wanted: impl Fn(&GuestView) -> bool,
) -> String {
    let is_reported = |guest: &GuestView| {
        status.problems.iter().any(|problem| {
            problem.code == BlockCode::StaysOnDaily && problem.host.as_ref() == Some(&guest.host)
        })
    };

    let mut out = String::new();
    let guests = status.guests.iter().filter(|guest| wanted(guest) && !is_reported(guest));
    for found in guests.filter_map(|guest| guest.never_idle.as_ref()) {
        out += &console.paragraph("  ", "  ", &console.text(&found.sentence.as_str().into()));
        out += &remedy_line(console, &found.remedy);
    }
    section(console, "NEVER IDLE", &out)
}

/// Those of the `wanted` guests whose past load cannot be read.
pub fn unreadable_histories(
    console: &Console,
    status: &Status,
    wanted: impl Fn(&GuestView) -> bool,
) -> String {
    let sentence = |guest: &GuestView| {
        let sentence = never_idle::unreadable(guest.vmid, guest.history_unreadable.as_ref()?);
        Some(console.paragraph("  ", "  ", &console.text(&sentence.into())))
    };
    let out: String =
        status.guests.iter().filter(|guest| wanted(guest)).filter_map(sentence).collect();
    section(console, "UNREADABLE HISTORY", &out)
}

/// The heading of the blocks that keep `spot` from doing something.
pub(super) const BLOCKED: &str = "BLOCKED";
const BACKUPS_AT_RISK: &str = "BACKUPS AT RISK";
const STILL_NEEDED: &str = "STILL NEEDED";
const LIMITS: &str = "LIMITS";

/// The blocks, in a section for each kind.
pub fn blocks(console: &Console, all: &[BlockView]) -> String {
    let of_kind = |title: &str| {
        let blocks: Vec<_> = all.iter().filter(|block| title_of(block) == title).cloned().collect();
        section(console, title, &block_lines(console, &blocks))
    };
    [BLOCKED, BACKUPS_AT_RISK, STILL_NEEDED, LIMITS].map(of_kind).concat()
}

pub(super) fn title_of(block: &BlockView) -> &'static str {
    use BlockCode::{BackupHeldOff, BackupHibernated, BackupMissed, BackupStopsGuest};
    match &block.code {
        code if code.is_limit() => LIMITS,
        code if code.is_need() => STILL_NEEDED,
        BackupHeldOff | BackupHibernated | BackupMissed | BackupStopsGuest => BACKUPS_AT_RISK,
        _ => BLOCKED,
    }
}

/// Each block with its cause, and below it the remedy.
pub(super) fn block_lines(console: &Console, blocks: &[BlockView]) -> String {
    let mut out = String::new();
    for block in blocks {
        let sentence = Text::from(block.sentence.as_str());
        let until = block
            .until
            .filter(|at| !sentence.names_time(*at))
            .map_or(String::new(), |at| format!(" ({} {})", block.until_label(), console.when(at)));
        // Among blocks of several hosts, a sentence about the cluster needs the name of its host.
        let about = block
            .host
            .as_ref()
            .filter(|host| !sentence.names(host.as_str()))
            .map_or(String::new(), |host| format!("{host}: "));
        let text = format!("{about}{}{until}", console.text(&sentence));
        out += &console.paragraph("  ", "  ", &text);
        out += &remedy_line(console, &block.remedy);
    }
    out
}

/// The line below a problem or block; nothing if there is no remedy.
pub fn remedy_line(console: &Console, remedy: &Text) -> String {
    if remedy.is_empty() {
        return String::new();
    }
    console.paragraph("    → ", "      ", &console.text(remedy))
}

/// What happens to the guests that will not migrate when a window opens or closes. The cause is left
/// out for those of `guests` that are meant to stop with their host.
pub fn forecasts(
    console: &Console,
    forecasts: &[ImmobileGuestView],
    guests: &[GuestView],
) -> String {
    let row = |forecast: &ImmobileGuestView| {
        let is_intended = guests
            .iter()
            .find(|guest| guest.vmid == forecast.guest)
            .and_then(|guest| guest.rule.as_ref())
            .is_some_and(|rule| {
                rule.prefer.is_empty()
                    && matches!(rule.otherwise, OtherwiseCode::ShutDown | OtherwiseCode::Hibernate)
            });

        let ImmobileGuestView { then, why, .. } = forecast;
        let words = if is_intended { then.to_owned() } else { format!("{then}. It {why}") };
        vec![format!("  {}", console.guest(forecast.guest)), console.localised(&escaped(&words))]
    };

    let rows: Vec<Vec<String>> = forecasts.iter().map(row).collect();
    section(console, "GUESTS THAT DO NOT MIGRATE", &table(console, &rows))
}

/// Hosts that are on for their votes, and when they pass them on.
pub fn voters(console: &Console, voters: &[VoterView]) -> String {
    let row = |voter: &VoterView| {
        let until =
            voter.until.map_or(String::new(), |until| format!(" ({})", console.when(until)));
        vec![
            format!("  {}", escaped(voter.host.as_str())),
            format!("{}{until}", escaped(&voter.sentence)),
        ]
    };
    let rows: Vec<Vec<String>> = voters.iter().map(row).collect();
    section(console, "ON FOR THE QUORUM", &table(console, &rows))
}

/// Hosts that stay on for guests, and what would let each of them sleep.
pub fn hosts_kept_on(console: &Console, carriers: &[CarrierView]) -> String {
    let lines: String = carriers
        .iter()
        .map(|carrier| {
            let sentence =
                console.wrapped("  ", "  ", &console.localised(&escaped(&carrier.sentence)));
            format!("{sentence}\n{}", remedy_line(console, &carrier.remedy.as_str().into()))
        })
        .collect();
    section(console, "KEPT ON FOR GUESTS", &lines)
}
