//! The home that is advised: what its cluster has answered, its present policy or a first one, and
//! the use of its guests.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde_yaml::Value;
use spot_model::{
    Answer, Door, GuestFacts, Here, HostName, LocalVolume, Observation, Question, RunState,
    StampedAnswer, Tier, Vmid, VolumeKind,
};
use spot_planner::ledger::Ledger;
use spot_planner::plan::reports::forecast::for_guest;
use spot_planner::plan::{Forecast, plan_without_journal};
use spot_policy::text::{self, PolicyFile};
use spot_policy::{GuestRule, GuestTraits, Policy};

use super::draft::{Draft, DraftEntry};
use super::hosts::{ServedStorage, proposed_tier};
use super::reading::Findings;
use super::usage::{GuestUse, RunPattern};

/// What `spot.yaml`, the journal and this machine say.
pub struct Setting {
    pub here: Here,
    pub doors: BTreeMap<String, Door>,
    /// Empty if the service has never run.
    pub ledger: Ledger,
    /// The time zone of a policy that names none.
    pub zone: TimeZone,
}

pub struct Home {
    pub findings: Findings,
    /// The present policy, or one that only names the hosts.
    pub policy: Policy,
    pub zone: TimeZone,
    pub(super) setting: Setting,
    pub(super) draft: Draft,
    pub(super) uses: BTreeMap<Vmid, GuestUse>,
    /// The guests that usually run and cannot migrate under that policy.
    pub(super) immobile: BTreeMap<Vmid, Forecast>,
}

impl Home {
    /// `files` are those of a valid policy, or none.
    pub fn new(findings: Findings, files: &[PolicyFile], setting: Setting) -> Result<Home, String> {
        let mut draft = Draft::of(files)?;
        if files.is_empty() {
            draft.hosts = first_hosts(&findings, &setting.here);
        }
        let zone = setting.zone.iana_name().unwrap_or("UTC");
        draft.settings.entry("timezone".into()).or_insert(zone.into());
        let policy = text::read(files).policy.map_or_else(|| draft.policy(), Ok)?;
        let zone = policy.zone().cloned().unwrap_or_else(|| setting.zone.clone());
        let guests = findings.seen.guests.iter().filter(|(_, look)| !look.template);
        let uses = guests.map(|(vmid, look)| {
            let history = findings.histories.get(vmid).map_or(&[][..], Vec::as_slice);
            let runs = findings.seen.is_member(&look.host) && look.status.may_run();
            (*vmid, GuestUse::of(history, runs))
        });
        let uses = uses.collect();
        let mut home =
            Home { findings, policy, zone, setting, draft, uses, immobile: BTreeMap::new() };
        home.immobile = forecasts(&home.policy, &home.awake());
        Ok(home)
    }

    pub fn now(&self) -> Timestamp {
        self.findings.seen.at.civil
    }

    /// The end of the newest history. PVE's clock may differ from this machine's.
    pub(super) fn history_end(&self) -> Timestamp {
        let ends = self.findings.histories.values().filter_map(|samples| samples.last());
        ends.map(|last| last.until).max().unwrap_or(self.now())
    }

    pub fn has_qdevice(&self) -> bool {
        self.findings.evidence().is_some_and(|it| it.conf.device.is_some())
    }

    /// The hosts of the cluster that the policy lets sleep, without the one that `spot` runs on.
    pub fn sleepers(&self) -> Vec<&HostName> {
        let mut hosts = self.hosts_where(|tier| tier != Tier::Low);
        hosts.retain(|host| !matches!(&self.setting.here, Here::Host(here) if here == *host));
        hosts
    }

    pub(super) fn always_on(&self) -> Vec<&HostName> {
        self.hosts_where(|tier| tier == Tier::Low)
    }

    fn hosts_where(&self, fits: impl Fn(Tier) -> bool) -> Vec<&HostName> {
        let listed =
            |host: &HostName| self.findings.seen.hosts.get(host).is_some_and(|it| it.listed);
        let hosts = self.policy.hosts().iter();
        hosts.filter(|(host, it)| fits(it.tier) && listed(host)).map(|(host, _)| host).collect()
    }

    pub(super) fn rule(&self, vmid: Vmid) -> Option<&GuestRule> {
        self.policy.guest_rule(&GuestTraits::of(
            vmid,
            self.findings.seen.guests.get(&vmid)?,
            || None,
        ))
    }

