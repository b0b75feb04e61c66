//! The progress and the result of each command. They are computed only here, once per turn, so that
//! all interfaces show the same.
//!
//! The ledger already has each command that counts, as a lease, a pause, a drain or a test wake. So
//! commands are derived from it and not journaled twice, and a restart of the service forgets only
//! how ended ones had ended.

mod remains;
mod starts;
mod step;
mod stop;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, Text, about, ends_by, list, phrase, remedied, text};
use spot_model::operation::InFlight;
use spot_model::request::Move;
use spot_model::{HostName, Observation, Question, RunState, TaskKind, Vmid};
use spot_planner::ledger::{AttemptKind, Entry, Ledger, Pause, PausedBy, Wants};
use spot_planner::plan::{HostState, Plan};
use spot_planner::reasons::{Blocked, GuestScope, Reason, ReasonSource};
use spot_planner::status::{CommandState, CommandView, CommandWant, HostView};
use spot_policy::Policy;

use crate::journal::StoredEntry;

/// When nothing is in progress any more, the next turn is due this soon, because moves that had to
/// wait for others to free capacity are planned only then.
const LOOKS_AGAIN: Duration = Duration::from_millis(500);
/// An ended command is shown for this long.
const ENDED_COMMAND_RETENTION: Duration = Duration::from_secs(600);
/// While a command waits for a host, the cluster is read this often: PVE reports nothing by itself.
const FAST_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// After this time the user is probably no longer watching, and the usual intervals apply.
const FAST_POLL_DURATION: Duration = Duration::from_secs(900);
/// Data that is read again because of a command has arrived after this time at the latest.
const REREAD_TIMEOUT: Duration = Duration::from_secs(5);
/// A temporary block that lasts this long with nothing in progress counts as a refusal.
const STALL_TIMEOUT: Duration = Duration::from_secs(90);
/// A block with a known end within this time does not count as a refusal; the command waits.
const MAX_BLOCK_WAIT: Duration = Duration::from_secs(900);
/// Longer than any drain, shutdown and boot together should take.
const LONGEST: Duration = Duration::from_secs(4 * 3600);

/// The command id of a lease. A host can have several leases, but only one command of each other
/// kind.
pub(super) fn up_id(host: &HostName, guest: Option<Vmid>, by: &str) -> String {
    match guest {
        Some(guest) => format!("up {guest} {by}"),
        None => format!("up {host} {by}"),
    }
}

pub(super) fn stop_id(guest: Vmid) -> String {
    format!("stop {guest}")
}

pub(super) fn host_id(want: CommandWant, host: &HostName) -> String {
    let word = match want {
        CommandWant::Up => "up",
        CommandWant::Down => "down",
        CommandWant::Drain => "drain",
        CommandWant::StopGuest => "stop",
        CommandWant::TestWake => "test-wake",
    };
    format!("{word} {host}")
}

/// What a host that is on is asked itself before a command for it reports a success, because the
/// cluster's report of it is up to ten seconds old, and does not show whether its API works.
pub(crate) fn confirmations(host: &HostName, seen: &Observation) -> Vec<Question> {
    if !seen.is_member(host) || seen.is_machine(host) {
        return Vec::new();
    }
    vec![Question::LiveGuests(host.clone()), Question::Membership(host.clone())]
}

/// The commands as last judged.
#[derive(Default)]
pub(crate) struct ProgressTracker {
    /// `None` before the first plan.
    known: Option<BTreeMap<String, CommandView>>,
    /// Hosts for which something was in progress.
    busy: BTreeSet<HostName>,
    /// When the next judgement may differ, if nothing else happens.
    next: Option<Timestamp>,
    /// The end of its present step that was last announced for each host.
    expected: BTreeMap<HostName, Timestamp>,
    /// What the next observation must read before a command can report its success.
    pub questions: BTreeSet<Question>,
}

/// The data of a turn from which the progress of commands is computed.
pub(crate) struct TurnSnapshot<'a> {
    pub policy: Option<&'a Policy>,
    pub plan: &'a Plan,
    pub ledger: &'a Ledger,
    pub seen: &'a Observation,
    pub hosts: &'a [HostView],
    /// Its entries.
    pub entries: &'a [StoredEntry],
    pub now: Timestamp,
}

