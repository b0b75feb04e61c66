//! The progress and the result of each command. They are computed only here, once per turn, so that
//! all interfaces show the same.
//!
//! The ledger already has each command that counts, as a lease, a pause, a drain or a test wake. So
//! commands are derived from it and not journaled twice, and a restart of the service forgets only
//! how ended ones had ended.

mod blocks;
mod ended;
mod goal;
mod remains;
mod starts;
mod step;
mod stop;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use goal::GoalReached;
use jiff::Timestamp;
use spot_messages::{BlockCode, Text, about, phrase};
use spot_model::operation::InFlight;
use spot_model::request::Move;
use spot_model::{HostName, Observation, Question, Vmid};
use spot_planner::facts::Nuance;
use spot_planner::ledger::{Entry, Ledger, Pause, PausedBy};
use spot_planner::plan::Plan;
use spot_planner::reasons::{DesiredState, GuestScope, Reason, ReasonSource};
use spot_planner::status::{CommandState, CommandView, CommandWant, HostView, Published};
use spot_policy::Policy;

use crate::journal::StoredEntry;

/// When nothing is in progress any more, the next turn is due this soon, because moves that had to
/// wait for others to free capacity are planned only then.
const RECHECK_DELAY: Duration = Duration::from_millis(500);
/// An ended command is shown for this long.
const ENDED_COMMAND_RETENTION: Duration = Duration::from_secs(600);
/// While a command waits for a host, the cluster is read this often: PVE reports nothing by itself.
const FAST_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// After this time the user is probably no longer watching, and the usual intervals apply.
const FAST_POLL_DURATION: Duration = Duration::from_secs(900);
/// Data that is read again because of a command has arrived after this time at the latest.
const REREAD_TIMEOUT: Duration = Duration::from_secs(5);
/// Longer than any drain, shutdown and boot together should take.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(4 * 3600);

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

/// The questions that a host must answer itself before a command for it reports a success. The
/// cluster's report of that host is up to ten seconds old, and does not show whether its API works.
pub(crate) fn confirmations(host: &HostName, seen: &Observation) -> Vec<Question> {
    if !seen.is_member(host) || seen.is_machine(host) {
        return Vec::new();
    }
    vec![Question::LiveGuests(host.clone()), Question::Membership(host.clone())]
}

/// Follows the progress of each command from turn to turn.
#[derive(Default)]
pub(crate) struct ProgressTracker {
    /// The commands of the last turn, by their ids; `None` before the first plan.
    known: Option<BTreeMap<String, CommandView>>,
    /// The hosts for which an operation was in progress in the last turn.
    busy: BTreeSet<HostName>,
    /// When the progress of a command may change by the passing of time alone.
    next: Option<Timestamp>,
    /// For each host, the time at which its present step was last said to end.
    announced_ends: BTreeMap<HostName, Timestamp>,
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
    /// What the timeline is made from.
    pub published: Option<&'a Published>,
    /// The entries journaled in this turn.
    pub entries: &'a [StoredEntry],
    pub now: Timestamp,
}

impl ProgressTracker {
    /// When the next turn is due at the latest.
    pub fn next(&self) -> Option<Timestamp> {
        self.next
    }

    /// All commands that are active or have just ended; `None` before the first plan.
    pub fn update(&mut self, turn: &TurnSnapshot<'_>) -> Option<Vec<CommandView>> {
        self.next = None;
        // A turn without a plan neither advances nor ends any command.
        if !turn.plan.desired.is_empty() {
            self.advance(turn);
        }

        let shown = self.known.as_ref()?.values().filter(|command| {
            command.state != CommandState::Cancelled
                || turn.now < command.at + ENDED_COMMAND_RETENTION
        });
        let with_undo = |command: &CommandView| CommandView {
            undoable: turn.is_undoable(command),
            ..command.clone()
        };
        Some(shown.map(with_undo).collect())
    }

    /// Judges the active commands anew, and ends those that are no longer active.
    fn advance(&mut self, turn: &TurnSnapshot<'_>) {
        let previous = self.known.take().unwrap_or_default();
        let busy = turn.busy_hosts();

        let mut commands = BTreeMap::new();
        for (id, active) in turn.active_commands() {
            // An undo can bring back a command that was cancelled.
            let continued = previous.get(&id).filter(|known| {
                known.since == active.since && known.state != CommandState::Cancelled
            });
            if continued.is_none() && turn.was_carried_out_earlier(&active) {
                continue;
            }

            // A request for a guest may have moved to another host.
            let host = active.host.clone();
            let mut command = continued.cloned().unwrap_or(active);
            if !command.has_ended() {
                command.host = host;
                command = self.evaluate(turn, &busy, command);
            }
            commands.insert(id, command);
        }

        // Commands of the last turn are kept for a while after their end, unless an active command
        // has the same id.
        for (id, command) in previous {
            if let Some(returning) = turn.while_guests_return(&command) {
                self.schedule_turn(turn.now + REREAD_TIMEOUT);
                commands.entry(id).or_insert(returning);
                continue;
            }
            let ended = if command.has_ended() { command } else { turn.ended(command) };
            if turn.now < ended.at + ENDED_COMMAND_RETENTION {
                commands.entry(id).or_insert(ended);
            }
        }

        for command in commands.values_mut() {
            turn.note_late_stop(command);
        }
        self.known = Some(commands);
        self.busy = busy;
    }

