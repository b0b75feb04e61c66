//! Whether a person is logged in to a host, as its reports show it.
//!
//! The safety check reads the report of a host before any guest leaves it, so a login is known by
//! then. While one lasts, the plan has the report read again.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::HostName;
use spot_policy::Inhibitor;

use crate::facts::Facts;
use crate::ledger::Entry;

/// A login delays a sleep for this long after it was first seen. Then it counts as forgotten.
pub const LOGIN_COUNTS_FOR: Duration = Duration::from_hours(24);

/// Since when somebody has been logged in to `host`, if that matters for its sleep.
pub fn since(facts: &Facts<'_>, host: &HostName) -> Option<Timestamp> {
    if matters(facts, host) { facts.ledger.host(host).login_since } else { None }
}

fn matters(facts: &Facts<'_>, host: &HostName) -> bool {
    let settings = facts.policy.host(host);
    !facts.is_always_on(host)
        && settings.is_some_and(|settings| !settings.uninhibited.contains(&Inhibitor::Logins))
}

/// The hosts whose newest report says something else than the journal.
pub(crate) fn changed(facts: &Facts<'_>) -> Vec<Entry> {
    let mut entries = Vec::new();
    for (host, observed) in &facts.seen.logins {
        let record = facts.ledger.host(host);
        let is_of_this_boot = record.member && record.since <= Some(observed.at);
        let logged_in = observed.is_anybody_in && matters(facts, host);
        if is_of_this_boot && logged_in != record.login_since.is_some() {
            entries.push(Entry::LoginsChanged { host: host.clone(), logged_in });
        }
    }
    entries
}
