//! `spot demo --setup`: the real setup and the real service on a simulated cluster.
//!
//! `pveum` changes the token of the simulated cluster, and `systemctl` runs `spot run` as a child
//! of this process. All files are in a temporary folder, and packets go only to loopback.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard};

use anyhow::Context;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use spot_backend::Clock;
use spot_io::policy_source::PolicyOrigin;
use spot_model::HostName;
use spot_sim::file::CardSetting;
use spot_sim::{Event, Phase, ScaledClock, Scripted, SharedWorld, World, serve};

use super::page::JournalFolder;
use crate::cli::{DemoArgs, simulate};
use crate::config::Config;
use crate::files;
use crate::init::AccessArgs;
use crate::setup::{self, LocalPve, LocalSystem, PveAccounts, SetupArgs, ShownCommand};
use crate::terminal::questions::{Interrupted, Prompter};
use crate::terminal::{Exit, output};

/// Any port of this machine.
const LOOPBACK: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 0);
const WORLD: &str = include_str!("stock.yaml");
/// The service's first ten minutes take half a minute, and a test wake a quarter of one.
const SPEED: f64 = 20.0;
const TOKEN: &str = "spot@pve!spot";
/// The secret of the API token, which is valid only in this simulated cluster.
const SECRET: &str = "11111111-2222-3333-4444-555555555555";

/// The always-on host of the simulated cluster, or a machine beside a standalone host.
struct SimulatedHost {
    world: SharedWorld,
    clock: ScaledClock,
    node: HostName,
    url: String,
    certificate: String,
    config: PathBuf,
    access: Mutex<AccessControl>,
    leftovers: Arc<Mutex<Leftovers>>,
}

/// The users, tokens and roles that the simulated `pveum` has created.
#[derive(Default)]
struct AccessControl {
    accounts: PveAccounts,
    /// The roles of the token, by path.
    roles: BTreeMap<String, BTreeSet<String>>,
}

/// What must not outlive the demo.
struct Leftovers {
    service: Option<Child>,
    folder: Option<JournalFolder>,
}

impl Leftovers {
    fn remove(&mut self) {
        if let Some(mut service) = self.service.take() {
            // An error means that it has ended already.
            let _ = service.kill();
            let _ = service.wait();
        }
        self.folder = None;
    }
}

pub async fn play(args: &DemoArgs, yes: bool) -> anyhow::Result<Exit> {
    let folder = JournalFolder::new()?;
    let config = folder.journal().with_file_name("spot.yaml");
    let leftovers = Arc::new(Mutex::new(Leftovers { service: None, folder: Some(folder) }));
    let at_interrupt = leftovers.clone();
    setup::on_interrupt(move || locked(&at_interrupt).remove())?;

    let played = play_in(config, leftovers.clone(), args, yes).await;
    locked(&leftovers).remove();
    match played {
        Err(error) if error.is::<Interrupted>() => setup::stop_now(),
        played => played,
    }
}

async fn play_in(
    config: PathBuf,
    leftovers: Arc<Mutex<Leftovers>>,
    args: &DemoArgs,
    yes: bool,
) -> anyhow::Result<Exit> {
    let world = world_of(args)?;
    let node = world
        .hosts()
        .min_by_key(|host| !host.always_on)
        .map(|host| host.name.clone())
        .context("the simulated cluster has no host")?;

    let clock = ScaledClock::new(world.start(), SPEED).map_err(anyhow::Error::msg)?;
    let world = Arc::new(Mutex::new(world));
    let (mut access, certificates) = serve_in_background(world.clone(), clock)?;
    let url = access
        .hosts
        .iter()
        .find(|(host, _)| *host == node.as_str())
        .map(|(_, url)| url.clone())
        .context("every host is served")?;
    let certificate = certificates.get(&node).context("every host has a certificate")?.clone();

    output::remark(&format!(
        "This is `spot setup` on a simulated cluster, whose time runs {SPEED} times as fast. Its \
         commands are simulated too, so nothing on this machine is changed. In another terminal \
         you can try `spot --config {} status`. `spot doctor` will warn about the fast clocks.",
        config.display()
    ));

    let host = SimulatedHost {
        world,
        clock,
        node,
        url,
        certificate,
        config,
        access: Mutex::default(),
        leftovers,
    };

    if host.is_beside_standalone() {
        host.bring_token(&mut access)?;
    }

    let mut args = SetupArgs { access, advice: args.answers(), ..SetupArgs::default() };
    loop {
        let exit = setup::run(&host, &host.config, &args, yes).await?;
        // A later run has its own menu.
        args.advice.off.clear();
        if !wants_another_setup(&host, yes)? {
            let broken = locked(&host.world).tally().promises_broken;
            anyhow::ensure!(broken.is_empty(), "safety rules were broken: {broken:?}");
            return Ok(exit);
        }
    }
}

