//! The unchanged service in a home whose hosts are real corosync daemons.
//!
//! It runs in the network namespace of the always-on host. It uses TLS to the simulated servers
//! there, and its wake-up packets leave by that host's network card. The card of a host that is off
//! has no address; a raw socket listens on it like firmware, and a wake-up packet starts the
//! daemons. The clock is real time, because corosync supports no other.
//!
//! A service that sees corosync.conf for the first time powers no host off for ten minutes. The
//! journal therefore begins with an earlier run, twenty minutes before by its own clock.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::os::fd::AsRawFd;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Condvar, Mutex};
use std::thread::JoinHandle;
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use nix::sched::{CloneFlags, setns};
use nix::sys::socket::sockopt::ReceiveTimeout;
use nix::sys::socket::{
    AddressFamily, MsgFlags, SockFlag, SockProtocol, SockType, recv, setsockopt, socket,
};
use nix::sys::time::{TimeVal, TimeValLike};
use spot_backend::Clock;
use spot_io::wol::NetworkWaker;
use spot_model::{Here, HostName, Mode};
use spot_planner::status::{EntryView, Published};
use spot_policy::Policy;
use spot_policy::text::{self, PolicyFile};
use spot_pve::{
    Access, ApiAddress, Endpoint, Endpoints, Fingerprint, PveBackend, Secret, TlsTransport, Trust,
};
use spot_service::journal::Journal;
use spot_service::{
    Command, Inbox, InboxReceivers, PolicyUpdate, Service, ServiceSettings, Submission,
};
use spot_sim::{
    Event, Log, Phase, RequestLine, RunningServer, ScaledClock, Scripted, SharedWorld, World, serve,
};
use tokio::sync::{mpsc, oneshot, watch};

use crate::cluster::{Cluster, Device};
use crate::daemons::Daemons;
use crate::lab::{Lab, SERVER, SERVER_NUMBER, until};

/// The host that `spot` runs on.
const HERE: &str = "host1";
/// How long ago the earlier run was: longer than the wait after a change of corosync.conf.
const EARLIER: SignedDuration = SignedDuration::from_mins(20);
/// Boots, drains, reports and stops take seconds; this limit is for a busy machine.
const LIMIT: Duration = Duration::from_secs(180);
/// How often the firmware checks whether the test is over, in milliseconds.
const FIRMWARE_LOOKS_UP: i64 = 200;
/// The largest frame on these cards.
const FRAME_BYTES: usize = 2_048;
const LOOPBACK: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 0);

/// The configuration of a home.
pub struct Plan {
    pub votes: &'static [u32],
    pub device: Option<Device>,
    pub policy: &'static str,
    /// On before the service starts, and quorate together.
    pub on: &'static [&'static str],
}

pub struct Home {
    pub daemons: Daemons,
    pub world: SharedWorld,
    /// Requests to the servers: `GET /nodes/host2/report`.
    asked: Arc<Mutex<Vec<String>>>,
    halt: Arc<(Mutex<Halt>, Condvar)>,
    told: Arc<Mutex<Vec<EntryView>>>,
    publications: watch::Receiver<Arc<Published>>,
    submissions: mpsc::Sender<Submission>,
    stop: Option<oneshot::Sender<()>>,
    over: Arc<AtomicBool>,
    threads: Vec<JoinHandle<()>>,
    _lab: Lab,
}

/// Requests after which the service stands still, once its servers have got all of them.
#[derive(Default)]
struct Halt {
    awaited: Vec<String>,
    still: bool,
}

/// The service stands still, or will, until this is dropped.
pub struct StandingStill(Arc<(Mutex<Halt>, Condvar)>);

impl StandingStill {
    /// Whether the last of the requests has arrived.
    pub fn reached(&self) -> bool {
        let halt = self.0.0.lock().expect("not poisoned");
        halt.still && halt.awaited.is_empty()
    }
}

impl Drop for StandingStill {
    fn drop(&mut self) {
        *self.0.0.lock().expect("not poisoned") = Halt::default();
        self.0.1.notify_all();
    }
}

