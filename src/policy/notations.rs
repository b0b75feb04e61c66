//! Notations that several sections of a policy share.

use std::time::Duration;

use serde_json::{Value, json};
use spot_model::HostName;
use spot_yaml::reader::{Located, Reader};
use spot_yaml::yaml::{self, brief};

use super::frame::ParseContext;
use super::keys::{Notation, Section, nested};
use super::patterns::{defined, one_or_more};
use super::scalars;
use crate::describe::Keyword;

pub(super) const FLAG: Notation<bool> =
    Notation { schema: || json!({"type": "boolean"}), read: |reader, at, _| reader.yes_or_no(at) };

pub(super) const LENGTH: Notation<Duration> =
    Notation { schema: || defined("length"), read: |reader, at, _| reader.duration(at) };

/// Above zero.
pub(super) const SOME_LENGTH: Notation<Duration> = Notation {
    schema: || defined("some_length"),
    read: |reader, at, _| reader.positive_duration(at),
};

pub(super) const HOSTS: Notation<Vec<HostName>> =
    Notation { schema: || one_or_more(defined("host")), read: hosts };

/// The name of a storage in PVE.
pub(super) const STORAGE: Notation<String> = Notation {
    schema: || defined("storage"),
    read: |reader, at, _| {
        named(reader, at, "storage", "_-.", "write the storage's name as PVE shows it")
    },
};

/// A name in PVE, with a warning if PVE would not accept it.
pub(super) fn named(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    what: &str,
    signs: &str,
    help: &str,
) -> Option<String> {
    let text = reader.word(at, help)?.trim();
    reader.warn_of_name(at, what, signs, help);
    Some(text.to_owned())
}

pub(super) fn word<T: Keyword>() -> Notation<T> {
    Notation {
        schema: || json!({"enum": T::WORDS.iter().map(|(word, _)| *word).collect::<Vec<_>>()}),
        read: |reader, at, _| reader.one_of(at, T::WORDS),
    }
}

pub(super) fn section<S: Section>() -> Notation<S> {
    Notation { schema: S::schema, read: nested }
}

/// PVE's limits for guest numbers.
pub(super) fn vmid() -> Value {
    json!({"type": "integer", "minimum": scalars::VMIDS.start(), "maximum": scalars::VMIDS.end()})
}

/// A list of host names without duplicates.
fn hosts(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    ctx: &mut ParseContext,
) -> Option<Vec<HostName>> {
    const HELP: &str = "write a list of hosts such as `[host3, host2]`";
    let items = reader.list_or_one(at, HELP)?;
    if items.is_empty() && matches!(at.node.value, yaml::Value::List(_)) {
        reader.error(&at.place(), "no host is named", HELP);
    }

    let mut names: Vec<HostName> = Vec::new();
    for item in items {
        let Some(name) = reader.word(&item, HELP).map(|name| HostName::new(brief(name))) else {
            continue;
        };
        // Only the first names are compared, because real lists are short; unknown names are
        // reported later.
        if names.iter().take(300).any(|earlier| *earlier == name) {
            reader.warning(&item.place(), format!("{name} is given twice"), "keep one of them");
        } else {
            ctx.placed.hosts.push((name.clone(), item.place()));
            names.push(name);
        }
    }

    Some(names)
}
