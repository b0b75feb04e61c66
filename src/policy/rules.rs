//! The `policies` section of a file: named rules with their windows and exceptions.

use std::time::Duration;

use jiff::tz::TimeZone;
use serde_json::{Value, json};
use spot_messages::length;
use spot_model::{HostName, Hours};
use spot_yaml::reader::{Fields, Located, Position, Reader};

use super::calendar::{Except, Window};
use super::condition::{CONDITION, Condition};
use super::frame::{self, ParseContext};
use super::keys::{Notation, Section, section, value};
use super::notations::{HOSTS, LENGTH, STORAGE, section as mapping};
use super::patterns::{dates, defined, one_or_more, with};
use super::scalars;
use super::windows::RUN;
use crate::describe::Describe;
use crate::rest_when::{REST_WHEN, RestWhen};
use crate::when_full::{WHEN_FULL, WhenFull};

section! {
    /// One named policy.
    pub struct Rule {
        /// The name that the status and the history show for this policy. It must be unique.
        "name" name: String = NAME, String::new(),
            needs "write `name: …`: it is shown wherever this policy acts";
        /// The hosts it keeps on. Required, unless `rest_when` names guests.
        "hosts" hosts: Vec<HostName> = HOSTS, Vec::new();
        /// The time windows in which its hosts are on.
        "run" run: Vec<Window> = RUN, Vec::new();
        /// A signal that is a list of prices. Between `from` and `to` of each window, spot picks
        /// the cheapest continuous period of the length `for`.
        "cheapest" cheapest: Option<String> = SIGNAL, None;
        /// Wakes its hosts for every run of PVE's backup jobs, and keeps them on until the jobs have
        /// ended. Without it, `upkeep` wakes a host only for the runs that need it.
        "for_backups" for_backups: Option<ForBackups> = mapping::<ForBackups>(), None;
        /// It keeps its hosts on while this condition on a signal is true, and only inside its
        /// windows if it has any: `builds > 0`.
        "when" when: Option<Condition> = CONDITION, None;
        /// The schedule of its hosts is paused while this condition is true: `mains = battery`, or
        /// the keys below.
        "rest_when" rest_when: Option<RestWhen> = REST_WHEN, None;
        /// Wakes its hosts when other hosts run short of memory or CPU, and keeps them on until the
        /// guests fit on the others again.
        "when_full" when_full: Option<WhenFull> = WHEN_FULL, None;
        + edges: crate::window_cache::WindowCache;
        + hours: Vec<Hours>;
    }
}

section! {
    /// What applies to the windows of one policy.
    struct Times {
        /// The time zone of its windows, if not that of the file.
        "timezone" zone: Option<TimeZone> = ZONE, None;
        /// Dates on which no window opens, once (`YYYY-MM-DD`) or yearly (`05-01`).
        /// Two dates with `..` between them are a range.
        /// The `except` dates at the top of the file apply as well.
        "except" except: Vec<Except> = EXCEPT, Vec::new();
    }
}

section! {
    /// A window around PVE's backup jobs.
    pub struct ForBackups {
        /// The storage that the jobs write to. Write one entry for each storage.
        "storage" storage: String = STORAGE, String::new(),
            needs "write `{ storage: pbs, before: 10m }`";
        /// How long before a backup job the hosts must be on.
        "before" before: Duration = LENGTH, Duration::ZERO;
    }
}

impl Rule {
    pub fn conditions(&self) -> impl Iterator<Item = &Condition> {
        self.when.iter().chain(self.rest_when.as_ref().map(|rest| &rest.is))
    }
}

impl Describe for ForBackups {
    fn describe(&self) -> String {
        let storage = &self.storage;
        if self.before.is_zero() {
            format!("backups to {storage}")
        } else {
            format!("backups to {storage}, from {} before they start", length(self.before))
        }
    }
}

