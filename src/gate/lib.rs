//! The safety check. Every request passes here before it is sent, and only this module can make a
//! [`Cleared`].
//!
//! The gate is a table of named [`CLAUSES`]. Each one looks at one danger. It refuses with a
//! sentence and a remedy, asks for what it needs to know, or has no objection. A request is cleared
//! only if no clause for its kind objects. The plan may be wrong, may follow a bad policy, or may
//! use outdated data, so the gate relies on none of it. It judges the present observation against
//! [`Bounds`], which separate code builds, together with every power-off in progress.
//!
//! A power-off requires: fresh evidence from every member, in one ring, all quorate; enough votes
//! without the host; the host's own lists showing no running guest; proof that `spot` sees every
//! guest; and, in the same turn as the request, a last check with every remaining member. Anything
//! unknown is a refusal. What remains is the time between that last check and the power-off: a
//! crash in that interval cannot be ruled out without fencing.
//!
//! A standalone host has no votes. In their place it must itself say that it is in no cluster.
//!
//! **Does not know:** policy, plan, ledger, money, time of day. No reason of the plan can override
//! it.

// A new enum variant must be decided explicitly here, so wildcard arms are forbidden.
#![warn(clippy::wildcard_enum_match_arm)]

mod ahead;
mod clauses;
#[cfg(any(test, feature = "test-support"))]
pub mod test_support;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::Text;
use spot_model::operation::Operation;
use spot_model::quorum::QuorumCheck;
use spot_model::request::{Move, Request};
use spot_model::{EvidenceKind, Here, HostName, Mode, Moment, Observation, Question, Vmid};

use self::ahead::against_its_power_off;
pub use self::ahead::{
    QuorumVerdict, against_all, against_reboot, quorum_verdict, remaining_votes,
};

/// The guest in which the QDevice's server runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QnetdIn {
    None,
    Guest(Vmid),
    /// The QDevice's votes are needed now and no policy says where its server runs, so any guest
    /// may be the one.
    Any,
    /// No policy says where the server runs, and the QDevice's votes are not needed unless a host
    /// leaves.
    Undeclared,
}

/// What the gate may rely on in addition to the observation: plain data, built by code that shares
/// nothing with the plan.
#[derive(Clone, Debug, PartialEq)]
pub struct Bounds {
    pub mode: Mode,
    /// Votes to keep above the bare majority.
    pub spare: u32,
    /// Hosts that may go off although no vote is then spare.
    pub spare_waived: BTreeSet<HostName>,
    pub evidence: EvidenceKind,
    /// Hosts that may be powered off now.
    pub may_power_off: BTreeSet<HostName>,
    /// Guests that may be shut down.
    pub may_stop_guests: BTreeSet<Vmid>,
    /// VMs that may be hibernated.
    pub may_hibernate_guests: BTreeSet<Vmid>,
    /// Containers that may migrate by a restart.
    pub may_restart_guests: BTreeSet<Vmid>,
    /// Guests that may be started: stopped by `spot`, stopped with their host, or asked for.
    pub may_start_guests: BTreeSet<Vmid>,
    /// Hosts that are never powered off: those of tier low, and those that no policy names.
    pub never: BTreeSet<HostName>,
    pub frozen: BTreeSet<HostName>,
    /// Hosts that may be powered off, but whose hooks have not all ended well yet.
    pub hooks_open: BTreeSet<HostName>,
    /// Drained hosts, which their owner may be about to switch off.
    pub drained: BTreeSet<HostName>,
    /// Hosts whose policy allows a power-off to interrupt tasks or backups, or to leave locked
    /// guests behind.
    pub tasks_ignored: BTreeSet<HostName>,
    pub backups_ignored: BTreeSet<HostName>,
    pub locks_ignored: BTreeSet<HostName>,
    /// Hosts and guests that a person's command concerns: in a dry run, only these are touched.
    pub commanded: BTreeSet<HostName>,
    pub commanded_guests: BTreeSet<Vmid>,
    /// Guests that left a host for its test wake. They may move back there in a dry run too.
    pub left_for_test: BTreeMap<Vmid, HostName>,
    pub here: Here,
    /// Hosts on which the QDevice's server runs, according to the policy.
    pub qnetd_on: BTreeSet<HostName>,
    /// The guest in which the QDevice's server runs; this guest is not stopped.
    pub qnetd_in: QnetdIn,
    /// Hosts that are off after an orderly shutdown.
    pub known_off: BTreeSet<HostName>,
    /// When a guest last left each host at the request of `spot`: an older list of the host's
    /// guests still contains it.
    pub last_left: BTreeMap<HostName, Timestamp>,
    /// The configured votes of the QDevice, 0 without one; `None` if no report has been read yet.
    /// Used only if the evidence is `configured`.
    pub device_votes: Option<u32>,
    /// When corosync.conf last changed.
    pub config_changed_at: Option<Timestamp>,
    /// The clock is synchronised, and most other machines have the same time.
    pub clock_sound: bool,
    /// What each machine beside the cluster may be in use for.
    pub machines: BTreeMap<HostName, MachineUses>,
}

