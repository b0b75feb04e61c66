//! Doors behind real reverse proxies: Debian's nginx and caddy with the configuration from
//! `docs/doors.md`, the built program and a simulated cluster, all on loopback.
//!
//! Only addresses and the token are inserted into that configuration. There are no sleeps: a
//! waiting client repeats its request, like a browser. The tests that need a proxy are
//! `#[ignore]`d: `tests/run` includes them if it finds or can install the proxies, and otherwise
//! reports them as skipped.

use std::cell::Cell;
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::process::Command;
use std::rc::Rc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use serde_json::Value;
use spot_backend::Clock;
use spot_planner::ledger::Entry;
use spot_planner::status::DoorState;
use spot_policy::text::PolicyFile;
use spot_service::journal::StoredEntry;
use spot_story::play::{CompletedTurn, Hooks, Simulation, play};
use spot_story::{Story, block_on_local, no_bundles};
use spot_testkit::ports::free_address;
use spot_testkit::running::Running;

use crate::fixture::Home;

/// Longer than any step takes, even on a busy machine.
const LIMIT: Duration = Duration::from_secs(120);
const SPEED: u32 = 10;
const START: &str = "2026-11-23T06:30:00Z";
const TOKEN: &str = "b51c7a90d2e84f63";
/// The answer of the service behind the door.
const HELLO: &str = "hello from the model";
/// The example of RFC 6455.
const SWITCHED: &str = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: \
                        Upgrade\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n";
/// An answer whose first token is sent before the second one exists.
const STREAM: &str = "HTTP/1.1 200 OK\r\nConnection: close\r\nTransfer-Encoding: \
                      chunked\r\n\r\n5\r\nfirst\r\n";
const UPLOAD_BYTES: usize = 5_000_000;

const WORLD: &str = "
cluster: homelab
start: 2026-11-23T06:30:00Z
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off, boot_seconds: 30 }
guests:
  - { vmid: 100, kind: vm, name: router, host: host1 }
  - { vmid: 200, kind: vm, name: llm, host: host3, state: stopped }
