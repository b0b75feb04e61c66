//! How each kind of [`Question`] is treated: who waits for its answer, whether it is retried, and
//! what it is called in a gap.

use spot_model::{ObservationPart, Question};

/// Whether the answer ends a caller's wait for the next turn.
pub fn wakes_caller(question: &Question) -> bool {
    !matches!(
        question,
        Question::Up(_) | Question::TaskProgress(_) | Question::CephLayout | Question::CephStatus
    )
}

/// Whether the observation that asks waits for the answer; other answers appear in a later one.
pub fn is_quick(question: &Question) -> bool {
    match question {
        Question::Evidence(_) | Question::ReportedGuests(_) => false,
        // Ceph's commands take seconds each.
        Question::Ceph(_) | Question::CephLayout | Question::CephStatus => false,
        // A host that is off answers only by a timeout of several seconds.
        Question::Up(_) => false,
        // So does a server of DNS or of a storage.
        Question::Addresses(_) | Question::Contact(_) => false,
        // A month of rows takes PVE a while, and nothing is urgent about it.
        Question::GuestHistory(_) => false,
        // Only displayed: no turn waits for it, and a missing value is no gap.
        Question::TaskProgress(_) => false,
        Question::LiveGuests(_)
        | Question::LiveQuorum
        | Question::Membership(_)
        | Question::Device(_)
        | Question::OtherNodes(_)
        | Question::Readiness(_)
        | Question::Permissions
        | Question::ConfiguredVotes
        | Question::BackupJobs
        | Question::BackupDefaults(_)
        | Question::WakeAddress(_)
        | Question::Pools(_)
        | Question::Certificates(_)
        | Question::QemuMachines(_)
        | Question::Guest(_)
        | Question::GuestDay(_)
        | Question::GuestMinutes(_)
        | Question::HostTraffic(_)
        | Question::Replications
        | Question::HaStatus
        | Question::Storages
        | Question::Check { .. }
        | Question::Hook(_)
        | Question::MachineTasks(_)
        | Question::Power(_)
        | Question::Task(_)
        | Question::TaskReason(_)
        | Question::Tasks { .. } => true,
    }
}

/// Whether the question is asked only after the basic poll of its turn. The poll shows where the
/// guests are. Until a first poll has made the cluster known, it is also needed to find a host that
/// is up.
pub fn needs_cluster_poll(question: &Question, is_cluster_known: bool) -> bool {
    match question {
        Question::Guest(_) | Question::Replications => true,
        Question::GuestHistory(_)
        | Question::GuestDay(_)
        | Question::GuestMinutes(_)
        | Question::HostTraffic(_) => true,
        // A request to a host that has just gone off might wake it.
        Question::CephLayout | Question::CephStatus => true,
        Question::Permissions
        | Question::ConfiguredVotes
        | Question::BackupJobs
        | Question::HaStatus
        | Question::Storages => !is_cluster_known,
        _ => false,
    }
}

/// Whether a question is retried once before it counts as failed. Questions about a booting host
/// or about a task are not retried, because they are asked again in the next turn anyway.
pub fn is_retried(question: &Question) -> bool {
    match question {
        Question::Up(_)
        | Question::Addresses(_)
        | Question::Contact(_)
        | Question::LiveQuorum
        | Question::CephStatus
        | Question::Readiness(_)
        | Question::Task(_)
        | Question::TaskReason(_)
        | Question::TaskProgress(_) => false,
        Question::Evidence(_)
        | Question::LiveGuests(_)
        | Question::Membership(_)
        | Question::Device(_)
        | Question::OtherNodes(_)
        | Question::ReportedGuests(_)
        | Question::Permissions
        | Question::ConfiguredVotes
        | Question::BackupJobs
        | Question::BackupDefaults(_)
        | Question::WakeAddress(_)
        | Question::Guest(_)
        | Question::GuestHistory(_)
        | Question::GuestDay(_)
        | Question::GuestMinutes(_)
        | Question::HostTraffic(_)
        | Question::Replications
        | Question::HaStatus
        | Question::Ceph(_)
        | Question::CephLayout
        | Question::Pools(_)
        | Question::Certificates(_)
        | Question::QemuMachines(_)
        | Question::Storages
        | Question::Check { .. }
        | Question::Hook(_)
        | Question::MachineTasks(_)
        | Question::Power(_)
        | Question::Tasks { .. } => true,
    }
}

/// The question's name in a gap.
pub fn name(question: &Question) -> String {
    match question {
        Question::Evidence(host) => format!("the quorum report of {host}"),
        Question::LiveGuests(host) => format!("guests of {host}"),
        Question::LiveQuorum => ObservationPart::LiveQuorum.name().into(),
        Question::Membership(host) => format!("membership of {host}"),
        Question::Device(host) => format!("QDevice as {host} sees it"),
        Question::OtherNodes(host) => format!("whether {host} is in a cluster"),
        Question::ReportedGuests(host) => format!("all guests of {host}"),
        Question::Up(host) => format!("whether {host} is up"),
        Question::Readiness(host) => format!("whether {host} is ready"),
        Question::Permissions => "permissions".into(),
        Question::ConfiguredVotes => "configured votes".into(),
        Question::BackupJobs => "backup jobs".into(),
        Question::BackupDefaults(host) => format!("backup defaults of {host}"),
        Question::WakeAddress(host) => format!("wake address of {host}"),
        Question::Guest(guest) => format!("configuration of guest {guest}"),
        Question::GuestHistory(guest)
        | Question::GuestDay(guest)
        | Question::GuestMinutes(guest) => format!("the past load of guest {guest}"),
        Question::HostTraffic(host) => format!("the network traffic of {host}"),
        Question::Replications => "replication jobs".into(),
        Question::HaStatus => "the HA manager's status".into(),
        Question::Ceph(host) => format!("Ceph on {host}"),
        Question::CephLayout => "the hosts of Ceph".into(),
        Question::CephStatus => "the status of Ceph".into(),
        Question::Pools(host) => format!("ZFS pools of {host}"),
        Question::Certificates(host) => format!("certificates of {host}"),
        Question::QemuMachines(host) => format!("machine versions of {host}"),
        Question::Storages => "storages as configured".into(),
        Question::Addresses(name) => format!("the address of {name}"),
        Question::Contact(server) => format!("the storage server at {server}"),
        Question::Check { host, check } => format!("check {check} of {host}"),
        Question::Hook(run) => format!("hook {} of {}", run.hook, run.host),
        Question::MachineTasks(host) => format!("tasks of {host}"),
        Question::Power(way) => format!("what {way} shows"),
        Question::Task(upid) => format!("task {upid}"),
        Question::TaskReason(upid) | Question::TaskProgress(upid) => {
            format!("the log of task {upid}")
        }
        Question::Tasks { host, guest: Some(guest), .. } => {
            format!("tasks of guest {guest} on {host}")
        }
        Question::Tasks { host, guest: None, .. } => format!("tasks of {host}"),
    }
}
