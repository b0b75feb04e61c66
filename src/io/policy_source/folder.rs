//! A folder of policies: its contents, and when they change.
//!
//! The whole folder is read at each poll: editors and deployment tools replace files, folders and
//! links in many ways, but a hash of the contents detects them all. A change counts only if two
//! polls in a row see the same contents, because the first half of a file that is being written may
//! be a valid policy.

use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};

use nix::unistd::{User, geteuid};
use ring::digest::{Context, SHA256};
use spot_policy::text::{self, Diagnostic, LARGEST_POLICY_BYTES, PolicyFile};

use super::{
    MOST_FILES, PolicyRevision, SHORT_DIGITS, ignored_files, is_policy, none_there, text_of,
    too_many,
};

/// Reads every `*.yaml` and `*.yml` of a folder, or a single file. Hidden files and subfolders are
/// ignored, with a warning if they look like policies.
pub fn read_folder(path: &Path) -> PolicyRevision {
    let (mut revision, _hash) = read_with_fingerprint(path);
    revision.faults.extend(ignored_file_warnings(path));
    revision
}

/// Warnings about files in or below a folder that look like policies but are ignored.
fn ignored_file_warnings(folder: &Path) -> Vec<Diagnostic> {
    let mut files_inspected = 0;
    let mut found = Vec::new();
    let mut folders = vec![folder.to_owned()];
    while let Some(current) = folders.pop() {
        let mut paths: Vec<PathBuf> = fs::read_dir(&current)
            .into_iter()
            .flatten()
            .flatten()
            .map(|entry| entry.path())
            .collect();
        paths.sort();

        for path in paths {
            let Ok(below) = path.strip_prefix(folder) else { continue };
            let Ok(metadata) = fs::metadata(&path) else { continue };
            let hidden = path.file_name().is_some_and(|name| name.as_encoded_bytes()[0] == b'.');
            if metadata.is_dir() && !hidden && below.components().count() <= ignored_files::DEEPEST
            {
                folders.push(path);
            } else if metadata.is_file()
                && metadata.len() <= LARGEST_POLICY_BYTES as u64
                && ignored_files::may_be_meant(below)
            {
                if files_inspected == ignored_files::LOOKED_INTO {
                    return ignored_files::warnings(found);
                }
                files_inspected += 1;
                let read =
                    contents(&path).ok().and_then(|bytes| text_of(&shown(&path), bytes).ok());
                found.extend(read.map(|file| (below.to_owned(), file)));
            }
        }
    }

    ignored_files::warnings(found)
}

/// The policies of a folder or a single file, with a hash of all names and contents.
fn read_with_fingerprint(path: &Path) -> (PolicyRevision, String) {
    let mut reader = FolderReader::default();
    match fs::metadata(path) {
        Ok(found) if found.is_dir() => reader.add_folder(path),
        Ok(_) => reader.add_files(&[path.to_owned()]),
        Err(error) => reader.read_error(path, &error),
    }

    let hex = hex::encode(reader.fingerprint.finish());
    let commit = hex[..SHORT_DIGITS].into();
    (PolicyRevision { files: reader.files, faults: reader.faults, commit }, hex)
}

/// A folder being read.
struct FolderReader {
    files: Vec<PolicyFile>,
    faults: Vec<Diagnostic>,
    fingerprint: Context,
}

impl Default for FolderReader {
    fn default() -> FolderReader {
        FolderReader { files: Vec::new(), faults: Vec::new(), fingerprint: Context::new(&SHA256) }
    }
}

impl FolderReader {
    fn add_folder(&mut self, folder: &Path) {
        let entries = match fs::read_dir(folder) {
            Ok(entries) => entries,
            Err(error) => return self.read_error(folder, &error),
        };

        let mut paths: Vec<PathBuf> = Vec::new();
        for entry in entries {
            match entry {
                Ok(entry) if is_policy(&entry.path()) => paths.push(entry.path()),
                Ok(_) => {}
                Err(error) => return self.read_error(folder, &error),
            }
        }
        paths.sort();

        if paths.len() > MOST_FILES {
            self.add_to_hash(folder, "too many");
            return self.faults.push(too_many(&shown(folder)));
        }

        self.add_files(&paths);
        if paths.is_empty() {
            self.add_to_hash(folder, "empty");
            self.faults.push(none_there(&shown(folder)));
        }
    }

    fn add_files(&mut self, paths: &[PathBuf]) {
        let size = |path: &PathBuf| Some((shown(path), fs::metadata(path).ok()?.len()));
        if let Some(fault) = text::too_large(paths.iter().filter_map(size)) {
            self.add_to_hash(Path::new(&fault.file), &fault.message);
            return self.faults.push(fault);
        }

        for path in paths {
            self.add_file(path);
        }
    }

