//! Guest rules whose effect their author has probably not meant. `spot edit` warns of those that an
//! edit brings about. Nothing is said where the answer depends on a configuration that was not read.

use spot_model::{GuestKind, HostName, Vmid};
use spot_policy::{OrElse, Otherwise};

use crate::facts::guests::obstacle::would_shutdown_help;
use crate::facts::{Blocker, Guest};
use crate::plan::constraints::migratable::migratable;
use crate::plan::constraints::rules::pve_hibernates;
use crate::plan::context::PlanContext;
use crate::plan::placement::evacuation::{Departure, departure_without_target, intrinsic_obstacle};
use crate::plan::placement::immobile_guests::for_guest;
use crate::plan::placement::staying::{lasting_need, only_always_on};

/// A sentence and its remedy.
pub type Effect = (String, String);

/// A guest that keeps its host on, although its rule does not ask for that.
pub fn keeps_host_on(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Effect> {
    let is_meant = guest.rule.is_some_and(|rule| {
        matches!(
            rule.otherwise,
            Otherwise::KeepAwake | Otherwise::Hibernate { or: OrElse::KeepAwake }
        )
    });
    // The end of its own window stops a guest, and no rule helps against a paused one.
    if is_meant || guest.has_schedule() || guest.phase.needs_owner() {
        return None;
    }
    let forecast = for_guest(ctx, guest).filter(|forecast| forecast.keeps_host_on)?;

    let name = label(guest);
    if forecast.stops {
        let need = lasting_need(&ctx.cached_only(), guest, &only_always_on)?;
        let sentence = format!("{name} cannot move, and it {}", forecast.consequence);
        return Some((sentence, need.remedy.into()));
    }

    let sentence =
        format!("{name} will keep {} on while it runs, because it {}", guest.host, forecast.why);
    let remedy = if !would_shutdown_help(guest) {
        "remove that obstacle, because spot cannot shut this guest down".to_owned()
    } else if guest.rule.is_some() {
        "write `otherwise: shutdown` in its rule, or `otherwise: keep-awake` if you mean that"
            .to_owned()
    } else {
        let vmid = guest.vmid;
        format!("give it a rule: `- {{ match: {{ vmid: [{vmid}] }}, otherwise: shutdown }}`")
    };
    Some((sentence, remedy))
}

/// A guest that is shut down with its host, although its rule prefers a host that is always on.
pub fn is_shut_down_instead_of_moved(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Effect> {
    let host = &guest.host;
    let host_sleeps = ctx.policy.host(host).is_some() && !ctx.is_always_on(host);
    if !host_sleeps || guest.preemptible() || guest.pinned() {
        return None;
    }

    let ctx = &ctx.cached_only();
    let targets: Vec<&HostName> =
        guest.rule?.prefer.iter().filter(|other| ctx.is_always_on(other)).collect();
    let target = targets.first()?;
    let why = intrinsic_obstacle(ctx, guest, targets.iter().copied())?;

    let is_shut_down = matches!(departure_without_target(ctx, guest), Ok(Departure::ShutDown(_)));
    if !is_shut_down || lasting_need(ctx, guest, &only_always_on).is_some() {
        return None;
    }

    let sentence = format!(
        "{} will be shut down when {host} turns off, and not moved to {target}, because it {why}",
        label(guest)
    );
    let remedy = match migratable(ctx, guest) {
        Err(Blocker::Intrinsic(obstacle)) => obstacle.remedy.into(),
        Ok(_) | Err(_) => format!("remove that obstacle, or remove {target} from `prefer`"),
    };
    Some((sentence, remedy))
}

/// A rule that asks for hibernation, although PVE can hibernate none of its `guests`.
pub fn hibernates_no_guest(ctx: &PlanContext<'_>, guests: &[Vmid]) -> Option<Effect> {
    let guests: Vec<Guest<'_>> = guests.iter().filter_map(|vmid| ctx.guest(*vmid)).collect();
    let first = *guests.first()?;
    let can_hibernate = |guest: &Guest<'_>| pve_hibernates(*guest, guest.facts(ctx.seen));
    if !first.rule?.otherwise.hibernates() || guests.iter().any(can_hibernate) {
        return None;
    }

    let why = match first.facts(ctx.seen).and_then(|facts| facts.blocks_hibernation()) {
        _ if first.ha.is_some() => "is managed by HA".to_owned(),
        Some(device) if first.kind == GuestKind::Vm => {
            format!("has {}", device.described())
        }
        Some(_) | None => "is a container".to_owned(),
    };
    Some((
        format!("PVE can hibernate no guest of this rule: {} {why}", label(first)),
        "its `else` always applies, so write that as `otherwise`".to_owned(),
    ))
}

/// `guest jellyfin (201)`, or only the number if the name is not known.
fn label(guest: Guest<'_>) -> String {
    let vmid = guest.vmid;
    guest
        .name
        .as_ref()
        .map_or_else(|| format!("guest {vmid}"), |name| format!("guest {name} ({vmid})"))
}
