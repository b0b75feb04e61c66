//! The control socket, tested with real sockets in a temporary folder and a stub of the service.

use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::sync::Arc;

use jiff::Timestamp;
use spot_planner::status::{Published, Status};
use spot_service::Submission;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;
use tokio::sync::{broadcast, mpsc, watch};

use super::*;

const MAILBOX_CAPACITY: usize = 4;
const CONFIRMED: bool = true;
const UNCONFIRMED: bool = false;

struct Fixture {
    _folder: tempfile::TempDir,
    path: PathBuf,
    submissions: mpsc::Receiver<Submission>,
    publications: watch::Sender<Arc<Published>>,
    entries: broadcast::Sender<EntryView>,
}

fn published(second: i64) -> Arc<Published> {
    Arc::new(Published::unplanned(Status::blank(Timestamp::from_second(second).unwrap())))
}

fn entry(seq: u64) -> EntryView {
    EntryView {
        seq,
        at: Timestamp::UNIX_EPOCH,
        who: "host3".into(),
        kind: "host_came".into(),
        sentence: "host3 joined the cluster: off → awake".into(),
        host: Some("host3".into()),
        guest: None,
        moved: None,
        operation: None,
        source: None,
    }
}

/// A socket whose mailbox only the test reads.
fn fixture() -> Fixture {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("spot.sock");
    let (mailbox, submissions) = mpsc::channel(MAILBOX_CAPACITY);
    let publications = watch::Sender::new(published(0));
    let entries = broadcast::Sender::new(16);

    let control = ControlServer {
        mailbox,
        published: publications.subscribe(),
        entries: entries.clone(),
        read_history: Arc::new(|wanted| match wanted.host.as_ref().map(HostName::as_str) {
            Some("host3") => Ok((0..u64::from(wanted.limit.unwrap_or(2))).map(entry).collect()),
            Some(_) | None => {
                Err(ServiceTrouble { sentence: "no journal".into(), remedy: "start spot".into() })
            }
        }),
        read_past: Arc::new(|_| Ok(spot_planner::status::ClusterHistory::default())),
        backup_took: Arc::new(|_| None),
        restart_check: Arc::new(|| None),
        admin: mpsc::channel(1).0,
    };

    tokio::spawn(control.serve(bind(&path).unwrap()));
    Fixture { _folder: folder, path, submissions, publications, entries }
}

/// Sends raw bytes and returns the first line of the answer.
async fn send_raw(fixture: &Fixture, bytes: &[u8]) -> String {
    let mut stream = BufReader::new(UnixStream::connect(&fixture.path).await.unwrap());
    // The server may disconnect before it has read everything; only its answer matters.
    let _ = stream.get_mut().write_all(bytes).await;
    let mut line = String::new();
    stream.read_line(&mut line).await.unwrap();
    line
}

fn current_user() -> String {
    let uid = nix::unistd::Uid::current();
    nix::unistd::User::from_uid(uid).unwrap().map_or(format!("user {uid}"), |user| user.name)
}

#[tokio::test]
async fn a_command_reaches_the_service_with_its_user() {
    let mut fixture = fixture();
    let command = Command::Freeze { host: "host3".into() };
    let mut client = ControlClient::connect(&fixture.path).await.unwrap();

    let (reply, ()) = tokio::join!(client.submit(command.clone(), CONFIRMED), async {
        let submission = fixture.submissions.recv().await.unwrap();
        assert_eq!(
            (&submission.command, submission.by, submission.confirmed),
            (&command, current_user(), true)
        );
        let sentences = vec!["host3 is left exactly as it is".into()];
        let follow = vec![];
        submission.reply_to.unwrap().send(CommandReply::Accepted { sentences, follow }).unwrap();
    });

    assert!(
        matches!(reply.unwrap(), CommandReply::Accepted { sentences, .. } if sentences.len() == 1)
    );
}

