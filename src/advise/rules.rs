//! The rules of guests that the proposal adds or changes: for the owner's choices, for `in_use`,
//! and for guests that others need.

use serde_yaml::{Mapping, Value};
use spot_messages::{list, phrase};
use spot_model::{GuestKind, HostName, Vmid};
use spot_planner::facts::usage::thresholds::Sign;
use spot_policy::Match;

use super::answers::{ChoiceKind, Mover};
use super::choices::{self, StuckGuest};
use super::dependencies::DeclaredNeeds;
use super::draft::{self, DraftEntry, single};
use super::home::Home;
use super::last_rule::LastRule;

/// A guest whose rule gets other keys.
struct ChangedRule {
    vmid: Vmid,
    /// Without `match`.
    keys: Mapping,
    /// The choice that the rule's comment describes; `None` for a guest on a host that stays on.
    choice: Option<ChoiceKind>,
    is_kept_for_vote: bool,
    /// The tag by which the owner has decided this guest. Removing it must end the new rule too.
    tag: Option<String>,
}

impl ChangedRule {
    fn comment(&self, home: &Home, guests: &[Vmid]) -> String {
        if self.is_kept_for_vote {
            vote_comment(home, guests)
        } else {
            comment(home, guests, self.choice)
        }
    }
}

/// All rules of the proposal, and a sentence for each value of the owner that is not carried over.
pub(super) fn proposed(
    home: &Home,
    stuck: &[StuckGuest],
    dependencies: &DeclaredNeeds,
    mover: Mover,
    last_rule: Option<LastRule>,
) -> (Vec<DraftEntry>, Vec<String>) {
    let mut rules = home.draft.guests.clone();
    let mut notes = Vec::new();
    let mut added: Vec<(Vec<Vmid>, ChangedRule)> = Vec::new();
    for vmid in home.uses.keys().copied() {
        let guest = stuck.iter().find(|guest| guest.vmid == vmid);
        let present = home.rule_keys(vmid);
        let mut keys = guest.map_or_else(|| present.clone(), |guest| keys_for(home, guest, mover));
        let is_caught = last_rule.is_some_and(|rule| rule.catches(home, vmid));
        if is_caught {
            shield_from_last_rule(home, vmid, guest, &mut keys);
        }
        add_dependencies(&mut keys, vmid, dependencies);

        // The last rule says the same.
        if is_caught && Value::Mapping(keys.clone()) == single("otherwise", "shutdown") {
            continue;
        }

        let was_kept_for_vote = home.is_kept_for_vote(vmid);
        let is_kept_for_vote = guest.map_or(was_kept_for_vote, |guest| guest.is_kept_for_vote);
        // A rule that the owner has confirmed loses the comment that leaves it open.
        let is_now_confirmed = was_kept_for_vote && !is_kept_for_vote;
        if keys == present && !is_now_confirmed {
            continue;
        }

        notes.extend(lost_values(home, vmid, &present, &keys));
        let keeps_choice = guest.is_none_or(|guest| guest.chosen == guest.present);
        // `serves` and `needs` must outlast the removal of the tag, so their rule is not tied to
        // it.
        let is_by_tag = keeps_choice && !keys.contains_key("serves") && !keys.contains_key("needs");
        let tag = if is_by_tag {
            home.rule(vmid).and_then(|rule| rule.matches.tag.clone())
        } else {
            None
        };
        let choice = guest.map(|guest| guest.chosen);
        let changed = ChangedRule { vmid, keys, choice, is_kept_for_vote, tag };

        match home.rule(vmid).map(|rule| (home.policy.rule_number(rule), &rule.matches)) {
            Some((number, matches))
                if is_edited_in_place(matches, keeps_choice) && matches.tag == changed.tag =>
            {
                rewrite(home, &mut rules[number], changed);
                continue;
            }
            Some((number, matches)) if names_only_numbers(matches) => {
                remove_guest_from_rule(home, &mut rules[number], vmid);
            }
            Some(_) | None => {}
        }

        let same_rule = added.iter_mut().find(|(_, other)| {
            (&other.keys, other.choice, &other.tag) == (&changed.keys, changed.choice, &changed.tag)
                && other.is_kept_for_vote == changed.is_kept_for_vote
        });
        match same_rule {
            Some((guests, _)) => guests.push(vmid),
            None => added.push((vec![vmid], changed)),
        }
    }

    // A rule without `match` has lost its last guest to `remove_guest_from_rule`.
    rules.retain(|rule| rule.keys.contains_key("match"));
    let added = added.into_iter().map(|(guests, changed)| {
        let comment = changed.comment(home, &guests);
        let mut entry = matching(&guests, changed.keys);
        if let Some(tag) = changed.tag {
            entry.keys["match"]["tag"] = tag.into();
        }
        entry.comment = comment;
        entry
    });
    (added.chain(rules).chain(last_rule.map(LastRule::entry)).collect(), notes)
}

