//! The owner's checks: a command or a URL in `spot.yaml` that tells whether a host is in use.
//!
//! Checks run in the background and never delay a turn. Each observation starts the requested ones
//! and returns the answers received since the last one. An unclear result is reported, and
//! decisions treat it as a yes.
//!
//! A command means yes by exit code 0 and no by 1; a URL means yes by status 200 and no by 204. A
//! 404 is no answer, because a mistyped URL returns it too, and the host would be powered off while
//! in use. Neither is exit code 1 with output on standard error, which is how most programs crash.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

use spot_backend::link::Program;
use spot_backend::{Backend, Secret};
use spot_model::request::{Request, RequestResult};
use spot_model::{
    Answer, Gap, HostName, Moment, Observation, Question, SendErrors, StampedAnswer, WolTargets,
};
use tokio::task::JoinSet;

use crate::explanation::without_secrets;
use crate::http::{self, Proxy};
use crate::process;
use crate::request_log::logged;

/// The placeholder for the host's name in a command or URL.
const HOST: &str = "{host}";
/// The maximum number of concurrent checks; others start with a later observation.
const AT_ONCE: usize = 8;
/// Older answers are dropped.
const MAX_ANSWER_AGE: Duration = Duration::from_secs(600);

/// A command or URL with its timeout.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BusyCheck {
    pub method: CheckMethod,
    pub timeout: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CheckMethod {
    /// A program with an absolute path, and its arguments.
    Run(Vec<String>),
    Url(Secret),
}

/// A backend that also answers questions about the owner's checks.
pub struct WithChecks<S> {
    backend: S,
    checks: BTreeMap<String, BusyCheck>,
    /// The hosts in `spot.yaml`. A policy may contain any name, and a check with that name could
    /// reach another machine.
    hosts: BTreeSet<HostName>,
    answers: Rc<RefCell<CheckResults>>,
    /// Dropping the backend aborts these jobs and ends their programs.
    jobs: JoinSet<()>,
}

#[derive(Default)]
struct CheckResults {
    known: BTreeMap<Question, StampedAnswer>,
    pending: BTreeSet<Question>,
}

impl<S: Backend> WithChecks<S> {
    pub fn new(
        backend: S,
        checks: BTreeMap<String, BusyCheck>,
        hosts: BTreeSet<HostName>,
    ) -> WithChecks<S> {
        WithChecks { backend, checks, hosts, answers: Rc::default(), jobs: JoinSet::new() }
    }

    /// Applies the checks of a new `spot.yaml`, and returns the wrapped backend. If the checks have
    /// changed, the answers of the former ones are dropped.
    pub fn reconfigure(
        &mut self,
        checks: BTreeMap<String, BusyCheck>,
        hosts: BTreeSet<HostName>,
    ) -> &mut S {
        if checks != self.checks {
            self.answers = Rc::default();
            self.jobs = JoinSet::new();
        }
        self.checks = checks;
        self.hosts = hosts;
        &mut self.backend
    }

    /// Starts a check unless it is already running.
    fn begin(&mut self, question: &Question, host: &HostName, name: &str, asked: Moment) {
        let mut answers = self.answers.borrow_mut();
        if answers.pending.len() >= AT_ONCE || !answers.pending.insert(question.clone()) {
            return;
        }
        drop(answers);

        let answers = self.answers.clone();
        let question = question.clone();
        let what = format!("check {name} of {host}");
        let check = self.checks.get(name).cloned();
        let known = self.hosts.contains(host);
        let name = name.to_owned();
        let host = host.clone();

        self.jobs.spawn_local(async move {
            let answer = match check {
                Some(_) if !known => {
                    Err(format!("spot.yaml has no host {host}, so the check is not run"))
                }
                Some(check) => logged_busy(&name, &check, &host).await,
                None => Err(format!("spot.yaml has no check {name}; add it under `checks`")),
            };
            let answer = answer.map(Answer::Check).map_err(|why| Gap { what, why });

            let mut answers = answers.borrow_mut();
            answers.pending.remove(&question);
            answers.known.insert(question, StampedAnswer { asked, answer });
        });
    }
}

#[spot_backend::async_trait(?Send)]
impl<S: Backend> Backend for WithChecks<S> {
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
        while self.jobs.try_join_next().is_some() {}

        let now = self.backend.now();
        let mut others = Vec::new();
        for question in questions {
            match question {
                Question::Check { host, check } => self.begin(question, host, check, now),
                other => others.push(other.clone()),
            }
        }

