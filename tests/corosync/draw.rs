//! Random clusters and histories.
//!
//! They contain everything that an owner may configure: every flag, alone and combined, with and
//! without a device, including mistakes. The following cases are left out, because the result of
//! real corosync depends on chance:
//!
//! - *ffsplit with uneven votes*: whether a daemon passes its check depends on which one started
//!   first;
//! - *two simultaneous stops that a timer or tie-breaker counts*: one of the two leave messages may
//!   get lost, and corosync then sees two changes some seconds apart;
//! - *a server that returns to a split network*: the part whose daemons reach it first gets the
//!   vote of lms;
//! - *a boot with wait_for_all and an lms device*: a host that rejoins stops waiting as soon as it
//!   hears a quorate member. It waits again, forever, if it then counts too few votes without the
//!   device's. So the result depends on whether it hears itself before or after the last quorate
//!   member, which the token decides (2 of 6 runs of one history). In this case all hosts boot
//!   together, in one network, with the votes of the file;
//! - *hosts that boot together while others expect other votes than the file says*: they meet them
//!   at once or, on a busy machine, one after the other. The first quorate host tells the others
//!   how many votes to expect. Once the expected votes were lowered, or a device's daemon was off
//!   while hosts left, hosts boot one by one;
//! - *a boot beside hosts that lost a quorum that depended on a device*: they have learned to
//!   expect its votes, the new ones have not, and the first host made quorate by the device tells
//!   the others. In this case all hosts stop before any boots;
//! - *a server that hangs*: its vote disappears node by node within 17 s. Here servers crash.

use std::collections::{BTreeMap, BTreeSet};

use fastrand::Rng;
use serde_json::{Value, json};

use crate::cluster::{Cluster, Device, Step, name};

/// Cluster number `index` of `seed`, with a history of `steps` steps.
pub fn draw(seed: u64, index: u64, steps: usize) -> (Cluster, Vec<Step>) {
    let mut random = Rng::with_seed(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ index);
    let cluster = cluster(&mut random);
    let history = history(&mut random, &cluster, steps);
    (cluster, history)
}

fn cluster(random: &mut Rng) -> Cluster {
    let count = *random.choice([2, 3, 3, 3, 4, 5].iter()).expect("there are some");
    let mut votes: Vec<u32> = match random.u8(..4) {
        0 | 1 => vec![1; count],
        2 => {
            let mut votes = vec![1; count];
            votes[0] = u32::try_from(count).expect("a few");
            votes
        }
        _ => (0..count).map(|_| random.u32(..=4)).collect(),
    };
    if votes.iter().sum::<u32>() == 0 {
        votes[0] = 1;
    }

    let device = (random.u8(..10) < 4).then(|| device(random, &votes));
    let quorum = flags(random, &votes, device.is_some());
    let nodes = votes.iter().zip(1..).map(|(votes, number)| (name(number), *votes)).collect();
    Cluster { nodes, quorum, device, config_version: 1 }
}

fn device(random: &mut Rng, votes: &[u32]) -> Device {
    let even = votes.iter().all(|votes| *votes == 1);
    let sum: u32 = votes.iter().sum();
    match random.u8(..8) {
        0..4 if even => Device { algorithm: "ffsplit", votes: Some(1) },
        4..=6 if even => Device { algorithm: "lms", votes: None },
        // With uneven votes corosync then refuses to start.
        7 => Device { algorithm: "lms", votes: None },
        _ => Device { algorithm: "lms", votes: Some(sum.saturating_sub(1).max(1)) },
    }
}

fn flags(random: &mut Rng, votes: &[u32], with_device: bool) -> BTreeMap<String, Value> {
    let mut flags = BTreeMap::new();
    let mut one_in = |chance: u8, key: &str, value: Value| {
        if random.u8(..chance) == 0 {
            flags.insert(key.to_owned(), value);
        }
    };

    one_in(3, "wait_for_all", json!(1));
    // corosync refuses these together with a device; that refusal is tested too, but rarely.
    let rarer = if with_device { 5 } else { 1 };
    one_in(3 * rarer, "last_man_standing", json!(1));
    one_in(3 * rarer, "auto_tie_breaker", json!(1));
    one_in(6 * rarer, "allow_downscale", json!(1));
    one_in(if votes.len() == 2 { 2 } else { 12 } * rarer, "two_node", json!(1));

    let highest = random.bool();
    if flags.contains_key("auto_tie_breaker") && highest {
        flags.insert("auto_tie_breaker_node".into(), json!("highest"));
    }
    if random.u8(..8) == 0 {
        let sum: u32 = votes.iter().sum();
        let given = random.u32(1.max(sum.saturating_sub(2))..=sum + 2);
        flags.insert("expected_votes".into(), json!(given));
    }
    flags
}

/// The state that the random choices depend on.
struct Drawing<'a> {
    random: &'a mut Rng,
    /// With its current file.
    cluster: Cluster,
    up: BTreeSet<String>,
    server: bool,
    daemons_off: BTreeSet<String>,
    parted: bool,
    /// A host may expect fewer votes than the file says.
    lowered: bool,
    /// A host may have lost a quorum that depended on the device.
    lost: bool,
}

fn history(random: &mut Rng, cluster: &Cluster, steps: usize) -> Vec<Step> {
    let mut drawing = Drawing {
        random,
        cluster: cluster.clone(),
        up: BTreeSet::new(),
        server: true,
        daemons_off: BTreeSet::new(),
        parted: false,
        lost: false,
        lowered: ["allow_downscale", "last_man_standing"].iter().any(|flag| cluster.flag(flag)),
    };
    (0..steps).map(|_| drawing.step()).collect()
}

