//! Decides what to send now through one channel. The tracker of `problems` says what is open and what
//! is solved; an outbox only filters that, batches it, and remembers what it has sent.
//!
//! All alerts of one notice form an incident, and its end is sent once the last of them is over,
//! but no end waits longer than [`TAKEN_ALONG`] for the others. An alert that returns after it was
//! over is sent again, even while the rest of its first incident continues. Once a week the warnings
//! that are still open are named.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use jiff::Timestamp;
use jiff::civil::Time;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use spot_messages::problems::Flag;
use spot_planner::status::{AlertKind, Phase, Problem, ProblemKey, Severity, Status};

use crate::alerts::REMINDER_INTERVAL;
use crate::problems::{SETTLED, TAKEN_ALONG};

/// The most sentences in one notice; further ones are only counted.
const SENTENCES_AT_MOST: usize = 12;

/// A daily period in local time; it may include midnight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuietHours {
    pub from: Time,
    pub to: Time,
}

impl QuietHours {
    fn contains(&self, time: Time) -> bool {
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
    /// Pairs of a sentence and its remedy.
    pub sentences: Vec<(String, String)>,
    /// The alerts that this notice reports as new; empty if it reports an end.
    pub alerts: Vec<Problem>,
    /// The alerts that this notice declares over.
    pub ended: Vec<ProblemKey>,
    /// The open warnings, if this notice is the weekly message.
    pub reminded: Vec<Problem>,
}

impl NoticeContent {
    fn new(severity: Severity, sentences: Vec<(String, String)>) -> NoticeContent {
        NoticeContent {
            severity,
            over: false,
            sentences: limit(sentences),
            alerts: Vec::new(),
            ended: Vec::new(),
            reminded: Vec::new(),
        }
    }
}

/// The problems and events that a channel has sent, so that it does not send them again after a restart.
#[derive(Default, PartialEq, Serialize, Deserialize)]
pub struct SentProblems(Vec<(ProblemKey, SentAlert)>);

impl SentProblems {
    /// Reads what this or an earlier version has saved.
    pub fn read(json: &[u8]) -> Option<SentProblems> {
        let saved = serde_json::from_slice(json).ok()?;
        serde_json::from_value(crate::journal::upgraded_receipts(saved)).ok()
    }
}

/// An alert as the owner has read it.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct SentAlert {
    /// When it was sent, or last named in the weekly message.
    at: Timestamp,
    /// The notice that contained it.
    incident: u64,
    severity: Severity,
    sentence: String,
    /// Since when it has ended, or is no longer meant for this channel.
    #[serde(skip)]
    gone_since: Option<Timestamp>,
    /// It was solved when the tracker last showed it, so an all-clear is due.
    #[serde(skip)]
    is_solved: bool,
}

impl SentAlert {
    /// Notes the `phase` that the tracker shows in this status.
    fn follow(&mut self, phase: Option<Phase>, status: &Status) {
        let is_gone = match phase {
            Some(Phase::Pending | Phase::Open) => false,
            Some(Phase::Solved | Phase::Dropped) => true,
            // Events are not saved, so a new service has to find them again.
            None => self.gone_since.is_some() || status.is_complete(),
        };
        self.gone_since = is_gone.then(|| self.gone_since.unwrap_or(status.at));
        self.is_solved = phase.map_or(self.is_solved, |phase| phase == Phase::Solved);
    }

    /// Whether the open `problem` has become worse, or was raised again for another cause.
    fn is_outdated_by(&self, problem: &Problem) -> bool {
        let is_raised_again = Some(self.at) < problem.raised && self.sentence != problem.sentence;
        is_raised_again || self.severity < problem.severity
    }
}

/// An alert that was sent and is over.
struct EndedAlert {
    sent: SentAlert,
    over_since: Timestamp,
}

/// What the tracker follows and a channel is meant to send.
type Wanted<'s> = BTreeMap<ProblemKey, (&'s Problem, Phase)>;

