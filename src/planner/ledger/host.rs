//! The record of a host, and how it changes.
//!
//! Five facts decide about a host: when it came up, when and how it went off, its leases, whether
//! its schedule is paused, and whether a person has drained or frozen it. The rest is the progress
//! of its present boot, and facts that PVE forgets.

mod drains;
mod pauses;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_model::{CpuModel, Equipment, HookRun, Vmid};

pub use self::drains::{DrainCommand, HoldRecord, HostHold};
use super::WAKE_EXPLAINS_BOOT_FOR;
use super::declined::DeclinedPowerOff;
use super::ended_wakes::EndedWakes;
use super::energy::MonthlyEnergy;
use super::entry::{BootCause, Entry, LeaveCause, Wants};
use super::failure::{AttemptKind, Failure};
use super::hooks::HookRecord;
use super::learned::{ExpectedWake, keep_sample};
use super::lease::Lease;
use super::off_booking::OffBooking;
use super::off_times::OffTimes;
use super::on_periods::OnPeriods;
use super::pause::{Pause, PausedBy};
use super::undo_log::UndoLog;
use super::upkeep::UpkeepRecord;
use super::wake_card::WakeCardRecord;

/// The last known state of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Presence {
    #[default]
    Unseen,
    On,
    /// Off after an orderly shutdown.
    Off,
    /// It left the cluster without a shutdown.
    Lost,
}

/// When and how a host went off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OffRecord {
    pub at: Timestamp,
    pub by: LeaveCause,
    /// When it had left the cluster; with guests that stop slowly that is minutes later.
    pub gone: Option<Timestamp>,
    /// The host was shut down manually while the cluster lost its quorum. It counts as lost until
    /// the majority has seen it leave.
    #[serde(default)]
    pub in_order: bool,
}

impl OffRecord {
    /// Whether a person or another program shut it down.
    pub fn is_manual(&self) -> bool {
        self.by == LeaveCause::ByOthers || self.in_order
    }

    /// Whether nobody meant it to be off: it was lost, or a UPS shut it down.
    pub fn is_unwanted(&self) -> bool {
        matches!(self.by, LeaveCause::Vanished | LeaveCause::OnBattery) && !self.in_order
    }

    /// When the host had left the cluster before the boot at `booted`. If its leaving was noticed
    /// only after that boot, or not at all, `at` is used instead.
    pub fn gone(&self, booted: Timestamp) -> Timestamp {
        self.gone.filter(|gone| *gone <= booted).unwrap_or(self.at)
    }
}

/// A lease that another person or program ended, so that its holder can be notified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EndedLease {
    pub at: Timestamp,
    pub by: String,
    pub ended_by: String,
}

/// When a way to wake a host, such as a smart plug, was last tried, and whether the host woke.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WayAttempt {
    pub at: Timestamp,
    pub woke: bool,
}

