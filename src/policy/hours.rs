//! The part of each window that a policy with `cheapest:` takes. Until hours are chosen, it is the
//! beginning of the window.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::Hours;

use super::calendar::Opening;
use super::{Policy, Rule};

impl Policy {
    /// This policy with these chosen hours; `None` if it has them already.
    pub fn with_hours(&self, chosen: &[Hours]) -> Option<Policy> {
        let hours_of = |rule: &Rule| -> Vec<Hours> {
            if rule.cheapest.is_none() {
                return Vec::new();
            }
            chosen.iter().filter(|hours| hours.policy == rule.name).cloned().collect()
        };
        if self.rules.iter().all(|rule| rule.hours == hours_of(rule)) {
            return None;
        }

        let mut policy = self.clone();
        for rule in policy.rules.iter_mut() {
            rule.hours = hours_of(rule);
        }
        Some(policy)
    }

    /// The whole window of the policy with this `name` that is open `at` that time, if it is not
    /// known yet which of its hours are the cheapest.
    pub fn window_without_prices(&self, name: &str, at: Timestamp) -> Option<Range<Timestamp>> {
        let rule = self.rules.iter().find(|rule| rule.name == name)?;
        let window = rule.window_at(at).0?;
        let closes = window.closes?;

        let has_choice = window.opens + rule.needs(window)? < closes;
        let has_prices = rule.chosen(window).is_some_and(|hours| hours.price.is_some());
        (has_choice && !has_prices).then_some(window.opens..closes)
    }
}

impl Rule {
    /// The period in which it keeps its hosts on at this time, and the next one.
    pub fn open_at(&self, at: Timestamp) -> (Option<Opening>, Option<Opening>) {
        let (open, next) = self.window_at(at);
        let [hours, next] = [open, next].map(|window| window.map(|window| self.within(window)));
        let lasts = |hours: &Opening| hours.opens <= at && hours.closes.is_none_or(|end| at < end);
        (hours.filter(lasts), hours.filter(|hours| at < hours.opens).or(next))
    }

    /// Its whole window that is open at this time, and the next one.
    pub fn window_at(&self, at: Timestamp) -> (Option<Opening>, Option<Opening>) {
        self.edges.at(&self.run, at)
    }

    /// How much of a window it needs, if not all. A change of the clocks may shorten the window.
    pub fn needs(&self, window: Opening) -> Option<Duration> {
        self.cheapest.as_ref()?;
        let whole = window.closes?.duration_since(window.opens).unsigned_abs();
        let needed = self
            .run
            .iter()
            .filter(|run| run.open_at(window.opens).is_some())
            .filter_map(|run| run.needs())
            .max()?;
        Some(needed.min(whole))
    }

    /// The hours that were chosen in a window, if they still fit it.
    pub fn chosen(&self, window: Opening) -> Option<&Hours> {
        let needs = self.needs(window)?;
        self.hours.iter().find(|hours| {
            let fits = hours.from + needs == hours.until
                && window.closes.is_some_and(|closes| hours.until <= closes);
            hours.window == window.opens && fits
        })
    }

    /// The part of a window in which its hosts are on.
    pub fn within(&self, window: Opening) -> Opening {
        let Some(needs) = self.needs(window) else { return window };
        let opens = self.chosen(window).map_or(window.opens, |hours| hours.from);
        Opening { opens, closes: Some(opens + needs) }
    }
}
