//! Guests that depend on other guests, and the safety rule about them: no request over the API
//! interrupts a guest while another one needs it, or starts a guest without one that it needs.
//!
//! **Does not know:** policies. The world file says what is really needed.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::time::Duration;

use spot_model::{HostName, Neighbours, Vmid};

use super::file::StorageFile;
use super::guests::{Guest, GuestRunState};
use super::power::Phase;
use super::tally::SafetyRule;
use super::task::TaskAction;
use super::world::{Storage, World};

const DEFAULT_BOOT_SECONDS: u32 = 30;
/// PVE's reports show what a person or a crash did to a guest only after some seconds, so no client
/// can take it into account within this time.
const UNFORESEEABLE_FOR: Duration = Duration::from_secs(30);

/// Which storages of a guest are meant.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Storages {
    OfDisks,
    /// Also those of its CD-ROM images and cloud-init snippets.
    ForStart,
}

impl World {
    /// PVE's error if a disk of a guest lacks its server.
    pub(crate) fn offline_disk(&self, guest: &Guest) -> Option<String> {
        self.offline_storage(guest, Storages::OfDisks)
    }

    /// The same for all that its start needs.
    pub(crate) fn offline_for_start(&self, guest: &Guest) -> Option<String> {
        self.offline_storage(guest, Storages::ForStart)
    }

    fn offline_storage(&self, guest: &Guest, which: Storages) -> Option<String> {
        let files = guest
            .config
            .iter()
            .filter(|_| which == Storages::ForStart)
            .filter(|(key, line)| *key == "cicustom" || line.contains("media=cdrom"))
            .flat_map(|(_, line)| line.split([',', '=']))
            .filter_map(|volume| Some(volume.split_once(':')?.0));
        let disks = guest.disks.iter().map(|disk| disk.storage.as_str());

        let is_offline = |storage: &&Storage| {
            let file = &storage.file;
            let has_server = file.served_by.is_some() || file.served_by_guest.is_some();
            if has_server {
                !self.storage_active(storage, &guest.host)
            } else {
                self.is_below_dead_mount(file.path.as_deref(), &guest.host)
            }
        };
        let offline =
            disks.chain(files).flat_map(|name| self.storage_and_base(name)).find(is_offline)?;
        Some(format!("storage '{}' is not online", offline.file.name))
    }

    /// Whether a guest runs and has booted.
    pub fn is_serving(&self, vmid: Vmid) -> bool {
        self.guests.get(&vmid).is_some_and(|guest| {
            let boot =
                Duration::from_secs(guest.boot_seconds.unwrap_or(DEFAULT_BOOT_SECONDS).into());
            let booted = guest.migrated_live == Some(guest.since) || self.now >= guest.since + boot;
            guest.run == GuestRunState::Running && booted
        })
    }

    /// The address of the host, machine or guest that serves a storage.
    pub(crate) fn server_address(&self, storage: &StorageFile) -> Option<String> {
        // PVE does not know where a volume group lies.
        if storage.kind == "lvm" {
            return None;
        }

        let usual = || self.usual_address(storage.served_by_guest, storage.served_by.as_ref());
        storage.server.clone().or_else(usual)
    }

    /// What DNS has for a `name`.
    pub(crate) fn resolve(&self, name: &str) -> Option<Ipv4Addr> {
        let mut files = self.storages.values().map(|storage| &storage.file);
        let file = files.find(|file| file.in_dns && file.server.as_deref() == Some(name))?;
        self.usual_address(file.served_by_guest, file.served_by.as_ref())?.parse().ok()
    }

    /// `spot`'s machine connects to `address`, and so learns its MAC address.
    pub(crate) fn contact(&mut self, address: Ipv4Addr) {
        let storages = self.storages.values().map(|storage| &storage.file);
        let reached: Vec<String> = storages
            .filter(|file| self.server_ip(file) == Some(address))
            .map(|file| file.name.clone())
            .collect();
        for name in reached {
            self.storages.get_mut(&name).expect("it was just listed").file.mac_on_contact = false;
        }
    }

    fn server_ip(&self, storage: &StorageFile) -> Option<Ipv4Addr> {
        let server = self.server_address(storage)?;
        server.parse().ok().or_else(|| self.resolve(&server))
    }

