//! The order of `docs/concepts.md`, played: each instruction that keeps host3 off, against each
//! wish to have it on that comes up at 20:00.

use libtest_mimic::{Failed, Trial};
use spot_policy::text::{PolicyFile, render};
use spot_story::{Story, block_on_local, judge, no_bundles, record};
use spot_testkit::files;

/// The name of each wish, and its event.
const WISHES: [(&str, &str); 9] = [
    ("up", "up: host3, for: 1h"),
    ("booking", "up: host3, from: 'Mon 20:03', for: 1h"),
    ("packet", "knock: 120"),
    ("quorum", "cut: host2"),
    ("door", "door: films"),
    ("guest", "up: 121, for: 1h"),
    ("storage", "up: 122, for: 1h"),
    ("condition", "signal: { builds: 1 }"),
    // This window has opened just after the instruction.
    ("window", "signal: { builds: 0 }"),
];

/// The name of each instruction, its hour, its event, and how many of the first wishes beat it.
const INSTRUCTIONS: [(&str, &str, &str, usize); 6] = [
    ("freeze", "19", "freeze: host3", 0),
    ("drain", "19", "drain: host3, yes: true", 1),
    ("shutdown", "19", "press: host3", 3),
    ("timed-down", "19", "down: host3, for: 2h, yes: true", 4),
    ("down", "19", "down: host3, yes: true", 8),
    ("old-shutdown", "07", "press: host3", 8),
];

const HOME: &str = "
home: stock
hosts: [{ name: host3, state: on }]
settings: { signals: { builds: 0 }, doors: { films: { guest: 120, idle: 20m } } }
storages: [{ name: tank, kind: iscsi, shared: true, served_by: host3, hosts: [host1] }]
guests:
  - { vmid: 120, kind: vm, name: films, host: host3, state: stopped }
  - { vmid: 121, kind: vm, name: player, host: host1, state: stopped }
  - { vmid: 122, kind: vm, name: archive, host: host1, state: stopped, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: 'a8:a1:59:00:00:03', min_off: 1m, serves: [{ storage: tank, busy_when: guests }] }
  guests:
    - { match: { vmid: [120] }, otherwise: shutdown, knock: true }
    - { match: { vmid: [121] }, needs: [120] }
  policies:
    - { name: builds, hosts: [host3], when: 'builds > 0' }
";

pub fn trials() -> Vec<Trial> {
    let mut trials = Vec::new();
    for (off, hour, instruction, beaten_by) in INSTRUCTIONS {
        for (place, (on, wish)) in WISHES.into_iter().enumerate() {
            let mut text = HOME.to_owned();
            if on == "window" {
                text += &format!(
                    "    - {{ name: day, hosts: [host3], run: [{{ from: '{hour}:55', for: 14h }}] }}\n"
                );
            }

            // For the commands, host3 is off beforehand, and nothing keeps it off.
            let before = if off.ends_with("shutdown") { "up" } else { "down" };
            let after = if place < beaten_by { "on" } else { "off" };
            text += &format!(
                "begins: Mon {hour}:30\n\
                 events: [{{ at: 'Mon {hour}:32', {before}: host3, for: 15m, yes: true }}, \
                 {{ at: 'Mon {hour}:48', {instruction} }}, {{ at: 'Mon 20:00', {wish} }}]\n\
                 ends: Mon 20:08\n\
                 expect: [{{ at: 'Mon 19:59', off: [host3] }}, {{ at: 'Mon 20:07', {after}: [host3] }}]\n"
            );

            trials.push(Trial::test(format!("order/{on}-against-{off}"), move || play(text)));
        }
    }
    trials
}

fn play(text: String) -> Result<(), Failed> {
    let file = PolicyFile { name: "order.yaml".into(), text };
    let reading = Story::read(&file, &no_bundles);
    let story = reading.story.ok_or_else(|| render(&reading.faults, &[file]))?;

    let failed = files::failed(&judge(&story, &block_on_local(record(&story))));
    if failed.is_empty() { Ok(()) } else { Err(failed.join("\n").into()) }
}
