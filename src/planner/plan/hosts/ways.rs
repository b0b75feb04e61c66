//! Wakes by the ways that a policy names: packets, BMCs, sockets and URLs, one after the other.
//!
//! Each way has the host's `boot_within`. The next one gets its turn sooner if this one cannot be
//! reached, or if a BMC or meter still shows the host off after a minute. A socket that is on
//! already starts nothing: once the host is proven off, it is switched off and on again.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::machine::OFF_PROVEN_AFTER;
use spot_model::request::{Request, WakeStep};
use spot_model::undertaking::WakeAttempt;
use spot_model::{HostName, Observation, PACKET, PowerDeviceKind, Question};
use spot_policy::{Host, Policy};

use crate::plan::context::PlanContext;
use crate::reasons::ways::{untested, usable};
use crate::reasons::{Blocked, Facts, blocked};

/// When the first packets are sent, counted from the beginning of a wake.
pub const FIRST_PACKETS: [Duration; 5] = [
    Duration::ZERO,
    Duration::from_secs(1),
    Duration::from_secs(5),
    Duration::from_secs(15),
    Duration::from_secs(30),
];
/// The interval of all later packets, and of the requests to a BMC or socket.
pub const EVERY: Duration = Duration::from_secs(30);
/// A power supply notices the loss of its mains within this time.
const CUT_FOR: Duration = Duration::from_secs(15);
/// How often BMCs and meters are read during a wake …
const READ_EVERY: Duration = Duration::from_secs(10);
/// … and how long their reading counts.
const READING_COUNTS: Duration = Duration::from_secs(20);
/// How often a meter is read for the energy that a host uses …
const MEASURED_EVERY: Duration = Duration::from_secs(25);
/// … and how long its figure stands without a newer one.
pub const MEASURED_FOR: Duration = Duration::from_secs(600);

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

pub fn next(ctx: &PlanContext<'_>, host: &HostName, settings: &Host) -> NextWakeAction {
    let open = ctx.ledger.waking(host);
    let tried = open.map_or(&[][..], |open| &open.ways);
    let mut ways = usable(ctx, host);
    ways.sort_by_key(|way| !untested(ctx, host, way));
    let sees_off = |way: &&&String| ctx.seen.ways.get(**way).is_some_and(|seen| seen.sees_off);
    let off: Vec<&&String> =
        ways.iter().filter(sees_off).filter(|way| shows_off(ctx, way)).collect();
    let following = ways.iter().find(|way| tried.iter().all(|tried| tried.way != ***way));
    let send = |way: &str, cut| NextWakeAction::Send(request(host, settings, way, cut));
    let pass_on = || following.map_or(NextWakeAction::Exhausted, |way| send(way, false));
    let Some(now) = tried.last().filter(|now| now.is_cut() || ways.contains(&&now.way)) else {
        return pass_on();
    };
    let kind = ctx.seen.ways.get(&now.way).map(|seen| seen.kind);
    let minute_after = |at: Timestamp| !ctx.waits_until(at + OFF_PROVEN_AFTER);
    let in_vain = now.accepted_at.is_some_and(minute_after);
    if kind == Some(PowerDeviceKind::Socket)
        && in_vain
        && now.cut.is_none()
        && off.contains(&&&now.way)
    {
        return send(&now.way, true);
    }
    let unreached = now.rounds == now.undelivered && minute_after(now.since);
    // Another way may see the host off a moment before this socket does.
    let may_cut =
        now.cut.is_none() && kind == Some(PowerDeviceKind::Socket) && sees_off(&&&now.way);
    let failed = unreached || in_vain && !off.is_empty() && !may_cut;
    let over = !ctx.waits_until(now.cut.unwrap_or(now.since) + settings.boot_within);
    // A socket that was switched off is never given up: the request is repeated until it is on
    // again.
    if !now.is_cut() && (over || failed && following.is_some()) {
        return pass_on();
    }
    let last = open.and_then(|open| open.last_wake_round).unwrap_or(now.since);
    match pause(now, kind) {
        Some(pause) if !ctx.waits_until(last + pause) => send(&now.way, false),
        Some(_) | None => NextWakeAction::Wait,
    }
}

/// The pause before a way is asked again; `None` if it is not.
fn pause(tried: &WakeAttempt, kind: Option<PowerDeviceKind>) -> Option<Duration> {
    match kind {
        _ if tried.is_cut() => Some(CUT_FOR),
        None => Some(pause_after(tried.rounds)),
        Some(PowerDeviceKind::Bmc | PowerDeviceKind::Socket) => Some(EVERY),
        Some(PowerDeviceKind::Button | PowerDeviceKind::Meter) => {
            (tried.rounds == tried.undelivered).then_some(EVERY)
        }
    }
}

fn request(host: &HostName, settings: &Host, way: &str, cut: bool) -> Request {
    let step = WakeStep { way: way.to_owned(), cut, fingerprint: settings.wake_fingerprint() };
    let ways = if step.uses_power_device() { Vec::new() } else { settings.ways() };
    Request::Wake { host: host.clone(), ways, by: Some(step) }
}

/// Whether `way` has shown its host off for a minute; it is read again in time.
fn shows_off(ctx: &PlanContext<'_>, way: &str) -> bool {
    ctx.ask_every(Question::Power(way.to_owned()), READ_EVERY);
    ctx.seen.power(way, READING_COUNTS).is_some_and(|power| power.proves_off())
}

/// Whether a wake has switched the socket of `host` off. It is switched on again even if the reason
/// has ended meanwhile: without it, not even the power button works.
pub fn is_cut(facts: &Facts<'_>, host: &HostName) -> bool {
    let open = facts.ledger.waking(host);
    open.and_then(|open| open.ways.last()).is_some_and(WakeAttempt::is_cut)
}

/// Reads the meters that the policy names.
pub fn measure(ctx: &PlanContext<'_>) {
    let named = ctx.policy.hosts().values().filter_map(|settings| settings.watts.from.as_ref());
    named
        .filter(|way| measures(ctx.seen, way))
        .for_each(|way| ctx.ask_every(Question::Power(way.clone()), MEASURED_EVERY));
}

fn measures(seen: &Observation, way: &str) -> bool {
    seen.ways.get(way).is_some_and(|way| way.measures)
}

/// The ways that a policy names, and `spot.yaml` does not.
pub fn unknown_ways(policy: &Policy, seen: &Observation) -> Vec<Blocked> {
    let mut blocked = Vec::new();
    for (host, settings) in policy.hosts() {
        let switches =
            |way: &str| seen.ways.get(way).is_some_and(|way| way.kind != PowerDeviceKind::Meter);
        for way in settings.wake.by.iter().filter(|way| *way != PACKET && !switches(way)) {
            blocked.push(blocked!(MACHINES, "way_unknown", host, way));
        }
        if let Some(way) = settings.watts.from.as_ref().filter(|way| !measures(seen, way)) {
            blocked.push(blocked!(MACHINES, "way_unknown/meter", host, way));
        }
    }
    blocked
}
