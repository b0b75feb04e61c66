//! What the owner wants of the cluster: a [`Policy`], valid by construction.
//!
//! Only [`text::read`] creates a policy, and it reports every fault of every file at once, with its
//! place and a remedy. So every `Policy` is consistent: each host named in a rule exists, no `low`
//! host has a window, every window opens at some time, every duration is positive.
//!
//! **Does not know:** what is running now, or how any host is reached.

mod accept;
pub mod backups;
pub mod calendar;
mod carets;
#[cfg(test)]
mod cases;
mod circles;
mod cluster;
pub mod condition;
pub mod crontab;
mod cross_checks;
mod describe;
mod dialects;
mod frame;
mod guessed_keys;
mod guests;
mod hosts;
mod hours;
mod in_use;
mod keys;
mod matching;
mod needs;
mod notations;
mod outlook;
mod patterns;
pub mod preview;
mod rest_when;
mod rule_words;
mod rules;
pub mod scalars;
pub mod schema;
pub mod stretches;
pub mod text;
mod upkeep_backups;
pub mod votes;
mod when_full;
mod window_cache;
mod windows;
mod written_rule;
pub mod zones;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub use accept::AcceptedProblem;
use calendar::Opening;
pub use cluster::{Migrations, QuorumPolicy};
pub use condition::Condition;
pub use guests::{GuestRule, Match, STAYS_AFTER_GUEST};
pub use hosts::{HostSettings, Idle, LONGEST_LEASE, PowerModel, WakeHints, Watts};
pub use in_use::{BytesPerSecond, InUse, Threshold, UseSettings};
use jiff::Timestamp;
use jiff::tz::TimeZone;
pub use matching::Matcher;
pub use needs::NeededGuest;
pub use outlook::SHORT_STAY;
pub use rest_when::RestWhen;
pub use rules::{ForBackups, Rule};
use spot_model::{BackupRun, GuestKind, HostName, ObservedGuest, Vmid};
pub use when_full::WhenFull;
pub use written_rule::WrittenRule;

/// The tag in PVE for which the setup writes a rule that shuts a guest down with its host.
pub const STOP_TAG: &str = "spot-stop";

/// The validated contents of all policy files.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Policy {
    pub hosts: BTreeMap<HostName, HostSettings>,
    pub guests: Vec<GuestRule>,
    pub rules: Vec<Rule>,
    /// The rules that `upkeep` implies. No file has them.
    pub upkeep_backups: Vec<Rule>,
    pub quorum: QuorumPolicy,
    pub migrations: Migrations,
    pub accepted: Vec<AcceptedProblem>,
    pub zone: Option<TimeZone>,
    pub rule_files: RuleFiles,
}

/// The file in which each named policy stands.
#[derive(Clone, Debug, Default)]
pub struct RuleFiles(pub BTreeMap<String, String>);

/// Moving a policy into another file changes nothing.
impl PartialEq for RuleFiles {
    fn eq(&self, _: &RuleFiles) -> bool {
        true
    }
}

impl Policy {
    pub fn hosts(&self) -> &BTreeMap<HostName, HostSettings> {
        &self.hosts
    }

    pub fn host(&self, name: &HostName) -> Option<&HostSettings> {
        self.hosts.get(name)
    }

    pub fn guest_rules(&self) -> &[GuestRule] {
        &self.guests
    }

    pub fn rules(&self) -> &[Rule] {
        &self.rules
    }

    pub fn quorum(&self) -> &QuorumPolicy {
        &self.quorum
    }

    /// Whether it says where the server of the QDevice runs.
    pub fn locates_qnetd(&self) -> bool {
        self.quorum().qnetd.is_some()
            || self.hosts().values().any(|host| host.serves.contains(&Serves::Qnetd))
    }

    pub fn migrations(&self) -> &Migrations {
        &self.migrations
    }

    /// The owner's time zone: the first one in the files.
    pub fn zone(&self) -> Option<&TimeZone> {
        self.zone.as_ref()
    }

    /// Among the open windows of `host`, the one that closes last, with its rule's name. `backups`
    /// are PVE's runs, which alone open the windows of `for_backups`.
    pub fn opening(
        &self,
        host: &HostName,
        now: Timestamp,
        backups: &[BackupRun],
    ) -> Option<(&str, Opening)> {
        // An unknown close counts as later than any known one.
        self.open(host, now, backups).max_by_key(|(_, opening)| {
            (opening.closes.is_none(), opening.closes, Reverse(opening.opens))
        })
    }

    fn open(
        &self,
        host: &HostName,
        now: Timestamp,
        backups: &[BackupRun],
    ) -> impl Iterator<Item = (&str, Opening)> {
        self.scheduled(host, now, backups).map(|window| (window.policy, window.opening))
    }

