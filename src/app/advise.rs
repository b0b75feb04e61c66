//! `spot advise`: its options, and the order of its parts.
//!
//! At a terminal a few questions come first. Their result is one screen, whose lines can be changed
//! until it is accepted.
//! Without a terminal, and with `--yes` or `--json`, nothing is asked.

mod agreement;
mod asking;
mod drawing;
mod options;
mod present;
mod questions;
mod quorum_line;
pub(crate) mod report;
mod review;
mod saving;
mod screen;

use std::cell::RefCell;
use std::path::{Path, PathBuf};

pub use agreement::{AcceptedAdvice, Agreement, MoveOnce};
use asking::{Interview, ScreenReply};
use clap::Args;
pub use options::{AdviseAnswers, host_hours};
pub use present::PresentPolicy;
use report::{NextStep, PolicyPart, Report};
use review::Review;
pub use saving::change_in_clone;
use saving::{ConfigAdditions, named_file, usual_file};
use screen::{AdviceScreen, LineNumbers, ScreenLine};
use spot_advise::answers::{Answers, HostHours};
use spot_advise::reading::{self, ReadingStep};
use spot_advise::{Home, Setting, WholeAdvice, time_zone};
use spot_backend::RealClock;
use spot_io::policy_source::{PolicyOrigin, read_folder};
use spot_model::Mode;
use spot_planner::status::Price;
use spot_policy::Policy;
use spot_pve::{Survey, TlsTransport};
use spot_service::journal::Journal;

use crate::config::Config;
use crate::files::is_starter_policy;
use crate::terminal::output::{self, Console};
use crate::terminal::questions::{Progress, Prompter};
use crate::terminal::{Exit, OutputArgs};
use crate::{check, connect};

#[derive(Debug, Default, Args)]
pub struct AdviseArgs {
    /// Evaluate this policy file or directory instead of proposing one
    #[arg(long, value_name = "PATH")]
    #[arg(conflicts_with_all = ["choose", "off", "move_by", "serves", "needed_by", "door", "write"])]
    #[arg(conflicts_with_all = ["spare", "qnetd"])]
    pub policy: Option<PathBuf>,
    #[command(flatten)]
    pub answers: AdviseAnswers,
    /// Save the policy, and keep a copy of the file that it replaces; a price and doors go into
    /// spot.yaml [default: the present policy file]
    #[arg(long, value_name = "FILE")]
    pub write: Option<Option<PathBuf>>,
    #[command(flatten)]
    pub output: OutputArgs,
}

/// What `--write` asks for.
#[derive(PartialEq, Eq)]
enum WriteOption<'a> {
    Absent,
    /// `--write` without a file.
    UsualFile,
    Named(&'a Path),
}

impl AdviseArgs {
    /// Clap represents an option whose value is optional as two nested `Option`s.
    fn write_option(&self) -> WriteOption<'_> {
        match &self.write {
            None => WriteOption::Absent,
            Some(None) => WriteOption::UsualFile,
            Some(Some(file)) => WriteOption::Named(file),
        }
    }

    fn writing_usual_file(answers: AdviseAnswers) -> AdviseArgs {
        AdviseArgs { answers, write: Some(None), ..AdviseArgs::default() }
    }
}

/// The circumstances of an advice, which differ between a real cluster and the demo.
pub struct Occasion {
    /// The fixed price in `spot.yaml`, if it has one.
    pub price: Option<Price>,
    /// `spot.yaml` takes the price from a signal, so a price that the owner types is not saved.
    pub price_follows_signal: bool,
    pub mode: Mode,
    /// Where the policy would be written.
    pub file: Option<PathBuf>,
    /// `spot.yaml`, unless the policy is written for another place.
    pub config_file: Option<PathBuf>,
    /// The proposal is taken without a question.
    pub yes: bool,
}

/// What the advice of `spot setup` asks about.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum AdviceScope {
    AllHosts,
    /// Only the hosts and MAC addresses that the present policy lacks.
    NewHosts,
}

/// An advice as the owner has left it.
struct Consultation {
    /// The home as the answers have changed it.
    home: Home,
    answers: Answers,
    review: Review,
    verdict: Verdict,
}

impl Consultation {
    async fn of(home: Home, answers: Answers, advice: WholeAdvice) -> anyhow::Result<Consultation> {
        let review = Review::of(&home, &answers, advice).await?;
        Ok(Consultation { home, answers, review, verdict: Verdict::NotAsked })
    }
}

