//! The periods in which hosts will be on, as far as that is known beforehand. The week, the agenda
//! and the setup all show these.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::{ReasonCode, phrase};
use spot_model::{BackupRun, HostName};
use spot_policy::Policy;

use super::{WeekPeriod, cause};
use crate::ledger::{NOTICE_BEFORE_SLEEP, OnKind};
use crate::plan::VoteOutlook;
use crate::status::{Agenda, HostView, Published, Status, WindowView};

/// When one host will be on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostHours {
    pub host: HostName,
    /// In order and without overlaps.
    pub periods: Vec<WeekPeriod>,
}

impl HostHours {
    /// The beginning and the end of each time in which it is on without a break.
    pub fn spans(&self) -> Vec<(Timestamp, Timestamp)> {
        let unbroken = self.periods.chunk_by(|period, next| period.until == next.from);
        unbroken.map(|periods| (periods[0].from, periods[periods.len() - 1].until)).collect()
    }

    /// When it is off next, but not before `earliest`, and when it is on again.
    pub fn next_sleep(&self, earliest: Timestamp) -> (Timestamp, Option<Timestamp>) {
        let mut spans = self.spans().into_iter().filter(|(_, until)| earliest < *until).peekable();
        let present = spans.next_if(|(from, _)| *from <= earliest);
        (present.map_or(earliest, |(_, until)| until), spans.next().map(|(from, _)| from))
    }
}

/// What the policy and the votes plan between two times.
#[derive(Default)]
pub struct Outlook {
    windows: Vec<WindowView>,
    upkeep: Vec<WindowView>,
    voters: Vec<(HostName, Timestamp, Timestamp)>,
    from: Timestamp,
    end: Timestamp,
}

impl Outlook {
    pub fn new(
        policy: &Policy,
        backups: &[BackupRun],
        voters: &VoteOutlook,
        from: Timestamp,
        days: u32,
    ) -> Outlook {
        let end = from.checked_add(Duration::from_hours(24) * days).unwrap_or(Timestamp::MAX);
        let windows = Agenda::of(policy, backups, None, from, days).windows;
        Outlook {
            windows,
            upkeep: Vec::new(),
            voters: voters.periods(policy, from, end),
            from,
            end,
        }
    }

    /// The outlook of the running service.
    pub fn of(published: &Published, days: u32) -> Outlook {
        let Published { policy: Some(policy), backups, vote_outlook, status, .. } = published
        else {
            return Outlook::default();
        };
        let upkeep = published.upkeep.clone();
        Outlook { upkeep, ..Outlook::new(policy, backups, vote_outlook, status.at, days) }
    }

    /// The hours of a host by its windows and its vote alone.
    pub fn by_policy(&self, host: &HostName) -> HostHours {
        HostHours { host: host.clone(), periods: without_overlaps(self.claims(host, self.from)) }
    }

    /// The hours of a host with its present pause, leases and guests.
    pub fn hours(&self, status: &Status, host: &HostView) -> HostHours {
        // `spot down` and a manual shutdown skip the windows until they end.
        let pauses = host.reasons.iter().filter(|reason| reason.keeps_off());
        let resumes = pauses.filter_map(|reason| reason.until).max().unwrap_or(self.from);
        let mut claims = self.claims(&host.name, resumes);
        if host.always_on() {
            claims.push(self.claim(
                OnKind::AlwaysOn,
                self.from,
                None,
                phrase!(REASONS, "always_on"),
            ));
        }
        for window in self.upkeep.iter().filter(|window| window.host == host.name) {
            let sentence = window.policy.clone();
            claims.push(self.claim(OnKind::Schedule, window.opens, window.closes, sentence));
        }
        for lease in status.booked.iter().filter(|lease| lease.host == host.name) {
            claims.push(self.claim(
                OnKind::Person,
                lease.opens,
                lease.closes,
                lease.policy.clone(),
            ));
        }
        for reason in &host.reasons {
            if let Some(kind) = kind_with_known_end(&reason.code) {
                claims.push(self.claim(kind, self.from, reason.until, reason.sentence.clone()));
            }
        }
        for carrier in status.night.iter().filter(|carrier| carrier.host == host.name) {
            claims.push(self.claim(OnKind::Guests, self.from, None, carrier.sentence.clone()));
        }
        HostHours { host: host.name.clone(), periods: without_overlaps(claims) }
    }

    /// The windows of a host from the time at which its schedule `resumes`, and its times as a
    /// voter.
    fn claims(&self, host: &HostName, resumes: Timestamp) -> Vec<WeekPeriod> {
        let mut claims = Vec::new();
        for window in self.windows.iter().filter(|window| window.host == *host) {
            let until = Some(window.drawn_until(None, self.from));
            let sentence = phrase!(REASONS, "window", policy = window.policy);
            claims.push(self.claim(OnKind::Schedule, window.opens.max(resumes), until, sentence));
        }
        for (_, from, until) in self.voters.iter().filter(|(voter, ..)| voter == host) {
            claims.push(self.claim(OnKind::Vote, *from, Some(*until), cause::vote().sentence));
            let goes_off = until.checked_add(NOTICE_BEFORE_SLEEP).ok();
            claims.push(self.claim(
                OnKind::Switching,
                *until,
                goes_off,
                phrase!(REASONS, "vote_passed"),
            ));
        }
        claims
    }

    fn claim(
        &self,
        kind: OnKind,
        from: Timestamp,
        until: Option<Timestamp>,
        sentence: String,
    ) -> WeekPeriod {
        let (from, until) = (from.max(self.from), until.unwrap_or(self.end).min(self.end));
        WeekPeriod { from, until, kind, sentence }
    }
}

/// The kind of a present reason that is not in the policy, and whose end can be foreseen.
fn kind_with_known_end(code: &ReasonCode) -> Option<OnKind> {
    if *code == ReasonCode::Knock {
        Some(OnKind::InUse)
    } else if matches!(code, ReasonCode::Notice | ReasonCode::VotePassed) {
        Some(OnKind::Switching)
    } else {
        code.by_person().then_some(OnKind::Person)
    }
}

/// Where periods overlap, the one whose kind comes first counts.
fn without_overlaps(mut claims: Vec<WeekPeriod>) -> Vec<WeekPeriod> {
    claims.retain(|claim| claim.from < claim.until);
    claims.sort_by_key(|claim| claim.from);
    let mut edges: Vec<Timestamp> = claims.iter().flat_map(|it| [it.from, it.until]).collect();
    edges.sort_unstable();
    edges.dedup();
    let (mut coming, mut open) = (claims.iter().peekable(), Vec::new());
    let mut periods: Vec<WeekPeriod> = Vec::new();
    for pair in edges.windows(2) {
        let (from, until) = (pair[0], pair[1]);
        open.extend(std::iter::from_fn(|| coming.next_if(|claim| claim.from <= from)));
        open.retain(|claim| claim.until > from);
        if let Some(first) = open.iter().min_by_key(|claim| claim.kind) {
            WeekPeriod { from, until, ..WeekPeriod::clone(first) }.append_to(&mut periods);
        }
    }
    periods
}
