//! `spot setup`: from the installed package to an active service, in five steps.
//!
//! It keeps no state of its own. How far it has come is read from what exists: `spot.yaml`, the
//! policy, the permissions of the token, the test wakes in the journal, and the mode. So every run
//! goes on where the last one ended, also after `spot init` or changes by hand.

mod arming;
mod channels;
mod connecting;
mod doors;
mod interrupt;
mod local_pve;
mod members;
mod revisiting;
mod service;
mod summary;
mod system;
mod token;
mod token_policy;
mod token_repair;
mod unreadable_hosts;
mod waking;
mod way_out;

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

pub use channels::PveMail;
use clap::Args;
pub use interrupt::{on_interrupt, stop_now};
pub use local_pve::{LocalPve, PveAccounts};
use spot_io::policy_source::PolicyOrigin;
use spot_messages::{list, phrase};
use spot_model::{HostName, Tier};
use spot_pve::Secret;
pub use system::{LocalSystem, ShownCommand};

use crate::advise::{
    AcceptedAdvice, AdviceScope, AdviseAnswers, Agreement, PresentPolicy, agree,
    has_unarmed_starter_policy,
};
use crate::config::Config;
use crate::config_path::ConfigPath;
use crate::init::AccessArgs;
use crate::terminal::output::{self, Console, Style};
use crate::terminal::questions::{self, Prompter};
use crate::terminal::{Exit, hints};
use crate::{check, connect};

#[derive(Debug, Default, Args)]
pub struct SetupArgs {
    /// Create a read-only token, write spot.yaml, and start the service as a dry run. If spot.yaml
    /// exists, repair or renew the token, and add any host that has joined the cluster since
    #[arg(long, value_name = "yes|no", value_parser = questions::yes_or_no)]
    pub connect: Option<bool>,
    #[command(flatten)]
    pub access: AccessArgs,
    /// Go on although some hosts are off
    #[arg(long)]
    pub allow_off: bool,
    /// Accept the proposed policy. If you have a policy already, spot adds the missing hosts and
    /// MAC addresses, and changes only what options such as --choose and --off ask for
    #[arg(long, value_name = "yes|no", value_parser = questions::yes_or_no)]
    pub accept: Option<bool>,
    #[command(flatten)]
    pub advice: AdviseAnswers,
    /// Let the token power off the hosts that are to sleep, and no others
    #[arg(long, value_name = "yes|no", value_parser = questions::yes_or_no)]
    pub grant: Option<bool>,
    /// Give PVE the MAC addresses of the hosts that are to sleep, for `pvenode wakeonlan`
    #[arg(long, value_name = "yes|no", value_parser = questions::yes_or_no)]
    pub pve_macs: Option<bool>,
    /// Give the service the capability CAP_NET_RAW, if it has to listen at a stopped guest's
    /// address to start that guest on demand
    #[arg(long, value_name = "yes|no", value_parser = questions::yes_or_no)]
    pub raw_frames: Option<bool>,
    /// Power each host off and wake it once, unless it has passed that test
    #[arg(long, value_name = "yes|no", value_parser = questions::yes_or_no)]
    pub test_wake: Option<bool>,
    /// Also test hosts whose network card has Wake-on-LAN disabled
    #[arg(long)]
    pub test_disarmed: bool,
    /// Also test hosts that are on for a request or a guest started by hand; that ends those requests
    #[arg(long)]
    pub test_in_use: bool,
    /// Activate spot, so that it switches hosts by itself: `mode: act`
    #[arg(long, value_name = "yes|no", value_parser = questions::yes_or_no)]
    pub arm: Option<bool>,
    /// Where the web UI listens [default: this machine's address, port 8010]
    #[arg(long, value_name = "ADDR")]
    pub page: Option<SocketAddr>,
    /// Where browsers reach the web UI [default: the address of --page]
    #[arg(long, value_name = "URL", value_parser = channels::web_address)]
    pub page_url: Option<String>,
    /// Give the web UI a new password
    #[arg(long)]
    pub new_password: bool,
    /// Send notifications to this ntfy topic, such as https://ntfy.sh/a-secret-topic
    #[arg(long, value_name = "URL", value_parser = channels::web_address)]
    pub ntfy: Option<String>,
    /// The systemd unit that runs the service [default: spot, for /etc/spot/spot.yaml]
    #[arg(long, value_name = "NAME")]
    pub unit: Option<String>,
    /// PVE's directory on this host
    #[arg(long, hide = true, value_name = "DIR")]
    pub pve_folder: Option<PathBuf>,
    /// The directory of systemd's units and their drop-ins
    #[arg(long, hide = true, value_name = "DIR")]
    pub units_folder: Option<PathBuf>,
}

