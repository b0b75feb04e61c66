//! The key `policies`: a folder, or a branch of a git repository.

use std::path::PathBuf;
use std::time::Duration;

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
            return Some((PolicyOrigin::Folder(self.path(at)?), None));
        };
        let entries = self.entries(at, &keys::POLICIES)?;
        match (entries.get("folder"), entries.get("git")) {
            (Some(folder), None) => {
                for (key, at) in entries.iter().filter(|(key, _)| **key != "folder") {
                    let why = format!("`policies.{key}` is for a `git` repository, not a `folder`");
                    self.fault::<()>(at, why);
                }
                Some((PolicyOrigin::Folder(self.path(folder)?), None))
            }
            (None, Some(git)) => {
                let hook = match entries.get("hook") {
                    Some(at) => Some(self.hook(at)?),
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

    fn branch(
        &mut self,
        entries: &MappingEntries<'_>,
        git: &Located<'_>,
        whole: &Located<'_>,
    ) -> Option<Branch> {
        let url = self.text(git)?;
        let text = |own: &mut Self, key: &str, usual: &str| match entries.get(key) {
            Some(at) => own.text(at).map(str::to_owned),
            None => Some(usual.to_owned()),
        };
        let (name, path) = (text(self, "branch", "main")?, text(self, "path", "policies")?);
        let every = match entries.get("every") {
            Some(at) => self.duration(at)?,
            None => EVERY,
        };
        if every < EVERY_AT_LEAST {
            let least = EVERY_AT_LEAST.as_secs();
            return self.fault(whole, format!("`policies.every` must be at least {least}s"));
        }
        let file = |own: &mut Self, key: &str| match entries.get(key) {
            Some(at) => Some(Some(own.path(at)?)),
            None => Some(None),
        };
        let key = match entries.get("key") {
            Some(at) => Some(self.key(at)?),
            None => None,
        };
        let known_hosts = file(self, "known_hosts")?;
        let signers = match (file(self, "signers")?, file(self, "keyring")?) {
            (Some(ssh), None) => Some(Signers::Ssh(ssh)),
            (None, Some(gpg)) => Some(Signers::Gpg(gpg)),
            (None, None) => None,
            (Some(_), Some(_)) => {
                let why = "`policies` has both `signers` (ssh) and a `keyring` (gpg); keep one";
                return self.fault(whole, why);
            }
        };
        let verify = match entries.get("verify") {
            Some(at) => self.read.one_of(at, &[("signed", true), ("none", false)])?,
            None => false,
        };
        let signers = match (verify, signers) {
            (true, Some(signers)) => Some(signers),
            (false, None) => None,
            (true, None) => {
                return self.fault(
                    whole,
                    "`verify: signed` needs a list of trusted signers: `signers: FILE` (ssh's \
                     allowed signers) or `keyring: FILE` (public keys by gpg --export)",
                );
            }
            // An owner who lists signers relies on signatures being checked.
            (false, Some(_)) => {
                return self.fault(
                    whole,
                    "`policies` lists trusted signers, but signatures are not checked: add \
                     `verify: signed`",
                );
            }
        };
        match Branch::new(url, &name, &path, every) {
            Ok(mut branch) => {
                (branch.signers, branch.key, branch.known_hosts) = (signers, key, known_hosts);
                Some(branch)
            }
            Err(why) => self.fault(git, format!("`policies`: {why}")),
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
        let kept = self.folder.join("credentials");
        if self.secretless {
            return Some(kept.join(name));
        }
        match credential_file(name, &kept) {
            Ok(path) => Some(path),
            Err(why) => self.fault(at, format!("`policies.key`: {why}")),
        }
    }

    fn hook(&mut self, at: &Located<'_>) -> Option<Secret> {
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
