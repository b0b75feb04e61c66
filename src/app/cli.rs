//! The grammar of the command line, and the exit codes.
//!
//! A command returns an [`Exit`]: *yes*, or *no* (a problem, a refusal, an exceeded limit, a failed
//! expectation). If a command could not do its work it returns an error, which is printed here,
//! once, with its causes. So scripts can distinguish "the cluster says no" (1) from "could not ask"
//! (2). A closed output pipe counts as success, because its reader has read enough.

mod agenda;
mod bundle;
mod change;
mod completions;
mod demo;
mod down_all;
mod edit;
mod guesses;
mod history;
mod job;
mod manual;
mod narrow;
mod output_schema;
mod query;
mod reference;
mod reload;
mod removal;
mod rights;
mod schema;
mod show;
mod simulate;
mod up_drain;
mod watch;
mod week;
mod why;
mod without_rule;
mod without_service;

use std::ffi::OsString;
use std::io::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use bundle::Naming;
use clap::{Args, FromArgMatches, Parser, Subcommand};
use demo::DemoArgs;
pub use output_schema::output_schema;
pub use reference::reference;
use spot_model::HostName;
use spot_service::{Command, GuestRef};

use crate::client::service_view;
use crate::client::target::{Remote, Target};
use crate::config_path::ConfigPath;
use crate::logging::{self, LogLevel};
use crate::terminal::output::{self, OutputError};
use crate::terminal::{Exit, OutputArgs, hints, parse};
use crate::{advise, check, connect, daemon, doctor, init, notify, quorum, setup};

/// Switches the hosts of a Proxmox VE cluster on when they are needed, and off when they are not
#[derive(Debug, Parser)]
#[command(name = "spot", version = env!("SPOT_VERSION"), disable_help_subcommand = true)]
pub struct Cli {
    /// The configuration file [default: ./spot.yaml, ~/.config/spot/spot.yaml or
    /// /etc/spot/spot.yaml]
    #[arg(long, global = true, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// The configuration file in use: that of `--config`, or the one that was found.
    #[arg(skip)]
    pub(crate) config_path: ConfigPath,
    /// The arguments as they were typed, for suggesting the command that was meant.
    #[arg(skip)]
    typed: Vec<OsString>,
    /// Answer yes to every question
    #[arg(long, short, global = true)]
    pub yes: bool,
    /// Log to standard error at this level; `debug` shows every request [default: RUST_LOG, or
    /// `info` for the service]
    #[arg(long, global = true, value_enum, value_name = "LEVEL")]
    pub(crate) log_level: Option<LogLevel>,
    #[command(subcommand)]
    pub command: CliCommand,
}

#[derive(Debug, Subcommand)]
pub enum CliCommand {
    #[command(flatten)]
    Cluster(ClusterCommand),
    /// Show when each host will be on in the coming days
    Agenda(AgendaArgs),
    /// Change the policy in an editor: the hours of hosts, and the rules for guests
    #[command(long_about = edit::HELP)]
    Edit(edit::EditArgs),
    /// Check policy files or spot.yaml for errors
    Check(check::CheckArgs),
    /// Set everything up, from the API token to a working policy
    Setup(Box<setup::SetupArgs>),
    /// Create spot.yaml and a first policy
    Init(Box<init::InitArgs>),
    /// Watch spot manage a simulated cluster for a day
    Demo(DemoArgs),
    /// Serve a simulated cluster with the same API as PVE
    Simulate(SimulateArgs),
    /// Print the completions for a shell
    Completions {
        /// The shell
        #[arg(value_enum)]
        shell: clap_complete::Shell,
    },
    /// List the names of all hosts, for completions
    #[command(hide = true)]
    HostNames,
    /// Name the hosts that are off and say how to wake them, for the removal of the package
    #[command(hide = true)]
    HostsOff,
    /// Print the manual page, or write all pages into a directory
    Man {
        /// The directory for `spot.1`, `spot-run.1` and the others
        #[arg(long, value_name = "DIR")]
        to: Option<PathBuf>,
    },
    /// Print the commands that create spot's API token in PVE
    Rights(rights::RightsArgs),
    /// Print the JSON Schema of policies or spot.yaml, for editors
    Schema {
        /// The kind of file
        #[arg(value_enum, value_name = "KIND", default_value = "policy")]
        of: schema::FileKind,
    },
}