        let mut seen = self.backend.observe(&others).await;
        let mut answers = self.answers.borrow_mut();
        answers.known.retain(|_, stamped| now.since(stamped.asked) <= MAX_ANSWER_AGE);
        if !answers.known.is_empty() {
            let checked =
                answers.known.iter().map(|(question, answer)| (question.clone(), answer.clone()));
            seen.answers.extend(checked);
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

/// Whether a host is busy according to the check `name`. The request is written to the debug log.
pub async fn logged_busy(name: &str, check: &BusyCheck, host: &HostName) -> Result<bool, String> {
    let describe = |is_busy: &bool| format!("{host} is {}", if *is_busy { "busy" } else { "idle" });
    logged("check", name, busy(check, host), describe).await
}

async fn busy(check: &BusyCheck, host: &HostName) -> Result<bool, String> {
    match &check.method {
        CheckMethod::Run(words) => run(words, host, check.timeout).await,
        CheckMethod::Url(url) => {
            get(&url.reveal().replace(HOST, host.as_str()), check.timeout).await
        }
    }
}

async fn run(words: &[String], host: &HostName, limit: Duration) -> Result<bool, String> {
    let arguments: Vec<&str> = words.iter().skip(1).map(String::as_str).collect();
    let words: Vec<String> = words.iter().map(|word| word.replace(HOST, host.as_str())).collect();
    let program = words.first().cloned().unwrap_or_default();
    let environment = vec![("SPOT_HOST", host.to_string())];

    let ran = process::run(Program { words, environment, limit })
        .await
        .map_err(|fault| fault.to_string())?;
    match ran.code {
        Some(0) => Ok(true),
        Some(1) if ran.complaint.is_empty() => Ok(false),
        Some(1) => Err(format!(
            "{program} ended with 1, which means idle only if nothing is written to standard \
             error, and it wrote: {}",
            without_secrets(&ran.complaint, &arguments)
        )),
        Some(code) => Err(format!("{program} ended with {code}, which is neither 0 nor 1")),
        None => Err(format!("{program} was killed")),
    }
}

/// No message contains the URL, because it may include a secret and the web page shows the message.
async fn get(url: &str, within: Duration) -> Result<bool, String> {
    let describe = |why: reqwest::Error| {
        if why.is_timeout() {
            format!("it did not end within {} s", within.as_secs())
        } else {
            format!("its URL did not respond: {}", http::cause(why))
        }
    };

    let client = http::client(Proxy::FromEnvironment).timeout(within).build().map_err(describe)?;
    let status = client.get(url).send().await.map_err(describe)?.status().as_u16();
    match status {
        200 => Ok(true),
        204 => Ok(false),
        404 => Err("its URL answered 404: there is nothing at this address".into()),
        other => Err(format!("its URL answered {other}, which is neither 200 nor 204")),
    }
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};

    use super::*;

    fn said(words: &[&str], within_millis: u64) -> Result<bool, String> {
        let method = CheckMethod::Run(words.iter().map(|word| (*word).to_owned()).collect());
        let check = BusyCheck { method, timeout: Duration::from_millis(within_millis) };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(busy(&check, &"host3".into()))
    }

    #[test]
    fn exit_code_0_is_yes_and_1_is_no_and_any_other_is_unclear() {
        assert_eq!(said(&["/bin/sh", "-c", "exit 0"], 10_000), Ok(true));
        assert_eq!(said(&["/bin/sh", "-c", "exit 1"], 10_000), Ok(false));
        assert!(
            said(&["/bin/sh", "-c", "exit 2"], 10_000).unwrap_err().contains("neither 0 nor 1")
        );
        assert!(said(&["/bin/sh", "-c", "kill -9 $$"], 10_000).unwrap_err().contains("killed"));
        assert!(said(&["/nowhere/at-all"], 10_000).unwrap_err().contains("cannot be run"));
        assert!(said(&["/bin/sh", "-c", "sleep 5"], 50).unwrap_err().contains("did not end"));
    }

    #[test]
    fn a_program_that_crashes_with_exit_code_1_is_not_idle() {
        let crash = "echo \"KeyError: $0\" >&2; exit 1";
        let why = said(&["/bin/sh", "-c", crash, "hunter2-secret"], 10_000).unwrap_err();
        assert!(why.contains("standard error") && !why.contains("hunter2"), "{why}");

        assert_eq!(said(&["/bin/sh", "-c", "echo nobody; exit 1"], 10_000), Ok(false));
        assert_eq!(said(&["/bin/sh", "-c", "echo warning >&2"], 10_000), Ok(true));
    }

    #[test]
    fn status_200_is_yes_and_204_is_no_and_a_wrong_url_is_unclear() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let answered = |status: &'static str| {
            let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
            let url = format!("http://{}/users/{{host}}", listener.local_addr().unwrap());
            let server = std::thread::spawn(move || {
                let (mut peer, _) = listener.accept().unwrap();
                let mut asked = [0; 4_096];
                let length = peer.read(&mut asked).unwrap();
                write!(peer, "HTTP/1.1 {status}\r\ncontent-length: 0\r\n\r\n").unwrap();
                assert!(asked[..length].starts_with(b"GET /users/host3 "));
            });

            let check = BusyCheck {
                method: CheckMethod::Url(Secret::new(url)),
                timeout: Duration::from_secs(10),
            };
            let said = runtime.block_on(busy(&check, &"host3".into()));
            server.join().unwrap();
            said
        };

