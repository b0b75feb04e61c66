# Three guests that may not be shut down just fit on host2. The one that has just arrived does not
# count twice, so the drain is never blocked.
home: reference
hosts:
  - { name: host1, memory_gib: 8 }
  - { name: host2, memory_gib: 18 }
  - { name: host3, state: on }
guests:
  - { vmid: 130, kind: vm, name: a, host: host3, memory_mib: 4096, tags: [x], disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: b, host: host3, memory_mib: 4096, tags: [x], disks: [{ storage: nas }] }
  - { vmid: 132, kind: vm, name: c, host: host3, memory_mib: 4096, tags: [x], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: x }, prefer: [host3, host2] }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 14h }] }
begins: Mon 09:00
events:
  - { at: "Mon 09:20", drain: host3, yes: true }
ends: Mon 09:40
expect:
  - { at: "Mon 09:35", running: { 130: host2, 131: host2, 132: host2 } }
  - { from: "Mon 09:00", until: "Mon 09:40", at_most: { shutdowns: 0 } }
