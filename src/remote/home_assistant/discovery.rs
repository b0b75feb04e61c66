//! The MQTT topics, announcements and states for Home Assistant, computed from a status.
//!
//! The cluster is one device. Each host is a switch, or a binary sensor if it cannot be switched.
//! Its reasons, blocked actions and savings are attributes. Unknown values are shown as unknown,
//! never as off.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use spot_messages::StageCode;
use spot_model::HostName;
use spot_planner::status::{BlockView, HostView, LocalClock, StateCode, Status, escaped};

/// The most hosts; a PVE cluster has 32 at most.
pub const HOSTS: usize = 64;
/// The most blocked actions or problems listed in an attribute.
const LISTED_AT_MOST: usize = 8;

/// Every topic of one cluster.
#[derive(Clone, Debug)]
pub struct Topics {
    /// The node ID of MQTT discovery and the prefix of the cluster's own topics: `spot_home`.
    node: String,
    /// The prefix under which Home Assistant looks for announcements: `homeassistant`.
    discovery: String,
    cluster: String,
}

impl Topics {
    pub fn of(cluster: &str, discovery: &str) -> Topics {
        let node = format!("spot_{}", slug(cluster));
        Topics { node, discovery: discovery.to_owned(), cluster: escaped(cluster) }
    }

    pub fn client(&self) -> String {
        self.node.clone()
    }

    pub fn online(&self) -> String {
        format!("{}/online", self.node)
    }

    fn host(&self, host: &HostName) -> String {
        format!("{}/host/{}", self.node, slug(host.as_str()))
    }

    pub fn command(&self, host: &HostName) -> String {
        format!("{}/set", self.host(host))
    }

    /// The topic with the last answer to a switch.
    pub fn answer(&self, host: &HostName) -> String {
        format!("{}/answer", self.host(host))
    }

    fn cluster_state(&self) -> String {
        format!("{}/cluster", self.node)
    }

    /// The subscription for all commands.
    pub fn commands(&self) -> String {
        format!("{}/host/+/set", self.node)
    }

    /// The subscription for all announcements of this cluster.
    pub fn announcements(&self) -> String {
        format!("{}/+/{}/+/config", self.discovery, self.node)
    }

    pub fn is_announcement(&self, topic: &str) -> bool {
        let below_prefix =
            topic.strip_prefix(&self.discovery).and_then(|rest| rest.strip_prefix('/'));
        below_prefix.is_some_and(|below| {
            let parts: Vec<&str> = below.split('/').collect();
            parts.len() == 4 && parts[1] == self.node && parts[3] == "config"
        })
    }

    fn announcement(&self, component: &str, what: &str) -> String {
        format!("{}/{component}/{}/{what}/config", self.discovery, self.node)
    }

    /// All retained messages that should exist, by topic.
    pub fn messages(
        &self,
        status: &Status,
        clock: &LocalClock,
        switches: bool,
    ) -> BTreeMap<String, String> {
        let mut messages = BTreeMap::new();
        for host in status.hosts.iter().take(HOSTS) {
            let state = format!("{}/state", self.host(&host.name));
            self.announce_host(&mut messages, host, &state, switches && host.may_sleep());
            messages.insert(state, host_state(status, host, clock).to_string());
        }

        let state = self.cluster_state();
        self.announce_cluster(&mut messages, &state);
        messages.insert(state, self.cluster_payload(status, clock).to_string());
        messages
    }

    /// Adds the announcements of a host, whose state is published at the topic `state`.
    fn announce_host(
        &self,
        messages: &mut BTreeMap<String, String>,
        host: &HostView,
        state: &str,
        is_switch: bool,
    ) {
        let slug = slug(host.name.as_str());
        let name = escaped(host.name.as_str());
        let mut announced = self.entity(&slug, &name, state);
        announced["value_template"] = json!("{{ value_json.on }}");
        announced["json_attributes_topic"] = json!(state);

        if is_switch {
            announced["command_topic"] = json!(self.command(&host.name));
            announced["icon"] = json!("mdi:server");
            // If a command is refused, the switch only flips back. This sensor shows the reason.
            let sensor_id = format!("{slug}_answer");
            let mut sensor =
                self.entity(&sensor_id, &format!("{name} answer"), &self.answer(&host.name));
            // Home Assistant drops a state of more than 255 characters.
            sensor["value_template"] = json!("{{ value | truncate(250) }}");
            sensor["icon"] = json!("mdi:message-text-outline");
            messages.insert(self.announcement("sensor", &sensor_id), sensor.to_string());
        } else {
            announced["device_class"] = json!("running");
        }

        let component = if is_switch { "switch" } else { "binary_sensor" };
        messages.insert(self.announcement(component, &slug), announced.to_string());
    }

