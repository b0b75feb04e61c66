//! Home Assistant and Mosquitto, with the settings and the automation of `docs/home-assistant.md`.
//!
//! One test takes all steps with Home Assistant, because its start costs more than any of them.

mod server;

use serde_json::Value;
use server::HomeAssistant;

use crate::homelab::Homelab;
use crate::manual;
use crate::programs::{Server, expect_that, output_of, wait_until};

const PAGE: &str = "docs/home-assistant.md";
const BROKER_ADDRESS: &str = "192.168.1.5";
const BROKER_PORT: u16 = 1883;
const PASSWORD: &str = "a-password-of-this-test";

const HOST2: &str = "switch.spot_homelab_host2";
const HOST3: &str = "switch.spot_homelab_host3";
const TELEVISION: &str = "media_player.television";

/// Automations that do nothing. Their `last_triggered` shows what an owner's would have seen.
const OBSERVERS: &str = "
- alias: host2 came on
  triggers: [{ trigger: state, entity_id: switch.spot_homelab_host2, from: 'off', to: 'on' }]
  actions: []
- alias: host3 came on
  triggers: [{ trigger: state, entity_id: switch.spot_homelab_host3, from: 'off', to: 'on' }]
  actions: []
";

#[test]
#[ignore = "needs Home Assistant; tests/run neighbours installs it"]
fn home_assistant_shows_and_switches_hosts_also_after_restarts() {
    let lab = homelab(PASSWORD);
    let mut broker = start_broker(&lab);
    let mut service = lab.service();
    let automations = manual::yaml_block(PAGE, TELEVISION) + OBSERVERS;
    let mut assistant = HomeAssistant::set_up(&lab.home, &automations);

    every_entity_of_the_manual_is_discovered(&assistant);
    the_switch_works(&lab, &assistant);
    the_television_wakes_host3(&lab, &assistant);
    a_host_stays_off_while_its_wake_is_retried(&assistant);

    service.stop();
    assistant.wait_for_state(HOST3, "unavailable");
    let _service = a_host_that_came_on_meanwhile_triggers_nothing(&lab, &assistant);
    switch(&lab, &assistant, "off");
    assert_eq!(assistant.complaints(), [""; 0]);

    broker.stop();
    assistant.wait_for_state(HOST3, "unavailable");
    let _broker = start_broker(&lab);
    // The broker has retained nothing, so only `spot` can have published this.
    lab.spot("up host3");
    assistant.wait_for_state(HOST3, "on");
    // The switch alone would not end this request.
    lab.spot("release host3");
    switch(&lab, &assistant, "off");

    assistant.restart(&lab.home);
    every_entity_of_the_manual_is_discovered(&assistant);
    the_switch_works(&lab, &assistant);
    a_sensor_is_a_signal(&lab, &assistant);
    assert_eq!(assistant.complaints(), [""; 0]);
}

#[test]
#[ignore = "needs Mosquitto; tests/run neighbours installs it"]
fn a_wrong_password_for_mosquitto_is_a_problem_until_it_is_corrected() {
    let lab = homelab("a-wrong-password");
    let _broker = start_broker(&lab);
    let mut service = lab.service();
    let wait_for_problem = |is_expected: bool| {
        wait_until("the status is as expected", || {
            let status = lab.spot("status");
            expect_that(status.contains("refuses spot's login") == is_expected, status)
        })
    };

    wait_for_problem(true);
    let (code, report) = lab.home.run(&["doctor"]);
    assert!(code == 1 && report.contains("refuses spot's login"), "{report}");

    lab.home.write_with_mode("credentials/mqtt", PASSWORD, 0o600);
    service.stop();
    let mut service = lab.service();
    wait_for_problem(false);

    // The login of `doctor` does not end that of the service.
    assert!(lab.spot("doctor -v").contains("accepts spot's login"));
    service.stop();
    let log = service.log().join("\n");
    assert!(log.contains("connected to") && !log.contains("cannot be reached"), "{log}");
}

/// A home in which `spot` logs in to the broker with this password.
fn homelab(password: &str) -> Homelab {
    let mut lab = Homelab::new();
    lab.home.write_with_mode("credentials/mqtt", password, 0o600);
    lab.home.add_config(&manual::yaml_block(PAGE, "home_assistant:"));
    lab
}

fn start_broker(lab: &Homelab) -> Server {
    let home = &lab.home;
    home.write_with_mode("users", &format!("spot:{PASSWORD}\nassistant:{PASSWORD}\n"), 0o600);
    output_of(home.program("mosquitto_passwd").args(["-U", "users"]));
    home.write(
        "mosquitto.conf",
        &format!("user root\nlistener {BROKER_PORT} {BROKER_ADDRESS}\npassword_file users\n"),
    );

    let address = format!("{BROKER_ADDRESS}:{BROKER_PORT}");
    Server::start("Mosquitto", home.program("mosquitto").args(["-c", "mosquitto.conf"]), &address)
}

