//! The effect of switching a host off or draining it, shown before it happens.
//!
//! The command line and the web page work alike. They send an `Ask::Preview` to the service and
//! get one [`CommandPreview`] per host in `Asked::Shown`. They show [`CommandPreview::sentences`],
//! and ask for confirmation if [`CommandPreview::interrupts`].

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use spot_messages::{BlockCode, codes, list, phrase};
use spot_model::{HostName, Moment, Observation, Vmid};
use spot_policy::Policy;

use crate::detect::usual_hours::stays_off_after_sleep;
use crate::facts::Facts;
use crate::ledger::{Ledger, Wants};
use crate::plan::{GuestOutcome, Plan, PreviousTurn, outcomes};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandPreview {
    pub host: HostName,
    pub guests: Vec<GuestPreview>,
    /// What will happen to the guests of a host that stays on for now, once it can turn off. Only
    /// the service's process knows them.
    #[serde(skip)]
    pub later_guests: Vec<GuestPreview>,
    /// What keeps the host on for now, one sentence each.
    pub needed: Vec<String>,
    /// The sentences in `needed` that are reasons and not blocks. Only the service's process knows
    /// them.
    #[serde(skip)]
    pub reasons: Vec<String>,
    /// For a test wake: the reports with the network card and the mounts are still being read.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reading_card: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GuestPreview {
    pub guest: Vmid,
    pub name: Option<String>,
    pub outcome: OutcomeCode,
    /// Where it runs afterwards.
    pub to: Option<HostName>,
    /// That host is not ready yet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub awaits_target: bool,
    /// Why it is stopped although its rule would let it migrate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    pub in_use: bool,
    /// Devices and folders of its host that it loses if the host it moves to lacks them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub optional_mounts: Vec<String>,
    /// The host with which it starts again after it is stopped, if that is certain.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub returns_with: Option<HostName>,
}

codes! {
    /// What becomes of a guest when its host is drained.
    OutcomeCode {
        Moves "moves"
        Restarts "restarts"
        Hibernates "hibernates"
        ShutsDown "shuts_down"
        Stays "stays"
        Unknown "unknown"
    }
}

impl GuestPreview {
    fn of(guest: Vmid, name: Option<String>, outcome: GuestOutcome, in_use: bool) -> GuestPreview {
        let awaits_target = matches!(outcome, GuestOutcome::Awaits { .. });
        let (outcome, to, not_moved) = match outcome {
            GuestOutcome::Moves(to) | GuestOutcome::Awaits { to, restarts: false } => {
                (OutcomeCode::Moves, Some(to), None)
            }
            GuestOutcome::Restarts(to) | GuestOutcome::Awaits { to, restarts: true } => {
                (OutcomeCode::Restarts, Some(to), None)
            }
            GuestOutcome::Hibernates(why) => (OutcomeCode::Hibernates, None, Some(why)),
            GuestOutcome::ShutsDown(why) => (OutcomeCode::ShutsDown, None, Some(why)),
            GuestOutcome::Stays => (OutcomeCode::Stays, None, None),
            GuestOutcome::Unknown => (OutcomeCode::Unknown, None, None),
        };
        let why = not_moved
            .filter(|why| !why.follows_from_policy())
            .map(|why| format!("guest {guest} is not migrated, because it {why}"));

        GuestPreview {
            guest,
            name,
            outcome,
            to,
            awaits_target,
            why,
            in_use,
            optional_mounts: Vec::new(),
            returns_with: None,
        }
    }

    fn with_optional_mounts(mut self, seen: &Observation) -> GuestPreview {
        if self.to.is_some()
            && let Some(config) = seen.guest_facts(self.guest)
        {
            self.optional_mounts = config.optional_mounts.clone();
        }
        self
    }

    fn possible_loss(&self) -> Option<String> {
        let to = self.to.as_ref()?;
        if self.optional_mounts.is_empty() {
            return None;
        }
        Some(phrase!(
            CAUSES,
            "without_mounts",
            guest = self.guest,
            mounts = list(&self.optional_mounts),
            to
        ))
    }

