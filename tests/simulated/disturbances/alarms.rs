//! Which notifications a failure must and must not cause (docs/reference/problems.md).

use std::time::Duration;

use spot_model::HostName;
use spot_model::request::Request;
use spot_planner::status::{Problem, Severity};
use spot_sim::Phase as Power;

use crate::failure::{Failure, FailureKind, UNLOCK_COMMAND};
use crate::home::checkpoints;
use crate::judge::{FAILED_BACKUP_CODES, additional_warnings, other_state, warning};
use crate::life::{Period, overlap, time};
use crate::run::Run;

/// The default, which the README's policy does not change.
const BOOT_WITHIN: Duration = Duration::from_mins(10);
/// `spot` dates the return of power by a boot, which takes up to five minutes. Then it has a poll.
pub const DEAD_HOST_REPORTED_WITHIN: Duration = Duration::from_mins(16);
const CRASH_REPORTED_WITHIN: Duration = Duration::from_mins(3);
/// If no other host is on, a crash looks like a network problem, which has ten minutes to pass.
const SILENCE_REPORTED_WITHIN: Duration = Duration::from_mins(12);
/// The hosts and their guests are back this long after the end of a failure.
const RECOVERED_WITHIN: Duration = Duration::from_mins(15);
/// A host is off within this time after the request. Skipped polls shift that request by minutes.
const POWER_OFF_NOTICED_WITHIN: Duration = Duration::from_mins(10);
/// PVE lists the task of a shutdown within this time.
const SHUTDOWN_SHOWS_WITHIN: Duration = Duration::from_secs(10);
/// A host is woken this long before a window or a backup at the earliest.
const WOKEN_AHEAD: Duration = Duration::from_mins(15);

/// The same day with and without a failure.
pub struct Aftermath<'a> {
    pub failure: &'a Failure,
    pub with: &'a Run,
    pub without: &'a Run,
}

