# After a crash of host1, batch work starts on host2, which anna has asked for. Her lease ends within the
# hour, and the work starts on host1. The end of a lease is a reason, so the guest does not flap.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2, host1], preemptible: true }]
  policies: []
guests: [{ vmid: 130, kind: ct, name: work, host: host1, disks: [{ storage: nas }] }]
begins: Mon 07:30
events:
  - { at: "Mon 07:40", up: host2, for: 70m, by: anna }
  - { at: "Mon 07:50", crash: host1 }
  - { at: "Mon 07:58", press: host1 }
ends: Mon 09:30
expect:
  - { from: "Mon 08:10", until: "Mon 08:49", running: { 130: host2 } }
  - { from: "Mon 09:00", running: { 130: host1 }, off: [host2] }
