//! `spot learn`: the present load of a guest is its idle load.

use std::time::Duration;

use spot_messages::{Text, about};
use spot_model::{Answer, HistoryStep, Question, Vmid};
use spot_planner::facts::usage::activity::use_state;
use spot_planner::facts::usage::settings::{
    KnownIdleLoad, cores, quiet_for, thresholds, thresholds_at,
};
use spot_planner::facts::{Facts, Guest};
use spot_planner::ledger::Entry;
use spot_planner::plan::reports::learning::{self, Finding};
use spot_planner::plan::reports::never_idle;
use spot_planner::status::week::time_words;
use spot_policy::Otherwise;

use super::{Accepted, Command, CommandContext, CommandReply};

/// The history is read in the turn before the command.
const HISTORY_IS_FRESH_FOR: Duration = Duration::from_mins(2);

impl CommandContext<'_> {
    /// What must be read before `command` is judged, if it is `spot learn` or its preview.
    pub(crate) fn questions_for_learning(&self, command: &Command) -> Vec<Question> {
        match command {
            Command::Preview { of } => self.questions_for_learning(of),
            Command::Learn { guest }
                if let Ok(vmid) = self.guest_number(guest)
                    && self.seen.guests.contains_key(&vmid) =>
            {
                vec![Question::GuestDay(vmid), Question::GuestMinutes(vmid)]
            }
            _ => Vec::new(),
        }
    }

    pub(super) fn learn(&self, vmid: Vmid, by: &str) -> Result<Accepted, CommandReply> {
        let facts = self.facts().ok_or_else(|| refused!("no_policy"))?;
        let guest = facts.guest(vmid).ok_or_else(|| refused!("no_guest", guest = vmid))?;
        let present = thresholds(&facts, guest);
        if present.is_empty() {
            let sentence = format!("the load of guest {vmid} never counts as use, by its rule");
            return Ok(Accepted::saying(sentence.into()));
        }
        if guest.record.runs().is_none() || !self.seen.is_member(&guest.host) {
            return Err(CommandReply::refused(
                format!("guest {vmid} is not running, so it has no load to learn"),
                "try again when it has run for an hour, and nobody uses it",
            ));
        }

        let day = self.history(vmid, &Question::GuestDay(vmid))?;
        let minutes = self.history(vmid, &Question::GuestMinutes(vmid))?;
        match learning::find(&facts, guest, day, minutes) {
            Finding::AlreadyIdle => Ok(Accepted::saying(
                format!(
                    "the present load of guest {vmid} counts as idle already, so nothing changes. \
                     It counts as in use from {present}"
                )
                .into(),
            )),
            Finding::TooEarly { ready_at } => Err(CommandReply::refused(
                format!("guest {vmid} has had its present load for less than an hour"),
                format!("try again after {ready_at:.0}"),
            )),
            Finding::NoHistory => Err(CommandReply::refused(
                format!("PVE's history lacks the load of guest {vmid} in the last hour"),
                "check that PVE shows graphs on the guest's summary page, and try again later",
            )),
            Finding::NeedsRule { why, advice } => Err(CommandReply::refused(
                format!(
                    "`spot learn` cannot help with guest {vmid}, because {why}. {}",
                    never_idle::idle_load(&present.shown().collect(), &advice)
                ),
                format!(
                    "if somebody is using it, try again afterwards. Otherwise {}",
                    never_idle::rule_step(&facts, guest, &advice)
                ),
            )),
            Finding::Learned { level, thresholds, is_still_busy } => {
                let host = guest.host.clone();
                let entry =
                    Entry::IdleLoadConfirmed { guest: vmid, host, level, by: by.to_owned() };
                let idle = format!("guest {vmid} will count as idle at {}", level.load());
                let mut accepted = Accepted::recording(entry, idle.into());

                if !thresholds.is_empty() {
                    accepted
                        .sentences
                        .push(format!("it will count as in use from {thresholds}").into());
                }
                accepted.sentences.extend(self.what_follows(&facts, guest, is_still_busy));
                accepted
                    .afterwards
                    .push(format!("to take this back: spot learn {vmid} --forget").into());
                Ok(accepted)
            }
        }
    }

    fn history(&self, vmid: Vmid, question: &Question) -> Result<&[HistoryStep], CommandReply> {
        if let Some(Answer::GuestHistory(history)) =
            self.seen.answer(question, HISTORY_IS_FRESH_FOR)
        {
            return Ok(&history.steps);
        }

        let why = self.seen.gap(question).map_or("PVE has not responded in time", |gap| &gap.why);
        Err(CommandReply::refused(
            format!("spot cannot read the past load of guest {vmid}: {why}"),
            "try again; `spot doctor` shows what does not respond",
        ))
    }

    /// When a guest is shut down whose present load no longer counts. A dry run has no forecast.
    fn what_follows(
        &self,
        facts: &Facts<'_>,
        guest: Guest<'_>,
        is_still_busy: bool,
    ) -> Option<Text> {
        let (host, quiet_for) = (&guest.host, quiet_for(facts, guest));
        if is_still_busy {
            let sentence = format!(
                "it is busier than that at the moment, so it stays in use until it has been idle \
                 for {}",
                about(quiet_for)
            );
            return Some(sentence.into());
        }

        let forecast = self.forecast?;
        let off = forecast.earliest_power_off(host, self.now.civil + quiet_for)?;
        if facts.is_always_on(host) || !forecast.reaches(off) {
            return Some(format!("it will keep running, because {host} stays on anyway").into());
        }

        let is_other_in_use =
            |other: Guest<'_>| other.vmid != guest.vmid && use_state(facts, other).is_in_use();
        let time = time_words(off, !facts.running_on(host).any(is_other_in_use));
        let stopped = match guest.rule.map(|rule| &rule.otherwise) {
            _ if !guest.stays_with_host() => None,
            Some(Otherwise::ShutDown) => Some("shut down"),
            Some(Otherwise::Hibernate { .. }) => Some("hibernated"),
            Some(Otherwise::Migrate | Otherwise::KeepAwake) | None => None,
        };
        let sentence = match stopped {
            Some(stopped) => {
                format!("if it stays idle, it will be {stopped} at {time}, when {host} turns off")
            }
            None => format!("if it stays idle, {host} will turn off at {time}"),
        };
        Some(sentence.into())
    }

    /// `spot learn --forget`
    pub(super) fn forget_idle_load(&self, vmid: Vmid, by: &str) -> Result<Accepted, CommandReply> {
        let facts = self.facts().ok_or_else(|| refused!("no_policy"))?;
        let guest = facts.guest(vmid).ok_or_else(|| refused!("no_guest", guest = vmid))?;
        let known = KnownIdleLoad::of(&self.ledger.uses, vmid);
        let Some(load) = known.confirmed else {
            let sentence = format!("no idle load is set for guest {vmid}, so nothing changes");
            return Ok(Accepted::saying(sentence.into()));
        };

        let entry =
            Entry::IdleLoadForgotten { guest: vmid, host: guest.host.clone(), by: by.to_owned() };
        let sentence = format!("spot will forget that guest {vmid} is idle at {load}");
        let mut accepted = Accepted::recording(entry, sentence.into());

        // PVE shows the processors of a guest only while it runs.
        let after =
            thresholds_at(&facts, guest, cores(guest), KnownIdleLoad { confirmed: None, ..known });
        if guest.cpu.is_some() && !after.is_empty() {
            accepted.sentences.push(format!("it will count as in use from {after}").into());
        }
        Ok(accepted)
    }
}
