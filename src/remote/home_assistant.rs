//! Home Assistant, by MQTT: each host is a switch with its reasons, and the cluster a device.
//!
//! All entities are announced by MQTT discovery and retained, so they survive a restart of either
//! side. A last will marks them unavailable when `spot` is gone. Entities that no longer exist are
//! removed, even if that happened while the connection was down. A switch uses the same inbox as
//! all other requests: ON is a lease, OFF is `spot down`, and the safety check applies as usual.
//! Retained commands are ignored, because they may be old.
//!
//! Its own task publishes the changes after each turn. An unreachable broker is retried forever, at
//! most once a minute, and never delays a turn.
//!
//! TLS is not supported: the broker is in the home network, and its password is sent unencrypted.

mod connection;
mod discovery;

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use connection::MqttEvent;
pub use connection::try_login;
use discovery::{HOSTS, Topics};
use jiff::tz::TimeZone;
use rumqttc::{AsyncClient, LastWill, Publish, QoS};
use spot_backend::Secret;
use spot_planner::status::{LocalClock, Published, escaped};
use spot_service::{Command, CommandReply, Submission, TaskFaults};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinSet;

/// The most unsent messages: enough to publish everything for the largest cluster.
const QUEUE: usize = HOSTS * 4 + 32;
/// The author of leases requested by a switch.
const BY: &str = "home assistant";

/// The connection to Home Assistant, as configured.
#[derive(Clone, PartialEq, Eq)]
pub struct MqttSettings {
    pub broker: String,
    pub port: u16,
    /// User and password.
    pub login: Option<(String, Secret)>,
    /// The topic prefix for MQTT discovery.
    pub discovery: String,
    /// Whether hosts can be switched, or are only shown.
    pub switches: bool,
}

impl fmt::Debug for MqttSettings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let MqttSettings { broker, port, discovery, switches, .. } = self;
        write!(f, "Settings({broker}:{port}, {discovery}, switches: {switches})")
    }
}

/// Publishes the status and handles commands until the service ends. The current status is skipped,
/// because it precedes the first turn and contains no observation.
pub fn serve(
    settings: MqttSettings,
    cluster: String,
    mailbox: mpsc::Sender<Submission>,
    mut publications: watch::Receiver<Arc<Published>>,
    faults: TaskFaults,
) -> impl Future<Output = ()> {
    publications.mark_unchanged();
    run(settings, cluster, mailbox, publications, faults)
}

async fn run(
    settings: MqttSettings,
    cluster: String,
    mailbox: mpsc::Sender<Submission>,
    mut publications: watch::Receiver<Arc<Published>>,
    faults: TaskFaults,
) {
    let topics = Topics::of(&cluster, &settings.discovery);
    let mut options = connection::options(&settings, &topics.client());
    options.set_last_will(LastWill::new(topics.online(), "offline", QoS::AtLeastOnce, true));

    let (client, event_loop) = AsyncClient::new(options, QUEUE);
    let (event_sender, mut events) = mpsc::channel(QUEUE);
    // The set aborts the task when this future is dropped. That closes the connection, upon which
    // the broker publishes the last will.
    let mut tasks = JoinSet::new();
    tasks.spawn_local(connection::keep_open(event_loop, event_sender, faults));

    let mut publisher = Publisher {
        settings,
        topics,
        client,
        mailbox,
        published: BTreeMap::new(),
        connected: false,
    };

    let mut has_observation = false;
    loop {
        tokio::select! {
            event = events.recv() => match event {
                Some(MqttEvent::Connected) => {
                    publisher.on_connected();
                    if has_observation {
                        publisher.publish_status(&publications.borrow());
                    }
                }
                Some(MqttEvent::Received(message)) => {
                    let published = publications.borrow().clone();
                    publisher.receive(&message, has_observation.then_some(&*published)).await;
                }
                Some(MqttEvent::Lost) => publisher.connected = false,
                None => return,
            },
            changed = publications.changed() => {
                if changed.is_err() {
                    return;
                }
                has_observation = true;
                publisher.publish_status(&publications.borrow_and_update());
            }
        }
    }
}

struct Publisher {
    settings: MqttSettings,
    topics: Topics,
    client: AsyncClient,
    mailbox: mpsc::Sender<Submission>,
    /// The last known content of each topic.
    published: BTreeMap<String, String>,
    connected: bool,
}

impl Publisher {
    /// Subscribes, and forgets what was published, so that the next status is published in full.
    fn on_connected(&mut self) {
        self.connected = true;
        self.published.clear();

        // The broker first returns our retained announcements, including those of removed hosts.
        for topic in [self.topics.announcements(), self.topics.commands()] {
            if self.client.try_subscribe(topic, QoS::AtLeastOnce).is_err() {
                tracing::warn!("Home Assistant's switches cannot be heard now");
            }
        }
    }

