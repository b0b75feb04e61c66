//! Forecasts: which guests will not migrate when their host goes to sleep, or when the host they
//! prefer wakes, and what happens to them instead.
//!
//! A guest's configuration is read shortly before a window opens or closes on its host or on the
//! one it prefers, and kept. Until then it costs no requests; `spot check --live` reads them all.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_model::{GuestKind, HostName, Question, RunState, StampedAnswer, Tier, Vmid};
use spot_policy::Policy;

use crate::ledger::NotMoved;
use crate::plan::constraints::rules::fallback_hosts;
use crate::plan::context::{Freshness, PlanContext};
use crate::plan::placement::evacuation::{Departure, intrinsic_obstacle, may_stop, otherwise};
use crate::plan::placement::staying::lasting_need;
use crate::reasons::{Blocker, Guest};

/// This long before a window opens or closes, the facts of its guests are read …
const BEFORE_AN_EDGE: Duration = Duration::from_secs(1800);
/// … unless they are younger than this.
const YOUNG: Duration = Duration::from_secs(5400);

/// A guest that will not migrate, and what happens to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forecast {
    pub guest: Vmid,
    pub kind: GuestKind,
    pub host: HostName,
    pub why: NotMoved,
    /// What happens to it, with the host's name.
    pub then: String,
    /// Whether it will not run while its host sleeps, even if other guests delay that.
    pub stops: bool,
}

impl Forecast {
    /// `vm 201 has a PCI device (hostpci0): it will be shut down, not migrated`.
    pub fn sentence(&self) -> String {
        format!("{} {} {}: {}", self.kind, self.guest, self.why, self.then)
    }
}

/// The forecast for a guest that has a reason to migrate some day and cannot.
pub fn for_guest(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Forecast> {
    if !may_have_to_move(ctx.policy, guest) {
        return None;
    }
    let (host, sleeps) = (guest.host.clone(), sleeps(ctx.policy, &guest.host));
    let (why, fate, need) = ctx.with_freshness(Freshness::CachedOnly, || {
        Some((
            intrinsic_obstacle(ctx, guest, targets(ctx, guest, sleeps))?,
            otherwise(ctx, guest),
            lasting_need(ctx, guest, &|_| false),
        ))
    })?;
    let restarted = guest.ha.is_some() && guest.may_be_shut_down();
    let (then, stops) = match fate {
        _ if !sleeps => (format!("it stays on {host}"), false),
        Ok(Departure::Hibernate(_)) => ("it will be hibernated, not migrated".to_owned(), true),
        Ok(_) => ("it will be shut down, not migrated".to_owned(), true),
        Err(Blocker::AwaitingData | Blocker::Temporary(_)) => {
            ("what happens to it is not known yet".to_owned(), true)
        }
        Err(_) if restarted => (
            format!("it keeps {host} on while it runs, because the HA manager would restart it"),
            false,
        ),
        Err(_) => (format!("it keeps {host} on while it runs"), false),
    };
    let need = need.filter(|_| stops);
    let then =
        need.map_or(then, |need| format!("it keeps {host} on while it {why}", why = need.sentence));
    Some(Forecast { guest: guest.vmid, kind: guest.kind, host, why, then, stops })
}

/// How a guest that a person asks for would keep `host` on after its lease, if it might.
pub fn outlasts_lease(ctx: &PlanContext<'_>, guest: Guest<'_>, host: &HostName) -> Option<String> {
    if !sleeps(ctx.policy, host)
        || guest.has_schedule()
        || guest.preemptible()
        || may_stop(ctx, guest)
    {
        return None;
    }
    let (vmid, has_to_move) = (guest.vmid, guest.host != *host);
    let obstacle =
        intrinsic_obstacle(ctx, guest, targets(ctx, guest, true)).filter(|_| !has_to_move);
    let remedy = "With `otherwise: shutdown` in its rule, spot shuts it down for you";
    let is_known_to_migrate = guest.status == RunState::Running && guest.facts(ctx.seen).is_some();
    match obstacle {
        Some(why) => Some(format!(
            "guest {vmid} then keeps {host} on until you stop it, because it {why}. {remedy}"
        )),
        None if is_known_to_migrate => None,
        None => Some(format!(
            "guest {vmid} then keeps {host} on until you stop it, unless it can migrate to another host. {remedy}"
        )),
    }
}

/// The hosts it may have to migrate to: any refuge if its own host sleeps, else only better ones.
fn targets<'a>(
    ctx: &PlanContext<'a>,
    guest: Guest<'a>,
    sleeps: bool,
) -> impl Iterator<Item = &'a HostName> {
    let preferred = guest.rule.map_or(&[][..], |rule| &rule.prefer);
    let better = preferred.iter().take_while(|host| **host != guest.host).count();
    let hosts = fallback_hosts(ctx, guest).zip(0..);
    hosts.filter(move |(_, at)| sleeps || *at < better).map(|((host, _), _)| host)
}

