//! `spot advise`: its options, and the order of its parts.
//!
//! Each part is printed as soon as it is known, so that the questions at a terminal follow the
//! picture that they are about. Without a terminal, and with `--yes` or `--json`, nothing is asked.

mod asking;
mod drawing;
mod report;

use std::io::{IsTerminal, Write};
use std::path::{Path, PathBuf};

use anyhow::anyhow;
pub use asking::Preference;
use clap::Args;
use jiff::tz::TimeZone;
use report::{PolicyPart, Report, SavingsPart};
use spot_backend::RealClock;
use spot_messages::{advice, list, phrase};
use spot_model::{HostName, Mode};
use spot_planner::status::Price;
use spot_pve::{Survey, TlsTransport};

use super::output::{self, Console};
use super::questions::Prompter;
use super::{Exit, OutputArgs, check, connect, files};
use crate::advise::savings::Tariff;
use crate::advise::trial::Trial;
use crate::advise::{Home, Setting, choices, needs, proposal, reading, votes};
use crate::config::Config;
use crate::io::policy_source::{PolicyOrigin, PolicyRevision, read_folder};
use crate::journal::Journal;

#[derive(Debug, Default, Args)]
pub struct AdviseArgs {
    /// Judge this policy file or folder instead of proposing one
    #[arg(long, value_name = "PATH", conflicts_with_all = ["choose", "write"])]
    pub policy: Option<PathBuf>,
    /// What happens to guests that keep a host on: move, replicate, restart, stop, move-once or
    /// keep. Without GUESTS it applies to all for which it is possible and harmless, and the first
    /// one counts
    #[arg(long, value_name = "[GUESTS=]CHOICE")]
    pub choose: Vec<Preference>,
    /// What a host draws when it is idle; once for each host
    #[arg(long, value_name = "HOST=WATTS", value_parser = asking::host_watts)]
    pub watts: Vec<(HostName, f64)>,
    /// The price of a kWh, such as "0.32 EUR" [default: that of spot.yaml]
    #[arg(long, value_name = "PRICE", value_parser = asking::price)]
    pub price: Option<Price>,
    /// Save the policy, and keep a copy of the file that it replaces [default: the present policy
    /// file]
    #[arg(long, value_name = "FILE")]
    pub write: Option<Option<PathBuf>>,
    #[command(flatten)]
    pub look: OutputArgs,
}

/// What the advice for a real cluster and that for the demo's differ in.
pub struct Occasion {
    pub price: Option<Price>,
    pub mode: Mode,
    /// The number of the present policy's files.
    pub policy_files: usize,
    /// Where the policy would be written.
    pub file: Option<PathBuf>,
    pub may_ask: bool,
}

pub async fn advise(config: &Config, args: &AdviseArgs, yes: bool) -> anyhow::Result<Exit> {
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
    let file = match &args.write {
        Some(Some(file)) => Some(named_file(file, &revision)?),
        Some(None) => Some(usual_file(&config.policies, &revision)?),
        None => usual_file(&config.policies, &revision).ok(),
    };
    let mut backend =
        connect::backend(config, policy.as_ref(), RealClock::new(true))?.only_reading();
    let transport = TlsTransport::new(config).map_err(anyhow::Error::msg)?;
    let survey = Survey::new(transport, config.access.token.clone());
    let findings = reading::read(&mut backend, &survey, policy.as_ref(), &output::remark).await;
    let mut findings = findings.map_err(|seen| anyhow!(check::why_no_answer(&seen)))?;
    config.beside.describe(&mut findings.seen);
    // It knows the boot times, and where guests belong; the advice works without it.
    let journal = Journal::read_only(&connect::journal_path(config));
    let setting = Setting {
        here: config.here.clone(),
        ledger: journal.and_then(|journal| journal.replay()).unwrap_or_default(),
        doors: config.doors.iter().map(|(name, it)| (name.clone(), it.door.clone())).collect(),
        zone: Some(TimeZone::system())
            .filter(|it| it.iana_name().is_some())
            .unwrap_or(TimeZone::UTC),
    };
    let home = Home::new(findings, &revision.files, setting).map_err(anyhow::Error::msg)?;
    let occasion = Occasion {
        // A price that follows a signal has no figure here.
        price: config.price.clone().filter(|_| config.price_signal.is_none()),
        mode: config.mode,
        policy_files: revision.files.len(),
        file,
        may_ask: !yes,
    };
    give(&home, args, occasion).await
}

/// `file`, unless it would stand beside the present policy and define every host twice.
fn named_file(file: &Path, revision: &PolicyRevision) -> anyhow::Result<PathBuf> {
    let folder = |path: &Path| std::path::absolute(path).ok()?.parent()?.canonicalize().ok();
    let is_beside = |other: &Path| {
        other.file_name() != file.file_name()
            && folder(other).is_some()
            && folder(other) == folder(file)
    };
    if let Some(other) = revision.files.iter().find(|it| is_beside(Path::new(&it.name))) {
        let (why, remedy) =
            advice!(ADVISE, "write/beside", file = file.display(), other = other.name);
        anyhow::bail!("{why}; {remedy}");
    }
    Ok(file.to_owned())
}

/// The one file of the present policy, or a first one.
fn usual_file(origin: &PolicyOrigin, revision: &PolicyRevision) -> anyhow::Result<PathBuf> {
    let (why, remedy) = match (origin, revision.files.as_slice()) {
        (PolicyOrigin::Branch(_), _) => advice!(ADVISE, "write/git"),
        (PolicyOrigin::Folder(_), [one]) => return Ok(one.name.clone().into()),
        (PolicyOrigin::Folder(path), []) => {
            let is_file = path.extension().is_some_and(|end| end == "yaml" || end == "yml");
            return Ok(if is_file { path.clone() } else { path.join(files::FIRST_POLICY) });
        }
        (PolicyOrigin::Folder(_), many) => advice!(ADVISE, "write/several", count = many.len()),
    };
    Err(anyhow!("{why}; {remedy}"))
}

