//! Step 1: a read-only token, `spot.yaml`, and the service as a dry run.
//!
//! `spot.yaml` is written last. Until then a later run begins again, and uses the token of an
//! earlier one if its secret was saved.

use spot_messages::{list, phrase};
use spot_pve::Fingerprint;

use super::interrupt::defer_interrupts;
use super::service::ServiceAction;
use super::{
    LocalPve, LocalSystem, PveAccounts, Setup, ShownCommand, Unfinished, say, show, token,
};
use crate::init::{AccessFiles, FoundAccess};
use crate::terminal::Exit;

impl<S: LocalSystem> Setup<'_, S> {
    /// Runs step 1. Returns a failure without any change if `spot` would run on a standalone host,
    /// which it could never power off.
    pub(super) async fn connect(&mut self) -> anyhow::Result<Exit> {
        let mut access = self.args.access.clone();
        let brings_token = access.token_file.is_some() || access.token_env.is_some();
        let local = self.system.pve()?;
        if let Some(LocalPve::Standalone { node }) = &local {
            say(&phrase!(SETUP, "standalone", host = node))?;
            return Ok(Exit::Failure);
        }

        let files = AccessFiles::of(self.file, &access)?;
        let mut has_consent = false;
        if let Some(LocalPve::Member { node, url, certificate, is_quorate, accounts }) = local {
            say(&format!("This is the PVE host {node}. It will run spot, so it stays on."))?;
            if !is_quorate {
                say(
                    "The cluster has no quorum, so PVE accepts no new token. Switch all hosts on \
                     first.",
                )?;
                return Err(Unfinished.into());
            }

            let url = access.url.get_or_insert(url).clone();
            access.fingerprint.get_or_insert_with(|| certificate.to_string());
            access.here.get_or_insert(node);
            if !brings_token {
                access.token_id =
                    Some(self.create_token(&files, &accounts, &url, certificate).await?);
                access.token_file = Some(files.secret().to_owned());
                has_consent = true;
            }
        } else if !brings_token && access.token_id.is_none() {
            explain_how_to_create_token()?;
        }
        access.token_id.get_or_insert_with(|| format!("{}!spot", token::USER));

        let mut found = FoundAccess::find(&access, &mut self.prompter).await?;
        self.wait_for_all_hosts(&mut found).await?;
        let Some(answers) = found.complete(&access, &mut self.prompter).await? else {
            say(&phrase!(SETUP, "standalone", host = found.names()))?;
            return Ok(Exit::Failure);
        };

        if !has_consent {
            self.ask_to_connect("Go on?")?;
        }
        {
            let _uninterrupted = defer_interrupts().await;
            files.write(&answers)?;
        }

        say(&format!("Wrote {}.", self.file.display()))?;
        self.run_service_action(ServiceAction::Start).await?;
        say("The service runs as a dry run: it watches, and switches nothing.")?;
        Ok(Exit::Success)
    }

    /// Returns the ID of the token, whose secret is in its file.
    async fn create_token(
        &mut self,
        files: &AccessFiles,
        accounts: &PveAccounts,
        url: &str,
        certificate: Fingerprint,
    ) -> anyhow::Result<String> {
        let spot_tokens = accounts.tokens.iter().filter(|id| token::is_of_own_user(id));
        let saved = files.token_of_secret(url, certificate, spot_tokens.clone()).await;
        if let (None, Some(other)) = (&saved, spot_tokens.clone().next()) {
            say(&format!(
                "The token {other} exists, but its secret is not on this machine, so spot leaves \
                 it alone. If another spot uses it, stop that one: a cluster must have only one \
                 spot."
            ))?;
        }

        let id = saved.unwrap_or_else(|| token::unused_id(accounts));
        let commands = token::read_only_commands(accounts, &id, crate::now());
        say("These commands create an API token that can only read:")?;
        show(&commands)?;
        self.ask_to_connect("Run these commands?")?;

        let _uninterrupted = defer_interrupts().await;
        self.run_token_commands(&commands, files).await?;
        Ok(id)
    }

    /// Runs `pveum` commands that have been shown, and saves the secret of a new token.
    pub(super) async fn run_token_commands(
        &self,
        commands: &[ShownCommand],
        files: &AccessFiles,
    ) -> anyhow::Result<()> {
        let _progress = crate::terminal::questions::Progress::start("Setting up the token.");
        for command in commands {
            // PVE shows the secret only once.
            if let Some(secret) = token::secret_in(command, &self.execute(command).await?)? {
                files.save_secret(&secret)?;
            }
        }
        Ok(())
    }

    fn ask_to_connect(&mut self, question: &str) -> anyhow::Result<()> {
        let start = self.service_command(ServiceAction::Start);
        let file = self.file.display();
        say(&match start {
            Some(_) => format!("spot then writes {file}, and starts its service as a dry run:"),
            None => format!("spot then writes {file}."),
        })?;
        show(start.as_slice())?;

        if self.consent("--connect", self.args.connect, question)? {
            Ok(())
        } else {
            Err(Unfinished.into())
        }
    }

    /// PVE shows the network cards and the history of a host only while it is on.
    async fn wait_for_all_hosts(&mut self, found: &mut FoundAccess) -> anyhow::Result<()> {
        loop {
            let off = found.hosts_off();
            if off.is_empty() || self.args.allow_off {
                return Ok(());
            }

            say(&format!(
                "Please switch on {}. PVE shows the network cards and the history of a host only \
                 while it is on.",
                list(off)
            ))?;
            if !self.prompter.is_interactive() {
                say("With --allow-off the setup continues although hosts are off.")?;
                return Err(Unfinished.into());
            }

            let choices = [
                "All hosts are on now: look again".to_owned(),
                "Go on without the hosts that are off".to_owned(),
            ];
            if self.prompter.menu("How do you want to go on?", &choices, 0)? != 0 {
                return Ok(());
            }
            found.refresh().await?;
        }
    }
}

/// On a machine that is no PVE host, the owner must run the commands elsewhere.
fn explain_how_to_create_token() -> anyhow::Result<()> {
    say(&format!(
        "This machine is not a PVE host. To begin with, spot needs a read-only API token. {}",
        phrase!(SETUP, "run_there")
    ))?;
    let id = format!("{}!spot", token::USER);
    show(&token::read_only_commands(&PveAccounts::default(), &id, crate::now()))?;
    say(&format!(
        "{} `pveum user token add` shows the secret once, as `value`. {}\n",
        phrase!(SETUP, "exists_already"),
        phrase!(SETUP, "token_policy")
    ))
}
