//! What the forecast says about each power-off that is due to be announced. A forecast is too slow
//! for every turn, so it is made only when the announcement is new or has changed.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_model::{HostName, Vmid};
use spot_planner::plan::{SleepVerdict, USE_KNOWN_WITHIN};
use spot_planner::status::week::{DAYS, Outlook};
use spot_planner::status::{HostView, Published};

#[derive(Default)]
pub(crate) struct SleepForecasts(BTreeMap<HostName, SleepForecast>);

struct SleepForecast {
    /// The end of the host's reasons and the guests in use, for which the forecast was made.
    made_for: (Timestamp, Vec<Vmid>),
    may_come_later: bool,
}

impl SleepForecasts {
    /// Sets `may_come_later` for the coming power-offs that nothing blocks.
    pub(crate) fn add_to(&mut self, published: &mut Published) {
        let mut earlier = std::mem::take(&mut self.0);
        for host in &published.status.hosts {
            let Some(sleep) = published.status.coming_sleeps.get(&host.name) else { continue };
            let (SleepVerdict::Free, Some(end)) = (&sleep.verdict, host.reasons_end()) else {
                continue;
            };

            let made_for = (end, sleep.awaited_guests.clone());
            let may_come_later = match earlier.remove(&host.name) {
                Some(known) if known.made_for == made_for => known.may_come_later,
                Some(_) | None => may_outlast(published, host, end),
            };
            self.0.insert(host.name.clone(), SleepForecast { made_for, may_come_later });
        }

        for (host, sleep) in &mut published.status.coming_sleeps {
            sleep.may_come_later = self.0.get(host).is_some_and(|known| known.may_come_later);
        }
    }
}

/// Whether `host` may stay on after `end` for longer than any spike of load could keep it on.
fn may_outlast(published: &Published, host: &HostView, end: Timestamp) -> bool {
    Outlook::of(published, DAYS).is_some_and(|outlook| {
        end + USE_KNOWN_WITHIN < outlook.hours(host).power_off_after(end).latest
    })
}
