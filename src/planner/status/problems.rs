//! A problem as all interfaces show it. The service keeps the list of them.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
pub use spot_messages::problems::{AlertKind, Severity};
use spot_messages::{BlockCode, Text};
use spot_model::{HostName, Vmid};
use spot_policy::AcceptedProblem;

use super::{BlockView, Status};
use crate::facts::Nuance;

/// Something that is not as the policy says, until it is seen to work again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Problem {
    pub code: BlockCode,
    pub host: Option<HostName>,
    pub guest: Option<Vmid>,
    /// The name of the door, backup job, storage or policy that it is about.
    pub part: Option<String>,
    /// What sets it apart from another problem with the same code and subject; absent for most.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nuance: Option<Nuance>,
    pub kind: AlertKind,
    pub severity: Severity,
    pub since: Timestamp,
    /// When it had lasted long enough for a notification. Only a fault and `ha_no_spare_vote` are
    /// listed before that.
    pub raised: Option<Timestamp>,
    /// What is wrong, and the cause if that is known.
    pub sentence: String,
    pub remedy: Text,
    /// Its causes, if it has several that each need their own remedy. A notification leaves them
    /// out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub details: Vec<ProblemDetail>,
    /// Whether `/ok` answers 503 because of it.
    pub fault: bool,
    /// The policy names it under `accept`, so it is not sent.
    pub accepted: bool,
}

/// One of several causes of a problem.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ProblemDetail {
    /// The guest that it is about, if any.
    pub guest: Option<Vmid>,
    pub sentence: String,
    pub remedy: Text,
}

/// What a problem or an event is about. The owner is told once for each key.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ProblemKey {
    pub code: BlockCode,
    pub host: Option<HostName>,
    pub guest: Option<Vmid>,
    pub part: Option<String>,
    pub nuance: Option<Nuance>,
}

/// How far a problem or an event has come. One that has ended is kept for two minutes, in which it
/// may turn out not to be over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// It has not lasted for its delay, or another problem explains it.
    Pending,
    Open,
    /// What had failed was seen to work again.
    Solved,
    /// It has ended although nothing was mended, so no all-clear is sent.
    Dropped,
}

impl ProblemKey {
    pub fn of_cluster(code: BlockCode) -> ProblemKey {
        ProblemKey { code, ..ProblemKey::default() }
    }

    pub fn of_host(code: BlockCode, host: &HostName) -> ProblemKey {
        ProblemKey { host: Some(host.clone()), ..ProblemKey::of_cluster(code) }
    }
}

impl From<&BlockView> for ProblemKey {
    fn from(block: &BlockView) -> ProblemKey {
        // A guest that was left off is the same news on whichever host it lies.
        let host = if block.code == BlockCode::GuestOff { None } else { block.host.clone() };
        // A guest that is down has one problem, whatever it waits for.
        let nuance = match block.nuance {
            Some(Nuance::InTurn | Nuance::AfterDrain) => None,
            other => other,
        };
        let BlockView { code, guest, part, .. } = block;
        ProblemKey { code: code.clone(), host, guest: *guest, part: part.clone(), nuance }
    }
}

impl Problem {
    /// What to do with [`Problem::accept_line`]. A file can have that key only once.
    pub const HOW_TO_ACCEPT: &str = "add this line to the policy, or extend its `accept` list";

    /// The guests for which its remedies offer `spot learn`.
    pub fn guests_to_learn(&self) -> impl Iterator<Item = Vmid> {
        let remedies = self.details.iter().map(|detail| &detail.remedy).chain([&self.remedy]);
        remedies.flat_map(Text::guests_to_learn).map(Vmid)
    }

    pub fn key(&self) -> ProblemKey {
        let Problem { code, host, guest, part, nuance, .. } = self;
        ProblemKey {
            code: code.clone(),
            host: host.clone(),
            guest: *guest,
            part: part.clone(),
            nuance: *nuance,
        }
    }

    /// Whether the owner should do something about it.
    pub fn needs_attention(&self) -> bool {
        self.severity >= Severity::Warning && !self.accepted
    }

    /// The line of a policy that accepts it.
    pub fn accept_line(&self) -> String {
        let item = AcceptedProblem { code: self.code.to_string(), subject: self.subjects().next() };
        format!("accept: [{item}]")
    }

    /// What it is about, the most specific first. A problem of the whole cluster has no subject.
    pub fn subjects(&self) -> impl Iterator<Item = String> {
        let guest = self.guest.map(|guest| guest.to_string());
        let host = self.host.as_ref().map(ToString::to_string);
        let nuance = serde_json::json!(self.nuance).as_str().map(str::to_owned);
        [guest, self.part.clone(), host, nuance].into_iter().flatten()
    }
}

impl Status {
    /// The problems of `host` and its guests, and those of the whole cluster.
    pub fn problems_of(&self, host: &HostName) -> Vec<Problem> {
        let is_elsewhere = |vmid: Vmid| {
            self.guests.iter().find(|guest| guest.vmid == vmid).is_some_and(|guest| {
                guest.host != *host && guest.asked.iter().all(|lease| lease.host != *host)
            })
        };

        self.problems
            .iter()
            .filter(|problem| match &problem.host {
                Some(about) => about == host,
                None => !problem.guest.is_some_and(is_elsewhere),
            })
            .cloned()
            .collect()
    }

    /// Whether the basic poll was complete. Other gaps, such as that of one machine, do not count.
    /// Only the service may ask this: a status that was read from JSON lacks `poll_has_gap`.
    pub fn is_complete(&self) -> bool {
        self.quorate.is_some() && !self.poll_has_gap
    }

    /// The problems about which the owner should do something.
    pub fn warnings(&self) -> impl Iterator<Item = &Problem> {
        self.problems.iter().filter(|problem| problem.needs_attention())
    }
}
