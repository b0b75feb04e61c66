//! An [`Operation`]: a move that has begun, with its purpose and its requests in flight. It never
//! contains future steps; those are planned anew each turn.
//!
//! A single total function, [`Operation::after`], is used both live and in replay: folding the
//! journal's events restores exactly what was in progress when the power failed. An event that
//! cannot follow is an [`OutOfOrder`] error, never ignored.

use std::collections::BTreeMap;
use std::fmt;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::WolTarget;
use crate::request::{Move, Request, RequestResult, WakeStep};

/// The number of an operation, unique in one journal and never reused.
pub type OperationId = u64;
/// The number of a request, unique in one journal and never reused.
pub type RequestId = u64;

/// The stage of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OperationStage {
    /// In progress.
    Open,
    /// Its purpose was seen to be reached.
    Done,
    /// It timed out or became impossible.
    Failed,
    /// The plan no longer wants it.
    Dropped,
}

/// The outcome of a request, as *observed*.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "became", rename_all = "snake_case")]
pub enum Outcome {
    /// Its effect was observed.
    Effective,
    /// It ended without its effect; the sentence is PVE's own, if there is one.
    Failed { sentence: String },
    /// A host that it needed went off before it had ended.
    HostLeft { sentence: String },
    /// It was looked up and never began, so it may be repeated.
    NeverBegan,
    /// PVE has lost its task, and its time passed without an effect.
    Overdue,
}

/// A request whose outcome has not been observed yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InFlight {
    pub request: Request,
    #[serde(rename = "asked")]
    pub requested_at: Timestamp,
    /// `None` between intent and answer; after a crash this means that it must be looked up.
    #[serde(rename = "answered")]
    pub result: Option<RequestResult>,
}

impl InFlight {
    /// Its task, if PVE has named one.
    pub fn upid(&self) -> Option<&String> {
        let Some(RequestResult::Accepted { task }) = &self.result else { return None };
        task.as_ref()
    }

    /// Whether it is known not to have been carried out.
    pub fn was_refused(&self) -> bool {
        matches!(
            self.result,
            Some(RequestResult::Undelivered { .. } | RequestResult::Refused { .. })
        )
    }
}

/// An event of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "event", rename_all = "snake_case")]
pub enum OperationEvent {
    /// Written before the request is sent.
    Intended {
        request_id: RequestId,
        request: Request,
        at: Timestamp,
        /// A power-off whose quorum was judged only by configured votes, the weaker evidence that
        /// the policy allows.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        by_configured_votes: bool,
    },
    /// Written after the answer.
    Answered { request_id: RequestId, answer: RequestResult },
    /// Written when the outcome was observed.
    Settled { request_id: RequestId, outcome: Outcome },
    /// The purpose was reached, given up, or is no longer wanted.
    Ended { stage: OperationStage, because: String },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    pub id: OperationId,
    pub purpose: Move,
    /// When it began. A wake whose first packets could not be sent begins anew when one leaves.
    pub since: Timestamp,
    pub stage: OperationStage,
    pub in_flight: BTreeMap<RequestId, InFlight>,
    /// How often `spot` tried to send wake-up packets, and when last.
    #[serde(rename = "volleys")]
    pub wake_rounds: u32,
    #[serde(rename = "last_volley")]
    pub last_wake_round: Option<Timestamp>,
    /// How many of those rounds could not be sent.
    #[serde(default)]
    pub failed_rounds: u32,
    /// The fingerprint of the wake settings with which packets were really sent; a successful test
    /// wake is valid for these settings.
    #[serde(default)]
    #[serde(rename = "print")]
    pub fingerprint: Option<String>,
    /// The policy changed in the meantime and packets were sent with different wake settings, so it
    /// is unknown which of them woke the host.
    #[serde(default)]
    #[serde(rename = "mixed")]
    pub settings_changed: bool,
    /// Why the last packets were not sent, if they were not.
    #[serde(default)]
    #[serde(rename = "unsent")]
    pub send_error: Option<String>,
    /// Which senders failed while others sent: the one that matters may be among them.
    #[serde(default)]
    #[serde(rename = "partly")]
    pub partial_failure: Option<String>,
    /// The ways that were tried, if the policy names them; the present one last.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ways: Vec<WakeAttempt>,
}

