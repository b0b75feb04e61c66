//! Doors at the address of their guest or machine: when `spot` stands in for it, and which of the
//! requests that it then hears count.
//!
//! A mounted share reconnects for as long as its server is off. So a client that calls right after
//! a shutdown wakes nothing until it has been silent for the door's `idle`.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::time::Duration;

use jiff::Timestamp;
use spot_backend::Backend;
use spot_model::door::{
    AddressRange, Caller, Duty, Ignored, OwnAddress, Sleeper, StandInOrder, StandInReport,
};
use spot_model::{Door, DoorTarget, HostName, Mode, Moment, Observation};
use spot_planner::ledger::{Entry, Ledger};
use spot_planner::plan::Plan;
use spot_planner::reasons::door_address::{self, DoorAddressView, Sleep};
use spot_planner::reasons::{Blocked, blocked};
use spot_planner::status::door_is_open;
use spot_policy::Policy;
use tokio::sync::watch;

use super::Service;
use crate::journal::JournalError;

/// A client that calls this soon after a shutdown is taken for one that only reconnects.
const RECONNECTS_WITHIN: Duration = Duration::from_secs(60);
/// Further clients that call in that time wake nothing either, but are not remembered.
const RECONNECTING_AT_MOST: usize = 32;
/// A machine answers for a while after its service has stopped; after this time it is reported.
const ANSWERS_AT_MOST: Duration = Duration::from_mins(10);

/// By the name of the door.
pub type StandInOrders = BTreeMap<String, StandInOrder>;
pub type StandInReports = BTreeMap<String, StandInReport>;

#[derive(Default)]
pub(super) struct DoorAddresses {
    /// By the holder of the door's lease.
    watches: BTreeMap<String, AddressWatch>,
    /// The address of each host as it was last seen: PVE may not name that of a host that is off.
    host_addresses: BTreeMap<HostName, IpAddr>,
    /// The orders of this turn. A turn that decides nothing leaves none, and so silences all doors.
    decided: StandInOrders,
    orders: watch::Sender<StandInOrders>,
    reports: watch::Sender<StandInReports>,
}

#[derive(Default)]
struct AddressWatch {
    /// The guest has run, and `spot` has not stood in for it since.
    shutdown_unheard: bool,
    /// Since when the guest itself answers, although it counts as off.
    answers_since: Option<Timestamp>,
    /// When `spot` could first hear clients after the last shutdown.
    hears_since: Option<Timestamp>,
    /// The last call of each client that keeps reconnecting.
    reconnecting: BTreeMap<IpAddr, Timestamp>,
}

impl AddressWatch {
    /// After a restart the last call of each client is unknown, so it counts as made now.
    fn resumed(holder: &str, ledger: &Ledger, now: Timestamp) -> AddressWatch {
        let clients = ledger.door_clients.of(holder).into_iter().flat_map(|it| &it.reconnecting);
        let reconnecting = clients.map(|client| (*client, now)).collect();
        AddressWatch { reconnecting, ..AddressWatch::default() }
    }

    /// Notes a call, and returns whether its client only reconnects.
    fn is_reconnect(&mut self, client: IpAddr, stopped: Option<Timestamp>, now: Timestamp) -> bool {
        let is_early =
            self.hears_since.max(stopped).is_some_and(|at| now <= at + RECONNECTS_WITHIN);
        let is_known = self.reconnecting.contains_key(&client);
        if is_known || (is_early && self.reconnecting.len() < RECONNECTING_AT_MOST) {
            self.reconnecting.insert(client, now);
        }
        is_known || is_early
    }

    /// Follows one turn, in which the door is open or has this duty.
    fn follow(&mut self, is_open: bool, duty: Duty, report: &StandInReport, now: Timestamp) {
        let answers = duty == Duty::StandIn && *report == StandInReport::SleeperAnswers;
        if duty == Duty::StandIn && (self.shutdown_unheard || self.answers_since.is_some()) {
            (self.hears_since, self.shutdown_unheard) = (Some(now), false);
        }
        self.shutdown_unheard |= is_open;
        self.answers_since = answers.then(|| self.answers_since.unwrap_or(now));
        // A client that cannot be heard is not known to be silent.
        if duty == Duty::Silent && !is_open {
            self.reconnecting.values_mut().for_each(|called| *called = now);
        }
    }

