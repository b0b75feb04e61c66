//! Contradictions between the policies and the cluster: the wake-up address of a host, the storage
//! of backups that a host is on for, the rights that hibernation needs.
//!
//! `check --live` shows them at their place. `doctor` reports the jobs, and checks network cards
//! itself.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::list;
use spot_model::rights::{ROLES, RightsScope};
use spot_model::{Answer, CpuModel, HostName, Mac, Observation, Question, Tier};
use spot_planner::facts::Blocked;
use spot_planner::facts::guests::state_storage;
use spot_planner::plan::reports::checks::policies_without_job;
use spot_planner::plan::{Outlook, missed, plan_without_journal, unknown_ways};
use spot_policy::Policy;
use spot_policy::text::{SourceMark, SourceMarks};

use super::topic::Topic;

/// The part of a policy that a warning concerns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WarningSubject {
    /// The list of hosts.
    Hosts,
    /// The `mac` of a host.
    Mac(HostName),
    Host(HostName),
    /// The policy of this name.
    Rule(String),
    /// The guest rule at this position.
    Guests(usize),
}

impl WarningSubject {
    /// Its place in the files.
    pub fn mark<'m>(&self, marks: &'m SourceMarks) -> Option<&'m SourceMark> {
        match self {
            WarningSubject::Hosts => {
                marks.hosts.values().min_by_key(|mark| (&mark.file, mark.line))
            }
            WarningSubject::Mac(host) => marks.macs.get(host).or_else(|| marks.hosts.get(host)),
            WarningSubject::Host(host) => marks.hosts.get(host),
            WarningSubject::Rule(name) => marks.rules.get(name),
            WarningSubject::Guests(at) => marks.guests.get(*at),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct PolicyWarning {
    pub topic: Topic,
    pub about: WarningSubject,
    pub sentence: String,
    pub remedy: String,
}

/// The addresses of one host, by the policy and by PVE.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct MacComparison {
    pub host: HostName,
    pub policy: Vec<String>,
    /// PVE's own `wakeonlan` of the host; `null` if there is none or it could not be read.
    pub cluster: Option<String>,
}

/// What the cluster must be asked for [`warnings`]. PVE reads a host's MAC address from the host
/// itself, so only hosts that are on can be asked.
pub fn questions(policy: &Policy, seen: &Observation) -> Vec<Question> {
    let members = seen.members();
    let mut questions: Vec<Question> = policy
        .hosts()
        .keys()
        .filter(|host| members.contains(*host))
        .cloned()
        .map(Question::WakeAddress)
        .collect();
    questions.extend([Question::BackupJobs, Question::Storages]);
    questions.extend(members.iter().cloned().map(Question::BackupDefaults));
    if first_hibernating_rule(policy).is_some() {
        questions.push(Question::Permissions);
    }
    questions
}

/// The first rule that hibernates guests.
fn first_hibernating_rule(policy: &Policy) -> Option<usize> {
    policy.guest_rules().iter().position(|rule| rule.otherwise.hibernates())
}

/// The `wakeonlan` setting of a host in PVE; `None` if it has none, or it could not be read.
fn mac_in_pve(seen: &Observation, host: &HostName) -> Option<Mac> {
    let question = Question::WakeAddress(host.clone());
    match &seen.answers.get(&question)?.answer {
        Ok(Answer::WakeAddress(mac)) => *mac,
        Ok(_) | Err(_) => None,
    }
}

/// The addresses of every host that `spot` may wake.
pub fn addresses(policy: &Policy, seen: &Observation) -> Vec<MacComparison> {
    policy
        .hosts()
        .iter()
        .filter_map(|(name, host)| {
            let cluster = mac_in_pve(seen, name).map(|mac| mac.to_string());
            let policy: Vec<String> = host.macs.iter().map(ToString::to_string).collect();
            let is_never_woken = host.tier == Tier::Low && policy.is_empty();
            if is_never_woken || seen.is_machine(name) {
                return None;
            }
            Some(MacComparison { host: name.clone(), policy, cluster })
        })
        .collect()
}

