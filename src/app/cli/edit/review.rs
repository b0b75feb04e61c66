//! Checks the whole policy with a draft in place of its file, and lists what that changes.

use jiff::Timestamp;
use spot_io::policy_source::{PolicyRevision, read_folder};
use spot_messages::ReasonCode;
use spot_model::{HostName, Tier};
use spot_planner::status::{HostView, ModeCode, StateCode, Status};
use spot_policy::preview::{no_open_window, preview};
use spot_policy::text::{Diagnostic, ParsedPolicy, Severity};
use spot_policy::{Policy, Rule};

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
    },
    /// The policy was not valid before either, and none of its errors is in the draft.
    ErrorsElsewhere,
    Invalid,
}

/// Prints the errors and warnings as `spot check` does.
pub fn check(config: &ConfigPath, file: &EditedFile, draft: &Draft) -> anyhow::Result<Verdict> {
    let (whole, files, reading) = file
        .policies
        .iter()
        .map(|whole| {
            let files = with_draft(whole, draft);
            let reading = check::examine(config, &files);
            (whole, files, reading)
        })
        .min_by_key(|(.., reading)| errors(reading).count())
        .expect("an edited file is part of a policy");
    check::print_faults(&reading.faults, &files.files)?;
    if whole.ignores_neighbours {
        output::remark(
            "This file was checked by itself, because it does not form a valid policy with the \
             others in its directory.",
        );
    }

    let before = read_folder(&whole.source).read().policy.map(Box::new);
    // A file whose name ends in capitals is left out if it has errors, and the rest stays valid.
    let is_at_fault = reading.left_out.contains(&whole.name)
        || errors(&reading).any(|error| error.file == whole.name);
    Ok(match reading.policy {
        _ if is_at_fault => Verdict::Invalid,
        Some(after) => Verdict::Valid { before, after: Box::new(after) },
        None if before.is_none() => Verdict::ErrorsElsewhere,
        None => Verdict::Invalid,
    })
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

/// `status` is that of the service which reads this policy. It has the time and the states of the
/// hosts.
pub fn print_changes(
    before: Option<&Policy>,
    after: &Policy,
    status: Option<&Status>,
) -> anyhow::Result<()> {
    let Some(before) = before else {
        output::line("The policy is valid now. It was not before, so no changes can be listed.")?;
        return Ok(());
    };

    let now = status.map_or_else(crate::now, |status| status.at);
    let mut changes = preview(before, after, now);
    let lost = lost_windows(before, after, now);
    for &(host, schedule) in &lost {
        // The list may have been cut off, and does not know whether the host is on.
        changes.retain(|change| *change != no_open_window(host));
        changes.extend(describe_loss(host, schedule, after, status));
    }

    let possible_losses = status
        .iter()
        .flat_map(|status| &status.hosts)
        .filter(|host| lost.iter().all(|(listed, _)| **listed != host.name))
        .filter_map(|host| describe_possible_loss(host, before, after, now));
    changes.extend(possible_losses);
    check::print_changes("Changes:", &changes, after, now)
}

/// The hosts that have an open window now and will have none, each with the name of its schedule.
fn lost_windows<'p>(
    before: &'p Policy,
    after: &Policy,
    now: Timestamp,
) -> Vec<(&'p HostName, &'p str)> {
    before
        .hosts()
        .keys()
        .filter(|host| after.host(host).is_some() && after.opening(host, now, &[]).is_none())
        .filter_map(|host| Some((host, before.opening(host, now, &[])?.0)))
        .collect()
}

/// `None` for a host that is known not to be on.
fn describe_loss(
    host: &HostName,
    schedule: &str,
    after: &Policy,
    status: Option<&Status>,
) -> Option<String> {
    let loss = format!("on now for \"{schedule}\", and loses that window");
    let Some(status) = status else { return Some(format!("{host} is scheduled to be {loss}")) };

    let state = &status.hosts.iter().find(|shown| shown.name == *host)?.state;
    let may_sleep = after.host(host).is_some_and(|settings| settings.tier != Tier::Low);
    let consequence = if status.mode == ModeCode::Act && may_sleep {
        "; without another reason it turns off in half an hour"
    } else {
        ""
    };
    matches!(state, StateCode::On | StateCode::Starting)
        .then(|| format!("{host} is {loss}{consequence}"))
}

/// Names a host that is on for a schedule whose hours the policy alone does not tell, if such a
/// schedule of that host changes and no other window is open.
fn describe_possible_loss(
    host: &HostView,
    before: &Policy,
    after: &Policy,
    now: Timestamp,
) -> Option<String> {
    let name = &host.name;
    let is_changed = before
        .rules()
        .iter()
        .filter(|rule| rule.hosts.contains(name) && has_variable_hours(rule))
        .any(|rule| !after.rules().contains(rule));
    if !is_changed || host.state.is_down() || after.opening(name, now, &[]).is_some() {
        return None;
    }

    let reason = host
        .reasons
        .iter()
        .find(|reason| matches!(reason.code, ReasonCode::Window | ReasonCode::Signal))?;
    Some(format!("{name} is on now, and may lose its window: {}", reason.sentence))
}

fn has_variable_hours(rule: &Rule) -> bool {
    rule.when.is_some() || rule.cheapest.is_some() || rule.for_backups.is_some()
}
