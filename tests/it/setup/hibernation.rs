//! `spot doctor`, `spot check` and `spot setup` name the storages to which PVE will save VMs.

use crate::fixture::Home;

/// The token may allocate space only on `nas`.
const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }
storages: [{ name: nas, shared: true, kind: nfs }, { name: hdd }, { name: ssd }, { name: states }]
guests:
  - { vmid: 100, kind: vm, host: host1, disks: [{ storage: hdd }] }
  - { vmid: 130, kind: vm, host: host2, disks: [{ storage: hdd }, { storage: nas }] }
  - { vmid: 131, kind: vm, host: host2, disks: [{ storage: ssd }], state: hibernated }
  - { vmid: 132, kind: vm, host: host2, disks: [{ storage: nas }], config: { vmstatestorage: states } }
tokens:
  - id: 'spot@pve!spot'
    secret: '11111111-2222-3333-4444-555555555555'
    rights:
      by:
        /: [Sys.Audit, Datastore.Audit, Pool.Audit]
        /nodes/host2: [Sys.Audit, Sys.PowerMgmt]
        /vms: [VM.Audit, VM.Migrate, VM.PowerMgmt, VM.Config.Disk]
        /storage/nas: [Datastore.Audit, Datastore.AllocateSpace]
";
const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
guests: [{ match: { any: true }, otherwise: { hibernate: { else: shutdown } } }]
";

fn assert_names_missing_storages(output: &str) {
    let words: Vec<&str> = output.split_whitespace().collect();
    let text = words.join(" ");

    let named: Vec<&str> = ["hdd", "nas", "ssd", "states"]
        .into_iter()
        .filter(|name| text.contains(&format!("lacks Datastore.AllocateSpace on /storage/{name}")))
        .collect();
    assert_eq!(named, ["ssd", "states"], "{output}");
}

#[test]
fn doctor_and_check_name_the_storage_of_each_vm() {
    let home = Home::at_speed(WORLD, POLICY, 1);

    for command in [&["doctor"][..], &["check", "--live"]] {
        let (_, stdout, stderr) = home.spot(command);
        assert_names_missing_storages(&(stdout + &stderr));
    }
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn the_summary_of_the_setup_names_the_storage_of_each_vm() {
    let host = super::Host::of(WORLD);
    host.setup(&["--connect=yes", "--accept=no"]);
    host.home.write("etc/policies/home.yaml", POLICY);

    let (_, output, _) = host.setup(&["--arm=no"]);
    let (_, summary) = output.rsplit_once("spot runs as a dry run").expect(&output);
    assert_names_missing_storages(summary);
}
