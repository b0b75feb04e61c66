//! `spot run`: starts the service and runs it until a stop signal.
//!
//! Every error at the start is reported in one sentence and ends the program, because the owner is
//! still watching. Only the page's address may become available later, as after a power cut. Later,
//! an invalid policy or `spot.yaml` is refused and the last valid one stays in force.

mod arp_proxies;
mod dead_man;
mod handover;
mod knocks;
mod log;
mod page;
mod parts;
mod plugs;
pub mod policies;
mod reload;
mod trials;

use std::fmt::Display;
use std::net::IpAddr;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
pub use handover::restore_state_ownership;
use jiff::Timestamp;
use log::ServiceLog;
use parts::{Links, Parts};
use policies::FirstRead;
use reload::{Reloader, RunningConfig};
use spot_backend::{Backend, Clock, RealClock};
use spot_io::address::Address;
use spot_io::checks::WithChecks;
use spot_io::hooks::WithHooks;
use spot_io::machines::{RealLink, WithMachines};
use spot_io::policy_source::{PolicyOrigin, PolicySource, SourceUpdate};
use spot_model::{Knock, Mode};
use spot_net::Resolver;
use spot_pve::{CallCounts, PveBackend};
use spot_remote::control::{self, AdminRequest, ControlServer};
use spot_remote::{notify, web};
use spot_service::journal::{Journal, JournalStore};
use spot_service::{InboxReceivers, Service, ServiceSettings, Submission};
use spot_sim::ScaledClock;
use tokio::sync::{mpsc, watch};

use crate::config::Config;
use crate::logging::LogLevel;
use crate::terminal::{Exit, output, parse};
use crate::{check, connect, local_machine};

#[derive(Debug, clap::Args)]
pub struct RunArgs {
    /// Start the clock at START and run it SPEED times as fast: for simulated clusters only
    #[arg(long, hide = true, value_name = "START@SPEED", value_parser = parse::clock)]
    pub clock: Option<parse::FastClock>,
}

/// The number of commands that wait for the next turn; further ones are refused and must be
/// repeated.
const MAILBOX: usize = 64;
/// How far back the duration of backups is looked up, as on the page.
const BACKUP_LOOKBACK: Duration = Duration::from_secs(7 * 24 * 3600);
/// How long an early client waits for the first turn. Hosts that do not respond can delay that.
const FIRST_TURN_AWAITED_FOR: Duration = Duration::from_secs(10);
/// The cluster's name until it is known.
const NAMELESS: &str = "cluster";

pub async fn run(
    config_file: &Path,
    config: &Config,
    args: &RunArgs,
    log_level: Option<LogLevel>,
) -> anyhow::Result<Exit> {
    let log = ServiceLog::begin(log_level);
    let exit = async {
        match args.clock {
            None => {
                let clock = RealClock::new(config.clock_trusted);
                clock.ask_state().await;
                serve(config_file, config, Rc::new(clock), |_| Ok(()), &log).await
            }
            Some(clock) => {
                only_loopback(config)?;
                let clock =
                    ScaledClock::new(clock.start, clock.speed).map_err(anyhow::Error::msg)?;
                let clock: Rc<dyn Clock> = Rc::new(clock.vouched(config.clock_trusted));
                serve(config_file, config, clock, only_loopback, &log).await
            }
        }
    }
    .await;
    log.end();
    exit
}

/// On a real cluster, a clock other than the real one would do harm.
fn only_loopback(config: &Config) -> anyhow::Result<()> {
    let refusal = |name: &dyn Display, address: &dyn Display| {
        format!(
            "--clock is for simulated clusters only, and {name} is at {address}, which is not on loopback"
        )
    };

    for (host, endpoint) in &config.access.addresses {
        anyhow::ensure!(is_loopback(&endpoint.url), refusal(host, &endpoint.url));
    }
    for (name, address) in config.machines.addresses() {
        let is_local = address.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
        anyhow::ensure!(is_local, refusal(&name, &address));
    }
    Ok(())
}

fn is_loopback(url: &str) -> bool {
    Address::of_url(url).is_some_and(|address| address.is_loopback())
}

/// A backend with the checks, hooks and machines of `spot.yaml` around it.
type Equipped<S> = WithChecks<WithHooks<WithMachines<S, RealLink>>>;

/// The service as `spot.yaml` describes it, before its first turn.
pub fn build_service<S: Backend>(
    config: &Config,
    cluster: String,
    mode: Mode,
    backend: S,
) -> anyhow::Result<Service<Equipped<S>>> {
    let store = open_journal(config, &cluster)?;
    let here = local_machine::here(config);
    let price = config.price.clone();

    let link = RealLink::new(&config.machines).map_err(anyhow::Error::msg)?;
    let backend = WithMachines::new(backend, config.machines.clone(), link);
    let backend = WithHooks::new(backend, config.host_hooks.clone(), config.host_names());
    let backend = WithChecks::new(backend, config.checks.clone(), config.host_names());

    let mut service = Service::new(backend, store, ServiceSettings { cluster, mode, here, price });
    let doors =
        config.doors.iter().map(|(name, entry)| (name.clone(), entry.door.clone())).collect();
    service.set_doors(&doors);
    service.share_clock_offset(connect::CLOCK_OFFSET.clone());
    service.set_price_signal(config.price_signal.clone());
    service.set_no_channel(config.notices.is_empty());
    parts::name_signals(&service.signals(), config.signals.iter());
    Ok(service)
}

