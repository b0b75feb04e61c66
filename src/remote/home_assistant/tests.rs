//! Tests with Debian's mosquitto: announcements, commands, and removed entities.

use std::cell::RefCell;
use std::process::Stdio;
use std::rc::Rc;
use std::time::Duration;

use rumqttc::{Event, MqttOptions, Packet};
use serde_json::{Value, json};
use spot_planner::status::{HostView, Status};
use tokio::io::{AsyncBufReadExt, BufReader};

use super::*;

/// A broker on loopback; dropping it ends the process.
struct Broker {
    port: u16,
    folder: tempfile::TempDir,
    process: tokio::process::Child,
}

impl Broker {
    /// Starts mosquitto on a free port.
    async fn start() -> Broker {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let port = listener.local_addr().unwrap().port();
        drop(listener);

        let folder = tempfile::tempdir().unwrap();
        let process = Broker::run(port, &folder).await.expect("mosquitto runs");
        Broker { port, folder, process }
    }

    async fn run(port: u16, folder: &tempfile::TempDir) -> Option<tokio::process::Child> {
        let file = folder.path().join("mosquitto.conf");
        let text = format!("listener {port} 127.0.0.1\nallow_anonymous true\n");
        std::fs::write(&file, text).unwrap();

        let mut path = std::env::var_os("PATH").unwrap_or_default().into_string().unwrap();
        path += ":/usr/sbin";
        let mut process = tokio::process::Command::new("mosquitto")
            .env("PATH", path)
            .arg("-c")
            .arg(&file)
            .stdin(Stdio::null())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .ok()?;

        let mut lines = BufReader::new(process.stderr.take().unwrap()).lines();
        while let Some(line) = lines.next_line().await.unwrap() {
            if line.contains("running") {
                break;
            }
        }
        // Further output is read and dropped, so that the pipe never fills up.
        tokio::task::spawn_local(async move { while let Ok(Some(_)) = lines.next_line().await {} });
        Some(process)
    }

    async fn restart(&mut self) {
        self.process.kill().await.unwrap();
        self.process = Broker::run(self.port, &self.folder).await.unwrap();
    }
}

/// Another client of the broker, with the last content of every topic.
struct Watcher {
    client: AsyncClient,
    held: Rc<RefCell<BTreeMap<String, String>>>,
    /// The topics of all messages, in the order of their arrival.
    order: Rc<RefCell<Vec<String>>>,
    news: mpsc::Receiver<()>,
}

impl Watcher {
    fn connect(port: u16) -> Watcher {
        let options = MqttOptions::new("watcher", "127.0.0.1", port);
        let (client, mut connection) = AsyncClient::new(options, 100);
        let held: Rc<RefCell<BTreeMap<String, String>>> = Rc::default();
        let order: Rc<RefCell<Vec<String>>> = Rc::default();
        let (notify, news) = mpsc::channel(1_000);

        let subscriber = client.clone();
        let payloads = held.clone();
        let topics = order.clone();
        tokio::task::spawn_local(async move {
            loop {
                match connection.poll().await {
                    Ok(Event::Incoming(Packet::ConnAck(_))) => {
                        subscriber.try_subscribe("#", QoS::AtLeastOnce).unwrap();
                    }
                    Ok(Event::Incoming(Packet::Publish(message))) => {
                        let text = String::from_utf8(message.payload.to_vec()).unwrap();
                        topics.borrow_mut().push(message.topic.clone());
                        payloads.borrow_mut().insert(message.topic, text);
                        if notify.send(()).await.is_err() {
                            return;
                        }
                    }
                    Ok(_) => {}
                    Err(_) => tokio::task::yield_now().await,
                }
            }
        });

        Watcher { client, held, order, news }
    }

    fn text(&self, topic: &str) -> String {
        self.held.borrow().get(topic).cloned().unwrap_or_default()
    }

    fn json(&self, topic: &str) -> Value {
        serde_json::from_str(&self.text(topic)).unwrap_or(Value::Null)
    }

    /// Waits until the topics have the expected content.
    async fn until(&mut self, what: &str, expected: impl Fn(&Watcher) -> bool) {
        let waited = async {
            while !expected(self) {
                self.news.recv().await.expect("the watcher goes on");
            }
        };

        // Longer than any pause between attempts in these tests.
        let limit = Duration::from_secs(60);
        let ended = tokio::time::timeout(limit, waited).await;
        assert!(ended.is_ok(), "{what}: {:#?}", self.held.borrow());
    }
}

pub(super) fn host(name: &str, tier: &str, state: &str) -> HostView {
    serde_json::from_value(json!({
        "name": name, "node": name, "tier": tier, "state": state, "desired": "awake",
        "since": null, "holds": [], "guests": [201],
        "reasons": [{ "code": "window", "sentence": "policy office is open", "remedy": "", "until": null }],
        "stage": "", "leases": [], "ended": [], "usage": { "measured": false },
        "savings": spot_planner::status::Savings::default(),
        "frozen": false, "emptying": false, "proving": false, "proven": true,
        "answering": null, "ready": null, "wake": null, "ahead": null
    }))
    .unwrap()
}

