//! What holds a command up, and whether the command waits for it or is refused.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode, Text, remedy_for_reason, text};
use spot_model::{HostName, Question};
use spot_planner::facts::{Blocked, Nuance};
use spot_planner::ledger::{AttemptKind, DeclinedPowerOff, Wants};
use spot_planner::plan::USE_KNOWN_WITHIN;
use spot_planner::status::week::{DAYS, WeekPeriod, time_words};
use spot_planner::status::{CommandState, CommandView, CommandWant};

use super::{REREAD_TIMEOUT, TurnSnapshot, holder};
use crate::power_off_watch::retry_requested_at;

/// A temporary block that lasts this long with nothing in progress counts as a refusal.
const STALL_TIMEOUT: Duration = Duration::from_secs(90);
/// A block with a known end within this time does not count as a refusal; the command waits.
const MAX_BLOCK_WAIT: Duration = Duration::from_secs(900);

/// Whether a wait lasts until its stated end.
#[derive(Clone, Copy)]
pub(super) enum WaitEnd {
    Fixed,
    /// The time is a limit or an estimate, as for a guest that may be in use.
    MayComeEarlier,
}

impl WaitEnd {
    pub(super) fn of_block(block: &Blocked) -> WaitEnd {
        let is_fixed = matches!(block.code, BlockCode::MinOn | BlockCode::PowerOffsAnHour);
        if is_fixed { WaitEnd::Fixed } else { WaitEnd::MayComeEarlier }
    }
}

