//! One need of a user for a server, and the table of what each kind of need does.
//!
//! `docs/needs.md` shows the same table.

use spot_model::{HostName, Vmid};

use crate::ledger::Server;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edge {
    pub user: User,
    /// The host on which the user runs.
    pub from: HostName,
    pub server: Server,
    /// The server itself, or the host on which it runs.
    pub to: HostName,
    pub kind: Kind,
    /// The storage or the mount that is needed; `None` for `needs`.
    pub storage: Option<String>,
    /// If not, the configuration of a guest is unknown, and may show this need.
    pub is_certain: bool,
    /// The guest or the backup runs, or the host has started its guests.
    pub(super) user_runs: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum User {
    Host,
    Guest(Vmid),
    /// The task of a backup job, which writes to the storage.
    Writer,
    /// The task of a backup job, which reads the storage for this guest.
    Reader(Vmid),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The `needs` of a guest's rule.
    Declared,
    /// A disk or a mount point.
    Disk,
    /// A CD-ROM image or a cloud-init snippet.
    Start,
    /// Nothing is started for it, but it may be in use: an optional mount point, a storage that is
    /// disabled, or a running copy of the guest that is needed.
    Optional,
    /// A mount of the host outside PVE's storages. Nothing would mount it again.
    Mount,
    /// An NFS or CIFS storage that a machine lists for guests, which may mount it themselves.
    Share,
    /// Any other storage that a machine lists for guests. A boot may use it in ways that PVE cannot
    /// see.
    Boot,
    Backup,
    /// A backup that PVE repeats when the host boots, because the host has slept through it.
    Repeat,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    Never,
    UntilItRuns,
    WhileItRuns,
    Always,
}

/// What a need does to its server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Effects {
    /// The server is woken or started for a user that runs, or is going to.
    pub wakes: When,
    /// The server is not stopped under such a user.
    pub keeps_on: When,
    /// The user starts after the server.
    pub orders_start: bool,
    /// The user stops before the server.
    pub orders_stop: bool,
    /// `spot down` of the server and an outage come first.
    pub yields: bool,
}

impl Kind {
    pub const fn effects(self) -> Effects {
        use When::{Always, Never, UntilItRuns, WhileItRuns};

        let (wakes, keeps_on, orders_start, orders_stop, yields) = match self {
            Kind::Declared | Kind::Disk => (Always, Always, true, true, false),
            Kind::Start => (UntilItRuns, UntilItRuns, true, false, false),
            Kind::Optional => (Never, Always, false, true, false),
            Kind::Mount | Kind::Share => (Always, Always, true, true, true),
            Kind::Boot => (UntilItRuns, UntilItRuns, true, false, true),
            Kind::Backup => (Always, WhileItRuns, false, false, false),
            Kind::Repeat => (Always, Always, true, false, true),
        };
        Effects { wakes, keeps_on, orders_start, orders_stop, yields }
    }
}

impl When {
    pub(super) fn applies(self, user_runs: bool) -> bool {
        match self {
            When::Never => false,
            When::UntilItRuns => !user_runs,
            When::WhileItRuns => user_runs,
            When::Always => true,
        }
    }
}

impl Edge {
    pub fn wakes(&self) -> bool {
        self.kind.effects().wakes.applies(self.user_runs)
    }

    pub fn keeps_on(&self) -> bool {
        self.kind.effects().keeps_on.applies(self.user_runs)
    }

    /// The guest that uses the server, or whose backup does.
    pub fn guest(&self) -> Option<Vmid> {
        match self.user {
            User::Guest(vmid) | User::Reader(vmid) => Some(vmid),
            User::Host | User::Writer => None,
        }
    }

    pub fn serving_guest(&self) -> Option<Vmid> {
        match self.server {
            Server::Guest(vmid) => Some(vmid),
            Server::Host(_) => None,
        }
    }

    pub fn joins_hosts(&self) -> bool {
        self.from != self.to
    }

    pub fn is_for(&self, storage: &str) -> bool {
        self.storage.as_deref() == Some(storage)
    }

    /// Empty for `needs`.
    pub fn storage_name(&self) -> &str {
        self.storage.as_deref().unwrap_or_default()
    }
}
