//! Histories that are written as one character for each half hour.

use super::PresentState::{OffWithHost, Running, Stopped};
use super::*;

/// One half hour for each character: no data, stopped, idle, a spike of a minute, ten busy
/// minutes, busy, light work, music, speech, a log file, an empty game server, full processors,
/// and a download without load on the processors. It begins at midnight.
fn history(text: &str) -> GuestHistory {
    let load = |cpu, bytes_per_second| GuestLoad { cpu, bytes_per_second, ..GuestLoad::default() };
    let sending = |rate| GuestLoad { sent_per_second: rate, ..load(0.01, rate) };
    let running = |average, peak| StepState::Running { average, peak, memory_bytes: None };
    let sample = |(sign, at): (char, u32)| {
        let state = match sign {
            ' ' => StepState::Unknown,
            '_' => StepState::Stopped,
            '.' => running(load(0.01, 100.0), load(0.02, 900.0)),
            '!' => running(load(0.03, 100.0), load(0.6, 900.0)),
            't' => running(load(0.07, 100.0), load(0.2, 900.0)),
            '#' => running(load(0.4, 100.0), load(0.9, 900.0)),
            'l' => running(load(0.06, 100.0), load(0.07, 900.0)),
            'm' => running(sending(4e4), sending(6e4)),
            's' => running(sending(24e3), sending(26e3)),
            'w' => running(load(0.01, 4e4), load(0.02, 6e4)),
            'g' => running(load(0.18, 12e3), load(0.21, 15e3)),
            'F' => running(load(0.98, 100.0), load(1.0, 900.0)),
            _ => running(load(0.01, 3e6), load(0.02, 5e6)),
        };
        let from = Timestamp::UNIX_EPOCH + HALF_HOUR * at;
        HistoryStep { from, until: from + HALF_HOUR, state }
    };
    GuestHistory { steps: text.chars().zip(0..).map(sample).collect(), cores: Some(2) }
}

fn usage(text: &str, state: PresentState) -> GuestUse {
    GuestUse::of(&history(text), state, None, &[], &TimeZone::UTC)
}

fn marks(usage: &GuestUse, counts: fn(Activity) -> bool) -> String {
    usage.when(counts).iter().map(|(_, counts)| if *counts { '#' } else { '-' }).collect()
}

fn judged(text: &str, state: PresentState) -> (String, RunPattern) {
    let found = usage(text, state);
    (marks(&found, Activity::is_load), found.runs)
}

#[test]
fn load_is_use_unless_it_lasts_only_a_minute() {
    assert_eq!(judged("  ..!.t.#.n.", Running), ("----#-#-#-".into(), RunPattern::WithItsHost));
}

#[test]
fn music_is_use_of_a_guest_that_is_otherwise_quiet() {
    assert_eq!(judged("...mm...", Running).0, "---##---");
}

#[test]
fn load_without_a_client_is_no_use_before_six() {
    let night = usage("..##.mm.w..##.w.", Running);
    assert_eq!(marks(&night, Activity::is_load), "--##-##-#--##-#-");
    assert_eq!(marks(&night, Activity::is_use), "-----##-----#-#-");
}

fn thresholds(text: &str) -> Vec<(Sign, u64)> {
    usage(text, Running).thresholds(&TimeZone::UTC)
}

/// A day with this load from 20:00 to 22:00.
fn evening(idle: &str, load: &str) -> String {
    format!("{}{}{}", idle.repeat(40), load.repeat(4), idle.repeat(4))
}

#[test]
fn a_threshold_is_lowered_only_for_regular_use_that_the_defaults_miss() {
    for (load, expected) in [
        ("#", vec![]),
        ("m", vec![]),
        ("w", vec![]),
        ("l", vec![(Sign::Cpu, 5)]),
        ("s", vec![(Sign::Sent, 20_000)]),
    ] {
        assert_eq!(thresholds(&evening(".", load).repeat(28)), expected, "{load}");
    }

    let once = evening(".", "l") + &evening(".", "#").repeat(27);
    assert_eq!(thresholds(&once), []);
}

