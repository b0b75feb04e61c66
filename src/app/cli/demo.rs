//! `spot demo`: the unchanged service on a simulated cluster, reported line by line.
//!
//! Only the cluster and the commands of one user are simulated. The service and its client of PVE
//! are those of `spot run`. The simulated cluster counts the outcomes independently. Time jumps, so
//! that a day takes seconds. The demo cannot reach the owner's network, because requests and
//! wake-up packets stay in memory.

mod advice;
mod args;
mod backend;
mod default_votes;
mod draft_check;
mod home;
mod hours;
mod narrator;
mod page;
mod past_week;
mod policies;
mod script;
mod setup;
mod stories;
mod summary;
#[cfg(test)]
mod tests;
mod wording;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

pub use args::DemoArgs;
use backend::{DemoBackend, Publications};
use draft_check::DraftChecker;
pub use draft_check::RunningDemo;
use home::{Home, Origin};
use hours::VoteRemedy;
use jiff::Timestamp;
use narrator::{Annotation, EventPrinter, Format, Narrator};
use script::UserCommand;
use spot_backend::{Backend, Clock, WorkGuard};
use spot_model::Mode;
use spot_planner::ledger::Entry;
use spot_planner::status::{CommandState, Published, StateCode};
use spot_policy::Policy;
use spot_pve::{Endpoint, Endpoints, PveBackend};
use spot_service::journal::{Journal, JournalStore};
use spot_service::{Command, InboxReceivers, PolicyUpdate, Service, ServiceSettings, Submission};
use spot_sim::{LeapClock, Log, MemoryTransport, MemoryWaker, SharedWorld, Tally};
use summary::DemoSummary;
use tokio::sync::{Notify, mpsc, oneshot, watch};

use super::bundle::Bundle;
use super::simulate;
use crate::connect::journal_error;
use crate::terminal::output::{self, Console, Style};
use crate::terminal::{Exit, hints};

/// This long after a command, the service knows whether it can be carried out.
const JUDGED_WITHIN: Duration = Duration::from_secs(40);
/// The number of commands that wait for the next turn.
const MAILBOX_SIZE: usize = 16;

pub use stories::HELP as STORY_HELP;

pub async fn demo(args: &DemoArgs, yes: bool) -> anyhow::Result<Exit> {
    if args.setup {
        return setup::play(args, yes).await;
    }
    if !args.story.is_empty() {
        return stories::play(&args.story, args.json).await;
    }

    if args.advise {
        return advice::show(args, yes).await;
    }
    play(args, Home::read(args)?).await
}

