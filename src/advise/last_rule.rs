//! The last rule of a policy, which shuts down the guests that have no rule of their own, and so
//! also those that are created later.

use spot_messages::phrase;
use spot_model::{GuestKind, Vmid};
use spot_policy::{GuestRule, Match, Otherwise, Policy};

use super::answers::Answers;
use super::draft::{DraftEntry, single};
use super::home::Home;

/// The guests that a last rule matches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LastRule {
    AllGuests,
    Containers,
}

impl LastRule {
    /// The rule that can be added to the present policy; `None` if that has a last rule already, or
    /// if no host may sleep.
    pub fn offered(home: &Home) -> Option<LastRule> {
        let has_one = home.policy.guests.iter().any(|rule| LastRule::of(rule).is_some());
        if has_one || home.sleepers().iter().all(|host| home.leaves_alone(host)) {
            return None;
        }

        // A new VM on a shared storage can migrate.
        let seen = &home.findings.seen;
        let shares_disks = seen.standalone.is_none() && !seen.shared_disk_storages().is_empty();
        Some(if shares_disks { LastRule::Containers } else { LastRule::AllGuests })
    }

    /// The rule that the proposal adds. A later run adds it only if the owner says so.
    pub fn added(home: &Home, answers: &Answers) -> Option<LastRule> {
        let is_wanted = answers.last_rule.unwrap_or(answers.takes_proposal && home.is_first_run);
        LastRule::offered(home).filter(|_| is_wanted)
    }

    /// `None` if `rule` is for particular guests.
    pub fn of(rule: &GuestRule) -> Option<LastRule> {
        if rule.matches == (Match { any: true, ..Match::default() }) {
            Some(LastRule::AllGuests)
        } else if rule.matches == (Match { kind: Some(GuestKind::Ct), ..Match::default() }) {
            Some(LastRule::Containers)
        } else {
            None
        }
    }

    /// What `policy` does with a guest that is created later.
    pub fn effect_in(policy: &Policy) -> &'static str {
        let last =
            policy.guests.iter().find_map(|rule| Some((LastRule::of(rule)?, rule.otherwise)));
        match last {
            Some((rule, Otherwise::ShutDown)) => rule.effect(),
            Some(_) => "Your rule for all other guests applies to a new one too.",
            None if policy.hosts().len() == 1 => "A new guest keeps its host on while it runs.",
            None => "A new guest keeps its host on while it runs, unless it can migrate.",
        }
    }

    pub fn effect(self) -> &'static str {
        match self {
            LastRule::AllGuests => "A new guest is shut down with its host.",
            LastRule::Containers => {
                "A new container is shut down with its host. A new VM migrates if it can, and \
                 otherwise keeps its host on."
            }
        }
    }

    /// Whether the rule would apply to a present guest that gets no rule of its own.
    pub(super) fn catches(self, home: &Home, vmid: Vmid) -> bool {
        let is_container = home.findings.seen.guests[&vmid].kind == GuestKind::Ct;
        home.rule(vmid).is_none() && (self == LastRule::AllGuests || is_container)
    }

    pub(super) fn entry(self) -> DraftEntry {
        let (comment, matches) = match self {
            LastRule::AllGuests => (phrase!(ADVISE, "rule/last"), single("any", true)),
            LastRule::Containers => (phrase!(ADVISE, "rule/last_ct"), single("type", "ct")),
        };
        DraftEntry::new(comment, [("match", matches), ("otherwise", "shutdown".into())])
    }
}
