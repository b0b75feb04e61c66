//! The API token: the `pveum` commands that create it read-only, and those that let it power off
//! exactly the hosts that are to sleep.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Context;
use spot_backend::RealClock;
use spot_messages::{list, phrase};
use spot_model::rights::{RightsScope, Role};
use spot_model::{Permissions, Question};
use spot_pve::Secret;

use super::interrupt::defer_interrupts;
use super::{LocalPve, LocalSystem, PveAccounts, Setup, ShownCommand, Unfinished, say, show};
use crate::{check, connect};

pub const USER: &str = "spot@pve";
/// The role for `/vms` as long as the token may only read, and its privilege.
const LOOK_AT_GUESTS: (&str, &str) = ("SpotLook", "VM.Audit");
const POWER_OFF: &str = "Sys.PowerMgmt";
const PERMISSIONS_TIMEOUT: Duration = Duration::from_secs(20);

/// `spot@pve!spot`, or a numbered one if that exists: another `spot` may be using it.
pub fn unused_id(accounts: &PveAccounts) -> String {
    let numbered = (2..).map(|number: u32| format!("{USER}!spot{number}"));
    let mut ids = std::iter::once(format!("{USER}!spot")).chain(numbered);
    ids.find(|id| !accounts.tokens.contains(id)).expect("there are fewer tokens than numbers")
}

/// The commands that are still needed for `token` to exist and to read.
pub fn read_only_commands(accounts: &PveAccounts, token: &str) -> Vec<ShownCommand> {
    let audit = Role::of("/", "Sys.Audit");
    let (guest_role, privilege) = LOOK_AT_GUESTS;
    let mut commands = Vec::new();
    commands.extend(role_command(accounts, audit.name, &audit.list()));
    commands.extend(role_command(accounts, guest_role, privilege));
    if !accounts.users.contains(USER) {
        commands.push(ShownCommand::of(&["pveum", "user", "add", USER]));
    }
    if !accounts.tokens.contains(token) {
        let name = token.rsplit('!').next().unwrap_or(token);
        let add = ["pveum", "user", "token", "add", USER, name, "--privsep", "1"];
        commands.push(ShownCommand::of(&[&add[..], &["--output-format", "json"]].concat()));
    }
    commands.push(acl_command("modify", "/", audit.name, token));
    commands.push(acl_command("modify", "/vms", guest_role, token));
    commands
}

/// The secret in the output of `pveum user token add`; `None` for other commands.
pub fn secret_in(command: &ShownCommand, output: &str) -> anyhow::Result<Option<Secret>> {
    if !command.0.iter().any(|word| word == "token") {
        return Ok(None);
    }
    let document = output.find('{').map(|start| &output[start..]).unwrap_or_default();
    let document: serde_json::Value = serde_json::from_str(document).unwrap_or_default();
    let secret = document["value"]
        .as_str()
        .with_context(|| "`pveum user token add` has printed no secret".to_owned())?;
    Ok(Some(Secret::new(secret)))
}

fn role_command(accounts: &PveAccounts, role: &str, privileges: &str) -> Option<ShownCommand> {
    let words: &[&str] = match accounts.roles.get(role) {
        None => &["pveum", "role", "add", role, "--privs", privileges],
        Some(granted) if privileges.split(',').all(|privilege| granted.contains(privilege)) => {
            return None;
        }
        Some(_) => &["pveum", "role", "modify", role, "--append", "1", "--privs", privileges],
    };
    Some(ShownCommand::of(words))
}

/// A token has only the rights that its user has too, so both get or lose the role.
fn acl_command(verb: &str, path: &str, role: &str, token: &str) -> ShownCommand {
    let whom = ["--users", USER, "--tokens", token];
    ShownCommand::of(&[&["pveum", "acl", verb, path, "--roles", role][..], &whom].concat())
}

/// How the rights of a token differ from those that its policy needs.
#[derive(Debug, Default)]
struct RightsChange {
    grants: Vec<(String, &'static Role)>,
    /// The nodes that the token may power off, although they are not to sleep.
    revocations: Vec<String>,
}

impl RightsChange {
    fn of(permissions: &Permissions, sleepers: &[String]) -> RightsChange {
        let scope = RightsScope { sleepers: sleepers.to_vec(), ..RightsScope::default() };
        let is_missing = |(path, role): &(String, &Role)| {
            let has_all = role.privileges.iter().all(|(name, _)| permissions.allow(path, name));
            !has_all && !sleepers.is_empty()
        };
        let nodes =
            permissions.by_path.iter().filter(|(_, privileges)| privileges.contains_key(POWER_OFF));
        let nodes = nodes.filter_map(|(path, _)| path.strip_prefix("/nodes/")).map(str::to_owned);
        RightsChange {
            grants: scope.grants().into_iter().filter(is_missing).collect(),
            revocations: nodes.filter(|node| !sleepers.contains(node)).collect(),
        }
    }

    fn is_empty(&self) -> bool {
        self.grants.is_empty() && self.revocations.is_empty()
    }

