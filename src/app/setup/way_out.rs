//! Gives PVE the MAC addresses of the hosts that sleep, so that `pvenode wakeonlan` wakes them when
//! `spot` does not run.

use spot_messages::phrase;

use super::{LocalSystem, Setup, ShownCommand, say, show};
use crate::check;
use crate::init::KnownCluster;

impl<S: LocalSystem> Setup<'_, S> {
    /// Offers to set `wakeonlan` in PVE. `spot` does not need that setting, so neither a no nor a
    /// failed command ends the setup.
    pub(super) async fn give_pve_the_macs(&mut self) -> anyhow::Result<()> {
        let commands = self.commands_for_macs().await?;
        if commands.is_empty() {
            return Ok(());
        }

        say("\nPVE needs the MAC address of a host, so that `pvenode wakeonlan` can wake it \
              without spot.")?;
        if self.system.pve()?.is_none() {
            say(&phrase!(SETUP, "run_there"))?;
            return show(&commands);
        }

        show(&commands)?;
        if self.offer(self.args.pve_macs, "Run these commands?")? {
            for command in &commands {
                if let Err(why) = self.execute(command).await {
                    say(&why.to_string())?;
                }
            }
        }
        Ok(())
    }

    pub(super) async fn commands_for_macs(&self) -> anyhow::Result<Vec<ShownCommand>> {
        let config = self.config()?;
        let Some(cluster) = KnownCluster::read(&config).await else { return Ok(Vec::new()) };
        let policy = check::current_policy(&config)?;

        let mut commands = Vec::new();
        for (host, name) in &self.sleepers {
            if let Some(mac) = policy.host(host).and_then(|settings| settings.macs.first())
                && let Some(node) = cluster.nodes().find(|node| node.node == *name)
                && cluster.lacks_wake_property(node).await
            {
                // `pvenode config set` does the same, but only for the host on which it runs.
                let path = format!("/nodes/{name}/config");
                let mac = mac.to_string();
                commands.push(ShownCommand::of(&["pvesh", "set", &path, "--wakeonlan", &mac]));
            }
        }
        Ok(commands)
    }
}
