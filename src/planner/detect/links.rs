//! What a migration says about the speed of its hosts' links.
//!
//! A faster result replaces the known speed at once; a slower one lowers it gradually, because
//! other traffic may have slowed a single migration. A slow result is blamed only on the host whose
//! link is already known to be the slower of the two.

use spot_model::HostName;

use crate::ledger::learned::OVERHEAD_SECONDS;
use crate::ledger::{Effect, Ledger};

/// The weight of a slower result, in tenths.
const SLOWER_WEIGHT: u64 = 3;
/// Smaller transfers say nothing about a link.
const LEAST_SAMPLE_BYTES: u64 = 256 << 20;

/// The speeds after a migration of `bytes` that took `seconds`, concurrently with `beside` others.
pub(super) fn link_speeds(
    ledger: &Ledger,
    hosts: [&HostName; 2],
    bytes: u64,
    seconds: u64,
    beside: u32,
) -> Vec<Effect> {
    if bytes < LEAST_SAMPLE_BYTES {
        return Vec::new();
    }

    let transfer_seconds = seconds.saturating_sub(OVERHEAD_SECONDS).max(1);
    let sample = bytes.saturating_mul(u64::from(beside) + 1) / transfer_seconds;

    let slowest = hosts.iter().filter_map(|host| ledger.host(host).link_pace).min();
    let learned = |host: &HostName| {
        let faster_pace = ledger.host(host).link_pace.filter(|pace| *pace > sample);
        match faster_pace {
            None => sample,
            Some(pace) if Some(pace) == slowest => {
                (pace * (10 - SLOWER_WEIGHT) + sample * SLOWER_WEIGHT) / 10
            }
            // The other host is the slower one, so this says nothing about this host.
            Some(pace) => pace,
        }
    };

    hosts.into_iter().map(|host| Effect::LinkSpeed(host.clone(), learned(host))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;

    fn learn(ledger: &mut Ledger, from: &str, to: &str, mib_per_second: u64) {
        let bytes = 100 * mib_per_second * MIB;
        migrated(ledger, (from, to), bytes, 0);
    }

    fn migrated(ledger: &mut Ledger, (from, to): (&str, &str), bytes: u64, beside: u32) {
        let entry = crate::ledger::Entry::GuestMoved {
            guest: spot_model::Vmid(100),
            from: from.into(),
            to: to.into(),
            bytes: Some(bytes),
            seconds: Some(100 + OVERHEAD_SECONDS),
            beside,
        };
        crate::detect::apply(ledger, jiff::Timestamp::UNIX_EPOCH, &entry).unwrap();
    }

    fn pace(ledger: &Ledger, from: &str, to: &str) -> Option<u64> {
        [from, to]
            .into_iter()
            .filter_map(|host| ledger.host(&host.into()).link_pace)
            .min()
            .map(|pace| pace / MIB)
    }

    #[test]
    fn the_slower_host_determines_the_speed() {
        let mut ledger = Ledger::default();
        assert_eq!(pace(&ledger, "a", "b"), None);

        learn(&mut ledger, "a", "b", 100);
        assert_eq!(pace(&ledger, "a", "c"), Some(100), "what is not known is not slower");

        learn(&mut ledger, "a", "c", 1000);
        assert_eq!((pace(&ledger, "a", "c"), pace(&ledger, "a", "b")), (Some(1000), Some(100)));

        learn(&mut ledger, "a", "b", 100);
        assert_eq!(pace(&ledger, "a", "c"), Some(1000), "b held it up, not a");
    }

    #[test]
    fn a_slow_migration_lowers_the_speed_gradually_and_a_fast_one_raises_it_at_once() {
        let mut ledger = Ledger::default();
        learn(&mut ledger, "a", "b", 100);
        learn(&mut ledger, "a", "b", 50);
        assert_eq!(pace(&ledger, "a", "b"), Some(85));

        for _ in 0..20 {
            learn(&mut ledger, "a", "b", 50);
        }
        assert_eq!(pace(&ledger, "a", "b"), Some(50));

        learn(&mut ledger, "a", "b", 110);
        assert_eq!(pace(&ledger, "a", "b"), Some(110));
    }

    #[test]
    fn a_migration_that_shared_the_link_does_not_lower_the_speed() {
        let mut ledger = Ledger::default();
        migrated(&mut ledger, ("a", "b"), 5000 * MIB, 1);
        assert_eq!(pace(&ledger, "a", "b"), Some(100));
    }
}
