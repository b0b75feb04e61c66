//! The last lines of the setup: the web UI, what happens next, and how to undo everything.

use jiff::Timestamp;
use spot_io::policy_source::PolicyOrigin;
use spot_messages::{list, with_capital};
use spot_model::Mode;
use spot_planner::status::{HostView, NextSwitch, StateCode, Status};

use super::arming::PASSWORD_CREDENTIAL;
use super::{LocalSystem, Setup, say, token};
use crate::advise::{AcceptedAdvice, MoveOnce};
use crate::config::Config;
use crate::doctor;
use crate::terminal::hints;
use crate::terminal::output::{self, Console, Style};

/// The manual's page on policies in git, where the package installs it.
const GIT_PAGE: &str = "/usr/share/doc/spot/docs/git.md";

impl<S: LocalSystem> Setup<'_, S> {
    pub(super) async fn print_summary(&self) -> anyhow::Result<()> {
        let config = self.config()?;
        let status = self.status().await?;
        let console = Console::stdout(status.at).with_guest_names(status.guest_names());

        let title = match config.mode {
            Mode::Act => "spot is active.".to_owned(),
            Mode::DryRun => "spot runs as a dry run, and switches nothing by itself.".to_owned(),
        };
        output::line(&format!("\n{}", console.style(Style::Bold, &title)))?;
        if config.notices.is_empty() {
            say("There is no notification channel, so nobody will be warned of problems; to add \
                 one, run `spot setup` again or see `spot notify --help`.")?;
        }
        self.print_page(&config)?;
        output::raw(doctor::missing_firewall_rules(&config).await?.as_bytes())?;
        output::raw(doctor::missing_hibernation_permissions(&config).await?.as_bytes())?;

        if config.mode == Mode::Act {
            say("What happens next:")?;
            let outlooks = status
                .hosts
                .iter()
                .filter(|host| host.may_sleep())
                .filter(|host| {
                    self.sleepers.iter().any(|(name, _)| *name == host.name) || host.node.is_none()
                })
                .map(|host| outlook(host, &status));
            let first_limit = status
                .holds
                .iter()
                .find(|block| block.code.is_limit())
                .map(|block| with_capital(&block.sentence.to_string()) + ".");
            for line in outlooks.chain(first_limit) {
                say(&format!("  {}", console.localised(&line)))?;
            }
        }

        if !self.kept_on.is_empty() {
            say(&format!(
                "{} cannot sleep at present; `spot advise` says why. When that has changed, run \
                 `spot setup` again.",
                list(&self.kept_on)
            ))?;
        }

        if let Some(advice) = &self.advice {
            advice_lines(advice, &status).iter().try_for_each(|line| say(line))?;
            say(&saving(advice, config.mode, &status))?;
            advice.left_for_quorum.iter().try_for_each(|line| say(line))?;
        }
        self.missing_macs().iter().try_for_each(|line| say(line))?;

        say("`spot status` shows the hosts, and `spot setup` lets you change your choices.")?;
        self.print_undo(&config)?;
        if matches!(config.policies, PolicyOrigin::Folder(_)) {
            say(&format!("To keep your policy in git and change it with a push, see {GIT_PAGE}."))?;
        }
        Ok(())
    }

    fn print_page(&self, config: &Config) -> anyhow::Result<()> {
        let Some(page) = &config.page else { return Ok(()) };
        let url = page.url.clone().unwrap_or_else(|| spot_remote::web::url_of(page.listen));
        say(&format!("Web UI: {url}"))?;
        let file = config.credentials.join(PASSWORD_CREDENTIAL);
        match &self.password {
            Some(password) => say(&format!("Password: {}", password.reveal())),
            None if file.exists() => {
                say(&format!("The password of the web UI is in {}.", file.display()))
            }
            None => Ok(()),
        }
    }

    fn print_undo(&self, config: &Config) -> anyhow::Result<()> {
        let hosts =
            self.sleepers.iter().map(|(host, _)| host.as_str()).collect::<Vec<_>>().join(" ");
        say("To undo everything (guests that have moved stay where they are):")?;
        if !hosts.is_empty() {
            say(&hints::adapt_commands(&format!("    spot up {hosts}")))?;
        }

        if let Some(file) = self.drop_in().filter(|file| file.exists()) {
            let file = hints::quoted(&file.display().to_string());
            say(&format!("    rm {file}; systemctl daemon-reload"))?;
        }
        match self.system.unit() {
            Some(unit @ "spot") => {
                say(&format!("    systemctl disable --now {unit}; apt purge spot"))?
            }
            Some(unit) => say(&format!("    systemctl disable --now {unit}"))?,
            None => say("    # end `spot run`, and delete the directory of its spot.yaml")?,
        }

        if token::is_of_own_user(&config.access.token) {
            if self.system.pve()?.is_none() {
                say("    # and as root on any host:")?;
            }
            // Deleting its user would leave the token's secret in token.cfg.
            say(&format!("    pveum user token remove {}", config.access.token.replace('!', " ")))?;
            say(&format!("    pveum user delete {}", token::USER))?;
            say("    for role in Audit Look Node Guest; do pveum role delete Spot$role; done")?;
        }
        Ok(())
    }
}

