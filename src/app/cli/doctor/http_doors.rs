//! Doors of `spot.yaml`: whether their guests or hosts exist.

use super::{Checks, Visit};
use spot_model::{Behind, Part};

pub(super) fn http_doors(visit: &Visit<'_>, checks: &mut Checks) {
    for (name, way) in &visit.config.doors {
        let mut by = checks.by(told!("door", door = name));
        match &way.door.behind {
            Behind::Guest(guest) => match visit.seen.guests.get(guest) {
                Some(look) if look.template => by.fault(told!("door/template", guest, door = name)),
                Some(_) => by.good(told!("door/guest", guest, door = name)),
                None if !visit.seen.saw(Part::Resources) || visit.seen.quorate.is_none() => {
                    by.unknown(told!("door/unseen", guest, door = name))
                }
                None => by.fault(told!("door/hidden", guest, door = name)),
            },
            Behind::Host(host) => match visit.policy.map(|policy| policy.host(host)) {
                Some(None) => by.fault(told!("door/unmanaged", host, door = name)),
                Some(Some(_)) | None => by.good(told!("door/host", host, door = name)),
            },
        }
    }
}
