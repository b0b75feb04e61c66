//! Previews, drawings, warnings and remedies fit the home that they are about.

use super::{Home, POLICY, WORLD};

#[test]
fn a_holiday_costs_no_backup_of_a_host_that_stays_on_for_its_vote() {
    let world = "
start: 2026-11-23T05:00:00Z
hosts:
  - { name: host1, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, mac: 'a8:a1:59:00:00:02' }
storages: [{ name: shared, shared: true, kind: nfs }]
guests: [{ vmid: 203, kind: ct, name: wiki, host: host2 }]
backups: [{ id: nightly, schedule: '02:00', storage: shared, all: 1 }]
tokens: [{ id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }]";
    let policy = "
timezone: UTC
hosts: { host1: { tier: low }, host2: { tier: medium, mac: 'a8:a1:59:00:00:02' } }
guests: [{ match: { name: wiki }, pinned: true, otherwise: shutdown }]";
    let home = Home::of(world, policy);
    let _service = home.service();

    let (_, said) = home.run(&["down", "host2", "--from", "Wed", "--for", "14d"]);
    assert!(said.contains("needs its vote") && !said.contains("will miss"), "{said}");
}

#[test]
fn the_agenda_draws_a_distant_day_off_and_no_window_for_an_always_on_host() {
    let policy = POLICY.replace("'0 20 * * *', for: 1h", "'Mon 9am', to: 'Fri 6 pm'");
    let home = Home::of(WORLD, &policy);
    let _service = home.service();

    assert_eq!(home.run(&["down", "host2", "--from", "Wed 2027-03-10", "--for", "24h"]).0, 0);
    let (_, said) = home.run(&["agenda", "--from", "2027-03-09", "--days", "2"]);
    let hours_on = |day| said.lines().find(|line| line.contains(day)).unwrap().matches('█').count();
    assert_eq!([hours_on("Tue 03-09"), hours_on("Wed 03-10")], [24, 0], "{said}");

    let (code, said) = home.run(&["up", "--guest", "router", "--from", "6pm", "--for", "1h"]);
    assert_eq!(code, 0, "{said}");
    assert_eq!(home.run(&["agenda", "--from", "now"]).0, 0);
    let (_, said) = home.run(&["agenda"]);
    assert!(!said.contains("\nhost1\n") && said.contains("host1 on for guest"), "{said}");
}

#[test]
fn a_remedy_fits_the_command_that_was_refused() {
    let twin = "guests:\n  - { vmid: 105, kind: vm, name: router, host: host1 }";
    let home = Home::of(&WORLD.replace("guests:", twin), POLICY);
    let _service = home.service();

    let (_, said) = home.run(&["down", "--guest", "router"]);
    assert!(said.contains("give its number") && !said.contains("spot up"), "{said}");
    let (_, said) = home.run(&["down", "host2", "--for", "400d"]);
    assert!(said.contains("longer than a year") && !said.contains("tier"), "{said}");
}

#[test]
fn the_address_of_a_host_is_not_taken_for_a_broadcast_address() {
    let world = WORLD.replace("02', state: off", "02', address: 192.168.1.12");
    for (address, is_wrong) in [("192.168.1.12", true), ("192.168.1.255", false)] {
        let wake = format!("00:02', wake: {{ broadcast: {address} }} }}");
        let home = Home::of(&world, &POLICY.replace("00:02' }", &wake));
        for command in [&["check", "--live"][..], &["doctor"]] {
            let (_, said) = home.run(command);
            assert_eq!(said.contains("`wake.broadcast` of host2 is"), is_wrong, "{said}");
        }
    }
}

#[test]
fn the_replica_of_an_ha_guest_on_a_host_without_windows_is_said_to_grow_old() {
    let guest = "guests:
  - { vmid: 105, kind: vm, host: host1, ha: started, disks: [{ storage: zfs }], replicated_to: [host3] }";
    let world = WORLD
        .replace("guests:", guest)
        .replace(", state: off", "")
        .replace("storages: [", "storages: [{ name: zfs, kind: zfspool }, ");
    let home = Home::of(&world, POLICY);

    for command in ["doctor", "advise"] {
        let (_, out, err) = home.spot(&[command, "--json"]);
        assert!(out.contains("replica of HA guest 105 grows old"), "{command}: {out}{err}");
    }
}

#[test]
fn the_week_proposes_neither_a_useless_qdevice_nor_a_shorter_request_that_nobody_made() {
    let world = WORLD.replace("votes: 3", "votes: 1").replace("02', state: off", "02'");
    let stuck = "guests:\n  - { vmid: 203, kind: ct, name: wiki, host: host2 }";
    let world = world.replace("guests:", stuck);

    for (settings, code) in [("enforce: true", "votes"), ("enforce: false", "found_on")] {
        let settings = format!("00:02', wake: {{ proven: true }}, {settings} }}");
        let home = Home::of(&world, &POLICY.replace("00:02' }", &settings));
        let _service = home.service();

        // Some minutes pass meanwhile.
        assert_eq!(home.run(&["up", "host3", "--alone"]).0, 0);
        let week = home.json(&["history", "--week", "--json"]);
        let causes = week["hosts"][1]["causes"].as_array().expect("a list");
        let longest = causes.iter().find(|cause| cause["code"] == code);
        assert!(longest.is_some_and(|cause| cause["remedy"] == ""), "{causes:#?}");
    }
}

#[test]
fn undo_calls_a_manual_shutdown_by_its_name() {
    let world = WORLD.replace("02', state: off", "02'");
    let home = Home::of(&format!("{world}script: [{{ after: 3m, press: host2 }}]"), POLICY);
    let mut service = home.service();
    service.says("host2 was shut down");
    let (_, said) = home.run(&["undo", "host2"]);
    assert!(said.contains("was shut down manually") && !said.contains("test wake"), "{said}");
}
