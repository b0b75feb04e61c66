//! The cluster as a policy is compared with it: one observation, completed with what the running
//! service remembers. Everything here only reads.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_backend::RealClock;
use spot_model::{Answer, HostName, Observation, Question, Vmid};
use spot_planner::facts::Facts;
use spot_planner::ledger::{Ledger, Uses};
use spot_planner::plan::reports::never_idle;
use spot_planner::status::Status;
use spot_policy::Policy;
use spot_pve::PveBackend;
use spot_service::journal::Journal;
use tokio::time::{Instant, timeout, timeout_at};

use super::warnings;
use crate::config::Config;
use crate::terminal::output;
use crate::{client, connect};

/// Long enough for a host's system report, which may take 45 s and is the only source for the
/// QDevice.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(50);
/// A request to a host that is off takes seconds to fail, and several such hosts may be tried
/// before one answers.
const MEMBERSHIP_TIMEOUT: Duration = Duration::from_secs(12);
/// The service only adds names, so a check does not wait long for one that hangs.
const SERVICE_TIMEOUT: Duration = Duration::from_secs(5);
/// The number of guests whose configuration is read, with one or two requests each.
const GUESTS_AT_MOST: usize = 1_000;

pub struct ClusterView {
    pub(super) seen: Observation,
    /// The guests whose name PVE has dropped. They may have been renamed since the service saw them.
    pub(super) named_by_service: BTreeSet<Vmid>,
    /// The votes of the QDevice as the service counts them, for when no report was read.
    pub(super) qdevice_votes: Option<u32>,
    /// What the journal has on the idle load of guests.
    pub(super) uses: Uses,
}

impl ClusterView {
    pub fn new(mut seen: Observation, status: Option<&Status>) -> ClusterView {
        let mut named_by_service = BTreeSet::new();
        for known in status.iter().flat_map(|status| &status.guests) {
            if let Some(guest) = seen.guests.get_mut(&known.vmid)
                && guest.name.is_none()
                && known.name.is_some()
            {
                guest.name.clone_from(&known.name);
                named_by_service.insert(known.vmid);
            }
        }

        let qdevice_votes = match seen.last_answer(&Question::ConfiguredVotes) {
            Some(Answer::ConfiguredVotes(file)) => status
                .and_then(|status| status.votes.expected?.checked_sub(file.hosts.values().sum())),
            Some(_) | None => None,
        };
        ClusterView { seen, named_by_service, qdevice_votes, uses: Uses::default() }
    }

    fn with_journal(self, config: &Config) -> ClusterView {
        ClusterView { uses: journaled_uses(config), ..self }
    }

    /// Reads everything, including the reports of the hosts, which take about eight seconds.
    pub(super) async fn read_fully(
        config: &Config,
        policy: &Policy,
    ) -> anyhow::Result<ClusterView> {
        let mut backend =
            connect::backend(config, Some(policy), RealClock::trusted())?.only_reading();
        let has_votes = !config.standalone;
        let mut questions = if has_votes { vec![Question::ConfiguredVotes] } else { Vec::new() };
        let seen = backend.observe_once(&questions, MEMBERSHIP_TIMEOUT).await;
        anyhow::ensure!(!seen.members().is_empty(), why_no_answer(&seen));

        // The reports show the QDevice, and the bridges of each host.
        let reporting =
            seen.members().into_iter().filter(|host| has_votes && seen.hosts[host].has_url);
        questions.extend(reporting.map(Question::Evidence));
        questions.extend(quick_questions(policy, &seen, |_| true));

        output::remark("Asking the cluster about its hosts and guests; that can take a while.");
        questions.retain(|question| !seen.answers.contains_key(question));
        let mut seen = backend.observe_once(&questions, ANSWER_TIMEOUT).await;
        complete(config, policy, &mut seen);

        let status = timeout(SERVICE_TIMEOUT, client::status_with_all_guests(config.into())).await;
        Ok(ClusterView::new(seen, status.ok().flatten().as_ref()).with_journal(config))
    }

