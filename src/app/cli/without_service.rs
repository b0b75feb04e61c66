//! `up`, `down` and `test-wake` without a running service: the same turns run in this process, with
//! the journal's lock, until the command has taken effect.
//!
//! They always run in mode `dry-run`, whatever `spot.yaml` says, so that only this command is
//! carried out and no other host changes its state. The output says that no service will end the
//! lease.

use std::sync::Arc;

use spot_backend::RealClock;
use spot_io::policy_source::{Commit, PolicyOrigin, PolicySource, SourceUpdate};
use spot_model::Mode;
use spot_planner::status::{EntryView, Published};
use spot_policy::Policy;
use spot_service::{Command, CommandReply, InboxReceivers, PolicyUpdate, Submission, terminated};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{broadcast, mpsc, oneshot, watch};

use super::{Cli, Wait, down_all};
use crate::client::command::{Consent, ProgressPrinter, Submitted, confirm_and_submit};
use crate::config::Config;
use crate::terminal::{Exit, output};
use crate::{connect, daemon};

const NO_SERVICE: &str = "no service runs; start it: systemctl start spot";

pub(super) async fn execute(cli: &Cli, mut command: Command, wait: Wait) -> anyhow::Result<Exit> {
    check_is_possible(&command, wait)?;

    // This process contacts the cluster itself, so it needs the secrets.
    let config = &connect::read_config(&cli.config_path.path)?;
    let policy = load_policy(config).await;
    // Loading may have fetched files as root. They must go to the service's user even if it failed,
    // so the error is returned only afterwards.
    daemon::restore_state_ownership(&config.state);
    let (policy, commit) = policy?;
    output::remark("No service runs; this command does the work itself.");

    let clock = RealClock::new(config.clock_trusted);
    // A power-off requires a clock known to be right, and there is no time to find out in the
    // background.
    clock.ask_state().await;
    let mut backend = connect::backend(config, Some(&policy), clock)?;
    let cluster = daemon::cluster_name(config, &mut backend).await;
    let service = daemon::build_service(config, cluster, Mode::DryRun, backend)?;
    let mut publications = service.published();
    let mut entries = service.entries().subscribe();

    let (mailbox, submissions) = mpsc::channel(1);
    let (policy_sender, policies) = mpsc::channel(1);
    policy_sender.send(PolicyUpdate::Valid { policy, commit }).await?;
    let (halt, halted) = oneshot::channel::<()>();
    let stop = async {
        // A dropped sender stops the service too.
        let _ = halted.await;
    };
    let service_task =
        tokio::task::spawn_local(service.run(InboxReceivers::new(submissions, policies), stop));
    let stop_service = async move || {
        drop(halt);
        service_task.await?;
        daemon::restore_state_ownership(&config.state);
        anyhow::Ok(())
    };

    // Commands are judged by the last observation, so the first turn comes before them.
    publications.changed().await?;
    let submit = async |command: Command, confirmed: bool| -> anyhow::Result<CommandReply> {
        let (reply_sender, reply_receiver) = oneshot::channel();
        let submission =
            Submission { command, by: user_name(), confirmed, reply_to: Some(reply_sender) };
        mailbox.send(submission).await.map_err(|_| anyhow::anyhow!("spot has stopped polling"))?;
        Ok(reply_receiver.await?)
    };

    if let Some(hosts) = down_all::unnamed_hosts(&mut command) {
        let chosen = down_all::choose_hosts(&publications.borrow().status);
        match chosen {
            Ok(chosen) if !chosen.is_empty() => *hosts = chosen,
            none => return stop_service().await.and(none).map(|_| Exit::Success),
        }
    }

    let consent = consent(cli, config.mode);
    // Without `--yes` the leases of others stay.
    let command =
        if cli.yes { command } else { command.clone().leaving_others().unwrap_or(command) };
    let submitted = confirm_and_submit(command.clone(), consent, submit).await?;
    let exit = follow(submitted, &mut publications, &mut entries).await;

    // The service is stopped in order even after an error: a wake may have switched a smart plug
    // off, and the stop switches it on again.
    stop_service().await?;

    let exit = exit?;
    if exit == Exit::Success && !matches!(command, Command::TestWake { .. }) {
        output::remark(
            "No service runs, so nothing turns the host off afterwards: start the service.",
        );
    }
    Ok(exit)
}