tokens:
  - { id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
guests:
  - { match: { any: true }, pinned: true, otherwise: shutdown }
";

const LLM_DOOR: &str = "llm: { guest: 200, idle: 20m, token: { env: DOOR_TOKEN } }";

/// A home whose service runs with these doors.
fn with_doors(doors: &str) -> Home {
    in_mode("act", doors)
}

fn in_mode(mode: &str, doors: &str) -> Home {
    let mut home = Home::at_speed(WORLD, POLICY, SPEED).with_env("DOOR_TOKEN", TOKEN);
    let address = home.web_address();
    home.add_config(&format!(
        "page: {{ listen: '{address}', private: false, password: {{ env: DOOR_TOKEN }} }}\n\
         doors: {{ {doors} }}\n"
    ));
    home.configure(|config| config.replace("mode: act", &format!("mode: {mode}")));
    home.serve(START);
    home
}

/// Waits for the turn after which the status is as `wanted`.
fn until(home: &Home, wanted: impl Fn(&Value) -> bool) -> Value {
    let mut events = TcpStream::connect(home.web_address()).expect("it listens");
    events.set_read_timeout(Some(LIMIT)).expect("a limit");
    events.write_all(b"GET /events HTTP/1.1\r\nHost: spot\r\n\r\n").expect("sent");

    BufReader::new(events)
        .lines()
        .map_while(Result::ok)
        .filter(|line| line.starts_with("event:"))
        .take(300)
        .map(|_| home.json(&["status", "--json"]))
        .find(wanted)
        .expect("it comes to that")
}

fn count(home: &Home, kind: &str) -> usize {
    let history = home.json(&["history", "--last", "500", "--json"]);
    let entries = history["entries"].as_array().expect("entries");
    entries.iter().filter(|entry| entry["kind"] == kind).count()
}

/// The service in the guest.
struct Model {
    at: SocketAddr,
    /// The heads of its requests.
    heard: Arc<Mutex<Vec<String>>>,
    /// Lets `/stream` send its next token.
    next: Sender<()>,
}

impl Model {
    fn start() -> Model {
        Model::at("127.0.0.1:0".parse().expect("an address"))
    }

    fn at(address: SocketAddr) -> Model {
        let listener = TcpListener::bind(address).expect("a port is free");
        let at = listener.local_addr().expect("it is bound");
        let heard = Arc::<Mutex<Vec<String>>>::default();
        let (next, token) = channel();
        let noted = Arc::clone(&heard);
        let token = Arc::new(Mutex::new(token));

        std::thread::spawn(move || {
            for stream in listener.incoming().map_while(Result::ok) {
                let noted = noted.clone();
                let token = token.clone();
                // The proxy may have disconnected.
                std::thread::spawn(move || drop(serve(&stream, &noted, &token)));
            }
        });
        Model { at, heard, next }
    }

    fn heard(&self) -> String {
        self.heard.lock().expect("not poisoned").join("\n")
    }
}

/// Answers one request: a WebSocket, two tokens of a stream, the size of an upload, or a page.
fn serve(
    mut stream: &TcpStream,
    noted: &Mutex<Vec<String>>,
    token: &Mutex<Receiver<()>>,
) -> std::io::Result<()> {
    let mut reader = BufReader::new(stream);
    let mut head = String::new();
    let mut line = String::new();
    while reader.read_line(&mut line)? > 2 {
        head.push_str(&std::mem::take(&mut line));
    }
    noted.lock().expect("not poisoned").push(head.clone());

    let lower = head.to_lowercase();
    let upgrades = |line: &str| line.starts_with("connection:") && line.contains("upgrade");
    if lower.contains("upgrade: websocket") && lower.lines().any(upgrades) {
        stream.write_all(SWITCHED.as_bytes())?;
        let mut said = [0; 4];
        reader.read_exact(&mut said)?;
        return stream.write_all(&said);
    }

    if head.starts_with("GET /stream ") {
        stream.write_all(STREAM.as_bytes())?;
        let read = token.lock().expect("not poisoned").recv_timeout(LIMIT).is_ok();
        let second: &[u8] = if read { b"6\r\nsecond\r\n0\r\n\r\n" } else { b"" };
        return stream.write_all(second);
    }

    let length = lower.split("content-length: ").nth(1).and_then(|rest| rest.lines().next());
    let body = match length.and_then(|length| length.parse().ok()) {
        Some(length) => std::io::copy(&mut reader.take(length), &mut std::io::sink())?.to_string(),
        None => HELLO.to_owned(),
    };
    let length = body.len();
    let head = format!("HTTP/1.1 200 OK\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n");
    stream.write_all((head + &body).as_bytes())
}

struct Answer {
    status: u16,
    head: String,
    body: String,
}

impl Answer {
    fn header(&self, name: &str) -> Option<&str> {
        self.head
            .lines()
            .filter_map(|line| line.split_once(": "))
            .find(|(known, _)| known.eq_ignore_ascii_case(name))
            .map(|(_, value)| value)
    }
}

/// Sends one request like a browser.
fn get(at: SocketAddr, path: &str, more: &str) -> Answer {
    send(at, &format!("GET {path}"), more, "")
}

/// Sends a form like the page itself.
fn post(at: SocketAddr, path: &str, cookie: &str, form: &str) -> Answer {
    let more = format!(
        "{cookie}Origin: http://llm.home.arpa\r\nContent-Type: application/x-www-form-urlencoded\r\n\
         Content-Length: {}\r\n",
        form.len()
    );
    send(at, &format!("POST {path}"), &more, form)
}

fn send(at: SocketAddr, line: &str, more: &str, body: &str) -> Answer {
    let mut stream = TcpStream::connect(at).expect("it listens");
    stream.set_read_timeout(Some(LIMIT)).expect("a limit");
    let request = format!(
        "{line} HTTP/1.1\r\nHost: llm.home.arpa\r\nAccept: text/html\r\n{more}Connection: \
         close\r\n\r\n{body}"
    );
    stream.write_all(request.as_bytes()).expect("sent");

    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("an answer");

    let (head, body) = answer.split_once("\r\n\r\n").expect("a head and a body");
    let status = head.split(' ').nth(1).and_then(|code| code.parse().ok()).expect("a status");
    Answer { status, head: head.to_owned(), body: body.to_owned() }
}

/// The configuration of that proxy in `docs/doors.md`, with the addresses of this home.
fn lines(kind: &str, proxy: SocketAddr, home: &Home, model: SocketAddr) -> String {
    let manual = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/doors.md");
    let manual = fs::read_to_string(manual).expect("there is a page");
    let (_, after) = manual.split_once(&format!("```{kind}\n")).expect("the lines are there");
    let (block, _) = after.split_once("```").expect("they end");

    block
        .replace("listen 80;", &format!("listen {proxy};"))
        .replace(
            "http://llm.home.arpa {",
            &format!("http://:{} {{\n    bind 127.0.0.1", proxy.port()),
        )
        .replace("192.168.1.60:8080", &model.to_string())
        .replace("127.0.0.1:8010", &home.web_address().to_string())
        .replace("TOKEN", TOKEN)
}

fn nginx(home: &Home, model: SocketAddr) -> (Running, SocketAddr) {
    let at = free_address();
    let folder = home.folder.path();
    let scratch: String = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
        .map(|kind| format!("{kind}_temp_path {}/{kind};\n", folder.display()))
        .concat();
    let text = format!(
        "daemon off; master_process off; pid {0}/nginx.pid; error_log stderr notice;\n\
         events {{}}\nhttp {{\naccess_log off;\n{scratch}{1}}}\n",
        folder.display(),
        lines("nginx", at, home, model)
    );
    fs::write(folder.join("nginx.conf"), text).expect("written");

    let mut command = Command::new("/usr/sbin/nginx");
    command.arg("-p").arg(folder).arg("-c").arg(folder.join("nginx.conf"));
    (Running::start(&mut command), at)
}

fn caddy(home: &Home, model: SocketAddr) -> (Running, SocketAddr) {
    let at = free_address();
    let folder = home.folder.path();
    let text = format!("{{\n    admin off\n}}\n{}", lines("caddyfile", at, home, model));
    fs::write(folder.join("Caddyfile"), text).expect("written");

    let mut command = Command::new("/usr/bin/caddy");
    command.args(["run", "--adapter", "caddyfile", "--config"]).arg(folder.join("Caddyfile"));
    (Running::start(command.env("HOME", folder).env_remove("XDG_DATA_HOME")), at)
}

#[expect(clippy::disallowed_methods, reason = "a proxy starts in real time")]
fn wait_until_it_listens(proxy: &Running, at: SocketAddr) {
    let began = Instant::now();
    while TcpStream::connect(at).is_err() {
        assert!(began.elapsed() < LIMIT, "the proxy does not listen: {:?}", proxy.lines.try_recv());
        std::thread::yield_now();
    }
}

/// Both titles are true: the start may have begun before the page is drawn, for example because a
/// proxy asks twice. The guest's host has never been on, so its name is not known.
fn assert_waits_for_nameless_guest(answer: &Answer) {
    let titles = ["<h1>Waiting for the guest<", "<h1>The guest is starting<"];
    assert!(titles.iter().any(|title| answer.body.contains(title)), "{}", answer.body);
}

/// A visitor opens the page of a model whose host is off, and waits until it answers.
fn a_visit(home: &Home, at: SocketAddr, model: &Model) {
    #[expect(clippy::disallowed_methods, reason = "it measures how long a visitor really waits")]
    let began = Instant::now();
    let first = get(at, "/chat?token=x", "Authorization: Bearer of-the-visitor\r\n");
    assert_eq!(first.status, 503, "{}\n{}", first.head, first.body);
    let after: u64 = first.header("retry-after").expect("a time").parse().expect("seconds");
    assert!((3..=600).contains(&after), "{after}");
    assert!(first.body.contains("http-equiv=\"refresh\""), "{}", first.body);
    assert_waits_for_nameless_guest(&first);

    loop {
        let answer = get(at, "/chat", "Authorization: Bearer of-the-visitor\r\n");
        if answer.status == 200 {
            assert_eq!(answer.body, HELLO);
            break;
        }
        assert_eq!(answer.status, 503, "{}", answer.head);
        assert!(began.elapsed() < LIMIT, "it never answered: {}", answer.body);
    }

    let door = &home.json(&["status", "--json"])["doors"][0];
    assert_eq!((door["state"].as_str(), door["host"].as_str()), (Some("open"), Some("host3")));

    // The visitor's headers reach the service, but the token of the door does not.
    let heard = model.heard();
    assert!(heard.contains("Bearer of-the-visitor") && !heard.contains(TOKEN), "{heard}");
    assert!(heard.contains("Host: llm.home.arpa\r\n"), "{heard}");

    // A hundred further requests add nothing to the journal.
    for _ in 0..100 {
        assert_eq!(get(at, "/", "").status, 200);
    }
    assert_eq!(count(home, "lease_granted"), 1);
    what_a_model_needs(at, &model.next);
}

/// A WebSocket, a streamed answer and a large upload reach the model as without a proxy.
fn what_a_model_needs(at: SocketAddr, next: &Sender<()>) {
    let open = |request: &str| {
        let mut stream = TcpStream::connect(at).expect("it listens");
        stream.set_read_timeout(Some(LIMIT / 4)).expect("a limit");
        stream.write_all(request.as_bytes()).expect("sent");
        stream
    };
    let until = |stream: &mut TcpStream, end: &str| {
        let mut said = String::new();
        let mut byte = [0];
        while !said.ends_with(end) {
            stream.read_exact(&mut byte).unwrap_or_else(|why| panic!("{why} after {said}"));
            said.push(char::from(byte[0]));
        }
        said
    };

    let mut socket = open(
        "GET /socket HTTP/1.1\r\nHost: llm.home.arpa\r\nConnection: keep-alive, Upgrade\r\nUpgrade: \
         websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: \
         dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n",
    );
    let head = until(&mut socket, "\r\n\r\n");
    assert!(head.starts_with("HTTP/1.1 101 "), "{head}");
    socket.write_all(b"ping").expect("sent");
    until(&mut socket, "ping");

    let mut stream = open("GET /stream HTTP/1.1\r\nHost: llm.home.arpa\r\n\r\n");
    until(&mut stream, "first");
    // The model sends the second token only once the visitor has the first.
    next.send(()).expect("it waits");
    until(&mut stream, "second");

    let mut upload = open(&format!(
        "POST /upload HTTP/1.1\r\nHost: llm.home.arpa\r\nContent-Length: {UPLOAD_BYTES}\r\n\r\n"
    ));
    upload.write_all(&vec![b'x'; UPLOAD_BYTES]).expect("it takes the upload");
    let head = until(&mut upload, "\r\n\r\n");
    assert!(head.starts_with("HTTP/1.1 200 "), "{head}");
    until(&mut upload, &UPLOAD_BYTES.to_string());
}

/// A home in memory with a clock that leaps, so all times are exact. host3 is on at first, because
/// the first start on a host also waits for the names of its guests.
const STORY: &str = "
home: reference
hosts: [{ name: host3, state: on }]
guests: [{ vmid: 200, kind: vm, name: llm, host: host3, state: stopped, memory_mib: 16384 }]
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03', enforce: true, wake: { proven: true } }
  guests: [{ match: { any: true }, pinned: true, otherwise: shutdown }]
settings: { doors: { llm: { guest: 200, idle: 20m } } }
begins: Mon 07:00
events: [{ at: 'Mon 08:00', door: llm }]
ends: Mon 08:10
expect: [{ at: 'Mon 08:10', running: { 200: host3 } }]
";

/// When the host was ready and the door open, relative to the request.
#[derive(Default)]
struct Waiting {
    asked: Cell<Option<Duration>>,
    ready: Cell<Option<Duration>>,
    open: Cell<Option<Duration>>,
}

impl Hooks for Waiting {
    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let since = |asked: Duration| Some(simulation.clock.now().monotonic.saturating_sub(asked));
        let door = &turn.report.status().doors[0];
        let first = |cell: &Cell<Option<Duration>>, now: bool| {
            if let (true, None, Some(asked)) = (now, cell.get(), self.asked.get()) {
                cell.set(since(asked));
            }
        };

        if door.asked.is_some() && self.asked.get().is_none() {
            self.asked.set(Some(turn.at));
        }

        // Only host3 starts after the request.
        let ready = |stored: &StoredEntry| matches!(stored.entry, Entry::HostReady { .. });
        first(&self.ready, turn.report.entries.iter().any(ready));
        first(&self.open, door.state == DoorState::Open);
        lasts
    }
}

