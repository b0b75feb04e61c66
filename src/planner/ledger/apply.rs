//! Applies entries and their effects to the ledger. The ledger changes nowhere else.
//!
//! Each step depends only on the ledger and one entry. So a snapshot and the entries after it give
//! the same state as all entries.

mod cluster;
mod guests;
mod hosts;
mod migrations;
mod operations;
mod service;

use jiff::Timestamp;
use spot_model::operation::OutOfOrder;
use spot_model::{HostName, Vmid};

use super::effect::Effect;
use super::entry::Entry;
use super::failure::AttemptKind;
use super::guest::{GuestRecord, GuestState, LastGuestEvent};
use super::host::HostRecord;
use super::learned::keep_sample;
use super::{BlockKey, Ledger, PolicyRecord, QDevice, ServerRecord, StartNeeds};

impl Ledger {
    pub(super) fn host_mut(&mut self, host: &HostName) -> &mut HostRecord {
        self.hosts.entry(host.clone()).or_default()
    }

    pub(super) fn guest_mut(&mut self, guest: Vmid) -> &mut GuestRecord {
        self.guests.entry(guest).or_default()
    }

    /// Applies one more entry, and the effects that it was judged to have.
    pub fn write(
        &mut self,
        at: Timestamp,
        entry: &Entry,
        effects: &[Effect],
    ) -> Result<(), OutOfOrder> {
        let previous_entry_at = self.noted_at.replace(at);
        self.last_command = self.last_command.max(entry.command());

        self.apply_to_parts(at, entry);
        self.apply_entry(at, entry, previous_entry_at)?;
        for effect in effects {
            self.apply_effect(at, effect.clone());
        }

        self.count_off_time(at);
        Ok(())
    }

    /// Passes every entry to the parts of the ledger that have their own `apply`. Each ignores the
    /// entries that do not concern it.
    fn apply_to_parts(&mut self, at: Timestamp, entry: &Entry) {
        self.claims.apply(entry);
        self.in_use.apply(at, entry);
        self.door_clients.apply(at, entry);
        self.conditions.apply(at, entry);
        self.uses.apply(at, entry);
        self.cut_plugs.apply(entry);

        self.evictions.apply(at, entry);
        if let Entry::GuestMoved { guest, from: source, .. }
        | Entry::GuestStopped { guest, host: source, .. } = entry
            && self.draining(source)
        {
            self.evictions.evicted(at, *guest, source);
        }
    }

