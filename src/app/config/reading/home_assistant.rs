//! The key `home_assistant`: the MQTT broker that receives the cluster's state.

use spot_remote::home_assistant::MqttSettings;

use super::{ConfigReader, Located};
use crate::config::{address, keys};

/// Home Assistant's default discovery prefix.
const DISCOVERY: &str = "homeassistant";

impl ConfigReader<'_> {
    pub(super) fn home_assistant(&mut self, at: &Located<'_>) -> Option<MqttSettings> {
        let entries = self.entries(at, &keys::HOME_ASSISTANT)?;
        let Some(place) = entries.get("broker") else {
            let why = "`home_assistant` has no `broker`: write `home_assistant: { broker: \
                       \"192.168.1.5:1883\" }`";
            return self.fault(at, why);
        };
        let (broker, port) =
            self.value(place, "it must be NAME:PORT such as 192.168.1.5:1883", |text| {
                address::server(text, None)
            })?;

        let login = match (entries.get("user"), entries.get("password")) {
            (None, None) => None,
            (Some(user), Some(password)) => {
                let user = self.text(user)?.to_owned();
                let (secret, _) = self.secret_at(password)?;
                Some((user, secret))
            }
            (Some(at), None) | (None, Some(at)) => {
                return self
                    .fault(at, "`home_assistant` needs both `user` and `password`, or neither");
            }
        };

        let topic = |text: &str| {
            let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '/');
            let edges = text.starts_with('/') || text.ends_with('/');
            (!edges && text.chars().all(is_allowed)).then(|| text.to_owned())
        };
        let discovery = match entries.get("discovery") {
            Some(at) => self.value(at, "write a topic such as homeassistant", topic)?,
            None => DISCOVERY.to_owned(),
        };
        let switches = match entries.get("switches") {
            Some(at) => self.read.yes_or_no(at)?,
            None => false,
        };

        Some(MqttSettings { broker, port, login, discovery, switches })
    }
}
