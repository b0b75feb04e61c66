//! What is wrong in an undisturbed run, and what a disturbance must not change.

use std::time::Duration;

use spot_messages::BlockCode;
use spot_model::Vmid;
use spot_planner::status::Problem;

use crate::disturbance::Disturbance;
use crate::home::{Home, checkpoints};
use crate::life::{Period, Use, overlap};
use crate::run::Run;

/// A disturbance shifts the polls, so a guest may be stopped this much earlier.
const EARLIER_AT_MOST: Duration = Duration::from_mins(1);
/// After a backup, `spot` watches the guests for some minutes before it stops them.
const SLEEP_AFTER_BACKUP_WITHIN: Duration = Duration::from_mins(10);
pub const FAILED_BACKUP_CODES: [&str; 2] = ["backup_failed", "backup_lost"];

/// The findings of a run in which nothing goes wrong. Only the first start may warn, of the host
/// that it finds on, and the end of a request.
pub fn undisturbed(home: &Home, run: &Run) -> Vec<String> {
    let warnings = run
        .recording
        .warnings
        .iter()
        .filter(|(at, alert)| alert.code != BlockCode::FoundOn || *at > Duration::from_hours(1))
        .filter(|(at, alert)| !announces_end_of_request(home, *at, alert))
        .map(|(at, alert)| warning(*at, alert, run));

    let mut findings = run.failures.clone();
    findings.extend(warnings);
    findings.extend(home.uses.iter().filter_map(|used| interruption(used, run)));
    findings.extend((1..=run.nights).filter_map(|day| lost_backup(day, run)));
    findings
}

fn announces_end_of_request(home: &Home, at: Duration, alert: &Problem) -> bool {
    let is_requested = |host: &spot_model::HostName| {
        home.uses.iter().any(|used| used.is_requested(host.as_str(), at))
    };
    alert.code == BlockCode::GoesOff
        && alert.guest.is_none()
        && alert.host.as_ref().is_some_and(is_requested)
}

pub fn warning(at: Duration, alert: &Problem, run: &Run) -> String {
    format!("warning {}, {}: {}", alert.code.as_str(), run.times.shown(at), alert.sentence)
}

fn interruption(Use { guest, period, .. }: &Use, run: &Run) -> Option<String> {
    let uptime = run.uptimes(*guest).into_iter().find(|uptime| uptime.contains(&period.start));
    let down_at = uptime.map_or(period.start, |uptime| uptime.end);
    (down_at < period.end)
        .then(|| format!("interrupted use, {}: guest {guest} is off", run.times.shown(down_at)))
}

fn lost_backup(day: u64, run: &Run) -> Option<String> {
    let lost = run.lost_backups(day);
    let due = run.times.shown(run.backup_period(day).start);
    (!lost.is_empty()).then(|| format!("lost backup, {due}: {lost:?}"))
}

/// How hosts and guests differ `at` that time between the runs `with` and `without` a disturbance.
pub fn other_state(at: Duration, with: &Run, without: &Run) -> Option<String> {
    let [state, usual] =
        [with, without].map(|run| run.state_at(at)).map(|row| (&row.hosts, &row.guests));
    let when = with.times.shown(at);
    (state != usual).then(|| format!("other state, {when}: {state:?} instead of {usual:?}"))
}

/// The warnings that only the run `with` a disturbance has, and when they were sent.
pub fn additional_warnings<'a>(with: &'a Run, without: &Run) -> Vec<(Duration, &'a Problem)> {
    let mut usual = without.recording.warnings.clone();

    let mut additional = Vec::new();
    for (at, alert) in &with.recording.warnings {
        if let Some(index) = usual.iter().position(|(_, usual)| usual.key() == alert.key()) {
            usual.remove(index);
        } else {
            additional.push((*at, alert));
        }
    }
    additional
}

/// The same day with and without a disturbance. What is wrong in both is not reported here.
pub struct Comparison<'a> {
    pub home: &'a Home,
    pub disturbance: &'a Disturbance,
    pub with: &'a Run,
    pub without: &'a Run,
}

