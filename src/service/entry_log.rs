//! The line that each journal entry gets in the log.

use spot_planner::ledger::Entry;
use spot_planner::status::{Severity, escaped};
use tracing::Span;

/// Logs `line`, which describes `entry`. Only a problem that needs attention is above INFO.
pub(crate) fn write(entry: &Entry, line: &str, span: &Span) {
    let line = escaped(line);
    match entry {
        Entry::ProblemRaised { severity: Severity::Urgent, accepted: false, .. } => {
            tracing::error!(parent: span, "{line}");
        }
        Entry::ProblemRaised { severity: Severity::Warning, accepted: false, .. } => {
            tracing::warn!(parent: span, "{line}");
        }
        _ => tracing::info!(parent: span, "{line}"),
    }
}
