//! Changes of corosync.conf, and whether the QDevice votes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::quorum::Evidence;
use spot_model::quorum::disorder::written_device_votes;
use spot_model::{Answer, DeviceLink, HostName, Moment, Observation, Question};

use super::{ChangeDetector, qdevice_witness};
use crate::ledger::{Entry, Ledger, QDevice};

/// The flags of votequorum with which the quorum depends on more than the votes present.
const SPECIAL_FLAGS: [&str; 5] =
    ["WaitForAll", "2Node", "LastManStanding", "AutoTieBreaker", "AllowDownscale"];

/// The reports of all members for one safety check are read within this time.
const MAX_QUORUM_ROUND_TIME: Duration = Duration::from_mins(1);

impl ChangeDetector<'_> {
    /// Notes the version of corosync.conf and its votes, which are used for planning.
    pub(super) fn note_votes(&mut self) {
        let Some(version) = self.seen.config_version else { return };
        if self.ledger.config_version != Some(version) {
            self.note(Entry::ConfigVersion { version });
        }
        self.note_votes_of_hosts(version);
        self.note_votes_of_device(version);
    }

    fn note_votes_of_hosts(&mut self, version: u64) {
        let Some(stamped) = self.seen.answers.get(&Question::ConfiguredVotes) else { return };
        let Ok(Answer::ConfiguredVotes(file)) = &stamped.answer else { return };

        // An answer from before the change does not describe the new file, and the votes of a file
        // that is not in effect yet do not count.
        let is_current = self.ledger.config_changed.is_none_or(|at| stamped.asked.civil >= at)
            && file.config_version == version;
        let known = self.ledger.votes.as_ref().map(|(version, votes)| (*version, votes));
        if is_current && known != Some((version, &file.hosts)) {
            self.note(Entry::VotesSeen { version, votes: file.hosts.clone() });
        }
    }

    fn note_votes_of_device(&mut self, version: u64) {
        // Hosts disagree about the QDevice while the qdevice daemon of one is stopped. So once this
        // version of corosync.conf is known, the plan goes by one host. The gate still asks every
        // host before a power-off.
        let Some(witness) = qdevice_witness(&self.ledger, self.seen) else { return };

        // What it said before it last joined may date from its shutdown.
        let record = self.ledger.host(witness);
        let is_current =
            |asked: Moment| record.member && record.since.is_none_or(|since| asked.civil >= since);
        let is_known = self.ledger.device.is_some_and(|device| device.version == version);
        let evidence = if is_known {
            evidence_of(self.seen, witness).filter(|(asked, _)| is_current(*asked))
        } else {
            newest_evidence(self.seen)
        };

        // The loss of the QDevice's server changes neither members nor quorum, but each host's own
        // daemon notices it.
        let link_is_lost = device_link_of(self.seen, witness).is_some_and(|(asked, link)| {
            *link != DeviceLink::Connected
                && is_current(asked)
                && evidence.is_none_or(|(at, _)| at < asked)
        });

        if link_is_lost {
            if let Some(QDevice { version: known_version, votes, is_voting: true }) =
                self.ledger.device
                && known_version == version
            {
                self.note(Entry::DeviceSeen { version, votes, cast: false, plain_majority: None });
            }
        } else if let Some((asked, evidence)) = evidence
            // A server that is back need not vote again, so only a later report can show that.
            && (!is_known || self.ledger.device_failed.is_none_or(|failed| asked.civil >= failed))
            && evidence.conf.config_version == Some(version)
        {
            let (votes, cast) = device_votes(evidence);
            let plain_majority = Some(is_plain_majority(evidence));
            if self.ledger.device != Some(QDevice { version, votes, is_voting: cast })
                || self.ledger.plain_majority != plain_majority
            {
                self.note(Entry::DeviceSeen { version, votes, cast, plain_majority });
            }
        }
    }
}

/// The configured votes of the QDevice, and whether it casts them.
fn device_votes(evidence: &Evidence) -> (u32, bool) {
    (written_device_votes(&evidence.conf), evidence.device_votes.is_some_and(|votes| votes > 0))
}

fn is_plain_majority(evidence: &Evidence) -> bool {
    !SPECIAL_FLAGS.iter().any(|flag| evidence.flags.contains(*flag))
}

/// A ledger that knows only the members and their votes, for commands that have no journal. `None`
/// if the votes were not read.
pub fn ledger_of_votes(seen: &Observation, evidence: Option<&Evidence>) -> Option<Ledger> {
    let evidence = evidence.or_else(|| Some(newest_evidence(seen)?.1))?;
    let stamped = seen.answers.get(&Question::ConfiguredVotes)?;
    let Ok(Answer::ConfiguredVotes(file)) = &stamped.answer else { return None };
    Some(ledger_with_votes((file.config_version, file.hosts.clone()), evidence, seen.members()))
}

/// The same without a report. It assumes the usual majority, and that a QDevice casts its votes.
pub(crate) fn ledger_without_report(seen: &Observation, qdevice_votes: u32) -> Option<Ledger> {
    let Some(Answer::ConfiguredVotes(file)) = seen.last_answer(&Question::ConfiguredVotes) else {
        return None;
    };

    let version = file.config_version;
    let mut ledger = Ledger {
        votes: Some((version, file.hosts.clone())),
        device: Some(QDevice { version, votes: qdevice_votes, is_voting: qdevice_votes > 0 }),
        plain_majority: Some(true),
        ..Ledger::default()
    };
    for host in seen.members() {
        ledger.hosts.entry(host).or_default().member = true;
    }
    Some(ledger)
}

/// A ledger that knows only these members, and the votes of this version of corosync.conf.
pub(crate) fn ledger_with_votes(
    (version, votes): (u64, BTreeMap<HostName, u32>),
    evidence: &Evidence,
    members: BTreeSet<HostName>,
) -> Ledger {
    let (qdevice_votes, cast) = device_votes(evidence);
    let mut ledger = Ledger {
        votes: Some((version, votes)),
        device: Some(QDevice { version, votes: qdevice_votes, is_voting: cast }),
        plain_majority: Some(is_plain_majority(evidence)),
        ..Ledger::default()
    };
    for host in members {
        ledger.hosts.entry(host).or_default().member = true;
    }
    ledger
}

/// The last report of any member on its quorum, and when it was asked for.
fn newest_evidence(seen: &Observation) -> Option<(Moment, &Evidence)> {
    seen.answers
        .values()
        .filter_map(|stamped| {
            let Ok(Answer::Evidence(evidence)) = &stamped.answer else { return None };
            Some((stamped.asked, &**evidence))
        })
        .max_by_key(|(asked, _)| *asked)
}

/// The last report of `host`, unless it is older than another host's by more than a round of
/// questions takes.
fn evidence_of<'a>(seen: &'a Observation, host: &HostName) -> Option<(Moment, &'a Evidence)> {
    let stamped = seen.answers.get(&Question::Evidence(host.clone()))?;
    let Ok(Answer::Evidence(evidence)) = &stamped.answer else { return None };
    let (newest, _) = newest_evidence(seen)?;
    (newest.since(stamped.asked) <= MAX_QUORUM_ROUND_TIME).then_some((stamped.asked, &**evidence))
}

/// The last known link of `host` to the QDevice's server, and when it was asked for.
fn device_link_of<'a>(seen: &'a Observation, host: &HostName) -> Option<(Moment, &'a DeviceLink)> {
    let stamped = seen.answers.get(&Question::Device(host.clone()))?;
    let Ok(Answer::Device(link)) = &stamped.answer else { return None };
    Some((stamped.asked, link))
}
