//! An announced time is kept, unless a later event concerns that host, its guests or the votes.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::HostName;
use spot_model::request::Request;
use spot_planner::status::{CommandWant, HostView, ModeCode, Published, StateCode};
use spot_service::alerts::announced_power_off;
use spot_sim::{Event, Phase, World};

use super::events::{Home, Hosts};
use super::latent::LatentFaults;

const TOLERANCE: Duration = Duration::from_mins(15);
/// What `spot` says this soon after an event need not take that event into account.
const NOTICED_WITHIN: Duration = Duration::from_mins(2);
/// A time that is corrected this soon, as in the first turns of a service, has misled nobody.
const READ_WITHIN: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Claim {
    WakesAt,
    GoesOffAt,
    /// The same in a notification, which is sent only once.
    NotifiedOffAt,
    StaysOffUntil,
    RetriesWakeAt,
    RetriesSleepAt,
}

struct Announcement {
    made: Timestamp,
    /// Whether it has stood for long enough to reach the owner.
    is_heard: bool,
    /// It was kept, or an event has excused it.
    is_settled: bool,
}

#[derive(Default)]
pub(super) struct AnnouncedTimes {
    announced: BTreeMap<(HostName, Claim, Timestamp), Announcement>,
    last_event: BTreeMap<HostName, Timestamp>,
    latent_faults: LatentFaults,
}

impl AnnouncedTimes {
    pub fn note_event(&mut self, event: &Event, at: Timestamp, home: &Home<'_>) {
        self.excuse(&home.concerned_by(event), at);
        self.latent_faults.note(event);
    }

    pub fn note_requests(&mut self, requests: &[Request], home: &Home<'_>) {
        for request in requests {
            if self.latent_faults.take_for(request) {
                self.excuse(&request.hosts().into_iter().cloned().collect(), home.world.now());
            }
        }
    }

    /// Excuses what was announced so far. What the status repeats after the event must hold again.
    pub fn excuse(&mut self, hosts: &Hosts, at: Timestamp) {
        for host in hosts {
            let last = self.last_event.entry(host.clone()).or_insert(at);
            *last = at.max(*last);
        }
        self.announced.retain(|(host, claim, _), announcement| {
            announcement.is_settled |= hosts.contains(host);
            !hosts.contains(host) || *claim == Claim::NotifiedOffAt
        });
    }

    pub fn check(
        &mut self,
        published: &Published,
        requests: &[Request],
        world: &World,
    ) -> Vec<String> {
        let (status, now) = (&published.status, world.now());
        let is_clock_right = status.at.duration_since(now).unsigned_abs() < NOTICED_WITHIN;
        if status.mode != ModeCode::Act || !is_clock_right {
            return Vec::new();
        }
        let mut wrong = Vec::new();
        for host in &status.hosts {
            self.note_claims(host, published, now);
            let open = self
                .announced
                .iter_mut()
                .filter(|((name, ..), it)| *name == host.name && !it.is_settled);
            let mut broken = BTreeMap::new();
            for ((_, claim, time), announcement) in open {
                let verdict = is_kept(*claim, *time, host, requests, world);
                announcement.is_settled = verdict.is_some();
                if verdict == Some(false) && announcement.is_heard {
                    broken.insert(*claim, describe(*claim, *time, announcement.made, host, world));
                }
            }
            wrong.extend(broken.into_values());
        }
        self.announced.retain(|(.., time), _| now <= *time + TOLERANCE);
        wrong
    }

    fn note_claims(&mut self, host: &HostView, published: &Published, now: Timestamp) {
        if self.last_event.get(&host.name).is_some_and(|at| now < *at + NOTICED_WITHIN) {
            return;
        }
        let notified = announced_power_off(host, &published.status)
            .map(|(time, delay)| (Claim::NotifiedOffAt, time, delay));
        let shown =
            claims(host, published).into_iter().map(|(claim, time)| (claim, time, READ_WITHIN));
        for (claim, time, delay) in shown.chain(notified).filter(|(_, time, _)| now < *time) {
            let new = Announcement { made: now, is_heard: false, is_settled: false };
            let known = self.announced.entry((host.name.clone(), claim, time)).or_insert(new);
            known.is_heard = known.made + delay <= now;
        }
    }
}

/// The times that the status shows for a host.
fn claims(host: &HostView, published: &Published) -> Vec<(Claim, Timestamp)> {
    let (status, mut claims) = (&published.status, Vec::new());
    if host.state == StateCode::Off {
        claims.push((Claim::WakesAt, host.ahead.as_ref().map(|ahead| ahead.wakes_at)));
        // A pause names the upkeep that interrupts it.
        let upkeep = published.upkeep.iter().filter(|it| it.host == host.name).map(|it| it.opens);
        let end = host.why().filter(|reason| reason.keeps_off()).and_then(|pause| pause.until);
        claims.push((Claim::StaysOffUntil, end.map(|end| upkeep.fold(end, Ord::min))));
    }
    for block in host.holds.iter().filter(|block| block.is_retried()) {
        let is_wake = block.code == BlockCode::WakeFailing;
        claims.push((
            if is_wake { Claim::RetriesWakeAt } else { Claim::RetriesSleepAt },
            block.until,
        ));
    }
    let downs = status.commands.iter().flatten().filter(|command| {
        command.host == host.name && command.want == CommandWant::Down && command.guest.is_none()
    });
    claims.extend(downs.map(|down| (Claim::GoesOffAt, down.until)));
    claims.into_iter().filter_map(|(claim, time)| Some((claim, time?))).collect()
}

/// `None` while it is too early to say.
fn is_kept(
    claim: Claim,
    time: Timestamp,
    view: &HostView,
    requests: &[Request],
    world: &World,
) -> Option<bool> {
    let (now, name) = (world.now(), &view.name);
    let is_on = world.phase(name).is_some_and(Phase::in_cluster);
    // Whether a host obeys is not up to `spot`, so the request counts.
    let is_woken =
        requests.iter().any(|it| matches!(it, Request::Wake { host, .. } if host == name));
    let goes_off = !is_on || requests.contains(&Request::PowerOff { host: name.clone() });
    let is_near = time <= now + TOLERANCE;
    let verdict = match claim {
        Claim::WakesAt => (is_near && (is_woken || is_on)).then_some(true),
        Claim::GoesOffAt | Claim::NotifiedOffAt => goes_off.then_some(is_near),
        Claim::StaysOffUntil => (is_near || is_woken).then_some(is_near),
        Claim::RetriesWakeAt => (is_woken || is_on).then_some(true),
        // A try can fail before its first request, and then the status names the next one or
        // what it has run into.
        Claim::RetriesSleepAt => {
            let has_failed = view.holds.iter().any(|it| it.is_retried() && it.until > Some(time));
            let is_blocked = time <= now && view.holds.iter().any(|it| it.until != Some(time));
            (goes_off || has_failed || is_blocked).then_some(true)
        }
    };
    verdict.or((time + TOLERANCE < now).then_some(false))
}

fn describe(
    claim: Claim,
    time: Timestamp,
    made: Timestamp,
    host: &HostView,
    world: &World,
) -> String {
    let [time, made] =
        [time, made].map(|at| world.zone().to_datetime(at).strftime("%a %H:%M").to_string());
    let why = host.why().map_or("", |reason| &reason.sentence);
    let blocks = Vec::from_iter(host.holds.iter().map(|block| block.code.as_str()));
    let (name, state) = (&host.name, host.state.word());
    format!("{name} {claim:?} {time} (said at {made}), but it is {state}: {why} {blocks:?}")
}
