# A container without a rule keeps host3 on. Once it has a rule, the warning is over, although host3
# is wanted then and has not slept yet.
home: stock
hosts:
  - { name: host3, state: on }
guests:
  - { vmid: 505, kind: ct, name: trial, host: host3, memory_mib: 1024, disks: [{ storage: local-lvm, gib: 8 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [103] }, otherwise: shutdown }
  policies:
    - { name: morning, hosts: [host2, host3], run: [{ from: "Mon 08:00", for: 5h }] }
begins: Mon 08:30
events:
  - { at: "Mon 20:30", up: host3, for: 3h }
  - { at: "Mon 21:00", policy: { guests: [{ match: { vmid: [103, 505] }, otherwise: shutdown }] } }
ends: Mon 22:00
expect:
  - { until: "Mon 20:30", warned: [stays_on], of: [host3] }
  - { until: "Mon 21:00", not_over: [host3] }
  - { from: "Mon 21:00", until: "Mon 21:20", over: [host3] }
  - { at: "Mon 21:50", on: [host3] }
