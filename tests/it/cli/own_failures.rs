//! What happens when the service, or a server that it uses, is down.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use serde_json::Value;
use spot_testkit::ports::free_address;
use spot_testkit::running::Running;

use super::{Home, POLICY, START, WORLD};
use crate::fixture::{run, spot};

const LIMIT: Duration = Duration::from_secs(60);

/// Gives `home` an ntfy server with these answers, and returns the messages that it receives.
fn add_ntfy(home: &Home, answers: &'static [u16]) -> Receiver<String> {
    let server = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = server.local_addr().expect("it is bound");
    home.configure(|config| format!("{config}notices: [{{ ntfy: 'http://{address}/home' }}]\n"));

    let (received, messages) = channel();
    std::thread::spawn(move || {
        for (status, peer) in answers.iter().zip(server.incoming().map_while(Result::ok)) {
            let mut reader = BufReader::new(&peer);
            // The headers are skipped.
            reader
                .by_ref()
                .lines()
                .map_while(Result::ok)
                .take_while(|line| !line.is_empty())
                .for_each(drop);
            let body = serde_json::Deserializer::from_reader(reader).into_iter::<Value>().next();
            let _gone = write!(&peer, "HTTP/1.1 {status} x\r\nContent-Length: 0\r\n\r\n");
            let _over = body.and_then(Result::ok).map(|body| received.send(body.to_string()));
        }
    });
    messages
}

fn write_policy(home: &Home, text: &str) {
    fs::write(home.path("policies/home.yaml"), text).expect("written");
}

/// The real clock never starts before the journal's last entry, as a scaled one would.
fn start_again(home: &Home) -> Running {
    let mut service = Running::start(&mut home.command(&["run"]));
    service.says("started");
    service
}

#[test]
fn a_channel_that_refuses_is_a_problem_until_it_delivers() {
    let home = Home::new();
    let _messages = add_ntfy(&home, &[401, 200]);
    let is_listed = || {
        // A command is answered after the next turn.
        home.spot(&["unfreeze", "host3"]);
        home.json(&["status", "--json"])["problems"].to_string().contains("channel_failing")
    };

    let mut service = home.service();
    write_policy(&home, "hosts: 3");
    service.says("a notification via ntfy could not be sent: it responds with 401");
    assert!(is_listed());

    drop(service);
    write_policy(&home, POLICY);
    let _service = start_again(&home);
    assert!((0..20).any(|_| !is_listed()));
}

/// Answers every MQTT client that connects with this return code, and holds its connection open.
fn serve_mqtt(broker: TcpListener, return_code: Arc<AtomicU8>) {
    std::thread::spawn(move || {
        let mut clients = Vec::new();
        for mut client in broker.incoming().map_while(Result::ok) {
            let connack = [0x20, 2, 0, return_code.load(Ordering::Relaxed)];
            let _gone = client.read(&mut [0; 256]).and_then(|_| client.write_all(&connack));
            clients.push(client);
        }
    });
}

/// Waits for the poll after which the broker's problem is `expected`, a code and its severity.
fn wait_for_mqtt_problem(home: &Home, expected: Option<(&str, &str)>) {
    let is_as_expected = |_| {
        // A command is answered after the next turn.
        home.spot(&["unfreeze", "host3"]);
        let status = home.json(&["status", "--json"]);
        let problems = status["problems"].as_array().expect("a list");
        let found = problems
            .iter()
            .filter_map(|problem| problem["code"].as_str().zip(problem["severity"].as_str()))
            .find(|(code, _)| code.starts_with("mqtt_"));
        found == expected
    };
    assert!((0..2_000).any(is_as_expected), "{expected:?}");
}

#[test]
fn a_refused_mqtt_login_is_a_problem_until_the_broker_accepts_it() {
    const NOT_AUTHORISED: u8 = 5;
    let home = Home::new();
    let broker = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = broker.local_addr().expect("it is bound");
    home.configure(|config| format!("{config}home_assistant: {{ broker: '{address}' }}\n"));
    let return_code = Arc::new(AtomicU8::new(NOT_AUTHORISED));
    serve_mqtt(broker, return_code.clone());

    let mut service = home.service();
    wait_for_mqtt_problem(&home, Some(("mqtt_login_refused", "warning")));
    let (code, out, _) = home.spot(&["doctor"]);
    assert_eq!((code, out.matches("refuses spot's login").count()), (1, 1), "{out}");

    return_code.store(0, Ordering::Relaxed);
    service.says("connected to Home Assistant's MQTT broker");
    wait_for_mqtt_problem(&home, None);
    assert_eq!(home.spot(&["doctor"]).0, 0);
}

