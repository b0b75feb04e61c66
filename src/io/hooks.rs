//! Runs the owner's hooks: a command or a URL in `spot.yaml` that is called before a host sleeps,
//! or after it is back.
//!
//! A hook runs in the background and never delays a turn. A command succeeds by exit code 0, a URL
//! by a status of 2xx to a POST. No message contains a URL or the answer to it, because either may
//! contain a secret and the web page shows the message.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

use nix::unistd::{AccessFlags, access};
use spot_backend::Backend;
use spot_backend::link::Program;
use spot_model::request::{Request, RequestResult};
use spot_model::{
    Answer, Gap, HookRun, HostName, Moment, Observation, Question, SendErrors, StampedAnswer,
    WolTargets,
};
use tokio::task::JoinSet;

use crate::checks::CheckMethod;
use crate::explanation::without_secrets;
use crate::http::{self, Proxy};
use crate::process;
use crate::request_log::{logged, ok};

/// The placeholder for the host's name in a command or URL.
const HOST: &str = "{host}";
/// So much of the end of a failed program's standard output is shown.
const LINES_SHOWN: usize = 3;
const CHARACTERS_A_LINE: usize = 160;

/// A command or URL with its time limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostHook {
    pub method: CheckMethod,
    pub limit: Duration,
}

impl HostHook {
    /// The program that this hook runs for `host`, if it does not exist or is not executable.
    pub fn missing_program(&self, host: &HostName) -> Option<String> {
        let CheckMethod::Run(words) = &self.method else { return None };
        let program = words.first()?.replace(HOST, host.as_str());
        access(program.as_str(), AccessFlags::X_OK).is_err().then_some(program)
    }
}

/// The last run for each host, with its end once there is one.
type LastRuns = BTreeMap<HostName, (HookRun, Option<StampedAnswer>)>;

/// A backend that also runs the owner's hooks.
pub struct WithHooks<S> {
    backend: S,
    hooks: BTreeMap<String, HostHook>,
    /// The hosts in `spot.yaml`; hooks run only for these. A policy may name any host, and a hook
    /// with that name in its command or URL could reach another machine.
    hosts: BTreeSet<HostName>,
    runs: Rc<RefCell<LastRuns>>,
    /// Dropping the backend aborts these jobs and ends their programs.
    jobs: JoinSet<()>,
}

impl<S: Backend> WithHooks<S> {
    pub fn new(
        backend: S,
        hooks: BTreeMap<String, HostHook>,
        hosts: BTreeSet<HostName>,
    ) -> WithHooks<S> {
        WithHooks { backend, hooks, hosts, runs: Rc::default(), jobs: JoinSet::new() }
    }

    /// Takes the hooks of a new `spot.yaml`, and returns the wrapped backend. A hook that is
    /// running is not interrupted.
    pub fn reconfigure(
        &mut self,
        hooks: BTreeMap<String, HostHook>,
        hosts: BTreeSet<HostName>,
    ) -> &mut S {
        self.hooks = hooks;
        self.hosts = hosts;
        &mut self.backend
    }

    /// Starts a run, unless it has been started before.
    fn begin(&mut self, run: &HookRun, asked: Moment) {
        if self.runs.borrow().get(&run.host).is_some_and(|(last, _)| last == run) {
            return;
        }
        self.runs.borrow_mut().insert(run.host.clone(), (run.clone(), None));

        let HookRun { host, hook: name, .. } = run;
        let hook = match self.hooks.get(name) {
            Some(_) if !self.hosts.contains(host) => Err(format!("spot.yaml has no host {host}")),
            Some(hook) => Ok(hook.clone()),
            None => Err(format!("spot.yaml has no hook {name}; add it under `hooks`")),
        };

        let runs = self.runs.clone();
        let run = run.clone();
        self.jobs.spawn_local(async move {
            let end = match hook {
                Ok(hook) => logged("hook", &run.hook, call(&hook, &run), ok).await,
                Err(why) => Err(why),
            };

            let what = format!("hook {} of {}", run.hook, run.host);
            let answer = end.map(|()| Answer::HookSucceeded).map_err(|why| Gap { what, why });
            let end = Some(StampedAnswer { asked, answer });
            runs.borrow_mut().insert(run.host.clone(), (run, end));
        });
    }
}

#[spot_backend::async_trait(?Send)]
impl<S: Backend> Backend for WithHooks<S> {
    fn now(&self) -> Moment {
        self.backend.now()
    }

