//! The service's own guarantees, on a minimal site: how it treats commands, what is written before
//! what is sent, and what happens while nothing can be written. Whole stories are played on the
//! simulated cluster.

mod another_hour;
mod doors;
mod jobs;
mod plugs;
mod problems;
mod replies;
mod undo;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::time::Duration;

use spot_backend::revision::{Commit, Reachability};
use spot_model::operation::{OperationEvent, OperationStage};
use spot_model::request::{Move, Request, RequestResult};
use spot_model::{
    Answer, ClockState, HostName, ObservedHost, Permissions, ReportedStatus, SendErrors,
    StampedAnswer, WolTargets,
};
use spot_planner::ledger::{
    AttemptKind, BootCause, Entry, HostRecord, Lease, LeaveCause, Presence, Wants,
};
use spot_policy::text::{PolicyFile, read};
use tokio::sync::{mpsc, oneshot, watch};

use super::pace::BUSY_INTERVAL;
use super::*;
use crate::journal::{HistoryFilter, Journal};

const POLICY: &str = r#"
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
  host3: { tier: high, mac: "a8:a1:59:00:00:03", lease: 4h, boot_within: 6m }
policies:
  - name: office
    hosts: [host2]
    run: [{ from: "0 8 * * *", for: 10h }]
"#;

fn policy(text: &str) -> Policy {
    let reading = read(&[PolicyFile { name: "home.yaml".into(), text: text.into() }]);
    let faults: Vec<&str> = reading.faults.iter().map(|fault| fault.message.as_str()).collect();
    reading.policy.unwrap_or_else(|| panic!("{faults:?}"))
}

/// A cluster of three hosts that answers at once and does nothing.
struct FakeCluster {
    now: Cell<Moment>,
    members: RefCell<BTreeMap<&'static str, bool>>,
    guests: Vec<(spot_model::Vmid, spot_model::ObservedGuest)>,
    asked: RefCell<Vec<Request>>,
    /// A journal on disk, read while a request is in flight.
    journal: Option<std::path::PathBuf>,
    /// By how many hours the clocks of the other hosts are ahead.
    ahead: Cell<i64>,
    clock: ClockState,
    written_before: RefCell<Vec<String>>,
    /// Whether every request fails as undelivered.
    drops_requests: Cell<bool>,
    /// The one privilege of the token, if its rights are known.
    privilege: Cell<Option<&'static str>>,
    send_errors: SendErrors,
    /// When the machine of the service has booted.
    booted: Cell<Option<jiff::Timestamp>>,
}

fn start() -> Moment {
    let civil = "2026-11-23T06:00:00Z".parse().unwrap();
    Moment { civil, monotonic: Duration::ZERO }
}

impl FakeCluster {
    fn new() -> FakeCluster {
        let members = BTreeMap::from([("host1", true), ("host2", false), ("host3", false)]);
        FakeCluster {
            now: Cell::new(start()),
            members: RefCell::new(members),
            guests: Vec::new(),
            asked: RefCell::default(),
            journal: None,
            ahead: Cell::new(0),
            clock: ClockState::Synchronised,
            written_before: RefCell::default(),
            drops_requests: Cell::new(false),
            privilege: Cell::new(None),
            send_errors: SendErrors::new(),
            booted: Cell::new(None),
        }
    }

    fn pass(&self, seconds: u64) {
        self.now.set(self.now.get().plus(Duration::from_secs(seconds)));
    }
}

#[spot_backend::async_trait(?Send)]
impl Backend for FakeCluster {
    fn now(&self) -> Moment {
        self.now.get()
    }

    async fn wait_until(&self, at: Moment) {
        // Nothing runs concurrently with the service here, so time may jump at once.
        self.now.set(at);
        tokio::task::yield_now().await;
    }

    fn booted(&self) -> Option<jiff::Timestamp> {
        self.booted.get()
    }

    fn name_nodes(&mut self, _nodes: &BTreeMap<HostName, String>) {}

    fn check_senders(&self, _targets: &WolTargets) -> SendErrors {
        self.send_errors.clone()
    }

    async fn observe(&mut self, _questions: &[Question]) -> Observation {
        let mut seen = Observation::blank(self.now.get());
        seen.clock = self.clock;
        let ahead = jiff::SignedDuration::from_hours(self.ahead.get());
        seen.clocks = [("host2".into(), ahead)].into();
        seen.guests.extend(self.guests.iter().cloned());
        seen.quorate = Some(true);
        seen.seen_from = Some("host1".into());

        for (name, member) in self.members.borrow().iter() {
            let observed = ObservedHost {
                reported: ReportedStatus::Unknown,
                ..ObservedHost::plain(name, Some(*member))
            };
            seen.hosts.insert((*name).into(), observed);
        }
        if let Some(privilege) = self.privilege.get() {
            let by_path = [("/".to_owned(), [(privilege.to_owned(), true)].into())].into();
            let answer = Ok(Answer::Permissions(Permissions {
                token: "spot@pve!spot".into(),
                by_path,
                expires: None,
            }));
            seen.answers.insert(Question::Permissions, StampedAnswer { asked: seen.at, answer });
        }

        // An observation takes time, in which all other tasks get to run, whichever is polled
        // first.
        for _ in 0..2 {
            tokio::task::yield_now().await;
        }
        seen
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        self.asked.borrow_mut().push(request.clone());
        if let Some(path) = &self.journal {
            let written =
                Journal::read_only(path).unwrap().history(&HistoryFilter::default()).unwrap();
            let last = written.last().unwrap();
            self.written_before.borrow_mut().push(last.entry.to_string());
        }
        if self.drops_requests.get() {
            return RequestResult::Undelivered { sentence: "nothing answers".into() };
        }
        RequestResult::Sent { packets: 1, via: vec!["vmbr0".into()], failures: vec![] }
    }
}

fn settings(mode: Mode) -> ServiceSettings {
    ServiceSettings { cluster: "home".into(), mode, here: Here::Host("host1".into()), price: None }
}

/// A service on a [`FakeCluster`], which a test drives turn by turn.
struct Fixture {
    service: Service<FakeCluster>,
}

