//! Judges what happened, with the policy in hand: the only way from an observation to memory.
//!
//! Pure: policy, ledger and one observation in, entries out. Each entry is applied to a copy of the
//! ledger before the next change is examined, so a second call with the same observation returns
//! nothing. A request that was sent is *settled* only here, by observing its effect. A task's OK
//! alone does not prove success: HA tasks end with `OK` although nothing has happened yet, and a
//! guest appears on its target before its lock is released.

mod arrival;
mod backups;
mod effects;
mod ending;
mod guests;
mod harm;
mod hosts;
mod links;
mod outcome;
mod proofs;
mod standalone;
mod votes;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use spot_messages::{cause, phrase};
use spot_model::request::{Move, Request, RequestResult};
use spot_model::undertaking::{InFlight, Outcome, UndertakingEvent, UndertakingStage};
use spot_model::{CLOCK_SKEW, HostName, Observation, ObservationPart, Question, RunState};
use spot_policy::Policy;

pub use self::arrival::own_outage;
pub use self::effects::apply;
pub use self::hosts::READY_TWICE_APART;
use self::outcome::{PendingRequest, outcome};
pub use self::proofs::{SILENT_FOR, wake_failed};
pub use self::standalone::complete_standalone;
use crate::ledger::{Entry, Ledger, known_tasks};
use crate::reasons::desired::{AnnouncedEnd, end_now};
use crate::reasons::facts::Facts;
use crate::reasons::{activity, booking, cheapest, idle, in_use, knock, signal};

/// An empty host that has not begun to stop after this time has ignored the request.
const STOP_BEGINS_WITHIN: Duration = Duration::from_secs(600);
/// How often the progress of a running migration is read.
const PROGRESS_EVERY: Duration = Duration::from_secs(5);
/// Uptimes are in whole seconds, and slightly older than the time they are compared with.
const BOOT_MARGIN: Duration = Duration::from_secs(5);

/// Everything that has happened since the last look, with what follows from it. The `ends` of hosts
/// that have become idle need no notice.
pub fn changes(
    policy: Option<&Policy>,
    ledger: &Ledger,
    seen: &Observation,
    now: Timestamp,
    ends: &mut BTreeMap<HostName, AnnouncedEnd>,
) -> Vec<Entry> {
    let (noticed, ledger) = notice(policy, ledger, seen);
    let Some(policy) = policy else { return noticed };
    let facts = &Facts::new(policy, seen, &ledger, now);
    let idle = idle::over(facts);
    end_now(ends, &idle, now);
    let follows = [
        signal::turned(facts),
        // Endings are written first, because one entry ends all leases of a holder and would also
        // end one that was just granted.
        ending::over(facts),
        arrival::follows(facts, &noticed),
        activity::changed(facts),
        in_use::begun(facts),
        booking::begun(facts),
        cheapest::chosen(facts),
        knock::learned(facts),
        idle,
        proofs::settings_changed(facts),
        proofs::cards_changed(facts),
    ];
    noticed.into_iter().chain(follows.into_iter().flatten()).collect()
}

/// All differences between the ledger and the observation, and the ledger that contains them.
pub fn notice<'a>(
    policy: Option<&'a Policy>,
    ledger: &'a Ledger,
    seen: &'a Observation,
) -> (Vec<Entry>, Cow<'a, Ledger>) {
    let (ledger, at) = (Cow::Borrowed(ledger), seen.at.civil);
    let mut changes = ChangeDetector { policy, ledger, seen, at, entries: vec![] };
    if seen.quorate.is_none() {
        changes.without_the_cluster();
        return (changes.entries, changes.ledger);
    }
    changes.config_version();
    changes.votes();
    for (host, look) in &seen.hosts {
        changes.host(host, look);
    }
    changes.equipment();
    if seen.has_part(ObservationPart::Resources) {
        changes.guests();
        changes.drop_outdated_harms();
        changes.inventory();
    }
    changes.backups();
    changes.other_instances();
    changes.requests(|_| true);
    changes.undertakings(|_| true);
    (changes.entries, changes.ledger)
}

