//! Counts and durations since the service started, for the metrics.
//!
//! They are computed from journal entries, so that a dashboard and the history agree. All counters
//! start at zero with the service, as monitoring systems expect; values that must survive a restart
//! belong to the ledger.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_model::HostName;
use spot_model::operation::{OperationEvent, Outcome, RequestId};
use spot_model::request::{Move, Request, RequestResult};

use crate::ledger::{Entry, LeaveCause, StopCause};

/// How many requests are tracked until they end; the result of older ones is counted without its
/// kind.
const TRACKED_REQUESTS: usize = 1_000;
/// The most labels of one kind (clauses, hosts, …); names from outside must not exhaust memory.
const LABELS_AT_MOST: usize = 200;

/// Histogram bounds in seconds for turns: a turn returns within 5 s, and a request takes up to 10.
pub const TURN_BOUNDS: &[f64] = &[0.005, 0.02, 0.1, 0.5, 1.0, 2.0, 5.0, 10.0, 30.0];
/// The same for boots, shutdowns and migrations.
pub const LONG_BOUNDS: &[f64] =
    &[10.0, 30.0, 60.0, 90.0, 120.0, 180.0, 240.0, 300.0, 450.0, 600.0, 1_200.0, 3_600.0];

/// A histogram of durations.
#[derive(Clone, Debug, PartialEq)]
pub struct DurationHistogram {
    /// Upper bounds in seconds, each with the number of values between it and the one before; the
    /// last bound is infinite.
    pub buckets: Vec<(f64, u64)>,
    pub sum: Duration,
    pub count: u64,
}

impl DurationHistogram {
    pub fn over(bounds: &[f64]) -> DurationHistogram {
        let bounds = bounds.iter().copied().chain([f64::INFINITY]);
        DurationHistogram {
            buckets: bounds.map(|bound| (bound, 0)).collect(),
            sum: Duration::ZERO,
            count: 0,
        }
    }

    fn add(&mut self, length: Duration) {
        let seconds = length.as_secs_f64();
        if let Some((_, count)) = self.buckets.iter_mut().find(|(bound, _)| seconds <= *bound) {
            *count += 1;
        }
        self.sum = self.sum.saturating_add(length);
        self.count += 1;
    }
}

/// Counts about one host's power.
#[derive(Clone, Debug, PartialEq)]
pub struct PowerCounters {
    pub wakes: u64,
    pub failed_wakes: u64,
    /// From the first wake-up packet until the host could take guests.
    pub woke: DurationHistogram,
    /// From the power-off request until the host was off.
    pub stopped: DurationHistogram,
    /// How often it went off, by cause.
    pub left: BTreeMap<&'static str, u64>,
}

impl Default for PowerCounters {
    fn default() -> PowerCounters {
        let long = || DurationHistogram::over(LONG_BOUNDS);
        PowerCounters {
            wakes: 0,
            failed_wakes: 0,
            woke: long(),
            stopped: long(),
            left: BTreeMap::new(),
        }
    }
}

/// All counts.
#[derive(Clone, Debug, PartialEq)]
pub struct Counters {
    pub hosts: BTreeMap<HostName, PowerCounters>,
    pub packets: u64,
    pub guests_moved: u64,
    pub bytes_moved: u64,
    pub moved: DurationHistogram,
    /// Guests that `spot` stopped, by method.
    pub put_away: BTreeMap<&'static str, u64>,
    pub brought_back: u64,
    /// Requests sent, by kind.
    pub requests: BTreeMap<&'static str, u64>,
    /// Their results.
    pub outcomes: BTreeMap<(&'static str, &'static str), u64>,
    /// Refusals of the safety check, by clause.
    pub refusals: BTreeMap<String, u64>,
    pub policies_taken: u64,
    pub policies_refused: u64,
    pub turns: DurationHistogram,
    in_flight: BTreeMap<RequestId, &'static str>,
}

impl Default for Counters {
    fn default() -> Counters {
        Counters {
            hosts: BTreeMap::new(),
            packets: 0,
            guests_moved: 0,
            bytes_moved: 0,
            moved: DurationHistogram::over(LONG_BOUNDS),
            put_away: BTreeMap::new(),
            brought_back: 0,
            requests: BTreeMap::new(),
            outcomes: BTreeMap::new(),
            refusals: BTreeMap::new(),
            policies_taken: 0,
            policies_refused: 0,
            turns: DurationHistogram::over(TURN_BOUNDS),
            in_flight: BTreeMap::new(),
        }
    }
}

impl Counters {
    /// Adds the duration of a turn.
    pub fn record_turn(&mut self, length: Duration) {
        self.turns.add(length);
    }

    /// Counts one more entry.
    pub fn record(&mut self, entry: &Entry) {
        match entry {
            Entry::Begun { purpose: Move::Wake(host), .. } => {
                self.update_host(host, |counters| counters.wakes += 1);
            }
            Entry::WakeFailed { host, .. } => {
                self.update_host(host, |counters| counters.failed_wakes += 1);
            }
            Entry::HostReady { host, boot_seconds: Some(seconds) } => {
                let took = Duration::from_secs(*seconds);
                self.update_host(host, |counters| counters.woke.add(took));
            }
            Entry::HostLeft { host, leaving, seconds, .. } => {
                let took = seconds.map(Duration::from_secs);
                self.update_host(host, |counters| {
                    *counters.left.entry(leave_cause_word(*leaving)).or_default() += 1;
                    if let Some(took) = took {
                        counters.stopped.add(took);
                    }
                });
            }
            Entry::GuestMoved { bytes, seconds, .. } => {
                self.guests_moved += 1;
                self.bytes_moved = self.bytes_moved.saturating_add(bytes.unwrap_or(0));
                if let Some(seconds) = seconds {
                    self.moved.add(Duration::from_secs(*seconds));
                }
            }
            Entry::GuestStopped { how, .. } => {
                *self.put_away.entry(stop_cause_word(*how)).or_default() += 1;
            }
            Entry::GuestRunning { .. } => self.brought_back += 1,
            Entry::Refused { clause, .. } => count(&mut self.refusals, clause.to_string()),
            Entry::PolicyApplied { .. } => self.policies_taken += 1,
            Entry::PolicyRefused { .. } => self.policies_refused += 1,
            Entry::Progress { event, .. } => self.progress(event),
            // Entries that are part of the ledger or the status, or that no metric needs.
            _ => {}
        }
    }

