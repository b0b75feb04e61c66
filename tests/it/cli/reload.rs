//! A changed `spot.yaml` under a running service.

use std::collections::BTreeSet;
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use serde_json::Value;
use spot_testkit::ports::free_address;

use super::{Home, POLICY, Shape, WORLD};

const RELOADED: &str = "spot.yaml was reloaded";

fn listener() -> (TcpListener, SocketAddr) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let at = listener.local_addr().expect("it is bound");
    (listener, at)
}

fn connect(at: SocketAddr) -> TcpStream {
    let stream = TcpStream::connect(at).expect("it listens");
    stream.set_read_timeout(Some(Duration::from_secs(60))).expect("a limit");
    stream
}

fn metrics(stream: &TcpStream, password: &str) -> String {
    status_line(stream, "/metrics", password)
}

/// The status line of the answer, on a connection that stays open.
fn status_line(mut stream: &TcpStream, path: &str, password: &str) -> String {
    let request = format!("HEAD {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer");
    write!(stream, "{request} {password}\r\n\r\n").expect("sent");
    let mut head: Vec<_> = BufReader::new(stream)
        .lines()
        .map_while(Result::ok)
        .take_while(|line| !line.is_empty())
        .collect();
    head.remove(0)
}

#[test]
fn a_reload_keeps_leases_and_connections_at_doors() {
    let home = Home::new();
    let (behind, to) = listener();
    let page = free_address();
    let door = free_address();
    let added = free_address();
    let configure = |password: &str, doors: &[SocketAddr]| {
        fs::write(home.path("password"), password).expect("written");
        fs::set_permissions(home.path("password"), fs::Permissions::from_mode(0o600)).expect("set");
        let doors: String = doors
            .iter()
            .map(|at| format!("  d{}: {{ host: host1, listen: '{at}', to: '{to}' }}\n", at.port()))
            .collect();
        let page = format!("{{ listen: '{page}', password: {{ file: password }} }}");
        home.configure(|config| format!("{config}page: {page}\ndoors:\n{doors}"));
    };

    configure("the-first-one", &[door]);
    let mut service = home.service();
    assert_eq!(home.spot(&["up", "host3", "--no-wait"]).0, 0);
    let lease = home.json(&["status", "host3", "--json"])["hosts"][0]["leases"][0].clone();
    let mut client = connect(door);
    let browser = connect(page);
    let (mut passed_on, _) = behind.accept().expect("the door passes it on");
    assert!(metrics(&browser, "the-first-one").contains("200"));

    configure("the-second-one", &[door, added]);
    let status = home.json(&["status", "--json"]);
    Shape::named("status").holds(&status);
    let change = status["config_change"]["sentence"].as_str().expect("it says so");
    assert!(change.contains("has changed (page, doors)"), "{change}");
    service.signal("HUP");
    service.says(&format!("{RELOADED}; it changes: page, doors"));

    let status = home.json(&["status", "host3", "--json"]);
    assert!(lease.is_object() && status["hosts"][0]["leases"][0] == lease, "{status}");
    assert_eq!(status["config_change"], Value::Null);

    client.write_all(b"still").expect("sent");
    let mut heard = [0; 5];
    passed_on.read_exact(&mut heard).expect("the connection is still open");
    for at in [door, added] {
        connect(at).write_all(b"x").expect("sent");
        behind.accept().expect("the door passes it on");
    }

    assert!(metrics(&browser, "the-first-one").contains("401"), "also on an old connection");
    assert!(metrics(&connect(page), "the-second-one").contains("200"));
}

