//! The text of a policy while it is put together: what the owner has written, and what is added,
//! one line for each host, rule and policy.

use std::fmt::Write;

use serde_yaml::{Mapping, Value};
use spot_model::HostName;
use spot_planner::status::plain;
use spot_policy::Policy;
use spot_policy::text::{self, PolicyFile};

/// The keys of a policy that has nothing but windows.
const ONLY_WINDOWS: [&str; 5] = ["name", "hosts", "run", "timezone", "except"];
/// A longer entry is written with one key a line.
const WIDTH: usize = 100;

/// One host, rule or policy, with the comment above it.
#[derive(Clone, Debug, Default)]
pub(super) struct DraftEntry {
    pub keys: Mapping,
    pub comment: String,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Draft {
    /// `timezone`, `except`, `quorum` and `migrations`.
    pub settings: Mapping,
    pub hosts: Vec<(String, DraftEntry)>,
    pub guests: Vec<DraftEntry>,
    pub policies: Vec<DraftEntry>,
}

impl DraftEntry {
    pub fn new<const N: usize>(comment: String, keys: [(&str, Value); N]) -> DraftEntry {
        DraftEntry {
            keys: keys.into_iter().map(|(key, value)| (key.into(), value)).collect(),
            comment,
        }
    }

    fn of(value: &Value) -> DraftEntry {
        DraftEntry { keys: value.as_mapping().cloned().unwrap_or_default(), comment: String::new() }
    }
}

/// A mapping with one key.
pub(super) fn single(key: &str, value: impl Into<Value>) -> Value {
    Value::Mapping(Mapping::from_iter([(key.into(), value.into())]))
}

/// A name, which YAML may have read as a number.
fn name(value: &Value) -> String {
    value.as_str().map_or_else(|| flow(value), str::to_owned)
}

impl Draft {
    /// The files of a valid policy as one. A file's own time zone and holidays go to its policies.
    pub fn of(files: &[PolicyFile]) -> Result<Draft, String> {
        let mut files: Vec<&PolicyFile> = files.iter().collect();
        files.sort_by_key(|file| &file.name);
        let mut draft = Draft::default();
        for file in &files {
            let faulty = |why: serde_yaml::Error| format!("{}: {why}", file.name);
            let mut top: Value = serde_yaml::from_str(&file.text).map_err(faulty)?;
            top.apply_merge().map_err(faulty)?;
            let list = |key: &str| top[key].as_sequence().into_iter().flatten().map(DraftEntry::of);
            let own = ["timezone", "quorum", "migrations"].into_iter();
            for key in own.chain((files.len() == 1).then_some("except")) {
                if !top[key].is_null() && !draft.settings.contains_key(key) {
                    draft.settings.insert(key.into(), top[key].clone());
                }
            }
            let hosts = top["hosts"].as_mapping().into_iter().flatten();
            draft.hosts.extend(hosts.map(|(host, keys)| (name(host), DraftEntry::of(keys))));
            draft.guests.extend(list("guests"));
            for mut policy in list("policies") {
                if top.get("timezone").is_some_and(|it| Some(it) != draft.settings.get("timezone"))
                {
                    policy.keys.entry("timezone".into()).or_insert(top["timezone"].clone());
                }
                if files.len() > 1 && policy.keys.contains_key("run") && !top["except"].is_null() {
                    let own = policy.keys.get("except").map(items).unwrap_or_default();
                    policy
                        .keys
                        .insert("except".into(), [own, items(&top["except"])].concat().into());
                }
                draft.policies.push(policy);
            }
        }
        Ok(draft)
    }

    pub fn host(&mut self, host: &HostName) -> Option<&mut DraftEntry> {
        self.hosts.iter_mut().find(|(name, _)| name == host.as_str()).map(|(_, entry)| entry)
    }

    /// Takes `host` out of the policies that have only windows, and returns the name and the
    /// holidays of each.
    pub fn remove_windows(&mut self, host: &HostName) -> Vec<(String, Option<Value>)> {
        let mut changed = Vec::new();
        self.policies.retain_mut(|DraftEntry { keys, .. }| {
            let mut hosts = keys.get("hosts").map(items).unwrap_or_default();
            let only_windows = keys.keys().all(|key| ONLY_WINDOWS.contains(&name(key).as_str()));
            let at = hosts.iter().position(|one| name(one) == host.as_str());
            let Some(at) = at.filter(|_| only_windows) else { return true };
            hosts.remove(at);
            changed.extend(keys.get("name").map(|it| (name(it), keys.get("except").cloned())));
            keys.insert("hosts".into(), hosts.clone().into());
            !hosts.is_empty()
        });
        changed
    }

    /// `wanted`, with a number after it if a policy has that name.
    pub fn free_name(&self, wanted: &str) -> String {
        let is_taken =
            |it: &str| self.policies.iter().any(|one| one.keys.get("name") == Some(&it.into()));
        let names =
            std::iter::once(wanted.to_owned()).chain((2..).map(|at| format!("{wanted}-{at}")));
        names.into_iter().find(|one| !is_taken(one)).expect("some number is free")
    }

