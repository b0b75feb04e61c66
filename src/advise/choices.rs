//! The guests on hosts that may sleep, what the present policy does with each, and what a choice
//! changes in the cluster.

use std::collections::BTreeSet;

use spot_model::{GuestKind, Here, HostName, Observation, Vmid};
use spot_policy::{GuestRule, LocalDisks, Otherwise, Qnetd};
use spot_pve::SurveyedJob;

use super::answers::{ChoiceKind, Mover, Reach};
use super::home::{Home, set_facts};
use super::last_rule::LastRule;
use super::roles::EssentialRole;

pub(super) const GIB: u64 = 1 << 30;

/// Why the owner may want a guest to stay reachable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StopRisk {
    RunsSpot,
    RunsQdevice,
    Essential(EssentialRole),
    AlwaysBusy,
}

impl StopRisk {
    fn of(home: &Home, vmid: Vmid, role_as_server: Option<EssentialRole>) -> Option<StopRisk> {
        if home.setting.here == Here::Guest(vmid) {
            return Some(StopRisk::RunsSpot);
        }
        if home.policy.quorum().qnetd == Some(Qnetd::Guest(vmid)) {
            return Some(StopRisk::RunsQdevice);
        }

        let role = EssentialRole::of(&home.findings.seen.guests[&vmid]);
        let is_always_busy = !home.is_usually_stopped(vmid) && home.uses[&vmid].is_always_busy();
        match role.or(role_as_server) {
            Some(role) => Some(StopRisk::Essential(role)),
            None => is_always_busy.then_some(StopRisk::AlwaysBusy),
        }
    }

    pub fn role(self) -> Option<EssentialRole> {
        match self {
            StopRisk::Essential(role) => Some(role),
            StopRisk::RunsSpot | StopRisk::RunsQdevice | StopRisk::AlwaysBusy => None,
        }
    }

    pub fn sentence(self) -> String {
        match self {
            StopRisk::RunsSpot => "It runs spot.".to_owned(),
            StopRisk::RunsQdevice => "It runs the QDevice.".to_owned(),
            StopRisk::Essential(role) => format!("It looks like {}.", role.described()),
            StopRisk::AlwaysBusy => "It is always busy.".to_owned(),
        }
    }
}

/// A guest of a host that may sleep.
#[derive(Clone, Debug)]
pub struct StuckGuest {
    pub vmid: Vmid,
    pub host: HostName,
    /// Why it cannot migrate as it is, as a predicate: `has a PCI device (hostpci0)`.
    pub why: Option<String>,
    pub care: Option<StopRisk>,
    pub possible: Vec<ChoiceKind>,
    /// What the present policy does with it.
    pub present: ChoiceKind,
    /// Whether `present` is only a default that nobody has decided, so that the proposal may change
    /// it.
    pub is_open: bool,
    /// The always-on host that has room for it, if it can migrate there live.
    pub live_target: Option<HostName>,
    /// What Enter says of it at the question which guests must stay reachable; `None` if that
    /// question does not list it.
    pub preselected: Option<Reach>,
    pub chosen: ChoiceKind,
    /// Whether the default has been accepted as the choice. It is then written as a rule. Otherwise
    /// the service would warn that the guest keeps its host on, and the next proposal would change
    /// it.
    pub is_confirmed: bool,
    /// Whether the guest keeps its host on only because the quorum does so anyway. A later
    /// proposal decides it again.
    pub is_kept_for_vote: bool,
    /// Whether this guest needs another one on its host for which `stop` is chosen. If this guest
    /// moved away, it would keep the other one running, and so the host would stay on.
    pub needs_guest_that_stops: bool,
}

impl StuckGuest {
    /// Whether a choice is possible, and the guest no longer keeps its host on after it.
    pub fn frees_host_by(&self, kind: ChoiceKind) -> bool {
        let is_in_vain = self.needs_guest_that_stops && kind != ChoiceKind::Stop;
        self.possible.contains(&kind) && kind != ChoiceKind::Keep && !is_in_vain
    }

    pub fn role(&self) -> Option<EssentialRole> {
        self.care.and_then(StopRisk::role)
    }

    /// Whether it seems to be needed day and night. The service starts a storage server on demand.
    pub(super) fn looks_essential(&self) -> bool {
        self.care.is_some() && !self.role().is_some_and(EssentialRole::is_storage_server)
    }

    /// Whether it would still do its work on the [`target`].
    pub(super) fn may_move_for_good(&self, home: &Home) -> bool {
        use EssentialRole::{BackupServer, CameraRecorder, HomeAutomation, Nas, Router};
        let is_tied_to_host = match self.role() {
            // Its cables, or its disks, are on this host.
            Some(Router | Nas | BackupServer) => true,
            // Its radio stick or its accelerator would stay behind.
            Some(HomeAutomation | CameraRecorder) => home.devices_left_behind(self.vmid).is_some(),
            Some(_) | None => false,
        };
        !is_tied_to_host
            && self.frees_host_by(ChoiceKind::MoveOnce)
            && !loses_backup_on_target(home, self.vmid)
    }

