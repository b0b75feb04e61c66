//! What `spot init` finds by itself: the hosts and their API addresses, hardware addresses, the
//! cheapest host, and where this program runs.
//!
//! After the first certificate is confirmed, the cluster provides the fingerprints of all other
//! hosts. An address is accepted only if it shows the expected certificate.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display};
use std::net::{IpAddr, SocketAddr};
use std::path::Path;

use anyhow::Context;
use jiff::tz::TimeZone;
use spot_advise::hosts;
use spot_advise::time_zone;
use spot_io::address::Address;
use spot_messages::list;
use spot_model::{HostName, Mac, Tier};
use spot_pve::{
    Access, ApiAddress, Fingerprint, Secret, Survey, SurveyedCluster, SurveyedNode, TlsTransport,
    Trust,
};

use crate::config::address::PVE_PORT;
use crate::config::{Config, bare_token, secret_of};
use crate::local_machine::LocalMachine;
use crate::terminal::output;

/// The number of guests whose network cards are compared with this machine's, with one request
/// each.
const GUESTS_AT_MOST: usize = 200;

/// The cluster as reported by its first host.
pub(super) struct DiscoveredCluster {
    pub url: String,
    pub cluster: SurveyedCluster,
    /// The host has said that it is in no cluster, or the only node of one.
    pub alone: bool,
    first: HostName,
    access: Access,
    survey: Survey,
}

/// Where `spot` runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum SpotLocation {
    Host(String),
    Guest(u32),
    Outside,
}

impl Display for SpotLocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SpotLocation::Host(host) => f.write_str(host),
            SpotLocation::Guest(vmid) => write!(f, "{vmid}"),
            SpotLocation::Outside => f.write_str("outside"),
        }
    }
}

impl DiscoveredCluster {
    pub(super) async fn of(
        url: &str,
        pin: Fingerprint,
        token: &str,
        secret: &Secret,
    ) -> anyhow::Result<DiscoveredCluster> {
        let (first, access, survey) = first_host(url, pin, token, secret)?;
        let mut cluster = survey
            .cluster(&first)
            .await
            .map_err(anyhow::Error::msg)
            .with_context(|| "the cluster could not be read".to_owned())?;
        anyhow::ensure!(!cluster.nodes.is_empty(), "the API at {url} lists no hosts");

        // A member whose corosync has never started shows no cluster either.
        let others = match cluster.nodes.as_slice() {
            [only] => survey.other_nodes(&first, &only.node).await,
            many => {
                Ok(many.iter().filter(|node| !node.local).map(|node| node.node.clone()).collect())
            }
        };
        let alone = others.as_ref().is_ok_and(BTreeSet::is_empty);
        if cluster.name.is_none() && !alone {
            let why = match others {
                Ok(others) => {
                    format!("its corosync.conf also names {}", list(others))
                }
                Err(why) => why,
            };
            anyhow::bail!(
                "the host at {url} shows no cluster, but is not known to be standalone: {why}; \
                 `pvecm status` and `systemctl status pve-cluster corosync` there show what is \
                 wrong"
            );
        }

        for node in cluster.nodes.iter_mut().filter(|node| node.local) {
            // The certificate that was seen here takes precedence over the reported one.
            node.fingerprint = Some(pin);
        }
        if let Some(node) = cluster.nodes.iter().find(|node| node.fingerprint.is_none()) {
            let host = &node.node;
            anyhow::bail!(
                "{url} does not show the certificate of {host}; start {host} and try again"
            );
        }

        Ok(DiscoveredCluster { url: url.to_owned(), cluster, alone, first, access, survey })
    }

    /// The cluster as the first host of `spot.yaml` that has quorum reports it.
    pub(super) async fn of_config(config: &Config) -> Option<DiscoveredCluster> {
        let access = config.access.clone();
        let survey = Survey::new(TlsTransport::new(config).ok()?, access.token.clone());

        for (host, api) in &config.access.addresses {
            let Ok(cluster) = survey.cluster(host).await else { continue };
            // A host that has left the cluster may be quorate by itself. So a one-node cluster is
            // believed only if spot.yaml has at most two hosts.
            let is_current_cluster = cluster.nodes.len() > 1 || config.hosts.len() <= 2;
            if cluster.quorate && is_current_cluster {
                return Some(DiscoveredCluster {
                    url: api.url.clone(),
                    cluster,
                    alone: false,
                    first: host.clone(),
                    access,
                    survey,
                });
            }
        }
        None
    }

    /// Whether PVE says that it has no Wake-on-LAN address for `node`.
    pub(super) async fn lacks_wake_property(&self, node: &SurveyedNode) -> bool {
        node.online && self.survey.wake_property(&self.first, &node.node).await == Ok(None)
    }

