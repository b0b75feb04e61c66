//! Compares each observation with the ledger and the policy, and returns the journal entries for
//! what has changed. Observations reach the ledger only in this way.
//!
//! Pure: policy, ledger and one observation in, entries out. Each entry is applied to a copy of the
//! ledger before the next change is examined, so a second call with the same observation returns
//! nothing. A request that was sent is *settled* only here, by observing its effect. A task's OK
//! alone does not prove success: HA tasks end with `OK` although nothing has happened yet, and a
//! guest appears on its target before its lock is released.

mod arrival;
mod backup_storages;
mod backups;
mod boot_by_wake;
pub(crate) mod ceph;
mod effects;
mod ending;
mod guest_requests;
mod guests;
mod harm;
mod hosts;
pub mod inactive_storages;
mod interruptions;
mod links;
mod namesakes;
mod out_of_reach;
mod outcome;
mod proofs;
mod quorum_sources;
pub(crate) mod reboots;
mod standalone;
mod storages;
mod templates;
pub(crate) mod usual_hours;
mod votes;
mod watchdog;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::operation::{
    InFlight, OperationEvent, OperationId, OperationStage, Outcome, RequestId,
};
use spot_model::request::{Move, Request, RequestResult};
use spot_model::{CLOCK_SKEW, HostName, Observation, ObservationPart, Question, RunState};
use spot_policy::Policy;

pub use self::arrival::{UPTIME_REPORTED_WITHIN, own_outage};
pub use self::backup_storages::{complete_backup_jobs, has_job_without_storage};
pub use self::boot_by_wake::SILENT_FOR;
pub use self::effects::apply;
pub(crate) use self::effects::{SAME_OUTAGE_WITHIN, TASK_DIED};
pub(crate) use self::guests::really_runs;
pub use self::hosts::READY_TWICE_APART;
pub use self::interruptions::Interruptions;
use self::outcome::{PendingRequest, TaskHost, outcome};
pub use self::proofs::wake_failed;
pub use self::quorum_sources::needs_live_quorum;
pub(crate) use self::quorum_sources::qdevice_witness;
pub use self::standalone::{LOST_AFTER, complete_standalone};
pub use self::templates::complete_templates;
pub use self::votes::ledger_of_votes;
pub(crate) use self::votes::{ledger_with_votes, ledger_without_report};
use crate::facts::Facts;
use crate::facts::doors::knock;
use crate::facts::guests::{pci_mappings, state_storage};
use crate::facts::hosts::{logins, traffic};
use crate::facts::leases::requests;
use crate::facts::usage::{activity, idle_watch};
use crate::facts::windows::cheapest;
use crate::ledger::{Entry, Ledger, known_tasks};
use crate::reasons::desired::{AnnouncedEnd, end_now};
use crate::reasons::{booking, idle, signal, upkeep};

/// How often the progress of a running migration is read.
const PROGRESS_READ_INTERVAL: Duration = Duration::from_secs(5);
/// PVE shows the last report of a host for this long if no newer one comes.
const REPORT_KEPT_FOR: Duration = Duration::from_mins(5);
/// Uptimes are in whole seconds, and slightly older than the time they are compared with.
const BOOT_MARGIN: Duration = Duration::from_secs(5);

/// The entries for everything that has happened since the last observation, and for what follows
/// from it. `ends` has the announced power-off time of each host. For a host that has become idle
/// it is set to now, so that this host sleeps without the half hour of notice.
pub fn changes(
    policy: Option<&Policy>,
    ledger: &Ledger,
    seen: &Observation,
    now: Timestamp,
    ends: &mut BTreeMap<HostName, AnnouncedEnd>,
) -> Vec<Entry> {
    let (mut noticed, ledger) = notice(policy, ledger, seen);
    let Some(policy) = policy else { return noticed };

    let mut after_moves;
    let mut facts = Facts::new(policy, seen, &ledger, now);
    // Requests move first, so that they begin and end on the host that holds them now.
    let moves = requests::moves(&facts);
    if !moves.is_empty() {
        after_moves = Ledger::clone(&ledger);
        for entry in &moves {
            apply(&mut after_moves, seen.at.civil, entry).expect("a lease concerns no operation");
        }
        facts = Facts::new(policy, seen, &after_moves, now);
        noticed.extend(moves);
    }

    let facts = &facts;
    let with_trusted_clock = |changes: fn(&Facts<'_>) -> Vec<Entry>| {
        if facts.is_clock_in_doubt() { Vec::new() } else { changes(facts) }
    };
    let idle = with_trusted_clock(idle::over);
    end_now(ends, &idle, now);

    let consequences = [
        signal::changed_conditions(facts),
        // Endings are written first, because one entry ends all leases of a holder and would also
        // end one that was just granted.
        ending::endings(facts),
        arrival::consequences(facts, &noticed),
        activity::changed(facts),
        idle_watch::learned(facts),
        logins::changed(facts),
        traffic::changed(facts),
        booking::begun(facts),
        with_trusted_clock(cheapest::chosen),
        knock::learned(facts),
        pci_mappings::learned(facts),
        state_storage::learned(facts),
        storages::learned(facts),
        ceph::changes(facts),
        idle,
        proofs::settings_changed(facts),
        proofs::cards_changed(facts),
        proofs::senders_restored(facts),
        with_trusted_clock(upkeep::changes),
    ];

    noticed.into_iter().chain(consequences.into_iter().flatten()).collect()
}

