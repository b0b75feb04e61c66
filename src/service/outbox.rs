//! Decides what to send now through one channel: compares the current alerts with those already
//! sent.
//!
//! Alerts that begin together are sent together: a notice includes every alert that would be due
//! within ten minutes anyway. All alerts of one notice form an incident, and its end is sent once
//! the last of them is over, but no end waits longer than [`TAKEN_ALONG`] for the others. An alert
//! that disappears for less than [`SETTLED`] is not over. One that is over before it was due is
//! never sent. One that returns after it was over is sent again, even while the rest of its first
//! incident continues. One that disappears although nothing was mended ends without a notice.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::Time;
use jiff::tz::TimeZone;
use spot_planner::status::Status;

use super::alerts::{
    Alert, AlertKey, AlertKind, AlertTopic, Severity, alerts, is_unmended, undecided,
};

/// An alert is over once it has been gone for this long.
const SETTLED: Duration = Duration::from_secs(120);
/// A notice includes alerts that are due within this time, and so does a notice of their end.
const TAKEN_ALONG: Duration = Duration::from_secs(600);
/// The most sentences in one notice; further ones are only counted.
const SENTENCES: usize = 12;
/// The most alerts that are tracked; a cluster with more faults has already been reported.
const ALERTS_AT_MOST: usize = 500;

/// A daily period in local time; it may include midnight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuietHours {
    pub from: Time,
    pub to: Time,
}

impl QuietHours {
    fn holds(&self, time: Time) -> bool {
        if self.from <= self.to {
            self.from <= time && time < self.to
        } else {
            time >= self.from || time < self.to
        }
    }
}

/// A notice before it is formatted.
pub struct NoticeContent {
    pub severity: Severity,
    pub over: bool,
    /// Each with its remedy.
    pub sentences: Vec<(String, String)>,
    /// The alerts that begin with it; empty if it reports an end.
    pub alerts: Vec<Alert>,
}

struct OpenAlert {
    alert: Alert,
    since: Timestamp,
    gone: Option<Timestamp>,
    told: Option<SentAlert>,
}

/// An alert as the owner has read it.
struct SentAlert {
    /// The notice that contained it.
    incident: u64,
    severity: Severity,
    sentence: String,
}

pub struct Outbox {
    severities: RangeInclusive<Severity>,
    /// When it saw its first status.
    began: Option<Timestamp>,
    only: Vec<AlertKind>,
    quiet: Option<QuietHours>,
    zone: TimeZone,
    open: BTreeMap<AlertKey, OpenAlert>,
    /// Alerts whose end has not been sent yet, and since when they are over.
    over: BTreeMap<AlertKey, (SentAlert, Timestamp)>,
    incidents: u64,
}

impl Outbox {
    pub fn new(
        severity: Severity,
        only: Vec<AlertKind>,
        quiet: Option<QuietHours>,
        zone: TimeZone,
    ) -> Outbox {
        Outbox { only, quiet, ..Outbox::for_all(severity, zone) }
    }

    /// An outbox for all kinds of alerts at any time, from this severity on.
    pub fn for_all(severity: Severity, zone: TimeZone) -> Outbox {
        Outbox {
            severities: severity..=Severity::Urgent,
            began: None,
            only: Vec::new(),
            quiet: None,
            zone,
            open: BTreeMap::new(),
            over: BTreeMap::new(),
            incidents: 0,
        }
    }

    /// An outbox for the alerts that a channel with the default severity leaves out.
    pub fn for_remarks(zone: TimeZone) -> Outbox {
        let severities = Severity::Remark..=Severity::Remark;
        Outbox { severities, ..Outbox::for_all(Severity::Remark, zone) }
    }

    pub fn zone(&self) -> &TimeZone {
        &self.zone
    }

    /// Changes the time zone.
    pub fn set_zone(&mut self, zone: &TimeZone) {
        self.zone.clone_from(zone);
    }

    /// The notices to send after this turn.
    pub fn contents(&mut self, status: &Status) -> Vec<NoticeContent> {
        let now = status.at;
        self.follow(status, now);
        let quiet = self.quiet.is_some_and(|quiet| quiet.holds(self.zone.to_datetime(now).time()));
        let mut contents = self.ended(now, quiet);
        contents.extend(self.begun(now, quiet));
        contents
    }