    /// The table of what each entry changes by itself.
    fn apply_entry(
        &mut self,
        at: Timestamp,
        entry: &Entry,
        previous_entry_at: Option<Timestamp>,
    ) -> Result<(), OutOfOrder> {
        match entry {
            // The service, its clock and its policy.
            Entry::Started { term, alive, after_boot, .. } => {
                self.count_crash(at, *after_boot);
                self.service_started(at, *term, previous_entry_at.max(*alive))
            }
            Entry::Stopped => self.watched = false,
            Entry::ClockCorrected { correction } => self.correct_times(*correction),
            Entry::ClockStepped { trusted_until, .. } => {
                self.distrust_clock(trusted_until.unwrap_or(at), previous_entry_at)
            }
            Entry::ClockSettled => self.clock_stepped = None,
            Entry::OtherInstanceSeen { upid, what, before_start } => {
                self.other_instance_seen(at, upid, what, *before_start)
            }
            Entry::PolicyApplied { commit, author, subject, committed, changes, .. } => {
                let record = PolicyRecord {
                    author: author.clone(),
                    subject: subject.clone(),
                    committed: *committed,
                    taken: at,
                    changes: changes.clone(),
                };
                self.policy_applied(commit, record);
            }
            Entry::PolicyRefused { sentence } => self.policy_refused = Some(sentence.clone()),
            Entry::PoliciesUnreached { .. } => self.policies_unreached = Some(at),
            Entry::PoliciesReached => self.policies_unreached = None,
            Entry::HoursChosen { hours } => self.replace_hours(at, hours),

            // Hosts and their leases.
            Entry::LeaseOrPause { host, guest, origin, .. } => {
                // A new request for a guest overrules a `spot down --guest`.
                if let Some(guest) = guest
                    && origin.is_requested()
                {
                    self.cancel_stop_request(*guest);
                }
                if let Some(guest) = guest
                    && self.guest(*guest).script_run.is_some()
                {
                    self.guest_mut(*guest).script_run = None;
                }
                self.host_mut(host).apply(at, entry);
            }
            Entry::LeaseEnded { host, .. }
            | Entry::LeaseExtended { host, .. }
            | Entry::RebootExpected { host, .. }
            | Entry::RebootNoLongerExpected { host }
            | Entry::LeaseBooked { host, .. }
            | Entry::BookingEnded { host, .. }
            | Entry::OffBooked { host, .. }
            | Entry::OffBookingEnded { host, .. }
            | Entry::ScheduleResumed { host, .. }
            | Entry::ShutdownEnded { host, .. }
            | Entry::DrainRequested { host, .. }
            | Entry::DrainReleased { host, .. }
            | Entry::Frozen { host, .. }
            | Entry::Unfrozen { host, .. }
            | Entry::HostJoined { host, .. }
            | Entry::HostUp { host, .. }
            | Entry::HostLeft { host, .. }
            | Entry::HostProcessor { host, .. }
            | Entry::HostEquipped { host, .. }
            | Entry::MappingShared { host, .. }
            | Entry::HostAnswered { host, .. }
            | Entry::HostReady { host, .. }
            | Entry::StoragesMissing { host, .. }
            | Entry::PoolNeeds { host }
            | Entry::PoolSpares { host, .. }
            | Entry::WakeEstimated { host, .. }
            | Entry::WakeServed { host, .. }
            | Entry::StartupMeasured { host, .. }
            | Entry::WakeProven { host, .. }
            | Entry::WayTried { host, .. }
            | Entry::WakeVouched { host, .. }
            | Entry::WakeCardSeen { host, .. }
            | Entry::HealthSeen { host, .. }
            | Entry::LoginsChanged { host, .. }
            | Entry::TrafficChanged { host, .. }
            | Entry::UpkeepTried { host, .. }
            | Entry::WakeUnproven { host, .. }
            | Entry::WakeFailed { host, .. }
            | Entry::SenderRestored { host }
            | Entry::PowerOffFailed { host, .. }
            | Entry::HookStarted { host, .. }
            | Entry::HookEnded { host, .. }
            | Entry::HooksDue { host, .. }
            | Entry::DrainAbandoned { host, .. }
            | Entry::PowerOffDeclined { host, .. } => self.host_mut(host).apply(at, entry),
            Entry::RequestMoved { guest, by, from, to, booked_from } => {
                self.move_request(*guest, by, *booked_from, [from, to]);
            }
            Entry::PlugRestored { host, way } => self.plug_restored(at, host, way),
            Entry::LinkMade { link } => self.links.made(at, link),
            Entry::LinkUsed { digest, .. } => self.links.used(digest),
            Entry::DoorQuiet { door, .. } => self.end_door_leases(door),
            Entry::TestWakeRequested { host, by } => self.begin_test_wake(at, host, by),
            Entry::TestWakeEnded { host, .. } => self.end_test_wake(host),
            Entry::PowerWasOut { from, until } => self.power_was_out(*from, *until),
            Entry::EnergyCounted { month, used } => self.add_energy(month, used),

            // Migrations.
            Entry::GuestMoved { guest, from, to, .. } => self.moved_by_spot(at, *guest, from, to),
            Entry::GuestMovedAway { guest, to, .. } => self.moved_by_others(at, *guest, to),
            Entry::GuestHarmed { guest, to, harm } => self.guest_harmed(*guest, to, harm),
            Entry::GuestHarmDropped { guest, to } => {
                self.guest_mut(*guest).harms.remove(to);
            }
            Entry::GuestSurvived { host, .. } => {
                self.host_mut(host).failures.remove(&AttemptKind::Arrival);
            }
            Entry::GuestNotMoved { guest, why } => {
                self.guest_mut(*guest).not_moved = Some(why.clone());
            }
            Entry::HostFenced { host, guest } => {
                self.guest_mut(*guest).fenced_host = Some((host.clone(), at));
            }

            // Guests.
            Entry::GuestRunning { guest, host, by_others, .. } => {
                self.guest_mut(*guest).started(at, host.as_ref(), *by_others);
            }
            Entry::GuestStopped { guest, kind, host, how, beside, not_moved, stays_off } => {
                let what = GuestState::Stopped { how: *how, beside: beside.clone() };
                let stop = LastGuestEvent { at, host: host.clone(), what };
                self.guest_stopped(*guest, *kind, stop, not_moved.clone(), *stays_off);
            }
            Entry::GuestLeftAlone { guest, .. } => self.guest_left_alone(at, *guest),
            Entry::GuestStopRequested { guest, by, returns, .. } => {
                self.request_stop(at, *guest, by, *returns)
            }
            Entry::GuestStartFailed { guest, host, .. } => {
                self.guest_mut(*guest).start_at_boot_failed(at, host);
            }
            Entry::GuestResumedForBackup { guest, stays_off, .. } => {
                self.resumed_for_backup(*guest, *stays_off)
            }
            Entry::GuestKeptAfterBackup { guest } => {
                self.guest_mut(*guest).resumed_for_backup = false;
            }
            Entry::GuestMaintenanceBegan { guest, beside } => {
                self.begin_maintenance(*guest, beside)
            }
            Entry::GuestMaintenanceEnded { guest, how, .. } => {
                self.guest_mut(*guest).end_maintenance(at, *how);
            }
            Entry::GuestRestartedByHook { guest } => self.restarted_by_hook(at, *guest),
            Entry::GuestStartedByScript { guest, run, .. } => {
                self.guest_mut(*guest).started_by_script(at, *run);
            }
            Entry::GuestGone { guest } => self.forget_guest(*guest),
            Entry::GuestKnown { guest, name, memory_bytes } => {
                self.guest_known(*guest, name.clone(), *memory_bytes)
            }
            Entry::GuestNameDecided { guest, means } => self.guest_mut(*guest).name_means = *means,
            Entry::GuestCards { guest, macs, addresses, answered } => {
                self.set_nics(*guest, macs, addresses, answered);
            }
            Entry::GuestStateStorage { guest, storage, onboot } => {
                let record = self.guest_mut(*guest);
                record.state_storage.clone_from(storage);
                record.onboot = *onboot;
            }
            Entry::GuestNeeds { guest, needs } if *needs == StartNeeds::default() => {
                self.start_needs.remove(guest);
            }
            Entry::GuestNeeds { guest, needs } => {
                self.start_needs.insert(*guest, needs.clone());
            }

            // The cluster.
            Entry::ServerJudged { storage, server, experience } => {
                self.servers.insert(ServerRecord {
                    storage: storage.clone(),
                    server: server.clone(),
                    experience: *experience,
                    since: at,
                })
            }
            Entry::TemplatesSeen { templates } => {
                for deleted in self.templates.difference(templates) {
                    self.start_needs.remove(deleted);
                }
                self.templates.clone_from(templates);
            }
            Entry::InventorySeen { inventory, .. } => self.inventory_seen(inventory),
            Entry::ConfigVersion { version } => self.config_version_seen(at, *version),
            Entry::VotesSeen { version, votes } => self.votes = Some((*version, votes.clone())),
            Entry::DeviceSeen { version, votes, cast, plain_majority } => {
                let device = QDevice { version: *version, votes: *votes, is_voting: *cast };
                self.qdevice_seen(at, device, *plain_majority);
            }
            Entry::VotersChosen { hosts, called } => self.voters_chosen(at, hosts, called),

            // Ceph.
            Entry::CephSeen { change } => self.ceph.apply(at, change),
            Entry::CephRescueBegan { host, why } => self.ceph.begin_rescue(at, host, why),
            Entry::CephRescueEnded { host } => {
                self.ceph.rescues.remove(host);
            }

            // Backups.
            Entry::BackupDefaultsSeen { host, defaults } => {
                self.backups.defaults.insert(host.clone(), defaults.clone());
            }
            Entry::BackupJobs { jobs } => self.backups.update_jobs(at, jobs),
            Entry::BackupBegan { host, upid, started, storages } => {
                self.backups.began(upid, host, *started, storages)
            }
            Entry::BackupJudged { job, result } => {
                self.backups.results.insert(job.clone(), (**result).clone());
            }
            Entry::BackupOver { upid, how, .. } => self.backups.ended(upid, how),
            Entry::BackupNeedsChanged { host, jobs, guests, targets, sources } => {
                self.backups.wakes.set_needs(host, jobs, guests);
                self.backups.wakes.set_targets(host, targets);
                self.backups.wakes.set_sources(host, sources);
            }
            Entry::UsedSinceBackup { host, wait } => self.backups.wakes.outdate_host(host, *wait),

            // Operations and blocks.
            Entry::Begun { id, purpose, .. } => self.begin_operation(at, *id, purpose),
            Entry::Progress { id, event } => self.advance_operation(at, *id, event)?,
            Entry::Blocked { code, host, guest, sentence, .. } => {
                let key = BlockKey { code: code.clone(), host: host.clone(), guest: *guest };
                self.note_blocked(at, key, sentence);
            }
            Entry::BlockLifted { code, host, guest, .. } => {
                let key = BlockKey { code: code.clone(), host: host.clone(), guest: *guest };
                self.lift_block(at, &key);
            }
            // A refusal has an entry of its own, but is recorded like any other block until it is
            // lifted.
            Entry::Refused { request, clause, sentence, advice } => {
                let block = self.note_blocked(at, BlockKey::of(clause.clone(), request), sentence);
                block.refused = true;
                block.advice = advice.clone();
            }

            // `apply_to_parts` has applied these.
            Entry::DoorCalled { .. }
            | Entry::DoorUnanswered { .. }
            | Entry::DoorReconnecting { .. }
            | Entry::ConditionChanged { .. }
            | Entry::UseChanged { .. }
            | Entry::IdleLevelLearned { .. }
            | Entry::IdleLoadConfirmed { .. }
            | Entry::IdleLoadForgotten { .. }
            | Entry::TrafficUnread { .. }
            | Entry::SleepPostponed { .. }
            | Entry::PostponementEnded { .. } => {}
            // Only its effects change the ledger.
            Entry::GuestLeftPaused { .. } => {}
            // Only the history reads these.
            Entry::OnFor { .. }
            | Entry::QuorumChecked { .. }
            | Entry::ProblemRaised { .. }
            | Entry::ConfigReloaded { .. }
            | Entry::Note { .. } => {}
        }

        Ok(())
    }

