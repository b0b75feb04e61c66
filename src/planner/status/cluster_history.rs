//! The history of each host for the timeline: its states, the leases, and what happened in between.
//!
//! It is read from the journal's entries and shows only what was observed. The first entry reveals
//! the state before it (a host that left had been on); otherwise that state is unknown.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::StateCode;
use spot_model::operation::{OperationEvent, OperationId, OperationStage};
use spot_model::request::Move;
use spot_model::{HostName, Vmid};

use super::week::OnTimes;
use crate::ledger::{Entry, LeaveCause, Wants};

/// The most events for one host; more would fill the timeline completely.
const MARKS: usize = 400;

/// The history since `from`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterHistory {
    pub from: Timestamp,
    pub tracks: BTreeMap<HostName, HostTrack>,
    /// Guests that left a host: migrated, or stopped by `spot`.
    pub departures: Vec<GuestDeparture>,
    /// The duration of the longest completed backup.
    pub backup: Option<Duration>,
    /// Running backups by UPID.
    pub backups: BTreeMap<String, Timestamp>,
    /// For what the hosts were on.
    pub on_times: OnTimes,
}

/// The history of one host.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HostTrack {
    /// In order; the last one continues.
    pub stretches: Vec<StatePeriod>,
    pub leases: Vec<LeasePeriod>,
    pub marks: Vec<TimelineMark>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatePeriod {
    pub state: StateCode,
    /// `None`: it began before the requested period.
    pub from: Option<Timestamp>,
    /// `None`: it continues.
    pub until: Option<Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeasePeriod {
    pub wants: Wants,
    pub by: String,
    pub guest: Option<Vmid>,
    pub from: Timestamp,
    /// `None`: it continues.
    pub until: Option<Timestamp>,
}

/// An event at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimelineMark {
    pub at: Timestamp,
    pub kind: MarkKind,
    pub sentence: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkKind {
    /// The host became ready for guests.
    Booted,
    /// A guest arrived, left or was stopped by `spot`.
    Guest,
    /// The safety check refused a request.
    Refused,
    /// A wake, a power-off or the host itself failed.
    Failed,
}

impl MarkKind {
    pub fn word(self) -> &'static str {
        match self {
            MarkKind::Booted => "boot",
            MarkKind::Guest => "guest",
            MarkKind::Refused => "refused",
            MarkKind::Failed => "failed",
        }
    }
}

/// A guest that left a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuestDeparture {
    pub guest: Vmid,
    pub host: HostName,
    pub at: Timestamp,
    /// Bytes per second, if the task's log contained the speed.
    pub pace: Option<u64>,
}

impl ClusterHistory {
    /// Reads `entries` since `from`, oldest first.
    pub fn of<'a>(
        from: Timestamp,
        entries: impl IntoIterator<Item = (Timestamp, &'a Entry)>,
    ) -> ClusterHistory {
        let mut past = ClusterHistory { from, ..ClusterHistory::default() };
        let mut open: BTreeMap<OperationId, Move> = BTreeMap::new();
        for (at, entry) in entries {
            past.take(at, entry, &mut open);
            past.on_times.take(at, entry);
        }
        past
    }

    fn track(&mut self, host: &HostName) -> &mut HostTrack {
        self.tracks.entry(host.clone()).or_default()
    }

    fn mark(&mut self, host: &HostName, at: Timestamp, kind: MarkKind, entry: &Entry) {
        let marks = &mut self.track(host).marks;
        if marks.len() < MARKS {
            marks.push(TimelineMark { at, kind, sentence: entry.to_string() });
        }
    }

    fn departs(&mut self, guest: Vmid, host: &HostName, at: Timestamp, pace: Option<u64>) {
        self.departures.push(GuestDeparture { guest, host: host.clone(), at, pace });
    }

