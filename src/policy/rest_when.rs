//! `rest_when` of a policy: a condition alone, or with a delay and what it overrides.

use std::time::Duration;

use serde_json::json;
use spot_yaml::yaml::Value;

use super::condition::{CONDITION, Condition};
use super::guests::{MATCH, Match};
use super::keys::{Notation, Section, nested, section};
use super::notations::{FLAG, SOME_LENGTH};
use crate::describe::Describe;

/// No battery lasts longer, and a signal's earlier values are kept for this long at most.
const LONGEST_DELAY: Duration = Duration::from_hours(12);

section! {
    /// The long form.
    struct Written {
        /// The condition.
        "is" is: Option<Condition> = CONDITION, None, needs "write `is: \"mains = battery\"`";
        /// The condition must have been true for this long; a shorter outage changes nothing.
        "for" lasts: Option<Duration> = SOME_LENGTH, None;
        /// While the condition is true, even a request from `spot up` does not keep a host on, and a
        /// new `spot up` is refused.
        "over_leases" over_leases: bool = FLAG, false;
        /// Use this instead of `hosts` to shut these guests down while the condition is true, and
        /// start them again afterwards. Select them with the same keys as in `match`.
        "guests" guests: Option<Match> = MATCH, None;
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct RestWhen {
    pub is: Condition,
    pub over_leases: bool,
    pub guests: Option<Match>,
}

impl Describe for RestWhen {
    const NONE: &'static str = "nothing";

    fn describe(&self) -> String {
        let guests = self
            .guests
            .as_ref()
            .map(super::preview::guests_matching)
            .map_or(String::new(), |guests| format!(" for {guests}"));
        format!(
            "{}{guests}{}",
            self.is.describe(),
            if self.over_leases { ", also during requests" } else { "" }
        )
    }
}

pub(super) const REST_WHEN: Notation<RestWhen> = Notation {
    schema: || json!({"anyOf": [(CONDITION.schema)(), Written::schema()]}),
    read: |reader, at, ctx| {
        if !matches!(at.node.value, Value::Map(_)) {
            let is = (CONDITION.read)(reader, at, ctx)?;
            return Some(RestWhen { is, over_leases: false, guests: None });
        }

        let Written { is, lasts, over_leases, guests } = nested(reader, at, ctx)?;
        if lasts > Some(LONGEST_DELAY) {
            reader.error(&at.place(), "`for` is longer than 12 h", "write a shorter time");
        }
        Some(RestWhen { is: is?.lasting(lasts), over_leases, guests })
    },
};
