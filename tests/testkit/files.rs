//! The story files of `tests/stories`, and the list of those that still fail.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use spot_policy::text::{PolicyFile, render};
use spot_story::{Story, Verdict, no_bundles};

pub struct File {
    pub name: String,
    pub path: PathBuf,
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
    let mut files: Vec<File> = stories_below(&folder())
        .into_iter()
        .map(|path| {
            let name = path.file_stem().expect("a name").to_string_lossy().into_owned();
            File { pending: pending.contains(&name), name, path }
        })
        .collect();

    files.sort_by(|file, other| file.name.cmp(&other.name));
    for pair in files.windows(2) {
        assert_ne!(pair[0].name, pair[1].name, "two stories have the same name");
    }
    files
}

/// The file of the story with this name, in whichever folder it is.
pub fn path(name: &str) -> PathBuf {
    all().into_iter().find(|file| file.name == name).expect(name).path
}

fn stories_below(folder: &Path) -> Vec<PathBuf> {
    let mut stories = Vec::new();
    for entry in fs::read_dir(folder).expect("a folder of stories can be listed") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            stories.extend(stories_below(&path));
        } else if path.extension().is_some_and(|ending| ending == "yaml") {
            stories.push(path);
        }
    }
    stories
}

impl File {
    /// Its subject and its name, as in `doors/door-woken-in-vain`.
    pub fn title(&self) -> String {
        let below = self.path.strip_prefix(folder()).expect("it is a story");
        below.with_extension("").display().to_string()
    }

    pub fn read(&self) -> Result<Story, String> {
        let text = fs::read_to_string(&self.path).map_err(|why| why.to_string())?;
        let file = PolicyFile { name: self.path.display().to_string(), text };
        let reading = Story::read(&file, &no_bundles);
        reading.story.ok_or_else(|| render(&reading.faults, &[file]))
    }
}

/// Every expectation that is not met, with the reasons.
pub fn failed(verdicts: &[Verdict]) -> Vec<String> {
    verdicts
        .iter()
        .filter(|verdict| !verdict.mismatches.is_empty())
        .map(|verdict| format!("{}; but {}", verdict.expected, verdict.mismatches.join(", ")))
        .collect()
}