    fn follow(&mut self, status: &Status, now: Timestamp) {
        let began = *self.began.get_or_insert(now);
        let wanted = |alert: &Alert| {
            self.severities.contains(&alert.severity)
                && (self.only.is_empty() || self.only.contains(&alert.kind))
        };
        let standing: BTreeMap<AlertKey, Alert> = alerts(status, began)
            .into_iter()
            .filter(wanted)
            .map(|alert| (alert.key.clone(), alert))
            .collect();
        let undecided = undecided(status);
        for (key, one) in &mut self.open {
            let owed = one.alert.is_event && !one.alert.is_forecast && one.told.is_none();
            if standing.contains_key(key) || owed {
                continue;
            }
            if key.topic.needs_observation()
                && undecided.as_ref().is_none_or(|keys| keys.contains(key))
            {
                one.gone = None;
            } else {
                one.gone.get_or_insert(now);
            }
        }
        let over = &mut self.over;
        self.open.retain(|key, one| {
            let settled = settled(one, now);
            if settled && !one.alert.is_event && !is_unmended(key, status) {
                over.extend(one.told.take().map(|told| (key.clone(), (told, now))));
            }
            !settled
        });
        for (key, alert) in standing {
            if let Some(one) = self.open.get_mut(&key) {
                one.gone = None;
                if key.topic == AlertTopic::PolicyRefused && one.alert.sentence != alert.sentence {
                    (one.since, one.told) = (now, None);
                }
                one.alert = alert;
            } else if self.open.len() < ALERTS_AT_MOST {
                self.open.insert(key, OpenAlert { alert, since: now, gone: None, told: None });
            }
        }
    }

    /// The ends of incidents, and the ends that have waited long enough for the rest of theirs.
    fn ended(&mut self, now: Timestamp, quiet: bool) -> Vec<NoticeContent> {
        let stands = self.open.values().filter(|one| !one.alert.is_event);
        let told = stands.filter_map(|one| one.told.as_ref());
        let standing: BTreeSet<u64> = told.map(|told| told.incident).collect();
        // An alert that has returned is not over, even before it is due again.
        let is_over = |key: &AlertKey| !self.open.contains_key(key);
        let due = self.over.iter().filter(|(key, (told, since))| {
            is_over(key) && (!standing.contains(&told.incident) || *since + TAKEN_ALONG <= now)
        });
        let ended: BTreeSet<u64> = due.map(|(_, (told, _))| told.incident).collect();
        let mut contents = Vec::new();
        for incident in ended {
            let its = |key: &AlertKey, told: &SentAlert| told.incident == incident && is_over(key);
            let parts = self.over.iter().filter(|(key, (told, _))| its(key, told));
            let parts = parts.map(|(_, (told, _))| told);
            let Some(severity) = parts.clone().map(|told| told.severity).max() else {
                continue;
            };
            if quiet && severity < Severity::Urgent {
                continue;
            }
            let sentences = parts.map(|told| (told.sentence.clone(), String::new())).collect();
            self.over.retain(|key, (told, _)| !its(key, told));
            let (sentences, alerts) = (limit(sentences), Vec::new());
            contents.push(NoticeContent { severity, over: true, sentences, alerts });
        }
        contents
    }

    /// One notice with all new alerts, if any of them is due.
    fn begun(&mut self, now: Timestamp, quiet: bool) -> Option<NoticeContent> {
        let due = |one: &OpenAlert, within: Duration| {
            let news = one.told.as_ref().is_none_or(|told| one.alert.severity > told.severity);
            let loud = !quiet || one.alert.severity == Severity::Urgent;
            let stood = now.duration_since(one.since);
            let left = jiff::SignedDuration::try_from(one.alert.after).unwrap_or_default() - stood;
            let within = jiff::SignedDuration::try_from(within).unwrap_or_default();
            news && loud && one.gone.is_none() && left <= within
        };
        if !self.open.values().any(|one| due(one, Duration::ZERO)) {
            return None;
        }
        self.incidents += 1;
        let incident = self.incidents;
        let mut told: Vec<&Alert> = Vec::new();
        for one in self.open.values_mut() {
            if due(one, TAKEN_ALONG) {
                let (severity, sentence) = (one.alert.severity, one.alert.sentence.clone());
                one.told = Some(SentAlert { incident, severity, sentence });
                self.over.remove(&one.alert.key);
                told.push(&one.alert);
            }
        }
        // The most severe first, then in order of their keys.
        told.sort_by_key(|alert| std::cmp::Reverse(alert.severity));
        let severity = told.iter().map(|alert| alert.severity).max()?;
        let sentences =
            told.iter().map(|alert| (alert.sentence.clone(), alert.remedy.clone())).collect();
        let alerts = told.into_iter().cloned().collect();
        Some(NoticeContent { severity, over: false, sentences: limit(sentences), alerts })
    }
}

fn settled(one: &OpenAlert, now: Timestamp) -> bool {
    one.gone.is_some_and(|gone| gone + SETTLED <= now)
}

fn limit(mut sentences: Vec<(String, String)>) -> Vec<(String, String)> {
    let more = sentences.len().saturating_sub(SENTENCES);
    sentences.truncate(SENTENCES);
    if more > 0 {
        let all = "spot status shows all of them".to_owned();
        sentences.push((format!("… and {more} more"), all));
    }
    sentences
}
