# The office VM has hours of its own. Asked for in the evening, it goes on beyond that lease while it is in use, until its
# next window ends.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 130, kind: vm, name: office, host: host1, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, pinned: true, run: [{ from: "0 6 * * *", for: 1h }] }]
begins: Mon 21:50
events:
  - { at: "Mon 22:00", up: 130 }
  - { at: "Mon 22:10", load: { guest: 130, cpu: 50% } }
ends: Tue 07:30
expect:
  - { from: "Mon 22:05", until: "Tue 06:59", running: [130] }
  - { from: "Tue 07:05", stopped: [130] }
