//! The policy that the test gives `spot`.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use serde_json::{Value, json};

use crate::description::Description;

pub struct Policy<'a> {
    cluster: &'a Description,
    spare_votes: u32,
    voter_window: Range<Timestamp>,
    pub sleeper_window: Range<Timestamp>,
    /// The hosts of the test VM.
    pub prefer: Vec<&'a str>,
}

impl<'a> Policy<'a> {
    /// All hosts are on for longer than the test takes, and the VM belongs on the always-on one.
    pub fn new(cluster: &'a Description, spare_votes: u32, now: Timestamp) -> Policy<'a> {
        let whole_test = now - Duration::from_hours(1)..now + Duration::from_hours(20);
        Policy {
            cluster,
            spare_votes,
            voter_window: whole_test.clone(),
            sleeper_window: whole_test,
            prefer: vec![&cluster.always_on],
        }
    }

    pub fn document(&self) -> Value {
        let roles = self.cluster.roles();
        json!({
            "timezone": "UTC",
            "hosts": {
                roles.always_on: { "tier": "low" },
                roles.voter: self.sleeping_host(roles.voter, "medium"),
                roles.sleeper: self.sleeping_host(roles.sleeper, "high"),
            },
            "quorum": { "spare": self.spare_votes },
            "guests": [
                { "match": { "vmid": [self.cluster.vm] }, "prefer": self.prefer, "local_disks": "move" },
            ],
            "policies": [
                schedule(roles.voter, &self.voter_window),
                schedule(roles.sleeper, &self.sleeper_window),
            ],
        })
    }

    fn sleeping_host(&self, name: &str, tier: &str) -> Value {
        let host = &self.cluster.hosts[name];
        json!({
            "tier": tier,
            "mac": host.mac,
            "wake": host.wake,
            "boot_within": host.boot_within,
            "min_off": "1m",
        })
    }
}

fn schedule(host: &str, window: &Range<Timestamp>) -> Value {
    let from = window.start.strftime("%Y-%m-%d %H:%M").to_string();
    let minutes = window.end.duration_since(window.start).as_mins();
    json!({
        "name": format!("{host}-hours"),
        "hosts": [host],
        "run": [{ "from": from, "for": format!("{minutes}m") }],
    })
}
