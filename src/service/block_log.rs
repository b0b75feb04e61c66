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
use spot_model::Question;
use spot_model::request::Move;
use spot_planner::facts::Blocked;
use spot_planner::ledger::{BlockKey, BlockRecord, Entry, Ledger};
use spot_planner::plan::Plan;

/// A block that keeps a host on is reported again after this time, and then daily.
const REPORTED_DAILY: Duration = Duration::from_secs(24 * 3600);

/// A refusal in the form of a block of the plan.
pub(super) fn as_block(refusal: &Refusal) -> Blocked {
    let BlockKey { code, host, guest } = BlockKey::of(refusal.code.into(), &refusal.request);
    Blocked {
        code,
        host,
        guest,
        part: None,
        nuance: None,
        until: refusal.until,
        sentence: refusal.sentence.clone(),
        remedy: refusal.remedy.clone(),
    }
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
    let subject = |block: &Blocked| (block.host.clone(), block.guest);
    let mut blocks: Vec<Blocked> =
        refusals.iter().filter(|refusal| !refusal.waiting).map(as_block).collect();
    let refused_now: BTreeSet<_> = blocks.iter().map(subject).collect();

    for (key, record) in ledger.blocked.iter() {
        let earlier = abandoned_power_off(key, refusals, ledger)
            .or_else(|| refusal_awaiting_answers(key, record, plan, now));
        if let Some(earlier) = earlier
            && !refused_now.contains(&subject(&earlier))
        {
            blocks.push(earlier);
        }
    }
    blocks
}

/// The refusal that ended the last power-off of a host, while the next attempt waits for answers.
fn abandoned_power_off(key: &BlockKey, refusals: &[Refusal], ledger: &Ledger) -> Option<Blocked> {
    let host = key.host.as_ref()?;
    let block = Blocked::declined(host, ledger.host(host).declined.as_ref()?);
    (block.key() == *key && gate_awaits_answers(refusals, key)).then_some(block)
}

/// A journaled refusal that has not run out, while the plan waits for answers about the same move.
fn refusal_awaiting_answers(
    key: &BlockKey,
    record: &BlockRecord,
    plan: &Plan,
    now: Timestamp,
) -> Option<Blocked> {
    let host = key.host.as_ref()?;
    let (remedy, until) = record.advice.clone()?;
    if until.is_some_and(|until| until <= now) {
        return None;
    }

    let is_same_move = |purpose: &Move| match purpose.guest() {
        Some(guest) => key.guest == Some(guest),
        None => purpose.host() == host,
    };
    let awaits_answers = plan
        .moves
        .iter()
        .any(|planned| planned.requests.is_empty() && is_same_move(&planned.purpose));
    let is_in_plan = plan.blocked.iter().any(|block| block.key() == *key);
    if !awaits_answers || is_in_plan {
        return None;
    }

    let BlockKey { code, host, guest } = key.clone();
    let sentence = record.sentence.clone();
    Some(Blocked { code, host, guest, part: None, nuance: None, until, sentence, remedy })
}

/// Whether the safety check waits for answers about the same request.
fn gate_awaits_answers(refusals: &[Refusal], key: &BlockKey) -> bool {
    refusals
        .iter()
        .any(|refusal| refusal.waiting && BlockKey::of(key.code.clone(), &refusal.request) == *key)
}

/// Whether the plan waits for answers about the same host or guest.
fn plan_awaits_answers(plan: &Plan, key: &BlockKey) -> bool {
    key.guest.is_some_and(|guest| plan.questions.contains(&Question::Guest(guest)))
        || key.host.as_ref().is_some_and(|host| plan.awaits(&Move::PowerOff(host.clone())))
}

/// The entries that record every change.
pub(super) fn changes(
    plan: &Plan,
    refusals: &[Refusal],
    ledger: &Ledger,
    is_observation_complete: bool,
    now: Timestamp,
) -> Vec<Entry> {
    let mut current: BTreeMap<BlockKey, BTreeSet<String>> = BTreeMap::new();
    for block in &plan.blocked {
        current.entry(block.key()).or_default().insert(block.sentence.clone());
    }

    let mut entries = Vec::new();
    for (key, sentences) in &current {
        let sentence = sentences.iter().cloned().collect::<Vec<_>>().join("; ");
        match ledger.blocked.get(key) {
            Some(record) if key.code.is_reported_once() || record.sentence == sentence => {
                entries.extend(daily_reminder(key, sentence, record, now));
            }
            Some(_) | None => entries.push(first_report(key, sentence, refusals)),
        }
    }

    if !is_observation_complete {
        return entries;
    }
    for (key, record) in ledger.blocked.iter() {
        let is_lifted = !current.contains_key(key)
            && !plan_awaits_answers(plan, key)
            && !gate_awaits_answers(refusals, key);
        if is_lifted {
            let BlockKey { code, host, guest } = key.clone();
            let sentence = record.sentence.clone();
            entries.push(Entry::BlockLifted { code, host, guest, sentence });
        }
    }
    entries
}

/// The entry for a block that is new, or whose sentence has changed.
fn first_report(key: &BlockKey, sentence: String, refusals: &[Refusal]) -> Entry {
    let BlockKey { code, host, guest } = key.clone();
    let refusal =
        refusals.iter().find(|refusal| !refusal.waiting && as_block(refusal).key() == *key);
    match refusal.cloned() {
        Some(Refusal { request, remedy, until, .. }) => {
            Entry::Refused { request, clause: code, sentence, advice: Some((remedy, until)) }
        }
        None => Entry::Blocked { code, host, guest, sentence, for_seconds: None },
    }
}

/// A block that keeps a host on is reported again every day, because its owner pays for it.
fn daily_reminder(
    key: &BlockKey,
    sentence: String,
    record: &BlockRecord,
    now: Timestamp,
) -> Option<Entry> {
    if !key.code.keeps_on() || now < record.reported_at + REPORTED_DAILY {
        return None;
    }
    let BlockKey { code, host, guest } = key.clone();
    let for_seconds = u64::try_from(now.duration_since(record.since).as_secs()).ok();
    Some(Entry::Blocked { code, host, guest, sentence, for_seconds })
}

#[cfg(test)]
mod tests {
    use spot_messages::BlockCode;
    use spot_model::HostName;
    use spot_model::request::Request;
    use spot_planner::detect::apply;
    use spot_planner::facts::blocked;
    use spot_planner::ledger::DeclinedPowerOff;

    use super::*;

    #[test]
    fn only_a_refusal_that_ended_a_way_off_and_was_not_lifted_stands_while_the_next_try_waits() {
        let host = HostName::from("host3");
        let now = Timestamp::UNIX_EPOCH;
        let code = BlockCode::Evidence;
        let request = Request::PowerOff { host: host.clone() };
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
        let sentence = String::new();
        let mut ledger = Ledger::default();
        let clause = code.clone();
        let advice = Some((Default::default(), None));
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

    /// The entries for this block over three days, with a turn every hour.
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
