//! Steps 3 and 4: what the hosts' reports say of their network cards, and the test wakes.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_messages::{BlockCode, about, list, phrase};
use spot_model::{HostName, Mode, Vmid};
use spot_planner::status::{CommandState, CommandView, CommandWant, OutcomeCode};
use spot_service::{Command, CommandReply};

use super::{LocalSystem, Setup, Unfinished, heading, say};
use crate::client::command::{self, ProgressPrinter, TestWakePreview};
use crate::client::{connect_service, with_remedy};
use crate::config::Config;
use crate::doctor::{self, SetupFindings};
use crate::terminal::{Exit, output};

/// A test wake that is still blocked after this time is cancelled.
const TEST_BEGINS_WITHIN: Duration = Duration::from_mins(15);

/// What to do about hosts that have passed a test wake.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Tested {
    Skip,
    TestAgain,
}

/// Whether the owner has confirmed a command that is sent to the service.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Confirmed {
    Yes,
    No,
}

/// How far a test wake has come when the setup stops following it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TestEnd {
    Passed,
    Failed,
    /// Something keeps its host on, and the service will run it once that is over.
    Postponed,
}

impl<S: LocalSystem> Setup<'_, S> {
    pub(super) async fn check_and_test(&mut self, tested: Tested) -> anyhow::Result<()> {
        self.await_earlier_tests().await?;

        heading(3, "check Wake-on-LAN")?;
        let SetupFindings { disarmed, unreachable, .. } = self.check_cards().await?;

        heading(4, "test the wake")?;
        let status = self.status().await?;
        let config = self.config()?;
        let mut tests = Vec::new();
        for (host, _) in self.sleepers.clone() {
            let has_passed = status.hosts.iter().any(|view| view.name == host && view.proven);
            if has_passed && tested == Tested::Skip {
                say(&format!("spot already knows that it can wake {host}."))?;
            } else if unreachable.contains(&host) {
                say(&format!(
                    "{host} is not tested, because no wake-up packet can be sent to it."
                ))?;
            } else if disarmed.contains(&host) && !self.tests_disarmed(&host)? {
                say(&format!(
                    "{host} is not tested, because its network card will probably not wake it."
                ))?;
            } else if self.is_free_for_test(&config, &host).await? {
                tests.extend(self.preview(&config, &host).await?);
            }
        }

        if tests.is_empty() {
            return Ok(());
        }
        if !self.agrees_to_test(&tests)? {
            return say("The test is left for later: `spot setup` offers it again.");
        }

        let agreed: BTreeSet<Vmid> = tests.iter().flat_map(interrupted).collect();
        for shown in &tests {
            let host = &shown.effect.host;
            // Since the question, guests may have been started or moved, or the mains have failed.
            let Some(test) = self.preview(&config, host).await? else { continue };
            let has_changed = interrupted(&test).any(|guest| !agreed.contains(&guest))
                || test.warnings.iter().any(|warning| !shown.warnings.contains(warning));
            if !has_changed || self.agrees_to_test(&[test])? {
                test_wake(&config, host).await?;
            }
        }
        Ok(())
    }

    /// Waits for the test wakes that an earlier run or `spot test-wake` has left to the service.
    /// Their hosts may be off just now, and no other host may be tested meanwhile.
    async fn await_earlier_tests(&self) -> anyhow::Result<()> {
        let config = self.config()?;
        let commands = self.status().await?.commands.unwrap_or_default();
        let is_pending =
            |test: &CommandView| test.want == CommandWant::TestWake && !test.has_ended();

        for CommandView { host, id, .. } in commands.into_iter().filter(is_pending) {
            say(&format!("\nA test wake of {host} is still in progress, so it comes first."))?;
            let end = follow_test(&config, vec![id]).await?;
            if end == TestEnd::Passed {
                continue;
            }

            if end == TestEnd::Failed {
                say_that_it_failed(&host)?;
            }
            // This run has not asked for the test, and so does not cancel it.
            say(&format!(
                "Run `spot setup` again when the test of {host} is over. `spot undo {host}` \
                 cancels a test that still waits."
            ))?;
            return Err(Unfinished.into());
        }
        Ok(())
    }

    /// Shows the cards and any problem of the installation.
    async fn check_cards(&mut self) -> anyhow::Result<SetupFindings> {
        say("The checks of `spot doctor` only read; one runs `timedatectl show`.")?;
        // Until the service has taken up a new policy, that would be reported as a problem.
        self.status().await?;

        loop {
            // In a dry run, missing permissions to act would be no problem.
            let config = Config { mode: Mode::Act, ..self.config()? };
            let found = doctor::before_first_sleep(&config).await?;
            output::raw(found.text.as_bytes())?;
            self.power_cut_warnings.clone_from(&found.power_cut_warnings);

            let are_armed = self.sleepers.iter().all(|(host, _)| !found.disarmed.contains(host));
            let is_fine = are_armed && !found.has_faults;
            if is_fine || !self.prompter.is_interactive() {
                return Ok(found);
            }

            let choices =
                ["I have fixed it: check again".to_owned(), "Go on without fixing it".to_owned()];
            if self.prompter.menu(
                "spot does not fix these problems itself. How do you want to go on?",
                &choices,
                0,
            )? != 0
            {
                return Ok(found);
            }
            found.disarmed.iter().for_each(|host| self.system.card_was_armed(host));
        }
    }

    /// Whether no lease prevents a test, such as that of a guest which was started by hand. It
    /// offers to end them; `--yes` is not enough, because somebody may be using that guest.
    async fn is_free_for_test(&mut self, config: &Config, host: &HostName) -> anyhow::Result<bool> {
        let status = self.status().await?;
        let is_in_service =
            status.hosts.iter().any(|view| view.name == *host && !view.draining && !view.frozen);
        let test = Command::Preview { of: Box::new(Command::TestWake { host: host.clone() }) };
        let CommandReply::Refused { sentence, .. } = submit(config, test, Confirmed::No).await?
        else {
            return Ok(true);
        };

        let release = Command::Release { host: host.clone() };
        let preview = Command::Preview { of: Box::new(release.clone()) };
        let has_leases =
            matches!(submit(config, preview, Confirmed::No).await?, CommandReply::Preview { .. });
        if !is_in_service || !has_leases {
            return Ok(true);
        }

        say_with_local_times(&format!("{sentence}."))?;
        let given = if self.args.test_in_use {
            Some(true)
        } else if self.prompter.is_interactive() {
            None
        } else {
            Some(false)
        };
        if self.prompter.decide(
            "--test-in-use",
            &format!("End the requests that keep {host} on, and go on with its test wake?"),
            given,
        )? != Some(true)
        {
            say(&format!("`spot setup --test-in-use` tests {host} although it is in use."))?;
            return Ok(false);
        }

        Ok(command::print_reply(&submit(config, release, Confirmed::Yes).await?)? == Exit::Success)
    }

    /// Whether to test a host whose card has Wake-on-LAN disabled. `--yes` is not enough, because
    /// such a host may have to be switched on by hand.
    fn tests_disarmed(&mut self, host: &HostName) -> anyhow::Result<bool> {
        if self.args.test_disarmed || !self.prompter.is_interactive() {
            return Ok(self.args.test_disarmed);
        }
        let question = format!(
            "{host} will probably not wake, and you would have to press its power button. Test it \
             anyway?"
        );
        Ok(self.prompter.decide("--test-disarmed", &question, None)? == Some(true))
    }

    fn agrees_to_test(&mut self, tests: &[TestWakePreview]) -> anyhow::Result<bool> {
        say(&format!(
            "spot lets a host sleep only after it has seen it wake. So it now powers off and wakes \
             {}. Only one host is tested at a time, for about five minutes. The first test may \
             begin up to ten minutes from now. Stopped guests start again afterwards, as does \
             every guest with \"Start at boot\". If a host does not wake, you must press its power \
             button.",
            list(tests.iter().map(|test| &test.effect.host))
        ))?;

        for TestWakePreview { effect, warnings } in tests {
            let no_guests = || format!("no guest runs on {}", effect.host);
            say(&format!("  {}", effect.of_guests().unwrap_or_else(no_guests)))?;
            warnings.iter().try_for_each(|warning| say(&format!("  {warning}")))?;
        }
        if self.advice.as_ref().is_some_and(|advice| advice.awaits_vote_change) {
            say(
                "Your change of the votes will start those ten minutes again. To wait only once, \
                 answer no, and finish the setup. Run `spot setup` again after that \
                 change to test the wakes.",
            )?;
        }

        self.consent(
            "--test-wake",
            self.args.test_wake,
            "Test now? If you answer no, you can run the test later.",
        )
    }

    /// What a test wake would do; `None`, with the reason printed, if it cannot succeed.
    async fn preview(
        &self,
        config: &Config,
        host: &HostName,
    ) -> anyhow::Result<Option<TestWakePreview>> {
        let test = Command::TestWake { host: host.clone() };
        let send = async |command: Command, is_confirmed: bool| {
            let confirmed = if is_confirmed { Confirmed::Yes } else { Confirmed::No };
            submit(config, command, confirmed).await
        };

        let Some(shown) = command::preview_test_wake(host, &send).await? else {
            if let CommandReply::Refused { sentence, remedy } =
                submit(config, Command::Preview { of: Box::new(test) }, Confirmed::No).await?
            {
                say_with_local_times(&format!(
                    "{host} cannot be tested now: {sentence}; {remedy}."
                ))?;
            }
            return Ok(None);
        };

        let effect = &shown.effect;
        if effect.guests.iter().all(|guest| guest.outcome != OutcomeCode::Stays) {
            return Ok(Some(shown));
        }

        say(&format!(
            "{host} cannot be tested now: {}. Shut down the guests that would keep running, and run \
             `spot setup` again.",
            effect.sentences().join("; ")
        ))?;
        Ok(None)
    }
}

