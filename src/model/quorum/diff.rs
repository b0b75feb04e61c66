//! A change of corosync.conf as a unified diff with a higher `config_version`.
//!
//! Only the changed lines are touched: comments, blanks and unknown keys stay as they are.

use std::collections::BTreeMap;

use similar::TextDiff;

use super::conf::{Algorithm, Conf, DeviceSection};
use crate::HostName;

/// A changed file, and its diff.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangedFile {
    pub diff: String,
    pub text: String,
}

/// Changes `text` from the configuration `from` to `to`: votes, device section, and removed keys of
/// the quorum section. `Err` names what the file lacks.
pub fn change(text: &str, from: &Conf, to: &Conf) -> Result<ChangedFile, String> {
    let lines: Vec<&str> = text.lines().collect();
    let new_lines = changed_lines(&lines, from, to)?;
    let [old, new] = [lines.join("\n"), new_lines.join("\n")].map(|text| text + "\n");

    let diff = TextDiff::from_lines(&old, &new)
        .unified_diff()
        .header("/etc/pve/corosync.conf", "/etc/pve/corosync.conf.new")
        .to_string();
    Ok(ChangedFile { diff, text: new })
}

fn changed_lines(lines: &[&str], from: &Conf, to: &Conf) -> Result<Vec<String>, String> {
    let mut edit = Edit { lines, replaced: BTreeMap::new(), after: BTreeMap::new() };
    let sections = sections(lines)?;

    edit.version(&sections)?;
    for (_, node) in to.nodes.iter().filter(|(id, node)| from.votes_of(**id) != Some(node.votes)) {
        edit.votes(&sections, &node.name, node.votes)?;
    }
    match to.device {
        Some(device) if from.device != to.device => edit.device(&sections, device)?,
        None if from.device.is_some() => edit.without_device(&sections),
        Some(_) | None => {}
    }
    for ((key, was), (_, is)) in from.quorum.numbers().iter().zip(to.quorum.numbers()) {
        if was.is_some() && is.is_none() {
            edit.remove(&sections, key)?;
        }
    }

    Ok(edit.into_lines())
}

/// `totem { … }` with its range of lines, including the braces.
#[derive(Debug)]
struct Section {
    path: String,
    from: usize,
    to: usize,
}

fn sections(lines: &[&str]) -> Result<Vec<Section>, String> {
    let mut open: Vec<(String, usize)> = Vec::new();
    let mut found = Vec::new();
    for (at, line) in lines.iter().enumerate() {
        let line = line.trim();
        if line.starts_with('#') {
            continue;
        }
        if let Some(name) = line.strip_suffix('{') {
            let above = open.last().map_or(String::new(), |(path, _)| format!("{path}."));
            open.push((format!("{above}{}", name.trim()), at));
        } else if line == "}" {
            let (path, from) =
                open.pop().ok_or_else(|| format!("line {}: a `}}` too many", at + 1))?;
            found.push(Section { path, from, to: at });
        }
    }

    match open.last() {
        None => Ok(found),
        Some((path, from)) => Err(format!("line {}: `{path}` is not closed", from + 1)),
    }
}

struct Edit<'t> {
    lines: &'t [&'t str],
    /// The replacement of each changed line; `None` removes it.
    replaced: BTreeMap<usize, Option<String>>,
    after: BTreeMap<usize, Vec<String>>,
}

