//! Gives drawn sequences of commands to the real service, and checks the laws of commands
//! (docs/contributing/testing.md).
//!
//! `tests/run laws` passes its options on as `SPOT_LAWS_FROM` and `_SEEDS`. The first sequence that
//! breaks each law leaves a short story in `target/tmp/laws`.

mod judge;
mod play;
#[path = "../household/seeds.rs"]
mod seeds;
mod sequence;
mod served;
mod shrink;
mod standing;

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, thread};

use judge::{LAWS, Law, Verdict, judge};
use libtest_mimic::{Arguments, Failed, Trial};
use sequence::Sequence;
use serde_json::json;
use shrink::Case;
use spot_testkit::sample;

fn main() {
    let arguments = Arguments::from_args();
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let threads = arguments.test_threads.unwrap_or(cores);
    let trials = vec![
        Trial::test("commands keep their laws", move || laws_hold(threads)),
        Trial::test("a refusal is not blamed for a lease that expires", expiry_is_no_breach),
    ];
    libtest_mimic::run(&arguments, trials).exit();
}

fn laws_hold(threads: usize) -> Result<(), Failed> {
    let from = sample::size("SPOT_LAWS_FROM", 1, 1);
    let seeds = from..from + sample::size("SPOT_LAWS_SEEDS", 4, 150);
    let played = seeds::play_each(seeds, threads, |seed| Some((seed, play_seed(seed))), || None);
    let sequences = played.len();
    let verdicts: BTreeMap<u64, Verdict> = played.into_iter().flatten().collect();

    let compared = count(verdicts.values().flat_map(|verdict| verdict.compared.iter().copied()));
    let breaches = verdicts.values().flat_map(|verdict| &verdict.breaches);
    let broken = count(breaches.map(|breach| breach.law));
    let figures =
        json!({ "from": from, "sequences": sequences, "compared": compared, "broken": broken });
    println!("\n{figures}");
    for law in LAWS {
        write_first_breach(law, &verdicts);
    }

    let is_hardly_checked = |law: &Law| compared[law] < law.fewest_comparisons(sequences);
    if verdicts.len() < sequences {
        Err("a sequence panicked".into())
    } else if broken.values().any(|times| *times > 0) {
        Err("a law was broken".into())
    } else if let Some(law) = LAWS.into_iter().find(is_hardly_checked) {
        let found = compared[&law];
        let fewest = law.fewest_comparisons(sequences);
        Err(format!("law {} had only {found} comparisons, and needs {fewest}", law as u8).into())
    } else {
        Ok(())
    }
}

/// In these sequences a lease expires in the same second in which a command is refused.
fn expiry_is_no_breach() -> Result<(), Failed> {
    for seed in [8_910_063, 8_910_151] {
        let verdict = judge(&Sequence::draw(seed), &[Law::NothingEndsInSilence]);
        if let Some(breach) = verdict.breaches.first() {
            return Err(format!("seed {seed}: {}", breach.what).into());
        }
    }
    Ok(())
}

fn play_seed(seed: u64) -> Verdict {
    let verdict = judge(&Sequence::draw(seed).with_shortcut(seed), &LAWS);
    for breach in &verdict.breaches {
        eprintln!("seed {seed}, law {}: {}", breach.law as u8, breach.what);
    }
    verdict
}

fn count(laws: impl Iterator<Item = Law>) -> BTreeMap<Law, usize> {
    let mut counts = BTreeMap::from(LAWS.map(|law| (law, 0)));
    for law in laws {
        *counts.entry(law).or_default() += 1;
    }
    counts
}

fn write_first_breach(law: Law, verdicts: &BTreeMap<u64, Verdict>) {
    let first = verdicts.iter().find_map(|(seed, verdict)| {
        Some((*seed, verdict.breaches.iter().find(|breach| breach.law == law)?.clone()))
    });
    let Some((seed, breach)) = first else { return };
    let case = Case { sequence: Sequence::draw(seed).with_shortcut(seed), breach }.shrink();

    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("laws");
    let path = folder.join(format!("{seed}-law-{}.yaml", law as u8));
    fs::create_dir_all(&folder)
        .and_then(|()| fs::write(&path, case.story()))
        .expect("the target folder can be written");
    eprintln!("See {} for a short story that breaks law {}.", path.display(), law as u8);
}
