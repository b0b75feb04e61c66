//! Symptoms that show only when they repeat: a host that "loses" an hour every day, by being on
//! when it should be off, a host that an idle guest keeps on day after day, and a door that keeps
//! waking its guest for nobody.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Vmid};
use spot_planner::ledger::{LastUse, Ledger};
use spot_planner::status::{DoorState, DoorView, Status};

use super::inactive_storages::InactiveStorages;
use super::power_cuts::PowerCutWatch;
use super::reboot_loops::RebootLoops;

const LOST_A_DAY: Duration = Duration::from_hours(1);
const DAYS_IN_A_ROW: u32 = 3;
/// A loss that may be just what the owner wants is reported only after this many days.
const DAYS_OF_POSSIBLE_NEED: u32 = 5;
const UNUSED_WAKES: usize = 6;
const WAKES_COUNT_FOR: Duration = Duration::from_hours(24);

/// Why a host loses time. Each cause has its own hours and days.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum DailyLoss {
    /// Something blocks its power-off.
    Blocked,
    GuestsInUse,
    /// Its guests fit nowhere else.
    NoRoom,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct SymptomCounts {
    /// The last day on which each host lost an hour, and how many such days there were in a row.
    lost_days: BTreeMap<HostName, (Date, u32)>,
    /// The same for [`DailyLoss::GuestsInUse`].
    in_use_days: BTreeMap<HostName, (Date, u32)>,
    /// The same for [`DailyLoss::NoRoom`].
    no_room_days: BTreeMap<HostName, (Date, u32)>,
    /// The same for the days on which only an idle guest kept a host on.
    idle_guest_days: BTreeMap<HostName, (Date, u32)>,
    /// When each door began its last wakes that nobody used.
    unused_wakes: BTreeMap<String, Vec<Timestamp>>,
    pub reboot_loops: RebootLoops,
    pub power_cut: PowerCutWatch,
    pub inactive_storages: InactiveStorages,
    #[serde(skip)]
    lost_today: BTreeMap<(DailyLoss, HostName), LostTime>,
    #[serde(skip)]
    wakes: BTreeMap<String, DoorWake>,
}

#[derive(Clone, Default, PartialEq)]
struct LostTime {
    day: Date,
    length: Duration,
    /// The part of `length` that was lost before the host last began to lose time.
    earlier: Duration,
    /// Set while the host is losing time.
    counted_until: Option<Timestamp>,
}

/// A wake by a door whose guest has not stopped again.
#[derive(Clone, PartialEq)]
struct DoorWake {
    began: Timestamp,
    phase: WakePhase,
}

#[derive(Clone, Copy, PartialEq)]
enum WakePhase {
    /// The door has not been open yet.
    Opening,
    /// The door opened at this time, and nobody has used the guest so far.
    Opened(Timestamp),
}

impl SymptomCounts {
    /// The counts that are saved across a restart: all but those of today and of the wakes that are
    /// still being measured.
    pub fn completed(&self) -> SymptomCounts {
        SymptomCounts {
            lost_days: self.lost_days.clone(),
            in_use_days: self.in_use_days.clone(),
            no_room_days: self.no_room_days.clone(),
            idle_guest_days: self.idle_guest_days.clone(),
            unused_wakes: self.unused_wakes.clone(),
            reboot_loops: self.reboot_loops.clone(),
            power_cut: self.power_cut,
            inactive_storages: self.inactive_storages.clone(),
            ..SymptomCounts::default()
        }
    }

    /// Counts one turn, and returns whether `host` is losing time on yet another day in a row.
    pub fn loses_hours_daily(
        &mut self,
        loss: DailyLoss,
        host: &HostName,
        is_losing: bool,
        now: Timestamp,
        zone: &TimeZone,
    ) -> bool {
        let (days, reported_after) = match loss {
            DailyLoss::Blocked => (&mut self.lost_days, DAYS_IN_A_ROW),
            DailyLoss::GuestsInUse => (&mut self.in_use_days, DAYS_OF_POSSIBLE_NEED),
            DailyLoss::NoRoom => (&mut self.no_room_days, DAYS_OF_POSSIBLE_NEED),
        };
        // A whole day without a lost hour ends the row.
        let today = zone.to_datetime(now).date();
        if days.get(host).is_some_and(|(last_day, _)| Some(*last_day) < today.yesterday().ok()) {
            days.remove(host);
        }

        let lost = self.lost_today.entry((loss, host.clone())).or_default();
        let previous_turn = lost.counted_until.take();
        if !is_losing {
            lost.earlier = lost.length;
            return false;
        }

        lost.counted_until = Some(now);
        let Some(previous_turn) = previous_turn else {
            // A new delay begins with this turn.
            lost.earlier = lost.length;
            return false;
        };

        if lost.day != today {
            lost.day = today;
            lost.length = Duration::ZERO;
            lost.earlier = Duration::ZERO;
        }
        lost.length += Duration::try_from(now.duration_since(previous_turn)).unwrap_or_default();
        if lost.length <= LOST_A_DAY {
            return false;
        }

        let days_in_a_row = count_day(days, host, today);
        // If more than the hour was lost before the current delay began, another delay is to
        // blame: a punctual sleep in the evening is not reported for the hours of the morning.
        let current_delay_crossed_limit = lost.earlier <= LOST_A_DAY;
        days_in_a_row >= reported_after && current_delay_crossed_limit
    }

