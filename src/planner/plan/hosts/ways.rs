//! Wakes by the ways that a policy names: packets, BMCs, plugs and URLs, one after the other.
//!
//! Each way has the host's `boot_within`. The next one gets its turn sooner if this one cannot be
//! reached, or if a BMC or meter still shows the host off after a minute. A plug that is on
//! already starts nothing: once the host is proven off, it is switched off. Switching it on again
//! is not planned: the service owes it, whatever becomes of the wake.
//!
//! A URL may press the power button, and is called only once. So it is not called for a host that
//! may be running, nor for one whose shutdown may not have ended.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::machine::OFF_PROVEN_AFTER;
use spot_model::operation::WakeAttempt;
use spot_model::request::{Request, WakeStep};
use spot_model::{HostName, Observation, PACKET, PowerDeviceKind, Question};
use spot_policy::{Host, Policy};

use super::silent::{is_only_silent, may_be_running};
use crate::detect::SILENT_FOR;
use crate::ledger::LeaveCause;
use crate::plan::context::PlanContext;
use crate::reasons::ways::{untested, usable};
use crate::reasons::{Blocked, PlanResult, blocked};

/// When the first packets are sent, counted from the beginning of a wake.
pub const FIRST_PACKETS: [Duration; 5] = [
    Duration::ZERO,
    Duration::from_secs(1),
    Duration::from_secs(5),
    Duration::from_secs(15),
    Duration::from_secs(30),
];
/// The interval of all later packets, and of the requests to a BMC or plug.
pub const EVERY: Duration = Duration::from_secs(30);
/// How often BMCs and meters are read during a wake …
const WAKE_READ_INTERVAL: Duration = Duration::from_secs(10);
/// … and how long their reading counts.
const READING_COUNTS: Duration = Duration::from_secs(20);
/// How often a meter is read for the energy that a host uses …
const METER_READ_INTERVAL: Duration = Duration::from_secs(25);
/// … or a BMC, which writes every login to its log, …
const BMC_MEASURED_EVERY: Duration = Duration::from_secs(240);
/// … and how long its figure stands without a newer one.
pub const MAX_METER_READING_AGE: Duration = Duration::from_secs(600);

/// What a wake does in this turn.
pub enum NextWakeAction {
    Send(Request),
    Wait,
    /// Every way has had its time.
    Exhausted,
}

/// The pause after so many rounds of packets.
pub fn pause_after(rounds: u32) -> Duration {
    let sent = rounds as usize;
    match (FIRST_PACKETS.get(sent), FIRST_PACKETS.get(sent.saturating_sub(1))) {
        (Some(next), Some(last)) => *next - *last,
        (None, _) | (_, None) => EVERY,
    }
}

/// Whether the first way of `host` may be used now.
pub fn may_begin(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let ways = in_order(ctx, host);
    let Some(first) = ways.first() else {
        return match usable(ctx, host).first() {
            Some(way) => blocked!(MACHINES, "not_sent/unseen", host, way).temporary(),
            None => Ok(()),
        };
    };
    let record = ctx.ledger.host(host);
    let shutdown = record.off.filter(|off| {
        off.in_order || !matches!(off.by, LeaveCause::Vanished | LeaveCause::BeforeFirstLook)
    });
    match shutdown.and_then(|off| off.gone) {
        Some(left) if is_button(ctx, first) && ctx.ledger.waking(host).is_none() => {
            ctx.not_before(left + SILENT_FOR, || blocked!("not_silent_yet/button", host))
        }
        Some(_) | None => Ok(()),
    }
}

/// The ways that a wake of `host` tries, in their order.
fn in_order<'a>(ctx: &PlanContext<'a>, host: &HostName) -> Vec<&'a String> {
    let mut ways = usable(ctx, host);
    if may_be_running(ctx, host) || is_only_silent(ctx, host) {
        ways.retain(|way| !is_button(ctx, way));
    }
    ways.sort_by_key(|way| !untested(ctx, host, way));
    ways
}

fn is_button(ctx: &PlanContext<'_>, way: &str) -> bool {
    ctx.seen.ways.get(way).is_some_and(|seen| seen.kind == PowerDeviceKind::Button)
}

