//! Reads what a story has of `spot.yaml`: the mode, where `spot` runs, doors and signals.

use std::time::Duration;

use serde_json::Value;
use spot_model::{Here, HostName, Mode, Period, SignalValues};
use spot_policy::scalars;
use spot_yaml::reader::{Fields, Located, Reader};
use spot_yaml::yaml;

use super::{StoryDraft, to_json};
use crate::BundledHome;
use crate::play::ScenarioEvent;
use crate::times::StoryCalendar;

/// A signal with several values changes to the next one after this time, and repeats.
const VALUE_CHANGE_INTERVAL: Duration = Duration::from_secs(60);

impl StoryDraft {
    pub(super) fn settings(
        &mut self,
        reader: &mut Reader<'_>,
        fields: &Fields<'_>,
        bundled: Option<&BundledHome>,
        calendar: &StoryCalendar,
    ) -> (Mode, Here) {
        let mut mode = Mode::Act;
        let default_place = match self.hosts.first() {
            Some(host) if self.world["standalone"] != true => Here::Host(HostName::new(host)),
            Some(_) | None => Here::Outside,
        };
        let mut here = bundled.map_or(default_place, |bundled| bundled.here.clone());
        if let Some(bundled) = bundled {
            self.doors.clone_from(&bundled.doors);
            for asked in self.doors.values_mut().filter_map(|door| door.asked.as_mut()) {
                *asked += calendar.begins.duration_since(bundled.at);
            }
        }

        let settings = fields.get(reader, "settings");
        let known = ["mode", "here", "doors", "signals", "ways", "hooks"];
        let Some(fields) = settings.and_then(|located| reader.fields(&located, &known)) else {
            return (mode, here);
        };

        if let Some(located) = fields.get(reader, "mode") {
            let modes = [("dry-run", Mode::DryRun), ("act", Mode::Act)];
            mode = reader.one_of(&located, &modes).unwrap_or(mode);
        }
        if let Some(located) = fields.get(reader, "here") {
            here = self.here(reader, &located).unwrap_or(here);
        }

        if let Some(located) = fields.get(reader, "doors")
            && let Some(doors) = reader.open_fields(&located)
        {
            for (name, located) in doors.all() {
                if let Some(door) = self.door(reader, &located) {
                    self.doors.insert(name.to_owned(), door);
                }
            }
        }
        if let Some(located) = fields.get(reader, "hooks") {
            self.define_hooks(reader, &located);
        }
        if let Some(located) = fields.get(reader, "signals")
            && let Some(signals) = reader.open_fields(&located)
        {
            self.signals.extend(
                signals
                    .all()
                    .map(|(name, located)| (name.to_owned(), values(reader, &located, calendar))),
            );
        }

        (mode, here)
    }

    /// Reads `here`: where `spot` runs.
    fn here(&self, reader: &mut Reader<'_>, located: &Located<'_>) -> Option<Here> {
        let help = "write a host, `{ vmid: 105 }` or `outside`";
        if matches!(located.node.value, yaml::Value::Map(_)) {
            let fields = reader.fields(located, &["vmid"])?;
            let vmid = fields.need(reader, "vmid", help)?;
            return reader.value(&vmid, help, scalars::vmid).map(Here::Guest);
        }
        match reader.word(located, help) {
            Some("outside") => Some(Here::Outside),
            _ => self.host(reader, located).map(Here::Host),
        }
    }

    /// The values of signals from `after` on.
    pub(super) fn signal(
        &mut self,
        reader: &mut Reader<'_>,
        located: &Located<'_>,
        after: Duration,
        lasts: Duration,
        calendar: &StoryCalendar,
    ) -> Option<()> {
        for (name, located) in reader.open_fields(located)?.all() {
            if !self.signals.contains_key(name) {
                let help = format!("write `settings: {{ signals: {{ {name}: 0 }} }}`");
                reader.error(
                    &located.key_place(),
                    format!("this home has no signal `{name}`"),
                    help,
                );
                return None;
            }

            // The new values replace all later ones.
            let is_for_this_signal =
                |event: &_| matches!(event, ScenarioEvent::Signal(signal, _) if signal == name);
            self.events.retain(|(at, event)| *at < after || !is_for_this_signal(event));

            let values: Vec<Option<SignalValues>> = match to_json(located.node) {
                Value::Array(all) => {
                    all.iter().map(|value| single_value(value).map(SignalValues::One)).collect()
                }
                _ => vec![values(reader, &located, calendar)],
            };
            let cycles_for =
                if values.len() > 1 { lasts.saturating_sub(after) } else { Duration::ZERO };
            let minutes = cycles_for.as_secs() / VALUE_CHANGE_INTERVAL.as_secs();
            self.events.extend((0..=minutes).zip(values.iter().cycle()).map(|(minute, value)| {
                let at = after + Duration::from_secs(VALUE_CHANGE_INTERVAL.as_secs() * minute);
                (at, ScenarioEvent::Signal(name.to_owned(), value.clone()))
            }));
        }
        Some(())
    }
}

/// What a signal's source gives: one value, or a list such as `{ "Mon 22:00": 0.30 }`, in which
/// each value holds until the next, and the last for a day.
fn values(
    reader: &mut Reader<'_>,
    located: &Located<'_>,
    calendar: &StoryCalendar,
) -> Option<SignalValues> {
    let Value::Object(given) = to_json(located.node) else {
        return single_value(&to_json(located.node)).map(SignalValues::One);
    };
    // A source as in `spot.yaml`, which a story cannot read.
    if given.contains_key("url") || given.contains_key("nut") {
        return None;
    }

    let price =
        |(time, value): (&String, &Value)| Some((calendar.after(time).ok()?, value.as_f64()?));
    let Some(mut prices) = given.iter().map(price).collect::<Option<Vec<_>>>() else {
        let help = "write times and numbers: `{ \"Mon 22:00\": 0.30, \"Tue 01:00\": 0.10 }`";
        reader.error(&located.place(), "this is not a list of prices", help);
        return None;
    };

    prices.sort_by_key(|(after, _)| *after);
    let ends = prices.iter().skip(1).map(|(after, _)| Some(*after)).chain([None]);
    let period = |((from, value), until): (&(Duration, f64), Option<Duration>)| {
        let until = until.unwrap_or(*from + Duration::from_hours(24));
        Period { from: calendar.begins + *from, until: calendar.begins + until, value: *value }
    };
    Some(SignalValues::List(prices.iter().zip(ends).map(period).collect()))
}

/// The value of a source; `None` if it cannot be read, or if only its location is given, as in
/// `spot.yaml`.
fn single_value(value: &Value) -> Option<String> {
    match value {
        Value::Null | Value::Array(_) | Value::Object(_) => None,
        Value::String(text) => Some(text.clone()),
        Value::Bool(_) | Value::Number(_) => Some(value.to_string()),
    }
}
