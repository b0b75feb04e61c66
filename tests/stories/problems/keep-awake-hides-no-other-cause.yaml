# The VM with `keep-awake` could move to host1. What keeps host2 on is a container without a rule, so the owner is warned.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 140, kind: ct, name: new, host: host2, state: stopped, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 141, kind: vm, name: mail, host: host1, memory_mib: 512, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [141] }, prefer: [host2, host1], otherwise: keep-awake }]
  policies: [{ name: morning, hosts: [host2], run: [{ from: "08:00", to: "10:00" }] }]
begins: Mon 08:00
ends: Mon 17:00
expect:
  - { warned: [stays_on], of: [host2] }
