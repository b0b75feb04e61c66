//! The timeline: when each host will be on in the coming days, and how certain that is. Every time
//! that `spot` names comes from it.
//!
//! Each plan notes a few facts in an [`Outlook`]. A [`Timeline`] turns them into hours when somebody
//! asks, because that is too slow for every turn. It has layers, and each reads only the earlier
//! ones:
//!
//! 1. the *own hours* of a host (`own_hours`), which follow from its windows and its stays;
//! 2. the votes (`votes`);
//! 3. the wakes for backups (`backups`);
//! 4. the needs of other hosts, which are its *users* (`users`).
//!
//! Its terms:
//!
//! - A *stay* ([`ForeseenStay`]) is a time in which a host has one reason to be on, such as a
//!   request or a film, or in which its power-off is delayed. Its *trust* ([`Trust`]) says whether
//!   the choice of voters may rely on it.
//! - An *assumption* ([`Assumption`]) answers all that is unknown about one host, such as when a
//!   film ends. A *course* is one way in which the days may go, with an assumption for every host.
//!   A time is certain only if all courses agree on it.
//! - A *voter* is on because the quorum relies on its vote. A *stand-in* is a voter in place of a
//!   cheaper host.

mod backups;
mod causes;
mod claims;
mod host;
mod hours;
mod layers;
pub(crate) mod own_hours;
pub(crate) mod settings;
mod stay;
mod uncertain;
mod users;
mod votes;
mod wake_cause;

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{BackupRun, HostName, Vmid};
use spot_policy::Policy;

pub use self::backups::BackupWake;
pub use self::causes::Cause;
pub use self::host::{Assumption, HostOutlook, SHOWN_LEAD};
pub use self::hours::{HostHours, PowerOffTime, WeekPeriod, time_words};
use self::layers::Layers;
pub(super) use self::stay::awaited_guests;
pub use self::stay::{Ending, ForeseenStay, StaySource, Trust, USE_KNOWN_WITHIN};
pub(crate) use self::uncertain::{ASSUMED_BACKUP, KEPT_BY_MIN_ON};
use self::votes::Course;
pub use self::votes::Outlook;

/// The hours of all hosts within a range of time.
pub struct Timeline {
    times: Range<Timestamp>,
    outlook: Outlook,
    hours: BTreeMap<HostName, HostHours>,
    backup_wakes: Vec<BackupWake>,
}

impl Timeline {
    /// The certain and the possible hours in so many `days`. `backups` has the next run of each job.
    pub fn new(
        policy: &Policy,
        backups: &[BackupRun],
        outlook: &Outlook,
        from: Timestamp,
        days: u32,
    ) -> Timeline {
        let times = days_from(from, days);
        let lay_out =
            |outlook| Timeline::in_courses(policy, backups, outlook, &times, Outlook::courses);

        let timeline = lay_out(outlook);
        timeline.with_moved_bookings(outlook).as_ref().map_or(timeline, lay_out)
    }

    /// The hours if only the policy and the commands count, and every use ends at once.
    pub fn as_planned(
        policy: &Policy,
        backups: &[BackupRun],
        outlook: &Outlook,
        times: Range<Timestamp>,
    ) -> Timeline {
        Timeline::in_courses(policy, backups, outlook, &times, |_| vec![Course::AS_PLANNED])
    }

    /// The hours of one host by its windows and its vote alone.
    pub fn by_policy(
        policy: &Policy,
        outlook: &Outlook,
        host: &HostName,
        from: Timestamp,
        days: u32,
    ) -> HostHours {
        let times = days_from(from, days);
        let outlook = uncertain::with_schedules(outlook, policy, &[], &times);
        HostHours { host: host.clone(), periods: layers::by_policy(policy, &outlook, host, &times) }
    }

