//! Stories: events in a home, and the outcome that `spot` must reach. Users can write their own and
//! play them: `spot demo --story FILE`.
//!
//! The real service and the real client play a story against the simulated cluster, on a clock that
//! leaps. Only outcomes are checked: which hosts are on, where guests run, which notices the owner
//! got. A story therefore stays valid when `spot` changes its sentences or its way to decide.
//!
//! ```yaml
//! # The comment at the top tells the story.
//! home: reference                  # or stock, pair, equals, or a bundle with real names
//! guests:                          # merged into the home, as are hosts, storages and backups
//!   - { vmid: 130, kind: vm, host: host2, tags: [office], disks: [{ storage: nas }] }
//! policy:                          # as in a policy file
//!   timezone: Europe/Berlin
//!   hosts:
//!     host1: { tier: low }
//!     host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
//!   guests:
//!     - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
//!   policies:
//!     - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
//! settings:                        # of spot.yaml: mode, here (by default the first host), doors
//!   doors: { llm: { guest: 130, idle: 20m } }
//!   signals: { builds: 0 }         # the first value of each
//! begins: Mon 07:30                # a weekday and local time, by a correct clock
//! events:
//!   - { at: "Mon 16:00", press: host2 }          # an event in the home: see simulated::Event
//!   - { at: "Mon 20:00", up: host2, for: 1h, by: anna, because: a film }    # a request to spot
//!   - { at: "Mon 20:10", up: 130, for: 1h, by: anna, yes: true }      # confirms questions
//!   - { at: "Mon 23:00", policy: { migrations: { per_host: 1 } } }    # replaces these keys
//!   - { at: "Tue 03:00", service_down: 5m }
//!   - { at: "Tue 08:30", door: llm }             # one request at a door of the settings
//!   - { at: "Tue 08:35", signal: { builds: 3 } } # null: unreadable; a list: one a minute
//! ends: Tue 09:00                  # a week later: Tue 09:00 +1w
//! expect:                          # at one moment, or during a period
//!   - { at: "Mon 08:15", on: [host2], running: { 130: host2 } }
//!   - { from: "Mon 23:00", until: "Tue 07:45", off: [host2], stopped: [130] }
//!   - { at: "Tue 08:15", running: [130], or: told }
//!   - { on_for: { host2: { at_least: 10h, at_most: 16h } } }     # also: backed_up, warned
//!   - { at_most: { moves: 0, shutdowns: 3, notices: 1, seconds_without_quorum: 0 }, of: [130] }
//! ```

pub mod copy;
mod expect;
mod format;
mod host_hooks;
mod judge;
mod machines;
pub mod play;
mod record;
mod times;
mod truth;
mod use_watch;
mod warnings;

use std::collections::BTreeMap;

pub use format::{BundleLoader, ParsedStory, Story};
use jiff::Timestamp;
pub use judge::{Verdict, judge};
pub use machines::with_machines;
pub use play::block_on_local;
pub use record::{LogLine, Recording, STRIDE, record, record_beside};
use serde_json::{Map, Value};
use spot_model::{Door, Here};
use spot_planner::ledger::Entry;
use spot_policy::Policy;
pub use times::StoryCalendar;
pub use truth::{GroundTruth, GuestTruth, TruthRow};
pub use warnings::{unexpected_warnings, unreported_backup_failure, vacuous_expectations};

/// A home read from a bundle.
pub struct BundledHome {
    /// In the format of a world file.
    pub world: Value,
    /// All its policy files merged into one.
    pub policy: Map<String, Value>,
    pub here: Here,
    /// When it was written; the story plays in the days that follow.
    pub at: Timestamp,
    pub doors: BTreeMap<String, Door>,
    pub initial_entries: InitialEntries,
}

/// The entries of a home's journal, as if written at the given time.
pub type InitialEntries = Box<dyn Fn(&Policy, Timestamp) -> Vec<Entry>>;

/// For callers that cannot read bundles.
pub fn no_bundles(_name: &str) -> Result<BundledHome, String> {
    Err("no bundle can be read here".into())
}

#[cfg(test)]
mod released;
#[cfg(test)]
mod tests;
