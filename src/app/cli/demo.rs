//! `spot demo`: the unchanged service on a simulated cluster, reported line by line.
//!
//! Only the cluster and the commands of one user are simulated. The service is the one of `spot
//! run`: it talks TLS to a server on loopback and wakes hosts by real magic packets. The simulated
//! cluster counts the outcomes independently. Time jumps, so that a day takes seconds. The demo
//! cannot reach the owner's network, because packets go only to the simulated listener.

mod advice;
mod narrator;
mod page;
mod setup;
mod stories;
mod summary;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use jiff::civil::Time;
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};
use narrator::{EventPrinter, Narrator};
use spot_backend::{AnyBackend, Backend, Clock, WorkGuard};
use spot_io::wol::NetworkWaker;
use spot_messages::list;
use spot_model::{Here, HostName, Mode, Tier};
use spot_policy::text::{self, PolicyFile};
use spot_policy::{GuestTraits, Policy};
use spot_pve::{
    Access, ApiAddress, Endpoint, Endpoints, Fingerprint, PveBackend, Secret, TlsTransport, Trust,
};
use spot_service::journal::Journal;
use spot_service::{Command, InboxReceivers, PolicyUpdate, Service, ServiceSettings, Submission};
use spot_sim::{LeapClock, RunningServer, Scripted, World, draw_faults, serve};
use summary::DemoSummary;
use tokio::sync::{Notify, mpsc, oneshot};

use super::bundle::Bundle;
use super::{DemoArgs, simulate};
use crate::check;
use crate::terminal::Exit;
use crate::terminal::output::{self, Console, Style};

/// The defaults without `--policies` and `--world`: three hosts with equal votes on a working day.
const POLICIES: &str = include_str!("../../../policies/homelab.yaml");
const WORLD: &str = include_str!("demo/world.yaml");
/// Any port of this machine.
const LOOPBACK: SocketAddr =
    SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 0);
/// The simulated user sends a command at this time of the first day …
const ASKS_AT: Time = Time::constant(10, 15, 0, 0);
/// … for this long.
const LEASE_LENGTH: Duration = Duration::from_secs(150 * 60);
/// A guest that the API token may not see appears on that host this long before the lease ends …
const HIDES_BEFORE: SignedDuration = SignedDuration::from_mins(10);
/// … and its owner makes it visible this long after that.
const SHOWS_AFTER: SignedDuration = SignedDuration::from_mins(60);
const HIDDEN_GUEST: u32 = 299;
const ASKED_BY: &str = "anna";
/// The number of commands that wait for the next turn.
const MAILBOX: usize = 16;

/// The maximum length of a demo that runs until Ctrl-C.
const DAYS_AT_MOST: u16 = 30;

pub use stories::HELP as STORY;

