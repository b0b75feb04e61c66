//! What happens to each guest: what the owner has answered, or else what is proposed.
//!
//! The planner is asked about every choice, with the rule that it would write. So a choice is
//! offered only if the service would carry it out. A guest migrates if an always-on host can take
//! it. Any other is shut down with its host, unless it must stay reachable.

use std::collections::BTreeSet;

use spot_model::{HostName, Vmid};
use spot_planner::plan::ImmobileGuest;

use super::answers::{Answers, ChoiceKind, Mover, Reach};
use super::choices::{self, StuckGuest};
use super::dependencies::DeclaredNeeds;
use super::home::{Home, forecasts};
use super::needs::HostNeeds;
use super::room::{self, Room};
use super::rules;
use super::votes::{self, VoteAdvice};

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
    /// Sets the choice of every guest.
    pub fn decide(&self, guests: &mut [StuckGuest]) -> Result<(), String> {
        let answered = self.apply_answers(guests)?;
        room::find_live_targets(self.home, self.dependencies, guests);

        let mut reachable = BTreeSet::new();
        for guest in guests.iter_mut().filter(|guest| !answered.contains(&guest.vmid)) {
            guest.preselected = self.preselected(guest);
            let changed = self.answers.reachable.get(&guest.vmid).copied();
            let changed =
                changed.filter(|reach| guest.preselected.is_some_and(|was| was != *reach));
            if changed.is_none() && !(guest.is_open && self.answers.takes_proposal) {
                continue;
            }

            let may_stop = guest.possible.contains(&ChoiceKind::Stop);
            match changed.or(guest.preselected) {
                Some(Reach::WithItsHost) if may_stop => {
                    guest.chosen = ChoiceKind::Stop;
                    guest.live_target = None;
                    guest.is_kept_for_vote = false;
                }
                None if guest.live_target.is_some() => {
                    guest.chosen = ChoiceKind::Move;
                    guest.is_kept_for_vote = false;
                }
                // It cannot be shut down, so it may as well go on migrating.
                None if guest.present == ChoiceKind::Move => {}
                Some(_) | None => _ = reachable.insert(guest.vmid),
            }
        }
        self.dependencies.mark_users_of_stopped_guests(guests);

        // A host that is on for its vote comes last, because it sleeps only in place of another.
        let voters = votes::usual_voters(self.home);
        let mut hosts = self.home.sleepers();
        hosts.sort_by_key(|host| voters.contains(host));

        let mut room = Room::beside(self.home, guests);
        let mut freed = 0;
        for host in hosts {
            // A change of the votes that is only planned does not count: it may never be made.
            let may_sleep = self.votes.may_sleep.contains(host) && freed < self.votes.off_together;
            let mut guests: Vec<_> =
                guests.iter_mut().filter(|guest| guest.host == *host).collect();
            let is_free = self.keep_reachable(&mut guests, &reachable, &mut room, may_sleep);
            freed += usize::from(is_free && may_sleep);
        }

        Ok(())
    }

    /// What Enter says of a guest at the question which guests must stay reachable. A later run
    /// preselects what the present policy does.
    fn preselected(&self, guest: &StuckGuest) -> Option<Reach> {
        let can_be_asked = guest.possible.contains(&ChoiceKind::Stop) || guest.care.is_some();
        if guest.live_target.is_some() || !can_be_asked || self.home.leaves_alone(&guest.host) {
            return None;
        }

        if !guest.is_open {
            return match guest.present {
                ChoiceKind::Stop => Some(Reach::WithItsHost),
                ChoiceKind::Keep => Some(Reach::Always),
                _ => self.home.rule(guest.vmid).is_none().then_some(Reach::Always),
            };
        }

        // A script takes a storage server away only from a host that it names.
        let has_chosen_hours = self.answers.hours.contains_key(&guest.host);
        let must_stay = guest.looks_essential()
            || guest.is_kept_for_vote
            || (guest.care.is_some() && !has_chosen_hours);
        Some(if must_stay { Reach::Always } else { Reach::WithItsHost })
    }

    /// Checks the owner's choices and applies them. Returns the guests that have one.
    fn apply_answers(&self, all: &mut [StuckGuest]) -> Result<BTreeSet<Vmid>, String> {
        let mut answered = BTreeSet::new();
        for (vmid, choice) in &self.answers.choices {
            let guest = self.home.label(*vmid);
            let Some(found) = all.iter().find(|guest| guest.vmid == *vmid) else {
                // These answers keep its host on, so the choice has become needless.
                if self.home.has_new_hours(&self.home.findings.seen.guests[vmid].host) {
                    continue;
                }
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
            guest.is_confirmed = matches!(choice, ChoiceKind::Keep | ChoiceKind::Move)
                && (guest.is_open || self.home.rule(guest.vmid).is_none());
            guest.is_open = false;
        }
        Ok(answered)
    }

    fn choice_for_all(&self, guest: &StuckGuest) -> Option<ChoiceKind> {
        let already_moves =
            guest.present == ChoiceKind::Move && !self.home.is_usually_stopped(guest.vmid);
        if already_moves || (guest.present != ChoiceKind::Keep && !guest.is_open) {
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

    /// Decides those `guests` of one host that must stay `reachable`, and returns whether no guest
    /// keeps the host on then. Each moves for good if all of them can, and the votes let the host
    /// sleep. Otherwise they keep it on.
    fn keep_reachable(
        &self,
        guests: &mut [&mut StuckGuest],
        reachable: &BTreeSet<Vmid>,
        room: &mut Room,
        may_sleep: bool,
    ) -> bool {
        let usually_runs = |guest: &StuckGuest| !self.home.is_usually_stopped(guest.vmid);
        let mut room_after = room.clone();
        let all_can_leave = guests.iter().filter(|guest| usually_runs(guest)).all(|guest| {
            if !reachable.contains(&guest.vmid) {
                return guest.chosen != ChoiceKind::Keep;
            }
            guest.may_move_for_good(self.home) && room_after.reserve_for_good(self.home, guest.vmid)
        });

        let mut is_free = all_can_leave;
        for guest in guests.iter_mut().filter(|guest| reachable.contains(&guest.vmid)) {
            if all_can_leave && may_sleep && usually_runs(guest) {
                guest.chosen = ChoiceKind::MoveOnce;
                guest.is_kept_for_vote = false;
            } else {
                guest.chosen = ChoiceKind::Keep;
                guest.is_confirmed = true;
                guest.is_kept_for_vote |= all_can_leave && usually_runs(guest);
                is_free &= !usually_runs(guest);
            }
        }

        if is_free {
            *room = room_after;
        }
        is_free
    }
}

fn choice_words(choices: &[ChoiceKind]) -> String {
    choices.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}
