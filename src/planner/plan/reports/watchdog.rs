//! Warns of the HA manager's watchdog, which resets a host after a minute without quorum.

use std::time::Duration;

use crate::ledger::CountQDevice;
use crate::plan::context::PlanContext;
use crate::reasons::votes::{voters_when_others_sleep, votes_of};
use crate::reasons::{Blocked, blocked};

/// A reset is reported for this long, and then stays on the list of problems for a week.
const RESET_SHOWN_FOR: Duration = Duration::from_hours(1);

pub fn report(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let resets = ctx.ledger.hosts.iter().filter_map(|(host, record)| {
        let at = record
            .reset_by_watchdog
            .filter(|at| ctx.set_timer(*at + RESET_SHOWN_FOR).is_running())?;
        Some(blocked!("watchdog_reset", host, at = format!("{at:.0}")))
    });
    resets.chain(no_spare_vote(ctx)).collect()
}

/// The warning if one failure costs the quorum while hosts sleep, and would not with all hosts on.
/// It follows from the policy and not from the time of day, so it is sent once, and in advance.
fn no_spare_vote(ctx: &PlanContext<'_>) -> Option<Blocked> {
    let device_votes = ctx.ledger.device?.votes;
    if !ctx.seen.has_ha_guests() {
        return None;
    }

    let on = voters_when_others_sleep(ctx);
    let count = ctx.ledger.vote_count(&on, CountQDevice::Always)?;
    let spare_with_all_on = count.expected.checked_sub(count.needed)?;
    let spare_while_hosts_sleep = count.present.saturating_sub(count.needed);
    // The numbers of votes whose loss ends the quorum while hosts sleep, but not with all on.
    let fatal_losses = (spare_while_hosts_sleep + 1)..=spare_with_all_on;

    let mut voters = vec![(device_votes, "the QDevice")];
    // The failure of the only running host leaves none to be reset.
    if on.len() > 1 {
        voters.extend(on.iter().map(|host| (votes_of(ctx, host), "another host")));
    }
    voters.retain(|(votes, _)| fatal_losses.contains(votes));
    let (spare, voter) = voters.into_iter().max_by_key(|(votes, _)| *votes)?;
    Some(blocked!("ha_no_spare_vote", voter, spare))
}
