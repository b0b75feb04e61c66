//! The signs of use that are read only when a sleep is due: logins, the traffic of the host itself,
//! and the average load of guests with short peaks.

use spot_model::{HostName, Question};

use crate::facts::hosts::logins::{self, LOGIN_COUNTS_FOR};
use crate::facts::hosts::traffic;
use crate::facts::usage::{peaks, waits};
use crate::facts::{Blocker, Nuance, PlanResult, blocked};
use crate::plan::context::PlanContext;

/// Blocks while somebody is logged in to `host`, for a day at most.
pub(super) fn no_login(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let Some(since) = logins::since(ctx, host) else { return Ok(()) };
    let until = since + LOGIN_COUNTS_FOR;
    if !ctx.set_timer(until).is_running() {
        return Ok(());
    }

    let block = blocked!("task_running/login", host, until = format!("{until:.0}"));
    block.nuance(Nuance::Console).lasting()
}

/// Blocks while `host` has traffic of its own, for as long as a login would, and for a short while if
/// that cannot be read. Its history is first read when the sleep is due, and not again once its drain
/// has begun.
pub(super) fn no_traffic(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let why_unreadable = traffic::why_unreadable(ctx, host);
    if let Some(since) = traffic::since(ctx, host) {
        let until = since + LOGIN_COUNTS_FOR;
        let mut block = blocked!("task_running/traffic", host, until = format!("{until:.0}"));
        if let Some(why) = why_unreadable {
            block.sentence += &format!(". spot cannot read whether that goes on: {why}");
        }

        let counts = ctx.set_timer(until).is_running();
        return if counts { block.nuance(Nuance::Console).lasting() } else { Ok(()) };
    }
    if ctx.wanted(host) || traffic::is_after_drain(ctx, host) || !traffic::matters(ctx, host) {
        return Ok(());
    }

    read_traffic(ctx, host);
    if let Some((why, until)) = why_unreadable.zip(traffic::end_of_unread_wait(ctx, host)) {
        let what = "its network traffic from PVE's history";
        return ctx.not_before(until, || blocked!("unread", host, what, why));
    }
    if traffic::age_of_reading(ctx, host).is_some() { Ok(()) } else { Err(Blocker::AwaitingData) }
}

/// Reads the traffic of `host` whenever that is due.
pub(in crate::plan) fn read_traffic(ctx: &PlanContext<'_>, host: &HostName) {
    if ctx.set_timer(traffic::next_reading(ctx, host)).has_expired() {
        traffic::questions(host).into_iter().for_each(|question| ctx.ask(question));
    }
}

/// Waits for the last minutes of each guest whose peaks are taken for idle load. If they show a use,
/// the guest gives its host a reason to be on.
pub(super) fn peaks_are_idle(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    // A dry run never gets beyond this point, and would read them for the whole night.
    let is_about_to_begin = !ctx.wanted(host) && !ctx.is_leaving(host) && !ctx.seen.is_dry_run;
    if !is_about_to_begin || !ctx.is_for_a_request() {
        return Ok(());
    }

    let mut verdict = Ok(());
    for guest in ctx.running_on(host) {
        if peaks::needs_fresh_reading(ctx, guest) && waits::delays_sleep(ctx, guest) {
            ctx.ask(Question::GuestMinutes(guest.vmid));
            verdict = Err(Blocker::AwaitingData);
        }
    }
    verdict
}
