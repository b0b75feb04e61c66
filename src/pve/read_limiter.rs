//! Limits reads to two at a time per host.
//!
//! A host has only a few worker processes, and each is busy until its reply is complete; a report
//! and a slow storage must not occupy them all. Requests that change something bypass the limit, so
//! that a power-off never waits behind a report.
//!
//! A waiting task gives up its [`WorkGuard`], and a task that finishes its read hands a new one
//! to the next task together with its permit. So a simulated clock can advance while tasks wait for
//! a permit, but never between the end of one read and the start of the next.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};

use spot_backend::{Clock, WorkGuard};
use spot_model::HostName;
use tokio::sync::oneshot;

/// PVE runs three workers; one is left for the owner's browser.
const READS_AT_ONCE: usize = 2;

#[derive(Default)]
pub struct ReadLimiter {
    by_host: BTreeMap<HostName, HostQueue>,
}

#[derive(Default)]
struct HostQueue {
    permits_in_use: usize,
    waiting: VecDeque<oneshot::Sender<WorkGuard>>,
}

/// The permit for one read at a host. When it is dropped, the next waiting task gets it.
pub struct ReadPermit<'a, C: Clock> {
    limiter: &'a RefCell<ReadLimiter>,
    clock: &'a C,
    host: HostName,
}

/// Waits for a permit at `host`. Returns the caller's guard, or the one that came with the permit.
pub async fn enter<'a, C: Clock>(
    limiter: &'a RefCell<ReadLimiter>,
    clock: &'a C,
    host: &HostName,
    working: WorkGuard,
) -> (ReadPermit<'a, C>, WorkGuard) {
    let queued = {
        let mut limiter = limiter.borrow_mut();
        let queue = limiter.by_host.entry(host.clone()).or_default();
        if queue.permits_in_use < READS_AT_ONCE {
            queue.permits_in_use += 1;
            None
        } else {
            let (sender, receiver) = oneshot::channel();
            queue.waiting.push_back(sender);
            Some(receiver)
        }
    };

    let working = match queued {
        None => working,
        Some(receiver) => {
            drop(working);
            receiver.await.expect("a queue lives as long as those who wait in it")
        }
    };
    (ReadPermit { limiter, clock, host: host.clone() }, working)
}

impl<C: Clock> Drop for ReadPermit<'_, C> {
    fn drop(&mut self) {
        let mut limiter = self.limiter.borrow_mut();
        let Some(queue) = limiter.by_host.get_mut(&self.host) else {
            return;
        };

        // A task that has stopped waiting returns the guard, and the next one is tried.
        let mut working = self.clock.working();
        while let Some(sender) = queue.waiting.pop_front() {
            match sender.send(working) {
                Ok(()) => return,
                Err(back) => working = back,
            }
        }

        queue.permits_in_use -= 1;
    }
}
