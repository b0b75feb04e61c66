//! Tells the warnings that an edit has brought into the text of a policy from those it had before.

use spot_policy::Match;
use spot_policy::text::{Diagnostic, ParsedPolicy, SourceMark};

/// The rule that a warning is in. Its position is of no use, because it changes with other rules.
#[derive(PartialEq)]
enum Rule<'a> {
    Guests(&'a Match),
    Schedule(&'a str),
}

/// What stays the same about a warning when other lines are edited.
#[derive(PartialEq)]
struct Identity<'a> {
    rule: Option<Rule<'a>>,
    /// The keys that lead to it, without positions in lists.
    keys: Vec<&'a str>,
    /// The words of its message, without numbers, dates and times.
    words: Vec<&'a str>,
}

/// The warnings of `after` that `before` does not have. All are new if `before` is invalid.
pub fn new_warnings(before: &ParsedPolicy, after: &ParsedPolicy) -> Vec<Diagnostic> {
    if before.refused() {
        return after.faults.clone();
    }

    // Each old warning accounts for one at most, and first for one with the very same message.
    let mut new: Vec<_> =
        after.faults.iter().map(|fault| (identity(after, fault), fault)).collect();
    for old in &before.faults {
        let old_identity = identity(before, old);
        let same = new
            .iter()
            .enumerate()
            .filter(|(_, (identity, _))| *identity == old_identity)
            .min_by_key(|(_, (_, fault))| fault.message != old.message);
        if let Some((index, _)) = same {
            new.remove(index);
        }
    }
    new.into_iter().map(|(_, fault)| fault.clone()).collect()
}

fn identity<'a>(reading: &'a ParsedPolicy, fault: &'a Diagnostic) -> Identity<'a> {
    let is_word = |word: &&str| !word.starts_with(|first: char| first.is_ascii_digit());
    Identity {
        rule: rule_of(reading, fault),
        keys: fault.path.split('.').filter_map(|key| key.split('[').next()).collect(),
        words: fault.message.split(' ').filter(is_word).collect(),
    }
}

fn rule_of<'a>(reading: &'a ParsedPolicy, fault: &Diagnostic) -> Option<Rule<'a>> {
    // The first part of a path is the entry: `guests[2]`, `policies[0]`.
    let is_same_entry = |mark: &SourceMark| {
        mark.file == fault.file && mark.path.split('.').next() == fault.path.split('.').next()
    };

    if let Some(index) = reading.marks.guests.iter().position(is_same_entry) {
        return Some(Rule::Guests(&reading.policy.as_ref()?.guest_rules().get(index)?.matches));
    }
    let (name, _) = reading.marks.rules.iter().find(|(_, mark)| is_same_entry(mark))?;
    Some(Rule::Schedule(name))
}