    pub fn is_moved_by_spot(&self, mover: Mover) -> bool {
        let has_rule_to_move = self.present == ChoiceKind::MoveOnce;
        self.chosen == ChoiceKind::MoveOnce && (has_rule_to_move || mover == Mover::Spot)
    }
}

/// The guests of the hosts that may sleep, each with what the present policy does as its choice.
pub(super) fn stuck(
    home: &Home,
    role_as_server: impl Fn(Vmid) -> Option<EssentialRole>,
) -> Vec<StuckGuest> {
    let sleepers = home.sleepers();
    home.uses
        .keys()
        .filter(|vmid| sleepers.contains(&&home.findings.seen.guests[vmid].host))
        .map(|vmid| {
            under_present_policy(home, *vmid, StopRisk::of(home, *vmid, role_as_server(*vmid)))
        })
        .collect()
}

fn under_present_policy(home: &Home, vmid: Vmid, care: Option<StopRisk>) -> StuckGuest {
    let present = present_choice(home, vmid);
    let obstacle = home.obstacles.get(&vmid).or(home.immobile.get(&vmid));
    let why = obstacle.map(|forecast| match home.findings.seen.guest_facts(vmid) {
        _ if home.is_standalone() => "can run on no other host".to_owned(),
        Some(_) => forecast.why.to_string(),
        None => "may be unable to move: PVE shows its disks only while its host is on".to_owned(),
    });
    let is_open = is_undecided(home, vmid, present);

    StuckGuest {
        vmid,
        host: home.findings.seen.guests[&vmid].host.clone(),
        why,
        care,
        possible: Vec::new(),
        present,
        is_open,
        live_target: None,
        preselected: None,
        chosen: present,
        is_confirmed: false,
        is_kept_for_vote: home.is_kept_for_vote(vmid),
        needs_guest_that_stops: false,
    }
}

/// Whether what the present policy does with a guest is only a default, and not the owner's
/// decision.
fn is_undecided(home: &Home, vmid: Vmid, present: ChoiceKind) -> bool {
    let host = &home.findings.seen.guests[&vmid].host;
    let is_settled = home.settled_hosts.contains(host);
    if home.leaves_alone(host) {
        return false;
    }
    if home.is_kept_for_vote(vmid) {
        return true;
    }
    if is_settled && !home.has_new_hours(host) {
        return false;
    }

    let Some(rule) = home.rule(vmid) else { return true };
    match present {
        ChoiceKind::Keep => !forbids_moving(rule),
        // A rule for all guests was not written for those of a host that has never slept.
        ChoiceKind::Stop => !is_settled && LastRule::of(rule).is_some(),
        ChoiceKind::Move | ChoiceKind::Replicate | ChoiceKind::Restart | ChoiceKind::MoveOnce => {
            false
        }
    }
}

fn forbids_moving(rule: &GuestRule) -> bool {
    rule.otherwise == Otherwise::KeepAwake || rule.pinned || rule.local_disks == LocalDisks::Stay
}

fn present_choice(home: &Home, vmid: Vmid) -> ChoiceKind {
    match home.immobile.get(&vmid) {
        Some(forecast) if forecast.stops => ChoiceKind::Stop,
        Some(_) => ChoiceKind::Keep,
        None if home.is_bound_for_always_on(vmid) => ChoiceKind::MoveOnce,
        None if home.findings.seen.guests[&vmid].kind == GuestKind::Ct => ChoiceKind::Restart,
        None => ChoiceKind::Move,
    }
}

/// Whether a choice is too risky to be made for all guests at once, so that the owner must name
/// this guest. That is so if it would override the guest's rule, or stop it for good or while it is
/// needed.
pub(super) fn must_be_named(
    home: &Home,
    guest: &StuckGuest,
    kind: ChoiceKind,
    runs_again: bool,
) -> bool {
    let rule = home.rule(guest.vmid);
    match kind {
        ChoiceKind::Keep => false,
        _ if rule.is_some_and(|rule| rule.otherwise == Otherwise::KeepAwake) => true,
        ChoiceKind::Stop => !runs_again || guest.care.is_some(),
        ChoiceKind::Move | ChoiceKind::Replicate | ChoiceKind::Restart | ChoiceKind::MoveOnce => {
            rule.is_some_and(forbids_moving)
        }
    }
}

