//! An ordinary home under the README's kind of policy, which nobody edits: a mini PC, a gaming host,
//! and a tower with a NAS, some containers and a noisy Docker VM.
//!
//! The least has each host on only in its window, for a use and for the backup, each with the time
//! that it takes to boot. The crontab is the cheapest one that would have cut no use and missed no
//! backup: it knows the month beforehand too, but must repeat the same times every week.

use std::ops::Range;
use std::time::Duration;

use fastrand::Rng;
use serde_json::{Value, json};
use spot_model::Vmid;
use spot_service::Command;
use spot_sim::World;
use spot_story::play::ScenarioEvent;

use super::{BOOT_SECONDS, DAYS, HOUR, MONTH, OFF_WATTS, played};

const DAY: u64 = 24 * HOUR;
const WEEK: u64 = 7 * DAY;
/// The README's watts of the three hosts.
const WATTS: [u64; 3] = [8, 35, 85];
const JELLYFIN: Vmid = Vmid(202);
const GAMES: Vmid = Vmid(300);
/// The month begins at noon, so these are 17:00 to 23:00, and 03:00 to 03:20.
const WINDOW: Range<u64> = 5 * HOUR..11 * HOUR;
const BACKUP: Range<u64> = 15 * HOUR..15 * HOUR + 20 * 60;

const POLICY: &str = r#"timezone: Europe/Berlin
hosts:
  host1: { tier: low, watts: 8 }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", watts: 35, wake: { proven: true } }
  host3: { tier: high, mac: "a8:a1:59:00:00:03", watts: 85, wake: { proven: true } }
guests:
  - { match: { any: true }, otherwise: shutdown }
policies:
  - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
"#;

const HOME: &str = r#"cluster: energy
start: 2026-01-05T11:00:00Z
timezone: Europe/Berlin
hosts:
  - { name: host1, votes: 3, always_on: true, memory_gib: 16 }
  - { name: host2, mac: "a8:a1:59:00:00:02", memory_gib: 64, boot_seconds: 90, state: off }
  - { name: host3, mac: "a8:a1:59:00:00:03", memory_gib: 64, boot_seconds: 90, state: off }
storages:
  - { name: local-lvm, kind: lvmthin }
  - { name: tank, shared: true, kind: nfs, content: backup, served_by_guest: 200 }
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 200, kind: vm, name: truenas, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }],
      hostpci: ["0000:03:00.0"], idle_load: { cpu: 4%, network: 5 kB/s } }
  - { vmid: 201, kind: vm, name: docker, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }],
      idle_load: { cpu: 12%, network: 40 kB/s } }
  - { vmid: 202, kind: ct, name: jellyfin, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }],
      habits: [{ from: "22:00", for: 2h, varies: 45m, chance: 40%, cpu: 3%, network: 900 kB/s }] }
  - { vmid: 203, kind: ct, name: unifi, host: host2, onboot: true, disks: [{ storage: local-lvm }], idle_load: { cpu: 3% } }
  - { vmid: 204, kind: ct, name: immich, host: host2, cores: 2, onboot: true, disks: [{ storage: local-lvm }],
      idle_load: { cpu: 3% }, spikes: { every: 1h } }
  - { vmid: 300, kind: vm, name: games, host: host3, cores: 8, state: stopped, disks: [{ storage: local-lvm }] }
backups:
  - { id: nightly, schedule: "03:00", storage: tank, vmid: "201,202,203,204", node: host2, lasts: 20m }
script:
"#;

