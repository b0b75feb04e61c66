//! Which windows, or parts of them, are skipped because their host is kept off.

use std::ops::Range;

use jiff::Timestamp;

use crate::facts::input::own_times::without;
use crate::plan::timeline::Assumption;
use crate::status::{Published, WindowPart, WindowView};

/// Whether the host of a window is kept off for all that is left of it.
pub(in crate::status) fn is_paused(window: &WindowView, published: &Published) -> bool {
    parts_left(window, published).is_some_and(|parts| parts.is_empty())
}

/// The window, marked as skipped or with the parts that remain of it.
pub(in crate::status) fn with_pauses(window: WindowView, published: &Published) -> WindowView {
    let Some(parts) = parts_left(&window, published) else { return window };
    // The end of a backup's window is only assumed, so no part of it is named.
    if parts.is_empty() || window.closes.is_none() {
        return WindowView { paused: parts.is_empty(), ..window };
    }

    let remaining = parts
        .into_iter()
        .map(|Range { start, end }| {
            let is_in_progress = start <= published.status.at;
            WindowPart { from: if is_in_progress { window.opens } else { start }, until: end }
        })
        .collect();
    WindowView { remaining, ..window }
}

/// What pauses leave of the rest of a window; `None` if they take nothing from it.
fn parts_left(window: &WindowView, published: &Published) -> Option<Vec<Range<Timestamp>>> {
    let Published { status, outlook, .. } = published;
    let outlook = outlook.hosts.get(&window.host)?;
    if status.booked_windows().contains(window) {
        return outlook.stays.iter().all(|stay| stay.from != window.opens).then(Vec::new);
    }

    let rest = window.opens.max(status.at)..window.drawn_until(None, status.at);
    // No pause applies to a host that is left alone, or to a window for upkeep.
    if rest.is_empty() || outlook.set_aside.is_some() || window.upkeep {
        return None;
    }

    let pauses: Vec<_> = outlook.pauses_if(Assumption::AS_PLANNED).collect();
    let parts = without(rest.clone(), &pauses);
    (parts != [rest]).then_some(parts)
}
