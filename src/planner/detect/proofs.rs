//! Whether a host is known to wake: what proves it, and what voids the proof.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::reason;
use spot_model::{HostName, WolState};
use spot_policy::Host;

use super::BOOT_MARGIN;
use super::effects::TEN_MINUTES;
use crate::ledger::{AttemptKind, Entry, Presence};
use crate::reasons::{Facts, wake_card};

/// A test wake requires this much silence before the first packet: the host may still have been
/// shutting down, or booting.
pub const SILENT_FOR: Duration = Duration::from_secs(60);
/// A host that wakes by a packet starts its kernel within this time, even after a long self-test.
const STARTS_WITHIN: Duration = Duration::from_secs(360);

/// The host woke by our packet if it was silent before and booted soon after the first one, even if
/// the wake was given up since. After that it may have been the power button.
pub(super) fn woke(facts: &Facts<'_>, host: &HostName, booted: Timestamp) -> Vec<Entry> {
    let wake = facts.ledger.waking(host);
    let record = facts.ledger.host(host);
    let by_first = wake.and_then(|wake| {
        let silent = record.off.is_none_or(|off| off.at + SILENT_FOR <= wake.since);
        let turn = wake.ways.last().map(|tried| tried.accepted_at.unwrap_or(tried.since));
        // Most machines do not report when they booted. The time at which they first answer is used
        // instead, so they get their whole boot time.
        let slow = facts.policy.host(host).filter(|_| facts.seen.is_machine(host));
        let within = slow.map_or(STARTS_WITHIN, |settings| settings.boot_within);
        let after =
            booted + BOOT_MARGIN >= wake.since && booted <= turn.unwrap_or(wake.since) + within;
        wake.fingerprint.clone().filter(|_| silent && after && !wake.settings_changed)
    });
    // A wake is given up after ten minutes.
    let failed = record.failure(AttemptKind::Wake);
    let failed = failed.filter(|failed| booted + TEN_MINUTES <= failed.at + STARTS_WITHIN);
    let settings = facts.policy.host(host).filter(|_| failed.is_some());
    let taken = facts.ledger.policy_in_force_since();
    let mixed = wake.is_some_and(|wake| wake.settings_changed);
    let late =
        settings.filter(|_| !mixed && taken <= record.last_wake_packet).map(Host::wake_fingerprint);
    let tried = if by_first.is_some() { tried(facts, host) } else { Vec::new() };
    let print = by_first.or(late);
    let proof = print.map(|print| Entry::WakeProven { host: host.clone(), print });
    tried.into_iter().chain(proof).collect()
}

/// The last way of the open wake has woken the host, and those before it have not.
fn tried(facts: &Facts<'_>, host: &HostName) -> Vec<Entry> {
    let wake = facts.ledger.waking(host);
    let ways = wake.map_or(&[][..], |wake| &wake.ways);
    let tried = ways.iter().zip(1..).map(|(tried, nth)| Entry::WayTried {
        host: host.clone(),
        way: tried.way.clone(),
        woke: nth == ways.len(),
    });
    tried.collect()
}

/// A proof is valid for the wake settings it was made with, whatever `proven:` says. That key
/// covers the present settings, until a wake fails or they change.
pub(super) fn settings_changed(facts: &Facts<'_>) -> Vec<Entry> {
    let changed = |(host, settings): (&HostName, &Host)| {
        let (record, print) = (facts.ledger.hosts.get(host)?, settings.wake_fingerprint());
        match (record.proof.is_some(), facts.proven(host)) {
            (true, false) => {
                Some(Entry::WakeUnproven { host: host.clone(), why: reason!("over/ways") })
            }
            (false, true) => Some(Entry::WakeVouched { host: host.clone(), print }),
            (true, true) | (false, false) => None,
        }
    };
    facts.policy.hosts().iter().filter_map(changed).collect()
}

/// The hosts whose last report shows another state of their card than the ledger has.
pub(super) fn cards_changed(facts: &Facts<'_>) -> Vec<Entry> {
    let changed = |host: &HostName| {
        let card = wake_card::reported(facts, host)?;
        let known = &facts.ledger.host(host).card;
        let is_renamed = card.wol != WolState::Unknown && card.name != known.name;
        (card.wol != known.wol || is_renamed).then(|| Entry::WakeCardSeen {
            host: host.clone(),
            card: card.name.clone(),
            wol: card.wol,
        })
    };
    facts
        .policy
        .hosts()
        .keys()
        .filter(|host| !facts.is_always_on(host))
        .filter_map(changed)
        .collect()
}

/// What follows from a wake that failed, after so many `attempts`.
pub fn wake_failed(facts: &Facts<'_>, host: &HostName, why: &str, attempts: u32) -> Vec<Entry> {
    let (ledger, record) = (facts.ledger, facts.ledger.host(host));
    let mut entries = vec![Entry::WakeFailed { host: host.clone(), attempts }];
    // A lost host may have no power, and the state of an unseen one is unknown. The cluster rejects
    // one that returns with an old corosync.conf. None of these shows that it does not wake.
    let asleep = record.presence() == Presence::Off && facts.seen.quorate == Some(true);
    if asleep && ledger.config_version <= record.config_version_at_leave && facts.proven(host) {
        let why = reason!("over/wake_failed", why);
        entries.push(Entry::WakeUnproven { host: host.clone(), why });
    }
    if ledger.test_wakes.contains_key(host) {
        entries.push(Entry::TestWakeEnded { host: host.clone(), why: reason!("over/failed", why) });
    }
    entries
}
