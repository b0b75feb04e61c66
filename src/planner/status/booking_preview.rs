//! What a booking to be off will affect. The user is told when booking, because nobody is asked for
//! confirmation when the booking begins.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{about, list};
use spot_model::{Door, DoorTarget, HostName, Vmid};
use spot_policy::Policy;

use super::backup_costs::{BACKUPS_AFFECTED_WITHIN, is_down_with_host, lost_backups};
use super::{Agenda, BookingView, HostView, Published, StateCode, week};
use crate::facts::input::later_backups::with_later_runs;
use crate::facts::input::own_times::without;
use crate::facts::leases::active_with_ends;
use crate::facts::power_cycle::end_of_min_on;
use crate::facts::{Facts, Guest};
use crate::ledger::{Lease, OffBooking, Server, Wants};
use crate::plan::hosts::ahead::lead_times;
use crate::plan::{Ending, Outlook, Plan, Timeline};
use crate::reasons::lease;
use crate::reasons::schedule::time_off::{delayed_window, end_of_whole_days, last_midnight};

/// The real end of a new booking to be off. It is `until`, except that a booking of whole days gets
/// its end from `end_of_whole_days`.
pub fn settled_end(
    mut facts: Facts<'_>,
    host: &HostName,
    from: Timestamp,
    until: Timestamp,
) -> Timestamp {
    let local = facts.policy.zone().map(|zone| from.to_zoned(zone.clone()));
    let Some(midnight) = local.and_then(|from| last_midnight(&from, until)) else { return until };

    let just_before = midnight.timestamp() - Duration::from_secs(1);
    let backups = with_later_runs(
        facts.policy,
        &facts.backups,
        just_before,
        just_before + BACKUPS_AFFECTED_WITHIN,
    );

    // A command is judged before the plan, so its facts do not have the lead times yet.
    facts.leads = lead_times(&facts, &BTreeMap::new());
    let end = end_of_whole_days(&facts, host, &midnight, &backups);
    if from < end { end } else { midnight.timestamp() }
}

/// One sentence for each effect of the bookings to be off that one command makes. `facts` and `plan`
/// must already include them.
pub fn booking_effects(
    facts: &Facts<'_>,
    plan: &Plan,
    bookings: &[(&HostName, &OffBooking)],
) -> Vec<String> {
    let Some(end) = bookings.iter().map(|(_, booking)| booking.until).max() else {
        return Vec::new();
    };
    let timeline =
        &Timeline::as_planned(facts.policy, &facts.backups, &plan.reports.outlook, facts.now..end);

    let previews: Vec<_> = bookings
        .iter()
        .map(|(host, booking)| Preview {
            facts,
            plan,
            timeline,
            host,
            from: booking.from,
            until: booking.until,
        })
        .collect();
    previews.chunk_by(|one, next| one.from == next.from).flat_map(joint_effects).collect()
}

impl Published {
    /// Why the host of a booking to be off is on in that time anyway, as far as that is known now.
    pub fn against_booking(&self, booking: &BookingView) -> Option<String> {
        let BookingView { host, wants: Wants::Off, from, until, .. } = booking else { return None };
        let now = self.status.at;
        let booked = now.max(*from)..*until;
        let policy = self.policy.as_deref()?;

        let with_vote = times_with_vote(policy, &self.outlook, now, host, booked.clone());
        if !with_vote.is_empty() {
            let part =
                if without(booked, &with_vote).is_empty() { "" } else { " for part of that time" };
            return Some(format!(
                "{host} stays on{part} anyway, because the cluster needs its vote"
            ));
        }

        let why = self.outlook.kept_on_by_guests(host)?;
        let is_on = |view: &HostView| view.name == *host && view.state == StateCode::On;
        self.status
            .hosts
            .iter()
            .any(is_on)
            .then(|| format!("{host} cannot go off as long as {why}"))
    }
}

/// When `host` is on for its vote within `times`.
fn times_with_vote(
    policy: &Policy,
    outlook: &Outlook,
    now: Timestamp,
    host: &HostName,
    times: Range<Timestamp>,
) -> Vec<Range<Timestamp>> {
    outlook
        .periods(policy, now, times.end, Ending::Early)
        .into_iter()
        .filter(|(voter, _, ends)| voter == host && *ends > times.start)
        .map(|(_, begins, ends)| begins.max(times.start)..ends)
        .collect()
}

