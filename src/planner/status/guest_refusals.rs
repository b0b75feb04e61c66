//! The starts and stops of guests that the service would refuse now. The web UI offers no button for
//! them.

use std::collections::BTreeMap;

use spot_messages::Text;
use spot_model::Vmid;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GuestRefusals {
    pub starts: BTreeMap<Vmid, GuestRefusal>,
    pub stops: BTreeMap<Vmid, GuestRefusal>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuestRefusal {
    pub sentence: String,
    pub remedy: Text,
}