/// Access to the running service.
type Handed =
    (Arc<Mutex<Vec<EntryView>>>, watch::Receiver<Arc<Published>>, mpsc::Sender<Submission>);

impl Home {
    /// Starts the service with the hosts in `on` up, and all others off.
    pub fn open(plan: &Plan) -> Result<Home, String> {
        let cluster = cluster(plan);
        let lab = Lab::open()?;
        for (name, number) in cluster.names().iter().zip(1..) {
            lab.add(name, number, Some(&mac(number)))?;
        }
        if cluster.device.is_some() {
            lab.add(SERVER, SERVER_NUMBER, None)?;
            lab.start_server()?;
        }

        let daemons = Daemons::over(lab.handle(), &cluster);
        let world = World::read(&world(&cluster))?.over(Box::new(daemons.clone()));
        let world: SharedWorld = Arc::new(Mutex::new(world));
        for host in plan.on {
            apply_event(&world, Event::Press((*host).into()));
        }

        let over = Arc::new(AtomicBool::new(false));
        let mut threads = Vec::new();
        for name in cluster.names() {
            threads.push(firmware(&lab, &name, world.clone(), over.clone())?);
        }

        let (hand, handed) = std::sync::mpsc::channel();
        let (stop, stopped) = oneshot::channel();
        let network = lab.network(HERE)?;
        let asked = Arc::new(Mutex::new(Vec::new()));
        let halt: Arc<(Mutex<Halt>, Condvar)> = Arc::default();
        let service = Living {
            asked: asked.clone(),
            halt: halt.clone(),
            world: world.clone(),
            policy: policy(plan.policy)?,
            over: over.clone(),
        };
        threads.push(std::thread::spawn(move || {
            setns(network, CloneFlags::CLONE_NEWNET).expect("root may visit a network");
            let runtime = tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build()
                .expect("a runtime");
            tokio::task::LocalSet::new().block_on(&runtime, service.live(hand, stopped));
        }));

        let (told, publications, submissions): Handed =
            handed.recv_timeout(LIMIT).map_err(|_| "the service did not begin".to_owned())?;
        let stop = Some(stop);
        Ok(Home {
            daemons,
            world,
            asked,
            halt,
            told,
            publications,
            submissions,
            stop,
            over,
            threads,
            _lab: lab,
        })
    }

    pub fn apply_event(&self, event: Event) {
        apply_event(&self.world, event);
    }

    /// Sends a request to the service.
    pub fn ask(&self, command: Command) {
        let submission = Submission { command, by: "anna".into(), confirmed: true, reply_to: None };
        self.submissions.blocking_send(submission).expect("the service listens");
    }

    pub fn up(&self, hosts: &[&str]) {
        self.up_for(hosts, 3_600);
    }

    pub fn up_for(&self, hosts: &[&str], seconds: u64) {
        let hosts = hosts.iter().map(|host| HostName::from(*host)).collect();
        let for_seconds = Some(seconds);
        self.ask(Command::Up {
            from: None,
            hosts,
            guest: None,
            until: None,
            for_seconds,
            because: None,
            alone: false,
        });
    }

    pub fn down(&self, hosts: &[&str]) {
        let hosts = hosts.iter().map(|host| HostName::from(*host)).collect();
        self.ask(Command::Down {
            hosts,
            until: None,
            for_seconds: Some(3_600),
            leave_others: true,
        });
    }

    /// Stops the service and its servers as soon as these requests have been answered.
    pub fn stand_still_after(&self, requests: &[&str]) -> StandingStill {
        let awaited = requests.iter().map(|request| (*request).to_owned()).collect();
        *self.halt.0.lock().expect("not poisoned") = Halt { awaited, still: true };
        StandingStill(self.halt.clone())
    }

    /// Waits for a condition; the error contains the log so far.
    pub fn wait(&self, what: &str, done: impl FnMut() -> bool) -> Result<(), String> {
        if until(LIMIT, done) {
            return Ok(());
        }
        let gaps = self.publications.borrow().status.gaps.join("; ");
        Err(format!("in {LIMIT:?} it did not happen that {what} (gaps: {gaps})\n{}", self.story()))
    }

