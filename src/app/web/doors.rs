//! The doors of `spot.yaml`, and the wait of a client for one of them: the same for a request over
//! HTTP and for a connection that is held.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

use super::guard::{self, Password};
use super::probe::{self, Probe};
use spot_model::door::Answers;
use crate::service::Visits;
use spot_planner::status::{DoorShown, DoorState, Picture};

/// The longest wait of a client.
pub(super) const WAITS_AT_MOST: Duration = Duration::from_secs(600);
/// A waiting client asks for a turn this often at most: a door may stay closed without a refusal,
/// for example while there is no valid policy.
const RINGS_EVERY: Duration = Duration::from_secs(3);

#[derive(Clone)]
pub struct Doors {
    /// The tokens of the doors that have an HTTP route, by the door's name.
    pub(super) tokens: BTreeMap<String, Password>,
    /// Where visitors reach the page, if that is known.
    pub(super) page_url: Option<String>,
    pub(super) visits: Visits,
    probes: BTreeMap<String, Arc<Probe>>,
    pictures: watch::Receiver<Arc<Picture>>,
}

/// A door at the end of a wait.
pub(super) struct Standing {
    /// `None` before the first turn.
    pub shown: Option<DoorShown>,
    /// Set if the door is open but the service behind it does not answer yet; says why.
    pub silence: Option<String>,
}

impl Doors {
    pub fn new(
        visits: Visits,
        pictures: watch::Receiver<Arc<Picture>>,
        page_url: Option<String>,
    ) -> Doors {
        Doors { tokens: BTreeMap::new(), page_url, visits, probes: BTreeMap::new(), pictures }
    }

    pub fn add(&mut self, name: &str, token: Option<Password>, answers: Option<Answers>) {
        self.tokens.extend(token.map(|token| (name.to_owned(), token)));
        self.probes.extend(answers.map(|what| (name.to_owned(), Arc::new(Probe::new(what)))));
    }

    /// Notices doors that close while no client waits; ends with the service.
    pub async fn follow(mut self) {
        while self.pictures.changed().await.is_ok() {
            let picture = self.pictures.borrow_and_update().clone();
            let shut = picture.status.doors.iter().filter(|door| door.state != DoorState::Open);
            shut.filter_map(|door| self.probes.get(&door.name)).for_each(|probe| probe.forget());
        }
    }

    /// Asks for the door, and waits until it is refused, or is open and its service answers: until
    /// `until` at most, and only while `may_wait` allows it.
    pub(super) async fn wait_for(
        &self,
        name: &str,
        until: Instant,
        mut may_wait: impl FnMut() -> bool,
    ) -> Standing {
        let mut pictures = self.pictures.clone();
        let mut rings = guard::now();
        loop {
            let picture = pictures.borrow_and_update().clone();
            let shown = picture.status.doors.iter().find(|door| door.name == name).cloned();
            let state = shown.as_ref().map(|door| door.state);
            let ring = matches!(state, None | Some(DoorState::Closed)) && guard::now() >= rings;
            if ring {
                rings = guard::now() + RINGS_EVERY;
            }
            self.visits.ask(name, ring);
            let silence = match self.probes.get(name) {
                Some(probe) if state == Some(DoorState::Open) => probe.silence().await,
                Some(_) | None => None,
            };
            let over =
                silence.is_none() && matches!(state, Some(DoorState::Open | DoorState::Refused));
            let again = if silence.is_some() { guard::now() + probe::AGAIN_AFTER } else { until };
            let standing = Standing { shown, silence };
            if over || guard::now() >= until || !may_wait() {
                return standing;
            }
            if let Ok(Err(_)) = timeout_at(again.min(until), pictures.changed()).await {
                // The service has stopped.
                return standing;
            }
        }
    }
}