    /// From now on each host is asked at its own address, because a report takes 6 to 11 s and PVE
    /// forwards with a time limit.
    pub(super) fn use_own_addresses(
        &mut self,
        urls: &BTreeMap<String, String>,
    ) -> anyhow::Result<()> {
        for node in &self.cluster.nodes {
            if let (Some(url), Some(pin)) = (urls.get(&node.node), node.fingerprint) {
                let endpoint = ApiAddress { url: url.clone(), trust: Trust::Pins(vec![pin]) };
                self.access.addresses.insert(HostName::from(node.node.as_str()), endpoint);
            }
        }

        let transport = TlsTransport::new(&self.access).map_err(anyhow::Error::msg)?;
        self.survey = Survey::new(transport, self.access.token.clone());
        Ok(())
    }

    /// The certificate of the cluster's own CA (PEM), and the hosts whose addresses it covers. It
    /// stays valid when PVE renews the hosts' certificates, while a fingerprint does not. It is as
    /// trustworthy as the confirmed certificate, because it was read from that host.
    pub(super) async fn authority(&self) -> Option<(String, BTreeSet<String>)> {
        let local = self.cluster.nodes.iter().find(|node| node.local)?;
        let pem = self.survey.authority(&self.first, &local.node).await.ok()??;
        let trust = Trust::Authority(pem.clone().into_bytes());

        let mut signed = BTreeSet::new();
        for node in self.cluster.nodes.iter().filter(|node| node.online) {
            let Some(endpoint) = self.access.addresses.get(&HostName::from(node.node.as_str()))
            else {
                continue;
            };
            let shown = spot_pve::presented_certificate(&endpoint.url).await.ok();
            if shown.is_some_and(|shown| {
                trust.trusts(&endpoint.url, &shown.certificate, &shown.issuers)
            }) {
                signed.insert(node.node.clone());
            }
        }

        (!signed.is_empty()).then_some((pem, signed))
    }

    /// The hosts whose confirmed certificate is a public one, each with the name in it. Such a
    /// certificate is renewed every few weeks, so it is not pinned.
    pub(super) async fn public_names(&self) -> BTreeMap<String, String> {
        let mut names = BTreeMap::new();
        for node in self.cluster.nodes.iter().filter(|node| node.online) {
            let Some(api) = self.access.addresses.get(&HostName::from(node.node.as_str())) else {
                continue;
            };
            let name = spot_pve::presented_certificate(&api.url)
                .await
                .ok()
                .filter(|shown| Some(shown.fingerprint) == node.fingerprint)
                .and_then(|shown| shown.public_name(&node.node));
            if let Some(name) = name {
                names.insert(node.node.clone(), name);
            }
        }
        names
    }

    pub(super) async fn time_zone(&self) -> Option<TimeZone> {
        time_zone::of_hosts(&self.survey, &self.first, &self.cluster).await
    }

    pub(super) async fn has_qdevice(&self) -> bool {
        self.survey.has_qdevice(&self.first).await
    }

    pub(super) fn name(&self) -> String {
        self.cluster.name.clone().unwrap_or_else(|| self.names())
    }

    pub(super) fn names(&self) -> String {
        let names: Vec<&str> = self.cluster.nodes.iter().map(|node| node.node.as_str()).collect();
        names.join(", ")
    }

    /// `host1 (3 votes), host2 (1 vote, not a member now)`
    pub(super) fn members(&self) -> String {
        let describe = |node: &SurveyedNode| {
            let votes = match node.votes {
                Some(1) => "1 vote".to_owned(),
                Some(votes) => format!("{votes} votes"),
                None => "votes unknown".to_owned(),
            };
            let asleep = if node.online { "" } else { ", not a member now" };
            format!("{} ({votes}{asleep})", node.node)
        };
        self.cluster.nodes.iter().map(describe).collect::<Vec<_>>().join(", ")
    }

    fn port(&self) -> u16 {
        Address::of_url(&self.url).and_then(|address| address.port).unwrap_or(PVE_PORT)
    }

    fn address(&self) -> Option<IpAddr> {
        let place = self.url.strip_prefix("https://")?;
        place.parse::<SocketAddr>().ok().map(|address| address.ip())
    }

    pub(super) fn on_loopback(&self) -> bool {
        self.address().is_some_and(|address| address.is_loopback())
    }

