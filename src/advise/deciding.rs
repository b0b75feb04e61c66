//! What happens to each guest: what the owner has answered, or else what is proposed.
//!
//! The planner is asked about every choice, with the rule that it would write. So a choice is
//! offered only if the service would carry it out. The proposal saves what it can, but stops only
//! guests whose hours of use are known, those that are usually stopped anyway, and those of a host
//! that the owner wants only on demand.

use std::collections::{BTreeMap, BTreeSet};

use spot_model::{HostName, Vmid};
use spot_planner::plan::ImmobileGuest;

use super::answers::{Answers, ChoiceKind, HostHours, Mover};
use super::choices::{self, StopRisk, StuckGuest};
use super::dependencies::DeclaredNeeds;
use super::home::{Home, forecasts};
use super::needs::HostNeeds;
use super::roles::EssentialRole;
use super::votes::{self, VoteAdvice};
use super::{doors, rules};

/// The proposal fills the memory and the storages of the always-on host up to this share.
const FILLS_AT_MOST: f64 = 0.9;

/// Sets the `possible` choices of every guest. Each kind of choice is tried for all guests at once:
/// its rules are put in front of the present ones, and the planner forecasts the result.
pub(super) fn find_possible(home: &Home, guests: &mut [StuckGuest]) {
    let awake = home.awake();
    for (_, kind) in ChoiceKind::WORDS {
        let tried: Vec<_> = guests
            .iter()
            .map(|guest| StuckGuest { chosen: kind, ..guest.clone() })
            .filter(|guest| choices::applies(home, guest))
            .collect();

        let mut draft = home.draft.clone();
        let trial_rules = tried.iter().map(|guest| {
            let mut keys = home.rule_keys(guest.vmid);
            rules::apply_choice(home, guest, Mover::Spot, &mut keys);
            // `preemptible` could contradict the choice and make the whole trial policy invalid.
            // Such a guest keeps its present choice anyway.
            keys.shift_remove("preemptible");
            rules::matching(&[guest.vmid], keys)
        });
        draft.guests.splice(0..0, trial_rules);

        let mut seen = awake.clone();
        choices::replicate(home, &tried, &mut seen);
        let after = draft.policy().ok().map(|policy| forecasts(&policy, &seen));

        for guest in guests.iter_mut() {
            let is_batch_work = home.rule(guest.vmid).is_some_and(|rule| rule.preemptible);
            let was_tried = !is_batch_work && tried.iter().any(|other| other.vmid == guest.vmid);
            let works =
                after.as_ref().is_some_and(|after| takes_effect(kind, after.get(&guest.vmid)));
            if kind == guest.present || (was_tried && works) {
                guest.possible.push(kind);
            }
        }
    }
}

/// Whether the planner would do with a guest what a choice says. Only a guest that cannot migrate
/// has a `forecast`.
fn takes_effect(choice: ChoiceKind, forecast: Option<&ImmobileGuest>) -> bool {
    match choice {
        ChoiceKind::Keep => true,
        ChoiceKind::Stop => forecast.is_some_and(|forecast| forecast.stops),
        ChoiceKind::Move | ChoiceKind::Replicate | ChoiceKind::Restart | ChoiceKind::MoveOnce => {
            forecast.is_none()
        }
    }
}

/// What the proposal is made from.
pub(super) struct Deciding<'a> {
    pub home: &'a Home,
    pub answers: &'a Answers,
    pub needs: &'a [HostNeeds],
    pub dependencies: &'a DeclaredNeeds,
    pub votes: &'a VoteAdvice,
}

