//! A button ends only the instructions that its page has shown. So a double click, or a page that
//! was left open, ends no other.

use std::collections::BTreeSet;

use spot_planner::detect;
use spot_planner::ledger::Entry;

use super::instructions::standing_names;
use super::{Accepted, CommandContext, CommandReply, Requester};
use crate::Command;

impl CommandContext<'_> {
    pub(super) fn end_only_shown(
        &self,
        command: &Command,
        shown: &BTreeSet<String>,
        asker: Requester<'_>,
    ) -> Result<Accepted, CommandReply> {
        if !shown.is_empty() && shown.is_disjoint(&standing_names(self.ledger)) {
            return Ok(Accepted::said("that has ended already".into()));
        }
        let granted = self.evaluate(command, asker)?;
        if !self.names_ended_by(&granted.entries).is_subset(shown) {
            return Err(CommandReply::refused(
                "nothing was done, because the instructions for this host have changed since \
                 the page was shown",
                "go back, reload the page, and check what the button does now",
            ));
        }
        Ok(granted)
    }

    /// The names of the instructions that these entries would end.
    pub(crate) fn names_ended_by(&self, entries: &[Entry]) -> BTreeSet<String> {
        let mut after = self.ledger.clone();
        for entry in entries {
            detect::apply(&mut after, self.now.civil, entry)
                .expect("a command concerns no operation");
        }
        &standing_names(self.ledger) - &standing_names(&after)
    }
}