    /// The most likely API address of `node`. A simulated cluster on loopback has all hosts on one
    /// address with consecutive ports; the hosts of a real one have their own addresses.
    pub(super) fn proposed_api_url(&self, node: &SurveyedNode) -> Option<String> {
        if self.on_loopback()
            && let Some(address) = self.address()
        {
            let at = |wanted: &SurveyedNode| {
                self.cluster.nodes.iter().position(|node| node.node == wanted.node)
            };
            let local = self.cluster.nodes.iter().find(|node| node.local)?;
            let first = usize::from(self.port()).checked_sub(at(local)?)?;
            let port = u16::try_from(first + at(node)?).ok()?;
            return Some(format!("https://{}", SocketAddr::new(address, port)));
        }

        let address: IpAddr = node.address.as_ref()?.parse().ok()?;
        Some(format!("https://{}", SocketAddr::new(address, self.port())))
    }

    /// Whether `url` shows the certificate that the cluster has for `node`.
    pub(super) async fn is_api_url_of(&self, node: &SurveyedNode, url: &str) -> Result<(), String> {
        let shown = spot_pve::presented_certificate(url).await?.fingerprint;
        let host = &node.node;
        match node.fingerprint {
            Some(known) if known == shown => Ok(()),
            Some(known) => Err(format!(
                "{url} is not {host}: it shows the certificate {shown}, but that of {host} is \
                 {known}"
            )),
            None => Err(unknown_certificate(node)),
        }
    }

    pub(super) fn proposed_tier(
        &self,
        node: &SurveyedNode,
        here: Option<&SpotLocation>,
    ) -> (Tier, String) {
        let lives_on = match here {
            Some(SpotLocation::Host(host)) => Some(host.as_str()),
            Some(SpotLocation::Guest(_) | SpotLocation::Outside) | None => None,
        };
        let alone = self.alone && here == Some(&SpotLocation::Outside);
        hosts::proposed_tier(&self.cluster, node, lives_on, alone)
    }

    /// The hardware addresses that wake `node`, and how they were found.
    pub(super) async fn macs(&self, node: &SurveyedNode) -> (Vec<Mac>, String) {
        let host = HostName::from(node.node.as_str());
        let to = if self.access.addresses.contains_key(&host) { &host } else { &self.first };
        hosts::wake_addresses(&self.survey, to, node, &output::remark).await
    }

    /// Where this program runs: on a host that has an address of this machine, in a guest that has
    /// a network card of this machine, or elsewhere.
    pub(super) async fn location(&self) -> (Option<SpotLocation>, String) {
        let machine = LocalMachine::this();
        let here = self.cluster.nodes.iter().find(|node| {
            node.address
                .as_ref()
                .and_then(|text| text.parse::<IpAddr>().ok())
                .is_some_and(|address| machine.has_address(address))
        });
        if let Some(node) = here {
            let address = node.address.clone().unwrap_or_default();
            let why = format!("This machine has the address {address}, so it is {}.", node.node);
            return (Some(SpotLocation::Host(node.node.clone())), why);
        }

        let mut has_checked_all = true;
        for node in self.cluster.nodes.iter().filter(|node| node.online) {
            let Ok(guests) = self.survey.guests(&self.first, &node.node).await else {
                has_checked_all = false;
                continue;
            };
            has_checked_all &= guests.len() <= GUESTS_AT_MOST;
            for (vmid, path, runs) in guests.into_iter().take(GUESTS_AT_MOST) {
                if !runs {
                    continue;
                }
                match self.survey.guest_macs(&self.first, &path).await {
                    Ok(found) => {
                        if let Some(mac) = found.iter().find(|mac| machine.has_mac(**mac)) {
                            let why =
                                format!("This machine has the network card {mac} of guest {vmid}.");
                            return (Some(SpotLocation::Guest(vmid)), why);
                        }
                    }
                    Err(_) => has_checked_all = false,
                }
            }
        }

        if has_checked_all {
            (
                Some(SpotLocation::Outside),
                "This machine's addresses and network cards match no host and no guest.".to_owned(),
            )
        } else {
            (
                None,
                "spot could not check every guest, so this machine may be one of them.".to_owned(),
            )
        }
    }

    pub(super) fn read_location(&self, text: &str) -> Result<SpotLocation, String> {
        let text = text.strip_prefix("vmid:").unwrap_or(text).trim();
        if text == "outside" {
            return Ok(SpotLocation::Outside);
        }
        if self.cluster.nodes.iter().any(|node| node.node == text) {
            return Ok(SpotLocation::Host(text.to_owned()));
        }
        match text.parse() {
            Ok(vmid) => Ok(SpotLocation::Guest(vmid)),
            Err(_) => {
                Err(format!("`{text}` is not a host ({}), a VMID or `outside`", self.names()))
            }
        }
    }
}

/// Checks that the host name in `url` resolves. Nothing more can be checked for a host that is off.
pub(super) async fn resolves(url: &str) -> Result<(), String> {
    let place = url.trim_start_matches("https://").trim_end_matches('/');
    tokio::net::lookup_host(place)
        .await
        .map(drop)
        .map_err(|why| format!("{url} has a host name that cannot be resolved ({why})"))
}