/// All differences between the ledger and the observation, and the ledger that contains them.
pub fn notice<'a>(
    policy: Option<&'a Policy>,
    ledger: &'a Ledger,
    seen: &'a Observation,
) -> (Vec<Entry>, Cow<'a, Ledger>) {
    let mut detector = ChangeDetector {
        policy,
        ledger: Cow::Borrowed(ledger),
        seen,
        at: seen.at.civil,
        entries: vec![],
    };
    if seen.quorate.is_none() {
        detector.note_without_cluster_status();
        return (detector.entries, detector.ledger);
    }

    // The order matters, because each step reads what the earlier ones have noted. For example, an
    // operation can end only after its requests are settled.
    detector.note_votes();
    for (host, observed) in &seen.hosts {
        detector.note_host(host, observed);
    }
    detector.note_equipment();
    if seen.has_part(ObservationPart::Resources) {
        detector.note_guests();
        detector.drop_outdated_harms();
        detector.note_inventory();
        detector.note_templates();
    }
    detector.note_startups();
    detector.note_backups();
    detector.note_other_instances();
    detector.settle_requests(|_| true);
    detector.end_operations(|_| true);

    (detector.entries, detector.ledger)
}

/// The questions whose answers show the outcome of the hooks and requests in flight.
pub fn questions(ledger: &Ledger, seen: &Observation) -> BTreeSet<Question> {
    let mut questions: BTreeSet<Question> = ledger
        .hosts
        .values()
        .filter_map(|record| record.hooks.running.clone())
        .map(Question::Hook)
        .collect();

    for (_, _, sent) in ledger.in_flight() {
        match &sent.request {
            Request::Migrate { from: host, .. }
            | Request::Hibernate { host, .. }
            | Request::ShutDownGuest { host, .. }
            | Request::ResumeGuest { host, .. }
            | Request::StartGuest { host, .. } => {
                let pending = PendingRequest { sent, ledger, seen };
                questions.extend(task_questions(pending, host));
                questions.extend(live_guests_question(pending, host));
                questions.extend(hook_script_question(pending));
            }
            Request::PowerOff { host } => {
                if seen.at.civil >= outcome::stop_begins_by(sent, seen, host) {
                    questions.insert(Question::Readiness(host.clone()));
                }
            }
            Request::Wake { .. } => {}
        }
    }

    questions
}

/// The questions about the task of a request for a guest, which `runs_on` that host.
fn task_questions(pending: PendingRequest<'_>, runs_on: &HostName) -> Vec<Question> {
    let PendingRequest { sent, seen, .. } = pending;
    let mut questions = Vec::new();
    match &sent.result {
        Some(RequestResult::Accepted { task: Some(upid) }) => {
            let is_listed_as_ended =
                seen.tasks.iter().any(|task| task.upid == *upid && !task.running());
            if !is_listed_as_ended {
                questions.push(Question::Task(upid.clone()));
            }
            if let Some(progress) = progress_question(sent, upid, seen)
                && !outcome::task_has_ended(pending)
            {
                questions.push(progress);
            }
        }
        None | Some(RequestResult::Ambiguous { .. } | RequestResult::Accepted { task: None }) => {
            questions.push(search_for_task(sent, runs_on));
        }
        Some(
            RequestResult::Sent { .. }
            | RequestResult::Refused { .. }
            | RequestResult::Undelivered { .. },
        ) => {}
    }

    if let Some(upid) = outcome::task_without_cause(pending) {
        questions.push(Question::TaskReason(upid));
    }
    if let Some(migration) = outcome::ha_managers_migration(pending)
        && migration.running()
    {
        questions.push(Question::Task(migration.upid.clone()));
    }

    questions
}

/// The question that shows whether a guest that is being stopped has a hook script.
fn hook_script_question(pending: PendingRequest<'_>) -> Option<Question> {
    let request = &pending.sent.request;
    let configuration = Question::Guest(request.guest()?);
    (request.stops_guest() && pending.seen.age(&configuration).is_none()).then_some(configuration)
}

