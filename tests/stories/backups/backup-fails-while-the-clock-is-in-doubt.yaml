# spot has no time server after its power cut. A backup that fails is reported all the same.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "01:00", to: "12:00" }] }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "201", lasts: 5m }]
begins: Mon 02:00
events:
  - { at: "Mon 02:10", spot_loses_power: 2m }
  - { at: "Mon 02:11", clock_state: unsynchronised }
  - { at: "Mon 02:55", storage: { storage: nas, active: false } }
ends: Mon 03:30
expect: [{ warned: [backup_lost] }]
