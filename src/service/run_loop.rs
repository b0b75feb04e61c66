//! The loop around the turns: what triggers a turn, what ends the loop, and what systemd is told.
//!
//! Between turns it waits for the first of these: a command, a policy, or the next planned time.
//! What arrives during a turn waits for the next one, which then begins at once. On a stop signal
//! it finishes the current turn without new requests, which takes 10 s at most, or a minute or
//! more if it waits for a slow BMC.

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use sd_notify::NotifyState;
use spot_backend::Backend;
use spot_backend::revision::Reachability;
use spot_model::Knock;
use spot_planner::ledger::Entry;
use spot_planner::status::{Status, escaped};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{Notify, mpsc, watch};

use super::{DoorVisits, Inbox, PolicyUpdate, Service, Submission, TurnReport};

/// The maximum number of commands in one turn; the others wait for the next.
const COMMANDS_PER_TURN: usize = 64;

/// The channels through which commands and policies arrive.
pub struct InboxReceivers {
    pub commands: mpsc::Receiver<Submission>,
    pub policies: mpsc::Receiver<PolicyUpdate>,
    pub visits: DoorVisits,
    pub knocks: mpsc::Receiver<Knock>,
}

impl<S: Backend> Service<S> {
    /// Runs turns until `stop` resolves; then returns the backend and the journal.
    pub async fn run(
        mut self,
        mut channels: InboxReceivers,
        stop: impl Future<Output = ()>,
    ) -> (S, crate::journal::JournalStore) {
        let mut stop = std::pin::pin!(stop);
        let mut inbox = Inbox::default();
        let mut ready = false;
        let signals = self.signals();

        loop {
            channels.drain(&mut inbox);
            let report = self.turn_until(&mut stop, std::mem::take(&mut inbox)).await;

            if !ready {
                notify_systemd(NotifyState::Ready);
                ready = true;
            }
            notify_systemd(NotifyState::Watchdog);
            notify_systemd(NotifyState::Status(&in_one_line(&report.published.status)));

            if self.halting.load(Ordering::Relaxed) {
                break;
            }
            tokio::select! {
                biased;
                () = &mut stop => break,
                Some(reload) = self.reloads.next() => self.reload(reload).await,
                Some(submission) = channels.commands.recv() => inbox.commands.push(submission),
                Some(update) = channels.policies.recv() => inbox.policy = Some(update),
                Some(knock) = channels.knocks.recv() => inbox.knocks.push(knock),
                () = changed(&mut self.source) => {}
                () = channels.visits.notified() => {}
                () = signals.notified() => {}
                () = self.backend.wait_until(report.revisit) => {}
            }
        }

        notify_systemd(NotifyState::Stopping);
        self.restore_all_plugs().await;
        self.stop();
        (self.backend.inner, self.store)
    }

    /// Runs one turn; if `stop` resolves during it, nothing new is requested.
    async fn turn_until(
        &mut self,
        stop: &mut Pin<&mut impl Future<Output = ()>>,
        inbox: Inbox,
    ) -> TurnReport {
        let halting = self.halting.clone();
        let mut turn = std::pin::pin!(self.turn(inbox));
        loop {
            let halted = halting.load(Ordering::Relaxed);
            tokio::select! {
                biased;
                () = stop.as_mut(), if !halted => halting.store(true, Ordering::Relaxed),
                report = &mut turn => return report,
            }
        }
    }

    /// Journals an orderly stop.
    fn stop(&mut self) {
        let mut entries = self.plugs.restored();
        entries.extend(self.energy.flush());
        entries.push(Entry::Stopped);
        if let Err(fault) = self.store.record(self.backend.now(), &entries) {
            tracing::warn!("the end could not be written down: {}", fault.sentence());
        }
    }
}

impl InboxReceivers {
    /// For a service without doors and magic packets.
    pub fn new(
        commands: mpsc::Receiver<Submission>,
        policies: mpsc::Receiver<PolicyUpdate>,
    ) -> InboxReceivers {
        InboxReceivers {
            commands,
            policies,
            visits: DoorVisits::default(),
            knocks: mpsc::channel(1).1,
        }
    }

    /// Takes what has arrived in the meantime.
    fn drain(&mut self, inbox: &mut Inbox) {
        while inbox.commands.len() < COMMANDS_PER_TURN
            && let Ok(submission) = self.commands.try_recv()
        {
            inbox.commands.push(submission);
        }
        if inbox.policy.is_none() {
            inbox.policy = self.policies.try_recv().ok();
        }
        inbox.visits.extend(self.visits.take_visited());
        inbox.calls.extend(self.visits.take_calls());
        while inbox.knocks.len() < COMMANDS_PER_TURN
            && let Ok(knock) = self.knocks.try_recv()
        {
            inbox.knocks.push(knock);
        }
    }
}

/// Resolves when the source of policies is lost or found again.
async fn changed(source: &mut Option<watch::Receiver<Reachability>>) {
    if let Some(source) = source
        && source.changed().await.is_ok()
    {
        return;
    }
    // The source has ended, or there never was one.
    std::future::pending().await
}

/// The line in `systemctl status`: the current problem, or the state of every host.
fn in_one_line(status: &Status) -> String {
    /// A list of 32 hosts with long names would fill a paragraph.
    const HOSTS_AT_MOST: usize = 12;

    if let Some(trouble) = &status.trouble {
        return escaped(&trouble.sentence);
    }

    let mut hosts: Vec<String> = status
        .hosts
        .iter()
        .take(HOSTS_AT_MOST)
        .map(|host| format!("{} {}", host.name, host.state))
        .collect();
    if status.hosts.len() > HOSTS_AT_MOST {
        hosts.push("…".into());
    }

    let quorate = match status.quorate {
        Some(true) => "",
        Some(false) => "not quorate; ",
        None => "PVE cannot be read; ",
    };
    escaped(&format!("{}: {quorate}{}", status.mode, hosts.join(", ")))
}

/// Notifies systemd, if it listens.
fn notify_systemd(state: NotifyState<'_>) {
    if let Err(fault) = sd_notify::notify(&[state]) {
        tracing::warn!("systemd could not be told: {fault}");
    }
}

/// Resolves on SIGTERM or SIGINT.
pub async fn terminated() -> std::io::Result<()> {
    let mut term = signal(SignalKind::terminate())?;
    let mut int = signal(SignalKind::interrupt())?;
    tokio::select! {
        _ = term.recv() => {}
        _ = int.recv() => {}
    }
    Ok(())
}

/// Notifies `reload` on every SIGHUP; never ends by itself. The signal is caught from this call on,
/// because it would end the process, and systemd may send it as soon as the service is ready.
pub fn hangups(reload: Arc<Notify>) -> impl Future<Output = std::io::Result<()>> {
    let hangup = signal(SignalKind::hangup());
    async move {
        let mut hangup = hangup?;
        while hangup.recv().await.is_some() {
            reload.notify_one();
        }
        Ok(())
    }
}
