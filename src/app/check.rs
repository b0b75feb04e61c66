//! `spot check`: all errors of the policies at once, for people, scripts and CI; with `--live`,
//! also a comparison with the cluster. It also checks `spot.yaml`.

mod changes;
mod cluster;
pub mod cluster_view;
mod config_file;
mod diagnosis;
pub mod draft;
pub mod hooks;
mod matches;
pub mod signals;
mod text_warnings;
mod topic;
pub mod warnings;
mod ways;
pub mod zones;

use std::path::{Path, PathBuf};

use anyhow::Context;
pub use changes::print_list as print_changes;
use cluster::ClusterComparison;
use cluster_view::ClusterView;
pub use cluster_view::{journaled_uses, why_no_answer};
pub use config_file::is_config_file;
pub use diagnosis::Diagnosis;
use schemars::JsonSchema;
use serde::Serialize;
use spot_io::policy_source::{self, PolicyOrigin, PolicyRevision};
use spot_policy::Policy;
use spot_policy::text::{self, Diagnostic, ParsedPolicy, PolicyFile, Severity, SourceMarks};

use crate::config::Config;
use crate::config_path::ConfigPath;
use crate::connect;
use crate::terminal::output::{Console, escaped};
use crate::terminal::{Exit, output};

#[derive(Debug, clap::Args)]
pub struct CheckArgs {
    /// A policy file, a directory of them, or a spot.yaml [default: the policies that spot.yaml
    /// names, or ./policies]
    #[arg(value_name = "PATH")]
    pub path: Option<PathBuf>,
    /// The form of the output
    #[arg(long, value_enum, default_value = "human")]
    pub format: CheckFormat,
    /// Compare with the cluster too: names, addresses, votes, guests that no rule matches
    #[arg(long)]
    pub live: bool,
    /// Also print what these policies change, compared with this git revision
    #[arg(long, value_name = "REV")]
    pub against: Option<String>,
}

/// The folder of the policies if neither the command line nor `spot.yaml` names one: a checkout of
/// the owner's repository, where pre-commit hooks and CI run.
const LOCAL_POLICIES: &str = "policies";

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum CheckFormat {
    Human,
    Json,
    /// Annotations of GitHub Actions, one a line
    Github,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct CheckReport<'a> {
    version: u32,
    files: Vec<&'a str>,
    faults: Vec<DiagnosticView<'a>>,
    /// Only with `--live`.
    #[serde(skip_serializing_if = "Option::is_none")]
    live: Option<&'a ClusterComparison>,
    /// Only with `--against`.
    #[serde(skip_serializing_if = "Option::is_none")]
    changes: Option<&'a [String]>,
}

#[derive(Serialize, JsonSchema)]
struct DiagnosticView<'a> {
    severity: &'static str,
    file: &'a str,
    line: usize,
    column: usize,
    path: &'a str,
    message: &'a str,
    help: &'a str,
}

pub async fn check(config: &ConfigPath, args: &CheckArgs) -> anyhow::Result<Exit> {
    if let Some(path) = args.path.as_deref()
        && is_config_file(path, config)
    {
        return check_config(path, args);
    }

    let (origin, state) = locate_policies(config, args.path.as_deref(), "spot check PATH")?;
    if let PolicyOrigin::Folder(path) = &origin {
        let shown = escaped(&path.display().to_string());
        anyhow::ensure!(path.exists(), "there is no {shown}");
    }

    let files = origin.newest(&state).await;
    let reading = read_with_warnings(config, &files, args.live);
    let mut faults = reading.faults;

    let comparison = match &reading.policy {
        Some(policy) if args.live => {
            let config = connect::read_config(&config.path)
                .context("--live asks the cluster of spot.yaml")?;
            let comparison =
                ClusterComparison::of(policy, &ClusterView::read_fully(&config, policy).await?);
            faults.extend(comparison.faults(&reading.marks));
            Some(comparison)
        }
        // An invalid policy cannot be compared with the cluster.
        Some(_) | None => None,
    };

    let compared = args.against.as_ref().zip(reading.policy.as_ref());
    let changes = match compared {
        Some((revision, policy)) => Some(changes::since(revision, &origin, policy).await?),
        None => None,
    };

    faults.extend(config_file::warnings(&config.path));
    sort_by_position(&mut faults);
    let errors = faults.iter().filter(|fault| fault.severity == Severity::Error).count();

    match args.format {
        CheckFormat::Json => output::json(&CheckReport {
            version: 1,
            files: files.names(),
            faults: faults.iter().map(diagnostic_view).collect(),
            live: comparison.as_ref(),
            changes: changes.as_deref(),
        })?,
        CheckFormat::Github => output::raw(annotations(&faults).as_bytes())?,
        CheckFormat::Human => {
            if let Some(comparison) = &comparison {
                output::raw(comparison.draw(&Console::stdout(crate::now())).as_bytes())?;
            }
            print_result(&origin, &files.files, &faults, errors)?;
        }
    }
    if let Some(((revision, policy), changes)) = compared.zip(changes) {
        changes::print(revision, &changes, policy, args.format)?;
    }

    Ok(if errors == 0 { Exit::Success } else { Exit::Failure })
}