    fn in_courses(
        policy: &Policy,
        backups: &[BackupRun],
        outlook: &Outlook,
        times: &Range<Timestamp>,
        courses_of: impl Fn(&Outlook) -> Vec<Course>,
    ) -> Timeline {
        let mut outlook = uncertain::with_schedules(outlook, policy, backups, times);
        let mut courses = Layers::new(policy, &outlook, times).lay_out(&courses_of(&outlook));

        // A wake for a backup may change the voters and the servers, so they get one more round.
        let backup_wakes = backups::wakes(policy, backups, &outlook, times, &courses);
        if !backup_wakes.is_empty() {
            backups::add_stays(&mut outlook, &backup_wakes, times.start);
            courses = Layers::new(policy, &outlook, times).lay_out(&courses_of(&outlook));
        }

        let merged = |(host, of_host): (&HostName, &HostOutlook)| {
            let each: Vec<_> = courses.iter().map(|course| course.periods(host)).collect();
            let mut periods = claims::merged(&each);
            uncertain::add_min_on_after_votes(&mut periods, of_host, times.end);
            (host.clone(), HostHours { host: host.clone(), periods })
        };
        let hours = outlook.hosts.iter().map(merged).collect();
        Timeline { times: times.clone(), outlook, hours, backup_wakes }
    }

    /// The outlook in which each booking is with the host that will hold it; `None` if none moves.
    fn with_moved_bookings(&self, outlook: &Outlook) -> Option<Outlook> {
        let mut moved = None;
        for (holder, of_holder) in &outlook.hosts {
            for stay in &of_holder.stays {
                let Some(host) = self.next_holder(holder, stay) else { continue };
                let Outlook { hosts, .. } = moved.get_or_insert_with(|| outlook.clone());
                hosts.entry(holder.clone()).or_default().stays.retain(|other| other != stay);
                hosts.entry(host.clone()).or_default().stays.push(stay.clone());
            }
        }
        moved
    }

    /// The host that takes a booking over from `holder`, because it goes off with the booked guest
    /// before the booking begins.
    fn next_holder<'s>(
        &self,
        holder: &HostName,
        booking: &'s ForeseenStay,
    ) -> Option<&'s HostName> {
        let guest = booking.guest_elsewhere.as_ref()?;
        let goes_off = self.hours.get(&guest.host)?.power_off_after(self.times.start).earliest;
        let migrates_first = guest.runs
            && self.hours.get(holder)?.periods.iter().any(|period| period.from < goes_off);
        (goes_off < booking.from.min(self.end()) && !migrates_first).then_some(&guest.host)
    }

    /// No periods for a host that is unknown.
    pub fn hours(&self, host: &HostName) -> HostHours {
        let unknown = || HostHours { host: host.clone(), periods: Vec::new() };
        self.hours.get(host).cloned().unwrap_or_else(unknown)
    }

    /// Whether `host` is certain to be on `at` that time.
    pub fn is_on_at(&self, host: &HostName, at: Timestamp) -> bool {
        let mut periods = self.hours.get(host).into_iter().flat_map(|hours| &hours.periods);
        periods.any(|period| !period.open && (period.from..period.until).contains(&at))
    }

    /// The runs for which `upkeep` wants a host on, in their order. A pause may still skip them.
    pub fn backup_wakes(&self) -> &[BackupWake] {
        &self.backup_wakes
    }

    /// The times in which the windows and the backups of `host` are skipped.
    pub(crate) fn pauses(&self, host: &HostName) -> Vec<Range<Timestamp>> {
        let outlook = self.outlook.hosts.get(host).filter(|outlook| outlook.set_aside.is_none());
        outlook.into_iter().flat_map(|outlook| outlook.pauses_if(Assumption::AS_PLANNED)).collect()
    }

    /// The host that will be on for the booking of a guest `from` that time; `None` if that booking
    /// cannot move anyway.
    pub fn host_of_booking(&self, vmid: Vmid, from: Timestamp) -> Option<&HostName> {
        let is_meant = |stay: &ForeseenStay| {
            stay.from == from
                && stay.guest_elsewhere.as_ref().is_some_and(|guest| guest.vmid == vmid)
        };
        let (host, _) =
            self.outlook.hosts.iter().find(|(_, outlook)| outlook.stays.iter().any(is_meant))?;
        Some(host)
    }

    /// Whether the guests of `host` will not let it go off.
    pub(crate) fn is_kept_on_by_guests(&self, host: &HostName) -> bool {
        self.outlook.kept_on_by_guests(host).is_some()
    }

    /// The time up to which it reaches.
    pub fn end(&self) -> Timestamp {
        self.times.end
    }
}

fn days_from(from: Timestamp, days: u32) -> Range<Timestamp> {
    from..from.checked_add(Duration::from_hours(24) * days).unwrap_or(Timestamp::MAX)
}
