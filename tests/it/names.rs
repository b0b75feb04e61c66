//! Hostile names and error texts from the cluster: escape sequences, bells, marks that reverse the
//! text direction, markup. None of it may reach a terminal, the page, the metrics or the log
//! unescaped.
//!
//! This tests the whole program with every command that displays names; unit tests cover each part.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use spot_testkit::running::Running;

use crate::fixture::Home;

/// Longer than any step takes, even on a busy machine.
const LIMIT: Duration = Duration::from_secs(60);
const START: &str = "2026-11-23T07:30:00Z";

/// Clears the screen in two encodings, rings, reverses the text, ends the line, and contains
/// markup.
const EVIL: &str = r"\e[2J\u009b2J\a\u202e\u2028\u007f<b onload=x>'&";
/// The part of it that a status line can contain.
const WORDS: &str = "<b onload=x>'&";

/// The window closes soon, and then no guest can leave host2, for a reason that PVE gives only in
/// the status line.
const WORLD: &str = r#"
cluster: "homeEVIL"
start: 2026-11-23T07:30:00Z
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', boot_seconds: 40 }
storages: [{ name: nas, shared: true, kind: nfs }]
guests:
  - { vmid: 100, kind: vm, name: "routerEVIL", host: host1, pool: "poolEVIL" }
  - { vmid: 201, kind: vm, name: "desktopEVIL", host: host2, tags: ["tagEVIL"], disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: "mailEVIL", host: host2, disks: [{ storage: nas }] }
tokens: [{ id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }]
script:
  - { after: 30s, answers: { path: /migrate, method: POST, times: 50, how: { reason: "noWORDS" } } }
  - { after: 30s, answers: { path: /access/permissions, times: 1, how: { reason: "noWORDS" } } }
"#;

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: high, mac: 'a8:a1:59:00:00:02', wake: { proven: true }, min_on: 1m, lease: 5m }
guests:
  - { match: { vmid: [100] }, pinned: true }
  - { match: { any: true }, prefer: [host2, host1] }
policies:
  - { name: morning, hosts: [host2], run: [{ from: '0 7 * * *', for: 31m }] }
";

/// The first character that controls a terminal or reverses the text direction.
fn control_character(text: &str) -> Option<char> {
    text.chars()
        .filter(|c| *c != '\n')
        .find(|c| c.is_control() || matches!(*c, '\u{2028}' | '\u{2029}' | '\u{202a}'..='\u{202e}'))
}

/// The body of a page.
fn page(address: &str, path: &str) -> String {
    let mut stream = TcpStream::connect(address).expect("the page listens");
    stream.set_read_timeout(Some(LIMIT)).expect("a limit");
    let request = format!("GET {path} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).expect("sent");

    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).expect("answered");
    let answer = String::from_utf8(answer).expect("UTF-8");
    let (head, body) = answer.split_once("\r\n\r\n").expect("headers end");
    assert!(head.starts_with("HTTP/1.1 200"), "{path}: {head}");
    // Chunked bodies contain carriage returns.
    body.replace("\r\n", "\n")
}

#[test]
fn names_are_escaped_in_terminal_page_log_and_metrics() {
    let mut home = Home::of(&WORLD.replace("EVIL", EVIL).replace("WORDS", WORDS), POLICY);
    let address = home.web_address().to_string();
    home.add_config(&format!("page: {{ listen: '{address}', private: false }}\n"));
    let mut service = Running::start(&mut home.service_command(START));
    service.says("host2 answered: no");

    let mut shown = 0;
    let mut check = |what: &str, text: &str| {
        assert_eq!(control_character(text), None, "{what}: {text:?}");
        shown += usize::from(text.contains("2J"));
    };

    for arguments in [
        &["status"][..],
        &["plan"],
        &["why", "host1"],
        &["why", "host2"],
        &["agenda"],
        &["history"],
        &["quorum"],
        &["doctor"],
        &["up", "--guest", "201", "--for", "1h", "--no-wait", "--yes"],
        &["status", "--json"],
        &["plan", "--json"],
        &["history", "--json"],
        &["doctor", "--json"],
        &["why", "host2", "--json"],
        &["agenda", "--json"],
        &["quorum", "--json"],
        &["history", "--bundle", "bundle.json"],
    ] {
        check(&arguments.join(" "), &home.run(arguments).1);
    }

    let bundle = home.read("bundle.json");
    check("the bundle", &bundle);
    assert!(bundle.contains("guest-1") && !bundle.contains("onload"), "{bundle}");

    for path in ["/", "/host/host2", "/history", "/metrics"] {
        let text = page(&address, path);
        check(path, &text);
        assert!(path == "/metrics" || !text.contains("<b onload"), "{path}: {text}");
    }

    while let Ok(line) = service.lines.try_recv() {
        service.seen.push(line);
    }
    check("the log", &service.seen.join("\n"));
    assert!(shown >= 8, "the names were hardly shown anywhere: {shown}");
}
