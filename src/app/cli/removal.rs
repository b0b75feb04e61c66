//! What the package says when it is removed: which hosts are off, and how to wake them.

use std::path::Path;

use spot_messages::list;
use spot_planner::ledger::Presence;
use spot_service::journal::Journal;

use crate::terminal::{Exit, output};
use crate::{check, connect};

/// Reads the journal, because the service may have been stopped already.
pub fn hosts_off(config_file: &Path) -> anyhow::Result<Exit> {
    let config = connect::read_config_without_secrets(config_file)?;
    let ledger = Journal::read_only(&connect::journal_path(&config))?.replay()?;

    for (host, settings) in check::current_policy(&config)?.hosts() {
        if ledger.host(host).presence() == Presence::Off {
            output::line(&format!(
                "{host} is off, and spot will no longer wake it. Its power button switches it on."
            ))?;
            if !settings.macs.is_empty() {
                output::line(&format!(
                    "A wake-up packet to {} also switches it on; `pvenode wakeonlan` sends one.",
                    list(&settings.macs)
                ))?;
            }
        }
    }
    Ok(Exit::Success)
}
