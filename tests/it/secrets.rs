//! Secrets stay secret: a home with known secrets runs for a while, with mistakes and refused
//! requests. Then everything that the program wrote is searched for them.
//!
//! The search covers the output of commands as text and JSON, and the service's most verbose log
//! with backtraces. It covers messages to systemd, every file including the journal and its logs, the
//! page, the metrics, and a bundle. It also covers the environment of the owner's own programs, and
//! the arguments of every process. A part of a secret counts too: any [`TELLING`] consecutive
//! bytes.

mod debug_log;
mod logins;

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::os::unix::net::UnixDatagram;
use std::path::Path;
use std::process::Command;
use std::sync::mpsc::channel;
use std::time::Duration;

use spot_testkit::ports::free_address;
use spot_testkit::running::Running;

use crate::fixture::{Home, PROGRAM, SPEED, START, run};

/// Longer than any step takes, even on a busy machine.
const LIMIT: Duration = Duration::from_secs(60);
/// Shorter matches may be coincidence.
const TELLING: usize = 10;

const TOKEN: &str = "5ec2e7a1-0b5e-4c1d-9f3a-d0e5a1c7b2f9";
const PASSWORD: &str = "heron umbrella 4711 lantern";
const HOOK: &str = "quartz-pelican-8842-gravel";
const DEAD_MAN: &str = "c0ffee5e-tulip-1188-anchor";
const SECURE_ON: &str = "de:c0:5e:c4:e7:91";
const WEBHOOK: &str = "T0pelican-B77-marble-9931";
const NOTICE: &str = "tk_granite-otter-5520-plum";
const MAIL: &str = "violet-harbour-3307-finch";
const BROKER: &str = "cobalt-thicket-6642-wren";
const DOOR: &str = "juniper-beacon-2290-moss";
/// The secrets, and their names in a fault.
const PLANTED: [(&str, &str); 11] = [
    ("the token's secret", TOKEN),
    ("the web UI's password", PASSWORD),
    ("the hook's secret", HOOK),
    ("the dead man's URL", DEAD_MAN),
    ("the SecureOn password", SECURE_ON),
    ("the SecureOn password", "dec05ec4e791"),
    ("the webhook's URL", WEBHOOK),
    ("the token of notices", NOTICE),
    ("the mail server's password", MAIL),
    ("the broker's password", BROKER),
    ("the token of a door", DOOR),
];
/// The owner's own files, which may contain secrets.
const OWNERS: [&str; 9] = [
    "token",
    "hook-secret",
    "notice-token",
    "mail-password",
    "credentials/wol-host3",
    "credentials/mqtt",
    "credentials/door-llm",
    "spot.yaml",
    "made/credentials/pve-token",
];

const WORLD: &str = "
cluster: homelab
start: 2026-11-23T05:00:00Z
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', state: off }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off }
storages: [{ name: shared, shared: true, kind: nfs }]
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, disks: [{ storage: shared }] }
  - { vmid: 201, kind: vm, name: desktop, host: host1, disks: [{ storage: shared }] }
tokens:
  - { id: 'spot@pve!spot', secret: 5ec2e7a1-0b5e-4c1d-9f3a-d0e5a1c7b2f9 }
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3:
    tier: high
    mac: 'a8:a1:59:00:00:03'
    wake: { password: { credential: wol-host3 } }
    busy_while: [ssh-sessions]
guests:
  - match: { vmid: [100] }
    pinned: true
  - match: { any: true }
    prefer: [host3, host1]
";

/// Commits the policy in the new folder `repository`.
fn create_repository(home: &Home, policy: &str) {
    home.write_with_mode("repository/policies/home.yaml", policy, 0o644);
    for arguments in [
        &["init", "--quiet", "--initial-branch=main"][..],
        &["add", "policies"],
        &["-c", "user.name=Ada", "-c", "user.email=ada@example.org", "commit", "-qm", "first"],
    ] {
        let status = Command::new("git")
            .current_dir(home.path("repository"))
            .args(arguments)
            .status()
            .expect("git runs");
        assert!(status.success(), "{arguments:?}");
    }
}