#[test]
fn a_route_with_a_parameter_works_on_a_connection_from_before_a_reload() {
    let home = Home::new();
    let page = free_address();
    home.configure(|config| format!("{config}page: {{ listen: '{page}', private: false }}\n"));
    let mut service = home.service();
    let browser = connect(page);
    assert_eq!(status_line(&browser, "/host/host2", "none"), "HTTP/1.1 200 OK");

    home.configure(|config| {
        format!("{config}page: {{ listen: '{page}', private: false, url: 'http://{page}' }}\n")
    });
    service.signal("HUP");
    service.says(&format!("{RELOADED}; it changes: page"));

    assert_eq!(status_line(&browser, "/host/host2", "none"), "HTTP/1.1 200 OK");
}

#[test]
fn a_reload_to_an_address_that_is_taken_is_refused_and_the_old_one_stays() {
    let home = Home::new();
    let page = free_address();
    let (_other_program, taken) = listener();
    let working = format!("page: {{ listen: '{page}', private: false }}\n");
    home.configure(|config| format!("{config}{working}"));
    let _service = home.service();

    let door = format!("doors: {{ tv: {{ host: host1, listen: '{taken}', to: '{page}' }} }}\n");
    for (key, settings) in [
        ("page.listen", format!("page: {{ listen: '{taken}' }}\n")),
        ("doors.tv.listen", format!("{working}{door}")),
    ] {
        home.configure(|config| format!("{config}{settings}"));
        let (code, out, err) = home.spot(&["reload"]);
        assert!(code != 0 && out.contains(&format!("listen at {taken} (`{key}`)")), "{out}{err}");
        assert!(metrics(&connect(page), "none").contains("200"));
    }
}

#[test]
fn a_faulty_file_changes_nothing_and_commands_still_work() {
    let home = Home::new();
    let mut service = home.service();
    // The syntax error comes before the socket.
    home.configure(|config| format!("price: [\n{}", config.replace("mode: act", "mode: dry-run")));
    fs::write(home.path("policies/home.yaml"), POLICY.replace("2h", "3h")).expect("written");

    let (code, out, err) = home.spot(&["status"]);
    assert!(code == 0 && out.contains("because the new one has an error"), "{out}{err}");

    service.signal("HUP");
    service.says("still runs on the old");
    assert_eq!(home.spot(&["up", "host3", "--no-wait"]).0, 0, "it is no dry run");

    home.configure(|config| config.replace("socket:", "sokcet:"));
    let (code, _, err) = home.spot(&["up", "host3", "--no-wait"]);
    assert!(code == 2 && err.contains("did you mean `socket`?"), "{err}");

    // What needs no restart is taken all the same.
    home.configure(|config| config.replace("state: state", "state: other") + "price: 0.32 EUR\n");
    service.signal("HUP");
    service.says(&format!("{RELOADED}; it changes: price"));
    let status = home.json(&["status", "--json"]);
    assert_eq!(status["savings"]["currency"], "EUR");
    let change = status["config_change"]["sentence"].as_str().expect("it says so");
    assert!(change.contains("needs a restart (state)"), "{change}");
}

#[test]
fn a_token_whose_file_was_deleted_stops_working_and_a_failed_reload_says_so() {
    let home = Home::new();
    let page = free_address();
    let tokens = ["ci", "phone", "tablet"];
    for name in tokens {
        fs::write(home.path(name), format!("the-secret-of-the-{name}")).expect("written");
        fs::set_permissions(home.path(name), fs::Permissions::from_mode(0o600)).expect("set");
    }

    let named = tokens.map(|name| format!("{name}: {{ file: {name} }}")).join(", ");
    let page_key = format!("page: {{ listen: '{page}', tokens: {{ {named} }} }}\n");
    home.configure(|config| format!("{config}{page_key}"));
    let mut service = home.service();

    let working = || {
        tokens.map(|name| {
            super::spot()
                .env("SPOT_URL", format!("http://{page}"))
                .env("SPOT_API_TOKEN", format!("the-secret-of-the-{name}"))
                .arg("status")
                .output()
                .expect("it runs")
                .status
                .success()
        })
    };

    fs::remove_file(home.path("phone")).expect("removed");
    let (code, out, err) = home.spot(&["reload"]);
    assert!(code == 0 && out.contains("API token `phone`"), "{out}{err}");
    assert_eq!(working(), [true, false, true]);

    fs::remove_file(home.path("tablet")).expect("removed");
    let typo = "signals: { a: { url: 'http://127.0.0.1:9', headers: { X-Api-Key:hunter2 } } }";
    home.configure(|config| format!("{config}{page_key}{typo}\n"));
    let (code, out, err) = home.spot(&["reload"]);
    assert!(code == 1 && out.contains("still runs on the old"), "{out}{err}");
    assert_eq!(working(), [true, false, false]);

    service.says("still runs on the old");
    let (_, status, _) = home.spot(&["status", "--json"]);
    let said = [out, err, status, service.seen.concat()].concat();
    assert!(!said.contains("hunter2"), "{said}");
}

