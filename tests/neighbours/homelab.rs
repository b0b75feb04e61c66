//! The home that all these tests use, in a network namespace that has only loopback.

use std::net::UdpSocket;
use std::process::Command;
use std::time::Instant;

use jiff::Timestamp;
use nix::sched::{CloneFlags, unshare};
use serde_json::Value;
use spot_testkit::running::Running;

use crate::fixture::Home;
use crate::programs::{Server, expect_that, output_of, wait_until};

/// A boot takes three seconds, and a wake fails after twelve.
const SPEED: u32 = 10;
/// The addresses of the broker and of the guest in the manual.
const ADDRESSES: [&str; 2] = ["192.168.1.5", "192.168.1.60"];

const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', state: off }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off, boot_seconds: 30 }
guests:
  - { vmid: 100, kind: vm, name: router, host: host1 }
  - { vmid: 200, kind: vm, name: llm, host: host3, state: stopped }
tokens:
  - { id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }
";

/// host2 has a wrong MAC address, so its wakes fail.
const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: high, mac: 'a8:a1:59:00:00:99', wake: { proven: true }, boot_within: 2m }
  host3:
    tier: high
    mac: 'a8:a1:59:00:00:03'
    wake: { proven: true }
    watts: { off: 0, idle: 3600, busy: 3600 }
guests:
  - { match: { any: true }, pinned: true, otherwise: shutdown }
";

pub struct Homelab {
    pub home: Home,
    /// The time at which the cluster's clock began, and the real moment of that.
    began: (Timestamp, Instant),
}

impl Homelab {
    /// Moves this thread into a new network namespace, and starts the cluster there. The threads
    /// and programs that it starts from now on are in that namespace too.
    #[expect(clippy::disallowed_methods, reason = "Prometheus compares times with its own clock")]
    pub fn new() -> Homelab {
        isolate_this_thread();

        let start = Timestamp::now();
        let home = Home::at_speed(&format!("{WORLD}start: {start}\n"), POLICY, SPEED)
            .with_env("NO_PROXY", "*")
            .with_env("no_proxy", "*");
        Homelab { home, began: (start, Instant::now()) }
    }

    /// Starts the service at the cluster's present time, and waits for its first turn.
    pub fn service(&self) -> Server {
        let (start, real) = self.began;
        let now = start + real.elapsed() * SPEED;
        let mut process = Running::start(&mut self.home.service_command(&now.to_string()));
        process.says("started");

        let service = Server::of("spot", process);
        self.wait_for_state("host1", "awake");
        service
    }

    /// Sends a wake-up packet as another program would, and waits until host3 is on.
    pub fn wake_host3_without_spot(&self) {
        let packet = [vec![0xff; 6], [0xa8, 0xa1, 0x59, 0, 0, 3].repeat(16)].concat();
        let socket = UdpSocket::bind("127.0.0.1:0").expect("a port");
        socket.send_to(&packet, self.home.cluster.wake_address()).expect("sent");

        // Without a service `spot status` only reads the journal, but this asks the cluster.
        wait_until("host3 has joined", || {
            let host3 = self.home.json(&["quorum", "--json"])["hosts"][2].take();
            expect_that(host3["name"] == "host3" && host3["member"] == true, host3)
        });
    }

    /// The entry of `host` in `spot status --json`.
    pub fn host(&self, host: &str) -> Value {
        self.home.json(&["status", host, "--json"])["hosts"][0].take()
    }

    #[track_caller]
    pub fn wait_for_state(&self, host: &str, state: &str) {
        wait_until(&format!("{host} is {state}"), || {
            let host = self.host(host);
            expect_that(host["state"] == state, host)
        });
    }

    /// The value that `spot doctor` reads for a signal. On a busy machine a read may time out.
    pub fn read_signal(&self, name: &str) -> String {
        let beginning = format!("signal {name} is ");
        wait_until("the signal is read", || {
            let (_, report) = self.home.run(&["doctor", "-v"]);
            let value = report.lines().find_map(|line| line.split_once(&beginning));
            value.map(|(_, value)| value.to_owned()).ok_or_else(|| report.clone())
        })
    }

    /// The output of a command of `spot` that must succeed.
    #[track_caller]
    pub fn spot(&self, arguments: &str) -> String {
        output_of(&mut self.home.command(&arguments.split(' ').collect::<Vec<_>>()))
    }
}

fn isolate_this_thread() {
    let ip = |arguments: &str| output_of(Command::new("ip").args(arguments.split(' ')));
    unshare(CloneFlags::CLONE_NEWNET).expect("a network namespace needs root");

    // Home Assistant does not start without a route for multicast.
    ip("link set lo up multicast on");
    ip("route add 224.0.0.0/4 dev lo");
    for address in ADDRESSES {
        ip(&format!("address add {address}/32 dev lo"));
    }

    let links = ip("-oneline link show up");
    assert_eq!(links.lines().count(), 1, "only loopback may be up: {links}");
}