/// Sends a request with `more` headers to the page, and returns the whole answer.
fn ask_page(at: &str, method: &str, path: &str, more: &[&str], body: &str) -> String {
    let mut page = TcpStream::connect(at).expect("the page listens");
    page.set_read_timeout(Some(LIMIT)).expect("set");
    let length = body.len();
    let request = format!(
        "{method} {path} HTTP/1.1\r\nhost: {at}\r\norigin: http://{at}\r\nconnection: close\r\n\
         content-type: application/x-www-form-urlencoded\r\ncontent-length: {length}\r\n{}\r\n",
        more.iter().map(|line| format!("{line}\r\n")).collect::<String>()
    );
    page.write_all((request + body).as_bytes()).expect("sent");

    let mut response = String::new();
    page.read_to_string(&mut response).expect("answered");
    response
}

/// The `NAME=VALUE` that a login has set.
fn session_cookie(answer: &str) -> &str {
    answer
        .lines()
        .find_map(|line| line.strip_prefix("set-cookie: "))
        .and_then(|line| line.split(';').next())
        .expect("logged in")
}

/// A home with the secrets of [`PLANTED`].
fn home_with_secrets() -> Home {
    let mut home = Home::before_setup(WORLD, SPEED, "spot.yaml")
        .with_env("RUST_BACKTRACE", "full")
        .with_env("RUST_LOG", "trace")
        .with_env("PAGE_PASSWORD", PASSWORD);
    fs::remove_file(home.path("world.yaml")).expect("it is read");

    home.write_with_mode("token", TOKEN, 0o600);
    home.write_with_mode("hook-secret", HOOK, 0o600);
    home.write_with_mode("credentials/wol-host3", SECURE_ON, 0o600);
    home.write_with_mode("credentials/mqtt", BROKER, 0o600);
    home.write_with_mode("credentials/door-llm", DOOR, 0o600);
    home.write_with_mode("notice-token", NOTICE, 0o600);
    home.write_with_mode("mail-password", MAIL, 0o600);
    create_repository(&home, POLICY);

    let unused = free_address();
    let git = format!(
        "policies: {{ git: {}, hook: {{ file: hook-secret }} }}",
        home.path("repository").display()
    );
    home.config =
        home.config.replace("env: SPOT_TOKEN", "file: token").replace("policies: policies", &git);
    let more = format!(
        "page: {{ listen: \"127.0.0.1:0\", password: {{ env: PAGE_PASSWORD }} }}\n\
         doors: {{ llm: {{ guest: 201, token: {{ credential: door-llm }} }} }}\n\
         dead_man: {{ url: \"http://{unused}/ping/{DEAD_MAN}\" }}\n\
         home_assistant:\n  broker: \"{unused}\"\n  user: spot\n\
         \x20 password: {{ credential: mqtt }}\n\
         notices:\n\
         \x20 - {{ webhook: \"http://{unused}/{WEBHOOK}\", token: {{ file: notice-token }}, \
         severity: remark }}\n\
         \x20 - {{ gotify: \"http://{unused}\", token: {{ file: notice-token }} }}\n\
         \x20 - mail: {{ server: \"{unused}\", tls: wrapped, from: spot@example.org, \
         to: [me@example.org] }}\n\
         \x20   user: spot\n\x20   password: {{ file: mail-password }}\n\
         checks:\n  ssh-sessions: {{ run: [/bin/sh, -c, \"env > {}; exit 1\"] }}\n",
        home.path("environment").display()
    );
    home.add_config(&more);
    home
}

/// Everything that the program has written in a home.
struct Transcript<'a> {
    home: &'a Home,
    /// Each output, with the name by which a failure calls it.
    written: Vec<(String, Vec<u8>)>,
}