    fn apply_effect(&mut self, at: Timestamp, effect: Effect) {
        match effect {
            Effect::Off(host, off) => self.host_mut(&host).went_off(off),
            Effect::CameUp(host, came_up, woken) => {
                let record = self.host_mut(&host);
                record.came_up = Some(came_up);
                record.woken = woken;
            }
            Effect::Leases(host, leases) => {
                let record = self.host_mut(&host);
                record.was_asked_for |= !leases.is_empty();
                record.leases = leases;
            }
            Effect::LeftWith(host, version) => {
                self.host_mut(&host).config_version_at_leave = version;
            }
            Effect::LinkSpeed(host, pace) => self.host_mut(&host).link_pace = Some(pace),
            Effect::Late(host, seconds) => {
                keep_sample(&mut self.host_mut(&host).estimate_errors, seconds)
            }
            Effect::WentDown(host, went_down_at, guests) => {
                self.stopped_with_host(went_down_at, &host, &guests)
            }
            Effect::OutOfReach(host, before) => {
                self.before_loss.insert(host, before);
            }
            Effect::BackInReach(host, kept_running, postponement) => {
                self.back_in_reach(&host, &kept_running, postponement)
            }
            Effect::StartedOnRequest(guest, on_request) => {
                self.guest_mut(guest).started_on_request = on_request
            }
            Effect::RunOrigin(guest, origin) => self.guest_mut(guest).run_origin = origin,
            Effect::OffAfterRequest(guest) => self.guest_mut(guest).end_requested_run(),
            Effect::LeftForTest(guest, host) => {
                self.guest_mut(guest).left_for_test = host.map(|host| (host, at));
            }
            Effect::MigrationKilledGuest(host) => {
                self.host_mut(&host).failed(at, AttemptKind::Arrival, None)
            }
            Effect::Failed(guest, tried, because, to) => {
                self.guest_mut(guest).failed(at, tried, because, to);
            }
            Effect::Succeeded(guest, tried) => {
                self.guest_mut(guest).failures.remove(&tried);
            }
            Effect::MovedUnharmed(guest, to) => {
                self.guest_mut(guest).harms.remove(&to);
            }
            Effect::Begun(job, due) => self.backups.mark_begun(&job, due),
            Effect::Watched(until) => self.noted_before = until,
        }
    }
}
