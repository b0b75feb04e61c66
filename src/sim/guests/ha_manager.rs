//! The rounds of PVE's HA manager: it carries out requests, moves guests to the hosts that they
//! prefer, and recovers them from dead hosts.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{GuestKind, HostName, Vmid};

use super::{Guest, GuestRunState, HaRequested};
use crate::power::HA_ROUND;
use crate::task::{Caller, TaskAction};
use crate::world::{QueuedEvent, World};

impl World {
    /// The HA manager handles a request in its next round.
    pub(crate) fn ha_set_requested(&mut self, guest: Vmid, requested: HaRequested) {
        let round = i64::try_from(HA_ROUND.as_secs()).expect("seconds");
        let next = (self.now.as_second() / round + 1) * round;
        if let Some(ha) = self.guests.get_mut(&guest).and_then(|guest| guest.ha.as_mut()) {
            ha.next = Some(requested);
        }
        if let Ok(at) = Timestamp::from_second(next) {
            self.queue_at(at, QueuedEvent::HaRound(guest));
        }
    }

    /// A host with HA guests is gone: the HA manager recovers them after a delay.
    pub(crate) fn ha_will_recover(&mut self, host: &HostName, after: Duration) {
        let wanted: Vec<Vmid> = self
            .guests
            .values()
            .filter(|guest| guest.ha_wants(host))
            .map(|guest| guest.vmid)
            .collect();
        for guest in wanted {
            self.queue_after(after, QueuedEvent::HaRound(guest));
        }
    }

    /// Whether the HA manager considers a host online.
    pub(crate) fn ha_sees(&self, host: &HostName) -> bool {
        let blind = self.ha_blind.get(host).is_some_and(|until| self.now < *until);
        self.hosts[host].phase.in_cluster() && !blind
    }

    /// One round of the HA manager for one guest: carries out a request, or recovers it from a dead
    /// host.
    pub(crate) fn ha_round(&mut self, vmid: Vmid) {
        let Some(guest) = self.guests.get_mut(&vmid) else {
            return;
        };
        let host = guest.host.clone();
        let run = guest.run;
        let Some(ha) = &mut guest.ha else {
            return;
        };
        let requested = ha.next.take();

        if self.ha_disarmed {
            return self.flapping.new_reason();
        }
        if !self.hosts[&host].phase.in_cluster() {
            return self.ha_recover(vmid);
        }
        if !self.quorate(&host) {
            return self.flapping.new_reason();
        }

        let root = Caller::root();
        let set_state = |world: &mut World, state: &str| {
            if let Some(ha) = world.guests.get_mut(&vmid).and_then(|guest| guest.ha.as_mut()) {
                ha.state = state.into();
            }
        };
        match requested {
            Some(HaRequested::Migrate(to)) if self.ha_sees(&to) => {
                for moving in self.kept_together(vmid) {
                    self.ha_migrate(moving, &to);
                }
            }
            // The HA manager silently drops a migration to a host that it considers offline.
            Some(HaRequested::Migrate(_)) => {
                self.flapping.new_reason();
            }
            Some(HaRequested::Start) if run == GuestRunState::Stopped => {
                set_state(self, "started");
                self.start_guest_as(&host, vmid, &root);
            }
            Some(HaRequested::Stop) if run != GuestRunState::Stopped => {
                set_state(self, "stopped");
                self.note_ha_agent_work(vmid);
                let kind = if self.guests[&vmid].kind == GuestKind::Ct {
                    "vzshutdown"
                } else {
                    "qmshutdown"
                };
                let action = TaskAction::ShutDown { force: true, timeout: Duration::from_secs(60) };
                self.begin_task(&host, kind, Some(vmid), &root, action);
            }
            Some(HaRequested::Start | HaRequested::Stop) | None => self.ha_fail_back(vmid),
        }
    }

    /// The HA manager checks all guests that have preferred hosts in the next round.
    pub(crate) fn ha_check_all(&mut self) {
        let has_node_affinity = |guest: &&Guest| guest.ha.is_some() && !guest.ha_likes.is_empty();
        let all: Vec<Vmid> =
            self.guests.values().filter(has_node_affinity).map(|guest| guest.vmid).collect();
        for guest in all {
            self.queue_after(HA_ROUND, QueuedEvent::HaRound(guest));
        }
    }

    /// Migrates a running guest if a host that it prefers to its own is online.
    fn ha_fail_back(&mut self, vmid: Vmid) {
        let guest = &self.guests[&vmid];
        if guest.run == GuestRunState::Stopped || guest.lock.is_some() || guest.ha_likes.is_empty()
        {
            return;
        }

        let avoids = guest.ha_avoids;
        let rank = |host: &HostName| match guest.ha_likes.get(host) {
            Some(_) if avoids => 0,
            Some(likes) => likes + 1,
            None => u32::from(avoids),
        };
        let allowed = |host: &HostName| !guest.ha_strict || rank(host) > 0;
        let best = self
            .hosts
            .keys()
            .filter(|host| self.ha_sees(host) && allowed(host))
            .max_by_key(|host| rank(host))
            .cloned();
        let Some(best) = best else { return };

        let must_leave = !allowed(&guest.host);
        let fails_back = !guest.ha_stays && rank(&best) > rank(&guest.host);
        if must_leave || fails_back {
            self.ha_migrate(vmid, &best);
        }
    }

    /// A guest, and the guests that the HA manager migrates with it.
    fn kept_together(&self, vmid: Vmid) -> Vec<Vmid> {
        let partners = self.guests[&vmid]
            .ha_with
            .iter()
            .copied()
            .filter(|partner| self.guests.get(partner).is_some_and(|guest| guest.ha.is_some()));
        [vmid].into_iter().chain(partners).collect()
    }

    fn ha_migrate(&mut self, vmid: Vmid, to: &HostName) {
        let Some(guest) = self.guests.get_mut(&vmid).filter(|guest| guest.host != *to) else {
            return;
        };
        let from = guest.host.clone();
        let is_container = guest.kind == GuestKind::Ct;
        let restart = is_container && guest.run != GuestRunState::Stopped;

        if let Some(ha) = &mut guest.ha {
            ha.state = "migrate".into();
        }
        self.note_ha_agent_work(vmid);

        // The HA manager always migrates with `with-local-disks`.
        let local_bytes = self.bytes_to_copy(&self.guests[&vmid], to);
        let kind = if is_container { "vzmigrate" } else { "qmigrate" };
        self.begin_task(
            &from,
            kind,
            Some(vmid),
            &Caller::root(),
            TaskAction::migration(to.clone(), local_bytes, restart),
        );
    }

    /// Moves the config of an HA guest away from a dead host and starts the guest elsewhere.
    fn ha_recover(&mut self, vmid: Vmid) {
        let from = self.guests[&vmid].host.clone();
        let can_take_over =
            |name: &&HostName| self.hosts[*name].phase.api_answers() && self.quorate(name);
        let Some(to) = self.hosts.keys().find(can_take_over).cloned() else {
            return;
        };
        if !self.guests[&vmid].ha_wants(&from) {
            return;
        }

        self.guests.get_mut(&vmid).expect("just seen").host = to.clone();
        self.log_event("ha", format!("recovers guest {vmid} from {from} on {to}"));
        self.start_guest_as(&to, vmid, &Caller::root());
    }
}
