//! The trial of a policy: the real service plays the last seven days on a simulated copy of the
//! cluster, whose guests are used as they were then.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Value, json};
use spot_messages::{BlockCode, ReasonCode, list};
use spot_model::{Door, DoorTarget, Here, HostName, Mac, Mode, Observation, Tier, Vmid};
use spot_planner::ledger::{BootCause, Entry};
use spot_planner::status::HostView;
use spot_policy::votes::Votes;
use spot_policy::{GuestRule, GuestTraits, InUse, Match, Policy, Qnetd};
use spot_service::PolicyUpdate;
use spot_sim::{MissedUse, Tally, World};
use spot_story::copy::{self, Original};
use spot_story::play::{CompletedTurn, Hooks, Pace, Scenario, ScenarioEvent, Simulation, play};

use super::home::Home;
use super::jobs::longest_backup;
use super::prices::link_speed;
use super::proposal::after_choices;
use super::usage::Activity;
use super::votes;
use super::whole::WholeAdvice;

/// The service begins with every host on. These first hours are not counted.
pub const WARM_UP: Duration = Duration::from_hours(4);
const DAY: Duration = Duration::from_hours(24);
const WEEK: Duration = Duration::from_hours(7 * 24);
/// The interval of turns while nothing happens. Windows and leases still end on time.
const STRIDE: Duration = Duration::from_mins(15);
/// A guest in use is asked for at its door this often.
const DOOR_VISIT_INTERVAL: Duration = Duration::from_mins(10);
/// A use that is missed for no longer than this is not reported: a guest takes some seconds to
/// start, whatever the policy says.
const GUEST_START_TIME: Duration = Duration::from_secs(10);

/// Why a host is on, with the first that applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnFor {
    Windows,
    Use,
    Vote,
    /// Guests that fit nowhere else.
    Room,
    /// A guest that cannot leave, a task, or another block.
    Blocked,
    /// Its boot, the moves of its guests, its shutdown.
    Changes,
}

/// What happened in a week.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct PlayedWeek {
    pub from: Timestamp,
    pub until: Timestamp,
    pub hosts: Vec<PlayedHost>,
    pub moves_a_day: f64,
    /// Shutdowns, hibernations, and restarts of containers on another host.
    pub interruptions_a_day: f64,
    /// Summed over all guests.
    pub hours_in_use: f64,
    /// Every time at which a guest was in use and would have been off.
    pub missed: Vec<MissedUse>,
    pub failed_backups: u32,
}

#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct PlayedHost {
    pub name: HostName,
    pub hours_off: f64,
    pub hours_on_for: BTreeMap<OnFor, f64>,
    /// The block that kept it on the longest.
    pub blocked_by: Option<String>,
    /// What would end that block.
    #[serde(skip)]
    pub remedy: Option<String>,
    /// The guest of that block, if it cannot leave.
    #[serde(skip)]
    pub blocking_guest: Option<Vmid>,
}

/// A block that has kept a host on.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct SeenBlock {
    sentence: String,
    remedy: String,
    /// The guest that cannot leave, if the block is about one.
    guest: Option<Vmid>,
}

/// Why a host is on after a turn.
struct HostCause {
    host: HostName,
    cause: OnFor,
    block: Option<SeenBlock>,
}

/// The totals at the end of the warm-up, which are subtracted from those of the whole run.
#[derive(Default)]
struct WarmUpTotals {
    tally: Tally,
    time_in_use: Duration,
}

/// A week to be played.
pub struct Trial {
    pub world: World,
    pub policy: Policy,
    pub here: Here,
    pub doors: BTreeMap<String, Door>,
    /// The requests at doors, since the start of the world.
    pub events: Vec<(Duration, ScenarioEvent)>,
}