async fn play(args: &DemoArgs, home: Home) -> anyhow::Result<Exit> {
    let past_week = args.page.map(|_| past_week::start(&home)).transpose()?;
    let initial_entries = home.initial_entries();
    let built_in_files = home.policy_files();
    let Home { policy, origin, world, script, days, .. } = home;
    let bundle = origin.bundle();

    let start = world.start();
    let (clock, setting_up) = start_clock(start, args.page.is_some());
    let cluster = world.cluster().to_owned();
    let world = world.share(&clock);

    let log = args.requests.as_deref().map(simulate::request_log).transpose()?;
    let (annotations, annotation_receiver) = mpsc::unbounded_channel();
    let publications = Publications::default();
    let backend = backend(&policy, &world, &clock, log);
    let backend = DemoBackend::new(backend, world.clone(), publications.clone());

    let folder = args.page.map(|_| page::JournalFolder::new()).transpose()?;
    let store = journal(folder.as_ref(), &cluster)?;
    let here = script.here.clone();
    let settings = ServiceSettings { cluster, mode: Mode::Act, here, price: Some(page::price()) };
    let service = new_service(backend, store, settings, &initial_entries, bundle)?;
    let published = service.published();

    let console = Console::stdout(start).in_zone(script.zone.clone());
    let output_closed = Arc::new(Notify::new());
    let printer = EventPrinter::new(console.clone(), event_format(args));

    let narrator =
        Narrator::new(printer, world.clone(), annotation_receiver, output_closed.clone());
    narrator.print_introduction(days, &policy, &origin)?;
    let narrating = tokio::task::spawn_local(narrator.narrate(service.entries().subscribe()));

    let (mailbox, submissions) = mpsc::channel(MAILBOX_SIZE);
    let (policy_sender, policy_updates) = mpsc::channel(1);
    if let Some(((listen, folder), past_week)) = args.page.zip(folder.as_ref()).zip(past_week) {
        let policies = policies::directory(args.policies.as_deref(), &built_in_files, folder)?;
        policies::follow(&policies, folder, policy_sender).await?;
        let checker = DraftChecker {
            world: world.clone(),
            clock: clock.clone(),
            published: published.clone(),
        };
        tokio::task::spawn_local(checker.serve(draft_check::socket_in(folder)));

        let local_start = start.to_zoned(script.zone.clone());
        let page = page::open(
            listen,
            folder,
            &policies,
            &service,
            mailbox.clone(),
            &local_start,
            past_week,
        );
        tokio::task::spawn_local(page.await?);
    } else {
        // This switches the skipping of idle turns on. A page needs a clock that runs evenly.
        publications.get_or_init(|| published.clone());

        let commit = policy_name(args).to_owned().into();
        policy_sender.send(PolicyUpdate::Valid { policy: Box::new(policy), commit }).await?;
    }

    let (end_sender, ended) = oneshot::channel();
    let length = Duration::from_hours(24) * u32::from(days);
    let user = User { clock: clock.clone(), mailbox, published: published.clone(), annotations };
    user.announce_films(script.films(days));
    let user_task = user.send_commands(script.commands(days), length, end_sender, setting_up);
    let user_task = tokio::task::spawn_local(user_task);

    let stop = wait_for_end(ended, &output_closed, folder.is_some());
    let inbox = InboxReceivers::new(submissions, policy_updates);
    let (_backend, store) = service.run(inbox, stop).await;
    user_task.abort();
    let refusals = narrating.await??;

    let tally = world.lock().expect("no code panics while it holds the world").tally();
    let summary = DemoSummary::new(&tally, refusals);
    if args.json {
        summary.print_json()?;
    } else {
        let published = published.borrow().clone();
        let remedy = vote_remedy(&origin);
        print_hours(&console, &store, &published, &tally, remedy, start..clock.true_instant())?;
        summary.print_briefly(&console)?;

        // Random faults, or the commands of the web UI's visitors, would distort a comparison.
        if matches!(origin, Origin::Readme) && args.seed.is_none() && args.page.is_none() {
            default_votes::show(&console, days, &published.status.savings).await?;
        }
        if bundle.is_none() {
            suggest(&console, args)?;
        }
    }

    Ok(if summary.all_rules_held() { Exit::Success } else { Exit::Failure })
}

