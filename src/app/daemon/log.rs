//! The log of the service on standard error, whether or not anyone reads it.
//!
//! Ctrl-S in a terminal, a hanging SSH session and a full pipe block whoever writes there. So lines
//! are queued, and written by a thread that lives only as long as there are any. While
//! [`QUEUE_LIMIT`] lines wait, further ones are dropped; the log says how many once it is read
//! again, and the metrics at once.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsFd;
use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::time::Duration;

use tracing::level_filters::LevelFilter;

use crate::logging::{self, LogLevel};

/// More lines than an hour of a busy day has.
const QUEUE_LIMIT: usize = 1_000;
/// The end of the service waits this long for its last lines to be written.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Clone)]
pub(super) struct ServiceLog(Arc<LogState>);

struct LogState {
    queue: Mutex<LogQueue>,
    written: Condvar,
    out: Mutex<Box<dyn Write + Send>>,
}

#[derive(Default)]
struct LogQueue {
    lines: VecDeque<Vec<u8>>,
    /// Whether a thread is writing them.
    writing: bool,
    dropped: u64,
    /// How many of the dropped lines the log has mentioned already.
    reported: u64,
}

impl ServiceLog {
    pub(super) fn begin(level: Option<LogLevel>) -> ServiceLog {
        // The standard library's own handle has a lock, which a blocked thread would hold.
        let out = io::stderr().as_fd().try_clone_to_owned().map(File::from);
        let log = ServiceLog::to(match out {
            Ok(file) => Box::new(file),
            Err(_closed) => Box::new(io::sink()),
        });

        let writer = log.clone();
        logging::begin(level, LevelFilter::INFO, move || writer.clone());
        log
    }

    fn to(out: Box<dyn Write + Send>) -> ServiceLog {
        ServiceLog(Arc::new(LogState {
            queue: Mutex::default(),
            written: Condvar::new(),
            out: Mutex::new(out),
        }))
    }

    /// How many lines were dropped so far.
    pub(super) fn dropped(&self) -> u64 {
        self.queue().dropped
    }

    /// Waits for the last lines, unless nobody reads them.
    pub(super) fn end(&self) {
        let _late =
            self.0.written.wait_timeout_while(self.queue(), FLUSH_TIMEOUT, |queue| queue.writing);
    }

    fn queue(&self) -> MutexGuard<'_, LogQueue> {
        self.0.queue.lock().expect("no code panics while it holds the queue")
    }

    /// Writes until the queue is empty.
    fn write_out(&self) {
        let mut out = self.0.out.lock().expect("no code panics while it writes");
        loop {
            let mut queue = self.queue();
            if let Some(line) = queue.lines.pop_front() {
                drop(queue);
                // After an error, such as a closed pipe, nobody can read the log any more.
                let _ = out.write_all(&line);
                continue;
            }

            let dropped = queue.dropped - queue.reported;
            if dropped == 0 {
                queue.writing = false;
                self.0.written.notify_all();
                return;
            }

            queue.reported = queue.dropped;
            drop(queue);
            tracing::warn!("{dropped} lines are missing here, because nobody read the log");
        }
    }
}

/// Each call is one whole line.
impl Write for ServiceLog {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let mut queue = self.queue();
        if queue.lines.len() < QUEUE_LIMIT {
            queue.lines.push_back(line.to_owned());
        } else {
            queue.dropped += 1;
        }

        if !queue.writing {
            let log = self.clone();
            let thread = std::thread::Builder::new().name("log".into());
            // If the thread cannot be started, the lines stay queued and the next write tries
            // again.
            queue.writing = thread.spawn(move || log.write_out()).is_ok();
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unread_log_drops_and_counts_lines_and_delays_nobody() {
        /// More than a pipe holds, so this line blocks its thread.
        const LONG: usize = 1 << 20;
        let (mut reader, writer) = io::pipe().unwrap();
        let mut log = ServiceLog::to(Box::new(writer));
        log.write_all(&vec![b'x'; LONG]).unwrap();
        while !log.queue().lines.is_empty() {
            std::thread::yield_now();
        }

        for _ in 0..QUEUE_LIMIT + 7 {
            log.write_all(b"line\n").unwrap();
        }
        assert_eq!(log.dropped(), 7);

        let read = std::thread::spawn(move || {
            let mut all = vec![0; LONG + 5 * QUEUE_LIMIT];
            io::Read::read_exact(&mut reader, &mut all).map(|()| all)
        });
        let all = read.join().unwrap().unwrap();
        assert!(all[LONG..].chunks(5).all(|line| line == b"line\n"));

        log.end();
        assert!(!log.queue().writing);
    }
}
