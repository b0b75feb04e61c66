//! `spot quorum --what-if FILE`: the members' view, step by step, in a hypothetical cluster. It
//! needs no configuration, no service and no cluster.

use std::io::Read;
use std::path::Path;

use anyhow::Context;
use spot_messages::phrase;
use spot_model::HostName;
use spot_model::quorum::foresight::conf;
use spot_model::quorum::whatif::{MemberReport, Step, StepAction, StepAnswer, WhatIf, answer};
use spot_pve::corosync_file;
use spot_yaml::text::{HELP, decoded};

use crate::terminal::output::{Console, Style, escaped, table};
use crate::terminal::{Exit, output};

/// The example in `--help`: one file with the whole language, which can be played as it is.
pub const LANGUAGE: &str =
    "Compute what every member of a hypothetical cluster would show, step by step (- for stdin)

FILE is a corosync.conf, which is shown with all its hosts up, or YAML or JSON as below. It needs
`nodes` and a `history`; the nodes get their IDs in their order.

  nodes: [{name: n1, votes: 3}, {name: n2}, {name: n3}]
  quorum: {wait_for_all: 0}           # keys of corosync.conf's quorum section
  qdevice: {algorithm: lms, votes: 4} # or ffsplit
  history:                            # all are off at first; 15 s a step
    - {up: [n1, n2, n3]}              # who is up afterwards; all others stop cleanly
    - {crash: [n3]}
    - {partition: [[n1], [n2, n3]]}
    - {heal: true}
    - {qdevice: dead}                 # its server; or alive
    - {daemon: {n2: off}}             # corosync-qdevice on that host; or on
    - {expected: 5, on: n1}           # pvecm expected
    - {up: [n1], after: 2s}           # 2 s after the step before
    - {reload: {quorum: {expected_votes: 9}}} # and nodes: […]: a new corosync.conf";

/// Larger files are truncated here, and the reader then refuses them.
const MOST_BYTES: u64 = (1 << 20) + 1;

/// A cluster as described in a file, and the text of its corosync.conf, if it is one.
pub(super) fn read(file: &Path) -> anyhow::Result<(WhatIf, Option<String>)> {
    let mut bytes = Vec::new();
    let name = file.display();
    match file.as_os_str().to_str() {
        Some("-") => std::io::stdin().lock().take(MOST_BYTES).read_to_end(&mut bytes),
        Some(_) | None => std::fs::File::open(file)
            .and_then(|opened| opened.take(MOST_BYTES).read_to_end(&mut bytes)),
    }
    .with_context(|| format!("{name} cannot be read"))?;
    let text = decoded(bytes).map_err(|why| anyhow::anyhow!("{name}: {why}; {HELP}"))?;

    let found = if is_corosync_conf(&text) {
        pasted_corosync(&text).map(|(what_if, conf)| (what_if, Some(conf)))
    } else {
        WhatIf::read(&text).map(|what_if| (what_if, None))
    };
    found.map_err(|fault| anyhow::anyhow!("{name}: {fault}"))
}

/// Whether a line of the text opens a section of corosync.conf: `totem {`.
fn is_corosync_conf(text: &str) -> bool {
    text.lines()
        .filter_map(|line| line.trim().strip_suffix('{'))
        .map(str::trim)
        .any(|name| !name.is_empty() && name.bytes().all(|b| b.is_ascii_alphabetic()))
}

/// The cluster of a corosync.conf that may have been copied from a terminal, and that file without
/// the prompts of the shell.
fn pasted_corosync(text: &str) -> Result<(WhatIf, String), String> {
    let with_prompts_as = |replacement: &'static str| -> String {
        text.split_inclusive('\n')
            .map(|line| if is_prompt(line) { replacement } else { line })
            .collect()
    };

    // Empty lines keep the line numbers in errors right.
    Ok((corosync(&with_prompts_as("\n"))?, with_prompts_as("")))
}

/// Whether a line begins like `root@host1:~#` or `$`.
fn is_prompt(line: &str) -> bool {
    let first = line.split_whitespace().next().unwrap_or_default();
    let key = first.split(':').next().unwrap_or_default();
    !first.starts_with('#') && (key.contains('@') || first.ends_with(['#', '$']))
}