pub struct Outbox {
    severities: RangeInclusive<Severity>,
    only: Vec<AlertKind>,
    quiet: Option<QuietHours>,
    zone: TimeZone,
    sent: BTreeMap<ProblemKey, SentAlert>,
    /// Events of the quiet hours. They are sent afterwards, even if the tracker has forgotten them.
    held_back: BTreeMap<ProblemKey, Problem>,
    /// Alerts whose end has not been sent yet.
    over: BTreeMap<ProblemKey, EndedAlert>,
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
            only: Vec::new(),
            quiet: None,
            zone,
            sent: BTreeMap::new(),
            held_back: BTreeMap::new(),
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

    pub fn sent(&self) -> SentProblems {
        SentProblems(self.sent.clone().into_iter().collect())
    }

    /// Takes over what this channel had sent before a restart.
    pub fn resume(&mut self, sent: SentProblems) {
        self.sent.extend(sent.0);
        self.incidents = self.sent.values().map(|sent| sent.incident).max().unwrap_or_default();
    }

    /// Forgets what a restart of the service forgets.
    pub fn restart(&mut self) {
        for sent in self.sent.values_mut() {
            sent.gone_since = None;
            sent.is_solved = false;
        }
        self.held_back.clear();
        self.over.clear();
    }

    /// The notices to send after this turn.
    pub fn contents(&mut self, status: &Status) -> Vec<NoticeContent> {
        let now = status.at;
        let quiet =
            self.quiet.is_some_and(|quiet| quiet.contains(self.zone.to_datetime(now).time()));
        let wanted: Wanted<'_> = status
            .tracked
            .iter()
            .filter(|(problem, _)| self.wants(problem))
            .map(|(problem, phase)| (problem.key(), (problem, *phase)))
            .collect();

        self.close_ended(&wanted, status);
        let mut contents = self.end_notices(&wanted, now, quiet);
        let news = self.news(&wanted, quiet);
        contents.extend(self.notice_of(news, now));
        if !quiet {
            contents.extend(self.reminder(status));
        }
        contents
    }

    fn wants(&self, problem: &Problem) -> bool {
        self.severities.contains(&problem.severity)
            && (self.only.is_empty() || self.only.contains(&problem.kind))
            && !problem.accepted
    }

    /// Forgets the alerts that are over for good. The end of a solved one is still to send.
    fn close_ended(&mut self, wanted: &Wanted<'_>, status: &Status) {
        let ended = self.sent.extract_if(.., |key, sent| {
            sent.follow(wanted.get(key).map(|(_, phase)| *phase), status);
            sent.gone_since.is_some_and(|since| since + SETTLED <= status.at)
        });
        for (key, sent) in ended.filter(|(_, sent)| sent.is_solved) {
            self.over.insert(key, EndedAlert { sent, over_since: status.at });
        }
    }

    /// The open alerts that the owner has not read, as far as they may be sent now.
    fn news(&mut self, wanted: &Wanted<'_>, quiet: bool) -> BTreeMap<ProblemKey, Problem> {
        let mut news = if quiet { BTreeMap::new() } else { std::mem::take(&mut self.held_back) };

        let open = wanted.iter().filter(|(_, (_, phase))| *phase == Phase::Open);
        for (key, &(problem, _)) in open {
            match self.sent.get_mut(key).filter(|sent| !sent.is_outdated_by(problem)) {
                // After a restart an event is raised anew, and is recognised by its last sentence.
                Some(sent) if key.code.is_event() => {
                    sent.at = problem.raised.map_or(sent.at, |raised| raised.max(sent.at));
                    sent.sentence.clone_from(&problem.sentence);
                }
                Some(_) => {}
                None if !quiet || problem.severity == Severity::Urgent => {
                    news.insert(key.clone(), problem.clone());
                }
                None if key.code.is_event() && !key.code.has(Flag::Forecast) => {
                    self.held_back.insert(key.clone(), problem.clone());
                }
                None => {}
            }
        }
        news
    }

    /// One notice with all `news`, which begins an incident.
    fn notice_of(
        &mut self,
        news: BTreeMap<ProblemKey, Problem>,
        now: Timestamp,
    ) -> Option<NoticeContent> {
        let severity = news.values().map(|problem| problem.severity).max()?;

        self.incidents += 1;
        for (key, problem) in &news {
            let sent = SentAlert {
                at: now,
                incident: self.incidents,
                severity: problem.severity,
                sentence: problem.sentence.clone(),
                gone_since: None,
                is_solved: false,
            };
            self.sent.insert(key.clone(), sent);
            self.over.remove(key);
        }

        let mut alerts: Vec<Problem> = news.into_values().collect();
        alerts.sort_by_key(|alert| (Reverse(alert.severity), alert.code.has(Flag::OnlySent)));
        let sentences =
            alerts.iter().map(|alert| (alert.sentence.clone(), alert.remedy.to_string())).collect();
        Some(NoticeContent { alerts, ..NoticeContent::new(severity, sentences) })
    }

