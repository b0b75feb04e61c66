# spot has no time server for the whole of host2's second window, and powers host2 off as soon as it has one again.
# The use in that window still earns a backup.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "18:00", to: "22:00" }] }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "201", lasts: 5m }]
begins: Mon 18:00
events:
  - { at: "Tue 12:00", spot_loses_power: 2m }
  - { at: "Tue 12:01", clock_state: unsynchronised }
  - { at: "Tue 23:00", clock_state: synchronised }
ends: Wed 04:00
expect:
  - { from: "Tue 03:00", until: "Tue 03:15", backed_up: [201] }
  - { at: "Tue 20:00", on: [host2] }
  - { warned: [clock_unsure] }
  - { at: "Wed 01:00", off: [host2] }
  - { from: "Wed 03:00", until: "Wed 03:15", backed_up: [201] }
