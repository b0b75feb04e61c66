//! The demo's own words for some entries of the journal. They are for a reader who knows nothing
//! about `spot` yet, and they keep the day short.

use std::collections::{BTreeMap, BTreeSet};

use spot_model::request::Move;
use spot_model::{HostName, Vmid};
use spot_planner::ledger::{Entry, LeaveCause, NotMoved, StopCause};

#[derive(Default)]
pub struct Wording {
    /// The reason of each host's latest power-off, which is printed once the host is off.
    reasons_to_sleep: BTreeMap<HostName, String>,
    /// The guests for which a line has explained that they stop with their host.
    explained: BTreeSet<Vmid>,
    /// The blocks that the latest entries have lifted. The demo skips polls, so a block can be lifted
    /// for the moment in which its old answers are read again.
    just_lifted: BTreeSet<String>,
}

impl Wording {
    /// The sentence for the next entry; `None` if it needs no line.
    pub fn sentence(&mut self, entry: &Entry) -> Option<String> {
        if self.restores_block(entry) {
            return None;
        }

        match entry {
            Entry::Begun { purpose: Move::Drain(_), .. } => None,
            Entry::Begun { purpose: Move::PowerOff(host), because, .. } => {
                self.reasons_to_sleep.insert(host.clone(), because.clone());
                None
            }
            Entry::HostLeft { host, leaving: LeaveCause::BySpot, .. }
                if let Some(because) = self.reasons_to_sleep.get(host) =>
            {
                Some(format!("{entry}: {because}"))
            }
            Entry::Blocked { code, host: Some(host), sentence, for_seconds: None, .. }
                if code.keeps_on() =>
            {
                Some(format!("the power-off of {host} waits: {sentence}"))
            }
            Entry::GuestStopped {
                guest,
                host,
                how: StopCause::ShutDown,
                not_moved: Some(NotMoved::NoOtherHost),
                stays_off: false,
                ..
            } => {
                if !self.explained.insert(*guest) {
                    return Some(format!("guest {guest} is shut down"));
                }
                Some(format!(
                    "guest {guest} runs only on {host}, so it is shut down while {host} is off"
                ))
            }
            Entry::GuestRunning { why, .. } if why.is_empty() => None,
            Entry::GuestRunning { guest, host: Some(host), .. } => {
                Some(format!("guest {guest} starts on {host}"))
            }
            Entry::BackupJudged { result, .. }
                if !result.has_succeeded() && result.problem.is_none() =>
            {
                None
            }
            Entry::QuorumChecked { host, quorum, .. } => {
                Some(format!("quorum check for {host}: {quorum}"))
            }
            Entry::SleepPostponed { is_in_use: false, .. } => None,
            _ => Some(entry.to_string()),
        }
    }

    /// Whether `entry` only brings back a block that has just been lifted.
    fn restores_block(&mut self, entry: &Entry) -> bool {
        match entry {
            Entry::BlockLifted { sentence, .. } => {
                self.just_lifted.insert(sentence.clone());
                false
            }
            Entry::Blocked { sentence, .. } => self.just_lifted.remove(sentence),
            _ => {
                self.just_lifted.clear();
                false
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use spot_messages::BlockCode;

    use super::*;

    #[test]
    fn a_wait_is_printed_again_only_if_something_happened_in_between() {
        let (code, host) = (BlockCode::GuestNeeded, Some(HostName::from("host2")));
        let sentence = "guest 110 keeps host2 on".to_owned();
        let blocked = Entry::Blocked {
            code: code.clone(),
            host: host.clone(),
            guest: None,
            sentence: sentence.clone(),
            for_seconds: None,
        };
        let lifted = Entry::BlockLifted { code, host, guest: None, sentence };
        let other = Entry::HostReady { host: "host3".into(), boot_seconds: None };
        let mut wording = Wording::default();
        let mut prints_wait_after = |entries: &[&Entry]| {
            for entry in entries {
                wording.sentence(entry);
            }
            wording.sentence(&blocked).is_some()
        };

        assert!(prints_wait_after(&[]));
        assert!(!prints_wait_after(&[&lifted]));
        assert!(prints_wait_after(&[&lifted, &other]));
    }
}
