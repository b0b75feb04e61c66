//! The keys `needs` and `serves` of a guest's rule: what guests provide to each other.

use std::fmt;
use std::ops::Deref;

use serde_json::json;
use spot_model::Vmid;
use spot_yaml::reader::{Located, Reader};
use spot_yaml::yaml::{Value, brief};

use super::frame::ParseContext;
use super::keys::Notation;
use super::notations::{STORAGE, named, vmid};
use super::patterns::{defined, one_or_more};
use super::scalars;
use crate::describe::Describe;

const NEEDS_HELP: &str =
    "write names or numbers of guests, or names of hosts, such as `[truenas, 105]`";
const SERVES_HELP: &str = "write the name of a storage as PVE shows it, or a list of them";

/// A guest as `needs:` names it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NeededGuest {
    Number(Vmid),
    Name(String),
}

impl NeededGuest {
    /// Whether this means the guest with this number and name.
    pub fn is(&self, vmid: Vmid, name: Option<&str>) -> bool {
        match self {
            NeededGuest::Number(number) => *number == vmid,
            NeededGuest::Name(needed) => name == Some(needed),
        }
    }
}

impl fmt::Display for NeededGuest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NeededGuest::Number(vmid) => vmid.fmt(f),
            NeededGuest::Name(name) => name.fmt(f),
        }
    }
}

impl Describe for Vec<NeededGuest> {
    fn describe(&self) -> String {
        self.iter().map(NeededGuest::to_string).collect::<Vec<_>>().describe()
    }
}

pub(super) const NEEDED_GUESTS: Notation<Vec<NeededGuest>> = Notation {
    schema: || one_or_more(json!({"anyOf": [vmid(), defined("guest")]})),
    read: |reader, at, ctx| distinct_items(reader, at, ctx, NEEDS_HELP, needed_guest),
};

pub(super) const SERVED_STORAGES: Notation<Served<String>> = Notation {
    schema: || json!({"anyOf": [one_or_more((STORAGE.schema)()), {"const": []}]}),
    read: |reader, at, ctx| match &at.node.value {
        Value::List(items) if items.is_empty() => Some(Vec::new().into()),
        _ => distinct_items(reader, at, ctx, SERVES_HELP, STORAGE.read).map(Served::from),
    },
};

/// The items of a `serves`. An empty list says more than a missing key: `spot` then does not take
/// that host or guest for the server of any storage.
#[derive(Clone, Debug, PartialEq)]
pub struct Served<T>(Option<Vec<T>>);

impl<T> Served<T> {
    pub const NOT_GIVEN: Served<T> = Served(None);

    /// Whether the policy says `serves: []`.
    pub fn is_nothing(&self) -> bool {
        self.0.as_ref().is_some_and(Vec::is_empty)
    }
}

impl<T> From<Vec<T>> for Served<T> {
    fn from(items: Vec<T>) -> Served<T> {
        Served(Some(items))
    }
}

impl<T> Deref for Served<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        self.0.as_deref().unwrap_or_default()
    }
}

impl<'a, T> IntoIterator for &'a Served<T> {
    type Item = &'a T;
    type IntoIter = std::slice::Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<T> Describe for Served<T>
where
    Vec<T>: Describe,
{
    fn describe(&self) -> String {
        if self.is_nothing() { "[]".to_owned() } else { self.0.describe() }
    }
}

/// One value, or a list of values that is not empty.
fn distinct_items<T: PartialEq + fmt::Display>(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    ctx: &mut ParseContext,
    help: &str,
    read_item: fn(&mut Reader<'_>, &Located<'_>, &mut ParseContext) -> Option<T>,
) -> Option<Vec<T>> {
    const MOST_ITEMS: usize = 100;
    let items = reader.list_or_one(at, help)?;
    if items.is_empty() && matches!(at.node.value, Value::List(_)) {
        reader.error(&at.place(), "this list is empty", help);
    } else if items.len() > MOST_ITEMS {
        let message = format!("this list has more than {MOST_ITEMS} items");
        reader.error(&at.place(), message, "name only what is really needed");
        return None;
    }

    let mut values = Vec::new();
    for item in &items {
        let Some(value) = read_item(reader, item, ctx) else { continue };
        if values.contains(&value) {
            let message = format!("{} is given twice", brief(&value.to_string()));
            reader.warning(&item.place(), message, "keep one of them");
        } else {
            values.push(value);
        }
    }

    Some(values)
}

fn needed_guest(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    _: &mut ParseContext,
) -> Option<NeededGuest> {
    let word = reader.word(at, NEEDS_HELP)?;
    if word.trim().bytes().all(|byte| byte.is_ascii_digit()) {
        return reader.value(at, NEEDS_HELP, scalars::vmid).map(NeededGuest::Number);
    }
    if word.contains('*') {
        reader.error(&at.place(), "`needs` takes no patterns with `*`", NEEDS_HELP);
        return None;
    }
    named(reader, at, "name", "-.", NEEDS_HELP).map(NeededGuest::Name)
}
