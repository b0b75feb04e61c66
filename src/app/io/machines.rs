//! A [`Site`] that also sees the machines beside the cluster, and switches by BMC, socket or URL.
//!
//! Each observation asks every machine whether it serves, and adds it to the hosts. It waits only
//! for those that answered last time: one that is off answers by a timeout. A machine counts as off
//! when it has been silent for half a minute, so a lost packet or a restarted service is no
//! shutdown. BMCs are slow, and no turn waits for their readings.

mod link;
mod pbs;
mod redfish;
mod setup;
#[cfg(test)]
mod tests;
mod ways;
mod web;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

use jiff::Timestamp;
use tokio::task::JoinSet;

use spot_model::{Answer, Gap, HostName, HostSeen, Moment, Observation, PowerSeen, Question, Readiness, Reported, Stamped};
use spot_model::request::{Answered, Request, WakeStep};
use spot_backend::link::{Link, Program};
use spot_backend::{Fault, Site};
pub use link::RealLink;
pub use pbs::{may_power_off, tasks};
pub use setup::{Login, Machine, Meter, Off, Probe, Setup, Switch, Url, Way, address_of};
pub use ways::{Reading, read, switch_on};

/// A machine in the same network answers within milliseconds.
const ANSWERS_WITHIN: Duration = Duration::from_secs(3);
/// Turns that follow each other sooner use the same answer.
const ASKED_EVERY: Duration = Duration::from_secs(2);
/// A machine is off once it has been silent for this long, and at least twice.
const SILENT_FOR: Duration = Duration::from_secs(30);
/// For a request to shut down; without an answer by then it is ambiguous.
const REQUEST_LIMIT: Duration = Duration::from_secs(10);
/// Readings further apart prove nothing about the time between them.
const READINGS_APART: Duration = Duration::from_secs(30);
/// Older answers are dropped.
const FORGET_AFTER: Duration = Duration::from_secs(600);
/// How `ssh` ends when the other side closes the connection, as a machine does that shuts down.
const CONNECTION_CLOSED: i32 = 255;

/// The result of probing a machine once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Found {
    /// With the seconds since its boot, if it tells them.
    Serves(Option<u64>),
    Silent(String),
    /// Something answers that may be another machine.
    Stranger(String),
}

/// What is known of one machine.
#[derive(Clone, Default)]
struct Known {
    asked: Option<Moment>,
    asking: bool,
    /// When it booted or else first served, as long as it counts as on.
    up: Option<(Moment, u64)>,
    silent_since: Option<Moment>,
    /// `None` before its first answer, and while the answers may come from a different machine.
    serves: Option<bool>,
    fault: Option<String>,
}

impl Known {
    fn take(&mut self, asked: Moment, found: Found) {
        (self.asking, self.fault) = (false, None);
        match found {
            Found::Serves(uptime) => {
                let told = uptime.map(|seconds| (asked, seconds));
                self.up = told.or(self.up).or(Some((asked, 0)));
                (self.serves, self.silent_since) = (Some(true), None);
            }
            Found::Silent(_) => {
                let since = *self.silent_since.get_or_insert(asked);
                if self.serves != Some(true) || asked.since(since) >= SILENT_FOR {
                    (self.serves, self.up) = (Some(false), None);
                }
            }
            Found::Stranger(why) => (self.serves, self.fault) = (None, Some(why)),
        }
    }

    fn readiness(&self, now: Moment) -> Readiness {
        let up = self.up.filter(|_| self.silent_since.is_none());
        Readiness {
            api: up.is_some(),
            quorate: true,
            uptime_seconds: up.map_or(0, |(at, seconds)| seconds + now.since(at).as_secs()),
            storages_missing: Vec::new(),
            startall_done: Some(true),
            processor: None,
            memory: None,
        }
    }
}

/// The results of the jobs.
#[derive(Default)]
struct Board {
    machines: BTreeMap<HostName, Known>,
    answers: BTreeMap<Question, Stamped>,
    /// Ways that are being read.
    reading: BTreeSet<String>,
    /// The first and the last of the readings in a row that show a way's machine off.
    off: BTreeMap<String, (Moment, Moment)>,
}

