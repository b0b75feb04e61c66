//! Does a replication job run while a host that it needs is off?
//!
//! A job runs on the host that has its guest, and only while that host is on. PVE reverses the job
//! when its guest migrates to the target. Such a job therefore needs each host between which `spot`
//! moves the guest, wherever it is now. Any other job needs only its target.

mod schedule;

use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use schemars::JsonSchema;
use serde::Serialize;
use spot_model::calendar_event::CalendarEvent;
use spot_model::{HostName, Observation, Tier, Vmid};
use spot_planner::plan::placement::immobile_guests::migrates_to;
use spot_planner::plan::{Outlook, plan_without_journal};
use spot_policy::Policy;
use spot_pve::SurveyedJob;

const WEEK: Duration = Duration::from_hours(7 * 24);
/// How precisely the next boot of a host is searched for.
const SEARCH_STEP: Duration = Duration::from_mins(15);

/// Compares replication jobs with the hours of the hosts.
pub struct ReplicationCheck<'a> {
    pub policy: &'a Policy,
    pub seen: &'a Observation,
    pub voters: &'a Outlook,
    /// The time zone of the hosts, in which PVE reads a schedule.
    pub zone: &'a TimeZone,
}

/// A replication job that fails while a host sleeps.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ReplicationConflict {
    pub job: String,
    /// The host that is off for some of its runs.
    pub host: HostName,
    pub sentence: String,
    /// The command that moves its runs into the hours of its hosts, if they have hours in common.
    pub command: Option<String>,
}

impl ReplicationConflict {
    pub fn remedy(&self) -> String {
        let host = &self.host;
        match &self.command {
            Some(command) => format!("limit it to the hours in which {host} is on: `{command}`"),
            None => format!(
                "give {host} a window in which the other host is on too, and then set a schedule \
                 inside it: `pvesr update {} --schedule TIMES`",
                self.job
            ),
        }
    }
}

impl ReplicationCheck<'_> {
    pub fn conflict(&self, job: &SurveyedJob) -> Option<ReplicationConflict> {
        if !job.enabled {
            return None;
        }

        let SurveyedJob { id, schedule, .. } = job;
        let target = job.target(self.seen)?;
        let vmid = job.vmid()?;
        let sources = self.hosts_of_guest(vmid)?;
        let mut needed = vec![target];
        if sources.contains(&target) {
            needed.extend(sources.iter().copied().filter(|host| *host != target));
        }

        let runs = self.runs_of_a_week(schedule)?;
        let is_a_source_on = |at| sources.iter().any(|host| self.is_on(host, at));
        let starts = actual_starts(&runs, is_a_source_on);
        let host = *needed.iter().find(|host| starts.iter().any(|at| !self.is_on(host, *at)))?;
        let cause = if host == target {
            String::new()
        } else {
            format!(", because it is reversed when the guest migrates to {target}")
        };

        let would_succeed =
            |at| is_a_source_on(at) && needed.iter().all(|host| self.is_on(host, at));
        let fitting = schedule::inside(&runs, self.zone, would_succeed);
        Some(ReplicationConflict {
            job: id.clone(),
            host: host.clone(),
            sentence: format!(
                "the replication job {id} (`{schedule}`) fails and sends mails while {host} is \
                 off{cause}"
            ),
            command: fitting.map(|schedule| format!("pvesr update {id} --schedule '{schedule}'")),
        })
    }

    /// The host that has a guest now, and those to which `spot` will migrate it. If a host that is
    /// always on takes it, it goes to no other that its rule does not prefer.
    fn hosts_of_guest(&self, vmid: Vmid) -> Option<Vec<&HostName>> {
        let present = &self.seen.guests.get(&vmid)?.host;
        let is_always_on = |host: &HostName| {
            self.policy.host(host).is_some_and(|settings| settings.tier == Tier::Low)
        };

        let mut hosts = vec![present];
        plan_without_journal(self.policy, self.seen, |ctx| {
            let Some(guest) = ctx.guest(vmid) else { return };
            let mut later: Vec<&HostName> = self
                .seen
                .hosts
                .keys()
                .filter(|host| *host != present && migrates_to(ctx, guest, host))
                .collect();
            if later.iter().any(|host| is_always_on(host)) {
                later.retain(|host| is_always_on(host) || guest.preferred_hosts().contains(*host));
            }
            hosts.extend(later);
        });
        Some(hosts)
    }

    fn is_on(&self, host: &HostName, at: Timestamp) -> bool {
        self.voters.is_on_at(self.policy, host, at)
    }

    /// The next run of a schedule, and all in the week after that. A schedule that `spot` cannot
    /// read is checked as PVE's default one.
    fn runs_of_a_week(&self, schedule: &str) -> Option<Vec<Timestamp>> {
        let event = CalendarEvent::parse(schedule)
            .or_else(|| CalendarEvent::parse(SurveyedJob::DEFAULT_SCHEDULE))?;
        let now = self.seen.at.civil;
        let end = event.next_after(now, self.zone)? + WEEK;

        Some(event.runs_after(now, self.zone).take_while(|at| *at < end).collect())
    }
}

