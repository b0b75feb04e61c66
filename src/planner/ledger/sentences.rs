//! The sentence that reports each entry, and its subject. The wording is in the submodules.

mod backups;
mod commands;
mod demand;
mod doors;
mod guests;
mod hosts;
mod migrations;
mod operations;
mod power;
mod quorum;
mod service;
mod storages;
mod wakes;

use std::fmt;

use spot_model::operation::OperationEvent;

use super::{Entry, Wants};

impl Entry {
    /// The subject: a host, a guest, or `spot` itself.
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "all other entries are about the host that they name"
    )]
    pub fn who(&self) -> String {
        match self {
            Entry::Refused { request, .. }
            | Entry::Progress { event: OperationEvent::Intended { request, .. }, .. } => {
                match request.guest() {
                    Some(guest) => format!("guest {guest}"),
                    None => request.hosts()[0].to_string(),
                }
            }
            Entry::Begun { purpose, .. } => purpose.host().to_string(),
            Entry::Note { who, .. } => who.clone(),
            Entry::GuestStopRequested { guest, .. }
            | Entry::GuestMoved { guest, .. }
            | Entry::GuestSurvived { guest, .. }
            | Entry::GuestLeftPaused { guest, .. }
            | Entry::GuestHarmed { guest, .. }
            | Entry::GuestHarmDropped { guest, .. }
            | Entry::GuestResumedForBackup { guest, .. }
            | Entry::GuestKeptAfterBackup { guest }
            | Entry::GuestMaintenanceBegan { guest, .. }
            | Entry::GuestMaintenanceEnded { guest, .. }
            | Entry::GuestRestartedByHook { guest }
            | Entry::GuestStartedByScript { guest, .. }
            | Entry::UseChanged { guest: Some(guest), .. }
            | Entry::IdleLevelLearned { guest, .. }
            | Entry::IdleLoadConfirmed { guest, .. }
            | Entry::IdleLoadForgotten { guest, .. }
            | Entry::GuestStartFailed { guest, .. }
            | Entry::GuestMovedAway { guest, .. }
            | Entry::GuestStopped { guest, .. }
            | Entry::GuestNotMoved { guest, .. }
            | Entry::GuestNameDecided { guest, .. }
            | Entry::GuestRunning { guest, .. }
            | Entry::GuestLeftAlone { guest, .. }
            | Entry::GuestGone { guest }
            | Entry::GuestKnown { guest, .. }
            | Entry::GuestCards { guest, .. }
            | Entry::GuestNeeds { guest, .. }
            | Entry::GuestStateStorage { guest, .. }
            | Entry::ProblemRaised { guest: Some(guest), .. }
            | Entry::Blocked { guest: Some(guest), .. }
            | Entry::BlockLifted { guest: Some(guest), .. } => format!("guest {guest}"),
            Entry::ServerJudged { server, .. } => server.to_string(),
            other => {
                // Reading the field from JSON saves a list of the many entries that name a host.
                let fields = serde_json::to_value(other).expect("an entry is always JSON");
                let host = fields["host"].as_str().or(fields["to"].as_str());
                host.unwrap_or("spot").to_owned()
            }
        }
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sentence = match self {
            Entry::Started { version, mode, .. } => service::started(version, mode),
            Entry::Note { sentence, .. } => sentence.clone(),
            Entry::Stopped => "spot stopped".to_owned(),
            Entry::ClockCorrected { correction } => service::clock_corrected(*correction),
            Entry::ClockStepped { seconds, .. } => service::clock_stepped(*seconds),
            Entry::ClockSettled => "the clock is right again".to_owned(),
            Entry::OtherInstanceSeen { what, before_start, .. } => {
                service::other_instance_seen(what, *before_start)
            }
            Entry::PolicyApplied { commit, author, subject, rewritten, changes, .. } => {
                let subject_and_author = subject.as_deref().zip(author.as_deref());
                service::policy_applied(commit, subject_and_author, *rewritten, changes)
            }
            Entry::PolicyRefused { sentence } => service::policy_refused(sentence),
            Entry::PoliciesUnreached { sentence } => service::policies_unreached(sentence),
            Entry::PoliciesReached => "the policies can be fetched again".to_owned(),
            Entry::ConfigReloaded { changes } => service::config_reloaded(changes),

            Entry::LeaseOrPause { wants: Wants::Off, host, by, until, opens, .. } => {
                commands::pause_begun(host, by, *until, *opens)
            }
            Entry::LeaseOrPause { wants: Wants::On, .. } => commands::lease_granted(self),
            Entry::LeaseEnded { host, why, by, guest, .. } => {
                commands::lease_ended(host, why, by.as_deref(), *guest)
            }
            Entry::LeaseExtended { host, by, until, .. } => {
                commands::lease_extended(host, by, *until)
            }
            Entry::LeaseBooked { host, lease } => commands::lease_booked(host, lease),
            Entry::BookingEnded { host, by, from, why, .. } => {
                commands::booking_ended(host, by, *from, why)
            }
            Entry::RequestMoved { guest, by, from, to, booked_from } => {
                commands::request_moved(*guest, by, from, to, *booked_from)
            }
            Entry::OffBooked { host, booking } => commands::off_booked(host, booking),
            Entry::OffBookingEnded { host, booking, why } => {
                commands::off_booking_ended(host, booking, why)
            }
            Entry::ScheduleResumed { host, why, only } => {
                commands::schedule_resumed(host, why, only.as_ref())
            }
            Entry::ShutdownEnded { host, why } => commands::shutdown_ended(host, why),
            Entry::GuestStopRequested { guest, by, .. } => {
                commands::guest_stop_requested(*guest, by)
            }
            Entry::LinkMade { link } => commands::link_made(link),
            Entry::LinkUsed { host, .. } => commands::link_used(host),
            Entry::DrainRequested { host, by, .. } => commands::drained(host, by),
            Entry::DrainReleased { host, by, only } => commands::drain_released(host, by, *only),
            Entry::RebootExpected { host, by } => commands::reboot_expected(host, by),
            Entry::RebootNoLongerExpected { host } => commands::reboot_no_longer_expected(host),
            Entry::Frozen { host, by, .. } => commands::frozen(host, by),
            Entry::Unfrozen { host, by } => commands::unfrozen(host, by),

            Entry::DoorCalled { door, caller, .. } => doors::called(door, *caller),
            Entry::DoorUnanswered { door, address } => doors::unanswered(door, *address),
            Entry::DoorReconnecting { door, clients } => doors::reconnecting(door, clients),
            Entry::DoorQuiet { door, seconds, host, battery, .. } => {
                doors::quiet(door, *seconds, host.as_ref(), *battery)
            }

            Entry::HostJoined { host, first_look, same_boot } => {
                power::joined(host, *first_look, *same_boot)
            }
            Entry::HostUp { host, how, until, .. } => power::booted(host, *how, *until),
            Entry::HostAnswered { host, .. } => power::answered(host),
            Entry::HostReady { host, boot_seconds } => power::ready(host, *boot_seconds),
            Entry::HostLeft { host, leaving, began, .. } => power::left(host, *leaving, *began),
            Entry::HostFenced { host, guest } => power::fenced(host, *guest),
            Entry::PowerWasOut { from, until } => power::outage(*from, *until),
            Entry::PowerOffFailed { host, sentence } => power::off_failed(host, sentence),
            Entry::PowerOffDeclined { host, declined } => power::off_declined(host, declined),
            Entry::DrainAbandoned { host, why } => power::drain_abandoned(host, why),
            Entry::HookStarted { host, hook, point, .. } => power::hook_started(host, hook, *point),
            Entry::HookEnded { host, hook, failure } => {
                power::hook_ended(host, hook, failure.as_deref())
            }
            Entry::HooksDue { host, hooks, given_up, .. } => {
                power::hooks_due(host, hooks, *given_up)
            }

            Entry::TestWakeRequested { host, by } => wakes::test_requested(host, by),
            Entry::TestWakeEnded { host, why } => wakes::test_ended(host, why),
            Entry::WakeEstimated { host, policy, boot_seconds, guests, move_seconds, .. } => {
                wakes::estimated(host, policy, *boot_seconds, *guests, *move_seconds)
            }
            Entry::WakeServed { host, expected_seconds, took_seconds, .. } => {
                wakes::served(host, *expected_seconds, *took_seconds)
            }
            Entry::StartupMeasured { host, seconds } => wakes::startup_measured(host, *seconds),
            Entry::PlugRestored { host, way } => wakes::plug_restored(host, way),
            Entry::WayTried { host, way, woke } => wakes::method_tried(host, way, *woke),
            Entry::WakeProven { host, .. } => wakes::proven(host),
            Entry::WakeUnproven { host, why } => wakes::unproven(host, why),
            Entry::WakeVouched { host, .. } => wakes::vouched(host),
            Entry::WakeFailed { host, no_sender: true, .. } => wakes::not_sent(host),
            Entry::WakeFailed { host, attempts, no_sender: false } => {
                wakes::failed(host, *attempts)
            }
            Entry::SenderRestored { host } => wakes::sender_restored(host),
            Entry::WakeCardSeen { host, card, wol } => wakes::card_seen(host, card, *wol),

            Entry::TemplatesSeen { templates } => guests::templates(templates),
            Entry::InventorySeen { host, inventory } => hosts::inventory(host, inventory),
            Entry::MappingShared { host, mapping, devices } => {
                hosts::mapping_shared(host, mapping, *devices)
            }
            Entry::HostEquipped { host, equipment } => hosts::equipment(host, equipment),
            Entry::HostProcessor { host, processor } => hosts::processor(host, processor),
            Entry::StoragesMissing { host, storages } => hosts::storages_missing(host, storages),
            Entry::LoginsChanged { host, logged_in } => hosts::logins_changed(host, *logged_in),
            Entry::TrafficChanged { host, sends } => hosts::traffic_changed(host, *sends),
            Entry::TrafficUnread { host, why } => hosts::traffic_unread(host, why),
            Entry::HealthSeen { host, health } => hosts::health(host, health),
            Entry::UpkeepTried { host, chore, .. } => hosts::upkeep_due(host, *chore),
            Entry::EnergyCounted { used, .. } => hosts::energy_used(used),

            Entry::OnFor { host, cause, .. } => demand::on_for(host, cause),
            Entry::PoolNeeds { host } => demand::pool_needs(host),
            Entry::PoolSpares { host, .. } => demand::pool_spares(host),
            Entry::UseChanged { host, guest, quiet_since } => {
                demand::use_changed(host, *guest, *quiet_since)
            }
            Entry::IdleLevelLearned { guest, level, ends_use } => {
                demand::idle_level(*guest, level, *ends_use)
            }
            Entry::IdleLoadConfirmed { guest, level, by, .. } => {
                demand::idle_load_confirmed(*guest, level, by)
            }
            Entry::IdleLoadForgotten { guest, by, .. } => demand::idle_load_forgotten(*guest, by),
            Entry::SleepPostponed { host, guest, is_in_use, until, .. } => {
                demand::sleep_postponed(host, *guest, *is_in_use, *until)
            }
            Entry::PostponementEnded { host, stays_on } => {
                demand::postponement_ended(host, *stays_on)
            }
            Entry::ConditionChanged { condition, counts, reading } => {
                demand::condition_changed(condition, *counts, reading)
            }
            Entry::HoursChosen { hours } => demand::hours_chosen(hours),

            Entry::GuestMoved { guest, from, to, .. } => migrations::moved(*guest, from, to),
            Entry::GuestMovedAway { guest, from, to } => {
                migrations::moved_by_others(*guest, from, to)
            }
            Entry::GuestSurvived { guest, host } => migrations::survived(*guest, host),
            Entry::GuestHarmed { guest, to, harm } => migrations::harmed(*guest, to, harm),
            Entry::GuestHarmDropped { guest, to } => migrations::harm_dropped(*guest, to),
            Entry::GuestLeftPaused { guest, host } => migrations::left_paused(*guest, host),
            Entry::GuestNotMoved { guest, why } => migrations::not_moved(*guest, why),

            Entry::GuestRunning { guest, why, host, .. } => {
                guests::running(*guest, why, host.as_ref())
            }
            Entry::GuestStartedByScript { guest, host, script_of, .. } => {
                guests::started_by_script(*guest, host, *script_of)
            }
            Entry::GuestStartFailed { guest, host, why } => guests::start_failed(*guest, host, why),
            Entry::GuestStopped { guest, host, how, not_moved, stays_off, .. } => {
                guests::stopped(*guest, host, *how, not_moved.as_ref(), *stays_off)
            }
            Entry::GuestLeftAlone { guest, why } => guests::left_alone(*guest, why),
            Entry::GuestMaintenanceBegan { guest, .. } => guests::maintenance_began(*guest),
            Entry::GuestMaintenanceEnded { guest, host, .. } => {
                guests::maintenance_ended(*guest, host)
            }
            Entry::GuestGone { guest } => guests::gone(*guest),
            Entry::GuestKnown { guest, name, .. } => guests::known(*guest, name.as_deref()),
            Entry::GuestNameDecided { guest, means } => guests::name_decided(*guest, *means),
            Entry::GuestStateStorage { guest, storage, .. } => {
                guests::state_storage(*guest, storage.as_deref())
            }
            Entry::GuestNeeds { guest, needs } => storages::start_needs(*guest, needs),
            Entry::ServerJudged { storage, server, experience } => {
                storages::experience(storage, server, *experience)
            }
            Entry::GuestCards { guest, macs, answered, .. } => {
                guests::mac_addresses(*guest, macs, answered)
            }

            Entry::BackupDefaultsSeen { host, defaults } => backups::defaults(host, defaults),
            Entry::BackupJobs { jobs } => backups::next_runs(jobs),
            Entry::BackupBegan { host, storages, .. } => backups::began(host, storages),
            Entry::BackupOver { host, how, .. } => backups::ended(host, how),
            Entry::BackupNeedsChanged { host, jobs, targets, .. } => {
                backups::needs_changed(host, jobs, targets)
            }
            Entry::UsedSinceBackup { host, .. } => {
                format!("{host} has been in use since its last backup, so a new one is due")
            }
            Entry::BackupJudged { job, result } => backups::result(job, result),
            Entry::GuestResumedForBackup { guest, job, .. } => backups::guest_resumed(*guest, job),
            Entry::GuestKeptAfterBackup { guest } => backups::guest_kept(*guest),
            Entry::GuestRestartedByHook { guest } => backups::guest_restarted(*guest),

            Entry::CephSeen { change } => return change.fmt(f),
            Entry::CephRescueBegan { host, why } => format!("Ceph needs {host}, because {why}"),
            Entry::CephRescueEnded { host } => format!("{host} is no longer kept on for Ceph"),

            Entry::QuorumChecked { host, quorum, .. } => quorum::checked(host, *quorum),
            Entry::ConfigVersion { version } => quorum::config_version(*version),
            Entry::VotesSeen { votes, .. } => quorum::votes(votes),
            Entry::VotersChosen { hosts, called } => quorum::voters_chosen(hosts, called),
            Entry::DeviceSeen { votes, cast, .. } => quorum::qdevice(*votes, *cast),

            Entry::Begun { purpose, because, .. } => operations::begun(purpose, because),
            Entry::Progress { event, .. } => return event.fmt(f),
            Entry::Blocked { code, sentence, for_seconds, .. } => {
                operations::blocked(code, sentence, *for_seconds)
            }
            Entry::ProblemRaised { severity, accepted, sentence, .. } => {
                operations::problem_raised(*severity, *accepted, sentence)
            }
            Entry::BlockLifted { code, sentence, .. } => operations::block_lifted(code, sentence),
            Entry::Refused { request, sentence, .. } => operations::refused(request, sentence),
        };

        f.write_str(&sentence)
    }
}

/// `text` with `prefix` in front of it; nothing if there is no text.
fn prefixed(prefix: &str, text: Option<impl fmt::Display>) -> String {
    text.map_or(String::new(), |text| format!("{prefix}{text}"))
}
