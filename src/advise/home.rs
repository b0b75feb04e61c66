//! The home that is advised: what its cluster has answered, its present policy or a first one, and
//! the use of its guests.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde_yaml::{Mapping, Value};
use spot_messages::list;
use spot_model::{
    Answer, Door, GuestConfiguration, GuestHistory, GuestLoad, Here, HostName, LocalVolume,
    Observation, Question, RunState, StampedAnswer, Tier, Vmid, VolumeKind,
};
use spot_planner::detect::complete_backup_jobs;
use spot_planner::facts::GuestPhase;
use spot_planner::facts::usage::thresholds::Thresholds;
use spot_planner::ledger::Ledger;
use spot_planner::plan::placement::immobile_guests::for_guest;
use spot_planner::plan::{ImmobileGuest, plan_without_journal};
use spot_policy::text::{self, PolicyFile};
use spot_policy::{GuestRule, GuestTraits, Policy};

use super::answers::HostHours;
use super::draft::{Draft, DraftEntry};
use super::hosts::proposed_tier;
use super::jobs;
use super::reading::Findings;
use super::usage::{GuestUse, PresentState, RunPattern};

/// A week, less six hours for the newest step of the history, which PVE has not finished yet.
pub(super) const ENOUGH_HISTORY: Duration = Duration::from_hours(7 * 24 - 6);

/// What the advice needs to know besides the cluster and the policy.
#[derive(Clone)]
pub struct Setting {
    pub here: Here,
    pub doors: BTreeMap<String, Door>,
    /// Empty if the service has never run.
    pub ledger: Ledger,
    /// The time zone of a policy that names none.
    pub zone: TimeZone,
}

#[derive(Clone)]
pub struct Home {
    pub findings: Findings,
    /// The present policy, or one that only names the hosts.
    pub policy: Policy,
    pub zone: TimeZone,
    pub(super) setting: Setting,
    pub(super) draft: Draft,
    pub(super) uses: BTreeMap<Vmid, GuestUse>,
    /// The guests that cannot migrate under that policy while they run.
    pub(super) immobile: BTreeMap<Vmid, ImmobileGuest>,
    /// The guests that could not migrate if the policy had no rules for guests.
    pub(super) obstacles: BTreeMap<Vmid, ImmobileGuest>,
    /// Whether there is no policy yet, or only the guess of `spot init`.
    pub is_first_run: bool,
    /// The hours that are answered or suggested. [`Home::with_answers`] fills this in, and leaves
    /// out the hosts that keep those of the present policy.
    pub(super) new_hours: BTreeMap<HostName, HostHours>,
    /// The hosts for which the present policy has decided. Enter changes nothing about them.
    pub(super) settled_hosts: BTreeSet<HostName>,
    /// Those of them for whose guests and backups nothing is proposed either.
    pub(super) untouched_hosts: BTreeSet<HostName>,
    /// The files of the present policy.
    pub(super) files: Vec<PolicyFile>,
    /// The text of the draft before anything was changed.
    pub(super) unchanged_text: String,
    /// Whether the draft, as one file, means what the owner's files do.
    is_draft_faithful: bool,
    /// What the owner's answers have changed besides what they name, one sentence each.
    pub(super) notes: Vec<String>,
}