    /// Adds the announcements of the cluster's sensors, which all read the topic `state`.
    fn announce_cluster(&self, messages: &mut BTreeMap<String, String>, state: &str) {
        for (component, what, name, more) in [
            ("binary_sensor", "quorate", "Quorate", json!({ "icon": "mdi:vote" })),
            ("binary_sensor", "trouble", "Trouble", json!({ "device_class": "problem" })),
            ("sensor", "problems", "Problems", json!({ "icon": "mdi:alert-outline" })),
            ("sensor", "spare", "Votes to spare", json!({ "icon": "mdi:vote-outline" })),
            ("sensor", "holds", "Held", json!({ "icon": "mdi:hand-back-right-outline" })),
            (
                "sensor",
                "saved",
                "Saved energy",
                json!({
                    "device_class": "energy",
                    "state_class": "total",
                    "unit_of_measurement": "kWh",
                }),
            ),
        ] {
            let mut announced = self.entity(what, name, state);
            announced["value_template"] = json!(format!("{{{{ value_json.{what} }}}}"));
            announced["json_attributes_topic"] = json!(state);
            announced["json_attributes_template"] =
                json!(format!("{{{{ value_json.about_{what} | default({{}}) | tojson }}}}"));
            for (key, value) in more.as_object().into_iter().flatten() {
                announced[key] = value.clone();
            }
            messages.insert(self.announcement(component, what), announced.to_string());
        }
    }

    /// The fields that all announcements share.
    fn entity(&self, what: &str, name: &str, state: &str) -> Value {
        json!({
            "name": name,
            "unique_id": format!("{}_{what}", self.node),
            "state_topic": state,
            "availability_topic": self.online(),
            "device": {
                "identifiers": [self.node],
                "name": format!("spot {}", self.cluster),
                "manufacturer": "spot",
                "sw_version": env!("CARGO_PKG_VERSION"),
            },
        })
    }

    fn cluster_payload(&self, status: &Status, clock: &LocalClock) -> Value {
        let problems: Vec<_> = status
            .warnings()
            .take(LISTED_AT_MOST)
            .map(|problem| clock.localised(&escaped(&problem.sentence)))
            .collect();

        json!({
            "problems": status.warnings().count(),
            "about_problems": { "sentences": problems },
            "quorate": on_or_off(status.quorate),
            "trouble": on_or_off(Some(status.trouble.is_some())),
            "spare": or_unknown(status.votes.spare.map(|spare| json!(spare))),
            "holds": status.blocked_actions(),
            "saved": or_unknown(status.savings.total.kwh.map(|kwh| json!(kwh.number()))),
            "about_quorate": {
                "present": status.votes.present,
                "needed": status.votes.needed,
                "expected": status.votes.expected,
            },
            "about_trouble": {
                "sentence": status.trouble.as_ref().map(|trouble| &trouble.sentence),
            },
            "about_holds": { "sentences": sentences(&status.holds, clock) },
            "about_saved": {
                "money": status.savings.total.money.map(spot_planner::status::Thousandths::number),
                "currency": status.savings.currency,
            },
        })
    }
}

fn host_state(status: &Status, host: &HostView, clock: &LocalClock) -> Value {
    let newest = status
        .commands
        .iter()
        .flatten()
        .filter(|command| command.host == host.name)
        .max_by_key(|command| command.since);
    let state = &host.state;

    json!({
        "on": on_or_off(is_on(host)),
        "state": state,
        // Home Assistant drops an attribute that is called `state`.
        "host_state": state,
        "desired": host.desired.map(|desired| desired.to_string()),
        "reason": host.why().map(|reason| clock.localised(&escaped(&reason.sentence))),
        "until": host.why().and_then(|reason| reason.until),
        "holds": sentences(&host.holds, clock),
        // The newest command for this host, whoever gave it.
        "command": newest.map(|command| clock.localised(&escaped(&command.sentence))),
        "command_state": newest.map(|command| command.state),
        "command_by": newest.and_then(|command| command.by.as_deref()).map(escaped),
        "guests": host.guests.len(),
        "asleep_hours": host.savings.total.asleep_seconds.map(|seconds| seconds / 3_600),
        "saved_kwh": host.savings.total.kwh.map(spot_planner::status::Thousandths::number),
    })
}

/// A first wake counts as on, or a switch would jump back until its host has booted. After a failed
/// wake the host counts as off until it is up, or automations would run again with every retry.
fn is_on(host: &HostView) -> Option<bool> {
    let is_retried = host.stage == StageCode::Calling
        && host.wake.as_ref().is_some_and(|wake| wake.follows_failure);

    match &host.state {
        StateCode::Unknown | StateCode::Other(_) => None,
        StateCode::Lost => Some(host.wake.is_some() && !is_retried),
        known => Some(!known.is_down() && !is_retried),
    }
}

fn sentences(holds: &[BlockView], clock: &LocalClock) -> Vec<String> {
    holds
        .iter()
        .take(LISTED_AT_MOST)
        .map(|hold| clock.localised(&escaped(&hold.sentence)))
        .collect()
}

/// A binary state as Home Assistant reads it; `None` is its word for unknown.
fn on_or_off(value: Option<bool>) -> &'static str {
    match value {
        Some(true) => "ON",
        Some(false) => "OFF",
        None => "None",
    }
}

/// The value, or Home Assistant's word for unknown.
fn or_unknown(value: Option<Value>) -> Value {
    value.unwrap_or_else(|| json!("None"))
}