    fn commands(&self, accounts: &PveAccounts, token: &str) -> Vec<ShownCommand> {
        let roles: BTreeSet<_> =
            self.grants.iter().map(|(_, role)| (role.name, role.list())).collect();
        let roles = roles.iter().filter_map(|(name, list)| role_command(accounts, name, list));
        let grants =
            self.grants.iter().map(|(path, role)| acl_command("modify", path, role.name, token));
        let revocations = self.revocations.iter().map(|node| {
            let path = format!("/nodes/{node}");
            acl_command("delete", &path, Role::of(&path, POWER_OFF).name, token)
        });
        roles.chain(grants).chain(revocations).collect()
    }
}

impl<S: LocalSystem> Setup<'_, S> {
    /// Whether [`Setup::match_rights`] has nothing to do.
    pub(super) async fn rights_match(&self) -> anyhow::Result<bool> {
        Ok(self.rights_change().await?.is_empty())
    }

    /// Lets the token act on guests and power off the hosts that are to sleep, and no others.
    pub(super) async fn match_rights(&mut self) -> anyhow::Result<()> {
        let change = self.rights_change().await?;
        if change.is_empty() {
            return Ok(());
        }
        say("")?;
        if !change.grants.is_empty() {
            let hosts = list(self.sleepers.iter().map(|(host, _)| host));
            say(&format!(
                "The token now needs the rights to move, stop and start guests. It may also power \
                 off {hosts}, and no other host."
            ))?;
        }
        if !change.revocations.is_empty() {
            say(&format!("The token loses the right to power off {}.", list(&change.revocations)))?;
        }
        let token = self.config()?.access.token;
        match self.system.pve()? {
            Some(LocalPve::Member { accounts, .. }) => {
                self.run_with_consent(&change.commands(&accounts, &token)).await?;
            }
            Some(LocalPve::Standalone { .. }) | None => {
                say(&phrase!(SETUP, "run_there"))?;
                show(&change.commands(&PveAccounts::default(), &token))?;
                say(&phrase!(SETUP, "exists_already"))?;
                if self.args.grant != Some(false) {
                    self.wait_for_owner("Press Enter when you have run the commands")?;
                }
            }
        }
        let remaining = self.rights_change().await?;
        if !remaining.revocations.is_empty() {
            say(&format!(
                "The token may still power off {}; `spot doctor` shows how to remove that right.",
                list(&remaining.revocations)
            ))?;
        }
        if !remaining.grants.is_empty() {
            let paths = list(remaining.grants.iter().map(|(path, _)| path));
            say(&format!("The token still lacks rights on {paths}, so no wake can be tested."))?;
            return Err(Unfinished.into());
        }
        Ok(())
    }

    async fn run_with_consent(&mut self, commands: &[ShownCommand]) -> anyhow::Result<()> {
        show(commands)?;
        if self.consent("--grant", self.args.grant, "Run these commands?")? {
            let _uninterrupted = defer_interrupts().await;
            for command in commands {
                self.execute(command).await?;
            }
        }
        Ok(())
    }

    /// How the token's rights must change. Nothing is proposed unless its user is [`USER`]: for
    /// another user, a new entry on a path would replace the rights inherited there. The checks of
    /// the next step then say what is missing.
    async fn rights_change(&self) -> anyhow::Result<RightsChange> {
        let config = self.config()?;
        if config.access.token.split('!').next() != Some(USER) {
            return Ok(RightsChange::default());
        }
        let mut backend = connect::backend(&config, None, RealClock::new(true))?;
        let seen = backend.observe_once(&[Question::Permissions], PERMISSIONS_TIMEOUT).await;
        if seen.standalone.as_ref().is_some_and(|only| only.silent_for.is_some()) {
            // A host that sleeps cannot be asked; its rights are compared when it is on.
            return Ok(RightsChange::default());
        }
        let permissions = seen.permissions().with_context(|| check::why_no_answer(&seen))?;
        let sleepers = Vec::from_iter(self.sleepers.iter().map(|(_, node)| node.clone()));
        Ok(RightsChange::of(permissions, &sleepers))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_that_no_longer_sleeps_loses_its_right_and_a_new_one_gets_it() {
        let entry = |path: &str, names: &str| {
            (path.to_owned(), names.split(',').map(|name| (name.to_owned(), true)).collect())
        };
        let by_path = [
            entry("/", "Sys.Audit,Datastore.Audit,Pool.Audit"),
            entry("/vms", "VM.Audit,VM.Migrate,VM.PowerMgmt"),
            entry("/nodes/pve2", "Sys.Audit,Sys.PowerMgmt"),
        ];
        let permissions = Permissions { token: String::new(), by_path: by_path.into() };
        let commands = |sleeper: &str| {
            let change = RightsChange::of(&permissions, &[sleeper.to_owned()]);
            let commands = change.commands(&PveAccounts::default(), "spot@pve!spot");
            commands.iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        assert_eq!(commands("pve2"), [""; 0]);
        let whom = "--roles SpotNode --users spot@pve --tokens 'spot@pve!spot'";
        assert_eq!(
            commands("pve3"),
            [
                "pveum role add SpotNode --privs Sys.Audit,Sys.PowerMgmt".to_owned(),
                format!("pveum acl modify /nodes/pve3 {whom}"),
                format!("pveum acl delete /nodes/pve2 {whom}"),
            ]
        );
    }
}