impl Deciding<'_> {
    /// Sets the choice of the guests that usually run, and of those that are usually `stopped`.
    pub fn decide(
        &self,
        running: &mut [StuckGuest],
        stopped: &mut [StuckGuest],
    ) -> Result<(), String> {
        let answered = self.apply_answers(running.iter_mut().chain(&mut *stopped).collect())?;
        self.dependencies.mark_users_of_stopped_guests(running);
        if !self.answers.takes_proposal {
            return Ok(());
        }

        for guest in running.iter_mut().chain(&mut *stopped) {
            // What the owner says now takes priority over an earlier choice to keep the host on.
            // Typed hours say nothing about guests, even if they leave no window.
            let is_new = self.answers.hours.get(&guest.host) == Some(&HostHours::OnDemand)
                && !self.home.is_by_request(&guest.host);
            guest.is_open |= is_new && guest.present == ChoiceKind::Keep;
        }

        for guest in
            stopped.iter_mut().filter(|guest| guest.is_open && !answered.contains(&guest.vmid))
        {
            if guest.care.is_none() && guest.possible.contains(&ChoiceKind::Stop) {
                guest.chosen = ChoiceKind::Stop;
            } else {
                guest.is_confirmed = true;
            }
        }

        let mut room = RoomOnTarget::of(self.home);
        for vmid in choices::moved(running) {
            room.reserve(self.home, vmid);
        }

        // A host that is on for its vote comes last, because it sleeps only in place of another.
        let voters = votes::usual_voters(self.home);
        let mut hosts: Vec<_> = self.votes.may_sleep.iter().collect();
        hosts.sort_by_key(|host| voters.contains(host));
        let mut freed = 0;
        for host in hosts {
            let mut guests: Vec<_> =
                running.iter_mut().filter(|guest| guest.host == *host).collect();
            // A change of the votes that is only planned does not count: it may never be made.
            let may_move_for_good = freed < self.votes.off_together;
            if self.free_host(&mut guests, &answered, &mut room, may_move_for_good) {
                freed += 1;
            }
        }

        Ok(())
    }

    /// Checks the owner's choices and applies them. Returns the guests that have one.
    fn apply_answers(&self, all: Vec<&mut StuckGuest>) -> Result<BTreeSet<Vmid>, String> {
        let mut answered = BTreeSet::new();
        for (vmid, choice) in &self.answers.choices {
            let guest = self.home.label(*vmid);
            let Some(found) = all.iter().find(|guest| guest.vmid == *vmid) else {
                let why = format!("--choose: {guest} is not a guest that keeps a host on");
                let remedy = "`spot advise` without --choose lists those guests".to_owned();
                return Err(format!("{why}; {remedy}"));
            };
            if !found.possible.contains(choice) {
                let possible = choice_words(&found.possible);
                let why = format!("--choose: `{choice}` is not possible for {guest}");
                let remedy = format!("choose one of {possible}");
                return Err(format!("{why}; {remedy}"));
            }
        }

        for guest in all {
            let named = self.answers.choices.get(&guest.vmid).copied();
            let Some(choice) = named.or_else(|| self.choice_for_all(guest)) else { continue };
            answered.insert(guest.vmid);
            guest.chosen = choice;
            guest.is_kept_for_vote = false;
            guest.is_confirmed =
                matches!(choice, ChoiceKind::Keep | ChoiceKind::Move) && guest.is_open;
        }
        Ok(answered)
    }

    fn choice_for_all(&self, guest: &StuckGuest) -> Option<ChoiceKind> {
        if guest.present != ChoiceKind::Keep && !guest.is_open {
            return None;
        }
        let has_hours = self.needs_of(&guest.host).is_some_and(HostNeeds::has_hours);
        // A guest that its owner starts needs no window to run in.
        let runs_again =
            has_hours || self.is_on_demand(&guest.host) || self.home.is_usually_stopped(guest.vmid);
        self.answers.choices_for_all.iter().copied().find(|kind| {
            guest.possible.contains(kind)
                && !choices::must_be_named(self.home, guest, *kind, runs_again)
        })
    }

    fn needs_of(&self, host: &HostName) -> Option<&HostNeeds> {
        self.needs.iter().find(|needs| needs.name == *host)
    }

    fn is_on_demand(&self, host: &HostName) -> bool {
        self.needs_of(host).is_some_and(HostNeeds::is_on_demand)
    }

    /// Decides the open guests of one host, and returns whether it can sleep then. If it cannot,
    /// no guest is moved or stopped in vain.
    fn free_host(
        &self,
        guests: &mut [&mut StuckGuest],
        answered: &BTreeSet<Vmid>,
        room: &mut RoomOnTarget,
        may_move_for_good: bool,
    ) -> bool {
        let mut room_after = room.clone();
        let mut open = BTreeSet::new();
        for guest in
            guests.iter_mut().filter(|guest| guest.is_open && !answered.contains(&guest.vmid))
        {
            open.insert(guest.vmid);
            guest.chosen = self.proposed(guest, may_move_for_good);
            let with_other_votes = self.proposed(guest, true);
            guest.is_kept_for_vote =
                guest.chosen == ChoiceKind::Keep && with_other_votes != ChoiceKind::Keep;
            if guest.chosen == ChoiceKind::MoveOnce && !room_after.reserve(self.home, guest.vmid) {
                let may_move_for_good = false;
                guest.chosen = self.proposed(guest, may_move_for_good);
            }
        }

        if guests.iter().all(|guest| guest.chosen != ChoiceKind::Keep) {
            *room = room_after;
            return true;
        }

        for guest in guests.iter_mut().filter(|guest| open.contains(&guest.vmid)) {
            guest.is_left_alone = guest.chosen != ChoiceKind::Keep;
            guest.is_confirmed = !guest.is_left_alone;
            guest.chosen = ChoiceKind::Keep;
        }
        false
    }

    /// The choice for one guest that harms nobody.
    fn proposed(&self, guest: &StuckGuest, may_move_for_good: bool) -> ChoiceKind {
        use ChoiceKind::{Keep, MoveOnce, Stop};
        let needs = self.needs_of(&guest.host);
        let has_hours = needs.is_some_and(HostNeeds::has_hours);
        let is_irregular = needs.is_some_and(|needs| needs.irregular.contains(&guest.vmid));
        let wakes_on_use = is_irregular && doors::wakes_on_use(self.home, self.answers, guest.vmid);

        let by_preference: &[ChoiceKind] = match guest.care {
            // Its cables, or its disks, are on this host.
            Some(StopRisk::Essential(
                EssentialRole::Router | EssentialRole::Nas | EssentialRole::BackupServer,
            )) => &[],
            // Its radio stick would stay behind.
            Some(StopRisk::Essential(EssentialRole::HomeAutomation))
                if self.home.devices_left_behind(guest.vmid).is_some() =>
            {
                &[]
            }
            Some(StopRisk::Essential(_)) => &[MoveOnce],
            _ if self.is_on_demand(&guest.host) => &[Stop, MoveOnce],
            Some(_) => &[MoveOnce],
            None if wakes_on_use || (has_hours && !is_irregular) => &[Stop, MoveOnce],
            None if has_hours => &[MoveOnce, Stop],
            None => &[MoveOnce],
        };

        let may_move = may_move_for_good && !choices::loses_backup_on_target(self.home, guest.vmid);
        by_preference
            .iter()
            .filter(|kind| may_move || **kind != MoveOnce)
            .find(|kind| guest.frees_host_by(**kind))
            .copied()
            .unwrap_or(Keep)
    }
}