fn published(hosts: Vec<HostView>) -> Arc<Published> {
    let mut status = Status::blank("2026-11-23T11:00:00Z".parse().unwrap());
    status.hosts = hosts;
    status.quorate = Some(true);
    status.votes.spare = Some(1);
    Arc::new(Published::unplanned(status))
}

fn all() -> Vec<HostView> {
    vec![host("host1", "low", "awake"), host("host3", "high", "resting")]
}

/// The parts of the service that the assistant uses.
struct Fixture {
    publications: watch::Sender<Arc<Published>>,
    submissions: mpsc::Receiver<Submission>,
    work: tokio::task::JoinHandle<()>,
}

impl Fixture {
    fn open(port: u16, switches: bool) -> Fixture {
        let settings = MqttSettings {
            broker: "127.0.0.1".into(),
            port,
            login: None,
            discovery: "homeassistant".into(),
            switches,
        };
        let (mailbox, submissions) = mpsc::channel(8);
        let (publications, seen) = watch::channel(published(Vec::new()));
        let work = serve(settings, "home".into(), mailbox, seen, TaskFaults::default());
        Fixture { publications, submissions, work: tokio::task::spawn_local(work) }
    }
}

fn in_time(work: impl Future<Output = ()>) {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    tokio::task::LocalSet::new().block_on(&runtime, work);
}

const SWITCH: &str = "homeassistant/switch/spot_home/host3/config";
const STATE: &str = "spot_home/host/host3/state";

#[test]
#[ignore = "needs mosquitto; tests/run installs it"]
fn each_host_is_announced_and_its_switch_sends_a_command() {
    in_time(async {
        let broker = Broker::start().await;
        let mut fixture = Fixture::open(broker.port, true);
        let mut watcher = Watcher::connect(broker.port);

        fixture.publications.send_replace(published(all()));
        watcher.until("a state", |broker| broker.json(STATE)["on"] == "OFF").await;
        watcher.until("a cluster", |broker| broker.json("spot_home/cluster")["spare"] == 1).await;
        watcher.until("online", |broker| broker.text("spot_home/online") == "online").await;
        assert_eq!(watcher.json(STATE)["reason"], "policy office is open");
        let announced = watcher.json(SWITCH);
        assert_eq!(announced["command_topic"], "spot_home/host/host3/set");
        assert_eq!(announced["availability_topic"], "spot_home/online");

        // A host that is always on is not a switch.
        assert_eq!(watcher.text("homeassistant/switch/spot_home/host1/config"), "");
        let shown = watcher.json("homeassistant/binary_sensor/spot_home/host1/config");
        assert_eq!(shown["device_class"], "running");

        watcher
            .client
            .try_publish("spot_home/host/host3/set", QoS::AtLeastOnce, false, "ON")
            .unwrap();
        let submission = fixture.submissions.recv().await.unwrap();
        let Command::Up { hosts, .. } = &submission.command else {
            panic!("{:?}", submission.command)
        };
        assert_eq!((hosts[0].as_str(), submission.by.as_str()), ("host3", BY));
        assert!(!submission.confirmed, "in rehearse nothing is done by a switch");

        let sentences = vec!["host3 is wanted awake".into()];
        let follow = Vec::new();
        submission.reply_to.unwrap().send(CommandReply::Accepted { sentences, follow }).unwrap();
        let answer = "spot_home/host/host3/answer";
        watcher.until("an answer", |broker| broker.text(answer) == "host3 is wanted awake").await;

        watcher
            .client
            .try_publish("spot_home/host/host3/set", QoS::AtLeastOnce, false, "OFF")
            .unwrap();
        let submission = fixture.submissions.recv().await.unwrap();
        assert!(matches!(submission.command, Command::Down { .. }));

        let sentence = "its votes are needed".to_owned();
        let remedy = "wake host2".into();
        submission.reply_to.unwrap().send(CommandReply::Refused { sentence, remedy }).unwrap();
        let refused = "refused: its votes are needed; wake host2";
        watcher.until("a refusal", |broker| broker.text(answer) == refused).await;

        // After that, only the last will can report it as gone.
        fixture.work.abort();
        watcher.until("the last will", |broker| broker.text("spot_home/online") == "offline").await;
    });
}

