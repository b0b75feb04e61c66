//! Which guest is meant by a name in `needs`, or as the server of a storage?
//!
//! If several guests have the name, `identity` says which one is meant. The others are never started
//! for the guest that needs that name. But that guest may be using one that runs, so a running one is
//! not stopped while it is needed.

use std::collections::BTreeSet;

use spot_model::{Mac, Vmid};
use spot_policy::{GuestRule, NeededGuest};

use crate::facts::input::identity::{Bearer, Service, is_by_vmid, meant_among};

/// A guest that may be meant.
#[derive(Clone, Copy)]
pub(super) struct Candidate<'a> {
    pub vmid: Vmid,
    pub name: Option<&'a str>,
    pub bearer: Bearer,
    pub macs: &'a BTreeSet<Mac>,
    pub rule: Option<&'a GuestRule>,
}

/// A name or VMID in a rule for which no guest can be chosen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownNeed {
    pub needed: NeededGuest,
    /// The guests that it may mean: none, or several.
    pub candidates: Vec<Vmid>,
}

/// The guests behind one entry of `needs:`, or behind one storage.
#[derive(Default)]
pub(super) struct Providers {
    pub meant: Vec<Vmid>,
    /// The guests of that name or storage that run, whether they are meant or not.
    pub running: Vec<Vmid>,
    pub unknown: Option<UnknownNeed>,
}

impl Providers {
    pub fn named(needed: &NeededGuest, guests: &[Candidate<'_>]) -> Providers {
        let bearers: Vec<_> = guests
            .iter()
            .filter(|guest| needed.is(guest.vmid, guest.name))
            .map(|guest| guest.bearer)
            .collect();
        let meant = meant_among(&bearers);
        let candidates = bearers.iter().map(|bearer| bearer.vmid).collect();
        let running = bearers.iter().filter(|bearer| bearer.service == Service::Running);

        Providers {
            meant: meant.into_iter().collect(),
            running: running.map(|bearer| bearer.vmid).collect(),
            unknown: meant.is_none().then(|| UnknownNeed { needed: needed.clone(), candidates }),
        }
    }

    /// Several guests may serve one storage together, but not a guest and its copy.
    pub fn of_storage(servers: &[Candidate<'_>]) -> Providers {
        let names: BTreeSet<_> = servers
            .iter()
            .filter_map(|server| match server.name {
                Some(name) if !server.rule.is_some_and(is_by_vmid) => {
                    (!is_unused_copy(server, servers)).then(|| NeededGuest::Name(name.to_owned()))
                }
                Some(_) | None => Some(NeededGuest::Number(server.vmid)),
            })
            .collect();

        let mut providers = Providers::default();
        for name in names {
            let Providers { meant, running, unknown } = Providers::named(&name, servers);
            providers.meant.extend(meant);
            providers.running.extend(running);
            providers.unknown = providers.unknown.or(unknown);
        }
        providers
    }
}

/// Whether a server is out of service, while another one with its MAC address is in service.
fn is_unused_copy(server: &Candidate<'_>, servers: &[Candidate<'_>]) -> bool {
    server.bearer.service == Service::Off
        && servers
            .iter()
            .filter(|other| other.bearer.service != Service::Off)
            .any(|other| !other.macs.is_disjoint(server.macs))
}
