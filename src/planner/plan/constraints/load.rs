//! The load of a host, measured against the limits of `when_full:`.
//!
//! The figures come from the observation that every turn makes anyway.

use spot_model::HostName;
use spot_policy::WhenFull;

use crate::reasons::{Facts, timed};

/// How far below its limits a host is to stay, in percent of the whole host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Margin {
    memory: u32,
    cpu: u32,
}

impl Margin {
    pub const NONE: Margin = Margin { memory: 0, cpu: 0 };
    /// Guests return to a host that was full. Memory in use is steadier than the processors' load.
    pub const RETURN: Margin = Margin { memory: 3, cpu: 10 };
    /// Guests leave a full host.
    pub const RELIEF: Margin = Margin { memory: 10, cpu: 10 };
}

/// How far the use of a host exceeds its limits: bytes of memory, and thousandths of a core.
/// Negative if there is room; `None` if there is no limit, or the figure is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Excess {
    pub bytes: Option<i64>,
    pub millicores: Option<i64>,
}

impl Excess {
    pub fn of(facts: &Facts<'_>, host: &HostName, when: &WhenFull, margin: Margin) -> Excess {
        Excess::over(facts, host, (when.memory_percent, when.cpu_percent), margin)
    }

    /// Against the lowest of all limits that name `host`.
    pub fn of_all(facts: &Facts<'_>, host: &HostName, margin: Margin) -> Excess {
        let memory = facts.policy.limits(host).filter_map(|when| when.memory_percent).min();
        let cpu = facts.policy.limits(host).filter_map(|when| when.cpu_percent).min();
        Excess::over(facts, host, (memory, cpu), margin)
    }

    fn over(
        facts: &Facts<'_>,
        host: &HostName,
        (memory, cpu): (Option<u32>, Option<u32>),
        margin: Margin,
    ) -> Excess {
        let observed = facts.seen.hosts.get(host);
        // Preemptible guests are asked to finish before another host is woken.
        let batch = facts.preemptible_use(host, |_| true);
        let over = |used: u64, total: u64, percent: u32| {
            used.cast_signed() - (total / 100 * u64::from(percent)).cast_signed()
        };
        Excess {
            bytes: memory.zip(observed.and_then(|observed| observed.memory)).map(
                |(percent, it)| {
                    let used =
                        it.used_bytes.saturating_sub(batch.0) + timed::waiting_bytes(facts, host);
                    over(used, it.total_bytes, percent.saturating_sub(margin.memory))
                },
            ),
            millicores: cpu.zip(observed.and_then(|observed| observed.cpu)).map(|(percent, it)| {
                let used = it.used_millicores.saturating_sub(batch.1);
                over(used, u64::from(it.cores) * 1000, percent.saturating_sub(margin.cpu))
            }),
        }
    }

    pub fn full(&self) -> bool {
        self.bytes.is_some_and(|bytes| bytes >= 0) || self.millicores.is_some_and(|used| used >= 0)
    }
}

/// Whether all hosts in `when` that are on are full.
pub fn full(facts: &Facts<'_>, when: &WhenFull) -> bool {
    let mut on = when.hosts.iter().filter(|host| facts.seen.is_member(host)).peekable();
    on.peek().is_some() && on.all(|host| Excess::of(facts, host, when, Margin::NONE).full())
}
