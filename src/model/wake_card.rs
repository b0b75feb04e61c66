//! A host's physical network cards, and whether they are set to wake it by a magic packet.

use serde::{Deserialize, Serialize};

use super::{Answer, HostName, Mac, Observation, Question};

/// What `ethtool` shows of a card's Wake-on-LAN, from the least to the most promising.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WolState {
    /// No physical card has a MAC address of the policy.
    Missing,
    /// The card has no link, so no packet reaches it.
    Unplugged,
    /// `ethtool` describes the card, but has no line about Wake-on-LAN.
    Unshown,
    /// Its driver offers no wake by a magic packet.
    Unsupported,
    /// The card supports magic packets, but is not set to wake on them.
    Disarmed,
    /// The host's report has no output of `ethtool`, as before PVE 9.2.7.
    #[default]
    Unknown,
    Armed,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WakeCard {
    /// `eno1`
    pub name: String,
    /// Its present address, and then its permanent one if that differs, as in a bond.
    pub macs: Vec<Mac>,
    pub wol: WolState,
    /// Ordinary traffic or a change of the link wakes its host too.
    pub wakes_on_traffic: bool,
    /// The card is part of a bridge or bond, which brings it up at each boot.
    pub is_port: bool,
}

impl WakeCard {
    /// The card that is most likely to wake its host by a packet for one of `macs`. If no card has
    /// such an address, the result is [`WolState::Missing`] and has no name. `None` if there is
    /// nothing to compare.
    pub fn best_for(cards: &[WakeCard], macs: &[Mac]) -> Option<WakeCard> {
        if cards.is_empty() || macs.is_empty() {
            return None;
        }

        let best = cards
            .iter()
            .filter(|card| card.macs.iter().any(|mac| macs.contains(mac)))
            .rev()
            .max_by_key(|card| (card.wol, card.unnamed_mac(macs).is_none()));
        Some(best.cloned().unwrap_or(WakeCard { wol: WolState::Missing, ..WakeCard::default() }))
    }

    pub fn permanent_mac(&self) -> Option<Mac> {
        self.macs.last().copied()
    }

    /// Whether its driver is known to offer no wake by a magic packet.
    pub fn lacks_wol(&self) -> bool {
        matches!(self.wol, WolState::Unshown | WolState::Unsupported)
    }

    /// Its permanent address, unless that is among `macs`. Most cards listen only for that one
    /// while their host is off.
    pub fn unnamed_mac(&self, macs: &[Mac]) -> Option<Mac> {
        self.permanent_mac().filter(|permanent| !macs.contains(permanent))
    }
}

impl Observation {
    /// The question that reads the report of `host`.
    pub fn report_question(&self, host: &HostName) -> Question {
        match self.standalone {
            Some(_) => Question::ReportedGuests(host.clone()),
            None => Question::Evidence(host.clone()),
        }
    }

    /// The card for `macs` in the last report of `host`.
    pub fn wake_card(&self, host: &HostName, macs: &[Mac]) -> Option<WakeCard> {
        let cards = match self.last_answer(&self.report_question(host))? {
            Answer::Evidence(evidence) => &evidence.cards,
            Answer::ReportedGuests(_, cards) => cards,
            _ => return None,
        };
        WakeCard::best_for(cards, macs)
    }
}
