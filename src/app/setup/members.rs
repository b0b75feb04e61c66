//! Hosts that have joined or left the cluster since an earlier run.
//!
//! A new host is added to `spot.yaml` here, and to the policy by the advice. Nothing is deleted for
//! a host that has left, because only the owner knows what should become of its rules.

use std::collections::BTreeMap;

use spot_io::policy_source::PolicyOrigin;
use spot_messages::{list, phrase};
use spot_model::{HostName, Tier};
use spot_policy::Policy;
use spot_pve::SurveyedNode;

use super::service::ServiceAction;
use super::{LocalSystem, Setup, has_policy, say};
use crate::config::{Config, edit};
use crate::init::KnownCluster;
use crate::{check, files};

impl<S: LocalSystem> Setup<'_, S> {
    /// Returns whether the advice is to add a host or a MAC address to the policy.
    pub(super) async fn follow_members(&mut self) -> anyhow::Result<bool> {
        let config = self.config()?;
        let cluster = KnownCluster::read(&config).await;
        let nodes: Vec<_> = cluster.iter().flat_map(KnownCluster::nodes).collect();
        let known = nodes_by_host(&config);

        for (host, name) in &known {
            if !nodes.is_empty() && nodes.iter().all(|node| node.node != *name) {
                self.print_lines_to_delete(&config, host)?;
                self.retired.push(host.clone());
            }
        }

        let mut has_added = false;
        for node in nodes {
            let host = known
                .iter()
                .find(|(_, name)| **name == node.node)
                .map_or_else(|| HostName::new(&node.node), |(host, _)| host.clone());
            if let Some(cluster) = &cluster
                && config.hosts.iter().all(|(name, _)| *name != host)
            {
                has_added |= self.add_to_config(cluster, &host, node).await?;
            }
        }

        self.offer_to_complete_policy(cluster.as_ref(), has_added).await
    }

    /// Offers to add a new host to `spot.yaml`. Returns whether it was added.
    async fn add_to_config(
        &mut self,
        cluster: &KnownCluster,
        host: &HostName,
        node: &SurveyedNode,
    ) -> anyhow::Result<bool> {
        let file = self.file.display();
        say(&format!("{host} has joined the cluster, and {file} does not have it yet."))?;
        if !node.online {
            say(&format!(
                "Switch {host} on and run `spot setup` again. Until then spot powers no host off."
            ))?;
            return Ok(false);
        }
        if !self.offer(self.args.connect, &format!("Add {host}, and reload the service?"))? {
            say("Until the new host is in spot.yaml, spot powers no host off. `spot setup \
                 --connect yes` adds it.")?;
            return Ok(false);
        }

        let entry = cluster
            .config_entry(&self.config()?, node, &self.args.access, &mut self.prompter)
            .await?;
        let text = edit::read(self.file)?;
        let text = edit::set(&text, &["hosts", host.as_str()], &entry)?;
        edit::validate(self.file, &text)?;

        say(&format!("{}\n    {host}: {entry}", phrase!(SETUP, "edit", file)))?;
        files::replace(self.file, &text)?;
        self.control_service(ServiceAction::Reload).await?;
        Ok(true)
    }

    async fn offer_to_complete_policy(
        &mut self,
        cluster: Option<&KnownCluster>,
        has_added: bool,
    ) -> anyhow::Result<bool> {
        let config = self.config()?;
        if !has_policy(&config) {
            return Ok(false);
        }

        let policy = check::current_policy(&config)?;
        let mut incomplete = nodes_by_host(&config);
        incomplete
            .retain(|host, _| !self.retired.contains(host) && lacks_wake_settings(&policy, host));
        if incomplete.is_empty() {
            return Ok(false);
        }

        say(&format!("The policy does not say how to wake {}.", list(incomplete.keys())))?;
        let is_one_file = matches!(config.policies, PolicyOrigin::Folder(_))
            && config.policies.in_force(&config.state).files.len() == 1;
        if !is_one_file {
            print_lines_to_add(cluster, &incomplete).await?;
            return Ok(false);
        }

        // The owner may have left a host out on purpose, so `--yes` alone adds only a new one.
        let is_left_out = !has_added && incomplete.keys().any(|host| policy.host(host).is_none());
        let given = match self.args.accept {
            None if is_left_out && self.yes => Some(false),
            given => given,
        };

        let completes = self.offer(
            given,
            "Should spot propose the missing wake settings? Your hours and rules stay as they are.",
        )?;
        if !completes && !self.args.has_advice_options() {
            say("`spot setup --accept yes` adds the missing wake settings.")?;
        }
        Ok(completes)
    }

    fn print_lines_to_delete(&self, config: &Config, host: &HostName) -> anyhow::Result<()> {
        say(&format!(
            "{host} is no longer in the cluster's corosync.conf. Delete it from these lines:"
        ))?;

        for line in lines_about(&edit::read(self.file)?, host) {
            // Any other line of this file may contain a secret.
            let text = if line.is_its_entry { line.text } else { "…" };
            say(&format!("    {}:{}: {text}", self.file.display(), line.number))?;
        }
        for file in config.policies.in_force(&config.state).files {
            for line in lines_about(&file.text, host) {
                say(&format!("    {}:{}: {}", file.name, line.number, line.text))?;
            }
        }

        say(&format!(
            "Also delete a rule or policy that is only for {host}. Then run `spot check` and \
             `spot reload`."
        ))
    }
}

