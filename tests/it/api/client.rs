//! A service with API tokens, and a client that holds each answer against the served description.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::Command;
use std::time::Duration;

use serde_json::{Value, json};
use spot_testkit::running::Running;

use crate::fixture::{Home, run, spot};

pub const ANNA: &str = "5b0c1de7a4f2496e";
pub const CI: &str = "77e3a90c51bd4c08";
pub const READER: &str = "c2f86d1409ab4e57";
pub const PASSWORD: &str = "correct-horse-battery";

/// Longer than any answer takes, even on a busy machine.
const LIMIT: Duration = Duration::from_secs(150);
const SPEED: u32 = 10;

const WORLD: &str = "
cluster: homelab
start: 2026-11-23T06:30:00Z
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off, boot_seconds: 30 }
guests:
  - { vmid: 202, kind: vm, name: nas, host: host2 }
  - { vmid: 203, kind: vm, name: games, host: host2, state: stopped }
tokens:
  - { id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }
";

const POLICY: &str = "
timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
guests:
  - { match: { any: true }, pinned: true }
policies:
  - { name: evenings, hosts: [host3], run: [{ from: '0 18 * * *', for: 4h }] }
";

pub struct Client {
    pub home: Home,
    pub description: Value,
}

pub struct Answer {
    pub status: u16,
    kind: String,
    pub body: String,
}

impl Answer {
    pub fn json(&self) -> Value {
        serde_json::from_str(&self.body).unwrap_or_else(|why| panic!("{why}: {}", self.body))
    }
}

impl Client {
    /// Starts a service, and returns once that has seen the cluster.
    pub fn start() -> Client {
        Client::of(WORLD)
    }

    /// No guest is in the way of a test wake of host2.
    pub fn without_running_guests() -> Client {
        Client::of(
            &WORLD.replace("name: nas, host: host2", "name: nas, host: host2, state: stopped"),
        )
    }

    fn of(world: &str) -> Client {
        let mut home = Home::at_speed(world, POLICY, SPEED)
            .with_env("PAGE_PASSWORD", PASSWORD)
            .with_env("OF_ANNA", ANNA)
            .with_env("OF_CI", CI)
            .with_env("OF_READER", READER);
        let address = home.web_address();
        home.add_config(&format!(
            "page:\n  listen: '{address}'\n  password: {{ env: PAGE_PASSWORD }}\n  \
             tokens:\n    anna: {{ env: OF_ANNA }}\n    ci: {{ env: OF_CI }}\n    \
             dashboard: {{ env: OF_READER, read_only: true }}\n"
        ));
        home.serve("2026-11-23T06:30:00Z");

        let mut api = Client { home, description: Value::Null };
        api.description = api.send_undescribed("get", "/api/v1/openapi.json", "", "").json();
        let mut watch = api.remote(READER);
        Running::start(watch.args(["status", "--watch", "--json"])).says("\"quorate\":true");
        api
    }

    pub fn get(&self, path: &str, token: &str) -> Answer {
        self.send("get", path, token, "")
    }

    /// Fails unless the description has the route, the answer's status, its type and its shape.
    pub fn send(&self, method: &str, path: &str, token: &str, body: &str) -> Answer {
        let answer = self.send_undescribed(method, path, token, body);
        let place = format!("{method} {path}: {} {} {}", answer.status, answer.kind, answer.body);

        let parts: Vec<&str> = path.split('?').next().unwrap_or_default().split('/').collect();
        let fits = |known: &str| {
            let known: Vec<&str> = known.split('/').collect();
            known.len() == parts.len()
                && known
                    .iter()
                    .zip(&parts)
                    .all(|(known, part)| known == part || known.starts_with('{'))
        };
        let paths = self.description["paths"].as_object().expect("paths");
        let (_, item) = paths.iter().find(|(known, _)| fits(known)).expect(&place);
        let mut described = item[method]["responses"].get(answer.status.to_string()).expect(&place);
        if let Some(target) = described["$ref"].as_str() {
            described = self.description.pointer(&target[1..]).expect(target);
        }

        let Some(content) = described.get("content") else {
            assert!(answer.body.is_empty(), "{place}");
            return answer;
        };
        if let Some(schema) = content.get(&answer.kind).expect(&place).get("schema") {
            let whole = json!({ "allOf": [schema], "components": self.description["components"] });
            let shape = jsonschema::validator_for(&whole).expect("a schema");
            let faults: Vec<String> =
                shape.iter_errors(&answer.json()).map(|fault| fault.to_string()).collect();
            assert!(faults.is_empty(), "{faults:?} in {place}");
        }
        answer
    }

    /// Sends a request as `curl` does.
    pub fn send_undescribed(&self, method: &str, path: &str, token: &str, body: &str) -> Answer {
        let mut stream = TcpStream::connect(self.home.web_address()).expect("it listens");
        stream.set_read_timeout(Some(LIMIT)).expect("a limit");

        let bearer = (!token.is_empty()).then(|| format!("Authorization: Bearer {token}\r\n"));
        let request = format!(
            "{} {path} HTTP/1.1\r\nHost: spot\r\n{}Connection: close\r\nContent-Length: {}\r\n\
             Content-Type: application/x-www-form-urlencoded\r\n\r\n{body}",
            method.to_uppercase(),
            bearer.unwrap_or_default(),
            body.len()
        );
        stream.write_all(request.as_bytes()).expect("sent");

        let mut bytes = Vec::new();
        stream.read_to_end(&mut bytes).expect("an answer");

        let text = String::from_utf8_lossy(&bytes);
        let (head, body) = text.split_once("\r\n\r\n").expect("a head and a body");
        let kind = head
            .lines()
            .find_map(|line| line.strip_prefix("content-type: "))
            .and_then(|kind| kind.split(';').next())
            .unwrap_or_default()
            .to_owned();
        Answer { status: head[9..12].parse().expect("a status"), kind, body: body.to_owned() }
    }

    /// How many entries of the journal name a token that may act.
    pub fn commands(&self) -> usize {
        self.get("/api/v1/history", ANNA).body.matches("anna").count()
    }

    /// The command line in a folder without `spot.yaml`.
    pub fn remote(&self, token: &str) -> Command {
        let mut command = spot();
        command.current_dir(self.home.path("policies"));
        command.env("SPOT_URL", self.home.url("")).env("SPOT_API_TOKEN", token);
        command
    }

    pub fn laptop(&self, token: &str, arguments: &[&str]) -> (i32, String) {
        run(self.remote(token).args(arguments))
    }

    /// The same beside the service, without the line that names the `spot.yaml` it has found.
    pub fn at_socket(&self, arguments: &[&str]) -> (i32, String) {
        let (code, said) = run(spot().current_dir(self.home.folder.path()).args(arguments));
        (code, said.replace("Using ./spot.yaml\n", ""))
    }
}