/// What the owner has said to the proposal.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Accepted,
    /// The owner has quit, or the proposal cannot be saved.
    Declined,
    NotAsked,
}

impl Verdict {
    fn is_accepted_or(self, if_not_asked: bool) -> bool {
        match self {
            Verdict::Accepted => true,
            Verdict::Declined => false,
            Verdict::NotAsked => if_not_asked,
        }
    }
}

/// No host has responded, so the cluster could not be read.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct NoResponse(String);

/// What was saved.
struct SavedAdvice {
    /// The copy of the policy file that was replaced.
    backup: Option<PathBuf>,
    changed_policy: bool,
    changed_config: bool,
    /// What the owner must write into `spot.yaml` by hand.
    left_to_do: Option<NextStep>,
}

pub async fn advise(
    config: &Config,
    config_file: &Path,
    args: &AdviseArgs,
    yes: bool,
) -> anyhow::Result<Exit> {
    let (home, occasion) = read_home(config, config_file, args, yes).await?;
    give(home, args, occasion).await
}

/// The advice as a step of another command: one screen, and the policy is saved once it is
/// accepted, which `yes` does in advance.
pub async fn agree(
    config: &Config,
    config_file: &Path,
    answers: &AdviseAnswers,
    scope: AdviceScope,
    yes: bool,
) -> anyhow::Result<Agreement> {
    let args = AdviseArgs::writing_usual_file(answers.clone());
    let (mut home, occasion) = read_home(config, config_file, &args, yes).await?;

    if scope == AdviceScope::NewHosts {
        home.advise_only_new_hosts();
    }
    home.complete_hosts().map_err(anyhow::Error::msg)?;
    if let Some(spare) = answers.spare {
        home.set_spare(spare).map_err(anyhow::Error::msg)?;
    }

    let console = Console::stdout(home.now()).in_zone(home.zone.clone());
    show(drawing::gaps(&console, &home.findings.gaps))?;
    let Consultation { home, mut answers, review, verdict } =
        consult(&console, &home, &args, &occasion).await?;
    if verdict == Verdict::NotAsked {
        show(
            AdviceScreen::of(&console, &home, &review, &answers, LineNumbers::Hidden)
                .draw(&console),
        )?;
    }

    if answers.takes_proposal && !is_worth_saving(&review, &answers) {
        return Ok(Agreement::NoHostCanSleep);
    }
    if !verdict.is_accepted_or(yes) {
        return Ok(Agreement::Declined);
    }

    let Some(file) = &occasion.file else { return Ok(Agreement::Declined) };
    if home.is_first_run {
        // The assumed price was accepted with the screen, and the service counts the saving by it.
        answers.tariff.price = Some(answers.tariff.price());
    }
    let saved = save(&home, &review, &answers, &occasion, file)?;
    show(drawing::written(&console, file, &saved, &occasion))?;
    show(drawing::next_steps(&console, saved.left_to_do.as_slice()))?;

    Ok(Agreement::Accepted(AcceptedAdvice::of(
        &home,
        &review,
        &answers,
        file,
        saved.changed_config,
    )))
}

/// Whether a proposal lets a host sleep, prepares the quorum for that, or keeps a host on as the
/// owner has asked.
fn is_worth_saving(review: &Review, answers: &Answers) -> bool {
    review.lets_a_host_sleep()
        || answers.vote_change.is_some()
        || answers.qnetd.is_some()
        || answers.hours.values().any(|hours| *hours == HostHours::AlwaysOn)
}

