//! Prints the rule for a guest that is never idle, says where it goes, and what it no longer notices.

use std::collections::BTreeMap;

use spot_planner::facts::guests::own_rule::place_of_rule;
use spot_planner::facts::usage::activity::use_settings;
use spot_planner::facts::{Facts, Guest};
use spot_planner::plan::rate_in_words;
use spot_policy::BytesPerSecond;

use super::pattern::{Sign, SignAdvice};

/// What music at 320 kbit/s takes.
const MUSIC_BYTES_PER_SECOND: u64 = 40_000;

pub(super) type Advice = BTreeMap<Sign, SignAdvice>;

/// The step that gives `guest` the advised thresholds, and what follows from it.
pub(super) fn step(facts: &Facts<'_>, guest: Guest<'_>, advice: &Advice) -> String {
    let (place, written) = place_of_rule(facts, guest);

    let has_signal = use_settings(guest).is_some_and(|settings| settings.when.is_some());
    if !has_signal && advice.values().all(|of_sign| of_sign.threshold.is_none()) {
        return format!(
            "name a signal for its use in `in_use.when`, because no threshold can tell this load \
             from real work. Or, to stop the guest even while it is in use, run `spot edit`, and \
             {place}: `{}`",
            written.ignoring_load()
        );
    }

    let rule = written.with_thresholds(&thresholds(advice));
    format!("run `spot edit`, and {place}: `{rule}`. {}", consequence(advice))
}

/// The keys under `in_use` that the idle load reaches, with their new values.
fn thresholds(advice: &Advice) -> Vec<(&'static str, String)> {
    let entry = |(sign, of_sign): (&Sign, &SignAdvice)| {
        let rate = |rate| BytesPerSecond(rate).to_string();
        let (key, value) = match sign {
            Sign::Cpu => ("cpu", of_sign.threshold.map(|percent| format!("{percent}%"))),
            Sign::Traffic => ("traffic", of_sign.threshold.map(rate)),
            Sign::Sent => ("sent", of_sign.threshold.map(rate)),
        };
        (key, value.unwrap_or_else(|| "ignore".to_owned()))
    };

    advice.iter().filter(|(_, of_sign)| of_sign.noise.is_some()).map(entry).collect()
}

/// The sentence about the uses that the new rule still notices, and those that it does not.
fn consequence(advice: &Advice) -> String {
    let kept: Vec<&str> = [(Sign::Sent, "a stream"), (Sign::Traffic, "a download")]
        .into_iter()
        .filter(|(sign, _)| advice.get(sign).is_some_and(|of_sign| of_sign.noise.is_none()))
        .map(|(_, real_use)| real_use)
        .collect();
    let lost: Vec<String> = advice
        .iter()
        .filter(|(_, of_sign)| of_sign.noise.is_some())
        .map(|(sign, of_sign)| unnoticed_use(*sign, of_sign, advice))
        .collect();

    let lost = lost.join(", or for ");
    if kept.is_empty() {
        format!("spot will then no longer wait for {lost}")
    } else {
        format!("spot will then still wait for {}, but not for {lost}", kept.join(" or "))
    }
}

fn unnoticed_use(sign: Sign, of_sign: &SignAdvice, advice: &Advice) -> String {
    let margin = |of_sign: &SignAdvice| Some(of_sign.threshold?.saturating_sub(of_sign.level));

    match (sign, of_sign.threshold) {
        (Sign::Cpu, Some(percent)) => format!("a job below {percent} % CPU that transfers little"),
        (Sign::Cpu, None) => "a job that only computes".to_owned(),
        (Sign::Traffic, _) => {
            let rate = rate_in_words(margin(of_sign).unwrap_or_default());
            format!("a download or upload that adds less than {rate}")
        }
        (Sign::Sent, _) => {
            let margins =
                advice.get(&Sign::Traffic).into_iter().chain([of_sign]).filter_map(margin);
            let least = margins.min().unwrap_or_default();
            let example = if least > MUSIC_BYTES_PER_SECOND { ", such as music" } else { "" };
            format!("a stream that adds less than {}{example}", rate_in_words(least))
        }
    }
}
