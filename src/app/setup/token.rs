//! The API token: the `pveum` commands that create, extend or replace it, and those that let it power off
//! exactly the hosts that are to sleep.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Context;
use jiff::Timestamp;
use spot_backend::RealClock;
use spot_messages::{list, phrase};
use spot_model::rights::{RightsScope, Role, TOKEN_WARNED_BEFORE};
use spot_model::{Permissions, Question};
use spot_pve::Secret;

use super::interrupt::defer_interrupts;
use super::{LocalPve, LocalSystem, PveAccounts, Setup, ShownCommand, Unfinished, say, show};
use crate::{check, connect};

pub const USER: &str = "spot@pve";
/// The role for `/vms` as long as the token may only read, and its privilege.
const LOOK_AT_GUESTS: (&str, &str) = ("SpotLook", "VM.Audit");
pub const POWER_OFF: &str = "Sys.PowerMgmt";
const PERMISSIONS_TIMEOUT: Duration = Duration::from_secs(20);

/// `spot@pve!spot`, or a numbered one if that exists: another `spot` may be using it.
pub fn unused_id(accounts: &PveAccounts) -> String {
    let numbered = (2..).map(|number: u32| format!("{USER}!spot{number}"));
    std::iter::once(format!("{USER}!spot"))
        .chain(numbered)
        .find(|id| !accounts.tokens.contains(id))
        .expect("there are fewer tokens than numbers")
}

/// The commands that are still needed for `token` to exist and to read.
pub fn read_only_commands(
    accounts: &PveAccounts,
    token: &str,
    now: Timestamp,
) -> Vec<ShownCommand> {
    let audit = Role::of("/", "Sys.Audit");
    let (guest_role, privilege) = LOOK_AT_GUESTS;

    let mut commands = Vec::new();
    commands.extend(role_command(accounts, audit.name, &audit.list()));
    commands.extend(role_command(accounts, guest_role, privilege));
    commands.extend(creation_commands(accounts, token, now));
    commands.push(acl_command("modify", "/", audit.name, token));
    commands.push(acl_command("modify", "/vms", guest_role, token));
    commands
}

/// The commands that create `token` to replace `old`, with the same ACLs. PVE deletes the ACLs of a
/// token with it, but those of [`USER`] are the same and remain. Without any, it can only read.
pub fn replacement_commands(
    accounts: &PveAccounts,
    old: &str,
    token: &str,
    now: Timestamp,
) -> Vec<ShownCommand> {
    // The token of another user may have been allowed much more than `spot` needs.
    let old_acls = if is_of_own_user(old) { accounts.acls.get(old) } else { None };
    let Some(acls) = old_acls.or(accounts.acls.get(USER)) else {
        return read_only_commands(accounts, token, now);
    };

    let mut commands = creation_commands(accounts, token, now);
    // A user that was deleted has lost its ACLs, and a token has no more than its user.
    let user: &[&str] = if accounts.acls.contains_key(USER) { &[] } else { &["--users", USER] };
    commands.extend(acls.iter().map(|acl| {
        let grant = ["pveum", "acl", "modify", &acl.path, "--roles", &acl.roles, "--tokens", token];
        let limit: &[&str] = if acl.propagates { &[] } else { &["--propagate", "0"] };
        ShownCommand::of(&[&grant[..], user, limit].concat())
    }));
    commands
}

/// The commands that make an existing token valid for longer, if it or its user has expired, is
/// about to, or is disabled. `None` if nothing of that applies, or if it cannot be changed.
pub fn extension_commands(
    accounts: &PveAccounts,
    token: &str,
    now: Timestamp,
) -> Option<Vec<ShownCommand>> {
    if !accounts.tokens.contains(token) {
        return None;
    }

    let (user, name) = token.split_once('!')?;
    let mut commands: Vec<_> = user_command(accounts, user, now).into_iter().collect();
    // Another user may have been locked out on purpose.
    if user != USER && !commands.is_empty() {
        return None;
    }

    if accounts.expires_by(token, now + TOKEN_WARNED_BEFORE).is_some() {
        if accounts.token_policy.forbids_extension {
            return None;
        }
        let expire = accounts.token_policy.next_expiry(now).as_second().to_string();
        let modify = ["pveum", "user", "token", "modify", user, name, "--expire", &expire];
        commands.push(ShownCommand::of(&modify));
    }
    (!commands.is_empty()).then_some(commands)
}

pub fn is_of_own_user(token: &str) -> bool {
    token.split('!').next() == Some(USER)
}

/// The commands that are still needed for `token` and its user to exist and to be valid.
fn creation_commands(accounts: &PveAccounts, token: &str, now: Timestamp) -> Vec<ShownCommand> {
    let mut commands: Vec<_> = user_command(accounts, USER, now).into_iter().collect();
    if !accounts.tokens.contains(token) {
        let name = token.rsplit('!').next().unwrap_or(token);
        let expire =
            accounts.token_policy.required_expiry(now).map(|at| at.as_second().to_string());
        let mut add = vec!["pveum", "user", "token", "add", USER, name, "--privsep", "1"];
        add.extend(expire.iter().flat_map(|expire| ["--expire", expire]));
        add.extend(["--output-format", "json"]);
        commands.push(ShownCommand::of(&add));
    }
    commands
}

