//! Caches the state of one rule's windows for each period between two of their edges. Without the
//! cache every turn would calculate it for every host, and adjacent windows take thousands of
//! steps.

use std::sync::Mutex;

use jiff::{SignedDuration, Timestamp};

use super::calendar::{Opening, Window};
use super::stretches;

/// One turn needs the state now, in half an hour, and at the next run of each backup job.
const KEPT: usize = 8;
/// A result without a later edge is valid only this long, because the search horizon moves with the
/// time.
const WITHOUT_EDGE: SignedDuration = SignedDuration::from_hours(1);

/// A result that is valid from one instant until another.
#[derive(Clone, Copy, Debug)]
struct CachedPeriod {
    from: Timestamp,
    until: Timestamp,
    open: Option<Opening>,
    next: Option<Opening>,
}

/// The latest results for one rule's windows. They are ignored when rules are compared.
#[derive(Debug, Default)]
pub struct WindowCache(Mutex<Vec<CachedPeriod>>);

impl Clone for WindowCache {
    fn clone(&self) -> WindowCache {
        WindowCache::default()
    }
}

impl PartialEq for WindowCache {
    fn eq(&self, _other: &WindowCache) -> bool {
        true
    }
}

impl WindowCache {
    /// The window open at `now`, and the next one after it.
    pub fn at(&self, windows: &[Window], now: Timestamp) -> (Option<Opening>, Option<Opening>) {
        let mut kept = self.0.lock().expect("nothing panics while it holds this");
        let covers_now = |period: &&CachedPeriod| (period.from..period.until).contains(&now);
        if let Some(known) = kept.iter().find(covers_now) {
            return (known.open, known.next);
        }

        let open = stretches::open_at(windows, now);
        let next = stretches::next_after(windows, now);
        let closes = open.and_then(|open| open.closes);
        let edge = closes.into_iter().chain(next.map(|next| next.opens)).min();
        let until = edge.unwrap_or_else(|| now.checked_add(WITHOUT_EDGE).unwrap_or(Timestamp::MAX));

        kept.insert(0, CachedPeriod { from: now, until, open, next });
        kept.truncate(KEPT);
        (open, next)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[ignore = "slow; tests/run unit runs it"]
    fn cached_states_equal_computed_ones() {
        let window = |from: &str, until: &str| Window::parse(from, until, "Europe/Berlin").unwrap();
        let rules = [
            vec![window("0 8 * * Mon-Fri", "10h")],
            vec![window("0 22 * * *", "0 6 * * *"), window("30 5 * * *", "2h")],
            vec![window("* * * * *", "1m")],
            vec![window("0 0 1 1 *", "1h")],
            vec![],
        ];

        // Covers the spring clock change, with times going back and forth as in a real turn.
        let start: Timestamp = "2026-03-27T12:00:00Z".parse().unwrap();
        for windows in &rules {
            let edges = WindowCache::default();
            for step in 0..300 {
                for ahead in [0, 30, 600] {
                    let now = start + SignedDuration::from_mins(step * 17 + ahead);
                    let anew =
                        (stretches::open_at(windows, now), stretches::next_after(windows, now));
                    assert_eq!(edges.at(windows, now), anew, "{windows:?} at {now}");
                }
            }
        }
    }
}
