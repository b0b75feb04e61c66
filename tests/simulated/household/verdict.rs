//! Which findings fail the test.
//!
//! On the fixed seeds, every finding does. Other seeds are run to measure how many homes are
//! right, and fail only by a broken promise.

use libtest_mimic::Failed;

use crate::diary::Subject;
use crate::exceptions::Count;
use crate::judge::Finding;

/// Without options, the test plays the seeds from 1 to this one.
pub const FIXED_SEEDS: u64 = 7;

/// One line for each finding of this seed that fails the test.
pub fn failures(seed: u64, findings: &[Finding]) -> Vec<String> {
    findings
        .iter()
        .filter(|finding| fails(seed, finding))
        .map(|finding| format!("seed {seed}: {}", finding.what))
        .collect()
}

fn fails(seed: u64, finding: &Finding) -> bool {
    (1..=FIXED_SEEDS).contains(&seed) || finding.count == Count::PromisesBroken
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
