//! The periods in which hosts were on, with their causes, as the journal has them.
//!
//! Only time in which the service ran is counted.

use std::collections::BTreeMap;
use std::ops::Range;

use jiff::Timestamp;
use spot_model::HostName;

use crate::ledger::{Entry, OnCause};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OnTimes {
    /// In order of time; only the last period of a host may still be open.
    pub(super) hosts: BTreeMap<HostName, Vec<OnTime>>,
    /// The times in which the service did not run. They begin at `Timestamp::MIN` before its first
    /// start, and end at `Timestamp::MAX` while it is stopped.
    pub(super) unobserved: Vec<Range<Timestamp>>,
    last_entry: Option<Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct OnTime {
    pub from: Timestamp,
    pub until: Option<Timestamp>,
    pub cause: OnCause,
    pub watts: Option<u32>,
}

impl OnTimes {
    /// Updates the periods with the next entry of the journal.
    pub fn take(&mut self, at: Timestamp, entry: &Entry) {
        match entry {
            Entry::OnFor { host, cause, watts } => {
                let times = self.hosts.entry(host.clone()).or_default();
                end(times, at);
                times.push(OnTime { from: at, until: None, cause: cause.clone(), watts: *watts });
            }
            Entry::HostLeft { host, .. } => {
                if let Some(times) = self.hosts.get_mut(host) {
                    end(times, at);
                }
            }
            Entry::Stopped => {
                self.end_all(at);
                self.unobserved.push(at..Timestamp::MAX);
            }
            // After a crash, nothing is known from the last sign of life on.
            Entry::Started { alive, .. } => {
                let known_until = self.last_entry.max(*alive).unwrap_or(Timestamp::MIN).min(at);
                self.end_all(known_until);
                self.unobserved.pop_if(|time| time.end == Timestamp::MAX);
                self.unobserved.push(known_until..at);
            }
            _ => {}
        }

        self.last_entry = Some(at);
    }

    fn end_all(&mut self, at: Timestamp) {
        for times in self.hosts.values_mut() {
            end(times, at);
        }
    }
}

fn end(times: &mut [OnTime], at: Timestamp) {
    if let Some(last) = times.last_mut() {
        last.until.get_or_insert(at);
    }
}
