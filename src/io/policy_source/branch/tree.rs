//! Reads the policies of a commit blob by blob from its tree.

use std::path::{Path, PathBuf};

use spot_policy::text::{self, Diagnostic, LARGEST_FILE_BYTES, PolicyFile};

use super::super::program::GitError;
use super::super::{Commit, MOST_FILES, PolicyRevision, is_policy, none_there, text_of, too_many};
use super::LISTING_BYTES;
use super::mirror::{Mirror, MirrorError};
use crate::policy_source::ignored_files;

/// The size limit for all policies of a commit together.
const LARGEST_TREE_BYTES: u64 = 16 << 20;
/// The most subfolders to inspect; each needs a git command.
const FOLDERS_LOOKED_INTO: usize = 10;

impl Mirror<'_> {
    /// The policies of a commit, with a fault for each entry that is not a regular file.
    pub(super) async fn files(&self, commit: Commit) -> Result<PolicyRevision, MirrorError> {
        let root = format!("{}^{{tree}}", commit.id);
        let top = match self.branch.path.as_str() {
            "" => Some(TreeEntry::folder(self.ask_line(&["rev-parse", "--verify", &root]).await?)),
            path => self
                .list(&["ls-tree", "-z", "--long", "--full-tree", &root, "--", path])
                .await?
                .pop(),
        };
        let shown = self.branch.path();
        let mut files = PolicyRevision { files: Vec::new(), faults: Vec::new(), commit };
        let leaves = match top {
            Some(top) if top.kind == "tree" => {
                let leaves =
                    self.list(&["ls-tree", "-z", "--long", "--full-tree", &top.id]).await?;
                let (ours, others): (Vec<TreeEntry>, Vec<TreeEntry>) =
                    leaves.into_iter().partition(|leaf| is_policy(Path::new(&leaf.name)));
                files.faults = self.passed_over(others).await?;
                let below = |leaf: TreeEntry| TreeEntry { name: self.below(&leaf.name), ..leaf };
                ours.into_iter().map(below).collect()
            }
            Some(file) => vec![file],
            None => {
                files.faults.push(Diagnostic::of_file(
                    shown,
                    "the commit has no such folder",
                    "look at `path` in spot.yaml, or commit the policies there",
                ));
                return Ok(files);
            }
        };
        if leaves.is_empty() {
            files.faults.push(none_there(shown));
        }
        if leaves.len() > MOST_FILES {
            files.faults.push(too_many(shown));
            return Ok(files);
        }
        let all: u64 = leaves.iter().filter_map(|leaf| leaf.bytes).sum();
        if all > LARGEST_TREE_BYTES {
            files.faults.push(Diagnostic::of_file(
                shown,
                format!("the policies have {all} bytes together and were not read: at most 16 MiB"),
                "a policy has a few hundred lines; keep other files out of this folder",
            ));
            return Ok(files);
        }
        for leaf in leaves {
            match self.read(leaf).await? {
                Ok(file) => files.files.push(file),
                Err(fault) => files.faults.push(fault),
            }
        }
        Ok(files)
    }

    /// Warnings about files beside the policies or one folder deeper that look like policies but
    /// are ignored.
    async fn passed_over(&self, others: Vec<TreeEntry>) -> Result<Vec<Diagnostic>, GitError> {
        let (folders, mut files): (Vec<TreeEntry>, Vec<TreeEntry>) =
            others.into_iter().partition(|leaf| leaf.kind == "tree");
        for folder in
            folders.iter().filter(|folder| !folder.name.starts_with('.')).take(FOLDERS_LOOKED_INTO)
        {
            let leaves = self.list(&["ls-tree", "-z", "--long", "--full-tree", &folder.id]).await?;
            let deeper = |leaf: TreeEntry| TreeEntry {
                name: format!("{}/{}", folder.name, leaf.name),
                ..leaf
            };
            files.extend(leaves.into_iter().map(deeper));
        }
        let mut found = Vec::new();
        let meant = |leaf: &TreeEntry| ignored_files::may_be_meant(Path::new(&leaf.name));
        for leaf in files.into_iter().filter(meant).take(ignored_files::LOOKED_INTO) {
            let path = PathBuf::from(&leaf.name);
            let leaf = TreeEntry { name: self.below(&leaf.name), ..leaf };
            found.extend(self.read(leaf).await?.ok().map(|file| (path, file)));
        }
        Ok(ignored_files::named(found))
    }

    fn below(&self, name: &str) -> String {
        match self.branch.path.as_str() {
            "" => name.to_owned(),
            path => format!("{path}/{name}"),
        }
    }

    async fn list(&self, arguments: &[&str]) -> Result<Vec<TreeEntry>, GitError> {
        let printed = self.ask(arguments, LISTING_BYTES).await?;
        let entries = printed.split(|byte| *byte == 0).filter(|entry| !entry.is_empty());
        Ok(entries.filter_map(TreeEntry::read).collect())
    }

    async fn read(&self, leaf: TreeEntry) -> Result<Result<PolicyFile, Diagnostic>, GitError> {
        let TreeEntry { mode, kind, id, bytes, name } = leaf;
        let odd = |what: &str| {
            let help = "replace it by a plain file, or rename it";
            Ok(Err(Diagnostic::of_file(&name, what, help)))
        };
        match (mode.as_str(), kind.as_str(), bytes) {
            ("120000", _, _) => odd("this is a symbolic link, and no link is followed"),
            (_, "commit", _) => odd("this is a submodule, and none is fetched"),
            (_, "blob", Some(bytes)) if bytes > LARGEST_FILE_BYTES as u64 => {
                Ok(Err(text::too_large(&name, bytes)))
            }
            (_, "blob", Some(bytes)) => {
                let read = self.ask(&["cat-file", "blob", &id], bytes).await?;
                Ok(text_of(&name, read).map_err(|fault| *fault))
            }
            _ => odd("this is a folder"),
        }
    }
}

/// One entry of a tree.
#[derive(Debug)]
struct TreeEntry {
    mode: String,
    /// `blob`, `tree` or `commit`.
    kind: String,
    id: String,
    bytes: Option<u64>,
    name: String,
}

impl TreeEntry {
    fn folder(id: String) -> TreeEntry {
        TreeEntry {
            mode: "040000".to_owned(),
            kind: "tree".to_owned(),
            id,
            bytes: None,
            name: String::new(),
        }
    }

    /// `100644 blob 4b825d…    1234<tab>policies/homelab.yaml`
    fn read(entry: &[u8]) -> Option<TreeEntry> {
        let entry = String::from_utf8_lossy(entry);
        let (facts, name) = entry.split_once('\t')?;
        let mut facts = facts.split_ascii_whitespace().map(str::to_owned);
        let mode = facts.next()?;
        let kind = facts.next()?;
        let id = facts.next()?;
        let bytes = facts.next().and_then(|bytes| bytes.parse().ok());
        Some(TreeEntry { mode, kind, id, bytes, name: name.to_owned() })
    }
}
