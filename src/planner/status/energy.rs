//! Energy and money by month: what each host has used, and what its sleep has saved.
//!
//! An amount is estimated if any part of it was not measured. What was saved is always an estimate.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_model::HostName;

use super::{Thousandths, Usage};
use crate::ledger::{EnergyUse, Ledger, MonthlyEnergy};

/// A meter that missed less than one part in this many still counts as having measured the month.
const TOLERATED_GAP_DIVISOR: u64 = 100;

/// One month of one host, or of all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MonthView {
    /// `2026-01`, in the time zone of the policies.
    pub month: String,
    /// `null` for all hosts together.
    pub host: Option<HostName>,
    /// The time that `spot` has watched; the sum of all hosts, if it is for all.
    pub seconds: u64,
    pub kwh: Thousandths,
    /// `null` without a price.
    pub money: Option<Thousandths>,
    /// Whether more than 1 % of that time was not measured.
    pub estimated: bool,
    pub saved_kwh: Thousandths,
    pub saved_money: Option<Thousandths>,
}

/// The months in which any power was known, the newest first; in each, the hosts and then the sum.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EnergyView {
    pub months: Vec<MonthView>,
    /// The currency of `money`; `null` without a price.
    pub currency: Option<String>,
}

impl EnergyView {
    /// `unwritten`: a month, and what was used in it since the journal's last entry about energy.
    pub fn of(
        ledger: &Ledger,
        unwritten: Option<(&str, &BTreeMap<HostName, EnergyUse>)>,
        currency: Option<String>,
    ) -> EnergyView {
        let mut hosts: BTreeMap<&HostName, MonthlyEnergy> =
            ledger.hosts.iter().map(|(host, record)| (host, record.energy.clone())).collect();
        if let Some((month, used)) = unwritten {
            for (host, used) in used {
                hosts.entry(host).or_default().add(month, used);
            }
        }

        let mut together = MonthlyEnergy::default();
        let mut months = Vec::new();
        for (host, energy) in &hosts {
            for (month, used) in energy.months() {
                together.add(month, used);
                months.push(MonthView::of(month, Some(host), used));
            }
        }

        months.extend(together.months().map(|(month, used)| MonthView::of(month, None, used)));
        months.sort_by(|row, other| other.month.cmp(&row.month));
        EnergyView { months, currency }
    }

    pub fn is_empty(&self) -> bool {
        self.months.is_empty()
    }

    /// The money that all hosts have saved, if the months reach back to that one, such as `2026-01`.
    pub fn saved_money_since(&self, month: &str) -> Option<Thousandths> {
        if self.months.last()?.month.as_str() > month {
            return None;
        }
        let totals = self.months.iter().filter(|row| row.host.is_none());
        totals.map(|row| Some(row.saved_money?.0)).sum::<Option<u64>>().map(Thousandths)
    }

    /// The rows of the newest month, and with `before` those of as many earlier ones.
    pub fn latest(&self, before: usize) -> impl Iterator<Item = &MonthView> {
        self.months.chunk_by(|row, next| row.month == next.month).take(before + 1).flatten()
    }

    /// The rows of [`EnergyView::latest`] as people read them: month, host, its draw now, what it
    /// used, what it saved.
    pub fn rows<'a>(
        &self,
        now: impl Fn(&HostName) -> Option<&'a Usage>,
        before: usize,
    ) -> Vec<[String; 5]> {
        let newest = self.months.first().map(|first| &first.month);
        let mut rows = Vec::new();
        for view in self.latest(before) {
            // The sum of a single host would repeat its row.
            if view.host.is_none() && self.hosts_in(&view.month) <= 1 {
                continue;
            }

            let usage = match &view.host {
                Some(host) if Some(&view.month) == newest => now(host),
                Some(_) | None => None,
            };
            let mut used = self.amount(view.kwh, view.money);
            if view.estimated {
                used.push_str(" (estimated)");
            }

            rows.push([
                view.month.clone(),
                view.host.as_ref().map_or_else(|| "total".to_owned(), HostName::to_string),
                usage.and_then(describe_draw).unwrap_or_default(),
                used,
                self.amount(view.saved_kwh, view.saved_money),
            ]);
        }
        rows
    }

    /// How many hosts have a row in `month`, beside the row with their sum.
    fn hosts_in(&self, month: &str) -> usize {
        self.months.iter().filter(|view| view.month == month).count() - 1
    }

    /// `12.3 kWh, 3.95 EUR`
    fn amount(&self, kwh: Thousandths, money: Option<Thousandths>) -> String {
        let energy = format!("{:.1} kWh", kwh.number());
        match money.zip(self.currency.as_ref()) {
            Some((money, currency)) => format!("{energy}, {:.2} {currency}", money.number()),
            None => energy,
        }
    }
}

/// `48 W`, or `about 48 W` if it is not measured.
fn describe_draw(usage: &Usage) -> Option<String> {
    let watts = usage.watts?;
    Some(if usage.measured { format!("{watts} W") } else { format!("about {watts} W") })
}

impl MonthView {
    fn of(month: &str, host: Option<&HostName>, used: &EnergyUse) -> MonthView {
        let kwh = |millijoules: u64| Thousandths(millijoules / 3_600_000);
        // A month that has earned money at negative prices is shown as free.
        let money = |cost: i64| Thousandths(u64::try_from(cost / 1_000_000).unwrap_or(0));
        let all = used.all();

        MonthView {
            month: month.to_owned(),
            host: host.cloned(),
            seconds: all.milliseconds / 1_000,
            kwh: kwh(all.millijoules),
            money: used.cost.map(money),
            estimated: used.estimated.milliseconds > all.milliseconds / TOLERATED_GAP_DIVISOR,
            saved_kwh: kwh(used.saved.millijoules),
            saved_money: used.saved_cost.map(money),
        }
    }
}
