//! A [`Backend`] that also sees the machines beside the cluster, and switches by BMC, plug or
//! URL.
//!
//! Each observation asks every machine whether it serves, and adds it to the hosts. It waits only
//! for those that answered last time: one that is off answers by a timeout. A machine counts as off
//! when it has been silent for half a minute, so a lost packet or a restarted service is no
//! shutdown. BMCs are slow, and no turn waits for their readings.

mod ipmi;
mod link;
mod pbs;
mod plug;
mod reading;
mod redfish;
mod setup;
mod shutdown;
mod switch;
#[cfg(test)]
mod tests;
mod ways;
mod web;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

use jiff::Timestamp;
pub use link::RealLink;
pub use pbs::{Permission, Work, missing_permissions, work};
pub use reading::PowerReading;
pub use redfish::SYSTEMS as REDFISH_SYSTEMS;
pub use setup::{
    HttpAuth, HttpEndpoint, HttpSwitch, HttpValue, MachineConfig, MachineProbe, MachinesConfig,
    PlugFirmware, PowerAction, PowerDevice, SmartPlug, SwitchControl, SwitchUrls,
};
pub use shutdown::{ssh_login, try_login};
use spot_backend::link::{MachineLink, WebCall};
use spot_backend::{Backend, TransportError};
use spot_model::machine::{DeniedAccess, PLUG_OFF_DURATION};
use spot_model::request::{Request, RequestResult, WakeStep};
use spot_model::{
    Answer, Gap, HostName, Moment, Observation, ObservedHost, ObservedPower, Question, Readiness,
    ReportedStatus, SendErrors, StampedAnswer, WolTargets,
};
use tokio::task::JoinSet;
use ways::Ways;
pub use ways::{read, switch_on};

use crate::request_log::{logged, ok};

/// A machine in the same network answers within milliseconds.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
/// Turns that follow each other sooner use the same answer.
const PROBE_INTERVAL: Duration = Duration::from_secs(2);
/// How often the token of a backup server is checked while the server is on.
const TOKEN_CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// A machine is off once it has been silent for this long, and at least twice.
const SILENCE_UNTIL_OFF: Duration = Duration::from_secs(30);
/// Readings further apart prove nothing about the time between them.
const MAX_READING_GAP: Duration = Duration::from_secs(30);
/// Older answers are dropped.
const MAX_ANSWER_AGE: Duration = Duration::from_secs(600);

/// The result of probing a machine once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProbeResult {
    /// With the seconds since its boot, if it tells them.
    Serves(Option<u64>),
    Silent(String),
    /// Something answers that may be another machine.
    Stranger(String),
}

/// What is known of one machine.
#[derive(Clone, Default)]
struct MachineState {
    asked: Option<Moment>,
    is_probing: bool,
    /// A moment and the uptime in seconds at that moment, while the machine counts as on. If it
    /// reports no uptime, that is counted from its first answer.
    up: Option<(Moment, u64)>,
    silent_since: Option<Moment>,
    /// `None` before its first answer, and while the answers may come from a different machine.
    serves: Option<bool>,
    fault: Option<String>,
    token_checked: Option<Moment>,
    /// It is kept while the machine is off, because a shutdown does not fix a token.
    denied: DeniedAccess,
}

impl MachineState {
    fn record_probe(&mut self, asked: Moment, found: ProbeResult) {
        self.is_probing = false;
        self.fault = None;
        match found {
            ProbeResult::Serves(uptime) => {
                let reported_uptime = uptime.map(|seconds| (asked, seconds));
                self.up = reported_uptime.or(self.up).or(Some((asked, 0)));
                self.serves = Some(true);
                self.silent_since = None;
            }
            ProbeResult::Silent(_) => {
                let since = *self.silent_since.get_or_insert(asked);
                if self.serves != Some(true) || asked.since(since) >= SILENCE_UNTIL_OFF {
                    self.serves = Some(false);
                    self.up = None;
                }
            }
            ProbeResult::Stranger(why) => {
                self.serves = None;
                self.fault = Some(why);
            }
        }
    }