    fn booted(&self) -> Option<jiff::Timestamp> {
        self.backend.booted()
    }

    async fn wait_until(&self, at: Moment) {
        self.backend.wait_until(at).await;
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        // Finished jobs have left their results in `runs`, and are only cleared away here.
        while self.jobs.try_join_next().is_some() {}

        let now = self.backend.now();
        let mut others = Vec::new();
        for question in questions {
            match question {
                Question::Hook(run) => self.begin(run, now),
                other => others.push(other.clone()),
            }
        }

        let mut seen = self.backend.observe(&others).await;
        for (run, end) in self.runs.borrow().values() {
            let question = Question::Hook(run.clone());
            if let Some(end) = end
                && questions.contains(&question)
            {
                seen.answers.insert(question, end.clone());
            }
        }
        seen
    }

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        self.backend.name_nodes(nodes);
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        self.backend.check_senders(targets)
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        self.backend.perform(request).await
    }
}

async fn call(hook: &HostHook, run: &HookRun) -> Result<(), String> {
    let filled = |text: &str| text.replace(HOST, run.host.as_str());
    match &hook.method {
        CheckMethod::Run(words) => {
            let arguments: Vec<_> = words.iter().skip(1).map(String::as_str).collect();
            execute(words.iter().map(|word| filled(word)).collect(), &arguments, run, hook.limit)
                .await
        }
        CheckMethod::Url(url) => post(&filled(url.reveal()), run, hook.limit).await,
    }
}

/// Runs the program of a hook. The error quotes the end of its output. `arguments` are those in
/// `spot.yaml`, which may contain a token or a password, so they are hidden wherever the output
/// repeats them.
async fn execute(
    words: Vec<String>,
    arguments: &[&str],
    run: &HookRun,
    limit: Duration,
) -> Result<(), String> {
    let program = words.first().cloned().unwrap_or_default();
    let environment =
        vec![("SPOT_HOST", run.host.to_string()), ("SPOT_HOOK", run.point.to_string())];
    let process::Attempt { ran, timeout_message } =
        process::attempt(Program { words, environment, limit })
            .await
            .map_err(|fault| fault.to_string())?;

    let end = match ran.code {
        Some(0) => return Ok(()),
        Some(code) => format!("{program} ended with {code}"),
        None => timeout_message.unwrap_or_else(|| format!("{program} was killed")),
    };

    let lines: Vec<&str> =
        ran.output.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    let last_lines = lines[lines.len().saturating_sub(LINES_SHOWN)..].iter().copied();
    let shown: Vec<String> = last_lines
        .chain([ran.complaint.as_str()])
        .filter(|line| !line.is_empty())
        .map(|line| shortened_without_secrets(line, arguments))
        .collect();
    Err(if shown.is_empty() { end } else { format!("{end}: {}", shown.join(" | ")) })
}

/// Hides the secrets before the line is cut to its final length, because half of a secret might
/// not be recognised. The first, generous cut only limits the work on a very long line.
fn shortened_without_secrets(line: &str, secrets: &[&str]) -> String {
    let beginning: String = line.chars().take(2 * CHARACTERS_A_LINE).collect();
    without_secrets(&beginning, secrets).chars().take(CHARACTERS_A_LINE).collect()
}

