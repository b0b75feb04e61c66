//! An announced time is kept, unless a later event concerns that host, its guests or the votes.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::HostName;
use spot_model::request::Request;
use spot_planner::status::{HostView, ModeCode, Published};
use spot_sim::Event;

use super::Turn;
use super::announcement::{Announcement, TOLERANCE, Verdict};
use super::claims::{self, Claim, Kind};
use super::counts::{ClaimCounts, Excuse};
use super::events::{Home, Hosts, excuse_for};
use super::latent::LatentFaults;

/// What `spot` says this soon after an event need not take that event into account.
pub(super) const NOTICED_WITHIN: Duration = Duration::from_mins(2);
/// A failure of Ceph may pass by itself, so `spot` waits up to this long before it acts.
const CEPH_FAILURE_COUNTS_AFTER: Duration = Duration::from_mins(3);

#[derive(Default)]
pub(super) struct AnnouncedTimes {
    hosts: BTreeMap<HostName, HostTimes>,
    latent_faults: LatentFaults,
    first_turn: Option<Timestamp>,
    pub counts: ClaimCounts,
}

#[derive(Default)]
struct HostTimes {
    announced: BTreeMap<(Kind, Timestamp), Announcement>,
    last_event: Option<Timestamp>,
    /// The end of the window for which the outlook was read. That is too slow for every turn.
    outlook_read_for: Option<Timestamp>,
    /// The last power-off that was counted as worded without a time.
    left_open: Option<Timestamp>,
}

impl AnnouncedTimes {
    pub fn note_event(&mut self, event: &Event, at: Timestamp, home: &Home<'_>) {
        let excuse = excuse_for(event);
        self.excuse(&home.concerned_by(event), excuse, at);
        self.excuse(&home.concerned_through_ceph(event), excuse, at + CEPH_FAILURE_COUNTS_AFTER);
        self.latent_faults.note(event);
    }

    /// Returns the hosts whose requests have met a fault that was lying in wait.
    pub fn note_requests(&mut self, requests: &[Request], home: &Home<'_>) -> Hosts {
        let hosts = requests
            .iter()
            .filter(|request| self.latent_faults.take_for(request))
            .flat_map(|request| request.hosts().into_iter().cloned())
            .collect();
        self.excuse(&hosts, Excuse::Fault, home.world.now());
        hosts
    }

    /// Excuses what was announced so far. What the status repeats after the event must hold again.
    pub fn excuse(&mut self, hosts: &Hosts, excuse: Excuse, at: Timestamp) {
        for host in hosts {
            let times = self.hosts.entry(host.clone()).or_default();
            times.last_event = times.last_event.max(Some(at));
            times.outlook_read_for = None;
            for announcement in times.announced.values_mut().filter(|known| !known.is_settled) {
                announcement.is_settled = true;
                if announcement.is_heard {
                    self.counts.count_excuse(excuse);
                }
            }
            times.announced.retain(|(kind, _), _| *kind == Kind::NotifiedOffAt);
        }
    }

    pub fn check(&mut self, turn: &Turn<'_>) -> Vec<String> {
        let status = &turn.published.status;
        let now = turn.world.now();
        let is_clock_right = status.at.duration_since(now).unsigned_abs() < NOTICED_WITHIN;
        if status.mode != ModeCode::Act || !is_clock_right {
            return Vec::new();
        }

        // The outlook is read only once for a window, so not before the cluster is known.
        let knows_cluster = *self.first_turn.get_or_insert(now) + NOTICED_WITHIN <= now;
        let mut wrong = Vec::new();
        for host in &status.hosts {
            let times = self.hosts.entry(host.name.clone()).or_default();
            if times.last_event.is_none_or(|at| at + NOTICED_WITHIN <= now) {
                let mut claims = claims::shown(host, turn.published);
                if knows_cluster {
                    claims.extend(times.read_power_off(host, turn.published, &mut self.counts));
                }
                claims.retain(|claim| now < claim.time);
                times.note_claims(&claims, host, turn);
            }

            wrong.extend(times.judge(host, turn, &mut self.counts));
            times.announced.retain(|(_, time), _| now <= *time + TOLERANCE);
        }
        wrong
    }
}

impl HostTimes {
    /// Returns the claim for the end of a window, and counts each power-off that is left open.
    fn read_power_off(
        &mut self,
        host: &HostView,
        published: &Published,
        counts: &mut ClaimCounts,
    ) -> Option<Claim> {
        let mut left_open = None;
        let mut time = None;
        let closes = claims::closing_window(host, published.status.at);
        if closes.is_some() && self.outlook_read_for != closes {
            self.outlook_read_for = closes;
            time = claims::next_power_off(host, published);
            if time.is_none() {
                left_open = closes;
            }
        } else if self.left_open != host.reasons_end() {
            left_open = claims::doubted_power_off(host, published);
        }

        if left_open.is_some() && self.left_open != left_open {
            self.left_open = left_open;
            counts.without_time += 1;
        }

        // A host that stays on for its vote or for another window goes off at another occasion.
        let time = time.filter(|time| Some(*time) == closes)?;
        Some(Claim { kind: Kind::OffAfterWindowAt, time, heard_after: Duration::ZERO })
    }

    /// A time that replaces one which nobody has heard yet takes over its wait. Otherwise a time
    /// that slides in every turn would never be heard.
    fn note_claims(&mut self, claims: &[Claim], host: &HostView, turn: &Turn<'_>) {
        let now = turn.world.now();
        let mut replaced = BTreeMap::new();
        for (&(kind, time), known) in &mut self.announced {
            let is_shown = claims.iter().any(|claim| (claim.kind, claim.time) == (kind, time));
            let is_withdrawn = !is_shown && now < time;
            if is_withdrawn && !known.is_withdrawn && !known.is_heard {
                replaced.insert(kind, known.heard_from);
            }
            known.is_withdrawn |= is_withdrawn;
            known.is_withdrawn &= !is_shown;
        }

        for claim in claims {
            let heard_from = replaced.get(&claim.kind).copied().unwrap_or(now + claim.heard_after);
            let known = self
                .announced
                .entry((claim.kind, claim.time))
                .or_insert_with(|| Announcement::new(*claim, heard_from, host, turn));
            known.is_heard |= known.heard_from <= now;
        }
    }

    /// Returns the false statements, at most one of each kind.
    fn judge(&mut self, host: &HostView, turn: &Turn<'_>, counts: &mut ClaimCounts) -> Vec<String> {
        let mut broken = BTreeMap::new();
        for (&(kind, _), known) in self.announced.iter_mut().filter(|(_, known)| !known.is_settled)
        {
            let Some(verdict) = known.verdict(host, turn) else { continue };
            known.is_settled = true;
            if !known.is_heard {
                continue;
            }
            match verdict {
                Verdict::Kept => counts.kept += 1,
                Verdict::Excused(excuse) => counts.count_excuse(excuse),
                Verdict::Broken => {
                    broken.insert(kind, known.describe(host, turn.world));
                }
            }
        }
        broken.into_values().collect()
    }
}
