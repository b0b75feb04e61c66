//! Words the faults of `spot.yaml` for the log and the status, which others can read.
//!
//! A typo can put a secret anywhere, even into a key: `{ token:SECRET }`. So such a sentence keeps
//! its line and the known keys, and loses every part that has any other word of the file. Only
//! `spot check` quotes the file.

use std::collections::BTreeSet;
use std::path::Path;

use spot_yaml::diagnostic::{Diagnostic, FaultKind};

use super::keys::{FILE, Form};

/// Words that stand in most files and in many sentences.
const COMMON_WORDS: &str = "spot pve http https org com net credentials";
/// The words in the names that `spot setup` and the manual give to credentials. Any other name may
/// be the secret itself, written in place of its name.
const CREDENTIAL_WORDS: &str = "deploy key token password page ntfy url smtp mqtt pbs";
/// A word longer than this counts as quoted even if it is only a part of a word in the file,
/// because a sentence may shorten a value.
const LONGEST_CHANCE_MATCH: usize = 7;
/// A longer word was hardly meant as a key.
const LONGEST_KEY: usize = 20;

pub(super) struct Redactor<'a> {
    text: &'a str,
    /// The file without its comments.
    settings: String,
    /// The words that may be shown although the file has them.
    harmless: BTreeSet<&'a str>,
}

impl<'a> Redactor<'a> {
    pub(super) fn of(path: &'a Path, text: &'a str) -> Redactor<'a> {
        let known = FILE.all().into_iter().flat_map(|section| section.keys).flat_map(|key| {
            let values: &[&str] = match key.form {
                Form::Words(values) | Form::OneOrMore(&Form::Words(values)) => values,
                _ => &[],
            };
            values.iter().copied().chain([key.name])
        });
        let harmless = known
            .chain([COMMON_WORDS, CREDENTIAL_WORDS])
            .chain(path.to_str())
            .flat_map(words)
            .collect();
        let settings = text.lines().map(without_comment).collect::<Vec<_>>().join("\n");
        Redactor { text, settings, harmless }
    }

    pub(super) fn fault(&self, fault: Diagnostic) -> Diagnostic {
        let mut steps: Vec<&str> = fault.path.split('.').map(known_key).collect();
        let harmless_key = self.harmless_unknown_key(&fault);
        if let (Some(key), Some(last)) = (harmless_key, steps.last_mut()) {
            *last = key;
        }
        steps.dedup_by(|step, before| [*step, *before] == ["…"; 2]);
        let path = steps.join(".");

        let message = match harmless_key {
            Some(key) => format!("unknown key `{key}`"),
            None => {
                let whole_path = format!("`{}`", fault.path);
                self.sentence(&fault.message.replace(&whole_path, &format!("`{path}`")))
            }
        };

        // Where the key itself is masked, only its column shows which one is meant.
        let place = match steps[..] {
            ["…"] => format!("column {}", fault.column),
            [.., "…"] => format!("{path} (column {})", fault.column),
            _ => path,
        };
        Diagnostic { path: place, message, help: self.sentence(&fault.help), ..fault }
    }

    /// The key of an error about an unknown key, if it cannot be a secret. It is then a plain word
    /// that resembles a known key, consists of known words, or begins a line at the top level.
    fn harmless_unknown_key(&self, fault: &Diagnostic) -> Option<&'a str> {
        let key = self.text.get(fault.span.clone())?;
        let is_plain = key.len() <= LONGEST_KEY
            && key.bytes().all(|byte| byte.is_ascii_lowercase() || b"_-".contains(&byte));
        let is_meant_as_key = match fault.kind {
            FaultKind::MisspeltKey => true,
            FaultKind::UnknownKey => {
                fault.column == 1 || words(key).all(|word| self.harmless.contains(word))
            }
            FaultKind::DuplicateKey | FaultKind::Other => false,
        };

        (is_plain && is_meant_as_key).then_some(key)
    }

    /// `sentence` with `…` in place of every part that may come from the file.
    fn sentence(&self, sentence: &str) -> String {
        let mut redacted = String::new();
        let mut rest = sentence;
        while !rest.is_empty() {
            let part;
            (part, rest) = rest.split_at(part_length(rest));
            if is_small_number(part) || !self.is_from_file(part) {
                redacted += part;
            } else if part.starts_with(['`', '"']) {
                redacted += "`…`";
            } else {
                redacted += "…";
                redacted.extend(part.chars().last().filter(|last| ",;:".contains(*last)));
            }
        }
        redacted
    }

    /// Whether a part of a sentence may quote the file, and so may be a secret.
    fn is_from_file(&self, part: &str) -> bool {
        let unquoted = part.trim_matches(['`', '"']);
        if unquoted != part && words(part).next().is_none() {
            return unquoted.chars().count() > 1 && self.settings.contains(unquoted);
        }

        // The name of a file that exists is no secret that was pasted in the wrong place.
        if Path::new(unquoted.trim_start_matches(super::PROTECT_COMMAND)).is_file() {
            return false;
        }

        words(part).filter(|word| !self.harmless.contains(word)).any(|word| {
            // The file may have a letter outside ASCII as an escape sequence.
            !word.is_ascii()
                || (word.len() > LONGEST_CHANCE_MATCH && self.settings.contains(word))
                || words(&self.settings).any(|written| written == word)
        })
    }
}

