# Only host2 was updated, so its VM cannot migrate to host1. host2 stays on to carry it, and the owner is warned. After
# the update of host1, the VM leaves and host2 sleeps.
home: reference
hosts: [{ name: host2, qemu: "10.0" }]
guests: [{ vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 13:30
events:
  - { at: "Tue 01:00", upgrade_qemu: { host: host1, version: "10.0" } }
ends: Tue 07:15
expect:
  - { from: "Mon 23:45", until: "Tue 00:45", warned: [stays_on], of: [host2] }
  - { at: "Tue 07:15", off: [host2], running: { 130: host1 } }
