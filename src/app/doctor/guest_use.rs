//! Guests with a door or with `in_use`: whether `spot` can see that they are used.

use spot_model::Door;
use spot_planner::ledger::Ledger;
use spot_planner::reasons::Facts;
use spot_planner::reasons::activity::use_settings;

use super::door_addresses::{numbered, with_cards};
use super::{DoctorContext, DoctorFindings};

pub(super) async fn guest_use(
    visit: &DoctorContext<'_>,
    checks: &mut DoctorFindings,
) -> anyhow::Result<()> {
    let Some(policy) = visit.policy else { return Ok(()) };
    let (mut seen, ledger) = (visit.seen.clone(), Ledger::default());
    for (name, config) in &visit.config.doors {
        seen.doors.insert(Door::holder(name), numbered(&config.door, &visit.seen));
    }
    let facts = Facts::new(policy, &seen, &ledger, seen.at.civil);
    let by_load = facts
        .guests()
        .filter(|guest| use_settings(*guest).is_some_and(|settings| settings.when.is_none()));
    let by_load = Vec::from_iter(by_load.map(|guest| guest.vmid));
    let read = with_cards(visit, by_load.iter().copied()).await?;
    let mut by = checks.by(told!("guest_use"));
    for guest in by_load {
        match read.guest_facts(guest).filter(|config| !config.cards.is_empty()) {
            Some(config) if config.macs.is_empty() => {
                by.warning(told!("guest_use/uncounted", guest))
            }
            Some(_) => by.unknown(told!("guest_use/maybe_uncounted", guest)),
            None => {}
        }
    }
    for guest in facts.guests().filter(|guest| guest.door.is_some() && guest.has_schedule()) {
        by.good(told!("guest_use/outside_hours", guest = guest.vmid));
    }
    Ok(())
}