impl Fixture {
    /// A service that has been given [`POLICY`] and has run its first turn.
    async fn started(mode: Mode) -> Fixture {
        let store = Journal::in_memory("home", "host1").unwrap();
        let service = Service::new(FakeCluster::new(), store, settings(mode));
        let mut home = Fixture { service };
        home.policy(POLICY, "abc").await;
        home
    }

    async fn policy(&mut self, text: &str, commit: &str) -> TurnReport {
        let news = PolicyUpdate::Valid { policy: Box::new(policy(text)), commit: commit.into() };
        self.service.turn(Inbox { policy: Some(news), ..Inbox::default() }).await
    }

    async fn turn(&mut self) -> Vec<String> {
        let report = self.service.turn(Inbox::default()).await;
        report.entries.iter().map(|stored| stored.entry.to_string()).collect()
    }

    async fn later(&mut self, seconds: u64) -> Vec<String> {
        self.service.backend.pass(seconds);
        self.turn().await
    }

    async fn ask(&mut self, command: Command) -> (CommandReply, TurnReport) {
        self.ask_as(command, false).await
    }

    async fn ask_as(&mut self, command: Command, confirmed: bool) -> (CommandReply, TurnReport) {
        self.ask_by("anna", command, confirmed).await
    }

    async fn ask_by(
        &mut self,
        by: &str,
        command: Command,
        confirmed: bool,
    ) -> (CommandReply, TurnReport) {
        let (reply_to, mut reply) = oneshot::channel();
        let submission = Submission { command, by: by.into(), confirmed, reply_to: Some(reply_to) };
        let report =
            self.service.turn(Inbox { commands: vec![submission], ..Inbox::default() }).await;
        (reply.try_recv().unwrap(), report)
    }

    /// Journals entries as if they had happened.
    fn happened(&mut self, entries: &[Entry]) {
        self.service.store.record(self.service.backend.now(), entries).unwrap();
        let _ = self.service.store.take_new_entries();
    }

    fn ledger(&self) -> &spot_planner::ledger::Ledger {
        self.service.store.ledger()
    }

    fn host3(&self) -> &HostRecord {
        self.ledger().host(&"host3".into())
    }

    /// The holders of leases for host3.
    fn holders(&self) -> Vec<&str> {
        self.host3().leases.iter().map(|lease| lease.by.as_str()).collect()
    }
}

fn up_all(hosts: &[&str], for_seconds: Option<u64>, because: Option<&str>) -> Command {
    Command::Up {
        from: None,
        hosts: hosts.iter().map(|host| (*host).into()).collect(),
        guest: None,
        until: None,
        for_seconds,
        because: because.map(str::to_owned),
        alone: false,
    }
}

fn up(host: &str) -> Command {
    up_all(&[host], None, None)
}

fn down(host: &str) -> Command {
    let leave_others = false;
    Command::Down { hosts: vec![host.into()], until: None, for_seconds: None, leave_others }
}

fn drain(host: &str) -> Command {
    Command::Drain { host: host.into(), leave_others: false }
}

fn lease(host: &HostName, by: &str) -> Entry {
    Lease { by: by.into(), ..Lease::default() }.granted(host)
}

fn reply_text(reply: CommandReply) -> String {
    match reply {
        CommandReply::Accepted { sentences, .. } => format!("taken: {}", sentences.join("; ")),
        CommandReply::Refused { sentence, remedy } => format!("refused: {sentence}\n    {remedy}"),
        CommandReply::Confirm { sentence } => format!("confirm: {sentence}"),
        CommandReply::Preview { sentences, plan, .. } => {
            let moves: Vec<&str> =
                plan.moves.iter().map(|planned| planned.purpose.0.as_str()).collect();
            format!("shown: {} → {}", sentences.join("; "), moves.join("; "))
        }
    }
}

#[tokio::test]
async fn a_preview_shows_the_plan_and_changes_nothing() {
    let mut home = Fixture::started(Mode::DryRun).await;
    let (reply, report) = home.ask(Command::Preview { of: Box::new(up("host3")) }).await;
    let shown = reply_text(reply);
    assert!(shown.starts_with("shown: host3 will be on"), "{shown}");
    assert!(shown.ends_with("→ wake host3"), "{shown}");
    assert_eq!(report.requests_sent, 0);
    assert!(home.holders().is_empty());

    let deeper = Command::Preview { of: Box::new(Command::Preview { of: Box::new(up("host3")) }) };
    assert!(reply_text(home.ask(deeper).await.0).starts_with("shown: "));

    let unknown = Command::Preview { of: Box::new(up("host9")) };
    assert!(
        reply_text(home.ask(unknown).await.0).starts_with("refused: no policy names a host host9")
    );
}

#[tokio::test]
async fn up_is_journaled_answered_and_carried_out_in_one_turn() {
    let mut home = Fixture::started(Mode::Act).await;
    let (reply, report) = home.ask(up("host3")).await;
    assert!(
        reply_text(reply).starts_with("taken: host3 will be on for 4 h, until 2026-11-23T10:00")
    );
    assert_eq!(report.requests_sent, 1);
    let asked = home.service.backend.asked.borrow().clone();
    assert!(matches!(&asked[..], [Request::Wake { host, .. }] if host.as_str() == "host3"));

    let shown = report.status().hosts.iter().find(|shown| shown.name.as_str() == "host3").unwrap();
    assert_eq!((shown.state.as_str(), shown.desired), ("waking", Some(Wants::On)));
    assert_eq!(shown.wake.as_ref().unwrap().wake_rounds, 1);
    assert_eq!(shown.leases[0].by, "anna");
    assert!(report.revisit.since(home.service.backend.now()) <= BUSY_INTERVAL);
}

#[tokio::test]
async fn a_command_names_its_time_and_is_watched_every_second_while_somebody_may_wait() {
    let mut home = Fixture::started(Mode::Act).await;
    let (_, report) = home.ask(up("host3")).await;
    let command = &report.status().commands.as_ref().unwrap()[0];
    assert_eq!(command.sentence, "waking host3; spot waits for it until 2026-11-23T06:06:00Z");

    home.service.backend.members.borrow_mut().insert("host3", true);
    for (seconds, watched) in [(60, true), (2, true), (1_000, false)] {
        home.service.backend.pass(seconds);
        let report = home.service.turn(Inbox::default()).await;
        let next = report.revisit.since(home.service.backend.now());
        assert_eq!(next <= Duration::from_secs(1), watched, "{next:?} after {seconds} s");
    }
}

