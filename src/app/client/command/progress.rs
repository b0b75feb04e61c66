//! Prints how far commands have come.

use jiff::Timestamp;
use spot_planner::status::{CommandView, CommandWant, EntryView, GuestNames, Status};
use spot_remote::control::CommandTracker;

use super::replies::{print_on, print_refusal};
use super::status_lines::StatusLines;
use crate::terminal::{Exit, output, questions};

/// Prints results, waits and failures. A terminal shows the steps below them, in lines that are
/// overwritten; any other output gets each step once.
pub struct ProgressPrinter {
    progress: CommandTracker,
    /// `None` without a terminal.
    status_lines: Option<StatusLines>,
    /// Whether to print how to undo a command that the service carries on with.
    pub offers_undo: bool,
    names: GuestNames,
    /// Lines that wait for the next status, which may have the name of their guest.
    held_lines: Vec<String>,
}

impl ProgressPrinter {
    pub fn new(follow: Vec<String>) -> ProgressPrinter {
        let (progress, status_lines) = if output::terminal() && questions::can_redraw() {
            (CommandTracker::without_steps(follow), Some(StatusLines::default()))
        } else {
            (CommandTracker::new(follow), None)
        };
        ProgressPrinter {
            progress,
            status_lines,
            offers_undo: true,
            names: GuestNames::new(),
            held_lines: Vec::new(),
        }
    }

    /// Prints an entry of the journal that concerns the command.
    pub fn entry(&mut self, entry: &EntryView) -> anyhow::Result<()> {
        let line = self.progress.entry(entry);
        // PVE names the guests of a host only once that is on.
        let lacks_name = entry.guest.is_some_and(|guest| !self.names.contains_key(&guest));
        if lacks_name || !self.held_lines.is_empty() {
            self.held_lines.extend(line);
            return Ok(());
        }
        self.print(entry.at, line.as_slice())
    }

    fn print(&mut self, at: Timestamp, lines: &[String]) -> anyhow::Result<()> {
        if !lines.is_empty() {
            self.clear();
        }
        print_on(&self.console(at), lines.iter())
    }

    fn console(&self, at: Timestamp) -> output::Console {
        output::Console::stdout(at).with_guest_names(self.names.clone())
    }

    /// Processes the next status; returns the exit code once no command is in progress any more.
    pub fn update(&mut self, status: &Status) -> anyhow::Result<Option<Exit>> {
        self.names = status.guest_names();
        let mut lines = std::mem::take(&mut self.held_lines);
        lines.extend(self.progress.update(status));
        self.print(status.at, &lines)?;

        let console = self.console(status.at);
        self.draw_status_lines(&console, status.at);
        let Some(unfulfilled) = self.progress.unfulfilled() else { return Ok(None) };

        for command in &unfulfilled {
            let why = console.localised(&output::escaped(&command.sentence));
            let sentence = if command.has_ended() {
                format!("Not done: {why}")
            } else {
                format!("Not done yet: {why}")
            };
            print_refusal(&sentence, &console.localised(&command.remedy));
        }
        Ok(Some(if unfulfilled.is_empty() { Exit::Success } else { Exit::Failure }))
    }

    /// Shows a line for each host that a command is still at work on, and so none at the end.
    fn draw_status_lines(&mut self, console: &output::Console, at: Timestamp) {
        let Some(status_lines) = &mut self.status_lines else { return };
        let lines: Vec<_> = self
            .progress
            .status_lines(at)
            .iter()
            .map(|line| output::escaped(&console.localised(line)))
            .collect();
        status_lines.show(&lines);
    }

    /// The followed commands, as the service last showed them.
    pub fn commands(&self) -> impl Iterator<Item = &CommandView> {
        self.progress.commands()
    }

    /// How many of the followed commands the service has shown so far.
    pub fn listed_commands(&self) -> usize {
        self.progress.commands().count()
    }

    /// Whether the service continues with what is not done yet.
    pub(super) fn still_running(&self) -> bool {
        self.progress
            .unfulfilled()
            .is_none_or(|unfulfilled| unfulfilled.iter().any(|command| !command.has_ended()))
    }

    /// Says how a command can be undone that the service continues to carry out.
    pub(super) fn print_undo_hint(&self) {
        let hosts: Vec<_> = self
            .progress
            .commands()
            .filter(|command| command.want != CommandWant::StopGuest)
            .map(|command| command.host.as_str())
            .collect();
        let undo = if hosts.is_empty() {
            String::new()
        } else {
            format!(" To cancel it, run spot undo {}", hosts.join(" "))
        };
        output::remark(&format!("The service continues to work on it; see spot status.{undo}"));
    }

    /// Removes the overwritten lines, until the next status.
    pub fn clear(&mut self) {
        if let Some(status_lines) = &mut self.status_lines {
            status_lines.clear();
        }
    }
}