/// The questions for the first observation after the service has started. PVE's report lags, so it
/// may not show the latest starts, stops and moves in the journal yet. The previous service had
/// asked the hosts directly, but its answers are lost, so those hosts are asked again. The
/// configurations of guests that were just stopped show whether a hook script may have run.
pub fn questions_after_restart(ledger: &Ledger, now: Timestamp) -> BTreeSet<Question> {
    let just_stopped = ledger.guests.iter().filter(|(guest, record)| {
        ledger.is_stopping(**guest)
            || record.stopped().is_some_and(|(stop, _)| {
                now < stop.at + REPORT_KEPT_FOR && ledger.host(&stop.host).member
            })
    });

    ledger
        .guests
        .values()
        .filter_map(|record| {
            let host = &record.last.as_ref()?.host;
            let changed = record.last_event_at().max(record.arrived())?;
            (now < changed + REPORT_KEPT_FOR && ledger.host(host).member).then_some(host)
        })
        .cloned()
        .map(Question::LiveGuests)
        .chain(just_stopped.map(|(guest, _)| Question::Guest(*guest)))
        .collect()
}

/// The question that asks a guest's host directly for its guests, if PVE's cluster-wide report
/// cannot show the outcome of the request yet.
fn live_guests_question(pending: PendingRequest<'_>, runs_on: &HostName) -> Option<Question> {
    let request = &pending.sent.request;
    let guest = pending.seen.guests.get(&request.guest()?)?;

    let has_arrived = guest.host != *runs_on;
    let state_on_target_is_unclear =
        has_arrived && (!guest.status.may_run() || outcome::only_target_can_tell(pending));
    // PVE's report of a start, a stop or a lock comes up to ten seconds after the task has ended.
    let report_is_late = if request.migrates() {
        outcome::task_has_ended(pending) && guest.lock.is_some()
    } else {
        outcome::task_has_ended(pending) || outcome::task_is_absent(pending)
    };
    let is_overtaken = TaskHost::of(pending).has_lost_task() && pending.seen.is_member(&guest.host);

    (guest.status == RunState::Unknown
        || state_on_target_is_unclear
        || report_is_late
        || is_overtaken)
        .then(|| Question::LiveGuests(guest.host.clone()))
}

/// The progress of a migration, read now and then. It is for display only.
fn progress_question(sent: &InFlight, upid: &str, seen: &Observation) -> Option<Question> {
    let question = Question::TaskProgress(upid.to_owned());
    let is_fresh = seen
        .answers
        .get(&question)
        .is_some_and(|stamped| seen.at.since(stamped.asked) < PROGRESS_READ_INTERVAL);
    (sent.request.migrates() && !is_fresh).then_some(question)
}

/// Where to look for a request whose answer was lost.
fn search_for_task(sent: &InFlight, host: &HostName) -> Question {
    Question::Tasks {
        host: host.clone(),
        guest: sent.request.guest(),
        since: sent.requested_at - CLOCK_SKEW,
    }
}

/// Compares one observation with the ledger. Each file of `detect` adds the methods for its topic.
struct ChangeDetector<'a> {
    policy: Option<&'a Policy>,
    /// Copied only when something has changed, which is rare.
    ledger: Cow<'a, Ledger>,
    seen: &'a Observation,
    at: Timestamp,
    entries: Vec<Entry>,
}