    /// Asks for a turn at `at` at the latest.
    fn schedule_turn(&mut self, at: Timestamp) {
        self.next = Some(self.next.map_or(at, |next| next.min(at)));
    }

    fn evaluate(
        &mut self,
        turn: &TurnSnapshot<'_>,
        busy: &BTreeSet<HostName>,
        command: CommandView,
    ) -> CommandView {
        if let (CommandWant::StopGuest, Some(guest)) = (command.want, command.guest) {
            self.schedule_turn(turn.now + REREAD_TIMEOUT);
            return turn.progress_of_stop(command, guest);
        }

        let host_is_idle = !busy.contains(&command.host);
        let judged = match turn.goal_reached(&command) {
            Some(goal) => self.finish_if_settled(turn, &command, goal, host_is_idle),
            None => turn
                .progress_if_kept_on(&command)
                .or_else(|| self.progress_if_blocked(turn, &command, host_is_idle)),
        };
        judged.unwrap_or_else(|| self.progress_under_way(turn, command))
    }

    /// A command that has reached its goal is done once its host has confirmed that, and no further
    /// move can belong to it.
    fn finish_if_settled(
        &mut self,
        turn: &TurnSnapshot<'_>,
        command: &CommandView,
        goal: GoalReached,
        host_is_idle: bool,
    ) -> Option<CommandView> {
        let mut unconfirmed = confirmations(&command.host, turn.seen);
        unconfirmed.retain(|question| !turn.seen.was_asked_since(question, command.since));
        if command.want != CommandWant::Down && !unconfirmed.is_empty() {
            self.questions.extend(unconfirmed);
            self.schedule_turn(turn.now + RECHECK_DELAY);
            return None;
        }
        if turn.awaits_starts(command) {
            return None;
        }

        let host_was_idle = !self.busy.contains(&command.host);
        if goal.is_final || (host_is_idle && host_was_idle) {
            return Some(command.clone().with_state(turn.now, CommandState::Done, goal.sentence));
        }
        if host_is_idle {
            self.schedule_turn(turn.now + RECHECK_DELAY);
        }
        None
    }

    /// The state of a command that a block holds up.
    fn progress_if_blocked(
        &mut self,
        turn: &TurnSnapshot<'_>,
        command: &CommandView,
        host_is_idle: bool,
    ) -> Option<CommandView> {
        let (block, final_from) = turn.awaited_block(command, host_is_idle)?;
        // The power-off of another host is progress, although nothing happens on this one.
        let is_in_turn = block.code == BlockCode::Busy && block.nuance == Some(Nuance::InTurn);
        if is_in_turn && turn.now < command.since + COMMAND_TIMEOUT {
            let why = block.sentence.clone();
            return Some(command.clone().with_state(turn.now, CommandState::UnderWay, why));
        }

        let block_is_final = final_from <= turn.now;
        if !block_is_final {
            self.schedule_turn(final_from);
        } else if let Some(sentence) = turn.ready_despite(command, block) {
            return Some(command.clone().with_state(turn.now, CommandState::Done, sentence));
        }

        // If the action is retried, `until` is the time of the next attempt and not the end of the
        // block.
        let declined = turn.declined_for(command, block);
        let will_retry = block.code.tried_again() || declined.is_some();
        let until = if will_retry || turn.stays_on_after(block) { None } else { block.until };
        if let Some(until) = until {
            self.schedule_turn(until);
        }

        let why = &block.sentence;
        let next_try = declined.map(|declined| declined.again);
        let why = match turn.future_end(block.until.or(next_try)) {
            Some(at) if will_retry => format!("{why}; the next try is at {at:.0}"),
            None if !block_is_final => {
                let why = turn.cause_while_waiting(block);
                phrase!(COMMANDS, "waits/limit", why, at = format!("{final_from:.0}"))
            }
            Some(_) | None => why.clone(),
        };
        let end = blocks::WaitEnd::of_block(block);
        let remedy = block.remedy.clone();
        let waiting = turn.waiting_or_refused(command, &why, remedy, until, end, block_is_final);
        Some(CommandView { hold: Some(block.code.clone()), ..waiting })
    }

    /// The state of a command that is neither done nor blocked.
    fn progress_under_way(&mut self, turn: &TurnSnapshot<'_>, command: CommandView) -> CommandView {
        if turn.now >= command.since + COMMAND_TIMEOUT {
            let sentence = format!("{} took longer than {}", command.host, about(COMMAND_TIMEOUT));
            return command.with_state(turn.now, CommandState::Late, sentence);
        }

        // A migration needs no polling, because its end triggers a turn.
        let migrates = turn.requests(&command.host).any(|in_flight| in_flight.request.migrates());
        if !migrates && turn.now < command.since + FAST_POLL_DURATION {
            self.schedule_turn(turn.seen.at.civil + FAST_POLL_INTERVAL);
        }

        let announced_end = self.announced_ends.entry(command.host.clone()).or_default();
        turn.step(&command, announced_end).applied_to(command, turn.now)
    }
}

