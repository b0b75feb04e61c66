//! The last valid policies, stored in the state folder for a restart.
//!
//! One file serves every kind of source. It contains the text itself, because a mirror may be
//! damaged by a power cut and a folder is edited in place. The file is replaced atomically (written
//! beside, synced, renamed). It is used only for the source that it came from: another source in
//! `spot.yaml` means other policies. Once signers are configured, policies stored without a
//! signature are ignored.

use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use spot_backend::state_files;
use spot_policy::text::PolicyFile;

use super::{Commit, PolicyOrigin};

const NAME: &str = "policies.json";
/// The version of the file format; others are ignored.
const VERSION: u32 = 1;
/// The largest policy of any source, with JSON escapes.
const LARGEST_BYTES: u64 = 8 << 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CachedPolicy {
    origin: String,
    /// One of the signers configured at that time had signed it.
    verified: bool,
    pub commit: Commit,
    pub files: Vec<PolicyFile>,
}

#[derive(Serialize, Deserialize)]
struct CacheDocument {
    version: u32,
    origin: String,
    #[serde(default)]
    verified: bool,
    commit: Commit,
    files: Vec<CachedFile>,
}

#[derive(Serialize, Deserialize)]
struct CachedFile {
    name: String,
    text: String,
}

fn key_of(origin: &PolicyOrigin) -> String {
    match origin {
        PolicyOrigin::Folder(_) => origin.to_string(),
        PolicyOrigin::Branch(branch) => branch.cache_key(),
    }
}

impl CachedPolicy {
    /// An origin with signers accepts only signed policies, so these were verified.
    pub fn new(origin: &PolicyOrigin, commit: Commit, files: Vec<PolicyFile>) -> CachedPolicy {
        CachedPolicy { origin: key_of(origin), verified: origin.signed(), commit, files }
    }

    /// The stored policies of this origin, if they may be used; an unreadable file counts as
    /// missing. The error says why they may not be used.
    pub fn read(state: &Path, origin: &PolicyOrigin) -> Result<Option<CachedPolicy>, String> {
        let Some(cached) = CachedPolicy::load(state, origin) else { return Ok(None) };
        if origin.signed() && !cached.verified {
            return Err(format!(
                "the last good policies of {origin} were taken before signatures were asked for, and \
                 are not gone by; sign a commit (git commit --allow-empty -S) and push it"
            ));
        }
        Ok(Some(cached))
    }

    fn load(state: &Path, origin: &PolicyOrigin) -> Option<CachedPolicy> {
        let mut bytes = Vec::new();
        File::open(place(state)).ok()?.take(LARGEST_BYTES).read_to_end(&mut bytes).ok()?;
        let CacheDocument { version, origin: stored_origin, verified, commit, files } =
            serde_json::from_slice(&bytes).ok()?;

        let files =
            files.into_iter().map(|CachedFile { name, text }| PolicyFile { name, text }).collect();
        let cached = CachedPolicy { origin: stored_origin, verified, commit, files };
        (version == VERSION && cached.origin == key_of(origin)).then_some(cached)
    }

    /// Replaces the stored policies.
    pub fn write(&self, state: &Path) -> std::io::Result<()> {
        let document = CacheDocument {
            version: VERSION,
            origin: self.origin.clone(),
            verified: self.verified,
            commit: self.commit.clone(),
            files: self
                .files
                .iter()
                .map(|f| CachedFile { name: f.name.clone(), text: f.text.clone() })
                .collect(),
        };
        let text = serde_json::to_vec(&document).expect("text is always JSON");

        let place = place(state);
        if fs::read(&place).is_ok_and(|before| before == text) {
            return Ok(());
        }

        state_files::create_directory(state)?;
        state_files::replace(&place, &text)
    }
}

fn place(state: &Path) -> PathBuf {
    state.join(NAME)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_policy_is_used_only_for_its_own_source() {
        let state = tempfile::tempdir().unwrap();
        let origin = |name: &str| PolicyOrigin::Folder(name.into());
        let files = vec![PolicyFile { name: "a.yaml".into(), text: "hosts: {}\n".into() }];
        assert_eq!(CachedPolicy::read(state.path(), &origin("/here")), Ok(None));

        let cached = CachedPolicy::new(&origin("/here"), "abc".into(), files);
        cached.write(state.path()).unwrap();
        assert_eq!(CachedPolicy::read(state.path(), &origin("/here")), Ok(Some(cached.clone())));
        assert_eq!(CachedPolicy::read(state.path(), &origin("/there")), Ok(None));

        let torn = fs::read(place(state.path())).unwrap();
        fs::write(place(state.path()), &torn[..torn.len() / 2]).unwrap();
        assert_eq!(
            CachedPolicy::read(state.path(), &origin("/here")),
            Ok(None),
            "torn by a bad disk"
        );

        cached.write(state.path()).unwrap();
        assert_eq!(CachedPolicy::read(state.path(), &origin("/here")), Ok(Some(cached)));
    }
}
