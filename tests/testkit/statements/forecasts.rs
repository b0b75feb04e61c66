//! The times in replies, dialogs and warnings, and the next power-off in the status, come true.
//!
//! A certain time must be kept, and nothing may come before a time with "or later". The end of a
//! use or a backup excuses neither, because `spot` knew that it would end.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode, Text};
use spot_model::HostName;
use spot_planner::status::{HostView, ModeCode, NextSwitch, StateCode, Status};
use spot_service::alerts;
use spot_service::{Command, CommandReply};
use spot_sim::Phase;

use super::Turn;
use super::announcement::{Obstacle, TOLERANCE, Verdict, empties, obstacles};
use super::claims::OUTLOOK_DAYS;
use super::counts::{ClaimCounts, Excuse};
use super::events::{Home, Hosts};
use super::sentences::{self, StatedTime, Switch};
use super::times::NOTICED_WITHIN;

/// The forecast expects a use to last this long at most. One that goes on is news.
const LONGEST_USE: Duration = Duration::from_hours(6);
/// Later times are those of the command itself.
const FORECAST_REACHES: Duration = Duration::from_hours(7 * 24);

#[derive(Default)]
pub(super) struct ForecastTimes {
    open: Vec<Statement>,
    /// The sentences of the command that was accepted last in this turn.
    replied: Vec<Text>,
    /// The last dialog. Its times count once its command is given.
    dialog: Option<(Command, Vec<Text>)>,
    /// When something last happened to each host that `spot` has to notice first.
    last_event: BTreeMap<HostName, Timestamp>,
    /// The situation in which each host's next switch was read. That is too slow for every turn.
    read_in: BTreeMap<HostName, (Vec<ReasonCode>, bool)>,
    first_turn: Option<Timestamp>,
}

struct Statement {
    stated: StatedTime,
    words: String,
    made: Timestamp,
    known: Vec<Hindrance>,
    /// What has appeared since.
    news: Vec<Hindrance>,
}

/// Something that no policy or command lets `spot` foresee.
#[derive(Clone, PartialEq, Eq)]
enum Hindrance {
    Obstacle(HostName, Obstacle),
    Fault(Option<HostName>, BlockCode),
}

impl Hindrance {
    /// What happens to one host matters to another only through the votes, a guest or a storage.
    fn concerns(&self, host: &HostName, turn: &Turn<'_>) -> bool {
        let home = Home { world: turn.world, published: turn.published };
        let concerned = match self {
            Hindrance::Obstacle(kept_on, _) => {
                home.concerned_by_switching(Hosts::from([kept_on.clone()]))
            }
            Hindrance::Fault(faulty, code) => home.concerned_by_fault(code, faulty.as_ref()),
        };
        concerned.contains(host)
    }

    fn excuse(&self) -> Excuse {
        match self {
            Hindrance::Obstacle(_, obstacle) => obstacle.excuse(),
            Hindrance::Fault(..) => Excuse::Fault,
        }
    }
}

impl ForecastTimes {
    pub fn note_reply(&mut self, command: &Command, reply: &CommandReply) {
        match (command, reply) {
            (Command::Preview { of }, CommandReply::Preview { sentences, .. }) => {
                self.dialog = Some((Command::clone(of), sentences.clone()));
            }
            (_, CommandReply::Accepted { sentences, .. }) => {
                self.replied.clone_from(sentences);
                if let Some((_, shown)) = self.dialog.take().filter(|(of, _)| of == command) {
                    self.replied.extend(shown);
                }
            }
            _ => {}
        }
    }

    /// Excuses what was said about these hosts so far.
    pub fn excuse(&mut self, hosts: &Hosts, excuse: Excuse, counts: &mut ClaimCounts) {
        for _ in self.open.extract_if(.., |said| hosts.contains(&said.stated.host)) {
            counts.count_excuse(excuse);
        }
        self.read_in.retain(|host, _| !hosts.contains(host));
    }

    /// What is said about these hosts just after `at` need not take the event into account.
    pub fn note_event(&mut self, hosts: &Hosts, at: Timestamp) {
        self.last_event.extend(hosts.iter().map(|host| (host.clone(), at)));
    }

