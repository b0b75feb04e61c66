//! Forecasts: which guests will not migrate when their host goes to sleep, or when the host they
//! prefer wakes, and what happens to them instead.
//!
//! A guest's configuration is read shortly before a window opens or closes on its host or on the
//! one it prefers, and kept. Until then it costs no requests; `spot check --live` reads them all.
//!
//! **Does not know:** when anything will happen, whether a guest fits anywhere.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::fallback::{Instead, instead};
use super::migratable::{moved_back, unlike_all};
use super::rules::refuges;
use super::scene::Scene;
use crate::cluster::{
    Answer, CpuModel, GuestFacts, GuestKind, HaMoveBack, HaStatus, HostName, Question, RunState,
    Stamped, Tier, Vmid,
};
use crate::ledger::HostRecord;
use crate::policy::Policy;
use crate::reasons::obstacle::way;
use crate::reasons::{Blocked, Guest};
use crate::words::cause;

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
    /// A predicate: `has a PCI device (hostpci0)`.
    pub why: String,
    /// Whether its host sleeps some day. If not, the guest only prefers another one.
    sleeps: bool,
    /// What happens to it, if known.
    instead: Option<Instead>,
}

impl Forecast {
    /// What happens to it, with the host's name.
    pub fn then(&self) -> String {
        let host = &self.host;
        match self.instead {
            _ if !self.sleeps => cause!("then/stays", host),
            Some(Instead::Hibernate) => cause!("then/hibernated"),
            Some(Instead::ShutDown) => cause!("then/shut_down"),
            Some(Instead::Stay) => cause!("then/keeps_on", host),
            Some(Instead::Ha) => cause!("then/keeps_on_ha", host),
            None => cause!("then/unknown"),
        }
    }

    /// Whether it will not run while its host sleeps.
    pub fn stops(&self) -> bool {
        self.sleeps && !matches!(self.instead, Some(Instead::Stay | Instead::Ha))
    }

    /// `vm 201 has a PCI device (hostpci0): it will be shut down, not migrated`.
    pub fn sentence(&self) -> String {
        format!("{} {} {}: {}", self.kind, self.guest, self.why, self.then())
    }
}

/// The forecast for a guest that has a reason to migrate some day and cannot.
pub fn foresee(
    policy: &Policy,
    guest: Guest<'_>,
    facts: Option<&GuestFacts>,
    managed: Option<&HaStatus>,
    processors: &BTreeMap<HostName, CpuModel>,
) -> Option<Forecast> {
    if !may_have_to_move(policy, guest) {
        return None;
    }
    let sleeps = sleeps(policy, &guest.host);
    let moves = guest.kind == GuestKind::Vm && guest.status.moves_live();
    let (paused, halted) = match &guest.status {
        RunState::Other(_) if moves => (true, None),
        RunState::Other(state) => (true, Some(cause!("obstacle/in_state", state))),
        RunState::Running | RunState::Stopped | RunState::Unknown => (false, None),
    };
    let mut hosts = targets(policy, guest, sleeps).peekable();
    let held = facts.and_then(|facts| way(guest, true, facts).err());
    let why = if guest.pinned() {
        cause!("obstacle/pinned")
    } else if let Some(halted) = halted {
        halted
    } else if let Some(obstacle) = held {
        obstacle.sentence
    } else if hosts.peek().is_none() {
        cause!("obstacle/no_other_host")
    } else {
        let (facts, hosts) = (facts?, hosts.collect::<Vec<_>>());
        let obstacle = taken_from_all(managed, guest, &hosts);
        match obstacle.or_else(|| unlike_all(guest, facts, &hosts, processors)) {
            Some(obstacle) => obstacle.sentence,
            None => kept_from_all(facts, &hosts)?,
        }
    };
    let instead = if paused { Some(Instead::Stay) } else { instead(guest, facts, false) };
    let (vmid, kind, host) = (guest.vmid, guest.kind, guest.host.clone());
    Some(Forecast { guest: vmid, kind, host, why, sleeps, instead })
}