/// What is remembered of a host.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct HostRecord {
    /// When it came up; a short interruption does not count.
    #[serde(rename = "came")]
    pub came_up: Option<Timestamp>,
    /// `None` while it is on. It stays set until the host has reported when it booted.
    pub off: Option<OffRecord>,
    pub leases: Vec<Lease>,
    /// The leases of jobs that ran out since a person last switched it off; the newest last.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub lapsed: Vec<Lease>,
    /// Whether the host has had a lease since `spot` last powered it off.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub was_asked_for: bool,
    /// Leases that begin later.
    pub bookings: Vec<Lease>,
    /// The times in which it is booked to be off, until they are over.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub off_bookings: Vec<OffBooking>,
    /// When the last of `off_bookings` ran out. A window that opened during that booking was
    /// skipped, so it does not count as the next window that ends a pause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_booked_off: Option<Timestamp>,
    /// The leases that somebody other than their holder ended most recently.
    pub ended: Vec<EndedLease>,
    /// The pauses of its schedule: one for each author, the newest last.
    pub pauses: Vec<Pause>,
    /// When the last pause with a named end ran out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_timed_pause: Option<Timestamp>,
    #[serde(skip_serializing_if = "UndoLog::is_empty")]
    pub undo_log: UndoLog,
    /// The commands behind its drain. Read them through [`HostRecord::drain_commands`].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub drains: Vec<DrainCommand>,
    /// Set once the manual shutdown that is recorded in `off` no longer keeps the host off.
    pub shutdown_ended: bool,
    /// When a login was first seen since there was none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub login_since: Option<Timestamp>,
    /// When it was first seen to send data of its own, since it last sent none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sends_since: Option<Timestamp>,
    /// Its freeze, or else its drain.
    #[serde(rename = "mark")]
    pub hold: Option<HoldRecord>,
    /// The drain of a host that is also frozen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub drain_during_freeze: Option<HoldRecord>,
    /// The job whose program may reboot it during its drain.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rebooted_by: Option<String>,
    /// Who asked for the test wake that is under way.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tested_by: Option<String>,
    /// Whether it is a member of the cluster.
    pub member: bool,
    /// When `member` last changed; `None` if the host was never seen.
    pub since: Option<Timestamp>,
    /// When it had joined the cluster before it was lost. It is dropped once the host is known to
    /// have booted since. Read it through [`HostRecord::kept_running_since`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub joined_before_loss: Option<Timestamp>,
    /// When its API first answered with quorum after it joined the cluster.
    pub answering: Option<Timestamp>,
    /// When a second answer confirmed that, so that the host may take guests.
    pub ready: Option<Timestamp>,
    /// When it booted, by the uptime it reported itself.
    pub booted: Option<Timestamp>,
    /// When it last booted after a probable reset by the watchdog of the HA manager.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reset_by_watchdog: Option<Timestamp>,
    /// When the last wake-up packet was sent.
    #[serde(rename = "called")]
    pub last_wake_packet: Option<Timestamp>,
    #[serde(skip_serializing_if = "EndedWakes::is_empty")]
    pub ended_wakes: EndedWakes,
    /// Its last wake failed because no packet could be sent, and that is still impossible.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub awaits_sender: bool,
    /// When `spot` last switched a smart plug of the host on again that it had switched off for a
    /// wake. The returning power may start the host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "socket_restored")]
    pub plug_restored: Option<Timestamp>,
    /// The fingerprint of the wake settings with which it was seen to wake.
    pub proof: Option<String>,
    pub proven_at: Option<Timestamp>,
    pub unproven_because: Option<String>,
    #[serde(skip_serializing_if = "WakeCardRecord::is_empty")]
    pub card: WakeCardRecord,
    #[serde(skip_serializing_if = "UpkeepRecord::is_empty")]
    pub upkeep: UpkeepRecord,
    pub failures: BTreeMap<AttemptKind, Failure>,
    /// The last refusal to switch it off, since it came up.
    pub declined: Option<DeclinedPowerOff>,
    #[serde(skip_serializing_if = "HookRecord::is_empty")]
    pub hooks: HookRecord,
    /// corosync's config_version when it left.
    pub config_version_at_leave: Option<u64>,
    /// Seconds from the first wake-up packet until it was ready; the newest last.
    pub boots: VecDeque<u64>,
    /// Seconds from a power-off by `spot` until it had left the cluster; the newest last.
    pub shutdowns: VecDeque<u64>,
    /// Seconds from ready until PVE had started the "Start at boot" guests, at its last wake.
    pub startup_seconds: u64,
    /// The most devices of each PCI mapping that its VMs have held together, if more than one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub mapped_devices: BTreeMap<String, u32>,
    /// When it left after its latest power-offs by `spot`; the newest last.
    #[serde(skip_serializing_if = "VecDeque::is_empty")]
    pub power_offs: VecDeque<Timestamp>,
    pub processor: Option<CpuModel>,
    /// Its architecture, version of PVE and bridges. They are kept because guests are planned for a
    /// host while it is off.
    pub equipment: Equipment,
    pub memory_bytes: Option<u64>,
    /// The storages for guests that were not active when it last became ready.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub missing_storages: BTreeSet<String>,
    /// The periods in which it was on because guests had no room elsewhere.
    #[serde(rename = "spells")]
    pub on_periods: OnPeriods,
    /// The measured speed of its migrations, in bytes per second.
    pub link_pace: Option<u64>,
    /// The current wake ahead of a window.
    pub expected: Option<ExpectedWake>,
    /// By how many seconds wakes took longer than estimated, negative if shorter; the newest last.
    pub estimate_errors: VecDeque<i64>,
    /// How long it was seen off.
    #[serde(rename = "rests")]
    pub off_times: OffTimes,
    /// Whether the host came up without a person: `spot` woke it, or the power returned after an
    /// outage.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub woken: bool,
    /// The last attempt of each way to wake the host, keyed by the name of the way in its policy.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub ways: BTreeMap<String, WayAttempt>,
    #[serde(skip_serializing_if = "MonthlyEnergy::is_empty")]
    pub energy: MonthlyEnergy,
}