    /// Whether `host` is reported for its daily waits, and no whole day has passed without one.
    /// Until then a sleep on time shows nothing, because the wait may come at another hour.
    pub fn still_waits_daily(&self, host: &HostName) -> bool {
        self.in_use_days.get(host).is_some_and(|(_, in_a_row)| *in_a_row >= DAYS_OF_POSSIBLE_NEED)
    }

    /// Counts a turn in which only an idle guest keeps `host` on, and returns whether that has
    /// happened on several days in a row.
    pub fn is_kept_on_daily(&mut self, host: &HostName, today: Date) -> bool {
        count_day(&mut self.idle_guest_days, host, today) >= DAYS_IN_A_ROW
    }

    /// Follows one turn, and returns the doors that have just had one unused wake too many.
    pub fn doors_woken_in_vain<'a>(
        &mut self,
        status: &'a Status,
        ledger: &Ledger,
    ) -> Vec<(&'a str, Vmid)> {
        self.unused_wakes.retain(|name, _| status.doors.iter().any(|door| door.name == *name));

        let mut doors = Vec::new();
        for door in &status.doors {
            let Some(guest) = door.guest else { continue };
            let Some(began) = self.ended_unused(door, guest, ledger, status.at) else { continue };
            let wakes = self.unused_wakes.entry(door.name.clone()).or_default();
            wakes.retain(|earlier| began < *earlier + WAKES_COUNT_FOR);
            wakes.push(began);
            if wakes.len() >= UNUSED_WAKES {
                doors.push((door.name.as_str(), guest));
            }
        }
        doors
    }

    /// The beginning of a wake whose guest has stopped in this turn without having been used.
    fn ended_unused(
        &mut self,
        door: &DoorView,
        guest: Vmid,
        ledger: &Ledger,
        now: Timestamp,
    ) -> Option<Timestamp> {
        let guest_is_running = ledger.guest(guest).runs().is_some();
        let Some(wake) = self.wakes.get_mut(&door.name) else {
            if door.state == DoorState::Opening && !guest_is_running {
                let wake = DoorWake { began: now, phase: WakePhase::Opening };
                self.wakes.insert(door.name.clone(), wake);
            }
            return None;
        };

        let began = wake.began;
        if door.state == DoorState::Open {
            let opened = match wake.phase {
                WakePhase::Opening => now,
                WakePhase::Opened(at) => at,
            };
            wake.phase = WakePhase::Opened(opened);
            if had_requests_since(door, opened) || was_used_since(guest, ledger, began) {
                self.wakes.remove(&door.name);
            }
            return None;
        }

        if guest_is_running {
            return None;
        }
        match wake.phase {
            WakePhase::Opening if door.state == DoorState::Opening => None,
            // The door never opened, so nobody could have used the guest.
            WakePhase::Opening => {
                self.wakes.remove(&door.name);
                None
            }
            WakePhase::Opened(_) => {
                self.wakes.remove(&door.name);
                Some(began)
            }
        }
    }
}

/// Counts `today` for `host`, and returns the number of its days in a row.
fn count_day(days: &mut BTreeMap<HostName, (Date, u32)>, host: &HostName, today: Date) -> u32 {
    let (last_day, in_a_row) = days.entry(host.clone()).or_insert((today, 1));
    if *last_day != today {
        *in_a_row = if last_day.tomorrow().ok() == Some(today) { *in_a_row + 1 } else { 1 };
        *last_day = today;
    }
    *in_a_row
}

fn had_requests_since(door: &DoorView, opened: Timestamp) -> bool {
    // A door at the guest's own address listens only while the guest is off, so its requests say
    // nothing about the use of the running guest.
    let sees_requests_while_open = door.own_address.is_none();
    sees_requests_while_open && door.asked > Some(opened)
}

/// Whether the ledger shows a use of `guest` in the wake that `began` at this time.
fn was_used_since(guest: Vmid, ledger: &Ledger, began: Timestamp) -> bool {
    ledger.uses.guests.get(&guest).is_some_and(|last| match last {
        LastUse::Ongoing => true,
        LastUse::Ended(at) => began < *at,
    })
}