#[tokio::test]
async fn undo_restores_the_leases_and_the_pause_that_a_down_took_away() {
    let undo = || Command::Undo { host: "host3".into() };
    let kept = |home: &Fixture| {
        let untagged = |lease: &Lease| Lease { tag: Default::default(), ..lease.clone() };
        let leases: Vec<Lease> = home.host3().leases.iter().map(untagged).collect();
        (
            leases,
            home.host3().pauses.first().map(|pause| (String::from(pause.by.clone()), pause.until)),
        )
    };

    for paused in [false, true] {
        let mut home = Fixture::started(Mode::Act).await;
        if paused {
            home.ask_by("carl", down("host3"), false).await;
        }
        home.ask_by("bert", up_all(&["host3"], Some(7_200), Some("rendering")), false).await;
        home.service.backend.members.borrow_mut().insert("host3", true);
        home.later(60).await;
        let before = kept(&home);

        for _ in 0..2 {
            home.later(10).await;
            let (_, report) = home.ask_as(down("host3"), true).await;
            assert!(report.status().commands.iter().flatten().any(|command| command.undoable));
        }
        assert!(home.holders().is_empty());

        home.later(10).await;
        let (reply, report) = home.ask(undo()).await;
        let lease = "bert's request for host3 until 2026-11-23T08:00:00Z (rendering)";
        assert!(reply_text(reply).contains(lease));
        assert_eq!(kept(&home), before);
        assert!(!report.status().commands.iter().flatten().any(|command| command.undoable));

        assert!(reply_text(home.ask(undo()).await.0).starts_with("refused"));
        assert_eq!(kept(&home), before, "what others began is not taken back");
    }
}

#[tokio::test]
async fn a_renamed_host_stays_frozen() {
    let mut home = Fixture::started(Mode::Act).await;
    home.happened(&[Entry::Frozen { host: "host3".into(), by: "anna".into() }]);
    let renamed = POLICY.replace("host3: { tier: high,", "desk: { node: host3, tier: high,");
    let mut seen = home.service.backend.observe(&[]).await;
    let observed = seen.hosts.remove(&HostName::from("host3")).unwrap();
    seen.hosts.insert("desk".into(), observed);

    let settings = settings(Mode::Act);
    let now = start().civil;
    let bounds = bounds::bounds(&policy(&renamed), &seen, home.ledger(), &settings, now);
    assert!(bounds.frozen.contains(&HostName::from("desk")));
}

#[tokio::test]
async fn in_a_dry_run_a_needed_host_does_not_speed_up_turns() {
    let mut home = Fixture::started(Mode::DryRun).await;
    home.service.backend.pass(2 * 3600 + 60);
    let report = home.service.turn(Inbox::default()).await;
    assert!(report.published.plan.moves.iter().any(|planned| planned.purpose.0 == "wake host2"));
    assert_eq!(report.requests_sent, 0);
    assert!(report.revisit.since(home.service.backend.now()) >= BUSY_INTERVAL);
}

#[tokio::test]
async fn the_intent_is_on_disk_before_the_request_and_the_answer_after() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let store = Journal::open(&path, "home", "host1").unwrap();
    let backend = FakeCluster { journal: Some(path), ..FakeCluster::new() };
    let mut home = Fixture { service: Service::new(backend, store, settings(Mode::Act)) };
    home.policy(POLICY, "abc").await;

    home.ask(up("host3")).await;

    let before = home.service.backend.written_before.borrow().clone();
    assert_eq!(before, ["send a wake-up packet to host3"]);
    let history = home.service.store.journal().history(&HistoryFilter::default()).unwrap();
    let last = history.last().unwrap().entry.to_string();
    assert_eq!(last, "1 packet sent by vmbr0");
}

#[tokio::test]
async fn every_intent_of_a_turn_is_on_disk_before_its_first_request() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let store = Journal::open(&path, "home", "host1").unwrap();
    let backend = FakeCluster { journal: Some(path), ..FakeCluster::new() };
    let mut home = Fixture { service: Service::new(backend, store, settings(Mode::Act)) };
    home.policy(POLICY, "abc").await;

    assert_eq!(home.ask(up_all(&["host2", "host3"], None, None)).await.1.requests_sent, 2);
    let first = home.service.backend.written_before.borrow()[0].clone();
    assert_eq!(first, "send a wake-up packet to host3", "the last intent");

    let history = home.service.store.journal().history(&HistoryFilter::default()).unwrap();
    let answered = |entry: &Entry| {
        matches!(entry, Entry::Progress { event: OperationEvent::Answered { .. }, .. })
    };
    let answers = history.iter().filter(|stored| answered(&stored.entry));
    assert_eq!(answers.count(), 2);
    assert!(home.ledger().in_flight().next().is_none());
}

/// A search looks through the newest 10,000 entries, except for a given operation.
#[test]
fn the_history_of_an_operation_is_found_by_its_number() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let mut store = Journal::open(&path, "home", "host1").unwrap();
    let purpose = Move::Wake("host3".into());
    let because = "anna asked for it".into();
    store.record(start(), &[Entry::Begun { id: 128, purpose, because }]).unwrap();
    let later = start().plus(Duration::from_secs(60));
    let refused = |count| Entry::PolicyRefused { sentence: format!("line {count}") };
    store.record(later, &(0..12_000).map(refused).collect::<Vec<_>>()).unwrap();

    let by_number = HistorySearch { operation: Some(128), limit: 100, ..HistorySearch::default() };
    let found = search(&path, &by_number).unwrap();
    assert_eq!((found.entries.len(), found.looked_to), (1, None));

    let mut by_word =
        HistorySearch { words: vec!["Anna".into()], limit: 100, ..HistorySearch::default() };
    let found = search(&path, &by_word).unwrap();
    assert_eq!((found.entries.len(), found.looked_to), (0, Some(later.civil)));
    by_word.before = found.before;
    assert_eq!(search(&path, &by_word).unwrap().entries.len(), 1);
}