    fn trouble(
        &self,
        door: &str,
        Sleeper { address, .. }: &Sleeper,
        report: &StandInReport,
        now: Timestamp,
    ) -> Option<Blocked> {
        match report {
            StandInReport::Silent | StandInReport::StandingIn => None,
            StandInReport::SleeperAnswers => {
                let is_late = self.answers_since.is_some_and(|at| at + ANSWERS_AT_MOST <= now);
                is_late.then(|| blocked!("door_unusable/answers", door, address))
            }
            StandInReport::Taken(mac) => Some(blocked!("door_address_taken", door, address, mac)),
            StandInReport::NoInterface => Some(blocked!("door_unusable/interface", door, address)),
            StandInReport::NotPermitted => Some(blocked!("door_not_permitted", door)),
            StandInReport::Failed(why) => Some(blocked!("door_unusable/failed", door, why)),
        }
    }
}

impl DoorAddresses {
    fn learn_host_addresses(&mut self, seen: &Observation) {
        for (name, host) in seen.hosts.iter().filter(|(name, _)| !seen.is_machine(name)) {
            let address = host.address.as_ref().and_then(|address| address.parse().ok());
            self.host_addresses.extend(address.map(|address| (name.clone(), address)));
        }
    }

    /// What a door ignores at its address. The hosts probe their storages every ten seconds.
    fn ignored(&self, door: &Door) -> Ignored {
        let of_apis = door.own_address.iter().flat_map(|own| &own.api_addresses);
        let hosts = self.host_addresses.values().chain(of_apis);
        let mut ignored = door.ignored.clone();
        ignored.clients.extend(hosts.map(|address| AddressRange::from(*address)));
        ignored
    }

    /// Ends a turn: tells the listeners what it has decided.
    pub(super) fn give_orders(&mut self) {
        let decided = std::mem::take(&mut self.decided);
        if *self.orders.borrow() != decided {
            self.orders.send_replace(decided);
        }
    }
}

impl<S: Backend> Service<S> {
    /// What the listeners at the addresses of guests are to do.
    pub fn stand_in_orders(&self) -> watch::Receiver<StandInOrders> {
        self.door_addresses.orders.subscribe()
    }

    /// Where those listeners report what they find.
    pub fn stand_in_reports(&self) -> watch::Sender<StandInReports> {
        self.door_addresses.reports.clone()
    }

    /// Whether a call at the own address of a guest is a request at its door.
    pub(super) fn counts_at_address(&mut self, holder: &str, caller: Caller, now: Moment) -> bool {
        let blank = Observation::blank(now);
        let seen = self.last_observation.as_ref().unwrap_or(&blank);
        let Some(door) = self.doors.get(holder) else { return false };
        let door = self.context(seen, now).numbered(holder, door);
        let ledger = self.store.ledger();
        let stands_in = match self.door_addresses.orders.borrow().get(Door::name(holder)) {
            Some(order) => matches!(order.duty, Duty::StandIn | Duty::StandInWhileStarting),
            // Nothing is decided before the first turn, and its plan judges the request.
            None => self.last_observation.is_none() && !ran_last(&door, ledger),
        };
        let mut ports = door.own_address.iter().flat_map(|own| &own.ports);
        let is_its_port = ports.any(|it| caller.port.is_some_and(|to| it.contains(to)));
        if !stands_in
            || !is_its_port
            || self.door_addresses.ignored(&door).has_client(caller.client)
        {
            return false;
        }
        let watch = self.door_addresses.watches.entry(holder.to_owned());
        let watch = watch.or_insert_with(|| AddressWatch::resumed(holder, ledger, now.civil));
        !watch.is_reconnect(caller.client, door_address::stopped_at(&door, ledger), now.civil)
    }

