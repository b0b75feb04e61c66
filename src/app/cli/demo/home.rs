//! The home of a demo: its simulated cluster, its policy, and what happens there.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::Context;
use serde_json::Value;
use spot_advise::trial::woken_before;
use spot_messages::list;
use spot_model::{HostName, Tier};
use spot_planner::ledger::Entry;
use spot_policy::text::{self, PolicyFile};
use spot_policy::{GuestTraits, Policy};
use spot_sim::{World, draw_faults};

use super::script::{Routine, Script};
use crate::check;
use crate::cli::bundle::Bundle;
use crate::cli::{DemoArgs, simulate};
use crate::terminal::output;

/// The home without `--policies` and `--world`.
const README_POLICY: &str = include_str!("readme-policy.yaml");
const README_WORLD: &str = include_str!("readme-world.yaml");
/// The web UI's clock runs slowly, so there the day begins shortly before host2 wakes.
const START_WITH_PAGE: &str = "2026-11-23T15:48:00Z";

/// The defaults with only one of those options: three hosts with one vote each.
const POLICIES: &str = include_str!("../../../../policies/default-votes/home.yaml");
const WORLD: &str = include_str!("../../../../policies/worlds/default-votes.yaml");

/// The maximum length of a demo that runs until Ctrl-C.
const DAYS_AT_MOST: u16 = 30;

/// Where the simulated cluster comes from.
pub enum Origin {
    /// The home of the README, with its policy.
    Readme,
    /// The cluster for `--policies`.
    BuiltIn,
    WorldFile,
    Bundle(Box<Bundle>),
}

pub struct Home {
    pub policy: Policy,
    pub origin: Origin,
    /// The world file of `world`, without the events that the demo adds.
    pub world_text: String,
    pub world: World,
    pub script: Script,
    pub days: u16,
}

impl Home {
    pub fn read(args: &DemoArgs) -> anyhow::Result<Home> {
        let days = args.days.unwrap_or(if args.page.is_some() { DAYS_AT_MOST } else { 1 });
        let bundle = args.bundle.as_deref().map(Bundle::read).transpose()?;
        let is_readme = args.policies.is_none() && args.world.is_none();
        let policy = match &bundle {
            Some(bundle) => bundle.policy()?,
            None if is_readme => readme_policy()?,
            None => policy(args.policies.as_deref())?,
        };
        let (world_text, origin) = match (bundle, &args.world) {
            (Some(bundle), _) => (bundle.world(), Origin::Bundle(Box::new(bundle))),
            (None, Some(path)) => (simulate::read_text(path)?, Origin::WorldFile),
            (None, None) if is_readme => {
                let mut world = readme_world()?;
                if args.page.is_some() {
                    world["start"] = START_WITH_PAGE.into();
                }
                (world.to_string(), Origin::Readme)
            }
            (None, None) => (built_in_world(&policy)?, Origin::BuiltIn),
        };

        let mut home = Home::new(policy, origin, world_text, days)?;
        if args.policies.is_some() {
            warn_of_unused_rules(&home.policy, &home.world);
        }
        if let Some(seed) = args.seed {
            let faults = draw_faults(seed, &simulate::fault_scope(&home.world, days));
            home.world.add_script(faults);
        }
        Ok(home)
    }

    pub fn new(
        policy: Policy,
        origin: Origin,
        world_text: String,
        days: u16,
    ) -> anyhow::Result<Home> {
        let mut world = World::read(&world_text).map_err(anyhow::Error::msg)?;
        let script = Script::new(&policy, &world);
        let script = match &origin {
            Origin::Readme => script.with_routine(Routine::OF_README),
            Origin::BuiltIn | Origin::WorldFile => script,
            // With a bundle, no commands are added to those in its journal.
            Origin::Bundle(bundle) => script.without_people(bundle.here()),
        };

        world.add_script(script.cluster_events(days)?);
        Ok(Home { policy, origin, world_text, world, script, days })
    }

    /// The text of the policy, unless it comes from `--policies`.
    pub fn policy_files(&self) -> Vec<PolicyFile> {
        match &self.origin {
            Origin::Readme => vec![built_in_file(README_POLICY)],
            Origin::BuiltIn | Origin::WorldFile => vec![built_in_file(POLICIES)],
            Origin::Bundle(bundle) => bundle.policy_files(),
        }
    }

