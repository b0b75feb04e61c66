//! Doors of `spot.yaml`: whether their guests or hosts exist.

use spot_model::{DoorTarget, ObservationPart};

use super::{DoctorContext, DoctorFindings};

pub(super) fn http_doors(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    for (name, way) in &visit.config.doors {
        let mut by = checks.by(told!("door", door = name));
        match &way.door.behind {
            DoorTarget::Guest(guest) => match visit.seen.guests.get(guest) {
                Some(look) if look.template => by.fault(told!("door/template", guest, door = name)),
                Some(_) => by.good(told!("door/guest", guest, door = name)),
                None if !visit.seen.has_part(ObservationPart::Resources)
                    || visit.seen.quorate.is_none() =>
                {
                    by.unknown(told!("door/unseen", guest, door = name))
                }
                None => by.fault(told!("door/hidden", guest, door = name)),
            },
            DoorTarget::GuestNamed(guest) => {
                let all = visit.seen.guests.values();
                let called: Vec<_> = all.filter(|look| look.name.as_ref() == Some(guest)).collect();
                match called[..] {
                    [look] if look.template => by.fault(told!("door/template", guest, door = name)),
                    [_] => by.good(told!("door/guest", guest, door = name)),
                    [] => by.unknown(told!("door/nameless", guest, door = name)),
                    // The service may know from the history which of them is meant.
                    _ => by.warning(told!("door/ambiguous", guest, door = name)),
                }
            }
            DoorTarget::Host(host) => match visit.policy.map(|policy| policy.host(host)) {
                Some(None) => by.fault(told!("door/unmanaged", host, door = name)),
                Some(Some(_)) | None => by.good(told!("door/host", host, door = name)),
            },
        }
    }
}
