//! The debug log names every kind of request, and none of the secrets that these requests carry.
//!
//! The other side of each request is a server or a script of this test, which shows that the secret
//! was sent. The key of a notification's link is left to `cli/another_hour.rs`.

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rustls::pki_types::PrivateKeyDer;
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use spot_net::Fingerprint;
use spot_testkit::running::Running;

use super::{
    POLICY, SECURE_ON, TELLING, TOKEN, WORLD, ask_page, create_repository, session_cookie,
};
use crate::fixture::{Home, PROGRAM, SPEED, START, run};

/// What each server sends at first, and after each read.
const HTTP: &[&str] = &["", "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 1\r\n\r\n7"];
const IDLE: &[&str] = &["", "HTTP/1.1 204 No Content\r\nconnection: close\r\n\r\n"];
const LOGIN: &[&str] = &[
    "",
    "HTTP/1.1 401 Unauthorized\r\nwww-authenticate: Basic realm=\"git\"\r\nconnection: close\r\n\
     content-length: 0\r\n\r\n",
];
/// It offers a login, and refuses it.
const SMTP: &[&str] =
    &["220 mail\r\n", "250-mail\r\n250 AUTH PLAIN\r\n", "535 no\r\n", "221 bye\r\n"];

/// Stand-ins for the programs that get a secret. They add it to the file `received` beside them.
const IPMITOOL: &str = r#"#!/bin/sh
echo "$IPMI_PASSWORD" >>"${0%/*}/received"
echo "Chassis Power is off"
"#;
/// It runs its last argument on this machine.
const SSH: &str = r#"#!/bin/sh
while [ $# -gt 1 ]; do
    if [ "$1" = -i ]; then cat "$2" >>"${0%/*}/received"; fi
    shift
done
exec sh -c "$1"
"#;

/// `<name>` stands for a secret, and `(name)` for the file that contains it.
const CONFIG: &str = r#"
policies: { git: "ssh://git@127.0.0.1:1FOLDER/repository", key: deploy-key, hook: (push) }
page: { listen: "127.0.0.1:0", password: (page), tokens: { ci: (api) } }
doors: { llm: { host: host2, token: (door) } }
dead_man: { url: "http://HTTP/<monitor-url>" }
home_assistant: { broker: "HTTP", user: spot, password: (broker) }
signals:
  level: { url: "http://HTTP/?key=<signal-url>", token: (signal), headers: { X-Key: (header) } }
  jobs: { url: "http://HTTP/", post: '{"key": "<signal-body>"}' }
checks:
  ssh-sessions: { url: "http://IDLE/<check-url>" }
hooks:
  flush: { url: "http://HTTP/<hook-url>" }
  sync: { run: [/bin/echo, "<hook-argument>"] }
machines:
  nas: { url: "http://HTTP/<machine-url>", token: (machine) }
  filer: { url: "http://HTTP/", user: spot, password: (login) }
  backup: { pbs: "https://TLS", pins: "PIN", token: { id: "spot@pbs!spot", file: pbs } }
ways:
  bmc: { redfish: "http://HTTP", user: spot, password: (redfish) }
  lan: { ipmi: "127.0.0.1:1", user: spot, password: (ipmi) }
  meter: { watts: { url: "http://HTTP/<way-url>", body: "key=<way-body>" }, token: (way) }
  button: { on: { run: [/bin/echo, "<way-argument>"] } }
  plug: { tasmota: "http://HTTP", user: spot, password: (plug) }
notices:
  - { ntfy: "http://HTTP/<topic>", token: (ntfy) }
  - { gotify: "http://HTTP", token: (gotify) }
  - { webhook: "http://HTTP/<webhook-url>", token: (webhook) }
  - mail: { server: "SMTP", tls: none, from: spot@example.org, to: me@example.org }
    user: spot
    password: (mail)
"#;
/// The secrets that arrive at a server or a script of this test.
const SENT: &str = "deploy-key git monitor-url broker signal-url signal header signal-body \
                    check-url hook-url machine-url machine login pbs redfish ipmi way-url \
                    way-body way plug topic ntfy gotify webhook-url webhook mail";
/// Those that the test sends to `spot`, and those that a program repeats in its output.
const NOT_SENT: &str = "page api door push hook-argument way-argument";

const EXPECTED_LINES: &[&str] = &[
    "request to host1: GET /cluster/status: status 200 after ",
    "request to host3: POST /nodes/host3/status: status 200 after ",
    "request to signal level: value 7 after ",
    "request to check ssh-sessions: host3 is idle after ",
    "request to hook flush: OK after ",
    "request to hook sync: OK after ",
    "request to device nas: GET, status 200 after ",
    "request to device backup: GET, status 200 after ",
    "request to device bmc: GET, status 200 after ",
    "request to device lan: chassis power status, exit code 0 after ",
    "request to device meter: POST, status 200 after ",
    "request to device button: exit code 0 after ",
    "request to device plug: ",
    "request to the git repository: OK after ",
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

/// Sends the `replies` in turn, and passes on all that it reads.
fn converse(mut peer: impl Read + Write, replies: &[&str], received: &Sender<String>) {
    let mut replies = replies.iter();
    let mut bytes = [0; 8_192];
    while peer.write_all(replies.next().unwrap_or(&"").as_bytes()).is_ok()
        && let Ok(length @ 1..) = peer.read(&mut bytes)
        && received.send(String::from_utf8_lossy(&bytes[..length]).into()).is_ok()
    {}
}

fn server(
    replies: &'static [&str],
    tls: Option<Arc<ServerConfig>>,
    received: Sender<String>,
) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("it is bound");
    std::thread::spawn(move || {
        for peer in listener.incoming().map_while(Result::ok) {
            let tls = tls.clone();
            let received = received.clone();
            std::thread::spawn(move || match tls {
                Some(tls) => {
                    let connection = ServerConnection::new(tls).expect("a connection");
                    converse(StreamOwned::new(connection, peer), replies, &received);
                }
                None => converse(peer, replies, &received),
            });
        }
    });
    address
}

fn self_signed() -> (Arc<ServerConfig>, Fingerprint) {
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).expect("made");
    let key = PrivateKeyDer::Pkcs8(made.signing_key.serialize_der().into());
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let tls = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("ring has them")
        .with_no_client_auth()
        .with_single_cert(vec![made.cert.der().clone()], key)
        .expect("a pair");
    (Arc::new(tls), Fingerprint::of(made.cert.der()))
}