#[test]
fn an_unreachable_mqtt_broker_is_only_a_remark() {
    let home = Home::new();
    let dead = free_address();
    home.configure(|config| format!("{config}home_assistant: {{ broker: '{dead}' }}\n"));

    // It is logged at once, and again when it is listed.
    let mut service = Running::start(&mut home.service_command(START));
    service.says("MQTT broker cannot be reached");
    service.says("MQTT broker cannot be reached");
    wait_for_mqtt_problem(&home, Some(("mqtt_unreachable", "remark")));

    let (code, out, _) = home.spot(&["doctor"]);
    assert!(code == 0 && !out.contains("MQTT"), "{out}");
}

#[test]
fn a_waiting_notification_outlasts_a_restart_and_the_end_of_its_problem() {
    let home = Home::new();
    let messages = add_ntfy(&home, &[503, 200]);
    let service = home.service();
    write_policy(&home, "hosts: 3");
    messages.recv_timeout(LIMIT).expect("a first attempt");

    drop(service);
    write_policy(&home, POLICY);
    let _service = start_again(&home);
    let message = messages.recv_timeout(LIMIT).expect("a second attempt");
    assert!(message.contains("home.yaml") && message.contains("was delayed"), "{message}");
}

#[test]
fn doctor_finds_a_fault_if_an_armed_service_is_dead_while_hosts_sleep() {
    let home = Home::new();
    drop(home.service());
    let (code, out, _) = home.spot(&["doctor"]);
    assert!(code == 1 && out.contains("nothing will wake host2 and host3"), "{out}");
    assert!(out.contains("no notification channel and no monitor"), "{out}");

    home.configure(|config| config.replace("mode: act", "mode: dry-run"));
    assert_eq!(home.spot(&["doctor"]).0, 0);
}

#[test]
fn a_failing_timedatectl_is_a_warning_that_names_dbus() {
    let home = Home::new();
    home.configure(|config| {
        config.split_inclusive('\n').filter(|line| !line.starts_with("clock:")).collect()
    });
    home.write_with_mode("bin/timedatectl", "#!/bin/sh\nexit 1\n", 0o755);

    let (_, said) = crate::fixture::run(home.command(&["doctor"]).env("PATH", home.path("bin")));

    assert!(said.contains("agrees with the clocks of the hosts"), "{said}");
    assert!(said.contains("dbus") && !said.contains("nothing is powered off"), "{said}");
}

/// The service gets its own `/etc/hosts` and no DNS, and a `timedatectl` that knows no time server.
#[test]
#[ignore = "needs root"]
fn the_quorum_returns_although_every_other_server_is_down() {
    let home = Home::of(&WORLD.replace("votes: 3", "votes: 1"), POLICY);
    let dead = free_address();
    let repository = home.path("policies");
    let configure = |mode: &str| {
        home.configure(|config| {
            let is_kept = |line: &&str| !["policies:", "clock:", "mode:"].iter().any(|key| line.starts_with(key));
            let config: String = config.split_inclusive('\n').filter(is_kept).collect();
            format!(
                "{}mode: {mode}\npolicies: {{ git: {repository:?}, path: . }}\n\
                 signals: {{ mains: {{ nut: 'ups@{dead}' }} }}\n\
                 home_assistant: {{ broker: '{dead}' }}\n\
                 notices: [{{ ntfy: 'http://{dead}/home' }}]\ndead_man: {{ url: 'http://{dead}/' }}\n",
                config.replace("https://127.0.0.1", "https://pve.test")
            )
        });
    };

    let start = |before: &str| {
        let script = format!(
            "{before}
             echo 'hosts: files' >nsswitch.conf
             for file in hosts nsswitch.conf; do mount --bind $file /etc/$file; done
             printf '#!/bin/sh\\necho no' >timedatectl; chmod +x timedatectl
             PATH=$PWD:$PATH exec $0 --config spot.yaml run"
        );
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-ec", &script, env!("CARGO_BIN_EXE_spot")]);
        command.env("SPOT_TOKEN", "11111111-2222-3333-4444-555555555555");
        Running::start(command.current_dir(home.folder.path()))
    };

    configure("dry-run");
    let mut service = start(
        "echo '127.0.0.1 pve.test' >hosts
         git init -qb main policies; git -C policies add .
         git -C policies -c user.name=spot -c user.email=spot@example.org commit -qm first-policy",
    );
    service.says("first-policy");
    drop(service);

    configure("act");
    let service = start(": >hosts; rm -r policies");

    // An idle service corrects its time every 30 seconds, because the simulated clocks run fast.
    let lines = std::iter::from_fn(|| service.lines.recv_timeout(Duration::from_secs(25)).ok());
    let mut log = String::new();
    let is_back = lines.take(200).any(|line| {
        log = format!("{log}{line}\n");
        line.contains("host2 is ready")
    });
    assert!(is_back, "{log}");
}

