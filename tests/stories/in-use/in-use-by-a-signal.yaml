# Only the signal counts, and not the load of a library scan. It counts at once, and has no quarter of an hour of its own.
home: pair
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
settings: { signals: { streams: 0 } }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, in_use: { when: "streams > 0", quiet_for: 5m } }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:10
events:
  - { at: "Fri 22:20", load: { guest: 103, cpu: 80% } }
  - { at: "Fri 22:59:50", signal: { streams: 1 } }
  - { at: "Fri 23:20", signal: { streams: 0 } }
  - { at: "Fri 23:30", signal: { streams: 2 } }
ends: Fri 23:45
expect:
  - { until: "Fri 23:24", running: [103] }
  - { from: "Fri 23:28", off: [host2] }
