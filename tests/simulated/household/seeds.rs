//! Plays many seeds side by side.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Mutex;
use std::{iter, panic, thread};

/// Returns the results in the order of the seeds. A seed that panics has the result `failed`, and
/// does not take those of the others with it.
pub fn play_each<T: Send>(
    seeds: Range<u64>,
    threads: usize,
    play: impl Fn(u64) -> T + Sync + panic::RefUnwindSafe,
    failed: fn() -> T,
) -> Vec<T> {
    let seeds = Mutex::new(seeds);
    let next_seed = || seeds.lock().expect("counting does not panic").next();
    let play_or_fail = |seed| {
        panic::catch_unwind(|| play(seed)).unwrap_or_else(|_| {
            eprintln!("seed {seed} panicked");
            failed()
        })
    };
    let work =
        || iter::from_fn(next_seed).map(|seed| (seed, play_or_fail(seed))).collect::<Vec<_>>();

    let results: BTreeMap<u64, T> = thread::scope(|scope| {
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        workers.into_iter().flat_map(|worker| worker.join().expect("panics are caught")).collect()
    });
    results.into_values().collect()
}