    fn progress(&mut self, event: &OperationEvent) {
        match event {
            OperationEvent::Intended { request_id, request, .. } => {
                let word = request_word(request);
                *self.requests.entry(word).or_default() += 1;
                self.in_flight.insert(*request_id, word);
                while self.in_flight.len() > TRACKED_REQUESTS {
                    self.in_flight.pop_first();
                }
            }
            OperationEvent::Answered { answer: RequestResult::Sent { packets, .. }, .. } => {
                self.packets += u64::from(*packets);
            }
            OperationEvent::Answered { .. } | OperationEvent::Ended { .. } => {}
            OperationEvent::Settled { request_id, outcome } => {
                // A request that is not tracked, usually because it was sent before the service
                // started, gets the label `earlier`.
                let request = self.in_flight.remove(request_id).unwrap_or("earlier");
                *self.outcomes.entry((request, outcome_word(outcome))).or_default() += 1;
            }
        }
    }

    fn update_host(&mut self, host: &HostName, change: impl FnOnce(&mut PowerCounters)) {
        if self.hosts.len() < LABELS_AT_MOST || self.hosts.contains_key(host) {
            change(self.hosts.entry(host.clone()).or_default());
        }
    }
}

fn count(counts: &mut BTreeMap<String, u64>, key: String) {
    if counts.len() < LABELS_AT_MOST || counts.contains_key(&key) {
        *counts.entry(key).or_default() += 1;
    }
}

fn leave_cause_word(leaving: LeaveCause) -> &'static str {
    match leaving {
        LeaveCause::BySpot => "ours",
        LeaveCause::ByOthers => "others",
        LeaveCause::OnBattery => "on_battery",
        LeaveCause::BeforeFirstLook => "before_first_look",
        LeaveCause::Vanished => "vanished",
    }
}

fn stop_cause_word(how: StopCause) -> &'static str {
    match how {
        StopCause::Hibernated => "hibernated",
        StopCause::ShutDown => "shut_down",
        StopCause::ByPolicy => "by_policy",
        StopCause::Died => "died",
        StopCause::WithHost => "with_host",
    }
}

fn request_word(request: &Request) -> &'static str {
    match request {
        Request::Wake { .. } => "wake",
        Request::Migrate { .. } => "migrate",
        Request::Hibernate { .. } => "hibernate",
        Request::ShutDownGuest { .. } => "shut_down_guest",
        Request::StartGuest { .. } => "start_guest",
        Request::ResumeGuest { .. } => "resume_guest",
        Request::PowerOff { .. } => "power_off",
    }
}

fn outcome_word(outcome: &Outcome) -> &'static str {
    match outcome {
        Outcome::Effective => "effective",
        Outcome::Failed { .. } | Outcome::HostLeft { .. } => "failed",
        Outcome::NeverBegan => "never_began",
        Outcome::Overdue => "overdue",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_duration_is_counted_in_the_smallest_fitting_bucket() {
        let mut histogram = DurationHistogram::over(&[1.0, 5.0]);
        for seconds in [0, 1, 2, 5, 600] {
            histogram.add(Duration::from_secs(seconds));
        }

        assert_eq!(histogram.buckets, [(1.0, 2), (5.0, 2), (f64::INFINITY, 1)]);
        assert_eq!((histogram.count, histogram.sum), (5, Duration::from_secs(608)));
    }

    #[test]
    fn a_request_is_counted_when_sent_and_when_finished() {
        let mut counters = Counters::default();
        let at = jiff::Timestamp::UNIX_EPOCH;
        let request = Request::PowerOff { host: "host3".into() };
        let intended =
            OperationEvent::Intended { request_id: 7, request, at, by_configured_votes: false };
        let settled =
            |request_id| OperationEvent::Settled { request_id, outcome: Outcome::Overdue };

        for event in [intended, settled(7), settled(6)] {
            counters.record(&Entry::Progress { id: 1, event });
        }

        assert_eq!(counters.requests, [("power_off", 1)].into());
        let outcomes = [(("earlier", "overdue"), 1), (("power_off", "overdue"), 1)];
        assert_eq!(counters.outcomes, outcomes.into());
        assert!(counters.in_flight.is_empty());
    }

    #[test]
    fn labels_from_outside_are_limited() {
        let mut counters = Counters::default();
        for n in 0..1_000 {
            counters.record(&Entry::WakeFailed {
                host: format!("h{n}").as_str().into(),
                attempts: 1,
                no_sender: false,
            });
        }
        counters.record(&Entry::WakeFailed { host: "h0".into(), attempts: 2, no_sender: false });

        assert_eq!(counters.hosts.len(), LABELS_AT_MOST);
        assert_eq!(counters.hosts[&HostName::from("h0")].failed_wakes, 2);
    }
}