#[test]
fn doctor_has_the_service_run_the_checks() {
    let home = Home::of(
        &WORLD.replacen(", state: off", "", 1),
        &POLICY.replacen("tier: medium", "busy_while: [whose], tier: medium", 1),
    );
    // In use only for a child of the service.
    let script = format!("test $PPID = $(cat {})", home.path("pid").display());
    home.configure(|config| {
        format!("{config}checks: {{ whose: {{ run: [/bin/sh, -c, '{script}'] }} }}\n")
    });
    let service = home.service();
    fs::write(home.path("pid"), service.child.id().to_string()).expect("written");

    let (_, out, err) = home.spot(&["doctor", "--json"]);
    assert!(out.contains("`whose` reports host2 as in use"), "{out}{err}");
}

#[test]
fn a_reload_takes_new_hosts_signals_and_policies_but_no_other_cluster() {
    let home = Home::new();
    let without_host3: String = home
        .config
        .lines()
        .filter(|line| !line.starts_with("  host3:"))
        .map(|line| format!("{line}\n"))
        .collect();
    home.configure(|_| without_host3.clone());
    let mut service = home.service();

    let other = Home::of(&WORLD.replace("homelab", "elsewhere"), POLICY);
    home.configure(|_| other.config.clone());
    service.signal("HUP");
    service.says("belong to the cluster `elsewhere`");
    drop(other);
    service.signal("HUP");
    service.says("no host answers at the new addresses");

    let (source, at) = listener();
    fs::write(home.path("more.yaml"), POLICY.replace("2h", "3h")).expect("written");
    home.configure(|config| {
        let signals = format!("signals: {{ builds: {{ url: 'http://{at}/' }} }}\n");
        config.replace("policies: policies", "policies: more.yaml") + &signals
    });
    service.signal("HUP");
    service.says("lease 2 h → 3 h");
    source.accept().expect("the new signal is read");
    let (code, out, err) = home.spot(&["up", "host3"]);
    assert!(code == 0 && out.contains("host3 is on and ready"), "{out}{err}");
}

/// A web server that answers `40` to everything, and reports the path of each request.
fn web_server() -> (SocketAddr, Receiver<String>) {
    let (server, at) = listener();
    let (heard, paths) = channel();
    std::thread::spawn(move || {
        for peer in server.incoming().map_while(Result::ok) {
            let mut lines = BufReader::new(&peer).lines().map_while(Result::ok);
            let Some(first) = lines.next() else { continue };
            let answer = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n40";
            // The service or the test may have ended.
            let _gone = (&peer).write_all(answer.as_bytes());
            let _over = heard.send(first.split(' ').nth(1).unwrap_or_default().to_owned());
            lines.for_each(drop);
        }
    });
    (at, paths)
}