    fn add_file(&mut self, path: &Path) {
        // Reading a pipe or a device would block.
        let bytes = match fs::metadata(path) {
            Ok(found) if !found.is_file() => return self.fault(path, "it is not a file"),
            Ok(_) => contents(path),
            Err(error) => Err(error),
        };
        let bytes = match bytes {
            Ok(bytes) => bytes,
            Err(error) => return self.read_error(path, &error),
        };

        self.add_to_hash(path, "contents");
        self.fingerprint.update(&(bytes.len() as u64).to_be_bytes());
        self.fingerprint.update(&bytes);

        match text_of(&shown(path), bytes) {
            Ok(file) => self.files.push(file),
            Err(fault) => self.faults.push(*fault),
        }
    }

    fn read_error(&mut self, path: &Path, error: &std::io::Error) {
        if error.kind() != std::io::ErrorKind::PermissionDenied {
            return self.fault(path, &error.to_string());
        }

        self.add_to_hash(path, &error.to_string());
        let uid = geteuid();
        let user = User::from_uid(uid).ok().flatten();
        self.faults
            .push(no_permission(path, &user.map_or_else(|| uid.to_string(), |user| user.name)));
    }

    fn fault(&mut self, path: &Path, why: &str) {
        self.add_to_hash(path, why);
        self.faults.push(Diagnostic::of_file(
            &shown(path),
            format!("this cannot be read: {why}"),
            "look at the path and at who may read it",
        ));
    }

    /// Adds a file to the hash. The folder's own path is not included.
    fn add_to_hash(&mut self, path: &Path, what: &str) {
        let name = path.file_name().unwrap_or_default().as_encoded_bytes();
        for part in [name, what.as_bytes()] {
            self.fingerprint.update(&(part.len() as u64).to_be_bytes());
            self.fingerprint.update(part);
        }
    }
}

/// Names the user, because the service runs as another one than the owner's commands.
fn no_permission(path: &Path, user: &str) -> Diagnostic {
    let real_path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
    let help = if real_path.starts_with("/etc/pve") {
        format!(
            "only root and the group www-data may read in /etc/pve, so keep the policies in another \
             directory, such as /etc/spot/policies. Adding {user} to that group and restarting the \
             service also works, but lets it read the key of PVE's web certificate"
        )
    } else {
        format!("give {user} read permission for it, and access to the directories above it")
    };
    Diagnostic::of_file(
        &shown(path),
        format!("the user {user} has no permission to read this"),
        help,
    )
}

fn shown(path: &Path) -> String {
    path.display().to_string()
}