    pub fn check(&mut self, turn: &Turn<'_>, counts: &mut ClaimCounts) -> Vec<String> {
        let status = &turn.published.status;
        let now = turn.world.now();
        let replied = std::mem::take(&mut self.replied);
        let is_clock_right = status.at.duration_since(now).unsigned_abs() < NOTICED_WITHIN;
        let knows_cluster = *self.first_turn.get_or_insert(now) + NOTICED_WITHIN <= now;
        if status.mode != ModeCode::Act || !is_clock_right || !knows_cluster {
            return Vec::new();
        }

        let home = Home { world: turn.world, published: turn.published };
        for stored in turn.entries {
            if let Some((hosts, excuse)) = home.concerned_by_entry(&stored.entry) {
                self.excuse(&hosts, excuse, counts);
            }
        }

        let present = hindrances(status);
        let mut wrong = Vec::new();
        self.open.retain_mut(|said| {
            let Some(host) = status.hosts.iter().find(|host| host.name == said.stated.host) else {
                return false;
            };
            said.note_news(&present, turn);
            match said.verdict(host, turn) {
                None => return true,
                Some(Verdict::Kept) => counts.kept += 1,
                Some(Verdict::Excused(excuse)) => counts.count_excuse(excuse),
                Some(Verdict::Broken) => wrong.push(said.describe(host, turn)),
            }
            false
        });

        let hosts: Vec<_> = status.hosts.iter().map(|host| &host.name).collect();
        for words in replied.iter().map(ToString::to_string).chain(warnings(status)) {
            for stated in sentences::read(&words, &hosts) {
                self.add(stated, &words, &present, now);
            }
        }
        for host in &status.hosts {
            if let Some(stated) = self.read_next_power_off(host, turn) {
                self.add(stated, "its next switch in the status", &present, now);
            }
        }
        wrong
    }

    fn has_noticed(&self, host: &HostName, now: Timestamp) -> bool {
        self.last_event.get(host).is_none_or(|at| *at + NOTICED_WITHIN <= now)
    }

    fn add(&mut self, stated: StatedTime, words: &str, known: &[Hindrance], made: Timestamp) {
        let is_new = self.open.iter().all(|said| said.stated != stated);
        let is_ahead = made < stated.time && stated.time < made + FORECAST_REACHES;
        if is_new && is_ahead && self.has_noticed(&stated.host, made) {
            self.open.push(Statement {
                stated,
                words: words.to_owned(),
                made,
                known: known.to_vec(),
                news: Vec::new(),
            });
        }
    }

    /// The power-off on a host's card, which must not come earlier. After a request it must not come
    /// later either; `AnnouncedTimes` checks that for the end of a window.
    fn read_next_power_off(&mut self, host: &HostView, turn: &Turn<'_>) -> Option<StatedTime> {
        let status = &turn.published.status;
        let is_on = host.switchable() && host.state == StateCode::On;
        if !is_on || !self.has_noticed(&host.name, turn.world.now()) {
            return None;
        }

        let reasons = host.reasons.iter().map(|reason| reason.code.clone()).collect();
        let situation = (reasons, is_in_use(host, status));
        if self.read_in.insert(host.name.clone(), situation.clone()) == Some(situation) {
            return None;
        }

        let mut shown = [host.clone()];
        let outlook = turn.published.timeline(OUTLOOK_DAYS)?;
        outlook.add_next_switches(&mut shown, status.at);
        let Some(NextSwitch::Off { at: time, certain }) = shown[0].next_switch else { return None };
        let is_requested = host.reasons.iter().any(|reason| reason.code == ReasonCode::LeaseAwake);
        let is_earliest = !(certain && is_requested);
        Some(StatedTime { host: host.name.clone(), switch: Switch::Off, time, is_earliest })
    }
}

impl Statement {
    fn note_news(&mut self, present: &[Hindrance], turn: &Turn<'_>) {
        // What has ended is news if it returns.
        self.known.retain(|known| present.contains(known));
        if self.made + LONGEST_USE <= turn.world.now() {
            self.known.retain(|known| !matches!(known, Hindrance::Obstacle(_, Obstacle::Use)));
        }

        for hindrance in present {
            let is_new = !self.known.contains(hindrance) && !self.news.contains(hindrance);
            if is_new && hindrance.concerns(&self.stated.host, turn) {
                self.news.push(hindrance.clone());
            }
        }
    }

