//! What a bundle may contain: the shapes of its documents, and the replacements of names.
//!
//! A shape defines each field of a document, and fields without a shape are left out. A text is
//! accepted only in a few forms that cannot hold a secret: a name (which is replaced), a time, a
//! schedule, a keyword of `spot`.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde_json::{Map, Value};
use spot_model::{HostName, Mac, PACKET};
use spot_planner::plan::constraints::inhibit::STAY_TAG;
use spot_policy::crontab::Crontab;
use spot_policy::{scalars, zones};
use spot_story::copy::{NameKind, is_word};

/// The shape of one field of a document.
pub enum Shape {
    NumberOrBool,
    Time,
    /// A cron expression, a date or a duration: digits, names of days and months, units.
    Schedule,
    Zone,
    /// The name of a signal, an operator, and a number or a word.
    Condition,
    /// A keyword of `spot` or PVE: lower case, short.
    Word,
    Named(NameKind),
    List(&'static Shape),
    /// An object with these keys.
    Fields(&'static [(&'static str, Shape)]),
    /// A map from names to values of one shape.
    KeyedByName(NameKind, &'static Shape),
    /// The first shape that matches.
    Either(&'static [Shape]),
}

use Shape::{
    Condition, Either, Fields, KeyedByName, List, Named, NumberOrBool, Schedule, Time, Word, Zone,
};

const HOST: Shape = Named(NameKind::Host);

const BLOCKS: Shape =
    List(&Fields(&[("code", Word), ("host", HOST), ("guest", NumberOrBool), ("until", Time)]));
const LEASE: Shape = Fields(&[("wants", Word), ("until", Time), ("granted", Time)]);

/// The output of `spot status --json`.
pub const STATUS: Shape = Fields(&[
    ("version", NumberOrBool),
    ("at", Time),
    ("mode", Word),
    (
        "policy",
        Fields(&[("age", NumberOrBool), ("taken", Time), ("committed", Time), ("reached", Time)]),
    ),
    ("quorate", NumberOrBool),
    ("standalone", NumberOrBool),
    (
        "votes",
        Fields(&[
            ("expected", NumberOrBool),
            ("present", NumberOrBool),
            ("needed", NumberOrBool),
            ("spare", NumberOrBool),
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
            ("holds", BLOCKS),
            ("leases", List(&LEASE)),
            ("guests", List(&NumberOrBool)),
            ("frozen", NumberOrBool),
            ("emptying", NumberOrBool),
            ("proving", NumberOrBool),
            ("proven", NumberOrBool),
            ("answering", Time),
            ("ready", Time),
        ])),
    ),
    ("undertakings", List(&Fields(&[("id", NumberOrBool), ("host", HOST), ("since", Time)]))),
    ("holds", BLOCKS),
    ("problems", BLOCKS),
]);

const HOST_LEASE: Shape = Fields(&[
    ("claim", Word),
    ("since", Time),
    ("until", Time),
    ("guest", NumberOrBool),
    ("alone", NumberOrBool),
]);
const FAILURE: Shape = Fields(&[("times", NumberOrBool), ("at", Time)]);

/// The ledger's record of a host. `by` is a user everywhere but in `off`, where it is a cause.
pub const HOST_RECORD: Shape = Fields(&[
    ("member", NumberOrBool),
    ("since", Time),
    ("came", Time),
    ("off", Fields(&[("at", Time), ("by", Word), ("gone", Time), ("in_order", NumberOrBool)])),
    ("leases", List(&HOST_LEASE)),
    ("pauses", List(&Fields(&[("since", Time), ("until", Time)]))),
    ("answering", Time),
    ("ready", Time),
    ("booted", Time),
    ("called", Time),
    ("woken", NumberOrBool),
    (
        "failures",
        Fields(&[
            ("wake", FAILURE),
            ("power_off", FAILURE),
            ("drain", FAILURE),
            ("drain_with_stops", FAILURE),
            ("arrival", FAILURE),
        ]),
    ),
    ("config_version_at_leave", NumberOrBool),
    ("boots", List(&NumberOrBool)),
    ("shutdowns", List(&NumberOrBool)),
    ("link_pace", NumberOrBool),
    ("estimate_errors", List(&NumberOrBool)),
]);

