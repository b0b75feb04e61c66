//! The whole advice for a home and the owner's answers, step by step.

use spot_model::{HostName, Vmid};
use spot_planner::facts::Blocked;
use spot_planner::facts::guests::pve_settings::startup_changes;
use spot_planner::facts::input::graph::Graph;
use spot_planner::plan::{CephVerdict, ceph_verdict};
use spot_policy::Policy;

use super::answers::{Answers, ChoiceKind, Mover};
use super::choices::{self, StuckGuest};
use super::deciding::{self, Deciding};
use super::dependencies::DeclaredNeeds;
use super::doors::{self, ProposedDoor};
use super::home::Home;
use super::needs::{self, HostNeeds};
use super::proposal::{self, Proposal};
use super::votes::{self, VoteAdvice};

pub struct WholeAdvice {
    pub votes: VoteAdvice,
    /// Without the guests that are moved away for good.
    pub needs: Vec<HostNeeds>,
    /// The guests that usually run on the hosts that may sleep.
    pub guests: Vec<StuckGuest>,
    /// The other guests of those hosts, which run only when somebody starts them.
    pub stopped_guests: Vec<StuckGuest>,
    pub dependencies: DeclaredNeeds,
    pub doors: Vec<ProposedDoor>,
    /// `None` if a policy is only judged.
    pub proposal: Option<Proposal>,
    /// The proposed policy, or the one that is judged.
    pub policy: Policy,
}

impl WholeAdvice {
    /// The present policy of the home, as it is.
    pub fn judging(home: &Home) -> WholeAdvice {
        let answers = Answers::default();
        let votes = votes::of(home);
        let dependencies = DeclaredNeeds::of(home, &answers);
        let (mut guests, stopped_guests) =
            running_and_stopped(home, &votes.may_sleep, &dependencies);
        dependencies.mark_users_of_stopped_guests(&mut guests);
        let needs = needs::of(home, &answers, &choices::moved(&guests));
        let policy = home.policy.clone();

        WholeAdvice {
            votes,
            needs,
            guests,
            stopped_guests,
            dependencies,
            doors: Vec::new(),
            proposal: None,
            policy,
        }
    }

    /// `home` is the result of [`Home::with_answers`]. An error names an answer that cannot be
    /// carried out.
    pub fn proposing(home: &Home, answers: &Answers) -> Result<WholeAdvice, String> {
        let votes = votes::of(home);
        let mut dependencies = DeclaredNeeds::of(home, answers);
        let hosts = hosts_with_choices(home, answers, &votes);
        let (mut guests, mut stopped_guests) = running_and_stopped(home, &hosts, &dependencies);

        // The needs are worked out twice: the choices depend on the hours of each host, and those
        // change when guests are moved away for good.
        let needs = needs::of(home, answers, &Default::default());
        Deciding { home, answers, needs: &needs, dependencies: &dependencies, votes: &votes }
            .decide(&mut guests, &mut stopped_guests)?;
        dependencies.add_likely_users(home, answers, &guests);
        let needs = needs::of(home, answers, &choices::moved(&guests));

        let doors = doors::proposed(home, answers, &needs, &guests)?;
        let all = [guests.as_slice(), &stopped_guests].concat();
        let proposal = proposal::of(home, answers, &needs, &all, &dependencies)?;
        let policy = proposal.draft.policy()?;

        Ok(WholeAdvice {
            votes,
            needs,
            guests,
            stopped_guests,
            dependencies,
            doors,
            proposal: Some(proposal),
            policy,
        })
    }

    /// The proposal that keeps all hours of the present policy, and decides only the guests that
    /// are still open.
    pub fn deciding_open_guests(home: &Home) -> Result<WholeAdvice, String> {
        let mut home = home.clone();
        home.keep_hours();
        let answers = Answers { takes_proposal: true, mover: Mover::Spot, ..Answers::default() };
        WholeAdvice::proposing(&home, &answers)
    }

    /// Whether an earlier advice has left guests open because the votes keep their host on.
    pub fn waits_for_votes(&self, home: &Home) -> bool {
        let has_constant_voter = self.votes.may_sleep.len() < home.sleepers().len();
        (home.was_advised && has_constant_voter)
            || self.guests.iter().any(|guest| guest.is_kept_for_vote)
    }

    /// A guest for which the owner can make a choice.
    pub fn guest(&self, vmid: Vmid) -> Option<&StuckGuest> {
        self.guests.iter().chain(&self.stopped_guests).find(|guest| guest.vmid == vmid)
    }

    /// The guests that are used at times, and run only on request because their host does.
    pub fn requested_guests(&self, home: &Home) -> Vec<Vmid> {
        let is_requested = |guest: &&StuckGuest| {
            guest.chosen == ChoiceKind::Stop
                && home.uses[&guest.vmid].is_used_at_times()
                && self.needs.iter().any(|host| host.name == guest.host && host.is_on_demand())
        };
        self.guests
            .iter()
            .chain(&self.stopped_guests)
            .filter(is_requested)
            .map(|guest| guest.vmid)
            .collect()
    }

    /// Whether a guest keeps its host on although nobody has decided that.
    pub fn has_open_guests(&self) -> bool {
        self.guests
            .iter()
            .any(|guest| guest.is_open && guest.chosen == guest.present && !guest.is_confirmed)
    }

    /// Why Ceph keeps `host` on until the owner changes something, if it does.
    pub(super) fn ceph_obstacle(&self, home: &Home, host: &HostName) -> Option<Blocked> {
        match ceph_verdict(&self.policy, &home.findings.seen, host)? {
            CephVerdict::KeepsOn(block) => Some(block),
            CephVerdict::Spares | CephVerdict::NeedsForNow(_) => None,
        }
    }

    /// Which guest needs which under the advised policy, as the service judges it.
    pub(super) fn needs_of_guests(&self, home: &Home) -> Graph {
        Graph::of(&self.policy, &home.findings.seen, &home.setting.ledger)
    }

    /// The commands that make PVE's "Start at boot" start a needed guest before its users, each
    /// with its host.
    pub fn startup_commands(&self, home: &Home) -> Vec<(HostName, String)> {
        let changes = startup_changes(
            &self.needs_of_guests(home),
            &proposal::after_choices(home, &self.guests),
        );
        changes.into_iter().map(|change| (change.host, change.command)).collect()
    }
}

/// The hosts that may sleep, and those for whose guests the owner has chosen something although the
/// votes must change first.
fn hosts_with_choices(home: &Home, answers: &Answers, votes: &VoteAdvice) -> Vec<HostName> {
    let guests = &home.findings.seen.guests;
    let has_choice = |host: &HostName| {
        answers.choices.keys().any(|vmid| guests.get(vmid).is_some_and(|guest| guest.host == *host))
    };

    let sleepers = home.sleepers().into_iter();
    sleepers.filter(|host| votes.may_sleep.contains(host) || has_choice(host)).cloned().collect()
}

/// The guests of `hosts`, each with its possible choices.
fn running_and_stopped(
    home: &Home,
    hosts: &[HostName],
    dependencies: &DeclaredNeeds,
) -> (Vec<StuckGuest>, Vec<StuckGuest>) {
    let mut guests = choices::stuck(home, hosts, &dependencies.needed());
    deciding::find_possible(home, &mut guests);
    guests.into_iter().partition(|guest| !home.is_usually_stopped(guest.vmid))
}
