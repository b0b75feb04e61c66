//! What the HA manager does about stopped guests: its agent stays armed for them, and it fences a
//! host that goes off with one (`pve-ha-manager`, `LRM.pm` and `next_state_stopped`).

use std::time::Duration;

use spot_model::{HostName, Vmid};

use super::guests::{Guest, Ha, HaRequested};
use super::power::Host;
use super::tally::SafetyRule;
use super::world::{QueuedEvent, World};

/// The agent of a host goes idle this long after its last service has left.
const WATCHDOG_IDLE_DELAY: Duration = Duration::from_mins(10);
/// A host that is off is fenced this long after one of its guests was given to the manager.
const FENCE_OF_ABSENT_HOST_TAKES: Duration = Duration::from_secs(30);

impl Ha {
    /// The manager's record of a guest with this requested state; it keeps none of an ignored one.
    pub(crate) fn requested(state: &str) -> Option<Ha> {
        let mut ha = Ha { requested: state.to_owned(), state: String::new(), next: None };
        ha.settle();
        (state != "ignored").then_some(ha)
    }

    /// Sets the shown state to the requested one, as when no migration is under way.
    pub(crate) fn settle(&mut self) {
        self.state = if self.requested == "disabled" { "stopped" } else { &self.requested }.into();
    }
}

impl World {
    fn ha_guests_on<'a>(&'a self, host: &'a HostName) -> impl Iterator<Item = (&'a Guest, &'a Ha)> {
        self.guests
            .values()
            .filter(move |guest| guest.host == *host)
            .filter_map(|guest| Some((guest, guest.ha.as_ref()?)))
    }

    /// Whether the agent of a host holds its watchdog. Once the agent has had work in this boot, it
    /// holds the watchdog while any HA guest is configured on the host.
    pub(crate) fn ha_armed(&self, host: &Host) -> bool {
        let has_work = self.ha_guests_on(&host.name).any(|(_, ha)| ha.requested == "started");
        let has_service = self.ha_guests_on(&host.name).next().is_some();
        let had_work = if host.phase.in_cluster() { host.ha_busy_at } else { None };
        has_work || had_work.is_some_and(|at| has_service || self.now < at + WATCHDOG_IDLE_DELAY)
    }

    /// Notes that the HA agent on a guest's host has had work now, if the guest is an HA guest.
    pub(crate) fn note_ha_agent_work(&mut self, vmid: Vmid) {
        let managed = self.guests.get(&vmid).filter(|guest| guest.ha.is_some());
        if let Some(host) = managed.map(|guest| guest.host.clone()) {
            self.host_mut(&host).ha_busy_at = Some(self.now);
        }
    }

    /// `ha-manager set SID --state STATE`
    pub(crate) fn set_ha_state(&mut self, vmid: Vmid, state: &str) {
        let Some(host) = self.guests.get(&vmid).map(|guest| guest.host.clone()) else { return };
        if self.ha_armed(&self.hosts[&host]) {
            self.note_ha_agent_work(vmid);
        }

        self.guests.get_mut(&vmid).expect("just seen").ha = Ha::requested(state);
        self.log_event("owner", format!("set the HA state of guest {vmid} to {state}"));

        if !self.hosts[&host].phase.in_cluster() {
            self.ha_will_fence(&host, FENCE_OF_ABSENT_HOST_TAKES);
        }
        let starts = state == "started";
        self.ha_set_requested(vmid, if starts { HaRequested::Start } else { HaRequested::Stop });
    }

    fn stopped_ha_guests(&self, host: &HostName) -> Vec<Vmid> {
        if self.ha_disarmed || self.standalone {
            return Vec::new();
        }

        self.ha_guests_on(host)
            .filter(|(_, ha)| ha.requested == "stopped")
            .map(|(guest, _)| guest.vmid)
            .collect()
    }

    /// Counts a power-off over the API for which the HA manager fences the host, at once or when
    /// somebody starts the guest.
    pub(crate) fn count_fence(&mut self, host: &HostName) {
        let freezes = self.shutdown_policy.as_deref() == Some("freeze");
        if !freezes && let Some(guest) = self.stopped_ha_guests(host).first() {
            let what = format!("{host} was powered off with the stopped HA guest {guest}");
            self.broken(SafetyRule::Guests, what);
        }
    }

    /// A host has left in order. Its shutdown policy decides if it is fenced `after` this time.
    pub(crate) fn ha_may_fence(&mut self, host: &HostName, after: Duration) {
        let reboots = self.hosts[host].shutdown_request.is_some_and(|asked| asked.reboot);
        let fences = match self.shutdown_policy.as_deref() {
            Some("freeze" | "migrate") => false,
            Some("failover") => true,
            Some(_) | None => !reboots,
        };
        if fences {
            self.ha_will_fence(host, after);
        }
    }

    pub(crate) fn ha_will_fence(&mut self, host: &HostName, after: Duration) {
        if !self.stopped_ha_guests(host).is_empty() {
            self.queue_after(after, QueuedEvent::HaFence(host.clone()));
        }
    }

    /// Moves the configurations of the stopped HA guests away from a host that is still gone.
    pub(crate) fn ha_fence(&mut self, host: &HostName) {
        let to = self
            .hosts
            .values()
            .find(|other| other.phase.api_answers() && self.quorate(&other.name))
            .map(|other| other.name.clone());
        let Some(to) = to else { return };
        if self.hosts[host].phase.in_cluster() {
            return;
        }

        for vmid in self.stopped_ha_guests(host) {
            self.guests.get_mut(&vmid).expect("just listed").host = to.clone();
            self.log_event(
                "ha",
                format!("fences {host}, and recovers the stopped guest {vmid} on {to}"),
            );
        }
    }
}
