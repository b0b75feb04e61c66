//! Follows commands until they have ended, also across a restart of the service.

use std::time::Duration;

use anyhow::Context;
use jiff::Timestamp;
use spot_messages::phrase;
use spot_planner::status::CommandState;
use spot_remote::control::{ControlError, FeedEvent, Subscription};

use super::progress::ProgressPrinter;
use crate::client;
use crate::client::target::Target;
use crate::terminal::{Exit, output};

/// How long a command waits for a service that was stopped, and how often it looks.
const RESTART_TIMEOUT: Duration = Duration::from_secs(120);
const RESTART_POLL: Duration = Duration::from_millis(250);
/// Before a longer wait than this, the user is told that the command need not be watched.
const LONG_WAIT: Duration = Duration::from_mins(2);

/// Prints the progress of commands until they have ended, or until Ctrl-C.
pub async fn follow(service: Target<'_>, follow: Vec<String>) -> anyhow::Result<Exit> {
    let mut printer = ProgressPrinter::new(follow);
    tokio::select! {
        exit = print_progress(service, &mut printer) => exit,
        _ = tokio::signal::ctrl_c() => {
            printer.clear();
            printer.print_undo_hint();
            Ok(Exit::Failure)
        }
    }
}

/// Prints the progress of commands until they have ended.
pub async fn print_progress(
    service: Target<'_>,
    printer: &mut ProgressPrinter,
) -> anyhow::Result<Exit> {
    let mut feed = subscribe(service).await?.context(phrase!(COMMANDS, "stopped/long"))?;
    let mut may_offer_to_leave = printer.offers_undo;

    loop {
        match feed.next().await {
            Ok(Some(FeedEvent::Entry(entry))) => printer.entry(&entry)?,
            Ok(Some(FeedEvent::Status(status))) => {
                if let Some(exit) = printer.update(&status)? {
                    if printer.offers_undo && printer.still_running() {
                        printer.print_undo_hint();
                    }
                    return Ok(exit);
                }

                let soon = Some(status.at + LONG_WAIT);
                if may_offer_to_leave && printer.commands().any(|command| command.until > soon) {
                    may_offer_to_leave = false;
                    printer.clear();
                    output::remark("You need not wait: after Ctrl-C, the service carries on.");
                }
            }
            // The service was stopped, or restarted for an update.
            Ok(None) | Err(ControlError::Broken(_)) => {
                printer.clear();
                feed = wait_for_restart(service).await?;
            }
            Err(fault) => return Err(client::with_remedy(fault)),
        }
    }
}

/// Waits until the command with this id is no longer blocked; `false` if it still is at `until`.
pub async fn await_release(
    service: Target<'_>,
    id: &str,
    until: Timestamp,
) -> anyhow::Result<bool> {
    let mut feed = match subscribe(service).await {
        Ok(Some(feed)) => feed,
        Ok(None) | Err(_) => wait_for_restart(service).await?,
    };

    loop {
        let status = match feed.next().await {
            Ok(Some(FeedEvent::Status(status))) => status,
            Ok(Some(FeedEvent::Entry(_))) => continue,
            Ok(None) | Err(ControlError::Broken(_)) => {
                feed = wait_for_restart(service).await?;
                continue;
            }
            Err(fault) => return Err(client::with_remedy(fault)),
        };

        // A service that has just started shows no commands before its first plan.
        let is_blocked = status.commands.as_ref().is_none_or(|commands| {
            commands
                .iter()
                .any(|command| command.id == id && command.state == CommandState::Refused)
        });
        if !is_blocked {
            return Ok(true);
        }
        if until <= status.at {
            return Ok(false);
        }
    }
}

async fn subscribe(service: Target<'_>) -> anyhow::Result<Option<Subscription>> {
    match client::connect_service(service).await? {
        Some(client) => Ok(Some(client.follow().await.map_err(client::with_remedy)?)),
        None => Ok(None),
    }
}

/// Says that the service was stopped, and waits for it.
#[expect(
    clippy::disallowed_methods,
    reason = "a real process starts, whatever a site's clock says"
)]
async fn wait_for_restart(service: Target<'_>) -> anyhow::Result<Subscription> {
    let now = crate::now();
    let until = now + RESTART_TIMEOUT;
    let stopped = format!(
        "The service has stopped. This command waits until {until:.0} for it to start again: \
         systemctl start spot"
    );
    output::remark(&output::Console::stdout(now).localised(&stopped));

    let reconnect = async {
        loop {
            tokio::time::sleep(RESTART_POLL).await;
            if let Ok(Some(feed)) = subscribe(service).await {
                return feed;
            }
        }
    };
    tokio::time::timeout(RESTART_TIMEOUT, reconnect)
        .await
        .map_err(|_late| anyhow::anyhow!(phrase!(COMMANDS, "stopped/long")))
}