/// The commands that need `spot.yaml` to reach the service, its journal or the cluster.
#[derive(Debug, Subcommand)]
pub enum ClusterCommand {
    /// Show which hosts are on and why, their guests, and any problems
    Status(StatusArgs),
    /// Explain why a host or a guest is on or off
    Why(WhyArgs),
    /// Switch hosts on and keep them on for a while
    #[command(visible_aliases = ["wake", "on"])]
    Up(UpArgs),
    /// Switch hosts off, now or later, or stop a guest
    #[command(visible_aliases = ["sleep", "off"])]
    Down(DownArgs),
    /// Keep a host off for its next window, or for the windows of one day
    Skip(SkipArgs),
    /// Take back your `spot up`, `spot down` or `spot drain`, or a booking
    Undo(UndoArgs),
    /// Return a host to its schedule: end its drain, or else your `up` and anyone's `down`
    Release(UndoArgs),
    /// Move all guests off a host, and keep it on and empty
    Drain(DrainArgs),
    /// End the drain of a host; its guests may return
    Undrain(HostArgs),
    /// Leave a host and its guests exactly as they are
    Freeze(HostArgs),
    /// End the freeze of a host
    Unfreeze(HostArgs),
    /// Say that a guest's present load is its idle load, so that it no longer keeps its host on
    Learn(LearnArgs),
    /// Power a host off and on once, to test that it wakes
    TestWake(HostWaitArgs),
    /// Show what spot does next, and what is blocked
    Plan(OutputArgs),
    /// Show what happened, when and why
    History(HistoryArgs),
    /// Show the votes, and which hosts may be off together
    Quorum(quorum::QuorumArgs),
    /// Check the installation, and say how to fix what is wrong
    Doctor(doctor::DoctorArgs),
    /// Propose a policy from PVE's history, and show what it saves
    Advise(advise::AdviseArgs),
    /// Send a test notification to every channel
    #[command(long_about = notify::HELP)]
    Notify,
    /// Run the service
    Run(daemon::RunArgs),
    /// Have the service read spot.yaml and the policies again
    // It takes the options of `run`, because systemd's unit passes the same ones to both.
    Reload(daemon::RunArgs),
}

#[derive(Debug, Args)]
#[command(group(clap::ArgGroup::new("whom").args(["hosts", "guest", "all"])))]
pub struct UpArgs {
    /// Hosts, as named in the policy
    #[arg(value_name = "HOST", value_parser = parse::host)]
    #[arg(required_unless_present_any = ["guest", "all"])]
    pub hosts: Vec<HostName>,
    /// All hosts of the cluster
    #[arg(long)]
    pub all: bool,
    /// Run this guest, named by number or name, on the first host that its rule prefers
    #[arg(long, value_name = "GUEST", value_parser = parse::guest)]
    pub guest: Option<GuestRef>,
    /// Have the host ready at this later time instead of now: 18:00, "tomorrow 8:00", "Sat 09:00",
    /// "YYYY-MM-DD 07:30", or an RFC 3339 time
    #[arg(long, value_name = "TIME")]
    pub from: Option<String>,
    #[command(flatten)]
    pub lease: LeaseArgs,
    /// Why you need the host; `spot status` shows this text
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true)]
    pub because: Option<String>,
    /// Only switch the host on; do not move the guests that prefer it there
    #[arg(long)]
    pub alone: bool,
    /// Do not wait for the result; the service continues in the background
    #[arg(long)]
    pub no_wait: bool,
    /// Run this program on this machine once the hosts are ready, keep them on until it ends, and
    /// exit with its code
    #[arg(last = true, value_name = "PROGRAM")]
    pub program: Vec<OsString>,
}

#[derive(Debug, Args)]
pub struct DrainArgs {
    /// A host, as named in the policy; with a program, several hosts, drained one after the other
    #[arg(value_name = "HOST", value_parser = parse::host, required = true)]
    pub hosts: Vec<HostName>,
    /// Do not wait for the result; the service continues in the background
    #[arg(long)]
    pub no_wait: bool,
    /// Run this program on this machine after each host is drained. spot then waits until any
    /// reboot is over, and undrains the host. `{host}` stands for the host's name
    #[arg(last = true, value_name = "PROGRAM")]
    pub program: Vec<OsString>,
}

