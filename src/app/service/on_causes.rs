//! Journals for what each host is on whenever that changes, so that the week can say where the
//! hours went. No decision depends on these entries, and a restart writes them anew.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_model::{HostName, Mode};
use spot_planner::ledger::{Entry, Ledger, OnCause};
use spot_planner::plan::Plan;
use spot_planner::reasons::watts::while_on;
use spot_planner::status::week::{RESTATED_EVERY, on_cause};
use spot_policy::Policy;

/// The cause of each host that is on, and when it was journaled.
#[derive(Default)]
pub(super) struct OnCauses(BTreeMap<HostName, (Timestamp, OnCause)>);

impl OnCauses {
    /// The entries that are due.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "some hundred watts"
    )]
    pub fn changes(
        &mut self,
        (policy, plan): (&Policy, &Plan),
        ledger: &Ledger,
        mode: Mode,
        now: Timestamp,
    ) -> Vec<Entry> {
        self.0.retain(|host, (at, _)| {
            ledger.host(host).member && (*at..*at + RESTATED_EVERY).contains(&now)
        });
        let mut entries = Vec::new();
        for host in plan.desired.keys().filter(|host| ledger.host(host).member) {
            let cause = on_cause(plan, host, mode);
            if self.0.get(host).is_none_or(|(_, known)| !known.is_same_as(&cause)) {
                let watts = policy.host(host).and_then(|it| while_on(it, ledger.host(host)));
                let watts = watts.map(|watts| watts.round() as u32);
                entries.push(Entry::OnFor { host: host.clone(), cause, watts });
            }
        }
        entries
    }

    /// Notes those of `entries` that are its own, once they are on disk.
    pub fn journaled(&mut self, entries: &[Entry], now: Timestamp) {
        for entry in entries {
            if let Entry::OnFor { host, cause, .. } = entry {
                self.0.insert(host.clone(), (now, cause.clone()));
            }
        }
    }
}