pub async fn demo(args: &DemoArgs, yes: bool) -> anyhow::Result<Exit> {
    if args.setup {
        return setup::play(yes).await;
    }
    if !args.story.is_empty() {
        return stories::play(&args.story, args.json).await;
    }
    if args.advise {
        return advice::show(args).await;
    }
    let days = args.days.unwrap_or(if args.page.is_some() { DAYS_AT_MOST } else { 1 });
    let bundle = args.bundle.as_deref().map(Bundle::read).transpose()?;
    let (policy, mut world) = match &bundle {
        Some(bundle) => {
            (bundle.policy()?, World::read(&bundle.world()).map_err(anyhow::Error::msg)?)
        }
        None => (policy(args.policies.as_deref())?, world(args.world.as_deref())?),
    };
    if args.policies.is_some() {
        name_unused_rules(&policy, &world);
    }
    let mut cast = DemoRoles::of(&policy, &world);
    if let Some(bundle) = &bundle {
        // With a bundle, no commands are added to those in its journal.
        cast.wanted = None;
        cast.here = bundle.here();
    }
    let scenes = cast.scenes(&world)?;
    world.add_script(scenes);
    if let Some(seed) = args.seed {
        world.add_script(draw_faults(seed, &simulate::fault_scope(&world, days)));
    }
    let cluster = world.cluster().to_owned();
    let standalone = world.is_standalone();
    let start = world.start();
    let end = Duration::from_secs(u64::from(days) * 24 * 3600);

    let clock = LeapClock::among_sockets(start);
    // Time stands still until the service runs.
    let setting_up = clock.working();
    let _leaping = match args.page {
        Some(_) => tokio::task::spawn_local(clock.clone().leap_at_pace(page::pause)),
        None => tokio::task::spawn_local(clock.clone().leap_when_quiet()),
    };
    let world = world.share(&clock);
    let log = args.requests.as_deref().map(simulate::log).transpose()?;
    let serving = serve(world.clone(), LOOPBACK, LOOPBACK, clock.clone(), log)
        .await
        .map_err(anyhow::Error::msg)?;
    let backend = backend(&policy, &serving, clock.clone())?;
    let backend = backend.standalone(standalone);
    let backend = spot_story::with_machines(backend, &world);
    // Without `--page` the web page is optional: if its journal folder cannot be created, the demo
    // runs without it.
    let folder = match args.page {
        Some(_) => Some(page::JournalFolder::new()?),
        None if args.json => None,
        None => page::JournalFolder::new().ok(),
    };
    let store = match &folder {
        Some(folder) => Journal::open(&folder.journal(), &cluster, "spot demo"),
        None => Journal::in_memory(&cluster, "spot demo"),
    };
    let mut store = store.map_err(crate::connect::journal_error)?;
    if let Some(bundle) = &bundle {
        let standing = bundle.entries(&policy);
        store.record(backend.now(), &standing).map_err(crate::connect::journal_error)?;
    }
    let settings = ServiceSettings {
        cluster,
        mode: Mode::Act,
        here: cast.here.clone(),
        price: Some(page::price()),
    };
    let mut service = Service::new(AnyBackend::new(backend), store, settings);
    if let Some(bundle) = &bundle {
        service.set_doors(&bundle.doors());
    }

    let console = Console::stdout(start).in_zone(cast.zone.clone());
    let broken = Arc::new(Notify::new());
    let lines = EventPrinter::new(console.clone(), args.json, args.verbose);
    let story = Narrator::new(lines, world.clone(), broken.clone());
    story.begin(days, &policy, bundle.as_ref())?;
    let telling = tokio::task::spawn_local(story.tell(service.entries().subscribe()));

    let (mailbox, asks) = mpsc::channel(MAILBOX);
    if let Some(folder) = &folder {
        let page = page::open(args.page, folder, &service, mailbox.clone(), &cast.zone).await?;
        tokio::task::spawn_local(page);
    }
    let (news, policies) = mpsc::channel(1);
    let commit = match (&bundle, &args.policies) {
        (Some(_), _) => "bundle".to_owned(),
        (None, Some(_)) => "policies".to_owned(),
        (None, None) => "homelab".to_owned(),
    };
    news.send(PolicyUpdate::Valid { policy: Box::new(policy), commit: commit.into() }).await?;
    let (over, ended) = oneshot::channel();
    let acts = cast.acts(start, days);
    let watch = clock.clone();
    let directing = tokio::task::spawn_local(direct(clock, acts, mailbox, end, over, setting_up));
    let stop = async {
        tokio::select! {
            _ = ended => {}
            () = broken.notified() => {}
            // Without a journal to remove, Ctrl-C simply ends the process.
            _ = spot_service::terminated(), if folder.is_some() => {}
        }
    };
    let (_site, _books) = service.run(InboxReceivers::new(asks, policies), stop).await;
    directing.abort();
    let refusals = telling.await??;
    let tally = world.lock().expect("no code panics while it holds the world").tally();
    let summary = DemoSummary::of(&tally, refusals);
    let length = watch.true_instant().duration_since(start);
    summary.print(&console, args.json, length)?;
    if !args.json && args.bundle.is_none() {
        suggest(&console, args)?;
    }
    Ok(if summary.all_rules_held() { Exit::Success } else { Exit::Failure })
}

