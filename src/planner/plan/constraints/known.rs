//! Whether enough is known of the guests on a host to start one there. A host that `spot` sees for
//! the first time is ready some seconds before PVE shows the names of its guests.

use std::time::Duration;

use spot_model::{GuestKind, HostName, Question, Vmid};

use crate::plan::context::PlanContext;

/// A start waits for the names this long after its host became ready, and then goes ahead without.
const NAMES_REPORTED_WITHIN: Duration = Duration::from_mins(1);
/// Meanwhile the cluster is read this often.
const NAMES_CHECKED_EVERY: Duration = Duration::from_secs(2);

/// Whether the configuration of a guest on `host` is known; if not, it is asked for. It cannot be
/// read while the host is off, so a failure from that time does not count.
pub fn is_configuration_read(ctx: &PlanContext<'_>, vmid: Vmid, host: &HostName) -> bool {
    let ready = ctx.ledger.host(host).ready;
    let last_read = ctx.seen.answers.get(&Question::Guest(vmid));
    let is_read = last_read.is_some_and(|read| {
        read.answer.is_ok() || ready.is_none_or(|ready| read.asked.civil >= ready)
    }) && !may_have_changed_at_stop(ctx, vmid);
    if !is_read {
        ctx.ask_for_configuration(vmid);
    }
    is_read
}

/// Whether a VM has stopped since its configuration was read. Changes that were pending, such as a
/// new PCI device, are in effect then.
pub fn may_have_changed_at_stop(ctx: &PlanContext<'_>, vmid: Vmid) -> bool {
    ctx.guest(vmid)
        .filter(|guest| guest.kind == GuestKind::Vm && guest.is_plainly_stopped())
        .filter(|guest| guest.record.runs().is_none())
        .and_then(|guest| guest.record.last_event_at())
        .is_some_and(|stopped| !ctx.seen.was_asked_since(&Question::Guest(vmid), stopped))
}

/// Whether the guests on `host` have their names, and so the rules that say what each one needs
/// and which of them gives way.
pub fn are_names_known(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let ready = ctx.ledger.host(host).ready;
    let may_still_be_reported = ready.is_some_and(|ready| ctx.now < ready + NAMES_REPORTED_WITHIN);
    let is_awaited =
        may_still_be_reported && ctx.guests_on(host).any(|guest| guest.traits().name.is_none());
    if is_awaited {
        ctx.set_timer(ctx.now + NAMES_CHECKED_EVERY);
    }
    !is_awaited
}
