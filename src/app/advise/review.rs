//! An advice together with the week that was simulated for it: all that is shown for one set of
//! answers.

use std::collections::BTreeMap;
use std::time::Duration;

use schemars::JsonSchema;
use serde::Serialize;
use spot_advise::answers::Answers;
use spot_advise::prices::{self, GuestGroup};
use spot_advise::savings::{Tariff, YearlySaving};
use spot_advise::summary::AdviceSummary;
use spot_advise::trial::{PlayedHost, PlayedWeek, Trial};
use spot_advise::{Home, WholeAdvice};
use spot_model::HostName;
use spot_policy::Policy;

use crate::terminal::questions::Progress;

/// A host that is off for less than this in a week does not count as sleeping.
const SLEEPS_AT_LEAST: Duration = Duration::from_hours(1);

pub struct Review {
    pub advice: WholeAdvice,
    pub summary: AdviceSummary,
    /// The guests that cannot migrate as they are, and those for which something else is chosen.
    pub groups: Vec<GuestGroup>,
    pub savings: SavingsPart,
    pub assumed: Vec<String>,
}

#[derive(Serialize, JsonSchema)]
pub struct SavingsPart {
    pub week: PlayedWeek,
    pub a_year: YearlySaving,
    pub a_year_by_host: BTreeMap<HostName, YearlySaving>,
}

impl SavingsPart {
    fn of(week: PlayedWeek, policy: &Policy, tariff: &Tariff) -> SavingsPart {
        let watt_hours =
            |host: &PlayedHost| host.hours_off * tariff.saved_watts(policy, &host.name);
        let by_host =
            week.hosts.iter().map(|host| (host.name.clone(), tariff.yearly(watt_hours(host))));
        let a_year = tariff.yearly(week.hosts.iter().map(watt_hours).sum::<f64>().abs());
        SavingsPart { a_year, a_year_by_host: by_host.collect(), week }
    }
}

impl Review {
    pub async fn of(home: &Home, answers: &Answers, advice: WholeAdvice) -> anyhow::Result<Review> {
        let (trial, mut assumed) = Trial::of(home, &advice).map_err(anyhow::Error::msg)?;
        let progress = Progress::of_steps(
            "Replaying the last seven days on a simulated copy of the cluster.",
            7,
        );
        let mut week = trial.play(move |_day| progress.advance()).await;
        week.name_real_obstacles(home, &advice);
        let tariff = &answers.tariff;
        let hosts = Vec::from_iter(&advice.votes.may_sleep);
        assumed.splice(0..0, tariff.assumptions(home, &hosts));
        let listed = advice
            .guests
            .iter()
            .filter(|guest| guest.why.is_some() || guest.chosen != guest.present);
        Ok(Review {
            summary: AdviceSummary::of(home, &advice, answers.mover),
            groups: prices::groups(home, &advice.needs, tariff, &Vec::from_iter(listed.cloned())),
            savings: SavingsPart::of(week, &advice.policy, tariff),
            assumed,
            advice,
        })
    }

    /// Whether a host was off in the trial.
    pub fn lets_a_host_sleep(&self) -> bool {
        let mut hosts = self.savings.week.hosts.iter();
        hosts.any(|host| host.hours_off * 3600.0 >= SLEEPS_AT_LEAST.as_secs_f64())
    }
}