/// Escapes a name for a topic: other characters become their code, so that names stay unique.
fn slug(name: &str) -> String {
    let mut slug = String::with_capacity(name.len());
    for c in name.chars() {
        match c {
            'a'..='z' | 'A'..='Z' | '0'..='9' | '-' => slug.push(c),
            other => slug += &format!("_{:x}_", u32::from(other)),
        }
    }
    slug
}

#[cfg(test)]
mod tests {
    use spot_planner::status::WakeView;

    use super::*;

    #[test]
    fn a_hostile_name_cannot_change_the_topic() {
        assert_eq!(slug("pve-3"), "pve-3");
        assert_eq!(slug("a/+#\n"), "a_2f__2b__23__a_");
        let topics = Topics::of("home", "homeassistant");
        assert_eq!(topics.command(&"a/b".into()), "spot_home/host/a_2f_b/set");
    }

    #[test]
    fn the_answer_to_a_switch_is_a_sensor_and_times_are_local() {
        let mut status = Status::blank("2026-11-23T11:00:00Z".parse().unwrap());
        let mut host = super::super::tests::host("host3", "high", "awake");
        host.reasons[0].sentence = "anna needs it until 2026-11-23T12:00:00Z".into();
        status.hosts = vec![host];
        let zone = jiff::tz::TimeZone::get("Europe/Berlin").unwrap();
        let clock = LocalClock { now: status.at, zone };

        let messages = Topics::of("home", "ha").messages(&status, &clock, true);

        let sensor = &messages["ha/sensor/spot_home/host3_answer/config"];
        assert!(sensor.contains(r#""state_topic":"spot_home/host/host3/answer""#), "{sensor}");
        let state = &messages["spot_home/host/host3/state"];
        assert!(state.contains("anna needs it until 13:00"), "{state}");
    }

    #[test]
    fn the_sensor_of_problems_counts_the_warnings_that_are_not_accepted() {
        let mut status = Status::blank("2026-11-23T11:00:00Z".parse().unwrap());
        for (severity, accepted) in [("urgent", false), ("warning", true), ("remark", false)] {
            let problem = json!({
                "code": "stays_on", "kind": "hosts", "severity": severity, "accepted": accepted,
                "since": status.at, "raised": status.at, "fault": false, "remedy": "",
                "sentence": format!("{severity} since 2026-11-23T10:00:00Z"),
            });
            status.problems.push(serde_json::from_value(problem).unwrap());
        }

        let zone = jiff::tz::TimeZone::get("Europe/Berlin").unwrap();
        let clock = LocalClock { now: status.at, zone };
        let messages = Topics::of("home", "ha").messages(&status, &clock, false);

        let read = |topic: &str| serde_json::from_str::<Value>(&messages[topic]).unwrap();
        let sensor = read("ha/sensor/spot_home/problems/config");
        assert_eq!(sensor["value_template"], "{{ value_json.problems }}");
        let state = read(sensor["state_topic"].as_str().unwrap());
        assert_eq!(state["problems"], 1);
        assert_eq!(state["about_problems"]["sentences"], json!(["urgent since 11:00"]));
    }

    #[test]
    fn after_a_failed_wake_a_host_is_off_until_it_is_up() {
        for (stage, follows_failure, expected) in [
            (StageCode::Calling, false, true),
            (StageCode::Calling, true, false),
            (StageCode::Booting, true, true),
        ] {
            let mut host = super::super::tests::host("host3", "high", "waking");
            let wake = json!({ "since": "2026-11-23T11:00:00Z", "volleys": 1, "failed_rounds": 0 });
            host.wake = Some(WakeView { follows_failure, ..serde_json::from_value(wake).unwrap() });
            host.stage = stage;

            assert_eq!(is_on(&host), Some(expected), "{}, {follows_failure}", host.stage);
        }
    }

    #[test]
    fn a_lost_host_is_on_from_the_first_wake_up_packet() {
        let mut host = super::super::tests::host("host3", "high", "missing");
        assert_eq!(is_on(&host), Some(false));

        let wake = json!({ "since": "2026-11-23T11:00:00Z", "volleys": 1, "failed_rounds": 0 });
        host.wake = serde_json::from_value(wake).unwrap();
        host.stage = StageCode::Calling;
        assert_eq!(is_on(&host), Some(true));
    }

    #[test]
    fn only_its_own_announcements_are_removed() {
        let topics = Topics::of("home", "ha/discovery");
        for (topic, own) in [
            ("ha/discovery/switch/spot_home/host3/config", true),
            ("ha/discovery/switch/spot_other/host3/config", false),
            ("ha/discovery/switch/spot_home/config", false),
            ("ha/discovery/switch/spot_home/host3/x/config", false),
            ("ha/switch/spot_home/host3/config", false),
        ] {
            assert_eq!(topics.is_announcement(topic), own, "{topic}");
        }
    }

    #[test]
    fn an_unknown_state_is_neither_on_nor_off() {
        assert_eq!(on_or_off(None), "None");
        assert_eq!(or_unknown(None), "None");
    }
}
