//! `spot demo`: the unchanged service on a simulated cluster, reported line by line.
//!
//! Only the cluster and the commands of one user are simulated. The service and its client of PVE
//! are those of `spot run`. The simulated cluster counts the outcomes independently. Time jumps, so
//! that a day takes seconds. The demo cannot reach the owner's network, because requests and
//! wake-up packets stay in memory.

mod advice;
mod hours;
mod narrator;
mod pace;
mod page;
mod script;
mod setup;
mod stories;
mod summary;
#[cfg(test)]
mod tests;
mod wording;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use jiff::Timestamp;
use narrator::{EventPrinter, Format, Narrator, UserEvent};
use pace::{Publications, SkippingBackend};
use script::{Script, UserCommand};
use serde_json::Value;
use spot_backend::{AnyBackend, Backend, Clock, WorkGuard};
use spot_messages::list;
use spot_model::{HostName, Mode, Tier};
use spot_planner::status::{CommandState, Published};
use spot_policy::text::{self, PolicyFile};
use spot_policy::{GuestTraits, Policy};
use spot_pve::{Endpoint, Endpoints, PveBackend};
use spot_service::journal::{Journal, JournalStore};
use spot_service::{InboxReceivers, PolicyUpdate, Service, ServiceSettings, Submission};
use spot_sim::{
    LeapClock, Log, MemoryTransport, MemoryWaker, SharedWorld, Tally, World, draw_faults,
};
use summary::DemoSummary;
use tokio::sync::{Notify, mpsc, oneshot, watch};

use super::bundle::Bundle;
use super::{DemoArgs, simulate};
use crate::check;
use crate::connect::journal_error;
use crate::terminal::Exit;
use crate::terminal::output::{self, Console, Style};

/// The defaults without `--policies` and `--world`: three hosts with equal votes on a working day.
const POLICIES: &str = include_str!("../../../policies/homelab.yaml");
const WORLD: &str = include_str!("demo/world.yaml");
/// This long after a command, the service knows whether it can be carried out.
const JUDGED_WITHIN: Duration = Duration::from_secs(40);
/// The number of commands that wait for the next turn.
const MAILBOX_SIZE: usize = 16;

/// The maximum length of a demo that runs until Ctrl-C.
const DAYS_AT_MOST: u16 = 30;

pub use stories::HELP as STORY_HELP;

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
    play(args, Home::read(args)?).await
}

/// The cluster of a demo, its policy, and what happens there.
struct Home {
    policy: Policy,
    world: World,
    script: Script,
    bundle: Option<Bundle>,
    days: u16,
}

impl Home {
    fn read(args: &DemoArgs) -> anyhow::Result<Home> {
        let days = args.days.unwrap_or(if args.page.is_some() { DAYS_AT_MOST } else { 1 });
        let bundle = args.bundle.as_deref().map(Bundle::read).transpose()?;
        let policy = match &bundle {
            Some(bundle) => bundle.policy()?,
            None => policy(args.policies.as_deref())?,
        };
        let world = match (&bundle, &args.world) {
            (Some(bundle), _) => bundle.world(),
            (None, Some(path)) => simulate::read_text(path)?,
            (None, None) => built_in_world(&policy)?,
        };
        let mut world = World::read(&world).map_err(anyhow::Error::msg)?;
        if args.policies.is_some() {
            warn_of_unused_rules(&policy, &world);
        }
        let mut script = Script::new(&policy, &world);
        if let Some(bundle) = &bundle {
            // With a bundle, no commands are added to those in its journal.
            script = script.without_people(bundle.here());
        }
        world.add_script(script.cluster_events(&policy)?);
        if let Some(seed) = args.seed {
            world.add_script(draw_faults(seed, &simulate::fault_scope(&world, days)));
        }
        Ok(Home { policy, world, script, bundle, days })
    }
}

