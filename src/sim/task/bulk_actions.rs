//! The bulk actions of PVE's web UI, as root@pam runs them with one worker.
//!
//! Each is one task without a guest, which starts the usual task for one guest after the other. A
//! host's Bulk Start and Bulk Shutdown have the same task as its boot and its shutdown
//! (`pve-manager`, `API2/Nodes.pm` and `API2/Cluster/BulkAction/Guest.pm`).

use std::time::Duration;

use spot_model::{GuestKind, HostName, Vmid};

use super::{Caller, EXIT_OK, Step, TaskAction, TaskId};
use crate::guests::{Guest, GuestRunState, HaRequested};
use crate::power::STOPALL_PATIENCE;
use crate::script::BulkSelection;
use crate::world::World;

/// How often a bulk action looks whether the task of its guest has ended.
const WORKER_POLLED_EVERY: Duration = Duration::from_secs(1);
/// How long a task takes that only passes a request on to the HA manager.
const HA_REQUEST_TAKES: Duration = Duration::from_millis(700);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum BulkAction {
    Start,
    Shutdown,
    Suspend,
    Migrate(HostName),
}

impl BulkAction {
    /// The type of its task.
    fn task_kind(&self, datacenter: bool) -> &'static str {
        let (of_host, of_datacenter) = match self {
            BulkAction::Start => ("startall", "bulk-start"),
            BulkAction::Shutdown => ("stopall", "bulk-shutdown"),
            BulkAction::Suspend => ("suspendall", "bulk-suspend"),
            BulkAction::Migrate(_) => ("migrateall", "bulk-migrate"),
        };
        if datacenter { of_datacenter } else { of_host }
    }
}

/// How far a bulk action has come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct BulkProgress {
    action: BulkAction,
    datacenter: bool,
    current: Option<Vmid>,
    /// The next guest is the last one.
    left: Vec<Vmid>,
    exit_status: String,
}

impl World {
    pub(crate) fn begin_bulk(&mut self, action: BulkAction, selection: &BulkSelection) {
        let BulkSelection { host, guests, datacenter } = selection;
        if !self.hosts[host].phase.api_answers() || !self.quorate(host) {
            return;
        }

        let is_migration = matches!(action, BulkAction::Migrate(_));
        let is_selected = |guest: &&Guest| {
            let is_named = if guests.is_empty() {
                is_migration || !guest.is_ha_managed()
            } else {
                guests.contains(&guest.vmid)
            };
            is_named && !guest.template && (*datacenter || guest.host == *host)
        };
        let mut selected: Vec<_> = self.guests.values().filter(is_selected).collect();

        // A migration goes by VMID alone.
        if !is_migration {
            selected.sort_by_key(|guest| guest.place_in_order());
        }
        if is_migration || action == BulkAction::Start {
            selected.reverse();
        }
        let left = selected.iter().map(|guest| guest.vmid).collect();

        // A Bulk Suspend warns of each container, which it skips.
        let containers = selected.iter().filter(|guest| guest.kind == GuestKind::Ct).count();
        let exit_status = if action == BulkAction::Suspend && containers > 0 {
            format!("WARNINGS: {containers}")
        } else {
            EXIT_OK.to_owned()
        };

        let kind = action.task_kind(*datacenter);
        self.log_event("owner", format!("runs the bulk action {kind} on {host}"));
        let task = self.begin_task(host, kind, None, &Caller::root(), TaskAction::Nothing);
        let progress =
            BulkProgress { action, datacenter: *datacenter, current: None, left, exit_status };
        self.continue_bulk(task, progress);
    }

    pub(super) fn continue_bulk(&mut self, task: TaskId, mut progress: BulkProgress) {
        let is_busy = progress.current.is_some()
            && self.tasks.values().any(|other| other.running() && other.guest == progress.current);
        if !is_busy {
            let Some(vmid) = progress.left.pop() else {
                return self.end_task(task, &progress.exit_status);
            };
            progress.current = Some(vmid);
            self.flapping.new_reason();
            self.apply_bulk_action(&progress.action, progress.datacenter, vmid);
        }

        self.queue_task_step(task, WORKER_POLLED_EVERY, Step::Bulk(progress));
    }

    /// Begins the task for one guest, unless the action does not apply to it.
    fn apply_bulk_action(&mut self, action: &BulkAction, datacenter: bool, vmid: Vmid) {
        let Some(guest) = self.guests.get(&vmid).cloned() else { return };
        if !self.hosts[&guest.host].phase.api_answers() {
            return;
        }

        let runs = guest.run != GuestRunState::Stopped;
        let is_vm = guest.kind == GuestKind::Vm;
        let root = Caller::root();
        match action {
            BulkAction::Start if datacenter && guest.run == GuestRunState::Paused => {
                self.begin_task(&guest.host, "qmresume", Some(vmid), &root, TaskAction::Resume);
            }
            BulkAction::Start if runs => {}
            BulkAction::Shutdown | BulkAction::Suspend if !runs => {}
            BulkAction::Start if guest.is_ha_managed() => {
                self.pass_to_ha_manager(&guest, HaRequested::Start)
            }
            BulkAction::Start => self.start_manually(vmid),
            BulkAction::Shutdown if guest.is_ha_managed() => {
                self.pass_to_ha_manager(&guest, HaRequested::Stop)
            }
            BulkAction::Shutdown => {
                let kind = if is_vm { "qmshutdown" } else { "vzshutdown" };
                let seconds = guest.startup.down.unwrap_or(STOPALL_PATIENCE);
                let timeout = Duration::from_secs(u64::from(seconds));
                let shutdown = TaskAction::ShutDown { force: true, timeout };
                self.begin_task(&guest.host, kind, Some(vmid), &root, shutdown);
            }
            // The web UI does not ask for `to-disk`, so the datacenter's Bulk Suspend only pauses.
            BulkAction::Suspend if datacenter && is_vm => {
                self.begin_task(&guest.host, "qmpause", Some(vmid), &root, TaskAction::Pause);
            }
            // PVE hibernates no container, no guest of the HA manager, and no device's state.
            BulkAction::Suspend if !is_vm || guest.is_ha_managed() || !guest.hostpci.is_empty() => {
            }
            BulkAction::Suspend => {
                self.begin_task(&guest.host, "qmsuspend", Some(vmid), &root, TaskAction::Hibernate);
            }
            BulkAction::Migrate(to) if guest.is_ha_managed() && guest.host != *to => {
                self.pass_to_ha_manager(&guest, HaRequested::Migrate(to.clone()))
            }
            BulkAction::Migrate(to) => self.migrate_manually(vmid, to),
        }
    }

    fn pass_to_ha_manager(&mut self, guest: &Guest, request: HaRequested) {
        let (kind, state) = match request {
            HaRequested::Start => ("hastart", Some("started")),
            HaRequested::Stop => ("hastop", Some("stopped")),
            HaRequested::Migrate(_) => ("hamigrate", None),
        };
        let vmid = guest.vmid;
        let task =
            self.begin_task(&guest.host, kind, Some(vmid), &Caller::root(), TaskAction::Nothing);
        self.queue_task_step(task, HA_REQUEST_TAKES, Step::Done);

        let ha = self.guests.get_mut(&vmid).and_then(|guest| guest.ha.as_mut());
        if let Some((ha, state)) = ha.zip(state) {
            ha.requested = state.into();
        }
        self.ha_set_requested(vmid, request);
    }
}
