//! Everything that it would take to let a host sleep that the proposal leaves on, as one choice:
//! what happens to its guests, its hours, and the votes.

use std::collections::BTreeMap;

use spot_messages::list;
use spot_model::quorum::advise::Change;
use spot_model::{HostName, Vmid};
use spot_policy::{GuestRule, GuestTraits};

use super::answers::{Answers, ChoiceKind, HostHours, VoteChange};
use super::choices::{self, StopRisk, StuckGuest};
use super::deciding::RoomOnTarget;
use super::home::Home;
use super::roles::EssentialRole;
use super::summary::AdviceSummary;
use super::votes;
use super::whole::WholeAdvice;

const HOURS_A_WEEK: f64 = 7.0 * 24.0;

/// The answers that let a host sleep.
#[derive(Clone, Debug)]
pub struct SleepOffer {
    pub host: HostName,
    pub choices: BTreeMap<Vmid, ChoiceKind>,
    /// Set if the host needs other hours.
    pub hours: Option<HostHours>,
    pub vote_change: Option<VoteChange>,
    /// `off from 23:00 to 17:00`
    pub result: String,
    /// `nas (110) is shut down with it, and you set 3 votes for host1`
    pub conditions: String,
}

/// An offer that has not been replayed yet, with the home and the advice that would result.
pub struct UntriedOffer {
    pub offer: SleepOffer,
    pub home: Home,
    pub advice: WholeAdvice,
}

/// An advice under which no guest keeps a host on, and the answers that lead to it.
struct FreedHost {
    answers: Answers,
    advice: WholeAdvice,
    summary: AdviceSummary,
}

impl SleepOffer {
    pub fn apply(&self, answers: &mut Answers) {
        answers.choices.extend(&self.choices);
        answers.hours.extend(self.hours.clone().map(|hours| (self.host.clone(), hours)));
        answers.vote_change = answers.vote_change.or(self.vote_change);
    }
}

impl UntriedOffer {
    /// `shown` is the proposal for `home` and `answers`. There is no offer if nothing helps, or if
    /// other votes are enough, because the line about the quorum offers those.
    pub fn of(
        home: &Home,
        answers: &Answers,
        shown: &WholeAdvice,
        host: &HostName,
    ) -> Option<UntriedOffer> {
        if home.leaves_alone(host) {
            return None;
        }

        let with_present_votes = FreedHost::of(home, answers, host);
        let votes_suffice = with_present_votes
            .as_ref()
            .is_some_and(|freed| freed.summary.hosts.iter().all(|host| !host.is_on_for_vote));
        let change = if votes_suffice { None } else { vote_remedy(home, answers) };
        let (later_home, freed) = match change {
            Some(_) => {
                let unlimited = votes::unlimited(home)?;
                let freed = FreedHost::of(&unlimited, answers, host)?;
                (unlimited, freed)
            }
            None => (home.clone(), with_present_votes?),
        };

        let hours = freed.answers.hours.get(host);
        let hours = hours.filter(|hours| answers.hours.get(host) != Some(hours)).cloned();
        let mut conditions = conditions_for_guests(home, host, &freed.advice, shown);
        if conditions.is_empty() && hours.is_none() {
            return None;
        }
        if conditions.is_empty() {
            conditions.push("it gets these hours".to_owned());
        }
        conditions.extend(change.as_ref().map(condition_for_votes));

        let mut choices = freed.choices_with_votes_of(home)?;
        choices.retain(|vmid, choice| answers.choices.get(vmid) != Some(choice));
        let offer = SleepOffer {
            host: host.clone(),
            choices,
            hours,
            vote_change: change.as_ref().map(VoteChange::of),
            result: freed.summary.hosts.iter().find(|other| other.name == *host)?.hours.clone(),
            conditions: joined(conditions),
        };
        Some(UntriedOffer { offer, home: later_home, advice: freed.advice })
    }
}

impl FreedHost {
    fn of(home: &Home, answers: &Answers, host: &HostName) -> Option<FreedHost> {
        let mut answers = answers.clone();
        let proposed = WholeAdvice::proposing(home, &answers).ok()?;
        answers.choices.extend(choices_that_free(home, &proposed, host)?);

        let mut advice = WholeAdvice::proposing(home, &answers).ok()?;
        if needs_other_hours(&advice, host) {
            answers.hours.insert(host.clone(), HostHours::AT_NIGHT);
            advice = WholeAdvice::proposing(home, &answers).ok()?;
        }

        let summary = AdviceSummary::of(home, &advice, answers.mover);
        let can_sleep = summary.hosts.iter().any(|other| other.name == *host && other.can_sleep);
        can_sleep.then_some(FreedHost { answers, advice, summary })
    }

    /// The choices that give every guest the same fate before the votes have changed. The proposal
    /// alone would not, because it moves no guest off a host that the quorum keeps on.
    fn choices_with_votes_of(&self, home: &Home) -> Option<BTreeMap<Vmid, ChoiceKind>> {
        let proposed = WholeAdvice::proposing(home, &self.answers).ok()?;
        let mut choices = self.answers.choices.clone();
        choices.extend(changed(&self.advice, &proposed).map(|guest| (guest.vmid, guest.chosen)));
        Some(choices)
    }
}

/// The change of the votes that the owner has chosen, or else the first that would help.
fn vote_remedy(home: &Home, answers: &Answers) -> Option<Change> {
    votes::remedies(home)?
        .changes
        .into_iter()
        .find(|change| answers.vote_change.is_none_or(|chosen| chosen == VoteChange::of(change)))
}

