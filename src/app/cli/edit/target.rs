//! The file that `spot edit` changes: which one it is, and how it is replaced.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::Context;
use nix::unistd::{AccessFlags, access};
use spot_io::policy_source::read_folder;
use spot_remote::control::PolicyLocation;

use super::dialog::Dialog;
use super::installation::Installation;
use super::whole_policy::WholePolicy;
use crate::check;
use crate::client::target::Remote;
use crate::config_path::ConfigPath;
use crate::files::Replacement;
use crate::terminal::{hints, parse};

pub enum Located {
    /// A policy file, or a directory of them.
    Path(PathBuf),
    /// There is nothing to edit on this machine; the sentence says what to do instead.
    InGit(String),
}

/// The policy that the user has `named`, or else the one that `spot check` would read.
pub fn locate(
    config: &ConfigPath,
    named: Option<&Path>,
    installation: &Installation,
) -> anyhow::Result<Located> {
    if let Some(path) = named {
        ensure_exists(path)?;
        return Ok(Located::Path(path.to_owned()));
    }

    // Somebody who tries the demo must not change the real installation by mistake.
    anyhow::ensure!(
        !Remote::is_named(config),
        "SPOT_URL is set, but a policy can only be edited on the machine that has its files; name \
         them with `spot edit PATH`, or unset SPOT_URL"
    );

    let (origin, _state) = check::locate_policies(config, None, "spot edit PATH")?;
    let location = match (PolicyLocation::from(&origin), installation.location()) {
        // The directory was left behind by the move to git, or the service has not loaded a
        // spot.yaml that names it yet.
        (PolicyLocation::Path(path), Some(in_use @ PolicyLocation::Git { .. }))
            if !is_in_clone(Path::new(&path)) =>
        {
            in_use
        }
        (default, _) => default,
    };

    Ok(match location {
        PolicyLocation::Path(path) => Located::Path(path.into()),
        PolicyLocation::Git { repository, branch, path } => Located::InGit(format!(
            "The policy comes from the branch {branch} of {repository}, so nothing was edited. Run \
             `spot edit {}` in a clone of that repository, then commit and push.",
            hints::quoted(&path)
        )),
    })
}

/// The repository that etckeeper keeps of all of `/etc` is no clone of the policy.
fn is_in_clone(path: &Path) -> bool {
    path.ancestors()
        .filter(|directory| *directory != Path::new("/etc"))
        .any(|directory| directory.join(".git").exists())
}

fn ensure_exists(path: &Path) -> anyhow::Result<()> {
    // A path that this user may not look at is reported as a lack of permission later.
    if path.try_exists().unwrap_or(true) {
        return Ok(());
    }

    let name = path.to_string_lossy();
    let may_be_host = parse::host(&name).is_ok() && path.extension().is_none();
    anyhow::ensure!(may_be_host, "there is no {name}");
    anyhow::bail!(
        "there is no file or directory {name}. All hosts and guests are in one policy, so to change \
         the hours of a host, run `spot edit` without its name"
    )
}

/// `path` itself, or one of the policy files in that directory.
pub async fn choose_file(path: &Path, dialog: &mut Dialog) -> anyhow::Result<PathBuf> {
    if !path.is_dir() {
        return Ok(path.to_owned());
    }
    fs::read_dir(path).map_err(|why| cannot("read", path, &why))?;

    let names: Vec<String> = read_folder(path).names().into_iter().map(str::to_owned).collect();
    let picked = match names.len() {
        0 => anyhow::bail!(
            "there is no policy file in {}; name the directory of the policy, or create one with \
             `spot setup`",
            path.display()
        ),
        1 => 0,
        _ => {
            let file_name = |name: &String| name.rsplit('/').next().unwrap_or(name).to_owned();
            dialog.pick_file(names.iter().map(file_name).collect()).await?
        }
    };
    Ok(PathBuf::from(&names[picked]))
}

pub struct EditedFile {
    pub path: PathBuf,
    /// Its contents when the edit began.
    pub original: Vec<u8>,
    /// The policy that it is checked with. There are two while it is unclear whether the file stands
    /// alone, because it is valid neither alone nor with the rest of its directory.
    pub policies: Vec<WholePolicy>,
}

impl EditedFile {
    /// Reads the file, if it can also be replaced. `named` is the file itself, or its directory.
    pub fn open(
        config: &ConfigPath,
        path: PathBuf,
        named: &Path,
        installation: &Installation,
    ) -> anyhow::Result<EditedFile> {
        let shown = path.display();
        let metadata = fs::metadata(&path).map_err(|why| cannot("read", &path, &why))?;
        anyhow::ensure!(metadata.is_file(), "{shown} is not a regular file");
        // The errors of a policy quote its lines, and this file may hold secrets.
        anyhow::ensure!(
            !check::is_config_file(&path, config),
            "{shown} is the configuration of the service, not a policy; change it with any editor, \
             and then run `spot reload`"
        );

        let original = fs::read(&path).map_err(|why| cannot("read", &path, &why))?;
        access(&path, AccessFlags::W_OK)
            .map_err(std::io::Error::from)
            .and_then(|()| Replacement::begin(&path))
            .map_err(|why| cannot("replace", &path, &why))?;

        let policies = if let Some(installed) = installation.policy_with(&path) {
            vec![installed]
        } else if named.is_dir()
            && let Some(in_directory) = WholePolicy::containing(named, &path)
        {
            vec![in_directory]
        } else {
            WholePolicy::candidates_for(&path)
        };
        Ok(EditedFile { path, original, policies })
    }

    /// Fails if somebody else has changed the file since the edit began.
    pub fn ensure_unchanged(&self) -> anyhow::Result<()> {
        let shown = self.path.display();
        let present = fs::read(&self.path).with_context(|| format!("cannot read {shown} again"))?;
        anyhow::ensure!(
            present == self.original,
            "{shown} has changed while you were editing it; edit it again, and copy your changes \
             into it"
        );
        Ok(())
    }

    pub fn replace(&self, text: &[u8]) -> anyhow::Result<()> {
        let cannot_replace = |why| cannot("replace", &self.path, &why);
        let mut replacement = Replacement::begin(&self.path).map_err(cannot_replace)?;
        replacement.write(text).map_err(cannot_replace)?;
        self.ensure_unchanged()?;
        replacement.finish().map_err(cannot_replace)
    }
}

fn cannot(verb: &str, path: &Path, why: &std::io::Error) -> anyhow::Error {
    let path = path.display();
    match why.kind() {
        ErrorKind::PermissionDenied => anyhow::anyhow!(
            "you have no permission to {verb} {path}; run the command as root, for example with sudo"
        ),
        ErrorKind::ReadOnlyFilesystem => anyhow::anyhow!(
            "cannot {verb} {path}, because it is mounted read-only; in a container, change it on the \
             machine outside"
        ),
        _ => anyhow::anyhow!("cannot {verb} {path}: {why}"),
    }
}