    fn readiness(&self, now: Moment) -> Readiness {
        let up = if self.silent_since.is_none() { self.up } else { None };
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
struct MachineReadings {
    machines: BTreeMap<HostName, MachineState>,
    answers: BTreeMap<Question, StampedAnswer>,
    /// Ways that are being read.
    reading: BTreeSet<String>,
    /// By way, while its readings show the machine off.
    off_streaks: BTreeMap<String, OffStreak>,
    /// When each plug was last switched off.
    cut: BTreeMap<String, Moment>,
    paths: redfish::KnownPaths,
}

/// Consecutive readings that all show a machine off.
struct OffStreak {
    first: Moment,
    last: Moment,
}

impl MachineReadings {
    fn record_reading(&mut self, way: &str, asked: Moment, reading: Result<PowerReading, String>) {
        self.reading.remove(way);

        // The streak ends here, unless this reading continues it.
        let streak = self
            .off_streaks
            .remove(way)
            .filter(|streak| asked.since(streak.last) <= MAX_READING_GAP);

        let answer = reading
            .map(|PowerReading { off, milliwatts }| {
                let mut off_for = None;
                if off == Some(true) {
                    let first = streak.map_or(asked, |streak| streak.first);
                    self.off_streaks.insert(way.to_owned(), OffStreak { first, last: asked });
                    off_for = Some(asked.since(first));
                }
                Answer::Power(ObservedPower { milliwatts, off_for })
            })
            .map_err(|why| Gap { what: format!("what {way} shows"), why });
        self.answers.insert(Question::Power(way.to_owned()), StampedAnswer { asked, answer });
    }
}

/// Wraps a backend and adds the machines outside the cluster, with their BMCs and plugs.
pub struct WithMachines<S, L> {
    backend: S,
    setup: Rc<MachinesConfig>,
    link: L,
    cache: Rc<RefCell<MachineReadings>>,
    /// Jobs that no turn waits for; dropping the backend aborts them.
    jobs: JoinSet<()>,
}

impl<S: Backend, L: MachineLink> WithMachines<S, L> {
    pub fn new(backend: S, setup: MachinesConfig, link: L) -> WithMachines<S, L> {
        WithMachines {
            backend,
            setup: Rc::new(setup),
            link,
            cache: Rc::default(),
            jobs: JoinSet::new(),
        }
    }

    /// Applies the machines and ways of a new `spot.yaml`, and returns the wrapped backend. The
    /// state of a machine is kept only if its probe is unchanged.
    pub fn reconfigure(&mut self, setup: MachinesConfig, link: L) -> &mut S {
        if setup != *self.setup {
            let mut machines = std::mem::take(&mut self.cache.borrow_mut().machines);
            let probe = |all: &MachinesConfig, name: &HostName| {
                all.machines.get(name).map(|machine| machine.probe.clone())
            };
            machines.retain(|name, _| probe(&setup, name) == probe(&self.setup, name));
            // Jobs that are under way write to the former cache.
            machines.values_mut().for_each(|known| known.is_probing = false);

            let cut = self.cache.borrow().cut.clone();
            let cache = MachineReadings { machines, cut, ..MachineReadings::default() };
            self.cache = Rc::new(RefCell::new(cache));
            self.setup = Rc::new(setup);
            self.link = link;
        }
        &mut self.backend
    }

    fn probe_machines(&mut self, now: Moment, awaited: &mut JoinSet<()>) {
        for (name, machine) in &self.setup.machines {
            let mut cache = self.cache.borrow_mut();
            let known = cache.machines.entry(name.clone()).or_default();
            if known.is_probing || known.asked.is_some_and(|at| now.since(at) < PROBE_INTERVAL) {
                continue;
            }
            known.asked = Some(now);
            known.is_probing = true;

            let jobs = if known.silent_since.is_none() { &mut *awaited } else { &mut self.jobs };
            let name = name.clone();
            let machine = machine.clone();
            let link = self.link.clone();
            let cache = self.cache.clone();
            jobs.spawn_local(async move {
                let found = probe_machine(&link, &name, &machine).await;
                cache.borrow_mut().machines.entry(name).or_default().record_probe(now, found);
            });
        }
    }

    /// Checks the tokens of the backup servers that are on, so that a power-off that would be
    /// refused is not announced. No turn waits for that, because a wrong secret takes seconds.
    fn check_tokens(&mut self, now: Moment) {
        for (name, machine) in &self.setup.machines {
            let MachineProbe::Pbs(api) = &machine.probe else { continue };
            let mut cache = self.cache.borrow_mut();
            let known = cache.machines.entry(name.clone()).or_default();
            let is_due = known.token_checked.is_none_or(|at| now.since(at) >= TOKEN_CHECK_INTERVAL);
            if known.serves != Some(true) || !is_due {
                continue;
            }
            known.token_checked = Some(now);

            let name = name.clone();
            let api = api.clone();
            let link = self.link.clone();
            let cache = self.cache.clone();
            self.jobs.spawn_local(async move {
                if let Some(denied) = pbs::denied_access(&link, name.as_str(), &api).await {
                    cache.borrow_mut().machines.entry(name).or_default().denied = denied;
                }
            });
        }
    }

    fn list_tasks(&self, name: &HostName, asked: Moment, awaited: &mut JoinSet<()>) {
        let name = name.clone();
        let setup = self.setup.clone();
        let link = self.link.clone();
        let cache = self.cache.clone();

        awaited.spawn_local(async move {
            let listed = match setup.machines.get(&name).map(|machine| &machine.probe) {
                Some(MachineProbe::Pbs(api)) => {
                    pbs::work(&link, name.as_str(), api).await.map(Work::into_sentences)
                }
                Some(MachineProbe::Tcp(_) | MachineProbe::Url(_)) | None => {
                    Err("it has no task list".into())
                }
            };
            let what = format!("tasks of {name}");
            let answer = listed.map(Answer::MachineTasks).map_err(|why| Gap { what, why });
            cache
                .borrow_mut()
                .answers
                .insert(Question::MachineTasks(name), StampedAnswer { asked, answer });
        });
    }

    fn read_way(&mut self, way: &str, asked: Moment) {
        // Any command, even one that only reads, may end the delay that Tasmota is counting.
        let cut =
            self.cache.borrow().cut.get(way).is_some_and(|at| asked.since(*at) < PLUG_OFF_DURATION);
        if cut || !self.cache.borrow_mut().reading.insert(way.to_owned()) {
            return;
        }

        let way = way.to_owned();
        let setup = self.setup.clone();
        let link = self.link.clone();
        let cache = self.cache.clone();
        self.jobs.spawn_local(async move {
            let paths = cache.borrow().paths.clone();
            let reading = Ways { link: &link, setup: &setup, paths: &paths }.read(&way).await;
            cache.borrow_mut().record_reading(&way, asked, reading);
        });
    }

    fn add_to(&self, seen: &mut Observation, questions: &[Question], now: Moment) {
        let mut cache = self.cache.borrow_mut();
        self.setup.describe(seen);

        for (name, machine) in &mut seen.machines {
            let known = cache.machines.get(name).cloned().unwrap_or_default();
            machine.denied = known.denied.clone();
            // A machine with its own `off` is not shut down through its API.
            if self.setup.machines.get(name).is_some_and(|config| config.off.is_some()) {
                machine.denied.shutdown = None;
            }

            let host = ObservedHost {
                listed: false,
                has_url: false,
                reported: ReportedStatus::Unknown,
                ..ObservedHost::plain(name.as_str(), known.serves)
            };
            seen.hosts.insert(name.clone(), host);

            let question = Question::Readiness(name.clone());
            if questions.contains(&question) {
                let answer = Ok(Answer::Readiness(known.readiness(now)));
                cache.answers.insert(question, StampedAnswer { asked: now, answer });
            }
            seen.gaps.extend(known.fault.map(|why| Gap { what: format!("machine {name}"), why }));
        }

        cache.answers.retain(|_, stamped| now.since(stamped.asked) <= MAX_ANSWER_AGE);
        if !cache.answers.is_empty() {
            seen.answers.extend(cache.answers.clone());
        }
    }

    async fn switch(&self, step: &WakeStep) -> RequestResult {
        let paths = self.cache.borrow().paths.clone();
        let ways = Ways { link: &self.link, setup: &self.setup, paths: &paths };
        let switched = if step.cut {
            ways.cut_power(&step.way).await
        } else {
            ways.switch_on(&step.way).await
        };
        if step.cut {
            self.cache.borrow_mut().cut.insert(step.way.clone(), self.backend.now());
        }

        let via = vec![step.way.clone()];
        match switched {
            Ok(()) => RequestResult::Sent { packets: 0, via, failures: Vec::new() },
            Err(failure) => failure,
        }
    }
}

#[spot_backend::async_trait(?Send)]
impl<S: Backend, L: MachineLink> Backend for WithMachines<S, L> {
    fn now(&self) -> Moment {
        self.backend.now()
    }

    fn booted(&self) -> Option<Timestamp> {
        self.backend.booted()
    }

    async fn wait_until(&self, at: Moment) {
        // A machine that has just fallen silent is asked again in time to count as off.
        let silent_since = self
            .cache
            .borrow()
            .machines
            .values()
            .filter(|machine| machine.serves == Some(true))
            .filter_map(|machine| machine.silent_since)
            .min();
        let next_probe = silent_since
            .map(|since| since.plus(SILENCE_UNTIL_OFF).max(self.now().plus(PROBE_INTERVAL)))
            .filter(|next_probe| next_probe.monotonic < at.monotonic);

        self.backend.wait_until(next_probe.unwrap_or(at)).await;
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        if self.setup.is_empty() {
            return self.backend.observe(questions).await;
        }

        while self.jobs.try_join_next().is_some() {}

        let now = self.backend.now();
        let mut awaited = JoinSet::new();
        self.probe_machines(now, &mut awaited);
        self.check_tokens(now);

        let mut others = Vec::new();
        let mut listed = Vec::new();
        for question in questions {
            match question {
                Question::Readiness(host) if self.setup.machines.contains_key(host) => {}
                Question::MachineTasks(host) => listed.push(host),
                Question::Power(way) => self.read_way(way, now),
                other => others.push(other.clone()),
            }
        }

        let mut seen = self.backend.observe(&others).await;

        // The tasks of machines are read after the cluster, so that the list is as fresh as
        // possible when a power-off is based on it.
        for host in listed {
            self.list_tasks(host, self.backend.now(), &mut awaited);
        }
        while awaited.join_next().await.is_some() {}

        self.add_to(&mut seen, questions, now);
        seen
    }

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        let mut nodes = nodes.clone();
        nodes.retain(|host, _| !self.setup.machines.contains_key(host));
        self.backend.name_nodes(&nodes);
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        self.backend.check_senders(targets)
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        match request {
            Request::Wake { step: Some(step), .. } if step.uses_power_device() => {
                self.switch(step).await
            }
            Request::PowerOff { host } if let Some(machine) = self.setup.machines.get(host) => {
                match shutdown::shut_down(&self.link, host, machine).await {
                    Ok(()) => RequestResult::Accepted { task: None },
                    Err(failure) => failure,
                }
            }
            _ => self.backend.perform(request).await,
        }
    }
}

/// Asks once whether a machine serves.
pub async fn probe_machine(
    link: &impl MachineLink,
    name: &HostName,
    machine: &MachineConfig,
) -> ProbeResult {
    let found = match &machine.probe {
        MachineProbe::Tcp(address) => {
            let connected = link.connect(address, ANSWER_TIMEOUT);
            logged("device", name.as_str(), connected, ok).await.map(|()| ProbeResult::Serves(None))
        }
        MachineProbe::Pbs(api) => {
            pbs::uptime(link, name.as_str(), api).await.map(ProbeResult::Serves)
        }
        MachineProbe::Url(url) => {
            let call = WebCall { status_only: true, ..url.call(name.as_str(), ANSWER_TIMEOUT) };
            link.fetch(call).await.map(|reply| {
                // A proxy in front of it answers with such an error while it is off.
                match reply.status {
                    500.. => ProbeResult::Silent(format!("it responds with {}", reply.status)),
                    _ => ProbeResult::Serves(None),
                }
            })
        }
    };

    found.unwrap_or_else(|fault| match fault {
        TransportError::Unreached(why) | TransportError::Lost(why) => ProbeResult::Silent(why),
        TransportError::Untrusted(why) => ProbeResult::Stranger(why),
    })
}