#[test]
fn a_reload_takes_new_notices_brokers_checks_ways_hooks_and_tokens() {
    const WORLD: &str = "
cluster: homelab
start: 2026-11-23T05:00:00Z
hosts:
  - { name: host1, votes: 2, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', state: off, boot_seconds: 20 }
tokens:
  - { id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }
";
    const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low, watts: { off: 0, idle: 30, busy: 50, from: meter } }
  host2: { tier: high, mac: 'a8:a1:59:00:00:02', busy_while: [used], after_on: back }
";
    let home = Home::of(WORLD, POLICY);
    let (web, paths) = web_server();
    let page = free_address();

    let configure = |version: &str| {
        let (broker, at) = listener();
        let token = format!("the-{version}-token-of-ci");
        fs::write(home.path("ci"), token).expect("written");
        fs::set_permissions(home.path("ci"), fs::Permissions::from_mode(0o600)).expect("set");
        let url = format!("http://{web}/{version}");
        home.configure(|config| {
            format!(
                "{config}notices: [{{ webhook: '{url}/notice' }}]\n\
                 home_assistant: {{ broker: '{at}' }}\n\
                 checks: {{ used: {{ url: '{url}/check' }} }}\n\
                 ways: {{ meter: {{ watts: '{url}/meter' }} }}\n\
                 hooks: {{ back: {{ url: '{url}/hook' }} }}\n\
                 page: {{ listen: '{page}', tokens: {{ ci: {{ file: ci }} }} }}\n"
            )
        });
        broker
    };

    let status = |token: &str| {
        super::spot()
            .env("SPOT_URL", format!("http://{page}"))
            .env("SPOT_API_TOKEN", token)
            .arg("status")
            .output()
            .expect("it runs")
            .status
            .code()
    };

    let _old_broker = configure("old");
    let mut service = home.service();
    assert_eq!(status("the-old-token-of-ci"), Some(0));

    let broker = configure("new");
    service.signal("HUP");
    service.says(RELOADED);
    let mut first = [0];
    broker.accept().expect("a client").0.read_exact(&mut first).expect("a packet");
    assert_eq!(first, [0x10], "MQTT's CONNECT");
    assert_eq!(["the-old-token-of-ci", "the-new-token-of-ci"].map(status), [Some(2), Some(0)]);

    // The hook runs when host2 is ready, and the check when it should go off.
    assert_eq!(home.spot(&["up", "host2"]).0, 0);
    assert_eq!(home.spot(&["down", "host2", "--no-wait"]).0, 0);

    // A refused policy is a warning.
    fs::write(home.path("policies/home.yaml"), "hosts: [").expect("written");
    service.signal("HUP");

    let mut awaited = BTreeSet::from(["/new/notice", "/new/check", "/new/meter", "/new/hook"]);
    // The meter is read again and again, so a time limit alone would never be reached.
    for _ in 0..200 {
        let Ok(path) = paths.recv_timeout(Duration::from_secs(60)) else { break };
        assert!(!["/old/check", "/old/hook"].contains(&path.as_str()), "{path}");
        awaited.remove(path.as_str());
        if awaited.is_empty() {
            return;
        }
    }
    panic!("never requested: {awaited:?}");
}

#[test]
fn on_another_machine_a_reload_says_where_to_run_it() {
    let directory = tempfile::tempdir().expect("a directory");

    let output = super::spot()
        .current_dir(directory.path())
        .envs([("SPOT_URL", "http://127.0.0.1:1"), ("SPOT_API_TOKEN", "the-secret-of-a-laptop")])
        .arg("reload")
        .output()
        .expect("it runs");

    let error = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{error}");
    assert!(error.contains("run it on the machine where the service runs"), "{error}");
}

#[test]
fn the_new_policy_is_in_force_when_a_reload_returns() {
    let home = Home::new();
    let _service = home.service();

    for hour in 10..15 {
        home.write("policies/home.yaml", &POLICY.replace("0 20 ", &format!("0 {hour} ")));
        assert_eq!(home.spot(&["reload"]).0, 0);

        let agenda = home.json(&["agenda", "--json"]);
        assert_eq!(agenda["windows"][0]["opens"], format!("2026-11-23T{hour}:00:00Z"));
    }
}
