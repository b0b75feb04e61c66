//! `up`, `down` and `test-wake` without a running service: the same turns run in this process, with
//! the journal's lock, until the command has taken effect.
//!
//! They always run in mode `dry-run`, whatever `spot.yaml` says, so that only this command is
//! carried out and no other host changes its state. The output says that no service will end the
//! lease.

use tokio::sync::{mpsc, oneshot};

use super::ask::{Agreed, ProgressPrinter, agree, said};
use super::{Cli, Exit, live, output, run};
use crate::config::Config;
use spot_model::Mode;
use spot_policy::Policy;
use crate::service::{Ask, Asked, Asking, Channels, PolicyNews};
use spot_backend::RealClock;
use crate::io::policy_source::{Commit, News, Origin, Source};

const NO_SERVICE: &str = "no service runs; start it: systemctl start spot";

pub async fn perform(cli: &Cli, ask: Ask, wait: bool) -> anyhow::Result<Exit> {
    match (&ask, wait) {
        (Ask::Up { from: Some(_), .. }, _) => anyhow::bail!(NO_SERVICE),
        (Ask::Up { .. } | Ask::Down { .. } | Ask::Prove { .. }, true) => {}
        (Ask::Up { .. } | Ask::Down { .. } | Ask::Prove { .. }, false) => {
            anyhow::bail!("no service runs, so this command has to wait: leave out --no-wait")
        }
        (_, _) => anyhow::bail!(NO_SERVICE),
    }
    // This process contacts the cluster itself, so it needs the secrets.
    let config = &live::config(&cli.place.path)?;
    let policy = policy(config).await;
    // Fetched files belong to the service's user, even after a failure.
    run::hand_over(&config.state);
    let policy = policy?;
    output::remark("No service runs; this command does the work itself.");
    let clock = RealClock::new(config.clock_trusted);
    // A power-off requires a clock known to be right, and there is no time to find out in the
    // background.
    clock.ask_state().await;
    let mut site = live::site(config, Some(&policy.0), clock)?;
    let cluster = run::name(config, &mut site).await;
    let service = run::service(config, cluster, Mode::DryRun, site)?;
    let mut pictures = service.pictures();
    let mut entries = service.entries().subscribe();

    let (mailbox, asks) = mpsc::channel(1);
    let (news, policies) = mpsc::channel(1);
    let (policy, commit) = policy;
    news.send(PolicyNews::Valid { policy, commit }).await?;
    let (halt, halted) = oneshot::channel::<()>();
    let stop = async {
        // A dropped sender stops the service too.
        let _ = halted.await;
    };
    let turning = tokio::task::spawn_local(service.run(Channels::new(asks, policies), stop));

    // Commands are judged by the last observation, so the first turn comes before them.
    pictures.changed().await?;
    let put = async |ask: Ask, confirmed: bool| -> anyhow::Result<Asked> {
        let (answer, answered) = oneshot::channel();
        let asking = Asking { ask, by: user_name(), confirmed, answer: Some(answer) };
        mailbox.send(asking).await.map_err(|_| anyhow::anyhow!("the turns have ended"))?;
        Ok(answered.await?)
    };
    // These turns carry out only this command, so in mode `act` it needs no confirmation. Without
    // `--yes` the leases of others stay.
    let sure = cli.yes || config.mode == Mode::Act;
    let polite = ask.clone().leaving_others().filter(|_| !cli.yes);
    let ask = polite.unwrap_or(ask);
    let Agreed { asked, others_stand } = agree(ask.clone(), cli.yes, sure, put).await?;
    let exit = match (said(&asked)?, asked) {
        (Exit::Yes, Asked::Taken { follow, .. }) if !others_stand => {
            let mut printer = ProgressPrinter::new(follow);
            // The reply came with a status that contains the command.
            pictures.mark_changed();
            loop {
                tokio::select! {
                    biased;
                    Ok(entry) = entries.recv() => printer.entry(&entry)?,
                    changed = pictures.changed() => {
                        changed?;
                        let status = pictures.borrow_and_update().status.clone();
                        if let Some(exit) = printer.tell(&status)? {
                            break exit;
                        }
                    }
                    _ = tokio::signal::ctrl_c() => {
                        printer.clear();
                        output::remark("Stopped. What has been requested already may still happen.");
                        break Exit::No;
                    }
                }
            }
        }
        (_, _) => Exit::No,
    };
    drop(halt);
    turning.await?;
    run::hand_over(&config.state);
    if exit == Exit::Yes && !matches!(ask, Ask::Prove { .. }) {
        output::remark("No service runs, so nothing ends this lease: start the service.");
    }
    Ok(exit)
}

/// The present policy of a folder, or the last valid one of a branch. The branch is fetched only if
/// there is none, because the user is waiting.
async fn policy(config: &Config) -> anyhow::Result<(Box<Policy>, Commit)> {
    let mut source = Source::new(&config.policies, &config.state);
    let found = match &config.policies {
        Origin::Folder(_) => source.reload().await,
        Origin::Branch(_) => match source.remembered() {
            Some(remembered) => Some(remembered),
            None => source.reload().await,
        },
    };
    let unreached = source.reach().and_then(|reach| reach.trouble.clone());
    match found {
        Some(News::Valid { policy, commit, .. } | News::Remembered { policy, commit }) => {
            Ok((policy, commit))
        }
        Some(News::Refused { sentence, .. }) => {
            anyhow::bail!("{sentence}; spot check shows every fault")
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