impl Home {
    /// `files` are those of a valid policy, or none.
    pub fn new(
        mut findings: Findings,
        files: &[PolicyFile],
        setting: Setting,
    ) -> Result<Home, String> {
        // Only the journal knows the bridges of a host that is off.
        for (host, observed) in &mut findings.seen.equipment {
            observed.equipment =
                setting.ledger.host(host).equipment.updated_by(&observed.equipment);
        }

        let mut draft = Draft::of(files);
        let present = text::read(files).policy;
        findings.find_servers(present.as_ref(), &setting.ledger);
        let is_draft_faithful = files.is_empty() || draft.policy().ok() == present;
        if files.is_empty() {
            draft.hosts = first_hosts(&findings, &setting.here);
        }
        let zone = setting.zone.iana_name().unwrap_or("UTC");
        draft.settings.entry("timezone".into()).or_insert(zone.into());

        let policy = present.map_or_else(|| draft.policy(), Ok)?;
        complete_backup_jobs(&mut findings.seen, &setting.ledger, Some(&policy));
        let zone = policy.zone().cloned().unwrap_or_else(|| setting.zone.clone());
        let uses = guest_uses(&findings, &policy, &setting.ledger, &zone);
        let is_first_run = files.is_empty();
        let settled_hosts = policy.hosts().keys().filter(|_| !is_first_run).cloned().collect();

        let mut home = Home {
            findings,
            policy,
            zone,
            setting,
            unchanged_text: draft.text(),
            draft,
            uses,
            immobile: BTreeMap::new(),
            obstacles: BTreeMap::new(),
            is_first_run,
            new_hours: BTreeMap::new(),
            settled_hosts,
            untouched_hosts: BTreeSet::new(),
            files: files.to_vec(),
            is_draft_faithful,
            notes: Vec::new(),
        };
        home.update_forecasts();
        Ok(home)
    }

    pub(super) fn update_forecasts(&mut self) {
        let seen = self.awake();
        let without_rules = Policy { guests: Vec::new(), ..self.policy.clone() };
        self.immobile = forecasts(&self.policy, &seen);
        self.obstacles = forecasts(&without_rules, &seen);
    }

    /// Takes the present policy for a guess, so that everything is suggested as in a first run.
    pub fn start_over(&mut self) {
        self.is_first_run = true;
        self.settled_hosts.clear();
    }

    /// Proposes nothing for the hosts that the present policy has, or for their guests.
    pub fn advise_only_new_hosts(&mut self) {
        self.untouched_hosts = self.settled_hosts.clone();
    }

    pub fn leaves_alone(&self, host: &HostName) -> bool {
        self.untouched_hosts.contains(host)
    }

    /// Adds the hosts of `spot.yaml` that the policy lacks, and the MAC addresses that it lacks.
    pub fn complete_hosts(&mut self) -> Result<(), String> {
        for (name, found) in first_hosts(&self.findings, &self.setting.here) {
            let host = HostName::new(&name);
            let lacks_mac = self
                .policy
                .host(&host)
                .is_some_and(|known| known.tier != Tier::Low && !known.can_wake());
            match self.draft.host(&host) {
                Some(entry) if lacks_mac => {
                    entry
                        .keys
                        .extend(macs_of(&self.findings, &host).map(|macs| ("mac".into(), macs)));
                }
                None if self.findings.seen.hosts[&host].has_url => {
                    self.draft.hosts.push((name, found))
                }
                Some(_) | None => {}
            }
        }

        self.policy = self.draft.policy()?;
        self.update_forecasts();
        Ok(())
    }

    pub fn set_spare(&mut self, votes: u32) -> Result<(), String> {
        self.draft.settings.entry("quorum".into()).or_insert(Value::Null)["spare"] = votes.into();
        self.policy = self.draft.policy()?;
        Ok(())
    }

    /// A proposal may be saved only if all that it carries over keeps its meaning.
    pub fn may_save(&self) -> Result<(), String> {
        if self.is_draft_faithful {
            return Ok(());
        }

        let why = "the proposal cannot be saved: merging your policy files would change their \
                   meaning";
        let remedy = "give all its files the same `timezone` and `except`, or copy what you want \
                      from the details";
        Err(format!("{why}; {remedy}"))
    }

    pub fn now(&self) -> Timestamp {
        self.findings.seen.at.civil
    }

    /// The end of the newest history. PVE's clock may differ from this machine's.
    pub(super) fn history_end(&self) -> Timestamp {
        self.findings
            .histories
            .values()
            .filter_map(|history| history.steps.last())
            .map(|last| last.until)
            .max()
            .unwrap_or(self.now())
    }

