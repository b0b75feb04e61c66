//! The fold: the only place where the ledger changes. It writes what entries and effects name.
//!
//! The state results from one entry after the other, so that the fold of a snapshot and the entries
//! after it equals the fold of all entries.

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::operation::{Operation, OperationEvent, OperationId, OperationStage, OutOfOrder};
use spot_model::request::{Migration, Move, Request, RequestResult};
use spot_model::{HostName, Hours, Vmid};

use super::effect::Effect;
use super::entry::{Entry, StopCause};
use super::failure::AttemptKind;
use super::guest::{GuestRecord, GuestState, Home, RunOrigin, StopRequest};
use super::host::HostRecord;
use super::learned::{LastMigration, keep};
use super::lease::{Lease, LeaseOrigin};
use super::off_times::RECENT;
use super::{BlockKey, BlockRecord, Ledger, PolicyRecord, QUICK_RESTART, RunningBackup};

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
        let last = self.noted_at.replace(at);
        self.last_command = self.last_command.max(entry.command());
        self.claims.apply(entry);
        self.in_use.apply(at, entry);
        self.door_clients.apply(at, entry);
        self.conditions.apply(at, entry);
        self.uses.apply(at, entry);
        self.cut_plugs.apply(entry);
        self.evictions.apply(at, entry);
        if let Entry::LeaseOrPause { guest: Some(guest), origin, .. } = entry
            && origin.asked()
            && self.guest(*guest).stop_request.is_some()
        {
            self.guest_mut(*guest).stop_request = None;
        }
        if let Entry::GuestMoved { guest, from: source, .. }
        | Entry::GuestStopped { guest, host: source, .. } = entry
            && self.draining(source)
        {
            self.evictions.evicted(at, *guest, source);
        }
        match entry {
            Entry::Started { term, alive, .. } => {
                self.crashes = self.recent_crashes(at) + u32::from(self.watched);
                self.started = Some(at);
                self.term = (*term).max(self.term);
                self.backups.unwatched();
                self.hosts.values_mut().for_each(|record| record.hooks.running = None);
                self.interrupt_off_time(last.max(*alive));
                if last.max(*alive).is_some_and(|alive| alive + QUICK_RESTART < at) {
                    self.back_from_absence = Some(at);
                }
                self.watched = true;
            }
            Entry::Stopped => self.watched = false,
            Entry::LeaseOrPause { host, .. }
            | Entry::LeaseEnded { host, .. }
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
            | Entry::PowerOffFailed { host, .. }
            | Entry::HookStarted { host, .. }
            | Entry::HookEnded { host, .. }
            | Entry::HooksDue { host, .. }
            | Entry::PowerOffDeclined { host, .. } => self.host_mut(host).apply(at, entry),
            Entry::PlugRestored { host, way } => {
                self.host_mut(host).plug_restored = Some(at);
                let attempts = self.operations.values_mut().filter_map(|it| it.ways.last_mut());
                for tried in attempts.filter(|tried| tried.way == *way) {
                    tried.accepted_at.get_or_insert(at);
                }
            }
            // `door_clients` applies these.
            Entry::DoorCalled { .. }
            | Entry::DoorUnanswered { .. }
            | Entry::DoorReconnecting { .. } => {}
            Entry::LinkMade { link } => self.links.made(at, link),
            Entry::LinkUsed { digest, .. } => self.links.used(digest),
            Entry::DoorQuiet { door, .. } => {
                let its = |lease: &Lease| lease.origin == LeaseOrigin::Door && lease.by == *door;
                self.hosts.values_mut().for_each(|record| record.leases.retain(|one| !its(one)));
            }
            // Nothing to do here: `conditions` applies the first entry, and the effects of the
            // second apply it.
            Entry::ConditionChanged { .. } | Entry::GuestLeftPaused { .. } => {}
            Entry::HoursChosen { hours } => {
                let other =
                    |one: &Hours| (&one.policy, one.window) != (&hours.policy, hours.window);
                self.hours.retain(|one| other(one) && at < one.until + RECENT);
                self.hours.push(hours.clone());
            }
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
                let record = self.moved(*guest, to);
                record.placed = Some(LastMigration { from: from.clone(), to: to.clone(), at });
                record.failures.remove(&AttemptKind::Guest);
            }
            Entry::GuestMovedAway { guest, to, .. } => {
                let record = self.moved(*guest, to);
                record.home = Some(Home { host: to.clone(), since: Some(at) });
                record.placed = None;
                record.harms.remove(to);
            }
            Entry::GuestHarmed { guest, to, harm } => {
                let record = self.guest_mut(*guest);
                record.harms.insert(to.clone(), (**harm).clone());
                // The way back does not wait for the pause after the failed start.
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
                record.happened(at, host, what);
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
                let record = self.guest_mut(*guest);
                record.started_manually = *by_others;
                let known = record.last.as_ref().map(|last| last.host.clone());
                if let Some(host) = host.clone().or(known) {
                    record.home.get_or_insert(Home { host: host.clone(), since: None });
                    record.happened(at, &host, GuestState::Runs);
                    // A move of the stopped guest is harmless if it starts there after all.
                    record.harms.retain(|to, harm| *to != host || harm.how != Migration::Offline);
                }
            }
            // `uses` applies these.
            Entry::UseChanged { .. }
            | Entry::SendingChanged { .. }
            | Entry::SleepPostponed { .. }
            | Entry::PostponementEnded { .. } => {}
            Entry::GuestInUse { guest, .. } => {
                self.guest_mut(*guest).brought_up.iter_mut().for_each(|it| it.used = true);
            }
            Entry::GuestStartFailed { guest, host, .. } => {
                let record = self.guest_mut(*guest);
                let beside = match record.last.take().map(|last| last.what) {
                    Some(GuestState::Stopped { beside, .. }) => beside,
                    Some(GuestState::Runs | GuestState::Off | GuestState::OffAfterRequest)
                    | None => Default::default(),
                };
                record.happened(at, host, GuestState::Stopped { how: StopCause::WithHost, beside });
            }
            Entry::GuestLeftAlone { guest, .. } => {
                let record = self.guest_mut(*guest);
                if let Some(host) = record.last.as_ref().map(|last| last.host.clone()) {
                    record.happened(at, &host, GuestState::Off);
                }
            }
            Entry::GuestStopRequested { guest, by, returns, .. } => {
                let record = self.guest_mut(*guest);
                record.stop_request =
                    Some(StopRequest { by: by.clone(), since: at, returns: *returns });
                record.brought_up = None;
                record.failures.remove(&AttemptKind::Guest);
                record.failures.remove(&AttemptKind::Stop);
                self.forget_replaced_leases(*guest);
            }
            Entry::GuestGone { guest } => {
                self.guests.remove(guest);
                let is_for_another = |lease: &Lease| lease.guest != Some(*guest);
                for record in self.hosts.values_mut() {
                    record.leases.retain(is_for_another);
                    record.bookings.retain(is_for_another);
                }
                self.forget_replaced_leases(*guest);
            }
            Entry::GuestKnown { guest, name, memory_bytes } => {
                let record = self.guest_mut(*guest);
                record.name = name.clone();
                record.memory_bytes = *memory_bytes;
            }
            Entry::GuestCards { guest, macs, addresses } => {
                let record = self.guest_mut(*guest);
                (record.macs, record.addresses) = (macs.clone(), addresses.clone());
            }
            Entry::InventorySeen { inventory, .. } => {
                self.inventory = Some(inventory.clone());
                // The host may have been a cluster of one until now.
                (self.votes, self.device, self.config_version) = (None, None, None);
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
                if matches!(self.device, Some((_, _, true))) && !cast && *votes > 0 {
                    self.device_failed = Some(at);
                }
                self.device = Some((*version, *votes, *cast));
                self.plain_majority = plain_majority.or(self.plain_majority);
            }
            Entry::VotersChosen { hosts, called } => {
                self.voters.choose(at, hosts, called, |host| {
                    self.hosts.get(host).filter(|record| record.member)?.since
                });
            }
            Entry::BackupJobs { jobs } => self.backups.listed(at, jobs),
            Entry::BackupBegan { host, upid, started, storages } => {
                let (host, storages) = (host.clone(), storages.clone());
                let backup = RunningBackup { host, started: *started, storages };
                self.backups.running.insert(upid.clone(), backup);
            }
            Entry::BackupJudged { job, result } => {
                self.backups.results.insert(job.clone(), (**result).clone());
            }
            Entry::BackupOver { upid, .. } => drop(self.backups.running.remove(upid)),
            Entry::ClockCorrected { correction } => self.correct_times(*correction),
            Entry::ClockStepped { trusted_until, .. } => {
                self.clock_stepped = trusted_until.or(Some(at));
                self.interrupt_off_time(last);
            }
            Entry::EnergyCounted { month, used } => {
                used.iter().for_each(|(host, used)| self.host_mut(host).energy.add(month, used));
            }
            // Only the history reads it.
            Entry::OnFor { .. } => {}
            Entry::ClockSettled => self.clock_stepped = None,
            Entry::OtherInstanceSeen { upid, what } => {
                self.tasks.learn(at, upid);
                self.other_instance = Some((at, what.clone()));
            }
            Entry::Begun { id, purpose, .. } => {
                self.last_operation = self.last_operation.max(*id);
                self.operations.insert(*id, Operation::begun(*id, purpose.clone(), at));
            }
            Entry::Progress { id, event } => self.progress(at, *id, event)?,
            Entry::Blocked { code, host, guest, sentence, .. } => {
                let key = BlockKey { code: code.clone(), host: host.clone(), guest: *guest };
                self.note_blocked(at, key, sentence);
            }
            Entry::BlockLifted { code, host, guest, .. } => {
                let key = BlockKey { code: code.clone(), host: host.clone(), guest: *guest };
                if let Some(standing) =
                    self.blocked.remove(&key).filter(|_| *code == BlockCode::Unseen)
                {
                    self.was_unseen = Some((standing.since, at));
                    // A host that is still ready was on all along, so no wake of it has failed.
                    for record in self.hosts.values_mut().filter(|record| record.ready.is_some()) {
                        record.failures.remove(&AttemptKind::Wake);
                    }
                }
            }
            // A refusal has an entry of its own, but is recorded like any other block until it is
            // lifted.
            Entry::Refused { request, clause, sentence, advice } => {
                let standing =
                    self.note_blocked(at, BlockKey::of(clause.clone(), request), sentence);
                (standing.refused, standing.advice) = (true, advice.clone());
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
        effects.iter().for_each(|effect| self.apply(at, effect.clone()));
        self.count_off_time(at);
        Ok(())
    }

    fn apply(&mut self, at: Timestamp, effect: Effect) {
        match effect {
            Effect::Off(host, off) => self.host_mut(&host).went_off(off),
            Effect::CameUp(host, came, woken) => {
                let record = self.host_mut(&host);
                (record.came_up, record.woken) = (Some(came), woken);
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
            Effect::Late(host, by) => keep(&mut self.host_mut(&host).estimate_errors, by),
            Effect::WentDown(host, at, guests) => {
                for guest in &guests {
                    let mut beside = guests.clone();
                    beside.remove(guest);
                    let what = GuestState::Stopped { how: StopCause::WithHost, beside };
                    self.guest_mut(*guest).happened(at, &host, what);
                }
            }
            Effect::BroughtUp(guest, brought) => self.guest_mut(guest).brought_up = brought,
            Effect::StartedOnRequest(guest, is_so) => {
                self.guest_mut(guest).started_on_request = is_so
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
            Effect::Begun(job, due) => self.backups.begun(&job, due),
            Effect::Watched(until) => self.noted_before = until,
        }
    }

    /// No undo brings back a lease for a guest that was deleted, or stopped on request.
    fn forget_replaced_leases(&mut self, guest: Vmid) {
        for replaced in self.hosts.values_mut().flat_map(|record| record.undo_log.records_mut()) {
            replaced.leases.retain(|lease| lease.guest != Some(guest));
        }
    }

    fn moved(&mut self, guest: Vmid, to: &HostName) -> &mut GuestRecord {
        let record = self.guest_mut(guest);
        (record.not_moved, record.fenced_host) = (None, None);
        if let Some(last) = &mut record.last {
            last.host = to.clone();
        }
        record
    }

    fn note_blocked(&mut self, at: Timestamp, key: BlockKey, sentence: &str) -> &mut BlockRecord {
        let standing =
            self.blocked.entry(key).or_insert(BlockRecord { since: at, ..BlockRecord::default() });
        (standing.reported_at, standing.sentence) = (at, sentence.into());
        standing
    }

    fn progress(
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
                    before.in_flight.get(request_id).map(|asked| &asked.request)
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