/// The setup ends here without an error: the owner has said no, or must do something first.
#[derive(Debug, thiserror::Error)]
#[error("the setup is not finished")]
struct Unfinished;

/// One run of the setup.
struct Setup<'a, S> {
    system: &'a S,
    /// `spot.yaml`
    file: &'a Path,
    args: &'a SetupArgs,
    prompter: Prompter,
    yes: bool,
    /// The hosts that are to sleep, each with its name in PVE.
    sleepers: Vec<(HostName, String)>,
    /// The hosts whose tier lets them sleep, but which a guest or the votes keep on.
    kept_on: Vec<HostName>,
    /// The hosts that would sleep if the policy said how to wake them.
    without_mac: Vec<HostName>,
    /// The hosts that are no longer in the cluster.
    retired: Vec<HostName>,
    /// What `doctor` has found about power cuts, which the owner must read before arming.
    power_cut_warnings: String,
    /// The password of the web UI, if this run has generated it.
    password: Option<Secret>,
    /// The advice that this run has saved.
    advice: Option<AcceptedAdvice>,
}

pub async fn setup(config_path: &ConfigPath, args: &SetupArgs, yes: bool) -> anyhow::Result<Exit> {
    let file = &config_path.path;
    config_path.print_if_unusual();
    on_interrupt(|| {
        output::remark(
            "Cancelled. If a test wake has begun, the service finishes it. Run `spot setup` again \
             to continue from this step.",
        )
    })?;
    run(&system::RealSystem::new(file, args), file, args, yes).await
}

/// The setup on this machine, or on the simulated one of the demo.
pub async fn run(
    system: &impl LocalSystem,
    file: &Path,
    args: &SetupArgs,
    yes: bool,
) -> anyhow::Result<Exit> {
    let prompter = Prompter::new(yes);
    let mut setup = Setup {
        system,
        file,
        args,
        prompter,
        yes,
        sleepers: Vec::new(),
        kept_on: Vec::new(),
        without_mac: Vec::new(),
        retired: Vec::new(),
        power_cut_warnings: String::new(),
        password: None,
        advice: None,
    };

    match setup.run_steps().await {
        Ok(exit) => Ok(exit),
        Err(error) if error.is::<questions::Interrupted>() => stop_now(),
        Err(error) if error.is::<Unfinished>() => {
            say(&phrase!(SETUP, "goes_on"))?;
            Ok(Exit::Failure)
        }
        Err(error) if error.is::<output::OutputError>() => Err(error),
        Err(error) => anyhow::bail!("{error:#}\n{}", phrase!(SETUP, "goes_on")),
    }
}