#[test]
fn the_limit_of_the_history_counts_events_however_many_steps_lie_between_them() {
    let mut store = Journal::in_memory("home", "host1").unwrap();
    for number in 0..30 {
        let mut entries = vec![Entry::PolicyRefused { sentence: number.to_string() }];
        entries.extend((0..100).map(|version| Entry::ConfigVersion { version }));
        store.record(start().plus(Duration::from_mins(number)), &entries).unwrap();
    }

    let wanted = HistoryRequest { limit: Some(25), only_events: true, ..HistoryRequest::default() };
    let rows = wanted.read(store.journal()).unwrap();

    let expected: Vec<_> = (5..30).map(|number| format!("policy refused: {number}")).collect();
    assert_eq!(rows.into_iter().map(|row| row.sentence).collect::<Vec<_>>(), expected);
}

#[test]
fn a_search_for_the_name_of_a_guest_finds_the_entries_with_its_number() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let mut store = Journal::open(&path, "home", "host1").unwrap();
    let stop = |vmid| Entry::GuestStopRequested {
        guest: spot_model::Vmid(vmid),
        host: "host3".into(),
        by: "anna".into(),
        returns: false,
    };
    store.record(start(), &[stop(203), stop(1203)]).unwrap();

    let by_name = HistorySearch {
        words: vec!["Games".into()],
        guest_names: [(spot_model::Vmid(203), "games".into())].into(),
        limit: 100,
        ..HistorySearch::default()
    };
    assert_eq!(search(&path, &by_name).unwrap().entries.len(), 1);
}

/// The part scripts rely on: names and nulls.
#[tokio::test]
async fn the_status_has_all_documented_fields() {
    let mut home = Fixture::started(Mode::Act).await;
    let (_, report) = home.ask(up("host3")).await;
    let status = serde_json::to_value(report.status()).unwrap();
    let fields = |value: &serde_json::Value, promised: &[&str]| {
        for field in promised {
            assert!(value.get(field).is_some(), "{field} is missing in {value}");
        }
    };

    fields(&status, &["version", "cluster", "at", "mode", "policy", "quorate", "votes"]);
    fields(&status, &["hosts", "undertakings", "holds"]);
    fields(&status["policy"], &["commit", "age"]);
    fields(&status["votes"], &["expected", "present", "needed", "spare", "source"]);
    assert!(status["votes"]["spare"].is_null() && status["votes"]["source"].is_null());

    let host = &status["hosts"][2];
    fields(host, &["name", "node", "tier", "state", "desired", "since", "reasons", "holds"]);
    fields(host, &["leases", "guests"]);
    fields(&host["reasons"][0], &["code", "sentence", "until"]);
    assert_eq!(host["leases"][0]["wants"], "awake");
    assert_eq!(status["undertakings"][0]["purpose"], "wake host3");
    fields(&status["undertakings"][0], &["id", "requests", "since"]);

    let why = serde_json::to_value(report.status().why(&"host3".into()).unwrap()).unwrap();
    assert_eq!(why["host"]["name"], "host3");
    assert_eq!(why["undertakings"][0]["host"], "host3");
    assert!(report.status().why(&"host9".into()).is_none());
}

#[tokio::test]
async fn without_a_writable_journal_no_request_is_sent() {
    let mut home = Fixture::started(Mode::Act).await;
    home.happened(&[lease(&"host3".into(), "anna")]);
    home.service.store.journal().writable(false);

    let (reply, report) = home.ask(Command::Freeze { host: "host2".into() }).await;
    assert!(reply_text(reply).starts_with("refused: spot's journal cannot be written"));
    assert!(home.service.backend.asked.borrow().is_empty());
    let trouble = report.status().trouble.clone().unwrap();
    assert!(trouble.sentence.ends_with("spot sends no commands to any host"), "{trouble:?}");
    assert!(trouble.remedy.starts_with("make the state directory writable"), "{trouble:?}");

    home.service.store.journal().writable(true);
    let report = home.service.turn(Inbox::default()).await;
    assert_eq!(report.status().trouble, None);
    assert_eq!(home.service.backend.asked.borrow().len(), 1);
}

#[tokio::test]
async fn an_uneventful_turn_writes_nothing() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(Command::Freeze { host: "host3".into() }).await;
    for _ in 0..3 {
        assert_eq!(home.later(30).await, Vec::<String>::new());
    }
}

#[tokio::test]
async fn an_invalid_command_is_refused_with_a_remedy() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(Command::Freeze { host: "host2".into() }).await;
    let past = "2026-11-23T05:00:00Z".parse().unwrap();
    let long = "x".repeat(201);
    let leave_others = false;
    let ended = Command::Down {
        hosts: vec!["host3".into()],
        until: Some(past),
        for_seconds: None,
        leave_others,
    };

    for command in [
        up("host9"),
        up("host1"),
        up("host2"),
        up_all(&[], None, None),
        up_all(&["host3", "host9"], None, None),
        up_all(&["host3"], Some(u64::MAX), None),
        up_all(&["host3"], None, Some(&long)),
        down("host1"),
        down("host2"),
        ended,
        drain("host2"),
        Command::Release { host: "host3".into() },
        Command::Freeze { host: "host9".into() },
        Command::TestWake { host: "host1".into() },
    ] {
        let (reply, report) = home.ask(command.clone()).await;
        assert!(report.entries.is_empty(), "{command:?}");
        let CommandReply::Refused { sentence, remedy } = reply else {
            panic!("{command:?}: {reply:?}")
        };
        assert!(!sentence.is_empty() && !remedy.is_empty(), "{command:?}");
        assert!(!format!("{sentence}{remedy}").contains('{'), "{sentence}; {remedy}");
    }
}

#[tokio::test]
async fn a_token_that_only_reads_refuses_a_drain_at_once() {
    let mut home = Fixture::started(Mode::Act).await;
    let by_path = [("/".to_owned(), [("Sys.Audit".to_owned(), true)].into())].into();
    let ours = spot_model::Permissions { by_path, ..Default::default() };
    let answer = Ok(spot_model::Answer::Permissions(ours));
    let read = spot_model::StampedAnswer { asked: start(), answer };
    home.service.last_observation.as_mut().unwrap().answers.insert(Question::Permissions, read);

    let (reply, _) = home.ask(drain("host1")).await;
    assert!(
        matches!(&reply, CommandReply::Refused { remedy, .. } if remedy == "spot rights host1")
    );
    assert_eq!(home.ledger().drained().count(), 0);
}