/// Plays the month.
pub fn month() -> Value {
    let games = games(&mut Rng::with_seed(1));
    let mut home = HOME.to_owned();
    for game in &games {
        home +=
            &format!("  - {{ after: {}s, load: {{ guest: {GAMES}, cpu: 45% }} }}\n", game.start);
        home += &format!("  - {{ after: {}s, stop_guest: {GAMES} }}\n", game.end);
    }

    let daily = |hours: Range<u64>| {
        (0..DAYS).map(move |day| day * DAY + hours.start..day * DAY + hours.end)
    };
    let of_tower: Vec<_> = daily(WINDOW).chain(daily(BACKUP)).chain(films(&home)).collect();
    let needed = [seconds_on(&of_tower), seconds_on(&games)];
    let least = needed.each_ref().map(|on| count(on));
    let cron = needed.each_ref().map(|on| count(&every_week(on)));

    let figures = played(&home, POLICY, games.iter().map(request).collect(), MONTH);
    assert_eq!(figures.missed_uses, 0, "a film was cut");
    assert_eq!(u64::from(figures.good_backups), DAYS, "a backup was missed");
    let unserved = figures.hours.unserved(DAYS * 24, |number, hour| {
        let whole_hour = number as u64 * HOUR..(number as u64 + 1) * HOUR;
        let covers =
            |time: &Range<u64>| time.start <= whole_hour.start && whole_hour.end <= time.end;
        let lacks_tower = of_tower.iter().any(covers) && hour.hosts_down.contains(&1);
        let lacks_game = games.iter().any(covers) && hour.guests_down.contains(&GAMES);
        !lacks_tower && !lacks_game
    });

    let spot = [figures.on_seconds[1], figures.on_seconds[2]];
    let of_least = |on| (energy(on) as f64 / energy(least) as f64 * 1000.0).round() / 10.0;
    let hours = |on: [u64; 2]| on.map(|seconds| seconds / HOUR);
    let needless = |on: [u64; 2]| (on.iter().sum::<u64>() - least.iter().sum::<u64>()) / HOUR;
    json!({
        "energy_percent_of_the_least": of_least(spot),
        "cron_energy_percent_of_the_least": of_least(cron),
        "hours_on": hours(spot),
        "least_hours": hours(least),
        "cron_hours": hours(cron),
        "needless_hours": needless(spot),
        "cron_needless_hours": needless(cron),
        "unserved_hours": unserved,
    })
}

/// On three evenings of ten somebody plays, for up to three hours from 19:00 to 21:00.
fn games(random: &mut Rng) -> Vec<Range<u64>> {
    let game = |day: u64| {
        let begins = day * DAY + random.u64(7 * HOUR..9 * HOUR);
        let lasts = random.u64(HOUR..3 * HOUR);
        (random.u8(..10) < 3).then_some(begins..begins + lasts)
    };
    (0..DAYS).filter_map(game).collect()
}

/// The player asks for the VM, without naming an end.
fn request(game: &Range<u64>) -> (Duration, ScenarioEvent) {
    let ask = Command::Up {
        hosts: Vec::new(),
        guest: Some(GAMES.into()),
        from: None,
        until: None,
        for_seconds: None,
        because: None,
        alone: false,
    };
    let event = ScenarioEvent::Command { ask, by: "anna".into(), confirmed: true };
    (Duration::from_secs(game.start - BOOT_SECONDS), event)
}

fn films(home: &str) -> Vec<Range<u64>> {
    let world = World::read(home).expect("the home is sound");
    let seconds = |at: jiff::Timestamp| at.duration_since(world.start()).as_secs().unsigned_abs();

    let films = world.uses_of(JELLYFIN, world.start(), world.start() + Duration::from_secs(MONTH));
    films.into_iter().map(|film| seconds(film.start)..seconds(film.end)).collect()
}

/// For each second of the month, whether a host must be on or booting for one of these `times`.
fn seconds_on(times: &[Range<u64>]) -> Vec<bool> {
    let mut on = vec![false; MONTH as usize];
    for time in times {
        on[(time.start - BOOT_SECONDS) as usize..time.end as usize].fill(true);
    }
    on
}

/// The same seconds in every week of the month.
fn every_week(on: &[bool]) -> Vec<bool> {
    let week = WEEK as usize;
    (0..on.len()).map(|second| on[second % week..].iter().step_by(week).any(|on| *on)).collect()
}

fn count(on: &[bool]) -> u64 {
    on.iter().filter(|on| **on).count() as u64
}

/// Watt-seconds of a month in which the tower and the gaming host are on for so long.
fn energy([tower, gaming]: [u64; 2]) -> u64 {
    let hosts = [MONTH, tower, gaming].into_iter().zip(WATTS);
    hosts.map(|(on, watts)| on * watts + (MONTH - on) * OFF_WATTS).sum()
}
