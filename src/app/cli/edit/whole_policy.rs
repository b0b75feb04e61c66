//! The policy that an edited file is part of.

use std::path::{Path, PathBuf};

use spot_io::policy_source::read_folder;

pub struct WholePolicy {
    /// Its directory, or its only file.
    pub source: PathBuf,
    /// What it calls the edited file.
    pub name: String,
    /// It is one file, although a check of its directory would read others too.
    pub ignores_neighbours: bool,
}

impl WholePolicy {
    /// The policy of `source`, if it reads `file` by whatever link.
    pub fn containing(source: &Path, file: &Path) -> Option<WholePolicy> {
        let file = file.canonicalize().ok()?;
        let name = read_folder(source)
            .names()
            .into_iter()
            .find(|name| Path::new(name).canonicalize().is_ok_and(|other| other == file))?
            .to_owned();
        Some(WholePolicy { source: source.to_owned(), name, ignores_neighbours: false })
    }

    /// A file that was named by itself may be a part of the policy in its directory, or a whole
    /// policy beside unrelated files. Returns the first of these that is valid, or else both.
    pub fn candidates_for(file: &Path) -> Vec<WholePolicy> {
        let alone = |ignores_neighbours| WholePolicy {
            source: file.to_owned(),
            name: file.display().to_string(),
            ignores_neighbours,
        };

        let directory = file.parent().filter(|parent| !parent.as_os_str().is_empty());
        match WholePolicy::containing(directory.unwrap_or(Path::new(".")), file) {
            None => vec![alone(false)],
            Some(together) if together.is_valid() => vec![together],
            Some(_) if alone(true).is_valid() => vec![alone(true)],
            Some(together) => vec![together, alone(true)],
        }
    }

    /// Whether it is valid as it is on disk.
    pub fn is_valid(&self) -> bool {
        !read_folder(&self.source).read().refused()
    }
}
