//! The hours of a host that is on only because its guests are in use. The forecast of the week
//! allows for any use, but the reasons of the host name a time at which this one ends.

use std::ops::RangeInclusive;

use jiff::Timestamp;
use spot_messages::ReasonCode;
use spot_model::Vmid;

use super::{DAYS, HostHours, PowerOffTime};
use crate::ledger::OnKind;
use crate::status::{HostView, Published};

/// The forecast for a host if its guests stay idle, or else are in use until their limit at most.
pub struct HoursAfterUse {
    pub hours: HostHours,
    /// The guests that have become idle, unless another one is still busy.
    pub idle_guests: Vec<Vmid>,
    /// `None` if the host stays on all week anyway.
    pub power_off: Option<PowerOffTime>,
}

impl Published {
    /// `None` if the host has other reasons to be on, or no end of the use is known.
    pub fn hours_after_use(&self, host: &HostView) -> Option<HoursAfterUse> {
        let is_on_for_use = !host.reasons.is_empty()
            && host.reasons.iter().all(|reason| reason.code == ReasonCode::AtWork);
        if !is_on_for_use {
            return None;
        }

        let now = self.status.at;
        let awaited: Vec<_> = self
            .status
            .guests
            .iter()
            .filter(|guest| guest.host == host.name)
            .filter_map(|guest| Some((guest.vmid, guest.in_use.filter(|in_use| in_use.awaited)?)))
            .map(|(vmid, in_use)| (vmid, in_use.over_at, in_use.limit))
            .collect();

        let (end, idle_guests) = if awaited.iter().all(|(_, over_at, _)| over_at.is_some()) {
            let end = host.reasons_end()?;
            (end..=end, awaited.iter().map(|(vmid, ..)| *vmid).collect())
        } else if awaited.len() == host.reasons.len() {
            let limits: Option<Vec<_>> = awaited.iter().map(|(.., limit)| *limit).collect();
            (now..=limits?.into_iter().max()?, Vec::new())
        } else {
            return None;
        };

        let assumed = self.with_end_of_use(host, &end);
        let timeline = assumed.timeline(DAYS)?;
        let hours = timeline.hours(&host.name);
        let power_off =
            Some(hours.power_off_after(now)).filter(|off| off.earliest < timeline.end());
        Some(HoursAfterUse { hours, idle_guests, power_off })
    }

    fn with_end_of_use(&self, host: &HostView, end: &RangeInclusive<Timestamp>) -> Published {
        let mut assumed = self.clone();
        let uses = assumed
            .outlook
            .hosts
            .get_mut(&host.name)
            .into_iter()
            .flat_map(|outlook| &mut outlook.stays)
            .filter(|stay| stay.kind == OnKind::InUse);
        for stay in uses {
            stay.earliest_end = *end.start();
            stay.latest_end = *end.end();
        }
        assumed
    }
}
