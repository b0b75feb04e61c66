# host3 goes off while host2, the second host of a batch guest, is on and empty. The guest goes on there.
home: reference
guests:
  - { vmid: 150, kind: vm, name: ci, host: host3, disks: [{ storage: nas }], state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { vmid: [150] }, prefer: [host3, host2], preemptible: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:00
events:
  - { at: "Mon 10:00", up: host3, for: 2h, by: me }
ends: Tue 13:00
expect:
  - { at: "Mon 11:00", running: { 150: host3 } }
  - { at: "Mon 13:00", running: { 150: host2 } }
  - { at: "Tue 12:00", running: { 150: host2 } }