/// Two people and one host: what each of them can end, with and without a confirmation.
#[tokio::test]
async fn leases_of_others_end_only_after_confirmation() {
    let release = || Command::Release { host: "host3".into() };
    let polite = |command: Command| command.leaving_others().unwrap();
    let table = [
        ("down", down("host3"), false, None),
        ("down with a yes", down("host3"), true, Some(vec![])),
        ("down without a way to confirm", polite(down("host3")), false, Some(vec!["bert"])),
        ("release", release(), false, Some(vec!["bert"])),
        ("release with a yes", release(), true, Some(vec![])),
        ("drain", drain("host3"), false, None),
        (
            "drain without a way to confirm",
            polite(drain("host3")),
            false,
            Some(vec!["anna", "bert"]),
        ),
    ];

    for (what, command, yes, left) in table {
        let mut home = Fixture::started(Mode::Act).await;
        home.ask(up("host3")).await;
        home.ask_by("bert", up("host3"), false).await;

        let (reply, _) = home.ask_as(command, yes).await;
        match left {
            None => {
                assert!(
                    matches!(&reply, CommandReply::Confirm { sentence } if sentence.contains("bert"))
                );
                assert_eq!(home.holders(), ["anna", "bert"], "{what}");
            }
            Some(left) => {
                assert!(matches!(reply, CommandReply::Accepted { .. }), "{what}: {reply:?}");
                assert_eq!(home.holders(), left, "{what}");
            }
        }
    }
}

#[tokio::test]
async fn up_overrides_down_until_release() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(down("host3")).await;
    home.ask(up("host3")).await;
    assert!(!home.host3().pauses.is_empty());
    assert_eq!(home.holders(), ["anna"]);

    home.ask(Command::Release { host: "host3".into() }).await;
    assert!(home.host3().pauses.is_empty() && home.holders().is_empty());
}

#[tokio::test]
async fn undrain_precedes_release_and_leases_survive_a_drain() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(up("host3")).await;
    home.ask(drain("host3")).await;
    assert!(home.host3().drained().is_some());
    for (drained, holders) in [(false, vec!["anna"]), (false, vec![])] {
        home.ask(Command::Release { host: "host3".into() }).await;
        assert_eq!(home.host3().drained().is_some(), drained);
        assert_eq!(home.holders(), holders);
    }
}

#[tokio::test]
async fn packets_are_sent_on_schedule_until_the_wake_ends() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(up("host3")).await;

    let mut sent = vec![0];
    let mut second = 0;
    while home.host3().failure(AttemptKind::Wake).is_none() {
        let before = home.service.backend.asked.borrow().len();
        home.later(1).await;
        second += 1;
        if home.service.backend.asked.borrow().len() > before {
            sent.push(second);
        }
    }

    assert_eq!(sent[..8], [0, 1, 5, 15, 30, 60, 90, 120]);
    assert_eq!((sent.last(), second), (Some(&330), 360));
}

#[tokio::test]
async fn a_reason_is_reduced_to_one_line() {
    let mut home = Fixture::started(Mode::Act).await;
    let because = Some(" a game\nnight\u{1b}[31m ");
    home.ask(up_all(&["host3"], Some(60), because)).await;
    assert_eq!(home.host3().leases[0].because.as_deref(), Some("a game night [31m"));
}

#[tokio::test]
async fn a_lease_expires() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(up("host3")).await;
    home.later(4 * 3600 - 1).await;
    assert_eq!(home.holders(), ["anna"]);
    home.later(1).await;
    assert!(home.holders().is_empty());
}

#[tokio::test]
async fn down_without_an_end_lasts_until_the_next_window() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(down("host2")).await;
    let paused = |home: &Fixture| !home.ledger().host(&"host2".into()).pauses.is_empty();
    // The clock shows 06:00; the window opens at 08:00, and a first wake begins five minutes ahead.
    home.later(6800).await;
    assert!(paused(&home));
    home.later(400).await;
    assert!(!paused(&home));
}

#[tokio::test]
async fn certificates_stay_valid_if_a_power_cut_sets_a_trusted_clock_back() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let begin = |backend| {
        let store = Journal::open(&path, "home", "host1").unwrap();
        Fixture { service: Service::new(backend, store, settings(Mode::Act)) }
    };
    begin(FakeCluster::new()).policy(POLICY, "abc").await;

    let lost = jiff::SignedDuration::from_hours(400 * 24);
    let now = Cell::new(Moment { civil: start().civil - lost, ..start() });
    let mut home = begin(FakeCluster { now, clock: ClockState::Vouched, ..FakeCluster::new() });
    let offset = spot_backend::ClockOffset::default();
    home.service.share_clock_offset(offset.clone());
    home.policy(POLICY, "abc").await;
    assert_eq!(offset.get().as_hours(), lost.as_hours());
}

#[tokio::test]
async fn no_lease_expires_while_the_clock_is_wrong() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(up("host3")).await;
    home.service.backend.ahead.set(-24);
    home.later(30).await;
    assert!(home.ledger().clock_stepped.is_some());
    home.later(5 * 3600).await;
    assert_eq!(home.holders(), ["anna"]);

    home.service.backend.ahead.set(0);
    home.later(30).await;
    assert!(home.ledger().clock_stepped.is_none() && home.holders().is_empty());
}

#[tokio::test]
async fn in_a_dry_run_a_command_needs_confirmation() {
    let mut home = Fixture::started(Mode::DryRun).await;
    let (reply, report) = home.ask(up("host3")).await;
    assert!(reply_text(reply).starts_with("confirm: "));
    assert_eq!(report.requests_sent, 0);

    let (reply, report) = home.ask_as(up("host3"), true).await;
    assert!(reply_text(reply).starts_with("taken"));
    assert_eq!(report.requests_sent, 1);
}

#[tokio::test]
async fn in_a_dry_run_a_window_is_reported_once_and_not_acted_on() {
    let mut home = Fixture::started(Mode::DryRun).await;
    let journaled = home.later(3 * 3600).await;
    let refusal = |journaled: &[String]| {
        journaled.iter().filter(|sentence| sentence.contains("dry run")).count()
    };
    assert_eq!(refusal(&journaled), 1, "{journaled:?}");
    assert!(home.service.backend.asked.borrow().is_empty());
    assert_eq!(refusal(&home.later(30).await), 0);
}

