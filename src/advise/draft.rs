//! The text of a policy while it is put together: what the owner has written, and what is added,
//! one line for each host, rule and policy.

mod comments;
mod generated;
mod values;

use std::collections::BTreeMap;
use std::fmt::Write;

use comments::{CommentedPart, Comments};
use generated::Place;
use serde_yaml::{Mapping, Value};
use spot_model::HostName;
use spot_planner::status::escaped;
use spot_policy::Policy;
use spot_policy::text::{self, PolicyFile};
use spot_yaml::yaml;
pub(super) use values::{flow, items, name};

/// The keys of a policy that describe its windows.
const WINDOW_KEYS: [&str; 3] = ["run", "timezone", "except"];
/// The keys that make those windows depend on a signal.
const SIGNAL_KEYS: [&str; 2] = ["when", "cheapest"];
/// A longer entry is written with one key a line.
const WIDTH: usize = 120;
const COMMENT_WIDTH: usize = 100;
/// The comments beside assumed watts: for a host on one line, and for the key on its own line.
const ASSUMED_IN_ENTRY: &str = "# The watts are assumed.";
const ASSUMED_KEY: &str = "# This is assumed. Write the true figure if you know it.";
/// The indentation of an entry, and that of its keys.
const ENTRY_INDENT: &str = "  ";
const KEY_INDENT: &str = "    ";

/// One host, rule or policy.
#[derive(Clone, Debug, Default)]
pub(super) struct DraftEntry {
    pub keys: Mapping,
    /// The comment that the advice writes above the entry.
    pub comment: String,
    /// Whether the advice has only assumed the `watts` of a host, as a comment beside them says.
    pub has_assumed_watts: bool,
    /// The owner's comments on the entry, and on each of its keys.
    entry_comments: Comments,
    key_comments: BTreeMap<String, Comments>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Draft {
    /// `timezone`, `except`, `quorum` and `migrations`.
    pub settings: Mapping,
    pub hosts: Vec<(String, DraftEntry)>,
    pub guests: Vec<DraftEntry>,
    pub policies: Vec<DraftEntry>,
    /// The owner's comments outside the entries.
    comments: BTreeMap<CommentedPart, Comments>,
}

/// Which of the windows of a host are meant.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Windows {
    /// Those that depend on no signal.
    Fixed,
    All,
}

impl DraftEntry {
    pub fn new<const N: usize>(comment: String, keys: [(&str, Value); N]) -> DraftEntry {
        let keys = keys.into_iter().map(|(key, value)| (key.into(), value)).collect();
        DraftEntry { keys, comment, ..DraftEntry::default() }
    }

    /// The entry at this position of a section, which takes its comments out of `comments`.
    fn of(
        (section, number): (&str, usize),
        place: &Place,
        value: &Value,
        comments: &mut BTreeMap<CommentedPart, Comments>,
    ) -> DraftEntry {
        let keys = value.as_mapping().cloned().unwrap_or_default();
        let mut entry_comments =
            comments.remove(&CommentedPart::Entry(section.into(), number)).unwrap_or_default();

        // These comments are from an earlier advice, not from the owner.
        let is_assumed =
            |comments: &mut Comments, mark| comments.beside.take_if(|text| text == mark);
        let mut has_assumed_watts = is_assumed(&mut entry_comments, ASSUMED_IN_ENTRY).is_some();

        let mut key_comments = BTreeMap::new();
        for key in keys.keys().map(name) {
            let part = CommentedPart::Key(section.into(), number, key.clone());
            let Some(mut found) = comments.remove(&part) else { continue };
            has_assumed_watts |= is_assumed(&mut found, ASSUMED_KEY).is_some();
            if found.lines().next().is_some() {
                key_comments.insert(key, found);
            }
        }

        let comment = entry_comments.take_generated(place).unwrap_or_default();
        DraftEntry { keys, comment, has_assumed_watts, entry_comments, key_comments }
    }

    pub fn name(&self) -> String {
        self.keys.get("name").map(name).unwrap_or_default()
    }

    /// Takes the owner's comments over from an entry that this one replaces.
    pub fn inherit_comments(&mut self, replaced: &DraftEntry) {
        self.entry_comments = replaced.entry_comments.clone();
        self.key_comments = replaced.key_comments.clone();
    }