#[derive(Debug, Args)]
#[command(group(clap::ArgGroup::new("end").args(["length", "until"])))]
pub struct DownArgs {
    /// Hosts, as named in the policy. Without --for or --until, they stay off until their next window
    #[arg(value_name = "HOST", value_parser = parse::host)]
    #[arg(required_unless_present_any = ["guest", "all"])]
    pub hosts: Vec<HostName>,
    /// All hosts of the cluster that may sleep, except frozen ones
    #[arg(long, conflicts_with_all = ["hosts", "guest"])]
    pub all: bool,
    /// Shut down this guest, which spot has started on request, and end the request
    #[arg(long, value_name = "GUEST", value_parser = parse::guest)]
    #[arg(conflicts_with_all = ["hosts", "from", "length", "until"])]
    pub guest: Option<GuestRef>,
    /// Book the hosts to be off from this later time, written like --until; needs --for or --until
    #[arg(long, value_name = "TIME", requires = "end")]
    pub from: Option<String>,
    #[command(flatten)]
    pub lease: LeaseArgs,
    /// Do not wait for the result; the service continues in the background
    #[arg(long)]
    pub no_wait: bool,
}

#[derive(Debug, Args)]
pub struct SkipArgs {
    /// A host, as named in the policy. It still wakes for backups and upkeep outside its windows
    #[arg(value_name = "HOST", value_parser = parse::host)]
    pub host: HostName,
    /// Skip each window that is still to begin on this day: today, tomorrow, Sat or YYYY-MM-DD
    #[arg(value_name = "DAY", value_parser = parse::Day::parse)]
    pub day: Option<parse::Day>,
}

#[derive(Debug, Args)]
pub struct LearnArgs {
    /// A guest, by its number or name. It must have had its present load for an hour
    #[arg(value_name = "GUEST", value_parser = parse::guest)]
    pub guest: GuestRef,
    /// Take this back, so that the load counts as use again
    #[arg(long)]
    pub forget: bool,
}

#[derive(Clone, Debug, Args)]
pub struct LeaseArgs {
    /// How long, such as 90m or 4h30m
    #[arg(long = "for", value_name = "DURATION", conflicts_with = "until")]
    #[arg(value_parser = parse::duration, allow_hyphen_values = true)]
    pub length: Option<Duration>,
    /// The end: 18:00, midnight, "tomorrow 8:00", "Sat 09:00", "YYYY-MM-DD 07:30", or an RFC 3339 time
    #[arg(long, value_name = "TIME")]
    pub until: Option<String>,
}

#[derive(Debug, Args)]
pub struct UndoArgs {
    /// Hosts, as named in the policy
    #[arg(value_name = "HOST", required = true, value_parser = parse::host)]
    pub hosts: Vec<HostName>,
    /// Cancel only the booking that begins at this time or on this day; `now` means the one that
    /// has begun
    #[arg(long, value_name = "TIME")]
    pub from: Option<String>,
}

#[derive(Debug, Args)]
pub struct HostArgs {
    /// A host, as named in the policy
    #[arg(value_name = "HOST", value_parser = parse::host)]
    pub host: HostName,
}

/// One host, and whether the command waits until it is done.
#[derive(Debug, Args)]
pub struct HostWaitArgs {
    /// A host, as named in the policy
    #[arg(value_name = "HOST", value_parser = parse::host)]
    pub host: HostName,
    /// Do not wait for the result; the service continues in the background
    #[arg(long)]
    pub no_wait: bool,
}

#[derive(Debug, Args)]
pub struct StatusArgs {
    /// Show only this host and its guests
    #[arg(value_name = "HOST", value_parser = parse::host)]
    pub host: Option<HostName>,
    /// Keep the status up to date on the screen, until you press q or Ctrl-C
    #[arg(long)]
    pub watch: bool,
    /// Also show hours off, energy, all unfinished commands, and notes that are not problems
    #[arg(long, short)]
    pub verbose: bool,
    #[command(flatten)]
    pub output: OutputArgs,
}

impl StatusArgs {
    fn detail(&self) -> show::Detail {
        if self.verbose { show::Detail::Verbose } else { show::Detail::Brief }
    }
}

#[derive(Debug, Args)]
pub struct WhyArgs {
    /// A host as named in the policy, or a guest by its number or name
    #[arg(value_name = "HOST|GUEST", value_parser = parse::host)]
    pub host: HostName,
    #[command(flatten)]
    pub output: OutputArgs,
}

#[derive(Debug, Args)]
pub struct AgendaArgs {
    /// Read policies from this directory (or file) instead of those in spot.yaml
    #[arg(long, value_name = "DIR")]
    pub policies: Option<PathBuf>,
    /// The start: tomorrow, Sat, a date with or without a time, or an RFC 3339 time [default: now]
    #[arg(long, value_name = "INSTANT", value_parser = parse::start, allow_hyphen_values = true)]
    pub from: Option<parse::TypedTime>,
    /// Number of days
    #[arg(long, value_name = "N", default_value_t = 7)]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=400))]
    pub days: u16,
    #[command(flatten)]
    pub output: OutputArgs,
}

