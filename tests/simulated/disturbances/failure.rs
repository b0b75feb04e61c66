//! The long disturbances, in which hosts go down: power cuts, hangs and reboots.

use std::time::Duration;

use fastrand::Rng;
use serde_json::json;
use spot_model::HostName;
use spot_sim::Phase as Power;

use crate::disturbance::moment_in;
use crate::home::Home;
use crate::life::{Event, MINECRAFT, Period, time, within};
use crate::phase::Phase;
use crate::run::Run;

/// The hosts, with the seconds that each usually takes to boot.
pub const HOSTS: [(&str, u64); 3] = [("host1", 75), ("host2", 60), ("host3", 90)];

const LONGEST_BOOT: Duration = Duration::from_mins(5);
const POWER_CUT_LASTS: Period = Duration::from_secs(30)..Duration::from_mins(40);
/// A cut of this length leaves less than ten minutes between two boots of a host.
const BRIEF_CUT_LASTS: Period = Duration::from_secs(5)..Duration::from_mins(2);
/// The time from a boot, or from the return of power, until the power fails again.
const NEXT_CUT_AFTER: Period = Duration::from_secs(20)..Duration::from_mins(7);
/// The time from the return of power until `spot` runs on a machine outside the cluster.
const OWN_MACHINE_BOOTS_IN: Period = Duration::from_secs(20)..Duration::from_secs(90);
/// The owner resets a dead host after this time, in which at least one wake has failed.
const REPAIRED_AFTER: Period = Duration::from_mins(30)..Duration::from_mins(45);
/// The remedy for a lock that was left behind, and how soon the owner follows it.
pub const UNLOCK_COMMAND: &str = "qm unlock";
const WARNING_READ_WITHIN: Duration = Duration::from_mins(5);
/// host1 stops its guests and shuts down in about this time.
const SHUTDOWN_TAKES: Duration = Duration::from_mins(1);
/// Every boot that belongs to a failure has begun this long after its end.
const BOOTS_BEGIN_WITHIN: Duration = Duration::from_mins(10);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailureKind {
    /// All hosts lose power, and so does the machine of `spot`.
    PowerCut(Phase),
    /// The same two or three times, each within minutes after the power has returned.
    RepeatedPowerCuts,
    /// A brief power cut, minutes after a host was woken.
    PowerCutAfterWake,
    /// One power cut, but this host then stops in its firmware until the owner resets it.
    DeadAfterPowerCut(&'static str),
    /// The kernel of this host hangs until the owner resets it.
    Hang(&'static str),
    /// The owner reboots this host in PVE, without a drain.
    Reboot(&'static str),
}

impl FailureKind {
    pub fn name(self) -> String {
        match self {
            FailureKind::PowerCut(phase) => format!("failure/PowerCut/{phase:?}"),
            FailureKind::RepeatedPowerCuts => "failure/RepeatedPowerCuts".to_owned(),
            FailureKind::PowerCutAfterWake => "failure/PowerCutAfterWake".to_owned(),
            FailureKind::DeadAfterPowerCut(host) => format!("failure/DeadAfterPowerCut/{host}"),
            FailureKind::Hang(host) => format!("failure/Hang/{host}"),
            FailureKind::Reboot(host) => format!("failure/Reboot/{host}"),
        }
    }
}

pub struct Failure {
    pub kind: FailureKind,
    /// The home of the seed, with the boards and the place of `spot` of this case.
    pub home: Home,
    /// From the failure until the power has returned and the owner has reset a dead host.
    pub period: Period,
    /// When the waiting for a host begins: at the last return of power, or else with the failure.
    pub awaited_from: Duration,
    pub power_cuts: Vec<Period>,
    pub events: Vec<Event>,
    /// How long host1 takes to boot.
    own_host_boots_in: Duration,
    absences_of_spot: Vec<Period>,
}

impl Failure {
    /// A failure at a suitable moment of the `undisturbed` run.
    pub fn place(kind: FailureKind, home: &Home, undisturbed: &Run, rng: &mut Rng) -> Failure {
        let period = rng.choice(periods(kind, home, undisturbed)).expect("the day has this phase");
        let start = moment_in(period, Duration::ZERO, home, undisturbed, rng);

        let mut home = home.clone();
        // A host that is back before `spot` is never seen to be missing.
        home.starts_with_power =
            [rng.bool(), rng.bool()].map(|starts| starts || kind == FailureKind::PowerCutAfterWake);
        // On a host1 that stays dead, `spot` could report nothing.
        home.spot_is_outside = rng.bool() || kind == FailureKind::DeadAfterPowerCut("host1");
        let boot_times = HOSTS.map(|(host, usual)| {
            let usual = Duration::from_secs(usual);
            let is_prompt = kind == FailureKind::PowerCutAfterWake && host != "host1";
            if is_prompt { usual } else { within(usual..LONGEST_BOOT, rng) }
        });

        let mut failure = Failure {
            kind,
            home,
            period: start..start,
            awaited_from: start,
            power_cuts: Vec::new(),
            events: Vec::new(),
            own_host_boots_in: boot_times[0],
            absences_of_spot: Vec::new(),
        };
        failure.add_events(rng);
        failure.add_stops_of_spot();
        failure.vary_boot_times(boot_times);
        failure
    }

    fn add_events(&mut self, rng: &mut Rng) {
        let start = self.period.start;
        match self.kind {
            FailureKind::PowerCut(_) => self.cut_power(POWER_CUT_LASTS, rng),
            FailureKind::RepeatedPowerCuts => {
                self.cut_power(POWER_CUT_LASTS, rng);
                for _ in 0..rng.usize(1..=2) {
                    self.period.end += within(NEXT_CUT_AFTER, rng);
                    self.cut_power(if rng.bool() { BRIEF_CUT_LASTS } else { POWER_CUT_LASTS }, rng);
                }
            }
            FailureKind::PowerCutAfterWake => self.cut_power(BRIEF_CUT_LASTS, rng),
            FailureKind::DeadAfterPowerCut(host) => {
                self.cut_power(POWER_CUT_LASTS, rng);
                self.events.insert(0, (start, json!({ "no_boot": host })));
                self.repair(host, rng);
                // If nothing has started the host so far, its first boot fails only now.
                self.events.push((self.period.end, json!({ "switch_on": host })));
            }
            FailureKind::Hang(host) => {
                self.events.push((start, json!({ "crash": host })));
                self.repair(host, rng);
                if self.runs_spot(host) {
                    self.stop_spot(start..self.period.end + self.own_host_boots_in);
                }
            }
            FailureKind::Reboot(host) => {
                self.events.push((start, json!({ "reboot": host })));
                self.period.end += SHUTDOWN_TAKES;
                if self.runs_spot(host) {
                    self.stop_spot(start..self.period.end + self.own_host_boots_in);
                }
            }
        }
    }

    pub fn runs_spot(&self, host: &str) -> bool {
        host == "host1" && !self.home.spot_is_outside
    }

    /// Adds a power cut at the present end of the failure.
    fn cut_power(&mut self, lasts: Period, rng: &mut Rng) {
        let start = self.period.end;
        let returns = start + within(lasts, rng);
        for (host, _) in HOSTS {
            self.events.push((start, json!({ "cut": host })));
            self.events.push((returns, json!({ "mains_back": host })));
        }
        self.period.end = returns;
        self.awaited_from = returns;
        self.power_cuts.push(start..returns);

        let boots_in = if self.home.spot_is_outside {
            within(OWN_MACHINE_BOOTS_IN, rng)
        } else {
            self.own_host_boots_in
        };
        self.stop_spot(start..returns + boots_in);
    }

    /// If the power fails again before `spot` has started, that is one long absence.
    fn stop_spot(&mut self, absence: Period) {
        let ongoing = self.absences_of_spot.pop_if(|earlier| absence.start <= earlier.end);
        let start = ongoing.map_or(absence.start, |earlier| earlier.start);
        self.absences_of_spot.push(start..absence.end);
    }

    fn add_stops_of_spot(&mut self) {
        for Period { start, end } in &self.absences_of_spot {
            self.events.push((*start, json!({ "spot_loses_power": seconds(*end - *start) })));
        }
    }

    fn repair(&mut self, host: &str, rng: &mut Rng) {
        self.period.end += within(REPAIRED_AFTER, rng);
        self.events.push((self.period.end, json!({ "switch_on": host })));
    }

    /// Slows down the boot of each host after each cut, but not one that comes long after the failure.
    fn vary_boot_times(&mut self, boot_times: [Duration; 3]) {
        for ((host, usual), boot_time) in HOSTS.into_iter().zip(boot_times) {
            let slower = |by| json!({ "boot_slow": { "host": host, "by": seconds(by) } });
            let by = boot_time - Duration::from_secs(usual);
            let later_cuts = self.power_cuts.iter().skip(1).map(|cut| cut.start);
            for at in later_cuts.chain([self.period.start]) {
                self.events.insert(0, (at, slower(by)));
            }
            self.events.push((self.period.end + BOOTS_BEGIN_WITHIN, slower(Duration::ZERO)));
        }
    }
}

/// A power cut during a migration leaves its guest locked. The owner removes that lock after the
/// first warning in `run` that says how.
pub fn unlock_as_told(run: &Run) -> Option<Event> {
    let warning = run.notifications().find(|line| line.what.contains(UNLOCK_COMMAND))?;
    let read = Duration::from_secs(warning.at.as_secs()) + WARNING_READ_WITHIN;
    Some((read, json!({ "unlock_guest": MINECRAFT })))
}

/// The times at which a failure of this kind can begin. They end so early that the four hours of a
/// host which the owner has reset are over by noon.
fn periods(kind: FailureKind, home: &Home, run: &Run) -> Vec<Period> {
    let periods = match kind {
        FailureKind::PowerCut(phase) => {
            phase.periods(home, run).into_iter().map(|(_, period)| period).collect()
        }
        FailureKind::RepeatedPowerCuts => {
            run.host_periods(&HostName::from("host2"), Power::Up, Power::Stopping)
        }
        FailureKind::PowerCutAfterWake => ["host2", "host3"]
            .into_iter()
            .flat_map(|host| run.host_periods(&HostName::from(host), Power::Firmware, Power::Up))
            .map(|boot| boot.end + NEXT_CUT_AFTER.start..boot.end + NEXT_CUT_AFTER.end)
            .collect(),
        FailureKind::DeadAfterPowerCut(host)
        | FailureKind::Hang(host)
        | FailureKind::Reboot(host) => {
            run.host_periods(&HostName::from(host), Power::Up, Power::Stopping)
        }
    };

    // Events have whole seconds, and must not slip into the phase before or after.
    let night = time(0, 16, 30)..time(1, 4, 0);
    periods
        .into_iter()
        .map(|period| {
            let start = Duration::from_secs(period.start.as_secs() + 1);
            let end = period.end.saturating_sub(Duration::from_secs(1));
            start.max(night.start)..end.min(night.end)
        })
        .filter(|period| !period.is_empty())
        .collect()
}

fn seconds(length: Duration) -> String {
    format!("{}s", length.as_secs())
}