#[tokio::test]
async fn an_invalid_policy_never_replaces_a_valid_one() {
    let mut home = Fixture::started(Mode::Act).await;
    let refused = || PolicyUpdate::Refused { sentence: "home.yaml:3:7: no such tier".into() };
    let inbox = Inbox { policy: Some(refused()), ..Inbox::default() };
    let report = home.service.turn(inbox).await;
    let journaled: Vec<String> =
        report.entries.iter().map(|stored| stored.entry.to_string()).collect();
    assert_eq!(journaled, ["policy refused: home.yaml:3:7: no such tier"]);
    let shown = &report.status().policy;
    assert_eq!(shown.commit.as_deref(), Some("abc"));
    assert_eq!(shown.refused.as_deref(), Some("home.yaml:3:7: no such tier"));

    // The same news again changes nothing.
    let inbox = Inbox { policy: Some(refused()), ..Inbox::default() };
    assert!(home.service.turn(inbox).await.entries.is_empty());

    let report = home.policy(POLICY, "def").await;
    assert_eq!(report.status().policy.refused, None);
    assert_eq!(home.ledger().policy.as_deref(), Some("def"));
}

#[tokio::test]
async fn a_commit_is_reported_with_its_author_and_changes() {
    let mut home = Fixture::started(Mode::Act).await;
    let commit = Commit {
        id: "0123456789abcdef0123456789abcdef01234567".into(),
        author: Some("Ada".into()),
        subject: Some("one to spare".into()),
        committed: Some("2026-11-23T06:00:00Z".parse().unwrap()),
        rewritten: true,
    };
    let text = format!("{POLICY}\nquorum: {{ spare: 1 }}\n");
    let news = PolicyUpdate::Valid { policy: Box::new(policy(&text)), commit };

    let report = home.service.turn(Inbox { policy: Some(news), ..Inbox::default() }).await;
    let journaled = report.entries[0].entry.to_string();
    assert_eq!(
        journaled,
        "policy 0123456789ab is in force (\"one to spare\" by Ada), of a branch whose history was \
         rewritten; it changes: spare votes default → 1"
    );

    let shown = &report.status().policy;
    assert_eq!(
        (shown.author.as_deref(), shown.subject.as_deref()),
        (Some("Ada"), Some("one to spare"))
    );
    assert_eq!(shown.taken, Some(report.entries[0].at));
    assert_eq!(home.ledger().policy_record.as_ref().unwrap().author.as_deref(), Some("Ada"));
}

#[tokio::test]
async fn a_refused_policy_is_reported_once_even_after_a_restart() {
    let mut home = Fixture::started(Mode::Act).await;
    let refused = || PolicyUpdate::Refused { sentence: "home.yaml:3:7: no such tier".into() };
    home.service.turn(Inbox { policy: Some(refused()), ..Inbox::default() }).await;

    let (backend, store) = home.service.into_parts();
    let store = store.reopened().unwrap();
    let mut service = Service::new(backend, store, settings(Mode::Act));
    let remembered =
        PolicyUpdate::Remembered { policy: Box::new(policy(POLICY)), commit: "abc".into() };
    let report = service.turn(Inbox { policy: Some(remembered), ..Inbox::default() }).await;
    let shown = &report.status().policy;
    assert_eq!(shown.commit.as_deref(), Some("abc"), "the last good one is in force again");
    assert_eq!(shown.refused.as_deref(), Some("home.yaml:3:7: no such tier"));

    let report = service.turn(Inbox { policy: Some(refused()), ..Inbox::default() }).await;
    assert!(report.entries.iter().all(|stored| stored.kind != "policy_refused"), "told before");

    // Restoring the valid policy is news, because the invalid one is gone.
    let valid = PolicyUpdate::Valid { policy: Box::new(policy(POLICY)), commit: "abc".into() };
    let report = service.turn(Inbox { policy: Some(valid), ..Inbox::default() }).await;
    assert_eq!(report.entries[0].kind, "policy_taken");
    assert_eq!(report.status().policy.refused, None);

    let report = service.turn(Inbox { policy: Some(refused()), ..Inbox::default() }).await;
    assert_eq!(report.entries[0].kind, "policy_refused", "and the same error again is, too");
}

#[tokio::test]
async fn the_refusal_of_a_former_source_is_not_shown() {
    let mut home = Fixture::started(Mode::Act).await;
    let refused = PolicyUpdate::Refused { sentence: "commit 1a2b3c4: no such tier".into() };
    home.service.turn(Inbox { policy: Some(refused), ..Inbox::default() }).await;
    let reload = crate::reload::Reload {
        changes: vec!["policies".into()],
        settings: settings(Mode::Act),
        doors: Default::default(),
        price_signal: None,
        no_channel: false,
        new_source: true,
        new_ways: false,
        backend: Box::new(|_: &mut FakeCluster| {}),
    };

    home.service.reload(reload).await;
    assert_eq!(home.service.turn(Inbox::default()).await.status().policy.refused, None);

    // After a restart, no policy is remembered for the new source.
    let (backend, store) = home.service.into_parts();
    let mut service = Service::new(backend, store.reopened().unwrap(), settings(Mode::Act));
    let report = service.turn(Inbox::default()).await;
    assert_eq!(report.status().trouble.clone().unwrap().sentence, "no policy is in force yet");
}

#[tokio::test]
async fn an_unreachable_source_is_reported_once_and_so_is_its_return() {
    let mut home = Fixture::started(Mode::Act).await;
    let (reach, reached) = watch::channel(Reachability { successes: 1, ..Reachability::default() });
    home.service.watch_policy_source(reached);
    assert!(home.later(30).await.is_empty());
    let at = home.service.published().borrow().status.policy.reached;
    assert!(at.is_some());

    let trouble = || Some("branch main of /x cannot be followed: gone".to_owned());
    for failures in 1..=5 {
        reach.send_replace(Reachability { successes: 1, failures, trouble: trouble() });
        let journaled = home.later(120).await;
        match failures {
            3 => assert_eq!(
                journaled,
                ["branch main of /x cannot be followed: gone; the policy in force stays"]
            ),
            _ => assert!(journaled.is_empty(), "{failures}: {journaled:?}"),
        }
        let shown = home.service.published().borrow().status.policy.clone();
        assert_eq!((shown.reached, shown.unreached), (at, trouble()));
    }

    reach.send_replace(Reachability { successes: 2, ..Reachability::default() });
    // The journal also gets the warning that host1 of the fake cluster never becomes ready.
    let mut journaled = [home.later(120).await, home.later(120).await].concat();
    journaled.retain(|entry| !entry.contains("host1"));
    assert_eq!(journaled, ["the policies can be fetched again"]);
    assert!(home.service.published().borrow().status.policy.reached > at);
}