/// Prints a sentence of the service, whose times are in RFC 3339.
fn say_with_local_times(text: &str) -> anyhow::Result<()> {
    say(&output::Console::stdout(crate::now()).localised(text))
}

fn interrupted(test: &TestWakePreview) -> impl Iterator<Item = Vmid> {
    test.effect.guests.iter().filter(|guest| guest.interrupted()).map(|guest| guest.guest)
}

async fn submit(
    config: &Config,
    command: Command,
    confirmed: Confirmed,
) -> anyhow::Result<CommandReply> {
    let mut client = connect_service(config)
        .await?
        .ok_or_else(|| anyhow::anyhow!(phrase!(SETUP, "service/silent")))?;
    client.submit(command, confirmed == Confirmed::Yes).await.map_err(with_remedy)
}

/// Runs the test wake of `host`. A failure ends the setup, so that no other host is tested while
/// this one may still be off.
async fn test_wake(config: &Config, host: &HostName) -> anyhow::Result<()> {
    say(&format!("\nTesting {host}."))?;
    let end = match submit(config, Command::TestWake { host: host.clone() }, Confirmed::Yes).await?
    {
        CommandReply::Accepted { follow, .. } => follow_test(config, follow).await?,
        refusal => {
            command::print_reply(&refusal)?;
            TestEnd::Failed
        }
    };

    match end {
        TestEnd::Passed => return Ok(()),
        TestEnd::Failed => say_that_it_failed(host)?,
        // Unless it is cancelled, the service powers the host off after the setup has ended.
        TestEnd::Postponed => {
            let undo = Command::Undo { host: host.clone() };
            command::print_reply(&submit(config, undo, Confirmed::No).await?)?;
            say(&format!(
                "{host} was not tested. Run `spot setup` again when nothing keeps it on."
            ))?;
        }
    }
    Err(Unfinished.into())
}

