//! `spot drain host2 host3 -- ./update {host}`: a program for one drained host after the other.
//!
//! The program may reboot its host. Neither the plan nor the safety check counts the votes of a
//! drained host, so the other voters stay on until it is undrained, even if this process is killed.

use std::collections::BTreeSet;
use std::io::IsTerminal;
use std::time::Duration;

use anyhow::Context;
use jiff::Timestamp;
use spot_messages::{BlockCode, about, advice, list, phrase, text};
use spot_model::HostName;
use spot_planner::status::{HostView, ModeCode, StateCode, Status};
use spot_remote::control::Query;
use spot_service::{Command, CommandReply, JobStep};

use super::{Job, Program, Signals, pause, retry, unexpected};
use crate::cli::{Cli, DrainArgs};
use crate::client::command::{CONFIRMED, UNCONFIRMED};
use crate::client::target::Target;
use crate::client::{self, command};
use crate::terminal::{Exit, output};

/// A program may return before its reboot begins, so its host must be ready for this long.
const MIN_READY_TIME: Duration = Duration::from_mins(2);
const RETURN_TIMEOUT: Duration = Duration::from_mins(30);
/// How long the safety check may object, for example to a backup that runs.
const SAFETY_CHECK_TIMEOUT: Duration = Duration::from_mins(15);
/// How often a host is asked whether its guests are back.
const GUESTS_CHECKED_EVERY: Duration = Duration::from_secs(2);
/// How long the command waits for a service that restarts.
const SERVICE_BACK_WITHIN: Duration = Duration::from_mins(2);
const POLL_EVERY: Duration = Duration::from_millis(500);
const AFTER_OBJECTION: Duration = Duration::from_secs(5);

struct RollingDrain<'a> {
    job: Job<'a>,
    program: Program,
}

pub async fn drain(cli: &Cli, service: Target<'_>, args: &DrainArgs) -> anyhow::Result<Exit> {
    anyhow::ensure!(
        !args.no_wait,
        "this command runs the program itself, so it has to wait; leave out --no-wait"
    );

    let mut named = BTreeSet::new();
    let hosts: Vec<_> = args.hosts.iter().filter(|host| named.insert(*host)).cloned().collect();
    let rolling =
        RollingDrain { job: Job::new(service).await?, program: Program::new(&args.program)? };

    if let Some(why) = hosts.iter().find_map(|host| rolling.program.why_not_runnable(host)) {
        output::remark(&format!("No host was drained, because {why}."));
        return Ok(Exit::Failure);
    }
    let checked = rolling.job.submit(JobStep::CheckHosts(hosts.clone()), UNCONFIRMED).await?;
    if command::print_reply(&checked)? == Exit::Failure {
        return Ok(Exit::Failure);
    }

    if !rolling.is_confirmed(&hosts, cli.yes).await? {
        let (sentence, remedy) = advice!(COMMANDS, "unconfirmed");
        return command::print_reply(&CommandReply::Refused { sentence, remedy: remedy.into() });
    }

    let mut signals = Signals::listen()?;
    let exit = tokio::select! {
        exit = rolling.run_for_all(&hosts, &mut signals) => exit,
        // No lease is named as needed: a reboot ends that of its host, which deserves no warning.
        never = rolling.job.keep_leases(&[]) => match never {},
    };

    rolling.job.end().await;
    Ok(exit)
}

