//! The record of a guest: the last thing that happened to it, and where it belongs.
//!
//! A guest that ran when its host went down, or that `spot` stopped, is started again. A guest that
//! stopped in any other way stays off until it is started manually. So the last start or stop of
//! every guest is kept, whether `spot` caused it or not.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::request::Migration;
use spot_model::{GuestKind, HostName, Mac, Vmid};

use super::entry::{ScriptRun, StopCause};
use super::failure::{AttemptKind, Failure};
use super::harm::Harm;
use super::learned::{LastMigration, keep_sample};
use super::maintenance::MaintenanceRun;
use super::not_moved::NotMoved;
use super::{LATE_STOP_WITHIN, RESTART_WITHIN};

/// How long `spot down --guest` waits for something that is in its way, such as a lock.
const STOP_REQUEST_LASTS: Duration = Duration::from_mins(5);

/// The last thing that happened to a guest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastGuestEvent {
    pub at: Timestamp,
    pub host: HostName,
    pub what: GuestState,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GuestState {
    Runs,
    /// With its host, or by `spot`: it will be started again.
    Stopped {
        how: StopCause,
        /// The guests that ran there together with it: there is room for all of them.
        #[serde(default)]
        beside: BTreeSet<Vmid>,
    },
    /// Shut down by a person, another program or from inside, or it died: it stays off.
    Off,
    /// It only ran for a hook script, or for a request and its host has slept since. Like a guest
    /// that never ran, it is started when it is requested or needed.
    OffAfterRequest,
}

/// Why a guest ran last. This decides whether it is started again with its host: a request must not
/// make a guest come back that would otherwise have stayed off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunOrigin {
    /// When the guest started, it was due to come back with its host anyway.
    DueBack,
    /// The guest runs only because it was requested. Unlike a start in PVE, that does not make it
    /// come back with its host later.
    Request,
    /// That request has ended, and `spot` has stopped the guest for the sleep of its host.
    EndedRequest,
}

/// Where a person or another program last put a guest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Home {
    pub host: HostName,
    /// `None`: it was there when first seen.
    pub since: Option<Timestamp>,
}

/// The last run of a guest, if a person ended it. If they start the guest again soon, that counts
/// as the same run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlierRun {
    pub began: Timestamp,
    pub started_manually: bool,
    pub ended: Timestamp,
}

/// `spot down --guest`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StopRequest {
    pub by: String,
    pub since: Timestamp,
    /// The guest was due back before it was requested, so it returns with the next window.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub returns: bool,
}

impl StopRequest {
    /// Whether this request may have caused a shutdown that ends `at` this time.
    pub fn explains_stop(&self, at: Timestamp) -> bool {
        at < self.expires() + LATE_STOP_WITHIN
    }

    /// When the request is given up if the shutdown has not begun. A later shutdown would surprise
    /// the user.
    pub fn expires(&self) -> Timestamp {
        self.since + STOP_REQUEST_LASTS
    }
}

/// What is remembered of a guest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct GuestRecord {
    /// Kept because PVE forgets it 5 minutes after the guest's host went off.
    pub name: Option<String>,
    /// Set if another guest has the same name, and is the one that is meant by it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name_means: Option<Vmid>,
    pub kind: Option<GuestKind>,
    pub memory_bytes: Option<u64>,
    /// Its network cards, if its configuration has ever been read.
    pub macs: BTreeSet<Mac>,
    /// The fixed addresses of those cards in PVE's configuration.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub addresses: BTreeMap<std::net::Ipv4Addr, Mac>,
    /// The addresses of storage servers for which one of those cards was the last to answer.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub answered: BTreeMap<std::net::Ipv4Addr, Mac>,
    /// Where PVE saves its memory, if its rule hibernates it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state_storage: Option<String>,
    /// Whether it has "Start at boot", if its rule hibernates it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub onboot: bool,
    /// `None`: it was never seen to run.
    pub last: Option<LastGuestEvent>,
    /// `spot` began its last run because a person or a door asked for this very guest.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub started_on_request: bool,
    /// `None`: the run is treated like one that somebody started in PVE.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run_origin: Option<RunOrigin>,
    /// It runs, and was resumed from a hibernation by `spot` for this run.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_resumed: bool,
    /// Its last run was only for a backup: `spot` had hibernated it, and resumed it for that.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub resumed_for_backup: bool,
    /// Set if its last run was one for maintenance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub maintenance: Option<MaintenanceRun>,
    /// Set if a hook script began its present run, until it is requested or moves.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub script_run: Option<ScriptRun>,
    /// When hook scripts last started it; the newest last.
    #[serde(skip_serializing_if = "VecDeque::is_empty")]
    pub script_starts: VecDeque<Timestamp>,
    /// The command that is to end its last run, or has ended it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stop_request: Option<StopRequest>,
    /// Its last start was by a person or another program.
    pub started_manually: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub earlier_run: Option<EarlierRun>,
    /// Why `spot` has asked it to stop instead of migrating it, until it starts or moves again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_moved: Option<NotMoved>,
    /// The sleeping host that the HA manager has fenced to take it from there, and when.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fenced_host: Option<(HostName, Timestamp)>,
    /// The host for whose test wake it was moved or stopped, and when.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub left_for_test: Option<(HostName, Timestamp)>,
    /// When a lock was last removed that had kept it from starting after the loss of its host.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unlocked_at: Option<Timestamp>,
    pub home: Option<Home>,
    /// Its last migration by `spot`, unless it has been moved since.
    pub placed: Option<LastMigration>,
    pub failures: BTreeMap<AttemptKind, Failure>,
    /// Its harmful moves, by their target.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub harms: BTreeMap<HostName, Harm>,
}