impl<S: LocalSystem> Setup<'_, S> {
    async fn run_steps(&mut self) -> anyhow::Result<Exit> {
        if self.file.exists() {
            let AccessArgs { url, here, wake_only, clock, .. } = &self.args.access;
            if [url, here, wake_only, clock].iter().any(|option| option.is_some()) {
                say(&format!(
                    "{} exists, so options such as --url, --clock and --wake-only have no effect. \
                     Change them in that file.",
                    self.file.display()
                ))?;
            }
            self.repair_token().await?;
            self.ensure_service().await?;
        } else {
            heading(1, "connect to the cluster")?;
            if self.connect().await? == Exit::Failure {
                return Ok(Exit::Failure);
            }
        }

        if let Some(scope) = self.scope_of_advice().await? {
            self.advise(scope).await?;
            self.finish().await?;
        } else {
            let present = self.find_sleepers().await?;
            // Until its lines are deleted, a retired host would only fail the later checks.
            if !self.retired.is_empty() && !self.args.has_step_options() {
                self.match_rights().await?;
                return Ok(Exit::Success);
            }

            // A run for one step, such as `--arm no`, need not wait for the replay.
            if self.args.has_step_options() {
                self.finish().await?;
            } else if self.prompter.is_interactive() {
                self.revisit(&present).await?;
            } else {
                say_saving(&present).await?;
                if present.improvement().is_some() {
                    say("Run `spot setup` at a terminal, without --yes, to let more hosts sleep.")?;
                }
                self.finish().await?;
            }
        }

        self.print_summary().await?;
        let is_complete = self.without_mac.is_empty() || self.args.allow_off;
        Ok(if is_complete { Exit::Success } else { Exit::Failure })
    }

    /// How much of the policy the advice may change; `None` if this run leaves the policy as it is.
    /// Hosts that have joined the cluster are first offered for `spot.yaml`.
    async fn scope_of_advice(&mut self) -> anyhow::Result<Option<AdviceScope>> {
        let completes_policy = self.follow_members().await?;
        let config = self.config()?;
        Ok(if !has_policy(&config) || has_unarmed_starter_policy(&config) {
            Some(AdviceScope::AllHosts)
        } else if completes_policy {
            Some(AdviceScope::NewHosts)
        } else {
            self.args.has_advice_options().then_some(AdviceScope::AllHosts)
        })
    }

    /// The steps after the advice. Each does only what is still missing.
    async fn finish(&mut self) -> anyhow::Result<()> {
        self.match_rights().await?;
        if self.sleepers.is_empty() {
            say(&self.missing_macs().unwrap_or_else(|| self.why_no_host_sleeps()))?;
            return Err(Unfinished.into());
        }

        self.give_pve_the_macs().await?;
        self.permit_doors().await?;
        self.check_and_test(waking::Tested::Skip).await?;
        self.arm().await
    }

    fn why_no_host_sleeps(&self) -> String {
        let left = self.advice.as_ref().map(|advice| advice.left_for_quorum.join(" "));
        match left.filter(|left| !left.is_empty()) {
            Some(left) => format!("No host can sleep yet, so the setup ends here. {left}"),
            None => "No host can sleep with this policy, so the setup ends here. `spot advise` \
                     says why."
                .to_owned(),
        }
    }

    fn missing_macs(&self) -> Option<String> {
        (!self.without_mac.is_empty()).then(|| {
            format!(
                "Left to do: spot could not read the MAC address of {}. A host stays on without \
                 one. Run `spot setup` again while it is on, or add its `mac:` to the policy.",
                list(&self.without_mac)
            )
        })
    }

    async fn advise(&mut self, scope: AdviceScope) -> anyhow::Result<()> {
        heading(2, "choose when hosts sleep")?;
        if self.args.accept == Some(false) {
            return Err(Unfinished.into());
        }

        let config = self.config()?;
        anyhow::ensure!(!is_in_git(&config), advice_in_git(&config));
        let accepts = self.yes || self.args.accept == Some(true);
        if !accepts && !self.prompter.is_interactive() {
            self.prompter.missing("--accept yes");
            return self.prompter.all_answered();
        }

        match agree(&config, self.file, &self.args.advice, scope, accepts).await? {
            Agreement::Accepted(advice) => {
                self.set_sleepers(|host| advice.sleepers.contains(host)).await?;
                if advice.changed_config {
                    self.control_service(service::ServiceAction::Reload).await?;
                }
                self.advice = Some(advice);
                Ok(())
            }
            Agreement::Declined if self.keeps_starter_policy()? => {
                self.find_sleepers().await.map(drop)
            }
            Agreement::Declined => Err(Unfinished.into()),
            Agreement::NoHostCanSleep => {
                say(
                    "No host can sleep at present, so the setup ends without letting spot switch \
                     hosts.",
                )?;
                Err(Unfinished.into())
            }
        }
    }

    /// The owner may have edited the policy of `spot init`, and prefer it to the advice.
    fn keeps_starter_policy(&mut self) -> anyhow::Result<bool> {
        if !self.prompter.is_interactive() || !has_unarmed_starter_policy(&self.config()?) {
            return Ok(false);
        }
        Ok(self.prompter.decide(
            "",
            "You still have the starter policy that `spot init` wrote. Have you reviewed it, and \
             do you want to go on with it?",
            None,
        )? == Some(true))
    }

    /// `spot.yaml` as it is now.
    fn config(&self) -> anyhow::Result<Config> {
        let config = connect::read_config(self.file)?;
        if let Some(zone) = config.zone() {
            output::set_time_zone(zone);
        }
        Ok(config)
    }

    /// Finds out which hosts can sleep under the policy in force, by the same rules as the advice.
    async fn find_sleepers(&mut self) -> anyhow::Result<PresentPolicy> {
        let present = PresentPolicy::read(&self.config()?).await?;
        let kept_on = present.hosts_kept_on();
        self.set_sleepers(|host| !kept_on.contains(host)).await?;
        Ok(present)
    }

    /// Sorts the hosts whose tier lets them sleep into `sleepers`, `without_mac` and `kept_on`.
    async fn set_sleepers(&mut self, can_sleep: impl Fn(&HostName) -> bool) -> anyhow::Result<()> {
        let config = self.config()?;
        let policy = check::current_policy(&config)?;

        let kept_on = policy
            .hosts()
            .iter()
            .filter(|(name, host)| {
                host.tier != Tier::Low && !can_sleep(name) && !self.retired.contains(name)
            })
            .map(|(name, _)| name.clone())
            .collect();
        let presumed = unreadable_hosts::presumed_sleepers(&config, &policy, kept_on).await?;
        let can_sleep = |host: &HostName| can_sleep(host) || presumed.contains(host);

        self.sleepers.clear();
        self.kept_on.clear();
        self.without_mac.clear();
        for (name, node) in config.hosts.iter().filter(|(name, _)| !self.retired.contains(name)) {
            let Some(host) = policy.host(name).filter(|host| host.tier != Tier::Low) else {
                continue;
            };
            if can_sleep(name) && !host.can_wake() {
                self.without_mac.push(name.clone());
            } else if can_sleep(name) {
                self.sleepers.push((name.clone(), node.as_ref().unwrap_or(&host.node).clone()));
            } else {
                self.kept_on.push(name.clone());
            }
        }
        Ok(())
    }

    /// Whether the owner allows a change, by `option` or by an answer.
    fn consent(&mut self, option: &str, given: Option<bool>, text: &str) -> anyhow::Result<bool> {
        let answer = match given {
            Some(given) => Some(given),
            None => self.prompter.consent(&format!("{option} yes"), text)?,
        };
        self.prompter.all_answered()?;
        Ok(answer == Some(true))
    }

    /// Like [`Setup::consent`], but a script that gives no answer goes on without the change.
    fn offer(&mut self, given: Option<bool>, text: &str) -> anyhow::Result<bool> {
        let unasked = (!self.prompter.is_interactive()).then_some(self.yes);
        self.consent("", given.or(unasked), text)
    }

    /// Waits for Enter, while the owner does something elsewhere. Without a terminal the setup ends
    /// as unfinished.
    fn wait_for_owner(&mut self, text: &str) -> anyhow::Result<()> {
        if !self.prompter.has_terminal() {
            return Err(Unfinished.into());
        }
        self.prompter.optional(text, |_| Ok(())).map(drop)
    }

    /// Runs a command that has been shown.
    async fn execute(&self, command: &ShownCommand) -> anyhow::Result<String> {
        self.system.run(command).await.map_err(|why| anyhow::anyhow!("`{command}` failed: {why}"))
    }
}

