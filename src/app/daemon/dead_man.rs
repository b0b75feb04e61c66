//! The dead man's URL: an external monitor is called while turns end, and alerts the owner if the
//! calls stop because `spot` has ended, hangs, keeps crashing or has no network.
//!
//! Calls run beside the turns: one at a time, with a timeout, and again soon after a failure. Turns
//! that end between two calls share the later one. The URL is often a secret, so it is in no log line.
//!
//! **Does not know:** whether the turn was successful, only that it ended.

use std::sync::Arc;
use std::time::Duration;

use spot_backend::{Clock, RealClock, WorkGuard};
use spot_io::http::{Proxy, USER_AGENT, cause, client};
use spot_io::request_log::{logged, ok};
use spot_messages::BlockCode;
use spot_planner::blocked;
use spot_planner::status::Published;
use spot_service::TaskFaults;
use tokio::sync::watch;

use crate::config::DeadMan;

/// Longer than any such service takes to answer; turns never wait for it.
const LIMIT: Duration = Duration::from_secs(10);
/// The shortest time between two calls without `every`, and before a failed call is repeated. Turns
/// come every second during a wake, but Healthchecks.io allows only five calls a minute.
const PAUSE: Duration = Duration::from_secs(20);

/// Calls the monitor after turns, until the service ends.
pub(super) async fn call(
    dead_man: DeadMan,
    mut turns: watch::Receiver<Arc<Published>>,
    faults: TaskFaults,
) {
    let client = match client(Proxy::FromEnvironment).timeout(LIMIT).user_agent(USER_AGENT).build()
    {
        Ok(client) => client,
        Err(why) => {
            return tracing::error!(
                "the URL of the dead man's switch cannot be called: {}",
                cause(why)
            );
        }
    };

    let clock = RealClock::trusted();
    let mut fault = None;
    let mut repeats_a_call = false;
    // The first completed turn counts too.
    turns.mark_unchanged();
    while turns.changed().await.is_ok() {
        if turns
            .borrow()
            .status
            .warnings()
            .any(|problem| problem.code == BlockCode::ServiceCrashing)
        {
            continue;
        }

        let began = clock.now().monotonic;
        let request = async {
            match client.get(dead_man.url.reveal()).send().await {
                Ok(answer) if answer.status().is_success() => Ok(()),
                Ok(answer) => Err(format!("it responds with {}", answer.status())),
                Err(why) => Err(cause(why)),
            }
        };
        let outcome = logged("monitor", "dead_man", request, ok).await;

        match &outcome {
            Err(why) if fault.is_none() => {
                tracing::warn!("the URL of the dead man's switch cannot be reached: {why}")
            }
            Ok(()) if fault.is_some() => {
                tracing::info!("the URL of the dead man's switch can be reached again")
            }
            Ok(()) | Err(_) => {}
        }
        fault = outcome.err().map(|why| faults.add(blocked!("dead_man_failing", why)));

        let mut pause = dead_man.every.unwrap_or(PAUSE);
        // A failed call waits neither for `every` nor for a new turn. Otherwise one lost call would
        // make the monitor report a dead service.
        if fault.is_some() {
            pause = pause.min(PAUSE);
        }
        let _guard = clock.sleep_until(began + pause, WorkGuard::untracked()).await;

        // Each turn is good for one repetition, or the calls would go on while the service hangs.
        let has_new_turn = turns.has_changed().unwrap_or(false);
        repeats_a_call = fault.is_some() && !has_new_turn && !repeats_a_call;
        if repeats_a_call {
            turns.mark_changed();
        }
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use spot_backend::Secret;
    use spot_planner::status::Status;
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn a_failed_call_is_repeated_only_once_without_a_new_turn() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let url = Secret::new(format!("http://{}/", listener.local_addr().expect("bound")));
        let dead_man = DeadMan { url, every: Some(Duration::ZERO) };
        let published = Arc::new(Published::unplanned(Status::blank(Timestamp::UNIX_EPOCH)));
        let (service, turns) = watch::channel(published.clone());

        // The service ends one last turn, and the monitor hangs up on every call.
        let mut calls = 0;
        let monitor = async {
            service.send_replace(published);
            drop(service);
            while calls < 5 {
                drop(listener.accept().await.expect("a call"));
                calls += 1;
            }
        };
        tokio::select! {
            biased;
            () = call(dead_man, turns, TaskFaults::default()) => {}
            () = monitor => {}
        }

        assert_eq!(calls, 2);
    }
}
