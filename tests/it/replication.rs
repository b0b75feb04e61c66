//! `spot doctor` and the advice on a container that migrates by replication.

use crate::fixture::Home;

const WORLD: &str = "
start: 2030-01-07T09:00:00Z
hosts:
  - { name: host1, votes: 2, always_on: true }
  - { name: host2, mac: 'a8:a1:59:00:00:02' }
storages: [{ name: tank, kind: zfspool }]
guests:
  - { vmid: 240, kind: ct, name: notes, host: host2, replicated_to: [host1], disks: [{ storage: tank }] }
tokens: [{ id: 'spot@pve!spot', secret: '11111111-2222-3333-4444-555555555555' }]
";
const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
guests: [{ match: { name: notes }, prefer: [host2, host1], restart: true }]
policies: [{ name: office, hosts: [host2], run: [{ from: 'Mon-Fri 08:00', for: 9h }] }]
";

#[test]
fn a_job_that_will_be_reversed_gets_a_schedule_inside_the_hours_of_its_host() {
    let home = Home::of(WORLD, POLICY);

    for command in [&["doctor", "--json"][..], &["advise", "--policy", "policies", "--json"]] {
        let (_, out, err) = home.spot(command);
        let update = "pvesr update 240-0 --schedule 'mon..fri 9..16:00/15'";
        assert!(out.contains(update) && out.contains("is reversed"), "{command:?}: {out}{err}");
        assert!(!out.contains("keeps failing"), "{out}");
    }
}

#[test]
fn a_job_that_fails_while_both_hosts_are_on_is_reported() {
    let error = "replication_error: 'cannot receive incremental stream: out of space'";
    let world = WORLD.replace("disks:", &format!("{error}, disks:"));

    let (_, out, _) = Home::of(&world, POLICY).spot(&["doctor", "--json"]);
    assert!(out.contains("240-0 keeps failing") && out.contains("out of space"), "{out}");
    assert!(!out.contains("pipefail"), "{out}");
}

#[test]
fn the_error_that_a_sleep_has_left_is_not_reported() {
    let world = WORLD
        .replace("00:02' }", "00:02', state: off }")
        .replace("host2, replicated_to: [host1]", "host1, replicated_to: [host2]");
    let home = Home::of(&world, POLICY);
    let assert_only_the_schedule_is_reported = || {
        let (_, out, _) = home.spot(&["doctor", "--json"]);
        assert!(out.contains("pvesr update 240-0") && !out.contains("keeps failing"), "{out}");
    };

    assert_only_the_schedule_is_reported();
    let _service = home.service();
    assert_eq!(home.run(&["up", "host2", "--alone"]).0, 0);
    assert_only_the_schedule_is_reported();
}

#[test]
fn a_second_replica_needs_only_the_hours_of_its_own_host() {
    let host3 = "  - { name: host3, mac: 'a8:a1:59:00:00:03' }\nstorages:";
    let world = WORLD.replace("storages:", host3).replace("[host1]", "[host1, host3]");
    let host3 = "  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }\nguests:";
    let standby = "[{ name: standby, hosts: [host3], run: [{ from: 'Sun 10:00', for: 3h }] }, {";
    let policy = POLICY
        .replace("guests:", host3)
        .replace("[{ name: office,", &format!("{standby} name: office,"));

    let (_, out, _) =
        Home::of(&world.replace("votes: 2", "votes: 3"), &policy).spot(&["doctor", "--json"]);
    assert!(out.contains("pvesr update 240-1 --schedule 'sun "), "{out}");
    assert!(!out.contains("a window in which the other host"), "{out}");
}
