//! The systemd drop-in that lets the service listen at the address of a guest that is off.

use std::path::{Path, PathBuf};

use spot_messages::list;

use super::interrupt::defer_interrupts;
use super::service::ServiceAction;
use super::{LocalSystem, Setup, ShownCommand, say, show};
use crate::config::Config;
use crate::files;

/// `deploy/debian/postrm` removes the drop-ins whose names begin like this one.
const DROP_IN: &str = "spot-setup-raw-frames.conf";
const EXAMPLE: &str = include_str!("../../../deploy/raw-frames.conf");

impl<S: LocalSystem> Setup<'_, S> {
    /// Where the setup puts the drop-in; `None` without systemd.
    pub(super) fn drop_in(&self) -> Option<PathBuf> {
        Some(self.drop_ins_of(self.system.unit()?).join(DROP_IN))
    }

    fn drop_ins_of(&self, unit: &str) -> PathBuf {
        self.system.units_folder().join(format!("{}.service.d", unit.trim_end_matches(".service")))
    }

    /// The doors that wake nothing, because no drop-in gives the unit the capability.
    pub(super) fn doors_without_capability(&self, config: &Config) -> Vec<String> {
        let Some(unit) = self.system.unit() else { return Vec::new() };
        // An instance also gets the drop-ins of its template.
        let template = unit.split_inclusive('@').next().unwrap_or(unit);
        if [unit, template].into_iter().any(|unit| grants_capability(&self.drop_ins_of(unit))) {
            return Vec::new();
        }

        config
            .doors
            .iter()
            .filter(|(_, config)| config.door.own_address.is_some())
            .map(|(name, _)| name.clone())
            .collect()
    }

    /// Shows the drop-in if a door needs it, and installs it after a yes.
    pub(super) async fn permit_doors(&mut self) -> anyhow::Result<()> {
        let doors = list(self.doors_without_capability(&self.config()?));
        if doors.is_empty() {
            return Ok(());
        }

        let Some(file) = self.drop_in() else { return Ok(()) };
        let settings: Vec<_> = EXAMPLE.lines().filter(|line| !line.starts_with('#')).collect();
        let reload = ShownCommand::of(&["systemctl", "daemon-reload"]);
        let restart = self.service_command(ServiceAction::Restart);
        let commands: Vec<_> = [reload].into_iter().chain(restart).collect();

        say(&format!(
            "\nTo start {doors} when a client connects, spot must listen at a stopped guest's \
             address. That needs the capability CAP_NET_RAW. With it, spot could read all traffic \
             of this machine. spot writes {}:",
            file.display()
        ))?;
        settings.iter().try_for_each(|line| say(&format!("    {line}")))?;
        say("Then spot runs:")?;
        show(&commands)?;

        if !self.consent(
            "--raw-frames",
            self.args.raw_frames,
            "Give the service this capability?",
        )? {
            return say(&format!(
                "Without CAP_NET_RAW, connecting to {doors} wakes nothing. Run `spot setup` again \
                 to grant the capability."
            ));
        }

        let uninterrupted = defer_interrupts().await;
        if let Some(folder) = file.parent() {
            files::create_folder(folder, 0o755)?;
        }
        let text = format!(
            "# Written by `spot setup` for doors at the addresses of guests.\n{}\n",
            settings.join("\n")
        );
        files::write_file(&file, &text, 0o644)?;

        for command in &commands {
            if let Err(why) = self.execute(command).await {
                // The next run would take the file for a finished step.
                std::fs::remove_file(&file)?;
                return Err(why);
            }
        }
        drop(uninterrupted);

        self.wait_for_service().await
    }
}

/// Whether a drop-in in this folder has the capability, also one that the owner has installed.
fn grants_capability(folder: &Path) -> bool {
    let grants =
        |line: &str| line.starts_with("AmbientCapabilities") && line.contains("CAP_NET_RAW");
    std::fs::read_dir(folder)
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path())
        .filter(|file| file.extension().is_some_and(|end| end == "conf"))
        .filter_map(|file| std::fs::read_to_string(file).ok())
        .any(|text| text.lines().any(grants))
}
