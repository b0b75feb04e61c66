//! The debug log names every kind of request, and none of the secrets that these requests carry.
//!
//! The other side of each request is a server of this test, which shows that the secret was sent.

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener};
use std::sync::mpsc::{Sender, channel};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use spot_testkit::running::Running;

use super::{POLICY, SECURE_ON, TELLING, TOKEN, WORLD};
use crate::fixture::{Home, PROGRAM, SPEED, START, run};

/// What each server sends at first, and after each read.
const HTTP: &[&str] = &["", "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 1\r\n\r\n7"];
const IDLE: &[&str] = &["", "HTTP/1.1 204 No Content\r\nconnection: close\r\n\r\n"];
/// It offers a login, and refuses it.
const SMTP: &[&str] =
    &["220 mail\r\n", "250-mail\r\n250 AUTH PLAIN\r\n", "535 no\r\n", "221 bye\r\n"];

/// `<name>` stands for a secret, and `(name)` for the file that contains it.
const CONFIG: &str = r#"
page: { listen: "127.0.0.1:0", password: (page), tokens: { ci: (api) } }
dead_man: { url: "http://HTTP/<monitor-url>" }
home_assistant: { broker: "HTTP", user: spot, password: (broker) }
signals:
  level: { url: "http://HTTP/?key=<signal-url>", token: (signal), headers: { X-Key: (header) } }
checks:
  ssh-sessions: { url: "http://IDLE/<check-url>" }
hooks:
  flush: { url: "http://HTTP/<hook-url>" }
  sync: { run: [/bin/echo, "<hook-argument>"] }
machines:
  nas: { url: "http://HTTP/<machine-url>", token: (machine) }
  filer: { url: "http://HTTP/", user: spot, password: (login) }
ways:
  plug: { tasmota: "http://HTTP", user: spot, password: (plug) }
notices:
  - { ntfy: "http://HTTP/<topic>", token: (ntfy) }
  - { gotify: "http://HTTP", token: (gotify) }
  - { webhook: "http://HTTP/<webhook-url>", token: (webhook) }
  - mail: { server: "SMTP", tls: none, from: spot@example.org, to: me@example.org }
    user: spot
    password: (mail)
"#;
/// The secrets that arrive at a server of this test.
const SENT: &str = "monitor-url broker signal-url signal header check-url hook-url machine-url \
                    machine login plug topic ntfy gotify webhook-url webhook mail";
/// Those that are used in other ways.
const NOT_SENT: &str = "page api hook-argument";

const EXPECTED_LINES: [&str; 16] = [
    "request to host1: GET /cluster/status: status 200 after ",
    "request to host3: POST /nodes/host3/status: status 200 after ",
    "request to signal level: value 7 after ",
    "request to check ssh-sessions: host3 is idle after ",
    "request to hook flush: OK after ",
    "request to hook sync: OK after ",
    "request to device nas: GET, status 200 after ",
    "request to device plug: ",
    "request to monitor dead_man: OK after ",
    "request to notification channel ntfy: OK after ",
    "request to notification channel mail: failed after ",
    "request to home_assistant: ",
    "request to SPOT_URL: status 200 after ",
    "wake-up packet for a8:a1:59:00:00:03 via wake_only ",
    "poll: read from host1; quorate; members: host1 host3; guests: 2",
    "power off host3: cleared; votes without host3: 3 of hosts, 0 of the QDevice, 3 needed",
];

/// A secret that shares no telling part with any other.
fn secret(name: &str) -> String {
    let digest = ring::digest::digest(&ring::digest::SHA256, name.as_bytes());
    digest.as_ref()[..12].iter().map(|byte| format!("{byte:02x}")).collect()
}

/// The secret as it is sent: alone, or encoded with its user for HTTP or SMTP.
fn spellings(name: &str) -> [String; 3] {
    let secret = secret(name);
    let http = STANDARD.encode(format!("spot:{secret}"));
    let smtp = STANDARD.encode(format!("\0spot\0{secret}"));
    [secret, http, smtp]
}