async fn play(args: &DemoArgs, home: Home) -> anyhow::Result<Exit> {
    let Home { policy, world, script, bundle, days } = home;
    let start = world.start();
    let (clock, setting_up) = start_clock(start, args.page.is_some());
    let cluster = world.cluster().to_owned();
    let world = world.share(&clock);
    let log = args.requests.as_deref().map(simulate::request_log).transpose()?;
    let publications = Publications::default();
    let backend = backend(&policy, &world, &clock, log);
    let backend = SkippingBackend::new(backend, world.clone(), publications.clone());
    let folder = args.page.map(|_| page::JournalFolder::new()).transpose()?;
    let store = journal(folder.as_ref(), &cluster)?;
    let here = script.here.clone();
    let settings = ServiceSettings { cluster, mode: Mode::Act, here, price: Some(page::price()) };
    let service = new_service(backend, store, settings, &policy, bundle.as_ref())?;
    let published = service.published();

    let console = Console::stdout(start).in_zone(script.zone.clone());
    let output_closed = Arc::new(Notify::new());
    let printer = EventPrinter::new(console.clone(), event_format(args));
    let (user_events, user_event_receiver) = mpsc::unbounded_channel();
    let narrator =
        Narrator::new(printer, world.clone(), user_event_receiver, output_closed.clone());
    narrator.print_introduction(days, &policy, bundle.as_ref())?;
    let narrating = tokio::task::spawn_local(narrator.narrate(service.entries().subscribe()));

    let (mailbox, submissions) = mpsc::channel(MAILBOX_SIZE);
    if let Some((listen, folder)) = args.page.zip(folder.as_ref()) {
        let page = page::open(listen, folder, &service, mailbox.clone(), &script.zone).await?;
        tokio::task::spawn_local(page);
    } else {
        // This switches the skipping of idle turns on. A page needs a clock that runs evenly.
        publications.get_or_init(|| published.clone());
    }
    let (policy_sender, policies) = mpsc::channel(1);
    let commit = policy_name(args).to_owned().into();
    policy_sender.send(PolicyUpdate::Valid { policy: Box::new(policy), commit }).await?;
    let (end_sender, ended) = oneshot::channel();
    let length = Duration::from_hours(24) * u32::from(days);
    let user = User { clock: clock.clone(), mailbox, published: published.clone(), user_events };
    let user_task = user.send_commands(script.commands(days), length, end_sender, setting_up);
    let user_task = tokio::task::spawn_local(user_task);
    let stop = wait_for_end(ended, &output_closed, folder.is_some());
    let (_backend, store) = service.run(InboxReceivers::new(submissions, policies), stop).await;
    user_task.abort();
    let refusals = narrating.await??;
    let tally = world.lock().expect("no code panics while it holds the world").tally();
    let summary = DemoSummary::new(&tally, refusals);
    if args.json {
        summary.print_json()?;
    } else {
        let published = published.borrow().clone();
        print_hours(&console, &store, &published, &tally, start..clock.true_instant())?;
        summary.print_briefly(&console)?;
        if bundle.is_none() {
            suggest(&console, args)?;
        }
    }
    Ok(if summary.all_rules_held() { Exit::Success } else { Exit::Failure })
}

fn event_format(args: &DemoArgs) -> Format {
    if args.json {
        Format::Json
    } else if args.verbose {
        Format::FullLog
    } else {
        Format::Outcomes
    }
}

/// Starts the simulated clock. It stands still until the returned guard is dropped, so that no time
/// passes before the service runs.
fn start_clock(start: Timestamp, has_page: bool) -> (LeapClock, WorkGuard) {
    let clock = LeapClock::among_sockets(start);
    let setting_up = clock.working();
    if has_page {
        tokio::task::spawn_local(clock.clone().leap_at_pace(page::pause));
    } else {
        tokio::task::spawn_local(clock.clone().leap_when_quiet());
    }
    (clock, setting_up)
}

/// The service of the demo. With a bundle, it begins with that bundle's journal and doors.
fn new_service(
    backend: impl Backend + 'static,
    mut store: JournalStore,
    settings: ServiceSettings,
    policy: &Policy,
    bundle: Option<&Bundle>,
) -> anyhow::Result<Service<AnyBackend>> {
    if let Some(bundle) = bundle {
        store.record(backend.now(), &bundle.entries(policy)).map_err(journal_error)?;
    }
    let mut service = Service::new(AnyBackend::new(backend), store, settings);
    if let Some(bundle) = bundle {
        service.set_doors(&bundle.doors());
    }
    Ok(service)
}