impl Aftermath<'_> {
    pub fn findings(&self) -> Vec<String> {
        let Aftermath { failure, with, without } = self;
        if matches!(failure.kind, FailureKind::Hang(host) if self.hits_power_off(host)) {
            return Vec::new();
        }

        let mut findings = with.failures.clone();
        findings.retain(|failure| !without.failures.contains(failure));
        findings.extend(checkpoints(1).into_iter().filter_map(|at| other_state(at, with, without)));
        findings.extend(self.unreported_backup());

        match failure.kind {
            FailureKind::PowerCut(_)
            | FailureKind::RepeatedPowerCuts
            | FailureKind::PowerCutAfterWake => {
                findings.extend(self.alarms_beyond(0));
                findings.extend(self.wrong_number_of_remarks());
            }
            FailureKind::DeadAfterPowerCut(host) => {
                findings.extend(self.alarms_beyond(1));
                findings.extend(self.wrong_report_of_dead_host(host));
            }
            FailureKind::Hang(host) | FailureKind::Reboot(host) if failure.runs_spot(host) => {
                findings.extend(self.alarms_beyond(0));
            }
            FailureKind::Hang(host) => {
                findings.extend(self.alarms_beyond(1 + usize::from(self.explains_silence_later())));
                findings.extend(self.late_report_of_crash(host));
            }
            // The other hosts have no quorum without host1, and that is worth an alarm.
            FailureKind::Reboot(host) => {
                findings.extend(self.alarms_beyond(usize::from(host == "host1")));
            }
        }
        findings.extend(self.missing_all_clear());
        findings
    }

    /// Whether the first alarm could only say that nothing responds, and the others tell what a host
    /// that came up later has shown: which host is lost, and that it has taken the quorum with it.
    fn explains_silence_later(&self) -> bool {
        let alarms = self.alarms();
        let mut codes = alarms.iter().map(|(_, alert)| alert.code.as_str());
        codes.next() == Some("unseen")
            && codes.all(|code| matches!(code, "host_lost" | "no_quorum"))
    }

    /// Whether the failure has hit a host that was being powered off. Nothing tells the two apart.
    fn hits_power_off(&self, failed: &str) -> bool {
        let crashed = self.failure.period.start;
        self.with.recording.requests.iter().any(|(at, request)| {
            matches!(request, Request::PowerOff { host } if host.as_str() == failed)
                && (*at..*at + POWER_OFF_NOTICED_WITHIN).contains(&crashed)
        })
    }

    /// Whether the owner has rebooted a host in the seconds in which `spot` powered it off.
    fn undoes_power_off(&self) -> bool {
        let FailureKind::Reboot(rebooted) = self.failure.kind else { return false };
        self.with.recording.requests.iter().any(|(at, request)| {
            matches!(request, Request::PowerOff { host } if host.as_str() == rebooted)
                && at.abs_diff(self.failure.period.start) < SHUTDOWN_SHOWS_WITHIN
        })
    }

    /// The additional warnings, but for those about a further harm that the failure has done.
    fn alarms(&self) -> Vec<(Duration, &Problem)> {
        let mut alarms = additional_warnings(self.with, self.without);
        alarms.retain(|(at, alert)| {
            let code = alert.code.as_str();
            let is_about_lost_backup =
                FAILED_BACKUP_CODES.contains(&code) && !self.with.lost_backups(1).is_empty();
            let is_about_later_wake = code == "wake_failing" && self.has_new_reason(alert, *at);
            let is_about_undone_power_off = code == "came_back" && self.undoes_power_off();
            let is_about_lock = code == "guest_waits" && alert.remedy.contains(UNLOCK_COMMAND);
            let is_further_harm = is_about_lost_backup
                || is_about_later_wake
                || is_about_undone_power_off
                || is_about_lock;
            // A host that the owner has reset or requested announces its power-off.
            !is_further_harm && code != "goes_off"
        });
        alarms
    }

    /// Whether a window, a backup or a request has called for the dead host of `alert` since it was
    /// first awaited, and before `sent`.
    fn has_new_reason(&self, alert: &Problem, sent: Duration) -> bool {
        let (FailureKind::DeadAfterPowerCut(host) | FailureKind::Hang(host)) = self.failure.kind
        else {
            return false;
        };

        // A request that is made while `spot` is down reaches it at its start.
        let since = self.failure.period.start..sent;
        let mut requests = self.failure.home.uses.iter().filter_map(|used| used.request.as_ref());
        let is_opening = |opens: Duration| overlap(&(opens - WOKEN_AHEAD..opens), &since);
        alert.host == Some(host.into())
            && (requests.any(|(at, _)| since.contains(at))
                || [time(0, 17, 0), time(1, 2, 0)].into_iter().any(is_opening))
    }

    /// The alarms that are not in the first `allowed` notifications.
    fn alarms_beyond(&self, allowed: usize) -> Vec<String> {
        self.alarms()
            .chunk_by(|(one, _), (other, _)| one == other)
            .skip(allowed)
            .flatten()
            .map(|(at, alert)| format!("needless {}", warning(*at, alert, self.with)))
            .collect()
    }

    fn wrong_number_of_remarks(&self) -> Option<String> {
        let mut times: Vec<Duration> = self
            .with
            .notifications()
            .filter(|line| line.what.starts_with("(remark)") && line.what.contains("power cut"))
            .map(|line| line.at)
            .collect();
        times.dedup();
        let is_expected = (1..=self.failure.power_cuts.len()).contains(&times.len());
        (!is_expected).then(|| format!("{} remarks about the power cut", times.len()))
    }

    fn wrong_report_of_dead_host(&self, host: &str) -> Option<String> {
        let returned = self.failure.awaited_from;
        let wait = returned..returned + DEAD_HOST_REPORTED_WITHIN;
        let alarms = self.alarms();
        let has_urgent_alarm = alarms.iter().any(|(_, alert)| alert.severity == Severity::Urgent);
        let is_named = self
            .with
            .notifications()
            .filter(|line| wait.contains(&line.at))
            // The warning that PVE does not respond names every host that was asked.
            .any(|line| line.what.contains(host) && !line.what.contains("could not see"));

        if let Some((at, alert)) = alarms.first().filter(|(at, _)| *at < returned + BOOT_WITHIN) {
            Some(format!("early {}", warning(*at, alert, self.with)))
        } else if !is_named && !self.hits_power_off(host) {
            Some(format!("{host} stays dead, and is not reported in time"))
        } else if is_surely_needed(host, &wait) && !has_urgent_alarm {
            Some(format!("{host} is needed and stays dead, but there is no urgent alarm"))
        } else if self.usually_sleeps(host, &wait) && has_urgent_alarm {
            Some(format!("nothing needs {host}, but there is an urgent alarm"))
        } else {
            None
        }
    }

    fn usually_sleeps(&self, host: &str, period: &Period) -> bool {
        self.without
            .host_periods(&HostName::from(host), Power::Off, Power::Firmware)
            .iter()
            .any(|sleep| sleep.start <= period.start && period.end <= sleep.end)
    }

    fn late_report_of_crash(&self, host: &str) -> Option<String> {
        let crashed = self.failure.period.start;
        let has_witness = [crashed, crashed + CRASH_REPORTED_WITHIN].into_iter().all(|at| {
            let mut hosts = self.with.state_at(at).hosts.iter();
            hosts.any(|(name, power)| name.as_str() != host && *power == Power::Up)
        });
        let limit = if has_witness { CRASH_REPORTED_WITHIN } else { SILENCE_REPORTED_WITHIN };

        let is_reported = self.alarms().iter().any(|(at, _)| *at <= crashed + limit);
        (!is_reported).then(|| format!("{host} hangs, and is not reported in time"))
    }

    fn missing_all_clear(&self) -> Option<String> {
        let (at, alert) = *self.alarms().first()?;
        let all_clear = format!("(over) {}", alert.sentence);
        let is_over = self.with.notifications().any(|line| line.what == all_clear);
        (!is_over).then(|| format!("no all-clear for the {}", warning(at, alert, self.with)))
    }

    /// A backup may be lost only if the failure hits it, and that must be reported. The alarm about
    /// a dead host stands for its backups.
    fn unreported_backup(&self) -> Option<String> {
        let lost = self.with.lost_backups(1);
        if lost == self.without.lost_backups(1) {
            return None;
        }

        let Period { start, end } = self.failure.period;
        let is_hit = overlap(&(start..end + RECOVERED_WITHIN), &self.without.backup_period(1));
        let is_reported = additional_warnings(self.with, self.without)
            .iter()
            .any(|(_, alert)| alert.code.as_str() != "goes_off");
        (!is_hit || !is_reported).then(|| format!("lost backup: {lost:?}"))
    }
}

/// Whether the policy alone wants `host` on throughout `period`.
fn is_surely_needed(host: &str, period: &Period) -> bool {
    let is_in_window = time(0, 17, 0) <= period.start && period.end <= time(0, 23, 0);
    host == "host1" || (host == "host2" && is_in_window)
}
