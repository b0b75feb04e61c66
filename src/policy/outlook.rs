//! Warnings that require a look ahead, over the 400 days from a given instant; these include both
//! clock changes.
//!
//! A window that does not open in all that time is an error in `spot check`. A running service does
//! not look ahead and never rejects a policy for it, because a policy accepted yesterday must still
//! be valid after a restart today. Everything else is a warning: the policy is valid, but probably
//! not what was meant.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Tier};
use spot_yaml::diagnostic::Severity;
use spot_yaml::reader::Position;

use super::calendar::{HORIZON_DAYS, Opening, Window};
use super::guests::GuestDraft;
use super::rules::RuleDraft;
use super::text::ParsedFile;
use super::{HostSettings, Policy, stretches};

/// The maximum number of openings compared with quiet hours, over all windows and hosts: five years
/// of a typical home. Openings beyond that are not checked.
const OPENINGS_AT_MOST: u32 = 50_000;

/// Guests move to a host, or are started again on it, only if it stays on for longer than this.
pub const SHORT_STAY: Duration = Duration::from_mins(30);

/// The end of the period examined from `now`.
pub(super) fn end(now: Timestamp) -> Timestamp {
    let days = u64::from(HORIZON_DAYS.unsigned_abs());
    now.checked_add(Duration::from_secs(days * 86_400)).unwrap_or(Timestamp::MAX)
}

/// Reports what is wrong with each window from `now` on. Returns the hosts that some policy wakes.
pub(super) fn check_windows(
    files: &mut [ParsedFile<'_>],
    policy: &Policy,
    now: Timestamp,
) -> BTreeSet<HostName> {
    let mut woken: BTreeSet<HostName> = BTreeSet::new();
    let mut budget = OPENINGS_AT_MOST;
    for ParsedFile { reader, draft, .. } in files.iter_mut() {
        for RuleDraft { rule, hosts, windows, .. } in &draft.rules {
            if rule.for_backups.is_some() || rule.when.is_some() || rule.when_full.is_some() {
                woken.extend(rule.hosts.iter().cloned());
            }

            for (window, place) in windows {
                let mut report = |severity: Severity, message: String, help: &str| match severity {
                    Severity::Error => reader.error(place, message, help),
                    Severity::Warning => reader.warning(place, message, help),
                };
                if !window.opens_from(now) {
                    never_opens(window, now, &mut report);
                    continue;
                }

                clocks_change(window, now, &mut report);
                if let Some(host) = host_on_too_briefly(window, hosts, policy, now) {
                    let message = format!(
                        "this window lasts at most half an hour, so spot moves no guests to \
                         {host} for it"
                    );
                    let help = "make it longer, unless only the host itself is needed";
                    report(Severity::Warning, message, help);
                }

                for (name, _) in hosts {
                    let effect = policy
                        .host(name)
                        .filter(|host| !host.quiet.is_empty())
                        .map(|host| QuietEffect::of(window, host, now, &mut budget));
                    if effect.as_ref().is_none_or(|effect| !effect.never_wakes()) {
                        woken.insert(name.clone());
                    }
                    let Some(effect) = effect else { continue };
                    for (message, help) in effect.describe(name, &rule.name, window) {
                        report(Severity::Warning, message, &help);
                    }
                }
            }
        }
    }

    woken
}

/// A host to which this window brings no guests, because it is on for half an hour or less.
fn host_on_too_briefly<'h>(
    window: &Window,
    hosts: &'h [(HostName, Position)],
    policy: &Policy,
    now: Timestamp,
) -> Option<&'h HostName> {
    let opens = window.next_after(now)?.opens;
    let short = |(host, _): &&(HostName, Position)| {
        // Adjacent windows count as one.
        let closes = policy.opening(host, opens, &[]).and_then(|(_, opening)| opening.closes);
        closes.is_some_and(|closes| closes <= opens + SHORT_STAY)
    };
    hosts.iter().find(short).map(|(host, _)| host)
}

/// The effect of the spring clock change on a window.
fn clocks_change(window: &Window, now: Timestamp, report: &mut impl FnMut(Severity, String, &str)) {
    let shown = |at: Timestamp| at.to_zoned(window.zone().clone());

    // A window that overlaps itself every day has already been reported.
    if !window.overlaps_itself()
        && let Some(overlap) = window.clock_overlap(now, end(now))
    {
        let day = shown(overlap.opens).strftime("%Y-%m-%d");
        let opens = shown(overlap.opens).strftime("%H:%M");
        let closes = shown(overlap.closes).strftime("%H:%M");
        let message = format!(
            "clocks change on {day}: this window opens at {opens}, before it has closed at {closes}"
        );
        let help = "`for` is elapsed time; write `to` with the time that the clock shows, or leave \
                    it: the two windows then merge";
        report(Severity::Warning, message, help);
    }

    if let Some(skipped) = window.clock_skips(now, end(now)) {
        let day = skipped.strftime("%Y-%m-%d");
        let time = skipped.strftime("%H:%M");
        let message =
            format!("clocks change on {day} and skip {time}, so this window does not open then");
        let help = "move it out of the skipped hour, or write `for`, which is elapsed time";
        report(Severity::Warning, message, help);
    }
}

