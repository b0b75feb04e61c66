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

use crate::cluster::{HostName, Question};
use crate::gate::Refusal;
use crate::ledger::{BlockKey, Entry, Ledger, Standing};
use crate::plan::Plan;
use crate::reasons::Blocked;
use crate::request::Move;

/// A block that keeps a host on is reported again after this time, and then daily.
const TOLD_DAILY: Duration = Duration::from_secs(24 * 3600);

/// A refusal in the form of a block of the plan.
pub(super) fn blocked(refusal: &Refusal) -> Blocked {
    let BlockKey { code, host, guest } = BlockKey::of(refusal.code.into(), &refusal.request);
    let (sentence, remedy) = (refusal.sentence.clone(), refusal.remedy.clone());
    Blocked { code, host, guest, until: refusal.until, sentence, remedy }
}

/// The refusals that stand: those of this turn, and reported ones that are being judged again.
pub(super) fn refusals(plan: &Plan, refusals: &[Refusal], ledger: &Ledger) -> Vec<Blocked> {
    let mut all = Vec::from_iter(refusals.iter().filter(|one| !one.waiting).map(blocked));
    for key in ledger.refused() {
        let its = |one: &Blocked| (&one.host, one.guest) == (&key.host, key.guest);
        let judged = all.iter().any(its) || plan.blocked.iter().any(|one| one.key() == *key);
        // Its guest is to move, or is one of those that leave its host.
        let wanted = |purpose: &Move| match purpose.guest() {
            None => Some(purpose.host()) == key.host.as_ref(),
            guest => guest == key.guest,
        };
        let mut moves = plan.moves.iter().filter(|one| one.requests.is_empty());
        if !judged && (waits(refusals, key) || moves.any(|one| wanted(&one.purpose))) {
            let Standing { sentence, remedy, .. } = ledger.blocked[key].clone();
            let BlockKey { code, host, guest } = key.clone();
            all.push(Blocked { code, host, guest, until: None, sentence, remedy });
        }
    }
    all
}

/// Whether the safety check waits for answers about the same request.
fn waits(refusals: &[Refusal], key: &BlockKey) -> bool {
    refusals.iter().any(|one| one.waiting && BlockKey::of(key.code.clone(), &one.request) == *key)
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
            || waits(refusals, key)
    };
    let mut now: BTreeMap<BlockKey, BTreeSet<String>> = BTreeMap::new();
    for one in &plan.blocked {
        now.entry(one.key()).or_default().insert(one.sentence.clone());
    }
    let mut entries = Vec::new();
    for (key, sentences) in &now {
        let sentence = sentences.iter().cloned().collect::<Vec<_>>().join("; ");
        let same = |standing: &&Standing| key.code.told_once() || standing.sentence == sentence;
        let refusal = refusals.iter().find(|one| !one.waiting && blocked(one).key() == *key);
        let BlockKey { code, host, guest } = key.clone();
        entries.push(match (ledger.blocked.get(key).filter(same), refusal.cloned()) {
            // A block that has kept a host on for this long is reported again, because its owner
            // pays for it.
            (Some(standing), _) if code.keeps_on() && at >= standing.told + TOLD_DAILY => {
                let for_seconds = u64::try_from(at.duration_since(standing.since).as_secs()).ok();
                Entry::Held { code, host, guest, sentence, for_seconds }
            }
            (Some(_), _) => continue,
            (None, Some(Refusal { request, remedy, .. })) => {
                Entry::Refused { request, clause: code, sentence, remedy }
            }
            (None, None) => Entry::Held { code, host, guest, sentence, for_seconds: None },
        });
    }
    let gone = |key: &BlockKey| whole && !now.contains_key(key) && !awaited(key);
    for (key, standing) in ledger.blocked.iter().filter(|(key, _)| gone(key)) {
        let BlockKey { code, host, guest } = key.clone();
        entries.push(Entry::HoldLifted { code, host, guest, sentence: standing.sentence.clone() });
    }
    entries
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reasons::news::take;
    use crate::request::Request;

    #[test]
    fn a_refusal_stands_with_its_remedy_while_it_is_judged_again_unless_it_was_lifted() {
        let host = HostName::from("host3");
        let request = Request::PowerOff { host: host.clone() };
        let refusal = |waiting| Refusal {
            purpose: Move::Rest(host.clone()),
            request: request.clone(),
            clause: "evidence",
            code: "evidence",
            sentence: if waiting { "it waits" } else { "host2 does not report" }.into(),
            remedy: if waiting { "wait" } else { "look at host2" }.into(),
            until: None,
            waiting,
            costly: false,
        };
        let mut ledger = Ledger::default();
        for (now, shown, written) in [
            (Some(refusal(false)), 1, 1),
            (Some(refusal(true)), 1, 0),
            (None, 0, 1),
            (Some(refusal(true)), 0, 0),
        ] {
            let (mut plan, now) = (Plan::default(), now.as_slice());
            plan.blocked = refusals(&plan, now, &ledger);
            assert_eq!(plan.blocked, vec![blocked(&refusal(false)); shown], "with {now:?}");
            let entries = changes(&plan, now, &ledger, true, Timestamp::UNIX_EPOCH);
            assert_eq!(entries.len(), written, "{entries:?}");
            for entry in entries {
                take(&mut ledger, Timestamp::UNIX_EPOCH, &entry).unwrap();
            }
        }
    }
}