impl RollingDrain<'_> {
    /// Shows one preview for all hosts, and asks once.
    async fn is_confirmed(&self, hosts: &[HostName], yes: bool) -> anyhow::Result<bool> {
        let program = self.program.name();
        output::remark(&format!(
            "spot takes these hosts one after the other: {}. It drains each one, runs {program}, \
             waits until the host is back, and undrains it.",
            list(hosts)
        ));

        let status = self.status().await?;
        let submit = async |command: Command, confirmed: bool| {
            command::submit(self.job.service, command, confirmed).await
        };
        for host in hosts {
            if ready_since(&status, host).is_none() {
                output::remark(&format!(
                    "{host} is not on, and is woken first. Guests that start at its boot are then \
                     moved or stopped, as their rules say."
                ));
            } else if let Some(preview) = command::preview(&drain_of(host), &submit).await? {
                preview.print(&preview.others)?;
            }
        }

        if yes {
            Ok(true)
        } else if status.mode == ModeCode::DryRun {
            command::confirm(&text!(REPLIES, "dry/acts")).await
        } else if std::io::stdin().is_terminal() {
            command::prompt_yes_no("").await
        } else {
            Ok(true)
        }
    }

    async fn run_for_all(&self, hosts: &[HostName], signals: &mut Signals) -> Exit {
        for (index, host) in hosts.iter().enumerate() {
            let previous = hosts[..index].last();
            if let Err(why) = self.run_for_host(previous, host, hosts.get(index + 1), signals).await
            {
                remark(&format!("Stopped at {host}: {why}."));
                self.print_how_to_resume(&hosts[index..]).await;
                return Exit::Failure;
            }
        }
        remark(&format!("{} has run for {}.", self.program.name(), list(hosts)));
        Exit::Success
    }

    async fn run_for_host(
        &self,
        previous: Option<&HostName>,
        host: &HostName,
        next: Option<&HostName>,
        signals: &mut Signals,
    ) -> anyhow::Result<()> {
        let interrupted = "you interrupted the command";
        if let Some(previous) = previous {
            let guests_are_back = self.wait_for_guests(previous, host);
            signals.unless_interrupted(guests_are_back).await.context(interrupted)??;
        }
        signals.unless_interrupted(self.prepare(host)).await.context(interrupted)??;

        output::remark(&format!("Running {}", self.program.line(Some(host))));
        let code = self.program.run(Some(host), signals).await?.code();
        let program = self.program.name();
        anyhow::ensure!(code == 0, "{program} ended with exit code {code}");
        signals.unless_interrupted(self.wait_until_back(host)).await.context(interrupted)??;

        if let Some(next) = next {
            // Without a lease, one of the two would go off now and be woken again at once. If the
            // next host refuses it, that shows in its own turn.
            self.submit(self.lease_of(vec![host.clone(), next.clone()]), UNCONFIRMED).await?;
        }

        // The host stays drained if somebody else has drained it too.
        match self.job.submit(JobStep::Undrain(host.clone()), CONFIRMED).await? {
            CommandReply::Accepted { sentences, .. } => {
                for sentence in &sentences {
                    remark(sentence);
                }
            }
            CommandReply::Refused { sentence, remedy } => anyhow::bail!("{sentence}; {remedy}"),
            other => return Err(unexpected(&other)),
        }
        Ok(())
    }

    fn lease_of(&self, hosts: Vec<HostName>) -> JobStep {
        JobStep::Lease { hosts, guest: None, because: Some(self.program.name()), alone: true }
    }

    /// Wakes and drains a host, and waits until it may reboot.
    async fn prepare(&self, host: &HostName) -> anyhow::Result<()> {
        // The service wants this lease confirmed in a dry run and during a power outage. The owner
        // has agreed to the first at the start, but not to the second.
        let is_dry_run = self.status().await?.mode == ModeCode::DryRun;
        let wake_reply = self.submit(self.lease_of(vec![host.clone()]), is_dry_run).await?;
        anyhow::ensure!(self.follow(wake_reply).await?, "the host could not be woken");

        let drain_reply = command::submit(self.job.service, drain_of(host), CONFIRMED).await?;
        // A drain that only lacks votes is no failure yet: another host may still bring them, and
        // `wait_until_safe` waits for that.
        let may_continue =
            self.follow(drain_reply).await? || waits_for_votes(&self.status().await?, host);
        anyhow::ensure!(may_continue, "the drain did not finish");

        self.wait_until_safe(host).await?;
        self.job.submit_confirmed(JobStep::ExpectReboot(host.clone())).await.map(drop)
    }

    /// Waits until the guests of a host that has just been undrained are back in service.
    async fn wait_for_guests(&self, host: &HostName, next: &HostName) -> anyhow::Result<()> {
        // The host was empty for the last `MIN_READY_TIME` at least, so every guest that has
        // started there since then is one that came back.
        let began = self.status().await?.at;
        let check = JobStep::CheckGuests { host: host.clone(), since: began - MIN_READY_TIME };

        let mut reported = BTreeSet::new();
        while let Some(why) = self.objection(check.clone()).await? {
            anyhow::ensure!(
                self.status().await?.at < began + RETURN_TIMEOUT,
                "it was not drained, because the guests of {host} were not back within {}: {why}",
                about(RETURN_TIMEOUT)
            );
            if reported.insert(why.clone()) {
                remark(&format!("Waiting before {next} is drained, because {why}."));
            }
            pause(GUESTS_CHECKED_EVERY).await;
        }
        Ok(())
    }

    /// Why the service refuses a check, if it does.
    async fn objection(&self, check: JobStep) -> anyhow::Result<Option<String>> {
        match self.submit(check, UNCONFIRMED).await? {
            CommandReply::Accepted { .. } => Ok(None),
            CommandReply::Refused { sentence, .. } => Ok(Some(sentence)),
            other => Err(unexpected(&other)),
        }
    }

    async fn follow(&self, reply: CommandReply) -> anyhow::Result<bool> {
        match reply {
            CommandReply::Refused { sentence, remedy } => anyhow::bail!("{sentence}; {remedy}"),
            CommandReply::Confirm { sentence } => anyhow::bail!(sentence),
            accepted => self.job.follow_to_end(accepted).await,
        }
    }

    async fn wait_until_safe(&self, host: &HostName) -> anyhow::Result<()> {
        remark(&format!("Checking that the cluster can do without {host}."));
        let limit = self.status().await?.at + SAFETY_CHECK_TIMEOUT;
        let mut objection = None;
        loop {
            let (sentence, remedy) =
                match self.submit(JobStep::CheckReboot(host.clone()), UNCONFIRMED).await? {
                    CommandReply::Accepted { .. } => return Ok(()),
                    CommandReply::Refused { sentence, remedy } => (sentence, remedy),
                    other => return Err(unexpected(&other)),
                };

            // A refusal without a remedy only means that the check has no result yet.
            let is_pending = remedy.is_empty();
            if !is_pending && objection.as_ref() != Some(&sentence) {
                let why = format!("{sentence}; {remedy}");
                let at = format!("{limit:.0}");
                remark(&phrase!(COMMANDS, "waits/limit", why, at));
                objection = Some(sentence.clone());
            }

            anyhow::ensure!(self.status().await?.at < limit, objection.unwrap_or(sentence));
            pause(if is_pending { POLL_EVERY } else { AFTER_OBJECTION }).await;
        }
    }

    /// Waits until `host` has been ready for `MIN_READY_TIME` without a break. That time is
    /// measured by the service's observations, of which only those after the program's end count.
    async fn wait_until_back(&self, host: &HostName) -> anyhow::Result<()> {
        remark(&format!(
            "Waiting until {host} has been ready for two minutes, in case it reboots."
        ));

        let before = self.status().await?.at;
        let mut stretch = ReadyStretch::default();
        let mut reported = BTreeSet::new();
        for _ in 0..RETURN_TIMEOUT.as_millis() / POLL_EVERY.as_millis() {
            pause(POLL_EVERY).await;
            match self.status_without_retry().await {
                Ok(status) if status.at == before => {}
                Ok(status) if status.at > before + RETURN_TIMEOUT => break,
                Ok(status) => {
                    if !stretch.is_long_enough(status.at, ready_since(&status, host)) {
                        continue;
                    }

                    // If the program has broken the host's API, the host still looks fine as a
                    // member of the cluster. So its API is checked too.
                    let Some(why) = self.objection(JobStep::CheckApi(host.clone())).await? else {
                        return Ok(());
                    };
                    if reported.insert(why.clone()) {
                        remark(&format!("Still waiting, because {why}."));
                    }
                    stretch = ReadyStretch::default();
                }
                // The service may be restarting, and sees nothing meanwhile.
                Err(_) => stretch = ReadyStretch::default(),
            }
        }

        anyhow::bail!("{host} was not ready again within {}", about(RETURN_TIMEOUT))
    }

    /// `remaining` begins with the host at which the command has stopped.
    async fn print_how_to_resume(&self, remaining: &[HostName]) {
        let host = &remaining[0];
        let status = self.status_without_retry().await.ok();
        let view = status.as_ref().and_then(|status| host_view(status, host));
        if view.is_none_or(|view| view.draining) {
            remark(&format!(
                "{host} stays drained; `spot undrain {host}` puts it back into service."
            ));
        }

        let hosts = remaining.iter().map(HostName::as_str).collect::<Vec<_>>().join(" ");
        let command = format!("spot drain {hosts} -- {}", self.program.line(None));
        output::remark(&format!("To try {host} again and go on from there: {command}"));
    }

    async fn submit(&self, step: JobStep, confirmed: bool) -> anyhow::Result<CommandReply> {
        retry(SERVICE_BACK_WITHIN, || self.job.submit(step.clone(), confirmed)).await
    }

    async fn status(&self) -> anyhow::Result<Status> {
        retry(SERVICE_BACK_WITHIN, || self.status_without_retry()).await
    }

    async fn status_without_retry(&self) -> anyhow::Result<Status> {
        client::query_service(self.job.service, Query::Status)
            .await?
            .with_context(|| phrase!(COMMANDS, "job/no_service"))
    }
}

