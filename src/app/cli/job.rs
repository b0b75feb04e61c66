//! `spot up host3 -- make render`: a program that runs here while the service keeps its hosts on.
//!
//! The service learns only the program's name, because its arguments may contain secrets.

mod program;
mod rolling;
mod signals;

use std::convert::Infallible;
use std::time::Duration;

use anyhow::Context;
pub use program::is_program;
use program::{Ending, Program};
use ring::rand::{SystemRandom, generate};
pub use rolling::drain;
pub use signals::Signals;
use spot_messages::phrase;
use spot_model::HostName;
use spot_service::{Command, CommandReply, JobStep};

use super::{Cli, UpArgs};
use crate::client;
use crate::client::command::{self, CONFIRMED, ProgressPrinter};
use crate::client::target::Target;
use crate::terminal::{Exit, output};

/// How often the service is told that the job still runs.
const EXTEND_EVERY: Duration = Duration::from_secs(30);
/// A service that is busy or restarts is asked again at this interval …
const RETRY_EVERY: Duration = Duration::from_secs(1);
/// … and for this long to end the leases of a job.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(15);

/// One run of the command line with a program. It holds leases of its own.
struct Job<'a> {
    service: Target<'a>,
    number: u32,
}

pub async fn up(
    cli: &Cli,
    service: Target<'_>,
    args: &UpArgs,
    hosts: Vec<HostName>,
) -> anyhow::Result<Exit> {
    let has_times =
        args.from.is_some() || args.lease.until.is_some() || args.lease.length.is_some();
    anyhow::ensure!(
        !has_times && !args.no_wait,
        "the hosts stay on while the program runs; leave out --for, --until, --from and --no-wait"
    );

    let job = Job::new(service).await?;
    let program = Program::new(&args.program)?;
    let because = args.because.clone().or_else(|| Some(program.name()));
    let up = Command::Up {
        hosts,
        guest: args.guest.clone(),
        from: None,
        until: None,
        for_seconds: None,
        because,
        alone: args.alone,
    };

    let reply = job.lease(up, cli.yes).await?;
    let result = run_when_ready(&job, reply, &program).await;
    job.end().await;

    let Some(ending) = result? else { return Ok(Exit::Failure) };
    if ending == Ending::Interrupted {
        signals::die_of_sigint();
    }
    Ok(Exit::OfProgram(ending.code()))
}

/// Waits for the hosts and runs the program, and keeps the leases meanwhile. `None` if the program
/// was not run.
async fn run_when_ready(
    job: &Job<'_>,
    reply: CommandReply,
    program: &Program,
) -> anyhow::Result<Option<Ending>> {
    let mut signals = Signals::listen()?;
    command::print_reply(&reply)?;
    let leases = match &reply {
        CommandReply::Accepted { follow, .. } => follow.clone(),
        _ => Vec::new(),
    };
    if !leases.is_empty() {
        output::remark(&format!(
            "spot renews this request while {} runs, and ends it afterwards.",
            program.name()
        ));
    }

    let work = async {
        let hosts_are_ready = match signals.unless_interrupted(job.follow_to_end(reply)).await {
            Some(succeeded) => succeeded?,
            None => false,
        };
        if !hosts_are_ready {
            output::remark(&format!("{} was not run.", program.name()));
            return Ok(None);
        }
        program.run(None, &mut signals).await.map(Some)
    };

    tokio::select! {
        result = work => result,
        never = job.keep_leases(&leases), if !leases.is_empty() => match never {},
    }
}