/// A rule from one file, with the places for later errors.
#[derive(Debug)]
pub(crate) struct RuleDraft {
    pub rule: Rule,
    pub name_place: Position,
    pub hosts: Vec<(HostName, Position)>,
    /// The hosts named in `when_full`.
    pub full: Vec<(HostName, Position)>,
    pub when: Option<Position>,
    pub windows: Vec<(Window, Position)>,
}

/// The keys that say when the hosts are on; a policy needs at least one.
const SAYS_WHEN: [&str; 5] = ["run", "for_backups", "when", "rest_when", "when_full"];

pub(super) fn keys() -> Vec<&'static str> {
    [Rule::KEYS, Times::KEYS].concat()
}

/// The list of policies for editors.
pub(super) fn schema() -> Value {
    let mut keys = Rule::schema();
    let mut times = Times::schema();
    if let Some(keys) = keys["properties"].as_object_mut() {
        keys.extend(times["properties"].as_object_mut().map(std::mem::take).unwrap_or_default());
    }

    let any = SAYS_WHEN.map(|key| json!({"required": [key]}));
    let keys = with(keys, "anyOf", json!(any));
    let keys = with(keys, "not", json!({"required": ["for_backups", "when"]}));
    let guests = json!({"type": "object", "required": ["guests"]});
    let guests = json!({"required": ["rest_when"], "properties": {"rest_when": guests}});
    let keys = with(keys, "oneOf", json!([{"required": ["hosts"]}, guests]));
    json!({"type": "array", "items": keys})
}

pub(crate) fn read(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    ctx: &mut ParseContext,
) -> Vec<RuleDraft> {
    let help = "write a list: each policy begins with `- name: …`";
    let items = reader.list(at, help).unwrap_or_default();
    items.iter().filter_map(|item| rule(reader, item, ctx)).collect()
}

fn rule(reader: &mut Reader<'_>, at: &Located<'_>, ctx: &mut ParseContext) -> Option<RuleDraft> {
    let fields = reader.fields(at, &keys())?;
    let times = Times::take(reader, &fields, ctx);
    if fields.has("run") && !fields.has("timezone") {
        ctx.ask_for_zone(reader, &fields.place());
    }

    // The policy's own zone and exceptions apply while its keys are read; those of the file are
    // restored afterwards.
    let file_zone = if fields.has("timezone") {
        // UTC stands in for a faulty zone, so that it is not also reported as missing.
        ctx.zone.replace(times.zone.unwrap_or(TimeZone::UTC))
    } else {
        ctx.zone.clone()
    };
    let file_exceptions = ctx.except.len();
    ctx.except.extend(times.except);
    ctx.placed = Default::default();
    let rule = Rule::take(reader, &fields, ctx);
    ctx.zone = file_zone;
    ctx.except.truncate(file_exceptions);

    let placed = std::mem::take(&mut ctx.placed);
    let mut hosts = placed.hosts;
    // `hosts` is read before `when_full`, so the places of its hosts come first.
    let full = hosts.split_off(rule.hosts.len());
    for (name, place) in full.iter().filter(|(name, _)| rule.hosts.contains(name)) {
        let help = "name the hosts that fill up here, and those that help before";
        reader.error(place, format!("{name} cannot help itself"), help);
    }

    let when = if rule.when.is_some() { fields.given("when") } else { None };
    if let Some(at) = &when
        && fields.has("for_backups")
    {
        let message = "`for_backups` cannot be combined with `when`, because backups do not wait for a signal";
        reader.error(&at.key_place(), message, "write a policy for each of them");
    }
    let when = when.map(|at| at.place());

    if !SAYS_WHEN.into_iter().any(|key| fields.has_or_misspells(key)) {
        let help = "write `run: [{ from: \"0 8 * * Mon-Fri\", for: 10h }]`";
        reader.error(&fields.place(), "this policy does not say when its hosts are on", help);
    }
    hosts_or_guests(reader, &fields, &rule);
    cheapest_has_hours(reader, &fields, &placed.windows);

    let name_place = fields.given("name").map_or_else(|| fields.place(), |at| at.place());
    Some(RuleDraft { rule, name_place, hosts, full, when, windows: placed.windows })
}

