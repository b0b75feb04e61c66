//! A later run at a terminal: it shows the earlier choices, and lets the owner change one.

use spot_messages::list;
use spot_model::Mode;

use super::arming::{self, ConfigEdit};
use super::waking::Tested;
use super::{LocalSystem, Setup, advice_in_git, is_in_git, say, say_saving};
use crate::advise::{AdviceScope, PresentPolicy};
use crate::config::{Config, address};
use crate::terminal::questions::Prompt;

#[derive(Clone, Copy)]
enum Choice {
    GoOn,
    Nothing,
    Advice,
    TestWakes,
    Page,
    Password,
    Notifications,
    Mode,
}

impl<S: LocalSystem> Setup<'_, S> {
    /// If a new advice would improve the `present` policy, that is proposed.
    pub(super) async fn revisit(&mut self, present: &PresentPolicy) -> anyhow::Result<()> {
        let config = self.config()?;
        let first = present.improvement().map(|line| (Choice::Advice, line));
        let (choices, lines): (Vec<Choice>, Vec<String>) =
            first.into_iter().chain(self.choices(&config).await?).unzip();
        let question = "These are your earlier choices. Which one do you want to change?";
        let chosen = self.prompter.menu(question, &lines, 0)?;

        // The replay takes a while, and whoever changes something should not have to wait for it.
        if matches!(choices[chosen], Choice::Nothing | Choice::GoOn) {
            say_saving(present).await?;
        }

        let change = match choices[chosen] {
            Choice::Nothing => return Ok(()),
            Choice::GoOn => return self.finish().await,
            Choice::Advice if is_in_git(&config) => return say(&advice_in_git(&config)),
            Choice::Advice => {
                self.advise(AdviceScope::AllHosts).await?;
                return self.finish().await;
            }
            Choice::TestWakes => {
                self.match_rights().await?;
                return self.check_and_test(Tested::TestAgain).await;
            }
            Choice::Mode if config.mode == Mode::DryRun => return self.finish().await,
            Choice::Mode => ConfigEdit { mode: Some(Mode::DryRun), ..ConfigEdit::default() },
            Choice::Page => self.ask_for_page(&config)?,
            Choice::Password => ConfigEdit { new_password: true, ..ConfigEdit::default() },
            Choice::Notifications => match self.ask_for_channel(&config).await? {
                Some(channel) => ConfigEdit { channel: Some(channel), ..ConfigEdit::default() },
                None => return Ok(()),
            },
        };

        self.show_change(&change)?;
        if self.prompter.consent("", "Make these changes?")? == Some(true) {
            self.apply(&change).await?;
        }
        Ok(())
    }

    /// The lines of the menu. The first is the proposal.
    async fn choices(&self, config: &Config) -> anyhow::Result<Vec<(Choice, String)>> {
        let status = self.status().await?;
        let sleepers: Vec<_> = self.sleepers.iter().map(|(host, _)| host).collect();
        let has_passed_test =
            |name: &&_| status.hosts.iter().any(|host| host.name == **name && host.proven);
        let (passed, untested): (Vec<_>, Vec<_>) =
            sleepers.iter().copied().partition(has_passed_test);
        let or_none = |names: String| if names.is_empty() { "none".to_owned() } else { names };

        let is_finished = config.mode == Mode::Act
            && untested.is_empty()
            && self.commands_for_macs().await?.is_empty()
            && self.doors_without_capability(config).is_empty()
            && self.rights_match().await?;

        let mut choices = Vec::new();
        if !is_finished {
            choices.push((Choice::GoOn, "None: go on with the steps that are left".to_owned()));
        }
        choices.push((Choice::Nothing, "None: show the saving, and end the setup".to_owned()));
        choices.push((
            Choice::Advice,
            format!("Hours, guests and quorum (may sleep: {})", or_none(list(sleepers))),
        ));

        choices
            .push((Choice::TestWakes, format!("Test wakes (passed: {})", or_none(list(passed)))));
        let address = or_none(config.page.iter().map(|page| page.listen.to_string()).collect());
        choices.push((Choice::Page, format!("Address of the web UI ({address})")));
        if config.page.is_some() {
            choices.push((Choice::Password, "Password of the web UI".to_owned()));
        }
        let channels = or_none(list(config.notices.iter().map(|channel| channel.provider.name())));
        choices.push((Choice::Notifications, format!("Notifications ({channels})")));
        choices.push(match config.mode {
            Mode::Act => (Choice::Mode, "Mode (active)".to_owned()),
            Mode::DryRun => (Choice::Mode, "Mode (dry run)".to_owned()),
        });
        Ok(choices)
    }

    fn ask_for_page(&mut self, config: &Config) -> anyhow::Result<ConfigEdit> {
        let text = "Where the web UI listens";
        let proposal = arming::proposed_address(config)?;
        let shown = proposal.to_string();
        let question = Prompt { flag: "--page", text, given: None, proposal: Some(&shown) };
        let read = |text: &str| {
            let listen = address::socket(text).ok_or_else(|| {
                "Write an address and a port, such as 192.168.1.11:8010.".to_owned()
            })?;
            arming::usable_address(config, listen)
        };
        ConfigEdit::of_page(config, self.prompter.text(question, read)?.unwrap_or(proposal))
    }
}
