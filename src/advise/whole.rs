//! The whole advice for a home and the owner's answers, step by step.

use spot_model::{HostName, Vmid};
use spot_planner::facts::Blocked;
use spot_planner::facts::guests::pve_settings::startup_changes;
use spot_planner::facts::input::graph::Graph;
use spot_planner::plan::{CephVerdict, ceph_verdict};
use spot_policy::Policy;

use super::answers::{Answers, ChoiceKind};
use super::choices::{self, StuckGuest};
use super::deciding::{self, Deciding};
use super::dependencies::DeclaredNeeds;
use super::doors::{self, ProposedDoor};
use super::home::Home;
use super::needs::{self, HostNeeds};
use super::proposal::{self, Proposal};
use super::room;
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
        let votes = votes::of(home);
        let dependencies = DeclaredNeeds::of(home, &Answers::default());
        let mut all = with_possible_choices(home, &dependencies);
        room::find_live_targets(home, &dependencies, &mut all);
        dependencies.mark_users_of_stopped_guests(&mut all);

        let needs = needs::of(home, &choices::moved(&all));
        let (guests, stopped_guests) = running_and_stopped(home, all);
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

    /// The home as the answers change it, and the proposal for it. An error names an answer that
    /// cannot be carried out.
    pub fn proposing(home: &Home, answers: &Answers) -> Result<(Home, WholeAdvice), String> {
        let home = home.with_answers(answers)?;
        let advice = WholeAdvice::for_answered(&home, answers)?;
        Ok((home, advice))
    }

    fn for_answered(home: &Home, answers: &Answers) -> Result<WholeAdvice, String> {
        let votes = votes::of(home);
        let dependencies = DeclaredNeeds::of(home, answers);
        let mut all = with_possible_choices(home, &dependencies);

        // The needs are worked out twice: the choices depend on the hours of each host, and those
        // change when guests are moved away for good.
        let needs = needs::of(home, &Default::default());
        Deciding { home, answers, needs: &needs, dependencies: &dependencies, votes: &votes }
            .decide(&mut all)?;
        let needs = needs::of(home, &choices::moved(&all));

        let doors = doors::proposed(home, answers, &needs, &all)?;
        let proposal = proposal::of(home, answers, &needs, &all, &dependencies)?;
        let policy = proposal.draft.policy()?;
        let (guests, stopped_guests) = running_and_stopped(home, all);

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

    /// The sentence about the hosts that the votes keep from being off together, if there are any.
    /// A host that a guest or Ceph keeps on anyway casts its vote for the others.
    pub fn limit_of_votes(&self, home: &Home) -> Option<String> {
        let is_holder =
            |guest: &StuckGuest| guest.chosen == ChoiceKind::Keep && !guest.is_kept_for_vote;
        let is_kept_on = |host: &HostName| {
            self.guests.iter().any(|guest| guest.host == *host && is_holder(guest))
                || self.ceph_obstacle(home, host).is_some()
        };
        votes::limit_sentence(home, is_kept_on)
    }

    /// The guests of a host that may sleep, those that usually run first.
    pub fn guests_on<'a>(&'a self, host: &'a HostName) -> impl Iterator<Item = &'a StuckGuest> {
        self.guests.iter().chain(&self.stopped_guests).filter(move |guest| guest.host == *host)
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
            .any(|guest| guest.is_open && guest.chosen == ChoiceKind::Keep && !guest.is_confirmed)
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

fn with_possible_choices(home: &Home, dependencies: &DeclaredNeeds) -> Vec<StuckGuest> {
    let mut guests = choices::stuck(home, |vmid| dependencies.role_as_server(home, vmid));
    deciding::find_possible(home, &mut guests);
    guests
}

fn running_and_stopped(home: &Home, all: Vec<StuckGuest>) -> (Vec<StuckGuest>, Vec<StuckGuest>) {
    all.into_iter().partition(|guest| !home.is_usually_stopped(guest.vmid))
}
