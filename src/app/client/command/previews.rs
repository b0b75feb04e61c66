//! Asks the service what a command would do to guests and other users, and prints that.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_messages::{Text, text};
use spot_model::HostName;
use spot_planner::status::{CommandPreview, ModeCode, guest_names};
use spot_service::{Command, CommandReply};

use super::replies::print_on;
use super::submission::UNCONFIRMED;
use crate::terminal::output;
use crate::terminal::questions::Progress;

/// How often a test wake asks whether the host has reported the Wake-on-LAN setting of its network
/// card. That report takes 6 to 11 s.
const CARD_POLL: Duration = Duration::from_secs(1);
const CARD_POLLS: u32 = 20;

/// What a command that drains hosts would do.
pub struct DrainPreview {
    pub(super) sentences: Vec<Text>,
    /// The sentences that name other users who need the host.
    pub others: Vec<Text>,
    effects: Vec<CommandPreview>,
    harm: BTreeSet<String>,
}

impl DrainPreview {
    /// Prints the sentences in `first`, and then the effects of the command.
    pub fn print(&self, first: &[Text]) -> anyhow::Result<()> {
        print_on(&self.console(), first.iter())?;
        self.print_guests()?;
        self.print_obstacles()
    }

    pub(super) fn print_guests(&self) -> anyhow::Result<()> {
        let console = self.console();
        let tables: String =
            self.effects.iter().map(|effect| guest_table(&console, effect)).collect();
        Ok(output::raw(tables.as_bytes())?)
    }

    /// Prints what keeps the hosts on for now.
    pub(super) fn print_obstacles(&self) -> anyhow::Result<()> {
        print_on(&self.console(), self.effects.iter().flat_map(|effect| &effect.needed))
    }

    fn console(&self) -> output::Console {
        let names = guest_names(
            self.effects
                .iter()
                .flat_map(|effect| &effect.guests)
                .map(|preview| (preview.guest, preview.name.as_deref())),
        );
        output::Console::stdout(crate::now()).with_guest_names(names)
    }

    /// Whether the command affects other users, interrupts a guest, or has effects that are not
    /// known yet.
    pub(super) fn needs_confirmation(&self) -> bool {
        !self.others.is_empty()
            || self.effects.iter().any(|effect| effect.interrupts() || effect.unknown())
    }

    /// Whether the command would now do harm, or affect other users, in a way that was not `shown`.
    pub(super) fn is_worse_than(&self, shown: &DrainPreview) -> bool {
        !self.harm.is_subset(&shown.harm)
            || self.others.iter().any(|other| !shown.others.contains(other))
    }
}

/// What will happen to each guest of a host; nothing if it has none.
fn guest_table(console: &output::Console, effect: &CommandPreview) -> String {
    if effect.guests.is_empty() {
        return String::new();
    }

    let rows: Vec<_> = effect
        .guests
        .iter()
        .map(|guest| {
            let what = console.localised(&output::escaped(&guest.what_will_happen()));
            vec![format!("  {}", console.guest(guest.guest)), what]
        })
        .collect();
    format!(
        "Guests on {}:\n{}",
        output::escaped(effect.host.as_str()),
        output::table(console, &rows)
    )
}

/// Asks the service what `command` would do. `None` if it drains no host, or would be refused.
pub async fn preview(
    command: &Command,
    submit: &impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<Option<DrainPreview>> {
    /// The service may first have to read the configuration of guests, which takes a turn or two.
    const ATTEMPTS: usize = 4;
    if command.hosts_to_drain().is_empty() {
        return Ok(None);
    }

    let mut latest = None;
    for _ in 0..ATTEMPTS {
        let reply = submit(Command::Preview { of: Box::new(command.clone()) }, UNCONFIRMED).await?;
        let harm = reply.harm();
        let CommandReply::Preview { mut sentences, effects, plan, others, .. } = reply else {
            // The command itself will be refused with the same sentence.
            return Ok(None);
        };

        if plan.mode == ModeCode::DryRun {
            sentences.push(text!(REPLIES, "dry/acts"));
        }
        let effects_are_known = !effects.iter().any(CommandPreview::unknown);
        latest = Some(DrainPreview { sentences, others, effects, harm });
        if effects_are_known {
            break;
        }
    }
    Ok(latest)
}

/// What a person must know before agreeing to the test wake of one host.
pub struct TestWakePreview {
    pub effect: CommandPreview,
    /// What speaks against the test, such as a UPS on battery.
    pub warnings: Vec<Text>,
}

/// `None` if the test would be refused.
pub async fn preview_test_wake(
    host: &HostName,
    submit: &impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<Option<TestWakePreview>> {
    let test = Command::TestWake { host: host.clone() };
    let Some(mut shown) = preview(&test, submit).await? else { return Ok(None) };
    let routine_sentences = [
        text!(REPLIES, "prove", host),
        text!(REPLIES, "prove/off", host),
        text!(REPLIES, "dry/acts"),
    ];
    shown.sentences.retain(|sentence| !routine_sentences.contains(sentence));
    Ok(shown.effects.pop().map(|effect| TestWakePreview { effect, warnings: shown.sentences }))
}

/// Waits until the service has read whether Wake-on-LAN is enabled on the host's network card.
#[expect(clippy::disallowed_methods, reason = "a person waits, whatever a site's clock says")]
pub(super) async fn wait_for_card(
    command: &Command,
    submit: &impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<()> {
    let mut progress = None;
    for _ in 0..CARD_POLLS {
        let shown = preview(command, submit).await?;
        if !shown.is_some_and(|shown| shown.effects.iter().any(|effect| effect.reading_card)) {
            break;
        }

        progress.get_or_insert_with(|| {
            Progress::start("Reading whether Wake-on-LAN is enabled on the network card.")
        });
        tokio::time::sleep(CARD_POLL).await;
    }
    Ok(())
}