#[test]
fn the_first_response_comes_three_seconds_after_boot_and_start() {
    /// How long a guest in the simulated cluster needs to start.
    const STARTS: Duration = Duration::from_millis(1_500);
    let file = PolicyFile { name: "door.yaml".into(), text: STORY.into() };
    let reading = Story::read(&file, &no_bundles);
    let story = reading.story.unwrap_or_else(|| panic!("{:?}", reading.faults));
    let waiting = Rc::new(Waiting::default());

    let _simulation = block_on_local(play(story.home(), &waiting));
    let ready = waiting.ready.get().expect("ready");
    let open = waiting.open.get().expect("open");
    println!("host ready after {ready:?}, door open after {open:?}");
    assert!(open <= ready + STARTS + Duration::from_secs(3), "{ready:?} {open:?}");
}

#[test]
#[ignore = "needs nginx; tests/run installs it"]
fn the_first_request_through_nginx_wakes_the_model_and_the_page_waits() {
    let home = with_doors(IGNORING);
    let model = Model::start();
    let (proxy, at) = nginx(&home, model.at);
    monitors_beside_a_visit(&home, &proxy, at, &model);
}

#[test]
#[ignore = "needs caddy; tests/run installs it"]
fn the_first_request_through_caddy_wakes_the_model_and_the_page_waits() {
    let home = with_doors(IGNORING);
    let model = Model::start();
    let (proxy, at) = caddy(&home, model.at);
    monitors_beside_a_visit(&home, &proxy, at, &model);
}

