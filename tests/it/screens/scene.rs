//! A story that a test advances step by step, with the built program as its command line.
//!
//! The story runs on a thread of its own and waits after every turn. The test answers the program
//! at a socket in between, so the output does not depend on how fast either of them runs.

use std::cell::{Cell, RefCell};
use std::fs::{self, File};
use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::PathBuf;
use std::process::Stdio;
use std::rc::Rc;
use std::sync::{Arc, mpsc};
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_model::Here;
use spot_planner::status::{EntryView, Published};
use spot_policy::text::{PolicyFile, render};
use spot_remote::control::{
    ClientMessage, CommandTracker, ControlServer, ServerEnvelope, ServerMessage, parse_request,
};
use spot_remote::notify::{Notice, due_notices};
use spot_service::alerts::Severity;
use spot_service::journal::{Journal, JournalStore};
use spot_service::outbox::Outbox;
use spot_service::{Command, CommandReply, entry_view};
use spot_story::play::{self, CompletedTurn, Hooks, ScenarioEvent, Simulation};
use spot_story::{BundledHome, STRIDE, Story, block_on_local};
use spot_testkit::root;
use tempfile::TempDir;

use crate::fixture;
use crate::manual::readme;

/// The user who gives all commands.
const USER: &str = "anna";
/// The time zone of all scenes.
const ZONE: &str = "Europe/Berlin";
/// What a connection sends to say that the program has exited.
const EXITED: &str = "exited";
/// The program only reads the path of the socket from this.
const CONFIG: &str = "
hosts: { host1: { url: 'https://127.0.0.1:1', certificate_name: host1.example.org } }
token: { id: 'spot@pve!spot', env: SPOT_TOKEN }
wake_only: ['127.0.0.1:1']
state: .
socket: spot.sock
policies: policies
";

pub struct Scene {
    steps: mpsc::Sender<Step>,
    turns: mpsc::Receiver<Turn>,
    last: Turn,
    begins: Timestamp,
    outbox: Outbox,
    /// The notifications that [`Scene::notifications`] has not returned yet.
    sent: Vec<Notice>,
    listener: UnixListener,
    transcript: String,
    directory: TempDir,
}

/// What the story does before it waits again.
struct Step {
    /// The next turn begins at this time at the latest.
    until: Duration,
    /// A command, and whether it is confirmed.
    command: Option<(Command, bool)>,
}

struct Turn {
    /// The time since the story began.
    at: Duration,
    published: Arc<Published>,
    entries: Vec<EntryView>,
    reply: Option<CommandReply>,
}

impl Scene {
    /// Starts a story, which needs no `expect`. Its `home` may also be `three-tiers` or `demo`.
    pub fn start(story: &str) -> Scene {
        // In memory, the commits of the journal do not wait for a disk.
        let directory =
            tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).expect("a directory");
        fs::write(directory.path().join("spot.yaml"), CONFIG).expect("written");
        let file = PolicyFile { name: "scene.yaml".into(), text: format!("{story}\nexpect: []\n") };
        let begins = read(&file).times.begins;

        let (steps, next_steps) = mpsc::channel();
        let (completed, turns) = mpsc::channel();
        let journal = directory.path().join("journal.db");
        std::thread::spawn(move || {
            let hooks = Rc::new(Stepper {
                journal,
                steps: next_steps,
                turns: completed,
                until: Cell::default(),
                command: RefCell::default(),
                reply: RefCell::default(),
            });
            drop(block_on_local(play::play(read(&file).home(), &hooks)));
        });

