//! All that the judge knows of a run: what people wanted, what was broken, what really ran, and
//! which notifications arrived.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

use spot_model::Vmid;
use spot_sim::{Phase, World};

use crate::exceptions::Exception;
use crate::home::{HOSTS, Host, Windows};
use crate::periods::{NEVER, Period, without};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    Home,
    Host(Host),
    Guest(Vmid),
}

/// Somebody wanted a guest or a host.
pub struct Use {
    pub subject: Subject,
    pub host: Host,
    /// The guest that it cannot do without.
    pub needs: Option<Vmid>,
    /// From the first request until it was served, or the person gave up.
    pub waited: Period,
    pub cut_off: Option<Duration>,
}

/// What can be wrong in the world, through no fault of `spot`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// A power cut, or work of the owner that costs the quorum. It needs no warning.
    Outage,
    /// The owner reboots a host, or restarts `spot`. That is no reason for a warning.
    Restart,
    /// A host is dead, or its API is.
    Unreachable,
    /// A standalone host has lost power, and only a request or its next window will wake it.
    LeftOff,
    /// A host will not wake, and `spot` had no chance to keep it on.
    HiddenWakeFault,
    /// A host must stay on, because its card shows that it would not wake.
    ShownWakeFault,
    /// A host must stay on, for safety or because a guest cannot leave it.
    CannotSleep,
    /// The owner may be told of it, but it keeps nothing from working.
    Harmless,
}

pub struct Trouble {
    pub cause: Cause,
    pub subject: Subject,
    pub period: Period,
}

/// A problem by its code and its subjects.
pub type ProblemKey = (String, Option<Host>, Option<Vmid>);

#[derive(Clone)]
pub struct Warning {
    pub at: Duration,
    pub code: String,
    pub host: Option<Host>,
    pub guest: Option<Vmid>,
    pub sentence: String,
    pub remedy: String,
    /// When a notification called it over.
    pub over: Option<Duration>,
}

#[derive(Default)]
pub struct Diary {
    /// When each host was up, and each guest ran.
    up: BTreeMap<Subject, Vec<Period>>,
    /// Where each guest was first seen.
    pub host_of: BTreeMap<Vmid, Host>,
    /// The windows of the policy, from each edit on.
    pub windows: Vec<(Duration, Windows)>,
    pub pauses: Vec<(Host, Period)>,
    /// When people had a host on for a use or by a command.
    pub wanted: Vec<(Host, Period)>,
    /// The same after its power button or a guest's start by hand, whose end is announced.
    pub by_hand: Vec<(Host, Period)>,
    /// When somebody started a guest on a host by a wake-up packet, or again after a brief stop.
    pub guest_starts: Vec<(Host, Duration)>,
    /// The `idle` time of a door after each use, and the time of each scrub, resilver or renewal.
    pub held_by_policy: Vec<(Host, Period)>,
    /// When the last lease of each power button ends.
    pub button_leases: BTreeMap<Host, Duration>,
    pub unwanted: Vec<(Vmid, Period)>,
    pub uses: Vec<Use>,
    pub troubles: Vec<Trouble>,
    pub excused: Vec<(&'static Exception, Subject, Period)>,
    /// The guests that `spot` asked PVE to start.
    pub starts: Vec<(Duration, Vmid, Host)>,
    /// When it last asked PVE to stop each guest.
    pub last_stops: BTreeMap<Vmid, Duration>,
    /// When `spot` began to wake a host that was not up.
    pub wakes: Vec<(Duration, Host)>,
    /// When a drained host was off with its case open.
    pub repairs: Vec<(Host, Period)>,
    /// When the nightly backup ended well.
    pub backups: BTreeSet<Duration>,
    pub warnings: Vec<Warning>,
    /// Warnings that still stood long after their remedy was carried out, and when that was seen.
    pub unhelped: Vec<(Duration, Warning)>,
    pub promises_broken: Vec<(Duration, String)>,
}

pub fn host_named(name: &str) -> Host {
    HOSTS.into_iter().find(|host| *host == name).expect("no home has other hosts")
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Subject::Home => f.write_str("the home"),
            Subject::Host(host) => f.write_str(host),
            Subject::Guest(guest) => write!(f, "guest {guest}"),
        }
    }
}

impl Warning {
    pub fn key(&self) -> ProblemKey {
        (self.code.clone(), self.host, self.guest)
    }