/// Spells out what happens to a guest without a rule whose host may sleep, because the last rule
/// would otherwise shut it down. `guest` is `None` while it is on an always-on host.
fn shield_from_last_rule(home: &Home, vmid: Vmid, guest: Option<&StuckGuest>, keys: &mut Mapping) {
    let Some(host) = home.host_of(vmid).filter(|host| home.sleepers().contains(host)) else {
        return;
    };
    if keys.contains_key("otherwise") || keys.contains_key("prefer") {
        return;
    }

    if guest.is_none_or(|guest| guest.chosen == ChoiceKind::Move) {
        keys.insert("prefer".into(), way_there_and_back(host, guest));
    } else {
        keys.insert("otherwise".into(), "keep-awake".into());
    }
}

/// The `prefer` of a guest that leaves `host` while that sleeps, and returns.
fn way_there_and_back(host: &HostName, guest: Option<&StuckGuest>) -> Value {
    let target = guest.and_then(|guest| guest.live_target.as_ref());
    [host].into_iter().chain(target).map(HostName::as_str).collect()
}

/// A rule with these keys that matches the guests by their numbers.
pub(super) fn matching(guests: &[Vmid], keys: Mapping) -> DraftEntry {
    let mut entry = DraftEntry::new(String::new(), [("match", single("vmid", numbers(guests)))]);
    entry.keys.extend(keys);
    entry
}

fn numbers<'a>(guests: impl IntoIterator<Item = &'a Vmid>) -> Value {
    guests.into_iter().map(|vmid| vmid.0).collect()
}

fn names_only_numbers(matches: &Match) -> bool {
    matches.vmids.is_some()
        && *matches == Match { vmids: matches.vmids.clone(), ..Match::default() }
}

/// Whether a rule is for one guest alone, so that it is edited instead of getting a new one in
/// front of it. A rule that matches by name is edited only if the guest's choice stays the same.
fn is_edited_in_place(matches: &Match, keeps_choice: bool) -> bool {
    let one_number = matches.vmids.as_ref().is_some_and(|vmids| vmids.len() == 1);
    let one_name = matches.name.as_ref().is_some_and(|name| !name.contains('*'));
    one_number || (one_name && keeps_choice)
}

fn rewrite(home: &Home, rule: &mut DraftEntry, changed: ChangedRule) {
    if !rule.comment.is_empty() || changed.is_kept_for_vote {
        rule.comment = changed.comment(home, &[changed.vmid]);
    }
    rule.keys.retain(|key, _| key == "match");
    rule.keys.extend(changed.keys);
}

/// Takes a guest out of a rule for several. A rule that is left without guests loses its `match`.
fn remove_guest_from_rule(home: &Home, rule: &mut DraftEntry, vmid: Vmid) {
    let listed =
        rule.keys.get("match").map(|matches| draft::items(&matches["vmid"])).unwrap_or_default();
    let others: Vec<_> = listed
        .iter()
        .filter_map(|value| draft::name(value).parse().ok().map(Vmid))
        .filter(|other| *other != vmid)
        .collect();

    if others.is_empty() {
        rule.keys.shift_remove("match");
    } else {
        rule.keys.insert("match".into(), single("vmid", numbers(&others)));
    }

    if home.is_kept_for_vote(vmid) {
        rule.comment = vote_comment(home, &others);
    } else if !rule.comment.is_empty() {
        rule.comment = comment(home, &others, None);
    }
}

/// By this comment, a later advice knows that these guests are still to be decided.
fn vote_comment(home: &Home, guests: &[Vmid]) -> String {
    let names = list(guests.iter().map(|vmid| home.label(*vmid)));
    phrase!(ADVISE, "rule/keep_for_vote", names)
}

fn comment(home: &Home, guests: &[Vmid], choice: Option<ChoiceKind>) -> String {
    let names = list(guests.iter().map(|vmid| home.label(*vmid)));
    match choice {
        Some(ChoiceKind::Stop) => phrase!(ADVISE, "rule/stop", names, host = "its host"),
        Some(ChoiceKind::Move | ChoiceKind::Replicate | ChoiceKind::Restart) => {
            phrase!(ADVISE, "rule/move", names, host = "its host")
        }
        Some(ChoiceKind::MoveOnce) => phrase!(ADVISE, "rule/move_once", names),
        Some(ChoiceKind::Keep) => phrase!(ADVISE, "rule/keep", names),
        None => phrase!(ADVISE, "rule/for", names),
    }
}

/// The keys of a guest's present rule, changed for its choice and for its use.
fn keys_for(home: &Home, guest: &StuckGuest, mover: Mover) -> Mapping {
    let mut keys = home.rule_keys(guest.vmid);
    if guest.chosen != guest.present || guest.is_confirmed {
        apply_choice(home, guest, mover, &mut keys);
    }

    let is_container = home.findings.seen.guests[&guest.vmid].kind == GuestKind::Ct;
    let is_interrupted = match guest.chosen {
        ChoiceKind::Stop => true,
        ChoiceKind::Move | ChoiceKind::Replicate | ChoiceKind::Restart => is_container,
        ChoiceKind::MoveOnce => is_container && guest.is_moved_by_spot(mover),
        ChoiceKind::Keep => false,
    };
    let is_batch_work = home.rule(guest.vmid).is_some_and(|rule| rule.preemptible);
    // A plain `wait` was written before the history of the guest was known.
    let lacks_limits = keys.get("in_use").is_none_or(|value| value == "wait");
    let is_left_as_written =
        home.settled_hosts.contains(&guest.host) || home.is_usually_stopped(guest.vmid);
    let is_settled = guest.chosen == guest.present && is_left_as_written;

    if is_interrupted && !is_batch_work && lacks_limits && !is_settled {
        keys.extend(in_use(home, guest.vmid).map(|value| ("in_use".into(), value)));
    }
    keys
}

