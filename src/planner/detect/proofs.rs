//! Whether `spot` is known to be able to wake a host. A wake that was seen to work is recorded as a
//! proof, which a failed wake or a change of the wake settings voids.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::operation::Operation;
use spot_model::{HostName, WolState};
use spot_policy::HostSettings;

use super::BOOT_MARGIN;
use crate::ledger::{Entry, LeaveCause, Presence};
use crate::reasons::{Facts, sender, wake_card};

/// A test wake requires this much silence before the first packet: the host may still have been
/// shutting down, or booting.
pub const SILENT_FOR: Duration = Duration::from_secs(60);
/// A host that wakes by a packet starts its kernel within this time, even after a long self-test.
const MAX_FIRMWARE_TIME: Duration = Duration::from_secs(360);
/// The part of `boot_within` that follows the start of the kernel. The remainder is allowed for the
/// firmware, if that is more than `MAX_FIRMWARE_TIME`.
const CLUSTER_JOIN_TIME: Duration = Duration::from_secs(240);

/// How soon after the first packet a host starts its kernel, if that packet is what wakes it.
fn kernel_starts_within(settings: &HostSettings) -> Duration {
    MAX_FIRMWARE_TIME.max(settings.boot_within.saturating_sub(CLUSTER_JOIN_TIME))
}

/// The entries that record what is proven by a host that `booted` after a wake by `spot`.
pub(super) fn woke(facts: &Facts<'_>, host: &HostName, booted: Timestamp) -> Vec<Entry> {
    // A host that was lost while `spot` was not watching may have had a power cut, and have started
    // when the power returned. That proves nothing.
    let off = facts.ledger.host(host).off;
    if off.is_some_and(|off| off.by == LeaveCause::Vanished && off.gone.is_none()) {
        return Vec::new();
    }

    // Its wake may have been given up or cancelled while it booted.
    let ended = facts.ledger.host(host).ended_wakes.possible_causes(booted);
    let cause = facts
        .ledger
        .waking(host)
        .into_iter()
        .chain(ended)
        .find(|wake| is_caused_by(facts, host, wake, booted));
    let Some(wake) = cause else { return Vec::new() };
    let Some(print) = &wake.fingerprint else { return Vec::new() };

    let mut entries = ways_tried(host, wake);
    entries.push(Entry::WakeProven { host: host.clone(), print: print.clone() });
    entries
}

/// Whether `wake` has caused the boot: the host was silent before it, and booted soon after the
/// first packet or command of the wake method that was tried last. A later boot may have been the
/// power button.
fn is_caused_by(facts: &Facts<'_>, host: &HostName, wake: &Operation, booted: Timestamp) -> bool {
    let was_silent =
        facts.ledger.host(host).off.is_none_or(|off| off.at + SILENT_FOR <= wake.since);
    let last_way = wake.ways.last().map_or(wake.since, |way| way.accepted_at.unwrap_or(way.since));

    // Most machines do not report when they booted. The time at which they first answer is used
    // instead, so they get their whole boot time.
    let starts_within = match facts.policy.host(host) {
        Some(settings) if facts.seen.is_machine(host) => settings.boot_within,
        // Outside a test, a late boot is more likely to be the power button.
        Some(settings) if facts.ledger.test_wakes.contains_key(host) => {
            kernel_starts_within(settings)
        }
        Some(_) | None => MAX_FIRMWARE_TIME,
    };

    let booted_in_time = booted + BOOT_MARGIN >= wake.since && booted <= last_way + starts_within;
    was_silent && booted_in_time && !wake.settings_changed
}

/// One entry for each method that a wake has tried. The last one has woken the host, and those
/// before it have not.
fn ways_tried(host: &HostName, wake: &Operation) -> Vec<Entry> {
    wake.ways
        .iter()
        .enumerate()
        .map(|(index, attempt)| Entry::WayTried {
            host: host.clone(),
            way: attempt.way.clone(),
            woke: index + 1 == wake.ways.len(),
        })
        .collect()
}

