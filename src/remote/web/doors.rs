//! The doors of `spot.yaml`, and the wait of a client for one of them: the same for a request over
//! HTTP and for a connection that is held.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use spot_backend::Secret;
use spot_model::door::{Caller, DoorCheck, Ignored};
use spot_planner::status::{DoorState, DoorView, Published};
use spot_service::{DoorVisits, TaskFaults};
use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

use super::probe::{self, DoorProbe};
use super::real_time;

/// The longest wait of a client.
pub(super) const WAITS_AT_MOST: Duration = Duration::from_secs(600);
/// A waiting client asks for a turn this often at most: a door may stay closed without a refusal,
/// for example while there is no valid policy.
const MIN_TURN_INTERVAL: Duration = Duration::from_secs(3);

#[derive(Clone)]
pub struct Doors {
    /// The tokens of the doors that have an HTTP route, by the door's name.
    pub(super) tokens: BTreeMap<String, Secret>,
    /// Where visitors reach the page, if that is known.
    pub(super) page_url: Option<String>,
    pub(super) visits: DoorVisits,
    pub(super) faults: TaskFaults,
    /// The requests to ignore, by the door's name. Doors that ignore none are missing here.
    pub(super) ignored: BTreeMap<String, Ignored>,
    probes: BTreeMap<String, Arc<DoorProbe>>,
    published: watch::Receiver<Arc<Published>>,
}

/// A door at the end of a wait.
pub(super) struct DoorOutcome {
    /// `None` before the first turn.
    pub view: Option<DoorView>,
    /// Set if the door is open but the service behind it does not answer yet; says why.
    pub probe_failure: Option<String>,
}

impl Doors {
    pub fn new(
        visits: DoorVisits,
        faults: TaskFaults,
        publications: watch::Receiver<Arc<Published>>,
        page_url: Option<String>,
    ) -> Doors {
        Doors {
            tokens: BTreeMap::new(),
            page_url,
            visits,
            faults,
            ignored: BTreeMap::new(),
            probes: BTreeMap::new(),
            published: publications,
        }
    }

    pub fn add(
        &mut self,
        name: &str,
        token: Option<Secret>,
        answers: Option<DoorCheck>,
        ignored: &Ignored,
    ) {
        if !ignored.is_empty() {
            self.ignored.insert(name.to_owned(), ignored.clone());
        }
        if let Some(token) = token {
            self.tokens.insert(name.to_owned(), token);
        }
        if let Some(check) = answers {
            self.probes.insert(name.to_owned(), Arc::new(DoorProbe::new(check)));
        }
    }

    /// Resets the probe of each door that is not open, so that its service is checked again after
    /// the next start. Runs until the service ends.
    pub async fn follow(mut self) {
        while self.published.changed().await.is_ok() {
            let published = self.published.borrow_and_update().clone();
            let not_open =
                published.status.doors.iter().filter(|door| door.state != DoorState::Open);
            for probe in not_open.filter_map(|door| self.probes.get(&door.name)) {
                probe.forget();
            }
        }
    }

    /// Notes who asks for the door, for the history.
    pub(super) fn note_client(&self, name: &str, client: IpAddr) {
        self.visits.record_call(name, Caller { client: client.to_canonical(), port: None });
    }

    /// The state of a door, for a request that does not count as use and wakes nothing.
    pub(super) async fn current_state(&self, name: &str) -> DoorOutcome {
        let published = self.published.borrow().clone();
        let view = published.status.doors.iter().find(|door| door.name == name).cloned();
        let probe_failure = self.probe_failure(name, view.as_ref()).await;
        DoorOutcome { view, probe_failure }
    }

    async fn probe_failure(&self, name: &str, view: Option<&DoorView>) -> Option<String> {
        let is_open = view.is_some_and(|door| door.state == DoorState::Open);
        if !is_open {
            return None;
        }
        self.probes.get(name)?.failure(name).await
    }

    /// Asks for the door, and waits until it is refused, or is open and its service answers: until
    /// `until` at most, and only while `may_wait` allows it.
    pub(super) async fn wait_for(
        &self,
        name: &str,
        until: Instant,
        mut may_wait: impl FnMut() -> bool,
    ) -> DoorOutcome {
        let mut publications = self.published.clone();
        let mut next_turn_request = real_time::now();

        loop {
            let published = publications.borrow_and_update().clone();
            let view = published.status.doors.iter().find(|door| door.name == name).cloned();
            let state = view.as_ref().map(|door| door.state);

            let needs_turn = matches!(state, None | Some(DoorState::Closed))
                && real_time::now() >= next_turn_request;
            if needs_turn {
                next_turn_request = real_time::now() + MIN_TURN_INTERVAL;
            }
            self.visits.record_request(name, needs_turn);

            let probe_failure = self.probe_failure(name, view.as_ref()).await;
            let is_decided = matches!(state, Some(DoorState::Open | DoorState::Refused));
            let is_over = is_decided && probe_failure.is_none();
            // A failed probe is repeated soon. Anything else changes only with a new status.
            let check_again_at =
                if probe_failure.is_some() { real_time::now() + probe::AGAIN_AFTER } else { until };
            let outcome = DoorOutcome { view, probe_failure };
            if is_over || real_time::now() >= until || !may_wait() {
                return outcome;
            }

            if let Ok(Err(_)) = timeout_at(check_again_at.min(until), publications.changed()).await
            {
                // The service has stopped.
                return outcome;
            }
        }
    }
}