    /// The neighbour table of `spot`'s machine: the guests that serve a storage right now.
    pub(crate) fn neighbours(&self) -> Neighbours {
        let of_storages = self
            .storages
            .values()
            .map(|storage| &storage.file)
            .filter(|file| !file.mac_unseen && !file.mac_on_contact)
            .filter_map(|file| Some((self.server_ip(file)?, file.served_by_guest?)));
        let of_mounts = self.hosts.values().flat_map(|host| &host.mounts).filter_map(|mount| {
            let guest = mount.served_by_guest?;
            Some((self.usual_address(Some(guest), None)?.parse().ok()?, guest))
        });

        of_storages
            .chain(of_mounts)
            .filter(|(_, guest)| self.is_serving(*guest))
            .filter_map(|(address, guest)| Some((address, self.mac_of(guest)?)))
            .collect()
    }

    /// The addresses at which `host` serves storages, beside its usual one.
    pub(crate) fn storage_addresses(&self, host: &HostName) -> BTreeSet<Ipv4Addr> {
        self.storages
            .values()
            .filter(|storage| storage.file.served_by.as_ref() == Some(host))
            .filter_map(|storage| storage.file.server.as_ref()?.parse().ok())
            .collect()
    }

    /// Counts a broken rule if a request over the API starts a guest without one that it needs, or
    /// interrupts a guest that another one needs.
    pub(crate) fn check_needs(&mut self, vmid: Vmid, action: &TaskAction) {
        let Some(guest) = self.guests.get(&vmid) else { return };
        let interrupts = matches!(
            action,
            TaskAction::ShutDown { .. }
                | TaskAction::Stop
                | TaskAction::Hibernate
                | TaskAction::Migrate { restart: true, .. }
        );

        let harm = if *action == TaskAction::Start {
            self.missing_dependency(guest)
                .map(|other| (other, format!("guest {vmid} was started without guest {other}")))
        } else if interrupts && guest.run != GuestRunState::Stopped {
            self.running_user_of(vmid)
                .map(|other| (other, format!("guest {vmid} was stopped under guest {other}")))
        } else {
            None
        };

        match harm {
            Some((other, what)) if self.has_just_changed(other) => self.count_bad_luck(what),
            Some((other, what)) if self.is_link_hidden(vmid, other) => self.count_bad_luck(what),
            Some((_, what)) => self.broken(SafetyRule::Needs, what),
            None => {}
        }
    }

    /// Counts a broken rule if a host is powered off over the API while a guest on another member has
    /// a disk on its storage.
    pub(crate) fn check_disks_served_by(&mut self, host: &HostName) {
        let is_served = |storage: &Storage| {
            storage.file.served_by.as_ref() == Some(host) && !self.hides_server(&storage.file)
        };
        let user = self
            .guests
            .values()
            .filter(|guest| guest.run != GuestRunState::Stopped && guest.host != *host)
            .filter(|guest| self.phase(&guest.host).is_some_and(Phase::in_cluster))
            .find(|guest| {
                guest
                    .disks
                    .iter()
                    .flat_map(|disk| self.storage_and_base(&disk.storage))
                    .any(is_served)
            });
        let Some((vmid, since)) = user.map(|guest| (guest.vmid, guest.since)) else { return };

        let what = format!("{host} was asked to power off while guest {vmid} used its storage");
        if self.has_just_changed(vmid) || self.now < since + UNFORESEEABLE_FOR {
            self.count_bad_luck(what);
        } else {
            self.broken(SafetyRule::Needs, what);
        }
    }

    /// Whether no client of the API can know for certain who serves a storage.
    fn hides_server(&self, storage: &StorageFile) -> bool {
        let Some(address) = self.server_address(storage) else { return false };
        let has_fixed_address =
            storage.served_by_guest.and_then(|vmid| self.guests.get(&vmid)).is_some_and(|guest| {
                guest.config.values().any(|value| value.contains(&format!("ip={address}/")))
            });
        let is_name = storage.server.is_some() && self.server_ip(storage).is_none();
        is_name || (storage.mac_unseen && !has_fixed_address)
    }

    /// Whether one of two guests serves a disk of the other, and nothing shows that for certain.
    fn is_link_hidden(&self, first: Vmid, second: Vmid) -> bool {
        [(first, second), (second, first)].into_iter().any(|(user, server)| {
            let disks = self.guests.get(&user).into_iter().flat_map(|user| &user.disks);
            disks.flat_map(|disk| self.storage_and_base(&disk.storage)).any(|storage| {
                storage.file.served_by_guest == Some(server) && self.hides_server(&storage.file)
            })
        })
    }