    /// Every window open for `host` now, with its policy.
    pub fn scheduled(
        &self,
        host: &HostName,
        now: Timestamp,
        backups: &[BackupRun],
    ) -> impl Iterator<Item = ScheduledWindow<'_>> {
        let windows = self.unconditional_rules(host).filter_map(move |rule| {
            let opening = rule.open_at(now).0?;
            Some(ScheduledWindow { policy: &rule.name, opening, for_backups: false })
        });
        let jobs = self.backups(host).filter_map(move |(policy, jobs)| {
            let opening = jobs.open_at(&BackupRun::needing(host, backups), now)?;
            Some(ScheduledWindow { policy, opening, for_backups: true })
        });
        windows.chain(jobs)
    }

    /// The next window of `host` after `after`, for each policy.
    pub fn upcoming_windows(
        &self,
        host: &HostName,
        after: Timestamp,
        backups: &[BackupRun],
    ) -> impl Iterator<Item = ScheduledWindow<'_>> {
        let windows = self.unconditional_rules(host).filter_map(move |rule| {
            let opening = rule.open_at(after).1?;
            Some(ScheduledWindow { policy: &rule.name, opening, for_backups: false })
        });
        let jobs = self.backups(host).filter_map(move |(policy, jobs)| {
            let opening = jobs.next_after(&BackupRun::needing(host, backups), after)?;
            Some(ScheduledWindow { policy, opening, for_backups: true })
        });
        windows.chain(jobs)
    }

    /// The next window of `host` that opens after `after`, with its rule's name.
    pub fn next_opening(
        &self,
        host: &HostName,
        after: Timestamp,
        backups: &[BackupRun],
    ) -> Option<(&str, Opening)> {
        let next = self
            .upcoming_windows(host, after, backups)
            .min_by_key(|window| window.opening.opens)?;
        Some((next.policy, next.opening))
    }

    /// The backups for which `host` is woken, by `for_backups` or by `upkeep`, with the name of each
    /// rule.
    pub fn backups(&self, host: &HostName) -> impl Iterator<Item = (&str, &ForBackups)> {
        self.rules_with_upkeep()
            .filter(move |rule| rule.hosts.contains(host))
            .filter_map(|rule| Some((rule.name.as_str(), rule.for_backups.as_ref()?)))
    }

    /// The `for_backups` that the owner has written for `host`.
    pub fn written_backups(&self, host: &HostName) -> impl Iterator<Item = &ForBackups> {
        self.rules_for(host).filter_map(|rule| rule.for_backups.as_ref())
    }

    /// Whether a `for_backups` has `host` on for every backup that goes to `storage`.
    pub fn is_on_for_backups(&self, host: &HostName, storage: &str) -> bool {
        self.written_backups(host).any(|wanted| wanted.storage == storage)
    }

    /// Every rule that keeps `host` on depending on a signal, provided that its own windows, if
    /// any, are open now.
    pub fn signalled(
        &self,
        host: &HostName,
        now: Timestamp,
    ) -> impl Iterator<Item = SignalRule<'_>> {
        self.rules_for(host).filter_map(move |rule| {
            let condition = rule.when.as_ref()?;
            let closes = match rule.run.as_slice() {
                [] => None,
                [_, ..] => rule.open_at(now).0?.closes,
            };
            Some(SignalRule { rule, condition, closes })
        })
    }

    /// The `rest_when` conditions of all rules for `host`.
    pub fn rest_conditions(&self, host: &HostName) -> impl Iterator<Item = (&Rule, &RestWhen)> {
        self.rules_for(host).filter_map(|rule| Some((rule, rule.rest_when.as_ref()?)))
    }

    /// The `rest_when` conditions of all rules for a guest.
    pub fn guest_rest_conditions(
        &self,
        guest: GuestTraits<'_>,
    ) -> impl Iterator<Item = (&Rule, &RestWhen)> {
        self.rules.iter().filter_map(|rule| Some((rule, rule.rest_when.as_ref()?))).filter(
            move |(_, rest)| rest.guests.as_ref().is_some_and(|matcher| matcher.applies(&guest)),
        )
    }

    pub fn conditions(&self) -> impl Iterator<Item = &Condition> {
        self.rules.iter().flat_map(Rule::conditions)
    }

    /// The conditions in the rules for guests. They count from the moment at which they hold, and
    /// only while their guest runs.
    pub fn guest_conditions(&self) -> impl Iterator<Item = &Condition> {
        self.guests.iter().flat_map(GuestRule::conditions)
    }

    /// The `when_full` settings of all rules for `host`.
    pub fn when_full_rules(&self, host: &HostName) -> impl Iterator<Item = &WhenFull> {
        self.rules_for(host).filter_map(|rule| rule.when_full.as_ref())
    }

    /// The `when_full` settings by which `host` counts as full.
    pub fn limits(&self, host: &HostName) -> impl Iterator<Item = &WhenFull> {
        self.rules
            .iter()
            .filter_map(|rule| rule.when_full.as_ref())
            .filter(move |when| when.hosts.contains(host))
    }

    /// The quiet hours of `host` that apply now; policies do not wake it during that time.
    pub fn quiet_now(&self, host: &HostName, now: Timestamp) -> Option<Opening> {
        stretches::open_at(&self.hosts.get(host)?.quiet, now)
    }

    /// All rules for `host`.
    fn rules_for(&self, host: &HostName) -> impl Iterator<Item = &Rule> {
        self.rules.iter().filter(move |rule| rule.hosts.contains(host))
    }

    /// All rules for `host` that do not depend on a signal.
    fn unconditional_rules(&self, host: &HostName) -> impl Iterator<Item = &Rule> {
        self.rules_for(host).filter(|rule| rule.when.is_none())
    }

    /// The position of a rule within this policy.
    pub fn rule_number(&self, rule: &GuestRule) -> usize {
        self.guests.element_offset(rule).unwrap_or(self.guests.len())
    }

    /// The first rule that matches a guest.
    pub fn guest_rule(&self, guest: &GuestTraits<'_>) -> Option<&GuestRule> {
        self.guests.iter().find(|rule| rule.matches.applies(guest))
    }

    /// Whether [`STOP_TAG`] is enough to have a guest shut down that no other rule matches.
    pub fn has_stop_tag_rule(&self) -> bool {
        self.guests
            .iter()
            .find(|rule| match &rule.matches {
                Match {
                    tag: Some(tag), vmids: None, name: None, pool: None, kind: None, ..
                } => tag.eq_ignore_ascii_case(STOP_TAG),
                _ => false,
            })
            .is_some_and(|rule| rule.otherwise.shuts_down())
    }

    /// An index that finds the rules of many guests quickly.
    pub fn matcher(&self) -> Matcher<'_> {
        Matcher::new(&self.guests)
    }
}