    fn take(&mut self, at: Timestamp, entry: &Entry, open: &mut BTreeMap<OperationId, Move>) {
        use StateCode::{Lost, Off, On, ShuttingDown, Starting};
        match entry {
            Entry::BackupBegan { upid, started, .. } => {
                self.backups.insert(upid.clone(), *started);
            }
            Entry::BackupOver { upid, .. } => {
                let began = self.backups.remove(upid);
                let took = began.map(|began| at.duration_since(began).unsigned_abs());
                self.backup = self.backup.max(took);
            }
            Entry::HostJoined { host, first_look, .. } => {
                let before = (!first_look).then_some(Off);
                let track = self.track(host);
                // A wake ends when the host is ready, not when it joins the cluster.
                if track.state() != Some(Starting) {
                    track.becomes(On, at, before);
                }
            }
            Entry::HostReady { host, boot_seconds } => {
                self.track(host).becomes(On, at, None);
                if boot_seconds.is_some() {
                    self.mark(host, at, MarkKind::Booted, entry);
                }
            }
            Entry::HostLeft { host, leaving, .. } => {
                let before = (*leaving != LeaveCause::BeforeFirstLook).then_some(On);
                match leaving {
                    LeaveCause::BySpot
                    | LeaveCause::ByOthers
                    | LeaveCause::OnBattery
                    | LeaveCause::BeforeFirstLook => {
                        self.track(host).becomes(Off, at, before);
                    }
                    LeaveCause::Vanished => {
                        self.track(host).becomes(Lost, at, before);
                        self.mark(host, at, MarkKind::Failed, entry);
                    }
                }
            }
            Entry::WakeFailed { host, .. } => {
                self.track(host).unless_awake(at);
                self.mark(host, at, MarkKind::Failed, entry);
            }
            Entry::PowerOffFailed { host, .. } => {
                self.track(host).becomes(On, at, None);
                self.mark(host, at, MarkKind::Failed, entry);
            }
            Entry::Begun { id, purpose, .. } => {
                match purpose {
                    Move::Wake(host) => {
                        let track = self.track(host);
                        if !matches!(track.state(), Some(On | ShuttingDown)) {
                            track.becomes(Starting, at, Some(Off));
                        }
                    }
                    Move::PowerOff(host) => self.track(host).becomes(ShuttingDown, at, Some(On)),
                    Move::Drain(_) | Move::Place(..) | Move::Stop(..) => {}
                }
                open.insert(*id, purpose.clone());
            }
            Entry::Progress { id, event: OperationEvent::Ended { stage, .. } } => {
                let purpose = open.remove(id);
                match (purpose, stage) {
                    (Some(Move::Wake(host)), OperationStage::Failed | OperationStage::Dropped) => {
                        self.track(&host).unless_awake(at);
                    }
                    (
                        Some(Move::PowerOff(host)),
                        OperationStage::Failed | OperationStage::Dropped,
                    ) => {
                        let track = self.track(&host);
                        if track.state() == Some(ShuttingDown) {
                            track.becomes(On, at, None);
                        }
                    }
                    (_, _) => {}
                }
            }
            Entry::GuestMoved { guest, from, to, bytes, seconds, .. } => {
                let pace = bytes.zip(*seconds).and_then(|(bytes, s)| bytes.checked_div(s));
                self.departs(*guest, from, at, pace);
                self.mark(to, at, MarkKind::Guest, entry);
            }
            Entry::GuestMovedAway { to, .. } => self.mark(to, at, MarkKind::Guest, entry),
            Entry::GuestStopped { guest, host, .. } => {
                self.departs(*guest, host, at, None);
                self.mark(host, at, MarkKind::Guest, entry);
            }
            Entry::Refused { request, .. } => {
                if let Some(host) = request.hosts().first() {
                    self.mark(host, at, MarkKind::Refused, entry);
                }
            }
            Entry::LeaseOrPause { host, wants, by, guest, tag, .. } => {
                let (track, (wants, guest)) = (self.track(host), (*wants, *guest));
                track.end(at, |one| match wants {
                    Wants::On => one.wants == wants && one.by == *by && one.guest == guest,
                    Wants::Off => one.wants == wants && (tag.command.is_none() || one.by == *by),
                });
                track.leases.push(LeasePeriod {
                    wants,
                    by: by.clone(),
                    guest,
                    from: at,
                    until: None,
                });
            }
            Entry::LeaseEnded { host, by: None, guest: None, .. } => {
                self.track(host).end(at, |_| true)
            }
            Entry::LeaseEnded { host, by, guest, .. } => self.track(host).end(at, |one| {
                let theirs = by.as_ref().is_none_or(|by| one.by == *by);
                one.wants == Wants::On && theirs && one.guest == *guest
            }),
            Entry::DoorQuiet { host: Some(host), door, .. } => {
                self.track(host).end(at, |one| one.by == *door)
            }
            Entry::ScheduleResumed { host, only, .. } => {
                let only = only.clone().map(String::from);
                self.track(host).end(at, |period| {
                    period.wants == Wants::Off && only.as_ref().is_none_or(|by| period.by == *by)
                })
            }
            // The other entries do not appear on a timeline.
            _ => {}
        }
    }
}

impl HostTrack {
    fn state(&self) -> Option<StateCode> {
        self.stretches.last().map(|last| last.state.clone())
    }

    /// `before`: the state until now, if it is not yet known.
    fn becomes(&mut self, state: StateCode, at: Timestamp, before: Option<StateCode>) {
        match self.stretches.last_mut() {
            Some(last) if last.state == state => return,
            Some(last) => last.until = Some(at),
            None => self.stretches.extend(before.map(|state| StatePeriod {
                state,
                from: None,
                until: Some(at),
            })),
        }
        self.stretches.push(StatePeriod { state, from: Some(at), until: None });
    }

