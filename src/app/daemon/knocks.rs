//! Listens for wake-up packets while the policy in force has `knock: true` anywhere.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_backend::{Clock, WorkGuard};
use spot_io::wol::listener::KnockListener;
use spot_model::{Knock, Mac};
use spot_service::KnockTarget;
use tokio::sync::{mpsc, watch};

/// The pause before a port is tried again that another program uses.
const BIND_RETRY_DELAY: Duration = Duration::from_secs(60);

/// Never ends by itself. Errors go to `listen_error`.
pub async fn listen(
    mut watched_macs: watch::Receiver<BTreeMap<Mac, KnockTarget>>,
    listen_error: watch::Sender<Option<String>>,
    clock: impl Clock,
    knocks: mpsc::Sender<Knock>,
) {
    while watched_macs.wait_for(|watched_macs| !watched_macs.is_empty()).await.is_ok() {
        let mut listener = KnockListener::open().await;
        let mut reported = Vec::new();
        loop {
            let ports = listener.ports();
            let faults = listener.faults();
            if ports != reported {
                let shown: Vec<String> = ports.iter().map(u16::to_string).collect();
                tracing::info!("listening for wake-up packets at UDP ports {}", shown.join(", "));
                reported = ports;
            }
            let has_faults = !faults.is_empty();
            listen_error.send_replace(has_faults.then(|| faults.join("; ")));

            let waited_for = watched_macs.clone();
            let listening = async {
                let waited_for = |mac: Mac| waited_for.borrow().contains_key(&mac);
                // If the queue is full the service is busy, and the sender repeats its packets
                // anyway.
                listener.listen(&clock, waited_for, |knock| drop(knocks.try_send(knock))).await;
                // `listen` returns only if this machine cannot receive wake-up packets at all. Then
                // only the other branches of the `select!` end the wait.
                std::future::pending::<()>().await;
            };

            let retry_at = clock.now().monotonic + BIND_RETRY_DELAY;
            tokio::select! {
                () = listening => {}
                _unused = watched_macs.wait_for(BTreeMap::is_empty) => break,
                _guard = clock.sleep_until(retry_at, WorkGuard::untracked()), if has_faults => {}
            }
            listener.retry().await;
        }

        listen_error.send_replace(None);
    }
}
