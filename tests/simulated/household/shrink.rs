//! Reduces a household to the episodes that one finding needs, and writes it as a story.

use std::time::Duration;

use serde_json::{Value, json};

use crate::diary::Subject;
use crate::exceptions::Count;
use crate::house::story_with;
use crate::judge::Finding;
use crate::periods::{hours, local, minutes, widened};
use crate::run::Household;

/// A household, and what goes wrong in it.
pub struct Case {
    pub household: Household,
    pub finding: Finding,
}

/// A finding without the sentence of its message, which has times in it.
fn kind(finding: &Finding) -> (Count, Option<&str>) {
    (finding.count, finding.what.split(':').next())
}

impl Case {
    pub fn shrink(&mut self) {
        self.end_early();

        let mut size = self.household.episodes.len();
        while size > 0 {
            let mut first = 0;
            while first < self.household.episodes.len() {
                let mut fewer = self.household.clone();
                fewer.episodes.drain(first..fewer.episodes.len().min(first + size));
                if !self.adopt(fewer) {
                    first += size;
                }
            }
            self.begin_early();
            size /= 2;
        }
    }

    /// Plays `smaller`, and goes on with it if the same goes wrong there.
    fn adopt(&mut self, smaller: Household) -> bool {
        let same = smaller
            .play(None)
            .findings
            .into_iter()
            .find(|finding| kind(finding) == kind(&self.finding));
        let Some(finding) = same else { return false };

        *self = Case { household: smaller, finding };
        self.end_early();
        true
    }

    fn end_early(&mut self) {
        let Household { days, episodes, .. } = &mut self.household;
        let plain = self.finding.period.start + hours(8);
        *days = (1..*days).find(|day| local(*day, Duration::ZERO) > plain).unwrap_or(*days);
        episodes.retain(|episode| episode.begins() < plain);
    }

    /// Leaves out the days before the first episode, or all but one of them, or whole weeks.
    fn begin_early(&mut self) {
        let empty = self.household.episodes.first().map_or(0, |episode| episode.day);
        for days in [empty, empty.saturating_sub(1), empty / 7 * 7] {
            let mut earlier = self.household.clone();
            earlier.days -= days;
            earlier.episodes.iter_mut().for_each(|episode| episode.day -= days);
            if days == 0 || self.adopt(earlier) {
                return;
            }
        }
    }

    /// The text of a story with these events, which expects what the household did not get.
    pub fn story(&self, events: &[(Duration, Value)]) -> String {
        let mut story = self.household.home.story.clone();
        let times = story_with(&story, &[]).times;
        let Finding { count, subject, period, what } = &self.finding;
        let period = period.start..period.end.min(period.start + hours(6));
        let around = widened(&period, minutes(5), minutes(5));
        let [from, until] = [around.start, around.end].map(|at| times.shown(at));
        let at = times.shown(period.start.max(period.end.saturating_sub(minutes(1))));

        let expected = match (count, subject) {
            (Count::UsesFailed, Subject::Guest(guest)) => json!({ "at": at, "running": [guest] }),
            (Count::UsesFailed, Subject::Host(host)) => json!({ "at": at, "on": [host] }),
            (Count::HostsOnForNothing, Subject::Host(host)) => json!({ "at": at, "off": [host] }),
            (Count::NeedlessWakes, Subject::Host(host)) => json!({ "at": until, "off": [host] }),
            (Count::UnwantedStarts, Subject::Guest(guest)) => {
                json!({ "from": from, "until": until, "at_most": { "starts": 0 }, "of": [guest] })
            }
            (Count::BackupsLost, Subject::Guest(guest)) => {
                json!({ "from": from, "until": until, "backed_up": [guest] })
            }
            _ => json!({ "from": from, "until": until, "at_most": { "notices": 0 } }),
        };

        story["events"] = events
            .iter()
            .filter(|(at, _)| *at < around.end)
            .map(|(at, event)| {
                let mut event = event.clone();
                event["at"] = json!(times.shown(*at));
                event
            })
            .collect();
        story["ends"] = json!(until);
        story["expect"] = json!([expected]);

        let mut text = format!("# {}: {what}\n", times.shown(period.start));
        let home = ["home", "hosts", "machines", "storages", "guests", "backups", "settings"];
        for key in home.into_iter().chain(["policy", "begins", "events", "ends", "expect"]) {
            text += &block(key, &story[key], "");
        }
        text
    }
}

/// YAML with one line for each host, guest, rule and event.
fn block(key: &str, value: &Value, indent: &str) -> String {
    let lines: String = match value {
        Value::Array(items) => {
            items.iter().map(|element| format!("{indent}  - {}\n", flow(element))).collect()
        }
        Value::Object(keys) if indent.len() < 4 => {
            keys.iter().map(|(key, value)| block(key, value, &format!("{indent}  "))).collect()
        }
        _ => return format!("{indent}{key}: {}\n", flow(value)),
    };
    if lines.is_empty() { lines } else { format!("{indent}{key}:\n{lines}") }
}

fn flow(value: &Value) -> String {
    match value {
        Value::Array(items) => {
            let items: Vec<_> = items.iter().map(flow).collect();
            format!("[{}]", items.join(", "))
        }
        Value::Object(keys) => {
            let pairs: Vec<_> =
                keys.iter().map(|(key, value)| format!("{key}: {}", flow(value))).collect();
            format!("{{ {} }}", pairs.join(", "))
        }
        Value::String(word)
            if word.starts_with(char::is_alphabetic) && word.chars().all(char::is_alphanumeric) =>
        {
            word.clone()
        }
        _ => value.to_string(),
    }
}