/// The cluster of a corosync.conf, with all its hosts up.
fn corosync(text: &str) -> Result<WhatIf, String> {
    let (shown, _) = corosync_file(text)?;
    let conf = conf(&shown).ok_or_else(|| phrase!(QUORUM, "unknown_option"))?;
    let hosts = conf.nodes.values().map(|node| node.name.clone()).collect();
    Ok(WhatIf { conf, history: vec![Step { after: None, act: StepAction::Up(hosts) }] })
}

pub(super) fn what_if(file: &Path, json: bool) -> anyhow::Result<Exit> {
    let (what_if, _) = read(file)?;
    let answers = answer(&what_if);
    if json {
        output::json(&answers)?
    } else {
        output::raw(draw(&Console::stdout(crate::now()), &what_if, &answers).as_bytes())?;
    }
    Ok(Exit::Success)
}

fn draw(console: &Console, what_if: &WhatIf, answers: &[StepAnswer]) -> String {
    let mut out = String::new();
    if answers.is_empty() {
        out += "The `history` in the file has no steps, so there is nothing to compute.\n";
    }

    for (step, answer) in what_if.history.iter().zip(answers) {
        let title = format!("{}. {}", answer.step, step.sentence());
        out += &format!("{}\n", console.style(Style::Bold, &escaped(&title)));
        if answer.views.is_empty() {
            out += "nothing runs\n";
        } else {
            out += &table(console, &rows(console, answer));
        }
        for (host, why) in &answer.refused {
            let sentence = format!("{host} would not start corosync: {why}");
            out += &format!("{}\n", console.wrapped("!    ", "     ", &escaped(&sentence)));
        }
        out.push('\n');
    }
    out
}

fn rows(console: &Console, answer: &StepAnswer) -> Vec<Vec<String>> {
    let titles = ["HOST", "VOTES", "EXPECTED", "QUORUM", "QUORATE"];
    let mut rows = vec![titles.map(|title| console.style(Style::Bold, title)).to_vec()];
    let row = |(host, view): (&HostName, &MemberReport)| {
        let quorate = if view.quorate {
            console.style(Style::Green, "yes")
        } else {
            console.style(Style::Red, "no")
        };
        let counts = [view.total, view.expected, view.quorum].map(|count| count.to_string());
        [vec![escaped(host.as_str())], counts.to_vec(), vec![quorate]].concat()
    };
    rows.extend(answer.views.iter().map(row));
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    const CONF: &str = "# By anna@home\nnodelist {\n  node {\n    name: n1\n  }\n}\n";

    fn read_text(text: &str) -> anyhow::Result<(WhatIf, Option<String>)> {
        let file = tempfile::NamedTempFile::new()?;
        std::fs::write(&file, text)?;
        read(file.path())
    }

    #[test]
    fn a_corosync_conf_is_read_without_the_prompts_around_it() {
        for prompt in ["root@host1:~#", "[anna@host1 ~]$", "host1:/etc/pve#", "$"] {
            let pasted = format!("{prompt} cat corosync.conf\n{CONF}{prompt} ");

            let (what_if, conf) = read_text(&pasted).expect(prompt);

            assert_eq!((what_if.conf.nodes.len(), conf.as_deref()), (1, Some(CONF)));
        }
    }

    #[test]
    fn other_text_before_a_corosync_conf_is_named_with_its_line() {
        let error = read_text(&format!("$ ssh host1\nWelcome\n{CONF}")).unwrap_err().to_string();

        assert!(error.contains("line 2 of corosync.conf: `Welcome`"), "{error}");
    }

    #[test]
    fn the_what_if_example_in_the_help_is_valid_and_has_every_step() {
        let (_, file) = LANGUAGE.split_once("their order.").expect("the file comes last");
        let what_if = WhatIf::read(file).expect("it reads well");
        let answers = answer(&what_if);

        assert!(answers.len() == 9 && answers.iter().all(|answer| answer.refused.is_empty()));
        for key in ["up", "crash", "partition", "heal", "qdevice", "daemon", "expected", "reload"] {
            assert!(file.contains(&format!("- {{{key}: ")), "{key}");
        }
    }
}