impl ProgressTracker {
    /// When the next look is due at the latest.
    pub fn next(&self) -> Option<Timestamp> {
        self.next
    }

    /// All commands that are active or have just ended; `None` before the first plan.
    pub fn update(&mut self, turn: &TurnSnapshot<'_>) -> Option<Vec<CommandView>> {
        self.next = None;
        // A turn without a plan neither advances nor ends any command.
        if !turn.plan.desired.is_empty() {
            let before = self.known.take().unwrap_or_default();
            let busy = turn.busy();
            let mut known = BTreeMap::new();
            for (id, command) in turn.active_commands() {
                // An undo can bring back a command that was cancelled.
                let same = before.get(&id).filter(|known| {
                    known.since == command.since && known.state != CommandState::Cancelled
                });
                let command = same.cloned().unwrap_or(command);
                let command =
                    if command.has_ended() { command } else { self.evaluate(turn, &busy, command) };
                known.insert(id, command);
            }
            for (id, gone) in before {
                if let Some(returning) = turn.while_guests_return(&gone) {
                    self.look_at(turn.now + REREAD_TIMEOUT);
                    known.entry(id).or_insert(returning);
                    continue;
                }
                let gone = if gone.has_ended() { gone } else { turn.ended(gone) };
                if turn.now < gone.at + ENDED_COMMAND_RETENTION {
                    known.entry(id).or_insert(gone);
                }
            }
            for command in known.values_mut() {
                turn.note_late_stop(command);
            }
            (self.known, self.busy) = (Some(known), busy);
        }
        let shown = |one: &&CommandView| {
            one.state != CommandState::Cancelled || turn.now < one.at + ENDED_COMMAND_RETENTION
        };
        let offered = |one: &CommandView| {
            let down = one.want == CommandWant::Down && !one.has_ended();
            let record = turn.ledger.host(&one.host);
            let undoable = down && record.downs().any(|pause| record.has_stayed_on_since(pause));
            CommandView { undoable, ..one.clone() }
        };
        self.known.as_ref().map(|known| known.values().filter(shown).map(offered).collect())
    }

    fn look_at(&mut self, at: Timestamp) {
        self.next = Some(self.next.map_or(at, |known| known.min(at)));
    }

    fn evaluate(
        &mut self,
        turn: &TurnSnapshot<'_>,
        busy: &BTreeSet<HostName>,
        one: CommandView,
    ) -> CommandView {
        if let (CommandWant::StopGuest, Some(guest)) = (one.want, one.guest) {
            self.look_at(turn.now + REREAD_TIMEOUT);
            return turn.progress_of_stop(one, guest);
        }
        let calm = !busy.contains(&one.host);
        let settled = calm && !self.busy.contains(&one.host);
        let mut unconfirmed = confirmations(&one.host, turn.seen);
        unconfirmed.retain(|question| !turn.seen.was_asked_since(question, one.since));
        match turn.reached(&one) {
            Some(_) if one.want != CommandWant::Down && !unconfirmed.is_empty() => {
                self.questions.extend(unconfirmed);
                self.look_at(turn.now + LOOKS_AGAIN);
            }
            Some(_) if turn.awaits_starts(&one) => {}
            Some(reached) if settled || reached.at_once => {
                return one.with_state(turn.now, CommandState::Done, reached.sentence);
            }
            Some(_) if calm => self.look_at(turn.now + LOOKS_AGAIN),
            Some(_) => {}
            None => {
                if let Some(judged) = turn.kept_on(&one) {
                    return judged;
                }
                if let Some((blocked, lasts_from)) = turn.blocked(&one, calm) {
                    let lasts = lasts_from <= turn.now;
                    if !lasts {
                        self.look_at(lasts_from);
                    } else if let Some(sentence) = turn.ready_despite(&one, blocked) {
                        return one.with_state(turn.now, CommandState::Done, sentence);
                    }
                    // If the action is retried, `until` is the time of the next attempt and not the
                    // end of the block.
                    let again = blocked.code.tried_again() || turn.declined(&one, blocked);
                    let until = blocked.until.filter(|_| !again);
                    until.into_iter().for_each(|until| self.look_at(until));
                    let (why, remedy) = (&blocked.sentence, blocked.remedy.clone());
                    let why = match turn.ahead(blocked.until) {
                        Some(at) if again => {
                            format!("{why}; the next try is at {at:.0}")
                        }
                        None if !lasts => {
                            phrase!(COMMANDS, "waits/limit", why, at = format!("{lasts_from:.0}"))
                        }
                        Some(_) | None => why.clone(),
                    };
                    let hold = Some(blocked.code.clone());
                    return CommandView { hold, ..turn.held(&one, &why, remedy, until, lasts) };
                }
            }
        }
        if turn.now >= one.since + LONGEST {
            let late = format!(
                "{host} took longer than {longest}",
                host = one.host,
                longest = about(LONGEST)
            );
            return one.with_state(turn.now, CommandState::Late, late);
        }
        // A migration needs no polling, because its end triggers a turn.
        let migrates = turn.requests(&one.host).any(|asked| asked.request.migrates());
        if !migrates && turn.now < one.since + FAST_POLL_DURATION {
            self.look_at(turn.seen.at.civil + FAST_POLL_INTERVAL);
        }
        let sentence = turn.step(&one, self.expected.entry(one.host.clone()).or_default());
        one.with_state(turn.now, CommandState::UnderWay, sentence)
    }
}

