//! Whether the proposed policy lets `spot` wake hosts for their scrubs and certificates.

use spot_model::Tier;

use super::answers::{Answers, HostHours};
use super::draft::Draft;
use super::home::Home;
use super::needs::answered_hours;

/// Whether any host is known to have a ZFS pool or a certificate. One that is off cannot be asked,
/// and is assumed to be like the others.
pub fn matters(home: &Home) -> bool {
    let seen = &home.findings.seen;
    let known = |host| &home.setting.ledger.host(host).upkeep.health;
    seen.hosts.keys().any(|host| known(host).updated_by(seen, host).has_chores())
}

/// Writes `upkeep` for the hosts that sleep. Only an answer replaces what the owner has written.
pub(super) fn write(draft: &mut Draft, home: &Home, answers: &Answers) {
    let matters = matters(home);
    for (host, settings) in home.policy.hosts() {
        let sleeps = settings.tier != Tier::Low
            && home.findings.seen.hosts.get(host).is_some_and(|seen| seen.listed);
        if !sleeps {
            continue;
        }

        let Some(entry) = draft.host(host) else { continue };
        // Without a window, nothing else would have the host on for its chores.
        let loses_windows = answered_hours(home, answers, host) == Some(HostHours::OnDemand);
        let is_open = answers.takes_proposal && !home.settled_hosts.contains(host);
        if let Some(answer) = answers.upkeep {
            entry.keys.insert("upkeep".into(), answer.into());
        } else if matters && (is_open || loses_windows) {
            entry.keys.entry("upkeep".into()).or_insert(true.into());
        }
    }
}
