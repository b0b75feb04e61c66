# The film has ended more than twenty minutes before the window closes. A busy guest with `in_use: ignore`, and one that
# migrates live, delay nothing either.
home: pair
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
  - { vmid: 104, kind: ct, name: render, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
  - { vmid: 105, kind: vm, name: office, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown }
    - { match: { name: render }, otherwise: shutdown, in_use: ignore }
    - { match: { name: office }, prefer: [host2, host1], otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:10
events:
  - { at: "Fri 22:20", load: { guest: 103, cpu: 45% } }
  - { at: "Fri 22:20", load: { guest: 104, cpu: 90% } }
  - { at: "Fri 22:20", load: { guest: 105, cpu: 90% } }
  - { at: "Fri 22:38", load: { guest: 103, cpu: 1% } }
ends: Fri 23:10
expect:
  - { until: "Fri 22:59", running: [103, 104] }
  - { running: [105] }
  - { from: "Fri 23:04", off: [host2] }
