//! Clocks for the simulated cluster: one that *leaps* from deadline to deadline, one that runs
//! faster.
//!
//! [`LeapClock`] stands still while any task works and jumps to the earliest deadline once all
//! tasks wait. A simulated day therefore takes only as long as its computation, always in the same
//! order. A task declares its work by holding a [`WorkGuard`]. A sleeper that wakes *already holds*
//! a new one, so time cannot leap again before it has run.
//!
//! A caller that waits for an answer over a socket keeps its [`WorkGuard`], because the clock must
//! not leap while bytes are in transit. If the simulated server delays its answer, it sleeps *on
//! behalf of the caller* ([`SimClock::pass_until`]): its sleep cancels one `WorkGuard` until it
//! ends. Concurrent calls need a `WorkGuard` each; under a shared one they all end with the
//! slowest.
//!
//! tokio's paused time does not fit: it jumps while sockets still carry bytes.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::{Context, Poll, Waker};
use std::time::{Duration, Instant};

use jiff::{SignedDuration, Timestamp};
use spot_backend::{Clock, WorkGuard};
use spot_model::{ClockState, Moment};
use tokio::sync::Notify;

/// How often the runtime polls its sockets before time leaps: once to see that a datagram has
/// arrived, once to run its reader, once for the tasks that the reader woke.
const TURNS_BEFORE_LEAP: usize = 3;

/// A clock on which the simulated servers can let time pass on behalf of their callers.
pub trait SimClock: Clock + Clone {
    /// Sleeps until the monotonic time `at` on behalf of a caller that waits for this answer.
    fn pass_until(&self, at: Duration) -> impl Future<Output = ()>;
}

/// The error of the wall clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WallClockError {
    /// How far it is ahead of the true time (behind, if negative).
    pub ahead: SignedDuration,
    pub state: ClockState,
}

impl Default for WallClockError {
    fn default() -> WallClockError {
        WallClockError { ahead: SignedDuration::ZERO, state: ClockState::Synchronised }
    }
}

/// Called before time reaches an instant, so that the simulated cluster gets there first. Returns
/// the wall clock's error at that instant. It must not use the clock.
type Hook = Arc<dyn Fn(Timestamp) -> WallClockError + Send + Sync>;

/// A clock that stands still while any task works.
#[derive(Clone)]
pub struct LeapClock(Arc<LeapShared>);

struct LeapShared {
    inner: Mutex<Inner>,
    /// Set for clocks that are used with sockets: a separate task then makes time leap.
    quiet: Option<Notify>,
}

struct Inner {
    start: Timestamp,
    now: Duration,
    wall: WallClockError,
    /// Guards held, minus the callers on whose behalf a server sleeps.
    at_work: i64,
    next_id: u64,
    waiting: BTreeMap<(Duration, u64), Option<Waker>>,
    /// Sleepers that were woken and count as working, but have not run yet.
    woken: BTreeSet<u64>,
    hook: Option<Hook>,
    leaping: bool,
}

impl LeapClock {
    /// A clock that begins at `start` and leaps as soon as all tasks wait.
    pub fn new(start: Timestamp) -> LeapClock {
        LeapClock::build(start, None)
    }

    /// A clock for tasks that also use sockets of this machine: before each leap the runtime reads
    /// what has arrived. [`LeapClock::leap_when_quiet`] must run beside them.
    pub fn among_sockets(start: Timestamp) -> LeapClock {
        LeapClock::build(start, Some(Notify::new()))
    }

    fn build(start: Timestamp, quiet: Option<Notify>) -> LeapClock {
        let inner = Inner {
            start,
            now: Duration::ZERO,
            wall: WallClockError::default(),
            at_work: 0,
            next_id: 0,
            waiting: BTreeMap::new(),
            woken: BTreeSet::new(),
            hook: None,
            leaping: false,
        };
        LeapClock(Arc::new(LeapShared { inner: Mutex::new(inner), quiet }))
    }

    /// Calls `hook` with the true instant before time reaches it.
    pub fn on_leap(&self, hook: impl Fn(Timestamp) -> WallClockError + Send + Sync + 'static) {
        self.lock().hook = Some(Arc::new(hook));
    }

