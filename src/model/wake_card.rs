//! A host's physical network cards, and whether they are set to wake it by a magic packet.

use serde::{Deserialize, Serialize};

use super::{Answer, HostName, Mac, Observation, Question};

/// What `ethtool` shows of a card's Wake-on-LAN, from the least to the most promising.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WolState {
    /// Its driver offers no wake by a magic packet.
    Unsupported,
    /// It supports magic packets, but is not set to wake on them.
    Disarmed,
    /// The host's report has no such lines, as before PVE 9.2.7.
    #[default]
    Unknown,
    Armed,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WakeCard {
    /// `eno1`
    pub name: String,
    /// The addresses that stand for it: its present one, its permanent one, that of its bridge.
    pub macs: Vec<Mac>,
    pub wol: WolState,
}

impl WakeCard {
    /// The card that is most likely to wake its host by a packet for one of `macs`.
    pub fn best_for<'a>(cards: &'a [WakeCard], macs: &[Mac]) -> Option<&'a WakeCard> {
        let addressed = cards.iter().filter(|card| card.macs.iter().any(|mac| macs.contains(mac)));
        addressed.rev().max_by_key(|card| card.wol)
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
    pub fn wake_card(&self, host: &HostName, macs: &[Mac]) -> Option<&WakeCard> {
        let cards = match self.last_answer(&self.report_question(host))? {
            Answer::Evidence(evidence) => &evidence.cards,
            Answer::ReportedGuests(_, cards) => cards,
            _ => return None,
        };
        WakeCard::best_for(cards, macs)
    }
}