    pub fn has_qdevice(&self) -> bool {
        self.findings.evidence().is_some_and(|evidence| evidence.conf.device.is_some())
    }

    /// The hosts of the cluster that the policy lets sleep, without the one that `spot` runs on.
    pub fn sleepers(&self) -> Vec<&HostName> {
        let mut hosts = self.hosts_where(|tier| tier != Tier::Low);
        hosts.retain(|host| !matches!(&self.setting.here, Here::Host(here) if here == *host));
        hosts
    }

    pub fn always_on(&self) -> Vec<&HostName> {
        self.hosts_where(|tier| tier == Tier::Low)
    }

    fn hosts_where(&self, fits: impl Fn(Tier) -> bool) -> Vec<&HostName> {
        let listed = |host: &HostName| {
            self.findings.seen.hosts.get(host).is_some_and(|observed| observed.listed)
        };
        self.policy
            .hosts()
            .iter()
            .filter(|(host, settings)| fits(settings.tier) && listed(host))
            .map(|(host, _)| host)
            .collect()
    }

    pub(super) fn rule(&self, vmid: Vmid) -> Option<&GuestRule> {
        self.policy.guest_rule(&GuestTraits::of(vmid, self.findings.seen.guests.get(&vmid)?))
    }

    /// The keys of a guest's present rule, without its `match`.
    pub(super) fn rule_keys(&self, vmid: Vmid) -> Mapping {
        let entry = self.rule(vmid).map(|rule| &self.draft.guests[self.policy.rule_number(rule)]);
        let mut keys = entry.map(|entry| entry.keys.clone()).unwrap_or_default();
        keys.shift_remove("match");
        keys
    }

    /// Whether the rule of a guest prefers a host that is always on.
    pub(super) fn is_bound_for_always_on(&self, vmid: Vmid) -> bool {
        self.rule(vmid)
            .and_then(|rule| rule.prefer.first())
            .is_some_and(|host| self.always_on().contains(&host))
    }

    /// Whether a guest runs only when somebody starts it.
    pub fn is_usually_stopped(&self, vmid: Vmid) -> bool {
        self.uses[&vmid].runs != RunPattern::WithItsHost
    }

    pub(super) fn has_history(&self, vmid: Vmid) -> bool {
        self.uses[&vmid].known_for() >= ENOUGH_HISTORY
    }

    pub(super) fn memory_of(&self, vmid: Vmid) -> u64 {
        let observed = &self.findings.seen.guests[&vmid];
        observed.used_bytes.filter(|bytes| *bytes > 0).or(observed.memory_bytes).unwrap_or_default()
    }

    /// The size of a guest's local disks.
    pub(super) fn disk_bytes(&self, vmid: Vmid) -> u64 {
        self.findings
            .seen
            .guest_facts(vmid)
            .into_iter()
            .flat_map(|facts| &facts.local)
            .filter_map(|volume| volume.bytes)
            .sum()
    }

    /// A sentence that names the devices of its host which a guest loses when it moves.
    pub(super) fn devices_left_behind(&self, vmid: Vmid) -> Option<String> {
        let facts = self.findings.seen.guest_facts(vmid)?;
        let devices = list(
            facts
                .devices
                .iter()
                .map(|device| device.described())
                .chain(facts.optional_mounts.iter().cloned()),
        );
        (!devices.is_empty()).then(|| {
            format!(
                "{} loses {devices} when it moves, unless the other host has the same.",
                self.label(vmid)
            )
        })
    }

    /// What the owner types for a guest: its name if that is unique, or else its number.
    pub fn short_name(&self, vmid: Vmid) -> String {
        self.findings.seen.guests[&vmid]
            .name
            .clone()
            .filter(|name| self.guests_called(name) == [vmid])
            .unwrap_or_else(|| vmid.to_string())
    }

