//! `spot check --against REV`: what the policies change, in the sentences of the journal.

use jiff::Timestamp;
use spot_io::policy_source::{PolicyOrigin, read_at_revision};
use spot_policy::preview::preview;
use spot_policy::{Policy, text};

use super::CheckFormat;
use crate::terminal::output::{self, Console, escaped};

pub(super) const NEEDS_A_FOLDER: &str = "--against compares policies in a git checkout; name \
                                         their directory, as in `spot check --against main policies`";

/// What `policy` changes against the policies at the git `revision`, one sentence each.
pub(super) async fn since(
    revision: &str,
    origin: &PolicyOrigin,
    policy: &Policy,
) -> anyhow::Result<Vec<String>> {
    let PolicyOrigin::Folder(path) = origin else {
        anyhow::bail!(NEEDS_A_FOLDER);
    };

    let files = read_at_revision(path, revision).await.map_err(|why| {
        anyhow::anyhow!("{} cannot be compared with {revision}: {why}", path.display())
    })?;
    if files.is_empty() {
        return Ok(vec![format!("everything is new, because {revision} has no policies here")]);
    }
    // A change that repairs the policies must not fail the check.
    Ok(match text::read(&files).policy {
        Some(before) => preview(&before, policy, crate::now()),
        None => vec![format!(
            "the changes cannot be listed, because the policies of {revision} are not valid"
        )],
    })
}

pub(super) fn print(
    revision: &str,
    changes: &[String],
    policy: &Policy,
    format: CheckFormat,
) -> anyhow::Result<()> {
    if format == CheckFormat::Json {
        return Ok(());
    }
    output::line("")?;
    print_list(&format!("Compared with {revision}:"), changes, policy, crate::now())
}

/// Prints a list that is also Markdown, with times in the zone of the policy.
pub fn print_list(
    title: &str,
    changes: &[String],
    policy: &Policy,
    now: Timestamp,
) -> anyhow::Result<()> {
    let mut console = Console::stdout(now);
    if let Some(zone) = policy.zone() {
        console = console.in_zone(zone.clone());
    }

    output::line(&escaped(title))?;
    for change in changes {
        let change = console.localised(&escaped(change));
        if output::terminal() {
            output::line(&console.wrapped("- ", "  ", &change))?;
        } else {
            output::line(&format!("- {change}"))?;
        }
    }
    Ok(())
}
