//! PVE's own backup jobs: when they run, which guests they back up, and how `/cluster/backup` shows
//! them.
//!
//! Each host runs a job for its own guests with its own scheduler. That starts only after all
//! "Start at boot" guests and their delays (`pvescheduler.service`, `After=pve-guests.service`),
//! and drops the runs that it has missed unless the job has `repeat-missed` (`PVE/Jobs.pm`). A job
//! fails at once if its storage is unavailable. Schedules are read in the time zone of the hosts.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};
use serde_json::{Map, Value, json};
use spot_model::calendar_event::CalendarEvent;
use spot_model::{GuestKind, HostName, Vmid};

use super::interruptions::BackupMode;
use super::world::{QueuedEvent, World};

/// How long a run takes for all guests of one host, unless the world file says (`lasts`).
const DEFAULT_DURATION: Duration = Duration::from_secs(1200);
/// PVE's scheduler checks once a minute, so a job starts late.
const SCHEDULER_LATE: Duration = Duration::from_secs(40);

/// One entry of the world file's `backups`.
#[derive(Clone, Debug)]
pub(crate) struct Job {
    /// The job as `/cluster/backup` returns it, still without `next-run`.
    entry: Map<String, Value>,
    schedule: Option<CalendarEvent>,
    zone: TimeZone,
    pub lasts: Duration,
}

impl Job {
    /// Removes `lasts` from the entry, because PVE has no such key; `number` names a job without an
    /// id.
    pub fn read(
        mut entry: Map<String, Value>,
        number: usize,
        zone: &TimeZone,
    ) -> Result<Job, String> {
        let id = entry.entry("id").or_insert_with(|| json!(format!("backup-{number}"))).clone();
        let id = id.as_str().unwrap_or("a backup").to_owned();

        let lasts = match entry.remove("lasts") {
            None => DEFAULT_DURATION,
            Some(value) => value
                .as_str()
                .and_then(|text| text.parse::<SignedDuration>().ok())
                .and_then(|length| Duration::try_from(length).ok())
                .ok_or(format!("`lasts` of {id} is not a length of time such as 20m"))?,
        };

        let schedule = match entry.get("schedule").and_then(Value::as_str) {
            None => None,
            Some(text) => Some(
                CalendarEvent::parse(text)
                    .ok_or(format!("the schedule `{text}` of {id} is not understood here"))?,
            ),
        };

        entry.entry("type").or_insert(json!("vzdump"));
        Ok(Job { entry, schedule, zone: zone.clone(), lasts })
    }

    pub fn next_run(&self, now: Timestamp) -> Option<Timestamp> {
        self.schedule.as_ref()?.next_after(now, &self.zone)
    }

    /// The storage for fleecing, if the job has one.
    fn fleecing(&self) -> Option<&str> {
        self.entry.get("fleecing").filter(|option| option["enabled"] == 1)?["storage"].as_str()
    }

    pub fn text(&self, key: &str) -> Option<&str> {
        self.entry.get(key).and_then(Value::as_str)
    }

    fn mode(&self, default: BackupMode) -> BackupMode {
        match self.text("mode") {
            Some("stop") => BackupMode::Stop,
            Some("suspend") => BackupMode::Suspend,
            Some(_) => BackupMode::Snapshot,
            None => default,
        }
    }

    fn flag(&self, key: &str) -> Option<bool> {
        match self.entry.get(key)? {
            Value::Bool(flag) => Some(*flag),
            Value::Number(number) => number.as_u64().map(|number| number != 0),
            Value::String(text) => Some(text != "0"),
            Value::Null | Value::Array(_) | Value::Object(_) => None,
        }
    }

    /// In PVE, `exclude` without `vmid` implies `all`.
    fn is_for_all(&self) -> bool {
        self.flag("all") == Some(true)
            || (self.numbers("vmid").is_empty() && !self.numbers("exclude").is_empty())
    }

    fn numbers(&self, key: &str) -> BTreeSet<u32> {
        let text = match self.entry.get(key) {
            Some(Value::String(text)) => text.clone(),
            Some(Value::Number(number)) => number.to_string(),
            _ => return BTreeSet::new(),
        };
        text.split([',', ';', ' ']).filter_map(|number| number.parse().ok()).collect()
    }
}