const IGNORING: &str = "llm: { guest: 200, token: { env: DOOR_TOKEN }, \
                        ignore: [/health, { agent: uptime-kuma }] }";

/// Monitors get an error and wake nothing while the guest is off, and pass while it runs.
fn monitors_beside_a_visit(home: &Home, proxy: &Running, at: SocketAddr, model: &Model) {
    wait_until_it_listens(proxy, at);
    let monitors = || {
        let by_agent = get(at, "/", "User-Agent: Uptime-Kuma/1.23.16\r\n");
        [by_agent, get(at, "/health?full=1", "")].map(|answer| answer.status)
    };

    assert_eq!(monitors(), [503; 2]);
    let first_turn = until(home, |_| true)["at"].clone();
    let later = until(home, |status| status["at"] != first_turn);
    assert_eq!(later["doors"][0]["asked"], Value::Null, "{later}");

    a_visit(home, at, model);
    assert_eq!(monitors(), [200; 2]);
}

#[test]
fn an_ignored_client_wakes_nothing_and_passes_while_the_guest_runs() {
    let listen = free_address();
    let model = Model::start();
    let home = with_doors(&format!(
        "llm: {{ guest: 200, token: {{ env: DOOR_TOKEN }}, ignore: 192.0.2.0/29 }}, \
         raw: {{ guest: 200, listen: '{listen}', to: '{}', ignore: 127.0.0.1 }}",
        model.at
    ));
    let path = format!("/door/llm?token={TOKEN}&wait=5m");
    let from =
        |clients: &str| get(home.web_address(), &path, &format!("X-Forwarded-For: {clients}\r\n"));

    let ignored = from("192.0.2.5");
    assert!(ignored.status == 503 && ignored.body.contains("does not wake it"), "{}", ignored.body);

    until(&home, |status| status["doors"][1]["name"] == "raw");
    let mut closed = TcpStream::connect(listen).expect("it listens");
    closed.set_read_timeout(Some(LIMIT)).expect("a limit");
    assert_eq!(closed.read(&mut [0]).expect("it is closed"), 0);

    // Only the last entry is added by the proxy, so only that one counts.
    assert_eq!(from("192.0.2.5, 192.0.2.40").status, 200);
    assert_eq!((from("192.0.2.5").status, get(listen, "/", "").status), (200, 200));

    let first_turn = until(&home, |_| true)["at"].clone();
    let later = until(&home, |status| status["at"] != first_turn);
    assert_eq!(later["doors"][1]["asked"], Value::Null, "{later}");

    let why = home.json(&["why", "host3", "--json"]).to_string();
    assert!(why.contains("192.0.2.40 connected to "), "{why}");
}