fn say_that_it_failed(host: &HostName) -> anyhow::Result<()> {
    say(&format!(
        "{host} has not passed the test. If it is off, switch it on; `spot doctor` lists what may \
         help."
    ))
}

/// Follows a test to its result, or until it is clear that it cannot begin soon.
async fn follow_test(config: &Config, ids: Vec<String>) -> anyhow::Result<TestEnd> {
    loop {
        let mut printer = ProgressPrinter::new(ids.clone());
        printer.offers_undo = false;
        let exit = command::print_progress(config.into(), &mut printer).await?;
        let Some(test) = printer.commands().find(|test| is_postponed(test)) else {
            return Ok(if exit == Exit::Failure { TestEnd::Failed } else { TestEnd::Passed });
        };
        if test.hold.as_ref().is_some_and(BlockCode::is_lasting) {
            return Ok(TestEnd::Postponed);
        }

        say(&format!("The setup waits for {} at most.", about(TEST_BEGINS_WITHIN)))?;
        let until = test.at + TEST_BEGINS_WITHIN;
        if !command::await_release(config.into(), &test.id, until).await? {
            return Ok(TestEnd::Postponed);
        }
    }
}

/// Whether something keeps the host of a test on for now, so that the test has not failed.
fn is_postponed(test: &CommandView) -> bool {
    let is_failure = |code: &BlockCode| {
        code.tried_again()
            || [BlockCode::NotReady, BlockCode::NotSent, BlockCode::Outside, BlockCode::SlowStop]
                .contains(code)
    };
    test.state == CommandState::Refused && test.hold.as_ref().is_some_and(|code| !is_failure(code))
}