    /// `None` while it is too early to say.
    fn verdict(&self, host: &HostView, turn: &Turn<'_>) -> Option<Verdict> {
        let StatedTime { switch, time, is_earliest, .. } = self.stated;
        let name = &host.name;
        let now = turn.world.now();
        let is_on = turn.world.phase(name).is_some_and(Phase::in_cluster);
        let unless = |news: Option<&Hindrance>| {
            news.map_or(Verdict::Broken, |news| Verdict::Excused(news.excuse()))
        };

        if now + TOLERANCE < time {
            // What keeps a host on cannot explain that it went off early.
            let may_hasten =
                |news: &&Hindrance| !matches!(news, Hindrance::Obstacle(of, _) if of == name);
            // A host is woken as early as its guests need to be there at the stated time.
            let is_woken_for_it = host.ahead.as_ref().is_some_and(|wake| time <= wake.serves_at)
                && host.reasons.iter().any(|reason| reason.code == ReasonCode::Ahead);
            // A time off that follows a request does not rule out the wake for that request.
            let is_still_to_begin = self.words.starts_with("after that ")
                && host.reasons.iter().any(|reason| reason.code == ReasonCode::LeaseAwake);
            return match switch {
                Switch::Off if turn.powers_off(name) => {
                    Some(unless(self.news.iter().find(may_hasten)))
                }
                Switch::On if turn.wakes(name) && !is_woken_for_it && !is_still_to_begin => {
                    Some(unless(self.news.first()))
                }
                Switch::Off | Switch::On | Switch::Booked => None,
            };
        }

        let has_come = match switch {
            Switch::Off => {
                turn.powers_off(name) || (time <= now && (!is_on || empties(name, turn.requests)))
            }
            Switch::On | Switch::Booked => is_on || turn.wakes(name),
        };
        if has_come || (is_earliest && time <= now) {
            return Some(Verdict::Kept);
        }
        (time + TOLERANCE < now).then(|| unless(self.news.first()))
    }

    fn describe(&self, host: &HostView, turn: &Turn<'_>) -> String {
        let [time, made] = [self.stated.time, self.made]
            .map(|at| turn.world.zone().to_datetime(at).strftime("%a %H:%M").to_string());
        let why = host.why().map_or("", |reason| &reason.sentence);
        let name = &host.name;
        let switch = self.stated.switch;
        let state = host.state.word();
        format!(
            "{name} {switch:?} at {time} (said at {made}: {}), but it is {state}: {why}",
            self.words
        )
    }
}

/// The announcements of power-offs. One that must stand for a while before it is sent is left to
/// `AnnouncedTimes`, unless it only names the earliest time.
fn warnings(status: &Status) -> Vec<String> {
    if status.coming_sleeps.is_empty() {
        return Vec::new();
    }
    alerts::events(status, status.at)
        .into_iter()
        .filter(|alert| alert.key.code == BlockCode::GoesOff)
        .filter(|alert| alert.after.is_zero() || alert.sentence.contains(" or later"))
        .map(|alert| alert.sentence)
        .collect()
}

fn is_in_use(host: &HostView, status: &Status) -> bool {
    status.guests.iter().any(|guest| guest.host == host.name && guest.in_use.is_some())
}

fn hindrances(status: &Status) -> Vec<Hindrance> {
    let mut found: Vec<_> = status
        .problems
        .iter()
        // The fault of a network card is found only some minutes after a boot.
        .filter(|problem| problem.fault || problem.code == BlockCode::Unproven)
        .map(|problem| Hindrance::Fault(problem.host.clone(), problem.code.clone()))
        .collect();

    let is_foreseeable = |obstacle: &Obstacle| {
        matches!(obstacle, Obstacle::Vote | Obstacle::Block(BlockCode::Busy | BlockCode::MinOn, _))
    };
    for host in status.hosts.iter().filter(|host| host.may_sleep()) {
        let unforeseeable = obstacles(host, status)
            .into_iter()
            .chain(is_in_use(host, status).then_some(Obstacle::Use))
            .filter(|obstacle| !is_foreseeable(obstacle));
        found
            .extend(unforeseeable.map(|obstacle| Hindrance::Obstacle(host.name.clone(), obstacle)));
    }
    found
}