/// The turns of this process always run as a dry run, in which the service wants every command
/// confirmed. An owner whose `spot.yaml` says `mode: act` is spared that question.
fn consent(cli: &Cli, configured: Mode) -> Consent {
    if cli.yes {
        Consent::Full
    } else if configured == Mode::Act {
        Consent::ExceptForPreview
    } else {
        Consent::NotGiven
    }
}

/// Without a service only `up`, `down` and `test-wake` work, and only if the caller waits for them.
fn check_is_possible(command: &Command, wait: Wait) -> anyhow::Result<()> {
    let is_possible = matches!(
        command,
        Command::Up { from: None, .. } | Command::Down { .. } | Command::TestWake { .. }
    );
    anyhow::ensure!(is_possible, NO_SERVICE);
    anyhow::ensure!(
        wait == Wait::UntilDone,
        "no service runs, so this command has to wait: leave out --no-wait"
    );
    Ok(())
}

/// Prints the reply, and then the progress of the command until it has ended.
async fn follow(
    submitted: Submitted,
    publications: &mut watch::Receiver<Arc<Published>>,
    entries: &mut broadcast::Receiver<EntryView>,
) -> anyhow::Result<Exit> {
    let exit = submitted.print(!submitted.other_leases_remain)?;
    if exit != Exit::Success || submitted.other_leases_remain {
        return Ok(Exit::Failure);
    }
    let CommandReply::Accepted { follow, .. } = submitted.reply else { return Ok(Exit::Failure) };

    // Catching SIGHUP keeps the process at work if its terminal is closed.
    let _hangups = signal(SignalKind::hangup())?;
    let mut terminated = std::pin::pin!(terminated());
    let mut printer = ProgressPrinter::new(follow);
    // The reply came with a status that contains the command.
    publications.mark_changed();

    loop {
        tokio::select! {
            biased;
            _ = &mut terminated => {
                printer.clear();
                output::remark("Stopped. What has been requested already may still happen.");
                return Ok(Exit::Failure);
            }
            Ok(entry) = entries.recv() => printer.entry(&entry)?,
            changed = publications.changed() => {
                changed?;
                let status = publications.borrow_and_update().status.clone();
                if let Some(exit) = printer.update(&status)? {
                    return Ok(exit);
                }
            }
        }
    }
}

/// The present policy of a directory, or the last valid one of a branch. The branch is fetched only if
/// there is none, because the user is waiting.
async fn load_policy(config: &Config) -> anyhow::Result<(Box<Policy>, Commit)> {
    let mut source = PolicySource::new(&config.policies, &config.state);
    let update = match &config.policies {
        PolicyOrigin::Folder(_) => source.reload().await,
        PolicyOrigin::Branch(_) => match source.remembered() {
            Some(remembered) => Some(remembered),
            None => source.reload().await,
        },
    };

    let unreached = source.reach().and_then(|reach| reach.trouble.clone());
    match update {
        Some(
            SourceUpdate::Valid { policy, commit, .. }
            | SourceUpdate::Remembered { policy, commit },
        ) => Ok((policy, commit)),
        Some(SourceUpdate::Refused { sentence, .. }) => {
            anyhow::bail!("{sentence}; spot check shows every error")
        }
        None => anyhow::bail!(unreached.unwrap_or_else(|| "there are no policies".into())),
    }
}

/// The user who runs this command.
fn user_name() -> String {
    let id = nix::unistd::getuid();
    match nix::unistd::User::from_uid(id) {
        Ok(Some(user)) => user.name,
        Ok(None) | Err(_) => format!("user {id}"),
    }
}
