//! Changes of corosync.conf, and whether the QDevice votes.

use spot_model::quorum::disorder::written_device_votes;
use spot_model::{Answer, DeviceLink, Question};

use super::ChangeDetector;
use crate::ledger::Entry;

/// The flags of votequorum with which the quorum depends on more than the votes present.
const SPECIAL: [&str; 5] =
    ["WaitForAll", "2Node", "LastManStanding", "AutoTieBreaker", "AllowDownscale"];

impl ChangeDetector<'_> {
    pub(super) fn config_version(&mut self) {
        if let Some(version) = self.seen.config_version
            && self.ledger.config_version != Some(version)
        {
            self.note(Entry::ConfigVersion { version });
        }
    }

    /// Votes for planning, read again after every change of corosync.conf.
    pub(super) fn votes(&mut self) {
        let Some(version) = self.seen.config_version else { return };
        // An answer from before the change does not describe the new file.
        let changed = self.ledger.config_changed;
        let configured = self.seen.answers.get(&Question::ConfiguredVotes);
        let configured =
            configured.filter(|one| changed.is_none_or(|changed| one.asked.civil >= changed));
        if let Some(Ok(Answer::ConfiguredVotes(file))) = configured.map(|one| &one.answer) {
            let known = self.ledger.votes.as_ref();
            // Votes of a file that is not in effect yet do not count.
            let runs = file.config_version == version;
            if runs && known.is_none_or(|(at, known)| (*at, known) != (version, &file.hosts)) {
                self.note(Entry::VotesSeen { version, votes: file.hosts.clone() });
            }
        }
        let evidence = self.seen.answers.iter().filter_map(|(question, stamped)| {
            match (question, &stamped.answer) {
                (Question::Evidence(_), Ok(Answer::Evidence(evidence))) => {
                    Some((stamped.asked, evidence))
                }
                (_, Ok(_) | Err(_)) => None,
            }
        });
        let evidence = evidence.max_by_key(|(asked, _)| *asked);
        // The loss of the QDevice's server changes neither members nor quorum, but each host's own
        // daemon notices it.
        let links = self.seen.answers.iter().filter_map(|(question, stamped)| {
            match (question, &stamped.answer) {
                (Question::Device(_), Ok(Answer::Device(link))) => Some((stamped.asked, link)),
                (_, Ok(_) | Err(_)) => None,
            }
        });
        let silent = links.max_by_key(|(asked, _)| *asked).filter(|(asked, link)| {
            let newer = evidence.as_ref().is_none_or(|(at, _)| at < asked);
            newer && **link != DeviceLink::Connected
        });
        if silent.is_some() {
            if let Some((at, votes, true)) = self.ledger.device
                && at == version
            {
                self.note(Entry::DeviceSeen { version, votes, cast: false, plain_majority: None });
            }
        } else if let Some((_, newest)) = evidence
            && newest.conf.config_version == Some(version)
        {
            let cast = newest.device_votes.is_some_and(|votes| votes > 0);
            let votes = written_device_votes(&newest.conf);
            let plain_majority = Some(!SPECIAL.iter().any(|flag| newest.flags.contains(*flag)));
            let known = (self.ledger.device, self.ledger.plain_majority);
            if known != (Some((version, votes, cast)), plain_majority) {
                self.note(Entry::DeviceSeen { version, votes, cast, plain_majority });
            }
        }
    }
}