/// Ends with the commands that a new user tries next.
fn suggest(console: &Console, args: &DemoArgs) -> anyhow::Result<()> {
    let program = program();
    let all = [
        (
            args.page.is_none(),
            "demo --page 127.0.0.1:8010",
            "watch the demo in the web UI at a slow pace, and try its buttons".to_owned(),
        ),
        (args.seed.is_none(), "demo --seed 7", "the same day with random faults".to_owned()),
        (true, "demo --advise", "see how a policy is found from a month of history".to_owned()),
        (
            true,
            "demo --story FILE",
            "simulate a scenario of your own (`--help` shows how)".to_owned(),
        ),
        (true, "demo --setup", "go through the setup on a simulated cluster".to_owned()),
        (true, "setup", "set spot up for your cluster, beginning with a dry run".to_owned()),
    ];
    let mut out = format!("\n{}\n", console.style(Style::Bold, "What to try next"));
    for (_, command, what) in all.into_iter().filter(|(fits, ..)| *fits) {
        out += &format!("  {what}:\n    {program} {command}\n");
    }
    Ok(output::raw(out.as_bytes())?)
}

/// The program as it was called, because after `cargo run` it is not on the path.
fn program() -> String {
    let program = std::env::args_os().next().unwrap_or_else(|| "spot".into());
    output::plain(&program.to_string_lossy())
}

/// An owner's rules name the guests of another cluster. Without a word, the day would seem to show
/// what these rules do.
fn name_unused_rules(policy: &Policy, world: &World) {
    let rule_of = |guest: &spot_sim::guests::Guest| {
        let (vmid, kind, tags) = (guest.vmid, guest.kind, &guest.tags());
        let (name, pool) = (Some(guest.name.as_str()), guest.pool());
        let rule = policy.guest_rule(&GuestTraits { vmid, kind, name, tags, pool })?;
        Some(policy.rule_number(rule))
    };
    let used: BTreeSet<usize> = world.guests().filter_map(rule_of).collect();
    let unused = (0..policy.guest_rules().len()).filter(|number| !used.contains(number));
    let unused: Vec<String> = unused.map(|number| format!("guests[{number}]")).collect();
    if !unused.is_empty() {
        let sentence = format!(
            "No guest of the simulated cluster matches {rules} of the policies.",
            rules = list(&unused)
        );
        let remedy = "`--bundle` simulates your own cluster, and `--world` any other.".to_owned();
        output::remark(&format!("{sentence} {remedy}"));
    }
}

fn policy(named: Option<&Path>) -> anyhow::Result<Policy> {
    if let Some(path) = named {
        return check::load_policy(path);
    }
    let file = PolicyFile { name: "homelab.yaml".into(), text: POLICIES.into() };
    text::read(&[file]).policy.context("the built-in policies are not valid")
}

fn world(named: Option<&Path>) -> anyhow::Result<World> {
    let text = match named {
        Some(path) => simulate::text(path)?,
        None => WORLD.to_owned(),
    };
    World::read(&text).map_err(anyhow::Error::msg)
}

/// The hosts and guests of the demo, chosen by the policies, so that any home can be shown.
struct DemoRoles {
    /// The host that the simulated user wants on, and when.
    wanted: Option<(HostName, Timestamp)>,
    here: Here,
    zone: TimeZone,
}

impl DemoRoles {
    fn of(policy: &Policy, world: &World) -> DemoRoles {
        let known = |host: &&HostName| world.host(host).is_some();
        let of_tier = |tier: Tier| {
            let hosts = policy.hosts().iter().filter(move |(_, host)| host.tier == tier);
            hosts.map(|(name, _)| name).find(known).cloned()
        };
        let zone = policy.rules().iter().flat_map(|rule| &rule.run).map(|one| one.zone().clone());
        let zone = zone.min_by_key(|zone| zone.iana_name().map(str::to_owned));
        let zone = zone.unwrap_or(TimeZone::UTC);
        let day = world.start().to_zoned(zone.clone()).date();
        let asks_at = day.to_datetime(ASKS_AT).to_zoned(zone.clone()).ok();
        let host = of_tier(Tier::High).or_else(|| of_tier(Tier::Medium));
        DemoRoles {
            wanted: host.zip(asks_at.map(|at| at.timestamp())),
            here: of_tier(Tier::Low).map_or(Here::Outside, Here::Host),
            zone,
        }
    }

