//! Hosts that join the cluster, or leave it for good.

use serde_json::json;
use spot_model::{HostName, Mac};

use super::file::HostFile;
use super::hardware::QuorumChange;
use super::power::{Host, Phase};
use super::world::{QueuedEvent, World};

impl World {
    /// `pvecm add` on a running host, which has the software and the bridges of the first member.
    pub(crate) fn add_node(&mut self, name: &HostName, mac: Mac) {
        let may_join = !self.standalone && self.phase(name).is_none();
        let member =
            if may_join { self.hosts().find(|host| self.quorate(&host.name)) } else { None };
        let Some(member) = member else {
            self.log_event("owner", format!("could not add {name} to the cluster"));
            return;
        };

        let keys = json!({
            "name": name, "mac": mac, "starts_with_power": true,
            "version": member.version, "qemu": member.qemu, "bridges": member.bridges,
        });
        let file: HostFile = serde_json::from_value(keys).expect("these are keys of a host");
        let number = self.hosts().map(|host| host.number).max().unwrap_or_default() + 1;

        self.hosts.insert(name.clone(), Host::new(&file, number));
        self.log_event("owner", format!("added {name} to the cluster"));
        self.hardware.turn(&QuorumChange::AddNode(name.clone(), number), self.now);
        self.set_long_running(name);
    }

    /// `pvecm delnode` for a host that is off, and on which nothing depends.
    pub(crate) fn delete_node(&mut self, name: &HostName) {
        let has_guests =
            self.guests().any(|guest| guest.host == *name || guest.replicated_to.contains(name));
        let serves_device =
            self.device.as_ref().is_some_and(|device| device.server_on.as_ref() == Some(name));
        let is_quorate = self.hosts().any(|host| self.quorate(&host.name));
        if has_guests || serves_device || !is_quorate || self.hosts[name].phase != Phase::Off {
            self.log_event("owner", format!("could not remove {name} from the cluster"));
            return;
        }

        self.hosts.remove(name);
        self.tasks.retain(|_, task| task.host != *name);
        self.due.retain(|_, due| match due {
            QueuedEvent::Host(host, ..) | QueuedEvent::HaFence(host) => host != name,
            QueuedEvent::Task(task, _) | QueuedEvent::Ends(task) => self.tasks.contains_key(task),
            _ => true,
        });
        for hosts in self.storages.values_mut().filter_map(|storage| storage.file.hosts.as_mut()) {
            hosts.retain(|host| host != name);
        }
        for guest in self.guests.values_mut() {
            guest.ha_likes.remove(name);
        }

        self.log_event("owner", format!("removed {name} from the cluster"));
        self.hardware.turn(&QuorumChange::DeleteNode(name.clone()), self.now);
        self.membership_changed();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The HA manager looks up every host that a guest likes.
    #[test]
    fn a_guest_no_longer_likes_a_host_that_was_removed() {
        let home = "
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests: [{ vmid: 100, kind: vm, host: host1, ha: started, ha_likes: { host1: 1, host2: 2 } }]
";
        let mut world = World::read(home).unwrap();

        world.delete_node(&"host2".into());

        let liked: Vec<_> =
            world.guests().flat_map(|guest| guest.ha_likes.keys()).map(HostName::as_str).collect();
        assert_eq!(liked, ["host1"]);
    }
}