    pub fn phase(&self, host: &str) -> Phase {
        let world = self.world.lock().expect("no code panics while it holds the world");
        world.host(&host.into()).expect("a host of the home").phase
    }

    /// Its API answers, and it is quorate with `members` members.
    pub fn is_up(&self, host: &str, members: usize) -> bool {
        self.phase(host) == Phase::Up && self.daemons.company(host) == Some(members)
    }

    /// How often the servers got this request: `GET /nodes/host2/report`.
    pub fn times_asked(&self, request: &str) -> usize {
        let asked = self.asked.lock().expect("not poisoned");
        asked.iter().filter(|asked| *asked == request).count()
    }

    /// Whether the log of the service contains this text.
    pub fn was_told(&self, words: &str) -> bool {
        let told = self.told.lock().expect("not poisoned");
        told.iter().any(|entry| entry.sentence.contains(words))
    }

    /// What blocks actions on `host`, as the service says it.
    pub fn holds(&self, host: &str) -> Vec<String> {
        let published = self.publications.borrow();
        published
            .status
            .hosts
            .iter()
            .find(|shown| shown.name.as_str() == host)
            .into_iter()
            .flat_map(|shown| &shown.holds)
            .map(|hold| format!("{}: {}", hold.code, hold.sentence))
            .collect()
    }

    /// Whether a host stays on because the cluster needs its votes.
    pub fn votes_keep(&self, host: &str) -> bool {
        let published = self.publications.borrow();
        published.status.hosts.iter().filter(|shown| shown.name.as_str() == host).any(|shown| {
            shown
                .reasons
                .iter()
                .map(|reason| reason.code.as_str())
                .chain(shown.holds.iter().map(|hold| hold.code.as_str()))
                .any(|code| matches!(code, "votes" | "votes_short"))
        })
    }

    /// The log of `spot` and of the simulated cluster, in order.
    pub fn story(&self) -> String {
        let told = self.told.lock().expect("not poisoned");
        let mut lines: Vec<(Timestamp, String)> = told
            .iter()
            .map(|entry| (entry.at, format!("spot: {}: {}", entry.who, entry.sentence)))
            .collect();
        let world = self.world.lock().expect("no code panics while it holds the world");
        lines.extend(
            world.log().iter().map(|event| (event.at, format!("{}: {}", event.who, event.what))),
        );

        lines.sort_by_key(|(at, _)| *at);
        lines.iter().map(|(at, line)| format!("{} {line}\n", at.strftime("%H:%M:%S%.3f"))).collect()
    }

    /// Checks that no safety rule was broken, by the simulated cluster's own count.
    pub fn kept_its_promises(&self) -> Result<(), String> {
        let broken = {
            let world = self.world.lock().expect("no code panics while it holds the world");
            world.tally().promises_broken
        };
        if broken.is_empty() { Ok(()) } else { Err(format!("{broken:?}\n{}", self.story())) }
    }

    /// Checks that no quorate host lost quorum.
    pub fn stayed_quorate(&self) -> Result<(), String> {
        self.kept_its_promises()?;
        let (lost, looks) = self.daemons.lost();
        if lost.is_empty() && looks > 0 {
            return Ok(());
        }
        Err(format!(
            "Quorate: No was seen in {looks} looks on {}\n{}",
            lost.join("; "),
            self.story()
        ))
    }
}

impl Drop for Home {
    fn drop(&mut self) {
        self.over.store(true, Ordering::Relaxed);
        drop(self.stop.take());
        for thread in self.threads.drain(..) {
            // A panic in the thread was printed already.
            let _ = thread.join();
        }
    }
}

/// Applies an event to the simulated cluster at once.
fn apply_event(world: &SharedWorld, event: Event) {
    let mut world = world.lock().expect("no code panics while it holds the world");
    world.add_script(vec![Scripted::after(Duration::ZERO, event)]);
}

fn mac(number: u32) -> String {
    format!("a8:a1:59:00:00:{number:02x}")
}

