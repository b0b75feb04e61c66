//! Whether `spot` can see the use of the guests that it would wait for, and whether they are ever
//! idle.

use spot_model::Door;
use spot_planner::facts::Facts;
use spot_planner::ledger::Ledger;
use spot_planner::plan::reports::checks::{is_judged_by_load, uncounted_traffic};
use spot_planner::plan::reports::never_idle;

use super::door_addresses::{observe_guest_configs, observe_more, with_resolved_guest};
use super::{DoctorContext, DoctorFindings, FindingState};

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
    let with_histories = observe_more(doctor, never_idle::questions(&facts)).await?;

    let mut results = findings.start(
        "guest_use",
        "the rules, configurations and past load of the guests that spot may stop",
    );
    for (_, found) in
        never_idle::by_histories(&Facts::new(policy, &with_histories, &ledger, seen.at.civil))
    {
        results.warning(found.sentence, found.remedy);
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
