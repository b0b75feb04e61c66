//! The part of `spot init` that `spot setup` shares: it finds out how to reach the cluster and
//! writes `spot.yaml`, without a policy and without a question that has a safe answer.

use std::path::Path;

use spot_pve::{Fingerprint, Secret};

use super::discovery::{self, DiscoveredCluster, SpotLocation};
use super::writing::{InitAnswers, InitPaths};
use super::{
    AccessArgs, access_answers, describe_cluster, first_endpoint, here, known_names, token, urls,
    wake_only,
};
use crate::files;
use crate::terminal::questions::Prompter;

/// A cluster that has accepted the token.
pub struct FoundAccess {
    found: DiscoveredCluster,
    pin: Fingerprint,
    token: String,
    secret: Secret,
}

/// All that `spot.yaml` is written from.
pub struct AccessAnswers {
    answers: InitAnswers,
    secret: Secret,
}

/// `spot.yaml`, and the files beside it.
pub struct AccessFiles(InitPaths);

impl FoundAccess {
    pub async fn find(args: &AccessArgs, ask: &mut Prompter) -> anyhow::Result<FoundAccess> {
        let endpoint = first_endpoint(args, ask).await?;
        let token = token(args, endpoint.as_ref(), ask).await?;
        ask.all_answered()?;
        let ((url, pin), (token, secret)) = endpoint.zip(token).expect("answered");
        let found = DiscoveredCluster::of(&url, pin, &token, &secret).await?;
        known_names(&found, &[("--host", &args.hosts)])?;
        describe_cluster(&found);
        Ok(FoundAccess { found, pin, token, secret })
    }

    pub async fn look_again(&mut self) -> anyhow::Result<()> {
        let FoundAccess { found, pin, token, secret } = &*self;
        self.found = DiscoveredCluster::of(&found.url, *pin, token, secret).await?;
        Ok(())
    }

    pub fn names(&self) -> String {
        self.found.names()
    }

    pub fn hosts_off(&self) -> Vec<&str> {
        let off = self.found.cluster.nodes.iter().filter(|node| !node.online);
        off.map(|node| node.node.as_str()).collect()
    }

    /// `None` if this machine is the only host, or one of its guests.
    pub async fn complete(
        &mut self,
        args: &AccessArgs,
        ask: &mut Prompter,
    ) -> anyhow::Result<Option<AccessAnswers>> {
        let urls = urls(&self.found, args, ask).await?;
        self.found.reach(&urls)?;
        let found = &self.found;
        let location = match &args.here {
            Some(text) => {
                Some(found.read_location(text).map_err(|why| anyhow::anyhow!("--here: {why}"))?)
            }
            None => match found.location().await {
                (Some(location), why) => {
                    super::say(&why);
                    Some(location)
                }
                (None, _) => here(found, args, ask).await?,
            },
        };
        let wake_only = wake_only(found, args, ask)?;
        ask.all_answered()?;
        let location = location.expect("answered");
        if found.alone && location != SpotLocation::Outside {
            return Ok(None);
        }
        let token = self.token.clone();
        let answers = access_answers(found, args, &urls, token, location, wake_only).await?;
        Ok(Some(AccessAnswers { answers, secret: self.secret.clone() }))
    }
}

impl AccessFiles {
    /// An error if the files cannot be written.
    pub fn of(config: &Path, args: &AccessArgs) -> anyhow::Result<AccessFiles> {
        let places = InitPaths::of(config, args.state.clone(), args.socket.clone());
        places.writable()?;
        Ok(AccessFiles(places))
    }

    pub fn secret(&self) -> &Path {
        &self.0.secret
    }

    pub fn save_secret(&self, secret: &Secret) -> anyhow::Result<()> {
        self.0.write_secret(secret).map(drop)
    }

    /// Which of `tokens` the host at `url` accepts with the saved secret.
    pub async fn token_of_secret(
        &self,
        url: &str,
        pin: Fingerprint,
        tokens: impl Iterator<Item = &String>,
    ) -> Option<String> {
        let secret = discovery::secret_in_file(self.secret()).ok()?;
        for token in tokens {
            if discovery::accepted(url, pin, token, &secret).await.is_ok() {
                return Some(token.clone());
            }
        }
        None
    }

    pub fn write(&self, AccessAnswers { answers, secret }: &AccessAnswers) -> anyhow::Result<()> {
        self.0.write(answers, secret, true)?;
        files::folder(&self.0.policies, 0o755)
    }
}
