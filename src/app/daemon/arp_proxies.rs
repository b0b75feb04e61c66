//! Runs one listener for each door at the address of a guest or machine, as the service orders.

use std::collections::BTreeMap;

use spot_io::arp_proxy::{self, Doorbell};
use spot_model::door::{ArpProxyOrder, ArpProxyReport, Caller};
use spot_service::{ArpProxyOrders, ArpProxyReports, DoorVisits};
use tokio::sync::watch;

/// Ends with the service.
pub async fn follow(
    mut orders: watch::Receiver<ArpProxyOrders>,
    reports: watch::Sender<ArpProxyReports>,
    visits: DoorVisits,
) {
    // A listener ends when its sender is dropped.
    let mut listeners: BTreeMap<String, watch::Sender<ArpProxyOrder>> = BTreeMap::new();
    while orders.changed().await.is_ok() {
        let ordered = orders.borrow_and_update().clone();
        listeners.retain(|door, _| ordered.contains_key(door));
        reports.send_modify(|reports| reports.retain(|door, _| ordered.contains_key(door)));

        for (door, order) in ordered {
            if let Some(listener) = listeners.get(&door) {
                listener.send_replace(order);
                continue;
            }
            let (listener, its_orders) = watch::channel(order);
            listeners.insert(door.clone(), listener);
            let bell = Bell { door, reports: reports.clone(), visits: visits.clone() };
            tokio::task::spawn_local(arp_proxy::listen(its_orders, bell));
        }
    }
}

struct Bell {
    door: String,
    reports: watch::Sender<ArpProxyReports>,
    visits: DoorVisits,
}

impl Doorbell for Bell {
    fn call(&self, caller: Caller) -> bool {
        self.visits.record_call(&self.door, caller)
    }

    fn report(&self, report: ArpProxyReport) -> bool {
        let door = &self.door;
        let former = self.reports.borrow().get(door).cloned().unwrap_or_default();
        if former == report {
            return false;
        }

        if report == ArpProxyReport::Proxying {
            tracing::info!("door {door} now answers at the address of its guest or machine");
        } else if former == ArpProxyReport::Proxying {
            tracing::info!("door {door} no longer answers at the address of its guest or machine");
        }
        self.reports.send_modify(|reports| {
            reports.insert(door.clone(), report);
        });
        true
    }

    fn ring(&self) {
        self.visits.ring();
    }
}
