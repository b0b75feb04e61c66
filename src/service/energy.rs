//! Counts the energy that hosts use from turn to turn, and journals the sums four times a day.
//!
//! What a host draws in one turn counts until the next, at the price of that moment. A crash loses
//! what was not journaled yet, so the sums are never too high.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::tz::TimeZone;
use spot_model::{HostName, Moment, Observation};
use spot_planner::ledger::{EnergyAmount, EnergyUse, Entry, Ledger};
use spot_planner::plan::{HostState, Plan};
use spot_planner::reasons::watts::while_on;
use spot_planner::status::{EnergyView, PowerDraw, Price, drawing};
use spot_policy::Policy;

/// More entries would bury the others in the history.
const JOURNAL_INTERVAL: Duration = Duration::from_secs(6 * 3600);
/// After a longer pause between two turns, nobody knows what the hosts did.
const TURNS_APART: Duration = Duration::from_secs(900);

#[derive(Default)]
pub(super) struct EnergyCounter {
    /// The signal that has the price, and its last value in millionths.
    pub price_signal: Option<String>,
    price: Option<i64>,
    last: Option<(Moment, BTreeMap<HostName, PowerSample>)>,
    /// What is not journaled yet: of which month, and since when.
    month: String,
    since: Option<Moment>,
    used: BTreeMap<HostName, EnergyUse>,
}

/// A host in one turn.
struct PowerSample {
    drawing: PowerDraw,
    /// What it would draw more if it were on; `None` unless it is off.
    saves: Option<f64>,
    serves: bool,
}

impl EnergyCounter {
    /// Counts the time since the last turn; returns the entry that is due, if any.
    pub fn count(
        &mut self,
        (policy, plan): (&Policy, &Plan),
        (seen, ledger): (&Observation, &Ledger),
        price: Option<&Price>,
        now: Moment,
    ) -> Option<Entry> {
        if let Some((then, samples)) = self.last.take() {
            let passed = Some(now.since(then)).filter(|passed| *passed <= TURNS_APART);
            for (host, sample) in samples {
                let used = passed.map(|passed| sample.used(passed, self.price)).unwrap_or_default();
                self.used.entry(host).or_default().add(&used);
            }
        }
        let sample = |(host, settings)| {
            let state = plan.state(host);
            let drawing = drawing(host, state, settings, (seen, ledger))?;
            let more = while_on(settings, ledger.host(host)).map_or(0.0, |on| on - drawing.watts);
            let saves = (state == HostState::Off).then_some(more.max(0.0));
            Some((HostName::clone(host), PowerSample { drawing, saves, serves: state.serves() }))
        };
        let samples: BTreeMap<_, _> = policy.hosts().iter().filter_map(sample).collect();
        if samples.is_empty() && self.used.is_empty() {
            return None;
        }
        self.last = Some((now, samples));
        self.price = self.price_now(seen, price);
        let zone = policy.zone().cloned().unwrap_or(TimeZone::UTC);
        let month = now.civil.to_zoned(zone).strftime("%Y-%m").to_string();
        let due =
            month != self.month || now.since(*self.since.get_or_insert(now)) >= JOURNAL_INTERVAL;
        let entry = due.then(|| self.take()).flatten();
        self.month = month;
        entry
    }

    /// What is not journaled yet, as an entry.
    pub fn take(&mut self) -> Option<Entry> {
        let (month, used) = (self.month.clone(), std::mem::take(&mut self.used));
        self.since = None;
        (!used.is_empty()).then_some(Entry::EnergyCounted { month, used })
    }

    #[expect(clippy::cast_possible_truncation, reason = "the price is below a million")]
    fn price_now(&self, seen: &Observation, price: Option<&Price>) -> Option<i64> {
        let Some(name) = &self.price_signal else {
            return i64::try_from(price?.per_kwh_millionths).ok();
        };
        let (value, _) = seen.signals.get(name)?.last.as_ref()?;
        let price = value.trim().parse().ok().filter(|price: &f64| price.abs() < 1e6)?;
        Some((price * 1e6).round() as i64)
    }

    /// The price of `spot.yaml`, or that of its signal at present.
    pub fn price(&self, given: Option<&Price>) -> Option<Price> {
        let per_kwh_millionths = match self.price_signal {
            Some(_) => u64::try_from(self.price?).unwrap_or(0),
            None => given?.per_kwh_millionths,
        };
        Some(Price { per_kwh_millionths, currency: given?.currency.clone() })
    }

    pub fn shown(&self, ledger: &Ledger, price: Option<&Price>) -> EnergyView {
        let currency = price.map(|price| price.currency.clone());
        EnergyView::of(ledger, Some((&self.month, &self.used)), currency)
    }
}

impl PowerSample {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_precision_loss,
        reason = "some thousand watts, for some minutes"
    )]
    fn used(&self, passed: Duration, price: Option<i64>) -> EnergyUse {
        let milliseconds = passed.as_millis() as u64;
        let drawn = |watts: f64| EnergyAmount {
            milliseconds,
            millijoules: (watts * milliseconds as f64) as u64,
        };
        // Millijoules times millionths for a kWh, in billionths.
        let cost = |drawn: EnergyAmount| {
            price.map(|it| (drawn.millijoules as f64 * it as f64 / 3.6e6) as i64)
        };
        let (now, saved) = (drawn(self.drawing.watts), self.saves.map(drawn).unwrap_or_default());
        let used =
            EnergyUse { saved, cost: cost(now), saved_cost: cost(saved), ..EnergyUse::default() };
        match (self.drawing.measured, self.saves, self.serves) {
            (false, _, _) => EnergyUse { estimated: now, ..used },
            (true, Some(_), _) => EnergyUse { off: now, ..used },
            (true, None, true) => EnergyUse { on: now, ..used },
            (true, None, false) => EnergyUse { between: now, ..used },
        }
    }
}
