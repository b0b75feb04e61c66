//! An advice together with the week that was simulated for it: all that is shown for one set of
//! answers.

use std::collections::BTreeMap;
use std::time::Duration;

use schemars::JsonSchema;
use serde::Serialize;
use spot_advise::answers::Answers;
use spot_advise::prices::{self, GuestGroup};
use spot_advise::savings::{Tariff, YearlySaving};
use spot_advise::sleep_offer::{SleepOffer, UntriedOffer};
use spot_advise::summary::AdviceSummary;
use spot_advise::trial::{PlayedHost, PlayedWeek, Trial};
use spot_advise::{Home, WholeAdvice, votes};
use spot_model::HostName;
use spot_policy::Policy;
use tracing::subscriber::NoSubscriber;

use crate::terminal::output;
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
    pub offers: Vec<ReplayedOffer>,
}

/// An offer under which its host has slept in the simulated week.
pub struct ReplayedOffer {
    pub offer: SleepOffer,
    /// What a year would save in addition.
    pub saving: YearlySaving,
}

#[derive(Serialize, JsonSchema)]
pub struct SavingsPart {
    pub week: PlayedWeek,
    pub a_year: YearlySaving,
    pub a_year_by_host: BTreeMap<HostName, YearlySaving>,
    /// What a year would save in addition, if no host had to stay on for its vote; `null` if the
    /// votes keep no host on.
    pub cost_of_quorum: Option<YearlySaving>,
}

impl SavingsPart {
    fn of(week: PlayedWeek, policy: &Policy, tariff: &Tariff) -> SavingsPart {
        let of_host = |host: &PlayedHost| tariff.yearly(watt_hours(host, policy, tariff));
        SavingsPart {
            a_year: tariff.yearly(total_watt_hours(&week, policy, tariff)),
            a_year_by_host: week
                .hosts
                .iter()
                .map(|host| (host.name.clone(), of_host(host)))
                .collect(),
            cost_of_quorum: None,
            week,
        }
    }
}

fn watt_hours(host: &PlayedHost, policy: &Policy, tariff: &Tariff) -> f64 {
    host.hours_off * tariff.saved_watts(policy, &host.name)
}

fn total_watt_hours(week: &PlayedWeek, policy: &Policy, tariff: &Tariff) -> f64 {
    // The sum of nothing is -0.
    week.hosts.iter().map(|host| watt_hours(host, policy, tariff)).sum::<f64>().abs()
}

fn counts_as_sleep(hours_a_week: f64) -> bool {
    hours_a_week * 3600.0 >= SLEEPS_AT_LEAST.as_secs_f64()
}

/// The last seven days under an advice, and what is assumed for them.
async fn replay(
    home: &Home,
    advice: &WholeAdvice,
    title: &str,
) -> anyhow::Result<(PlayedWeek, Vec<String>)> {
    let (trial, assumed) = Trial::of(home, advice).map_err(anyhow::Error::msg)?;
    let progress = Progress::of_steps(title, 7);

    // In the log, simulated requests and power-offs would look like real ones. The replay's tasks
    // all run on this thread, so the guard covers them too.
    tracing::debug!("replaying the last week on a simulated cluster, which is not logged");
    let _no_log = tracing::subscriber::set_default(NoSubscriber::new());

    Ok((trial.play(move |_day| progress.advance()).await, assumed))
}

impl Review {
    pub async fn of(home: &Home, answers: &Answers, advice: WholeAdvice) -> anyhow::Result<Review> {
        let title = "Replaying the last seven days on a simulated copy of the cluster.";
        let (mut week, mut assumed) = replay(home, &advice, title).await?;
        week.name_real_obstacles(home, &advice);

        let tariff = &answers.tariff;
        let hosts: Vec<_> = advice.votes.may_sleep.iter().collect();
        assumed.splice(0..0, tariff.assumptions(home, &hosts));
        let listed: Vec<_> = advice
            .guests
            .iter()
            .filter(|guest| guest.why.is_some() || guest.chosen != guest.present)
            .cloned()
            .collect();

        // The advice is complete without this figure.
        let cost_of_quorum =
            cost_of_quorum(home, answers, &advice, &week).await.unwrap_or_else(|why| {
                output::remark(&format!("The cost of the quorum could not be estimated: {why:#}"));
                None
            });

        Ok(Review {
            offers: offers(home, answers, &advice, &week).await,
            summary: AdviceSummary::of(home, &advice, answers.mover),
            groups: prices::groups(home, &advice.needs, tariff, &listed),
            savings: SavingsPart { cost_of_quorum, ..SavingsPart::of(week, &home.policy, tariff) },
            assumed,
            advice,
        })
    }

    /// Whether a host was off in the trial.
    pub fn lets_a_host_sleep(&self) -> bool {
        self.savings.week.hosts.iter().any(|host| counts_as_sleep(host.hours_off))
    }
}

/// The offer for each host that a proposal has left on in `week`, if a replay shows that it helps.
async fn offers(
    home: &Home,
    answers: &Answers,
    advice: &WholeAdvice,
    week: &PlayedWeek,
) -> Vec<ReplayedOffer> {
    if advice.proposal.is_none() {
        return Vec::new();
    }

    let tariff = &answers.tariff;
    let saved = |week: &PlayedWeek| total_watt_hours(week, &home.policy, tariff);
    let mut offers = Vec::new();
    for host in home.sleepers().into_iter().filter(|host| !has_slept(host, week)) {
        let Some(untried) = UntriedOffer::of(home, answers, advice, host) else { continue };
        let title = format!("Replaying them again to see whether {host} could sleep.");
        let other = match replay(&untried.home, &untried.advice, &title).await {
            Ok((other, _)) => other,
            Err(why) => {
                output::remark(&format!("The sleep of {host} could not be simulated: {why:#}"));
                continue;
            }
        };

        let gain = saved(&other) - saved(week);
        if has_slept(host, &other) && gain > 0.0 {
            offers.push(ReplayedOffer { offer: untried.offer, saving: tariff.yearly(gain) });
        }
    }
    offers
}

fn has_slept(host: &HostName, week: &PlayedWeek) -> bool {
    week.hosts.iter().any(|played| played.name == *host && counts_as_sleep(played.hours_off))
}

/// Replays the same week with the same answers, but with votes that keep no host on, and returns
/// how much more that saves than `week`.
async fn cost_of_quorum(
    home: &Home,
    answers: &Answers,
    advice: &WholeAdvice,
    week: &PlayedWeek,
) -> anyhow::Result<Option<YearlySaving>> {
    let waits_for_votes = advice.waits_for_votes(home);
    let Some(home) = votes::unlimited(home) else { return Ok(None) };
    let unlimited = match advice.proposal {
        Some(_) => WholeAdvice::proposing(&home, answers).map_err(anyhow::Error::msg)?,
        None if waits_for_votes => {
            WholeAdvice::deciding_open_guests(&home).map_err(anyhow::Error::msg)?
        }
        None => WholeAdvice::judging(&home),
    };
    let (other, _) = replay(&home, &unlimited, "Replaying them again with other votes.").await?;

    let hours_off = |week: &PlayedWeek| week.hosts.iter().map(|host| host.hours_off).sum::<f64>();
    let tariff = &answers.tariff;
    let saved = |week| total_watt_hours(week, &home.policy, tariff);
    let gain = saved(&other) - saved(week);
    let is_gain = gain > 0.0 && counts_as_sleep(hours_off(&other) - hours_off(week));
    Ok(is_gain.then(|| tariff.yearly(gain)))
}