/// The attempt to wake a host by one of the ways that its policy names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WakeAttempt {
    pub way: String,
    pub since: Timestamp,
    pub rounds: u32,
    /// The rounds that are known to have had no effect.
    pub undelivered: u32,
    /// When the device first accepted a request to switch on. Reset when its plug is cut.
    #[serde(rename = "taken")]
    pub accepted_at: Option<Timestamp>,
    /// When its plug was to be switched off.
    pub cut: Option<Timestamp>,
}

impl WakeAttempt {
    fn intend(ways: &mut Vec<WakeAttempt>, step: &WakeStep, at: Timestamp) {
        let first = WakeAttempt {
            way: step.way.clone(),
            since: at,
            rounds: 0,
            undelivered: 0,
            accepted_at: None,
            cut: None,
        };
        let mut tried = ways.pop_if(|last| last.way == step.way).unwrap_or(first);
        tried.rounds += 1;
        if step.cut {
            tried.cut = Some(at);
            tried.accepted_at = None;
        }
        ways.push(tried);
    }

    fn answer(&mut self, step: &WakeStep, asked: Timestamp, answer: &RequestResult) {
        match answer {
            RequestResult::Sent { .. } | RequestResult::Accepted { .. } if !step.cut => {
                self.accepted_at.get_or_insert(asked);
            }
            RequestResult::Refused { .. } | RequestResult::Undelivered { .. } => {
                self.undelivered += 1
            }
            RequestResult::Sent { .. }
            | RequestResult::Accepted { .. }
            | RequestResult::Ambiguous { .. } => {}
        }
    }
}

/// An event that cannot follow: the journal is damaged, or `spot` has a bug.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("operation {id} ({stage:?}) cannot take the event {event}")]
pub struct OutOfOrder {
    pub id: OperationId,
    pub stage: OperationStage,
    pub event: &'static str,
}

impl Operation {
    pub fn begun(id: OperationId, purpose: Move, since: Timestamp) -> Operation {
        Operation {
            id,
            purpose,
            since,
            stage: OperationStage::Open,
            in_flight: BTreeMap::new(),
            wake_rounds: 0,
            last_wake_round: None,
            failed_rounds: 0,
            fingerprint: None,
            settings_changed: false,
            send_error: None,
            partial_failure: None,
            ways: Vec::new(),
        }
    }

    pub fn open(&self) -> bool {
        self.stage == OperationStage::Open
    }

    /// Why nothing was sent, if this is a wake by packets alone of which none has left.
    pub fn why_nothing_sent(&self) -> Option<&str> {
        let is_by_packets = self.ways.iter().all(|attempt| attempt.way == crate::PACKET);
        self.send_error.as_deref().filter(|_| is_by_packets && self.fingerprint.is_none())
    }