/// A window of a host, with its policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScheduledWindow<'a> {
    pub policy: &'a str,
    pub opening: Opening,
    /// Whether it is for PVE's backup jobs.
    pub for_backups: bool,
}

/// A rule that keeps a host on depending on a signal.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SignalRule<'a> {
    pub rule: &'a Rule,
    pub condition: &'a Condition,
    /// When the rule's own window closes, if it has any.
    pub closes: Option<Timestamp>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum WakeAhead {
    /// Based on measured boot and migration times.
    Auto,
    By(Duration),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemoryReserve {
    /// A percentage of the host's total memory.
    Percent(u32),
    Bytes(u64),
}

/// Activities that keep a host on by default; each can be disabled under `inhibit`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Inhibitor {
    /// A backup to or from it, running or due soon.
    Backups,
    /// A replication to or from it.
    Replication,
    /// Any running task on it that `spot` did not start.
    Tasks,
    /// A lock on one of its guests.
    Locks,
    /// A Ceph monitor or OSD that is still needed.
    Ceph,
    /// A service of PVE's HA manager.
    Ha,
    /// A guest tagged `spot-stay`.
    StayTag,
    /// A scrub or resilver of one of its ZFS pools.
    Zfs,
    /// A person who is logged in to it.
    Logins,
    /// What it sends besides its guests, such as a film from a share of its own.
    Traffic,
}

impl Inhibitor {
    /// Every inhibitor by its key.
    pub const ALL: &[(&str, Inhibitor)] = &[
        ("backups", Inhibitor::Backups),
        ("replication", Inhibitor::Replication),
        ("tasks", Inhibitor::Tasks),
        ("locks", Inhibitor::Locks),
        ("ceph", Inhibitor::Ceph),
        ("ha", Inhibitor::Ha),
        ("stay_tag", Inhibitor::StayTag),
        ("zfs", Inhibitor::Zfs),
        ("logins", Inhibitor::Logins),
        ("traffic", Inhibitor::Traffic),
    ];
}

#[derive(Clone, Debug, PartialEq)]
pub enum Serves {
    /// A storage used by other hosts; busy while guests use it or backups are written to it.
    Storage { name: String, busy_when: BusyWhen },
    /// The QDevice's server runs on this host.
    Qnetd,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BusyWhen {
    Guests,
    Backups,
}

/// The properties of a guest that rules match.
#[derive(Clone, Copy, Debug)]
pub struct GuestTraits<'a> {
    pub vmid: Vmid,
    pub kind: GuestKind,
    pub name: Option<&'a str>,
    pub tags: &'a BTreeSet<String>,
    pub pool: Option<&'a str>,
}

