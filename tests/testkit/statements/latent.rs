//! Faults that a story prepares, and that occur only with a later request of `spot`. For the owner,
//! such a fault is an event at the time of that request.

use spot_model::request::Request;
use spot_model::{HostName, Vmid};
use spot_sim::Event;

#[derive(Default)]
pub(super) struct LatentFaults(Vec<Trigger>);

enum Trigger {
    Migration(Vmid),
    Hibernation(Vmid),
    PowerOff(HostName),
    Task { is_start: bool, guest: Option<Vmid> },
}

impl LatentFaults {
    pub fn note(&mut self, event: &Event) {
        self.0.push(match event {
            Event::DiesOnArrival(guest)
            | Event::MigrationAborted(guest)
            | Event::MigrationProblems(guest)
            | Event::PausedOnArrival(guest)
            | Event::StorageFull(guest) => Trigger::Migration(*guest),
            Event::HibernationFails(guest) | Event::StateStorageFull(guest) => {
                Trigger::Hibernation(*guest)
            }
            Event::ResumeFails(guest) => Trigger::Task { is_start: true, guest: Some(*guest) },
            Event::ComesBack(host) => Trigger::PowerOff(host.clone()),
            Event::TaskIdle { kind, guest } | Event::TaskVanishes { kind, guest } => {
                Trigger::Task { is_start: kind.ends_with("start"), guest: *guest }
            }
            _ => return,
        });
    }

    /// Whether `request` runs into a fault. Each fault occurs once.
    pub fn take_for(&mut self, request: &Request) -> bool {
        let Some(index) = self.0.iter().position(|trigger| trigger.fits(request)) else {
            return false;
        };

        self.0.remove(index);
        true
    }
}

impl Trigger {
    fn fits(&self, request: &Request) -> bool {
        match (self, request) {
            (Trigger::Migration(vmid), Request::Migrate { guest, .. })
            | (Trigger::Hibernation(vmid), Request::Hibernate { guest, .. }) => vmid == guest,
            (Trigger::PowerOff(name), Request::PowerOff { host }) => name == host,
            (Trigger::Task { is_start, guest }, _) => {
                *is_start == matches!(request, Request::StartGuest { .. })
                    && request.guest().is_some_and(|vmid| guest.is_none_or(|only| only == vmid))
            }
            _ => false,
        }
    }
}