#[tokio::test]
async fn a_command_whose_client_has_gone_is_dropped() {
    let mut fixture = fixture();
    let freeze = |host: &str| Command::Freeze { host: host.into() };
    let line = |host: &str| {
        let what = ClientMessage::Command(freeze(host));
        let envelope = ClientEnvelope { v: VERSION.to_owned(), what, confirmed: CONFIRMED };
        serde_json::to_string(&envelope).unwrap() + "\n"
    };
    let send = |host: &str| {
        let mut stream = std::os::unix::net::UnixStream::connect(&fixture.path).unwrap();
        std::io::Write::write_all(&mut stream, line(host).as_bytes()).unwrap();
        stream
    };

    // The server runs only once this test waits, as if the service had been stopped until then.
    drop(send("host2"));
    let waiting = send("host3");
    waiting.shutdown(std::net::Shutdown::Write).unwrap();

    assert_eq!(fixture.submissions.recv().await.unwrap().command, freeze("host3"));
    assert!(fixture.submissions.try_recv().is_err());
}

#[tokio::test]
async fn the_socket_is_accessible_to_owner_and_group() {
    let fixture = fixture();
    let mode = std::fs::metadata(&fixture.path).unwrap().permissions().mode();
    assert_eq!(mode & 0o777, 0o660);
}

#[tokio::test]
async fn a_deleted_socket_is_created_again_after_the_next_turn() {
    let fixture = fixture();
    let mut client = ControlClient::connect(&fixture.path).await.unwrap();
    client.query(Query::Status).await.unwrap();

    // First the socket is removed, then it is replaced by a stale one.
    for leaves_stale_socket in [false, true] {
        std::fs::remove_file(&fixture.path).unwrap();
        if leaves_stale_socket {
            drop(std::os::unix::net::UnixListener::bind(&fixture.path).unwrap());
        }
        assert!(matches!(
            ControlClient::connect(&fixture.path).await,
            Err(ControlError::NotRunning { .. })
        ));

        fixture.publications.send_replace(published(60));
        // Existing connections still work. The socket is checked between two of their answers.
        let mut again = ControlClient::connect(&fixture.path).await;
        for _ in 0..100 {
            if again.is_ok() {
                break;
            }
            client.query(Query::Status).await.unwrap();
            again = ControlClient::connect(&fixture.path).await;
        }
        assert_eq!(again.unwrap().query(Query::Settings).await.unwrap(), serde_json::Value::Null);
    }
}

#[tokio::test]
async fn clients_read_what_was_published() {
    let fixture = fixture();
    let mut client = ControlClient::connect(&fixture.path).await.unwrap();
    let status: Status =
        serde_json::from_value(client.query(Query::Status).await.unwrap()).unwrap();
    assert_eq!(status, fixture.publications.borrow().status);

    fixture.publications.send_replace(published(60));
    let status = client.query(Query::Status).await.unwrap();
    assert_eq!(status["at"], "1970-01-01T00:01:00Z");

    let plan = client.query(Query::Plan).await.unwrap();
    assert_eq!(plan["version"], 1);

    let history = Query::History {
        host: Some("host3".into()),
        since: None,
        limit: Some(3),
        only_events: false,
    };
    assert_eq!(client.query(history).await.unwrap()["entries"].as_array().unwrap().len(), 3);
}

#[tokio::test]
async fn an_unavailable_document_is_an_error_with_a_remedy() {
    let fixture = fixture();
    let mut client = ControlClient::connect(&fixture.path).await.unwrap();
    let mut fault = async |query| client.query(query).await.unwrap_err();
    assert_eq!(
        fault(Query::Why { host: "host9".into() }).await.to_string(),
        "there is no host host9"
    );
    let no_policy = fault(Query::Agenda { days: 7, from: None }).await;
    assert!(no_policy.remedy().starts_with("spot check"), "{no_policy}");
    let history = Query::History { host: None, since: None, limit: None, only_events: false };
    assert_eq!(fault(history).await.remedy(), "start spot");
}