    pub fn text(&self) -> String {
        let mut out = String::new();
        let settings = |out: &mut String, keys: [&str; 2]| {
            for (key, value) in
                keys.into_iter().filter_map(|key| Some((key, self.settings.get(key)?)))
            {
                let _ = writeln!(out, "{key}: {}", flow(value));
            }
        };
        settings(&mut out, ["timezone", "except"]);
        settings(&mut out, ["quorum", "migrations"]);
        out += "\nhosts:\n";
        for (host, entry) in &self.hosts {
            write_entry(&mut out, &format!("{}:", flow(&host.as_str().into())), entry);
        }
        for (key, entries) in [("guests", &self.guests), ("policies", &self.policies)] {
            if !entries.is_empty() {
                let _ = writeln!(out, "\n{key}:");
                entries.iter().for_each(|entry| write_entry(&mut out, "-", entry));
            }
        }
        out
    }

    /// The policy that the text is read as.
    pub fn policy(&self) -> Result<Policy, String> {
        let files = [PolicyFile { name: "proposal".into(), text: self.text() }];
        let read = text::read(&files);
        read.policy.ok_or_else(|| text::render(&read.faults, &files))
    }
}

/// A list, or a single value that stands for one.
fn items(value: &Value) -> Vec<Value> {
    value.as_sequence().cloned().unwrap_or_else(|| vec![value.clone()])
}

fn write_entry(out: &mut String, lead: &str, entry: &DraftEntry) {
    let mut line = String::new();
    for word in entry.comment.split_whitespace().map(plain) {
        if line.len() + word.len() + 4 > WIDTH {
            let _ = writeln!(out, "  #{}", std::mem::take(&mut line));
        }
        line += &format!(" {word}");
    }
    if !line.is_empty() {
        let _ = writeln!(out, "  #{line}");
    }
    let whole = format!("  {lead} {}", flow(&entry.keys.clone().into()));
    if whole.len() <= WIDTH {
        let _ = writeln!(out, "{whole}");
        return;
    }
    let mut indent = if lead == "-" { "  - ".to_owned() } else { format!("  {lead}\n    ") };
    for (key, value) in &entry.keys {
        let _ = write!(out, "{indent}{}:", flow(key));
        let _ = match value.as_sequence().filter(|all| all.len() > 1 && all[0].is_mapping()) {
            Some(all) => all.iter().try_for_each(|one| write!(out, "\n      - {}", flow(one))),
            None => write!(out, " {}", flow(value)),
        };
        out.push('\n');
        indent = "    ".into();
    }
}

/// A value on one line. The library writes only the block style, in which a rule takes six.
fn flow(value: &Value) -> String {
    match value {
        Value::Null => "null".into(),
        Value::Bool(flag) => flag.to_string(),
        Value::Number(number) => number.to_string(),
        Value::String(text) => {
            let is_word = text.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-/".contains(&b));
            let stays_text =
                is_word && serde_yaml::from_str(text).is_ok_and(|it: Value| it == *value);
            if stays_text {
                text.clone()
            } else {
                serde_json::Value::from(text.as_str()).to_string()
            }
        }
        Value::Sequence(all) => format!("[{}]", Vec::from_iter(all.iter().map(flow)).join(", ")),
        Value::Mapping(keys) => {
            let pairs = keys.iter().map(|(key, value)| format!("{}: {}", flow(key), flow(value)));
            format!("{{ {} }}", Vec::from_iter(pairs).join(", "))
        }
        Value::Tagged(tagged) => flow(&tagged.value),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_example_policy_means_the_same_after_it_was_written_again() {
        let examples = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("policies");
        let folders = std::fs::read_dir(&examples).unwrap().map(|entry| entry.unwrap().path());
        let folders = folders.filter(|path| path.is_dir() && !path.ends_with("worlds"));
        for folder in folders.chain([examples.clone()]) {
            let revision = crate::io::policy_source::read_folder(&folder);
            let again = Draft::of(&revision.files).unwrap().policy();
            assert_eq!(again, Ok(revision.read().policy.unwrap()), "{}", folder.display());
        }
    }

    #[test]
    fn only_plain_windows_are_taken_away() {
        let text = "timezone: UTC
hosts: { a: { tier: low }, b: { tier: high }, c: { tier: high } }
policies:
  - { name: both, hosts: [b, c], run: [{ from: '08:00', for: 1h }] }
  - { name: own, hosts: [b], run: [{ from: '10:00', for: 1h }] }
  - { name: sun, hosts: [b], run: [{ from: '12:00', for: 1h }], when: 'solar > 5' }
";
        let mut draft = Draft::of(&[PolicyFile { name: "a".into(), text: text.into() }]).unwrap();
        assert_eq!(
            draft.remove_windows(&"b".into()),
            [("both".into(), None), ("own".into(), None)]
        );
        let text = draft.text();
        assert!(text.contains("name: both, hosts: [c]") && text.contains("name: sun"), "{text}");
        assert_eq!(
            (draft.free_name("own"), draft.free_name("sun")),
            ("own".into(), "sun-2".into())
        );
    }
}
