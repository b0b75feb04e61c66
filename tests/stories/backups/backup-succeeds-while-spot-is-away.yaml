# spot does not run during the backup, and finds its task afterwards.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "201", lasts: 5m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: backups, hosts: [host2], for_backups: { storage: nas } }]
begins: Tue 01:00
events: [{ at: "Tue 01:58", service_down: 30m }]
ends: Tue 03:30
expect:
  - { backed_up: [201], at_most: { notices: 0 } }