    /// The ends of incidents, and the ends that have waited long enough for the rest of theirs.
    fn end_notices(
        &mut self,
        wanted: &Wanted<'_>,
        now: Timestamp,
        quiet: bool,
    ) -> Vec<NoticeContent> {
        let open_incidents: BTreeSet<u64> = self
            .sent
            .iter()
            .filter(|(key, _)| !key.code.is_event())
            .map(|(_, sent)| sent.incident)
            .collect();
        let has_returned =
            |key: &ProblemKey| wanted.get(key).is_some_and(|(problem, _)| problem.raised.is_some());

        let mut by_incident: BTreeMap<u64, Vec<(&ProblemKey, &EndedAlert)>> = BTreeMap::new();
        for (key, ended) in self.over.iter().filter(|(key, _)| !has_returned(key)) {
            by_incident.entry(ended.sent.incident).or_default().push((key, ended));
        }

        let notices: Vec<NoticeContent> = by_incident
            .into_iter()
            .filter(|(incident, ends)| {
                !open_incidents.contains(incident)
                    || ends.iter().any(|(_, ended)| ended.over_since + TAKEN_ALONG <= now)
            })
            .filter_map(|(_, ends)| all_clear(&ends))
            .filter(|notice| !quiet || notice.severity == Severity::Urgent)
            .collect();
        for key in notices.iter().flat_map(|notice| &notice.ended) {
            self.over.remove(key);
        }
        notices
    }

    /// The weekly message, once a warning has been open and unmentioned for that long.
    fn reminder(&mut self, status: &Status) -> Option<NoticeContent> {
        let sent_at = |problem: &Problem| Some(self.sent.get(&problem.key())?.at);
        let oldest = status.warnings().filter_map(sent_at).min()?;
        if status.at < oldest + REMINDER_INTERVAL {
            return None;
        }

        let reminded: Vec<Problem> =
            status.warnings().filter(|problem| sent_at(problem).is_some()).cloned().collect();
        for sent in self.sent.values_mut() {
            sent.at = status.at;
        }
        let sentences = reminded.iter().map(still_open).collect();
        Some(NoticeContent { reminded, ..NoticeContent::new(Severity::Warning, sentences) })
    }
}

/// The notice for the alerts of one incident that are over.
fn all_clear(ends: &[(&ProblemKey, &EndedAlert)]) -> Option<NoticeContent> {
    let sent = || ends.iter().map(|(_, ended)| &ended.sent);
    let severity = sent().map(|sent| sent.severity).max()?;
    let sentences = sent().map(|sent| (sent.sentence.clone(), String::new())).collect();
    let ended = ends.iter().map(|(key, _)| (*key).clone()).collect();
    Some(NoticeContent { over: true, ended, ..NoticeContent::new(severity, sentences) })
}

/// A problem in the weekly message, with its remedy and the line of the policy that accepts it.
fn still_open(problem: &Problem) -> (String, String) {
    let Problem { since, sentence, remedy, .. } = problem;
    let accept =
        format!("to stop these reminders, {}: `{}`", Problem::HOW_TO_ACCEPT, problem.accept_line());
    let remedy = if remedy.is_empty() { accept } else { format!("{remedy}; {accept}") };
    (format!("still open since {since:.0}: {sentence}"), remedy)
}

/// Cuts a notice to [`SENTENCES_AT_MOST`], and says how many sentences are left out.
fn limit(mut sentences: Vec<(String, String)>) -> Vec<(String, String)> {
    let more = sentences.len().saturating_sub(SENTENCES_AT_MOST);
    sentences.truncate(SENTENCES_AT_MOST);
    if more > 0 {
        let all = "spot status shows all of them".to_owned();
        sentences.push((format!("… and {more} more"), all));
    }
    sentences
}