/// What the policy says that a machine is used for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MachineUses {
    /// Storages that it serves to guests.
    pub storages: BTreeSet<String>,
    /// Storages on it that backups are written to.
    pub backups: BTreeSet<String>,
    /// The checks of its `busy_while`.
    pub checks: Vec<String>,
}

/// How long a request may be sent after the observation it is based on. The observation itself
/// takes up to 5 s; only a disk or a machine that stalls can use up the rest.
const CLEARANCE_LASTS: Duration = Duration::from_secs(15);

/// A request that may be sent now. Made only by [`check`].
#[derive(Clone, Debug, PartialEq)]
pub struct Cleared {
    purpose: Move,
    request: Request,
    quorum: Option<QuorumCheck>,
    /// When the observation it is based on began.
    observed_at: Moment,
}

impl Cleared {
    pub fn purpose(&self) -> &Move {
        &self.purpose
    }

    pub fn request(&self) -> &Request {
        &self.request
    }

    /// The votes that were counted, if this is the power-off of a member of a cluster.
    pub fn quorum(&self) -> Option<QuorumCheck> {
        self.quorum
    }

    /// Whether this is a power-off whose quorum was judged by the weaker evidence; every record of
    /// it says so.
    pub fn by_configured_votes(&self) -> bool {
        self.quorum.is_some_and(|quorum| quorum.by_configured_votes)
    }

    /// Why the request may no longer be sent, if it waited too long and the cluster may have
    /// changed. A wake never expires, because it does no harm.
    pub fn expired(&self, now: Moment) -> Option<String> {
        // If the machine was suspended in the meantime, only the wall clock shows it.
        let asleep =
            now.civil.duration_since(self.observed_at.civil).try_into().unwrap_or_default();
        let age = now.since(self.observed_at).max(asleep);

        let late = age > CLEARANCE_LASTS && RequestClass::of(&self.request) != RequestClass::Wake;
        late.then(|| {
            let seconds = age.as_secs();
            format!(
                "{seconds} s passed since the last look, while the disk or this machine stood still"
            )
        })
    }
}

/// Why a request may not be sent now.
#[derive(Clone, Debug, PartialEq)]
pub struct Refusal {
    pub purpose: Move,
    pub request: Request,
    /// The name of the clause that refused.
    pub clause: &'static str,
    /// The code of its finding, if it has one (`expected_lowered`); otherwise the clause's name.
    pub code: &'static str,
    pub sentence: String,
    pub remedy: Text,
    /// When it ends by itself, if known.
    pub until: Option<Timestamp>,
    /// The clause only waits for missing answers, which is not worth reporting.
    pub waiting: bool,
    /// The refusal is based on answers that are expensive to get: asking for them again at once
    /// would burden the hosts.
    pub costly: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Ruling {
    pub cleared: Vec<Cleared>,
    pub refusals: Vec<Refusal>,
    /// Hosts whose drain or power-off no clause objects to. Their `before_off` hooks may run now,
    /// and must have succeeded before the request is cleared.
    pub hooks_cleared: BTreeSet<HostName>,
    /// What must be known before a refusal can become a clearance.
    pub questions: BTreeSet<Question>,
}

/// The result of a clause.
#[derive(Clone, Debug, PartialEq)]
enum ClauseResult {
    Pass,
    Refuse {
        /// The code of the finding, if the clause has several.
        code: Option<&'static str>,
        /// When the objection ends by itself, if known.
        until: Option<Timestamp>,
        sentence: String,
        remedy: Text,
    },
    /// Not known yet; with a sentence if it was asked and could not be answered.
    NeedsAnswers {
        questions: BTreeSet<Question>,
        sentence: Option<String>,
    },
}

/// When a clause is checked. A later stage is checked only if the earlier ones have no objection.
/// So expensive questions are asked only for a request that could be cleared, and nothing slow
/// comes between the last check and the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum ClauseStage {
    /// With the present observation and the bounds alone.
    AtOnce,
    /// With the members' own reports, at most 60 s old.
    OnEvidence,
    /// With answers requested in this same turn.
    LastLook,
}