impl SetupArgs {
    /// Whether an option of `spot advise`, such as `--choose`, is given.
    fn has_advice_options(&self) -> bool {
        let AdviseAnswers {
            choose,
            off,
            move_by,
            serves,
            needed_by,
            door,
            watts,
            price,
            spare,
            qnetd,
        } = &self.advice;
        let counts =
            [choose.len(), off.len(), serves.len(), needed_by.len(), door.len(), watts.len()];
        counts.iter().any(|count| *count > 0)
            || move_by.is_some()
            || price.is_some()
            || spare.is_some()
            || qnetd.is_some()
    }

    /// Whether an option answers a step from the advice onwards, such as `--accept` or `--arm`.
    fn has_step_options(&self) -> bool {
        let consents =
            [self.accept, self.grant, self.pve_macs, self.raw_frames, self.test_wake, self.arm];
        consents.iter().any(Option::is_some) || self.changes_page() || self.ntfy.is_some()
    }

    fn changes_page(&self) -> bool {
        self.page.is_some() || self.page_url.is_some() || self.new_password
    }
}

/// The saving only informs, so the setup goes on if its replay has failed.
async fn say_saving(present: &PresentPolicy) -> anyhow::Result<()> {
    match present.saving().await {
        Ok(lines) => lines.iter().try_for_each(|line| say(line)),
        Err(why) => say(&format!("The saving could not be estimated: {why:#}")),
    }
}

fn is_in_git(config: &Config) -> bool {
    matches!(config.policies, PolicyOrigin::Branch(_))
}

/// The setup cannot save a policy that comes from git.
fn advice_in_git(config: &Config) -> String {
    let how = crate::advise::change_in_clone(&config.policies.in_force(&config.state));
    format!("Your policy comes from git. To change it, {how}.")
}

fn has_policy(config: &Config) -> bool {
    is_in_git(config) || !config.policies.in_force(&config.state).names().is_empty()
}

fn heading(number: u8, title: &str) -> anyhow::Result<()> {
    let text = format!("Step {number} of 5: {title}");
    Ok(output::line(&format!("\n{}", Console::stdout(crate::now()).style(Style::Bold, &text)))?)
}

/// Prints sentences. Lines that begin with four spaces are commands, and stay whole.
fn say(text: &str) -> anyhow::Result<()> {
    for line in text.split('\n') {
        let line = if line.starts_with("    ") {
            output::escaped(line)
        } else {
            questions::wrapped(&hints::adapt_commands(line))
        };
        output::line(&line)?;
    }
    Ok(())
}

fn show(commands: &[ShownCommand]) -> anyhow::Result<()> {
    commands.iter().try_for_each(|command| say(&format!("    {command}")))
}
