//! Whether `spot` can see the use of the guests and hosts that it would wait for, and whether those
//! guests are ever idle.

use spot_model::{Door, HostName, Question};
use spot_planner::facts::Facts;
use spot_planner::facts::hosts::traffic;
use spot_planner::facts::usage::idle_watch::why_unreadable;
use spot_planner::ledger::Ledger;
use spot_planner::plan::reports::checks::{is_judged_by_load, uncounted_traffic};
use spot_planner::plan::reports::never_idle;

use super::door_addresses::{observe_guest_configs, observe_more, with_resolved_guest};
use super::{DoctorContext, DoctorFindings, FindingState};
use crate::check::journaled_uses;

const CHECK_GRAPHS: &str =
    "check that PVE shows graphs on its summary page, and that `rrdcached` runs";

pub(super) async fn guest_use(
    doctor: &DoctorContext<'_>,
    findings: &mut DoctorFindings,
) -> anyhow::Result<()> {
    let Some(policy) = doctor.policy else { return Ok(()) };
    let mut seen = doctor.seen.clone();
    let ledger = Ledger::default();
    for (name, config) in &doctor.config.doors {
        seen.doors.insert(Door::holder(name), with_resolved_guest(&config.door, &doctor.seen));
    }

    let facts = Facts::new(policy, &seen, &ledger, seen.at.civil);
    let by_load: Vec<_> =
        facts.guests().filter(|guest| is_judged_by_load(&facts, *guest)).collect();
    let with_configs =
        observe_guest_configs(doctor, by_load.iter().map(|guest| guest.vmid)).await?;

    let is_read = |host: &&HostName| {
        seen.is_member(host) && !seen.is_machine(host) && traffic::may_matter(&facts, host)
    };
    let hosts: Vec<_> = policy.hosts().keys().filter(is_read).collect();
    let mut questions = never_idle::questions(&facts);
    questions.extend(hosts.iter().map(|&host| Question::HostTraffic(host.clone())));
    let with_histories = observe_more(doctor, questions).await?;

    let mut results = findings.start(
        "guest_use",
        "the rules, configurations and past load of the guests that spot may stop",
    );
    let with_past = Facts::new(policy, &with_histories, &ledger, seen.at.civil);
    for (_, found) in never_idle::by_histories(&with_past, &journaled_uses(doctor.config)) {
        results.warning(found.sentence, found.remedy);
    }

    for host in hosts {
        if let Some(gap) = with_histories.gap(&Question::HostTraffic(host.clone())) {
            let sentence = format!(
                "spot cannot read the network traffic of {host} from PVE's history ({}). So it \
                 misses a film from a share of that host, and each sleep waits for 20 minutes",
                gap.why
            );
            results.warning(sentence, CHECK_GRAPHS);
        }
    }
    for guest in facts.guests() {
        if let Some(why) = why_unreadable(&with_histories, guest.vmid) {
            results.warning(never_idle::unreadable(guest.vmid, why), CHECK_GRAPHS);
        }
    }

    for guest in by_load {
        if let Some(finding) = uncounted_traffic(&with_configs, guest) {
            results.add_block(FindingState::Warning, finding);
        } else if with_configs.guest_facts(guest.vmid).is_some_and(|config| config.has_cards()) {
            results.unknown(
                format!(
                    "if the PCI device of guest {} is a network card, PVE does not count its \
                     traffic",
                    guest.vmid
                ),
                "in that case, let a signal say when it is in use: `in_use.when` in its rule",
            );
        }
    }

    for guest in facts.guests().filter(|guest| guest.has_door && guest.has_schedule()) {
        results.good(format!("a door starts guest {} outside its `run` hours too", guest.vmid));
    }
    Ok(())
}