/// Reads a file up to the size limit, even if it grows meanwhile.
fn contents(path: &Path) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?.take(LARGEST_POLICY_BYTES as u64 + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// A folder that is polled.
#[derive(Debug)]
pub struct FolderPoller {
    folder: PathBuf,
    /// The hash of the last reported state.
    last_reported: Option<String>,
    /// The hash of a change that one poll has seen.
    pending: Option<String>,
}

impl FolderPoller {
    pub fn new(folder: &Path) -> FolderPoller {
        FolderPoller { folder: folder.to_owned(), last_reported: None, pending: None }
    }

    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Changes since the last call; the first poll always returns the state.
    ///
    /// A later change is returned once two polls in a row have seen it, so polls should be seconds
    /// apart.
    pub fn poll(&mut self) -> Option<PolicyRevision> {
        let (revision, hash) = read_with_fingerprint(&self.folder);
        if self.last_reported.as_ref() == Some(&hash) {
            self.pending = None;
            return None;
        }

        let settled = self.last_reported.is_none() || self.pending.as_ref() == Some(&hash);
        if settled {
            return Some(self.report(revision, hash));
        }
        self.pending = Some(hash);
        None
    }

    /// The current contents, changed or not.
    pub fn reload(&mut self) -> PolicyRevision {
        let (revision, hash) = read_with_fingerprint(&self.folder);
        self.report(revision, hash)
    }

    fn report(&mut self, mut revision: PolicyRevision, hash: String) -> PolicyRevision {
        revision.faults.extend(ignored_file_warnings(&self.folder));
        self.last_reported = Some(hash);
        self.pending = None;
        revision
    }
}

#[cfg(test)]
mod tests {
    use super::super::{SourceUpdate, evaluate};
    use super::*;

    const GOOD: &str = "hosts: { host1: { tier: low } }\n";

    fn write(folder: &Path, name: &str, text: &[u8]) {
        fs::write(folder.join(name), text).unwrap();
    }

    fn refused(found: Option<PolicyRevision>) -> String {
        match found.map(evaluate) {
            Some((SourceUpdate::Refused { sentence, .. }, _)) => sentence,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn only_plain_policy_files_are_read_by_name() {
        let folder = tempfile::tempdir().unwrap();
        write(folder.path(), "b.yml", b"quorum: { spare: 1 }\n");
        write(folder.path(), "a.yaml", GOOD.as_bytes());
        write(folder.path(), ".hidden.yaml", b"no: [");
        write(folder.path(), "C.YAML", b"timezone: UTC\n");
        write(folder.path(), "README.md", b"no: [");
        fs::create_dir(folder.path().join("deeper")).unwrap();

        let read = read_folder(folder.path());
        let names: Vec<&str> =
            read.files.iter().map(|f| f.name.rsplit('/').next().unwrap()).collect();
        assert_eq!((names, read.faults.len()), (vec!["C.YAML", "a.yaml", "b.yml"], 0));
        assert_eq!(read.read().policy.unwrap().quorum().spare, Some(1));
        assert_eq!(read_folder(&folder.path().join("a.yaml")).files.len(), 1);
    }

    #[test]
    fn files_that_look_like_policies_are_read_or_reported() {
        let folder = tempfile::tempdir().unwrap();
        write(folder.path(), "a.yaml", GOOD.as_bytes());
        write(folder.path(), "b.yaml.txt", b"policies: []\n");
        write(folder.path(), "compose.yaml.txt", b"services: {}\n");
        fs::create_dir(folder.path().join("deeper")).unwrap();
        write(&folder.path().join("deeper"), "c.yml", b"\xff\xfep\0o\0l\0i\0c\0i\0e\0s\0:\0");

        let read = read_folder(folder.path());
        let mut said: Vec<&str> = read.faults.iter().map(|fault| fault.message.as_str()).collect();
        said.sort_unstable();
        assert_eq!(
            said,
            [
                "b.yaml.txt is not read: its name does not end in .yaml",
                "deeper/c.yml is not read: it is in a subfolder"
            ]
        );
        assert!(!read.read().refused() && read.names().len() == 1);
    }

    #[test]
    fn an_unreadable_file_is_an_error_and_not_an_empty_policy() {
        let folder = tempfile::tempdir().unwrap();
        let says = |expected: &str| {
            let read = read_folder(folder.path());
            let reading = read.read();
            assert!(reading.policy.is_none());
            let said: Vec<String> = reading.faults.iter().map(|f| f.message.clone()).collect();
            assert!(said.iter().any(|said| said.contains(expected)), "{expected}: {said:?}");
        };

        says("no policy file in this directory");

        write(folder.path(), "a.yaml", GOOD.as_bytes());
        write(folder.path(), "b.yaml", b"hosts:\n  h\xff: {}\n");
        says("line 2 is not UTF-8");
        let odd = read_folder(folder.path()).faults.remove(0);
        assert_eq!((odd.line, odd.column), (2, 4));

        write(folder.path(), "b.yaml", &vec![b'#'; LARGEST_POLICY_BYTES + 1]);
        says("was not read");

        write(folder.path(), "b.yaml", &vec![b'#'; LARGEST_POLICY_BYTES / 2]);
        write(folder.path(), "c.yaml", &vec![b'#'; LARGEST_POLICY_BYTES / 2]);
        says("in total, and the limit is 1 MiB");
        assert_eq!(read_folder(folder.path()).files, [], "nothing is read");
        fs::remove_file(folder.path().join("c.yaml")).unwrap();

        fs::remove_file(folder.path().join("b.yaml")).unwrap();
        fs::create_dir(folder.path().join("b.yaml")).unwrap();
        says("not a file");

        let gone = read_folder(&folder.path().join("nowhere"));
        assert!(gone.faults[0].message.contains("cannot be read"), "{gone:?}");
    }

    #[test]
    fn a_change_is_accepted_once_two_reads_agree() {
        let folder = tempfile::tempdir().unwrap();
        write(folder.path(), "a.yaml", GOOD.as_bytes());
        let mut poller = FolderPoller::new(folder.path());
        let first = poller.poll().expect("the first is told");
        assert_eq!((first.commit.id.len(), first.read().refused()), (SHORT_DIGITS, false));
        assert_eq!(poller.poll(), None);

        write(folder.path(), "a.yaml", b"hosts: { host1: { tier: ");
        assert_eq!(poller.poll(), None, "it may be half written");
        write(folder.path(), "a.yaml", b"hosts: { host1: { tier: lwo } }\n");
        assert_eq!(poller.poll(), None, "it changed again");
        let sentence = refused(poller.poll());
        assert!(sentence.contains("a.yaml:1:25: `lwo` is not known here; "), "{sentence}");
        assert_eq!(poller.poll(), None, "told once");

        write(folder.path(), "a.yaml", GOOD.as_bytes());
        assert_eq!(poller.poll(), None);
        let again = poller.poll().expect("valid again");
        assert_eq!(first, again, "the same contents have the same name");

        write(folder.path(), "a.yaml", b"hosts: [");
        assert!(poller.reload().read().refused(), "at once when asked");
    }

    #[test]
    fn file_names_and_contents_cannot_be_confused() {
        let filled = tempfile::tempdir().unwrap();
        let empty = tempfile::tempdir().unwrap();
        write(filled.path(), "a.yaml", b"x");
        write(empty.path(), "a.yaml", b"");
        assert_ne!(read_with_fingerprint(filled.path()).1, read_with_fingerprint(empty.path()).1);
    }

    #[test]
    fn a_missing_permission_in_etc_pve_is_told_to_use_another_directory() {
        let help = |path: &str| no_permission(Path::new(path), "spot").help;

        let in_pve = help("/etc/pve/spot/home.yaml");
        let (first, second) = in_pve.split_once(". ").unwrap();
        assert!(first.contains("another directory") && second.contains("web certificate"));
        assert!(!help("/etc/pve-spot/home.yaml").contains("www-data"));
    }
}
