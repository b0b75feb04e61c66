//! The file that describes a cluster to test. `example.yaml` explains its keys.

use std::collections::BTreeMap;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Description {
    pub hosts: BTreeMap<String, Host>,
    pub always_on: String,
    pub token: Token,
    pub vm: u64,
    pub ways: Option<Value>,
    pub wake_only: Option<Vec<SocketAddr>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Host {
    pub url: String,
    pub pins: Vec<String>,
    pub mac: Option<Value>,
    pub wake: Option<Value>,
    pub boot_within: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Token {
    pub id: String,
    file: Option<PathBuf>,
    env: Option<String>,
}

/// What each host does in the test.
#[derive(Clone, Copy)]
pub struct Roles<'a> {
    pub always_on: &'a str,
    /// Has one test wake, and then stays on for the quorum.
    pub voter: &'a str,
    /// Is powered off and on several times.
    pub sleeper: &'a str,
}

impl Description {
    pub fn read(path: &Path) -> Result<Description> {
        let place = path.display();
        let text = fs::read_to_string(path).with_context(|| format!("cannot read {place}"))?;
        let mut cluster = Description::parse(&text)
            .with_context(|| format!("{place} is invalid; see tests/cluster/example.yaml"))?;

        cluster.token.file = cluster.token.file.map(|file| path.with_file_name(file));
        Ok(cluster)
    }

    pub fn parse(text: &str) -> Result<Description> {
        let cluster: Description = serde_yaml::from_str(text)?;
        let Description { hosts, always_on, .. } = &cluster;

        ensure!(hosts.len() == 3, "`hosts` must have three entries, but has {}", hosts.len());
        ensure!(
            hosts.contains_key(always_on),
            "`always_on` is {always_on}, which is not in `hosts`"
        );
        for (name, host) in hosts {
            ensure!(
                host.url.starts_with("https://"),
                "the `url` of {name} must begin with https://"
            );

            let has_device = host.wake.as_ref().is_some_and(|wake| wake.get("by").is_some());
            ensure!(
                name == always_on || host.mac.is_some() || has_device,
                "{name} has no wake method: give it `mac` or `wake.by`"
            );
        }
        Ok(cluster)
    }

    pub fn roles(&self) -> Roles<'_> {
        let others: Vec<_> = self.hosts.keys().filter(|name| **name != self.always_on).collect();
        Roles { always_on: &self.always_on, voter: others[0], sleeper: others[1] }
    }
}

impl Token {
    pub fn secret(&self) -> Result<String> {
        let secret = match (&self.file, &self.env) {
            (Some(file), None) => fs::read_to_string(file)
                .with_context(|| format!("cannot read the token from {}", file.display()))?,
            (None, Some(variable)) => std::env::var_os(variable)
                .and_then(|value| value.into_string().ok())
                .with_context(|| format!("set {variable} to the token's secret"))?,
            _ => bail!("`token` needs exactly one of `file` and `env`"),
        };
        Ok(secret.trim().to_owned())
    }
}
