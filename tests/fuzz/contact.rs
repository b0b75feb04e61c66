//! What must hold for any data from a network or disk, whether caused by a server, an accident or
//! an attacker. The fuzzer and the random inputs of every test run share these checks.
//!
//! **Does not know:** where the bytes come from.

use std::cell::RefCell;
use std::future::Future;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_backend::{Call, Reply, Transport, TransportError};
use spot_model::request::RequestResult;
use spot_model::{Here, Mode, Moment};
use spot_planner::ledger::{Entry, Ledger};
use spot_planner::status::{Agenda, ClusterHistory, Published, ServiceState, escaped};
use spot_policy::text::{PolicyFile, read};
use spot_pve::client::Client;
use spot_pve::wire;
use spot_remote::control::{ClientEnvelope, ClientMessage, Query};
use spot_remote::web::{ProcessCounters, ServiceFeed, Web, WebSettings};
use spot_service::{SearchResults, Submission};
use spot_sim::World;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::{mpsc, watch};

/// The length limit of an agenda.
const WINDOWS_AT_MOST: usize = 100_000;

/// The reader of every endpoint accepts the body or refuses it with a message.
pub fn body(bytes: &[u8]) {
    fn refused<R>(read: Result<R, String>) {
        assert!(read.err().is_none_or(|why| !why.is_empty() && shown(&why)));
    }

    refused(wire::cluster_status(bytes));
    refused(wire::resources(bytes));
    refused(wire::tasks(bytes));
    refused(wire::task_status(bytes));
    refused(wire::guests(bytes));
    refused(wire::node_status(bytes));
    refused(wire::storages_missing(bytes));
    refused(wire::backup_jobs(bytes));
    refused(wire::wake_address(bytes));
    refused(wire::device_link(bytes));
    refused(wire::configured_votes(bytes));
    refused(wire::config_version(bytes));
    refused(wire::permissions(bytes));
    refused(wire::guest_config(bytes));
    refused(wire::precondition(bytes));
    refused(wire::replications(bytes));
    refused(wire::manager_status(bytes));
    refused(wire::ha_resources(bytes));
    refused(wire::ha_rules(bytes));
    refused(wire::ha_groups(bytes));
    refused(wire::shutdown_policy(bytes));
    refused(wire::ceph_monitors(bytes));
    refused(wire::ceph_disks(bytes));
    refused(wire::ceph_pools(bytes));
    refused(wire::ceph_status(bytes));
    refused(wire::ceph_noout(bytes));
    refused(wire::ceph_safety(bytes));
    refused(wire::storages(bytes));
    refused(wire::report(bytes));
    refused(wire::word(bytes));
    refused(wire::upid(bytes));
    assert!(wire::error_text(bytes).is_none_or(|text| !text.is_empty()));
}

/// Whether a displayed text is free of control characters.
fn shown(text: &str) -> bool {
    !escaped(text).chars().any(char::is_control)
}

/// A server that gives the same answer to every request.
#[derive(Clone)]
struct Says(Reply);

#[spot_backend::async_trait(?Send)]
impl Transport for Says {
    async fn send(&self, _call: Call) -> Result<Reply, TransportError> {
        Ok(self.0.clone())
    }
}

/// The result of a future that never waits.
fn at_once<R>(future: impl Future<Output = R>) -> R {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(answer) => answer,
        Poll::Pending => panic!("it waits for something"),
    }
}

/// For any status line and body: success only for a 200, and every error has a message.
pub fn reply(status: u16, reason: &str, body: &[u8]) {
    let server =
        Says(Reply { status, reason: reason.to_owned(), date: None, body: body.to_owned() });
    let client = Client::new(server, "spot@pve!spot".into());
    let host = "host1".into();
    let path = "/nodes/pve1/status".to_owned();
    let limit = Duration::from_secs(5);

    let read = at_once(client.get(&host, path.clone(), &[], limit, wire::word));
    if let Err(trouble) = &read {
        let sentence = trouble.to_string();
        assert!(!sentence.is_empty() && shown(&sentence));
    }
    assert!(status == 200 || read.is_err());

    match at_once(client.post(&host, path, Vec::new())) {
        RequestResult::Accepted { .. } => assert_eq!(status, 200),
        RequestResult::Refused { sentence } => {
            assert!(status >= 300 && !(595..600).contains(&status), "{status} is no clear no");
            assert!(!sentence.is_empty() && shown(&sentence));
        }
        RequestResult::Undelivered { sentence } => {
            assert_eq!(status, 595);
            assert!(!sentence.is_empty() && shown(&sentence));
        }
        RequestResult::Ambiguous { sentence } => assert!(!sentence.is_empty() && shown(&sentence)),
        RequestResult::Sent { .. } => panic!("a call is no packet"),
    }
}

