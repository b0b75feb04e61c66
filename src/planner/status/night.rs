//! The hosts that stay on for guests when all windows and leases have ended.

use serde::{Deserialize, Serialize};
use spot_messages::{list, reason};
use spot_model::{HostName, Vmid};

use crate::plan::Carrier;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CarrierView {
    pub host: HostName,
    /// The guests that have no other place.
    pub guests: Vec<Vmid>,
    pub sentence: String,
    /// What would let it sleep.
    pub remedy: String,
}

impl From<&Carrier> for CarrierView {
    fn from(Carrier { host, carries }: &Carrier) -> CarrierView {
        let guests = carries.named();
        let remedy = match carries.bytes.div_ceil(1 << 30) {
            0 => reason!("night/stop", guests),
            gib => reason!("night/memory", gib, hosts = list(carries.full.first()), guests),
        };
        let sentence = reason!("night", host, why = carries.coded().1);
        CarrierView { host: host.clone(), guests: carries.guests.clone(), sentence, remedy }
    }
}