    /// The operation after `event`.
    ///
    /// An ended operation still accepts answers and outcomes of its requests in flight, because
    /// PVE finishes what it has accepted. It accepts no new intent and no second end.
    pub fn after(mut self, event: &OperationEvent) -> Result<Operation, OutOfOrder> {
        let out_of_order = |name| Err(OutOfOrder { id: self.id, stage: self.stage, event: name });
        match event {
            OperationEvent::Intended { request_id, request, at, by_configured_votes: _ } => {
                if self.stage != OperationStage::Open || self.in_flight.contains_key(request_id) {
                    return out_of_order("intended");
                }
                // Packets have no outcome of their own: the host is seen, or it is not.
                if let Request::Wake { step, .. } = request {
                    if let Some(step) = step {
                        WakeAttempt::intend(&mut self.ways, step, *at);
                    }
                    self.wake_rounds += 1;
                    self.last_wake_round = Some(*at);
                }
                let asked = InFlight { request: request.clone(), requested_at: *at, result: None };
                self.in_flight.insert(*request_id, asked);
            }
            OperationEvent::Answered { request_id, answer } => {
                match self.in_flight.get_mut(request_id) {
                    // Packets are done once they are sent.
                    Some(InFlight {
                        request: Request::Wake { targets, step, .. },
                        requested_at: asked,
                        ..
                    }) => {
                        if let Some((step, tried)) = step.as_ref().zip(self.ways.last_mut()) {
                            tried.answer(step, *asked, answer);
                        }
                        let fingerprint = match step {
                            Some(step) => step.fingerprint.clone(),
                            None => WolTarget::fingerprint(targets),
                        };
                        let asked = *asked;
                        self.in_flight.remove(request_id);
                        self.record_wake_result(answer, fingerprint, asked);
                    }
                    Some(asked) if asked.result.is_none() => asked.result = Some(answer.clone()),
                    Some(_) | None => return out_of_order("answered"),
                }
            }
            OperationEvent::Settled { request_id, .. } => {
                if self.in_flight.remove(request_id).is_none() {
                    return out_of_order("settled");
                }
            }
            OperationEvent::Ended { stage, .. } => match (self.stage, stage) {
                (
                    OperationStage::Open,
                    OperationStage::Done | OperationStage::Failed | OperationStage::Dropped,
                ) => self.stage = *stage,
                (OperationStage::Open, OperationStage::Open)
                | (OperationStage::Done | OperationStage::Failed | OperationStage::Dropped, _) => {
                    return out_of_order("ended");
                }
            },
        }
        Ok(self)
    }

    /// Records how a round of a wake ended. `fingerprint` is that of the settings it used.
    fn record_wake_result(&mut self, result: &RequestResult, fingerprint: String, at: Timestamp) {
        match result {
            RequestResult::Sent { .. } | RequestResult::Accepted { .. } => {
                if self.why_nothing_sent().is_some() {
                    self.since = at;
                }
                self.settings_changed |=
                    self.fingerprint.as_ref().is_some_and(|known| *known != fingerprint);
                self.fingerprint = Some(fingerprint);
                self.send_error = None;
                self.partial_failure = None;
                if let RequestResult::Sent { failures, .. } = result
                    && !failures.is_empty()
                {
                    self.partial_failure = Some(failures.join("; "));
                }
            }
            RequestResult::Refused { sentence }
            | RequestResult::Undelivered { sentence }
            | RequestResult::Ambiguous { sentence } => {
                self.send_error = Some(sentence.clone());
                self.failed_rounds += 1;
            }
        }
    }
}

