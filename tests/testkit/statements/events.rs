//! Which hosts an event concerns, so that the times announced for them need no longer hold.

use std::collections::BTreeSet;

use spot_messages::BlockCode;
use spot_model::{HostName, Vmid};
use spot_planner::ledger::{Entry, QUICK_RESTART};
use spot_planner::status::{AlertKind, GuestRuleView, GuestView, Published};
use spot_policy::Condition;
use spot_service::{Command, GuestRef};
use spot_sim::script::{Load, NewIdleLoad, Subject};
use spot_sim::{Event, Phase, World};
use spot_story::play::ScenarioEvent;

use super::counts::Excuse;

pub(super) type Hosts = BTreeSet<HostName>;

/// What a command or another input of the service is about.
pub(super) enum Input {
    Host(HostName),
    Guest(GuestRef),
    Door(String),
    Signal(String),
    Policy,
    Downtime,
}

impl Input {
    pub fn all_of(event: &ScenarioEvent) -> Vec<Input> {
        match event {
            ScenarioEvent::Command { ask, .. } => Input::of_command(ask),
            ScenarioEvent::Visit(door)
            | ScenarioEvent::Call(door, _)
            | ScenarioEvent::Mount(door, _)
            | ScenarioEvent::Unmount(door, _) => vec![Input::Door(door.clone())],
            ScenarioEvent::Signal(name, _) => vec![Input::Signal(name.clone())],
            // A restart changes no announced time.
            ScenarioEvent::Down { lasting } if *lasting <= QUICK_RESTART => Vec::new(),
            ScenarioEvent::Down { .. } => vec![Input::Downtime],
            ScenarioEvent::Policy(_) => vec![Input::Policy],
            ScenarioEvent::Custom(_) => Vec::new(),
        }
    }

    fn of_command(command: &Command) -> Vec<Input> {
        match command {
            Command::Up { hosts, guest, .. } => hosts
                .iter()
                .cloned()
                .map(Input::Host)
                .chain(guest.clone().map(Input::Guest))
                .collect(),
            Command::Down { hosts, .. } | Command::BookOff { hosts, .. } => {
                hosts.iter().cloned().map(Input::Host).collect()
            }
            Command::StopGuest { guest } | Command::Learn { guest } => {
                vec![Input::Guest(guest.clone())]
            }
            Command::AnotherHour { host, .. }
            | Command::CancelBooking { host, .. }
            | Command::Drain { host, .. }
            | Command::Freeze { host }
            | Command::Release { host }
            | Command::Skip { host, .. }
            | Command::TestWake { host }
            | Command::Undo { host }
            | Command::Undrain { host }
            | Command::Unfreeze { host } => vec![Input::Host(host.clone())],
            // No story or household gives any other command that changes something.
            _ => Vec::new(),
        }
    }
}

/// The simulated cluster, with the policy and the doors that `spot` has for it.
pub(super) struct Home<'a> {
    pub world: &'a World,
    pub published: &'a Published,
}