#[derive(Debug, Args)]
pub struct HistoryArgs {
    /// Show only entries about this host
    #[arg(long, value_name = "HOST", value_parser = parse::host)]
    pub host: Option<HostName>,
    /// Begin this long ago or at this past time, such as 1h, 18:00, yesterday or "Sat 09:00"
    #[arg(long, value_name = "WHEN", value_parser = parse::past, allow_hyphen_values = true)]
    #[arg(conflicts_with_all = ["week", "bundle"])]
    pub since: Option<parse::PastTime>,
    /// Maximum number of lines, the newest last [default: 200, or 10000 with --since]
    #[arg(long, value_name = "N")]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pub last: Option<u32>,
    /// Show every entry of the journal, with all steps. --json always does
    #[arg(long, short, conflicts_with_all = ["week", "bundle"])]
    pub verbose: bool,
    /// Show why each host was on in the past 7 days, the plan for the next 7, and which change
    /// would save the most energy
    #[arg(long, conflicts_with_all = ["last", "bundle"])]
    pub week: bool,
    /// Write an anonymised support bundle to this file
    #[arg(long, value_name = "FILE", conflicts_with_all = ["host", "json"])]
    pub bundle: Option<PathBuf>,
    /// Do not anonymise the bundle, so that you can simulate your own cluster with its real names
    /// (spot demo --story)
    #[arg(long, requires = "bundle")]
    pub names: bool,
    #[command(flatten)]
    pub output: OutputArgs,
}

#[derive(Debug, Args)]
pub struct SimulateArgs {
    /// The hosts, guests and storages of the cluster; policies/worlds has examples
    #[arg(long, value_name = "FILE")]
    pub world: PathBuf,
    /// Address of the first host's API; the others take the next ports
    #[arg(long, value_name = "ADDR")]
    pub listen: std::net::SocketAddr,
    /// Address where wake-up packets are received (UDP)
    #[arg(long, value_name = "ADDR")]
    pub magic: std::net::SocketAddr,
    /// Speed, as a multiple of real time
    #[arg(long, value_name = "N", default_value_t = 1.0, value_parser = parse::speed)]
    pub speed: f64,
    /// Inject random failures, using this seed
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// A list of events in the simulated cluster, such as [{ after: 2h, crash: host2 }]
    #[arg(long, value_name = "FILE")]
    pub script: Option<PathBuf>,
    /// Log every API request as a line of JSON
    #[arg(long, value_name = "FILE")]
    pub requests: Option<PathBuf>,
}

/// Whether a command waits until the service has carried it out.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wait {
    UntilDone,
    No,
}

impl Wait {
    fn from_no_wait_flag(no_wait: bool) -> Wait {
        if no_wait { Wait::No } else { Wait::UntilDone }
    }
}

/// For usage errors, and for anything that prevents a command from doing its work.
const EXIT_ERROR: u8 = 2;

pub fn main() -> ExitCode {
    let typed = manual::normalise_args(std::env::args_os());
    let mut cli = read_arguments(&typed).unwrap_or_else(|error| error.exit());
    cli.typed = typed;

    let named = cli.config.take();
    cli.config_path = match cli.command {
        CliCommand::Init(_) => ConfigPath::to_write(named),
        CliCommand::Setup(_) => ConfigPath::to_continue(named),
        _ => ConfigPath::to_read(named),
    };
    hints::init(&cli.config_path.path, cli.config_path.named);

    // The service has a log of its own, which never blocks.
    if !matches!(cli.command, CliCommand::Cluster(ClusterCommand::Run(_))) {
        logging::begin_for_command(cli.log_level);
    }

    match dispatch(&cli) {
        Ok(Exit::Success) => ExitCode::SUCCESS,
        Ok(Exit::Failure) => ExitCode::FAILURE,
        Ok(Exit::OfProgram(code)) => ExitCode::from(code),
        Err(error) if matches!(error.downcast_ref(), Some(OutputError::Closed)) => {
            ExitCode::SUCCESS
        }
        Err(error) => {
            print_error(&error);
            ExitCode::from(EXIT_ERROR)
        }
    }
}