impl Board {
    fn read(&mut self, way: &str, asked: Moment, reading: Result<Reading, String>) {
        self.reading.remove(way);
        let row = self.off.remove(way).filter(|(_, last)| asked.since(*last) <= READINGS_APART);
        let answer = reading.map(|Reading { off, milliwatts }| {
            let since = (off == Some(true)).then(|| row.map_or(asked, |(first, _)| first));
            self.off.extend(since.map(|since| (way.to_owned(), (since, asked))));
            Answer::Power(PowerSeen { milliwatts, off_for: since.map(|since| asked.since(since)) })
        });
        let answer = answer.map_err(|why| Gap { what: format!("what {way} shows"), why });
        self.answers.insert(Question::Power(way.to_owned()), Stamped { asked, answer });
    }
}

/// Wraps `site` and adds the machines outside the cluster, with their BMCs and sockets.
pub struct Beside<S, L> {
    site: S,
    setup: Rc<Setup>,
    link: L,
    board: Rc<RefCell<Board>>,
    /// Jobs that no turn waits for; dropping the site aborts them.
    jobs: JoinSet<()>,
}

impl<S: Site, L: Link> Beside<S, L> {
    pub fn new(site: S, setup: Setup, link: L) -> Beside<S, L> {
        Beside { site, setup: Rc::new(setup), link, board: Rc::default(), jobs: JoinSet::new() }
    }

    fn look_at_machines(&mut self, now: Moment, awaited: &mut JoinSet<()>) {
        for (name, machine) in &self.setup.machines {
            let mut board = self.board.borrow_mut();
            let known = board.machines.entry(name.clone()).or_default();
            if known.asking || known.asked.is_some_and(|at| now.since(at) < ASKED_EVERY) {
                continue;
            }
            (known.asked, known.asking) = (Some(now), true);
            let jobs = if known.silent_since.is_none() { &mut *awaited } else { &mut self.jobs };
            let (name, machine) = (name.clone(), machine.clone());
            let (link, board) = (self.link.clone(), self.board.clone());
            jobs.spawn_local(async move {
                let found = look(&link, &name, &machine).await;
                board.borrow_mut().machines.entry(name).or_default().take(now, found);
            });
        }
    }

    fn list_tasks(&self, name: &HostName, asked: Moment, awaited: &mut JoinSet<()>) {
        let (name, setup) = (name.clone(), self.setup.clone());
        let (link, board) = (self.link.clone(), self.board.clone());
        awaited.spawn_local(async move {
            let listed = match setup.machines.get(&name).map(|machine| &machine.probe) {
                Some(Probe::Pbs(api)) => pbs::tasks(&link, name.as_str(), api).await,
                Some(Probe::Tcp(_) | Probe::Url(_)) | None => Err("it has no task list".into()),
            };
            let what = format!("tasks of {name}");
            let answer = listed.map(Answer::MachineTasks).map_err(|why| Gap { what, why });
            board
                .borrow_mut()
                .answers
                .insert(Question::MachineTasks(name), Stamped { asked, answer });
        });
    }

    fn read_way(&mut self, way: &str, asked: Moment) {
        if !self.board.borrow_mut().reading.insert(way.to_owned()) {
            return;
        }
        let (way, setup) = (way.to_owned(), self.setup.clone());
        let (link, board) = (self.link.clone(), self.board.clone());
        self.jobs.spawn_local(async move {
            let reading = read(&link, &setup, &way).await;
            board.borrow_mut().read(&way, asked, reading);
        });
    }

    fn add_to(&self, seen: &mut Observation, questions: &[Question], now: Moment) {
        let mut board = self.board.borrow_mut();
        self.setup.describe(seen);
        for name in seen.machines.keys() {
            let known = board.machines.get(name).cloned().unwrap_or_default();
            let look = HostSeen {
                listed: false,
                addressed: false,
                reported: Reported::Unknown,
                ..HostSeen::plain(name.as_str(), known.serves)
            };
            seen.hosts.insert(name.clone(), look);
            let question = Question::Readiness(name.clone());
            if questions.contains(&question) {
                let answer = Ok(Answer::Readiness(known.readiness(now)));
                board.answers.insert(question, Stamped { asked: now, answer });
            }
            seen.gaps.extend(known.fault.map(|why| Gap { what: format!("machine {name}"), why }));
        }
        board.answers.retain(|_, stamped| now.since(stamped.asked) <= FORGET_AFTER);
        if !board.answers.is_empty() {
            seen.answers.extend(board.answers.clone());
        }
    }

    async fn switch(&self, step: &WakeStep) -> Answered {
        let switched = match step.cut {
            true => ways::cut(&self.link, &self.setup, &step.way).await,
            false => switch_on(&self.link, &self.setup, &step.way).await,
        };
        let by = vec![step.way.clone()];
        switched.map_or_else(|not| not, |()| Answered::Sent { packets: 0, by, but: Vec::new() })
    }
}