/// The ledger that results from the journal.
pub const LEDGER: Shape = Fields(&[
    ("noted_at", Time),
    ("hosts", KeyedByName(NameKind::Host, &HOST_RECORD)),
    ("last_undertaking", NumberOrBool),
    ("last_request", NumberOrBool),
    ("config_version", NumberOrBool),
    ("config_changed", Time),
    ("clock_stepped", Time),
    ("term", NumberOrBool),
]);

const QUORUM_CHECK: Shape = Fields(&[
    ("remaining", NumberOrBool),
    ("from_qdevice", NumberOrBool),
    ("expected", NumberOrBool),
    ("needed", NumberOrBool),
    ("spare", NumberOrBool),
    ("by_configured_votes", NumberOrBool),
]);

/// A journal entry of any kind, without its sentences and users.
pub const ENTRY: Shape = Fields(&[
    ("seq", NumberOrBool),
    ("at", Time),
    ("kind", Word),
    ("host", HOST),
    ("guest", NumberOrBool),
    (
        "entry",
        Fields(&[
            ("host", HOST),
            ("from", HOST),
            ("to", HOST),
            ("guest", NumberOrBool),
            ("kind", Word),
            ("how", Word),
            ("wants", Word),
            ("until", Time),
            ("first_look", NumberOrBool),
            ("same_boot", NumberOrBool),
            ("uptime_seconds", NumberOrBool),
            ("boot_seconds", NumberOrBool),
            ("move_seconds", NumberOrBool),
            ("expected_seconds", NumberOrBool),
            ("took_seconds", NumberOrBool),
            ("for_seconds", NumberOrBool),
            ("seconds", NumberOrBool),
            ("bytes", NumberOrBool),
            ("beside", NumberOrBool),
            ("guests", NumberOrBool),
            ("attempts", NumberOrBool),
            ("leaving", Word),
            ("config_version", NumberOrBool),
            ("version", NumberOrBool),
            ("votes", Either(&[NumberOrBool, KeyedByName(NameKind::Host, &NumberOrBool)])),
            ("cast", NumberOrBool),
            ("opens", Time),
            ("code", Word),
            ("severity", Word),
            ("accepted", NumberOrBool),
            ("quorum", QUORUM_CHECK),
            ("clause", Word),
            ("mode", Word),
            ("term", NumberOrBool),
            ("id", NumberOrBool),
            ("rewritten", NumberOrBool),
        ]),
    ),
]);

/// Values of signals that identify nobody. A replay needs those of a UPS to recognise an outage.
const COMMON_SIGNAL_VALUES: [&str; 7] =
    ["battery", "on_battery", "online", "on", "off", "true", "false"];

/// Which names a bundle contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Naming {
    Anonymous,
    /// `--names`: for a bundle that the owner does not pass on.
    Real,
}

/// The real names, and the replacement of each.
#[derive(Debug)]
pub struct Anonymiser {
    naming: Naming,
    known: BTreeMap<NameKind, BTreeMap<String, String>>,
}

impl Anonymiser {
    pub fn new(naming: Naming) -> Anonymiser {
        Anonymiser { naming, known: BTreeMap::new() }
    }

    /// The replacement of a name; always the same for the same name.
    pub fn alias(&mut self, kind: NameKind, name: &str) -> String {
        // A MAC can be written in several ways, and tags ignore case.
        let name = match (kind, name.parse::<Mac>()) {
            (NameKind::Mac, Ok(mac)) => mac.to_string(),
            (NameKind::Mac | NameKind::Tag, _) => name.to_ascii_lowercase(),
            _ => name.to_owned(),
        };

        // These names mean something to `spot`, so a replay needs them unchanged.
        let is_keyword =
            matches!((kind, name.as_str()), (NameKind::Tag, STAY_TAG) | (NameKind::Way, PACKET));
        if self.naming == Naming::Real || is_keyword {
            return name;
        }

        let known = self.known.entry(kind).or_default();
        let number = known.len() + 1;
        known.entry(name).or_insert_with(|| invented_name(kind, number)).clone()
    }