/// The questions whose answers show the outcome of the hooks and requests in flight.
pub fn questions(ledger: &Ledger, seen: &Observation) -> BTreeSet<Question> {
    let hooks = ledger.hosts.values().filter_map(|record| record.hooks.running.clone());
    let mut questions: BTreeSet<Question> = hooks.map(Question::Hook).collect();
    for (_, _, asked) in ledger.in_flight() {
        let sight = PendingRequest { asked, ledger, seen };
        let runs_on = match &asked.request {
            Request::Migrate { from, .. } => from,
            Request::Hibernate { host, .. }
            | Request::ShutDownGuest { host, .. }
            | Request::ResumeGuest { host, .. }
            | Request::StartGuest { host, .. } => host,
            Request::PowerOff { host } => {
                if seen.at.civil >= asked.requested_at + STOP_BEGINS_WITHIN {
                    questions.insert(Question::Readiness(host.clone()));
                }
                continue;
            }
            Request::Wake { .. } => continue,
        };
        match &asked.result {
            Some(RequestResult::Accepted { task: Some(upid) }) => {
                if !seen.tasks.iter().any(|task| task.upid == *upid && !task.running()) {
                    questions.insert(Question::Task(upid.clone()));
                }
                questions.extend(
                    progress(asked, upid, seen).filter(|_| !outcome::task_has_ended(sight)),
                );
            }
            None
            | Some(RequestResult::Ambiguous { .. } | RequestResult::Accepted { task: None }) => {
                questions.insert(lookup(asked, runs_on));
            }
            Some(
                RequestResult::Sent { .. }
                | RequestResult::Refused { .. }
                | RequestResult::Undelivered { .. },
            ) => {}
        }
        questions.extend(outcome::task_without_cause(sight).map(Question::TaskReason));
        let by_ha_manager = outcome::ha_managers_migration(sight).filter(|task| task.running());
        questions.extend(by_ha_manager.map(|task| Question::Task(task.upid.clone())));
        if let Some(guest) = asked.request.guest()
            && let Some(look) = seen.guests.get(&guest)
        {
            let arrived = look.host != *runs_on;
            let to_be_seen = !look.status.may_run() || outcome::target_knows(sight);
            let locked = look.lock.is_some() && outcome::task_has_ended(sight);
            // PVE's report of a start or stop comes up to ten seconds after its task has ended.

            let turned = !asked.request.migrates() && outcome::task_has_ended(sight);
            if look.status == RunState::Unknown || arrived && to_be_seen || locked || turned {
                questions.insert(Question::LiveGuests(look.host.clone()));
            }
        }
    }
    questions
}

/// The progress of a migration, read now and then. It is for display only.
fn progress(asked: &InFlight, upid: &str, seen: &Observation) -> Option<Question> {
    let question = Question::TaskProgress(upid.to_owned());
    let known = seen.answers.get(&question);
    let fresh = known.is_some_and(|stamped| seen.at.since(stamped.asked) < PROGRESS_EVERY);
    (asked.request.migrates() && !fresh).then_some(question)
}