/// All come from one address, like the visitors behind a proxy that `spot.yaml` does not name.
#[test]
fn visitors_who_wait_at_a_door_keep_nobody_else_out() {
    let home = with_doors(LLM_DOOR);
    let at = home.web_address();
    let path = format!("/door/llm?token={TOKEN}&wait=5m");
    let (answered, answers) = channel();
    for _ in 0..48 {
        let path = path.clone();
        let answered = answered.clone();
        std::thread::spawn(move || answered.send(get(at, &path, "").status));
    }

    let next = || answers.recv_timeout(LIMIT).expect("an answer");
    assert_eq!([(); 16].map(|()| next()), [503; 16], "these come back later");
    assert_eq!(get(at, "/", "").status, 200);
    assert_eq!([(); 32].map(|()| next()), [200; 32]);
}

#[test]
fn a_wrong_token_wakes_no_host_and_the_right_one_may_wait() {
    let home = with_doors(LLM_DOOR);
    let bearer = |token: &str| format!("Authorization: Bearer {token}\r\n");
    for (path, token) in [
        ("/door/llm", bearer("b51c7a90d2e84f64")),
        ("/door/llm", bearer("")),
        ("/door/llm", String::new()),
        ("/door/llm?token=wrong", String::new()),
        ("/door/other", bearer(TOKEN)),
        ("/door/llm%2F..", bearer(TOKEN)),
    ] {
        let answer = get(home.web_address(), path, &token);
        assert!([403, 404].contains(&answer.status), "{path} {token}: {}", answer.head);
    }

    assert_eq!(until(&home, |status| status["quorate"] == true)["doors"][0]["state"], "closed");
    assert_eq!(count(&home, "lease_granted"), 0);

    let odd = get(home.web_address(), &format!("/door/llm?token={TOKEN}&wait=soon"), "");
    assert_eq!((odd.status, count(&home, "lease_granted")), (400, 0), "{}", odd.body);

    // A waiting request is answered as soon as the guest runs.
    let waited = get(home.web_address(), &format!("/door/llm?token={TOKEN}&wait=5m"), "");
    assert_eq!(waited.status, 200, "{}", waited.body);
    assert!(!waited.body.contains("http-equiv"), "a forgotten tab would keep the host on");

    let why = home.json(&["why", "host3", "--json"]);
    let reason = &why["host"]["reasons"][0];
    assert_eq!(reason["code"], "door", "{why}");
}

