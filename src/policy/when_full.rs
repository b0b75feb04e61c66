//! The `when_full` section of a policy: hosts that are on while others have no room left.

use std::time::Duration;

use serde_json::json;
use spot_messages::length;
use spot_model::HostName;
use spot_yaml::yaml::brief;

use super::keys::{Notation, Section, section, value};
use super::notations::{HOSTS, SOME_LENGTH};
use super::patterns::{FULL_SHARE, with};
use super::scalars::{self, ValueError};
use crate::describe::Describe;

const HELP: &str = "write `{ hosts: [host1], memory: 85%, cpu: 80%, for: 5m }`";

/// Even an idle host may use up to this share.
const LEAST_PERCENT: u32 = 20;
const MOST_PERCENT: u32 = 95;

section! {
    /// These hosts count as full when all of them that are on reach a limit, for memory or CPU.
    pub struct WhenFull {
        /// The hosts to watch. The policy wakes its own hosts only when every watched host that is
        /// on is full.
        "hosts" hosts: Vec<HostName> = HOSTS, Vec::new(), needs HELP;
        /// The memory usage at which a host counts as full.
        "memory" memory_percent: Option<u32> = PERCENT, None;
        /// The CPU usage at which a host counts as full.
        "cpu" cpu_percent: Option<u32> = PERCENT, None;
        /// How long the watched hosts must be full; shorter bursts of load wake no host.
        "for" lasts: Duration = SOME_LENGTH, Duration::from_mins(5);
    }
}

impl WhenFull {
    /// `85 % of memory or 80 % of the processors for 5 min`
    pub fn limits(&self) -> String {
        let share =
            |percent: Option<u32>, of| percent.map(|percent| format!("{percent} % of {of}"));
        let shares =
            [share(self.memory_percent, "memory"), share(self.cpu_percent, "the processors")];
        let shares: Vec<String> = shares.into_iter().flatten().collect();
        format!("{} for {}", shares.join(" or "), length(self.lasts))
    }
}

impl Describe for WhenFull {
    fn describe(&self) -> String {
        format!("{} use {}", self.hosts.describe(), self.limits())
    }
}

pub(super) const WHEN_FULL: Notation<WhenFull> = Notation {
    schema: || {
        let either = json!([{"required": ["memory"]}, {"required": ["cpu"]}]);
        with(WhenFull::schema(), "anyOf", either)
    },
    read: |reader, at, ctx| {
        let fields = reader.fields(at, WhenFull::KEYS)?;
        let full = WhenFull::take(reader, &fields, ctx);
        if !fields.has_or_misspells("memory") && !fields.has_or_misspells("cpu") {
            reader.error(&fields.place(), "no limit says when the hosts are full", HELP);
        }
        Some(full)
    },
};

const PERCENT: Notation<u32> =
    value!(json!({"type": "string", "pattern": FULL_SHARE}), HELP, percent);

fn percent(text: &str) -> Result<u32, ValueError> {
    text.trim()
        .strip_suffix('%')
        .and_then(|number| scalars::whole(number.trim(), LEAST_PERCENT, MOST_PERCENT).ok())
        .ok_or_else(|| ValueError {
            message: format!("`{}` is not a share at which a host is full", brief(text)),
            help: format!("write {LEAST_PERCENT} to {MOST_PERCENT} percent, such as `85%`"),
        })
}
