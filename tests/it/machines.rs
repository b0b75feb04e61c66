//! Machines beside the cluster over many nights, and the ways to switch on against real parts:
//! `sushy-emulator` for Redfish, `ipmi_sim` and `ipmitool` for IPMI. Everything is on loopback.

use std::cell::RefCell;
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::{Ipv6Addr, TcpListener, ToSocketAddrs, UdpSocket};
use std::os::unix::fs::PermissionsExt;
use std::process::{Child, Command, Stdio};
use std::rc::Rc;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use spot::config::Config;
use spot_backend::link::{MachineLink, Program, ProgramOutput, WebCall, WebReply};
use spot_backend::{Backend, TransportError};
use spot_io::machines::{
    MachinesConfig, ProbeResult, RealLink, WithMachines, probe_machine, read, switch_on,
};
use spot_io::signals::{self, SignalProtocol};
use spot_model::operation::OperationEvent;
use spot_model::request::{Move, Request, RequestResult, WakeStep};
use spot_model::{HostName, Moment, Observation, Question, SendErrors, WolTargets};
use spot_planner::ledger::Entry;
use spot_planner::status::{CommandState, Status};
use spot_policy::text::PolicyFile;
use spot_service::journal::Journal;
use spot_story::play::{CompletedTurn, Hooks, Simulation, play};
use spot_story::{STRIDE, Story, block_on_local, no_bundles};
use spot_testkit::ports::free_address;
use tempfile::TempDir;

use crate::fixture::{Home, spot};

const DAY: Duration = Duration::from_secs(24 * 3600);
const PASSWORD: &str = "open-sesame";

/// Keeps what a run leaves behind.
#[derive(Default)]
struct Last {
    status: RefCell<Option<Status>>,
    switched: RefCell<Vec<String>>,
}

impl Hooks for Last {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn after_turn(
        &self,
        _simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        self.status.replace(Some(turn.report.status().clone()));
        for stored in &turn.report.entries {
            if let Entry::WayTried { way, woke: true, .. } = &stored.entry {
                self.switched.borrow_mut().push(way.clone());
            }
        }
        lasts
    }
}

/// Plays a story of `tests/stories`, with one text replaced, for so long.
fn played(name: &str, (old, new): (&str, &str), lasts: Duration) -> (Simulation, Rc<Last>) {
    let file = spot_testkit::files::path(name);
    let text = fs::read_to_string(file).expect("the story exists").replace(old, new);
    let reading = Story::read(&PolicyFile { name: name.into(), text }, &no_bundles);
    let mut home = reading.story.unwrap_or_else(|| panic!("{:?}", reading.faults)).home();
    home.lasts = lasts;

    let last = Rc::new(Last::default());
    (block_on_local(play(home, &last)), last)
}

#[test]
#[ignore = "slow; tests/run machines runs it"]
fn thirty_nights_miss_no_backup_and_waste_no_time() {
    let (simulation, _) = played("machine-backup-server", ("", ""), 30 * DAY);
    let world = simulation.world();
    let backup = HostName::from("backup");
    let tally = world.tally();
    assert_eq!((tally.backups, tally.backups_failed), (30, 0));
    assert_eq!(tally.promises_broken, [""; 0]);

    let is_edge = |what: &str| what.starts_with("is switched on") || what == "is off";
    let edges: Vec<_> = world
        .log()
        .iter()
        .filter(|event| event.who == backup.as_str() && is_edge(&event.what))
        .map(|event| event.at)
        .collect();
    let nights: Vec<i64> =
        edges.chunks(2).map(|on| on[1].duration_since(on[0]).as_secs()).collect();
    println!("seconds on, night by night: {nights:?}");
    assert_eq!(nights.len(), 30);
    // Its work, `before:`, and ten minutes.
    assert!(nights.iter().all(|seconds| *seconds <= (40 + 10 + 10) * 60), "{nights:?}");
}

#[test]
fn a_test_wake_tries_each_way() {
    let (_, last) = played("machine-test-wake-tries-each-way", ("", ""), DAY / 8);
    assert_eq!(*last.switched.borrow(), ["packet", "bmc3", "plug3"]);
}

#[test]
fn the_counted_energy_is_what_the_plug_has_delivered() {
    let later = ("{ at: \"Mon 13:00\", crash: host3 }", "{ at: \"Mon 13:00\", press: host2 }");
    let (simulation, last) = played("machine-plug-is-cycled-only-when-off", later, DAY);
    let on = simulation.world().tally().awake[&"host3".into()].as_secs_f64();
    // A simulated host draws 60 W, and 1.5 W while it is off.
    let kwh = |watts: f64, seconds: f64| watts * seconds / 3.6e6;
    let off = DAY.as_secs_f64() - on;

    let status = last.status.take().expect("a status");
    let month = &status.energy.months[0];
    assert_eq!((month.host.clone(), month.estimated), (Some("host3".into()), false));
    let used = kwh(60.0, on) + kwh(1.5, off);
    assert!((month.kwh.number() / used - 1.0).abs() < 0.05, "{month:?}, not {used}");
    // Until the first average is known, nothing counts as saved.
    assert!((0.8..=1.0).contains(&(month.saved_kwh.number() / kwh(58.5, off))), "{month:?}");
}