/// Waits until the last day has ended, the output is closed, or the demo is interrupted.
async fn wait_for_end(
    ended: oneshot::Receiver<()>,
    output_closed: &Notify,
    has_journal_folder: bool,
) {
    tokio::select! {
        _ = ended => {}
        () = output_closed.notified() => {}
        // Without a journal to remove, Ctrl-C simply ends the process.
        _ = spot_service::terminated(), if has_journal_folder => {}
    }
}

/// A page reads the journal from disk; otherwise it stays in memory.
fn journal(folder: Option<&page::JournalFolder>, cluster: &str) -> anyhow::Result<JournalStore> {
    let store = match folder {
        Some(folder) => Journal::open(&folder.journal(), cluster, "spot demo"),
        None => Journal::in_memory(cluster, "spot demo"),
    };
    store.map_err(journal_error)
}

/// What the journal calls the policy, in place of a commit.
fn policy_name(args: &DemoArgs) -> &'static str {
    match (&args.bundle, &args.policies) {
        (Some(_), _) => "bundle",
        (None, Some(_)) => "policies",
        (None, None) => "homelab",
    }
}

fn print_hours(
    console: &Console,
    store: &JournalStore,
    published: &Published,
    tally: &Tally,
    played: Range<Timestamp>,
) -> anyhow::Result<()> {
    let week = hours::week(store.journal(), published)?;
    output::line(&hours::bars(console, &week, tally, played.start, played.end))?;
    let length = played.end.duration_since(played.start).unsigned_abs();
    let saved = hours::saved(&published.status.savings, length);
    for line in console.wrapped("", "", &saved).lines() {
        output::line(&console.style(Style::Bold, line))?;
    }
    Ok(())
}

/// Ends with the commands that a new user tries next.
fn suggest(console: &Console, args: &DemoArgs) -> anyhow::Result<()> {
    let first = match args.page {
        Some(_) => ("demo --seed 7", "the same day with random faults"),
        None => ("demo --page 127.0.0.1:8010", "the same day in the web UI"),
    };
    let commands = [
        first,
        ("demo --setup", "the setup, as a simulation"),
        ("setup", "the setup of your own cluster"),
    ];
    let program = program();
    let rows = commands.map(|(command, what)| vec![format!("  {program} {command}"), what.into()]);
    let title = console.style(Style::Bold, "What to try next");
    Ok(output::raw(format!("\n{title}\n{}", output::table(console, &rows)).as_bytes())?)
}

/// The program as it was called, because after `cargo run` it is not on the path.
fn program() -> String {
    let program = std::env::args_os().next().unwrap_or_else(|| "spot".into());
    output::escaped(&program.to_string_lossy())
}

/// Names the guest rules that match no simulated guest. An owner's policies are written for other
/// guests, and without this remark the demo would seem to show what those rules do.
fn warn_of_unused_rules(policy: &Policy, world: &World) {
    let rule_of = |guest: &spot_sim::guests::Guest| {
        let rule = policy.guest_rule(&GuestTraits {
            vmid: guest.vmid,
            kind: guest.kind,
            name: Some(guest.name.as_str()),
            tags: &guest.tags(),
            pool: guest.pool(),
        })?;
        Some(policy.rule_number(rule))
    };
    let used: BTreeSet<usize> = world.guests().filter_map(rule_of).collect();
    let unused = (0..policy.guest_rules().len()).filter(|number| !used.contains(number));
    let unused: Vec<String> = unused.map(|number| format!("guests[{number}]")).collect();
    if !unused.is_empty() {
        let rules = list(&unused);
        output::remark(&format!(
            "No guest of the simulated cluster matches {rules} of the policies. `--bundle` \
             simulates your own cluster, and `--world` any other."
        ));
    }
}

fn policy(named: Option<&Path>) -> anyhow::Result<Policy> {
    if let Some(path) = named {
        return check::load_policy(path);
    }
    let file = PolicyFile { name: "homelab.yaml".into(), text: POLICIES.into() };
    text::read(&[file]).policy.context("the built-in policies are not valid")
}