#[tokio::test]
async fn a_follower_gets_the_status_and_then_all_events_in_order() {
    let fixture = fixture();
    let client = ControlClient::connect(&fixture.path).await.unwrap();
    let mut following = client.follow().await.unwrap();
    let first = following.next().await.unwrap().unwrap();
    assert!(matches!(first, FeedEvent::Status(status) if status.at == Timestamp::UNIX_EPOCH));

    fixture.entries.send(entry(7)).unwrap();
    fixture.publications.send_replace(published(60));
    assert!(
        matches!(following.next().await.unwrap(), Some(FeedEvent::Entry(entry)) if entry.seq == 7)
    );
    assert!(matches!(following.next().await.unwrap(), Some(FeedEvent::Status(_))));

    drop(fixture.publications);
    assert!(following.next().await.unwrap().is_none(), "the service ended");
}

#[tokio::test]
async fn invalid_bytes_get_an_error_message() {
    let fixture = fixture();
    for (bytes, expected) in [
        (&b"\n"[..], "the request is not understood"),
        (b"rm -rf /\n", "the request is not understood"),
        (b"\xff\xfe\x00\n", "the request is not understood"),
        (b"{}\n", "missing field `v`"),
        (br#"{"v":"0.0.1","command":{"want":"freeze","host":"host3"}}"#, "different versions"),
        (br#"{"v":1,"look":{"at":"status"}}"#, "different versions"),
        (br#"{"v":"VERSION"}"#, "the request is not understood"),
        (br#"{"v":"VERSION","query":{"at":"the stars"}}"#, "unknown variant `the stars`"),
        (
            br#"{"v":"VERSION","command":{"want":"power_off","host":"host1"}}"#,
            "unknown variant `power_off`",
        ),
        (
            br#"{"v":"VERSION","command":{"want":"freeze","host":"host3","by":"root"}}"#,
            "unknown field `by`",
        ),
        (
            br#"{"v":"VERSION","command":{"want":"up","hosts":["host3"],"for_seconds":-5}}"#,
            "invalid value",
        ),
        (br#"{"v":"VERSION","follow":false}"#, "`follow` can only be true"),
    ] {
        let mut bytes = match str::from_utf8(bytes) {
            Ok(text) => text.replace("VERSION", VERSION).into_bytes(),
            Err(_) => bytes.to_vec(),
        };
        bytes.push(b'\n');
        let line = send_raw(&fixture, &bytes).await;
        assert!(line.starts_with(&format!(r#"{{"v":"{VERSION}","error":{{"sentence":"#)), "{line}");
        assert!(line.contains(expected), "{line}");
        assert!(line.contains(r#""remedy":"#), "{line}");
    }

    let nested = format!(r#"{{"v":"{VERSION}","query":"#) + &"[".repeat(50_000) + "\n";
    assert!(send_raw(&fixture, nested.as_bytes()).await.contains("is not understood"));
}

#[tokio::test]
async fn an_endless_line_is_cut_off() {
    let fixture = fixture();
    let line = send_raw(&fixture, &vec![b'a'; 1024 * 1024]).await;
    assert!(line.contains("longer than 64 KiB"), "{line}");
}

#[tokio::test]
async fn a_connection_continues_after_an_invalid_request() {
    let fixture = fixture();
    let mut stream = BufReader::new(UnixStream::connect(&fixture.path).await.unwrap());
    let both =
        format!("nonsense\n{}\n", serde_json::json!({ "v": VERSION, "query": { "at": "plan" } }));
    stream.get_mut().write_all(both.as_bytes()).await.unwrap();

    let mut lines = stream.lines();
    assert!(lines.next_line().await.unwrap().unwrap().contains("error"));
    assert!(lines.next_line().await.unwrap().unwrap().contains(r#""query_result":{"#));
}

#[tokio::test]
async fn excess_connections_are_refused_until_one_closes() {
    let fixture = fixture();
    let mut peers = Vec::new();
    for _ in 0..MAX_CONNECTIONS {
        let client = ControlClient::connect(&fixture.path).await.unwrap();
        let mut following = client.follow().await.unwrap();
        following.next().await.unwrap();
        peers.push(following);
    }

    let line = send_raw(&fixture, b"").await;
    assert!(line.contains("32 connections to the service are open already"), "{line}");

    drop(peers.pop());
    // The slot is free once the service has noticed the disconnect.
    let served = async {
        loop {
            let mut client = ControlClient::connect(&fixture.path).await.unwrap();
            if client.query(Query::Plan).await.is_ok() {
                break;
            }
            tokio::task::yield_now().await;
        }
    };
    let limit = std::time::Duration::from_mins(1);
    tokio::time::timeout(limit, served).await.expect("the slot becomes free");
}

/// A client is silent while its user considers a prompt. The longest idle one is closed first.
#[tokio::test]
async fn silent_connections_hold_up_nobody() {
    let fixture = fixture();
    let mut silent = Vec::new();
    for _ in 0..MAX_CONNECTIONS {
        silent.push(BufReader::new(UnixStream::connect(&fixture.path).await.unwrap()));
    }

    for _ in 0..2 * MAX_CONNECTIONS {
        let mut client = ControlClient::connect(&fixture.path).await.unwrap();
        client.query(Query::Plan).await.unwrap();
        // It stays open, and is silent from now on.
        let client::Connection::Socket(stream) = client.connection else {
            unreachable!("it is the socket")
        };
        silent.push(stream);
    }

    let mut line = String::new();
    assert_eq!(silent[0].read_line(&mut line).await.unwrap(), 0, "the first one gave way");
}

#[tokio::test]
async fn a_full_queue_and_a_stopped_service_are_reported() {
    let mut fixture = fixture();
    let command = Command::Unfreeze { host: "host3".into() };
    let mut waiting = Vec::new();
    for _ in 0..MAILBOX_CAPACITY {
        let mut client = ControlClient::connect(&fixture.path).await.unwrap();
        let command = command.clone();
        waiting.push(tokio::spawn(async move { client.submit(command, UNCONFIRMED).await }));
    }
    while fixture.submissions.len() < MAILBOX_CAPACITY {
        tokio::task::yield_now().await;
    }

    let mut client = ControlClient::connect(&fixture.path).await.unwrap();
    let full = client.submit(command.clone(), UNCONFIRMED).await.unwrap_err();
    assert_eq!(full.to_string(), "too many requests at once");

    fixture.submissions.close();
    while fixture.submissions.recv().await.is_some() {}
    for waiting in waiting {
        assert_eq!(waiting.await.unwrap().unwrap_err().to_string(), "the service is stopping");
    }
    let stopped = client.submit(command, UNCONFIRMED).await.unwrap_err();
    assert_eq!(stopped.to_string(), "the service is stopping");
}

#[tokio::test]
async fn a_stale_socket_is_replaced_and_one_in_use_is_not() {
    let fixture = fixture();
    let living = bind(&fixture.path).unwrap_err();
    assert!(living.sentence.starts_with("another service is listening at"), "{living:?}");

    let folder = tempfile::tempdir().unwrap();
    let left = folder.path().join("left.sock");
    drop(std::os::unix::net::UnixListener::bind(&left).unwrap());
    bind(&left).unwrap();

    let file = folder.path().join("notes.txt");
    std::fs::write(&file, "buy milk").unwrap();
    assert!(bind(&file).unwrap_err().sentence.ends_with("exists and is not a socket"));
    assert!(bind(&folder.path().join("none/spot.sock")).is_err());
}

#[tokio::test]
async fn a_service_that_is_not_running_is_reported() {
    let folder = tempfile::tempdir().unwrap();
    let refused =
        ControlClient::connect(&folder.path().join("spot.sock")).await.map(|_| ()).unwrap_err();
    assert!(matches!(refused, ControlError::NotRunning { .. }));
    assert_eq!(refused.remedy(), "start it: systemctl start spot");
}

#[test]
fn a_response_of_another_version_is_refused_although_it_could_be_read() {
    let response = |version| serde_json::json!({ "v": version, "query_result": 7 }).to_string();

    assert_eq!(parse_response(&response(VERSION)).unwrap(), ServerMessage::QueryResult(7.into()));
    let refusal = parse_response(&response("0.0.1")).unwrap_err();
    assert!(refusal.to_string().contains("different versions"), "{refusal}");
}
