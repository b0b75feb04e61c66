//! Decides what to send now through one channel: compares the current alerts with those already
//! sent.
//!
//! Alerts that begin together are sent together: a notice includes every alert that would be due
//! within ten minutes anyway. All alerts of one notice form an incident, and its end is sent once
//! the last of them is over. An alert that disappears for less than [`SETTLED`] is not over. One
//! that is over before it was due is never sent. One that returns after it was over is sent again,
//! even while the rest of its first incident continues.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::Time;
use jiff::tz::TimeZone;
use spot_planner::status::{LocalClock, Status};

use super::alerts::{Alert, AlertKey, AlertTopic, Severity, alerts, undecided};
use super::{AlertKind, Channel, HourOffer, Notice, notice};

/// An alert is over once it has been gone for this long.
const SETTLED: Duration = Duration::from_secs(120);
/// A notice includes alerts that are due within this time.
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
    /// The notice that contained it, and its severity then.
    told: Option<(u64, Severity)>,
}

pub struct Outbox {
    severities: RangeInclusive<Severity>,
    /// When it saw its first status.
    began: Option<Timestamp>,
    only: Vec<AlertKind>,
    quiet: Option<QuietHours>,
    zone: TimeZone,
    open: BTreeMap<AlertKey, OpenAlert>,
    /// Alerts that are over although their incident continues, by incident and key: the severity
    /// when they were sent, and the sentence.
    over: BTreeMap<(u64, AlertKey), (Severity, String)>,
    incidents: u64,
}

impl Outbox {
    pub fn new(way: &Channel, zone: TimeZone) -> Outbox {
        Outbox { only: way.only.clone(), quiet: way.quiet, ..Outbox::for_all(way.severity, zone) }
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

    /// Changes the time zone.
    pub fn set_zone(&mut self, zone: &TimeZone) {
        self.zone.clone_from(zone);
    }

    /// The notices to send after this turn.
    pub fn take(&mut self, status: &Status) -> Vec<Notice> {
        let contents = self.contents(status);
        let cluster = status.cluster.as_deref().unwrap_or("cluster");
        let local = LocalClock { now: status.at, zone: self.zone.clone() };
        let with_offers = |content: &NoticeContent| Notice {
            offers: content.alerts.iter().filter_map(|it| HourOffer::of(it, status)).collect(),
            ..notice(cluster, &local, content)
        };
        contents.iter().map(with_offers).collect()
    }

    /// The same before formatting.
    pub fn contents(&mut self, status: &Status) -> Vec<NoticeContent> {
        let now = status.at;
        self.follow(status, now);
        let quiet = self.quiet.is_some_and(|quiet| quiet.holds(self.zone.to_datetime(now).time()));
        let mut contents = self.ended(quiet);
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
            if let (true, Some((incident, severity))) = (settled && !one.alert.is_event, one.told) {
                over.insert((incident, key.clone()), (severity, one.alert.sentence.clone()));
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

    /// Incidents whose last alert is over.
    fn ended(&mut self, quiet: bool) -> Vec<NoticeContent> {
        let stands = self.open.values().filter(|one| !one.alert.is_event);
        let told = stands.filter_map(|one| one.told);
        let standing: BTreeSet<u64> = told.map(|(incident, _)| incident).collect();
        let incidents = self.over.keys().map(|(incident, _)| *incident);
        let ended: BTreeSet<u64> = incidents.filter(|one| !standing.contains(one)).collect();
        let mut contents = Vec::new();
        for incident in ended {
            let its = |key: &(u64, AlertKey)| key.0 == incident;
            let parts = self.over.iter().filter(|(key, _)| its(key)).map(|(_, part)| part);
            let Some(severity) = parts.clone().map(|(severity, _)| *severity).max() else {
                continue;
            };
            if quiet && severity < Severity::Urgent {
                continue;
            }
            let sentences = parts.map(|(_, sentence)| (sentence.clone(), String::new())).collect();
            self.over.retain(|key, _| !its(key));
            let (sentences, alerts) = (limit(sentences), Vec::new());
            contents.push(NoticeContent { severity, over: true, sentences, alerts });
        }
        contents
    }

    /// One notice with all new alerts, if any of them is due.
    fn begun(&mut self, now: Timestamp, quiet: bool) -> Option<NoticeContent> {
        let due = |one: &OpenAlert, within: Duration| {
            let news = one.told.is_none_or(|(_, severity)| one.alert.severity > severity);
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
                one.told = Some((incident, one.alert.severity));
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
