//! Converts YAML text to a [`Policy`], or reports all faults at once.
//!
//! Each file is parsed separately into a draft. Then all drafts are checked together, because names
//! must be unique across files, and a rule may refer to a host in another file. Parsing continues
//! after a fault, so that the owner can fix all mistakes in one go.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_model::HostName;
pub use spot_yaml::diagnostic::{Diagnostic, Severity, SourceMark};
use spot_yaml::reader::{Located, Position, Reader};
use spot_yaml::yaml::{self, Tree, Value};

use super::accept::{self, AcceptedProblem};
pub use super::carets::{render, render_coloured};
use super::frame::{self, ParseContext};
use super::guests::{self, GuestDraft};
use super::hosts::{self, HostDraft};
use super::keys::{Section, nested};
use super::rules::{self, RuleDraft};
use super::{Migrations, Policy, QuorumPolicy};
use crate::cross_checks::together;

/// The limit for all files of a policy together. Reading takes up to 64 times as much memory.
pub const LARGEST_POLICY_BYTES: usize = 1 << 20;

/// The top-level keys of a policy file.
pub const SECTIONS: &[&str] =
    &["timezone", "except", "hosts", "guests", "policies", "quorum", "migrations", "accept"];

/// The text of one file, as returned by a source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyFile {
    /// The name shown in errors: `policies/homelab.yaml`.
    pub name: String,
    pub text: String,
}

/// The places of certain items in the files.
#[derive(Clone, Debug, Default)]
pub struct SourceMarks {
    pub hosts: BTreeMap<HostName, SourceMark>,
    /// The first address of each host that has one.
    pub macs: BTreeMap<HostName, SourceMark>,
    /// In the order of the guest rules.
    pub guests: Vec<SourceMark>,
    /// By policy name.
    pub rules: BTreeMap<String, SourceMark>,
    pub zones: Vec<(TimeZone, SourceMark)>,
}

/// The result of parsing: a policy unless there are errors, and all faults in either case.
#[derive(Debug)]
pub struct ParsedPolicy {
    pub policy: Option<Policy>,
    pub faults: Vec<Diagnostic>,
    pub marks: SourceMarks,
}

impl ParsedPolicy {
    /// Whether there are errors; warnings alone never reject a policy.
    pub fn refused(&self) -> bool {
        self.policy.is_none()
    }
}

/// Parses all files of a policy folder together. `guests` are concatenated in the order of the file
/// names.
///
/// The result does not depend on the current date, so a valid policy stays valid until it is
/// changed.
pub fn read(files: &[PolicyFile]) -> ParsedPolicy {
    read_despite(files, &[], None)
}

/// The same, plus warnings from a look ahead over the 400 days from `now`, which include both clock
/// changes.
pub fn read_from(files: &[PolicyFile], now: Timestamp) -> ParsedPolicy {
    read_despite(files, &[], Some(now))
}

/// The same with some files missing. The errors in `missing` describe these files and cause the
/// policy to be rejected, but names that the files may define are not reported as unknown. Looks
/// ahead only if `from` is given.
pub fn read_despite(
    files: &[PolicyFile],
    missing: &[Diagnostic],
    from: Option<Timestamp>,
) -> ParsedPolicy {
    if let Some(fault) = too_large(files.iter().map(|file| (&file.name, file.text.len() as u64))) {
        return ParsedPolicy { policy: None, faults: vec![fault], marks: SourceMarks::default() };
    }

    let files_missing = missing.iter().any(|fault| fault.severity == Severity::Error);
    let mut files: Vec<&PolicyFile> = files.iter().collect();
    files.sort_by(|left, right| left.name.cmp(&right.name));

    let mut parsed_files: Vec<ParsedFile<'_>> =
        files.iter().map(|file| ParsedFile::read(file)).collect();
    let policy = together(&mut parsed_files, files_missing, from);
    let marks = marks(&parsed_files);

    let mut faults: Vec<Diagnostic> = missing.to_vec();
    if parsed_files.is_empty() && !files_missing {
        faults.push(Diagnostic::of_file(
            "policies",
            "there is no policy file here",
            "write one, such as policies/homelab.yaml; its name ends in .yaml",
        ));
    }

    for parsed in parsed_files {
        let mut found = parsed.reader.faults;
        found.sort_by_key(|fault| fault.span.start);
        for fault in &mut found {
            crate::guessed_keys::improve_help(fault);
        }
        faults.extend(found);
    }

    let refused = faults.iter().any(|fault| fault.severity == Severity::Error);
    ParsedPolicy { policy: (!refused).then_some(policy), faults, marks }
}