    /// Whether it is about a single job or a count, and so stays listed after its cause is gone.
    pub fn is_about_the_past(&self) -> bool {
        let codes =
            ["backup_failed", "backup_lost", "door_unused", "sleep_undone", "stays_on_daily"];
        codes.contains(&self.code.as_str())
    }

    pub fn subject(&self) -> Subject {
        self.guest.map(Subject::Guest).or(self.host.map(Subject::Host)).unwrap_or(Subject::Home)
    }

    /// Whether it only announces when a host will go off.
    pub fn is_announcement(&self) -> bool {
        matches!(self.code.as_str(), "found_on" | "goes_off")
    }
}

impl Diary {
    /// Notes what has come up or gone down since the last look.
    pub fn look_at(&mut self, world: &World, now: Duration) {
        let machines = world.machines().map(|machine| (&machine.name, machine.phase));
        let mut up: Vec<_> = world
            .hosts()
            .map(|host| (&host.name, host.phase))
            .chain(machines)
            .filter(|(_, phase)| *phase == Phase::Up)
            .map(|(name, _)| Subject::Host(host_named(name.as_str())))
            .collect();
        for guest in world.guests() {
            self.host_of.entry(guest.vmid).or_insert_with(|| host_named(guest.host.as_str()));
            if world.is_serving(guest.vmid) {
                up.push(Subject::Guest(guest.vmid));
            }
        }

        for (_, periods) in self.up.iter_mut().filter(|(subject, _)| !up.contains(subject)) {
            if let Some(last) = periods.last_mut() {
                last.end = last.end.min(now);
            }
        }

        for subject in up {
            if !self.is_up(subject) {
                self.up.entry(subject).or_default().push(now..NEVER);
            }
        }
    }

    pub fn times_up(&self, subject: Subject) -> impl DoubleEndedIterator<Item = Period> {
        self.up.get(&subject).into_iter().flatten().cloned()
    }

    pub fn is_up(&self, subject: Subject) -> bool {
        self.times_up(subject).next_back().is_some_and(|last| last.end == NEVER)
    }

    /// When the windows of `host` were open on these days, outside its pauses.
    pub fn open_windows(&self, host: Host, days: std::ops::Range<u32>) -> Vec<Period> {
        without(self.written_windows(host, days), periods_of(&self.pauses, host))
    }

    pub fn written_windows(&self, host: Host, days: std::ops::Range<u32>) -> Vec<Period> {
        let ends = self.windows.iter().skip(1).map(|(since, _)| *since).chain([NEVER]);
        let open = self.windows.iter().zip(ends).flat_map(|((since, windows), until)| {
            days.clone()
                .filter_map(move |day| windows.get(host)?.on(day))
                .map(move |open| open.start.max(*since)..open.end.min(until))
        });
        open.filter(|window| !window.is_empty()).collect()
    }

    /// Whether a reader would take the warning to be about this subject.
    pub fn is_about(&self, warning: &Warning, subject: Subject) -> bool {
        match subject {
            Subject::Home => true,
            Subject::Host(host) => {
                let of_guest = warning.guest.and_then(|guest| self.host_of.get(&guest).copied());
                [warning.host, of_guest].contains(&Some(host)) || warning.sentence.contains(host)
            }
            Subject::Guest(guest) => {
                warning.guest == Some(guest) || warning.sentence.contains(&guest.to_string())
            }
        }
    }

    pub fn is_excused(&self, exception: &Exception, subject: Subject, at: Duration) -> bool {
        self.times_excused(exception, subject).any(|period| period.contains(&at))
    }

    pub fn times_excused(
        &self,
        exception: &Exception,
        subject: Subject,
    ) -> impl Iterator<Item = &Period> {
        let noted = self.excused.iter();
        noted
            .filter(move |(known, of, _)| known.words == exception.words && *of == subject)
            .map(|(.., period)| period)
    }

    pub fn was_warned(&self, subject: Subject, period: &Period) -> bool {
        self.warnings
            .iter()
            .filter(|warning| period.contains(&warning.at))
            .any(|warning| !warning.is_announcement() && self.is_about(warning, subject))
    }
}

pub fn periods_of<K: PartialEq>(list: &[(K, Period)], key: K) -> impl Iterator<Item = Period> {
    list.iter().filter(move |(other, _)| *other == key).map(|(_, period)| period.clone())
}