/// Changes the `keys` of a guest's rule so that the service does what is chosen for the guest.
pub(super) fn apply_choice(home: &Home, guest: &StuckGuest, mover: Mover, keys: &mut Mapping) {
    const KEEP_IT_IN_PLACE: [&str; 3] = ["pinned", "otherwise", "local_disks"];
    const LET_IT_MOVE: [&str; 3] = ["prefer", "restart", "local_disks"];
    let is_container = home.findings.seen.guests[&guest.vmid].kind == GuestKind::Ct;
    let moved_so_far = !matches!(guest.present, ChoiceKind::Stop | ChoiceKind::Keep);

    match guest.chosen {
        ChoiceKind::Stop | ChoiceKind::Keep => {
            if moved_so_far {
                remove(keys, &LET_IT_MOVE);
            }
            let stops = guest.chosen == ChoiceKind::Stop;
            keys.insert("otherwise".into(), if stops { "shutdown" } else { "keep-awake" }.into());
        }
        // Its present rule must not send it back.
        ChoiceKind::MoveOnce if mover == Mover::Hand => remove(keys, &["prefer"]),
        ChoiceKind::MoveOnce => {
            remove(keys, &KEEP_IT_IN_PLACE);
            let target: Vec<_> =
                choices::target(home).map(|host| host.as_str()).into_iter().collect();
            keys.insert("prefer".into(), target.into());
            keys.insert("otherwise".into(), "keep-awake".into());
            if is_container {
                keys.insert("restart".into(), true.into());
            }
            keys.insert("local_disks".into(), "move".into());
        }
        ChoiceKind::Move | ChoiceKind::Replicate | ChoiceKind::Restart => {
            remove(keys, &KEEP_IT_IN_PLACE);
            if guest.present == ChoiceKind::MoveOnce {
                remove(keys, &["prefer"]);
            }
            keys.entry("prefer".into()).or_insert(way_there_and_back(&guest.host, Some(guest)));
            if is_container {
                keys.insert("restart".into(), true.into());
            }

            let copies_disks = guest.chosen != ChoiceKind::Replicate
                && guest.chosen != guest.present
                && guest.live_target.is_none();
            if copies_disks && home.disk_bytes(guest.vmid) > 0 {
                keys.insert("local_disks".into(), "move".into());
            }
        }
    }
}

fn remove(keys: &mut Mapping, names: &[&str]) {
    keys.retain(|key, _| !names.iter().any(|name| key == name));
}

/// What the history says about `in_use` of a guest, as far as that differs from the defaults.
fn in_use(home: &Home, vmid: Vmid) -> Option<Value> {
    let usage = &home.uses[&vmid];
    if !home.has_history(vmid) || home.is_usually_stopped(vmid) {
        return None;
    }
    if usage.is_always_busy() {
        return Some("ignore".into());
    }

    let entry = |(sign, threshold): (Sign, u64)| {
        let (key, value) = sign.written(Some(threshold));
        (key.into(), value.into())
    };
    let keys: Mapping = usage.thresholds(&home.zone).into_iter().map(entry).collect();
    (!keys.is_empty()).then_some(Value::Mapping(keys))
}

/// Writes `serves` and `needs`, where they differ from what the present rule says.
fn add_dependencies(keys: &mut Mapping, vmid: Vmid, dependencies: &DeclaredNeeds) {
    let serves = dependencies.changed_serves.get(&vmid).map(|storages| match storages.as_slice() {
        [storage] => storage.as_str().into(),
        many => many.iter().map(String::as_str).collect(),
    });
    let needs = dependencies.changed_needs.get(&vmid).map(numbers);

    for (key, value) in [("serves", serves), ("needs", needs)] {
        let says_nothing = key == "serves" && dependencies.wrongly_found.contains(&vmid);
        match value {
            Some(Value::Sequence(items)) if items.is_empty() && !says_nothing => {
                keys.shift_remove(key);
            }
            Some(value) => {
                keys.insert(key.into(), value);
            }
            None => {}
        }
    }
}

/// A note that lists the values of a guest's rule that are removed or changed.
fn lost_values(home: &Home, vmid: Vmid, before: &Mapping, after: &Mapping) -> Option<String> {
    let lost = before
        .iter()
        .filter(|(key, value)| after.get(key) != Some(value))
        .map(|(key, value)| format!("`{}: {}`", draft::name(key), draft::flow(value)));
    let values = list(lost);
    if values.is_empty() {
        return None;
    }
    Some(format!("The rule of {} no longer has {values}.", home.label(vmid)))
}