fn vote_remedy(origin: &Origin) -> VoteRemedy {
    match origin {
        Origin::BuiltIn => VoteRemedy::VotesOrQDevice,
        Origin::Readme | Origin::WorldFile | Origin::Bundle(_) => VoteRemedy::Advice,
    }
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

/// The service of the demo. With a bundle, it has that bundle's doors.
fn new_service(
    backend: impl Backend + 'static,
    mut store: JournalStore,
    settings: ServiceSettings,
    initial_entries: &[Entry],
    bundle: Option<&Bundle>,
) -> anyhow::Result<Service<Box<dyn Backend>>> {
    store.record(backend.now(), initial_entries).map_err(journal_error)?;

    let mut service = Service::<Box<dyn Backend>>::new(Box::new(backend), store, settings);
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
    remedy: VoteRemedy,
    played: Range<Timestamp>,
) -> anyhow::Result<()> {
    let week = hours::week(store.journal(), published)?;
    let untested = hours::kept_on_untested(&week);
    output::line(&hours::chart(console, &week, tally, &played))?;

    let length = played.end.duration_since(played.start).unsigned_abs();
    hours::print_bold(console, &hours::saved(&published.status.savings, length))?;

    let votes = hours::cost_of_votes(&week, published, remedy, length);
    for sentence in hours::untested_wakes(&untested).into_iter().chain(votes) {
        output::line(&console.wrapped("", "", &sentence))?;
    }
    Ok(())
}

/// Ends with the commands that a new user tries next.
fn suggest(console: &Console, args: &DemoArgs) -> anyhow::Result<()> {
    let home = home_options(args);
    let first = match args.page {
        Some(_) => (format!("demo{home} --seed 7"), "the same day with random faults"),
        None => (format!("demo{home} --page 127.0.0.1:8010"), "the same cluster in the web UI"),
    };
    let commands = [
        first,
        ("demo --setup".to_owned(), "the setup, as a simulation"),
        ("setup".to_owned(), "the setup of your own cluster"),
    ];

    let program = program();
    let rows = commands.map(|(command, what)| vec![format!("  {program} {command}"), what.into()]);
    // A command with paths leaves no room for a second column.
    let list = if home.is_empty() {
        output::table(console, &rows)
    } else {
        rows.map(|row| row.join("\n      ") + "\n").concat()
    };

    let title = console.style(Style::Bold, "What to try next");
    Ok(output::raw(format!("\n{title}\n{list}").as_bytes())?)
}

/// The options that select the home of this demo, each with a space before it.
fn home_options(args: &DemoArgs) -> String {
    let mut options = String::new();
    for (option, path) in [("--policies", &args.policies), ("--world", &args.world)] {
        if let Some(path) = path {
            options += &format!(" {option} {}", hints::quoted(&path.to_string_lossy()));
        }
    }
    output::escaped(&options)
}

/// The program as it was called, because after `cargo run` it is not on the path.
fn program() -> String {
    let program = std::env::args_os().next().unwrap_or_else(|| "spot".into());
    output::escaped(&program.to_string_lossy())
}

/// The simulated user.
struct User {
    clock: LeapClock,
    mailbox: mpsc::Sender<Submission>,
    published: watch::Receiver<Arc<Published>>,
    annotations: mpsc::UnboundedSender<(Timestamp, Annotation)>,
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
        for next in commands {
            let line = next.describe();
            let UserCommand { at, command, .. } = next;
            let after = at.duration_since(start).unsigned_abs();
            working = self.clock.sleep_until(after, working).await;
            if self.is_pointless(&command) {
                continue;
            }

            self.report(Annotation::Typed(line));
            let by = script::USER.to_owned();
            let submission = Submission { command, by, confirmed: true, reply_to: None };
            if self.mailbox.send(submission).await.is_err() {
                return;
            }

            working = self.clock.sleep_until(after + JUDGED_WITHIN, working).await;
            if let Some(why) = self.refusal_since(at) {
                self.report(Annotation::Refused(why));
            }
        }

        let working = self.clock.sleep_until(length, working).await;
        // An error means that the service has ended already.
        let _ = end_sender.send(());
        drop(working);
    }

    /// Hands the lines about films to the narrator, which prints each at its time.
    fn announce_films(&self, films: Vec<Range<Timestamp>>) {
        for film in films {
            let begins = format!("{} starts a film on jellyfin", script::USER);
            let ends = "the film ends; jellyfin counts as in use for a little longer".to_owned();
            self.report_at(film.start, Annotation::Activity(begins));
            self.report_at(film.end, Annotation::Activity(ends));
        }
    }

    /// Nobody turns off a host that is off.
    fn is_pointless(&self, command: &Command) -> bool {
        let Command::Down { hosts, .. } = command else { return false };
        let published = self.published.borrow();
        published
            .status
            .hosts
            .iter()
            .filter(|host| hosts.contains(&host.name))
            .all(|host| host.state == StateCode::Off)
    }

    fn refusal_since(&self, sent: Timestamp) -> Option<String> {
        let published = self.published.borrow();
        published
            .status
            .commands
            .iter()
            .flatten()
            .find(|command| command.since >= sent && command.state == CommandState::Refused)
            .map(|command| command.sentence.clone())
    }

    fn report(&self, event: Annotation) {
        self.report_at(self.clock.true_instant(), event);
    }

    fn report_at(&self, at: Timestamp, event: Annotation) {
        // An error means that the output was closed, which ends the demo.
        let _ = self.annotations.send((at, event));
    }
}

/// The simulated cluster with its machines.
fn backend(
    policy: &Policy,
    shared: &SharedWorld,
    clock: &LeapClock,
    log: Option<Log>,
) -> impl Backend + use<> {
    spot_story::with_machines(pve_client(policy, shared, clock, log), shared)
}

/// The real client of PVE, connected to the simulated cluster in memory.
fn pve_client(
    policy: &Policy,
    shared: &SharedWorld,
    clock: &LeapClock,
    log: Option<Log>,
) -> PveBackend {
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
    PveBackend::new(transport, waker, clock.clone(), Endpoints { hosts, prefer, token })
        .standalone(standalone)
}
