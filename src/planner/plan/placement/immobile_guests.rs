//! Which guests will not migrate when their host goes to sleep, or when the host they prefer wakes,
//! and what happens to them instead.
//!
//! A guest's configuration is read shortly before a window opens or closes on its host or on the
//! one it prefers, and kept. Until then it costs no requests; `spot check --live` reads them all.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_messages::with_capital;
use spot_model::{GuestKind, HostName, Question, RunState, StampedAnswer, Vmid};

use crate::facts::guests::obstacle::{
    may_restart, missing_rule_remedy, stop_remedy, would_shutdown_help,
};
use crate::facts::{Blocked, Blocker, Guest, PlanResult};
use crate::ledger::NotMoved;
use crate::plan::constraints::migratable::has_started_since_last_read;
use crate::plan::constraints::rules::fallback_hosts;
use crate::plan::constraints::target::lacking_on_other_hosts;
use crate::plan::context::PlanContext;
use crate::plan::placement::evacuation::{
    Departure, departure_without_target, intrinsic_obstacle, may_stop,
};
use crate::plan::placement::staying::{lasting_need, only_always_on};

/// This long before a window opens or closes, the facts of its guests are read …
const READ_BEFORE_EDGE: Duration = Duration::from_secs(1800);
/// … unless they are younger than this.
const MAX_ANSWER_AGE: Duration = Duration::from_secs(5400);
/// PVE reports all facts of a VM this long after its start.
const START_TAKES: Duration = Duration::from_secs(30);

/// A guest that will not migrate, and what happens to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImmobileGuest {
    pub guest: Vmid,
    pub kind: GuestKind,
    pub host: HostName,
    pub why: NotMoved,
    /// What happens to it, without a subject: `stays on host2`.
    pub consequence: String,
    /// Whether it will not run while its host sleeps, even if other guests delay that.
    pub stops: bool,
    /// Whether its host cannot sleep while it runs, or while it is needed.
    pub keeps_host_on: bool,
    /// The shortest fix, if it keeps its host on only because it has no rule.
    pub remedy: Option<String>,
    /// Set if it keeps its host on for another cause, and has no windows that end that.
    pub other_cause: Option<StayCause>,
}

/// Why a guest keeps its host on, and what would change that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StayCause {
    /// Without a subject: `has a PCI device (hostpci0)`.
    pub why: String,
    pub remedy: String,
}

impl StayCause {
    /// `need` is what depends on the guest. That comes first, because no rule overrides it.
    fn of(guest: Guest<'_>, why: &NotMoved, need: Option<&Blocked>) -> StayCause {
        if let Some(need) = need {
            return StayCause { why: need.sentence.clone(), remedy: need.remedy.to_string() };
        }

        let remedy = if would_shutdown_help(guest) {
            stop_remedy(guest)
        } else {
            format!("stop guest {}", guest.vmid)
        };
        StayCause { why: why.to_string(), remedy }
    }
}

impl ImmobileGuest {
    /// `vm 201 has a PCI device (hostpci0): it will be shut down when host3 turns off`.
    pub fn sentence(&self) -> String {
        format!("{} {} {}: it {}", self.kind, self.guest, self.why, self.consequence)
    }
}

/// What happens to a guest that will not migrate.
#[derive(Clone, Copy)]
enum Fate {
    /// Its host never sleeps, so it only misses a better host.
    StaysInPlace,
    Hibernated,
    ShutDown,
    Unknown,
    /// Its rule lets it shut down, but the HA manager would start it again.
    KeptRunningByHa,
    KeepsHostOn,
}

impl Fate {
    fn on_sleeping_host(guest: Guest<'_>, departure: &PlanResult<Departure>) -> Fate {
        match departure {
            Ok(Departure::Hibernate(_)) => Fate::Hibernated,
            Ok(_) => Fate::ShutDown,
            Err(Blocker::AwaitingData | Blocker::Temporary(_)) => Fate::Unknown,
            Err(_) if guest.ha.is_some() && guest.may_be_shut_down() => Fate::KeptRunningByHa,
            Err(_) => Fate::KeepsHostOn,
        }
    }