/// Where to look for a request whose answer was lost.
fn lookup(asked: &InFlight, host: &HostName) -> Question {
    Question::Tasks {
        host: host.clone(),
        guest: asked.request.guest(),
        since: asked.requested_at - CLOCK_SKEW,
    }
}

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

    fn sight<'s>(&'s self, asked: &'s InFlight) -> PendingRequest<'s> {
        PendingRequest { asked, ledger: &self.ledger, seen: self.seen }
    }

    /// Tasks that another `spot` started with the same API token, each once.
    fn other_instances(&mut self) {
        for task in &self.seen.tasks {
            if self.ledger.tasks.is_from_other_instance(task, self.at) {
                let what = known_tasks::describe(task);
                self.note(Entry::OtherInstanceSeen { upid: task.upid.clone(), what });
            }
        }
    }

    /// The little that can be concluded without the cluster's status: a machine that is being woken
    /// answers for itself, and neither a packet nor a refused request has an outcome to wait for.
    /// Why any other machine came or went depends on what happened to the cluster.
    fn without_the_cluster(&mut self) {
        let seen = self.seen;
        for (host, look) in &seen.hosts {
            if seen.is_machine(host) && seen.is_member(host) && self.ledger.waking(host).is_some() {
                self.host(host, look);
            }
        }
        self.requests(|asked| asked.was_refused() || matches!(asked.request, Request::Wake { .. }));
        self.undertakings(|purpose| matches!(purpose, Move::Wake(_)));
    }

    /// Settles each of these requests whose outcome can be seen.
    fn requests(&mut self, these: impl Fn(&InFlight) -> bool) {
        let in_flight: Vec<_> = self
            .ledger
            .in_flight()
            .filter(|(_, _, asked)| these(asked))
            .map(|(one, request_id, asked)| {
                (one.id, one.purpose.clone(), request_id, asked.clone())
            })
            .collect();
        for (id, purpose, request_id, asked) in in_flight {
            let Some(outcome) = outcome(self.sight(&asked)) else { continue };
            let effective = outcome == Outcome::Effective;
            let failure = if let Outcome::Failed { sentence } = &outcome {
                Some(sentence.clone())
            } else {
                None
            };
            if let (Request::PowerOff { host }, Outcome::Failed { sentence }) =
                (&asked.request, &outcome)
            {
                self.note(Entry::PowerOffFailed { host: host.clone(), sentence: sentence.clone() });
            }
            self.note(Entry::Progress {
                id,
                event: UndertakingEvent::Settled { request_id, outcome },
            });
            if effective {
                self.effect(&purpose, &asked);
            } else {
                self.left_stopped(&asked);
            }
            if let Some(why) = failure {
                self.note_harm(&asked, &why);
            }
        }
    }

    /// Ends each of these undertakings whose purpose is fulfilled.
    fn undertakings(&mut self, these: impl Fn(&Move) -> bool) {
        let open: Vec<_> = self
            .ledger
            .undertakings
            .values()
            .filter(|one| one.open() && one.in_flight.is_empty() && these(&one.purpose))
            .map(|one| (one.id, one.purpose.clone()))
            .collect();
        for (id, purpose) in open {
            if let Some(because) = fulfilled(&purpose, &self.ledger, self.seen) {
                let event = UndertakingEvent::Ended { stage: UndertakingStage::Done, because };
                self.note(Entry::Progress { id, event });
            }
        }
    }
}

/// Why a purpose counts as fulfilled, if it does.
fn fulfilled(purpose: &Move, ledger: &Ledger, seen: &Observation) -> Option<String> {
    match purpose {
        Move::Wake(host) => ledger.host(host).ready.map(|_| cause!("done/ready", host)),
        Move::PowerOff(host) => {
            let record = ledger.host(host);
            let done = match seen.is_machine(host) || seen.standalone.is_some() {
                true => phrase!(MACHINES, "done/off", host),
                false => cause!("done/left", host),
            };
            (record.since.is_some() && !record.member).then_some(done)
        }
        Move::Drain(host) => {
            let running = seen.guests_on(host).any(|(_, guest)| guest.status.may_run());
            (seen.has_part(ObservationPart::Resources) && !running)
                .then(|| cause!("done/empty", host))
        }
        Move::Stop(guest, _) => {
            ledger.guest(*guest).runs().is_none().then(|| cause!("done/stopped", guest))
        }
        Move::Place(guest, host) => {
            let look = seen.guests.get(guest)?;
            let runs = ledger.guest(*guest).runs().is_some_and(|last| last.host == *host);
            let paused = matches!(look.status, RunState::Other(_));
            let there = runs && look.host == *host && look.lock.is_none() && !paused;
            there.then(|| cause!("done/runs", guest, host))
        }
    }
}

fn whole_seconds(later: Timestamp, earlier: Timestamp) -> u64 {
    let between: SignedDuration = later.duration_since(earlier);
    u64::try_from(between.as_secs()).unwrap_or(0)
}
