//! Plays many seeds side by side.

use std::ops::Range;
use std::sync::Mutex;
use std::{iter, panic, thread};

/// A seed that panics has the result `failed`, and does not take those of the others with it.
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
    let work = || Vec::from_iter(iter::from_fn(next_seed).map(play_or_fail));
    thread::scope(|scope| {
        let workers = Vec::from_iter((0..threads).map(|_| scope.spawn(work)));
        workers.into_iter().flat_map(|worker| worker.join().expect("panics are caught")).collect()
    })
}