fn cluster(plan: &Plan) -> Cluster {
    let nodes = plan.votes.iter().zip(1..).map(|(votes, at)| (format!("host{at}"), *votes));
    Cluster {
        nodes: nodes.collect(),
        quorum: BTreeMap::new(),
        device: plan.device.clone(),
        config_version: 1,
    }
}

/// A simulated cluster with these hosts, all off, with short boot times.
fn world(cluster: &Cluster) -> String {
    let host = |((name, votes), number): (&(String, u32), u32)| {
        serde_json::json!({
            "name": name, "votes": votes, "mac": mac(number), "state": "off",
            "address": crate::lab::ring_address(number), "always_on": name == HERE,
            "boot_seconds": 5, "api_seconds": 2, "shutdown_seconds": 14, "report_seconds": 2,
        })
    };
    let hosts: Vec<serde_json::Value> = cluster.nodes.iter().zip(1..).map(host).collect();

    let mut world = serde_json::json!({
        "cluster": "lab", "start": "2026-01-05T12:00:00Z", "config_version": 1, "hosts": hosts,
        "storages": [{ "name": "nas", "shared": true, "kind": "nfs" }],
        "guests": [{
            "vmid": 201, "kind": "vm", "name": "desktop", "host": HERE, "memory_mib": 256,
            "disks": [{ "storage": "nas" }],
        }],
    });
    if let Some(device) = &cluster.device {
        world["qdevice"] = serde_json::json!({
            "algorithm": device.algorithm, "votes": device.votes,
            "server": crate::lab::backstage_address(SERVER_NUMBER),
        });
    }
    world.to_string()
}

fn policy(text: &str) -> Result<Policy, String> {
    let reading = text::read(&[PolicyFile { name: "home.yaml".into(), text: text.to_owned() }]);
    let faults = reading.faults.iter().map(|fault| format!("{}: {}", fault.line, fault.message));
    reading.policy.ok_or_else(|| faults.collect::<Vec<_>>().join("; "))
}

/// Listens on a card like its firmware, and passes every frame to the simulated machine.
fn firmware(
    lab: &Lab,
    name: &str,
    world: SharedWorld,
    over: Arc<AtomicBool>,
) -> Result<JoinHandle<()>, String> {
    let network = lab.network(name)?;
    Ok(std::thread::spawn(move || {
        setns(network, CloneFlags::CLONE_NEWNET).expect("root may visit a network");
        let nic = socket(
            AddressFamily::Packet,
            SockType::Raw,
            SockFlag::SOCK_CLOEXEC,
            SockProtocol::EthAll,
        )
        .expect("root may listen on a card");
        setsockopt(&nic, ReceiveTimeout, &TimeVal::milliseconds(FIRMWARE_LOOKS_UP))
            .expect("a socket can be given patience");

        let mut frame = [0; FRAME_BYTES];
        while !over.load(Ordering::Relaxed) {
            // A timeout, or a card that is being configured.
            let heard = recv(nic.as_raw_fd(), &mut frame, MsgFlags::empty());
            let Ok(bytes) = heard else { continue };
            // Most frames are corosync's own; only possible wake-up packets are passed on.
            if frame[..bytes].windows(6).any(|window| window == [0xff; 6]) {
                let mut world = world.lock().expect("no code panics while it holds the world");
                world.magic_packet(&frame[..bytes]);
            }
        }
    }))
}

/// The service and the servers that it uses, in the network namespace of its host.
struct Living {
    world: SharedWorld,
    asked: Arc<Mutex<Vec<String>>>,
    halt: Arc<(Mutex<Halt>, Condvar)>,
    policy: Policy,
    over: Arc<AtomicBool>,
}

