//! `spot up` and `spot drain`: which hosts they mean, and whether a program follows.

use anyhow::Context;
use spot_messages::phrase;
use spot_model::{HostName, Tier};
use spot_planner::status::{HostView, Status};
use spot_remote::control::Query;
use spot_service::Command;

use super::change::{self, execute};
use super::{Cli, DrainArgs, UpArgs, Wait, job};
use crate::client::target::Target;
use crate::terminal::{Exit, output};
use crate::{check, client};

pub async fn up(cli: &Cli, service: Target<'_>, args: &UpArgs) -> anyhow::Result<Exit> {
    let hosts = if args.all { switchable_hosts(service).await? } else { args.hosts.clone() };

    if !args.program.is_empty() {
        return job::up(cli, service, args, hosts).await.or_else(fail_on_closed_output);
    }
    if args.all && hosts.is_empty() {
        output::line("All hosts are on, and spot switches none of them off.")?;
        return Ok(Exit::Success);
    }

    let up = change::up(service, args, hosts)?;
    execute(cli, service, up, Wait::from_no_wait_flag(args.no_wait)).await
}

pub async fn drain(cli: &Cli, service: Target<'_>, args: &DrainArgs) -> anyhow::Result<Exit> {
    if !args.program.is_empty() {
        return job::drain(cli, service, args).await.or_else(fail_on_closed_output);
    }

    let [host] = &args.hosts[..] else {
        anyhow::bail!(
            "to drain several hosts, name a program to run for each, as in `spot drain host2 \
             host3 -- ./update`"
        )
    };
    let drain = Command::Drain { host: host.clone(), leave_others: false };
    execute(cli, service, drain, Wait::from_no_wait_flag(args.no_wait)).await
}

/// A closed pipe is a success for other commands, but here it means that the program has not run.
fn fail_on_closed_output(error: anyhow::Error) -> anyhow::Result<Exit> {
    match error.downcast_ref() {
        Some(output::OutputError::Closed) => Ok(Exit::Failure),
        _ => Err(error),
    }
}

/// The hosts of `--all`: those of the cluster, unless they are on and `spot` leaves them so.
async fn switchable_hosts(service: Target<'_>) -> anyhow::Result<Vec<HostName>> {
    let Some(status) = client::query_service::<Status>(service, Query::Status).await? else {
        let config = service.config().with_context(|| phrase!(COMMANDS, "stopped/long"))?;
        let policy = check::current_policy(config)?;
        return Ok(config
            .hosts
            .iter()
            .map(|(host, _)| host.clone())
            .filter(|host| policy.host(host).is_some_and(|settings| settings.tier != Tier::Low))
            .collect());
    };

    anyhow::ensure!(
        status.commands.is_some(),
        "the service does not know the hosts yet; `spot status` says why"
    );

    Ok(status.hosts.into_iter().filter(is_included_in_all).map(|host| host.name).collect())
}

fn is_included_in_all(host: &HostView) -> bool {
    // A machine outside the cluster has no node.
    if host.node.is_none() {
        return false;
    }
    let is_on = host.answering.is_some() && !host.state.is_down();
    host.switchable() || !is_on
}
