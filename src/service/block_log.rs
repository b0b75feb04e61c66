//! Reports every block once: entries for blocks that are new, changed or gone since they were last
//! journaled.
//!
//! A block that comes and goes would fill the journal and hide what matters. So no block counts as
//! lifted while the observation is incomplete, while the gate only waits for new answers about the
//! same request, or while the plan waits for answers about the same host or guest.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_gate::Refusal;
use spot_model::request::Move;
use spot_model::{HostName, Question};
use spot_planner::ledger::{BlockKey, BlockRecord, Entry, Ledger};
use spot_planner::plan::Plan;
use spot_planner::reasons::Blocked;

/// A block that keeps a host on is reported again after this time, and then daily.
const REPORTED_DAILY: Duration = Duration::from_secs(24 * 3600);

/// A refusal in the form of a block of the plan.
pub(super) fn blocked(refusal: &Refusal) -> Blocked {
    let BlockKey { code, host, guest } = BlockKey::of(refusal.code.into(), &refusal.request);
    let (sentence, remedy) = (refusal.sentence.clone(), refusal.remedy.clone());
    Blocked { code, host, guest, part: None, until: refusal.until, sentence, remedy }
}

/// The refusals that currently apply: those of this turn, and those reported earlier while the plan
/// waits for answers about the same move. A refusal that made the service abandon a power-off also
/// applies until the safety check has its answers. Any other is dropped once the request reaches
/// the safety check again.
pub(super) fn refusals(
    plan: &Plan,
    refusals: &[Refusal],
    ledger: &Ledger,
    now: Timestamp,
) -> Vec<Blocked> {
    let reported = ledger.blocked.iter().filter_map(|(key, standing)| {
        let (BlockKey { code, host, guest }, on) = (key.clone(), key.host.as_ref()?);
        let declined = ledger.host(on).declined.as_ref().map(|it| Blocked::declined(on, it));
        if let Some(last) = declined.filter(|it| it.key() == *key && waits(refusals, key)) {
            return Some(last);
        }
        let (remedy, until) =
            standing.advice.clone().filter(|(_, until)| until.is_none_or(|at| now < at))?;
        let its =
            |purpose: &Move| purpose.guest().map_or(purpose.host() == on, |it| Some(it) == guest);
        let awaits = plan.moves.iter().any(|one| one.requests.is_empty() && its(&one.purpose));
        let logged = plan.blocked.iter().any(|one| one.key() == *key);
        (awaits && !logged).then(|| Blocked {
            code,
            host,
            guest,
            part: None,
            until,
            sentence: standing.sentence.clone(),
            remedy,
        })
    });
    let mut all = Vec::from_iter(refusals.iter().filter(|one| !one.waiting).map(blocked));
    let judged: BTreeSet<_> = all.iter().map(|one| (one.host.clone(), one.guest)).collect();
    all.extend(reported.filter(|one| !judged.contains(&(one.host.clone(), one.guest))));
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
    let asked = |host: &HostName| plan.awaits(&Move::PowerOff(host.clone()));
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
        let same =
            |standing: &&BlockRecord| key.code.is_reported_once() || standing.sentence == sentence;
        let refusal = refusals.iter().find(|one| !one.waiting && blocked(one).key() == *key);
        let BlockKey { code, host, guest } = key.clone();
        entries.push(match (ledger.blocked.get(key).filter(same), refusal.cloned()) {
            // A block that has kept a host on for this long is reported again, because its owner
            // pays for it.
            (Some(standing), _)
                if code.keeps_on() && at >= standing.reported_at + REPORTED_DAILY =>
            {
                let for_seconds = u64::try_from(at.duration_since(standing.since).as_secs()).ok();
                Entry::Blocked { code, host, guest, sentence, for_seconds }
            }
            (Some(_), _) => continue,
            (None, Some(Refusal { request, remedy, until, .. })) => {
                Entry::Refused { request, clause: code, sentence, advice: Some((remedy, until)) }
            }
            (None, None) => Entry::Blocked { code, host, guest, sentence, for_seconds: None },
        });
    }
    let gone = |key: &BlockKey| whole && !now.contains_key(key) && !awaited(key);
    for (key, standing) in ledger.blocked.iter().filter(|(key, _)| gone(key)) {
        let BlockKey { code, host, guest } = key.clone();
        entries.push(Entry::BlockLifted { code, host, guest, sentence: standing.sentence.clone() });
    }
    entries
}

#[cfg(test)]
mod tests {
    use spot_messages::BlockCode;
    use spot_model::request::Request;
    use spot_planner::detect::apply;
    use spot_planner::ledger::DeclinedPowerOff;
    use spot_planner::reasons::blocked;

    use super::*;

    #[test]
    fn only_a_refusal_that_ended_a_way_off_and_was_not_lifted_stands_while_the_next_try_waits() {
        let (host, now) = (HostName::from("host3"), Timestamp::UNIX_EPOCH);
        let (code, request) = (BlockCode::Evidence, Request::PowerOff { host: host.clone() });
        let waiting = [Refusal {
            purpose: Move::PowerOff(host.clone()),
            request: request.clone(),
            clause: "evidence",
            code: "evidence",
            sentence: String::new(),
            remedy: Default::default(),
            until: None,
            waiting: true,
            costly: false,
        }];
        let declined =
            DeclinedPowerOff { code: code.clone(), ..DeclinedPowerOff::after(None, now) };
        let (sentence, mut ledger) = (String::new(), Ledger::default());
        let (clause, advice) = (code.clone(), Some((Default::default(), None)));
        let refused = Entry::Refused { request, clause, sentence: sentence.clone(), advice };
        let declined = Entry::PowerOffDeclined { host: host.clone(), declined };
        let lifted = Entry::BlockLifted { code, host: Some(host), guest: None, sentence };
        for (entry, shown) in [(refused, 0), (declined, 1), (lifted, 0)] {
            apply(&mut ledger, now, &entry).unwrap();
            assert_eq!(
                refusals(&Plan::default(), &waiting, &ledger, now).len(),
                shown,
                "after {entry:?}"
            );
        }
    }

    /// The entries for this block over three days, with a look every hour.
    fn describe(blocked: &Blocked) -> Vec<Option<u64>> {
        let mut ledger = Ledger::default();
        let mut logged = Vec::new();
        for hour in 0..=60 {
            let at = Timestamp::UNIX_EPOCH + Duration::from_secs(1_000_000 + 3600 * hour);
            let plan = Plan { blocked: vec![blocked.clone()], ..Plan::default() };
            for entry in changes(&plan, &[], &ledger, true, at) {
                apply(&mut ledger, at, &entry).unwrap();
                let Entry::Blocked { for_seconds, .. } = entry else { panic!("{entry:?}") };
                logged.push(for_seconds.map(|seconds| seconds / 3600));
            }
        }
        logged
    }

    #[test]
    fn a_block_that_keeps_a_host_on_is_repeated_daily() {
        let host = HostName::from("host2");
        assert_eq!(describe(&blocked!("backup_running", host)), [None, Some(24), Some(48)]);
        assert_eq!(describe(&blocked!("host_frozen", host)), [None]);
    }
}