    /// Reads what the cluster of `config` answers until the `deadline`. `status` is that of the
    /// running service.
    pub async fn read_briefly(
        config: &Config,
        policy: &Policy,
        status: Option<&Status>,
        deadline: Instant,
    ) -> anyhow::Result<ClusterView> {
        // A request to a host that is off would use up most of the time.
        let mut config = config.clone();
        let mut hosts_down = Vec::new();
        for host in status.iter().flat_map(|status| &status.hosts) {
            hosts_down.extend(host.state.is_down().then_some(&host.name));
        }
        config.hosts.sort_by_key(|(host, _)| hosts_down.contains(&host));

        let mut backend =
            connect::backend(&config, Some(policy), RealClock::trusted())?.only_reading();
        let (seen, fuller_status) = tokio::join!(
            observe_briefly(&mut backend, policy, deadline),
            timeout_at(deadline, client::status_with_all_guests((&config).into())),
        );

        let mut seen = seen?;
        complete(&config, policy, &mut seen);
        let view = ClusterView::new(seen, fuller_status.ok().flatten().as_ref().or(status));
        Ok(view.with_journal(&config))
    }
}

/// What the service has journaled of the use and the idle load of guests; nothing before its first start.
pub fn journaled_uses(config: &Config) -> Uses {
    let journal = Journal::read_only(&connect::journal_path(config));
    journal.and_then(|journal| journal.replay()).unwrap_or_default().uses
}

/// Observes the cluster without the reports of its hosts. Answers that have not arrived at the
/// `deadline` are missing from the result.
pub async fn observe_briefly(
    backend: &mut PveBackend,
    policy: &Policy,
    deadline: Instant,
) -> anyhow::Result<Observation> {
    let Ok(mut seen) = timeout_at(deadline, backend.observe_once(&[], MEMBERSHIP_TIMEOUT)).await
    else {
        anyhow::bail!("it did not respond in time");
    };
    anyhow::ensure!(!seen.members().is_empty(), why_no_answer(&seen));

    let mut questions = Vec::new();
    questions.extend(seen.standalone.is_none().then_some(Question::ConfiguredVotes));
    // A request about a guest on a host that is off takes seconds to fail.
    questions.extend(quick_questions(policy, &seen, |host| seen.is_member(host)));

    match timeout_at(deadline, backend.observe_once(&questions, ANSWER_TIMEOUT)).await {
        Ok(complete) => seen = complete,
        Err(_late) => seen.answers = backend.answers_so_far(),
    }
    Ok(seen)
}

/// Why no member answers.
pub fn why_no_answer(seen: &Observation) -> String {
    if let Some(only) =
        seen.standalone.as_ref().filter(|standalone| standalone.silent_for.is_some())
    {
        let host = &only.host;
        return format!(
            "{host} is off or does not answer, and there is no other host; spot up {host} --for 1h"
        );
    }
    let gaps: Vec<String> = seen.gaps.iter().map(ToString::to_string).collect();
    format!("no member of the cluster could be asked: {}", gaps.join("; "))
}

/// All questions but those about the votes. Guests are read on the hosts that `reads_guests_on`
/// accepts, and last, because there may be many.
fn quick_questions(
    policy: &Policy,
    seen: &Observation,
    reads_guests_on: impl Fn(&HostName) -> bool,
) -> Vec<Question> {
    let mut questions = warnings::questions(policy, seen);
    questions.extend(seen.members().into_iter().map(Question::Readiness));
    if seen.guests.values().any(|guest| guest.ha.is_some()) {
        questions.push(Question::HaStatus);
    }

    let guests =
        seen.guests.iter().filter(|(_, guest)| !guest.template && reads_guests_on(&guest.host));
    questions.extend(guests.take(GUESTS_AT_MOST).map(|(vmid, _)| Question::Guest(*vmid)));
    questions.extend(never_idle::questions(&Facts::new(
        policy,
        seen,
        &Ledger::default(),
        seen.at.civil,
    )));
    questions
}

/// Adds what `spot.yaml` and the journal know.
fn complete(config: &Config, policy: &Policy, seen: &mut Observation) {
    config.machines.describe(seen);
    connect::complete_backup_jobs(config, Some(policy), seen);
}
