//! The simulated cluster: PVE hosts, guests, votes and an API without any hardware, for `spot
//! demo`, `spot simulate` and the tests.
//!
//! It ships in the binary so that owners can try their own policies on it. It imitates PVE's
//! behaviour as recorded on real servers (`tests/recorded`), not its documentation.
//!
//! # The world file
//!
//! YAML, shared by the demo, `spot simulate` and the stories. Only the hosts' names are required;
//! an unknown key is refused.
//!
//! ```yaml
//! cluster: homelab
//! start: 2026-01-05T05:00:00Z      # the simulated time at the start
//! seed: 1
//! config_version: 5                # of corosync.conf
//! wait_for_all: false
//! standalone: false                # true: one host in no cluster
//! unseen_nodes: []                 # it only looks so: its corosync.conf also names these
//! history_days: 30                 # how far PVE's `rrddata` reaches back
//! link_megabytes_per_second: 110   # the speed of migrations
//! hosts:
//!   - name: host3                  # also `node:`, if PVE's name differs
//!     votes: 1
//!     mac: "a8:a1:59:00:00:03"     # `wol_password: "aa:bb:cc:dd:ee:ff"` for SecureOn
//!     address: 10.0.0.13
//!     version: "8.4.21"            # or 9.x: its API follows
//!     memory_gib: 32
//!     cores: 8
//!     bridges: [vmbr0]             # also `architecture: aarch64`, and `snippets` (hook scripts)
//!     pci_mappings: { igpu: 7 }    # devices for guests with `hostpci: ["mapping=igpu"]`
//!     vzdump: { mode: snapshot }   # /etc/vzdump.conf; also `script` and `storage`
//!     boot_seconds: 75             # from power to membership
//!     api_seconds: 10              # from membership to an API that answers
//!     startall_seconds: 2          # from then to the start of its guests
//!     shutdown_seconds: 40         # from the request to power off, without guests
//!     report_seconds: 8            # what GET /nodes/host3/report takes
//!     state: off                   # or on
//!     always_on: false             # true: a power-off of it breaks a safety rule
//!     starts_with_power: false     # boots when the mains return
//!     bmc: false                   # true: it has a BMC, the way `bmc-host3`
//!     plug: false                  # true: it is behind a socket with a meter, `plug-host3`
//! machines:                        # beside the cluster; also mac, state, boot_seconds, bmc, plug
//!   - { name: backup, kind: pbs, jobs: [{ id: verify, schedule: daily, lasts: 20m }] }
//! storages:
//!   - { name: shared, shared: true, kind: nfs, content: images, hosts: [host1], served_by: host1 }
//!   - { name: tank, shared: true, kind: iscsi, served_by_guest: 201 }  # active while that runs
//! guests:
//!   - vmid: 201
//!     kind: vm                     # or ct
//!     name: desktop
//!     host: host2
//!     state: running               # stopped, paused, hibernated
//!     memory_mib: 2048
//!     cores: 1
//!     disks: [{ storage: shared, gib: 8 }]
//!     onboot: false
//!     startup: { order: 1, up: 5, down: 60 }
//!     tags: [desktop]              # also pool, lock, protection, template
//!     hostpci: ["0000:01:00.0"]    # one running guest has it; PVE refuses to start another
//!     needs: []                    # guests without which the API must not start or leave it
//!     boot_seconds: 30             # from its start until it serves its storages
//!     deaf: false                  # true: ignores a shutdown request
//!     shutdown_seconds: 15
//!     ha: started                  # managed by HA
//!     hidden: false                # true: no token sees it
//!     idle_load: { cpu: 12%, network: 40 kB/s }   # while nobody uses it; also received, disk
//!     habits:                      # when people use it; also network, chance, varies, overruns, knocks
//!       - { days: Mon-Fri, from: "08:00", for: 9h, cpu: 40% }
//! qdevice: { algorithm: ffsplit, votes: 1, server: 10.0.0.9 }   # also lms, server_on, server_in
//! tokens:                          # by default root@pam!full with every right
//!   - { id: "spot@pve!spot", secret: "…", rights: suffices }    # full, {by: {PATH: [PRIVILEGE]}}
//! backups:                         # entries of /cluster/backup, which run; schedules are in UTC
//!   - { id: nightly, schedule: "02:30", storage: shared, all: 1, lasts: 20m }
//! firewall:                        # what PVE answers about it, by path; nothing is filtered
//!   /cluster/firewall/options: { enable: 1 }
//! script:                          # events; `script::Event` lists all of them
//!   - { after: 2h, press: host3 }
//!   - { at: 2026-01-05T09:00:00Z, crash: host2 }
//!   - { after: 3h, answers: { host: host1, method: POST, times: 1, how: act_then_time_out } }
//!   - { after: 4h, answers: { path: /cluster/resources, how: { status: 596 } } }
//!   - { after: 5h, backup: { host: host2, guests: [203], for: 20m } }
//!   - { after: 6h, load: { guest: 201, cpu: 2%, network: 40 MB/s } }
//! ```
//!
//! **Does not know:** policies, plans, the gate, and how `cluster::quorum` counts: two counts that
//! agree by construction would prove nothing.

