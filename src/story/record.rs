//! Records a story while it is played: the journal's lines, the answers to requests, the requests
//! of `spot`, and what its owner could read in the status and in notices.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_backend::{Call, Clock};
use spot_model::Vmid;
use spot_model::request::{Request, RequestResult};
use spot_planner::status::{EntryView, Status};
use spot_planner::status::{Problem, ProblemKey, Severity};
use spot_service::journal::{JournalStore, StoredEntry};
use spot_service::outbox::{NoticeContent, Outbox};
use spot_service::{Command, CommandReply, Submission, entry_view};
use spot_sim::{LoggedEvent, Tally, World};

use super::format::Story;
use super::play::{self, CompletedTurn, Hooks, Pace, Scenario, ScenarioEvent, Simulation};
use super::truth::GroundTruth;

/// The interval of turns while nothing happens: ten times as long as in real use, with the same
/// outcome in every story.
pub const STRIDE: Duration = Duration::from_secs(300);

/// One line of the log, with its true time.
#[derive(Clone, Debug)]
pub struct LogLine {
    pub at: Duration,
    /// `None` for an event in the home, and for a notification.
    pub entry: Option<EntryView>,
    pub who: String,
    pub what: String,
}

/// Codes of the status, by the name of a host or the number of a guest.
pub(super) type CodesBySubject = BTreeMap<String, BTreeSet<String>>;

/// The result of playing a story.
pub struct Recording {
    /// In order of time.
    pub lines: Vec<LogLine>,
    pub tally: Tally,
    pub truth: GroundTruth,
    /// The guests that were backed up, each with the end of its job.
    pub backups: BTreeSet<(Timestamp, Vmid)>,
    /// Requests to the cluster, and when they were sent.
    pub requests: Vec<(Duration, Request)>,
    /// The hooks that began, and when.
    pub(super) hooks: Vec<(Duration, String)>,
    /// The hosts and guests that the status showed as blocked or wrong, from each time on.
    pub(super) shown: Vec<(Duration, CodesBySubject)>,
    /// Notices of severity warning or higher, with the hosts and guests that they concern.
    pub(super) notices: Vec<(Duration, BTreeSet<String>)>,
    /// The alerts in those notices.
    pub warnings: Vec<(Duration, Problem)>,
    /// The warnings that were declared over.
    pub(super) ended: Vec<(Duration, ProblemKey)>,
}

/// Plays the story once.
pub async fn record(story: &Story) -> Recording {
    record_beside(story, &Rc::new(NoHooks)).await.0
}

/// Plays the story once, and also calls the hooks of `other`.
pub async fn record_beside<K: Hooks>(story: &Story, other: &Rc<K>) -> (Recording, Simulation) {
    let recorder = Rc::new(RecordingHooks {
        other: other.clone(),
        outboxes: RefCell::new(outboxes()),
        interrupted: Cell::default(),
        lines: RefCell::default(),
        backups: RefCell::default(),
        backups_read_at: Cell::default(),
        requests: RefCell::default(),
        shown: RefCell::default(),
        notices: RefCell::default(),
        warnings: RefCell::default(),
        ended: RefCell::default(),
        now: Cell::default(),
    });

    let truth = Arc::new(Mutex::new(GroundTruth::default()));
    let scenario = Scenario { truth: Some(truth.clone()), ..story.home() };
    let simulation = play::play(scenario, &recorder).await;

    let to_line = |event: &LoggedEvent| LogLine {
        at: Duration::try_from(event.at.duration_since(simulation.start)).unwrap_or_default(),
        entry: None,
        who: event.who.clone(),
        what: event.what.clone(),
    };
    let mut lines: Vec<LogLine> = simulation.world().log().iter().map(to_line).collect();
    lines.extend(recorder.lines.take());
    lines.sort_by_key(|line| line.at);

    let truth = std::mem::take(&mut *truth.lock().expect("nothing is played any more"));
    let recording = Recording {
        lines,
        tally: simulation.world().tally(),
        truth,
        backups: recorder.backups.take(),
        requests: recorder.requests.take(),
        hooks: simulation.host_hooks.borrow().begun.clone(),
        shown: recorder.shown.take(),
        notices: recorder.notices.take(),
        warnings: recorder.warnings.take(),
        ended: recorder.ended.take(),
    };
    (recording, simulation)
}

/// A channel with the default severity, and one for the remarks that it leaves out.
fn outboxes() -> [Outbox; 2] {
    [Outbox::for_all(Severity::Warning, TimeZone::UTC), Outbox::for_remarks(TimeZone::UTC)]
}

/// A notification as lines of the log, one for each of its sentences.
fn notice_lines(at: Duration, notice: &NoticeContent) -> impl Iterator<Item = LogLine> {
    let kind = if notice.over { "over" } else { notice.severity.word() };
    notice.sentences.iter().map(move |(sentence, remedy)| {
        let remedy = if remedy.is_empty() { String::new() } else { format!(" → {remedy}") };
        let what = format!("({kind}) {sentence}{remedy}");
        LogLine { at, entry: None, who: "notification".into(), what }
    })
}

/// Observes nothing, and so allows quiet turns to be skipped.
struct NoHooks;

impl Hooks for NoHooks {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }
}

