//! Repairs the API token of an existing `spot.yaml`: one that is missing, expired, about to expire
//! or without ACLs, or whose secret is wrong or lost.
//!
//! No token is ever removed or regenerated, because another `spot` may have its secret. A new one
//! gets a free name. Its secret is saved at once, so a later run finds a token that an earlier one
//! could not finish.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::Here;
use spot_planner::status::Status;
use spot_pve::{Access, Survey, TlsTransport, TokenState};
use spot_remote::control::Query;

use super::interrupt::defer_interrupts;
use super::service::ServiceAction;
use super::{
    LocalPve, LocalSystem, PveAccounts, Setup, ShownCommand, Unfinished, say, show, token,
};
use crate::client::query_service;
use crate::config::{Config, edit, secret_of};
use crate::init::{AccessFiles, TOKEN_CREDENTIAL};
use crate::{connect, files};

#[derive(Clone, Copy, PartialEq, Eq)]
enum TokenProblem {
    /// The file with its secret does not exist.
    NoSecret,
    Refused,
    /// It was created again, and PVE had deleted the ACLs of the old one.
    NoAcls,
    /// It still works.
    Expires(Timestamp),
}

/// The key `token` of `spot.yaml`, as it is written.
#[derive(Default, serde::Deserialize)]
struct TokenKey {
    file: Option<String>,
    credential: Option<String>,
    env: Option<String>,
}

impl TokenKey {
    /// It is empty if `spot.yaml` is invalid, which is reported elsewhere.
    fn read(config_file: &Path) -> TokenKey {
        #[derive(serde::Deserialize)]
        struct File {
            token: TokenKey,
        }
        let text = edit::read(config_file).unwrap_or_default();
        serde_yaml::from_str::<File>(&text).map(|file| file.token).unwrap_or_default()
    }

    fn secret_file(&self, config_file: &Path, config: &Config) -> Option<PathBuf> {
        self.file
            .as_ref()
            .map(|file| config_file.with_file_name(file))
            .or_else(|| Some(config.credentials.join(self.credential.as_ref()?)))
    }
}

