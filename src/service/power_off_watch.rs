//! Abandons a host's power-off when the safety check refuses it, or after 20 minutes of waiting.
//!
//! Either case leaves one record in the journal, with the cause and the time of the next attempt. A
//! refusal that is based on the members' reports is not checked again for a while, because each
//! report runs dozens of commands on its host. A user's command, or a change in the facts behind
//! the refusal, starts the next attempt sooner. A refusal that needed no reports is simply checked
//! again in the next turn. If guests were stopped in vain, the next attempt is hours away.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_gate::Ruling;
use spot_messages::{BlockCode, about, advice};
use spot_model::request::{Move, Request};
use spot_model::{HostName, Observation, Question};
use spot_planner::facts::{Blocked, blocked};
use spot_planner::ledger::{AttemptKind, DeclinedPowerOff, Entry, Ledger, POWER_OFF_WAITS_AT_MOST};
use spot_planner::plan::{Plan, fingerprint};

use super::block_log;

/// For this long after a refusal, the owner is likely to be removing its cause, and the host should
/// go off soon after that.
const QUICK_RETRY_PERIOD: Duration = Duration::from_secs(900);

#[derive(Default)]
pub(super) struct PowerOffWatch {
    /// Since when the power-off of each host has been waiting.
    pub waits: BTreeMap<HostName, Timestamp>,
}

impl PowerOffWatch {
    /// Removes from the plan every power-off that is abandoned in this turn, and returns the
    /// entries that record it.
    pub fn abandon_stalled(
        &mut self,
        plan: &mut Plan,
        ruling: &Ruling,
        seen: &Observation,
        ledger: &Ledger,
        now: Timestamp,
    ) -> Vec<Entry> {
        let mut waiting = std::mem::take(&mut plan.waits);
        let mut abandoned: BTreeMap<HostName, Blocked> = BTreeMap::new();
        for refusal in &ruling.refusals {
            let Request::PowerOff { host } = &refusal.request else { continue };
            let block = block_log::as_block(refusal);
            if refusal.waiting {
                waiting.insert(host.clone(), evidence_block(block));
            } else if refusal.costly {
                abandoned.insert(host.clone(), block);
            } else {
                waiting.insert(host.clone(), block);
            }
        }

        // The waiting time keeps counting while an answer is missing or is being read again.
        let awaits_answers =
            |host: &HostName| !seen.is_complete() || plan.awaits(&Move::PowerOff(host.clone()));
        self.waits.retain(|host, _| waiting.contains_key(host) || awaits_answers(host));
        for (host, block) in waiting {
            let since = *self.waits.entry(host.clone()).or_insert(now);
            if now < since + POWER_OFF_WAITS_AT_MOST {
                continue;
            }
            if waiting_costs_the_owner(ledger, &host) {
                let in_vain = blocked!("rest_in_vain", host, why = block.sentence);
                abandoned.insert(host, in_vain);
            } else if block.code == BlockCode::Evidence {
                abandoned.insert(host, block);
            }
        }

        let mut entries = Vec::new();
        for (host, block) in abandoned {
            self.waits.remove(&host);
            plan.transitions.sleeping.remove(&host);
            let declined = declined_power_off(&host, block, seen, ledger, now);
            entries.push(Entry::PowerOffDeclined { host, declined });
        }
        entries
    }

    /// Whether a host was refused so recently that the cause may be removed at any moment.
    pub fn recently_refused(ledger: &Ledger, now: Timestamp) -> bool {
        ledger
            .hosts
            .values()
            .filter_map(|record| record.declined.as_ref())
            .any(|declined| now < declined.since + QUICK_RETRY_PERIOD)
    }
}

/// When a command asked for another attempt to power `host` off, if none was declined since.
pub(super) fn retry_requested_at(ledger: &Ledger, host: &HostName) -> Option<Timestamp> {
    let record = ledger.host(host);
    let declined = record.declined.as_ref()?;
    let requested = record.down_since().max(ledger.test_wakes.get(host).copied())?;
    (declined.since < requested).then_some(requested)
}

/// Removes the hosts' reports from before a command that asks for another attempt. The safety check
/// then asks for new ones, and does not repeat its refusal because of the old ones.
pub(super) fn drop_reports_before_retry(seen: &mut Observation, ledger: &Ledger) {
    let retries = ledger.hosts.keys().filter_map(|host| retry_requested_at(ledger, host));
    let Some(requested) = retries.filter(|at| *at <= seen.at.civil).max() else { return };

    seen.answers.retain(|question, read| {
        let is_report = matches!(question, Question::Evidence(_) | Question::ReportedGuests(_));
        !is_report || requested <= read.asked.civil
    });
}

/// Why the power-off of `host` was abandoned, and when it is tried again.
fn declined_power_off(
    host: &HostName,
    block: Blocked,
    seen: &Observation,
    ledger: &Ledger,
    now: Timestamp,
) -> DeclinedPowerOff {
    // If guests were stopped or hooks have run, no facts are recorded: undoing that would change
    // those facts and trigger a new attempt at once.
    let rests_on = if waiting_costs_the_owner(ledger, host) {
        None
    } else {
        Some(fingerprint(host, seen, ledger))
    };

    let mut declined = DeclinedPowerOff {
        code: block.code,
        why: block.sentence,
        remedy: block.remedy,
        rests_on,
        ..DeclinedPowerOff::after(ledger.host(host).declined.as_ref(), now)
    };
    if ledger.stopped_for_power_off(host).is_some() {
        declined.again = declined.pause_ends(AttemptKind::DrainWithStops);
    }
    declined
}

/// Whether the owner is without something while the power-off of `host` waits: guests that were
/// stopped for it, or what its `before_off` has taken away.
fn waiting_costs_the_owner(ledger: &Ledger, host: &HostName) -> bool {
    ledger.stopped_for_power_off(host).is_some() || ledger.host(host).prepares_sleep()
}

/// The block to report if the answers that the safety check needs never match the observation.
fn evidence_block(refused: Blocked) -> Blocked {
    let (sentence, remedy) =
        advice!(REFUSALS, "never_fits", length = about(POWER_OFF_WAITS_AT_MOST));
    Blocked { code: BlockCode::Evidence, sentence, remedy: remedy.into(), ..refused }
}
