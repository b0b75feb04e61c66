//! Guest rules that match no guest, and the doubt that guests without a known name leave about that.

use spot_advise::last_rule::LastRule;
use spot_model::ObservationPart;
use spot_planner::facts::{Facts, Guest};
use spot_planner::plan::PlanContext;
use spot_policy::{Match, STOP_TAG};
use spot_yaml::reader::nearest;

use super::topic::Topic;
use super::warnings::{PolicyWarning, WarningSubject};

/// The tag of the manual's rule that lets a guest migrate with its disks.
const MOVE_TAG: &str = "spot-move";

/// A warning if the guest rule at `index` is known to match no guest, although it is meant to.
pub fn unmatched_rule(ctx: &PlanContext<'_>, index: usize) -> Option<PolicyWarning> {
    let rule = ctx.policy.guest_rules().get(index)?;
    let matches = &rule.matches;
    // These rules are written in advance, for guests that are created or tagged later.
    let is_for_later =
        LastRule::of(rule).is_some() || matches!(matches.tag.as_deref(), Some(STOP_TAG | MOVE_TAG));
    let has_guests = ctx.guests().any(|guest| rule_index(ctx, guest) == Some(index));
    if is_for_later
        || has_guests
        || is_unreachable(ctx, index)
        || may_have_unknown_guests(ctx, index)
    {
        return None;
    }

    let remedy = match similar_word(ctx, matches) {
        Some(word) => format!("did you mean `{word}`?"),
        None => "check its `match`, and whether earlier rules already match those guests".into(),
    };
    Some(PolicyWarning {
        topic: Topic::UnmatchedRule(matches.clone()),
        about: WarningSubject::Guests(index),
        sentence: "no guest of the cluster matches this rule".to_owned(),
        remedy,
    })
}

/// Whether an earlier rule matches every guest, or the same ones. The policy's reader warns of that.
fn is_unreachable(ctx: &PlanContext<'_>, index: usize) -> bool {
    let rules = ctx.policy.guest_rules();
    let everything = Match { any: true, ..Match::default() };
    rules[..index]
        .iter()
        .any(|earlier| earlier.matches == everything || earlier.matches == rules[index].matches)
}

/// The position of the rule that governs `guest`.
pub fn rule_index(facts: &Facts<'_>, guest: Guest<'_>) -> Option<usize> {
    guest.rule.map(|rule| facts.policy.rule_number(rule))
}

/// Whether the rule at `index` may govern more guests than it seems to. The list of guests has their
/// tags and pools also while their host is off, but not their names.
pub fn may_have_unknown_guests(ctx: &PlanContext<'_>, index: usize) -> bool {
    !ctx.seen.has_part(ObservationPart::Resources)
        || ctx.guests().any(|guest| may_match_by_name(ctx, guest, index))
}

/// Whether another rule might govern `guest` if its name were known.
pub fn has_uncertain_rule(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    (0..ctx.policy.guest_rules().len()).any(|index| may_match_by_name(ctx, guest, index))
}

/// Whether only the unknown name of `guest` decides whether the rule at `index` governs it.
fn may_match_by_name(ctx: &PlanContext<'_>, guest: Guest<'_>, index: usize) -> bool {
    let matches = &ctx.policy.guest_rules()[index].matches;
    guest.name.is_none()
        && matches.name.is_some()
        && rule_index(ctx, guest).is_none_or(|governing| index < governing)
        && Match { name: None, ..matches.clone() }.applies(&guest.traits())
}

/// The name, tag or pool of the cluster that `matches` has probably misspelt.
fn similar_word<'a>(ctx: &PlanContext<'a>, matches: &Match) -> Option<&'a str> {
    let guests = || ctx.guests().map(|guest| guest.seen);
    let names = guests().filter_map(|guest| guest.name.as_deref()).collect();
    let tags = guests().flat_map(|guest| guest.tags.iter().map(String::as_str)).collect();
    let pools = guests().filter_map(|guest| guest.pool.as_deref()).collect();

    let similar = |(written, known): (&Option<String>, Vec<&'a str>)| {
        let written = written.as_deref().filter(|word| !word.contains('*'))?;
        if known.contains(&written) { None } else { nearest(written, known.into_iter()) }
    };
    [(&matches.name, names), (&matches.tag, tags), (&matches.pool, pools)]
        .into_iter()
        .find_map(similar)
}