#[test]
fn a_refused_shutdown_names_its_cause_at_once_in_the_status_and_the_command() {
    let (_, last) = played("machine-refuses-to-shut-down", ("", ""), Duration::from_secs(1_830));
    let status = last.status.take().expect("a status");
    let cause = "(403); it says: permission check failed";
    assert!(status.holds.iter().any(|block| block.sentence.contains(cause)), "{:?}", status.holds);

    let commands = status.commands.expect("commands");
    let refused = commands.iter().find(|command| command.state == CommandState::Refused);
    assert!(refused.is_some_and(|command| command.sentence.contains(cause)), "{commands:?}");
}

#[test]
fn a_bmc_that_measures_is_asked_twice_every_few_minutes() {
    let measured = ("host3: { tier: high,", "host3: { watts: { from: bmc3 }, tier: high,");
    let logins = |minutes: u64| {
        let lasts = Duration::from_secs(60 * minutes);
        played("machine-test-wake-tries-each-way", measured, lasts).0.world().bmc_logins()
    };
    let half_hour = logins(50) - logins(20);
    assert!((4..=16).contains(&half_hour), "{half_hour}");
}

/// A program of a test, ended with it.
struct Part(Child);

impl Drop for Part {
    fn drop(&mut self) {
        // Errors mean that it has ended already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Starts a program, which must be installed.
fn started(command: &mut Command) -> Part {
    let program = command.get_program().to_owned();
    Part(command.spawn().unwrap_or_else(|why| panic!("{program:?}: {why}")))
}

fn write(folder: &TempDir, name: &str, text: &str, mode: u32) -> String {
    let path = folder.path().join(name);
    fs::write(&path, text).expect("the folder is ours");
    fs::set_permissions(&path, fs::Permissions::from_mode(mode)).expect("the file is ours");
    path.display().to_string()
}

/// Reads these lines as part of a `spot.yaml`, beside the files `password` and `wrong`.
fn config(lines: &str) -> Result<Config, Vec<String>> {
    let folder = TempDir::new().expect("a folder");
    write(&folder, "password", PASSWORD, 0o600);
    write(&folder, "wrong", "guess", 0o600);

    let pin = "00".repeat(32);
    let text = format!(
        "hosts: {{ host1: {{ url: 'https://127.0.0.1:1', pins: ['{pin}'] }} }}\n\
         token: {{ id: 'spot@pve!spot', file: password }}\nwake_only: ['127.0.0.1:9']\n{lines}"
    );
    Config::read(write(&folder, "spot.yaml", &text, 0o600))
}

fn setup(lines: &str) -> (MachinesConfig, RealLink) {
    let setup = config(lines).expect("valid").machines;
    let link = RealLink::new(&setup).expect("clients");
    (setup, link)
}

#[test]
fn a_nut_server_may_have_an_ipv6_address() {
    for (written, port) in [("[::1]:3494", 3494), ("[::1]", 3493), ("::1:3494", 3494)] {
        let config = config(&format!("signals: {{ mains: {{ nut: 'ups@{written}' }} }}"));
        let protocol = config.expect("valid").signals["mains"].protocol.clone();
        let SignalProtocol::Nut { server, port: read, .. } = protocol else { panic!("{written}") };
        let mut found = (server.as_str(), read).to_socket_addrs().expect("no name to look up");
        assert_eq!(found.next(), Some((Ipv6Addr::LOCALHOST, port).into()), "{written}");
    }
}

/// Waits until a way shows its machine off, or on.
async fn shows(link: &RealLink, setup: &MachinesConfig, way: &str, off: bool) {
    let mut ticks = tokio::time::interval(Duration::from_millis(250));
    let mut last = None;
    for _ in 0..240 {
        ticks.tick().await;
        let reading = read(link, setup, way).await;
        if reading.as_ref().is_ok_and(|reading| reading.off == Some(off)) {
            return;
        }
        last = Some(reading);
    }
    panic!("{way} shows {last:?}");
}

#[tokio::test]
#[ignore = "needs sushy-tools; tests/run installs it"]
async fn redfish_switches_on_a_system_of_sushy() {
    let folder = TempDir::new().expect("a folder");
    let port = free_address().port();
    let users = write(
        &folder,
        "users",
        "spot:$2b$04$QQUphU1Kb2I0b9ZSpSvNV.9Rjye6UYVm0d0c2pboMb8n.A0oSmU1C\n",
        0o600,
    );
    let state = folder.path().display();
    let settings =
        format!("SUSHY_EMULATOR_STATE_DIR = '{state}'\nSUSHY_EMULATOR_AUTH_FILE = '{users}'\n");
    let settings = write(&folder, "sushy.conf", &settings, 0o600);

    let mut sushy = Command::new("sushy-emulator");
    sushy.args(["--fake", "--config", &settings, "-i", "127.0.0.1", "-p", &port.to_string()]);
    let _sushy = started(sushy.stdout(Stdio::null()).stderr(Stdio::null()));

    let way = |file| {
        format!(
            "{{ redfish: 'http://127.0.0.1:{port}', user: spot, password: {{ file: {file} }} }}"
        )
    };
    let (setup, link) =
        setup(&format!("ways: {{ bmc: {}, guessed: {} }}", way("password"), way("wrong")));
    shows(&link, &setup, "bmc", true).await;

    let guessed = switch_on(&link, &setup, "guessed").await;
    assert!(
        matches!(&guessed, Err(RequestResult::Undelivered { sentence }) if sentence.contains("401")),
        "{guessed:?}"
    );

    assert_eq!(switch_on(&link, &setup, "bmc").await, Ok(()));
    shows(&link, &setup, "bmc", false).await;
    assert_eq!(switch_on(&link, &setup, "bmc").await, Ok(()), "asking twice does no harm");
}

#[tokio::test]
#[ignore = "needs OpenIPMI; tests/run installs it"]
async fn ipmitool_switches_on_the_chassis_of_openipmi() {
    let folder = TempDir::new().expect("a folder");
    let port = UdpSocket::bind("127.0.0.1:0")
        .and_then(|socket| socket.local_addr())
        .expect("a port")
        .port();
    let power = write(&folder, "power", "0\n", 0o600);
    let chassis = format!(
        "#!/bin/sh\ncase \"$1 $2\" in\n'get power') echo power:$(cat {power});;\n'set power') echo $3 >{power};;\nesac\n"
    );
    let chassis = write(&folder, "chassis", &chassis, 0o700);
    let lan = format!(
        "name \"bmc\"\nset_working_mc 0x20\nstartlan 1\naddr 127.0.0.1 {port}\npriv_limit admin\n\
         allowed_auths_operator md5\nallowed_auths_admin md5\nguid a123456789abcdefa123456789abcdef\nendlan\n\
         chassis_control \"{chassis}\"\nuser 2 true \"spot\" \"{PASSWORD}\" operator 10 md5\n"
    );
    let board =
        "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02\nmc_enable 0x20\n";

    let mut bmc = Command::new("ipmi_sim");
    bmc.args([
        "-n",
        "-c",
        &write(&folder, "lan", &lan, 0o600),
        "-f",
        &write(&folder, "board", board, 0o600),
    ]);
    let _bmc = started(bmc.arg("-s").arg(folder.path()).stdout(Stdio::null()));

    let way =
        |file| format!("{{ ipmi: '127.0.0.1:{port}', user: spot, password: {{ file: {file} }} }}");
    let (setup, link) =
        setup(&format!("ways: {{ bmc: {}, guessed: {} }}", way("password"), way("wrong")));
    shows(&link, &setup, "bmc", true).await;

    assert!(matches!(
        switch_on(&link, &setup, "guessed").await,
        Err(RequestResult::Undelivered { .. })
    ));
    assert_eq!(fs::read_to_string(&power).expect("it is there"), "0\n");

    assert_eq!(switch_on(&link, &setup, "bmc").await, Ok(()));
    assert_eq!(fs::read_to_string(&power).expect("it is there"), "1\n");
    shows(&link, &setup, "bmc", false).await;
}

/// A web server that keeps the first line of each request, with the headers that matter here.
struct StandIn {
    url: String,
    /// The body for every request, unless `refusals` has a status and headers for it.
    answer: Arc<Mutex<String>>,
    refusals: Arc<Mutex<Vec<(&'static str, String)>>>,
    heard: Arc<Mutex<Vec<String>>>,
}

fn stand_in() -> StandIn {
    const KEPT: [&str; 4] = ["authorization", "referer", "x-api-key", "accept: text"];
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("http://{}", listener.local_addr().expect("its address"));
    let stand_in =
        StandIn { url, answer: Arc::default(), refusals: Arc::default(), heard: Arc::default() };

    let answer = stand_in.answer.clone();
    let refusals = stand_in.refusals.clone();
    let heard = stand_in.heard.clone();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let matters =
                |line: &str| KEPT.iter().any(|header| line.to_lowercase().starts_with(header));
            let kept: Vec<String> = BufReader::new(&stream)
                .lines()
                .map_while(Result::ok)
                .take_while(|line| !line.is_empty())
                .filter(|line| line.contains("HTTP/") || matters(line))
                .collect();
            let request = kept.join(" ");

            let refusals = refusals.lock().unwrap().clone();
            let refusal = refusals.iter().find(|(part, _)| request.contains(part));
            let status = refusal.map_or("200 OK", |(_, status)| status);
            heard.lock().unwrap().push(request);
            let body = answer.lock().unwrap().clone();
            let head = format!("HTTP/1.1 {status}\r\nContent-Length: {}", body.len());
            // The client may have gone.
            let _ = stream.write_all(format!("{head}\r\n\r\n{body}").as_bytes());
        }
    });

