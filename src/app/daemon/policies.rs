//! Polls the source of the policies, and sends its updates to the service.

use std::sync::Arc;
use std::time::Duration;

use spot_io::policy_source::{PolicySource, Reachability, SourceUpdate};
use spot_planner::status::{PolicyView, Published, ServiceTrouble};
use spot_policy::text::Diagnostic;
use spot_service::PolicyUpdate;
use spot_service::alerts::{REFUSED_POLICY_REMEDY, refused_policy_sentence};
use tokio::sync::{Notify, mpsc, watch};

use crate::terminal::output;

/// How long `spot reload` and `spot edit` wait until the policies are in force. Their client gives
/// up after 45 seconds.
const READ_WITHIN: Duration = Duration::from_secs(15);

/// The channels between a source of policies and the service.
#[derive(Clone)]
pub struct PolicyFeed {
    pub updates: mpsc::Sender<PolicyUpdate>,
    pub reachability: watch::Sender<Reachability>,
    /// Asks [`follow`] to read the source at once.
    pub reload: Arc<Notify>,
    pub reads: watch::Sender<Reads>,
}

/// The reads of the source, which are numbered from 1.
#[derive(Default)]
pub struct Reads {
    last_started: u64,
    last_finished: u64,
    /// Why the newest policies are not in force after the last finished read.
    trouble: Option<ServiceTrouble>,
    /// The commit of the last valid policy that was sent to the service.
    commit: Option<String>,
}

impl Reads {
    /// Whether `policy` is the result of the last finished read, or that read has failed.
    fn is_settled(&self, policy: &PolicyView) -> bool {
        let is_in_force = policy.commit == self.commit && policy.refused.is_none();
        is_in_force || self.commit.is_none() || self.trouble.is_some()
    }
}

impl PolicyFeed {
    pub fn new(updates: mpsc::Sender<PolicyUpdate>) -> PolicyFeed {
        PolicyFeed {
            updates,
            reachability: watch::Sender::default(),
            reload: Arc::default(),
            reads: watch::Sender::default(),
        }
    }

    /// Has the source read at once. The future ends when the service has `published` a status with
    /// the newest policies, or tells why they are not in force.
    pub fn read_now(
        &self,
        mut published: watch::Receiver<Arc<Published>>,
    ) -> impl Future<Output = Option<ServiceTrouble>> + use<> {
        let mut reads = self.reads.subscribe();
        // A fetch that is in progress may have missed the push.
        let outdated = reads.borrow().last_started;
        self.reload.notify_one();

        async move {
            let mut unfinished = "the policies are still being read";
            let settled = async {
                reads.wait_for(|reads| reads.last_finished > outdated).await.ok()?;
                unfinished = "the new policy is not in force yet";
                // The newest read counts, because the source may change again during the wait.
                published
                    .wait_for(|now| reads.borrow().is_settled(&now.status.policy))
                    .await
                    .ok()?;
                Some(reads.borrow().trouble.clone())
            };

            let result = tokio::time::timeout(READ_WITHIN, settled).await;
            result.ok().flatten().unwrap_or_else(|| {
                Some(ServiceTrouble {
                    sentence: unfinished.to_owned(),
                    remedy: "`spot status` will show the result".to_owned(),
                })
            })
        }
    }
}

/// Whether the source was read just before [`follow`] starts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FirstRead {
    Done,
    Pending,
}

/// Polls the source and forwards its updates, until the service no longer receives them.
pub async fn follow(mut source: PolicySource, mut first_read: FirstRead, feed: PolicyFeed) {
    let PolicyFeed { updates, reachability, reload, reads } = feed;
    // A branch reports each commit only once, so its refusal is kept for later reloads.
    let mut refusal = None;
    let mut last_valid = None;

    loop {
        // Except before the first read, this waits for the next poll or for a request to reload.
        let must_reload = first_read == FirstRead::Pending
            || tokio::time::timeout(source.pause(), reload.notified()).await.is_ok();
        first_read = FirstRead::Done;

        reads.send_modify(|reads| reads.last_started += 1);
        let update = if must_reload { source.reload().await } else { source.poll().await };
        if let Some(now) = source.reach() {
            // Wake the service only if the source has become reachable or unreachable.
            reachability.send_if_modified(|before| {
                let trouble_changed = before.trouble.is_some() != now.trouble.is_some();
                *before = now.clone();
                trouble_changed
            });
        }

        match &update {
            Some(SourceUpdate::Refused { sentence, .. }) => refusal = Some(sentence.clone()),
            Some(SourceUpdate::Valid { commit, .. } | SourceUpdate::Remembered { commit, .. }) => {
                refusal = None;
                last_valid = Some(commit.id.clone());
            }
            None => {}
        }
        if let Some(update) = update
            && updates.send(log_and_convert(update)).await.is_err()
        {
            return;
        }

        reads.send_modify(|reads| {
            reads.last_finished = reads.last_started;
            reads.trouble = trouble(&source, refusal.as_deref());
            reads.commit.clone_from(&last_valid);
        });
    }
}

/// Why the newest policies of `source` are not in force, given the `refusal` of the last ones read.
fn trouble(source: &PolicySource, refusal: Option<&str>) -> Option<ServiceTrouble> {
    let (sentence, remedy) = match source.reach().and_then(|reach| reach.trouble.clone()) {
        Some(unreachable) => (unreachable, "run `spot reload` again after the fix"),
        None => (refused_policy_sentence(refusal?), REFUSED_POLICY_REMEDY),
    };
    Some(ServiceTrouble { sentence, remedy: remedy.to_owned() })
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
