//! Starts the service, has it take up a changed `spot.yaml`, and waits until it has.

use std::time::Duration;

use spot_messages::phrase;
use spot_model::Mode;
use spot_planner::status::{ServiceTrouble, Status, mode_word};
use spot_remote::control::Query;

use super::{LocalSystem, Setup, ShownCommand, Unfinished, say, show};
use crate::client::query_service;
use crate::terminal::questions::Progress;

const POLL_EVERY: Duration = Duration::from_millis(250);
/// Two minutes: a first observation of a cluster that is partly off may take long.
const POLLS: u32 = 4 * 120;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServiceAction {
    Start,
    Reload,
    /// systemd hands new credentials over only at a start.
    Restart,
}

enum ServiceState {
    Stopped,
    /// The service runs with `spot.yaml` as it is now.
    Current,
    /// The service runs with other settings, for this reason.
    Outdated(ServiceTrouble),
}

impl<S: LocalSystem> Setup<'_, S> {
    /// `None` without systemd.
    pub(super) fn service_command(&self, action: ServiceAction) -> Option<ShownCommand> {
        let unit = self.system.unit()?;
        Some(match action {
            ServiceAction::Start => ShownCommand::of(&["systemctl", "enable", "--now", unit]),
            ServiceAction::Reload => ShownCommand::of(&["systemctl", "reload", unit]),
            ServiceAction::Restart => ShownCommand::of(&["systemctl", "restart", unit]),
        })
    }

    /// Starts or restarts the service unless it runs with the present `spot.yaml`. An earlier run
    /// may have ended between writing that file and telling the service.
    pub(super) async fn ensure_service(&mut self) -> anyhow::Result<()> {
        let (action, why) = match self.service_state().await? {
            ServiceState::Current => return Ok(()),
            ServiceState::Outdated(trouble) => {
                (ServiceAction::Restart, format!("{}.", trouble.sentence))
            }
            ServiceState::Stopped => (ServiceAction::Start, "The service does not run.".to_owned()),
        };

        say(&why)?;
        if let Some(command) = self.service_command(action) {
            show(&[command])?;
            if !self.consent("--connect", self.args.connect, "Run this command?")? {
                return Err(Unfinished.into());
            }
        }
        self.run_service_action(action).await
    }

    /// Shows the command, and runs it. The owner has agreed to the change that needs it.
    pub(super) async fn control_service(&mut self, action: ServiceAction) -> anyhow::Result<()> {
        show(self.service_command(action).as_slice())?;
        self.run_service_action(action).await
    }

    /// Runs the command, which has been shown, and waits until the service runs with `spot.yaml`.
    pub(super) async fn run_service_action(&mut self, action: ServiceAction) -> anyhow::Result<()> {
        let command = self.service_command(action);
        if command.is_none() {
            say(&match action {
                ServiceAction::Start => "No systemd unit runs this spot. Start `spot run` in \
                                         another terminal."
                    .to_owned(),
                ServiceAction::Reload | ServiceAction::Restart => {
                    "End `spot run`, and start it again.".to_owned()
                }
            })?;
            self.wait_for_owner("Press Enter when `spot run` is running")?;
        }

        let _progress = Progress::start("Waiting for the service.");
        if let Some(command) = command {
            self.execute(&command).await?;
        }
        self.wait_for_service().await
    }

    /// Waits until the service runs with `spot.yaml`.
    pub(super) async fn wait_for_service(&self) -> anyhow::Result<()> {
        // A service that stops or starts just now may drop the connection.
        let is_current =
            async || matches!(self.service_state().await, Ok(ServiceState::Current)).then_some(());
        poll(is_current).await.ok_or_else(|| anyhow::anyhow!(phrase!(SETUP, "service/silent")))
    }

    /// The status, once the service has planned with the policy and the mode that are on disk.
    pub(super) async fn status(&self) -> anyhow::Result<Status> {
        let config = self.config()?;
        let on_disk = config.policies.in_force(&config.state).commit.id;
        let is_current = |status: &Status| is_planned_with(status, &on_disk, config.mode);

        let current = async || {
            query_service::<Status>(&config, Query::Status).await.ok().flatten().filter(is_current)
        };
        poll(current).await.ok_or_else(|| {
            anyhow::anyhow!(
                "the service has not loaded the policy; `spot status` says why".to_owned()
            )
        })
    }

    async fn service_state(&self) -> anyhow::Result<ServiceState> {
        let reply: Option<Option<ServiceTrouble>> =
            query_service(&self.config()?, Query::Settings).await?;
        Ok(match reply {
            None => ServiceState::Stopped,
            Some(None) => ServiceState::Current,
            Some(Some(trouble)) => ServiceState::Outdated(trouble),
        })
    }
}

#[expect(
    clippy::disallowed_methods,
    reason = "a real process starts, whatever a site's clock says"
)]
async fn poll<T>(attempt: impl AsyncFn() -> Option<T>) -> Option<T> {
    for _ in 0..POLLS {
        if let Some(found) = attempt().await {
            return Some(found);
        }
        tokio::time::sleep(POLL_EVERY).await;
    }
    None
}

/// Right after a reload the service has its new settings, but still shows its last plan.
fn is_planned_with(status: &Status, commit: &str, mode: Mode) -> bool {
    status.commands.is_some()
        && status.policy.commit.as_deref() == Some(commit)
        && status.mode == mode_word(mode)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// In that plan a host without a reason is due at once. An active service gives it half an hour.
    #[test]
    fn the_last_plan_of_a_dry_run_does_not_say_what_happens_after_it() {
        let mut status = Status::blank(jiff::Timestamp::UNIX_EPOCH);
        status.commands = Some(Vec::new());
        status.policy.commit = Some("abc".to_owned());
        assert!(is_planned_with(&status, "abc", Mode::Act));

        status.mode = mode_word(Mode::DryRun);
        assert!(!is_planned_with(&status, "abc", Mode::Act));
    }
}