/// Reads the cluster, and the policy that is to be replaced or judged.
async fn read_home(
    config: &Config,
    config_file: &Path,
    args: &AdviseArgs,
    yes: bool,
) -> anyhow::Result<(Home, Occasion)> {
    let (revision, policy) = match &args.policy {
        Some(path) => (read_folder(path), Some(check::load_policy(path)?)),
        None => {
            let revision = config.policies.in_force(&config.state);
            // A repository that was never fetched may well hold a policy.
            let exists =
                matches!(config.policies, PolicyOrigin::Branch(_)) || !revision.names().is_empty();
            (revision, exists.then(|| check::current_policy(config)).transpose()?)
        }
    };

    let file = match args.write_option() {
        WriteOption::Named(file) => Some(named_file(file, &revision)?),
        WriteOption::UsualFile => Some(usual_file(&config.policies, &revision)?),
        WriteOption::Absent => usual_file(&config.policies, &revision).ok(),
    };

    // The journal knows the boot times, and where guests belong. The advice also works without it.
    let journal = Journal::read_only(&connect::journal_path(config));
    let ledger = journal.and_then(|journal| journal.replay()).unwrap_or_default();

    let mut backend =
        connect::backend(config, policy.as_ref(), RealClock::trusted())?.only_reading();
    let transport = TlsTransport::new(config).map_err(anyhow::Error::msg)?;
    let survey = Survey::new(transport, config.access.token.clone());
    let mut findings =
        reading::read(&mut backend, &survey, policy.as_ref(), &ledger, &progress_of_reading())
            .await
            .map_err(|seen| NoResponse(check::why_no_answer(&seen)))?;
    config.machines.describe(&mut findings.seen);

    let setting = Setting {
        here: config.here.clone(),
        ledger,
        doors: config
            .doors
            .iter()
            .map(|(name, settings)| (name.clone(), settings.door.clone()))
            .collect(),
        zone: findings.zone.clone().unwrap_or_else(time_zone::of_this_machine),
    };
    let mut home = Home::new(findings, &revision.files, setting).map_err(anyhow::Error::msg)?;
    if args.policy.is_none() && has_unarmed_starter_policy(config) {
        home.start_over();
    }

    let replaces_present_policy = file == usual_file(&config.policies, &revision).ok();
    let occasion = Occasion {
        // A price that follows a signal has no fixed amount.
        price: if config.price_signal.is_none() { config.price.clone() } else { None },
        price_follows_signal: config.price_signal.is_some(),
        mode: config.mode,
        file,
        config_file: replaces_present_policy.then(|| config_file.to_owned()),
        yes,
    };
    Ok((home, occasion))
}

/// Whether the policy is the guess of `spot init`, which the owner has not activated.
pub fn has_unarmed_starter_policy(config: &Config) -> bool {
    let files = config.policies.in_force(&config.state).files;
    let is_starter = matches!(files.as_slice(), [only] if is_starter_policy(&only.text));
    is_starter && config.mode == Mode::DryRun && matches!(config.policies, PolicyOrigin::Folder(_))
}

/// A callback that shows the progress of reading the cluster. Dropping it removes the display.
pub fn progress_of_reading() -> impl Fn(ReadingStep<'_>) {
    let shown: RefCell<Option<Progress>> = RefCell::default();

    // A display clears its line when it is dropped, so the old one must go before the new one is
    // drawn. `replace` alone would drop it afterwards.
    move |step| match step {
        ReadingStep::Sentence(sentence) => {
            drop(shown.take());
            shown.replace(Some(Progress::start(sentence)));
        }
        ReadingStep::Histories { done, all } => {
            if done == 1 {
                drop(shown.take());
                shown.replace(Some(Progress::of_steps(
                    &format!("Reading the history of the guests, {all} in all."),
                    all as u64,
                )));
            }
            shown.borrow().iter().for_each(Progress::advance);
        }
    }
}

fn show(text: String) -> anyhow::Result<()> {
    Ok(output::raw(text.as_bytes())?)
}

/// Gives the advice for a home that has been read.
pub async fn give(mut home: Home, args: &AdviseArgs, occasion: Occasion) -> anyhow::Result<Exit> {
    if let Some(spare) = args.answers.spare {
        home.set_spare(spare).map_err(anyhow::Error::msg)?;
    }

    let console = Console::stdout(home.now()).in_zone(home.zone.clone());
    let show_unless_json = |text: String| if args.output.json { Ok(()) } else { show(text) };
    show_unless_json(drawing::gaps(&console, &home.findings.gaps))?;

    let consultation = consult(&console, &home, args, &occasion).await?;
    let Consultation { home, answers, review, verdict } = &consultation;
    if *verdict == Verdict::NotAsked {
        show_unless_json(drawing::details(&console, home, review))?;
        let screen = AdviceScreen::of(&console, home, review, answers, LineNumbers::Hidden);
        show_unless_json(screen.draw(&console))?;
    }

    let mut policy = None;
    let mut next_steps = Vec::new();
    if let Some(proposal) = &review.advice.proposal {
        let text = proposal.text.clone();
        let notes = proposal.notes.clone();
        let mut part = PolicyPart { text, notes, written: None, kept: None };

        let mut saved = None;
        if let Some(file) = &occasion.file
            && verdict.is_accepted_or(args.write_option() != WriteOption::Absent)
        {
            let outcome = save(home, review, answers, &occasion, file)?;
            show_unless_json(drawing::written(&console, file, &outcome, &occasion))?;
            part.written = Some(file.clone());
            part.kept = outcome.backup.clone();
            saved = Some(outcome);
        }

        policy = Some(part);
        next_steps = steps_after_proposal(&consultation, &occasion, saved);
    }

    show_unless_json(drawing::next_steps(&console, &next_steps))?;
    if args.output.json {
        let Consultation { home, review, .. } = consultation;
        output::json(&json_report(&home, review, policy, next_steps))?;
    }
    Ok(Exit::Success)
}