    pub fn host_alias(&mut self, host: &HostName) -> HostName {
        HostName::new(self.alias(NameKind::Host, host.as_str()))
    }

    /// A condition with the name of its signal replaced. So is a word that it compares with, which
    /// may be a name too: `presence = alice`.
    fn filter_condition(&mut self, text: &str) -> Option<String> {
        let condition = spot_policy::Condition::read(text).ok()?;
        let right_side = condition.right_side();
        let (operator, value) = right_side.split_once(' ')?;

        // Conditions compare words regardless of their case.
        let value = value.to_lowercase();
        let is_number = value.parse::<f64>().is_ok_and(f64::is_finite);
        let value = if is_number || COMMON_SIGNAL_VALUES.contains(&value.as_str()) {
            value
        } else {
            self.alias(NameKind::SignalValue, &value)
        };

        let signal = self.alias(NameKind::Signal, &condition.signal);
        Some(format!("{signal} {operator} {value}"))
    }

    /// The allowed parts of a document; null if there are none.
    pub fn filter(&mut self, shape: &Shape, value: &Value) -> Value {
        self.filter_by_shape(shape, value).unwrap_or(Value::Null)
    }

    pub(super) fn filter_by_shape(&mut self, shape: &Shape, value: &Value) -> Option<Value> {
        let text = value.as_str();
        match shape {
            NumberOrBool => (value.is_number() || value.is_boolean()).then(|| value.clone()),
            Time => {
                let at: Timestamp = text?.parse().ok()?;
                Some(at.to_string().into())
            }
            Schedule => text.filter(|text| is_schedule(text)).map(Into::into),
            Zone => text.filter(|name| zones::zone(name).is_some()).map(Into::into),
            Condition => self.filter_condition(text?).map(Into::into),
            Word => text.filter(|text| is_word(text)).map(Into::into),
            Named(kind) => {
                // YAML may read a name as a number.
                let name = text.map_or_else(|| value.to_string(), str::to_owned);
                let is_allowed = value.is_string() || value.is_number();
                is_allowed.then(|| self.alias(*kind, &name).into())
            }
            List(item_shape) => Some(
                value
                    .as_array()?
                    .iter()
                    .filter_map(|item| self.filter_by_shape(item_shape, item))
                    .collect(),
            ),
            Fields(fields) => {
                let given = value.as_object()?;
                let mut kept = Map::new();
                for (key, shape) in *fields {
                    if let Some(value) =
                        given.get(*key).and_then(|field| self.filter_by_shape(shape, field))
                    {
                        kept.insert((*key).to_owned(), value);
                    }
                }
                Some(Value::Object(kept))
            }
            KeyedByName(kind, value_shape) => {
                let mut kept = Map::new();
                for (name, value) in value.as_object()? {
                    if let Some(value) = self.filter_by_shape(value_shape, value) {
                        kept.insert(self.alias(*kind, name), value);
                    }
                }
                Some(Value::Object(kept))
            }
            Either(shapes) => shapes.iter().find_map(|shape| self.filter_by_shape(shape, value)),
        }
    }
}

/// `host-1`, `guest-2`, or a locally administered MAC address.
fn invented_name(kind: NameKind, number: usize) -> String {
    let word = match kind {
        NameKind::Host => "host",
        NameKind::Node => "node",
        NameKind::Guest => "guest",
        NameKind::Tag => "tag",
        NameKind::Pool => "pool",
        NameKind::Storage => "storage",
        NameKind::Rule => "policy",
        NameKind::Signal => "signal",
        NameKind::SignalValue => "value",
        NameKind::Group => "group",
        NameKind::Backup => "backup",
        NameKind::Way => "way",
        NameKind::Door => "door",
        NameKind::Card => "card",
        NameKind::Processor => "processor",
        NameKind::Bridge => "bridge",
        NameKind::Mac => {
            return format!("02:00:00:00:{:02x}:{:02x}", number >> 8 & 0xff, number & 0xff);
        }
    };
    format!("{word}-{number}")
}

/// Whether `text` parses as a schedule or a duration. An address never does.
pub fn is_schedule(text: &str) -> bool {
    Crontab::end_of_window(text).is_ok() || scalars::duration(text).is_ok()
}
