//! Remembers a day of the load of guests and hosts. The measurements are kept in memory only.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, LoadFigures, LoadSample, Observation, ObservedGuest, RunState, Vmid};
use spot_planner::facts::usage::thresholds::Sign;
use spot_planner::facts::usage::{activity, settings};
use spot_planner::facts::{Facts, Guest};
use spot_planner::plan::reports::never_idle::advice::SignThresholds;

use super::pattern::{Load, LoadPattern, STEP};

const KEPT_FOR: Duration = Duration::from_hours(24);
/// A sample stands for the time until the next one, but for no longer than this.
const LONGEST_STEP: Duration = Duration::from_mins(10);
/// A day of usual polls. A sample takes 32 bytes.
const SAMPLES_AT_MOST: usize = 3000;

/// How a load has behaved, and by which thresholds that was judged.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct JudgedLoad {
    pub thresholds: SignThresholds,
    pub pattern: LoadPattern,
    /// When `spot learn` had last been run for its guest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    confirmed_at: Option<Timestamp>,
}

impl JudgedLoad {
    /// Whether the policy, an idle level or `spot learn` has changed what counts as load since this
    /// was judged. No `guest` stands for `host` itself.
    pub fn is_outdated(&self, facts: &Facts<'_>, host: &HostName, guest: Option<Vmid>) -> bool {
        match guest.map(|vmid| facts.guest(vmid)) {
            Some(Some(guest)) => {
                let present = guest_thresholds(facts, guest);
                let differs = |sign: Sign| {
                    self.depends_on(sign) && present.get(&sign) != self.thresholds.get(&sign)
                };
                guest.rule.is_some_and(|rule| rule.ignores_load())
                    || confirmed_at(facts, guest) > self.confirmed_at
                    || Sign::ALL.into_iter().any(differs)
            }
            Some(None) => false,
            None => host_thresholds(facts, host) != self.thresholds,
        }
    }

    /// A threshold that the load does not reach may follow the idle level, and changes nothing.
    fn depends_on(&self, sign: Sign) -> bool {
        let LoadPattern::NeverIdle(advice) = &self.pattern else { return true };
        advice.get(&sign).is_some_and(|of_sign| of_sign.noise.is_some())
    }
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Measured {
    Guest(Vmid),
    /// The load of a host that none of its guests accounts for.
    Host(HostName),
}

#[derive(Clone, Copy)]
struct Sample {
    at: Timestamp,
    load: Load,
}

/// How closely a load is followed.
#[derive(Clone, Copy)]
struct Watch {
    step: Duration,
    /// No further guest is followed beyond this number. Its remedy then has no figures.
    followed_at_most: usize,
}

impl Watch {
    /// Every poll, so that bursts show.
    const CLOSE: Watch = Watch { step: STEP, followed_at_most: 128 };
    /// For a guest that has not had load yet. Its quiet hours must be known when its first long use
    /// comes, or that use would be taken for its lowest load.
    const LOOSE: Watch = Watch { step: Duration::from_mins(5), followed_at_most: 64 };
}

#[derive(Default)]
pub(super) struct LoadHistory(BTreeMap<Measured, VecDeque<Sample>>);

impl LoadHistory {
    /// Adds the measurements of one observation.
    pub fn note(&mut self, seen: &Observation, now: Timestamp) {
        self.0.retain(|_, samples| {
            let is_kept = |sample: &Sample| (sample.at..sample.at + KEPT_FOR).contains(&now);
            while samples.front().is_some_and(|sample| !is_kept(sample)) {
                samples.pop_front();
            }
            !samples.is_empty()
        });

        for (host, record) in &seen.activity.hosts {
            self.add(Measured::Host(host.clone()), record.figures, Watch::CLOSE, now);
        }
        for (vmid, guest) in &seen.guests {
            let (figures, watch) = match seen.activity.guests.get(vmid) {
                // A peak that does not count as use needs no remedy either.
                Some(record) if record.peak_since.is_some() => continue,
                Some(record) if record.stretch.is_some() => (record.figures, Watch::CLOSE),
                Some(record) => (record.figures, Watch::LOOSE),
                None => (quiet_figures(guest), Watch::LOOSE),
            };
            self.add(Measured::Guest(*vmid), figures, watch, now);
        }
    }

