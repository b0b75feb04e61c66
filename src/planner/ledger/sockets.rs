//! The sockets that `spot` has switched off, and owes to switch on again.
//!
//! The debt begins with the intent, before the request is sent. It outlasts the wake, the policy
//! and the process that began it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use spot_model::HostName;
use spot_model::request::{Request, RequestResult};
use spot_model::undertaking::{RequestId, UndertakingEvent};

use super::entry::Entry;

/// By the name of the way.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CutSockets(BTreeMap<String, CutSocket>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CutSocket {
    pub host: HostName,
    /// The request that switched it off.
    pub cut_by: RequestId,
    /// The last request of a wake to switch it on.
    on_by: Option<RequestId>,
}

impl CutSockets {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn contains(&self, way: &str) -> bool {
        self.0.contains_key(way)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&String, &CutSocket)> {
        self.0.iter()
    }

    pub(super) fn apply(&mut self, entry: &Entry) {
        if let Entry::Progress { event, .. } = entry {
            self.follow(event);
        } else if let Entry::SocketRestored { way, .. } = entry {
            self.0.remove(way);
        } else if let Entry::HostJoined { host, .. } | Entry::HostUp { host, .. } = entry {
            // Whoever switched it on, the host has power. A socket that was not tried yet still is.
            self.0.retain(|_, socket| socket.host != *host);
        }
    }

    fn follow(&mut self, event: &UndertakingEvent) {
        match event {
            UndertakingEvent::Intended { request_id, request, .. } => {
                let Request::Wake { host, step: Some(step), .. } = request else { return };
                if step.cut {
                    let socket = CutSocket { host: host.clone(), cut_by: *request_id, on_by: None };
                    self.0.insert(step.way.clone(), socket);
                } else if let Some(socket) = self.0.get_mut(&step.way) {
                    socket.on_by = Some(*request_id);
                }
            }
            UndertakingEvent::Answered { request_id, answer } => match answer {
                RequestResult::Sent { .. } | RequestResult::Accepted { .. } => {
                    self.0.retain(|_, socket| socket.on_by != Some(*request_id));
                }
                RequestResult::Refused { .. } | RequestResult::Undelivered { .. } => {
                    self.0.retain(|_, socket| socket.cut_by != *request_id);
                }
                RequestResult::Ambiguous { .. } => {}
            },
            UndertakingEvent::Settled { .. } | UndertakingEvent::Ended { .. } => {}
        }
    }
}
