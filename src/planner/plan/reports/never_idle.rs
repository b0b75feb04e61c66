//! Names a guest whose idle load counts as use, prints the rule that would let its host sleep, and
//! says where that rule goes and what it no longer notices.
//!
//! The idle load comes from PVE's history, or for the warning after a day from that day.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::list;
use spot_model::{Answer, GuestLoad, Question, Vmid};

use super::guest_use::rate_in_words;
use crate::facts::guests::own_rule::place_of_rule;
use crate::facts::usage::settings::{thresholds, thresholds_at, use_settings};
use crate::facts::usage::thresholds::{Sign, Thresholds, USUAL_BYTES_PER_SECOND};
use crate::facts::usage::{idle_level, waits};
use crate::facts::{Facts, Guest};

/// What music at 320 kbit/s takes.
const MUSIC_BYTES_PER_SECOND: u64 = 40_000;
pub const UNLESS_REAL: &str = "if that is real work, nothing needs changing";
/// A command reads the histories of no more guests than this.
const HISTORIES_AT_MOST: usize = 100;

/// The threshold of each sign that is checked.
pub type SignThresholds = BTreeMap<Sign, u64>;
pub type Advice = BTreeMap<Sign, SignAdvice>;

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct SignAdvice {
    /// The lowest steady value.
    pub level: u64,
    /// How the idle load reaches the present threshold, if it does.
    pub noise: Option<Noise>,
    /// The threshold for the new rule; `None` if no use could reach one.
    pub threshold: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Noise {
    /// It stays at this value, or wavers up to it.
    Steady(u64),
    Peaks(u64),
}

/// A guest that is never idle by its history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NeverIdle {
    pub sentence: String,
    /// It has the rule to paste.
    pub remedy: String,
}

/// The guests whose load could keep their hosts on.
fn candidates<'a>(facts: &Facts<'a>) -> impl Iterator<Item = Guest<'a>> {
    facts.guests().filter(|guest| may_keep_host_on(facts, *guest)).take(HISTORIES_AT_MOST)
}

fn may_keep_host_on(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    !facts.is_always_on(&guest.host) && waits::delays_sleep(facts, guest)
}

/// What a command must ask before it calls [`by_histories`].
pub fn questions(facts: &Facts<'_>) -> Vec<Question> {
    candidates(facts).map(|guest| Question::GuestHistory(guest.vmid)).collect()
}

/// The guests that are never idle by the histories that a command has read.
pub fn by_histories(facts: &Facts<'_>) -> Vec<(Vmid, NeverIdle)> {
    let judge = |guest: Guest<'_>| {
        let Answer::GuestHistory(history) =
            facts.seen.last_answer(&Question::GuestHistory(guest.vmid))?
        else {
            return None;
        };

        let level = idle_level::counted(&history.steps)?;
        let thresholds = thresholds_at(facts, guest, history.cores?, level);
        Some((guest.vmid, at_level(facts, guest, thresholds, level)?))
    };
    candidates(facts).filter_map(judge).collect()
}

/// Whether a guest is never idle by the level that the service has learned.
pub fn by_journal(facts: &Facts<'_>, guest: Guest<'_>) -> Option<NeverIdle> {
    let level = facts.ledger.uses.idle_levels.get(&guest.vmid)?.load();
    at_level(facts, guest, thresholds(facts, guest), level)
        .filter(|_| may_keep_host_on(facts, guest))
}

fn at_level(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    thresholds: Thresholds,
    level: GuestLoad,
) -> Option<NeverIdle> {
    if !thresholds.is_load(&level) {
        return None;
    }

    let advise = |(sign, present): (Sign, u64)| {
        let value = sign.value(&level);
        let noise =
            thresholds.is_reached(sign, &level).then(|| Noise::Steady(value.round() as u64));
        let threshold =
            if noise.is_some() { sign.threshold_for_rule(value) } else { Some(present) };
        (sign, SignAdvice { level: value.round() as u64, noise, threshold })
    };
    let advice = thresholds.shown().map(advise).collect();

    let (vmid, host) = (guest.vmid, &guest.host);
    let load = idle_load(&thresholds.shown().collect(), &advice);
    Some(NeverIdle {
        sentence: format!("guest {vmid} is never idle, so it keeps {host} on. {load}"),
        remedy: format!("{UNLESS_REAL}. Otherwise {}", step(facts, guest, &advice)),
    })
}

/// The sentence about each sign that the idle load reaches.
pub fn idle_load(thresholds: &SignThresholds, advice: &Advice) -> String {
    let reached = thresholds.iter().filter_map(|(sign, from)| {
        let (value, how) = match advice.get(sign)?.noise? {
            Noise::Steady(value) => (value, ""),
            Noise::Peaks(value) => (value, " in short peaks"),
        };
        let (rate, from_rate) = (rate_in_words(value), rate_in_words(*from));
        Some(match sign {
            Sign::Cpu => format!("{value} % CPU{how} (busy from {from} %)"),
            Sign::Traffic => format!("{rate} of network and disk traffic (busy from {from_rate})"),
            Sign::Sent => format!("{rate} sent (busy from {from_rate})"),
            Sign::Received => format!("{rate} received (busy from {from_rate})"),
        })
    });
    format!("Even at its quietest it reaches {}", list(reached))
}

/// The step that gives `guest` the advised thresholds, and what follows from it.
pub fn step(facts: &Facts<'_>, guest: Guest<'_>, advice: &Advice) -> String {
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

    let keys: Vec<_> =
        signs_to_change(advice).map(|(sign, of_sign)| sign.written(of_sign.threshold)).collect();
    let rule = written.with_thresholds(&keys);
    format!("run `spot edit`, and {place}: `{rule}`. {}", consequence(advice))
}

/// The signs that the idle load reaches. What a guest receives no longer counts once its rule has
/// `traffic` or `sent`, so it needs a change of its own only if neither of those gets one.
fn signs_to_change(advice: &Advice) -> impl Iterator<Item = (&Sign, &SignAdvice)> {
    let noisy = advice.iter().filter(|(_, of_sign)| of_sign.noise.is_some());
    let sets_rate = noisy.clone().any(|(sign, _)| matches!(sign, Sign::Traffic | Sign::Sent));
    noisy.filter(move |(sign, _)| **sign != Sign::Received || !sets_rate)
}

/// The sentence about the uses that the new rule still notices, and those that it does not.
fn consequence(advice: &Advice) -> String {
    let kept: Vec<&str> = [(Sign::Sent, "a stream"), (Sign::Traffic, "a download")]
        .into_iter()
        .filter(|(sign, _)| advice.get(sign).is_some_and(|of_sign| of_sign.noise.is_none()))
        .map(|(_, real_use)| real_use)
        .collect();
    let lost: Vec<String> = signs_to_change(advice)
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
        (Sign::Received, _) => {
            format!(
                "a film that it receives at less than {}",
                rate_in_words(USUAL_BYTES_PER_SECOND)
            )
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