impl Home<'_> {
    pub fn concerned_by(&self, event: &Event) -> Hosts {
        use Event::*;
        let mut hosts: Hosts = event.hosts().into_iter().cloned().collect();
        hosts.extend(guest_of(event).and_then(|vmid| self.host_of(vmid)));

        match event {
            // It names neither a host nor a guest, as with the clock, the token or the QDevice.
            _ if hosts.is_empty() => self.all_hosts(),
            // The votes change, or a member can no longer report them.
            ApiDown { .. }
            | ApiHang { .. }
            | DeleteNode(_)
            | EditVotes { .. }
            | QdeviceDaemon { .. } => self.all_hosts(),
            Knock(Subject::Guest(vmid)) | MoveGuest { guest: vmid, .. } => {
                self.concerned_by_switching(self.hosts_for(|guest| guest.vmid == *vmid))
            }
            Crash(_) | Cut(_) | Knock(_) | MainsBack(_) | Press(_) | Reboot(_) | SwitchOn(_) => {
                self.concerned_by_switching(hosts)
            }
            Backup { .. } | Task { .. } => &hosts | &self.storage_servers(),
            _ => hosts,
        }
    }

    /// The hosts that Ceph may need because of a failure on another of its hosts.
    pub fn concerned_through_ceph(&self, event: &Event) -> Hosts {
        let hosts = self.world.ceph_hosts();
        match event {
            Event::Crash(host) | Event::Cut(host) | Event::OsdFails(host)
                if hosts.contains(host) =>
            {
                hosts
            }
            Event::CephTimesOut(true) => hosts,
            _ => Hosts::new(),
        }
    }

    pub fn concerned_by_input(&self, input: &Input) -> Hosts {
        self.concerned_by_switching(match input {
            Input::Host(host) => Hosts::from([host.clone()]),
            Input::Guest(GuestRef::Number(vmid)) => self.hosts_for(|guest| guest.vmid == *vmid),
            Input::Guest(GuestRef::Name(name)) => {
                self.hosts_for(|guest| guest.name.as_ref() == Some(name))
            }
            Input::Door(name) => self
                .published
                .status
                .doors
                .iter()
                .filter(|door| door.name == *name)
                .filter_map(|door| door.host.clone())
                .collect(),
            Input::Signal(name) => self.readers_of(name),
            Input::Policy | Input::Downtime => self.all_hosts(),
        })
    }

    /// The hosts that a fault in the status can affect. `host` is the one that it names.
    pub fn concerned_by_fault(&self, code: &BlockCode, host: Option<&HostName>) -> Hosts {
        let is_about_quorum =
            code.definition().alert.is_some_and(|alert| alert.kind == AlertKind::Quorum);
        if is_about_quorum || code.blocks_all() || code.stops_all_power_offs() {
            return self.all_hosts();
        }

        match host {
            // The last policy stays in force.
            _ if *code == BlockCode::PolicyRefused => Hosts::new(),
            Some(host) if !self.is_always_on(host) => {
                let ceph = self.world.ceph_hosts();
                let hosts = if ceph.contains(host) { ceph } else { Hosts::from([host.clone()]) };
                self.concerned_by_switching(hosts)
            }
            // Every host depends on `spot`, and its guests on the hosts that are always on.
            Some(_) | None => self.all_hosts(),
        }
    }

    /// The hosts concerned by news that comes without an event of the story: a signal has lasted
    /// long enough to count, prices are known, a mounted share calls, or a guest cannot come.
    pub fn concerned_by_entry(&self, entry: &Entry) -> Option<(Hosts, Excuse)> {
        let policy = self.published.policy.as_ref()?;
        let (hosts, excuse) = match entry {
            Entry::ConditionChanged { condition, .. } => {
                let changed = policy.conditions().find(|known| known.to_string() == *condition)?;
                (self.readers_of(&changed.signal), Excuse::Signal)
            }
            Entry::HoursChosen { hours } => {
                let rule = policy.rules().iter().find(|rule| rule.name == hours.policy)?;
                (rule.hosts.iter().cloned().collect(), Excuse::Signal)
            }
            Entry::DoorCalled { host, reconnects: true, .. } => {
                (Hosts::from([host.clone()]), Excuse::Client)
            }
            Entry::RequestMoved { from, to, booked_from: None, .. } => {
                (Hosts::from([from.clone(), to.clone()]), Excuse::Obstacle)
            }
            _ => return None,
        };
        Some((self.concerned_by_switching(hosts), excuse))
    }

    pub fn excuse_for_input(&self, input: &Input) -> Excuse {
        match input {
            Input::Host(_) | Input::Guest(_) => Excuse::Command,
            Input::Door(_) => Excuse::Client,
            Input::Signal(signal) if self.only_shows_use(signal) => Excuse::Use,
            Input::Signal(_) => Excuse::Signal,
            Input::Policy => Excuse::Policy,
            Input::Downtime => Excuse::Downtime,
        }
    }

    /// Whether a signal only tells if a guest is in use.
    fn only_shows_use(&self, signal: &str) -> bool {
        let Some(policy) = &self.published.policy else { return false };

        let reads = |condition: &Condition| condition.signal == signal;
        let shows_use = policy
            .guest_rules()
            .iter()
            .filter_map(|rule| rule.use_settings()?.when.as_ref())
            .any(reads);
        shows_use && !policy.rules().iter().any(|rule| rule.conditions().any(reads))
    }

    /// An event that may switch hosts also concerns those that share a guest or a storage with
    /// them. It concerns all hosts if the quorum depends on it.
    pub fn concerned_by_switching(&self, mut hosts: Hosts) -> Hosts {
        if hosts.is_empty() {
            return hosts;
        }

        let servers = self.storage_servers();
        if self.concerns_votes(&hosts) || !servers.is_disjoint(&hosts) {
            return self.all_hosts();
        }

        // The guests that have fallen back to a host that is always on do not concern each other.
        let mut switched = hosts.clone();
        switched.retain(|host| !self.is_always_on(host));
        hosts.extend(self.hosts_for(|guest| !self.hosts_of(guest).is_disjoint(&switched)));
        &hosts | &servers
    }

    /// Whether these hosts have votes, and those that are always on have too few.
    fn concerns_votes(&self, hosts: &Hosts) -> bool {
        let votes: u32 = self
            .world
            .hosts()
            .filter(|host| host.phase == Phase::Up && self.is_always_on(&host.name))
            .map(|host| host.votes)
            .sum();
        let policy = self.published.policy.as_ref();
        let spare = policy.and_then(|policy| policy.quorum().spare).unwrap_or(0);
        self.world.hosts().any(|host| host.votes > 0 && hosts.contains(&host.name))
            && self.published.status.votes.needed.is_none_or(|needed| votes < needed + spare)
    }

    /// The hosts whose policy or whose guests' rules name this signal.
    fn readers_of(&self, signal: &str) -> Hosts {
        let Some(policy) = &self.published.policy else { return Hosts::new() };
        let reads = |condition: &Condition| condition.signal == signal;
        let mut hosts = Hosts::new();
        for rule in policy.rules() {
            if rule.conditions().any(reads) || rule.cheapest.as_deref() == Some(signal) {
                hosts.extend(rule.hosts.iter().cloned());
                // A condition for guests names no host, and its guests may be on any.
                if rule.rest_when.as_ref().is_some_and(|rest| rest.guests.is_some()) {
                    hosts.extend(self.hosts_for(|_| true));
                }
            }
        }
        for rule in policy.guest_rules().iter().filter(|rule| rule.conditions().any(reads)) {
            hosts.extend(self.hosts_for(|guest| guest.rule == Some(GuestRuleView::from(rule))));
        }
        hosts
    }

    fn hosts_for(&self, is_meant: impl Fn(&GuestView) -> bool) -> Hosts {
        let guests = self.published.status.guests.iter().chain(&self.published.stopped);
        guests.filter(|guest| is_meant(guest)).flat_map(|guest| self.hosts_of(guest)).collect()
    }

    /// The host of a guest, those that it prefers, and those of the guests that it needs.
    fn hosts_of(&self, guest: &GuestView) -> Hosts {
        let preferred = guest.rule.iter().flat_map(|rule| rule.prefer.clone());
        let present =
            guest.needs.iter().chain([&guest.vmid]).filter_map(|vmid| self.host_of(*vmid));
        present.chain(preferred).chain([guest.host.clone()]).collect()
    }

    fn host_of(&self, guest: Vmid) -> Option<HostName> {
        Some(self.world.guest(guest)?.host.clone())
    }

    fn is_always_on(&self, name: &HostName) -> bool {
        self.published
            .status
            .hosts
            .iter()
            .any(|host| host.name == *name && host.always_on() && !host.draining)
    }

    fn storage_servers(&self) -> Hosts {
        self.world.storage_hosts().cloned().collect()
    }

    fn all_hosts(&self) -> Hosts {
        let machines = self.world.machines().map(|machine| machine.name.clone());
        self.world.hosts().map(|host| host.name.clone()).chain(machines).collect()
    }
}