    fn stops(self) -> bool {
        match self {
            Fate::Hibernated | Fate::ShutDown | Fate::Unknown => true,
            Fate::StaysInPlace | Fate::KeptRunningByHa | Fate::KeepsHostOn => false,
        }
    }

    fn words(self, host: &HostName) -> String {
        match self {
            Fate::StaysInPlace => format!("stays on {host}"),
            Fate::Hibernated => format!("will be hibernated when {host} turns off"),
            Fate::ShutDown => format!("will be shut down when {host} turns off"),
            Fate::Unknown => format!("may be stopped when {host} turns off; that is not known yet"),
            Fate::KeptRunningByHa => {
                format!("keeps {host} on while it runs, because the HA manager would restart it")
            }
            Fate::KeepsHostOn => format!("keeps {host} on while it runs"),
        }
    }
}

/// The forecast for a guest that has a reason to migrate some day and cannot.
pub fn for_guest(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<ImmobileGuest> {
    if !may_have_to_move(ctx, guest) {
        return None;
    }

    let host = guest.host.clone();
    let host_sleeps = ctx.may_sleep(&host);

    let ctx = &ctx.cached_only();
    let mut why = intrinsic_obstacle(ctx, guest, targets(ctx, guest, host_sleeps))?;
    // Another rule would not let it move either, as with a device of its own.
    if matches!(why, NotMoved::NoOtherHost)
        && let Some(lack) = lacking_on_other_hosts(ctx, guest)
    {
        why = NotMoved::Obstacle(lack.sentence);
    }

    let departure = departure_without_target(ctx, guest);
    let need = lasting_need(ctx, guest, &only_always_on);
    let fate =
        if host_sleeps { Fate::on_sleeping_host(guest, &departure) } else { Fate::StaysInPlace };
    let stops = fate.stops();
    let keeps_host_on =
        matches!(fate, Fate::KeepsHostOn | Fate::KeptRunningByHa) || (stops && need.is_some());
    let remedy =
        if host_sleeps && need.is_none() { missing_rule_remedy(ctx.policy, guest) } else { None };
    let other_cause = (keeps_host_on && remedy.is_none() && !guest.has_schedule())
        .then(|| StayCause::of(guest, &why, need.as_ref()));
    let consequence = match need {
        Some(need) if stops => format!("keeps {host} on while it {}", need.sentence),
        Some(_) | None => fate.words(&host),
    };

    Some(ImmobileGuest {
        guest: guest.vmid,
        kind: guest.kind,
        host,
        why,
        consequence,
        stops,
        keeps_host_on,
        remedy,
        other_cause,
    })
}

/// Whether `spot` will migrate a guest to `host` some day while it runs, as far as is known.
pub fn migrates_to(ctx: &PlanContext<'_>, guest: Guest<'_>, host: &HostName) -> bool {
    let ctx = &ctx.cached_only();
    let host_sleeps = ctx.may_sleep(&guest.host);
    let hosts = targets(ctx, guest, host_sleeps).filter(|target| *target == host);
    let runs = true;

    may_have_to_move(ctx, guest)
        && may_restart(guest, runs).is_ok()
        && intrinsic_obstacle(ctx, guest, hosts).is_none()
}

/// How a guest that a person asks for would keep `host` on after its lease, if it might.
pub fn outlasts_lease(ctx: &PlanContext<'_>, guest: Guest<'_>, host: &HostName) -> Option<String> {
    let host_sleeps = ctx.may_sleep(host);
    if !host_sleeps || guest.has_schedule() || guest.preemptible() || may_stop(ctx, guest) {
        return None;
    }

    let vmid = guest.vmid;
    let obstacle = intrinsic_obstacle(ctx, guest, targets(ctx, guest, host_sleeps));
    let remedy = if let Some(remedy) = missing_rule_remedy(ctx.policy, guest) {
        format!(". {}", with_capital(&remedy))
    } else if would_shutdown_help(guest) {
        ". With `otherwise: shutdown` in its rule, spot shuts it down for you".to_owned()
    } else {
        String::new()
    };

    let is_known_to_migrate = guest.status == RunState::Running && guest.facts(ctx.seen).is_some();
    match obstacle {
        Some(why) if guest.host == *host => Some(format!(
            "guest {vmid} then keeps {host} on until you stop it, because it {why}{remedy}"
        )),
        Some(_) | None if is_known_to_migrate => None,
        Some(_) | None => Some(format!(
            "guest {vmid} then keeps {host} on until you stop it, unless it can migrate to another host{remedy}"
        )),
    }
}

/// The hosts it may have to migrate to: all that its rule allows if its own host sleeps, else only
/// those that it prefers to its own.
fn targets<'a>(
    ctx: &PlanContext<'a>,
    guest: Guest<'a>,
    host_sleeps: bool,
) -> impl Iterator<Item = &'a HostName> {
    let preferred = guest.rule.map(|rule| rule.prefer.as_slice()).unwrap_or_default();
    let better = preferred.iter().take_while(|host| **host != guest.host).count();
    let count = if host_sleeps { usize::MAX } else { better };
    fallback_hosts(ctx, guest).take(count).map(|(host, _)| host)
}