pub mod answer;
mod cached_quorum;
mod ceph;
mod ceph_state;
mod circles;
pub mod clock;
mod devices;
mod events;
mod fencing;
pub mod file;
mod flapping;
mod fork;
pub mod guests;
mod habit;
pub mod hardware;
mod interruptions;
mod jobs;
mod load;
mod load_changes;
mod machines;
mod members;
pub mod memory;
mod mounts;
mod needs;
mod notations;
mod pci;
mod played;
pub mod power;
pub mod qemu;
pub mod random_faults;
mod reported_load;
pub mod rhythm;
pub mod rights;
pub mod script;
pub mod server;
mod stranding;
pub mod tally;
pub mod task;
pub mod upkeep;
mod users;
pub mod world;

pub use answer::{ApiRequest, ApiResponse, answer};
pub use clock::{LeapClock, ScaledClock, SimClock, WallClockError};
pub use devices::{BMC_USER, MemoryLink, PBS_TOKEN};
pub use file::{LEAST_BOOT_SECONDS, LEAST_SHUTDOWN_SECONDS, WayFile};
pub use habit::MissedUse;
pub use hardware::{CorosyncReport, Hardware};
pub use load::Draw;
pub use machines::Machine;
pub use memory::{Log, MemoryTransport, MemoryWaker, RequestLine};
pub use power::{ApiState, Phase};
pub use random_faults::{FaultScope, draw_faults, draw_machine_faults};
pub use script::{Event, Scripted, events};
pub use server::{RunningServer, serve};
pub use tally::{LoggedEvent, SafetyRule, Tally};
pub use world::{SharedWorld, World};

/// The reference home, as a world file.
pub const REFERENCE: &str = include_str!("reference.yaml");

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// The example above is what people copy.
    #[test]
    fn the_documented_world_file_is_valid() {
        let source = include_str!("lib.rs");
        let example: String = source
            .lines()
            .skip_while(|line| *line != "//! ```yaml")
            .skip(1)
            .take_while(|line| *line != "//! ```")
            .map(|line| line.trim_start_matches("//! ").to_owned() + "\n")
            .collect();
        let hosts = "hosts:\n  - name: host1\n    votes: 3\n  - name: host2\n";
        let whole = example.replace("hosts:\n", hosts).replace("guests: [203]", "guests: [201]");

        let world = World::read(&whole).unwrap();
        assert_eq!(world.hosts().count(), 3);
    }

    /// Writers of stories look the words up there.
    #[test]
    fn the_manual_names_every_event_and_every_key() {
        let manual = include_str!("../../docs/contributing/stories.md");
        let words: BTreeSet<&str> =
            manual.split(|c: char| !(c.is_ascii_alphanumeric() || c == '_')).collect();

        let missing: Vec<&&str> = [
            events(),
            script::names::<file::HostFile>(),
            script::names::<file::GuestFile>(),
            script::names::<file::StorageFile>(),
            script::names::<file::DeviceFile>(),
            script::names::<script::Load>(),
            script::names::<habit::Habit>(),
        ]
        .into_iter()
        .flatten()
        .filter(|word| !words.contains(**word))
        .collect();

        assert!(missing.is_empty(), "docs/contributing/stories.md lacks {missing:?}");
    }

    #[test]
    fn an_invalid_world_file_names_the_place() {
        for (text, part) in [
            ("hosts: []", "no hosts"),
            ("hosts: [{name: a}, {name: a}]", "two hosts"),
            ("hosts: [{name: a, vote: 3}]", "hosts[0]"),
            ("hosts: [{name: a}]\nguests: [{vmid: 100, kind: vm, host: b}]", "`b`"),
            ("hosts: [{name: a}]\nscript: [{after: soon, press: a}]", "soon"),
            ("hosts: [{name: a}]\nscript: [{after: 5m, press: b}]", "`b`"),
            ("hosts: [{name: a}]\nscript: [{after: 5m, kick: a}]", "kick"),
            ("hosts: [", "not YAML"),
        ] {
            let error = World::read(text).err().expect(text);
            assert!(error.contains(part), "{text}: {error}");
        }
    }
}
