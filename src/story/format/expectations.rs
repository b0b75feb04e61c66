//! Reads what a story expects at a moment or during a period.

use std::time::Duration;

use spot_model::HostName;
use spot_policy::scalars;
use spot_yaml::reader::{Located, Reader};
use spot_yaml::yaml;

use super::{StoryDraft, moment};
use crate::expect::{COUNTS, Expectation, ExpectedState};
use crate::times::StoryCalendar;

impl StoryDraft {
    pub(super) fn expectation(
        &self,
        reader: &mut Reader<'_>,
        at: &Located<'_>,
        times: &StoryCalendar,
        lasts: Duration,
    ) -> Option<Expectation> {
        let known = [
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
        let fields = reader.fields(at, &known)?;
        let moment_of = |reader: &mut Reader<'_>, key: &str, otherwise: Duration| match fields
            .get(reader, key)
        {
            Some(at) => moment(reader, &at, times, lasts),
            None => Some(otherwise),
        };
        let mut expects = Expectation::default();
        let at_once = fields.has("at");
        if at_once {
            expects.from = moment_of(reader, "at", Duration::ZERO)?;
            expects.until = expects.from;
            for key in ["from", "until"].iter().filter(|key| fields.has(key)) {
                let help = "write a moment (`at`) or a time that lasts (`from`, `until`)";
                reader.error(&fields.place(), format!("`at` and `{key}` stand together"), help);
            }
        } else {
            expects.from = moment_of(reader, "from", Duration::ZERO)?;
            expects.until = moment_of(reader, "until", lasts)?;
            if expects.until < expects.from {
                let help = "write a moment of the second week as `Mon 07:30 +1w`";
                reader.error(&fields.place(), "this ends before it begins", help);
            }
        }
        for key in ["told", "shown", "or"].iter().filter(|key| !at_once && fields.has(key)) {
            let help = "write `at:` a moment";
            reader.error(&fields.place(), format!("`{key}` is judged at a moment"), help);
        }
        for (key, state) in [
            ("on", ExpectedState::On as fn(HostName) -> ExpectedState),
            ("off", ExpectedState::Off),
        ] {
            for at in self.listed(reader, &fields, key) {
                expects.states.extend(self.host(reader, &at, false).map(state));
            }
        }
        if let Some(at) = fields.get(reader, "running") {
            match &at.node.value {
                yaml::Value::Map(_) => {
                    for (word, at) in reader.open_fields(&at)?.all() {
                        let guest = self.guest(reader, &at, word);
                        let host = self.host(reader, &at, false);
                        let both = guest.zip(host);
                        expects.states.extend(
                            both.map(|(guest, host)| ExpectedState::Running(guest, Some(host))),
                        );
                    }
                }
                _ => {
                    for guest in self.guests_at(reader, &fields, "running") {
                        expects.states.push(ExpectedState::Running(guest, None));
                    }
                }
            }
        }
        let stopped = self.guests_at(reader, &fields, "stopped");
        expects.states.extend(stopped.into_iter().map(ExpectedState::Stopped));
        let saved = self.guests_at(reader, &fields, "saved");
        expects.states.extend(saved.into_iter().map(ExpectedState::Saved));
        expects.told = self.subjects(reader, &fields, "told");
        expects.of = self.subjects(reader, &fields, "of").into_iter().collect();
        for at in self.listed(reader, &fields, "shown") {
            let code =
                reader.word(&at, "write a code of `spot status --json`, such as guest_stays");
            expects.shown_codes.extend(code.map(str::to_owned));
        }
        if fields.has("shown") && !fields.has("of") {
            let help = "name the host or guest, such as `of: [host2]`";
            reader.error(&fields.place(), "`shown` needs `of`", help);
        }
        if let Some(at) = fields.get(reader, "or") {
            expects.or_told = reader.one_of(&at, &[("told", true)])?;
        }
        if let Some(at) = fields.get(reader, "at_most") {
            let words: Vec<&str> = COUNTS.iter().map(|(word, _)| *word).collect();
            let counts = reader.fields(&at, &words)?;
            for (word, count) in COUNTS {
                if let Some(at) = counts.get(reader, word) {
                    let most = reader
                        .value(&at, "write a number", |text| scalars::whole(text, 0, u32::MAX))?;
                    expects.at_most.push((count, u64::from(most)));
                }
            }
        }
        self.totals(reader, &fields, &mut expects);
        let no_totals = expects.backed_up.is_empty()
            && expects.on_for.is_empty()
            && expects.warned.is_empty()
            && expects.warned_of.is_empty()
            && expects.over.is_empty()
            && expects.not_over.is_empty();
        if let Some(at) = fields.get(reader, "hooks") {
            expects.hooks = Some(self.expected_hooks(reader, &at, at_once)?);
        } else if no_totals
            && expects.states.is_empty()
            && expects.told.is_empty()
            && expects.shown_codes.is_empty()
            && expects.at_most.is_empty()
        {
            let help = "write what must hold, such as `off: [host2]`";
            reader.error(&fields.place(), "this expects nothing", help);
        }
        Some(expects)
    }
}
