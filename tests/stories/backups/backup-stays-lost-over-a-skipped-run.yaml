# The run at three fails, and the owner keeps host2 off over the next one. The problem is over only when the third succeeds.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "01:00", to: "04:00" }, { from: "06:30", to: "12:00" }] }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "3,5,7:00", storage: nas, vmid: "201", lasts: 5m }]
begins: Mon 02:00
events:
  - { at: "Mon 02:55", storage: { storage: nas, active: false } }
  - { at: "Mon 03:20", storage: { storage: nas, active: true } }
  - { at: "Mon 03:30", down: host2, for: 150m, yes: true }
ends: Mon 07:40
expect:
  - { until: "Mon 03:30", warned: [backup_lost] }
  - { from: "Mon 07:00", over: [host2] }