#[test]
fn a_use_shows_above_an_idle_level_that_is_higher_than_the_usual_threshold() {
    let days = evening("g", "#").repeat(8);
    assert_eq!(judged(&days, Running).0, days.replace('g', "-"));
    // The service raises the default for the processors by itself.
    assert_eq!(thresholds(&days), []);
}

#[test]
fn a_constant_load_is_always_busy_unless_the_service_takes_it_for_idle_load() {
    let whole_week = |sign: &str| sign.repeat(7 * 48);
    let with_a_night_off = |sign: &str| format!("{0}{1}{0}", sign.repeat(36), " ".repeat(12));

    for (text, expected) in [
        (whole_week("g"), false),
        (with_a_night_off("g"), true),
        (whole_week("F"), true),
        (with_a_night_off("F"), true),
        (whole_week("n"), true),
        (with_a_night_off("n"), true),
    ] {
        let is_always_busy = usage(&text, Running).is_always_busy();
        assert_eq!((is_always_busy, thresholds(&text)), (expected, vec![]), "{text}");
    }
}

#[test]
fn the_load_of_a_guest_whose_host_is_on_only_for_its_use_is_no_idle_level() {
    let evenings = format!("######{}", " ".repeat(42)).repeat(3);
    assert_eq!(judged(&evenings, OffWithHost).0, evenings.replace(' ', "-"));
    assert_eq!(thresholds(&evenings), []);
}

#[test]
fn a_high_idle_level_is_found_in_short_evenings_with_uses_above_it() {
    let evenings = format!("ggggg##ggggg{}", " ".repeat(36)).repeat(3);
    assert_eq!(thresholds(&evenings), [(Sign::Cpu, 27)]);
}

#[test]
fn the_thresholds_of_a_rule_count_in_the_history_too() {
    let only_traffic = Thresholds { cpu_percent: None, ..Thresholds::USUAL };
    let found =
        GuestUse::of(&history("..#.m.n."), Running, Some(only_traffic), &[], &TimeZone::UTC);
    assert_eq!(found.periods(Activity::is_load).count(), 1);
}

#[test]
fn the_load_of_a_backup_prolongs_a_use_and_is_none_itself() {
    let at = |step: u32| Timestamp::UNIX_EPOCH + HALF_HOUR * step;
    let jobs = [at(2)..at(4), at(9)..at(10)];
    let found = GuestUse::of(&history("..nn...##n..n."), Running, None, &jobs, &TimeZone::UTC);
    assert_eq!(
        found.periods(Activity::is_load).collect::<Vec<_>>(),
        [(at(7), at(10)), (at(12), at(13))]
    );
}

#[test]
fn a_guest_that_a_person_started_is_in_use_but_not_one_that_came_with_its_host() {
    assert_eq!(judged("__...__", OffWithHost), ("--###--".into(), RunPattern::OnDemand));
    assert_eq!(judged(".  .#.  ", OffWithHost), ("----#---".into(), RunPattern::WithItsHost));
    let for_good = format!("_{}", ".".repeat(60));
    assert_eq!(judged(&for_good, Running), ("-".repeat(61), RunPattern::WithItsHost));
    assert_eq!(judged("...._....", Running), ("-".repeat(9), RunPattern::WithItsHost));
    assert_eq!(judged("___", OffWithHost).1, RunPattern::Never);
    assert_eq!(judged("", Running).1, RunPattern::WithItsHost);
}

#[test]
fn a_stop_counts_before_the_history_shows_it() {
    assert_eq!(judged("........", Stopped).1, RunPattern::OnDemand);
    assert_eq!(judged("......._", Stopped).1, RunPattern::OnDemand);
    assert_eq!(judged("........", OffWithHost).1, RunPattern::WithItsHost);
}