#[test]
fn a_connection_wakes_the_host_is_held_and_keeps_it_on_while_it_is_open() {
    let listen = free_address();
    let to = free_address();
    let home =
        with_doors(&format!("ssh: {{ host: host3, listen: '{listen}', to: '{to}', idle: 1m }}"));
    assert_eq!(get(home.web_address(), "/door/ssh?token=", "").status, 403, "it has no route");

    let connect = || {
        let stream = TcpStream::connect(listen).expect("it listens");
        stream.set_read_timeout(Some(LIMIT)).expect("a limit");
        stream
    };

    // This client has said everything before the host is on.
    let mut early = connect();
    early.write_all(b"GET / HTTP/1.1\r\n\r\n").expect("sent");
    early.shutdown(std::net::Shutdown::Write).expect("closed");
    until(&home, |status| status["doors"][0]["state"] == "open");

    // The service starts later than its host.
    let model = Model::at(to);
    let mut answer = String::new();
    early.read_to_string(&mut answer).expect("an answer");
    assert!(answer.ends_with(HELLO), "{answer}");
    what_a_model_needs(listen, &model.next);

    let time = |value: &Value| value.as_str().and_then(|at| at.parse::<jiff::Timestamp>().ok());
    let silent = connect();
    let long_idle =
        time(&home.json(&["status", "--json"])["at"]).expect("a time") + Duration::from_secs(150);
    let status = until(&home, |status| time(&status["at"]) > Some(long_idle));
    assert!(time(&status["doors"][0]["until"]) > Some(long_idle), "{status}");
    assert_eq!((count(&home, "lease_granted"), count(&home, "door_quiet")), (1, 0));

    drop(silent);
    until(&home, |status| status["doors"][0]["until"].is_null());
    assert_eq!(count(&home, "door_quiet"), 1);
}

