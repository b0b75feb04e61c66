//! The effect of switching a host off or draining it, shown before it happens.
//!
//! The command line and the web page work alike. They send an `Ask::Preview` to the service and
//! get one [`CommandPreview`] per host in `Asked::Shown`. They show [`CommandPreview::sentences`],
//! and ask for confirmation if [`CommandPreview::interrupts`].

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use spot_messages::{codes, list, phrase};
use spot_model::{HostName, Moment, Observation, Vmid};
use spot_policy::Policy;

use crate::ledger::{Ledger, Wants};
use crate::plan::{GuestOutcome, Plan, PreviousTurn, outcomes};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandPreview {
    pub host: HostName,
    pub guests: Vec<GuestPreview>,
    /// What keeps the host on for now, one sentence each.
    pub needed: Vec<String>,
    /// The part of it that is no block. It is known only in the service's process.
    #[serde(skip)]
    pub reasons: Vec<String>,
    /// For a test wake: the report with the state of the network card is still being read.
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
    /// Why it is stopped although its rule would let it migrate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    #[serde(default)]
    pub in_use: bool,
    /// Devices and folders of its host that it loses if the host it moves to lacks them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub optional_mounts: Vec<String>,
}

codes! {
    /// What becomes of a guest when its host is emptied.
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
        let (outcome, to, not_moved) = match outcome {
            GuestOutcome::Moves(to) => (OutcomeCode::Moves, Some(to), None),
            GuestOutcome::Restarts(to) => (OutcomeCode::Restarts, Some(to), None),
            GuestOutcome::Hibernates(why) => (OutcomeCode::Hibernates, None, Some(why)),
            GuestOutcome::ShutsDown(why) => (OutcomeCode::ShutsDown, None, Some(why)),
            GuestOutcome::Stays => (OutcomeCode::Stays, None, None),
            GuestOutcome::Unknown => (OutcomeCode::Unknown, None, None),
        };
        let unexpected = not_moved.filter(|why| !why.follows_from_policy());
        let why = unexpected.map(|why| format!("guest {guest} is not migrated, because it {why}"));
        GuestPreview { guest, name, outcome, to, why, in_use, optional_mounts: Vec::new() }
    }

    fn with_optional_mounts(self, seen: &Observation) -> GuestPreview {
        let moving = seen.guest_facts(self.guest).filter(|_| self.to.is_some());
        let optional_mounts = moving.map(|facts| facts.optional_mounts.clone()).unwrap_or_default();
        GuestPreview { optional_mounts, ..self }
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
        let on = seen.is_member(host);
        let record = ledger.host(host);
        // A host that stays on keeps its guests, unless it is drained.
        let desired = plan.desired.get(host);
        let stays = desired.is_some_and(|desired| desired.wants(record) == Some(Wants::On));
        let emptied = on && (record.drained().is_some() || !stays);
        let all =
            if emptied { outcomes(policy, seen, ledger, now, before, host) } else { Vec::new() };
        let guests = all.into_iter().map(|(guest, what)| {
            GuestPreview::of(guest, name(guest), what, plan.in_use.contains_key(&guest))
                .with_optional_mounts(seen)
        });
        // The reply itself names the leases that remain.
        let reasons = desired.into_iter().flat_map(|desired| &desired.reasons);
        let reasons = reasons.filter(|one| !one.commanded());
        let reasons = reasons
            .map(|one| format!("{host} stays on for now: {why}", why = one.sentence.clone()));
        let blocked = plan.blocked.iter().filter(|one| one.host.as_ref() == Some(host));
        let matters = on && record.drained().is_none();
        let reasons: Vec<String> = reasons.filter(|_| matters).collect();
        let blocked = blocked.filter(|_| matters).map(|one| one.sentence.clone());
        let needed = reasons.iter().cloned().chain(blocked).collect();
        CommandPreview {
            host: host.clone(),
            guests: guests.collect(),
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

    /// What becomes of the guests, and what keeps the host on.
    pub fn sentences(&self) -> Vec<String> {
        self.of_guests().into_iter().chain(self.needed.iter().cloned()).collect()
    }

    /// `guests on host2: spot hibernates desktop, moves web to host1`
    pub fn of_guests(&self) -> Option<String> {
        let host = &self.host;
        let mut alike: BTreeMap<_, Vec<String>> = BTreeMap::new();
        for one in &self.guests {
            let name = one.name.clone().unwrap_or_else(|| format!("guest {}", one.guest));
            let name = match one.in_use && one.interrupted() {
                true => format!("{name} (in use)"),
                false => name,
            };
            alike.entry((&one.outcome, one.to.as_ref())).or_default().push(name);
        }
        let describe =
            |((outcome, to), guests): (&(&OutcomeCode, Option<&HostName>), &Vec<String>)| {
                let (guests, to) = (list(guests), to.map(HostName::as_str).unwrap_or_default());
                match outcome {
                    OutcomeCode::Moves => format!("moves {guests} to {to}"),
                    OutcomeCode::Restarts => format!("restarts {guests} on {to}"),
                    OutcomeCode::Hibernates => format!("hibernates {guests}"),
                    OutcomeCode::ShutsDown => format!("shuts down {guests}"),
                    OutcomeCode::Stays => format!("leaves {guests} in place"),
                    _ => format!("does not know yet where {guests} can go"),
                }
            };
        let what: Vec<String> = alike.iter().map(describe).collect();
        let notes =
            self.guests.iter().filter_map(|guest| guest.why.clone().or(guest.possible_loss()));
        let what = Vec::from_iter([what.join(", ")].into_iter().chain(notes)).join("; ");
        (!what.is_empty()).then(|| format!("guests on {host}: spot {what}"))
    }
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
            needed: vec![],
            reasons: vec![],
            reading_card: false,
        };
        let sentence = preview.of_guests().unwrap();
        assert!(
            sentence
                .ends_with("; guest 201 will lack /dev/dri if that path does not exist on host1")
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
            needed: vec![],
            reasons: vec![],
            reading_card: false,
        };
        assert_eq!(
            preview.of_guests().unwrap(),
            "guests on host2: spot moves office to host1, shuts down jellyfin (in use) and wiki; \
             guest 100 is not migrated, because it has a disk"
        );
    }
}
