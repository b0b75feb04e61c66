# After the update and the reboot of host3, VM 201 can no longer migrate to host1. No power-off is promised.
home: reference
hosts: [{ name: host3, state: on }]
guests: [{ vmid: 201, kind: vm, host: host3, onboot: true, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true }
  guests: [{ match: { vmid: [201] }, prefer: [host3, host1], otherwise: keep-awake }]
  policies: [{ name: morning, hosts: [host3], run: [{ from: "08:00", to: "10:05" }] }]
begins: Mon 09:50
events:
  - { at: "Mon 10:00", up: host3, for: 1h }
  - { at: "Mon 10:10", upgrade_qemu: { host: host3, version: "10.0" } }
  - { at: "Mon 10:11", reboot: host3 }
ends: Mon 11:30
expect:
  - { at: "Mon 11:25", running: { 201: host3 }, shown: [guest_stays], of: [host3] }
