//! A host goes off only if `spot` can reach it to wake it again, unless a person sends it off.

use std::time::Duration;

use spot_model::HostName;

use crate::facts::hosts::sender;
use crate::facts::{Blocked, PlanResult, blocked};
use crate::plan::context::PlanContext;
use crate::reasons::DesiredState;

/// How often PVE's MAC address of a host is read while only its relay can wake it.
const RELAY_CHECKED_EVERY: Duration = Duration::from_mins(2);

pub fn may_go_off(ctx: &PlanContext<'_>, host: &HostName, desired: &DesiredState) -> PlanResult {
    let obstacle = if desired.off_for_test_wake {
        sender::against_test(ctx, host)
    } else if desired.commanded_off(ctx.ledger.host(host)) || !sender::must_stay_wakeable(ctx, host)
    {
        return Ok(());
    } else {
        sender::problem(ctx, host)
    };
    if let Some(obstacle) = obstacle {
        return obstacle.lasting();
    }

    match sender::relay_question(ctx, host) {
        Some(question) if ctx.seen.age(&question).is_none() => {
            blocked!("busy", host, with = "spot checks whether its relay can wake it").temporary()
        }
        Some(_) | None => Ok(()),
    }
}

/// The problems of all hosts that `spot` has no means to wake. This also keeps the checks of their
/// relays up to date.
pub fn report(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let mut problems = Vec::new();
    for host in ctx.seen.send_failures.keys() {
        if let Some(question) = sender::relay_question(ctx, host) {
            ctx.ask_every(question, RELAY_CHECKED_EVERY);
        }
        if let Some(from) = sender::lasting_from(ctx, host) {
            ctx.set_timer(from);
        }
        problems.extend(sender::problem(ctx, host));
    }
    problems
}