    /// What the journal contains when the service starts.
    pub fn initial_entries(&self) -> Vec<Entry> {
        match &self.origin {
            Origin::Readme => {
                let mut entries = after_setup(&self.policy, &self.world);
                entries.extend(tested_while_off(&self.policy, &self.world));
                // The setup has seen all hosts on, and so knows the names of their guests.
                entries.extend(self.world.guests().map(|guest| Entry::GuestKnown {
                    guest: guest.vmid,
                    name: Some(guest.name.clone()),
                    memory_bytes: None,
                }));
                entries
            }
            Origin::BuiltIn => after_setup(&self.policy, &self.world),
            Origin::WorldFile => Vec::new(),
            Origin::Bundle(bundle) => bundle.entries(&self.policy),
        }
    }
}

impl Origin {
    pub fn bundle(&self) -> Option<&Bundle> {
        match self {
            Origin::Bundle(bundle) => Some(bundle),
            Origin::Readme | Origin::BuiltIn | Origin::WorldFile => None,
        }
    }
}

/// The journal after `spot setup`: the hosts that are on have passed their test wake. Otherwise they
/// would never sleep, because `spot` powers off only hosts that it has seen to wake.
fn after_setup(policy: &Policy, world: &World) -> Vec<Entry> {
    let mut entries = Vec::new();
    for host in world.hosts().filter(|host| host.phase.in_cluster()).map(|host| &host.name) {
        if let Some(settings) = policy.host(host)
            && settings.tier != Tier::Low
            && !settings.macs.is_empty()
        {
            entries.extend(woken_before(host, world.start()));
            entries
                .push(Entry::WakeProven { host: host.clone(), print: settings.wake_fingerprint() });
        }
    }
    entries
}

/// The test wakes of the hosts that are off, without which the web UI would call them untested.
fn tested_while_off(policy: &Policy, world: &World) -> Vec<Entry> {
    world
        .hosts()
        .filter(|host| !host.phase.in_cluster())
        .filter_map(|host| {
            let print = policy.host(&host.name)?.wake_fingerprint();
            Some(Entry::WakeProven { host: host.name.clone(), print })
        })
        .collect()
}

pub fn policy(named: Option<&Path>) -> anyhow::Result<Policy> {
    if let Some(path) = named {
        return check::load_policy(path);
    }
    built_in_policy(POLICIES)
}

pub fn readme_policy() -> anyhow::Result<Policy> {
    built_in_policy(README_POLICY)
}

pub fn readme_world() -> anyhow::Result<Value> {
    Ok(serde_yaml::from_str(README_WORLD)?)
}

fn built_in_policy(yaml: &str) -> anyhow::Result<Policy> {
    text::read(&[built_in_file(yaml)]).policy.context("the built-in policies are not valid")
}

fn built_in_file(yaml: &str) -> PolicyFile {
    PolicyFile { name: "home.yaml".into(), text: yaml.into() }
}

/// The built-in cluster, adapted to the policy: its hosts have the policy's MAC addresses, and
/// those of `tier: low` are on.
pub fn built_in_world(policy: &Policy) -> anyhow::Result<String> {
    let mut world: Value = serde_yaml::from_str(WORLD)?;
    for host in world["hosts"].as_array_mut().context("the built-in cluster has no hosts")? {
        let name = HostName::new(host["name"].as_str().unwrap_or_default());
        let Some(settings) = policy.host(&name) else { continue };
        if let Some(mac) = settings.macs.first() {
            host["mac"] = mac.to_string().into();
        }
        if settings.tier == Tier::Low {
            host["state"] = "on".into();
        }
    }
    Ok(world.to_string())
}

/// Names the guest rules that match no simulated guest. An owner's policies are written for other
/// guests, and without this remark the demo would seem to show what those rules do.
fn warn_of_unused_rules(policy: &Policy, world: &World) {
    let rule_of = |guest: &spot_sim::guests::Guest| {
        let rule = policy.guest_rule(&GuestTraits {
            vmid: guest.vmid,
            kind: guest.kind,
            name: Some(guest.name.as_str()),
            tags: &guest.tags(),
            pool: guest.pool(),
        })?;
        Some(policy.rule_number(rule))
    };

    let used: BTreeSet<usize> = world.guests().filter_map(rule_of).collect();
    let unused: Vec<_> = (0..policy.guest_rules().len())
        .filter(|number| !used.contains(number))
        .map(|number| format!("guests[{number}]"))
        .collect();

    if !unused.is_empty() {
        let rules = list(&unused);
        output::remark(&format!(
            "No guest of the simulated cluster matches {rules} of the policies. `--bundle` \
             simulates your own cluster, and `--world` any other."
        ));
    }
}