        Scene {
            last: turns.recv().expect("a first turn"),
            steps,
            turns,
            begins,
            outbox: Outbox::for_all(Severity::Remark, zone()),
            sent: Vec::new(),
            listener: UnixListener::bind(directory.path().join("spot.sock")).expect("a socket"),
            transcript: String::new(),
            directory,
        }
    }

    /// Runs the story until the next such time, for example `Mon 08:30`, and writes a heading.
    pub fn at(&mut self, time: &str, heading: &str) {
        let shown = |at: &Timestamp| at.to_zoned(zone()).strftime("%a %H:%M").to_string();
        let until = (0..7 * 24 * 60)
            .map(|minute| Duration::from_mins(self.last.at.as_secs() / 60 + minute))
            .find(|after| shown(&(self.begins + *after)) == time)
            .expect(time);

        while self.last.at < until {
            self.step(Step { until, command: None });
        }
        self.write(&format!("==== {time}: {heading}"));
    }

    /// Runs `spot` with these arguments, and writes its output and any exit code but 0.
    pub fn spot(&mut self, arguments: &str) {
        let mut command = fixture::spot();
        command.args(arguments.split(' '));

        let (output, code) = self.run(command);
        self.write(&screen(arguments, &output, code));
    }

    /// The same with a terminal for the output. Writes what stays on it, and returns all that was
    /// drawn. The input is no terminal, so no question is asked.
    pub fn spot_at_terminal(&mut self, arguments: &str) -> String {
        let line = format!("exec '{}' {arguments} </dev/null", fixture::PROGRAM);
        let mut command = fixture::with_plain_output("script");
        command.env("TERM", "xterm").args(["-qefc", &line, "/dev/null"]);

        let (drawn, code) = self.run(command);
        self.write(&screen(arguments, &left_on_terminal(&drawn), code));
        drawn
    }

    /// Serves a program until it exits, and returns its output and its exit code.
    fn run(&mut self, mut command: std::process::Command) -> (String, i32) {
        let path = self.directory.path().join("output");
        let output = File::create(&path).expect("created");
        command.current_dir(self.directory.path());
        command.envs([("TZ", ZONE), ("COLUMNS", "100")]).stdin(Stdio::null());
        command.stderr(output.try_clone().expect("a second handle")).stdout(output);

        let socket = self.directory.path().join("spot.sock");
        let program = std::thread::spawn(move || {
            let status = command.status();
            writeln!(UnixStream::connect(socket).expect("it listens"), "{EXITED}").expect("sent");
            status.expect("it runs").code().expect("it was not killed")
        });

        self.serve();
        let code = program.join().expect("it has exited");

        let output = fs::read_to_string(path).expect("UTF-8").replace("\r\n", "\n");
        (output.replace("Using ./spot.yaml\n", ""), code)
    }

    /// Gives the service a command, and runs the story until it replies.
    pub fn submit(&mut self, command: Command, confirmed: bool) -> CommandReply {
        self.step(Step { until: self.last.at, command: Some((command, confirmed)) });
        loop {
            if let Some(reply) = self.last.reply.take() {
                return reply;
            }
            self.step(Step { until: Duration::MAX, command: None });
        }
    }

    /// The file of the service's journal.
    pub fn journal(&self) -> std::path::PathBuf {
        self.directory.path().join("journal.db")
    }

    /// What the service has published after its last turn.
    pub fn published(&self) -> Arc<Published> {
        self.last.published.clone()
    }

    /// Writes the notifications that were sent since the last call.
    pub fn notifications(&mut self) {
        for notice in std::mem::take(&mut self.sent) {
            let at = notice.at.to_zoned(zone()).strftime("%H:%M");
            let severity = notice.severity.word();
            let text = notice.text.replace('\n', "\n  ");
            self.write(&format!("Notification at {at} ({severity})\n  {text}"));
        }
    }

    /// Adds a paragraph to the transcript.
    pub fn write(&mut self, text: &str) {
        self.transcript += &format!("{}\n\n", text.trim_end());
    }

    /// Compares the transcript with `tests/screens/NAME.txt`.
    pub fn matches(self, name: &str) {
        assert_snapshot(name, &self.transcript);
    }

    fn step(&mut self, step: Step) {
        self.steps.send(step).expect("the story has not ended");
        self.last = self.turns.recv().expect("the story has not ended");
        let status = &self.last.published.status;
        self.sent.extend(due_notices(&mut self.outbox, status, None));
    }

    /// Responds to the program, one connection after the other, until it has exited.
    fn serve(&mut self) {
        let mut followed = Vec::new();
        loop {
            let (stream, _) = self.listener.accept().expect("a connection");
            for line in BufReader::new(&stream).lines().map_while(Result::ok) {
                if line == EXITED {
                    return;
                }

                let request = parse_request(line.as_bytes()).expect("a valid request");
                match request.what {
                    ClientMessage::Query(query) => send(&stream, self.control().query(query)),
                    ClientMessage::Command(command) => {
                        let reply = self.submit(command, request.confirmed);
                        if let CommandReply::Accepted { follow, .. } = &reply {
                            followed.clone_from(follow);
                        }
                        send(&stream, ServerMessage::CommandReply(reply));
                    }
                    ClientMessage::Follow(_) => self.feed(&stream, std::mem::take(&mut followed)),
                    ClientMessage::Admin(what) => panic!("a scene cannot do {what:?}"),
                }
            }
        }
    }

    /// Sends every turn to the program until the commands that it follows have ended.
    fn feed(&mut self, stream: &UnixStream, followed: Vec<String>) {
        let mut tracker = CommandTracker::new(followed);
        loop {
            let status = &self.last.published.status;
            send(stream, ServerMessage::Status(Box::new(status.clone())));
            tracker.update(status);
            if tracker.unfulfilled().is_some() {
                return;
            }

            self.step(Step { until: Duration::MAX, command: None });
            for entry in &self.last.entries {
                send(stream, ServerMessage::Entry(entry.clone()));
            }
        }
    }

    /// The server of the real service, with the state of the last turn. It only answers queries.
    fn control(&self) -> ControlServer {
        let journal = self.journal();
        let for_past = journal.clone();
        ControlServer {
            mailbox: tokio::sync::mpsc::channel(1).0,
            published: tokio::sync::watch::channel(self.published()).1,
            entries: tokio::sync::broadcast::Sender::new(1),
            read_history: Arc::new(move |wanted| spot_service::history(&journal, wanted)),
            read_past: Arc::new(move |from| spot_service::timeline(&for_past, from)),
            backup_took: Arc::new(|_| None),
            restart_check: Arc::new(|| None),
            admin: tokio::sync::mpsc::channel(1).0,
        }
    }
}