/// Access to the first host, until it has reported its own name.
fn first_host(
    url: &str,
    pin: Fingerprint,
    token: &str,
    secret: &Secret,
) -> anyhow::Result<(HostName, Access, Survey)> {
    let first = HostName::from("this host");
    let endpoint = ApiAddress { url: url.to_owned(), trust: Trust::Pins(vec![pin]) };
    let access = Access {
        addresses: BTreeMap::from([(first.clone(), endpoint)]),
        token: token.to_owned(),
        secret: secret.clone(),
    };
    let transport = TlsTransport::new(&access).map_err(anyhow::Error::msg)?;
    Ok((first, access, Survey::new(transport, token.to_owned())))
}

/// The bare secret, unless the host refuses it.
pub(super) async fn accepted(
    url: &str,
    pin: Fingerprint,
    token: &str,
    secret: &Secret,
) -> anyhow::Result<Secret> {
    let secret = bare_secret(secret, token)?;
    let (first, _, survey) = first_host(url, pin, token, &secret)?;

    let why = format!("{url} refuses this token");
    let remedy = "check its name and secret; `pveum user token list USER` shows when it expires, \
                  and `pveum user token modify USER NAME --expire $(date -d '+30 days' +%s)` \
                  extends it"
        .to_owned();
    anyhow::ensure!(!survey.refuses_the_token(&first).await, "{why}; {remedy}");
    Ok(secret)
}

pub(super) fn token_id(text: &str) -> Result<String, String> {
    if is_token_id(text) {
        return Ok(text.to_owned());
    }
    Err(format!("`{text}` is not a token ID; write USER@REALM!NAME, such as spot@pve!spot"))
}

fn is_token_id(text: &str) -> bool {
    let Some((account, name)) = text.split_once('!') else { return false };
    let Some((user, realm)) = account.split_once('@') else { return false };
    let has_empty_part = user.is_empty() || realm.is_empty() || name.is_empty();
    !has_empty_part && !text.contains(['=', ' ', '"'])
}

pub(super) fn tier(text: &str) -> Result<Tier, String> {
    match text.to_lowercase().as_str() {
        "low" => Ok(Tier::Low),
        "medium" => Ok(Tier::Medium),
        "high" => Ok(Tier::High),
        _ => Err(format!("`{text}` is not a tier; write low, medium or high")),
    }
}

pub(super) fn secret_in_file(path: &Path) -> anyhow::Result<Secret> {
    secret_of(path).map_err(|why| anyhow::anyhow!("--token-file: {why}"))
}

#[expect(
    clippy::disallowed_methods,
    reason = "--token-env names the variable that holds the secret"
)]
pub(super) fn secret_in_variable(name: &str) -> anyhow::Result<Secret> {
    match std::env::var(name) {
        Ok(text) if !text.trim().is_empty() => Ok(Secret::new(text.trim())),
        Ok(_) | Err(_) => {
            anyhow::bail!("--token-env: the environment variable `{name}` holds no secret")
        }
    }
}

fn bare_secret(secret: &Secret, token: &str) -> anyhow::Result<Secret> {
    let text = bare_token(secret.reveal(), token);
    let is_allowed = |b: u8| b.is_ascii_graphic() && b != b';' && b != b'=';
    let why = "the secret holds more than one word".to_owned();
    let remedy = "enter only the `value` that `pveum user token add` showed".to_owned();
    anyhow::ensure!(!text.is_empty() && text.bytes().all(is_allowed), "{why}; {remedy}");
    Ok(Secret::new(text))
}

/// The error for a host of which the cluster lists no fingerprint.
pub(super) fn unknown_certificate(node: &SurveyedNode) -> String {
    format!("the cluster does not know the certificate of {}", node.node)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_id_has_user_realm_and_name() {
        assert!(token_id("spot@pve!spot").is_ok());
        for text in ["spot@pve", "spot!spot", "@pve!spot", "spot@pve!", "spot@pve!spot=x"] {
            assert!(token_id(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_pasted_header_is_reduced_to_its_secret() {
        let bare = |text: &str| bare_secret(&Secret::new(text), "spot@pve!spot");
        assert_eq!(bare("PVEAPIToken=spot@pve!spot=abc-1").unwrap().reveal(), "abc-1");
        assert_eq!(bare("\"spot@pve!spot=abc-1\"").unwrap().reveal(), "abc-1");
        assert_eq!(bare("spot@pve!spot='abc-1'").unwrap().reveal(), "abc-1");
        assert_eq!(bare(" abc-1 \n").unwrap().reveal(), "abc-1");
        assert!(bare("two words").is_err() && bare("").is_err());
    }
}
