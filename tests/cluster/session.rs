//! What the steps work with: the running service, its commands, and waiting for the cluster.

use std::cell::RefCell;
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use jiff::Timestamp;

use crate::api::Api;
use crate::description::{Description, Roles};
use crate::installation::{Installation, Process};
use crate::policy::Policy;

static INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// How fast the cluster's clock runs.
#[derive(Clone, Copy)]
pub enum Pace {
    Real,
    Simulated { speed: u32 },
}

impl Pace {
    fn poll_interval(self) -> Duration {
        match self {
            Pace::Real => Duration::from_secs(1),
            Pace::Simulated { .. } => Duration::from_millis(400),
        }
    }

    /// The limit of a single wait, in real time. The longest wait is that for the end of a window.
    fn timeout(self) -> Duration {
        match self {
            Pace::Real => Duration::from_mins(45),
            Pace::Simulated { .. } => Duration::from_mins(4),
        }
    }
}

/// After this error, the test switches nothing any more.
#[derive(Debug, thiserror::Error)]
#[error("{0} did not wake")]
pub struct WakeFailed(pub String);

#[derive(Debug, thiserror::Error)]
#[error("the test was interrupted")]
struct Interrupted;

pub struct Session<'a> {
    /// The first field, so that the service ends before its files are removed.
    service: RefCell<Option<Process>>,
    pub spot: Installation,
    pub api: Api<'a>,
    pub roles: Roles<'a>,
    pub policy: Policy<'a>,
    pace: Pace,
    /// Whether a wait fails as soon as the cluster has no quorum.
    pub requires_quorum: bool,
}

impl<'a> Session<'a> {
    /// Writes the configuration and the first policy, but does not start the service.
    pub fn new(
        cluster: &'a Description,
        api: Api<'a>,
        policy: Policy<'a>,
        program: &Path,
        pace: Pace,
    ) -> Result<Session<'a>> {
        let spot = Installation::new(cluster, program)?;
        spot.push(policy.document())?;

        let roles = cluster.roles();
        Ok(Session { service: None.into(), spot, api, roles, policy, pace, requires_quorum: true })
    }

    pub fn start_service(&self) -> Result<()> {
        let service = match self.pace {
            Pace::Real => self.spot.start(&["run"], "service.log")?,
            Pace::Simulated { speed } => {
                let clock = format!("{}@{speed}", self.api.now()?);
                self.spot.start(&["run", "--clock", &clock], "service.log")?
            }
        };
        self.service.replace(Some(service));

        self.wait_until("the service has read the policy and the cluster", || {
            // Without a service at the socket, a command would do the work itself.
            UnixStream::connect(self.spot.path().join("spot.sock"))?;
            let status = self.spot.status()?;
            Ok(status["quorate"].is_boolean() && status["policy"]["commit"].is_string())
        })
    }

    pub fn kill_service(&self) {
        self.service.take();
    }

    /// Pushes the policy, and waits until the service has fetched it by itself.
    pub fn push_policy(&self) -> Result<()> {
        let pushed = self.spot.push(self.policy.document())?;
        self.wait_until("the pushed policy is in force", || {
            let status = self.spot.status()?;
            Ok(status["policy"]["commit"].as_str().is_some_and(|id| pushed.starts_with(id)))
        })
    }

    /// Runs a command of `spot` that must succeed.
    pub fn run(&self, arguments: &[&str]) -> Result<()> {
        self.run_expecting(0, arguments)
    }

    pub fn run_expecting(&self, expected: i32, arguments: &[&str]) -> Result<()> {
        let shown = format!("`spot {}`", arguments.join(" "));
        let mut command = self.spot.start(arguments, "commands.log")?;

        let code = self.wait_for(&format!("{shown} has ended"), || command.exit_code())?;
        ensure!(code == expected, "{shown} exited with {code}:\n{}", command.output()?);
        Ok(())
    }

    /// Marks the error of an attempt to wake `host` as [`WakeFailed`] if the host is not on.
    pub fn check_wake(&self, host: &str, attempt: Result<()>) -> Result<()> {
        match attempt {
            Err(error) if error.is::<Interrupted>() || self.api.is_on(host) => Err(error),
            other => other.context(WakeFailed(host.to_owned())),
        }
    }

    pub fn wait_for_vm_on(&self, host: &str) -> Result<()> {
        self.wait_until(&format!("the VM runs on {host}"), || self.api.vm_runs_on(host))
    }

    /// Checks that a condition stays true until the cluster's clock shows `end`.
    pub fn holds_until(
        &self,
        end: Timestamp,
        claim: &str,
        condition: impl Fn() -> Result<bool>,
    ) -> Result<()> {
        let stopped_at = self.wait_for(&format!("it is {end}"), || {
            let holds = condition()?;
            let now = self.api.now()?;
            Ok((!holds || now >= end).then_some(now))
        })?;
        ensure!(
            stopped_at >= end,
            "expected that {claim} until {end}, but it ended at {stopped_at}"
        );
        Ok(())
    }

    pub fn wait_until(&self, goal: &str, condition: impl Fn() -> Result<bool>) -> Result<()> {
        self.wait_for(goal, || Ok(condition()?.then_some(())))
    }

    /// Polls until `probe` has a value. Its errors are retried, because requests fail while a host
    /// joins or leaves.
    #[expect(clippy::disallowed_methods, reason = "a real cluster has to be polled in real time")]
    pub fn wait_for<T>(
        &self,
        goal: &str,
        mut probe: impl FnMut() -> Result<Option<T>>,
    ) -> Result<T> {
        let began = Instant::now();
        loop {
            self.check_can_continue()?;

            let last_error = match probe() {
                Ok(Some(value)) => return Ok(value),
                Ok(None) => String::new(),
                Err(error) => format!(": {error:#}"),
            };
            ensure!(
                began.elapsed() < self.pace.timeout(),
                "gave up waiting until {goal}{last_error}"
            );
            std::thread::sleep(self.pace.poll_interval());
        }
    }

    fn check_can_continue(&self) -> Result<()> {
        let membership = self.api.membership(self.roles.always_on);
        let has_lost_quorum = membership.is_ok_and(|membership| !membership.quorate);
        ensure!(!(self.requires_quorum && has_lost_quorum), "the cluster has lost its quorum");

        ensure!(!INTERRUPTED.swap(false, Ordering::Relaxed), Interrupted);

        if let Some(service) = self.service.borrow_mut().as_mut()
            && let Some(code) = service.exit_code()?
        {
            bail!("the service exited with {code}:\n{}", service.output()?);
        }
        Ok(())
    }
}

/// Makes Ctrl-C and SIGTERM fail the current wait, so that the hosts are still switched back on.
pub fn catch_interrupts() -> Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    std::thread::spawn(move || {
        while runtime.block_on(spot_service::terminated()).is_ok() {
            INTERRUPTED.store(true, Ordering::Relaxed);
        }
    });
    Ok(())
}
