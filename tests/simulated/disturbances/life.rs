//! Generates ordinary life in the README's home: films, games and requests, without any defect.

use std::ops::Range;
use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use spot_model::Vmid;

pub const JELLYFIN: Vmid = Vmid(130);
pub const MINECRAFT: Vmid = Vmid(150);
const RENDER: Vmid = Vmid(160);

/// The time of day at which `home.yaml` begins.
const BEGINS: Duration = Duration::from_hours(15);
/// A person begins to use a guest this long after requesting it or its host.
const USE_AFTER_REQUEST: Duration = Duration::from_mins(10);
/// `spot up` without `--for`.
const LONGEST_REQUEST: Duration = Duration::from_hours(4);
/// A use is over after 20 quiet minutes, and a backup may hide them.
const USE_IS_OVER_WITHIN: Duration = Duration::from_hours(1);

/// Times count from the beginning of the story.
pub type Period = Range<Duration>;
/// An event in the format of a story, and its time.
pub type Event = (Duration, Value);

pub fn time(day: u64, hour: u64, minute: u64) -> Duration {
    Duration::from_mins((day * 24 + hour) * 60 + minute) - BEGINS
}

/// A random whole second of `period`.
pub fn within(period: Period, rng: &mut Rng) -> Duration {
    Duration::from_secs(rng.u64(period.start.as_secs()..=period.end.as_secs()))
}

pub fn overlap(one: &Period, other: &Period) -> bool {
    one.start < other.end && other.start < one.end
}

/// When the last film of an evening ends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FilmEnd {
    InWindow,
    AfterWindow,
    AroundBackup,
}

impl FilmEnd {
    /// The kinds take turns, so that a few seeds have each with and without replication.
    pub fn of(seed: u64, day: u64) -> FilmEnd {
        match (seed.div_ceil(2) + day) % 3 {
            1 => FilmEnd::AfterWindow,
            2 => FilmEnd::AroundBackup,
            _ => FilmEnd::InWindow,
        }
    }
}

/// Somebody uses a guest.
#[derive(Clone)]
pub struct Use {
    pub guest: Vmid,
    pub period: Period,
    /// The `spot up` that it needs outside a window.
    pub request: Option<Event>,
    /// The host that this request keeps on.
    requested_host: Option<&'static str>,
    load: Value,
}

impl Use {
    fn new(guest: Vmid, period: Period, rng: &mut Rng) -> Use {
        let loads = [
            json!({ "guest": guest, "cpu": "25%", "network": "2 MB/s" }),
            json!({ "guest": guest, "cpu": "3%", "network": "500 kB/s" }),
            json!({ "guest": guest, "cpu": "15%", "network": "8 MB/s",
                    "bursts": { "every": "4m", "for": "40s" } }),
        ];
        let kinds = if guest == JELLYFIN { loads.len() } else { 1 };
        Use {
            guest,
            period,
            request: None,
            requested_host: None,
            load: loads[rng.usize(..kinds)].clone(),
        }
    }

    /// A use after `spot up` for the guest or its host, which may outlast the lease.
    fn requested(guest: Vmid, host: &'static str, at: Duration, rng: &mut Rng) -> Use {
        let mut request = if rng.bool() { json!({ "up": host }) } else { json!({ "up": guest }) };
        if let Some(hours) = [None, Some("1h"), Some("2h")][rng.usize(..3)] {
            request["for"] = hours.into();
        }

        let period = hours_from(at + USE_AFTER_REQUEST, rng);
        Use {
            request: Some((at, request)),
            requested_host: Some(host),
            ..Use::new(guest, period, rng)
        }
    }

    /// Whether its request, or the use that outlasts it, may keep `host` on `at` that time.
    pub fn is_requested(&self, host: &str, at: Duration) -> bool {
        let Some((asked, _)) = &self.request else { return false };
        let end = (*asked + LONGEST_REQUEST).max(self.period.end + USE_IS_OVER_WITHIN);
        self.requested_host == Some(host) && (*asked..end).contains(&at)
    }

    pub fn events(&self) -> impl Iterator<Item = Event> {
        let idle = json!({ "guest": self.guest, "cpu": "1%", "network": "0 kB/s" });
        self.request.clone().into_iter().chain([
            (self.period.start, json!({ "load": self.load })),
            (self.period.end, json!({ "load": idle })),
        ])
    }
}

fn hours_from(start: Duration, rng: &mut Rng) -> Period {
    start..start + within(Duration::from_mins(30)..Duration::from_hours(3), rng)
}

/// The uses from the evening of `day` until the next noon.
pub fn uses_of(day: u64, film_end: FilmEnd, rng: &mut Rng) -> Vec<Use> {
    let next = day + 1;
    let late = time(day, 21, 0)..time(day, 22, 50);
    let (starts, ends) = match film_end {
        FilmEnd::InWindow => (time(day, 19, 0)..time(day, 21, 0), time(day, 22, 0)..late.end),
        FilmEnd::AfterWindow => (late, time(day, 23, 10)..time(next, 1, 15)),
        FilmEnd::AroundBackup => (late, time(next, 1, 15)..time(next, 4, 0)),
    };
    let mut uses = vec![Use::new(JELLYFIN, within(starts, rng)..within(ends, rng), rng)];

    if rng.bool() {
        let start = within(time(day, 18, 0)..time(day, 22, 30), rng);
        uses.push(Use::new(MINECRAFT, hours_from(start, rng), rng));
    }

    let evening = within(time(day, 18, 30)..time(next, 0, 30), rng);
    uses.push(Use::requested(RENDER, "host3", evening, rng));

    if rng.bool() {
        let morning = within(time(next, 6, 0)..time(next, 7, 0), rng);
        let guest = if rng.bool() { JELLYFIN } else { MINECRAFT };
        uses.push(Use::requested(guest, "host2", morning, rng));
    }
    uses
}