impl Trial {
    /// The last seven days of a home under the advice, and what is assumed for that.
    pub fn of(home: &Home, advice: &WholeAdvice) -> Result<(Trial, Vec<String>), String> {
        let policy = &advice.policy;
        let stuck = &advice.guests;
        let from = home.history_end() - WEEK;
        let mut assumed = Vec::new();
        let Votes { hosts: votes, device: device_votes, .. } = votes::counted(home);
        let mut policy = playable_policy(policy, device_votes > 0, &mut assumed);
        add_requests(&mut policy, home, advice, &mut assumed);

        let seen = after_choices(home, stuck);
        let backups = home.findings.backups();
        let original = Original {
            seen: &seen,
            ledger: &home.setting.ledger,
            policy: Some(&policy),
            versions: &home.findings.versions,
            votes,
            device_votes,
            backups: &backups,
            at: from - WARM_UP,
        };
        let mut world = copy::world(&original, &mut |_, name| name.to_owned());

        world["timezone"] = json!(home.zone.iana_name());
        world["link_megabytes_per_second"] = (link_speed(&policy) / 1_000_000).into();
        if !home.is_standalone() {
            assumed.push(format!("Migrations copy {} MB/s.", link_speed(&policy) / 1_000_000));
        }

        match longest_backup(&seen) {
            Some(lasts) => {
                for job in items_of(&mut world, "backups") {
                    job["lasts"] = format!("{}s", lasts.as_secs()).into();
                }
            }
            None if backups.is_empty() => {}
            None => assumed.push("A backup takes 20 minutes on each host.".to_owned()),
        }

        for guest in items_of(&mut world, "guests") {
            add_habits(guest, home, &policy, from);
        }
        assume_about_ceph(&mut world, &advice.policy, &mut assumed);
        add_storage_servers(&mut world, advice);
        world["script"] = memory_in_use(home, &seen).into();
        let world = World::read(&world.to_string())?;

        let mut doors = home.setting.doors.clone();
        doors.extend(advice.doors.iter().map(|door| (door.name.clone(), door.door())));
        let events = doors.iter().flat_map(|(name, door)| visits(home, name, door, from)).collect();

        let here = if home.setting.here == Here::Unknown {
            Here::Outside
        } else {
            home.setting.here.clone()
        };
        Ok((Trial { world, policy, here, doors, events }, assumed))
    }

    /// The warm-up, and then `lasts`.
    pub fn scenario(self, lasts: Duration) -> Scenario {
        let Trial { world, policy, here, doors, mut events } = self;
        let initial_entries = world
            .hosts()
            .filter(|host| host.phase.in_cluster())
            .flat_map(|host| woken_before(&host.name, world.now()))
            .collect();
        events.sort_by_key(|(at, _)| *at);

        Scenario {
            name: "the trial".into(),
            world,
            initial_entries,
            signals: policy
                .conditions()
                .map(|condition| (condition.signal.clone(), None))
                .collect(),
            policy: PolicyUpdate::Valid { policy: Box::new(policy), commit: "trial".into() },
            mode: Mode::Act,
            here,
            doors,
            lasts: WARM_UP + lasts,
            events,
            truth: None,
        }
    }

    /// Plays the warm-up and a week. `progress` gets the number of each day that has passed.
    pub async fn play(mut self, progress: impl Fn(u64) + 'static) -> PlayedWeek {
        let start = self.world.now();
        let sleeps = |host: &HostName| {
            self.policy.host(host).is_some_and(|settings| settings.tier != Tier::Low)
        };
        let hosts: Vec<HostName> =
            self.world.hosts().map(|host| host.name.clone()).filter(sleeps).collect();

        let warm_up = self.record_warm_up();

        let scenario = self.scenario(WEEK);
        let counter = Rc::new(CauseCounter::new(Box::new(progress)));
        let simulation = play(scenario, &counter).await;

        let world = simulation.world();
        let WarmUpTotals { tally: before, time_in_use: used_before } = warm_up.take();
        let after = world.tally();
        let from = start + WARM_UP;

        let a_day =
            |count: fn(&Tally) -> u32| tenths(f64::from(count(&after) - count(&before)) / 7.0);
        let host = |name: HostName| {
            let on = Duration::from_secs(after.awake_seconds(&name) - before.awake_seconds(&name));
            counter.host(name, WEEK.saturating_sub(on))
        };
        let missed = world
            .missed_use()
            .iter()
            .map(|missed| MissedUse { from: missed.from.max(from), ..*missed })
            .filter(|missed| missed.from + GUEST_START_TIME < missed.until)
            .collect();

        PlayedWeek {
            from,
            until: from + WEEK,
            hosts: hosts.into_iter().map(host).collect(),
            moves_a_day: a_day(|tally| tally.migrations + tally.restarts),
            interruptions_a_day: a_day(|tally| {
                tally.shutdowns + tally.hibernations + tally.restarts
            }),
            hours_in_use: hours(world.time_in_use() - used_before),
            missed,
            failed_backups: after.backups_failed - before.backups_failed,
        }
    }