pub fn next(ctx: &PlanContext<'_>, host: &HostName, settings: &Host) -> NextWakeAction {
    let open = ctx.ledger.waking(host);
    let tried = open.map_or(&[][..], |open| &open.ways);
    let ways = in_order(ctx, host);
    let sees_off = |way: &&&String| ctx.seen.ways.get(**way).is_some_and(|seen| seen.sees_off);
    let off: Vec<&&String> =
        ways.iter().filter(sees_off).filter(|way| shows_off(ctx, way)).collect();
    let following = ways.iter().find(|way| tried.iter().all(|tried| tried.way != ***way));
    let send = |way: &str, cut| NextWakeAction::Send(request(host, settings, way, cut));
    let pass_on = || following.map_or(NextWakeAction::Exhausted, |way| send(way, false));
    let Some(now) = tried.last().filter(|now| ways.contains(&&now.way)) else {
        return pass_on();
    };
    let kind = ctx.seen.ways.get(&now.way).map(|seen| seen.kind);
    let minute_after = |at: Timestamp| !ctx.replan_if_future(at + OFF_PROVEN_AFTER);
    let in_vain = now.accepted_at.is_some_and(minute_after);
    if kind == Some(PowerDeviceKind::Plug)
        && in_vain
        && now.cut.is_none()
        && off.contains(&&&now.way)
    {
        return send(&now.way, true);
    }
    let unreached = now.rounds == now.undelivered && minute_after(now.since);
    // Another way may see the host off a moment before this plug does.
    let may_cut = now.cut.is_none() && kind == Some(PowerDeviceKind::Plug) && sees_off(&&&now.way);
    let failed = unreached || (in_vain && !off.is_empty() && !may_cut);
    let over = !ctx.replan_if_future(now.cut.unwrap_or(now.since) + settings.boot_within);
    if over || (failed && following.is_some()) {
        return pass_on();
    }
    if ctx.ledger.cut_plugs.contains(&now.way) {
        return NextWakeAction::Wait;
    }
    let last = open.and_then(|open| open.last_wake_round).unwrap_or(now.since);
    let still_off = ctx.seen.power(&now.way, READING_COUNTS).is_some_and(|it| it.off_for.is_some());
    match pause(now, kind, still_off) {
        Some(pause) if !ctx.replan_if_future(last + pause) => send(&now.way, false),
        Some(_) | None => NextWakeAction::Wait,
    }
}

/// The pause before a way is asked again; `None` if it is not.
fn pause(tried: &WakeAttempt, kind: Option<PowerDeviceKind>, still_off: bool) -> Option<Duration> {
    match kind {
        None => Some(pause_after(tried.rounds)),
        Some(PowerDeviceKind::Bmc) => (tried.accepted_at.is_none() || still_off).then_some(EVERY),
        Some(PowerDeviceKind::Plug) => tried.accepted_at.is_none().then_some(EVERY),
        Some(PowerDeviceKind::Button | PowerDeviceKind::Meter) => {
            (tried.rounds == tried.undelivered).then_some(EVERY)
        }
    }
}

fn request(host: &HostName, settings: &Host, way: &str, cut: bool) -> Request {
    let step = WakeStep { way: way.to_owned(), cut, fingerprint: settings.wake_fingerprint() };
    let targets = if step.uses_power_device() { Vec::new() } else { settings.wol_targets() };
    Request::Wake { host: host.clone(), targets, step: Some(step) }
}

/// Whether `way` has shown its host off for a minute; it is read again in time.
fn shows_off(ctx: &PlanContext<'_>, way: &str) -> bool {
    ctx.ask_every(Question::Power(way.to_owned()), WAKE_READ_INTERVAL);
    ctx.seen.power(way, READING_COUNTS).is_some_and(|power| power.proves_off())
}

/// Reads the meters that the policy names.
pub fn measure(ctx: &PlanContext<'_>) {
    for (host, settings) in ctx.policy.hosts() {
        let Some(way) = settings.watts.from.as_ref().filter(|way| measures(ctx.seen, way)) else {
            continue;
        };
        let bmc = ctx.seen.ways.get(way).is_some_and(|way| way.asks_bmc);
        // The draw changes most when the host has just gone on or off.
        let steady = ctx.ledger.host(host).since.is_none_or(|at| at + BMC_MEASURED_EVERY < ctx.now);
        let every = if bmc && steady { BMC_MEASURED_EVERY } else { METER_READ_INTERVAL };
        ctx.ask_every(Question::Power(way.clone()), every);
    }
}

fn measures(seen: &Observation, way: &str) -> bool {
    seen.ways.get(way).is_some_and(|way| way.measures)
}

/// The ways that a policy names, and `spot.yaml` does not, each with its block.
pub fn unknown_ways<'p>(policy: &'p Policy, seen: &Observation) -> Vec<(&'p String, Blocked)> {
    let mut blocked = Vec::new();
    for (host, settings) in policy.hosts() {
        let switches =
            |way: &str| seen.ways.get(way).is_some_and(|way| way.kind != PowerDeviceKind::Meter);
        for way in settings.wake.by.iter().filter(|way| *way != PACKET && !switches(way)) {
            blocked.push((way, blocked!(MACHINES, "way_unknown", host, way)));
        }
        if let Some(way) = settings.watts.from.as_ref().filter(|way| !measures(seen, way)) {
            blocked.push((way, blocked!(MACHINES, "way_unknown/meter", host, way)));
        }
    }
    blocked
}