#[test]
fn a_door_whose_service_is_down_closes_no_other() {
    let dead = free_address();
    let healthy = free_address();
    let nobody = free_address();
    let model = Model::start();
    let door =
        |name, listen, to| format!("{name}: {{ host: host1, listen: '{listen}', to: '{to}' }}");
    let mut home =
        with_doors(&[door("dead", dead, nobody), door("fine", healthy, model.at)].join(", "));
    until(&home, |status| status["quorate"] == true);

    let visit = |_| {
        let mut stream = TcpStream::connect(dead).expect("it listens");
        stream.write_all(b"GET / HTTP/1.1\r\n\r\n").expect("sent");
        stream
    };
    // Its own 64 places, the shared 128, and one more.
    let waiting: Vec<TcpStream> = (0..193).map(visit).collect();
    home.running.as_mut().expect("it runs").says("door dead refuses connections");
    assert_eq!(get(healthy, "/", "").body, HELLO);

    // Clients that have gone give way to one that is there.
    drop(waiting);
    until(&home, |status| status["quorate"] == true);
    let mut patient = visit(0);
    home.running.as_mut().expect("it runs").says("the client had closed its side");

    let late = Model::at(nobody);
    let mut answer = String::new();
    patient.set_read_timeout(Some(LIMIT)).expect("a limit");
    patient.read_to_string(&mut answer).expect("an answer");
    assert!(answer.ends_with(HELLO), "{answer}");
    assert_eq!(late.heard().matches("GET /").count(), 1, "no abandoned request arrives");
}

#[test]
fn a_door_names_its_guest_by_name() {
    let token = "token: { env: DOOR_TOKEN }";
    let home =
        with_doors(&format!("a: {{ guest: router, {token} }}, b: {{ guest: ruter, {token} }}"));
    until(&home, |status| status["doors"][0]["guest"] == 100);

    let ask =
        |name: &str| get(home.web_address(), &format!("/door/{name}?token={TOKEN}&wait=5m"), "");
    let open = ask("a");
    assert!(open.status == 200 && open.body.contains("<h1>router is on"), "{}", open.body);

    until(&home, |status| !status["doors"][0]["until"].is_null());
    let misspelt = ask("b");
    assert!(misspelt.status == 503 && misspelt.body.contains("unavailable"));
    until(&home, |status| {
        status["doors"][1]["why"].to_string().contains("no guest is called ruter")
    });
}

#[test]
fn the_page_of_a_door_gives_its_guest_no_other_name_at_first() {
    let home = with_doors("play: { guest: 200, token: { env: DOOR_TOKEN } }");
    until(&home, |status| status["doors"][0]["host"] == "host3");
    let ask = |wait: &str| get(home.web_address(), &format!("/door/play?token={TOKEN}{wait}"), "");
    assert_waits_for_nameless_guest(&ask(""));
    let open = ask("&wait=5m");
    assert!(open.body.contains("<h1>llm is on<"), "{}", open.body);
}

#[test]
fn in_a_dry_run_a_door_promises_no_start() {
    let home = in_mode("dry-run", "llm: { guest: 200, token: { env: DOOR_TOKEN } }");
    let ask = || get(home.web_address(), &format!("/door/llm?token={TOKEN}"), "");
    ask();
    until(&home, |status| status["doors"][0]["state"] == "opening");
    let answer = ask();
    assert!(answer.status == 503 && answer.body.contains("dry run"), "{}", answer.body);
}

#[test]
fn a_door_waits_until_its_service_answers() {
    let service = free_address();
    let door = |name, answers: String| {
        format!("{name}: {{ guest: 200, token: {{ env: DOOR_TOKEN }}, answers: '{answers}' }}")
    };
    let doors =
        [door("url", format!("http://{service}/health")), door("port", service.to_string())];
    let home = with_doors(&doors.join(", "));
    let ask = |name: &str, wait: &str| {
        get(home.web_address(), &format!("/door/{name}?token={TOKEN}{wait}"), "")
    };

    assert_eq!(ask("url", "").status, 503);
    until(&home, |status| status["doors"][0]["state"] == "open");
    for name in ["url", "port"] {
        let answer = ask(name, "");
        assert!(answer.status == 503 && answer.body.contains("Waiting for"), "{}", answer.body);
    }

    let model = Model::at(service);
    for name in ["url", "port", "url", "url"] {
        assert_eq!(ask(name, "&wait=1m").status, 200, "{name}");
    }
    assert_eq!(model.heard().matches("GET /health ").count(), 1, "one answer is enough");
}