    /// Schedules an event for the end of the warm-up, which fills in the returned totals.
    fn record_warm_up(&mut self) -> Rc<RefCell<WarmUpTotals>> {
        let totals = Rc::new(RefCell::new(WarmUpTotals::default()));

        let recorded = Rc::clone(&totals);
        let record = move |simulation: &Simulation| {
            let world = simulation.world();
            recorded
                .replace(WarmUpTotals { tally: world.tally(), time_in_use: world.time_in_use() });
        };
        self.events.push((WARM_UP, ScenarioEvent::Custom(Rc::new(record))));

        totals
    }
}

impl PlayedWeek {
    /// Nobody misses a guest that is off at the time of its own night job.
    pub fn forget_missed_jobs(&mut self, home: &Home) {
        self.missed.retain(|missed| {
            let overlaps = |(from, until)| from < missed.until && missed.from < until;
            uses(home, missed.guest, self.from, Activity::is_use).any(overlaps)
        });
    }

    /// The copy has stand-ins for devices, mounts and the names of disks, which the owner would
    /// look for in vain. So a block that quotes one is replaced by the obstacle in the real
    /// cluster.
    pub fn name_real_obstacles(&mut self, home: &Home, advice: &WholeAdvice) {
        for host in &mut self.hosts {
            if let Some(block) = advice.ceph_obstacle(home, &host.name) {
                host.blocked_by = Some(block.sentence);
            }

            let guest = advice.guests.iter().find(|guest| Some(guest.vmid) == host.blocking_guest);
            if let Some((guest, why)) =
                guest.and_then(|guest| Some((guest.vmid, guest.why.as_ref()?)))
            {
                // The rules of a policy that is judged may have removed the first obstacle.
                let why = match home.immobile.get(&guest) {
                    Some(remaining) if advice.proposal.is_none() && !home.is_standalone() => {
                        remaining.why.to_string()
                    }
                    Some(_) | None => why.clone(),
                };
                host.blocked_by = Some(format!("{} {why}", home.label(guest)));
                host.remedy = None;
            }
        }
    }
}

fn tenths(value: f64) -> f64 {
    (value * 10.0).round() / 10.0
}

fn hours(length: Duration) -> f64 {
    tenths(length.as_secs_f64() / 3600.0)
}

/// The items of the list `key` in a world file; none if it has no such list.
fn items_of<'a>(world: &'a mut Value, key: &str) -> impl Iterator<Item = &'a mut Value> {
    world[key].as_array_mut().into_iter().flatten()
}

/// No hook runs in the trial, so a Ceph host with a `before_off` has the flag `noout` throughout.
fn assume_about_ceph(world: &mut Value, policy: &Policy, assumed: &mut Vec<String>) {
    if world.get("ceph_pool").is_some() {
        assumed.push("Ceph lets at most one host with OSDs be off at a time.".to_owned());
    }

    for (name, _) in policy.hosts().iter().filter(|(_, host)| !host.before_off.is_empty()) {
        if let Some(host) = items_of(world, "hosts").find(|host| host["name"] == name.as_str())
            && host.get("noout") == Some(&Value::Bool(false))
        {
            host["noout"] = true.into();
            assumed.push(format!("A hook of {name} sets Ceph's flag `noout`."));
        }
    }
}

/// Tells the copy which guests serve its storages.
fn add_storage_servers(world: &mut Value, advice: &WholeAdvice) {
    for storage in items_of(world, "storages") {
        let server = storage["name"].as_str().and_then(|name| advice.dependencies.server_of(name));
        if let Some(server) = server {
            storage["served_by_guest"] = json!(server);
        }
    }
}

/// The policy as the simulation can play it: every host counts as having passed its test wake, and
/// the checks and hooks that only the real home can answer are removed.
fn playable_policy(policy: &Policy, has_qdevice: bool, assumed: &mut Vec<String>) -> Policy {
    let mut policy = policy.clone();
    let mut asks_outside = policy.conditions().next().is_some();
    for (host, number) in policy.hosts.values_mut().zip(1..=u8::MAX) {
        host.wake.proven = true;
        host.wake.password = None;
        if host.tier != Tier::Low && !host.can_wake() {
            host.macs.push(Mac([2, 0, 0, 0, 0, number]));
        }
        for names in [&mut host.busy_while, &mut host.before_off, &mut host.after_on] {
            asks_outside |= !std::mem::take(names).is_empty();
        }
    }

    for rule in &mut policy.guests {
        rule.ready_when = None;
        // The recorded load stands in for the signal.
        if let InUse::Wait(settings) = &mut rule.in_use {
            settings.when = None;
        }
    }

    assumed.push(
        "Every wake succeeds. A boot takes a minute and a half, unless spot has measured it."
            .to_owned(),
    );
    if asks_outside {
        assumed
            .push("No signal or check keeps a host on or off, and no hook takes time.".to_owned());
    }

    if has_qdevice && !policy.locates_qnetd() {
        policy.quorum.qnetd = Some(Qnetd::Outside);
        assumed.push("The QDevice's server runs outside the cluster.".to_owned());
    }

    policy
}

