//! Reports every block once: entries for blocks that are new, changed or gone since they were last
//! journaled.
//!
//! A block that comes and goes would fill the journal and hide what matters. So no block counts as
//! lifted while the observation is incomplete, while the gate only waits for new answers about the
//! same request, or while the plan waits for answers about the same host or guest.
//!
//! **Does not know:** what a block means.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;

use crate::cluster::{HostName, Question, Vmid};
use crate::gate::Refusal;
use crate::ledger::{BlockKey, Entry, Ledger, Standing};
use crate::plan::Plan;
use crate::reasons::Blocked;
use crate::request::{Move, Request};

/// A block that keeps a host on is reported again after this time, and then daily.
const TOLD_DAILY: Duration = Duration::from_secs(24 * 3600);

/// What a refusal concerns: the first host of the request, and its guest.
fn about(request: &Request) -> (Option<HostName>, Option<Vmid>) {
    (request.hosts().first().map(|host| (*host).clone()), request.guest())
}

/// A refusal in the form of a block of the plan.
pub(super) fn blocked(refusal: &Refusal) -> Blocked {
    let (host, guest) = about(&refusal.request);
    let (sentence, remedy) = (refusal.sentence.clone(), refusal.remedy.clone());
    Blocked { code: refusal.code.into(), host, guest, until: refusal.until, sentence, remedy }
}

/// The entries that record every change.
pub(super) fn changes(
    plan: &Plan,
    refusals: &[Refusal],
    ledger: &Ledger,
    whole: bool,
    at: Timestamp,
) -> Vec<Entry> {
    // The plan waits for answers about this host or guest.
    let asked = |host: &HostName| plan.awaits(&Move::Rest(host.clone()));
    let awaited = |key: &BlockKey| {
        let guest = key.guest.map(Question::Guest);
        guest.is_some_and(|guest| plan.questions.contains(&guest))
            || key.host.as_ref().is_some_and(asked)
    };
    let mut now: BTreeMap<BlockKey, BTreeSet<String>> = BTreeMap::new();
    for one in &plan.blocked {
        now.entry(one.key()).or_default().insert(one.sentence.clone());
    }
    let mut refused: BTreeMap<BlockKey, &Request> = BTreeMap::new();
    let mut waiting = BTreeSet::new();
    for refusal in refusals {
        let (host, guest) = about(&refusal.request);
        if refusal.waiting {
            waiting.insert((host, guest));
        } else {
            let key = BlockKey { code: refusal.code.into(), host, guest };
            refused.insert(key, &refusal.request);
        }
    }
    let mut entries = Vec::new();
    for (key, sentences) in &now {
        let sentence = sentences.iter().cloned().collect::<Vec<_>>().join("; ");
        let standing = ledger.blocked.get(key);
        let once = key.code.told_once();
        if standing.is_some_and(|standing| once || standing.sentence == sentence) {
            // A block that has kept a host on for this long is reported again, because its owner
            // pays for it.
            let long = standing.filter(|one| key.code.keeps_on() && at >= one.told + TOLD_DAILY);
            if let Some(standing) = long {
                let BlockKey { code, host, guest } = key.clone();
                let held = at.duration_since(standing.since);
                let for_seconds = u64::try_from(held.as_secs()).ok();
                entries.push(Entry::Held { code, host, guest, sentence, for_seconds });
            }
            continue;
        }
        let BlockKey { code, host, guest } = key.clone();
        entries.push(match refused.get(key) {
            Some(request) => Entry::Refused { request: (*request).clone(), clause: code, sentence },
            None => Entry::Held { code, host, guest, sentence, for_seconds: None },
        });
    }
    let gone = ledger.blocked.iter().filter(|(key, _)| !now.contains_key(*key) && !awaited(key));
    for (BlockKey { code, host, guest }, Standing { sentence, .. }) in gone {
        if whole && !waiting.contains(&(host.clone(), *guest)) {
            let (code, host, guest) = (code.clone(), host.clone(), *guest);
            entries.push(Entry::HoldLifted { code, host, guest, sentence: sentence.clone() });
        }
    }
    entries
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reasons::blocked;

    /// The entries for this block over three days, with a look every hour.
    fn describe(blocked: &Blocked) -> Vec<Option<u64>> {
        let mut ledger = Ledger::default();
        let mut told = Vec::new();
        for hour in 0..=60 {
            let at = Timestamp::UNIX_EPOCH + Duration::from_secs(1_000_000 + 3600 * hour);
            let plan = Plan { blocked: vec![blocked.clone()], ..Plan::default() };
            for entry in changes(&plan, &[], &ledger, true, at) {
                crate::reasons::news::take(&mut ledger, at, &entry).unwrap();
                let Entry::Held { for_seconds, .. } = entry else { panic!("{entry:?}") };
                told.push(for_seconds.map(|seconds| seconds / 3600));
            }
        }
        told
    }

    #[test]
    fn a_block_that_keeps_a_host_on_is_repeated_daily() {
        let host = HostName::from("host2");
        assert_eq!(describe(&blocked!("backup_running", host)), [None, Some(24), Some(48)]);
        assert_eq!(describe(&blocked!("host_frozen", host)), [None]);
    }
}
