//! Watts and price, and the energy and money of the hours in which hosts are off.

use std::collections::BTreeMap;

use serde::Serialize;
use spot_messages::phrase;
use spot_model::{HostName, Tier};
use spot_planner::status::Price;
use spot_policy::Policy;

const WEEKS_A_YEAR: f64 = 365.25 / 7.0;
/// What an idle host is assumed to draw: a small PC, and a workstation or server.
const MEDIUM_WATTS: f64 = 40.0;
const HIGH_WATTS: f64 = 80.0;
const ASSUMED_MILLIONTHS: u64 = 300_000;

/// What the owner has said beyond the policy.
#[derive(Clone, Debug, Default)]
pub struct Tariff {
    pub watts: BTreeMap<HostName, f64>,
    pub price: Option<Price>,
}

/// What a year saves.
#[derive(Clone, Debug, Default, Serialize)]
pub struct YearlySaving {
    pub kwh: f64,
    pub money: f64,
    pub currency: String,
}

impl std::fmt::Display for YearlySaving {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let money = format!("{:.0} {}", self.money, self.currency);
        write!(f, "{:.0} kWh ({})", self.kwh, money.trim_end())
    }
}

impl Tariff {
    /// The watts that a host saves while it is off, if the owner has said them.
    pub fn known_watts(&self, policy: &Policy, host: &HostName) -> Option<f64> {
        let figures = policy.host(host).and_then(|settings| settings.watts.figures);
        self.watts.get(host).copied().or(figures.map(|it| it.idle - it.off))
    }

    pub fn saved_watts(&self, policy: &Policy, host: &HostName) -> f64 {
        let is_high = policy.host(host).is_some_and(|settings| settings.tier == Tier::High);
        self.known_watts(policy, host).unwrap_or(if is_high { HIGH_WATTS } else { MEDIUM_WATTS })
    }

    pub fn price(&self) -> Price {
        let assumed = || Price { per_kwh_millionths: ASSUMED_MILLIONTHS, currency: "EUR".into() };
        self.price.clone().unwrap_or_else(assumed)
    }

    /// A price without a currency is in that of the price that it replaces.
    pub fn set_price(&mut self, mut price: Price) {
        if let Some(before) = self.price.take().filter(|_| price.currency.is_empty()) {
            price.currency = before.currency;
        }
        self.price = Some(price);
    }

    /// `0.30 EUR`
    pub fn price_text(&self) -> String {
        let Price { per_kwh_millionths, currency } = self.price();
        let amount = format!("{:.6}", per_kwh_millionths as f64 / 1e6);
        let places_needed = amount.trim_end_matches('0').len().max(amount.len() - 4);
        format!("{} {currency}", &amount[..places_needed]).trim_end().to_owned()
    }

    /// The saving of so many watt-hours a week.
    pub fn yearly(&self, watt_hours: f64) -> YearlySaving {
        let Price { per_kwh_millionths, currency } = self.price();
        let kwh = watt_hours * WEEKS_A_YEAR / 1_000.0;
        let money = (kwh * per_kwh_millionths as f64 / 1e4).round() / 100.0;
        YearlySaving { kwh: (kwh * 10.0).round() / 10.0, money, currency }
    }

    /// What is assumed for these hosts, one sentence each.
    pub fn assumptions(&self, policy: &Policy, hosts: &[&HostName]) -> Vec<String> {
        let unknown = hosts.iter().filter(|host| self.known_watts(policy, host).is_none());
        let watts = |host: &&HostName| {
            phrase!(ADVISE, "assumed/watts", host, watts = self.saved_watts(policy, host))
        };
        let price = phrase!(ADVISE, "assumed/price", price = self.price_text());
        unknown.map(watts).chain(self.price.is_none().then_some(price)).collect()
    }
}