const STAGES: [ClauseStage; 3] =
    [ClauseStage::AtOnce, ClauseStage::OnEvidence, ClauseStage::LastLook];

/// Kinds of requests, for the table of clauses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RequestClass {
    Wake,
    Migrate,
    /// Hibernate or shut down a guest.
    StopGuest,
    StartGuest,
    PowerOff,
    /// Power off a host that `spot.yaml` calls standalone.
    StandaloneOff,
    /// Shut down a machine beside the cluster.
    MachineOff,
    /// Switch a plug off, during a wake.
    Cut,
}

impl RequestClass {
    fn of(request: &Request) -> RequestClass {
        match request {
            Request::Wake { step: Some(step), .. } if step.cut => RequestClass::Cut,
            Request::Wake { .. } => RequestClass::Wake,
            Request::Migrate { .. } => RequestClass::Migrate,
            Request::Hibernate { .. } | Request::ShutDownGuest { .. } => RequestClass::StopGuest,
            Request::StartGuest { .. } | Request::ResumeGuest { .. } => RequestClass::StartGuest,
            Request::PowerOff { .. } => RequestClass::PowerOff,
        }
    }

    /// Like [`RequestClass::of`], but tells the three kinds of power-off apart by the observation.
    fn refined(request: &Request, seen: &Observation) -> RequestClass {
        let class = RequestClass::of(request);
        if class != RequestClass::PowerOff {
            class
        } else if seen.is_machine(request.hosts()[0]) {
            RequestClass::MachineOff
        } else if seen.standalone.is_some() {
            RequestClass::StandaloneOff
        } else {
            class
        }
    }
}

/// A request, with everything by which it is judged.
struct ClauseInput<'a> {
    purpose: &'a Move,
    request: &'a Request,
    under_way: &'a [&'a Operation],
    /// Requests cleared earlier in this same turn.
    cleared: &'a [Cleared],
    seen: &'a Observation,
    bounds: &'a Bounds,
}

/// What a clause about a power-off concerns. The checks in [`ahead`] choose their clauses by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Topic {
    /// Whether votes can be counted and trusted. This does not depend on the host that leaves.
    Counting,
    /// Whether enough votes remain without the hosts that leave.
    Staying,
    /// The host itself, whatever its guests do.
    Host,
    /// Running tasks and migrations. They include those of a drain that has begun.
    Tasks,
    /// Never checked ahead: an obstacle that a drain removes or that ends by itself, or a check
    /// that belongs in the turn of the request.
    Transient,
}