impl Drawing<'_> {
    fn step(&mut self) -> Step {
        let half = self.cluster.nodes.len().div_ceil(2);
        self.lost |= self.cluster.device.as_ref().is_some_and(|device| {
            let alone = device.algorithm == "ffsplit" && self.up.len() < half;
            device.votes.is_some() && (alone || !self.server || !self.daemons_off.is_empty())
        });

        let down: Vec<String> =
            self.cluster.names().into_iter().filter(|name| !self.up.contains(name)).collect();
        if self.up.is_empty() {
            return self.boot(down);
        }

        loop {
            let racing = self.waits_beside_lms();
            match self.random.u8(..20) {
                0..5 if !(down.is_empty() || racing && self.parted) => return self.boot(down),
                5..11 => return self.stop(),
                11..13 => return self.crash(),
                13..15 if self.cluster.device.is_some() && (self.server || !self.parted) => {
                    self.server = !self.server;
                    return Step::Server(self.server);
                }
                15 if self.cluster.device.is_some() => {
                    let name = self.running_host();
                    let on = self.daemons_off.remove(&name);
                    if !on {
                        self.daemons_off.insert(name.clone());
                    }
                    return Step::Daemon(name, on);
                }
                15 | 19 if !self.parted && !racing => return self.reload(),
                16..18 if !racing => {
                    let most: u32 = self.cluster.nodes.iter().map(|(_, votes)| votes).sum();
                    let name = self.running_host();
                    self.lowered = true;
                    return Step::Expected(self.random.u32(1..=most + 1), name);
                }
                18 if !self.parted && self.up.len() > 1 => return self.part(),
                18 | 19 if self.parted => {
                    self.parted = false;
                    return Step::Heal;
                }
                _ => {}
            }
        }
    }

    /// Whether booting hosts may or may not wait for all again, depending on chance.
    fn waits_beside_lms(&self) -> bool {
        self.cluster.flag("wait_for_all")
            && self.cluster.device.as_ref().is_some_and(|device| device.algorithm == "lms")
    }

    /// Changes the votes of some hosts, or a key of the quorum section.
    fn reload(&mut self) -> Step {
        let mut votes = self.cluster.votes();
        let mut quorum = BTreeMap::new();
        let is_ffsplit = |device: &Device| device.algorithm == "ffsplit";
        if self.random.bool() && !self.cluster.device.as_ref().is_some_and(is_ffsplit) {
            // With several changes, the result would depend on which host announces its own first.
            let first = self.random.usize(..votes.len());
            for (at, votes) in votes.iter_mut().enumerate() {
                if at == first || self.random.bool() {
                    *votes = self.random.u32(..=4);
                }
            }
        } else {
            let switch = ["two_node", "wait_for_all", "auto_tie_breaker", "expected_votes"];
            let key = *self.random.choice(switch.iter()).expect("there are some");
            let most = votes.iter().sum::<u32>() + 2;
            let value = match key {
                "expected_votes" => self.random.u32(1..=most),
                "two_node" => self.random.u32(..=1),
                _ => 1,
            };
            quorum.insert(key.to_owned(), json!(value));
        }

        self.cluster.reload(&votes, &quorum);
        Step::Reload(votes, quorum)
    }

    fn running_host(&mut self) -> String {
        self.random.choice(self.up.iter()).expect("a host is up").clone()
    }

    fn some_of(&mut self, mut names: Vec<String>, at_least: usize) -> Vec<String> {
        self.random.shuffle(&mut names);
        let count = self.random.usize(at_least..=names.len());
        names.truncate(count);
        names
    }

    fn boot(&mut self, down: Vec<String>) -> Step {
        if std::mem::take(&mut self.lost) && !self.up.is_empty() {
            self.up.clear();
            self.daemons_off.clear();
            return self.have_up();
        }

        let all = self.random.bool() || self.waits_beside_lms();
        let mut new = if all { down } else { self.some_of(down, 1) };
        let differ = self.lowered || !self.daemons_off.is_empty();
        if differ && !self.up.is_empty() && !self.waits_beside_lms() {
            new.truncate(1);
        }

        self.up.extend(new);
        self.have_up()
    }

    fn have_up(&self) -> Step {
        Step::Up(self.up.iter().cloned().collect())
    }

    /// Several hosts at once only if no option counts the changes.
    fn several(&mut self) -> bool {
        let counts = ["last_man_standing", "auto_tie_breaker", "allow_downscale", "wait_for_all"];
        self.up.len() > 2
            && !counts.iter().any(|flag| self.cluster.flag(flag))
            && self.random.u8(..4) == 0
    }

    fn leaving(&mut self) -> Vec<String> {
        let count = if self.several() { 2 } else { 1 };
        let mut up: Vec<String> = self.up.iter().cloned().collect();
        self.random.shuffle(&mut up);
        up.truncate(count);

        for name in &up {
            self.up.remove(name);
            self.daemons_off.remove(name);
        }
        up
    }

    fn stop(&mut self) -> Step {
        self.leaving();
        self.have_up()
    }

    fn crash(&mut self) -> Step {
        Step::Crash(self.leaving())
    }

    fn part(&mut self) -> Step {
        self.parted = true;
        let mut names = self.cluster.names();
        self.random.shuffle(&mut names);
        let cut = self.random.usize(1..names.len());
        let other = names.split_off(cut);
        Step::Partition(vec![names, other])
    }
}
