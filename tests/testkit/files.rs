//! The story files of `tests/stories`, and the list of those that still fail.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use spot_policy::text::{PolicyFile, render};
use spot_story::{Story, Verdict, no_bundles};

pub struct File {
    pub name: String,
    path: PathBuf,
    /// Listed in `PENDING`.
    pub pending: bool,
}

fn folder() -> PathBuf {
    crate::root().join("tests/stories")
}

/// The names of stories that are known to fail, one per line.
pub fn pending() -> BTreeSet<String> {
    let list = fs::read_to_string(folder().join("PENDING")).expect("the list can be read");
    list.lines().map(str::to_owned).collect()
}

/// All files, by name.
pub fn all() -> Vec<File> {
    let pending = pending();
    let entries = fs::read_dir(folder()).expect("tests/stories can be listed");
    let paths = entries.map(|entry| entry.expect("an entry").path());
    let mut files: Vec<File> = paths
        .filter(|path| path.extension().is_some_and(|ending| ending == "yaml"))
        .map(|path| {
            let name = path.file_stem().expect("a name").to_string_lossy().into_owned();
            File { pending: pending.contains(&name), name, path }
        })
        .collect();
    files.sort_by(|one, other| one.name.cmp(&other.name));
    files
}

impl File {
    pub fn read(&self) -> Result<Story, String> {
        let text = fs::read_to_string(&self.path).map_err(|why| why.to_string())?;
        let file = PolicyFile { name: self.path.display().to_string(), text };
        let reading = Story::read(&file, &no_bundles);
        reading.story.ok_or_else(|| render(&reading.faults, &[file]))
    }
}

/// Every expectation that is not met, with the reasons.
pub fn failed(verdicts: &[Verdict]) -> Vec<String> {
    let failed = verdicts.iter().filter(|verdict| !verdict.but.is_empty());
    failed.map(|one| format!("{}; but {}", one.expected, one.but.join(", "))).collect()
}