    stand_in
}

impl StandIn {
    fn answering(body: &str) -> StandIn {
        let stand_in = stand_in();
        *stand_in.answer.lock().unwrap() = body.to_owned();
        stand_in
    }

    fn has_heard(&self, part: &str) -> bool {
        self.heard.lock().unwrap().iter().any(|line| line.contains(part))
    }
}

fn cut() -> Request {
    let step = Some(WakeStep { way: "plug".into(), cut: true, fingerprint: String::new() });
    Request::Wake { host: "host3".into(), targets: Vec::new(), step }
}

/// A cluster that is asked nothing here.
struct NoCluster;

#[spot_backend::async_trait(?Send)]
impl Backend for NoCluster {
    fn now(&self) -> Moment {
        Moment { civil: jiff::Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO }
    }

    async fn wait_until(&self, _at: Moment) {}

    async fn observe(&mut self, _questions: &[Question]) -> Observation {
        Observation::blank(self.now())
    }

    fn name_nodes(&mut self, _nodes: &std::collections::BTreeMap<HostName, String>) {}

    fn check_senders(&self, _targets: &WolTargets) -> SendErrors {
        SendErrors::new()
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        panic!("the cluster was asked to {request}")
    }
}

#[tokio::test]
async fn a_plug_is_switched_off_only_while_its_meter_shows_the_machine_off() {
    let assistant = "on: 'URL/on', off: { url: 'URL/off', method: POST }, token: { file: password }, \
                     watts: { url: 'URL/api/states/sensor.rack', json: /state }";
    for (way, answer, off) in [
        (
            "tasmota: 'URL'",
            r#"{"POWER":"ON","StatusSNS":{"ENERGY":{"Power":WATTS}}}"#,
            "GET /cm?cmnd=Backlog%20Power1%20Off%3BDelay%20150%3BPower1%20On HTTP/1.1 \
             Referer: http://127.0.0.1/",
        ),
        (
            "shelly: 'URL'",
            r#"{"switch:0":{"id":0,"output":true,"apower":WATTS}}"#,
            "GET /rpc/Switch.Set?id=0&on=false&toggle_after=15 HTTP/1.1",
        ),
        (assistant, r#"{"state":WATTS}"#, "POST /off HTTP/1.1 Authorization: Bearer open-sesame"),
    ] {
        let plug = stand_in();
        let (setup, link) = setup(&format!(
            "ways: {{ plug: {{ {}, off_below: 4 }} }}",
            way.replace("URL", &plug.url)
        ));
        let backend = WithMachines::new(NoCluster, setup, link);

        for (watts, switched) in [
            ("48.5", false),
            ("4", false),
            ("null", false),
            ("\"unavailable\"", false),
            ("-1", false),
            ("\"1.2\"", true),
        ] {
            *plug.answer.lock().unwrap() = answer.replace("WATTS", watts);
            let sent = matches!(backend.perform(&cut()).await, RequestResult::Sent { .. });
            let heard = plug.heard.lock().unwrap().clone();
            assert_eq!(
                (sent, heard.iter().any(|line| line == off)),
                (switched, switched),
                "{watts}: {heard:?}"
            );
        }
    }
}

/// The answer of a BMC whose only system is off, at any path.
const SYSTEM: &str = r##"{"PowerState":"Off","Members":[{"@odata.id":"/redfish/v1/Systems/1"}],
    "Actions":{"#ComputerSystem.Reset":{"target":"/redfish/v1/Systems/1/Reset"}}}"##;