impl TurnSnapshot<'_> {
    /// Whether this is a `spot down` whose host has been off since, and is on again. Its pause may
    /// outlast a restart of the service, which must not take the command for an unfinished one.
    fn was_carried_out_earlier(&self, command: &CommandView) -> bool {
        let record = self.ledger.host(&command.host);
        command.want == CommandWant::Down
            && record.member
            && record.booted.min(record.came_up) > Some(command.since)
    }

    /// Every active command by its id, before its progress is computed.
    fn active_commands(&self) -> BTreeMap<String, CommandView> {
        let mut commands = Vec::new();
        for (host, desired) in &self.plan.desired {
            commands.extend(self.up_commands(host, desired));
            commands.extend(self.other_host_commands(host, desired));
        }
        commands.extend(self.stop_commands());
        commands.into_iter().map(|command| (command.id.clone(), command)).collect()
    }

    /// One command for each lease of a host, the oldest first. Leases of the same person share an
    /// id, so in the map of commands the newest one replaces the others: it is the one that the
    /// person waits for.
    fn up_commands(&self, host: &HostName, desired: &DesiredState) -> Vec<CommandView> {
        let mut commands = Vec::new();
        for reason in &desired.reasons {
            let Some(by) = holder(reason) else { continue };
            let guest = match reason.guests {
                GuestScope::Only(guest) => Some(guest),
                GuestScope::None | GuestScope::All => None,
            };
            let command = self.new_command(CommandWant::Up, host, Some(by), reason.since);
            commands.push(CommandView { id: up_id(host, guest, by), guest, ..command });
        }
        commands.sort_by_key(|command| command.since);
        commands
    }

    /// The `spot down`, the drain and the test wake of a host.
    fn other_host_commands(&self, host: &HostName, desired: &DesiredState) -> Vec<CommandView> {
        let record = self.ledger.host(host);
        let mut commands = Vec::new();
        if desired.down().is_some()
            && let Some(Pause { by: PausedBy::Command(by), since, .. }) = record.latest_down()
        {
            commands.push(self.new_command(CommandWant::Down, host, Some(by), *since));
        }
        if let Some(drain) = record.drained() {
            commands.push(self.new_command(CommandWant::Drain, host, Some(&drain.by), drain.since));
        }
        if let Some(since) = self.ledger.test_wakes.get(host) {
            let by = self.entries.iter().find_map(|stored| match &stored.entry {
                Entry::TestWakeRequested { host: tested, by } if tested == host => {
                    Some(by.as_str())
                }
                _ => None,
            });
            commands.push(self.new_command(CommandWant::TestWake, host, by, *since));
        }
        commands
    }

    /// Each `spot down --guest` that is recent, or whose shutdown is still going on.
    fn stop_commands(&self) -> Vec<CommandView> {
        let mut commands = Vec::new();
        for (guest, record) in &self.ledger.guests {
            let (Some(stop), Some(last)) = (&record.stop_request, &record.last) else { continue };
            let is_active = self.now < stop.since + ENDED_COMMAND_RETENTION
                || self.ledger.operation(&Move::Stop(*guest, last.host.clone())).is_some();
            if is_active {
                let command = self.new_command(
                    CommandWant::StopGuest,
                    &last.host,
                    Some(&stop.by),
                    stop.since,
                );
                commands.push(CommandView { id: stop_id(*guest), guest: Some(*guest), ..command });
            }
        }
        commands
    }

    /// A command for a whole host, before its progress is computed.
    fn new_command(
        &self,
        want: CommandWant,
        host: &HostName,
        by: Option<&str>,
        since: Timestamp,
    ) -> CommandView {
        CommandView {
            id: host_id(want, host),
            want,
            by: by.map(str::to_owned),
            host: host.clone(),
            guest: None,
            since,
            state: CommandState::UnderWay,
            at: self.now,
            sentence: String::new(),
            step: None,
            remedy: Text::default(),
            until: None,
            hold: None,
            undoable: false,
        }
    }

    /// Whether a command is a `spot down` whose host has stayed on so far.
    fn is_undoable(&self, command: &CommandView) -> bool {
        let record = self.ledger.host(&command.host);
        command.want == CommandWant::Down
            && !command.has_ended()
            && record.downs().any(|pause| record.has_stayed_on_since(pause))
    }

    /// The hosts for which something is in progress.
    fn busy_hosts(&self) -> BTreeSet<HostName> {
        self.ledger
            .operations
            .values()
            .filter(|operation| !self.is_stalled(operation))
            .map(|operation| operation.purpose.host().clone())
            .collect()
    }

    /// The requests in flight for a host.
    fn requests(&self, host: &HostName) -> impl Iterator<Item = &InFlight> {
        self.ledger
            .in_flight()
            .filter(move |(operation, ..)| operation.purpose.host() == host)
            .map(|(.., in_flight)| in_flight)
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