#[test]
#[ignore = "needs mosquitto; tests/run installs it"]
fn commands_are_ignored_unless_switching_is_allowed() {
    in_time(async {
        let broker = Broker::start().await;
        let mut fixture = Fixture::open(broker.port, false);
        let mut watcher = Watcher::connect(broker.port);

        fixture.publications.send_replace(published(all()));
        watcher.until("a state", |broker| broker.json(STATE)["on"] == "OFF").await;
        assert_eq!(watcher.text(SWITCH), "");

        watcher
            .client
            .try_publish("spot_home/host/host3/set", QoS::AtLeastOnce, false, "ON")
            .unwrap();
        watcher
            .until("the command", |broker| broker.text("spot_home/host/host3/set") == "ON")
            .await;

        // If the earlier command were accepted, it would arrive before this later state.
        fixture.publications.send_replace(published(vec![host("host3", "high", "waking")]));
        watcher.until("a later state", |broker| broker.json(STATE)["on"] == "ON").await;
        assert!(fixture.submissions.try_recv().is_err());
    });
}

#[test]
#[ignore = "needs mosquitto; tests/run installs it"]
fn a_retained_command_is_ignored() {
    in_time(async {
        let broker = Broker::start().await;
        let mut watcher = Watcher::connect(broker.port);
        watcher
            .client
            .try_publish("spot_home/host/host3/set", QoS::AtLeastOnce, true, "ON")
            .unwrap();
        watcher
            .until("the command", |broker| broker.text("spot_home/host/host3/set") == "ON")
            .await;

        let mut fixture = Fixture::open(broker.port, true);
        fixture.publications.send_replace(published(all()));
        watcher.until("a state", |broker| broker.json(STATE)["on"] == "OFF").await;

        fixture.publications.send_replace(published(vec![host("host3", "high", "waking")]));
        watcher.until("a later state", |broker| broker.json(STATE)["on"] == "ON").await;
        assert!(fixture.submissions.try_recv().is_err());
    });
}

#[test]
#[ignore = "needs mosquitto; tests/run installs it"]
fn a_removed_host_is_deleted_from_home_assistant_after_a_reconnect() {
    in_time(async {
        let broker = Broker::start().await;
        let mut watcher = Watcher::connect(broker.port);

        // Retained by an earlier run that still had a host9, and by another program.
        let old = "homeassistant/switch/spot_home/host9/config";
        let other = "homeassistant/switch/other/lamp/config";
        for topic in [old, other] {
            watcher.client.try_publish(topic, QoS::AtLeastOnce, true, "{}").unwrap();
        }
        watcher
            .until("what was", |broker| broker.text(old) == "{}" && broker.text(other) == "{}")
            .await;

        let fixture = Fixture::open(broker.port, true);
        fixture.publications.send_replace(published(all()));
        watcher.until("a switch", |broker| !broker.text(SWITCH).is_empty()).await;
        watcher.until("the old one", |broker| broker.text(old).is_empty()).await;

        fixture.publications.send_replace(published(vec![host("host1", "low", "awake")]));
        watcher.until("the new one", |broker| broker.text(SWITCH).is_empty()).await;
        assert_eq!(watcher.text(other), "{}");
    });
}

#[test]
#[ignore = "needs mosquitto; tests/run installs it"]
fn everything_is_published_again_after_a_broker_restart() {
    in_time(async {
        let mut broker = Broker::start().await;
        let fixture = Fixture::open(broker.port, true);
        fixture.publications.send_replace(published(all()));
        let mut before = Watcher::connect(broker.port);
        before.until("a state", |broker| broker.json(STATE)["on"] == "OFF").await;

        // The broker keeps nothing over a restart, so these messages were published again.
        broker.restart().await;
        let mut after = Watcher::connect(broker.port);
        after.until("a switch", |broker| !broker.text(SWITCH).is_empty()).await;
        after.until("a state", |broker| broker.json(STATE)["on"] == "OFF").await;
        after.until("online", |broker| broker.text("spot_home/online") == "online").await;
    });
}

#[test]
#[ignore = "needs mosquitto; tests/run installs it"]
fn the_entities_become_available_only_after_their_states_are_published() {
    in_time(async {
        let broker = Broker::start().await;
        let mut watcher = Watcher::connect(broker.port);
        // Retained by an earlier run, in which host3 was off.
        watcher.client.try_publish(STATE, QoS::AtLeastOnce, true, r#"{"on":"OFF"}"#).unwrap();
        watcher.until("the old state", |broker| broker.json(STATE)["on"] == "OFF").await;

        let fixture = Fixture::open(broker.port, true);
        fixture.publications.send_replace(published(vec![host("host3", "high", "awake")]));
        watcher.until("the new state", |broker| broker.json(STATE)["on"] == "ON").await;
        watcher.until("online", |broker| broker.text("spot_home/online") == "online").await;

        let topics = watcher.order.borrow();
        let online = topics.iter().position(|topic| topic == "spot_home/online");
        assert_eq!(online, Some(topics.len() - 1), "{topics:#?}");
    });
}

#[test]
fn no_password_is_shown() {
    let settings = MqttSettings {
        broker: "mqtt".into(),
        port: 1883,
        login: Some(("spot".into(), Secret::new("s3cret"))),
        discovery: "homeassistant".into(),
        switches: true,
    };
    assert!(!format!("{settings:?}").contains("s3cret"));
}