/// The policy of `files`. If any of them cannot be used, it comes with the errors and warnings that
/// `spot check` reports; the warnings of a valid draft are left to [`DraftWarnings`].
pub fn examine(config: &ConfigPath, files: &PolicyRevision) -> ParsedPolicy {
    let live = false;
    let mut reading = read_with_warnings(config, files, live);
    if !reading.refused() {
        reading.faults.clear();
    }
    sort_by_position(&mut reading.faults);
    reading
}

/// A policy after an edit, with the warnings of its text that [`examine`] leaves out.
pub struct DraftWarnings {
    pub after: ParsedPolicy,
    pub new: Vec<Diagnostic>,
    /// The number of warnings that it had before too.
    pub old: usize,
}

impl DraftWarnings {
    pub fn of(
        config: &ConfigPath,
        saved: &PolicyRevision,
        edited: &PolicyRevision,
    ) -> DraftWarnings {
        let live = false;
        let before = read_with_warnings(config, saved, live);
        let mut after = read_with_warnings(config, edited, live);
        if after.refused() {
            after.faults.clear();
        }

        let new = text_warnings::new_warnings(&before, &after);
        let old = after.faults.len() - new.len();
        DraftWarnings { after, new, old }
    }
}

fn read_with_warnings(config: &ConfigPath, files: &PolicyRevision, live: bool) -> ParsedPolicy {
    let mut reading = files.read_from(crate::now());
    reading.faults.extend(zones::differences(&reading.marks, crate::now()));
    if let Some(policy) = &reading.policy {
        reading.faults.extend(mismatches_with_config(config, policy, &reading.marks, live));
    }
    reading
}

/// The faults come from several checks, and are shown in the order of the files.
pub fn sort_by_position(faults: &mut [Diagnostic]) {
    faults.sort_by(|left, right| {
        (&left.file, left.line, left.column).cmp(&(&right.file, right.line, right.column))
    });
}

/// Warnings where the policy does not fit `spot.yaml`; none if that file cannot be read, as in CI.
fn mismatches_with_config(
    config: &ConfigPath,
    policy: &Policy,
    marks: &SourceMarks,
    live: bool,
) -> Vec<Diagnostic> {
    let Ok(config) = Config::read_without_secrets(&config.path) else { return Vec::new() };
    let mut faults = signals::warnings_of(policy, marks, &config.signals);
    faults.extend(hooks::warnings_of(policy, marks, &config));
    // With `--live`, the comparison with the cluster reports unknown ways itself.
    if !live {
        faults.extend(ways::warnings_of(policy, marks, &config.machines));
    }
    faults
}

/// Checks a `spot.yaml`. Its lines are never shown, because a secret may have been pasted there.
fn check_config(path: &Path, args: &CheckArgs) -> anyhow::Result<Exit> {
    let name = path.display().to_string();
    anyhow::ensure!(
        !args.live,
        "--live is for policies; `spot doctor` compares {} with the cluster",
        escaped(&name)
    );
    anyhow::ensure!(args.against.is_none(), changes::NEEDS_A_FOLDER);

    let faults = Config::check(path).map_err(anyhow::Error::msg)?;
    let valid = faults.iter().all(|fault| fault.severity != Severity::Error);

    match args.format {
        CheckFormat::Json => output::json(&CheckReport {
            version: 1,
            files: vec![&name],
            faults: faults.iter().map(diagnostic_view).collect(),
            live: None,
            changes: None,
        })?,
        CheckFormat::Github => output::raw(annotations(&faults).as_bytes())?,
        CheckFormat::Human => {
            print_faults(&faults, &[])?;
            if valid {
                output::line(&format!("{}: valid (its secrets were not read)", escaped(&name)))?;
            }
        }
    }

    Ok(if valid { Exit::Success } else { Exit::Failure })
}

/// The policy in force without a service; if it has errors, returns the first one.
pub fn current_policy(config: &Config) -> anyhow::Result<Policy> {
    valid_policy(&config.policies, config.policies.in_force(&config.state))
}

/// The policy of a folder or file.
pub fn load_policy(path: &Path) -> anyhow::Result<Policy> {
    valid_policy(&PolicyOrigin::Folder(path.to_owned()), policy_source::read_folder(path))
}

/// The policy of the given path, of `spot.yaml`, or of the present folder.
pub fn find_policy(config: &ConfigPath, named: Option<&Path>) -> anyhow::Result<Policy> {
    let (origin, state) = locate_policies(config, named, "--policies PATH")?;
    let files = origin.in_force(&state);
    valid_policy(&origin, files)
}