/// Lets the users of a host that is on demand request their guests, which they do with a magic
/// packet here. Otherwise the hours in which they used that host would count as saved.
fn add_requests(policy: &mut Policy, home: &Home, advice: &WholeAdvice, assumed: &mut Vec<String>) {
    let requested = advice.requested_guests(home);
    for vmid in &requested {
        let traits = GuestTraits::of(*vmid, &home.findings.seen.guests[vmid]);
        let Some(rule) = policy.guest_rule(&traits).cloned() else { continue };
        let matches = Match { vmids: Some([*vmid].into()), ..Match::default() };
        policy.guests.insert(0, GuestRule { matches, knock: true, ..rule });
    }

    if !requested.is_empty() {
        let guests = list(requested.iter().map(|vmid| home.label(*vmid)));
        assumed.push(format!("You request {guests} for every use in the history."));
    }
}

/// The times in the week after `from` in which the activity of a guest `counts`.
fn uses(
    home: &Home,
    vmid: Vmid,
    from: Timestamp,
    counts: fn(Activity) -> bool,
) -> impl Iterator<Item = (Timestamp, Timestamp)> {
    home.uses
        .get(&vmid)
        .into_iter()
        .flat_map(move |usage| usage.periods(counts))
        .map(move |(begins, ends)| (begins.max(from), ends.min(from + WEEK)))
        .filter(|(begins, ends)| begins < ends)
}

/// Gives a guest of the copy each recorded use and night job as a weekly habit.
fn add_habits(guest: &mut Value, home: &Home, policy: &Policy, from: Timestamp) {
    let Ok(vmid) = serde_json::from_value::<Vmid>(guest["vmid"].clone()) else { return };
    let Some(usage) = home.uses.get(&vmid) else { return };
    let Some(observed) = home.findings.seen.guests.get(&vmid) else { return };
    let knocks = policy.guest_rule(&GuestTraits::of(vmid, observed)).is_some_and(|rule| rule.knock);

    let habit = |(begins, ends): (Timestamp, Timestamp), knocks: bool| {
        let local = begins.to_zoned(home.zone.clone());
        json!({
            "days": local.strftime("%a").to_string(),
            "from": local.time(),
            "for": format!("{}s", ends.duration_since(begins).as_secs()),
            "cpu": format!("{:.1}%", (usage.load.cpu * 100.0).min(100.0)),
            "network": format!("{:.0} kB/s", usage.load.bytes_per_second.min(1e12) / 1e3),
            "knocks": knocks,
        })
    };
    let by_people = uses(home, vmid, from, Activity::is_use).map(|time| habit(time, knocks));
    let own_jobs = uses(home, vmid, from, |activity| activity == Activity::OwnJob);
    guest["habits"] = by_people.chain(own_jobs.map(|time| habit(time, false))).collect();
}

/// Events that give each guest the memory that it really uses.
fn memory_in_use(home: &Home, seen: &Observation) -> Vec<Value> {
    let share = |used: u64, total: u64| {
        format!("{:.1}%", (used as f64 * 100.0 / total.max(1) as f64).min(100.0))
    };
    let guest = |(vmid, observed): (&Vmid, &spot_model::ObservedGuest)| {
        // Only templates have no recorded use.
        let usage = home.uses.get(vmid)?;
        let used = observed.used_bytes.filter(|bytes| *bytes > 0).or(usage.memory_bytes)?;

        let load = json!({ "guest": vmid, "memory": share(used, observed.memory_bytes?) });
        Some(json!({ "after": "0s", "load": load }))
    };
    seen.guests.iter().filter_map(guest).collect()
}

/// The requests at a door. They repeat for as long as a guest behind it was in use.
fn visits(home: &Home, name: &str, door: &Door, from: Timestamp) -> Vec<(Duration, ScenarioEvent)> {
    let is_behind = |(vmid, observed): &(&Vmid, &spot_model::ObservedGuest)| match &door.behind {
        DoorTarget::Guest(guest) => guest == *vmid,
        DoorTarget::GuestNamed(name) => observed.name.as_ref() == Some(name),
        DoorTarget::Host(host) => home.host_of(**vmid) == Some(host),
    };
    let every = DOOR_VISIT_INTERVAL.min(door.idle / 2).max(Duration::from_mins(1));

    home.findings
        .seen
        .guests
        .iter()
        .filter(is_behind)
        .flat_map(|(vmid, _)| uses(home, *vmid, from, Activity::is_use))
        .flat_map(|(begins, ends)| {
            std::iter::successors(Some(begins), move |at| Some(*at + every))
                .take_while(move |at| *at < ends)
        })
        .map(|at| {
            (
                WARM_UP + at.duration_since(from).unsigned_abs(),
                ScenarioEvent::Visit(name.to_owned()),
            )
        })
        .collect()
}

