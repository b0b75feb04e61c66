//! Failures: what failed, how often in a row, and how long the next try waits.
//!
//! One type and one table for everything that is retried, so that all pauses follow the same rule.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::HostName;

const MINUTE: Duration = Duration::from_secs(60);
const HOUR: Duration = Duration::from_secs(3600);
const DAY: Duration = Duration::from_secs(24 * 3600);

/// What was tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AttemptKind {
    /// To wake a host.
    Wake,
    /// To power it off.
    PowerOff,
    /// To switch it off because nothing needs it: it was refused, or waited in vain.
    Drain,
    /// Like `Drain`, but guests were already stopped for it, so each try is an outage for them.
    DrainWithStops,
    /// To drain it for a power-off: its guests had to be brought back.
    AbandonedDrain,
    /// To migrate a VM live to this host: the last VM did not survive that.
    Arrival,
    /// Any request for this guest.
    Guest,
    /// To stop this guest: it ignored the shutdown request.
    Stop,
    /// To hibernate this guest; meanwhile the alternative of its rule applies.
    Hibernate,
    /// To migrate this container by a restart, which is an outage each time.
    Restart,
}

/// How long the next try waits after a failure.
struct Backoff {
    /// The pause after the first failure.
    first: Duration,
    /// Each further failure lengthens the pause by this factor.
    factor: u32,
    longest: Duration,
}

impl AttemptKind {
    fn backoff(self) -> Backoff {
        match self {
            AttemptKind::Wake => Backoff { first: 5 * MINUTE, factor: 2, longest: 30 * MINUTE },
            AttemptKind::PowerOff => {
                Backoff { first: 10 * MINUTE, factor: 1, longest: 10 * MINUTE }
            }
            AttemptKind::Drain => Backoff { first: 5 * MINUTE, factor: 2, longest: 30 * MINUTE },
            AttemptKind::DrainWithStops => Backoff { first: HOUR, factor: 2, longest: 4 * HOUR },
            AttemptKind::AbandonedDrain => Backoff { first: DAY, factor: 1, longest: DAY },
            AttemptKind::Arrival => Backoff { first: HOUR, factor: 24, longest: 28 * DAY },
            AttemptKind::Guest => Backoff { first: MINUTE, factor: 4, longest: HOUR },
            AttemptKind::Stop => Backoff { first: DAY, factor: 1, longest: DAY },
            AttemptKind::Hibernate => Backoff { first: 30 * MINUTE, factor: 2, longest: HOUR },
            AttemptKind::Restart => Backoff { first: DAY, factor: 1, longest: DAY },
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    /// The number of failures in a row.
    pub times: u32,
    pub at: Timestamp,
    pub because: Option<String>,
    /// The host to which a guest was to move, if the failure depends on that host.
    pub to: Option<HostName>,
}

impl Failure {
    /// A failure `at` this time, which continues the count of the failure `before` it.
    pub fn again(before: Option<&Failure>, at: Timestamp, because: Option<String>) -> Failure {
        let times = before.map_or(0, |before| before.times).saturating_add(1);
        Failure { times, at, because, to: None }
    }

    pub fn pause(&self, tried: AttemptKind) -> Duration {
        let Backoff { first, factor, longest } = tried.backoff();
        let repeats = self.times.saturating_sub(1);
        first.saturating_mul(factor.saturating_pow(repeats)).min(longest)
    }

    /// When the next try may begin.
    pub fn until(&self, tried: AttemptKind) -> Timestamp {
        self.at.checked_add(self.pause(tried)).unwrap_or(Timestamp::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_intervals_grow_to_a_maximum() {
        let after = |tried, times| {
            let failure = Failure { times, at: Timestamp::UNIX_EPOCH, because: None, to: None };
            failure.pause(tried).as_secs() / 60
        };

        assert_eq!(
            [1, 2, 3, 4, 99].map(|times| after(AttemptKind::Wake, times)),
            [5, 10, 20, 30, 30]
        );
        assert_eq!([1, 2, 9].map(|times| after(AttemptKind::Guest, times)), [1, 4, 60]);
        assert_eq!([1, 9].map(|times| after(AttemptKind::PowerOff, times)), [10, 10]);
    }
}