impl fmt::Display for OperationEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            OperationEvent::Intended { request, by_configured_votes: false, .. } => {
                request.to_string()
            }
            OperationEvent::Intended { request, by_configured_votes: true, .. } => {
                format!("{request} (quorum judged by configured votes only)")
            }
            OperationEvent::Answered { answer, .. } => answer.to_string(),
            OperationEvent::Settled { outcome, .. } => match outcome {
                Outcome::Effective => "done".to_owned(),
                Outcome::Failed { sentence } | Outcome::HostLeft { sentence } => {
                    format!("failed: {sentence}")
                }
                Outcome::NeverBegan => "the requested action never started".to_owned(),
                Outcome::Overdue => "no result in time".to_owned(),
            },
            OperationEvent::Ended { stage, because } => match stage {
                OperationStage::Done | OperationStage::Open => format!("done: {because}"),
                OperationStage::Failed => format!("failed: {because}"),
                OperationStage::Dropped => format!("cancelled: {because}"),
            },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::HostName;

    fn at() -> Timestamp {
        Timestamp::UNIX_EPOCH
    }

    fn power_off() -> Request {
        Request::PowerOff { host: HostName::from("host3") }
    }

    fn events() -> [(&'static str, OperationEvent); 4] {
        [
            (
                "intended",
                OperationEvent::Intended {
                    request_id: 1,
                    request: power_off(),
                    at: at(),
                    by_configured_votes: false,
                },
            ),
            (
                "answered",
                OperationEvent::Answered {
                    request_id: 1,
                    answer: RequestResult::Accepted { task: None },
                },
            ),
            ("settled", OperationEvent::Settled { request_id: 1, outcome: Outcome::Effective }),
            (
                "ended",
                OperationEvent::Ended { stage: OperationStage::Done, because: "seen".into() },
            ),
        ]
    }

    /// Every combination of (stage, in flight?, answered?) with every event: which ones are in
    /// order.
    #[test]
    fn every_pair_of_stage_and_event_is_defined() {
        let mut table = String::new();
        for stage in [
            OperationStage::Open,
            OperationStage::Done,
            OperationStage::Failed,
            OperationStage::Dropped,
        ] {
            for (state, asked) in
                [("nothing", None), ("asked", Some(false)), ("answered", Some(true))]
            {
                let mut before = Operation::begun(7, Move::PowerOff("host3".into()), at());
                before.stage = stage;
                if let Some(answered) = asked {
                    let answered = answered.then_some(RequestResult::Accepted { task: None });
                    before.in_flight.insert(
                        1,
                        InFlight { request: power_off(), requested_at: at(), result: answered },
                    );
                }
                let taken: Vec<&str> = events()
                    .iter()
                    .filter(|(_, event)| before.clone().after(event).is_ok())
                    .map(|(name, _)| *name)
                    .collect();
                table += &format!("{stage:?} {state}: {}\n", taken.join(" "));
            }
        }
        assert_eq!(
            table,
            "Open nothing: intended ended\nOpen asked: answered settled ended\n\
             Open answered: settled ended\n\
             Done nothing: \nDone asked: answered settled\nDone answered: settled\n\
             Failed nothing: \nFailed asked: answered settled\nFailed answered: settled\n\
             Dropped nothing: \nDropped asked: answered settled\nDropped answered: settled\n"
        );
    }

    #[test]
    fn rounds_of_packets_are_counted() {
        let wake = Request::Wake { host: "host3".into(), targets: vec![], step: None };
        let operation = Operation::begun(1, Move::Wake("host3".into()), at())
            .after(&OperationEvent::Intended {
                request_id: 1,
                request: wake,
                at: at(),
                by_configured_votes: false,
            })
            .unwrap();
        assert_eq!((operation.wake_rounds, operation.last_wake_round), (1, Some(at())));
    }

    #[test]
    fn packets_with_other_wake_settings_prove_none() {
        let send = |wake: Operation, request_id, mac: &str| {
            let mac = mac.parse().unwrap();
            let relay = None;
            let way = WolTarget {
                mac,
                broadcast: None,
                interface: None,
                password_credential: None,
                relay,
            };
            let request = Request::Wake { host: "host3".into(), targets: vec![way], step: None };
            let at = at();
            let by_configured_votes = false;
            let answer = RequestResult::Sent { packets: 1, via: vec![], failures: vec![] };
            let asked = OperationEvent::Intended { request_id, request, at, by_configured_votes };
            let sent = OperationEvent::Answered { request_id, answer };
            wake.after(&asked).unwrap().after(&sent).unwrap()
        };
        let wake = Operation::begun(1, Move::Wake("host3".into()), at());
        let wake = send(send(wake, 1, "a8:a1:59:00:00:03"), 2, "a8:a1:59:00:00:03");
        assert!(!wake.settings_changed);
        assert!(send(wake, 3, "a8:a1:59:00:00:30").settings_changed);
    }
}
