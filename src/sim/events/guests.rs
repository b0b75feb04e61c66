//! Carries out the events of a script in which the owner or another program acts on a guest.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::{GuestKind, HostName, Vmid};

use crate::file::GuestFile;
use crate::guests::{Guest, GuestRunState};
use crate::script::BackupMode;
use crate::task::{Caller, TaskAction};
use crate::world::World;

impl World {
    pub(super) fn create_guest(&mut self, file: &GuestFile) {
        self.add_guest(file);
        let guest = self.guests.get_mut(&file.vmid).expect("just added");
        guest.since = self.now;
        if !self.hosts[&file.host].phase.in_cluster() {
            guest.run = GuestRunState::Stopped;
        }
        self.log_event("owner", format!("created {} {} on {}", file.kind, file.vmid, file.host));
    }

    pub(super) fn configure_guest(&mut self, vmid: Vmid, config: &BTreeMap<String, String>) {
        self.manually(vmid, |guest| {
            guest.keep_pci_devices_until_stop();
            guest.config.extend(config.clone());

            // These keys have fields of their own.
            let name = guest.config.remove("name");
            let hostname = guest.config.remove("hostname");
            if let Some(name) = name.or(hostname) {
                guest.name = name;
            }
            if let Some(onboot) = guest.config.remove("onboot") {
                guest.onboot = onboot == "1";
            }
            format!("changed the configuration of guest {vmid}")
        });
    }

    pub(super) fn lock_manually(&mut self, vmid: Vmid, lock: &str) {
        self.manually(vmid, |guest| {
            guest.lock = Some(lock.to_owned());
            format!("locked guest {vmid} ({lock})")
        });
    }

    pub(super) fn unlock_manually(&mut self, vmid: Vmid) {
        self.manually(vmid, |guest| {
            guest.lock = None;
            format!("unlocked guest {vmid}")
        });
    }

    pub(super) fn hide_guest(&mut self, vmid: Vmid) {
        self.manually(vmid, |guest| {
            guest.hidden = true;
            format!("took away every token's right to see guest {vmid}")
        });
    }

    pub(super) fn show_guest(&mut self, vmid: Vmid) {
        self.manually(vmid, |guest| {
            guest.hidden = false;
            format!("gave back the right to see guest {vmid}")
        });
    }

    pub(super) fn pause_manually(&mut self, vmid: Vmid) {
        self.manually(vmid, |guest| {
            if guest.run == GuestRunState::Running {
                guest.run = GuestRunState::Paused;
            }
            format!("paused guest {vmid}")
        });
    }

    pub(super) fn stop_manually(&mut self, vmid: Vmid) {
        self.note_ha_agent_work(vmid);
        self.manually(vmid, |guest| {
            guest.run = GuestRunState::Stopped;
            guest.set_ha_request("stopped");
            format!("stopped guest {vmid}")
        });
    }

    pub(super) fn move_manually(&mut self, vmid: Vmid, to: &HostName) {
        if !self.can_take(vmid, to) {
            return;
        }
        self.manually(vmid, |guest| {
            guest.host = to.clone();
            format!("moved guest {vmid} to {to}")
        });
    }

    pub(super) fn suspend_to_memory(&mut self, vmid: Vmid) {
        let Some(guest) = self.guests.get_mut(&vmid) else { return };
        if guest.kind == GuestKind::Vm && guest.run == GuestRunState::Running {
            guest.run = GuestRunState::Suspended;
            self.log_event(format!("vm {vmid}"), "suspended itself");
            self.update_qdevice_server();
            self.membership_changed();
        }
    }

    pub(super) fn damage_saved_state(&mut self, vmid: Vmid) {
        if let Some(guest) = self.guests.get_mut(&vmid) {
            guest.has_damaged_state = true;
        }
    }

    pub(crate) fn start_manually(&mut self, vmid: Vmid) {
        let Some(host) = self.guests.get(&vmid).map(|guest| guest.host.clone()) else { return };
        if self.hosts[&host].phase.api_answers() && self.quorate(&host) {
            self.log_event("owner", format!("starts guest {vmid} on {host}"));
            if let Some(guest) = self.guests.get_mut(&vmid) {
                guest.set_ha_request("started");
            }
            self.start_guest_as(&host, vmid, &Caller::root());
        }
    }

