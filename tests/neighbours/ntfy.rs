//! Notifications through an ntfy server that asks for a token, with the settings of
//! `docs/monitoring.md`.

use std::process::Command;

use serde_json::Value;

use crate::homelab::Homelab;
use crate::programs::{Server, installed, output_of, wait_until};
use crate::{http, manual};

const SERVER: &str = "127.0.0.1:2586";
const TOPIC: &str = "a-secret-topic";

#[test]
#[ignore = "needs ntfy; tests/run neighbours installs it"]
fn ntfy_delivers_a_notification_whose_button_works_once() {
    let mut lab = Homelab::new();
    let (_ntfy, token) = start_ntfy(&lab);
    lab.home.write_with_mode("ntfy-token", &token, 0o600);

    let page = manual::indented_block("docs/monitoring.md", "url: \"https://spot.example.org\"");
    let channel = manual::indented_block("docs/monitoring.md", "- ntfy:");
    lab.home.add_config(&page.replace("https://spot.example.org", "http://127.0.0.1:8010"));
    lab.home.add_config(&channel.replace("https://ntfy.sh", &format!("http://{SERVER}")));
    lab.home.add_config("    severity: remark\n    token: { file: ntfy-token }\n");
    let _service = lab.service();

    lab.spot("notify");
    assert!(!messages(&token).is_empty(), "the test notification has arrived");

    // The end of this request is announced halfway through it.
    lab.spot("up host3 --for 24m");
    let button = wait_until("a notification has a button", || {
        let messages = messages(&token);
        messages.iter().find_map(|message| message["actions"].get(0).cloned()).ok_or(messages)
    });
    assert_eq!(button["label"], "Keep host3 on for another hour");
    assert_eq!(button["action"], "http");

    assert_eq!(press(&button), 200);
    assert_eq!(lab.host("host3")["leases"][0]["by"], "the notification link");
    assert_eq!(press(&button), 410);
}

/// Returns the server, and the only token that may use the topic.
fn start_ntfy(lab: &Homelab) -> (Server, String) {
    // The test asks for new messages more often than ntfy allows by default.
    lab.home.write(
        "ntfy.yaml",
        &format!(
            "listen-http: '{SERVER}'\nbase-url: 'http://{SERVER}'\ncache-file: ntfy-cache.db\n\
             auth-file: ntfy-users.db\nauth-default-access: deny-all\n\
             visitor-request-limit-exempt-hosts: 127.0.0.1\n"
        ),
    );
    let ntfy = |arguments: &[&str]| -> Command {
        let mut command = lab.home.program(&installed("conda/bin/ntfy"));
        command.env("NTFY_CONFIG_FILE", lab.home.path("ntfy.yaml")).args(arguments);
        command
    };
    let server = Server::start("ntfy", &mut ntfy(&["serve"]), SERVER);

    output_of(ntfy(&["user", "add", "spot"]).env("NTFY_PASSWORD", "not-used"));
    output_of(&mut ntfy(&["access", "spot", TOPIC, "rw"]));
    let created = output_of(&mut ntfy(&["token", "add", "spot"]));
    let token = created.split_whitespace().find(|word| word.starts_with("tk_")).expect(&created);
    (server, token.to_owned())
}

fn messages(token: &str) -> Vec<Value> {
    let url = format!("http://{SERVER}/{TOPIC}/json?poll=1");
    let response = http::send(http::get(&url).bearer_auth(token));
    assert_eq!(response.status, 200, "{response:?}");
    response.body.lines().map(|line| serde_json::from_str(line).expect(line)).collect()
}

/// Sends the request of a button as ntfy's app does, and returns its status.
fn press(button: &Value) -> u16 {
    let method = button["method"].as_str().unwrap_or("POST").parse().expect("a method");
    http::send(http::request(method, button["url"].as_str().expect("a URL"))).status
}
