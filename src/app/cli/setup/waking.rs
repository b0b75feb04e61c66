//! Steps 3 and 4: what the hosts' reports say of their network cards, and the test wakes.

use std::collections::BTreeSet;

use spot_messages::{list, phrase};
use spot_model::{HostName, Mode, Vmid};
use spot_planner::status::{CommandPreview, OutcomeCode};

use super::{LocalSystem, Setup, Unfinished, heading, say};
use crate::cli::command::{self, ProgressPrinter};
use crate::cli::query::{connect_service, with_remedy};
use crate::cli::{Exit, doctor, output};
use crate::config::Config;
use crate::service::{Command, CommandReply};

/// What to do about hosts that have passed a test wake.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Tested {
    Skip,
    TestAgain,
}

impl<S: LocalSystem> Setup<'_, S> {
    pub(super) async fn check_and_test(&mut self, tested: Tested) -> anyhow::Result<()> {
        heading(3, &phrase!(SETUP, "step/cards"))?;
        let disarmed = self.check_cards().await?;
        heading(4, &phrase!(SETUP, "step/test"))?;
        let (status, config) = (self.status().await?, self.config()?);
        let mut effects = Vec::new();
        for (host, _) in self.sleepers.clone() {
            let is_proven = status.hosts.iter().any(|it| it.name == host && it.proven);
            if is_proven && tested == Tested::Skip {
                say(&phrase!(SETUP, "test/passed", host))?;
            } else if disarmed.contains(&host) && !self.tests_disarmed(&host)? {
                say(&phrase!(SETUP, "test/disarmed/later", host))?;
            } else {
                effects.extend(preview(&config, &host).await?);
            }
        }
        if effects.is_empty() {
            return Ok(());
        }
        if !self.agrees_to_test(&effects)? {
            return say(&phrase!(SETUP, "test/later"));
        }
        let agreed: BTreeSet<Vmid> = effects.iter().flat_map(interrupted).collect();
        for CommandPreview { host, .. } in &effects {
            // Guests may have been started or moved since the question.
            let Some(effect) = preview(&config, host).await? else { continue };
            let has_changed = interrupted(&effect).any(|guest| !agreed.contains(&guest));
            if !has_changed || self.agrees_to_test(&[effect])? {
                test_wake(&config, host).await?;
            }
        }
        Ok(())
    }

    /// Shows the cards and any fault of the installation. Returns the hosts that will probably not
    /// wake.
    async fn check_cards(&mut self) -> anyhow::Result<Vec<HostName>> {
        say(&phrase!(SETUP, "cards/checks"))?;
        // Until the service has taken up a new policy, that would be reported as a fault.
        self.status().await?;
        loop {
            // In a dry run, missing rights to act would be no fault.
            let config = Config { mode: Mode::Act, ..self.config()? };
            let found = doctor::before_first_sleep(&config).await?;
            output::raw(found.text.as_bytes())?;
            let are_armed = self.sleepers.iter().all(|(host, _)| !found.disarmed.contains(host));
            if (are_armed && !found.has_faults) || !self.ask.is_interactive() {
                return Ok(found.disarmed);
            }
            let choices = [phrase!(SETUP, "cards/again"), phrase!(SETUP, "cards/go_on")];
            if self.ask.menu(&phrase!(SETUP, "cards/ask"), &choices, 0)? != 0 {
                return Ok(found.disarmed);
            }
            found.disarmed.iter().for_each(|host| self.system.card_was_armed(host));
        }
    }

    /// `--yes` is not enough, because such a host may have to be switched on by hand.
    fn tests_disarmed(&mut self, host: &HostName) -> anyhow::Result<bool> {
        if self.args.test_disarmed || !self.ask.is_interactive() {
            return Ok(self.args.test_disarmed);
        }
        let question = phrase!(SETUP, "test/disarmed", host);
        Ok(self.ask.decide("--test-disarmed", &question, None)? == Some(true))
    }

    fn agrees_to_test(&mut self, effects: &[CommandPreview]) -> anyhow::Result<bool> {
        say(&phrase!(SETUP, "test/what", hosts = list(effects.iter().map(|it| &it.host))))?;
        for effect in effects {
            let empty = || phrase!(SETUP, "test/no_guests", host = effect.host);
            say(&format!("  {}", effect.of_guests().unwrap_or_else(empty)))?;
        }
        self.consent("--test-wake", self.args.test_wake, &phrase!(SETUP, "test/ask"))
    }
}

/// What a test wake would do to the guests; `None`, with the reason printed, if it cannot succeed.
async fn preview(config: &Config, host: &HostName) -> anyhow::Result<Option<CommandPreview>> {
    let test = Command::TestWake { host: host.clone() };
    let submit = async |command: Command, confirmed: bool| submit(config, command, confirmed).await;
    let Some(effect) = command::effects(&test, &submit).await?.pop() else {
        if let CommandReply::Refused { sentence, remedy } =
            submit(Command::Preview { of: Box::new(test) }, false).await?
        {
            say(&phrase!(SETUP, "test/refused", host, why = format!("{sentence}; {remedy}")))?;
        }
        return Ok(None);
    };
    if effect.guests.iter().any(|guest| guest.outcome == OutcomeCode::Stays) {
        say(&phrase!(SETUP, "test/refused", host, why = effect.sentences().join("; ")))?;
        return Ok(None);
    }
    Ok(Some(effect))
}

fn interrupted(effect: &CommandPreview) -> impl Iterator<Item = Vmid> {
    effect.guests.iter().filter(|guest| guest.interrupted()).map(|guest| guest.guest)
}

async fn submit(
    config: &Config,
    command: Command,
    confirmed: bool,
) -> anyhow::Result<CommandReply> {
    let client = connect_service(config).await?;
    let mut client = client.ok_or_else(|| anyhow::anyhow!(phrase!(SETUP, "service/silent")))?;
    client.submit(command, confirmed).await.map_err(with_remedy)
}

/// After a failure no other host is tested, because this one may still be off.
async fn test_wake(config: &Config, host: &HostName) -> anyhow::Result<()> {
    say(&format!("\n{}", phrase!(SETUP, "test/begins", host)))?;
    let exit = match submit(config, Command::TestWake { host: host.clone() }, true).await? {
        CommandReply::Accepted { follow, .. } => {
            command::print_progress(config.into(), &mut ProgressPrinter::new(follow)).await?
        }
        refusal => command::print_reply(&refusal)?,
    };
    if exit == Exit::Failure {
        say(&phrase!(SETUP, "test/failed", host))?;
        return Err(Unfinished.into());
    }
    Ok(())
}