/// What could not be compared, and why.
pub fn gaps(policy: &Policy, seen: &Observation) -> Vec<String> {
    let mut gaps = Vec::new();
    for MacComparison { host, .. } in addresses(policy, seen) {
        match seen.answers.get(&Question::WakeAddress(host.clone())).map(|stamped| &stamped.answer)
        {
            Some(Ok(_)) => {}
            Some(Err(gap)) => gaps.push(gap.to_string()),
            None => gaps.push(format!(
                "could not compare the MAC address of {host} with PVE's setting, because {host} is \
                 not on"
            )),
        }
    }

    for question in [Question::BackupJobs, Question::Storages, Question::Permissions] {
        if let Some(Err(gap)) = seen.answers.get(&question).map(|stamped| &stamped.answer) {
            gaps.push(gap.to_string());
        }
    }
    gaps
}

/// `voters` says which hosts will be on for their votes.
pub fn warnings(policy: &Policy, seen: &Observation, voters: &Outlook) -> Vec<PolicyWarning> {
    let mut warnings = mac_mismatches(policy, seen);
    warnings.extend(false_broadcasts(policy, seen));
    warnings.extend(missing_backup_jobs(policy, seen));
    warnings.extend(missed_backups(policy, seen, voters));
    warnings.extend(missing_hibernation_rights(policy, seen));
    warnings.extend(mixed_cpu_vendors(policy, seen));
    warnings.extend(unknown_ways(policy, seen).into_iter().filter_map(|(_, block)| {
        Some(PolicyWarning {
            topic: Topic::UnknownWay(block.host.clone()?),
            about: WarningSubject::Host(block.host?),
            sentence: block.sentence,
            remedy: block.remedy.into(),
        })
    }));
    warnings
}

/// The processors of the hosts that are up.
fn processors(seen: &Observation) -> BTreeMap<HostName, CpuModel> {
    seen.answers
        .iter()
        .filter_map(|(question, stamped)| match (question, &stamped.answer) {
            (Question::Readiness(host), Ok(Answer::Readiness(readiness))) => {
                Some((host.clone(), readiness.processor.clone()?))
            }
            (_, Ok(_) | Err(_)) => None,
        })
        .collect()
}

/// Hosts with processors of two vendors: PVE does not guarantee live migration between them,
/// although it often works.
fn mixed_cpu_vendors(policy: &Policy, seen: &Observation) -> Option<PolicyWarning> {
    let processors = processors(seen);
    let mut makers = policy
        .hosts()
        .keys()
        .filter_map(|host| Some((host.clone(), processors.get(host)?.maker()?)));
    let (first, maker) = makers.next()?;
    let (other, other_maker) = makers.find(|(_, candidate)| *candidate != maker)?;

    let node = seen.node(&other);
    Some(PolicyWarning {
        topic: Topic::MixedCpuVendors,
        about: WarningSubject::Host(other.clone()),
        sentence: format!(
            "{first} has a CPU from {maker}, {other} one from {other_maker}; live migration \
             may crash a VM"
        ),
        remedy: format!(
            "try it with a VM you can spare: `qm migrate VMID {node} --online`; if it \
                 crashes, give VMs the lowest type that both have (`x86-64-v2-AES`), or their \
                 rules `otherwise: shutdown`"
        ),
    })
}

fn mac_mismatches(policy: &Policy, seen: &Observation) -> Vec<PolicyWarning> {
    let mut warnings = Vec::new();
    // The most likely mistake is the address of another host.
    let owners: BTreeMap<Mac, &HostName> =
        policy.hosts().keys().filter_map(|host| Some((mac_in_pve(seen, host)?, host))).collect();

    for (name, host) in policy.hosts() {
        let pve_mac = mac_in_pve(seen, name);
        let topic = Topic::Mac(name.clone(), host.macs.iter().copied().collect());
        let about = WarningSubject::Mac(name.clone());
        warnings.push(match (host.macs.as_slice(), pve_mac) {
            (_, None) => continue,
            ([], Some(_)) if host.tier == Tier::Low || host.can_wake() => continue,
            ([], Some(mac)) => PolicyWarning {
                topic,
                about,
                sentence: format!("{name} has no `mac`, and PVE would wake it at {mac}"),
                remedy: format!("write `mac: \"{mac}\"`; without it {name} cannot be woken"),
            },
            (macs, Some(mac)) if macs.contains(&mac) => continue,
            (macs, Some(mac)) => {
                let other = macs.iter().find_map(|mac| owners.get(mac));
                let whose = other.map_or(String::new(), |other| format!(", which is {other}'s"));
                PolicyWarning {
                    topic,
                    about,
                    sentence: format!(
                        "{name} is woken at {}{whose}, and PVE would wake it at {mac}",
                        list(macs)
                    ),
                    remedy: format!(
                        "write `mac: \"{mac}\"`, or correct PVE: `pvesh set /nodes/{}/config \
                             --wakeonlan {}`",
                        host.node, macs[0]
                    ),
                }
            }
        });
    }
    warnings
}