struct Clause {
    name: &'static str,
    concerns: &'static [RequestClass],
    stage: ClauseStage,
    topic: Topic,
    judge: fn(&ClauseInput<'_>) -> ClauseResult,
}

const ALL: &[RequestClass] = &[
    RequestClass::Wake,
    RequestClass::Cut,
    RequestClass::Migrate,
    RequestClass::StopGuest,
    RequestClass::StartGuest,
    RequestClass::PowerOff,
    RequestClass::StandaloneOff,
    RequestClass::MachineOff,
];
const GUESTS: &[RequestClass] =
    &[RequestClass::Migrate, RequestClass::StopGuest, RequestClass::StartGuest];
const BUT_WAKE: &[RequestClass] = &[
    RequestClass::Migrate,
    RequestClass::StopGuest,
    RequestClass::StartGuest,
    RequestClass::PowerOff,
    RequestClass::StandaloneOff,
    RequestClass::MachineOff,
];
const STOPS: &[RequestClass] = &[
    RequestClass::StopGuest,
    RequestClass::PowerOff,
    RequestClass::StandaloneOff,
    RequestClass::MachineOff,
];
const MIGRATE: &[RequestClass] = &[RequestClass::Migrate];
const INTERRUPTS: &[RequestClass] = &[RequestClass::Migrate, RequestClass::StopGuest];
const START_GUEST: &[RequestClass] = &[RequestClass::StartGuest];
const WAKE: &[RequestClass] = &[RequestClass::Wake, RequestClass::Cut];
const CUT: &[RequestClass] = &[RequestClass::Cut];
const MACHINE_OFF: &[RequestClass] = &[RequestClass::MachineOff];
const ANY_OFF: &[RequestClass] =
    &[RequestClass::PowerOff, RequestClass::StandaloneOff, RequestClass::MachineOff];
const POWER_OFF: &[RequestClass] = &[RequestClass::PowerOff, RequestClass::StandaloneOff];
const MEMBER_OFF: &[RequestClass] = &[RequestClass::PowerOff];
const STANDALONE_OFF: &[RequestClass] = &[RequestClass::StandaloneOff];

/// The name of a clause is stored in the journal and in the metrics, so it never changes.
macro_rules! clause {
    ($name:ident, $concerns:expr, $stage:ident) => {
        clause!($name, $concerns, $stage, Transient)
    };
    ($name:ident, $concerns:expr, $stage:ident, $topic:ident) => {
        Clause {
            name: stringify!($name),
            concerns: $concerns,
            stage: ClauseStage::$stage,
            topic: Topic::$topic,
            judge: clauses::$name,
        }
    };
}

/// Every possible objection to a request, in the order in which they are reported.
const CLAUSES: &[Clause] = &[
    // Is any request allowed here?
    clause!(known_host, ALL, AtOnce, Host),
    clause!(frozen, ALL, AtOnce, Host),
    clause!(rehearsal, ALL, AtOnce),
    clause!(whole_look, BUT_WAKE, AtOnce, Host),
    clause!(quorate_now, BUT_WAKE, AtOnce, Counting),
    clause!(clock, STOPS, AtOnce, Host),
    // Wakes.
    clause!(absent, WAKE, AtOnce),
    clause!(proven_off, CUT, AtOnce),
    // Guests.
    clause!(guest_free, GUESTS, AtOnce),
    clause!(guest_as_said, GUESTS, AtOnce),
    clause!(hosts_up, GUESTS, AtOnce),
    clause!(may_stop_guest, INTERRUPTS, AtOnce),
    clause!(own_guest, INTERRUPTS, AtOnce),
    clause!(device_guest, INTERRUPTS, AtOnce),
    clause!(no_ha_stop, INTERRUPTS, AtOnce),
    clause!(live_only_for_vms, MIGRATE, AtOnce),
    clause!(may_start_guest, START_GUEST, AtOnce),
    // Power-offs: may this host be powered off?
    clause!(never_low, ANY_OFF, AtOnce, Host),
    clause!(not_here, ANY_OFF, AtOnce, Host),
    clause!(may_rest, ANY_OFF, AtOnce, Host),
    clause!(every_address, POWER_OFF, AtOnce, Host),
    clause!(one_at_a_time, ANY_OFF, AtOnce),
    // Is the host in use?
    clause!(nothing_in_flight, POWER_OFF, AtOnce),
    clause!(no_task, POWER_OFF, AtOnce, Tasks),
    clause!(no_lock, POWER_OFF, AtOnce),
    clause!(nobody_arrives, POWER_OFF, AtOnce, Tasks),
    clause!(no_guest_runs, POWER_OFF, AtOnce),
    clause!(config_settled, MEMBER_OFF, AtOnce, Host),
    clause!(sees_every_guest, POWER_OFF, OnEvidence, Host),
    clause!(in_no_cluster, STANDALONE_OFF, OnEvidence, Host),
    // Does the cluster keep its quorum?
    clause!(evidence, MEMBER_OFF, OnEvidence, Counting),
    clause!(same_view, MEMBER_OFF, OnEvidence, Counting),
    clause!(every_member_quorate, MEMBER_OFF, OnEvidence, Counting),
    clause!(configured_agrees, MEMBER_OFF, OnEvidence, Counting),
    clause!(votes, MEMBER_OFF, OnEvidence, Staying),
    clause!(can_return, MEMBER_OFF, OnEvidence, Counting),
    clause!(no_hidden_guest, POWER_OFF, OnEvidence, Host),
    clause!(no_running_guest, POWER_OFF, OnEvidence),
    clause!(no_fence, MEMBER_OFF, OnEvidence),
    // The last check, in the turn of the request.
    clause!(empty_itself, POWER_OFF, LastLook),
    clause!(survivors_agree, MEMBER_OFF, LastLook),
    clause!(device_still_votes, MEMBER_OFF, LastLook),
    clause!(still_in_no_cluster, STANDALONE_OFF, LastLook),
    // Machines beside the cluster: is this one in use?
    clause!(machine_answers, MACHINE_OFF, AtOnce),
    clause!(no_backup_to_it, MACHINE_OFF, AtOnce),
    clause!(no_device_server, MACHINE_OFF, OnEvidence),
    clause!(storage_unused, MACHINE_OFF, OnEvidence),
    clause!(nobody_uses_it, MACHINE_OFF, OnEvidence),
    clause!(no_own_task, MACHINE_OFF, LastLook),
];

/// Judges each request by the observation, together with everything in progress.
pub fn check(
    requests: &[(Move, Request)],
    under_way: &[&Operation],
    seen: &Observation,
    bounds: &Bounds,
) -> Ruling {
    check_by(&|_| true, requests, under_way, seen, bounds)
}

/// [`check`] with some of the clauses, for tests that show what each clause prevents.
fn check_by(
    applies: &dyn Fn(&Clause) -> bool,
    requests: &[(Move, Request)],
    under_way: &[&Operation],
    seen: &Observation,
    bounds: &Bounds,
) -> Ruling {
    let mut ruling = Ruling::default();
    for (purpose, request) in requests {
        let input =
            ClauseInput { purpose, request, under_way, cleared: &ruling.cleared, seen, bounds };

        // A request of a drain is also judged by the power-off that it leads to. The costly part of
        // that comes last, so that no evidence is requested for a request that is refused anyway.
        let objection = against_its_power_off(&input, ClauseStage::AtOnce)
            .or_else(|| judge(applies, &input))
            .or_else(|| against_its_power_off(&input, ClauseStage::OnEvidence));

        match objection {
            Some(Objection { refusal, questions }) => {
                // Every request of a drain gets the same refusal, that of the power-off. It is
                // recorded once.
                if !ruling.refusals.contains(&refusal) {
                    ruling.refusals.push(refusal);
                }
                ruling.questions.extend(questions);
            }
            None if awaits_hooks(purpose, bounds) => {
                ruling.hooks_cleared.insert(purpose.host().clone());
            }
            None => {
                let removes_votes = RequestClass::refined(request, seen) == RequestClass::PowerOff;
                let quorum = if removes_votes { clauses::quorum_check(&input) } else { None };
                ruling.cleared.push(Cleared {
                    purpose: purpose.clone(),
                    request: request.clone(),
                    quorum,
                    observed_at: seen.at,
                });
            }
        }
    }

    ruling
}

fn awaits_hooks(purpose: &Move, bounds: &Bounds) -> bool {
    match purpose {
        Move::Drain(host) | Move::PowerOff(host) => bounds.hooks_open.contains(host),
        Move::Wake(_) | Move::Place(..) | Move::Stop(..) => false,
    }
}

/// The objection to a request, and what must be known before it can be lifted.
struct Objection {
    refusal: Refusal,
    questions: BTreeSet<Question>,
}

/// Checks the clauses stage by stage, up to the first stage that objects.
fn judge(applies: &dyn Fn(&Clause) -> bool, input: &ClauseInput<'_>) -> Option<Objection> {
    STAGES.into_iter().find_map(|stage| judge_stage(stage, applies, input))
}

/// The first refusal of a stage. Without one, the questions of all its clauses are asked together.
fn judge_stage(
    stage: ClauseStage,
    applies: &dyn Fn(&Clause) -> bool,
    input: &ClauseInput<'_>,
) -> Option<Objection> {
    let class = RequestClass::refined(input.request, input.seen);
    let refusal_by = |clause: &Clause, sentence: String, remedy: Text| Refusal {
        purpose: input.purpose.clone(),
        request: input.request.clone(),
        clause: clause.name,
        code: clause.name,
        sentence,
        remedy,
        until: None,
        waiting: false,
        costly: stage != ClauseStage::AtOnce,
    };
    let concerned = |clause: &&Clause| {
        clause.stage == stage && clause.concerns.contains(&class) && applies(clause)
    };

    let mut questions = BTreeSet::new();
    let mut first_asking: Option<&Clause> = None;
    let mut first_failed: Option<(&Clause, String)> = None;
    for clause in CLAUSES.iter().filter(concerned) {
        match (clause.judge)(input) {
            ClauseResult::Pass => {}
            ClauseResult::Refuse { code, until, sentence, remedy } => {
                let code = code.unwrap_or(clause.name);
                let refusal = Refusal { code, until, ..refusal_by(clause, sentence, remedy) };
                return Some(Objection { refusal, questions: BTreeSet::new() });
            }
            ClauseResult::NeedsAnswers { questions: more, sentence } => {
                questions.extend(more);
                first_asking.get_or_insert(clause);
                if let Some(sentence) = sentence {
                    first_failed.get_or_insert((clause, sentence));
                }
            }
        }
    }

    let first_asking = first_asking?;
    let remedy = "spot asks again and continues when it has the responses".into();
    // A question that has failed is reported in preference to one whose answer is on its way.
    let refusal = match first_failed {
        Some((clause, sentence)) => refusal_by(clause, sentence, remedy),
        None => {
            let sentence = "it waits for responses from PVE".into();
            Refusal { waiting: true, ..refusal_by(first_asking, sentence, remedy) }
        }
    };
    Some(Objection { refusal, questions })
}