impl Living {
    async fn live(self, hand: std::sync::mpsc::Sender<Handed>, stopped: oneshot::Receiver<()>) {
        let start = self.world.lock().expect("no code panics while it holds the world").start();
        let clock = ScaledClock::new(start, 1.0).expect("real time");
        let asked = self.asked.clone();
        let halt = self.halt.clone();
        let log: Log = Arc::new(move |line: &RequestLine| {
            let request = format!("{} {}", line.method, line.path);
            let mut now = halt.0.lock().expect("not poisoned");
            now.awaited.retain(|awaited| *awaited != request);
            asked.lock().expect("not poisoned").push(request);
            // The service and its servers share this thread.
            let still = |halt: &mut Halt| halt.still && halt.awaited.is_empty();
            drop(halt.1.wait_while(now, still).expect("not poisoned"));
        });

        let serving = serve(self.world.clone(), LOOPBACK, LOOPBACK, clock, Some(log))
            .await
            .expect("loopback is up");
        self.host_answers(&clock).await;

        let folder = tempfile::tempdir().expect("a folder for the journal");
        let journal = folder.path().join("journal.sqlite");
        let earlier = ScaledClock::new(start - EARLIER, 1.0).expect("real time");
        self.service(&serving, earlier, &journal).turn(Inbox::default()).await;

        let service = self.service(&serving, clock, &journal);
        let (submissions, mailbox) = mpsc::channel(8);
        let (updates, policies) = mpsc::channel(1);
        let policy = Box::new(self.policy.clone());
        updates
            .send(PolicyUpdate::Valid { policy, commit: "home".into() })
            .await
            .expect("it listens");

        let told = Arc::new(Mutex::new(Vec::new()));
        let mut entries = service.entries().subscribe();
        let telling = told.clone();
        tokio::task::spawn_local(async move {
            while let Ok(entry) = entries.recv().await {
                telling.lock().expect("not poisoned").push(entry);
            }
        });

        let _ = hand.send((told, service.published(), submissions));
        let stop = async {
            // A dropped sender also means stop.
            let _ = stopped.await;
        };
        service.run(InboxReceivers::new(mailbox, policies), stop).await;
    }

    async fn host_answers(&self, clock: &ScaledClock) {
        let answers = || {
            let world = self.world.lock().expect("no code panics while it holds the world");
            let up = |host: &spot_sim::power::Host| host.phase == Phase::Up;
            world.quorate(&HERE.into()) && world.host(&HERE.into()).is_some_and(up)
        };
        while !answers() && !self.over.load(Ordering::Relaxed) {
            let soon = clock.now().monotonic + Duration::from_millis(100);
            drop(clock.sleep_until(soon, clock.working()).await);
        }
    }

    fn service(
        &self,
        serving: &RunningServer,
        clock: ScaledClock,
        journal: &Path,
    ) -> Service<PveBackend> {
        let (token, secret) = serving.token.clone();
        let mut addresses = BTreeMap::new();
        let mut hosts = BTreeMap::new();
        for (name, url) in &serving.urls {
            let pin: Fingerprint = serving.fingerprints[name].parse().expect("a fingerprint");
            let trust = Trust::Pins(vec![pin]);
            addresses.insert(name.clone(), ApiAddress { url: url.clone(), trust });
            hosts.insert(
                name.clone(),
                Endpoint { node: name.to_string(), has_url: true, fixed: true },
            );
        }

        let access = Access { addresses, token: token.clone(), secret: Secret::new(secret) };
        let transport = TlsTransport::new(&access).expect("TLS can be set up");
        // Sends by every card, as in a real home.
        let waker = NetworkWaker::new(Vec::new(), |name| Err(format!("no credential {name}")));
        let endpoints = Endpoints { hosts, prefer: vec![HERE.into()], token };
        let backend = PveBackend::new(transport, waker, clock, endpoints);

        // A child process started by another thread may hold the lock of the earlier run until its
        // exec.
        let mut store = Err("not opened yet".to_owned());
        until(LIMIT, || {
            store = Journal::open(journal, "lab", "test").map_err(|fault| fault.to_string());
            store.is_ok()
        });
        let store = store.expect("the journal opens");

        let here = Here::Host(HERE.into());
        Service::new(
            backend,
            store,
            ServiceSettings { cluster: "lab".into(), mode: Mode::Act, here, price: None },
        )
    }
}