/// The cluster begins at the present time, and by default in the time zone of this machine.
fn world_of(args: &DemoArgs) -> anyhow::Result<World> {
    let text = args.world.as_deref().map_or(Ok(WORLD.to_owned()), simulate::read_text)?;
    // The errors of the file name its lines, so it is read once as it is.
    World::read(&text).map_err(anyhow::Error::msg)?;

    let mut keys: serde_yaml::Mapping = serde_yaml::from_str(&text)?;
    let zone = jiff::tz::TimeZone::system();
    keys.insert("start".into(), format!("{:.0}", crate::now()).into());
    keys.entry("timezone".into()).or_insert(zone.iana_name().unwrap_or("UTC").into());
    World::read(&serde_yaml::to_string(&keys)?).map_err(anyhow::Error::msg)
}

/// The menu after each setup. A change of the votes is followed by the setup, as in its steps.
fn wants_another_setup(host: &SimulatedHost, yes: bool) -> anyhow::Result<bool> {
    const END_DEMO: usize = 0;
    const CHANGE_VOTES: usize = 2;

    let spot = format!("spot --config {}", host.config.display());
    let mut question = "\nThe simulated cluster and the web UI run until the demo ends.".to_owned();
    let is_policy_in_git = Config::read_without_secrets(&host.config)
        .is_ok_and(|config| matches!(config.policies, PolicyOrigin::Branch(_)));
    if is_policy_in_git {
        question += &format!(
            " The policy is fetched from git every two minutes of your clock, or at once with \
             `{spot} reload`."
        );
    }

    let mut choices = vec!["End the demo".to_owned(), "Run the setup again".to_owned()];
    if host.can_raise_votes() {
        let votes = host.raised_votes();
        choices.push(format!("I have changed the votes ({votes} for {})", host.node));
    }

    loop {
        let choice = Prompter::new(yes).menu(&question, &choices, END_DEMO)?;
        if choice != CHANGE_VOTES {
            return Ok(choice != END_DEMO);
        }
        if host.are_all_hosts_up() {
            host.raise_votes();
            return Ok(true);
        }
        output::remark(&format!(
            "A host that is off during the change cannot rejoin the cluster. First run \
             `{spot} up --all` in another terminal."
        ));
    }
}

/// The cluster has a thread of its own, because it must answer the service during a question.
/// Returns how it is reached, and the fingerprints of its hosts.
fn serve_in_background(
    world: SharedWorld,
    clock: ScaledClock,
) -> anyhow::Result<(AccessArgs, BTreeMap<HostName, String>)> {
    let (sender, receiver) = std::sync::mpsc::channel();
    std::thread::spawn(move || {
        let served = crate::cli::block_on(async {
            let server =
                serve(world, LOOPBACK, LOOPBACK, clock, None).await.map_err(anyhow::Error::msg)?;
            let access = AccessArgs {
                hosts: server
                    .urls
                    .iter()
                    .map(|(host, url)| (host.to_string(), url.clone()))
                    .collect(),
                wake_only: Some(server.magic.to_string()),
                clock: Some("trust".into()),
                ..AccessArgs::default()
            };

            sender.send(Ok((access, server.fingerprints.clone()))).ok();
            std::future::pending::<anyhow::Result<()>>().await
        });
        if let Err(why) = served {
            sender.send(Err(why)).ok();
        }
    });

    receiver.recv()?
}

fn locked<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().expect("no code panics while it holds a part of the demo")
}

impl LocalSystem for SimulatedHost {
    fn pve(&self) -> anyhow::Result<Option<LocalPve>> {
        if self.is_beside_standalone() {
            return Ok(None);
        }
        Ok(Some(LocalPve::Member {
            node: self.node.to_string(),
            url: self.url.clone(),
            certificate: self.certificate.parse().map_err(anyhow::Error::msg)?,
            is_quorate: true,
            accounts: Box::new(locked(&self.access).accounts.clone()),
        }))
    }

    fn unit(&self) -> Option<&str> {
        Some("spot")
    }

    fn units_folder(&self) -> PathBuf {
        self.config.with_file_name("systemd")
    }

    async fn run(&self, command: &ShownCommand) -> Result<String, String> {
        let words: Vec<_> = command.0.iter().map(String::as_str).collect();
        match words.as_slice() {
            ["pveum", arguments @ ..] => self.pveum(arguments),
            ["systemctl", "daemon-reload"] => Ok(String::new()),
            ["systemctl", verb, ..] => {
                self.systemctl(verb).map(|()| String::new()).map_err(|why| why.to_string())
            }
            _ => Err("the demo has no such program".into()),
        }
    }

    fn card_was_armed(&self, host: &HostName) {
        output::remark(&format!(
            "(In this demo, these commands have now been run on {host} for you.)"
        ));
        let armed = Event::Ethtool { host: host.clone(), wol: CardSetting::Armed, for_good: true };
        locked(&self.world).add_script(vec![Scripted::after(self.clock.now().monotonic, armed)]);
    }
}

impl SimulatedHost {
    fn is_beside_standalone(&self) -> bool {
        locked(&self.world).is_standalone()
    }