/// Gives the advice for a home that has been read.
pub async fn give(home: &Home, args: &AdviseArgs, occasion: Occasion) -> anyhow::Result<Exit> {
    let console = Console::stdout(home.now()).in_zone(home.zone.clone());
    let show = |text: String| if args.look.json { Ok(()) } else { output::raw(text.as_bytes()) };
    let mut ask = Prompter::new(!occasion.may_ask || args.look.json);
    let (proposes, sleepers) = (args.policy.is_none(), home.sleepers());
    if let Some((host, _)) = args.watts.iter().find(|(host, _)| !sleepers.contains(&host)) {
        anyhow::bail!(phrase!(ADVISE, "watts/unknown", host, known = list(&sleepers)));
    }
    let watts = args.watts.iter().cloned().collect();
    let mut tariff = Tariff { watts, price: args.price.clone().or(occasion.price.clone()) };

    let (votes, mut needs) = (votes::of(home), needs::of(home, &Default::default()));
    let mut stuck = choices::stuck(home, &needs, &votes.may_sleep);
    let answered = asking::apply(home, &args.choose, &mut stuck)?;
    show(drawing::gaps(&console, &home.findings.gaps))?;
    show(drawing::needs(&console, &needs))?;
    show(drawing::votes(&console, &votes))?;
    if ask.is_interactive() && !votes.may_sleep.is_empty() {
        show("\n".into())?;
        asking::tariff(&mut ask, home, &votes.may_sleep, &mut tariff)?;
    }
    let groups = |stuck: &[choices::StuckGuest]| choices::groups(home, &needs, &tariff, stuck);
    if ask.is_interactive() && proposes && stuck.len() > answered.len() {
        show(drawing::guests_title(&console))?;
        asking::choices(&mut ask, &console, &groups, &answered, &mut stuck)?;
    } else if !votes.may_sleep.is_empty() {
        show(drawing::guests(&console, &groups(&stuck), proposes && stuck.len() > answered.len()))?;
    }
    let guests = groups(&stuck);

    let (mut policy, mut proposed) = (home.policy.clone(), None);
    if proposes {
        needs = needs::of(home, &choices::moved(&stuck));
        let proposal = proposal::of(home, &needs, &stuck, &tariff).map_err(anyhow::Error::msg)?;
        let (count, mut notes) = (occasion.policy_files, proposal.notes);
        notes.extend((count > 1).then(|| phrase!(ADVISE, "changed/merged", count)));
        let part = PolicyPart { text: proposal.text, notes, written: None, kept: None };
        show(drawing::policy(&console, &part))?;
        (policy, proposed) = (proposal.policy, Some(part));
    }

    let (trial, mut assumed) = Trial::of(home, &policy, &stuck).map_err(anyhow::Error::msg)?;
    output::remark(&format!("\n{}", phrase!(ADVISE, "plays")));
    let savings = SavingsPart::of(trial.play(show_day).await, &policy, &tariff);
    assumed.splice(0..0, tariff.assumptions(&policy, &Vec::from_iter(&votes.may_sleep)));
    show(drawing::savings(&console, home, &savings, &assumed))?;

    if let (Some(part), Some(file)) = (&mut proposed, &occasion.file) {
        let question = format!("\n{}", phrase!(ADVISE, "ask/write", file = file.display()));
        if args.write.is_some()
            || ask.is_interactive() && ask.decide("--write", &question, None)? == Some(true)
        {
            part.kept = write(file, &part.text)?;
            part.written = Some(file.clone());
            show(drawing::written(&console, part))?;
        }
    }
    let unsaved = proposed.as_ref().is_some_and(|it| it.written.is_none());
    let write = unsaved.then(|| report::write_command(&guests, &tariff, occasion.file.is_none()));
    let next_steps = match proposes {
        true => report::next_steps(home, &policy, &votes, &guests, (write, occasion.mode)),
        false => Vec::new(),
    };
    show(drawing::next_steps(&console, &next_steps))?;
    if args.look.json {
        output::json(&Report {
            version: 1,
            cluster: home.findings.seen.cluster.clone(),
            at: home.now(),
            timezone: home.zone.iana_name().map(str::to_owned),
            hosts: needs,
            votes,
            guests,
            policy: proposed,
            savings,
            assumed,
            next_steps,
            gaps: home.findings.gaps.clone(),
        })?;
    }
    Ok(Exit::Success)
}

/// At a terminal the days replace each other on one line.
fn show_day(day: u64) {
    let mut out = std::io::stderr();
    if out.is_terminal() {
        let end = if day == 7 { "\n" } else { "" };
        // Progress that cannot be shown is no reason to stop.
        let _ = write!(out, "\r{}{end}", phrase!(ADVISE, "plays/day", day));
    }
}

/// Writes the policy, and returns where the file that it replaces is kept.
fn write(file: &Path, text: &str) -> anyhow::Result<Option<PathBuf>> {
    if let Some(folder) = file.parent().filter(|it| !it.as_os_str().is_empty()) {
        files::folder(folder, 0o755)?;
    }
    let kept = file.is_file().then(|| files::keep(file)).transpose()?;
    files::put(file, text, 0o644)?;
    Ok(kept)
}