    /// Ends an unsuccessful wake.
    fn unless_awake(&mut self, at: Timestamp) {
        if self.state() == Some(StateCode::Starting) {
            self.becomes(StateCode::Off, at, None);
        }
    }

    fn end(&mut self, at: Timestamp, these: impl Fn(&LeasePeriod) -> bool) {
        let open = self.leases.iter_mut().filter(|lease| lease.until.is_none() && these(lease));
        open.for_each(|lease| lease.until = Some(at));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: i64) -> Timestamp {
        Timestamp::from_second(seconds).expect("in range")
    }

    fn host() -> HostName {
        "host3".into()
    }

    #[test]
    fn each_lease_lasts_until_its_own_end() {
        let lease = |by: &str| crate::ledger::Lease { by: by.into(), ..Default::default() };
        let entries = [
            (10, lease("anna").granted(&host())),
            (20, lease("ben").granted(&host())),
            (30, lease("ben").ended(&host(), String::new(), None)),
            (40, Entry::pause(&host(), "ben", None, None)),
            (50, Entry::ScheduleResumed { host: host(), why: String::new(), only: None }),
        ];
        let past =
            ClusterHistory::of(at(0), entries.iter().map(|(when, entry)| (at(*when), entry)));
        let ends = past.tracks[&host()].leases.iter().map(|one| one.until);
        assert_eq!(Vec::from_iter(ends), [None, Some(at(30)), Some(at(50))]);
    }

    fn describe(entries: &[(i64, Entry)]) -> String {
        let past =
            ClusterHistory::of(at(0), entries.iter().map(|(when, entry)| (at(*when), entry)));
        let second =
            |at: Option<Timestamp>| at.map_or("…".into(), |at| at.as_second().to_string());
        let track = past.tracks.get(&host()).cloned().unwrap_or_default();
        let stretch =
            |one: &StatePeriod| format!("{} {}-{}", one.state, second(one.from), second(one.until));
        let mark = |one: &TimelineMark| format!("{}@{}", one.kind.word(), one.at.as_second());
        let stretches = track.stretches.iter().map(stretch);
        stretches.chain(track.marks.iter().map(mark)).collect::<Vec<_>>().join(" ")
    }

    fn begun(id: u64, purpose: Move) -> Entry {
        Entry::Begun { id, purpose, because: "requested".into() }
    }

    fn left(leaving: LeaveCause) -> Entry {
        Entry::HostLeft {
            host: host(),
            leaving,
            config_version: None,
            seconds: None,
            began: None,
            gone: None,
        }
    }

    fn ended(id: u64, stage: OperationStage) -> Entry {
        Entry::Progress { id, event: OperationEvent::Ended { stage, because: "so".into() } }
    }

    const CAME: fn() -> Entry =
        || Entry::HostJoined { host: host(), first_look: false, same_boot: false };
    const READY: fn() -> Entry = || Entry::HostReady { host: host(), boot_seconds: Some(90) };

    #[test]
    fn a_day_is_shown_from_off_to_off() {
        let day = [
            (10, begun(1, Move::Wake(host()))),
            (70, CAME()),
            (90, READY()),
            (500, begun(2, Move::PowerOff(host()))),
            (560, left(LeaveCause::BySpot)),
        ];
        assert_eq!(
            describe(&day),
            "resting …-10 waking 10-90 awake 90-500 leaving 500-560 resting 560-… boot@90"
        );
    }

    #[test]
    fn a_failed_operation_is_shown_as_failed() {
        let failed = [
            (10, begun(1, Move::Wake(host()))),
            (400, Entry::WakeFailed { host: host(), attempts: 1 }),
            (400, ended(1, OperationStage::Failed)),
        ];
        assert_eq!(describe(&failed), "resting …-10 waking 10-400 resting 400-… failed@400");
        let dropped =
            [(10, begun(1, Move::PowerOff(host()))), (20, ended(1, OperationStage::Dropped))];
        assert_eq!(describe(&dropped), "awake …-10 leaving 10-20 awake 20-…");
        let vanished = [(10, left(LeaveCause::Vanished))];
        assert_eq!(describe(&vanished), "awake …-10 missing 10-… failed@10");
    }

    #[test]
    fn before_the_first_observation_nothing_is_known() {
        assert_eq!(describe(&[(10, left(LeaveCause::BeforeFirstLook))]), "resting 10-…");
        let first = Entry::HostJoined { host: host(), first_look: true, same_boot: false };
        assert_eq!(describe(&[(10, first)]), "awake 10-…");
    }

    #[test]
    fn every_known_kind_is_an_entry() {
        for kind in spot_messages::EntryKind::KNOWN {
            let json = serde_json::json!({ "entry": kind });
            if let Err(fault) = serde_json::from_value::<Entry>(json) {
                assert!(fault.to_string().contains("missing field"), "{kind}: {fault}");
            }
        }
    }
}
