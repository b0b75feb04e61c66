//! An advice together with the week that was simulated for it: all that is shown for one set of
//! answers.

use std::collections::BTreeMap;
use std::time::Duration;

use schemars::JsonSchema;
use serde::Serialize;
use spot_advise::answers::{Answers, Tariff};
use spot_advise::prices::{self, GuestGroup};
use spot_advise::savings::YearlySaving;
use spot_advise::summary::AdviceSummary;
use spot_advise::trial::{OnFor, PlayedHost, PlayedWeek, Trial};
use spot_advise::{Home, WholeAdvice};
use spot_model::HostName;
use spot_policy::Policy;
use tracing::subscriber::NoSubscriber;

use crate::terminal::questions::Progress;

/// How the owner says where the QDevice's server runs, without being asked.
pub(super) const QNETD_HINT: &str = "Add `quorum: { qnetd: outside }` to the policy, or the VMID of \
    the guest that runs it. The option `--qnetd` does the same.";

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
    /// What a year would save in addition at most, if no host had to stay on for its vote; `null`
    /// if the votes keep no host on.
    pub cost_of_quorum: Option<YearlySaving>,
}

impl SavingsPart {
    fn of(week: PlayedWeek, summary: &AdviceSummary, policy: &Policy, tariff: &Tariff) -> Self {
        let yearly = |hosts: &[PlayedHost], hours: &dyn Fn(&PlayedHost) -> f64| {
            let watt_hours =
                |host: &PlayedHost| hours(host) * tariff.saved_watts(policy, &host.name);
            // The sum of nothing is -0.
            tariff.yearly(hosts.iter().map(watt_hours).sum::<f64>().abs())
        };
        let hours_off = |host: &PlayedHost| host.hours_off;
        let for_vote = |host: &PlayedHost| hours_for_vote(host, summary);
        let has_voter = week.hosts.iter().any(|host| counts_as_sleep(for_vote(host)));

        SavingsPart {
            a_year: yearly(&week.hosts, &hours_off),
            a_year_by_host: week
                .hosts
                .iter()
                .map(|host| (host.name.clone(), yearly(std::slice::from_ref(host), &hours_off)))
                .collect(),
            cost_of_quorum: has_voter.then(|| yearly(&week.hosts, &for_vote)),
            week,
        }
    }
}

/// The hours in which a host was on only because of the votes. A voter's guests may have been left
/// in place, because it is on anyway.
fn hours_for_vote(host: &PlayedHost, summary: &AdviceSummary) -> f64 {
    let causes: &[OnFor] = match summary.hosts.iter().find(|other| other.name == host.name) {
        Some(host) if host.can_sleep => &[OnFor::Vote],
        Some(host) if host.is_on_for_vote => &[OnFor::Vote, OnFor::Blocked],
        Some(_) | None => &[],
    };
    causes.iter().filter_map(|cause| host.hours_on_for.get(cause)).sum()
}

fn counts_as_sleep(hours_a_week: f64) -> bool {
    hours_a_week * 3600.0 >= SLEEPS_AT_LEAST.as_secs_f64()
}

/// The last seven days under an advice, and what is assumed for them.
async fn replay(home: &Home, advice: &WholeAdvice) -> anyhow::Result<(PlayedWeek, Vec<String>)> {
    let (trial, assumed) = Trial::of(home, advice).map_err(anyhow::Error::msg)?;
    let title = "Replaying the last seven days on a simulated copy of the cluster.";
    let progress = Progress::of_steps(title, 7);

    // In the log, simulated requests and power-offs would look like real ones. The replay's tasks
    // all run on this thread, so the guard covers them too.
    tracing::debug!("replaying the last week on a simulated cluster, which is not logged");
    let _no_log = tracing::subscriber::set_default(NoSubscriber::new());

    Ok((trial.play(move |_day| progress.advance()).await, assumed))
}

impl Review {
    pub async fn of(home: &Home, answers: &Answers, advice: WholeAdvice) -> anyhow::Result<Review> {
        let (mut week, mut assumed) = replay(home, &advice).await?;
        week.name_real_obstacles(home, &advice);
        week.forget_missed_jobs(home);

        let tariff = &answers.tariff;
        let hosts: Vec<_> = advice.votes.may_sleep.iter().collect();
        assumed.splice(0..0, tariff.assumptions(home, &hosts));
        let listed: Vec<_> = advice
            .guests
            .iter()
            .filter(|guest| guest.why.is_some() || guest.chosen != guest.present)
            .cloned()
            .collect();

        let summary = AdviceSummary::of(home, &advice, answers.mover);
        Ok(Review {
            groups: prices::groups(home, &advice.needs, tariff, &listed),
            savings: SavingsPart::of(week, &summary, &home.policy, tariff),
            summary,
            assumed,
            advice,
        })
    }

    /// Whether a host was off in the trial.
    pub fn lets_a_host_sleep(&self) -> bool {
        self.savings.week.hosts.iter().any(|host| counts_as_sleep(host.hours_off))
    }
}