/// Whether the policy omits `host`, or lets it sleep without saying how to wake it.
fn lacks_wake_settings(policy: &Policy, host: &HostName) -> bool {
    let Some(settings) = policy.host(host) else { return true };
    settings.tier != Tier::Low && !settings.can_wake()
}

/// PVE's name of each host that `spot.yaml` or the policy has, without the machines beside them.
fn nodes_by_host(config: &Config) -> BTreeMap<HostName, String> {
    let policy = check::current_policy(config).ok();
    let mut nodes: BTreeMap<_, _> = policy
        .iter()
        .flat_map(|policy| policy.hosts())
        .map(|(name, host)| (name.clone(), host.node.clone()))
        .collect();
    nodes.retain(|host, _| !config.machines.machines.contains_key(host));

    for (host, node) in &config.hosts {
        let node = node.as_ref().or(nodes.get(host)).cloned();
        nodes.insert(host.clone(), node.unwrap_or_else(|| host.to_string()));
    }
    nodes
}

/// For policies in git or in several files, which `spot` does not write.
async fn print_lines_to_add(
    cluster: Option<&KnownCluster>,
    hosts: &BTreeMap<HostName, String>,
) -> anyhow::Result<()> {
    say("spot does not write policies that are in git or in several files. Add this under \
         `hosts`, give each host its hours, and run `spot setup` again:")?;

    for (host, name) in hosts {
        let mut macs = Vec::new();
        if let Some(cluster) = cluster
            && let Some(node) = cluster.nodes().find(|node| node.node == *name)
        {
            macs.extend(cluster.macs(node).await.iter().map(|mac| format!("\"{mac}\"")));
        }
        let macs = if macs.is_empty() { "ITS-MAC-ADDRESS".into() } else { macs.join(", ") };
        say(&format!("    {host}: {{ tier: medium, mac: [{macs}] }}"))?;
    }
    Ok(())
}

struct Line<'a> {
    number: usize,
    text: &'a str,
    /// It belongs to the host's own entry under `hosts`.
    is_its_entry: bool,
}

/// The lines of a YAML file that define or name `host`.
fn lines_about<'a>(file: &'a str, host: &HostName) -> Vec<Line<'a>> {
    let mut lines = Vec::new();
    let mut in_hosts = false;
    let mut entry_indent: Option<usize> = None;
    for (text, number) in file.lines().zip(1..) {
        let content = text.trim_start();
        if content.is_empty() || content.starts_with('#') {
            continue;
        }

        let indent = text.len() - content.len();
        if indent == 0 {
            in_hosts = content.starts_with("hosts:");
        }
        let begins_entry = in_hosts && content.starts_with(&format!("{host}:"));
        // The host's entry goes on as long as lines are indented further than its first one.
        let continues_entry = entry_indent.is_some_and(|first| indent > first);
        if !continues_entry {
            entry_indent = begins_entry.then_some(indent);
        }

        let mut words = content.split(|c: char| !c.is_alphanumeric() && !"-_.".contains(c));
        if entry_indent.is_some() || words.any(|word| word == host.as_str()) {
            lines.push(Line { number, text, is_its_entry: entry_indent.is_some() });
        }
    }
    lines
}