fn read_arguments(typed: &[OsString]) -> Result<Cli, clap::Error> {
    let read = |arguments: &[OsString]| {
        Cli::from_arg_matches(&manual::grammar().try_get_matches_from(arguments)?)
    };
    read(typed).or_else(|error| {
        // Only the service knows the hosts to list in place of `--all`.
        guesses::without_all(typed)
            .and_then(|arguments| read(&arguments).ok())
            .ok_or_else(|| guesses::with_tip(manual::with_visible_suggestions(error), typed))
    })
}

fn print_error(error: &anyhow::Error) {
    let with_causes = format!("{error:#}");
    let lines: Vec<String> = with_causes.lines().map(output::escaped).collect();
    let message = output::readable(&hints::adapt_commands(&lines.join("\n")));
    // If standard error is closed as well, the error cannot be reported.
    let _ = writeln!(std::io::stderr(), "spot: {message}");
}

fn dispatch(cli: &Cli) -> anyhow::Result<Exit> {
    match &cli.command {
        CliCommand::Check(args) => block_on(check::check(&cli.config_path, args)),
        CliCommand::Edit(args) => block_on(edit::edit(&cli.config_path, args, cli.yes)),
        CliCommand::Agenda(args) => block_on(agenda::agenda(&cli.config_path, args)),
        CliCommand::Demo(args) => block_on(demo::demo(args, cli.yes)),
        CliCommand::Simulate(args) => block_on(simulate::simulate(args)),
        CliCommand::Setup(args) => block_on(setup::setup(&cli.config_path, args, cli.yes)),
        CliCommand::Init(args) => block_on(init::init(&cli.config_path.path, args, cli.yes)),
        CliCommand::Completions { shell } => {
            completions::completions(&mut manual::grammar(), *shell)
        }
        CliCommand::Man { to } => manual::pages(to.as_deref()),
        CliCommand::HostNames => block_on(completions::host_names(&cli.config_path.path)),
        CliCommand::HostsOff => removal::hosts_off(&cli.config_path.path),
        CliCommand::Rights(args) => rights::rights(args),
        CliCommand::Schema { of } => schema::schema(*of),
        CliCommand::Cluster(ClusterCommand::Quorum(args)) if quorum::needs_no_cluster(args) => {
            quorum::from_file(&cli.config_path, args)
        }
        CliCommand::Cluster(command) => block_on(dispatch_with_config(cli, command)),
    }
}

/// Runs asynchronous work on one thread.
fn block_on<T>(work: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    tokio::task::LocalSet::new().block_on(&runtime, work)
}

/// Whether a command only asks the service, and so needs no secret of the cluster.
fn only_asks_service(command: &ClusterCommand) -> bool {
    match command {
        ClusterCommand::Status(_)
        | ClusterCommand::Plan(_)
        | ClusterCommand::Why(_)
        | ClusterCommand::History(HistoryArgs { bundle: None, .. })
        | ClusterCommand::Up(_)
        | ClusterCommand::Down(_)
        | ClusterCommand::Skip(_)
        | ClusterCommand::Undo(_)
        | ClusterCommand::Drain(_)
        | ClusterCommand::Undrain(_)
        | ClusterCommand::Release(_)
        | ClusterCommand::Freeze(_)
        | ClusterCommand::Unfreeze(_)
        | ClusterCommand::Learn(_)
        | ClusterCommand::Reload(_)
        | ClusterCommand::TestWake(_) => true,
        ClusterCommand::History(_)
        | ClusterCommand::Run(_)
        | ClusterCommand::Quorum(_)
        | ClusterCommand::Doctor(_)
        | ClusterCommand::Advise(_)
        | ClusterCommand::Notify => false,
    }
}

/// Whether a command reads or prints times and guests without a status at hand, and so has to fetch
/// the service's clock and the names of guests first.
fn needs_service_view(command: &ClusterCommand) -> bool {
    matches!(
        command,
        ClusterCommand::History(HistoryArgs { since: Some(_), .. })
            | ClusterCommand::Up(_)
            | ClusterCommand::Down(_)
            | ClusterCommand::Skip(_)
            | ClusterCommand::Undo(_)
            | ClusterCommand::Release(_)
            | ClusterCommand::Drain(_)
            | ClusterCommand::Learn(_)
            | ClusterCommand::TestWake(_)
    )
}