impl World {
    /// The answer to `GET /cluster/backup`.
    pub(crate) fn backup_jobs(&self) -> Value {
        let shown = |job: &Job| {
            let mut entry = job.entry.clone();
            if let Some(next) = job.next_run(self.now) {
                entry.entry("next-run").or_insert(json!(next.as_second()));
            }
            // `next-run: null` marks a job of `vzdump.cron`, which has no such key.
            entry.retain(|_, value| !value.is_null());
            Value::Object(entry)
        };
        self.backups.iter().map(shown).collect()
    }

    /// The guests of the remembered backups that ended well, each with that time.
    pub fn completed_backups(&self) -> impl Iterator<Item = (Timestamp, Vmid)> {
        self.tasks
            .values()
            .filter(|task| task.kind == "vzdump")
            .filter_map(|task| {
                let (at, _) = task.ended.as_ref().filter(|(_, exit_status)| exit_status == "OK")?;
                Some((*at, &task.backed_up))
            })
            .flat_map(|(at, guests)| guests.iter().map(move |vmid| (at, *vmid)))
    }

    /// Queues the next run of each job.
    pub(crate) fn schedule_backups(&mut self) {
        for index in 0..self.backups.len() {
            self.schedule_backup(index);
        }
    }

    fn schedule_backup(&mut self, index: usize) {
        let job = &self.backups[index];
        if job.flag("enabled") == Some(false) {
            return;
        }

        if let Some(next) = job.next_run(self.now) {
            // Jobs that are due together begin in the order of their IDs.
            let delay: Duration = self
                .backups
                .iter()
                .filter(|other| other.text("id") < job.text("id"))
                .map(|_| Duration::from_millis(1))
                .sum();
            self.queue_at(next + SCHEDULER_LATE + delay, QueuedEvent::Backup(index));
        }
    }

    /// The owner gives a job another schedule.
    pub(crate) fn reschedule_backup(&mut self, id: &str, schedule: &str) {
        let index = self.backups.iter().position(|job| job.text("id") == Some(id));
        let Some((index, event)) = index.zip(CalendarEvent::parse(schedule)) else {
            return self.log_event(id, format!("is no backup job, or `{schedule}` is no schedule"));
        };

        self.backups[index].entry.insert("schedule".into(), schedule.into());
        self.backups[index].schedule = Some(event);

        self.due.retain(|_, event| !matches!(event, QueuedEvent::Backup(job) if *job == index));
        self.schedule_backup(index);
    }

    pub(crate) fn start_scheduler(&mut self, host: &HostName) {
        self.host_mut(host).scheduler_since = Some(self.now);
        let missed = std::mem::take(&mut self.host_mut(host).missed_jobs);
        let mut jobs: Vec<_> =
            missed.into_iter().map(|index| self.backups[index].clone()).collect();
        jobs.sort_by(|left, right| left.text("id").cmp(&right.text("id")));
        for job in jobs {
            self.run_backup_on(&job, host);
        }
    }

    /// Starts a job whose time has come.
    pub(crate) fn run_backup(&mut self, index: usize) {
        let job = self.backups[index].clone();
        let due = self.now - SCHEDULER_LATE;

        let names: Vec<_> = self.hosts.keys().cloned().collect();
        for name in names {
            let host = self.host_mut(&name);
            if job.text("node").is_some_and(|node| node != host.node) {
                continue;
            }

            let repeats = job.flag("repeat-missed") == Some(true);
            let is_scheduled = host.scheduler_since.is_some_and(|since| since <= due || repeats);
            if is_scheduled && host.phase.api_answers() {
                self.run_backup_on(&job, &name);
            } else if repeats {
                host.missed_jobs.insert(index);
            }
        }

        self.schedule_backup(index);
    }

    fn run_backup_on(&mut self, job: &Job, host: &HostName) {
        let default =
            job.text("dumpdir").is_none().then(|| self.hosts[host].vzdump.default_storage());
        let storage =
            job.text("storage").or(default).and_then(|name| self.storages.get(name)).cloned();
        let mode = job.mode(self.hosts[host].vzdump.mode);
        let guests = self.selected_guests(job, host);
        let guest_count = u32::try_from(guests.len()).expect("a host has few guests");
        // A job for all guests starts a task even where it has none (`PVE/API2/VZDump.pm`).
        if guest_count == 0 && !job.is_for_all() {
            return;
        }

        if self.is_below_dead_mount(job.text("dumpdir"), host) {
            self.tally.backups_failed += u32::from(guest_count > 0);
            return self.backup_fails(host, "dumpdir does not exist");
        }

        let has_vm = guests
            .iter()
            .filter_map(|vmid| self.guests.get(vmid))
            .any(|guest| guest.kind == GuestKind::Vm && !guest.template);
        let fleecing = job.fleecing().filter(|_| has_vm).and_then(|name| self.storages.get(name));
        match storage.iter().chain(fleecing).find(|storage| !self.storage_active(storage, host)) {
            None if guest_count == 0 => self.back_up(host, guests, mode, Duration::ZERO),
            None => {
                let server = storage.as_ref().and_then(|storage| storage.file.served_by.as_ref());
                if let Some(server) = server {
                    self.begin_machine_task(server, "backup", job.lasts);
                }
                self.tally.backups += 1;
                self.back_up(host, guests, mode, job.lasts / guest_count);
            }
            Some(storage) => {
                let name = storage.file.name.clone();
                self.tally.backups_failed += u32::from(guest_count > 0);
                self.backup_fails(host, &format!("could not activate storage '{name}'"));
            }
        }
    }