fn every_entity_of_the_manual_is_discovered(assistant: &HomeAssistant) {
    let page = manual::read(PAGE);
    let ids: Vec<&str> = page
        .lines()
        .filter_map(|row| row.strip_prefix("| `")?.split('`').next())
        .filter(|id| id.contains(".spot_homelab_"))
        .collect();
    assert!(ids.contains(&HOST3), "{ids:?}");

    for id in ids {
        assistant.wait_for(id, |entity| !entity.is_null() && entity["state"] != "unavailable");
    }
    assistant.wait_for_state("binary_sensor.spot_homelab_host1", "on");
    assistant.wait_for_state("binary_sensor.spot_homelab_quorate", "on");
    assistant.wait_for_state("sensor.spot_homelab_votes_to_spare", "0");
    assistant.wait_for("sensor.spot_homelab_saved_energy", |entity| {
        entity["state"].as_str().and_then(|kwh| kwh.parse::<f64>().ok()) > Some(0.0)
    });
    assistant.wait_for_state(HOST3, "off");
}

fn the_switch_works(lab: &Homelab, assistant: &HomeAssistant) {
    let host = switch(lab, assistant, "on");
    let reason = host["attributes"]["reason"].as_str().expect("a reason");
    assert!(reason.contains("switched on in Home Assistant"), "{reason}");
    assert!(host["attributes"]["until"].is_string(), "{host:#}");
    assistant.wait_for("sensor.spot_homelab_host3_answer", |answer| {
        answer["state"].as_str().is_some_and(|text| text.contains("host3"))
    });

    switch(lab, assistant, "off");
}

/// Switches host3 `on` or `off`, and returns its entity when that is done.
fn switch(lab: &Homelab, assistant: &HomeAssistant, state: &str) -> Value {
    assistant.call(&format!("switch/turn_{state}"), HOST3);

    let host_state = if state == "on" { "awake" } else { "resting" };
    lab.wait_for_state("host3", host_state);
    assistant.wait_for(HOST3, |host| {
        host["state"] == state && host["attributes"]["host_state"] == host_state
    })
}

fn the_television_wakes_host3(lab: &Homelab, assistant: &HomeAssistant) {
    assistant.set_state(TELEVISION, "off");
    assistant.set_state(TELEVISION, "playing");

    lab.wait_for_state("host3", "awake");
    assistant.wait_for_state(HOST3, "on");
    switch(lab, assistant, "off");
}

fn a_host_stays_off_while_its_wake_is_retried(assistant: &HomeAssistant) {
    let wait_for = |host_state: &str| {
        assistant.wait_for(HOST2, |host| host["attributes"]["host_state"] == host_state)
    };

    assistant.call("switch/turn_on", HOST2);
    assert_eq!(wait_for("waking")["state"], "on");
    assert_eq!(wait_for("resting")["state"], "off");
    let first_wake = last_came_on(assistant, "host2");

    assert_eq!(wait_for("waking")["state"], "off");
    wait_for("resting");
    assert_eq!(last_came_on(assistant, "host2"), first_wake);
    assistant.wait_for("sensor.spot_homelab_problems", |problems| {
        problems["attributes"]["sentences"].to_string().contains("host2")
    });
}

/// Wakes host3 while the service is stopped, and starts the service again.
fn a_host_that_came_on_meanwhile_triggers_nothing(
    lab: &Homelab,
    assistant: &HomeAssistant,
) -> Server {
    let before = last_came_on(assistant, "host3");
    lab.wake_host3_without_spot();

    let service = lab.service();
    assistant.wait_for_state(HOST3, "on");
    assert_eq!(last_came_on(assistant, "host3"), before);
    service
}

/// When an automation last saw the switch of `host` change from off to on.
fn last_came_on(assistant: &HomeAssistant, host: &str) -> String {
    let observer = assistant.entity(&format!("automation.{host}_came_on"));
    observer["attributes"]["last_triggered"].as_str().expect("it has been triggered").to_owned()
}

fn a_sensor_is_a_signal(lab: &Homelab, assistant: &HomeAssistant) {
    assistant.set_state("sensor.price", "0.21");
    lab.home.write_with_mode("assistant-token", &assistant.token, 0o600);
    let source = manual::signal_of("Home Assistant");
    lab.home.configure(|config| {
        format!(
            "{config}signals: {{ price: {{ {source}, token: {{ file: assistant-token }} }} }}\n"
        )
    });

    assert_eq!(lab.read_signal("price"), "0.21");
}