    /// Does what the owner of a standalone host does by hand: creates the token there, and tells
    /// the setup how that host is reached.
    fn bring_token(&self, access: &mut AccessArgs) -> anyhow::Result<()> {
        output::remark(&format!(
            "(In this demo, the token has been created on {} for you.)",
            self.node
        ));
        let rights = [
            ("/".to_owned(), "Sys.Audit Datastore.Audit Pool.Audit"),
            ("/vms".to_owned(), "VM.Audit VM.Migrate VM.PowerMgmt"),
            (format!("/nodes/{}", self.node), "Sys.Audit Sys.PowerMgmt"),
        ];
        let rights = rights.map(|(path, names)| (path, names.split(' ').map(Into::into).collect()));
        locked(&self.world).set_token(TOKEN, SECRET, rights.into());

        let secret = self.config.with_file_name("token");
        files::write_file(&secret, SECRET, 0o600)?;
        access.token_id = Some(TOKEN.to_owned());
        access.token_file = Some(secret);
        access.url = Some(self.url.clone());
        access.fingerprint = Some(self.certificate.clone());
        access.here = Some("outside".to_owned());
        Ok(())
    }

    /// With these votes, the always-on host has the quorum alone.
    fn raised_votes(&self) -> u32 {
        locked(&self.world).hosts().map(|host| host.votes).sum()
    }

    /// Whether there are two or three hosts with one vote each.
    fn can_raise_votes(&self) -> bool {
        let votes: Vec<u32> = locked(&self.world).hosts().map(|host| host.votes).collect();
        (2..=3).contains(&votes.len()) && votes.iter().all(|votes| *votes == 1)
    }

    fn are_all_hosts_up(&self) -> bool {
        locked(&self.world).hosts().all(|host| host.phase == Phase::Up)
    }

    /// Edits corosync.conf and lets every host load it.
    fn raise_votes(&self) {
        output::remark("(In this demo, corosync.conf has now been changed for you.)");
        let edit = Event::EditVotes { host: self.node.clone(), votes: self.raised_votes() };
        let now = self.clock.now().monotonic;
        let script = [edit, Event::RaiseConfig(true)].map(|event| Scripted::after(now, event));
        locked(&self.world).add_script(script.into());
    }

    fn pveum(&self, arguments: &[&str]) -> Result<String, String> {
        let AccessControl { accounts, roles } = &mut *locked(&self.access);
        let mut output = String::new();
        match *arguments {
            ["role", _, role, .., "--privs", privileges] => {
                let granted = accounts.roles.entry(role.into()).or_default();
                granted.extend(privileges.split(',').map(Into::into));
            }
            ["user", "add", user] => drop(accounts.users.insert(user.into())),
            ["user", "token", "add", user, name, ..] => {
                accounts.tokens.insert(format!("{user}!{name}"));
                output = serde_json::json!({ "value": SECRET }).to_string();
            }
            ["acl", "modify", path, "--roles", role, ..] => {
                roles.entry(path.into()).or_default().insert(role.into());
            }
            ["acl", "delete", path, "--roles", role, ..] => {
                roles.entry(path.into()).or_default().remove(role);
                roles.retain(|_, role_names| !role_names.is_empty());
            }
            _ => return Err("the demo's pveum has no such command".into()),
        }

        let privileges = |role_names: &BTreeSet<String>| -> Vec<String> {
            role_names
                .iter()
                .filter_map(|role| accounts.roles.get(role))
                .flatten()
                .cloned()
                .collect()
        };
        for token in &accounts.tokens {
            let by_path =
                roles.iter().map(|(path, role_names)| (path.clone(), privileges(role_names)));
            locked(&self.world).set_token(token, SECRET, by_path.collect());
        }
        Ok(output)
    }

    fn systemctl(&self, verb: &str) -> anyhow::Result<()> {
        let service = &mut locked(&self.leftovers).service;
        if let Some(running) = service {
            let process = Pid::from_raw(i32::try_from(running.id())?);
            if verb == "reload" {
                return Ok(kill(process, Signal::SIGHUP)?);
            }
            kill(process, Signal::SIGTERM)?;
            running.wait()?;
        }

        let clock = format!("{}@{SPEED}", self.clock.now().civil);
        let mut command = Command::new(std::env::current_exe()?);
        command.arg("--config").arg(&self.config).args(["run", "--clock", &clock]);
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        *service = Some(command.env_remove("NOTIFY_SOCKET").spawn()?);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn corosync_counts_the_raised_votes_on_every_host() {
        let world = World::read(WORLD).expect("the stock cluster is valid");
        let node = world.hosts().next().expect("it has hosts").name.clone();
        let host = SimulatedHost {
            clock: ScaledClock::new(world.start(), SPEED).expect("the speed is valid"),
            world: Arc::new(Mutex::new(world)),
            node,
            url: String::new(),
            certificate: String::new(),
            config: PathBuf::new(),
            access: Mutex::default(),
            leftovers: Arc::new(Mutex::new(Leftovers { service: None, folder: None })),
        };
        assert!(host.are_all_hosts_up() && host.can_raise_votes());

        host.raise_votes();
        locked(&host.world).advance_to(host.clock.now().civil + Duration::from_secs(60));

        assert!(!host.can_raise_votes());
        let world = locked(&host.world);
        let totals: Vec<_> =
            world.hosts().map(|member| world.view(&member.name).map(|view| view.total)).collect();
        assert_eq!(totals, [Some(5); 3]);
    }
}