/// What is left for the owner to do, whether the proposal was `saved` or not.
fn steps_after_proposal(
    consultation: &Consultation,
    occasion: &Occasion,
    saved: Option<SavedAdvice>,
) -> Vec<NextStep> {
    let Consultation { home, answers, review, verdict } = consultation;

    let mut steps = Vec::new();
    if !answers.takes_proposal && review.advice.has_open_guests() {
        steps.push(step_that_proposes());
    }

    if let Some(saved) = saved {
        if occasion.config_file.is_none() {
            let sentence = "If you keep your policy in git, commit and push this file.";
            steps.push(NextStep { sentence: sentence.into(), commands: Vec::new() });
        }
        steps.extend(saved.left_to_do);
    } else if !review.advice.votes.may_sleep.is_empty() {
        steps.push(step_that_saves(answers, &review.advice, occasion));
    }

    if *verdict != Verdict::Declined {
        steps.extend(report::next_steps(home, review, answers.mover, occasion.mode));
        if let Some(sentence) = quorum_line::left_to_do(answers) {
            steps.push(NextStep { sentence, commands: Vec::new() });
        }
    }
    steps
}

fn json_report(
    home: &Home,
    review: Review,
    policy: Option<PolicyPart>,
    next_steps: Vec<NextStep>,
) -> Report {
    let Review { advice, mut summary, groups, savings, assumed, .. } = review;
    if policy.is_some() {
        summary.obstacles.extend(summary.hosts.iter().filter_map(screen::options_that_free));
    }

    Report {
        version: 1,
        cluster: home.findings.seen.cluster.clone(),
        at: home.now(),
        timezone: home.zone.iana_name().map(str::to_owned),
        summary,
        hosts: advice.needs,
        votes: advice.votes,
        guests: groups,
        policy,
        savings,
        assumed,
        next_steps,
        gaps: home.findings.gaps.clone(),
    }
}

fn step_that_proposes() -> NextStep {
    let sentence = "No guest is shut down unless you accept that. To be asked, run `spot \
                    advise` at a terminal. This command shows what spot proposes:"
        .to_owned();
    NextStep { sentence, commands: vec!["spot advise --yes".into()] }
}

fn step_that_saves(answers: &Answers, advice: &WholeAdvice, occasion: &Occasion) -> NextStep {
    let file = if occasion.file.is_none() { " FILE" } else { "" };
    let command = format!("spot advise{} --write{file}", options::as_options(answers, advice));
    NextStep { sentence: "Save the policy:".to_owned(), commands: vec![command] }
}

/// Makes the advice. At a terminal it is shown and changed until the owner accepts it or gives up.
async fn consult(
    console: &Console,
    home: &Home,
    args: &AdviseArgs,
    occasion: &Occasion,
) -> anyhow::Result<Consultation> {
    let mut prompter = Prompter::new(occasion.yes || args.output.json);
    let asks = prompter.is_interactive() && args.policy.is_none();
    let mut answers = args.answers.resolve(home, asks || occasion.yes, occasion.price.as_ref())?;
    if asks {
        let unchangeable_policy = unchangeable_policy(home, occasion);
        let prompter = &mut prompter;
        Interview { prompter, console, home, answers: &mut answers, unchangeable_policy }
            .before_the_proposal()?;
    }

    let first = match args.policy {
        None => {
            let (home, advice) =
                WholeAdvice::proposing(home, &answers).map_err(anyhow::Error::msg)?;
            Consultation::of(home, answers, advice).await?
        }
        Some(_) => Consultation::of(home.clone(), answers, WholeAdvice::judging(home)).await?,
    };
    if !asks {
        return Ok(first);
    }

    revise(console, &mut prompter, home, occasion, first).await
}