fn home_with_servers(received: &Sender<String>) -> Home {
    let home = Home::before_setup(WORLD, SPEED, "spot.yaml");
    let folder = home.folder.path().display().to_string();
    let usual = std::env::var_os("PATH").expect("it is set");
    let path = format!("{folder}/bin:{}", usual.display());
    let mut home = home
        .with_env("SPOT_TOKEN", TOKEN)
        .with_env("RUST_LOG", "trace,hyper_util=trace,rustls=trace")
        .with_env("HOME", folder.clone().leak())
        .with_env("PATH", path.leak());

    home.write_with_mode("bin/ipmitool", IPMITOOL, 0o755);
    home.write_with_mode("bin/ssh", SSH, 0o755);
    home.write_with_mode("credentials/wol-host3", SECURE_ON, 0o600);

    let more =
        "    before_off: [flush, sync]\n  nas: { tier: low }\n  filer: { tier: low }\nguests:";
    let policy = POLICY.replace("guests:", more);
    create_repository(&home, &policy.replace("02' }", "02', wake: { by: [button] } }"));

    let (tls, pin) = self_signed();
    let mut config = CONFIG.replace("PIN", &pin.to_string());
    for (placeholder, replies, tls) in
        [("HTTP", HTTP, None), ("TLS", HTTP, Some(tls)), ("IDLE", IDLE, None), ("SMTP", SMTP, None)]
    {
        config = config.replace(placeholder, &server(replies, tls, received.clone()).to_string());
    }

    for name in SENT.split(' ').chain(NOT_SENT.split(' ')) {
        home.write_with_mode(name, &secret(name), 0o600);
        config = config.replace(&format!("<{name}>"), &secret(name));
        config = config.replace(&format!("({name})"), &format!("{{ file: {name} }}"));
    }

    home.config = home.config.replace("policies: policies\n", "");
    home.add_config(&config.replace("FOLDER", &folder));
    home
}

/// Logs in, reports a push and triggers the door. Returns the secret of the session.
fn use_web_ui(at: &str) -> String {
    let entered =
        ask_page(at, "POST", "/login", &[], &format!("name=ada&password={}", secret("page")));
    let cookie = session_cookie(&entered);

    let push = format!("x-gitlab-token: {}", secret("push"));
    for (method, path, header, status) in [
        ("GET", "/".to_owned(), format!("cookie: {cookie}"), 200),
        ("POST", "/hooks/policies".to_owned(), push, 202),
        ("GET", format!("/door/llm?token={}", secret("door")), "accept: */*".to_owned(), 503),
    ] {
        let answer = ask_page(at, method, &path, &[&header], "");
        assert!(answer.starts_with(&format!("HTTP/1.1 {status}")), "{path}: {answer}");
    }

    cookie.split_once('=').expect("a name and a value").1.to_owned()
}

/// Replaces the repository by one that asks for the password of git's credential helper.
fn switch_to_git_over_http(home: &Home, received: Sender<String>) {
    let address = server(LOGIN, None, received);
    home.write(".gitconfig", "[credential]\nhelper = store\n");
    home.write(".git-credentials", &format!("http://spot:{}@{address}\n", secret("git")));
    home.configure(|config| config.replace("ssh://git@127.0.0.1:1", &format!("http://{address}")));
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
    remote.env("SPOT_URL", &page).env("SPOT_API_TOKEN", secret("api")).env_remove("RUST_LOG");
    let (code, said) = run(remote.args(["status", "--log-level", "trace"]));
    assert_eq!(code, 0, "{said}");
    log += &said;

    let session = use_web_ui(page.trim_start_matches("http://").trim_end_matches('/'));
    service.says("request to device button");

    switch_to_git_over_http(&home, sender);
    service.signal("HUP");
    service.says("request to the git repository: failed");
    service.signal("TERM");
    log += &service.ends().1;

    let sent: String = received.try_iter().chain([home.read("bin/received")]).collect();
    for name in SENT.split(' ') {
        let was_sent = spellings(name).iter().any(|spelling| sent.contains(spelling));
        assert!(was_sent, "the secret `{name}` was never used");
    }

    let missing: Vec<_> = EXPECTED_LINES.iter().filter(|line| !log.contains(**line)).collect();
    assert!(missing.is_empty(), "{log}\nThis log lacks {missing:#?}");

    let others = [TOKEN.to_owned(), SECURE_ON.to_owned(), SECURE_ON.replace(':', ""), session];
    let secrets: Vec<_> =
        SENT.split(' ').chain(NOT_SENT.split(' ')).flat_map(spellings).chain(others).collect();
    let parts: BTreeSet<_> =
        secrets.iter().flat_map(|secret| secret.as_bytes().windows(TELLING)).collect();
    for line in log.lines() {
        assert!(!line.as_bytes().windows(TELLING).any(|part| parts.contains(part)), "{line}");
        assert!(!(line.contains("DEBUG") && line.contains("http://")), "a URL: {line}");
    }
}
