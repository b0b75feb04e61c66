//! Which hosts `spot down --all` stands for, and the same choice in the web UI.

use spot_model::{Here, HostName};

use super::{Status, here_word};

/// The hosts of the cluster that may sleep. Machines beside the cluster are not among them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sleepers {
    /// Those that can be turned off now.
    pub hosts: Vec<HostName>,
    /// One sentence for each of the others.
    pub left_out: Vec<String>,
}

impl Status {
    pub fn sleepers(&self) -> Sleepers {
        let mut sleepers = Sleepers::default();
        for host in self.hosts.iter().filter(|host| host.node.is_some() && host.may_sleep()) {
            let name = &host.name;
            if host.frozen {
                sleepers.left_out.push(format!("{name} is left out, because it is frozen"));
            } else if self.runs_spot(name) {
                sleepers.left_out.push(format!("{name} is left out, because spot runs on it"));
            } else {
                sleepers.hosts.push(name.clone());
            }
        }
        sleepers
    }

    /// Whether `spot` itself runs on the host, or in one of its guests.
    pub fn runs_spot(&self, host: &HostName) -> bool {
        self.guests
            .iter()
            .filter(|guest| guest.host == *host)
            .map(|guest| Here::Guest(guest.vmid))
            .chain([Here::Host(host.clone())])
            .any(|place| here_word(&place) == self.here)
    }
}
