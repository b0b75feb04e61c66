//! The loop around the turns: what triggers a turn, what ends the loop, and what systemd is told.
//!
//! Between turns it waits for the first of these: a command, a policy, or the next planned time.
//! What arrives during a turn waits for the next one, which then begins at once. On a stop signal
//! it finishes the current turn without new requests, which takes 10 s at most.

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use sd_notify::NotifyState;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{Notify, mpsc, watch};

use super::{Asking, Inbox, PolicyNews, Service, TurnReport, Visits};
use spot_model::Knock;
use spot_planner::ledger::Entry;
use spot_backend::Site;
use crate::io::policy_source::Reach;
use spot_planner::status::{HostShown, Status, plain};

/// The maximum number of commands in one turn; the others wait for the next.
const ASKS_A_TURN: usize = 64;

/// The channels through which commands and policies arrive.
pub struct Channels {
    pub asks: mpsc::Receiver<Asking>,
    pub policies: mpsc::Receiver<PolicyNews>,
    pub visits: Visits,
    pub knocks: mpsc::Receiver<Knock>,
}

impl<S: Site> Service<S> {
    /// Runs turns until `stop` resolves; then returns the site and the journal.
    pub async fn run(
        mut self,
        mut channels: Channels,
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
                tell_systemd(NotifyState::Ready);
                ready = true;
            }
            tell_systemd(NotifyState::Watchdog);
            tell_systemd(NotifyState::Status(&in_one_line(&report.picture.status)));
            if self.halting.load(Ordering::Relaxed) {
                break;
            }
            tokio::select! {
                biased;
                () = &mut stop => break,
                Some(asking) = channels.asks.recv() => inbox.asks.push(asking),
                Some(news) = channels.policies.recv() => inbox.policy = Some(news),
                Some(knock) = channels.knocks.recv() => inbox.knocks.push(knock),
                () = changed(&mut self.source) => {}
                () = channels.visits.notified() => {}
                () = signals.notified() => {}
                () = self.site.wait_until(report.revisit) => {}
            }
        }
        tell_systemd(NotifyState::Stopping);
        self.stop();
        (self.site, self.store)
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
        let entries: Vec<Entry> = self.energy.take().into_iter().chain([Entry::Stopped]).collect();
        if let Err(fault) = self.store.note(self.site.now(), &entries) {
            tracing::warn!("the end could not be written down: {}", fault.sentence());
        }
    }
}

impl Channels {
    /// For a service without channels and magic packets.
    pub fn new(asks: mpsc::Receiver<Asking>, policies: mpsc::Receiver<PolicyNews>) -> Channels {
        Channels { asks, policies, visits: Visits::default(), knocks: mpsc::channel(1).1 }
    }

    /// Takes what has arrived in the meantime.
    fn drain(&mut self, inbox: &mut Inbox) {
        while inbox.asks.len() < ASKS_A_TURN
            && let Ok(asking) = self.asks.try_recv()
        {
            inbox.asks.push(asking);
        }
        if inbox.policy.is_none() {
            inbox.policy = self.policies.try_recv().ok();
        }
        inbox.visits.extend(self.visits.take());
        while inbox.knocks.len() < ASKS_A_TURN
            && let Ok(knock) = self.knocks.try_recv()
        {
            inbox.knocks.push(knock);
        }
    }
}

/// Resolves when the source of policies is lost or found again.
async fn changed(source: &mut Option<watch::Receiver<Reach>>) {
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
        return plain(&trouble.sentence);
    }
    let one = |host: &HostShown| format!("{} {}", host.name, host.state);
    let mut hosts: Vec<String> = status.hosts.iter().take(HOSTS_AT_MOST).map(one).collect();
    if status.hosts.len() > HOSTS_AT_MOST {
        hosts.push("…".into());
    }
    let quorate = match status.quorate {
        Some(true) => "",
        Some(false) => "not quorate; ",
        None => "the cluster is not seen; ",
    };
    plain(&format!("{}: {quorate}{}", status.mode, hosts.join(", ")))
}

/// Notifies systemd, if it listens.
fn tell_systemd(state: NotifyState<'_>) {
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

/// Notifies `reload` on every SIGHUP; never ends by itself.
pub async fn hangups(reload: Arc<Notify>) -> std::io::Result<()> {
    let mut hangup = signal(SignalKind::hangup())?;
    while hangup.recv().await.is_some() {
        reload.notify_one();
    }
    Ok(())
}