#[test]
fn a_refused_door_is_started_anyway_by_whoever_knows_the_password() {
    let home = with_doors(LLM_DOOR);
    until(&home, |status| status["quorate"] == true);
    assert_eq!(home.run(&["down", "host3", "--for", "5h", "--yes", "--no-wait"]).0, 0);

    let at_once = get(home.web_address(), &format!("/door/llm?token={TOKEN}"), "");
    assert!(at_once.status == 503 && !at_once.body.contains("is starting"), "{}", at_once.body);
    let path = format!("/door/llm?token={TOKEN}&wait=5m");
    let refused = get(home.web_address(), &path, "");
    assert_eq!(refused.status, 503);

    let quoted = |text: &str, after: &str| {
        let (_, rest) = text.split_once(after).unwrap_or_else(|| panic!("{after} in {text}"));
        rest.split('"').next().unwrap_or_default().to_owned()
    };
    let button = quoted(&refused.body, "<a href=\"");
    assert_eq!(get(home.web_address(), &button, "").status, 401);

    let login = post(home.web_address(), "/login", "", &format!("name=anna&password={TOKEN}"));
    let cookie = login.header("set-cookie").and_then(|all| all.split(';').next());
    let cookie = format!("Cookie: {}\r\n", cookie.expect("a session"));

    let shown = get(home.web_address(), &button, &cookie).body;
    let field = |name: &str| format!("{name}={}", quoted(&shown, &format!("\"{name}\" value=\"")));
    let form = [field("form"), field("door")].join("&");
    assert_eq!(post(home.web_address(), &button, &cookie, &form).status, 303);
    until(&home, |status| status["doors"][0]["state"] != "refused");
    assert_eq!(get(home.web_address(), &path, "").status, 200, "it waits for the boot");
}

#[test]
fn a_closed_door_tells_no_client_who_keeps_the_host_off() {
    let home = with_doors(LLM_DOOR);
    until(&home, |status| status["quorate"] == true);
    assert_eq!(home.run(&["down", "host3", "--for", "5h", "--yes", "--no-wait"]).0, 0);

    let path = format!("/door/llm?token={TOKEN}&wait=5m");
    let page = get(home.web_address(), &path, "").body;
    let mut script = TcpStream::connect(home.web_address()).expect("it listens");
    write!(script, "GET {path} HTTP/1.0\r\nHost: llm.home.arpa\r\n\r\n").expect("sent");
    let mut line = String::new();
    script.read_to_string(&mut line).expect("it responds");
    assert!(line.contains("text/plain"), "{line}");

    let status = until(&home, |status| status["doors"][0]["state"] == "refused");
    let user = status["commands"][0]["by"].as_str().expect("the user of `spot down`");
    assert!(status["doors"][0]["why"].as_str().is_some_and(|why| why.contains(user)), "{status}");
    let (_, visible) = page.split_once("<body>").expect("a page");
    for body in [visible, &line] {
        assert!(body.contains("is unavailable until") && !body.contains(user), "{body}");
    }
}

#[test]
fn the_refusal_of_one_door_closes_no_other() {
    let token = "idle: 20m, token: { env: DOOR_TOKEN }";
    let home =
        with_doors(&format!("llm: {{ guest: 200, {token} }}, ssh: {{ host: host3, {token} }}"));
    until(&home, |status| status["quorate"] == true);
    assert_eq!(home.run(&["down", "host3", "--for", "5h", "--yes", "--no-wait"]).0, 0);

    assert_eq!(get(home.web_address(), &format!("/door/ssh?token={TOKEN}"), "").status, 503);
    let status = until(&home, |status| status["doors"][1]["state"] == "refused");
    assert_eq!(status["doors"][0]["state"], "closed");
}