/// The policy in `files`, or an error that quotes its first fault.
fn valid_policy(origin: &PolicyOrigin, files: PolicyRevision) -> anyhow::Result<Policy> {
    let reading = files.read();
    let Some(policy) = reading.policy else {
        let mut errors = reading.faults.iter().filter(|fault| fault.severity == Severity::Error);
        let (place, show) = match origin {
            PolicyOrigin::Folder(path) => {
                let place = escaped(&path.display().to_string());
                (place.clone(), format!("spot check {place}"))
            }
            PolicyOrigin::Branch(_) => (escaped(&origin.to_string()), "spot check".to_owned()),
        };
        let Some(Diagnostic { file, line, message, .. }) = errors.next() else {
            anyhow::bail!("the policies in {place} are not valid; see {show}");
        };
        let more = match errors.count() {
            0 => String::new(),
            many => format!(" (and {many} more)"),
        };
        anyhow::bail!("{file}:{line}: {message}{more}; {show} shows it in full");
    };
    Ok(policy)
}

/// The source of the policies: the given path, the one in `spot.yaml`, or the present folder; and
/// the state folder, which only a branch needs. `usage` shows how the command takes a path.
pub fn locate_policies(
    config: &ConfigPath,
    named: Option<&Path>,
    usage: &str,
) -> anyhow::Result<(PolicyOrigin, PathBuf)> {
    let folder = |path: &Path| Ok((PolicyOrigin::Folder(path.to_owned()), PathBuf::new()));
    if let Some(path) = named {
        return folder(path);
    }

    let has_local_policies = Path::new(LOCAL_POLICIES).exists();
    // In a checkout its own policies are checked, even if its spot.yaml names another source.
    let is_checkout = has_local_policies && config.is_here();
    if config.path.exists() && !is_checkout {
        let config = connect::read_config_without_secrets(&config.path)?;
        return Ok((config.policies, config.state));
    }

    if has_local_policies {
        folder(Path::new(LOCAL_POLICIES))
    } else {
        let config = config.path.display();
        anyhow::bail!(
            "which policies? There is no {config} and no ./{LOCAL_POLICIES}: name a file or \
             directory with `{usage}`"
        )
    }
}

/// Prints the errors with their number, or one line if there are none.
fn print_result(
    origin: &PolicyOrigin,
    files: &[PolicyFile],
    faults: &[Diagnostic],
    errors: usize,
) -> anyhow::Result<()> {
    print_faults(faults, files)?;
    if errors == 0 {
        let many = match files.len() {
            1 => "1 file".to_owned(),
            many => format!("{many} files"),
        };
        output::line(&format!("{}: {many}, valid", escaped(&origin.to_string())))?;
    }
    Ok(())
}

/// Prints errors and warnings, each with its line from `files`.
pub fn print_faults(faults: &[Diagnostic], files: &[PolicyFile]) -> anyhow::Result<()> {
    let rendered = if output::colourful() {
        text::render_coloured(faults, files)
    } else {
        text::render(faults, files)
    };
    Ok(output::raw(rendered.as_bytes())?)
}

fn diagnostic_view(fault: &Diagnostic) -> DiagnosticView<'_> {
    DiagnosticView {
        severity: severity_name(fault.severity),
        file: &fault.file,
        line: fault.line,
        column: fault.column,
        path: &fault.path,
        message: &fault.message,
        help: &fault.help,
    }
}

fn severity_name(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
    }
}

/// One workflow command of GitHub Actions for each error, which is then shown beside its line.
fn annotations(faults: &[Diagnostic]) -> String {
    // The runner interprets `::` and line breaks, so they are escaped in its own way.
    let data = |text: &str| text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A");
    let property = |text: &str| data(text).replace(':', "%3A").replace(',', "%2C");

    let line = |fault: &Diagnostic| {
        let message = match fault.help.as_str() {
            "" => fault.message.clone(),
            help => format!("{}; {help}", fault.message),
        };
        let title = if fault.path.is_empty() { "spot check" } else { &fault.path };
        format!(
            "::{} file={},line={},col={},title={}::{}\n",
            severity_name(fault.severity),
            // These escapes leave other control characters, which could corrupt a terminal.
            escaped(&property(&fault.file)),
            fault.line,
            fault.column,
            property(&escaped(title)),
            data(&escaped(&message))
        )
    };
    faults.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_annotation_is_always_one_line() {
        let fault = Diagnostic {
            line: 7,
            column: 13,
            path: "policies[0].name, or so".into(),
            ..Diagnostic::of_file("a,b.yaml", "100 % wrong::\nreally", "fix it")
        };
        let warning = Diagnostic {
            severity: Severity::Warning,
            ..Diagnostic::of_file("\u{1b}[2J.yaml", "odd", "")
        };

        assert_eq!(
            annotations(&[fault, warning]),
            "::error file=a%2Cb.yaml,line=7,col=13,title=policies[0].name%2C or so\
             ::100 %25 wrong::\\u{a}really; fix it\n\
             ::warning file=\\u{1b}[2J.yaml,line=1,col=1,title=spot check::odd\n"
        );
    }
}