async fn post(url: &str, run: &HookRun, limit: Duration) -> Result<(), String> {
    let failed = |why: reqwest::Error| {
        if why.is_timeout() {
            format!("its URL did not answer within {} s", limit.as_secs())
        } else {
            format!("its URL did not respond: {}", http::cause(why))
        }
    };

    let client = http::client(Proxy::FromEnvironment).timeout(limit).build().map_err(failed)?;
    let body = serde_json::json!({ "host": run.host, "hook": run.point }).to_string();
    let request = client.post(url).header("content-type", "application/json").body(body);
    let status = request.send().await.map_err(failed)?.status();
    if status.is_success() { Ok(()) } else { Err(format!("its URL answered {status}")) }
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};

    use jiff::Timestamp;
    use spot_model::HookPoint;

    use super::*;

    fn run(host: &str, hook: &str) -> HookRun {
        let point = HookPoint::BeforeOff;
        let since = Timestamp::UNIX_EPOCH;
        HookRun { host: host.into(), hook: hook.into(), point, since }
    }

    fn script(text: &str, limit: Duration) -> HostHook {
        let words = ["/bin/sh", "-c", text].map(str::to_owned).to_vec();
        HostHook { method: CheckMethod::Run(words), limit }
    }

    #[tokio::test]
    async fn a_program_succeeds_by_0_and_otherwise_shows_the_end_of_its_output() {
        let run = run("host3", "drain");
        let long = Duration::from_secs(20);
        let shell_test = "test \"$SPOT_HOST $SPOT_HOOK {host}\" = 'host3 before_off host3'";
        assert_eq!(call(&script(shell_test, long), &run).await, Ok(()));

        let folder = tempfile::tempdir().unwrap();
        let file = |text: &str, limit| {
            let path = folder.path().join("hook");
            std::fs::write(&path, text).unwrap();
            let words = ["/bin/sh", path.to_str().unwrap(), "--key=hunter2", HOST];
            HostHook { method: CheckMethod::Run(words.map(str::to_owned).to_vec()), limit }
        };

        let failed = call(&file("seq 9; echo no pods >&2; exit 3", long), &run).await;
        assert_eq!(failed.unwrap_err(), "/bin/sh ended with 3: 7 | 8 | 9 | no pods");

        let failed = call(&file("echo $2 refuses $1; echo bad $1 >&2; exit 3", long), &run).await;
        assert_eq!(failed.unwrap_err(), "/bin/sh ended with 3: host3 refuses … | bad …");

        let late = call(&file("echo evicting; sleep 60", Duration::from_secs(1)), &run).await;
        assert_eq!(late.unwrap_err(), "/bin/sh did not end within 1 s: evicting");
    }

    #[tokio::test]
    async fn a_url_gets_a_post_and_is_not_shown() {
        for (status, succeeds) in [("204 No Content", true), ("302 Found", false)] {
            let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
            let url = format!("http://{}/hunter2/{{host}}", listener.local_addr().unwrap());
            let server = std::thread::spawn(move || {
                let (mut peer, _) = listener.accept().unwrap();
                let mut asked = Vec::new();
                let mut byte = [0];
                while byte != *b"}" {
                    peer.read_exact(&mut byte).unwrap();
                    asked.extend(byte);
                }
                write!(peer, "HTTP/1.1 {status}\r\ncontent-length: 0\r\n\r\n").unwrap();
                String::from_utf8(asked).unwrap()
            });
            let hook = HostHook {
                method: CheckMethod::Url(spot_backend::Secret::new(url)),
                limit: Duration::from_secs(20),
            };

            let end = call(&hook, &run("host3", "drain")).await;
            let request = server.join().unwrap();

            assert!(request.starts_with("POST /hunter2/host3 "), "{request}");
            assert!(request.contains(r#""hook":"before_off""#), "{request}");
            assert_eq!(end.is_ok(), succeeds, "{end:?}");
            assert!(!format!("{end:?}").contains("hunter2"), "{end:?}");
        }
    }

    struct NoCluster;

    #[spot_backend::async_trait(?Send)]
    impl Backend for NoCluster {
        fn now(&self) -> Moment {
            Moment { civil: Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO }
        }

        async fn wait_until(&self, _at: Moment) {}

        fn name_nodes(&mut self, _nodes: &BTreeMap<HostName, String>) {}

        fn check_senders(&self, _targets: &WolTargets) -> SendErrors {
            SendErrors::new()
        }

        async fn observe(&mut self, _questions: &[Question]) -> Observation {
            Observation::blank(self.now())
        }

        async fn perform(&self, _request: &Request) -> RequestResult {
            RequestResult::Accepted { task: None }
        }
    }

    #[tokio::test]
    async fn a_run_happens_once_and_only_with_names_of_spot_yaml() {
        let folder = tempfile::tempdir().unwrap();
        let log = folder.path().join("log");
        let hook = script(&format!("echo {{host}} >> {}", log.display()), Duration::from_secs(20));
        let hosts = BTreeSet::from(["host2".into(), "host3".into()]);
        let mut backend = WithHooks::new(NoCluster, [("drain".to_owned(), hook)].into(), hosts);
        let runs = [run("host3", "drain"), run("stranger", "drain"), run("host2", "other")];
        let questions = runs.map(Question::Hook);

        let tasks = tokio::task::LocalSet::new();
        let ends = tasks
            .run_until(async {
                for _ in 0..2 {
                    backend.observe(&questions).await;
                    while backend.jobs.join_next().await.is_some() {}
                }
                backend.observe(&questions).await.answers
            })
            .await;

        assert_eq!(questions.map(|question| ends[&question].answer.is_ok()), [true, false, false]);
        assert_eq!(std::fs::read_to_string(log).unwrap(), "host3\n");
    }
}