    /// Events in the simulated cluster that make the gate refuse something: just before the lease
    /// ends, a guest is started there that the API token may not see.
    fn scenes(&self, world: &World) -> anyhow::Result<Vec<Scripted>> {
        let Some((host, asks_at)) = &self.wanted else { return Ok(Vec::new()) };
        let taken = |vmid: &u32| world.guest(spot_model::Vmid(*vmid)).is_some();
        let vmid = (HIDDEN_GUEST..).find(|vmid| !taken(vmid)).context("every number is taken")?;
        let ends = *asks_at + LEASE_LENGTH;
        let guest = serde_json::json!({
            "vmid": vmid, "kind": "vm", "name": "private", "host": host, "memory_mib": 2048,
            "hidden": true,
        });
        let lines = serde_json::json!([
            {"at": ends - HIDES_BEFORE, "create_guest": guest},
            {"at": ends + SHOWS_AFTER, "show": vmid},
        ]);
        Ok(serde_json::from_value(lines)?)
    }

    /// The commands with their time since the start, the same every day.
    fn acts(&self, start: Timestamp, days: u16) -> Vec<(Duration, Command)> {
        let Some((host, asks_at)) = &self.wanted else { return Vec::new() };
        let Ok(after) = Duration::try_from(asks_at.duration_since(start)) else {
            return Vec::new();
        };
        let up = Command::Up {
            from: None,
            hosts: vec![host.clone()],
            guest: None,
            until: None,
            for_seconds: Some(LEASE_LENGTH.as_secs()),
            because: Some("rendering".into()),
            alone: false,
        };
        let day = Duration::from_secs(24 * 3600);
        (0..days).map(|days| (after + day * u32::from(days), up.clone())).collect()
    }
}

/// Sends each command at its time, and ends the demo.
async fn direct(
    clock: LeapClock,
    acts: Vec<(Duration, Command)>,
    mailbox: mpsc::Sender<Submission>,
    end: Duration,
    over: oneshot::Sender<()>,
    mut working: WorkGuard,
) {
    for (at, ask) in acts {
        working = clock.rest_until(at, working).await;
        let by = ASKED_BY.to_owned();
        // The reply is in the journal, which is printed anyway.
        let asking = Submission { command: ask, by, confirmed: true, reply_to: None };
        if mailbox.send(asking).await.is_err() {
            return;
        }
    }
    let working = clock.rest_until(end, working).await;
    // An error means that the service has ended already.
    let _ = over.send(());
    drop(working);
}

/// The backend as `spot run` builds it, with the data of the simulated server.
fn backend(
    policy: &Policy,
    serving: &RunningServer,
    clock: LeapClock,
) -> anyhow::Result<PveBackend> {
    let (token, secret) = serving.token.clone();
    let mut addresses = BTreeMap::new();
    let mut hosts = BTreeMap::new();
    for (name, url) in &serving.urls {
        let pin = serving.fingerprints.get(name).context("every host has a certificate")?;
        let pin: Fingerprint = pin.parse().map_err(anyhow::Error::msg)?;
        let trust = Trust::Pins(vec![pin]);
        addresses.insert(name.clone(), ApiAddress { url: url.clone(), trust });
        let node = policy.host(name).map_or_else(|| name.to_string(), |host| host.node.clone());
        hosts.insert(name.clone(), Endpoint { node, has_url: true, fixed: true });
    }
    let prefer = hosts.keys().cloned().collect();
    let access = Access { addresses, token: token.clone(), secret: Secret::new(secret) };
    let transport = TlsTransport::new(&access).map_err(anyhow::Error::msg)?;
    let waker = NetworkWaker::new(vec![serving.magic], |name| {
        Err(format!("a demo has no credential called {name}"))
    });
    Ok(PveBackend::new(transport, waker, clock, Endpoints { hosts, prefer, token }))
}