/// Why a window does not open, and when it will.
fn never_opens(window: &Window, now: Timestamp, report: &mut impl FnMut(Severity, String, &str)) {
    let date = |at: Timestamp| at.to_zoned(window.zone().clone()).strftime("%Y-%m-%d").to_string();
    let next = match window.next_beyond_horizon(now) {
        Some(next) => format!("before {}", date(next)),
        None => "for years".to_owned(),
    };
    let from = date(now);
    let once = window.once().map(|once| once.opens);

    if let Some(opens) = once
        && window.is_excepted_from(now)
    {
        // A window that has already begun gets only a warning, although it would still be open
        // without the exception.
        let severity = if opens > now { Severity::Error } else { Severity::Warning };
        let message = format!("this window does not open: `except` leaves out {}", date(opens));
        report(severity, message, "move it to a policy of its own, which has no `except`");
    } else if let Some(opens) = once.filter(|opens| *opens <= now) {
        let message = format!("this window of {} is over", date(opens));
        report(Severity::Warning, message, "remove it, or correct its year");
    } else if once.is_some() && window.clock_skips(now, end(now)).is_some() {
        clocks_change(window, now, report);
    } else if window.is_excepted_from(now) {
        let message = format!(
            "this window never opens in the {HORIZON_DAYS} days from {from}: `except` leaves no \
             date {next}"
        );
        report(Severity::Error, message, "shorten `except`, or remove the window");
    } else {
        let message = format!(
            "this window does not open in the {HORIZON_DAYS} days from {from} on, nor {next}"
        );
        report(Severity::Warning, message, "remove it, unless you mean to wait so long");
    }
}

/// The effect of a host's quiet hours on the openings of a window.
#[derive(Debug, Default)]
struct QuietEffect {
    openings: u32,
    /// Openings that end before the host may be woken.
    missed: u32,
    /// The first missed opening.
    first_missed: Option<Timestamp>,
    /// Openings for which the host is woken late.
    late: u32,
    /// The first late opening, and when the host is then woken.
    first_late: Option<(Timestamp, Timestamp)>,
}

impl QuietEffect {
    fn of(window: &Window, host: &HostSettings, now: Timestamp, budget: &mut u32) -> QuietEffect {
        let mut effect = QuietEffect::default();
        let mut opening = window.open_at(now).or_else(|| window.next_after(now));
        let end = end(now);
        while let Some(Opening { opens, closes }) = opening.filter(|opening| opening.opens < end) {
            if *budget == 0 {
                break;
            }
            *budget -= 1;
            effect.openings += 1;

            // A host that is on when quiet hours begin stays on, so only the start of the opening
            // matters.
            if host.quiet.iter().any(|quiet| quiet.open_at(opens).is_some()) {
                match (stretches::closes(&host.quiet, opens), closes) {
                    (Some(woken), closes) if closes.is_none_or(|closes| woken < closes) => {
                        effect.late += 1;
                        effect.first_late = effect.first_late.or(Some((opens, woken)));
                    }
                    (Some(_) | None, Some(_) | None) => {
                        effect.missed += 1;
                        effect.first_missed = effect.first_missed.or(Some(opens));
                    }
                }
            }

            opening = window.next_after(opens);
        }

        effect
    }

    /// Whether this window never wakes the host.
    fn never_wakes(&self) -> bool {
        self.openings > 0 && self.missed == self.openings
    }

    fn describe(&self, host: &HostName, policy: &str, window: &Window) -> Vec<(String, String)> {
        let shown = |at: Timestamp| at.to_zoned(window.zone().clone());
        let QuietEffect { openings, missed, late, .. } = self;
        if self.never_wakes() {
            return vec![(
                format!("{host} has quiet hours whenever this window of `{policy}` is open"),
                "move the window, or shorten the host's `quiet`".to_owned(),
            )];
        }

        let mut reported = Vec::new();
        if let Some(first) = self.first_missed {
            let day = shown(first).strftime("%a %Y-%m-%d");
            reported.push((
                format!(
                    "{host} has quiet hours in {missed} of {openings} openings of this window \
                     of `{policy}`, first on {day}"
                ),
                "move the window, or shorten the host's `quiet`".to_owned(),
            ));
        }

        if let Some((opens, woken)) = self.first_late {
            let opens = shown(opens);
            let woken = shown(woken);
            let when = if late == openings {
                "whenever".to_owned()
            } else {
                format!("at {late} of {openings} times that")
            };
            let pattern = if opens.date() == woken.date() { "%H:%M" } else { "%a %H:%M" };
            let opens = opens.strftime(pattern);
            let woken = woken.strftime("%a %Y-%m-%d at %H:%M");
            reported.push((
                format!(
                    "{host} has quiet hours {when} this window of `{policy}` opens. It is woken \
                     on {woken} instead of {opens}"
                ),
                "move the window, or shorten the host's `quiet`".to_owned(),
            ));
        }

        reported
    }
}

/// Warns if no policy ever wakes a preferred host.
pub(super) fn preferred_hosts_wake_some_day(
    files: &mut [ParsedFile<'_>],
    policy: &Policy,
    woken: &BTreeSet<HostName>,
) {
    for ParsedFile { reader, draft, .. } in files {
        // Guests with `knock` are skipped, because a wake-up packet wakes their hosts too.
        for GuestDraft { prefer, .. } in draft.guests.iter().filter(|guest| !guest.rule.knock) {
            let asleep: Vec<&(HostName, Position)> = prefer
                .iter()
                .filter(|(name, _)| {
                    let sleeps =
                        policy.host(name).is_some_and(|host| host.tier != Tier::Low && !host.knock);
                    sleeps && !woken.contains(name)
                })
                .collect();

            for (host, place) in &asleep {
                let all = asleep.len() == prefer.len() && prefer.len() > 1;
                let message = if all {
                    format!("no policy ever wakes {host} or another host that this rule prefers")
                } else {
                    format!("no policy ever wakes {host}, which this rule prefers")
                };
                let help = "name it in a policy, or wake it by `spot up` when you want it";
                reader.warning(place, message, help);
            }
        }
    }
}