impl<S: LocalSystem> Setup<'_, S> {
    /// Does nothing if the token works, or if no host can be asked.
    pub(super) async fn repair_token(&mut self) -> anyhow::Result<()> {
        let Some((config, problem)) = self.find_token_problem().await? else { return Ok(()) };
        let id = &config.access.token;
        let local = self.local_accounts(&config)?;
        let now = crate::now();
        say(&describe(problem, id, local.as_ref().map(|(accounts, _)| accounts), now))?;

        let still_works = matches!(problem, TokenProblem::Expires(_));
        let accounts = match local {
            Some((accounts, true)) => accounts,
            Some((_, false)) => {
                say(
                    "The cluster has no quorum, so PVE cannot change tokens. Switch all hosts on.",
                )?;
                return if still_works { Ok(()) } else { Err(Unfinished.into()) };
            }
            None => {
                self.explain_repair(&config, problem)?;
                anyhow::ensure!(still_works, "spot cannot use the API token {id}");
                return Ok(());
            }
        };

        let extension = token::extension_commands(&accounts, id, now);
        match (problem, extension) {
            (TokenProblem::NoAcls, _) => {
                let commands = token::replacement_commands(&accounts, id, id, now);
                say("These commands grant them again:")?;
                self.change_token(&commands, None, problem).await.map(drop)
            }
            (TokenProblem::Refused | TokenProblem::Expires(_), Some(commands)) => {
                say("These commands extend it:")?;
                if self.change_token(&commands, None, problem).await?
                    && token_state(&config, &config.access).await == Some(TokenState::Refused)
                {
                    say("PVE still refuses the token, so its secret is wrong too.")?;
                    let (accounts, _) = self.local_accounts(&config)?.unwrap_or_default();
                    self.replace_token(&config, &accounts, TokenProblem::Refused).await?;
                }
                Ok(())
            }
            // Its replacement could only read, and it still works.
            (TokenProblem::Expires(_), None) if !token::is_of_own_user(id) => {
                self.explain_repair(&config, problem)
            }
            (TokenProblem::NoSecret, _) | (_, None) => {
                self.replace_token(&config, &accounts, problem).await
            }
        }
    }

    async fn find_token_problem(&mut self) -> anyhow::Result<Option<(Config, TokenProblem)>> {
        let config = connect::read_config_without_secrets(self.file)?;
        let secret = TokenKey::read(self.file).secret_file(self.file, &config);
        if secret.is_some_and(|file| file.try_exists().is_ok_and(|exists| !exists)) {
            return Ok(Some((config, TokenProblem::NoSecret)));
        }

        let config = self.config()?;
        let problem = match token_state(&config, &config.access).await {
            None => None,
            Some(TokenState::Refused) => Some(TokenProblem::Refused),
            // The checks of a later step say what the token of another user lacks.
            Some(TokenState::Accepted(permissions)) if permissions.by_path.is_empty() => {
                token::is_of_own_user(&config.access.token).then_some(TokenProblem::NoAcls)
            }
            Some(TokenState::Accepted(permissions)) => {
                self.offer_restart_for_secret(&config).await?;
                permissions.expires_soon(crate::now()).map(TokenProblem::Expires)
            }
        };
        Ok(problem.map(|problem| (config, problem)))
    }

    /// systemd copies credentials when the service starts, so the service cannot notice that the
    /// owner has saved a new secret.
    async fn offer_restart_for_secret(&mut self, config: &Config) -> anyhow::Result<()> {
        let status = query_service::<Status>(config, Query::Status).await.ok().flatten();
        let is_blind =
            status.is_some_and(|status| status.commands.is_some() && status.quorate.is_none());
        if !is_blind {
            return Ok(());
        }
        let Some(restart) = self.service_command(ServiceAction::Restart) else {
            return Ok(());
        };

        say("PVE accepts the API token, but the service cannot read the cluster. It reads a new \
             secret only when it starts.")?;
        show(&[restart])?;
        if self.offer(self.args.connect, "Run this command?")? {
            self.run_service_action(ServiceAction::Restart).await?;
        }
        Ok(())
    }

    /// The accounts of the cluster and whether it has quorum, if this machine is one of its hosts.
    /// A PVE host may also run the `spot` of another cluster.
    fn local_accounts(&self, config: &Config) -> anyhow::Result<Option<(PveAccounts, bool)>> {
        let Some(LocalPve::Member { node, accounts, is_quorate, .. }) = self.system.pve()? else {
            return Ok(None);
        };

        let is_this_cluster = match &config.here {
            Here::Host(_) => true,
            Here::Unknown => config
                .hosts
                .iter()
                .any(|(host, name)| name.as_deref().unwrap_or(host.as_str()) == node),
            Here::Guest(_) | Here::Outside => false,
        };
        Ok(is_this_cluster.then_some((*accounts, is_quorate)))
    }

    async fn replace_token(
        &mut self,
        config: &Config,
        accounts: &PveAccounts,
        problem: TokenProblem,
    ) -> anyhow::Result<()> {
        let old = &config.access.token;
        let files = AccessFiles::of(self.file, &self.args.access)?;
        let saved = token_of_saved_secret(config, accounts, files.secret()).await;
        let id = saved.unwrap_or_else(|| token::unused_id(accounts));

        if accounts.tokens.contains(old) {
            say(&format!(
                "spot leaves {old} alone, because another spot may use it. If none does, you can \
                 remove it afterwards with `pveum user token remove {}`.",
                old.replace('!', " ")
            ))?;
        }
        say(&format!(
            "These commands set up the token {id} with its ACLs. Its secret goes to {}, and its \
             name to {}:",
            files.secret().display(),
            self.file.display()
        ))?;

        let commands = token::replacement_commands(accounts, old, &id, crate::now());
        let is_written =
            id == *old && TokenKey::read(self.file).credential.as_deref() == Some(TOKEN_CREDENTIAL);
        let text = if is_written { None } else { Some(self.config_with_token(&id)?) };

        if self.change_token(&commands, text, problem).await? {
            let config = self.config()?;
            let is_refused =
                token_state(&config, &config.access).await == Some(TokenState::Refused);
            anyhow::ensure!(!is_refused, "PVE refuses the new API token {id} too");
            say(&format!("spot now uses the API token {id}."))?;
        }
        Ok(())
    }

    /// The text of `spot.yaml` with this token, and its secret in the usual place.
    fn config_with_token(&self, id: &str) -> anyhow::Result<String> {
        let before = edit::read(self.file)?;
        let value = format!("{{ id: \"{id}\", credential: {TOKEN_CREDENTIAL} }}");
        let after = edit::set(&before, &["token"], &value)?;
        edit::validate(self.file, &after)?;
        Ok(after)
    }

    /// Shows the commands, and runs them if the owner agrees; returns whether they were run. The
    /// setup continues without them only if the token still works.
    async fn change_token(
        &mut self,
        commands: &[ShownCommand],
        new_config: Option<String>,
        problem: TokenProblem,
    ) -> anyhow::Result<bool> {
        const QUESTION: &str = "Run these commands?";
        let still_works = matches!(problem, TokenProblem::Expires(_));
        let needs_restart = !still_works || new_config.is_some();
        let files = AccessFiles::of(self.file, &self.args.access)?;

        show(commands)?;
        if needs_restart {
            show(self.service_command(ServiceAction::Restart).as_slice())?;
        }
        if still_works {
            if !self.offer(self.args.connect, QUESTION)? {
                return Ok(false);
            }
        } else if !self.consent("--connect", self.args.connect, QUESTION)? {
            return Err(Unfinished.into());
        }

        {
            let _uninterrupted = defer_interrupts().await;
            self.run_token_commands(commands, &files).await?;
            if let Some(text) = new_config {
                files::replace(self.file, &text)?;
            }
        }

        if needs_restart {
            self.run_service_action(ServiceAction::Restart).await?;
        }
        Ok(true)
    }

    /// The steps for an owner who has to run the commands on a host.
    fn explain_repair(&self, config: &Config, problem: TokenProblem) -> anyhow::Result<()> {
        let id = &config.access.token;
        let (user, name) = id.split_once('!').unwrap_or((id, ""));
        if problem == TokenProblem::NoAcls {
            return say(&format!(
                "`spot rights --token {name} HOST…` prints the commands that grant them, to run as \
                 root on any host. HOST… are the hosts that may sleep."
            ));
        }

        if problem != TokenProblem::NoSecret {
            say("As root on any host, this shows when the token expires, and extends it:")?;
            say(&format!("    pveum user token list {user}"))?;
            say(&format!(
                "    pveum user token modify {user} {name} --expire $(date -d '+30 days' +%s)"
            ))?;
        }

        let key = TokenKey::read(self.file);
        let place = match key.secret_file(self.file, config) {
            Some(file) => format!("{} (mode 0600)", file.display()),
            None => format!("the variable {}", key.env.unwrap_or_default()),
        };
        say(&format!(
            "To replace the token, run the commands that `spot rights --token NAME HOST…` prints \
             as root on any host, with an unused NAME and the hosts that may sleep. They also \
             grant the ACLs, which a new token lacks. {} Write the secret to {place}, and the \
             token's ID to `token` in {}. Then restart the service, because a reload keeps the old \
             secret.",
            phrase!(SETUP, "token_policy"),
            self.file.display()
        ))
    }
}

