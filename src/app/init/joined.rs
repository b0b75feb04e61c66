//! Finds for one more host what `spot init` finds for all: address, certificate and MAC.

use anyhow::Context;
use spot_model::Mac;
use spot_pve::{SurveyedNode, Trust};

use super::discovery::{DiscoveredCluster, unknown_certificate};
use super::{AccessArgs, url_of};
use crate::config::Config;
use crate::terminal::questions::Prompter;

/// The quorate cluster of an existing `spot.yaml`.
pub struct KnownCluster(DiscoveredCluster);

impl KnownCluster {
    pub async fn read(config: &Config) -> Option<KnownCluster> {
        if config.standalone {
            return None;
        }
        DiscoveredCluster::of_config(config).await.map(KnownCluster)
    }

    /// The nodes of corosync.conf; none if that could not be read.
    pub fn nodes(&self) -> impl Iterator<Item = &SurveyedNode> {
        self.0.cluster.nodes.iter().filter(|node| node.votes.is_some())
    }

    pub async fn macs(&self, node: &SurveyedNode) -> Vec<Mac> {
        self.0.macs(node).await.0
    }

    pub async fn lacks_wake_property(&self, node: &SurveyedNode) -> bool {
        self.0.lacks_wake_property(node).await
    }

    /// The value for `node` under `hosts` in `spot.yaml`. The cluster vouches for its certificate.
    pub async fn config_entry(
        &self,
        config: &Config,
        node: &SurveyedNode,
        args: &AccessArgs,
        prompter: &mut Prompter,
    ) -> anyhow::Result<String> {
        let url = url_of(&self.0, node, args, prompter).await?;
        prompter.all_answered()?;
        let url = url.expect("answered");

        let pin = node.fingerprint.with_context(|| unknown_certificate(node))?;
        let shown = spot_pve::presented_certificate(&url).await.map_err(anyhow::Error::msg)?;
        let is_issued_by_cluster = config.access.addresses.values().any(|api| {
            matches!(api.trust, Trust::Authority(_) | Trust::Either(..))
                && api.trust.trusts(&url, &shown.certificate, &shown.issuers)
        });

        let trust = match shown.public_name(&node.node) {
            Some(name) if shown.fingerprint == pin => format!(", certificate_name: {name}"),
            _ if is_issued_by_cluster => String::new(),
            _ => format!(", pins: [\"{pin}\"]"),
        };
        Ok(format!("{{ url: \"{url}\"{trust} }}"))
    }
}