fn redfish(url: &str) -> String {
    format!("{{ redfish: '{url}', user: spot, password: {{ file: password }} }}")
}

#[tokio::test]
async fn of_a_power_strip_only_the_named_outlet_is_switched_and_none_that_draws_over_30_watts() {
    let bmc = StandIn::answering(SYSTEM);
    let shelly =
        r#"{"switch:0":{"output":true,"apower":35},"switch:1":{"output":true,"apower":2}}"#;
    let tasmota = r#"{"POWER1":"ON","POWER2":"ON","StatusSNS":{"ENERGY":{"Power":[35,2]}}}"#;
    for (kind, answer, outlet, result) in [
        ("shelly", shelly, "", Err("has the outlets 0 and 1")),
        ("shelly", shelly, ", outlet: 0", Err("no longer shows its machine off")),
        ("shelly", shelly, ", outlet: 2", Err("has no outlet 2")),
        ("shelly", shelly, ", outlet: 1", Ok("Switch.Set?id=1&on=false")),
        ("tasmota", tasmota, "", Err("has the outlets 1 and 2")),
        ("tasmota", tasmota, ", outlet: 1", Err("no longer shows its machine off")),
        ("tasmota", tasmota, ", outlet: 2", Ok("Backlog%20Power2%20Off")),
    ] {
        let strip = StandIn::answering(answer);
        let plug = format!("{{ {kind}: '{}', bmc: bmc{outlet} }}", strip.url);
        let (setup, link) = setup(&format!("ways: {{ bmc: {}, plug: {plug} }}", redfish(&bmc.url)));

        if outlet.is_empty() {
            assert!(switch_on(&link, &setup, "plug").await.is_err(), "{plug}");
        }
        let said = WithMachines::new(NoCluster, setup, link).perform(&cut()).await.to_string();
        match result {
            Ok(request) => assert!(strip.has_heard(request), "{plug}: {said}"),
            Err(why) => {
                assert!(said.contains(why), "{plug}: {said}");
                assert!(!strip.has_heard("Switch.Set") && !strip.has_heard("Power"), "{plug}");
            }
        }
    }
}

