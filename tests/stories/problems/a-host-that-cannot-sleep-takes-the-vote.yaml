# A container without a rule keeps host3 on, which therefore votes in place of host2. The owner is warned.
home: stock
hosts:
  - { name: host3, state: on }
guests:
  - { vmid: 505, kind: ct, name: trial, host: host3, memory_mib: 1024, disks: [{ storage: local-lvm, gib: 8 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [103] }, otherwise: shutdown }
  policies:
    - { name: morning, hosts: [host2, host3], run: [{ from: "Mon 08:00", for: 5h }] }
begins: Mon 08:30
ends: Mon 20:30
expect:
  - { at: "Mon 20:00", on: [host3], off: [host2] }
  - { warned: [stays_on], of: [host3] }