/// A choice for each guest that keeps `host` on, or needs a guest that is then shut down. `None` if
/// one of them can neither stop nor move.
fn choices_that_free(
    home: &Home,
    advice: &WholeAdvice,
    host: &HostName,
) -> Option<BTreeMap<Vmid, ChoiceKind>> {
    let mut room = RoomOnTarget::of(home);
    for vmid in choices::moved(&advice.guests) {
        room.reserve(home, vmid);
    }

    let mut choices = BTreeMap::new();
    for guest in advice.guests.iter().filter(|guest| guest.host == *host) {
        if guest.chosen == ChoiceKind::Keep {
            choices.insert(guest.vmid, mildest_choice(home, guest, &mut room)?);
        }
    }

    // A guest that goes on running elsewhere would keep its server running, and so this host on.
    let needs = advice.needs_of_guests(home);
    let mut stopped: Vec<Vmid> = advice
        .guests
        .iter()
        .filter(|guest| guest.host == *host)
        .filter(|guest| *choices.get(&guest.vmid).unwrap_or(&guest.chosen) == ChoiceKind::Stop)
        .map(|guest| guest.vmid)
        .collect();
    while let Some(server) = stopped.pop() {
        let users: Vec<_> = needs.users_of(server).collect();
        for user in advice.guests.iter().filter(|guest| users.contains(&guest.vmid)) {
            let stops = *choices.get(&user.vmid).unwrap_or(&user.chosen) == ChoiceKind::Stop;
            if !stops && user.possible.contains(&ChoiceKind::Stop) {
                choices.insert(user.vmid, ChoiceKind::Stop);
                stopped.push(user.vmid);
            }
        }
    }
    Some(choices)
}

/// A guest that is needed day and night moves if it fits. Any other is shut down with its host,
/// because it may use a share of that host, which PVE cannot see.
fn mildest_choice(home: &Home, guest: &StuckGuest, room: &mut RoomOnTarget) -> Option<ChoiceKind> {
    use ChoiceKind::{Move, MoveOnce, Restart, Stop};
    let should_run_on = match guest.care {
        Some(StopRisk::Essential(EssentialRole::Dns) | StopRisk::AlwaysBusy) => true,
        Some(StopRisk::Essential(EssentialRole::HomeAutomation)) => {
            home.devices_left_behind(guest.vmid).is_none()
        }
        Some(_) | None => false,
    };
    let by_preference = if should_run_on {
        [MoveOnce, Stop, Move, Restart]
    } else {
        [Stop, MoveOnce, Move, Restart]
    };

    let mut fits_target =
        || !choices::loses_backup_on_target(home, guest.vmid) && room.reserve(home, guest.vmid);
    by_preference
        .into_iter()
        .find(|kind| guest.frees_host_by(*kind) && (*kind != MoveOnce || fits_target()))
}

/// Whether the hours of `host` would never let it sleep, or never let its guests run again.
fn needs_other_hours(advice: &WholeAdvice, host: &HostName) -> bool {
    let Some(needs) = advice.needs.iter().find(|needs| needs.name == *host) else { return false };
    let has_windows =
        advice.policy.rules().iter().any(|rule| rule.hosts.contains(host) && !rule.run.is_empty());
    let stops_guest =
        advice.guests.iter().any(|guest| guest.host == *host && guest.chosen == ChoiceKind::Stop);

    needs.hours_a_week >= HOURS_A_WEEK || (stops_guest && !has_windows && !needs.is_on_demand())
}

/// The guests for which `advice` chooses something else than `other` does.
fn changed<'a>(
    advice: &'a WholeAdvice,
    other: &'a WholeAdvice,
) -> impl Iterator<Item = &'a StuckGuest> {
    advice.guests.iter().filter(|guest| {
        guest.chosen != other.guest(guest.vmid).map_or(guest.present, |other| other.chosen)
    })
}

/// What happens to guests under `advice`, but not under the `shown` one.
fn conditions_for_guests(
    home: &Home,
    host: &HostName,
    advice: &WholeAdvice,
    shown: &WholeAdvice,
) -> Vec<String> {
    let mut groups: BTreeMap<_, Vec<String>> = BTreeMap::new();
    for guest in changed(advice, shown) {
        let traits = GuestTraits::of(guest.vmid, &home.findings.seen.guests[&guest.vmid]);
        let ignores_load = advice.policy.guest_rule(&traits).is_some_and(GuestRule::ignores_load);
        groups
            .entry((guest.chosen, &guest.host, ignores_load))
            .or_default()
            .push(home.label(guest.vmid));
    }

    let target = choices::target(home).unwrap_or(host);
    let condition = |((choice, on, ignores_load), guests): ((_, &HostName, bool), Vec<String>)| {
        let (is, moves) = if guests.len() == 1 { ("is", "moves") } else { ("are", "move") };
        let on = if on == host { "it" } else { on.as_str() };
        let fate = match choice {
            ChoiceKind::Stop if ignores_load => format!("{is} shut down with {on} even if in use"),
            ChoiceKind::Stop => format!("{is} shut down with {on}"),
            ChoiceKind::MoveOnce => format!("{moves} to {target} permanently"),
            ChoiceKind::Move | ChoiceKind::Replicate | ChoiceKind::Restart => {
                format!("{moves} to another host before {on} sleeps")
            }
            ChoiceKind::Keep => format!("{is} left running"),
        };
        format!("{} {fate}", list(guests))
    };
    groups.into_iter().map(condition).collect()
}

fn condition_for_votes(change: &Change) -> String {
    match VoteChange::of(change) {
        VoteChange::Votes => format!("you set {}", change.sentence),
        VoteChange::Qdevice => "you set up a QDevice".to_owned(),
    }
}

/// The conditions contain lists themselves, so a comma stands before the last one too.
fn joined(mut conditions: Vec<String>) -> String {
    if let [_, .., last] = conditions.as_mut_slice() {
        last.insert_str(0, "and ");
    }
    conditions.join(", ")
}