/// What is wrong with the token. PVE's API does not say why it refuses one, but `accounts` do.
fn describe(
    problem: TokenProblem,
    id: &str,
    accounts: Option<&PveAccounts>,
    now: Timestamp,
) -> String {
    let user = id.split('!').next().unwrap_or(id);
    let cause = |accounts: &PveAccounts| {
        if !accounts.tokens.contains(id) {
            "it does not exist".to_owned()
        } else if accounts.disabled_users.contains(user) {
            "its user is disabled".to_owned()
        } else if let Some(date) = accounts.expires_by(user, now) {
            format!("its user expired on {}", date.strftime("%F"))
        } else if let Some(date) = accounts.expires_by(id, now) {
            format!("it expired on {}", date.strftime("%F"))
        } else {
            "its secret is wrong".to_owned()
        }
    };

    match problem {
        TokenProblem::NoSecret => format!("The secret of the API token {id} is missing."),
        TokenProblem::NoAcls => {
            format!("The API token {id} has no ACLs. PVE deletes them when a token is removed.")
        }
        TokenProblem::Expires(date) => {
            format!("The API token {id} expires on {}.", date.strftime("%F"))
        }
        TokenProblem::Refused => match accounts.map(cause) {
            Some(cause) => format!("PVE refuses the API token {id}, because {cause}."),
            None => format!("PVE refuses the API token {id}."),
        },
    }
}

/// The answer of the first host that gives one, beginning with the one on which `spot` runs.
async fn token_state(config: &Config, access: &Access) -> Option<TokenState> {
    let survey = Survey::new(TlsTransport::new(access).ok()?, access.token.clone());
    for host in &config.endpoints(&BTreeMap::new()).prefer {
        if let Some(state) = survey.token_state(host).await {
            return Some(state);
        }
    }
    None
}

/// Another token of `spot`'s user that PVE accepts with the secret in `file`.
async fn token_of_saved_secret(
    config: &Config,
    accounts: &PveAccounts,
    file: &Path,
) -> Option<String> {
    let mut access = Access { secret: secret_of(file).ok()?, ..config.access.clone() };
    let is_candidate = |id: &&String| {
        token::is_of_own_user(id)
            && **id != config.access.token
            && accounts.expires_by(id, crate::now()).is_none()
    };

    for id in accounts.tokens.iter().filter(is_candidate) {
        access.token.clone_from(id);
        if matches!(token_state(config, &access).await, Some(TokenState::Accepted(_))) {
            return Some(access.token);
        }
    }
    None
}
