//! `spot edit`: changes a policy file in the manner of `visudo`.
//!
//! The editor gets a private copy, so the service never sees a draft. The file is replaced only
//! after the whole policy was checked with that copy, and the user has agreed to the changes. A text
//! that is not saved, for whatever reason, is kept.

mod changes;
mod charts;
mod dialog;
mod draft;
mod editor;
mod installation;
mod leftovers;
mod mistakes;
mod review;
mod skips;
mod target;
mod whole_policy;

use std::path::PathBuf;

use dialog::Dialog;
use draft::Draft;
use installation::Installation;
use mistakes::Comparison;
use review::Verdict;
use target::{EditedFile, Located};

use crate::config_path::ConfigPath;
use crate::terminal::output::{self, escaped};
use crate::terminal::questions::{EditAgain, Interrupted};
use crate::terminal::{Exit, hints};

pub const HELP: &str = "\
Change the policy in an editor: the hours of hosts, and the rules for guests

Opens a copy of the file in $VISUAL, $EDITOR or the system's editor. spot then checks the policy, \
lists what will change, and asks before it saves the file. A text that is not saved is kept.

To have a host on at certain hours, add or change an entry under `policies:`:
  - { name: evenings, hosts: [host2], run: [{ from: \"17:00\", to: \"23:00\" }] }

To have a guest stop and start with its host, add a rule at the top of `guests:`:
  - { match: { vmid: [210] }, otherwise: shutdown }";

#[derive(Debug, clap::Args)]
pub struct EditArgs {
    /// A policy file, or a directory of them [default: the policies that spot.yaml names, or
    /// ./policies]
    #[arg(value_name = "PATH")]
    pub path: Option<PathBuf>,
}

/// How an edit has ended, unless it failed.
enum Outcome {
    Unchanged,
    Declined,
    Saved,
    /// The file was saved, but other files of the policy still have errors.
    SavedAmongErrors,
}

pub async fn edit(config: &ConfigPath, args: &EditArgs, yes: bool) -> anyhow::Result<Exit> {
    let installation = Installation::find(config).await;
    let path = match target::locate(config, args.path.as_deref(), &installation)? {
        Located::Path(path) => path,
        Located::InGit(sentence) => {
            output::remark(&escaped(&sentence));
            return Ok(Exit::Failure);
        }
    };

    let (mut dialog, file, draft) = match prepare(config, path, &installation, yes).await {
        Ok(prepared) => prepared,
        Err(error) => return Ok(not_saved(Some(&error))),
    };

    let outcome = edit_draft(config, &file, &draft, &installation, &mut dialog).await;
    let shown = escaped(&file.path.display().to_string());
    match outcome {
        Ok(Outcome::Unchanged) => {
            output::line(&format!("{shown} is unchanged."))?;
            let has_written = draft.was_saved() || draft.directory_with_rescue_copy().is_some();
            if dialog.has_editor_returned_at_once() && !has_written {
                let kept = escaped(&hints::quoted(&draft.path().to_string_lossy()));
                output::remark(&format!(
                    "The editor returned at once. If it is still open, make it wait the next time, \
                     as in `VISUAL='code --wait' spot edit`. Its copy is kept in {kept}"
                ));
            } else {
                discard_unchanged(draft);
            }
        }
        Ok(Outcome::SavedAmongErrors) => {
            draft.remove();
            output::line(&format!("Saved {shown}. Other files of the policy still have errors."))?;
            if let Some(sentence) = installation.other_source(&file.path) {
                output::line(&sentence)?;
            }
        }
        Ok(Outcome::Saved) => {
            draft.remove();
            let report = dialog.unless_interrupted(installation.put_in_force(&file.path)).await;
            let report = report.ok().flatten().unwrap_or_default();
            output::line(hints::adapt_commands(&format!("Saved {shown}. {report}")).trim_end())?;
        }
        Ok(Outcome::Declined) | Err(_) => {
            let exit = not_saved(outcome.as_ref().err());
            if dialog.has_left_editor_open() || draft.differs_from(&file.original) {
                let kept = hints::quoted(&draft.path().to_string_lossy());
                output::remark(&format!("Your text is kept in {}", escaped(&kept)));
            } else {
                discard_unchanged(draft);
            }
            return Ok(exit);
        }
    }
    Ok(Exit::Success)
}

/// Removes a draft that has no changes, unless the user's work may be in another file beside it.
fn discard_unchanged(draft: Draft) {
    if let Some(directory) = draft.directory_with_rescue_copy() {
        let kept = hints::quoted(&directory.to_string_lossy());
        output::remark(&format!("The editor has left its own files in {}", escaped(&kept)));
    } else {
        draft.remove();
    }
}

/// Does everything that can fail before the user has put any work into the text.
async fn prepare(
    config: &ConfigPath,
    path: PathBuf,
    installation: &Installation,
    yes: bool,
) -> anyhow::Result<(Dialog, EditedFile, Draft)> {
    let mut dialog = Dialog::open(yes)?;
    let file = target::choose_file(&path, &mut dialog).await?;
    let file = EditedFile::open(config, file, &path, installation)?;
    leftovers::mention(&file);
    let draft = Draft::create(&file.path, &file.original)?;
    Ok((dialog, file, draft))
}

/// Runs the editor until the text is saved, or the user gives up.
async fn edit_draft(
    config: &ConfigPath,
    file: &EditedFile,
    draft: &Draft,
    installation: &Installation,
    dialog: &mut Dialog,
) -> anyhow::Result<Outcome> {
    let shown = file.path.display();
    loop {
        dialog.run_editor(draft.path()).await?;
        let text = draft.read()?;
        if text == file.original {
            review::mention_errors(file);
            return Ok(Outcome::Unchanged);
        }
        file.ensure_unchanged()?;

        let (question, outcome) = match review::check(config, file, draft)? {
            Verdict::Valid { before, after, versions } => {
                let policies = (before.as_deref(), &*after);
                let comparison = Comparison::make(config, installation, file, policies, &versions);
                let comparison = dialog.unless_interrupted(comparison).await?;
                changes::print(before.as_deref(), &after, &comparison)?;
                mistakes::print_warnings(config, &versions, &comparison)?;
                (format!("Save this as {shown}?"), Outcome::Saved)
            }
            // Otherwise a policy with errors in two files could never be fixed.
            Verdict::ErrorsElsewhere => (
                format!("These errors are in other files. Save this as {shown} anyway?"),
                Outcome::SavedAmongErrors,
            ),
            Verdict::Invalid if dialog.wants_to_edit_again().await? => continue,
            Verdict::Invalid => return Ok(Outcome::Declined),
        };

        match dialog.agrees(&question).await {
            Ok(true) => {}
            Ok(false) => return Ok(Outcome::Declined),
            Err(answer) if answer.is::<EditAgain>() => continue,
            Err(error) => return Err(error),
        }
        // An editor that runs in the background may have written again after the check.
        anyhow::ensure!(draft.read()? == text, "the text has changed since it was checked");
        review::check_again(config, file, draft, matches!(outcome, Outcome::Saved))?;
        file.replace(&text)?;
        return Ok(outcome);
    }
}

/// Says that nothing was saved, and why, unless that was the user's own decision.
fn not_saved(error: Option<&anyhow::Error>) -> Exit {
    match error.filter(|error| !error.is::<Interrupted>()) {
        Some(error) => output::remark(&escaped(&format!("Nothing was saved: {error:#}"))),
        None => output::remark("Nothing was saved."),
    }
    Exit::Failure
}