/// The HA manager would keep it on none of these hosts.
fn taken_from_all(
    managed: Option<&HaStatus>,
    guest: Guest<'_>,
    hosts: &[&HostName],
) -> Option<Blocked> {
    let back = |host: &&HostName| managed?.moved_back_by_ha(guest.kind, guest.vmid, host);
    let all: Option<Vec<HaMoveBack>> = hosts.iter().map(back).collect();
    all?.first().map(|back| moved_back(guest.vmid, back))
}

/// PVE allows none of these hosts, because of their hardware or the HA manager's rules.
fn kept_from_all(facts: &GuestFacts, hosts: &[&HostName]) -> Option<String> {
    let kept: Option<BTreeSet<String>> =
        hosts.iter().map(|host| Some(format!("{host} ({})", facts.barred.get(*host)?))).collect();
    let kept: Vec<String> = kept?.into_iter().collect();
    Some(cause!("obstacle/nowhere", join = kept.join(" or ")))
}

/// The hosts it may have to migrate to: any refuge if its own host sleeps, else only better ones.
fn targets<'a>(
    policy: &'a Policy,
    guest: Guest<'a>,
    sleeps: bool,
) -> impl Iterator<Item = &'a HostName> {
    let preferred = guest.rule.map_or(&[][..], |rule| &rule.prefer);
    let better = preferred.iter().take_while(|host| **host != guest.host).count();
    let hosts = refuges(policy, guest).zip(0..);
    hosts.filter(move |(_, at)| sleeps || *at < better).map(|((host, _), _)| host)
}

/// Every guest that will not migrate. Missing facts are asked for.
pub(super) fn look_ahead(scene: &Scene<'_>) -> Vec<Forecast> {
    let mut forecasts = Vec::new();
    let known = |(host, record): (&HostName, &HostRecord)| {
        record.processor.clone().map(|processor| (host.clone(), processor))
    };
    let processors: BTreeMap<HostName, CpuModel> =
        scene.ledger.hosts.iter().filter_map(known).collect();
    // Without quorum no guest migrates, and PVE does not list possible targets.
    let quorum = scene.seen.quorate != Some(false);
    let young = |one: &Stamped| scene.seen.turn_began.since(one.asked) < YOUNG;
    let manager = scene.seen.answers.get(&Question::HaStatus);
    let managed = match scene.seen.last(&Question::HaStatus) {
        Some(Answer::HaStatus(status)) => Some(&**status),
        Some(_) | None => None,
    };
    let hosts = scene.policy.hosts().keys();
    let near: BTreeSet<&HostName> = hosts.filter(|host| edge_is_near(scene, host)).collect();
    for guest in scene.guests() {
        let up = scene.seen.is_member(&guest.host);
        if guest.status == RunState::Stopped || !up || !may_have_to_move(scene.policy, guest) {
            continue;
        }
        let known = guest.facts(scene.seen);
        // PVE reports nothing about a locked guest.
        let matters = quorum
            && guest.lock.is_none()
            && (may_sleep(scene, &guest.host) || prefers_another_host(guest));
        let first = guest.rule.and_then(|rule| rule.prefer.first());
        let near = matters
            && (near.contains(&guest.host) || first.is_some_and(|first| near.contains(first)));
        if near {
            let answered = |one: &&Stamped| young(one) && (known.is_some() || one.answer.is_err());
            let stamped = scene.seen.answers.get(&Question::Guest(guest.vmid));
            if stamped.filter(answered).is_none() {
                scene.ask_facts(guest.vmid);
            }
        }
        let due = matters && manager.is_none() || near && !manager.is_some_and(young);
        if guest.ha.is_some() && due {
            scene.ask(Question::HaStatus);
        }
        forecasts.extend(foresee(scene.policy, guest, known, managed, &processors));
    }
    forecasts
}

