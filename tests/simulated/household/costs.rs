//! Measures what a day costs, and checks that this is little and does not grow.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use serde_json::{Value, json};
use spot_backend::Call;
use spot_story::play::CompletedTurn;

use crate::periods::hours;

/// The requests of a quiet turn.
const LOOK: [&str; 3] = ["/cluster/status", "/cluster/resources", "/cluster/tasks"];
/// Further requests in a day while nothing is in progress: rights, backup jobs, and the
/// configuration of each guest before its host is woken or powered off.
const BESIDE_A_DAY_AT_MOST: u64 = 20;

/// Each figure of a day, with the percentage and the amount by which it may grow. Days differ in
/// what happens in them, and the memory includes the diary and the cache of SQLite.
const FIGURES: [(&str, u64, u64); 6] = [
    ("resident_kib", 0, 6 * 1024),
    ("descriptors", 0, 0),
    ("ledger_bytes", 0, 16 * 1024),
    ("turns", 50, 0),
    ("requests", 50, 0),
    ("microseconds_a_turn", 50, 0),
];
/// The limit of the history in the manual.
const JOURNAL_BYTES_AT_MOST: u64 = 60_000_000;

pub struct Meter {
    pub skips_turns: bool,
    folder: tempfile::TempDir,
    /// The paths that this turn has requested.
    paths: RefCell<Vec<String>>,
    totals: RefCell<Totals>,
}

#[derive(Default)]
struct Totals {
    days: Vec<[u64; FIGURES.len()]>,
    turns_today: u64,
    requests_today: u64,
    nanoseconds_before_today: u64,
    quiet_turns: u64,
    quiet_requests: u64,
    beside_the_look: BTreeMap<String, u64>,
}

fn number_in(file: &str, position: usize) -> u64 {
    let text = fs::read_to_string(file).unwrap_or_default();
    text.split(' ').nth(position).and_then(|word| word.parse().ok()).unwrap_or(0)
}

impl Meter {
    pub fn new(skips_turns: bool) -> Meter {
        // A file is no memory of the process, and in this folder no commit waits for a disk.
        let folder = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir());
        Meter {
            skips_turns,
            folder: folder.expect("a folder for the journal"),
            paths: RefCell::default(),
            totals: RefCell::default(),
        }
    }

    pub fn journal(&self) -> PathBuf {
        self.folder.path().join("journal.sqlite")
    }

    pub fn count_call(&self, call: &Call) {
        self.paths.borrow_mut().push(call.path.clone());
    }

    pub fn count_turn(&self, turn: &CompletedTurn<'_>) {
        let totals = &mut *self.totals.borrow_mut();
        let paths = self.paths.take();
        totals.turns_today += 1;
        totals.requests_today += paths.len() as u64;
        if turn.is_quiet {
            totals.quiet_turns += 1;
            totals.quiet_requests += paths.len() as u64;
        }
        if turn.is_idle {
            for path in paths.into_iter().filter(|path| !LOOK.contains(&path.as_str())) {
                *totals.beside_the_look.entry(path).or_default() += 1;
            }
        }

        if turn.at >= hours(24 * (totals.days.len() as u64 + 1)) {
            let nanoseconds = number_in("/proc/thread-self/schedstat", 0);
            let before = std::mem::replace(&mut totals.nanoseconds_before_today, nanoseconds);
            let turns = std::mem::take(&mut totals.turns_today);
            totals.days.push([
                number_in("/proc/self/statm", 1) * 4,
                fs::read_dir("/proc/self/fd").map_or(0, Iterator::count) as u64,
                serde_json::to_string(turn.store.ledger()).expect("JSON").len() as u64,
                turns,
                std::mem::take(&mut totals.requests_today),
                (nanoseconds - before) / 1000 / turns,
            ]);
        }
    }

    /// A quiet turn has three requests. One in a hundred may have a fourth.
    pub fn check_quiet_turns(&self) -> Result<(), String> {
        let Totals { days, quiet_turns, quiet_requests, beside_the_look, .. } =
            &*self.totals.borrow();
        let beside: u64 = beside_the_look.values().sum();
        let are_few = *quiet_turns > 0
            && quiet_requests * 100 <= quiet_turns * 301
            && beside <= BESIDE_A_DAY_AT_MOST * days.len() as u64;

        if are_few {
            Ok(())
        } else {
            Err(format!(
                "{quiet_turns} quiet turns sent {quiet_requests} requests: {beside_the_look:?}"
            ))
        }
    }

    /// The median day of the second quarter and of the last, and what has grown too much.
    pub fn growth(&self) -> (Value, Vec<&'static str>) {
        let days = &self.totals.borrow().days;
        let quarter = days.len() / 4;

        let mut figures = json!({});
        let mut grown = Vec::new();
        for (index, (name, percent, amount)) in FIGURES.into_iter().enumerate() {
            let [early, late] = [quarter, days.len() - quarter].map(|first| {
                let mut values: Vec<_> =
                    days[first..][..quarter].iter().map(|day| day[index]).collect();
                *values.select_nth_unstable(quarter / 2).1
            });
            figures[name] = json!([early, late]);
            if late > early + early * percent / 100 + amount {
                grown.push(name);
            }
        }

        let bytes = fs::metadata(self.journal()).map_or(0, |file| file.len());
        figures["journal_bytes"] = json!(bytes);
        if bytes > JOURNAL_BYTES_AT_MOST {
            grown.push("journal_bytes");
        }

        (figures, grown)
    }
}
