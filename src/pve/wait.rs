//! Lets simulated time pass while the caller of the backend waits.

use std::cell::RefCell;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use spot_backend::{Clock, WorkGuard};

/// A wait of the backend's caller. It releases the caller's guard so that simulated time can pass,
/// and takes a new guard when the wait ends or is cancelled.
pub(crate) struct Wait<'a, C: Clock> {
    caller_guard: &'a RefCell<Option<WorkGuard>>,
    clock: &'a C,
    sleep: Pin<Box<dyn Future<Output = WorkGuard> + 'a>>,
}

impl<'a, C: Clock> Wait<'a, C> {
    pub(crate) fn until(
        at: Duration,
        caller_guard: &'a RefCell<Option<WorkGuard>>,
        clock: &'a C,
    ) -> Wait<'a, C> {
        let working = caller_guard.borrow_mut().take().unwrap_or_else(|| clock.working());
        Wait { caller_guard, clock, sleep: clock.sleep_until(at, working) }
    }
}

impl<C: Clock> Future for Wait<'_, C> {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        self.sleep
            .as_mut()
            .poll(context)
            .map(|working| *self.caller_guard.borrow_mut() = Some(working))
    }
}

impl<C: Clock> Drop for Wait<'_, C> {
    /// Takes the guard before the sleep is dropped; otherwise time could jump in between.
    fn drop(&mut self) {
        self.caller_guard.borrow_mut().get_or_insert_with(|| self.clock.working());
    }
}