impl<'a> Job<'a> {
    async fn new(service: Target<'a>) -> anyhow::Result<Job<'a>> {
        client::connect_service(service)
            .await?
            .with_context(|| phrase!(COMMANDS, "job/no_service"))?;
        let random =
            generate(&SystemRandom::new()).ok().context("the system has no random numbers")?;
        Ok(Job { service, number: u32::from_le_bytes(random.expose()) % 100_000_000 })
    }

    async fn submit(&self, step: JobStep, confirmed: bool) -> anyhow::Result<CommandReply> {
        command::submit(self.service, Command::Job { number: self.number, step }, confirmed).await
    }

    /// Sends a step that takes effect at once, and returns the ids in its reply. A refusal is an
    /// error.
    async fn submit_confirmed(&self, step: JobStep) -> anyhow::Result<Vec<String>> {
        match self.submit(step, CONFIRMED).await? {
            CommandReply::Accepted { follow, .. } => Ok(follow),
            CommandReply::Refused { sentence, remedy } => anyhow::bail!("{sentence}; {remedy}"),
            other => Err(unexpected(&other)),
        }
    }

    /// Takes the leases of an `up` for this job, with the questions that `spot up` asks.
    async fn lease(&self, up: Command, yes: bool) -> anyhow::Result<CommandReply> {
        let submit = async |command: Command, confirmed: bool| match command {
            Command::Up { hosts, guest, because, alone, .. } => {
                self.submit(JobStep::Lease { hosts, guest, because, alone }, confirmed).await
            }
            preview => command::submit(self.service, preview, confirmed).await,
        };
        let consent = command::Consent::from_yes_flag(yes);
        Ok(command::confirm_and_submit(up, consent, submit).await?.reply)
    }

    /// Prints the progress of a command until it has ended; returns whether it was carried out.
    async fn follow_to_end(&self, reply: CommandReply) -> anyhow::Result<bool> {
        let CommandReply::Accepted { follow, .. } = reply else { return Ok(false) };
        let mut printer = ProgressPrinter::new(follow.clone());
        printer.offers_undo = false;
        let exit = command::print_progress(self.service, &mut printer).await?;
        // A command that another one cancelled at once never shows in a status, so no failure is
        // reported for it. It was not carried out either.
        Ok(exit == Exit::Success && printer.listed_commands() == follow.len())
    }

    /// Extends the leases for ever, and warns once if one of the `needed` ones is not extended.
    async fn keep_leases(&self, needed: &[String]) -> Infallible {
        let mut has_failed = false;
        loop {
            pause(EXTEND_EVERY).await;
            let why = match self.submit_confirmed(JobStep::Extend).await {
                Ok(extended) if needed.iter().all(|lease| extended.contains(lease)) => None,
                Ok(_) => Some(
                    "A request of this program was ended, so its host may go off. See spot history."
                        .to_owned(),
                ),
                Err(why) => Some(format!("spot cannot renew the request: {why}.")),
            };

            if !has_failed && let Some(why) = &why {
                output::remark(why);
            }
            has_failed = why.is_some();
        }
    }

    /// Ends the job's leases. A failure is only a remark, because they expire by themselves.
    async fn end(&self) {
        if let Err(why) = retry(RELEASE_TIMEOUT, || self.submit_confirmed(JobStep::End)).await {
            output::remark(&format!(
                "spot could not end the request, which runs out within an hour: {why}."
            ));
        }
    }
}

/// Repeats a call to the service until it succeeds, and begins no attempt after `limit`.
async fn retry<T>(limit: Duration, call: impl AsyncFn() -> anyhow::Result<T>) -> anyhow::Result<T> {
    let mut time_is_up = std::pin::pin!(pause(limit));
    loop {
        let result = call().await;
        if result.is_ok() {
            return result;
        }
        tokio::select! {
            biased;
            () = &mut time_is_up => return result,
            () = pause(RETRY_EVERY) => {}
        }
    }
}

#[expect(clippy::disallowed_methods, reason = "a real program runs, whatever a site's clock says")]
async fn pause(length: Duration) {
    tokio::time::sleep(length).await;
}

fn unexpected(reply: &CommandReply) -> anyhow::Error {
    anyhow::anyhow!("the service gave an unexpected answer: {reply:?}")
}