impl<S: Site, L: Link> Site for Beside<S, L> {
    fn now(&self) -> Moment {
        self.site.now()
    }

    fn booted(&self) -> Option<Timestamp> {
        self.site.booted()
    }

    async fn wait_until(&self, at: Moment) {
        // A machine that has just fallen silent is asked again in time to count as off.
        let doubted = |known: &Known| known.silent_since.filter(|_| known.serves == Some(true));
        let since = self.board.borrow().machines.values().filter_map(doubted).min();
        let again = since.map(|since| since.plus(SILENT_FOR).max(self.now().plus(ASKED_EVERY)));
        let again = again.filter(|again| again.monotonic < at.monotonic);
        self.site.wait_until(again.unwrap_or(at)).await;
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        if self.setup.is_empty() {
            return self.site.observe(questions).await;
        }
        while self.jobs.try_join_next().is_some() {}
        let (now, mut awaited, mut others) = (self.site.now(), JoinSet::new(), Vec::new());
        self.look_at_machines(now, &mut awaited);
        let mut listed = Vec::new();
        for question in questions {
            match question {
                Question::Readiness(host) if self.setup.machines.contains_key(host) => {}
                Question::MachineTasks(host) => listed.push(host),
                Question::Power(way) => self.read_way(way, now),
                other => others.push(other.clone()),
            }
        }
        let mut seen = self.site.observe(&others).await;
        // Last of all, so that as little time as possible passes until a power-off.
        for host in listed {
            self.list_tasks(host, self.site.now(), &mut awaited);
        }
        while awaited.join_next().await.is_some() {}
        self.add_to(&mut seen, questions, now);
        seen
    }

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        let mut nodes = nodes.clone();
        nodes.retain(|host, _| !self.setup.machines.contains_key(host));
        self.site.name_nodes(&nodes);
    }

    async fn perform(&self, request: &Request) -> Answered {
        match request {
            Request::Wake { by: Some(step), .. } if step.switches() => self.switch(step).await,
            Request::PowerOff { host } if let Some(machine) = self.setup.machines.get(host) => {
                let asked = shut_down(&self.link, host, machine).await;
                asked.map_or_else(|not| not, |()| Answered::Accepted { task: None })
            }
            _ => self.site.perform(request).await,
        }
    }
}

/// Asks once whether a machine serves.
pub async fn look(link: &impl Link, name: &HostName, machine: &Machine) -> Found {
    let found = match &machine.probe {
        Probe::Tcp(address) => {
            link.connect(address, ANSWERS_WITHIN).await.map(|()| Found::Serves(None))
        }
        Probe::Pbs(api) => pbs::uptime(link, name.as_str(), api).await.map(Found::Serves),
        Probe::Url(url) => link.fetch(url.call(name.as_str(), ANSWERS_WITHIN)).await.map(|reply| {
            // A proxy in front of it answers with such an error while it is off.
            match reply.status {
                500.. => Found::Silent(format!("it answers {}", reply.status)),
                _ => Found::Serves(None),
            }
        }),
    };
    found.unwrap_or_else(|fault| match fault {
        Fault::Unreached(why) | Fault::Lost(why) => Found::Silent(why),
        Fault::Untrusted(why) => Found::Stranger(why),
    })
}

/// Asks a machine to shut down in order.
async fn shut_down(link: &impl Link, name: &HostName, machine: &Machine) -> Result<(), Answered> {
    match (&machine.off, &machine.probe) {
        (Some(Off::Url(url)), _) => {
            web::request(link, url.call(name.as_str(), REQUEST_LIMIT)).await
        }
        (Some(Off::Run(words)), _) => {
            let environment = vec![("SPOT_HOST", name.to_string())];
            let program = Program { words: words.clone(), environment, limit: REQUEST_LIMIT };
            let ran = link.run(program).await.map_err(web::unanswered)?;
            let sentence = ways::failure(words.first().map_or("", String::as_str), &ran);
            match ran.code {
                Some(0) => Ok(()),
                Some(CONNECTION_CLOSED) | None => Err(Answered::Ambiguous { sentence }),
                Some(_) => Err(Answered::Refused { sentence }),
            }
        }
        (None, Probe::Pbs(api)) => pbs::shut_down(link, name.as_str(), api, REQUEST_LIMIT).await,
        (None, Probe::Tcp(_) | Probe::Url(_)) => {
            Err(Answered::Refused { sentence: format!("spot.yaml names no `off` for {name}") })
        }
    }
}