impl ChangeDetector<'_> {
    fn note(&mut self, entry: Entry) {
        apply(self.ledger.to_mut(), self.at, &entry)
            .expect("an entry made from this very ledger follows it");
        self.entries.push(entry);
    }

    fn pending_request<'s>(&'s self, sent: &'s InFlight) -> PendingRequest<'s> {
        PendingRequest { sent, ledger: &self.ledger, seen: self.seen }
    }

    /// Tasks that another `spot` started with the same API token, each once.
    fn note_other_instances(&mut self) {
        for task in &self.seen.tasks {
            if self.ledger.tasks.is_from_other_instance(task, self.at) {
                let what = known_tasks::describe(task);
                let host_is_ahead = self.seen.clocks.get(&task.host).copied().unwrap_or_default();
                let before_start = self
                    .ledger
                    .started
                    .is_some_and(|started| task.started.duration_since(started) < host_is_ahead);
                self.note(Entry::OtherInstanceSeen { upid: task.upid.clone(), what, before_start });
            }
        }
    }

    /// Notes the little that can be concluded without the cluster's status. A machine outside the
    /// cluster is observed directly, so its wake can be followed. Wake-up packets and refused
    /// requests have no outcome to wait for, so they are settled. Everything else waits, because
    /// its cause depends on what happened to the cluster.
    fn note_without_cluster_status(&mut self) {
        let seen = self.seen;
        for (host, observed) in &seen.hosts {
            if seen.is_machine(host) && seen.is_member(host) && self.ledger.waking(host).is_some() {
                self.note_host(host, observed);
            }
        }

        self.settle_requests(|sent| {
            sent.was_refused() || matches!(sent.request, Request::Wake { .. })
        });
        self.end_operations(|purpose| matches!(purpose, Move::Wake(_)));
    }

    /// Settles each selected request whose outcome can be seen.
    fn settle_requests(&mut self, is_selected: impl Fn(&InFlight) -> bool) {
        let in_flight: Vec<_> = self
            .ledger
            .in_flight()
            .filter(|(_, _, sent)| is_selected(sent))
            .map(|(operation, request_id, sent)| {
                (operation.id, operation.purpose.clone(), request_id, sent.clone())
            })
            .collect();

        for (id, purpose, request_id, sent) in in_flight {
            if let Some(outcome) = outcome(self.pending_request(&sent)) {
                self.note_outcome(id, &purpose, request_id, &sent, &outcome);
            }
        }
    }

    /// Settles one request of the operation `id`, and notes what it did to its host or guest.
    fn note_outcome(
        &mut self,
        id: OperationId,
        purpose: &Move,
        request_id: RequestId,
        sent: &InFlight,
        outcome: &Outcome,
    ) {
        if let Request::PowerOff { host } = &sent.request
            && let Outcome::Failed { sentence } = outcome
        {
            self.note(Entry::PowerOffFailed { host: host.clone(), sentence: sentence.clone() });
        }

        let event = OperationEvent::Settled { request_id, outcome: outcome.clone() };
        self.note(Entry::Progress { id, event });

        if *outcome == Outcome::Effective {
            self.note_success(purpose, sent);
        } else {
            self.note_stopped_on_target(sent);
            self.note_stopped_on_source(sent, outcome);
        }
        if let Outcome::Failed { sentence } = outcome {
            self.note_harm(sent, sentence);
        }
    }

    /// Ends each selected operation whose purpose is fulfilled.
    fn end_operations(&mut self, is_selected: impl Fn(&Move) -> bool) {
        let open: Vec<_> = self
            .ledger
            .operations
            .values()
            .filter(|operation| {
                operation.open()
                    && operation.in_flight.is_empty()
                    && is_selected(&operation.purpose)
            })
            .map(|operation| (operation.id, operation.purpose.clone()))
            .collect();

        for (id, purpose) in open {
            if let Some(because) = why_fulfilled(&purpose, &self.ledger, self.seen) {
                let event = OperationEvent::Ended { stage: OperationStage::Done, because };
                self.note(Entry::Progress { id, event });
            }
        }
    }
}

/// Why a purpose counts as fulfilled, if it does.
fn why_fulfilled(purpose: &Move, ledger: &Ledger, seen: &Observation) -> Option<String> {
    match purpose {
        Move::Wake(host) => {
            // If all hosts fell silent at once, the journal still has them as ready.
            let is_ready = ledger.host(host).ready.is_some() && seen.is_member(host);
            is_ready.then(|| format!("{host} is ready"))
        }
        Move::PowerOff(host) => {
            let record = ledger.host(host);
            let has_left = record.since.is_some() && !record.member;
            if !has_left {
                None
            } else if seen.is_machine(host) || seen.standalone.is_some() {
                Some(format!("{host} no longer answers"))
            } else {
                Some(format!("{host} left the cluster"))
            }
        }
        Move::Drain(host) => {
            let running = seen.guests_on(host).any(|(_, guest)| guest.status.may_run());
            (seen.has_part(ObservationPart::Resources) && !running)
                .then(|| format!("no guest runs on {host}"))
        }
        Move::Stop(guest, _) => {
            ledger.guest(*guest).runs().is_none().then(|| format!("guest {guest} has stopped"))
        }
        Move::Place(guest, host) => {
            let observed = seen.guests.get(guest)?;
            let runs = ledger.guest(*guest).runs().is_some_and(|last| last.host == *host);
            let paused = matches!(observed.status, RunState::Other(_));
            let runs_there = runs && observed.host == *host && observed.lock.is_none() && !paused;
            runs_there.then(|| phrase!(CAUSES, "done/runs", guest, host))
        }
    }
}

fn whole_seconds(later: Timestamp, earlier: Timestamp) -> u64 {
    u64::try_from(later.duration_since(earlier).as_secs()).unwrap_or(0)
}
