//! Reads the doors of a story, and the requests at them.

use std::net::IpAddr;

use spot_model::door::reading::{self, parsed};
use spot_model::door::{Caller, PortRange};
use spot_model::{Door, DoorTarget};
use spot_yaml::reader::{Located, Reader};
use spot_yaml::yaml::Value;

use super::StoryDraft;
use crate::play::ScenarioEvent;

const KEYS: [&str; 8] = ["guest", "host", "idle", "address", "mac", "ports", "gateway", "ignore"];

impl StoryDraft {
    /// A door as in `spot.yaml`, without a token.
    pub(super) fn door(&self, reader: &mut Reader<'_>, located: &Located<'_>) -> Option<Door> {
        let help = "write `{ guest: 200, idle: 20m }`, or a `host`";
        let fields = reader.fields(located, &KEYS)?;

        let behind = match fields.get(reader, "guest") {
            Some(located) => {
                let word = reader.word(&located, help)?;
                if word.starts_with(char::is_alphabetic) {
                    DoorTarget::GuestNamed(word.to_owned())
                } else {
                    DoorTarget::Guest(self.guest(reader, &located, word)?)
                }
            }
            None => {
                let located = fields.need(reader, "host", help)?;
                let host = self.host(reader, &located)?;
                if fields.has("ports") && !self.machines.contains(host.as_str()) {
                    let message = "a host of the cluster cannot have a door at its own address";
                    reader.error(&located.place(), message, "name a guest or a machine");
                    return None;
                }
                DoorTarget::Host(host)
            }
        };

        let idle = fields.need(reader, "idle", help)?;
        let mut door = Door::new(behind, reader.positive_duration(&idle)?);
        door.own_address = reading::own_address(reader, |key| fields.given(key))?;
        if let Some(located) = fields.get(reader, "ignore") {
            door.ignored = reading::ignored(reader, &located, true)?;
        }
        Some(door)
    }

    /// `door: llm`, or `door: { name: files, from: 192.168.1.7, port: 445, mounted: true }`
    pub(super) fn door_event(
        &self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
    ) -> Option<ScenarioEvent> {
        if !matches!(located.node.value, Value::Map(_)) {
            return Some(ScenarioEvent::Visit(self.door_name(reader, located)?));
        }

        let help = "write `{ name: films, from: 192.168.1.7 }`";
        let fields = reader.fields(located, &["name", "from", "port", "mounted"])?;
        let name = fields.need(reader, "name", help)?;
        let name = self.door_name(reader, &name)?;

        let from = fields.need(reader, "from", help)?;
        let client: IpAddr =
            parsed(reader, &from, "write an IP address", |text| text.parse().ok())?;
        let mut caller = self.doors[&name].caller(client);
        if let Some(located) = fields.get(reader, "port") {
            let ports =
                parsed(reader, &located, "write a port such as 27015/udp", PortRange::parse)?;
            caller = Caller { client, port: Some(ports.first_port()) };
        }

        let Some(mounted) = fields.get(reader, "mounted") else {
            return Some(ScenarioEvent::Call(name, caller));
        };
        if reader.yes_or_no(&mounted)? {
            Some(ScenarioEvent::Mount(name, caller))
        } else {
            Some(ScenarioEvent::Unmount(name, client))
        }
    }

    fn door_name(&self, reader: &mut Reader<'_>, located: &Located<'_>) -> Option<String> {
        let name = reader.word(located, "write the name of a door")?;
        if !self.doors.contains_key(name) {
            let help = "write it into `settings: { doors: … }`";
            reader.error(&located.place(), format!("this home has no door `{name}`"), help);
            return None;
        }
        Some(name.to_owned())
    }
}