    /// The words that follow its name in a list, such as `will be migrated to host1`.
    pub fn what_will_happen(&self) -> String {
        let to = self.to.as_ref().map(HostName::as_str).unwrap_or_default();
        let mut words = match self.outcome {
            OutcomeCode::Moves => format!("will be migrated to {to}"),
            OutcomeCode::Restarts => format!("will be shut down, and started again on {to}"),
            OutcomeCode::Hibernates => "will be hibernated".to_owned(),
            OutcomeCode::ShutsDown => "will be shut down".to_owned(),
            OutcomeCode::Stays => "will keep running here for now".to_owned(),
            OutcomeCode::Unknown | OutcomeCode::Other(_) => {
                "may be migrated or stopped; spot is still reading its configuration".to_owned()
            }
        };

        if self.awaits_target {
            words += " once that host is ready, if it has room";
        }
        if self.in_use && self.interrupted() {
            words += ", although it is in use";
        }
        if let Some(host) = &self.returns_with {
            let verb =
                if self.outcome == OutcomeCode::Hibernates { "resume" } else { "start again" };
            words += &format!(", and will {verb} with {host}");
        }

        match self.why.clone().or_else(|| self.possible_loss()) {
            Some(note) => format!("{words} ({note})"),
            None => words,
        }
    }

    /// Whether a block is only this guest's wait for its target, which the preview names already.
    /// That block calls a host starting that the command has yet to wake.
    pub fn explains_wait(&self, code: &BlockCode, guest: Option<Vmid>) -> bool {
        self.awaits_target && *code == BlockCode::GuestWaits && guest == Some(self.guest)
    }

    pub fn interrupted(&self) -> bool {
        use OutcomeCode::*;
        matches!(self.outcome, Restarts | Hibernates | ShutsDown)
    }
}

impl CommandPreview {
    /// `ledger` and `plan` must already include the command.
    pub fn of(
        policy: &Policy,
        seen: &Observation,
        ledger: &Ledger,
        now: Moment,
        (before, plan): (&PreviousTurn, &Plan),
        host: &HostName,
    ) -> CommandPreview {
        let name = |guest: Vmid| {
            let known = || ledger.guests.get(&guest).and_then(|record| record.name.clone());
            seen.guests.get(&guest).and_then(|observed| observed.name.clone()).or_else(known)
        };

        let is_on = seen.is_member(host);
        let record = ledger.host(host);
        let is_drained = record.drained().is_some();
        let desired = plan.desired.get(host);
        let stays_on = desired.is_some_and(|desired| desired.wants(record) == Some(Wants::On));

        let mut guests = Vec::new();
        if is_on {
            let facts = Facts::new(policy, seen, ledger, now.civil);
            for (guest, outcome) in outcomes(policy, seen, ledger, now, before, host) {
                let in_use = plan.reports.in_use.contains_key(&guest);
                let mut preview = GuestPreview::of(guest, name(guest), outcome, in_use);
                let is_stopped = preview.interrupted() && preview.to.is_none();
                if is_stopped && returns_with_host(&facts, guest, host) {
                    preview.returns_with = Some(host.clone());
                }
                guests.push(preview.with_optional_mounts(seen));
            }
        }

        // A host that stays on keeps its guests for now, unless it is drained.
        let keeps_guests = stays_on && !is_drained;
        let later_guests = if keeps_guests { std::mem::take(&mut guests) } else { Vec::new() };

        let mut reasons = Vec::new();
        let mut needed = Vec::new();
        if is_on && !is_drained {
            for reason in desired.into_iter().flat_map(|desired| &desired.reasons) {
                // The reply itself names the leases that remain.
                if !reason.commanded() {
                    reasons.push(format!("{host} cannot turn off now: {}", reason.sentence));
                }
            }
            let blocks = plan.blocked.iter().filter(|block| {
                block.host.as_ref() == Some(host)
                    && !block.code.is_missed_backup()
                    && !guests.iter().any(|guest| guest.explains_wait(&block.code, block.guest))
            });
            needed.extend(reasons.iter().cloned());
            needed.extend(blocks.map(|block| block.sentence.clone()));
        }

        CommandPreview {
            host: host.clone(),
            guests,
            later_guests,
            needed,
            reasons,
            reading_card: false,
        }
    }