    /// The guests with this number or name.
    pub fn guests_called(&self, name: &str) -> Vec<Vmid> {
        self.uses
            .keys()
            .copied()
            .filter(|vmid| {
                vmid.to_string() == name
                    || self.findings.seen.guests[vmid].name.as_deref() == Some(name)
            })
            .collect()
    }

    /// The host that a guest is meant to be used on: the first that it prefers, or the one that a
    /// person last put it on. A guest that cannot migrate is used where it is.
    pub(super) fn host_of(&self, vmid: Vmid) -> Option<&HostName> {
        let rule = self.rule(vmid);
        let record = self.setting.ledger.guests.get(&vmid);
        let preferred = rule.and_then(|rule| rule.prefer.first());
        let meant =
            preferred.or(record.and_then(|record| record.home.as_ref()).map(|home| &home.host));

        // A move for good that is still to come does not count, because the owner may take it back.
        let counts_where_it_is = self.is_bound_for_always_on(vmid)
            || rule.is_some_and(|rule| rule.pinned)
            || self.immobile.contains_key(&vmid);
        if !counts_where_it_is && meant.is_some() {
            return meant;
        }
        self.findings.seen.guests.get(&vmid).map(|observed| &observed.host)
    }

    /// The guests that are meant to be used on `host`.
    pub fn guests_of<'a>(&'a self, host: &'a HostName) -> impl Iterator<Item = Vmid> + 'a {
        self.uses.keys().copied().filter(move |vmid| self.host_of(*vmid) == Some(host))
    }

    pub fn is_standalone(&self) -> bool {
        self.findings.seen.standalone.is_some()
    }

    /// `desktop (101)`
    pub fn label(&self, vmid: Vmid) -> String {
        match self.findings.seen.guests.get(&vmid).and_then(|observed| observed.name.as_ref()) {
            Some(name) => format!("{name} ({vmid})"),
            None => format!("guest {vmid}"),
        }
    }

    /// The cluster with every host on, and with the guests running that usually do.
    /// A guest whose configuration could not be read counts as tied to its host.
    pub(super) fn awake(&self) -> Observation {
        let mut seen = self.findings.seen.clone();
        for host in seen.hosts.values_mut().filter(|host| host.listed) {
            host.member = Some(true);
        }

        for (vmid, usage) in &self.uses {
            let Some(observed) = seen.guests.get_mut(vmid) else { continue };
            let runs = usage.runs == RunPattern::WithItsHost;
            observed.status = if runs { RunState::Running } else { RunState::Stopped };
            observed.lock = None;
            observed.memory_bytes =
                observed.memory_bytes.filter(|bytes| *bytes > 0).or(usage.memory_bytes);

            if seen.guest_facts(*vmid).is_none() {
                let unknown = LocalVolume {
                    name: String::new(),
                    kind: VolumeKind::Mount,
                    replicated: false,
                    linked: false,
                    bytes: None,
                };
                set_facts(
                    &mut seen,
                    *vmid,
                    GuestConfiguration { local: vec![unknown], ..GuestConfiguration::default() },
                );
            }
        }

        seen
    }
}

