//! A button ends only the instructions that its page has shown. So a double click, or a page that
//! was left open, ends no other.

use std::collections::BTreeSet;

use spot_planner::ledger::Entry;

use super::instructions::standing_names;
use super::{Accepted, CommandContext, CommandReply, Requester};
use crate::Command;

impl CommandContext<'_> {
    pub(super) fn end_only_shown(
        &self,
        command: &Command,
        shown: &BTreeSet<String>,
        requester: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        let reply = self.evaluate(command, requester);
        // Another instruction may have taken the place of the one that was shown.
        if let Ok(accepted) = &reply
            && !self.names_ended_by(&accepted.entries).is_subset(shown)
        {
            return Err(CommandReply::refused(
                "nothing was done, because the commands for this host have changed since \
                 the page was shown",
                "go back, reload the page, and check what the button does now",
            ));
        }

        if !shown.is_empty() && shown.is_disjoint(&standing_names(self.ledger)) {
            let ended = subject_of(command);
            return Err(CommandReply::refused(
                format!("nothing was done, because this {ended} no longer exists"),
                "it has expired, or somebody has ended or replaced it. Go back to see what applies now",
            ));
        }
        reply
    }

    /// The names of the instructions that these entries would end.
    pub(crate) fn names_ended_by(&self, entries: &[Entry]) -> BTreeSet<String> {
        let after = self.ledger_after(entries).expect("a command concerns no operation");
        &standing_names(self.ledger) - &standing_names(&after)
    }
}

/// What a button ends.
fn subject_of(command: &Command) -> &'static str {
    match command {
        Command::CancelBooking { .. } | Command::CancelSharedBooking { .. } => "booking",
        Command::Undrain { .. } => "drain",
        Command::Unfreeze { .. } => "freeze",
        _ => "request",
    }
}
