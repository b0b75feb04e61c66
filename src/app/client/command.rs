//! Sends a command to the service, has it confirmed, and prints its progress.
//!
//! A command becomes a journal entry before anything happens, and the service carries it out even
//! if the client disconnects. So Ctrl-C leaves the work to the service, and says so. The effects on
//! guests are shown before any question, which may stand for as long as its user thinks: each
//! exchange with the service has a connection of its own.
//!
//! **Does not know:** whether a command can be carried out, or when it is done: the service decides
//! that.

use std::io::{IsTerminal, Write};
use std::time::Duration;

use anyhow::Context;
use jiff::Timestamp;
use spot_messages::{Text, advice, phrase, text};
use spot_model::HostName;
use spot_planner::status::{
    CommandPreview, CommandState, CommandView, CommandWant, EntryView, GuestNames, GuestPreview,
    ModeCode, Status, guest_names,
};
use spot_remote::control::{CommandTracker, ControlError, FeedEvent, Subscription};
use spot_service::{Command, CommandReply};

use super::target::Target;
use crate::client;
use crate::terminal::questions::Progress;
use crate::terminal::{Exit, hints, output};

/// How long a command waits for a service that was stopped, and how often it looks.
const RESTART_TIMEOUT: Duration = Duration::from_secs(120);
const RESTART_POLL: Duration = Duration::from_millis(250);
/// Before a longer wait than this, the user is told that the command need not be watched.
const LONG_WAIT: Duration = Duration::from_mins(2);
/// How often a test wake asks whether the host has reported the Wake-on-LAN setting of its network
/// card. That report takes 6 to 11 s.
const CARD_POLL: Duration = Duration::from_secs(1);
const CARD_POLLS: u32 = 20;

/// The values of `confirmed` when a command is submitted. To an unconfirmed command the service may
/// reply with a question.
pub const CONFIRMED: bool = true;
pub const UNCONFIRMED: bool = false;

/// Sends one command over a connection of its own.
pub async fn submit(
    service: Target<'_>,
    command: Command,
    confirmed: bool,
) -> anyhow::Result<CommandReply> {
    let mut client =
        client::connect_service(service).await?.context("the service has stopped meanwhile")?;
    client.submit(command, confirmed).await.map_err(client::with_remedy)
}

/// The service's reply to a command, after any confirmation.
pub struct Submitted {
    pub reply: CommandReply,
    /// The command was done only in part: leases of others keep the host on.
    pub other_leases_remain: bool,
    /// The effects of the command, unless they were shown with a question.
    effects: Option<DrainPreview>,
}

impl Submitted {
    /// Prints the reply, and below it what will happen to each guest. What keeps a host on is left
    /// to the progress of the command if that `is_followed`.
    pub fn print(&self, is_followed: bool) -> anyhow::Result<Exit> {
        let exit = print_reply(&self.reply)?;
        if let (Exit::Success, Some(effects)) = (exit, &self.effects) {
            effects.print_guests()?;
            if !is_followed {
                effects.print_obstacles()?;
            }
        }
        Ok(exit)
    }

    /// A reply to the command as it was given, with no leases of others left over.
    fn complete(reply: CommandReply) -> Submitted {
        Submitted { reply, other_leases_remain: false, effects: None }
    }

    /// The user has said no.
    fn unconfirmed() -> Submitted {
        let (sentence, remedy) = advice!(COMMANDS, "unconfirmed");
        Submitted::complete(CommandReply::Refused { sentence, remedy: remedy.into() })
    }
}

/// What has been agreed to before a command is sent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Consent {
    /// Nothing: both the preview and the service may lead to a question.
    NotGiven,
    /// The command is sent as confirmed, but a user at a terminal is still asked about its preview.
    ExceptForPreview,
    /// `--yes`: no question is asked.
    Full,
}

impl Consent {
    pub fn from_yes_flag(yes: bool) -> Consent {
        if yes { Consent::Full } else { Consent::NotGiven }
    }
}

