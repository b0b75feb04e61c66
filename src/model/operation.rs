//! An [`Operation`]: a wake, power-off or other [`Move`] that has begun, with its requests in
//! flight. It never contains future steps; those are planned anew each turn.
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
    /// Written after the response. `answer` becomes the [`InFlight::result`].
    Answered { request_id: RequestId, answer: RequestResult },
    /// Written when the outcome was observed.
    Settled { request_id: RequestId, outcome: Outcome },
    /// The purpose was reached, given up, or is no longer wanted. [`Operation::after`] rejects the
    /// stage `Open` here.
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

    // Only wakes use the remaining fields.
    /// How often `spot` tried to send wake-up packets, and when last.
    #[serde(rename = "volleys")]
    pub wake_rounds: u32,
    #[serde(rename = "last_volley")]
    pub last_wake_round: Option<Timestamp>,
    /// How many of those rounds are not known to have been sent. Unlike
    /// [`WakeAttempt::undelivered`], this includes those with an ambiguous result.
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
    /// The attempts with each wake method, if the policy names methods; the present one last.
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
    fn intend(attempts: &mut Vec<WakeAttempt>, step: &WakeStep, at: Timestamp) {
        if attempts.last().is_none_or(|last| last.way != step.way) {
            attempts.push(WakeAttempt {
                way: step.way.clone(),
                since: at,
                rounds: 0,
                undelivered: 0,
                accepted_at: None,
                cut: None,
            });
        }
        let attempt = attempts.last_mut().expect("there is an attempt with this wake method");

        attempt.rounds += 1;
        if step.cut {
            attempt.cut = Some(at);
            attempt.accepted_at = None;
        }
    }

    fn record_result(&mut self, step: &WakeStep, requested_at: Timestamp, result: &RequestResult) {
        match result {
            RequestResult::Sent { .. } | RequestResult::Accepted { .. } if !step.cut => {
                self.accepted_at.get_or_insert(requested_at);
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
        // The fingerprint is set by the first round that is sent.
        let has_sent = self.fingerprint.is_some();

        if is_by_packets && !has_sent { self.send_error.as_deref() } else { None }
    }

    /// The operation after `event`.
    ///
    /// An ended operation still accepts answers and outcomes of its requests in flight, because
    /// PVE finishes what it has accepted. It accepts no new intent and no second end.
    pub fn after(mut self, event: &OperationEvent) -> Result<Operation, OutOfOrder> {
        match event {
            OperationEvent::Intended { request_id, request, at, by_configured_votes: _ } => {
                if !self.open() || self.in_flight.contains_key(request_id) {
                    return Err(self.out_of_order("intended"));
                }

                // Packets have no outcome of their own: the host is seen, or it is not.
                if let Request::Wake { step, .. } = request {
                    if let Some(step) = step {
                        WakeAttempt::intend(&mut self.ways, step, *at);
                    }
                    self.wake_rounds += 1;
                    self.last_wake_round = Some(*at);
                }

                let in_flight =
                    InFlight { request: request.clone(), requested_at: *at, result: None };
                self.in_flight.insert(*request_id, in_flight);
            }
            OperationEvent::Answered { request_id, answer } => {
                self.record_result(*request_id, answer)?;
            }
            OperationEvent::Settled { request_id, .. } => {
                if self.in_flight.remove(request_id).is_none() {
                    return Err(self.out_of_order("settled"));
                }
            }
            OperationEvent::Ended { stage, .. } => {
                if !self.open() || *stage == OperationStage::Open {
                    return Err(self.out_of_order("ended"));
                }
                self.stage = *stage;
            }
        }

        Ok(self)
    }

    fn out_of_order(&self, event: &'static str) -> OutOfOrder {
        OutOfOrder { id: self.id, stage: self.stage, event }
    }

    fn record_result(
        &mut self,
        request_id: RequestId,
        result: &RequestResult,
    ) -> Result<(), OutOfOrder> {
        let Some(in_flight) = self.in_flight.get_mut(&request_id) else {
            return Err(self.out_of_order("answered"));
        };

        if let Request::Wake { targets, step, .. } = &in_flight.request {
            let requested_at = in_flight.requested_at;
            if let Some(step) = step
                && let Some(attempt) = self.ways.last_mut()
            {
                attempt.record_result(step, requested_at, result);
            }
            let fingerprint = match step {
                Some(step) => step.fingerprint.clone(),
                None => WolTarget::fingerprint(targets),
            };

            // Packets are done once they are sent.
            self.in_flight.remove(&request_id);
            self.record_wake_result(result, fingerprint, requested_at);
            return Ok(());
        }

        if in_flight.result.is_some() {
            return Err(self.out_of_order("answered"));
        }
        in_flight.result = Some(result.clone());
        Ok(())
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

    fn intended(request_id: RequestId, request: Request) -> OperationEvent {
        OperationEvent::Intended { request_id, request, at: at(), by_configured_votes: false }
    }

    fn events() -> [(&'static str, OperationEvent); 4] {
        [
            ("intended", intended(1, power_off())),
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
        let asked = InFlight { request: power_off(), requested_at: at(), result: None };
        let answered =
            InFlight { result: Some(RequestResult::Accepted { task: None }), ..asked.clone() };

        let mut table = String::new();
        for stage in [
            OperationStage::Open,
            OperationStage::Done,
            OperationStage::Failed,
            OperationStage::Dropped,
        ] {
            for (state, in_flight) in
                [("nothing", None), ("asked", Some(&asked)), ("answered", Some(&answered))]
            {
                let mut before = Operation::begun(7, Move::PowerOff("host3".into()), at());
                before.stage = stage;
                if let Some(in_flight) = in_flight {
                    before.in_flight.insert(1, in_flight.clone());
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
            "Open nothing: intended ended\n\
             Open asked: answered settled ended\n\
             Open answered: settled ended\n\
             Done nothing: \n\
             Done asked: answered settled\n\
             Done answered: settled\n\
             Failed nothing: \n\
             Failed asked: answered settled\n\
             Failed answered: settled\n\
             Dropped nothing: \n\
             Dropped asked: answered settled\n\
             Dropped answered: settled\n"
        );
    }

    #[test]
    fn rounds_of_packets_are_counted() {
        let wake = Request::Wake { host: "host3".into(), targets: vec![], step: None };
        let operation = Operation::begun(1, Move::Wake("host3".into()), at())
            .after(&intended(1, wake))
            .unwrap();
        assert_eq!((operation.wake_rounds, operation.last_wake_round), (1, Some(at())));
    }

    #[test]
    fn changed_wake_settings_are_detected() {
        let send = |wake: Operation, request_id, mac: &str| {
            let target = WolTarget {
                mac: mac.parse().unwrap(),
                broadcast: None,
                interface: None,
                password_credential: None,
                relay: None,
            };
            let request = Request::Wake { host: "host3".into(), targets: vec![target], step: None };
            let answer = RequestResult::Sent { packets: 1, via: vec![], failures: vec![] };
            let sent = OperationEvent::Answered { request_id, answer };
            wake.after(&intended(request_id, request)).unwrap().after(&sent).unwrap()
        };

        let wake = Operation::begun(1, Move::Wake("host3".into()), at());
        let wake = send(send(wake, 1, "a8:a1:59:00:00:03"), 2, "a8:a1:59:00:00:03");
        assert!(!wake.settings_changed);
        assert!(send(wake, 3, "a8:a1:59:00:00:30").settings_changed);
    }
}