    fn comment_lines(&self) -> impl Iterator<Item = &String> {
        self.entry_comments.lines().chain(self.key_comments.values().flat_map(Comments::lines))
    }
}

/// The entries of the list `section` of a file, `top`. Their comments are taken out of `comments`.
fn list_entries(
    top: &Value,
    section: &str,
    place: fn(&Value) -> Place,
    comments: &mut BTreeMap<CommentedPart, Comments>,
) -> Vec<DraftEntry> {
    top[section]
        .as_sequence()
        .into_iter()
        .flatten()
        .enumerate()
        .map(|(at, value)| DraftEntry::of((section, at), &place(value), value, comments))
        .collect()
}

fn place_of_policy(policy: &Value) -> Place {
    Place::Policy { hosts: items(&policy["hosts"]).iter().map(name).collect() }
}

/// A mapping with one key.
pub(super) fn single(key: &str, value: impl Into<Value>) -> Value {
    Value::Mapping([(key.into(), value.into())].into_iter().collect())
}

impl Draft {
    /// The files of a valid policy as one. A file's own time zone and holidays go to its policies.
    pub fn of(files: &[PolicyFile]) -> Draft {
        let mut files: Vec<&PolicyFile> = files.iter().collect();
        files.sort_by_key(|file| &file.name);

        let mut draft = Draft::default();
        for file in &files {
            let text = file.text.as_str();
            let Some(root) = yaml::tree(text).root else {
                // The file has nothing but comments.
                let lines = text.lines().map(str::trim).filter(|line| line.starts_with('#'));
                let end = draft.comments.entry(CommentedPart::EndOfFile).or_default();
                end.above.extend(lines.map(str::to_owned));
                continue;
            };

            let top = values::as_written(&root);
            let mut comments = comments::by_part(text, &root);
            let guests = list_entries(&top, "guests", |_| Place::GuestRule, &mut comments);
            let policies = list_entries(&top, "policies", place_of_policy, &mut comments);

            draft.add_settings(&top, files.len() == 1);
            for ((host, keys), at) in top["hosts"].as_mapping().into_iter().flatten().zip(0..) {
                let place = Place::Host(name(host));
                let entry = DraftEntry::of(("hosts", at), &place, keys, &mut comments);
                draft.hosts.push((name(host), entry));
            }

            // The entries have taken their comments out, so those outside the entries are left.
            for (part, mut found) in comments {
                // The title is written anew.
                found.take_generated(&Place::TopLevel);
                draft.comments.entry(part).or_default().append(found);
            }

            draft.guests.extend(guests);
            for mut policy in policies {
                draft.inherit_time_zone(&mut policy, &top);
                if files.len() > 1 {
                    inherit_holidays(&mut policy, &top);
                }
                draft.policies.push(policy);
            }
        }

        draft
    }

    /// Gives a policy the time zone of its file, `top`, if the merged file has another one.
    fn inherit_time_zone(&self, policy: &mut DraftEntry, top: &Value) {
        if let Some(zone) = top.get("timezone")
            && Some(zone) != self.settings.get("timezone")
        {
            policy.keys.entry("timezone".into()).or_insert(zone.clone());
        }
    }

    /// Takes over the settings of a file. The first file that has one counts, but `accept` adds up.
    fn add_settings(&mut self, top: &Value, is_only_file: bool) {
        let mut keys = vec!["timezone", "quorum", "migrations"];
        // With several files, each file's `except` goes to its own policies instead.
        if is_only_file {
            keys.push("except");
        }
        for key in keys {
            if !top[key].is_null() && !self.settings.contains_key(key) {
                self.settings.insert(key.into(), top[key].clone());
            }
        }

        if let Some(added) = top["accept"].as_sequence() {
            let known = self.settings.get("accept").and_then(|list| list.as_sequence());
            let all = known.into_iter().flatten().chain(added).cloned().collect();
            self.settings.insert("accept".into(), all);
        }
    }

    pub fn host(&mut self, host: &HostName) -> Option<&mut DraftEntry> {
        self.hosts.iter_mut().find(|(name, _)| name == host.as_str()).map(|(_, entry)| entry)
    }