/// The effects of bookings that begin together. What their hosts have in common is said once.
fn joint_effects(previews: &[Preview<'_>]) -> Vec<String> {
    let each = || previews.iter();

    let mut effects = Vec::new();
    effects.extend(each().filter_map(Preview::vote));
    effects.extend(each().flat_map(Preview::replacements));
    effects.extend(each().filter_map(Preview::obstacle));
    effects.extend(each().filter_map(Preview::minimum_time));
    effects.extend(each().filter_map(Preview::unwatched_machine));
    effects.extend(each().flat_map(Preview::leases));
    effects.extend(each().flat_map(Preview::windows));
    effects.extend(each().filter_map(Preview::delayed_window));
    effects.extend(stopped_guests(previews));
    effects.extend(each().flat_map(Preview::doors));
    effects.extend(each().filter_map(Preview::dependent_guests));

    let off: Vec<_> = each().map(|preview| (preview.host, preview.from..preview.until)).collect();
    effects.extend(lost_backups(previews[0].facts, previews[0].plan, &off));
    effects
}

fn stopped_guests(previews: &[Preview<'_>]) -> Option<String> {
    let (hosts, guests): (Vec<_>, Vec<_>) = previews
        .iter()
        .filter(|preview| preview.takes_effect())
        .map(|preview| (preview.host, preview.stopped_guests()))
        .filter(|(_, guests)| !guests.is_empty())
        .unzip();
    let are = match hosts[..] {
        [] => return None,
        [_] => "is",
        _ => "are",
    };

    let guests = list(guests.iter().flatten().map(|vmid| format!("guest {vmid}")));
    Some(format!("{guests} will not run while {} {are} off", list(hosts)))
}

/// A booking to have `host` off `from` one time `until` another, and what is needed to foresee its
/// effects.
struct Preview<'a> {
    facts: &'a Facts<'a>,
    plan: &'a Plan,
    timeline: &'a Timeline,
    host: &'a HostName,
    from: Timestamp,
    until: Timestamp,
}

impl Preview<'_> {
    /// A host that has already been woken for the skipped window first stays on for its `min_on`.
    fn minimum_time(&self) -> Option<String> {
        let Preview { facts, host, from, .. } = *self;
        let settings = facts.policy.host(host)?;
        let is_commanded_off = false;

        let end = match facts.ledger.waking(host) {
            Some(_) => facts.now + settings.min_on,
            None if facts.seen.is_member(host) => {
                end_of_min_on(facts, host, settings, is_commanded_off)?
            }
            None => return None,
        };
        (from < end)
            .then(|| format!("{host} was just woken, so it first stays on for a short while"))
    }

    fn vote(&self) -> Option<String> {
        let host = self.host;
        let Range { start, end } = self.times_with_vote().into_iter().next()?;
        let when = match (self.may_state(start), self.may_state(end)) {
            (true, true) => format!("from {start:.0} until {end:.0}"),
            (true, false) => format!("from {start:.0}"),
            (false, _) => "for part of that time".to_owned(),
        };

        Some(format!(
            "{host} must stay on {when} anyway, because the cluster needs its vote for the quorum, \
             unless another host takes that over"
        ))
    }

    /// Beyond the forecast, a reply states only the times of its own command.
    fn may_state(&self, time: Timestamp) -> bool {
        time <= week::forecast_end(self.facts.now) || time == self.from || time == self.until
    }

    /// When the host is on for its vote during the booking.
    fn times_with_vote(&self) -> Vec<Range<Timestamp>> {
        let Preview { facts, plan, host, from, until, .. } = *self;
        times_with_vote(facts.policy, &plan.reports.outlook, facts.now, host, from..until)
    }

    /// One sentence for each other host that must be on for the quorum for longer than it would
    /// without this booking.
    fn replacements(&self) -> Vec<String> {
        let Preview { plan, host, from, until, .. } = *self;
        let mut unbooked = plan.reports.outlook.clone();
        unbooked.remove_pauses(host, |pause| pause.start <= from && pause.end == until);
        let usual = self.voting_times(&unbooked);

        let mut sentences = Vec::new();
        for (voter, time) in self.voting_times(&plan.reports.outlook) {
            let more = time.saturating_sub(usual.get(&voter).copied().unwrap_or_default());
            if !self.is_booked_together(&voter) && !more.is_zero() {
                let length = about(more);
                sentences.push(format!(
                    "{voter} will be on for the quorum in place of {host}, for {length}"
                ));
            }
        }
        sentences
    }

    /// Whether the latest command has booked `host` off. Its own preview then says when the quorum
    /// needs it.
    fn is_booked_together(&self, host: &HostName) -> bool {
        let ledger = self.facts.ledger;
        ledger
            .host(host)
            .off_bookings
            .iter()
            .any(|booking| Some(booking.number()) == ledger.last_command)
    }

    /// For how long each host is on for its vote during the booking.
    fn voting_times(&self, outlook: &Outlook) -> BTreeMap<HostName, Duration> {
        let Preview { facts, from, until, .. } = *self;
        let mut times = BTreeMap::<HostName, Duration>::new();
        for (voter, begins, ends) in outlook.periods(facts.policy, facts.now, until, Ending::Early)
        {
            *times.entry(voter).or_default() +=
                ends.max(from).duration_since(begins.max(from)).unsigned_abs();
        }
        times
    }

    fn stopped_guests(&self) -> Vec<Vmid> {
        self.facts
            .guests_on(self.host)
            .filter(|guest| !guest.phase.is_stopped() || guest.record.should_run())
            .map(|guest| guest.vmid)
            .filter(|vmid| self.is_down_with_host(*vmid))
            .collect()
    }

    fn obstacle(&self) -> Option<String> {
        let Preview { plan, host, .. } = *self;
        let why = plan.reports.outlook.kept_on_by_guests(host)?;
        Some(format!("once {host} is on, it cannot go off as long as {why}"))
    }

    fn leases(&self) -> Vec<String> {
        let Preview { facts, host, .. } = *self;
        self.times_with_lease()
            .into_iter()
            .map(|(lease, Range { start, end })| {
                let why = lease::reason(facts, &lease).sentence;
                format!("{host} stays on from {start:.0} until {end:.0} anyway, because {why}")
            })
            .collect()
    }

    /// The leases that keep the host on during the booking, each with those times.
    fn times_with_lease(&self) -> Vec<(Lease, Range<Timestamp>)> {
        let Preview { facts, host, from, until, .. } = *self;
        let mut leases = active_with_ends(facts, host);
        leases.extend(facts.ledger.host(host).bookings.iter().cloned());

        leases
            .into_iter()
            .filter(|lease| lease.since < until)
            .filter_map(|lease| {
                let times = lease.since.max(from)..lease.until.filter(|end| *end > from)?;
                Some((lease, times))
            })
            .collect()
    }

    /// Whether the host is off for any part of the booking.
    fn takes_effect(&self) -> bool {
        self.timeline.hours(self.host).power_off_after(self.from).latest < self.until
    }

    fn windows(&self) -> Vec<String> {
        let Preview { facts, host, from, until, .. } = *self;
        let days = u32::try_from(until.duration_since(from).as_hours() / 24 + 1).unwrap_or(1);
        let mut by_policy: BTreeMap<String, Vec<(Timestamp, Timestamp)>> = BTreeMap::new();
        for window in Agenda::of(facts.policy, &[], None, from, days).windows {
            if window.host == *host && window.opens < until {
                let lost = (window.opens.max(from), window.closes.unwrap_or(until).min(until));
                by_policy.entry(window.policy).or_default().push(lost);
            }
        }

        by_policy
            .iter()
            .map(|(policy, lost)| match lost[..] {
                [(from, until)] => {
                    format!("this skips the schedule {policy} from {from:.0} until {until:.0}")
                }
                _ => format!("this skips the schedule {policy} {} times", lost.len()),
            })
            .collect()
    }

    fn delayed_window(&self) -> Option<String> {
        let delay = delayed_window(self.facts, self.host, self.until)?;
        let is_on_at_end = self.timeline.is_on_at(self.host, self.until - Duration::from_secs(1));
        (!is_on_at_end).then(|| delay.sentence(self.host))
    }

    fn unwatched_machine(&self) -> Option<String> {
        let Preview { facts, host, .. } = *self;
        if !facts.seen.is_member(host) || !facts.may_be_in_use_unnoticed(host) {
            return None;
        }
        Some(format!(
            "this booking does not switch {host} off, because spot did not switch it on and cannot \
             tell whether it is in use; spot down {host} does"
        ))
    }

    fn doors(&self) -> Vec<String> {
        self.facts
            .seen
            .doors
            .iter()
            .filter(|(_, door)| match &door.behind {
                DoorTarget::Host(host) => host == self.host,
                DoorTarget::Guest(guest) => self.is_down_with_host(*guest),
                DoorTarget::GuestNamed(_) => false,
            })
            .map(|(door, _)| format!("door {} is closed in that time", Door::name(door)))
            .collect()
    }

    /// The guests on other hosts that need a guest or a storage of this one.
    fn dependent_guests(&self) -> Option<String> {
        let Preview { facts, host, .. } = *self;
        let storages = self.storages();
        let depends = |guest: &Guest<'_>| {
            let mut disks = guest.facts(facts.seen).into_iter().flat_map(|config| &config.needed);
            let mut needed = facts.graph.all_needs_of(guest.vmid);
            disks.any(|storage| storages.contains(&storage))
                || needed.any(|needed| self.is_down_with_host(needed))
        };

        let users = facts.guests().filter(|guest| guest.host != *host).filter(depends);
        let users = list(users.map(|guest| format!("guest {}", guest.vmid)));
        if users.is_empty() {
            return None;
        }

        Some(format!(
            "{host} is needed by {users}. It stays on while such a guest runs, but is not \
             woken for one"
        ))
    }

    /// The storages that the host serves, itself or by a guest.
    fn storages(&self) -> Vec<&String> {
        let Preview { facts, host, .. } = *self;
        let is_down = |server: &Server| match server {
            Server::Host(_) => true,
            Server::Guest(vmid) => self.is_down_with_host(*vmid),
        };

        let served = facts.storage_servers.at(facts.seen, host);
        served.filter(|found| is_down(&found.server)).map(|found| &found.storage).collect()
    }

    /// Whether a guest is on the host, and will not migrate away before it sleeps.
    fn is_down_with_host(&self, vmid: Vmid) -> bool {
        self.facts.guest(vmid).is_some_and(|guest| guest.host == *self.host)
            && is_down_with_host(self.facts, self.plan, vmid)
    }
}
