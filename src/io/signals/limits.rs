//! Keeps the reads of public servers below their limits.
//!
//! A limit counts every request of this machine, so all signals of one server share it, and it also
//! holds for failed reads and for a short `every`.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use super::SignalRequest;

/// How many reads may begin ahead of their slot, so that a first failure is retried soon.
const BURST: u32 = 2;

pub(super) struct RateLimit {
    /// The beginning of its URLs.
    server: &'static str,
    /// The interval unless `every` sets another one.
    pub every: Duration,
    /// The least time between two reads in the long run.
    min_interval: Duration,
}

const fn limit(server: &'static str, every_minutes: u64, apart_seconds: u64) -> RateLimit {
    let every = Duration::from_secs(60 * every_minutes);
    RateLimit { server, every, min_interval: Duration::from_secs(apart_seconds) }
}

const GITHUB: &str = "https://api.github.com/";
const LIMITS: [RateLimit; 6] = [
    // 60 an hour without a token.
    limit(GITHUB, 5, 65),
    // 100 a day.
    limit("https://api.awattar.", 20, 900),
    // 12 an hour without a key.
    limit("https://api.forecast.solar/", 30, 450),
    // 100 in 5 minutes.
    limit("https://api.tibber.com/", 15, 60),
    // Free of charge, and their data change far more rarely.
    limit("https://api.octopus.energy/", 15, 60),
    limit("https://api.open-meteo.com/", 15, 60),
];

pub(super) fn limit_for(request: &SignalRequest) -> Option<&'static RateLimit> {
    LIMITS
        .iter()
        .find(|limit| request.url.reveal().starts_with(limit.server))
        .filter(|limit| limit.server != GITHUB || request.token.is_none())
}

/// For each server, the monotonic time until which its limit is used up.
#[derive(Clone, Default)]
pub(super) struct RateLimiter(Rc<RefCell<BTreeMap<&'static str, Duration>>>);

impl RateLimiter {
    /// Counts a read, and returns when it may begin.
    pub(super) fn reserve(&self, request: Option<&SignalRequest>, now: Duration) -> Duration {
        let Some(limit) = request.and_then(limit_for) else { return now };

        let mut used = self.0.borrow_mut();
        let used = used.entry(limit.server).or_default();
        let begins = now.max(used.saturating_sub(limit.min_interval * BURST));
        *used = begins.max(*used) + limit.min_interval;
        begins
    }
}

#[cfg(test)]
mod tests {
    use spot_backend::Secret;

    use super::*;

    #[test]
    fn signals_that_read_without_a_pause_stay_within_their_server_s_limit() {
        let hour = 3_600;
        let day = 86_400;
        for (url, permitted, seconds) in [
            ("https://api.awattar.de/v1/marketdata", 100, day),
            ("https://api.forecast.solar/estimate/watts/48/16/30/0/5", 12, hour),
            ("https://api.tibber.com/v1-beta/gql", 100, 300),
            ("https://api.github.com/repos/a/b", 60, hour),
        ] {
            let headers = Default::default();
            let request = SignalRequest {
                url: Secret::new(url),
                token: None,
                headers,
                post: None,
                pins: Vec::new(),
            };
            let limiter = RateLimiter::default();
            let start = Duration::from_secs(7);

            // Two signals, each of which asks again as soon as it has read.
            let mut next = [start; 2];
            let mut reads = Vec::new();
            for turn in 0..1_000 {
                next[turn % 2] = limiter.clone().reserve(Some(&request), next[turn % 2]);
                reads.push(next[turn % 2]);
            }

            assert_eq!(reads[..3], [start; 3], "the first reads wait for nothing");
            let shortest = reads.windows(permitted).map(|all| all[permitted - 1] - all[0]).min();
            assert!(shortest.unwrap().as_secs() > seconds, "{url}: {shortest:?}");
        }
    }
}