    /// Takes these windows away from `host`, and returns their policies as they were. What else
    /// such a policy says of the host, such as `rest_when`, becomes a policy of its own.
    pub fn remove_windows(&mut self, host: &HostName, windows: Windows) -> Vec<DraftEntry> {
        let replaced = self.remove_from_policies(host, |entry| {
            let has_signal = SIGNAL_KEYS.iter().any(|key| entry.keys.contains_key(*key));
            entry.keys.contains_key("run") && (windows == Windows::All || !has_signal)
        });

        for old in &replaced {
            let mut others = old.keys.clone();
            for key in ["name", "hosts"].into_iter().chain(WINDOW_KEYS).chain(SIGNAL_KEYS) {
                others.shift_remove(key);
            }
            if !others.is_empty() {
                let name = self.free_name(&old.name());
                let keys = [("name", name.into()), ("hosts", vec![host.as_str()].into())];
                let mut rest = DraftEntry::new(String::new(), keys);
                rest.keys.extend(others);
                self.policies.push(rest);
            }
        }

        replaced
    }

    /// Takes `host` out of the policies that `is_affected` selects, and returns them as they were.
    /// A policy that is left without a host is removed.
    pub fn remove_from_policies(
        &mut self,
        host: &HostName,
        is_affected: impl Fn(&DraftEntry) -> bool,
    ) -> Vec<DraftEntry> {
        let mut changed = Vec::new();
        self.policies.retain_mut(|entry| {
            let mut hosts = entry.keys.get("hosts").map(items).unwrap_or_default();
            let Some(at) = hosts.iter().position(|listed| name(listed) == host.as_str()) else {
                return true;
            };
            if !is_affected(entry) {
                return true;
            }

            hosts.remove(at);
            changed.push(entry.clone());
            entry.keys.insert("hosts".into(), hosts.clone().into());
            !hosts.is_empty()
        });
        changed
    }

    /// A sentence for each comment of the owner that is not in `text`.
    pub fn notes_on_comments_missing_in(&self, text: &str) -> Vec<String> {
        let note = |comment| {
            format!("Your comment is removed together with the lines that are replaced: {comment}")
        };
        self.comments_missing_in(text).into_iter().map(note).collect()
    }

    /// The owner's comments that are not in `text`.
    fn comments_missing_in(&self, text: &str) -> Vec<&String> {
        let hosts = self.hosts.iter().map(|(_, entry)| entry);
        let entries = hosts.chain(&self.guests).chain(&self.policies);
        self.comments
            .values()
            .flat_map(Comments::lines)
            .chain(entries.flat_map(DraftEntry::comment_lines))
            .filter(|comment| !text.lines().any(|line| line.ends_with(*comment)))
            .collect()
    }

    /// `wanted`, with a number after it if a policy has that name.
    pub fn free_name(&self, wanted: &str) -> String {
        let is_taken = |name: &str| self.policies.iter().any(|policy| policy.name() == name);
        std::iter::once(wanted.to_owned())
            .chain((2..).map(|at| format!("{wanted}-{at}")))
            .find(|name| !is_taken(name))
            .expect("some number is free")
    }

    pub fn text(&self) -> String {
        let mut out = String::new();
        for section in ["timezone", "except", "quorum", "migrations", "accept"] {
            let value = self.settings.get(section);
            self.write_section(&mut out, section, value.map(|value| format!(" {}", flow(value))));
        }

        out.push('\n');
        self.write_section(&mut out, "hosts", Some(String::new()));
        for (host, entry) in &self.hosts {
            write_entry(&mut out, &format!("{}:", flow(&host.as_str().into())), entry);
        }

        for (section, entries) in [("guests", &self.guests), ("policies", &self.policies)] {
            if entries.is_empty() {
                self.write_section(&mut out, section, None);
                continue;
            }
            out.push('\n');
            self.write_section(&mut out, section, Some(String::new()));
            for entry in entries {
                write_entry(&mut out, "-", entry);
            }
        }

        if let Some(comments) = self.comments.get(&CommentedPart::EndOfFile) {
            out.extend(comments.lines().map(|line| format!("{line}\n")));
        }
        out
    }

    /// Writes the first line of a section, with `value` after the colon. For `None` the section is
    /// left out, and only its comments are written.
    fn write_section(&self, out: &mut String, section: &str, value: Option<String>) {
        let comments =
            self.comments.get(&CommentedPart::Section(section.into())).cloned().unwrap_or_default();
        match value {
            Some(value) => write_line(out, "", &format!("{section}:{value}"), &comments),
            None => out.extend(comments.lines().map(|line| format!("{line}\n"))),
        }
    }