impl GuestRecord {
    /// Whether it ran until its host went down or `spot` stopped it.
    pub fn should_run(&self) -> bool {
        self.stopped().is_some()
    }

    /// Whether it runs, or is down only because of its host or of `spot`.
    pub fn is_in_service(&self) -> bool {
        self.runs().is_some() || self.should_run()
    }

    /// Whether the guest runs or ran only because of a request, and so does not come back with its
    /// host.
    pub fn is_only_requested(&self) -> bool {
        matches!(self.run_origin, Some(RunOrigin::Request | RunOrigin::EndedRequest))
    }

    /// Whether it runs only for a backup, and is to be hibernated again afterwards.
    pub fn runs_for_backup(&self) -> bool {
        self.resumed_for_backup && self.runs().is_some()
    }

    pub fn is_off_after_request(&self) -> bool {
        self.last.as_ref().is_some_and(|last| last.what == GuestState::OffAfterRequest)
    }

    /// The `spot down --guest` that has stopped the guest until the next window of its host.
    pub fn stopped_by_command(&self) -> Option<&StopRequest> {
        self.stop_request.as_ref().filter(|stop| stop.returns && self.should_run())
    }

    /// The command for which it is to be shut down now. As in PVE, that is tried only once.
    pub fn pending_stop(&self, now: Timestamp) -> Option<&StopRequest> {
        if self.runs().is_none() || self.failures.contains_key(&AttemptKind::Guest) {
            return None;
        }
        self.stop_request.as_ref().filter(|stop| now < stop.expires())
    }

    /// When it last started or stopped; `None` if it was never seen to run.
    pub fn last_event_at(&self) -> Option<Timestamp> {
        self.last.as_ref().map(|last| last.at)
    }

    /// How it stopped, if it will be started again.
    pub fn stopped(&self) -> Option<(&LastGuestEvent, StopCause)> {
        let last = self.last.as_ref()?;
        match &last.what {
            GuestState::Stopped { how, .. } => Some((last, *how)),
            GuestState::Runs | GuestState::Off | GuestState::OffAfterRequest => None,
        }
    }

    /// When it last arrived on its host, whoever moved it.
    pub fn arrived(&self) -> Option<Timestamp> {
        let moved = self.placed.as_ref().map(|placed| placed.at);
        moved.max(self.home.as_ref().and_then(|home| home.since))
    }

    /// When the guest was shut down manually, if that happened at or after `since` and it is still
    /// off.
    pub fn manual_stop_since(&self, since: Timestamp) -> Option<Timestamp> {
        let last = self.last.as_ref().filter(|last| last.what == GuestState::Off)?;
        (last.at >= since).then_some(last.at)
    }

    /// The last start of the guest, if it has not stopped since.
    pub fn runs(&self) -> Option<&LastGuestEvent> {
        self.last.as_ref().filter(|last| last.what == GuestState::Runs)
    }

    /// Whether a person who starts it `at` this time only restarts it.
    pub fn is_restarted_at(&self, at: Timestamp) -> bool {
        self.earlier_run.is_some_and(|run| at <= run.ended + RESTART_WITHIN)
    }

    /// The run that its present one continues, if a person has only restarted it.
    pub fn continued_run(&self) -> Option<EarlierRun> {
        let started = self.runs()?.at;
        if self.started_manually && self.is_restarted_at(started) { self.earlier_run } else { None }
    }

    /// When its present run began, and whether a person started that. Restarts do not count.
    pub fn run_began(&self) -> Option<(Timestamp, bool)> {
        match self.continued_run() {
            Some(earlier) => Some((earlier.began, earlier.started_manually)),
            None => Some((self.runs()?.at, self.started_manually)),
        }
    }

    /// Its harmful moves since it last ran, with their targets.
    pub fn harms_since_it_ran(&self) -> impl Iterator<Item = (&HostName, &Harm)> {
        let stopped_at = self.last_event_at();
        self.harms.iter().filter(move |(_, harm)| {
            self.runs().is_none() && stopped_at.is_none_or(|at| harm.at >= at)
        })
    }