impl Edit<'_> {
    /// The line and value of a key directly in this section.
    fn key(&self, section: &Section, key: &str) -> Option<(usize, &str)> {
        let mut depth = 0;
        for at in section.from + 1..section.to {
            let line = self.lines[at].trim();
            if line.starts_with('#') {
                continue;
            }
            if line.ends_with('{') {
                depth += 1;
            } else if line == "}" {
                depth -= 1;
            } else if depth == 0
                && let Some((name, value)) = line.split_once(':')
                && name.trim() == key
            {
                return Some((at, value.trim()));
            }
        }
        None
    }

    fn indent(&self, at: usize) -> String {
        self.lines[at].chars().take_while(|c| c.is_whitespace()).collect()
    }

    fn set(&mut self, section: &Section, key: &str, value: &str) {
        match self.key(section, key).map(|(at, _)| at) {
            Some(at) => {
                let line = format!("{}{key}: {value}", self.indent(at));
                self.replaced.insert(at, Some(line));
            }
            None => {
                let line = format!("{}  {key}: {value}", self.indent(section.from));
                self.after.entry(section.to - 1).or_default().push(line);
            }
        }
    }

    fn version(&mut self, sections: &[Section]) -> Result<(), String> {
        let totem = sections
            .iter()
            .find(|section| section.path == "totem")
            .ok_or("corosync.conf has no `totem` section")?;
        let version = self
            .key(totem, "config_version")
            .and_then(|(_, value)| value.parse::<u64>().ok())
            .ok_or("corosync.conf has no `config_version`")?;

        self.set(totem, "config_version", &(version + 1).to_string());
        Ok(())
    }

    fn votes(&mut self, sections: &[Section], host: &HostName, votes: u32) -> Result<(), String> {
        let node = sections
            .iter()
            .find(|section| {
                section.path == "nodelist.node"
                    && self.key(section, "name").is_some_and(|(_, name)| name == host.as_str())
            })
            .ok_or_else(|| format!("corosync.conf has no node {host}"))?;

        self.set(node, "quorum_votes", &votes.to_string());
        Ok(())
    }

    fn device(&mut self, sections: &[Section], device: DeviceSection) -> Result<(), String> {
        let algorithm = match device.algorithm {
            Algorithm::Ffsplit => "ffsplit",
            Algorithm::Lms => "lms",
        };

        if let Some(old) = sections.iter().find(|section| section.path == "quorum.device") {
            if let Some(votes) = device.votes {
                self.set(old, "votes", &votes.to_string());
            }
            let net = sections
                .iter()
                .find(|section| section.path == "quorum.device.net")
                .ok_or("the QDevice of corosync.conf has no `net` section")?;
            self.set(net, "algorithm", algorithm);
            return Ok(());
        }

        let quorum = sections
            .iter()
            .find(|section| section.path == "quorum")
            .ok_or("corosync.conf has no `quorum` section")?;
        let indent = self.indent(quorum.from);
        let mut lines = vec!["  device {".to_owned(), "    model: net".into()];
        lines.extend(device.votes.map(|votes| format!("    votes: {votes}")));
        lines.extend([
            "    net {".into(),
            "      tls: on".into(),
            "      host: ADDRESS-OF-THE-QDEVICE".into(),
            format!("      algorithm: {algorithm}"),
            "    }".into(),
            "  }".into(),
        ]);

        let lines = lines.iter().map(|line| format!("{indent}{line}"));
        self.after.entry(quorum.from).or_default().extend(lines);
        Ok(())
    }

    /// Removes the device section, whatever it contains.
    fn without_device(&mut self, sections: &[Section]) {
        for section in sections.iter().filter(|section| section.path == "quorum.device") {
            self.replaced.extend((section.from..=section.to).map(|at| (at, None)));
        }
    }

    /// Removes a key of the quorum section.
    fn remove(&mut self, sections: &[Section], key: &str) -> Result<(), String> {
        let quorum = sections
            .iter()
            .find(|section| section.path == "quorum")
            .ok_or("corosync.conf has no `quorum` section")?;
        if let Some((at, _)) = self.key(quorum, key) {
            self.replaced.insert(at, None);
        }
        Ok(())
    }

    fn into_lines(mut self) -> Vec<String> {
        let mut out = Vec::new();
        for (at, line) in self.lines.iter().enumerate() {
            out.extend(self.replaced.remove(&at).unwrap_or_else(|| Some((*line).to_owned())));
            out.extend(self.after.remove(&at).unwrap_or_default());
        }
        out
    }
}

/// The parts of a corosync.conf that determine the votes, for a cluster without a file.
pub fn sketch(conf: &Conf) -> String {
    let mut out = String::from("totem {\n  version: 2\n  config_version: 1\n}\n\nnodelist {\n");
    for (id, node) in &conf.nodes {
        let name = &node.name;
        let votes = node.votes;
        out += &format!(
            "  node {{\n    name: {name}\n    nodeid: {id}\n    quorum_votes: {votes}\n  }}\n"
        );
    }

    out += "}\n\nquorum {\n  provider: corosync_votequorum\n";
    let keys = conf.quorum.numbers();
    for (key, value) in keys.iter().filter_map(|(key, value)| Some((key, (*value)?))) {
        out += &format!("  {key}: {value}\n");
    }

    if let Some(device) = &conf.device {
        let algorithm = match device.algorithm {
            Algorithm::Ffsplit => "ffsplit",
            Algorithm::Lms => "lms",
        };
        let votes = device.votes.map_or(String::new(), |votes| format!("    votes: {votes}\n"));
        out += &format!(
            "  device {{\n    model: net\n{votes}    net {{\n      algorithm: {algorithm}\n    }}\n  }}\n"
        );
    }
    out + "}\n"
}
