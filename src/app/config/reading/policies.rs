//! The key `policies`: a folder, or a branch of a git repository.

use std::path::PathBuf;
use std::time::Duration;

use spot_io::address::is_address_not_path;
use spot_io::policy_source::{Branch, PolicyOrigin, Signers};
use spot_pve::Secret;

use super::super::credential_file;
use super::{ConfigReader, Located, MappingEntries, Value};
use crate::config::keys;

/// The default interval between fetches of a branch.
const EVERY: Duration = Duration::from_secs(120);
/// Shorter intervals burden the server; for immediate updates there is the webhook.
const EVERY_AT_LEAST: Duration = Duration::from_secs(10);
/// With a guessable secret, anyone could trigger fetches.
const SHORTEST_HOOK_SECRET: usize = 16;

impl ConfigReader<'_> {
    pub(super) fn policies(&mut self, at: &Located<'_>) -> Option<(PolicyOrigin, Option<Secret>)> {
        let Value::Map(_) = &at.node.value else {
            return Some((PolicyOrigin::Folder(self.policy_directory(at)?), None));
        };

        let entries = self.entries(at, &keys::POLICIES)?;
        match (entries.get("folder"), entries.get("git")) {
            (Some(folder), None) => {
                for (key, at) in entries.iter().filter(|(key, _)| **key != "folder") {
                    let why = format!("`policies.{key}` is for a `git` repository, not a `folder`");
                    self.report(at, why);
                }
                Some((PolicyOrigin::Folder(self.policy_directory(folder)?), None))
            }
            (None, Some(git)) => {
                let hook = match entries.get("hook") {
                    Some(at) => Some(self.webhook_secret(at)?),
                    None => None,
                };
                let branch = self.branch(&entries, git, at)?;
                Some((PolicyOrigin::Branch(Box::new(branch)), hook))
            }
            (Some(_), Some(_)) => {
                self.fault(at, "`policies` has both `folder` and `git`; keep one")
            }
            (None, None) => self.fault(at, "`policies` needs a `folder` or `git`"),
        }
    }

    fn policy_directory(&mut self, at: &Located<'_>) -> Option<PathBuf> {
        if is_address_not_path(self.text(at)?) {
            let why = "`policies` has an address in place of a directory: write `policies: { git: \
                       ADDRESS }`, without a password";
            return self.fault(at, why);
        }
        self.path(at)
    }

    fn branch(
        &mut self,
        entries: &MappingEntries<'_>,
        git: &Located<'_>,
        section: &Located<'_>,
    ) -> Option<Branch> {
        let url = self.text(git)?;
        let text = |reader: &mut Self, key: &str, usual: &str| match entries.get(key) {
            Some(at) => reader.text(at).map(str::to_owned),
            None => Some(usual.to_owned()),
        };
        let name = text(self, "branch", "main")?;
        let path = text(self, "path", "policies")?;

        let every = match entries.get("every") {
            Some(at) => self.duration(at)?,
            None => EVERY,
        };
        if every < EVERY_AT_LEAST {
            let least = EVERY_AT_LEAST.as_secs();
            return self.fault(section, format!("`policies.every` must be at least {least}s"));
        }

        let key = match entries.get("key") {
            Some(at) => Some(self.key(at)?),
            None => None,
        };
        let known_hosts = self.optional_path(entries, "known_hosts")?;
        let signers = self.signers(entries, section)?;

        match Branch::new(url, &name, &path, every) {
            Ok(mut branch) => {
                branch.signers = signers;
                branch.key = key;
                branch.known_hosts = known_hosts;
                Some(branch)
            }
            Err(why) => self.fault(git, format!("`policies`: {why}")),
        }
    }

    /// `Some(None)` if the key is not there.
    fn optional_path(
        &mut self,
        entries: &MappingEntries<'_>,
        key: &str,
    ) -> Option<Option<PathBuf>> {
        match entries.get(key) {
            Some(at) => self.path(at).map(Some),
            None => Some(None),
        }
    }

    /// Whose signatures are trusted; `Some(None)` if signatures are not checked.
    fn signers(
        &mut self,
        entries: &MappingEntries<'_>,
        section: &Located<'_>,
    ) -> Option<Option<Signers>> {
        let ssh = self.optional_path(entries, "signers")?;
        let gpg = self.optional_path(entries, "keyring")?;
        let signers = match (ssh, gpg) {
            (Some(ssh), None) => Some(Signers::Ssh(ssh)),
            (None, Some(gpg)) => Some(Signers::Gpg(gpg)),
            (None, None) => None,
            (Some(_), Some(_)) => {
                let why = "`policies` has both `signers` (ssh) and a `keyring` (gpg); keep one";
                return self.fault(section, why);
            }
        };

        let verify = match entries.get("verify") {
            Some(at) => self.read.one_of(at, &[("signed", true), ("none", false)])?,
            None => false,
        };
        match (verify, signers) {
            (true, Some(signers)) => Some(Some(signers)),
            (false, None) => Some(None),
            (true, None) => self.fault(
                section,
                "`verify: signed` needs a list of trusted signers: `signers: FILE` (ssh's allowed \
                 signers) or `keyring: FILE` (public keys by gpg --export)",
            ),
            // An owner who lists signers relies on signatures being checked.
            (false, Some(_)) => self.fault(
                section,
                "`policies` lists trusted signers, but signatures are not checked: add `verify: \
                 signed`",
            ),
        }
    }

    /// The file of a private SSH key: a path, or a systemd credential.
    fn key(&mut self, at: &Located<'_>) -> Option<PathBuf> {
        let Value::Map(_) = &at.node.value else {
            return self.path(at);
        };
        let entries = self.entries(at, &keys::SSH_KEY)?;
        let Some(at) = entries.get("credential") else {
            return self.fault(at, "`policies.key` must be a file or `{ credential: NAME }`");
        };

        let name = self.text(at)?;
        let folder = self.folder.join("credentials");
        if self.skips_secrets() {
            return Some(folder.join(name));
        }
        match credential_file(name, &folder) {
            Ok(path) => Some(path),
            Err(why) => self.fault(at, format!("`policies.key`: {why}")),
        }
    }

    fn webhook_secret(&mut self, at: &Located<'_>) -> Option<Secret> {
        let (secret, _) = self.secret_at(at)?;
        if secret.reveal().len() < SHORTEST_HOOK_SECRET {
            return self.fault(
                at,
                format!(
                    "the secret of `policies.hook` has fewer than {SHORTEST_HOOK_SECRET} \
                     characters; make one with `openssl rand -hex 32`"
                ),
            );
        }
        Some(secret)
    }
}