/// Every guest that will not migrate. Missing facts are asked for.
pub(crate) fn look_ahead(ctx: &PlanContext<'_>) -> Vec<Forecast> {
    let mut forecasts = Vec::new();
    // Without quorum no guest migrates, and PVE does not list possible targets.
    let quorum = ctx.seen.quorate != Some(false);
    let young = |one: &StampedAnswer| ctx.seen.turn_began.since(one.asked) < YOUNG;
    let manager = ctx.seen.answers.get(&Question::HaStatus);
    let hosts = ctx.policy.hosts().keys();
    let near: BTreeSet<&HostName> = hosts.filter(|host| edge_is_near(ctx, host)).collect();
    for guest in ctx.guests() {
        let up = ctx.seen.is_member(&guest.host);
        if guest.status == RunState::Stopped || !up || !may_have_to_move(ctx.policy, guest) {
            continue;
        }
        let known = guest.facts(ctx.seen);
        // PVE reports nothing about a locked guest.
        let matters = quorum
            && guest.lock.is_none()
            && (may_sleep(ctx, &guest.host) || prefers_another_host(guest));
        let first = guest.rule.and_then(|rule| rule.prefer.first());
        let near = matters
            && (near.contains(&guest.host) || first.is_some_and(|first| near.contains(first)));
        // The agenda must know from the start whether such a guest will keep its host on.
        let may_keep_on =
            matters && sleeps(ctx.policy, &guest.host) && !guest.may_sleep_with_host();
        if may_keep_on && !ctx.seen.answers.contains_key(&Question::Guest(guest.vmid)) {
            ctx.ask_facts(guest.vmid);
        } else if near {
            let answered =
                |one: &&StampedAnswer| young(one) && (known.is_some() || one.answer.is_err());
            let stamped = ctx.seen.answers.get(&Question::Guest(guest.vmid));
            if stamped.filter(answered).is_none() {
                ctx.ask_facts(guest.vmid);
            }
        }
        let due = (matters && manager.is_none()) || (near && !manager.is_some_and(young));
        if guest.ha.is_some() && due {
            ctx.ask(Question::HaStatus);
        }
        forecasts.extend(for_guest(ctx, guest));
    }
    forecasts
}

fn may_sleep(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let frozen = ctx.left_alone(host);
    !frozen && sleeps(ctx.policy, host)
}

/// Whether its host may sleep some day, or another one is better for it.
fn may_have_to_move(policy: &Policy, guest: Guest<'_>) -> bool {
    !guest.template && (sleeps(policy, &guest.host) || prefers_another_host(guest))
}

fn sleeps(policy: &Policy, host: &HostName) -> bool {
    policy.host(host).is_some_and(|host| host.tier != Tier::Low)
}

fn prefers_another_host(guest: Guest<'_>) -> bool {
    let first = guest.rule.and_then(|rule| rule.prefer.first());
    !guest.pinned() && first.is_some_and(|first| *first != guest.host)
}

/// Whether a window opens or closes soon, or a lease ends.
fn edge_is_near(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let near = |at: jiff::Timestamp| at > ctx.now && at <= ctx.now + BEFORE_AN_EDGE;
    let opens = ctx.next_opening(host).map(|one| one.opening.opens);
    let ends = ctx.desired_state(host).and_then(|desired| desired.until());
    [opens, ends].into_iter().flatten().any(near)
}

#[cfg(test)]
mod tests {
    use spot_model::{
        Answer, GuestFacts, LocalVolume, Moment, Observation, ObservedGuest, PassthroughDevice,
        VolumeKind,
    };
    use spot_policy::text::{PolicyFile, read};

    use super::*;

    const POLICY: &str = r#"
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
  host3: { tier: high, mac: "a8:a1:59:00:00:03" }
guests:
  - { match: { tag: pinned }, pinned: true }
  - { match: { tag: render }, prefer: [host3], otherwise: shutdown }
  - { match: { tag: game }, prefer: [host3], otherwise: { hibernate: { else: keep-awake } } }
  - { match: { tag: desktop }, prefer: [host3, host1], otherwise: keep-awake }
"#;

