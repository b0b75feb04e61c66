//! `spot down --all`: the hosts are filled in from the status, and the command then goes the same
//! way as if the user had named them.

use spot_model::HostName;
use spot_planner::status::{Sleepers, Status};
use spot_service::Command;

use crate::terminal::output;

/// The list to fill in, if this is a `spot down` without hosts. Only `--all` allows that.
pub fn unnamed_hosts(command: &mut Command) -> Option<&mut Vec<HostName>> {
    match command {
        Command::Down { hosts, .. } | Command::BookOff { hosts, .. } if hosts.is_empty() => {
            Some(hosts)
        }
        _ => None,
    }
}

/// The hosts that `--all` stands for. Prints which are left out, and whether that leaves none.
pub fn choose_hosts(status: &Status) -> anyhow::Result<Vec<HostName>> {
    anyhow::ensure!(
        status.hosts.iter().any(|host| host.node.is_some() && host.tier.is_some()),
        "spot does not know the hosts yet; `spot status` says why"
    );

    let Sleepers { hosts, left_out } = status.sleepers();
    for sentence in left_out {
        output::line(&output::escaped(&sentence))?;
    }
    if hosts.is_empty() {
        output::line("There is no host that spot may turn off.")?;
    }
    Ok(hosts)
}