/// Whether the guest's `chosen` makes sense for it. This is checked before the planner is asked.
pub(super) fn applies(home: &Home, guest: &StuckGuest) -> bool {
    let seen = &home.findings.seen;
    let observed = &seen.guests[&guest.vmid];
    let facts = seen.guest_facts(guest.vmid);
    let on_target = |name: &str| {
        seen.storages
            .iter()
            .find(|storage| storage.name == name && Some(&storage.host) == target(home))
    };
    let volumes = facts.map(|facts| facts.copied_volumes(target(home))).unwrap_or_default();
    let has_space = volumes.iter().all(|(name, bytes)| {
        on_target(name).is_some_and(|storage| storage.free_bytes.is_none_or(|free| free >= *bytes))
    });
    let is_zfs = |name: &String| {
        on_target(name).is_some_and(|storage| storage.kind.as_deref() == Some("zfspool"))
    };

    let has_memory = target(home)
        .and_then(|host| seen.hosts[host].memory)
        .is_some_and(|memory| memory.used_bytes + home.memory_of(guest.vmid) <= memory.total_bytes);

    match guest.chosen {
        ChoiceKind::Keep => true,
        ChoiceKind::Stop => home.setting.here != Here::Guest(guest.vmid),
        _ if home.is_usually_stopped(guest.vmid) => false,
        ChoiceKind::Move => observed.kind == GuestKind::Vm && has_space,
        ChoiceKind::Restart => observed.kind == GuestKind::Ct && has_space,
        ChoiceKind::Replicate => !volumes.is_empty() && volumes.keys().all(is_zfs) && has_space,
        ChoiceKind::MoveOnce => has_space && has_memory,
    }
}

/// Whether a backup job of a guest would fail on the [`target`], which lacks the job's storage.
fn loses_backup_on_target(home: &Home, vmid: Vmid) -> bool {
    let seen = &home.findings.seen;
    let Some(target) = target(home) else { return false };
    let pool = seen.guests[&vmid].pool.as_deref();

    home.findings
        .backups()
        .iter()
        .filter(|job| job.covers(target, vmid, pool))
        .filter_map(|job| seen.storage_configs()?.get(job.storage.as_ref()?))
        .any(|storage| !storage.is_for(target))
}

/// A warning if the guests that are moved for good do not fit their new host together.
pub(super) fn overfull(home: &Home, guests: &[StuckGuest]) -> Option<String> {
    let target = target(home)?;
    let memory = home.findings.seen.hosts[target].memory?;
    let needed: u64 = moved(guests).into_iter().map(|vmid| home.memory_of(vmid)).sum();
    let lacking = (memory.used_bytes + needed).saturating_sub(memory.total_bytes);
    (lacking > 0).then(|| {
        format!(
            "{target} lacks {} GiB of memory for all the guests that move there for good.",
            lacking.div_ceil(GIB)
        )
    })
}

/// The host that takes replicas, and guests that are moved once.
pub(super) fn target(home: &Home) -> Option<&HostName> {
    home.always_on().first().copied()
}

/// The replication job that the owner creates if `replicate` is chosen for a guest.
pub(super) fn new_replication(home: &Home, vmid: Vmid) -> SurveyedJob {
    let seen = &home.findings.seen;
    let jobs = seen.guest_facts(vmid).map_or(0, |facts| facts.replication_targets.len());

    SurveyedJob {
        id: format!("{vmid}-{jobs}"),
        schedule: SurveyedJob::DEFAULT_SCHEDULE.to_owned(),
        enabled: true,
        node: target(home).map(|host| seen.hosts[host].node.clone()),
        guest: Some(vmid.to_string()),
        failure: None,
    }
}

/// Changes `seen` as if the guests for which `replicate` is chosen had their replica already.
pub(super) fn replicate(home: &Home, guests: &[StuckGuest], seen: &mut Observation) {
    for guest in guests.iter().filter(|guest| guest.chosen == ChoiceKind::Replicate) {
        let Some(mut facts) = seen.guest_facts(guest.vmid).cloned() else { continue };
        facts.replicated_to.extend(target(home).cloned());
        facts.replication_targets.extend(target(home).cloned());
        set_facts(seen, guest.vmid, facts);
    }
}

/// Changes `seen` as if the owner had run the commands of these choices.
pub(super) fn carry_out(home: &Home, guests: &[StuckGuest], seen: &mut Observation) {
    replicate(home, guests, seen);
    for vmid in moved(guests) {
        if let (Some(observed), Some(host)) = (seen.guests.get_mut(&vmid), target(home)) {
            observed.host = host.clone();
        }
    }
}

/// The guests that leave their host for good.
pub fn moved(guests: &[StuckGuest]) -> BTreeSet<Vmid> {
    guests
        .iter()
        .filter(|guest| guest.chosen == ChoiceKind::MoveOnce)
        .map(|guest| guest.vmid)
        .collect()
}
