# host2 is booked to be off, and only waits for its backup when it loses power. That backup is reported as lost.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "01:00", to: "12:00" }] }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "201", lasts: 50m }]
begins: Mon 02:00
events:
  - { at: "Mon 02:10", down: host2, from: "Mon 03:10", for: 24h }
  - { at: "Mon 03:20", cut: host2 }
  - { at: "Mon 03:30", mains_back: host2 }
  - { at: "Mon 03:31", switch_on: host2 }
ends: Mon 04:30
expect: [{ warned: [backup_lost] }]
