//! Reads the policies of a commit blob by blob from its tree.

use std::path::{Path, PathBuf};

use spot_policy::text::{self, Diagnostic, LARGEST_POLICY_BYTES, PolicyFile};

use super::super::program::GitError;
use super::super::{Commit, MOST_FILES, PolicyRevision, is_policy, none_there, text_of, too_many};
use super::LISTING_BYTES;
use super::mirror::{Mirror, MirrorError};
use crate::policy_source::ignored_files;

/// The most subfolders to inspect; each needs a git command.
const FOLDERS_LOOKED_INTO: usize = 10;

impl Mirror<'_> {
    /// The policies of a commit, with a fault for each entry that is not a regular file.
    pub(super) async fn files(&self, commit: Commit) -> Result<PolicyRevision, MirrorError> {
        let root = format!("{}^{{tree}}", commit.id);
        let top = match self.branch.path.as_str() {
            "" => {
                Some(TreeEntry::folder(self.local_line(&["rev-parse", "--verify", &root]).await?))
            }
            path => self
                .list(&["ls-tree", "-z", "--long", "--full-tree", &root, "--", path])
                .await?
                .pop(),
        };

        let shown = self.branch.path();
        let mut revision = PolicyRevision { files: Vec::new(), faults: Vec::new(), commit };
        let entries = match top {
            Some(top) if top.kind == "tree" => {
                let entries =
                    self.list(&["ls-tree", "-z", "--long", "--full-tree", &top.id]).await?;
                let (policies, others): (Vec<TreeEntry>, Vec<TreeEntry>) =
                    entries.into_iter().partition(|entry| is_policy(Path::new(&entry.name)));
                revision.faults = self.ignored_file_warnings(others).await?;
                policies
                    .into_iter()
                    .map(|entry| TreeEntry { name: self.in_policy_folder(&entry.name), ..entry })
                    .collect()
            }
            Some(file) => vec![file],
            None => {
                revision.faults.push(Diagnostic::of_file(
                    shown,
                    "the commit has no such directory",
                    "look at `path` in spot.yaml, or commit the policies there",
                ));
                return Ok(revision);
            }
        };

        if entries.is_empty() {
            revision.faults.push(none_there(shown));
        }
        if entries.len() > MOST_FILES {
            revision.faults.push(too_many(shown));
            return Ok(revision);
        }
        let sizes = entries.iter().filter_map(|entry| Some((&entry.name, entry.bytes?)));
        if let Some(fault) = text::too_large(sizes) {
            revision.faults.push(fault);
            return Ok(revision);
        }

        for entry in entries {
            match self.read(entry).await? {
                Ok(file) => revision.files.push(file),
                Err(fault) => revision.faults.push(fault),
            }
        }
        Ok(revision)
    }

    /// Warnings about files beside the policies or one folder deeper that look like policies but
    /// are ignored.
    async fn ignored_file_warnings(
        &self,
        others: Vec<TreeEntry>,
    ) -> Result<Vec<Diagnostic>, GitError> {
        let (folders, mut files): (Vec<TreeEntry>, Vec<TreeEntry>) =
            others.into_iter().partition(|entry| entry.kind == "tree");
        for folder in
            folders.iter().filter(|folder| !folder.name.starts_with('.')).take(FOLDERS_LOOKED_INTO)
        {
            let entries =
                self.list(&["ls-tree", "-z", "--long", "--full-tree", &folder.id]).await?;
            files.extend(entries.into_iter().map(|entry| TreeEntry {
                name: format!("{}/{}", folder.name, entry.name),
                ..entry
            }));
        }

        let candidates = files
            .into_iter()
            .filter(|entry| ignored_files::may_be_meant(Path::new(&entry.name)))
            .filter(|entry| entry.bytes.is_some_and(|bytes| bytes <= LARGEST_POLICY_BYTES as u64))
            .take(ignored_files::LOOKED_INTO);
        let mut found = Vec::new();
        for entry in candidates {
            let path = PathBuf::from(&entry.name);
            let entry = TreeEntry { name: self.in_policy_folder(&entry.name), ..entry };
            found.extend(self.read(entry).await?.ok().map(|file| (path, file)));
        }
        Ok(ignored_files::warnings(found))
    }

    fn in_policy_folder(&self, name: &str) -> String {
        match self.branch.path.as_str() {
            "" => name.to_owned(),
            path => format!("{path}/{name}"),
        }
    }

    async fn list(&self, arguments: &[&str]) -> Result<Vec<TreeEntry>, GitError> {
        let printed = self.run_local(arguments, LISTING_BYTES).await?;
        Ok(printed
            .split(|byte| *byte == 0)
            .filter(|entry| !entry.is_empty())
            .filter_map(TreeEntry::read)
            .collect())
    }

    async fn read(&self, entry: TreeEntry) -> Result<Result<PolicyFile, Diagnostic>, GitError> {
        let TreeEntry { mode, kind, id, bytes, name } = entry;
        let not_a_file = |what: &str| {
            let help = "replace it by a plain file, or rename it";
            Ok(Err(Diagnostic::of_file(&name, what, help)))
        };

        match (mode.as_str(), kind.as_str(), bytes) {
            ("120000", _, _) => not_a_file("this is a symbolic link, and no link is followed"),
            (_, "commit", _) => not_a_file("this is a submodule, and none is fetched"),
            (_, "blob", Some(bytes)) => {
                let read = self.run_local(&["cat-file", "blob", &id], bytes).await?;
                Ok(text_of(&name, read).map_err(|fault| *fault))
            }
            _ => not_a_file("this is a directory"),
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
