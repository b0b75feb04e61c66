//! What became of the announced times, so that a check which excuses everything does not go
//! unnoticed.

use std::fmt;
use std::sync::Mutex;

/// The sum of all plays of this test program.
static TOTAL: Mutex<ClaimCounts> = Mutex::new(ClaimCounts { kept: 0, excused: 0, without_time: 0 });

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClaimCounts {
    pub kept: usize,
    /// Something new occurred before the time.
    pub excused: usize,
    /// Power-offs of which `spot` said that they may come later.
    pub without_time: usize,
}

impl ClaimCounts {
    pub fn add_to_total(self) {
        let mut total = TOTAL.lock().expect("counting does not panic");
        total.kept += self.kept;
        total.excused += self.excused;
        total.without_time += self.without_time;
    }

    /// Prints the line that `tests/run` adds up, if any time was announced.
    pub fn print_total() {
        let total = *TOTAL.lock().expect("counting does not panic");
        if total != ClaimCounts::default() {
            println!("{total}");
        }
    }
}

impl fmt::Display for ClaimCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ClaimCounts { kept, excused, without_time } = self;
        write!(f, "Announced times: {kept} kept, {excused} overtaken, {without_time} left open")
    }
}
