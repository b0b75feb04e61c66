//! Energy and money by month: what each host has used, and what its sleep has saved.
//!
//! A figure is estimated if any part of it was not measured. What was saved is always an estimate.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_model::HostName;

use super::{Thousandths, Usage};
use crate::ledger::{EnergyUse, Ledger, MonthlyEnergy};

/// A meter that missed less than one part in this many still counts as having measured the month.
const MEASURED_BUT: u64 = 100;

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
        let known = ledger.hosts.iter().map(|(host, record)| (host, record.energy.clone()));
        let mut hosts: BTreeMap<&HostName, MonthlyEnergy> = known.collect();
        if let Some((month, used)) = unwritten {
            used.iter().for_each(|(host, used)| hosts.entry(host).or_default().add(month, used));
        }
        let mut all = MonthlyEnergy::default();
        let mut months = Vec::new();
        for (host, energy) in &hosts {
            for (month, used) in energy.months() {
                all.add(month, used);
                months.push(MonthView::of(month, Some(host), used));
            }
        }
        months.extend(all.months().map(|(month, used)| MonthView::of(month, None, used)));
        months.sort_by(|one, other| other.month.cmp(&one.month));
        EnergyView { months, currency }
    }

    pub fn is_empty(&self) -> bool {
        self.months.is_empty()
    }

    /// The rows of the newest month, and with `before` those of as many earlier ones.
    pub fn latest(&self, before: usize) -> impl Iterator<Item = &MonthView> {
        self.months.chunk_by(|one, other| one.month == other.month).take(before + 1).flatten()
    }

    /// Those rows as people read them: month, host, its draw now, what it used, what it saved.
    pub fn rows<'a>(
        &self,
        now: impl Fn(&HostName) -> Option<&'a Usage>,
        before: usize,
    ) -> Vec<[String; 5]> {
        let currency = self.currency.as_deref().unwrap_or_default();
        let amount = |kwh: Thousandths, money: Option<Thousandths>| {
            let money = money.filter(|_| self.currency.is_some());
            let money = money.map(|money| format!(", {:.2} {currency}", money.number()));
            format!("{:.1} kWh{}", kwh.number(), money.unwrap_or_default())
        };
        let marked = |figure: String, estimated| match estimated {
            true => format!("{figure} (estimated)"),
            false => figure,
        };
        let newest = self.months.first().map(|first| &first.month);
        let hosts =
            |month: &String| self.months.iter().filter(|one| one.month == *month).count() - 1;
        let row = |one: &MonthView| {
            let usage = one.host.as_ref().filter(|_| Some(&one.month) == newest).and_then(&now);
            let draws = usage.and_then(|usage| {
                let figure = format!("{} W", usage.watts?);
                Some(if usage.measured { figure } else { format!("about {figure}") })
            });
            [
                one.month.clone(),
                one.host.as_ref().map_or_else(|| "together".to_owned(), HostName::to_string),
                draws.unwrap_or_default(),
                marked(amount(one.kwh, one.money), one.estimated),
                amount(one.saved_kwh, one.saved_money),
            ]
        };
        let shown = |one: &&MonthView| one.host.is_some() || hosts(&one.month) > 1;
        self.latest(before).filter(shown).map(row).collect()
    }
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
            estimated: used.estimated.milliseconds > all.milliseconds / MEASURED_BUT,
            saved_kwh: kwh(used.saved.millijoules),
            saved_money: used.saved_cost.map(money),
        }
    }
}