/// What follows from an advice, and what it leaves for the owner to do.
fn advice_lines(advice: &AcceptedAdvice, status: &Status) -> Vec<String> {
    let mut lines = Vec::new();
    for host in &advice.sleepers {
        let guests = list(
            advice.guests_off.iter().filter(|guest| guest.host == *host).map(|guest| &guest.label),
        );
        if !guests.is_empty() {
            lines.push(format!("spot will shut {guests} down whenever {host} sleeps."));
        }
    }

    for once in advice.moves_once.iter().filter(|once| once.by_spot) {
        let MoveOnce { vmid, label, from, to, .. } = once;
        // A test wake has moved it already.
        let has_moved =
            status.hosts.iter().any(|host| host.name == *to && host.guests.contains(vmid));
        let moves = if has_moved { "has moved" } else { "will move" };
        lines.push(format!("spot {moves} {label} from {from} to {to} permanently."));
    }

    for (host, command) in &advice.commands {
        lines.push(format!("You must still run this as root on {host}:\n    {command}"));
    }
    lines
}

/// The saving is promised only if every host that it counts on will sleep.
fn saving(advice: &AcceptedAdvice, mode: Mode, status: &Status) -> String {
    let are_tested = advice
        .sleepers
        .iter()
        .all(|host| status.hosts.iter().any(|view| view.name == *host && view.proven));

    let file = advice.file.display();
    let saving = &advice.saving_a_year;
    match mode {
        Mode::Act if are_tested => format!("The policy {file} saves about {saving} a year."),
        Mode::Act | Mode::DryRun => format!(
            "The policy is {file}. A host saves power only once it has passed its test wake and \
             spot is active."
        ),
    }
}

/// When a host is switched next, from the same forecast as `spot status`, or why it stays on.
fn outlook(view: &HostView, status: &Status) -> String {
    let host = &view.name;
    let is_off = view.state == StateCode::Off;
    if view.testing_wake {
        return format!("A test wake of {host} is in progress; spot wakes it again by itself.");
    } else if !view.proven && !is_off {
        return format!("{host} stays on until it has passed a test wake.");
    } else if let Some(carrier) = status.night.iter().find(|carrier| carrier.host == *host) {
        let fix = status
            .remedy_for_staying_guests(view)
            .map(|remedy| format!(" {}.", with_capital(&remedy)))
            .unwrap_or_default();
        return format!("{}.{fix}", carrier.sentence);
    }

    let instant = |at: &Timestamp| format!("{at:.0}");
    let off = if is_off { "is off" } else { "will turn off in the next minutes" };
    match (&view.next_switch, &view.main_reason) {
        (Some(NextSwitch::Off { at, certain }), _) => {
            let earliest = if *certain { "" } else { " at the earliest" };
            format!("{host} will turn off at {}{earliest}.", instant(at))
        }
        (Some(NextSwitch::On { at, certain, .. }), _) => {
            let will = if *certain { "will" } else { "may" };
            format!("{host} {off}, and {will} be on again at {}.", instant(at))
        }
        (Some(NextSwitch::StaysOn), _) | (None, Some(_)) => {
            format!("No power-off of {host} is planned. `spot why {host}` shows what keeps it on.")
        }
        (Some(NextSwitch::StaysOff), _) | (None, None) => {
            format!("{host} {off}. `spot up {host}` wakes it.")
        }
    }
}
