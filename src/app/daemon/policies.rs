//! Polls the source of the policies, and sends its updates to the service.

use std::sync::Arc;

use spot_io::policy_source::{PolicySource, Reachability, SourceUpdate};
use spot_policy::text::Diagnostic;
use spot_service::PolicyUpdate;
use tokio::sync::{Notify, mpsc, watch};

use crate::terminal::output;

/// The channels between a source of policies and the service.
#[derive(Clone)]
pub struct PolicyFeed {
    pub updates: mpsc::Sender<PolicyUpdate>,
    pub reachability: watch::Sender<Reachability>,
    /// Asks [`follow`] to read the source at once.
    pub reload: Arc<Notify>,
}

/// Whether the source was read just before [`follow`] starts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FirstRead {
    Done,
    Pending,
}

/// Polls the source and forwards its updates, until the service no longer receives them.
pub async fn follow(mut source: PolicySource, mut first_read: FirstRead, feed: PolicyFeed) {
    let PolicyFeed { updates, reachability, reload } = feed;
    loop {
        // Except before the first read, this waits for the next poll or for a request to reload.
        let must_reload = first_read == FirstRead::Pending
            || tokio::time::timeout(source.pause(), reload.notified()).await.is_ok();
        first_read = FirstRead::Done;
        let update = if must_reload { source.reload().await } else { source.poll().await };
        if let Some(now) = source.reach() {
            // Wake the service only if the source has become reachable or unreachable.
            reachability.send_if_modified(|before| {
                let trouble_changed = before.trouble.is_some() != now.trouble.is_some();
                *before = now.clone();
                trouble_changed
            });
        }
        if let Some(update) = update
            && updates.send(log_and_convert(update)).await.is_err()
        {
            return;
        }
    }
}

/// Logs the warnings and errors of an update, and converts it for the service.
pub fn log_and_convert(update: SourceUpdate) -> PolicyUpdate {
    match update {
        SourceUpdate::Valid { policy, commit, warnings } => {
            for Diagnostic { file, line, message, .. } in warnings {
                tracing::warn!("{}", output::escaped(&format!("{file}:{line}: {message}")));
            }
            PolicyUpdate::Valid { policy, commit }
        }
        SourceUpdate::Remembered { policy, commit } => {
            tracing::warn!("the last valid policies from before this start are in force for now");
            PolicyUpdate::Remembered { policy, commit }
        }
        SourceUpdate::Refused { sentence, faults, files: _ } => {
            if faults.is_empty() {
                tracing::error!("{}", output::escaped(&sentence));
            }
            for Diagnostic { file, line, message, help, .. } in faults {
                tracing::error!(
                    "{}",
                    output::escaped(&format!("{file}:{line}: {message}; {help}"))
                );
            }
            PolicyUpdate::Refused { sentence }
        }
    }
}
