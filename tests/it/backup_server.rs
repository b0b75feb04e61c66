//! The driver of the backup server, on recorded responses of Proxmox Backup Server 3.2 and on the
//! simulated one.

use std::cell::RefCell;
use std::fs;
use std::rc::Rc;
use std::time::Duration;

use serde_json::Value;
use spot_backend::link::{MachineLink, Program, ProgramOutput, WebCall, WebReply};
use spot_backend::{Method, TransportError};
use spot_io::machines::{self, HttpAuth, HttpEndpoint, Work};
use spot_planner::status::{NextSwitch, Status};
use spot_policy::text::PolicyFile;
use spot_sim::{MemoryLink, PBS_TOKEN};
use spot_story::play::{CompletedTurn, Hooks, Simulation, play};
use spot_story::{Story, block_on_local, no_bundles};

use crate::fixture::Home;

const RUNNING_TASKS: &str = "/nodes/localhost/tasks?running=1&limit=0";

/// The exchanges in a file of `tests/recorded/pbs`.
fn exchanges(file: &str) -> Vec<Value> {
    let path = format!("{}/tests/recorded/pbs/{file}.json", env!("CARGO_MANIFEST_DIR"));
    let text = fs::read_to_string(path).expect("the recording exists");
    let document: Value = serde_json::from_str(&text).expect("it is JSON");
    document["exchanges"].as_array().expect("it has exchanges").clone()
}

fn text_of(body: &Value) -> String {
    body.as_str().map_or_else(|| body.to_string(), str::to_owned)
}

/// Responds with the first exchange that has the path of the request.
#[derive(Clone)]
struct Recorded(Vec<Value>);

impl MachineLink for Recorded {
    async fn connect(&self, _address: &str, _limit: Duration) -> Result<(), TransportError> {
        unreachable!("a backup server is reached by HTTP")
    }

    async fn fetch(&self, call: WebCall) -> Result<WebReply, TransportError> {
        let (_, path) = call.url.split_once("/api2/json").expect("a path of the API");
        let exchange = self.0.iter().find(|exchange| exchange["request"]["path"] == path);
        let exchange = exchange.unwrap_or_else(|| panic!("{path} is not recorded"));

        let status = serde_json::from_value(exchange["status"].clone()).expect("a status");
        Ok(WebReply { status, location: None, body: text_of(&exchange["body"]) })
    }

    async fn run(&self, _program: Program) -> Result<ProgramOutput, TransportError> {
        unreachable!("a backup server is reached by HTTP")
    }
}

/// The work of a server whose responses are these, or else the recorded ones.
fn work_with(first: Vec<Value>) -> Work {
    let link = Recorded([first, exchanges("status"), exchanges("tasks")].concat());
    let api = HttpEndpoint::get("https://backup", HttpAuth::None);
    block_on_local(machines::work(&link, "backup", &api)).expect("the responses are understood")
}

#[test]
fn real_tasks_are_named_in_plain_words() {
    let running: Vec<String> = exchanges("tasks")
        .into_iter()
        .filter(|exchange| exchange["request"]["path"] == RUNNING_TASKS)
        .flat_map(|exchange| work_with(vec![exchange]).running)
        .collect();

    let expected = [
        "a garbage collection of store1 is running",
        "a backup of host/pc to store1 is running",
        "a restore or download from store1 is running",
        "a verification of store1 is running",
        "a restore or download from store1 is running",
        "the sync job offsite is running",
        "a prune of store1 is running",
        "the sync job local is running",
    ];
    assert_eq!(running, expected);
}

#[test]
fn the_wait_after_a_boot_is_not_a_running_task() {
    let mut status = exchanges("status").remove(0);
    status["body"]["data"]["uptime"] = 60.into();

    let expected = Some("it has just booted, and may still start overdue jobs");
    assert_eq!(work_with(vec![status]), Work { running: Vec::new(), expected });
}

/// Keeps the status of the last turn, with its forecast.
#[derive(Default)]
struct LastStatus(RefCell<Option<Status>>);

impl Hooks for LastStatus {
    fn after_turn(&self, _: &Simulation, turn: &CompletedTurn<'_>, lasts: Duration) -> Duration {
        if turn.at >= lasts {
            self.0.replace(Some(turn.report.published.status_with_forecast()));
        }
        lasts
    }
}

/// Runs the first minutes of a window of a backup server with this `token`.
fn window_with(token: &str, minutes: u64) -> (Simulation, Status) {
    let name = "a-backup-server-with-a-wrong-secret-is-warned-of";
    let text = fs::read_to_string(spot_testkit::files::path(name)).expect("the story exists");
    let file = PolicyFile { name: name.into(), text: text.replace("wrong_secret", token) };
    let mut home = Story::read(&file, &no_bundles).story.expect("it is valid").home();
    home.lasts = Duration::from_mins(minutes);

    let last = Rc::new(LastStatus::default());
    let simulation = block_on_local(play(home, &last));
    (simulation, last.0.take().expect("a status"))
}