    /// The host that a guest is meant to be used on: the first that it prefers, or the one that a
    /// person last put it on. A guest that cannot migrate is used where it is.
    pub(super) fn host_of(&self, vmid: Vmid) -> Option<&HostName> {
        let (rule, record) = (self.rule(vmid), self.setting.ledger.guests.get(&vmid));
        let preferred = rule.and_then(|rule| rule.prefer.first());
        let meant = preferred.or(record.and_then(|it| it.home.as_ref()).map(|home| &home.host));
        let stays = rule.is_some_and(|rule| rule.pinned) || self.immobile.contains_key(&vmid);
        meant.filter(|_| !stays).or(self.findings.seen.guests.get(&vmid).map(|look| &look.host))
    }

    /// `desktop (101)`
    pub fn label(&self, vmid: Vmid) -> String {
        match self.findings.seen.guests.get(&vmid).and_then(|look| look.name.as_ref()) {
            Some(name) => format!("{name} ({vmid})"),
            None => format!("guest {vmid}"),
        }
    }

    /// The cluster with every host on, and with the guests running that usually do.
    /// A guest whose configuration could not be read counts as tied to its host.
    pub(super) fn awake(&self) -> Observation {
        let mut seen = self.findings.seen.clone();
        seen.hosts
            .values_mut()
            .filter(|look| look.listed)
            .for_each(|look| look.member = Some(true));
        for (vmid, usage) in &self.uses {
            let Some(look) = seen.guests.get_mut(vmid) else { continue };
            let runs = usage.runs == RunPattern::WithItsHost;
            look.status = if runs { RunState::Running } else { RunState::Stopped };
            look.lock = None;
            look.memory_bytes = look.memory_bytes.filter(|it| *it > 0).or(usage.memory_bytes);
            if seen.guest_facts(*vmid).is_none() {
                let (name, kind) = (String::new(), VolumeKind::Mount);
                let unknown =
                    LocalVolume { name, kind, replicated: false, linked: false, bytes: None };
                set_facts(
                    &mut seen,
                    *vmid,
                    GuestFacts { local: vec![unknown], ..GuestFacts::default() },
                );
            }
        }
        seen
    }
}

/// The running guests that cannot migrate.
pub(super) fn forecasts(policy: &Policy, seen: &Observation) -> BTreeMap<Vmid, Forecast> {
    plan_without_journal(policy, seen, |ctx| {
        let running = ctx.guests().filter(|guest| guest.status.may_run());
        running.filter_map(|guest| Some((guest.vmid, for_guest(ctx, guest)?))).collect()
    })
}

pub(super) fn set_facts(seen: &mut Observation, guest: Vmid, facts: GuestFacts) {
    let answer = StampedAnswer { asked: seen.turn_began, answer: Ok(Answer::Guest(facts.into())) };
    seen.answers.insert(Question::Guest(guest), answer);
}

/// The hosts as `spot init` would propose them.
fn first_hosts(findings: &Findings, here: &Here) -> Vec<(String, DraftEntry)> {
    let seen = &findings.seen;
    let lives_on = match here {
        Here::Host(host) => Some(host),
        Here::Guest(vmid) => seen.guests.get(vmid).map(|look| &look.host),
        Here::Outside | Here::Unknown => None,
    };
    let lives_on = lives_on.and_then(|host| seen.hosts.get(host)).map(|look| look.node.as_str());
    let is_standalone = seen.standalone.is_some() && lives_on.is_none();
    let mut hosts = Vec::new();
    for node in &findings.cluster.nodes {
        let Some((host, _)) = seen.hosts.iter().find(|(_, it)| it.node == node.node) else {
            continue;
        };
        let (tier, _) = proposed_tier(&findings.cluster, node, lives_on, is_standalone);
        let mut entry = DraftEntry::new(String::new(), [("tier", tier.to_string().into())]);
        let macs = findings.macs.get(host).into_iter().flatten().filter(|_| tier != Tier::Low);
        match Vec::from_iter(macs.map(|mac| Value::from(mac.to_string()))).as_slice() {
            [] => {}
            [one] => drop(entry.keys.insert("mac".into(), one.clone())),
            many => drop(entry.keys.insert("mac".into(), many.to_vec().into())),
        }
        if let Some(served) = findings.served.get(&node.node).filter(|_| tier != Tier::Low) {
            let one = |it: &ServedStorage| {
                let keys =
                    [("storage", it.storage.as_str().into()), ("busy_when", it.busy_when.into())];
                Value::from(DraftEntry::new(String::new(), keys).keys)
            };
            entry.keys.insert("serves".into(), served.iter().map(one).collect());
        }
        hosts.push((host.to_string(), entry));
    }
    hosts
}