struct RecordingHooks<K> {
    /// The further observer.
    other: Rc<K>,
    outboxes: RefCell<[Outbox; 2]>,
    /// The further observer has stopped the service.
    interrupted: Cell<bool>,
    lines: RefCell<Vec<LogLine>>,
    backups: RefCell<BTreeSet<(Timestamp, Vmid)>>,
    /// The simulated cluster's count of changes when its backup logs were last read.
    backups_read_at: Cell<Option<u64>>,
    requests: RefCell<Vec<(Duration, Request)>>,
    shown: RefCell<Vec<(Duration, CodesBySubject)>>,
    notices: RefCell<Vec<(Duration, BTreeSet<String>)>>,
    warnings: RefCell<Vec<(Duration, Problem)>>,
    ended: RefCell<Vec<(Duration, ProblemKey)>>,
    /// When the current turn began.
    now: Cell<Duration>,
}

impl<K> RecordingHooks<K> {
    /// The end of a backup is a change of the cluster, so its logs are read only after a change.
    fn note_backups(&self, world: &World) {
        let changes = Some(world.changes());
        if self.backups_read_at.replace(changes) != changes {
            self.backups.borrow_mut().extend(world.completed_backups());
        }
    }
}

impl<K: Hooks> Hooks for RecordingHooks<K> {
    fn journal(&self, before: Option<JournalStore>) -> JournalStore {
        // A real service forgets at a restart which notices it has sent, and so do the outboxes
        // here. But if `other` has stopped the service, that restart is no part of the story, and
        // must not add to its count of notices.
        if !self.interrupted.take() {
            self.outboxes.borrow_mut().iter_mut().for_each(Outbox::restart);
        }
        self.other.journal(before)
    }

    fn turn_interval(&self) -> Option<Duration> {
        self.other.turn_interval()
    }

    fn pace(&self) -> Pace {
        self.other.pace()
    }

    fn before_call(&self, call: &Call) {
        self.other.before_call(call);
    }

    async fn on_request(
        &self,
        request: &Request,
        asked: impl Future<Output = RequestResult>,
    ) -> RequestResult {
        let sending = async {
            self.requests.borrow_mut().push((self.now.get(), request.clone()));
            asked.await
        };
        self.other.on_request(request, sending).await
    }

    async fn stops(&self) {
        self.other.stops().await;
        self.interrupted.set(true);
    }

    fn on_event(&self, simulation: &Simulation, event: &ScenarioEvent) {
        self.other.on_event(simulation, event);
    }

    fn before_turn(&self, simulation: &Simulation, submissions: &[Submission]) {
        self.now.set(simulation.clock.now().monotonic);
        self.other.before_turn(simulation, submissions);
    }

    fn on_reply(&self, simulation: &Simulation, by: &str, command: &Command, reply: &CommandReply) {
        self.other.on_reply(simulation, by, command, reply);

        let reply = match reply {
            CommandReply::Accepted { .. } | CommandReply::Preview { .. } => return,
            CommandReply::Refused { sentence, remedy } => format!("refused: {sentence}; {remedy}"),
            CommandReply::Confirm { sentence } => format!("not confirmed: {sentence}"),
        };

        let wanted = serde_json::to_value(command).expect("an ask has a form");
        let wanted = wanted["want"].as_str().unwrap_or_default();
        let what = format!("`{wanted}` {reply}");
        let at = self.now.get();
        self.lines.borrow_mut().push(LogLine { at, entry: None, who: by.to_owned(), what });
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let line = |stored: &StoredEntry| {
            let entry = entry_view(stored);
            let who = entry.who.to_string();
            let what = entry.sentence.clone();
            LogLine { at: stored.monotonic, entry: Some(entry), who, what }
        };
        self.lines.borrow_mut().extend(turn.report.entries.iter().map(line));
        self.note_backups(&simulation.world());

        let status = turn.report.status();
        let about = problems(status);
        let mut shown = self.shown.borrow_mut();
        if shown.last().is_none_or(|(_, last)| *last != about) {
            shown.push((turn.at, about));
        }

        let sent = self.outboxes.borrow_mut().each_mut().map(|outbox| outbox.contents(status));
        for notice in sent.into_iter().flatten() {
            self.lines.borrow_mut().extend(notice_lines(simulation.clock.now().monotonic, &notice));
            if notice.severity == Severity::Remark {
                continue;
            }
            if notice.over {
                self.ended.borrow_mut().extend(notice.ended.into_iter().map(|key| (turn.at, key)));
                continue;
            }

            let about = notice
                .alerts
                .iter()
                .flat_map(|alert| {
                    [
                        alert.host.as_ref().map(ToString::to_string),
                        alert.guest.map(|guest| guest.to_string()),
                    ]
                })
                .flatten()
                .collect();
            self.notices.borrow_mut().push((turn.at, about));
            self.warnings
                .borrow_mut()
                .extend(notice.alerts.into_iter().map(|alert| (turn.at, alert)));
        }

        self.other.after_turn(simulation, turn, lasts)
    }
}

/// The hosts and guests that `spot status` shows as blocked or wrong.
fn problems(status: &Status) -> CodesBySubject {
    let mut about = CodesBySubject::new();
    for hold in status.holds.iter().chain(status.hosts.iter().flat_map(|host| &host.holds)) {
        let host = hold.host.iter().map(ToString::to_string);
        for subject in host.chain(hold.guest.iter().map(ToString::to_string)) {
            about.entry(subject).or_default().insert(hold.code.to_string());
        }
    }

    for host in &status.hosts {
        for reason in host.reasons.iter().filter(|reason| !reason.code.ordinary()) {
            about.entry(host.name.to_string()).or_default().insert(reason.code.to_string());
        }
    }
    about
}
