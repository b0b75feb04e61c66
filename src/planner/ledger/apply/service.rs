//! What changes with a start of the service, its clock and its policy.

use jiff::Timestamp;
use spot_model::Hours;

use crate::ledger::off_times::RECENT;
use crate::ledger::{Ledger, PolicyRecord, QUICK_RESTART};

impl Ledger {
    /// `last_alive` is the last sign of life of the previous service.
    pub(super) fn service_started(
        &mut self,
        at: Timestamp,
        term: u64,
        last_alive: Option<Timestamp>,
    ) {
        self.started = Some(at);
        self.term = term.max(self.term);

        self.backups.stop_watching();
        for record in self.hosts.values_mut() {
            record.hooks.running = None;
        }

        self.interrupt_off_time(last_alive);
        if last_alive.is_some_and(|alive| alive + QUICK_RESTART < at) {
            self.back_from_absence = Some(at);
        }
        self.watched = true;
    }

    pub(super) fn distrust_clock(
        &mut self,
        trusted_until: Timestamp,
        previous_entry_at: Option<Timestamp>,
    ) {
        self.clock_stepped = Some(trusted_until);
        self.interrupt_off_time(previous_entry_at);
    }

    pub(super) fn other_instance_seen(
        &mut self,
        at: Timestamp,
        upid: &str,
        what: &str,
        before_start: bool,
    ) {
        self.tasks.remember(at, upid);

        let last = if before_start { &mut self.earlier_task } else { &mut self.other_instance };
        *last = Some((at, what.to_owned()));
    }

    pub(super) fn policy_applied(&mut self, commit: &str, record: PolicyRecord) {
        self.policy = Some(commit.to_owned());
        self.policy_refused = None;
        self.policy_record = Some(record);
    }

    /// The `chosen` hours replace those of the same window. Hours that are long past are dropped.
    pub(super) fn replace_hours(&mut self, at: Timestamp, chosen: &Hours) {
        self.hours.retain(|earlier| {
            let is_same_window = earlier.policy == chosen.policy && earlier.window == chosen.window;
            !is_same_window && at < earlier.until + RECENT
        });
        self.hours.push(chosen.clone());
    }
}
