//! Applies entries and their effects to the ledger. The ledger changes nowhere else.
//!
//! Each step depends only on the ledger and one entry. So a snapshot and the entries after it give
//! the same state as all entries.

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::operation::{Operation, OperationEvent, OperationId, OperationStage, OutOfOrder};
use spot_model::request::{Move, Request, RequestResult};
use spot_model::{HostName, Hours, Vmid};

use super::effect::Effect;
use super::entry::{Entry, StopCause};
use super::failure::AttemptKind;
use super::guest::{GuestRecord, GuestState, Home, RunOrigin, StopRequest};
use super::host::HostRecord;
use super::learned::{LastMigration, keep_sample};
use super::lease::{Lease, LeaseOrigin};
use super::maintenance::MaintenanceRun;
use super::off_times::RECENT;
use super::{BlockKey, BlockRecord, Ledger, PolicyRecord, QDevice, QUICK_RESTART, RunningBackup};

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
            Entry::Started { term, alive, .. } => {
                self.service_started(at, *term, previous_entry_at.max(*alive))
            }
            Entry::Stopped => self.watched = false,
            Entry::LeaseOrPause { host, guest, origin, .. } => {
                // A new request for a guest overrules a `spot down --guest`.
                if let Some(guest) = guest
                    && origin.is_requested()
                {
                    self.cancel_stop_request(*guest);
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
            | Entry::UpkeepTried { host, .. }
            | Entry::WakeUnproven { host, .. }
            | Entry::WakeFailed { host, .. }
            | Entry::SenderRestored { host }
            | Entry::PowerOffFailed { host, .. }
            | Entry::HookStarted { host, .. }
            | Entry::HookEnded { host, .. }
            | Entry::HooksDue { host, .. }
            | Entry::PowerOffDeclined { host, .. } => self.host_mut(host).apply(at, entry),
            Entry::RequestMoved { guest, by, from, to, booked_from } => {
                self.move_request(*guest, by, *booked_from, [from, to]);
            }
            Entry::PlugRestored { host, way } => self.plug_restored(at, host, way),
            // `door_clients` applies these.
            Entry::DoorCalled { .. }
            | Entry::DoorUnanswered { .. }
            | Entry::DoorReconnecting { .. } => {}
            Entry::LinkMade { link } => self.links.made(at, link),
            Entry::LinkUsed { digest, .. } => self.links.used(digest),
            Entry::DoorQuiet { door, .. } => self.end_door_leases(door),
            // `conditions` applies this.
            Entry::ConditionChanged { .. } => {}
            // Only its effects change the ledger.
            Entry::GuestLeftPaused { .. } => {}
            Entry::HoursChosen { hours } => self.replace_hours(at, hours),
            Entry::TestWakeRequested { host, by } => {
                self.test_wakes.insert(host.clone(), at);
                self.host_mut(host).tested_by = Some(by.clone());
            }
            Entry::TestWakeEnded { host, .. } => {
                self.test_wakes.remove(host);
                self.host_mut(host).tested_by = None;
            }
            Entry::PowerWasOut { until, .. } => self.power_back = Some(*until),
            Entry::GuestMoved { guest, from, to, .. } => {
                let record = self.guest_moved(*guest, to);
                record.placed = Some(LastMigration { from: from.clone(), to: to.clone(), at });
                record.failures.remove(&AttemptKind::Guest);
            }
            Entry::GuestMovedAway { guest, to, .. } => {
                let record = self.guest_moved(*guest, to);
                record.home = Some(Home { host: to.clone(), since: Some(at) });
                record.placed = None;
                record.harms.remove(to);
            }
            Entry::GuestHarmed { guest, to, harm } => {
                let record = self.guest_mut(*guest);
                record.harms.insert(to.clone(), (**harm).clone());
                // Forget the failed start, so that its retry pause does not delay moving the guest
                // back.
                if harm.start_failed {
                    record.failures.remove(&AttemptKind::Guest);
                }
            }
            Entry::GuestHarmDropped { guest, to } => drop(self.guest_mut(*guest).harms.remove(to)),
            Entry::GuestSurvived { host, .. } => {
                self.host_mut(host).failures.remove(&AttemptKind::Arrival);
            }
            Entry::GuestStopped { guest, kind, host, how, beside, not_moved, stays_off } => {
                let record = self.guest_mut(*guest);
                record.kind = Some(*kind);
                let what = GuestState::Stopped { how: *how, beside: beside.clone() };
                record.set_state(at, host, what);
                record.not_moved.clone_from(not_moved);
                if *stays_off {
                    record.run_origin = Some(RunOrigin::EndedRequest);
                }
            }
            Entry::GuestNotMoved { guest, why } => {
                self.guest_mut(*guest).not_moved = Some(why.clone());
            }
            Entry::HostFenced { host, guest } => {
                self.guest_mut(*guest).fenced_host = Some((host.clone(), at));
            }
            Entry::GuestNameDecided { guest, means } => self.guest_mut(*guest).name_means = *means,
            Entry::GuestRunning { guest, host, by_others, .. } => {
                self.guest_mut(*guest).started(at, host.as_ref(), *by_others);
            }
            // `uses` applies these.
            Entry::UseChanged { .. }
            | Entry::SendingChanged { .. }
            | Entry::SleepPostponed { .. }
            | Entry::PostponementEnded { .. } => {}
            Entry::GuestResumedForBackup { guest, stays_off, .. } => {
                let record = self.guest_mut(*guest);
                record.resumed_for_backup = true;
                if *stays_off {
                    record.run_origin = Some(RunOrigin::Request);
                }
            }
            Entry::GuestKeptAfterBackup { guest } => {
                self.guest_mut(*guest).resumed_for_backup = false;
            }
            Entry::GuestMaintenanceBegan { guest, beside } => {
                self.guest_mut(*guest).maintenance =
                    Some(MaintenanceRun::Running { beside: beside.clone() });
            }
            Entry::GuestMaintenanceEnded { guest, how, .. } => {
                self.guest_mut(*guest).end_maintenance(at, *how);
            }
            Entry::GuestRestartedByHook { guest } => {
                if let Some(run) = &mut self.guest_mut(*guest).earlier_run {
                    run.ended = at;
                }
            }
            Entry::GuestInUse { guest, .. } => {
                if let Some(brought_up) = &mut self.guest_mut(*guest).brought_up {
                    brought_up.used = true;
                }
            }
            Entry::GuestStartFailed { guest, host, .. } => {
                self.guest_mut(*guest).start_at_boot_failed(at, host);
            }
            Entry::GuestLeftAlone { guest, .. } => {
                let record = self.guest_mut(*guest);
                if let Some(host) = record.last.as_ref().map(|last| last.host.clone()) {
                    record.set_state(at, &host, GuestState::Off);
                }
            }
            Entry::GuestStopRequested { guest, by, returns, .. } => {
                let request = StopRequest { by: by.clone(), since: at, returns: *returns };
                self.guest_mut(*guest).stop_requested(request);
                self.forget_replaced_leases(*guest);
            }
            Entry::GuestGone { guest } => self.forget_guest(*guest),
            Entry::GuestKnown { guest, name, memory_bytes } => {
                let record = self.guest_mut(*guest);
                record.name = name.clone();
                record.memory_bytes = *memory_bytes;
            }
            Entry::GuestCards { guest, macs, addresses } => {
                let record = self.guest_mut(*guest);
                record.macs = macs.clone();
                record.addresses = addresses.clone();
            }
            Entry::GuestStateStorage { guest, storage, onboot } => {
                let record = self.guest_mut(*guest);
                record.state_storage.clone_from(storage);
                record.onboot = *onboot;
            }
            Entry::InventorySeen { inventory, .. } => {
                self.inventory = Some(inventory.clone());
                // The host is standalone now. Forget the votes, in case it was a cluster of one
                // until now.
                self.votes = None;
                self.device = None;
                self.config_version = None;
            }
            Entry::ConfigVersion { version } => {
                // The age of a version is unknown when it is first seen, so it counts as changed
                // now.
                if self.config_version != Some(*version) {
                    self.config_changed = Some(at);
                }
                self.config_version = Some(*version);
            }
            Entry::VotesSeen { version, votes } => self.votes = Some((*version, votes.clone())),
            Entry::DeviceSeen { version, votes, cast, plain_majority } => {
                let was_casting = self.device.is_some_and(|device| device.is_voting);
                if was_casting && !cast && *votes > 0 {
                    self.device_failed = Some(at);
                }
                self.device = Some(QDevice { version: *version, votes: *votes, is_voting: *cast });
                self.plain_majority = plain_majority.or(self.plain_majority);
            }
            Entry::VotersChosen { hosts, called } => {
                self.voters.choose(at, hosts, called, |host| {
                    self.hosts.get(host).filter(|record| record.member)?.since
                });
            }
            Entry::BackupDefaultsSeen { host, defaults } => {
                self.backups.defaults.insert(host.clone(), *defaults);
            }
            Entry::BackupJobs { jobs } => self.backups.update_jobs(at, jobs),
            Entry::BackupBegan { host, upid, started, storages } => {
                let backup = RunningBackup {
                    host: host.clone(),
                    started: *started,
                    storages: storages.clone(),
                };
                self.backups.running.insert(upid.clone(), backup);
            }
            Entry::BackupJudged { job, result } => {
                self.backups.results.insert(job.clone(), (**result).clone());
            }
            Entry::BackupOver { upid, .. } => drop(self.backups.running.remove(upid)),
            Entry::ClockCorrected { correction } => self.correct_times(*correction),
            Entry::ClockStepped { trusted_until, .. } => {
                self.clock_stepped = trusted_until.or(Some(at));
                self.interrupt_off_time(previous_entry_at);
            }
            Entry::EnergyCounted { month, used } => {
                for (host, energy) in used {
                    self.host_mut(host).energy.add(month, energy);
                }
            }
            // Only the history reads it.
            Entry::OnFor { .. } => {}
            Entry::ClockSettled => self.clock_stepped = None,
            Entry::OtherInstanceSeen { upid, what, before_start } => {
                self.tasks.remember(at, upid);
                let last =
                    if *before_start { &mut self.earlier_task } else { &mut self.other_instance };
                *last = Some((at, what.clone()));
            }
            Entry::Begun { id, purpose, .. } => {
                self.last_operation = self.last_operation.max(*id);
                self.operations.insert(*id, Operation::begun(*id, purpose.clone(), at));
            }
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
            Entry::PolicyApplied { commit, author, subject, committed, changes, .. } => {
                self.policy = Some(commit.clone());
                self.policy_refused = None;
                self.policy_record = Some(PolicyRecord {
                    author: author.clone(),
                    subject: subject.clone(),
                    committed: *committed,
                    taken: at,
                    changes: changes.clone(),
                });
            }
            Entry::ConfigReloaded { .. } => {}
            Entry::PolicyRefused { sentence } => self.policy_refused = Some(sentence.clone()),
            Entry::PoliciesUnreached { .. } => self.policies_unreached = Some(at),
            Entry::PoliciesReached => self.policies_unreached = None,
            Entry::RestInVain { .. } => {}
            // These entries of schema 1 are translated when they are read, and appear only in the
            // history.
            Entry::LeaseFollowed { .. }
            | Entry::GuestAsked { .. }
            | Entry::GuestAskOver { .. }
            | Entry::HostWanted { .. }
            | Entry::GuestStartedLate { .. }
            | Entry::GuestUnlisted { .. } => {}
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
            Effect::Pause(..) => {}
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
                for guest in &guests {
                    let mut beside = guests.clone();
                    beside.remove(guest);
                    let what = GuestState::Stopped { how: StopCause::WithHost, beside };
                    self.guest_mut(*guest).set_state(went_down_at, &host, what);
                }
            }
            Effect::BroughtUp(guest, brought_up) => self.guest_mut(guest).brought_up = brought_up,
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
            Effect::Succeeded(guest, tried) => drop(self.guest_mut(guest).failures.remove(&tried)),
            Effect::MovedUnharmed(guest, to) => drop(self.guest_mut(guest).harms.remove(&to)),
            Effect::Begun(job, due) => self.backups.mark_begun(&job, due),
            Effect::Watched(until) => self.noted_before = until,
        }
    }

    /// `last_alive` is the last sign of life of the previous service.
    fn service_started(&mut self, at: Timestamp, term: u64, last_alive: Option<Timestamp>) {
        let previous_run_crashed = self.watched;
        self.crashes = self.recent_crashes(at) + u32::from(previous_run_crashed);
        self.started = Some(at);
        self.term = term.max(self.term);
        self.backups.stop_watching();
        for record in self.hosts.values_mut() {
            record.hooks.running = None;
        }
        self.interrupt_off_time(last_alive);
        if last_alive.is_some_and(|alive| alive + QUICK_RESTART < at) {
            self.back_from_absence = Some(at);
        }
        self.watched = true;
    }

    fn plug_restored(&mut self, at: Timestamp, host: &HostName, way: &str) {
        self.host_mut(host).plug_restored = Some(at);
        for operation in self.operations.values_mut() {
            if let Some(attempt) = operation.ways.last_mut()
                && attempt.way == way
            {
                attempt.accepted_at.get_or_insert(at);
            }
        }
    }

    fn end_door_leases(&mut self, door: &str) {
        for record in self.hosts.values_mut() {
            record.leases.retain(|lease| lease.origin != LeaseOrigin::Door || lease.by != door);
        }
    }

    /// The `chosen` hours replace those of the same window. Hours that are long past are dropped.
    fn replace_hours(&mut self, at: Timestamp, chosen: &Hours) {
        self.hours.retain(|earlier| {
            let is_same_window = earlier.policy == chosen.policy && earlier.window == chosen.window;
            !is_same_window && at < earlier.until + RECENT
        });
        self.hours.push(chosen.clone());
    }

    fn cancel_stop_request(&mut self, guest: Vmid) {
        // `guest_mut` would create a record for a guest that was never seen.
        if self.guest(guest).stop_request.is_some() {
            self.guest_mut(guest).stop_request = None;
        }
    }

    fn forget_guest(&mut self, guest: Vmid) {
        self.guests.remove(&guest);
        let is_for_another = |lease: &Lease| lease.guest != Some(guest);
        for record in self.hosts.values_mut() {
            record.leases.retain(is_for_another);
            record.bookings.retain(is_for_another);
        }
        self.forget_replaced_leases(guest);
    }

    /// Removes the leases for `guest` from the undo logs, so that no undo brings back a lease for a
    /// guest that was deleted or stopped on request.
    fn forget_replaced_leases(&mut self, guest: Vmid) {
        for replaced in self.hosts.values_mut().flat_map(|record| record.undo_log.records_mut()) {
            replaced.leases.retain(|lease| lease.guest != Some(guest));
        }
    }

    fn guest_moved(&mut self, guest: Vmid, to: &HostName) -> &mut GuestRecord {
        let record = self.guest_mut(guest);
        record.not_moved = None;
        record.fenced_host = None;
        if let Some(last) = &mut record.last {
            last.host = to.clone();
        }
        record
    }

    fn note_blocked(&mut self, at: Timestamp, key: BlockKey, sentence: &str) -> &mut BlockRecord {
        let block =
            self.blocked.entry(key).or_insert(BlockRecord { since: at, ..BlockRecord::default() });
        block.reported_at = at;
        block.sentence = sentence.into();
        block
    }

    fn lift_block(&mut self, at: Timestamp, key: &BlockKey) {
        let Some(block) = self.blocked.remove(key) else { return };
        if key.code == BlockCode::Unseen {
            self.was_unseen = Some((block.since, at));
            // A host that is still ready was on all along, so no wake of it has failed.
            for record in self.hosts.values_mut().filter(|record| record.ready.is_some()) {
                record.failures.remove(&AttemptKind::Wake);
            }
        }
    }

    fn advance_operation(
        &mut self,
        at: Timestamp,
        id: OperationId,
        event: &OperationEvent,
    ) -> Result<(), OutOfOrder> {
        let Some(before) = self.operations.remove(&id) else {
            return Err(OutOfOrder { id, stage: OperationStage::Dropped, event: "progress" });
        };
        self.tasks.follow(at, &before, event);
        match event {
            OperationEvent::Intended { request_id, .. } => {
                self.last_request = self.last_request.max(*request_id);
            }
            OperationEvent::Answered { request_id, answer: RequestResult::Sent { .. } } => {
                if let Some(Request::Wake { host, .. }) =
                    before.in_flight.get(request_id).map(|sent| &sent.request)
                {
                    self.host_mut(host).last_wake_packet = Some(at);
                }
            }
            OperationEvent::Answered { .. }
            | OperationEvent::Settled { .. }
            | OperationEvent::Ended { .. } => {}
        }
        let after = before.after(event)?;
        if let (OperationEvent::Ended { .. }, Move::Wake(host)) = (event, &after.purpose)
            && self.host(host).off.is_some()
        {
            self.host_mut(host).ended_wakes.add(after.clone(), at);
        }
        // An operation is kept while it is open or has requests in flight.
        if after.open() || !after.in_flight.is_empty() {
            self.operations.insert(id, after);
        }
        Ok(())
    }
}