/// The built-in cluster. If the hosts of `tier: low` are a majority, only they are on at first: the
/// others would never go off, because `spot` powers off only hosts that it has seen to wake.
fn built_in_world(policy: &Policy) -> anyhow::Result<String> {
    let mut world: Value = serde_yaml::from_str(WORLD)?;
    let is_low = |name: &Value| {
        let name = HostName::new(name.as_str().unwrap_or_default());
        policy.host(&name).is_some_and(|host| host.tier == Tier::Low)
    };
    let hosts = world["hosts"].as_array_mut().context("the built-in cluster has no hosts")?;
    let low_hosts = hosts.iter().filter(|host| is_low(&host["name"])).count();
    if 2 * low_hosts <= hosts.len() {
        return Ok(WORLD.to_owned());
    }
    for host in hosts {
        host["state"] = if is_low(&host["name"]) { "on" } else { "off" }.into();
    }
    for guest in world["guests"].as_array_mut().into_iter().flatten() {
        if !is_low(&guest["host"]) {
            guest["state"] = "stopped".into();
        }
    }
    Ok(world.to_string())
}

/// The simulated user.
struct User {
    clock: LeapClock,
    mailbox: mpsc::Sender<Submission>,
    published: watch::Receiver<Arc<Published>>,
    user_events: mpsc::UnboundedSender<(Timestamp, UserEvent)>,
}

impl User {
    /// Sends each command at its time, and ends the demo after `length`.
    async fn send_commands(
        self,
        commands: Vec<UserCommand>,
        length: Duration,
        end_sender: oneshot::Sender<()>,
        mut working: WorkGuard,
    ) {
        let start = self.clock.true_instant();
        for UserCommand { at, command, typed } in commands {
            let after = at.duration_since(start).unsigned_abs();
            working = self.clock.sleep_until(after, working).await;
            self.report(UserEvent::Typed(format!("{} runs `{typed}`", script::USER)));
            let by = script::USER.to_owned();
            let submission = Submission { command, by, confirmed: true, reply_to: None };
            if self.mailbox.send(submission).await.is_err() {
                return;
            }
            working = self.clock.sleep_until(after + JUDGED_WITHIN, working).await;
            if let Some(why) = self.refusal_since(at) {
                self.report(UserEvent::Refused(why));
            }
        }
        let working = self.clock.sleep_until(length, working).await;
        // An error means that the service has ended already.
        let _ = end_sender.send(());
        drop(working);
    }

    fn refusal_since(&self, sent: Timestamp) -> Option<String> {
        let published = self.published.borrow();
        let mut commands = published.status.commands.iter().flatten();
        let refused = commands
            .find(|command| command.since >= sent && command.state == CommandState::Refused);
        refused.map(|command| command.sentence.clone())
    }

    fn report(&self, event: UserEvent) {
        // An error means that the output was closed, which ends the demo.
        let _ = self.user_events.send((self.clock.true_instant(), event));
    }
}

/// The real client of PVE, connected to the simulated cluster in memory.
fn backend(
    policy: &Policy,
    shared: &SharedWorld,
    clock: &LeapClock,
    log: Option<Log>,
) -> impl Backend + use<> {
    let mut transport = MemoryTransport::new(shared.clone(), clock.clone());
    if let Some(log) = log {
        transport = transport.logging(log);
    }
    let world = shared.lock().expect("no code panics while it holds the world");
    let mut hosts = BTreeMap::new();
    for name in world.hosts().map(|host| &host.name) {
        let node = policy.host(name).map_or_else(|| name.to_string(), |host| host.node.clone());
        hosts.insert(name.clone(), Endpoint { node, has_url: true, fixed: true });
    }
    let prefer = hosts.keys().cloned().collect();
    let token = world.first_token().map(|(id, _)| id.to_owned()).unwrap_or_default();
    let standalone = world.is_standalone();
    drop(world);
    let waker = MemoryWaker::new(shared.clone());
    let client =
        PveBackend::new(transport, waker, clock.clone(), Endpoints { hosts, prefer, token });
    spot_story::with_machines(client.standalone(standalone), shared)
}
