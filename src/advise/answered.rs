//! The answers that change the home itself, so that everything else is calculated from the result:
//! the hours and the tier of a host, and where the QDevice's server runs. Also finds the answers that an earlier
//! advice has left in the policy.

use std::time::Duration;

use serde_yaml::Value;
use spot_messages::{list, phrase};
use spot_model::{HostName, Tier, Vmid};

use super::answers::{Answers, HostHours, QnetdPlace};
use super::draft::{DraftEntry, flow, items, single};
use super::home::{Home, host_of_spot, macs_of};
use super::savings::MEDIUM_WATTS;
use super::suggestion::Suggestion;

/// The keys of a host that have no effect while it is always on.
const KEYS_OF_SLEEPERS: [&str; 3] = ["knock", "idle", "upkeep"];

impl Home {
    /// The home from which the advice for these answers is made.
    pub fn with_answers(&self, answers: &Answers) -> Result<Home, String> {
        let mut home = self.clone();
        for (host, settings) in self.policy.hosts() {
            let hours = self.hours_after(answers, host);
            let tier = match hours {
                HostHours::Unchanged => continue,
                HostHours::AlwaysOn => Tier::Low,
                // The quorum keeps a host of this tier on only if no other one will do.
                HostHours::OnDemand => Tier::High,
                _ if settings.tier == Tier::Low => Tier::Medium,
                HostHours::History | HostHours::Off { .. } | HostHours::On(_) => settings.tier,
            };

            home.untouched_hosts.remove(host);
            home.new_hours.insert(host.clone(), hours);
            if tier != settings.tier {
                home.set_tier(host, tier, answers);
            }
        }

        if let Some(place) = answers.qnetd_place(self) {
            home.set_qnetd(place);
        }

        let text = home.draft.text();
        if text == self.draft.text() {
            return Ok(home);
        }

        home.notes.extend(self.draft.notes_on_comments_missing_in(&text));
        home.policy = home.draft.policy()?;
        let needs_always_on = home.findings.seen.standalone.is_none();
        if needs_always_on && home.always_on().is_empty() && !self.always_on().is_empty() {
            let hosts = list(self.always_on());
            return Err(format!("one host must always be on; keep that for one of {hosts}"));
        }

        home.update_forecasts();
        Ok(home)
    }

    /// The hours that the owner has given a host, or else those that are suggested. If they leave
    /// no time that is worth a boot, the host is on demand.
    fn hours_after(&self, answers: &Answers, host: &HostName) -> HostHours {
        let answered = answers.hours.get(host).cloned();
        let hours = answered.unwrap_or_else(|| Suggestion::of(self, answers, host).hours);

        let HostHours::Off { days, from, until } = hours else { return hours };
        let (windows, _) = days.windows_around(from, until, self.min_on(host));
        if windows.is_empty() { HostHours::OnDemand } else { hours }
    }

    pub(super) fn min_on(&self, host: &HostName) -> Duration {
        self.policy.host(host).map(|settings| settings.min_on).unwrap_or_default()
    }

    /// Whether this run gives `host` other hours than the present policy does, or its first ones.
    pub fn has_new_hours(&self, host: &HostName) -> bool {
        self.new_hours.contains_key(host)
    }

    fn set_tier(&mut self, host: &HostName, tier: Tier, answers: &Answers) {
        let assumes_watts = answers.tariff.assumes_watts(self, host);
        let was_always_on = self.always_on().contains(&host);
        let can_wake = self.policy.host(host).is_some_and(|settings| settings.can_wake());
        let macs = if can_wake { None } else { macs_of(&self.findings, host) };

        let Some(DraftEntry { keys, has_assumed_watts, .. }) = self.draft.host(host) else {
            return;
        };
        keys.insert("tier".into(), tier.to_string().into());

        // The assumed watts follow from the tier.
        if assumes_watts && std::mem::take(has_assumed_watts) {
            keys.shift_remove("watts");
        }
        // On demand means `tier: high`, but does not make the host draw more.
        if assumes_watts && tier == Tier::High && !keys.contains_key("watts") {
            keys.insert("watts".into(), MEDIUM_WATTS.into());
            *has_assumed_watts = true;
        }

        if was_always_on {
            if let Some(macs) = macs {
                keys.insert("mac".into(), macs);
            }
            self.settled_hosts.remove(host);
        } else if tier == Tier::Low {
            let removed: Vec<_> = KEYS_OF_SLEEPERS
                .into_iter()
                .filter_map(|key| {
                    keys.shift_remove(key).map(|value| format!("`{key}: {}`", flow(&value)))
                })
                .collect();
            let removed = list(removed);
            if !removed.is_empty() {
                self.notes.push(format!("{host} is always on, so it no longer has {removed}."));
            }

            let policies = self.draft.remove_from_policies(host, |_| true);
            let names = list(policies.iter().map(|policy| format!("`{}`", policy.name())));
            if !names.is_empty() {
                self.notes.push(format!("{host} is always on, so it is removed from {names}."));
            }
        }
    }

