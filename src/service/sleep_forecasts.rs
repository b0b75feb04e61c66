//! What the forecast says about each power-off that is due to be announced. A forecast is too slow
//! for every turn, so it is made only when the announcement is new or has changed.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::{HostName, Vmid};
use spot_planner::plan::hosts::coming_sleeps::ExpectedPowerOff;
use spot_planner::plan::{SleepVerdict, USE_KNOWN_WITHIN};
use spot_planner::status::week::DAYS;
use spot_planner::status::{HostView, Published, Status};

#[derive(Default)]
pub(crate) struct SleepForecasts(BTreeMap<HostName, SleepForecast>);

struct SleepForecast {
    made_for: DueSleep,
    power_off: ExpectedPowerOff,
}

/// What makes an announcement a new one.
#[derive(PartialEq, Eq)]
struct DueSleep {
    reasons_end: Timestamp,
    awaited_guests: Vec<Vmid>,
    block: Option<BlockCode>,
}

impl DueSleep {
    fn of(host: &HostView, status: &Status) -> Option<DueSleep> {
        let sleep = status.coming_sleeps.get(&host.name)?;
        let block = match &sleep.verdict {
            SleepVerdict::Free => None,
            SleepVerdict::Inhibited(block) => Some(block.code.clone()),
            SleepVerdict::Unread | SleepVerdict::NeededAgain | SleepVerdict::LeftOn => return None,
        };

        let awaited_guests = sleep.awaited_guests.clone();
        Some(DueSleep { reasons_end: host.reasons_end()?, awaited_guests, block })
    }
}

impl SleepForecasts {
    /// Forgets the power-offs that are expected late. What delays them can lie with another host or
    /// in the policy, so any entry in the journal may have ended it.
    pub(crate) fn forget_delays(&mut self) {
        self.0.retain(|_, known| known.power_off.delayed_by.is_none());
    }

    /// Adds its forecast to each coming power-off.
    pub(crate) fn add_to(&mut self, published: &mut Published) {
        let mut earlier = std::mem::take(&mut self.0);
        for host in &published.status.hosts {
            let Some(made_for) = DueSleep::of(host, &published.status) else { continue };
            let power_off = match earlier.remove(&host.name) {
                Some(known) if known.made_for == made_for => Some(known.power_off),
                Some(_) | None => forecast(published, host, made_for.reasons_end),
            };
            if let Some(power_off) = power_off {
                self.0.insert(host.name.clone(), SleepForecast { made_for, power_off });
            }
        }

        for (host, sleep) in &mut published.status.coming_sleeps {
            sleep.forecast = self.0.get(host).map(|known| ExpectedPowerOff {
                is_certain: known.power_off.is_certain && !sleep.awaits_measurement,
                ..known.power_off.clone()
            });
        }
    }
}

/// The power-off of a host whose present reasons last until `end`.
fn forecast(published: &Published, host: &HostView, end: Timestamp) -> Option<ExpectedPowerOff> {
    let timeline = published.timeline(DAYS)?;
    let hours = timeline.hours(&host.name);
    let off = hours.power_off_after(end);
    if timeline.end() <= off.earliest {
        return Some(ExpectedPowerOff { at: end, is_certain: false, delayed_by: None });
    }

    let delayed_by = if end < off.earliest { hours.cause_of_end(end, off.earliest) } else { None };
    Some(ExpectedPowerOff {
        at: off.earliest,
        // A spike of load can delay any power-off by a few minutes.
        is_certain: off.latest <= off.earliest + USE_KNOWN_WITHIN,
        delayed_by: delayed_by.map(|period| period.sentence.clone()),
    })
}