#[test]
fn no_power_off_is_promised_that_the_token_does_not_allow() {
    for (token, cause) in [
        ("suffices", None),
        ("wrong_secret", Some("(401); it says: authentication failed - invalid credentials")),
        ("no_permissions", Some("lacks Sys.Audit on /system/tasks")),
        ("tasks_only", Some("lacks Sys.Audit on /system/status")),
        ("audit_only", Some("lacks Sys.PowerManagement on /system/status")),
    ] {
        let (_, status) = window_with(token, 5);

        let server = status.hosts.iter().find(|host| host.name.as_str() == "backup").unwrap();
        let is_promised = matches!(server.next_switch, Some(NextSwitch::Off { certain: true, .. }));
        assert_eq!(is_promised, cause.is_none(), "{token}: {:?}", server.next_switch);

        let problem =
            status.problems.iter().find(|problem| problem.code.as_str() == "right_missing");
        match cause {
            Some(cause) => assert!(problem.unwrap().sentence.ends_with(cause), "{problem:?}"),
            None => assert_eq!(problem, None),
        }
    }
}

#[test]
fn the_simulated_server_refuses_like_the_real_one() {
    let recorded = exchanges("errors");
    for (token, note) in [
        ("no_permissions", "no permissions"),
        ("audit_only", "Audit on /system only"),
        ("wrong_secret", "wrong secret; answered after 3 s"),
    ] {
        let (simulation, _) = window_with(token, 4);
        let secret = simulation.world().first_token().expect("a token").1.to_owned();
        let link = MemoryLink(simulation.world.clone());

        // The real server lists more privileges than matter to `spot`.
        let refusals = recorded.iter().filter(|exchange| {
            exchange["note"] == note && (token != "audit_only" || exchange["status"] != 200)
        });
        for exchange in refusals {
            let path = exchange["request"]["path"].as_str().expect("a path");
            let is_post = exchange["request"]["method"] == "POST";
            let call = WebCall {
                to: "backup".into(),
                method: if is_post { Method::Post } else { Method::Get },
                url: format!("https://backup/api2/json{path}"),
                authorization: Some(format!("PBSAPIToken {PBS_TOKEN}:{secret}")),
                referer: None,
                body: is_post.then(|| "command=shutdown".into()),
                limit: Duration::from_secs(1),
                status_only: false,
            };

            let reply = block_on_local(link.fetch(call)).expect("it responds");
            assert_eq!(exchange["status"], reply.status, "{token}: {path}");
            assert_eq!(text_of(&exchange["body"]), reply.body, "{token}: {path}");
        }
    }
}

const POLICY: &str = "
hosts:
  host1: { tier: low }
  backup: { tier: medium, mac: 'a8:a1:59:00:00:07', wake: { proven: true } }
";

fn home_with(token: &str) -> Home {
    let world = format!(
        "
hosts: [{{ name: host1 }}]
machines: [{{ name: backup, kind: pbs, token: {token} }}]
tokens: [{{ id: 'spot@pve!spot', secret: '{}', rights: suffices }}]
",
        crate::fixture::SECRET
    );
    Home::of(&world, POLICY)
}

#[test]
fn doctor_names_each_missing_permission() {
    let (code, out, _) = home_with("no_permissions").spot(&["doctor", "--json"]);
    assert_eq!(code, 1, "{out}");

    for words in [
        "lacks Sys.Audit on /system/tasks",
        "lacks Sys.Audit on /system/status",
        "lacks Sys.PowerManagement on /system/status",
        "acl update /system/status Audit",
    ] {
        assert!(out.contains(words), "{words}: {out}");
    }
}

#[test]
fn down_does_not_call_a_server_with_a_wrong_fingerprint_off() {
    let home = home_with("suffices");
    let printed: serde_yaml::Value = serde_yaml::from_str(&home.config).expect("it is YAML");
    let pin = printed["machines"]["backup"]["pins"][0].as_str().expect("a pin");
    home.configure(|config| {
        let (cluster, machines) = config.split_once("machines:").expect("it has machines");
        format!("{cluster}machines:{}", machines.replace(pin, &"00".repeat(32)))
    });

    let _service = home.service();
    let (_, out, errors) = home.spot(&["down", "backup", "--yes", "--no-wait"]);
    assert!(out.contains("will turn off as soon as it can"), "{out}{errors}");
    assert!(out.contains("cannot tell whether backup is on"), "{out}");
}
