//! How long a request took in real time, for the debug log. No decision rests on it.

use std::fmt;
use std::time::Instant;

/// It is shown as the time since its start: `12 ms`.
pub struct Stopwatch(Instant);

impl Stopwatch {
    #[expect(clippy::disallowed_methods, reason = "the log shows real time, whatever the clock")]
    pub fn start() -> Stopwatch {
        Stopwatch(Instant::now())
    }
}

impl fmt::Display for Stopwatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ms", self.0.elapsed().as_millis())
    }
}