impl HostRecord {
    pub fn presence(&self) -> Presence {
        match (self.since, self.member, self.off) {
            (None, _, _) => Presence::Unseen,
            (Some(_), true, _) => Presence::On,
            (Some(_), false, Some(OffRecord { by: LeaveCause::Vanished, .. })) => Presence::Lost,
            (Some(_), false, _) => Presence::Off,
        }
    }

    /// When it went down although nobody meant it to be off. That is known until its next boot is
    /// explained.
    pub fn lost_at(&self) -> Option<Timestamp> {
        self.off.filter(|off| off.is_unwanted()).map(|off| off.at)
    }

    /// Whether it has left the cluster without a shutdown, and so may still be running.
    pub fn is_out_of_reach(&self) -> bool {
        self.presence() == Presence::Lost && self.off.is_some_and(|off| !off.in_order)
    }

    /// Since when a host has been on that was out of reach in between, and kept running.
    pub fn kept_running_since(&self) -> Option<Timestamp> {
        if self.member && !self.is_boot_undecided() { self.joined_before_loss } else { None }
    }

    /// Whether the cause of its boot is not decided yet. That is also so while it is off.
    pub fn is_boot_undecided(&self) -> bool {
        self.off.is_some() || self.came_up.is_none()
    }

    /// Whether its `before_off` has begun, and it has not gone off since.
    pub fn prepares_sleep(&self) -> bool {
        self.hooks.prepared.is_some() && self.ready.is_some()
    }

    /// When it was shut down manually, as long as that keeps it off.
    pub fn manual_shutdown(&self) -> Option<Timestamp> {
        self.off.filter(|off| off.is_manual() && !self.shutdown_ended).map(|off| off.at)
    }

    /// Whether `spot down`, idleness or a manual shutdown has paused its schedule.
    pub fn is_paused(&self) -> bool {
        !self.pauses.is_empty() || self.manual_shutdown().is_some()
    }

    pub(super) fn went_off(&mut self, off: OffRecord) {
        let is_new_shutdown = self.off.is_none_or(|known| known.at != off.at);
        if is_new_shutdown {
            self.shutdown_ended = false;
        }
        self.off = Some(off);
    }

    /// The end of the booking that keeps it off `at` that time, and of those that follow at once.
    pub fn booked_off_until(&self, at: Timestamp) -> Option<Timestamp> {
        let end = self
            .off_bookings
            .iter()
            .filter(|booking| booking.covers(at))
            .map(|booking| booking.until)
            .max()?;
        Some(self.booked_off_until(end).unwrap_or(end))
    }

    /// The `end` of a window that is open `at` that time, or the beginning of a booking to be off
    /// if that comes first.
    pub fn end_before_booking(&self, at: Timestamp, end: Timestamp) -> Timestamp {
        self.off_bookings
            .iter()
            .map(|booking| booking.from)
            .filter(|from| *from > at)
            .fold(end, Timestamp::min)
    }

    /// The pauses of `spot down`.
    pub fn downs(&self) -> impl Iterator<Item = &Pause> {
        self.pauses.iter().filter(|pause| pause.is_command())
    }

    pub fn latest_down(&self) -> Option<&Pause> {
        self.downs().max_by_key(|pause| pause.since)
    }