impl Transcript<'_> {
    /// Runs a command to its end and stores its output.
    fn spot(&mut self, args: &[&str]) -> (i32, String) {
        let (code, said) = self.home.run(args);
        self.written.push((format!("spot {}", args.join(" ")), said.clone().into_bytes()));
        (code, said)
    }

    /// Sends a request to the page and stores the whole answer.
    fn page(&mut self, at: &str, method: &str, path: &str, more: &[&str], body: &str) -> String {
        let said = ask_page(at, method, path, more, body);
        self.written.push((format!("the web UI's {method} {path}"), said.clone().into_bytes()));
        said
    }

    /// Stores the arguments of every running process.
    fn arguments(&mut self) {
        for entry in fs::read_dir("/proc").expect("Linux").flatten() {
            // A process may end meanwhile.
            if let Ok(line) = fs::read(entry.path().join("cmdline")) {
                self.written.push((format!("{}/cmdline", entry.path().display()), line));
            }
        }
    }

    /// Stores every file except those that may contain secrets.
    fn files(&mut self) {
        let mut folders = vec![self.home.folder.path().to_owned()];
        while let Some(folder) = folders.pop() {
            for entry in fs::read_dir(folder).expect("a folder").flatten() {
                let path = entry.path();
                let kind = entry.file_type().expect("a kind");
                let name = path.strip_prefix(self.home.folder.path()).expect("in it");
                if kind.is_dir() {
                    folders.push(path);
                } else if kind.is_file() && !OWNERS.iter().any(|own| name == Path::new(own)) {
                    let bytes = fs::read(&path).expect("readable");
                    self.written.push((name.display().to_string(), bytes));
                }
            }
        }
    }

    /// Fails with every place that contains a secret.
    fn assert_no_secret(&self) {
        let mut found: Vec<String> = Vec::new();
        for (place, bytes) in &self.written {
            let bytes = bytes.to_ascii_lowercase();
            let leaked = PLANTED.iter().filter(|(_, secret)| tells(&bytes, secret));
            found.extend(leaked.map(|(name, _)| format!("{place} tells {name}")));
        }

        found.dedup();
        assert!(found.is_empty(), "{}", found.join("\n"));
    }
}

/// Whether the bytes contain [`TELLING`] consecutive bytes of a secret.
fn tells(bytes: &[u8], secret: &str) -> bool {
    let parts: Vec<&[u8]> = secret.as_bytes().windows(TELLING).collect();
    bytes.windows(TELLING).any(|here| parts.contains(&here))
}