    /// The policy that the text is read as.
    pub fn policy(&self) -> Result<Policy, String> {
        let files = [PolicyFile { name: "proposal".into(), text: self.text() }];
        let read = text::read(&files);
        read.policy.ok_or_else(|| text::render(&read.faults, &files))
    }
}

/// Adds the `except` dates of its file, `top`, to a policy that has windows.
fn inherit_holidays(policy: &mut DraftEntry, top: &Value) {
    if policy.keys.contains_key("run") && !top["except"].is_null() {
        let excepted = policy.keys.get("except").map(items).unwrap_or_default();
        policy.keys.insert("except".into(), [excepted, items(&top["except"])].concat().into());
    }
}

fn write_line(out: &mut String, indent: &str, line: &str, comments: &Comments) {
    out.extend(comments.above.iter().map(|comment| format!("{indent}{comment}\n")));
    let beside = comments.beside.as_ref().map(|comment| format!("    {comment}"));
    let _ = writeln!(out, "{indent}{line}{}", beside.unwrap_or_default());
}

/// `lead` is `-` for an item of a list, and `NAME:` for a host.
fn write_entry(out: &mut String, lead: &str, entry: &DraftEntry) {
    let mut comments = entry.entry_comments.clone();
    comments.above.extend(wrapped_comment(&entry.comment));

    let whole = format!("{lead} {}", flow(&entry.keys.clone().into()));
    let fits_one_line = ENTRY_INDENT.len() + whole.len() <= WIDTH;
    let has_two_comments = entry.has_assumed_watts && comments.beside.is_some();
    if fits_one_line && entry.key_comments.is_empty() && !has_two_comments {
        if entry.has_assumed_watts {
            comments.beside = Some(ASSUMED_IN_ENTRY.to_owned());
        }
        return write_line(out, ENTRY_INDENT, &whole, &comments);
    }

    let is_list_item = lead == "-";
    if !is_list_item {
        write_line(out, ENTRY_INDENT, lead, &comments);
    }
    for (index, (key, value)) in entry.keys.iter().enumerate() {
        let mut key_comments = entry.key_comments.get(&name(key)).cloned().unwrap_or_default();
        if entry.has_assumed_watts && key == "watts" {
            key_comments.beside.get_or_insert_with(|| ASSUMED_KEY.to_owned());
        }

        let whole = format!("{}: {}", flow(key), flow(value));
        let is_too_long = KEY_INDENT.len() + whole.len() > WIDTH;
        let rows =
            value.as_sequence().filter(|all| is_too_long && all.iter().all(Value::is_mapping));
        let line = if rows.is_some() { format!("{}:", flow(key)) } else { whole };
        if is_list_item && index == 0 {
            // The first key stands on the line of the dash, which also has the entry's comments.
            comments.append(key_comments);
            write_line(out, ENTRY_INDENT, &format!("- {line}"), &comments);
        } else {
            write_line(out, KEY_INDENT, &line, &key_comments);
        }
        out.extend(rows.into_iter().flatten().map(|row| format!("      - {}\n", flow(row))));
    }
}

