//! Brings the news of the source of policies to the service.

use std::sync::Arc;

use spot_io::policy_source::{PolicySource, Reachability, SourceUpdate};
use spot_policy::text::Diagnostic;
use spot_service::PolicyUpdate;
use tokio::sync::{Notify, mpsc, watch};

use crate::terminal::output;

/// The channels between a source of policies and the service.
#[derive(Clone)]
pub struct PolicyFeed {
    pub news: mpsc::Sender<PolicyUpdate>,
    pub reach: watch::Sender<Reachability>,
    /// Makes it read the source at once.
    pub reload: Arc<Notify>,
}

/// Polls the source of policies and forwards its news; never ends by itself. `looked`: the source
/// was polled a moment ago.
pub async fn follow(mut source: PolicySource, looked: bool, feed: PolicyFeed) {
    let PolicyFeed { news, reach, reload } = feed;
    let mut found = None;
    let mut begun = looked;
    loop {
        if let Some(found) = found.take()
            && news.send(policy_news(found)).await.is_err()
        {
            return;
        }
        let asked = !begun || tokio::time::timeout(source.pause(), reload.notified()).await.is_ok();
        begun = true;
        found = if asked { source.reload().await } else { source.poll().await };
        if let Some(now) = source.reach() {
            // Only a change that is displayed is worth a turn of its own.
            reach.send_if_modified(|before| {
                let trouble_changed = before.trouble.is_some() != now.trouble.is_some();
                *before = now.clone();
                trouble_changed
            });
        }
    }
}

/// The source's news for the service; the log has all errors.
pub fn policy_news(news: SourceUpdate) -> PolicyUpdate {
    match news {
        SourceUpdate::Valid { policy, commit, warnings } => {
            for Diagnostic { file, line, message, .. } in warnings {
                tracing::warn!("{}", output::plain(&format!("{file}:{line}: {message}")));
            }
            PolicyUpdate::Valid { policy, commit }
        }
        SourceUpdate::Remembered { policy, commit } => {
            tracing::warn!("the last valid policies from before this start are in force for now");
            PolicyUpdate::Remembered { policy, commit }
        }
        SourceUpdate::Refused { sentence, faults, files: _ } => {
            if faults.is_empty() {
                tracing::error!("{}", output::plain(&sentence));
            }
            for Diagnostic { file, line, message, help, .. } in faults {
                tracing::error!("{}", output::plain(&format!("{file}:{line}: {message}; {help}")));
            }
            PolicyUpdate::Refused { sentence }
        }
    }
}