    /// The guests on `host` that a job backs up, and the deleted ones that it still lists. Every
    /// host tries those (`PVE/API2/VZDump.pm`).
    fn selected_guests(&self, job: &Job, host: &HostName) -> Vec<Vmid> {
        let listed = job.numbers("vmid");
        let excluded = job.numbers("exclude");
        let all = job.is_for_all();
        let pool = job.text("pool");

        let selected = self.guests().filter(|guest| guest.host == *host).filter(|guest| {
            let number = guest.vmid.0;
            let by_all = all && !excluded.contains(&number);
            let by_pool = pool.is_some() && guest.pool.as_deref() == pool;
            by_all || by_pool || listed.contains(&number)
        });
        let deleted =
            listed.iter().copied().map(Vmid).filter(|vmid| !self.guests.contains_key(vmid));
        selected.map(|guest| guest.vmid).chain(deleted).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::answer::{ApiRequest, answer};
    use crate::rights::{DEFAULT_SECRET, DEFAULT_TOKEN};

    const WORLD: &str = "
hosts: [{ name: a }, { name: b }, { name: c, state: off }]
storages: [{ name: pbs, kind: pbs, content: backup, served_by: c }, { name: nas, kind: nfs }]
guests:
  - { vmid: 100, kind: vm, host: a, disks: [] }
  - { vmid: 101, kind: ct, host: b, disks: [] }
backups:
  - { id: nightly, schedule: '06:00', storage: nas, all: 1, exclude: '101', lasts: 10m }
  - { id: away, schedule: '06:00', storage: pbs, vmid: '101' }
  - { id: off, schedule: '06:00', storage: nas, all: 1, enabled: 0 }
";

    fn get(world: &mut World, path: &str) -> Value {
        let authorization = Some(format!("PVEAPIToken={DEFAULT_TOKEN}={DEFAULT_SECRET}"));
        let method = "GET".to_owned();
        let path = path.to_owned();
        let request = ApiRequest { method, path, query: vec![], form: vec![], authorization };
        let reply = answer(world, &"a".into(), &request);
        let body: Value = serde_json::from_slice(&reply.body).expect("JSON");
        body["data"].clone()
    }

    #[test]
    fn jobs_are_listed_with_their_next_run_and_run_on_each_host() {
        let mut world = World::read(WORLD).expect("a world");

        let jobs = get(&mut world, "/cluster/backup");
        assert_eq!(jobs[0]["id"], "nightly");
        assert_eq!(jobs[0]["next-run"], 1_767_592_800, "2026-01-05T06:00:00Z");
        assert_eq!((&jobs[0]["type"], jobs[0].get("lasts")), (&json!("vzdump"), None));

        let six: Timestamp = "2026-01-05T06:00:00Z".parse().expect("an instant");
        world.advance_to(six + Duration::from_secs(60));
        let tasks = get(&mut world, "/cluster/tasks");
        let reported: BTreeSet<String> = tasks
            .as_array()
            .expect("a list")
            .iter()
            .filter(|task| task["type"] == "vzdump")
            .map(|task| format!("{} {}", task["node"], task.get("status").unwrap_or(&json!("-"))))
            .collect();
        let expected =
            ["\"a\" \"-\"", "\"b\" \"OK\"", "\"b\" \"could not activate storage 'pbs'\""];
        assert_eq!(reported, expected.map(str::to_owned).into());
        assert_eq!(get(&mut world, "/cluster/backup")[0]["next-run"], 1_767_679_200);

        world.advance_to(six + Duration::from_secs(660));
        let running = world.running_tasks(&"a".into()).count();
        assert_eq!(running, 0, "it is over after ten minutes");
    }
}