/// A command with its output, as a terminal shows them, and any exit code but 0.
pub fn screen(arguments: &str, output: &str, code: i32) -> String {
    let exit = if code == 0 { String::new() } else { format!("(exit code {code})\n") };
    format!("$ spot {arguments}\n{output}{exit}")
}

/// The lines that a terminal shows once it has erased lines and moved up as `drawn` says.
fn left_on_terminal(drawn: &str) -> String {
    let mut left = String::new();
    for (index, part) in drawn.replace('\r', "").split("\x1b[").enumerate() {
        let (code, text) = part.split_at(usize::from(index > 0));
        match code {
            "" => {}
            "K" => left.truncate(left.rfind('\n').map_or(0, |end| end + 1)),
            "A" => assert_eq!(left.pop(), Some('\n'), "a line is left behind: {drawn:?}"),
            _ => panic!("an unknown escape sequence: {drawn:?}"),
        }
        left += text;
    }
    left
}

/// Compares `text` with `tests/screens/NAME.txt`, or rewrites that with `SNAPSHOTS=overwrite`.
pub fn assert_snapshot(name: &str, text: &str) {
    let file = root().join(format!("tests/screens/{name}.txt"));
    let expected = snapbox::Data::read_from(&file, None).raw();
    let assert = snapbox::Assert::new().action_env(snapbox::assert::DEFAULT_ACTION_ENV);
    assert.eq(format!("{}\n", text.trim_end()), expected);
}

/// The world and the policy of the three-tier home.
pub fn three_tiers() -> [String; 2] {
    ["policies/worlds/three-tiers.yaml", "policies/three-tiers/home.yaml"]
        .map(|name| fs::read_to_string(root().join(name)).expect(name))
}

/// The world of `spot demo`, and the README's policy after both hosts have passed their test wake.
fn demo() -> [String; 2] {
    let world = fs::read_to_string(root().join("src/app/cli/demo/readme-world.yaml"));
    [world.expect("a world"), readme::story()["policy"].to_string()]
}

fn zone() -> TimeZone {
    TimeZone::get(ZONE).expect("a known zone")
}

fn read(file: &PolicyFile) -> Story {
    let reading = Story::read(file, &|name| {
        let [world, policy] = match name {
            "three-tiers" => three_tiers(),
            "demo" => demo(),
            _ => return Err("no scene has this home".to_owned()),
        };
        Ok(BundledHome {
            world: serde_yaml::from_str(&world).expect("a world"),
            policy: serde_yaml::from_str(&policy).expect("a policy"),
            here: Here::Host("host1".into()),
            at: "2026-01-04T23:00:00Z".parse().expect("a time"),
            doors: Default::default(),
            initial_entries: Box::new(|_, _| Vec::new()),
        })
    });
    reading
        .story
        .unwrap_or_else(|| panic!("{}", render(&reading.faults, std::slice::from_ref(file))))
}

fn send(mut stream: &UnixStream, what: ServerMessage) {
    let line = serde_json::to_string(&ServerEnvelope::from(what)).expect("JSON");
    writeln!(stream, "{line}").expect("the program reads its responses");
}

/// Hands each turn to the test, and waits for the next step.
struct Stepper {
    journal: PathBuf,
    steps: mpsc::Receiver<Step>,
    turns: mpsc::Sender<Turn>,
    until: Cell<Duration>,
    command: RefCell<Option<(Command, bool)>>,
    reply: RefCell<Option<CommandReply>>,
}

impl Hooks for Stepper {
    fn journal(&self, before: Option<JournalStore>) -> JournalStore {
        drop(before);
        Journal::open(&self.journal, "home", "test").expect("the journal opens")
    }

    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn reactions(&self, _simulation: &Simulation) -> Vec<ScenarioEvent> {
        self.command
            .take()
            .into_iter()
            .map(|(ask, confirmed)| ScenarioEvent::Command { ask, by: USER.into(), confirmed })
            .collect()
    }

    fn next_reaction(&self) -> Duration {
        self.until.get()
    }

    fn on_reply(
        &self,
        _simulation: &Simulation,
        by: &str,
        _command: &Command,
        reply: &CommandReply,
    ) {
        if by == USER {
            self.reply.replace(Some(reply.clone()));
        }
    }

    fn after_turn(&self, _: &Simulation, turn: &CompletedTurn<'_>, lasts: Duration) -> Duration {
        let sent = self.turns.send(Turn {
            at: turn.at,
            published: turn.report.published.clone(),
            entries: turn.report.entries.iter().map(entry_view).collect(),
            reply: self.reply.take(),
        });

        // The story ends with its test.
        let Some(step) = sent.ok().and_then(|()| self.steps.recv().ok()) else { return turn.at };
        self.until.set(step.until);
        self.command.replace(step.command);
        lasts
    }
}