#[test]
fn the_monitor_is_no_longer_called_after_three_crashes() {
    let home = Home::new();
    let run_and_kill = || {
        let monitor = TcpListener::bind("127.0.0.1:0").expect("a port");
        monitor.set_nonblocking(true).expect("it is open");
        let address = monitor.local_addr().expect("it is bound");
        home.configure(|config| format!("{config}dead_man: {{ url: 'http://{address}/' }}\n"));
        let _service = start_again(&home);
        (0..5).any(|_| {
            // A command is answered after the next turn.
            home.spot(&["unfreeze", "host3"]);
            monitor.accept().is_ok()
        })
    };

    let was_called: Vec<_> = std::iter::repeat_with(run_and_kill).take(4).collect();
    assert_eq!(was_called, [true, true, true, false]);
}

/// Runs a `command` for which no file may grow beyond this many `blocks`.
fn on_a_full_disk(home: &Home, blocks: u32, command: &str) -> (i32, String) {
    let line =
        format!("trap '' XFSZ; ulimit -f {blocks}; exec \"$0\" --config spot.yaml {command}");
    run(home.program("sh").args(["-c", &line]).arg(spot().get_program()))
}

#[test]
fn without_the_service_the_journal_is_shown_on_a_full_disk() {
    let home = Home::new();
    let service = home.service();
    service.signal("TERM");
    assert_eq!(service.ends().0, 0);

    for command in ["history", "status"] {
        let (code, said) = on_a_full_disk(&home, 0, command);
        assert!(code == 0 && said.contains("host1"), "{command}: {code}: {said}");
    }
}

#[test]
fn an_upgrade_on_a_full_disk_leaves_no_copy_that_would_erase_the_journal() {
    let home = Home::of(&WORLD.replace("cluster: homelab", "cluster: home"), POLICY);
    let released = fs::read(spot_testkit::root().join("tests/journals/10/journal.db")).unwrap();
    let copies = concat!("state/before-", env!("CARGO_PKG_VERSION"));
    home.write(&format!("{copies}/journal.db"), "the copy of an earlier upgrade");
    home.write(&format!("{copies}/.tmpAbC123"), "half a copy, which a kill has left");
    fs::write(home.path("state/journal.db"), &released).unwrap();

    let (code, said) = on_a_full_disk(&home, 128, "run");

    assert!(code == 2 && said.contains("I/O error"), "{code}: {said}");
    let left: Vec<_> = fs::read_dir(home.path(copies)).unwrap().collect();
    assert!(left.is_empty(), "{left:?}");
    assert!(fs::read(home.path("state/journal.db")).unwrap() == released, "it has changed");
}

#[test]
fn going_back_restores_the_copy_only_over_a_converted_journal() {
    let manual = fs::read_to_string(spot_testkit::root().join("docs/install.md")).unwrap();
    let (_, commands) = manual.split_once("cd /var/lib/spot && ").unwrap();
    let (commands, _) = commands.split_once("systemctl").unwrap();
    let spot = format!("{} --config ../spot.yaml history", env!("CARGO_BIN_EXE_spot"));
    let commands = commands.replace("spot history", &spot);

    let home = Home::new();
    let service = home.service();
    service.signal("TERM");
    assert_eq!(service.ends().0, 0);
    home.write("state/before-VERSION/journal.db", "the copy");
    let journal = home.path("state/journal.db");
    let is_restored = || {
        let mut shell = std::process::Command::new("sh");
        shell.args(["-c", &commands]).current_dir(home.path("state")).status().unwrap();
        fs::read(&journal).unwrap() == b"the copy"
    };

    assert!(!is_restored(), "this version can read the journal");

    let converted = rusqlite::Connection::open(&journal).unwrap();
    converted.pragma_update(None, "user_version", 999).unwrap();
    drop(converted);
    assert!(is_restored());
}
