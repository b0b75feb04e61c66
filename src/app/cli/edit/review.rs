//! Checks the whole policy with a draft in place of its file.

use std::path::PathBuf;

use spot_io::policy_source::{PolicyRevision, read_folder};
use spot_policy::Policy;
use spot_policy::text::{Diagnostic, ParsedPolicy, Severity};

use super::draft::Draft;
use super::target::EditedFile;
use super::whole_policy::WholePolicy;
use crate::check;
use crate::config_path::ConfigPath;
use crate::terminal::{hints, output};

pub enum Verdict {
    /// `before` is missing if the policy on disk is not valid.
    Valid {
        before: Option<Box<Policy>>,
        after: Box<Policy>,
        versions: Box<Versions>,
    },
    /// The policy was not valid before either, and none of its errors is in the draft.
    ErrorsElsewhere,
    Invalid,
}

/// The files of the policy at `source`, as they are saved and with the draft.
pub struct Versions {
    pub source: PathBuf,
    pub saved: PolicyRevision,
    pub edited: PolicyRevision,
}

/// Prints the errors and warnings as `spot check` does.
pub fn check(config: &ConfigPath, file: &EditedFile, draft: &Draft) -> anyhow::Result<Verdict> {
    let (whole, files, reading) = read_best(config, file, draft);
    check::print_faults(&reading.faults, &files.files)?;
    if whole.ignores_neighbours {
        output::remark(
            "This file was checked by itself, because it does not form a valid policy with the \
             others in its directory.",
        );
    }

    let saved = read_folder(&whole.source);
    let before = saved.read().policy.map(Box::new);
    let is_at_fault = errors(&reading).any(|error| error.file == whole.name);
    Ok(match reading.policy {
        _ if is_at_fault => Verdict::Invalid,
        Some(after) => {
            let versions = Versions { source: whole.source.clone(), saved, edited: files };
            Verdict::Valid { before, after: Box::new(after), versions: Box::new(versions) }
        }
        None if before.is_none() => Verdict::ErrorsElsewhere,
        None => Verdict::Invalid,
    })
}

/// Fails if another file of the policy has changed since the check, and the draft would now make the
/// policy invalid. `was_valid` says whether the policy passed that check with the draft.
pub fn check_again(
    config: &ConfigPath,
    file: &EditedFile,
    draft: &Draft,
    was_valid: bool,
) -> anyhow::Result<()> {
    let (whole, files, reading) = read_best(config, file, draft);
    if reading.policy.is_some() || !(was_valid || whole.is_valid()) {
        return Ok(());
    }

    let errors: Vec<Diagnostic> = errors(&reading).cloned().collect();
    check::print_faults(&errors, &files.files)?;
    anyhow::bail!(
        "another file of the policy has changed in the meantime, and the policy now has these \
         errors; edit it again, and copy your changes into it"
    )
}

/// Of the policies that `file` may be part of, the one that has the fewest errors with the draft.
fn read_best<'f>(
    config: &ConfigPath,
    file: &'f EditedFile,
    draft: &Draft,
) -> (&'f WholePolicy, PolicyRevision, ParsedPolicy) {
    file.policies
        .iter()
        .map(|whole| {
            let files = with_draft(whole, draft);
            let reading = check::examine(config, &files);
            (whole, files, reading)
        })
        .min_by_key(|(.., reading)| errors(reading).count())
        .expect("an edited file is part of a policy")
}

/// Keeps a user who has changed nothing from taking an invalid policy for a working one.
pub fn mention_errors(file: &EditedFile) {
    if let Some(whole) = file.policies.first().filter(|whole| !whole.is_valid()) {
        let source = output::escaped(&hints::quoted(&whole.source.to_string_lossy()));
        output::remark(&format!("The policy has errors; `spot check {source}` shows them."));
    }
}

fn errors(reading: &ParsedPolicy) -> impl Iterator<Item = &Diagnostic> {
    reading.faults.iter().filter(|fault| fault.severity == Severity::Error)
}

/// The files of `whole`, with the draft under the name of the edited one.
fn with_draft(whole: &WholePolicy, draft: &Draft) -> PolicyRevision {
    let mut edited = read_folder(draft.path());
    edited.files.iter_mut().for_each(|file| file.name.clone_from(&whole.name));
    edited.faults.iter_mut().for_each(|fault| fault.file.clone_from(&whole.name));

    let mut revision = read_folder(&whole.source);
    revision.files.retain(|file| file.name != whole.name);
    revision.faults.retain(|fault| fault.file != whole.name);
    revision.files.append(&mut edited.files);
    revision.faults.append(&mut edited.faults);
    revision.files.sort_by(|file, other| file.name.cmp(&other.name));
    revision
}