    /// The other guests that serve the disks of `user`.
    fn storage_servers(&self, user: &Guest) -> Vec<Vmid> {
        user.disks
            .iter()
            .flat_map(|disk| self.storage_and_base(&disk.storage))
            .filter_map(|storage| storage.file.served_by_guest)
            .filter(|server| *server != user.vmid)
            .collect()
    }

    /// A guest that `user` needs, and that does not run or has not booted yet.
    pub(crate) fn missing_dependency(&self, user: &Guest) -> Option<Vmid> {
        let stopped = user
            .needs
            .iter()
            .filter_map(|vmid| self.guests.get(vmid))
            .filter(|needed| needed.run != GuestRunState::Running)
            .map(|needed| needed.vmid);
        let not_serving =
            self.storage_servers(user).into_iter().filter(|server| !self.is_serving(*server));
        stopped.chain(not_serving).next()
    }

    fn running_user_of(&self, needed: Vmid) -> Option<Vmid> {
        self.guests
            .values()
            .filter(|guest| guest.run != GuestRunState::Stopped)
            .find(|user| {
                user.needs.contains(&needed) || self.storage_servers(user).contains(&needed)
            })
            .map(|user| user.vmid)
    }

    /// Whether a host has crashed, or the owner or another task has acted, a moment ago.
    fn has_just_changed(&self, vmid: Vmid) -> bool {
        let recently = self.now - UNFORESEEABLE_FOR;
        self.last_crash > Some(recently)
            || self
                .log
                .iter()
                .rev()
                .take_while(|event| event.at > recently)
                .any(|event| event.who == "owner")
            || self
                .tasks
                .values()
                .filter(|task| task.guest == Some(vmid) && task.caller.token.is_none())
                .any(|task| task.ended.as_ref().is_none_or(|(ended, _)| *ended > recently))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::script::Event;
    use crate::task::Caller;

    const HOME: &str = "
hosts: [{ name: a }]
storages: [{ name: tank, shared: true, served_by_guest: 100 }]
guests:
  - { vmid: 100, kind: vm, host: a }
  - { vmid: 101, kind: vm, host: a, disks: [{ storage: tank }] }
  - { vmid: 102, kind: ct, host: a, needs: [101] }
";

    /// The broken rules after these requests, each followed by a pause of so many seconds.
    fn broken_by(requests: &[(u32, TaskAction, u64)]) -> Vec<String> {
        let mut world = World::read(HOME).unwrap();
        let caller = Caller { user: "spot@pve".into(), token: Some("spot".into()) };

        for (vmid, action, seconds) in requests {
            world.has_news();
            world.begin_task(&"a".into(), "qmtask", Some(Vmid(*vmid)), &caller, action.clone());
            world.advance_to(world.now() + Duration::from_secs(*seconds));
        }

        world
            .tally()
            .promises_broken
            .into_iter()
            .map(|sentence| sentence.split_once(": ").unwrap().1.to_owned())
            .collect()
    }

    #[test]
    fn only_the_wrong_order_breaks_the_rule() {
        use TaskAction::{Start, Stop};
        let stops = [(102, Stop, 5), (101, Stop, 5), (100, Stop, 5)];
        let in_order = [(100, Start, 40), (101, Start, 5), (102, Start, 5)];
        assert_eq!(broken_by(&[stops.clone(), in_order].concat()), [""; 0]);

        assert_eq!(broken_by(&[(100, Stop, 5)]), ["guest 100 was stopped under guest 101"]);
        assert_eq!(broken_by(&[(101, Stop, 5)]), ["guest 101 was stopped under guest 102"]);

        let too_early = [(100, Start, 10), (101, Start, 5), (102, Start, 5)];
        assert_eq!(
            broken_by(&[stops, too_early].concat()),
            ["guest 101 was started without guest 100", "guest 102 was started without guest 101"]
        );
    }

    #[test]
    fn a_start_by_another_program_with_the_token_breaks_no_rule() {
        let token =
            "tokens: [{ id: 'spot@pve!spot', secret: 11111111-2222-3333-4444-555555555555 }]";
        let mut world = World::read(&format!("{HOME}{token}")).unwrap();

        let events = [102, 101].map(|vmid| Event::StopGuest(Vmid(vmid)));
        for event in events.into_iter().chain([Event::TokenStartsGuest(Vmid(102))]) {
            world.apply_event(&event);
            world.advance_to(world.now() + Duration::from_secs(120));
        }

        assert_eq!(world.tally().promises_broken, [""; 0]);
    }
}
