//! Builds the entries that begin, restore and end leases and pauses.

use jiff::Timestamp;
use spot_model::HostName;

use super::entry::{Entry, Wants};
use super::host::HostRecord;
use super::lease::{CommandTag, Lease};
use super::pause::{Pause, PausedBy};
use super::undo_log::Replaced;

impl Lease {
    /// The entry that grants this lease.
    pub fn granted(self, host: &HostName) -> Entry {
        self.entry(host, None)
    }

    /// The entry that brings this lease back, with its original beginning.
    pub fn restored(self, host: &HostName) -> Entry {
        let since = self.since;
        self.entry(host, Some(since))
    }

    fn entry(self, host: &HostName, restored_since: Option<Timestamp>) -> Entry {
        Entry::LeaseOrPause {
            host: host.clone(),
            wants: Wants::On,
            until: self.until,
            because: self.because,
            by: self.by,
            guest: self.guest,
            origin: self.origin,
            alone: self.alone,
            opens: None,
            longer: None,
            tag: self.tag,
            restored_since,
            replaces: Box::default(),
        }
    }

    /// The entry that ends this lease; `ended_by` is set if a user other than its holder ended it.
    pub fn ended(&self, host: &HostName, why: String, ended_by: Option<String>) -> Entry {
        Entry::LeaseEnded {
            host: host.clone(),
            why,
            by: Some(self.by.clone()),
            guest: self.guest,
            ended_by,
            undone: false,
        }
    }

    /// The entry that moves the leases of this holder for this guest; `None` if it has no guest.
    pub fn moved(&self, from: &HostName, to: &HostName) -> Option<Entry> {
        self.move_entry(from, to, None)
    }

    /// The entry that moves this booking; `None` if it has no guest.
    pub fn booking_moved(&self, from: &HostName, to: &HostName) -> Option<Entry> {
        self.move_entry(from, to, Some(self.since))
    }

    fn move_entry(
        &self,
        from: &HostName,
        to: &HostName,
        booked_from: Option<Timestamp>,
    ) -> Option<Entry> {
        Some(Entry::RequestMoved {
            guest: self.guest?,
            by: self.by.clone(),
            from: from.clone(),
            to: to.clone(),
            booked_from,
        })
    }

    /// The entry that removes this lease from the bookings of `host`.
    pub fn unbooked(&self, host: &HostName, why: String) -> Entry {
        Entry::BookingEnded {
            host: host.clone(),
            by: self.by.clone(),
            from: self.since,
            guest: self.guest,
            why,
        }
    }
}

impl Pause {
    /// The entry that begins this pause. Without an end of its own, it lasts until the next window
    /// `opens`.
    pub fn begun(self, host: &HostName, opens: Option<Timestamp>, replaces: Replaced) -> Entry {
        self.entry(host, opens, None, replaces)
    }

    /// The entry that brings this pause back, with its original beginning.
    pub fn restored(self, host: &HostName) -> Entry {
        let since = self.since;
        self.entry(host, None, Some(since), Replaced::default())
    }

    fn entry(
        self,
        host: &HostName,
        opens: Option<Timestamp>,
        restored_since: Option<Timestamp>,
        replaces: Replaced,
    ) -> Entry {
        Entry::LeaseOrPause {
            host: host.clone(),
            wants: Wants::Off,
            until: self.until,
            because: None,
            by: self.by.into(),
            guest: None,
            origin: Default::default(),
            alone: false,
            opens,
            longer: None,
            tag: CommandTag { command: self.command, ..CommandTag::default() },
            restored_since,
            replaces: Box::new(replaces),
        }
    }
}

impl Entry {
    /// A pause that no command made. It takes the place of all other pauses of `host`.
    pub fn pause(
        host: &HostName,
        by: impl Into<String>,
        until: Option<Timestamp>,
        opens: Option<Timestamp>,
    ) -> Entry {
        let by: String = by.into();
        let by = PausedBy::from(by);
        // `since` is not used here, because a pause begins when its entry is written.
        let pause = Pause { by, since: Timestamp::MIN, until, command: None };
        pause.begun(host, opens, Replaced::default())
    }
}

impl HostRecord {
    /// The entries that end those of its pauses for which `ends` is true.
    pub fn end_pauses(
        &self,
        host: &HostName,
        why: &str,
        ends: impl Fn(&Pause) -> bool,
    ) -> Vec<Entry> {
        let entry = |only| Entry::ScheduleResumed { host: host.clone(), why: why.to_owned(), only };
        let ended: Vec<_> = self.pauses.iter().filter(|pause| ends(pause)).collect();
        if !ended.is_empty() && ended.len() == self.pauses.len() {
            return vec![entry(None)];
        }

        ended.into_iter().map(|pause| entry(Some(pause.by.clone()))).collect()
    }
}