/// The command that creates `user`, or enables it if it is disabled or about to expire.
fn user_command(accounts: &PveAccounts, user: &str, now: Timestamp) -> Option<ShownCommand> {
    if !accounts.users.contains(user) {
        return Some(ShownCommand::of(&["pveum", "user", "add", user]));
    }
    let is_locked = accounts.disabled_users.contains(user)
        || accounts.expires_by(user, now + TOKEN_WARNED_BEFORE).is_some();
    let enable = ["pveum", "user", "modify", user, "--enable", "1", "--expire", "0"];
    is_locked.then(|| ShownCommand::of(&enable))
}

/// The secret in the output of `pveum user token add`; `None` for other commands.
pub fn secret_in(command: &ShownCommand, output: &str) -> anyhow::Result<Option<Secret>> {
    if !command.0.windows(2).any(|words| words == ["token", "add"]) {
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

        let grants = scope.grants().into_iter().filter(is_missing).collect();
        let revocations = permissions
            .by_path
            .iter()
            .filter(|(_, privileges)| privileges.contains_key(POWER_OFF))
            .filter_map(|(path, _)| path.strip_prefix("/nodes/"))
            .map(str::to_owned)
            .filter(|node| !sleepers.contains(node))
            .collect();
        RightsChange { grants, revocations }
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
                "The token now needs the permissions to move, stop and start guests. It may also power \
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
            say(&format!(
                "The token still lacks permissions on {paths}, so no wake can be tested."
            ))?;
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
        if !is_of_own_user(&config.access.token) {
            return Ok(RightsChange::default());
        }

        let mut backend = connect::backend(&config, None, RealClock::trusted())?;
        let seen = backend.observe_once(&[Question::Permissions], PERMISSIONS_TIMEOUT).await;
        if seen.standalone.as_ref().is_some_and(|only| only.silent_for.is_some()) {
            // A host that sleeps cannot be asked; its rights are compared when it is on.
            return Ok(RightsChange::default());
        }

        let permissions = seen.permissions().with_context(|| check::why_no_answer(&seen))?;
        let sleepers: Vec<_> = self.sleepers.iter().map(|(_, node)| node.clone()).collect();
        Ok(RightsChange::of(permissions, &sleepers))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Timestamp = Timestamp::constant(1_000_000, 0);
    const TOKEN: &str = "spot@pve!spot";

    fn lines(commands: &[ShownCommand]) -> String {
        commands.iter().map(|command| command.0.join(" ")).collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn a_new_token_has_an_expiry_date_that_the_policy_accepts() {
        for (policy, expire) in [
            ("require-privilege-separation=1,require-expiry=0", ""),
            ("require-expiry=1", "--expire 32536000 "),
            ("default-to-max-lifetime=1,max-lifetime=86400", "--expire 1086400 "),
            ("max-lifetime=18446744073709551615", "--expire 32536000 "),
        ] {
            let accounts =
                PveAccounts::parse("", &format!("keyboard: de\ntoken-policy: {policy}\n"));
            let commands = lines(&read_only_commands(&accounts, TOKEN, NOW));
            assert!(
                commands.contains(&format!("--privsep 1 {expire}--output-format")),
                "{commands}"
            );
        }
    }

    #[test]
    fn only_what_has_expired_and_may_be_changed_is_extended() {
        let extension = |user: &str, token: &str, policy: &str| {
            let name = user.split(':').next().unwrap();
            let user_cfg = format!("user:{user}::::::\ntoken:{name}!spot:{token}:1::");
            let accounts = PveAccounts::parse(&user_cfg, &format!("token-policy: {policy}"));
            extension_commands(&accounts, &format!("{name}!spot"), NOW).map(|found| lines(&found))
        };

        assert_eq!(
            extension("spot@pve:1:0", "5", "max-lifetime=100").unwrap(),
            "pveum user token modify spot@pve spot --expire 1000100"
        );
        for user in ["spot@pve:0:0", "spot@pve:1:5"] {
            let enable = "pveum user modify spot@pve --enable 1 --expire 0";
            assert_eq!(extension(user, "0", "").unwrap(), enable);
        }
        assert_eq!(extension("spot@pve:1:0", "9000000", ""), None);
        assert_eq!(extension("spot@pve:1:0", "5", "disallow-expiry-extension=1"), None);
        assert_eq!(extension("ada@pve:0:0", "5", ""), None);
    }

    /// `pveum user delete` leaves the ACLs of the user's tokens in `user.cfg`.
    #[test]
    fn a_deleted_user_gets_its_acls_back_with_the_token() {
        let accounts = PveAccounts::parse("acl:1:/:spot@pve!spot:SpotAudit:", "");
        let commands = lines(&replacement_commands(&accounts, TOKEN, TOKEN, NOW));
        assert!(commands.starts_with("pveum user add spot@pve\n"), "{commands}");
        assert!(commands.ends_with("--tokens spot@pve!spot --users spot@pve"), "{commands}");
    }

    #[test]
    fn a_replacement_gets_no_acl_of_another_user() {
        let user_cfg = "user:ada@pve:1:0::::::\ntoken:ada@pve!spot:0:1::\n\
                        acl:1:/:ada@pve,ada@pve!spot:Administrator:";
        let accounts = PveAccounts::parse(user_cfg, "");
        let commands = replacement_commands(&accounts, "ada@pve!spot", TOKEN, NOW);
        assert_eq!(commands, read_only_commands(&accounts, TOKEN, NOW));
    }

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
        let permissions = Permissions { by_path: by_path.into(), ..Permissions::default() };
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
