//! What a bundle may contain: the shapes of its documents, and the replacements of names.
//!
//! A shape defines each field of a document, and fields without a shape are left out. A text is
//! accepted only in a few forms that cannot hold a secret: a name (which is replaced), a time, a
//! schedule, a keyword of `spot`.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde_json::{Map, Value};
use spot_model::{Mac, PACKET};
use spot_planner::plan::constraints::inhibit::STAY_TAG;
use spot_policy::crontab::Crontab;
use spot_policy::schema::schema;
use spot_policy::{scalars, zones};
use spot_story::copy::{NameKind, is_word};

/// The shape of one field of a document.
pub enum Shape {
    /// A number or a boolean.
    Figure,
    Time,
    /// A cron expression, a date, a duration, a size: digits, names of days and months, units.
    Schedule,
    Zone,
    /// The name of a signal, an operator, and a number or a word.
    Condition,
    /// A keyword of `spot` or PVE: lower case, short.
    Word,
    Named(NameKind),
    List(&'static Shape),
    Map(&'static [(&'static str, Shape)]),
    /// A map from names to values of one shape.
    By(NameKind, &'static Shape),
    /// The first shape that matches.
    Either(&'static [Shape]),
}

use Shape::{
    By, Condition, Either, Figure, List, Map as Fields, Named, Schedule, Time, Word, Zone,
};

const HOST: Shape = Named(NameKind::Host);
const AMOUNT: Shape = Either(&[Figure, Schedule]);

const HOLDS: Shape =
    List(&Fields(&[("code", Word), ("host", HOST), ("guest", Figure), ("until", Time)]));
const LEASE: Shape = Fields(&[("wants", Word), ("until", Time), ("granted", Time)]);

/// The output of `spot status --json`.
pub const STATUS: Shape = Fields(&[
    ("version", Figure),
    ("at", Time),
    ("mode", Word),
    ("policy", Fields(&[("age", Figure), ("taken", Time), ("committed", Time), ("reached", Time)])),
    ("quorate", Figure),
    ("standalone", Figure),
    (
        "votes",
        Fields(&[
            ("expected", Figure),
            ("present", Figure),
            ("needed", Figure),
            ("spare", Figure),
            ("source", Word),
        ]),
    ),
    ("evidence", Word),
    (
        "hosts",
        List(&Fields(&[
            ("name", HOST),
            ("tier", Word),
            ("state", Word),
            ("desired", Word),
            ("since", Time),
            ("reasons", List(&Fields(&[("code", Word), ("until", Time)]))),
            ("holds", HOLDS),
            ("lease", LEASE),
            ("guests", List(&Figure)),
            ("frozen", Figure),
            ("emptying", Figure),
            ("proving", Figure),
            ("proven", Figure),
            ("answering", Time),
            ("ready", Time),
        ])),
    ),
    ("undertakings", List(&Fields(&[("id", Figure), ("host", HOST), ("since", Time)]))),
    ("holds", HOLDS),
    ("problems", HOLDS),
]);

/// The ledger that results from the journal.
pub const LEDGER: Shape = Fields(&[
    ("last_at", Time),
    (
        "hosts",
        By(
            NameKind::Host,
            &Fields(&[
                ("presence", Word),
                ("since", Time),
                ("answering", Time),
                ("ready", Time),
                ("booted", Time),
                ("called", Time),
                ("woken", Figure),
                ("wanted", Figure),
                ("failed_wakes", Figure),
                ("last_failed_wake", Time),
                ("config_version_at_leave", Figure),
                ("last_failed_stop", Time),
                ("boots", List(&Figure)),
                ("shutdowns", List(&Figure)),
                ("link_pace", Figure),
                ("estimate_errors", List(&Figure)),
            ]),
        ),
    ),
    ("leases", By(NameKind::Host, &LEASE)),
    ("last_undertaking", Figure),
    ("last_request", Figure),
    ("config_version", Figure),
    ("config_changed", Time),
    ("clock_stepped", Time),
    ("term", Figure),
]);

/// A journal entry of any kind, without its sentences and users.
pub const ENTRY: Shape = Fields(&[
    ("seq", Figure),
    ("at", Time),
    ("kind", Word),
    ("host", HOST),
    ("guest", Figure),
    (
        "entry",
        Fields(&[
            ("host", HOST),
            ("from", HOST),
            ("to", HOST),
            ("guest", Figure),
            ("kind", Word),
            ("how", Word),
            ("wants", Word),
            ("until", Time),
            ("first_look", Figure),
            ("same_boot", Figure),
            ("uptime_seconds", Figure),
            ("boot_seconds", Figure),
            ("move_seconds", Figure),
            ("expected_seconds", Figure),
            ("took_seconds", Figure),
            ("for_seconds", Figure),
            ("seconds", Figure),
            ("bytes", Figure),
            ("beside", Figure),
            ("guests", Figure),
            ("attempts", Figure),
            ("leaving", Word),
            ("config_version", Figure),
            ("version", Figure),
            ("votes", Either(&[Figure, By(NameKind::Host, &Figure)])),
            ("cast", Figure),
            ("opens", Time),
            ("code", Word),
            ("clause", Word),
            ("mode", Word),
            ("term", Figure),
            ("id", Figure),
            ("rewritten", Figure),
        ]),
    ),
]);

/// Longer texts are no schedules.
const LONGEST_SCHEDULE: usize = 48;

/// The real names, and the replacement of each.
#[derive(Debug)]
pub struct Anonymiser {
    /// Names are kept, because the bundle is for use at home only.
    real: bool,
    known: BTreeMap<NameKind, BTreeMap<String, String>>,
}

impl Anonymiser {
    /// With `real`, names are kept.
    pub fn new(real: bool) -> Anonymiser {
        Anonymiser { real, known: BTreeMap::new() }
    }

    /// The replacement of a name; always the same for the same name.
    pub fn of(&mut self, kind: NameKind, name: &str) -> String {
        // A MAC can be written in several ways, and tags ignore case.
        let name = match (kind, name.parse::<Mac>()) {
            (NameKind::Mac, Ok(mac)) => mac.to_string(),
            (NameKind::Mac | NameKind::Tag, _) => name.to_ascii_lowercase(),
            _ => name.to_owned(),
        };
        if self.real
            || kind == NameKind::Tag && name == STAY_TAG
            || kind == NameKind::Way && name == PACKET
        {
            return name;
        }
        let known = self.known.entry(kind).or_default();
        let number = known.len() + 1;
        let word = match kind {
            NameKind::Host => "host",
            NameKind::Node => "node",
            NameKind::Guest => "guest",
            NameKind::Tag => "tag",
            NameKind::Pool => "pool",
            NameKind::Storage => "storage",
            NameKind::Rule => "policy",
            NameKind::Signal => "signal",
            NameKind::Group => "group",
            NameKind::Backup => "backup",
            NameKind::Way => "way",
            NameKind::Door => "door",
            NameKind::Card => "card",
            NameKind::Processor => "processor",
            NameKind::Bridge => "bridge",
            NameKind::Mac => "",
        };
        let made_up = || match kind {
            NameKind::Mac => {
                format!("02:00:00:00:{:02x}:{:02x}", number >> 8 & 0xff, number & 0xff)
            }
            _ => format!("{word}-{number}"),
        };
        known.entry(name).or_insert_with(made_up).clone()
    }

    /// The parts of a policy file that cannot hold a secret, by the schema of policies: names that
    /// it defines are replaced, and other texts are kept if they are keywords or amounts.
    pub fn take_policy(&mut self, file: &Value) -> Value {
        let schema = schema();
        self.keep_described(&schema, &schema["$defs"], file).unwrap_or(Value::Null)
    }

    fn keep_described(&mut self, schema: &Value, defined: &Value, value: &Value) -> Option<Value> {
        if let Some(name) = schema["$ref"].as_str().and_then(|path| path.rsplit('/').next()) {
            let shape = match name {
                "host" => Named(NameKind::Host),
                "node" => Named(NameKind::Node),
                "mac" => Named(NameKind::Mac),
                "guest" => Named(NameKind::Guest),
                "tag" => Named(NameKind::Tag),
                "pool" => Named(NameKind::Pool),
                "storage" => Named(NameKind::Storage),
                "group" => Named(NameKind::Group),
                "policy" => Named(NameKind::Rule),
                "signal" => Named(NameKind::Signal),
                "way" => Named(NameKind::Way),
                "zone" => Zone,
                "condition" => Condition,
                _ => return self.keep_described(&defined[name], defined, value),
            };
            return self.keep_known(&shape, value);
        }
        // `watts` is a mapping or a single figure.
        let figure = schema["type"].is_array() && !value.is_object();
        if !figure && let Some(keys) = schema["properties"].as_object() {
            let given = value.as_object()?;
            let kept = keys.iter().filter_map(|(key, schema)| {
                Some((key.clone(), self.keep_described(schema, defined, given.get(key)?)?))
            });
            let kept: Map<String, Value> = kept.collect();
            // A credential's name is left out, and so is the password that needs it.
            let mut needed = schema["required"].as_array().into_iter().flatten();
            let whole = needed.all(|key| key.as_str().is_some_and(|key| kept.contains_key(key)));
            return whole.then_some(Value::Object(kept));
        }
        if let (Some(hosts), schema @ Value::Object(_)) =
            (value.as_object(), &schema["additionalProperties"])
        {
            let kept = hosts.iter().filter_map(|(name, host)| {
                let host = self.keep_described(schema, defined, host)?;
                Some((self.of(NameKind::Host, name), host))
            });
            return Some(Value::Object(kept.collect()));
        }
        match (value, &schema["items"], schema["anyOf"].as_array()) {
            (Value::Array(items), item_schema @ Value::Object(_), _) => {
                let kept =
                    items.iter().filter_map(|item| self.keep_described(item_schema, defined, item));
                Some(kept.collect())
            }
            (Value::Object(_) | Value::Array(_), _, None) => None,
            (_, _, Some(ways)) => {
                ways.iter().find_map(|schema| self.keep_described(schema, defined, value))
            }
            _ if schema["enum"].is_array() || schema["const"].is_string() => {
                self.keep_known(&Word, value)
            }
            _ => self.keep_known(&AMOUNT, value),
        }
    }

    /// The allowed parts of a document; null if there are none.
    pub fn take(&mut self, shape: &Shape, value: &Value) -> Value {
        self.keep_known(shape, value).unwrap_or(Value::Null)
    }

    fn keep_known(&mut self, shape: &Shape, value: &Value) -> Option<Value> {
        let text = value.as_str();
        match shape {
            Figure => (value.is_number() || value.is_boolean()).then(|| value.clone()),
            Time => {
                let at: Timestamp = text?.parse().ok()?;
                Some(at.to_string().into())
            }
            Schedule => text.filter(|text| is_schedule(text)).map(Into::into),
            Zone => text.filter(|name| zones::zone(name).is_some()).map(Into::into),
            Condition => {
                let condition = spot_policy::Condition::read(text?).ok()?;
                let name = &condition.signal;
                let rest = condition.right_side();
                let value = rest.split_once(' ').map_or("", |(_, value)| value);
                let plain = is_word(value) || value.parse::<f64>().is_ok();
                plain.then(|| format!("{} {rest}", self.of(NameKind::Signal, name)).into())
            }
            Word => text.filter(|text| is_word(text)).map(Into::into),
            Named(kind) => {
                // YAML may read a name as a number.
                let name = text.map_or_else(|| value.to_string(), str::to_owned);
                let plain = value.is_string() || value.is_number();
                plain.then(|| self.of(*kind, &name).into())
            }
            List(item_shape) => {
                let items = value.as_array()?.iter();
                Some(items.filter_map(|item| self.keep_known(item_shape, item)).collect())
            }
            Fields(fields) => {
                let given = value.as_object()?;
                let mut taken = Map::new();
                for (key, shape) in *fields {
                    if let Some(value) =
                        given.get(*key).and_then(|field| self.keep_known(shape, field))
                    {
                        taken.insert((*key).to_owned(), value);
                    }
                }
                Some(Value::Object(taken))
            }
            By(kind, value_shape) => {
                let mut taken = Map::new();
                for (name, value) in value.as_object()? {
                    if let Some(value) = self.keep_known(value_shape, value) {
                        taken.insert(self.of(*kind, name), value);
                    }
                }
                Some(Value::Object(taken))
            }
            Either(shapes) => shapes.iter().find_map(|shape| self.keep_known(shape, value)),
        }
    }
}

/// Whether one of the readers of schedules and amounts accepts it; an address is never accepted.
pub fn is_schedule(text: &str) -> bool {
    let percent = text.strip_suffix('%').map(str::trim).and_then(|text| text.parse::<u8>().ok());
    text.len() <= LONGEST_SCHEDULE
        && (text == "auto"
            || percent.is_some()
            || text.parse::<Crontab>().is_ok()
            || scalars::duration(text).is_ok()
            || scalars::size(text).is_ok()
            || scalars::bandwidth(text).is_ok()
            || scalars::except(text).is_ok()
            || spot_model::calendar_event::CalendarEvent::parse(text).is_some())
}