    /// The true instant, whatever the wall clock shows.
    pub fn true_instant(&self) -> Timestamp {
        let inner = self.lock();
        inner.start + inner.now
    }

    /// Makes time leap for a clock [`among_sockets`](LeapClock::among_sockets); never returns.
    pub async fn leap_when_quiet(self) {
        self.leap_at_pace(|_| Duration::ZERO).await;
    }

    /// Makes time leap at a pace that people can follow: `pause` returns how long a leap of that
    /// length takes. Time does not leap past a task that begins to work during the pause.
    #[expect(clippy::disallowed_methods, reason = "the viewer lives in real time")]
    pub async fn leap_at_pace(self, pause: impl Fn(Duration) -> Duration) {
        let Some(quiet) = &self.0.quiet else {
            return;
        };

        loop {
            quiet.notified().await;
            loop {
                for _ in 0..TURNS_BEFORE_LEAP {
                    tokio::task::yield_now().await;
                }
                let pause = pause(self.next_leap());
                if pause.is_zero() {
                    break;
                }
                tokio::select! {
                    () = tokio::time::sleep(pause) => break,
                    // Another task has worked during the pause and may now wait for an earlier
                    // deadline.
                    () = quiet.notified() => {}
                }
            }
            self.leap();
        }
    }

    /// Time until the next deadline.
    fn next_leap(&self) -> Duration {
        let inner = self.lock();
        inner
            .waiting
            .keys()
            .next()
            .map_or(Duration::ZERO, |(deadline, _)| deadline.saturating_sub(inner.now))
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        self.0.inner.lock().expect("no code panics while it holds the clock")
    }

    /// A guard for work that `at_work` includes already.
    fn guard_for_counted_work(&self) -> WorkGuard {
        let clock = self.clone();
        WorkGuard::tracked(move || clock.leave_work())
    }

    fn leave_work(&self) {
        self.lock().at_work -= 1;
        self.leap_if_idle();
    }

    /// Leaps if all tasks wait; with sockets, it notifies the task that leaps.
    fn leap_if_idle(&self) {
        match &self.0.quiet {
            Some(quiet) if self.lock().is_idle() => quiet.notify_one(),
            Some(_) => {}
            None => self.leap(),
        }
    }

    /// Jumps to the earliest deadline and wakes exactly one sleeper, so that the order never
    /// depends on the runtime's scheduling.
    fn leap(&self) {
        let (start, target, hook) = {
            let mut inner = self.lock();
            if !inner.is_idle() {
                return;
            }
            let Some((deadline, _)) = inner.waiting.keys().next().copied() else {
                return;
            };
            inner.leaping = true;
            let target = deadline.max(inner.now);
            let hook = if target > inner.now { inner.hook.clone() } else { None };
            (inner.start, target, hook)
        };

        // The hook may take long, so it runs without the clock's lock.
        let wall = hook.map(|hook| hook(start + target));

        let waker = {
            let mut inner = self.lock();
            inner.leaping = false;
            inner.now = target;
            inner.wall = wall.unwrap_or(inner.wall);
            inner.waiting.pop_first().and_then(|((_, id), waker)| {
                inner.woken.insert(id);
                inner.at_work += 1;
                waker
            })
        };
        if let Some(waker) = waker {
            waker.wake();
        }
    }

    fn register(&self, at: Duration) -> (Duration, u64) {
        let mut inner = self.lock();
        let key = (at, inner.next_id);
        inner.next_id += 1;
        inner.waiting.insert(key, None);
        key
    }
}

impl Inner {
    fn is_idle(&self) -> bool {
        self.at_work <= 0 && self.woken.is_empty() && !self.leaping && !self.waiting.is_empty()
    }
}

#[spot_backend::async_trait(?Send)]
impl Clock for LeapClock {
    fn now(&self) -> Moment {
        let inner = self.lock();
        let truth = inner.start + inner.now;
        let civil = truth.saturating_add(inner.wall.ahead).unwrap_or(truth);
        Moment { civil, monotonic: inner.now }
    }

    fn working(&self) -> WorkGuard {
        self.lock().at_work += 1;
        self.guard_for_counted_work()
    }

