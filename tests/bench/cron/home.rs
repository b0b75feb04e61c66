//! The three homes: what happens in them, and the policy that their owners are advised.

use std::time::Duration;

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp, ToSpan, civil};
use serde_json::{Value, json};
use spot_advise::answers::{Answers, HostHours, Mover};
use spot_advise::{Setting, WholeAdvice, reading};
use spot_model::calendar_event::CalendarEvent;
use spot_model::{Here, HostName, Vmid};
use spot_policy::Policy;
use spot_sim::World;
use spot_story::block_on_local;

use crate::crontab::Sleeper;
use crate::times::{Period, merged, weeks};

/// That of a simulated host.
const DEFAULT_BOOT_SECONDS: u64 = 75;
const EVENINGS: &str = "Mon-Fri 17:00-24:00, Sat,Sun 09:00-24:00";

pub struct Home {
    pub name: &'static str,
    file: Value,
    /// The answers to "When should it be on?". New guests come to the first of these hosts that sleeps.
    answers: &'static [(&'static str, &'static str)],
    /// The guest that becomes noisier.
    pub noisy_guest: Vmid,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Hours {
    OfOwner,
    OnDemand,
}

/// One time at which a person uses a guest, or the guest runs a job of its own.
pub struct Activity {
    pub guest: Vmid,
    pub host: HostName,
    pub period: Period,
    pub is_person: bool,
}

impl Home {
    pub fn all() -> [Home; 3] {
        let tower = include_str!("../../simulated/proposals/tower.yaml");
        let media = include_str!("../../simulated/proposals/media.yaml");
        let pool = include_str!("../../simulated/proposals/pool.yaml");
        [
            Home::new("tower", tower, &[("host1", EVENINGS)], 102),
            Home::new("media", media, &[("host2", "always on"), ("host3", EVENINGS)], 305),
            Home::new(
                "pool",
                pool,
                &[("host2", "Mon-Fri 08:00-17:00"), ("host3", "on demand")],
                200,
            ),
        ]
    }

    fn new(
        name: &'static str,
        text: &str,
        answers: &'static [(&'static str, &'static str)],
        noisy_guest: u32,
    ) -> Home {
        let mut file: Value = serde_yaml::from_str(text).expect("the home is YAML");
        for habit in habits(&mut file).filter(|habit| is_stream(habit)) {
            habit["overruns"] = json!("20%");
        }
        Home { name, file, answers, noisy_guest: Vmid(noisy_guest) }
    }

    pub fn world(&self, start: Timestamp) -> World {
        world_of(self.file.clone(), start)
    }

    pub fn here(&self) -> Here {
        if self.file["standalone"] == true { Here::Outside } else { Here::Host("host1".into()) }
    }

    pub fn sleeping_hosts(&self) -> impl Iterator<Item = HostName> {
        let sleeping = self.answers.iter().filter(|(_, hours)| *hours != "always on");
        sleeping.map(|(host, _)| HostName::new(*host))
    }

    /// A storage for the disks of guests.
    pub fn disk_storage(&self) -> &Value {
        &self.file["guests"][0]["disks"][0]["storage"]
    }

    /// What the advice writes if the owner presses Enter at every other question, and the hosts pass
    /// their test wakes.
    pub fn advised(&self, hours: Hours) -> Policy {
        let mut answers =
            Answers { takes_proposal: true, mover: Mover::Spot, ..Answers::default() };
        for (host, typed) in self.answers {
            let is_on_demand = hours == Hours::OnDemand && *typed != "always on";
            let typed = if is_on_demand { "on demand" } else { typed };
            answers.hours.insert((*host).into(), HostHours::from_answer(typed).expect("hours"));
        }

        let reading = reading::read_simulated(self.world(weeks().start), None, &|_| ());
        let findings = block_on_local(reading).expect("the hosts answer");
        let zone = findings.zone.clone().expect("the home has a time zone");
        let setting =
            Setting { here: self.here(), doors: [].into(), ledger: Default::default(), zone };
        let home = spot_advise::Home::new(findings, &[], setting).expect("there is no policy yet");

        let (_, advice) = WholeAdvice::proposing(&home, &answers).expect("the answers are valid");
        let mut policy = advice.policy;
        policy.hosts.values_mut().for_each(|host| host.wake.proven = true);
        policy
    }