/// The present policy, if the proposal cannot replace it.
fn unchangeable_policy<'a>(home: &'a Home, occasion: &Occasion) -> Option<&'a Policy> {
    let can_save = occasion.file.is_some() && home.may_save().is_ok();
    (!can_save).then_some(&home.policy)
}

/// Shows the screen and applies the owner's changes, until it is accepted or declined.
async fn revise(
    console: &Console,
    prompter: &mut Prompter,
    home: &Home,
    occasion: &Occasion,
    mut current: Consultation,
) -> anyhow::Result<Consultation> {
    let unchangeable_policy = unchangeable_policy(home, occasion);

    let mut before_change: Option<AdviceScreen> = None;
    loop {
        let Consultation { home: answered, answers, review, .. } = &current;
        let screen = AdviceScreen::of(console, answered, review, answers, LineNumbers::Shown);
        show(match before_change.take() {
            Some(before) => screen.draw_changes(console, &before),
            None => screen.draw(console),
        })?;

        let may_save = is_worth_saving(review, answers) && home.may_save().is_ok();
        let file_to_save = if may_save { occasion.file.as_deref() } else { None };
        let question = question_below_screen(file_to_save);

        let mut changed = answers.clone();
        let mut interview = Interview {
            prompter: &mut *prompter,
            console,
            home,
            answers: &mut changed,
            unchangeable_policy,
        };
        match interview.reply(&format!("\n{question}"), &screen.lines())? {
            ScreenReply::Accept if may_save => {
                return Ok(Consultation { verdict: Verdict::Accepted, ..current });
            }
            ScreenReply::Accept | ScreenReply::Quit => {
                return Ok(Consultation { verdict: Verdict::Declined, ..current });
            }
            ScreenReply::Details => show(drawing::details(console, answered, review))?,
            ScreenReply::Change(line) => {
                before_change = Some(screen);
                interview.change(&line, answered, review)?;

                match WholeAdvice::proposing(home, &changed) {
                    // Until the owner has made the change, the week stays the same.
                    Ok((home, advice)) if line == ScreenLine::Quorum => {
                        let review = Review { advice, ..current.review };
                        current = Consultation { home, answers: changed, review, ..current };
                    }
                    Ok((home, advice)) => current = Consultation::of(home, changed, advice).await?,
                    Err(why) => output::remark(&format!("That cannot be changed: {why}")),
                }
            }
        }
    }
}

/// `file` is where Enter would save the proposal.
fn question_below_screen(file: Option<&Path>) -> String {
    match file {
        Some(file) => format!(
            "Enter saves this as {}. Or type the number of a line to change it, d for details, or \
             q to quit",
            file.display()
        ),
        None => "Type the number of a line to change it, or d for details. Enter ends without \
                 saving"
            .to_owned(),
    }
}

fn save(
    home: &Home,
    review: &Review,
    answers: &Answers,
    occasion: &Occasion,
    file: &Path,
) -> anyhow::Result<SavedAdvice> {
    home.may_save().map_err(anyhow::Error::msg)?;
    let proposal = review.advice.proposal.as_ref().expect("only a proposal is saved");
    let changed_policy = !saving::has_text(file, &proposal.text);
    let backup = if changed_policy { saving::write_policy(file, &proposal.text)? } else { None };
    let saved = SavedAdvice { backup, changed_policy, changed_config: false, left_to_do: None };

    let has_new_price = answers.tariff.price != occasion.price && !occasion.price_follows_signal;
    let price = has_new_price.then(|| answers.tariff.price_text());
    let additions = ConfigAdditions { price, doors: &review.advice.doors };
    let commands = additions.lines();
    if commands.is_empty() {
        return Ok(saved);
    }

    let sentence = match &occasion.config_file {
        Some(config_file) => match additions.write(config_file) {
            Ok(()) => return Ok(SavedAdvice { changed_config: true, ..saved }),
            Err(why) => {
                format!("spot.yaml is unchanged ({why:#}). Add this to it, and reload the service:")
            }
        },
        None => "Add this to spot.yaml, and reload the service:".to_owned(),
    };
    Ok(SavedAdvice { left_to_do: Some(NextStep { sentence, commands }), ..saved })
}
