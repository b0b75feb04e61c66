//! What root can read in `/etc/pve` without running a program: the host's place in its cluster,
//! its certificate, the users, tokens and roles that exist, and the policy for new tokens.

use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;

use anyhow::Context;
use jiff::Timestamp;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use serde::Deserialize;
use spot_messages::phrase;
use spot_model::outside_time::from_seconds;
use spot_pve::Fingerprint;

use super::token_policy::TokenPolicy;
use crate::config::address::PVE_PORT;

pub const FOLDER: &str = "/etc/pve";
/// The API shows the first of these that exists.
const CERTIFICATES: [&str; 2] = ["local/pveproxy-ssl.pem", "local/pve-ssl.pem"];

/// The PVE host on which the setup runs.
pub enum LocalPve {
    /// It is in no cluster, or the only host of one.
    Standalone { node: String },
    Member {
        node: String,
        url: String,
        certificate: Fingerprint,
        /// Without quorum PVE accepts no new token.
        is_quorate: bool,
        accounts: Box<PveAccounts>,
    },
}

/// The part of `user.cfg` and `datacenter.cfg` that decides which commands are needed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PveAccounts {
    pub users: BTreeSet<String>,
    pub tokens: BTreeSet<String>,
    /// With their privileges.
    pub roles: BTreeMap<String, BTreeSet<String>>,
    pub(super) disabled_users: BTreeSet<String>,
    /// The users and tokens that have an expiry date.
    pub(super) expiry: BTreeMap<String, Timestamp>,
    /// By user or token.
    pub(super) acls: BTreeMap<String, Vec<Acl>>,
    pub(super) token_policy: TokenPolicy,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Acl {
    pub path: String,
    /// Separated by commas.
    pub roles: String,
    pub propagates: bool,
}

/// `.members`
#[derive(Deserialize)]
struct Members {
    nodename: String,
    cluster: Option<ClusterState>,
    #[serde(default)]
    nodelist: BTreeMap<String, ListedNode>,
}

#[derive(Deserialize)]
struct ClusterState {
    quorate: u8,
}

#[derive(Deserialize)]
struct ListedNode {
    ip: Option<IpAddr>,
}

impl LocalPve {
    pub(super) fn read(folder: &Path) -> anyhow::Result<Option<LocalPve>> {
        let Some(members) = text_of(&folder.join(".members"))? else { return Ok(None) };
        let Members { nodename: node, cluster, nodelist } = serde_json::from_str(&members)
            .with_context(|| format!("cannot read {}/.members", folder.display()))?;

        let has_corosync = folder.join("corosync.conf").exists();
        anyhow::ensure!(cluster.is_some() || !has_corosync, phrase!(SETUP, "pve/no_cluster", node));
        let cluster = match cluster {
            Some(cluster) if nodelist.len() > 1 => cluster,
            Some(_) | None => return Ok(Some(LocalPve::Standalone { node })),
        };

        let address = nodelist
            .get(&node)
            .and_then(|listed| listed.ip)
            .with_context(|| phrase!(SETUP, "pve/no_cluster", node))?;
        let accounts = text_of(&folder.join("user.cfg"))?.unwrap_or_default();
        let options = text_of(&folder.join("datacenter.cfg"))?.unwrap_or_default();
        Ok(Some(LocalPve::Member {
            node,
            url: format!("https://{}", SocketAddr::new(address, PVE_PORT)),
            certificate: certificate(folder)?,
            is_quorate: cluster.quorate != 0,
            accounts: Box::new(PveAccounts::parse(&accounts, &options)),
        }))
    }
}

impl PveAccounts {
    /// The expiry date of a user or token, unless it is later than `limit`.
    pub(super) fn expires_by(&self, name: &str, limit: Timestamp) -> Option<Timestamp> {
        self.expiry.get(name).copied().filter(|expires| *expires <= limit)
    }

    /// `user:spot@pve:1:0::::::`, `token:spot@pve!spot:0:1::`, `role:SpotLook:VM.Audit:`,
    /// `acl:1:/vms:spot@pve,spot@pve!spot:SpotLook:`
    pub(super) fn parse(user_cfg: &str, datacenter_cfg: &str) -> PveAccounts {
        let token_policy = TokenPolicy::parse(datacenter_cfg);
        let mut accounts = PveAccounts { token_policy, ..PveAccounts::default() };
        let expiry = |name: &str, seconds: &str| {
            let seconds = seconds.parse::<i64>().ok().filter(|seconds| *seconds != 0)?;
            Some((name.to_owned(), from_seconds(seconds)?))
        };

        for line in user_cfg.lines() {
            match line.split(':').map(str::trim).collect::<Vec<_>>()[..] {
                ["user", name, enabled, expires, ..] => {
                    accounts.users.insert(name.into());
                    accounts.disabled_users.extend((enabled == "0").then(|| name.to_owned()));
                    accounts.expiry.extend(expiry(name, expires));
                }
                ["token", name, expires, ..] => {
                    accounts.tokens.insert(name.into());
                    accounts.expiry.extend(expiry(name, expires));
                }
                ["acl", propagates, path, holders, roles, ..] => {
                    let acl = Acl {
                        path: path.into(),
                        roles: roles.into(),
                        propagates: propagates != "0",
                    };
                    for holder in holders.split(',') {
                        accounts.acls.entry(holder.into()).or_default().push(acl.clone());
                    }
                }
                ["role", name, privileges, ..] => {
                    accounts
                        .roles
                        .insert(name.into(), privileges.split(',').map(Into::into).collect());
                }
                _ => {}
            }
        }
        accounts
    }
}

fn certificate(folder: &Path) -> anyhow::Result<Fingerprint> {
    for file in CERTIFICATES.map(|name| folder.join(name)) {
        if let Some(pem) = text_of(&file)? {
            let first = CertificateDer::from_pem_slice(pem.as_bytes())
                .map_err(|why| anyhow::anyhow!("{} is not a certificate: {why}", file.display()))?;
            return Ok(Fingerprint::of(&first));
        }
    }
    anyhow::bail!("{} has no certificate; `pvecm updatecerts` creates one", folder.display())
}

/// `None` if the file does not exist.
fn text_of(file: &Path) -> anyhow::Result<Option<String>> {
    match std::fs::read(file) {
        Ok(bytes) => Ok(Some(String::from_utf8_lossy(&bytes).into_owned())),
        Err(why) if why.kind() == ErrorKind::NotFound => Ok(None),
        Err(why) if why.kind() == ErrorKind::PermissionDenied => {
            anyhow::bail!("only root can read {}; run this as root", file.display())
        }
        Err(why) => Err(why).with_context(|| format!("cannot read {}", file.display())),
    }
}
