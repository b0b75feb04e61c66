//! The wakes for backups that `upkeep` implies. They depend on PVE's jobs and guests, so the service
//! puts them into the policy in force. From then on they count like a `for_backups`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::{HostName, Tier};

use super::{ForBackups, Policy, Rule};

impl Policy {
    /// This policy with wakes of these hosts for the backups to each storage; `None` if it has them
    /// already.
    pub fn with_upkeep_backups(
        &self,
        hosts_by_storage: &BTreeMap<&str, BTreeSet<&HostName>>,
    ) -> Option<Policy> {
        let rule = |(storage, hosts): (&&str, &BTreeSet<&HostName>)| {
            let hosts = hosts.iter().filter(|host| self.leaves_to_upkeep(host, storage));
            Rule {
                name: phrase!(REASONS, "window/upkeep", storage),
                hosts: hosts.map(|host| (*host).clone()).collect(),
                for_backups: Some(ForBackups {
                    storage: storage.to_string(),
                    before: Duration::ZERO,
                }),
                ..Rule::default()
            }
        };

        let upkeep_backups: Vec<Rule> =
            hosts_by_storage.iter().map(rule).filter(|rule| !rule.hosts.is_empty()).collect();
        (upkeep_backups != self.upkeep_backups).then(|| Policy { upkeep_backups, ..self.clone() })
    }

    /// Whether `host` may be woken for the backups to `storage`, and no `for_backups` does that.
    pub fn leaves_to_upkeep(&self, host: &HostName, storage: &str) -> bool {
        let may_be_woken = self.host(host).is_some_and(|settings| {
            settings.upkeep && settings.tier != Tier::Low && settings.can_wake()
        });
        may_be_woken && !self.is_on_for_backups(host, storage)
    }

    /// The rules in the files, and those that `upkeep` implies.
    pub fn rules_with_upkeep(&self) -> impl Iterator<Item = &Rule> {
        self.rules.iter().chain(&self.upkeep_backups)
    }

    /// How a sentence names the policy with this `name`.
    pub fn title_of(&self, name: &str) -> String {
        if self.upkeep_backups.iter().any(|rule| rule.name == name) {
            name.to_owned()
        } else {
            phrase!(REASONS, "window", policy = name)
        }
    }

    /// Whether `host` is on at some time from `from` to `until`, by its tier or by a window.
    pub fn is_on_between(&self, host: &HostName, from: Timestamp, until: Timestamp) -> bool {
        self.host(host).is_none_or(|settings| settings.tier == Tier::Low)
            || self.opening(host, from, &[]).is_some()
            || self.next_opening(host, from, &[]).is_some_and(|(_, next)| next.opens <= until)
    }
}