/// The use of every guest that is no template.
fn guest_uses(
    findings: &Findings,
    policy: &Policy,
    ledger: &Ledger,
    zone: &TimeZone,
) -> BTreeMap<Vmid, GuestUse> {
    let unread = GuestHistory::default();
    let mut uses = BTreeMap::new();
    for (vmid, observed) in findings.seen.guests.iter().filter(|(_, observed)| !observed.template) {
        let history = findings.histories.get(vmid).unwrap_or(&unread);

        // "Start at boot" starts a stopped guest with the first wake of its host.
        let starts_at_boot = findings.seen.guest_facts(*vmid).is_some_and(|facts| facts.onboot)
            && policy.host(&observed.host).is_some_and(|host| host.tier != Tier::Low);
        let is_host_on = findings.seen.is_member(&observed.host);
        let will_be_started =
            ledger.guests.get(vmid).is_some_and(|guest| guest.stopped().is_some());
        let phase = GuestPhase::of(*vmid, observed, ledger.guest(*vmid), &findings.seen);
        let state = if starts_at_boot || phase.may_be_up() {
            PresentState::Running
        } else if is_host_on && !will_be_started {
            PresentState::Stopped
        } else {
            PresentState::OffWithHost
        };

        let known = history
            .steps
            .first()
            .zip(history.steps.last())
            .map(|(first, last)| first.from..last.until);
        let jobs = known.map(|known| jobs::times_of_load(findings, *vmid, &known, zone));
        let rule = policy.guest_rule(&GuestTraits::of(*vmid, observed));
        let thresholds = rule.and_then(stated_thresholds);
        let jobs = jobs.unwrap_or_default();
        uses.insert(*vmid, GuestUse::of(history, state, thresholds, &jobs, zone));
    }

    uses
}

fn stated_thresholds(rule: &GuestRule) -> Option<Thresholds> {
    let settings = rule.use_settings()?;
    let is_stated = settings.cpu_percent.is_some() || settings.traffic.is_some();
    is_stated.then(|| Thresholds::of(settings, None, 1, GuestLoad::default()))
}

/// The guests that cannot migrate. Those that are stopped are judged as if they ran.
pub(super) fn forecasts(policy: &Policy, seen: &Observation) -> BTreeMap<Vmid, ImmobileGuest> {
    let mut seen = seen.clone();
    for guest in seen.guests.values_mut().filter(|guest| !guest.template) {
        guest.status = RunState::Running;
    }
    plan_without_journal(policy, &seen, |ctx| {
        ctx.guests().filter_map(|guest| Some((guest.vmid, for_guest(ctx, guest)?))).collect()
    })
}

pub(super) fn set_facts(seen: &mut Observation, guest: Vmid, facts: GuestConfiguration) {
    let answer = StampedAnswer { asked: seen.turn_began, answer: Ok(Answer::Guest(facts.into())) };
    seen.answers.insert(Question::Guest(guest), answer);
}

pub(super) fn host_of_spot<'a>(seen: &'a Observation, here: &'a Here) -> Option<&'a HostName> {
    match here {
        Here::Host(host) => Some(host),
        Here::Guest(vmid) => seen.guests.get(vmid).map(|observed| &observed.host),
        Here::Outside | Here::Unknown => None,
    }
}

/// The hosts as `spot init` would propose them.
fn first_hosts(findings: &Findings, here: &Here) -> Vec<(String, DraftEntry)> {
    let seen = &findings.seen;
    let spot_host = host_of_spot(seen, here)
        .and_then(|host| seen.hosts.get(host))
        .map(|observed| observed.node.as_str());
    let is_standalone = seen.standalone.is_some() && spot_host.is_none();

    let mut hosts = Vec::new();
    for node in &findings.cluster.nodes {
        let Some((host, _)) = seen.hosts.iter().find(|(_, observed)| observed.node == node.node)
        else {
            continue;
        };

        let (tier, _) = proposed_tier(&findings.cluster, node, spot_host, is_standalone);
        let mut entry = DraftEntry::new(String::new(), [("tier", tier.to_string().into())]);
        if tier != Tier::Low
            && let Some(macs) = macs_of(findings, host)
        {
            entry.keys.insert("mac".into(), macs);
        }
        hosts.push((host.to_string(), entry));
    }

    hosts
}

/// The value of a host's `mac`, if its addresses could be read.
pub(super) fn macs_of(findings: &Findings, host: &HostName) -> Option<Value> {
    match findings.macs.get(host)?.as_slice() {
        [] => None,
        [only] => Some(only.to_string().into()),
        several => Some(several.iter().map(ToString::to_string).collect()),
    }
}