fn wrapped_comment(sentence: &str) -> Vec<String> {
    let options = textwrap::Options::new(COMMENT_WIDTH - ENTRY_INDENT.len() - "# ".len())
        .break_words(false)
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    let words: Vec<String> = sentence.split_whitespace().map(escaped).collect();
    textwrap::fill(&words.join(" "), options).lines().map(|line| format!("# {line}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_example_policy_means_the_same_after_it_was_written_again() {
        let examples = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../policies");
        let folders = std::fs::read_dir(&examples)
            .unwrap()
            .map(|entry| entry.unwrap().path())
            .filter(|path| path.is_dir() && !path.ends_with("worlds"))
            .chain([examples.clone()]);

        for folder in folders {
            let revision = spot_io::policy_source::read_folder(&folder);
            let draft = Draft::of(&revision.files);
            assert_eq!(draft.policy(), Ok(revision.read().policy.unwrap()), "{}", folder.display());

            let text = draft.text();
            let lines = revision.files.iter().flat_map(|file| file.text.lines());
            for (_, comment) in lines.filter_map(|line| line.split_once("# ")) {
                assert!(text.contains(comment.trim()), "{}: {comment}", folder.display());
            }
        }
    }

    fn draft(text: &str) -> Draft {
        Draft::of(&[PolicyFile { name: "a".into(), text: text.into() }])
    }

    #[test]
    fn values_that_look_like_numbers_stay_as_they_are_written() {
        for value in ["1.30", "1e3", "0x10", "007", "True", "+1", ".inf", "1_000", "\"1.30\"", "12"]
        {
            let text = format!(
                "hosts: {{ a: {{ tier: low }} }}\nguests: [{{ match: {{ tag: {value}, pool: {value} }} }}]"
            );
            assert_eq!(draft(&text).policy(), Ok(text::must_read(&text)), "{value}");
        }
        assert!(draft("guests: [{ match: { tag: 1.30 } }]").text().contains("{ tag: 1.30 }"));
    }

    #[test]
    fn comments_stay_with_what_they_are_about() {
        let text = r#"# Anna's rack
timezone: UTC    # not Berlin

hosts:
  # The small one.
  a: { tier: low }    # under the desk
  b:    # the loud one
    tier: high
    # Its second card is not plugged in.
    mac: "a8:a1:59:00:00:02"    # eno1, it's "left"

policies:
  # Ask first. b is always on.
  - name: "no # comment"    # or is it
    hosts: [b]
    run: [{ from: "0 9 * * Sat#1", for: 1h }]    # patch day
# The end.
"#;
        assert_eq!(draft(text).text(), text);

        let mut without = draft(text);
        without.remove_windows(&"b".into(), Windows::Fixed);
        let lost = ["# Ask first. b is always on.", "# or is it", "# patch day"];
        assert_eq!(draft(text).comments_missing_in(&without.text()), lost);
    }

    #[test]
    fn a_comment_of_an_earlier_advice_is_not_taken_for_the_owners() {
        let found = draft("hosts:\n  # Mine.\n  # a is always on.\n  a: { tier: low }\n");
        assert_eq!(found.hosts[0].1.comment, "a is always on.");
        assert_eq!(found.comments_missing_in(""), ["# Mine."]);
    }

    #[test]
    fn a_comment_that_only_resembles_one_of_the_advice_is_the_owners() {
        let text = "# a is always on.
hosts:
  # Pi-hole is always on.
  a: { tier: low }
guests:
  # The rule for the kids' games, ask before changing it.
  - { match: { any: true } }
policies:
  # b is off from dusk to dawn, unless something keeps it on.
  - { name: day, hosts: [b] }
";
        let comments: Vec<&str> =
            text.lines().map(str::trim).filter(|line| line.starts_with('#')).collect();

        assert_eq!(draft(text).comments_missing_in(""), comments);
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

        let mut draft = draft(text);
        let removed = draft.remove_windows(&"b".into(), Windows::Fixed);
        assert_eq!(removed.iter().map(DraftEntry::name).collect::<Vec<_>>(), ["both", "own"]);

        let text = draft.text();
        assert!(text.contains("name: both, hosts: [c]") && text.contains("name: sun"), "{text}");
        assert_eq!(
            (draft.free_name("own"), draft.free_name("sun")),
            ("own".into(), "sun-2".into())
        );
    }

    #[test]
    fn a_host_keeps_what_its_policies_say_besides_their_windows() {
        let text = "timezone: UTC
hosts: { a: { tier: low }, b: { tier: high }, c: { tier: high } }
policies:
  - { name: day, hosts: [b, c], run: [{ from: '08:00', for: 1h }], rest_when: 'mains = battery' }
  - { name: sun, hosts: [b], run: [{ from: '12:00', for: 1h }], when: 'solar > 5' }
  - { name: builds, hosts: [b], when: 'builds > 0' }
";

        let mut draft = draft(text);
        draft.remove_windows(&"b".into(), Windows::All);

        let policy = draft.policy().unwrap();
        let of_b: Vec<_> = policy
            .rules()
            .iter()
            .filter(|rule| rule.hosts.contains(&"b".into()))
            .map(|rule| (rule.name.as_str(), rule.run.len(), rule.rest_when.is_some()))
            .collect();
        assert_eq!(of_b, [("builds", 0, false), ("day-2", 0, true)]);
    }
}