/// Starts the service and all tasks beside it, and runs until a stop signal. `allowed` can refuse a
/// `spot.yaml` that is reloaded later.
async fn serve(
    config_file: &Path,
    config: &Config,
    clock: Rc<dyn Clock>,
    allowed: fn(&Config) -> anyhow::Result<()>,
    log: &ServiceLog,
) -> anyhow::Result<Exit> {
    for (sentence, remedy) in &config.warnings {
        tracing::warn!("{}; {}", output::escaped(sentence), output::escaped(remedy));
    }

    let Started { listener, calls, cluster, mut service } = start(config, clock.clone()).await?;
    let running = RunningConfig::new(config_file, config, calls);
    let visits = spot_service::DoorVisits::default();

    let (mailbox, commands) = mpsc::channel(MAILBOX);
    let (updates, policies) = mpsc::channel(1);
    let (admin, admin_requests) = mpsc::channel(1);
    let control = control_server(config, &service, &running, mailbox.clone(), admin);

    let notice_counts = notify::NoticeCounts::default();
    let process_counters = counters(running.clone(), notice_counts.clone(), log.clone());
    tokio::task::spawn_local(serve_after_first_turn(control.clone(), listener));

    let mut source = PolicySource::new(&config.policies, &config.state);
    let feed = policies::PolicyFeed::new(updates);
    service.watch_policy_source(feed.reachability.subscribe());
    let (first_update, first_read) = policies_on_disk(&mut source, &config.policies).await;
    if let Some(update) = first_update {
        feed.updates.send(policies::log_and_convert(update)).await?;
    }

    tokio::task::spawn_local(spot_service::hangups(feed.reload.clone()));
    let links = Links {
        cluster,
        clock: clock.clone(),
        control,
        process_counters,
        notice_counts,
        visits: visits.clone(),
        task_faults: service.task_faults(),
        signals: service.signals(),
        policies: feed,
        page_url: watch::Sender::default(),
    };
    let parts = Parts::start(config, links, source, first_read);
    let reloader = Reloader { running, parts, service: service.reloads(), allowed };
    tokio::task::spawn_local(reloader.follow(admin_requests));

    let knocks = spawn_listeners(&service, clock, visits.clone());
    service.run(InboxReceivers { commands, policies, visits, knocks }, stop_signal()).await;

    // Later clients are told at once that no service runs.
    let _ = std::fs::remove_file(&config.socket);
    restore_state_ownership(&config.state);
    Ok(Exit::Success)
}

/// The service before its first turn, and the socket for its clients.
struct Started {
    listener: tokio::net::UnixListener,
    calls: CallCounts,
    cluster: String,
    service: Service<Equipped<PveBackend>>,
}

async fn start(config: &Config, clock: Rc<dyn Clock>) -> anyhow::Result<Started> {
    // Errors in the first policy are reported, and the service waits for a valid one.
    let policy = check::current_policy(config).ok();
    if let Some(conflict) = spot_service::journal::lock_conflict(&connect::journal_path(config)) {
        return Err(connect::journal_error(conflict));
    }

    // A folder that cannot be made is reported with the journal.
    let _ = spot_backend::state_files::create_directory(&config.state);
    Resolver::shared().remember_in(config.state.join("addresses.json"));

    let opening = async {
        // The socket opens before the first observation, which may take a while. So early clients
        // wait for a reply and do not get an error.
        let listener = listen(config)?;
        let (mut backend, calls) = connect::counted_backend(config, policy.as_ref(), clock)?;
        let cluster = cluster_name(config, &mut backend).await;
        let service = self::build_service(config, cluster.clone(), config.mode, backend)?;
        anyhow::Ok(Started { listener, calls, cluster, service })
    };
    let started = opening.await;
    if started.is_err() {
        plugs::restore(config).await;
    }
    started
}

/// The server that answers the command line at the socket.
fn control_server(
    config: &Config,
    service: &Service<impl Backend>,
    running: &RunningConfig,
    mailbox: mpsc::Sender<Submission>,
    admin: mpsc::Sender<AdminRequest>,
) -> ControlServer {
    let journal = connect::journal_path(config);
    ControlServer {
        mailbox,
        published: service.published(),
        entries: service.entries(),
        read_history: Arc::new(move |wanted| spot_service::history(&journal, wanted)),
        read_past: {
            let journal = connect::journal_path(config);
            Arc::new(move |from| spot_service::timeline(&journal, from))
        },
        backup_took: {
            let journal = connect::journal_path(config);
            Arc::new(move |now: Timestamp| {
                spot_service::backup_took(&journal, now - BACKUP_LOOKBACK)
            })
        },
        restart_check: {
            let running = running.clone();
            Arc::new(move || running.outdated())
        },
        admin,
    }
}

