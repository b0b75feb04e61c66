//! The wakes for backups that `upkeep` implies. They depend on PVE's jobs and guests, so the service
//! puts them into the policy in force. From then on they count like a `for_backups`.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_messages::phrase;
use spot_model::{HostName, NeededHosts, Tier};

use super::{ForBackups, Policy, Rule};

impl Policy {
    /// This policy with wakes of these hosts for the backups to each storage; `None` if it has them
    /// already.
    pub fn with_upkeep_backups(
        &self,
        by_storage: &BTreeMap<&str, NeededHosts<'_>>,
    ) -> Option<Policy> {
        let rule = |(storage, needed): (&&str, &NeededHosts<'_>)| {
            let hosts = needed.hosts.iter().filter(|host| self.leaves_to_upkeep(host, storage));
            Rule {
                name: phrase!(REASONS, "window/upkeep", job = needed.jobs.join(" or ")),
                hosts: hosts.map(|host| (*host).clone()).collect(),
                for_backups: Some(ForBackups {
                    storage: storage.to_string(),
                    before: Duration::ZERO,
                }),
                ..Rule::default()
            }
        };

        let upkeep_backups: Vec<Rule> =
            by_storage.iter().map(rule).filter(|rule| !rule.hosts.is_empty()).collect();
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
        if self.is_upkeep(name) {
            name.to_owned()
        } else {
            phrase!(REASONS, "window", policy = name)
        }
    }

    /// Whether `upkeep` implies the policy with this `name`.
    pub fn is_upkeep(&self, name: &str) -> bool {
        self.upkeep_backups.iter().any(|rule| rule.name == name)
    }
}