    fn set_qnetd(&mut self, place: QnetdPlace) {
        let settings = &mut self.draft.settings;
        let value: Value = match place {
            QnetdPlace::Outside => "outside".into(),
            QnetdPlace::Guest(vmid) => vmid.0.into(),
            QnetdPlace::Host(host) => {
                if let Some(quorum) = settings.get_mut("quorum").and_then(Value::as_mapping_mut) {
                    quorum.shift_remove("qnetd");
                }
                let Some(entry) = self.draft.host(&host) else { return };
                let mut serves = entry.keys.get("serves").map(items).unwrap_or_default();
                if !serves.contains(&single("qnetd", true)) {
                    serves.push(single("qnetd", true));
                }
                entry.keys.insert("serves".into(), serves.into());
                return;
            }
        };

        settings.entry("quorum".into()).or_insert(Value::Null)["qnetd"] = value;
    }

    /// Whether the cluster has a QDevice, and the policy does not say where its server runs.
    pub fn lacks_qnetd(&self) -> bool {
        self.has_qdevice() && !self.policy.locates_qnetd()
    }

    /// The host or guest that is known to have this IP address.
    pub fn at_address(&self, address: &str) -> Option<QnetdPlace> {
        let seen = &self.findings.seen;
        let host = self
            .findings
            .cluster
            .nodes
            .iter()
            .find(|node| node.address.as_deref() == Some(address))
            .and_then(|node| seen.hosts.iter().find(|(_, host)| host.node == node.node));
        if let Some((host, _)) = host {
            return Some(QnetdPlace::Host(host.clone()));
        }

        let address = address.parse().ok()?;
        let has_address = |vmid: &Vmid| {
            seen.guest_facts(*vmid).is_some_and(|facts| facts.addresses.contains_key(&address))
        };
        self.uses.keys().copied().find(has_address).map(QnetdPlace::Guest)
    }

    /// `outside the cluster`, `on host1` or `in qnetd (105)`
    pub fn describe_place(&self, place: &QnetdPlace) -> String {
        match place {
            QnetdPlace::Outside => "outside the cluster".to_owned(),
            QnetdPlace::Host(host) => format!("on {host}"),
            QnetdPlace::Guest(vmid) => format!("in {}", self.label(*vmid)),
        }
    }

    /// The address of the QDevice's server in corosync.conf.
    pub fn qnetd_address(&self) -> Option<&str> {
        self.findings.evidence()?.conf.device.as_ref()?.server.as_deref()
    }

    /// The hosts whose hours the owner can choose: those that may sleep, and those that are always
    /// on, unless `spot` runs there or no other host is.
    pub fn adjustable_hosts(&self) -> Vec<&HostName> {
        let seen = &self.findings.seen;
        let mut hosts = self.sleepers();
        let mut always_on = self.always_on();
        if always_on.len() > 1 || seen.standalone.is_some() {
            always_on.retain(|host| Some(*host) != host_of_spot(seen, &self.setting.here));
            hosts.extend(always_on);
        }
        hosts.sort();
        hosts
    }

    /// Whether the present policy gives `host` a window.
    pub(super) fn has_windows(&self, host: &HostName) -> bool {
        self.policy.rules().iter().any(|rule| rule.hosts.contains(host) && !rule.run.is_empty())
    }

    /// Whether the owner has told an earlier advice that `host` is off until it is requested.
    pub(super) fn is_by_request(&self, host: &HostName) -> bool {
        let comment = phrase!(ADVISE, "host/by_request", host);
        self.draft
            .hosts
            .iter()
            .any(|(name, entry)| name == host.as_str() && entry.comment == comment)
    }

    /// Whether an earlier advice has left a guest in place only because of the votes.
    pub(super) fn is_kept_for_vote(&self, vmid: Vmid) -> bool {
        let start = phrase!(ADVISE, "rule/keep_for_vote", names = "");
        let entry = self.rule(vmid).map(|rule| &self.draft.guests[self.policy.rule_number(rule)]);
        entry.is_some_and(|entry| entry.comment.starts_with(start.trim_end_matches('.')))
    }
}
