# host1 is a small board with 10 GiB. The photos VM needs 10 and cannot return in the evening: its rule says shutdown.
# The others fit and keep running. host2 sleeps, and on Tuesday all run on it again.
home: reference
hosts:
  - { name: host1, memory_gib: 10, cores: 4 }
guests:
  - { vmid: 134, kind: vm, name: photos, host: host2, memory_mib: 10240, tags: [photos], disks: [{ storage: nas }] }
  - { vmid: 136, kind: ct, name: notes, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: photos }, prefer: [host2, host1], otherwise: shutdown }
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Tue 09:30
expect:
  - { at_most: { notices: 0 }, of: [134] }
  - { from: "Mon 08:20", until: "Mon 17:55", running: { 101: host2, 102: host2, 134: host2, 136: host2 } }
  - { from: "Mon 18:45", until: "Tue 07:45", off: [host2], running: { 101: host1, 102: host1, 136: host1 }, stopped: [134] }
  - { at: "Tue 08:20", running: { 101: host2, 102: host2, 134: host2, 136: host2 } }