impl Comparison<'_> {
    /// All findings but [`Comparison::early_stops`].
    pub fn findings(&self) -> Vec<String> {
        let Comparison { home, with, without, .. } = self;
        let mut findings = with.failures.clone();
        findings.retain(|failure| !without.failures.contains(failure));

        let served = home.uses.iter().filter(|used| interruption(used, without).is_none());
        findings.extend(served.filter_map(|used| interruption(used, with)));
        findings.extend(with.guests().filter_map(|guest| self.additional_stops(guest)));
        findings.extend(
            checkpoints(with.nights).into_iter().filter_map(|at| other_state(at, with, without)),
        );
        findings.extend(self.unexplained_warnings());
        findings.extend(self.lost_backup());
        findings
    }

    fn additional_stops(&self, guest: Vmid) -> Option<String> {
        let [count, usual] = [self.with, self.without].map(|run| run.stops(guest).count());
        (count > usual).then(|| format!("more stops: guest {guest} has {count}, not {usual}"))
    }

    pub fn early_stops(&self) -> Vec<String> {
        let early_stop = |guest: Vmid, uptime: Period| {
            let allowance = EARLIER_AT_MOST + self.head_start(guest, uptime.start);
            let too_early = uptime.start..uptime.end.saturating_sub(allowance);
            let stop = self.with.stops(guest).find(|stop| {
                too_early.contains(stop) && !self.follows_failed_backup(guest, *stop)
            })?;
            let [stop, usual] = [stop, uptime.end].map(|at| self.with.times.shown(at));
            Some(format!("early stop, {stop}: guest {guest} would run until {usual}"))
        };

        let mut findings = Vec::new();
        for guest in self.with.guests() {
            let uptimes = self.without.uptimes(guest);
            findings.extend(uptimes.into_iter().filter_map(|uptime| early_stop(guest, uptime)));
        }
        findings
    }

    /// Whether the disturbance has made the backup fail on the host of a guest, shortly before its
    /// `stop`. That backup has ended early, so the host rightly sleeps earlier.
    fn follows_failed_backup(&self, guest: Vmid, stop: Duration) -> bool {
        let backup = self.without.backup_period(1);
        let guests = &self.with.state_at(backup.start).guests;
        let host_of = |vmid| guests.iter().find(|row| row.vmid == vmid).map(|row| &row.host);

        overlap(&self.disturbance.period, &backup)
            && (backup.start..backup.end + SLEEP_AFTER_BACKUP_WITHIN).contains(&stop)
            && self.with.lost_backups(1).into_iter().any(|lost| host_of(lost) == host_of(guest))
    }

    /// How much earlier than `usual` a guest has started. A disturbance can make a boot seem slower
    /// by its own length. The next wake then comes earlier, and so does the end of its `min_on`.
    fn head_start(&self, guest: Vmid, usual: Duration) -> Duration {
        let Period { start, end } = self.disturbance.period;
        self.with
            .uptimes(guest)
            .iter()
            .find(|uptime| uptime.contains(&usual))
            .map(|uptime| usual - uptime.start)
            .filter(|head_start| *head_start <= end - start)
            .unwrap_or_default()
    }

    fn unexplained_warnings(&self) -> Vec<String> {
        additional_warnings(self.with, self.without)
            .into_iter()
            .filter(|(at, alert)| {
                !self.disturbance.kind.explains(alert.code.as_str())
                    && !announces_end_of_request(self.home, *at, alert)
                    && !self.reports_hit_backup(alert)
            })
            .map(|(at, alert)| warning(at, alert, self.with))
            .collect()
    }

    /// Whether `alert` reports that the backup failed, and the disturbance hit it.
    fn reports_hit_backup(&self, alert: &Problem) -> bool {
        FAILED_BACKUP_CODES.contains(&alert.code.as_str())
            && overlap(&self.disturbance.period, &self.without.backup_period(1))
            && !self.with.lost_backups(1).is_empty()
    }

    fn lost_backup(&self) -> Option<String> {
        let warnings = &self.with.recording.warnings;
        let is_reported = warnings.iter().any(|(_, alert)| self.reports_hit_backup(alert));
        if is_reported || self.with.lost_backups(1) == self.without.lost_backups(1) {
            return None;
        }
        lost_backup(1, self.with)
    }
}
