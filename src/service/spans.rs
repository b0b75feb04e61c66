//! The spans of the log, by which an owner can follow one command or one power-off.

use spot_model::operation::OperationId;
use spot_model::{HostName, Vmid};
use spot_planner::status::{EntryView, escaped};
use tracing::field::display;
use tracing::{Span, info_span};

pub(super) fn operation(id: OperationId, host: Option<&HostName>, guest: Option<Vmid>) -> Span {
    info_span!("action", id, host = host.map(printable), guest = guest.map(display))
}

/// The span in which an entry of the journal is logged. `command` numbers the command that made it.
pub(super) fn of_entry(view: &EntryView, command: Option<u64>) -> Span {
    let host = view.host.as_ref();
    let guest = view.guest;
    match (view.operation, command) {
        (Some(id), _) => operation(id, host, guest),
        (None, Some(id)) => {
            info_span!("command", id, host = host.map(printable), guest = guest.map(display))
        }
        (None, None) => Span::none(),
    }
}

/// The name comes from PVE, and must not write control characters into the log.
fn printable(host: &HostName) -> impl tracing::Value {
    display(escaped(host.as_str()))
}