/// Hosts whose `wake.broadcast` is the address of a single host. A test wake may pass all the same,
/// because the sender remembers the hardware address behind it for a few minutes.
pub fn false_broadcasts(policy: &Policy, seen: &Observation) -> Vec<PolicyWarning> {
    let mut warnings = Vec::new();
    for (name, host) in policy.hosts() {
        let Some(address) = host.wake.broadcast.map(|address| address.to_string()) else {
            continue;
        };
        let Some((owner, _)) =
            seen.hosts.iter().find(|(_, observed)| observed.address.as_ref() == Some(&address))
        else {
            continue;
        };
        warnings.push(PolicyWarning {
            topic: Topic::Broadcast(name.clone(), address.clone()),
            about: WarningSubject::Host(name.clone()),
            sentence: format!(
                "`wake.broadcast` of {name} is {address}, the address of {owner} itself; a packet \
                 to it may not reach a host that is off"
            ),
            remedy: "write the broadcast address of that network, such as 192.168.1.255, or \
                     remove `wake.broadcast`"
                .to_owned(),
        });
    }
    warnings
}

/// Rights that only hibernation needs and the API token lacks.
pub fn missing_hibernation_rights(policy: &Policy, seen: &Observation) -> Vec<PolicyWarning> {
    let Some(rule_index) = first_hibernating_rule(policy) else { return Vec::new() };
    let Some(permissions) = seen.permissions() else { return Vec::new() };

    let states = plan_without_journal(policy, seen, |ctx| state_storage::needed(ctx));
    let with_hibernation = RightsScope { states, ..RightsScope::default() };
    let for_hibernation: BTreeSet<&str> = ROLES
        .iter()
        .filter(|role| role.hibernation)
        .flat_map(|role| role.privileges)
        .map(|(privilege, _)| *privilege)
        .collect();
    let missing_anyway = RightsScope::default().missing(permissions);

    with_hibernation
        .missing(permissions)
        .into_iter()
        .filter(|right| {
            for_hibernation.contains(right.privilege) && !missing_anyway.contains(right)
        })
        .map(|right| PolicyWarning {
            topic: Topic::MissingPermission {
                privilege: right.privilege,
                path: right.path.to_string(),
            },
            about: WarningSubject::Guests(rule_index),
            sentence: format!(
                "the policy hibernates VMs, and the API token lacks {} on {} ({})",
                right.privilege, right.path, right.what_for
            ),
            remedy: right.grant(&permissions.token),
        })
        .collect()
}

/// Backups that will not happen, each reported at the host that is off at that time.
fn missed_backups(policy: &Policy, seen: &Observation, voters: &Outlook) -> Vec<PolicyWarning> {
    let answer = |question| seen.answers.get(&question).map(|stamped| &stamped.answer);
    let Some(Ok(Answer::BackupJobs(jobs))) = answer(Question::BackupJobs) else {
        return Vec::new();
    };
    let Some(Ok(Answer::Storages(storages))) = answer(Question::Storages) else {
        return Vec::new();
    };

    let first_host = policy.hosts().keys().next();
    let as_warning = |block: Blocked| {
        let host = block.host.as_ref().or(first_host)?.clone();
        let remedy = String::from(block.remedy);
        Some(PolicyWarning {
            topic: Topic::MissedBackup {
                job: block.part,
                host: block.host,
                remedy: remedy.clone(),
            },
            about: WarningSubject::Host(host),
            sentence: block.sentence,
            remedy,
        })
    };
    plan_without_journal(policy, seen, |ctx| missed(ctx, voters, jobs, storages))
        .into_iter()
        .filter_map(as_warning)
        .collect()
}

/// Policies that wait for backups that no job makes.
pub fn missing_backup_jobs(policy: &Policy, seen: &Observation) -> Vec<PolicyWarning> {
    policies_without_job(policy, seen)
        .into_iter()
        .filter_map(|finding| {
            let name = String::from(finding.part?);
            let rule = policy.rules().iter().find(|rule| rule.name == name)?;
            Some(PolicyWarning {
                topic: Topic::NoBackupJob { storage: rule.for_backups.as_ref()?.storage.clone() },
                about: WarningSubject::Rule(name),
                sentence: finding.sentence,
                remedy: finding.remedy.into(),
            })
        })
        .collect()
}
