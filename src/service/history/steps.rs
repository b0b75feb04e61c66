//! Which entries are only steps: they say how something was done or what `spot` has learned, not
//! what happened.

use spot_messages::BlockCode;
use spot_model::operation::{OperationEvent, OperationStage, Outcome};
use spot_model::request::{Move, RequestResult};
use spot_planner::ledger::{BootCause, Entry};
use spot_planner::status::Severity;

/// The exit status of a task of PVE that has succeeded.
const TASK_OK: &str = "OK";

/// An entry that is not listed here is an event, so that nothing is hidden by an oversight.
pub(super) fn is_step(entry: &Entry) -> bool {
    match entry {
        Entry::Begun { purpose, .. } => !matches!(purpose, Move::Wake(_) | Move::PowerOff(_)),
        Entry::Progress { event, .. } => why_failed(event).is_none(),
        // The failed wake has a row already.
        Entry::Blocked { code: BlockCode::WakeFailing, .. } => true,
        Entry::Blocked { code, .. } | Entry::ProblemRaised { code, .. } => code.is_limit(),
        Entry::HostJoined { first_look, same_boot, .. } => !first_look && !same_boot,
        Entry::HostUp { how, .. } => matches!(how, BootCause::Woken | BootCause::Found),
        Entry::HostReady { boot_seconds, .. } => boot_seconds.is_none(),
        Entry::Note { is_step, .. } => *is_step,
        Entry::IdleLevelLearned { ends_use, .. } => !ends_use,
        Entry::WayTried { woke, .. } => *woke,
        Entry::HookEnded { failure, .. } => failure.is_none(),
        Entry::BackupOver { how, .. } => how == TASK_OK,
        Entry::BackupJudged { result, .. } => !result.has_succeeded(),
        // Without a cause, the guest was only found running.
        Entry::GuestRunning { why, .. } => why.is_empty(),

        // Progress of something that has another entry for its outcome.
        Entry::BackupBegan { .. }
        | Entry::BlockLifted { .. }
        | Entry::GuestNotMoved { .. }
        | Entry::GuestSurvived { .. }
        | Entry::HookStarted { .. }
        | Entry::HooksDue { .. }
        | Entry::HostAnswered { .. }
        | Entry::LeaseExtended { .. }
        | Entry::LinkMade { .. }
        | Entry::PlugRestored { .. }
        | Entry::PostponementEnded { .. }
        | Entry::WakeEstimated { .. }
        | Entry::WakeFailed { .. }
        | Entry::WakeServed { .. } => true,

        // Why hosts are needed. Their wakes and power-offs name the reason.
        Entry::ConditionChanged { .. }
        | Entry::OnFor { .. }
        | Entry::PoolNeeds { .. }
        | Entry::PoolSpares { .. }
        | Entry::UpkeepTried { .. }
        | Entry::UsedSinceBackup { .. }
        | Entry::UseChanged { .. } => true,
        Entry::VotersChosen { hosts, called } => hosts.is_empty() || !called.is_empty(),

        // Facts about the cluster.
        Entry::BackupDefaultsSeen { .. }
        | Entry::BackupJobs { .. }
        | Entry::BackupNeedsChanged { .. }
        | Entry::CephSeen { .. }
        | Entry::ConfigVersion { .. }
        | Entry::DeviceSeen { .. }
        | Entry::EnergyCounted { .. }
        | Entry::GuestCards { .. }
        | Entry::GuestKnown { .. }
        | Entry::GuestNeeds { .. }
        | Entry::GuestStateStorage { .. }
        | Entry::HealthSeen { .. }
        | Entry::HostEquipped { .. }
        | Entry::HostProcessor { .. }
        | Entry::InventorySeen { .. }
        | Entry::TemplatesSeen { .. }
        | Entry::LoginsChanged { .. }
        | Entry::MappingShared { .. }
        | Entry::StartupMeasured { .. }
        | Entry::StoragesMissing { .. }
        | Entry::TrafficChanged { .. }
        | Entry::TrafficUnread { .. }
        | Entry::VotesSeen { .. }
        | Entry::WakeCardSeen { .. }
        | Entry::WakeProven { .. }
        | Entry::WakeVouched { .. } => true,

        _ => false,
    }
}

/// Whether the entry is a step that went wrong, or a problem that needs attention.
pub fn is_failure(entry: &Entry) -> bool {
    match entry {
        Entry::Progress { event, .. } => why_failed(event).is_some(),
        Entry::ProblemRaised { severity, accepted, .. } => {
            *severity >= Severity::Warning && !accepted
        }
        _ => false,
    }
}

/// Why a request or a whole operation has failed; `None` if it has not.
pub(super) fn why_failed(event: &OperationEvent) -> Option<String> {
    match event {
        OperationEvent::Answered {
            answer: RequestResult::Refused { sentence } | RequestResult::Undelivered { sentence },
            ..
        }
        | OperationEvent::Settled {
            outcome: Outcome::Failed { sentence } | Outcome::HostLeft { sentence },
            ..
        } => Some(sentence.clone()),
        OperationEvent::Settled { outcome: Outcome::NeverBegan | Outcome::Overdue, .. } => {
            Some(event.to_string())
        }
        OperationEvent::Ended { stage: OperationStage::Failed, because } => Some(because.clone()),
        _ => None,
    }
}
