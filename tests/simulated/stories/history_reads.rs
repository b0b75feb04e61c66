//! How often the service reads PVE's history, which costs PVE far more than a poll.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use libtest_mimic::{Failed, Trial};
use spot_backend::Call;
use spot_policy::text::{PolicyFile, render};
use spot_story::play::Hooks;
use spot_story::{STRIDE, Story, block_on_local, no_bundles, record_beside};

/// Guest 200 is noisy on a host that may sleep, 201 is quiet there, and 202 is noisy on host1. Guest
/// 203 has a cron job.
const HOME: &str = "
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests:
  - { vmid: 200, kind: vm, host: host2, cores: 2, onboot: true, idle_load: { cpu: 18% } }
  - { vmid: 201, kind: vm, host: host2, cores: 2, onboot: true, idle_load: { cpu: 4% } }
  - { vmid: 202, kind: vm, host: host1, cores: 2, idle_load: { cpu: 18% } }
  - { vmid: 203, kind: vm, host: host2, cores: 2, onboot: true, spikes: { every: 5m } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: '20:10', to: '23:00' }] }]
begins: Mon 19:00
ends: Tue 02:00
expect: [{ from: 'Mon 23:10', off: [host2] }]
";

/// The number of requests for each history.
#[derive(Default)]
struct Reads(RefCell<BTreeMap<String, u32>>);

impl Hooks for Reads {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn before_call(&self, call: &Call) {
        if let Some(subject) = call.path.strip_suffix("/rrddata") {
            let name = subject.rsplit('/').next().unwrap_or_default();
            *self.0.borrow_mut().entry(name.to_owned()).or_default() += 1;
        }
    }
}

pub fn trial() -> Trial {
    Trial::test("idle-load/a history is read hourly, and only where it matters", count_reads)
}

fn count_reads() -> Result<(), Failed> {
    let file = PolicyFile { name: "home.yaml".into(), text: HOME.to_owned() };
    let reading = Story::read(&file, &no_bundles);
    let story = reading.story.ok_or_else(|| render(&reading.faults, &[file]))?;

    let reads = Rc::new(Reads::default());
    block_on_local(record_beside(&story, &reads));

    let mut found = reads.0.take();
    // Beside its history, its minutes are read every ten minutes of the three hours, and at the end.
    let with_peaks = found.remove("203").unwrap_or_default();
    if !(6 + 15..=6 + 19).contains(&with_peaks) {
        return Err(format!("the history of guest 203 was read {with_peaks} times").into());
    }

    // On PVE 8 each of the three readings takes two requests, because the month is too coarse.
    let expected = BTreeMap::from([("200".to_owned(), 6), ("host2".to_owned(), 1)]);
    if found == expected { Ok(()) } else { Err(format!("it has read {found:?}").into()) }
}