#[tokio::test]
async fn without_a_policy_the_service_only_observes() {
    let store = Journal::in_memory("home", "host1").unwrap();
    let mut service = Service::new(FakeCluster::new(), store, settings(Mode::Act));
    let report = service.turn(Inbox::default()).await;
    let trouble = report.status().trouble.clone().unwrap();
    assert_eq!(trouble.sentence, "no policy is in force yet");
    assert_eq!(service.store.ledger().host(&"host2".into()).presence(), Presence::Off);
}

#[tokio::test]
async fn a_failed_wake_is_counted_and_invalidates_the_test_wake() {
    let mut home = Fixture::started(Mode::Act).await;
    let print = policy(POLICY).host(&"host3".into()).unwrap().wake_fingerprint();
    home.happened(&[Entry::WakeProven { host: "host3".into(), print }]);
    home.ask(up("host3")).await;
    for _ in 0..13 {
        home.later(30).await;
    }
    let failed = home.host3().failure(AttemptKind::Wake).map(|failure| failure.times);
    assert_eq!((failed, &home.host3().proof), (Some(1), &None));
}

#[tokio::test]
async fn a_changed_mac_address_invalidates_the_test_wake() {
    let mut home = Fixture::started(Mode::Act).await;
    let print = policy(POLICY).host(&"host3".into()).unwrap().wake_fingerprint();
    home.happened(&[Entry::WakeProven { host: "host3".into(), print }]);
    assert!(home.turn().await.is_empty());
    home.policy(&POLICY.replace("00:03", "00:33"), "def").await;
    assert_eq!(home.ledger().host(&"host3".into()).proof, None);
}

#[tokio::test]
async fn a_test_wake_ends_after_success_or_timeout() {
    let mut home = Fixture::started(Mode::Act).await;
    let prove = || Command::TestWake { host: "host3".into() };
    assert!(matches!(home.ask(prove()).await.0, CommandReply::Accepted { .. }));
    assert_eq!(home.ledger().test_wakes.len(), 1);

    home.happened(&[Entry::WakeProven { host: "host3".into(), print: "x".into() }]);
    home.turn().await;
    assert_eq!(home.ledger().test_wakes.len(), 1, "it goes on until the host is ready");

    home.happened(&[Entry::HostReady { host: "host3".into(), boot_seconds: None }]);
    home.turn().await;
    assert_eq!(home.ledger().test_wakes.len(), 0);

    // The host never comes up: the wake fails, and the test wake with it.
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(prove()).await;
    for _ in 0..45 {
        home.later(30).await;
    }
    assert_eq!(home.ledger().test_wakes.len(), 0);
}

/// The independent check of a power-off: it uses commands and the policy, not the plan's results.
#[test]
fn a_host_powers_off_only_without_a_reason_to_be_on() {
    let quiet: Timestamp = "2026-11-23T20:00:00Z".parse().unwrap();
    let open: Timestamp = "2026-11-23T09:00:00Z".parse().unwrap();
    let policy = policy(POLICY);
    let host = HostName::from("host2");
    let print = policy.host(&host).unwrap().wake_fingerprint();
    let proven = Entry::WakeProven { host: host.clone(), print };
    let by = || "anna".to_owned();
    let frozen = Entry::Frozen { host: host.clone(), by: by() };
    let drained = Entry::DrainRequested { host: host.clone(), by: by(), command: None };
    let proving = Entry::TestWakeRequested { host: host.clone(), by: by() };
    let is_manual = Entry::HostUp {
        host: host.clone(),
        booted: quiet,
        how: BootCause::ByHand,
        until: Some(quiet + Duration::from_secs(3600)),
    };
    let shut = Entry::HostLeft {
        host: host.clone(),
        leaving: LeaveCause::ByOthers,
        config_version: None,
        seconds: None,
        began: None,
        gone: None,
    };
    let rest = Entry::pause(&host, "anna", None, None);
    let awake = lease(&host, "anna");

    let cases: Vec<(&str, Timestamp, Vec<&Entry>, bool)> = vec![
        ("nothing is known", quiet, vec![], false),
        ("it is known to wake", quiet, vec![&proven], true),
        ("a window is open", open, vec![&proven], false),
        ("a person asked for it", quiet, vec![&proven, &awake], false),
        ("shut down by hand since", quiet, vec![&proven, &awake, &shut], true),
        ("switched on by hand", quiet, vec![&proven, &is_manual], false),
        ("down", quiet, vec![&rest], true),
        ("down in a window", open, vec![&rest], true),
        ("an exception to it", quiet, vec![&rest, &awake], false),
        ("frozen", quiet, vec![&rest, &frozen], false),
        ("drained", quiet, vec![&proven, &drained], false),
        ("its test wake", open, vec![&proving], true),
        ("frozen in its test wake", open, vec![&proving, &frozen], false),
    ];

    for (name, at, entries, may) in cases {
        let mut ledger = spot_planner::ledger::Ledger::default();
        for entry in entries {
            spot_planner::detect::apply(&mut ledger, at, entry).unwrap();
        }
        let seen = Observation::blank(Moment { civil: at, monotonic: Duration::ZERO });
        let mut bounds = bounds::bounds(&policy, &seen, &ledger, &settings(Mode::Act), at);
        assert_eq!(bounds.may_power_off.contains(&host), may, "{name}");
        assert!(bounds.never.remove(&HostName::from("host1")));
    }
}