/// The entries that keep each host's proof in step with its policy. A proof becomes void when the
/// wake settings change, whatever `proven:` says. For a host without a proof, `proven: true` is
/// journaled as one for the present settings.
pub(super) fn settings_changed(facts: &Facts<'_>) -> Vec<Entry> {
    facts
        .policy
        .hosts()
        .iter()
        .filter_map(|(host, settings)| {
            let has_proof = facts.ledger.hosts.get(host)?.proof.is_some();
            let is_proven = facts.proven(host);
            if has_proof && !is_proven {
                let why = "its MAC address or `wake:` has changed".to_owned();
                Some(Entry::WakeUnproven { host: host.clone(), why })
            } else if is_proven && !has_proof {
                Some(Entry::WakeVouched { host: host.clone(), print: settings.wake_fingerprint() })
            } else {
                None
            }
        })
        .collect()
}

/// The hosts whose last report shows another state of their card than the ledger has.
pub(super) fn cards_changed(facts: &Facts<'_>) -> Vec<Entry> {
    let changed = |host: &HostName| {
        let card = wake_card::reported(facts, host)?;
        let known = &facts.ledger.host(host).card;
        // A report without the output of `ethtool` shows only that the card is there.
        let has_new_state = card.wol != known.wol && card.wol != WolState::Unknown;
        let is_news = card.name != known.name || has_new_state;
        is_news.then(|| Entry::WakeCardSeen {
            host: host.clone(),
            card: card.name.clone(),
            wol: card.wol,
        })
    };

    facts
        .policy
        .hosts()
        .keys()
        .filter(|host| !facts.is_always_on(host) && facts.seen.is_member(host))
        .filter_map(changed)
        .collect()
}

/// The hosts whose last wake failed for lack of a sender, and that can be reached again.
pub(super) fn senders_restored(facts: &Facts<'_>) -> Vec<Entry> {
    facts
        .ledger
        .hosts
        .iter()
        .filter(|(host, record)| {
            record.awaits_sender && sender::why_unreachable(facts, host).is_none()
        })
        .map(|(host, _)| Entry::SenderRestored { host: host.clone() })
        .collect()
}

/// What follows from a wake that failed, after so many `attempts`.
pub fn wake_failed(facts: &Facts<'_>, host: &HostName, why: &str, attempts: u32) -> Vec<Entry> {
    let ledger = facts.ledger;
    let record = ledger.host(host);
    let sent_nothing = ledger.waking(host).and_then(Operation::why_nothing_sent).is_some();
    // The check of the sender keeps the host on while such a failure lasts. If that check cannot
    // see the cause, only the loss of the proof does.
    let no_sender = sent_nothing && sender::why_unreachable(facts, host).is_some();
    let mut entries = vec![Entry::WakeFailed { host: host.clone(), attempts, no_sender }];

    // A lost host may have no power, and the state of an unseen one is unknown. The cluster rejects
    // one that returns with an old corosync.conf. None of these shows that it does not wake.
    let asleep = record.presence() == Presence::Off && facts.seen.quorate == Some(true);
    // Nor does a wake that a power cut has interrupted.
    let had_power = ledger.waking(host).is_none_or(|wake| ledger.power_back < Some(wake.since));
    if asleep
        && had_power
        && !no_sender
        && ledger.config_version <= record.config_version_at_leave
        && facts.proven(host)
    {
        let why = format!("a wake failed: {why}");
        entries.push(Entry::WakeUnproven { host: host.clone(), why });
    }

    if ledger.test_wakes.contains_key(host) {
        let hint =
            if sent_nothing { "" } else { "; if it is slow to start, raise its `boot_within`" };
        let why = format!("it failed: {why}{hint}");
        entries.push(Entry::TestWakeEnded { host: host.clone(), why });
    }
    entries
}