    /// Decides for each door what its listener does, and adds to the plan what is shown of that.
    pub(super) fn follow_door_addresses(
        &mut self,
        policy: &Policy,
        plan: &mut Plan,
        seen: &Observation,
        now: Moment,
    ) -> Result<(), JournalError> {
        self.door_addresses.learn_host_addresses(seen);
        self.door_addresses.watches.retain(|holder, _| seen.doors.contains_key(holder));
        for (holder, door) in &seen.doors {
            let ledger = self.store.ledger();
            plan.blocked
                .extend(door_address::woken_in_vain(holder, door, policy, seen, ledger, now.civil));
            if let Some(own) = &door.own_address {
                self.follow_door_address(holder, (door, own), policy, plan, seen, now)?;
            }
        }
        Ok(())
    }

    fn follow_door_address(
        &mut self,
        holder: &str,
        (door, own): (&Door, &OwnAddress),
        policy: &Policy,
        plan: &mut Plan,
        seen: &Observation,
        now: Moment,
    ) -> Result<(), JournalError> {
        let (name, ledger) = (Door::name(holder), self.store.ledger());
        let sleeper = door_address::sleeper(name, (door, own), policy, seen, ledger);
        let sleeper = sleeper.map_err(|unusable| plan.blocked.push(unusable)).ok().flatten();
        let is_open = door_is_open(door, seen, ledger, plan);
        let duty = self.duty(holder, door, is_open, seen, now);
        let report = self.door_addresses.reports.borrow().get(name).cloned().unwrap_or_default();
        let watch = self.door_addresses.watches.entry(holder.to_owned());
        let watch = watch.or_insert_with(|| AddressWatch::resumed(holder, ledger, now.civil));
        watch.follow(is_open, duty, &report, now.civil);
        watch.reconnecting.retain(|_, called| now.civil < *called + door.idle);
        let reconnecting: BTreeSet<IpAddr> = watch.reconnecting.keys().copied().collect();
        let view = DoorAddressView {
            address: sleeper.as_ref().map(|sleeper| sleeper.address).or(own.address),
            ports: own.ports.iter().map(ToString::to_string).collect(),
            standing_in: report == StandInReport::StandingIn,
            reconnecting: reconnecting.clone(),
        };
        plan.door_addresses.insert(holder.to_owned(), view);
        let known = ledger.door_clients.of(holder).map(|clients| clients.reconnecting.clone());
        let news = (known.unwrap_or_default() != reconnecting).then(|| Entry::DoorReconnecting {
            door: holder.to_owned(),
            clients: reconnecting.clone(),
        });
        if let Some(sleeper) = sleeper {
            plan.blocked.extend(watch.trouble(name, &sleeper, &report, now.civil));
            let (ports, gateway) = (own.ports.clone(), own.gateway);
            let ignored = self.door_addresses.ignored(door);
            let order = StandInOrder { duty, sleeper, ports, gateway, ignored, reconnecting };
            self.door_addresses.decided.insert(name.to_owned(), order);
        }
        self.store.record(now, news.as_slice())
    }

    /// An answered client waits for minutes, so none is answered unless its request would count.
    fn duty(
        &self,
        holder: &str,
        door: &Door,
        is_open: bool,
        seen: &Observation,
        now: Moment,
    ) -> Duty {
        let ledger = self.store.ledger();
        let may_start = || self.context(seen, now).visit(holder, door).is_ok();
        match door_address::sleep(door, seen, ledger) {
            _ if self.settings.mode != Mode::Act => Duty::Silent,
            _ if is_open => Duty::Finish,
            Sleep::MayRun => Duty::Finish,
            Sleep::Unknown => Duty::Silent,
            Sleep::Off if !may_start() => Duty::Silent,
            Sleep::Off if ledger.door_lease(holder).is_some() => Duty::StandInWhileStarting,
            Sleep::Off => Duty::StandIn,
        }
    }
}

/// Whether the journal last knew the guest or machine as running.
fn ran_last(door: &Door, ledger: &Ledger) -> bool {
    match &door.behind {
        DoorTarget::Guest(guest) => ledger.guest(*guest).runs().is_some(),
        DoorTarget::GuestNamed(_) => false,
        DoorTarget::Host(machine) => ledger.host(machine).member,
    }
}