    /// Whether the command interrupts any guest, as far as known.
    pub fn interrupts(&self) -> bool {
        self.guests.iter().any(GuestPreview::interrupted)
    }

    /// Whether the configuration of a guest has not been read yet.
    pub fn unknown(&self) -> bool {
        self.guests.iter().any(|guest| guest.outcome == OutcomeCode::Unknown)
    }

    /// A word for each guest that may be interrupted, and another if it is in use. A confirmation
    /// covers only the words of the preview that was shown.
    pub fn interruptions(&self) -> BTreeSet<String> {
        let mut words = BTreeSet::new();
        for guest in self.guests.iter().chain(&self.later_guests) {
            if guest.interrupted() || guest.outcome == OutcomeCode::Unknown {
                words.insert(format!("{}:{}", guest.guest, guest.outcome));
                words.extend(guest.in_use.then(|| format!("{}:in_use", guest.guest)));
            }
        }
        words
    }

    /// What becomes of the guests, and what keeps the host on.
    pub fn sentences(&self) -> Vec<String> {
        self.of_guests().into_iter().chain(self.needed.iter().cloned()).collect()
    }

    /// `guests on host2: desktop will be hibernated; web will be migrated to host1`
    pub fn of_guests(&self) -> Option<String> {
        let clauses: Vec<_> = self
            .guests
            .iter()
            .map(|guest| {
                let name = guest.name.clone().unwrap_or_else(|| format!("guest {}", guest.guest));
                format!("{name} {}", guest.what_will_happen())
            })
            .collect();
        (!clauses.is_empty()).then(|| format!("guests on {}: {}", self.host, clauses.join("; ")))
    }
}

/// Whether a guest that is stopped for the power-off of `host` is certain to start again with it.
fn returns_with_host(facts: &Facts<'_>, guest: Vmid, host: &HostName) -> bool {
    facts.ledger.host(host).drained().is_none()
        && !stays_off_after_sleep(facts, guest, host)
        && facts.guest(guest).is_some_and(|guest| !guest.has_schedule() && !guest.preemptible())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::NotMoved;

    #[test]
    fn the_optional_mounts_of_a_container_that_moves_are_named() {
        let moved =
            GuestPreview::of(Vmid(201), None, GuestOutcome::Restarts("host1".into()), false);
        let guests = vec![GuestPreview { optional_mounts: vec!["/dev/dri".into()], ..moved }];
        let preview = CommandPreview {
            host: "host2".into(),
            guests,
            later_guests: vec![],
            needed: vec![],
            reasons: vec![],
            reading_card: false,
        };

        let sentence = preview.of_guests().unwrap();
        assert!(
            sentence
                .ends_with("(guest 201 will lack /dev/dri if that path does not exist on host1)")
        );
    }

    #[test]
    fn a_guest_in_use_is_named_as_such_if_it_would_be_interrupted() {
        let guest = |name: &str, outcome, in_use| {
            GuestPreview::of(Vmid(100), Some(name.to_owned()), outcome, in_use)
        };
        let guests = vec![
            guest("office", GuestOutcome::Moves("host1".into()), true),
            guest("jellyfin", GuestOutcome::ShutsDown(NotMoved::Pinned), true),
            guest("wiki", GuestOutcome::ShutsDown(NotMoved::Obstacle("has a disk".into())), false),
        ];
        let preview = CommandPreview {
            host: "host2".into(),
            guests,
            later_guests: vec![],
            needed: vec![],
            reasons: vec![],
            reading_card: false,
        };

        assert_eq!(
            preview.of_guests().unwrap(),
            "guests on host2: office will be migrated to host1; jellyfin will be shut down, although \
             it is in use; wiki will be shut down (guest 100 is not migrated, because it has a disk)"
        );
    }
}