/// A frame wakes a host that is off if and only if it contains the host's magic sequence.
pub fn packet(frame: &[u8]) {
    thread_local! {
        static ASLEEP: World = World::reference();
        /// A copy that is replaced once a frame has woken a host.
        static WORLD: RefCell<World> = RefCell::new(ASLEEP.with(World::clone));
    }

    let sleeping = [0xa8, 0xa1, 0x59, 0, 0, 3];
    let magic: Vec<u8> = [0xff; 6].into_iter().chain(sleeping.repeat(16)).collect();
    let meant = frame.windows(magic.len()).any(|window| window == magic);

    let woken = WORLD.with_borrow_mut(|world| !world.magic_packet(frame).is_empty());
    assert_eq!(woken, meant);
    if woken {
        WORLD.set(ASLEEP.with(World::clone));
    }
}

/// A line to the socket is refused with a message, or stays the same when written again.
pub fn control(line: &[u8]) {
    let sent = match serde_json::from_slice::<ClientEnvelope>(line) {
        Ok(sent) => sent,
        Err(why) => return assert!(!why.to_string().is_empty()),
    };
    let written = serde_json::to_vec(&sent).expect("what was read can be written");
    assert_eq!(serde_json::from_slice::<ClientEnvelope>(&written).expect("and read again"), sent);

    if let ClientMessage::Query(Query::Agenda { days, from }) = sent.what {
        const POLICY: &str = "hosts: { host1: { tier: high } }\npolicies:\n\
            - { name: often, hosts: [host1], run: [{ from: '*/5 * * * *', for: 1m }] }\n";
        let file = PolicyFile { name: "a.yaml".into(), text: POLICY.into() };
        let policy = read(&[file]).policy.expect("a policy");
        let from = from.unwrap_or(Timestamp::UNIX_EPOCH);
        assert!(Agenda::of(&policy, &[], None, from, days).windows.len() <= WINDOWS_AT_MOST);
    }
}

/// Any request to the page gets an HTTP answer or none, and without the password it triggers no
/// action.
pub fn web(bytes: &[u8]) {
    const ROOM: usize = 1 << 20;

    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
    let answer = tokio::task::LocalSet::new().block_on(&runtime, async {
        let (web, mut submissions) = page();
        let (mut browser, line) = tokio::io::duplex(ROOM);
        browser.write_all(bytes).await.expect("there is room");
        browser.shutdown().await.expect("it has said all");

        let mut answer = Vec::new();
        let from = std::net::Ipv4Addr::LOCALHOST.into();
        let ((), read) =
            tokio::join!(web.serve_connection(line, from), browser.read_to_end(&mut answer));
        read.expect("a line in memory does not break");
        assert!(submissions.try_recv().is_err(), "a command was accepted without the password");
        answer
    });

    assert!(answer.is_empty() || answer.starts_with(b"HTTP/1."));
}

/// The page of a home before the first observation, and the receiver of its requests.
fn page() -> (Web, mpsc::Receiver<Submission>) {
    let service_state = ServiceState::new("home", Mode::Act, Here::Outside);
    let now = Moment { civil: Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO };
    let status = service_state.blank_status(now);
    let published = Arc::new(Published::unplanned(status));

    let (mailbox, submissions) = mpsc::channel(4);
    let feed = ServiceFeed {
        mailbox,
        // The sender is dropped, so the endless event stream ends at once.
        published: watch::channel(published).1,
        search: Arc::new(|_| Ok(SearchResults::default())),
        past: Arc::new(|from| Ok(ClusterHistory { from, ..ClusterHistory::default() })),
        process_counters: Arc::new(ProcessCounters::default),
    };

    let password = Some(spot_pve::Secret::new("correct horse battery"));
    let names = vec!["spot.example.org".into()];
    let zone = TimeZone::UTC;
    let private = false;
    let proxies = Vec::new();
    (Web::new(feed, WebSettings { password, names, private, proxies, zone }), submissions)
}

/// Rows of a journal, one per line. Each is refused, or accepted by the ledger, which can still be
/// written and read. Each has a sentence.
pub fn rows(text: &str) {
    let mut ledger = Ledger::default();
    for (second, line) in (1_790_000_000..).zip(text.lines()) {
        let Ok(entry) = serde_json::from_str::<Entry>(line) else { continue };
        assert!(!entry.to_string().is_empty());
        let at = Timestamp::from_second(second).expect("an instant");
        if let Err(fault) = spot_planner::detect::apply(&mut ledger, at, &entry) {
            assert!(!fault.to_string().is_empty());
        }
    }

    let written = serde_json::to_string(&ledger).expect("a ledger is always JSON");
    let read: Ledger = serde_json::from_str(&written).expect("and read again");
    assert_eq!(read, ledger);
}