    /// All activities on the hosts that may sleep. A habit with a `chance` is a person's.
    pub fn life(&self) -> Vec<Activity> {
        let mut life = Vec::new();
        for (position, guest) in list(&self.file["guests"]).iter().enumerate() {
            let host = HostName::new(guest["host"].as_str().expect("a guest has a host"));
            let vmid: Vmid = serde_json::from_value(guest["vmid"].clone()).expect("a VMID");
            if self.sleeping_hosts().all(|sleeping| sleeping != host) {
                continue;
            }

            for (number, habit) in list(&guest["habits"]).iter().enumerate() {
                // The other habits keep their places, because the draws of a habit depend on that.
                let mut alone = self.file.clone();
                let others = list(&guest["habits"]).len();
                for other in (0..others).filter(|other| *other != number) {
                    alone["guests"][position]["habits"][other]["chance"] = json!("0%");
                }

                let Period { start, end } = weeks();
                let periods = world_of(alone, start).uses_of(vmid, start, end);
                let is_person = habit.get("chance").is_some();
                let periods = periods.into_iter().filter(|period| period.start >= start);
                life.extend(periods.map(|period| Activity {
                    guest: vmid,
                    host: host.clone(),
                    period,
                    is_person,
                }));
            }
        }
        life
    }

    /// The hosts that may sleep, with the windows that they have in `policy`.
    pub fn sleepers(&self, policy: &Policy) -> Vec<Sleeper> {
        let sleeper = |name: HostName| {
            let mut hosts = list(&self.file["hosts"]).iter();
            let keys = hosts.find(|keys| keys["name"] == name.as_str()).expect("the home has it");
            let boot = keys["boot_seconds"].as_u64().unwrap_or(DEFAULT_BOOT_SECONDS);
            Sleeper {
                windows: windows(policy, &name),
                boot: Duration::from_secs(boot),
                backups: list(&self.file["backups"])
                    .iter()
                    .flat_map(|job| runs(policy, job))
                    .collect(),
                scrubs: list(&keys["pools"]).iter().map(|pool| scrub(policy, pool)).collect(),
                name,
            }
        };
        self.sleeping_hosts().map(sleeper).collect()
    }
}

pub fn windows(policy: &Policy, host: &HostName) -> Vec<Period> {
    let minute = Duration::from_mins(1);
    let minutes = weeks().start.series(1.minute()).take_while(|at| *at < weeks().end);
    merged(minutes.filter(|at| policy.opening(host, *at, &[]).is_some()).map(|at| at..at + minute))
}

fn runs(policy: &Policy, job: &Value) -> Vec<Period> {
    let schedule = job["schedule"].as_str().and_then(CalendarEvent::parse).expect("a schedule");
    let next = |after: &Timestamp| schedule.next_after(*after, zone(policy));
    std::iter::successors(next(&weeks().start), next)
        .take_while(|at| *at < weeks().end)
        .map(|at| at..at + length(&job["lasts"]))
        .collect()
}

/// Debian scrubs at 00:24 on the second Sunday of a month.
fn scrub(policy: &Policy, pool: &Value) -> Period {
    let begins = civil::date(2026, 6, 14).at(0, 24, 0, 0);
    let begins = zone(policy).to_timestamp(begins).expect("that time exists");
    begins..begins + length(&pool["scan_takes"])
}

fn zone(policy: &Policy) -> &TimeZone {
    policy.zone().expect("the advice writes a time zone")
}

fn length(text: &Value) -> SignedDuration {
    text.as_str().and_then(|text| text.parse().ok()).expect("a length of time")
}

/// Whether a person's habit sends megabytes, or at least as much as a film.
fn is_stream(habit: &Value) -> bool {
    let Some((number, unit)) = habit["network"].as_str().and_then(|rate| rate.split_once(' '))
    else {
        return false;
    };
    let is_fast = unit == "MB/s" || number.parse().is_ok_and(|kilobytes: u32| kilobytes >= 1_000);
    habit.get("chance").is_some() && is_fast
}

fn world_of(mut file: Value, start: Timestamp) -> World {
    file["start"] = json!(start);
    World::read(&file.to_string()).expect("the home is sound")
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn habits(file: &mut Value) -> impl Iterator<Item = &mut Value> {
    let guests = file["guests"].as_array_mut().into_iter().flatten();
    guests.filter_map(|guest| guest.get_mut("habits")?.as_array_mut()).flatten()
}
