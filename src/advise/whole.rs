//! The whole advice for a home and the owner's answers, step by step.

use spot_model::HostName;
use spot_planner::reasons::dependencies::Dependencies;
use spot_planner::reasons::pve_settings::{restrict_storage, startup_changes};
use spot_policy::Policy;

use super::answers::Answers;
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
    pub guests: Vec<StuckGuest>,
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
        let (answers, votes) = (Answers::default(), votes::of(home));
        let dependencies = DeclaredNeeds::of(home, &answers);
        let mut guests = choices::stuck(home, &votes.may_sleep, &dependencies.needed());
        deciding::find_possible(home, &mut guests);
        dependencies.mark_users_of_stopped_guests(&mut guests);
        let needs = needs::of(home, &answers, &choices::moved(&guests));
        let policy = home.policy.clone();
        WholeAdvice {
            votes,
            needs,
            guests,
            dependencies,
            doors: Vec::new(),
            proposal: None,
            policy,
        }
    }

    /// An error names an answer that cannot be carried out.
    pub fn proposing(home: &Home, answers: &Answers) -> Result<WholeAdvice, String> {
        let (votes, mut dependencies) = (votes::of(home), DeclaredNeeds::of(home, answers));
        let mut guests = choices::stuck(home, &votes.may_sleep, &dependencies.needed());
        deciding::find_possible(home, &mut guests);
        let needs = needs::of(home, answers, &Default::default());
        Deciding { home, answers, needs: &needs, dependencies: &dependencies, votes: &votes }
            .decide(&mut guests)?;
        dependencies.add_likely_users(home, answers, &guests);
        let needs = needs::of(home, answers, &choices::moved(&guests));
        let doors = doors::proposed(home, answers, &needs, &guests)?;
        let proposal = proposal::of(home, answers, &needs, &guests, &dependencies)?;
        let (policy, proposal) = (proposal.draft.policy()?, Some(proposal));
        Ok(WholeAdvice { votes, needs, guests, dependencies, doors, proposal, policy })
    }

    /// Whether a guest keeps its host on although nobody has decided that.
    pub fn has_open_guests(&self) -> bool {
        self.guests.iter().any(|it| it.is_open && it.chosen == it.present && !it.declines_proposal)
    }

    /// Which guest needs which under the advised policy, as the service judges it.
    pub(super) fn needs_of_guests(&self, home: &Home) -> Dependencies {
        Dependencies::of(&self.policy, &home.findings.seen, &home.setting.ledger)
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

    /// The storages that other hosts must stop mounting, each with the host of its server and the
    /// command for that.
    pub fn mounts_to_end(&self, home: &Home) -> Vec<(String, HostName, String)> {
        let mounted = self.dependencies.mounted_elsewhere(home, &self.guests).into_iter();
        let commands = mounted.map(|(storage, host)| {
            (storage.to_owned(), host.clone(), restrict_storage(&home.findings.seen, storage, host))
        });
        commands.collect()
    }
}