/// A policy is for hosts, or its `rest_when` for guests.
fn hosts_or_guests(reader: &mut Reader<'_>, fields: &Fields<'_>, rule: &Rule) {
    let Some(rest_when) = &rule.rest_when else {
        // A faulty `rest_when` may have named guests.
        if !fields.has("rest_when") {
            fields.need(reader, "hosts", HOSTS_HELP);
        }
        return;
    };
    if rest_when.guests.is_none() {
        fields.need(reader, "hosts", HOSTS_HELP);
        return;
    }

    let other_key = ["hosts"]
        .into_iter()
        .chain(SAYS_WHEN)
        .filter(|key| *key != "rest_when")
        .find_map(|key| Some((key, fields.given(key)?)));
    if let Some((key, at)) = other_key {
        let message = format!("`rest_when` names guests, so `{key}` cannot be used in this policy");
        reader.error(
            &at.key_place(),
            message,
            "write one policy for the hosts and one for the guests",
        );
    }
}

/// `cheapest` and a window with both `to` and `for` need each other.
fn cheapest_has_hours(
    reader: &mut Reader<'_>,
    fields: &Fields<'_>,
    windows: &[(Window, Position)],
) {
    const HOURS: &str = "write `run: [{ from: \"0 22 * * *\", to: \"0 7 * * *\", for: 4h }]`";
    let Some(at) = fields.given("cheapest") else {
        for (_, place) in windows.iter().filter(|(window, _)| window.needs().is_some()) {
            let help = "remove one of them, or add `cheapest: price` to take the cheapest hours";
            reader.error(place, "a window has one end: `for` or `to`, not both", help);
        }
        return;
    };

    if fields.has("when") {
        let message =
            "`cheapest` takes its hours at any price, so it cannot be combined with `when`";
        reader.error(&at.key_place(), message, "remove one of them");
    } else if !fields.has("run") {
        reader.error(&at.key_place(), "there is no window to take the cheapest hours of", HOURS);
    }

    for (_, place) in windows.iter().filter(|(window, _)| window.needs().is_none()) {
        let message = "with `cheapest` a window needs `to`, and `for`: how much of it is taken";
        reader.error(place, message, HOURS);
    }
}

const SIGNAL: Notation<String> =
    value!(defined("signal"), "write the name of a signal of spot.yaml, such as `price`", |text| {
        if text.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '-' | '_')) {
            return Ok(text.to_owned());
        }
        scalars::fault("this is not the name of a signal", "write its name alone, such as `price`")
    });

const HOSTS_HELP: &str = "write `hosts: [host2]`: the hosts this policy keeps on";

const NAME: Notation<String> =
    value!(defined("policy"), "write a name such as `office-hours`", |text| {
        // The name appears in single lines of logs, web pages and metrics.
        let fits = text.chars().count() <= 64 && !text.contains(char::is_control);
        if fits {
            Ok(text.to_owned())
        } else {
            scalars::fault("this name is too long, or not one line", "write at most 64 characters")
        }
    });

const ZONE: Notation<TimeZone> =
    Notation { schema: || defined("zone"), read: |reader, at, _| frame::zone(reader, at) };

pub(super) const EXCEPT: Notation<Vec<Except>> = Notation {
    schema: || one_or_more(json!({"type": "string", "pattern": dates()})),
    read: |reader, at, _| {
        const HELP: &str = "write a list such as `[\"2026-12-24..2027-01-02\", \"05-01\"]`";
        /// Every exception is checked for every date.
        const MOST: usize = 200;
        let items = reader.list_or_one(at, HELP)?;
        if items.len() > MOST {
            reader.error(
                &at.key_place(),
                format!("more than {MOST} exceptions"),
                "write ranges of dates",
            );
        }

        Some(
            items
                .iter()
                .take(MOST)
                .filter_map(|item| reader.value(item, HELP, scalars::except))
                .collect(),
        )
    },
};