/// Sends a command. A user at a terminal must first confirm it if it interrupts a guest,
/// if others have leases, or if `spot` only makes a dry run. Without a terminal the leases of
/// others stay, and an outage only earns a warning.
pub async fn confirm_and_submit(
    command: Command,
    consent: Consent,
    submit: impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<Submitted> {
    let terminal = std::io::stdin().is_terminal();
    let may_ask = terminal && consent != Consent::Full;
    let is_test_wake = matches!(command, Command::TestWake { .. });

    if is_test_wake && may_ask {
        wait_for_card(&command, &submit).await?;
    }
    if may_ask && !agrees_to_release(&command, &submit).await? {
        return Ok(Submitted::unconfirmed());
    }

    let mut effects = preview(&command, &submit).await?;
    // A test wake always needs an answer: if it fails, the host has to be switched on manually.
    if let Some(shown) =
        effects.take_if(|shown| may_ask && (is_test_wake || shown.needs_confirmation()))
    {
        shown.print(&shown.sentences)?;
        return ask_and_submit(command, shown, &submit).await;
    }

    let confirmed = consent != Consent::NotGiven;
    let sentence = match submit(command.clone(), confirmed).await? {
        CommandReply::Confirm { sentence } => sentence,
        reply @ (CommandReply::Accepted { .. }
        | CommandReply::Refused { .. }
        | CommandReply::Preview { .. }) => {
            return Ok(Submitted { effects, ..Submitted::complete(reply) });
        }
    };

    if !terminal && let Some(submitted) = submit_unattended(&command, &submit).await? {
        return Ok(Submitted { effects, ..submitted });
    }
    if let Some(shown) = effects {
        shown.print(&[])?;
    }
    if confirm(&sentence).await? {
        Ok(Submitted::complete(submit(command, CONFIRMED).await?))
    } else {
        Ok(Submitted::unconfirmed())
    }
}

/// Asks before a `spot release` that would cancel the user's bookings. The answer confirms nothing
/// else, so the command is still sent without a confirmation.
async fn agrees_to_release(
    command: &Command,
    submit: &impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<bool> {
    if matches!(command, Command::Release { .. })
        && let CommandReply::Preview { caution: Some(caution), .. } =
            submit(Command::Preview { of: Box::new(command.clone()) }, UNCONFIRMED).await?
    {
        return confirm(&caution).await;
    }
    Ok(true)
}

/// Tries to get by without the confirmation that the service wants, because there is no terminal.
/// `None` if the command does need one.
async fn submit_unattended(
    command: &Command,
    submit: &impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<Option<Submitted>> {
    // The form of the command that leaves the leases of others alone may need no confirmation.
    if let Some(sparing_others) = command.clone().leaving_others()
        && let reply @ CommandReply::Accepted { .. } = submit(sparing_others, UNCONFIRMED).await?
    {
        let other_leases_remain = matches!(command, Command::Down { .. });
        return Ok(Some(Submitted { other_leases_remain, ..Submitted::complete(reply) }));
    }

    // The service asks to confirm `up` and a test wake only in a dry run or in an outage. In mode
    // `act` it must be an outage, so the command goes ahead, and its reply warns of the outage.
    if matches!(command, Command::Up { .. } | Command::TestWake { .. })
        && let CommandReply::Preview { plan, .. } =
            submit(Command::Preview { of: Box::new(command.clone()) }, UNCONFIRMED).await?
        && plan.mode == ModeCode::Act
    {
        return Ok(Some(Submitted::complete(submit(command.clone(), CONFIRMED).await?)));
    }
    Ok(None)
}

/// Asks the user to agree to the preview that was `shown`, and then sends the command.
async fn ask_and_submit(
    command: Command,
    mut shown: DrainPreview,
    submit: &impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<Submitted> {
    loop {
        if !prompt_yes_no("").await? {
            return Ok(Submitted::unconfirmed());
        }

        // Someone may have started to need the host while the prompt was open. The user has
        // not agreed to that, so a changed preview is confirmed again.
        match preview(&command, submit).await? {
            Some(now) if now.affected() != shown.affected() => {
                output::remark("The situation changed while spot waited for your answer:");
                now.print(&now.sentences)?;
                shown = now;
            }
            Some(_) | None => break,
        }
    }

    Ok(Submitted::complete(match submit(command, CONFIRMED).await? {
        // These sentences have already been shown.
        CommandReply::Accepted { follow, .. } => {
            CommandReply::Accepted { sentences: vec![], follow }
        }
        reply => reply,
    }))
}

/// What a command that drains hosts would do.
pub struct DrainPreview {
    sentences: Vec<Text>,
    /// The sentences that name other users who need the host.
    pub others: Vec<Text>,
    effects: Vec<CommandPreview>,
}

impl DrainPreview {
    /// Prints the sentences in `first`, and then the effects of the command.
    pub fn print(&self, first: &[Text]) -> anyhow::Result<()> {
        print_on(&self.console(), first.iter())?;
        self.print_guests()?;
        self.print_obstacles()
    }

    fn print_guests(&self) -> anyhow::Result<()> {
        let console = self.console();
        let tables: String =
            self.effects.iter().map(|effect| guest_table(&console, effect)).collect();
        Ok(output::raw(tables.as_bytes())?)
    }

    /// Prints what keeps the hosts on for now.
    fn print_obstacles(&self) -> anyhow::Result<()> {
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
    fn needs_confirmation(&self) -> bool {
        !self.others.is_empty()
            || self.effects.iter().any(|effect| effect.interrupts() || effect.unknown())
    }

    /// The users and guests that are affected, for comparing two previews. The other sentences are
    /// left out, because the times and numbers in them keep changing.
    fn affected(&self) -> (&[Text], Vec<GuestPreview>) {
        let guests = self
            .effects
            .iter()
            .flat_map(|effect| &effect.guests)
            .map(|guest| GuestPreview { why: None, ..guest.clone() })
            .collect();
        (&self.others, guests)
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
        let CommandReply::Preview { mut sentences, effects, plan, others, .. } =
            submit(Command::Preview { of: Box::new(command.clone()) }, UNCONFIRMED).await?
        else {
            // The command itself will be refused with the same sentence.
            return Ok(None);
        };

        if plan.mode == ModeCode::DryRun {
            sentences.push(text!(REPLIES, "dry/acts"));
        }
        let effects_are_known = !effects.iter().any(CommandPreview::unknown);
        latest = Some(DrainPreview { sentences, others, effects });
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
async fn wait_for_card(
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

/// Prints sentences of the service, with times in the local zone.
fn print_sentences<'a>(sentences: impl Iterator<Item = &'a Text>) -> anyhow::Result<()> {
    print_on(&output::Console::stdout(crate::now()), sentences)
}

fn print_on(
    console: &output::Console,
    sentences: impl Iterator<Item = impl AsRef<str>>,
) -> anyhow::Result<()> {
    for sentence in sentences {
        let text = console.localised(&hints::adapt_commands(&output::escaped(sentence.as_ref())));
        output::line(&console.wrapped("", "  ", &text))?;
    }
    Ok(())
}

/// Prints the service's reply to a command.
pub fn print_reply(reply: &CommandReply) -> anyhow::Result<Exit> {
    match reply {
        CommandReply::Accepted { sentences, .. } => {
            print_sentences(sentences.iter())?;
            Ok(Exit::Success)
        }
        CommandReply::Refused { sentence, remedy } => {
            Ok(print_refused_reply("Not done", sentence, remedy))
        }
        CommandReply::Confirm { sentence } => {
            anyhow::bail!("it still wants a confirmation: {sentence}")
        }
        CommandReply::Preview { .. } => anyhow::bail!("it was only shown, and nothing was done"),
    }
}

/// Prints the reply for one of several hosts on one line, which begins with the outcome for `host`.
pub fn print_reply_for(host: &HostName, reply: &CommandReply) -> anyhow::Result<Exit> {
    match reply {
        CommandReply::Accepted { sentences, .. } => {
            let line = format!("Done for {host}: {}", sentences.join("; "));
            print_on(&output::Console::stdout(crate::now()), std::iter::once(line))?;
            Ok(Exit::Success)
        }
        CommandReply::Refused { sentence, remedy } => {
            Ok(print_refused_reply(&format!("Not done for {host}"), sentence, remedy))
        }
        CommandReply::Confirm { .. } | CommandReply::Preview { .. } => print_reply(reply),
    }
}

fn print_refused_reply(outcome: &str, sentence: &str, remedy: &str) -> Exit {
    let console = output::Console::stdout(crate::now());
    let why = console.localised(&output::escaped(sentence));
    print_refusal(&format!("{outcome}: {why}"), &console.localised(remedy));
    Exit::Failure
}

fn print_refusal(sentence: &str, remedy: &str) {
    output::remark(sentence);
    if !remedy.is_empty() {
        output::remark(&format!("  → {}", output::escaped(remedy)));
    }
}

/// Asks the user at the terminal for a confirmation. Without a terminal this is an error.
pub async fn confirm(sentence: &str) -> anyhow::Result<bool> {
    let console = output::Console::stdout(crate::now());
    let mut sentence = console.localised(&hints::adapt_commands(&output::escaped(sentence)));
    if !sentence.ends_with('.') {
        sentence.push('.');
    }

    if !std::io::stdin().is_terminal() {
        anyhow::bail!("{sentence} There is no terminal for an answer; confirm it with --yes");
    }
    prompt_yes_no(&format!("{sentence} ")).await
}

/// Asks `Go on?` after `sentence`, which may be empty. The answer is read on another thread,
/// because without a service the turns run in this process and must not be blocked.
pub async fn prompt_yes_no(sentence: &str) -> anyhow::Result<bool> {
    let mut err = std::io::stderr();
    write!(err, "{sentence}Go on? [y/N] ")?;
    err.flush()?;

    let read = || {
        let mut answer = String::new();
        std::io::stdin().read_line(&mut answer).map(|_| answer)
    };
    let answer = tokio::task::spawn_blocking(read).await??;
    Ok(matches!(answer.trim(), "y" | "Y" | "yes"))
}

/// Prints the progress of commands until they have ended, or until Ctrl-C.
pub async fn follow(service: Target<'_>, follow: Vec<String>) -> anyhow::Result<Exit> {
    let mut printer = ProgressPrinter::new(follow);
    tokio::select! {
        exit = print_progress(service, &mut printer) => exit,
        _ = tokio::signal::ctrl_c() => {
            printer.clear();
            printer.print_undo_hint();
            Ok(Exit::Failure)
        }
    }
}

/// Prints the progress of commands until they have ended.
pub async fn print_progress(
    service: Target<'_>,
    printer: &mut ProgressPrinter,
) -> anyhow::Result<Exit> {
    let mut feed = subscribe(service).await?.context(phrase!(COMMANDS, "stopped/long"))?;
    let mut may_offer_to_leave = printer.offers_undo;

    loop {
        match feed.next().await {
            Ok(Some(FeedEvent::Entry(entry))) => printer.entry(&entry)?,
            Ok(Some(FeedEvent::Status(status))) => {
                if let Some(exit) = printer.update(&status)? {
                    if printer.offers_undo && printer.still_running() {
                        printer.print_undo_hint();
                    }
                    return Ok(exit);
                }

                let soon = Some(status.at + LONG_WAIT);
                if may_offer_to_leave && printer.commands().any(|command| command.until > soon) {
                    may_offer_to_leave = false;
                    printer.clear();
                    output::remark("You need not wait: after Ctrl-C, the service carries on.");
                }
            }
            // The service was stopped, or restarted for an update.
            Ok(None) | Err(ControlError::Broken(_)) => {
                printer.clear();
                feed = wait_for_restart(service).await?;
            }
            Err(fault) => return Err(client::with_remedy(fault)),
        }
    }
}

/// Waits until the command with this id is no longer blocked; `false` if it still is at `until`.
pub async fn await_release(
    service: Target<'_>,
    id: &str,
    until: Timestamp,
) -> anyhow::Result<bool> {
    let mut feed = match subscribe(service).await {
        Ok(Some(feed)) => feed,
        Ok(None) | Err(_) => wait_for_restart(service).await?,
    };

    loop {
        let status = match feed.next().await {
            Ok(Some(FeedEvent::Status(status))) => status,
            Ok(Some(FeedEvent::Entry(_))) => continue,
            Ok(None) | Err(ControlError::Broken(_)) => {
                feed = wait_for_restart(service).await?;
                continue;
            }
            Err(fault) => return Err(client::with_remedy(fault)),
        };

        // A service that has just started shows no commands before its first plan.
        let is_blocked = status.commands.as_ref().is_none_or(|commands| {
            commands
                .iter()
                .any(|command| command.id == id && command.state == CommandState::Refused)
        });
        if !is_blocked {
            return Ok(true);
        }
        if until <= status.at {
            return Ok(false);
        }
    }
}

async fn subscribe(service: Target<'_>) -> anyhow::Result<Option<Subscription>> {
    match client::connect_service(service).await? {
        Some(client) => Ok(Some(client.follow().await.map_err(client::with_remedy)?)),
        None => Ok(None),
    }
}

/// Says that the service was stopped, and waits for it.
#[expect(
    clippy::disallowed_methods,
    reason = "a real process starts, whatever a site's clock says"
)]
async fn wait_for_restart(service: Target<'_>) -> anyhow::Result<Subscription> {
    let now = crate::now();
    let until = now + RESTART_TIMEOUT;
    let stopped = format!(
        "The service has stopped. This command waits until {until:.0} for it to start again: \
         systemctl start spot"
    );
    output::remark(&output::Console::stdout(now).localised(&stopped));

    let reconnect = async {
        loop {
            tokio::time::sleep(RESTART_POLL).await;
            if let Ok(Some(feed)) = subscribe(service).await {
                return feed;
            }
        }
    };
    tokio::time::timeout(RESTART_TIMEOUT, reconnect)
        .await
        .map_err(|_late| anyhow::anyhow!(phrase!(COMMANDS, "stopped/long")))
}

/// Prints the progress: new lines, and on a terminal one more line that is overwritten.
pub struct ProgressPrinter {
    progress: CommandTracker,
    terminal: bool,
    status_line_shown: bool,
    /// Whether to print how to undo a command that the service carries on with.
    pub offers_undo: bool,
    names: GuestNames,
    /// Lines that wait for the next status, which may have the name of their guest.
    held_lines: Vec<String>,
}

impl ProgressPrinter {
    pub fn new(follow: Vec<String>) -> ProgressPrinter {
        let terminal = std::io::stderr().is_terminal() && output::terminal();
        ProgressPrinter {
            progress: CommandTracker::new(follow),
            terminal,
            status_line_shown: false,
            offers_undo: true,
            names: GuestNames::new(),
            held_lines: Vec::new(),
        }
    }

    /// Prints an entry of the journal that concerns the command.
    pub fn entry(&mut self, entry: &EntryView) -> anyhow::Result<()> {
        let line = self.progress.entry(entry);
        // PVE names the guests of a host only once that is on.
        let lacks_name = entry.guest.is_some_and(|guest| !self.names.contains_key(&guest));
        if lacks_name || !self.held_lines.is_empty() {
            self.held_lines.extend(line);
            return Ok(());
        }
        self.print(entry.at, line.as_slice())
    }

    fn print(&mut self, at: Timestamp, lines: &[String]) -> anyhow::Result<()> {
        if !lines.is_empty() {
            self.clear();
        }
        print_on(&self.console(at), lines.iter())
    }

    fn console(&self, at: Timestamp) -> output::Console {
        output::Console::stdout(at).with_guest_names(self.names.clone())
    }

    /// Processes the next status; returns the exit code once no command is in progress any more.
    pub fn update(&mut self, status: &Status) -> anyhow::Result<Option<Exit>> {
        self.names = status.guest_names();
        let mut lines = std::mem::take(&mut self.held_lines);
        lines.extend(self.progress.update(status));
        self.print(status.at, &lines)?;

        let console = self.console(status.at);
        self.clear();
        let Some(unfulfilled) = self.progress.unfulfilled() else {
            if self.terminal {
                self.draw_status_line(&console, status.at);
            }
            return Ok(None);
        };

        for command in &unfulfilled {
            let why = console.localised(&output::escaped(&command.sentence));
            let sentence = if command.has_ended() {
                format!("Not done: {why}")
            } else {
                format!("Not done yet: {why}")
            };
            print_refusal(&sentence, &console.localised(&command.remedy));
        }
        Ok(Some(if unfulfilled.is_empty() { Exit::Success } else { Exit::Failure }))
    }

    fn draw_status_line(&mut self, console: &output::Console, at: Timestamp) {
        let line = console.localised(&output::escaped(&self.progress.status_line(at)));
        // The line is cut to the terminal's width, because a wrapped line cannot be overwritten.
        let line: String = line.chars().take(console.width - 1).collect();

        let mut err = std::io::stderr();
        let _ = write!(err, "\r\x1b[K{line}");
        let _ = err.flush();
        self.status_line_shown = true;
    }

    /// The followed commands, as the service last showed them.
    pub fn commands(&self) -> impl Iterator<Item = &CommandView> {
        self.progress.commands()
    }

    /// How many of the followed commands the service has shown so far.
    pub fn listed_commands(&self) -> usize {
        self.progress.commands().count()
    }

    /// Whether the service continues with what is not done yet.
    fn still_running(&self) -> bool {
        self.progress
            .unfulfilled()
            .is_none_or(|unfulfilled| unfulfilled.iter().any(|command| !command.has_ended()))
    }

    /// Says how a command can be undone that the service continues to carry out.
    fn print_undo_hint(&self) {
        let hosts: Vec<_> = self
            .progress
            .commands()
            .filter(|command| command.want != CommandWant::StopGuest)
            .map(|command| command.host.as_str())
            .collect();
        let undo = if hosts.is_empty() {
            String::new()
        } else {
            format!(" To cancel it, run spot undo {}", hosts.join(" "))
        };
        output::remark(&format!("The service continues to work on it; see spot status.{undo}"));
    }

    /// Removes the overwritten line.
    pub fn clear(&mut self) {
        if std::mem::take(&mut self.status_line_shown) {
            let mut err = std::io::stderr();
            let _ = write!(err, "\r\x1b[K");
            let _ = err.flush();
        }
    }
}