#[tokio::test]
async fn a_plug_is_on_only_when_its_state_says_so() {
    let assistant = r#"on: { url: 'URL/api/services/switch/turn_on', body: '{"entity_id": "switch.rack"}' }, off: 'URL/off'"#;
    let other = "on: 'URL/on', off: 'URL/off', state: 'URL/state'";
    for (way, answer, why) in [
        (assistant, r#"{"state":"on"}"#, ""),
        (assistant, r#"{"state":"unavailable"}"#, "the state of plug is unavailable"),
        (assistant, r#"{"state":"off"}"#, "is still off"),
        (other, "ON", ""),
        (other, "0", "is still off"),
        ("tasmota: 'URL'", r#"{"POWER":"OFF"}"#, "is still off"),
        ("tasmota: 'URL'", r#"{"WARNING":"Need user=<username>"}"#, "`user` and `password`"),
        ("shelly: 'URL'", r#"{"switch:0":{"output":false}}"#, "is still off"),
        ("shelly: 'URL'", r#"{"switch:0":{"output":true}}"#, ""),
        ("shelly: 'URL'", r#"{"switch:0":{"output":true,"timer_duration":15.0}}"#, "still runs"),
    ] {
        let plug = StandIn::answering(answer);
        let (setup, link) =
            setup(&format!("ways: {{ plug: {{ {} }} }}", way.replace("URL", &plug.url)));

        let said = switch_on(&link, &setup, "plug").await.err().map(|error| error.to_string());
        assert!(
            said.as_ref().map_or(why.is_empty(), |error| !why.is_empty() && error.contains(why)),
            "{answer}: {said:?}"
        );
    }
}

#[tokio::test]
async fn the_bmc_of_a_plug_does_not_hide_that_the_plug_refuses() {
    let bmc = StandIn::answering(SYSTEM);
    let plug = stand_in();
    plug.refusals.lock().unwrap().push(("GET", "401 Unauthorized".into()));
    for (kind, why) in [("tasmota", "asks for a login"), ("shelly", "cannot log in to a Shelly")] {
        let plug = format!("{{ {kind}: '{}', bmc: bmc }}", plug.url);
        let (setup, link) = setup(&format!("ways: {{ bmc: {}, plug: {plug} }}", redfish(&bmc.url)));
        let said = read(&link, &setup, "plug").await.expect_err(kind);
        assert!(said.contains(why), "{said}");
    }
}

/// A BMC that answers only those who wait for 20 s. It keeps the command lines of programs.
#[derive(Clone, Default)]
struct SlowBmc(Rc<RefCell<Vec<String>>>);

impl SlowBmc {
    fn answers<T>(limit: Duration, answer: T) -> Result<T, TransportError> {
        assert!(limit >= Duration::from_secs(20), "it is given up after {limit:?}");
        Ok(answer)
    }
}

impl MachineLink for SlowBmc {
    async fn connect(&self, _address: &str, limit: Duration) -> Result<(), TransportError> {
        SlowBmc::answers(limit, ())
    }

    async fn fetch(&self, call: WebCall) -> Result<WebReply, TransportError> {
        SlowBmc::answers(call.limit, WebReply { status: 200, location: None, body: SYSTEM.into() })
    }

    async fn run(&self, program: Program) -> Result<ProgramOutput, TransportError> {
        self.0.borrow_mut().push(program.words.join(" "));
        let output = ProgramOutput {
            code: Some(0),
            output: Default::default(),
            complaint: Default::default(),
        };
        SlowBmc::answers(program.limit, output)
    }
}

#[tokio::test]
async fn a_slow_bmc_is_waited_for_and_ipmitool_gets_the_options_of_its_owner() {
    let ipmi = "{ ipmi: 127.0.0.1, user: spot, password: { file: password }, options: [-C, 3] }";
    let web = redfish("http://127.0.0.1:1");
    let (setup, _) = setup(&format!("ways: {{ web: {web}, lan: {ipmi} }}"));
    let bmc = SlowBmc::default();

    for way in ["web", "lan"] {
        assert_eq!(switch_on(&bmc, &setup, way).await, Ok(()), "{way}");
    }
    let line = bmc.0.borrow().concat();
    assert!(line.contains("-N 3 -R 2") && line.ends_with("-C 3 chassis power on"), "{line}");
}

#[tokio::test]
async fn redfish_follows_a_redirect_only_to_its_own_server() {
    let bmc = StandIn::answering(SYSTEM);
    let other = StandIn::answering(SYSTEM);
    let moved = |to: &str| format!("308 Moved\r\nLocation: {to}");
    *bmc.refusals.lock().unwrap() = vec![
        ("/Systems HTTP", moved(&format!("{}/redfish/v1/Systems/", bmc.url))),
        ("/Systems/1 HTTP", moved("/redfish/v1/Systems/1/")),
        ("/Reset HTTP", moved("/redfish/v1/Systems/1/Reset/")),
        ("/Systems/2/ HTTP", moved(&format!("{}/redfish/v1/Systems/1/", other.url))),
        ("/Systems/3 HTTP", moved("/redfish/v1/Systems/3")),
    ];
    let way = |path: &str| redfish(&format!("{}{path}", bmc.url));
    let own = way("");
    let away = way("/redfish/v1/Systems/2/");
    let circle = way("/redfish/v1/Systems/3");
    let (setup, link) = setup(&format!("ways: {{ own: {own}, away: {away}, circle: {circle} }}"));

    assert_eq!(switch_on(&link, &setup, "own").await, Ok(()));
    assert!(bmc.has_heard("POST /redfish/v1/Systems/1/Reset/ "));

    for (name, target) in [("away", other.url.as_str()), ("circle", "another path")] {
        let error = read(&link, &setup, name).await.expect_err(name);
        assert!(error.contains(&format!("redirects to {target} (308)")), "{error}");
    }
    assert!(!other.has_heard("GET"));
}

#[tokio::test]
async fn a_shelly_that_redirects_to_https_is_reported_with_its_new_address() {
    let plug = StandIn::answering("{}");
    let secure = plug.url.replace("http:", "https:");
    *plug.refusals.lock().unwrap() =
        vec![("/rpc/", format!("307 Moved\r\nLocation: {secure}/rpc/Shelly.GetStatus"))];
    let (setup, link) =
        setup(&format!("ways: {{ plug: {{ shelly: '{}', off_below: 4 }} }}", plug.url));

    let error = read(&link, &setup, "plug").await.expect_err("it is not followed");

    assert!(error.contains(&format!("begin its URL in spot.yaml with {secure}")), "{error}");
    assert!(!error.contains("/rpc"), "{error}");
}

#[tokio::test]
#[ignore = "needs openssl; tests/run installs it"]
async fn a_certificate_that_is_refused_is_refused_with_its_real_cause() {
    let folder = TempDir::new().expect("a folder");
    // Newer versions of `openssl` make version 1 only when they are asked to.
    let version_1 = "openssl req -x509v1 -newkey rsa:2048 -nodes -subj /CN=bmc -keyout key -out cert || \
                     openssl req -newkey rsa:2048 -nodes -subj /CN=bmc -keyout key -out request && \
                     { test -s cert || openssl x509 -req -in request -signkey key -out cert; }";
    let short = "openssl req -x509 -newkey rsa:1024 -nodes -subj /CN=bmc -keyout key -out cert";

    for (make, cause) in [(version_1, "X.509 version 1"), (short, "shorter than 2048 bits")] {
        let serve = "exec openssl s_server -accept 127.0.0.1:0 -www -cert cert -key key \
                     -cipher DEFAULT:@SECLEVEL=0";
        let mut server = Command::new("sh");
        server.args(["-c", &format!("{make} && {serve}")]).current_dir(folder.path());
        let mut server = started(server.stdout(Stdio::piped()).stderr(Stdio::null()));
        let url = BufReader::new(server.0.stdout.as_mut().expect("piped"))
            .lines()
            .find_map(|line| Some(format!("https://{}", line.ok()?.strip_prefix("ACCEPT ")?)))
            .expect("it listens");
        let way = redfish(&url);

        let refusal = async |way: &str| {
            let (setup, link) = setup(&format!("ways: {{ bmc: {way} }}"));
            read(&link, &setup, "bmc").await.expect_err("it cannot be verified")
        };

        let unpinned = refusal(&way).await;
        let line = &unpinned[unpinned.find("pins: [").unwrap_or_else(|| panic!("{unpinned}"))..];
        let pinned = refusal(&way.replacen('{', &format!("{{ {line},"), 1)).await;
        assert!(pinned.contains(cause) && pinned.contains("a new certificate"), "{pinned}");
    }
}

#[tokio::test]
async fn a_signal_sends_its_own_headers_and_no_refusal_repeats_a_secret() {
    let source = StandIn::answering(r#"{"message":"no open-sesame, s3cr/t or hunter2 is known"}"#);
    source.refusals.lock().unwrap().push(("POST", "403 Forbidden".into()));
    let config = config(&format!(
        r#"signals: {{ jobs: {{ url: '{}/?k=s3cr%2Ft', post: '{{"key": "hunter2"}}',
            headers: {{ X-Api-Key: {{ file: password }}, Accept: text/csv }} }} }}"#,
        source.url
    ));

    let signal = &config.expect("valid").signals["jobs"];
    let why = signals::read(signal, jiff::Timestamp::UNIX_EPOCH).await.expect_err("403");
    assert_eq!(why, "the source responds with 403 Forbidden: no … or … is known");
    assert!(source.has_heard("x-api-key: open-sesame") && source.has_heard("accept: text/csv"));
}

/// The signal of the manual's recipe for a backup server on a PVE host.
#[tokio::test]
async fn a_signal_counts_the_tasks_of_a_backup_server_with_a_pinned_certificate() {
    let world = "
hosts: [{ name: host1 }]
machines: [{ name: backup, kind: pbs }]
tokens: [{ id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555', rights: suffices }]
script: [{ after: 0s, task: { host: backup, kind: verify, for: 1h } }]
";
    let home = Home::without_policy(world, 1);
    let printed: serde_yaml::Value = serde_yaml::from_str(&home.config).expect("it is YAML");
    let server = &printed["machines"]["backup"];
    let text = |value: &serde_yaml::Value| value.as_str().expect("it is text").to_owned();
    let url = text(&server["pbs"]);
    let pin = text(&server["pins"][0]);
    let token = text(&server["token"]["id"]);

    let read = async |pins: &str| {
        let config = config(&format!(
            "signals: {{ pbs_tasks: {{ {pins} json: /data,
                url: '{url}/api2/json/nodes/localhost/tasks?running=1&limit=0',
                headers: {{ Authorization: 'PBSAPIToken {token}:{}' }} }} }}",
            crate::fixture::SECRET
        ));
        signals::read(&config.expect("valid").signals["pbs_tasks"], jiff::Timestamp::UNIX_EPOCH)
            .await
    };

    let counted = read(&format!("pins: ['{pin}'],")).await;
    assert_eq!(counted, Ok(spot_model::SignalValues::One("1".into())));

    let other = read(&format!("pins: ['{}'],", "00".repeat(32))).await.expect_err("another pin");
    assert!(other.contains("not under its `pins`") && other.contains(&pin), "{other}");
    assert!(read("").await.is_err(), "no CA has signed it");

    let plain = format!("signals: {{ a: {{ url: 'http://127.0.0.1:1', pins: ['{pin}'] }} }}");
    assert!(config(&plain).expect_err("refused").concat().contains("https://"));
}

#[test]
fn check_warns_of_a_way_that_spot_yaml_does_not_have() {
    let folder = TempDir::new().expect("a folder");
    let pin = "00".repeat(32);
    let config = format!(
        "hosts: {{ host1: {{ url: 'https://127.0.0.1:1', pins: ['{pin}'] }} }}\n\
         token: {{ id: 'spot@pve!spot', file: token }}\nwake_only: ['127.0.0.1:9']\n\
         ways: {{ kvm: {{ on: 'http://127.0.0.1:1/on' }} }}\n"
    );
    let policy = "timezone: UTC\nhosts:\n  host1: { tier: low }\n  \
                  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { by: [Packet, kvm] } }\n  \
                  host3: { tier: high, wake: { by: 'packet, kvm' } }\n";

    let output = spot()
        .args(["--config", &write(&folder, "spot.yaml", &config, 0o600), "check"])
        .arg(write(&folder, "home.yaml", policy, 0o600))
        .output()
        .expect("it runs");

    let said = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{said}");
    assert!(
        said.contains("did you mean `packet`?") && said.contains("`by: [packet, kvm]`"),
        "{said}"
    );
    assert_eq!(said.matches("cannot be woken by").count(), 2, "{said}");
}

#[tokio::test]
async fn a_way_switches_on_by_a_program() {
    let folder = TempDir::new().expect("a folder");
    let amt = write(&folder, "amt", "#!/bin/sh\necho \"$1\" >>\"$0.log\"\nexit $1\n", 0o700);
    let way = |code| format!("{{ on: {{ run: [{amt}, '{code}'] }} }}");
    let (setup, link) = setup(&format!("ways: {{ good: {}, bad: {} }}", way(0), way(3)));

    assert_eq!(read(&link, &setup, "good").await.map(|reading| reading.off), Ok(None));
    assert_eq!(switch_on(&link, &setup, "good").await, Ok(()));

    let sentence = format!("{amt} ended with 3");
    assert_eq!(switch_on(&link, &setup, "bad").await, Err(RequestResult::Refused { sentence }));
    assert_eq!(fs::read_to_string(format!("{amt}.log")).expect("it ran"), "0\n3\n");

    let faults = config("ways: { amt: { on: { run: [amt] } } }").expect_err("a relative path");
    assert!(faults[0].contains("wake method `amt`"), "{faults:?}");
}

#[tokio::test]
async fn a_program_that_never_reached_its_machine_is_a_refusal_without_its_secrets() {
    let folder = TempDir::new().expect("a folder");
    let ssh = write(
        &folder,
        "ssh",
        "#!/bin/sh\necho \"$2: Host key verification failed.\" >&2\nexit 255\n",
        0o700,
    );
    let machine = |program: &str| {
        format!("{{ tcp: '127.0.0.1:1', off: {{ run: [{program}, -p, hunter2] }} }}")
    };
    let (setup, link) =
        setup(&format!("machines: {{ nas: {}, pc: {} }}", machine(&ssh), machine("/nowhere")));
    let backend = WithMachines::new(NoCluster, setup, link);
    let off = async |name: &str| backend.perform(&Request::PowerOff { host: name.into() }).await;

    let sentence = format!("{ssh} ended with 255: … Host key verification failed.");
    assert_eq!(off("nas").await, RequestResult::Refused { sentence });
    assert!(matches!(off("pc").await, RequestResult::Refused { .. }));
}

#[tokio::test]
async fn a_machine_is_seen_at_its_port_and_shut_down_by_a_program_without_a_shell() {
    let folder = TempDir::new().expect("a folder");
    let port = TcpListener::bind("127.0.0.1:0").expect("a port");
    let ssh = write(
        &folder,
        "ssh",
        "#!/bin/sh\necho \"$SPOT_HOST: ${#2} characters\" >&2\nexit $1\n",
        0o700,
    );
    let address = port.local_addr().expect("its address");
    let machine = |code| {
        format!("m{code}: {{ tcp: '{address}', off: {{ run: [{ssh}, '{code}', '$(id); x'] }} }}")
    };
    let (setup, link) =
        setup(&format!("machines: {{ {}, {}, {} }}", machine(0), machine(1), machine(255)));

    let (name, first) = setup.machines.first_key_value().expect("three machines");
    assert_eq!(probe_machine(&link, name, first).await, ProbeResult::Serves(None));

    drop(port);
    assert!(matches!(probe_machine(&link, name, first).await, ProbeResult::Silent(_)));

    let backend = WithMachines::new(NoCluster, setup, link);
    let off = async |name: &str| backend.perform(&Request::PowerOff { host: name.into() }).await;
    assert_eq!(off("m0").await, RequestResult::Accepted { task: None });
    assert_eq!(
        off("m1").await,
        RequestResult::Refused { sentence: format!("{ssh} ended with 1: m1: 8 characters") }
    );
    assert!(matches!(off("m255").await, RequestResult::Ambiguous { .. }));
}

#[tokio::test]
async fn a_machine_that_answers_and_then_streams_slowly_is_on() {
    let port = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = port.local_addr().expect("its address");
    let server = std::thread::spawn(move || {
        let (mut stream, _) = port.accept().expect("a client");
        BufReader::new(&stream).lines().map_while(Result::ok).find(String::is_empty);
        stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf").expect("sent");
        stream
    });

    let (setup, link) = setup(&format!("machines: {{ nas: {{ url: 'http://{address}/' }} }}"));
    let (name, nas) = setup.machines.first_key_value().expect("a machine");
    assert_eq!(probe_machine(&link, name, nas).await, ProbeResult::Serves(None));
    drop(server.join());
}

#[test]
fn a_service_that_cannot_start_gives_mains_power_back() {
    // A folder in the place of a file stops even root.
    for obstacle in ["state/journal.db.lock", "control.sock"] {
        let folder = TempDir::new().expect("a folder");
        let plug = StandIn::answering(r#"{"POWER":"ON"}"#);
        let mut journal =
            Journal::open(&folder.path().join("state/journal.db"), "home", "test").expect("new");
        let now = NoCluster.now();
        let purpose = Move::Wake("host3".into());
        let event = OperationEvent::Intended {
            request_id: 1,
            request: cut(),
            at: now.civil,
            by_configured_votes: false,
        };
        let begun = Entry::Begun { id: 1, purpose, because: String::new() };
        journal.record(now, &[begun, Entry::Progress { id: 1, event }]).expect("written");
        drop(journal);
        fs::remove_file(folder.path().join("state/journal.db.lock")).expect("it is there");
        fs::create_dir(folder.path().join(obstacle)).expect("the folder is ours");

        let silent = free_address();
        let pin = "00".repeat(32);
        let url = &plug.url;
        let config = format!(
            "hosts: {{ host1: {{ url: 'https://{silent}', pins: ['{pin}'] }} }}\n\
             token: {{ id: 'spot@pve!spot', file: token }}\nwake_only: ['{silent}']\n\
             state: state\nsocket: control.sock\nways: {{ plug: {{ tasmota: '{url}' }} }}\n"
        );
        write(&folder, "token", "11111111-2222-3333-4444-555555555555", 0o600);

        let output = spot()
            .args(["--config", &write(&folder, "spot.yaml", &config, 0o600), "run"])
            .output()
            .expect("it runs");
        let said = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{obstacle}: {said}");
        assert!(plug.has_heard("cmnd=Power1%20On"), "{obstacle}: {said}");
    }
}