/// Answers the command line once the first turn has ended. Before that, the service would say that
/// it knows no policy and no host.
async fn serve_after_first_turn(control: ControlServer, listener: tokio::net::UnixListener) {
    let mut published = control.published.clone();
    let first_turn = published.wait_for(|published| !published.status.is_before_first_poll());
    drop(tokio::time::timeout(FIRST_TURN_AWAITED_FOR, first_turn).await);

    control.serve(listener).await;
}

/// Reads the counters of this process, for the metrics.
fn counters(
    running: RunningConfig,
    notices: notify::NoticeCounts,
    log: ServiceLog,
) -> web::CountersFn {
    Arc::new(move || web::ProcessCounters {
        calls: running.calls().counts(),
        notices: notices.counts(),
        dropped_lines: log.dropped(),
    })
}

/// The policies that are available without the network, so that they are in force from the first
/// turn on; and whether the source itself was read for that.
async fn policies_on_disk(
    source: &mut PolicySource,
    origin: &PolicyOrigin,
) -> (Option<SourceUpdate>, FirstRead) {
    match (source.remembered(), origin) {
        (Some(remembered), _) => (Some(remembered), FirstRead::Pending),
        (None, PolicyOrigin::Folder(_)) => (source.reload().await, FirstRead::Done),
        (None, PolicyOrigin::Branch(_)) => (None, FirstRead::Pending),
    }
}

/// Listens for wake-up packets and at the addresses of doors, and returns the packets.
fn spawn_listeners(
    service: &Service<impl Backend>,
    clock: Rc<dyn Clock>,
    visits: spot_service::DoorVisits,
) -> mpsc::Receiver<Knock> {
    let (knock_sender, knocks) = mpsc::channel(MAILBOX);
    tokio::task::spawn_local(knocks::listen(
        service.watched_macs(),
        service.listen_error(),
        clock,
        knock_sender,
    ));
    let orders = service.arp_proxy_orders();
    let reports = service.arp_proxy_reports();
    tokio::task::spawn_local(arp_proxies::follow(orders, reports, visits));
    knocks
}

async fn stop_signal() {
    if let Err(error) = spot_service::terminated().await {
        tracing::error!("cannot install the signal handlers: {error}");
    }
}

/// The cluster's own name, as reported by the cluster or recorded in the journal.
pub async fn cluster_name(config: &Config, backend: &mut impl Backend) -> String {
    let remembered = || {
        let journal = Journal::read_only(&connect::journal_path(config)).ok()?;
        journal.cluster().map(str::to_owned)
    };
    let seen = backend.observe(&[]).await;
    seen.cluster.or_else(remembered).unwrap_or_else(|| NAMELESS.into())
}

/// Opens the journal for writing.
pub fn open_journal(config: &Config, cluster: &str) -> anyhow::Result<JournalStore> {
    let machine = nix::unistd::gethostname()
        .ok()
        .and_then(|name| name.into_string().ok())
        .unwrap_or_else(|| "this machine".into());
    let holder = format!("{machine} process {}", std::process::id());

    let journal = connect::journal_path(config);
    let known = Journal::read_only(&journal).ok();
    let known = known.as_ref().and_then(|journal| journal.cluster());
    // Frozen hosts and stopped guests of one cluster mean nothing in another.
    if let Some(other) = known
        && are_different_clusters(other, cluster)
    {
        anyhow::bail!(
            "the journal {} is that of the cluster `{other}`, and this one is called `{cluster}`; \
             move it away, or name another directory as `state:` in spot.yaml",
            journal.display()
        );
    }

    let store = Journal::open(&journal, cluster, &holder).map_err(connect::journal_error)?;
    restore_state_ownership(&config.state);
    Ok(store)
}

/// A name that is not known yet may be that of any cluster.
fn are_different_clusters(first: &str, second: &str) -> bool {
    first != second && first != NAMELESS && second != NAMELESS
}

fn listen(config: &Config) -> anyhow::Result<tokio::net::UnixListener> {
    if let Some(folder) = config.socket.parent() {
        std::fs::create_dir_all(folder).with_context(|| {
            format!("cannot create the socket's directory {}", folder.display())
        })?;
    }
    control::bind(&config.socket)
        .map_err(|trouble| anyhow::anyhow!("{}; {}", trouble.sentence, trouble.remedy))
}

#[cfg(test)]
mod tests {
    use super::is_loopback;

    #[test]
    fn only_addresses_of_this_machine_are_loopback() {
        for (url, loopback) in [
            ("https://127.0.0.1:8006", true),
            ("https://[::1]:8006/", true),
            ("https://127.9.9.9", true),
            ("https://192.168.1.11:8006", false),
            ("https://localhost.example.org:8006", false),
            ("https://127.0.0.1.example.org:8006", false),
        ] {
            assert_eq!(is_loopback(url), loopback, "{url}");
        }
    }
}
