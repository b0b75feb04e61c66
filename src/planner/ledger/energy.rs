//! The energy that a host has used, month by month, and what it draws on average.
//!
//! Only time that `spot` watched counts. All sums are whole numbers, so that a snapshot and the
//! entries after it give the same totals as all entries.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// A year, and the present month.
const MONTHS: usize = 13;
/// The average follows the latest two months, so that new hardware shows in it.
const AVERAGE_MONTHS: usize = 2;
/// No average is given for a shorter measurement, because that would mostly show a boot.
const AVERAGE_AFTER_MILLISECONDS: u64 = 600_000;

/// An amount of energy, and the time in which it was drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct EnergyAmount {
    pub milliseconds: u64,
    pub millijoules: u64,
}

/// What one host has used in some time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct EnergyUse {
    /// Measured while the host was on.
    pub on: EnergyAmount,
    /// Measured while the host was off.
    pub off: EnergyAmount,
    /// Measured while the host was booting, shutting down or lost. This counts in neither average.
    pub between: EnergyAmount,
    /// Not measured: estimated from the `watts` of its policy, or from its averages while its meter
    /// did not answer.
    pub estimated: EnergyAmount,
    /// The extra energy that the host would have used if it had stayed on instead of being off.
    pub saved: EnergyAmount,
    /// In billionths of the currency's unit, at the prices of those moments, which may be negative.
    /// `None`: no price was known.
    pub cost: Option<i64>,
    pub saved_cost: Option<i64>,
}

impl EnergyAmount {
    fn add(&mut self, more: EnergyAmount) {
        self.milliseconds = self.milliseconds.saturating_add(more.milliseconds);
        self.millijoules = self.millijoules.saturating_add(more.millijoules);
    }

    #[expect(clippy::cast_precision_loss, reason = "an average needs few digits")]
    fn watts(self) -> Option<f64> {
        let is_long_enough = self.milliseconds >= AVERAGE_AFTER_MILLISECONDS;
        is_long_enough.then(|| self.millijoules as f64 / self.milliseconds as f64)
    }
}

impl EnergyUse {
    pub fn add(&mut self, more: &EnergyUse) {
        self.on.add(more.on);
        self.off.add(more.off);
        self.between.add(more.between);
        self.estimated.add(more.estimated);
        self.saved.add(more.saved);
        self.cost = add_costs(self.cost, more.cost);
        self.saved_cost = add_costs(self.saved_cost, more.saved_cost);
    }

    /// Measured and estimated together.
    pub fn all(&self) -> EnergyAmount {
        let mut all = self.on;
        all.add(self.off);
        all.add(self.between);
        all.add(self.estimated);
        all
    }
}

/// The sum of the costs that are known.
fn add_costs(cost: Option<i64>, more: Option<i64>) -> Option<i64> {
    match (cost, more) {
        (Some(cost), Some(more)) => Some(cost.saturating_add(more)),
        (known, None) | (None, known) => known,
    }
}

/// The use of one host by month (`2026-01`), in the time zone of the policies.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct MonthlyEnergy(BTreeMap<String, EnergyUse>);

impl MonthlyEnergy {
    pub fn add(&mut self, month: &str, more: &EnergyUse) {
        self.0.entry(month.to_owned()).or_default().add(more);
        while self.0.len() > MONTHS {
            self.0.pop_first();
        }
    }

    /// The oldest first.
    pub fn months(&self) -> impl Iterator<Item = (&String, &EnergyUse)> {
        self.0.iter()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The measured average while it was on.
    pub fn watts_on(&self) -> Option<f64> {
        self.recent_use().on.watts()
    }

    /// The measured average while it was off.
    pub fn watts_off(&self) -> Option<f64> {
        self.recent_use().off.watts()
    }

    fn recent_use(&self) -> EnergyUse {
        let mut sum = EnergyUse::default();
        for used in self.0.values().rev().take(AVERAGE_MONTHS) {
            sum.add(used);
        }
        sum
    }
}
