//! The part of `spot init` that `spot setup` shares: it finds out how to reach the cluster and
//! writes `spot.yaml`, without a policy and without a question that has a safe answer.

use std::path::Path;

use spot_pve::{Fingerprint, Secret};

use super::discovery::{self, DiscoveredCluster, SpotLocation};
use super::writing::{InitAnswers, InitPaths, StarterPolicy};
use super::{
    AccessArgs, access_answers, ask_first_endpoint, ask_location, ask_token, ask_urls,
    ask_wake_only, check_host_names, describe_cluster,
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
    pub async fn find(args: &AccessArgs, prompter: &mut Prompter) -> anyhow::Result<FoundAccess> {
        let endpoint = ask_first_endpoint(args, prompter).await?;
        let token = ask_token(args, endpoint.as_ref(), prompter).await?;
        prompter.all_answered()?;
        let ((url, pin), (token, secret)) = endpoint.zip(token).expect("answered");

        let found = DiscoveredCluster::of(&url, pin, &token, &secret).await?;
        check_host_names(&found, &[("--host", &args.hosts)])?;
        describe_cluster(&found);
        Ok(FoundAccess { found, pin, token, secret })
    }

    pub async fn refresh(&mut self) -> anyhow::Result<()> {
        let FoundAccess { found, pin, token, secret } = &*self;
        self.found = DiscoveredCluster::of(&found.url, *pin, token, secret).await?;
        Ok(())
    }

    pub fn names(&self) -> String {
        self.found.names()
    }

    pub fn hosts_off(&self) -> Vec<&str> {
        self.found
            .cluster
            .nodes
            .iter()
            .filter(|node| !node.online)
            .map(|node| node.node.as_str())
            .collect()
    }

    /// Asks the remaining questions. `None` if `spot` would run on a standalone host or in one of
    /// its guests, and so could never power that host off.
    pub async fn complete(
        &mut self,
        args: &AccessArgs,
        prompter: &mut Prompter,
    ) -> anyhow::Result<Option<AccessAnswers>> {
        let urls = ask_urls(&self.found, args, prompter).await?;
        self.found.use_own_addresses(&urls)?;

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
                (None, _) => ask_location(found, args, prompter).await?,
            },
        };
        let wake_only = ask_wake_only(found, args, prompter)?;
        prompter.all_answered()?;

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
        let paths = InitPaths::of(config, args.state.clone(), args.socket.clone());
        paths.writable()?;
        Ok(AccessFiles(paths))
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
        self.0.write(answers, secret, StarterPolicy::Skip)?;
        files::create_folder(&self.0.policies, 0o755)
    }
}