/// The goal of a command has been reached.
struct GoalReached {
    sentence: String,
    /// The command is complete at once, because no further move can belong to it.
    at_once: bool,
}

impl TurnSnapshot<'_> {
    /// Every active command by its id, before its progress is computed.
    fn active_commands(&self) -> BTreeMap<String, CommandView> {
        let command = |id, want, by: Option<&str>, host: &HostName, guest, since| CommandView {
            id,
            want,
            by: by.map(str::to_owned),
            host: host.clone(),
            guest,
            since,
            state: CommandState::UnderWay,
            at: self.now,
            sentence: String::new(),
            remedy: Text::default(),
            until: None,
            hold: None,
            undoable: false,
        };
        let mut all = Vec::new();
        for (host, desired) in &self.plan.desired {
            let record = self.ledger.host(host);
            // Of the same person's leases, the newest is the command that they wait for.
            let mut leases: Vec<(&Reason, &str)> =
                desired.reasons.iter().filter_map(|one| Some((one, holder(one)?))).collect();
            leases.sort_by_key(|(lease, _)| lease.since);
            for (lease, by) in leases {
                let guest = match lease.guests {
                    GuestScope::Only(guest) => Some(guest),
                    GuestScope::None | GuestScope::All => None,
                };
                let (id, since) = (up_id(host, guest, by), lease.since);
                all.push(command(id, CommandWant::Up, Some(by), host, guest, since));
            }
            let whole = |want, by, since| command(host_id(want, host), want, by, host, None, since);

            if desired.down().is_some()
                && let Some(Pause { by: PausedBy::Command(by), since, .. }) = record.latest_down()
            {
                all.push(whole(CommandWant::Down, Some(by), *since));
            }
            if let Some(mark) = record.drained() {
                all.push(whole(CommandWant::Drain, Some(&mark.by), mark.since));
            }
            if let Some(since) = self.ledger.test_wakes.get(host) {
                let by = self.entries.iter().find_map(|kept| match &kept.entry {
                    Entry::TestWakeRequested { host: asked, by } if asked == host => {
                        Some(by.as_str())
                    }
                    _ => None,
                });
                all.push(whole(CommandWant::TestWake, by, *since));
            }
        }
        for (guest, record) in &self.ledger.guests {
            if let (Some(stop), Some(last)) = (&record.stop_request, &record.last)
                && (self.now < stop.since + ENDED_COMMAND_RETENTION
                    || self.ledger.operation(&Move::Stop(*guest, last.host.clone())).is_some())
            {
                let (id, want) = (stop_id(*guest), CommandWant::StopGuest);
                all.push(command(id, want, Some(&stop.by), &last.host, Some(*guest), stop.since));
            }
        }
        all.into_iter().map(|one| (one.id.clone(), one)).collect()
    }

    fn busy(&self) -> BTreeSet<HostName> {
        let all = self.ledger.operations.values();
        all.filter(|one| !self.is_stalled(one)).map(|one| one.purpose.host().clone()).collect()
    }

    /// The requests in flight for it.
    fn requests(&self, host: &HostName) -> impl Iterator<Item = &InFlight> {
        let its = self.ledger.in_flight().filter(move |(one, ..)| one.purpose.host() == host);
        its.map(|(.., asked)| asked)
    }

    fn guests(&self, host: &HostName) -> Vec<String> {
        let runs =
            self.seen.guests_on(host).filter(|(_, one)| !one.template && one.status.may_run());
        runs.map(|(guest, _)| format!("guest {guest}")).collect()
    }

    /// Why a host that is on cannot be used, such as an API that does not answer.
    fn not_ready(&self, host: &HostName) -> Option<&Blocked> {
        let mut blocks = self.plan.blocked.iter();
        blocks.find(|block| block.code == BlockCode::NotReady && block.host.as_ref() == Some(host))
    }

    fn reached(&self, one: &CommandView) -> Option<GoalReached> {
        let (host, state) = (&one.host, self.plan.state(&one.host));
        if one.guest.is_none() && self.not_ready(host).is_some() {
            return None;
        }
        let guests = self.guests(host);
        let (sentence, at_once) = match (one.want, one.guest) {
            (CommandWant::Up, Some(guest)) => {
                // The guest runs a moment before its start is complete.
                let placing = self.ledger.operation(&Move::Place(guest, host.clone())).is_some();
                let there = self.seen.guests.get(&guest).filter(|seen| seen.host == *host)?;
                let runs = there.status == RunState::Running && self.seen.is_member(host);
                // It also seems to run during its backup, and while its start fails.
                let mut starts = self
                    .seen
                    .tasks
                    .iter()
                    .filter(|task| task.guest == Some(guest) && task.kind == TaskKind::Start);
                let is_in_doubt =
                    there.locked_by_backup() || starts.any(|task| task.succeeded() != Some(true));
                let has_started = !is_in_doubt || self.ledger.guest(guest).runs().is_some();
                let is_stopping = self.ledger.is_stopping(guest);
                let guest = format!("guest {guest}");
                (runs && !placing && has_started && !is_stopping)
                    .then(|| (format!("{guest} runs on {host}"), true))?
            }
            (CommandWant::Up, None) => {
                let ready = state == HostState::On && self.ledger.host(host).ready.is_some();
                let sentence = match guests.as_slice() {
                    [] => phrase!(COMMANDS, "reached/serves", host),
                    all => {
                        format!("{host} is on and ready, with {guests}", guests = all.join(", "))
                    }
                };
                ready.then(|| (self.with_unstarted_guests(host, sentence), false))?
            }
            (CommandWant::Down, _) => {
                let off = state == HostState::Off;
                off.then(|| (format!("{host} is off"), true))?
            }
            (CommandWant::Drain, _) if state == HostState::Off => (
                self.with_remains(
                    host,
                    format!("{host} is off, and drained until spot undrain {host}"),
                ),
                true,
            ),
            // Another host may first have to replace its votes.
            (CommandWant::Drain, _) => {
                let needed =
                    self.its_blocks(one).any(|blocked| blocked.code == BlockCode::VotesShort);
                (state.serves() && guests.is_empty() && !needed).then(|| {
                    (
                        self.with_remains(
                            host,
                            format!("{host} runs no guests and stays on until spot undrain {host}"),
                        ),
                        false,
                    )
                })?
            }
            // A test wake ends with a journal entry of its own.
            (CommandWant::TestWake | CommandWant::StopGuest, _) => return None,
        };
        Some(GoalReached { sentence, at_once })
    }

    /// A host that should go off but has a reason to be on.
    fn kept_on(&self, one: &CommandView) -> Option<CommandView> {
        let (host, desired) = (&one.host, self.plan.desired.get(&one.host)?);
        let on = desired.wants(self.ledger.host(host)) == Some(Wants::On);
        if one.want != CommandWant::Down || !on {
            return None;
        }
        let later = desired.reasons.iter().find(|reason| reason.since > one.since);
        if let Some(by) = later.and_then(holder) {
            let sentence = format!("{by} has since switched {host} on");
            let remedy = text!(COMMANDS, "ended/down", host);
            return Some(CommandView {
                remedy,
                ..one.clone().with_state(self.now, CommandState::Cancelled, sentence)
            });
        }
        let (reason, until) = (desired.strongest()?, desired.until());
        let why = match until {
            Some(_) => reason.sentence.clone(),
            None => format!("{host} stays on: {why}", why = reason.sentence),
        };
        let held = self.held(one, &why, ends_by(&reason.code, host), until, true);
        Some(match self.plan.vote_outlook.kept_on_by_guests(host).filter(|_| until.is_some()) {
            Some(obstacle) => {
                let sentence =
                    format!("{}. After that it stays on as long as {obstacle}", held.sentence);
                CommandView { sentence, until: None, ..held }
            }
            None => held,
        })
    }

    fn its_blocks(&self, one: &CommandView) -> impl Iterator<Item = &Blocked> {
        // If the command was for one guest, blocks of other guests do not matter. No command waits
        // for a door, for a backup that will be missed, or for a guest that was shut down.
        let concerns = |blocked: &&Blocked| {
            blocked.host.as_ref() == Some(&one.host)
                && !matches!(
                    blocked.code,
                    BlockCode::Door
                        | BlockCode::BackupMissed
                        | BlockCode::BackupHeldOff
                        | BlockCode::BackupFailed
                        | BlockCode::GuestOff
                )
                && (one.guest.is_none() || blocked.guest.is_none() || blocked.guest == one.guest)
        };
        self.plan.blocked.iter().filter(concerns)
    }

    /// Whether the next step of a command is to drain or power off a host that is on.
    fn empties_its_host(&self, command: &CommandView) -> bool {
        let Some(desired) = self.plan.desired.get(&command.host) else { return false };
        let is_due = command.want == CommandWant::Drain || !desired.wanted();
        is_due && desired.left_alone.is_none() && self.seen.is_member(&command.host)
    }

    /// Whether the safety check has refused this very command.
    fn declined(&self, one: &CommandView, blocked: &Blocked) -> bool {
        let declined = self.ledger.host(&one.host).declined.as_ref();
        declined.is_some_and(|it| it.code == blocked.code && it.since >= one.since)
    }

    /// The block that the command waits for, and the time from which that block counts as lasting.
    fn blocked(&self, one: &CommandView, calm: bool) -> Option<(&Blocked, Timestamp)> {
        if let Some(failing) =
            self.its_blocks(one).find(|blocked| blocked.code == BlockCode::WakeFailing)
        {
            return Some((failing, self.now));
        }
        let failed = self.ledger.host(&one.host).failure(AttemptKind::PowerOff);
        let its_own = failed.is_some_and(|failed| failed.at >= one.since);
        if let Some(failing) =
            self.its_blocks(one).find(|blocked| its_own && blocked.code == BlockCode::StopFailing)
        {
            return Some((failing, self.now));
        }
        // A block of the whole cluster applies to this host too, unless packets are being sent to
        // it anyway. A doubtful clock delays no wake or start.
        let wakes = self.ledger.waking(&one.host).is_some();
        let everywhere = |blocked: &&Blocked| {
            !wakes && blocked.code.blocks_all() && blocked.code != BlockCode::ClockUnsure
        };
        let all = || self.plan.blocked.iter().find(everywhere);
        let blocked = match self.empties_its_host(one) {
            true => self.plan.block_against_sleep(&one.host),
            false => self.its_blocks(one).next().or_else(all),
        };
        let blocked = self.not_ready(&one.host).or(blocked.filter(|_| calm))?;
        if self.declined(one, blocked) {
            return Some((blocked, self.now));
        }
        // No host is woken for its votes before it is known whether a QDevice votes.
        let votes_may_come = blocked.code == BlockCode::VotesShort && self.ledger.device.is_none();
        if blocked.code.is_lasting() && self.ledger.operations.is_empty() && !votes_may_come {
            // The user may just have removed what kept the guest there, so the verdict waits until
            // the guest's configuration has been read again.
            let known = blocked.guest.and_then(|it| self.seen.answers.get(&Question::Guest(it)));
            let stale = known.is_some_and(|known| known.asked.civil < one.since);
            let read = if stale { REREAD_TIMEOUT } else { Duration::ZERO };
            return Some((blocked, one.since + read));
        }
        let since =
            self.ledger.blocked.get(&blocked.key()).map_or(self.now, |recorded| recorded.since);
        Some((blocked, since.max(one.since) + STALL_TIMEOUT))
    }

    /// The end of a block or reason, if it lay ahead when the plan was made. It may have passed
    /// during the turn; then the next plan shows how the command goes on.
    fn ahead(&self, until: Option<Timestamp>) -> Option<Timestamp> {
        until.filter(|until| *until > self.seen.at.civil)
    }

    /// A command that waits until `until`, or is refused if its block `lasts`.
    fn held(
        &self,
        one: &CommandView,
        why: &str,
        remedy: Text,
        until: Option<Timestamp>,
        lasts: bool,
    ) -> CommandView {
        let until = self.ahead(until);
        // No user is waiting for the host of a test wake, so it may wait for any known end.
        let patient = one.want == CommandWant::TestWake;
        let soon = until.is_some_and(|until| patient || until <= self.now + MAX_BLOCK_WAIT);
        let state = match lasts && !soon {
            true => CommandState::Refused,
            false => CommandState::UnderWay,
        };
        // Some sentences name the time themselves.
        let untold = until.filter(|until| !Text::from(why.to_string()).names_time(*until));
        let sentence = match (one.want, untold) {
            (CommandWant::Down, Some(until)) => {
                let until = format!("{until:.0}");
                format!("{host} cannot go off before {until}: {why}", host = one.host)
            }
            (_, Some(until)) => format!("spot waits until {until:.0}: {why}"),
            (_, None) => why.to_owned(),
        };
        CommandView { remedy, until, ..one.clone().with_state(self.now, state, sentence) }
    }

    /// The result of a command that is no longer active, taken from the entry that ended it.
    fn ended(&self, one: CommandView) -> CommandView {
        if let (CommandWant::StopGuest, Some(guest)) = (one.want, one.guest)
            && self.ledger.guest(guest).stop_request.is_some()
        {
            return self.progress_of_stop(one, guest);
        }
        let host = &one.host;
        let proven = self.ledger.host(host).proven_at.is_some_and(|proven| proven >= one.since);
        if one.want == CommandWant::TestWake && proven {
            let tried = |woke: bool| {
                let ways = self.ledger.host(host).ways.iter();
                list(
                    ways.filter(|(_, it)| it.at >= one.since && it.woke == woke)
                        .map(|(way, _)| way),
                )
            };
            let (ways, failed) = (tried(true), tried(false));
            if !failed.is_empty() {
                let (_, sentence, remedy) =
                    remedied!(MACHINES, "tested/partly", host, ways, failed);
                return CommandView {
                    remedy,
                    ..one.with_state(self.now, CommandState::Refused, sentence)
                };
            }
            let sentence = match ways.is_empty() {
                true => format!("{host} woke by packet: the test wake has passed"),
                false => format!("{host} woke by {ways}: the test wake has passed"),
            };
            return one.with_state(self.now, CommandState::Done, sentence);
        }
        let its = |kept: &&StoredEntry| match (&kept.entry, one.want) {
            (Entry::LeaseEnded { host: at, by, guest, .. }, CommandWant::Up) => {
                at == host && *guest == one.guest && (by.is_none() || *by == one.by)
            }
            (Entry::ScheduleResumed { host: at, .. }, CommandWant::Down)
            | (Entry::DrainReleased { host: at, .. }, CommandWant::Drain)
            | (Entry::TestWakeEnded { host: at, .. }, CommandWant::TestWake) => at == host,
            _ => false,
        };
        let sentence = match self.entries.iter().rfind(its) {
            Some(kept) => kept.entry.to_string(),
            None => phrase!(COMMANDS, "ended"),
        };
        let remedy = text!(COMMANDS, "ended/see", host);
        CommandView { remedy, ..one.with_state(self.now, CommandState::Cancelled, sentence) }
    }
}

/// Who asked for the host, if this reason is the lease of a person or program.
fn holder(reason: &Reason) -> Option<&str> {
    match &reason.source {
        ReasonSource::Lease { by } => Some(by),
        _ => None,
    }
}

#[cfg(test)]
mod tests;
