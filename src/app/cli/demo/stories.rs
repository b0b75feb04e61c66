//! `spot demo --story`: plays story files and reports whether each expectation holds.

use std::path::{Path, PathBuf};

use anyhow::Context;
use serde::Serialize;
use spot_planner::status::EntryKind;
use spot_policy::text::{self, PolicyFile};
use spot_story::{Recording, Story, Verdict};

use super::narrator::{DemoEvent, EventPrinter, Format};
use super::summary::DemoSummary;
use crate::cli::bundle::Bundle;
use crate::cli::simulate;
use crate::terminal::Exit;
use crate::terminal::output::{self, Console, Style, escaped};

pub const HELP: &str = "\
Run story files instead, and check what each of them expects.

A story is a YAML file: a cluster, a policy, timed events, and the expected results. The real \
service runs it on a simulated cluster, a day in a fraction of a second. For a single file, spot \
shows the whole log. For several files or a directory, it shows only whether each expectation was \
met. The last line counts the stories: `N passed, N failed`. The exit code is 1 if one failed.

  home: reference               # or stock, single, pair, equals, or the path of a bundle
  policy: { … }                 # as in a policy file
  begins: Mon 07:30
  events:
    - { at: \"Mon 20:00\", up: host2, for: 1h, by: anna }
    - { at: \"Mon 20:30\", press: host3 }    # its power button
  ends: Tue 09:00
  expect:
    - { at: \"Mon 20:10\", on: [host2], running: { 101: host1 } }
    - { from: \"Mon 22:00\", until: \"Tue 07:45\", off: [host2] }";

/// One story in the output of `--json`.
#[derive(Serialize)]
struct StoryReport<'s> {
    story: &'s str,
    passed: bool,
    /// Why it cannot be played; null if it was played.
    fault: Option<&'s str>,
    expectations: Vec<ExpectationView<'s>>,
    /// The events, if only one story is played.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    events: Vec<DemoEvent<'s>>,
}

#[derive(Serialize)]
struct ExpectationView<'s> {
    expected: &'s str,
    holds: bool,
    but: &'s [String],
}

#[derive(Serialize)]
struct StoryTotals {
    passed: usize,
    failed: usize,
}

pub async fn play(named: &[PathBuf], json: bool) -> anyhow::Result<Exit> {
    let files = files(named)?;

    let mut totals = StoryTotals { passed: 0, failed: 0 };
    for path in &files {
        let passed = match read(path)? {
            Ok(story) => {
                let recording = spot_story::record(&story).await;
                let verdicts = spot_story::judge(&story, &recording);
                let with_events = files.len() == 1;
                if json {
                    print_json(&story, &recording, &verdicts, with_events)?
                } else {
                    print(&story, &recording, &verdicts, with_events)?
                }
                verdicts.iter().all(|verdict| verdict.mismatches.is_empty())
            }
            Err(fault) => {
                print_unplayable(path, &fault, json)?;
                false
            }
        };

        if passed {
            totals.passed += 1;
        } else {
            totals.failed += 1;
        }
    }

    if json {
        output::json_line(&totals)?
    } else {
        output::line(&format!("{} passed, {} failed", totals.passed, totals.failed))?
    }
    Ok(if totals.failed == 0 { Exit::Success } else { Exit::Failure })
}

/// Reports a story that cannot be played, with the errors in its file.
fn print_unplayable(path: &Path, fault: &str, json: bool) -> anyhow::Result<()> {
    let name = path.display().to_string();
    if json {
        return output::json_line(&StoryReport {
            story: &name,
            passed: false,
            fault: Some(fault),
            expectations: Vec::new(),
            events: Vec::new(),
        });
    }
    Ok(output::line(&format!("{}\n{fault}", escaped(&name)))?)
}

/// The given files, and all stories in the given folders.
fn files(named: &[PathBuf]) -> anyhow::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for path in named {
        let shown = escaped(&path.display().to_string());
        if !path.is_dir() {
            files.push(path.clone());
            continue;
        }

        let entries = std::fs::read_dir(path).with_context(|| format!("cannot list {shown}"))?;
        let mut found = Vec::new();
        for entry in entries {
            let path = entry.with_context(|| format!("cannot list {shown}"))?.path();
            if path.extension().is_some_and(|ending| ending == "yaml") && path.is_file() {
                found.push(path);
            }
        }

        anyhow::ensure!(!found.is_empty(), "{shown} holds no story: its files end in .yaml");
        found.sort();
        files.extend(found);
    }
    Ok(files)
}

/// The outer error is an unreadable file, which ends the command. The inner one has the mistakes in
/// the story, which only make this story fail.
fn read(path: &Path) -> anyhow::Result<Result<Story, String>> {
    let file = PolicyFile { name: path.display().to_string(), text: simulate::read_text(path)? };
    let folder = path.parent().unwrap_or(Path::new("."));
    let bundles = |name: &str| match Bundle::read(&folder.join(name)) {
        Ok(bundle) => Ok(bundle.into_home()),
        Err(why) => Err(format!("{why:#}")),
    };

    let reading = Story::read(&file, &bundles);
    let faults = text::render(&reading.faults, &[file]);
    Ok(match reading.story {
        Some(story) => {
            if !faults.is_empty() {
                output::remark(faults.trim_end());
            }
            Ok(story)
        }
        None => Err(faults),
    })
}

fn print(
    story: &Story,
    recording: &Recording,
    verdicts: &[Verdict],
    with_events: bool,
) -> anyhow::Result<()> {
    let begins = story.times.begins;
    let console = Console::stdout(begins).in_zone(story.times.zone.clone());

    if with_events {
        for line in &story.head {
            output::line(&escaped(line))?;
        }

        let mut printer = EventPrinter::new(console.clone(), Format::FullLog);
        for line in &recording.lines {
            printer.event(begins + line.at, &line.who, &line.what, line.entry.as_ref())?;
        }

        let refusals = recording
            .lines
            .iter()
            .flat_map(|line| &line.entry)
            .filter(|entry| entry.kind == EntryKind::Refused)
            .count();
        let summary = DemoSummary::new(&recording.tally, u32::try_from(refusals)?);
        summary.print(&console, story.lasts.try_into()?)?;
        output::line("")?;
    }

    output::line(&console.style(Style::Bold, &story.name))?;
    for Verdict { expected, mismatches } in verdicts {
        let expected = escaped(expected);
        let line = if mismatches.is_empty() {
            format!("  {}      {expected}", console.style(Style::Green, "ok"))
        } else {
            let failed = console.style(Style::Red, "failed");
            format!("  {failed}  {expected}; but {}", escaped(&mismatches.join(", ")))
        };
        output::line(&line)?;
    }
    Ok(())
}

fn print_json(
    story: &Story,
    recording: &Recording,
    verdicts: &[Verdict],
    with_events: bool,
) -> anyhow::Result<()> {
    let expected = verdicts.iter().map(|Verdict { expected, mismatches }| ExpectationView {
        expected,
        holds: mismatches.is_empty(),
        but: mismatches,
    });

    let mut events = Vec::new();
    if with_events {
        for line in &recording.lines {
            let at = story.times.begins + line.at;
            events.push(DemoEvent::new(at, &line.who, &line.what, line.entry.as_ref()));
        }
    }

    output::json_line(&StoryReport {
        story: &story.name,
        passed: verdicts.iter().all(|verdict| verdict.mismatches.is_empty()),
        fault: None,
        expectations: expected.collect(),
        events,
    })
}
