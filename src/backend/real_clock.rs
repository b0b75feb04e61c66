//! The system's clock, and whether systemd calls it synchronised.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{ClockState, Moment};

use crate::{Clock, WorkGuard};

/// How often systemd is asked again while the clock is synchronised and has not stepped. Each time
/// it starts a service, and writes that into the host's log.
const SYNCHRONISED_RECHECK: Duration = Duration::from_hours(1);
/// The same while it is not: a machine that has just booted will soon contact its time servers.
const UNSYNCHRONISED_RECHECK: Duration = Duration::from_secs(20);
/// `timedatectl` starts a service over D-Bus; without one it may hang.
const CLOCK_STATE_LIMIT: Duration = Duration::from_secs(10);

/// The real time. Whether it is synchronised is asked of systemd in the background, so that no task
/// waits.
#[derive(Clone, Debug)]
pub struct RealClock {
    began: tokio::time::Instant,
    /// `None` with `clock: trust`.
    cached: Option<Arc<Mutex<CachedClockState>>>,
}

#[derive(Debug)]
struct CachedClockState {
    state: ClockState,
    /// When it was last asked; `None` before the first time.
    at: Option<tokio::time::Instant>,
    /// The boot time when the state was last used. It moves when the clock steps.
    booted: Option<Timestamp>,
}

impl CachedClockState {
    /// What systemd said before a step says nothing about the new time.
    fn forget_if_stepped(&mut self, booted: Option<Timestamp>) {
        let before = std::mem::replace(&mut self.booted, booted);
        let has_stepped =
            before.zip(booted).is_some_and(|(old, new)| new.duration_since(old).as_secs() != 0);
        if has_stepped {
            self.state = ClockState::Unknown;
            self.at = None;
        }
    }

    /// Whether systemd should be asked again.
    fn is_due(&self, now: tokio::time::Instant) -> bool {
        let recheck_after = match self.state {
            ClockState::Synchronised | ClockState::Vouched => SYNCHRONISED_RECHECK,
            ClockState::Unsynchronised | ClockState::Unknown => UNSYNCHRONISED_RECHECK,
        };
        self.at.is_none_or(|at| now.duration_since(at) >= recheck_after)
    }
}

impl RealClock {
    /// A clock that counts as right without asking systemd.
    pub fn trusted() -> RealClock {
        RealClock::new(true)
    }

    /// A clock that asks systemd whether it is synchronised.
    pub fn checked() -> RealClock {
        RealClock::new(false)
    }

    /// `trusted`: the owner states that the clock is right (`clock: trust`).
    #[expect(clippy::disallowed_methods, reason = "the real clock itself")]
    pub fn new(trusted: bool) -> RealClock {
        let cached = CachedClockState { state: ClockState::Unknown, at: None, booted: None };
        RealClock {
            began: tokio::time::Instant::now(),
            cached: (!trusted).then(|| Arc::new(Mutex::new(cached))),
        }
    }

    /// Asks now and waits for the answer, before anything depends on it.
    #[expect(clippy::disallowed_methods, reason = "the real clock itself")]
    pub async fn ask_state(&self) -> ClockState {
        let Some(cached) = &self.cached else {
            return ClockState::Synchronised;
        };

        let state = ask_systemd().await;
        let mut cached = cached.lock().expect("nothing panics while it holds this");
        *cached = CachedClockState {
            state,
            at: Some(tokio::time::Instant::now()),
            booted: self.booted(),
        };
        state
    }
}

/// The answer of systemd; anything but a plain yes or no counts as unknown.
async fn ask_systemd() -> ClockState {
    let mut command = tokio::process::Command::new("timedatectl");
    command
        .args(["show", "--property=NTPSynchronized", "--value"])
        .stdin(std::process::Stdio::null())
        .kill_on_drop(true);

    match tokio::time::timeout(CLOCK_STATE_LIMIT, command.output()).await {
        Ok(Ok(output)) if output.status.success() => match output.stdout.trim_ascii() {
            b"yes" => ClockState::Synchronised,
            b"no" => ClockState::Unsynchronised,
            _ => ClockState::Unknown,
        },
        Ok(Ok(_) | Err(_)) | Err(_) => ClockState::Unknown,
    }
}

#[crate::async_trait(?Send)]
impl Clock for RealClock {
    fn booted(&self) -> Option<Timestamp> {
        // The unit of `spot` hides /proc/uptime.
        let uptime = nix::time::ClockId::CLOCK_BOOTTIME.now().ok()?;
        self.now().civil.checked_sub(Duration::from(uptime)).ok()
    }

    #[expect(clippy::disallowed_methods, reason = "the real clock itself")]
    fn now(&self) -> Moment {
        Moment { civil: Timestamp::now(), monotonic: self.began.elapsed() }
    }

    fn working(&self) -> WorkGuard {
        WorkGuard::untracked()
    }

    async fn sleep_until(&self, at: Duration, working: WorkGuard) -> WorkGuard {
        tokio::time::sleep_until(self.began + at).await;
        working
    }

    #[expect(clippy::disallowed_methods, reason = "the real clock itself")]
    fn state(&self) -> ClockState {
        let Some(shared) = &self.cached else {
            return ClockState::Vouched;
        };

        let mut cached = shared.lock().expect("nothing panics while it holds this");
        cached.forget_if_stepped(self.booted());
        if cached.is_due(tokio::time::Instant::now())
            && let Ok(runtime) = tokio::runtime::Handle::try_current()
        {
            cached.at = Some(tokio::time::Instant::now());
            let shared = shared.clone();
            runtime.spawn(async move {
                let state = ask_systemd().await;
                shared.lock().expect("nothing panics while it holds this").state = state;
            });
        }

        cached.state
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_real_clock_knows_when_its_machine_booted() {
        let clock = RealClock::trusted();
        assert!(clock.booted().is_some_and(|booted| booted < clock.now().civil));
    }

    #[test]
    fn a_synchronised_clock_is_checked_hourly_and_at_once_after_a_step() {
        let asked = RealClock::trusted().began;
        let after = |minutes| asked + Duration::from_mins(minutes);
        let booted = Timestamp::UNIX_EPOCH;
        let answered = |state| CachedClockState { state, at: Some(asked), booted: Some(booted) };
        assert!(answered(ClockState::Unsynchronised).is_due(after(1)));

        let mut cached = answered(ClockState::Synchronised);
        cached.forget_if_stepped(Some(booted + Duration::from_millis(10)));
        assert!(!cached.is_due(after(59)));
        assert!(cached.is_due(after(60)));

        cached.forget_if_stepped(Some(booted + Duration::from_secs(5)));
        assert!(cached.is_due(after(0)));
        assert_eq!(cached.state, ClockState::Unknown);
    }
}
