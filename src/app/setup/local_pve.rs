//! What root can read in `/etc/pve` without running a program: the host's place in its cluster,
//! its certificate, and the users, tokens and roles that exist.

use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;

use anyhow::Context;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use serde::Deserialize;
use spot_messages::phrase;
use spot_pve::Fingerprint;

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
        accounts: PveAccounts,
    },
}

/// The part of `user.cfg` that decides which commands are needed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PveAccounts {
    pub users: BTreeSet<String>,
    pub tokens: BTreeSet<String>,
    /// With their privileges.
    pub roles: BTreeMap<String, BTreeSet<String>>,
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
        let address = nodelist.get(&node).and_then(|listed| listed.ip);
        let address = address.with_context(|| phrase!(SETUP, "pve/no_cluster", node))?;
        let accounts = text_of(&folder.join("user.cfg"))?.unwrap_or_default();
        Ok(Some(LocalPve::Member {
            node,
            url: format!("https://{}", SocketAddr::new(address, PVE_PORT)),
            certificate: certificate(folder)?,
            is_quorate: cluster.quorate != 0,
            accounts: PveAccounts::parse(&accounts),
        }))
    }
}

impl PveAccounts {
    /// `user:spot@pve:1:0::::::`, `token:spot@pve!spot:0:1::`, `role:SpotLook:VM.Audit:`
    fn parse(text: &str) -> PveAccounts {
        let mut accounts = PveAccounts::default();
        for line in text.lines() {
            match line.split(':').map(str::trim).collect::<Vec<_>>()[..] {
                ["user", name, ..] => drop(accounts.users.insert(name.into())),
                ["token", name, ..] => drop(accounts.tokens.insert(name.into())),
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
