//! Names a guest whose idle load counts as use, and says what would let its host sleep: `spot learn`,
//! or where that cannot help a rule, with its place and what it no longer notices.
//!
//! The idle load comes from PVE's history, or for the warning after a day from that day.

pub mod advice;

use advice::{Advice, Noise, SignAdvice, SignThresholds};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{Text, list, text};
use spot_model::history::rate_in_words;
use spot_model::{Answer, GuestLoad, Question, Vmid};

use crate::facts::guests::own_rule::place_of_rule;
use crate::facts::usage::settings::{
    KnownIdleLoad, cores, thresholds, thresholds_at, use_settings,
};
use crate::facts::usage::thresholds::{Sign, Thresholds, USUAL_BYTES_PER_SECOND};
use crate::facts::usage::{idle_level, idle_watch, waits};
use crate::facts::{Facts, Guest};
use crate::ledger::{IdleLevel, Uses};

/// What music at 320 kbit/s takes.
const MUSIC_BYTES_PER_SECOND: u64 = 40_000;
pub const UNLESS_REAL: &str = "if that is real work, nothing needs changing";
/// A command reads the histories of no more guests than this.
const HISTORIES_AT_MOST: usize = 100;

/// A guest that is never idle by its history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NeverIdle {
    pub sentence: String,
    /// `spot learn`, or a rule to paste.
    pub remedy: Text,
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

/// The guests that are never idle by the histories that a command has read, and by what the service
/// has `journaled` of their idle load.
pub fn by_histories(facts: &Facts<'_>, journaled: &Uses) -> Vec<(Vmid, NeverIdle)> {
    let judge = |guest: Guest<'_>| {
        let Answer::GuestHistory(history) =
            facts.seen.last_answer(&Question::GuestHistory(guest.vmid))?
        else {
            return None;
        };
        let summary = idle_level::summary(&history.steps).filter(|week| week.has_whole_day)?;

        let level =
            idle_watch::next_level(journaled.idle_levels.get(&guest.vmid).copied(), summary);
        let known = KnownIdleLoad {
            level: level.as_ref().map(IdleLevel::load).unwrap_or_default(),
            ..KnownIdleLoad::of(journaled, guest.vmid)
        };
        let cores = history.cores?;
        let thresholds = thresholds_at(facts, guest, cores, known);
        Some((guest.vmid, at_level(facts, guest, cores, thresholds, summary.level)?))
    };
    candidates(facts).filter_map(judge).collect()
}

/// Whether a guest is never idle by the history that the service has last read, or else by its level
/// in the journal.
pub fn as_watched(facts: &Facts<'_>, guest: Guest<'_>) -> Option<NeverIdle> {
    let history = facts.seen.activity.idle.get(&guest.vmid).and_then(|watch| watch.history);
    let level = match history.filter(|week| week.has_whole_day) {
        Some(week) => week.level,
        None => facts.ledger.uses.idle_levels.get(&guest.vmid)?.load(),
    };
    at_level(facts, guest, cores(guest), thresholds(facts, guest), level)
        .filter(|_| may_keep_host_on(facts, guest))
}

fn at_level(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    cores: u32,
    thresholds: Thresholds,
    level: GuestLoad,
) -> Option<NeverIdle> {
    if !thresholds.is_load(&level) {
        return None;
    }

    let (vmid, host) = (guest.vmid, &guest.host);
    let advice = advice::for_steady_load(thresholds, &level);
    let load = idle_load(&thresholds.shown().collect(), &advice);
    Some(NeverIdle {
        sentence: format!("guest {vmid} is never idle, so it keeps {host} on. {load}"),
        remedy: remedy(facts, guest, cores, &advice),
    })
}

/// What to do about a guest with so many processors whose idle load needs this `advice`.
pub fn remedy(facts: &Facts<'_>, guest: Guest<'_>, cores: u32, advice: &Advice) -> Text {
    if let Some(why) = against_learning(guest, advice) {
        let step = rule_step(facts, guest, advice);
        return format!("{UNLESS_REAL}. `spot learn` cannot help, because {why}. Instead, {step}")
            .into();
    }

    let is_within_limits = noisy(advice).all(|(sign, of)| (of.level as f64) < sign.limit(cores));
    if is_within_limits {
        text!(IDLE_LOAD, "learn/week", guest = guest.vmid)
    } else {
        text!(IDLE_LOAD, "learn", guest = guest.vmid)
    }
}

/// Why the load would still count as use after `spot learn`, if it would.
pub fn against_learning(guest: Guest<'_>, advice: &Advice) -> Option<&'static str> {
    let settings = use_settings(guest)?;
    if noisy(advice).any(|(sign, _)| sign.is_set_by(settings)) {
        Some("the policy sets the threshold")
    } else if noisy(advice).any(|(_, of_sign)| matches!(of_sign.noise, Some(Noise::Bursts(_)))) {
        Some("the load comes in bursts")
    } else {
        None
    }
}

/// The signs that the idle load reaches.
fn noisy(advice: &Advice) -> impl Iterator<Item = (&Sign, &SignAdvice)> + Clone {
    advice.iter().filter(|(_, of_sign)| of_sign.noise.is_some())
}

/// The sentence about a guest whose history cannot be read.
pub fn unreadable(guest: Vmid, why: &str) -> String {
    format!(
        "spot cannot read the past load of guest {guest} ({why}). So its idle load may count as \
         use, and its traffic counts as that of its host"
    )
}

/// The sentence about each sign that the idle load reaches.
pub fn idle_load(thresholds: &SignThresholds, advice: &Advice) -> String {
    let reached = thresholds.iter().filter_map(|(sign, from)| {
        let (value, how) = match advice.get(sign)?.noise? {
            Noise::Steady(value) => (value, ""),
            Noise::Peaks(value) => (value, " in short peaks"),
            Noise::Bursts(value) => (value, " in bursts"),
        };
        let (rate, from_rate) = (rate_in_words(value), rate_in_words(*from));
        Some(match sign {
            Sign::Cpu => format!("{value} % CPU{how} (busy from {from} %)"),
            Sign::Traffic => {
                format!("{rate} of network and disk traffic{how} (busy from {from_rate})")
            }
            Sign::Sent => format!("{rate} sent{how} (busy from {from_rate})"),
            Sign::Received => format!("{rate} received{how} (busy from {from_rate})"),
        })
    });
    format!("Even at its quietest it reaches {}", list(reached))
}

/// The step that gives `guest` a rule with the advised thresholds, and what follows from it.
pub fn rule_step(facts: &Facts<'_>, guest: Guest<'_>, advice: &Advice) -> String {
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
    let noisy = noisy(advice);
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
        (Sign::Traffic, None) => "a download".to_owned(),
        (Sign::Sent, None) => "a stream".to_owned(),
        (Sign::Traffic, Some(_)) => {
            let rate = rate_in_words(margin(of_sign).unwrap_or_default());
            format!("a download or upload that adds less than {rate}")
        }
        (Sign::Received, _) => {
            format!(
                "a film that it receives at less than {}",
                rate_in_words(USUAL_BYTES_PER_SECOND)
            )
        }
        (Sign::Sent, Some(_)) => {
            let margins =
                advice.get(&Sign::Traffic).into_iter().chain([of_sign]).filter_map(margin);
            let least = margins.min().unwrap_or_default();
            let example = if least > MUSIC_BYTES_PER_SECOND { ", such as music" } else { "" };
            format!("a stream that adds less than {}{example}", rate_in_words(least))
        }
    }
}