#[test]
fn no_output_of_the_program_contains_a_secret() {
    let home = home_with_secrets();
    let mut transcript = Transcript { home: &home, written: Vec::new() };

    let systemd = UnixDatagram::bind(home.path("notify")).expect("a socket");
    let (sender, notices) = channel();
    std::thread::spawn(move || {
        let mut bytes = [0; 4_096];
        while let Ok(length) = systemd.recv(&mut bytes) {
            if sender.send(bytes[..length].to_vec()).is_err() {
                return;
            }
        }
    });

    let mut service =
        Running::start(home.service_command(START).env("NOTIFY_SOCKET", home.path("notify")));
    let page = service.says("the web UI is at http://");
    let page = page.split("http://").nth(1).expect("an address").trim_end_matches('/').to_owned();
    service.says("host1 is ready");

    // Commands that act, and some that are refused.
    let (code, said) = transcript.spot(&["up", "host3", "--for", "1h", "--because", "a test"]);
    assert_eq!(code, 0, "{said}");
    transcript.arguments();
    for args in [
        &["up", "host1"][..],
        &["freeze", "host2"],
        &["up", "host2"],
        &["unfreeze", "host2"],
        &["drain", "host3"],
        &["release", "host3"],
    ] {
        transcript.spot(args);
    }

    for args in [
        &["status"][..],
        &["plan"],
        &["why", "host3"],
        &["agenda"],
        &["history"],
        &["quorum"],
        &["quorum", "--advise"],
        &["doctor"],
    ] {
        assert!(transcript.spot(args).0 <= 1, "{args:?}");
        assert!(transcript.spot(&[args, &["--json"]].concat()).0 <= 1, "{args:?}");
    }

    // No server receives the notices, and every channel reports that.
    let (code, said) = transcript.spot(&["notify"]);
    assert_eq!((code, said.matches("not sent").count()), (1, 3), "{said}");

    let (code, said) = transcript.spot(&["history", "--bundle", "bundle.json"]);
    assert_eq!(code, 0, "{said}");
    transcript.spot(&["check", "--live"]);
    transcript.spot(&["check", "--live", "--format", "json"]);

    // The page before and after the login, a wrong password, and both kinds of pushes.
    transcript.page(&page, "POST", "/login", &[], "name=ada&password=wrong");
    let body = format!("name=ada&password={}", PASSWORD.replace(' ', "+"));
    let entered = transcript.page(&page, "POST", "/login", &[], &body);
    let cookie = format!("cookie: {}", session_cookie(&entered));

    for path in [
        "/",
        "/host/host3",
        "/history",
        "/ask/up/host3",
        "/login",
        "/metrics",
        "/action/1",
        "/nowhere",
        "/live.js",
    ] {
        transcript.page(&page, "GET", path, &[], "");
        transcript.page(&page, "GET", path, &[&cookie], "");
    }

    let guess = transcript.page(&page, "POST", "/hooks/policies", &["x-gitlab-token: guess"], "{}");
    assert!(guess.starts_with("HTTP/1.1 403"), "{guess}");
    let signed = format!("x-gitlab-token: {HOOK}");
    let pushed = transcript.page(&page, "POST", "/hooks/policies", &[&signed], "{}");
    assert!(pushed.starts_with("HTTP/1.1 202"), "{pushed}");

    // The owner's own program runs before the host is powered off.
    let (code, said) = transcript.spot(&["down", "host3"]);
    assert_eq!(code, 0, "{said}");
    let environment = home.read("environment");
    assert!(environment.contains("SPOT_HOST=host3"), "{environment}");

    // An invalid SecureOn password fails the wake; a changed file and a bad policy are reported.
    home.write_with_mode("credentials/wol-host3", &format!("{SECURE_ON} {SECURE_ON}"), 0o600);
    transcript.spot(&["up", "host3", "--no-wait"]);
    service.says("is not a SecureOn password");
    home.configure(|config| config.replace("mode: act", "mode: dry-run"));
    service.signal("HUP");
    service.says("spot.yaml was reloaded");

    service.signal("TERM");
    let (_, log) = service.ends();
    assert!(log.contains("the URL of the dead man's switch cannot be reached"), "{log}");
    transcript.written.push(("the service's log".into(), log.into_bytes()));
    transcript.written.extend(notices.try_iter().map(|text| ("sd_notify".to_owned(), text)));

    // Without the service, and with mistakes in the configuration.
    transcript.spot(&["status"]);
    transcript.spot(&["history", "--json"]);

    let pin = home.cluster.fingerprint("host1");
    let other_pin = "AB".to_owned() + &":AB".repeat(31);
    let mistakes: [(&str, &str); 7] = [
        (&pin, &other_pin),
        ("spot@pve!spot", "spot@pve!other"),
        ("spot@pve!spot", &format!("spot@pve!spot={TOKEN}")),
        ("file: token", &format!("file: {TOKEN}")),
        ("file: token", &format!("env: {TOKEN}")),
        ("file: hook-secret", "file: nowhere"),
        ("https://127.0.0.1", "https://127.0.0.1:1/"),
    ];
    for (place, instead) in mistakes {
        home.configure(|config| config.replace(place, instead));
        for args in [&["doctor"][..], &["doctor", "--json"], &["status"], &["run"]] {
            // If a certificate or token is refused, the service keeps trying.
            if args != ["run"] || !instead.contains("other") && *instead != *other_pin {
                let (code, said) = transcript.spot(args);
                // Read-only commands use the journal if the cluster does not answer.
                assert!(code != 0 || args == ["status"], "{instead} {args:?}: {said}");
            }
        }
    }

    home.configure(str::to_owned);
    home.write_with_mode("token", TOKEN, 0o644);
    // (`status` only asks the service, and reads no secret.)
    let (code, said) = transcript.spot(&["doctor"]);
    assert!(code == 2 && said.contains("chmod 600"), "{code}: {said}");
    home.write_with_mode("token", &format!("{TOKEN} {TOKEN}"), 0o600);
    let (code, said) = transcript.spot(&["doctor"]);
    assert!(code == 2 && said.contains("more than one word"), "{code}: {said}");

    // `init`, from the address to its written files.
    home.write_with_mode("token", TOKEN, 0o600);
    let url = home.cluster.url("host1");
    let url = format!("--url={url}");
    let pin = format!("--fingerprint={pin}");
    let init = ["--config", "made/spot.yaml", "init", "--yes", &url, &pin];
    let given = ["--token-id=spot@pve!spot", "--token-file=token", "--here=outside"];
    let (_, said) = run(home.program(PROGRAM).args(init).args(given));
    transcript.written.push(("spot init".into(), said.into_bytes()));

    transcript.files();
    let names: Vec<&str> = transcript.written.iter().map(|(name, _)| name.as_str()).collect();
    for file in ["state/journal.db", "requests.jsonl", "environment", "bundle.json"] {
        assert!(names.contains(&file), "{file} is not among {names:?}");
    }
    transcript.assert_no_secret();
}

#[test]
fn a_leaked_secret_would_be_found() {
    assert!(tells(b"a header PVEAPIToken=spot@pve!spot=5ec2e7a1-0b5e-4c1d", TOKEN));
    assert!(tells(b"packet ff ff de:c0:5e:c4", SECURE_ON));
    assert!(!tells(b"UPID:host1:0000B2F9:0B5E4C1D:", TOKEN));
}