    /// The record of the guest's harmful move to `host`, if the guest has not run since.
    pub fn stranded_on(&self, host: &HostName) -> Option<&Harm> {
        self.harms_since_it_ran().find(|(target, _)| *target == host).map(|(_, harm)| harm)
    }

    pub(super) fn failed(
        &mut self,
        at: Timestamp,
        tried: AttemptKind,
        because: Option<String>,
        to: Option<HostName>,
    ) {
        let before = self.failures.get(&tried).filter(|before| before.to == to);
        let failure = Failure { to, ..Failure::again(before, at, because) };
        self.failures.insert(tried, failure);
    }

    /// Marks a guest that only ran for a request as staying off. That happens once its host is off,
    /// because until then the sleep may be called off and the guest started again.
    pub(super) fn end_requested_run(&mut self) {
        self.run_origin = None;
        self.not_moved = None;
        if let Some(last) = &mut self.last {
            last.what = GuestState::OffAfterRequest;
        }
    }

    /// Records that the guest was seen to run. Without a `host`, it is still on its last one.
    pub(super) fn started(&mut self, at: Timestamp, host: Option<&HostName>, by_others: bool) {
        self.started_manually = by_others;
        self.resumed_for_backup = self.runs_for_backup();

        let last_host = self.last.as_ref().map(|last| &last.host);
        let Some(host) = host.or(last_host).cloned() else { return };
        self.home.get_or_insert(Home { host: host.clone(), since: None });
        self.set_state(at, &host, GuestState::Runs);

        // A move of the stopped guest is harmless if it starts there after all.
        self.harms.retain(|to, harm| *to != host || harm.how != Migration::Offline);
    }

    pub(super) fn started_by_script(&mut self, at: Timestamp, run: ScriptRun) {
        self.script_run = Some(run);
        keep_sample(&mut self.script_starts, at);
    }

    /// PVE could not start the guest at boot. It is recorded as stopped with its host, so that
    /// `spot` starts it later.
    pub(super) fn start_at_boot_failed(&mut self, at: Timestamp, host: &HostName) {
        let beside = match self.last.take().map(|last| last.what) {
            Some(GuestState::Stopped { beside, .. }) => beside,
            Some(GuestState::Runs | GuestState::Off | GuestState::OffAfterRequest) | None => {
                BTreeSet::new()
            }
        };
        self.set_state(at, host, GuestState::Stopped { how: StopCause::WithHost, beside });
    }

    pub(super) fn stop_requested(&mut self, request: StopRequest) {
        self.stop_request = Some(request);
        self.failures.remove(&AttemptKind::Guest);
        self.failures.remove(&AttemptKind::Stop);
    }

    /// Records a start or a stop. Earlier failures no longer count after that.
    pub(super) fn set_state(&mut self, at: Timestamp, host: &HostName, what: GuestState) {
        // This step and `run_began` below read the previous state, so `last` is replaced after
        // them.
        let what = self.apply_stop_request(at, what);
        if what == GuestState::Off {
            self.run_origin = None;
        }

        self.earlier_run = match what {
            GuestState::Runs => self.earlier_run,
            GuestState::Stopped { .. } | GuestState::OffAfterRequest => None,
            GuestState::Off => self.run_began().map(|(began, started_manually)| EarlierRun {
                began,
                started_manually,
                ended: at,
            }),
        };

        self.is_resumed =
            what == GuestState::Runs && matches!(self.stopped(), Some((_, StopCause::Hibernated)));
        self.not_moved = None;
        self.maintenance = None;
        self.script_run = None;
        self.last = Some(LastGuestEvent { at, host: host.clone(), what });
        self.failures.remove(&AttemptKind::Guest);
        self.failures.remove(&AttemptKind::Arrival);
    }

    /// The state that a guest really gets, given a `spot down --guest` for it. Drops that request
    /// if it no longer applies.
    fn apply_stop_request(&mut self, at: Timestamp, state: GuestState) -> GuestState {
        let is_requested_stop = state != GuestState::Runs && self.pending_stop(at).is_some();
        let is_stop_by_spot =
            matches!(state, GuestState::Stopped { how, .. } if how != StopCause::WithHost);
        let request = self.stop_request.as_ref().filter(|request| request.explains_stop(at));
        let request_allows_return = request.is_some_and(|request| request.returns);

        // A request ends with the run that it was for.
        if self.runs().is_none() {
            self.stop_request = None;
        }

        // The guest is stopped only until its usual hours, and the request is kept to show that.
        if request_allows_return && (is_requested_stop || is_stop_by_spot) {
            return state;
        }
        // The guest stays off as requested, even if its host went down before its own shutdown.
        if is_requested_stop {
            return GuestState::Off;
        }

        // The request has not caused this stop, so it no longer applies.
        if matches!(state, GuestState::Stopped { .. }) {
            self.stop_request = None;
        }
        state
    }
}