/// When the `runs` of a schedule really start. PVE makes up for those that it has missed with one
/// run after the next boot. A host without regular hours may be on at any time.
fn actual_starts(runs: &[Timestamp], is_source_on: impl Fn(Timestamp) -> bool) -> Vec<Timestamp> {
    let mut starts: Vec<Timestamp> = Vec::new();
    for &due in runs {
        if starts.last().is_some_and(|last| due <= *last) {
            continue;
        }

        let mut times = std::iter::successors(Some(due), |at| Some(*at + SEARCH_STEP))
            .take_while(|at| *at < due + WEEK);
        match times.find(|at| is_source_on(*at)) {
            Some(start) => starts.push(start),
            None => return runs.to_vec(),
        }
    }
    starts
}

#[cfg(test)]
mod tests {
    use spot_model::{GuestKind, Moment, ObservedGuest, ObservedHost, RunState};

    use super::*;

    const MOVES: &str = "prefer: [host2, host1]";
    const OFFICE: &str = "{ from: 'Mon-Fri 08:00', for: 10h }";
    const SUNDAY: &str = "{ from: 'Sun 10:00', for: 3h }";

    /// The conflict of a job for a VM on `source`, where host2 is on in `windows`.
    fn conflict(
        source: &str,
        rule: &str,
        windows: &str,
        schedule: &str,
    ) -> Option<ReplicationConflict> {
        let target = if source == "host1" { "host2" } else { "host1" };
        conflict_between([source, target], rule, [windows, SUNDAY], schedule)
    }

    /// The same with any target, and with the windows of host2 and of host3.
    fn conflict_between(
        [source, target]: [&str; 2],
        rule: &str,
        [windows2, windows3]: [&str; 2],
        schedule: &str,
    ) -> Option<ReplicationConflict> {
        let policy = spot_policy::text::must_read(&format!(
            "
timezone: Europe/Berlin
hosts:
  host1: {{ tier: low }}
  host2: {{ tier: medium, mac: 'a8:a1:59:00:00:02' }}
  host3: {{ tier: high, mac: 'a8:a1:59:00:00:03' }}
guests: [{{ match: {{ vmid: 201 }}, {rule} }}]
policies:
  - {{ name: hours2, hosts: [host2], run: [{windows2}] }}
  - {{ name: hours3, hosts: [host3], run: [{windows3}] }}
"
        ));
        let civil = "2026-11-23T10:00:00Z".parse().unwrap();
        let mut seen = Observation::blank(Moment { civil, monotonic: Duration::ZERO });
        for host in ["host1", "host2", "host3"] {
            seen.hosts.insert(host.into(), ObservedHost::plain(host, Some(true)));
        }
        let guest = ObservedGuest::plain(GuestKind::Vm, source.into(), RunState::Running);
        seen.guests.insert(Vmid(201), guest);

        let job = SurveyedJob {
            id: "201-0".into(),
            schedule: schedule.into(),
            enabled: true,
            node: Some(target.into()),
            guest: Some("201".into()),
            failure: None,
        };
        let zone = policy.zone().unwrap();
        ReplicationCheck { policy: &policy, seen: &seen, voters: &Outlook::default(), zone }
            .conflict(&job)
    }

    #[test]
    fn the_proposed_schedule_ends_the_conflict_in_both_directions() {
        for (windows, schedule, expected) in [
            (OFFICE, "*/15", "mon..fri 9..17:00/15"),
            (OFFICE, "*/5", "mon..fri 9..16:00/5"),
            (OFFICE, "02:30", "mon..fri 17:30"),
            ("{ from: '17:00', to: '23:00' }", "*/15", "18..22:00/15"),
            ("{ from: '20:00', to: '02:00' }", "10,40", "0..1,20..23:10,40"),
            ("{ from: 'Sat 09:00', for: 30m }", "*/15", "sat 9:15"),
        ] {
            for source in ["host1", "host2"] {
                let found = conflict(source, MOVES, windows, schedule).unwrap();
                let command = format!("pvesr update 201-0 --schedule '{expected}'");
                assert_eq!((found.host.as_str(), found.command), ("host2", Some(command)));
                assert!(conflict(source, MOVES, windows, expected).is_none(), "{expected}");
            }
        }
    }

    #[test]
    fn a_second_replica_is_updated_from_wherever_the_guest_is_then() {
        for source in ["host1", "host2"] {
            let conflict =
                |schedule| conflict_between([source, "host3"], MOVES, [OFFICE, SUNDAY], schedule);
            let command = conflict("*/15").unwrap().command.unwrap();
            let proposed = command.split('\'').nth(1).unwrap();
            assert!(proposed.starts_with("sun ") && conflict(proposed).is_none(), "{command}");
        }
    }

    #[test]
    fn no_run_fails_while_the_host_of_the_guest_is_off_too() {
        let conflict = |windows3, schedule| {
            let stays = "prefer: [host2], otherwise: shutdown";
            conflict_between(["host2", "host3"], stays, [OFFICE, windows3], schedule)
        };
        assert!(conflict(OFFICE, "*/15").is_none());

        // The run that was missed at night starts with host2, two hours before host3 is on.
        let later = "{ from: 'Mon-Fri 10:00', for: 8h }";
        assert_eq!(conflict(later, "02:30").unwrap().host.as_str(), "host3");
    }

    #[test]
    fn the_job_of_a_guest_that_stops_with_its_host_is_never_reversed() {
        assert!(conflict("host2", "otherwise: shutdown", OFFICE, "*/15").is_none());
    }
}
