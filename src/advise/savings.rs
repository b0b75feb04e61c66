//! Watts and price, and the energy and money of the hours in which hosts are off.

use schemars::JsonSchema;
use serde::Serialize;
use spot_model::{HostName, Tier};
use spot_planner::status::Price;
use spot_policy::Policy;

use super::answers::Tariff;
use super::home::Home;

const WEEKS_A_YEAR: f64 = 365.25 / 7.0;
/// What an idle host is assumed to draw: a small PC, and a workstation or server.
pub(super) const MEDIUM_WATTS: f64 = 40.0;
const HIGH_WATTS: f64 = 80.0;
const ASSUMED_MILLIONTHS: u64 = 300_000;

/// What a year saves.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
pub struct YearlySaving {
    pub kwh: f64,
    pub money: f64,
    pub currency: String,
}

impl std::fmt::Display for YearlySaving {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let currency = if self.currency.is_empty() { "in your currency" } else { &self.currency };
        write!(f, "{:.0} kWh ({:.0} {currency})", self.kwh, self.money)
    }
}

impl Tariff {
    /// The watts that a host saves while it is off, if an answer or the policy has them.
    fn known_watts(&self, policy: &Policy, host: &HostName) -> Option<f64> {
        let figures = policy.host(host).and_then(|settings| settings.watts.figures);
        self.watts.get(host).copied().or(figures.map(|figures| figures.idle - figures.off))
    }

    pub fn saved_watts(&self, policy: &Policy, host: &HostName) -> f64 {
        let is_high = policy.host(host).is_some_and(|settings| settings.tier == Tier::High);
        self.known_watts(policy, host).unwrap_or(if is_high { HIGH_WATTS } else { MEDIUM_WATTS })
    }

    /// Whether the watts of a host are a guess: of this advice, or of an earlier one whose value
    /// the owner has left as it was.
    pub fn assumes_watts(&self, home: &Home, host: &HostName) -> bool {
        let is_marked = home
            .draft
            .hosts
            .iter()
            .find(|(name, _)| name == host.as_str())
            .is_some_and(|(_, entry)| entry.has_assumed_watts);
        let guesses = [MEDIUM_WATTS, HIGH_WATTS];
        let is_guess = |watts| is_marked && guesses.contains(&watts);
        !self.watts.contains_key(host) && self.known_watts(&home.policy, host).is_none_or(is_guess)
    }

    /// The `watts` to write into the policy for a host. Once all hosts have watts, the service
    /// ranks them by watts instead of by tier, so a guess that contradicts the tiers is left out.
    pub(super) fn watts_to_write(&self, home: &Home, host: &HostName) -> Option<f64> {
        if !self.assumes_watts(home, host) {
            return self.watts.get(host).copied();
        }

        let tier = |host: &HostName| home.policy.host(host).map(|settings| settings.tier);
        let guess = self.saved_watts(&home.policy, host);
        let sleepers = home.sleepers();
        let fits = |other: &&HostName| match (tier(other), tier(host)) {
            (Some(Tier::Medium), Some(Tier::High)) => {
                self.saved_watts(&home.policy, other) <= guess
            }
            (Some(Tier::High), Some(Tier::Medium)) => {
                self.saved_watts(&home.policy, other) >= guess
            }
            _ => true,
        };
        (sleepers.contains(&host) && sleepers.iter().all(fits)).then_some(guess)
    }

    pub fn price(&self) -> Price {
        let assumed = || Price { per_kwh_millionths: ASSUMED_MILLIONTHS, currency: "EUR".into() };
        self.price.clone().unwrap_or_else(assumed)
    }

    /// A price without a currency is in that of the price that it replaces.
    pub fn set_price(&mut self, mut price: Price) {
        if price.currency.is_empty()
            && let Some(before) = self.price.take()
        {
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
    pub fn assumptions(&self, home: &Home, hosts: &[&HostName]) -> Vec<String> {
        let unknown = hosts.iter().filter(|host| self.assumes_watts(home, host));
        let watts = |host: &&HostName| {
            format!(
                "{host} draws {} W when it is idle (`--watts {host}=N` changes that).",
                self.saved_watts(&home.policy, host)
            )
        };
        let price = format!(
            "A kWh costs {} (`--price`, or `price:` in spot.yaml, changes that).",
            self.price_text()
        );
        unknown.map(watts).chain(self.price.is_none().then_some(price)).collect()
    }
}
