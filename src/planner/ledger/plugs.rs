//! The smart plugs that `spot` has switched off for a wake, and must switch on again.
//!
//! A plug is listed as soon as `spot` intends to switch it off, before the request is sent. It
//! stays listed even if the wake ends, the policy changes or the service restarts.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use spot_model::HostName;
use spot_model::operation::{OperationEvent, RequestId};
use spot_model::request::{Request, RequestResult};

use super::entry::Entry;

/// The plugs, keyed by their name as a way to wake the host.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CutPlugs(BTreeMap<String, CutPlug>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CutPlug {
    pub host: HostName,
    /// The request that switched it off.
    pub cut_by: RequestId,
    /// The last request of a wake to switch it on.
    on_by: Option<RequestId>,
}

impl CutPlugs {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn contains(&self, way: &str) -> bool {
        self.0.contains_key(way)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&String, &CutPlug)> {
        self.0.iter()
    }

    pub(super) fn apply(&mut self, entry: &Entry) {
        if let Entry::Progress { event, .. } = entry {
            self.follow(event);
        } else if let Entry::PlugRestored { way, .. } = entry {
            self.0.remove(way);
        } else if let Entry::HostJoined { host, .. } | Entry::HostUp { host, .. } = entry {
            // The host has power again, whoever has switched it on. If the service has not tried to
            // restore the plug yet, it still does so from its own list.
            self.0.retain(|_, plug| plug.host != *host);
        }
    }

    fn follow(&mut self, event: &OperationEvent) {
        match event {
            OperationEvent::Intended { request_id, request, .. } => {
                let Request::Wake { host, step: Some(step), .. } = request else { return };
                if step.cut {
                    let plug = CutPlug { host: host.clone(), cut_by: *request_id, on_by: None };
                    self.0.insert(step.way.clone(), plug);
                } else if let Some(plug) = self.0.get_mut(&step.way) {
                    plug.on_by = Some(*request_id);
                }
            }
            // A plug is dropped once it was switched on, or if switching it off did not happen.
            OperationEvent::Answered { request_id, answer } => match answer {
                RequestResult::Sent { .. } | RequestResult::Accepted { .. } => {
                    self.0.retain(|_, plug| plug.on_by != Some(*request_id));
                }
                RequestResult::Refused { .. } | RequestResult::Undelivered { .. } => {
                    self.0.retain(|_, plug| plug.cut_by != *request_id);
                }
                RequestResult::Ambiguous { .. } => {}
            },
            OperationEvent::Settled { .. } | OperationEvent::Ended { .. } => {}
        }
    }
}
