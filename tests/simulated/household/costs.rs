//! Measures what a day costs, and checks that this is little and does not grow.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use serde_json::{Value, json};
use spot_backend::Call;
use spot_story::play::CompletedTurn;

use crate::periods::hours;

/// The requests that every turn sends.
const POLLED_PATHS: [&str; 3] = ["/cluster/status", "/cluster/resources", "/cluster/tasks"];
/// Further requests in a day while nothing is in progress: rights, backup jobs, and the
/// configuration of each guest before its host is woken or powered off.
const EXTRA_REQUESTS_A_DAY_AT_MOST: u64 = 20;

/// Days differ in what happens in them, and the memory includes the diary and the cache of SQLite.
/// So most figures may grow a little.
const FIGURES: [Figure; 6] = [
    Figure { name: "resident_kib", of: |day| day.resident_kib, may_grow: Growth::By(6 * 1024) },
    Figure { name: "descriptors", of: |day| day.descriptors, may_grow: Growth::By(0) },
    Figure { name: "ledger_bytes", of: |day| day.ledger_bytes, may_grow: Growth::By(16 * 1024) },
    Figure { name: "turns", of: |day| day.turns, may_grow: Growth::Percent(50) },
    Figure { name: "requests", of: |day| day.requests, may_grow: Growth::Percent(50) },
    Figure {
        name: "microseconds_a_turn",
        of: |day| day.microseconds_a_turn,
        may_grow: Growth::Percent(50),
    },
];
/// The limit of the history in the manual.
const JOURNAL_BYTES_AT_MOST: u64 = 60_000_000;

/// What was measured at the end of a day.
struct DayCosts {
    resident_kib: u64,
    descriptors: u64,
    ledger_bytes: u64,
    turns: u64,
    requests: u64,
    microseconds_a_turn: u64,
}

struct Figure {
    name: &'static str,
    of: fn(&DayCosts) -> u64,
    may_grow: Growth,
}

enum Growth {
    By(u64),
    Percent(u64),
}

impl Figure {
    fn median(&self, days: &[DayCosts]) -> u64 {
        let mut values: Vec<_> = days.iter().map(self.of).collect();
        values.sort_unstable();
        values[values.len() / 2]
    }

    /// The highest value that is accepted after an `early` one.
    fn limit(&self, early: u64) -> u64 {
        match self.may_grow {
            Growth::By(amount) => early + amount,
            Growth::Percent(percent) => early + early * percent / 100,
        }
    }
}

pub struct Meter {
    pub skips_turns: bool,
    folder: tempfile::TempDir,
    /// The paths that this turn has requested.
    paths: RefCell<Vec<String>>,
    totals: RefCell<Totals>,
}

#[derive(Default)]
struct Totals {
    days: Vec<DayCosts>,
    turns_today: u64,
    requests_today: u64,
    nanoseconds_before_today: u64,
    quiet_turns: u64,
    quiet_requests: u64,
    /// The requests of idle turns other than `POLLED_PATHS`, by path.
    extra_requests: BTreeMap<String, u64>,
}

/// The number at `position` in a file of /proc. A default would let every check of it pass.
fn number_in(file: &str, position: usize) -> u64 {
    let text = fs::read_to_string(file).unwrap_or_else(|why| panic!("cannot read {file}: {why}"));
    text.split_whitespace()
        .nth(position)
        .and_then(|word| word.parse().ok())
        .unwrap_or_else(|| panic!("{file} has no number at position {position}: {text}"))
}

impl Meter {
    pub fn new(skips_turns: bool) -> Meter {
        // The journal is a file, so that it does not count as resident memory. In /dev/shm, its
        // commits do not wait for a disk.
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

        // An idle turn changes nothing. It is also quiet unless it came early, for example to
        // collect a response.
        if turn.is_quiet {
            totals.quiet_turns += 1;
            totals.quiet_requests += paths.len() as u64;
        }
        if turn.is_idle {
            for path in paths.into_iter().filter(|path| !POLLED_PATHS.contains(&path.as_str())) {
                *totals.extra_requests.entry(path).or_default() += 1;
            }
        }

        if turn.at >= hours(24 * (totals.days.len() as u64 + 1)) {
            let nanoseconds = number_in("/proc/thread-self/schedstat", 0);
            let before = std::mem::replace(&mut totals.nanoseconds_before_today, nanoseconds);
            let turns = std::mem::take(&mut totals.turns_today);
            totals.days.push(DayCosts {
                resident_kib: number_in("/proc/self/statm", 1) * 4,
                descriptors: fs::read_dir("/proc/self/fd").expect("/proc is mounted").count()
                    as u64,
                ledger_bytes: serde_json::to_string(turn.store.ledger()).expect("JSON").len()
                    as u64,
                turns,
                requests: std::mem::take(&mut totals.requests_today),
                microseconds_a_turn: (nanoseconds - before) / 1000 / turns,
            });
        }
    }

    /// A quiet turn has three requests. One in a hundred may have a fourth.
    pub fn check_quiet_turns(&self) -> Result<(), String> {
        let Totals { days, quiet_turns, quiet_requests, extra_requests, .. } =
            &*self.totals.borrow();
        let extra: u64 = extra_requests.values().sum();
        let are_few = *quiet_turns > 0
            && quiet_requests * 100 <= quiet_turns * 301
            && extra <= EXTRA_REQUESTS_A_DAY_AT_MOST * days.len() as u64;

        if are_few {
            Ok(())
        } else {
            Err(format!(
                "{quiet_turns} quiet turns sent {quiet_requests} requests: {extra_requests:?}"
            ))
        }
    }

    /// The median day of the second quarter and of the last, and what has grown too much.
    pub fn growth(&self) -> (Value, Vec<&'static str>) {
        let days = &self.totals.borrow().days;
        let quarter = days.len() / 4;

        let mut figures = json!({});
        let mut grown = Vec::new();
        for figure in &FIGURES {
            let early = figure.median(&days[quarter..2 * quarter]);
            let late = figure.median(&days[days.len() - quarter..]);

            figures[figure.name] = json!([early, late]);
            if late > figure.limit(early) {
                grown.push(figure.name);
            }
        }

        let bytes = fs::metadata(self.journal()).expect("the journal exists").len();
        figures["journal_bytes"] = json!(bytes);
        if bytes > JOURNAL_BYTES_AT_MOST {
            grown.push("journal_bytes");
        }

        (figures, grown)
    }
}