fn may_sleep(scene: &Scene<'_>, host: &HostName) -> bool {
    let frozen = scene.left_alone(host);
    !frozen && sleeps(scene.policy, host)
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
fn edge_is_near(scene: &Scene<'_>, host: &HostName) -> bool {
    let near = |at: jiff::Timestamp| at > scene.now && at <= scene.now + BEFORE_AN_EDGE;
    let opens = scene.next_opening(host).map(|one| one.opening.opens);
    let ends = scene.case(host).and_then(|case| case.until());
    [opens, ends].into_iter().flatten().any(near)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::{Device, GuestSeen, LocalVolume, VolumeKind};
    use crate::ledger::GuestRecord;
    use crate::policy::text::{PolicyFile, read};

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
    fn said(tag: &str, kind: GuestKind, host: &str, ha: bool, facts: &GuestFacts) -> String {
        let reading = read(&[PolicyFile { name: "home.yaml".into(), text: POLICY.into() }]);
        let policy = reading.policy.unwrap();
        let seen = GuestSeen {
            tags: BTreeSet::from([tag.to_owned()]).into(),
            ha: ha.then(|| "started".into()),
            ..GuestSeen::plain(kind, host.into(), RunState::Running)
        };
        let traits = crate::policy::GuestTraits::of(Vmid(201), &seen, || None);
        let (record, rule) = (&GuestRecord::default(), policy.guest_rule(&traits));
        let guest = Guest { vmid: Vmid(201), seen: &seen, record, rule };
        let found = foresee(&policy, guest, Some(facts), None, &BTreeMap::new());
        found.map_or("it moves".into(), |forecast| forecast.sentence())
    }

    #[test]
    fn the_forecast_names_guests_that_will_not_migrate() {
        let plain = GuestFacts::default();
        let pci = GuestFacts {
            devices: vec![Device { key: "hostpci0".into(), mapped: false, holds: true }],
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
        let (vm, ct) = (GuestKind::Vm, GuestKind::Ct);
        let table = [
            said("desktop", vm, "host3", false, &plain),
            said("desktop", vm, "host3", false, &disk),
            said("render", vm, "host3", false, &pci),
            said("render", vm, "host3", false, &plain),
            said("render", vm, "host3", true, &plain),
            said("game", vm, "host3", false, &plain),
            said("game", vm, "host3", false, &pci),
            said("pinned", vm, "host2", false, &plain),
            said("none", ct, "host2", false, &plain),
            said("none", vm, "host2", false, &plain),
            said("desktop", vm, "host1", false, &pci),
            said("none", vm, "host1", false, &pci),
            said("none", vm, "host2", false, &kept),
            said("desktop", vm, "host3", false, &kept_from_one),
            said("desktop", vm, "host1", true, &plain),
        ];
        assert_eq!(table.join("\n"), SAID);
    }

    const SAID: &str = "\
it moves
vm 201 has a local disk without replication (local-zfs:vm-201-disk-0): it keeps host3 on while it \
runs
vm 201 has a PCI device (hostpci0): it will be shut down, not migrated
vm 201 has no other host by its rule: it will be shut down, not migrated
vm 201 has no other host by its rule: it keeps host3 on while it runs, because the HA manager \
would restart it
vm 201 has no other host by its rule: it will be hibernated, not migrated
vm 201 has a PCI device (hostpci0): it keeps host3 on while it runs
vm 201 is pinned: it keeps host2 on while it runs
ct 201 is a container, and its rule does not allow a restart: it keeps host2 on while it runs
it moves
vm 201 has a PCI device (hostpci0): it stays on host1
it moves
vm 201 cannot run elsewhere, because PVE does not allow host1 (it has no storage fast) or host3 \
(it has no storage fast): it keeps host2 on while it runs
vm 201 cannot run elsewhere, because PVE does not allow host1 (it has no storage fast): it keeps \
host3 on while it runs
it moves";
}
