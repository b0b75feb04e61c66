//! Reports hooks that have failed, for as long as that matters.

use spot_messages::BlockCode;
use spot_model::HostName;
use spot_policy::Host;

use crate::plan::constraints::rules::sent_off_since;
use crate::plan::context::{PlanContext, StageOutput};
use crate::reasons::{Blocked, blocked};

pub fn report(ctx: &PlanContext<'_>) -> StageOutput {
    let of_host =
        |(host, settings)| before_off(ctx, host, settings).into_iter().chain(after_on(ctx, host));
    ctx.policy.hosts().iter().flat_map(of_host).collect()
}

/// The failure stands during the next try, so that it is not reported anew each time.
fn before_off(ctx: &PlanContext<'_>, host: &HostName, settings: &Host) -> Option<Blocked> {
    let record = ctx.ledger.host(host);
    let declined = record.declined.as_ref().filter(|it| it.code == BlockCode::HookFailed)?;
    let open = record.hooks.next_before_off(&settings.before_off).is_some();
    let stands = open && !ctx.wanted(host) && !sent_off_since(ctx, host, declined.since);
    stands.then(|| Blocked::declined(host, declined))
}

fn after_on(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocked> {
    let hooks = &ctx.ledger.host(host).hooks;
    let given_up = hooks.failed.first().map(|(hook, failure)| (hook, failure));
    let (hook, failure) = hooks.due.first().zip(hooks.failure.as_ref()).or(given_up)?;
    let why = failure.because.as_deref().unwrap_or_default();
    let times = if failure.times == 1 { "once".into() } else { format!("{} times", failure.times) };
    let blocked = blocked!("hook_failed/after_on", host, hook, times, why);
    Some(blocked.until(hooks.next_try()))
}
