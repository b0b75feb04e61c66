//! What a channel has not delivered, and why. Both are saved, so that a restart neither loses a
//! notification nor declares a broken channel mended.

use std::borrow::Cow;
use std::cell::{Cell, RefCell};
use std::fs;
use std::path::PathBuf;
use std::sync::Arc;

use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use spot_backend::state_files;
use spot_planner::facts::{Blocked, blocked};
use spot_planner::status::Status;
use spot_service::TaskFaults;

use super::{Notice, QUEUE};

#[derive(Default)]
pub(super) struct Backlog {
    file: Option<PathBuf>,
    channel: &'static str,
    saved: RefCell<SavedBacklog>,
    faults: TaskFaults,
    /// The channel's failure stays on the list of problems for as long as this handle is kept.
    fault: RefCell<Option<Arc<Blocked>>>,
    has_lost_any: Cell<bool>,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct SavedBacklog {
    waiting: Vec<Notice>,
    /// The last notice that was given up. It is sent again to find out whether the channel works.
    last_dropped: Option<Notice>,
    /// How many notices were dropped since the last delivery.
    losses: usize,
    failure: Option<String>,
}

impl SavedBacklog {
    fn remove_waiting(&mut self, notice: &Notice) -> Option<Notice> {
        let is_same = |other: &Notice| (other.at, &other.title) == (notice.at, &notice.title);
        let index = self.waiting.iter().position(is_same)?;
        Some(self.waiting.remove(index))
    }
}

impl Backlog {
    pub fn open(file: PathBuf, channel: &'static str, faults: TaskFaults) -> Backlog {
        let json = fs::read(&file).unwrap_or_default();
        let mut saved: SavedBacklog = serde_json::from_slice(&json).unwrap_or_default();
        let excess = saved.waiting.len().saturating_sub(2 * QUEUE);
        saved.waiting.drain(..excess);
        saved.losses += excess;

        let saved = RefCell::new(saved);
        let backlog = Backlog { file: Some(file), channel, saved, faults, ..Backlog::default() };
        backlog.report_failure();

        // The owner may just have corrected the token.
        backlog.retry_last_dropped();
        backlog
    }

    pub fn waiting(&self) -> Vec<Notice> {
        self.saved.borrow().waiting.clone()
    }

    pub fn losses(&self) -> usize {
        self.saved.borrow().losses
    }

    /// Whether a notice was dropped since this backlog was opened.
    pub fn has_lost_any(&self) -> bool {
        self.has_lost_any.get()
    }

    /// Saves a notice until it is delivered. The saved copy names its time, because it may be sent
    /// much later.
    pub fn add(&self, notice: &Notice, zone: &TimeZone) {
        let time = zone.to_datetime(notice.at).strftime("%Y-%m-%d %H:%M");
        let text = format!("{}\n\nThis notification was delayed. It is from {time}.", notice.text);
        let copy = Notice { text, offers: Vec::new(), ..notice.clone() };
        self.update(|saved| saved.waiting.push(copy));
    }

    pub fn delivered(&self, notice: &Notice) {
        self.update(|saved| {
            saved.remove_waiting(notice);
            saved.last_dropped = None;
            saved.losses = 0;
            saved.failure = None;
        });
    }

    pub fn give_up(&self, notice: &Notice) {
        self.has_lost_any.set(true);
        self.update(|saved| {
            saved.last_dropped = saved.remove_waiting(notice);
            saved.losses += 1;
        });
    }

    /// Puts the last dropped notice back at the front of the waiting ones, and returns it.
    pub fn retry_last_dropped(&self) -> Option<Notice> {
        let notice = self.saved.borrow_mut().last_dropped.take()?;
        self.update(|saved| {
            saved.waiting.insert(0, notice.clone());
            saved.losses = saved.losses.saturating_sub(1);
        });
        Some(notice)
    }

    /// Lists the channel as a problem until it delivers a notice.
    pub fn mark_failing(&self, why: String) {
        self.update(|saved| saved.failure = Some(why));
    }

    /// The status without the problem that this channel fails. A notice about that could arrive
    /// only once the channel works again.
    pub fn without_own_fault<'a>(&self, status: &'a Status) -> Cow<'a, Status> {
        let mut status = Cow::Borrowed(status);
        if let Some(own_fault) = &*self.fault.borrow() {
            status.to_mut().tracked.retain(|(problem, _)| {
                problem.code != own_fault.code || problem.part.as_deref() != Some(self.channel)
            });
        }
        status
    }

    fn update(&self, change: impl FnOnce(&mut SavedBacklog)) {
        change(&mut self.saved.borrow_mut());
        self.report_failure();
        if let Err(why) = self.write() {
            tracing::warn!(
                "the notifications that wait for {} cannot be saved: {why}",
                self.channel
            );
            self.has_lost_any.set(true);
        }
    }

    fn report_failure(&self) {
        let channel = self.channel;
        let failure = self.saved.borrow().failure.clone();
        let fault = failure.map(|why| blocked!("channel_failing", channel, why).part(&channel));
        self.fault.replace(fault.map(|fault| self.faults.add(fault)));
    }

    fn write(&self) -> std::io::Result<()> {
        let Some(path) = &self.file else { return Ok(()) };
        state_files::replace(path, &serde_json::to_vec(&self.saved)?)
    }
}
