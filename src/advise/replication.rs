//! Does a replication job run while a host that it needs is off?
//!
//! PVE reverses a job when its guest migrates to the target. The job of a guest that `spot` moves
//! therefore needs both hosts for every run, wherever the guest is now.

mod schedule;

use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use schemars::JsonSchema;
use serde::Serialize;
use spot_model::calendar_event::CalendarEvent;
use spot_model::{HostName, Observation};
use spot_planner::plan::reports::immobile_guests::migrates_to;
use spot_planner::plan::{VoteOutlook, is_on_at, plan_without_journal};
use spot_policy::Policy;
use spot_pve::SurveyedJob;

const WEEK: Duration = Duration::from_hours(7 * 24);

/// Compares replication jobs with the hours of the hosts.
pub struct ReplicationCheck<'a> {
    pub policy: &'a Policy,
    pub seen: &'a Observation,
    pub voters: &'a VoteOutlook,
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
        let source = &self.seen.guests.get(&vmid)?.host;

        let runs = self.runs_of_a_week(schedule)?;
        let misses_a_run = |host| runs.iter().any(|at| !self.is_on(host, *at));
        let is_reversed_later = || {
            plan_without_journal(self.policy, self.seen, |ctx| {
                ctx.guest(vmid).is_some_and(|guest| migrates_to(ctx, guest, target))
            })
        };
        let (host, cause) = if misses_a_run(target) {
            (target, String::new())
        } else if is_reversed_later() && misses_a_run(source) {
            (source, format!(", because it is reversed when the guest migrates to {target}"))
        } else {
            return None;
        };

        let are_both_on = |at| self.is_on(source, at) && self.is_on(target, at);
        let fitting = schedule::inside(&runs, self.zone, are_both_on);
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

    fn is_on(&self, host: &HostName, at: Timestamp) -> bool {
        is_on_at(self.policy, self.voters, host, at)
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

#[cfg(test)]
mod tests {
    use spot_model::{GuestKind, Moment, ObservedGuest, ObservedHost, RunState, Vmid};

    use super::*;

    const MOVES: &str = "prefer: [host2, host1]";
    const OFFICE: &str = "{ from: 'Mon-Fri 08:00', for: 10h }";

    /// The conflict of a job for a VM on `source`, where host2 is on in `windows`.
    fn conflict(
        source: &str,
        rule: &str,
        windows: &str,
        schedule: &str,
    ) -> Option<ReplicationConflict> {
        let policy = spot_policy::text::must_read(&format!(
            "
timezone: Europe/Berlin
hosts: {{ host1: {{ tier: low }}, host2: {{ tier: medium, mac: 'a8:a1:59:00:00:02' }} }}
guests: [{{ match: {{ vmid: 201 }}, {rule} }}]
policies: [{{ name: hours, hosts: [host2], run: [{windows}] }}]
"
        ));
        let civil = "2026-11-23T10:00:00Z".parse().unwrap();
        let mut seen = Observation::blank(Moment { civil, monotonic: Duration::ZERO });
        for host in ["host1", "host2"] {
            seen.hosts.insert(host.into(), ObservedHost::plain(host, Some(true)));
        }
        let guest = ObservedGuest::plain(GuestKind::Vm, source.into(), RunState::Running);
        seen.guests.insert(Vmid(201), guest);

        let job = SurveyedJob {
            id: "201-0".into(),
            schedule: schedule.into(),
            enabled: true,
            node: Some(if source == "host1" { "host2" } else { "host1" }.into()),
            guest: Some("201".into()),
            failure: None,
        };
        let zone = policy.zone().unwrap();
        ReplicationCheck { policy: &policy, seen: &seen, voters: &VoteOutlook::default(), zone }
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
    fn the_job_of_a_guest_that_stops_with_its_host_is_never_reversed() {
        assert!(conflict("host2", "otherwise: shutdown", OFFICE, "*/15").is_none());
    }
}
