//! Which findings fail the test.
//!
//! On the fixed seeds, every finding does, unless it is listed here. Other seeds are played to
//! measure how many homes are right, and fail only by a broken promise.

use libtest_mimic::Failed;

use crate::diary::Subject;
use crate::exceptions::Count;
use crate::judge::Finding;

/// Without options, the test plays the seeds from 1 to this one.
pub const FIXED_SEEDS: u64 = 7;

/// The accepted findings on the fixed seeds: the seed, the beginning of the finding, and why it is
/// accepted. Never list a broken safety rule.
const ACCEPTED: &[(u64, &str, &str)] = &[
    (
        5,
        "false statement: host3 NotifiedOffAt Tue 21:58 (said at Tue 21:41)",
        "A known gap: after an upgrade of QEMU, spot finds only at the power-off that a VM cannot \
         migrate. The host stays on, and the status then says why.",
    ),
    (
        6,
        "false statement: host2 Off at Sun 18:00 (said at Sun 01:40",
        "A known gap: after its test wake, host3 keeps the vote until its scrub has ended. The \
         forecast expects host2 to keep it, but host2 sleeps for twenty minutes.",
    ),
];

/// One line for each finding of this seed that fails the test.
pub fn failures(seed: u64, findings: &[Finding]) -> Vec<String> {
    findings
        .iter()
        .filter(|finding| fails(seed, finding))
        .map(|finding| format!("seed {seed}: {}", finding.what))
        .collect()
}

fn fails(seed: u64, finding: &Finding) -> bool {
    let is_fixed = (1..=FIXED_SEEDS).contains(&seed);
    let is_accepted =
        ACCEPTED.iter().any(|&(listed, text, _)| listed == seed && finding.what.starts_with(text));

    !is_accepted && (is_fixed || finding.count == Count::PromisesBroken)
}

pub fn a_lost_backup_fails_a_fixed_seed() -> Result<(), Failed> {
    let finding = |count, what: &str| Finding {
        count,
        subject: Subject::Home,
        period: Default::default(),
        what: what.into(),
    };
    let findings =
        [finding(Count::BackupsLost, "no backup"), finding(Count::PromisesBroken, "no quorum")];

    assert_eq!(failures(1, &findings), ["seed 1: no backup", "seed 1: no quorum"]);
    assert_eq!(failures(500, &findings), ["seed 500: no quorum"]);
    Ok(())
}
