//! A guest's rule as its owner wrote it, so that a remedy can print it with a change and lose none
//! of its other keys.

use spot_model::Vmid;
use spot_yaml::flow;
use spot_yaml::reader::Fields;
use spot_yaml::yaml::Value;

/// The place and the keys of a rule. The default is a rule without keys, for a guest that has none.
#[derive(Clone, Debug, Default)]
pub struct WrittenRule {
    /// The file and the line: `home.yaml:9`.
    pub place: String,
    /// Each key, with its value in one line.
    keys: Vec<(String, String)>,
    /// The same for the keys under `in_use`.
    use_keys: Vec<(String, String)>,
}

/// Moving a rule, or writing it in another style, changes nothing.
impl PartialEq for WrittenRule {
    fn eq(&self, _: &WrittenRule) -> bool {
        true
    }
}

impl WrittenRule {
    pub(crate) fn new(place: String, fields: &Fields<'_>) -> WrittenRule {
        let keys =
            fields.all().map(|(key, at)| (key.to_owned(), flow::in_one_line(at.node))).collect();
        let use_keys = match fields.given("in_use").map(|at| &at.node.value) {
            Some(Value::Map(entries)) => entries
                .iter()
                .map(|entry| (entry.key.clone(), flow::in_one_line(&entry.node)))
                .collect(),
            Some(Value::Scalar { .. } | Value::List(_) | Value::Refused) | None => Vec::new(),
        };

        WrittenRule { place, keys, use_keys }
    }

    /// Whether the rule has this key, even if that only repeats its default.
    pub(crate) fn has(&self, key: &str) -> bool {
        self.keys.iter().any(|(written, _)| written == key)
    }

    /// The same rule for one guest alone.
    pub fn only_for(&self, guest: Vmid) -> WrittenRule {
        let matches = ("match".to_owned(), format!("{{ vmid: [{guest}] }}"));
        let others = self.keys.iter().filter(|(key, _)| key != "match").cloned();
        WrittenRule { keys: [matches].into_iter().chain(others).collect(), ..self.clone() }
    }

    /// The rule as an item of `guests:`, with these thresholds under `in_use`. Its other keys stay.
    pub fn with_thresholds(&self, thresholds: &[(&str, String)]) -> String {
        let others = entries(&self.use_keys)
            .filter(|(key, _)| thresholds.iter().all(|(changed, _)| changed != key));
        self.with_in_use(flow::mapping(thresholds.iter().cloned().chain(others)))
    }

    /// The rule as an item of `guests:`, with `in_use: ignore`.
    pub fn ignoring_load(&self) -> String {
        self.with_in_use("ignore".to_owned())
    }

    /// The rule as an item of `guests:`, with these storages under `serves` instead of its own.
    pub fn serving(&self, storages: &[&str]) -> String {
        let others = entries(&self.keys).filter(|(key, _)| *key != "serves");
        let serves = format!("[{}]", storages.join(", "));
        format!("- {}", flow::mapping(others.chain([("serves", serves)])))
    }

    fn with_in_use(&self, in_use: String) -> String {
        let others = entries(&self.keys).filter(|(key, _)| *key != "in_use");
        format!("- {}", flow::mapping(others.chain([("in_use", in_use)])))
    }
}

fn entries(keys: &[(String, String)]) -> impl Iterator<Item = (&str, String)> {
    keys.iter().map(|(key, value)| (key.as_str(), value.clone()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::must_read;
    use crate::{GuestRule, InUse, Threshold, UseSettings};

    const HEAD: &str = "timezone: UTC\nhosts:\n  host1: { tier: low }\nguests:\n";

    #[test]
    fn a_printed_rule_differs_from_the_written_one_only_in_its_thresholds() {
        let block_style = "  - match:
      name: 'media-*'   # both servers
    in_use:
      traffic: 1 Mbit/s
      sent: 100 kbit/s
      when: streams > 0
      at_most: 3h
    otherwise:
      hibernate: { else: shutdown }
    prefer:
      - host1
    run:
      - from: Fri,Sat 18:00
        for: 4h
";
        let policy = must_read(&format!("{HEAD}{block_style}"));
        let rule = &policy.guest_rules()[0];

        let printed = rule.written.with_thresholds(&[("cpu", "27%".into())]);
        let pasted = must_read(&format!("{HEAD}  {printed}\n"));

        let settings = UseSettings {
            cpu_percent: Some(Threshold::From(27)),
            ..rule.use_settings().expect("it waits").clone()
        };
        let expected = GuestRule { in_use: InUse::Wait(settings), ..rule.clone() };
        assert_eq!(pasted.guest_rules(), [expected], "{printed}");
        assert_eq!(rule.written.place, "policy.yaml:5");
    }

    #[test]
    fn a_name_with_unusual_characters_is_printed_so_that_it_reads_the_same() {
        for name in [r"a\rb", r"a\nb", r"a\tb", r"a\eb", r"a\u0085b", r"a\u2028b", r#"a\"\\b"#] {
            let written = format!("  - {{ match: {{ name: \"{name}\" }}, in_use: ignore }}\n");
            let policy = must_read(&format!("{HEAD}{written}"));

            let printed = policy.guest_rules()[0].written.ignoring_load();
            let pasted = must_read(&format!("{HEAD}  {printed}\n"));

            assert!(printed.chars().all(|c| c == ' ' || c.is_ascii_graphic()), "{printed:?}");
            assert_eq!(pasted.guest_rules(), policy.guest_rules(), "{printed}");
        }
    }

    #[test]
    fn a_rule_for_one_guest_keeps_the_other_keys() {
        let shared = "  - { otherwise: shutdown, in_use: wait, match: { any: true } }\n";
        let policy = must_read(&format!("{HEAD}{shared}"));

        assert_eq!(
            policy.guest_rules()[0].written.only_for(Vmid(200)).ignoring_load(),
            "- { match: { vmid: [200] }, otherwise: shutdown, in_use: ignore }"
        );
    }
}