    fn add(
        &mut self,
        measured: Measured,
        figures: Option<LoadFigures>,
        watch: Watch,
        now: Timestamp,
    ) {
        let Some(figures) = figures else { return };
        if self.0.len() >= watch.followed_at_most && !self.0.contains_key(&measured) {
            return;
        }

        let samples = self.0.entry(measured).or_default();
        if samples.back().is_some_and(|last| now < last.at + watch.step) {
            return;
        }
        if samples.len() >= SAMPLES_AT_MOST {
            samples.pop_front();
        }
        samples.push_back(Sample { at: now, load: figures.load().into() });
    }

    /// How the load of a `guest` behaves, or without one the own load of `host`. `None` if too
    /// little of it was measured.
    pub fn judge(
        &self,
        facts: &Facts<'_>,
        host: &HostName,
        guest: Option<Vmid>,
    ) -> Option<JudgedLoad> {
        let Some(vmid) = guest else {
            let quiet_for = facts.policy.host(host)?.idle?.lasts;
            let thresholds = host_thresholds(facts, host);
            let pattern = self.pattern(&Measured::Host(host.clone()), &thresholds, quiet_for)?;
            return Some(JudgedLoad { thresholds, pattern, confirmed_at: None });
        };

        let guest = facts.guest(vmid)?;
        let thresholds = guest_thresholds(facts, guest);
        let is_signalled = activity::load_record(facts, guest).is_some_and(|record| {
            matches!(record.sample, LoadSample::Use | LoadSample::Unreadable)
        });
        let pattern = if is_signalled || thresholds.is_empty() {
            LoadPattern::Signal
        } else {
            self.pattern(&Measured::Guest(vmid), &thresholds, settings::quiet_for(facts, guest))?
        };
        Some(JudgedLoad { thresholds, pattern, confirmed_at: confirmed_at(facts, guest) })
    }

    fn pattern(
        &self,
        measured: &Measured,
        thresholds: &SignThresholds,
        quiet_for: Duration,
    ) -> Option<LoadPattern> {
        LoadPattern::of(&evenly_spaced(self.0.get(measured)?), thresholds, quiet_for)
    }
}

fn confirmed_at(facts: &Facts<'_>, guest: Guest<'_>) -> Option<Timestamp> {
    facts.ledger.uses.confirmed.get(&guest.vmid).map(|confirmation| confirmation.at)
}

fn guest_thresholds(facts: &Facts<'_>, guest: Guest<'_>) -> SignThresholds {
    settings::thresholds(facts, guest).shown().collect()
}

fn host_thresholds(facts: &Facts<'_>, host: &HostName) -> SignThresholds {
    let idle = facts.policy.host(host).and_then(|settings| settings.idle);
    idle.map(|idle| (Sign::Cpu, idle.below_percent.into())).into_iter().collect()
}

/// The figures of a running guest that has no record of load.
fn quiet_figures(guest: &ObservedGuest) -> Option<LoadFigures> {
    if guest.status != RunState::Running {
        return None;
    }

    Some(LoadFigures::new(guest.cpu?, guest.traffic))
}

/// Each load repeated for as many steps as it stands for. Polls are closer while something happens,
/// and those minutes must not weigh more.
fn evenly_spaced(samples: &VecDeque<Sample>) -> Vec<Load> {
    samples
        .iter()
        .zip(samples.iter().skip(1))
        .flat_map(|(sample, next)| {
            let lasts = next.at.duration_since(sample.at).unsigned_abs().min(LONGEST_STEP);
            std::iter::repeat_n(sample.load, lasts.div_duration_f64(STEP).round() as usize)
        })
        .collect()
}
