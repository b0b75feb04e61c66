//! One row for each key of a policy file: its name, notation, default and meaning.
//!
//! [`section!`] turns such rows into a struct. From the same rows follow its reader, the schema for
//! editors, what a support bundle keeps, the sentences about a changed policy, and the tables of
//! `docs/reference/policy.md`.

use serde_json::{Map, Value, json};
use spot_yaml::reader::{Fields, Located, Reader};

use super::frame::ParseContext;

/// How a value is written.
pub(super) struct Notation<T> {
    /// For editors. A bundle keeps names only where this refers to their definition.
    pub schema: fn() -> Value,
    pub read: fn(&mut Reader<'_>, &Located<'_>, &mut ParseContext) -> Option<T>,
}

/// The keys of one mapping, as a struct.
pub(super) trait Section: Default {
    const KEYS: &'static [&'static str];

    /// A mapping that allows only these keys.
    fn schema() -> Value;

    /// A faulty or missing value is replaced by its default, so that the checks that follow find
    /// only faults of their own. The fault itself prevents a policy.
    fn take(reader: &mut Reader<'_>, fields: &Fields<'_>, ctx: &mut ParseContext) -> Self;

    fn changes(&self, after: &Self) -> Vec<KeyChange>;

    /// Each key with its value, in the words of [`Describe`](crate::describe::Describe).
    fn values(&self) -> Vec<(&'static str, String)>;
}

/// A key with another value than before, in the words of [`Describe`](crate::describe::Describe).
pub(super) struct KeyChange {
    pub key: &'static str,
    pub from: String,
    pub to: String,
}

impl std::fmt::Display for KeyChange {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {} → {}", self.key, self.from, self.to)
    }
}

/// The parts of a row that go into the JSON Schema.
pub(super) struct KeyInfo {
    pub key: &'static str,
    pub help: &'static str,
    pub required: bool,
    pub schema: Value,
    pub default: String,
}

/// The schema of a mapping.
pub(super) fn mapping(rows: impl IntoIterator<Item = KeyInfo>) -> Value {
    let mut keys = Map::new();
    let mut needed = Vec::new();
    for KeyInfo { key, help, required, mut schema, default } in rows {
        schema["description"] = help.trim().into();
        if required {
            needed.push(key);
        } else if !["", "none", "nothing", "no host", "unlimited", "default"]
            .contains(&default.as_str())
        {
            schema["default"] = serde_json::from_str(&default).unwrap_or_else(|_| default.into());
        }
        keys.insert(key.to_owned(), schema);
    }

    json!({
        "type": "object", "required": needed, "additionalProperties": false, "properties": keys,
    })
}

/// A key's value; a missing one is an error if `needs` says what to write.
pub(super) fn find<'n>(
    reader: &mut Reader<'_>,
    fields: &Fields<'n>,
    key: &str,
    needs: &[&str],
) -> Option<Located<'n>> {
    match needs.first() {
        Some(help) => fields.need(reader, key, help),
        None => fields.get(reader, key),
    }
}

/// A nested mapping; `None` if anything in it is faulty.
pub(super) fn nested<S: Section>(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    ctx: &mut ParseContext,
) -> Option<S> {
    let before = reader.errors();
    let fields = reader.fields(at, S::KEYS)?;
    let section = S::take(reader, &fields, ctx);
    (reader.errors() == before).then_some(section)
}

/// A single value: its schema, what to write where there is none, and its parser.
macro_rules! value {
    ($schema:expr, $help:expr, $parse:expr $(,)?) => {
        $crate::keys::Notation {
            schema: || $schema,
            read: |reader, at, _| reader.value(at, $help, $parse),
        }
    };
}
pub(super) use value;

/// Each row: its meaning as a comment, its key, the field, the notation and the default. A key that
/// must be given `needs` what to write otherwise. Fields after a `+` are not in the file.
macro_rules! section {
    (
        $(#[doc = $about:literal])+
        $visibility:vis struct $name:ident $(: $derived:ident)? {
            $(
                $(#[doc = $help:literal])+
                $key:literal $field:ident: $type:ty = $notation:expr, $default:expr
                    $(, needs $needs:expr)?;
            )+
            $(+ $other:ident: $other_type:ty;)*
        }
    ) => {
        $(#[doc = $about])+
        #[derive(Clone, Debug, PartialEq $(, $derived)?)]
        $visibility struct $name {
            $($(#[doc = $help])+ pub $field: $type,)+
            $(pub $other: $other_type,)*
        }
        impl Default for $name {
            fn default() -> $name {
                $name { $($field: $default,)+ $($other: Default::default(),)* }
            }
        }
        impl $crate::keys::Section for $name {
            const KEYS: &'static [&'static str] = &[$($key),+];

            fn schema() -> serde_json::Value {
                let default = $name::default();
                $crate::keys::mapping([$($crate::keys::KeyInfo {
                    key: $key,
                    help: concat!($($help),+),
                    required: !<[&str]>::is_empty(&[$($needs)?]),
                    schema: ($notation.schema)(),
                    default: $crate::describe::Describe::describe(&default.$field),
                }),+])
            }

            fn take(
                reader: &mut spot_yaml::reader::Reader<'_>,
                fields: &spot_yaml::reader::Fields<'_>,
                ctx: &mut $crate::frame::ParseContext,
            ) -> $name {
                $(
                    let $field: $type =
                        $crate::keys::find(reader, fields, $key, &[$($needs)?])
                            .and_then(|at| ($notation.read)(reader, &at, ctx))
                            .map_or_else(|| $default, Into::into);
                )+
                $name { $($field,)+ $($other: Default::default(),)* }
            }

            fn changes(&self, after: &$name) -> Vec<$crate::keys::KeyChange> {
                let mut changes = Vec::new();
                $(if self.$field != after.$field {
                    let describe = $crate::describe::Describe::describe;
                    let from = describe(&self.$field);
                    let to = describe(&after.$field);
                    changes.push($crate::keys::KeyChange { key: $key, from, to });
                })+
                changes
            }

            fn values(&self) -> Vec<(&'static str, String)> {
                vec![$(($key, $crate::describe::Describe::describe(&self.$field))),+]
            }
        }
    };
}
pub(super) use section;