pub(super) fn excuse_for(event: &Event) -> Excuse {
    match event {
        Event::Load(Load { guest: Some(_), memory: None, .. }) | Event::IdleLoad(_) => Excuse::Use,
        Event::Knock(_) => Excuse::Client,
        _ => Excuse::ClusterEvent,
    }
}

fn guest_of(event: &Event) -> Option<Vmid> {
    match event {
        Event::Configure { guest, .. }
        | Event::CrashGuest(guest)
        | Event::DiesOnArrival(guest)
        | Event::HaState { guest, .. }
        | Event::HibernationFails(guest)
        | Event::StateStorageFull(guest)
        | Event::Hide(guest)
        | Event::IdleLoad(NewIdleLoad { guest, .. })
        | Event::Knock(Subject::Guest(guest))
        | Event::LockGuest { guest, .. }
        | Event::Migrate { guest, .. }
        | Event::MigrationAborted(guest)
        | Event::MigrationProblems(guest)
        | Event::PauseGuest(guest)
        | Event::PausedOnArrival(guest)
        | Event::RebootGuest { guest, .. }
        | Event::Relocate { guest, .. }
        | Event::Replicate { guest, .. }
        | Event::Rollback { guest, .. }
        | Event::Show(guest)
        | Event::Snapshot { guest, .. }
        | Event::StartGuest(guest)
        | Event::StopGuest(guest)
        | Event::StorageFull(guest)
        | Event::SuspendGuest(guest)
        | Event::TokenStartsGuest(guest)
        | Event::UnlockGuest(guest) => Some(*guest),
        Event::Load(Load { guest, .. })
        | Event::TaskIdle { guest, .. }
        | Event::TaskVanishes { guest, .. } => *guest,
        _ => None,
    }
}