/// Every guest that will not migrate. Missing facts are asked for.
pub(crate) fn look_ahead(ctx: &PlanContext<'_>) -> Vec<ImmobileGuest> {
    let hosts_near_edge: BTreeSet<&HostName> =
        ctx.policy.hosts().keys().filter(|host| edge_is_near(ctx, host)).collect();

    let mut forecasts = Vec::new();
    for guest in ctx.guests() {
        if guest.phase.may_be_up() && may_have_to_move(ctx, guest) {
            ask_about(ctx, guest, &hosts_near_edge);
            forecasts.extend(for_guest(ctx, guest));
        }
    }
    forecasts
}

/// Asks for the configuration of a guest and the state of the HA manager, if its forecast needs
/// them.
fn ask_about(ctx: &PlanContext<'_>, guest: Guest<'_>, hosts_near_edge: &BTreeSet<&HostName>) {
    // Without quorum no guest migrates, and PVE does not list possible targets. About a locked
    // guest it reports nothing.
    if ctx.seen.quorate == Some(false) || guest.lock.is_some() {
        return;
    }
    let host_may_sleep = ctx.may_sleep(&guest.host) && !ctx.left_alone(&guest.host);
    if !host_may_sleep && !prefers_another_host(guest) {
        return;
    }

    let is_recent =
        |stamped: &StampedAnswer| ctx.seen.turn_began.since(stamped.asked) < MAX_ANSWER_AGE;
    let first_choice = guest.rule.and_then(|rule| rule.prefer.first());
    let is_near_edge = hosts_near_edge.contains(&guest.host)
        || first_choice.is_some_and(|host| hosts_near_edge.contains(host));
    // The agenda must know from the start whether a guest will keep its host on.
    let may_keep_host_on = ctx.may_sleep(&guest.host) && !guest.may_sleep_with_host();
    let needs_facts = match ctx.seen.answers.get(&Question::Guest(guest.vmid)) {
        // A start applies pending changes, and the machine version of an updated QEMU.
        Some(stamped) if !has_started_since_last_read(ctx, guest) => {
            let is_about_this_host = guest.facts(ctx.seen).is_some() || stamped.answer.is_err();
            let is_up_to_date = is_recent(stamped)
                && is_about_this_host
                && !was_read_at_its_start(ctx, guest, stamped);
            is_near_edge && !is_up_to_date
        }
        Some(_) | None => is_near_edge || may_keep_host_on,
    };
    if needs_facts {
        ctx.ask_for_configuration(guest.vmid);
    }

    let ha_status = ctx.seen.answers.get(&Question::HaStatus);
    if guest.ha.is_some() && ha_status.is_none_or(|stamped| is_near_edge && !is_recent(stamped)) {
        ctx.ask(Question::HaStatus);
    }
}

