# Rules find guests by tag, number, name, pool and type. The first rule that matches counts.
# Four guests go to host2 at eight. The fifth has the name of the web servers, and an earlier rule keeps it on host1.
home: reference
hosts:
  - { name: host1, memory_gib: 64 }
  - { name: host2, state: off }
guests:
  - { vmid: 121, kind: vm, name: web-1, host: host1, disks: [{ storage: nas }] }
  - { vmid: 122, kind: vm, name: web-2, host: host1, tags: [stays], disks: [{ storage: nas }] }
  - { vmid: 123, kind: vm, name: photos, host: host1, pool: family, disks: [{ storage: nas }] }
  - { vmid: 124, kind: vm, name: notes, host: host1, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: stays }, prefer: [host1, host2] }
    - { match: { name: "web-*" }, prefer: [host2, host1] }
    - { match: { pool: family }, prefer: [host2, host1] }
    - { match: { vmid: 124 }, prefer: [host2, host1] }
    - { match: { type: ct }, prefer: [host2, host1], restart: true }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Mon 19:30
expect:
  - { at: "Mon 08:45", running: { 102: host2, 121: host2, 123: host2, 124: host2 } }
  - { running: { 100: host1, 101: host1, 122: host1 } }
  - { at: "Mon 18:45", off: [host2] }