        assert_eq!(answered("200 OK"), Ok(true));
        assert_eq!(answered("204 No Content"), Ok(false));
        assert!(answered("404 Not Found").unwrap_err().contains("nothing at this address"));
        assert!(answered("503 Busy").unwrap_err().contains("neither 200 nor 204"));
    }

    #[test]
    fn errors_of_a_url_check_name_the_cause_but_not_the_url() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let unused = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let url = format!("http://user:hunter2@{unused}/busy?key=hunter2");
        let check = BusyCheck {
            method: CheckMethod::Url(Secret::new(url)),
            timeout: Duration::from_secs(10),
        };

        let why = runtime.block_on(busy(&check, &"host3".into())).unwrap_err();
        assert!(!why.contains("hunter2") && !why.contains("busy"), "{why}");
        assert!(why.contains("Connection refused"), "{why}");
    }

    #[test]
    fn child_processes_of_a_check_end_with_it() {
        let folder = tempfile::tempdir().unwrap();
        let fifo = folder.path().join("held");
        nix::unistd::mkfifo(&fifo, nix::sys::stat::Mode::S_IRWXU).unwrap();
        let (sender, receiver) = std::sync::mpsc::channel();
        let read = fifo.clone();
        std::thread::spawn(move || sender.send(std::fs::read(read).unwrap().len()));

        // The `sleep` process keeps the other end open as long as it runs.
        let script = format!("sleep 300 > {} & wait", fifo.display());
        let said = said(&["/bin/sh", "-c", &script], 2_000);
        assert!(said.unwrap_err().contains("did not end"));
        assert_eq!(
            receiver.recv_timeout(Duration::from_secs(10)),
            Ok(0),
            "no process holds it any more"
        );
    }

    #[test]
    fn a_check_gets_the_name_of_its_host() {
        assert_eq!(said(&["/bin/sh", "-c", "test $SPOT_HOST = host3"], 10_000), Ok(true));
        assert_eq!(said(&["/bin/sh", "-c", "test {host} = host3"], 10_000), Ok(true));
    }

    /// A backend that records the node names it is given.
    struct Named(BTreeMap<HostName, String>);

    #[spot_backend::async_trait(?Send)]
    impl Backend for Named {
        fn now(&self) -> Moment {
            Moment { civil: jiff::Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO }
        }

        async fn wait_until(&self, _at: Moment) {}

        fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
            self.0 = nodes.clone();
        }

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

    #[test]
    fn a_host_missing_in_the_cluster_is_not_checked() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let answer = tokio::task::LocalSet::new().block_on(&runtime, async {
            let method = CheckMethod::Run(vec!["/bin/sh".into(), "-c".into(), "exit 1".into()]);
            let check = BusyCheck { method, timeout: Duration::from_secs(10) };
            let checks = BTreeMap::from([("users".to_owned(), check)]);
            let known = BTreeSet::from(["host3".into()]);
            let mut backend = WithChecks::new(Named(BTreeMap::new()), checks, known);
            let of = |host: &str| Question::Check { host: host.into(), check: "users".into() };
            let questions = [of("host3"), of("evil.example.org")];

            loop {
                let seen = backend.observe(&questions).await;
                if let [of_known, of_unknown] =
                    questions.each_ref().map(|question| seen.answers.get(question).cloned())
                    && let (Some(of_known), Some(of_unknown)) = (of_known, of_unknown)
                {
                    return (of_known.answer, of_unknown.answer);
                }
                tokio::task::yield_now().await;
            }
        });

        assert_eq!(answer.0, Ok(Answer::Check(false)));
        assert!(answer.1.unwrap_err().why.contains("has no host evil.example.org"));
    }

    #[test]
    fn node_names_reach_the_wrapped_site() {
        let mut backend = WithChecks::new(Named(BTreeMap::new()), BTreeMap::new(), BTreeSet::new());
        let nodes = BTreeMap::from([("host3".into(), "pve-big".to_owned())]);
        backend.name_nodes(&nodes);
        assert_eq!(backend.backend.0, nodes);
    }
}