/// Whether this is a small number outside quotes, such as a limit (`16`, `30s`) or the highest
/// port. Every file has such numbers by chance, in its addresses.
fn is_small_number(part: &str) -> bool {
    let value_with_unit = part.trim_end_matches([',', ';', ':']);
    let number = value_with_unit.strip_suffix(['s', 'm', 'h']).unwrap_or(value_with_unit);
    number.parse::<u16>().is_ok_and(|value| number.len() <= 3 || value == u16::MAX)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// `line` without its comment. A `#` after an open quote belongs to a value.
fn without_comment(line: &str) -> &str {
    if line.trim_start().starts_with('#') {
        return "";
    }

    let has_open_quote =
        |text: &str| ['"', '\''].iter().any(|quote| text.matches(*quote).count() % 2 == 1);
    match line.split_once(" #") {
        Some((setting, _)) if !has_open_quote(setting) => setting,
        Some(_) | None => line,
    }
}

/// One step of a key's path, such as `notices[0]`; `…` if it is a name that the owner has chosen.
fn known_key(step: &str) -> &str {
    let (name, index) = step.split_at(step.find('[').unwrap_or(step.len()));
    let is_known =
        name.is_empty() || FILE.all().iter().any(|section| section.names().contains(&name));
    let is_index = index.chars().all(|c| c.is_ascii_digit() || "[]".contains(c));
    if is_known && is_index { step } else { "…" }
}

/// The length of the first part of a sentence: a quotation, a blank, or all up to one of these.
fn part_length(sentence: &str) -> usize {
    let mut signs = sentence.char_indices();
    let end = match signs.next() {
        Some((_, ' ')) => Some(1),
        Some((_, quote @ ('`' | '"'))) => signs.find(|(_, c)| *c == quote).map(|(at, _)| at + 1),
        Some(_) | None => signs.find(|(_, c)| " `\"".contains(*c)).map(|(at, _)| at),
    };
    end.unwrap_or(sentence.len())
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use crate::config::Config;

    const VALID: &str = "# The first line is no setting.
hosts: { host1: { url: 192.168.1.11, certificate_name: pve1.example.org } } # the one that is on
token: { id: 'spot@pve!spot', env: CARGO_PKG_NAME }
signals:
  tariff: { url: 'http://127.0.0.1/', headers: { X-Api-Key: abc }, every: 10s }
notices: [{ ntfy: 'https://127.0.0.1/topic', token: { env: CARGO_PKG_NAME }, only: [hosts] }]
page:
  listen: 127.0.0.1:8010
  names: spot.example.org
";

    fn faults(text: &str) -> String {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("spot.yaml");
        std::fs::write(&path, text).unwrap();
        let faults = Config::read_redacted(&path, false).err().unwrap_or_default();
        faults.join("\n").replace(&format!("{}/", folder.path().display()), "")
    }

    #[test]
    fn a_secret_is_not_quoted_wherever_a_typo_puts_it() {
        assert_eq!(faults(VALID), "");

        let long = "Zq7wXk".repeat(20);
        let secrets =
            [":Zq7wXk", ": Zq7wXk", " Zq7`wXk ", ",Zq7-wXk", "\"Zq7 #wXk\"", "@Zq7.wXk", &long];
        let mut with_faults = 0;
        for (at, _) in VALID.match_indices([':', ' ', '\n']) {
            for secret in secrets {
                let faults = faults(&format!("{}{secret}{}", &VALID[..at], &VALID[at + 1..]));
                assert!(!faults.contains("Zq7") && !faults.contains("wXk"), "{faults}");
                with_faults += usize::from(!faults.is_empty());
            }
        }

        assert!(with_faults > 300, "{with_faults}");
    }

    #[test]
    fn a_missing_credential_is_named_unless_its_name_may_be_a_secret() {
        let faults_with = |name: &str| {
            let key = format!("key: {{ credential: {name} }}");
            faults(&format!("{VALID}policies: {{ git: 'git@127.0.0.1:home.git', {key} }}\n"))
        };
        let named = faults_with("deploy-key");
        assert!(named.contains("there is no credential `deploy-key`"), "{named}");

        for secret in
            ["hunter2", "Zq-wXk", "zqwxkzqwxkzqwxk", "sunshine", "correct-horse-battery-staple"]
        {
            let faults = faults_with(secret);
            assert!(faults.contains("no credential `…`") && !faults.contains(secret), "{faults}");
        }
    }

    #[test]
    fn a_secret_file_that_others_may_read_is_named_with_its_remedy() {
        let file = tempfile::NamedTempFile::new().unwrap();
        file.as_file().set_permissions(PermissionsExt::from_mode(0o644)).unwrap();
        let path = file.path().display();

        let faults = faults(&VALID.replacen("env: CARGO_PKG_NAME", &format!("file: {path}"), 1));
        assert!(faults.ends_with(&format!("protect it with `chmod 600 {path}`")), "{faults}");
    }

    #[test]
    fn a_limit_is_shown_although_the_file_has_the_same_number() {
        let path = std::path::Path::new("spot.yaml");
        let redactor = super::Redactor::of(path, "a: 10.0.1.16\nb: 4711");
        assert_eq!(
            redactor.sentence("between 1 and 16 entries, not `16` or 4711"),
            "between 1 and 16 entries, not `…` or …"
        );
    }

    #[test]
    fn the_line_the_known_keys_and_the_cause_remain() {
        for (right, wrong, redacted) in [
            ("X-Api-Key: abc", "X-Api-Key:abc", "spot.yaml:5: "),
            (
                "token: { env: CARGO_PKG_NAME },",
                "token:abc,",
                "the space after the colon is missing",
            ),
            ("every:", "evrey:", "5: signals.….evrey: unknown key `evrey`; did you mean `every`?"),
            ("page:", "webui:", "7: webui: unknown key `webui`"),
            ("every:", "abcdef:", "5: signals.… (column 68): unknown key `…`"),
            ("127.0.0.1:8010", "!$%&", "spot.yaml:8: page.listen: "),
            ("env: CARGO_PKG_NAME }\ns", "file: abc }\ns", "3: `token.file`: … does not exist"),
        ] {
            let faults = faults(&VALID.replace(right, wrong));
            assert!(faults.contains(redacted) && !faults.contains("abc"), "{faults}");
        }
    }
}
