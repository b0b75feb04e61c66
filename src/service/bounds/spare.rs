//! The spare votes of a policy that does not set `quorum.spare`.

use std::collections::BTreeSet;

use spot_model::quorum::disorder::written_device_votes;
use spot_model::signal::on_battery;
use spot_model::{Answer, HostName, Observation, Question};
use spot_planner::ledger::{Ledger, Pause};
use spot_policy::Policy;

/// While the HA manager has guests, the quorum must outlast the loss of the host with the most
/// votes, if it does so with all hosts on.
pub(super) fn for_ha(seen: &Observation, ledger: &Ledger) -> u32 {
    if !seen.has_ha_guests() {
        return 0;
    }
    let hosts = match (seen.last_answer(&Question::ConfiguredVotes), &ledger.votes) {
        (Some(Answer::ConfiguredVotes(file)), _) => &file.hosts,
        (_, Some((_, hosts))) => hosts,
        // Until the votes are known, each host is taken to have one.
        (_, None) => return 1,
    };

    let largest = hosts.values().copied().max().unwrap_or(0);
    let expected = hosts.values().sum::<u32>() + device_votes(seen, ledger);
    if expected - largest > expected / 2 { largest } else { 0 }
}

/// The votes of the QDevice. A command without a journal knows them only from a report.
fn device_votes(seen: &Observation, ledger: &Ledger) -> u32 {
    let reported = || {
        seen.answers.values().find_map(|stamped| {
            let Ok(Answer::Evidence(evidence)) = &stamped.answer else { return None };
            Some(written_device_votes(&evidence.conf))
        })
    };
    ledger.device.map(|device| device.votes).or_else(reported).unwrap_or(0)
}

/// The hosts that `spot down`, a drain, a test wake or an outage may take away without a spare vote.
/// Spare votes that the policy names hold against these too.
pub(super) fn waived_for(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
) -> BTreeSet<HostName> {
    if policy.quorum().spare.is_some() {
        return BTreeSet::new();
    }

    let is_in_outage = |host: &HostName| {
        policy.rest_conditions(host).any(|(_, when)| {
            let is_ups = seen.signals.get(&when.is.signal).is_some_and(|signal| signal.ups);
            let holding = ledger.conditions.counting(&when.is);
            holding.is_some_and(|record| when.over_leases || is_ups || on_battery(&record.reading))
        })
    };
    let is_waived = |host: &&HostName| {
        let record = ledger.host(host);
        record.pauses.iter().any(Pause::is_command)
            || record.drained().is_some()
            || ledger.test_wakes.contains_key(*host)
            || is_in_outage(host)
    };
    policy.hosts().keys().filter(is_waived).cloned().collect()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use jiff::Timestamp;
    use spot_model::{GuestKind, Moment, ObservedGuest, RunState, Vmid};

    use super::*;

    #[test]
    fn only_ha_guests_get_a_spare_vote_and_only_where_it_outlasts_a_reboot() {
        for (ha, votes_of_host1, spare) in [("started", 1, 1), ("ignored", 1, 0), ("started", 3, 0)]
        {
            let at = Moment { civil: Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO };
            let mut seen = Observation::blank(at);
            let mut guest = ObservedGuest::plain(GuestKind::Vm, "host1".into(), RunState::Running);
            guest.ha = Some(ha.into());
            seen.guests.insert(Vmid(100), guest);

            let votes = [("host1", votes_of_host1), ("host2", 1), ("host3", 1)];
            let votes = votes.map(|(host, votes)| (HostName::from(host), votes)).into();
            let ledger = Ledger { votes: Some((1, votes)), ..Ledger::default() };

            assert_eq!(for_ha(&seen, &ledger), spare, "{ha} {votes_of_host1}");
        }
    }
}
