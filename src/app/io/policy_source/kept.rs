//! The last valid policies, stored in the state folder for a restart.
//!
//! One file serves every kind of source. It contains the text itself, because a mirror may be
//! damaged by a power cut and a folder is edited in place. The file is replaced atomically (written
//! beside, synced, renamed). It is used only for the source that it came from: another source in
//! `spot.yaml` means other policies. Once signers are configured, policies stored without a
//! signature are ignored.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::{Commit, Origin};
use spot_policy::text::PolicyFile;

const NAME: &str = "policies.json";
/// The version of the file format; others are ignored.
const VERSION: u32 = 1;
/// The largest policy of any source, with JSON escapes.
const LARGEST_BYTES: u64 = 256 << 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Kept {
    origin: String,
    /// One of the signers configured at that time had signed it.
    verified: bool,
    pub commit: Commit,
    pub files: Vec<PolicyFile>,
}

#[derive(Serialize, Deserialize)]
struct Document {
    version: u32,
    origin: String,
    #[serde(default)]
    verified: bool,
    commit: Commit,
    files: Vec<Page>,
}

#[derive(Serialize, Deserialize)]
struct Page {
    name: String,
    text: String,
}

impl Kept {
    /// An origin with signers accepts only signed policies, so these were verified.
    pub fn new(origin: &Origin, commit: Commit, files: Vec<PolicyFile>) -> Kept {
        Kept { origin: origin.to_string(), verified: origin.signed(), commit, files }
    }

    /// The stored policies of this origin, if they may be used; an unreadable file counts as
    /// missing. The error says why they may not be used.
    pub fn read(state: &Path, origin: &Origin) -> Result<Option<Kept>, String> {
        let Some(kept) = Kept::whole(state, origin) else { return Ok(None) };
        if origin.signed() && !kept.verified {
            return Err(format!(
                "the last good policies of {origin} were taken before signatures were asked for, and \
                 are not gone by; sign a commit (git commit --allow-empty -S) and push it"
            ));
        }
        Ok(Some(kept))
    }

    fn whole(state: &Path, origin: &Origin) -> Option<Kept> {
        let mut bytes = Vec::new();
        File::open(place(state)).ok()?.take(LARGEST_BYTES).read_to_end(&mut bytes).ok()?;
        let Document { version, origin: of, verified, commit, files } =
            serde_json::from_slice(&bytes).ok()?;
        let files = files.into_iter().map(|Page { name, text }| PolicyFile { name, text });
        let kept = Kept { origin: of, verified, commit, files: files.collect() };
        (version == VERSION && kept.origin == origin.to_string()).then_some(kept)
    }

    /// Replaces the stored policies.
    pub fn write(&self, state: &Path) -> std::io::Result<()> {
        let files = self.files.iter();
        let document = Document {
            version: VERSION,
            origin: self.origin.clone(),
            verified: self.verified,
            commit: self.commit.clone(),
            files: files.map(|f| Page { name: f.name.clone(), text: f.text.clone() }).collect(),
        };
        let text = serde_json::to_vec(&document).expect("text is always JSON");
        let place = place(state);
        if fs::read(&place).is_ok_and(|before| before == text) {
            return Ok(());
        }
        fs::create_dir_all(state)?;
        let beside = place.with_extension("json.new");
        let mut file = File::create(&beside)?;
        file.write_all(&text)?;
        file.sync_all()?;
        fs::rename(&beside, &place)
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
        let origin = |name: &str| Origin::Folder(name.into());
        let files = vec![PolicyFile { name: "a.yaml".into(), text: "hosts: {}\n".into() }];
        assert_eq!(Kept::read(state.path(), &origin("/here")), Ok(None));
        let kept = Kept::new(&origin("/here"), "abc".into(), files);
        kept.write(state.path()).unwrap();
        assert_eq!(Kept::read(state.path(), &origin("/here")), Ok(Some(kept.clone())));
        assert_eq!(Kept::read(state.path(), &origin("/there")), Ok(None));
        let torn = fs::read(place(state.path())).unwrap();
        fs::write(place(state.path()), &torn[..torn.len() / 2]).unwrap();
        assert_eq!(Kept::read(state.path(), &origin("/here")), Ok(None), "torn by a bad disk");
        kept.write(state.path()).unwrap();
        assert_eq!(Kept::read(state.path(), &origin("/here")), Ok(Some(kept)));
    }
}
