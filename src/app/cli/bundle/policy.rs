//! The anonymous copy of a policy file. It follows the schema of policies, and accepts every
//! spelling that the reader of policies does.

use serde_json::{Map, Value};
use spot_policy::scalars;
use spot_policy::schema::schema;
use spot_story::copy::NameKind;

use super::shapes::Shape::{Condition, Either, Named, NumberOrBool, Schedule, Zone};
use super::shapes::{Anonymiser, Shape};

impl Anonymiser {
    /// The parts of a policy file that cannot hold a secret, by the schema of policies: names that
    /// it defines are replaced, and other texts are kept if they are keywords or amounts.
    pub fn filter_policy(&mut self, file: &Value) -> Value {
        let schema = schema();
        self.filter_by_schema(&schema, &schema["$defs"], file).unwrap_or(Value::Null)
    }

    fn filter_by_schema(
        &mut self,
        schema: &Value,
        definitions: &Value,
        value: &Value,
    ) -> Option<Value> {
        if let Some(name) = schema["$ref"].as_str().and_then(|path| path.rsplit('/').next()) {
            return match shape_of_definition(name) {
                Some(shape) => self.filter_by_shape(&shape, value),
                None => self.filter_by_schema(&definitions[name], definitions, value),
            };
        }

        // A field with several types, such as `watts`, may be a mapping or a single number.
        let is_scalar_form = schema["type"].is_array() && !value.is_object();
        if !is_scalar_form && schema["properties"].is_object() {
            return self.filter_properties(schema, definitions, value.as_object()?);
        }

        // The only mapping of a policy whose keys are free is `hosts`.
        let host_schema = &schema["additionalProperties"];
        if host_schema.is_object()
            && let Some(hosts) = value.as_object()
        {
            return Some(self.filter_hosts(host_schema, definitions, hosts));
        }

        match (value, &schema["items"], schema["anyOf"].as_array()) {
            (Value::Array(items), item_schema @ Value::Object(_), _) => {
                let kept = items
                    .iter()
                    .filter_map(|item| self.filter_by_schema(item_schema, definitions, item));
                Some(kept.collect())
            }
            (_, _, Some(alternatives)) => alternatives
                .iter()
                .find_map(|schema| self.filter_by_schema(schema, definitions, value)),
            (_, item_schema @ Value::Object(_), None) => {
                self.filter_by_schema(item_schema, definitions, value)
            }
            (_, _, None) => plain_scalar(schema, value),
        }
    }

    /// The allowed fields of an object whose keys `schema` lists.
    fn filter_properties(
        &mut self,
        schema: &Value,
        definitions: &Value,
        given: &Map<String, Value>,
    ) -> Option<Value> {
        let mut kept = Map::new();
        for (key, field_schema) in schema["properties"].as_object()? {
            if let Some(field) = given.get(key)
                && let Some(field) = self.filter_by_schema(field_schema, definitions, field)
            {
                kept.insert(key.clone(), field);
            }
        }

        // An object that has lost a required field would be invalid, so it is left out entirely.
        // That happens to a password, because the name of its credential is never kept.
        let is_complete = schema["required"]
            .as_array()
            .into_iter()
            .flatten()
            .all(|key| key.as_str().is_some_and(|key| kept.contains_key(key)));
        is_complete.then_some(Value::Object(kept))
    }

    fn filter_hosts(
        &mut self,
        host_schema: &Value,
        definitions: &Value,
        hosts: &Map<String, Value>,
    ) -> Value {
        let mut kept = Map::new();
        for (name, host) in hosts {
            if let Some(host) = self.filter_by_schema(host_schema, definitions, host) {
                kept.insert(self.alias(NameKind::Host, name), host);
            }
        }
        Value::Object(kept)
    }
}

/// The shape for those definitions of the policy schema that need a check or a replacement of their
/// own.
fn shape_of_definition(name: &str) -> Option<Shape> {
    Some(match name {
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
        "cron" | "window_end" | "length" | "some_length" => Either(&[NumberOrBool, Schedule]),
        "zone" => Zone,
        "condition" => Condition,
        _ => return None,
    })
}

/// A keyword, boolean or number in its usual spelling, or an amount as it was written. Any other
/// text may be a name or an address, and is left out.
fn plain_scalar(schema: &Value, value: &Value) -> Option<Value> {
    let text = match value {
        Value::String(text) => text.trim().to_owned(),
        Value::Bool(_) | Value::Number(_) => value.to_string(),
        Value::Null | Value::Array(_) | Value::Object(_) => return None,
    };
    let has_type = |name: &str| match &schema["type"] {
        Value::Array(types) => types.iter().any(|listed| listed == name),
        single => single == name,
    };

    if schema["enum"].is_array() || schema["const"].is_string() {
        let plain = text.to_lowercase().replace(['_', ' '], "-");
        let mut keywords =
            schema["enum"].as_array().into_iter().flatten().chain([&schema["const"]]);
        keywords.find(|keyword| **keyword == plain).cloned()
    } else if has_type("boolean") || schema["const"].is_boolean() {
        scalars::yes_or_no(&text).ok().map(Value::from)
    } else if has_type("integer") {
        text.parse::<u32>().ok().map(Value::from)
    } else if has_type("number") {
        scalars::watts(&text).ok().map(Value::from)
    } else {
        is_amount_or_date(&text).then(|| text.into())
    }
}

fn is_amount_or_date(text: &str) -> bool {
    text == "0"
        || text.strip_suffix('%').is_some_and(|number| number.trim().parse::<u8>().is_ok())
        || scalars::size(text).is_ok()
        || scalars::bandwidth(text).is_ok()
        || scalars::except(text).is_ok()
}