/// The time in which a host was seen to be ready without a break.
#[derive(Default)]
struct ReadyStretch {
    began: Timestamp,
    ready_since: Option<Timestamp>,
}

impl ReadyStretch {
    /// Notes the observation made `at` that time. If `ready_since` has changed, the host has
    /// rebooted since the last observation, and the stretch begins anew.
    fn is_long_enough(&mut self, at: Timestamp, ready_since: Option<Timestamp>) -> bool {
        if ready_since != self.ready_since {
            *self = ReadyStretch { began: at, ready_since };
        }
        ready_since.is_some() && at >= self.began + MIN_READY_TIME
    }
}

fn host_view<'a>(status: &'a Status, host: &HostName) -> Option<&'a HostView> {
    status.hosts.iter().find(|view| view.name == *host)
}

fn ready_since(status: &Status, host: &HostName) -> Option<Timestamp> {
    host_view(status, host)
        .filter(|view| view.state == StateCode::On && status.quorate == Some(true))?
        .ready
}

fn waits_for_votes(status: &Status, host: &HostName) -> bool {
    host_view(status, host)
        .is_some_and(|view| view.holds.iter().any(|block| block.code == BlockCode::VotesShort))
}

fn drain_of(host: &HostName) -> Command {
    Command::Drain { host: host.clone(), leave_others: false }
}

/// Prints a sentence with its times in the local zone.
fn remark(sentence: &str) {
    output::remark(&output::Console::stdout(crate::now()).localised(&output::escaped(sentence)));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_break_begins_the_two_minutes_anew() {
        let at = |second| Timestamp::from_second(second).unwrap();
        let mut stretch = ReadyStretch::default();
        for (second, ready_since, is_back) in [
            (1000, Some(0), false),
            (1119, Some(0), false),
            (1120, None, false),
            (1300, None, false),
            (1310, Some(1305), false),
            (1430, Some(1425), false),
            (1550, Some(1425), true),
        ] {
            assert_eq!(
                stretch.is_long_enough(at(second), ready_since.map(at)),
                is_back,
                "{second}"
            );
        }
    }
}