    async fn sleep_until(&self, at: Duration, working: WorkGuard) -> WorkGuard {
        if at <= self.lock().now {
            return working;
        }

        let sleep = Sleep {
            clock: self.clone(),
            key: self.register(at),
            for_caller: false,
            has_ended: false,
        };
        // The deadline is registered before the guard is dropped, so no leap can miss it.
        drop(working);
        sleep.await;
        self.guard_for_counted_work()
    }

    fn state(&self) -> ClockState {
        self.lock().wall.state
    }
}

impl SimClock for LeapClock {
    async fn pass_until(&self, at: Duration) {
        if at <= self.lock().now {
            return;
        }

        let sleep = Sleep {
            clock: self.clone(),
            key: self.register(at),
            for_caller: true,
            has_ended: false,
        };
        self.leave_work();
        sleep.await;

        // If the caller was cancelled, no other task triggers the next leap.
        self.leap_if_idle();
    }
}

/// A sleep on the leaping clock. Dropping it early restores the count.
struct Sleep {
    clock: LeapClock,
    key: (Duration, u64),
    /// A server sleeps on behalf of a caller, whose work counts again once the sleep ends or is
    /// dropped.
    for_caller: bool,
    has_ended: bool,
}

impl Future for Sleep {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let key = self.key;
        let ended = {
            let mut inner = self.clock.lock();
            let ended = inner.woken.remove(&key.1);
            if !ended && let Some(waker) = inner.waiting.get_mut(&key) {
                *waker = Some(context.waker().clone());
            }
            ended
        };
        if !ended {
            return Poll::Pending;
        }

        self.has_ended = true;
        Poll::Ready(())
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        if self.has_ended {
            return;
        }

        {
            let mut inner = self.clock.lock();
            let woken = inner.woken.remove(&self.key.1);
            inner.waiting.remove(&self.key);
            match (woken, self.for_caller) {
                // Woken, but dropped before it ran: the work counted for it ends.
                (true, false) => inner.at_work -= 1,
                (false, true) => inner.at_work += 1,
                (true, true) | (false, false) => {}
            }
        }
        self.clock.leap_if_idle();
    }
}

/// Real time with another start and speed; used only with servers on loopback.
#[derive(Clone, Copy, Debug)]
pub struct ScaledClock {
    start: Timestamp,
    speed: f64,
    began: Instant,
    vouched: bool,
}

impl ScaledClock {
    /// Begins now, at `start`; `speed` must be above zero.
    #[expect(clippy::disallowed_methods, reason = "this clock runs in real time, only faster")]
    pub fn new(start: Timestamp, speed: f64) -> Result<ScaledClock, String> {
        if !(speed.is_finite() && speed > 0.0) {
            return Err(format!(
                "a clock cannot run at {speed} times real time: give a speed above 0"
            ));
        }
        Ok(ScaledClock { start, speed, began: Instant::now(), vouched: false })
    }

    /// Takes `clock: trust` of `spot.yaml`: such a clock is not compared with those of the hosts.
    pub fn vouched(self, vouched: bool) -> ScaledClock {
        ScaledClock { vouched, ..self }
    }

    fn elapsed(&self) -> Duration {
        self.began.elapsed().mul_f64(self.speed)
    }

    #[expect(clippy::disallowed_methods, reason = "this clock runs in real time, only faster")]
    async fn sleep_until(&self, at: Duration) {
        let left = at.saturating_sub(self.elapsed());
        if !left.is_zero() {
            tokio::time::sleep(left.div_f64(self.speed)).await;
        }
    }
}

#[spot_backend::async_trait(?Send)]
impl Clock for ScaledClock {
    fn now(&self) -> Moment {
        let monotonic = self.elapsed();
        Moment { civil: self.start + monotonic, monotonic }
    }

    fn working(&self) -> WorkGuard {
        WorkGuard::untracked()
    }

    async fn sleep_until(&self, at: Duration, working: WorkGuard) -> WorkGuard {
        self.sleep_until(at).await;
        working
    }

    fn state(&self) -> ClockState {
        if self.vouched { ClockState::Vouched } else { ClockState::Synchronised }
    }

    fn real_second(&self) -> Duration {
        Duration::from_secs(1).mul_f64(self.speed)
    }
}

