//! Reads the status of the HA manager, and the groups or rules that place its resources.

use std::collections::BTreeMap;

use spot_model::{Answer, HaPlacement, HaStatus, HostName};

use super::ApiJob;
use crate::client::ReadError;
use crate::wire;

impl ApiJob<'_> {
    pub(super) async fn ha_status(&mut self, to: &HostName) -> Result<Answer, ReadError> {
        let client = &self.context.client;
        let manager = self.at(to, client.manager_status(to)).await?;
        let shutdown_policy = self.at(to, client.shutdown_policy(to)).await?;

        let host_of_node = |node: &str| self.context.endpoints().host(node);
        let by_host = |all: BTreeMap<String, String>| {
            all.into_iter().map(|(node, state)| (host_of_node(&node), state)).collect()
        };

        // Without HA resources nothing more needs to be read.
        let mut places = BTreeMap::new();
        let mut requested = BTreeMap::new();
        if !manager.services.is_empty() {
            let resources = self.at(to, client.ha_resources(to)).await?;
            requested = resources
                .iter()
                .filter_map(|resource| Some((resource.sid.clone(), resource.state.clone()?)))
                .collect();
            places = self.ha_placements(to, resources, &manager.nodes).await?;
        }

        Ok(Answer::HaStatus(Box::new(HaStatus {
            disarmed: manager.disarmed,
            hosts: by_host(manager.nodes),
            agents: by_host(manager.agents),
            services: manager
                .services
                .into_iter()
                .map(|(sid, (node, state))| (sid, (host_of_node(&node), state)))
                .collect(),
            requested,
            shutdown_policy,
            places,
        })))
    }

    /// Where the HA resources belong. `nodes` lists every node that the HA manager tracks.
    async fn ha_placements(
        &mut self,
        to: &HostName,
        resources: Vec<wire::HaResource>,
        nodes: &BTreeMap<String, String>,
    ) -> Result<BTreeMap<String, HaPlacement>, ReadError> {
        let client = &self.context.client;
        let rules = self.at(to, client.ha_rules(to)).await?;
        let by_group = rules.is_none();
        let affinities = match rules {
            Some(rules) => rules,
            None => self.at(to, client.ha_groups(to)).await?,
        };

        // While a node is still off after an upgrade, PVE 9 shows PVE 8's groups as rules. Their
        // `nofailback` still applies, but only the groups list it.
        let has_old_groups = !by_group && resources.iter().any(|resource| resource.group.is_some());
        let groups = if has_old_groups {
            self.at(to, client.ha_groups(to)).await.unwrap_or_default()
        } else {
            Vec::new()
        };
        let group_forbids_failback = |name: Option<&String>| {
            groups.iter().any(|group| Some(&group.name) == name && !group.failback)
        };

        let mut places = BTreeMap::new();
        for resource in resources {
            let Some(affinity) = affinity_of(&resource, &affinities, by_group) else { continue };
            let nodes = allowed_nodes(affinity, nodes);
            // PVE ignores a rule that excludes every host.
            if affinity.avoids && nodes.is_empty() {
                continue;
            }

            let placement = HaPlacement {
                name: affinity.name.clone(),
                by_group,
                strict: affinity.strict,
                failback: affinity.failback
                    && resource.failback
                    && !group_forbids_failback(resource.group.as_ref()),
                hosts: nodes
                    .iter()
                    .map(|(node, priority)| (self.context.endpoints().host(node), *priority))
                    .collect(),
                avoids: affinity.avoids,
                unknown: affinity.unknown.clone(),
            };
            places.insert(resource.sid, placement);
        }

        Ok(places)
    }
}

/// The HA group or rule that places `resource`. A rule that `spot` does not understand takes
/// precedence, because it may restrict anything.
fn affinity_of<'a>(
    resource: &wire::HaResource,
    affinities: &'a [wire::HaAffinity],
    by_group: bool,
) -> Option<&'a wire::HaAffinity> {
    let applies = |affinity: &&wire::HaAffinity| {
        if by_group {
            resource.group.as_ref() == Some(&affinity.name)
        } else {
            affinity.resources.contains(&resource.sid)
        }
    };
    affinities.iter().filter(applies).min_by_key(|affinity| affinity.unknown.is_none())
}

/// The nodes that `affinity` allows, with their priorities. A negative rule allows every node that
/// it does not name.
fn allowed_nodes(
    affinity: &wire::HaAffinity,
    all_nodes: &BTreeMap<String, String>,
) -> Vec<(String, u32)> {
    if !affinity.avoids {
        return affinity.nodes.clone();
    }
    let is_avoided = |node: &String| affinity.nodes.iter().any(|(name, _)| name == node);
    all_nodes.keys().filter(|node| !is_avoided(node)).map(|node| (node.clone(), 0)).collect()
}
