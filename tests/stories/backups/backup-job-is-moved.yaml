# The owner moves a job just before it is due. Its old time neither delays `spot down` nor counts as a lost run.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "08:59", storage: nas, vmid: "201", lasts: 5m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "02:00", to: "12:00" }] }]
begins: Tue 08:00
events:
  - { at: "Tue 08:58", reschedule: { job: nightly, to: "03:00" } }
  - { at: "Tue 08:59", down: host2, yes: true }
ends: Tue 09:30
expect:
  - { from: "Tue 09:02", off: [host2] }
  - { at_most: { notices: 0 } }