/// The journal of a host that `spot` woke a day ago, so that no lease keeps it on.
pub fn woken_before(host: &HostName, start: Timestamp) -> [Entry; 2] {
    [
        Entry::HostJoined { host: host.clone(), first_look: true, same_boot: false },
        Entry::HostUp {
            host: host.clone(),
            booted: start - DAY,
            how: BootCause::Woken,
            until: None,
        },
    ]
}

/// Counts what each host is on for.
struct CauseCounter {
    progress: Box<dyn Fn(u64)>,
    /// The time of the last turn.
    last: Cell<Duration>,
    /// What each host that is on has been on for since the last turn.
    present: RefCell<Vec<HostCause>>,
    causes: RefCell<BTreeMap<(HostName, OnFor), Duration>>,
    blocks: RefCell<BTreeMap<(HostName, SeenBlock), Duration>>,
}

impl CauseCounter {
    fn new(progress: Box<dyn Fn(u64)>) -> CauseCounter {
        CauseCounter {
            progress,
            last: Cell::new(WARM_UP),
            present: RefCell::default(),
            causes: RefCell::default(),
            blocks: RefCell::default(),
        }
    }

    fn host(&self, name: HostName, off: Duration) -> PlayedHost {
        let causes = self.causes.borrow();
        let blocks = self.blocks.borrow();
        let hours_on_for = causes
            .iter()
            .filter(|((host, _), _)| *host == name)
            .map(|((_, cause), length)| (*cause, hours(*length)))
            .collect();
        let block = blocks
            .iter()
            .filter(|((host, _), _)| *host == name)
            .max_by_key(|(_, length)| **length)
            .filter(|(_, length)| **length >= Duration::from_hours(2))
            .map(|((_, block), _)| block);

        PlayedHost {
            name,
            hours_off: hours(off),
            hours_on_for,
            blocked_by: block.map(|block| block.sentence.clone()),
            remedy: block.map(|block| block.remedy.clone()).filter(|remedy| !remedy.is_empty()),
            blocking_guest: block.and_then(|block| block.guest),
        }
    }
}

fn cause(host: &HostView) -> HostCause {
    use ReasonCode::*;
    let causes = host.reasons.iter().filter_map(|reason| match reason.code {
        Window | Ahead | Signal => Some(OnFor::Windows),
        AtWork | Door | Knock | GuestByHand | LeaseAwake | Storage => Some(OnFor::Use),
        Votes | NextVoter | VotePassed | Rescue => Some(OnFor::Vote),
        Pool | Pressure => Some(OnFor::Room),
        _ => None,
    });

    let (cause, block) = match (causes.min(), host.holds.first()) {
        (Some(cause), _) => (cause, None),
        (None, Some(block)) => {
            let guest = if block.code == BlockCode::GuestStays { block.guest } else { None };
            let (sentence, remedy) = (block.sentence.clone(), block.remedy.to_string());
            (OnFor::Blocked, Some(SeenBlock { sentence, remedy, guest }))
        }
        (None, None) => (OnFor::Changes, None),
    };
    HostCause { host: host.name.clone(), cause, block }
}

impl Hooks for CauseCounter {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn pace(&self) -> Pace {
        Pace::InHaste
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let now = turn.at.max(WARM_UP);
        let last = self.last.replace(now);

        let world = simulation.world();
        let is_on =
            |view: &&HostView| world.host(&view.name).is_some_and(|host| host.phase.draws_power());
        let present = turn.report.status().hosts.iter().filter(is_on).map(cause).collect();
        for HostCause { host, cause, block } in self.present.replace(present) {
            *self.causes.borrow_mut().entry((host.clone(), cause)).or_default() += now - last;
            if let Some(block) = block {
                *self.blocks.borrow_mut().entry((host, block)).or_default() += now - last;
            }
        }

        let day = |at: Duration| (at - WARM_UP).as_secs() / DAY.as_secs();
        if day(now) > day(last) {
            (self.progress)(day(now));
        }
        lasts
    }
}