    /// Another `spot` starts the guest with the first token.
    pub(super) fn start_with_token(&mut self, vmid: Vmid) {
        let Some(caller) = self.tokens.values().next().map(|token| token.caller()) else { return };
        let Some(guest) = self.guests.get(&vmid) else { return };
        // Like any `spot`, it starts no guest without the guests that this one needs.
        if self.missing_dependency(guest).is_some() {
            return;
        }

        let host = guest.host.clone();
        self.log_event("another spot", format!("starts guest {vmid} on {host}"));
        // This request must not count as a repetition of one by the `spot` under test.
        self.flapping.new_reason();
        self.start_guest_as(&host, vmid, &caller);
    }

    /// Backs up those of `guests` that are on `host`, which together take `lasting`.
    pub(super) fn back_up_manually(
        &mut self,
        host: &HostName,
        guests: &BTreeSet<Vmid>,
        mode: BackupMode,
        lasting: Duration,
    ) {
        let on_host: Vec<Vmid> = guests
            .iter()
            .copied()
            .filter(|vmid| self.guests.get(vmid).is_some_and(|guest| guest.host == *host))
            .collect();
        if self.hosts[host].phase.api_answers() && !on_host.is_empty() {
            let each = lasting / u32::try_from(on_host.len()).expect("few guests");
            self.back_up(host, on_host, mode, each);
        }
    }

    /// A running guest can only migrate to a host that is on, has quorum and stays on.
    fn can_take(&self, vmid: Vmid, to: &HostName) -> bool {
        let running =
            self.guests.get(&vmid).is_some_and(|guest| guest.run != GuestRunState::Stopped);
        let target = &self.hosts[to];
        !running
            || (target.phase.api_answers() && self.quorate(to) && target.shutdown_request.is_none())
    }

    /// Another program or a person starts an ordinary migration.
    pub(crate) fn migrate_manually(&mut self, vmid: Vmid, to: &HostName) {
        let Some(guest) = self.guests.get(&vmid) else {
            return;
        };

        let from = guest.host.clone();
        let kind = guest.kind;
        let is_unlocked = guest.lock.is_none();
        let restart = kind == GuestKind::Ct && guest.run != GuestRunState::Stopped;
        let can_leave = self.hosts[&from].phase.api_answers() && self.quorate(&from) && from != *to;
        if !can_leave || !is_unlocked || guest.ha.is_some() || !self.can_take(vmid, to) {
            return;
        }

        self.log_event("owner", format!("migrates guest {vmid} to {to}"));
        let name = if kind == GuestKind::Ct { "vzmigrate" } else { "qmigrate" };
        // Any size above zero stands for `with-local-disks`.
        let local_bytes = 1;
        let action = TaskAction::migration(to.clone(), local_bytes, restart);
        self.begin_task(&from, name, Some(vmid), &Caller::root(), action);
    }

    pub(super) fn delete_manually(&mut self, vmid: Vmid) {
        let Some((host, kind)) =
            self.guests.get(&vmid).map(|guest| (guest.host.clone(), guest.kind))
        else {
            return;
        };

        // If the host is off, only the config file is removed, without a task.
        if self.hosts[&host].phase.api_answers() {
            let name = if kind == GuestKind::Ct { "vzdestroy" } else { "qmdestroy" };
            let task =
                self.begin_task(&host, name, Some(vmid), &Caller::root(), TaskAction::Nothing);
            self.end_task(task, "OK");
        }

        self.guests.remove(&vmid);
        self.log_event("owner", format!("deleted guest {vmid}"));
    }

    /// The owner changes a guest, if it exists. `act` returns the line for the log.
    fn manually(&mut self, vmid: Vmid, act: impl FnOnce(&mut Guest) -> String) {
        if let Some(guest) = self.guests.get_mut(&vmid) {
            let what = act(guest);
            self.log_event("owner", what);
            self.update_qdevice_server();
            self.membership_changed();
        }
    }
}