/// Whether a VM that has run for a while was last read in the seconds around its start, before
/// PVE reported its machine version.
fn was_read_at_its_start(ctx: &PlanContext<'_>, guest: Guest<'_>, read: &StampedAnswer) -> bool {
    let age = ctx.seen.turn_began.since(read.asked);
    let uptime = guest.uptime_seconds.map(Duration::from_secs);

    guest.kind == GuestKind::Vm
        && guest.facts(ctx.seen).is_some_and(|facts| facts.machine.is_none())
        && uptime.is_some_and(|uptime| uptime > 2 * START_TAKES && uptime < age + START_TAKES)
}

/// Whether its host may sleep some day, or another one is better for it.
fn may_have_to_move(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    !guest.template && (ctx.may_sleep(&guest.host) || prefers_another_host(guest))
}

fn prefers_another_host(guest: Guest<'_>) -> bool {
    let first = guest.rule.and_then(|rule| rule.prefer.first());
    !guest.pinned() && first.is_some_and(|first| *first != guest.host)
}

/// Whether a window opens or closes soon, or a lease ends.
fn edge_is_near(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let near = |at: jiff::Timestamp| at > ctx.now && at <= ctx.now + READ_BEFORE_EDGE;
    let opens = ctx.next_opening(host).map(|window| window.opening.opens);
    let ends = ctx.desired_state(host).and_then(|desired| desired.until());
    [opens, ends].into_iter().flatten().any(near)
}

#[cfg(test)]
mod tests {
    use spot_model::{
        Answer, GuestConfiguration, LocalVolume, Moment, Observation, ObservedGuest,
        PassthroughDevice, VolumeKind,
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

    /// The forecast for a guest with this tag on this host, or `it moves`.
    fn forecast_for(
        tag: &str,
        kind: GuestKind,
        host: &str,
        ha: bool,
        config: &GuestConfiguration,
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
        let answer = Ok(Answer::Guest(config.clone().into()));
        seen.answers.insert(Question::Guest(Vmid(201)), StampedAnswer { asked, answer });

        crate::plan::plan_without_journal(&policy, &seen, |ctx| {
            for_guest(ctx, ctx.guest(Vmid(201))?)
        })
        .map_or("it moves".into(), |forecast| forecast.sentence())
    }

    #[test]
    fn the_forecast_names_guests_that_will_not_migrate() {
        let plain = GuestConfiguration::default();
        let pci = GuestConfiguration {
            devices: vec![PassthroughDevice {
                key: "hostpci0".into(),
                mapped: false,
                prevents_migration: true,
            }],
            ..GuestConfiguration::default()
        };
        let disk = GuestConfiguration {
            local: vec![LocalVolume {
                name: "local-zfs:vm-201-disk-0".into(),
                kind: VolumeKind::Disk,
                replicated: true,
                linked: false,
                bytes: None,
            }],
            ..GuestConfiguration::default()
        };
        let no_storage = |host: &str| (HostName::from(host), "it has no storage fast".to_owned());
        let kept = GuestConfiguration {
            barred: [no_storage("host1"), no_storage("host3")].into(),
            ..GuestConfiguration::default()
        };
        let kept_from_one = GuestConfiguration {
            barred: [no_storage("host1")].into(),
            ..GuestConfiguration::default()
        };
        let replicated = GuestConfiguration {
            replication_targets: [HostName::from("host2")].into(),
            ..GuestConfiguration::default()
        };
        let vm = GuestKind::Vm;
        let ct = GuestKind::Ct;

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

        assert_eq!(table.join("\n"), EXPECTED);
    }

    const EXPECTED: &str = "\
it moves
vm 201 has a local disk without replication (local-zfs:vm-201-disk-0): it keeps host3 on while it \
runs
vm 201 has a PCI device (hostpci0): it will be shut down when host3 turns off
vm 201 is allowed on no other host by the policy: it will be shut down when host3 turns off
vm 201 is allowed on no other host by the policy: it keeps host3 on while it runs, because \
the HA manager would restart it
vm 201 is allowed on no other host by the policy: it will be hibernated when host3 turns off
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