fn choice_words(choices: &[ChoiceKind]) -> String {
    choices.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

/// The bytes that the always-on host can still take.
#[derive(Clone)]
pub(super) struct RoomOnTarget {
    memory: u64,
    storages: BTreeMap<String, u64>,
}

impl RoomOnTarget {
    pub fn of(home: &Home) -> RoomOnTarget {
        let seen = &home.findings.seen;
        let target = choices::target(home);
        let memory = target.and_then(|host| seen.hosts[host].memory);
        RoomOnTarget {
            memory: memory
                .map_or(0, |memory| usable(memory.total_bytes).saturating_sub(memory.used_bytes)),
            storages: seen
                .storages
                .iter()
                .filter(|storage| Some(&storage.host) == target)
                .filter_map(|storage| Some((storage.name.clone(), usable(storage.free_bytes?))))
                .collect(),
        }
    }

    /// Reserves the memory and the disk space of a guest, and returns whether it fits.
    pub fn reserve(&mut self, home: &Home, vmid: Vmid) -> bool {
        let volumes = home
            .findings
            .seen
            .guest_facts(vmid)
            .map(|facts| facts.copied_volumes(choices::target(home)))
            .unwrap_or_default();
        let has_space = volumes
            .iter()
            .all(|(name, bytes)| self.storages.get(name).is_none_or(|free| free >= bytes));
        if !has_space || self.memory < home.memory_of(vmid) {
            return false;
        }

        self.memory -= home.memory_of(vmid);
        for (name, bytes) in volumes {
            self.storages.entry(name).and_modify(|free| *free -= bytes);
        }
        true
    }
}

fn usable(bytes: u64) -> u64 {
    (bytes as f64 * FILLS_AT_MOST) as u64
}
