//! Starts Home Assistant, sets it up without a browser, and uses its REST API.

use reqwest::Method;
use serde_json::{Value, json};

use super::{BROKER_ADDRESS, BROKER_PORT, PASSWORD};
use crate::fixture::Home;
use crate::http;
use crate::programs::{Server, expect_that, installed, wait_until};

const ADDRESS: &str = "127.0.0.1:8123";
/// Without `default_config`, which needs many more packages.
const CONFIGURATION: &str = "
homeassistant:
  { name: Home, time_zone: UTC, country: DE, latitude: 50, longitude: 10, elevation: 0, unit_system: metric }
frontend:
config:
automation: !include automations.yaml
";

pub struct HomeAssistant {
    server: Server,
    /// It is valid for half an hour, also after a restart.
    pub token: String,
}

impl HomeAssistant {
    /// A new installation with these automations, connected to the broker.
    pub fn set_up(home: &Home, automations: &str) -> HomeAssistant {
        home.write("home-assistant/configuration.yaml", CONFIGURATION);
        home.write("home-assistant/automations.yaml", automations);
        let assistant = HomeAssistant { server: start(home), token: create_owner() };
        assistant.wait_until_started();

        let flow = assistant.post("config/config_entries/flow", &json!({ "handler": "mqtt" }));
        let flow = flow["flow_id"].as_str().expect("the form for the broker");
        let broker = json!({
            "broker": BROKER_ADDRESS, "port": BROKER_PORT, "protocol": "5",
            "username": "assistant", "password": PASSWORD,
            "other_settings": { "set_client_cert": false, "set_ca_cert": "off", "transport": "tcp" },
        });
        let result = assistant.post(&format!("config/config_entries/flow/{flow}"), &broker);
        assert_eq!(result["type"], "create_entry", "{result:#}");
        assistant
    }

    pub fn restart(&mut self, home: &Home) {
        self.server.stop();
        self.server = start(home);
        self.wait_until_started();
    }

    /// The state and the attributes of an entity; null if there is none.
    pub fn entity(&self, id: &str) -> Value {
        let response =
            http::send(http::get(&url(&format!("states/{id}"))).bearer_auth(&self.token));
        if response.status == 404 { Value::Null } else { response.json() }
    }

    #[track_caller]
    pub fn wait_for(&self, id: &str, is_expected: impl Fn(&Value) -> bool) -> Value {
        wait_until(&format!("{id} is as expected"), || {
            let entity = self.entity(id);
            expect_that(is_expected(&entity), entity)
        })
    }

    #[track_caller]
    pub fn wait_for_state(&self, id: &str, state: &str) -> Value {
        self.wait_for(id, |entity| entity["state"] == state)
    }

    /// Plays a device that reports this state.
    pub fn set_state(&self, id: &str, state: &str) {
        self.post(&format!("states/{id}"), &json!({ "state": state }));
    }

    /// Calls an action, such as `switch/turn_on`, for an entity.
    pub fn call(&self, action: &str, id: &str) {
        self.post(&format!("services/{action}"), &json!({ "entity_id": id }));
    }

    /// The warnings and errors since its start that concern what `spot` publishes.
    pub fn complaints(&mut self) -> Vec<String> {
        let has_any = |line: &str, words: &[&str]| words.iter().any(|word| line.contains(word));
        self.server
            .log()
            .iter()
            .filter(|line| has_any(line, &[" WARNING ", " ERROR "]))
            .filter(|line| has_any(line, &["mqtt", "helpers.template", "spot_homelab"]))
            .cloned()
            .collect()
    }

    #[track_caller]
    fn post(&self, path: &str, body: &Value) -> Value {
        http::send(http::post_json(&url(path), body).bearer_auth(&self.token)).json()
    }

    /// It answers requests long before its automations run.
    fn wait_until_started(&self) {
        wait_until("Home Assistant has started", || {
            let response = http::send(http::get(&url("core/state")).bearer_auth(&self.token));
            expect_that(response.status == 200 && response.json()["state"] == "RUNNING", response)
        });
    }
}

fn start(home: &Home) -> Server {
    let mut command = home.program(&installed("home-assistant/bin/hass"));
    command.args(["--config", "home-assistant", "--skip-pip", "--log-no-color"]);
    Server::start("Home Assistant", &mut command, ADDRESS)
}

/// Takes the first step of the onboarding, and returns an access token of the new user.
fn create_owner() -> String {
    wait_until("the onboarding is ready", || {
        let response = http::send(http::get(&url("onboarding")));
        expect_that(response.status == 200, response)
    });

    let client = format!("http://{ADDRESS}/");
    let user = json!({
        "client_id": client, "name": "Owner", "username": "owner", "password": PASSWORD,
        "language": "en",
    });
    let created = http::send(http::post_json(&url("onboarding/users"), &user)).json();
    let code = created["auth_code"].as_str().expect("a code");

    let login = http::request(Method::POST, &format!("{client}auth/token"))
        .header("content-type", "application/x-www-form-urlencoded")
        .body(format!("grant_type=authorization_code&code={code}&client_id={client}"));
    http::send(login).json()["access_token"].as_str().expect("a token").to_owned()
}

fn url(path: &str) -> String {
    format!("http://{ADDRESS}/api/{path}")
}
