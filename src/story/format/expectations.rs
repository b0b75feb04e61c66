//! Reads what a story expects at a moment or during a period.

use std::time::Duration;

use spot_policy::scalars;
use spot_yaml::reader::{Fields, Located, Reader};
use spot_yaml::yaml;

use super::{StoryDraft, moment};
use crate::expect::{COUNTS, CountedEvent, Expectation, ExpectedState};
use crate::times::StoryCalendar;

const KEYS: &[&str] = &[
    "at",
    "from",
    "until",
    "on",
    "off",
    "running",
    "stopped",
    "saved",
    "told",
    "shown",
    "or",
    "at_most",
    "of",
    "backed_up",
    "on_for",
    "warned",
    "warned_of",
    "over",
    "not_over",
    "hooks",
];

impl StoryDraft {
    pub(super) fn expectation(
        &self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
        calendar: &StoryCalendar,
        lasts: Duration,
    ) -> Option<Expectation> {
        let fields = reader.fields(located, KEYS)?;
        let mut expectation = Expectation::default();
        read_period(reader, &fields, calendar, lasts, &mut expectation)?;
        expectation.states = self.expected_states(reader, &fields)?;
        expectation.told = self.subjects(reader, &fields, "told");
        expectation.of = self.subjects(reader, &fields, "of").into_iter().collect();

        for located in self.listed(reader, &fields, "shown") {
            let code =
                reader.word(&located, "write a code of `spot status --json`, such as guest_stays");
            expectation.shown_codes.extend(code.map(str::to_owned));
        }
        if fields.has("shown") && !fields.has("of") {
            let help = "name the host or guest, such as `of: [host2]`";
            reader.error(&fields.place(), "`shown` needs `of`", help);
        }

        if let Some(located) = fields.get(reader, "or") {
            expectation.or_told = reader.one_of(&located, &[("told", true)])?;
        }
        if let Some(located) = fields.get(reader, "at_most") {
            expectation.at_most = limits(reader, &located)?;
        }
        self.totals(reader, &fields, &mut expectation);

        if let Some(located) = fields.get(reader, "hooks") {
            if fields.has("at") {
                let help = "write `from:` and `until:` in place of `at:`";
                reader.error(
                    &located.key_place(),
                    "`hooks` are judged over a time that lasts",
                    help,
                );
            }
            expectation.hooks = Some(self.expected_hooks(reader, &located)?);
        }

        if expectation.is_empty() {
            let help = "write what must hold, such as `off: [host2]`";
            reader.error(&fields.place(), "this expects nothing", help);
        }
        Some(expectation)
    }

    /// Reads `on`, `off`, `running`, `stopped` and `saved`.
    fn expected_states(
        &self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
    ) -> Option<Vec<ExpectedState>> {
        let mut states = Vec::new();
        for located in self.listed(reader, fields, "on") {
            states.extend(self.host(reader, &located).map(ExpectedState::On));
        }
        for located in self.listed(reader, fields, "off") {
            states.extend(self.host(reader, &located).map(ExpectedState::Off));
        }

        match fields.get(reader, "running") {
            // `running: { 130: host2 }`
            Some(located) if matches!(located.node.value, yaml::Value::Map(_)) => {
                for (word, located) in reader.open_fields(&located)?.all() {
                    let guest = self.guest(reader, &located, word);
                    let host = self.host(reader, &located);
                    if let (Some(guest), Some(host)) = (guest, host) {
                        states.push(ExpectedState::Running(guest, Some(host)));
                    }
                }
            }
            Some(_) => {
                for guest in self.guests_at(reader, fields, "running") {
                    states.push(ExpectedState::Running(guest, None));
                }
            }
            None => {}
        }

        let stopped = self.guests_at(reader, fields, "stopped");
        states.extend(stopped.into_iter().map(ExpectedState::Stopped));
        let saved = self.guests_at(reader, fields, "saved");
        states.extend(saved.into_iter().map(ExpectedState::Saved));
        Some(states)
    }
}

/// Reads `at`, or `from` and `until`, which default to the whole story.
fn read_period(
    reader: &mut Reader<'_>,
    fields: &Fields<'_>,
    calendar: &StoryCalendar,
    lasts: Duration,
    expectation: &mut Expectation,
) -> Option<()> {
    let moment_of =
        |reader: &mut Reader<'_>, key: &str, otherwise: Duration| match fields.get(reader, key) {
            Some(located) => moment(reader, &located, calendar, lasts),
            None => Some(otherwise),
        };

    let is_moment = fields.has("at");
    if is_moment {
        expectation.from = moment_of(reader, "at", Duration::ZERO)?;
        expectation.until = expectation.from;
        for key in ["from", "until"].iter().filter(|key| fields.has(key)) {
            let help = "write a moment (`at`) or a time that lasts (`from`, `until`)";
            reader.error(&fields.place(), format!("`at` and `{key}` stand together"), help);
        }
    } else {
        expectation.from = moment_of(reader, "from", Duration::ZERO)?;
        expectation.until = moment_of(reader, "until", lasts)?;
        if expectation.until < expectation.from {
            let help = "write a moment of the second week as `Mon 07:30 +1w`";
            reader.error(&fields.place(), "this ends before it begins", help);
        }
    }

    for key in ["told", "shown", "or"].iter().filter(|key| !is_moment && fields.has(key)) {
        let help = "write `at:` a moment";
        reader.error(&fields.place(), format!("`{key}` is judged at a moment"), help);
    }
    Some(())
}

/// Reads `at_most: { moves: 0, notices: 1 }`.
fn limits(reader: &mut Reader<'_>, located: &Located<'_>) -> Option<Vec<(CountedEvent, u64)>> {
    let mut limits = Vec::new();
    let words: Vec<&str> = COUNTS.iter().map(|(word, _)| *word).collect();
    let counts = reader.fields(located, &words)?;

    for (word, count) in COUNTS {
        if let Some(located) = counts.get(reader, word) {
            let most = reader
                .value(&located, "write a number", |text| scalars::whole(text, 0, u32::MAX))?;
            limits.push((count, u64::from(most)));
        }
    }
    Some(limits)
}
