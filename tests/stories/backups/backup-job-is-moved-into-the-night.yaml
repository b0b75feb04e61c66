# A job is moved to an hour in which host2, which has no upkeep, sleeps. The run that is lost there is reported.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "08:59", storage: nas, vmid: "201", lasts: 5m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, upkeep: false, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "12:00" }] }]
begins: Tue 02:00
events: [{ at: "Tue 02:40", reschedule: { job: nightly, to: "03:00" } }]
ends: Tue 03:15
expect:
  - { from: "Tue 03:00", warned: [backup_lost], of: [host2] }
