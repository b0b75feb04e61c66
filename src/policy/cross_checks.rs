//! Checks across all files: duplicate and unknown names, hosts that need no window, rules that
//! never match.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_model::{HostName, Mac, Tier};
use spot_yaml::diagnostic::Severity;
use spot_yaml::reader::{Position, nearest};

use super::circles::{self, first_circle};
use super::guests::GuestDraft;
use super::hosts::HostDraft;
use super::rules::RuleDraft;
use super::text::{Completeness, FileDraft, ParsedFile};
use super::{Condition, GuestRule, HostSettings, Match, Policy, Rule, outlook};

/// PVE recommends at most 32 nodes; eight times that is a mistake.
const MOST_HOSTS: usize = 256;

/// The maximum number of windows over all hosts; each is evaluated in every turn.
const MOST_WINDOWS: usize = 4_000;

/// Combines all files into one policy and adds the faults that only show then.
///
/// `files_missing` says that some file could not be read at all.
pub(super) fn together(
    files: &mut [ParsedFile<'_>],
    files_missing: bool,
    look_ahead_from: Option<Timestamp>,
) -> Policy {
    let is_incomplete = files_missing || files.iter().any(|file| file.known != Completeness::Whole);
    // A file of which nothing was read may describe any host.
    let is_any_unread =
        files_missing || files.iter().any(|file| file.known == Completeness::Nothing);

    let hosts = hosts_of_all(files);
    names_are_unique(files);
    if !is_incomplete {
        some_host_exists(files, &hosts);
        accepted_problems_can_occur(files, &hosts);
    }
    if !is_any_unread {
        names_are_known(files, &hosts);
    }
    low_hosts_need_no_window(files, &hosts);
    windows_are_within_limit(files);
    nothing_follows_any(files);
    needs_form_no_circle(files);
    helpers_take_guests(files);
    some_condition_wakes(files);

    let quorum = single_section(files, "quorum", |draft| draft.quorum.as_ref());
    let migrations = single_section(files, "migrations", |draft| draft.migrations.as_ref());
    let drafts = || files.iter().map(|file| &file.draft);
    let guests = drafts().flat_map(|draft| &draft.guests).map(|draft| draft.rule.clone());
    let rules = drafts().flat_map(|draft| &draft.rules).map(|draft| draft.rule.clone());
    let rule_files = files.iter().flat_map(|file| {
        file.draft
            .rules
            .iter()
            .map(|draft| (draft.rule.name.clone(), file.reader.file().to_owned()))
    });
    let policy = Policy {
        upkeep_backups: Vec::new(),
        rule_files: crate::RuleFiles(rule_files.collect()),
        guests: guests.collect(),
        rules: rules.collect(),
        quorum: quorum.unwrap_or_default(),
        migrations: migrations.unwrap_or_default(),
        accepted: drafts()
            .flat_map(|draft| &draft.accepted)
            .map(|(item, _)| item.clone())
            .collect(),
        zone: zone(files),
        hosts,
    };

    if let Some(now) = look_ahead_from {
        // A faulty or unread part may contain the window that wakes a host.
        let is_incomplete = is_incomplete
            || files
                .iter()
                .flat_map(|file| &file.reader.faults)
                .any(|fault| fault.severity == Severity::Error);
        let woken = outlook::check_windows(files, &policy, now);
        if !is_incomplete {
            outlook::preferred_hosts_wake_some_day(files, &policy, &woken);
        }
    }

    policy
}

/// The time zone of a file takes precedence over that of a single policy.
fn zone(files: &[ParsedFile<'_>]) -> Option<TimeZone> {
    let zones = || files.iter().flat_map(|file| &file.reader.zones);
    let whole = zones().find(|(_, place)| place.path == "timezone");
    whole.or_else(|| zones().next()).map(|(zone, _)| zone.clone())
}

/// All hosts by name. Duplicate names, nodes and MAC addresses are errors.
fn hosts_of_all(files: &mut [ParsedFile<'_>]) -> BTreeMap<HostName, HostSettings> {
    let mut hosts = BTreeMap::new();
    let mut nodes: BTreeMap<String, HostName> = BTreeMap::new();
    let mut macs: BTreeMap<Mac, HostName> = BTreeMap::new();
    let mut defined_in: BTreeMap<HostName, String> = BTreeMap::new();

    for ParsedFile { reader, draft, .. } in files {
        for HostDraft { name, place, host, node_place, macs: host_macs, .. } in &draft.hosts {
            if let Some(file) = defined_in.get(name) {
                let message = format!("{name} is described twice");
                reader.error(place, message, format!("keep one of them; the other is in {file}"));
                continue;
            }
            if hosts.len() == MOST_HOSTS {
                reader.error(
                    place,
                    format!("more than {MOST_HOSTS} hosts"),
                    "no cluster has so many",
                );
                return hosts;
            }

            if let Some(other) = nodes.insert(host.node.clone(), name.clone()) {
                let message = format!("{other} is the node `{}` already", host.node);
                reader.error(node_place, message, "write this host's own name in PVE under `node`");
            }
            for (mac, place) in host_macs {
                if let Some(other) = macs.insert(*mac, name.clone()) {
                    let message = format!("{mac} is {other}'s already");
                    reader.error(
                        place,
                        message,
                        "every network card has its own MAC address; check both",
                    );
                }
            }

            defined_in.insert(name.clone(), reader.file().to_owned());
            hosts.insert(name.clone(), host.clone());
        }
    }

    hosts
}

fn names_are_unique(files: &mut [ParsedFile<'_>]) {
    let mut first: BTreeMap<String, String> = BTreeMap::new();
    for ParsedFile { reader, draft, .. } in files {
        for RuleDraft { rule, name_place, .. } in &draft.rules {
            if rule.name.is_empty() {
                continue;
            }
            if let Some(other) = first.get(&rule.name) {
                let message = format!("there are two policies named `{}`", rule.name);
                let help = format!("rename one of them; the other is in {other}");
                reader.error(name_place, message, help);
            } else {
                let at = format!("{}:{}", reader.file(), reader.mark(name_place).line);
                first.insert(rule.name.clone(), at);
            }
        }
    }
}

fn some_host_exists(files: &mut [ParsedFile<'_>], hosts: &BTreeMap<HostName, HostSettings>) {
    if hosts.is_empty()
        && let Some(ParsedFile { reader, .. }) = files.first_mut()
    {
        let help = "write `hosts:` with each host's tier, such as `host1: { tier: low }`";
        reader.error(&Position { span: 0..0, path: String::new() }, "no host is described", help);
    }
}

/// Every host that a rule, a guest, a relay or `voters` refers to must be described in some file.
fn names_are_known(files: &mut [ParsedFile<'_>], hosts: &BTreeMap<HostName, HostSettings>) {
    // An invalid file may describe further hosts after the point where parsing stopped.
    let possible_hosts: BTreeSet<String> = files
        .iter()
        .filter(|file| file.known == Completeness::Part)
        .flat_map(|file| keys_in(file.reader.text()))
        .map(str::to_owned)
        .collect();

    for ParsedFile { reader, draft, .. } in files {
        let preferred = draft.guests.iter().flat_map(|guest| &guest.prefer);
        let wanted = draft.rules.iter().flat_map(|rule| rule.hosts.iter().chain(&rule.full));
        let relays = draft.hosts.iter().filter_map(|host| host.relay.as_ref());
        for (name, place) in preferred.chain(wanted).chain(relays).chain(&draft.voters) {
            if hosts.contains_key(name) || possible_hosts.contains(name.as_str()) || reader.full() {
                continue;
            }

            let near = nearest(name.as_str(), hosts.keys().map(HostName::as_str));
            let help = match near {
                _ if name.as_str().contains([',', ' ']) => {
                    let names: Vec<&str> =
                        name.as_str().split([',', ' ']).filter(|name| !name.is_empty()).collect();
                    format!("write a list: `[{}]`", names.join(", "))
                }
                Some(near) => format!("did you mean `{near}`?"),
                None => {
                    let known: Vec<&str> = hosts.keys().map(HostName::as_str).collect();
                    format!("describe it under `hosts`, or name one of these: {}", known.join(", "))
                }
            };
            reader.refuse(place, format!("no host is named `{name}`"), help);
        }
    }
}

fn accepted_problems_can_occur(
    files: &mut [ParsedFile<'_>],
    hosts: &BTreeMap<HostName, HostSettings>,
) {
    let hosts: Vec<_> = hosts.keys().map(HostName::as_str).collect();
    for ParsedFile { reader, draft, .. } in files {
        for (item, place) in &draft.accepted {
            if let Some((message, help)) = item.why_useless(&hosts) {
                reader.warning(place, message, help);
            }
        }
    }
}

/// All words before a colon in a text that cannot be parsed.
fn keys_in(text: &str) -> impl Iterator<Item = &str> {
    text.match_indices(':').map(|(colon, _)| {
        let before = text[..colon].trim_end_matches(['"', '\'', ' ']);
        let named = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
        &before[before.trim_end_matches(named).len()..]
    })
}

fn low_hosts_need_no_window(
    files: &mut [ParsedFile<'_>],
    hosts: &BTreeMap<HostName, HostSettings>,
) {
    for ParsedFile { reader, draft, .. } in files {
        for draft in &draft.rules {
            let (consequence, help) = if draft.rule.rest_when.is_some() {
                (
                    ", so `rest_when` cannot switch it off",
                    "remove it here; in an outage, `upsmon` shuts that host down",
                )
            } else {
                (
                    " and can have no window",
                    "remove it here, or give it the tier `medium` or `high`",
                )
            };

            for (name, place) in &draft.hosts {
                if hosts.get(name).is_some_and(|host| host.tier == Tier::Low) {
                    let message = format!("{name} is of tier low: it is always on{consequence}");
                    reader.error(place, message, help);
                }
            }
        }
    }
}

fn windows_are_within_limit(files: &mut [ParsedFile<'_>]) {
    let mut windows = 0;
    for ParsedFile { reader, draft, .. } in files {
        for RuleDraft { rule, name_place, .. } in &draft.rules {
            let before = windows;
            windows += rule.run.len() * rule.hosts.len();
            if before <= MOST_WINDOWS && windows > MOST_WINDOWS {
                let message = format!("more than {MOST_WINDOWS} windows, counted for every host");
                let help = "one cron expression can name many times: `0 8-18/2 * * Mon-Fri`";
                reader.error(name_place, message, help);
            }
        }
    }
}

/// Warns of guest rules that can never be the first to match.
fn nothing_follows_any(files: &mut [ParsedFile<'_>]) {
    let everything = Match { any: true, ..Match::default() };
    let mut seen: Vec<Match> = Vec::new();
    for ParsedFile { reader, draft, .. } in files {
        for GuestDraft { rule, place, .. } in &draft.guests {
            let blank = rule.matches == Match::default();
            if seen.contains(&everything) {
                let message = "the earlier rule `match: { any: true }` already matches every guest";
                reader.warning(place, message, "move that rule to the end, or remove this one");
            } else if !blank && seen.contains(&rule.matches) {
                let message = "a rule before it matches the same guests";
                reader.warning(place, message, "keep one of them: the first match wins");
            } else if seen.len() < 1_000 {
                seen.push(rule.matches.clone());
            }
        }
    }
}

/// Guests that need each other could never be started or stopped.
fn needs_form_no_circle(files: &mut [ParsedFile<'_>]) {
    let drafts: Vec<(usize, &GuestDraft)> = files
        .iter()
        .enumerate()
        .flat_map(|(number, file)| file.draft.guests.iter().map(move |draft| (number, draft)))
        .collect();
    let rules: Vec<&GuestRule> = drafts.iter().map(|(_, draft)| &draft.rule).collect();
    let Some((rule_number, circle)) = first_circle(&rules) else { return };

    let circle = circles::describe(&circle);
    let (file_number, draft) = drafts[rule_number];
    let place = draft.needs.as_ref().unwrap_or(&draft.place).clone();
    let help = "none of them could start first; remove one of these from its `needs`";
    files[file_number].reader.error(&place, format!("`needs` forms a circle: {circle}"), help);
}

/// Warns about hosts that are on while others are full but may not run any of their guests.
fn helpers_take_guests(files: &mut [ParsedFile<'_>]) {
    let rules: Vec<GuestRule> =
        files.iter().flat_map(|file| &file.draft.guests).map(|draft| draft.rule.clone()).collect();
    // A guest without a rule may go anywhere.
    let Some(last) = rules.iter().position(|rule| rule.matches.any) else { return };

    for ParsedFile { reader, draft, .. } in files {
        for RuleDraft { hosts, .. } in
            draft.rules.iter().filter(|draft| draft.rule.when_full.is_some())
        {
            for (host, place) in hosts {
                if !rules[..=last].iter().any(|rule| rule.may_run_on(host)) {
                    let message = format!("no guest may run on {host}, so it cannot help");
                    reader.warning(place, message, "name it under `prefer` of a guest rule");
                }
            }
        }
    }
}

/// Warns about a `when` that never wakes a host, because a `rest_when` pauses its schedule whenever
/// it holds.
fn some_condition_wakes(files: &mut [ParsedFile<'_>]) {
    // Real homes have a few; each is compared with every condition.
    let pauses: Vec<(Condition, Rule)> = files
        .iter()
        .flat_map(|file| &file.draft.rules)
        .filter_map(|draft| Some((draft.rule.rest_when.clone()?.is, draft.rule.clone())))
        .take(100)
        .collect();

    for ParsedFile { reader, draft, .. } in files {
        for RuleDraft { rule, when: place, .. } in &draft.rules {
            let Some((when, place)) = rule.when.as_ref().zip(place.as_ref()) else { continue };
            let shared_host =
                |other: &Rule| rule.hosts.iter().find(|host| other.hosts.contains(host));
            // A pause with a longer `for` begins only after the host was woken.
            let paused = pauses
                .iter()
                .filter(|(pause, _)| when.implies(pause) && pause.lasts <= when.lasts)
                .find_map(|(pause, other)| Some((pause, other, shared_host(other)?)));

            if let Some((pause, other, host)) = paused {
                let message = format!(
                    "whenever `{when}` holds, `{pause}` pauses it, so it never wakes {host}"
                );
                let help = if other.name == rule.name {
                    "correct one of the two".to_owned()
                } else {
                    format!("correct one of the two; `{pause}` is in the policy {}", other.name)
                };
                reader.warning(place, message, help);
            }
        }
    }
}

/// A section that may occur only once across all files.
fn single_section<T: Clone>(
    files: &mut [ParsedFile<'_>],
    key: &str,
    section: impl Fn(&FileDraft) -> Option<&(T, Position)>,
) -> Option<T> {
    let mut first: Option<(T, String)> = None;
    for ParsedFile { reader, draft, .. } in files {
        let Some((value, place)) = section(draft) else { continue };
        match &first {
            None => first = Some((value.clone(), reader.file().to_owned())),
            Some((_, file)) => {
                let message = format!("`{key}` is in two files");
                reader.error(place, message, format!("keep one of them; the other is in {file}"));
            }
        }
    }
    first.map(|(value, _)| value)
}