#[tokio::test]
async fn the_service_answers_commands_and_stops_on_request() {
    let store = Journal::in_memory("home", "host1").unwrap();
    let service = Service::new(FakeCluster::new(), store, settings(Mode::Act));
    let (commands, inbox) = mpsc::channel(4);
    let (policies, news) = mpsc::channel(1);
    let (stop, stopped) = oneshot::channel::<()>();
    let mut publications = service.published();
    let receivers = InboxReceivers::new(inbox, news);
    let valid = PolicyUpdate::Valid { policy: Box::new(policy(POLICY)), commit: "abc".into() };
    policies.send(valid).await.unwrap();

    let running = service.run(receivers, async move {
        let _ = stopped.await;
    });
    let client = async move {
        publications.changed().await.unwrap();
        let (reply_to, reply) = oneshot::channel();
        let submission = Submission {
            command: Command::Freeze { host: "host3".into() },
            by: "anna".into(),
            confirmed: false,
            reply_to: Some(reply_to),
        };
        commands.send(submission).await.unwrap();
        assert!(matches!(reply.await.unwrap(), CommandReply::Accepted { .. }));
        let frozen = |published: &Published| {
            published
                .status
                .hosts
                .iter()
                .any(|shown| shown.name.as_str() == "host3" && shown.frozen)
        };
        assert!(frozen(&publications.borrow()), "after the reply the status shows the effect");
        stop.send(()).unwrap();
    };
    let ((_, store), ()) = tokio::join!(running, client);

    let history = store.journal().history(&HistoryFilter::default()).unwrap();
    let journaled: Vec<&str> = history.iter().map(|stored| stored.kind.as_str()).collect();
    assert_eq!(journaled.first(), Some(&"started"));
    assert_eq!(journaled.last(), Some(&"stopped"));
    assert!(journaled.contains(&"frozen"));
}

#[tokio::test]
async fn a_wake_continues_after_a_restart() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(up("host3")).await;
    home.service.backend.pass(3);

    let (backend, store) = home.service.into_parts();
    let store = store.reopened().unwrap();
    assert_eq!(store.authority().term(), 2);
    let mut home = Fixture { service: Service::new(backend, store, settings(Mode::Act)) };
    home.policy(POLICY, "abc").await;

    let operations: Vec<_> = home.ledger().operations.values().collect();
    assert_eq!(operations.len(), 1, "no second undertaking for one purpose");
    assert_eq!(operations[0].wake_rounds, 2);
    assert!(home.service.store.journal().history(&HistoryFilter::default()).unwrap().iter().all(
        |stored| !matches!(
            &stored.entry,
            Entry::Progress {
                event: OperationEvent::Ended { stage: OperationStage::Failed, .. },
                ..
            }
        )
    ));
    assert_eq!(operations[0].purpose, Move::Wake("host3".into()));
}

#[tokio::test]
async fn a_command_without_a_preview_sees_a_right_that_was_just_granted() {
    let mut home = Fixture::started(Mode::Act).await;
    home.service.backend.members.borrow_mut().insert("host3", true);
    home.service.backend.privilege.set(Some("Sys.Audit"));
    home.later(30).await;
    let drain = || Command::Drain { host: "host3".into(), leave_others: false };
    let (reply, _) = home.ask_as(drain(), true).await;
    assert!(matches!(reply, CommandReply::Refused { .. }), "{reply:?}");

    home.service.backend.privilege.set(Some("Sys.PowerMgmt"));
    let (reply, _) = home.ask_as(drain(), true).await;
    assert!(matches!(reply, CommandReply::Accepted { .. }), "{reply:?}");
}

#[tokio::test]
async fn the_cluster_is_not_read_every_two_seconds_for_a_dead_host() {
    let mut home = Fixture::started(Mode::Act).await;
    home.ask(up("host3")).await;
    let seen = home.service.last_observation.clone().unwrap();
    home.service.questions.clear();
    let interval = |home: &Fixture| home.service.pace(&Default::default(), &seen, false);
    assert_eq!(interval(&home), pace::BUSY_INTERVAL);

    home.happened(&[Entry::WakeFailed { host: "host3".into(), attempts: 3, no_sender: false }]);
    assert_eq!(interval(&home), pace::WAITING_INTERVAL);
}

#[tokio::test]
async fn an_undo_restores_no_lease_of_a_guest_that_its_owner_has_stopped() {
    use spot_model::RunState::{Running, Stopped};
    use spot_model::{GuestKind, ObservedGuest, Vmid};

    let mut home = Fixture::started(Mode::Act).await;
    home.service.backend.members.borrow_mut().insert("host3", true);
    let guest =
        |vmid, state| (Vmid(vmid), ObservedGuest::plain(GuestKind::Ct, "host3".into(), state));
    home.service.backend.guests = vec![guest(201, Running), guest(202, Running)];
    home.later(60).await;
    for vmid in [201, 202] {
        let mut started = lease(&"host3".into(), "root@pam");
        let Entry::LeaseOrPause { origin, guest, .. } = &mut started else { panic!("no lease") };
        (*origin, *guest) = (spot_planner::ledger::LeaseOrigin::Start, Some(Vmid(vmid)));
        home.happened(&[started]);
    }

    let question = reply_text(home.ask(Command::TestWake { host: "host3".into() }).await.0);
    assert!(question.contains("when guest 201 and guest 202 were started"), "{question}");

    home.ask_as(down("host3"), true).await;
    home.service.backend.guests[0] = guest(201, Stopped);
    home.later(60).await;
    home.ask(Command::Undo { host: "host3".into() }).await;

    let guests: Vec<_> = home.host3().leases.iter().filter_map(|lease| lease.guest).collect();
    assert_eq!(guests, [Vmid(202)]);
}

#[tokio::test]
async fn a_new_guest_that_gets_its_name_and_size_is_not_logged_as_deleted() {
    use spot_model::{GuestKind, ObservedGuest, RunState, Vmid};

    for (first_name, is_replaced) in [("VM 140", false), ("mail", true)] {
        let mut home = Fixture::started(Mode::Act).await;
        let mut entries = Vec::new();
        for (name, mib) in [(first_name, 512), ("wiki", 2048)] {
            let guest = ObservedGuest {
                name: Some(name.into()),
                memory_bytes: Some(mib << 20),
                ..ObservedGuest::plain(GuestKind::Vm, "host1".into(), RunState::Stopped)
            };
            home.service.backend.guests = vec![(Vmid(140), guest)];
            entries.extend(home.later(30).await);
        }

        let deleted = Entry::GuestGone { guest: Vmid(140) }.to_string();
        assert_eq!(entries.contains(&deleted), is_replaced, "{entries:?}");
    }
}