impl<'a> GuestTraits<'a> {
    /// The properties of a guest as PVE lists it now.
    pub fn of(vmid: Vmid, guest: &'a ObservedGuest) -> GuestTraits<'a> {
        let name = guest.name.as_deref();
        GuestTraits { vmid, kind: guest.kind, name, tags: &guest.tags, pool: guest.pool.as_deref() }
    }

    /// Falls back on the guest's last known name if PVE has dropped it.
    pub fn or_known_name(self, known: impl FnOnce() -> Option<&'a str>) -> GuestTraits<'a> {
        GuestTraits { name: self.name.or_else(known), ..self }
    }
}

impl Match {
    pub fn applies(&self, guest: &GuestTraits<'_>) -> bool {
        let vmid = self.vmids.as_ref().is_none_or(|vmids| vmids.contains(&guest.vmid));
        // PVE stores tags in lower case unless configured otherwise.
        let tagged =
            |tag: &String| guest.tags.iter().any(|guest_tag| guest_tag.eq_ignore_ascii_case(tag));
        let tag = self.tag.as_ref().is_none_or(tagged);
        let name = self
            .name
            .as_ref()
            .is_none_or(|pattern| guest.name.is_some_and(|name| matches_pattern(pattern, name)));
        let pool = self.pool.as_deref().is_none_or(|pool| guest.pool == Some(pool));
        let kind = self.kind.is_none_or(|kind| guest.kind == kind);

        vmid && tag && name && pool && kind
    }
}

/// Whether `name` matches `pattern`, in which `*` matches any characters.
pub fn matches_pattern(pattern: &str, name: &str) -> bool {
    // No name contains NUL, so this turns the wildcard for a single character off.
    wildmatch::WildMatchPattern::<'*', '\0'>::new(pattern).matches(name)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Otherwise {
    /// To any host that is on and suitable.
    Migrate,
    /// Suspend to disk; `or` applies if PVE does not support that for the guest.
    Hibernate {
        or: OrElse,
    },
    ShutDown,
    KeepAwake,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OrElse {
    Migrate,
    ShutDown,
    KeepAwake,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LocalDisks {
    /// Migrate only to a replication target.
    Replicated,
    Move,
    Stay,
}

/// Where the QDevice's server runs, unless it is on a host (`serves: [{ qnetd: true }]`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Qnetd {
    /// On a machine outside the cluster.
    Outside,
    Guest(Vmid),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EvidencePolicy {
    Runtime,
    /// Uses only the votes in corosync.conf: less reliable, and mentioned in every message.
    Configured,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rescue {
    Wake,
    Tell,
}

impl Otherwise {
    /// Whether a guest that cannot migrate may be stopped in some way.
    pub fn interrupts(self) -> bool {
        self.hibernates() || self.shuts_down()
    }

    pub fn hibernates(self) -> bool {
        matches!(self, Otherwise::Hibernate { .. })
    }

    pub fn shuts_down(self) -> bool {
        matches!(self, Otherwise::ShutDown | Otherwise::Hibernate { or: OrElse::ShutDown })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_star_matches_any_characters() {
        for (pattern, name, fits) in [
            ("web-*", "web-1", true),
            ("web-*", "web", false),
            ("*", "", true),
            ("*a*b", "xayab", true),
            ("a*b", "acb-", false),
            ("nas", "nas", true),
        ] {
            assert_eq!(matches_pattern(pattern, name), fits, "{pattern} on {name}");
        }
    }

    #[test]
    fn adjacent_windows_are_shown_as_one() {
        let policy = text::must_read(
            r#"timezone: UTC
hosts:
  host1: { tier: low }
  host3:
    tier: high
    mac: "a8:a1:59:00:00:03"
    quiet: [{ from: 0 20 * * *, to: 0 0 * * * }, { from: 0 0 * * *, to: 0 6 * * * }]
policies:
  - name: shifts
    hosts: [host3]
    run: [{ from: 0 8 * * *, for: 4h }, { from: 0 12 * * *, for: 4h }]
"#,
        );
        let at = |time: &str| format!("2026-11-2{time}:00Z").parse::<Timestamp>().unwrap();
        let host = HostName::from("host3");

        let quiet = Opening { opens: at("3T20:00"), closes: Some(at("4T06:00")) };
        assert_eq!(policy.quiet_now(&host, at("3T22:00")), Some(quiet));

        let shifts = Opening { opens: at("4T08:00"), closes: Some(at("4T16:00")) };
        assert_eq!(policy.opening(&host, at("4T09:00"), &[]), Some(("shifts", shifts)));

        // A window that only continues the open one is not the next one.
        let next = policy.next_opening(&host, at("4T09:00"), &[]).unwrap().1;
        assert_eq!(next.opens, at("5T08:00"));
    }
}