/// A server that sends its `replies` in turn, and passes on all that it reads.
fn server(replies: &'static [&str], received: Sender<String>) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("it is bound");
    std::thread::spawn(move || {
        for mut peer in listener.incoming().map_while(Result::ok) {
            let received = received.clone();
            std::thread::spawn(move || {
                let mut replies = replies.iter();
                let mut bytes = [0; 8_192];
                while peer.write_all(replies.next().unwrap_or(&"").as_bytes()).is_ok()
                    && let Ok(length @ 1..) = peer.read(&mut bytes)
                    && received.send(String::from_utf8_lossy(&bytes[..length]).into()).is_ok()
                {
                }
            });
        }
    });
    address
}

fn home_with_servers(received: &Sender<String>) -> Home {
    let mut home = Home::before_setup(WORLD, SPEED, "spot.yaml")
        .with_env("SPOT_TOKEN", TOKEN)
        .with_env("RUST_LOG", "trace,hyper_util=trace,rustls=trace");
    home.write_with_mode("credentials/wol-host3", SECURE_ON, 0o600);
    let more =
        "    before_off: [flush, sync]\n  nas: { tier: low }\n  filer: { tier: low }\nguests:";
    let policy = POLICY.replace("guests:", more).replace("02' }", "02', wake: { by: [plug] } }");
    home.write("policies/home.yaml", &policy);
    let mut config = CONFIG.to_owned();
    for (placeholder, replies) in [("HTTP", HTTP), ("IDLE", IDLE), ("SMTP", SMTP)] {
        config = config.replace(placeholder, &server(replies, received.clone()).to_string());
    }
    for name in SENT.split(' ').chain(NOT_SENT.split(' ')) {
        home.write_with_mode(name, &secret(name), 0o600);
        config = config.replace(&format!("<{name}>"), &secret(name));
        config = config.replace(&format!("({name})"), &format!("{{ file: {name} }}"));
    }
    home.add_config(&config);
    home
}

#[test]
fn every_kind_of_request_is_logged_without_its_secrets() {
    let (sender, received) = channel();
    let home = home_with_servers(&sender);
    let mut service = Running::start(&mut home.service_command(START));
    let page = service.says("the web UI is at ");
    let page = page.rsplit(' ').next().expect("an address").to_owned();
    service.says("host1 is ready");
    let mut log = String::new();
    for (command, done) in [("up", "host3 is ready"), ("down", "POST /nodes/host3/status")] {
        let (code, said) = home.run(&[command, "host3", "--no-wait"]);
        assert_eq!(code, 0, "{command}: {said}");
        log += &said;
        service.says(done);
    }
    // The servers of this test give both commands reasons to complain.
    for command in ["notify", "doctor"] {
        let (code, out, errors) = home.spot(&[command]);
        assert_eq!(code, 1, "{command}: {out}{errors}");
        assert!(!out.contains("DEBUG"), "the log belongs on standard error: {out}");
        log += &errors;
    }
    let mut remote = home.program(PROGRAM);
    remote.env("SPOT_URL", page).env("SPOT_API_TOKEN", secret("api")).env_remove("RUST_LOG");
    let (code, said) = run(remote.args(["status", "--log-level", "trace"]));
    assert_eq!(code, 0, "{said}");
    log += &said;
    service.signal("TERM");
    log += &service.ends().1;

    let sent: String = received.try_iter().collect();
    for name in SENT.split(' ') {
        let was_sent = spellings(name).iter().any(|spelling| sent.contains(spelling));
        assert!(was_sent, "the secret `{name}` was never used");
    }
    let missing = Vec::from_iter(EXPECTED_LINES.iter().filter(|line| !log.contains(**line)));
    assert!(missing.is_empty(), "{log}\nThis log lacks {missing:#?}");

    let secrets = SENT.split(' ').chain(NOT_SENT.split(' ')).flat_map(spellings);
    let others = [TOKEN.to_owned(), SECURE_ON.to_owned(), SECURE_ON.replace(':', "")];
    let secrets = Vec::from_iter(secrets.chain(others));
    let parts = secrets.iter().flat_map(|secret| secret.as_bytes().windows(TELLING));
    let parts = BTreeSet::from_iter(parts);
    for line in log.lines() {
        assert!(!line.as_bytes().windows(TELLING).any(|part| parts.contains(part)), "{line}");
        assert!(!(line.contains("DEBUG") && line.contains("http://")), "a URL: {line}");
    }
}