async fn dispatch_with_config(cli: &Cli, command: &ClusterCommand) -> anyhow::Result<Exit> {
    let path = &cli.config_path.path;
    let needs_only_service = only_asks_service(command);
    let is_remote = Remote::is_named(&cli.config_path);
    // A reload always goes to the local service, whatever `SPOT_URL` says.
    let works_remotely = needs_only_service && !matches!(command, ClusterCommand::Reload(_));

    // Declared here, because `service` borrows one of them.
    let remote;
    let config;
    let service = if is_remote && works_remotely {
        remote = Remote::open().await?;
        remote.target()
    } else if is_remote && path.try_exists().is_ok_and(|exists| !exists) {
        return Err(local_only());
    } else {
        cli.config_path.print_if_unusual();
        config = if needs_only_service {
            connect::read_config_for_service(path)?
        } else if matches!(command, ClusterCommand::Run(_)) {
            // The service's errors go to a log, so they must not quote the file.
            let secretless = false;
            connect::read_config_redacted(path, secretless)?
        } else {
            connect::read_config(path)?
        };
        Target::Local(&config)
    };

    if let Some(zone) = service.zone() {
        output::set_time_zone(zone);
    }
    if needs_service_view(command) {
        service_view::adopt(service).await;
    }

    if let Some(exit) = guesses::refuse(&cli.typed, service, command).await? {
        return Ok(exit);
    }

    run_cluster_command(cli, service, command).await
}

async fn run_cluster_command(
    cli: &Cli,
    service: Target<'_>,
    command: &ClusterCommand,
) -> anyhow::Result<Exit> {
    let path = &cli.config_path.path;
    let config = || service.config().ok_or_else(local_only);
    let execute = |command, wait| change::execute(cli, service, command, wait);

    match command {
        ClusterCommand::Status(args) => query::status(service, args).await,
        ClusterCommand::Plan(args) => query::plan(service, *args).await,
        ClusterCommand::Why(args) => query::why(service, args).await,
        ClusterCommand::History(HistoryArgs { bundle: Some(file), names, .. }) => {
            let naming = if *names { Naming::Real } else { Naming::Anonymous };
            bundle::write(config()?, file, naming).await
        }
        ClusterCommand::History(args) => query::history(service, args).await,
        ClusterCommand::Up(args) => up_drain::up(cli, service, args).await,
        ClusterCommand::Down(args) => {
            execute(change::down(service, args)?, Wait::from_no_wait_flag(args.no_wait)).await
        }
        ClusterCommand::Skip(args) => execute(change::skip(service, args)?, Wait::No).await,
        ClusterCommand::Undo(args) => {
            change::undo_each_host(cli, service, args, |host| Command::Undo { host }).await
        }
        ClusterCommand::Drain(args) => up_drain::drain(cli, service, args).await,
        ClusterCommand::TestWake(HostWaitArgs { host, no_wait }) => {
            execute(Command::TestWake { host: host.clone() }, Wait::from_no_wait_flag(*no_wait))
                .await
        }
        ClusterCommand::Undrain(HostArgs { host }) => {
            execute(Command::Undrain { host: host.clone() }, Wait::No).await
        }
        ClusterCommand::Release(args) => {
            change::undo_each_host(cli, service, args, |host| Command::Release { host }).await
        }
        ClusterCommand::Freeze(HostArgs { host }) => {
            execute(Command::Freeze { host: host.clone() }, Wait::No).await
        }
        ClusterCommand::Unfreeze(HostArgs { host }) => {
            execute(Command::Unfreeze { host: host.clone() }, Wait::No).await
        }
        ClusterCommand::Learn(LearnArgs { guest, forget: false }) => {
            execute(Command::Learn { guest: guest.clone() }, Wait::No).await
        }
        ClusterCommand::Learn(LearnArgs { guest, forget: true }) => {
            execute(Command::ForgetIdleLoad { guest: guest.clone() }, Wait::No).await
        }
        ClusterCommand::Notify => notify::notify(config()?).await,
        ClusterCommand::Doctor(args) => doctor::doctor(config()?, *args).await,
        ClusterCommand::Advise(args) => advise::advise(config()?, path, args, cli.yes).await,
        ClusterCommand::Quorum(args) => quorum::quorum(config()?, args).await,
        ClusterCommand::Reload(_) => reload::reload(config()?).await,
        ClusterCommand::Run(args) => daemon::run(path, config()?, args, cli.log_level).await,
    }
}

fn local_only() -> anyhow::Error {
    anyhow::anyhow!(
        "this command needs spot.yaml, and does not work through SPOT_URL; run it on the machine \
         where the service runs"
    )
}