impl SimClock for ScaledClock {
    async fn pass_until(&self, at: Duration) {
        self.sleep_until(at).await;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::rc::Rc;

    use tokio::task::LocalSet;

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn alone<F: Future>(future: F) -> F::Output {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        LocalSet::new().block_on(&runtime, future)
    }

    #[test]
    fn time_stands_still_while_a_task_works_and_jumps_in_order() {
        alone(async {
            let clock = LeapClock::new(Timestamp::UNIX_EPOCH);
            let order = Rc::new(RefCell::new(Vec::new()));
            let all = clock.working();
            let mut tasks = Vec::new();
            for (name, waits) in [("a", [3, 7]), ("b", [1, 7]), ("c", [7, 9])] {
                let guard = clock.working();
                let clock = clock.clone();
                let order = order.clone();
                tasks.push(tokio::task::spawn_local(async move {
                    let mut guard = guard;
                    for at in waits {
                        guard = clock.sleep_until(SECOND * at, guard).await;
                        order.borrow_mut().push((name, clock.now().monotonic.as_secs()));
                        // Work between the sleeps takes no simulated time, however long it is.
                        for _ in 0..5 {
                            tokio::task::yield_now().await;
                        }
                        assert_eq!(clock.now().monotonic, SECOND * at);
                    }
                    drop(guard);
                }));
            }

            for _ in 0..10 {
                tokio::task::yield_now().await;
            }
            assert_eq!(clock.now().monotonic, Duration::ZERO, "a task is still working");

            drop(all);
            for task in tasks {
                task.await.unwrap();
            }
            assert_eq!(
                *order.borrow(),
                [("b", 1), ("a", 3), ("c", 7), ("b", 7), ("a", 7), ("c", 9)]
            );
        });
    }

    #[test]
    fn a_dropped_sleep_leaves_no_trace() {
        alone(async {
            let clock = LeapClock::new(Timestamp::UNIX_EPOCH);
            let short = clock.working();
            let long = clock.working();
            let both = clock.working();
            drop(both);

            tokio::select! {
                _ = clock.sleep_until(SECOND * 2, short) => {}
                _ = clock.sleep_until(SECOND * 50, long) => panic!("the shorter wait ends first"),
            }

            assert_eq!(clock.now().monotonic, SECOND * 2);
            let inner = clock.lock();
            assert!(inner.waiting.is_empty() && inner.woken.is_empty());
            assert_eq!(inner.at_work, 0);
        });
    }

    #[test]
    fn a_timeout_ends_before_a_slower_server_answers() {
        alone(async {
            let clock = LeapClock::new(Timestamp::UNIX_EPOCH);
            let caller = clock.working();
            let limit = clock.working();

            let answer = clock.pass_until(SECOND * 30);
            let timed_out = tokio::select! {
                _ = answer => false,
                _ = clock.sleep_until(SECOND * 10, limit) => true,
            };

            assert!(timed_out);
            assert_eq!(clock.now().monotonic, SECOND * 10);
            assert_eq!(clock.lock().at_work, 1, "only the caller is left at work");
            drop(caller);
        });
    }

    #[test]
    fn a_server_lets_time_pass_for_its_caller() {
        alone(async {
            let clock = LeapClock::new(Timestamp::UNIX_EPOCH);
            let caller = clock.working();
            clock.pass_until(SECOND * 8).await;
            assert_eq!(clock.now().monotonic, SECOND * 8);

            for _ in 0..5 {
                tokio::task::yield_now().await;
            }
            assert_eq!(clock.now().monotonic, SECOND * 8, "the caller works again");
            drop(caller);
        });
    }

    #[test]
    fn the_simulated_cluster_advances_before_other_tasks() {
        alone(async {
            let clock = LeapClock::new(Timestamp::UNIX_EPOCH);
            let seen = Arc::new(Mutex::new(Vec::new()));
            let told = seen.clone();
            clock.on_leap(move |at| {
                told.lock().unwrap().push(at.as_second());
                WallClockError {
                    ahead: SignedDuration::from_hours(-1),
                    state: ClockState::Unsynchronised,
                }
            });

            let mut guard = clock.working();
            for at in [4, 9] {
                guard = clock.sleep_until(SECOND * at, guard).await;
                assert_eq!(seen.lock().unwrap().last(), Some(&i64::from(at)));
            }

            assert_eq!(clock.now().civil.as_second(), 9 - 3600);
            assert_eq!(clock.state(), ClockState::Unsynchronised);
            drop(guard);
        });
    }

    #[test]
    fn with_sockets_datagrams_are_read_before_time_jumps() {
        alone(async {
            let clock = LeapClock::among_sockets(Timestamp::UNIX_EPOCH);
            tokio::task::spawn_local(clock.clone().leap_when_quiet());
            let listener = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
            let to = listener.local_addr().unwrap();
            let read_at = Rc::new(RefCell::new(Vec::new()));
            let reader_clock = clock.clone();
            let arrived = read_at.clone();
            tokio::task::spawn_local(async move {
                let mut bytes = [0; 64];
                while listener.recv(&mut bytes).await.is_ok() {
                    arrived.borrow_mut().push(reader_clock.now().monotonic.as_secs());
                }
            });

            let sender = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
            let mut guard = clock.working();
            for at in 1..=20u32 {
                sender.send_to(b"wake", to).await.unwrap();
                guard = clock.sleep_until(SECOND * at, guard).await;
            }
            drop(guard);

            assert_eq!(*read_at.borrow(), (0..20).collect::<Vec<u64>>());
        });
    }

    #[test]
    fn watched_time_waits_for_new_tasks() {
        alone(async {
            let clock = LeapClock::among_sockets(Timestamp::UNIX_EPOCH);
            let reached = Rc::new(RefCell::new(Vec::new()));
            let told = Rc::new(Notify::new());
            let seen = reached.clone();
            let ring = told.clone();
            let pause = move |leap: Duration| {
                seen.borrow_mut().push(leap.as_secs());
                ring.notify_one();
                Duration::from_millis(20)
            };
            tokio::task::spawn_local(clock.clone().leap_at_pace(pause));

            let sleeper = clock.clone();
            let guard = clock.working();
            let resting = tokio::task::spawn_local(async move {
                drop(sleeper.sleep_until(SECOND * 30, guard).await);
            });

            told.notified().await;
            let visitor = clock.working();
            // In real time, longer than the pause: time does not leap past the visitor.
            let late = tokio::time::timeout(Duration::from_millis(60), resting).await;
            assert!(late.is_err() && clock.now().monotonic.is_zero());

            let guard = clock.sleep_until(SECOND * 2, visitor).await;
            assert_eq!(clock.now().monotonic, SECOND * 2);
            drop(guard);
            assert_eq!(*reached.borrow(), [30, 2]);
        });
    }

    #[test]
    fn a_long_sleep_ends_when_an_earlier_deadline_appears() {
        alone(async {
            let clock = LeapClock::among_sockets(Timestamp::UNIX_EPOCH);
            let begun = Rc::new(Notify::new());
            let ring = begun.clone();
            let pause = move |leap: Duration| {
                ring.notify_one();
                if leap > SECOND * 10 { SECOND * 600 } else { Duration::from_millis(1) }
            };
            tokio::task::spawn_local(clock.clone().leap_at_pace(pause));

            let far = clock.clone();
            let guard = clock.working();
            tokio::task::spawn_local(async move {
                drop(far.sleep_until(SECOND * 86_400, guard).await);
            });
            begun.notified().await;

            let near = clock.sleep_until(SECOND * 2, clock.working());
            let reached = tokio::time::timeout(SECOND * 60, near).await;
            assert!(reached.is_ok(), "it waited for tomorrow's pause");
        });
    }

    #[test]
    fn a_scaled_clock_refuses_a_speed_of_zero() {
        for bad in [0.0, -1.0, f64::NAN, f64::INFINITY] {
            assert!(ScaledClock::new(Timestamp::UNIX_EPOCH, bad).is_err(), "{bad}");
        }

        let fast = ScaledClock::new(Timestamp::UNIX_EPOCH, 1000.0).unwrap();
        assert!(fast.now().civil >= Timestamp::UNIX_EPOCH);
    }
}