impl TurnSnapshot<'_> {
    /// Whether a guest will keep the host on when the minimum time of this block has passed.
    pub(super) fn stays_on_after(&self, block: &Blocked) -> bool {
        block.code == BlockCode::MinOn
            && self
                .plan
                .reports
                .forecasts
                .iter()
                .any(|guest| !guest.stops && block.host.as_ref() == Some(&guest.host))
    }

    /// Why a host that is on cannot be used, such as an API that does not answer.
    pub(super) fn not_ready(&self, host: &HostName) -> Option<&Blocked> {
        self.plan
            .blocked
            .iter()
            .find(|block| block.code == BlockCode::NotReady && block.host.as_ref() == Some(host))
    }

    /// The state of a `spot down` whose host has a reason to be on.
    pub(super) fn progress_if_kept_on(&self, command: &CommandView) -> Option<CommandView> {
        let host = &command.host;
        let desired = self.plan.desired.get(host)?;
        let should_be_on = desired.wants(self.ledger.host(host)) == Some(Wants::On);
        if command.want != CommandWant::Down || !should_be_on {
            return None;
        }

        let newer_reason = desired.reasons.iter().find(|reason| reason.since > command.since);
        if let Some(by) = newer_reason.and_then(holder) {
            let sentence = format!("{by} has since switched {host} on");
            let cancelled = command.clone().with_state(self.now, CommandState::Cancelled, sentence);
            return Some(CommandView { remedy: text!(COMMANDS, "ended/down", host), ..cancelled });
        }

        let reason = desired.strongest()?;
        let until = desired.until();
        let why = match until {
            Some(_) => reason.sentence.clone(),
            None => format!("{host} stays on ({})", reason.sentence),
        };
        let remedy = remedy_for_reason(&reason.code, host);
        let is_requested = reason.code == ReasonCode::LeaseAwake && reason.until == until;
        let end = if is_requested { WaitEnd::Fixed } else { WaitEnd::MayComeEarlier };

        Some(self.waiting_or_refused(command, &why, remedy, until, end, true))
    }

    /// What may keep the host of a `spot down` on after a wait that lasts `until` that time.
    fn delay_after(&self, command: &CommandView, until: Timestamp) -> Option<WeekPeriod> {
        if command.want != CommandWant::Down || command.guest.is_some() {
            return None;
        }
        let hours = self.published?.timeline(DAYS)?.hours(&command.host);
        let latest = hours.power_off_after(until).latest;

        // A spike of load can delay any power-off by a few minutes.
        let delayed = until + USE_KNOWN_WITHIN;
        let mut periods = hours.periods.into_iter();
        periods.find(|period| delayed < period.until && period.until <= latest)
    }

    pub(super) fn blocks_of(&self, command: &CommandView) -> impl Iterator<Item = &Blocked> {
        self.plan.blocked.iter().filter(move |block| concerns(block, command))
    }

    /// What a command says of `block` as long as that may still pass. The advice about a refused
    /// token is long, and its wording varies with the hosts that answered, so it is kept for the end.
    pub(super) fn cause_while_waiting(&self, block: &Blocked) -> String {
        match &self.seen.refused_token {
            Some(token) if block.code == BlockCode::Unseen => {
                format!("PVE refuses the API token {token} (`spot setup` repairs it)")
            }
            Some(_) | None => block.sentence.clone(),
        }
    }

    /// The record of `block`, if the safety check has refused this very command with it.
    pub(super) fn declined_for(
        &self,
        command: &CommandView,
        block: &Blocked,
    ) -> Option<&DeclinedPowerOff> {
        self.ledger
            .host(&command.host)
            .declined
            .as_ref()
            .filter(|declined| declined.code == block.code && declined.since >= command.since)
    }

    /// The block that the command waits for, and the time from which that block counts as final.
    pub(super) fn awaited_block(
        &self,
        command: &CommandView,
        host_is_idle: bool,
    ) -> Option<(&Blocked, Timestamp)> {
        if let Some(failure) = self.failed_wake_or_power_off(command) {
            return Some((failure, self.now));
        }
        let block = match self.not_ready(&command.host) {
            Some(not_ready) => not_ready,
            None if host_is_idle => self.block_of_next_step(command)?,
            None => return None,
        };
        Some((block, self.final_from(command, block)))
    }

    fn failed_wake_or_power_off(&self, command: &CommandView) -> Option<&Blocked> {
        let find = |code: BlockCode| self.blocks_of(command).find(|block| block.code == code);
        if let Some(failed_wake) = find(BlockCode::WakeFailing) {
            return Some(failed_wake);
        }
        // A power-off that failed before the command was given does not count against it.
        let failure = self.ledger.host(&command.host).failure(AttemptKind::PowerOff)?;
        if failure.at >= command.since { find(BlockCode::StopFailing) } else { None }
    }

    fn block_of_next_step(&self, command: &CommandView) -> Option<&Blocked> {
        if self.is_about_to_drain(command) {
            let block = self.plan.block_against_sleep(&command.host);
            return block.filter(|block| !self.is_earlier_refusal(command, block));
        }
        if let Some(block) = self.blocks_of(command).next() {
            return Some(block);
        }

        // A block of the whole cluster applies to this host too, unless packets are being sent to
        // it anyway. A doubtful clock delays no wake or start.
        if self.ledger.waking(&command.host).is_some() {
            return None;
        }
        self.plan
            .blocked
            .iter()
            .find(|block| block.code.blocks_all() && block.code != BlockCode::ClockUnsure)
    }

    /// Whether `block` is the refusal of an attempt before this command. The status goes on showing
    /// it until the new attempt has a result.
    fn is_earlier_refusal(&self, command: &CommandView, block: &Blocked) -> bool {
        let declined = self.ledger.host(&command.host).declined.as_ref();
        retry_requested_at(self.ledger, &command.host).is_some()
            && declined.is_some_and(|declined| declined.code == block.code)
    }

    /// Whether the next step of a command is to drain or power off a host that is on.
    fn is_about_to_drain(&self, command: &CommandView) -> bool {
        let Some(desired) = self.plan.desired.get(&command.host) else { return false };
        let is_due = command.want == CommandWant::Drain || !desired.wanted();
        is_due && desired.left_alone.is_none() && self.seen.is_member(&command.host)
    }

    /// The time from which the command no longer expects `block` to pass by itself.
    fn final_from(&self, command: &CommandView, block: &Blocked) -> Timestamp {
        if self.declined_for(command, block).is_some() {
            return self.now;
        }

        // While it is unknown whether a QDevice votes, no host is woken for its votes. A shortage
        // of votes may therefore still pass.
        let votes_may_come = block.code == BlockCode::VotesShort && self.ledger.device.is_none();
        if block.code.is_lasting() && self.ledger.operations.is_empty() && !votes_may_come {
            // The user may just have removed what kept the guest there, so the verdict waits until
            // the guest's configuration has been read again.
            let config =
                block.guest.and_then(|guest| self.seen.answers.get(&Question::Guest(guest)));
            let is_stale = config.is_some_and(|config| config.asked.civil < command.since);
            return if is_stale { command.since + REREAD_TIMEOUT } else { command.since };
        }

        let blocked_since =
            self.ledger.blocked.get(&block.key()).map_or(self.now, |record| record.since);
        blocked_since.max(command.since) + STALL_TIMEOUT
    }

    /// The end of a block or reason, if it lay ahead when the plan was made. It may have passed
    /// during the turn; then the next plan shows how the command goes on.
    pub(super) fn future_end(&self, until: Option<Timestamp>) -> Option<Timestamp> {
        until.filter(|until| *until > self.seen.at.civil)
    }

    /// A command that waits until `until`. It is refused if its block is final and does not end
    /// soon.
    pub(super) fn waiting_or_refused(
        &self,
        command: &CommandView,
        why: &str,
        remedy: Text,
        until: Option<Timestamp>,
        end: WaitEnd,
        block_is_final: bool,
    ) -> CommandView {
        let until = self.future_end(until);
        // No user is waiting for the host of a test wake, so it may wait for any known end.
        let ends_in_time = until.is_some_and(|until| {
            command.want == CommandWant::TestWake || until <= self.now + MAX_BLOCK_WAIT
        });
        let state = if block_is_final && !ends_in_time {
            CommandState::Refused
        } else {
            CommandState::UnderWay
        };

        // Some sentences name the time themselves.
        let unnamed_end = until.filter(|until| !Text::from(why).names_time(*until));
        let delay = until.and_then(|until| self.delay_after(command, until));
        let mut sentence = match unnamed_end {
            Some(until) if command.want == CommandWant::Down => {
                let waits = match (end, &delay) {
                    (WaitEnd::Fixed, None) => "cannot go off before",
                    (WaitEnd::Fixed, Some(_)) => "stays on until",
                    (WaitEnd::MayComeEarlier, _) => "may have to stay on until",
                };
                format!("{} {waits} {}: {why}", command.host, time_words(until, delay.is_none()))
            }
            Some(until) => format!("spot waits until {until:.0}: {why}"),
            None => why.to_owned(),
        };

        if let Some(delay) = delay.as_ref().filter(|delay| !why.contains(&delay.sentence)) {
            let stays = if delay.open { "may stay" } else { "stays" };
            sentence += &format!(". After that it {stays} on ({})", delay.sentence);
        }
        let until = until.filter(|_| delay.is_none());
        CommandView { remedy, until, ..command.clone().with_state(self.now, state, sentence) }
    }
}

fn concerns(block: &Blocked, command: &CommandView) -> bool {
    // No command waits for a door, for a backup that will be missed, or for a guest that was shut
    // down.
    let is_never_awaited = matches!(
        block.code,
        BlockCode::Door
            | BlockCode::BackupMissed
            | BlockCode::BackupHeldOff
            | BlockCode::BackupFailed
            | BlockCode::GuestOff
    );
    // The step of the command names this delay, which has the whole `boot_within` to pass.
    let is_slow_start = block.nuance == Some(Nuance::Starting);
    let is_of_other_guest =
        command.guest.is_some() && block.guest.is_some() && block.guest != command.guest;
    block.host.as_ref() == Some(&command.host)
        && !is_never_awaited
        && !is_slow_start
        && !is_of_other_guest
}