    /// When a person last paused its schedule with `spot down`.
    pub fn down_since(&self) -> Option<Timestamp> {
        self.latest_down().map(|pause| pause.since)
    }

    /// Whether its latest `spot down` was given in its present boot. An earlier one still pauses
    /// its schedule, but has been carried out, and says nothing about another power-off.
    pub fn is_sent_off_since_boot(&self) -> bool {
        self.down_since() >= self.booted.max(self.came_up)
    }

    /// When its schedule was last paused, by a person or by idleness.
    pub fn paused_since(&self) -> Option<Timestamp> {
        self.pauses.iter().map(|pause| pause.since).max()
    }

    /// Whether its schedule is paused until a time that a person named.
    pub fn pause_has_named_end(&self) -> bool {
        self.pauses.iter().any(|pause| pause.until.is_some())
    }

    /// Whether the host has stayed on ever since this `spot down`. Only then can anybody undo the
    /// command, and only then does an undo bring back the leases that it ended.
    pub fn has_stayed_on_since(&self, down: &Pause) -> bool {
        self.member && self.since.is_none_or(|joined| joined <= down.since)
    }

    /// How often `spot` has powered it off since then.
    pub fn power_offs_since(&self, since: Timestamp) -> usize {
        self.power_offs.iter().filter(|at| **at >= since).count()
    }

    pub fn failure(&self, tried: AttemptKind) -> Option<&Failure> {
        self.failures.get(&tried)
    }

    /// Whether the host was seen to wake with the wake settings of this fingerprint. `vouched`
    /// means that the policy claims that it wakes; the claim counts only while the ledger has
    /// neither a proof nor a reason for doubt.
    pub fn proven(&self, fingerprint: &str, vouched: bool) -> bool {
        match &self.proof {
            Some(proof) => proof == fingerprint,
            None => vouched && self.unproven_because.is_none(),
        }
    }

    /// Whether its present boot followed a wake by `spot`, but not closely enough to prove it.
    pub fn came_up_late_in_wake(&self) -> bool {
        let Some((booted, sent)) = self.booted.zip(self.last_wake_packet) else { return false };
        self.member
            && self.woken
            && booted <= sent + WAKE_EXPLAINS_BOOT_FOR
            && self.proven_at.is_none_or(|proven_at| proven_at < booted)
    }

    /// The boot time to plan with: the longest of the recent boots.
    pub fn boot_seconds(&self) -> Option<u64> {
        self.boots.iter().copied().max()
    }

    /// How much longer than estimated its latest wakes took; the next estimate adds this.
    pub fn late_seconds(&self) -> u64 {
        /// The number of latest estimates considered.
        const ESTIMATES_CONSIDERED: usize = 5;

        self.estimate_errors
            .iter()
            .rev()
            .take(ESTIMATES_CONSIDERED)
            .copied()
            .max()
            .map_or(0, |worst| u64::try_from(worst).unwrap_or(0))
    }

    /// Maintains `lapsed`: the leases of jobs that ran out by themselves. A job may take such a
    /// lease again, unless a person has switched the host off since.
    fn note_lapsed_leases(&mut self, at: Timestamp, entry: &Entry) {
        const KEPT: usize = 50;

        if let Entry::LeaseEnded { by: Some(by), ended_by: None, .. } = entry {
            let ran_out = self.leases.iter().filter(|lease| {
                lease.by == *by
                    && lease.job_user().is_some()
                    && lease.until.is_some_and(|until| until <= at)
            });
            self.lapsed.extend(ran_out.cloned());
            self.lapsed.drain(..self.lapsed.len().saturating_sub(KEPT));
        } else if let Entry::LeaseOrPause { wants: Wants::On, by, .. } = entry {
            self.lapsed.retain(|lease| lease.by != *by);
        } else if let Entry::LeaseOrPause { wants: Wants::Off, .. }
        | Entry::HostLeft { leaving: LeaveCause::ByOthers, .. } = entry
        {
            self.lapsed.clear();
        }
    }

