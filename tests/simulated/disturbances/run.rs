//! Runs a story, and reads from its recording what really happened.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;

use spot_model::{HostName, Vmid};
use spot_sim::Phase;
use spot_sim::guests::GuestRunState;
use spot_story::{
    LogLine, Recording, StoryCalendar, TruthRow, block_on_local, judge, record_beside,
};
use spot_testkit::{files, sample};

use crate::home::{Home, parse};
use crate::life::{Event, Period, time};
use crate::polls::{ALWAYS, Polls};

pub struct Run {
    story: String,
    pub nights: u64,
    pub times: StoryCalendar,
    pub recording: Recording,
    /// Broken safety rules, false statements and unmet expectations of the story.
    pub failures: Vec<String>,
}

impl Run {
    /// Runs the life of `home` and the `further` events, with nearly every poll in `close`.
    pub fn of(home: &Home, further: &[Event], close: Period) -> Run {
        let text = home.story(further);
        let story = parse(&text);
        let close = if sample::is_set("SPOT_CLOSE_PACE") { ALWAYS } else { close };
        let polls = Rc::new(Polls::close_in(close));
        let (recording, _) = block_on_local(record_beside(&story, &polls));

        let mut failures = files::failed(&judge(&story, &recording));
        failures.extend(polls.statements.failures(&story));
        Run { story: text, nights: home.nights, times: story.times, recording, failures }
    }

    pub fn end(&self) -> Duration {
        time(self.nights, 18, 0)
    }

    pub fn state_at(&self, at: Duration) -> &TruthRow {
        &self.recording.truth.during(at, at)[0]
    }

    pub fn guests(&self) -> impl Iterator<Item = Vmid> {
        self.state_at(self.end()).guests.iter().map(|guest| guest.vmid)
    }

    /// From each start of a guest until its stop. The pause for a snapshot is no stop, and the
    /// backup of a stopped VM is no start.
    pub fn uptimes(&self, vmid: Vmid) -> Vec<Period> {
        let is = |row: &TruthRow, state| {
            row.guests.iter().any(|guest| guest.vmid == vmid && guest.run == state)
        };
        self.periods(|row| is(row, GuestRunState::Running), |row| is(row, GuestRunState::Stopped))
    }

    pub fn stops(&self, vmid: Vmid) -> impl Iterator<Item = Duration> {
        self.uptimes(vmid).into_iter().map(|uptime| uptime.end).filter(|end| *end < self.end())
    }

    /// From each time that `host` enters one phase until it reaches another.
    pub fn host_periods(&self, host: &HostName, from: Phase, until: Phase) -> Vec<Period> {
        let is = |row: &TruthRow, phase| row.hosts.contains(&(host.clone(), phase));
        self.periods(|row| is(row, from), |row| is(row, until))
    }

    /// A period that is still open ends with the run.
    fn periods(
        &self,
        begins: impl Fn(&TruthRow) -> bool,
        ends: impl Fn(&TruthRow) -> bool,
    ) -> Vec<Period> {
        let mut rows = self.recording.truth.during(Duration::ZERO, self.end()).iter();
        let mut periods = Vec::new();
        while let Some(first) = rows.find(|row| begins(row)) {
            periods.push(first.at..rows.find(|row| ends(row)).map_or(self.end(), |row| row.at));
        }
        periods
    }

    /// The successful backups in the night before `day`, each with the end of its job.
    fn backups(&self, day: u64) -> impl Iterator<Item = (Duration, Vmid)> {
        self.recording
            .backups
            .iter()
            .map(|(at, guest)| (at.duration_since(self.times.begins).unsigned_abs(), *guest))
            .filter(move |(at, _)| (time(day, 2, 0)..time(day, 12, 0)).contains(at))
    }

    pub fn backup_period(&self, day: u64) -> Period {
        let start = time(day, 2, 0);
        start..self.backups(day).map(|(end, _)| end).max().unwrap_or(start)
    }

    pub fn lost_backups(&self, day: u64) -> Vec<Vmid> {
        let saved: BTreeSet<Vmid> = self.backups(day).map(|(_, guest)| guest).collect();
        self.guests().filter(|guest| !saved.contains(guest)).collect()
    }

    /// The sentences of all notifications, each after its severity or `(over)`.
    pub fn notifications(&self) -> impl Iterator<Item = &LogLine> {
        self.recording.lines.iter().filter(|line| line.who == "notification")
    }

    /// Whether `spot up` was refused in this period.
    pub fn has_refusal(&self, period: &Period) -> bool {
        self.recording
            .lines
            .iter()
            .any(|line| period.contains(&line.at) && line.what.starts_with("`up` refused"))
    }

    /// Writes the story with its log beside it, and returns the path of the story.
    pub fn save(&self, name: &str) -> PathBuf {
        let log: String = self
            .recording
            .lines
            .iter()
            .map(|line| format!("{} {}: {}\n", self.times.shown(line.at), line.who, line.what))
            .collect();

        let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join("disturbances");
        let path = directory.join(name.replace('/', "-")).with_extension("yaml");
        fs::create_dir_all(&directory)
            .and_then(|()| fs::write(&path, &self.story))
            .and_then(|()| fs::write(path.with_extension("log"), log))
            .expect("the target directory can be written");
        path
    }
}