fn marks(parsed_files: &[ParsedFile<'_>]) -> SourceMarks {
    let mut marks = SourceMarks::default();
    for ParsedFile { reader, draft, .. } in parsed_files {
        for host in &draft.hosts {
            marks.hosts.entry(host.name.clone()).or_insert_with(|| reader.mark(&host.place));
            if let Some((_, place)) = host.macs.first() {
                marks.macs.entry(host.name.clone()).or_insert_with(|| reader.mark(place));
            }
        }
        marks.guests.extend(draft.guests.iter().map(|guest| reader.mark(&guest.place)));
        for rule in &draft.rules {
            marks
                .rules
                .entry(rule.rule.name.clone())
                .or_insert_with(|| reader.mark(&rule.name_place));
        }
        let zones = reader.zones.iter().map(|(zone, place)| (zone.clone(), reader.mark(place)));
        marks.zones.extend(zones);
    }
    marks
}

/// Parses a policy that is known to be valid.
///
/// For tests and examples: panics with the rendered faults.
#[doc(hidden)]
pub fn must_read(text: &str) -> Policy {
    let files = [PolicyFile { name: "policy.yaml".into(), text: text.into() }];
    let ParsedPolicy { policy, faults, .. } = read(&files);
    policy.unwrap_or_else(|| panic!("{}", render(&faults, &files)))
}

/// One parsed file.
pub(super) struct ParsedFile<'f> {
    pub reader: Reader<'f>,
    pub draft: FileDraft,
    /// How much of its contents is known.
    pub known: Completeness,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Completeness {
    Whole,
    /// The YAML is invalid at some point; the draft holds everything complete before it.
    Part,
    Nothing,
}

/// The contents of one file, checked on their own.
#[derive(Default)]
pub(super) struct FileDraft {
    pub hosts: Vec<HostDraft>,
    pub guests: Vec<GuestDraft>,
    pub rules: Vec<RuleDraft>,
    pub quorum: Option<(QuorumPolicy, Position)>,
    /// The hosts that `quorum.voters` names.
    pub voters: Vec<(HostName, Position)>,
    pub migrations: Option<(Migrations, Position)>,
    pub accepted: Vec<(AcceptedProblem, Position)>,
}

impl<'f> ParsedFile<'f> {
    fn read(file: &'f PolicyFile) -> ParsedFile<'f> {
        let mut reader = Reader::new(&file.name, &file.text);
        let Tree { root, broken, cut } = yaml::tree(reader.text());
        reader.broken(broken);
        let known = match (&root, cut) {
            // An empty file counts as unavailable, not as a policy without contents.
            (None, false) if file.text.trim().is_empty() => Completeness::Nothing,
            (_, false) => Completeness::Whole,
            (Some(_), true) => Completeness::Part,
            (None, true) => Completeness::Nothing,
        };

        let mut draft = FileDraft::default();
        match &root {
            Some(root) if !root.is_nothing() && (!cut || matches!(root.value, Value::Map(_))) => {
                let at = Located { node: root, path: String::new(), key: root.span.clone() };
                draft = FileDraft::read(&mut reader, &at);
            }
            Some(_) | None => {
                if !cut {
                    report_empty(&mut reader, &file.text);
                }
            }
        }

        if cut {
            // A warning, such as a missing time zone, may be resolved by the part that was not
            // parsed.
            reader.faults.retain(|fault| fault.severity == Severity::Error);
        }
        ParsedFile { reader, draft, known }
    }
}

/// Warns about a file of comments only, which the owner may have disabled, and rejects an empty
/// one. An empty file is more likely a failed copy, and its former contents must not count as
/// deleted.
fn report_empty(reader: &mut Reader<'_>, text: &str) {
    let start = Position { span: 0..0, path: String::new() };
    let help = "remove it, or write a policy";
    if text.trim().is_empty() {
        reader.error(&start, "this file is empty", help)
    } else {
        reader.warning(&start, "this file has no settings", help)
    }
}

/// The error if files with these names and sizes exceed [`LARGEST_POLICY_BYTES`]. It names the
/// largest of them.
pub fn too_large(files: impl IntoIterator<Item = (impl AsRef<str>, u64)>) -> Option<Diagnostic> {
    let files: Vec<_> = files.into_iter().collect();
    let total = files.iter().fold(0, |total: u64, (_, bytes)| total.saturating_add(*bytes));
    let (largest, _) = files.iter().max_by_key(|(_, bytes)| bytes)?;

    (total > LARGEST_POLICY_BYTES as u64).then(|| {
        Diagnostic::of_file(
            largest.as_ref(),
            format!(
                "the policy was not read: it has {total} bytes in total, and the limit is 1 MiB"
            ),
            "a policy has a few hundred lines; keep other files out of this directory",
        )
    })
}

impl FileDraft {
    fn read(reader: &mut Reader<'_>, at: &Located<'_>) -> FileDraft {
        let Some(fields) = reader.fields(at, SECTIONS) else { return FileDraft::default() };
        let mut ctx = ParseContext::default();
        if let Some(at) = fields.get(reader, "timezone") {
            // UTC stands in for a faulty zone, so that it is not also reported as missing.
            ctx.zone = Some(frame::zone(reader, &at).unwrap_or(TimeZone::UTC));
        }

        let hosts = fields.get(reader, "hosts");
        let guests = fields.get(reader, "guests");
        let rules = fields.get(reader, "policies");
        let quorum = fields.get(reader, "quorum");
        let migrations = fields.get(reader, "migrations");
        let accepted = fields.get(reader, "accept");

        let hosts = hosts.map(|at| hosts::read(reader, &at, &mut ctx)).unwrap_or_default();

        // Quiet hours also apply on holidays, so the hosts are read without the exceptions.
        let except = fields.get(reader, "except");
        let dates = except.as_ref().and_then(|at| (rules::EXCEPT.read)(reader, at, &mut ctx));
        ctx.except = dates.unwrap_or_default();

        let quiet_windows = ctx.windows;
        let draft = FileDraft {
            hosts,
            guests: guests.map(|at| guests::read(reader, &at, &mut ctx)).unwrap_or_default(),
            rules: rules.map(|at| rules::read(reader, &at, &mut ctx)).unwrap_or_default(),
            quorum: {
                ctx.placed.hosts.clear();
                quorum.map(|at| cluster_section(reader, &at, &mut ctx))
            },
            // Reading `quorum` has just left the places of its `voters` there.
            voters: std::mem::take(&mut ctx.placed.hosts),
            accepted: accepted.map(|at| accept::read(reader, &at, &mut ctx)).unwrap_or_default(),
            migrations: migrations.map(|at| cluster_section(reader, &at, &mut ctx)),
        };

        if let Some(at) = except
            && ctx.windows == quiet_windows
        {
            let message = "this file has no windows of policies or guests, so `except` has no \
                           effect"
                .to_owned();
            let help = "write it at the top of each file whose windows it is meant for".to_owned();
            reader.warning(&at.key_place(), message, help);
        }

        draft
    }
}

/// A section for the whole cluster, and its place.
fn cluster_section<S: Section>(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    ctx: &mut ParseContext,
) -> (S, Position) {
    (nested(reader, at, ctx).unwrap_or_default(), at.key_place())
}