    /// The forecast for a guest with this tag on this host; empty if it will migrate.
    fn forecast_for(
        tag: &str,
        kind: GuestKind,
        host: &str,
        ha: bool,
        facts: &GuestFacts,
    ) -> String {
        let reading = read(&[PolicyFile { name: "home.yaml".into(), text: POLICY.into() }]);
        let policy = reading.policy.unwrap();
        let guest = ObservedGuest {
            tags: BTreeSet::from([tag.to_owned()]).into(),
            ha: ha.then(|| "started".into()),
            ..ObservedGuest::plain(kind, host.into(), RunState::Running)
        };
        let asked = Moment { civil: jiff::Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO };
        let mut seen = Observation::blank(asked);
        seen.guests.insert(Vmid(201), guest);
        let answer = Ok(Answer::Guest(facts.clone().into()));
        seen.answers.insert(Question::Guest(Vmid(201)), StampedAnswer { asked, answer });
        let found = crate::plan::plan_without_journal(&policy, &seen, |ctx| {
            for_guest(ctx, ctx.guest(Vmid(201))?)
        });
        found.map_or("it moves".into(), |forecast| forecast.sentence())
    }

    #[test]
    fn the_forecast_names_guests_that_will_not_migrate() {
        let plain = GuestFacts::default();
        let pci = GuestFacts {
            devices: vec![PassthroughDevice { key: "hostpci0".into(), mapped: false, holds: true }],
            ..GuestFacts::default()
        };
        let disk = GuestFacts {
            local: vec![LocalVolume {
                name: "local-zfs:vm-201-disk-0".into(),
                kind: VolumeKind::Disk,
                replicated: true,
                linked: false,
                bytes: None,
            }],
            ..GuestFacts::default()
        };
        let no_storage = |host: &str| (HostName::from(host), "it has no storage fast".to_owned());
        let kept = GuestFacts {
            barred: [no_storage("host1"), no_storage("host3")].into(),
            ..GuestFacts::default()
        };
        let kept_from_one =
            GuestFacts { barred: [no_storage("host1")].into(), ..GuestFacts::default() };
        let replicated = GuestFacts {
            replication_targets: [HostName::from("host2")].into(),
            ..GuestFacts::default()
        };
        let (vm, ct) = (GuestKind::Vm, GuestKind::Ct);
        let table = [
            forecast_for("desktop", vm, "host3", false, &plain),
            forecast_for("desktop", vm, "host3", false, &disk),
            forecast_for("render", vm, "host3", false, &pci),
            forecast_for("render", vm, "host3", false, &plain),
            forecast_for("render", vm, "host3", true, &plain),
            forecast_for("game", vm, "host3", false, &plain),
            forecast_for("game", vm, "host3", false, &pci),
            forecast_for("pinned", vm, "host2", false, &plain),
            forecast_for("none", ct, "host2", false, &plain),
            forecast_for("none", ct, "host2", false, &disk),
            forecast_for("none", vm, "host2", false, &plain),
            forecast_for("desktop", vm, "host1", false, &pci),
            forecast_for("none", vm, "host1", false, &pci),
            forecast_for("none", vm, "host2", false, &kept),
            forecast_for("desktop", vm, "host3", false, &kept_from_one),
            forecast_for("desktop", vm, "host1", true, &plain),
            forecast_for("desktop", vm, "host3", false, &replicated),
        ];
        assert_eq!(table.join("\n"), SAID);
    }

    const SAID: &str = "\
it moves
vm 201 has a local disk without replication (local-zfs:vm-201-disk-0): it keeps host3 on while it \
runs
vm 201 has a PCI device (hostpci0): it will be shut down, not migrated
vm 201 may run on no other host under its rule: it will be shut down, not migrated
vm 201 may run on no other host under its rule: it keeps host3 on while it runs, because \
the HA manager would restart it
vm 201 may run on no other host under its rule: it will be hibernated, not migrated
vm 201 has a PCI device (hostpci0): it keeps host3 on while it runs
vm 201 is pinned: it keeps host2 on while it runs
ct 201 is a container, which moves only by a restart, and no rule allows that: it keeps host2 \
on while it runs
ct 201 is a container, which moves only by a restart, and no rule allows that; it also has a \
local disk without replication (local-zfs:vm-201-disk-0): it keeps host2 on while it runs
it moves
vm 201 has a PCI device (hostpci0): it stays on host1
it moves
vm 201 cannot run elsewhere (PVE does not allow its migration to host1: it has no storage \
fast; PVE does not allow its migration to host3: it has no storage fast): it keeps host2 on while \
it runs
vm 201 cannot run elsewhere (PVE does not allow its migration to host1: it has no storage \
fast): it keeps host3 on while it runs
it moves
vm 201 cannot run elsewhere (it is running and not replicated to host1): it keeps host3 on while \
it runs";
}