    fn publish_status(&mut self, published: &Published) {
        if !self.connected {
            return;
        }

        let messages =
            self.topics.messages(&published.status, &clock(published), self.settings.switches);
        let gone: Vec<String> = self
            .published
            .keys()
            .filter(|topic| self.topics.is_announcement(topic) && !messages.contains_key(*topic))
            .cloned()
            .collect();

        for topic in gone {
            // An empty retained message makes Home Assistant remove the entity.
            self.publish_if_changed(topic.clone(), String::new());
            self.published.remove(&topic);
        }

        for (topic, payload) in &messages {
            self.publish_if_changed(topic.clone(), payload.clone());
        }

        // This comes last. Otherwise Home Assistant would first show the states that the broker has
        // retained from the previous run, and automations would see changes that did not happen now.
        if messages.keys().all(|topic| self.published.contains_key(topic)) {
            self.publish_if_changed(self.topics.online(), "online".into());
        }
    }

    /// Publishes a change; a message that does not fit into the queue follows after the next turn.
    fn publish_if_changed(&mut self, topic: String, payload: String) {
        if self.published.get(&topic) == Some(&payload) {
            return;
        }
        let sent = self.client.try_publish(&topic, QoS::AtLeastOnce, true, payload.as_bytes());
        if sent.is_ok() {
            self.published.insert(topic, payload);
        }
    }

    /// Remembers an announcement that the broker has retained from an earlier run, so that
    /// [`Self::publish_status`] removes it if its entity no longer exists.
    fn note_announcement(&mut self, message: &Publish, published: Option<&Published>) {
        if !message.retain || message.payload.is_empty() || self.published.len() >= QUEUE {
            return;
        }

        let payload = String::from_utf8_lossy(&message.payload).into_owned();
        self.published.entry(message.topic.clone()).or_insert(payload);
        if let Some(published) = published {
            self.publish_status(published);
        }
    }

    /// Handles a message from the broker. `published` is `None` before the first turn.
    async fn receive(&mut self, message: &Publish, published: Option<&Published>) {
        if self.topics.is_announcement(&message.topic) {
            return self.note_announcement(message, published);
        }
        if message.retain || !self.settings.switches {
            return;
        }

        let Some(published) = published else { return };
        let Some(host) = published
            .status
            .hosts
            .iter()
            .find(|host| self.topics.command(&host.name) == message.topic && host.may_sleep())
        else {
            return;
        };

        let hosts = vec![host.name.clone()];
        let command = match message.payload.as_ref() {
            b"ON" => {
                let because = Some("switched on in Home Assistant".to_owned());
                Command::Up {
                    hosts,
                    guest: None,
                    from: None,
                    until: None,
                    for_seconds: None,
                    because,
                    alone: false,
                }
            }
            // A scene that switches everything off must not end the maintenance of a drained host.
            b"OFF" if host.draining => {
                let name = &host.name;
                let answer = format!("refused: {name} is drained until spot undrain {name}");
                tracing::info!("{BY}: {}", escaped(&answer));
                return self.publish_if_changed(self.topics.answer(name), answer);
            }
            // A message cannot confirm that the leases of other people end.
            b"OFF" => Command::Down { hosts, until: None, for_seconds: None, leave_others: true },
            _ => return,
        };

        let topic = self.topics.answer(&host.name);
        let answer = self.submit(command).await;
        tracing::info!("{BY}: {}", escaped(&answer));
        self.publish_if_changed(topic, clock(published).localised(&answer));
    }

    /// Sends a request to the shared inbox and returns the answer as one sentence.
    async fn submit(&self, command: Command) -> String {
        let (answer, answered) = oneshot::channel();
        let submission =
            Submission { command, by: BY.into(), confirmed: false, reply_to: Some(answer) };
        if self.mailbox.try_send(submission).is_err() {
            return "too many requests at once; try again".into();
        }

        // The answer comes within a turn.
        match answered.await {
            Ok(CommandReply::Accepted { sentences, .. }) => sentences.join("; "),
            Ok(CommandReply::Refused { sentence, remedy }) => {
                format!("refused: {sentence}; {remedy}")
            }
            Ok(CommandReply::Confirm { sentence }) => {
                format!("not done without a yes: {sentence}; ask on the command line")
            }
            // Only previews get this answer, and none is requested here.
            Ok(CommandReply::Preview { sentences, .. }) => sentences.join("; "),
            Err(_gone) => "the service is stopping".into(),
        }
    }
}

/// Times are shown in the zone of the policies.
fn clock(published: &Published) -> LocalClock {
    let zone = published.policy.as_ref().and_then(|policy| policy.zone().cloned());
    LocalClock { now: published.status.at, zone: zone.unwrap_or_else(TimeZone::system) }
}

#[cfg(test)]
mod tests;