    /// Applies the entries that concern this host alone.
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "`Ledger::write` names every entry, and passes only these on"
    )]
    pub(super) fn apply(&mut self, at: Timestamp, entry: &Entry) {
        // This comes first, because it copies leases that the entry is about to remove.
        self.note_lapsed_leases(at, entry);

        match entry {
            Entry::LeaseOrPause { wants: Wants::Off, until, by, tag, restored_since, .. } => {
                let pause = Pause {
                    by: PausedBy::from(by.clone()),
                    since: restored_since.unwrap_or(at),
                    until: *until,
                    command: tag.command,
                };
                self.add_pause(pause, restored_since.is_some());
                self.note_command(entry);
            }
            Entry::LeaseOrPause { .. } => {
                self.leases.extend(entry.lease(at));
                self.note_command(entry);
            }

            Entry::HostJoined { same_boot, .. } => self.joined(at, *same_boot),
            Entry::HostUp { how, booted, .. } => self.boot_decided(*how, *booted),
            Entry::HostLeft { seconds, leaving, .. } => self.left(at, *leaving, *seconds),

            Entry::LeaseEnded { by: None, guest: None, .. } => {
                self.leases.clear();
                self.pauses.clear();
            }
            Entry::LeaseEnded { by, guest, ended_by, .. } => {
                self.end_leases(at, by.as_deref(), *guest, ended_by.as_deref());
            }
            Entry::LeaseExtended { by, guest, until, .. } => self.extend_leases(by, *guest, *until),
            Entry::OffBooked { booking, .. } => self.off_bookings.push(booking.clone()),
            Entry::OffBookingEnded { booking, .. } => self.end_off_booking(at, booking),
            Entry::LeaseBooked { lease, .. } => self.bookings.push(lease.clone()),
            Entry::BookingEnded { by, from, guest, .. } => {
                self.bookings.retain(|booking| {
                    booking.by != *by || booking.since != *from || booking.guest != *guest
                });
            }
            Entry::ScheduleResumed { only, .. } => self.resume_schedule(at, only.as_ref()),
            Entry::ShutdownEnded { .. } => self.shutdown_ended = true,

            Entry::DrainRequested { by, command, .. } => self.add_drain(at, by, *command),
            Entry::Frozen { by, .. } => self.freeze(at, by),
            Entry::RebootExpected { by, .. } => self.rebooted_by = Some(by.clone()),
            Entry::RebootNoLongerExpected { .. } => self.rebooted_by = None,
            Entry::DrainReleased { only: Some(command), .. } => self.remove_drain(*command),
            Entry::DrainReleased { only: None, .. } => self.end_drain(),
            Entry::Unfrozen { .. } => self.unfreeze(),

            Entry::MappingShared { mapping, devices, .. } => {
                self.mapped_devices.insert(mapping.clone(), *devices);
            }
            Entry::HostEquipped { equipment, .. } => self.equipment = equipment.clone(),
            Entry::HostProcessor { processor, .. } => self.processor = Some(processor.clone()),
            Entry::HostAnswered { uptime_seconds, processor, memory_bytes, .. } => {
                self.memory_bytes = memory_bytes.or(self.memory_bytes);
                self.processor = processor.clone().or(self.processor.take());
                self.answering = Some(at);
                let uptime = i64::try_from(*uptime_seconds).unwrap_or(i64::MAX);
                self.booted = at.checked_sub(jiff::SignedDuration::from_secs(uptime)).ok();
            }
            Entry::HostReady { boot_seconds, .. } => {
                self.ready = Some(at);
                self.failures.remove(&AttemptKind::Wake);
                if let Some(seconds) = boot_seconds {
                    keep_sample(&mut self.boots, *seconds);
                }
            }
            Entry::StoragesMissing { storages, .. } => self.missing_storages.clone_from(storages),

            Entry::PoolNeeds { .. } => self.on_periods.begin(at),
            Entry::PoolSpares { since, .. } => self.on_periods.end(*since),
            Entry::WakeEstimated { policy, opens, boot_seconds, guests, move_seconds, .. } => {
                self.expected = Some(ExpectedWake {
                    policy: policy.clone(),
                    opens: *opens,
                    began: at,
                    boot_seconds: *boot_seconds,
                    guests: *guests,
                    move_seconds: *move_seconds,
                    served: false,
                });
            }
            Entry::StartupMeasured { seconds, .. } => self.startup_seconds = *seconds,
            Entry::WakeServed { .. } => {
                if let Some(wake) = &mut self.expected {
                    wake.served = true;
                }
            }

            Entry::WakeProven { print, .. } => {
                self.set_proof(print);
                self.proven_at = Some(at);
                self.card.host_woke();
            }
            Entry::WakeVouched { print, .. } => self.set_proof(print),
            Entry::WakeCardSeen { card, wol, .. } => self.card.seen(card, *wol),
            Entry::LoginsChanged { logged_in, .. } => self.login_since = logged_in.then_some(at),
            Entry::TrafficChanged { sends, .. } => self.sends_since = sends.then_some(at),
            Entry::HealthSeen { health, .. } => self.upkeep.update(health.clone()),
            Entry::UpkeepTried { chore, until, .. } => self.upkeep.tried(*chore, *until),
            Entry::WayTried { way, woke, .. } => {
                self.ways.insert(way.clone(), WayAttempt { at, woke: *woke });
            }
            Entry::WakeUnproven { why, .. } => {
                self.proof = None;
                self.unproven_because = Some(why.clone());
            }
            Entry::SenderRestored { .. } => {
                self.awaits_sender = false;
                self.failures.remove(&AttemptKind::Wake);
            }
            Entry::WakeFailed { attempts, no_sender, .. } => {
                self.awaits_sender = *no_sender;
                let failure = Failure { times: *attempts, at, because: None, to: None };
                self.failures.insert(AttemptKind::Wake, failure);
                // The wake now includes a pause before its next attempt, so its duration must not
                // be used to correct later estimates.
                self.expected = None;
            }

            Entry::HookStarted { host, hook, point, after_on } => {
                let run =
                    HookRun { host: host.clone(), hook: hook.clone(), point: *point, since: at };
                self.hooks.started(run, after_on);
            }
            Entry::HookEnded { failure, .. } => self.hooks.ended(at, failure.as_ref()),
            Entry::HooksDue { hooks, .. } => self.hooks.became_due(hooks),
            Entry::PowerOffFailed { sentence, .. } => {
                self.failed(at, AttemptKind::PowerOff, Some(sentence.clone()));
            }
            Entry::DrainAbandoned { why, .. } => {
                self.failed(at, AttemptKind::AbandonedDrain, Some(why.clone()));
            }
            Entry::PowerOffDeclined { declined, .. } => {
                self.declined = Some(declined.clone());
            }
            other => debug_assert!(false, "{other:?} is not about one host alone"),
        }
    }

    fn joined(&mut self, at: Timestamp, same_boot: bool) {
        self.set_membership(at, true);
        if !same_boot {
            self.booted = None;
            self.on_periods.host_came_up(at);
        }
    }

    fn boot_decided(&mut self, how: BootCause, booted: Timestamp) {
        self.off = None;
        self.ended_wakes.clear();
        self.joined_before_loss.take_if(|joined| *joined < booted);
        if how == BootCause::Watchdog {
            self.reset_by_watchdog = Some(booted);
        }
    }

    fn left(&mut self, at: Timestamp, cause: LeaveCause, shutdown_seconds: Option<u64>) {
        if cause == LeaveCause::BySpot {
            keep_sample(&mut self.power_offs, at);
            self.was_asked_for = !self.leases.is_empty();
        }
        // A host that has vanished may only be out of reach.
        if cause != LeaveCause::Vanished {
            self.failures.remove(&AttemptKind::AbandonedDrain);
            self.joined_before_loss = None;
        } else if self.member {
            self.joined_before_loss = self.joined_before_loss.or(self.since);
        }

        self.set_membership(at, false);
        self.login_since = None;
        self.sends_since = None;
        self.expected = None;
        self.declined = None;
        self.failures.remove(&AttemptKind::PowerOff);
        self.hooks.drop_due();
        self.card.host_left();

        if let Some(seconds) = shutdown_seconds {
            keep_sample(&mut self.shutdowns, seconds);
        }
    }

    /// After each change of its membership, the host has to show anew that it is ready.
    fn set_membership(&mut self, at: Timestamp, is_member: bool) {
        self.member = is_member;
        self.since = Some(at);
        self.answering = None;
        self.ready = None;
    }

    fn set_proof(&mut self, fingerprint: &str) {
        self.proof = Some(fingerprint.to_owned());
        self.unproven_because = None;
    }

    /// Ends the leases for `guest` that `holder` has taken, or that anybody has taken.
    fn end_leases(
        &mut self,
        at: Timestamp,
        holder: Option<&str>,
        guest: Option<Vmid>,
        ended_by: Option<&str>,
    ) {
        let ends =
            |lease: &Lease| holder.is_none_or(|holder| lease.by == holder) && lease.guest == guest;
        let requested = self.leases.iter().find(|lease| ends(lease) && lease.origin.is_requested());

        // A job that reboots its host need not be told that this has ended its lease.
        if let Some(ended_by) = ended_by
            && let Some(lease) = requested
            && self.rebooted_by.as_ref() != Some(&lease.by)
        {
            // `ended` lists only the leases that were ended together, in this same instant.
            self.ended.retain(|earlier| earlier.at == at);
            self.ended.push(EndedLease { at, by: lease.by.clone(), ended_by: ended_by.to_owned() });
        }

        self.leases.retain(|lease| !ends(lease));
        if let (Some(holder), None) = (holder, ended_by) {
            self.undo_log.forget_job(holder);
        }
    }

    fn extend_leases(&mut self, holder: &str, guest: Option<Vmid>, until: Timestamp) {
        for lease in &mut self.leases {
            if lease.by == holder && lease.guest == guest {
                lease.until = Some(until);
            }
        }
    }

    fn end_off_booking(&mut self, at: Timestamp, ended: &OffBooking) {
        self.off_bookings.retain(|booking| booking != ended);
        if ended.until <= at {
            self.last_booked_off = self.last_booked_off.max(Some(ended.until));
        }
    }

    fn add_pause(&mut self, pause: Pause, is_restored: bool) {
        if pause.command.is_some() || is_restored {
            self.pauses.retain(|earlier| earlier.by != pause.by);
        } else {
            // A pause that `spot` itself has made replaces all others.
            self.pauses.clear();
        }
        self.pauses.push(pause);
    }

    /// Remembers what the command behind a new lease or pause has replaced.
    fn note_command(&mut self, entry: &Entry) {
        let Entry::LeaseOrPause { tag, restored_since: None, replaces, .. } = entry else { return };
        let Some(command) = tag.command else { return };

        let lease_commands = self.leases.iter().filter_map(|lease| lease.tag.command);
        let pause_commands = self.pauses.iter().filter_map(|pause| pause.command);
        self.undo_log.note(command, replaces, lease_commands.chain(pause_commands).collect());
    }

    /// The named ends of its pauses and bookings to be off, with the latest that have run out.
    pub fn ends_of_times_off(&self) -> impl Iterator<Item = Timestamp> {
        let bookings = self.off_bookings.iter().map(|booking| booking.until);
        let pauses = self.pauses.iter().filter_map(|pause| pause.until);
        bookings.chain(pauses).chain(self.last_booked_off).chain(self.last_timed_pause)
    }

    fn resume_schedule(&mut self, at: Timestamp, only: Option<&PausedBy>) {
        let ends = |pause: &mut Pause| only.is_none_or(|by| pause.by == *by);
        for pause in self.pauses.extract_if(.., ends) {
            let ran_out = pause.until.filter(|until| *until <= at);
            self.last_timed_pause = self.last_timed_pause.max(ran_out);
        }
    }

    pub(super) fn failed(&mut self, at: Timestamp, tried: AttemptKind, because: Option<String>) {
        let failure = Failure::again(self.failures.get(&tried), at, because);
        self.failures.insert(tried, failure);
    }
}
