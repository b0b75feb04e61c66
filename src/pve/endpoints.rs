//! How the hosts of the cluster are named in PVE, and which of them have an address.

use std::collections::BTreeMap;

use spot_model::HostName;

/// How the cluster can be reached, host by host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoints {
    pub hosts: BTreeMap<HostName, Endpoint>,
    /// The hosts that the basic poll asks first; the others follow by name.
    pub prefer: Vec<HostName>,
    /// `user@realm!name`: the API token's ID.
    pub token: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoint {
    /// The node name in PVE.
    pub node: String,
    /// `spot.yaml` names an address for it.
    pub has_url: bool,
    /// `spot.yaml` names the node itself, which outranks the policies.
    pub fixed: bool,
}

impl Endpoints {
    /// The owner's name for a node, or the node name itself if the owner gave it none.
    pub fn host(&self, node: &str) -> HostName {
        self.hosts
            .iter()
            .find(|(_, endpoint)| endpoint.node == node)
            .map_or_else(|| HostName::from(node), |(host, _)| host.clone())
    }

    pub fn node<'a>(&'a self, host: &'a HostName) -> &'a str {
        self.hosts.get(host).map_or(host.as_str(), |endpoint| &endpoint.node)
    }

    /// These endpoints with the hosts and node names of the current policies. What earlier policies
    /// added is dropped; the entries of `spot.yaml` stay.
    pub fn renamed(&self, nodes: &BTreeMap<HostName, String>) -> Endpoints {
        let mut hosts: BTreeMap<HostName, Endpoint> = self
            .hosts
            .iter()
            .filter(|(_, endpoint)| endpoint.has_url)
            .map(|(host, endpoint)| {
                let node = if endpoint.fixed { endpoint.node.as_str() } else { host.as_str() };
                (host.clone(), Endpoint { node: node.to_owned(), ..endpoint.clone() })
            })
            .collect();

        for (host, node) in nodes {
            let from_policy = Endpoint { node: node.clone(), has_url: false, fixed: false };
            let endpoint = hosts.entry(host.clone()).or_insert(from_policy);
            if !endpoint.fixed {
                endpoint.node.clone_from(node);
            }
        }

        Endpoints { hosts, ..self.clone() }
    }

    pub fn has_url(&self, host: &HostName) -> bool {
        self.hosts.get(host).is_some_and(|endpoint| endpoint.has_url)
    }

    /// Every host with an address, the preferred ones first.
    pub(crate) fn in_order(&self) -> Vec<HostName> {
        let mut order: Vec<HostName> = Vec::new();
        for host in self.prefer.iter().chain(self.hosts.keys()) {
            if self.has_url(host) && !order.contains(host) {
                order.push(host.clone());
            }
        }
        order
    }
}
