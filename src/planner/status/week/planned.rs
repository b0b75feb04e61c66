//! The periods in which hosts will be on, as far as that is known beforehand.

use jiff::Timestamp;
use spot_messages::{ReasonCode, reason};
use spot_model::HostName;

use super::{DAYS, WeekPeriod, cause};
use crate::ledger::OnKind;
use crate::status::{Agenda, HostView, Published, WindowView};

/// What the policy and the votes plan until `end`.
pub(super) struct Outlook {
    windows: Vec<WindowView>,
    voters: Vec<(HostName, Timestamp, Timestamp)>,
    now: Timestamp,
    end: Timestamp,
}

impl Outlook {
    pub fn of(published: &Published, end: Timestamp) -> Outlook {
        let now = published.status.at;
        let agenda = |policy| Agenda::of(policy, &published.backups, None, now, DAYS).windows;
        let windows = published.policy.as_deref().map(agenda).unwrap_or_default();
        Outlook { windows, voters: published.planned_voters(end), now, end }
    }

    /// The periods of one host, in order and without overlaps.
    pub fn periods(&self, published: &Published, host: &HostView) -> Vec<WeekPeriod> {
        let status = &published.status;
        let mut claims = Vec::new();
        let mut claim = |kind, from: Timestamp, until: Option<Timestamp>, sentence| {
            let (from, until) = (from.max(self.now), until.unwrap_or(self.end).min(self.end));
            claims.push(WeekPeriod { from, until, kind, sentence });
        };
        if host.always_on() {
            claim(OnKind::AlwaysOn, self.now, None, reason!("always_on"));
        }
        // `spot down` and a manual shutdown skip the windows until they end.
        let pauses = host.reasons.iter().filter(|reason| reason.keeps_off());
        let resumes = pauses.filter_map(|reason| reason.until).max().unwrap_or(self.now);
        for window in self.windows.iter().filter(|window| window.host == host.name) {
            let until = Some(window.drawn_until(None, self.now));
            let sentence = reason!("window", policy = window.policy);
            claim(OnKind::Schedule, window.opens.max(resumes), until, sentence);
        }
        for lease in status.booked.iter().filter(|lease| lease.host == host.name) {
            claim(OnKind::Person, lease.opens, lease.closes, lease.policy.clone());
        }
        for reason in host.reasons.iter().filter(|reason| reason.code.by_person()) {
            let kind =
                if reason.code == ReasonCode::Knock { OnKind::InUse } else { OnKind::Person };
            claim(kind, self.now, reason.until, reason.sentence.clone());
        }
        for carrier in status.night.iter().filter(|carrier| carrier.host == host.name) {
            claim(OnKind::Guests, self.now, None, carrier.sentence.clone());
        }
        for (_, from, until) in self.voters.iter().filter(|(voter, ..)| *voter == host.name) {
            claim(OnKind::Vote, *from, Some(*until), cause::vote().sentence);
        }
        without_overlaps(claims)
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
